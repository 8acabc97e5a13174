//! The proposal of `faxsim failover`. Its claims are checked in the file that it writes.

use std::fs;
#[cfg(unix)]
use std::{process::Stdio, time::Duration};

use serde_json::{Value, json};

#[cfg(unix)]
use crate::cli::interrupt;
use crate::cli::{TestDir, native};
use crate::support::repository;
use crate::support::size::{first_if_quick, quick_or_full};

/// Lenient targets, which a few runs decide.
const TARGETS: &str =
    "targets = ['calls.incoming.answered >= 90 %', 'outgoing.within(10 min) >= 85 %']\n";

const ONE_SERVER: &str = "# Our site.\npolicy = 'conventional'\nequipment = '1993'\nlength = '2 h'\n\
    traffic = [{ rate = '40 /h' }, { from = 'remote', rate = '60 /h' }]\n\n\
    [servers.fax]  # in the cellar\nlines = 2  # too few\ndisk = '1 GiB'\n";

fn one_server(tables: &str) -> TestDir {
    TestDir::new(&format!("{TARGETS}{ONE_SERVER}{tables}"))
}

fn read(path: &str) -> String {
    fs::read_to_string(repository().join(path)).unwrap()
}

fn fixture(name: &str) -> TestDir {
    TestDir::new(&read(&format!("tests/fixtures/verdicts/{name}.toml")))
}

/// Returns the JSON of the proposal, and the file as JSON.
pub(super) fn propose(dir: &TestDir, options: &str) -> (Value, Value) {
    let mut findings =
        dir.faxsim(&format!("failover office.toml --propose better.toml --json {options}")).json();
    (
        findings["proposal"].take(),
        toml::from_str(&fs::read_to_string(dir.path("better.toml")).unwrap()).unwrap(),
    )
}

fn changes(proposal: &Value) -> &[Value] {
    proposal["changes"].as_array().unwrap()
}

fn count(table: &Value) -> usize {
    table.as_object().unwrap().len()
}

#[test]
fn terminal_page_json_and_file_agree() {
    let dir = one_server("[lans.office]\n[trunks.sip]\nchannels = 3\n").with_details();
    let options = "--replications 10 --report page";
    let (proposal, file) = propose(&dir, options);
    let output = dir.faxsim(&format!("failover office.toml {options}"));
    assert_eq!(output.code, 1, "the exit code judges the input");
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    let printed = page.split_once("<details").unwrap().0;
    assert!(!printed.contains("--set") && printed.contains("make office redundant"));
    let screen = output.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    for change in changes(&proposal) {
        for text in ["description", "reason"].map(|field| change[field].as_str().unwrap()) {
            assert!(!text.is_empty() && screen.contains(text) && page.contains(text), "{text}");
        }
        for key in change["keys"].as_array().unwrap().iter().filter(|key| !key["after"].is_object())
        {
            let pointer = format!("/{}", key["path"].as_str().unwrap().replace('.', "/"));
            assert_eq!(file.pointer(&pointer), Some(&key["after"]));
        }
    }
    assert_eq!(
        (&file["policy"], &file["assume-redundant"]),
        (&json!("conventional"), &json!(["office"]))
    );
    assert_eq!([count(&file["servers"]), count(&file["trunks"])], [2, 2]);
    let text = fs::read_to_string(dir.path("page/proposed.toml")).unwrap();
    assert_eq!(text, fs::read_to_string(dir.path("better.toml")).unwrap());
    assert!(
        ["# Our site.\n", "[servers.fax]  # in the cellar\n", "  # too few\n"]
            .iter()
            .all(|kept| text.contains(kept)),
        "{text}"
    );

    let check = dir.faxsim("failover better.toml --replications 10 --json");
    assert_eq!(check.code, 0);
    let checked = check.json();
    for (index, failure) in checked["failures"].as_array().unwrap().iter().enumerate() {
        assert_eq!(failure["targets"], proposal["failures"][index]["targets"]);
    }
    let again =
        dir.faxsim("failover page/proposed.toml --replications 10 --json --report again").json();
    assert!(changes(&again["proposal"]).is_empty() && dir.path("again/proposed.toml").is_file());
}

