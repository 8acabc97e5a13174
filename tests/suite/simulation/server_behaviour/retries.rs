//! A server's retry rules and its recovery from a crash, under every policy.

use faxsim::internals::record::causes::FailureReason;
use faxsim::protocol::CallEnd;

use super::{
    COUNTING_POLICIES, INSTANT_SERVER, POLICIES, RunLog, assert_binomial, metric, simulate,
};

fn simulate_under(policy: &str, text: &str, set: &[&str]) -> RunLog {
    simulate(text, &[&[&*format!("policy={policy}")], set].concat()).1
}

fn dial_times(log: &RunLog) -> Vec<f64> {
    log.calls.iter().map(|(call, _)| call.dialled.as_secs_f64().round()).collect()
}

#[test]
fn each_cause_has_its_own_limit() {
    let text = format!(
        "length = '12 h'\n{INSTANT_SERVER}dials = 6\ndials-if-busy = 4\ndials-if-no-answer = 2\n\
         [facsimiles.far]\nlines = 1000\nbusy = 0.5\nno-answer = 0.3\n[[traffic]]\ninterval = '2 min'\nat-most = 200"
    );
    for policy in POLICIES {
        let log = simulate_under(policy, &text, &["fax.lines=50"]);
        let mut reasons = Vec::new();
        for job in 1..=200 {
            let ends = log.calls.iter().filter(|(call, _)| call.job.0 == job);
            let ends: Vec<_> = ends.map(|(call, _)| call.end).collect();
            let count = |end| ends.iter().filter(|&&it| it == end).count();
            let busy = count(CallEnd::Busy);
            let unanswered = count(CallEnd::NoAnswer);
            reasons.push(match ends.last() {
                Some(CallEnd::Busy) if busy == 4 && unanswered < 2 => Some(FailureReason::Busy),
                Some(CallEnd::NoAnswer) if unanswered == 2 && busy < 4 => {
                    Some(FailureReason::NoAnswer)
                }
                Some(CallEnd::Complete) if busy < 4 && unanswered < 2 => None,
                _ => panic!("{policy}: job {job} had the calls {ends:?}"),
            });
        }
        let mut reported: Vec<_> = log.breakdowns.iter().map(|it| it.end).collect();
        reasons.sort_unstable();
        reported.sort_unstable();
        assert_eq!(reported, reasons, "{policy}");
    }
}

#[test]
fn server_that_starts_again_at_page_1_needs_one_clean_call() {
    let text = format!(
        "length = '30 d'\n{INSTANT_SERVER}lines = 40\ntries = 3\nresumes = false\n\
         [facsimiles.far]\nlines = 1000\nfails-in-page = 0.02\n[[traffic]]\ninterval = '5 min'\nat-most = 2000"
    );
    for &policy in COUNTING_POLICIES {
        let (results, _) = simulate(&text, &[&format!("policy={policy}"), "letter.count=50"]);
        let all_tries_fail = libm::pow(1.0 - libm::pow(0.98, 50.0), 3.0);
        assert_binomial(metric(&results, "outgoing.failed"), 2_000.0, all_tries_fail, policy);
    }
}

#[test]
fn slower_retry_gets_through_to_a_machine_that_fails_at_speed() {
    let text = "length = '1 h'\n[servers.fax]\nmodem = '33600 V.34'\nretry-modem = '9600 V.29'\n\
        [facsimiles.far]\nmodem = '33600 V.34'\necm = true\nfails-before-page = 1\n\
        reliable-up-to = '9600 bit/s'\n[[traffic]]\nat = '0 s'";
    for &policy in COUNTING_POLICIES {
        let calls = |set: &[&str]| {
            let log = simulate_under(policy, text, set);
            let calls = log
                .calls
                .iter()
                .map(|(call, _)| (call.session.capabilities.modem.rate().get(), call.end));
            calls.collect::<Vec<_>>()
        };
        assert_eq!(calls(&[]), [(14_400, CallEnd::Broken), (9_600, CallEnd::Complete)], "{policy}");
        assert_eq!(calls(&["far.reliable-up-to=7200 bit/s"]).len(), 3, "{policy}");
        assert_eq!(calls(&["far.fails-before-page=0"]), [(14_400, CallEnd::Complete)], "{policy}");
    }
}

/// A fax of six pages, of 10 s each, whose server crashes for a minute.
fn crash_at(seconds: u32) -> String {
    format!(
        "length = '2 h'\nsetup-time = '0 s'\n{INSTANT_SERVER}[[traffic]]\nat = '0 s'\n\
         [[faults]]\npart = 'fax'\nat = '{seconds} s'\nrepair-after = '60 s'"
    )
}

