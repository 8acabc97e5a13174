//! Tables of one run for a person at a terminal. Every value is taken by its metric's name; a "-"
//! stands where there was nothing to take it from.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Write as _;

use anstyle::Style;

use super::headline;
pub use super::lists::{MUTANTS, metrics, mutants};
pub(crate) use super::plain::plain;
use super::words;
use crate::ordering::{CollectByInsertion as _, StableSort as _};
use crate::record::metrics::MetricValue;
use crate::record::{
    BridgeRecord, LanRecord, Record, Results, ServerRecord, TrafficRecord, TrunkRecord,
};
use crate::units::Span;

/// A run's tables one after the other, with headings in bold (ANSI). They are as wide as their
/// names and numbers, of which none is ever split. Of many servers or LANs those are shown that stand out.
pub fn run(record: &Record) -> String {
    of_run(record, record.values(), false)
}

/// As [`run`], with every server and every LAN, however many there are.
pub fn run_with_all_parts(record: &Record) -> String {
    of_run(record, record.values(), true)
}

/// The tables of a run with all that is measured; of many servers and LANs with every one, or with those that stand out.
pub(crate) fn results(results: &Results, has_all_parts: bool) -> String {
    let tables = of_run(&results.record, results.values(), has_all_parts);
    let (about, tables) = tables.split_once("\n\n").unwrap_or(("", &tables));
    let (bold, findings) = (Style::new().bold(), &results.run.findings);
    let mut causes =
        headline::causes(results, if has_all_parts { [usize::MAX; 2] } else { MAX_CAUSES });
    let more = headline::count_of_causes(findings) - causes.len();
    if more > 0 {
        causes.push(format!(
            "{} (`--all` shows all).",
            headline::counted(
                more as u64,
                "minor cause is not shown",
                "minor causes are not shown"
            )
        ));
    }
    let [causes, times] = [causes, headline::times(findings)]
        .map(|lines| lines.iter().flat_map(|line| [line, "\n"]).collect::<String>());
    format!(
        "{bold}{}{bold:#}\n{causes}\n{about}\n\n{times}\n{tables}",
        headline::result(&findings.faxes)
    )
}

/// How many harms and how many outages are explained.
const MAX_CAUSES: [usize; 2] = [5, 3];

fn of_run(record: &Record, values: Vec<MetricValue>, has_all_parts: bool) -> String {
    let values = values.into_iter().map(|value| (value.name, value.value));
    let sheet = Sheet { values: values.collect_by_insertion(), has_all_parts };
    let sections = [
        headline(record),
        sheet.jobs(),
        sheet.in_time() + &sheet.calls(record),
        sheet.times(),
        sheet.lines(record) + &sheet.trunks(record),
        sheet.storage(record),
        sheet.evenness() + &sheet.stops(record),
        sheet.takeovers(record) + &sheet.hardening(record),
        sheet.lans(record),
        sheet.fingerprint(record),
    ];
    sections.join("\n")
}

/// Kinds of takeovers that are shown, at most.
const MOST_KINDS: usize = 20;

/// Up to so many servers, or LANs, are all shown.
const MOST_PARTS: usize = 10;

/// So many are shown where there are more.
const FIRST_PARTS: usize = 3;

/// How a value is put into words.
type Words = fn(f64) -> String;

/// A run's values by the names of their metrics.
struct Sheet {
    values: BTreeMap<String, Option<f64>>,
    has_all_parts: bool,
}

fn headline(record: &Record) -> String {
    let bold = Style::new().bold();
    let Record { title, rules, seed, length, warm_up, .. } = record;
    let mut text = String::new();
    if !title.is_empty() {
        let _ = writeln!(text, "{bold}{title}{bold:#}");
    }
    let policy = words::policy(rules);
    let _ = write!(text, "policy {policy}, random seed {seed}, duration {length}");
    if *warm_up > Span::ZERO {
        let _ = write!(text, ", including a warm-up of {warm_up}");
    }
    text.push('\n');
    if let Some(start) = record.start {
        let [from, until] = [Span::ZERO, *length].map(|at| words::clock(start, at.as_secs_f64()));
        let _ = writeln!(text, "from {from} to {until}");
    }
    text
}

