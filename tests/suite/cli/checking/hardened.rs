//! Tests the `hardened` policy in situations from real clusters: dead and slow mirrors, crash
//! loops, send windows, drains, dead trunks and pauses.
//!
//! A mirror is the peer that holds the second copy of a fax. A pause freezes a server, which keeps
//! its state (`hangs = true`). A fax is in doubt if its server cannot tell whether it was
//! delivered.
//!
//! Among the metrics, `doubled` counts duplicates, `adopted` counts faxes that a mirror took over,
//! and `s1.running` is the fraction of the time that the server `s1` is up.

use std::fs;

use crate::cli::TestDir;
use crate::support::size::quick_or_full;

const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/fixtures/protocol");

pub(super) fn read_fixture(name: &str) -> String {
    fs::read_to_string(format!("{FIXTURES}/{name}.toml")).unwrap()
}

/// Returns the fixture `name` without its expectations, after applying each `(old, new)`
/// replacement in `changes`.
fn edit_fixture(name: &str, changes: &[(&str, &str)]) -> String {
    let text = read_fixture(name);
    let text = text.split("[[expect]]").next().unwrap().to_owned();
    changes.iter().fold(text, |text, (old, new)| {
        assert!(text.contains(old), "{name} has no {old}");
        text.replace(old, new)
    })
}

/// Asserts that `faxsim test` passes on `scenario`, with the expectations that it already contains.
#[track_caller]
fn assert_passes(scenario: &str) {
    let output = TestDir::new(scenario).faxsim("test office.toml");
    assert_eq!(output.code, 0, "{}{}\n{scenario}", output.stdout, output.stderr);
}

/// Adds `expectations` to `scenario` and asserts that `faxsim test` passes.
#[track_caller]
fn assert_meets(scenario: &str, expectations: &[&str]) {
    assert_passes(&format!("{scenario}\n[[expect]]\nthat = {expectations:?}\nreplications = 1\n"));
}

#[test]
fn drains_that_overlap_on_all_servers_duplicate_nothing() {
    for servers in [2, 3] {
        for delay in [0, 1, 5, 20] {
            let drain = |server: u32| {
                let at = 12 + delay * (server - 1);
                let length = 30 * server;
                format!("[[drains]]\nserver = 's{server}'\nat = '{at} min'\nfor = '{length} min'\n")
            };
            let scenario = format!(
                "policy = 'hardened'\nlength = '6 h'\nsettings.hardened.copies = 2\n\
                 servers.s = {{ count = {servers}, lines = 2 }}\nclients.pc.server = 's1'\n\
                 facsimiles.far.lines = 200\n[[traffic]]\nat = '10 min'\nbatch = 30\n{}",
                (1..=servers).map(drain).collect::<String>()
            );
            assert_meets(&scenario, &["delivered == 30", "duplicates == 0"]);
        }
    }
}

/// Unlike `duplicates == 0`, this allows the true result to follow an unknown one.
#[track_caller]
fn assert_no_duplicate(fixture: &str, setting: &str) {
    let dir = TestDir::new(&read_fixture(fixture));
    let results =
        dir.faxsim(&format!("run office.toml --json --causes none --set {setting}")).json();
    let faxes = &results["faxes"];
    assert!(
        faxes["delivered"].as_u64() > Some(0) && faxes["duplicates"] == 0,
        "{fixture}, {setting}: {faxes}"
    );
}

/// A crash just after a last page leaves a doubt that only the servers behind the link know.
#[test]
fn data_centre_that_returns_before_its_link_duplicates_nothing() {
    for second in (400..520).step_by(quick_or_full(8, 2)) {
        assert_no_duplicate("data-centre-returns-before-link", &format!("fault2.at={second}s"));
    }
}

#[test]
fn outdated_record_is_not_trusted_whoever_takes_over() {
    for fixture in ["drained-owner-is-cut-off", "restarted-mirror-asks-cut-off-mirror"] {
        for accepts in [false, true] {
            assert_no_duplicate(fixture, &format!("settings.hardened.accept-one-copy={accepts}"));
        }
    }
}

#[test]
fn each_scenario_meets_its_expectations() {
    let texts = fs::read_dir(FIXTURES)
        .unwrap()
        .map(|file| fs::read_to_string(file.unwrap().path()).unwrap());
    let scenarios: Vec<_> = texts.filter(|text| text.contains("\n[[expect]]")).collect();
    assert!(scenarios.len() > 10);
    for scenario in scenarios {
        assert_passes(&scenario);
    }
}

