//! The page of `faxsim failover`: its claims are checked with the commands that it names.

use std::fs;

use serde_json::Value;

#[cfg(unix)]
use crate::browser;
use crate::cli::TestDir;
use crate::cli::sizing::NO_REMEDIES;
use crate::support::programs;
use crate::support::size::{first_if_quick, quick_or_full};
#[cfg(unix)]
use crate::support::{doc_figures, showcase};

#[cfg(unix)]
const EXAMPLE: &str = include_str!("../../../../../scenarios/two-data-centres.toml");

/// Returns a small site in which `servers` share the traffic of one number.
fn site(servers: u32, lines: u32, extra: &str) -> String {
    format!(
        "policy = 'conventional'\nlength = '3 h'\nlans.office.rate = '1 Gbit/s'\n\
         servers.fax = {{ count = {servers}, lines = {lines}, disk = '1 GiB', imaging-rate = '400 Mbit/s' }}\n\
         load-balancers.main.servers = ['fax']\n\
         clients.pc = {{ count = {servers}, server = 'fax', number = 'main' }}\n\
         traffic = [{{ rate = '40 /h' }}, {{ from = 'remote', rate = '40 /h' }}]\n{extra}"
    )
}

fn between<'t>(text: &'t str, start: &str, end: &str) -> &'t str {
    let (_, rest) = text.split_once(start).unwrap_or_else(|| panic!("no {start} in {text}"));
    rest.split(end).next().unwrap()
}

fn read_page(dir: &TestDir) -> String {
    fs::read_to_string(dir.path("page/index.html")).unwrap()
}

/// Returns the text of a page outside its diagrams and its folded parts.
#[cfg(unix)]
fn open_text(page: &str) -> String {
    let mut text = String::new();
    let mut hidden = 0;
    for (tag, content) in page.split('<').filter_map(|piece| piece.split_once('>')) {
        match tag.split(' ').next().unwrap() {
            "svg" | "style" | "script" | "title" | "details" | "/summary" => hidden += 1,
            "/svg" | "/style" | "/script" | "/title" | "/details" | "summary" => hidden -= 1,
            _ => {}
        }
        if hidden == 0 {
            assert_ne!(tag, "code", "the open part has the key {content}");
            text.extend([content, " "]);
        }
    }
    text
}

#[cfg(unix)]
fn read_proposal(dir: &TestDir) -> String {
    fs::read_to_string(dir.path("page/proposed.toml")).unwrap()
}

fn changes_heading(page: &str) -> &str {
    let (before, _) = page.split_once(".</h2>").expect(page);
    before.rsplit("<h2>").next().unwrap()
}

fn changes(page: &str) -> &str {
    between(page, changes_heading(page), "</figure>")
}

/// Runs the page's command for the proposed file, as a user would in a shell.
fn rerun(dir: &TestDir, page: &str) -> Value {
    let command = between(page, "<samp>faxsim ", "</samp>");
    let command = command.replace("&quot;", "\"").replace("&gt;", ">").replace("&lt;", "<");
    let script = format!("cd page && \"$0\" {command} --json");
    let output = dir.command_for("sh", ["-c", &script, programs::faxsim_path()]).output();
    serde_json::from_slice(&output.unwrap().stdout).unwrap()
}

/// Returns the names of the failures with `verdict`, or of all.
#[cfg(unix)]
fn failures(findings: &Value, verdict: Option<&str>) -> Vec<String> {
    let mut names = Vec::new();
    for failure in findings["failures"].as_array().unwrap() {
        if verdict.is_none_or(|it| failure["verdict"] == it) {
            let all = failure["identical"].as_array().unwrap().iter().chain([&failure["part"]]);
            names.extend(all.map(|it| it.as_str().unwrap().to_owned()));
        }
    }
    names
}

