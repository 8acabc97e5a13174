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
