//! Tests of the services for senders in patent paragraph \[0007\]: multiple recipients, deferred
//! sending, expiry, priorities and retries. Most tests run under every built-in policy. A document
//! with several recipients becomes one job per recipient.

use faxsim::ids::JobId;
use faxsim::protocol::Node;
use faxsim::record::Record;
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, Departure, Observer, Outcome, TraceEvent};
use faxsim::units::{Span, Time};

/// PC 52 sends a letter to three remote fax machines and two other clients.
const BROADCAST: &str = include_str!("../../../scenarios/services/broadcast.toml");
/// A notice is posted at 10 s for three readers, and expires ten minutes later. One reader is too
/// slow.
const BOARD: &str = include_str!("../../../scenarios/services/board.toml");
/// A document is passed from one recipient to the next, three in all.
const CIRCULATION: &str = include_str!("../../../scenarios/services/circulation.toml");
/// A fax is to be sent at 300 s. Before that, the fault `restart14` takes its server down for a
/// minute.
const DEFERRED: &str = include_str!("../../../scenarios/services/deferred.toml");
/// A fax to an always busy number is submitted at 10 s, and expires ten minutes later.
const EXPIRING: &str = include_str!("../../../scenarios/services/dropped.toml");
/// Four faxes compete for one line. Job 1 gets it, and job 4 is urgent.
const PRIORITY: &str = include_str!("../../../scenarios/services/priority.toml");
/// Three faxes, with a limit of three call attempts each. The first number is always busy, the
/// second never answers, and the call to the third drops once.
const RETRIES: &str = include_str!("../../../scenarios/services/retries.toml");

fn load_scenario(text: &str, policy: &str, set: &[&str]) -> Scenario {
    let set = set.iter().map(|&option| option.to_owned());
    let set = set.chain([format!("policy={policy}")]).collect();
    let loaded = scenario::parse("services.toml", text, &Overrides { seed: None, set });
    loaded.unwrap_or_else(|error| panic!("{error}")).scenario
}

/// Records the progress of each job.
#[derive(Default)]
struct JobLog {
    /// When a server started sending each job to a facsimile.
    started: Vec<(JobId, Time)>,
    /// The jobs for which a read receipt (message **R**) was sent to a client.
    read_receipts: Vec<JobId>,
    /// How and when each job ended.
    ended: Vec<(JobId, Outcome, Time)>,
}

impl Observer for JobLog {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::Departure(Departure { to: Node::Facsimile(_), message, .. }) => {
                self.started.extend(message.job().map(|job| (job, now)));
            }
            TraceEvent::Departure(Departure { to: Node::Client(_), message, .. })
                if message.letter() == 'R' =>
            {
                self.read_receipts.extend(message.job());
            }
            TraceEvent::Settled(settlement) => {
                let outcome = settlement.outcome.expect("nothing is left in flight");
                self.ended.push((settlement.job, outcome, now));
            }
            _ => {}
        }
    }
}

/// Runs the scenario `text` and returns the progress of its jobs.
fn log_jobs(text: &str, policy: &str, set: &[&str]) -> JobLog {
    let scenario = load_scenario(text, policy, set);
    let mut log = JobLog::default();
    simulation::run(&scenario, &mut log, &mut |_| true).expect("the run is not cancelled");
    log
}

/// Runs the scenario `text` and returns the run's record.
fn simulate(text: &str, policy: &str, set: &[&str]) -> Record {
    let scenario = load_scenario(text, policy, set);
    let run = simulation::run(&scenario, &mut (), &mut |_| true);
    run.expect("the run is not cancelled").results(&scenario).record
}

fn seconds(seconds: u64) -> Time {
    Time::ZERO + Span::from_secs(seconds)
}

#[test]
fn broadcast_reaches_every_recipient() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let record = simulate(BROADCAST, built_in.name, &["length=30 min"]);
        let counts = (record.outgoing.delivered, record.internal.delivered, record.duplicates);
        assert_eq!(counts, (3, 2, 0), "{}", built_in.name);
    }
}

/// The size of the broadcast letter as bitmaps: two pages, ITU test charts 1 and 4.
const BITMAP_BYTES: u64 = 2 * 256_608;
/// The disk space for a job's metadata. A job that shares another job's image needs only this.
const METADATA_BYTES: u64 = 128;

