//! The journals in which releases up to 0.2 kept the runs of a study, `journal-K-of-N.csv` for each shard. A line has a
//! variation, a replication, and then the values by batch, policy and metric. The first line has had these forms:
//!
//! | Model revision | First line |
//! |---|---|
//! | 1 | A run, with only the metrics that the study asked for |
//! | 2 | `metrics,NAMES` |
//! | 3 to 7 | `revision,N,metrics,NAMES`. Revision 5 may have `all-counts,` before `metrics` |
//! | from 8 | `revision,N,build,HASH,metrics,NAMES` |
//!
//! Up to revision 10, a time that never came is a huge number, and no metric marks its run.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead as _, BufReader};
use std::path::{Path, PathBuf};

use super::folder::state_folder;
use super::metrics::upgrade_name;
use crate::record::metrics;
use crate::record::run_row::{Cell, RunRow};

const REVISION_LABEL: &str = "revision,";
const METRICS_LABEL: &str = "metrics,";
/// Precedes the hash of a build, in the first line or on a line of its own.
const BUILD_LABEL: &str = "build,";
/// The column that is 1 if chance cannot change a run.
const EXACT_COLUMN: &str = "run:exact";

const LAST_REVISION_WITHOUT_FLAGS: u32 = 10;
/// Those revisions stored at least this many seconds for a time that never came.
const NEVER_SECONDS: f64 = 1e10;

#[derive(Debug, thiserror::Error)]
pub(crate) enum JournalError {
    #[error("cannot read {}: {}", .0.display(), .1)]
    Unreadable(PathBuf, io::Error),
    #[error("{}:{} is not a valid journal line; delete it to see the other runs", .0.display(), .1)]
    InvalidLine(PathBuf, usize),
    #[error("{0} and {1} have different results for the same run; delete the one that is wrong")]
    Conflict(String, String),
    #[error("{} has runs of model revision {}, and {} of revision {}; move one of them away", .0.display(), .1, .2.display(), .3)]
    MixedRevisions(PathBuf, u32, PathBuf, u32),
}

/// One replication of one variation, which counts from 0.
pub(crate) struct JournalUnit {
    pub(crate) variation: u32,
    pub(crate) replication: u32,
    /// The [common columns](Journals::common_columns), for each batch and then each policy.
    pub(crate) rows: Vec<RunRow>,
    pub(crate) is_exact: bool,
}

struct JournalFile {
    path: PathBuf,
    revision: u32,
    /// The flags that its lines lack, each with the position of its time.
    added_flags: Vec<(&'static str, usize)>,
    /// Today's names of the `added_flags`, and then of its values.
    columns: Vec<String>,
}

/// The journals of a folder that have a complete line.
pub(crate) struct Journals(Vec<JournalFile>);

impl Journals {
    /// Reads the first line of each journal in `folder`. `default_columns` are those of one that does not name them.
    pub(crate) fn open(folder: &Path, default_columns: &[String]) -> Result<Self, JournalError> {
        let mut first_lines = Vec::new();
        for path in paths(folder) {
            let line =
                first_line(&path).map_err(|error| JournalError::Unreadable(path.clone(), error))?;
            if line.ends_with('\n') {
                first_lines.push((path, line));
            }
        }
        // Releases added runs to a journal without a revision only if they could reproduce it.
        let stated = first_lines.iter().find_map(|(_, line)| Some(split_revision(line)?.0));
        let mut files = Vec::<JournalFile>::new();
        for (path, line) in first_lines {
            let (revision, stored) = parse_header(&line, stated, default_columns);
            if let Some(first) = files.first().filter(|first| first.revision != revision) {
                return Err(JournalError::MixedRevisions(
                    first.path.clone(),
                    first.revision,
                    path,
                    revision,
                ));
            }
            let added_flags = missing_flags(revision, &stored);
            let columns =
                added_flags.iter().map(|&(flag, _)| flag.to_owned()).chain(stored).collect();
            files.push(JournalFile { path, revision, added_flags, columns });
        }
        Ok(Self(files))
    }

