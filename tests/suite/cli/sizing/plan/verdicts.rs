//! The targets, budgets and warnings that `plan` and `failover` share.

use std::fs;

use faxsim::internals::engine::RandomStreams;
use serde_json::Value;

use super::agreement::run;
use crate::cli::TestDir;
use crate::cli::sizing::few_runs;
use crate::support::repository;
use crate::support::size::{first_if_quick, quick_or_full};

fn fixture(name: &str) -> TestDir {
    let path = repository().join(format!("tests/fixtures/verdicts/{name}.toml"));
    TestDir::new(&fs::read_to_string(path).unwrap())
}

fn json(dir: &TestDir, command: &str, options: &str) -> Value {
    run(dir, command, &format!("{options};--json")).json()
}

#[test]
fn answered_calls_do_not_meet_the_targets_if_their_faxes_never_arrive() {
    let dir = fixture("dropped-incoming");
    for length in first_if_quick(1, ["40 min", "3 h"]) {
        let plan = json(&dir, "plan", &format!("--set=length={length}"));
        let failover = json(&dir, "failover", &format!("--set=length={length};--part=lan"));
        for targets in [&plan["situations"][0]["targets"], &failover["baseline"]["targets"]] {
            assert_eq!([&targets[0]["verdict"], &targets[1]["verdict"]], ["met", "missed"]);
        }
    }
}

#[test]
#[ignore = "simulates whole searches"]
fn lost_faxes_miss_the_incoming_target_and_unreadable_ones_are_named() {
    let dir = TestDir::new(
        "equipment = '1993'\n\
         policy = 'hardened'\nfailover = true\nlength = '6 h'\n\
         servers.fax = { count = 2, lines = 8, disk = '1 GiB' }\n\
         clients.desk = { server = 'fax1', read-after = '30 min' }\n\
         traffic = [{ from = 'remote', rate = '40 /h' }]",
    )
    .with_details();
    let runs = few_runs(20);
    for (part, harm, code) in first_if_quick(1, [("lan", "read", 0), ("fax1.disk", "lost", 1)]) {
        let failover = run(&dir, "failover", &format!("--part={part};{runs}"));
        let plan = run(&dir, "plan", &format!("--also={part} down at 02:00 for 1 h;{runs}"));
        for output in [failover, plan] {
            let answer = output.stdout.split("\n==").next().unwrap();
            let has_cause = answer.contains("exist only on") && output.stdout.contains("  lost");
            assert!(output.code == code && (answer.contains(harm) || has_cause), "{output:?}");
        }
    }
}

#[test]
fn option_replaces_the_targets_of_the_scenario() {
    let dir = fixture("five-or-six");
    for (option, target) in [("", "undelivered < 9"), ("--target=late < 9", "late < 9")] {
        let options = format!("--set=targets=['undelivered < 9'];--replications=2;{option}");
        let [plan, failover] = ["plan", "failover"].map(|command| json(&dir, command, &options));
        for targets in [&plan["situations"][0]["targets"], &failover["baseline"]["targets"]] {
            assert!(targets[0]["target"] == target && targets[1].is_null(), "{targets}");
        }
    }
}

#[test]
fn site_without_a_failure_is_judged_in_its_worst_hour() {
    for target in ["", "--target=calls.busy < 1 %"] {
        let found = json(
            &fixture("quiet-hour"),
            "failover",
            &format!("--at=08:00;--part=fax1;{target};{}", few_runs(60)),
        );
        assert_eq!([&found["failures"][0]["verdict"], &found["verdict"]], ["met", "missed"]);
    }
    // The afternoon has fewer calls, but 12 erlangs. Erlang B gives 1.6 % on 19 lines.
    let plan = json(
        &fixture("busy-hour"),
        "plan",
        "--set=fax.lines=18;--choose=fax.lines=18;--replications=60",
    );
    let worst = &plan["situations"][0]["targets"][0];
    assert!(
        worst["verdict"] == "missed" && worst["window_s"][0].as_f64() >= Some(21_600.0),
        "{worst}"
    );
}

