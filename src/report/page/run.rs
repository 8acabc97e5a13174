//! The report of a run: what came of it, how it went, who helped whom, and the jobs that are worth a look.

use std::collections::BTreeMap;
use std::io::Write;

use maud::{Markup, html};

pub(crate) use super::times::ARRIVALS;
use super::{
    day, figure, film, folded, head, origin, page, shown, sign, table, times, what_if_link,
};
use crate::ordering::StableSort as _;
use crate::record::findings::{FaxCounts, PartState, RunFindings};
use crate::record::time_series::{NotableJob, OutagePeriod, RunData, TimeSeries};
use crate::record::timeline::{RunTimeline, SLOW_AFTER_SECS};
use crate::record::verdict::CheckVerdict;
use crate::record::{ExtendedMetrics, OnTimeCounts, Record, Results, ServerRecord, TakeoverCount};
use crate::report::chart::picture::{self, Picture};
use crate::report::figure::{Figure, over_time, topology};
use crate::report::headline::{self, Headline, grouped};
use crate::report::origin::Command;
use crate::report::words;
use crate::units::Span;

/// The file that has the values of figures over time.
pub const OVER_TIME: &str = "over-time.csv";
/// The file that says what was broken when.
pub const OUTAGES: &str = "outages.csv";
/// The file that has the distributions of delivery times.
pub const DISTRIBUTIONS: &str = "delivery-times.csv";
/// The file that has the measures of each server.
const SERVERS: &str = "servers.csv";

/// Servers of which there are panels: the busiest.
const PANELS: usize = 6;

/// What the scenario expects of its run, and whether it is so.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expected {
    /// What.
    pub claim: String,
    /// What was seen.
    pub seen: String,
    /// Whether it is so.
    pub verdict: CheckVerdict,
}

/// The figures of a run.
pub fn figures(run: RunData<'_>) -> Vec<Figure> {
    let RunData { record, course } = run;
    let mut all = vec![Figure {
        name: "network".to_owned(),
        title: "Network utilisation".to_owned(),
        reading: "Bars show the mean utilisation of each server's lines (blue) and disk (grey). The figure beside \
                  each LAN is its utilisation by the fax system.",
        svg: topology::draw(&sentence("Network map", record), record, &course.network),
        values: SERVERS,
    }];
    let times = over_time::Times { from: course.from, until: course.until(), start: record.start };
    let mut add = |name: &str, title: &str, reading, panels: &[over_time::Panel<'_>]| {
        let svg = over_time::draw(&sentence(&format!("{title} over time"), record), times, panels);
        let (name, title) = (name.to_owned(), title.to_owned());
        all.push(Figure { name, title, reading, svg, values: OVER_TIME });
    };
    let stores = busiest(run, |server| {
        sum(&course.servers[server].stored) / record.servers[server].storage.get() as f64
    });
    let stores: Vec<_> = stores.iter().map(|&server| storage_of(run, server)).collect();
    add(
        "storage",
        "Disk usage",
        "Averages over short intervals, all on the same scale. A dashed line marks the disk's capacity if it is in range. Hatching: \
         the server was down or drained, or its disk had failed.",
        &stores,
    );
    add(
        "load",
        "Queues and LANs",
        "Faxes in the system, faxes waiting for a line, and the utilisation of each LAN by the \
         fax system. Hatching: the LAN was down.",
        &load(run, &total_waiting(course)),
    );
    all
}

fn sentence(what: &str, record: &Record) -> String {
    format!("{what}. {}, policy {}.", record.title, words::policy(&record.rules))
}

fn sum(values: &[f64]) -> f64 {
    values.iter().sum()
}

fn highest(values: &[f64]) -> f64 {
    values.iter().copied().fold(0.0, f64::max)
}

/// The servers with the largest measure, as many as there are panels, in the scenario's order.
fn busiest(run: RunData<'_>, measure: impl Fn(usize) -> f64) -> Vec<usize> {
    let mut servers: Vec<_> = (0..run.course.servers.len()).collect();
    servers.stable_sort_by(|&one, &other| {
        measure(other).total_cmp(&measure(one)).then(one.cmp(&other))
    });
    servers.truncate(PANELS);
    servers.sort_unstable();
    servers
}

/// When something of these kinds was broken of a part.
fn broken(course: &TimeSeries, of: &str, kinds: &[&str]) -> Vec<(f64, f64)> {
    let until = course.until();
    let is_one = |outage: &&OutagePeriod| outage.of == of && kinds.contains(&outage.what);
    let outages = course.outages.iter().filter(is_one);
    outages.map(|outage| (outage.from, outage.until.unwrap_or(until))).collect()
}

