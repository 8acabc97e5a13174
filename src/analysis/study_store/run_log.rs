//! The one cache of runs. A run is found by the model revision, the key of its case and its seed. The key of a case is a
//! hash of the scenario's content and of all that is measured.
//!
//! Each run is a line `["REVISION-CASE-SEED BUILD", VALUES]` in one of the folder's [files](super::log_files). A run that
//! no seed changes has `exact` as its seed, and `node` follows the build if a node took part. Only an index stays in memory.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read, Seek, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use serde::Serialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use tempfile::SpooledTempFile;

use super::StoreError;
use super::builds::Build;
use super::log_files::LogWriter;
use crate::analysis::experiment::run_source::Measured;
use crate::base::ordering::CompactSet;

const NODE_MARK: &str = "node";
/// Beyond this many bytes, unsaved runs move from memory to a temporary file.
const MAX_MEMORY: usize = 1 << 20;

/// The place of a run.
#[derive(Clone, Copy)]
struct Line {
    /// The index of its file, or `None` if it is not saved.
    file: Option<u32>,
    number: u32,
    offset: u64,
    length: u32,
    build: Build,
    /// Whether an earlier command has saved it, and [`RunLog::first_use`] has not yet returned it.
    is_unused: bool,
}

/// The text before the values of a run.
struct Label<'l> {
    key: &'l str,
    build: Build,
    has_node: bool,
}

impl<'l> Label<'l> {
    /// Returns the label of `line`, and the text after it.
    fn split(line: &'l str) -> Option<(Self, &'l str)> {
        let (label, values) = line.strip_prefix("[\"")?.split_once("\",")?;
        let mut words = label.split(' ');
        let label = Self {
            key: words.next()?,
            build: Build::parse(words.next()?),
            has_node: words.next() == Some(NODE_MARK),
        };
        Some((label, values.trim_end().strip_suffix(']')?))
    }
}

/// A log that the threads of an analysis and the readers of its results share.
#[derive(Clone)]
pub(crate) struct SharedLog(Arc<Mutex<RunLog>>);

