//! `hardened` in the situations of real clusters: dead and slow mirrors, crash loops, send windows, drains, dead trunks and pauses.

use std::fs;

use super::Place;

const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/protocol");

fn fixture(name: &str) -> String {
    fs::read_to_string(format!("{FIXTURES}/{name}.toml")).unwrap()
}

/// A fixture without its expectations, and with `changes` made to its text.
fn changed(name: &str, changes: &[(&str, &str)]) -> String {
    let text = fixture(name);
    let text = text.split("[[expect]]").next().unwrap().to_owned();
    changes.iter().fold(text, |text, (old, new)| {
        assert!(text.contains(old), "{name} has no {old}");
        text.replace(old, new)
    })
}

#[track_caller]
fn assert_passes(scenario: &str) {
    let ran = Place::new(scenario).faxsim("test office.toml");
    assert_eq!(ran.code, 0, "{}{}\n{scenario}", ran.stdout, ran.stderr);
}

#[track_caller]
fn expect(scenario: &str, that: &[&str]) {
    assert_passes(&format!("{scenario}\n[[expect]]\nthat = {that:?}\n"));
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
        let ran = Place::new("").run(["replay", &format!("{FIXTURES}/{name}.log")]);
        assert_eq!(ran.code, 0, "{name}: {}{}", ran.stdout, ran.stderr);
    }
}

#[test]
fn every_policy_that_shares_lines_sends_around_a_dead_trunk() {
    let under =
        |rules: &str| changed("site-loses-trunk", &[("\"hardened\"", &format!("{rules:?}"))]);
    for rules in
        ["seed", "hardened", "static-proxy", "ordered-list", "ranked", "shared-queue", "ideal-pool"]
    {
        expect(&under(rules), &["abandoned == 0", "delivered > 300"]);
    }
    expect(&under("conventional"), &["abandoned > 50"]);
}

#[test]
fn calls_fail_when_no_peer_has_a_working_trunk() {
    let both = "[[faults]]\npart = \"sip-west\"\nat = \"09:30\"\nrepair-after = \"3 h\"\n";
    expect(&(changed("site-loses-trunk", &[]) + both), &["abandoned > 50"]);
}

#[test]
fn a_pair_accepts_with_one_copy_only_if_told_to() {
    expect(&changed("pair-one-down", &[]), &["delivered < 30", "accepted_with_one_copy == 0"]);
    let alone = changed("pair-one-down", &[("copies = 2", "copies = 2\naccept-one-copy = true")]);
    // Until 08:30, 15 of the 100 outgoing faxes and 6 of the 40 incoming ones have come, or one less of each.
    expect(
        &alone,
        &["delivered == 140", "accepted_with_one_copy >= 119", "accepted_with_one_copy <= 121"],
    );
}

/// Wherever the stop falls, the fax is counted unless its mirror had confirmed it.
#[test]
fn an_unaccepted_upload_on_a_stopped_server_is_no_second_copy() {
    // The upload ends at 10.22 s, and the mirror confirms at 10.45 s.
    for (stop, counted) in [("10.1 s", 1), ("10.3 s", 1), ("10.4 s", 1), ("10.7 s", 0)] {
        let scenario = changed("stop-during-upload", &[("10.3 s", stop)]);
        expect(&scenario, &["delivered == 1", &format!("accepted_with_one_copy == {counted}")]);
    }
}

#[test]
fn a_slow_mirror_is_replaced() {
    let servers =
        "[servers.s1]\nlines = 2\n[servers.s2]\nstorage-rate = \"1 kbit/s\"\n[servers.s3]";
    let slow = changed(
        "one-way",
        &[("[servers.s]\ncount = 3", servers), ("for = \"6 h\"", "for = \"1 s\"")],
    );
    expect(&slow, &["delivered == 100", "late == 0"]);
}

