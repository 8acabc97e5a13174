//! Tests protocols that other programs implement (`--node`).

use std::ffi::OsString;
use std::fs;
#[cfg(target_os = "linux")]
use std::{
    process::{Command, Stdio},
    thread,
    time::Duration,
};

use faxsim::internals::verify::fuzz::generator;
use faxsim::internals::verify::fuzz::plan::BaseNetwork;
use faxsim::scenario::{self, Overrides};
use faxsim::units::Span;
use regex_lite::Regex;

use super::custom_protocol::apply_documented_fix;
use crate::cli::{CommandOutput, TestDir, office_under};
use crate::support::seeds::experiment_seeds;
use crate::support::size::{first_if_quick, quick_or_full};
use crate::support::{repository, tools};

const RING: &str = include_str!("../../../../examples/node.py");
const PYTHON_NODE: &str = "ring=python3 node.py";

/// Creates a folder with `source` as `node.py`, if Python is installed.
fn with_node(source: &str) -> Option<TestDir> {
    let dir = TestDir::new(&office_under("ring"));
    fs::write(dir.path("node.py"), source).unwrap();
    tools::is_installed("python3").then_some(dir)
}

fn fixed_ring() -> String {
    apply_documented_fix(RING, "node.py")
}

/// Returns a node with the spooler whose declaration has the further `keys`. `body` is Python that
/// handles a step, and may change `outputs` and `state`.
fn script(keys: &str, body: &str) -> String {
    let body = body.replace('\n', "\n        ");
    format!(
        r#"import json, os, random, subprocess, sys, time
seen = []
for line in sys.stdin:
    request = json.loads(line)
    if request["type"] == "hello":
        reply = {{"version": 1, "spooler": True, "load_sharing": {{"peers": "none"}}, {keys}}}
    elif request["type"] == "invariant":
        holders = [node["id"] for node in request["nodes"] if node["up"] and node["state"]]
        reply = {{"violations": [f"servers {{holders}} have it"] if len(holders) > 1 else []}}
    else:
        event, state, outputs, reply = request["input"], request["state"], [], None
        {body}
        reply = reply or {{"state": state, "outputs": outputs}}
    print(json.dumps({{"id": request["id"], **reply}}), flush=True)
"#
    )
}

fn fixture(name: &str) -> String {
    let path = repository().join("tests/fixtures/nodes").join(name);
    format!("'{}'", path.display())
}

fn arguments(command_line: &str, node: &str) -> Vec<OsString> {
    command_line.split_whitespace().chain(["--node", node]).map(OsString::from).collect()
}

impl TestDir {
    fn run_node(&self, command_line: &str) -> CommandOutput {
        self.run(arguments(command_line, PYTHON_NODE))
    }
}

/// Returns scenarios with the fuzzer's random faxes, settings and faults, under the policy `ring`.
fn generated_scenarios(seeds: std::ops::Range<u64>) -> impl Iterator<Item = String> {
    let overrides = Overrides { seed: None, set: vec!["policy=conventional".to_owned()] };
    let office = include_str!("../../../../scenarios/office-1993.toml");
    let network =
        BaseNetwork::new("office", &scenario::parse("office", office, &overrides).unwrap());
    seeds.map(move |seed| {
        let mut plan = generator::plan(&network, seed);
        plan.length = plan.length.min(Span::from_secs(3 * 3_600));
        let mut table: toml::Table = network.text(&plan, "generated").parse().unwrap();
        table.insert("policy".to_owned(), "ring".into());
        table.to_string()
    })
}

/// The story has every message, timer, page and outcome with its time.
const STORY: &str = "trace office.toml --format story";

fn assert_python_equals_rust(seeds: std::ops::Range<u64>) {
    let Some(dir) = with_node(RING) else { return };
    // Twenty scenarios have more than 20 handovers and 200 deliveries.
    let count = seeds.clone().count().min(20);
    let mut handovers = 0;
    let mut deliveries = 0;
    for scenario in generated_scenarios(seeds) {
        fs::write(dir.path("office.toml"), &scenario).unwrap();
        let python = dir.run_node(STORY);
        let rust = dir.run_example(STORY);
        assert_eq!((python.code, rust.code), (0, 0), "{}{}", python.stderr, rust.stderr);
        assert!(python.stdout == rust.stdout, "the stories differ in\n{scenario}");
        handovers += rust.stdout.matches(" hands job ").count();
        deliveries += rust.stdout.matches(" is delivered after ").count();
    }
    assert!(
        handovers > count && deliveries > 10 * count,
        "{handovers} handovers, {deliveries} deliveries"
    );
}

