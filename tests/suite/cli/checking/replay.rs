//! End-to-end tests of `faxsim replay` with counterexample logs from `faxsim check`.
//!
//! In the logs, `s0` is a server, `t0` a client and `f0` a remote fax machine. Single letters such
//! as `m` are the codes of message types. `room` is the disk capacity in pages.
//!
//! Exit code 1 means a violated invariant, 2 invalid input, and 4 that the replay proves nothing
//! because actions were skipped.

use std::fs;
use std::io::pipe;

use crate::cli::{CommandOutput, OFFICE, TestDir, native};

/// The path of a counterexample log for `patent`. In its seven actions, `s0` sends a fax, and the
/// message that tells the client the result is lost.
const LOG_PATH: &str = "found/patent-every-job-completes.log";

/// Runs `faxsim check` on `patent` with `options`, asserts that it finds `violation_count`
/// violations, and returns the test directory. The logs are in its folder `found`.
fn dir_with_logs(options: &str, violation_count: usize) -> TestDir {
    let dir = TestDir::new(OFFICE);
    let output = dir.faxsim(&format!("check --policy patent --out found {options}"));
    let expected = match violation_count {
        1 => "error: an invariant is violated\n".to_owned(),
        _ => format!("error: {violation_count} invariants are violated\n"),
    };
    assert_eq!((output.code, output.stderr), (1, expected));
    let logs = crate::cli::file_names(&dir.path("found"));
    assert_eq!(logs.len(), violation_count);
    for log in logs {
        assert!(
            output.stdout.contains(&native(&format!("\nfaxsim replay found/{log}\n"))),
            "{}",
            output.stdout
        );
    }
    dir
}

/// Returns a test directory that contains the log at [`LOG_PATH`].
fn dir_with_log() -> TestDir {
    dir_with_logs("--faults 0 --room 1", 1)
}

impl CommandOutput {
    /// Asserts exit code `code` and returns stdout and stderr.
    #[track_caller]
    fn expect_exit(self, code: i32) -> (String, String) {
        assert_eq!(self.code, code, "{}{}", self.stdout, self.stderr);
        (self.stdout, self.stderr)
    }
}

/// Writes `edited.log`, a copy of the log at [`LOG_PATH`] with `change` applied to its text.
fn write_edited_log(dir: &TestDir, change: impl Fn(&str) -> String) {
    let text = fs::read_to_string(dir.path(LOG_PATH)).unwrap();
    fs::write(dir.path("edited.log"), change(&text)).unwrap();
}

#[test]
fn replay_reproduces_each_violation_found_by_check() {
    let dir = dir_with_logs("--losses 0 --room 1", 2);
    for log in crate::cli::file_names(&dir.path("found")) {
        let (_, stderr) = dir.faxsim(&format!("replay found/{log}")).expect_exit(1);
        let invariant =
            log.strip_prefix("patent-").and_then(|log| log.strip_suffix(".log")).unwrap();
        assert!(stderr.starts_with("error: an invariant is violated "), "{stderr}");
        let name = format!(": {}. ", invariant.replace('-', " "));
        assert!(stderr.contains(&name), "{stderr}");
    }
}

/// A `shared-queue` server never repeats its report of capacity, so a lost message leads to a
/// violation. With a single server `s0`, the queue is `s1`.
#[test]
fn shared_queue_counterexample_chart_includes_the_queue() {
    let dir = TestDir::new(OFFICE);
    let command_line = "check --policy shared-queue --faults 0 --servers 1 --out found";
    dir.faxsim(command_line).expect_exit(1);
    dir.faxsim("check --policy shared-queue --losses 0 --servers 1 --faults 0").expect_success();
    let log = "found/shared-queue-every-job-completes.log";
    let (_, stderr) = dir.faxsim(&format!("replay {log}")).expect_exit(1);
    assert!(stderr.contains("every job completes. "), "{stderr}");
    let (chart, _) = dir.faxsim(&format!("replay {log} --format mermaid")).expect_exit(1);
    assert!(chart.contains("participant p2 as s1\n"), "{chart}");
    assert!(chart.contains("p1-xp2: step 1 l work wanted\n"), "{chart}");
}

