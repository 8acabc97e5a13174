//! Writes the tables of a run as CSV. Each has a row for each observation, and names its units in a column or
//! in its headings. Times are seconds since the start, and an empty cell means no value.

use std::io::Write;

use csv::{Result, Writer};
use serde::Serialize;

use crate::base::ordering::CompactMap;
use crate::base::units::{Span, Time};
use crate::record::metrics::unit_name;
use crate::record::outage_account::{FaxGroup, OutageAccount};
use crate::record::time_series::TimeSeries;
use crate::record::window::Window;
use crate::record::{MetricValue, Record};

/// The columns of `servers.csv` after the name, each with the metric of the server that fills it.
pub(crate) const SERVER_COLUMNS: [(&str, &str); 10] = [
    ("lines", "lines"),
    ("sent", "sent"),
    ("received", "received"),
    ("sent_for_peers", "sent_for_peers"),
    ("handed_over", "handed_over"),
    ("calls_not_answered", "not_answered"),
    ("line_utilisation_fraction", "lines_busy.share"),
    ("up_fraction", "running"),
    ("disk_bytes", "disk.size"),
    ("disk_peak_bytes", "disk.max"),
];

pub(crate) const TIMELINE_COLUMNS: [&str; 6] =
    ["from_s", "until_s", "part", "quantity", "value", "unit"];

/// Writes a row for each of `values`.
pub(crate) fn metrics(values: &[MetricValue], out: impl Write) -> Result<()> {
    let mut out = Writer::from_writer(out);
    out.write_record(["metric", "value", "unit"])?;
    for MetricValue { name, value, .. } in values {
        out.write_record([name, &cell(*value), unit_name(name)])?;
    }
    Ok(out.flush()?)
}

/// Writes a row for each server of `record`, whose metrics are among `values`.
pub(crate) fn servers(record: &Record, values: &[MetricValue], out: impl Write) -> Result<()> {
    let values: CompactMap<_, _> = values.iter().map(|it| (it.name.clone(), it.value)).collect();
    let mut out = Writer::from_writer(out);
    out.write_record(std::iter::once("server").chain(SERVER_COLUMNS.map(|(heading, _)| heading)))?;
    for server in &record.servers {
        let cells =
            SERVER_COLUMNS.map(|(_, metric)| cell(values[&format!("{}.{metric}", server.name)]));
        out.write_record(std::iter::once(&server.name).chain(&cells))?;
    }
    Ok(out.flush()?)
}

/// A row of the message log.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub(crate) struct MessageRow<'a> {
    /// The send time, in seconds since the start of the run.
    pub at_s: f64,
    /// The number of the job (fax) that the message concerns, if any.
    pub job: Option<u32>,
    /// The sender.
    pub from: &'a str,
    /// The receiver.
    pub to: &'a str,
    /// The one-letter code of the message type, as in sequence charts.
    pub letter: char,
    /// A description of the message.
    pub message: String,
    /// The medium: `lan` or `pstn`.
    pub way: &'a str,
}

/// Writes one row per message, in the order given.
pub(crate) fn messages(messages: &[MessageRow<'_>], out: impl Write) -> Result<()> {
    let mut out = Writer::from_writer(out);
    messages.iter().try_for_each(|message| out.serialize(message))?;
    Ok(out.flush()?)
}

/// One quantity over time, in intervals of equal length.
pub(crate) struct Series<'a> {
    /// Empty for the whole site.
    pub(crate) part: &'a str,
    pub(crate) quantity: &'a str,
    pub(crate) unit: &'a str,
    pub(crate) values: Vec<f64>,
}

/// The cells for the bounds of equal intervals. Many series share them, and they are slow to format.
pub(crate) struct IntervalBounds {
    window: Window,
    cells: Vec<String>,
}

impl IntervalBounds {
    pub(crate) const fn new(window: Window) -> Self {
        Self { window, cells: Vec::new() }
    }

    /// Returns the `count + 1` bounds of `count` intervals.
    fn cells(&mut self, count: usize) -> &[String] {
        if self.cells.len() != count + 1 {
            let start = self.window.from.as_secs_f64();
            let length = self.window.length().as_secs_f64() / count as f64;
            let bounds = (0..=count).map(|bound| start + length * bound as f64);
            self.cells = bounds.map(|bound| rounded_cell(Some(bound))).collect();
        }
        &self.cells
    }
}

impl Series<'_> {
    pub(crate) fn backlog(values: &[f64]) -> Self {
        Self { part: "", quantity: "backlog", unit: "faxes", values: values.to_vec() }
    }

    /// Writes a row for each interval: the cells `keys`, and then the [`TIMELINE_COLUMNS`].
    pub(crate) fn write(
        &self,
        out: &mut Writer<impl Write>,
        keys: &[String],
        bounds: &mut IntervalBounds,
    ) -> Result<()> {
        let intervals = bounds.cells(self.values.len()).array_windows();
        for ([from, until], &value) in intervals.zip(&self.values) {
            let cells = [from, until, self.part, self.quantity, &cell(Some(value)), self.unit];
            out.write_record(keys.iter().map(String::as_str).chain(cells))?;
        }
        Ok(())
    }
}

