//! Line turnaround is line time, and takes no trunk channel.

use std::fmt::Write as _;

use faxsim::internals::record::causes::Cause;
use faxsim::internals::statistics::erlang;
use faxsim::record::Results;
use faxsim::units::Span;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::{INSTANT_SERVER, POLICIES, simulate};

const CALL_SECS: f64 = 60.0;
const MANY_NUMBERS: &str = "[facsimiles.far]\nlines = 1000\n";

fn metric(results: &Results, name: &str) -> f64 {
    let metric = results.values().into_iter().find(|it| it.name == name);
    metric.and_then(|it| it.value).unwrap_or_else(|| panic!("{name} has no value"))
}

#[track_caller]
fn assert_within(actual: f64, expected: f64, tolerance: f64, context: &str) {
    assert!((actual / expected - 1.0).abs() <= tolerance, "{actual} is not {expected}: {context}");
}

/// Erlang B does not depend on the distribution of the holding time, so it is exact with turnaround.
#[test]
fn blocking_follows_erlang_b_for_call_plus_turnaround() {
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    for is_outbound in [true, false, true, false] {
        let lines = rng.random_range(1..6_u32);
        let turnaround = rng.random_range(10..40_u32);
        let per_hour = f64::from(lines) * 50.0;
        let (key, route) = if is_outbound {
            ("turnaround-before-dial", "")
        } else {
            ("turnaround-after-receiving", "from = 'far'\nredials = 0\n")
        };
        let text = format!(
            "length = '{} h'\nsetup-time = '0 s'\npolicy = 'conventional'\n{INSTANT_SERVER}lines = {lines}\n\
             waiting-room = 0\n{key} = '{turnaround} s'\n[trunks.sip]\nchannels = 50\n{MANY_NUMBERS}\
             [[traffic]]\nrate = '{per_hour} /h'\n{route}",
            200 / lines
        );
        let (results, _) = simulate(&text, &[]);
        let line_secs = CALL_SECS + f64::from(turnaround);
        let offered = per_hour * line_secs / 3_600.0;
        let blocked = erlang::loss(lines, offered);
        let busy_lines = metric(&results, "fax.lines_busy.mean");
        assert_within(metric(&results, "blocked"), blocked, 0.06, &text);
        assert_within(busy_lines, offered * (1.0 - blocked), 0.03, &text);
        let busy_channels = metric(&results, "sip.channels_busy.mean");
        assert_within(busy_channels, busy_lines * CALL_SECS / line_secs, 0.005, &text);
    }
}

/// The mean wait of an M/D/1 queue is `ρ s / (2 (1 − ρ))` (Pollaczek-Khinchine).
#[test]
fn turnaround_is_service_time_and_not_waiting_time() {
    let text = format!(
        "length = '30 d'\n{INSTANT_SERVER}turnaround-before-dial = '30 s'\n{MANY_NUMBERS}\
         [[traffic]]\nrate = '20 /h'"
    );
    let (results, log) = simulate(&text, &[]);
    assert_within(metric(&results, "wait.mean"), 45.0, 0.08, "the wait at a load of 0.5");
    assert_within(metric(&results, "wait.share"), 0.5, 0.04, "the share that waits");
    assert_eq!(log.breakdowns[0].spent.on(Cause::Call), Span::from_secs(90));
}

#[test]
fn spare_lines_keep_a_full_trunk_busy() {
    let mut rng = ChaCha8Rng::seed_from_u64(2);
    for policy in POLICIES {
        for _ in 0..4 {
            let channels = rng.random_range(1..6_u32);
            let turnaround = rng.random_range(5..50_u32);
            let text = format!(
                "policy = '{policy}'\n{INSTANT_SERVER}lines = {}\nturnaround-before-dial = '{turnaround} s'\n\
                 [trunks.sip]\nchannels = {channels}\n{MANY_NUMBERS}[[traffic]]\nat = '0 s'\nbatch = {}",
                2 * channels,
                20 * channels
            );
            let finish =
                |set: &[&str]| simulate(&text, set).1.calls.last().unwrap().1.as_secs_f64();
            let turnaround = f64::from(turnaround);
            assert_within(finish(&[]), turnaround + 20.0 * CALL_SECS, 0.001, &text);
            // Without spare lines, every call waits for its own turnaround.
            let one_line_per_channel = finish(&[&format!("fax.lines={channels}")]);
            assert_within(one_line_per_channel, 20.0 * (turnaround + CALL_SECS), 0.001, &text);
        }
    }
}

