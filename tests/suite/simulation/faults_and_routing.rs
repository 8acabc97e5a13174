//! Tests of the faults and drains (graceful shutdowns) that a scenario imposes on the network, and
//! of how callers and clients choose a server: by load balancers, alternative numbers and server
//! lists.

use faxsim::protocol::{Message, Node};
use faxsim::record::{JobCounts, Record};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Departure, Observer, TraceEvent};
use faxsim::units::{Span, Time};

/// Two servers on a LAN, one client and one facsimile (a remote fax machine). Each
/// test activates traffic and appends its own faults. Server 14 has index 0, and server 15 index 1.
/// A caller that gets no answer retries after the default of three minutes.
const NETWORK: &str = r#"
policy = "patent"
equipment = "1993"
length = "1 h"

[lans.lan11]

[servers.server14]
lan = "lan11"
lines = 2

[servers.server15]
lan = "lan11"

[load-balancers.ward]
servers = ["server14", "server15"]

[clients.pc52]
lan = "lan11"
server = "server14"
read-after = "1 min"

[facsimiles.fax57]
lines = 4

[documents.letter]
pages = ["itu1"]

[[traffic]]
name = "sent"
active = false
from = "pc52"
to = "fax57"
documents = "letter"
at = "10 min"

[[traffic]]
name = "received"
active = false
from = "fax57"
to = "pc52"
documents = "letter"
at = "10 min"
redials = 2
"#;

/// Records every trace event with its time.
#[derive(Default)]
struct EventLog(Vec<(Time, TraceEvent)>);

impl Observer for EventLog {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        self.0.push((now, *event));
    }
}

impl EventLog {
    /// Returns the times of the events that match `predicate`.
    fn times(&self, predicate: impl Fn(&TraceEvent) -> bool) -> Vec<Span> {
        let matching = self.0.iter().filter(|(_, event)| predicate(event));
        matching.map(|(at, _)| at.since(Time::ZERO)).collect()
    }

    /// Returns the times at which a client or facsimile started sending a document to the server
    /// with index `server`: 0 for server 14, and 1 for server 15.
    fn document_times_to_server(&self, server: u32) -> Vec<Span> {
        self.times(|event| match event {
            TraceEvent::Departure(Departure { from, to: Node::Server(to), message, .. }) => {
                to.0 == server
                    && !matches!(from, Node::Server(_))
                    && matches!(message, Message::Image { .. })
            }
            _ => false,
        })
    }

    /// Returns the times at which a draining server shut down.
    fn drain_stop_times(&self) -> Vec<Span> {
        self.times(|event| matches!(event, TraceEvent::Drained(_)))
    }
}

/// Runs [`NETWORK`] with the TOML `sections` appended and the `--set` options in `set`.
fn run(sections: &[&str], set: &[&str]) -> (Record, EventLog) {
    let text = format!("{NETWORK}{}", sections.concat());
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("story.toml", &text, &Overrides { seed: None, set })
        .unwrap_or_else(|error| panic!("{error}"));
    let scenario = &loaded.scenario;
    let mut log = EventLog::default();
    let finished = simulation::run(scenario, &mut log, &mut |_| true);
    (finished.expect("the run is not cancelled").results(scenario).record, log)
}

/// A permanent failure of server 14's modem, without which it can neither make nor
/// answer calls.
const MODEM_FAULT: &str = "[[faults]]\nname = \"unit\"\npart = \"server14.modem\"\nat = \"0 s\"\n";
/// Server 14 is down from the start, and never restarts unless a test appends a repair time.
const CRASH: &str = "[[faults]]\nname = \"stop\"\npart = \"server14\"\nat = \"0 s\"\n";
/// Server 14 takes no new jobs from minute 5 to minute 25, and shuts down once it has none left.
const DRAIN: &str =
    "[[drains]]\nname = \"drain\"\nserver = \"server14\"\nat = \"5 min\"\nfor = \"20 min\"\n";

fn minutes(minutes: u64) -> Span {
    Span::from_secs(minutes * 60)
}

