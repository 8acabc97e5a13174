//! What a folder says of its study once all of it has been run: always the same octets, whoever ran what.

use std::io::{self, Write as _};
use std::path::Path;

use super::StoreError;
use super::journal::Journal;
use super::origin::{is_read_only, replace};
use crate::experiment::design::WorkUnit;
use crate::record::study::{Finding, StudyPlan};
use crate::report::conclusion::StudySummary;
use crate::report::figure::Size;
use crate::report::page::{FILE, study as page};
use crate::report::{comparison, json};

/// The files that tell what was found.
const FILES: [&str; 3] = ["runs.csv", "summary.csv", "summary.json"];

/// Whether [`write()`] wrote the result files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub(crate) enum WriteStatus {
    Written,
    /// The folder is read-only and keeps its earlier results.
    ReadOnly,
}

/// Writes them. `made` says how many replications each variation has.
pub(crate) fn write(
    folder: &Path,
    plan: &StudyPlan,
    journal: &mut Journal,
    made: &[u32],
    found: &[Finding],
) -> Result<WriteStatus, StoreError> {
    if folder.join(FILES[0]).exists() && is_read_only(folder) {
        return Ok(WriteStatus::ReadOnly);
    }
    let mut trouble = None;
    let runs = folder.join(FILES[0]);
    let written = replace(&runs, |out| {
        let mut rows = comparison::RunsWriter::for_plan(plan, out)?;
        for (variation, made) in made.iter().enumerate() {
            for replication in 1..=*made {
                let unit = WorkUnit { variation: variation as u32, replication };
                match journal.outcome(unit) {
                    Ok(outcome) => rows.write(plan, variation, replication, &outcome)?,
                    Err(failure) => {
                        trouble = Some(failure);
                        return Err(io::Error::other("the journal can't be read").into());
                    }
                }
            }
        }
        rows.finish()
    });
    trouble.map_or(written, Err)?;
    replace(&folder.join(FILES[1]), |out| comparison::csv(plan, found, out))?;
    let json = json::study::render(journal.revision(), plan, found);
    replace(&folder.join(FILES[2]), |out| out.write_all(json.as_bytes()))?;
    Ok(WriteStatus::Written)
}

/// Single runs that a page shows, at most.
const RUNS: u32 = 200;

/// Writes a page of what was found, and its pictures. `after_figure` gets the path and the SVG of each figure once it is written.
pub(crate) fn write_report<E: From<StoreError>>(
    folder: &Path,
    (plan, found): (&StudyPlan, &[Finding]),
    (journal, made): (&mut Journal, &[u32]),
    source: &page::StudyProvenance,
    size: Size,
    after_figure: &dyn Fn(&Path, &str) -> Result<(), E>,
) -> Result<(), E> {
    if folder.join(FILE).exists() && is_read_only(folder) {
        return Ok(());
    }
    let figures = page::figures_sized(size, plan, found);
    for figure in &figures {
        let path = folder.join(format!("{}.svg", figure.name));
        replace(&path, |out| out.write_all(figure.svg.as_bytes()))?;
        after_figure(&path, &figure.svg)?;
    }
    let found = StudySummary::new(plan, found);
    let variation = found.conclusion.variation as u32;
    let shown = 1..=made[found.conclusion.variation].min(RUNS);
    let outcomes = shown.map(|replication| journal.outcome(WorkUnit { variation, replication }));
    let runs = page::run_charts(&found, &outcomes.collect::<Result<Vec<_>, _>>()?);
    for (_, picture) in &runs {
        let path = folder.join(format!("{}.svg", picture.name));
        replace(&path, |out| out.write_all(picture.to_svg().as_bytes()))?;
    }
    let text = page::html_with_runs(&found, &figures, &runs, source);
    Ok(replace(&folder.join(FILE), |out| out.write_all(text.as_bytes()))?)
}

/// Whether a file of this name tells what was found.
pub(crate) fn is_result(name: &str) -> bool {
    let ending = Path::new(name).extension().and_then(|ending| ending.to_str());
    let is_picture = name.starts_with(|c: char| c.is_ascii_digit())
        && matches!(ending, Some("svg" | "pdf" | "png"));
    FILES.contains(&name) || name == FILE || is_picture
}