#[test]
#[cfg(unix)]
fn changes_hold_when_their_command_is_run() {
    let trunk = "trunks.sip.channels = 6";
    for (servers, lines, extra) in
        first_if_quick(1, [(2, 3, ""), (3, 1, trunk), (2, 6, "failover = true"), (1, 6, trunk)])
    {
        let dir = TestDir::new(&site(servers, lines, extra));
        let targets = [
            "--target",
            "calls.incoming.answered >= 90 %",
            "--target",
            "outgoing.within(10 min) >= 85 %",
        ];
        let options =
            ["failover", "office.toml", "--replications", "10", "--json", "--report", "page"];
        let before = dir.run(options.into_iter().chain(targets)).json();
        let page = read_page(&dir);
        let after = rerun(&dir, &page);
        for name in failures(&after, Some("inconclusive")) {
            assert!(between(&page, "is inconclusive for the failure of", "</p>").contains(&name));
        }
        assert!(failures(&after, Some("missed")).is_empty(), "{servers} servers: {after}");
        // Nothing replaces the only LAN.
        assert_eq!(before["proposal"]["assumed_redundant"], serde_json::json!(["office"]));
        assert!(failures(&before, Some("missed")).len() > 1);
    }
}

/// The limit is the mean of the runs, so no number of them can decide it. Half of the callers get no
/// answer until the load balancer notices the failure.
#[test]
#[cfg(unix)]
fn failure_at_the_limit_gets_the_setting_that_settles_it() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '30 min'\nservers.fax = { count = 2, lines = 8 }\n\
         load-balancers.front = { servers = ['fax'], routing = 'round-robin', overflow = true, health-check-delay = '5 min' }\n\
         clients.pc = { count = 2, server = 'fax', number = 'front' }\n\
         documents.letter = { pages = ['itu1'], holding-time = '30 s' }\n\
         traffic = [{ from = 'remote', rate = '120 /h', redials = 0 }]\n",
    );
    let analyse = |limit: f64, options: &str| {
        let target = format!("calls.incoming.answered >= {limit}");
        let options = format!("failover office.toml --part fax1 --for 15min --json {options}");
        dir.run(options.split(' ').chain(["--target", &target])).json()
    };
    let mean = &analyse(0.5, "--replications 200")["failures"][0]["targets"][0]["mean"];
    let before = analyse(mean.as_f64().unwrap() - 1e-4, "--report page");
    assert_eq!(failures(&before, Some("inconclusive")), ["fax1"]);
    let page = read_page(&dir);
    assert_eq!(changes_heading(&page), "With 1 change, the targets hold in the failures tried");
    assert!(changes(&page).contains("health check in 30 s"));
    assert_eq!(failures(&rerun(&dir, &page), Some("met")), ["fax1"]);
}

#[test]
fn second_copy_as_a_remedy_does_not_stop_the_service() {
    let dir = TestDir::new(&site(2, 3, "design.policies = ['hardened']"));
    let text = dir.faxsim("failover office.toml --part fax1 --replications 10 --all").stdout;
    assert!(!between(&text, "\na second copy", "\n").contains("down for"), "{text}");
}

#[test]
fn last_server_without_a_second_copy_is_explained() {
    for (servers, part, is_explained) in
        [(2, "fax1", true), (2, "fax1.disk", true), (2, "office", false), (3, "fax1", false)]
    {
        let dir = TestDir::new(&site(servers, 3, "failover = true")).with_details();
        let options = "--policy hardened --set settings.hardened.copies=2 --replications 2";
        let text = dir
            .faxsim(&format!("failover office.toml --part {part} {options} {NO_REMEDIES}"))
            .stdout;
        assert_eq!(text.contains("accepts no faxes"), is_explained, "{text}");
    }
}

#[test]
#[cfg(unix)]
#[ignore = "searches for three designs"]
fn site_with_two_copies_gets_the_setting_before_a_server() {
    let options = "failover office.toml --part fax1 --replications 10 --report page --policy hardened \
                   --set settings.hardened.copies=2 --target calls.incoming.answered>90%";
    for extra in first_if_quick(1, ["failover = true", ""]) {
        let dir = TestDir::new(&site(2, 8, extra));
        dir.faxsim(&format!("{options} --target outgoing.within(10min)>85%"));
        let page = read_page(&dir);
        let file = read_proposal(&dir);
        assert!(file.contains("accept-one-copy = true") && !file.contains("new-server"), "{file}");
        assert!(page.contains("with one copy is lost"));
        assert_eq!(failures(&rerun(&dir, &page), Some("met")), ["fax1"]);
    }

    // A target can forbid the setting.
    let dir = TestDir::new(&site(2, 8, "failover = true"));
    dir.faxsim(&format!("{options} --target accepted_with_one_copy<1"));
    assert!(!read_proposal(&dir).contains("accept-one-copy"));

    // With three servers, each survivor has a peer.
    let dir = TestDir::new(&site(3, 8, "failover = true"));
    dir.faxsim(options);
    assert!(!read_page(&dir).contains("accept-one-copy"));
}

