//! Checks the times in the account of an outage against the delays that a scenario states.

use super::{Metrics, fault, pick, run, stream};

/// Returns two servers with a call to the first every 10 s, whose callers do not redial.
fn pair(header: &str, tables: &str) -> String {
    format!(
        "length = '3 h'\n{header}\n[servers.a]\nlines = 20\n[servers.b]\nlines = 20\n\
         [documents.letter]\npages = ['itu1']\nholding-time = '2 s'\n\
         [[traffic]]\nfrom = 'remote'\nto = 'a'\ninterval = '10 s'\nredials = 0\n{tables}"
    )
}

fn service_back(metrics: &Metrics) -> f64 {
    metrics.get("outage.service_back_after")
}

#[test]
fn callers_of_a_failed_server_miss_the_failover_time() {
    for seed in 0..12 {
        let random = &mut stream(seed);
        let seconds = 10 * random.below(40);
        let policy = pick(&["conventional", "patent", "hardened", "shared-queue"], random);
        let header = format!("policy = '{policy}'\nfailover = true\nfailover-time = '{seconds} s'");
        let text = pair(&header, &fault("a", 60, 30));
        let metrics = run(&text);
        assert_eq!(service_back(&metrics), f64::from(seconds), "{text}");
        assert_eq!(metrics.get("outage.during"), 180.0, "{text}");
        let missed = metrics.get("outage.during_undelivered");
        assert!((missed - f64::from(seconds / 10)).abs() <= 1.0, "{missed}\n{text}");
    }
}

#[test]
fn without_failover_service_is_back_with_the_repair() {
    let parts = "[trunks.sip]\nchannels = 30\n";
    for part in ["a", "a.modem", "a.disk", "sip"] {
        let metrics = run(&pair("", &(parts.to_owned() + &fault(part, 60, 30))));
        assert_eq!(service_back(&metrics), 1_800.0, "{part}");
    }
}

#[test]
fn load_balancer_keeps_its_own_delay() {
    let balancer = "[load-balancers.sbc]\nservers = ['a', 'b']\nhealth-check-delay = '40 s'\n[clients.desk]\nserver = 'a'\nnumber = 'sbc'\n";
    let text = pair(
        "failover = true\nfailover-time = '5 min'",
        &(balancer.to_owned() + &fault("a", 60, 30)),
    );
    let metrics = run(&text.replace("to = 'a'", "to = 'desk'"));
    assert_eq!(metrics.get("outage.noticed_after"), 40.0);
    assert!(service_back(&metrics) <= 40.0);
    assert!(metrics.get("outage.during_undelivered") <= 4.0);
}

#[test]
fn run_without_an_outage_has_no_account() {
    let metrics = run(&pair("", ""));
    assert_eq!(metrics.find("outage.service_back_after"), None);
    assert_eq!(metrics.find("outage.held"), None);
}

#[test]
fn dropped_calls_are_in_doubt_under_every_policy() {
    for policy in ["conventional", "patent", "hardened", "shared-queue", "ideal-pool"] {
        let text = format!(
            "policy = '{policy}'\nlength = '2 h'\n[servers.a]\nlines = 3\n\
             [documents.letter]\npages = ['itu1']\nholding-time = '10 min'\n[[traffic]]\nat = '1 s'\nbatch = 3\n{}",
            fault("a", 5, 10)
        );
        let metrics = run(&text);
        assert_eq!(
            [metrics.get("faxes_in_doubt"), metrics.get("outage.in_call")],
            [3.0; 2],
            "{policy}"
        );
    }
}

/// The modem of `a` is down for 30 min, while its client submits a fax every 20 s.
fn dead_modem(policy: &str, tables: &str) -> Metrics {
    run(&format!(
        "policy = '{policy}'\nlength = '2 h'\nservers = {{ a.lines = 6, b.lines = 6, c.lines = 6 }}\n\
         clients.desk.server = 'a'\ndocuments.letter.pages = ['itu1']\ntraffic = [{{ interval = '20 s' }}]\n{}{tables}",
        fault("a.modem", 60, 30)
    ))
}

