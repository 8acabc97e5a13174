//! The journal of a study (a comparison of policies over many runs): one CSV line for each work
//! unit, appended as soon as the unit finishes. A work unit is one replication of one variation (a
//! set of scenario overrides) under all policies. Its outcome is the metric values of those runs.
//! Each shard (one of the processes that share the work) writes its own file and reads all of them.
//! An incomplete last line, left by a killed process, is ignored.
//!
//! The header line gives the revision of the simulation model, the build of the first runs and the
//! names of the metrics. A line `build,HASH` precedes the runs that another build has added. All
//! metrics of a run are stored, so that a study can later report on other metrics without new runs.
//! The column `weight:METRIC` has the denominator of a pooled metric, or the histogram of a percentile. `peak1:METRIC`, `peak2:METRIC`
//! and so on are a target in the peak hours of that variation.

#[cfg(not(windows))]
use std::fs::TryLockError;
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use super::StoreError;
use super::builds::Build;
use super::shard::Shard;
use crate::analysis::experiment::design::WorkUnit;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::base::user_files::Signature;
use crate::migrate;
use crate::migrate::folder::state_folder;
use crate::record::revision::REVISION;
use crate::record::run_row::{Cell, RunRow};
use crate::record::study::{ReplicationValues, StudyMetric, StudyPlan};

/// Minimum time between syncs of the journal to disk.
const SYNC_INTERVAL: Duration = Duration::from_secs(1);

/// The location of a unit's line: file index, byte offset and line number. `build` has written it.
#[derive(Clone, Copy, Debug)]
struct LinePosition {
    file: usize,
    offset: u64,
    line: u64,
    build: Build,
}

/// The label before the revision in a header line.
const REVISION_PREFIX: &str = "revision,";
/// The label before a build, in a header line or on a line of its own.
const BUILD_PREFIX: &str = "build,";
/// The label before the metric names in a header line.
const METRICS_PREFIX: &str = "metrics,";

/// The last value of a row is 1 if chance cannot change its unit. All replications are then copies of one.
pub(crate) const EXACT_COLUMN: &str = "run:exact";

pub(super) const SIGNATURE: Signature = Signature::Log(is_first_line);

/// A journal file whose header has been read.
struct JournalFile {
    path: PathBuf,
    /// Its metrics start with the `added_flags`.
    header: JournalHeader,
    /// The flags that the lines of an older file lack.
    added_flags: Vec<(&'static str, usize)>,
    /// For each metric of the study, its index among the file's metrics.
    metric_columns: Vec<usize>,
    /// The build of the file's last runs.
    last_build: Build,
}

/// The header of a journal file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct JournalHeader {
    /// The model revision that produced the file's runs.
    pub(crate) revision: u32,
    /// The build of the file's first runs.
    build: Build,
    /// The metrics whose values each line holds for every policy and batch.
    pub(super) metrics: Vec<String>,
}

/// All journal files of a study's folder, with an index of the finished units.
pub(crate) struct Journal {
    /// The number of rows in an outcome: policies times batches.
    rows_per_unit: usize,
    files: Vec<JournalFile>,
    units: CompactMap<WorkUnit, LinePosition>,
    /// The file that was read last, with its index. Only one is kept open, because a study may have
    /// more shards than a process may have open files.
    reader: Option<(usize, BufReader<File>)>,
    writer: Option<JournalWriter>,
}

/// The journal file that this process appends to.
struct JournalWriter {
    path: PathBuf,
    file: File,
    /// The length of the file in bytes.
    byte_length: u64,
    line_count: u64,
    last_sync: Instant,
    build: Build,
}

/// The journal files of a folder that a process uses.
#[derive(Clone, Copy)]
pub(crate) struct JournalSource<'s> {
    pub(crate) folder: &'s Path,
    /// The metrics of the files without a header.
    pub(crate) default_metrics: &'s [String],
    /// The files that are not read.
    pub(crate) ignored: &'s [PathBuf],
}

impl Journal {
    /// Reads the journal files of `source`.
    pub(crate) fn read(source: JournalSource<'_>, plan: &StudyPlan) -> Result<Self, StoreError> {
        let mut journal = Self {
            rows_per_unit: plan.policies.len() * plan.batches as usize,
            files: Vec::new(),
            units: CompactMap::new(),
            reader: None,
            writer: None,
        };
        for (path, header) in read_paths_and_headers(source.folder, source.default_metrics)? {
            if !source.ignored.contains(&path) {
                journal.read_file(&path, plan, header)?;
            }
        }
        Ok(journal)
    }

