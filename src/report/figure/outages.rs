//! A timeline of outages and takeovers, with one row per network component. In a takeover, a server
//! handles a fax on behalf of a peer.

use super::over_time::{self, Panel, TimeAxis};
use crate::report::format;

/// The timeline of one component.
#[derive(Clone, Debug)]
pub struct Row<'a> {
    /// The component's name.
    pub name: String,
    /// The component's outages as `(failed part, start, end)`. Times are in seconds since the start
    /// of the run.
    pub broken: Vec<(&'static str, f64, f64)>,
    /// The number of documents handed over to peers in each time interval. Empty unless the
    /// component is a server.
    pub handed_over: &'a [u32],
    /// The number of documents taken over from peers in each time interval.
    pub helped: &'a [u32],
}

/// Draws one panel per row as SVG. A panel plots the documents taken over from peers over time, and
/// hatches the outages. Its title gives the total number of documents handed over to peers.
pub fn draw(title: &str, time_axis: TimeAxis, rows: &[Row<'_>]) -> String {
    let takeovers =
        |row: &Row<'_>| row.helped.iter().map(|&count| count.into()).collect::<Vec<f64>>();
    let series: Vec<_> = rows.iter().map(takeovers).collect();
    let max_count = series.iter().flatten().copied().fold(1.0, f64::max);
    let panels = rows.iter().zip(&series).map(|(row, values)| {
        let handed_over: u32 = row.handed_over.iter().sum();
        Panel {
            title: format!("{}, {handed_over} handed over", row.name),
            values,
            most: None,
            top: max_count,
            words: format::count,
            broken: row.broken.iter().map(|(_, from, until)| (*from, *until)).collect(),
        }
    });
    over_time::draw(title, time_axis, &panels.collect::<Vec<_>>())
}