/// While the LAN is down, no outgoing fax takes a line, so more calls are answered than without a
/// failure. The limit is the mean of the runs without a failure, which therefore cannot decide it.
#[test]
fn headline_agrees_with_the_verdict_without_a_failure() {
    let dir = TestDir::new(&site(2, 1, ""));
    let analyse = |limit: f64, options: &str| {
        dir.faxsim(&format!(
            "failover office.toml --part office --replications 20 --target calls.incoming.answered>{limit} {NO_REMEDIES} {options}"
        ))
    };
    let mean = analyse(0.1, "--json").json()["baseline"]["targets"][0]["mean"].as_f64().unwrap();
    for (limit, code, sentence) in [
        (0.1, 0, "The targets hold in every failure tried"),
        (mean, 5, "The targets are inconclusive even without a failure"),
        (0.99, 1, "The targets are missed even without a failure"),
    ] {
        let output = analyse(limit, "");
        assert_eq!(output.code, code, "{}", output.stdout);
        assert!(output.stdout.contains(sentence), "{}", output.stdout);
    }
}

#[test]
fn claims_name_their_policy_and_leave_out_pairs() {
    let dir = TestDir::new(&site(2, 8, "failover = true")).with_details();
    let command =
        "failover office.toml --replications 10 --target outgoing.within(10min)>85% --report page";
    let output = dir.faxsim(&format!("{command} --part fax1.disk --policy hardened,conventional"));
    assert_eq!(super::row(&output.stdout, "at worst"), ["hardened", "conventional"]);
    assert_eq!(super::row(&output.stdout, "failures that miss a target"), ["0 of 1", "1 of 1"]);
    assert_eq!(output.code, 1);
    assert!(changes_heading(&read_page(&dir)).starts_with("No change is needed under hardened"));

    let dir = TestDir::new(&site(2, 8, "failover = true")).with_details();
    assert_eq!(dir.faxsim(&format!("{command} --part fax1,fax2 --pairs")).code, 1);
    assert!(changes_heading(&read_page(&dir)).ends_with("in the single failures tried"));
}

#[test]
fn report_of_plan_does_not_replace_saved_runs() {
    let dir = TestDir::new(&site(2, 3, ""));
    let command = "plan office.toml --replications 10 --choose fax.lines=5..6";
    dir.faxsim("compare office.toml --replications 2 --out saved");
    let stderr = dir.faxsim(&format!("{command} --report saved")).expect_error(2);
    assert!(stderr.starts_with("error: saved "), "{stderr}");
}

#[test]
fn page_gives_the_verdict_of_plan_on_the_site_without_a_failure() {
    for (lines, verdict) in [(12, "met"), (1, "missed")] {
        let dir = TestDir::new(&site(2, lines, "failover = true\ndesign.keep = ['servers']"));
        dir.faxsim("failover office.toml --part fax1 --replications 40 --report page");
        let plan = dir
            .faxsim(&format!(
                "plan office.toml --choose fax.lines={lines} --replications 40 --json"
            ))
            .json();
        assert_eq!(plan["situations"][0]["verdict"], verdict);
        let page = read_page(&dir);
        assert_eq!(between(&page, ">no failure</th>", "</tr>").contains('✗'), verdict == "missed");
    }
}

