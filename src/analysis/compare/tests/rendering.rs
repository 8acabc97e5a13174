//! Renders made-up results as plain text, in each form that a user reads.

use std::fs;

use anstream::adapter::strip_str;
use tempfile::TempDir;

use super::made_up::MadeUpResults;
use crate::analysis::study_store::StoreError;
use crate::analysis::study_store::results::{ReportContext, stage_report};
use crate::analysis::study_store::staged_files::{EarlierFiles, StagedFiles};
use crate::ranking::Standing;
use crate::report::figure::Size;
use crate::report::origin::Origin;
use crate::report::page::FILE;
use crate::report::screen::Screen;
use crate::report::study::gate;

const SCREEN_WIDTH: usize = 80;

pub(super) fn screen(made_up: &mut MadeUpResults<'_>) -> String {
    print(made_up, SCREEN_WIDTH, false)
}

fn print(made_up: &MadeUpResults<'_>, width: usize, shows_all: bool) -> String {
    let report = made_up.results.answer(made_up.ranked).report();
    plain(&Screen { width, shows_all, page: None }.render(&report))
}

/// Returns the text of `--all`.
pub(super) fn details(made_up: &mut MadeUpResults<'_>) -> String {
    print(made_up, 2 * SCREEN_WIDTH, true)
}

/// Returns the screen, the text of `--all`, and the text of the page.
pub(super) fn all_forms(made_up: &mut MadeUpResults<'_>) -> String {
    format!(
        "==== screen ====\n{}\n==== --all ====\n{}\n==== page ====\n{}",
        screen(made_up),
        details(made_up),
        visible_text(&page(made_up))
    )
}

/// Returns what `--fail-if-worse` writes to standard error beside JSON or CSV.
pub(super) fn gate_message(made_up: &mut MadeUpResults<'_>) -> String {
    let message = match made_up.ranked.gate_standing().unwrap() {
        Standing::NotWorse => gate::describe_pass(made_up.ranked),
        standing => gate::list(made_up.ranked, standing),
    };
    format!("\n==== standard error ====\n{}\n", plain(&message))
}

fn page(made_up: &mut MadeUpResults<'_>) -> String {
    let MadeUpResults { results, ranked, .. } = *made_up;
    let mut provenance = results.provenance();
    provenance.version = "VERSION".to_owned();
    provenance.blake3 = "0".repeat(64);
    let context = ReportContext {
        provenance,
        warnings: &results.warnings,
        design: None,
        first_runs: Vec::new(),
    };
    let folder = TempDir::new().unwrap();
    let mut files = StagedFiles::new(folder.path(), EarlierFiles::Keep).unwrap();
    let runs = (made_up.runs, &results.replications[..]);
    stage_report::<StoreError>(
        &mut files,
        &results.answer(ranked),
        runs,
        &context,
        Size::SCREEN,
        |_, _| Ok(()),
    )
    .unwrap();
    files.publish(Origin::default()).unwrap();
    fs::read_to_string(folder.path().join(FILE)).unwrap()
}

/// Removes styles, and the spaces that a snapshot would not show.
fn plain(text: &str) -> String {
    let text = strip_str(text).to_string().replace('\u{a0}', " ");
    text.lines().map(|line| line.trim_end().to_owned() + "\n").collect()
}

/// Returns the text of `page` without its drawings, with a line for each block or row.
fn visible_text(page: &str) -> String {
    const HIDDEN: [&str; 3] = ["head", "script", "svg"];
    const BLOCKS: [&str; 9] = ["h1", "h2", "p", "tr", "dt", "summary", "figure", "section", "dl"];
    let mut text = String::new();
    let mut hidden_until = None;
    for piece in page.split('<').skip(1) {
        let (tag, content) = piece.split_once('>').unwrap_or_default();
        let name = tag.split(' ').next().unwrap_or_default();
        if hidden_until.is_none() && HIDDEN.contains(&name) {
            hidden_until = Some(name);
        } else if hidden_until == name.strip_prefix('/') {
            hidden_until = None;
        }
        if hidden_until.is_none() {
            text += match name {
                "td" | "th" | "dd" => " | ",
                "span" | "div" | "a" => " ",
                _ if BLOCKS.contains(&name.trim_start_matches('/')) => "\n",
                _ => "",
            };
            text += content;
        }
    }
    let mut lines = String::new();
    for line in text.lines().filter(|line| !line.trim().is_empty()) {
        lines = lines + &line.split_whitespace().collect::<Vec<_>>().join(" ") + "\n";
    }
    lines
}
