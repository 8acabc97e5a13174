//! The files of a folder's [log of runs](super::run_log). Each shard appends to one of its own,
//! `.faxsim/runs-K-of-N.jsonl`, and a process without shards to `runs-0-of-1.jsonl`.

#[cfg(not(windows))]
use std::fs::TryLockError;
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead as _, BufReader, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use super::StoreError;
use super::shard::Shard;
use crate::base::ordering::StableSort as _;
use crate::base::user_files::layout::STATE_FOLDER;

/// The first line of each file.
pub(super) const HEADER: &str = r#"{"program":"faxsim","format":"runs 2"}"#;

/// The least time between two syncs to the disk.
const SYNC_INTERVAL: Duration = Duration::from_secs(1);

/// Returns the path of the file to which `shard` appends.
pub(crate) fn path_of(folder: &Path, shard: Shard) -> PathBuf {
    folder.join(STATE_FOLDER).join(format!("runs-{}-of-{}.jsonl", shard.number, shard.count))
}

/// Returns the files of `folder`, sorted by name, each with its shard.
fn list_with_shards(folder: &Path) -> Result<Vec<(PathBuf, Shard)>, StoreError> {
    let state = folder.join(STATE_FOLDER);
    let mut files = Vec::new();
    if !state.is_dir() {
        return Ok(files);
    }
    let read_error = |error| StoreError::reading(&state, error);
    for entry in fs::read_dir(&state).map_err(read_error)? {
        let path = entry.map_err(read_error)?.path();
        if let Some(shard) = shard_in_name(&path).filter(|&shard| path_of(folder, shard) == path) {
            files.push((path, shard));
        }
    }
    files.stable_sort_by(|first, second| first.0.cmp(&second.0));
    Ok(files)
}

fn shard_in_name(path: &Path) -> Option<Shard> {
    let (number, count) = path.file_stem()?.to_str()?.strip_prefix("runs-")?.split_once("-of-")?;
    Some(Shard { number: number.parse().ok()?, count: count.parse().ok()? })
}

/// Returns the files of `folder`, sorted by name. Fails if a user's file has such a name.
pub(crate) fn list(folder: &Path) -> Result<Vec<PathBuf>, StoreError> {
    let mut paths = Vec::new();
    for (path, _) in list_with_shards(folder)? {
        let mut line = Vec::new();
        match File::open(&path).and_then(|file| BufReader::new(file).read_until(b'\n', &mut line)) {
            // Another shard may only just have created it.
            Ok(_) if HEADER.as_bytes().starts_with(line.trim_ascii_end()) => paths.push(path),
            Ok(_) => return Err(StoreError::in_the_way(&path)),
            // Another shard has discarded it.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(StoreError::reading(&path, error)),
        }
    }
    Ok(paths)
}

/// Rejects `shard` if the files of `folder` divide the work into another number of shards, whose work it would repeat.
/// This happens under Slurm, which reports a task count of 1 when a single task of an array is rerun.
pub(crate) fn check_shard_count(folder: &Path, shard: Shard) -> Result<(), StoreError> {
    let counts = list_with_shards(folder)?.into_iter().map(|(_, shard)| shard.count);
    let counts: Vec<_> = counts.filter(|&count| count > 1).collect();
    match counts.last() {
        Some(count) if !counts.contains(&shard.count) => Err(StoreError::unusable(format_args!(
            "{} is split into {count} shards, not {}; write --shard K/{count} with K from 0, or run all tasks of \
             the array once more, with --array=0-{}: what is done stays done",
            folder.display(),
            shard.count,
            count - 1,
        ))),
        _ => Ok(()),
    }
}

/// The file that this process appends to. No other process can write to it meanwhile.
pub(super) struct LogWriter {
    file: File,
    length: u64,
    line_count: u64,
    last_sync: Instant,
}

impl LogWriter {
    /// Opens or creates the file at `path`. Removes the incomplete last line that a killed process may have left.
    pub(super) fn open(path: &Path) -> Result<Self, StoreError> {
        let write_error = |error| StoreError::writing(path, error);
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false);
        let Some(file) = open_exclusive(&mut options, path).map_err(write_error)? else {
            return Err(StoreError::unusable(format_args!(
                "another process is writing {}; wait for it, or choose another folder",
                path.display()
            )));
        };
        let mut writer = Self { file, length: 0, line_count: 0, last_sync: Instant::now() };
        writer.seek_past_last_line().map_err(write_error)?;
        if writer.length == 0 {
            writer.append(&format!("{HEADER}\n")).map_err(write_error)?;
        }
        Ok(writer)
    }

    fn seek_past_last_line(&mut self) -> io::Result<()> {
        let mut reader = BufReader::new(&self.file);
        let mut line = Vec::new();
        while reader.read_until(b'\n', &mut line)? > 0 && line.ends_with(b"\n") {
            self.length += line.len() as u64;
            self.line_count += 1;
            line.clear();
        }
        self.file.set_len(self.length)?;
        self.file.seek(SeekFrom::End(0)).map(drop)
    }

    /// Appends `line`, and returns its offset and its number.
    pub(super) fn append(&mut self, line: &str) -> io::Result<(u64, u64)> {
        self.file.write_all(line.as_bytes())?;
        if self.last_sync.elapsed() >= SYNC_INTERVAL {
            self.file.sync_data()?;
            self.last_sync = Instant::now();
        }
        let offset = self.length;
        self.length += line.len() as u64;
        self.line_count += 1;
        Ok((offset, self.line_count))
    }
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
