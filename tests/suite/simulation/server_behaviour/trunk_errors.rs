//! The errors and limits of trunks, against probability theory and a recount of the calls.

use faxsim::internals::record::causes::FailureReason;
use faxsim::protocol::CallEnd;
use faxsim::simulation::Direction;

use super::{COUNTING_POLICIES, INSTANT_SERVER, POLICIES, assert_binomial, metric, simulate};

/// A site with a trunk that is never full. The trunk's table is open for more keys.
fn site(traffic: &str) -> String {
    format!(
        "length = '30 d'\nsetup-time = '0 s'\n{INSTANT_SERVER}lines = 400\n\
         [facsimiles.far]\nlines = 1000\n[[traffic]]\n{traffic}\n[trunks.sip]\nchannels = 400\n"
    )
}

#[test]
fn errors_of_trunk_and_remote_machine_are_independent_in_both_directions() {
    let survives = |before: f64, in_page: f64| (1.0 - before) * libm::pow(1.0 - in_page, 3.0);
    for (direction, failed) in
        [("", "outgoing.failed"), ("from = 'far'\nredials = 0", "incoming.rejected")]
    {
        let text = site(&format!("interval = '5 min'\nat-most = 3000\n{direction}"))
            + "fails-before-page = 0.1\nfails-in-page = 0.05";
        for &policy in COUNTING_POLICIES {
            let policy_option = format!("policy={policy}");
            let set = [&*policy_option, "letter.count=3", "fax.tries=1"];
            let (results, log) = simulate(&text, &set);
            assert_binomial(metric(&results, failed), 3_000.0, 1.0 - survives(0.1, 0.05), policy);
            let blamed =
                log.breakdowns.iter().filter(|it| it.end == Some(FailureReason::TrunkErrors));
            let counts = [blamed.count() as f64, metric(&results, "sip.calls.dropped")];
            assert_eq!(
                counts.map(|it| it as u64),
                [metric(&results, failed) as u64; 2],
                "{policy}"
            );

            let remote = ["far.fails-before-page=0.2", "far.fails-in-page=0.1"];
            let (results, _) = simulate(&text, &[&set[..], &remote].concat());
            let both = survives(0.1, 0.05) * survives(0.2, 0.1);
            assert_binomial(metric(&results, failed), 3_000.0, 1.0 - both, policy);
        }
    }
}

#[test]
fn only_the_calls_on_the_faulty_trunk_drop() {
    let text = site("interval = '1 h'\nbatch = 20\nat-most = 4000")
        + "[trunks.overflow]\nchannels = 16\nfails-in-page = 0.05";
    let (results, _) = simulate(&text, &["sip.channels=4", "fax.tries=1"]);
    assert!(metric(&results, "sip.calls.dropped") <= 0.0);
    assert_binomial(metric(&results, "overflow.calls.dropped"), 3_200.0, 0.05, "overflow");
}

#[test]
fn extra_time_is_added_to_each_page_with_or_without_a_holding_time() {
    let timed = site("at = '0 s'\n[[traffic]]\nat = '1 h'\nfrom = 'far'");
    for text in [timed.replace("holding-time = '60 s'\n", ""), timed] {
        let lengths = |extra: &str| {
            let (_, log) = simulate(&text, &["letter.count=4", extra]);
            let lengths = log.calls.iter().map(|(call, end)| end.since(call.dialled).as_secs_f64());
            lengths.collect::<Vec<_>>()
        };
        let [plain, slowed] =
            ["0 s", "7 s"].map(|it| lengths(&format!("sip.extra-time-per-page={it}")));
        let added: Vec<_> = slowed.iter().zip(plain).map(|(a, b)| (a - b).round() as u32).collect();
        assert_eq!(added, [28, 28]);
    }
}

#[test]
fn time_limit_cuts_a_long_fax_which_arrives_only_if_its_server_resumes() {
    let text = site("at = '0 s'") + "max-call-time = '30 min'";
    for &policy in COUNTING_POLICIES {
        let calls = |resumes: &str| {
            let policy = format!("policy={policy}");
            let (_, log) = simulate(
                &text,
                &[&policy, "letter.count=40", "letter.holding-time=40 min", resumes],
            );
            let minutes =
                log.calls.iter().map(|(call, end)| end.since(call.dialled).as_secs_f64() / 60.0);
            (minutes.map(|it| it.round() as u32).collect::<Vec<_>>(), log.breakdowns[0].end)
        };
        assert_eq!(calls("fax.resumes=true"), (vec![30, 10], None), "{policy}");
        assert_eq!(
            calls("fax.resumes=false"),
            (vec![30; 3], Some(FailureReason::CallTooLong)),
            "{policy}"
        );
    }
}

