//! A plan judges the site as it is, tries the free changes, and sizes parts that differ or come in listed sizes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use faxsim::analysis::{Analysis, AnalysisError, PlanRequest};
use serde_json::{Value, json};

use super::{fixture, set_options};
use crate::cli::TestDir;
use crate::cli::sizing::few_runs;
use crate::support::size::{first_if_quick, quick_or_full};

fn baseline(dir: &TestDir, options: &str) -> Value {
    dir.faxsim(&format!("plan office.toml --json {options}")).json()["situations"][0].take()
}

#[test]
#[ignore = "needs many runs to prove a small miss"]
fn a_peak_hour_counts_although_callers_have_the_same_rate_all_day() {
    let mailing = baseline(&fixture("mailing"), "--replications 60");
    assert_eq!(mailing["verdict"], "missed");
    assert_eq!(mailing["targets"][0]["window_s"], json!([7_200.0, 10_800.0]));
    // The Markov chain of the outgoing peak blocks 1.9 % with 7 lines.
    let rush = fixture("rush").faxsim("plan office.toml --json").json()["situations"][0].take();
    let answered = rush["targets"][0]["interval"].as_array().unwrap();
    assert!(answered[0].as_f64() < Some(0.981) && answered[1].as_f64() < Some(0.99), "{rush}");
}

#[test]
fn a_free_change_leads_the_answer_and_the_released_fields_describe_the_site_without_it() {
    let dir = fixture("priority").with_details();
    let command = &format!("plan office.toml --replications {}", quick_or_full(10, 30));
    let text = dir.faxsim(command).expect_success();
    assert!(
        text.starts_with("With 6 lines, a target is missed") && text.contains("no purchase"),
        "{text}"
    );
    assert!(text.contains("`--set traffic.mailing.priority=200`"), "{text}");

    let plan = dir.faxsim(&format!("{command} --json")).json();
    assert_eq!(plan["situations"][0]["verdict"], "missed");
    assert!(plan["situations"][0]["needed"]["enough"].as_u64() > Some(10), "{plan}");
    let options = set_options(&plan["free_change"]["set"]);
    let changed = dir.faxsim(&format!("{command} --json {options}")).json();
    assert_eq!(changed["situations"][0]["verdict"], "met");

    // No setting helps a site that is far too small, or may change what is kept.
    for options in ["--set fax.lines=1", "--set design.keep=['traffic']"] {
        let plan = dir.faxsim(&format!("{command} --json {options}")).json();
        assert!(plan["free_change"].is_null(), "{options}: {plan}");
    }
}

/// The batch takes every line that is not reserved, so no size is enough without a reservation.
#[test]
fn a_design_with_a_free_change_is_an_answer_although_no_size_works_without_it() {
    let dir = TestDir::new(
        "length = '3 h'\nservers.fax.lines = 3\ndesign.sizes.lines = [3, 8, 12]\n\
         documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
         traffic = [{ from = 'remote', rate = '60 /h' }, { at = '1 h', batch = 100, deadline = '2 h' }]",
    );
    let command = "plan office.toml --replications 20";
    let text = dir.faxsim(command).expect_success();
    assert!(text.contains("incoming-only="), "{text}");
    let kept = dir.faxsim(&format!("{command} --set design.keep=['incoming-only']"));
    assert_eq!(kept.code, 1, "{kept:?}");
}

/// Three lines kept for the callers of `claims` are one too few, and many shared lines would make up for that.
#[test]
#[ignore = "takes many seconds"]
fn a_larger_reservation_is_preferred_to_many_more_lines() {
    let dir = fixture("insurer");
    let plan = dir.faxsim("plan office.toml --json").json();
    let options = set_options(&plan["change_with_purchase"]["set"]);
    let mut sizes = BTreeMap::from([("claims", 4), ("underwriting", 3), ("branch", 2)]);
    for option in options.split(' ') {
        if let Some((table, size)) = option.split_once(".lines=") {
            sizes.insert(table.trim_start_matches("servers."), size.parse().unwrap());
        }
    }
    // A design of 18 lines is known to pass. Each server may have one to spare.
    assert!(sizes.values().sum::<u32>() <= 18 + 3, "{options}");
    assert_eq!(baseline(&dir, &options)["verdict"], "met", "{options}");
}

/// No caller gets through while the only server is down, but the peak hour is the first to miss.
#[test]
fn a_chosen_value_that_misses_shows_its_worst_result() {
    let dir = TestDir::new(
        "servers.fax.lines = 4\n\
         traffic = [{ rate = '300/day' }, { from = 'remote', rate = '250/day' }]\n\
         faults = [{ part = 'fax', at = '12:00', repair-after = '20 min' }]",
    );
    let output = dir.faxsim("plan office.toml --choose fax.lines=4..5");
    let row = output.stdout.lines().find(|line| line.starts_with("the file's outages"));
    assert!(row.is_some_and(|row| row.contains("✗ 0 %")), "{output:?}");
}

