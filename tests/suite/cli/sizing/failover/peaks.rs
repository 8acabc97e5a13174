//! Checks that an outage without a time is tried whenever traffic peaks, in `faxsim failover` and
//! `faxsim plan`.

use std::fmt::Write as _;

use faxsim::internals::engine::RandomStreams;
use serde_json::Value as Json;

use crate::cli::TestDir;
use crate::cli::sizing::{NO_REMEDIES, few_runs};
use crate::support::size::{first_if_quick, quick_or_full};

/// Two servers with their own clients. The faxes follow.
const SITE: &str = r#"
policy = "conventional"
length = "1 d"
servers.a = { lines = 6, disk = "1 GiB" }
servers.b = { lines = 6, disk = "1 GiB" }
trunks.sip.channels = 12
clients.first.server = "a"
clients.second.server = "b"
facsimiles.remote.lines = 100
[documents.letter]
pages = ["itu1"]
holding-time = "1 min"
"#;

/// Returns a source of `rate` faxes an hour, for two hours from `hour`.
fn source(route: &str, hour: u32, rate: u32) -> String {
    format!(
        "[[traffic]]\n{route}\nstages = [{{ at = '00:00', rate = '0 /h' }}, \
         {{ at = '{hour:02}:00', rate = '{rate} /h' }}, {{ at = '{:02}:00', rate = '0 /h' }}]\n",
        hour + 2
    )
}

fn inbound(client: &str) -> String {
    format!("from = 'remote'\nto = '{client}'\nredials = 0")
}

fn findings(scenario: &str, options: &str) -> Json {
    let command = format!("failover office.toml --json --replications 2 {NO_REMEDIES} {options}");
    TestDir::new(scenario).faxsim(command.trim_end()).json()
}

fn missed(findings: &Json, part: &str) -> f64 {
    let mut failures = findings["failures"].as_array().unwrap().iter();
    failures.find(|it| it["part"] == part).unwrap()["undelivered"].as_f64().unwrap()
}

#[test]
fn each_server_fails_in_the_peak_of_its_own_callers() {
    for seed in 0..quick_or_full(2, 4) {
        let random = &mut RandomStreams::new(seed, 0).stream("peaks");
        let hours = [1 + random.below(8), 12 + random.below(8)];
        let rates = [0; 2].map(|_| 40 + random.below(80));
        let scenario = SITE.to_owned()
            + &source(&inbound("first"), hours[0], rates[0])
            + &source(&inbound("second"), hours[1], rates[1]);
        let findings = findings(&scenario, "--part a,b");
        for (part, rate) in ["a", "b"].into_iter().zip(rates.map(f64::from)) {
            // Every caller of the hour is missed. The mean of two runs has a variance of rate / 2.
            let missed = missed(&findings, part);
            assert!((missed - rate).abs() < 4.0 * (rate / 2.0).sqrt(), "{missed}\n{scenario}");
        }
    }
}

#[test]
fn target_of_the_quieter_direction_is_tested_too() {
    let scenario =
        SITE.to_owned() + &source(&inbound("first"), 8, 60) + &source("from = 'second'", 20, 90);
    let findings = findings(&scenario, "--part a");
    assert_eq!(findings["verdict"], "missed");
    assert_eq!(findings["outage_s"][0], 20.25 * 3_600.0);
    assert_eq!(findings["failures"][0]["outage_s"][0], 8.25 * 3_600.0);
    assert!(findings["failures"][0]["replay"].as_str().unwrap().contains("08:15"));
}

#[test]
fn batches_and_deferred_faxes_fail_when_they_are_sent() {
    let batch = "[[traffic]]\nfrom = 'first'\nat = '02:10'\nbatch = 60\n".to_owned();
    let deferred = source("from = 'first'\nsend-at = '22:00'", 9, 30);
    let spread = "[[traffic]]\nfrom = 'first'\nat = ['02:00', '02:02', '02:04']\nbatch = 20\n";
    let beside_a_busier_hour = source("from = 'first'", 9, 100) + &batch.replace("02:10", "20:00");
    for (traffic, time) in [
        (batch, "02:10"),
        (deferred, "22:00"),
        (spread.to_owned(), "02:00"),
        (beside_a_busier_hour, "20:00"),
    ] {
        let scenario = SITE.to_owned() + &traffic;
        let expected = missed(&findings(&scenario, &format!("--part sip --at {time}")), "sip");
        assert!(expected > 10.0, "{expected}");
        // An outage just before the first calls end can be worse still.
        assert!(missed(&findings(&scenario, "--part sip"), "sip") >= expected, "{time}");
    }
}

