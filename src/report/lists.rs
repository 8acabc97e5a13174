//! Renders reference lists for the console: metrics, scenario keys, call durations, policy facts
//! (the variables of policy expressions) and mutants.

use super::format;
use super::model::{INDENT, Table};
use crate::record::metrics::Metric;
use crate::scenario::CallEstimates;

/// A longer name of a metric has a line of its own.
const MAX_NAME_WIDTH: usize = 32;

/// Starts a table whose first `word_columns` after the names hold words.
fn start<'h>(headings: impl IntoIterator<Item = &'h str>, word_columns: usize) -> Table {
    Table { text_columns: (1..=word_columns).collect(), ..Table::new(headings) }
}

/// Renders the name, unit and definition of each metric, for lines of `width` characters.
pub(crate) fn metrics(metrics: impl Iterator<Item = Metric>, width: u16) -> String {
    let mut table = start(["Metric", "unit", "definition"], 2);
    for metric in metrics {
        let mut name = metric.name;
        if name.len() > MAX_NAME_WIDTH {
            table.push_title(std::mem::take(&mut name));
        }
        table.push([name, metric.unit_name(), metric.definition]);
    }
    table.render_list(width.into())
}

/// Renders scenario keys, grouped under the headers of their TOML tables. Each key is
/// `[table, name, default, meaning]`.
pub(crate) fn keys(keys: &[[String; 4]], width: u16) -> String {
    let mut table = start(["Key", "default", "meaning"], 2);
    for table_keys in keys.chunk_by(|a, b| a[0] == b[0]) {
        if !table_keys[0][0].is_empty() {
            table.push_title(&table_keys[0][0]);
        }
        for [_, name, default, meaning] in table_keys {
            table.push([format!("{INDENT}{name}"), default.clone(), meaning.clone()]);
        }
    }
    table.render_list(width.into())
}

/// Renders the estimated duration of a call that sends the pages of an image file. There is a row
/// for each resolution and encoding, and a column for each modem mode.
pub(crate) fn call_durations(calls: &CallEstimates) -> String {
    let modems = calls.modems.iter().map(String::as_str);
    let mut table = start(["Resolution", "encoding", "bytes"].into_iter().chain(modems), 1);
    for (resolution_and_encoding, bytes, times) in &calls.rows {
        let times = times.map(|time| format::precise_span(time.as_secs_f64()));
        let names = resolution_and_encoding.map(str::to_owned);
        table.push(names.into_iter().chain([bytes.get().to_string()]).chain(times));
    }
    table.render_list(usize::MAX)
}

/// Renders the facts that policy expressions can refer to. Each row is `[name, unit, meaning]`.
pub(crate) fn facts(rows: impl Iterator<Item = [&'static str; 3]>, width: u16) -> String {
    let table = start(["Fact", "unit", "meaning"], 2).with_rows(rows);
    table.render_list(width.into())
}

/// Renders the results of mutation testing.
pub(crate) fn mutants(rows: impl IntoIterator<Item = Vec<String>>, width: u16) -> String {
    let table =
        start(["Mutant", "bug", "violated invariant", "steps", "states", "runs", "time"], 2)
            .with_rows(rows);
    table.render_list(width.into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::metrics::all;

    #[test]
    fn metric_definitions_are_wrapped() {
        let narrow = anstream::adapter::strip_str(&metrics(all(), 72)).to_string();
        assert!(narrow.lines().all(|line| line.chars().count() <= 72), "{narrow}");
        assert!(all().all(|metric| narrow.contains(metric.name)), "{narrow}");
    }

    #[test]
    fn mutant_descriptions_are_wrapped_but_names_are_not() {
        // A mutant is a deliberately faulty variant of the protocol. Its row starts with its name
        // and description.
        let description = "A call that broke counts as one in which every page has been confirmed.";
        let row = ["broken-call-counts", description, "no fax is lost", "4", "16", "18", "0.0 s"];
        let table = mutants([row.map(str::to_owned).to_vec()], 80);
        let table = anstream::adapter::strip_str(&table).to_string();
        assert!(table.lines().all(|line| line.chars().count() <= 80), "{table}");
        let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        assert!(words(description).iter().all(|word| words(&table).contains(word)), "{table}");
        assert!(table.lines().any(|line| line.ends_with("  16    18  0.0 s")), "{table}");
    }

    #[test]
    fn only_headings_are_bold() {
        let text = metrics(all(), u16::MAX);
        let lines: Vec<_> = text.lines().collect();
        let bold: Vec<_> = lines.iter().filter(|line| line.contains('\x1b')).collect();
        assert_eq!(bold, [&lines[0]]);
        assert!(lines[0].starts_with("\x1b[1mMetric"), "{}", lines[0]);
    }
}