#[test]
fn service_is_down_while_faxes_wait_for_peers_that_could_send_them() {
    let frozen_peer = fault("b", 60, 30) + "hangs = true\n";
    let lost_messages =
        "[[disturbances]]\nfrom = 'a'\nto = ['b', 'c']\nat = '1 h'\nfor = '40 min'\n";
    for (policy, tables) in [("ordered-list", &*frozen_peer), ("hardened", lost_messages)] {
        let metrics = dead_modem(policy, tables);
        for name in ["outage.service_back_after", "downtime", "outgoing.downtime"] {
            assert!((metrics.get(name) - 1_800.0).abs() < 30.0, "{name} under {policy}");
        }
        for name in ["availability", "availability.weighted"] {
            assert!((metrics.get(name) - 0.75).abs() < 0.005, "{name} under {policy}");
        }
        assert_eq!(service_back(&dead_modem(policy, "")), 0.0, "{policy}");
    }
    // Each fax waits out the `answer-time` of the frozen peer, and is then sent.
    let metrics = dead_modem("patent", &frozen_peer);
    assert_eq!([service_back(&metrics), metrics.get("downtime")], [30.0, 0.0]);
}

#[test]
fn failure_domain_has_one_account_with_the_calls_of_all_its_servers() {
    let metrics = run(&format!(
        "length = '2 h'\nservers = {{ a.lines = 2, b.lines = 3 }}\nfailure-domains.room.parts = ['a', 'b']\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '10 min' }}\n\
         traffic = [{{ from = 'a', at = '1 s', batch = 2 }}, {{ from = 'b', at = '1 s', batch = 3 }}]\n{}",
        fault("room", 5, 10)
    ));
    let counts = ["outage.count", "outage.in_call", "outage.delayed"].map(|name| metrics.get(name));
    assert_eq!(counts, [1.0, 5.0, 5.0]);
}

#[test]
fn duplicate_after_a_crash_belongs_to_its_outage() {
    // Some of these crashes come between the confirmation of a fax and the end of its call.
    let mut duplicates = 0.0;
    for seconds in 10..60 {
        let metrics = run(&format!(
            "length = '1 h'\nservers.a.lines = 1\ndocuments.letter.pages = ['itu1']\ntraffic = [{{ at = '1 s' }}]\n\
             faults = [{{ part = 'a', at = '{seconds} s', repair-after = '10 min' }}]"
        ));
        assert_eq!(metrics.get("outage.duplicated"), metrics.get("duplicates"), "{seconds} s");
        duplicates += metrics.get("duplicates");
    }
    assert!(duplicates > 0.0);
}

#[test]
fn every_call_that_rings_a_hung_line_is_unanswered() {
    let text = pair("", &(fault("a.line", 60, 30) + "hangs = true\n"));
    let metrics = run(&text);
    let unanswered =
        metrics.get("calls.incoming.made") * (1.0 - metrics.get("calls.incoming.answered"));
    assert!(unanswered > 20.0, "{unanswered}");
    assert_eq!(metrics.get("a.not_answered"), unanswered.round());
}

#[test]
fn equal_standby_delays_only_the_faxes_of_the_switchover() {
    for policy in ["conventional", "patent", "hardened"] {
        // The lines are so busy that many faxes wait and many callers redial, with or without the fault.
        let metrics = run(&format!(
            "policy = '{policy}'\nlength = '9 h'\nservers.main.lines = 4\n\
             servers.spare = {{ lines = 4, standby-for = 'main', switchover-time = '1 s' }}\n\
             documents.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
             traffic = [{{ rate = '80 /h' }}, {{ from = 'remote', rate = '80 /h' }}]\n{}",
            fault("main", 60, 7 * 60)
        ));
        // Apart from the faxes that the failure finds, an hour's worth would be far too many.
        let others = metrics.get("outage.delayed") - metrics.get("outage.held");
        assert!(others < 40.0, "{others} under {policy}");
    }
}

#[test]
fn lack_of_lines_at_the_peers_is_no_downtime() {
    // From half to nine tenths of the six lines are in use, and the four that remain often have none to spare.
    for (seed, rate) in (1..).zip([180, 220, 260, 300, 320]) {
        for policy in ["patent", "hardened"] {
            let metrics = run(&format!(
                "seed = {seed}\npolicy = '{policy}'\nlength = '3 h'\nservers.fax = {{ count = 3, lines = 2 }}\n\
                 documents.letter = {{ pages = ['itu1'], holding-time = {{ exponential = '1 min' }} }}\n\
                 traffic = [{{ rate = '{rate} /h' }}]\n{}",
                fault("fax1.modem", 30, 120)
            ));
            assert_eq!(metrics.get("availability.weighted"), 1.0, "{policy}, {rate} /h");
        }
    }
}
