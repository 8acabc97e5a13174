//! Reads input files, with a size limit and helpful error messages.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::{self, Path};

use super::error::ScenarioError;
use crate::base::user_files::inputs;
use crate::base::user_files::text::{self, EncodingError};
use crate::models::image;

/// Maximum size of a scenario file, in megabytes.
pub(in crate::scenario) const MAX_SCENARIO_MB: u64 = 64;

const UTF8_MARK: &str = "\u{feff}";

/// Reads a text file and returns its display name and its contents.
///
/// `file_kind` (such as "a scenario") is used in error messages, and `missing_hint` is appended if
/// the file does not exist. Files larger than `max_mb` megabytes are rejected.
pub(in crate::scenario) fn read_text(
    path: &Path,
    file_kind: &str,
    missing_hint: &str,
    max_mb: u64,
) -> Result<(String, String), ScenarioError> {
    let name = path.display().to_string();
    // The first record of a file decides its kind.
    inputs::record(path);
    let bytes = read_bytes(path, file_kind, missing_hint, max_mb)
        .map_err(|message| ScenarioError::new(&name, message))?;
    if let Some(format) = image::detect_format(&bytes).filter(|_| str::from_utf8(&bytes).is_err()) {
        let message = format!(
            "this is {format}, but {file_kind} must be text; `faxsim explain` shows the transmission \
             time of a TIFF or PDF"
        );
        return Err(ScenarioError::new(&name, message));
    }
    let mut text = text::decode(&bytes).map_err(|EncodingError { line, column, problem }| {
        ScenarioError::new(format!("{name}:{line}:{column}"), problem.to_string())
    })?;
    // A study folder keeps a copy of a UTF-8 file, and identifies it by the hash of all its bytes.
    if bytes.starts_with(UTF8_MARK.as_bytes()) {
        text.insert_str(0, UTF8_MARK);
    }
    Ok((name, text))
}

/// Reads a binary file, or returns an error message. The parameters are as for [`read_text`].
pub(in crate::scenario) fn read_bytes(
    path: &Path,
    file_kind: &str,
    missing_hint: &str,
    max_mb: u64,
) -> Result<Vec<u8>, String> {
    if is_device(path) {
        return Err("Windows reserves this name for a device; use another file name".to_owned());
    }
    inputs::record(path);
    read_limited(path, max_mb.saturating_mul(1_000_000)).map_err(|error| match error.kind() {
        // Windows reports a directory as "access denied" or "not found", so test the path itself.
        _ if path.is_dir() => format!("this is a directory; expected {file_kind} file"),
        ErrorKind::NotFound => format!("file not found; {missing_hint}"),
        ErrorKind::FileTooLarge => {
            format!(
                "this file exceeds the limit of {max_mb} MB for {file_kind}; use a smaller file"
            )
        }
        _ => format!("cannot read the file: {error}"),
    })
}

/// Returns whether the regular file at `path` starts like an image that faxsim can read.
pub(in crate::scenario) fn starts_like_image(path: &Path) -> bool {
    let mut start = [0; 16];
    path.is_file()
        && File::open(path).and_then(|mut file| file.read_exact(&mut start)).is_ok()
        && image::is_supported(&start)
}

/// Returns whether `path` looks like an ordinary file name but is treated by Windows as a device,
/// such as `con.toml` or `nul`. Paths that explicitly start with the device prefix `\\.\` do not
/// count. Which names are reserved depends on the version of Windows, so the system is asked to
/// resolve the path.
pub(crate) fn is_device(path: &Path) -> bool {
    let has_device_prefix = |path: &Path| path.as_os_str().as_encoded_bytes().starts_with(br"\\.\");
    !has_device_prefix(path)
        && path::absolute(path).is_ok_and(|absolute| has_device_prefix(&absolute))
}

/// Reads a file, failing with `FileTooLarge` if it exceeds `max_bytes`.
fn read_limited(path: &Path, max_bytes: u64) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    let mut bytes = Vec::new();
    // Pipes and other special files report no size, so the read itself is limited too.
    if file.metadata()?.len() <= max_bytes {
        file.take(max_bytes.saturating_add(1)).read_to_end(&mut bytes)?;
        if bytes.len() as u64 <= max_bytes {
            return Ok(bytes);
        }
    }
    Err(ErrorKind::FileTooLarge.into())
}
