//! `faxsim plan` gives one answer, whatever its output options. Also tests the sites on which `plan`
//! and `failover` must look beyond the busy hour, the largest design or a single remedy.

use std::fmt::Write as _;
use std::fs;

use faxsim::internals::engine::{RandomStream, RandomStreams};
use faxsim::internals::what_if::WhatIfSession;
use serde_json::{Value, json};

use crate::cli::{CommandOutput, TestDir};
use crate::support::repository;
use crate::support::seeds::experiment_seeds;
use crate::support::size::{first_if_quick, quick_or_full};

fn fixture_dir(name: &str) -> TestDir {
    TestDir::new(
        &fs::read_to_string(repository().join(format!("tests/fixtures/failover/{name}.toml")))
            .unwrap(),
    )
}

/// Runs `command` on the scenario in `dir`. `options` are separated by semicolons.
pub(super) fn run(dir: &TestDir, command: &str, options: &str) -> CommandOutput {
    dir.run(
        [command, "office.toml"].into_iter().chain(options.split(';').filter(|it| !it.is_empty())),
    )
}

fn pick<'a>(random: &mut RandomStream, choices: &[&'a str]) -> &'a str {
    choices[random.below(choices.len() as u32) as usize]
}

/// Returns a site, and the options that state its requirements.
fn generate_site(seed: u64) -> (String, String) {
    let random = &mut RandomStreams::new(seed, 0).stream("site");
    let policy = pick(random, &["conventional", "hardened", "patent"]);
    let mut site = format!(
        "policy = '{policy}'\nfailover = true\nlength = '8 h'\nfacsimiles.remote.lines = 100\n\
         servers.fax = {{ count = 2, lines = 4, disk = '1 GiB' }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '2 min' }}\n"
    );
    for (direction, hour) in [("to", 1 + random.below(2)), ("from", 1 + random.below(5))] {
        let rate = 30 + random.below(60);
        let variation = pick(random, &["0", "0", "0.2"]);
        let _ = write!(
            site,
            "[[traffic]]\n{direction} = 'remote'\nday-variation = {variation}\nstages = [\
             {{ at = '0 h', rate = '15 /h' }}, {{ at = '{hour} h', rate = '{rate} /h' }}, \
             {{ at = '{} h', rate = '15 /h' }}]\n",
            hour + 1
        );
    }
    site += pick(random, &["", "[[traffic]]\nto = 'remote'\nat = '6 h'\nbatch = 40\n"]);
    let outage = pick(
        random,
        &["", "--also=server down", "--also=server down for 3 h", "--also=server down for 1 h"],
    );
    let targets =
        "--target=outgoing.within(10 min) >= 90 %;--target=calls.incoming.answered >= 90 %";
    (site, format!("{targets};{outage};--choose=fax.lines=1..30"))
}

/// Returns the fewest lines that may be enough and the fewest that are, from any of the three shapes
/// of JSON. 31 stands for more than the largest candidate.
fn needed_lines(plan: &Value) -> [u64; 2] {
    let number = |value: &Value| value.as_u64().or_else(|| value.as_str()?.parse().ok());
    let range = |needed: &Value| {
        [number(&needed["too_few"]).map_or(1, |it| it + 1), number(&needed["enough"]).unwrap_or(31)]
    };
    if let Some(designs) = plan.get("designs") {
        let lines = |verdict: &'static str| {
            let tried = designs["tried"].as_array().unwrap().iter();
            let tried = tried.filter(move |design| design["verdict"] == verdict);
            tried.map(|design| number(&design["values"]["fax.lines"]).unwrap())
        };
        return [lines("missed").max().map_or(1, |it| it + 1), lines("met").min().unwrap_or(31)];
    }
    if let Some(search) = plan.get("search") {
        return range(search);
    }
    let ranges = plan["situations"].as_array().unwrap().iter().map(|it| range(&it["needed"]));
    ranges.fold([1, 1], |most, it| [most[0].max(it[0]), most[1].max(it[1])])
}