#[test]
fn a_received_fax_survives_two_deaths_hours_apart() {
    let changes = [
        ("from = \"pc\"\nto = \"far\"", "from = \"far\"\nto = \"pc\""),
        ("send-at = \"20:00\"", "redials = 20"),
        ("[terminals.pc]", "[terminals.pc]\nread-after = \"13 h\""),
    ];
    expect(&changed("no-new-mirror", &changes), &["delivered == 10"]);
}

#[test]
fn a_drain_ends_without_harm_to_faxes_that_wait_for_their_time() {
    for wait in ["send-at = \"20:00\"", "hours = \"20:00-23:00\""] {
        for settings in ["copies = 1", "copies = 2", "copies = 2\ndelivery = \"at-most-once\""] {
            let scenario = changed(
                "drain-never-stops",
                &[("send-at = \"20:00\"", wait), ("copies = 2", settings)],
            );
            expect(
                &scenario,
                &["s1.running < 99 %", "delivered == 10", "doubled == 0", "in_doubt == 0"],
            );
        }
    }
}

#[test]
fn faxes_that_wait_for_their_number_are_not_in_doubt_after_a_restart() {
    let changes = [
        ("lines = 20", "lines = 1"),
        ("hours = \"08:00-08:07, 20:00-23:00\"", ""),
        ("count = 3", "count = 1"),
        ("[\"s1\", \"s2\", \"s3\"]", "\"s1\""),
        ("\"09:00\"", "\"08:10\""),
    ];
    expect(&changed("hours-restart", &changes), &["in_doubt <= 1", "delivered >= 29"]);
}

#[test]
fn a_fax_that_is_larger_than_its_servers_disk_goes_to_a_peer() {
    expect(&changed("long-fax-blocks-client", &[("5 MiB", "2 MiB")]), &["refused == 0"]);
    expect(&changed("long-fax-blocks-client", &[]), &["referred >= 1", "late == 0"]);
}

/// Ten faxes wait for 20:00 with second copies, and their server freezes at 09:00.
fn paused_for(span: &str) -> String {
    changed(
        "doubt-before-its-time",
        &[("at-most-once", "at-least-once"), ("\"3 min\"", &format!("{span:?}\nhangs = true"))],
    )
}

#[test]
fn a_short_pause_goes_unnoticed_and_a_long_one_causes_a_takeover() {
    expect(&paused_for("5 s"), &["adopted == 0", "delivered == 10"]);
    expect(
        &paused_for("1 h"),
        &["adopted == 10", "delivered == 10", "doubled == 0", "s1.running < 98 %"],
    );
    let story = Place::new(&paused_for("1 h")).faxsim("trace office.toml --format story").stdout;
    assert!(
        story.contains("s1 pauses.") && story.contains("s1 continues after its pause."),
        "{story}"
    );
}

#[test]
fn a_paused_server_sends_nothing_until_it_continues() {
    let alone = "length = \"3 h\"\n[servers.fax]\n[[traffic]]\nat = \"1 min\"\nsend-at = \"1 h\"\n\
        [[faults]]\npart = \"fax\"\nat = \"30 min\"\nrepair-after = \"90 min\"\nhangs = true\n";
    for rules in ["conventional", "seed", "hardened", "shared-queue"] {
        let scenario = format!("rules = {rules:?}\n{alone}");
        expect(&scenario, &["delivered == 1", "outgoing.delivery_time.max > 119 min"]);
    }
}

#[test]
fn a_pause_that_overlaps_a_stop_lasts_to_its_end() {
    for stop in ["08:59", "09:10"] {
        let stop = format!("[[faults]]\npart = \"s1\"\nat = {stop:?}\nrepair-after = \"2 min\"\n");
        // Four hours of 48 are 8.3 %.
        expect(
            &(paused_for("4 h") + &stop),
            &["s1.running > 91.5 %", "s1.running < 91.8 %", "delivered == 10"],
        );
    }
}

