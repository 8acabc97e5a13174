//! Verdicts, causes and comparisons on small sites whose right answers are known. B(n, a) is Erlang B for n lines and a erlangs.

use std::fs;

use serde_json::{Value, json};

use super::{Place, Ran};

/// A folder with one of the sites as `office.toml`.
fn site(name: &str) -> Place {
    let path = format!("{}/tests/fixtures/failover/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    Place::new(&fs::read_to_string(path).unwrap())
}

/// A folder with two servers on one trunk, as `faxsim new` writes them.
fn clinic() -> Place {
    let place = Place::new("");
    fs::remove_file(place.path("office.toml")).unwrap();
    place.faxsim("new office.toml --servers 2 --channels 12 --faxes 500/day --received 800/day");
    place
}

/// `plan` with these situations and options, and with fewer runs than by default.
fn plan(place: &Place, also: &[&str], options: &[&str]) -> Ran {
    let also = also.iter().flat_map(|situation| ["--also", situation]);
    let runs =
        ["--replications", "30"].into_iter().filter(|_| !options.contains(&"--replications"));
    place.run(
        ["plan", "office.toml"].into_iter().chain(also).chain(runs).chain(options.iter().copied()),
    )
}

fn situations(place: &Place, also: &[&str], options: &[&str]) -> Vec<Value> {
    let found = plan(place, also, &[options, &["--json"]].concat()).json();
    found["situations"].as_array().unwrap().clone()
}

#[track_caller]
fn assert_near(value: &Value, expected: f64, tolerance: f64) {
    assert!((value.as_f64().unwrap() - expected).abs() <= tolerance, "{value} is not {expected}");
}

/// The true number is the one that is known to be enough, or one that is left open.
#[track_caller]
fn assert_needs(needed: &Value, number: u64) {
    let is_open = needed["inconclusive"].as_array().unwrap().contains(&json!(number));
    assert!(needed["enough"] == number || is_open, "{needed} lacks {number}");
}

#[track_caller]
fn assert_says(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is not in\n{text}");
    }
}

#[test]
fn the_only_server_is_a_single_point_of_failure() {
    let ran = plan(&site("one-server"), &["server down for 1 h"], &[]);
    assert_eq!(ran.code, 1);
    let first = ran.stdout.lines().next().unwrap();
    assert_says(
        first,
        &["from 08:15 to 09:15", "missed", "server fax is a single point of failure"],
    );
    assert_says(&ran.stdout, &["0.00 % (target missed)", "75 % of incoming calls are answered"]);
}

#[test]
fn a_target_that_is_blind_to_an_outage_is_met_with_a_warning() {
    let (place, target) = (site("one-server"), ["--target", "calls.busy < 2 %"]);
    let found = &situations(&place, &["server down for 1 h"], &target)[1];
    assert_eq!((&found["verdict"], &found["blind_spots"][0]["mean"]), (&json!("met"), &json!(0.0)));
    let search = [&target[..], &["--choose", "fax.lines=11..12", "--survive-server=1 h"]].concat();
    let judged = plan(&place, &["server down for 1 h"], &target).fine();
    let searched = plan(&place, &[], &search).fine();
    for warning in [&judged, &searched].map(|text| text.lines().nth(1).unwrap()) {
        assert_says(warning, &["do not count unanswered calls", "100 % of incoming calls"]);
    }
    assert!(!plan(&place, &[], &target).fine().contains("Warning"));
}

#[test]
fn a_search_judges_the_outage_while_it_lasts() {
    let search = ["--choose", "fax.lines=4..12", "--survive-server=1 h", "--json"];
    let ran = plan(&site("one-server"), &[], &search);
    let found = ran.json();
    assert_eq!((ran.code, &found["search"]["enough"]), (1, &Value::Null));
    assert_eq!([0, 1].map(|it| &found["situations"][it]["verdict"]), ["met", "missed"]);
}

#[test]
fn failover_is_the_remedy_where_callers_dial_a_dead_server() {
    let found = &situations(&site("no-failover"), &["server down"], &[])[1];
    assert_eq!(
        (&found["verdict"], &found["remedy"]["limit"]),
        (&json!("missed"), &json!("failover"))
    );
    assert_eq!(found["needed"]["enough"], Value::Null);
    let remedied =
        &situations(&site("no-failover"), &["server down"], &["--set", "failover=true"])[1];
    assert_eq!(remedied["verdict"], "met");
}