/// Returns the finished parts of `what-if.html` while its first server is down.
fn what_if_page(site: &str, targets: &[&str]) -> Value {
    let mut session = WhatIfSession::default();
    let mut send = |request: Value| -> Value {
        serde_json::from_str(&session.handle_request(&request.to_string())).unwrap()
    };
    let opened = send(json!({ "do": "open", "name": "a.toml", "text": site, "targets": targets }));
    let controls = opened["html"]["controls"].as_str().unwrap();
    let mut choices = Vec::new();
    for control in controls.split(" name=\"").skip(1) {
        let initial = control.split("data-now=\"").nth(1).unwrap().split('"').next().unwrap();
        choices.push(if control.starts_with("down") { 1 } else { initial.parse().unwrap() });
    }
    send(json!({ "do": "set", "choices": choices }));
    while send(json!({ "do": "run" }))["more"] == true {}
    send(json!({ "do": "show" }))["html"].take()
}

/// Returns the lines that [`what_if_page`] asks for, in the form of [`needed_lines`].
fn needed_on_what_if_page(site: &str, targets: &[&str]) -> [u64; 2] {
    let page = what_if_page(site, targets);
    let label = page["o0"].as_str().unwrap().split_once("<small>").unwrap().1;
    if label.starts_with("needs another change first") {
        return [31, u64::MAX];
    }
    let range = label.split_once(" needed").unwrap_or_else(|| panic!("{label}\n{site}")).0;
    let numbers: Vec<u64> = range.split(' ').filter_map(|word| word.parse().ok()).collect();
    [numbers[0], numbers[numbers.len() - 1]]
}

fn assert_what_if_page_agrees(site: &str, targets: &[&str]) -> [u64; 2] {
    let options =
        format!("--target={};--also=fax1 down for 4 h;--json", targets.join(";--target="));
    let mut plan = run(&TestDir::new(site), "plan", &options).json();
    // The page shows the outage without the baseline.
    plan["situations"].as_array_mut().unwrap().retain(|situation| situation["kind"] == "outage");
    let planned = needed_lines(&plan);
    let shown = needed_on_what_if_page(site, targets);
    assert!(planned[0] <= shown[1] && shown[0] <= planned[1], "{planned:?}, {shown:?}\n{site}");
    shown
}

/// A batch of 100 one-minute faxes at 10 h needs 10 lines, and the busy hour far fewer. Without a second
/// copy, no number is enough if a server fails after it has accepted its half.
#[test]
#[ignore = "takes many seconds"]
fn what_if_page_tries_every_peak() {
    let site = "policy = 'conventional'\nfailover = true\nlength = '16 h'\nfacsimiles.remote.lines = 100\n\
                lans.lan.rate = '1 Gbit/s'\nsetup-time = '0 s'\n\
                servers.fax = { count = 2, lines = 6, disk = '1 GiB', imaging-rate = '1 Gbit/s' }\n\
                documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
                traffic = [{ stages = [{ at = '0 h', rate = '0 /h' }, { at = '1 h', rate = '150 /h' }, \
                { at = '2 h', rate = '0 /h' }] }, { at = '10 h', batch = 100 }]";
    let target = ["outgoing.within(10 min) >= 85 %"];
    assert!(
        what_if_page(site, &target)["o0"].as_str().unwrap().contains("needs another change first")
    );
    let mirrored = "'hardened'\nsettings.hardened = { copies = 2, accept-one-copy = true }";
    assert_eq!(
        assert_what_if_page_agrees(&site.replace("'conventional'", mirrored), &target),
        [10, 10]
    );
}

