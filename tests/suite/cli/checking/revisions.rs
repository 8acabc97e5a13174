//! Tests which code and files `compare --against REVISION` takes for its baseline.

use std::fs;

use super::custom_protocol::apply_documented_fix;
use super::protocol_gate::assert_result;
use super::pull_requests::{edit, shell, try_shell};
use crate::cli::{CommandOutput, TestDir};
use crate::support::tools;

const SLOWER: [&str; 2] = ["<= request[", "< request["];
const COMPARE: &str = "faxsim compare office.toml --replications 4 --set length=3h --fail-if-worse";

/// Returns a folder with a repository `my ring`, whose branch `main` has the repaired ring.
fn project() -> Option<TestDir> {
    if !tools::is_installed("python3") || !tools::is_installed("git") {
        return None;
    }
    let dir = TestDir::new("");
    dir.run(["new", "my ring", "--protocol", "ring", "--language", "python"]).expect_success();
    let node = dir.path("my ring/node.py");
    fs::write(&node, apply_documented_fix(&fs::read_to_string(&node).unwrap(), "node.py")).unwrap();
    shell(&dir, "my ring", "git init -q -b main && git add . && git commit -q -m Start");
    Some(dir)
}

/// Compares the node that `command` starts, as a shell writes it between double quotes.
fn compare(dir: &TestDir, command: &str, options: &str) -> CommandOutput {
    try_shell(
        dir,
        "my ring",
        &format!("{COMPARE} --node \"ring={command}\" --against main {options}"),
    )
}

#[test]
fn uncommitted_change_fails_however_the_command_names_the_node() {
    let Some(dir) = project() else { return };
    edit(&dir.path("my ring/node.py"), SLOWER);
    // A virtual environment, and an untracked file that the node needs.
    shell(
        &dir,
        "my ring",
        r#"mkdir -p .venv/bin && touch .venv/pyvenv.cfg untracked.txt
        printf '#!/bin/sh\ntest -e untracked.txt && exec python3 "$@"\n' > .venv/bin/python
        chmod +x .venv/bin/python && mkdir temporary"#,
    );
    let snapshot = "find . -type f -exec cksum {} + | sort; find . | sort";
    let before = shell(&dir, "my ring", snapshot);
    for command in [
        "python3 node.py",
        "python3 '$PWD/node.py'",
        "python3 '../my ring/node.py'",
        "python3 -B -m node",
        "sh -c 'python3 node.py'",
        ".venv/bin/python node.py",
    ] {
        assert_result(&compare(&dir, command, ""), 1, "ring (main)");
    }
    let script =
        format!("TMPDIR=$PWD/temporary {COMPARE} --node 'ring=python3 node.py' --against HEAD");
    assert_eq!(try_shell(&dir, "my ring", &script).code, 1);
    assert_eq!(shell(&dir, "my ring", snapshot), before);

    shell(&dir, "my ring", "git mv node.py ring.py && git mv office.toml site.toml");
    let renamed = format!(
        "{} --node 'ring=python3 ring.py' --against main",
        COMPARE.replace("office", "site")
    );
    assert_result(&try_shell(&dir, "my ring", &renamed), 1, "ring (main)");
}

#[test]
fn compiled_node_is_built_in_the_old_tree() {
    const BUILD: &str = "mkdir -p dist && cp node.py dist/ring.py";
    let Some(dir) = project() else { return };
    edit(&dir.path("my ring/node.py"), SLOWER);
    shell(&dir, "my ring", BUILD);
    let built = fs::read(dir.path("my ring/dist/ring.py")).unwrap();
    let node = "python3 dist/ring.py";
    assert_result(&compare(&dir, node, ""), 2, "--build");
    assert_result(&compare(&dir, node, "--build true"), 2, "--build");
    assert_result(&compare(&dir, node, "--build 'echo no compiler >&2; false'"), 2, "no compiler");
    assert_result(&compare(&dir, node, &format!("--build '{BUILD}'")), 1, "ring (main)");
    assert_eq!(fs::read(dir.path("my ring/dist/ring.py")).unwrap(), built);
}

