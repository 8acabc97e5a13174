//! The golden file format: version 2, or for a custom protocol version 3,
//! which differs only in giving its messages their whole names.

use std::fmt::Write as _;
use std::io::Read as _;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::read::ZlibDecoder;
use serde::Deserialize;

use super::transcript::{MessageNaming, RecordedRun, Transcript};
use super::{DIGEST_LEVELS, GoldenRecord, header_comment};
use crate::base::engine::{Digest, DigestLevel};
use crate::migrate::golden::{self, DigestRecord, GoldenFile};

/// The maximum number of lines stored as plain text. Longer transcripts are compressed.
const MAX_PLAIN_LINES: usize = 400;

/// The line width of the Base64 text.
const PACKED_WIDTH: usize = 100;

/// A golden record read from a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StoredRecord {
    Transcript(Transcript),
    Digests(DigestRecord),
}

/// The TOML layout of a golden file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TranscriptFile {
    #[serde(rename = "version")]
    _version: u32,
    /// The revision of the simulation model that produced the run.
    revision: u32,
    /// The hexadecimal digest of the transcript at the `outcome` level.
    outcome: String,
    /// The hexadecimal digest of the transcript at the `messages` level.
    messages: String,
    /// The total number of transcript lines, including those not stored.
    lines: u64,
    /// The stored lines are in exactly one of `text` (plain) and `packed` (compressed).
    text: Option<String>,
    packed: Option<String>,
    /// The number of lines between checkpoints. This key and `checkpoints` are present only if some
    /// lines are not stored.
    every: Option<u64>,
    checkpoints: Option<String>,
    /// The metrics, one `name = value` per line.
    measures: String,
}

impl StoredRecord {
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let file = toml::from_str(text).and_then(golden::upgrade);
        match file.map_err(|error| error.message().to_owned())? {
            GoldenFile::Transcript(table) => Transcript::parse(table).map(Self::Transcript),
            GoldenFile::Digests(record) => Ok(Self::Digests(record)),
        }
    }

    /// Returns the model revision that produced the run.
    pub(crate) const fn revision(&self) -> u32 {
        match self {
            Self::Digests(record) => record.revision,
            Self::Transcript(transcript) => transcript.revision,
        }
    }

    /// Returns the names of the aspects in which `current` differs from this record: digest levels,
    /// and `measures` if any metric differs.
    pub(crate) fn differing_aspects(&self, current: &RecordedRun) -> Vec<&'static str> {
        match self {
            Self::Digests(record) => record.differing_levels(current.run_digest),
            Self::Transcript(transcript) => transcript.differing_aspects(current),
        }
    }
}

impl Transcript {
    /// Formats this transcript as the golden file for the scenario `name`.
    pub(crate) fn to_text(&self, name: &str) -> String {
        let mut text = format!("{}version = {}\n", header_comment(name), self.naming as u32);
        writeln!(text, "revision = {}", self.revision).expect("writing to a String cannot fail");
        // Only the first two levels, `outcome` and `messages`, are independent of engine internals.
        for ((level, _), digest) in DIGEST_LEVELS.iter().zip(self.digests.level_digests).take(2) {
            writeln!(text, "{level} = \"{digest:016x}\"").expect("writing to a String cannot fail");
        }
        writeln!(text, "lines = {}", self.len()).expect("writing to a String cannot fail");
        let lines: String = self.lines.iter().flat_map(|line| [line, "\n"]).collect();
        if self.lines.len() <= MAX_PLAIN_LINES {
            text.push_str("# Seconds, then a message's sender, receiver, letter, way and job, or a job's end.\n");
            write!(text, "text = \"\"\"\n{lines}\"\"\"\n")
                .expect("writing to a String cannot fail");
        } else {
            let packed = pack(&lines);
            write!(text, "packed = \"\"\"\n{packed}\"\"\"\n")
                .expect("writing to a String cannot fail");
        }
        if !self.is_complete() {
            self.digests.write_checkpoints(&mut text);
        }
        text.push_str("measures = \"\"\"\n");
        for (name, value) in &self.metrics {
            writeln!(text, "{name} = {value}").expect("writing to a String cannot fail");
        }
        text + "\"\"\"\n"
    }

    /// Returns whether `current` would produce the same golden file, ignoring the model revision.
    pub(crate) fn has_same_text(&self, current: &Self, name: &str) -> bool {
        Self { revision: self.revision, ..current.clone() }.to_text(name) == self.to_text(name)
    }

    fn parse(table: toml::Table) -> Result<Self, String> {
        let version = &table["version"];
        let naming = match version.as_integer() {
            Some(2) => MessageNaming::Letters,
            Some(3) => MessageNaming::Names,
            _ => return Err(format!("this faxsim cannot read records of version {version}")),
        };
        let file =
            TranscriptFile::deserialize(table).map_err(|error| error.message().to_owned())?;
        let stored_lines = match (file.text, file.packed) {
            (Some(plain), None) => plain,
            (None, Some(packed)) => {
                unpack(&packed).map_err(|error| format!("`packed` is damaged: {error}"))?
            }
            _ => return Err("expected exactly one of `text` and `packed`".to_owned()),
        };
        // A transcript does not use the `timing` and `draws` levels, so they keep their initial
        // values.
        let [timing, draws] =
            [DigestLevel::Timing, DigestLevel::Draws].map(|level| Digest::EMPTY.get(level));
        let [timing, draws] = [timing, draws].map(|digest| format!("{digest:x}"));
        let digests = [&*file.outcome, &*file.messages, &*timing, &*draws];
        let every = file.every.unwrap_or(1);
        let checkpoints = file.checkpoints.unwrap_or_default();
        let parse_metric = |line: &str| {
            let (name, value) = line
                .split_once(" = ")
                .ok_or_else(|| format!("`{line}` is not of the form `metric = value`"))?;
            Ok((name.to_owned(), value.to_owned()))
        };
        Ok(Self {
            naming,
            revision: file.revision,
            digests: GoldenRecord::from_fields(digests, file.lines, every, &checkpoints)?,
            lines: stored_lines.lines().map(golden::upgrade_line).collect(),
            metrics: file.measures.lines().map(parse_metric).collect::<Result<_, String>>()?,
        })
    }
}

/// Compresses `text` with zlib and encodes it as wrapped Base64 lines.
fn pack(text: &str) -> String {
    // The compressor of `flate2` depends on the features of the build, and so would the file.
    let compressed = miniz_oxide::deflate::compress_to_vec_zlib(text.as_bytes(), 9);
    let base64 = BASE64_STANDARD.encode(compressed);
    let lines =
        base64.as_bytes().chunks(PACKED_WIDTH).map(|line| String::from_utf8_lossy(line) + "\n");
    lines.collect()
}

/// The inverse of `pack`.
fn unpack(packed: &str) -> Result<String, String> {
    let encoded: String = packed.split_whitespace().collect();
    let bytes = BASE64_STANDARD.decode(encoded).map_err(|error| error.to_string())?;
    let mut text = String::new();
    let read_result = ZlibDecoder::new(&bytes[..]).read_to_string(&mut text);
    read_result.map(|_| text).map_err(|error| error.to_string())
}
