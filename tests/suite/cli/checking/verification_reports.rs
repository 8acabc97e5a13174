//! Tests the reports of `faxsim test`, `fuzz` and `check`: the HTML page and the files next to it.

use std::fs;
use std::path::Path;

use crate::cli::{OFFICE, TestDir, file_names, native};

/// Returns an office scenario with one passing and one failing expectation.
fn office_with_failing_check() -> String {
    format!("{OFFICE}\n[[expect]]\nthat = [\"lost == 0\", \"delivered == 7\"]\n")
}

/// Returns whether the file `name` is an action log: a counterexample that `faxsim replay` can run.
fn is_action_log(name: &str) -> bool {
    Path::new(name).extension().is_some_and(|extension| extension == "log")
}

#[test]
fn report_of_faxsim_test_leads_with_the_failed_checks() {
    let dir = TestDir::new(&office_with_failing_check());
    let output = dir.faxsim("test office.toml --report page");
    let without_report = dir.faxsim("test office.toml");
    assert_eq!(output.code, 1);
    let addition =
        output.stdout.strip_prefix(&without_report.stdout).expect("nothing else changes");
    assert!(
        addition.lines().count() == 1 && addition.contains(&native("page/index.html")),
        "{addition}"
    );
    let expected_files =
        [".faxsim/origin.json", "data/checks.csv", "data/exact-values.csv", "index.html"];
    assert_eq!(file_names(&dir.path("page")), expected_files);
    let read = |name: &str| fs::read_to_string(dir.path("page").join(name)).unwrap();
    let page = read("index.html");
    assert!(page.find("delivered == 7").unwrap() < page.find("lost == 0").unwrap(), "{page}");
    assert!(page.contains("faxsim test office.toml --report DIR"), "{page}");
    let rows = read("data/checks.csv");
    let rows: Vec<_> = rows.lines().collect();
    assert_eq!(rows[0], "file,line,check,verdict,seen");
    assert!(rows[1].ends_with(",lost == 0,ok,0"), "{rows:?}");
    assert!(rows[2].ends_with(",delivered == 7,FAIL,3"), "{rows:?}");
    assert_eq!(dir.faxsim("test office.toml --filter lost --report page").code, 0);
    assert!(!read("data/checks.csv").contains("FAIL"));
}

/// `--bless` stores a run's results as the scenario's golden record, with which later runs are
/// compared.
#[test]
fn golden_mismatch_gets_a_sequence_chart() {
    let dir = TestDir::new(OFFICE);
    assert_eq!(dir.faxsim("test office.toml --bless").code, 0);
    assert_eq!(dir.faxsim("test office.toml --report before").code, 0);
    assert!(!dir.path("before/charts/run-1.svg").exists(), "a matching run needs no chart");
    let delayed = OFFICE.replace("at = [\"0 s\", \"1 s\"]", "at = [\"0 s\", \"2 s\"]");
    fs::write(dir.path("office.toml"), delayed).unwrap();
    assert_eq!(dir.faxsim("test office.toml --report page").code, 1);
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    assert!(
        page.contains("FAIL office.toml: golden") && page.contains("\"charts/run-1.svg\""),
        "{page}"
    );
    let chart = fs::read_to_string(dir.path("page/charts/run-1.svg")).unwrap();
    assert_eq!(dir.faxsim("trace office.toml --format svg").stdout, chart);
}

#[test]
fn report_of_faxsim_test_draws_the_counterexample_of_a_search() {
    let search = "\n[[expect]]\npolicy = ['patent']\ncheck = {}\n";
    let dir = TestDir::new(&format!("{OFFICE}{search}"));
    assert_eq!(dir.faxsim("test office.toml --report page").code, 1);
    let chart = fs::read_to_string(dir.path("page/charts/run-1.svg")).unwrap();
    assert!(chart.contains(">s0<") && chart.contains("class=\"closing"), "{chart}");
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    assert!(page.split("<details").next().unwrap().contains("\"charts/run-1.svg\""));
}

/// An exact value is a theoretical result that an expectation names after `~`.
#[test]
fn exact_values_are_plotted() {
    let expectation = "\n[[expect]]\nthat = [\"offered ~ 7.7\"]\nreplications = 3\n";
    let random_arrivals = OFFICE.replace("at = [\"0 s\", \"1 s\"]", "rate = \"20 /h\"");
    let dir = TestDir::new(&(random_arrivals + expectation));
    dir.faxsim("test office.toml --report page");
    assert!(dir.path("page/charts/exact-values.svg").exists());
    let values = fs::read_to_string(dir.path("page/data/exact-values.csv")).unwrap();
    let row = values.lines().nth(1).expect("one exact value");
    assert!(row.starts_with("office.toml,\"offered ~ 7.7") && row.contains("\",7.7,"), "{row}");
}