#[test]
fn former_counterexamples_break_no_invariant() {
    let files = fs::read_dir(FIXTURES).unwrap().map(|file| file.unwrap().file_name());
    let names: Vec<_> =
        files.filter_map(|name| Some(name.to_str()?.strip_suffix(".log")?.to_owned())).collect();
    assert!(names.len() > 5);
    for name in names {
        let output = TestDir::new("").run(["replay", &format!("{FIXTURES}/{name}.log")]);
        assert_eq!(output.code, 0, "{name}: {}{}", output.stdout, output.stderr);
    }
}

#[test]
fn second_copies_survive_the_loss_of_either_data_centre() {
    let east = edit_fixture("mirror-in-same-domain", &[]);
    assert_meets(&east, &["delivered == 20"]);
    let both_domains = "[failure-domains.dc-west]\nparts = [\"w1\", \"w2\"]\n[clients.pc]";
    for (home, lost) in [("e1", "dc-west"), ("w1", "dc-west"), ("w1", "dc-east")] {
        let server = format!("server = {home:?}");
        let part = format!("part = {lost:?}");
        let changes = [
            ("[clients.pc]", both_domains),
            ("server = \"e1\"", server.as_str()),
            ("part = \"dc-east\"", part.as_str()),
        ];
        assert_meets(&edit_fixture("mirror-in-same-domain", &changes), &["delivered == 20"]);
    }
}

/// All calls reach `s1`, whose disk is down. Its peers have to store both copies.
#[test]
fn server_without_a_disk_relays_its_calls() {
    let one_peer = ("[servers.s3]\nlines = 2\n", "");
    let one_copy = ("copies = 2", "copies = 2\naccept-one-copy = true");
    let no_fault = ("part = \"s2\"", "part = \"s2\"\nactive = false");
    let variant = |changes: &[(&str, &str)]| edit_fixture("relay-without-disk", changes);
    assert_meets(&variant(&[one_peer, no_fault]), &["delivered == 0"]);
    assert_meets(&variant(&[one_copy]), &["delivered == 20", "accepted_with_one_copy == 0"]);
    assert_meets(
        &variant(&[one_peer, one_copy, no_fault]),
        &["delivered == 20", "accepted_with_one_copy == 20"],
    );
    assert_meets(
        &variant(&[("part = \"s2\"", "part = \"s3\"")]),
        &["delivered == 20", "lost == 0"],
    );
}

#[test]
fn every_policy_that_shares_lines_sends_around_a_dead_trunk() {
    let with_policy = |policy: &str| {
        edit_fixture("site-loses-trunk", &[("\"hardened\"", &format!("{policy:?}"))])
    };
    for policy in [
        "patent",
        "hardened",
        "static-proxy",
        "ordered-list",
        "ranked",
        "shared-queue",
        "ideal-pool",
    ] {
        assert_meets(&with_policy(policy), &["failed == 0", "delivered > 300"]);
    }
    assert_meets(&with_policy("conventional"), &["failed > 50"]);
}

#[test]
fn calls_fail_when_no_peer_has_a_working_trunk() {
    let second_trunk_fault =
        "[[faults]]\npart = \"sip-west\"\nat = \"09:30\"\nrepair-after = \"3 h\"\n";
    assert_meets(&(edit_fixture("site-loses-trunk", &[]) + second_trunk_fault), &["failed > 50"]);
}

#[test]
fn pair_accepts_a_single_copy_only_if_configured() {
    assert_meets(
        &edit_fixture("pair-one-down", &[]),
        &["delivered < 30", "accepted_with_one_copy == 0"],
    );
    let one_copy =
        edit_fixture("pair-one-down", &[("copies = 2", "copies = 2\naccept-one-copy = true")]);
    // The peer goes down at 08:30. By then, 15 of the 100 outgoing faxes and 6 of the 40 incoming
    // ones have arrived, or one fewer of each. The other 119 to 121 are accepted with one copy.
    assert_meets(
        &one_copy,
        &["delivered == 140", "accepted_with_one_copy >= 119", "accepted_with_one_copy <= 121"],
    );
}

