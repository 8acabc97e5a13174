//! What a server has been told, step by step, in a file to which it only ever adds: with it, the server is after a stop what
//! it was before, whatever protocol it follows. A line has a checksum and a step as JSON.

use std::fs::{File, OpenOptions};
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::durable;
use crate::network::facsimile::Coding;
use crate::network::page::Resolution;
use crate::protocol::Input;

/// A step: what the server is told, and all else that it needs for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Taken {
    /// When, in nanoseconds from the start of the run.
    pub(crate) at: u64,
    /// What it is told.
    pub(crate) input: Input,
    /// What it draws by chance.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) drawn: Vec<u32>,
    /// Pages of the document that this is about.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub(crate) pages: u32,
    /// The number of the page that has come in a call, from 0.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub(crate) page: u32,
    /// How that is coded: the place in [`Coding::ALL`].
    #[serde(default, skip_serializing_if = "is_zero")]
    pub(crate) coding: u32,
    /// Whether it has been scanned at fine resolution.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) fine: bool,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde wants it so")]
const fn is_zero(number: &u32) -> bool {
    *number == 0
}

impl Taken {
    pub(super) fn coding(&self) -> Coding {
        Coding::ALL.get(self.coding as usize).copied().unwrap_or(Coding::Mh)
    }

    pub(super) const fn resolution(&self) -> Resolution {
        if self.fine { Resolution::Fine } else { Resolution::Standard }
    }
}

/// A server's journal.
pub(super) struct Journal(File);

impl Journal {
    /// Opens the journal of a server that has run before, or begins one. Returns its steps. An unfinished line at its end is what
    /// was being written when the server stopped. Nothing has followed from it, and it is cut off, unless `keeps_torn`.
    pub(super) fn open(
        path: &Path,
        again: bool,
        keeps_torn: bool,
    ) -> Result<(Self, Vec<Taken>), String> {
        let mut options = OpenOptions::new();
        // Not in append mode: Windows refuses to truncate such a handle (rust-lang/rust, issue 105437).
        options.write(true).read(true).create_new(!again);
        let wrong = |error: &dyn std::fmt::Display| format!("{}: {error}", path.display());
        let mut file = options.open(path).map_err(|error| wrong(&error))?;
        let (steps, whole) = parse(&file).map_err(|error| wrong(&error))?;
        if !keeps_torn {
            file.set_len(whole).map_err(|error| wrong(&error))?;
        }
        file.seek(SeekFrom::End(0)).map_err(|error| wrong(&error))?;
        if !again {
            durable::sync_entry(path).map_err(|error| wrong(&error))?;
        }
        Ok((Self(file), steps))
    }

    /// Writes a step and syncs it to disk. What follows from it may happen only when this has returned.
    pub(super) fn write(&mut self, taken: &Taken) -> io::Result<()> {
        let text = serde_json::to_string(taken)?;
        self.0.write_all(format!("{} {text}\n", checksum(&text)).as_bytes())?;
        self.0.sync_data()
    }
}

/// The steps of a journal.
pub(crate) fn read(path: &Path) -> Result<Vec<Taken>, String> {
    let file = File::open(path).map_err(|error| error.to_string())?;
    parse(&file).map(|(steps, _)| steps)
}

/// Reads all whole lines, and says how many octets these have.
fn parse(mut file: &File) -> Result<(Vec<Taken>, u64), String> {
    let mut octets = Vec::new();
    file.read_to_end(&mut octets).map_err(|error| error.to_string())?;
    let whole = octets.iter().rposition(|&octet| octet == b'\n').map_or(0, |last| last + 1);
    let text = String::from_utf8_lossy(&octets[..whole]);
    let steps = text.lines().enumerate().map(|(number, line)| {
        let (sum, text) = line.split_once(' ').unwrap_or_default();
        let taken =
            (sum == checksum(text)).then(|| serde_json::from_slice(text.as_bytes()).ok()).flatten();
        taken.ok_or_else(|| format!("line {} is damaged", number + 1))
    });
    Ok((steps.collect::<Result<_, _>>()?, whole as u64))
}

/// Eight digits are enough to notice a line that is not as it was written.
fn checksum(text: &str) -> String {
    blake3::hash(text.as_bytes()).to_hex()[..8].to_owned()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn step(at: u64) -> Taken {
        let input = Input::Restarted;
        Taken { at, input, drawn: vec![1], pages: 0, page: 2, coding: 0, fine: false }
    }

    #[test]
    fn what_was_being_written_is_cut_off_and_nothing_else() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("journal");
        let (mut journal, steps) = Journal::open(&path, false, false).unwrap();
        assert_eq!(steps, []);
        journal.write(&step(1)).unwrap();
        let whole = fs::read(&path).unwrap();
        journal.write(&step(2)).unwrap();
        let all = fs::read(&path).unwrap();
        for cut in whole.len()..all.len() {
            fs::write(&path, &all[..cut]).unwrap();
            let (mut journal, steps) = Journal::open(&path, true, false).unwrap();
            assert_eq!(steps, [step(1)], "cut after {cut} octets");
            journal.write(&step(3)).unwrap();
            assert_eq!(read(&path).unwrap(), [step(1), step(3)]);
        }
    }

    #[test]
    fn a_journal_that_is_damaged_or_missing_is_no_fresh_start() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("journal");
        assert!(Journal::open(&path, true, false).is_err());
        let (mut journal, _) = Journal::open(&path, false, false).unwrap();
        (1..4).for_each(|at| journal.write(&step(at)).unwrap());
        assert!(Journal::open(&path, false, false).is_err(), "it has run before");
        let mut text = fs::read_to_string(&path).unwrap();
        text = text.replacen("\"at\":2", "\"at\":5", 1);
        fs::write(&path, text).unwrap();
        let error = Journal::open(&path, true, false).err().unwrap();
        assert!(error.ends_with("line 2 is damaged"), "{error}");
    }
}
