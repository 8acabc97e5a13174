//! A single output file that the user names. It appears only when it is complete, and replaces only
//! an earlier file of the same kind.

use std::fs::File;
use std::io::{ErrorKind, Read as _, Write as _};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use crate::cli::exit::{Failure, usage};
use crate::cli::interrupts;
use crate::study_store::manifest::{publish, temporary_file_for};

/// The number of bytes at the start of a file by which it is recognised.
const HEAD_LENGTH: u64 = 8_192;

pub(in crate::cli) struct OutputFile {
    path: PathBuf,
    staged: NamedTempFile,
}

impl OutputFile {
    /// Fails if `path` exists, unless it is empty or `is_same_kind` accepts its start. `kind` names
    /// the contents in that message.
    pub(in crate::cli) fn create(
        path: &Path,
        kind: &str,
        is_same_kind: &dyn Fn(&str) -> bool,
    ) -> Result<Self, Failure> {
        let is_replaceable = match path.symlink_metadata() {
            Ok(metadata) if metadata.is_file() => {
                let mut head = Vec::new();
                let read =
                    File::open(path).and_then(|it| it.take(HEAD_LENGTH).read_to_end(&mut head));
                read.is_ok() && (head.is_empty() || is_same_kind(&String::from_utf8_lossy(&head)))
            }
            Ok(_) => false,
            Err(error) if error.kind() == ErrorKind::NotFound => true,
            Err(error) => return Err(Failure::writing(path, error)),
        };
        if !is_replaceable {
            let path = path.display();
            return Err(usage(format_args!(
                "{path} exists and is not {kind} from faxsim; move it, or choose another name"
            )));
        }
        let staged = temporary_file_for(path)?;
        interrupts::remove_on_exit(staged.path());
        Ok(Self { path: path.to_owned(), staged })
    }

    pub(in crate::cli) fn append(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.staged.write_all(bytes).map_err(|error| Failure::writing(&self.path, error))
    }

    pub(in crate::cli) fn publish(self) -> Result<(), Failure> {
        Ok(publish(self.staged, &self.path)?)
    }
}
