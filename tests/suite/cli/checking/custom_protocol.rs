//! Tests a user's program that adds a custom protocol: the `own-protocol` example, whose policy is
//! called `ring`. The example's subcommands accept that policy, but `faxsim` itself does not.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::cli::{CommandOutput, OFFICE, TestDir, office_under};
use crate::support::{programs, repository};

impl TestDir {
    /// Runs the `own-protocol` example to completion, splitting `command_line` into arguments at
    /// whitespace.
    pub(super) fn run_example(&self, command_line: &str) -> CommandOutput {
        CommandOutput::from(
            self.command_for(programs::example("own-protocol"), command_line.split_whitespace())
                .output()
                .unwrap(),
        )
    }
}

#[test]
fn custom_policy_works_alongside_built_in_ones() {
    let dir = TestDir::new(OFFICE);
    let stdout = dir
        .run_example(
            "compare office.toml --policy hardened,ring --replications 2 --metric takeovers --format csv",
        )
        .expect_success();
    assert!(stdout.contains("\nring,takeovers,faxes taken over by a peer,faxes,2,1,"), "{stdout}");
    // In `OFFICE`, the second of two faxes finds the only line of `server14` busy, so the next
    // server in the ring sends that fax.
    let results = dir.run_example("run office.toml --set policy=ring --json").json();
    assert!(results["policy"] == "ring" && results["metrics"]["takeovers"] == 1.0, "{results}");
    let template = dir.run_example("new --lines 4").expect_success();
    assert!(
        template.contains("`own-protocol explain`"),
        "hints should use the example's name: {template}"
    );
    assert!(dir.run_example("run none.toml").expect_error(2).contains("`own-protocol new`"));
    let message_trace =
        dir.run_example("trace office.toml --set policy=ring --format letters").expect_success();
    // Each line is the sender, the receiver, the one-character code of the message, and the medium.
    let forwarding = "server14 server15 R lan\nserver15 server14 O lan\nserver14 server15 k lan\n";
    assert!(message_trace.contains(forwarding), "{message_trace}");
    // The story is the event log in sentences.
    let story =
        dir.run_example("trace office.toml --set policy=ring --format story").expect_success();
    assert!(story.contains("server14 sends Request to server15 about job 2."), "{story}");
    assert!(story.contains("The AskAgain timer fires at server14."), "{story}");
    let chart =
        dir.run_example("trace office.toml --set policy=ring --format svg").expect_success();
    assert!(chart.contains("Request") && chart.contains("AskAgain"), "{chart}");
}

/// A restarted server is a new process, which knows the values only from its journal.
#[test]
fn own_messages_and_timers_survive_live_restarts() {
    let dir = TestDir::new(&office_under("ring"));
    let stops = "--stop server14:26 --stop server15:3";
    let stdout =
        dir.run_example(&format!("live office.toml {stops} --keep lived")).expect_success();
    assert!(stdout.contains("All servers matched the simulation"), "{stdout}");
    let journal = fs::read_to_string(dir.path("lived/servers/server14/journal")).unwrap();
    let before_last_start = journal.rsplit_once("Restarted").unwrap().0;
    assert!(
        before_last_start.contains("Offer") && before_last_start.contains("AskAgain"),
        "{journal}"
    );
    assert!(dir.run_example("replay lived").expect_success().contains("match the simulation"));
}

#[test]
fn scenarios_accept_custom_settings() {
    let dir = TestDir::new(&format!("{}\n[settings.ring]\nqueue = 2\n", office_under("ring")));
    let explained = dir.run_example("explain office.toml").expect_success();
    let settings =
        "[settings.ring]\nask-again = \"1 min\"  # default\nqueue = 2            # file, ";
    assert!(explained.contains(settings), "{explained}");
    let schema: serde_json::Value =
        serde_json::from_str(&dir.run_example("schema").expect_success()).unwrap();
    let queue = &schema["properties"]["settings"]["properties"]["ring"]["properties"]["queue"];
    assert_eq!((&queue["type"], &queue["default"]), (&"integer".into(), &0.into()));
    assert!(queue["description"].as_str().unwrap().starts_with("Maximum queue length"), "{queue}");
    // Plain `faxsim` does not know this policy.
    assert!(dir.faxsim("run office.toml").expect_error(2).contains("unknown policy `ring`"));
}

#[test]
fn invalid_settings_are_reported_with_their_location() {
    let dir = TestDir::new(&format!("{OFFICE}\n[settings.ring]\nqueue = -1\n"));
    let line = OFFICE.lines().count() + 3;
    let stderr = dir.run_example("run office.toml").expect_error(2);
    assert!(stderr.starts_with(&format!("office.toml:{line}:9: invalid value")), "{stderr}");
    let dir = TestDir::new(OFFICE);
    for (setting, expected) in [
        ("queu=3", "unknown key `queu`; did you mean `queue`?"),
        ("queue=many", "invalid type: string \"many\""),
        ("ask-again=5", "expected a duration such as \"30 s\""),
        ("ask-again=\"5\"", "has no unit"),
    ] {
        let stderr = dir
            .run_example(&format!("explain office.toml --set settings.ring.{setting}"))
            .expect_error(2);
        assert!(stderr.contains(expected), "{stderr}");
    }
}

