//! Adds to the report of a run what only its page has: charts, event logs and the scenario's expectations.

use maud::html;

use super::over_time;
use crate::base::units::Span;
use crate::record::findings::PartState;
use crate::record::load_balance::ServerLoad;
use crate::record::time_series::{NotableJob, RunData};
use crate::record::timeline::RunTimeline;
use crate::record::verdict::CheckVerdict;
use crate::record::{Record, Results};
use crate::report::diagram::{Wiring, utilisation};
use crate::report::figure::Size;
use crate::report::file_names::{SERVER_LOAD_CHART, SITE_CHART, TIMELINE_CHART};
use crate::report::format;
use crate::report::model::{Block, Chart, Number, Report, Table, Width};
use crate::report::origin::Command;
use crate::report::outage::picture::OutagePicture;
use crate::report::page::{self, animation, delivery_times, load_balance, timeline, what_if_link};
use crate::scenario::Scenario;

/// One of the scenario's expectations, checked against the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ExpectationResult {
    pub claim: String,
    /// The observed value.
    pub seen: String,
    pub verdict: CheckVerdict,
}

#[derive(Clone, Copy)]
pub(crate) struct RunPage<'a> {
    pub(crate) run: RunData<'a>,
    pub(crate) results: &'a Results,
    pub(crate) timeline: &'a RunTimeline,
    pub(crate) outage: Option<&'a OutagePicture<'a>>,
    /// For the diagram of the site.
    pub(crate) scenario: Option<&'a Scenario>,
    pub(crate) expectations: &'a [ExpectationResult],
    /// The size of the charts' files.
    pub(crate) size: Size,
    pub(crate) command: &'a Command,
    /// The other files in the folder.
    pub(crate) files: &'a [&'a str],
}

impl RunPage<'_> {
    pub(crate) fn report(&self) -> Report {
        let record = self.run.record;
        let mut report = super::report(self.results);
        let animation = self.files.contains(&animation::FILE).then_some(animation::FILE);
        let mut charts =
            Vec::from_iter(self.outage.map(|picture| picture.chart(animation, self.size)));
        charts.extend(self.timeline_chart());
        charts.extend(delivery_times::breakdown_chart(
            &record.findings,
            &self.timeline.latencies,
            self.size,
        ));
        charts.extend(delivery_times::distribution_chart(&self.timeline.latencies, self.size));
        charts.extend(load_chart(record, self.size));
        charts.extend(self.scenario.map(|scenario| self.diagram(scenario)));
        let mut charts = charts.into_iter().map(Block::from);
        report.answer.splice(0..0, charts.next());
        report.answer.extend(charts);

        for ExpectationResult { claim, seen, verdict } in self.expectations {
            if *verdict != CheckVerdict::Passed {
                report.warnings.push(format!(
                    "{}: the scenario expects {claim}. Observed: {seen}.",
                    verdict.word()
                ));
            }
        }
        report.add_details("Expectations", expectations_table(self.expectations));
        let logs = self.run.course.remarkable.iter().map(|job| event_log(job, record.start));
        report.add_details("Event logs of undelivered and slowest faxes", logs);
        report.add_details(
            "Disks, queues and LANs over time",
            over_time::charts(self.run, self.size),
        );
        report.add_details("How to reproduce", page::reproduction(self.command, self.files));
        report
    }

    pub(crate) fn render(&self, report: &Report) -> String {
        let title = &self.run.record.title;
        let links = html! { (animation::link(self.files)) (what_if_link(self.files)) };
        page::render::page(report, if title.is_empty() { "Simulation run" } else { title }, &links)
    }

    fn timeline_chart(&self) -> Option<Chart> {
        self.timeline.faxes.first()?;
        let outages = self.run.record.findings.outages.iter();
        let paused = outages.filter(|outage| outage.downtime.state == PartState::Paused);
        let paused_servers: Vec<_> = paused.map(|outage| outage.component.owner.as_str()).collect();
        let chart = Chart::of_svg(
            TIMELINE_CHART,
            timeline::draw(self.run, self.timeline, &paused_servers),
            Width::Full,
            self.size,
        );
        Some(Chart { title: "Faxes and lines over time".to_owned(), ..chart })
    }

    fn diagram(&self, scenario: &Scenario) -> Chart {
        let mut faxes = self.run.record.clone();
        for (trunk, voice) in faxes.trunks.iter_mut().zip(&self.timeline.voice_channels) {
            trunk.busy_mean =
                (trunk.busy_mean - voice.iter().sum::<f64>() / voice.len() as f64).max(0.0);
        }
        let diagram = utilisation::draw(&Wiring::of_scenario(scenario), "Mean utilisation", &faxes);
        let chart = Chart::of_diagram(SITE_CHART, "The site", &diagram, Width::Full, self.size)
            .with_caption(
                "Figures are the mean utilisation by faxes. A group shows its busiest member.",
            );
        Chart { values: utilisation::values(&faxes), ..chart }
    }
}

/// Returns `None` unless there are several servers.
fn load_chart(record: &Record, size: Size) -> Option<Chart> {
    let mut servers = Vec::new();
    for server in record.servers.iter().filter(|server| server.lines > 0) {
        servers.push(ServerLoad {
            name: server.name.clone(),
            line_utilisation: server.lines_busy_mean / f64::from(server.lines),
            faxes: (server.sent + server.received) as f64,
            for_peers: Some(server.sent_for_peers as f64),
        });
    }
    (servers.len() > 1).then(|| {
        Chart::of_svg(SERVER_LOAD_CHART, load_balance::chart(&servers), Width::Third, size)
    })
}

fn expectations_table(expectations: &[ExpectationResult]) -> Option<Table> {
    let mut table = Table::new(["expected", "observed", "result"]);
    for ExpectationResult { claim, seen, verdict } in expectations {
        table.push([claim.as_str(), seen, verdict.word()]);
    }
    (table.row_count() > 0).then_some(table)
}

/// `start` is the start of the run as an offset from Monday 00:00, if it is known.
fn event_log(job: &NotableJob, start: Option<Span>) -> Block {
    let took = Number::seconds(job.took);
    let offered = clock_time(start, job.arrived);
    let mut table = Table::of_facts(format!(
        "Fax {}, offered at {offered}: {} after {took}",
        job.job, job.outcome
    ));
    for (at, event) in &job.story {
        table.push_fact(&clock_time(start, *at), event.as_str());
    }
    Block::Log(table)
}

/// Formats the time at `seconds` into a run, as in "Mon 10:54:12", or since its beginning if it has no `start`.
fn clock_time(start: Option<Span>, seconds: f64) -> String {
    let whole = (start.unwrap_or(Span::ZERO).as_secs_f64() + seconds) as u64;
    match start {
        Some(start) => format!("{}:{:02}", format::time_of_week(start, seconds), whole % 60),
        None => format!("{:02}:{:02}:{:02}", whole / 3_600, whole / 60 % 60, whole % 60),
    }
}