#[test]
fn python_and_rust_deliver_the_same_faxes_at_the_same_times() {
    assert_python_equals_rust(1..quick_or_full(6, 21));
}

#[test]
fn javascript_behaves_like_python() {
    let Some(dir) = with_node(&fixed_ring()).filter(|_| tools::is_installed("node")) else {
        return;
    };
    let source = apply_documented_fix(include_str!("../../../../examples/node.mjs"), "node.mjs");
    fs::write(dir.path("node.mjs"), source).unwrap();
    let javascript = "ring=node node.mjs";
    dir.run(arguments("check --policy ring", javascript)).expect_success();
    for scenario in generated_scenarios(1..quick_or_full(2, 4)) {
        fs::write(dir.path("office.toml"), scenario).unwrap();
        let story = dir.run(arguments(STORY, javascript)).stdout;
        assert!(story.contains(" sends Request to ") && story == dir.run_node(STORY).stdout);
    }
}

#[test]
fn node_without_the_spooler_can_do_all_that_the_spooler_does() {
    let Some(dir) = with_node(&script(r#""inputs": []"#, "pass")) else { return };
    let standalone = format!("ring=python3 {}", fixture("standalone.py"));
    let check = "check --policy ring --services --stop-within-steps";
    dir.run(arguments(check, &standalone)).expect_success();
    // Only the spooler lets faxsim take faxes from its queue out of turn, as these features do.
    let needs_queue = |text: &String| {
        ["[trunks.", "faxes-per-call", "retry-changes-priority", "profile"]
            .iter()
            .any(|it| text.contains(it))
    };
    let count = quick_or_full(2, 10);
    let scenarios: Vec<_> =
        generated_scenarios(1..60).filter(|it| !needs_queue(it)).take(count).collect();
    assert_eq!(scenarios.len(), count);
    for scenario in scenarios {
        fs::write(dir.path("office.toml"), &scenario).unwrap();
        let story = dir.run(arguments(STORY, &standalone)).stdout;
        let events = story.lines().filter(|line| !line.contains("The renotify timer"));
        assert!(
            story.contains(" is delivered ") && events.eq(dir.run_node(STORY).stdout.lines()),
            "{scenario}"
        );
    }
}

#[test]
fn counterexample_shows_an_output_without_a_visible_effect_when_it_is_made() {
    // The node keeps its copy of a fax that its peer has taken.
    let Some(dir) = with_node(&RING.replace("\"finish-handover\"", "\"cancel-handover\"")) else {
        return;
    };
    let found = dir.run_node("check --policy ring --faxes 2 --faults 0 --losses 0 --all").stdout;
    let position = |text: &str| found.find(text).unwrap_or_else(|| panic!("{text}: {found}"));
    assert!(position("outputs cancel-handover(job=") < position("Violated"));
}

#[test]
fn story_of_a_node_has_no_letters_but_matches_a_stored_one_with_them() {
    let Some(dir) = with_node(RING) else { return };
    let story = dir.run_node(STORY).stdout;
    assert!(!Regex::new(r"\(\w[),]").unwrap().is_match(&story), "{story}");
    let stored = story.replace("a fax for fax57.", "a fax for fax57 (a).");
    assert_ne!(stored, story);
    for (text, code) in [(&story, 0), (&stored, 0), (&stored.replace("job 2", "job 4"), 1)] {
        fs::write(dir.path("office.story"), text).unwrap();
        assert_eq!(dir.run_node("test office.toml --filter story").code, code, "{text}");
    }
}

#[test]
fn node_that_does_not_flush_is_always_told_so() {
    let Some(dir) = with_node(&RING.replace(", flush=True", "")) else { return };
    for _ in 0..10 {
        let mut command =
            dir.command(arguments("run office.toml --node-timeout 100ms", PYTHON_NODE));
        let output = CommandOutput::from(command.env_remove("PYTHONUNBUFFERED").output().unwrap());
        assert!(output.expect_error(2).contains("flush"));
    }
}

#[test]
fn check_finds_the_same_bug_as_in_rust_and_passes_after_the_fix() {
    let Some(dir) = with_node(RING) else { return };
    let without_time = |output: CommandOutput| {
        assert_eq!(output.code, 1, "{output:?}");
        output.stdout.lines().filter(|it| !it.ends_with("s elapsed")).collect::<Vec<_>>().join("\n")
    };
    let found = without_time(dir.run_node("check --policy ring --jobs 3"));
    let ending = "s0 deletes its copy of job 1.\nViolated: no fax is lost.";
    assert!(found.contains(ending), "{found}");
    let in_rust = without_time(dir.run_example("check --policy ring --jobs 1"));
    // Each node has its own words for its outputs.
    assert!(found.contains("s0 outputs hand-over(job=1, to=1)."), "{found}");
    assert!(in_rust.contains("s1 outputs Send(Offer)."), "{in_rust}");
    let is_event = |line: &&str| !line.contains(" outputs ");
    assert!(found.lines().filter(is_event).eq(in_rust.lines().filter(is_event)), "{in_rust}");
    fs::write(dir.path("node.py"), fixed_ring()).unwrap();
    assert!(
        dir.run_node("check --policy ring")
            .expect_success()
            .starts_with("No invariant is violated.")
    );
    dir.run_node("check --policy ring --services --stop-within-steps").expect_success();
    dir.run_node("fuzz office.toml --runs 20").expect_success();
}

#[test]
fn handovers_are_counted_by_what_the_server_lacked() {
    let Some(dir) = with_node(&fixed_ring()) else { return };
    let site = r#"
        policy = "ring"
        length = "2 h"
        servers.s = { count = 2, lines = 1 }
        clients.pc.server = "s1"
        facsimiles.far.lines = 20
        documents.letter.pages = ["itu1", "itu4"]
        traffic = [{ from = "pc", to = "far", documents = "letter", rate = "30 /h" }]
    "#;
    let modem_fault = r#"faults = [{ part = "s1.modem", at = "0 s" }]"#;
    for (faults, counted, other) in [("", "line", "unit"), (modem_fault, "unit", "line")] {
        let expectations = format!(
            r#"expect = [{{ that = ["takeovers.{counted} > 0", "takeovers.{other} == 0"] }}]"#
        );
        fs::write(dir.path("office.toml"), format!("{site}\n{faults}\n{expectations}\n")).unwrap();
        dir.run_node("test office.toml").expect_success();
    }
}

#[test]
fn handover_to_a_failed_disk_can_be_aborted() {
    let give_up = r#"
ring_step = step
def step(request):
    event = request["input"]
    if event.get("name") == "GiveUp":
        return [{"type": "abort-transfer", "job": event["job"], "to": 1}]
    outputs = ring_step(request)
    if event.get("name") == "Offer":
        outputs.append({"type": "set-timer", "name": "GiveUp", "job": event["job"], "delay": 300})
    return outputs
def check_property("#;
    let Some(dir) = with_node(&fixed_ring().replace("def check_property(", give_up)) else {
        return;
    };
    let site = r#"
        policy = "ring"
        length = "2 h"
        servers.s = { count = 2, lines = 1 }
        clients.pc.server = "s1"
        facsimiles.far.lines = 2
        documents.letter.pages = ["itu1"]
        traffic = [{ from = "pc", to = "far", documents = "letter", at = ["1 s", "2 s"] }]
        faults = [{ part = "s2.disk", at = "0 s", repair-after = "1 h" }]
        expect = [{ that = ["delivered == 2", "duplicates == 0", "delivery_time.max < 10 min"] }]
    "#;
    fs::write(dir.path("office.toml"), site).unwrap();
    dir.run_node("test office.toml").expect_success();
}

#[test]
fn endless_handovers_to_a_stopped_peer_are_an_error() {
    let hand_over = r#"{"type": "hand-over", "job": waiting[0], "to": next_server}"#;
    let request = r#"{"type": "send", "to": next_server, "name": "Request", "job": waiting[0]}"#;
    let Some(dir) = with_node(&fixed_ring().replace(request, hand_over)) else { return };
    let faults = r#"faults=[{part="server15",at="0s"}]"#;
    let output =
        dir.run_node(&format!("run office.toml --set servers.server14.lines=1 --set {faults}"));
    assert!(output.expect_error(2).contains("is in a loop"));
}

/// The size of the requests stands in for the time, which `benches/nodes` measures.
#[test]
#[cfg(unix)]
fn requests_grow_in_proportion_to_a_backlog() {
    let Some(dir) = with_node(RING) else { return };
    fs::copy(repository().join("benches/mailing.toml"), dir.path("mailing.toml")).unwrap();
    let [small, large] = [50, 500].map(|faxes| {
        let node = format!("ring=sh -c 'tee -a {faxes}.jsonl | python3 node.py'");
        let command = format!("run mailing.toml --json --policy ring --set mailing.batch={faxes}");
        assert_eq!(dir.run(arguments(&command, &node)).json()["faxes"]["delivered"], faxes);
        fs::metadata(dir.path(&format!("{faxes}.jsonl"))).unwrap().len()
    });
    assert!(large <= 20 * small, "{small} and {large} bytes");
}

#[test]
fn state_survives_a_program_that_reads_another_encoding() {
    let source = script(r#""state": "Zürich 📠""#, "assert state == 'Zürich 📠'");
    let Some(dir) = with_node(&source) else { return };
    let mut command = dir.command(arguments("run office.toml", PYTHON_NODE));
    let output = command.env("PYTHONIOENCODING", "cp1252:surrogateescape").output().unwrap();
    CommandOutput::from(output).expect_success();
}

#[test]
fn wrong_client_number_or_job_is_never_a_delivery() {
    let source = include_str!("../../../fixtures/nodes/standalone.py");
    let cases = [
        ("client", "the wrong client"),
        ("number", "the wrong number"),
        ("job", "a job that does not exist"),
    ];
    for (key, expected) in cases {
        let prelude = format!(
            "import json\ndumps = json.dumps\n\
             def shifted(reply):\n    for output in reply.get('outputs', []):\n        \
             if '{key}' in output: output['{key}'] += 1000\n    return dumps(reply)\n\
             json.dumps = shifted\nexec(compile(open('server.py').read(), 'server.py', 'exec'))\n"
        );
        let Some(dir) = with_node(&prelude) else { return };
        fs::write(dir.path("server.py"), source).unwrap();
        let found = dir.run_node("check --policy ring --faults 0 --losses 0");
        assert!(found.code == 1 && found.stdout.contains(expected), "{found:?}");
        assert!(dir.run_node("run office.toml").expect_error(2).contains(expected));
    }
}

#[test]
fn study_notices_a_changed_script_behind_a_shell() {
    for node in ["ring=sh run.sh", "ring=sh -c 'python3 node.py 2> node.log'"] {
        let Some(dir) = with_node(RING).filter(|_| cfg!(unix)) else { return };
        fs::write(dir.path("run.sh"), "exec python3 \"$(dirname \"$0\")/node.py\"\n").unwrap();
        let compare = || {
            dir.run(arguments(
                "compare office.toml --policy ring --replications 2 --out study",
                node,
            ))
        };
        assert_eq!([compare().code, compare().code], [0, 0]);
        fs::write(dir.path("node.py"), fixed_ring()).unwrap();
        assert!(compare().expect_error(2).contains("--force"), "{node}");
    }
}

/// The first server takes the token whenever it starts, although it may have passed it on.
const TOKEN: &str = r#"
if event["type"] == "start" and request["server"]["id"] == 0 or event["type"] == "message":
    state = True
if event["type"] == "fax-submitted" and state:
    state, outputs = False, [{"type": "send", "to": request["server"]["proxy"], "name": "token", "body": {"why": "<#1>"}}]"#;

#[test]
fn own_invariant_has_one_name_in_check_fuzz_replay_and_chart() {
    let Some(dir) = with_node(&script(r#""invariants": ["one token/ring"]"#, TOKEN)) else {
        return;
    };
    let verdict = "Violated: one token/ring. servers [0, 1] have it.";
    let checked = dir.run_node("check --policy ring --losses 0 --out found");
    let fuzzed = dir.run_node("fuzz office.toml --runs 20 --out found");
    for output in [checked, fuzzed] {
        assert!(output.code == 1 && output.stdout.contains(verdict), "{output:?}");
        assert!(output.stdout.contains(r#" sends token {"why":"<#1>"} to "#), "{output:?}");
        let suggestion =
            output.stdout.split(r#"faxsim replay --node "ring=python3 node.py" "#).nth(1);
        let log = suggestion.and_then(|rest| rest.lines().next()).expect("a command is suggested");
        let story = dir.run_node(&format!("replay {log} --format story"));
        assert!(story.code == 1 && story.stdout.ends_with(&format!("{verdict}\n")), "{story:?}");
        assert!(
            dir.run_node(&format!("replay {log} --format svg")).stdout.contains("one token/ring")
        );
        // One fax and one crash are enough, so shrinking has removed the dozens of other actions.
        let text = fs::read_to_string(dir.path(log)).unwrap();
        assert!(text.split("---\n").nth(1).unwrap().lines().count() <= 8, "{text}");
        assert!(
            dir.faxsim(&format!("replay {log}"))
                .expect_error(2)
                .contains("add --node \"ring=COMMAND\"")
        );
    }
}

#[test]
fn random_choices_are_searched_and_follow_the_seed() {
    let body = r#"
if not request["choices"]:
    reply = {"choose": 50}
else:
    state = request["choices"] == [37]
    outputs = [{"type": "set-timer", "name": "drawn", "body": request["choices"], "delay": 1}]"#;
    let keys = r#""inputs": ["fax-submitted"], "state": True, "invariants": ["i"]"#;
    let Some(dir) = with_node(&script(keys, body)) else { return };
    let story = |seed| {
        let output = dir.run_node(&format!("{STORY} --seed {seed}"));
        // The node ignores its timer, which is the only reason for a warning.
        assert_eq!((output.code, output.stderr.lines().count()), (0, 1), "{output:?}");
        assert!(output.stderr.contains("emits `set-timer`"), "{output:?}");
        output.stdout
    };
    assert!(story(1).contains("The drawn [") && story(1) == story(1) && story(1) != story(2));
    // Now only the second server starts with the token, and the first takes it on one draw in 50.
    let body = format!(
        "\nif event['type'] == 'start':\n    state = request['server']['id'] == 1\nel{}",
        &body[1..]
    );
    fs::write(
        dir.path("node.py"),
        script(r#""inputs": ["start", "fax-submitted"], "invariants": ["i"]"#, &body),
    )
    .unwrap();
    assert_eq!(dir.run_node("check --policy ring --faults 0 --losses 0 --out found").code, 1);
    assert!(
        fs::read_to_string(dir.path("found/ring-i.log")).unwrap().contains("(by chance: [37])")
    );
}

#[test]
fn each_failure_gets_one_error_with_its_input_and_standard_error() {
    let exit = if cfg!(windows) { "exit code" } else { "exit status" };
    let no_reply = format!("ended without a reply ({exit}: 0)");
    let cases = [
        ("1 / 0", 2, "ZeroDivisionError"),
        ("sys.exit(0)", 2, no_reply.as_str()),
        ("os.close(1); time.sleep(60)", 2, "it closed its standard output"),
        ("time.sleep(60)", 2, "did not reply within 3 s"),
        (
            "exec('while True: sys.stderr.write(\"about to fail\\\\n\")')",
            2,
            "did not reply within 3 s",
        ),
        ("exec('while True: sys.stdout.write(\"x\" * 10000)')", 2, "more than 16 MB"),
        ("print('debugging')", 2, "not JSON"),
        ("print('{}')", 2, "is not the reply to request"),
        ("reply = {'outputs': []}", 2, "missing field `state`"),
        ("state = 1 << 70", 2, "too large"),
        ("outputs = [{'type': 'snd'}]", 2, "output 1: unknown variant `snd`"),
        ("outputs = [{'type': 'send', 'to': 2, 'name': 'x'}]", 2, "there is no server 2"),
        ("outputs = [{'type': 'set-timer', 'name': 'x', 'delay': 0}]", 2, "`delay` must be"),
        ("outputs = [{'type': 'delete', 'job': 1}]", 2, "the spooler does this"),
        ("outputs = [{'type': 'record-in-doubt', 'job': 99}]", 2, "a job that does not exist"),
        ("reply = {'choose': 2}", 2, "random numbers in one step"),
        ("state = random.random()", 3, "hidden state"),
        ("seen.append(0); state = len(seen)", 3, "hidden state"),
    ];
    for (failure, code, expected) in cases {
        // A node that writes without end keeps both cores busy.
        if quick_or_full(failure.contains("while True"), false) {
            continue;
        }
        let body = format!("print('about to fail', file=sys.stderr, flush=True)\n{failure}");
        let Some(dir) = with_node(&script(r#""inputs": ["fax-submitted"]"#, &body)) else { return };
        let timeout = if expected.starts_with("did not reply") { "3s" } else { "1min" };
        let output = dir.run_node(&format!(
            "compare office.toml --policy ring --jobs 2 --node-timeout {timeout}"
        ));
        let CommandOutput { stderr, .. } = &output;
        assert!(output.code == code && stderr.contains(expected), "{failure}: {output:?}");
        assert_eq!(
            stderr.matches("error: the node `ring` (python3 node.py) ").count(),
            1,
            "{stderr}"
        );
        assert!(stderr.contains("input     {\"type\":\"fax-submitted\""), "{stderr}");
        assert!(stderr.contains("about to fail") && !stderr.contains("panicked"), "{stderr}");
    }
}

/// One input fills a global that another reads, so repeating a request at once would not show it.
#[test]
fn hidden_state_is_found_in_every_command() {
    let body = "if event['type'] == 'fax-submitted':\n    seen.append(event['job'])\nelse:\n    state = event['job'] in seen";
    let Some(dir) = with_node(&script(r#""inputs": ["fax-submitted", "rendered"]"#, body)) else {
        return;
    };
    for command in ["run office.toml", "check --policy ring", "fuzz office.toml --runs 3"] {
        let output = dir.run_node(command);
        assert!(
            output.code == 3 && output.stderr.contains("hidden state"),
            "{command}: {output:?}"
        );
    }
}

#[test]
fn invalid_options_declarations_and_settings_are_named() {
    let Some(dir) = with_node(RING) else { return };
    let options = [
        ("ring", "give a name and a command"),
        ("ring=", "the command is empty"),
        ("ring=python3 'node.py", "unclosed quotation"),
        ("ring=no-such-program-here", "cannot be started"),
        ("ring=python3 missing.py", "No such file"),
        ("hardened=python3 node.py", "name of a built-in policy"),
        ("My Ring=python3 node.py", "not a valid protocol name"),
    ];
    for (node, expected) in options {
        let error = dir.run(arguments("run office.toml", node)).expect_error(2);
        assert!(error.contains(expected), "{error}");
    }
    assert!(dir.run_node("live office.toml").expect_error(2).contains("written in Rust"));
    for (setting, expected) in
        [("queue=0.5", "a whole number"), ("ask-again=\"5\"", "a duration"), ("queu=1", "`queue`?")]
    {
        let error =
            dir.run_node(&format!("run office.toml --set settings.ring.{setting}")).expect_error(2);
        assert!(error.contains(expected), "{error}");
    }
    let declarations = [
        (r#""version": 2"#, "version 2"),
        (r#""inputs": ["told"]"#, "`told` is not"),
        (r#""copies": 2"#, "`copies`"),
    ];
    for (keys, expected) in declarations {
        fs::write(dir.path("node.py"), script(keys, "pass")).unwrap();
        assert!(dir.run_node("run office.toml").expect_error(2).contains(expected), "{keys}");
    }
}

/// Returns whether the process exists and has not ended.
#[cfg(target_os = "linux")]
fn is_running(pid: &str) -> bool {
    fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(|stat| !stat.contains(") Z "))
}

#[cfg(target_os = "linux")]
fn eventually(condition: impl Fn() -> bool) -> bool {
    (0..3_000).any(|_| {
        thread::sleep(Duration::from_millis(20));
        condition()
    })
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "takes many seconds"]
fn no_child_or_grandchild_outlives_faxsim() {
    let start_child = "print(os.getpid(), subprocess.Popen(['sleep', '600']).pid, file=open('pids', 'a'), flush=True)";
    let endings = [
        ("pass", None),
        ("1 / 0", None),
        ("time.sleep(600)", Some("-INT")),
        ("time.sleep(600)", Some("-KILL")),
    ];
    for (ending, signal) in endings {
        let source = script(r#""inputs": ["start"]"#, &format!("{start_child}\n{ending}"))
            + "time.sleep(600)\n";
        let Some(dir) = with_node(&source) else { return };
        let mut command = dir.command(arguments("run office.toml", PYTHON_NODE));
        let mut faxsim = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        let pids = || fs::read_to_string(dir.path("pids")).unwrap_or_default();
        assert!(eventually(|| pids().ends_with('\n')), "{ending}");
        if let Some(signal) = signal {
            assert!(pids().split_whitespace().all(is_running));
            Command::new("kill").args([signal, &faxsim.id().to_string()]).status().unwrap();
        }
        faxsim.wait().unwrap();
        assert!(eventually(|| !pids().split_whitespace().any(is_running)), "{ending} {signal:?}");
    }
}

#[test]
fn stored_runs_are_used_only_with_the_same_node() {
    let source = format!("import limits\n{}", RING.replace("settings[\"queue\"]", "limits.QUEUE"));
    let Some(dir) = with_node(&source) else { return };
    fs::write(dir.path("limits.py"), "QUEUE = 0\n").unwrap();
    let compare = "compare office.toml --policy conventional,ring --replications 2 --out study";
    let failover = "failover office.toml --part server14 --at 0s --for 5min --replications 2 --shard 0/1 --out failures";
    let plan = "plan office.toml --target lost<1 --choose server14.lines=1..2 --choose server15.lines=1..2 --out plan";
    let stored_runs =
        || fs::read_to_string(dir.path("plan/.faxsim/runs-0-of-1.jsonl")).unwrap().lines().count();
    for command in [compare, failover, compare, failover] {
        assert_eq!(dir.run_node(command).code, 0, "{command}");
    }
    dir.run_node(plan);
    let runs_of_first_plan = stored_runs();
    // Neither an unrelated file nor other line endings make another node.
    fs::write(dir.path("plots.py"), "").unwrap();
    fs::write(dir.path("node.py"), source.replace('\n', "\r\n")).unwrap();
    assert_eq!(dir.run_node(compare).code, 0);
    dir.run_node(plan);
    assert_eq!(stored_runs(), runs_of_first_plan);

    // A folder never starts its node, but names it.
    assert_eq!(dir.faxsim("merge study").code, 0);
    assert!(
        dir.faxsim("merge failures").expect_error(2).contains("--node \"ring=python3 node.py\"")
    );
    assert!(dir.run_node("merge failures").stdout.contains("server14"));

    let with_argument = dir.run(arguments(compare, "ring=python3 node.py --fast"));
    assert!(with_argument.expect_error(2).contains("--force"));
    fs::write(dir.path("limits.py"), "QUEUE = 10\n").unwrap();
    for command in [compare, failover, "merge failures"] {
        assert!(dir.run_node(command).expect_error(2).contains("--force"), "{command}");
    }
    dir.run_node(plan);
    assert!(stored_runs() > runs_of_first_plan);
}

#[test]
fn commands_of_a_new_python_project_work() {
    let Some(dir) = with_node("") else { return };
    let created = dir.faxsim("new mine --protocol my-ring --language python").expect_success();
    let files = [".github", ".gitignore", "README.md", "node.py", "office.toml"];
    assert_eq!(crate::support::folders::entry_names(&dir.path("mine")), files);
    let read = |name: &str| fs::read_to_string(dir.path("mine").join(name)).unwrap();
    assert!(read("README.md").contains(&super::custom_protocol::documented_fix("node.py")));
    let text = created + &read("README.md") + &read(".github/workflows/protocol.yml");
    let lines = text.lines().map(|line| line.trim().trim_start_matches("run: "));
    let commands: Vec<_> = lines.filter_map(|line| line.strip_prefix("faxsim ")).collect();
    assert_eq!(commands.len(), 9, "{commands:?}");
    let scenario = read("office.toml").replace("runs = 50", quick_or_full("runs = 3", "runs = 50"));
    fs::write(dir.path("mine/office.toml"), scenario).unwrap();
    let exit_code = |command: &str| {
        let command = command
            .replace("origin/$GITHUB_BASE_REF", "main")
            .replace("--runs 100", "--runs 5")
            .replace("--replications 200", "--replications 4");
        let mut words = Vec::new();
        for (index, part) in command.split('"').enumerate() {
            let is_quoted = index % 2 == 1;
            if is_quoted {
                words.push(part);
            } else {
                words.extend(part.split_whitespace());
            }
        }
        dir.command(words).current_dir(dir.path("mine")).output().unwrap().status.code()
    };
    assert_eq!(exit_code(commands[0]), Some(1), "the first command finds the bug");
    fs::write(dir.path("mine/node.py"), apply_documented_fix(&read("node.py"), "node.py")).unwrap();
    #[cfg(unix)]
    super::pull_requests::shell(
        &dir,
        "mine",
        "git init -qb main && git add . && git commit -qm Start",
    );
    for command in first_if_quick(1, commands) {
        assert_eq!(exit_code(command), Some(0), "{command}");
    }
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "needs hundreds of runs"]
    fn python_and_rust_agree_on_many_scenarios() {
        assert_python_equals_rust(experiment_seeds(21..400));
    }
}
