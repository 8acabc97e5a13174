//! Compares the breakdown of each fax's time in the patent's examples with the events of its trace.

use std::collections::BTreeMap;
use std::fs;

use faxsim::ids::JobId;
use faxsim::internals::record::causes::{Cause, LatencyBreakdown};
use faxsim::protocol::{Medium, Message, Node};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Observer, Settlement, TraceEvent};
use faxsim::units::{Span, Time};

use crate::support::repository;

/// What the trace shows of one fax.
#[derive(Default)]
struct FaxTrace {
    first_page_at: Option<Time>,
    /// From the confirmation of the first page to that of the last.
    paging: Span,
    held_since: Option<Time>,
    /// The time for which the caller was kept waiting.
    held: Span,
    asking_since: Option<Time>,
    /// From the request for help until the handover starts.
    asking: Span,
}

#[derive(Default)]
struct BreakdownCheck {
    faxes: BTreeMap<JobId, FaxTrace>,
    checked: u32,
}

impl BreakdownCheck {
    fn fax(&mut self, job: JobId) -> &mut FaxTrace {
        self.faxes.entry(job).or_default()
    }
}

impl Observer for BreakdownCheck {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::Confirmed { job, .. } => {
                let fax = self.fax(job);
                fax.paging = now.since(*fax.first_page_at.get_or_insert(now));
            }
            TraceEvent::Held { job, .. } => self.fax(job).held_since = Some(now),
            TraceEvent::HeldNoMore { job, .. } => {
                let fax = self.fax(job);
                fax.held += now.since(fax.held_since.take().unwrap());
            }
            TraceEvent::Departure(departure) if matches!(departure.to, Node::Server(_)) => {
                let Some(job) = departure.message.job() else { return };
                let fax = self.fax(job);
                if matches!(departure.message, Message::Notice { .. }) {
                    fax.asking_since.get_or_insert(now);
                } else if departure.message.is_document()
                    && departure.way == Medium::Lan
                    && let Some(since) = fax.asking_since.take()
                {
                    fax.asking += now.since(since);
                }
            }
            _ => {}
        }
    }

    fn reckon(&mut self, _: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        let fax = self.fax(job.job);
        let spent = &breakdown.spent;
        assert_eq!(spent.on(Cause::Disk), fax.held, "{spent:?}");
        assert!(spent.on(Cause::Call) + fax.held >= fax.paging, "{spent:?}");
        assert!(spent.on(Cause::Peers) + spent.on(Cause::Line) <= fax.asking, "{spent:?}");
        self.checked += 1;
    }
}

#[test]
fn waits_in_the_patents_examples_are_those_of_their_traces() {
    let mut checked = 0;
    for entry in fs::read_dir(repository().join("scenarios/patent")).unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_some_and(|extension| extension == "toml") {
            println!("{}", path.display());
            let text = fs::read_to_string(&path).unwrap();
            let scenario =
                scenario::parse("seed.toml", &text, &Overrides::default()).unwrap().scenario;
            let mut check = BreakdownCheck::default();
            simulation::run(&scenario, &mut check, &mut |_| true).expect("the run ends");
            checked += check.checked;
        }
    }
    assert!(checked > 10);
}
