//! End-to-end tests of `faxsim live` and of the files that it keeps. The command runs servers as
//! processes and kills them at chosen points. For example, `--stop server14:1-48` kills `server14`
//! before each of its first 48 outputs (messages, calls and timers).
//!
//! An embodiment is one of the patent's five example configurations. Their scenarios are in
//! `scenarios/patent`.

use std::fs;

use crate::cli::{CommandOutput, OFFICE, TestDir, file_names, office_under};
use crate::support::folders::entry_names;

/// The last line printed by a successful live run.
const SUCCESS_LINE: &str =
    "All servers matched the simulation, and every page is intact. No invariant is violated.\n";

fn hardened_dir() -> TestDir {
    TestDir::new(&office_under("hardened"))
}

#[test]
fn patent_embodiments_run_as_processes() {
    for number in 1..=5 {
        let dir = TestDir::new("");
        let file =
            format!("{}/../scenarios/patent/embodiment-{number}.toml", env!("CARGO_MANIFEST_DIR"));
        let stdout = dir.run(["live", &file]).expect_success();
        assert!(stdout.ends_with(SUCCESS_LINE), "{number}: {stdout}");
    }
}

#[test]
fn servers_are_killed_fifty_times_and_lose_nothing() {
    // Move the incoming call to a time when both servers are up again, and add three outgoing
    // faxes.
    let office = office_under("hardened")
        .replace("10 min", "1 h")
        .replace("[\"0 s\", \"1 s\"]", "[\"0 s\", \"1 s\", \"1 h\", \"2 h\", \"3 h\"]");
    let dir = TestDir::new(&office);
    let stdout =
        dir.faxsim("live office.toml --stop server14:1-48 --stop server15:1-2").expect_success();
    assert!(
        stdout.contains("Servers went down 50 times (50 in the middle of a step).\n"),
        "{stdout}"
    );
    assert!(
        stdout.contains("6 of 6 faxes delivered") && stdout.ends_with(SUCCESS_LINE),
        "{stdout}"
    );
}

#[test]
#[ignore = "starts servers a thousand times"]
fn servers_are_killed_a_thousand_times_and_lose_nothing() {
    let office = office_under("hardened")
        .replace("\"20 min\"", "\"10 d\"")
        .replace("at = [\"0 s\", \"1 s\"]", "rate = \"2 /h\"");
    let dir = TestDir::new(&office);
    let stdout = dir.faxsim("live office.toml --stop server14:1-1000").expect_success();
    assert!(stdout.contains("Servers went down 1,000 times (1,000 in the middle"), "{stdout}");
    assert!(stdout.ends_with(SUCCESS_LINE), "{stdout}");
}

#[test]
fn sweep_kills_a_server_before_each_of_its_outputs() {
    // Keep a single fax: the incoming call moves beyond the end of the run.
    let office =
        OFFICE.replace("at = [\"0 s\", \"1 s\"]", "at = \"0 s\"").replace("\"10 min\"", "\"1 d\"");
    let stdout = TestDir::new(&office)
        .faxsim("live office.toml --set policy=hardened --sweep")
        .expect_success();
    assert!(
        stdout.ends_with("All servers matched the simulation. No invariant is violated.\n"),
        "{stdout}"
    );
}

#[test]
fn injected_server_bugs_are_detected() {
    // With the first bug, a server sends before it writes to its journal. With the second, it
    // appends to a journal line that a crash left incomplete.
    for (bug, expected) in
        [("send-first", "steps, but it has acted on"), ("keep-torn", "is damaged")]
    {
        let CommandOutput { code, stderr, .. } = hardened_dir()
            .faxsim(&format!("live office.toml --stop server14:9-12 --mistake {bug}"));
        assert!(
            code == 1 && stderr.contains("server14 diverges from the simulated server"),
            "{stderr}"
        );
        assert!(stderr.contains(expected), "{bug}: {stderr}");
    }
}