/// 4 erlangs are offered to incoming lines, and callers do not redial.
#[test]
fn plan_warns_of_busy_signals_that_no_target_counts() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '4 h'\nservers.fax.lines = 12\n\
         documents.letter = { pages = ['itu1'], holding-time = '90 s' }\n\
         traffic = [{ name = 'in', from = 'remote', rate = '160 /h', redials = 0 }, \
         { name = 'out', rate = '2 /h' }, \
         { name = 'few', from = 'remote', rate = '2 /h', active = false }]\n",
    )
    .with_details();
    let plan = |options: &str| {
        let output = dir.faxsim(&format!("plan office.toml --replications 10 {options}"));
        (output.stdout + &output.stderr).split_whitespace().collect::<Vec<_>>().join(" ")
    };
    for options in first_if_quick(1, ["", "--set fax.lines=1", "--choose fax.lines=1..3"]) {
        for target in first_if_quick(1, ["lost<0.1", "out.calls.busy<90%", "out.blocked<90%"]) {
            let text = plan(&format!("--target {target} {options}"));
            let warning = between(&text, "do not count unanswered calls.", " % of incoming");
            let percentage: f64 = warning.rsplit(' ').next().unwrap().parse().unwrap();
            // Erlang B: one line blocks 4 / (1 + 4) of the calls.
            assert!((percentage - 80.0).abs() < 2.0, "{target} {options}: {text}");
        }
    }
    let text = plan("--target few.calls.busy<99% --set fax.lines=1 --set few.active=true");
    assert!(text.contains("do not count unanswered calls"), "{text}");
    for target in
        first_if_quick(1, ["calls.busy<20%", "in.calls.busy<20%", "calls.incoming.answered>80%"])
    {
        let text = plan(&format!("--target {target}"));
        assert!(text.contains("would do") && !text.contains("do not count"), "{text}");
    }
}

/// One line sends at most 40 faxes of 90 s in an hour. With `no-answer`, a fax has one attempt.
#[test]
#[ignore = "simulates whole searches"]
fn plan_reports_outgoing_faxes_that_fail_or_pile_up() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '8 h'\nservers.fax = { lines = 12, dials = 1, disk = '1 GiB' }\n\
         documents.letter = { pages = ['itu1'], holding-time = '90 s' }\nfacsimiles.far.lines = 1000\n\
         traffic = [{ name = 'out', rate = '80 /h' }, { from = 'far', rate = '1 /h' }]\n",
    );
    let plan = |options: &str| {
        let output = dir.faxsim(&format!("plan office.toml --replications 10 {options}"));
        (output.stdout + &output.stderr).split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let percentage = |options: &str| -> Option<f64> {
        let text = plan(options);
        let (before, _) = text.split_once(" % of outgoing faxes are not delivered")?;
        before.rsplit(' ').next()?.parse().ok()
    };
    // Only the present size is tried, so no warning is about a smaller one.
    assert_eq!(percentage("--target lost<0.1 --choose fax.lines=12"), None);
    assert!(percentage("--target lost<0.1 --set fax.lines=1").is_some_and(|it| it > 50.0));
    let any_delay = "--target outgoing.delivery_time.p95<9h";
    assert_eq!(percentage(&format!("{any_delay} --set fax.lines=1 --set length=2h")), None);
    let failed = percentage(&format!("{any_delay} --set far.no-answer=0.3")).unwrap();
    assert!((failed - 30.0).abs() < 3.0, "{failed}");
    let text = plan("--set far.no-answer=0.3");
    assert!(text.contains("destinations are busy") && !text.contains("main delay"));
}

/// Two servers with a trunk each, and too few lines at the branch.
const BRANCH: &str = "policy = 'conventional'\nlength = '3 h'\nfacsimiles.far.lines = 1000\n\
    servers = { hq.lines = 8, br.lines = 3 }\nclients = { office.server = 'hq', shop.server = 'br' }\n\
    trunks.sip-hq = { channels = 8, servers = ['hq'] }\ntrunks.sip-br = { channels = 3, servers = ['br'] }\n\
    traffic = [{ rate = '30 /h' }, { from = 'far', rate = '120 /h' }]\n";

#[test]
fn page_names_the_scope_of_a_target() {
    let dir = TestDir::new(BRANCH);
    dir.faxsim(
        "failover office.toml --target hq.calls.busy<5% --part br --replications 2 --report page",
    );
    assert!(read_page(&dir).contains("of calls not busy or unanswered (hq)"));
}

/// With failover, the faxes of the branch take the lines of callers who never redial.
#[test]
#[ignore = "simulates whole searches"]
fn page_warns_of_changes_that_leave_more_faxes_undelivered() {
    let dir = TestDir::new(
        "policy = 'conventional'\n\
         length = '6 h'\n\
         facsimiles.far.lines = 1000\n\
         servers = { hq.lines = 4, br.lines = 4 }\n\
         clients = { office.server = 'hq', shop.server = 'br' }\n\
         traffic = [{ from = 'shop', rate = '150 /h' }, { from = 'far', to = 'office', rate = '90 /h', redials = 0 }]",
    );
    let size = quick_or_full("--replications 5 --set length=3h", "--replications 10");
    dir.faxsim(&format!("failover office.toml --target late<1 --part br {size} --report page"));
    let page = read_page(&dir);
    assert!(changes_heading(&page).ends_with("but one failure does more harm"));
    assert!(
        between(&page, "<body>", "<details>")
            .contains("If br fails, the changes raise the undelivered")
    );
}