#[test]
fn a_pause_without_an_end_is_refused() {
    let scenario = changed("no-new-mirror", &[("at = \"19:00\"", "at = \"19:00\"\nhangs = true")]);
    let ran = Place::new(&scenario).faxsim("run office.toml");
    assert_eq!(ran.code, 2);
    assert!(ran.stderr.contains("a pause must end"), "{}", ran.stderr);
}

#[test]
fn a_server_that_only_paused_is_not_called_down() {
    let site = "length = \"3 h\"\n[servers.fax]\n[[traffic]]\nat = \"11 min\"\n\
        [[faults]]\npart = \"fax\"\nat = \"10 min\"\nrepair-after = \"5 min\"\nhangs = true\n";
    let stop = "[[faults]]\npart = \"fax\"\nat = \"12 min\"\nrepair-after = \"1 min\"\n";
    for (more, said, unsaid) in [("", "paused", "down"), (stop, "down", "paused")] {
        let place = Place::new(&format!("{site}{more}"));
        let text = place.faxsim("run office.toml --report out").fine();
        assert!(text.contains(&format!("Server fax was {said} ")), "{text}");
        let page = fs::read_to_string(place.path("out/index.html")).unwrap();
        assert!(page.contains(&format!(">server {said}<")), "{page}");
        assert!(!page.contains(&format!(">server {unsaid}<")), "{page}");
    }
}

#[test]
fn a_counterexample_with_a_pause_can_be_replayed() {
    let place = Place::new("");
    let states = |options: &str| {
        let out = place.faxsim(&format!("check --losses 0 {options}")).stdout;
        let line = out
            .lines()
            .find(|line| line.contains(" states (search complete)"))
            .expect(&out)
            .to_owned();
        line.split(' ').next().unwrap().parse::<u32>().unwrap()
    };
    assert!(states("--copies 2 --pauses") > states("--copies 2"));
    // The owner freezes with an accepted fax, and its mirror sends without asking.
    let log = "rules = \"hardened\"\nsettings.hardened.copies = 2\nsettings.hardened.mutant = \"claim-not-made\"\n\
        servers = 2\nlines = 1\nroom = 2\ndials = 2\njobs = [\"1 page from t0\"]\ntidied = true\n---\n\
        submit job 1 to s0\narrive job 1\nbegin s0 > s1 job 1 round 1 to Mirror\ncarry s0 > s1 job 1 round 1 to Mirror\n\
        deliver s1 > s0 d (image data reception complete) of job 1 round 1\npause s0\nelapse s1 silence of s0\nprobe s1 of s0\n\
        code s1 job 1\nconfirm s1 job 1\nresume s0\n";
    fs::write(place.path("paused.log"), log).unwrap();
    let ran = place.faxsim("replay paused.log");
    assert!(
        ran.code == 1 && ran.stderr.contains("was delivered twice"),
        "{}{}",
        ran.stdout,
        ran.stderr
    );
}

/// No pair of the options of `check` breaks an invariant or the checker, as far as a budget of states goes.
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
    const UNDECIDED: i32 = 5;
    for (place, first) in OPTIONS.iter().enumerate() {
        for second in &OPTIONS[place + 1..] {
            let options = format!("{first} {second}");
            let losses = if options.contains("--losses") { "" } else { " --losses 0" };
            let ran =
                Place::new("").faxsim(&format!("check --max-states 400000 {options}{losses}"));
            assert!([0, UNDECIDED].contains(&ran.code), "{options}: {}{}", ran.stdout, ran.stderr);
        }
    }
}

/// The search in which a trace could not be rebuilt while rounds of two servers were compared.
#[test]
#[ignore = "searches millions of states"]
fn check_gives_a_verdict_with_three_faults() {
    let ran = Place::new("").faxsim("check --copies 2 --faults 3 --losses 0 --max-states 1500000");
    assert!([0, 5].contains(&ran.code), "{}{}", ran.stdout, ran.stderr);
}