#[test]
fn kept_server_files_can_be_replayed() {
    let dir = hardened_dir();
    dir.faxsim("live office.toml --stop server14:9 --keep lived").expect_success();
    assert_eq!(
        entry_names(&dir.path("lived")),
        ["arrived", "revision", "scenario.toml", "servers"]
    );
    assert_eq!(file_names(&dir.path("lived/arrived")), ["job-1.tif", "job-2.tif", "job-3.tif"]);
    let stdout = dir.faxsim("replay lived").expect_success();
    assert!(stdout.ends_with("and match the simulation. No invariant is violated.\n"), "{stdout}");
    let story = dir.faxsim("replay lived --format story").expect_success();
    assert!(
        story.contains("server14 goes down.") && story.contains("server14 is up again."),
        "{story}"
    );
    let animation = dir.faxsim("replay lived --format animation").expect_success();
    assert!(animation.starts_with("<svg"), "{animation}");
    let overwrite_error = dir.faxsim("live office.toml --keep lived").expect_error(2);
    assert!(overwrite_error.contains("choose a new folder"), "{overwrite_error}");
    // Truncate one server's journal, the on-disk record of the inputs that it has processed.
    let path = dir.path("lived/servers/server15/journal");
    let text = fs::read_to_string(&path).unwrap();
    let truncated: String = text.split_inclusive('\n').take(2).collect();
    fs::write(&path, truncated).unwrap();
    let mismatch = dir.faxsim("replay lived").expect_error(1);
    assert!(mismatch.contains("the journal of server15 ends before"), "{mismatch}");
}

#[test]
fn only_an_older_journal_may_lack_a_round() {
    let dir = hardened_dir();
    dir.faxsim("live office.toml --set equipment=1993 --keep lived").expect_success();
    let path = dir.path("lived/servers/server14/journal");
    let round = regex_lite::Regex::new(r#"("Result":\{"job":\d+,"round":)\d+"#).unwrap();
    let mut lines = Vec::new();
    for line in fs::read_to_string(&path).unwrap().lines() {
        let entry = round.replace(line.split_once(' ').unwrap().1, "${1}0");
        lines.push(format!("{} {entry}\n", &blake3::hash(entry.as_bytes()).to_hex()[..8]));
    }
    fs::write(&path, lines.concat()).unwrap();
    assert!(dir.faxsim("replay lived").expect_error(1).contains("diverges"));
    fs::write(dir.path("lived/revision"), "5").unwrap();
    assert!(dir.faxsim("replay lived").expect_success().contains("match the simulation"));
}

#[test]
fn invalid_live_options_are_rejected() {
    let dir = hardened_dir();
    for (options, expected) in [
        ("--stop server9:3", "unknown server `server9`; the scenario has `server14`, `server15`"),
        ("--stop server14", "such as server1:25"),
        ("--stop server14:0", "such as server1:25"),
        ("--set policy=ideal-pool", "central dispatcher"),
        ("--speed 0", "such as 60"),
    ] {
        let stderr = dir.faxsim(&format!("live office.toml {options}")).expect_error(2);
        assert!(stderr.contains(expected), "{options}: {stderr}");
    }
    let stderr = dir.faxsim("replay .").expect_error(2);
    assert!(stderr.contains("not a folder from `faxsim live --keep`"), "{stderr}");
}

#[test]
fn pages_from_image_files_arrive_unchanged() {
    let dir = TestDir::new(
        "[servers.a]\n[pages.bill]\nfile = \"bill.pbm\"\n[documents.bills]\npages = [\"bill\"]\nresolution = \"fine\"\n\
         [[traffic]]\nat = \"0 s\"\n",
    );
    // Black rectangles on white.
    let row = |is_black: bool| {
        if is_black { "1".repeat(864) + &"0".repeat(864) } else { "0".repeat(1728) }
    };
    let rows: Vec<_> = (0..2_200).map(|index| row(index % 200 < 100)).collect();
    fs::write(dir.path("bill.pbm"), format!("P1 1728 2200\n{}\n", rows.join("\n"))).unwrap();
    let stdout = dir.faxsim("live office.toml --keep lived").expect_success();
    assert!(stdout.ends_with(SUCCESS_LINE), "{stdout}");
    // Compare the encoded sizes at fine resolution, as `explain` reports them for the two image
    // files.
    let [sent_sizes, offered_sizes] = ["bill.pbm", "lived/arrived/job-1.tif"].map(|name| {
        let stdout = dir.faxsim(&format!("explain {name}")).expect_success();
        stdout.lines().filter(|line| line.contains("fine")).map(str::to_owned).collect::<Vec<_>>()
    });
    assert!(
        !sent_sizes.is_empty() && sent_sizes == offered_sizes,
        "{sent_sizes:?} {offered_sizes:?}"
    );
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "needs a hundred runs or more"]
    fn hardened_survives_every_crash_in_the_last_embodiment() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/patent/embodiment-5.toml");
        let stdout = TestDir::new("")
            .run(["live", file, "--set", "policy=hardened", "--sweep"])
            .expect_success();
        assert!(
            stdout.ends_with("All servers matched the simulation. No invariant is violated.\n"),
            "{stdout}"
        );
    }
}