#[test]
fn faxes_of_a_batch_share_the_time_limit_of_their_call() {
    let text = site("at = '0 s'\nbatch = 4") + "max-call-time = '150 s'";
    let (_, log) = simulate(&text, &["far.lines=1", "fax.faxes-per-call=10"]);
    let (third, end) = log.calls[2];
    assert_eq!(third.end, CallEnd::Broken);
    assert!((end.since(log.calls[0].0.dialled).as_secs_f64() - 150.0).abs() < 0.1);
}

#[test]
fn new_calls_keep_to_both_limits_and_use_them_fully() {
    let text = site("at = '0 s'\nbatch = 300\n[[traffic]]\nat = '5 min'\nbatch = 50\nfrom = 'far'")
        + "max-calls-per-second = 3\nmax-calls-per-minute = 10";
    for policy in POLICIES {
        for turnaround in ["0 s", "5 s"] {
            let set =
                [format!("policy={policy}"), format!("fax.turnaround-before-dial={turnaround}")];
            let (results, log) = simulate(&text, &[&set[0], &set[1]]);
            let outbound =
                log.calls.iter().filter(|(call, _)| call.direction == Direction::Outgoing);
            let mut dials: Vec<_> = outbound.map(|(call, _)| call.dialled).collect();
            dials.sort_unstable();
            for (calls, seconds) in [(3, 1.0), (10, 60.0)] {
                let mut spans =
                    dials.windows(calls + 1).map(|it| it[calls].since(it[0]).as_secs_f64());
                assert!(
                    spans.all(|span| span >= seconds),
                    "{set:?}: over {calls} calls in {seconds} s"
                );
            }
            // The last ten start 29 minutes after the first ten.
            let minutes = dials[299].since(dials[0]).as_secs_f64() / 60.0;
            // A worker of a shared queue fetches a fax only when it has a channel.
            let allowed = if policy == "shared-queue" { 35.0 } else { 29.5 };
            assert!(dials.len() == 300 && minutes < allowed, "{set:?}: {minutes} min");
            assert!(metric(&results, "calls.incoming.busy") <= 0.0, "{set:?}");
        }
    }
}

#[test]
fn carrier_that_rejects_calls_rejects_only_those_over_the_limit() {
    let text = site("at = '0 s'\nbatch = 25") + "max-calls-per-minute = 10\nwhen-full = 'busy'";
    let (results, log) = simulate(&text, &["policy=conventional"]);
    assert_eq!(results.record.outgoing.delivered, 25);
    assert_eq!(log.calls.iter().filter(|(call, _)| call.end == CallEnd::Busy).count(), 15 + 5);
}

/// Three servers on one trunk, with a LAN on which a commit takes noticeable time.
const THREE_SERVERS: &str = "equipment = '1993'\n\
    length = '12 h'\n[lans.lan]\nrate = '1 Mbit/s'\n\
    [servers.s]\ncount = 3\nlines = 4\ndisk = '500 MiB'\nimaging-rate = '300 Mbit/s'\n\
    [clients.pc]\nserver = 's1'\n[facsimiles.far]\nlines = 100\n\
    [documents.letter]\npages = ['itu1']\ncount = 4\n[trunks.sip]\nchannels = 30\n\
    [[traffic]]\nname = 'out'\nfrom = 'pc'\nto = 'far'\nat = '10 s'\nbatch = 40\n";

#[test]
fn limit_on_new_calls_applies_to_the_dial_that_follows_a_commit() {
    for (key, calls, seconds) in [("minute", 1, 60.0), ("minute", 3, 60.0), ("second", 1, 1.0)] {
        let limit = format!("sip.max-calls-per-{key}={calls}");
        let set = ["policy=hardened", "settings.hardened.copies=2", &limit];
        let (results, log) = simulate(THREE_SERVERS, &set);
        assert_eq!(results.record.outgoing.delivered, 40, "{limit}");
        let mut dials: Vec<_> = log.calls.iter().map(|(call, _)| call.dialled).collect();
        dials.sort_unstable();
        for window in dials.windows(calls + 1) {
            assert!(window[calls].since(window[0]).as_secs_f64() >= seconds, "{limit}");
        }
    }
}

#[test]
fn retry_on_another_server_sends_only_the_remaining_pages() {
    // A call has time for two of the four pages.
    for policy in ["conventional", "shared-queue", "ideal-pool"] {
        let set = [&format!("policy={policy}"), "sip.max-call-time=50 s"];
        let (results, log) = simulate(THREE_SERVERS, &set);
        assert_eq!((results.record.outgoing.delivered, log.calls.len()), (40, 80), "{policy}");
    }
}

#[test]
fn call_that_waits_for_a_channel_is_counted_once() {
    for policy in ["conventional", "hardened", "shared-queue", "ideal-pool"] {
        let set = [&format!("policy={policy}"), "sip.channels=1", "lan.rate=1 Gbit/s"];
        let (results, _) = simulate(THREE_SERVERS, &set);
        // All but the first fax find the channel taken.
        assert_eq!(metric(&results, "sip.not_carried") as u32, 39, "{policy}");
    }
}