    pub(crate) fn revision(&self) -> Option<u32> {
        Some(self.0.first()?.revision)
    }

    /// Returns the names of the values that every journal has.
    pub(crate) fn common_columns(&self) -> Vec<String> {
        let mut columns = self.0.first().map_or_default(|file| file.columns.clone());
        columns.retain(|name| self.0[1..].iter().all(|file| file.columns.contains(name)));
        columns
    }

    /// Calls `visit` once for each unit of a study with so many `variations` and `rows_per_unit`. An incomplete last line
    /// is skipped.
    pub(crate) fn for_each_unit<E: From<JournalError>>(
        &self,
        variations: usize,
        rows_per_unit: usize,
        visit: &mut dyn FnMut(&JournalUnit) -> Result<(), E>,
    ) -> Result<(), E> {
        let common = self.common_columns();
        let mut seen = BTreeMap::new();
        for file in &self.0 {
            let selection: Vec<_> = common.iter().map(|name| file.column(name)).collect();
            let read_error = |error| JournalError::Unreadable(file.path.clone(), error);
            let mut reader = BufReader::new(File::open(&file.path).map_err(read_error)?);
            for number in 1.. {
                let mut line = String::new();
                reader.read_line(&mut line).map_err(read_error)?;
                if !line.ends_with('\n') {
                    break;
                }
                if [REVISION_LABEL, METRICS_LABEL, BUILD_LABEL]
                    .iter()
                    .any(|label| line.starts_with(label))
                {
                    continue;
                }
                let unit = file.parse(line.trim_end(), rows_per_unit, &selection);
                let unit = unit.filter(|unit| (unit.variation as usize) < variations);
                let unit =
                    unit.ok_or_else(|| JournalError::InvalidLine(file.path.clone(), number))?;
                let values: String = unit.rows.iter().cloned().map(String::from).collect();
                let hash = blake3::hash(values.as_bytes());
                let place = format!("{}:{number}", file.path.display());
                match seen.insert((unit.variation, unit.replication), (hash, place.clone())) {
                    None => visit(&unit)?,
                    Some((earlier_hash, _)) if earlier_hash == hash => {}
                    Some((_, earlier_place)) => {
                        return Err(JournalError::Conflict(place, earlier_place).into());
                    }
                }
            }
        }
        Ok(())
    }
}

impl JournalFile {
    fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column == name)
    }

    /// Returns the `selection` of the columns in `line`, or `None` if it is malformed.
    fn parse(
        &self,
        line: &str,
        rows_per_unit: usize,
        selection: &[Option<usize>],
    ) -> Option<JournalUnit> {
        let mut cells = line.split(',');
        let variation = cells.next()?.parse::<u32>().ok()?.checked_sub(1)?;
        let replication = cells.next()?.parse().ok().filter(|&number| number > 0)?;
        let cells: Vec<_> = cells.collect();
        let stored_count = self.columns.len() - self.added_flags.len();
        if cells.is_empty() || cells.len() != rows_per_unit * stored_count {
            return None;
        }
        let mut unit = JournalUnit { variation, replication, rows: Vec::new(), is_exact: false };
        for texts in cells.chunks(stored_count) {
            let mut row = RunRow::from_texts(texts.iter().copied()).ok()?;
            add_flags(&self.added_flags, &mut row);
            unit.is_exact =
                self.column(EXACT_COLUMN).is_some_and(|column| row[column] == Some(1.0));
            unit.rows.push(row.select(selection.iter().copied()));
        }
        Some(unit)
    }
}

/// Returns the journals in `folder`, sorted by name. A user's file may have such a name too.
pub(super) fn paths(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(state_folder(folder)).into_iter().flatten().flatten();
    let mut paths: Vec<_> =
        entries.map(|entry| entry.path()).filter(|path| has_journal_name(path)).collect();
    paths.sort_unstable();
    paths
}