#[test]
fn shared_image_is_stored_and_encoded_once() {
    // Under `conventional`, four of the five jobs are on server 14, which is `servers[0]`, and on
    // no other server.
    let record = simulate(BROADCAST, "conventional", &["length=1000 s"]);
    let server = &record.servers[0];
    assert_eq!(server.disk_max.get(), BITMAP_BYTES + 3 * METADATA_BYTES);
    // The image is processed twice: it is encoded once for all fax machines, and decoded once for
    // PC 53. The imaging rate is 2 Mbit/s, and `imaging_busy` is a fraction of the run's 1,000 s.
    let expected_busy_time = Span::from_secs_f64(2.0 * (BITMAP_BYTES * 8) as f64 / 2e6);
    let busy_time = Span::from_secs_f64(server.imaging_busy * 1_000.0);
    assert!(
        busy_time.as_nanos().abs_diff(expected_busy_time.as_nanos()) < 1_000,
        "{busy_time} and {expected_busy_time}"
    );
}

#[test]
fn shared_image_is_kept_until_its_last_job_finishes() {
    // Vary which job finishes first.
    for read_after in ["1 s", "70 s", "3 min"] {
        let set = [&format!("pc53.read-after={read_after}")[..], "length=40 min"];
        for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
            let record = simulate(BROADCAST, built_in.name, &set);
            assert_eq!(record.jobs().delivered, 5, "{} {read_after}", built_in.name);
            assert_eq!(record.jobs().lost, 0, "{} {read_after}", built_in.name);
        }
    }
}

#[test]
fn bulletin_board_posting_is_read_and_then_expires() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let log = log_jobs(BOARD, built_in.name, &[]);
        let outcomes = log.ended.iter().map(|&(_, outcome, _)| outcome).collect::<Vec<_>>();
        let expected = [Outcome::Delivered, Outcome::Delivered, Outcome::Failed];
        assert_eq!(outcomes, expected, "{}", built_in.name);
        // The unread job ends when the notice expires.
        assert_eq!(log.ended[2].2, seconds(610), "{}", built_in.name);
    }
}

#[test]
fn circulating_document_visits_recipients_in_order_and_each_confirms() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let log = log_jobs(CIRCULATION, built_in.name, &[]);
        let job_numbers = |jobs: &[JobId]| jobs.iter().map(|job| job.0).collect::<Vec<_>>();
        let ended: Vec<_> = log.ended.iter().map(|&(job, ..)| job).collect();
        assert_eq!(job_numbers(&ended), [1, 2, 3], "{}", built_in.name);
        assert_eq!(job_numbers(&log.read_receipts), [1, 2, 3], "{}", built_in.name);
        assert!(log.ended.iter().all(|&(_, outcome, _)| outcome == Outcome::Delivered));
    }
}

#[test]
fn deferred_fax_is_sent_shortly_after_its_send_time() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        for set in [&[][..], &["restart14.active=false"]] {
            let [(_, at)] = log_jobs(DEFERRED, built_in.name, set).started[..] else {
                panic!("{}: expected exactly one call", built_in.name)
            };
            // Image processing and dialling start only at the send time.
            assert!(at >= seconds(300) && at < seconds(320), "{}: {at:?}", built_in.name);
        }
    }
}

#[test]
fn expired_fax_is_abandoned_at_its_deadline() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let [(_, outcome, at)] = log_jobs(EXPIRING, built_in.name, &[]).ended[..] else {
            panic!("{}: expected exactly one document", built_in.name)
        };
        assert_eq!(outcome, Outcome::Failed, "{}", built_in.name);
        assert!(at >= seconds(610) && at < seconds(611), "{}: {at:?}", built_in.name);
    }
}

#[test]
fn urgent_fax_gets_the_next_free_line() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let started = log_jobs(PRIORITY, built_in.name, &[]).started;
        let order: Vec<_> = started.iter().map(|&(job, _)| job.0).collect();
        assert_eq!(order, [1, 4, 2, 3], "{}", built_in.name);
    }
}

#[test]
fn fax_is_abandoned_after_three_failed_attempts() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let record = simulate(RETRIES, built_in.name, &["length=20 min"]);
        let jobs = record.jobs();
        // The dropped call succeeds when it is retried. The other two faxes are abandoned.
        assert_eq!((jobs.delivered, jobs.failed), (1, 2), "{}", built_in.name);
    }
}
