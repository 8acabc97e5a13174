//! Words the differences between scenario files.

use std::fmt::Write as _;

use super::format::abbreviate;
use super::model::Table;
use crate::base::ordering::CompactSet;
use crate::base::words::{join_with_and, pluralise};
use crate::record::file_changes::{Condition, FileChanges, KeyChange};

/// A terminal lists no more changes, and shortens longer values.
const MAX_LISTED: usize = 20;
const MAX_VALUE_LENGTH: usize = 200;

/// Returns the sentence that precedes a headline if these `conditions` differ, with a trailing space.
pub(crate) fn conditions_prefix(conditions: &CompactSet<Condition>) -> String {
    let name = |condition: &Condition| match condition {
        Condition::Traffic => "traffic".to_owned(),
        Condition::RemoteMachines => "remote fax machines".to_owned(),
        Condition::Faults => "faults".to_owned(),
        Condition::TimeLimits => "limits for late faxes".to_owned(),
    };
    let names: Vec<_> = conditions.iter().map(name).collect();
    if names.is_empty() {
        return String::new();
    }
    format!(
        "The files differ in their {}, so this does not compare the designs alone. ",
        join_with_and(&names)
    )
}

impl KeyChange {
    fn values(&self) -> [&str; 2] {
        [&self.before, &self.after].map(|value| value.as_deref().unwrap_or("absent"))
    }
}

impl FileChanges {
    pub(crate) fn traffic_warning(&self) -> Option<String> {
        let Self { baseline, file, .. } = self;
        (!self.same_traffic).then(|| format!("The traffic of {file} differs from that of {baseline}, so the results do not compare the designs alone."))
    }

    fn heading(&self) -> String {
        let Self { baseline, file, .. } = self;
        match self.keys.len() {
            0 => format!("{file} has the same settings as {baseline}"),
            count => format!(
                "{file} differs from {baseline} in {}",
                pluralise(count as u64, "setting", "settings")
            ),
        }
    }

    /// Names the first few changes in one sentence.
    pub(crate) fn to_sentence(&self) -> String {
        const MAX_NAMED: usize = 3;
        const MAX_NAMED_LENGTH: usize = 30;
        let mut changes = Vec::new();
        for change in self.keys.iter().take(MAX_NAMED) {
            let [before, after] = change
                .values()
                .map(|value| abbreviate(value, MAX_NAMED_LENGTH).replace(char::is_control, " "));
            changes.push(format!("{} ({before} → {after})", change.path));
        }
        match self.keys.len() {
            0 => self.heading() + ".",
            1..=MAX_NAMED => format!("{}: {}.", self.heading(), join_with_and(&changes)),
            _ => format!("{}, such as {}.", self.heading(), join_with_and(&changes)),
        }
    }

    pub(crate) fn to_text(&self) -> String {
        let mut text = self.heading() + if self.keys.is_empty() { ".\n" } else { ":\n" };
        for change in self.keys.iter().take(MAX_LISTED) {
            let [before, after] = change
                .values()
                .map(|value| abbreviate(value, MAX_VALUE_LENGTH).replace(char::is_control, " "));
            let _ = writeln!(text, "  {}: {before} → {after}", change.path);
        }
        if self.keys.len() > MAX_LISTED {
            let _ =
                writeln!(text, "  and {} more, which --json lists", self.keys.len() - MAX_LISTED);
        }
        text + "\n"
    }

    pub(crate) fn to_table(&self) -> Table {
        let headings = ["key", &self.baseline, &self.file];
        let mut table =
            Table { caption: self.heading(), text_columns: vec![1, 2], ..Table::new(headings) };
        for change in &self.keys {
            let values = change
                .values()
                .map(|value| abbreviate(value, MAX_VALUE_LENGTH).replace(char::is_control, " "));
            table.push([change.path.clone()].into_iter().chain(values));
        }
        table
    }
}
