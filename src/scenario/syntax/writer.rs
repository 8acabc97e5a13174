//! Writes human-readable scenario files with tables, keys and comments. The output is valid TOML
//! for any names and text.

use std::fmt::Write;

use toml::Value;

use super::tree::quote_string;

/// The column at which comments wrap.
const COMMENT_WIDTH: usize = 100;
/// The column at which notes (trailing comments) start. A long line with a note moves the notes of
/// adjacent keys further right.
const MIN_NOTE_COLUMN: usize = 24;

/// Builds the text of a scenario file.
///
/// ```text
/// # A comment.
/// [servers.fax]
/// lines = 4               # a note
/// ```
#[derive(Debug, Default)]
pub(crate) struct ScenarioWriter {
    text: String,
    /// Key-value lines that are not yet written, each with its note. They are buffered so that the
    /// notes can be aligned.
    pending: Vec<(String, String)>,
    /// Whether the last item written was a comment.
    after_comment: bool,
}

impl ScenarioWriter {
    /// Writes a word-wrapped comment that introduces the next item.
    pub(crate) fn comment(&mut self, comment: &str) -> &mut Self {
        self.start_block();
        for input_line in comment.lines() {
            let mut line = "#".to_owned();
            for word in replace_control_chars(input_line).split_whitespace() {
                if line.len() > 1 && line.chars().count() + 1 + word.chars().count() > COMMENT_WIDTH
                {
                    self.write_line(&line);
                    "#".clone_into(&mut line);
                }
                line.push(' ');
                line.push_str(word);
            }
            self.write_line(&line);
        }
        self.after_comment = true;
        self
    }

    /// Writes a table header, such as `[servers.fax]` for `["servers", "fax"]`.
    pub(crate) fn table(&mut self, path: &[&str]) -> &mut Self {
        let path: Vec<_> = path.iter().map(|name| format_key(name)).collect();
        self.write_header(&format!("[{}]", path.join(".")))
    }

    /// Writes the header of the next element of an array of tables, such as `[[traffic]]`.
    pub(crate) fn array_table(&mut self, name: &str) -> &mut Self {
        self.write_header(&format!("[[{}]]", format_key(name)))
    }

    /// Writes a key in the current table, or at the top level if no table has been started.
    pub(crate) fn key(&mut self, name: &str, value: impl Into<Value>) -> &mut Self {
        self.key_with_note(name, value, "")
    }

    /// Writes a key with `note` as a trailing comment. A list of tables is written with one table
    /// per line.
    pub(crate) fn key_with_note(
        &mut self,
        name: &str,
        value: impl Into<Value>,
        note: &str,
    ) -> &mut Self {
        match value.into() {
            Value::Array(items) if items.iter().any(Value::is_table) => {
                self.list(name, items, note)
            }
            value => self.push_key(name, &value.to_string(), note),
        }
    }

    /// Writes a key whose value is a list, with one item per line.
    pub(crate) fn list(
        &mut self,
        name: &str,
        items: impl IntoIterator<Item = Value>,
        note: &str,
    ) -> &mut Self {
        self.push_key(name, "[", note).flush_pending();
        for item in items {
            self.write_line(&format!("    {item},"));
        }
        self.write_line("]");
        self
    }

    fn push_key(&mut self, name: &str, value: &str, note: &str) -> &mut Self {
        let note = if note.is_empty() {
            String::new()
        } else {
            format!("# {}", replace_control_chars(note))
        };
        self.pending.push((format!("{} = {value}", format_key(name)), note));
        self.after_comment = false;
        self
    }

    /// Returns the complete text.
    pub(crate) fn finish(mut self) -> String {
        self.flush_pending();
        self.text
    }

    fn write_header(&mut self, header: &str) -> &mut Self {
        self.start_block();
        self.write_line(header);
        self.after_comment = false;
        self
    }

    /// Writes the pending lines, then a blank line to separate what follows. The blank line is
    /// omitted at the start of the file and after a comment.
    fn start_block(&mut self) {
        self.flush_pending();
        if !self.text.is_empty() && !self.after_comment {
            self.text.push('\n');
        }
    }

    fn flush_pending(&mut self) {
        let lines = std::mem::take(&mut self.pending);
        let with_notes = lines.iter().filter(|(_, note)| !note.is_empty());
        let note_column = with_notes
            .map(|(line, _)| line.chars().count() + 2)
            .max()
            .unwrap_or(0)
            .max(MIN_NOTE_COLUMN);
        for (line, note) in lines {
            self.write_line(format!("{line:note_column$}{note}").trim_end());
        }
    }

    fn write_line(&mut self, line: &str) {
        writeln!(self.text, "{line}").expect("writing to a String cannot fail");
    }
}

/// Formats a TOML key, quoting it if necessary.
fn format_key(name: &str) -> String {
    let is_bare = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
    if !name.is_empty() && name.chars().all(is_bare) { name.to_owned() } else { quote_string(name) }
}

/// Replaces control characters, which TOML forbids in comments, with spaces.
fn replace_control_chars(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use toml::Table;

    #[test]
    fn output_has_aligned_notes_and_blank_lines() {
        let mut writer = ScenarioWriter::default();
        writer
            .comment("An office.\nIts numbers are assumed.")
            .key_with_note("length", "1 d", "of a run");
        writer.table(&["servers", "fax"]).key_with_note("lines", 4, "to the public network");
        writer.comment("A day's faxes.").array_table("traffic").key("batch", 1);
        let stage = |at: &str, rate: &str| {
            Value::from(Table::from_iter(
                [("at", at), ("rate", rate)]
                    .map(|(key, value)| (key.to_owned(), Value::from(value))),
            ))
        };
        writer.key_with_note(
            "stages",
            vec![stage("08:00", "5 /h"), stage("18:00", "1 /h")],
            "assumed",
        );
        assert_eq!(
            writer.finish(),
            r#"# An office.
# Its numbers are assumed.
length = "1 d"          # of a run

[servers.fax]
lines = 4               # to the public network

# A day's faxes.
[[traffic]]
batch = 1
stages = [              # assumed
    { at = "08:00", rate = "5 /h" },
    { at = "18:00", rate = "1 /h" },
]
"#
        );
    }

    proptest! {
        #[test]
        fn arbitrary_names_and_text_round_trip(comment: String, name: String, text: String) {
            let mut writer = ScenarioWriter::default();
            writer.comment(&comment).key_with_note("title", text.as_str(), &comment);
            writer.table(&["servers", &name]).key(&name, vec![text.clone()]);
            let parsed: Table = writer.finish().parse().unwrap();
            prop_assert_eq!(parsed["title"].as_str(), Some(text.as_str()));
            let list = parsed["servers"][&name][&name].as_array().unwrap();
            prop_assert_eq!(list[0].as_str(), Some(text.as_str()));
        }
    }
}
