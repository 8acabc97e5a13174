//! The finished runs of a search that chooses them as it goes. Each line of the file has one run,
//! under a hash of all that its result depends on, so searches can share a folder. After a space, that
//! key names the build that made the run, and then says if a node took part. Only an index stays in memory.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{
    self, BufRead as _, BufReader, BufWriter, ErrorKind, Read as _, Seek as _, SeekFrom, Write as _,
};
use std::path::{Path, PathBuf};

use serde::Serialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use tempfile::SpooledTempFile;

use super::StoreError;
use super::builds::Build;
use crate::base::user_files::{Signature, staging};
use crate::migrate;
use crate::record::revision::REVISION;

pub(crate) const FILE: &str = "plan-runs.jsonl";
/// The runs behind the proposal and the year of a failure analysis.
pub(crate) const DESIGN_FILE: &str = "design-runs.jsonl";
/// The start of the line that precedes the runs of each model revision.
const HEADER: &str = r#"{"program":"faxsim","format":"plan runs 1""#;
/// Follows the build of a run in which a node took part.
const NODE_MARK: &str = "node";
/// Beyond this many bytes, unsaved runs move from memory to a temporary file.
const MAX_MEMORY: usize = 1 << 16;

pub(super) const SIGNATURE: Signature = Signature::Log(|line| line.starts_with(HEADER));

#[derive(Clone, Copy)]
struct LinePosition {
    offset: u64,
    length: u32,
    is_saved: bool,
    /// The build of a run that was read from the file, until [`RunLog::first_use`] has returned it.
    unused: Option<Build>,
}

/// The text before the values of a run.
struct Label<'l> {
    key: &'l str,
    build: Build,
    has_node: bool,
}

impl<'l> Label<'l> {
    fn of_line(line: &'l str) -> Option<Self> {
        let mut words = line.split('"').nth(1)?.split(' ');
        Some(Self {
            key: words.next()?,
            build: words.next().map_or(Build::UNKNOWN, Build::parse),
            has_node: words.next() == Some(NODE_MARK),
        })
    }
}

pub(crate) struct RunLog {
    pub(crate) path: Option<PathBuf>,
    /// If this is set, or without a path, new runs last only as long as the log.
    pub(crate) is_read_only: bool,
    /// The model revision of the file's last runs.
    pub(crate) revision: Option<u32>,
    lines: BTreeMap<[u8; 16], LinePosition>,
    saved: Option<File>,
    /// The text that must precede the first new run: the end of an incomplete line, and the header.
    /// Until that run, the file is only read.
    prefix: Option<String>,
    unsaved: SpooledTempFile,
}

impl Default for RunLog {
    fn default() -> Self {
        Self {
            path: None,
            is_read_only: false,
            revision: None,
            lines: BTreeMap::new(),
            saved: None,
            prefix: None,
            unsaved: SpooledTempFile::new(MAX_MEMORY),
        }
    }
}

fn header_line() -> String {
    format!("{HEADER},\"revision\":{REVISION}}}\n")
}

fn index_key(key: &str) -> [u8; 16] {
    *blake3::hash(key.as_bytes()).as_bytes().first_chunk().expect("a hash has 32 bytes")
}

impl RunLog {
    /// Reads the runs at `path`. A line that was cut short is skipped, and its run repeated.
    pub(crate) fn read(path: &Path) -> Result<Self, StoreError> {
        let mut log = Self { path: Some(path.to_owned()), ..Self::default() };
        match File::open(path) {
            Ok(file) => log.index(file, path)?,
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(StoreError::reading(path, error)),
        }
        let prefix = log.prefix.get_or_insert_default();
        if log.revision != Some(REVISION) {
            prefix.push_str(&header_line());
        }
        Ok(log)
    }

    fn index(&mut self, file: File, path: &Path) -> Result<(), StoreError> {
        let (mut reader, mut bytes, mut offset) = (BufReader::new(file), Vec::new(), 0);
        while reader
            .read_until(b'\n', &mut bytes)
            .map_err(|error| StoreError::reading(path, error))?
            > 0
        {
            let line = String::from_utf8_lossy(&bytes);
            if let Some(rest) = line.strip_prefix(HEADER) {
                let stated = rest.trim_matches(|ch: char| !ch.is_ascii_digit()).parse().ok();
                self.revision = Some(migrate::journal::run_log_revision(stated));
            } else if offset == 0 {
                return Err(StoreError::unusable(format_args!(
                    "{} was not written by this faxsim; choose another folder",
                    path.display()
                )));
            } else if let Some(Label { key, build, .. }) = Label::of_line(&line) {
                let length = bytes.len() as u32;
                self.lines.insert(
                    index_key(key),
                    LinePosition { offset, length, is_saved: true, unused: Some(build) },
                );
            }
            self.prefix = (!line.ends_with('\n')).then(|| "\n".to_owned());
            offset += bytes.len() as u64;
            bytes.clear();
        }
        self.saved = Some(reader.into_inner());
        Ok(())
    }

