//! The files of golden records: writes those of version 2, and reads both versions. Never knows how a run went.

use std::fmt::Write as _;
use std::io::{Read as _, Write as _};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::Compression;
use flate2::read::ZlibDecoder;
use flate2::write::ZlibEncoder;
use serde::Deserialize;

use super::account::{Account, Seen};
use super::{GRAINS, Golden, head};
use crate::engine::{Digest, DigestLevel};

/// The most lines that a file has as plain text. More are packed.
const PLAIN: usize = 400;

/// Columns of packed lines.
const WIDTH: usize = 100;

/// A golden record that was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Kept {
    Version1(Golden),
    Version2(Account),
}

/// What is in every file of version 2 or later.
#[derive(Deserialize)]
struct Versioned {
    version: Option<u32>,
}

/// A file of version 2 as TOML.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(rename = "version")]
    _version: u32,
    revision: Option<u32>,
    outcome: String,
    messages: String,
    lines: u64,
    /// The lines that are kept, in either `text` or `packed`.
    text: Option<String>,
    packed: Option<String>,
    /// The checkpoints of all lines, if some lines are not kept.
    every: Option<u64>,
    checkpoints: Option<String>,
    measures: String,
}

impl Kept {
    /// Reads the text of a golden file, or says what is wrong with it.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let file: Versioned = toml::from_str(text).map_err(|error| error.message().to_owned())?;
        match file.version {
            None => Golden::parse(text).map(Self::Version1),
            Some(2) => Account::parse(text).map(Self::Version2),
            Some(other) => Err(format!("this faxsim cannot read records of version {other}")),
        }
    }

    /// The revision of the model that made the run.
    pub(crate) const fn revision(&self) -> u32 {
        match self {
            Self::Version1(_) => 1,
            Self::Version2(account) => account.revision,
        }
    }

    /// In which respects a run differs from this record. For version 1, grains that depend on the
    /// engine don't count.
    pub(crate) fn differing(&self, now: &Seen) -> Vec<&'static str> {
        match self {
            Self::Version1(golden) => {
                let mut differing = golden.differing(&now.version_1);
                differing.retain(|grain| ["outcome", "messages"].contains(grain));
                differing
            }
            Self::Version2(account) => account.differing(&now.account),
        }
    }
}

impl Account {
    /// The text of the golden file of the scenario `name`.
    pub(crate) fn to_text(&self, name: &str) -> String {
        let mut text = head(name) + "version = 2\n";
        writeln!(text, "revision = {}", self.revision).expect("there is memory");
        for ((grain, _), digest) in GRAINS.iter().zip(self.marks.digest).take(2) {
            writeln!(text, "{grain} = \"{digest:016x}\"").expect("there is memory");
        }
        writeln!(text, "lines = {}", self.len()).expect("there is memory");
        let lines: String = self.lines.iter().flat_map(|line| [line, "\n"]).collect();
        if self.lines.len() <= PLAIN {
            text.push_str("# Seconds, then a message's sender, receiver, letter, way and job, or a job's end.\n");
            write!(text, "text = \"\"\"\n{lines}\"\"\"\n").expect("there is memory");
        } else {
            let packed = pack(&lines);
            write!(text, "packed = \"\"\"\n{packed}\"\"\"\n").expect("there is memory");
        }
        if !self.is_whole() {
            self.marks.write_checkpoints(&mut text);
        }
        text.push_str("measures = \"\"\"\n");
        for (name, value) in &self.measures {
            writeln!(text, "{name} = {value}").expect("there is memory");
        }
        text + "\"\"\"\n"
    }

    /// Whether the golden file of a run would be the same, but for the revision of the model.
    pub(crate) fn is_as(&self, now: &Self, name: &str) -> bool {
        Self { revision: self.revision, ..now.clone() }.to_text(name) == self.to_text(name)
    }

    fn parse(text: &str) -> Result<Self, String> {
        let file: File = toml::from_str(text).map_err(|error| error.message().to_owned())?;
        let text = match (file.text, file.packed) {
            (Some(text), None) => text,
            (None, Some(packed)) => {
                unpack(&packed).map_err(|error| format!("`packed` is damaged: {error}"))?
            }
            _ => return Err("expected exactly one of `text` and `packed`".to_owned()),
        };
        let [timing, draws] =
            [DigestLevel::Timing, DigestLevel::Draws].map(|grain| Digest::EMPTY.get(grain));
        let [timing, draws] = [timing, draws].map(|digest| format!("{digest:x}"));
        let digests = [&*file.outcome, &*file.messages, &*timing, &*draws];
        let (every, checkpoints) = (file.every.unwrap_or(1), file.checkpoints.unwrap_or_default());
        let measure = |line: &str| {
            let (name, value) = line
                .split_once(" = ")
                .ok_or_else(|| format!("`{line}` is not of the form `metric = value`"))?;
            Ok((name.to_owned(), value.to_owned()))
        };
        Ok(Self {
            // The second revision had no such line yet.
            revision: file.revision.unwrap_or(2),
            marks: Golden::read(digests, file.lines, every, &checkpoints)?,
            lines: text.lines().map(str::to_owned).collect(),
            measures: file.measures.lines().map(measure).collect::<Result<_, String>>()?,
        })
    }
}

/// Compresses lines into fewer ones in ASCII.
fn pack(text: &str) -> String {
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(text.as_bytes()).expect("there is memory");
    let letters = BASE64_STANDARD.encode(encoder.finish().expect("there is memory"));
    let lines = letters.as_bytes().chunks(WIDTH).map(|line| String::from_utf8_lossy(line) + "\n");
    lines.collect()
}

fn unpack(packed: &str) -> Result<String, String> {
    let letters: String = packed.split_whitespace().collect();
    let octets = BASE64_STANDARD.decode(letters).map_err(|error| error.to_string())?;
    let mut text = String::new();
    let read = ZlibDecoder::new(&octets[..]).read_to_string(&mut text);
    read.map(|_| text).map_err(|error| error.to_string())
}
