//! The report of a single run: its results, charts over time, takeovers (faxes that a server
//! handled for a peer), and notable jobs (faxes that were slow or not delivered).

use maud::{Html, html};

use super::{
    animation, captioned_chart, causes, collapsible, delivery_times, load_balance, numeric_table,
    page_header, prose, provenance, render_page, render_warning, status_icon, timeline,
    what_if_link,
};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::Span;
use crate::base::words::{by_count, format_thousands};
use crate::record::findings::PartState;
use crate::record::load_balance::ServerLoad;
use crate::record::time_series::{NotableJob, OutagePeriod, RunData, TimeSeries};
use crate::record::timeline::{RunTimeline, SLOW_AFTER_SECS};
use crate::record::verdict::CheckVerdict;
use crate::record::{OnTimeCounts, Record, Results, ServerRecord, TakeoverCount};
use crate::report::chart::svg::{self, SvgChart};
use crate::report::diagram::{Diagram, Wiring, utilisation};
use crate::report::figure::{Figure, over_time};
use crate::report::file_names::{SERVERS_FILE, SITE_CHART, TAKEOVERS_FILE, TIMELINE_FILE};
use crate::report::format;
use crate::report::headline::{self, Headline, SentenceLimits};
use crate::report::origin::Command;
use crate::report::outage::account::{AccountText, MAX_ACCOUNTS};
use crate::report::outage::picture::OutagePicture;
use crate::scenario::Scenario;
use crate::scenario::calendar::WEEK;

const DIAGRAM_TITLE: &str = "Mean utilisation";
const DIAGRAM_CAPTION: &str =
    "Figures are the mean utilisation by faxes. A group shows its busiest member.";

/// The maximum number of servers or LANs that get a panel in a figure.
const MAX_PANELS: usize = 6;

/// One of the scenario's expectations (assertions about the results), checked against the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ExpectationResult {
    /// The text of the expectation.
    pub claim: String,
    /// The observed value.
    pub seen: String,
    /// Whether the run meets the expectation.
    pub verdict: CheckVerdict,
}

/// Returns the figures of the disk usage, and of the queues and LANs, over time.
pub(crate) fn figures(run: RunData<'_>) -> Vec<Figure> {
    let RunData { record, course: series } = run;
    let mut figures = Vec::new();
    let time_axis =
        over_time::TimeAxis { from: series.from, until: series.until(), start: record.start };
    let mut add_figure = |name: &str, title: &str, caption, panels: &[over_time::Panel<'_>]| {
        let svg =
            over_time::draw(&alt_text(&format!("{title} over time"), record), time_axis, panels);
        let (name, title) = (name.to_owned(), title.to_owned());
        figures.push(Figure { name, title, reading: caption, svg, values: TIMELINE_FILE });
    };
    let fullest_servers = top_servers_by(run, |server| {
        sum(&series.servers[server].stored) / record.servers[server].disk.get() as f64
    });
    let disk_panels: Vec<_> =
        fullest_servers.iter().map(|&server| disk_panel(run, server)).collect();
    add_figure(
        "disk",
        "Disk usage",
        "Averages over short intervals, all on the same scale. A dashed line marks the disk's capacity if it is in range. Hatching: \
         the server was down or drained, or its disk had failed.",
        &disk_panels,
    );
    add_figure(
        "load",
        "Queues and LANs",
        "Faxes in the system, faxes waiting for a line, and the utilisation of each LAN by the \
         fax system. Hatching: the LAN was down.",
        &load_panels(run, &total_waiting(series)),
    );
    figures
}

/// Draws the whole site of `scenario`.
pub(crate) fn diagram(scenario: &Scenario, record: &Record, timeline: &RunTimeline) -> Diagram {
    let mut faxes = record.clone();
    for (trunk, voice) in faxes.trunks.iter_mut().zip(&timeline.voice_channels) {
        trunk.busy_mean = (trunk.busy_mean - sum(voice) / voice.len() as f64).max(0.0);
    }
    utilisation::draw(&Wiring::of_scenario(scenario), DIAGRAM_TITLE, &faxes)
}