/// The counts for a single job that is delivered.
const ONE_DELIVERED: JobCounts = JobCounts {
    offered: 1,
    delivered: 1,
    rejected: 0,
    failed: 0,
    lost: 0,
    pending: 0,
    in_flight: 0,
};

#[test]
fn several_lines_fail_at_once_and_are_repaired_together() {
    let fault = |lines: u32| {
        format!(
            "[[faults]]\npart = \"server14.line\"\nlines = {lines}\nat = \"0 s\"\n\
             repair-after = \"11 min\"\n"
        )
    };
    // The call comes at 10 min. If it is not answered, its retry comes after the repair.
    for (failed_lines, not_answered) in [(1, 0), (2, 1)] {
        let (record, _) = run(&[&fault(failed_lines)], &["received.active=true"]);
        assert_eq!(record.incoming, ONE_DELIVERED);
        assert_eq!(record.servers[0].not_answered, not_answered, "{failed_lines} of 2 lines fail");
    }
    let two_calls = ["received.active=true", "received.at=['12 min', '721 s']"];
    let (record, _) = run(&[&fault(2)], &two_calls);
    assert_eq!(record.servers[0].not_answered, 0, "both lines are repaired");
}

/// The line stays off-hook for ten minutes after the first call. The second caller gets no answer
/// at 15 and 18 minutes, and gets through at 21.
#[test]
fn line_stuck_off_hook_is_free_after_repair() {
    let hook_fault =
        "[[faults]]\npart = \"server14.hook\"\nat = \"0 s\"\nrepair-after = \"10 min\"\n";
    let set = ["server14.lines=1", "received.active=true", "received.at=['10 min', '15 min']"];
    let (record, log) = run(&[hook_fault], &set);
    assert_eq!(record.incoming.delivered, 2);
    assert_eq!(record.servers[0].not_answered, 2);
    let second_fax_start = log.document_times_to_server(0)[1];
    assert!((minutes(21)..minutes(22)).contains(&second_fax_start), "{second_fax_start}");
}

/// The hung line does not answer the first call. Only a call that was answered can leave a line off-hook, so the
/// redial after the repair gets through.
#[test]
fn hung_line_does_not_get_stuck_off_hook() {
    let hook_fault = "[[faults]]\npart = \"server14.hook\"\nat = \"0 s\"\n";
    let hung_line = "[[faults]]\npart = \"server14.line\"\nhangs = true\nat = \"0 s\"\n\
                     repair-after = \"12 min\"\n";
    let (record, log) =
        run(&[hook_fault, hung_line], &["server14.lines=1", "received.active=true"]);
    assert_eq!(record.incoming.delivered, 1);
    assert!(log.document_times_to_server(0)[0] > minutes(12));
}

/// Server 15 takes the fax over only if it is submitted while server 14's image processing is slow.
#[test]
fn slowed_imaging_causes_a_takeover_until_repaired() {
    let slow = "[[faults]]\npart = \"server14.imaging\"\nat = \"0 s\"\nslows-to = 0.01\n\
                repair-after = \"20 min\"\n";
    let (record, _) = run(&[slow], &["sent.active=true"]);
    assert_eq!((record.outgoing, record.takeovers.len()), (ONE_DELIVERED, 1));
    let (record, _) = run(&[slow], &["sent.active=true", "sent.at=21 min"]);
    assert_eq!((record.outgoing, record.takeovers.len()), (ONE_DELIVERED, 0));
}

/// The slowdown starts 0.7 s after the fax is submitted, while server 14 is working on it. The fax
/// is delayed, but not handed over.
#[test]
fn slowed_imaging_finishes_the_work_in_progress() {
    let slow = "[[faults]]\nname = \"slow\"\npart = \"server14.imaging\"\nat = \"600700 ms\"\n\
                slows-to = 0.1\n";
    let first_send_seconds = |fault_option: &str| {
        let (record, log) = run(&[slow], &["sent.active=true", fault_option]);
        assert_eq!((record.outgoing, record.takeovers.len()), (ONE_DELIVERED, 0));
        let send_times = log.times(|event| match event {
            TraceEvent::Departure(departure) => {
                matches!(departure.message, Message::CodedData { .. })
            }
            _ => false,
        });
        send_times[0].as_secs_f64()
    };
    let slowed = first_send_seconds("slow.active=true");
    let normal = first_send_seconds("slow.active=false");
    assert!((2.0..9.0).contains(&(slowed - normal)), "{slowed} s instead of {normal} s");
}

