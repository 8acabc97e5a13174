//! `faxsim new` with the numbers of a site.

use std::fs;
use std::process::Command;

use super::{OFFICE, Place, Ran};

/// The values of a scenario, as the program reads them.
fn explained(place: &Place, file: &str) -> toml::Table {
    place.faxsim(&format!("explain {file}")).fine().parse().unwrap()
}

#[test]
fn a_site_is_made_of_its_numbers() {
    let place = Place::new(OFFICE);
    let said =
        place.faxsim("new my.toml --servers 2 --lines 8 --faxes 3000/day --pages 2.5").fine();
    assert!(said.contains("\n  faxsim run my.toml\n"), "{said}");
    let site = explained(&place, "my.toml");
    let fax = &site["servers"]["fax"];
    assert_eq!((fax["count"].as_integer(), fax["lines"].as_integer()), (Some(2), Some(4)));
    assert_eq!(site["documents"]["letter"]["count"]["geometric"].as_float(), Some(2.5));
    let stages = site["traffic"][0]["stages"].as_array().unwrap();
    let rate =
        |stage: &toml::Value| stage["rate"].as_str()?.strip_suffix(" /h")?.parse::<f64>().ok();
    let day: f64 = stages.iter().map(|stage| rate(stage).unwrap()).sum();
    assert!((day - 3000.0).abs() < 1e-6, "each stage holds an hour: {day}");
    let run = place.faxsim("run my.toml").fine();
    assert!(
        run.contains("\nfax1 ") && run.contains("\nfax2 ") && !run.contains("\nfax3 "),
        "{run}"
    );
}

#[test]
fn lines_that_can_not_be_split_evenly_are_all_there() {
    let place = Place::new(OFFICE);
    place.faxsim("new my.toml --servers 3 --lines 11").fine();
    let text = fs::read_to_string(place.path("my.toml")).unwrap().replace("\n# ", " ");
    assert!(
        text.contains("11 lines do not divide evenly, so the first 2 have one extra line"),
        "{text}"
    );
    let servers = &explained(&place, "my.toml")["servers"];
    let lines =
        ["fax1", "fax2", "fax"].map(|server| servers[server]["lines"].as_integer().unwrap());
    assert_eq!(lines, [4, 4, 3]);
}

#[test]
fn any_numbers_will_do_and_the_file_says_which_are_assumed() {
    let place = Place::new(OFFICE);
    for (options, assumed) in [
        ("--servers 2", "lines, faxes, pages"),
        ("--lines 3", "servers, faxes, pages"),
        ("--faxes 70", "servers, lines, pages"),
        ("--pages 1", "servers, lines, faxes"),
    ] {
        let text = place.faxsim(&format!("new {options}")).fine();
        assert!(text.contains(&format!("Assumed because not specified: {assumed}.")), "{text}");
        fs::write(place.path("any.toml"), text).unwrap();
        place.faxsim("explain any.toml").fine();
    }
}

#[test]
fn numbers_that_can_not_be_are_refused() {
    let place = Place::new(OFFICE);
    for (options, said) in [
        ("--servers 4 --lines 3", "each of the 4 servers needs a line, but --lines is 3"),
        (
            "--lines 20001 --servers 2",
            "20001 lines exceed the limit of 10000 per server with --servers 2",
        ),
        ("--faxes 200/h", "give the volume per day"),
        ("--faxes 0/day", "expected a whole number from 1"),
        ("--pages 0.5", "expected a number from 1 to 1000"),
    ] {
        let complaint = place.faxsim(&format!("new my.toml {options}")).fails(2);
        assert!(complaint.contains(said), "{complaint}");
    }
    assert_eq!(place.names(), ["office.toml"]);
}

