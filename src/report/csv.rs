//! Writes the results of a run as CSV files. Values are not rounded and have no unit suffix;
//! `faxsim metrics` lists the unit of each metric. A cell is empty if there were no samples.

use std::io::Write;

use csv::{Result, Writer};
use serde::Serialize;

use crate::ordering::CompactMap;
use crate::record::Record;
use crate::record::metrics::{self, MetricValue};
use crate::record::time_series::{DeliveryTimeCdf, OutagePeriod, TimeSeries};

/// Writes the name, value and unit of each of `values`.
pub(crate) fn write_values(values: Vec<MetricValue>, out: impl Write) -> Result<()> {
    let mut out = Writer::from_writer(out);
    out.write_record(["name", "value", "unit"])?;
    for metric in values {
        out.write_record([metric.name, cell(metric.value), metric.unit.to_owned()])?;
    }
    Ok(out.flush()?)
}

/// Writes one row per server, with one column for each server metric in `values`.
pub(crate) fn servers_with_values(
    record: &Record,
    values: Vec<MetricValue>,
    out: impl Write,
) -> Result<()> {
    let values = values.into_iter().map(|metric| (metric.name, metric.value));
    let values: CompactMap<_, _> = values.collect();
    let names: Vec<_> =
        metrics::all().filter_map(|metric| metric.name.strip_prefix("SERVER.")).collect();
    let mut out = Writer::from_writer(out);
    out.write_record(["server", "lines", "disk"].iter().chain(&names))?;
    for server in &record.servers {
        let fixed_cells =
            [server.name.clone(), server.lines.to_string(), server.disk.get().to_string()];
        let metrics = names.iter().map(|name| cell(values[&format!("{}.{name}", server.name)]));
        out.write_record(fixed_cells.into_iter().chain(metrics))?;
    }
    Ok(out.flush()?)
}

