//! A project keeps working when it is moved, and a refused log gets a mapping to complete.

use std::fs;

use crate::cli::output::assert_refused;
use crate::cli::{TestDir, native};
use crate::support::repository;

const SITE: &str = r#"policy = "conventional"
start = "Tue 08:00"
length = "2 h"
targets = ["blocked <= 99 %"]
servers.fax = { count = 2, lines = 4 }
study.vary = [{ path = "records.log", values = "logs/calls.csv,./logs/calls.csv" }]

[[traffic]]
name = "records"
log = 'logs/calls.csv'
mapping = "../map.toml"

[[traffic]]
from = "remote"
rate = "30 /h"

[[expect]]
counterexamples = "fixed"

[[expect]]
that = "lost == 0"
set = ["traffic=[{name='own',log=['logs/calls.csv']}]", "own.mapping=../map.toml"]
"#;

fn copy_fixture(dir: &TestDir, name: &str, folder: &str) {
    fs::create_dir_all(dir.path(folder)).unwrap();
    fs::copy(
        repository().join("tests/fixtures/corrections").join(name),
        dir.path(folder).join(name),
    )
    .unwrap();
}

#[test]
fn project_passes_after_a_move() {
    let dir = TestDir::new("");
    copy_fixture(&dir, "calls.csv", "old/site/logs");
    fs::create_dir(dir.path("old/site/fixed")).unwrap();
    fs::copy(
        repository().join("tests/fixtures/corrections/one.log"),
        dir.path("old/site/fixed/one.log"),
    )
    .unwrap();
    fs::write(dir.path("old/site/site.toml"), SITE).unwrap();
    let log = dir.path("old/site/logs/calls.csv");
    dir.run(
        "new old/site/replay.toml --replay --write-mapping old/map.toml --from-log"
            .split(' ')
            .chain(log.to_str()),
    )
    .expect_success();
    fs::write(dir.path("old/servers.toml"), "[servers]\nfax = '*'\n").unwrap();
    let failover =
        "failover old/site/site.toml --part fax1 --propose old/better.toml --report old/page";
    dir.faxsim(failover).expect_success();
    let table = fs::read(dir.path("old/page/data/failures.csv")).unwrap();
    fs::rename(dir.path("old"), dir.path("new")).unwrap();

    let output = dir.faxsim("test new");
    assert!(output.code == 0 && output.stdout.contains("better.toml"), "{output:?}");
    let unchecked = ["new/page/proposed.toml", "new/page/scenario.toml", "new/site/replay.toml"];
    assert_eq!(output.unchecked, unchecked.map(native));
    for command in [
        "run new/site/replay.toml",
        "test new/page/scenario.toml new/page/proposed.toml",
        "compare new/better.toml --replications 2 --policy conventional",
        "merge new/page",
        &failover.replace("old/", "new/"),
    ] {
        let output = dir.faxsim(command);
        assert_eq!(output.code, 0, "{command}: {output:?}");
    }
    assert_eq!(fs::read(dir.path("new/page/data/failures.csv")).unwrap(), table);
}

#[test]
fn completed_draft_reads_the_refused_log() {
    let dir = TestDir::new("");
    for name in ["received.json", "sent.json", "calls.csv"] {
        copy_fixture(&dir, name, "");
    }
    let calls = fs::read_to_string(dir.path("calls.csv")).unwrap();
    fs::write(dir.path("calls.csv"), calls.replacen("Start", "Kiedy", 1)).unwrap();
    for (logs, [old, new], count) in [
        ("received.json sent.json", ["= \"duration", "= \"duration:ms"], "40 fax calls"),
        ("calls.csv", ["# start = \"?\"", "start = 1"], "41 fax calls"),
    ] {
        assert_eq!(
            dir.faxsim(&format!("new site.toml --from-log {logs} --write-mapping map.toml")).code,
            2
        );
        let draft = fs::read_to_string(dir.path("map.toml")).unwrap();
        fs::write(dir.path("map.toml"), draft.replace(old, new)).unwrap();
        let output = dir.faxsim(&format!("new --replay --from-log {logs} --mapping map.toml"));
        assert!(
            output.stderr.contains(count) && !dir.path("site.toml").exists(),
            "{draft}{output:?}"
        );
        fs::remove_file(dir.path("map.toml")).unwrap();
    }
}

#[test]
fn plan_repeats_an_inference_until_it_is_settled() {
    for (option, is_repeated) in [("", true), (" --fax-numbers 160-163", false)] {
        let dir = TestDir::new("");
        copy_fixture(&dir, "panasonic-b.txt", "");
        dir.faxsim(&format!("new site.toml --replay --from-log panasonic-b.txt{option}"))
            .expect_success();
        let output = dir.faxsim("plan site.toml --replications 2");
        assert_eq!(output.stdout.contains("Fax or voice was inferred"), is_repeated, "{output:?}");
    }
}

#[test]
fn common_slips_get_their_cause() {
    for (lines, place, name) in [
        ("targets = ['lost == 0']", "3:1", "`targets`"),
        ("[[expect]]\nthat = 'blocked <= 0,5 %'", "4:20", "0.5"),
        ("[[traffic]]\nlog = \"logs\\north.csv\"", "4:7", "`/`"),
        ("[expect.check]\nservers = 2", "3:2", "[[expect]]"),
    ] {
        let dir = TestDir::new(&format!("length = '1 h'\n[servers.fax]\n{lines}\n"));
        assert_refused(dir.faxsim("run office.toml"), &format!("office.toml:{place}: "), &[name]);
    }
}
