//! Checks downtime against the faxes that really get through, and against a recount of the trace.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use faxsim::ids::JobId;
use faxsim::scenario::Part;
use faxsim::simulation::{Direction, Observer, TraceEvent};
use faxsim::units::Time;

use super::{fault, observe, pick, run, stream};

/// Counts, by direction, the outbound faxes that were delivered and the others that were accepted.
#[derive(Default)]
struct Successes {
    directions: BTreeMap<JobId, Direction>,
    counts: [u32; 3],
}

impl Observer for Successes {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::Offered { job, direction, .. } => {
                self.directions.insert(job, direction);
            }
            TraceEvent::Delivered(Direction::Outgoing, _) => self.counts[0] += 1,
            TraceEvent::Accepted { job, .. } if self.directions[&job] != Direction::Outgoing => {
                self.counts[self.directions[&job] as usize] += 1;
            }
            _ => {}
        }
    }
}

/// Generates a network with one client, in which up to three parts fail before the first fax and
/// stay down. The faxes of `direction` are far enough apart not to meet.
fn broken_network(seed: u64, direction: Direction) -> String {
    let (random, is_redundant) = (&mut stream(seed), seed.is_multiple_of(3));
    let policies = [
        "conventional",
        "patent",
        "hardened",
        "hardened",
        "static-proxy",
        "ordered-list",
        "ranked",
        "shared-queue",
        "ideal-pool",
    ];
    let (policy, failover) = (pick(&policies, random), pick(&[true, false], random));
    let mut text = format!("rules = \"{policy}\"\nfailover = {failover}\nlength = \"4 h\"\n");
    let _ = writeln!(text, "[settings.hardened]\ncopies = {}", pick(&[1, 2], random));
    let _ = writeln!(text, "accept-one-copy = {}", seed.is_multiple_of(2));
    text += "[lans.west]\n[lans.east]\n[bridges.link]\njoins = [\"west\", \"east\"]\n";
    let lans = ["west", "west", "east"];
    let _ = writeln!(text, "[queues.store]\nlan = \"{}\"", pick(&lans, random));
    let mut parts = ["west", "east", "link", "store", "store.storage"].map(String::from).to_vec();
    let servers = &["a", "b", "c"][..pick(&[2, 2, 3], random)];
    for server in servers {
        let _ = writeln!(text, "[servers.{server}]\nlines = 2\nlan = \"{}\"", pick(&lans, random));
        if is_redundant && *server == "c" {
            let delay = pick(&["0 s", "0 s", "1 d"], random);
            let _ = writeln!(text, "standby-for = \"a\"\nswitchover-time = \"{delay}\"");
        }
        for component in ["", "", ".unit", ".line", ".storage", ".imaging"] {
            // The client's own server matters most.
            let copies = if *server == "a" { 3 } else { 1 };
            parts.extend(vec![format!("{server}{component}"); copies]);
        }
    }
    let trunks: &[&[&str]] = &pick(
        &[vec![], vec![servers], vec![&servers[..1], &servers[1..]], vec![servers, &servers[..1]]],
        random,
    );
    let takes_two_channels = seed % 4 == 1 && trunks.len() == 2 && trunks[0] == servers;
    for (index, users) in trunks.iter().enumerate() {
        // A call that takes two channels never fits on the second trunk.
        let channels = if index == 1 && takes_two_channels { 1 } else { 9 };
        let _ = writeln!(text, "[trunks.t{index}]\nchannels = {channels}\nservers = {users:?}");
        parts.extend(vec![format!("t{index}"); 3]);
    }
    let _ = writeln!(text, "[hunt-groups.main]\nservers = {:?}", &servers[..2]);
    if is_redundant {
        let _ = writeln!(
            text,
            "routing = \"{}\"\noverflow = {}\nhealth-check-delay = \"{}\"",
            pick(&["ordered", "round-robin", "weighted", "least-busy", "random"], random),
            pick(&[true, false], random),
            pick(&["0 s", "1 d"], random),
        );
    }
    let _ = writeln!(
        text,
        "[terminals.pc]\nlan = \"{}\"\nserver = {:?}\nnumber = \"{}\"",
        pick(&lans, random),
        &servers[..pick(&[1, 2], random)],
        pick(&["a", "main"], random),
    );
    text += "[facsimiles.remote]\nlines = 50\n[documents.letter]\npages = [\"itu1\"]\n";
    let (from, to) = [("pc", "remote"), ("remote", "pc"), ("pc", "pc")][direction as usize];
    let times: Vec<_> = (0..12).map(|fax| format!("{} min", 30 + 10 * fax)).collect();
    let _ = writeln!(text, "[[traffic]]\nfrom = \"{from}\"\nto = \"{to}\"\nat = {times:?}");
    text += "redials = 0\n";
    if takes_two_channels && direction != Direction::Internal {
        text += "channels = 2\n";
    }
    for _ in 0..=random.below(3) {
        let part = pick(&parts, random);
        text += &fault(&part, 10, 1_000);
        if part.contains(".line") {
            let lines = pick(&[1, 2, 2], random);
            let _ = writeln!(text, "lines = {lines}\nhangs = {}", lines == 2 && seed % 2 == 1);
        }
    }
    text
}

