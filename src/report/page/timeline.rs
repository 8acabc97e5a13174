//! The timeline chart of a run. It shows the offered faxes at the top, and below them a row for
//! each server and trunk with its line usage, blocked calls and outages.
//!
//! If there are many servers, only those with the most problems get their own row. If a server has
//! many lines, its row shows the number of busy lines instead of individual calls.
//!
//! The CSS classes are defined in `chart/svg.css` and `page.css`:
//!
//! - Shapes: `l` stroked, `f` filled, `n` non-scaling stroke, `g` grid line, `out` hatched, `hit`
//!   tooltip area.
//! - Text: `b` bold, `s` small, `w` shown only in wide charts.
//! - Colours: `work` for a server's own faxes, `help` for a peer's, `other` for voice, `rest` for faxes that are on
//!   time or still in progress, `slow` for slow faxes and peaks, and `bad` for failures.

use std::fmt::Write as _;

use maud::{Html, html};

use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::base::words::{format_thousands, pluralise};
use crate::record::time_series::{OutagePeriod, RunData, TimeSeries};
use crate::record::timeline::{DeliveryClass, LineOccupancy, RunTimeline, ServerTimeline};
use crate::report::chart::svg::{
    self, LegendEntry, SvgChart, cross_at, css_percent, label_row, stretch_to_width,
};
use crate::report::figure::over_time::{TimeAxis, time_ticks};
use crate::report::format::{abbreviate, instant, short_span, time_in_run};
use crate::report::model::{PlottedValue, Unit};

/// The maximum number of rows for servers, and likewise for trunks.
const MAX_ROWS: usize = 8;
/// The maximum number of lines for which a server's calls are drawn individually.
const MAX_INDIVIDUAL_LINES: u32 = 4;
/// If no column of the "Faxes offered" chart has more faxes than this, each fax is drawn as a
/// separate block.
const MAX_BLOCKS: u32 = 45;
/// The maximum height of the columns of faxes, in pixels.
const MAX_COLUMN_HEIGHT: i32 = 110;
/// The height of an area chart of busy lines, in pixels.
const AREA_HEIGHT: i32 = 30;
/// The width of the coordinate system in which calls are drawn, before it is stretched to the
/// chart's width.
const CALL_RESOLUTION: usize = 3_600;

/// Builds the chart row by row, from top to bottom.
struct TimelineBuilder<'a> {
    series: &'a TimeSeries,
    /// The start of the run as an offset from Monday 00:00, if known.
    start: Option<Span>,
    /// The servers whose only outages were pauses, in which a server freezes and later resumes.
    paused_servers: &'a [&'a str],
    /// The vertical position of the next row, in pixels.
    y: i32,
    /// The SVG markup drawn so far.
    body: String,
    /// Whether each optional legend entry is needed, indexed by the `LEGEND_*` constants.
    legend_needed: [bool; 7],
    /// The name of the current row.
    row_name: String,
    values: Vec<PlottedValue>,
}

const LEGEND_UNDELIVERED: usize = 0;
const LEGEND_BLOCKED: usize = 1;
const LEGEND_PEER_CALLS: usize = 2;
const LEGEND_OUTAGE: usize = 3;
const LEGEND_PEAK: usize = 4;
const LEGEND_SLOW: usize = 5;
const LEGEND_VOICE: usize = 6;

