//! The files that this process has read as its input. None of them may be replaced or removed, even if
//! faxsim wrote it.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::base::ordering::CompactMap;

/// The end of the message that refuses to overwrite an input.
pub(crate) const REFUSAL: &str = "is an input of this command, so it will not be overwritten";

/// The inputs by their paths as given, since a search loads the same files thousands of times.
static INPUTS: Mutex<CompactMap<PathBuf, Input>> = Mutex::new(CompactMap::new());

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum InputKind {
    /// A scenario, or a log of actions that contains one.
    Scenario,
    /// A call log, a mapping or an image.
    Data,
}

struct Input {
    /// The absolute path, without symbolic links.
    real_path: PathBuf,
    kind: InputKind,
}

fn inputs() -> MutexGuard<'static, CompactMap<PathBuf, Input>> {
    INPUTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Records that the file at `path` is being read.
pub(crate) fn record(path: &Path, kind: InputKind) {
    let mut inputs = inputs();
    if !inputs.contains_key(path)
        && let Ok(real_path) = path.canonicalize()
    {
        inputs.insert(path.to_owned(), Input { real_path, kind });
    }
}

/// Returns whether `path` leads to an input.
pub(crate) fn contains(path: &Path) -> bool {
    let Ok(real_path) = path.canonicalize() else { return false };
    inputs().values().any(|input| input.real_path == real_path)
}

/// Returns the absolute paths of the call logs, mappings and images that have been read.
pub(crate) fn data_files() -> Vec<PathBuf> {
    let inputs = inputs();
    let data = inputs.values().filter(|input| input.kind == InputKind::Data);
    data.map(|input| input.real_path.clone()).collect()
}
