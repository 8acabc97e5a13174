//! Checks `faxsim plan` on redundant designs: outages of named and of several parts, several
//! trunks, the cheapest design, and the what-if page's slider for each trunk. B(n, a) is the Erlang
//! B blocking probability for n lines and a erlangs.

use std::fs;

use faxsim::internals::statistics::erlang;
use faxsim::internals::what_if::WhatIfSession;
use serde_json::{Value, json};

use super::read_page;
use crate::cli::{CommandOutput, TestDir};
use crate::support::repository;

fn fixture(name: &str) -> String {
    let path = repository().join(format!("tests/fixtures/failover/{name}.toml"));
    fs::read_to_string(path).unwrap()
}

/// Returns a site whose `servers` answer one number, with the inbound `arrivals`. Calls last three
/// minutes, and blocked callers do not redial.
fn site(length: &str, servers: &str, names: &[&str], arrivals: &str) -> String {
    let first = if names == ["fax"] { "fax1" } else { names[0] };
    format!(
        "policy = \"conventional\"\nfailover = true\nlength = \"{length}\"\n{servers}\n\
         [load-balancers.main]\nservers = {names:?}\n[clients.office]\nserver = \"{first}\"\nnumber = \"main\"\n\
         [documents.letter]\npages = [\"itu1\"]\nholding-time = \"3 min\"\n\
         [[traffic]]\nname = \"in\"\nfrom = \"remote\"\nredials = 0\n{arrivals}\n"
    )
}

/// Returns a site that gets six overlapping calls at 00:30, so that exactly six lines and six
/// channels must work.
fn six_callers(servers: &str, names: &[&str]) -> TestDir {
    let times: Vec<_> = (1_800..1_806).map(|seconds| format!("{seconds} s")).collect();
    TestDir::new(&site("1 h", servers, names, &format!("at = {times:?}"))).with_details()
}

/// Three servers with 2, 3 and 4 lines on one trunk.
fn unequal_servers() -> TestDir {
    let servers = "[servers.a]\nlines = 2\n[servers.b]\nlines = 3\n[servers.c]\nlines = 4\n\
                   [trunks.sip]\nchannels = 8";
    six_callers(servers, &["a", "b", "c"])
}

fn server_group() -> TestDir {
    six_callers("[servers.fax]\ncount = 3\nlines = 3", &["fax"])
}

/// Runs `faxsim plan` with one `--also` per situation. `options` are separated by spaces.
fn plan(dir: &TestDir, situations: &[&str], options: &str) -> CommandOutput {
    let situations = situations.iter().flat_map(|situation| ["--also", situation]);
    dir.run(["plan", "office.toml"].into_iter().chain(situations).chain(options.split_whitespace()))
}

#[track_caller]
fn assert_contains(text: &str, fragment: &str) {
    assert!(text.contains(fragment), "{fragment:?} is not in\n{text}");
}

/// Returns the values of each design in `list`, as numbers in the order of `paths`.
fn values<const N: usize>(list: &Value, paths: [&str; N]) -> Vec<[u32; N]> {
    let numbers =
        |design: &Value| paths.map(|it| design["values"][it].as_str().unwrap().parse().unwrap());
    list.as_array().unwrap().iter().map(numbers).collect()
}

const GROUP: [&str; 2] = ["fax.count", "fax.lines"];