/// Draws the timeline. `paused_servers` names the servers whose only outages were pauses, in which
/// a server freezes and later resumes.
pub(in crate::report) fn draw(
    run: RunData<'_>,
    timeline: &RunTimeline,
    paused_servers: &[&str],
) -> SvgChart {
    let RunData { record, course: time_series } = run;
    let mut builder = TimelineBuilder {
        series: time_series,
        start: record.start,
        paused_servers,
        y: 12,
        body: String::new(),
        legend_needed: [false; 7],
        row_name: String::new(),
        values: Vec::new(),
    };
    builder.draw_fax_columns(timeline);
    let servers = select_servers(run, timeline);
    for &server in &servers {
        builder.draw_server(run, timeline, server);
    }
    builder.draw_other_servers(run, &servers);
    for (trunk, voice) in time_series.trunks.iter().zip(&timeline.voice_channels).take(MAX_ROWS) {
        let blocked = trunk.turned_away.iter().sum::<u32>();
        let notes = count_if_nonzero(blocked.into(), "blocked call", "blocked calls");
        let channels_note = pluralise(trunk.channels.into(), "channel", "channels");
        builder
            .draw_title(&trunk.name, &notes.into_iter().chain([channels_note]).collect::<Vec<_>>());
        let top = builder.y;
        builder.draw_busy_area(
            &trunk.channels_busy,
            (voice, LEGEND_VOICE),
            &[],
            trunk.channels.into(),
        );
        builder.draw_outages(&trunk.name, [top, AREA_HEIGHT], None);
        builder.draw_blocked_calls(&trunk.turned_away, blocked);
        let has_outage_label = time_series.outages.iter().any(|outage| outage.of == trunk.name);
        builder.y += if has_outage_label { 38 } else { 22 };
    }
    builder.draw_network_outages(run);
    builder.finish(run)
}

/// Formats `count` with its noun, such as "7 blocked calls". Returns `None` if `count` is zero.
fn count_if_nonzero(count: u64, singular: &str, plural: &str) -> Option<String> {
    (count > 0).then(|| pluralise(count, singular, plural))
}

/// Returns the servers that get their own row, in scenario order. Servers without lines are left
/// out. If there are still too many, picks those with the most problems.
fn select_servers(
    RunData { record, course: time_series }: RunData<'_>,
    timeline: &RunTimeline,
) -> Vec<usize> {
    let mut servers: Vec<_> =
        (0..record.servers.len()).filter(|&it| record.servers[it].lines > 0).collect();
    if servers.len() > MAX_ROWS {
        let sum = |counts: &[u32]| counts.iter().sum::<u32>();
        let severity = |server: usize| {
            let ServerTimeline { gave_up, blocked_calls, .. } = &timeline.servers[server];
            let name = &record.servers[server].name;
            let outages = time_series.outages.iter().filter(|outage| outage.of == *name).count();
            let all_busy_fraction = record.servers[server].lines_all_busy;
            // Servers are compared by these values in order: callers who gave up, outages, blocked
            // calls, and time with all lines busy. The last value breaks ties in favour of earlier
            // servers.
            (
                sum(gave_up),
                outages,
                sum(blocked_calls),
                (all_busy_fraction * 1e6) as u32,
                usize::MAX - server,
            )
        };
        servers.stable_sort_by_key(|&server| std::cmp::Reverse(severity(server)));
        servers.truncate(MAX_ROWS - 1);
        servers.stable_sort();
    }
    servers
}

