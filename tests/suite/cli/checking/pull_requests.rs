//! Runs the workflow of `faxsim new --protocol` for pull requests, in a shallow checkout as GitHub makes it.

use std::fs;
use std::path::Path;

use super::custom_protocol::apply_documented_fix;
use super::protocol_gate::assert_result;
use crate::cli::{CommandOutput, TestDir};
use crate::support::size::first_if_quick;
use crate::support::{programs, repository, tools};

/// A text in a file, and what takes its place.
type Edit = [&'static str; 2];

/// How the ring of one language is changed.
struct Language {
    name: &'static str,
    source_file: &'static str,
    /// Makes a server offer help only if its queue is within the margin in `margin.txt` of its setting.
    reads_data_file: Edit,
    /// No server offers help any more.
    slower: Edit,
    /// A server that cannot send a fax waits 20 minutes before it asks for help.
    slower_failover: Edit,
    /// Declares the setting `extra`.
    new_setting: &'static [Edit],
    comment: Edit,
}

const PYTHON: Language = Language {
    name: "python",
    source_file: "node.py",
    reads_data_file: [r#"]["queue"]:"#, r#"]["queue"] + json.load(open("margin.txt")):"#],
    slower: ["<= request[", "< request["],
    slower_failover: [
        "    if kind in (",
        r#"    if kind == "fax-blocked":
        return [{"type": "set-timer", "name": "AskAgain", "delay": "20 min"}]
    if kind in ("#,
    ],
    new_setting: &[[r#""queue": 0}"#, r#""queue": 0, "extra": 1}"#]],
    comment: ["import json", "# A comment.\nimport json"],
};

const JAVASCRIPT: Language = Language {
    name: "javascript",
    source_file: "node.mjs",
    reads_data_file: [
        "settings.queue)",
        r#"settings.queue + Number(process.getBuiltinModule("fs").readFileSync("margin.txt")))"#,
    ],
    slower: ["<= request.", "< request."],
    slower_failover: [
        r#"  if (input.type === "fax-blocked" || "#,
        r#"  if (input.type === "fax-blocked") {
    return [{ type: "set-timer", name: "AskAgain", delay: "20 min" }];
  }
  if ("#,
    ],
    new_setting: &[["queue: 0 }", "queue: 0, extra: 1 }"]],
    comment: ["const DECLARATION", "// A comment.\nconst DECLARATION"],
};

const RUST: Language = Language {
    name: "rust",
    source_file: "src/main.rs",
    reads_data_file: [
        "settings.queue as usize",
        r#"settings.queue as usize && include_str!("../margin.txt") == "0""#,
    ],
    slower: ["waiting_for_line <= ", "waiting_for_line < "],
    slower_failover: [
        "is_some() {\n                    self.ask_next(settings, out);",
        "is_some() { out.put(Output::arm_custom(None, &RingTimer::AskAgain, Span::from_secs(1_200)));",
    ],
    new_setting: &[["queue: u32", "queue: u32, extra: u32"], ["queue: 0", "queue: 0, extra: 1"]],
    comment: ["fn main", "// A comment.\nfn main"],
};

/// The settings of the main branch.
const SETTINGS: &str = "\n[settings.ring]\nask-again = \"1 min\"\n";
const SCENARIO: &str = "office.toml";

/// Runs a `script` in the `folder` of `dir`, with Git's configuration of nobody.
pub(super) fn try_shell(dir: &TestDir, folder: &str, script: &str) -> CommandOutput {
    let script = format!("faxsim() {{ \"$0\" \"$@\"; }}\n{script}");
    let mut shell = dir.command_for("bash", ["-e", "-c", &script, programs::faxsim_path()]);
    shell.current_dir(dir.path(folder)).env("GIT_CONFIG_GLOBAL", "/dev/null");
    for role in ["AUTHOR", "COMMITTER"] {
        shell.env(format!("GIT_{role}_NAME"), "test");
        shell.env(format!("GIT_{role}_EMAIL"), "test@example.com");
    }
    // Optimisation would only make the build slower.
    shell.env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0").env("CARGO_NET_OFFLINE", "true");
    shell.env_remove("CARGO_TARGET_DIR").env_remove("CARGO_MANIFEST_DIR");
    shell.output().unwrap().into()
}

#[track_caller]
pub(super) fn shell(dir: &TestDir, folder: &str, script: &str) -> String {
    let output = try_shell(dir, folder, script);
    assert_eq!(output.code, 0, "{script}: {output:?}");
    output.stdout
}

#[track_caller]
pub(super) fn edit(file: &Path, [old, new]: Edit) {
    let text = fs::read_to_string(file).unwrap();
    assert!(text.contains(old), "{old}");
    fs::write(file, text.replacen(old, new, 1)).unwrap();
}

/// Returns the script of the step `name` in a `workflow`.
fn script_of(workflow: &str, name: &str) -> String {
    let (_, step) = workflow.split_once(&format!("- name: {name}\n")).unwrap();
    let (_, rest) = step.split_once("run: ").unwrap();
    let mut lines = rest.lines();
    match lines.next().unwrap() {
        "|" => {
            lines.take_while(|line| line.starts_with("          ")).collect::<Vec<_>>().join("\n")
        }
        line => line.to_owned(),
    }
}

/// A project whose main branch has the repaired ring.
struct Project {
    dir: TestDir,
    language: Language,
}

impl Project {
    fn new(language: Language) -> Self {
        let dir = TestDir::new("");
        let command = format!("new origin --protocol ring --language {}", language.name);
        dir.faxsim(&command).expect_success();
        let source = dir.path("origin").join(language.source_file);
        let text = fs::read_to_string(&source).unwrap();
        fs::write(&source, apply_documented_fix(&text, language.source_file)).unwrap();
        edit(&source, language.reads_data_file);
        fs::write(dir.path("origin/margin.txt"), "0").unwrap();
        let scenario = dir.path("origin").join(SCENARIO);
        fs::write(&scenario, fs::read_to_string(&scenario).unwrap() + SETTINGS).unwrap();
        if language.name == "rust" {
            fs::copy(repository().join("Cargo.lock"), dir.path("origin/Cargo.lock")).unwrap();
        }
        shell(&dir, "origin", "git init -q -b main && git add . && git commit -q -m Start");
        Self { dir, language }
    }

    /// Commits `edits` to a branch, and runs the workflow's comparison with the main branch.
    fn open_pull_request(&self, edits: &[(&str, Edit)]) -> CommandOutput {
        let dir = &self.dir;
        shell(dir, "origin", "git checkout -q -B change main");
        for &(file, change) in edits {
            edit(&dir.path("origin").join(file), change);
        }
        shell(dir, "origin", "git commit -q -am Change && git checkout -q main");
        shell(
            dir,
            "",
            r#"rm -rf checkout summary.md
            git clone -q --depth 1 --branch change "file://$PWD/origin" checkout"#,
        );
        if self.language.name == "rust" {
            let cache = Path::new(env!("CARGO_TARGET_TMPDIR")).join("pull-requests");
            fs::create_dir_all(&cache).unwrap();
            std::os::unix::fs::symlink(cache, dir.path("checkout/target")).unwrap();
        }
        let workflow = fs::read_to_string(dir.path("checkout/.github/workflows/protocol.yml"));
        let workflow = workflow.unwrap();
        let script = format!(
            "export GITHUB_ACTIONS=true GITHUB_BASE_REF=main GITHUB_STEP_SUMMARY=../summary.md\n{}\n{}",
            script_of(&workflow, "Fetch the target branch"),
            script_of(&workflow, "Compare with the target branch")
        );
        try_shell(dir, "checkout", &script)
    }

    /// Opens pull requests that do harm and others that do none. The quick test tries so many of each.
    fn assert_verdicts(&self, quick_count: usize) {
        const TIME: &str = "outgoing.delivery_time.p95";
        let Language { source_file, slower, slower_failover, new_setting, comment, .. } =
            self.language;
        let mut with_new_setting =
            vec![(SCENARIO, ["[settings.ring]", "[settings.ring]\nextra = 2"])];
        with_new_setting.extend(new_setting.iter().map(|&change| (source_file, change)));
        let harmful = [
            ([&with_new_setting[..], &[(source_file, slower)]].concat(), TIME),
            (vec![("margin.txt", ["0", "-1"])], TIME),
            (vec![(SCENARIO, ["ask-again = \"1 min\"", "ask-again = \"1 s\""])], "messages.lan"),
            (vec![(source_file, slower)], TIME),
            (vec![(source_file, slower_failover)], "outgoing.downtime"),
        ];
        for (edits, metric) in first_if_quick(quick_count, harmful) {
            let output = self.open_pull_request(&edits);
            assert_eq!(output.code, 1, "{edits:?}: {output:?}");
            let mut errors = output.stderr.lines().filter(|line| line.starts_with("::error"));
            assert!(errors.any(|line| line.contains(metric)), "{metric}: {output:?}");
            let summary = fs::read_to_string(self.dir.path("summary.md")).unwrap();
            assert_eq!(summary.matches("faxsim compare").count(), 1, "{summary}");
        }
        let harmless = [
            vec![(SCENARIO, ["rate = \"30 /h\"", "rate = \"45 /h\""])],
            with_new_setting,
            vec![(source_file, comment)],
        ];
        for edits in first_if_quick(quick_count, harmless) {
            // The name of the baseline shows that the versions were compared.
            assert_result(&self.open_pull_request(&edits), 0, "ring (origin/main)");
        }
    }
}

#[test]
fn workflow_holds_a_python_node_against_the_target_branch() {
    if tools::is_installed("python3") && tools::is_installed("git") {
        Project::new(PYTHON).assert_verdicts(2);
    }
}

#[test]
fn workflow_holds_a_javascript_node_against_the_target_branch() {
    if tools::is_installed("node") && tools::is_installed("git") {
        Project::new(JAVASCRIPT).assert_verdicts(1);
    }
}

#[test]
fn workflows_download_a_release_and_otherwise_name_the_compiler() {
    if !tools::is_installed("curl") {
        return;
    }
    let dir = TestDir::new("");
    dir.faxsim("new ring --protocol ring --language python").expect_success();
    let generated = fs::read_to_string(dir.path("ring/.github/workflows/protocol.yml")).unwrap();
    let script = script_of(&generated, "Download faxsim");
    let of_scenarios = fs::read_to_string(repository().join("docs/scenarios.yml")).unwrap();
    assert_eq!(script_of(&of_scenarios, "Download faxsim"), script);
    shell(
        &dir,
        "",
        "mkdir -p faxsim host/releases/download/v1 && echo released > faxsim/faxsim
        tar -czf host/releases/download/v1/faxsim-linux-amd64.tar.gz faxsim",
    );
    for version in ["v2", "v1"] {
        let variables = format!(
            "rustc() {{ echo 1.100; }}\nrm -f output\nHOME=$PWD RUNNER_TEMP=$PWD GITHUB_OUTPUT=output \
             FAXSIM_REPOSITORY=file://$PWD/host.git FAXSIM_VERSION={version}"
        );
        shell(&dir, "", &format!("{variables}\n{script}"));
        let read = |name| fs::read_to_string(dir.path(name)).unwrap_or_default();
        let expected = if version == "v1" { ["released\n", ""] } else { ["", "compiler=1.100\n"] };
        assert_eq!([".cargo/bin/faxsim", "output"].map(read), expected);
    }
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "rebuilds faxsim as a dependency of another crate"]
    fn workflow_holds_a_rust_protocol_against_the_target_branch() {
        let project = Project::new(RUST);
        project.assert_verdicts(5);

        // The old version's build must not take the place of the new one.
        let slower = [(RUST.source_file, RUST.slower)];
        assert_eq!(project.open_pull_request(&slower).code, 1);
        let again =
            "cargo run --release -- compare office.toml --against origin/main --fail-if-worse";
        assert_eq!(try_shell(&project.dir, "checkout", again).code, 1);

        let other_model = r#"fn main() { println!("faxsim 0.2.0 (revision 10 of the model)"); }"#;
        let script = format!(
            "git checkout -q -b old-model && echo '{other_model}' > src/main.rs && git commit -q -am Old
            git checkout -q change && {}",
            again.replace("origin/main", "old-model")
        );
        assert_result(&try_shell(&project.dir, "checkout", &script), 4, "revision 10");
    }
}
