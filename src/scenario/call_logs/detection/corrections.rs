//! Decides which of the user's columns apply to each file, since the files of a log may differ in theirs.
//!
//! - A heading applies to the files that have it.
//! - A position applies to all files, unless its field was detected at that position in some of them.
//!   It then applies only to those.
//! - In the files of known systems, a heading is limited in the same way as a position.

use super::binding;
use super::layout::{Detector, TableLayout};
use crate::scenario::call_logs::mapping::TableMapping;
use crate::scenario::call_logs::mapping::column::ColumnSpec;

pub(crate) struct Corrections<'a> {
    tables: &'a [TableMapping],
    texts: &'a [&'a str],
    /// The layout of each file as it is detected. Empty if no columns are given.
    detected: Vec<Option<TableLayout>>,
}

/// How a given column fits a file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    Absent,
    Present,
    /// Its field was detected there.
    Confirmed,
}

impl<'a> Corrections<'a> {
    pub(crate) fn new(tables: &'a [TableMapping], texts: &'a [&'a str]) -> Self {
        let mut detected = Vec::new();
        let none = TableMapping::default();
        if tables.iter().any(|table| !table.columns.is_empty()) {
            detected.extend(texts.chunks(1).map(|text| Detector::new(text, &none).closest()));
        }
        Self { tables, texts, detected }
    }

    /// Returns the index of the table for the file at `position`, and that table without the columns that fit
    /// another file better. JSON omits empty fields, so it may also lack those of a mapping file.
    pub(crate) fn for_file(&self, position: usize, is_json: bool) -> (usize, TableMapping) {
        let entry = binding::best_entry(self.texts[position], self.tables);
        let mut table = self.tables[entry].clone();
        if let Some(Some(layout)) = self.detected.get(position) {
            if !layout.format.is_unknown()
                && table.system.is_some_and(|name| name != layout.format.name)
            {
                // The entry was saved for another list, such as the outbox of the same service.
                table.columns.retain(|spec| spec.location.is_none());
                table.legs = None;
            }
            table.columns.retain(|spec| self.applies(spec, layout, is_json));
        }
        (entry, table)
    }

    fn applies(&self, spec: &ColumnSpec, layout: &TableLayout, is_json: bool) -> bool {
        let own = fit(spec, layout);
        let is_saved = spec.location.is_some();
        if is_saved && (is_json && own == Fit::Absent || self.tables.len() > 1) {
            return !is_json || own != Fit::Absent;
        }
        // A heading may correct an unknown table, whatever the others have.
        if own == Fit::Present
            && layout.format.is_unknown()
            && spec.resolve(&[], layout.width).is_none()
        {
            return true;
        }
        self.detected.iter().flatten().all(|other| {
            fit(spec, other) <= own || other.header == layout.header && other.width == layout.width
        })
    }
}

fn fit(spec: &ColumnSpec, layout: &TableLayout) -> Fit {
    let Some(column) = spec.resolve(&layout.header, layout.width) else { return Fit::Absent };
    if layout.columns.iter().any(|detected| column.confirms(detected)) {
        Fit::Confirmed
    } else {
        Fit::Present
    }
}
