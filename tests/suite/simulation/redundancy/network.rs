//! Rerouting, clients that leave an unreachable server, and the service check.

use std::fmt::Write as _;

use faxsim::internals::engine::RandomStreams;
use faxsim::record::Results;

use super::{Dials, POLICIES, fault, metric, run_with, twelve_calls};

/// The server `a` is behind a bridge, and `b` is on the client's LAN.
const SITE: &str = "policy = 'conventional'\nfailover = true\nlength = '2 h'\n\
    lans = { campus = {}, room = {} }\nbridges.link.joins = ['campus', 'room']\nqueues.store.lan = 'campus'\n\
    servers.a = { lan = 'room', lines = 9 }\nservers.b = { lan = 'campus', lines = 9 }\n\
    trunks.ta = { channels = 9, servers = ['a'] }\ntrunks.tb = { channels = 9, servers = ['b'] }\n\
    clients.office = { lan = 'campus', server = 'a' }\n";

const ONE_FAX: &str =
    "documents.letter.pages = ['itu1']\ntraffic = [{ name = 'out', at = ['601 s'] }]\n";

fn run(text: &str, set: &[&str]) -> Results {
    run_with(text, set, &mut ())
}

#[track_caller]
fn assert_near(actual: f64, expected: f64, context: &str) {
    assert!((actual - expected).abs() < 0.5, "{actual} instead of {expected}: {context}");
}

/// Returns whether `bridges` lead from LAN 0 to LAN 1.
fn is_connected(bridges: &[[u32; 2]]) -> bool {
    let mut reached = vec![0];
    for _ in bridges {
        for ends in bridges {
            if ends.iter().any(|end| reached.contains(end)) {
                reached.extend(ends);
            }
        }
    }
    reached.contains(&1)
}

#[test]
fn a_fax_waits_for_the_repair_only_if_no_path_is_left() {
    let mut counts = [0; 3];
    for seed in 0..200 {
        let mut random = RandomStreams::new(seed, 0).stream("mesh");
        let lans = 2 + random.below(4);
        let reroute_secs = 2 + random.below(100);
        let mut text = format!(
            "length = '2 h'\nreroute-time = '{reroute_secs} s'\n{ONE_FAX}servers.fax.lan = 'lan2'\n\
             clients.office.lan = 'lan1'\nlans.lan.count = {lans}\n"
        );
        let failed_lan = 2 + random.below(5);
        let mut faults = String::new();
        let mut working = Vec::new();
        for index in 1..lans + random.below(4) {
            // The first bridges form a tree.
            let end = if index < lans { index } else { 1 + random.below(lans - 1) };
            let ends = [random.below(end), end];
            writeln!(text, "bridges.b{index}.joins = ['lan{}', 'lan{}']", ends[0] + 1, end + 1)
                .unwrap();
            if random.below(3) == 0 {
                faults += &fault(&format!("b{index}"), 10, 40);
            } else if !ends.contains(&failed_lan) {
                working.push(ends);
            }
        }
        if failed_lan < lans {
            faults += &fault(&format!("lan{}", failed_lan + 1), 10, 40);
        }
        let usual = metric(&run(&text, &[]), "delivery_time.max");
        let has_usual_path = !faults.contains("b1");
        let (case, downtime) = match is_connected(&working) {
            true if has_usual_path => (0, 0.0),
            true => (1, f64::from(reroute_secs)),
            false => (2, 1_800.0),
        };
        counts[case] += 1;
        text += &faults;
        let results = run(&text, &[]);
        assert_near(
            metric(&results, "delivery_time.max") - usual,
            (downtime - 1.0).max(0.0),
            &text,
        );
        assert_near(metric(&results, "downtime"), downtime, &text);
    }
    assert!(counts.iter().all(|&count| count >= 10), "{counts:?}");
}

#[test]
fn a_transfer_moves_to_the_detour_and_back() {
    // 10 Mbit, of which the detour carries 0.1 each second from 606 s until the repair at 660 s.
    let text = format!(
        "{SITE}{ONE_FAX}bridges.detour = {{ joins = ['campus', 'room'], rate = '100 kbit/s' }}\n\
        pages.big = {{ raw = '1250 kB', mh = '9 kB', mr = '9 kB', mmr = '9 kB' }}\n"
    );
    let set = ["failover=false", "link.rate=1 Mbit/s", "letter.pages=['big']", "out.at=['598 s']"];
    let usual = metric(&run(&text, &set), "delivery_time.max");
    let rerouted = metric(&run(&(text + &fault("link", 10, 11)), &set), "delivery_time.max");
    assert_near(rerouted - usual, 60.0 - 5.4, "the delay");
}

