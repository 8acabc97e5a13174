//! Lays out the findings of `faxsim failover` as text for the console.

use std::fmt::Write as _;

use anstyle::Style;

use super::tables::{self, TextTable};
use super::{method, notes, replay_command, set_options, single_point_sentence, summary};
use crate::record::failover::FailoverFindings;
use crate::report::capacity::verdict::warning;
use crate::report::format;
use crate::report::text_table::render_table;

/// Longer names of rows continue on further lines.
const NAME_WIDTH: usize = 48;

const BOLD: Style = Style::new().bold();

/// Renders the conclusions, the failures by policy, the ranking and the remedies. `file` is the
/// path of the scenario, for commands.
pub(crate) fn render_text(findings: &FailoverFindings, file: &str) -> String {
    let mut text = format!("{BOLD}{}{BOLD:#}\n", single_point_sentence(findings));
    let warnings = findings.caveats.iter().map(|caveat| warning(caveat));
    for sentence in summary(findings).into_iter().chain(warnings) {
        let _ = writeln!(text, "{sentence}");
    }
    let _ = writeln!(text, "\n{}\n", method(findings));
    let main = findings.main();
    if let Some(matrix) = tables::matrix(findings) {
        let (caption, policy) = (tables::MATRIX_CAPTION, format::policy_name(main.policy));
        let _ = write!(text, "{BOLD}{caption}{BOLD:#}\n{}", render(matrix));
        let _ = writeln!(text, "\n{BOLD}Under {policy}{BOLD:#}");
    }
    let _ = writeln!(text, "{}", render(tables::ranking(findings)));
    for note in notes(findings) {
        let _ = writeln!(text, "{note}");
    }
    for failure in &main.failures {
        let Some(remedies) = failure.remedies.as_ref().filter(|it| !it.is_empty()) else {
            continue;
        };
        let _ = writeln!(text, "\n{BOLD}Remedies for {}{BOLD:#}", failure.name());
        text += &render(tables::remedies(findings, failure, remedies));
        for remedy in remedies {
            let _ = writeln!(text, "  {}: {}", remedy.description, set_options(&remedy.set));
        }
    }
    if let Some(year) = &findings.year {
        let _ = write!(text, "\n{}", crate::report::year::text(year));
    }
    if let Some(worst) = main.failures.first() {
        let (runs, command) = (findings.runs, replay_command(file, worst));
        let _ = writeln!(text, "\n{runs} runs in all. To replay one of {}:", worst.name());
        let _ = writeln!(text, "  {command}");
    }
    text
}

fn render(TextTable { headings, mut rows }: TextTable) -> String {
    for row in &mut rows {
        row[0] = format::wrap(&row[0], NAME_WIDTH).join("\n  ");
    }
    render_table(headings.iter().map(String::as_str), |column| column > 0, rows, None)
}
