//! Calls, lines and trunks as sites have them: calls that break and go on, trunks that are full or fail, hours for calls,
//! urgent faxes, and what held faxes up.

use faxsim::record::causes::{Cause, FailureReason, LatencyBreakdown};
use faxsim::record::{JobCounts, Results};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Observer, Outcome, Settlement, TraceEvent};
use faxsim::units::{Span, Time};

/// What became of each fax, by its number from 1.
#[derive(Default)]
struct Ends(Vec<(Settlement, Time, LatencyBreakdown)>);

impl Observer for Ends {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn reckon(&mut self, now: Time, job: &Settlement, reckoning: &LatencyBreakdown) {
        assert_eq!(reckoning.spent.total(), now.since(job.arrived), "every moment has one cause");
        self.0.push((*job, now, *reckoning));
    }
}

impl Ends {
    /// When each was delivered, in seconds; nothing for those that were not.
    fn delivered(&self) -> Vec<Option<u64>> {
        let mut ends: Vec<_> = self.0.iter().collect();
        ends.sort_by_key(|(job, ..)| job.job);
        let second = |at: Time| at.as_nanos() / 1_000_000_000;
        let is_there = |job: &Settlement| job.outcome == Some(Outcome::Delivered);
        ends.into_iter().map(|(job, at, _)| is_there(job).then(|| second(*at))).collect()
    }
}

fn play(text: &str, set: &[&str]) -> (Results, Ends) {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("site.toml", text, &Overrides { seed: None, set });
    let scenario = loaded.unwrap_or_else(|problem| panic!("{problem}")).scenario;
    let mut ends = Ends::default();
    let run = simulation::run(&scenario, &mut ends, &mut |_| true).expect("nobody stops it");
    (run.results(&scenario), ends)
}

fn outgoing(text: &str, set: &[&str]) -> JobCounts {
    play(text, set).0.record.outgoing
}

#[test]
fn a_server_goes_on_with_the_pages_that_are_left() {
    const REPORTS: &str = r#"
length = "20 d"
rules = "conventional"
[servers.fax]
lines = 20
[facsimiles.remote]
modem = "14400 V.17"
ecm = true
coding = "MMR"
lines = 10000
fails-in-page = 0.05
[documents.report]
pages = ["itu1"]
count = 20
[[traffic]]
rate = "20 /h"
"#;
    // 20 pages get through with at most two failures among them: a negative binomial distribution.
    let expected = 0.905;
    for rules in ["rules=conventional", "rules=seed", "rules=hardened"] {
        let jobs = outgoing(REPORTS, &[rules]);
        let share = jobs.delivered as f64 / jobs.offered as f64;
        assert!((share - expected).abs() < 0.012, "{rules}: {share}");
    }
    // The same where the length of calls is given: it is shared evenly by the pages.
    let given = ["documents.report.holding-time=\"20 min\""];
    let jobs = outgoing(REPORTS, &given);
    assert!((jobs.delivered as f64 / jobs.offered as f64 - expected).abs() < 0.012);
}

#[test]
fn a_documents_calls_share_its_holding_time() {
    const CUT: &str = r#"
length = "2 h"
rules = "conventional"
setup-time = "0 s"
[servers.a]
[documents.call]
pages = ["itu1", "itu1", "itu1", "itu1"]
holding-time = "20 min"
[[traffic]]
at = "0 s"
[[faults]]
part = "a.line"
at = "13 min"
repair-after = "1 s"
"#;
    // Two of four pages were through after 10 of 20 min; the other two take 10 min again.
    let (_, ends) = play(CUT, &["servers.a.imaging-rate=\"1000 Gbit/s\""]);
    assert_eq!(ends.delivered(), [Some((13 + 1 + 10) * 60)]);
}

#[test]
fn dials_limit_all_calls_of_a_fax() {
    const DIALS: &str = r#"
length = "5 d"
rules = "conventional"
[servers.fax]
lines = 20
[facsimiles.remote]
lines = 10000
busy = 0.85
fails-before-page = 0.9
[[traffic]]
rate = "20 /h"
"#;
    let (_, ends) = play(DIALS, &[]);
    assert_eq!(ends.0.iter().map(|(job, ..)| job.dials).max(), Some(12));
}