#[test]
fn page_denies_a_single_point_of_failure_only_if_the_targets_hold() {
    for (extra, code) in [("failover = true", 0), ("", 1)] {
        let dir = TestDir::new(&site(2, 8, extra));
        let output = dir.faxsim(
            "failover office.toml --part fax1 --target late<5 --replications 10 --report page",
        );
        assert_eq!(output.code, code);
        let page = read_page(&dir);
        assert_eq!(
            between(&page, ">single points of failure</th>", "</td>").ends_with(">none"),
            code == 0
        );
    }
}

#[test]
#[ignore = "searches for a design"]
fn page_names_the_additional_cost_and_the_faxes_that_its_design_makes_unreadable() {
    let dir = TestDir::new(include_str!("../../../../fixtures/two-laboratories.toml"));
    // A target for incoming faxes would rule out a design that makes them unreadable.
    let targets = [
        "--target",
        "calls.incoming.answered >= 99 %",
        "--target",
        "outgoing.within(10 min) >= 95 %",
    ];
    let command = "failover office.toml --for 4h --report page --json".split(' ');
    let findings = dir.run(command.chain(targets)).json();
    let proposal = &findings["proposal"];
    let page = read_page(&dir);
    let remarks =
        proposal["remarks"].as_array().unwrap().iter().filter_map(serde_json::Value::as_str);
    let losses: Vec<_> = remarks.filter(|remark| remark.contains("still lost")).collect();
    assert!(
        matches!(losses[..], [loss] if loss.starts_with("If north.disk fails, ")),
        "{losses:?}"
    );
    let open_part = between(&page, "<body>", "<details>");

    let [before, after] = [&findings, proposal].map(|design| {
        let mut failures = design["failures"].as_array().unwrap().iter();
        failures.find(|failure| failure["part"] == "wan").unwrap()["unreadable"].as_f64().unwrap()
    });
    let harm = between(open_part, "If wan fails, ", ". ").split(".<").next().unwrap();
    assert!(
        harm.ends_with(&format!("nobody can read for a time from {before:.0} to {after:.0}")),
        "{harm}"
    );

    let present_cost = 2.0 * 150.0 + 12.0 * 28.0;
    let total = present_cost + proposal["cost"].as_f64().unwrap();
    assert!(open_part.contains(&format!("{present_cost} now → {total} after")), "{open_part}");
    assert_eq!(between(&page, "with the prices ", ". "), "line 28 and server 150");
    assert_eq!(proposal["prices"]["bridge"], proposal["prices"]["load balancer"], "equal weights");
}

/// One more server would make up for the modem of `west`, but cheaper changes do that too.
#[test]
#[ignore = "makes thousands of runs"]
fn no_server_is_bought_if_other_changes_are_enough() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '3 h'\nlans.core.rate = '1 Gbit/s'\nfacsimiles.far.lines = 10000\n\
         servers = { east.lines = 6, west.lines = 6, spare = { lines = 6, standby-for = 'east', switchover-time = '10 min' } }\n\
         trunks = { sip-e = { channels = 6, servers = ['east'] }, sip-w = { channels = 6, servers = ['west'] } }\n\
         load-balancers.lb = { servers = ['east', 'west'], routing = 'round-robin', health-check-delay = '2 min' }\n\
         failure-domains = { dc-e.parts = ['east', 'sip-w'], dc.parts = ['west'] }\n\
         clients = { a = { server = 'east', number = 'lb' }, b.server = 'west' }\n\
         traffic = [{ rate = '60 /h' }, { from = 'far', rate = '90 /h' }]\n",
    );
    dir.faxsim("failover office.toml --report page");
    let page = read_page(&dir);
    assert!(!page.contains("Add a server"));
    assert_eq!(rerun(&dir, &page)["verdict"], "met");
}