/// Writes the `backlog` and the other quantities of a run over its `measured` time.
pub(crate) fn timeline(
    course: &TimeSeries,
    backlog: &[f64],
    measured: Window,
    out: impl Write,
) -> Result<()> {
    let mut out = Writer::from_writer(out);
    out.write_record(TIMELINE_COLUMNS)?;
    let mut bounds = IntervalBounds::new(measured);
    Series::backlog(backlog).write(&mut out, &[], &mut bounds)?;
    let mut write = |part: &str, quantity: &str, unit: &str, values: Vec<f64>| {
        Series { part, quantity, unit, values }.write(&mut out, &[], &mut bounds)
    };
    write("", "in_system", "faxes", course.in_system.clone())?;
    for server in &course.servers {
        let name = &server.name;
        write(name, "lines_busy", "erlang", server.lines_busy.clone())?;
        write(name, "disk_used", "bytes", server.stored.clone())?;
        write(name, "waiting_for_line", "faxes", server.waiting.clone())?;
        write(name, "handed_over", "faxes", to_floats(&server.handed_over))?;
        write(name, "taken_over", "faxes", to_floats(&server.helped))?;
    }
    for lan in &course.lans {
        write(&lan.name, "utilisation", "fraction", lan.utilisation.clone())?;
    }
    for trunk in &course.trunks {
        write(&trunk.name, "channels_busy", "erlang", trunk.channels_busy.clone())?;
        write(&trunk.name, "all_channels_busy", "fraction", trunk.full.clone())?;
        write(&trunk.name, "not_carried", "calls", to_floats(&trunk.turned_away))?;
    }
    Ok(out.flush()?)
}

fn to_floats(counts: &[u32]) -> Vec<f64> {
    counts.iter().map(|&count| count.into()).collect()
}

/// Returns the headings of `outages.csv`.
pub(crate) fn outage_columns() -> Vec<&'static str> {
    let course = [
        "outage",
        "part",
        "kind",
        "down_s",
        "up_s",
        "noticed_after_s",
        "noticed_by",
        "service_back_after_s",
        "backlog_gone_after_s",
    ];
    let harms = ["waited_for_repair", "undelivered", "lost", "duplicated"];
    let further = ["delayed", "late", "sent_by_peers", "backlog_gone", "fault"];
    [&course[..], &FaxGroup::ALL.map(FaxGroup::name), &harms, &further].concat()
}

/// Returns the cells for the [`outage_columns`].
pub(crate) fn outage_cells(account: &OutageAccount) -> Vec<String> {
    let mut cells = vec![
        account.number.to_string(),
        account.failed.path(),
        account.failed.kind().to_owned(),
        cell(Some(account.down_at.as_secs_f64())),
        cell(account.up_at.map(Time::as_secs_f64)),
        cell(account.noticed_after().map(Span::as_secs_f64)),
        account.notice.as_ref().map_or_default(|notice| notice.by.clone()),
        cell(account.service_back_after().map(Span::as_secs_f64)),
        cell(account.backlog_gone_after.seconds()),
    ];
    let harms = [
        account.waited_for_repair,
        account.undelivered,
        account.total(|tally| tally.lost),
        account.duplicated(),
        account.delayed,
        account.late,
        account.sent_by_peers.total(),
    ];
    let groups = FaxGroup::ALL.map(|group| account.faxes_in(group));
    cells.extend(groups.iter().chain(&harms).map(u64::to_string));
    cells.push(account.backlog_kind().to_owned());
    cells.push(text_cell(&account.fault));
    cells
}

/// Writes the outages in chronological order.
pub(crate) fn outages(accounts: &[OutageAccount], out: impl Write) -> Result<()> {
    let mut out = Writer::from_writer(out);
    out.write_record(outage_columns())?;
    for account in accounts {
        out.write_record(outage_cells(account))?;
    }
    Ok(out.flush()?)
}

/// Puts an apostrophe before a user's text that a spreadsheet would run as a formula. A number
/// such as `-1` stays as it is.
pub(crate) fn text_cell(text: &str) -> String {
    let is_formula =
        text.starts_with(['=', '+', '-', '@', '\t', '\r']) && text.parse::<f64>().is_err();
    if is_formula { format!("'{text}") } else { text.to_owned() }
}

/// Formats `value` as the shortest text that parses back to it.
pub(crate) fn cell(value: Option<f64>) -> String {
    value.map_or_else(String::new, |value| value.to_string())
}

/// Like [`cell`], for a derived value, whose last digits may differ between platforms.
pub(crate) fn rounded_cell(value: Option<f64>) -> String {
    cell(value.map(super::json::round_portably))
}