    pub(crate) fn count(&self) -> usize {
        self.lines.len()
    }

    pub(crate) fn contains(&self, key: &str) -> bool {
        self.lines.contains_key(&index_key(key))
    }

    pub(crate) fn get<T: DeserializeOwned>(&mut self, key: &str) -> Option<T> {
        let LinePosition { offset, length, is_saved, .. } = *self.lines.get(&index_key(key))?;
        let (mut line, start) = (vec![0; length as usize], SeekFrom::Start(offset));
        match self.saved.as_mut().filter(|_| is_saved) {
            Some(file) => file.seek(start).and_then(|_| file.read_exact(&mut line)).ok()?,
            None => {
                self.unsaved.seek(start).and_then(|_| self.unsaved.read_exact(&mut line)).ok()?;
            }
        }
        serde_json::from_slice::<(IgnoredAny, T)>(&line).ok().map(|(_, run)| run)
    }

    /// Returns the build of a run that an earlier command has saved, but only once.
    pub(crate) fn first_use(&mut self, key: &str) -> Option<Build> {
        self.lines.get_mut(&index_key(key))?.unused.take()
    }

    /// Returns the file to which new runs are appended.
    pub(crate) fn writable_path(&self) -> Option<&Path> {
        if self.is_read_only { None } else { self.path.as_deref() }
    }

    /// Adds a `run` that this process has made. `has_node` says whether a node took part in it.
    pub(crate) fn append(
        &mut self,
        key: &str,
        run: &impl Serialize,
        has_node: bool,
    ) -> Result<(), StoreError> {
        let is_saved = self.writable_path().is_some();
        let label = match (is_saved, has_node) {
            (false, _) => key.to_owned(),
            (true, false) => format!("{key} {}", Build::current()),
            (true, true) => format!("{key} {} {NODE_MARK}", Build::current()),
        };
        let line = serde_json::to_string(&(label, run)).expect("a run is serializable") + "\n";
        let end = self.write(&line).map_err(|error| {
            let path = self.writable_path().map_or_else(std::env::temp_dir, Path::to_owned);
            StoreError::writing(&path, error)
        })?;
        let length = line.len() as u32;
        self.lines.insert(
            index_key(key),
            LinePosition { offset: end - u64::from(length), length, is_saved, unused: None },
        );
        Ok(())
    }

    /// Returns the offset after `line`. Other processes may append to the file too.
    fn write(&mut self, line: &str) -> io::Result<u64> {
        let Some(path) = self.writable_path() else {
            self.unsaved.seek(SeekFrom::End(0))?;
            self.unsaved.write_all(line.as_bytes())?;
            return self.unsaved.stream_position();
        };
        if self.prefix.is_some() {
            self.saved = Some(OpenOptions::new().create(true).read(true).append(true).open(path)?);
        }
        let file = self.saved.as_mut().expect("the first run has opened the file");
        file.write_all((self.prefix.take().unwrap_or_default() + line).as_bytes())?;
        file.stream_position()
    }
}

/// Removes the runs of other builds and of nodes from the log at `path`. Returns whether it had any.
pub(super) fn discard_unverified(path: &Path) -> io::Result<bool> {
    let mut kept = staging::file_for(path)?;
    let mut writer = BufWriter::new(kept.as_file_mut());
    writer.write_all(header_line().as_bytes())?;
    let mut has_discarded = false;
    for line in BufReader::new(File::open(path)?).split(b'\n') {
        let line = String::from_utf8_lossy(&line?).into_owned();
        if line.starts_with(HEADER) {
            continue;
        }
        if Label::of_line(&line).is_some_and(|label| label.build.is_current() && !label.has_node) {
            writeln!(writer, "{line}")?;
        } else {
            has_discarded = true;
        }
    }
    writer.flush()?;
    drop(writer);
    if has_discarded {
        staging::publish(kept.path(), path)?;
    }
    Ok(has_discarded)
}