#[test]
fn every_row_of_a_small_site_is_settled_unless_the_runs_are_given() {
    let dir = fixture("small-site");
    let found = json(&dir, "failover", "");
    assert_eq!([&found["baseline"]["verdict"], &found["verdict"]], ["met", "missed"]);
    for failure in found["failures"].as_array().unwrap() {
        assert_ne!(failure["verdict"], "inconclusive", "{failure:#}");
    }
    let limited = json(&dir, "failover", "--part=fax1;--replications=20");
    assert_eq!(limited["failures"][0]["verdict"], "inconclusive");
}

/// Erlang B: 0.83 erlangs block 0.9 % on 4 lines, which redials raise to the limit, and 0.15 % on 5.
#[test]
#[ignore = "needs thousands of runs near a limit"]
fn lines_that_hold_a_value_near_its_limit_are_sized_with_the_channels() {
    let options = "--set=trunks.sip={channels=4};--set=in.rate=25/h";
    let plan = json(&fixture("five-or-six"), "plan", options);
    let together = &plan["situations"][0]["remedy"]["together"];
    assert_eq!([&together["lines"], &together["channels"]], [5, 5], "{plan:#}");
}

#[test]
fn short_run_counts_the_faxes_of_an_outage_like_a_long_one() {
    let dir = fixture("short-run");
    let random = &mut RandomStreams::new(1, 0).stream("outage");
    for _ in 0..quick_or_full(1, 4) {
        let at = format!("06:{:02}", random.below(60));
        let minutes = 10 + random.below(50);
        let policy = ["conventional", "patent", "hardened"][random.below(3) as usize];
        let [short, long] = ["8 h", "20 h"].map(|length| {
            let common = format!(
                "--set=length={length};--policy={policy};--replications=4;--target=failed < 1;\
                 --target=outgoing.within(4 h) >= 99 %;--set=remote.busy=0.3"
            );
            let plan =
                json(&dir, "plan", &format!("{common};--also=sip down at {at} for {minutes} min"));
            let failover = json(
                &dir,
                "failover",
                &format!("{common};--part=sip;--at={at};--for={minutes} min"),
            );
            assert_eq!(
                plan["situations"][1]["targets"][0]["mean"],
                failover["failures"][0]["targets"][0]["mean"]
            );
            [0, 1]
                .map(|target| failover["failures"][0]["targets"][target]["mean"].as_f64().unwrap())
        });
        assert!(
            short[0] > 0.0 && (short[0] - long[0]).abs() + (short[1] - long[1]).abs() < 1e-9,
            "{short:?}, {long:?}"
        );
    }
}

#[test]
fn stuck_faxes_count_as_undelivered_and_without_a_result() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '2 h'\nservers.fax.lines = 2\n\
         traffic = [{ at = ['10 min', '70 min', '90 min', '119 min'] }]",
    );
    let options = "--also=fax down at 01:00;--target=undelivered < 1;--target=late_results < 1;--target=in_flight < 1";
    for target in json(&dir, "plan", options)["situations"][1]["targets"].as_array().unwrap() {
        assert!(target["mean"] == 3.0 && target["verdict"] == "missed", "{target}");
    }
}

#[test]
fn rate_limit_is_the_bottleneck_although_faxes_wait_for_lines() {
    let plan = json(&fixture("rate-limit-blames-lines"), "plan", "--replications=12");
    assert_eq!(plan["situations"][0]["remedy"]["limit"], "call_rate_limit");
}

#[test]
fn report_changes_neither_the_search_nor_its_text() {
    let dir = fixture("five-or-six").with_details();
    // By Erlang B, 3 lines block 6.3 % of one erlang, and 4 lines 1.5 %.
    let plan = |options: &str| {
        run(&dir, "plan", &format!("--target=calls.busy < 4.5 %;{};{options}", few_runs(30)))
    };
    for choose in first_if_quick(1, ["--choose=fax.lines=1..8", "--choose=load=2,1,0.5"]) {
        let options = [choose, &format!("{choose};--report=page;--force")];
        let [without_page, reported] = options.map(|options| plan(options).expect_success());
        // The next step names the proposed file.
        let [answer, reported] =
            [&without_page, &reported].map(|text| text.split("For `faxsim test`").next().unwrap());
        assert!(answer == reported, "{without_page}\n{reported}");
    }
    let found = plan("--choose=fax.lines=1..8;--report=page;--force;--json").json();
    assert!(found["search"]["enough"] == "4" && found["situations"][0]["needed"]["enough"] == 4);
    assert!(plan("--choose=load=0.5,1,2").stdout.contains("load=2,1,0.5"));
}