fn alt_text(subject: &str, record: &Record) -> String {
    format!("{subject}. {}, policy {}.", record.title, record.policy)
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
        words: format::bytes,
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
        words: format::mean,
        broken: Vec::new(),
    };
    let mut panels = vec![count_panel("faxes in the system", &run.course.in_system)];
    panels.push(count_panel("faxes waiting for a line", waiting));
    panels.extend(run.course.lans.iter().take(MAX_PANELS).map(|lan| over_time::Panel {
        title: format!("{} utilisation", format::abbreviate(&lan.name, 24)),
        values: &lan.utilisation,
        most: None,
        top: run.course.lans.iter().map(|it| max_value(&it.utilisation)).fold(0.0, f64::max),
        words: format::percentage,
        broken: outage_intervals(run.course, &lan.name, &["LAN"]),
    }));
    panels
}

/// The inputs of a run's page.
#[derive(Clone, Copy)]
pub(crate) struct RunReport<'a> {
    pub(crate) run: RunData<'a>,
    pub(crate) results: &'a Results,
    pub(crate) run_timeline: &'a RunTimeline,
    pub(crate) outage: Option<&'a OutagePicture<'a>>,
    pub(crate) diagram: Option<&'a Diagram>,
    pub(crate) figures: &'a [Figure],
    pub(crate) expectations: &'a [ExpectationResult],
}

/// A chart with its heading and caption. A chart with an empty heading is shown at full width.
type CaptionedChart = (SvgChart, String, String);

