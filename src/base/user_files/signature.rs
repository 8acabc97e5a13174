//! Recognises faxsim's files by their contents, where no manifest has their hashes.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::Path;

use serde::de::IgnoredAny;

use super::hashes::{self, XML_MARK, has_valid_checksum};

/// The resolution of PNG figures.
pub(crate) const PNG_DPI: f32 = 300.0;
pub(crate) const SVG_UNITS_PER_INCH: f32 = 96.0;
const MILLIMETRES_PER_INCH: f32 = 25.4;

pub(crate) const SVG_START: &str = r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox=""#;

/// What the contents of a kind of file must look like. Lists of names are separated by commas.
#[derive(Clone, Copy, Default)]
pub(crate) enum Signature {
    /// CSV with the columns of `header`, then with all or none of those that a later release has
    /// `added`, then with one for each varied key, and perhaps with the `last` one.
    Table {
        header: &'static str,
        added: &'static str,
        last: Option<&'static str>,
    },
    /// A JSON object with the `required` keys, and no others but the `optional` ones.
    Object {
        required: &'static str,
        optional: &'static str,
    },
    /// XML or HTML with this `start` and `end`, and with one of the `marks`. A valid checksum takes
    /// the place of the end.
    Markup {
        start: &'static str,
        marks: &'static [&'static str],
        end: &'static str,
    },
    /// Text that ends with its checksum.
    #[default]
    Checksum,
    /// Any contents whose hash is in a [hidden file](hashes::path_beside) beside them.
    HashBeside,
    Pdf,
    Png,
    /// Any contents, for a file that only its name in a manifest identifies.
    Any,
}

impl Signature {
    pub(crate) const JUNIT: Self = Self::Markup {
        start: "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"faxsim test\" ",
        marks: &["<testsuite "],
        end: "</testsuites>",
    };
    pub(crate) const DIAGRAM: Self =
        Self::Markup { start: SVG_START, marks: &["Diagram of the site"], end: "</svg></svg>" };
    pub(crate) const PAGE: Self = Self::Markup {
        start: "<!DOCTYPE html><html lang=\"en\"><head>",
        marks: &[r#"<meta name="generator" content="faxsim">"#],
        end: "</body></html>",
    };

    pub(super) fn matches(self, path: &Path) -> io::Result<bool> {
        Ok(match self {
            Self::Table { header, added, last } => is_table(path, header, added, last)?,
            Self::Object { required, optional } => is_object(path, required, optional)?,
            Self::Markup { start, marks, end } => {
                let text = fs::read_to_string(path)?.replace('\r', "");
                let is_whole = if text.contains(XML_MARK) {
                    has_valid_checksum(&text)
                } else {
                    text.trim_end().ends_with(end)
                };
                is_whole && text.starts_with(start) && marks.iter().any(|mark| text.contains(mark))
            }
            Self::Checksum => has_valid_checksum(&fs::read_to_string(path)?),
            Self::HashBeside => {
                fs::read_to_string(hashes::path_beside(path))?.trim() == hashes::of_file(path)?
            }
            Self::Pdf => String::from_utf8_lossy(&fs::read(path)?).contains("(svg2pdf)"),
            Self::Png => is_converted_figure(path)?,
            Self::Any => true,
        })
    }
}

/// Fails if the rows differ in length.
fn is_table(path: &Path, header: &str, added: &str, last: Option<&str>) -> csv::Result<bool> {
    let mut reader = csv::Reader::from_path(path)?;
    let headings = reader.headers()?.clone();
    let headings: Vec<_> = headings.iter().collect();
    let header: Vec<_> = header.split(',').collect();
    let added: Vec<_> = added.split_terminator(',').collect();
    let Some(further) = headings.strip_prefix(&header[..]) else { return Ok(false) };
    let varied_keys = further.trim_prefix(&added[..]);
    let varied_keys = varied_keys.trim_suffix(last.as_slice());
    let mut row = csv::StringRecord::new();
    while reader.read_record(&mut row)? {
        if !varied_keys.iter().all(|key| varies(&row[0], key)) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns whether the name of a `variation`, such as `load=2, fax.lines=4`, sets `key`.
fn varies(variation: &str, key: &str) -> bool {
    let mut assignments = variation.split(", ").filter_map(|part| part.split_once('='));
    assignments.any(|(varied, _)| varied == key)
}

#[expect(clippy::zero_sized_map_values, reason = "only a map can be read from a JSON object")]
fn is_object(path: &Path, required: &str, optional: &str) -> io::Result<bool> {
    let mut object: BTreeMap<String, IgnoredAny> = serde_json::from_slice(&fs::read(path)?)?;
    for key in optional.split(',') {
        object.remove(key);
    }
    Ok(required.split(',').all(|key| object.remove(key).is_some()) && object.is_empty())
}

/// Returns whether the PNG file at `path` was made by `--figure-format png`. Such a file names no
/// program. It has no chunk between header and pixels, and the width of its SVG file at
/// [`PNG_DPI`]. A PNG file that was saved from the report's page has the same name.
fn is_converted_figure(path: &Path) -> io::Result<bool> {
    let mut start = [0; 41];
    File::open(path)?.read_exact(&mut start)?;
    let width = u32::from_be_bytes([start[16], start[17], start[18], start[19]]);
    let svg = fs::read_to_string(path.with_extension("svg"))?;
    // The SVG's width is rounded to whole units before it is scaled.
    let has_width =
        width_in_inches(&svg).is_some_and(|inches| (inches * PNG_DPI - width as f32).abs() < 4.0);
    Ok(start.starts_with(b"\x89PNG") && start.ends_with(b"IDAT") && has_width)
}

fn width_in_inches(svg: &str) -> Option<f32> {
    let (width, _) = svg.split_once(" width=\"")?.1.split_once('"')?;
    match width.strip_suffix("mm") {
        Some(millimetres) => Some(millimetres.parse::<f32>().ok()? / MILLIMETRES_PER_INCH),
        None => Some(width.parse::<f32>().ok()? / SVG_UNITS_PER_INCH),
    }
}