/// Returns the number of sites whose answer is known to within two lines.
fn assert_answers_agree(seeds: std::ops::Range<u64>, replications: u32) -> u64 {
    let mut conclusive = 0;
    for seed in seeds {
        let (site, requirements) = generate_site(seed);
        let dir = TestDir::new(&site);
        let answers =
            ["", "--out=out", "--report=report", "--line-cost=10", "--choose=fax.count=2"].map(
                |option| {
                    needed_lines(
                        &run(
                            &dir,
                            "plan",
                            &format!(
                                "{requirements};--replications={replications};--json;{option}"
                            ),
                        )
                        .json(),
                    )
                },
            );
        let fewest = answers.iter().map(|[fewest, _]| *fewest).max().unwrap();
        let enough = answers.iter().map(|[_, enough]| *enough).min().unwrap();
        assert!(
            fewest <= enough && answers[..3] == [answers[0]; 3],
            "{answers:?}\n{requirements}\n{site}"
        );
        conclusive += u64::from(enough < 31 && enough - fewest <= 2);
    }
    conclusive
}

/// One server must send 90 of the evening's 100 one-minute faxes in ten minutes.
#[test]
#[ignore = "takes many seconds"]
fn every_search_tries_every_peak() {
    let dir = fixture_dir("two-peaks");
    let target = "--target=outgoing.within(10 min) >= 90 %;--replications=15;--json";
    let plain =
        run(&dir, "plan", &format!("{target};--choose=fax.lines=1..20;--also=server down for 1 h"));
    assert_eq!(needed_lines(&plain.json()), [10, 10]);
    let any_key =
        run(&dir, "plan", &format!("{target};--choose=fax.count=2..4;--also=server down for 1 h"));
    assert_eq!(any_key.json()["designs"]["enough"][0]["values"]["fax.count"], "4");
}

/// A standby that takes 5 minutes loses 8 % of the first hour's calls, and one that takes 30 s 1 %.
#[test]
#[ignore = "simulates several days many times"]
fn length_of_the_run_does_not_decide_the_verdict() {
    let dir = fixture_dir("switchover-long-run");
    for (switchover, verdict) in [("5 min", "missed"), ("30 s", "met")] {
        for length in first_if_quick(2, ["13 h", "3 d", "1 d", "14 d"]) {
            let options = format!(
                "--also=server down;--target=calls.incoming.answered >= 95 %;--choose=main.lines=8;\
                 --replications=30;--set=length={length};--set=spare.switchover-time={switchover};--json"
            );
            let plan = run(&dir, "plan", &options).json();
            assert_eq!(plan["situations"][1]["verdict"], verdict, "{switchover}, {length}");
        }
    }
}

/// Returns a site whose traffic repeats daily.
fn generate_daily_site(random: &mut RandomStream) -> String {
    let policy = pick(random, &["conventional", "hardened", "patent"]);
    let lines = 3 + random.below(6);
    let mut site = format!(
        "policy = '{policy}'\nfailover = true\nstart = 'Mon 00:00'\nfacsimiles.remote.lines = 100\n\
         servers.fax = {{ count = 2, lines = {lines}, disk = '1 GiB' }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '2 min' }}\n"
    );
    let standby = format!(
        "servers.spare = {{ lines = {lines}, standby-for = 'fax', switchover-time = '20 min' }}\n"
    );
    site += pick(random, &["", &standby, "trunks.sip.channels = 10\n"]);
    for direction in ["to", "from"] {
        let rate = 20 + random.below(50);
        let hour = 7 + random.below(12);
        let _ = write!(
            site,
            "[[traffic]]\n{direction} = 'remote'\nevery = 'day'\nstages = [{{ at = '06:00', rate = '6 /h' }}, \
             {{ at = '{hour:02}:00', rate = '{rate} /h' }}, {{ at = '{:02}:00', rate = '6 /h' }}, \
             {{ at = '22:00', rate = '0 /h' }}]\n",
            hour + 2
        );
    }
    site
}