fn storage_of(run: RunData<'_>, server: usize) -> over_time::Panel<'_> {
    let of = &run.course.servers[server];
    over_time::Panel {
        title: of.name.clone(),
        values: &of.stored,
        most: Some(run.record.servers[server].storage.get() as f64),
        top: top_of_storages(run),
        words: words::octets,
        broken: broken(run.course, &of.name, &["server", "storage", "drain"]),
    }
}

/// What is stored at most anywhere, or the largest storage of which that is a good part.
fn top_of_storages(run: RunData<'_>) -> f64 {
    let highest = run.course.servers.iter().map(|it| highest(&it.stored)).fold(0.0, f64::max);
    let sizes = run.record.servers.iter().map(|server| server.storage.get() as f64);
    sizes.filter(|size| *size < highest * 5.0).fold(highest, f64::max)
}

/// Documents that wait for a line anywhere.
fn total_waiting(course: &TimeSeries) -> Vec<f64> {
    let at = |stretch: usize| course.servers.iter().map(|server| server.waiting[stretch]).sum();
    (0..course.interval_count()).map(at).collect()
}

fn load<'a>(run: RunData<'a>, waiting: &'a [f64]) -> Vec<over_time::Panel<'a>> {
    let count = |title: &str, values: &'a [f64]| over_time::Panel {
        title: title.to_owned(),
        values,
        most: None,
        top: highest(values),
        words: words::mean,
        broken: Vec::new(),
    };
    let mut panels = vec![count("faxes in the system", &run.course.in_system)];
    panels.push(count("faxes waiting for a line", waiting));
    panels.extend(run.course.lans.iter().take(PANELS).map(|lan| over_time::Panel {
        title: format!("{} utilisation", words::abridged(&lan.name, 24)),
        values: &lan.utilisation,
        most: None,
        top: run.course.lans.iter().map(|it| highest(&it.utilisation)).fold(0.0, f64::max),
        words: words::share,
        broken: broken(run.course, &lan.name, &["LAN"]),
    }));
    panels
}

/// The page of a run, with its figures. `files` are the other files beside it.
pub fn html(
    run: RunData<'_>,
    figures: &[Figure],
    expected: &[Expected],
    command: &Command,
    files: &[&str],
) -> String {
    let record = run.record.clone();
    let findings = RunFindings { faxes: FaxCounts::from_record(&record), ..RunFindings::default() };
    let more = ExtendedMetrics { findings, ..ExtendedMetrics::default() };
    let results = Results { record, run: more, servers: Vec::new(), traffic: Vec::new() };
    let report = Report { run, results: &results, day: &RunTimeline::default(), figures, expected };
    report.html(&report.pictures(), command, files)
}

/// All that the page of a run is made of.
#[derive(Clone, Copy)]
pub(crate) struct Report<'a> {
    pub(crate) run: RunData<'a>,
    pub(crate) results: &'a Results,
    pub(crate) day: &'a RunTimeline,
    pub(crate) figures: &'a [Figure],
    pub(crate) expected: &'a [Expected],
}

/// A picture with its heading, and what it shows.
type Shown = (Picture, String, &'static str);

/// How soon faxes arrived: seconds, and the share of all that had arrived by then.
pub(crate) fn arrivals(day: &RunTimeline, out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["direction", "seconds", "share"])?;
    for (took, direction) in day.latencies.iter().zip(["outgoing", "incoming"]) {
        for (seconds, share) in took.cdf() {
            out.write_record([direction, &format!("{seconds:.3}"), &format!("{share:.6}")])?;
        }
    }
    Ok(out.flush()?)
}