/// Both servers of `east` fail, and the load balancer sends them calls for five more minutes.
#[test]
#[ignore = "simulates whole searches"]
fn plan_names_a_slow_health_check_even_if_lines_are_short_too() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '3 h'\nfailover = true\ntrunks.sip.channels = 30\n\
         servers = { east = { count = 2, lines = 8 }, west.lines = 1 }\n\
         load-balancers.lb = { servers = ['east', 'west'], routing = 'round-robin', health-check-delay = '5 min' }\n\
         failure-domains.dc.parts = ['east']\nclients.pc = { server = 'west', number = 'lb' }\n\
         traffic = [{ from = 'remote', rate = '100 /h' }]\n",
    );
    let plan = |set: &str| {
        let options = ["plan", "office.toml", "--also", "dc down for 2 h", "--replications", "10"];
        dir.run(options.into_iter().chain(set.split_whitespace())).stdout
    };
    for set in ["", "--set west.lines=30"] {
        let text = plan(set);
        assert!(text.contains("lb.health-check-delay=5 s"), "{set}: {text}");
    }
    let text = plan("--set west.lines=30 --set lb.health-check-delay=1s");
    assert!(!text.contains("missed"), "{text}");
}

#[test]
fn plan_names_the_shared_queue_if_it_is_on_the_failed_lan() {
    let dir = TestDir::new(
        "policy = 'shared-queue'\nlength = '3 h'\nfailover = true\nlans = { a = {}, b = {} }\n\
         bridges.link.joins = ['a', 'b']\nservers = { east = { lan = 'a', lines = 6 }, west = { lan = 'b', lines = 6 } }\n\
         failure-domains.dc.parts = ['east', 'a']\nclients.pc = { server = 'west', lan = 'b' }\n\
         traffic = [{ rate = '30 /h' }]\n",
    ).with_details();
    let plan = |set: &str| {
        let options = ["plan", "office.toml", "--also", "dc down for 1 h", "--replications", "10"];
        dir.run(options.into_iter().chain(set.split_whitespace())).stdout
    };
    let text = plan("");
    assert!(
        text.replace('\n', " ").contains("the shared queue is cut off while LAN a is down"),
        "{text}"
    );
    let text = plan("--set queues.queue={lan='b'}");
    assert!(text.starts_with("6 lines per server are enough"), "{text}");
}

#[test]
fn remedy_on_another_lan_joins_the_domain_of_that_lan() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '3 h'\nlans = { north = {}, south = {} }\n\
         bridges.wan.joins = ['north', 'south']\nservers.fax = { lan = 'north', lines = 4 }\n\
         load-balancers.main.servers = ['fax']\nclients.pc = { lan = 'south', number = 'main' }\n\
         failure-domains = { dc1.parts = ['fax', 'north'], dc2.parts = ['south'] }\n\
         traffic = [{ from = 'remote', rate = '40 /h' }]\n",
    );
    let text = dir.faxsim("failover office.toml --part dc1 --replications 5 --json").stdout;
    assert!(text.contains("new-dc2-server.lan='south'"), "{text}");
    assert!(text.contains("failure-domains.dc2.parts=['south','new-dc2-server']"), "{text}");
}

/// Each server is sending one fax on average when it fails, and 60 are offered in the outage.
#[test]
fn faxes_held_on_a_failed_server_count_against_the_target() {
    let dir = TestDir::new(
        "policy = 'conventional'\nfailover = true\nlength = '3 h'\nservers.fax = { count = 2, lines = 9 }\n\
         documents.letter = { pages = ['itu1'], holding-time = '2 min' }\ntraffic = [{ rate = '60 /h' }]\n",
    );
    let plan = |outage: &str, percent: &str| {
        let target = format!("outgoing.within(10 min) >= {percent} %");
        let options = ["--also", outage, "--target", &target, "--replications", "40"];
        dir.run(["plan", "office.toml"].into_iter().chain(options)).stdout
    };
    for (outage, percent) in [("fax1 down for 1 h", "99.8"), ("fax1.disk down for 2 min", "95")] {
        let text = plan(outage, percent);
        assert!(text.contains("a target is missed") && text.contains("second copy"), "{text}");
    }
    let text = plan("fax1 down for 1 h", "90");
    assert!(text.starts_with("9 lines per server are enough"), "{text}");
}

