//! Lays out the findings of `faxsim failover` as text for the console.

use std::fmt::Write as _;

use anstyle::Style;

use super::tables::{self, TextTable};
use super::{method, notes, replay_command, second_copy_note, set_options, summary};
use crate::record::failover::{FailoverFindings, FailureFinding, RemedyFinding};
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::verdict::warning;
use crate::report::format;
use crate::report::text_table::render_table;

/// Longer names of rows continue on further lines.
const NAME_WIDTH: usize = 48;

pub(super) const BOLD: Style = Style::new().bold();

/// The number of failures that a brief table lists.
const BRIEF_ROWS: usize = 8;

fn render_conclusions(findings: &FailoverFindings) -> String {
    let (headline, sentences) = summary(findings);
    let mut text = format!("{BOLD}{headline}{BOLD:#}\n");
    for sentence in sentences.into_iter().chain(findings.caveats.iter().map(|it| warning(it))) {
        let _ = writeln!(text, "{sentence}");
    }
    text + &format!("\n{}\n\n", method(findings))
}

/// Renders the end of a comparison whose last file has these `findings`.
pub(crate) fn render_method(findings: &FailoverFindings, caveats: &[String]) -> String {
    let windows: Vec<_> = findings
        .outages
        .iter()
        .map(|&outage| super::clock(findings).format_window(outage))
        .collect();
    let warnings: String = caveats.iter().map(|caveat| warning(caveat) + "\n").collect();
    format!(
        "{warnings}In the last file, each part is down {}. Figures are means of {} paired runs.\n",
        format::join_with_and(&windows),
        findings.replications
    )
}

/// Renders what fits on a screen: the conclusions, the worst failures, and the best remedy for each
/// kind of failure.
pub(crate) fn render_brief(findings: &FailoverFindings) -> String {
    const COLUMNS: [&str; 6] =
        ["failure", "undelivered", "late", "service", "targets", tables::WORST_TARGET];
    let mut text = render_conclusions(findings);
    let (mut table, totals) = if let Some(matrix) = tables::matrix(findings) {
        let _ = writeln!(text, "{BOLD}{}{BOLD:#}", tables::MATRIX_CAPTION);
        (matrix, 2)
    } else {
        (tables::ranking(findings).with_columns(&COLUMNS), 1)
    };
    let failures = table.rows.len() - totals;
    table.rows.drain(failures.min(BRIEF_ROWS)..failures);
    text += &render(table);
    text.push('\n');
    let with_remedies =
        findings.main().failures.iter().filter_map(|it| Some((it, it.remedies.as_ref()?.first()?)));
    let helps = |(failure, remedy): &(&FailureFinding, &RemedyFinding)| {
        let [before, after] = [&failure.impact, &remedy.impact];
        after.harmed_faxes() < before.harmed_faxes() / 2.0
            || after.verdict().map(TargetVerdict::rank) > before.verdict().map(TargetVerdict::rank)
    };
    for (failure, remedy) in with_remedies.filter(helps).take(3) {
        let (name, verdict) = (failure.name(), tables::verdict(&remedy.impact));
        let _ =
            writeln!(text, "Best remedy for {name}: {} (targets: {verdict}).", remedy.description);
    }
    if let Some(year) = &findings.year {
        let _ = writeln!(
            text,
            "{}: {}",
            crate::report::year::HEADING,
            crate::report::year::summary(year).join(" ")
        );
    }
    let omitted = match failures.saturating_sub(BRIEF_ROWS) {
        0 => String::new(),
        1 => "1 more row, ".to_owned(),
        count => format!("{count} more rows, "),
    };
    text + &format!("`--all` shows {omitted}more columns and the options of each remedy.\n")
}

/// Renders the conclusions, the failures by policy, the ranking and the remedies. `file` is the
/// path of the scenario, for commands.
pub(crate) fn render_text(findings: &FailoverFindings, file: &str) -> String {
    let (mut text, main) = (render_conclusions(findings), findings.main());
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
        if let Some(note) = second_copy_note(failure) {
            let _ = writeln!(text, "{note}");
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

pub(super) fn render(TextTable { headings, mut rows }: TextTable) -> String {
    for row in &mut rows {
        row[0] = format::wrap(&row[0], NAME_WIDTH).join("\n  ");
    }
    render_table(headings.iter().map(String::as_str), |column| column > 0, rows, None)
}