/// HylaFAX fails an interrupted fax only once two of its pages are confirmed.
#[test]
fn a_crash_is_said_to_fail_faxes_only_if_it_does() {
    let dir = TestDir::new(
        "equipment = '1993'\n\
         policy = 'conventional'\nlength = '2 h'\nfailover = true\n\
         targets = ['outgoing.within(30 min) >= 99.9 %']\ndesign.keep = ['lines']\n\
         servers.fax = { count = 2, lines = 80, disk = '20 GiB', modem = '4800 V.27ter', after-crash = 'hylafax' }\n\
         documents.letter.pages = ['itu4']\ntraffic = [{ rate = '120 /h' }]\n",
    );
    for (pages, fails_faxes) in [(1, false), (8, true)] {
        let options = format!("--part fax1 --replications 10 --set letter.count={pages}");
        let text =
            dir.faxsim(&format!("failover office.toml --propose better.toml {options}")).stdout;
        assert!(text.contains("No change that was tried reaches"), "{text}");
        assert_eq!(text.contains("`after-crash`"), fails_faxes, "{text}");
    }
}

#[test]
#[ignore = "searches for several designs"]
fn settings_and_a_standby_come_before_purchases() {
    for keep in first_if_quick(1, ["[]", "['health-check']"]) {
        let (proposal, file) =
            propose(&fixture("two-branches"), &format!("--part ta,tb --set design.keep={keep}"));
        assert_eq!((&proposal["verdict"], &proposal["cost"]), (&json!("met"), &json!(0.0)));
        assert_eq!(file["load-balancers"].is_object(), keep != "[]");
    }
    let (proposal, file) = propose(&fixture("idle-standby"), "--part primary,pri");
    assert_eq!((&proposal["verdict"], count(&file["servers"])), (&json!("met"), 2));
    // Erlang B gives 7 channels for 2.2 erlangs.
    assert!((7..=9).contains(&file["trunks"]["new-trunk"]["channels"].as_u64().unwrap()), "{file}");
}

#[test]
fn unreachable_target_hides_no_other_gain() {
    for options in first_if_quick(1, ["", "--set in.active=false"]) {
        let (proposal, file) =
            propose(&fixture("wrong-numbers"), &format!("--part sip --replications 20 {options}"));
        assert_eq!(
            (&proposal["verdict"], changes(&proposal).len(), count(&file["trunks"])),
            (&json!("missed"), 1, 2)
        );
        assert!(proposal["failures"][0]["undelivered"].as_f64() < Some(1.0), "{proposal}");
    }
}

#[test]
fn page_gives_one_number_of_lines() {
    let dir = fixture("five-or-six");
    assert_eq!(propose(&dir, "--part lan --report page").1["servers"]["fax"]["lines"], 5);
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    assert!(page.contains("from 4 to 5") && !page.contains("are needed"));
}

#[test]
#[ignore = "simulates whole searches"]
fn policy_changes_only_if_it_is_listed() {
    let dir = fixture("dead-disk-overflow");
    let options = "--part fax1.disk --target lost<0.1 --replications 20";
    let (proposal, file) = propose(&dir, options);
    assert_eq!(
        (&file["policy"], &file["assume-redundant"]),
        (&json!("conventional"), &json!(["fax1.disk"]))
    );
    assert_eq!(proposal.get("policy_note"), Some(&Value::Null));
    assert_eq!(proposal["failures"], json!([]), "an assumption is no failure survived");
    assert!(!dir.faxsim(&format!("failover office.toml {options}")).stdout.contains("hardened"));

    let (proposal, file) = propose(&dir, &format!("{options} --set design.policies=['hardened']"));
    assert_eq!((&file["policy"], &file["assume-redundant"]), (&json!("hardened"), &Value::Null));
    assert!(proposal["policy_note"].as_str().unwrap().contains("not for sale"));
    // Without this key, a lone survivor would lose no fax by accepting none.
    assert_eq!(file["settings"]["hardened"], json!({ "copies": 2, "accept-one-copy": true }));
    assert_eq!(proposal["failures"][0]["verdict"], "met");
}