#[test]
fn target_on_one_server_does_not_cover_the_calls_of_another() {
    let dir = TestDir::new(&site(2, 1, "").replace(", number = 'main'", ""));
    let is_warned = |targets: &str| {
        let output = dir.faxsim(&format!("plan office.toml --replications 5 {targets}"));
        (output.stdout + &output.stderr).contains("do not count unanswered calls")
    };
    assert!(is_warned("--target fax1.calls.busy<99%"));
    assert!(!is_warned("--target fax1.calls.busy<99% --target fax2.calls.busy<99%"));
}

#[test]
fn lines_are_not_added_to_a_server_that_is_down() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '3 h'\nservers.primary.lines = 10\n\
         servers.spare = { lines = 2, standby-for = 'primary', switchover-time = '1 s' }\n\
         clients.pc.server = 'primary'\ntrunks.sip.channels = 20\n\
         documents.letter = { pages = ['itu1'], holding-time = '90 s' }\n\
         traffic = [{ from = 'remote', rate = '100 /h' }]\n",
    );
    dir.faxsim("failover office.toml --part primary --replications 10 --report page");
    let page = read_page(&dir);
    let changes = changes(&page);
    assert!(changes.contains("lines on spare"), "{changes}");
    assert!(!changes.contains("lines on primary") && !changes.contains("channels"), "{changes}");
}

#[test]
fn run_names_the_failure_domain_of_the_part_to_blame() {
    let faults = |part: &str| {
        format!(
            "failure-domains.east.parts = ['fax1', 'fax2']\n\
             faults = [{{ part = '{part}', at = '1 h', repair-after = '1 h' }}]"
        )
    };
    let run = |part| TestDir::new(&site(2, 4, &faults(part))).faxsim("run office.toml").stdout;
    let text = run("east");
    assert!(text.contains(" east"), "{text}");
    assert!(!run("fax1").contains(" east"));
}

#[test]
fn chosen_parts_limit_the_claim() {
    let dir = TestDir::new(&site(2, 8, ""));
    dir.faxsim("failover office.toml --part fax1 --target calls.incoming.answered>80% --target late<3 --replications 10 --report page");
    let page = read_page(&dir);
    assert!(
        changes_heading(&page).ends_with("hold in the failures tried"),
        "{}",
        changes_heading(&page)
    );
    assert!(page.contains("These runs try only fax1."));
}

#[test]
fn missed_targets_lead_and_are_no_error() {
    let dir = TestDir::new(&site(2, 6, ""));
    let output = dir.faxsim(&format!(
        "failover office.toml --part fax1,fax2,fax1.modem --replications 10 {NO_REMEDIES}"
    ));
    assert!(output.stdout.lines().next().unwrap().contains("3 of 3"), "{output:?}");
    assert_eq!((output.code, output.stderr.as_str()), (1, "result: a target is missed\n"));
}

#[cfg(unix)]
mod before_release {
    use super::*;

    #[test]
    #[ignore = "makes thousands of runs"]
    fn published_decision_for_two_data_centres() {
        let dir = TestDir::new("");
        fs::write(dir.path("two-data-centres.toml"), EXAMPLE).unwrap();
        dir.faxsim("explain two-data-centres.toml --diagram site.svg").expect_success();
        doc_figures::check_image("docs/images/site.svg", &fs::read(dir.path("site.svg")).unwrap());
        let before = dir.faxsim("failover two-data-centres.toml --json --report page").json();
        showcase::publish(&dir.path("page"), "reports/two-data-centres");
        browser::assert_printed_sheets(&dir.path("page"), 1);
        assert_eq!(before["proposal"]["policy"], "conventional");
        let page = read_page(&dir);
        assert!(open_text(&page).split_whitespace().count() <= 500);
        assert_eq!(rerun(&dir, &page)["verdict"], "met");
        let [missed, all] = [Some("missed"), None].map(|verdict| failures(&before, verdict).len());
        let changes = between(changes_heading(&page), "With ", ",");
        let text = format!(
            "This example site misses its service targets in {missed} of the {all} failures tried. faxsim finds {changes} \
         with which it meets them in all, and writes [one page to forward](reports/two-data-centres)."
        );
        doc_figures::check_section("README.md", "decision", &text);
    }
}
