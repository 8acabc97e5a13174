//! Renders reference lists for the console: metrics, scenario keys, call durations, policy facts
//! (the variables of policy expressions) and mutants.
//!
//! In the calls of `render_table`, the second argument says which columns are numeric. The last one
//! is the line width and the indices of the columns that may wrap.

use super::format;
use super::text_table::render_table;
use crate::record::metrics::Metric;
use crate::scenario::CallEstimates;

/// Renders the name, unit and definition of each metric. Definitions are wrapped to fit a line of
/// `width` characters.
pub(crate) fn metrics(metrics: impl Iterator<Item = Metric>, width: u16) -> String {
    let rows = metrics.map(|metric| {
        [metric.name, metric.unit_name(), metric.definition].map(str::to_owned).to_vec()
    });
    render_table(["Metric", "unit", "definition"], |_| false, rows, Some((width, &[2][..])))
}

/// Renders scenario keys, grouped under the headers of their TOML tables. Each key is
/// `[table, name, default, meaning]`. Defaults and meanings are wrapped to fit a line of `width`
/// characters.
pub(crate) fn keys(keys: &[[String; 4]], width: u16) -> String {
    let rows = keys.chunk_by(|a, b| a[0] == b[0]).flat_map(|table_keys| {
        let table = &table_keys[0][0];
        let header = (!table.is_empty()).then(|| vec![table.clone(), String::new(), String::new()]);
        let row = |[_, name, default, meaning]: &[String; 4]| {
            vec![format!("  {name}"), default.clone(), meaning.clone()]
        };
        header.into_iter().chain(table_keys.iter().map(row))
    });
    render_table(["Key", "default", "meaning"], |_| false, rows, Some((width, &[1, 2][..])))
}

/// Renders the estimated duration of a call that sends the pages of an image file. There is a row
/// for each resolution and encoding, and a column for each modem mode.
pub(crate) fn call_durations(calls: &CallEstimates) -> String {
    let rows = calls.rows.iter().map(|(resolution_and_encoding, bytes, times)| {
        let times = times.map(|time| format::precise_span(time.as_secs_f64()));
        let resolution_and_encoding = resolution_and_encoding.map(str::to_owned);
        resolution_and_encoding.into_iter().chain([bytes.get().to_string()]).chain(times).collect()
    });
    let modems = calls.modems.iter().map(String::as_str);
    let headings = ["Resolution", "encoding", "bytes"].into_iter().chain(modems);
    render_table(headings, |column| column >= 2, rows, None)
}

/// Renders the facts that policy expressions can refer to. Each row is `[name, unit, meaning]`.
pub(crate) fn facts(rows: impl Iterator<Item = [&'static str; 3]>, width: u16) -> String {
    let rows = rows.map(|row| row.map(str::to_owned).to_vec());
    render_table(["Fact", "unit", "meaning"], |_| false, rows, Some((width, &[2][..])))
}

/// Renders the results of mutation testing. The bug and the invariant are wrapped to fit a line of `width`
/// characters.
pub(crate) fn mutants(rows: impl IntoIterator<Item = Vec<String>>, width: u16) -> String {
    let headings = ["Mutant", "bug", "violated invariant", "steps", "states", "runs", "time"];
    render_table(headings, |column| column >= 3, rows, Some((width, &[1, 2][..])))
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
        assert!(lines[0].starts_with("\x1b[1mMetric "), "{}", lines[0]);
    }
}