#[test]
fn a_scenario_of_five_lines_runs_compares_plans_and_traces() {
    let place =
        Place::new("length = \"1 h\"\n[servers.fax]\nlines = 4\n[[traffic]]\nrate = \"20 /h\"\n");
    place.faxsim("run office.toml").fine();
    place.faxsim("compare office.toml --replications 2").fine();
    let plan = [
        "plan",
        "office.toml",
        "--target",
        "delivery_time.p95 < 1 h",
        "--choose",
        "fax.lines=1..2",
    ];
    let ran = place.run(plan);
    assert!(ran.stdout.contains("fax.lines"), "{ran:?}");
    let chart = place.faxsim("trace office.toml").fine();
    assert!(chart.contains("clients") && chart.contains("remote"), "{chart}");
}

#[test]
fn a_short_scenario_may_name_what_it_leaves_out() {
    for parts in [
        "[servers.n]\ncount = 2\n[terminals.a]\nserver = \"n1\"\n[[traffic]]\nrate = \"9 /h\"\n",
        "[servers.n]\n[terminals.a]\n[[traffic]]\nfrom = \"remote\"\nto = \"a\"\nrate = \"9 /h\"\n",
        "[servers.n]\nlan = \"lan\"\n[[traffic]]\nfrom = \"clients\"\nto = \"remote\"\ndocuments = \"letter\"\n\
         rate = \"9 /h\"\n",
        "[lans.l]\ncount = 2\n[bridges.b]\njoins = [\"l\"]\n[servers.n]\ncount = 2\nlan = \"l\"\n[terminals.a]\nserver = \"n2\"\n[[traffic]]\n\
         rate = \"9 /h\"\n",
    ] {
        Place::new(parts).faxsim("run office.toml").fine();
    }
}

#[test]
fn servers_on_a_trunk_with_faxes_both_ways_are_described_in_one_line() {
    let place = Place::new(OFFICE);
    let numbers = "--servers 3 --channels 30 --faxes 1600/day --received 2400/day --pages 2.2";
    let said = place.faxsim(&format!("new my.toml {numbers}")).fine();
    let title = "3 fax servers on 30 channels, 1600 faxes sent and 2400 received a day";
    assert!(said.starts_with(&format!("my.toml: {title}\n")), "{said}");
    let site = explained(&place, "my.toml");
    assert_eq!(site["trunks"]["trunk"]["channels"].as_integer(), Some(30));
    assert_eq!(site["servers"]["fax"]["lines"].as_integer(), Some(30));
    assert_ne!(site["rules"].as_str(), Some("seed"));
    let run = place.faxsim("run my.toml").fine();
    assert!(run.contains("\nTrunks ") && run.contains("\nreceived "), "{run}");
    let text = place.faxsim("new --received 100/day").fine();
    assert!(!text.contains("\"sent\"") && text.contains("\"received\""), "{text}");
}

#[test]
#[ignore = "takes a minute or two"]
fn the_page_on_sizing_can_be_followed() {
    let page = fs::read_to_string("docs/sizing.md").unwrap();
    let place = Place::new(OFFICE);
    // Scenarios that begin with their file's name.
    for block in page.split("```toml\n# ").skip(1) {
        let (name, scenario) = block.split_once('\n').expect("a scenario");
        fs::write(place.path(name), scenario.split("```").next().unwrap()).unwrap();
    }
    let mut printed = String::new();
    let commands = page.replace("\\\n", "");
    for command in commands.lines().filter_map(|line| line.strip_prefix("    faxsim ")) {
        // As a shell reads it, with its quotes.
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("\"$0\" {command}"), env!("CARGO_BIN_EXE_faxsim")]);
        printed += &Ran::from(shell.current_dir(place.path("")).output().unwrap()).fine();
    }
    let shown = page.split("```text\n").skip(1).filter_map(|block| block.split("```").next());
    let mut lines = shown.flat_map(str::lines).peekable();
    assert!(lines.peek().is_some());
    // Three dots stand for lines that are left out.
    for line in lines.filter(|&line| line != "...") {
        assert!(printed.lines().any(|it| it == line), "{line}\n{printed}");
    }
}