#[test]
fn peak_of_a_server_is_found_in_a_log_and_among_many_small_sources() {
    let mut log = "[[traffic]]\nredials = 0\nlog = \'\'\'\nat,from,to,document\n".to_owned();
    for (client, hour, step) in [("first", 9, 1), ("second", 18, 2)] {
        for minute in (0..60).step_by(step) {
            let _ = writeln!(log, "{} min,remote,{client},letter", hour * 60 + minute);
        }
    }
    let small = source(&inbound("first"), 9, 100) + &source(&inbound("second"), 18, 3).repeat(10);
    for traffic in [log + "\'\'\'\n", small] {
        let findings = findings(&format!("start = 'Mon 00:00'{SITE}{traffic}"), "--part b");
        assert!(missed(&findings, "b") > 20.0, "{traffic}");
    }
}

#[test]
fn run_is_extended_for_an_outage_at_a_late_peak() {
    let batch = "[[traffic]]\nfrom = 'first'\nat = '23:20'\nbatch = 60\n";
    let morning = source(&inbound("second"), 9, 100);
    for traffic in [batch.to_owned(), morning + batch] {
        let findings = findings(&(SITE.to_owned() + &traffic), "--part a --for 1h");
        let failure = &findings["failures"][0];
        assert_eq!(failure["outage_s"][1], (24.0 * 60.0 + 20.0) * 60.0);
        assert!(failure["recovery_s"].is_number() && failure["unfinished"] == 0.0, "{failure}");
    }
}

#[test]
fn designs_may_differ_in_their_number_of_peaks() {
    let traffic = source("from = 'first'", 9, 100)
        + "[[traffic]]\nname = 'batch'\nfrom = 'second'\nat = '09:15'\nbatch = 40\n";
    let dir = TestDir::new(&format!("failover = true{SITE}{traffic}"));
    let options = ["--also", "a down for 1 h", "--target", "outgoing.within(12 min) >= 90 %"];
    let choices = ["--choose", "b.lines=2..8", "--choose", "traffic.batch.at='09:15','20:00'"];
    let arguments = ["plan", "office.toml", "--replications", "30"];
    dir.run(arguments.into_iter().chain(options).chain(choices)).expect_success();
}

#[test]
fn common_peak_or_a_given_time_makes_one_outage() {
    let count = |hour, options| {
        let traffic = source(&inbound("first"), 8, 20) + &source("from = 'second'", hour, 30);
        findings(&(SITE.to_owned() + &traffic), options)["outages_s"].as_array().unwrap().len()
    };
    assert_eq!([count(8, "--part a"), count(9, "--part a")], [1, 1]);
    assert_eq!([count(15, "--part a"), count(15, "--part a --at 15:00")], [2, 1]);
}

#[test]
fn shards_agree_with_one_analysis_of_several_peaks() {
    let traffic = source(&inbound("first"), 8, 20) + &source("from = 'second'", 15, 30);
    let scenario = SITE.to_owned() + &traffic;
    let dir = TestDir::new(&scenario);
    for shard in 0..2 {
        let options =
            format!("--replications 2 {NO_REMEDIES} --part a,b --out study --shard {shard}/2");
        dir.faxsim(&format!("failover office.toml {options}")).expect_success();
    }
    let resumed = &format!(
        "failover office.toml --replications 2 {NO_REMEDIES} --part a,b --out study --json"
    );
    assert_eq!(dir.faxsim(resumed).json(), findings(&scenario, "--part a,b"));
}