    /// Like [`Self::read`], but also opens the file of `shard` for appending. A `shard` of `None`
    /// means that this process does all of the work. An incomplete last line of that file is
    /// removed. If the file is new, it will store `metrics`, and its header is written with the
    /// first run. New runs are marked as those of `build`.
    pub(crate) fn open(
        source: JournalSource<'_>,
        plan: &StudyPlan,
        metrics: &[String],
        shard: Option<Shard>,
        build: Build,
    ) -> Result<Self, StoreError> {
        if let Some(shard) = shard {
            check_shard_count(source.folder, shard)?;
        }
        let path = journal_path(source.folder, shard.unwrap_or(Shard::ALL));
        let write_error = |error: io::Error| StoreError::writing(&path, error);
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false);
        let Some(mut file) = open_exclusive(&mut options, &path).map_err(write_error)? else {
            let message = format_args!(
                "another process is writing {}; wait for it, or choose another folder",
                path.display()
            );
            return Err(StoreError::unusable(message));
        };
        let mut contents = Vec::new();
        file.read_to_end(&mut contents).map_err(write_error)?;
        let complete_length =
            contents.iter().rposition(|&byte| byte == b'\n').map_or(0, |last| last + 1);
        let complete_lines =
            contents[..complete_length].split_inclusive(|&byte| byte == b'\n').count();
        file.set_len(complete_length as u64).map_err(write_error)?;
        file.seek(SeekFrom::End(0)).map_err(write_error)?;
        let mut journal = Self::read(source, plan)?;
        if complete_length == 0 {
            let header = JournalHeader { revision: REVISION, build, metrics: metrics.to_vec() };
            journal.add_file(&path, plan, header)?;
        }
        let (complete_length, complete_lines, last_sync) =
            (complete_length as u64, complete_lines as u64, Instant::now());
        journal.writer = Some(JournalWriter {
            path,
            file,
            byte_length: complete_length,
            line_count: complete_lines,
            last_sync,
            build,
        });
        Ok(journal)
    }

    /// Registers a file without indexing its lines, and returns its index.
    fn add_file(
        &mut self,
        path: &Path,
        plan: &StudyPlan,
        mut header: JournalHeader,
    ) -> Result<usize, StoreError> {
        let added_flags = migrate::journal::missing_flags(header.revision, &header.metrics);
        header.metrics.splice(0..0, added_flags.iter().map(|&(flag, _)| flag.to_owned()));
        let column_of =
            |metric: &StudyMetric| header.metrics.iter().position(|name| *name == metric.name);
        let Some(metric_columns) = plan.metrics.iter().map(column_of).collect() else {
            let message = format_args!("{} does not have these metrics", path.display());
            return Err(StoreError::unusable(message));
        };
        let last_build = header.build;
        self.files.push(JournalFile {
            path: path.to_owned(),
            header,
            added_flags,
            metric_columns,
            last_build,
        });
        Ok(self.files.len() - 1)
    }

    /// Registers a file and indexes its lines. Fails on an invalid line, or if a unit appears twice
    /// with different results.
    fn read_file(
        &mut self,
        path: &Path,
        plan: &StudyPlan,
        header: JournalHeader,
    ) -> Result<(), StoreError> {
        let file_index = self.add_file(path, plan, header)?;
        let file = File::open(path).map_err(|error| StoreError::reading(path, error))?;
        let mut reader = BufReader::new(file);
        let (mut offset, mut line_number, mut text) = (0, 0, String::new());
        loop {
            text.clear();
            let bytes_read =
                reader.read_line(&mut text).map_err(|error| StoreError::reading(path, error))?;
            if !text.ends_with('\n') {
                return Ok(());
            }
            line_number += 1;
            let build = self.files[file_index].last_build;
            let position = LinePosition { file: file_index, offset, line: line_number, build };
            offset += bytes_read as u64;
            if line_number == 1 && is_header_line(&text) {
                continue;
            }
            if let Some(build) = parse_build_line(&text) {
                self.files[file_index].last_build = build;
                continue;
            }
            let parsed = self.parse_study_metrics(file_index, &text);
            let valid =
                parsed.filter(|(unit, _)| (unit.variation as usize) < plan.variations.len());
            let Some((unit, outcome)) = valid else {
                let message = format_args!(
                    "{}:{line_number} is not a valid journal line; delete it to repeat that run",
                    path.display()
                );
                return Err(StoreError::unusable(message));
            };
            if let Some(&earlier) = self.units.get(&unit) {
                if self.outcome_at(earlier)? != outcome {
                    let message = format_args!(
                        "{}:{line_number} and {}:{} have different results for {unit}; delete the one that is \
                         wrong",
                        path.display(),
                        self.files[earlier.file].path.display(),
                        earlier.line,
                    );
                    return Err(StoreError::unusable(message));
                }
            } else {
                self.units.insert(unit, position);
            }
        }
    }

    /// Returns whether `unit` has finished.
    pub(crate) fn contains(&self, unit: WorkUnit) -> bool {
        self.units.contains_key(&unit)
    }

    /// Returns all finished units, sorted.
    pub(crate) fn units(&self) -> Vec<WorkUnit> {
        self.units.keys().copied().collect()
    }

    /// Returns the builds that have made the runs.
    pub(crate) fn builds(&self) -> CompactSet<Build> {
        self.units.values().map(|position| position.build).collect()
    }

    /// Returns the file of a finished unit, and the build that made it.
    pub(crate) fn origin(&self, unit: WorkUnit) -> (&Path, Build) {
        let position = self.units[&unit];
        (&self.files[position.file].path, position.build)
    }

    /// Reads the outcome of a finished unit.
    pub(crate) fn outcome(&mut self, unit: WorkUnit) -> Result<ReplicationValues, StoreError> {
        self.outcome_at(self.units[&unit])
    }

    pub(crate) fn is_exact(&mut self, unit: WorkUnit) -> Result<bool, StoreError> {
        let position = self.units[&unit];
        let has_column = self.files[position.file]
            .header
            .metrics
            .last()
            .is_some_and(|name| name == EXACT_COLUMN);
        Ok(has_column && self.read_line_at(position)?.trim_end().ends_with(",1"))
    }

    /// Reads the outcomes of all finished units.
    pub(crate) fn all_outcomes(
        &mut self,
    ) -> Result<Vec<(WorkUnit, ReplicationValues)>, StoreError> {
        let units: Vec<_> = self.units.iter().map(|(unit, position)| (*unit, *position)).collect();
        units.into_iter().map(|(unit, position)| Ok((unit, self.outcome_at(position)?))).collect()
    }

    fn outcome_at(&mut self, position: LinePosition) -> Result<ReplicationValues, StoreError> {
        let text = self.read_line_at(position)?;
        let parsed = self.parse_study_metrics(position.file, &text).map(|(_, outcome)| outcome);
        parsed.ok_or_else(|| self.file_changed_error(position))
    }

    fn read_line_at(&mut self, position: LinePosition) -> Result<String, StoreError> {
        let path = &self.files[position.file].path;
        let reader = match self.reader.take() {
            Some((file, reader)) if file == position.file => reader,
            _ => {
                BufReader::new(File::open(path).map_err(|error| StoreError::reading(path, error))?)
            }
        };
        let (_, reader) = self.reader.insert((position.file, reader));
        let mut text = String::new();
        let read_result =
            reader.seek(SeekFrom::Start(position.offset)).and_then(|_| reader.read_line(&mut text));
        read_result.map_err(|error| StoreError::reading(path, error)).map(|_| text)
    }

    fn file_changed_error(&self, position: LinePosition) -> StoreError {
        let path = &self.files[position.file].path;
        StoreError::unusable(format_args!("{} changed while it was being read", path.display()))
    }

    /// Parses a line of `file`, with the values of all metrics in its header.
    fn parse_all_metrics(&self, file: usize, line: &str) -> Option<(WorkUnit, ReplicationValues)> {
        let JournalFile { header, added_flags, .. } = &self.files[file];
        let stored_count = header.metrics.len() - added_flags.len();
        let (unit, mut outcome) = parse_line(line.trim_end(), [self.rows_per_unit, stored_count])?;
        for values in &mut outcome {
            migrate::journal::add_flags(added_flags, values);
        }
        Some((unit, outcome))
    }

    /// Parses a line of `file`, keeping only the values of the study's metrics.
    fn parse_study_metrics(
        &self,
        file: usize,
        line: &str,
    ) -> Option<(WorkUnit, ReplicationValues)> {
        let metric_columns = &self.files[file].metric_columns;
        let (unit, outcome) = self.parse_all_metrics(file, line)?;
        let select = |row: RunRow| row.select(metric_columns.iter().copied().map(Some));
        Some((unit, outcome.into_iter().map(select).collect()))
    }

    /// Returns the name and header of each file that contains runs. A unit that appears in
    /// several files counts only for the first.
    pub(crate) fn files(&self) -> Vec<(String, &JournalHeader)> {
        let files_with_runs: CompactSet<_> =
            self.units.values().map(|position| position.file).collect();
        let describe = |file: usize| {
            let JournalFile { path, header, .. } = &self.files[file];
            (path.file_name().unwrap_or_default().to_string_lossy().into_owned(), header)
        };
        files_with_runs.into_iter().map(describe).collect()
    }

    /// Reads every stored metric of a finished unit. Returns the metric names and their values.
    pub(crate) fn full_outcome(
        &mut self,
        unit: WorkUnit,
    ) -> Result<(Vec<String>, ReplicationValues), StoreError> {
        let position = self.units[&unit];
        let text = self.read_line_at(position)?;
        let metrics = self.files[position.file].header.metrics.clone();
        let parsed = self.parse_all_metrics(position.file, &text);
        parsed
            .map(|(_, outcome)| (metrics, outcome))
            .ok_or_else(|| self.file_changed_error(position))
    }

    /// Reads the values called `names` of a finished unit. Those that its file lacks are `None`.
    pub(crate) fn named_values(
        &mut self,
        unit: WorkUnit,
        names: &[Option<String>],
    ) -> Result<ReplicationValues, StoreError> {
        let position = self.units[&unit];
        let text = self.read_line_at(position)?;
        let stored = &self.files[position.file].header.metrics;
        let parsed = self.parse_all_metrics(position.file, &text);
        let (_, rows) = parsed.ok_or_else(|| self.file_changed_error(position))?;
        let mut columns = Vec::new();
        for name in names {
            columns.push(stored.iter().position(|metric| Some(metric) == name.as_ref()));
        }
        Ok(rows.iter().map(|row| row.select(columns.iter().copied())).collect())
    }

    /// Returns the model revision of the runs. Call this only after checking that all files have
    /// the same revision.
    pub(crate) fn revision(&self) -> u32 {
        self.units
            .values()
            .next()
            .map_or(REVISION, |position| self.files[position.file].header.revision)
    }

    pub(crate) const fn is_writable(&self) -> bool {
        self.writer.is_some()
    }

    /// Returns the names of the metrics that an outcome passed to [`Self::append`] must contain.
    /// Empty if the journal is not open for writing.
    pub(crate) fn metrics_to_write(&self) -> &[String] {
        let written_file = self
            .writer
            .as_ref()
            .and_then(|writer| self.files.iter().find(|it| it.path == writer.path));
        written_file.map_or(&[], |written_file| &written_file.header.metrics)
    }

    /// Appends the outcome of a finished unit.
    pub(crate) fn append(
        &mut self,
        unit: WorkUnit,
        outcome: &ReplicationValues,
    ) -> Result<(), StoreError> {
        let writer = self.writer.as_mut().expect("the journal was opened for writing");
        let file = self.files.iter().position(|file| file.path == writer.path);
        let file = file.expect("the written file was registered when the journal was opened");
        let line = format_line(unit, outcome);
        let write_error = |error| StoreError::writing(&writer.path, error);
        let JournalFile { header, last_build, .. } = &mut self.files[file];
        let prefix = if writer.byte_length == 0 {
            header.to_line()
        } else if *last_build != writer.build {
            format!("{BUILD_PREFIX}{}\n", writer.build)
        } else {
            String::new()
        };
        *last_build = writer.build;
        writer.file.write_all((prefix.clone() + &line).as_bytes()).map_err(write_error)?;
        writer.byte_length += prefix.len() as u64;
        writer.line_count += u64::from(!prefix.is_empty());
        if writer.last_sync.elapsed() >= SYNC_INTERVAL {
            writer.file.sync_data().map_err(write_error)?;
            writer.last_sync = Instant::now();
        }
        writer.line_count += 1;
        self.units.insert(
            unit,
            LinePosition {
                file,
                offset: writer.byte_length,
                line: writer.line_count,
                build: writer.build,
            },
        );
        writer.byte_length += line.len() as u64;
        Ok(())
    }
}