impl Report<'_> {
    /// The pictures that the page shows at once, as far as the run has something for them.
    pub(crate) fn pictures(&self) -> Vec<Shown> {
        let Self { run, day, results, .. } = self;
        let outages = results.run.findings.outages.iter();
        let paused = outages.filter(|it| it.downtime.state == PartState::Paused);
        let paused: Vec<_> = paused.map(|it| it.component.owner.as_str()).collect();
        let whole =
            (!day.faxes.is_empty()).then(|| (day::draw(*run, day, &paused), String::new(), ""));
        let spent = times::spent(&results.run.findings, &day.latencies)
            .map(|(picture, heading)| (picture, heading, "Mean time per delivered fax, by cause."));
        let soon = times::soon(&day.latencies).map(|(picture, heading)| {
            (picture, heading, "Percentage of faxes delivered within a given time.")
        });
        whole.into_iter().chain(spent).chain(soon).collect()
    }

    /// The page, with these pictures.
    pub(crate) fn html(&self, pictures: &[Shown], command: &Command, files: &[&str]) -> String {
        let Self { run: RunData { record, course }, results, figures, expected, .. } = *self;
        let title = if record.title.is_empty() { "Simulation run" } else { &record.title };
        let Headline { result, cause } = headline::of(results);
        let causes = headline::causes(results, [SHOWN; 2]);
        let (wide, small): (Vec<_>, Vec<_>) =
            pictures.iter().partition(|(_, heading, _)| heading.is_empty());
        let failed = course.remarkable.iter().any(|job| job.outcome != "delivered");
        let worth_a_look = if failed { "Undelivered and slowest faxes" } else { "Slowest faxes" };
        let body = html! {
            (head(&about(record, files), &result, &cause, &self.key_figures()))
            @for it in expected.iter().filter(|it| it.verdict != CheckVerdict::Passed) {
                p.harm { b { (it.verdict.word()) } " The scenario expects " (it.claim) ". Observed: " (it.seen) "." }
            }
            @for (picture, heading, what) in wide { (shown(picture, heading, what, &picture.legend)) }
            div.grid {
                @for (picture, heading, what) in small { (shown(picture, heading, what, &picture.legend)) }
                (utilisation(record))
            }
            section {
                @if !causes.is_empty() {
                    (folded("Problems and outages", "with their causes", &html! { ul { @for it in &causes { li { (it) } } } }))
                }
                @if !expected.is_empty() {
                    (folded("Expectations", "checked against this run", &verdicts(expected)))
                }
                @if !course.remarkable.is_empty() {
                    (folded(worth_a_look, "with their event logs", &remarkable(&course.remarkable, record.start)))
                }
                @if !record.takeovers.is_empty() {
                    (folded("Takeovers", "by server and reason", &takeovers(&record.takeovers)))
                }
                (folded("Disks, queues and LANs", "over time", &html! {
                    @for it in figures { (figure(it)) }
                    @if course.servers.len() > PANELS {
                        p.pale { "The charts over time show the " (PANELS) " busiest of " (course.servers.len())
                            " servers; the data files cover all of them." }
                    }
                    @if course.more_outages > 0 {
                        p.pale { "Only the first " (course.outages.len()) " outages are shown; "
                            (course.more_outages) " more followed." }
                    }
                }))
                (folded("How to reproduce", "and data files", &origin(command, files, &html! {
                    " Random seed " (record.seed) ", " (record.events) " events, digest "
                    (record.digest.map(|word| format!("{word:016x}")).join(" ")) "."
                })))
            }
        };
        page(title, &body)
    }

    /// What says the most, in four numbers at most.
    fn key_figures(&self) -> Vec<(Markup, String)> {
        let record = self.run.record;
        let soon = record.within.iter().find(|it| it.limit.as_secs_f64() == SLOW_AFTER_SECS);
        let soon = soon.map(|it| {
            [(it.outgoing, "outgoing faxes delivered"), (it.incoming, "incoming faxes received")]
        });
        let soon = soon.into_iter().flatten().filter(|(it, _)| it.offered > 0);
        let mut figures: Vec<_> = soon
            .map(|(OnTimeCounts { offered, delivered }, which)| {
                let share = words::percent(delivered as f64 / offered as f64);
                (html! { (share) }, format!("of {which} within 5 minutes"))
            })
            .collect();
        let taken_over: u64 = record.takeovers.iter().map(|it| it.count).sum();
        if taken_over > 0 {
            let what = if taken_over == 1 { "fax taken over" } else { "faxes taken over" };
            figures.push((html! { (grouped(taken_over)) }, format!("{what} by a peer")));
        }
        let wrong = record.jobs().lost + record.doubled;
        figures.push((
            html! { (grouped(wrong)) " " (sign(wrong == 0)) },
            "lost or duplicated".to_owned(),
        ));
        figures
    }
}

/// What the run is about.
fn about(record: &Record, files: &[&str]) -> Markup {
    let [length, warm_up] = [record.length, record.warm_up].map(Span::as_secs_f64);
    html! {
        b { @if record.title.is_empty() { "Simulation run" } @else { (record.title) } }
        span {
            @match record.start {
                Some(start) => { (words::clock(start, 0.0)) " to " (words::clock(start, length)) }
                None => (words::round_span(length)),
            }
            @if warm_up > 0.0 { ", excluding a warm-up of " (words::round_span(warm_up)) }
        }
        span { "policy " (words::policy(&record.rules)) }
        (film::link(files))
        (what_if_link(files))
    }
}

fn verdicts(expected: &[Expected]) -> Markup {
    let row = |it: &Expected| vec![it.claim.clone(), it.seen.clone(), it.verdict.word().to_owned()];
    table(&["expected", "observed", ""], expected.iter().map(row))
}