/// In a pair of servers, one crashes at various times around the end of an upload. The fax counts
/// as accepted with one copy unless the mirror had confirmed the second copy before the crash.
#[test]
fn unaccepted_upload_on_stopped_server_is_not_a_copy() {
    // The upload ends at 10.22 s, and the mirror confirms at 10.45 s.
    for (crash_time, single_copy_count) in
        [("10.1 s", 1), ("10.3 s", 1), ("10.4 s", 1), ("10.7 s", 0)]
    {
        let scenario = edit_fixture("stop-during-upload", &[("10.3 s", crash_time)]);
        assert_meets(
            &scenario,
            &["delivered == 1", &format!("accepted_with_one_copy == {single_copy_count}")],
        );
    }
}

#[test]
fn a_slow_mirror_is_replaced() {
    let servers = "[servers.s1]\nlines = 2\n[servers.s2]\ndisk-rate = \"1 kbit/s\"\n[servers.s3]";
    let slow = edit_fixture(
        "one-way",
        &[("[servers.s]\ncount = 3", servers), ("for = \"6 h\"", "for = \"1 s\"")],
    );
    assert_meets(&slow, &["delivered == 100", "late == 0"]);
}

#[test]
fn received_fax_survives_two_server_losses_hours_apart() {
    let changes = [
        ("from = \"pc\"\nto = \"far\"", "from = \"far\"\nto = \"pc\""),
        ("send-at = \"20:00\"", "redials = 20"),
        ("[clients.pc]", "[clients.pc]\nread-after = \"13 h\""),
    ];
    assert_meets(&edit_fixture("no-new-mirror", &changes), &["delivered == 10"]);
}

#[test]
fn drain_completes_without_harming_deferred_faxes() {
    for deferral in ["send-at = \"20:00\"", "hours = \"20:00-23:00\""] {
        for settings in ["copies = 1", "copies = 2", "copies = 2\ndelivery = \"at-most-once\""] {
            let scenario = edit_fixture(
                "drain-never-stops",
                &[("send-at = \"20:00\"", deferral), ("copies = 2", settings)],
            );
            assert_meets(
                &scenario,
                // A drained server stops once it has handed over its faxes, so downtime shows that
                // the drain completed.
                &["s1.running < 99 %", "delivered == 10", "duplicates == 0", "in_doubt == 0"],
            );
        }
    }
}

#[test]
fn faxes_queued_for_a_destination_are_not_in_doubt_after_restart() {
    let changes = [
        ("lines = 20", "lines = 1"),
        ("hours = \"08:00-08:07, 20:00-23:00\"", ""),
        ("count = 3", "count = 1"),
        ("[\"s1\", \"s2\", \"s3\"]", "\"s1\""),
        ("\"09:00\"", "\"08:10\""),
    ];
    assert_meets(&edit_fixture("hours-restart", &changes), &["in_doubt <= 1", "delivered >= 29"]);
}

#[test]
fn fax_larger_than_the_disk_goes_to_a_peer() {
    assert_meets(
        &edit_fixture("long-fax-blocks-client", &[("5 MiB", "2 MiB")]),
        &["rejected == 0"],
    );
    // `referred` counts the times that a server without disk space sent a client to a peer.
    assert_meets(&edit_fixture("long-fax-blocks-client", &[]), &["referred >= 1", "late == 0"]);
}

/// Returns a scenario in which ten mirrored faxes are deferred to 20:00, and their server pauses at
/// 09:00 for `duration`.
fn pause_scenario(duration: &str) -> String {
    edit_fixture(
        "doubt-before-its-time",
        &[("at-most-once", "at-least-once"), ("\"3 min\"", &format!("{duration:?}\nhangs = true"))],
    )
}

#[test]
fn a_short_pause_goes_unnoticed_and_a_long_one_causes_a_takeover() {
    assert_meets(&pause_scenario("5 s"), &["adopted == 0", "delivered == 10"]);
    assert_meets(
        &pause_scenario("1 h"),
        &["adopted == 10", "delivered == 10", "duplicates == 0", "s1.running < 98 %"],
    );
    let story =
        TestDir::new(&pause_scenario("1 h")).faxsim("trace office.toml --format story").stdout;
    assert!(
        story.contains("s1 pauses.") && story.contains("s1 continues after its pause."),
        "{story}"
    );
}

#[test]
fn a_paused_server_sends_nothing_until_it_continues() {
    let single_server = "length = \"3 h\"\n[servers.fax]\n[[traffic]]\nat = \"1 min\"\nsend-at = \"1 h\"\n\
        [[faults]]\npart = \"fax\"\nat = \"30 min\"\nrepair-after = \"90 min\"\nhangs = true\n";
    for policy in ["conventional", "patent", "hardened", "shared-queue"] {
        let scenario = format!("policy = {policy:?}\n{single_server}");
        assert_meets(&scenario, &["delivered == 1", "outgoing.delivery_time.max > 119 min"]);
    }
}

