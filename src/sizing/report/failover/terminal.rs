//! Lays out the findings of `faxsim failover` as text for the console.

use std::fmt::Write as _;
use std::slice;

use anstyle::Style;

use super::accounts;
use super::tables::{self, TextTable};
use super::{
    changes, conclusions, method, notes, proposal, remedy_notes, replay_command, set_options,
};
use crate::record::sizing::TargetVerdict;
use crate::report::format;
use crate::report::format::warning;
use crate::report::text_table::render_table;
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::FailoverFindings;
use crate::sizing::results::failover_comparison::FailoverComparison;

/// Longer names of rows continue on further lines.
const NAME_WIDTH: usize = 48;

pub(super) const BOLD: Style = Style::new().bold();

fn render_conclusions(findings: &FailoverFindings) -> String {
    let (headline, sentences) = conclusions(findings);
    let mut text = format!("{BOLD}{headline}{BOLD:#}\n");
    for sentence in sentences.into_iter().chain(findings.caveats.iter().map(|it| warning(it))) {
        let _ = writeln!(text, "{sentence}");
    }
    text + &format!("\n{}\n\n", method(findings))
}

pub(crate) fn render_warnings(caveats: &[String]) -> String {
    caveats.iter().map(|caveat| warning(caveat) + "\n").collect()
}

/// Renders any comparison of policies, the conclusions, the ranking and the remedies. `file` is the
/// path of the scenario, for commands.
pub(crate) fn render_text(
    findings: &FailoverFindings,
    decision: Option<&Decision>,
    file: &str,
) -> String {
    let (mut text, main) = (render_conclusions(findings), findings.main());
    let comparison = FailoverComparison::of(slice::from_ref(findings), &[]);
    if let Some(comparison) = &comparison {
        text.insert_str(0, &comparison.to_text());
        let _ = writeln!(text, "{BOLD}Under {}{BOLD:#}", main.policy);
    }
    let _ = writeln!(text, "{}", render(tables::ranking(findings)));
    for note in notes(findings) {
        let _ = writeln!(text, "{note}");
    }
    for account in accounts::of_chosen_parts(findings, comparison.as_ref()) {
        let _ = writeln!(text, "\n{}", account.to_full_table().render_whole(100).join("\n"));
    }
    text += &render_remedies(findings, decision);
    if let Some(year) = &findings.year {
        let _ = write!(text, "\n{}", crate::sizing::report::year::text(year));
    }
    if let Some(worst) = main.failures.first() {
        let (runs, command) = (findings.runs, replay_command(file, &set_options(&worst.replay)));
        let _ = writeln!(text, "\n{runs} runs in all. To replay one of {}:", worst.name());
        let _ = writeln!(text, "  {command}");
    }
    text + &render_proposal(findings, decision)
}

fn render_remedies(findings: &FailoverFindings, decision: Option<&Decision>) -> String {
    let (mut text, main) = (String::new(), findings.main());
    if main.failures.iter().any(|failure| failure.remedies.iter().flatten().next().is_some()) {
        let _ = writeln!(text, "{}", tables::REMEDY_CAPTION);
    }
    for failure in &main.failures {
        let Some(remedies) = failure.remedies.as_ref().filter(|it| !it.is_empty()) else {
            continue;
        };
        let _ = writeln!(text, "\n{BOLD}Remedies for {}{BOLD:#}", failure.name());
        text += &render(tables::remedies(findings, failure, remedies, decision));
        for remedy in remedies {
            let _ = writeln!(text, "  {}: {}", remedy.description, set_options(&remedy.set));
        }
        for note in remedy_notes(failure) {
            let _ = writeln!(text, "{note}");
        }
    }
    text
}

/// Renders the proposal, or says how to get one. It comes last, so that it stays on the screen.
fn render_proposal(findings: &FailoverFindings, decision: Option<&Decision>) -> String {
    let Some(decision @ Decision { proposal, file, .. }) = decision else {
        let is_missed = findings.main().verdict() == Some(TargetVerdict::No);
        return if is_missed {
            "`--propose FILE` searches for the cheapest changes that meet the targets.\n"
        } else {
            ""
        }
        .to_owned();
    };
    let mut text = format!("\n{BOLD}{}.{BOLD:#}\n", proposal::short_heading(findings, proposal));
    for (number, change) in (1..).zip(&proposal.changes) {
        let item = format!(
            "{number:2}. {}\n    {}",
            changes::describe(change),
            changes::describe_reason(change)
        );
        let _ = writeln!(text, "{}", item.trim_end());
    }
    let _ = writeln!(text, "\n{}", render(proposal::target_table(findings, proposal)));
    let notes = [proposal::describe_cost(proposal), proposal::policy_note(proposal)];
    for sentence in
        proposal::remarks(findings, proposal).into_iter().chain(notes.into_iter().flatten())
    {
        let _ = writeln!(text, "{sentence}");
    }
    if proposal.changes.is_empty() {
        return text + &format!("{file} has the site as it is.\n");
    }
    let check =
        proposal::check_command(decision).map(|command| format!(" To check it:\n  {command}"));
    text + &format!("The design is in {file}.{}\n", check.unwrap_or_default())
}

pub(super) fn render(TextTable { headings, mut rows }: TextTable) -> String {
    for row in &mut rows {
        row[0] = format::wrap(&row[0], NAME_WIDTH).join("\n  ");
    }
    render_table(headings.iter().map(String::as_str), |column| column > 0, rows, None)
}