/// How much of each server's lines, disk and image processing was in use.
fn utilisation(record: &Record) -> Markup {
    let lines = |it: &ServerRecord| it.lines_all_busy;
    let storage =
        |it: &ServerRecord| it.storage_max.get() as f64 / (it.storage.get() as f64).max(1.0);
    let mut servers: Vec<_> = record.servers.iter().filter(|it| it.lines > 0).collect();
    let all = servers.len();
    if all > LIMITS {
        let used = |it: &ServerRecord| lines(it) + storage(it);
        servers.stable_sort_by(|one, other| used(other).total_cmp(&used(one)));
        servers.truncate(LIMITS - 1);
    }
    let cell = |share: f64, colour: &str| {
        let width = format!("--v:{}", picture::percent(share.min(1.0)));
        html! { td { (words::percent(share)) i.bar.(colour) style=(width) {} } }
    };
    html! {
        figure {
            h2 { "Server utilisation" }
            p { "Percentage of the time, or of the disk's capacity." }
            div.wide { table.full {
                thead { tr { th { } th { "all lines busy" } th { "peak disk use" } th { "rendering" } } }
                tbody { @for server in &servers { tr {
                    th scope="row" { (words::abridged(&server.name, 24)) }
                    (cell(lines(server), "work")) (cell(storage(server), "rest")) (cell(server.imaging_busy, "rest"))
                } } }
            } }
            @if all > servers.len() { p.pale { "and " (all - servers.len()) " less busy servers" } }
            div.get { a href=(SERVERS) { "data" } }
        }
    }
}

/// Servers in the table of limits, at most.
const LIMITS: usize = 6;

/// Rows of a folded list or table, at most.
const SHOWN: usize = 40;

/// Who helped whom: askers below one another, helpers beside one another; then why, and which way.
fn takeovers(kinds: &[TakeoverCount]) -> Markup {
    let mut pairs: BTreeMap<(&str, &str), u64> = BTreeMap::new();
    let mut causes: BTreeMap<(&str, &str), u64> = BTreeMap::new();
    for kind in kinds {
        *pairs.entry((&kind.asker, &kind.helper)).or_default() += kind.count;
        *causes.entry((kind.cause, kind.way)).or_default() += kind.count;
    }
    let mut helpers: Vec<_> = pairs.keys().map(|(_, helper)| *helper).collect();
    helpers.sort_unstable();
    helpers.dedup();
    let mut askers: Vec<_> = pairs.keys().map(|(asker, _)| *asker).collect();
    askers.dedup();
    let most = pairs.values().copied().max().unwrap_or(1) as f64;
    let (shown_askers, shown_helpers) = (askers.len().min(SHOWN), helpers.len().min(PAIRS));
    let shade = |count: u64| format!("--share:{:.0}%", count as f64 / most * 55.0);
    html! {
            p.pale { "Faxes handed over by the server in each row to the server in each column. "
                a href="takeovers.csv" { "data" } }
            div.wide { table {
                thead { tr {
                    th { "from" }
                    @for helper in &helpers[..shown_helpers] { th.n { (helper) } }
                } }
                tbody { @for asker in &askers[..shown_askers] { tr {
                    th { (asker) }
                    @for helper in &helpers[..shown_helpers] {
                        @match pairs.get(&(*asker, *helper)) {
                            Some(count) => td.cell style=(shade(*count)) { (count) },
                            None => td.cell { @if asker == helper { "" } @else { "0" } },
                        }
                    }
                } } }
            } }
            @if askers.len() > shown_askers || helpers.len() > shown_helpers {
                p.pale { "Only the first servers are shown; the data file has all of them." }
            }
            (table(&["reason", "over the LAN", "over the PSTN"], by_cause(&causes)))
    }
}

/// Helpers beside one another, at most.
const PAIRS: usize = 12;

fn by_cause(causes: &BTreeMap<(&str, &str), u64>) -> Vec<Vec<String>> {
    let mut names: Vec<_> = causes.keys().map(|(cause, _)| *cause).collect();
    names.dedup();
    let count = |cause, way| causes.get(&(cause, way)).copied().unwrap_or(0).to_string();
    let reason = |cause| match cause {
        "storage" => "disk space",
        "unit" => "fax modem",
        "imaging" => "rendering",
        other => other,
    };
    names
        .into_iter()
        .map(|it| vec![reason(it).to_owned(), count(it, "lan"), count(it, "pstn")])
        .collect()
}

fn outcome_in_words(outcome: &str) -> &str {
    match outcome {
        "refused" => "rejected",
        "abandoned" => "failed",
        other => other,
    }
}

fn remarkable(jobs: &[NotableJob], start: Option<Span>) -> Markup {
    html! {
        p.pale { "The first faxes with each outcome other than delivery, and the slowest delivered faxes." }
        @for job in jobs {
            details {
                summary {
                    "job " (job.job) ", " b { (outcome_in_words(job.outcome)) } " after " (words::span(job.took))
                    ", offered "
                    @match start {
                        Some(start) => (words::clock(start, job.arrived)),
                        None => { "at " (words::span(job.arrived)) }
                    }
                }
                pre { @for line in &job.story { (line) "\n" } }
            }
        }
    }
}
