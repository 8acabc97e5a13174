//! A plan advises one design for all its rows, and its text, JSON, file and exit code agree on it.

use std::fs;

use serde_json::Value;

use super::{fixture, set_options};
use crate::cli::TestDir;

/// Returns the JSON of a plan that has found a design.
fn plan(dir: &TestDir, options: &str) -> Value {
    let output = dir.faxsim(format!("plan office.toml --json {options}").trim_end());
    let json = output.json();
    assert_eq!((output.code, &json["verdict"]), (0, &"met".into()), "{json:#}");
    json
}

fn options_of(design: &Value) -> Vec<&str> {
    design["set"].as_array().unwrap().iter().map(|option| option.as_str().unwrap()).collect()
}

/// Returns the undelivered faxes of some runs with other seeds than those of a plan.
fn undelivered(dir: &TestDir, file: &str, options: &str) -> f64 {
    let mut total = 0.0;
    for seed in 9_001..=9_003 {
        let run =
            dir.faxsim(&format!("run {file} --json --causes none --seed {seed} {options}")).json();
        total += run["metrics"]["undelivered"].as_f64().unwrap_or_else(|| panic!("{run:#}"));
    }
    total / 3.0
}

#[test]
fn shared_number_is_tried_before_lines_are_bought() {
    let dir = TestDir::new("");
    dir.faxsim("new my.toml --servers 2 --lines 8 --faxes 1400/day --received 600/day");
    fs::rename(dir.path("my.toml"), dir.path("office.toml")).unwrap();
    let json = plan(&dir, "--out answer");
    let design = &json["design"];
    let alone = json["situations"][0]["needed"]["enough"].as_u64().unwrap();
    assert!(alone >= 9 && (14..=16).contains(&design["lines"].as_u64().unwrap()), "{json:#}");

    let proposed = dir.faxsim("plan answer/proposed.toml --json").json();
    assert_eq!(proposed["situations"][0]["verdict"], "met");
    assert_eq!(proposed["situations"][0]["targets"], design["situations"][0]["targets"]);
    assert!(proposed["design"].is_null(), "{proposed:#}");
}

#[test]
#[ignore = "plans a large site"]
fn fault_in_one_half_of_a_symmetric_site_changes_both_halves_alike() {
    let dir = fixture("two-centres");
    let json = plan(&dir, "--out answer");
    let explained = dir.faxsim("run answer/proposed.toml --json --causes none").json();
    let size = |metric: String| {
        explained["metrics"][&metric].as_f64().unwrap_or_else(|| panic!("{metric}"))
    };
    assert_eq!(size("east1.lines".into()), size("west2.lines".into()), "{json:#}");
    let options = options_of(&json["design"]);
    for option in options.iter().filter(|option| option.contains("carrier-")) {
        let twin = if option.contains("carrier-a") {
            option.replace("carrier-a", "carrier-b")
        } else {
            option.replace("carrier-b", "carrier-a")
        };
        assert!(options.contains(&twin.as_str()), "{options:?}");
    }

    let evening = "--set outage.at=18:50 --set outage.repair-after=5h";
    let [now, after] =
        ["office.toml", "answer/proposed.toml"].map(|file| undelivered(&dir, file, evening));
    assert!(after <= now + 5.0, "{now} now, {after} with {options:?}");
}

#[test]
#[ignore = "sizes each part"]
fn design_with_both_lines_and_channels_is_an_answer() {
    let dir = fixture("hospital");
    let site = "--set design.keep=['incoming-only'] --set sbc.health-check-delay=0s";
    let json = plan(&dir, site);
    assert_eq!(json["situations"][0]["verdict"], "missed");
    assert!(json["ordinary_day"]["needed"]["enough"].is_u64(), "{json:#}");

    let changed = plan(&dir, &format!("{site} {}", set_options(&json["design"]["set"])));
    assert_eq!(
        [&changed["ordinary_day"]["verdict"], &changed["situations"][0]["verdict"]],
        ["met", "met"]
    );
}

/// 6 erlangs need 13 lines for 1 % blocking, by the table of Erlang B. No call is shorter than 90 s.
#[test]
fn target_that_no_size_meets_leaves_the_size_for_the_others() {
    let dir = TestDir::new(
        "length = '10 h'\nservers.fax.lines = 8\ndocuments.letter = { pages = ['itu1'], holding-time = '90 s' }\n\
         traffic = [{ from = 'remote', rate = '240 /h', redials = 0 }]\n\
         targets = ['calls.busy < 1 %', 'incoming.within(1 min) >= 95 %']\n",
    );
    let output = dir.faxsim("plan office.toml --json");
    let json = output.json();
    assert_eq!((output.code, &json["verdict"]), (1, &"missed".into()));
    let lines = json["for_other_targets"]["lines"].as_u64().unwrap_or_else(|| panic!("{json:#}"));
    assert!((13..=14).contains(&lines), "{json:#}");
}

#[test]
#[ignore = "searches for a design"]
fn steps_of_a_proposal_cover_each_change_once_and_only_the_last_is_confirmed() {
    let dir = fixture("lawfirm");
    let json = dir.faxsim("failover office.toml --propose better.toml --json").json();
    let proposal = &json["proposal"];
    assert!(proposal["verdict"] == "met" || proposal["unsettled"] == true, "{proposal:#}");
    let steps = proposal["steps"].as_array().unwrap();
    let mut changes: Vec<_> = steps
        .iter()
        .flat_map(|step| step["changes"].as_array().unwrap())
        .map(Value::as_u64)
        .collect();
    changes.sort_unstable();
    assert!(
        changes.into_iter().flatten().eq(0..proposal["changes"].as_array().unwrap().len() as u64)
    );
    let (last, earlier) = steps.split_last().unwrap();
    assert!(
        earlier.len() >= 2 && earlier.iter().all(|step| step["estimate"] == true),
        "{steps:#?}"
    );
    assert_eq!((&last["estimate"], &last["total_cost"]), (&false.into(), &proposal["cost"]));
    assert!(steps.is_sorted_by_key(|step| step["total_cost"].as_f64()), "{steps:#?}");
    // The mirrored disk saves the mailing, long before a second server is bought.
    let is_cheap = |step: &&Value| step["total_cost"].as_f64() < Some(50.0);
    let cheap = steps.iter().rfind(is_cheap).unwrap();
    assert!(cheap["undelivered"].as_f64() < Some(60.0), "{steps:#?}");
}

#[test]
#[ignore = "makes thousands of runs"]
fn reservation_stays_if_only_full_runs_show_the_callers_who_need_it() {
    // Few callers meet the evening's mailing, so short runs pass without any reservation.
    let dir = fixture("evening-mailing");
    let json = plan(&dir, "--out answer");
    let options = options_of(&json["design"]);
    assert!(options.iter().any(|option| option.contains("incoming-only")), "{options:?}");
    assert!(undelivered(&dir, "answer/proposed.toml", "") < 1.0, "{options:?}");
}
