//! Tests of oversized input, of Ctrl-C during slow work, and of file names that other programs
//! could take for code.

use std::fs;

use faxsim::analysis::{Analysis, CompareRequest};
use faxsim::internals::what_if::WhatIfSession;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;
use serde_json::json;

use crate::cli::output::{assert_refused, numbers};
use crate::cli::{CommandOutput, TestDir};
use crate::support::programs;
use crate::support::size::first_if_quick;

const SMALL: &str = "[servers.fax]\nlines = 4\n[[traffic]]\nrate = \"100 /h\"\n";
/// The limit on the faxes that are alive at once.
const FAXES_ALIVE: &str = " 1000000 ";

/// Returns traffic of `batch` broadcasts to the group `far`, all at `seconds`.
fn broadcasts(seconds: u32, batch: u32) -> String {
    format!("[[traffic]]\nservice = 'broadcast'\nto = 'far'\nat = '{seconds} s'\nbatch = {batch}\n")
}

/// Returns a scenario in which a million faxes arrive while a hundred others are alive.
fn flood_at(seconds: u32) -> String {
    let traffic = broadcasts(seconds, 1) + &broadcasts(seconds, 10_000);
    let expectation = "[[expect]]\nthat = 'lost == 0'\n";
    format!("length = '2 h'\n{SMALL}{traffic}[facsimiles.far]\ncount = 100\n{expectation}")
}

/// Runs `faxsim` with at most `gigabytes` of address space, where the system can enforce that.
fn run_capped(dir: &TestDir, gigabytes: u32, arguments: &[&str]) -> CommandOutput {
    if !cfg!(target_os = "linux") {
        return dir.run(arguments);
    }
    let script = format!("ulimit -v {gigabytes}000000 && exec \"$0\" \"$@\"");
    let shell_arguments = ["-c", &script, programs::faxsim_path()];
    let mut command = dir.command_for("sh", shell_arguments.iter().chain(arguments));
    command.output().unwrap().into()
}

#[test]
fn every_command_refuses_a_run_with_too_many_faxes_alive() {
    let dir = TestDir::new(&flood_at(60));
    for command in [
        "run office.toml",
        "run office.toml --json",
        "run office.toml --report out",
        "compare office.toml --jobs 2",
        "compare office.toml --batches 4",
        "plan office.toml --jobs 2 --report out",
        "plan office.toml --jobs 2 --choose fax.lines=1..8",
        "test office.toml --report out",
        "trace office.toml --report out",
    ] {
        let arguments: Vec<_> = command.split(' ').collect();
        let message = run_capped(&dir, 2, &arguments).expect_error(2);
        assert!(message.contains(FAXES_ALIVE), "{command}: {message}");
        assert_eq!(dir.file_names(), ["office.toml"], "{command}");
    }
}

#[test]
#[ignore = "simulates a million faxes"]
fn flood_of_single_faxes_is_stopped_within_four_gigabytes() {
    let dir = TestDir::new(&SMALL.replace("100 /h", "1000 /s"));
    let message = run_capped(&dir, 4, &["run", "office.toml"]).expect_error(2);
    assert!(message.contains(FAXES_ALIVE), "{message}");
}