#[test]
fn pages_after_a_crash_follow_the_server_s_rule() {
    for policy in ["conventional", "patent", "hardened"] {
        for confirmed in 0..6_u32 {
            let second_call = |rule: &str| {
                let set = ["letter.count=6", &format!("fax.after-crash={rule}")];
                let log = simulate_under(policy, &crash_at(10 * confirmed + 5), &set);
                let [_, (call, end)] = log.calls[..] else { panic!("{policy}: {:?}", log.calls) };
                let pages = (end.since(call.dialled).as_secs_f64() / 10.0).round() as u32;
                (pages, log.breakdowns[0].end)
            };
            assert_eq!(second_call("resume"), (6 - confirmed, None), "{policy}");
            assert_eq!(second_call("restart"), (6, None), "{policy}");
            let reason = (confirmed >= 2).then_some(FailureReason::Shortened);
            assert_eq!(second_call("hylafax"), (6.min(7 - confirmed), reason), "{policy}");
        }
    }
}

#[test]
fn retry_time_survives_a_restart_only_if_the_server_keeps_it() {
    for policy in ["conventional", "patent", "hardened"] {
        for expiry in ["1 h", "30 d"] {
            let text = crash_at(100) + "\n[facsimiles.far]\nbusy = 1";
            let dials = |keeps: bool| {
                let keeps = format!("fax.keeps-retry-times={keeps}");
                let expiry = format!("traffic.1.expires-after={expiry}");
                let set = ["fax.dials=3", "fax.redial-after-busy=10 min", &keeps, &expiry];
                dial_times(&simulate_under(policy, &text, &set))
            };
            assert_eq!(dials(true), [0.0, 600.0, 1_200.0], "{policy}");
            assert_eq!(dials(false), [0.0, 160.0, 760.0], "{policy}");
        }
    }
}

#[test]
fn retry_times_travel_with_a_replicated_fax() {
    let text = "policy = 'hardened'\nlength = '3 h'\nsetup-time = '0 s'\nsettings.hardened.copies = 2\n\
        servers.s = { count = 3, dials = 4, redial-after-busy = ['5 min', '20 min', '40 min'] }\n\
        clients.pc.server = 's1'\nfacsimiles.far.busy = 1\n[[traffic]]\nat = '0 s'\n";
    let undisturbed = dial_times(&simulate(text, &[]).1);
    assert_eq!(undisturbed.len(), 4);
    for event in [
        "[[drains]]\nserver = 's1'\nfor = '2 h'",
        "[[faults]]\npart = 's1'",
        "[[faults]]\npart = 's1'\nrepair-after = '2 s'",
        "[[faults]]\npart = 's1.disk'",
    ] {
        let dials = dial_times(&simulate(&format!("{text}{event}\nat = '15 min'"), &[]).1);
        assert_eq!(dials.len(), 4, "{event}");
        // A new owner renders the fax again.
        let is_on_time = dials.iter().zip(&undisturbed).all(|(a, b)| (a - b).abs() < 10.0);
        assert!(is_on_time, "{event}: {dials:?}, not {undisturbed:?}");
    }
}

#[test]
fn loss_is_blamed_on_the_disks_in_whatever_order_a_domain_fails() {
    let site = "policy = 'hardened'\nlength = '2 h'\nsettings.hardened.copies = 2\n[lans.lan]\n\
        [servers.s]\ncount = 2\n[clients.pc]\nserver = 's1'\nread-after = '20 min'\n[facsimiles.far]\n\
        [documents.letter]\npages = ['itu1']\n[[traffic]]\nfrom = 'far'\nto = 'pc'\nat = '10 s'\n";
    let servers = "'s1', 's2'";
    let disks = "'s1.disk', 's2.disk'";
    for (first, second) in [(servers, disks), (disks, servers)] {
        for repair in ["", "repair-after = '10 min'"] {
            let text = format!(
                "{site}[failure-domains.dc]\nparts = [{first}, {second}]\n\
                 [[faults]]\npart = 'dc'\nat = '5 min'\n{repair}"
            );
            let (_, log) = simulate(&text, &[]);
            let reasons: Vec<_> = log.breakdowns.iter().map(|it| it.end).collect();
            assert_eq!(reasons, [Some(FailureReason::DiskFailed)], "{first} {repair}");
        }
    }
}