#[test]
fn an_outage_after_the_busy_hour_is_judged() {
    let found = &situations(&site("afternoon-trunk"), &["provider down at 11:00 for 4 h"], &[])[1];
    assert_eq!(
        (&found["verdict"], &found["window_s"]),
        (&json!("missed"), &json!([7_200.0, 21_600.0]))
    );
    assert_near(&found["counts"]["callers_gave_up"], 440.0, 20.0);
    let also = ["server down at 11:00 for 4 h", "server down at 10:00 for 4 h"];
    let all = situations(&site("afternoon"), &also, &[]);
    assert_eq!([0, 1, 2].map(|it| &all[it]["verdict"]), ["met", "missed", "missed"]);
    // B(6, 3.67) and B(6, 4).
    assert_near(&all[1]["targets"][0]["mean"], 1.0 - 0.093, 0.015);
    assert_near(&all[2]["targets"][0]["mean"], 1.0 - 0.117, 0.025);
    assert_eq!(all[2]["targets"][0]["window_s"], json!([3_600.0, 7_200.0]));
}

#[test]
fn counts_are_those_of_the_worst_case() {
    let options = [
        "--set",
        "sip-east.channels=6",
        "--set",
        "sip-west.channels=20",
        "--choose",
        "sip-east.channels=1..24",
    ];
    let found = &situations(&site("two-sites"), &["provider down"], &options)[1];
    assert_eq!(found["failed_part"], "sip-west");
    // 1,125 calls times B(6, 10), and those that are cut off.
    assert_near(&found["counts"]["callers_gave_up"], 550.0, 30.0);
}

#[test]
fn unread_faxes_and_headroom_belong_to_their_situation() {
    let all = situations(&site("four-servers"), &["server down"], &["--replications", "200"]);
    let counts = &all[1]["counts"];
    // 1,125 calls times B(18, 10), and five that are cut off.
    assert_near(&counts["callers_gave_up"], 13.0, 3.0);
    assert_near(&counts["callers_cut_off"], 5.0, 1.5);
    assert_near(&counts["unread"], 13.0, 3.0);
    assert!(all[0]["headroom"][0]["met_at_factor"].as_f64() >= Some(1.3));
    assert!(all[1]["headroom"][0]["missed_at_factor"].as_f64().is_some_and(|it| it <= 1.2));
}

#[test]
fn a_borderline_capacity_is_a_range() {
    // B(20, 12) is 0.98 %.
    assert_says(
        &plan(&site("one-server"), &["200 % more"], &[]).fine(),
        &["too few: 20 or 21 are needed"],
    );
}

#[test]
fn the_formula_sizes_separate_numbers_separately() {
    let found = plan(&site("no-failover"), &[], &["--json"]).json();
    // B(6, 2) is 1.2 %.
    assert_eq!(found["formula"]["needed"], 7);
    assert_needs(&found["situations"][0]["needed"], 7);
}

#[test]
fn the_surviving_servers_lines_are_named_where_channels_do_not_help() {
    let remedy = &situations(&site("afternoon-trunk"), &["server down"], &[])[1]["remedy"];
    assert_eq!((&remedy["limit"], &remedy["capacity"]), (&json!("lines"), &json!(6)));
    assert_needs(&remedy["needed"], 10);
}

#[test]
fn a_disk_is_named_where_lines_do_not_help() {
    let options = ["--set", "fax.storage=60 KiB", "--set", "fax.low-water=10 KiB"];
    let found = &situations(&site("one-server"), &[], &options)[0];
    assert_eq!(
        (&found["verdict"], &found["remedy"]),
        (&json!("missed"), &json!({ "limit": "disk", "part": "fax" }))
    );
}

#[test]
fn both_limits_are_named_where_lifting_one_is_not_enough() {
    let text = "length = \"4 h\"\nrules = \"conventional\"\n[servers.fax]\ncount = 2\nlines = 3\n[trunks.sip]\nchannels = 30\n\
                [hunt-groups.main]\nservers = [\"fax\"]\n[terminals.a]\nserver = \"fax1\"\nnumber = \"main\"\n\
                [terminals.b]\nserver = \"fax2\"\nnumber = \"main\"\n[[traffic]]\nfrom = \"remote\"\nto = [\"a\", \"b\"]\n\
                rate = \"120 /h\"\n[[traffic]]\nfrom = [\"a\", \"b\"]\nrate = \"40 /h\"\n";
    let remedy = &situations(&Place::new(text), &["server down for 2 h"], &[])[1]["remedy"];
    let mut limits = [&remedy["limit"], &remedy["next"]["limit"]].map(|it| it.as_str().unwrap());
    limits.sort_unstable();
    assert_eq!(limits, ["failover", "lines"]);
}

