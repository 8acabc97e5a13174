//! Tests what `check`, `fuzz` and `test` show for the common mistakes of a node.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use super::protocol_gate::assert_result;
use crate::cli::{CommandOutput, TestDir};
use crate::support::size::first_if_quick;
use crate::support::tools;

const RING: &str = include_str!("../../../../examples/node.py");
const SITE: &str = "policy = 'mine'\nlength = '4 h'\nservers.fax = { count = 2, lines = 1 }\n\
    clients.desk.server = 'fax1'\ntraffic = [{ rate = '30 /h' }]\n[[expect]]\nthat = 'lost == 0'\n";
const SEARCH: &str = "[[expect]]\ncheck = { servers = 2, faxes = 1, faults = 1, losses = 1 }\n";

/// The ring's answer to the end of a transfer, which is its deliberate bug.
const ACTION: &str = r#"action = "finish-handover""#;
const RIGHT_ACTION: &str =
    r#"action = "finish-handover" if event["complete"] else "cancel-handover""#;
const OFFER: &str = r#"    if event["name"] == "Offer":
        return ["#;
/// Each server answers an acknowledgement with another.
const ECHO: &str = r#"    ack = {"type": "send", "to": event["from"], "name": "Ack", "job": job}
    if event["name"] == "Ack":
        return [ack]
    if event["name"] == "Offer":
        return [ack, "#;

/// Returns a folder with `scenario`, and the repaired ring in which `old` is replaced by `new`.
fn with_node(scenario: &str, old: &str, new: &str) -> Option<TestDir> {
    let ring = RING.replace(ACTION, RIGHT_ACTION);
    assert!(ring.contains(old), "{old}");
    let dir = TestDir::new(scenario);
    fs::write(dir.path("node.py"), ring.replacen(old, new, 1)).unwrap();
    tools::is_installed("python3").then_some(dir)
}

fn run(dir: &TestDir, command_line: &str) -> CommandOutput {
    dir.run(command_line.split(' ').chain(["--node", "mine=python3 node.py"]))
}

#[test]
fn counterexample_shows_the_handover_that_is_never_finished() {
    let Some(dir) = with_node(SITE, r#"[{"type": action, "job": job}, *"#, "[*") else { return };
    let output = run(&dir, "check --out found");
    assert_result(&output, 1, "s0 still stores 1 page of job 1");
    let log = fs::read_dir(dir.path("found")).unwrap().map(|entry| entry.unwrap().path());
    let log = log.filter(|path| path.extension().unwrap() == "log").last().unwrap();
    let story = run(&dir, &format!("replay {} --format story", log.display())).stdout;
    let chart = run(&dir, &format!("replay {} --format svg", log.display())).stdout;
    for text in [&output.stdout, &story] {
        assert!(
            ["sends Request", "sends Offer", "hands job 1 over"]
                .iter()
                .all(|step| text.contains(step)),
            "{text}"
        );
    }
    assert!(chart.contains("Request") && chart.contains("Offer"));

    fs::write(dir.path("office.toml"), format!("{SITE}invariants = true\n")).unwrap();
    let report = run(&dir, "test office.toml --filter invariants,").stdout;
    let submissions = report.matches(" submits job ").count();
    assert!(
        report.contains("hands job") && submissions == 1,
        "the story is that of one fax: {report}"
    );
}

#[test]
fn endless_exchange_is_named_and_shown_briefly() {
    let Some(dir) = with_node(SITE, OFFER, ECHO) else { return };
    let cases = [
        ("check", "exchanged endlessly: Ack"),
        ("test office.toml", "sent on receiving the last: Ack"),
        ("fuzz office.toml --runs 3", "sent on receiving the last: Ack"),
    ];
    for (command, verdict) in first_if_quick(2, cases) {
        let output = run(&dir, command);
        assert_result(&output, 1, verdict);
        assert!((2..20).contains(&output.stdout.matches("sends Ack").count()), "{}", output.stdout);
    }
}

#[test]
fn request_that_circles_the_ring_is_a_loop() {
    let pass_on = r#"    return [{"type": "send", "to": request["server"]["proxy"], "name": "Request", "job": job}]


def ask_next"#;
    let busy = SITE.replace("30 /h", "200 /h");
    let Some(dir) = with_node(&busy, "    return []\n\n\ndef ask_next", pass_on) else { return };
    assert_result(&run(&dir, "test office.toml"), 1, "sent on receiving the last: Request");
}

#[test]
#[ignore = "takes many seconds"]
fn token_and_polling_are_no_loops() {
    let token = r#"    kind, job = event["type"], event.get("job")
    if kind == "start" or event.get("name") == "Token":
        return [{"type": "send", "to": request["server"]["proxy"], "name": "Token"}]"#;
    let short = SITE.replace("4 h", "1 min").replace("30 /h", "600 /h");
    let Some(dir) = with_node(&short, r#"    kind, job = event["type"], event["job"]"#, token)
    else {
        return;
    };
    let node = fs::read_to_string(dir.path("node.py")).unwrap();
    let node = node
        .replace(r#""inputs": ["#, r#""inputs": ["start", "#)
        .replace(r#""1 min""#, r#""2 ms""#);
    fs::write(dir.path("node.py"), node).unwrap();
    fs::write(dir.path("office.toml"), short.replace("lost == 0", "messages.lan > 100000"))
        .unwrap();
    assert_result(&run(&dir, "test office.toml --filter messages"), 0, "ok ");
}

#[test]
fn result_is_printed_while_a_later_check_still_runs() {
    let endless = format!(
        "{SITE}[[expect]]\nthat = 'lost == 0'\nset = ['length=100000h']\nreplications = 1000\n"
    );
    let Some(dir) = with_node(&endless, "", "") else { return };
    let mut command = dir.command(["test", "office.toml", "--node", "mine=python3 node.py"]);
    let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
    let first_line = BufReader::new(child.stdout.take().unwrap()).lines().next();
    let is_running = child.try_wait().unwrap().is_none();
    child.kill().unwrap();
    child.wait().unwrap();
    assert!(is_running && first_line.unwrap().unwrap().starts_with("ok    office.toml: lost == 0"));
}

#[test]
fn error_of_a_node_is_a_result_beside_those_that_passed() {
    let prints =
        format!("print('debugging') if not event['complete'] else None\n        {RIGHT_ACTION}");
    let hangs = format!(
        "while not event['complete']: __import__('time').sleep(60)\n        {RIGHT_ACTION}"
    );
    for (action, passed, cause) in [
        (&*prints, 1, "is not JSON"),
        (&hangs, 1, "did not reply"),
        ("a syntax error", 0, "SyntaxError"),
    ] {
        let Some(dir) = with_node(&format!("{SITE}{SEARCH}"), RIGHT_ACTION, action) else { return };
        assert_eq!(dir.faxsim("test office.toml --policy hardened --junit results.xml").code, 0);
        let options =
            ["--junit", "results.xml", "--node", "mine=python3 node.py", "--node-timeout", "3s"];
        let mut command = dir.command(["test", "office.toml"].into_iter().chain(options));
        command.env("GITHUB_ACTIONS", "true").env("GITHUB_STEP_SUMMARY", "summary.md");
        let output = CommandOutput::from(command.output().unwrap());
        assert_result(&output, 2, "::error file=office.toml,");
        let [junit, summary] =
            ["results.xml", "summary.md"].map(|file| fs::read_to_string(dir.path(file)).unwrap());
        assert!(
            junit.contains(&format!(r#"tests="{}" failures="0" errors="1""#, passed + 1)),
            "{junit}"
        );
        assert!(
            junit.contains(cause) && summary.contains(cause) && !junit.contains("hardened"),
            "{junit}{summary}"
        );
    }
}

#[test]
fn exception_prints_its_trace_once() {
    let scenario = format!("{SITE}{SEARCH}fuzz = {{ runs = 3 }}\n");
    let Some(dir) = with_node(&scenario, RIGHT_ACTION, "action = event['missing']") else { return };
    let output = run(&dir, "test office.toml");
    assert_result(&output, 1, "KeyError");
    assert_eq!(output.stdout.matches("Traceback").count(), 1, "{}", output.stdout);
}

#[test]
fn output_whose_answer_is_not_among_the_inputs_gets_a_warning() {
    for (inputs, warnings) in [(r#""timer", "message""#, 0), (r#""message""#, 1)] {
        let Some(dir) = with_node(SITE, r#""timer", "message""#, inputs) else { return };
        let output = run(&dir, "run office.toml --causes none");
        let warning =
            r#"emits `set-timer`, but never gets the answer; add "timer" to its `inputs`"#;
        assert_eq!(
            (output.code, output.stderr.matches(warning).count()),
            (0, warnings),
            "{output:?}"
        );
    }
}

#[test]
fn note_on_availability_appears_only_with_that_metric() {
    let Some(dir) = with_node(SITE, r#""load_sharing": {"peers": "proxy"},"#, "") else { return };
    let site = SITE.replace("4 h", "20 min") + "replications = 2\n";
    fs::write(dir.path("office.toml"), &site).unwrap();
    fs::write(dir.path("uptime.toml"), site.replace("lost == 0", "availability > 99 %")).unwrap();
    for (command, has_note) in [
        ("run office.toml --causes none", false),
        ("trace office.toml", false),
        ("test office.toml", false),
        ("compare office.toml --policy mine --replications 2", false),
        ("run office.toml --causes none --json", true),
        ("test uptime.toml", true),
        ("compare office.toml --policy mine --replications 2 --metric downtime", true),
    ] {
        let output = run(&dir, command);
        assert_eq!(
            (output.code, output.stderr.contains("load_sharing")),
            (0, has_note),
            "{command}: {output:?}"
        );
    }
}
