//! A run in one picture, with one axis of time: the faxes that came, and below them what each server's lines and each trunk did,
//! who rang in vain, and what was out of order. Of many servers those are shown where most went wrong; of many lines, how
//! many were busy.

use std::fmt::Write as _;

use maud::{Markup, PreEscaped, html};

use crate::ordering::StableSort as _;
use crate::record::time_series::{OutagePeriod, RunData, TimeSeries};
use crate::record::timeline::{DeliveryClass, LineOccupancy, RunTimeline, ServerTimeline};
use crate::report::chart::picture::{self, Picture, Sign, along, cross, percent, stretched};
use crate::report::figure::over_time::{Times, instants};
use crate::report::headline::{counted, grouped};
use crate::report::words::{abridged, clock, instant, round_span};
use crate::units::{Span, Time};

/// Servers, and trunks, that have rows of their own.
const ROWS: usize = 8;
/// Lines of a server that are drawn one by one.
const LINES: u32 = 4;
/// Faxes in a column that are drawn one by one.
const BRICKS: u32 = 45;
/// How high the columns of faxes are.
const COLUMNS: i32 = 110;
/// How high a row is that shows how many lines are busy.
const AREA: i32 = 30;
/// Units from left to right in which calls are drawn.
const FINE: usize = 3_600;

/// The picture while it grows.
struct Drawing<'a> {
    course: &'a TimeSeries,
    start: Option<Span>,
    /// The servers whose only outages were pauses.
    paused: &'a [&'a str],
    y: i32,
    body: String,
    has: [bool; 6],
}

/// The places of signs in the legend.
const GAVE_UP: usize = 0;
const IN_VAIN: usize = 1;
const PEERS: usize = 2;
const BROKEN: usize = 3;
const MOST: usize = 4;
const LATER: usize = 5;

/// The picture.
pub(super) fn draw(run: RunData<'_>, day: &RunTimeline, paused: &[&str]) -> Picture {
    let RunData { record, course } = run;
    let mut it = Drawing {
        course,
        start: record.start,
        paused,
        y: 12,
        body: String::new(),
        has: [false; 6],
    };
    it.faxes(day);
    let servers = shown(run, day);
    for &server in &servers {
        it.server(run, day, server);
    }
    it.other_servers(run, &servers);
    for trunk in course.trunks.iter().take(ROWS) {
        let turned_away = trunk.turned_away.iter().sum::<u32>();
        let notes = noted(turned_away.into(), "blocked call", "blocked calls");
        let channels = counted(trunk.channels.into(), "channel", "channels");
        it.title(&trunk.name, &notes.into_iter().chain([channels]).collect::<Vec<_>>());
        let top = it.y;
        it.area(&trunk.channels_busy, &[], &[], trunk.channels.into());
        it.broken(&trunk.name, [top, AREA], None);
        it.in_vain(&trunk.turned_away, turned_away);
        let has_label = course.outages.iter().any(|outage| outage.of == trunk.name);
        it.y += if has_label { 38 } else { 22 };
    }
    it.others(run);
    it.finish(run)
}

/// "7 blocked calls": only where there are some.
fn noted(count: u64, one: &str, several: &str) -> Option<String> {
    (count > 0).then(|| counted(count, one, several))
}

/// The servers with rows of their own, in the scenario's order: of many, those where most went wrong.
fn shown(RunData { record, course }: RunData<'_>, day: &RunTimeline) -> Vec<usize> {
    let mut servers: Vec<_> =
        (0..record.servers.len()).filter(|&it| record.servers[it].lines > 0).collect();
    if servers.len() > ROWS {
        let sum = |counts: &[u32]| counts.iter().sum::<u32>();
        let trouble = |server: usize| {
            let ServerTimeline { gave_up, blocked_calls: in_vain, .. } = &day.servers[server];
            let name = &record.servers[server].name;
            let outages = course.outages.iter().filter(|outage| outage.of == *name).count();
            let busy = record.servers[server].lines_all_busy;
            (sum(gave_up), outages, sum(in_vain), (busy * 1e6) as u32, usize::MAX - server)
        };
        servers.stable_sort_by_key(|&server| std::cmp::Reverse(trouble(server)));
        servers.truncate(ROWS - 1);
        servers.sort_unstable();
    }
    servers
}

