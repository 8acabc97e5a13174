//! A server's write-ahead journal: an append-only file of its inputs. Replaying the journal
//! restores the server's state after a crash, whichever protocol it runs. Each line holds a
//! checksum and one entry as JSON.

use std::fs::{File, OpenOptions};
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::durable;
use crate::models::network::facsimile::Coding;
use crate::models::network::page::Resolution;
use crate::protocol::Input;

/// One step of a server: its input, and everything else needed to replay the step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct JournalEntry {
    /// The time in nanoseconds since the start of the run.
    #[serde(rename = "at")]
    pub(crate) at: u64,
    #[serde(rename = "input")]
    pub(crate) input: Input,
    /// The random choices that the server's protocol state machine makes during the step, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(rename = "drawn")]
    pub(crate) random_draws: Vec<u32>,
    /// The page count, if the input is a message that carries a document.
    #[serde(rename = "pages", default, skip_serializing_if = "is_zero")]
    pub(crate) pages: u32,
    /// The zero-based page number, if the input is a page received in a fax call.
    #[serde(rename = "page", default, skip_serializing_if = "is_zero")]
    pub(crate) page: u32,
    /// The encoding of the received page, as an index into [`Coding::ALL`].
    #[serde(rename = "coding", default, skip_serializing_if = "is_zero")]
    pub(crate) coding: u32,
    /// Whether the received page was scanned at fine resolution.
    #[serde(rename = "fine", default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) fine: bool,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes the field by reference")]
const fn is_zero(number: &u32) -> bool {
    *number == 0
}

impl JournalEntry {
    pub(super) fn encoding(&self) -> Coding {
        Coding::ALL.get(self.coding as usize).copied().unwrap_or(Coding::Mh)
    }

    pub(super) const fn resolution(&self) -> Resolution {
        if self.fine { Resolution::Fine } else { Resolution::Standard }
    }
}

/// A server's journal.
pub(super) struct Journal(File);

impl Journal {
    /// Opens the journal at `path` and returns it with its entries. The file must exist if
    /// `is_restart` is set; otherwise it is created. An incomplete (torn) last line was being
    /// written when the server crashed, so the server has not acted on it. The line is removed
    /// unless `keep_torn_line` is set, which simulates a bug for testing.
    pub(super) fn open(
        path: &Path,
        is_restart: bool,
        keep_torn_line: bool,
    ) -> Result<(Self, Vec<JournalEntry>), String> {
        let mut options = OpenOptions::new();
        // Not in append mode: Windows refuses to truncate such a handle (rust-lang/rust, issue
        // 105437).
        options.write(true).read(true).create_new(!is_restart);
        let with_path = |error: &dyn std::fmt::Display| format!("{}: {error}", path.display());
        let mut file = options.open(path).map_err(|error| with_path(&error))?;
        let (entries, complete_len) = parse(&file).map_err(|error| with_path(&error))?;
        if !keep_torn_line {
            file.set_len(complete_len).map_err(|error| with_path(&error))?;
        }
        file.seek(SeekFrom::End(0)).map_err(|error| with_path(&error))?;
        if !is_restart {
            durable::sync_directory_entry(path).map_err(|error| with_path(&error))?;
        }
        Ok((Self(file), entries))
    }

    /// Appends an entry and syncs it to disk. The step's outputs may be executed only after this
    /// returns.
    pub(super) fn append(&mut self, entry: &JournalEntry) -> io::Result<()> {
        let text = serde_json::to_string(entry)?;
        self.0.write_all(format!("{} {text}\n", checksum(&text)).as_bytes())?;
        self.0.sync_data()
    }
}

/// Reads the entries of the journal at `path`.
pub(crate) fn read(path: &Path) -> Result<Vec<JournalEntry>, String> {
    let file = File::open(path).map_err(|error| error.to_string())?;
    parse(&file).map(|(entries, _)| entries)
}

/// Parses all complete lines. Returns their entries and their total length in bytes.
fn parse(mut file: &File) -> Result<(Vec<JournalEntry>, u64), String> {
    let mut bytes = Vec::new();
    file.read_to_end(&mut bytes).map_err(|error| error.to_string())?;
    let complete_len = bytes.iter().rposition(|&byte| byte == b'\n').map_or(0, |last| last + 1);
    let text = String::from_utf8_lossy(&bytes[..complete_len]);
    let entries = text.lines().enumerate().map(|(index, line)| {
        let (stored_checksum, text) = line.split_once(' ').unwrap_or_default();
        let entry = (stored_checksum == checksum(text))
            .then(|| serde_json::from_slice(text.as_bytes()).ok())
            .flatten();
        entry.ok_or_else(|| format!("line {} is damaged", index + 1))
    });
    Ok((entries.collect::<Result<_, _>>()?, complete_len as u64))
}

/// Returns eight hex digits of the hash of `text`, which is enough to detect a corrupted line.
fn checksum(text: &str) -> String {
    blake3::hash(text.as_bytes()).to_hex()[..8].to_owned()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn entry_at(at: u64) -> JournalEntry {
        let input = Input::Restarted;
        JournalEntry { at, input, random_draws: vec![1], pages: 0, page: 2, coding: 0, fine: false }
    }

    #[test]
    fn entries_keep_their_stored_text() {
        let entry = JournalEntry { pages: 3, coding: 1, fine: true, ..entry_at(5) };
        assert_eq!(
            serde_json::to_string(&entry).unwrap(),
            r#"{"at":5,"input":"Restarted","drawn":[1],"pages":3,"page":2,"coding":1,"fine":true}"#
        );
    }

    #[test]
    fn open_truncates_only_the_torn_last_line() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("journal");
        // The two flags are `is_restart` and `keep_torn_line`.
        let (mut journal, entries) = Journal::open(&path, false, false).unwrap();
        assert_eq!(entries, []);
        journal.append(&entry_at(1)).unwrap();
        let one_entry = fs::read(&path).unwrap();
        journal.append(&entry_at(2)).unwrap();
        let two_entries = fs::read(&path).unwrap();
        for cut in one_entry.len()..two_entries.len() {
            fs::write(&path, &two_entries[..cut]).unwrap();
            let (mut journal, entries) = Journal::open(&path, true, false).unwrap();
            assert_eq!(entries, [entry_at(1)], "cut after {cut} bytes");
            journal.append(&entry_at(3)).unwrap();
            assert_eq!(read(&path).unwrap(), [entry_at(1), entry_at(3)]);
        }
    }

    #[test]
    fn open_rejects_a_damaged_missing_or_unexpected_journal() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("journal");
        // The two flags are `is_restart` and `keep_torn_line`. A restart must find a journal.
        assert!(Journal::open(&path, true, false).is_err());
        let (mut journal, _) = Journal::open(&path, false, false).unwrap();
        (1..4).for_each(|at| journal.append(&entry_at(at)).unwrap());
        assert!(
            Journal::open(&path, false, false).is_err(),
            "a first start must not find a journal"
        );
        let mut text = fs::read_to_string(&path).unwrap();
        text = text.replacen("\"at\":2", "\"at\":5", 1);
        fs::write(&path, text).unwrap();
        let error = Journal::open(&path, true, false).err().unwrap();
        assert!(error.ends_with("line 2 is damaged"), "{error}");
    }
}