/// Returns the verdicts of `plan` and of `failover` on the outage of a server.
fn outage_verdicts(dir: &TestDir, duration: &str, length: &str) -> [String; 2] {
    let common = format!(
        "--target=outgoing.within(10 min) >= 90 %;--target=calls.incoming.answered >= 90 %;\
         --set=length={length};--replications=15;--json"
    );
    let (situation, outage) = match duration {
        "" => ("server down".to_owned(), String::new()),
        _ => (format!("server down for {duration}"), format!("--for={duration}")),
    };
    let plan =
        run(dir, "plan", &format!("{common};--also={situation};--choose=fax.count=2")).json();
    let peaks = &plan["situations"].as_array().unwrap()[1..];
    let is_found = |verdict: &&str| peaks.iter().any(|it| it["verdict"] == *verdict);
    let worst = ["missed", "inconclusive", "met"].into_iter().find(is_found).unwrap();
    let failures = run(dir, "failover", &format!("{common};{outage};--part=fax1")).json();
    [worst, failures["failures"][0]["verdict"].as_str().unwrap()].map(str::to_owned)
}

/// Returns how many verdicts were "met" and "missed" at every length.
fn assert_longer_runs_agree(seeds: std::ops::Range<u64>, lengths: &[&str]) -> [usize; 2] {
    let mut counts = [0; 2];
    for seed in seeds {
        let random = &mut RandomStreams::new(seed, 0).stream("daily site");
        let site = generate_daily_site(random);
        let duration = pick(random, &["", "1 h", "5 h"]);
        let dir = TestDir::new(&site);
        let by_length: Vec<_> =
            lengths.iter().map(|length| outage_verdicts(&dir, duration, length)).collect();
        for index in 0..2 {
            let found = ["met", "missed"]
                .map(|verdict| by_length.iter().filter(|it| it[index] == verdict).count());
            assert!(found.contains(&0), "seed {seed}, {duration}: {by_length:?}\n{site}");
            for (count, found) in counts.iter_mut().zip(found) {
                *count += usize::from(found == lengths.len());
            }
        }
    }
    counts
}

#[test]
fn longer_run_changes_no_verdict() {
    assert_ne!(assert_longer_runs_agree(quick_or_full(1, 0)..2, &["1 d", "2 d"]), [0, 0]);
}

/// The four hours from 13:00 have 3 × 90 + 100 calls.
#[test]
fn long_outage_starts_at_its_worst_time() {
    let dir = fixture_dir("four-hour-outage");
    let failures = run(&dir, "failover", "--for=4 h;--part=fax;--replications=10;--json").json();
    let plan = run(
        &dir,
        "plan",
        "--also=server down for 4 h;--choose=fax.lines=16;--replications=10;--json",
    )
    .json();
    for callers in [
        &failures["failures"][0]["undelivered"],
        &plan["situations"][1]["counts"]["callers_gave_up"],
    ] {
        assert!((callers.as_f64().unwrap() - 373.0).abs() < 25.0, "{callers}");
    }
}

/// The batch needs 10 lines for 600 calls of two minutes, and with 23 it takes all channels.
#[test]
fn answer_is_found_below_a_design_that_is_too_large() {
    let dir = fixture_dir("more-lines-hurt").with_details();
    let requirements = "--target=calls.incoming.answered >= 98 %;--target=outgoing.within(130 min) >= 99 %;\
                        --choose=send.lines=1..23;--replications=20";
    for (options, answer) in first_if_quick(
        1,
        [
            ("", "send.lines = 10 is the minimum"),
            ("--choose=recv.lines=8..23;--line-cost=10", "send.lines = 10 and recv.lines"),
            ("--set=pri.when-full=no-answer", "send.lines = 10 is the minimum"),
            ("--set=send.lines=23;--also=late-after=1 h", "send.lines = 10 is the minimum"),
        ],
    ) {
        let output = run(&dir, "plan", &format!("{requirements};{options}"));
        // The verdict on the present site and a free change can precede the size.
        let is_answer = output.stdout.lines().take(3).any(|line| line.contains(answer));
        assert!(output.code == 0 && is_answer, "{output:?}");
    }
}