/// Two servers behind one number. Four erlangs come in during the morning, and slightly more go out
/// in the evening.
fn mixed_site() -> TestDir {
    let site = "failover = true\nload-balancers.main.servers = ['a', 'b']".to_owned()
        + &SITE.replace(
            "clients.first.server = \"a\"",
            "clients.first = { server = 'a', number = 'main' }",
        );
    TestDir::new(&(site + &source(&inbound("first"), 9, 240) + &source("from = 'first'", 20, 260)))
}

#[test]
#[ignore = "sizes four situations of a whole day"]
fn plan_judges_an_outage_in_the_other_peak_too() {
    let options = ["--also", "a down for 2 h", "--also", "10 % more", "--replications", "20"];
    let arguments = ["plan", "office.toml", "--json", "--choose", "b.lines=4..12"];
    let plan = mixed_site().run(arguments.into_iter().chain(options)).json();
    let situations = plan["situations"].as_array().unwrap();
    let kinds: Vec<_> = situations.iter().map(|it| it["kind"].as_str().unwrap()).collect();
    assert_eq!(kinds, ["baseline", "outage", "load"]);
    // Erlang B: six lines block 12 % of four erlangs.
    assert_eq!(situations[1]["verdict"], "missed");
    assert!(situations[1]["needed"]["enough"].as_u64().unwrap() >= 10, "{plan}");
}

#[test]
fn plan_skips_a_peak_that_no_target_covers() {
    let options = ["--also", "a down for 2 h", "--target", "outgoing.within(10 min) >= 95 %"];
    let arguments =
        ["plan", "office.toml", "--json", "--choose", "b.lines=6..7", "--replications", "4"];
    let plan = mixed_site().run(arguments.into_iter().chain(options)).json();
    assert_eq!(plan["situations"].as_array().unwrap().len(), 2);
}

#[test]
fn search_along_one_key_tries_the_other_peaks() {
    let arguments = ["plan", "office.toml", "--choose", "b.lines=11..12", "--replications", "4"];
    let text = mixed_site().run(arguments.into_iter().chain(["--also", "server down"])).stdout;
    assert!(text.contains("09:15"), "{text}");
}

#[test]
fn a_server_fails_just_after_it_has_accepted_a_batch() {
    let dir = TestDir::new(
        "policy = 'conventional'\nfailover = true\nstart = 'Mon 09:00'\nlength = '3 h'\n\
         targets = ['outgoing.within(30 min) >= 95 %']\nservers.fax = { count = 2, lines = 10, disk = '1 GiB' }\n\
         clients.desk = { count = 2, server = 'fax' }\ndocuments.letter = { pages = ['itu1'], holding-time = '90 s' }\n\
         traffic = [{ rate = '20 /h' }, { from = 'desk1', at = '10:00', batch = 90 }]\n",
    );
    let verdict = |options: &str| {
        dir.faxsim(&format!("failover office.toml --json --part fax1 {NO_REMEDIES} {options}"))
            .json()
    };
    assert_eq!(verdict("--at 10:00")["verdict"], "met");
    let worst = verdict("");
    assert_eq!(worst["verdict"], "missed");
    assert!(
        (3_601.0..3_900.0).contains(&worst["failures"][0]["outage_s"][0].as_f64().unwrap()),
        "{worst}"
    );
    let plan = dir
        .run([
            "plan",
            "office.toml",
            "--json",
            "--choose",
            "fax.lines=10",
            "--also",
            "fax1 down for 1 h",
            "--replications",
            "10",
        ])
        .json();
    assert!(
        plan["situations"]
            .as_array()
            .unwrap()
            .iter()
            .any(|situation| situation["verdict"] == "missed"),
        "{plan}"
    );
}

#[test]
fn a_server_fails_when_an_overload_has_filled_it() {
    // Six lines send 360 faxes an hour, so 240 wait at 11:00, and none at the start of the peak.
    let site = format!("failover = true\nhealth-check = 'service'{SITE}")
        + &source("from = 'first'", 9, 480);
    let findings = findings(&site, "--part a.disk");
    assert!((missed(&findings, "a.disk") - 240.0).abs() < 80.0, "{findings}");
}

