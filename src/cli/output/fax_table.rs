//! Collects the rows of `faxes.csv`. They are written when the run is over, because faxes end in any order,
//! and a duplicate may come long after a fax's outcome.

use std::io::Write;

use serde::Serialize;

use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::CompactSet;
use crate::base::units::Time;
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::record::events::{Annotation, Direction, Outcome, Settlement, TraceEvent};
use crate::record::findings::HarmKind;
use crate::report::csv::text_cell;
use crate::scenario::Scenario;
use crate::simulation::{Observer, classify_harm};

/// The fields of [`FaxRow`].
pub(in crate::cli) const COLUMNS: [&str; 25] = [
    "fax",
    "source",
    "direction",
    "client",
    "pages",
    "home_server",
    "accepted_by",
    "handled_by",
    "route",
    "offered_s",
    "due_s",
    "accepted_s",
    "finished_s",
    "read_s",
    "delivery_time_s",
    "calls",
    "outcome",
    "reason",
    "late",
    "duplicated",
    "failed_part",
    "outage",
    "outage_group",
    "outage_delay_s",
    "delayed_by",
];

/// One fax. `docs/output.md` defines the columns.
#[derive(Serialize)]
struct FaxRow<'s> {
    fax: u32,
    source: &'s str,
    direction: &'static str,
    client: &'s str,
    pages: u32,
    home_server: &'s str,
    accepted_by: Option<&'s str>,
    handled_by: Option<&'s str>,
    route: Option<&'static str>,
    offered_s: f64,
    due_s: f64,
    accepted_s: Option<f64>,
    finished_s: Option<f64>,
    read_s: Option<f64>,
    delivery_time_s: Option<f64>,
    calls: u32,
    outcome: &'static str,
    reason: Option<&'static str>,
    late: bool,
    duplicated: bool,
    failed_part: Option<String>,
    outage: Option<u32>,
    outage_group: Option<&'static str>,
    outage_delay_s: f64,
    delayed_by: Option<String>,
}

/// An observer that collects a row for each fax.
pub(in crate::cli) struct FaxTable<'s> {
    scenario: &'s Scenario,
    #[expect(clippy::vec_box, reason = "rows are large, and growing and sorting would copy them")]
    rows: Vec<Box<FaxRow<'s>>>,
    duplicated: CompactSet<JobId>,
}

impl<'s> FaxTable<'s> {
    pub(in crate::cli) const fn new(scenario: &'s Scenario) -> Self {
        Self { scenario, rows: Vec::new(), duplicated: CompactSet::new() }
    }

    /// Writes the rows in the order of the faxes, without a header. Each starts with the cells `keys`.
    pub(in crate::cli) fn write_rows(
        mut self,
        keys: &[String],
        out: impl Write,
    ) -> csv::Result<()> {
        let mut out = csv::WriterBuilder::new().has_headers(false).from_writer(out);
        self.rows.sort_by_cached_key(|row| row.fax);
        for row in self.rows {
            let duplicated = self.duplicated.contains(&JobId(row.fax));
            let source = &text_cell(row.source);
            out.serialize((keys, FaxRow { source, duplicated, ..*row }))?;
        }
        Ok(out.flush()?)
    }

    /// Returns the name of the way in which `fax` came to the server that has `handled` it.
    fn route(&self, fax: &Settlement, handled: ServerId) -> &'static str {
        let client = &self.scenario.clients[fax.client.index()];
        let is_at_usual_server = match fax.direction {
            Direction::Incoming => client.number.servers.contains(&handled),
            Direction::Outgoing => fax.home == client.servers[0],
            Direction::Internal => true,
        };
        if self.scenario.standbys.contains(&handled) {
            "standby"
        } else if !is_at_usual_server {
            "failover"
        } else if fax.direction == Direction::Outgoing && handled != fax.home {
            "takeover"
        } else {
            "direct"
        }
    }

    fn row(&self, now: Time, fax: &Settlement, breakdown: &LatencyBreakdown) -> FaxRow<'s> {
        let scenario = self.scenario;
        let client = &scenario.clients[fax.client.index()];
        let part_path = |part| scenario.component(part).path();
        let harm = classify_harm(fax, breakdown, scenario.late_limit(fax.source));
        let is_for_client = fax.direction != Direction::Outgoing;
        let (outcome, finished) = match fax.outcome {
            Some(Outcome::Delivered) if is_for_client => ("delivered", fax.stored),
            Some(Outcome::Delivered) => ("delivered", Some(now)),
            Some(Outcome::Rejected) => ("rejected", Some(now)),
            Some(Outcome::Failed) => ("failed", Some(now)),
            Some(Outcome::Lost) => ("lost", Some(now)),
            None if is_for_client && fax.stored.is_some() => ("unread", fax.stored),
            None => ("in_progress", None),
        };
        let is_read = is_for_client && fax.outcome == Some(Outcome::Delivered);
        let has_arrived = matches!(outcome, "delivered" | "unread");
        // A server accepts an incoming fax by storing it.
        let acceptance = match fax.direction {
            Direction::Incoming => fax.handled_by.zip(fax.stored),
            Direction::Outgoing | Direction::Internal => fax.acceptance,
        };
        let accepted_by = acceptance.map(|(server, _)| server);
        let handled_by =
            if fax.direction == Direction::Internal { accepted_by } else { fax.handled_by };
        let delivery = finished.filter(|_| has_arrived).map(|time| time.since(fax.arrived));
        FaxRow {
            fax: fax.job.0,
            source: &scenario.traffic[fax.source as usize].name,
            direction: fax.direction.name(),
            client: &client.name,
            pages: fax.pages,
            home_server: scenario.server_name(client.servers[0]),
            accepted_by: accepted_by.map(|server| scenario.server_name(server)),
            handled_by: handled_by.map(|server| scenario.server_name(server)),
            route: handled_by.map(|server| self.route(fax, server)),
            offered_s: fax.arrived.as_secs_f64(),
            due_s: breakdown.due.as_secs_f64(),
            accepted_s: acceptance.map(|(_, time)| time.as_secs_f64()),
            finished_s: finished.map(Time::as_secs_f64),
            read_s: is_read.then(|| now.as_secs_f64()),
            delivery_time_s: delivery.map(crate::base::units::Span::as_secs_f64),
            calls: fax.dials,
            outcome,
            reason: harm.map(|(_, reason)| reason.name()),
            late: matches!(harm, Some((HarmKind::Late, _))),
            duplicated: false,
            failed_part: harm.and(breakdown.failed_part).map(part_path),
            outage: fax.account.map(|entry| entry.outage),
            outage_group: fax.account.map(|entry| entry.group.name()),
            outage_delay_s: breakdown.spent.on(Cause::Down).as_secs_f64(),
            delayed_by: breakdown.outage.map(|outage| part_path(outage.part)),
        }
    }
}

impl Observer for FaxTable<'_> {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, fax: &Settlement, breakdown: &LatencyBreakdown) {
        self.rows.push(Box::new(self.row(now, fax, breakdown)));
    }

    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        if let Annotation::Duplicate { job, is_result_only: false, .. } = *annotation {
            self.duplicated.insert(job);
        }
    }
}
