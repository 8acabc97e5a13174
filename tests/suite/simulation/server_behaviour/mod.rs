//! The keys of a server's behaviour: line turnaround against queueing theory, the order of dials
//! against an independent model of HylaFAX's scheduler, and retries after the errors of trunks.

mod retries;
mod scheduler;
mod trunk_errors;
mod turnaround;

use faxsim::internals::record::causes::{FailureReason, LatencyBreakdown};
use faxsim::record::Results;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, FinishedCall, Observer, Settlement, TraceEvent};
use faxsim::units::Time;

/// The shipped policies that work with a single server.
const POLICIES: [&str; 5] = ["conventional", "patent", "hardened", "shared-queue", "ideal-pool"];

/// Those that count a dropped call as an attempt, which the ideal pool does not.
const COUNTING_POLICIES: &[&str] = POLICIES.split_at(4).0;

/// A network in which only calls and turnaround take time. The server's table is open for more
/// keys.
const INSTANT_SERVER: &str = "[lans.lan]\nideal = true\n[documents.letter]\npages = ['itu1']\n\
    holding-time = '60 s'\n[servers.fax]\nimaging-rate = '1000 Gbit/s'\ndiagnosis-time = '0 s'\n\
    disk = '100 GiB'\n";

/// The events of a run that the tests need.
#[derive(Default)]
pub(crate) struct RunLog {
    /// Each fax's part of a call, with the time at which it ended.
    pub(crate) calls: Vec<(FinishedCall, Time)>,
    dials: usize,
    breakdowns: Vec<LatencyBreakdown>,
}

impl Observer for RunLog {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::CallOver(call) => self.calls.push((call, now)),
            TraceEvent::Dialled(_) => self.dials += 1,
            _ => {}
        }
    }

    fn reckon(&mut self, _: Time, _: &Settlement, breakdown: &LatencyBreakdown) {
        self.breakdowns.push(*breakdown);
    }
}

pub(crate) fn simulate(text: &str, set: &[&str]) -> (Results, RunLog) {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("site.toml", text, &Overrides { seed: None, set });
    let scenario = loaded.unwrap_or_else(|error| panic!("{error}")).scenario;
    let mut log = RunLog::default();
    let run =
        simulation::run(&scenario, &mut log, &mut |_| true).expect("the run is not cancelled");
    (run.results(&scenario), log)
}

pub(crate) fn metric(results: &Results, name: &str) -> f64 {
    let metric = results.values().into_iter().find(|it| it.name == name);
    metric.and_then(|it| it.value).unwrap_or_else(|| panic!("{name} has no value"))
}

/// Asserts that `count` is within four standard deviations of its binomial mean.
#[track_caller]
fn assert_binomial(count: f64, trials: f64, probability: f64, context: &str) {
    let mean = trials * probability;
    let deviation = (trials * probability * (1.0 - probability)).sqrt();
    assert!((count - mean).abs() < 4.0 * deviation, "{context}: {count}, expected {mean:.0}");
}

#[test]
fn server_gives_up_early_only_when_a_person_answers() {
    let text = format!(
        "length = '3 h'\n{INSTANT_SERVER}profile = 'hylafax'\n[facsimiles.far]\n[[traffic]]\nat = '0 s'"
    );
    for policy in POLICIES {
        let dials_and_reason = |set: &[&str]| {
            let (_, log) = simulate(&text, &[&[&*format!("policy={policy}")], set].concat());
            (log.dials, log.breakdowns[0].end)
        };
        let person = "far.person-answers=1";
        assert_eq!(dials_and_reason(&[person]), (2, Some(FailureReason::WrongNumber)), "{policy}");
        let unanswered = (12, Some(FailureReason::NoAnswer));
        assert_eq!(dials_and_reason(&["far.no-answer=1"]), unanswered, "{policy}");
        let without_limit = dials_and_reason(&[person, "fax.profile=none"]);
        assert_eq!(without_limit, (12, Some(FailureReason::WrongNumber)), "{policy}");
    }
}

#[test]
fn wrong_number_stays_wrong_and_has_the_stated_share() {
    let text = format!(
        "length = '10 d'\n{INSTANT_SERVER}lines = 20\ndials-to-person = 3\n\
         [facsimiles.far]\nlines = 100\nperson-answers = 0.2\n[[traffic]]\nrate = '20 /h'\nat-most = 2000"
    );
    let (results, log) = simulate(&text, &[]);
    let failed = results.record.outgoing.failed;
    // The binomial standard deviation is 18.
    assert!((340..=460).contains(&failed), "{failed} of 2000 faxes failed");
    assert_eq!(log.dials as u64, 2_000 + 2 * failed);
}

#[test]
fn machine_with_several_lines_stands_for_many_numbers_and_gets_no_batches() {
    let text = format!(
        "{INSTANT_SERVER}profile = 'hylafax'\n[facsimiles.far]\n[[traffic]]\nat = '0 s'\nbatch = 10"
    );
    assert_eq!(simulate(&text, &[]).1.dials, 1);
    assert_eq!(simulate(&text, &["far.lines=2"]).1.dials, 10);
}

#[test]
fn retry_does_not_hold_a_machine_that_stands_for_many_numbers() {
    let text = format!(
        "{INSTANT_SERVER}profile = 'hylafax'\nlines = 4\n[facsimiles.far]\nlines = 3\nno-answer = 0.3\n\
         [[traffic]]\nrate = '60 /h'"
    );
    let calls = |set| simulate(&text, set).1.calls;
    assert_eq!(calls(&[]), calls(&["fax.hold-number-during-retry=false"]));
    let single_number = ["far.lines=1", "fax.hold-number-during-retry=false"];
    assert_ne!(calls(&single_number[..1]), calls(&single_number));
}

#[test]
fn wrong_numbers_fail_with_and_without_batching() {
    let text = format!(
        "{INSTANT_SERVER}profile = 'hylafax'\n[facsimiles.far]\nperson-answers = 0.3\n\
         [[traffic]]\nat = '0 s'\nbatch = 40"
    );
    let failed = |set| simulate(&text, set).0.record.outgoing.failed;
    assert!(failed(&[]) > 0);
    assert_eq!(failed(&[]), failed(&["fax.faxes-per-call=1"]));
}

#[test]
fn dropped_call_ends_its_batch_and_every_fax_still_arrives_once() {
    let text = format!(
        "length = '30 d'\n{INSTANT_SERVER}profile = 'hylafax'\nlines = 2\ntries = 100\ndials = 100\n\
         [facsimiles.far]\ncount = 3\nfails-in-page = 0.2\n[[traffic]]\nrate = '1 /h'\nbatch = 6\nat-most = 600"
    );
    for policy in POLICIES {
        let (results, log) = simulate(&text, &[&format!("policy={policy}")]);
        assert_eq!(results.record.outgoing.delivered, 600, "{policy}");
        assert_eq!(
            log.calls.iter().filter(|(call, _)| call.is_complete()).count(),
            600,
            "{policy}"
        );
        assert!(log.dials < log.calls.len(), "{policy} batches some faxes");
    }
}