impl TimelineBuilder<'_> {
    /// Returns the horizontal position of `at` (seconds since the start of the run), from 0 to 1.
    fn position(&self, at: f64) -> f64 {
        let TimeSeries { from, .. } = self.series;
        ((at - from) / (self.series.until() - from).max(f64::MIN_POSITIVE)).clamp(0.0, 1.0)
    }

    /// Formats `at` as a wall-clock time if the start time is known, and as elapsed time otherwise.
    fn format_time(&self, at: f64) -> String {
        match self.start {
            Some(start) => time_in_run(start, at),
            None => instant(Time::from_nanos((at * 1e9) as u64)),
        }
    }

    fn append(&mut self, markup: Html) {
        self.body += &markup.into_string();
    }

    /// Keeps the `counts` of the current row, which has one for each time interval.
    fn record<T: Copy + Into<f64>>(&mut self, series: &str, counts: &[T]) {
        let counts: Vec<f64> = counts.iter().map(|&count| count.into()).collect();
        let period = [self.series.from, self.series.until()];
        self.values.extend(PlottedValue::over_time(
            &self.row_name,
            series,
            &counts,
            Unit::Count,
            period,
        ));
    }

    /// Draws the background of a row.
    fn draw_lane(&mut self, y: i32, height: i32) {
        self.append(html! { rect.lane y=(y) width="100%" height=(height) {} });
    }

    /// Draws a row's `name` followed by its `notes`. Notes that do not fit into a narrow chart are
    /// shown only in wide ones.
    fn draw_title(&mut self, name: &str, notes: &[String]) {
        name.clone_into(&mut self.row_name);
        let name = abbreviate(name, 30);
        let mut used_width = svg::text_width(&name, 13.5);
        let notes = notes.iter().enumerate().map(|(index, note)| {
            used_width += svg::text_width(note, 11.0) + 12.0;
            let class = if used_width > 300.0 { "s w" } else { "s" };
            let separator = if index == 0 { "" } else { "· " };
            html! { tspan.(class) dx="6" { (separator) (note) } }
        });
        self.append(html! { text y=(self.y) { tspan.b { (name) } @for note in notes { (note) } } });
        self.y += 7;
    }

    /// Draws the offered faxes as columns, each covering a few time intervals and stacked by
    /// outcome.
    fn draw_fax_columns(&mut self, timeline: &RunTimeline) {
        // Prefer a column duration that divides an hour or is a whole number of hours. `stretch` is
        // the length of one time interval, in seconds.
        let gives_round_duration = |intervals_per_column: &&usize| {
            let seconds = self.series.stretch * **intervals_per_column as f64;
            let ratios = [3_600.0 / seconds, seconds / 3_600.0];
            ratios.iter().any(|ratio| *ratio >= 0.999 && (ratio - libm::round(*ratio)).abs() < 1e-6)
        };
        // The candidates are in order of preference.
        let intervals_per_column =
            *[6, 5, 4, 9, 3, 10].iter().find(gives_round_duration).unwrap_or(&6);
        // Each column holds its fax counts, indexed by `DeliveryClass`: fast, slow, failed and in
        // flight.
        let columns = timeline.faxes.chunks(intervals_per_column).map(|intervals| {
            intervals.iter().fold([0; 4], |sum: [u32; 4], counts| {
                std::array::from_fn(|it| sum[it] + counts[it])
            })
        });
        let columns: Vec<_> = columns.collect();
        let max_count =
            columns.iter().map(|column| column.iter().sum::<u32>()).max().unwrap_or(0).max(1);
        let column_duration = short_span(self.series.stretch * intervals_per_column as f64);
        let draws_block_per_fax = max_count <= MAX_BLOCKS;
        let block_note = if draws_block_per_fax { "one block per fax, " } else { "" };
        let notes = [
            format!("{block_note}{column_duration} per column"),
            format!("peak {}", format_thousands(max_count.into())),
        ];
        self.draw_title("Faxes offered", &notes);
        let top = self.y + 8;
        let plot_height = (max_count.min(99) as i32 * 12).clamp(24, MAX_COLUMN_HEIGHT);
        let fax_height = f64::from(plot_height) / f64::from(max_count);
        let mut paths = [const { String::new() }; 4];
        let mut crosses = String::new();
        let mut tooltips = String::new();
        let column_width = 1.0 / columns.len() as f64;
        for (index, column) in columns.iter().enumerate() {
            let mut y = f64::from(plot_height);
            for (delivery_class, &count) in
                column.iter().enumerate().filter(|(_, count)| **count > 0)
            {
                let _ = write!(
                    paths[delivery_class],
                    "M{index}.5 {y:.1}v-{:.1}",
                    fax_height * f64::from(count)
                );
                y -= fax_height * f64::from(count);
            }
            let column_left = index as f64 * column_width;
            self.legend_needed[LEGEND_SLOW] |= column[DeliveryClass::Slow as usize] > 0;
            let failed = column[DeliveryClass::Failed as usize];
            if failed > 0 {
                self.legend_needed[LEGEND_UNDELIVERED] = true;
                crosses +=
                    &cross_at(column_left + column_width / 2.0, top + y as i32 - 6).into_string();
            }
            let from =
                self.series.from + self.series.stretch * (index * intervals_per_column) as f64;
            let classes =
                ["delivered within 5 minutes", "delivered later", "undelivered", "in progress"];
            for (class, &count) in classes.into_iter().zip(column) {
                self.values.push(
                    PlottedValue::new(&self.row_name, class, count.into(), Unit::Count).at(from),
                );
            }
            let total_text = pluralise(column.iter().sum::<u32>().into(), "fax", "faxes");
            // One suffix for each delivery class except the first, `Fast`.
            let suffixes = [" took over 5 minutes", " undelivered", " still in progress"];
            let details = column[1..].iter().zip(suffixes).filter(|(count, _)| **count > 0);
            tooltips += &html! {
                rect.hit x=(css_percent(column_left)) y=(top) width=(css_percent(column_width)) height=(plot_height) {
                    title { "from " (self.format_time(from)) ": " (total_text) @for (count, suffix) in details { ", " (count) (suffix) } }
                }
            }.into_string();
        }
        // One colour for each delivery class. Faxes in flight are drawn translucent.
        let colours = ["rest", "slow", "bad", "rest"];
        // A dash pattern creates the gaps between blocks.
        let dashes = draws_block_per_fax
            .then(|| format!("{:.2} {:.2}", fax_height * 0.78, fax_height * 0.22));
        let markup = html! { g stroke-width=".86" stroke-dasharray=[dashes] {
            @for (delivery_class, (path, colour)) in paths.iter().zip(colours).enumerate().filter(|(_, (path, _))| !path.is_empty()) {
                path.l.(colour) d=(path) opacity=[(delivery_class == DeliveryClass::InFlight as usize).then_some(".4")] {}
            }
        } };
        self.append(stretch_to_width(top, plot_height, columns.len(), &markup));
        self.body += &crosses;
        self.body += &tooltips;
        self.y = top + plot_height + 24;
    }

    /// Draws the row of the server with the given `index`.
    fn draw_server(
        &mut self,
        RunData { record, course: time_series }: RunData<'_>,
        timeline: &RunTimeline,
        index: usize,
    ) {
        let server = &record.servers[index];
        let activity = &timeline.servers[index];
        let blocked = activity.blocked_calls.iter().sum::<u32>();
        let peak_busy = activity.peak_busy_lines.iter().max().unwrap_or(&0);
        let shows_calls = timeline.calls.is_some() && server.lines <= MAX_INDIVIDUAL_LINES;
        let notes = [
            count_if_nonzero(blocked.into(), "blocked call", "blocked calls"),
            count_if_nonzero(server.handed_over, "fax handed over", "faxes handed over"),
            count_if_nonzero(server.helped, "taken over", "taken over"),
            (!shows_calls).then(|| {
                format!(
                    "peak {peak_busy} of {} busy",
                    pluralise(server.lines.into(), "line", "lines")
                )
            }),
        ];
        self.draw_title(&server.name, &notes.into_iter().flatten().collect::<Vec<_>>());
        let top = self.y;
        match &timeline.calls {
            Some(calls) if shows_calls => {
                let calls: Vec<_> = calls.iter().filter(|call| call.server == index).collect();
                self.draw_calls(&calls, server.lines as usize);
                self.draw_outages(&server.name, [top, server.lines as i32 * 11 - 2], Some(&calls));
            }
            _ => {
                self.draw_busy_area(
                    &time_series.servers[index].lines_busy,
                    (&activity.lines_for_peers, LEGEND_PEER_CALLS),
                    &activity.peak_busy_lines,
                    server.lines.into(),
                );
                self.draw_outages(&server.name, [top, AREA_HEIGHT], None);
            }
        }
        self.draw_blocked_calls(&activity.blocked_calls, blocked);
        // Draw a cross where callers gave up, unless it would be too close to the previous cross.
        let mut previous_cross = -1.0;
        for (interval, _) in activity.gave_up.iter().enumerate().filter(|(_, count)| **count > 0) {
            let at = (interval as f64 + 0.5) / activity.gave_up.len() as f64;
            if at - previous_cross > 0.008 {
                self.append(cross_at(at, self.y + 13));
                previous_cross = at;
            }
        }
        self.y += 38;
    }

    /// Draws a lane for each of a server's `line_count` lines, with each call as a bar on its lane.
    /// Lanes are 9 pixels high and repeat every 11 pixels.
    fn draw_calls(&mut self, calls: &[&LineOccupancy], line_count: usize) {
        // One path for the server's own calls, and one for calls on behalf of peers.
        let mut paths = [const { String::new() }; 2];
        for call in calls.iter().filter(|call| call.line < line_count) {
            let series = format!(
                "call on line {}{}",
                call.line + 1,
                if call.for_peer { " for a peer" } else { "" }
            );
            let [start, end] = call.times;
            self.values.push(
                PlottedValue::new(&self.row_name, &series, end - start, Unit::Seconds).at(start),
            );
            let [from, until] = call.times.map(|at| self.position(at) * CALL_RESOLUTION as f64);
            let y = call.line as f64 * 11.0 + 4.5;
            let path = &mut paths[usize::from(call.for_peer)];
            let _ = write!(path, "M{from:.0} {y}h{:.1}", (until - from).max(1.5));
        }
        self.legend_needed[LEGEND_PEER_CALLS] |= !paths[1].is_empty();
        (0..line_count as i32).for_each(|line| self.draw_lane(self.y + line * 11, 9));
        let [own_calls, peer_calls] = paths;
        let markup = html! { g stroke-width="9" { path.l.work d=(own_calls) {} path.l.help d=(peer_calls) {} } };
        let height = line_count as i32 * 11 - 2;
        self.append(stretch_to_width(self.y, height, CALL_RESOLUTION, &markup));
        self.y += height;
    }

    /// Draws an area chart of the busy lines, or a trunk's busy channels, out of a total of
    /// `capacity`. For each time interval, `busy` is the mean number in use, `others` is the
    /// part of it that has the given legend entry, and `peaks` is the maximum. The last two may be empty.
    fn draw_busy_area(
        &mut self,
        busy: &[f64],
        (others, legend): (&[f64], usize),
        peaks: &[u32],
        capacity: f64,
    ) {
        self.draw_lane(self.y, AREA_HEIGHT);
        let to_y =
            |value: f64| f64::from(AREA_HEIGHT) * (1.0 - (value / capacity.max(1.0)).min(1.0));
        let step_path = |values: &mut dyn Iterator<Item = f64>| {
            let mut path = String::new();
            let mut previous_y = String::new();
            for (interval, value) in values.enumerate() {
                let y = format!("{:.1}", to_y(value));
                if y != previous_y {
                    let _ = write!(path, "H{interval}V{y}");
                    previous_y = y;
                }
            }
            path
        };
        let closing_path = format!("H{}V{AREA_HEIGHT}z", busy.len());
        let has_others = others.iter().any(|value| *value > 0.0);
        let colour = if legend == LEGEND_VOICE { "other" } else { "help" };
        self.record("mean busy", busy);
        self.record("peak busy", peaks);
        if has_others {
            self.record(
                if legend == LEGEND_VOICE { "busy with voice" } else { "busy for peers" },
                others,
            );
        }
        self.legend_needed[legend] |= has_others;
        self.legend_needed[LEGEND_PEAK] |= !peaks.is_empty();
        let markup = html! {
            @if !peaks.is_empty() {
                path.f.rest d={ "M0 " (AREA_HEIGHT) (step_path(&mut peaks.iter().map(|&count| count.into()))) "H" (peaks.len()) "V" (AREA_HEIGHT) "z" } {}
            }
            path.f.work d={ "M0 " (AREA_HEIGHT) (step_path(&mut busy.iter().copied())) (closing_path) } {}
            @if has_others { path.f.(colour) d={ "M0 " (AREA_HEIGHT) (step_path(&mut others.iter().copied())) (closing_path) } {} }
        };
        self.append(stretch_to_width(self.y, AREA_HEIGHT, busy.len(), &markup));
        self.y += AREA_HEIGHT;
    }

    /// Draws one combined row for the servers that have lines but are not in `shown`.
    fn draw_other_servers(
        &mut self,
        RunData { record, course: time_series }: RunData<'_>,
        shown: &[usize],
    ) {
        let others: Vec<_> = (0..record.servers.len())
            .filter(|it| !shown.contains(it) && record.servers[*it].lines > 0)
            .collect();
        if others.is_empty() {
            return;
        }
        let lines: u32 = others.iter().map(|&it| record.servers[it].lines).sum();
        let notes = [pluralise(lines.into(), "line", "lines")];
        self.draw_title(&pluralise(others.len() as u64, "other server", "other servers"), &notes);
        let total_busy = |interval: usize| {
            others.iter().map(|&it| time_series.servers[it].lines_busy[interval]).sum()
        };
        let busy: Vec<f64> = (0..time_series.interval_count()).map(total_busy).collect();
        self.draw_busy_area(&busy, (&[], LEGEND_PEER_CALLS), &[], lines.into());
        self.y += 26;
    }

    /// Draws a tick for each time interval with blocked calls, longer for more calls.
    fn draw_blocked_calls(&mut self, counts: &[u32], total: u32) {
        if total == 0 {
            return;
        }
        self.legend_needed[LEGEND_BLOCKED] = true;
        self.record("blocked calls", counts);
        let max_count = counts.iter().copied().max().unwrap_or(1).max(4);
        let ticks = counts.iter().enumerate().filter(|(_, count)| **count > 0);
        let path = ticks.fold(String::new(), |mut path, (interval, &count)| {
            let length = 3.0 + 4.0 * f64::from(count) / f64::from(max_count);
            let _ = write!(path, "M{interval} 0v{length:.1}h1V0z");
            path
        });
        let markup = html! { path.f.bad d=(path) {} };
        self.append(stretch_to_width(self.y + 2, 7, counts.len(), &markup));
    }

    /// Hatches and labels the outages of the component `name`, whose row is at `top` with the given
    /// `height`.
    ///
    /// Pass `calls` if the row has a lane for each line. An outage does not record which line
    /// failed, so a line outage is drawn on the first lane that has no call during it, or else on
    /// the top lane.
    fn draw_outages(
        &mut self,
        name: &str,
        [top, height]: [i32; 2],
        calls: Option<&[&LineOccupancy]>,
    ) {
        let outages: Vec<&OutagePeriod> =
            self.series.outages.iter().filter(|outage| outage.of == name).collect();
        let is_paused = self.paused_servers.contains(&name);
        let label = |outage: &OutagePeriod| match outage.what {
            "server" if is_paused => "server paused",
            kind => outage_label(kind),
        };
        for outage in &outages {
            let from = outage.from;
            let until = outage.until.unwrap_or(self.series.until());
            let mut y = top;
            let mut hatch_height = height;
            if let ("line", Some(calls)) = (outage.what, calls) {
                let is_idle = |line: &i32| {
                    let mut on_line = calls.iter().filter(|call| call.line as i32 == *line);
                    !on_line.any(|call| call.times[0] < until && from < call.times[1])
                };
                // As in `draw_calls`, lanes are 9 pixels high and repeat every 11 pixels.
                y += (0..=height / 11).find(is_idle).unwrap_or(0) * 11;
                hatch_height = 9;
            }
            self.draw_hatching([from, until], [y, hatch_height], label(outage));
        }
        let labels = outages.iter().map(|outage| (self.position(outage.from), label(outage)));
        let labels = label_row(top + height + 18, false, labels);
        self.append(labels);
    }

    /// Hatches the period `times`, given as `[start, end]` in seconds, with `label` as its tooltip.
    fn draw_hatching(&mut self, times: [f64; 2], [y, height]: [i32; 2], label: &str) {
        self.legend_needed[LEGEND_OUTAGE] = true;
        let [from, until] = times.map(|at| self.position(at));
        let width = (until - from).max(0.002);
        let [start, end] = times.map(|at| self.format_time(at));
        let x = css_percent(from.min(1.0 - width));
        let width = css_percent(width);
        self.append(html! {
            rect.out x=(x) y=(y) width=(width) height=(height) { title { (label) ", " (start) " to " (end) } }
        });
    }

    /// Draws one row for the outages of all components other than servers and trunks.
    fn draw_network_outages(&mut self, RunData { record, course: time_series }: RunData<'_>) {
        let has_row = |name: &str| {
            record.servers.iter().any(|it| it.name == name)
                || time_series.trunks.iter().any(|it| it.name == name)
        };
        let outages: Vec<_> =
            time_series.outages.iter().filter(|outage| !has_row(&outage.of)).collect();
        if outages.is_empty() {
            return;
        }
        self.draw_title(
            "Network",
            &["outages of LANs, bridges and remote fax machines".to_owned()],
        );
        self.draw_lane(self.y, 9);
        let mut labels = Vec::new();
        for outage in outages {
            let name = abbreviate(&outage.of, 20);
            let times = [outage.from, outage.until.unwrap_or(time_series.until())];
            self.draw_hatching(times, [self.y, 9], &name);
            labels.push((self.position(outage.from), name));
        }
        let labels =
            label_row(self.y + 22, false, labels.iter().map(|(at, name)| (*at, name.as_str())));
        self.append(labels);
        self.y += 42;
    }

    /// Adds the time axis, the grid and the legend, and returns the finished chart.
    fn finish(self, RunData { record, course: time_series }: RunData<'_>) -> SvgChart {
        let time_axis =
            TimeAxis { from: time_series.from, until: time_series.until(), start: record.start };
        let ticks = time_ticks(time_axis, 12.0);
        let bottom = self.y - 12;
        let grid = html! { @for (at, _) in &ticks {
            line.g x1=(css_percent(self.position(*at))) x2=(css_percent(self.position(*at))) y1="22" y2=(bottom) {}
        } };
        let labels: Vec<_> =
            ticks.iter().map(|(at, label)| (self.position(*at), label.as_str())).collect();
        let axis = label_row(bottom + 13, true, labels);
        let entries = [
            (true, LegendEntry::swatch("rest", "delivered within 5 minutes")),
            (self.legend_needed[LEGEND_SLOW], LegendEntry::swatch("slow", "delivered later")),
            (self.legend_needed[LEGEND_UNDELIVERED], LegendEntry::cross("undelivered")),
            (self.legend_needed[LEGEND_BLOCKED], LegendEntry::ticks("blocked calls")),
            (true, LegendEntry::swatch("work", "line busy with the server's own faxes")),
            (
                self.legend_needed[LEGEND_PEER_CALLS],
                LegendEntry::swatch("help", "line busy with a peer's faxes"),
            ),
            (
                self.legend_needed[LEGEND_VOICE],
                LegendEntry::swatch("other", "channel busy with voice calls"),
            ),
            (self.legend_needed[LEGEND_PEAK], LegendEntry::swatch("rest", "peak busy lines")),
            (self.legend_needed[LEGEND_OUTAGE], LegendEntry::hatched("outage")),
        ];
        let legend =
            entries.into_iter().filter(|(is_used, _)| *is_used).map(|(_, entry)| entry).collect();
        SvgChart {
            width: None,
            title: if record.title.is_empty() {
                "Simulation run".to_owned()
            } else {
                record.title.clone()
            },
            alt_text: format!(
                "{}: faxes offered, calls on each server's lines, blocked calls and outages over time.",
                record.title
            ),
            legend,
            height: bottom + 18,
            body: html! { (grid) (Html::from_already_escaped(self.body)) (axis) },
            values: self.values,
        }
    }
}

/// Returns the label for an outage of a server or trunk. `kind` is the part that failed, or `drain`
/// or `slow imaging`.
fn outage_label(kind: &'static str) -> &'static str {
    match kind {
        "server" => "server down",
        "trunk" => "trunk down",
        "modem" => "modem down",
        "imaging" => "rendering down",
        "disk" => "disk failed",
        "line" => "line down",
        "drain" => "drained",
        "slow imaging" => "rendering slow",
        other => other,
    }
}
