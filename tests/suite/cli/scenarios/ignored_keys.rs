//! The sentence that names the keys which a policy ignores.

use crate::cli::TestDir;
use crate::cli::output::{assert_message, page_text, unwrapped, warnings};

const SITE: &str = "policy = 'conventional'\nlength = '1 h'\n\
    servers.a.lines = 2\nservers.b.lines = 2\nservers.c.lines = 2\n\
    traffic = [{ rate = '10 /h', pages = 1 }]\n";

/// Returns all that `command` prints about the site with these further `keys`, on one line.
fn answer(keys: &str, command: &str) -> String {
    let output = TestDir::new(&format!("{SITE}{keys}")).faxsim(command);
    assert!(!output.stdout.is_empty(), "{}", output.stderr);
    unwrapped(&format!("{} {}", output.stdout, output.stderr))
}

#[test]
fn every_command_names_an_ignored_key() {
    for command in [
        "run office.toml --set policy=ranked",
        "plan office.toml --set policy=ranked --replications 2",
        "failover office.toml --policy hardened,ranked --part a --replications 2",
        "compare office.toml --policy hardened,ranked --replications 2",
    ] {
        let text = answer("servers.a.own-lines = 1", command);
        assert_eq!(text.matches("`own-lines`").count(), 1, "{command}: {text}");
    }
}

#[test]
fn the_page_of_a_comparison_names_all_ignored_keys_in_one_sentence() {
    let keys = "servers.a.own-lines = 1\nfailover-time = '9 s'\nhealth-check = 'service'";
    let dir = TestDir::new(&format!("{SITE}{keys}"));
    let output = dir.faxsim(
        "compare office.toml --policy hardened,ranked,ideal-pool --replications 2 --report out --json",
    );
    let answer = output.json();
    let [sentence] = warnings(&answer)[..] else { panic!("{}", answer["warnings"]) };
    let (common, own) = sentence.split_once("`own-lines`").expect(sentence);
    assert_message(common, "", &["ranked", "ideal-pool"]);
    assert_message(own, "", &["ideal-pool", "`failover-time`", "`health-check`"]);
    assert!(!sentence.contains("hardened") && !own.contains("ranked"), "{sentence}");
    let page = std::fs::read_to_string(dir.path("out/index.html")).unwrap();
    assert!(page_text(&page).contains(sentence));
}

#[test]
fn a_parameter_of_one_policy_is_named_only_if_no_policy_uses_it() {
    for (keys, name, user) in [
        ("servers.a.proxy = 'c'", "`proxy`", "static-proxy"),
        ("servers.a.call-cost = '1 min'", "`call-cost`", "ranked"),
        ("servers.a.own-lines = 1", "`own-lines`", "hardened"),
        ("queues.q.disk = '1 GiB'", "queue", "shared-queue"),
        ("faults = [{ part = 'queue', at = '9 min' }]", "queue", "shared-queue"),
    ] {
        let dir = TestDir::new(&format!("{SITE}{keys}"));
        assert_message(&dir.faxsim("run office.toml").stderr, "note: ", &["conventional", name]);
        let command =
            format!("compare office.toml --policy conventional,{user} --replications 2 --json");
        assert_eq!(warnings(&dir.faxsim(&command).json()), [""; 0], "{keys}");
    }
}

#[test]
fn default_values_are_not_named() {
    let keys = "failover-time = '0 s'\nhealth-check = 'process'\n\
        servers.a.own-lines = 0\nservers.a.proxy = 'b'\nservers.a.peers = ['b', 'c']\n\
        servers.a.call-cost = '0 s'\nservers.a.diagnosis-time = '1 ms'\n\
        servers.a.slow-imaging-after = '30 s'\nservers.a.redial-after-broken = '60 s'\n\
        load-balancers.lb = { servers = ['a', 'b'], routing = 'ordered', overflow = true }";
    for policy in ["conventional", "shared-queue", "ideal-pool"] {
        let dir = TestDir::new(&format!("{SITE}{keys}"));
        let output = dir.faxsim(&format!("run office.toml --set policy={policy}"));
        assert_eq!(output.code, 0, "{output:?}");
        // Nobody dials the load balancer, which gets a warning of its own.
        assert!(output.stderr.lines().all(|line| !line.starts_with("note: ")), "{output:?}");
    }
}