#[test]
fn a_send_window_fails_when_it_opens() {
    let site = SITE.to_owned() + &source("from = 'first'\nhours = '22:00-06:00'", 9, 20);
    assert_eq!(findings(&site, "--part sip")["verdict"], "missed");
}

#[test]
fn a_night_batch_does_not_hide_the_working_day() {
    let site = "policy = 'conventional'\nstart = 'Mon 08:00'\nlength = '24 h'\nlans = { head = {}, branch = {} }\n\
        bridges.wan.joins = ['head', 'branch']\nservers.fax = { lan = 'head', lines = 20, disk = '1 GiB' }\n\
        clients = { billing = { lan = 'head' }, sales = { lan = 'branch' } }\n\
        documents.letter = { pages = ['itu1'], holding-time = '30 s' }\n\
        traffic = [{ from = 'billing', at = '02:00', batch = 60 }, \
        { from = 'sales', stages = [{ at = '09:00', rate = '30 /h' }, { at = '12:00', rate = '0 /h' }] }]\n";
    assert_eq!(
        TestDir::new(site)
            .faxsim(&format!(
                "failover office.toml --json --part wan {NO_REMEDIES} {}",
                few_runs(10)
            ))
            .json()["verdict"],
        "missed"
    );
    for time in first_if_quick(1, ["", " at 10:00", " at Mon 10:00"]) {
        let also = format!("wan down{time} for 1 h");
        let plan = TestDir::new(site)
            .run(["plan", "office.toml", "--json", "--replications", "10", "--also", &also])
            .json();
        let mut situations = plan["situations"].as_array().unwrap().iter();
        assert!(situations.any(|situation| situation["verdict"] == "missed"), "{plan}");
    }
}

#[test]
fn a_repair_releases_one_batch_onto_the_next() {
    // Four lines need 20 minutes for the first batch, and 10 for the second.
    let dir = TestDir::new(
        "policy = 'conventional'\nlans = { head = {}, branch = {} }\nbridges.wan.joins = ['head', 'branch']\n\
         servers.fax = { lan = 'head', lines = 4, disk = '1 GiB' }\nclients = { office.lan = 'head', shop.lan = 'branch' }\n\
         failure-domains.store.parts = ['branch', 'shop']\ndocuments.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
         traffic = [{ from = 'shop', at = '12:00', batch = 80, deadline = '2 h' }, \
         { from = 'office', at = '12:40', batch = 40, deadline = '15 min' }]\n",
    );
    for part in ["wan", "store"] {
        let verdict = |options: &str| {
            dir.faxsim(&format!(
                "failover office.toml --json --part {part} {NO_REMEDIES} {options}"
            ))
            .json()["verdict"]
                .clone()
        };
        assert_eq!(
            [verdict("--at 12:00"), verdict("--at 11:35"), verdict("")],
            ["met", "missed", "missed"],
            "{part}"
        );
    }
}

#[test]
fn a_long_batch_that_is_held_up_reaches_a_batch_hours_later() {
    // Two lines end the first batch at 08:30, or at 09:30 after an outage.
    let dir = TestDir::new(
        "policy = 'conventional'\nlans = { head = {}, branch = {} }\nbridges.wan.joins = ['head', 'branch']\n\
         servers.fax = { lan = 'head', lines = 2, disk = '1 GiB' }\nclients = { office.lan = 'head', shop.lan = 'branch' }\n\
         documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
         traffic = [{ from = 'shop', at = '06:00', batch = 300, deadline = '5 h', expires-after = '6 h' }, \
         { from = 'office', at = ['09:00', '15:00'], batch = 20, deadline = '20 min' }]\n",
    );
    for options in ["", "--at 06:00"] {
        let findings = dir
            .faxsim(&format!("failover office.toml --json --part wan {NO_REMEDIES} {options}"))
            .json();
        assert_eq!(
            [&findings["baseline"]["verdict"], &findings["verdict"]],
            ["met", "missed"],
            "{findings}"
        );
    }
}