/// Writes the takeover counts by requester (`asker`), helper, cause and medium (`way`). In a
/// takeover, the requester hands a fax over to a peer, the helper.
pub(crate) fn takeovers(record: &Record, out: impl Write) -> Result<()> {
    let mut out = Writer::from_writer(out);
    out.write_record(["asker", "helper", "cause", "way", "count"])?;
    for group in &record.takeovers {
        let count = group.count.to_string();
        out.write_record([&group.asker, &group.helper, group.cause, group.way, &count])?;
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

/// Writes the time series of a run, one row per series and time interval.
pub(crate) fn time_series(series: &TimeSeries, out: impl Write) -> Result<()> {
    let mut out = Writer::from_writer(out);
    out.write_record(["name", "from_s", "until_s", "value"])?;
    let mut write = |name: &str, values: &[f64]| -> Result<()> {
        for (index, value) in values.iter().enumerate() {
            let from = series.from + series.stretch * index as f64;
            let bounds = [from, from + series.stretch].map(|at| at.to_string());
            out.write_record([name, &bounds[0], &bounds[1], &value.to_string()])?;
        }
        Ok(())
    };
    write("in_system", &series.in_system)?;
    for server in &series.servers {
        let to_floats = |counts: &[u32]| counts.iter().map(|&count| f64::from(count)).collect();
        let (handed_over, helped): (Vec<_>, Vec<_>) =
            (to_floats(&server.handed_over), to_floats(&server.helped));
        let metrics: [(&str, &[f64]); 5] = [
            ("lines_busy", &server.lines_busy),
            ("disk", &server.stored),
            ("waiting", &server.waiting),
            ("handed_over", &handed_over),
            ("helped", &helped),
        ];
        for (metric, values) in metrics {
            write(&format!("{}.{metric}", server.name), values)?;
        }
    }
    for lan in &series.lans {
        write(&format!("{}.utilisation", lan.name), &lan.utilisation)?;
    }
    for trunk in &series.trunks {
        let turned_away: Vec<_> = trunk.turned_away.iter().map(|&count| count.into()).collect();
        let metrics: [(&str, &[f64]); 3] = [
            ("channels_busy", &trunk.channels_busy),
            ("full", &trunk.full),
            ("turned_away", &turned_away),
        ];
        for (metric, values) in metrics {
            write(&format!("{}.{metric}", trunk.name), values)?;
        }
    }
    Ok(out.flush()?)
}

/// Writes the outages in chronological order.
pub(crate) fn outages(series: &TimeSeries, out: impl Write) -> Result<()> {
    let mut out = Writer::from_writer(out);
    out.write_record(["of", "what", "from_s", "until_s"])?;
    for OutagePeriod { of: component, what: kind, from, until } in &series.outages {
        out.write_record([component, *kind, &from.to_string(), &cell(*until)])?;
    }
    Ok(out.flush()?)
}

/// Writes the cumulative distributions of delivery time, by direction.
pub(crate) fn delivery_times(series: &TimeSeries, out: impl Write) -> Result<()> {
    let mut out = Writer::from_writer(out);
    out.write_record(["direction", "seconds", "share"])?;
    for DeliveryTimeCdf { direction, points } in &series.delivery_times {
        for (seconds, fraction) in points {
            out.write_record([*direction, &seconds.to_string(), &fraction.to_string()])?;
        }
    }
    Ok(out.flush()?)
}

/// A row of the job log. A job is one fax; it has either settled (reached its final outcome) or is
/// still in flight at the end of the run.
#[derive(Clone, Copy, Debug, Serialize)]
pub(crate) struct JobRow<'a> {
    /// The job number.
    pub job: u32,
    /// `outgoing`, `incoming` or `internal`.
    pub direction: &'a str,
    /// The name of the job's client.
    pub client: &'a str,
    /// The job's home server, which deals with its client.
    pub server: &'a str,
    /// The number of pages in the document.
    pub pages: u32,
    /// The time at which the job entered the system, in seconds since the start of the run.
    pub arrived_s: f64,
    /// The time at which the job settled, or `None` if it is in flight.
    pub ended_s: Option<f64>,
    /// The job's outcome, or `in_flight`.
    pub outcome: &'a str,
    /// The number of dial attempts.
    pub dials: u32,
}

/// Additional columns of the job log that explain a job's delay or failure. All times are in
/// seconds.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct JobCauses<'a> {
    /// The earliest time at which the job was allowed to be sent.
    pub(crate) due_s: f64,
    /// The time at which a server first had the whole document.
    pub(crate) stored_s: Option<f64>,
    /// The reason why the job was lost, failed or late.
    pub(crate) reason: Option<&'a str>,
    /// The component whose failure is responsible for `reason`.
    pub(crate) failed_part: Option<String>,
    /// The delay caused by outages.
    pub(crate) outage_delay_s: f64,
    /// The component whose outage caused most of that delay.
    pub(crate) delayed_by: Option<String>,
}

/// The columns of [`JobRow`] and [`JobCauses`].
pub(crate) const JOB_COLUMNS: [&str; 9] =
    ["job", "direction", "client", "server", "pages", "arrived_s", "ended_s", "outcome", "dials"];
pub(crate) const CAUSE_COLUMNS: [&str; 6] =
    ["due_s", "stored_s", "reason", "failed_part", "outage_delay_s", "delayed_by"];
/// The last column, with the name of the traffic source.
pub(crate) const SOURCE_COLUMN: &str = "source";

/// Writes the job log row by row.
#[derive(Debug)]
pub(crate) struct JobWriter<W: Write>(Writer<W>);

impl<W: Write> JobWriter<W> {
    /// Creates a writer and writes the header row, with the columns of [`JobCauses`] and the source
    /// appended.
    pub(crate) fn with_causes(out: W) -> Result<Self> {
        let mut out = csv::WriterBuilder::new().has_headers(false).from_writer(out);
        out.write_record(JOB_COLUMNS.iter().chain(&CAUSE_COLUMNS).chain(&[SOURCE_COLUMN]))?;
        Ok(Self(out))
    }

    /// Writes one row to a log that was created by [`Self::with_causes`].
    pub(crate) fn write_with_causes(
        &mut self,
        job: &JobRow<'_>,
        causes: &JobCauses<'_>,
        source: &str,
    ) -> Result<()> {
        self.0.serialize((job, causes, text_cell(source)))
    }