#[test]
fn edited_log_is_not_overwritten() {
    let dir = dir_with_log();
    let rerun_check =
        || dir.faxsim("check --policy patent --faults 0 --room 1 --out found").expect_exit(1).0;
    assert!(rerun_check().contains(&native(&format!("\nfaxsim replay {LOG_PATH}\n"))));
    fs::write(dir.path(LOG_PATH), "# mine\n").unwrap();
    let second_log = LOG_PATH.replace(".log", "-2.log");
    // The second iteration finds an identical `-2.log` and reuses it.
    for _ in 0..2 {
        assert!(rerun_check().contains(&native(&format!("\nfaxsim replay {second_log}\n"))));
    }
    assert_eq!(fs::read_to_string(dir.path(LOG_PATH)).unwrap(), "# mine\n");
    assert_eq!(crate::cli::file_names(&dir.path("found")).len(), 2);
}

#[test]
fn summary_reports_actions_and_the_violation() {
    let (text, stderr) = dir_with_log().faxsim(&format!("replay {LOG_PATH}")).expect_exit(1);
    assert_eq!(
        text,
        "7 actions replayed, none skipped\n0 actions during recovery, with all faults repaired\nNo exemption was used.\n"
    );
    let violation = "every job completes. Job 1 has no result at its client";
    assert_eq!(
        stderr,
        format!("error: an invariant is violated in the final state: {violation}\n")
    );
    let dir = dir_with_logs("--losses 0 --room 1", 2);
    let log = "found/patent-no-undetected-duplicates.log";
    let (text, stderr) = dir.faxsim(&format!("replay {log}")).expect_exit(1);
    assert_eq!(
        text,
        "9 actions replayed, none skipped\nExemptions used (faxes): disrupted-fax 1.\n"
    );
    let violation = "no undetected duplicates. Job 1 was delivered twice";
    let location = "at line 19, `confirm s0 job 1`";
    assert_eq!(stderr, format!("error: an invariant is violated {location}: {violation}\n"));
}

#[test]
fn impossible_actions_are_skipped_and_reported() {
    let dir = dir_with_log();
    write_edited_log(&dir, |log| {
        log.replace("code s0", "call job 1 # too early\n\ncode s0")
            .replace("lose", "stop s0\nlose")
            .replace("m (result: sent)", "m (result: busy)")
    });
    let (text, stderr) = dir.faxsim("replay edited.log").expect_exit(4);
    let expected = "\
edited.log:14: skipped `call job 1`: not possible here
edited.log:20: skipped `lose s0 > t0 m (result: busy) of job 1 round 0`: not possible here; the closest possible action is \
         `lose s0 > t0 m (result: sent) of job 1 round 0`
error: no invariant is violated, but part of the log was skipped; correct those lines, or search again with `faxsim test` on this log
";
    assert_eq!(stderr, expected);
    let expected = "7 actions replayed, 2 skipped:
  line 14, `call job 1`
  line 20, `lose s0 > t0 m (result: busy) of job 1 round 0`
";
    assert!(text.starts_with(expected), "{text}");
    let (log, _) = dir.faxsim("replay edited.log --format log").expect_exit(4);
    assert!(log.contains("\n# Skipped: line 14, `call job 1`: not possible here\ncode s0 job 1\n"));
}

#[test]
fn log_that_ends_idle_violates_no_invariant() {
    let dir = dir_with_log();
    write_edited_log(&dir, |log| log.replace("lose", "deliver"));
    let text = dir.faxsim("replay edited.log").expect_success();
    assert!(text.ends_with("\nThe system is idle. No invariant is violated.\n"), "{text}");
}