#[test]
fn service_is_down_exactly_if_no_fax_gets_through() {
    let cases = std::env::var("FAXSIM_CASES").map_or(150, |it| it.parse().expect("a number"));
    let (mut down_count, mut disagreements) = (0, Vec::new());
    for seed in 0..cases {
        for direction in [Direction::Outgoing, Direction::Incoming, Direction::Internal] {
            let text = broken_network(seed, direction);
            let mut successes = Successes::default();
            let downtime = observe(&text, &mut successes).get("downtime");
            let count = successes.counts[direction as usize];
            down_count += u64::from(count == 0);
            if downtime != if count == 0 { 230.0 * 60.0 } else { 0.0 } {
                disagreements.push(format!("{count} got through, downtime {downtime} s\n{text}"));
            }
        }
    }
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n"));
    assert!((cases / 2..cases * 2).contains(&down_count), "both outcomes are common: {down_count}");
}

/// Two servers, each with its own number and a half of the inbound faxes.
const TWO_NUMBERS: &str = r#"
rules = "conventional"
length = "10 h"
[servers.fax]
count = 2
lines = 4
[trunks.sip]
channels = 8
[documents.letter]
pages = ["itu1"]
[[traffic]]
from = "remote"
rate = "2 /h"
"#;

#[test]
fn partial_outage_counts_only_in_weighted_availability() {
    let metrics = run(&format!("{TWO_NUMBERS}{}{}", fault("fax1", 60, 120), fault("sip", 150, 60)));
    assert_eq!(metrics.get("incoming.downtime"), 3_600.0);
    assert!((metrics.get("availability") - 0.9).abs() < 1e-12);
    // Half of the numbers are dead for 90 minutes, and then all of them for an hour.
    assert!((metrics.get("availability.weighted") - (1.0 - 105.0 / 600.0)).abs() < 1e-12);
    assert_eq!(metrics.find("outgoing.availability"), None);
}

#[test]
fn warm_up_is_not_measured_and_hangs_and_drains_count() {
    let hang = format!("{}hangs = true\n", fault("fax2", 30, 60));
    let drain = "[[drains]]\nserver = \"fax1\"\nat = \"10 min\"\nfor = \"3 h\"\n";
    let metrics = run(&format!("failover = true\nwarm-up = \"1 h\"\n{TWO_NUMBERS}{hang}{drain}"));
    assert_eq!([metrics.get("downtime"), metrics.get("downtime.max")], [1_800.0; 2]);
    assert!((metrics.get("availability") - 17.0 / 18.0).abs() < 1e-12);
}

/// Adds up the time in which the trunk or both servers are down.
#[derive(Default)]
struct OutageRecount {
    down: Vec<Part>,
    since: Option<f64>,
    outages: Vec<f64>,
}

impl Observer for OutageRecount {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::FaultBegins { part, .. } => self.down.push(part),
            TraceEvent::Repaired { part, .. } => self.down.retain(|&it| it != part),
            _ => return,
        }
        if self.down.len() >= 2 || matches!(self.down[..], [Part::Trunk(_)]) {
            self.since.get_or_insert(now.as_secs_f64());
        } else if let Some(since) = self.since.take() {
            self.outages.push(now.as_secs_f64() - since);
        }
    }
}

