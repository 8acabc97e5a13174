//! The tables of all metrics of a run.

use super::RunMetrics;
use crate::base::units::Span;
use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::record::findings::RunFindings;
use crate::record::metrics::MAX_LEFT_OUT;
use crate::record::{Record, ServerRecord};
use crate::report::format;
use crate::report::headline::delay_phrase;
use crate::report::metric_labels::describe_late_limits;
use crate::report::model::{Cell, Number, Report, Table, Unit};

/// The heading of a column or the label of a row, and the name of its metric.
type Field = (&'static str, &'static str);

/// The name of a row, and what precedes the names of its metrics.
type Subject = (String, String);

pub(super) fn add(report: &mut Report, record: &Record, metrics: &RunMetrics) {
    report.add_details("Outages", availability_tables(record, metrics));
    report.add_details("Takeovers", handover_tables(record, metrics));
    report.add_details("Faxes and calls", [outcome_table(record, metrics), on_time_table(metrics)]);
    report.add_details("Faxes and calls", call_tables(record, metrics));
    report.add_details("Times", [time_table(metrics), delay_table(&record.findings)]);
    report.add_details("Servers", server_tables(record, metrics));
    report.add_details("Trunks and LANs", network_tables(record, metrics));
    report.add_details("The run", [run_table(record, metrics)]);
}

impl RunMetrics {
    fn table(
        &self,
        corner: &str,
        columns: &[Field],
        subjects: impl IntoIterator<Item = Subject>,
    ) -> Table {
        let mut table =
            Table::new([corner].into_iter().chain(columns.iter().map(|(heading, _)| *heading)));
        for (name, prefix) in subjects {
            let cells = columns.iter().map(|(_, metric)| self.cell(&format!("{prefix}{metric}")));
            table.push([name.into()].into_iter().chain(cells));
        }
        table
    }

    fn facts(&self, caption: &str, rows: &[Field]) -> Table {
        let mut table = Table::of_facts(caption);
        for (label, metric) in rows {
            table.push_fact(label, self.cell(metric));
        }
        table
    }

    /// Returns the directions that get a row, and then all of them together.
    fn directions(&self) -> Vec<Subject> {
        let mut subjects = vec![named("outgoing"), named("incoming")];
        subjects.extend(self.is_positive("internal.offered").then(|| named("internal")));
        subjects.push(("all".to_owned(), String::new()));
        subjects
    }
}

fn named(name: &str) -> Subject {
    (name.to_owned(), format!("{name}."))
}

/// Inserts a column after the names of the rows.
fn with_sizes(mut table: Table, heading: &str, sizes: impl Iterator<Item = Cell>) -> Table {
    for (row, size) in table.rows.iter_mut().zip([heading.into()].into_iter().chain(sizes)) {
        row.insert(1, size);
    }
    table
}

fn outcome_table(record: &Record, metrics: &RunMetrics) -> Table {
    let columns = [
        ("offered", "offered"),
        ("delivered", "delivered"),
        ("rejected", "rejected"),
        ("failed", "failed"),
        ("lost", "lost"),
        ("in flight", "in_flight"),
        ("duplicates", "duplicates"),
        ("late", "late"),
    ];
    let mut table = metrics.table("faxes", &columns, metrics.directions());
    table.notes = vec![
        "rejected: never accepted".to_owned(),
        "failed: given up after acceptance".to_owned(),
        "in flight: unfinished at the end, and followed further".to_owned(),
        format!("late: over {}", describe_late_limits(&record.findings.late_limits)),
    ];
    table
}

fn on_time_table(metrics: &RunMetrics) -> Table {
    let columns = [
        ("1 min", "within(1 min)"),
        ("5 min", "within(5 min)"),
        ("15 min", "within(15 min)"),
        ("60 min", "within(1 h)"),
    ];
    metrics.table("delivered within", &columns, metrics.directions())
}