/// Erlang B: 5 erlangs need 9 lines and channels for 5 % blocking.
#[test]
fn what_if_page_names_the_lines_if_no_number_of_channels_helps() {
    let site = "length = '6 h'\npolicy = 'conventional'\nfailover = true\nsetup-time = '0 s'\n\
                servers.fax = { count = 2, lines = 5 }\ntrunks.sip.channels = 6\n\
                load-balancers.main.servers = ['fax']\nclients.desk = { server = 'fax2', number = 'main' }\n\
                documents.letter = { pages = ['itu1'], holding-time = '2 min' }\n\
                traffic = [{ from = 'remote', rate = '150 /h', redials = 0 }]";
    let page = what_if_page(site, &["calls.incoming.answered >= 95 %"]);
    let verdict = page["say"].as_str().unwrap();
    assert!(
        verdict.contains("no number of channels") && verdict.contains("the lines of"),
        "{verdict}"
    );
}

#[test]
fn remedy_for_a_failure_domain_lies_outside_it() {
    let dir = fixture_dir("rack-remedy");
    for parts in ["['fax1', 'fax2', 'sip']", "['fax', 'sip']"] {
        let options =
            format!("--part=rack;--replications=5;--json;--set=failure-domains.rack.parts={parts}");
        let failure = &run(&dir, "failover", &options).json()["failures"][0];
        let [remedy] = &failure["remedies"].as_array().unwrap()[..] else { panic!("{failure:#}") };
        assert!(
            failure["undelivered"].as_f64() > Some(70.0)
                && remedy["undelivered"].as_f64() < Some(6.0),
            "{failure:#}"
        );
    }
}

#[test]
fn retry_interval_of_a_dead_trunk_is_named() {
    let dir = fixture_dir("trunk-retry");
    for (when_full, key) in [("wait", "no-answer"), ("busy", "busy")] {
        let options =
            format!("--for=2 h;--part=sip;--replications=3;--set=sip.when-full={when_full}");
        let text = run(&dir, "failover", &options).stdout;
        assert!(text.contains(&format!("and on `redial-after-{key}`")), "{text}");
    }
}

#[test]
fn any_search_resumes_from_its_saved_runs() {
    let dir = fixture_dir("rack-remedy");
    let runs = quick_or_full(2, 10);
    let length = quick_or_full("1 h", "4 h");
    for search in ["--also=20 % more", "--choose=fax.lines=2..6;--choose=sip.channels=6..12"] {
        let plan = |options: &str| {
            run(
                &dir,
                "plan",
                &format!("{search};--replications={runs};--set=length={length};--json;{options}"),
            )
            .stdout
        };
        let expected = plan("");
        assert_eq!(plan("--out=out"), expected);
        let path = dir.path("out/.faxsim/runs-0-of-1.jsonl");
        let saved = fs::read_to_string(&path).unwrap();
        assert_eq!(
            (plan("--out=out"), fs::read_to_string(&path).unwrap()),
            (expected.clone(), saved.clone())
        );
        // An interruption may cut a line short.
        fs::write(&path, &saved[..saved.len() * 3 / 4]).unwrap();
        assert_eq!(plan("--out=out"), expected);
        assert!(fs::read_to_string(&path).unwrap().lines().count() <= saved.lines().count() + 1);
        assert_eq!(plan("--out=out;--set=load=1.5"), plan("--set=load=1.5"));
    }
}

#[test]
fn numbered_copy_of_a_failover_chart_is_kept() {
    let dir = fixture_dir("rack-remedy");
    let options =
        "--part=rack;--replications=2;--report=out;--set=design.keep=['servers','trunks']";
    run(&dir, "failover", options);
    fs::copy(dir.path("out/charts/site.svg"), dir.path("out/charts/site2.svg")).unwrap();
    run(&dir, "failover", &format!("{options};--set=title=Other;--set=load=2;--force"));
    let [new, copy] = ["", "2"].map(|it| fs::read(dir.path(&format!("out/charts/site{it}.svg"))));
    assert_ne!(new.unwrap(), copy.unwrap());
}