#[test]
fn kept_parts_and_keys_stay() {
    let options = format!("--replications {} --part fax,sip", quick_or_full(2, 5));
    for (keep, pointer) in first_if_quick(
        1,
        [
            ("'fax'", "/servers/fax"),
            ("'lines'", "/servers/fax/lines"),
            ("'sip.channels'", "/trunks/sip"),
            ("'trunks'", "/trunks"),
            ("'failover'", "/failover"),
            ("'count'", "/servers/new-server"),
            ("'fax.count'", "/servers/new-server"),
        ],
    ) {
        let dir = one_server(&format!("[trunks.sip]\nchannels = 3\n[design]\nkeep = [{keep}]\n"));
        let original: Value =
            toml::from_str(&fs::read_to_string(dir.path("office.toml")).unwrap()).unwrap();
        let (proposal, file) = propose(&dir, &options);
        assert!(!changes(&proposal).is_empty());
        assert_eq!(file.pointer(pointer), original.pointer(pointer), "{keep}");
    }
    let error = one_server("[design]\nkeep = ['fax.line']\n")
        .faxsim("failover office.toml")
        .expect_error(2);
    assert!(error.contains("office.toml:12:9") && error.contains("`fax.lines`"), "{error}");
    let dir = one_server("[trunks.design]\nchannels = 3\n[design]\nkeep = ['design']\n");
    assert!(
        dir.faxsim("explain office.toml --set design.channels=77").stdout.contains("channels = 77")
    );
}

#[test]
fn new_parts_stand_in_a_failure_domain() {
    let dir = one_server(
        "lan = 'east'\n[lans]\neast = {}\nwest = {}\ncampus = {}\n\
         [bridges]\nto-east.joins = ['east', 'campus']\nto-west.joins = ['west', 'campus']\n\
         [clients.pc]\nlan = 'campus'\n[trunks.sip]\nchannels = 8\nservers = ['fax']\n\
         [failure-domains]\ncellar.parts = ['fax', 'sip', 'east']\nattic.parts = ['west']\n",
    );
    let parts = quick_or_full("--part cellar,campus", "");
    for keep in first_if_quick(1, ["[]", "['sip']"]) {
        let (proposal, file) = propose(
            &dir,
            &format!("--replications 10 --set fax.lines=8 --set design.keep={keep} {parts}"),
        );
        assert_eq!(
            file["failure-domains"]["attic"]["parts"],
            json!(["west", "new-attic-server", "new-attic-trunk"])
        );
        assert_eq!(file["trunks"]["sip"]["servers"], json!(["fax"]));
        assert_eq!(
            (&proposal["verdict"], &proposal["assumed_redundant"]),
            (&json!("met"), &json!(["campus"]))
        );
    }
}

#[test]
#[ignore = "simulates whole searches"]
fn standby_and_shared_trunk_stand_in_for_a_kept_failover() {
    let options = "--replications 10 --set fax.lines=8 --set design.keep=['failover']";
    let (proposal, file) = propose(&one_server(""), options);
    assert_eq!((&proposal["verdict"], &proposal["assumed_redundant"]), (&json!("met"), &json!([])));
    assert_eq!(file["servers"]["new-server"]["standby-for"], json!(["fax"]));

    let dir = one_server(
        "count = 2\n[trunks]\na = { channels = 8, servers = ['fax1'] }\nb = { channels = 8, servers = ['fax2'] }",
    );
    let (proposal, _) = propose(&dir, &format!("{options} --part a,b"));
    assert_eq!((&proposal["verdict"], &proposal["cost"]), (&json!("met"), &json!(0.0)));
}

#[test]
fn empty_room_gets_the_bridge_that_it_lacks() {
    let dir = one_server(
        "lan = 'east'\n[lans]\neast = {}\nwest = {}\ncampus = {}\n[bridges.link]\njoins = ['east', 'campus']\n\
         [clients.pc]\nlan = 'campus'\n[failure-domains]\ncellar.parts = ['fax', 'east']\nattic.parts = ['west']\n",
    );
    let (proposal, file) = propose(&dir, "--replications 10 --part cellar");
    assert_eq!(file["bridges"]["new-attic-bridge"]["joins"], json!(["campus", "west"]));
    assert_eq!(proposal["verdict"], "met");
}

