//! Checks that an outage without a time is tried whenever traffic peaks, in `faxsim failover` and
//! `faxsim plan`.

use faxsim::engine::RandomStreams;
use serde_json::Value as Json;

use super::TestDir;

/// Two servers with their own clients. The faxes follow.
const SITE: &str = r#"
rules = "conventional"
length = "1 d"
servers.a = { lines = 6, storage = "1 GiB" }
servers.b = { lines = 6, storage = "1 GiB" }
trunks.sip.channels = 12
terminals.first.server = "a"
terminals.second.server = "b"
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
    let command = format!("failover office.toml --json --replications 2 {options}");
    TestDir::new(scenario).faxsim(command.trim_end()).json()
}

fn missed(findings: &Json, part: &str) -> f64 {
    let mut failures = findings["failures"].as_array().unwrap().iter();
    failures.find(|it| it["part"] == part).unwrap()["missed"].as_f64().unwrap()
}

#[test]
fn each_server_fails_in_the_peak_of_its_own_callers() {
    for seed in 0..4 {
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
    assert_eq!(findings["outage_s"][0], 20.0 * 3_600.0);
    assert_eq!(findings["failures"][0]["outage_s"][0], 8.0 * 3_600.0);
    assert!(findings["failures"][0]["replay"].as_str().unwrap().contains("08:00"));
}

#[test]
fn batches_and_deferred_faxes_fail_when_they_are_sent() {
    let batch = "[[traffic]]\nfrom = 'first'\nat = '02:10'\nbatch = 60\n".to_owned();
    let deferred = source("from = 'first'\nsend-at = '22:00'", 9, 30);
    for (traffic, time) in [(batch, "02:10"), (deferred, "22:00")] {
        let scenario = SITE.to_owned() + &traffic;
        let expected = missed(&findings(&scenario, &format!("--part sip --at {time}")), "sip");
        assert!(expected > 10.0, "{expected}");
        assert!((missed(&findings(&scenario, "--part sip"), "sip") - expected).abs() < 1e-9);
    }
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
        let options = format!("--replications 2 --part a,b --out study --shard {shard}/2");
        dir.faxsim(&format!("failover office.toml {options}")).expect_success();
    }
    let resumed = "failover office.toml --replications 2 --part a,b --out study --json";
    assert_eq!(dir.faxsim(resumed).json(), findings(&scenario, "--part a,b"));
}

/// Two servers behind one number. Four erlangs come in during the morning, and slightly more go out
/// in the evening.
fn mixed_site() -> TestDir {
    let site = "failover = true\nhunt-groups.main.servers = ['a', 'b']".to_owned()
        + &SITE.replace(
            "terminals.first.server = \"a\"",
            "terminals.first = { server = 'a', number = 'main' }",
        );
    TestDir::new(&(site + &source(&inbound("first"), 9, 240) + &source("from = 'first'", 20, 260)))
}

#[test]
fn plan_adds_a_situation_for_the_other_peak() {
    let options = ["--also", "a down for 2 h", "--also", "10 % more", "--replications", "10"];
    let arguments = ["plan", "office.toml", "--json", "--choose", "b.lines=4..12"];
    let plan = mixed_site().run(arguments.into_iter().chain(options)).json();
    let situations = plan["situations"].as_array().unwrap();
    let kinds: Vec<_> = situations.iter().map(|it| it["kind"].as_str().unwrap()).collect();
    assert_eq!(kinds, ["baseline", "outage", "load", "outage"]);
    // Erlang B: six lines block 12 % of four erlangs.
    assert_eq!(situations[1]["verdict"], "met");
    assert_eq!(situations[3]["verdict"], "missed");
    assert!(situations[3]["needed"]["enough"].as_u64().unwrap() >= 10, "{plan}");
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
fn search_with_one_outage_warns_of_the_untested_peak() {
    let command = "plan office.toml --choose b.lines=11..12 --survive-server --replications 4";
    let text = mixed_site().faxsim(command).stdout;
    assert!(text.contains("Warning: This outage misses the traffic around Mon 09:15"), "{text}");
}