/// Erlang B: 8 channels block 7 % of 5 erlangs, however many servers share them.
#[test]
fn added_server_gets_no_direct_lines() {
    let dir = TestDir::new(
        "policy = 'conventional'\nfailover = true\nlength = '8 h'\nservers.fax = { count = 2, lines = 6 }\n\
         trunks.sip = { channels = 8, servers = ['fax1', 'fax2'] }\nload-balancers.main.servers = ['fax']\n\
         clients.desk = { server = 'fax1', number = 'main' }\n\
         documents.letter = { pages = ['itu1'], holding-time = '2 min' }\n\
         traffic = [{ from = 'remote', rate = '150 /h', redials = 0 }]",
    );
    let failures = run(&dir, "failover", "--part=fax1;--replications=5;--json").json();
    let remedies = failures["failures"][0]["remedies"].as_array().unwrap();
    assert!(remedies.iter().any(|it| it["remedy"] == "one more server"), "{remedies:#?}");
    for remedy in remedies {
        assert!(remedy["undelivered_without_failure"].as_f64() > Some(50.0), "{remedy:#}");
    }
    for options in ["--choose=fax.count=2..5", "--also=fax.count=3"] {
        let output = run(&dir, "plan", options);
        assert!(
            output.code == 2 && output.stderr.contains("fax3 would be on no trunk"),
            "{output:?}"
        );
    }
}

/// 200 one-minute faxes in 45 minutes need 5 lines, and 7 or more take too many channels from callers.
#[test]
#[ignore = "searches wide ranges of a busy site"]
fn upper_end_of_a_range_does_not_hide_the_answer() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '4 h'\nlans.lan.rate = '1 Gbit/s'\ntrunks.sip.channels = 16\n\
         servers.rx = { lines = 16, disk = '1 GiB' }\n\
         servers.tx = { lines = 20, disk = '1 GiB', imaging-rate = '1 Gbit/s' }\n\
         clients = { i.server = 'rx', o.server = 'tx' }\n\
         documents.letter = { pages = ['itu1'], holding-time = '60 s' }\n\
         traffic = [{ from = 'remote', to = 'i', rate = '180 /h', redials = 0 }, { from = 'o', at = '1 h', batch = 200 }]",
    );
    let targets =
        "--target=calls.incoming.answered >= 99 %;--target=outgoing.within(45 min) >= 95 %";
    let rejecting = "--set=sip.channels=15;--set=sip.when-full=busy;--choose=tx.lines=1..";
    for (range, ends) in first_if_quick(
        1,
        [
            (rejecting, ["30", quick_or_full("40", "100")]),
            ("--choose=sip.incoming-only=0..", ["10", "16"]),
        ],
    ) {
        let [narrow, wide] = ends.map(|end| {
            let options = format!("{targets};--replications=30;--json;{range}{end}");
            run(&dir, "plan", &options).json()["search"]["enough"].clone()
        });
        assert!(!narrow.is_null() && narrow == wide, "{range}: {narrow}, {wide}");
    }
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "repeats a whole search five times"]
    fn output_options_do_not_change_the_answer() {
        // Few runs decide the answer for site 5.
        let (seeds, replications) = quick_or_full((5..6, 20), (0..2, 60));
        assert!(assert_answers_agree(seeds, replications) >= 1);
    }
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "takes minutes"]
    fn what_if_page_agrees_with_plan_on_many_sites() {
        for seed in experiment_seeds(200..206) {
            let site = generate_site(seed).0.replace("lines = 4", "lines = 8");
            assert_what_if_page_agrees(
                &site,
                &["outgoing.within(10 min) >= 90 %", "calls.incoming.answered >= 90 %"],
            );
        }
    }

    #[test]
    #[ignore = "takes minutes"]
    fn output_options_do_not_change_the_answer_on_many_sites() {
        assert!(assert_answers_agree(experiment_seeds(100..120), 60) >= 10);
    }

    #[test]
    #[ignore = "takes minutes"]
    fn longer_run_changes_no_verdict_on_many_sites() {
        let counts = assert_longer_runs_agree(experiment_seeds(100..124), &["1 d", "2 d", "4 d"]);
        assert!(counts.iter().all(|&count| count >= 5), "{counts:?}");
    }
}
