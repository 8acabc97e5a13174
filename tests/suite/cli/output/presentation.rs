//! Features that several commands share: the site's diagram and `--policy`.

use std::fs;

use crate::cli::{OFFICE, TestDir};

#[test]
fn diagram_replaces_only_a_diagram() {
    let dir = TestDir::new(OFFICE);
    for _ in 0..2 {
        dir.faxsim("explain office.toml --diagram site.svg").expect_success();
    }
    assert!(fs::read_to_string(dir.path("site.svg")).unwrap().contains(">server15<"));
    fs::write(dir.path("logo.svg"), "<svg xmlns=\"mine\"/>").unwrap();
    for name in ["logo.svg", "office.toml", "site.png"] {
        assert!(
            dir.faxsim(&format!("explain office.toml --diagram {name}"))
                .expect_error(2)
                .contains(name)
        );
    }
    dir.faxsim("explain office.toml --diagram missing/site.svg").expect_error(6);
    assert_eq!(dir.file_names(), ["logo.svg", "office.toml", "site.svg"]);
    assert_eq!(fs::read_to_string(dir.path("logo.svg")).unwrap(), "<svg xmlns=\"mine\"/>");
}

#[test]
fn every_report_of_a_scenario_shows_its_site() {
    let dir = TestDir::new(&format!("{OFFICE}[trunks.carrier-a]\nchannels = 2\n"));
    let commands = [
        "run",
        "trace",
        "fuzz --runs 1",
        "plan --replications 2",
        "compare --replications 2",
        "failover --replications 2 --part server14 --at 0s --for 5min",
    ];
    for (number, command) in commands.into_iter().enumerate() {
        let output = dir.faxsim(&format!("{command} office.toml --report r{number}"));
        let page = fs::read_to_string(dir.path(&format!("r{number}/index.html")));
        let page = page.unwrap_or_else(|_| panic!("{command}: {output:?}"));
        assert!(
            page.contains("class=\"diagram\"") && page.contains(">carrier-a</text>"),
            "{command}"
        );
    }
}

#[test]
fn policy_option_stands_for_the_key() {
    let dir = TestDir::new(&format!("{OFFICE}[[expect]]\nthat = \"takeovers > 0\"\n"));
    for command in ["run", "trace", "explain", "test", "fuzz --runs 3", "plan --replications 4"] {
        let run = |options: &str| {
            let output = dir.faxsim(&format!("{command} office.toml {options}"));
            (output.code, output.stdout)
        };
        assert_eq!(run("--policy conventional"), run("--set policy=conventional"), "{command}");
    }
    assert_eq!(dir.faxsim("test office.toml --policy conventional").code, 1);
    for command in ["run", "live"] {
        let error = dir.faxsim(&format!("{command} office.toml --policy hardend")).expect_error(2);
        assert!(error.starts_with("--policy hardend: ") && error.contains("`hardened`"), "{error}");
    }
    dir.faxsim("run office.toml --policy patent --set policy=hardened").expect_error(2);
}

#[test]
fn commands_name_the_page_that_they_write() {
    let site = format!("{OFFICE}[[expect]]\nthat = 'lost == 0'\n");
    for command in [
        "trace office.toml --job 1",
        "test office.toml",
        "fuzz office.toml --runs 1",
        "check --policy patent --losses 0 --faults 0",
    ] {
        let output = TestDir::new(&site).faxsim(&format!("{command} --report page"));
        assert!(
            output.stdout.lines().last().is_some_and(|line| line.contains("page/index.html")),
            "{command}: {output:?}"
        );
    }
}
