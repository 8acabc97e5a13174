//! Lays out the findings of `faxsim failover` as text for the console.

use std::borrow::Cow;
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
/// path of the scenario, for commands. Tables list only the worst `max_pairs` pairs.
pub(crate) fn render_text(findings: &FailoverFindings, file: &str, max_pairs: usize) -> String {
    let mut text = format!("{BOLD}{}{BOLD:#}\n", single_point_sentence(findings));
    let warnings = findings.caveats.iter().map(|caveat| warning(caveat));
    for sentence in summary(findings).into_iter().chain(warnings) {
        let _ = writeln!(text, "{sentence}");
    }
    let _ = writeln!(text, "\n{}\n", method(findings));
    let main = findings.main();
    let (listed, omitted) = with_worst_pairs(findings, max_pairs);
    if let Some(matrix) = tables::matrix(&listed) {
        let (caption, policy) = (tables::MATRIX_CAPTION, format::policy_name(main.policy));
        let _ = write!(text, "{BOLD}{caption}{BOLD:#}\n{}", render(matrix));
        let _ = writeln!(text, "\n{BOLD}Under {policy}{BOLD:#}");
    }
    let _ = writeln!(text, "{}", render(tables::ranking(&listed)));
    if omitted > 0 {
        let _ = writeln!(
            text,
            "{omitted} milder pairs are left out. Piped output and --json list them all."
        );
    }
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

/// Returns `findings` with only the `count` worst pairs, and the number of the others.
fn with_worst_pairs(
    findings: &FailoverFindings,
    count: usize,
) -> (Cow<'_, FailoverFindings>, usize) {
    let pairs: Vec<_> = findings.main().failures.iter().filter(|it| it.is_pair()).collect();
    if pairs.len() <= count {
        return (Cow::Borrowed(findings), 0);
    }
    let mut listed = findings.clone();
    for policy in &mut listed.policies {
        policy.failures.retain(|it| {
            !it.is_pair() || pairs[..count].iter().any(|worst| worst.parts == it.parts)
        });
    }
    (Cow::Owned(listed), pairs.len() - count)
}

fn render(TextTable { headings, mut rows }: TextTable) -> String {
    for row in &mut rows {
        row[0] = format::wrap(&row[0], NAME_WIDTH).join("\n  ");
    }
    render_table(headings.iter().map(String::as_str), |column| column > 0, rows, None)
}
