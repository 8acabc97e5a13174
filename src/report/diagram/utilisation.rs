//! Adds the mean utilisation of a run to the diagram.

use super::{Diagram, Kind, Mark, Wiring};
use crate::base::ordering::StableSort as _;
use crate::record::Record;
use crate::report::chart::svg::LegendEntry;
use crate::report::format::short_percentage;

pub(in crate::report) fn draw(wiring: &Wiring, title: &str, record: &Record) -> Diagram {
    let legend = vec![LegendEntry::swatch("work", "mean utilisation")];
    Diagram::new(wiring, title, &|kind, names| marks(record, kind, names), legend)
}

fn marks(record: &Record, kind: Kind, names: &[&str]) -> Vec<Mark> {
    let mut sorted = names.to_vec();
    sorted.stable_sort();
    let is_member = |name: &String| sorted.binary_search(&name.as_str()).is_ok();
    let servers = || record.servers.iter().filter(|it| is_member(&it.name));
    let lines = servers().map(|it| it.lines_busy_mean / f64::from(it.lines.max(1)));
    let disks = servers().map(|it| it.disk_mean / it.disk.get().max(1) as f64);
    let lans = record.lans.iter().filter(|it| is_member(&it.name)).map(|it| it.utilisation);
    let bridges = record.bridges.iter().filter(|it| is_member(&it.name)).map(|it| it.utilisation);
    let trunks = record.trunks.iter().filter(|it| is_member(&it.name));
    let trunks = trunks.map(|it| it.busy_mean / f64::from(it.channels.max(1)));
    let marks = match kind {
        Kind::Server => vec![mark("lines", lines), mark("disk", disks)],
        Kind::Queue => vec![mark("disk", disks)],
        Kind::Lan => vec![mark("", lans)],
        Kind::Bridge => vec![mark("", bridges)],
        Kind::Trunk => vec![mark("", trunks)],
        _ => Vec::new(),
    };
    marks.into_iter().flatten().collect()
}

/// Shows the highest of a group's `fractions`.
fn mark(label: &'static str, fractions: impl Iterator<Item = f64>) -> Option<Mark> {
    let highest = fractions.reduce(f64::max)?;
    let shade = Some(("work", 0.6 * highest.min(1.0).sqrt()));
    Some(Mark { label, figure: short_percentage(highest), shade, ..Mark::default() })
}