#[test]
fn no_server_stands_in_a_carrier() {
    let dir = one_server(
        "[trunks.sip]\nchannels = 8\n[failure-domains]\ncarrier.parts = ['sip']\nroom.parts = ['fax']",
    );
    let (proposal, file) = propose(&dir, "--replications 10 --part fax,room");
    assert_eq!(
        file["failure-domains"],
        json!({ "carrier": { "parts": ["sip"] }, "room": { "parts": ["fax"] } })
    );
    assert_eq!(count(&file["servers"]), 2);
    assert!(
        proposal["changes"].to_string().contains("must not share a failure of room"),
        "{proposal}"
    );
}

#[test]
fn peers_are_completed_before_a_server_is_bought() {
    let (proposal, file) =
        propose(&one_server("count = 2\npeers = []\n"), "--replications 10 --set fax.lines=8");
    assert_eq!((&proposal["verdict"], &proposal["cost"]), (&json!("met"), &json!(0.0)));
    assert_eq!(file["servers"]["fax1"]["peers"], json!(["fax2"]));
}

/// Calls take the first trunk that has a channel, and that one cuts them off.
#[test]
fn no_change_makes_an_ordinary_day_much_worse() {
    let dir = one_server(
        "[trunks]\npoor = { channels = 1, max-call-time = '20 s' }\ngood.channels = 8\n",
    );
    let (_, file) = propose(&dir, "--replications 10 --part good --set fax.lines=9 --set load=2");
    assert_eq!(file["trunks"]["poor"]["channels"], 1);
}

#[test]
fn prices_of_the_file_serve_plan() {
    let dir = one_server("count = 2\n[design]\nline-cost = 20\nserver-cost = 1000\n");
    let plan =
        "plan office.toml --choose fax.count=1..2 --choose fax.lines=3..6 --replications 10 --json";
    let with_flags = dir.faxsim(&format!("{plan} --line-cost 20 --server-cost 1000")).json();
    assert_eq!(dir.faxsim(plan).json(), with_flags);
    assert_ne!(dir.faxsim(&format!("{plan} --line-cost 7")).json(), with_flags);
}

#[test]
fn paths_resolve_from_the_new_folder() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '2 h'\nservers.fax.lines = 1\n\
         pages.own.file = 'invoice.tif' # ours\ndocuments.order.pages = ['own']\n\
         [[traffic]]\nrate = '20 /h'\n[[traffic]]\nlog = ['xferfaxlog']\n",
    );
    fs::copy(repository().join("scenarios/invoice.tif"), dir.path("invoice.tif")).unwrap();
    fs::copy(repository().join("tests/fixtures/xferfaxlog"), dir.path("xferfaxlog")).unwrap();
    let (_, file) = propose(&dir, "--replications 2 --part fax --report deep/page");
    assert_eq!(file["pages"]["own"]["file"], "invoice.tif");
    let moved = fs::read_to_string(dir.path("deep/page/proposed.toml")).unwrap();
    assert!(moved.contains("\"../../invoice.tif\" # ours"), "{moved}");
    let [here, there] = ["better.toml", "deep/page/proposed.toml"]
        .map(|file| dir.faxsim(&format!("run {file} --json")).json());
    assert!(here["faxes"].is_object() && here["faxes"] == there["faxes"]);
}

#[test]
fn only_an_unedited_proposal_is_replaced() {
    let dir = one_server("");
    let command = "failover office.toml --part fax --replications 2";
    for (option, file) in
        [("--propose better.toml", "better.toml"), ("--report page", "page/proposed.toml")]
    {
        let command = format!("{command} {option}");
        assert_eq!([dir.faxsim(&command).code, dir.faxsim(&command).code], [1, 1]);
        let edited = fs::read_to_string(dir.path(file)).unwrap().replace("cellar", "attic");
        fs::write(dir.path(file), &edited).unwrap();
        assert!(dir.faxsim(&command).expect_error(2).contains(&native(file)));
        assert_eq!(fs::read_to_string(dir.path(file)).unwrap(), edited);
    }
    assert!(
        dir.faxsim(&format!("{command} --propose ./office.toml"))
            .expect_error(2)
            .contains("is an input")
    );
    assert!(
        dir.faxsim("failover office.toml better.toml --propose c.toml")
            .expect_error(2)
            .contains("one scenario")
    );
}