#[test]
fn text_page_and_json_warn_of_a_fault_that_never_happens() {
    for trigger in ["at = '9 h'", "before-output = 100000"] {
        let dir = TestDir::new(&format!(
            "length = '2 h'\nservers.fax.lines = 4\ntraffic = [{{ rate = '20 /h' }}]\n\
             faults = [{{ name = 'crash', part = 'fax', {trigger} }}]\nexpect = [{{ that = 'lost == 0' }}]"
        )).with_details();
        assert!(run(&dir, "test", "").stdout.contains("crash"));
        let commands = [
            ("run", ""),
            ("compare", "--replications=2"),
            ("plan", "--replications=2"),
            ("plan", "--replications=2;--choose=fax.lines=3,4"),
        ];
        // A failure analysis switches the scenario's faults off.
        let failover =
            trigger.starts_with("at").then_some(("failover", "--replications=2;--part=lan"));
        for (index, (command, options)) in commands.into_iter().chain(failover).enumerate() {
            let found = json(&dir, command, options);
            let warning = found["warnings"][0].as_str().unwrap_or_else(|| panic!("{found:#}"));
            let output = run(&dir, command, &format!("{options};--report=page{index}"));
            let printed = output.stdout.replace('\n', " ") + &output.stderr;
            assert!(printed.contains(warning), "{command}: {warning}");
            let page = fs::read_to_string(dir.path(&format!("page{index}/index.html"))).unwrap();
            assert!(page.contains(warning.split('`').next().unwrap()), "{command}: {warning}");
        }
    }
}

const SENDING_SITE: &str = "policy = 'conventional'\nlength = '4 h'\ntrunks.sip.channels = 8\n\
    servers.fax = { lines = 8, dials = 1, disk = '1 GiB' }\ntraffic = [{ rate = '20 /h' }]";

#[test]
fn a_delivery_time_is_missed_if_most_faxes_of_the_outage_never_arrive() {
    let dir = TestDir::new(SENDING_SITE);
    for metric in ["delivery_time.mean", "outgoing.delivery_time.p95"] {
        for (command, outage) in [("failover", "--part=sip"), ("plan", "--also=sip down at 02:00")]
        {
            let output = json(
                &dir,
                command,
                &format!("--target={metric} < 10 min;{outage};{}", few_runs(10)),
            );
            let result =
                if command == "plan" { &output["situations"][1] } else { &output["failures"][0] };
            assert_eq!(result["targets"][0]["verdict"], "missed", "{output}");
            assert!(output["warnings"].to_string().contains("every dial counts"), "{output}");
        }
    }
}

#[test]
fn a_deadline_may_be_longer_than_the_run() {
    let plan = json(&TestDir::new(SENDING_SITE), "plan", "--target=outgoing.within(5 h) >= 95 %");
    assert_eq!(plan["situations"][0]["targets"][0]["verdict"], "met");
}

