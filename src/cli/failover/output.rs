//! Writes the findings of `faxsim failover` to the console and to its folder.

use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;

use crate::cli::compare::OutputFormat;
use crate::cli::exit::Failure;
use crate::cli::interrupts;
use crate::cli::study::output::report_location;
use crate::record::failover::FailoverFindings;
use crate::report::failover::{csv, render_text};
use crate::report::origin::Command;
use crate::report::{json, page};
use crate::scenario::Scenario;
use crate::study_store::manifest::{is_read_only, write_atomically};
use crate::study_store::ownership::check_replaceable;

/// The number of pairs that the tables list on a terminal.
const PAIRS_ON_TERMINAL: usize = 10;

/// Formats the findings for standard output. `file` is the path of the scenario, and `report` the
/// folder of the page.
pub(super) fn render(
    findings: &FailoverFindings,
    file: &str,
    format: OutputFormat,
    report: Option<&Path>,
) -> String {
    match format {
        OutputFormat::Json => json::failover::render(findings, file),
        OutputFormat::Csv => {
            let mut bytes = Vec::new();
            csv::failures(findings, &mut bytes).expect("writing to memory succeeds");
            String::from_utf8_lossy(&bytes).into_owned()
        }
        OutputFormat::Table => {
            let location = report.map(|folder| format!("\n{}", report_location(folder)));
            let max_pairs = if io::stdout().is_terminal() { PAIRS_ON_TERMINAL } else { usize::MAX };
            render_text(findings, file, max_pairs) + &location.unwrap_or_default()
        }
    }
}

/// Writes the data files, and the page if `page` gives its scenario and command. `file` is the name
/// of the folder's copy of the scenario.
pub(super) fn write_files(
    folder: &Path,
    findings: &FailoverFindings,
    file: &str,
    page: Option<(&Scenario, &Command)>,
) -> Result<(), Failure> {
    let _deferral = interrupts::defer_exit();
    if is_read_only(folder) {
        let folder = folder.display();
        let _ = writeln!(io::stderr(), "note: {folder} is read-only; its files are unchanged");
        return Ok(());
    }
    let mut files = vec![(json::failover::FILE.to_owned(), json::failover::render(findings, file))];
    if let Some((scenario, command)) = page {
        files.extend(page::failover::files(findings, scenario, file, command));
    }
    check_replaceable(folder, [csv::FAILURES_FILE, csv::BACKLOG_FILE])?;
    check_replaceable(folder, files.iter().map(|(name, _)| name))?;
    write_atomically(&folder.join(csv::FAILURES_FILE), |out| csv::failures(findings, out))?;
    write_atomically(&folder.join(csv::BACKLOG_FILE), |out| csv::backlog(findings, out))?;
    for (name, text) in files {
        write_atomically(&folder.join(name), |out| out.write_all(text.as_bytes()))?;
    }
    Ok(())
}