impl RunReport<'_> {
    /// Returns the page's main charts, omitting those for which the run has no data.
    pub(crate) fn charts(&self) -> Vec<CaptionedChart> {
        let Self { run, run_timeline, results, .. } = self;
        let outages = results.record.findings.outages.iter();
        let paused = outages.filter(|it| it.downtime.state == PartState::Paused);
        let paused_servers: Vec<_> = paused.map(|it| it.component.owner.as_str()).collect();
        let overview = (!run_timeline.faxes.is_empty()).then(|| {
            (timeline::draw(*run, run_timeline, &paused_servers), String::new(), String::new())
        });
        let breakdown =
            delivery_times::breakdown_chart(&results.record.findings, &run_timeline.latencies).map(
                |(chart, heading)| {
                    (chart, heading, "Mean time per delivered fax, by cause.".to_owned())
                },
            );
        let distribution =
            delivery_times::distribution_chart(&run_timeline.latencies).map(|(chart, heading)| {
                (chart, heading, "Percentage of faxes delivered within a given time.".to_owned())
            });
        let reruns = causes::chart(&results.record.findings)
            .map(|chart| (chart.clone(), chart.title, causes::CAPTION.to_owned()));
        overview
            .into_iter()
            .chain(reruns)
            .chain(breakdown)
            .chain(distribution)
            .chain(self.load_chart())
            .collect()
    }

    /// Returns the chart of load balance, if there are several servers.
    fn load_chart(&self) -> Option<CaptionedChart> {
        let record = self.run.record;
        let mut servers = Vec::new();
        for server in record.servers.iter().filter(|it| it.lines > 0) {
            let line_utilisation = server.lines_busy_mean / f64::from(server.lines);
            let load = ServerLoad {
                for_peers: Some(server.sent_for_peers as f64),
                name: server.name.clone(),
                line_utilisation,
                faxes: (server.sent + server.received) as f64,
            };
            servers.push(load);
        }
        if servers.len() < 2 {
            return None;
        }
        let chart = load_balance::chart(&servers, SERVERS_FILE);
        let fairness =
            record.values().into_iter().find(|metric| metric.name == "load_balance")?.value?;
        let caption = format!("Load balance: {}, where 1 is even.", format::index(fairness));
        Some((chart.clone(), chart.title, caption))
    }

    /// Renders the page with the given `charts`.
    pub(crate) fn html(
        &self,
        charts: &[CaptionedChart],
        command: &Command,
        files: &[&str],
    ) -> String {
        let Self {
            run: RunData { record, course: series }, results, figures, expectations, ..
        } = *self;
        let title = if record.title.is_empty() { "Simulation run" } else { &record.title };
        let Headline { result, cause } = headline::for_counts(results);
        let main_findings = headline::main_findings(results);
        let limits = SentenceLimits { harms: MAX_LIST_ROWS, reruns: MAX_LIST_ROWS };
        let (causes, _) = headline::describe_findings(results, limits);
        let (full_width, in_grid): (Vec<_>, Vec<_>) =
            charts.iter().partition(|(_, heading, _)| heading.is_empty());
        let has_undelivered = series.remarkable.iter().any(|job| job.outcome != "delivered");
        let notable_heading =
            if has_undelivered { "Undelivered and slowest faxes" } else { "Slowest faxes" };
        let body = html! {
            (page_header(&run_context(record, files), &result, &cause, &self.key_figures()))
            @if !main_findings.is_empty() { ul.findings { @for finding in &main_findings { li { (super::prose(finding)) } } } }
            @for caveat in &results.record.findings.caveats { (render_warning(caveat)) }
            @for expectation in expectations.iter().filter(|it| it.verdict != CheckVerdict::Passed) {
                p.harm { b { (expectation.verdict.word()) } " The scenario expects " (expectation.claim) ". Observed: " (expectation.seen) "." }
            }
            (self.render_worst_outage(files))
            @for (chart, heading, caption) in full_width { (captioned_chart(chart, heading, caption, &chart.legend)) }
            // Four charts make two rows of two.
            div.grid.pairs[in_grid.len() == 3] {
                @for (chart, heading, caption) in in_grid {
                    @let figure = captioned_chart(chart, heading, caption, &chart.legend);
                    // The chart of causes is about twice as tall as the others.
                    @if caption == causes::CAPTION { div style="grid-row:span 2;min-width:0" { (figure) } } @else { (figure) }
                }
                (utilisation_table(record))
            }
            @if let Some(diagram) = self.diagram { section { figure #site {
                h2 { "The site" }
                p { (DIAGRAM_CAPTION) }
                (diagram.to_html())
                (svg::download_links(Some(SITE_CHART), SERVERS_FILE))
            } } }
            section {
                @if !causes.is_empty() {
                    (collapsible("Problems", "as observed and tested", &html! { ul { @for sentence in &causes { li { (prose(sentence)) } } } }))
                }
                @if record.outage_accounts.len() > usize::from(self.outage.is_some()) {
                    (collapsible("Outages", "from the worst down", &html! {
                        @for account in AccountText::of_worst(record, MAX_ACCOUNTS) { h3 { (account.title()) } (account.to_html()) }
                    }))
                }
                @if !expectations.is_empty() {
                    (collapsible("Expectations", "checked against this run", &expectations_table(expectations)))
                }
                @if !series.remarkable.is_empty() {
                    (collapsible(notable_heading, "with their event logs", &notable_jobs(&series.remarkable, record.start)))
                }
                @if !record.takeovers.is_empty() {
                    (collapsible("Takeovers", "by server and reason", &takeover_tables(&record.takeovers)))
                }
                (collapsible("Disks, queues and LANs", "over time", &html! {
                    @for figure in figures { (super::render_figure_with_file(figure, None)) }
                    @if series.servers.len() > MAX_PANELS {
                        p.pale { "The charts over time show the " (MAX_PANELS) " busiest of " (series.servers.len())
                            " servers; the data files cover all of them." }
                    }
                    @let failures: usize = record.outage_accounts.iter().map(|account| account.failed.components.len()).sum();
                    @if failures > series.outages.len() {
                        p.pale { "Only the first " (series.outages.len()) " outages are shown; "
                            (failures - series.outages.len()) " more followed." }
                    }
                }))
                (collapsible("How to reproduce", "and data files", &provenance(command, files, &html! {
                    " Random seed " (record.seed) ", " (record.events) " events, digest "
                    (record.digest.map(|hash| format!("{hash:016x}")).join(" ")) "."
                })))
            }
        };
        render_page(title, &body)
    }

    /// Renders the picture and the account of the worst outage, if it had any effect.
    fn render_worst_outage(&self, files: &[&str]) -> Html {
        let Some(picture) = self.outage else { return html! {} };
        let chart = picture.draw(files.contains(&animation::FILE).then_some(animation::FILE));
        html! { @for account in AccountText::of_worst(self.run.record, 1) { section #outage {
            (captioned_chart(&chart, account.title().trim_end_matches('.'), "", &chart.legend))
            (account.to_html())
        } } }
    }

    /// Returns up to four key figures for the page's header, each a value and a label.
    fn key_figures(&self) -> Vec<(Html, String)> {
        let record = self.run.record;
        // `within` counts the faxes delivered within each of several time limits. Use the 5-minute
        // one.
        let on_time = record.within.iter().find(|it| it.limit.as_secs_f64() == SLOW_AFTER_SECS);
        let on_time = on_time.map(|it| {
            [(it.outgoing, "outgoing faxes delivered"), (it.incoming, "incoming faxes received")]
        });
        let on_time = on_time.into_iter().flatten().filter(|(counts, _)| counts.offered > 0);
        let mut key_figures: Vec<_> = on_time
            .map(|(OnTimeCounts { offered, delivered }, label)| {
                let fraction = format::short_percentage(delivered as f64 / offered as f64);
                (html! { (fraction) }, format!("of {label} within 5 minutes"))
            })
            .collect();
        let taken_over: u64 = record.takeovers.iter().map(|it| it.count).sum();
        if taken_over > 0 {
            let noun = by_count(taken_over, "fax taken over", "faxes taken over");
            key_figures
                .push((html! { (format_thousands(taken_over)) }, format!("{noun} by a peer")));
        }
        let lost_or_duplicated = record.jobs().lost + record.duplicates;
        key_figures.push((
            html! { (format_thousands(lost_or_duplicated)) " " (status_icon(lost_or_duplicated == 0)) },
            "lost faxes and duplicates".to_owned(),
        ));
        key_figures
    }
}

