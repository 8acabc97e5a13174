//! The files that this process has read as its input. None of them may be replaced or removed, even if
//! faxsim wrote it.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::base::ordering::CompactMap;

/// The end of the message that refuses to overwrite an input.
pub(crate) const REFUSAL: &str = "is an input of this command, so it will not be overwritten";

/// The real path of each input, by its path as given, since a search loads the same files thousands of times.
static INPUTS: Mutex<CompactMap<PathBuf, PathBuf>> = Mutex::new(CompactMap::new());

fn inputs() -> MutexGuard<'static, CompactMap<PathBuf, PathBuf>> {
    INPUTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Records that the file at `path` is being read.
pub(crate) fn record(path: &Path) {
    let mut inputs = inputs();
    if !inputs.contains_key(path)
        && let Ok(real_path) = path.canonicalize()
    {
        inputs.insert(path.to_owned(), real_path);
    }
}

/// Returns whether `path` leads to an input.
pub(crate) fn contains(path: &Path) -> bool {
    let Ok(real_path) = path.canonicalize() else { return false };
    inputs().values().any(|input| *input == real_path)
}
