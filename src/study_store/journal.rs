//! What has been run of a study, in files of its folder: a line for each finished unit, written as soon as
//! it is finished. Each shard has a file of its own; all of them are read. A line that a killed process
//! has left unfinished is no line.
//!
//! The first line names the revision of the model, and the metrics whose values follow: all that the runs have, so that a
//! study can be asked for others later. Files of revision 2 may name the metrics only. Those of revision 1 have no such
//! line, and the metrics that their study asked for.

use std::collections::{BTreeMap, BTreeSet};
#[cfg(not(windows))]
use std::fs::TryLockError;
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use super::StoreError;
use super::shard::Shard;
use crate::experiment::design::WorkUnit;
use crate::ordering::CollectByInsertion as _;
use crate::record::revision::REVISION;
use crate::record::study::{ReplicationValues, StudyMetric, StudyPlan};

/// Lines are brought from the system's memory to the disk when the last time was so long ago.
const SYNC_EVERY: Duration = Duration::from_secs(1);

/// Where a unit's line is.
#[derive(Clone, Copy, Debug)]
struct LinePosition {
    file: usize,
    begin: u64,
    line: u64,
}

/// What stands before the revision in the first line of a file, and before the metrics.
const MODEL: &str = "revision,";
const METRICS: &str = "metrics,";

/// A file that is read.
struct Kept {
    path: PathBuf,
    reader: BufReader<File>,
    head: Head,
    /// Where among the metrics of its lines those of the study stand.
    places: Vec<usize>,
}

/// What the first line of a file says, or what is known without one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Head {
    /// Of the model with which its runs were made.
    pub(crate) revision: u32,
    /// Whether the file says so itself.
    pub(crate) is_said: bool,
    /// Whose values its lines have for each of the rules in each batch.
    metrics: Vec<String>,
}

/// The files of a folder.
pub(crate) struct Journal {
    /// Rules in all batches.
    rules: usize,
    files: Vec<Kept>,
    units: BTreeMap<WorkUnit, LinePosition>,
    own: Option<Own>,
}

/// The file that is written.
struct Own {
    path: PathBuf,
    file: File,
    length: u64,
    lines: u64,
    synced: Instant,
}

impl Journal {
    /// Reads what is there. Files that don't say what they have measured have measured `unnamed`.
    pub(crate) fn read(
        folder: &Path,
        plan: &StudyPlan,
        unnamed: &[String],
    ) -> Result<Self, StoreError> {
        let mut journal = Self {
            rules: plan.rules.len() * plan.batches as usize,
            files: Vec::new(),
            units: BTreeMap::new(),
            own: None,
        };
        for path in journals(folder)? {
            journal.read_file(&path, plan, unnamed)?;
        }
        Ok(journal)
    }