    /// Flushes the output.
    pub(crate) fn finish(mut self) -> Result<()> {
        Ok(self.0.flush()?)
    }
}

/// Puts an apostrophe before a user's text that a spreadsheet would run as a formula. A number
/// such as `-1` stays as it is.
pub(crate) fn text_cell(text: &str) -> String {
    let is_formula =
        text.starts_with(['=', '+', '-', '@', '\t', '\r']) && text.parse::<f64>().is_err();
    if is_formula { format!("'{text}") } else { text.to_owned() }
}

fn cell(value: Option<f64>) -> String {
    value.map_or_else(String::new, |value| value.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::sample_record;

    /// Returns what `write` writes for the sample record. Its server is named "a, b", which CSV
    /// must quote.
    fn render_sample(write: impl FnOnce(&Record, &mut Vec<u8>) -> Result<()>) -> String {
        let mut out = Vec::new();
        write(&sample_record(), &mut out).unwrap();
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn metrics_are_exact_and_empty_without_samples() {
        let text = render_sample(|record, out| write_values(record.values(), out));
        assert!(text.starts_with("name,value,unit\noffered,3,1\n"), "{text}");
        assert!(text.contains("\ndelivery_time.p95,60,s\nd"), "{text}");
        assert!(text.contains("\nresult_time.mean,,s\n"), "{text}");
        assert!(text.contains("\nlan1.utilisation,0.125,1\n"), "{text}");
        assert!(text.contains("\n\"a, b.lines_busy.share\",0.125,1\n"), "{text}");
    }

    #[test]
    fn servers_have_a_row_each_with_every_metric() {
        let text = render_sample(|record, out| servers_with_values(record, record.values(), out));
        let rows: Vec<_> = text.lines().collect();
        assert_eq!(
            rows,
            [
                "server,lines,disk,sent,received,pages,not_answered,asked,unhelped,handed_over,\
                 helped,lines_busy.mean,lines_busy.max,lines_busy.variance,lines_busy.none,\
                 lines_busy.all,carried_share,waiting.mean,lines_busy.share,disk.mean,disk.max,\
                 disk.share,running,disk.short,disk.time_to_short,imaging_busy,calls.made,\
                 calls.busy,calls.busy.busiest_hour,calls.incoming.made,calls.incoming.busy,\
                 calls.incoming.busy.busiest_hour,calls.engaged",
                "\"a, b\",4,1048576,3,0,7,1,2,1,1,0,0.5,2,0.75,0.5,0,1,0.125,0.125,1024,2048,0.0009765625,\
                 1,0,,0.25,0,,,0,,,",
            ]
        );
    }

    #[test]
    fn takeovers_have_one_row_per_kind() {
        let text = render_sample(|record, out| takeovers(record, out));
        assert_eq!(text, "asker,helper,cause,way,count\n\"a, b\",c,line,pstn,1\n");
    }

    #[test]
    fn messages_have_a_row_each() {
        let message = "image data".to_owned();
        let (from, to, letter, way) = ("pc52", "a, b", 'a', "lan");
        let message = MessageRow { at_s: 1.5, job: None, from, to, letter, message, way };
        let text = render_sample(|_, out| messages(&[message], out));
        assert_eq!(
            text,
            "at_s,job,from,to,letter,message,way\n1.5,,pc52,\"a, b\",a,image data,lan\n"
        );
    }

    #[test]
    fn job_in_flight_has_no_end_time() {
        let mut out = Vec::new();
        let mut jobs = JobWriter::with_causes(&mut out).unwrap();
        let job = JobRow {
            job: 7,
            direction: "incoming",
            client: "pc52",
            server: "server14",
            pages: 3,
            arrived_s: 1.5,
            ended_s: None,
            outcome: "in_flight",
            dials: 2,
        };
        jobs.write_with_causes(&job, &JobCauses::default(), "in").unwrap();
        jobs.finish().unwrap();
        let text = String::from_utf8(out).unwrap();
        assert!(
            text.ends_with("\n7,incoming,pc52,server14,3,1.5,,in_flight,2,0.0,,,,0.0,,in\n"),
            "{text}"
        );
    }
}
