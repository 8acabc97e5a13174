//! Adds the mean utilisation of a run to the diagram.

use super::{Diagram, Kind, Mark, Wiring};
use crate::base::ordering::StableSort as _;
use crate::record::Record;
use crate::report::chart::svg::LegendEntry;
use crate::report::model::{Number, PlottedValue, Unit};

pub(in crate::report) fn draw(wiring: &Wiring, title: &str, record: &Record) -> Diagram {
    let legend = vec![LegendEntry::swatch("work", "mean utilisation; of a group, the highest")];
    let values = values(record);
    Diagram::new(wiring, title, &|kind, names| marks(&values, kind, names), legend)
}

/// Returns the values of all parts, of which a group shows the highest.
pub(in crate::report) fn values(record: &Record) -> Vec<PlottedValue> {
    let mut values = Vec::new();
    let mut add = |name: &str, resource, fraction| {
        values.push(PlottedValue::new(name, resource, fraction, Unit::Fraction));
    };
    for server in &record.servers {
        add(&server.name, "lines", server.lines_busy_mean / f64::from(server.lines.max(1)));
        add(&server.name, "disk", server.disk_mean / server.disk.get().max(1) as f64);
    }
    for lan in &record.lans {
        add(&lan.name, "LAN", lan.utilisation);
    }
    for bridge in &record.bridges {
        add(&bridge.name, "bridge", bridge.utilisation);
    }
    for trunk in &record.trunks {
        add(&trunk.name, "channels", trunk.busy_mean / f64::from(trunk.channels.max(1)));
    }
    values
}

fn marks(values: &[PlottedValue], kind: Kind, names: &[&str]) -> Vec<Mark> {
    let mut sorted = names.to_vec();
    sorted.stable_sort();
    let (resources, has_labels): (&[&str], _) = match kind {
        Kind::Server => (&["lines", "disk"], true),
        Kind::Queue => (&["disk"], true),
        Kind::Lan => (&["LAN"], false),
        Kind::Bridge => (&["bridge"], false),
        Kind::Trunk => (&["channels"], false),
        _ => (&[], false),
    };
    let mut marks = Vec::new();
    for &resource in resources {
        let members = values.iter().filter(|own| {
            own.series == resource && sorted.binary_search(&own.group.as_str()).is_ok()
        });
        if let Some(highest) = members.map(|own| own.value).reduce(f64::max) {
            marks.push(Mark {
                label: if has_labels { resource } else { "" },
                figure: Number::fraction(highest).to_string(),
                shade: Some(("work", 0.6 * highest.min(1.0).sqrt())),
                ..Mark::default()
            });
        }
    }
    marks
}