    /// The same, and from now on it can be written to: for a shard, or for all of the work. A file that is begun
    /// has these metrics; it gets its first line with the first run.
    pub(crate) fn open(
        folder: &Path,
        plan: &StudyPlan,
        unnamed: &[String],
        metrics: &[String],
        shard: Option<Shard>,
    ) -> Result<Self, StoreError> {
        if let Some(shard) = shard {
            is_cut_like_others(folder, shard)?;
        }
        let shard = shard.unwrap_or(Shard::ALL);
        let path = folder.join(format!("journal-{}-of-{}.csv", shard.number, shard.count));
        let failed = |error: io::Error| StoreError::writing(&path, error);
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false);
        let Some(mut file) = open_alone(&mut options, &path).map_err(failed)? else {
            let message = format_args!(
                "another process is writing {}; wait for it, or choose another folder",
                path.display()
            );
            return Err(StoreError::unusable(message));
        };
        let mut text = Vec::new();
        file.read_to_end(&mut text).map_err(failed)?;
        let length = text.iter().rposition(|&octet| octet == b'\n').map_or(0, |last| last + 1);
        let lines = text[..length].split_inclusive(|&octet| octet == b'\n').count();
        file.set_len(length as u64).map_err(failed)?;
        file.seek(SeekFrom::End(0)).map_err(failed)?;
        let mut journal = Self::read(folder, plan, unnamed)?;
        if length == 0 {
            let head = Head { revision: REVISION, is_said: true, metrics: metrics.to_vec() };
            journal.add_file(&path, plan, head)?;
        }
        let (length, lines, synced) = (length as u64, lines as u64, Instant::now());
        journal.own = Some(Own { path, file, length, lines, synced });
        Ok(journal)
    }

    /// Adds a file whose lines are not yet known.
    fn add_file(&mut self, path: &Path, plan: &StudyPlan, head: Head) -> Result<usize, StoreError> {
        let place = |of: &StudyMetric| head.metrics.iter().position(|name| *name == of.name);
        let Some(places) = plan.metrics.iter().map(place).collect() else {
            let message = format_args!("{} does not have these metrics", path.display());
            return Err(StoreError::unusable(message));
        };
        let file = File::open(path).map_err(|error| StoreError::reading(path, error))?;
        self.files.push(Kept { path: path.to_owned(), reader: BufReader::new(file), head, places });
        Ok(self.files.len() - 1)
    }

    fn read_file(
        &mut self,
        path: &Path,
        plan: &StudyPlan,
        unnamed: &[String],
    ) -> Result<(), StoreError> {
        let Some(head) = head(path, unnamed)? else { return Ok(()) };
        let number = self.add_file(path, plan, head)?;
        let file = File::open(path).map_err(|error| StoreError::reading(path, error))?;
        let mut reader = BufReader::new(file);
        let (mut begin, mut line, mut text) = (0, 0, String::new());
        loop {
            text.clear();
            let read =
                reader.read_line(&mut text).map_err(|error| StoreError::reading(path, error))?;
            if !text.ends_with('\n') {
                return Ok(());
            }
            line += 1;
            let place = LinePosition { file: number, begin, line };
            begin += read as u64;
            if line == 1 && is_head(&text) {
                continue;
            }
            let parsed = self.parse(number, &text);
            let known =
                parsed.filter(|(unit, _)| (unit.variation as usize) < plan.variations.len());
            let Some((unit, outcome)) = known else {
                let message = format_args!(
                    "{}:{line} is not a valid journal line; delete it to repeat that run",
                    path.display()
                );
                return Err(StoreError::unusable(message));
            };
            if let Some(&first) = self.units.get(&unit) {
                if self.outcome_at(first)? != outcome {
                    let message = format_args!(
                        "{}:{line} and {}:{} have different results for {unit}; delete the one that is \
                         wrong",
                        path.display(),
                        self.files[first.file].path.display(),
                        first.line,
                    );
                    return Err(StoreError::unusable(message));
                }
            } else {
                self.units.insert(unit, place);
            }
        }
    }

    /// Whether a unit has been finished.
    pub(crate) fn has(&self, unit: WorkUnit) -> bool {
        self.units.contains_key(&unit)
    }

    /// What came of a finished unit.
    pub(crate) fn outcome(&mut self, unit: WorkUnit) -> Result<ReplicationValues, StoreError> {
        self.outcome_at(self.units[&unit])
    }

    /// What came of all units that have been finished.
    pub(crate) fn all(&mut self) -> Result<Vec<(WorkUnit, ReplicationValues)>, StoreError> {
        let units: Vec<_> = self.units.iter().map(|(unit, place)| (*unit, *place)).collect();
        units.into_iter().map(|(unit, place)| Ok((unit, self.outcome_at(place)?))).collect()
    }

    fn outcome_at(&mut self, place: LinePosition) -> Result<ReplicationValues, StoreError> {
        let text = self.line(place)?;
        let parsed = self.parse(place.file, &text).map(|(_, outcome)| outcome);
        parsed.ok_or_else(|| self.has_changed(place))
    }

    fn line(&mut self, place: LinePosition) -> Result<String, StoreError> {
        let Kept { path, reader, .. } = &mut self.files[place.file];
        let mut text = String::new();
        let read =
            reader.seek(SeekFrom::Start(place.begin)).and_then(|_| reader.read_line(&mut text));
        read.map_err(|error| StoreError::reading(path, error)).map(|_| text)
    }

    fn has_changed(&self, place: LinePosition) -> StoreError {
        let path = &self.files[place.file].path;
        StoreError::unusable(format_args!("{} changed while it was being read", path.display()))
    }

    /// A line of this file, with the values of the study's metrics.
    fn parse(&self, file: usize, line: &str) -> Option<(WorkUnit, ReplicationValues)> {
        let Kept { head, places, .. } = &self.files[file];
        let (unit, outcome) = parse(line.trim_end(), [self.rules, head.metrics.len()])?;
        let asked = |values: Vec<_>| places.iter().map(|&place| values[place]).collect();
        Some((unit, outcome.into_iter().map(asked).collect()))
    }

    /// The files that have runs: each with its number and its name.
    pub(crate) fn files(&self) -> Vec<(usize, String, &Head)> {
        let used: BTreeSet<_> = self.units.values().map(|place| place.file).collect_by_insertion();
        let named = |file: usize| {
            let Kept { path, head, .. } = &self.files[file];
            (file, path.file_name().unwrap_or_default().to_string_lossy().into_owned(), head)
        };
        used.into_iter().map(named).collect()
    }

    /// The units of a file in their order.
    pub(crate) fn units_of(&self, file: usize) -> Vec<WorkUnit> {
        self.units.iter().filter(|(_, place)| place.file == file).map(|(unit, _)| *unit).collect()
    }

    /// All that a file says of a finished unit, by the names of its metrics.
    pub(crate) fn whole(
        &mut self,
        unit: WorkUnit,
    ) -> Result<(Vec<String>, ReplicationValues), StoreError> {
        let place = self.units[&unit];
        let text = self.line(place)?;
        let metrics = self.files[place.file].head.metrics.clone();
        let parsed = parse(text.trim_end(), [self.rules, metrics.len()]);
        parsed.map(|(_, outcome)| (metrics, outcome)).ok_or_else(|| self.has_changed(place))
    }

    /// The runs of this file are as those of this program.
    pub(crate) fn repeats(&mut self, file: usize) {
        self.files[file].head.revision = REVISION;
    }

    /// The revision of the model with which the runs were made, once it is known to be one.
    pub(crate) fn revision(&self) -> u32 {
        self.files().first().map_or(REVISION, |(.., head)| head.revision)
    }

    /// Whether it can be written to.
    pub(crate) const fn is_open(&self) -> bool {
        self.own.is_some()
    }

    /// The metrics of which an outcome that is written has the values.
    pub(crate) fn metrics(&self) -> &[String] {
        let own =
            self.own.as_ref().and_then(|own| self.files.iter().find(|it| it.path == own.path));
        own.map_or(&[], |own| &own.head.metrics)
    }

    /// A unit is finished.
    pub(crate) fn write(
        &mut self,
        unit: WorkUnit,
        outcome: &ReplicationValues,
    ) -> Result<(), StoreError> {
        let own = self.own.as_mut().expect("a journal that was opened for writing");
        let file = self.files.iter().position(|file| file.path == own.path);
        let file = file.expect("it was there when all were read");
        let line = row(unit, outcome);
        let failed = |error| StoreError::writing(&own.path, error);
        let head = if own.length == 0 { self.files[file].head.line() } else { String::new() };
        own.file.write_all((head.clone() + &line).as_bytes()).map_err(failed)?;
        own.length += head.len() as u64;
        own.lines += u64::from(!head.is_empty());
        if own.synced.elapsed() >= SYNC_EVERY {
            own.file.sync_data().map_err(failed)?;
            own.synced = Instant::now();
        }
        own.lines += 1;
        self.units.insert(unit, LinePosition { file, begin: own.length, line: own.lines });
        own.length += line.len() as u64;
        Ok(())
    }
}

