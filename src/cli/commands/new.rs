//! `faxsim new`: creates a starter scenario, a project for a custom protocol, or a web page that runs
//! the simulator (the playground).

mod example;
mod file;
mod from_log;
mod protocol;
mod reading;
mod site;
mod validation;

use std::io::Write;
use std::path::PathBuf;

use clap::Args;

use self::file::write_new;
use self::from_log::{FittedScenario, FromLogArguments};
use self::protocol::ProtocolArguments;
use self::site::SiteParameters;
use crate::cli::exit::{Exit, Failure};
use crate::cli::help_footer;
use crate::cli::output::{screen, what_if};
use crate::report::format;
use crate::scenario::template;

const EXAMPLES: &str = "  faxsim new site.toml --example two-data-centres
  faxsim new my.toml --servers 2 --lines 8 --faxes 3000/day --pages 2.5
  faxsim new office.toml
  faxsim new site.toml --from-log /var/spool/hylafax/etc/xferfaxlog*
  faxsim new site.toml --from-log Master.csv --fax-numbers 5550100
  faxsim new my-protocol --protocol mine
  faxsim new my-protocol --protocol mine --language python
  faxsim new playground.html --playground";

/// The options that conflict with `--example`.
const EXAMPLE_CONFLICTS: [&str; 9] = [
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
/// Without options it writes a commented template. --example writes one of the shipped scenarios. --protocol writes a
/// project for a protocol of your own, in Rust or Python.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct New {
    /// The file to create; without it, the scenario is printed
    #[arg(value_name = "FILE")]
    file: Option<PathBuf>,
    /// Write this shipped example, such as office-1993, with the files that it needs
    #[arg(long, value_name = "NAME", conflicts_with_all = EXAMPLE_CONFLICTS)]
    example: Option<String>,
    /// List the shipped examples
    #[arg(long, exclusive = true)]
    list_examples: bool,
    #[command(flatten)]
    site: site::SiteArguments,
    #[command(flatten)]
    from_log: FromLogArguments,
    #[command(flatten)]
    protocol: ProtocolArguments,
    /// Write the simulator as a web page, which starts with an example office and accepts other scenarios
    #[arg(long, requires = "file", conflicts_with_all = ["protocol", "logs"])]
    playground: bool,
}

impl New {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        if self.list_examples {
            return screen::print(&example::list());
        }
        if let Some(name) = &self.example {
            return example::write(name, self.file.as_deref());
        }
        if let (true, Some(file)) = (self.playground, &self.file) {
            let page = what_if::playground().map_err(|reason| Failure::new(Exit::Usage, reason))?;
            return write_new(file, &page);
        }
        if let Some(next_steps) = self.protocol.create_project(self.file.as_deref())? {
            return screen::print(&next_steps);
        }
        if let Some(fitted) = self.from_log.fit(self.file.as_deref())? {
            return self.write_fitted_scenario(&fitted);
        }
        let site = self.site.resolve()?;
        let scenario = site.as_ref().map_or_else(|| template().to_owned(), SiteParameters::to_toml);
        let Some(path) = &self.file else { return screen::print(&scenario) };
        write_new(path, &scenario)?;
        match site {
            Some(site) => screen::print(&site.next_steps(path)),
            None => Ok(()),
        }
    }

    /// Writes the scenario that was fitted to a call log, then prints a summary of the log and the
    /// quality of the fit. Without a file, the scenario goes to standard output and the summary to
    /// standard error.
    fn write_fitted_scenario(&self, fitted: &FittedScenario) -> Result<(), Failure> {
        fitted.write_files(self.file.as_deref())?;
        let Some(path) = &self.file else {
            screen::print(&fitted.text)?;
            let _ = write!(anstream::stderr(), "{}", fitted.format_report());
            return Ok(());
        };
        let file = format::path_argument(path);
        let next_steps = if fitted.is_replay {
            format!("Wrote {file}. To replay the log: `faxsim run {file}`\n")
        } else {
            format!(
                "\nWrote {file}. To simulate twice the traffic: `faxsim run {file} --set load=2`\n"
            )
        };
        screen::print(&(fitted.format_report() + &next_steps))
    }
}