#[test]
#[cfg(unix)]
#[ignore = "simulates whole searches"]
fn interrupted_search_is_unconfirmed_and_resumes() {
    let dir = fixture("idle-standby");
    let runs = quick_or_full("--replications 10", "");
    let command =
        format!("failover office.toml --part primary,pri {runs} --jobs 1 --json --report");
    let log_length = |folder: &str| {
        fs::metadata(dir.path(folder).join(".faxsim/runs-0-of-1.jsonl")).map_or(0, |log| log.len())
    };
    // The log starts with the runs of the failures and their remedies, which need no search.
    dir.faxsim(&command.replace("--report", "--out unsearched"));
    let mut process = dir.command(command.split_whitespace().chain(["resumed"]));
    let mut child = process.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    while log_length("resumed") <= log_length("unsearched") {
        assert!(child.try_wait().unwrap().is_none());
        std::thread::sleep(Duration::from_millis(1));
    }
    let output = interrupt(child);
    let read = |name: &str| fs::read_to_string(dir.path(name)).unwrap();
    assert_eq!((output.code, &output.json()["proposal"]["confirmed"]), (130, &json!(false)));
    assert!(
        read("resumed/proposed.toml").contains("unconfirmed")
            && read("resumed/index.html").contains("Unconfirmed")
    );
    assert_eq!(output.json()["proposal"]["set"], json!([]), "nothing has been sized yet");
    for folder in ["resumed", "resumed", "whole"] {
        assert_eq!(dir.faxsim(&format!("{command} {folder}")).code, 1);
    }
    // Equal logs show that no run was made twice.
    for name in [".faxsim/runs-0-of-1.jsonl", "proposed.toml", "index.html", "summary.json"] {
        assert!(read(&format!("resumed/{name}")) == read(&format!("whole/{name}")), "{name}");
    }
    let summary = read("whole/summary.json");
    assert_eq!(dir.faxsim("merge whole").code, 1);
    assert!(read("whole/summary.json") == summary, "the proposal has changed");
}

#[test]
#[ignore = "makes thousands of runs"]
fn hospital_needs_no_new_part() {
    let dir = TestDir::new(&read("benches/hospital.toml"));
    let (proposal, file) = propose(&dir, "");
    assert!(changes(&proposal).iter().all(|change| change["kind"] != "new_part"), "{file}");
    assert_eq!(
        (&file["policy"], &file["assume-redundant"]),
        (&json!("conventional"), &json!(["annex-lan", "main-lan", "main1.disk"]))
    );
    assert_eq!(dir.faxsim("failover better.toml").code, 0);
}

#[test]
#[ignore = "makes thousands of runs"]
fn plan_gives_the_hospital_numbers_beside_a_faster_health_check() {
    let dir = TestDir::new(&read("benches/hospital.toml"));
    let plan = |options: &[String]| {
        let command = ["plan", "office.toml", "--also", "main-room down for 1 h", "--json"];
        dir.run(command.into_iter().chain(options.iter().flat_map(|option| ["--set", option])))
            .json()
    };
    let set: Vec<String> = serde_json::from_value(plan(&[])["design"]["set"].take()).unwrap();
    assert!(set.iter().any(|option| option.contains("sbc.health-check-delay")), "{set:?}");
    assert_eq!(plan(&set)["situations"][1]["verdict"], "met");
}

/// Each of the two trunks delivers only the number of its own server.
#[test]
#[ignore = "takes many seconds"]
fn one_new_trunk_delivers_all_numbers_and_the_existing_carriers_are_named() {
    let dir = fixture("two-numbers");
    let (proposal, file) = propose(&dir, "");
    assert_eq!(proposal["verdict"], "met");
    assert_eq!(file["trunks"].as_object().unwrap().len(), 3, "{proposal}");
    assert!(proposal["changes"].to_string().contains("must deliver the calls for a and b"));

    let remarks = proposal["remarks"].as_array().unwrap().iter().filter_map(Value::as_str);
    let remark = remarks.into_iter().find(|remark| remark.contains("existing carriers")).unwrap();
    let options = remark.split('`').nth(1).unwrap().replace('"', "");
    let (alternative, file) = propose(&dir, &options);
    assert_eq!(alternative["verdict"], "met");
    assert_eq!(file["trunks"].as_object().unwrap().len(), 2, "{alternative}");
}