impl Sheet {
    fn words(&self, name: &str, words: Words) -> String {
        self.values[name].map_or_else(|| "-".to_owned(), words)
    }

    fn row(&self, first: &str, prefix: &str, columns: &[(&str, &str, Words)]) -> Vec<String> {
        let cells = columns.iter().map(|&(_, name, words)| match name {
            "" => String::new(),
            _ => self.words(&format!("{prefix}{name}"), words),
        });
        std::iter::once(first.to_owned()).chain(cells).collect()
    }

    /// A part's value, 0 for none.
    fn value(&self, part: &str, metric: &str) -> f64 {
        self.values[&format!("{part}.{metric}")].unwrap_or_default()
    }

    /// The parts that are shown: all, or of many those with the highest values. What is said of that.
    fn shown<'r, T>(
        &self,
        parts: &'r [T],
        value: impl Fn(&T) -> f64,
        what: &str,
    ) -> (Vec<&'r T>, String) {
        if self.has_all_parts || parts.len() <= MOST_PARTS {
            return (parts.iter().collect(), String::new());
        }
        let mut all: Vec<_> = parts.iter().map(|part| (value(part), part)).collect();
        all.stable_sort_by(|(one, _), (other, _)| other.total_cmp(one));
        let first = all.into_iter().take(FIRST_PARTS).map(|(_, part)| part).collect();
        let all = parts.len();
        (first, format!("showing {FIRST_PARTS} of {all}: {what} (`--all` shows all)\n"))
    }

    /// A table whose columns are (heading, metric, words).
    fn table(
        heading: &str,
        columns: &[(&str, &str, Words)],
        rows: impl IntoIterator<Item = Vec<String>>,
    ) -> String {
        let headings = columns.iter().map(|(heading, ..)| *heading);
        plain(std::iter::once(heading).chain(headings), |column| column > 0, rows, None)
    }

    /// A table of parts with their sizes, and what was measured of each.
    fn parts<'r>(
        &self,
        headings: [&str; 2],
        columns: &[(&str, &str, Words)],
        parts: impl Iterator<Item = (&'r String, String)>,
    ) -> String {
        let rows = parts.map(|(name, size)| {
            let mut row = self.row(name, &format!("{name}."), columns);
            row.insert(1, size);
            row
        });
        let headings = headings.into_iter().chain(columns.iter().map(|(heading, ..)| *heading));
        plain(headings, |column| column > 0, rows, None)
    }

    /// Whether documents went from terminals to terminals; most networks have none.
    fn has_internal(&self) -> bool {
        self.values["internal.offered"].is_some_and(|offered| offered > 0.0)
    }

    fn directions(&self) -> impl Iterator<Item = &'static str> {
        let internal = self.has_internal().then_some("internal");
        ["outgoing", "incoming"].into_iter().chain(internal)
    }

    fn jobs(&self) -> String {
        let by_direction: [(&str, &str, Words); 6] = [
            ("offered", "offered", words::count),
            ("delivered", "delivered", words::count),
            ("refused", "refused", words::count),
            ("abandoned", "abandoned", words::count),
            ("lost", "lost", words::count),
            ("in flight", "in_flight", words::count),
        ];
        let mut all = by_direction.to_vec();
        all.push(("doubled", "doubled", words::count));
        all.push(("late result", "late", words::count));
        let mut rows: Vec<_> = self
            .directions()
            .map(|direction| self.row(direction, &format!("{direction}."), &by_direction))
            .collect();
        rows.push(self.row("all", "", &all));
        Self::table("Faxes", &all, rows)
            + "refused = rejected; abandoned = failed after acceptance; doubled = duplicates;\n\
               late result = no result within `late-after`; incoming faxes are in flight until read\n"
    }

    /// What came in time of all that was offered.
    fn in_time(&self) -> String {
        let columns: [(&str, &str, Words); 4] = [
            ("1 min", "within(1 min)", words::share),
            ("5 min", "within(5 min)", words::share),
            ("15 min", "within(15 min)", words::share),
            ("60 min", "within(1 h)", words::share),
        ];
        let rows = self.directions().map(|it| self.row(it, &format!("{it}."), &columns));
        let rows = rows.chain([self.row("all", "", &columns)]);
        Self::table("Offered faxes\ndelivered within", &columns, rows)
    }

    /// How many calls heard busy, where any came in.
    fn calls(&self, record: &Record) -> String {
        if self.values["calls.incoming.busy"].is_none() {
            return String::new();
        }
        let columns: [(&str, &str, Words); 4] = [
            ("attempts", "calls.made", words::count),
            ("blocking", "calls.busy", words::share),
            ("busy-hour\nblocking", "calls.busy.busiest_hour", words::share),
            ("far-end\nbusy", "calls.engaged", words::share),
        ];
        let busy = |source: &TrafficRecord| self.value(&source.name, "calls.busy");
        let has_calls = |source: &&TrafficRecord| self.value(&source.name, "calls.made") > 0.0;
        let sources: Vec<_> = record.traffic.iter().filter(has_calls).cloned().collect();
        let (sources, note) = self.shown(&sources, busy, "those with the most blocking");
        let rows =
            sources.into_iter().map(|it| self.row(&it.name, &format!("{}.", it.name), &columns));
        let rows = rows.chain([self.row("all", "", &columns)]);
        let [all, busy_hour] = ["calls.incoming.answered", "calls.incoming.answered.busiest_hour"]
            .map(|name| self.words(name, words::share));
        let answered =
            format!("incoming calls answered: {all} overall, {busy_hour} in the busy hour\n");
        format!("\n{}{note}{answered}", Self::table("Calls", &columns, rows))
    }

    fn times(&self) -> String {
        let columns: [(&str, &str, Words); 5] = [
            ("mean", "mean", words::span),
            ("p50", "p50", words::span),
            ("p95", "p95", words::span),
            ("p99", "p99", words::span),
            ("max", "max", words::span),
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
        .filter(|(what, _)| self.has_internal() || !what.starts_with("internal"))
        .map(|(what, prefix)| self.row(what, prefix, &columns));
        Self::table("Times", &columns, rows)
            + "delivery: delivered faxes only; result: until the client is told; reading: image retrieval\n"
    }

    fn lines(&self, record: &Record) -> String {
        let columns: [(&str, &str, Words); 8] = [
            ("busy\nmean", "lines_busy.mean", words::mean),
            ("busy\nmax", "lines_busy.max", words::count),
            ("mean\nutil.", "lines_busy.share", words::share),
            ("sent", "sent", words::count),
            ("received", "received", words::count),
            ("pages", "pages", words::count),
            ("not\nanswered", "not_answered", words::count),
            ("render\nutil.", "imaging_busy", words::share),
        ];
        let busy = |server: &ServerRecord| self.value(&server.name, "lines_busy.share");
        let (servers, note) = self.shown(&record.servers, busy, "the busiest");
        let parts = servers.into_iter().map(|it| (&it.name, it.lines.to_string()));
        self.parts(["Servers", "lines"], &columns, parts) + &note
    }

    /// Trunks that servers share, where there are any.
    fn trunks(&self, record: &Record) -> String {
        if record.trunks.is_empty() {
            return String::new();
        }
        let columns: [(&str, &str, Words); 5] = [
            ("busy\nmean", "channels_busy.mean", words::mean),
            ("busy\nmax", "channels_busy.max", words::count),
            ("mean\nutil.", "channels_busy.share", words::share),
            ("all\nbusy", "channels_busy.all", words::share),
            ("not\ncarried", "not_carried", words::count),
        ];
        let busy = |trunk: &TrunkRecord| self.value(&trunk.name, "channels_busy.share");
        let (trunks, note) = self.shown(&record.trunks, busy, "the busiest");
        let parts = trunks.into_iter().map(|it| (&it.name, it.channels.to_string()));
        format!("\n{}{note}", self.parts(["Trunks", "channels"], &columns, parts))
    }

    fn storage(&self, record: &Record) -> String {
        let columns: [(&str, &str, Words); 7] = [
            ("used\nmean", "storage.mean", words::octets),
            ("used\nmax", "storage.max", words::octets),
            ("mean\nutil.", "storage.share", words::share),
            ("asked\npeers", "asked", words::count),
            ("no peer\nfree", "unhelped", words::count),
            ("handed\nover", "handed_over", words::count),
            ("took\nover", "helped", words::count),
        ];
        let used = |server: &ServerRecord| self.value(&server.name, "storage.share");
        let (servers, note) = self.shown(&record.servers, used, "the fullest");
        let storage = |it: &ServerRecord| words::octets(it.storage.get() as f64);
        let parts = servers.into_iter().map(|it| (&it.name, storage(it)));
        self.parts(["Servers", "disk"], &columns, parts) + &note
    }

    fn evenness(&self) -> String {
        format!(
            "Load balance (Jain's index, 1 is even): carried traffic {}, pages {}, disk {}\n",
            self.words("jain.carried", words::index),
            self.words("jain.pages", words::index),
            self.words("jain.storage", words::index),
        )
    }

    /// The servers that did not always run, where there were any.
    fn stops(&self, record: &Record) -> String {
        let stopped = record.servers.iter().filter(|server| server.running < 1.0);
        let stopped: Vec<_> = stopped.collect();
        if stopped.is_empty() {
            return String::new();
        }
        let columns: [(&str, &str, Words); 1] = [("availability", "running", words::share)];
        let (shown, rest) = self.shown(&stopped, |server| -server.running, "the least available");
        let rows = shown
            .into_iter()
            .map(|server| self.row(&server.name, &format!("{}.", server.name), &columns));
        let table = Self::table("Outages", &columns, rows) + &rest;
        let mut said = Vec::new();
        // A queue may be all that stopped.
        if record.servers_up.all < 1.0 {
            let [all, none] =
                ["servers_up.all", "servers_up.none"].map(|name| self.words(name, words::share));
            said.push(format!("all servers up {all} of the time, all down {none}"));
        }
        if record.down_time.count > 0 {
            let [mean, max] =
                ["down_time.mean", "down_time.max"].map(|name| self.words(name, words::span));
            said.push(format!("mean downtime {mean}, longest {max}"));
        }
        let said = if said.is_empty() { String::new() } else { said.join("; ") + "\n" };
        format!("\n{table}{said}{}", self.stranded(record))
    }

    /// What it cost that clients and callers didn't turn to other servers.
    fn stranded(&self, record: &Record) -> String {
        let faxes = match record.stranded {
            0 => return String::new(),
            1 => "1 fax".to_owned(),
            _ => format!("{} faxes", self.words("stranded", words::count)),
        };
        format!(
            "{faxes} waited or failed at a server that was down while another was up; \
             `failover = true` redirects them\n"
        )
    }

    fn takeovers(&self, record: &Record) -> String {
        let bold = Style::new().bold();
        if record.takeovers.is_empty() {
            return format!("{bold}Takeovers{bold:#}: none\n");
        }
        let count = |name| self.words(name, words::count);
        let mut kinds: Vec<_> = record.takeovers.iter().collect();
        kinds.stable_sort_by_key(|kind| Reverse(kind.count));
        // Where there are many servers, there are many kinds.
        let has_all = self.has_all_parts || record.servers.len() <= MOST_PARTS;
        let most = if has_all { MOST_KINDS } else { FIRST_PARTS };
        let rows = kinds.iter().take(most).map(|kind| {
            let count = kind.count.to_string();
            [&kind.asker, kind.cause, &kind.helper, kind.way, &count].map(str::to_owned).to_vec()
        });
        let headings = ["Takeovers from", "reason", "to", "via", "count"];
        let mut text = plain(headings, |column| column == 4, rows, None);
        if kinds.len() > most {
            let more = (kinds.len() - most) as u64;
            let more = headline::counted(more, "less frequent row", "less frequent rows");
            let _ = writeln!(text, "and {more}");
        }
        let cost = match count("takeovers.cost").as_str() {
            "0" => String::new(),
            cost => format!(", lower cost {cost}"),
        };
        let _ = writeln!(
            text,
            "total {}: storage {}, line {}, unit {}, imaging {}{cost}; via LAN {}, via PSTN {}",
            count("takeovers"),
            count("takeovers.storage"),
            count("takeovers.line"),
            count("takeovers.unit"),
            count("takeovers.imaging"),
            count("takeovers.lan"),
            count("takeovers.pstn"),
        );
        text
    }

    /// What only the rules `hardened` do, where it was done.
    fn hardening(&self, record: &Record) -> String {
        let Record { mirrored, adopted, in_doubt, given_up, .. } = *record;
        if [mirrored, adopted, in_doubt, given_up].iter().all(|&count| count == 0) {
            return String::new();
        }
        let count = |name| self.words(name, words::count);
        format!(
            "second copies {}, taken over permanently {}; in doubt {}, outcome unknown {}\n",
            count("mirrored"),
            count("adopted"),
            count("in_doubt"),
            count("given_up"),
        )
    }

    fn lans(&self, record: &Record) -> String {
        let bold = Style::new().bold();
        if record.lans.is_empty() {
            return format!("{bold}LANs{bold:#}: none\n");
        }
        let mut columns: Vec<(&str, &str, Words)> = vec![
            ("utilisation", "utilisation", words::share),
            ("congested", "congested", words::share),
        ];
        if record.lans.iter().any(|lan| lan.load > lan.utilisation) {
            columns.push(("with other traffic", "load", words::share));
        }
        let used = |lan: &LanRecord| self.value(&lan.name, "load");
        let (shown, note) = self.shown(&record.lans, used, "the busiest");
        let rows =
            shown.into_iter().map(|lan| self.row(&lan.name, &format!("{}.", lan.name), &columns));
        let lans = Self::table("LANs", &columns, rows) + &note;
        if record.bridges.is_empty() {
            return lans;
        }
        let columns = [columns[0]];
        let used = |bridge: &BridgeRecord| self.value(&bridge.name, "utilisation");
        let (shown, note) = self.shown(&record.bridges, used, "the busiest");
        let rows = shown
            .into_iter()
            .map(|bridge| self.row(&bridge.name, &format!("{}.", bridge.name), &columns));
        lans + "\n" + &Self::table("Bridges", &columns, rows) + &note
    }

    fn fingerprint(&self, record: &Record) -> String {
        let count = |name| self.words(name, words::count);
        let [outcome, messages, timing, draws] = record.digest;
        let heartbeats = match record.heartbeats {
            0 => String::new(),
            _ => format!("; heartbeats: {}", count("heartbeats")),
        };
        format!(
            "messages: {} via LAN, {} via PSTN{heartbeats}\n\
             events {}, digest {outcome:016x} {messages:016x} {timing:016x} {draws:016x}\n",
            count("messages.lan"),
            count("messages.pstn"),
            count("events"),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record;
    use crate::record::TimeStats;
    use crate::record::metrics::all;
    use crate::report::sample;

    fn plain_text(record: &Record) -> String {
        anstream::adapter::strip_str(&run(record)).to_string()
    }

    #[test]
    fn what_was_not_observed_is_a_dash_and_what_did_not_happen_is_none() {
        let mut record = sample();
        let text = plain_text(&record);
        assert!(text.contains("\noutgoing result         -       -"), "{text}");
        assert!(text.contains("including a warm-up of 1 min\n"), "{text}");
        assert!(!text.contains("lower cost"), "{text}");
        record.takeovers[0].cause = "lower cost";
        assert!(plain_text(&record).contains(", imaging 0, lower cost 1; "), "{text}");
        record.takeovers.clear();
        record.lans.clear();
        let text = plain_text(&record);
        assert!(text.contains("\nTakeovers: none\n\nLANs: none\n"), "{text}");
    }

    #[test]
    fn servers_that_stopped_are_shown_and_no_others() {
        let mut record = sample();
        assert!(!plain_text(&record).contains("Outages"));
        record.servers.push(record::ServerRecord {
            name: "down".to_owned(),
            running: 0.75,
            ..record.servers[0].clone()
        });
        // No server, but the queue.
        let alone = "\nOutages  availability\ndown           75.0 %\n\nTakeovers";
        assert!(plain_text(&record).contains(alone), "{}", plain_text(&record));
        record.servers_up = record::ServersUp { none: 0.0, one: 0.25, all: 0.75 };
        let text = plain_text(&record);
        let stops = "\nOutages  availability\ndown           75.0 %\n\
                     all servers up 75.0 % of the time, all down 0.0 %\n";
        assert!(text.contains(stops), "{text}");
        record.down_time = TimeStats { count: 2, mean: 60.0, max: 90.0, ..TimeStats::default() };
        let text = plain_text(&record);
        let down = ", all down 0.0 %; mean downtime 1 min 00 s, longest 1 min 30 s\n";
        assert!(text.contains(down), "{text}");
    }

    #[test]
    fn the_last_line_is_the_fingerprint() {
        let text = plain_text(&sample());
        let last = "events 99, digest 0000000000000001 0000000000000002 0000000000000003 \
                    0000000000000abc";
        assert_eq!(text.lines().last(), Some(last));
    }

    #[test]
    fn the_most_frequent_takeovers_come_first_and_the_rarest_are_only_counted() {
        let mut record = sample();
        let kind = record.takeovers[0].clone();
        record.takeovers = (1..=30)
            .map(|count| {
                let asker = format!("server{count}");
                crate::record::TakeoverCount { asker, count, ..kind.clone() }
            })
            .collect();
        let text = plain_text(&record);
        let begin = text.find("\nTakeovers").unwrap();
        let rows: Vec<_> = text[begin + 1..].lines().collect();
        assert!(rows[1].starts_with("server30 ") && rows[1].ends_with(" 30"), "{text}");
        assert!(rows[20].starts_with("server11 "), "{text}");
        assert_eq!(rows[21], "and 10 less frequent rows");
        assert!(rows[22].starts_with("total 465: storage 0, line 465,"), "{text}");
    }

    #[test]
    fn of_very_many_servers_those_are_shown_that_stand_out() {
        let mut record = sample();
        let server = record.servers[0].clone();
        let named = |number: u32| record::ServerRecord {
            name: format!("s{number}"),
            lines: 9,
            lines_busy_mean: f64::from(number % 1_000) / 1_000.0,
            running: 0.5,
            ..server.clone()
        };
        record.servers = (1..=2_000).map(named).collect();
        let text = plain_text(&record);
        let busiest: Vec<_> = text.lines().filter(|line| line.contains("  9  ")).collect();
        assert!(busiest[0].starts_with("s999 ") && busiest[1].starts_with("s1999 "), "{text}");
        assert!(text.contains("\nshowing 3 of 2000: the busiest (`--all` shows all)\n"), "{text}");
        assert!(text.lines().count() <= 60, "it fits a screen: {text}");
        let all = run_with_all_parts(&record);
        assert!((1..=2_000).all(|number| all.contains(&format!("\ns{number} "))));
    }

    #[test]
    fn names_and_numbers_are_never_split_and_definitions_are_wrapped() {
        let mut record = sample();
        record.servers[0].name = "radiology-in-the-new-building-behind-the-old-chapel".to_owned();
        assert!(
            plain_text(&record).contains("\nradiology-in-the-new-building-behind-the-old-chapel  ")
        );
        let narrow = anstream::adapter::strip_str(&metrics(all(), Some(72))).to_string();
        assert!(narrow.lines().all(|line| line.chars().count() <= 72), "{narrow}");
        assert!(all().all(|metric| narrow.contains(metric.name)), "{narrow}");
    }

    #[test]
    fn what_mutants_do_wrong_is_wrapped_and_names_are_not() {
        let fault = "A call that broke counts as one in which every page has been confirmed.";
        let row = ["broken-call-counts", fault, "no job is lost", "4", "16", "18", "0.0 s"];
        let table = mutants([row.map(str::to_owned).to_vec()], Some(80));
        let table = anstream::adapter::strip_str(&table).to_string();
        assert!(table.lines().all(|line| line.chars().count() <= 80), "{table}");
        let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        assert!(words(fault).iter().all(|word| words(&table).contains(word)), "{table}");
        assert!(table.lines().any(|line| line.ends_with("  16    18  0.0 s")), "{table}");
    }

    #[test]
    fn headings_alone_are_bold() {
        let text = metrics(all(), None);
        let lines: Vec<_> = text.lines().collect();
        let bold: Vec<_> = lines.iter().filter(|line| line.contains('\x1b')).collect();
        assert_eq!(bold, [&lines[0]]);
        assert!(lines[0].starts_with("\x1b[1mMetric "), "{}", lines[0]);
    }
}