fn has_journal_name(path: &Path) -> bool {
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    let shard = name.strip_prefix("journal-").and_then(|rest| rest.strip_suffix(".csv"));
    let is_number = |text: &str| text.parse::<u32>().is_ok_and(|number| number.to_string() == text);
    let numbers = shard.and_then(|shard| shard.split_once("-of-"));
    numbers.is_some_and(|(number, count)| is_number(number) && is_number(count))
}

pub(super) fn first_line(path: &Path) -> io::Result<String> {
    let mut line = String::new();
    BufReader::new(File::open(path)?).read_line(&mut line)?;
    Ok(line)
}

/// Returns the revision of the journal that starts with `line`, and today's names of its values. Another journal of its
/// study may have `stated` a revision.
fn parse_header(line: &str, stated: Option<u32>, default_columns: &[String]) -> (u32, Vec<String>) {
    let names = line.trim_end().split_once(METRICS_LABEL).map(|(_, names)| names);
    let unstated = if names.is_some() { 2 } else { 1 };
    let revision =
        split_revision(line).map(|(revision, _)| revision).or(stated).unwrap_or(unstated);
    let columns = match names {
        Some(names) => names.split(',').map(|name| upgrade_name(name, Some(revision))).collect(),
        None => default_columns.to_vec(),
    };
    (revision, columns)
}

fn split_revision(line: &str) -> Option<(u32, &str)> {
    let (revision, rest) = line.strip_prefix(REVISION_LABEL)?.split_once(',')?;
    Some((revision.parse().ok()?, rest))
}

/// Returns whether `line`, which may be cut short, is the first of a journal.
pub(super) fn is_first_line(line: &str) -> bool {
    let mut cells = line.trim_end().split(',').filter(|cell| !cell.is_empty());
    let is_run = line.starts_with(|ch: char| ch.is_ascii_digit())
        && cells.all(|cell| cell.parse::<f64>().is_ok());
    is_run || line.starts_with(METRICS_LABEL) || split_revision(line).is_some()
}

/// Returns the [flags](metrics::never_flag) that a journal of this `revision` lacks for its `stored` metrics,
/// each with the position of its time.
fn missing_flags(revision: u32, stored: &[String]) -> Vec<(&'static str, usize)> {
    let mut flags = Vec::new();
    if revision <= LAST_REVISION_WITHOUT_FLAGS {
        for (position, name) in stored.iter().enumerate() {
            flags.extend(metrics::never_flag(name).map(|flag| (flag, position)));
        }
    }
    flags
}

/// Puts the values of the [`missing_flags`] before those of a run, and removes the times that never came.
/// A flag that is not raised has no value.
fn add_flags(flags: &[(&str, usize)], row: &mut RunRow) {
    let mut added = Vec::new();
    for &(_, position) in flags {
        let is_never = row.numbers[position].take_if(|seconds| *seconds >= NEVER_SECONDS).is_some();
        added.push(Cell::Number(is_never.then_some(1.0)));
    }
    if !added.is_empty() {
        *row = added.into_iter().chain(row.cells()).collect();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str, stated: Option<u32>) -> (u32, String) {
        let (revision, columns) = parse_header(line, stated, &["lost".to_owned()]);
        (revision, columns.join(","))
    }

    #[test]
    fn every_form_of_header_is_read() {
        for (line, revision, columns) in [
            ("1,1,0", 1, "lost"),
            ("metrics,a,b", 2, "a,b"),
            ("revision,3,metrics,a", 3, "a"),
            ("revision,5,all-counts,metrics,a", 5, "a"),
            ("revision,8,build,1f,metrics,a", 8, "a"),
        ] {
            assert!(is_first_line(line));
            assert_eq!(parse(line, None), (revision, columns.to_owned()));
        }
    }

    #[test]
    fn journal_without_a_revision_has_that_of_the_other_shards() {
        assert_eq!(parse("1,1,0", Some(4)), (4, "lost".to_owned()));
    }
}
