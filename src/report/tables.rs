//! Renders the results of one run as tables for the terminal. Values are looked up by metric name;
//! a "-" means that there were no samples. Here, an element is a named item of the scenario that
//! gets a row, such as a server, LAN or trunk.

use std::cmp::Reverse;
use std::fmt::Write as _;

use anstyle::Style;

use super::headline::{self, SentenceLimits};
pub(crate) use super::lists::{metrics, mutants};
use super::outage::account::{AccountText, MAX_ACCOUNTS};
pub(crate) use super::text_table::render_table;
use super::{format, takeovers};
use crate::base::ids::Part;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::Span;
use crate::base::words::pluralise;
use crate::record::metrics::MetricValue;
use crate::record::{Record, Results, ServerRecord, TrafficRecord};

/// Renders a scenario's caveats as paragraphs that follow the results of a run.
pub(crate) fn render_caveats(caveats: &[String]) -> String {
    caveats.iter().map(|it| ["\n", &format::warning(it), "\n"].concat()).collect()
}

/// Renders the tables of a run, preceded by its findings: how its faxes fared, what caused its
/// problems, and where the time went.
pub(crate) fn render_results(results: &Results) -> String {
    let mut metrics = MetricTables::new(results.values());
    let mut outages = results.record.findings.outages.iter();
    metrics.has_lan_outage = outages.any(|it| matches!(it.component.part, Part::Lan(_)));
    let tables = render_tables(&results.record, &metrics);
    let (header, tables) = tables
        .split_once(
            "

",
        )
        .unwrap_or(("", &tables));
    let (bold, findings) = (Style::new().bold(), &results.record.findings);
    let limits = SentenceLimits { harms: usize::MAX, reruns: usize::MAX };
    let (mut causes, _) = headline::describe_findings(results, limits);
    causes.extend(takeovers::describe(results, usize::MAX));
    let [causes, time_breakdown] = [causes, headline::describe_time_breakdown(findings)]
        .map(|lines| lines.iter().flat_map(|line| [line, "\n"]).collect::<String>());
    let mut accounts = String::new();
    for account in AccountText::of_worst(&results.record, MAX_ACCOUNTS) {
        accounts += &(account.to_full_table().render(usize::MAX).join("\n") + "\n\n");
    }
    format!(
        "{bold}{}{bold:#}\n{causes}\n{accounts}{header}\n\n{time_breakdown}\n{tables}",
        headline::summarise_faxes(results)
    )
}

fn render_tables(record: &Record, metrics: &MetricTables) -> String {
    let sections = [
        render_header(record),
        metrics.jobs_table(),
        metrics.on_time_table() + &metrics.calls_table(record),
        metrics.times_table(),
        metrics.lines_table(record) + &metrics.trunks_table(record),
        metrics.disk_table(record),
        metrics.load_balance_line() + &metrics.outages_table(record) + &metrics.service_lines(),
        metrics.takeovers_table(record) + &metrics.fault_tolerance_line(record),
        metrics.lans_table(record),
        metrics.render_footer(record),
    ];
    sections.join("\n")
}

/// The maximum number of rows in the table of takeovers. In a takeover, a peer handles a fax for
/// another server.
const MAX_TAKEOVER_ROWS: usize = 20;

/// Formats a metric value for a table cell.
type FormatFn = fn(f64) -> String;

/// Builds tables from the metric values of a run.
struct MetricTables {
    /// The values by metric name. `None` means that there were no samples.
    values: CompactMap<String, Option<f64>>,
    /// Whether a LAN is known to have failed. It then counted as congested.
    has_lan_outage: bool,
}

fn render_header(record: &Record) -> String {
    let bold = Style::new().bold();
    match record.title.as_str() {
        "" => describe_run(record),
        title => format!("{bold}{title}{bold:#}\n{}", describe_run(record)),
    }
}

fn describe_run(record: &Record) -> String {
    let Record { policy, seed, length, warm_up, .. } = record;
    let mut text = format!("policy {policy}, random seed {seed}, duration {length}");
    if *warm_up > Span::ZERO {
        let _ = write!(text, ", including a warm-up of {warm_up}");
    }
    text.push('\n');
    if let Some(start) = record.start {
        let [from, until] =
            [Span::ZERO, *length].map(|at| format::time_in_run(start, at.as_secs_f64()));
        let _ = writeln!(text, "from {from} to {until}");
    }
    text
}

