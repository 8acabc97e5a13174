//! The finished runs of a search that chooses them as it goes. Each line of the file has one run,
//! under a hash of all that its result depends on, so searches can share a folder. Only an index
//! stays in memory.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{
    self, BufRead as _, BufReader, ErrorKind, Read as _, Seek as _, SeekFrom, Write as _,
};
use std::path::{Path, PathBuf};

use serde::Serialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use tempfile::SpooledTempFile;

use super::StoreError;
use crate::record::revision::REVISION;
use crate::user_files::Signature;

pub(crate) const FILE: &str = "plan-runs.jsonl";
/// The runs behind the proposal and the year of a failure analysis.
pub(crate) const DESIGN_FILE: &str = "design-runs.jsonl";
/// The start of the line that precedes the runs of each model revision.
const HEADER: &str = r#"{"program":"faxsim","format":"plan runs 1""#;
/// Beyond this many bytes, unsaved runs move from memory to a temporary file.
const MAX_MEMORY: usize = 1 << 16;

pub(super) const SIGNATURE: Signature = Signature::Log(|line| line.starts_with(HEADER));

#[derive(Clone, Copy)]
struct LinePosition {
    offset: u64,
    length: u32,
    is_saved: bool,
}

pub(crate) struct RunLog {
    /// Without a path, new runs last only as long as the log.
    pub(crate) path: Option<PathBuf>,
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
            revision: None,
            lines: BTreeMap::new(),
            saved: None,
            prefix: None,
            unsaved: SpooledTempFile::new(MAX_MEMORY),
        }
    }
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
            prefix.extend([HEADER, &format!(",\"revision\":{REVISION}}}\n")]);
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
                // The first revision with such a log did not name itself.
                self.revision =
                    Some(rest.trim_matches(|ch: char| !ch.is_ascii_digit()).parse().unwrap_or(5));
            } else if offset == 0 {
                return Err(StoreError::unusable(format_args!(
                    "{} was not written by this faxsim; choose another folder",
                    path.display()
                )));
            } else if let Some(key) = line.split('"').nth(1) {
                self.lines.insert(
                    index_key(key),
                    LinePosition { offset, length: bytes.len() as u32, is_saved: true },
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
        let LinePosition { offset, length, is_saved } = *self.lines.get(&index_key(key))?;
        let (mut line, start) = (vec![0; length as usize], SeekFrom::Start(offset));
        match self.saved.as_mut().filter(|_| is_saved) {
            Some(file) => file.seek(start).and_then(|_| file.read_exact(&mut line)).ok()?,
            None => {
                self.unsaved.seek(start).and_then(|_| self.unsaved.read_exact(&mut line)).ok()?;
            }
        }
        serde_json::from_slice::<(IgnoredAny, T)>(&line).ok().map(|(_, run)| run)
    }

    pub(crate) fn append(&mut self, key: &str, run: &impl Serialize) -> Result<(), StoreError> {
        let line = serde_json::to_string(&(key, run)).expect("a run is serializable") + "\n";
        let end = self.write(&line).map_err(|error| {
            StoreError::writing(&self.path.clone().unwrap_or_else(std::env::temp_dir), error)
        })?;
        let (length, is_saved) = (line.len() as u32, self.path.is_some());
        self.lines.insert(
            index_key(key),
            LinePosition { offset: end - u64::from(length), length, is_saved },
        );
        Ok(())
    }

    /// Returns the offset after `line`. Other processes may append to the file too.
    fn write(&mut self, line: &str) -> io::Result<u64> {
        let Some(path) = &self.path else {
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