#[test]
fn random_fault_time_lies_within_its_window() {
    let fault = "[[faults]]\npart = \"server14.modem\"\nbetween = [\"10 min\", \"50 min\"]\n";
    // A call comes every minute, so the first unanswered one shows when the fault began.
    let first_unanswered_time = |seed: u64| {
        let seed_option = format!("seed={seed}");
        let set = ["received.active=true", "received.redials=0", "received.at=0 s", &seed_option];
        let call_times: Vec<_> = (0..60).map(|minute| format!("'{minute} min'")).collect();
        let call_times_option = format!("received.at=[{}]", call_times.join(","));
        let set: Vec<_> = set.into_iter().chain([call_times_option.as_str()]).collect();
        let (_, log) = run(&[fault], &set);
        log.times(|event| matches!(event, TraceEvent::NotAnswered { .. }))[0]
    };
    let times: Vec<_> = (1..9).map(first_unanswered_time).collect();
    assert!(times.iter().all(|at| (minutes(10)..=minutes(51)).contains(at)), "{times:?}");
    assert!(times.iter().any(|at| *at != times[0]), "the time varies with the seed");
    assert_eq!(first_unanswered_time(1), times[0], "the same seed gives the same time");
}

#[test]
fn inactive_entries_have_no_effect() {
    let (record, _) = run(&[MODEM_FAULT, DRAIN], &[]);
    assert_eq!((record.incoming, record.outgoing), (JobCounts::default(), JobCounts::default()));
    let set = ["received.active=true", "unit.active=false", "drain.active=false"];
    let (record, log) = run(&[MODEM_FAULT, DRAIN], &set);
    assert_eq!((record.incoming, record.servers[0].not_answered), (ONE_DELIVERED, 0));
    assert!(log.drain_stop_times().is_empty());
}

#[test]
fn first_available_server_of_a_load_balancer_answers() {
    // The option `pc52.number=ward` makes callers dial the load balancer.
    for policy in ["policy=conventional", "policy=patent"] {
        let set = [policy, "received.active=true", "pc52.number=ward"];
        let (record, log) = run(&[], &set);
        assert_eq!(record.incoming, ONE_DELIVERED);
        assert_eq!(
            (log.document_times_to_server(0).len(), log.document_times_to_server(1).len()),
            (1, 0)
        );
        for fault in [MODEM_FAULT, CRASH] {
            let (record, log) = run(&[fault], &set);
            assert_eq!((record.incoming, record.servers[0].not_answered), (ONE_DELIVERED, 0));
            assert_eq!(
                (log.document_times_to_server(0).len(), log.document_times_to_server(1).len()),
                (0, 1)
            );
        }
    }
    let set = ["received.active=true", "pc52.number=ward", "server14.lines=1"];
    let (record, log) = run(&[], &[&set[..], &["received.at=['10 min', '601 s']"]].concat());
    assert_eq!(record.incoming.delivered, 2);
    assert_eq!(
        (log.document_times_to_server(0).len(), log.document_times_to_server(1).len()),
        (1, 1),
        "one line each"
    );
}

#[test]
fn retries_rotate_through_alternative_numbers() {
    let set = ["received.active=true", "received.other-numbers=['server15']"];
    let (record, log) = run(&[MODEM_FAULT], &set);
    assert_eq!((record.incoming, record.servers[0].not_answered), (ONE_DELIVERED, 1));
    let at = log.document_times_to_server(1)[0];
    assert!((minutes(13)..minutes(14)).contains(&at), "{at}");
    // Now the modems of both servers fail.
    let (record, _) =
        run(&[MODEM_FAULT, &MODEM_FAULT.replace("14", "15").replace("\"unit\"", "\"two\"")], &set);
    assert_eq!(record.incoming.rejected, 1);
    let not_answered: Vec<_> = record.servers.iter().map(|server| server.not_answered).collect();
    assert_eq!(not_answered, [2, 1], "the client's number, the other one, the client's again");
}