impl MetricTables {
    fn new(values: Vec<MetricValue>) -> Self {
        let values = values.into_iter().map(|value| (value.name, value.value));
        Self { values: values.collect(), has_lan_outage: false }
    }

    fn format_metric(&self, name: &str, formatter: FormatFn) -> String {
        self.values[name].map_or_else(|| "-".to_owned(), formatter)
    }

    /// Returns `label` followed by one cell per column. Each column is
    /// `(heading, metric name, formatter)`, and `prefix` is prepended to the metric name. An empty
    /// metric name gives an empty cell.
    fn row(&self, label: &str, prefix: &str, columns: &[(&str, &str, FormatFn)]) -> Vec<String> {
        let cells = columns.iter().map(|&(_, name, formatter)| match name {
            "" => String::new(),
            _ => self.format_metric(&format!("{prefix}{name}"), formatter),
        });
        std::iter::once(label.to_owned()).chain(cells).collect()
    }

    /// Returns the value of `metric` for the element called `element`, or 0 if there were no
    /// samples.
    fn value(&self, element: &str, metric: &str) -> f64 {
        self.values[&format!("{element}.{metric}")].unwrap_or_default()
    }

    /// Renders a table. `heading` is the heading of the first column, which holds the row labels.
    /// Each further column is `(heading, metric name, formatter)`.
    fn table(
        heading: &str,
        columns: &[(&str, &str, FormatFn)],
        rows: impl IntoIterator<Item = Vec<String>>,
    ) -> String {
        let headings = columns.iter().map(|(heading, ..)| *heading);
        render_table(std::iter::once(heading).chain(headings), |column| column > 0, rows, None)
    }

    /// Renders a table with one row per `(name, capacity)` in `elements`, followed by that
    /// element's metrics. `headings` are the headings of the name and capacity columns.
    fn elements_table<'r>(
        &self,
        headings: [&str; 2],
        columns: &[(&str, &str, FormatFn)],
        elements: impl Iterator<Item = (&'r String, String)>,
    ) -> String {
        let rows = elements.map(|(name, capacity)| {
            let mut row = self.row(name, &format!("{name}."), columns);
            row.insert(1, capacity);
            row
        });
        let headings = headings.into_iter().chain(columns.iter().map(|(heading, ..)| *heading));
        render_table(headings, |column| column > 0, rows, None)
    }

    /// Returns whether any faxes were sent from one client PC to another. Most scenarios have none.
    fn has_internal(&self) -> bool {
        self.values["internal.offered"].is_some_and(|offered| offered > 0.0)
    }