#[test]
#[ignore = "simulates whole searches"]
fn every_kind_of_search_shows_the_site_as_it_is() {
    const KEEP_SETTINGS: &str = "--set design.keep=['incoming-only','traffic']";
    let dir = fixture("reserved");
    let choices = ["--choose fax.lines=1..10", "--choose fax.lines=1..10 --choose fax.count=1..2"];
    for choices in choices {
        for (load, is_missed) in [(1, false), (quick_or_full(4, 20), true)] {
            let options = format!(
                "{choices} --set load={load} --set fax.count=1 --replications 40 {KEEP_SETTINGS}"
            );
            let output = dir.faxsim(&format!("plan office.toml {options}"));
            let row = output.stdout.lines().find(|line| line.starts_with("an ordinary day"));
            assert_eq!(row.map(|row| row.contains('✗')), Some(is_missed), "{output:?}");
            assert!(output.stderr.contains("starts at 4"), "{output:?}");
        }
    }
}

#[test]
#[ignore = "searches for four designs"]
fn advice_names_only_sizes_that_can_be_bought() {
    let dir = fixture("sizes");
    let headline = |options: &str| {
        let text = dir.faxsim(&format!("plan office.toml --replications 20 {options}")).stdout;
        text.replace('\n', " ")
    };
    let text = headline("");
    assert!(text.contains("--set servers.fax.lines=24 --set trunks.isdn.channels=23`"), "{text}");
    let text = headline("--set design.sizes={lines=[4,5]}");
    assert!(text.contains(", and no ") && !text.contains("Raise"), "{text}");

    let large = "--set fax.lines=24 --set isdn.channels=46";
    let text = headline(large);
    assert!(text.contains("23 channels on isdn are enough too"), "{text}");
    let text = headline(&format!("{large} --set design.sizes={{channels=[46]}}"));
    assert!(!text.contains("enough too") && !text.contains("would do"), "{text}");
}

#[test]
#[ignore = "takes ten seconds"]
fn two_laboratories_get_lines_for_each_and_their_cost() {
    let dir = fixture("two-sites");
    let plan = dir.faxsim("plan office.toml --json").json();
    assert_eq!(plan["situations"][0]["verdict"], "missed");
    let design = &plan["designs"]["enough"][0];
    assert_eq!(design["values"], json!({ "north.lines": "11", "south.lines": "8" }));
    assert_eq!((&plan["designs"]["current_cost"], &design["cost"]), (&json!(636.0), &json!(832.0)));
    dir.faxsim("plan office.toml --report page").expect_success();
    assert!(super::read_page(&dir, "page").contains("11 lines on north and 8 lines on south"));
    // A shared number lets the callers of both use the same spare lines.
    assert!(plan["design"]["lines"].as_u64().unwrap() < 11 + 8, "{plan:#}");
}

#[test]
fn no_example_is_refused_for_its_sizes_or_lacks_a_value() {
    let list = TestDir::new("").faxsim("new --list-examples").expect_success();
    let names = list.lines().filter_map(|line| line.split_whitespace().next());
    let mut names: Vec<_> = names.filter(|name| name.starts_with(char::is_lowercase)).collect();
    names.sort_by_key(|name| !name.starts_with("patent/"));
    for name in first_if_quick(4, names) {
        let dir = TestDir::new("");
        dir.faxsim(&format!("new site.toml --example {name}")).expect_success();
        let output = dir.faxsim("plan site.toml --json --replications 3");
        if output.stderr.contains("no default target applies") {
            continue;
        }
        assert!([0, 1, 5].contains(&output.code), "{name}: {output:?}");
        for target in output.json()["situations"][0]["targets"].as_array().unwrap() {
            let lacks_value = target["verdict"] == "inconclusive" && target["mean"].is_null();
            assert!(!lacks_value, "{name}: {target}");
        }
    }
}

#[test]
fn an_interrupt_keeps_the_free_change() {
    let limit = Arc::new(AtomicU64::new(0));
    let shared = Arc::clone(&limit);
    let text = include_str!("../../../../fixtures/plans/priority.toml");
    let site = Analysis::parse("office.toml", text, &[]).unwrap();
    let site = site.on_progress(move |runs| runs < shared.load(Ordering::Relaxed));
    let mut last_status = String::new();
    loop {
        limit.fetch_add(20, Ordering::Relaxed);
        match site.plan(&PlanRequest::default().replications(quick_or_full(10, 20))) {
            Err(AnalysisError::Cancelled(status)) => last_status = status,
            result => break drop(result.unwrap()),
        }
    }
    assert!(last_status.contains("met with `--set traffic.mailing.priority"), "{last_status}");
}