/// Renders the header's context line: the title, simulated period, policy and links to related
/// pages.
fn run_context(record: &Record, files: &[&str]) -> Html {
    let [length, warm_up] = [record.length, record.warm_up].map(Span::as_secs_f64);
    html! {
        b { @if record.title.is_empty() { "Simulation run" } @else { (record.title) } }
        span {
            @match record.start {
                Some(start) if record.length >= WEEK => { (format::short_span(length)) " from " (format::time_of_week(start, 0.0)) }
                Some(start) => { (format::time_of_week(start, 0.0)) " to " (format::time_of_week(start, length)) }
                None => (format::short_span(length)),
            }
            @if warm_up > 0.0 { ", excluding a warm-up of " (format::short_span(warm_up)) }
        }
        span { "policy " (&record.policy) }
        (animation::link(files))
        (what_if_link(files))
    }
}

fn expectations_table(expectations: &[ExpectationResult]) -> Html {
    let row = |it: &ExpectationResult| {
        vec![it.claim.clone(), it.seen.clone(), it.verdict.word().to_owned()]
    };
    numeric_table(&["expected", "observed", ""], expectations.iter().map(row))
}

/// Renders a table with a row for each server that has lines: how often all its lines were busy,
/// its peak disk use, and the utilisation of its image processing. If there are too many servers,
/// only the busiest are shown.
fn utilisation_table(record: &Record) -> Html {
    let all_busy_fraction = |it: &ServerRecord| it.lines_all_busy;
    let peak_disk_use =
        |it: &ServerRecord| it.disk_max.get() as f64 / (it.disk.get() as f64).max(1.0);
    let mut servers: Vec<_> = record.servers.iter().filter(|it| it.lines > 0).collect();
    let server_count = servers.len();
    if server_count > MAX_UTILISATION_ROWS {
        let load_score = |it: &ServerRecord| all_busy_fraction(it) + peak_disk_use(it);
        servers.stable_sort_by(|a, b| load_score(b).total_cmp(&load_score(a)));
        servers.truncate(MAX_UTILISATION_ROWS - 1);
    }
    let cell = |fraction: f64, colour: &str| {
        // The CSS variable `--v` sets the bar's length.
        let bar_style = format!("--v:{}", svg::css_percent(fraction.min(1.0)));
        html! { td { (format::short_percentage(fraction)) i.bar.(colour) style=(bar_style) {} } }
    };
    html! {
        figure {
            h2 { "Other limits of the servers" }
            p { "Percentage of the time, or of the disk's capacity." }
            div.wide { table.full {
                thead { tr { th { } th { "all lines busy" } th { "peak disk use" } th { "rendering" } } }
                tbody { @for server in &servers { tr {
                    th scope="row" { (format::abbreviate(&server.name, 24)) }
                    (cell(all_busy_fraction(server), "work")) (cell(peak_disk_use(server), "rest")) (cell(server.imaging_busy, "rest"))
                } } }
            } }
            @if server_count > servers.len() { p.pale { "and " (server_count - servers.len()) " less busy servers" } }
            div.get { a href=(SERVERS_FILE) { "data" } }
        }
    }
}