/// With plenty of lines, a constant turnaround only shifts the arrivals at the trunk.
#[test]
fn turnaround_delays_every_call_on_a_busy_trunk_equally() {
    for policy in ["conventional", "patent", "hardened"] {
        let text = format!(
            "policy = '{policy}'\n{INSTANT_SERVER}lines = 30\n[trunks.sip]\nchannels = 3\n{MANY_NUMBERS}\
             [[traffic]]\nrate = '120 /h'\nat-most = 1000"
        );
        let (plain, plain_log) = simulate(&text, &[]);
        let (results, log) = simulate(&text, &["fax.turnaround-before-dial='30 s'"]);
        assert_eq!((log.calls.len(), plain_log.calls.len()), (1_000, 1_000));
        for ((call, _), (plain_call, _)) in log.calls.iter().zip(&plain_log.calls) {
            let shifted = plain_call.dialled + Span::from_secs(30);
            assert_eq!((call.job, call.dialled), (plain_call.job, shifted), "{policy}");
        }
        assert_within(metric(&results, "wait.mean"), metric(&plain, "wait.mean"), 1e-6, policy);
    }
}

#[test]
fn turnaround_of_an_expired_fax_does_not_speed_up_a_later_one() {
    let text = format!(
        "{INSTANT_SERVER}lines = 4\nturnaround-before-dial = '10 s'\n[trunks.sip]\nchannels = 1\n\
         {MANY_NUMBERS}[[traffic]]\nat = '0 s'\nbatch = 3\nexpires-after = '30 s'\n[[traffic]]\nat = '1 h'"
    );
    let (results, log) = simulate(&text, &[]);
    assert_eq!(results.record.outgoing.failed, 2);
    assert_within(log.calls[1].0.dialled.as_secs_f64(), 3_610.0, 1e-5, "the later dial");
}

/// The only line of `fax` receives until 60 s and resets until 80 s. Another server then has the
/// only channel until 120 s, which leaves time for the turnaround before the dial.
#[test]
fn line_that_becomes_idle_prepares_its_dial_while_the_trunk_is_full() {
    let text = format!(
        "policy = 'conventional'\nsetup-time = '0 s'\n{INSTANT_SERVER}turnaround-before-dial = '30 s'\n\
         turnaround-after-receiving = '20 s'\n[servers.other]\n[trunks.sip]\nchannels = 1\n\
         [clients]\na.server = 'fax'\nb.server = 'other'\n{MANY_NUMBERS}\
         [[traffic]]\nat = '0 s'\nfrom = 'far'\nto = 'a'\n\
         [[traffic]]\nat = '5 s'\nfrom = 'b'\n[[traffic]]\nat = '10 s'\nfrom = 'a'"
    );
    let (_, log) = simulate(&text, &[]);
    assert_within(log.calls[2].0.dialled.as_secs_f64(), 120.0, 1e-3, "the last dial");
}

#[test]
fn backlog_leaves_lines_for_the_channels_that_are_reserved_for_callers() {
    let text = format!(
        "{INSTANT_SERVER}lines = 5\nturnaround-before-dial = '40 s'\n\
         [trunks.sip]\nchannels = 4\nincoming-only = 1\n{MANY_NUMBERS}[[traffic]]\nat = '0 s'\nbatch = 300\n\
         [[traffic]]\nfrom = 'far'\ninterval = '97 s'\nat-most = 50\nredials = 0"
    );
    let (results, _) = simulate(&text, &[]);
    assert_eq!(results.record.incoming.rejected, 0);
    assert_eq!(results.record.outgoing.delivered, 300);
}

#[test]
fn line_that_has_just_sent_dials_but_does_not_answer() {
    let rejected_and_last_end = |at: u32, from: &str| {
        let text = format!(
            "{INSTANT_SERVER}turnaround-after-sending = '20 s'\n{MANY_NUMBERS}[[traffic]]\nat = '0 s'\n\
             [[traffic]]\nat = '{at} s'\n{from}"
        );
        let (results, log) = simulate(&text, &[]);
        (results.record.incoming.rejected, log.calls.last().unwrap().1.as_secs_f64().round() as u32)
    };
    let caller = "from = 'far'\nredials = 0";
    assert_eq!(rejected_and_last_end(79, caller), (1, 60));
    assert_eq!(rejected_and_last_end(81, caller), (0, 141));
    assert_eq!(rejected_and_last_end(61, ""), (0, 121));
}

#[test]
fn fault_during_turnaround_loses_neither_the_fax_nor_the_line() {
    for policy in POLICIES {
        for part in ["fax", "fax.line", "fax.modem", "sip"] {
            let mut text = format!(
                "policy = '{policy}'\n{INSTANT_SERVER}profile = 'hylafax'\n[trunks.sip]\nchannels = 1\n\
                 [facsimiles.far]\n[[traffic]]\nat = ['0 s', '2 h']\n"
            );
            let _ = write!(text, "[[faults]]\npart = '{part}'\nat = '5 s'\nrepair-after = '1 min'");
            let (results, log) = simulate(&text, &[]);
            assert_eq!(results.record.outgoing.delivered, 2, "{part} under {policy}");
            let (last_call, _) = log.calls.last().unwrap();
            assert_within(last_call.dialled.as_secs_f64(), 7_210.5, 1e-5, &text);
        }
    }
}