#[test]
fn malformed_log_is_rejected_with_its_location() {
    let dir = dir_with_log();
    let error_after_edit = |from: &str, to: &str| {
        write_edited_log(&dir, |log| log.replace(from, to));
        dir.faxsim("replay edited.log").expect_error(2)
    };
    let cases = [
        (
            "arrive job 1",
            "arive job 1",
            "12:1: `arive` is not an action; did you mean `arrive`?\n\
             12 | arive job 1\n   | ^^^^^\n",
        ),
        (
            "code s0",
            "code s2",
            "14:6: `s2` is not valid here: expected a server; the servers are s0 to s1\n\
             14 | code s2 job 1\n   |      ^^\n",
        ),
        (
            "arrive job 1",
            "arrive job 1 (by chance: [a])",
            "12:14: write random choices at the end of the line, as in `(by chance: [0, 2])`\n\
             12 | arrive job 1 (by chance: [a])\n   |              ^^^^^^^^^^^^^^^^\n",
        ),
        (
            "arrive job 1",
            "arrive job 1 (3 of 2)",
            "12:14: say which of the identical actions is meant, as in `(1 of 2)`\n\
             12 | arrive job 1 (3 of 2)\n   |              ^^^^^^^^\n",
        ),
        (
            "policy = \"patent\"",
            "policy = \"patnt\"",
            "1:10: unknown policy `patnt`; did you mean `patent`? If your own program implements `patnt`, \
             add --node \"patnt=COMMAND\"\n\
             1 | policy = \"patnt\"\n  |          ^^^^^^^\n",
        ),
        (
            "1 page from t0",
            "1 page from t2",
            "6:9: there is no client t2; the clients are t0 to t1\n\
             6 | jobs = [\"1 page from t2\"]\n  |         ^^^^^^^^^^^^^^^^\n",
        ),
        ("servers = 2", "scenario = \"office.toml\"", "1:1: unknown key `policy`"),
        ("---", "--", "19:1: the `---` line between the header and the actions is missing\n"),
    ];
    for (from, to, message) in cases {
        let stderr = error_after_edit(from, to);
        assert!(stderr.starts_with(&format!("edited.log:{message}")), "{stderr}");
    }
    let missing = dir.faxsim("replay no.log").expect_error(2);
    let expected =
        "no.log: file not found; `faxsim check --out DIR` writes a log for each counterexample\n";
    assert_eq!(missing, expected);
}

#[test]
fn replay_supports_the_trace_formats() {
    let dir = dir_with_log();
    let replay_as = |format: &str| {
        let (text, stderr) =
            dir.faxsim(&format!("replay {LOG_PATH} --format {format}")).expect_exit(1);
        assert!(stderr.starts_with("error: an invariant is violated "), "{stderr}");
        text
    };
    let chart = "              t0      s0      f0
      step 1   |---a-->|       |  job 1  image data
      step 4   |       |===k==>|  job 1  coded data
      step 5   |       *       |  Page 1 of job 1 is confirmed at s0.
      step 6   | x-m---|       |  job 1  result: sent, lost in step 7
      step 7   |       *       |  The message from s0 to t0 about job 1 (m) is lost.
Violated: every job completes. Job 1 has no result at its client.
";
    assert_eq!(replay_as("text"), chart);
    let story = "      step 1  t0 submits job 1 to s0, a fax for f0 (a).
      step 4  s0 starts sending job 1 to f0 (k).
      step 5  Page 1 of job 1 is confirmed at s0.
      step 6  s0 tells t0 that job 1 has been sent (m).
      step 7  The message from s0 to t0 about job 1 (m) is lost.
      step 7  Violated: every job completes. Job 1 has no result at its client.
";
    assert_eq!(replay_as("story"), story);
    assert_eq!(replay_as("letters"), "t0 s0 a lan\ns0 f0 k pstn\ns0 t0 m lan lost\n");
    let last = r#"{"step":6,"job":1,"from":"s0","to":"t0","letter":"m","message":"result: sent","way":"lan","lost":7}"#;
    assert_eq!(replay_as("json").lines().last(), Some(last));
    let svg = replay_as("svg");
    assert_eq!(svg.matches("class=\"cross\"").count(), 1, "{svg}");
    let (text, stderr) =
        dir.faxsim(&format!("replay {LOG_PATH} --format letters --job 2")).expect_exit(1);
    assert_eq!(text, "");
    assert!(stderr.starts_with("job 2 exchanged no message\nerror: an invariant is"), "{stderr}");
    let stderr = dir.faxsim(&format!("replay {LOG_PATH} --format log --job 1")).expect_error(2);
    assert!(stderr.starts_with("error: --job "), "{stderr}");
    // The log that `replay` prints reproduces the violation.
    fs::write(dir.path("again.log"), replay_as("log")).unwrap();
    dir.faxsim("replay again.log").expect_exit(1);
}

#[test]
fn broken_pipe_does_not_hide_the_violation() {
    let dir = dir_with_log();
    for format in ["text", "story", "letters", "json", "svg", "mermaid", "log"] {
        let (reader, writer) = pipe().unwrap();
        drop(reader);
        let command_line = format!("replay {LOG_PATH} --format {format}");
        let output = dir.command(command_line.split(' ')).stdout(writer).output().unwrap();
        let (_, stderr) = CommandOutput::from(output).expect_exit(1);
        assert!(stderr.starts_with("error: an invariant is violated "), "{stderr}");
    }
}

