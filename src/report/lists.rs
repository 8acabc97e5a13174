//! Lists of what there is, for a person at a terminal: metrics, keys, facts, mutants.

use super::tables::plain;
use super::words;
use crate::record::metrics::Metric;
use crate::scenario::CallEstimates;

/// Every metric's name, unit and definition; definitions are wrapped to fit into `width` columns.
pub fn metrics(metrics: impl Iterator<Item = Metric>, width: Option<u16>) -> String {
    let rows = metrics
        .map(|metric| [metric.name, metric.unit, metric.definition].map(str::to_owned).to_vec());
    plain(["Metric", "unit", "definition"], |_| false, rows, width.map(|width| (width, &[2][..])))
}

/// Keys of scenario files, each as its table, name, default and meaning; they stand below the headers of their tables.
/// Defaults and meanings are wrapped to fit into `width` columns.
pub(crate) fn keys(keys: &[[String; 4]], width: Option<u16>) -> String {
    let rows = keys.chunk_by(|one, other| one[0] == other[0]).flat_map(|keys| {
        let table = &keys[0][0];
        let header = (!table.is_empty()).then(|| vec![table.clone(), String::new(), String::new()]);
        let row = |[_, name, default, meaning]: &[String; 4]| {
            vec![format!("  {name}"), default.clone(), meaning.clone()]
        };
        header.into_iter().chain(keys.iter().map(row))
    });
    plain(["Key", "default", "meaning"], |_| false, rows, width.map(|width| (width, &[1, 2][..])))
}

/// How long calls with the pages of a file take, by resolution, coding and modem.
pub(crate) fn page_calls(calls: &CallEstimates) -> String {
    let rows = calls.rows.iter().map(|(names, octets, times)| {
        let times = times.map(|time| words::span(time.as_secs_f64()));
        let names = names.map(str::to_owned);
        names.into_iter().chain([octets.get().to_string()]).chain(times).collect()
    });
    let headings = ["Resolution", "encoding", "bytes"].into_iter().chain(calls.modems);
    plain(headings, |column| column >= 2, rows, None)
}

/// Facts that policies can speak of: name, unit, meaning.
pub(crate) fn facts(rows: impl Iterator<Item = [&'static str; 3]>, width: Option<u16>) -> String {
    let rows = rows.map(|row| row.map(str::to_owned).to_vec());
    plain(["Fact", "unit", "meaning"], |_| false, rows, width.map(|width| (width, &[2][..])))
}

/// The columns of a table of mutants.
pub const MUTANTS: [&str; 7] =
    ["Mutant", "what it does wrong", "the law it breaks", "steps", "states", "runs", "time"];

/// What became of mutants, in the columns of [`MUTANTS`]; sentences are wrapped to fit into `width`
/// columns.
pub fn mutants(rows: impl IntoIterator<Item = Vec<String>>, width: Option<u16>) -> String {
    let mut headings = MUTANTS;
    headings[1..3].copy_from_slice(&["bug", "violated invariant"]);
    plain(headings, |column| column >= 3, rows, width.map(|width| (width, &[1, 2][..])))
}
