//! The charts of a run's disks, queues and LANs over time.

use crate::base::ordering::StableSort as _;
use crate::record::time_series::{OutagePeriod, RunData, TimeSeries};
use crate::report::figure::{Size, over_time};
use crate::report::format;
use crate::report::model::{Chart, Unit, Width};

/// The most servers or LANs that get a panel in a chart.
const MAX_PANELS: usize = 6;

pub(super) fn charts(run: RunData<'_>, size: Size) -> [Chart; 2] {
    let RunData { record, course } = run;
    let fullest_servers = top_servers_by(run, |server| {
        sum(&course.servers[server].stored) / record.servers[server].disk.get() as f64
    });
    let disk_panels: Vec<_> =
        fullest_servers.iter().map(|&server| disk_panel(run, server)).collect();
    let title =
        if course.servers.len() > MAX_PANELS { "Usage of the fullest disks" } else { "Disk usage" };
    [
        draw(run, "disk", title, &disk_panels, size).with_caption(
            "Averages over short intervals, all on the same scale. A dashed line marks the disk's capacity if it is in \
             range. Hatching: the server was down or drained, or its disk had failed.",
        ),
        draw(run, "queues", "Queues and LANs", &load_panels(run, &total_waiting(course)), size).with_caption(
            "Faxes in the system, faxes waiting for a line, and the utilisation of each LAN by the fax system. \
             Hatching: the LAN was down.",
        ),
    ]
}

fn draw(
    run: RunData<'_>,
    name: &str,
    title: &str,
    panels: &[over_time::Panel<'_>],
    size: Size,
) -> Chart {
    let RunData { record, course } = run;
    let axis =
        over_time::TimeAxis { from: course.from, until: course.until(), start: record.start };
    let alt_text = format!("{title} over time. {}, policy {}.", record.title, record.policy);
    Chart::of_svg(name, over_time::draw(title, alt_text, axis, panels), Width::Full, size)
}

fn sum(values: &[f64]) -> f64 {
    values.iter().sum()
}

fn max_value(values: &[f64]) -> f64 {
    values.iter().copied().fold(0.0, f64::max)
}

/// Returns the indices of up to [`MAX_PANELS`] servers with the largest `score`, in scenario order.
fn top_servers_by(run: RunData<'_>, score: impl Fn(usize) -> f64) -> Vec<usize> {
    let mut servers: Vec<_> = (0..run.course.servers.len()).collect();
    servers.stable_sort_by(|&a, &b| score(b).total_cmp(&score(a)).then(a.cmp(&b)));
    servers.truncate(MAX_PANELS);
    servers.stable_sort();
    servers
}

/// Returns the start and end of each outage of `component` that is of one of the given `kinds`.
fn outage_intervals(series: &TimeSeries, component: &str, kinds: &[&str]) -> Vec<(f64, f64)> {
    let until = series.until();
    let is_match = |outage: &&OutagePeriod| outage.of == component && kinds.contains(&outage.what);
    let outages = series.outages.iter().filter(is_match);
    outages.map(|outage| (outage.from, outage.until.unwrap_or(until))).collect()
}

/// Returns the panel of one server's disk usage.
fn disk_panel(run: RunData<'_>, server: usize) -> over_time::Panel<'_> {
    let server_series = &run.course.servers[server];
    over_time::Panel {
        title: server_series.name.clone(),
        values: &server_series.stored,
        most: Some(run.record.servers[server].disk.get() as f64),
        top: disk_axis_max(run),
        unit: Unit::Bytes,
        broken: outage_intervals(run.course, &server_series.name, &["server", "disk", "drain"]),
    }
}

/// Returns the y-axis limit shared by the disk panels. It is normally the peak usage. If any
/// disk's capacity lies between the peak and five times the peak, the limit is raised to the
/// largest such capacity, so that the panels can show it.
fn disk_axis_max(run: RunData<'_>) -> f64 {
    let peak = run.course.servers.iter().map(|it| max_value(&it.stored)).fold(0.0, f64::max);
    let capacities = run.record.servers.iter().map(|server| server.disk.get() as f64);
    capacities.filter(|size| *size < peak * 5.0).fold(peak, f64::max)
}

/// Returns the number of documents waiting for a line in each time interval, summed over all
/// servers.
fn total_waiting(series: &TimeSeries) -> Vec<f64> {
    let total =
        |interval: usize| series.servers.iter().map(|server| server.waiting[interval]).sum();
    (0..series.interval_count()).map(total).collect()
}

/// Returns the panels for the faxes in the system, the faxes `waiting` for a line, and the
/// utilisation of up to [`MAX_PANELS`] LANs.
fn load_panels<'a>(run: RunData<'a>, waiting: &'a [f64]) -> Vec<over_time::Panel<'a>> {
    let count_panel = |title: &str, values: &'a [f64]| over_time::Panel {
        title: title.to_owned(),
        values,
        most: None,
        top: max_value(values),
        unit: Unit::Count,
        broken: Vec::new(),
    };
    let mut panels = vec![count_panel("faxes in the system", &run.course.in_system)];
    panels.push(count_panel("faxes waiting for a line", waiting));
    panels.extend(run.course.lans.iter().take(MAX_PANELS).map(|lan| over_time::Panel {
        title: format!("{} utilisation", format::abbreviate(&lan.name, 24)),
        values: &lan.utilisation,
        most: None,
        top: run.course.lans.iter().map(|it| max_value(&it.utilisation)).fold(0.0, f64::max),
        unit: Unit::Fraction,
        broken: outage_intervals(run.course, &lan.name, &["LAN"]),
    }));
    panels
}