/// `--tail SEED` appends random actions to those of the log.
#[test]
fn random_tail_is_deterministic_and_can_be_saved() {
    let dir = dir_with_log();
    write_edited_log(&dir, |log| log.replace("lose", "# lose"));
    let replay_with_tail = |seed: u32| {
        let command_line = format!("replay edited.log --tail {seed} --steps 30 --format log");
        let output = dir.faxsim(&command_line);
        (output.code, output.stdout)
    };
    let results: Vec<_> = (0..20).map(replay_with_tail).collect();
    assert_eq!(replay_with_tail(7), results[7]);
    assert!(results.iter().any(|result| result != &results[7]));
    // Some tails violate an invariant (exit code 1) and some do not (0). Their saved logs give the
    // same result without `--tail`.
    for code in [0, 1] {
        let (_, log) =
            results.iter().find(|result| result.0 == code).expect("some tail has this exit code");
        fs::write(dir.path("tail.log"), log).unwrap();
        assert!(log.contains("\n# Random actions:\n"), "{log}");
        let (text, _) = dir.faxsim("replay tail.log").expect_exit(code);
        assert!(text.contains(" actions replayed, none skipped\n"), "{text}");
    }
    dir.faxsim("replay edited.log --steps 3").expect_error(2);
}

/// A log header with three servers, two copies of each document and a large fault budget.
const THREE_SERVER_LOG: &str = "\
policy = \"hardened/d-peers\"
settings.choose.d = 1
settings.hardened.copies = 2
servers = 3
room = 4
dials = 2
jobs = [\"2 pages from t0\", \"2 pages for t0\", \"1 page to t1, deferred\"]
budget = { losses = 6, stops = 2, deaths = 1, failures = 3, disks = 1 }
---
";

/// In the JSON trace, each message is delivered or lost in the same step as in the action log.
#[test]
fn message_delivery_and_loss_steps_match_the_log() {
    let dir = TestDir::new(OFFICE);
    fs::write(dir.path("three.log"), THREE_SERVER_LOG).unwrap();
    let mut arrived_count = 0;
    let mut lost_count = 0;
    for seed in 0..10 {
        let replay_as = |format: &str| {
            let command_line =
                format!("replay three.log --tail {seed} --steps 150 --format {format}");
            dir.faxsim(&command_line).stdout
        };
        let log = replay_as("log");
        let lines: Vec<_> = log.lines().filter(|line| !line.starts_with('#')).collect();
        let actions = &lines[lines.iter().position(|line| *line == "---").unwrap() + 1..];
        let messages: Vec<serde_json::Value> =
            replay_as("json").lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        for (step, action) in (1..).zip(actions) {
            let words: Vec<_> = action.split(' ').collect();
            let outcome_key = match words[0] {
                "deliver" => "arrives",
                "lose" => "lost",
                _ => continue,
            };
            // An action reads `deliver FROM > TO LETTER ...`.
            let from = words[1];
            let to = words[3];
            let letter = words[4];
            // Heartbeats (`t`) and session-level acknowledgements (`told`, `shown`) are not in the
            // trace.
            if ["t", "told", "shown"].contains(&letter) {
                continue;
            }
            let is_match = |message: &&serde_json::Value| {
                message["from"] == from && message["to"] == to && message["letter"] == letter
            };
            let matching =
                messages.iter().filter(is_match).filter(|message| message[outcome_key] == step);
            assert_eq!(matching.count(), 1, "seed {seed}, step {step}: {action}");
            arrived_count += u32::from(outcome_key == "arrives");
            lost_count += u32::from(outcome_key == "lost");
        }
        for message in messages {
            let sent_step = message["step"].as_u64().unwrap();
            for end_step in
                ["arrives", "lost"].iter().filter_map(|outcome_key| message[outcome_key].as_u64())
            {
                assert!(sent_step <= end_step && end_step <= actions.len() as u64, "{message}");
            }
        }
    }
    assert!(
        arrived_count > 100 && lost_count > 5,
        "{arrived_count} arrived, {lost_count} were lost"
    );
}