/// The patent's protocol violates invariants. The `marks` files show the fuzzer's coverage.
#[test]
fn fuzz_report_includes_counterexamples() {
    let dir = TestDir::new(OFFICE);
    let command_line = "fuzz office.toml --set policy=patent --runs 60";
    let output = dir.faxsim(&format!("{command_line} --report page"));
    assert_eq!(output.code, 1, "{output:?}");
    // Without `--report`, counterexamples go to the folder `found`.
    assert!(!dir.path("found").exists(), "all files belong in the report folder");
    let files = file_names(&dir.path("page"));
    let log = files.iter().find(|name| is_action_log(name)).expect("a log");
    let stem = log.strip_suffix(".log").unwrap();
    for expected in
        [format!("{stem}.toml"), "data/marks.csv".to_owned(), "charts/marks.svg".to_owned()]
    {
        assert!(files.contains(&expected), "{expected}: {files:?}");
    }
    let suggestion = native(&format!("faxsim replay page/{log}"));
    assert!(output.stdout.contains(&suggestion), "{}", output.stdout);
    let replayed = dir.faxsim(&format!("replay page/{log}"));
    assert_eq!(replayed.code, 1, "the log should reproduce the violation: {replayed:?}");
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    for expected in ["<dd>60</dd>", "Violated: ", "can get ", "Event log", log] {
        assert!(page.contains(expected), "{expected}");
    }
    let coverage = fs::read_to_string(dir.path("page/data/marks.csv")).unwrap();
    assert!(coverage.contains("\nfax accepted,"), "{coverage}");
    // `--report` and `--out` cannot be combined.
    assert_eq!(dir.faxsim(&format!("{command_line} --report page --out other")).code, 2);
}

#[test]
fn time_limited_fuzz_report_states_the_run_count() {
    let dir = TestDir::new(OFFICE);
    let output = dir.faxsim("fuzz office.toml --set policy=hardened --for 100ms --report page");
    let runs = output.stdout.split(' ').next().unwrap();
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    let hint = format!("use <code>--runs {runs}</code> to stop at the same point");
    assert!(page.contains(&hint), "{hint}: {page}");
}

/// The patent's protocol violates three invariants, and each gets one log.
#[test]
fn check_report_includes_shortest_counterexamples() {
    let dir = TestDir::new(OFFICE);
    let output = dir.faxsim("check --policy patent --report page");
    assert_eq!(output.code, 1, "{output:?}");
    let files = file_names(&dir.path("page"));
    let logs: Vec<_> = files.iter().filter(|name| is_action_log(name)).collect();
    assert_eq!(logs.len(), 3, "{files:?}");
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    for expected in ["2 servers, 1 fax", "A fax can get stuck", "Shortest counterexample: 5 steps"]
    {
        assert!(page.contains(expected), "{expected}");
    }
    for log in logs {
        assert_eq!(dir.faxsim(&format!("replay page/{log}")).code, 1, "{log}");
    }
    let depths = fs::read_to_string(dir.path("page/data/depths.csv")).unwrap();
    let printed_state_count = output
        .stdout
        .split(" states (search complete)")
        .next()
        .and_then(|it| it.rsplit('\n').next());
    let state_count_in_last_row = depths.lines().last().and_then(|row| row.rsplit(',').next());
    assert_eq!(state_count_in_last_row, printed_state_count, "the last row has all states");
}

/// The report has a specific heading for each invariant that it knows. Any other invariant gets a
/// generic heading, and only that heading contains the word "invariant".
#[test]
fn each_known_invariant_has_a_specific_heading() {
    use faxsim::internals::report::origin::Command;
    use faxsim::internals::report::page::search;
    use faxsim::internals::report::page::violation::ViolationReport;
    use faxsim::internals::verify::fuzz::campaign::DETERMINISM;
    use faxsim::internals::verify::invariants as invariant_names;

    let known = [
        invariant_names::NO_JOB_LOST,
        invariant_names::REPORTED_ONCE,
        invariant_names::DELIVERED_ONCE,
        invariant_names::REQUESTS_ARE_VALID,
        invariant_names::EVERY_JOB_COMPLETES,
        invariant_names::NO_RESOURCE_LEAKED,
        DETERMINISM,
    ];
    let heading_for = |invariant| {
        let counterexample = ViolationReport {
            invariant,
            what: String::new(),
            told: Vec::new(),
            actions: Vec::new(),
            chart: None,
            story: Vec::new(),
            files: Vec::new(),
        };
        let summary = search::SearchSummary {
            system: "",
            states: 1,
            transitions: 0,
            depth: 0,
            bytes: 1,
            is_exhausted: true,
            never: Vec::new(),
        };
        let command = Command::new(["check".to_owned()], None);
        let page = search::html(&summary, &[counterexample], &[], (&command, &[]));
        page.split("<h1>").nth(1).unwrap().split("</h1>").next().unwrap().to_owned()
    };
    assert_eq!(heading_for("another"), "An invariant can be violated: another.");
    for invariant in known {
        assert!(!heading_for(invariant).contains("invariant"), "{invariant}");
    }
}