const MAX_UTILISATION_ROWS: usize = 6;

/// The maximum number of rows in a collapsible list or table.
const MAX_LIST_ROWS: usize = 40;

/// Renders a matrix of takeovers, followed by a table by reason and medium (LAN or PSTN). The rows
/// of the matrix are the requesters, which handed faxes over. Its columns are the helpers, which
/// took them over.
fn takeover_tables(takeovers: &[TakeoverCount]) -> Html {
    let mut by_requester_and_helper: CompactMap<(&str, &str), u64> = CompactMap::new();
    let mut by_cause_and_medium: CompactMap<(&str, &str), u64> = CompactMap::new();
    for entry in takeovers {
        *by_requester_and_helper.entry((&entry.asker, &entry.helper)).or_default() += entry.count;
        *by_cause_and_medium.entry((entry.cause, entry.way)).or_default() += entry.count;
    }
    let mut helpers: Vec<_> = by_requester_and_helper.keys().map(|(_, helper)| *helper).collect();
    helpers.stable_sort();
    helpers.dedup();
    let mut requesters: Vec<_> =
        by_requester_and_helper.keys().map(|(requester, _)| *requester).collect();
    requesters.dedup();
    let max_count = by_requester_and_helper.values().copied().max().unwrap_or(1) as f64;
    let (row_count, column_count) =
        (requesters.len().min(MAX_LIST_ROWS), helpers.len().min(MAX_HELPER_COLUMNS));
    // The CSS variable `--share` sets the strength of a cell's background colour.
    let shade = |count: u64| format!("--share:{:.0}%", count as f64 / max_count * 55.0);
    html! {
            p.pale { "Faxes handed over by the server in each row to the server in each column. "
                a href=(TAKEOVERS_FILE) { "data" } }
            div.wide { table {
                thead { tr {
                    th { "from" }
                    @for helper in &helpers[..column_count] { th.n { (helper) } }
                } }
                tbody { @for requester in &requesters[..row_count] { tr {
                    th { (requester) }
                    @for helper in &helpers[..column_count] {
                        @match by_requester_and_helper.get(&(*requester, *helper)) {
                            Some(count) => td.cell style=(shade(*count)) { (count) },
                            None => td.cell { @if requester == helper { "" } @else { "0" } },
                        }
                    }
                } } }
            } }
            @if requesters.len() > row_count || helpers.len() > column_count {
                p.pale { "Only the first servers are shown; the data file has all of them." }
            }
            (numeric_table(&["reason", "over the LAN", "over the PSTN"], rows_by_cause(&by_cause_and_medium)))
    }
}

/// The maximum number of columns in the takeover matrix.
const MAX_HELPER_COLUMNS: usize = 12;

/// Returns a row `[reason, LAN count, PSTN count]` for each cause of takeovers. A cause is the
/// resource that the requester lacked, and the reason is its display name. `counts` is keyed by
/// cause and medium.
fn rows_by_cause(counts: &CompactMap<(&str, &str), u64>) -> Vec<Vec<String>> {
    let mut causes: Vec<_> = counts.keys().map(|(cause, _)| *cause).collect();
    causes.dedup();
    let count = |cause, medium| counts.get(&(cause, medium)).copied().unwrap_or(0).to_string();
    let reason = |cause| match cause {
        "disk" => "disk space",
        "modem" => "fax modem",
        "imaging" => "rendering",
        other => other,
    };
    causes
        .into_iter()
        .map(|cause| vec![reason(cause).to_owned(), count(cause, "lan"), count(cause, "pstn")])
        .collect()
}

/// Renders each job with its event log. `start` is the run's start as an offset from Monday 00:00,
/// if known.
fn notable_jobs(jobs: &[NotableJob], start: Option<Span>) -> Html {
    html! {
        p.pale { "The first faxes with each outcome other than delivery, and the slowest delivered faxes." }
        @for job in jobs {
            details {
                summary {
                    "job " (job.job) ", " b { (job.outcome) } " after " (format::span(job.took))
                    ", offered "
                    @match start {
                        Some(start) => (format::time_in_run(start, job.arrived)),
                        None => { "at " (format::span(job.arrived)) }
                    }
                }
                pre { @for line in &job.story { (line) "\n" } }
            }
        }
    }
}