/// Returns nothing unless there were incoming calls.
fn call_tables(record: &Record, metrics: &RunMetrics) -> Vec<Table> {
    if metrics.get("calls.incoming.busy").is_none() {
        return Vec::new();
    }
    let columns = [
        ("attempts", "calls.made"),
        ("blocking", "calls.busy"),
        ("in its busy hour", "calls.busy.busiest_hour"),
        ("far end busy", "calls.engaged"),
    ];
    let mut sources: Vec<_> = record.traffic.iter().map(|source| named(&source.name)).collect();
    sources.retain(|(_, prefix)| metrics.is_positive(&format!("{prefix}calls.made")));
    sources.push(("all".to_owned(), String::new()));
    let answered = [
        ("overall", "calls.incoming.answered"),
        ("in the busy hour", "calls.incoming.answered.busiest_hour"),
    ];
    vec![
        metrics.table("calls", &columns, sources),
        metrics.facts("Incoming calls answered", &answered),
    ]
}

fn time_table(metrics: &RunMetrics) -> Table {
    let columns = ["mean", "p50", "p95", "p99", "max"].map(|statistic| (statistic, statistic));
    let times = [
        ("outgoing delivery", "outgoing.delivery_time"),
        ("outgoing result", "outgoing.result_time"),
        ("incoming, stored", "incoming.stored_time"),
        ("incoming result", "incoming.result_time"),
        ("incoming, read", "incoming.delivery_time"),
        ("internal result", "internal.result_time"),
        ("internal delivery", "internal.delivery_time"),
        ("takeover", "takeover_time"),
        ("image retrieval", "reading_time"),
    ];
    let measured =
        times.into_iter().filter(|(_, metric)| metrics.get(&format!("{metric}.mean")).is_some());
    let mut table = metrics.table(
        "time",
        &columns,
        measured.map(|(label, metric)| (label.to_owned(), format!("{metric}."))),
    );
    table.notes = vec![
        "delivery: not of faxes that fail within the run".to_owned(),
        "result: until the client is told".to_owned(),
    ];
    table
}

/// Returns the mean time of a fax in each direction, by cause.
fn delay_table(findings: &RunFindings) -> Table {
    let directions = findings.times.iter().map(|times| match times.direction {
        Direction::Outgoing => "outgoing, until delivered".to_owned(),
        other => format!("{}, until stored", other.name()),
    });
    let mut table = Table::new(["mean time spent".to_owned()].into_iter().chain(directions));
    for &cause in Cause::ALL {
        // A hundredth of the time is the least that a reader would act on.
        if findings.times.iter().any(|times| times.seconds(cause) > times.mean / 100.0) {
            let cells =
                findings.times.iter().map(|times| Number::seconds(times.seconds(cause)).into());
            table.push([Cell::from(delay_phrase(cause))].into_iter().chain(cells));
        }
    }
    table
}

fn server_tables(record: &Record, metrics: &RunMetrics) -> [Table; 3] {
    let servers = || record.servers.iter().map(|server| named(&server.name));
    let line_columns = [
        ("mean busy", "lines_busy.mean"),
        ("most busy", "lines_busy.max"),
        ("utilisation", "lines_busy.share"),
        ("all busy", "lines_busy.all"),
        ("sent", "sent"),
        ("received", "received"),
        ("pages", "pages"),
        ("missed calls", "not_answered"),
        ("rendering", "imaging_busy"),
    ];
    let lines = record.servers.iter().map(|server| u64::from(server.lines).into());
    let disk_columns = [
        ("mean used", "disk.mean"),
        ("most used", "disk.max"),
        ("utilisation", "disk.share"),
        ("asked peers", "asked"),
        ("no peer free", "unhelped"),
        ("handed over", "handed_over"),
        ("took over", "helped"),
    ];
    let disk_size =
        |server: &ServerRecord| Number::new(server.disk.get() as f64, Unit::Bytes).into();
    let balance =
        [("line utilisation", "load_balance"), ("pages", "jain.pages"), ("disk", "jain.disk")];
    [
        with_sizes(metrics.table("server", &line_columns, servers()), "lines", lines),
        with_sizes(
            metrics.table("server", &disk_columns, servers()),
            "disk",
            record.servers.iter().map(disk_size),
        ),
        metrics.facts("Load balance (Jain's index, 1 is even)", &balance),
    ]
}