impl Head {
    /// Whether the runs have these metrics.
    pub(crate) fn has(&self, metrics: &[String]) -> bool {
        metrics.iter().all(|name| self.metrics.contains(name))
    }

    fn line(&self) -> String {
        format!("{MODEL}{},{METRICS}{}\n", self.revision, self.metrics.join(","))
    }
}

fn is_head(line: &str) -> bool {
    line.starts_with(MODEL) || line.starts_with(METRICS)
}

/// What is known of a file's lines; nothing where it has none yet.
fn head(path: &Path, unnamed: &[String]) -> Result<Option<Head>, StoreError> {
    let mut first = String::new();
    let read = File::open(path).and_then(|file| BufReader::new(file).read_line(&mut first));
    read.map_err(|error| StoreError::reading(path, error))?;
    if !first.ends_with('\n') {
        // Another shard has just begun it.
        return Ok(None);
    }
    let said = first.strip_prefix(MODEL).and_then(|rest| {
        let (revision, rest) = rest.split_once(',')?;
        Some((revision.parse().ok()?, rest))
    });
    let names = said.map_or(&*first, |(_, rest)| rest).trim_end().strip_prefix(METRICS);
    let metrics = names
        .map_or_else(|| unnamed.to_vec(), |names| names.split(',').map(str::to_owned).collect());
    let unsaid = if names.is_some() { 2 } else { 1 };
    let revision = said.map_or(unsaid, |(revision, _)| revision);
    Ok(Some(Head { revision, is_said: said.is_some(), metrics }))
}

/// What the files of a folder that have lines say of them.
pub(crate) fn heads(folder: &Path, unnamed: &[String]) -> Result<Vec<Head>, StoreError> {
    let heads = journals(folder)?.into_iter().filter_map(|path| head(&path, unnamed).transpose());
    heads.collect()
}