#[test]
fn a_facsimile_begins_with_the_first_page_again_unless_it_resumes() {
    const RECEIVED: &str = r#"
length = "1 h"
setup-time = "0 s"
[servers.a]
[facsimiles.fax]
[documents.call]
pages = ["itu1", "itu1"]
holding-time = "10 min"
[[traffic]]
from = "fax"
at = "0 s"
redial-after = "60 s"
[[faults]]
part = "a.line"
at = "6 min"
repair-after = "1 s"
"#;
    for rules in ["rules=conventional", "rules=seed", "rules=hardened"] {
        let stored = |set: &[&str]| {
            let (_, ends) = play(RECEIVED, &[&[rules], set].concat());
            let (job, ..) = &ends.0[0];
            job.stored.expect("it is stored").as_nanos() / 60_000_000_000
        };
        assert_eq!((stored(&[]), stored(&["facsimiles.fax.resumes=true"])), (17, 12), "{rules}");
    }
}

/// Letters of ten minutes for a server, more than its trunk carries at once.
const TRUNK: &str = r#"
length = "12 h"
rules = "conventional"
setup-time = "0 s"
[servers.a]
lines = 4
imaging-rate = "1000 Gbit/s"
[servers.b]
lines = 4
imaging-rate = "1000 Gbit/s"
[trunks.sip]
channels = 4
[terminals.ta]
server = "a"
[terminals.tb]
server = "b"
[documents.call]
pages = ["itu1"]
holding-time = "10 min"
[[traffic]]
name = "first"
from = "ta"
interval = "1 s"
at-most = 4
[[traffic]]
name = "second"
from = "tb"
interval = "20 s"
at-most = 12
"#;

#[test]
fn no_channel_is_idle_while_a_fax_waits_that_could_use_it() {
    let stops = format!("{TRUNK}[[faults]]\npart = \"a\"\nat = \"5 min\"\n");
    let (results, ends) = play(&stops, &[]);
    let last = ends.delivered().into_iter().flatten().max();
    assert_eq!(last, Some(5 * 60 + 3 * 600), "three rounds of four after the first server stops");
    assert!(results.run.causes[0].mean(Cause::Channel) > Some(60.0));
}

#[test]
fn servers_share_one_queue_for_the_channels_of_a_trunk() {
    let both =
        ["traffic.first.interval=\"40 s\"", "traffic.first.at-most=5", "trunks.sip.channels=1"];
    let order = |set: &[&str]| {
        let (_, ends) = play(TRUNK, &[&both, set].concat());
        let mut done: Vec<_> =
            ends.0.iter().map(|(job, at, _)| (*at, job.arrived, job.flow)).collect();
        done.sort_unstable();
        done.into_iter().map(|(_, arrived, flow)| (flow, arrived)).collect::<Vec<_>>()
    };
    let first_come = order(&[]);
    assert!(first_come.iter().map(|(_, arrived)| arrived).is_sorted(), "{first_come:?}");
    let urgent = order(&["traffic.first.priority=1"]);
    let flows: Vec<_> = urgent.iter().skip(1).map(|(flow, _)| *flow).collect();
    assert!(flows.is_sorted(), "all of the urgent ones come first: {urgent:?}");
}

/// Three channels for twelve lines.
const FULL: &str = r#"
length = "100 h"
rules = "conventional"
[servers.fax]
lines = 12
[trunks.sip]
channels = 3
[[traffic]]
rate = "120 /h"
"#;

#[test]
fn a_provider_rejects_calls_beyond_its_channels_or_the_server_counts_them() {
    let within = |set: &[&str]| {
        let (results, _) = play(FULL, set);
        let values = results.values();
        let value = |name: &str| values.iter().find(|it| it.name == name).unwrap().value.unwrap();
        (
            value("outgoing.within(5 min)"),
            value("outgoing.spent.pauses"),
            value("outgoing.spent.channel"),
        )
    };
    let (waits, pauses, channel) = within(&[]);
    assert!(waits > 0.999 && pauses == 0.0 && channel > 5.0);
    let (busy, pauses, channel) = within(&["trunks.sip.when-full=busy"]);
    // A model of M/G/3 with redials after 184 s says 88.6 %.
    // The retry intervals count for the full trunk that caused them.
    assert!((0.87..0.90).contains(&busy) && pauses == 0.0 && channel > 20.0, "{busy}");
    let (no_answer, ..) = within(&["trunks.sip.when-full=no-answer"]);
    assert!(no_answer < busy, "the pause after no answer is longer: {no_answer}");
}

#[test]
fn a_trunk_fails_and_another_takes_what_it_cannot() {
    const DOWN: &str = r#"
[servers.fax]
lines = 4
[trunks.sip]
channels = 4
[trunks.spare]
channels = 1
servers = ["fax"]
[[traffic]]
rate = "100 /h"
[[faults]]
part = "sip"
at = "10 h"
repair-after = "2 h"
"#;
    let alone = DOWN.replace("[trunks.spare]\nchannels = 1\nservers = [\"fax\"]\n", "");
    let (results, _) = play(&alone, &[]);
    let causes = &results.run.causes[0];
    // Those that came in the first 64 of 120 min: 12 dials, and pauses of 5 min.
    assert!(
        (85..=130).contains(&results.record.outgoing.abandoned),
        "{:?}",
        results.record.outgoing
    );
    assert_eq!(causes.ends.get(&FailureReason::Outage), Some(&results.record.outgoing.abandoned));
    assert!(outgoing(DOWN, &[]).abandoned < 10, "one channel carries most of them");
    assert_eq!(outgoing(DOWN, &["trunks.spare.channels=4"]).abandoned, 0);
}

