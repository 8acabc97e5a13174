//! Runs the code blocks that `readme` cannot follow, because they name no file or need a project
//! that another page creates.

use std::fs;

use super::readme::Shell;
use crate::support::{repository, tools};

/// Returns the code blocks in `language` of a `page` in `docs`.
fn code_blocks(page: &str, language: &str) -> Vec<String> {
    let text = fs::read_to_string(repository().join("docs").join(page)).unwrap();
    let start = format!("\n```{language}\n");
    let blocks = text.split(&start).skip(1).map(|rest| rest.split("\n```").next().unwrap());
    let blocks: Vec<_> = blocks.map(str::to_owned).collect();
    assert!(!blocks.is_empty(), "{page} has no block of {language}");
    blocks
}

/// Runs a `script` of which every command must succeed, and returns its standard output.
fn run_strictly(shell: &Shell, script: &str) -> String {
    // The shell accepts the exit codes of failed checks, but not this one.
    shell.run(&format!("(\nset -e\n{script}\n)\n[ $? -eq 0 ] || exit 99"))
}

fn append(shell: &Shell, file: &str, text: &str) {
    run_strictly(shell, &format!("cat >> {file} <<'END'\n{text}\nEND"));
}

#[test]
fn expectations_of_the_ci_guide_add_checks() {
    for table in code_blocks("continuous-integration.md", "toml") {
        let shell = Shell::in_clone();
        run_strictly(&shell, "faxsim new site.toml --example one-office");
        let count_checks = || run_strictly(&shell, "faxsim test site.toml --list").lines().count();
        let before = count_checks();
        append(&shell, "site.toml", &table);
        assert!(count_checks() > before, "{table}");
    }
}

#[test]
#[ignore = "makes hundreds of runs of a node in Python"]
fn unchanged_ring_passes_the_commands_of_the_ci_guide() {
    if !tools::is_installed("python3") || !tools::is_installed("git") {
        return;
    }
    let shell = Shell::in_clone();
    let mixed = repository().join("examples/mixed.py");
    let project = format!(
        r#"faxsim new ring --protocol ring --language python
        cd ring
        sed 's/= "finish-handover"/& if event["complete"] else "cancel-handover"/' node.py > fixed.py
        mv fixed.py node.py
        cp '{}' .
        git init --quiet --initial-branch main
        git add node.py
        git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit -m ring"#,
        mixed.display()
    );
    run_strictly(&shell, &project);
    for script in code_blocks("continuous-integration.md", "sh") {
        run_strictly(&shell, &format!("cd ring\n{script}"));
    }
}

#[test]
fn log_and_table_of_the_records_guide_are_replayed() {
    let shell = Shell::in_clone();
    let offered = |file: &str| {
        let json = run_strictly(&shell, &format!("faxsim run {file} --json"));
        serde_json::from_str::<serde_json::Value>(&json).unwrap()["faxes"]["offered"].as_u64()
    };
    let site = &code_blocks("records.md", "toml")[0];
    run_strictly(&shell, "cp tests/fixtures/Master.csv .");
    append(&shell, "log.toml", site);
    assert_eq!(offered("log.toml"), Some(78));

    append(&shell, "calls.csv", &code_blocks("records.md", "csv")[0]);
    let parts = "clients = { pc52 = {}, pc53 = {} }\nfacsimiles.fax57 = {}\ndocuments.letter = {}";
    append(&shell, "table.toml", &format!("{parts}\n{}", site.replace("Master", "calls")));
    assert_eq!(offered("table.toml"), Some(2));
}

#[test]
fn documented_rules_are_a_valid_mapping() {
    let shell = Shell::in_clone();
    append(&shell, "pbx.toml", &code_blocks("formats.md", "toml")[0]);
    run_strictly(&shell, "faxsim new site.toml --from-log Master.csv --mapping pbx.toml");
}