#[test]
fn pause_that_overlaps_a_crash_lasts_its_full_duration() {
    for crash_time in ["08:59", "09:10"] {
        let crash_fault =
            format!("[[faults]]\npart = \"s1\"\nat = {crash_time:?}\nrepair-after = \"2 min\"\n");
        // The pause takes 4 of the run's 48 hours, so the server runs 91.7 % of the time.
        assert_meets(
            &(pause_scenario("4 h") + &crash_fault),
            &["s1.running > 91.5 %", "s1.running < 91.8 %", "delivered == 10"],
        );
    }
}

#[test]
fn endless_pause_is_rejected() {
    let scenario =
        edit_fixture("no-new-mirror", &[("at = \"19:00\"", "at = \"19:00\"\nhangs = true")]);
    let output = TestDir::new(&scenario).faxsim("run office.toml");
    assert_eq!(output.code, 2);
    assert!(
        output.stderr.starts_with("office.toml:") && output.stderr.contains("`repair-after`"),
        "{}",
        output.stderr
    );
}

#[test]
fn paused_server_is_not_reported_as_down() {
    let site = "length = \"3 h\"\n[servers.fax]\n[[traffic]]\nat = \"11 min\"\n\
        [[faults]]\npart = \"fax\"\nat = \"10 min\"\nrepair-after = \"5 min\"\nhangs = true\n";
    let crash_fault = "[[faults]]\npart = \"fax\"\nat = \"12 min\"\nrepair-after = \"1 min\"\n";
    for (extra_fault, expected, unexpected) in
        [("", "paused", "down"), (crash_fault, "down", "paused")]
    {
        let dir = TestDir::new(&format!("{site}{extra_fault}"));
        dir.faxsim("run office.toml --report out").expect_success();
        let page = fs::read_to_string(dir.path("out/index.html")).unwrap();
        assert!(page.contains(&format!(">server {expected}<")), "{page}");
        assert!(!page.contains(&format!(">server {unexpected}<")), "{page}");
    }
}

#[test]
fn a_counterexample_with_a_pause_can_be_replayed() {
    let dir = TestDir::new("");
    let count_states = |options: &str| {
        let stdout = dir.faxsim(&format!("check --losses 0 {options}")).stdout;
        let line = stdout
            .lines()
            .find(|line| line.contains(" states (search complete)"))
            .expect(&stdout)
            .to_owned();
        line.split(' ').next().unwrap().parse::<u32>().unwrap()
    };
    assert!(count_states("--pauses") > count_states(""));
    // The server `s0` pauses after accepting the fax, and its mirror `s1` takes over and sends it.
    // With the mutant (an injected bug), `s0` resumes and dials without a commit.
    let log = fs::read_to_string(format!("{FIXTURES}/../paused-owner-dials-again.log")).unwrap();
    fs::write(dir.path("paused.log"), log).unwrap();
    let output = dir.faxsim("replay paused.log");
    assert!(
        output.code == 1 && output.stderr.contains("was delivered twice"),
        "{}{}",
        output.stdout,
        output.stderr
    );
}

/// No fax is harmed without the fault, so each one that is has to be blamed on it.
#[test]
fn every_call_that_a_lan_outage_drops_is_blamed_on_it() {
    let site = "policy = 'hardened'\nlength = '2 h'\nsettings.hardened.copies = 2\n\
        servers.fax = { count = 2, lines = 8 }\n\
        load-balancers.main = { servers = ['fax'], routing = 'round-robin' }\n\
        clients.pc = { count = 2, server = 'fax', number = 'main' }\n\
        documents.letter = { pages = ['itu1'], holding-time = '90 s' }\n\
        traffic = [{ rate = '80 /h' }, { from = 'remote', rate = '120 /h' }]\n";
    let harms = |faults: &str, seed: u32| {
        let dir = TestDir::new(&format!("{site}{faults}"));
        let result =
            dir.faxsim(&format!("run office.toml --json --causes none --seed {seed}")).json();
        result["harms"].as_array().unwrap().clone()
    };
    for seed in 1..=3 {
        assert!(harms("", seed).is_empty());
        let harms = harms("faults = [{ part = 'lan', at = '30 min', repair-after = '1 h' }]", seed);
        let dropped: Vec<_> =
            harms.iter().filter(|it| it["reason"] == "caller_not_stored").collect();
        assert!(
            !dropped.is_empty() && dropped.iter().all(|it| it["failed_part"] == "lan"),
            "{harms:?}"
        );
    }
}