#[test]
fn revision_that_is_missing_or_cannot_run_never_passes() {
    let Some(dir) = project() else { return };
    let node = "--node 'ring=python3 node.py'";
    assert_result(
        &try_shell(&dir, "my ring", &format!("{COMPARE} {node} --against mian")),
        2,
        "mian",
    );

    let clone =
        "git branch other && git clone -q --depth 1 --branch other \"file://$PWD\" ../shallow";
    shell(&dir, "my ring", clone);
    let against_main = format!("{COMPARE} {node} --against main");
    let message = try_shell(&dir, "shallow", &against_main).expect_error(2);
    shell(&dir, "shallow", message.split('`').find(|part| part.starts_with("git fetch")).unwrap());
    assert_result(&try_shell(&dir, "shallow", &against_main), 0, "ring (main)");

    let breakage = "echo 'raise KeyError(1)' > node.py && git commit -q -am Break && git checkout other node.py";
    shell(&dir, "my ring", breakage);
    assert_result(&compare(&dir, "python3 node.py", ""), 2, "KeyError");
}

#[test]
fn only_a_new_protocol_or_file_has_no_baseline() {
    let Some(dir) = project() else { return };
    shell(&dir, "my ring", "cp node.py second.py && sed 's/^policy.*//' office.toml > new.toml");
    let new_file = COMPARE.replace("office", "new") + " --against main";
    assert_eq!(compare(&dir, "python3 second.py", "").code, 2);
    assert_eq!(try_shell(&dir, "my ring", &new_file).code, 2);
    shell(&dir, "my ring", "git add .");
    for output in [compare(&dir, "python3 second.py", ""), try_shell(&dir, "my ring", &new_file)] {
        assert_eq!((output.code, output.stdout.as_str()), (0, ""));
        assert_eq!(output.stderr.matches("warning: ").count(), 1, "{output:?}");
    }
}

#[test]
fn without_a_protocol_the_file_is_compared_like_a_copy_of_its_old_version() {
    let Some(dir) = project() else { return };
    edit(&dir.path("my ring/office.toml"), ["\"ring\"", "\"hardened\""]);
    shell(&dir, "my ring", "git commit -q -am Harden && cp office.toml main-office.toml");
    edit(&dir.path("my ring/office.toml"), ["\"hardened\"", "\"conventional\""]);
    let with_copy = COMPARE.replace("office.toml", "main-office.toml office.toml");
    let [of_revision, of_copy] = [format!("{COMPARE} --against main"), with_copy]
        .map(|command| try_shell(&dir, "my ring", &format!("{command} --json")));
    assert_eq!(of_revision.code, 1);
    assert_eq!(of_revision.json(), of_copy.json());
}

#[test]
fn folder_of_that_name_comes_first() {
    let Some(dir) = project() else { return };
    edit(&dir.path("my ring/node.py"), SLOWER);
    let save = COMPARE
        .replace("--fail-if-worse", "--node 'ring=python3 node.py' --policy ring --out main");
    shell(&dir, "my ring", &save);
    assert_result(&compare(&dir, "python3 node.py", ""), 0, "ring (saved)");
}

#[test]
fn rare_fault_is_forced_under_both_versions() {
    const RARE: &str = "[[faults]]\npart = \"server2\"\nmean-time-to-failure = \"900 d\"\nrepair-after = \"1 h\"\n\n[[faults]]";
    let Some(dir) = project() else { return };
    edit(&dir.path("my ring/office.toml"), ["[[faults]]", RARE]);
    let output = compare(&dir, "python3 node.py", "--policy ring,hardened --out study");
    assert_eq!(output.code, 0, "{output:?}");
    assert!(dir.path("my ring/study/forced-faults/summary.json").exists());
}