#[test]
fn channels_are_kept_for_one_direction_and_shared_with_other_calls() {
    // 6 erlang of callers on 10 channels, beside 20 erlang of faxes that could fill them all.
    const BOTH: &str = r#"
length = "100 h"
rules = "conventional"
[servers.fax]
lines = 40
imaging-rate = "1000 Gbit/s"
storage = "1000 GiB"
[trunks.sip]
channels = 10
[documents.letter]
pages = ["itu1"]
holding-time = "2 min"
[[traffic]]
name = "in"
from = "remote"
rate = "180 /h"
redials = 0
[[traffic]]
name = "out"
rate = "0 /h"
expires-after = "1 h"
"#;
    let blocked = |set: &[&str]| {
        let jobs = play(BOTH, set).0.record.incoming;
        jobs.refused as f64 / jobs.offered as f64
    };
    let near = |value: f64, expected: f64| {
        assert!((value - expected).abs() < 0.01, "{value} for {expected}");
    };
    // Erlang B for 6 erlang.
    near(blocked(&[]), 0.0431);
    let many = "traffic.out.rate=\"600 /h\"";
    assert!(blocked(&[many]) > 0.5);
    near(blocked(&[many, "trunks.sip.incoming-only=10"]), 0.0431);
    near(blocked(&["trunks.sip.outgoing-only=4"]), 0.2649);
    // 4 erlang of voice calls make 10 erlang in all.
    near(blocked(&["trunks.sip.other-traffic=\"4 erlang\""]), 0.2146);
    // A call that is forwarded takes two channels: five at once.
    near(blocked(&["traffic.in.channels=2"]), 0.3604);
}

#[test]
fn a_modem_that_hangs_lets_callers_ring() {
    const HANGS: &str = r#"
length = "400 h"
[servers.fax]
lines = 4
[documents.letter]
pages = ["itu1"]
holding-time = "2 min"
[[traffic]]
from = "remote"
rate = "30 /h"
redials = 0
[[faults]]
part = "fax.line"
at = "0 s"
hangs = true
"#;
    let (results, _) = play(HANGS, &[]);
    let jobs = results.record.incoming;
    let unanswered =
        results.run.causes[1].ends[&FailureReason::CallerUnanswered] as f64 / jobs.offered as f64;
    // The first line rings for 64 s; who calls meanwhile is answered on the next.
    let expected = 1.0 - (30.0 * 64.0 / 3_600.0) / (1.0 + 30.0 * 64.0 / 3_600.0);
    assert!((unanswered - expected).abs() < 0.02, "{unanswered} for {expected}");
}

#[test]
fn a_machine_that_is_switched_off_answers_later_or_never() {
    const OFF: &str = r#"
start = "Mon 11:00"
length = "6 h"
[servers.fax]
lines = 4
[facsimiles.customer]
[documents.letter]
pages = ["itu1"]
holding-time = "1 min"
[[traffic]]
at = ["11:10", "11:30", "11:50", "12:10", "12:30", "12:50", "13:10", "13:30", "13:50"]
"#;
    let fault =
        format!("{OFF}[[faults]]\npart = \"customer\"\nat = \"12:00\"\nrepair-after = \"2 h\"\n");
    for (text, set) in [(&*fault, &[][..]), (OFF, &["facsimiles.customer.hours=\"14:00-12:00\""])] {
        let arrived: Vec<_> = play(text, set).1.delivered().iter().map(Option::is_some).collect();
        assert_eq!(arrived, [true, true, true, false, false, false, true, true, true], "{set:?}");
    }
}

#[test]
fn a_fax_whose_server_stops_in_its_call_waits_for_that_server() {
    const STOPS: &str = r#"
rules = "hardened"
length = "6 h"
[servers.fax]
[documents.letter]
pages = ["itu1"]
holding-time = "10 min"
[[traffic]]
at = "0 s"
[[faults]]
part = "fax"
at = "5 min"
repair-after = "2 h"
"#;
    let (results, ends) = play(STOPS, &[]);
    assert_eq!(results.record.outgoing.delivered, 1);
    assert_eq!(ends.0[0].2.spent.on(Cause::Down), Span::from_secs(2 * 3_600));
}

