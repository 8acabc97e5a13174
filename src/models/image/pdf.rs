//! Reads a PDF by having Ghostscript render it as a fine-resolution fax, as HylaFAX does.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::process::{Command, Output};

use tempfile::TempDir;

use super::error::{ImageError, Remedy};
use super::page::PageImage;
use super::{MAX_FILE_MEGABYTES, MAX_PAGES, tiff};

/// The names of Ghostscript's command-line program.
const PROGRAMS: &[&str] = if cfg!(windows) { &["gswin64c", "gswin32c", "gs"] } else { &["gs"] };

// Ghostscript gives a meaning to file names that start with `-`, `@`, `|` or `%`, so it only ever
// sees these two, in a temporary folder.
const INPUT: &str = "in.pdf";
const OUTPUT: &str = "out.tif";

/// Returns the file from its PDF header on, or `None` if it is not a PDF. Ghostscript would run a
/// file without that header as a PostScript program.
pub(super) fn find_document(bytes: &[u8]) -> Option<&[u8]> {
    // Web servers sometimes put a byte-order mark or blank lines before the header.
    let document = bytes.trim_prefix("\u{feff}".as_bytes()).trim_ascii_start();
    document.starts_with(b"%PDF-").then_some(document)
}

/// Passes each page to `on_page`, and returns notes for the user.
pub(super) fn read(
    document: &[u8],
    on_page: &mut dyn FnMut(PageImage),
) -> Result<Vec<String>, ImageError> {
    let (rendered, complaint) = render(document).map_err(ImageError::Rendering)?;
    let mut notes = tiff::read(&rendered, on_page)?.into_sentences();
    notes.extend(complaint.map(|complaint| {
        format!("pages may be missing or incomplete, as Ghostscript reported: {complaint}")
    }));
    Ok(notes)
}

/// Returns the pages as a TIFF file, and the first error that Ghostscript recovered from.
fn render(document: &[u8]) -> Result<(Vec<u8>, Option<String>), String> {
    let folder_error = |error: io::Error| {
        format!("cannot use a temporary folder for this PDF ({error}); {}", Remedy::Ghostscript)
    };
    let folder = TempDir::with_prefix("faxsim-").map_err(folder_error)?;
    fs::write(folder.path().join(INPUT), document).map_err(folder_error)?;
    let output = run_ghostscript(folder.path())?;
    let complaint = find_complaint(&output);
    let rendered = folder.path().join(OUTPUT);
    let size = fs::metadata(&rendered).map_or(0, |metadata| metadata.len());
    // Ghostscript also exits with 0 if it finds no page.
    if !output.status.success() || size == 0 {
        let reason = complaint.unwrap_or_else(|| format!("no pages, {}", output.status));
        return Err(format!(
            "Ghostscript cannot render this PDF ({reason}); save it again, without a password"
        ));
    }
    if size > MAX_FILE_MEGABYTES * 1_000_000 {
        return Err(format!(
            "as a fax, this PDF exceeds the limit of {MAX_FILE_MEGABYTES} MB; use fewer pages"
        ));
    }
    Ok((fs::read(rendered).map_err(folder_error)?, complaint))
}

fn run_ghostscript(folder: &Path) -> Result<Output, String> {
    for program in PROGRAMS {
        let mut command = Command::new(program);
        command
            .args(["-q", "-dSAFER", "-dBATCH", "-dNOPAUSE", "-sDEVICE=tiffg4", "-r204x196"])
            // One page more than the limit shows that the document exceeds it.
            .arg(format!("-dLastPage={}", MAX_PAGES + 1))
            .args([&format!("-sOutputFile={OUTPUT}"), "-f", INPUT])
            .current_dir(folder)
            // Ghostscript's own scratch files are then removed with the folder.
            .envs([("TMPDIR", folder), ("TEMP", folder)])
            // Options in this variable could switch off `-dSAFER` or change the pages.
            .env_remove("GS_OPTIONS");
        match command.output() {
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            result => {
                return result.map_err(|error| {
                    format!("cannot start `{program}` ({error}); {}", Remedy::Ghostscript)
                });
            }
        }
    }
    Err(format!(
        "this is a PDF file, and Ghostscript (`{}`) is not on the PATH; install it, or on another \
         machine {}",
        PROGRAMS[0],
        Remedy::Ghostscript
    ))
}

/// Returns the first line of Ghostscript's messages that reports an error.
fn find_complaint(output: &Output) -> Option<String> {
    const MAX_CHARS: usize = 200;
    let text = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it)).join("\n");
    let is_complaint =
        |line: &&str| ["error", "password"].iter().any(|word| line.to_lowercase().contains(word));
    let line = text.lines().find(is_complaint)?.trim_matches([' ', '*', '.']);
    // The line may quote the document.
    Some(line.chars().filter(|it| !it.is_control()).take(MAX_CHARS).collect())
}
