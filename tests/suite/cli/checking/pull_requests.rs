//! Runs the workflow of `faxsim new --protocol` for pull requests, in a shallow checkout as GitHub makes it.

use std::fs;
use std::path::{Path, PathBuf};

use super::custom_protocol::apply_documented_fix;
use super::protocol_gate::assert_result;
use crate::cli::{CommandOutput, TestDir};
use crate::support::size::quick_or_full;
use crate::support::{programs, repository, tools};

/// A project whose main branch has the repaired ring.
struct Repository {
    dir: TestDir,
    source_file: &'static str,
    source: String,
}

impl Repository {
    fn new(language: &str, source_file: &'static str) -> Self {
        let dir = TestDir::new("");
        dir.faxsim(&format!("new origin --protocol ring --language {language}")).expect_success();
        let path = dir.path("origin").join(source_file);
        let source = apply_documented_fix(&fs::read_to_string(&path).unwrap(), source_file);
        fs::write(path, &source).unwrap();
        if language == "rust" {
            fs::copy(repository().join("Cargo.lock"), dir.path("origin/Cargo.lock")).unwrap();
        }
        let project = Self { dir, source_file, source };
        project.shell(
            "origin",
            "git init --quiet --initial-branch main && git add . && git commit --quiet -m Start",
        );
        project
    }

    fn try_shell(&self, folder: &str, script: &str) -> CommandOutput {
        let script = format!("faxsim() {{ \"$0\" \"$@\"; }}\n{script}");
        let mut shell =
            self.dir.command_for("bash", ["-e", "-c", &script, programs::faxsim_path()]);
        shell.current_dir(self.dir.path(folder)).env("GIT_CONFIG_GLOBAL", "/dev/null");
        for role in ["AUTHOR", "COMMITTER"] {
            shell
                .env(format!("GIT_{role}_NAME"), "test")
                .env(format!("GIT_{role}_EMAIL"), "test@example.com");
        }
        // Optimisation would only make the build slower.
        shell.env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0").env("CARGO_NET_OFFLINE", "true");
        shell
            .env_remove("CARGO_TARGET_DIR")
            .env("GITHUB_ACTIONS", "true")
            .env("GITHUB_BASE_REF", "main");
        shell
            .env("RUNNER_TEMP", self.dir.path("runner temp"))
            .env("GITHUB_STEP_SUMMARY", self.summary_path());
        shell.output().unwrap().into()
    }

    fn shell(&self, folder: &str, script: &str) {
        let output = self.try_shell(folder, script);
        assert_eq!(output.code, 0, "{script}: {output:?}");
    }

    fn summary_path(&self) -> PathBuf {
        self.dir.path("summary.md")
    }

    /// Commits the source with `old` replaced by `new` to a branch, and compares that with the main branch.
    fn open_pull_request(&self, old: &str, new: &str) -> CommandOutput {
        assert!(self.source.contains(old), "{old}");
        self.shell("origin", "git checkout --quiet -B change main");
        fs::write(self.dir.path("origin").join(self.source_file), self.source.replace(old, new))
            .unwrap();
        self.shell(
            "origin",
            "git add . && git commit --quiet -m Change && git checkout --quiet main",
        );
        self.shell(
            "",
            r#"rm -rf checkout "$RUNNER_TEMP" summary.md
            mkdir "$RUNNER_TEMP"
            git clone --quiet --depth 1 --branch change "file://$PWD/origin" checkout"#,
        );
        let workflow =
            fs::read_to_string(self.dir.path("checkout/.github/workflows/protocol.yml")).unwrap();
        if let Some(build) =
            workflow.lines().find_map(|line| line.trim().strip_prefix("run: cargo build"))
        {
            let cache = Path::new(env!("CARGO_TARGET_TMPDIR")).join("pull-requests");
            fs::create_dir_all(&cache).unwrap();
            std::os::unix::fs::symlink(cache, self.dir.path("checkout/target")).unwrap();
            self.shell("checkout", &format!("cargo build{build}"));
        }
        let (_, step) = workflow.split_once("run: |\n").unwrap();
        let (commands, _) = step.split_once("\n\n").unwrap();
        let replications = quick_or_full("--replications 20", "--replications 200");
        self.try_shell("checkout", &commands.replace("--replications 200", replications))
    }

    /// `slowdown` is an edit with which no server offers to help.
    fn assert_verdicts(&self, slowdown: [&str; 2]) {
        let output = self.open_pull_request(slowdown[0], slowdown[1]);
        assert_result(&output, 1, "outgoing.delivery_time.p95");
        assert!(output.stderr.contains("::error file=office.toml,"), "{output:?}");
        let summary = fs::read_to_string(self.summary_path()).unwrap();
        assert_eq!(summary.matches("faxsim compare").count(), 1, "{summary}");

        // The name of the baseline shows that the versions were compared.
        assert_result(&self.open_pull_request("AskAgain", "Repeat"), 0, "ring (saved)");

        self.shell(
            "origin",
            &format!("echo 'not a program' > {} && git commit --quiet -am Break", self.source_file),
        );
        assert_result(
            &self.open_pull_request("AskAgain", "Repeat"),
            0,
            "::warning::Nothing was compared",
        );
    }
}

#[test]
fn workflow_holds_a_python_node_against_the_target_branch() {
    if tools::is_installed("python3") && tools::is_installed("git") {
        Repository::new("python", "node.py").assert_verdicts([r#""queue": 0"#, r#""queue": -1"#]);
    }
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "rebuilds faxsim as a dependency of another crate"]
    fn workflow_holds_a_rust_protocol_against_the_target_branch() {
        Repository::new("rust", "src/main.rs").assert_verdicts([
            "waiting_for_line <= settings.queue",
            "waiting_for_line < settings.queue",
        ]);
    }
}
