//! Sites with several offices: places, load balancers and clients that fail, and the choice of a server.

use std::fmt::Write as _;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::{POLICIES, metric, parse, run_with};
use crate::support::size::quick_or_full;

const POWER_CUT: &str = "policy = 'conventional'\nfailover = true\nlength = '8 h'\n\
    lans = { head-lan.rate = '1 Gbit/s', branch-lan.rate = '1 Gbit/s' }\nbridges.wan = { joins = ['head-lan', 'branch-lan'], rate = '100 Mbit/s' }\n\
    servers.big = { lan = 'head-lan', lines = 12, disk = '20 GiB', imaging-rate = '400 Mbit/s' }\n\
    servers.small = { lan = 'branch-lan', lines = 1, disk = '20 GiB', imaging-rate = '400 Mbit/s' }\n\
    clients.office = { lan = 'head-lan', server = 'big' }\nfailure-domains.head.parts = ['big', 'head-lan']\n\
    traffic = [{ name = 'mailing', at = '90 min', batch = 300 }]\nfaults = [{ name = 'cut', part = 'head', at = '1 h', repair-after = '1 h' }]";

fn count(text: &str, set: &[&str], name: &str) -> u32 {
    metric(&run_with(text, set, &mut ()), name) as u32
}

#[test]
fn a_batch_returns_to_its_own_server_after_a_power_cut() {
    for parts in
        ["'big','head-lan'", "'head-lan','big'", "'office','big','head-lan'", "'big','office'"]
    {
        // The second time is in the middle of the upload.
        for at in ["mailing.at=90 min", "mailing.at=3599.9 s", "mailing.at=1 h"] {
            for delay in ["failover-time=0 s", "failover-time=20 s"] {
                let set = [&format!("head.parts=[{parts}]"), at, delay];
                assert_eq!(count(POWER_CUT, &set, "delivered"), 300, "{set:?}");
            }
        }
    }
}

#[test]
fn a_client_that_stays_down_submits_and_reads_nothing() {
    for policy in POLICIES.map(|policy| format!("policy={policy}")) {
        let mut set = vec![
            &*policy,
            "head.parts=['office']",
            "traffic=[{at='90 min',batch=5},{at='80 min',from='remote',batch=3}]",
            "facsimiles.remote.lines=9",
        ];
        let metrics = ["offered", "not_submitted", "delivered"];
        assert_eq!(metrics.map(|name| count(POWER_CUT, &set, name)), [8, 0, 8], "{policy}");
        set.push("cut.repair-after=100 d");
        assert_eq!(metrics.map(|name| count(POWER_CUT, &set, name)), [3, 5, 0], "{policy}");
    }
}

#[test]
fn clients_read_a_shared_store_through_the_survivor() {
    let text = "policy = 'shared-queue'\nlength = '2 h'\nservers.node = { count = 2, lines = 4 }\nload-balancers.main.servers = ['node']\n\
        clients.office = { server = 'node1', number = 'main' }\ntraffic = [{ from = 'remote', at = ['20 min', '30 min'] }]\n\
        faults = [{ part = 'node1', at = '10 min' }]";
    assert_eq!(count(text, &[], "delivered"), 0);
    assert_eq!(count(text, &["failover=true"], "delivered"), 2);
    assert_eq!(count(text, &["failover=true", "office.search-every=10 min"], "delivered"), 2);
}

#[test]
fn invalid_places_and_numbers_are_rejected_where_they_stand() {
    for (keys, message) in [
        ("lan = 'island'", "cannot reach `big`"),
        ("lan = []", "at least 1"),
        ("lan = ['head-lan', 'head-lan']", "twice"),
        ("numbers = ['office']", "is a client"),
    ] {
        let text = format!("{POWER_CUT}\ntrunks.sip = {{ channels = 4, {keys} }}");
        let error = parse(&text, &["lans.island={}"]).unwrap_err().to_string();
        assert!(error.contains("site.toml:12:") && error.contains(message), "{error}");
    }
}

/// Returns three offices with ample lines, in which one part fails for good during the warm-up.
fn random_site(random: &mut ChaCha8Rng) -> String {
    let mut text = format!(
        "policy = '{}'\nfailover = {}\nhealth-check = '{}'\nlength = '30 h'\nwarm-up = '10 min'\nlans.net = {{ count = 3, rate = '1 Gbit/s' }}\n\
         bridges = {{ wan2.joins = ['net1', 'net2'], wan3.joins = ['net1', 'net3'] }}\nqueues.queue.disk = '9 GiB'\n\
         servers.fax = {{ count = 3, lan = 'net', lines = 20, disk = '9 GiB', imaging-rate = '1 Gbit/s' }}\n\
         traffic = [{{ rate = '10 /h' }}, {{ from = 'remote', rate = '10 /h', redials = 0 }}]\n\
         failure-domains.branch.parts = ['fax2', 'net2', 'desk2']\n",
        POLICIES.choose(random).unwrap(),
        random.random_bool(0.6),
        ["process", "service"].choose(random).unwrap()
    );
    let mut pick = |choices: &[&'static str]| *choices.choose(random).unwrap();
    let places = ["'net1'", "'net2'", "['net1', 'net2']"];
    writeln!(
        text,
        "load-balancers.sbc = {{ servers = ['fax2', 'fax1'], lan = {}, routing = '{}' }}",
        pick(&places),
        pick(&["ordered", "round-robin"])
    )
    .unwrap();
    writeln!(
        text,
        "clients.desk = {{ count = 3, server = 'fax', number = '{}' }}",
        pick(&["sbc", "fax"])
    )
    .unwrap();
    writeln!(
        text,
        "trunks.first = {{ channels = 60, lan = {}{} }}",
        pick(&places),
        pick(&["", ", health-check-delay = '1 min'"])
    )
    .unwrap();
    writeln!(
        text,
        "trunks.second = {{ channels = 60, lan = {}{} }}",
        pick(&places),
        pick(&["", ", numbers = []", ", numbers = ['fax2']"])
    )
    .unwrap();
    let part = pick(&[
        "'wan2'",
        "'wan3'",
        "'net1'",
        "'net2'",
        "'sbc'",
        "'branch'",
        "'first'",
        "'first', hangs = true",
    ]);
    text + &format!("faults = [{{ at = '1 min', part = {part} }}]")
}

#[test]
fn availability_agrees_with_the_faxes_that_get_through() {
    let mut random = ChaCha8Rng::seed_from_u64(3);
    let mut errors = Vec::new();
    for _ in 0..quick_or_full(10, 400) {
        let text = random_site(&mut random);
        let results = run_with(&text, &["study.metrics=['within(1 h)']"], &mut ());
        let [outgoing, incoming, estimate] =
            ["outgoing.within(1 h)", "incoming.within(1 h)", "availability.weighted"]
                .map(|name| metric(&results, name));
        let share = f64::midpoint(outgoing, incoming);
        if (share - estimate).abs() > 0.08 {
            errors.push(format!("{estimate} against {outgoing} and {incoming} for\n{text}"));
        }
    }
    assert!(errors.is_empty(), "{}", errors.join("\n\n"));
}
