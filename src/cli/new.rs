//! `faxsim new`: a scenario to start from, or a protocol.

mod example;
mod file;
mod from_log;
mod protocol;
mod site;
mod trial;

use std::io::Write;
use std::path::PathBuf;

use clap::Args;

use self::file::write_new;
use self::from_log::{FromLog, Model};
use self::protocol::Protocol;
use self::site::Site;
use super::exit::{Exit, Failure};
use super::{examples, screen, what_if};
use crate::report::format;
use crate::scenario::template;

const EXAMPLES: &str = "  faxsim new
  faxsim new office.toml
  faxsim new site.toml --example office-1993
  faxsim new my.toml --servers 2 --lines 8 --faxes 3000/day --pages 2.5
  faxsim new site.toml --from-log /var/spool/hylafax/etc/xferfaxlog*
  faxsim new site.toml --from-log Master.csv --fax-numbers 5550100
  faxsim new my-protocol --protocol mine
  faxsim new playground.html --playground";

/// The options that describe something other than a shipped example.
const OTHER_SOURCES: [&str; 9] = [
    "servers",
    "lines",
    "channels",
    "faxes",
    "received",
    "pages",
    "logs",
    "protocol",
    "playground",
];

/// Write a scenario to start from
///
/// Given your site's figures, it describes that site on a business day, and marks the figures that it had to assume.
/// Without options it writes a commented template. --example writes one of the shipped scenarios. --protocol writes a Rust
/// crate: a faxsim in which every command accepts your own protocol.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct New {
    /// The file to create; without it, the scenario is printed
    #[arg(value_name = "FILE")]
    file: Option<PathBuf>,
    /// Write this shipped example, such as office-1993, with the files that it needs
    #[arg(long, value_name = "NAME", conflicts_with_all = OTHER_SOURCES)]
    example: Option<String>,
    /// List the shipped examples
    #[arg(long, exclusive = true)]
    list_examples: bool,
    #[command(flatten)]
    numbers: site::Numbers,
    #[command(flatten)]
    from_log: FromLog,
    #[command(flatten)]
    protocol: Protocol,
    /// Write the simulator as a web page, which starts with an example office and accepts other scenarios
    #[arg(long, requires = "file", conflicts_with_all = ["protocol", "logs"])]
    playground: bool,
}

impl New {
    pub(super) fn run(&self) -> Result<(), Failure> {
        if self.list_examples {
            return screen::print(&example::list());
        }
        if let Some(name) = &self.example {
            return example::write(name, self.file.as_deref());
        }
        if let (true, Some(file)) = (self.playground, &self.file) {
            let page = what_if::playground().map_err(|why| Failure::new(Exit::Usage, why))?;
            return write_new(file, &page);
        }
        if let Some(next) = self.protocol.write(self.file.as_deref())? {
            return screen::print(&next);
        }
        if let Some(model) = self.from_log.model()? {
            return self.write_model(&model);
        }
        let site = self.numbers.site()?;
        let scenario = site.as_ref().map_or_else(|| template().to_owned(), Site::scenario);
        let Some(path) = &self.file else { return screen::print(&scenario) };
        write_new(path, &scenario)?;
        match site {
            Some(site) => screen::print(&site.next(path)),
            None => Ok(()),
        }
    }

    /// Writes a model, then shows what its log says and how good it is.
    fn write_model(&self, model: &Model) -> Result<(), Failure> {
        let Some(path) = &self.file else {
            screen::print(&model.text)?;
            let _ = write!(anstream::stderr(), "{}", model.account()?);
            return Ok(());
        };
        write_new(path, &model.text)?;
        let file = format::path_argument(path);
        let next = format!(
            "\nWrote {file}. To simulate twice the traffic: `faxsim run {file} --set load=2`\n"
        );
        screen::print(&(model.account()? + &next))
    }
}