/// The journals of a folder, in the order of their names.
fn journals(folder: &Path) -> Result<Vec<PathBuf>, StoreError> {
    let mut paths: Vec<PathBuf> = fs::read_dir(folder)
        .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect::<io::Result<_>>())
        .map_err(|error| StoreError::reading(folder, error))?;
    paths.retain(|path| is_journal(path));
    paths.sort_unstable();
    Ok(paths)
}

/// Refuses a shard of another number than those that the folder has: it would do others' work, too. Slurm
/// counts one task when a single one of an array is run again.
fn is_cut_like_others(folder: &Path, shard: Shard) -> Result<(), StoreError> {
    let journals = journals(folder)?;
    let count = |path: &PathBuf| path.file_stem()?.to_str()?.rsplit_once("-of-")?.1.parse().ok();
    let counts: Vec<u32> = journals.iter().filter_map(count).filter(|count| *count > 1).collect();
    match counts.last() {
        Some(count) if !counts.contains(&shard.count) => {
            let message = format_args!(
                "{} is split into {count} shards, not {}; write --shard K/{count} with K \
                 from 0, or run all tasks of the array once more, with --array=0-{}: what is done stays done",
                folder.display(),
                shard.count,
                count - 1,
            );
            Err(StoreError::unusable(message))
        }
        _ => Ok(()),
    }
}

/// Whether a file of a folder is one of a journal.
pub(crate) fn is_journal(path: &Path) -> bool {
    let name = path.file_stem().and_then(|name| name.to_str()).unwrap_or_default();
    name.starts_with("journal-") && path.extension().is_some_and(|extension| extension == "csv")
}

/// A line: variation (from 1), replication, then the values by rules and metric, each as the shortest text
/// that reads back as the same number.
fn row(unit: WorkUnit, outcome: &ReplicationValues) -> String {
    let values = outcome.iter().flatten().map(|value| match value {
        Some(value) => format!(",{value}"),
        None => ",".to_owned(),
    });
    format!("{},{}{}\n", unit.variation + 1, unit.replication, values.collect::<String>())
}

fn parse(line: &str, [rules, metrics]: [usize; 2]) -> Option<(WorkUnit, ReplicationValues)> {
    let mut cells = line.split(',');
    let variation = cells.next()?.parse::<u32>().ok()?.checked_sub(1)?;
    let replication = cells.next()?.parse().ok().filter(|&number| number > 0)?;
    let values: Vec<Option<f64>> = cells
        .map(|cell| if cell.is_empty() { Some(None) } else { cell.parse().ok().map(Some) })
        .collect::<Option<_>>()?;
    let is_whole = values.len() == rules * metrics;
    is_whole.then(|| {
        let outcome = values.chunks(metrics.max(1)).map(<[_]>::to_vec).collect();
        (WorkUnit { variation, replication }, outcome)
    })
}

/// Opens a file to write to, unless another process does so: then `None`.
#[cfg(not(windows))]
fn open_alone(options: &mut OpenOptions, path: &Path) -> io::Result<Option<File>> {
    let file = options.open(path)?;
    // Not every file system has locks.
    let is_taken = matches!(file.try_lock(), Err(TryLockError::WouldBlock));
    Ok((!is_taken).then_some(file))
}

/// The same on Windows, where a lock would keep everybody from reading the file, too.
#[cfg(windows)]
fn open_alone(options: &mut OpenOptions, path: &Path) -> io::Result<Option<File>> {
    use std::os::windows::fs::OpenOptionsExt as _;
    const FILE_SHARE_READ: u32 = 1;
    const FILE_SHARE_DELETE: u32 = 4;
    const ERROR_SHARING_VIOLATION: i32 = 32;
    match options.share_mode(FILE_SHARE_READ | FILE_SHARE_DELETE).open(path) {
        Err(error) if error.raw_os_error() == Some(ERROR_SHARING_VIOLATION) => Ok(None),
        file => file.map(Some),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_line_reads_back_exactly(
            values in prop::collection::vec(prop::option::of(any::<f64>().prop_filter("a number", |x| !x.is_nan())), 6),
            variation in 0_u32..1_000, replication in 1_u32..,
        ) {
            let unit = WorkUnit { variation, replication };
            let outcome: ReplicationValues = values.chunks(3).map(<[_]>::to_vec).collect();
            let line = row(unit, &outcome);
            prop_assert_eq!(parse(line.trim_end(), [2, 3]), Some((unit, outcome)));
            prop_assert_eq!(parse(line.trim_end(), [3, 3]), None);
        }
    }
}