#[test]
fn drained_server_stops_when_empty_and_accepts_no_jobs() {
    let set = ["received.active=true", "pc52.number=ward", "sent.active=true"];
    let (record, log) = run(&[DRAIN], &set);
    assert_eq!(log.drain_stop_times(), [minutes(5) + Span::from_secs(1)]);
    assert_eq!((record.incoming, record.outgoing), (ONE_DELIVERED, ONE_DELIVERED));
    assert_eq!(log.document_times_to_server(1).len(), 1, "the call goes to the other server");
    let submitted_at = log.document_times_to_server(0)[0];
    assert_eq!(submitted_at, minutes(25), "the client waits for its only server");
}

#[test]
fn draining_server_stays_up_while_it_has_work() {
    let set = ["received.active=true", "pc52.read-after=10 min", "drain.at=11 min"];
    let (record, log) = run(&[DRAIN], &set);
    assert_eq!(record.incoming, ONE_DELIVERED);
    let stopped_at = log.drain_stop_times()[0];
    assert!((minutes(20)..minutes(22)).contains(&stopped_at), "{stopped_at}");
    let (record, log) = run(&[DRAIN], &[&set[..], &["drain.for=5 min"]].concat());
    assert_eq!(
        (record.incoming, log.drain_stop_times().len()),
        (ONE_DELIVERED, 0),
        "the server is never empty during the drain"
    );
}

/// The crash lasts from minute 10 to minute 25. The drain ends at minute 10 in the first run and at
/// minute 27 in the second, where the call at minute 26 therefore goes unanswered.
#[test]
fn server_restarts_only_after_both_fault_and_drain_end() {
    let crash = format!("{CRASH}repair-after = \"15 min\"\n");
    let set = ["received.active=true", "received.at=26 min", "stop.at=10 min"];
    let (record, _) = run(&[DRAIN, &crash], &[&set[..], &["drain.for=5 min"]].concat());
    assert_eq!((record.incoming, record.servers[0].not_answered), (ONE_DELIVERED, 0));
    let (record, _) = run(&[DRAIN, &crash], &[&set[..], &["drain.for=22 min"]].concat());
    assert_eq!((record.incoming, record.servers[0].not_answered), (ONE_DELIVERED, 1));
}

/// Options that submit one fax at 10 min, from a client that can fail over from server 14 to
/// server 15.
const FAILOVER_OPTIONS: [&str; 3] =
    ["policy=hardened", "sent.active=true", "pc52.server=['server14', 'server15']"];

#[test]
fn client_submits_to_its_first_available_server() {
    let submissions_per_server = |sections: &[&str], set: &[&str]| {
        let (_, log) = run(sections, &[&FAILOVER_OPTIONS[..], set].concat());
        [0, 1].map(|server| log.document_times_to_server(server).len())
    };
    assert_eq!(submissions_per_server(&[], &[]), [1, 0]);
    assert_eq!(submissions_per_server(&[CRASH], &[]), [0, 1]);
    assert_eq!(submissions_per_server(&[DRAIN], &[]), [0, 1]);
    assert_eq!(submissions_per_server(&[CRASH], &["policy=patent"]), [0, 1]);
}

/// Server 14 crashes 200 ms into the submission.
#[test]
fn interrupted_submission_goes_to_the_next_server() {
    let (_, log) = run(&[CRASH], &[&FAILOVER_OPTIONS[..], &["stop.at=600200 ms"]].concat());
    assert_eq!(log.document_times_to_server(0), [minutes(10)]);
    assert_eq!(log.document_times_to_server(1), [minutes(10) + Span::from_millis(200)]);
}

#[test]
fn pending_submission_goes_to_the_first_server_to_restart() {
    let second_crash = "[[faults]]\npart = \"server15\"\nat = \"0 s\"\nrepair-after = \"20 min\"\n";
    let (_, log) = run(&[CRASH, second_crash], &FAILOVER_OPTIONS);
    assert_eq!(
        (log.document_times_to_server(0).len(), log.document_times_to_server(1)),
        (0, vec![minutes(20)])
    );
}