    /// Returns the directions that get a row, as prefixes of metric names.
    fn directions(&self) -> impl Iterator<Item = &'static str> {
        let internal = self.has_internal().then_some("internal");
        ["outgoing", "incoming"].into_iter().chain(internal)
    }

    /// Renders the number of faxes by direction and outcome.
    fn jobs_table(&self) -> String {
        let direction_columns: [(&str, &str, FormatFn); 6] = [
            ("offered", "offered", format::count),
            ("delivered", "delivered", format::count),
            ("rejected", "rejected", format::count),
            ("failed", "failed", format::count),
            ("lost", "lost", format::count),
            ("in flight", "in_flight", format::count),
        ];
        let mut total_columns = direction_columns.to_vec();
        total_columns.push(("duplicates", "duplicates", format::count));
        total_columns.push(("late", "late", format::count));
        let mut rows: Vec<_> = self
            .directions()
            .map(|direction| self.row(direction, &format!("{direction}."), &direction_columns))
            .collect();
        rows.push(self.row("all", "", &total_columns));
        Self::table("Faxes", &total_columns, rows)
            + "rejected = never accepted; failed = given up after acceptance;\n\
               in flight = unfinished at the end, and followed further; late = beyond `late-after` or `deadline`\n"
    }

    /// Renders the fractions of offered faxes that were delivered within each time limit.
    fn on_time_table(&self) -> String {
        let columns: [(&str, &str, FormatFn); 4] = [
            ("1 min", "within(1 min)", format::percentage),
            ("5 min", "within(5 min)", format::percentage),
            ("15 min", "within(15 min)", format::percentage),
            ("60 min", "within(1 h)", format::percentage),
        ];
        let rows = self.directions().map(|it| self.row(it, &format!("{it}."), &columns));
        let rows = rows.chain([self.row("all", "", &columns)]);
        Self::table("Offered faxes\ndelivered within", &columns, rows)
    }

    /// Renders the call attempts and blocking probabilities of each traffic source, if there were
    /// incoming calls.
    fn calls_table(&self, record: &Record) -> String {
        if self.values["calls.incoming.busy"].is_none() {
            return String::new();
        }
        let columns: [(&str, &str, FormatFn); 4] = [
            ("attempts", "calls.made", format::count),
            ("blocking", "calls.busy", format::percentage),
            ("busy-hour\nblocking", "calls.busy.busiest_hour", format::percentage),
            ("far-end\nbusy", "calls.engaged", format::percentage),
        ];
        let has_calls = |source: &&TrafficRecord| self.value(&source.name, "calls.made") > 0.0;
        let sources = record.traffic.iter().filter(has_calls);
        let rows = sources.map(|it| self.row(&it.name, &format!("{}.", it.name), &columns));
        let rows = rows.chain([self.row("all", "", &columns)]);
        let [overall, busy_hour] =
            ["calls.incoming.answered", "calls.incoming.answered.busiest_hour"]
                .map(|name| self.format_metric(name, format::percentage));
        let answered =
            format!("incoming calls answered: {overall} overall, {busy_hour} in the busy hour\n");
        let hours =
            if record.traffic.len() > 1 { "each row has a busy hour of its own\n" } else { "" };
        format!("\n{}{hours}{answered}", Self::table("Calls", &columns, rows))
    }

    fn times_table(&self) -> String {
        let columns: [(&str, &str, FormatFn); 5] = [
            ("mean", "mean", format::span),
            ("p50", "p50", format::span),
            ("p95", "p95", format::span),
            ("p99", "p99", format::span),
            ("max", "max", format::span),
        ];
        let rows = [
            ("outgoing delivery", "outgoing.delivery_time."),
            ("outgoing result", "outgoing.result_time."),
            ("incoming, stored", "incoming.stored_time."),
            ("incoming result", "incoming.result_time."),
            ("internal result", "internal.result_time."),
            ("internal delivery", "internal.delivery_time."),
            ("takeover", "takeover_time."),
            ("image retrieval", "reading_time."),
            ("incoming, read", "incoming.delivery_time."),
        ]
        .into_iter()
        .filter(|(label, _)| self.has_internal() || !label.starts_with("internal"))
        .map(|(label, prefix)| self.row(label, prefix, &columns));
        Self::table("Times", &columns, rows)
            + "delivery: not of faxes that fail within the run; result: until the client is told; reading: image retrieval\n"
    }

    /// Renders the line utilisation, fax counts and rendering utilisation of each server.
    fn lines_table(&self, record: &Record) -> String {
        let columns: [(&str, &str, FormatFn); 8] = [
            ("busy\nmean", "lines_busy.mean", format::mean),
            ("busy\nmax", "lines_busy.max", format::count),
            ("mean\nutil.", "lines_busy.share", format::percentage),
            ("sent", "sent", format::count),
            ("received", "received", format::count),
            ("pages", "pages", format::count),
            ("not\nanswered", "not_answered", format::count),
            ("render\nutil.", "imaging_busy", format::percentage),
        ];
        let servers = record.servers.iter();
        let elements = servers.map(|it| (&it.name, it.lines.to_string()));
        self.elements_table(["Servers", "lines"], &columns, elements)
    }

    /// Renders the utilisation of the shared trunks, if there are any.
    fn trunks_table(&self, record: &Record) -> String {
        if record.trunks.is_empty() {
            return String::new();
        }
        let columns: [(&str, &str, FormatFn); 5] = [
            ("busy\nmean", "channels_busy.mean", format::mean),
            ("busy\nmax", "channels_busy.max", format::count),
            ("mean\nutil.", "channels_busy.share", format::percentage),
            ("all\nbusy", "channels_busy.all", format::percentage),
            ("not\ncarried", "not_carried", format::count),
        ];
        let trunks = record.trunks.iter();
        let elements = trunks.map(|it| (&it.name, it.channels.to_string()));
        format!("\n{}", self.elements_table(["Trunks", "channels"], &columns, elements))
    }

    /// Renders the disk usage of each server, and how often it asked for help or helped a peer.
    fn disk_table(&self, record: &Record) -> String {
        let columns: [(&str, &str, FormatFn); 7] = [
            ("used\nmean", "disk.mean", format::bytes),
            ("used\nmax", "disk.max", format::bytes),
            ("mean\nutil.", "disk.share", format::percentage),
            ("asked\npeers", "asked", format::count),
            ("no peer\nfree", "unhelped", format::count),
            ("handed\nover", "handed_over", format::count),
            ("took\nover", "helped", format::count),
        ];
        let servers = record.servers.iter();
        let disk_size = |it: &ServerRecord| format::bytes(it.disk.get() as f64);
        let elements = servers.map(|it| (&it.name, disk_size(it)));
        self.elements_table(["Servers", "disk"], &columns, elements)
    }

    fn load_balance_line(&self) -> String {
        format!(
            "Load balance (Jain's index, 1 is even): line utilisation {}, pages {}, disk {}\n",
            self.format_metric("load_balance", format::index),
            self.format_metric("jain.pages", format::index),
            self.format_metric("jain.disk", format::index),
        )
    }

    /// Renders the availability of the servers that had downtime, if any did.
    fn outages_table(&self, record: &Record) -> String {
        let with_downtime = record.servers.iter().filter(|server| server.running < 1.0);
        let with_downtime: Vec<_> = with_downtime.collect();
        if with_downtime.is_empty() {
            return String::new();
        }
        let columns: [(&str, &str, FormatFn); 1] =
            [("availability", "running", format::percentage)];
        let shown = with_downtime.iter();
        let rows =
            shown.map(|server| self.row(&server.name, &format!("{}.", server.name), &columns));
        let table = Self::table("Outages", &columns, rows);
        let mut summary = Vec::new();
        // `record.servers` also lists the shared queue, if the policy has one. If only that queue
        // was down, all fax servers were up throughout, so this part of the summary is omitted.
        if record.servers_up.all < 1.0 {
            let [all_up, all_down] = ["servers_up.all", "servers_up.none"]
                .map(|name| self.format_metric(name, format::percentage));
            summary.push(format!("all servers up {all_up} of the time, all down {all_down}"));
        }
        if record.down_time.count > 0 {
            let [mean, max] = ["down_time.mean", "down_time.max"]
                .map(|name| self.format_metric(name, format::span));
            summary.push(format!("mean downtime {mean}, longest {max}"));
        }
        let summary = if summary.is_empty() { String::new() } else { summary.join("; ") + "\n" };
        let stranded = headline::describe_stranded(record).map_or_default(|text| text + "\n");
        format!("\n{table}{summary}{stranded}")
    }

    /// Summarises the availability of the service and its backlog, if there was an outage.
    fn service_lines(&self) -> String {
        let is_positive = |name: &str| self.values[name].is_some_and(|value| value > 0.0);
        let percentage = |name: &str| self.format_metric(name, format::availability);
        let span = |name: &str| self.format_metric(name, format::span);
        let mut lines = Vec::new();
        if self.values["availability.weighted"].is_some_and(|fraction| fraction < 1.0) {
            let mut line = format!("service availability {}", percentage("availability"));
            if is_positive("downtime") {
                let _ = write!(line, ", downtime {}", span("downtime"));
            }
            if percentage("availability.weighted") != percentage("availability") {
                let _ =
                    write!(line, "; weighted by traffic {}", percentage("availability.weighted"));
            }
            lines.push(line);
        }
        if self.values["outage.held"].is_some() && is_positive("backlog.max") {
            lines
                .push(format!("peak backlog {}", self.format_metric("backlog.max", format::count)));
        }
        if lines.is_empty() { String::new() } else { format!("\n{}\n", lines.join("\n")) }
    }

    fn takeovers_table(&self, record: &Record) -> String {
        let bold = Style::new().bold();
        if record.takeovers.is_empty() {
            let count = if record.adopted > 0 { "only permanent ones" } else { "none" };
            return format!("{bold}Takeovers{bold:#}: {count}\n");
        }
        let format_count = |name| self.format_metric(name, format::count);
        let mut combinations: Vec<_> = record.takeovers.iter().collect();
        combinations.stable_sort_by_key(|combination| Reverse(combination.count));
        // There is a row for each combination of requester, reason, helping peer and medium. Many
        // servers produce many combinations, so show only the most frequent.
        let rows = combinations.iter().take(MAX_TAKEOVER_ROWS).map(|combination| {
            let count = combination.count.to_string();
            [&combination.asker, combination.cause, &combination.helper, combination.way, &count]
                .map(str::to_owned)
                .to_vec()
        });
        let headings = ["Takeovers from", "reason", "to", "via", "count"];
        let mut text = render_table(headings, |column| column == 4, rows, None);
        if combinations.len() > MAX_TAKEOVER_ROWS {
            let omitted = (combinations.len() - MAX_TAKEOVER_ROWS) as u64;
            let omitted = pluralise(omitted, "less frequent row", "less frequent rows");
            let _ = writeln!(text, "and {omitted}");
        }
        let cost_note = match format_count("takeovers.cost").as_str() {
            "0" => String::new(),
            cost_count => format!(", lower cost {cost_count}"),
        };
        let _ = writeln!(
            text,
            "total {}: disk {}, line {}, modem {}, imaging {}{cost_note}; via LAN {}, via PSTN {}",
            format_count("takeovers"),
            format_count("takeovers.disk"),
            format_count("takeovers.line"),
            format_count("takeovers.modem"),
            format_count("takeovers.imaging"),
            format_count("takeovers.lan"),
            format_count("takeovers.pstn"),
        );
        text
    }

    /// Reports the counters specific to the `hardened` policy, unless all are zero: replicated
    /// faxes, faxes taken over from dead servers, and faxes whose delivery was uncertain.
    fn fault_tolerance_line(&self, record: &Record) -> String {
        let Record { mirrored, adopted, in_doubt, given_up, .. } = *record;
        if [mirrored, adopted, in_doubt, given_up].iter().all(|&count| count == 0) {
            return String::new();
        }
        let format_count = |name| self.format_metric(name, format::count);
        format!(
            "second copies {}, taken over permanently {}; in doubt {}, outcome unknown {}\n",
            format_count("mirrored"),
            format_count("adopted"),
            format_count("in_doubt"),
            format_count("given_up"),
        )
    }

    /// Renders the table of LANs, followed by that of bridges if there are any.
    fn lans_table(&self, record: &Record) -> String {
        let bold = Style::new().bold();
        if record.lans.is_empty() {
            return format!("{bold}LANs{bold:#}: none\n");
        }
        let congested = if self.has_lan_outage { "congested or down" } else { "congested" };
        let mut columns: Vec<(&str, &str, FormatFn)> = vec![
            ("utilisation", "utilisation", format::percentage),
            (congested, "congested", format::percentage),
        ];
        if record.lans.iter().any(|lan| lan.load > lan.utilisation) {
            columns.push(("with other traffic", "load", format::percentage));
        }
        let shown = record.lans.iter();
        let rows = shown.map(|lan| self.row(&lan.name, &format!("{}.", lan.name), &columns));
        let lan_table = Self::table("LANs", &columns, rows);
        if record.bridges.is_empty() {
            return lan_table;
        }
        // Bridges get only the utilisation column.
        let columns = [columns[0]];
        let shown = record.bridges.iter();
        let rows =
            shown.map(|bridge| self.row(&bridge.name, &format!("{}.", bridge.name), &columns));
        lan_table + "\n" + &Self::table("Bridges", &columns, rows)
    }

    fn render_footer(&self, record: &Record) -> String {
        let format_count = |name| self.format_metric(name, format::count);
        let [outcome, messages, timing, draws] = record.digest;
        let heartbeats = match record.heartbeats {
            0 => String::new(),
            _ => format!("; heartbeats: {}", format_count("heartbeats")),
        };
        format!(
            "messages: {} via LAN, {} via PSTN{heartbeats}\n\
             events {}, digest {outcome:016x} {messages:016x} {timing:016x} {draws:016x}\n",
            format_count("messages.lan"),
            format_count("messages.pstn"),
            format_count("events"),
        )
    }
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
