//! `faxsim explain`: prints a scenario with every key spelled out, or the transmission time of an
//! image file.

use std::path::{Path, PathBuf};

use clap::Args;

use crate::base::user_files::{Signature, hashes};
use crate::base::words::pluralise;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::output::output_file::OutputFile;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::{ScenarioArguments, file_name, help_footer};
use crate::report::diagram::Diagram;
use crate::report::figure::Size;
use crate::report::lists;
use crate::scenario::{Scenario, estimate_calls};

const EXAMPLES: &str = "  faxsim explain office.toml
  faxsim explain office.toml --diagram site.svg
  faxsim explain office.toml --set server1.lines=6 | grep -- --set
  faxsim explain office.toml > full.toml
  faxsim explain invoice.tif";

/// Print every key of a scenario with its source, draw its site, or time the call for an image file
///
/// The output is an equivalent scenario file. Keep it in the same folder if it refers to logs or page images.
///
/// For a TIFF, PDF or PBM file, print the encoded size of its pages in bytes and the duration of a call that sends them.
/// A PDF needs Ghostscript.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Explain {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArguments,
    /// Instead of the keys, write a diagram of the site to this SVG file
    #[arg(long, value_name = "FILE")]
    diagram: Option<PathBuf>,
}

impl Explain {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let ScenarioArguments { file, seed, set } = &self.scenario;
        // `estimate_calls` returns `None` unless the file is an image. Any other file is taken to
        // be a scenario.
        let Some(call_estimates) = estimate_calls(file)? else {
            let loaded = self.scenario.load()?;
            return match &self.diagram {
                Some(path) => write_diagram(&loaded.scenario, path),
                None => screen::print(&loaded.explain()),
            };
        };
        if self.diagram.is_some() {
            return Err(usage("--diagram needs a scenario, not an image file"));
        }
        if seed.is_some() || !set.is_empty() {
            let message = "--seed and --set do not apply to an image file; remove them";
            return Err(Failure::new(Exit::Usage, message));
        }
        let notes = call_estimates.notes.iter().map(|note| format!("{}: {note}", file.display()));
        scenario_notes::print_new(&notes.collect::<Vec<_>>());
        let name = file_name(file);
        let pages = pluralise(call_estimates.pages as u64, "page", "pages");
        screen::print(&format!(
            "{name} has {pages}. Call duration from answer to hang-up:\n\n{}\nMMR and V.34 use error correction \
             (ECM), the others do not. V.34 times come from documents and were not measured.\n",
            lists::call_durations(&call_estimates)
        ))
    }
}

fn write_diagram(scenario: &Scenario, path: &Path) -> Result<(), Failure> {
    if !path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("svg")) {
        let path = path.display();
        return Err(usage(format_args!(
            "--diagram {path}: the diagram is SVG; end its name with .svg"
        )));
    }
    let mut file = OutputFile::create(path, "site diagram", Signature::DIAGRAM)?;
    file.append(
        hashes::xml_with_checksum(&Diagram::of_site(scenario).to_svg(Size::SCREEN)).as_bytes(),
    )?;
    file.publish()?;
    screen::print(&format!("Wrote {}. Open it in a browser.\n", path.display()))
}