impl Drawing<'_> {
    /// Where an instant is, in seconds since the start.
    fn place(&self, at: f64) -> f64 {
        let TimeSeries { from, .. } = self.course;
        ((at - from) / (self.course.until() - from).max(f64::MIN_POSITIVE)).clamp(0.0, 1.0)
    }

    /// An instant by the clock, if that is known.
    fn clock(&self, at: f64) -> String {
        match self.start {
            Some(start) => clock(start, at),
            None => instant(Time::from_nanos((at * 1e9) as u64)),
        }
    }

    fn add(&mut self, drawn: Markup) {
        self.body += &drawn.into_string();
    }

    /// The ground of a row.
    fn lane(&mut self, y: i32, height: i32) {
        self.add(html! { rect.lane y=(y) width="100%" height=(height) {} });
    }

    /// A row's name, and what is said of it: the first of that as far as there is room, the rest where the picture is wide.
    fn title(&mut self, name: &str, notes: &[String]) {
        let name = abridged(name, 30);
        let mut taken = picture::width(&name, 13.5);
        let notes = notes.iter().enumerate().map(|(number, note)| {
            taken += picture::width(note, 11.0) + 12.0;
            let class = if taken > 300.0 { "s w" } else { "s" };
            let dot = if number == 0 { "" } else { "· " };
            html! { tspan.(class) dx="6" { (dot) (note) } }
        });
        self.add(html! { text y=(self.y) { tspan.b { (name) } @for note in notes { (note) } } });
        self.y += 7;
    }

    /// A column for each few stretches, and in it what became of the faxes that came then.
    fn faxes(&mut self, day: &RunTimeline) {
        // Columns of a round span, if there is one.
        let is_round = |of: &&usize| {
            let seconds = self.course.stretch * **of as f64;
            let parts = [3_600.0 / seconds, seconds / 3_600.0];
            parts.iter().any(|part| *part >= 0.999 && (part - libm::round(*part)).abs() < 1e-6)
        };
        let of = *[6, 5, 4, 9, 3, 10].iter().find(is_round).unwrap_or(&6);
        let columns = day.faxes.chunks(of).map(|stretches| {
            stretches
                .iter()
                .fold([0; 4], |sum: [u32; 4], more| std::array::from_fn(|it| sum[it] + more[it]))
        });
        let columns: Vec<_> = columns.collect();
        let most =
            columns.iter().map(|column| column.iter().sum::<u32>()).max().unwrap_or(0).max(1);
        let lasts = round_span(self.course.stretch * of as f64);
        let are_bricks = most <= BRICKS;
        let what = if are_bricks { "one block per fax, " } else { "" };
        let notes = [format!("{what}{lasts} per column"), format!("peak {}", grouped(most.into()))];
        self.title("Faxes offered", &notes);
        let top = self.y + 8;
        let high = (most.min(99) as i32 * 12).clamp(24, COLUMNS);
        let height = f64::from(high) / f64::from(most);
        let mut paths = [const { String::new() }; 4];
        let mut crosses = String::new();
        let mut hits = String::new();
        let width = 1.0 / columns.len() as f64;
        for (number, column) in columns.iter().enumerate() {
            let mut y = f64::from(high);
            for (fate, &count) in column.iter().enumerate().filter(|(_, count)| **count > 0) {
                let _ = write!(paths[fate], "M{number}.5 {y:.1}v-{:.1}", height * f64::from(count));
                y -= height * f64::from(count);
            }
            let at = number as f64 * width;
            self.has[LATER] |= column[DeliveryClass::Slow as usize] > 0;
            let failed = column[DeliveryClass::Failed as usize];
            if failed > 0 {
                self.has[GAVE_UP] = true;
                crosses += &cross(at + width / 2.0, top + y as i32 - 6).0;
            }
            let from = self.course.from + self.course.stretch * (number * of) as f64;
            let all = counted(column.iter().sum::<u32>().into(), "fax", "faxes");
            let words = [" took over 5 minutes", " not delivered", " still in progress"];
            let said = column[1..].iter().zip(words).filter(|(count, _)| **count > 0);
            hits += &html! {
                rect.hit x=(percent(at)) y=(top) width=(percent(width)) height=(high) {
                    title { "from " (self.clock(from)) ": " (all) @for (count, words) in said { ", " (count) (words) } }
                }
            }.0;
        }
        let colours = ["rest", "slow", "bad", "rest"];
        // Between bricks there is a gap.
        let dashes = are_bricks.then(|| format!("{:.2} {:.2}", height * 0.78, height * 0.22));
        let drawn = html! { g stroke-width=".86" stroke-dasharray=[dashes] {
            @for (fate, (path, colour)) in paths.iter().zip(colours).enumerate().filter(|(_, (path, _))| !path.is_empty()) {
                path.l.(colour) d=(path) opacity=[(fate == DeliveryClass::InFlight as usize).then_some(".4")] {}
            }
        } };
        self.add(stretched(top, high, columns.len(), &drawn));
        self.body += &crosses;
        self.body += &hits;
        self.y = top + high + 24;
    }

    fn server(
        &mut self,
        RunData { record, course }: RunData<'_>,
        day: &RunTimeline,
        number: usize,
    ) {
        let (server, of) = (&record.servers[number], &day.servers[number]);
        let in_vain = of.blocked_calls.iter().sum::<u32>();
        let most_busy = of.peak_busy_lines.iter().max().unwrap_or(&0);
        let are_lines = day.calls.is_some() && server.lines <= LINES;
        let notes = [
            noted(in_vain.into(), "blocked call", "blocked calls"),
            noted(server.handed_over, "fax handed over", "faxes handed over"),
            noted(server.helped, "taken over", "taken over"),
            (!are_lines).then(|| {
                format!(
                    "peak {most_busy} of {} busy",
                    counted(server.lines.into(), "line", "lines")
                )
            }),
        ];
        self.title(&server.name, &notes.into_iter().flatten().collect::<Vec<_>>());
        let top = self.y;
        match &day.calls {
            Some(calls) if are_lines => {
                let calls: Vec<_> = calls.iter().filter(|call| call.server == number).collect();
                self.lines(&calls, server.lines as usize);
                self.broken(&server.name, [top, server.lines as i32 * 11 - 2], Some(&calls));
            }
            _ => {
                self.area(
                    &course.servers[number].lines_busy,
                    &of.lines_for_peers,
                    &of.peak_busy_lines,
                    server.lines.into(),
                );
                self.broken(&server.name, [top, AREA], None);
            }
        }
        self.in_vain(&of.blocked_calls, in_vain);
        let mut last = -1.0;
        for (stretch, _) in of.gave_up.iter().enumerate().filter(|(_, count)| **count > 0) {
            let at = (stretch as f64 + 0.5) / of.gave_up.len() as f64;
            if at - last > 0.008 {
                self.add(cross(at, self.y + 13));
                last = at;
            }
        }
        self.y += 38;
    }

    /// Each call on its line.
    fn lines(&mut self, calls: &[&LineOccupancy], lines: usize) {
        let mut paths = [const { String::new() }; 2];
        for call in calls.iter().filter(|call| call.line < lines) {
            let [from, until] = call.times.map(|at| self.place(at) * FINE as f64);
            let y = call.line as f64 * 11.0 + 4.5;
            let path = &mut paths[usize::from(call.for_peer)];
            let _ = write!(path, "M{from:.0} {y}h{:.1}", (until - from).max(1.5));
        }
        self.has[PEERS] |= !paths[1].is_empty();
        (0..lines as i32).for_each(|line| self.lane(self.y + line * 11, 9));
        let [own, others] = paths;
        let drawn =
            html! { g stroke-width="9" { path.l.work d=(own) {} path.l.help d=(others) {} } };
        let height = lines as i32 * 11 - 2;
        self.add(stretched(self.y, height, FINE, &drawn));
        self.y += height;
    }

    /// How many of so many lines were busy: for the server's own faxes, for its peers, and at most.
    fn area(&mut self, busy: &[f64], for_peers: &[f64], most: &[u32], lines: f64) {
        self.lane(self.y, AREA);
        let level = |value: f64| f64::from(AREA) * (1.0 - (value / lines.max(1.0)).min(1.0));
        let steps = |values: &mut dyn Iterator<Item = f64>| {
            let mut path = String::new();
            let mut last = String::new();
            for (stretch, value) in values.enumerate() {
                let y = format!("{:.1}", level(value));
                if y != last {
                    let _ = write!(path, "H{stretch}V{y}");
                    last = y;
                }
            }
            path
        };
        let end = format!("H{}V{AREA}z", busy.len());
        let helps = for_peers.iter().any(|value| *value > 0.0);
        self.has[PEERS] |= helps;
        self.has[MOST] |= !most.is_empty();
        let drawn = html! {
            path.f.work d={ "M0 " (AREA) (steps(&mut busy.iter().copied())) (end) } {}
            @if helps { path.f.help d={ "M0 " (AREA) (steps(&mut for_peers.iter().copied())) (end) } {} }
            @if !most.is_empty() {
                path.l.slow.n d={ "M0 " (AREA) (steps(&mut most.iter().map(|&count| count.into()))) "H" (most.len()) } {}
            }
        };
        self.add(stretched(self.y, AREA, busy.len(), &drawn));
        self.y += AREA;
    }

    /// Servers without rows of their own.
    fn other_servers(&mut self, RunData { record, course }: RunData<'_>, shown: &[usize]) {
        let others: Vec<_> = (0..record.servers.len())
            .filter(|it| !shown.contains(it) && record.servers[*it].lines > 0)
            .collect();
        if others.is_empty() {
            return;
        }
        let lines: u32 = others.iter().map(|&it| record.servers[it].lines).sum();
        let notes = [counted(lines.into(), "line", "lines")];
        self.title(&counted(others.len() as u64, "other server", "other servers"), &notes);
        let busy =
            |stretch: usize| others.iter().map(|&it| course.servers[it].lines_busy[stretch]).sum();
        let busy: Vec<f64> = (0..course.interval_count()).map(busy).collect();
        self.area(&busy, &[], &[], lines.into());
        self.y += 26;
    }

    /// Calls that found nothing idle: the more, the longer the mark.
    fn in_vain(&mut self, counts: &[u32], all: u32) {
        if all == 0 {
            return;
        }
        self.has[IN_VAIN] = true;
        let most = counts.iter().copied().max().unwrap_or(1).max(4);
        let marks = counts.iter().enumerate().filter(|(_, count)| **count > 0);
        let path = marks.fold(String::new(), |mut path, (at, &count)| {
            let high = 3.0 + 4.0 * f64::from(count) / f64::from(most);
            let _ = write!(path, "M{at}.5 0v{high:.1}");
            path
        });
        let drawn = html! { path.l.bad.n stroke-width="1.3" d=(path) {} };
        self.add(stretched(self.y + 2, 7, counts.len(), &drawn));
    }

    /// What was out of order of a part, over its row of this height; with the calls there, one line only if it was one.
    fn broken(&mut self, name: &str, [top, height]: [i32; 2], calls: Option<&[&LineOccupancy]>) {
        let outages: Vec<&OutagePeriod> =
            self.course.outages.iter().filter(|outage| outage.of == name).collect();
        let is_paused = self.paused.contains(&name);
        let in_words = |outage: &OutagePeriod| match outage.what {
            "server" if is_paused => "server paused",
            what => outage_in_words(what),
        };
        for outage in &outages {
            let [from, until] = [outage.from, outage.until.unwrap_or(self.course.until())];
            let (mut y, mut high) = (top, height);
            if let ("line", Some(calls)) = (outage.what, calls) {
                let is_idle = |line: &i32| {
                    let mut on_it = calls.iter().filter(|call| call.line as i32 == *line);
                    !on_it.any(|call| call.times[0] < until && from < call.times[1])
                };
                y += (0..=height / 11).find(is_idle).unwrap_or(0) * 11;
                high = 9;
            }
            self.hatched([from, until], [y, high], in_words(outage));
        }
        let labels = outages.iter().map(|outage| (self.place(outage.from), in_words(outage)));
        let labels = along(top + height + 18, false, labels);
        self.add(labels);
    }

    fn hatched(&mut self, times: [f64; 2], [y, height]: [i32; 2], what: &str) {
        self.has[BROKEN] = true;
        let [from, until] = times.map(|at| self.place(at));
        let width = (until - from).max(0.002);
        let [begin, end] = times.map(|at| self.clock(at));
        let (x, width) = (percent(from.min(1.0 - width)), percent(width));
        self.add(html! {
            rect.out x=(x) y=(y) width=(width) height=(height) { title { (what) ", " (begin) " to " (end) } }
        });
    }

    /// What was out of order beside servers and trunks.
    fn others(&mut self, RunData { record, course }: RunData<'_>) {
        let has_row = |of: &str| {
            record.servers.iter().any(|it| it.name == of)
                || course.trunks.iter().any(|it| it.name == of)
        };
        let outages: Vec<_> = course.outages.iter().filter(|outage| !has_row(&outage.of)).collect();
        if outages.is_empty() {
            return;
        }
        self.title("Network", &["outages of LANs, bridges and remote fax machines".to_owned()]);
        self.lane(self.y, 9);
        let mut labels = Vec::new();
        for outage in outages {
            let name = abridged(&outage.of, 20);
            let times = [outage.from, outage.until.unwrap_or(course.until())];
            self.hatched(times, [self.y, 9], &name);
            labels.push((self.place(outage.from), name));
        }
        let labels =
            along(self.y + 22, false, labels.iter().map(|(at, name)| (*at, name.as_str())));
        self.add(labels);
        self.y += 42;
    }

    /// The picture with its axis of time behind everything.
    fn finish(self, RunData { record, course }: RunData<'_>) -> Picture {
        let times = Times { from: course.from, until: course.until(), start: record.start };
        let instants = instants(times, 12.0);
        let bottom = self.y - 12;
        let grid = html! { @for (at, _) in &instants {
            line.g x1=(percent(self.place(*at))) x2=(percent(self.place(*at))) y1="22" y2=(bottom) {}
        } };
        let labels: Vec<_> =
            instants.iter().map(|(at, words)| (self.place(*at), words.as_str())).collect();
        let axis = along(bottom + 13, true, labels);
        let line = html! { path.l.slow d="M0 3h5v4h9" {} };
        let signs = [
            (true, Sign::face("rest", "delivered within 5 minutes")),
            (self.has[LATER], Sign::face("slow", "delivered later")),
            (self.has[GAVE_UP], Sign::cross("not delivered")),
            (self.has[IN_VAIN], Sign::ticks("blocked calls")),
            (true, Sign::face("work", "line busy with the server's own faxes")),
            (self.has[PEERS], Sign::face("help", "line busy with a peer's faxes")),
            (self.has[MOST], Sign::new(line, "peak busy lines")),
            (self.has[BROKEN], Sign::broken("outage")),
        ];
        let legend = signs.into_iter().filter(|(has, _)| *has).map(|(_, sign)| sign).collect();
        Picture {
            name: "day".to_owned(),
            title: if record.title.is_empty() {
                "Simulation run".to_owned()
            } else {
                record.title.clone()
            },
            text: format!(
                "{}: faxes offered, calls on each server's lines, blocked calls and outages over time.",
                record.title
            ),
            legend,
            height: bottom + 18,
            body: html! { (grid) (PreEscaped(self.body)) (axis) },
            values: "over-time.csv",
        }
    }
}

/// What is out of order of a server or trunk.
fn outage_in_words(what: &'static str) -> &'static str {
    match what {
        "server" => "server down",
        "trunk" => "trunk down",
        "unit" => "modem down",
        "imaging" => "rendering down",
        "storage" => "disk failed",
        "line" => "line down",
        "drain" => "drained",
        "slow imaging" => "rendering slow",
        other => other,
    }
}
