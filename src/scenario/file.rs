//! Reads text files as people save them: UTF-8 or UTF-16, with a byte-order mark or without, with any line ends.
//! Knows nothing of what is in them.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::{self, Path};

use super::problem::Problem;
use crate::call_logs::decode_utf16;
use crate::image;

/// The most megabytes that a scenario file can have.
pub(super) const MOST: u64 = 64;

/// What to call a file, and its text. `what` it should be, where one comes from, and how many megabytes it can have.
pub(super) fn read(
    path: &Path,
    what: &str,
    whence: &str,
    most: u64,
) -> Result<(String, String), Problem> {
    let name = path.display().to_string();
    let octets = octets(path, what, whence, most).map_err(|message| Problem::of(&name, message))?;
    if let Some(format) = image::detect_format(&octets).filter(|_| str::from_utf8(&octets).is_err())
    {
        let message = format!(
            "this is {format}, but {what} must be text; `faxsim explain` shows the transmission \
             time of a black-and-white TIFF"
        );
        return Err(Problem::of(&name, message));
    }
    let text = text(octets).map_err(|(before, message)| {
        let lines: Vec<_> = before.split('\n').collect();
        let column = lines[lines.len() - 1].chars().count() + 1;
        Problem::of(format!("{name}:{}:{column}", lines.len()), message)
    })?;
    Ok((name, text))
}

/// What is in a file, or why that can't be said; the rest is as for [`read`].
pub(super) fn octets(path: &Path, what: &str, whence: &str, most: u64) -> Result<Vec<u8>, String> {
    if is_device(path) {
        return Err("Windows reserves this name for a device; use another file name".to_owned());
    }
    up_to(path, most.saturating_mul(1_000_000)).map_err(|error| match error.kind() {
        ErrorKind::NotFound => format!("file not found; {whence}"),
        // Windows only says that it denies access.
        _ if path.is_dir() => format!("this is a directory; expected {what} file"),
        ErrorKind::FileTooLarge => {
            format!("this file exceeds the limit of {most} MB for {what}; use a smaller file")
        }
        _ => format!("cannot read the file: {error}"),
    })
}

/// Whether Windows takes the name of a file for a device, as it does with `con.toml` and `nul`; newer versions do so with
/// fewer names.
pub(crate) fn is_device(path: &Path) -> bool {
    let begins = |path: &Path| path.as_os_str().as_encoded_bytes().starts_with(br"\\.\");
    !begins(path) && path::absolute(path).is_ok_and(|whole| begins(&whole))
}

/// What is in a file, unless it is more than `most` octets; then they are not read.
fn up_to(path: &Path, most: u64) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    let mut octets = Vec::new();
    // What is no plain file, such as a pipe, has no size beforehand.
    if file.metadata()?.len() <= most {
        file.take(most.saturating_add(1)).read_to_end(&mut octets)?;
        if octets.len() as u64 <= most {
            return Ok(octets);
        }
    }
    Err(ErrorKind::FileTooLarge.into())
}

/// The text that these octets are, or the text before the first that are none, and why.
fn text(octets: Vec<u8>) -> Result<String, (String, &'static str)> {
    let Some(chars) = decode_utf16(&octets) else {
        return String::from_utf8(octets).map(with_newlines).map_err(|error| {
            let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
            let message = "invalid UTF-8, possibly Latin-1 or Windows-1252; save the file as UTF-8";
            (with_newlines(String::from_utf8_lossy(valid).into_owned()), message)
        });
    };
    let mut text = String::with_capacity(octets.len() / 2);
    for char in chars {
        match char {
            Ok(char) => text.push(char),
            Err(why) => return Err((with_newlines(text), why)),
        }
    }
    Ok(with_newlines(text))
}

/// Old Macs end lines with a carriage return alone.
fn with_newlines(text: String) -> String {
    if text.contains('\n') { text } else { text.replace('\r', "\n") }
}