#[test]
fn pauses_between_dials_can_be_a_list() {
    const PAUSES: &str = r#"
length = "3 h"
setup-time = "0 s"
[servers.fax]
dials = 5
redial-after-busy = ["5 min", "5 min", "15 min", "40 min"]
[facsimiles.customer]
busy = 1
[[traffic]]
at = "0 s"
"#;
    let (results, ends) = play(PAUSES, &[]);
    let (job, at, reckoning) = &ends.0[0];
    assert_eq!((job.dials, reckoning.end), (5, Some(FailureReason::Busy)));
    assert_eq!(reckoning.spent.on(Cause::Pause), Span::from_secs((5 + 5 + 15 + 40) * 60));
    assert!(
        at.since(Time::ZERO) < Span::from_secs(66 * 60) && results.record.outgoing.abandoned == 1
    );
}

#[test]
fn toll_calls_go_out_within_their_hours() {
    const TOLL: &str = r#"
rules = "conventional"
start = "Fri 09:00"
length = "4 d"
setup-time = "0 s"
[servers.fax]
lines = 1
imaging-rate = "1000 Gbit/s"
[documents.letter]
pages = ["itu1"]
holding-time = "1 h"
[[traffic]]
name = "toll"
at = ["Fri 10:00", "Fri 18:00", "Sat 11:00", "Mon 06:50", "Mon 07:00", "Mon 07:10"]
hours = "Mon-Fri 17:00-08:30, Sat, Sun"
expires-after = "3 h"
"#;
    let hour =
        |days: u64, hour: u64, minute: u64| Some(((days * 24 + hour - 9) * 60 + minute) * 60);
    for rules in ["rules=conventional", "rules=seed", "rules=hardened"] {
        // The last has waited for a line when the hours end; its three hours go on in the evening.
        let expected = [
            hour(0, 18, 0),
            hour(0, 19, 0),
            hour(1, 12, 0),
            hour(3, 7, 50),
            hour(3, 8, 50),
            hour(3, 18, 0),
        ];
        assert_eq!(play(TOLL, &[rules]).1.delivered(), expected, "{rules}");
    }
}

#[test]
fn an_urgent_fax_passes_a_newsletter_wherever_that_waits() {
    const NEWSLETTER: &str = r#"
length = "12 h"
[servers.fax]
lines = 4
[documents.letter]
pages = ["itu1"]
holding-time = "2 min"
[[traffic]]
name = "newsletter"
at = "0 s"
batch = 1000
expires-after = "1 d"
[[traffic]]
name = "urgent"
at = "1 min"
priority = 1
"#;
    for rules in ["rules=conventional", "rules=seed", "rules=hardened"] {
        let urgent = *play(NEWSLETTER, &[rules]).1.delivered().last().expect("all are told of");
        assert!(urgent.is_some_and(|at| at < 5 * 60), "{rules}: {urgent:?}");
    }
}

#[test]
fn what_held_faxes_up_is_said_and_why_some_were_given_up() {
    const FLYERS: &str = r#"
rules = "conventional"
length = "1 h"
[servers.fax]
lines = 60
[documents.flyer]
pages = ["itu1"]
holding-time = "30 s"
[[traffic]]
at = "0 s"
batch = 1000
"#;
    let held_by = |set: &[&str]| {
        let (results, _) = play(FLYERS, set);
        let causes = &results.run.causes[0];
        let mean = |cause| causes.mean(cause).unwrap();
        let not_calls = Cause::ALL.iter().copied().filter(|&cause| cause != Cause::Call);
        (not_calls.max_by(|&a, &b| mean(a).total_cmp(&mean(b))), causes.ends.clone())
    };
    let none = std::collections::BTreeMap::new();
    assert_eq!(held_by(&["servers.fax.storage=\"10 GiB\""]), (Some(Cause::Coding), none.clone()));
    let fast = [
        "servers.fax.imaging-rate=\"1 Gbit/s\"",
        "servers.fax.storage=\"10 GiB\"",
        "lans.lan.ideal=true",
    ];
    assert_eq!(held_by(&fast), (Some(Cause::Line), none));
    let ends = held_by(
        &[&fast[..], &["servers.fax.lines=1", "traffic.1.expires-after=\"10 min\""]].concat(),
    )
    .1;
    assert_eq!(ends.keys().collect::<Vec<_>>(), [&FailureReason::Expired]);
    let (results, _) = play(
        FLYERS,
        &[
            "servers.fax.storage=\"300 kB\"",
            "servers.fax.low-water=\"0 B\"",
            "documents.flyer.count=9",
        ],
    );
    assert_eq!(results.run.causes[0].ends[&FailureReason::TooLarge], 1000);
}