#[test]
fn library_and_what_if_page_name_the_limit() {
    let text = flood_at(60);
    let run = |text: &str| {
        let scenario = scenario::parse("a.toml", text, &Overrides::default()).unwrap().scenario;
        simulation::run(&scenario, &mut (), &mut |_| true).is_some()
    };
    assert!(!run(&text) && run(SMALL));
    let scenario = scenario::parse("a.toml", &text, &Overrides::default()).unwrap().scenario;
    let stopped = simulation::try_run(&scenario, &mut (), &mut |_| true).err().unwrap();
    assert!(stopped.to_string().contains(FAXES_ALIVE));

    // A batch at time zero already stops the runs that look up the metrics.
    for text in [&text, &flood_at(0)] {
        let request =
            CompareRequest::default().policy("conventional").metric("lost").replications(3);
        let comparison = Analysis::parse("a.toml", text, &[]).unwrap().compare(&request);
        assert!(comparison.err().unwrap().to_string().contains(FAXES_ALIVE));
    }

    let mut session = WhatIfSession::default();
    session.handle_request(&json!({ "do": "open", "name": "a.toml", "text": text }).to_string());
    assert_eq!(session.handle_request(r#"{"do":"run"}"#), r#"{"more":false}"#);
    for request in [r#"{"do":"show"}"#, r#"{"do":"print"}"#] {
        let response = session.handle_request(request);
        assert!(response.contains(FAXES_ALIVE), "{response}");
    }
}

#[test]
fn oversized_networks_are_refused_with_their_place() {
    let servers = "[servers.s]\ncount = 10000\n";
    let groups = |count: u32| -> String {
        (0..count)
            .map(|it| format!("[servers.g{it}x]\ncount = 10000\n"))
            .collect::<Vec<_>>()
            .concat()
    };
    let fault = "[[faults]]\npart = \"s.line\"\nat = \"1 h\"\n";
    // The later cases take a while to reach their limit.
    let cases = [
        (
            "[lans.l]\ncount = 10000\n[servers.s]\nlan = \"l1\"\n".to_owned(),
            "office.toml:1:7: ",
            4e3,
        ),
        (format!("{servers}lines = 10000\n"), "office.toml:3:9: ", 2e7),
        (format!("policy = \"hardened\"\n{servers}"), "office.toml:2:10: ", 2.5e7),
        (format!("policy = \"patent\"\n{}", groups(2)), "office.toml:2:10: ", 1e8),
        (format!("{servers}peers = \"s\"\n"), "office.toml:1:10: ", 1e7),
        (groups(1_000), "office.toml:41:10: ", 2e5),
        (format!("{servers}{}", fault.repeat(1_000)), "office.toml:60:1: ", 2e5),
    ];
    for (text, place, limit) in first_if_quick(1, cases) {
        let dir = TestDir::new(&text);
        let message = run_capped(&dir, 2, &["run", "office.toml"]).expect_error(2);
        let reason = message.lines().next().and_then(|line| line.strip_prefix(place));
        assert!(numbers(reason.expect(&message)).contains(&limit), "{message}");
    }
}

#[test]
fn oversized_options_are_refused_before_anything_is_written() {
    let dir = TestDir::new(SMALL);
    let many = ["--replications", "4000000000", "--out", "out"];
    let varied = ["--replications", "1000000", "--vary", "load=1..100", "--out", "out"];
    for (command, options, subject) in [
        ("compare", &many[..], " 10000000 "),
        ("compare", &varied, " 10000000 "),
        ("plan", &["--also", "100000000 % more"], "`load`"),
    ] {
        let arguments = [&[command, "office.toml"], options].concat();
        assert_refused(run_capped(&dir, 2, &arguments), "", &[subject]);
        assert_eq!(dir.file_names(), ["office.toml"]);
    }
}

#[test]
fn messages_shorten_long_input() {
    for long in ["x".repeat(20_000), "é y".repeat(5_000), "`x".repeat(10_000)] {
        let dir = TestDir::new(SMALL);
        let write = |name: &str, text: String| fs::write(dir.path(name), text).unwrap();
        write("value.toml", format!("length = \"{long}\"\n{SMALL}"));
        write("key.toml", format!("\"{long}\" = 1\n{SMALL}"));
        write("name.toml", format!("{SMALL}from = \"{long}\"\n"));
        write("jobs.csv", format!("at,from,to,document\n{long},a,b,c\n"));
        write("log.toml", "[servers.fax]\n[[traffic]]\nlog = \"jobs.csv\"\n".to_owned());
        write("actions.log", format!("{long}\n"));
        let set = format!("length={long}");
        for arguments in [
            &["run", "value.toml"][..],
            &["run", "key.toml"],
            &["run", "name.toml"],
            &["run", "log.toml"],
            &["replay", "actions.log"],
            &["run", &long],
            &["run", "office.toml", "--set", &set],
            &["run", "office.toml", "--seed", &long],
            &["plan", "office.toml", "--also", &long],
            &["plan", "office.toml", "--target", &long],
            &["compare", "office.toml", "--metric", &long],
            &["compare", "office.toml", "--vary", &set],
        ] {
            let message = dir.run(arguments).expect_error(2);
            assert!(message.chars().count() < 2_500, "{message}");
        }
    }
}

#[test]
#[cfg(unix)]
fn interrupt_ends_work_that_cannot_poll_and_leaves_no_files() {
    use std::process::Stdio;

    // One event creates these faxes, which takes far longer than the program may wait.
    let flood = broadcasts(0, 10_000);
    let dir = TestDir::new(&format!("[servers.fax]\n[facsimiles.far]\ncount = 99\n{flood}"));
    let mut command = dir.command(["run", "office.toml", "--report", "out"]);
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // The staging folder appears once the handler is installed.
    for _ in 0..3_000 {
        if dir.file_names().len() > 1 {
            break;
        }
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    crate::cli::interrupt(child).expect_error(130);
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
fn no_cell_starts_a_formula() {
    let dir = TestDir::new(SMALL);
    let text = format!("length = \"1 h\"\n{SMALL}[[expect]]\nthat = \"lost == 0\"\n");
    fs::write(dir.path("=a.toml"), text).unwrap();
    dir.faxsim("test =a.toml --report checks").expect_success();
    let checks = fs::read_to_string(dir.path("checks/data/checks.csv")).unwrap();
    assert!(checks.contains("\n'=a.toml,"), "{checks}");
    let output = dir.faxsim("compare =a.toml --vary title=@b,c --replications 2 --out study");
    assert_eq!(output.code, 0, "{output:?}");
    let names = crate::cli::file_names(&dir.path("study"));
    let tables = names.iter().filter(|it| it.contains(".csv") && !it.contains("journal"));
    let tables = tables.map(|name| fs::read_to_string(dir.path("study").join(name)).unwrap());
    let tables: String = tables.collect();
    assert!(
        tables.contains("\n'@b") && !tables.contains("\n@b") && !tables.contains(",@b"),
        "{tables}"
    );
}