#[test]
fn downtime_under_random_failures_matches_the_trace() {
    let failures = ["fax", "sip"].map(|part| {
        format!(
            "[[faults]]\npart = \"{part}\"\nmean-time-to-failure = \"1 h\"\n\
             mean-time-to-repair = \"20 min\"\n"
        )
    });
    for seed in 1..=20 {
        let text = format!("seed = {seed}\nfailover = true\n{TWO_NUMBERS}{}", failures.concat());
        let mut recount = OutageRecount::default();
        let metrics = observe(&text, &mut recount);
        recount.outages.extend(recount.since.map(|since| 36_000.0 - since));
        let longest = recount.outages.iter().copied().fold(0.0, f64::max);
        assert!(longest > 0.0);
        assert!((metrics.get("downtime") - recount.outages.iter().sum::<f64>()).abs() < 1e-6);
        assert!((metrics.get("downtime.max") - longest).abs() < 1e-6);
    }
}

#[test]
fn switchovers_and_health_checks_take_their_time() {
    let site = "length = \"10 h\"\n[servers.a]\n[servers.b]\n[documents.letter]\npages = [\"itu1\"]\n\
                [[traffic]]\nfrom = \"remote\"\nto = \"pc\"\nrate = \"2 /h\"\n\
                [terminals.pc]\nserver = \"a\"\nnumber = \"main\"\n[hunt-groups.main]\n";
    let run_with = |keys: &str| run(&format!("{site}{keys}\n{}", fault("a", 60, 120)));
    let standby = "[servers.spare]\nstandby-for = \"a\"\nswitchover-time = \"30 min\"";
    assert_eq!(run_with(&format!("servers = [\"a\"]\n{standby}")).get("downtime"), 1_800.0);
    assert_eq!(run_with("servers = [\"a\"]\nreturn-delay = \"10 min\"").get("downtime"), 7_800.0);
    let pair = "servers = [\"a\", \"b\"]\nhealth-check-delay = \"6 min\"";
    assert_eq!(run_with(pair).get("downtime.max"), 360.0);
    let weighted = run_with(&format!("{pair}\nrouting = \"weighted\"\nweights = [3, 1]"));
    assert_eq!(weighted.get("downtime"), 0.0);
    assert!((weighted.get("availability.weighted") - (1.0 - 0.75 * 6.0 / 600.0)).abs() < 1e-12);
}

#[test]
fn reach_of_a_hung_modem_or_an_idle_dead_end_follows_the_load() {
    let hung = "[[faults]]\npart = \"a.line\"\nhangs = true\nat = \"0 s\"\nlines = ";
    let dead_end = "routing = \"least-busy\"\noverflow = false\n\
                    [[faults]]\npart = \"b.unit\"\nat = \"0 s\"";
    for seed in 0..9 {
        let rate = 10 + stream(seed).below(200);
        let keys = [format!("{hung}1"), format!("{hung}2"), dead_end.to_owned()];
        let text = format!(
            "rules = \"conventional\"\nlength = \"{} h\"\nservers.a.lines = 20\nservers.b.lines = 20\n\
             terminals.pc = {{ server = \"a\", number = \"main\" }}\n[documents.letter]\n\
             pages = [\"itu1\"]\nholding-time = \"2 min\"\n[[traffic]]\nfrom = \"remote\"\n\
             rate = \"{rate} /h\"\nredials = 0\n[hunt-groups.main]\nservers = [\"a\", \"b\"]\n{}\n",
            2_000 / rate,
            keys[seed as usize % 3],
        );
        let metrics = run(&text);
        let [available, answered] =
            ["availability.weighted", "calls.incoming.answered"].map(|name| metrics.get(name));
        assert!((available - answered).abs() < 0.04, "{available} for {answered}\n{text}");
    }
}

#[test]
fn ideal_pool_renders_on_an_idle_standby() {
    let site = "rules = \"ideal-pool\"\nlength = \"4 h\"\n[servers.main]\n[servers.spare]\n\
                standby-for = \"main\"\nswitchover-time = \"5 min\"\n[documents.letter]\n\
                pages = [\"itu1\"]\n[[traffic]]\ninterval = \"10 min\"\n";
    let metrics = run(&format!("{site}{}", fault("main.imaging", 60, 120)));
    assert_eq!([metrics.get("downtime"), metrics.get("late")], [0.0; 2]);
}