#[test]
fn clients_notice_a_crash_and_a_cut_after_the_same_time() {
    for policy in POLICIES {
        for part in ["a", "room", "link"] {
            let text = format!("{SITE}{ONE_FAX}{}", fault(part, 10, 60));
            let option = format!("policy={policy}");
            let [early, late] = ["failover-time=2 min", "failover-time=5 min"]
                .map(|time| run(&text, &[&option, time]));
            let expected = if policy == "ideal-pool" { 0.0 } else { 180.0 };
            for name in ["delivery_time.max", "downtime"] {
                assert_near(
                    metric(&late, name) - metric(&early, name),
                    expected,
                    &format!("{policy} {part} {name}"),
                );
            }
            assert!(metric(&early, "delivery_time.max") < 200.0, "{policy} {part}");
        }
    }
}

#[test]
fn a_cut_in_mid_submission_neither_loses_nor_doubles_a_fax() {
    for policy in POLICIES {
        let mut sent_before_repair = 0;
        for seed in 0..60 {
            let mut random = RandomStreams::new(seed, 0).stream("cut");
            let outage_secs = 1 << random.below(12);
            let text = format!(
                "{SITE}{ONE_FAX}failover-time = '{} s'\nsettings.hardened.copies = {}\n\
                 faults = [{{ part = 'link', at = '{} ms', repair-after = '{outage_secs} s' }}]",
                random.below(3),
                1 + random.below(2),
                601_000 + random.below(1_500),
            );
            let results =
                run(&text, &[&format!("policy={policy}"), "out.batch=3", "a.disk-rate=10 Mbit/s"]);
            let [delivered, lost, duplicates] =
                ["delivered", "lost", "duplicates"].map(|name| metric(&results, name) as u32);
            assert_eq!((delivered, lost), (3, 0), "{policy}\n{text}");
            // A shared queue reassigns the accepted faxes of a worker that it no longer hears.
            assert!(
                duplicates == 0
                    || policy == "shared-queue" && duplicates <= metric(&results, "a.sent") as u32,
                "{policy}\n{text}"
            );
            sent_before_repair +=
                u32::from(metric(&results, "delivery_time.max") < f64::from(outage_secs));
        }
        assert!(sent_before_repair >= 5, "{policy}: {sent_before_repair}");
    }
}

#[test]
fn a_service_check_diverts_clients_and_callers_until_the_repair() {
    let balancer = [
        "load-balancers.main={ servers = ['a', 'b'], overflow = false, health-check-delay = '2 min' }",
        "office.number=main",
        "health-check=service",
    ];
    for part in ["a.modem", "a.disk", "ta"] {
        let incoming = format!("{SITE}{}{}", twelve_calls(), fault(part, 3, 9));
        let outgoing = incoming.replace("from = 'remote'\nto = 'office'\nredials = 0", "");
        for text in [&incoming, &outgoing] {
            assert_eq!(
                Dials::of(text, &["health-check=service"]).pattern(),
                "000111111000",
                "{text}"
            );
        }
        assert!(!Dials::of(&outgoing, &[]).pattern().contains('1'), "{part}");
        let pattern = Dials::of(&incoming, &balancer).pattern();
        assert!(pattern.ends_with("1111000") && !pattern[..5].contains('1'), "{part}: {pattern}");
    }
}

#[test]
fn a_standby_replaces_a_primary_that_its_clients_cannot_reach() {
    let set = ["b.standby-for=a", "failover-time=20 min", "b.switchover-time=2 min"];
    let [crash, cut] =
        ["a", "link"].map(|part| run(&format!("{SITE}{ONE_FAX}{}", fault(part, 10, 60)), &set));
    assert_near(metric(&cut, "downtime"), 120.0, "the switchover");
    assert_near(metric(&cut, "delivery_time.max"), metric(&crash, "delivery_time.max"), "the fax");
}

#[test]
fn a_polling_client_finds_every_diverted_fax() {
    let traffic = "clients.sender = { lan = 'campus', server = 'b' }\ntraffic = [\
        { from = 'remote', to = 'office', at = ['15 min'] }, { from = 'sender', to = 'office', at = ['15 min'] }]\n";
    for policy in POLICIES {
        for part in ["a", "a.modem", "a.disk", "ta", "link"] {
            let set =
                [&format!("policy={policy}"), "health-check=service", "office.search-every=1 min"];
            let results = run(&format!("{SITE}{traffic}{}", fault(part, 10, 30)), &set);
            assert_near(metric(&results, "delivered"), 2.0, &format!("{policy} {part}"));
        }
    }
}

#[test]
fn without_failover_a_cut_strands_as_many_faxes_as_a_crash() {
    for part in ["a", "link"] {
        let results = run(
            &format!("{SITE}{ONE_FAX}{}", fault(part, 10, 30)),
            &["failover=false", "failover-time=5 min"],
        );
        assert_near(metric(&results, "stranded"), 1.0, part);
    }
}