#[test]
fn a_carrier_outage_has_one_value_for_each_figure_on_one_sheet() {
    let place = clinic();
    let also = ["40 % more", "server down at 10:00 for 4 h", "provider down at 15:00 for 30 min"];
    let text = plan(&place, &also, &["--report", "out"]).stdout;
    let page = fs::read_to_string(place.path("out/index.html")).unwrap();
    let verdict = text.lines().next().unwrap();
    assert_says(
        verdict,
        &["the carrier down", "more channels do not help", "single point of failure"],
    );
    assert_says(&text, &["Outgoing faxes mostly wait because the trunk is down"]);
    let (_, peak) = text.split_once(" in use on average, ").unwrap();
    let peak = format!("hourly peak, up to {}<", peak.split(' ').next().unwrap());
    assert_says(&page, &[verdict, &peak]);
    crate::browser::assert_sheets(&place.path("out"), 1);
}

#[test]
fn retries_at_a_dead_trunk_count_for_the_trunk() {
    let place = site("backlog");
    let text = place.faxsim("run office.toml --report out").fine();
    let page = fs::read_to_string(place.path("out/index.html")).unwrap();
    for said in [&text, &page] {
        assert_says(
            said,
            &["10 outgoing faxes failed: the retries ran out", "because trunk sip was down"],
        );
        assert!(
            !said.contains("Nobody answered") && !said.contains("Lines were the limit"),
            "{said}"
        );
    }
    assert_says(&page, &["Faxes waited because trunk sip was down"]);
    crate::browser::assert_page_is_readable(&place.path("out/index.html"));
}

#[test]
fn a_short_outage_is_not_blamed_for_hours_of_blocked_callers() {
    let place = site("standby");
    let overload =
        ["in.rate=600 /h", "in.redials=3", "failover=false", "faults.1.repair-after=2 min"];
    let options = overload.into_iter().flat_map(|it| ["--set", it]);
    let found = place.run(["run", "office.toml", "--json"].into_iter().chain(options)).json();
    let harms = found["harms"].as_array().unwrap().iter().filter(|it| !it["failed_part"].is_null());
    let blamed: u64 = harms.map(|it| it["count"].as_u64().unwrap()).sum();
    // Twenty callers come in two minutes, and some more meet those who redial.
    assert!(
        found["faxes"]["failed"].as_u64() > Some(1_000) && (1..100).contains(&blamed),
        "{blamed}"
    );
}

#[test]
fn faxes_on_a_dead_server_are_not_dropped_calls() {
    let found = site("standby").faxsim("run office.toml --json").json();
    let harms = found["harms"].as_array().unwrap().iter();
    let harms: Vec<_> =
        harms.map(|it| json!([it["count"], it["reason"], it["failed_part"]])).collect();
    assert_eq!(
        harms,
        [json!([3, "server_down", "primary"]), json!([1, "caller_dropped", "primary"])]
    );
    assert!(found["metrics"]["incoming.spent.lan"].as_f64().unwrap() < 1.0);
}

#[test]
fn the_wait_for_a_dead_server_is_not_lan_time() {
    let place = clinic();
    let found = place.faxsim("run office.toml --set outage.active=true --json --report out").json();
    assert_eq!(found["outages"][0]["part"], "fax1");
    assert!(found["outages"][0]["delayed"]["incoming"].as_u64() >= Some(7));
    let [down, lan] = ["down", "lan"]
        .map(|it| found["metrics"][format!("incoming.spent.{it}")].as_f64().unwrap());
    assert!(down > 60.0 && lan < 2.0, "{down} and {lan}");
    assert!(
        !fs::read_to_string(place.path("out/index.html")).unwrap().contains("waited for the LAN")
    );
}

#[test]
fn a_story_has_times_of_day_and_the_start_of_the_call() {
    let story = site("standby").faxsim("trace office.toml --job 97 --format story").fine();
    assert_says(story.lines().next().unwrap(), &["Mon 09:54:39", "6879.9", "begins to send"]);
}

#[test]
fn a_story_passes_as_trace_prints_it_and_as_test_stores_it() {
    let place = site("standby");
    let printed = place.faxsim("trace office.toml --format story").fine();
    fs::write(place.path("office.story"), &printed).unwrap();
    place.faxsim("test office.toml").fine();
    place.faxsim("test office.toml --bless").fine();
    assert!(!fs::read_to_string(place.path("office.story")).unwrap().contains("Mon "));
    place.faxsim("test office.toml").fine();
    fs::write(place.path("office.story"), printed.replace("primary stops", "spare stops")).unwrap();
    assert_eq!(place.faxsim("test office.toml").code, 1);
}

#[test]
fn duplicates_are_said_first() {
    let place = site("owner-cut-off");
    let duplicates = &place.faxsim("run office.toml --json").json()["faxes"]["duplicates"];
    assert!(duplicates.as_u64() > Some(1), "{duplicates}");
    let text = place.faxsim("run office.toml").fine();
    assert!(text.starts_with(&format!("{duplicates} duplicates were delivered.")), "{text}");
}