#[test]
fn peer_lists_may_be_asymmetric() {
    let ring = OFFICE
        .replace("[servers.server15]", "[servers.server16]\nlan = \"lan1\"\npeers = [\"server14\"]\n[servers.server15]\npeers = [\"server16\"]")
        .replace("[servers.server14]", "[servers.server14]\npeers = [\"server15\"]");
    let dir = TestDir::new(&ring);
    dir.run_example("run office.toml --set policy=ring").expect_success();
    let stderr = dir.run_example("run office.toml --set policy=hardened").expect_error(2);
    assert!(stderr.contains("does not list"), "{stderr}");
}

/// The example has a bug: `ring` can lose a fax. In the counterexample, a server's fax modem fails,
/// so the server hands its fax to the next server, and the transfer is dropped. The test edits the
/// counterexample's log so that the receiver crashes during the handover instead, and replays the
/// log.
#[test]
#[ignore = "takes many seconds"]
fn check_finds_the_bug_and_replay_renders_it() {
    let dir = TestDir::new(OFFICE);
    let check_output = dir.run_example("check --policy ring --out found");
    assert_eq!(check_output.code, 1, "{check_output:?}");
    let log_path = dir.path("found/ring-no-fax-is-lost.log");
    let text = fs::read_to_string(&log_path).unwrap();
    let dropped_transfer = "\nbreak s0 > s1 job 1 round 0 to Help\n";
    assert!(text.starts_with("policy = \"ring\"\n") && text.contains(dropped_transfer), "{text}");
    let receiver_crash = "\nbegin s0 > s1 job 1 round 0 to Help\nstop s1\nlearn-broken s0 > s1 job 1 round 0 to Help\n";
    fs::write(&log_path, text.replace(dropped_transfer, receiver_crash)).unwrap();
    let replayed = dir.run_example("replay found/ring-no-fax-is-lost.log");
    let violation = "no fax is lost. Job 1 was accepted, but no server has it";
    assert!(replayed.code == 1 && replayed.stderr.contains(violation), "{replayed:?}");
    let chart = dir.run_example("replay found/ring-no-fax-is-lost.log --format svg");
    assert!(chart.stdout.starts_with("<svg"), "{chart:?}");
    // Overridden settings are recorded in the log.
    let check_output =
        dir.run_example("check --policy ring --set settings.ring.queue=1 --out other");
    assert_eq!(check_output.code, 1, "{check_output:?}");
    let text = fs::read_to_string(dir.path("other/ring-no-fax-is-lost.log")).unwrap();
    assert!(text.contains("\nsettings.ring.queue = 1\n"), "{text}");
}

#[test]
fn expired_fax_is_not_redialled() {
    let expiring = OFFICE
        .replace("lines = 2", "busy = 1")
        .replace("at = [\"0 s\"", "expires-after = \"3 s\"\nat = [\"0 s\"");
    let story = TestDir::new(&expiring)
        .run_example("trace office.toml --set policy=ring --format story")
        .expect_success();
    let expected = "server14 tells pc52 that job 1 has not been sent: it has expired.";
    assert!(story.contains(expected), "{story}");
}

#[test]
fn fuzz_test_and_plan_accept_the_custom_policy() {
    let dir = TestDir::new(OFFICE);
    let fuzzed =
        dir.run_example("fuzz office.toml --set policy=ring --runs 2 --jobs 1 --out found");
    assert!(fuzzed.stdout.contains("2 runs"), "{fuzzed:?}");
    let expectation = "\n[[expect]]\npolicy = [\"ring\", \"hardened\"]\nthat = \"lost == 0\"\n";
    fs::write(dir.path("office.toml"), format!("{OFFICE}{expectation}")).unwrap();
    let tested = dir.run_example("test office.toml").expect_success();
    assert!(tested.contains(" ring"), "{tested}");
    let plan = "plan office.toml --set policy=ring --target lost<1 --choose server14.lines=1..2";
    let planned = dir.run_example(plan);
    assert!(planned.stdout.contains("server14.lines"), "{planned:?}");
}

/// Returns the diff that the guide gives for the `file` of a new project.
pub(super) fn documented_fix(file: &str) -> String {
    let guide = fs::read_to_string(repository().join("docs/writing-protocols.md")).unwrap();
    let (_, rest) = guide.split_once(&format!("```diff\n# {file}\n")).unwrap();
    rest.split("```").next().unwrap().to_owned()
}