#[test]
fn an_outage_drops_short_calls_at_their_end() {
    let dir = fixture("first-calls");
    for (channels, code) in [(3, 1), (4, 0)] {
        let command = format!("failover office.toml --part main --set backup.channels={channels}");
        assert_eq!(dir.faxsim(&command).code, code, "{channels} channels");
    }
}

#[test]
#[ignore = "takes many seconds"]
fn only_a_real_difference_puts_an_outage_on_a_late_day() {
    const DAY: f64 = 86_400.0;
    let last_start = |dir: &TestDir| {
        let findings =
            dir.faxsim("failover office.toml --part fax1 --replications 2 --json").json();
        let outages = findings["outages_s"].as_array().unwrap().iter();
        outages.map(|outage| outage[0].as_f64().unwrap()).fold(0.0, f64::max)
    };
    assert!(last_start(&fixture("month")) < 2.0 * DAY);
    let month = include_str!("../../../../fixtures/plans/month.toml");
    let month_end = format!("{month}\n[[traffic]]\nat = '28 d'\nbatch = 80\ndeadline = '2 h'\n");
    assert!(last_start(&TestDir::new(&month_end)) >= 28.0 * DAY);
}

/// A batch takes all lines of its server, however many there are.
#[test]
#[ignore = "simulates whole searches"]
fn lines_are_reserved_against_a_backlog_before_more_are_bought() {
    let dir = TestDir::new(
        "length = '4 h'\nservers.fax.lines = 3\n\
         documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
         traffic = [{ from = 'remote', rate = '60 /h' }, { rate = '30 /h' }, { at = '1 h', batch = 60 }]",
    );
    let command = format!("plan office.toml {}", few_runs(30));
    let answer = dir.faxsim(&format!("{command} --json")).json();
    let set = answer["change_with_purchase"]["set"].as_array().expect("a change is advised");
    let options: Vec<_> = set.iter().map(|option| option.as_str().unwrap()).collect();
    let lines = options.iter().find_map(|option| option.strip_prefix("servers.fax.lines="));
    assert!(lines.unwrap().parse::<u32>().unwrap() < 20, "{options:?}");
    assert!(options.iter().any(|option| option.contains("incoming-only")), "{options:?}");

    let text = dir.faxsim(&command).stdout;
    assert!(text.contains("for incoming calls") && text.contains("Raise the lines"), "{text}");
    let changed = dir.faxsim(&format!("{command} --json --set {}", options.join(" --set ")));
    assert_eq!(changed.json()["situations"][0]["verdict"], "met", "{changed:?}");
}

/// Only the annex has a batch, and it has a fifth of the callers.
#[test]
#[ignore = "takes many seconds"]
fn each_server_reserves_only_the_lines_that_its_callers_need() {
    let dir = TestDir::new(
        "length = '4 h'\nservers = { main.lines = 8, annex.lines = 2 }\n\
         documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
         traffic = [{ from = 'remote', to = 'main', rate = '120 /h' }, \
         { from = 'remote', to = 'annex', rate = '30 /h' }, { from = 'annex', at = '1 h', batch = 60, deadline = '1 h' }]\n\
         design.keep = ['number']",
    );
    let answer = dir.faxsim("plan office.toml --json").json();
    let set = answer["change_with_purchase"]["set"].to_string();
    // By Erlang B, 4 lines block 0.2 % of the annex's 0.5 erlangs, and the whole site's callers need 9.
    let is_reserved = |count: u32| set.contains(&format!("annex.incoming-only={count}\""));
    assert!((2..=5).any(is_reserved) && !set.contains("main.lines"), "{answer}");
}

#[test]
fn a_target_that_fails_in_every_run_is_not_in_doubt() {
    let dir = TestDir::new(
        "servers.fax.lines = 4\nclients.desks.server = 'fax'\nfacsimiles.remote.busy = 0.05\n\
         traffic = [{ name = 'sent', from = 'desks', rate = '300/day' }, \
         { name = 'received', from = 'remote', rate = '250/day' }]\n\
         faults = [{ name = 'patching', part = 'fax', at = '12:00', repair-after = '20 min' }]",
    );
    let text =
        dir.faxsim(&format!("plan office.toml --choose fax.lines=1..12 {}", few_runs(10))).stdout;
    assert!(text.contains("✗ 0 %") && !text.contains("? 0 %"), "{text}");
}