fn network_tables(record: &Record, metrics: &RunMetrics) -> Vec<Table> {
    let trunk_columns = [
        ("mean busy", "channels_busy.mean"),
        ("most busy", "channels_busy.max"),
        ("utilisation", "channels_busy.share"),
        ("all busy", "channels_busy.all"),
        ("found no channel", "not_carried"),
    ];
    let trunks = metrics.table(
        "trunk",
        &trunk_columns,
        record.trunks.iter().map(|trunk| named(&trunk.name)),
    );
    let channels = record.trunks.iter().map(|trunk| u64::from(trunk.channels).into());
    let lan_columns = [
        ("utilisation", "utilisation"),
        ("with other traffic", "load"),
        ("congested or down", "congested"),
    ];
    let mut tables = vec![
        with_sizes(trunks, "channels", channels),
        metrics.table("LAN", &lan_columns, record.lans.iter().map(|lan| named(&lan.name))),
        metrics.table(
            "bridge",
            &lan_columns[..1],
            record.bridges.iter().map(|bridge| named(&bridge.name)),
        ),
    ];
    tables.retain(|table| table.row_count() > 0);
    tables
}

/// Returns nothing for a run without an outage.
fn availability_tables(record: &Record, metrics: &RunMetrics) -> Vec<Table> {
    if record.outage_accounts.is_empty() {
        return Vec::new();
    }
    let mut availability = Table::of_facts("Availability");
    let mut rows = vec![
        ("service".to_owned(), "availability".to_owned()),
        ("weighted by traffic".to_owned(), "availability.weighted".to_owned()),
        ("all servers up".to_owned(), "servers_up.all".to_owned()),
    ];
    for server in record.servers.iter().filter(|server| server.running < 1.0) {
        rows.push((server.name.clone(), format!("{}.running", server.name)));
    }
    for (label, metric) in rows {
        if let Some(fraction) = metrics.get(&metric) {
            // The downtime gets two digits.
            availability.push_fact(
                &label,
                Number::fraction(fraction).with_resolution((1.0 - fraction) / 10.0),
            );
        }
    }
    let totals = [
        ("service down for", "downtime"),
        ("all servers down", "servers_up.none"),
        ("mean downtime of a server", "down_time.mean"),
        ("longest", "down_time.max"),
        ("peak backlog", "backlog.max"),
    ];
    let mut totals = metrics.facts("All outages", &totals);
    totals.push_fact("faxes at a dead server while another was up", record.stranded);
    vec![availability, totals]
}

/// Returns the handovers that started, and the counters of `hardened` unless all are zero.
fn handover_tables(record: &Record, metrics: &RunMetrics) -> Vec<Table> {
    let mut tables = Vec::new();
    if !record.takeovers.is_empty() {
        let routes = [
            ("all", "takeovers"),
            ("over the LAN", "takeovers.lan"),
            ("over the PSTN", "takeovers.pstn"),
        ];
        tables.push(metrics.facts("Handovers that started", &routes));
    }
    let counters = [
        ("second copies", "mirrored"),
        ("taken over permanently", "adopted"),
        ("in doubt", "in_doubt"),
        ("outcome unknown", "given_up"),
    ];
    if counters.iter().any(|(_, metric)| metrics.is_positive(metric)) {
        tables.push(metrics.facts("Replication", &counters));
    }
    tables
}

fn run_table(record: &Record, metrics: &RunMetrics) -> Table {
    let counts = [
        ("messages over the LAN", "messages.lan"),
        ("messages over the PSTN", "messages.pstn"),
        ("heartbeats", "heartbeats"),
        ("events", "events"),
    ];
    let mut table = metrics.facts("", &counts);
    if let Some(start) = record.start {
        let [from, until] =
            [Span::ZERO, record.length].map(|at| format::time_in_run(start, at.as_secs_f64()));
        table.push_fact("period", format!("{from} to {until}"));
    }
    if record.warm_up > Span::ZERO {
        table.push_fact("warm-up", record.warm_up.to_string());
    }
    let faxes = &record.findings.faxes;
    let followed = record.jobs().in_flight.saturating_sub(faxes.not_due);
    if faxes.never_arrived > 0 || followed as f64 > MAX_LEFT_OUT * faxes.offered as f64 {
        table.push_fact("faxes followed beyond the end", followed);
        table.push_fact("of those, never arrived", faxes.never_arrived);
    }
    table
        .notes
        .push(format!("`digest {}`", record.digest.map(|hash| format!("{hash:016x}")).join(" ")));
    table
}