#[test]
fn named_parts_fail_together_and_the_worst_combination_counts() {
    // Each situation with the calls that the remaining lines answer, and the parts that are down.
    let cases = [
        ("a down at 00:10", 6, json!(["a"])),
        ("c.modem is down at 00:10", 5, json!(["c.modem"])),
        ("a and b down at 00:10 for 30 min", 4, json!(["a", "b"])),
        ("a down and c down at 00:10", 3, json!(["a", "c"])),
        ("2 servers down at 00:10", 2, json!(["b", "c"])),
        ("b and a server down at 00:10", 2, json!(["b", "c"])),
        ("a, b and sip down at 00:10", 0, json!(["a", "b", "sip"])),
        ("c down at 00:10 and a.lines=1", 4, json!(["c"])),
    ];
    let situations = cases.each_ref().map(|case| case.0);
    let output = plan(&unequal_servers(), &situations, "--replications 20 --json").json();
    for ((text, answered, parts), result) in
        cases.iter().zip(&output["situations"].as_array().unwrap()[1..])
    {
        let mean = result["targets"][0]["mean"].as_f64().unwrap();
        assert!((mean - f64::from(*answered) / 6.0).abs() < 1e-6, "{text}: {result}");
        let failed = result.get("failed_parts").cloned();
        assert_eq!(&failed.unwrap_or_else(|| json!([result["failed_part"]])), parts, "{text}");
    }
    let [pair, combined] = [3, 8].map(|index| &output["situations"][index]);
    assert_eq!(
        (&pair["name"], &pair["window_s"]),
        (&json!("a and b down"), &json!([600.0, 2_400.0]))
    );
    assert_eq!((&combined["kind"], &combined["set"]), (&json!("combined"), &json!(["a.lines=1"])));
    let text = plan(&unequal_servers(), &["2 servers down at 00:10"], "--replications 20").stdout;
    assert_contains(&text, "2 servers down, from 00:10 to 01:00");
    assert_contains(&text, "server b and server c");
}

#[test]
fn a_group_stands_for_its_members_after_the_overrides() {
    let situations = ["fax down at 00:10", "fax.count=4 and fax4 and fax1 down at 00:10"];
    let output = plan(&server_group(), &situations, "--replications 20 --json").json();
    let [group, added] = [1, 2].map(|index| &output["situations"][index]);
    assert_eq!(group["failed_parts"], json!(["fax1", "fax2", "fax3"]));
    assert_eq!(
        (&added["failed_parts"], &added["verdict"]),
        (&json!(["fax4", "fax1"]), &json!("met"))
    );
}

#[test]
fn a_failure_domain_takes_all_its_parts_down() {
    let parts = "[servers.fax]\ncount = 3\nlines = 4\n[failure-domains.rack]\nparts = [\"fax1\", \"fax2.modem\"]";
    let output =
        plan(&six_callers(parts, &["fax"]), &["rack down at 00:10"], "--replications 20 --json")
            .json();
    let situation = &output["situations"][1];
    assert_eq!(situation["name"], "rack down");
    assert_eq!(situation["failed_parts"], json!(["fax1", "fax2.modem"]));
    assert_eq!(situation["needed"]["enough"], 6);
}

#[test]
fn growth_applies_during_the_outage() {
    let dir = TestDir::new(&site(
        "4 h",
        "[servers.fax]\ncount = 2\nlines = 3",
        &["fax"],
        "rate = \"40 /h\"",
    ));
    let arguments = [
        "plan",
        "office.toml",
        "--target",
        "calls.busy < 90 %",
        "--choose",
        "fax.lines=3",
        "--json",
    ];
    let output =
        dir.run(arguments.into_iter().chain(["--also", "server down and 100 % more"])).json();
    let situation = &output["situations"][1];
    assert_eq!(situation["name"], "100 % more faxes and a server down");
    // Twice 2 erlangs on the three surviving lines.
    let blocking = situation["targets"][0]["mean"].as_f64().unwrap();
    assert!((blocking - erlang::loss(3, 4.0)).abs() < 0.03, "{situation}");
}

#[test]
fn impossible_situations_are_errors() {
    let dir = server_group();
    for (situation, expected) in [
        ("fax4 down", "`fax4`"),
        ("fax1.fan down", "a server has no component `fan`"),
        ("queue down", "this policy has no shared queue"),
        ("fax1 and 3 servers down", "4 servers cannot fail, because the scenario has 3"),
        ("fax1 and trunk down", "the scenario has no trunk"),
        ("fax1 down at 02:00", "the outage starts outside the run"),
        ("fax1 down at 00:10 and fax2 down at 00:20", "give the time once"),
        ("fax.count=40 and 20 servers down", "more than 120 combinations"),
        ("10 % more and 20 % more", "the volume changes twice"),
        ("40 % more with fax1 down", "unknown situation"),
        ("fax1 down and fax2", "unknown situation"),
        ("0 servers down", "unknown situation"),
    ] {
        let stderr = plan(&dir, &[situation], "").expect_error(2);
        assert!(stderr.starts_with(&format!("error: --also \"{situation}\": ")), "{stderr}");
        assert_contains(&stderr, expected);
    }
}

