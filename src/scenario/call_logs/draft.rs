//! Drafts the mapping of a log that was refused, with all that could be detected.

use std::path::PathBuf;

use super::detection::corrections::Corrections;
use super::detection::layout::{Detector, TableLayout};
use super::input::words::shorten;
use super::mapping::TableMapping;
use super::mapping::field::CallField;
use super::mapping::write::comment;
use super::{LogText, ReadOptions, is_hylafax_log};

/// The fields that sizing needs, each followed by those that can stand in for it.
const NEEDED: [&[CallField]; 4] = {
    use CallField::{
        Answer, Callee, Caller, DialString, Duration, End, Pages, RemoteNumber, Start, TalkTime,
        TotalPages,
    };
    [
        &[Start, Answer, End],
        &[Duration, TalkTime, End, Pages, TotalPages],
        &[Caller, RemoteNumber, DialString],
        &[Callee, RemoteNumber, DialString],
    ]
};
/// Cisco's records have about 130 columns.
const MAX_LISTED_COLUMNS: usize = 200;

impl ReadOptions {
    /// Returns the text of the draft, unless the files cannot be opened or have no table.
    pub(crate) fn draft_mapping(&self, paths: &[PathBuf], refusal: &str) -> Option<String> {
        let mut files = Vec::new();
        for path in paths {
            files.extend(LogText::open(path).ok()?.into_iter().map(|text| (path, text)));
        }
        files.retain(|(_, text)| text.lines().next().is_some() && !is_hylafax_log(text));
        let texts: Vec<_> = files.iter().map(|(_, text)| text.contents()).collect();
        let mut mapping = self.edited_mapping();
        let mut shapes = Vec::new();
        let mut tables = Vec::new();
        let corrections = Corrections::new(&mapping.tables, &texts);
        for (position, (path, text)) in files.iter().enumerate() {
            let (_, given) = corrections.for_file(position, text.is_json());
            let detector = Detector::new(&texts[position..=position], &given);
            let (mut table, layout) = draft_table(&detector, &given);
            let header = layout.map_or_default(|layout| layout.header);
            let cells = if header.is_empty() { detector.first_row() } else { &header };
            let shape = (table.columns.clone(), cells.len());
            if !shapes.contains(&shape) {
                table.remarks.push(format!(
                    "Name a column by its heading or its position. {} has:",
                    path.display()
                ));
                table.remarks.extend(
                    (1..=MAX_LISTED_COLUMNS)
                        .zip(cells)
                        .map(|(number, cell)| format!("{number:4}  {}", shorten(cell))),
                );
                shapes.push(shape);
                tables.push(table);
            }
        }
        mapping.tables = tables;
        let text = mapping.to_string().replacen(
            "\n\n",
            &format!(
                "\n#\n# This is a draft, because the log was refused:\n{}\n",
                comment(refusal)
            ),
            1,
        );
        (!shapes.is_empty()).then_some(text)
    }
}

fn draft_table(
    detector: &Detector<'_>,
    given: &TableMapping,
) -> (TableMapping, Option<TableLayout>) {
    let mut table = given.clone();
    let mut layout = detector.detect("").ok();
    if layout.is_some() {
        table.columns.clear();
    }
    layout = layout.or_else(|| detector.closest());
    let mut detected = layout.as_ref().map_or_default(TableLayout::column_specs);
    for column in &table.columns {
        detected.retain(|other| other.field != column.field && other.text != column.text);
    }
    table.columns.extend(detected);
    for fields in NEEDED {
        if !table.columns.iter().any(|column| fields.contains(&column.field)) {
            table.remarks.push(format!("{} = \"?\" # MISSING", fields[0].name()));
        }
    }
    if !table.remarks.is_empty() {
        table.remarks.push("If a column has your number in both directions, give `own`, `remote` and `direction` instead of `caller` and `callee`.".to_owned());
        table.remarks.push("Also give `result` and `pages`, if the log has them.".to_owned());
    }
    (table, layout)
}