/// Applies the guide's fix to `source`, the text of `file`.
pub(super) fn apply_documented_fix(source: &str, file: &str) -> String {
    let diff = documented_fix(file);
    // Returns the text before the change for `-`, and the text after it for `+`.
    let diff_side = |sign: char| {
        let lines = diff.lines().filter_map(move |line| line.strip_prefix([sign, ' ']));
        lines.map(|line| line.to_owned() + "\n").collect::<String>()
    };
    assert!(source.contains(&diff_side('-')), "the diff does not apply to the program");
    source.replace(&diff_side('-'), &diff_side('+'))
}

#[test]
fn new_crate_is_complete_and_invalid_requests_are_rejected() {
    let dir = TestDir::new(OFFICE);
    let stdout = dir.faxsim("new mine --protocol mail-order").expect_success();
    assert!(stdout.contains("cargo run --release -- test office.toml"), "{stdout}");
    let readme = fs::read_to_string(dir.path("mine/README.md")).unwrap();
    assert!(readme.contains(&documented_fix("src/main.rs")), "{readme}");
    assert_eq!(
        crate::support::folders::entry_names(&dir.path("mine")),
        [".github", ".gitignore", "Cargo.toml", "README.md", "office.toml", "src"]
    );
    let manifest: toml::Table =
        fs::read_to_string(dir.path("mine/Cargo.toml")).unwrap().parse().unwrap();
    let faxsim_path = manifest["dependencies"]["faxsim"]["path"].as_str().unwrap();
    assert!(Path::new(faxsim_path).join("Cargo.toml").is_file());
    let program = fs::read_to_string(dir.path("mine/src/main.rs")).unwrap();
    assert!(program.contains("Entry::new::<Server>(\"mail-order\""), "{program}");
    let error_for = |command_line: &str| dir.faxsim(command_line).expect_error(2);
    assert!(error_for("new mine --protocol other").contains("already exists"));
    assert!(error_for("new yours --protocol hardened").contains("name of a built-in policy"));
    assert!(error_for("new yours --protocol My_own").contains("use lower-case letters"));
    assert!(
        error_for("new yours --protocol own --source nowhere")
            .contains("does not contain the faxsim source")
    );
    assert!(error_for("new --protocol own").contains("FILE"));
    let url = "https://example.org/faxsim.git";
    dir.faxsim(&format!("new yours --protocol own --source {url}")).expect_success();
    let manifest: toml::Table =
        fs::read_to_string(dir.path("yours/Cargo.toml")).unwrap().parse().unwrap();
    assert_eq!(manifest["dependencies"]["faxsim"]["git"].as_str(), Some(url));
}

mod before_release {
    use super::*;

    /// Generates a crate with the example protocol, which can lose a fax. Applies the fix from the
    /// docs, and checks that `check` and `fuzz` then find no violation.
    #[test]
    #[ignore = "rebuilds faxsim as a dependency of another crate"]
    fn generated_crate_builds_and_passes_after_the_documented_fix() {
        let dir = TestDir::new(OFFICE);
        let stdout = dir.faxsim("new mine --protocol my-ring").expect_success();
        assert!(stdout.contains("-- test office.toml"), "{stdout}");
        let cargo_run = |arguments: &str| {
            let mut cargo = Command::new(env!("CARGO"));
            cargo.args(["run", "--quiet", "--offline", "--"]).args(arguments.split_whitespace());
            cargo
                .env("CARGO_TARGET_DIR", env!("CARGO_TARGET_TMPDIR"))
                .current_dir(dir.path("mine"));
            // Omitting debug info speeds up the build.
            cargo.env("CARGO_PROFILE_DEV_DEBUG", "none").env("CARGO_INCREMENTAL", "0");
            CommandOutput::from(cargo.output().unwrap())
        };
        fs::copy(repository().join("Cargo.lock"), dir.path("mine/Cargo.lock")).unwrap();
        let compared = cargo_run(
            "compare ../office.toml --policy my-ring,hardened --replications 2 --format csv",
        );
        assert!(compared.stdout.contains("my-ring"), "{compared:?}");
        assert_eq!(cargo_run("check --policy my-ring").code, 1);
        let main_path = dir.path("mine/src/main.rs");
        let text = fs::read_to_string(&main_path).unwrap();
        fs::write(&main_path, apply_documented_fix(&text, "src/main.rs")).unwrap();
        assert_eq!(cargo_run("check --policy my-ring").code, 0);
        assert_eq!(cargo_run("check --policy my-ring --faults 2 --losses 0").code, 0);
        let fuzzed = cargo_run("fuzz office.toml --set policy=my-ring --runs 200");
        assert!(fuzzed.stdout.contains("; 0 failed"), "{fuzzed:?}");
    }
}
