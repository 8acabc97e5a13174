//! Servers keep lines for their callers, and no outgoing fax starves for that.

use crate::simulation::redundancy;

/// A call of one minute comes every five minutes, so one free line answers all. `back` has a mailing of 90 minutes
/// for three lines, which needs longer than the run on its own line.
const SITE: &str = "length = '4 h'\nlate-after = '12 h'\nsetup-time = '0 s'\n\
    servers.front.lines = 3\nservers.back.lines = 1\n\
    clients.desk.server = 'front'\nclients.mailer.server = 'back'\n\
    documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
    [[traffic]]\nname = 'callers'\nfrom = 'remote'\nto = 'desk'\ninterval = '5 min'\n\
    [[traffic]]\nname = 'mailing'\nfrom = 'mailer'\nat = '10 min'\nbatch = 270\n";

fn metric(text: &str, set: &[&str], name: &str) -> f64 {
    redundancy::metric(&redundancy::run_with(text, set, &mut ()), name)
}

#[test]
fn mailing_leaves_a_line_to_callers_whichever_server_has_it() {
    for policy in ["policy=hardened", "policy=ideal-pool"] {
        for sender in ["mailing.from=mailer", "mailing.from=desk"] {
            assert_eq!(
                metric(SITE, &[policy, sender], "calls.incoming.answered"),
                1.0,
                "{policy}, {sender}"
            );
            assert_eq!(metric(SITE, &[policy, sender], "undelivered"), 0.0, "{policy}, {sender}");
            let unprotected =
                metric(SITE, &[policy, sender, "protect-callers=false"], "calls.incoming.answered");
            assert!(unprotected < 0.9, "{policy}, {sender}: {unprotected}");
        }
    }
}

#[test]
fn overdue_faxes_take_the_reserved_line() {
    for policy in ["policy=hardened", "policy=ideal-pool"] {
        let last_fax = |option| {
            metric(SITE, &[policy, "mailing.from=desk", option], "outgoing.delivery_time.max")
        };
        // All 270 faxes on four lines instead of three would take three quarters of the time.
        assert!(last_fax("late-after=4 min") < 0.85 * last_fax("late-after=12 h"), "{policy}");
    }
}

#[test]
fn overdue_mailing_takes_the_reserved_line_from_behind_newer_faxes() {
    // The urgent faxes need most of two lines, so one of them is usually first in the queue.
    let site = format!("{SITE}priority = 200\n[[traffic]]\nfrom = 'desk'\ninterval = '35 s'\n");
    for policy in ["policy=hardened", "policy=ideal-pool"] {
        let options = [policy, "mailing.from=desk", "mailing.batch=100", "mailing.deadline=10 min"];
        let unprotected = [&options[..], &["protect-callers=false"]].concat();
        let last_fax = |options| metric(&site, options, "outgoing.delivery_time.max");
        assert!(last_fax(&options[..]) < 1.25 * last_fax(&unprotected[..]), "{policy}");
    }
}

#[test]
fn stated_reservations_replace_the_protection() {
    for stated in ["front.own-lines=1", "front.incoming-only=1"] {
        let options = ["policy=hardened", "mailing.from=desk", stated];
        let unprotected = [&options[..], &["protect-callers=false"]].concat();
        for name in ["calls.incoming.answered", "outgoing.delivery_time.mean"] {
            assert_eq!(metric(SITE, &options, name), metric(SITE, &unprotected, name), "{stated}");
        }
    }
}

#[test]
fn server_with_one_line_lets_a_peer_send() {
    let options = [
        "policy=hardened",
        "front.lines=1",
        "mailing.from=desk",
        "mailing.batch=1",
        "mailing.at=12 min",
    ];
    assert_eq!(metric(SITE, &options, "back.sent"), 1.0);
}

#[test]
fn batch_behind_a_slow_renderer_is_sent_as_soon_as_by_a_proxy() {
    let site = include_str!("../../fixtures/policies/slow-renderer.toml");
    let time = |policy| metric(site, &[policy], "outgoing.delivery_time.p95");
    assert!(time("policy=hardened") <= 1.1 * time("policy=static-proxy"));
}

#[test]
fn drained_fax_skips_a_peer_whose_disk_is_too_small() {
    let site = include_str!("../../fixtures/policies/drain-to-small-disk.toml");
    let time = |options| metric(site, options, "outgoing.delivery_time.max");
    assert!(time(&[]) <= time(&["drains=[]"]) + 60.0);
}

#[test]
fn server_without_a_modem_notices_the_death_of_a_peer_that_it_last_reached_by_call() {
    let site = include_str!("../../fixtures/policies/dead-peer-without-modem.toml");
    // The modem's repair comes 99 minutes after the faxes are due.
    assert_eq!(metric(site, &[], "delivered"), 4.0);
    assert_eq!(metric(site, &[], "late"), 0.0);
}