/// B(17, 10) = 1.3 % and B(18, 10) = 0.7 %.
#[test]
#[ignore = "takes a minute without optimisation"]
fn each_of_two_sites_needs_the_channels_for_all_calls() {
    let dir = TestDir::new(&fixture("two-sites"));
    let output =
        plan(&dir, &["server down"], "--target calls.incoming.answered>=99% --json").json();
    let needed = &output["situations"][1]["needed"];
    assert_eq!(needed["trunks"], json!({ "sip-east": 18, "sip-west": 18 }), "{needed}");
    assert_eq!(output["trunks"], json!({ "sip-east": 12, "sip-west": 12 }));
}

#[test]
fn larger_trunks_keep_their_size_unless_all_need_more() {
    let with_primary = |channels: u32| {
        let parts = format!(
            "[servers.one]\nlines = 9\n[trunks.primary]\nchannels = {channels}\n[trunks.backup]\nchannels = 2"
        );
        six_callers(&parts, &["one"])
    };
    let dir = with_primary(8);
    let outage = ["provider down at 00:10"];
    let text = plan(&dir, &outage, "--replications 20").expect_success();
    assert_contains(&text, "\n`--set trunks.backup.channels=6`");
    let output = plan(&with_primary(4), &outage, "--replications 20 --json").json();
    assert_eq!(
        [0, 1].map(|index| &output["situations"][index]["needed"]["trunks"]),
        [&json!({ "primary": 4, "backup": 2 }), &json!({ "primary": 6, "backup": 6 })]
    );
    let stderr = plan(&dir, &["primary.channels=9"], "").expect_error(2);
    assert_contains(&stderr, "cannot change the number of channels");
    // Chosen separately, the larger trunk can shrink.
    let paths = ["primary.channels", "backup.channels"];
    let choose = "--choose primary.channels=1..8 --choose backup.channels=1..8 --json";
    assert_eq!(values(&plan(&dir, &outage, choose).json()["designs"]["enough"], paths), [[6, 6]]);
    let splits = values(&plan(&dir, &[], choose).json()["designs"]["enough"], paths);
    assert_eq!(splits, [[1, 5], [2, 4], [3, 3], [4, 2], [5, 1]]);
}

/// 18 lines must survive, as B(17, 10) = 1.3 % and B(18, 10) = 0.7 %.
#[test]
#[ignore = "takes a minute without optimisation"]
fn cheapest_design_survives_the_loss_of_a_server() {
    let dir = TestDir::new(&fixture("four-servers"));
    let options = "--choose fax.count=2..4 --choose fax.lines=3..18:3 --server-cost 100 --line-cost 20 \
                   --target calls.incoming.answered>=99% --json";
    let output = plan(&dir, &["server down"], options).json();
    let enough = &output["designs"]["enough"];
    assert_eq!(values(enough, GROUP), [[3, 9], [4, 6], [2, 18]]);
    assert_eq!([0, 1, 2].map(|index| &enough[index]["cost"]), [840.0, 880.0, 920.0]);
}

#[test]
fn designs_are_reported_as_text_and_as_a_page() {
    let dir = server_group();
    let outage = ["server down at 00:10"];
    let choose = "--choose fax.count=2..5 --choose fax.lines=1..8";
    let minimal = plan(&dir, &outage, choose).expect_success();
    assert_contains(
        &minimal,
        "3 minimal designs meet the targets on an ordinary day and with a server down",
    );
    let options = format!("{choose} --server-cost 10 --line-cost 7.25 --report answer");
    let text = plan(&dir, &outage, &options).expect_success();
    let page = read_page(&dir, "answer");
    for output in [&text.replace('\n', " "), &page] {
        assert_contains(
            output,
            "fax.count = 3 and fax.lines = 3 is the cheapest of the designs given",
        );
        assert_contains(output, "at a cost of 95.25.");
    }
    assert_contains(&page, "--server-cost 10 --line-cost 7.25");
}