impl SharedLog {
    pub(crate) fn new(log: RunLog) -> Self {
        Self(Arc::new(Mutex::new(log)))
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, RunLog> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(crate) struct RunLog {
    revision: u32,
    paths: Vec<PathBuf>,
    lines: BTreeMap<[u8; 16], Line>,
    /// The file that was read last, with its index. A study may have more shards than a process may have open files.
    reader: Option<(u32, File)>,
    /// The file that gets new runs, with its index. Without one, they last only as long as the log.
    writer: Option<(u32, LogWriter)>,
    unsaved: SpooledTempFile,
}

fn index_key(key: &str) -> [u8; 16] {
    *blake3::hash(key.as_bytes()).as_bytes().first_chunk().expect("a hash has 32 bytes")
}

impl RunLog {
    /// Returns an empty log for the runs of a model `revision`.
    pub(crate) fn new(revision: u32) -> Self {
        Self {
            revision,
            paths: Vec::new(),
            lines: BTreeMap::new(),
            reader: None,
            writer: None,
            unsaved: SpooledTempFile::new(MAX_MEMORY),
        }
    }

    /// Reads the files at `paths`. An incomplete last line is skipped, so its run is repeated. Fails if a run appears
    /// twice with different results.
    pub(crate) fn read(revision: u32, paths: &[PathBuf]) -> Result<Self, StoreError> {
        let mut log = Self { paths: paths.to_vec(), ..Self::new(revision) };
        for (file, path) in (0..).zip(paths) {
            for_each_line(path, &mut |text, line| {
                log.index(text, Line { file: Some(file), ..line })
            })?;
        }
        Ok(log)
    }

    fn index(&mut self, text: &str, line: Line) -> Result<(), StoreError> {
        let (label, values) = Label::split(text).ok_or_else(|| self.invalid_line_error(line))?;
        let key = index_key(label.key);
        let Some(&earlier) = self.lines.get(&key) else {
            self.lines.insert(key, Line { build: label.build, ..line });
            return Ok(());
        };
        if Label::split(&self.text_of(earlier)?).is_some_and(|(_, earlier)| earlier == values) {
            return Ok(());
        }
        Err(StoreError::unusable(format_args!(
            "{} and {} have different results for the same run; delete the one that is wrong",
            self.place_of(line),
            self.place_of(earlier),
        )))
    }

    /// Saves all further runs in the file at `path`.
    pub(crate) fn append_to(&mut self, path: &Path) -> Result<(), StoreError> {
        let writer = LogWriter::open(path)?;
        self.writer = Some((self.paths.len() as u32, writer));
        self.paths.push(path.to_owned());
        Ok(())
    }

    pub(crate) const fn is_appending(&self) -> bool {
        self.writer.is_some()
    }

    pub(crate) fn count(&self) -> usize {
        self.lines.len()
    }

    /// Returns the builds that have made the runs.
    pub(crate) fn builds(&self) -> CompactSet<Build> {
        self.lines.values().map(|line| line.build).collect()
    }

    /// A run without a `seed` is exact.
    fn key(&self, case: &str, seed: Option<u64>) -> String {
        match seed {
            Some(seed) => format!("{}-{case}-{seed}", self.revision),
            None => format!("{}-{case}-exact", self.revision),
        }
    }

    /// Returns the index key of a run that the log has.
    fn locate(&self, case: &str, seed: u64) -> Option<Measured<[u8; 16]>> {
        [Some(seed), None].into_iter().find_map(|seed| {
            let key = index_key(&self.key(case, seed));
            self.lines
                .contains_key(&key)
                .then_some(Measured { value: key, is_exact: seed.is_none() })
        })
    }

    pub(crate) fn contains(&self, case: &str, seed: u64) -> bool {
        self.locate(case, seed).is_some()
    }

    pub(crate) fn is_exact(&self, case: &str, seed: u64) -> bool {
        self.locate(case, seed).is_some_and(|run| run.is_exact)
    }

    /// Returns a run that the log [contains](Self::contains).
    pub(crate) fn get<T: DeserializeOwned>(
        &mut self,
        case: &str,
        seed: u64,
    ) -> Result<Measured<T>, StoreError> {
        self.convert(case, seed, Some)
    }

    /// Like [`Self::get`], but passes the values through `convert`, which returns `None` for invalid ones.
    pub(crate) fn convert<T: DeserializeOwned, U>(
        &mut self,
        case: &str,
        seed: u64,
        convert: impl FnOnce(T) -> Option<U>,
    ) -> Result<Measured<U>, StoreError> {
        let key = self.locate(case, seed).expect("the log contains the run");
        let line = self.lines[&key.value];
        let parsed = serde_json::from_str::<(IgnoredAny, T)>(&self.text_of(line)?);
        let value = parsed.ok().and_then(|(_, values)| convert(values));
        Ok(Measured {
            value: value.ok_or_else(|| self.invalid_line_error(line))?,
            is_exact: key.is_exact,
        })
    }

    /// Returns the build and the file of a run that an earlier command has saved, but only once.
    pub(crate) fn first_use(&mut self, case: &str, seed: u64) -> Option<(Build, &Path)> {
        let key = self.locate(case, seed)?.value;
        let line = self.lines.get_mut(&key).filter(|line| line.is_unused)?;
        line.is_unused = false;
        Some((line.build, &self.paths[line.file? as usize]))
    }

    /// Adds a `run` that this process has made. `has_node` says whether a node took part in it.
    pub(crate) fn append(
        &mut self,
        case: &str,
        seed: u64,
        run: &Measured<impl Serialize>,
        has_node: bool,
    ) -> Result<(), StoreError> {
        let key = self.key(case, (!run.is_exact).then_some(seed));
        // Identifying the build means reading the whole program.
        let build = if self.is_appending() { Build::current() } else { Build::UNKNOWN };
        let label =
            if has_node { format!("{key} {build} {NODE_MARK}") } else { format!("{key} {build}") };
        let text =
            serde_json::to_string(&(label, &run.value)).expect("a run is serializable") + "\n";
        let file = self.writer.as_ref().map(|(file, _)| *file);
        let (offset, number) =
            self.write(&text).map_err(|error| StoreError::writing(&self.path_of(file), error))?;
        let length = text.len() as u32;
        let line = Line { file, number: number as u32, offset, length, build, is_unused: false };
        self.lines.insert(index_key(&key), line);
        Ok(())
    }

    /// Returns the offset and the number of the new line.
    fn write(&mut self, text: &str) -> io::Result<(u64, u64)> {
        if let Some((_, writer)) = &mut self.writer {
            return writer.append(text);
        }
        let offset = self.unsaved.seek(SeekFrom::End(0))?;
        self.unsaved.write_all(text.as_bytes())?;
        Ok((offset, 0))
    }

    fn text_of(&mut self, line: Line) -> Result<String, StoreError> {
        self.read_line(line).map_err(|error| StoreError::reading(&self.path_of(line.file), error))
    }

    fn read_line(&mut self, line: Line) -> io::Result<String> {
        let Some(index) = line.file else { return read_at(&mut self.unsaved, line) };
        let file = match self.reader.take() {
            Some((open, file)) if open == index => file,
            _ => File::open(&self.paths[index as usize])?,
        };
        read_at(&mut self.reader.insert((index, file)).1, line)
    }

    fn path_of(&self, file: Option<u32>) -> PathBuf {
        file.map_or_else(std::env::temp_dir, |index| self.paths[index as usize].clone())
    }

    fn place_of(&self, line: Line) -> String {
        format!("{}:{}", self.path_of(line.file).display(), line.number)
    }

    fn invalid_line_error(&self, line: Line) -> StoreError {
        let place = self.place_of(line);
        StoreError::unusable(format_args!(
            "{place} is not a valid run; delete that line to repeat it"
        ))
    }
}

fn read_at(source: &mut (impl Read + Seek), line: Line) -> io::Result<String> {
    let mut bytes = vec![0; line.length as usize];
    source.seek(SeekFrom::Start(line.offset))?;
    source.read_exact(&mut bytes)?;
    Ok(String::from_utf8_lossy_owned(bytes))
}

/// Calls `visit` with each complete line of a run in the file at `path`.
fn for_each_line(
    path: &Path,
    visit: &mut dyn FnMut(&str, Line) -> Result<(), StoreError>,
) -> Result<(), StoreError> {
    let read_error = |error| StoreError::reading(path, error);
    let mut reader = BufReader::new(File::open(path).map_err(read_error)?);
    let mut line = Line {
        file: None,
        number: 0,
        offset: 0,
        length: 0,
        build: Build::UNKNOWN,
        is_unused: true,
    };
    let mut bytes = Vec::new();
    while reader.read_until(b'\n', &mut bytes).map_err(read_error)? > 0 && bytes.ends_with(b"\n") {
        line.number += 1;
        line.offset += u64::from(line.length);
        line.length = bytes.len() as u32;
        if line.number > 1 {
            visit(&String::from_utf8_lossy(&bytes), line)?;
        }
        bytes.clear();
    }
    Ok(())
}

/// Returns whether the running program has made all runs in the file at `path`, without a node.
pub(crate) fn is_certain(path: &Path) -> Result<bool, StoreError> {
    let mut is_certain = true;
    for_each_line(path, &mut |text, _| {
        is_certain &= Label::split(text)
            .is_some_and(|(label, _)| label.build.is_current() && !label.has_node);
        Ok(())
    })?;
    Ok(is_certain)
}