#[test]
#[ignore = "simulates whole searches"]
fn no_size_makes_up_for_dropped_callers_who_do_not_redial() {
    let dir = TestDir::new(
        "policy = 'conventional'\nfailover = true\nlength = '3 h'\nservers.fax = { count = 2, lines = 12 }\n\
         clients.desk.server = 'fax1'\ndocuments.long = { pages = ['itu1'], holding-time = '5 min' }\n\
         traffic = [{ name = 'in', from = 'remote', rate = '20 /h', redials = 0 }]",
    ).with_details();
    let runs = quick_or_full("--replications=60", "");
    for outage in [
        "--also=fax1 down at 01:00 for 10 min",
        "--set=faults=[{ part = 'fax1', at = '1 h', repair-after = '10 min' }]",
    ] {
        let text = run(&dir, "plan", &format!("{outage};{runs}")).stdout;
        assert!(text.contains("no number of lines") && text.contains("none helps"), "{text}");
        let plan = json(&dir, "plan", &format!("{outage};{runs}"));
        let counts = &plan["situations"].as_array().unwrap().last().unwrap()["counts"];
        assert!(counts["callers_gave_up"].as_f64() > Some(1.0), "{counts}");
        let text =
            run(&dir, "plan", &format!("{outage};{runs};--set=in.redials=3")).expect_success();
        assert!(text.starts_with("12 lines per server are enough"), "{text}");
    }
}

#[test]
fn no_time_is_met_by_the_few_faxes_that_arrive() {
    let dir =
        TestDir::new(&format!("{SENDING_SITE}\nfacsimiles.far = {{ lines = 99, busy = 0.9 }}"));
    for metric in ["delivery_time.p95", "outgoing.result_time.mean", "wait.mean"] {
        let target = format!("--target={metric} < 1 h");
        assert_eq!(json(&dir, "plan", &target)["situations"][0]["targets"][0]["verdict"], "missed");
        assert_eq!(run(&dir, "plan", &format!("{target};--choose=fax.lines=1..8")).code, 1);
    }
}

#[test]
fn plan_names_the_service_check_where_that_is_enough() {
    let dir = TestDir::new(SENDING_SITE).with_details();
    for part in ["fax1.modem", "fax1.disk"] {
        let options = format!(
            "--set=fax.count=2;--set=failover=true;--also={part} down at 01:00 for 2 h;{}",
            few_runs(20)
        );
        let text = run(&dir, "plan", &options).stdout;
        assert!(text.contains("`--set health-check=service`"), "{text}");
        run(&dir, "plan", &format!("{options};--set=health-check=service")).expect_success();
    }
}

#[test]
fn faxes_that_nobody_can_ever_read_miss_a_delivery_time() {
    let dir = TestDir::new(&SENDING_SITE.replace("{ rate", "{ from = 'remote', rate"));
    let plan =
        json(&dir, "plan", "--target=incoming.delivery_time.p95 < 30 min;--also=lan down at 01:00");
    assert_eq!(
        [0, 1].map(|index| &plan["situations"][index]["targets"][0]["verdict"]),
        ["met", "missed"]
    );
}

#[test]
fn retry_interval_is_named_only_if_a_running_server_has_no_trunk() {
    let dir = TestDir::new(&format!(
        "{}\nfailure-domains.room.parts = ['fax', 'sip']",
        SENDING_SITE.replace("dials = 1", "dials = 3")
    ));
    let room = json(&dir, "failover", "--part=room");
    assert!(!room["warnings"].to_string().contains("every dial counts"), "{room}");
    let before = json(&dir, "failover", "--part=sip");
    let warnings = before["warnings"].to_string();
    let key = warnings.split('`').find(|text| text.starts_with("redial-")).unwrap();
    let option = format!("fax.{key}=15min");
    let after = json(&dir, "failover", &format!("--part=sip;--set={option}"));
    let [before, after] =
        [before, after].map(|found| found["failures"][0]["undelivered"].as_f64().unwrap());
    assert!(after < before, "{option}: {before} and {after}");
}

/// Two lines are kept for three callers an hour, while a batch takes the others. In 3,000 such hours, 0.3 % of
/// the calls were blocked. With one line, Erlang B gives several per cent.
#[test]
#[ignore = "simulates a large batch hundreds of times"]
fn a_few_night_callers_do_not_prevent_an_answer_or_hide_a_miss() {
    let site = fs::read_to_string(repository().join("benches/speed/night-callers.toml")).unwrap();
    let dir = TestDir::new(&site);
    assert_eq!(dir.faxsim("plan office.toml").code, 0);
    let with_one_line = dir.faxsim("plan office.toml --set fax.incoming-only=1 --json").json();
    assert_eq!(with_one_line["situations"][0]["verdict"], "missed");
}