#[test]
fn exit_code_tells_whether_a_design_was_found() {
    let dir = server_group();
    let outage = ["server down at 00:10"];
    let choose = "--choose fax.count=2..3 --choose fax.lines=1..8";
    let missed =
        plan(&dir, &outage, &format!("{choose} --set failover=false --set office.number=fax1"));
    assert_eq!(missed.code, 1);
    assert_contains(&missed.stdout, "Even with fax.count = 3 and fax.lines = 8");
    assert_contains(&missed.stdout, "`--set failover=true`");
    // Two runs are too few, unless chance cannot change them.
    for (chance, code) in [(0.0, 0), (0.001, 5)] {
        let options = format!("{choose} --replications 2 --set remote.fails-in-page={chance}");
        assert_eq!(plan(&dir, &outage, &options).code, code);
    }
    assert_eq!(
        plan(
            &dir,
            &[],
            &format!("{choose} --set in.active=false --target calls.busy<1% --replications 2")
        )
        .code,
        4
    );
    for (situation, options, expected) in [
        (
            "fax3 down at 00:10",
            "",
            "with fax.count=2 and fax.lines=1: --also \"fax3 down at 00:10\": ",
        ),
        ("fax.lines=2", "", "a situation cannot change fax.lines"),
        (outage[0], "--line-cost 20", "give a price with --server-cost"),
        (outage[0], "--server-cost=-1", "as a plain number"),
        (outage[0], "--line-cost 25/22h", "a price with a period needs --lost-fax-cost"),
        (outage[0], "--line-cost 25/22h --lost-fax-cost 1", "at most one --choose"),
        (outage[0], "--choose fax.lines=2", "given twice"),
        (outage[0], "--choose fax.dials=1..900 --choose fax.tries=1..900", "narrow a range"),
    ] {
        let stderr = plan(&dir, &[situation], &format!("{choose} {options}")).expect_error(2);
        assert_contains(&stderr, expected);
    }
    assert_contains(&plan(&dir, &[], "--server-cost 1").expect_error(2), "add --choose");
}

#[test]
#[ignore = "simulates whole searches"]
fn what_if_page_sizes_the_trunk_that_is_left() {
    let mut session = WhatIfSession::default();
    let mut send = |request: Value| -> Value {
        serde_json::from_str(&session.handle_request(&request.to_string())).unwrap()
    };
    let opened = send(json!({ "do": "open", "name": "sites.toml", "text": fixture("two-sites") }));
    let controls = opened["html"]["controls"].as_str().unwrap();
    assert_contains(controls, "Channels of sip-east");
    assert_contains(controls, "Channels of sip-west");
    let initial = controls.split("data-now=\"").skip(1);
    let mut choices: Vec<usize> =
        initial.map(|it| it.split('"').next().unwrap().parse().unwrap()).collect();
    // The controls are the two trunks, the volume and the outage, whose first server is east.
    choices[3] = 1;
    let mut show = |choices: &[usize]| {
        let text = send(json!({ "do": "set", "choices": choices }))["text"].clone();
        while send(json!({ "do": "run" }))["more"] == true {}
        let html = send(json!({ "do": "show" }))["html"].clone();
        [&text, &html["say"], &html["o0"], &html["o1"]].map(|it| it.as_str().unwrap().to_owned())
    };
    let [_, verdict, east, west] = show(&choices);
    assert_contains(&verdict, "12 channels on sip-west are too few: ");
    assert_contains(&verdict, "18 are needed");
    assert_contains(&east, "not in use");
    assert_contains(&west, "18 needed");
    choices[1] += 6;
    let [text, verdict, ..] = show(&choices);
    assert_contains(&text, "[trunks.sip-east]\nchannels = 12");
    assert_contains(&text, "[trunks.sip-west]\nchannels = 18");
    assert_contains(&verdict, "18 channels on sip-west are ");
    assert_contains(&verdict, "enough with east down");
}