/// A second copy that goes over the PSTN takes so long that the waiting caller hangs up.
#[test]
fn dropped_call_is_blamed_only_on_a_lan_that_its_second_copy_needs() {
    // The call's last page arrives after about 1,922 s. `annex` has no servers.
    const SCENARIO: &str = r#"
equipment = "1993"
policy = "hardened"
length = "2 h"
settings.hardened.copies = 2
bridges.bridge.joins = ["east", "west", "annex"]
servers.s1 = { lan = "east", lines = 4 }
servers.s2 = { lan = "west", lines = 4 }
clients.pc = { lan = "west", server = "s2" }
facsimiles.far = {}
documents.long.pages = ["itu1", "itu1", "itu1", "itu1", "itu1", "itu1"]
traffic = [{ from = "far", to = "pc", documents = "long", at = "30 min", redials = 0 }]
"#;
    let blamed_part = |fault: &str, west_keys: &str| {
        let dir = TestDir::new(&format!(
            "{SCENARIO}faults = [{{ {fault} }}]\n[lans.east]\n[lans.annex]\n[lans.west]\n{west_keys}"
        ));
        let result = dir.faxsim("run office.toml --json").json();
        let harm = &result["harms"][0];
        assert_eq!(harm["reason"], "caller_not_stored", "{fault}");
        harm["failed_part"].as_str().map(str::to_owned)
    };
    let just_repaired = r#"part = "west", at = "1 min", repair-after = "1860 s""#;
    assert_eq!(blamed_part(just_repaired, "").as_deref(), Some("west"));
    let congestion = r#"other-traffic = [{ at = "0 s", load = 0.999 }]"#;
    assert_eq!(blamed_part(r#"part = "annex", at = "1 min""#, congestion), None);
}

mod before_release {
    use super::*;

    /// Regression test: in this search, the checker cannot rebuild the sequence of actions that led to
    /// a state if it compares the round numbers of two different servers. Each server numbers its
    /// rounds of requests independently.
    #[test]
    #[ignore = "searches millions of states"]
    fn check_gives_a_verdict_with_three_faults() {
        let output =
            TestDir::new("").faxsim("check --copies 2 --faults 3 --losses 0 --max-states 1500000");
        // Exit code 5 means that the search reached its state limit.
        assert!([0, 5].contains(&output.code), "{}{}", output.stdout, output.stderr);
    }
}

mod experiments {
    use super::*;

    /// With any two of these options, `check` finds no violation within its state limit, and does not
    /// fail with an error.
    #[test]
    #[ignore = "searches millions of states"]
    fn check_passes_with_all_pairs_of_its_options() {
        const OPTIONS: [&str; 12] = [
            "--servers 3",
            "--faxes 2",
            "--services",
            "--room 1",
            "--faults 2",
            "--losses 1",
            "--stop-within-steps",
            "--pauses",
            "--copies 2",
            "--delivery at-most-once",
            "--set settings.hardened.copies=2 --set settings.hardened.accept-one-copy=true",
            "--set settings.hardened.waits-at=shortest-queue",
        ];
        const EXIT_INCONCLUSIVE: i32 = 5;
        for (index, first) in OPTIONS.iter().enumerate() {
            for second in &OPTIONS[index + 1..] {
                let options = format!("{first} {second}");
                let losses = if options.contains("--losses") { "" } else { " --losses 0" };
                let output = TestDir::new("")
                    .faxsim(&format!("check --max-states 400000 {options}{losses}"));
                assert!(
                    [0, EXIT_INCONCLUSIVE].contains(&output.code),
                    "{options}: {}{}",
                    output.stdout,
                    output.stderr
                );
            }
        }
    }

    #[test]
    #[ignore = "searches millions of states"]
    fn two_copies_survive_pauses_and_crashes_within_steps() {
        for servers in [2, 3] {
            let options = "--copies 2 --losses 0 --pauses --stop-within-steps --max-states 5000000";
            let output = TestDir::new("").faxsim(&format!("check --servers {servers} {options}"));
            assert_eq!(output.code, 0, "{}{}", output.stdout, output.stderr);
        }
    }
}