impl JournalHeader {
    /// Returns whether the file stores all of `metrics`.
    pub(crate) fn has_metrics(&self, metrics: &[String]) -> bool {
        metrics.iter().all(|name| self.metrics.contains(name))
    }

    /// Reads what [`Self::to_line`] has written.
    fn parse(line: &str) -> Option<Self> {
        let (revision, rest) = line.trim_end().strip_prefix(REVISION_PREFIX)?.split_once(',')?;
        let (build, rest) = rest.strip_prefix(BUILD_PREFIX)?.split_once(',')?;
        let metrics = rest.strip_prefix(METRICS_PREFIX)?.split(',').map(str::to_owned).collect();
        Some(Self { revision: revision.parse().ok()?, build: Build::parse(build), metrics })
    }

    fn to_line(&self) -> String {
        let Self { revision, build, .. } = self;
        let metrics = self.metrics.join(",");
        format!("{REVISION_PREFIX}{revision},{BUILD_PREFIX}{build},{METRICS_PREFIX}{metrics}\n")
    }
}

fn is_header_line(line: &str) -> bool {
    line.starts_with(REVISION_PREFIX) || line.starts_with(METRICS_PREFIX)
}

fn parse_build_line(line: &str) -> Option<Build> {
    line.trim_end().strip_prefix(BUILD_PREFIX).map(Build::parse)
}

