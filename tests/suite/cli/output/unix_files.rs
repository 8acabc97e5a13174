//! Tests of output files with Unix's permissions, links, pipes and limits.

use std::fs;
use std::os::unix::fs::{MetadataExt as _, symlink};

use super::edited_files::{COMPARE, SITE};
use crate::cli::{CommandOutput, TestDir};
use crate::support::programs;
use crate::support::size::quick_or_full;

/// Runs faxsim with `arguments` in a shell, after the commands `setup`.
fn in_shell(dir: &TestDir, setup: &str, arguments: &str) -> CommandOutput {
    let script = format!("{setup} && exec \"$0\" {arguments}");
    dir.command_for("sh", ["-c", &script, programs::faxsim_path()]).output().unwrap().into()
}

#[test]
fn files_respect_the_umask_and_never_become_more_readable() {
    let dir = TestDir::new(SITE);
    let compare = format!("{COMPARE} --replications 2 --out study --fax-records faxes.csv");
    for (umask, expected) in [("002", 0o664), ("077", 0o600), ("022", 0o600)] {
        for command in [&compare, "run office.toml --out run", "test office.toml --junit out.xml"] {
            in_shell(&dir, &format!("umask {umask}"), command).expect_success();
        }
        for name in ["faxes.csv", "study/data/runs.csv", "run/data/faxes.csv", "out.xml"] {
            assert_eq!(dir.path(name).metadata().unwrap().mode() & 0o777, expected, "{name}");
        }
    }
    let fit = "new fitted.toml --write-calls calls.csv --from-log run/data/xferfaxlog";
    assert_eq!(in_shell(&dir, "umask 077", fit).code, 0);
    assert_eq!(dir.path("calls.csv").metadata().unwrap().mode() & 0o777, 0o600);
}

#[test]
fn junit_goes_through_links_and_pipes() {
    let dir = TestDir::new(SITE);
    assert!(dir.faxsim("test --junit /dev/stdout").expect_success().contains("</testsuites>"));
    in_shell(&dir, "true", "test --junit /dev/stdout > printed.xml").expect_success();
    symlink("linked.xml", dir.path("link.xml")).unwrap();
    for _ in 0..2 {
        dir.faxsim("test --junit link.xml").expect_success();
    }
    assert!(dir.path("link.xml").is_symlink());
    for name in ["printed.xml", "linked.xml"] {
        assert!(fs::read_to_string(dir.path(name)).unwrap().contains("</testsuites>"), "{name}");
    }
    fs::write(dir.path("linked.xml"), "mine").unwrap();
    dir.faxsim("test --junit link.xml").expect_error(2);
}

#[test]
fn study_may_have_more_shards_than_open_files() {
    let dir = TestDir::new(SITE);
    let open_files = quick_or_full(12, 20);
    let limit = format!("ulimit -n {open_files}");
    let shards = open_files + quick_or_full(1, 4);
    for number in 0..shards {
        let shard =
            format!("{COMPARE} --replications {shards} --out study --shard {number}/{shards}");
        in_shell(&dir, &limit, &shard).expect_success();
    }
    in_shell(&dir, &limit, "merge study --report").expect_success();
    let runs = fs::read_to_string(dir.path("study/data/runs.csv")).unwrap();
    assert_eq!(runs.lines().count(), 1 + shards);
}

#[test]
fn full_disk_destroys_no_record_and_leaves_no_part_of_a_result() {
    let dir = TestDir::new(SITE);
    dir.faxsim("test office.toml --bless").expect_success();
    let record = fs::read(dir.path("office.golden")).unwrap();
    fs::write(dir.path("office.toml"), format!("load = 2\n{SITE}")).unwrap();
    fs::copy(crate::support::repository().join("tests/fixtures/Master.csv"), dir.path("log.csv"))
        .unwrap();
    let files = dir.file_names();
    // A block has 512 bytes, or 1,024 in the shell of macOS. Either way, only `c.csv` exceeds five.
    for (blocks, command) in [
        (0, "test office.toml --bless"),
        (5, "new a.toml --replay --from-log log.csv --write-mapping b.toml --write-calls c.csv"),
    ] {
        assert_ne!(
            in_shell(&dir, &format!("trap '' 25; ulimit -f {blocks}"), command).code,
            0,
            "{command}"
        );
        assert_eq!(dir.file_names(), files);
    }
    assert_eq!(fs::read(dir.path("office.golden")).unwrap(), record);
}
