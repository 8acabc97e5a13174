//! Tests of `faxsim new` with site parameters such as `--servers` and `--lines`, and of minimal
//! scenarios.

use std::fs;

use crate::cli::output::observe;
use crate::cli::{OFFICE, TestDir};

/// Returns the fully resolved scenario, as printed by `faxsim explain`.
fn explain(dir: &TestDir, file: &str) -> toml::Table {
    dir.faxsim(&format!("explain {file}")).expect_success().parse().unwrap()
}

#[test]
fn scenario_is_generated_from_site_parameters() {
    let dir = TestDir::new(OFFICE);
    let stdout = dir
        .faxsim("new my.toml --servers 2 --lines 8 --faxes 3000/day --pages 2.5")
        .expect_success();
    assert!(stdout.contains("\n  faxsim run my.toml\n"), "{stdout}");
    let site = explain(&dir, "my.toml");
    let server_table = &site["servers"]["fax"];
    assert_eq!(
        (server_table["count"].as_integer(), server_table["lines"].as_integer()),
        (Some(2), Some(4))
    );
    assert_eq!(site["documents"]["letter"]["count"]["geometric"].as_float(), Some(2.5));
    assert_eq!(site["traffic"][0]["rate"].as_str(), Some("3000/day"));
    let run_output = dir.faxsim("run my.toml --causes none").expect_success();
    assert!(
        run_output.contains("\nfax1 ")
            && run_output.contains("\nfax2 ")
            && !run_output.contains("\nfax3 "),
        "{run_output}"
    );
}

#[test]
fn uneven_line_count_is_fully_distributed() {
    let dir = TestDir::new(OFFICE);
    dir.faxsim("new my.toml --servers 3 --lines 11").expect_success();
    let text = fs::read_to_string(dir.path("my.toml")).unwrap().replace("\n# ", " ");
    assert!(
        text.contains("11 lines do not divide evenly, so the first 2 have one extra line"),
        "{text}"
    );
    let servers = &explain(&dir, "my.toml")["servers"];
    // The two servers with an extra line get the TOML tables `fax1` and `fax2`. The third server
    // keeps the table `fax`.
    let lines =
        ["fax1", "fax2", "fax"].map(|server| servers[server]["lines"].as_integer().unwrap());
    assert_eq!(lines, [4, 4, 3]);
}

#[test]
fn omitted_parameters_are_listed_as_assumed() {
    let dir = TestDir::new(OFFICE);
    for (options, assumed) in [
        ("--servers 2", "lines, faxes, pages"),
        ("--lines 3", "servers, faxes, pages"),
        ("--faxes 70", "servers, lines, pages"),
        ("--pages 1", "servers, lines, faxes"),
    ] {
        let text = dir.faxsim(&format!("new {options}")).expect_success();
        assert!(text.contains(&format!("Assumed because not specified: {assumed}.")), "{text}");
        fs::write(dir.path("any.toml"), text).unwrap();
        dir.faxsim("explain any.toml").expect_success();
    }
}

#[test]
fn impossible_parameters_are_rejected() {
    let dir = TestDir::new(OFFICE);
    for (options, expected) in [
        ("--servers 4 --lines 3", "each of the 4 servers needs a line, but --lines is 3"),
        (
            "--lines 20001 --servers 2",
            "20001 lines exceed the limit of 10000 per server with --servers 2",
        ),
        ("--faxes 200/h", "faxes per business day"),
        ("--faxes 0/day", "expected a whole number from 1"),
        ("--pages 0.5", "expected a number from 1 to 1000"),
    ] {
        let stderr = dir.faxsim(&format!("new my.toml {options}")).expect_error(2);
        assert!(stderr.contains(expected), "{stderr}");
    }
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
fn a_scenario_of_five_lines_runs_compares_plans_and_traces() {
    let dir =
        TestDir::new("length = \"1 h\"\n[servers.fax]\nlines = 4\n[[traffic]]\nrate = \"20 /h\"\n");
    dir.faxsim("run office.toml").expect_success();
    dir.faxsim("compare office.toml --replications 2").expect_success();
    let plan = [
        "plan",
        "office.toml",
        "--target",
        "delivery_time.p95 < 1 h",
        "--choose",
        "fax.lines=1..2",
    ];
    let output = dir.run(plan);
    assert!(output.stdout.contains("fax.lines"), "{output:?}");
    let chart = dir.faxsim("trace office.toml").expect_success();
    assert!(chart.contains("clients") && chart.contains("remote"), "{chart}");
}

#[test]
fn short_scenario_may_refer_to_implicit_defaults() {
    // `remote`, `clients`, `lan` and `letter` are the default fax machine, clients, LAN and
    // document.
    for scenario in [
        "[servers.n]\ncount = 2\n[clients.a]\nserver = \"n1\"\n[[traffic]]\nrate = \"9 /h\"\n",
        "[servers.n]\n[clients.a]\n[[traffic]]\nfrom = \"remote\"\nto = \"a\"\nrate = \"9 /h\"\n",
        "[servers.n]\nlan = \"lan\"\n[[traffic]]\nfrom = \"clients\"\nto = \"remote\"\ndocuments = \"letter\"\n\
         rate = \"9 /h\"\n",
        "[lans.l]\ncount = 2\n[bridges.b]\njoins = [\"l\"]\n[servers.n]\ncount = 2\nlan = \"l\"\n[clients.a]\nserver = \"n2\"\n[[traffic]]\n\
         rate = \"9 /h\"\n",
    ] {
        TestDir::new(scenario).faxsim("run office.toml").expect_success();
    }
}

#[test]
fn one_command_generates_a_trunk_site_with_two_way_traffic() {
    let dir = TestDir::new(OFFICE);
    let options = "--servers 3 --channels 30 --faxes 1600/day --received 2400/day --pages 2.2";
    let stdout = dir.faxsim(&format!("new my.toml {options}")).expect_success();
    let title = "3 fax servers on 30 channels, 1600 faxes sent and 2400 received a day";
    assert!(stdout.starts_with(&format!("my.toml: {title}\n")), "{stdout}");
    let site = explain(&dir, "my.toml");
    assert_eq!(site["trunks"]["trunk"]["channels"].as_integer(), Some(30));
    // Lines in turnaround take no channel, so a server needs more lines than that to fill the trunk.
    let server = &site["servers"]["fax"];
    assert_eq!(server["turnaround-before-dial"].as_str(), Some("10.5 s"));
    assert!((31..=45).contains(&server["lines"].as_integer().unwrap()), "{server}");
    // The generated scenario must not use the patent's policy.
    assert_ne!(site["policy"].as_str(), Some("patent"));
    let metrics = &observe(&dir, "my.toml")["metrics"];
    for metric in ["trunk.channels_busy.max", "sent.offered", "received.offered"] {
        assert!(metrics[metric].as_f64().unwrap() > 0.0, "{metric}");
    }
    let text = dir.faxsim("new --received 100/day").expect_success();
    assert!(!text.contains("\"sent\"") && text.contains("\"received\""), "{text}");
}
