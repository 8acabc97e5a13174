//! Words the differences between scenario files.

use super::format::abbreviate;
use super::model::Table;
use crate::base::ordering::CompactSet;
use crate::base::words::{join_with_and, pluralise};
use crate::record::file_changes::{Condition, FileChanges, KeyChange};

/// Longer values are shortened.
const MAX_VALUE_LENGTH: usize = 200;

/// Returns the warning that these `conditions` differ between files.
pub(crate) fn describe_conditions(conditions: &CompactSet<Condition>) -> Option<String> {
    let name = |condition: &Condition| match condition {
        Condition::Traffic => "traffic".to_owned(),
        Condition::RemoteMachines => "remote fax machines".to_owned(),
        Condition::Faults => "faults".to_owned(),
        Condition::TimeLimits => "limits for late faxes".to_owned(),
    };
    let names: Vec<_> = conditions.iter().map(name).collect();
    (!names.is_empty()).then(|| {
        format!(
            "The files differ in their {}, so this does not compare the designs alone.",
            join_with_and(&names)
        )
    })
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