/// Returns whether the running program has made all runs in the journal file at `path`.
pub(super) fn is_of_current_build(path: &Path) -> Result<bool, StoreError> {
    if let Some(line) = read_first_line(path)?
        && !JournalHeader::parse(&line).is_some_and(|header| header.build.is_current())
    {
        return Ok(false);
    }
    let file = File::open(path).map_err(|error| StoreError::reading(path, error))?;
    for line in BufReader::new(file).lines() {
        let line = line.map_err(|error| StoreError::reading(path, error))?;
        if parse_build_line(&line).is_some_and(|build| !build.is_current()) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns `None` if the file has no complete line yet, for example because another shard has only just
/// created it.
fn read_first_line(path: &Path) -> Result<Option<String>, StoreError> {
    let mut line = String::new();
    let read_result = File::open(path).and_then(|file| BufReader::new(file).read_line(&mut line));
    read_result.map_err(|error| StoreError::reading(path, error))?;
    Ok(line.ends_with('\n').then_some(line))
}

/// Returns the journal files in `folder` that have at least one complete line.
fn read_paths_and_headers(
    folder: &Path,
    default_metrics: &[String],
) -> Result<Vec<(PathBuf, JournalHeader)>, StoreError> {
    let mut paths = Vec::new();
    let mut first_lines = Vec::new();
    for path in journal_paths(folder)? {
        if let Some(line) = read_first_line(&path)? {
            paths.push(path);
            first_lines.push(line);
        }
    }
    let lines = migrate::journal::upgrade_headers(&first_lines, default_metrics);
    let mut files = Vec::new();
    for (path, line) in paths.into_iter().zip(lines) {
        let Some(header) = JournalHeader::parse(&line) else {
            let message = format_args!("{}:1 is not a valid journal header", path.display());
            return Err(StoreError::unusable(message));
        };
        files.push((path, header));
    }
    Ok(files)
}

/// Returns the headers of the journal files in `folder` that have at least one complete line.
pub(crate) fn read_headers(
    folder: &Path,
    default_metrics: &[String],
) -> Result<Vec<JournalHeader>, StoreError> {
    let files = read_paths_and_headers(folder, default_metrics)?;
    Ok(files.into_iter().map(|(_, header)| header).collect())
}

/// Returns the path of the file to which `shard` appends.
pub(super) fn journal_path(folder: &Path, shard: Shard) -> PathBuf {
    state_folder(folder).join(format!("journal-{}-of-{}.csv", shard.number, shard.count))
}

/// Returns the journal files in `folder`, sorted by name.
pub(super) fn journal_paths(folder: &Path) -> Result<Vec<PathBuf>, StoreError> {
    let folder = &state_folder(folder);
    if !folder.is_dir() {
        return Ok(Vec::new());
    }
    let mut paths: Vec<PathBuf> = fs::read_dir(folder)
        .and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect::<io::Result<_>>())
        .map_err(|error| StoreError::reading(folder, error))?;
    paths.retain(|path| is_journal(path));
    paths.stable_sort();
    Ok(paths)
}

/// Rejects `shard` if the folder's journal files divide the work into a different number of shards,
/// because `shard` would then repeat work that those shards do. This happens under the Slurm job
/// scheduler, which reports a task count of 1 when a single task of an array is rerun.
fn check_shard_count(folder: &Path, shard: Shard) -> Result<(), StoreError> {
    let paths = journal_paths(folder)?;
    let shard_count_of =
        |path: &PathBuf| path.file_stem()?.to_str()?.rsplit_once("-of-")?.1.parse().ok();
    let counts: Vec<u32> =
        paths.iter().filter_map(shard_count_of).filter(|count| *count > 1).collect();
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

/// Returns whether `path` has the name of a journal file, `journal-K-of-N.csv`.
fn is_journal(path: &Path) -> bool {
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    let shard = name.strip_prefix("journal-").and_then(|rest| rest.strip_suffix(".csv"));
    let is_number = |text: &str| text.parse::<u32>().is_ok_and(|number| number.to_string() == text);
    let numbers = shard.and_then(|shard| shard.split_once("-of-"));
    numbers.is_some_and(|(number, count)| is_number(number) && is_number(count))
}

/// Returns whether `line`, which may be cut short anywhere, can be the first of a journal file.
fn is_first_line(line: &str) -> bool {
    if migrate::journal::is_earlier_first_line(line) {
        return true;
    }
    let Some(rest) = line.strip_prefix(REVISION_PREFIX) else {
        return REVISION_PREFIX.starts_with(line);
    };
    let rest = rest.trim_start_matches(|ch: char| ch.is_ascii_digit() || ch == ',');
    rest.starts_with(BUILD_PREFIX) || BUILD_PREFIX.starts_with(rest)
}

/// Formats a journal line: the variation (from 1), the replication, then the values by batch,
/// policy and metric.
fn format_line(unit: WorkUnit, outcome: &ReplicationValues) -> String {
    let values = outcome.iter().flat_map(RunRow::cells).map(|cell| format!(",{cell}"));
    format!("{},{}{}\n", unit.variation + 1, unit.replication, values.collect::<String>())
}

/// Parses a line written by [`format_line`]; `None` if it is malformed or has the wrong number of
/// values.
fn parse_line(
    line: &str,
    [rows_per_unit, metric_count]: [usize; 2],
) -> Option<(WorkUnit, ReplicationValues)> {
    let mut cells = line.split(',');
    let variation = cells.next()?.parse::<u32>().ok()?.checked_sub(1)?;
    let replication = cells.next()?.parse().ok().filter(|&number| number > 0)?;
    let values: Vec<Cell> = cells.map(|cell| cell.parse().ok()).collect::<Option<_>>()?;
    let is_complete = values.len() == rows_per_unit * metric_count;
    is_complete.then(|| {
        let outcome =
            values.chunks(metric_count.max(1)).map(|cells| cells.to_vec().into()).collect();
        (WorkUnit { variation, replication }, outcome)
    })
}

/// Opens a file for writing, or returns `None` if another process is writing to it.
#[cfg(not(windows))]
fn open_exclusive(options: &mut OpenOptions, path: &Path) -> io::Result<Option<File>> {
    let file = options.open(path)?;
    // Other lock errors are ignored, because not every file system supports locks.
    let is_locked = matches!(file.try_lock(), Err(TryLockError::WouldBlock));
    Ok((!is_locked).then_some(file))
}

/// Opens a file for writing, or returns `None` if another process is writing to it. Uses a share
/// mode, because a lock on Windows would also block readers.
#[cfg(windows)]
fn open_exclusive(options: &mut OpenOptions, path: &Path) -> io::Result<Option<File>> {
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
        fn journal_line_round_trips_exactly(
            values in prop::collection::vec(prop::option::of(any::<f64>().prop_filter("a number", |x| !x.is_nan())), 6),
            variation in 0_u32..1_000, replication in 1_u32..,
        ) {
            let unit = WorkUnit { variation, replication };
            let outcome: ReplicationValues = values.chunks(3).map(|row| row.iter().copied().collect()).collect();
            let line = format_line(unit, &outcome);
            prop_assert_eq!(parse_line(line.trim_end(), [2, 3]), Some((unit, outcome)));
            prop_assert_eq!(parse_line(line.trim_end(), [3, 3]), None);
        }
    }
}