#[test]
fn the_lack_of_a_second_copy_is_named() {
    let text = site("pair-one-down").faxsim("run office.toml").fine();
    assert_says(text.split("\n\n").next().unwrap(), &["No server could store a second copy"]);
    assert!(!text.contains("the LAN"), "{text}");
}

#[test]
fn a_live_run_counts_lost_faxes_as_a_simulated_one() {
    let place = site("both-copies-die");
    let simulated = place.faxsim("run office.toml --set length=13h --json").json();
    let live = place.faxsim("live office.toml --set length=13h").fine();
    assert_eq!(simulated["faxes"]["lost"], 10);
    assert!(live.contains("; 10 lost.") && !live.contains("in progress"), "{live}");
}

#[test]
fn a_study_names_its_worst_variation() {
    let place = site("worst-failure");
    let study = "compare office.toml --rules conventional --vary outage.part=big,small,sip,lan --metric refused --replications 5";
    let text = place.faxsim(&format!("{study} --report out")).fine();
    assert_says(text.lines().next().unwrap(), &["with outage.part=sip (the worst mean)"]);
    let found = place.faxsim(&format!("{study} --json")).json();
    assert_eq!(found["findings"]["worst_variation"], "outage.part=sip");
    assert_eq!(found["found"], place.faxsim(&format!("{study} --format json")).json()["found"]);
    let page = fs::read_to_string(place.path("out/index.html")).unwrap();
    for part in ["big", "small", "sip", "lan"] {
        assert_says(
            &page,
            &[&format!("outage.part={part}</th>"), &format!("outage.part={part}</text>")],
        );
    }
}

#[test]
fn plots_can_be_read_alone() {
    let place = site("hot-spot");
    let rules = "conventional,static-proxy,hardened/round-robin,hardened/least-loaded,shared-queue,ideal-pool";
    let study = format!(
        "compare office.toml --rules {rules} --vary load=0.5..1.5:0.5 --replications 5 --report out --figure-size 85x60"
    );
    let metrics = ["--metric", "outgoing.delivery_time.p95,outgoing.within(5 min)"];
    let text = place.run(study.split(' ').chain(metrics)).fine();
    assert_says(text.lines().next().unwrap(), &["In the worst variation (load=1.5)"]);
    assert!(!text.contains("nearly as well"), "{text}");
    let read = |name: &str| fs::read_to_string(place.path("out").join(name)).unwrap();
    let times = read("01-outgoing.delivery_time.p95-means.svg");
    assert_says(&times, &["in s (log scale)", "hardened/round-robin", "hardened/least-loaded"]);
    assert_says(&read("02-outgoing.within(5 min)-means.svg"), &["in %"]);
    assert_says(&read("index.html"), &["Mean (min) (log scale)", "Mean (%)", "load (1 ="]);
    crate::browser::assert_readable(&place.path("out"));
}

#[test]
fn a_significant_difference_is_not_called_chance() {
    let rules = "hardened/round-robin,hardened/least-loaded,hardened/random";
    let study = format!(
        "compare office.toml --rules {rules} --metric outgoing.delivery_time.p95,s1.carried_share --replications 10"
    );
    let text = site("hot-spot").faxsim(&study).fine();
    assert_says(text.lines().nth(1).unwrap(), &["Significantly different", "s1.carried_share"]);
}

/// What `what-if.html` shows of a site once all runs are made, with this part of its list out of order.
fn what_if(place: &Place, down: usize) -> String {
    let mut page = faxsim::what_if::WhatIfSession::default();
    let mut ask = |request: Value| {
        serde_json::from_str::<Value>(&page.handle_request(&request.to_string())).unwrap()
    };
    let text = fs::read_to_string(place.path("office.toml")).unwrap();
    let opened = ask(json!({ "do": "open", "name": "office.toml", "text": text }));
    let controls = opened["html"]["controls"].as_str().unwrap().split("data-now=\"").skip(1);
    let mut choices: Vec<usize> =
        controls.map(|it| it.split('"').next().unwrap().parse().unwrap()).collect();
    choices[2] = down;
    ask(json!({ "do": "set", "choices": choices }));
    while ask(json!({ "do": "run" }))["more"] == true {}
    ask(json!({ "do": "show" }))["html"].to_string()
}

#[test]
fn what_if_judges_the_part_that_is_out_of_order() {
    let shown = what_if(&site("one-server"), 1);
    assert_says(
        &shown,
        &[
            "With server fax down from 08:15",
            "single point of failure",
            "6 % of incoming calls are answered",
        ],
    );
    assert!(!shown.contains("to spare"), "{shown}");
    let shown = what_if(&clinic(), 3);
    assert_says(
        &shown,
        &["more channels do not help", "Outgoing faxes mostly wait because the trunk is down"],
    );
    assert!(!shown.contains("Below ") && !shown.contains("ordinary day"), "{shown}");
}
