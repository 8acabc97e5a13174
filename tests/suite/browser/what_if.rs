//! Tests the interactive what-if page, opened from disk in a real browser: sliders update the
//! answer and the scenario text, every scenario gives the same results as the command line, and the
//! page makes no network requests.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::{Value as Json, json};
use tempfile::TempDir;

use super::{find_browser, headless_command};
use crate::support::{programs, repository};

/// A script that operates the page and logs its observations to the console as JSON.
const DRIVER: &str = include_str!("what-if.js");

/// Runs `faxsim` with `options` and `--report`, and returns the path of the what-if page.
fn build_page(folder: &TempDir, options: &[&str]) -> PathBuf {
    let report = folder.path().join("report");
    let mut command = programs::faxsim();
    let output = command.args(options).arg("--report").arg(&report).output().unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(matches!(output.status.code(), Some(0 | 1 | 5)), "{stderr}");
    report.join("what-if.html")
}

/// Opens `page`, calls the driver's `function` with `argument` in real time, and returns its
/// observations.
fn drive_page(browser: &str, page: &Path, function: &str, argument: &Json) -> Json {
    let script = format!("<script>{DRIVER}\ndrive({function}, {argument})</script></body>");
    let instrumented = page.with_file_name("driven.html");
    fs::write(&instrumented, fs::read_to_string(page).unwrap().replace("</body>", &script))
        .unwrap();
    let profile = TempDir::new().unwrap();
    let mut command = headless_command(browser, &profile);
    command.args(["--remote-debugging-port=0", "--enable-logging=stderr"]);
    command.arg(format!("file://{}", instrumented.display()));
    let mut child = command.stderr(Stdio::piped()).process_group(0).spawn().unwrap();
    let lines = BufReader::new(child.stderr.take().unwrap()).split(b'\n');
    let lines = lines.map(|line| String::from_utf8_lossy(&line.unwrap()).into_owned());
    let observed = lines.filter(|line| line.contains(":CONSOLE")).find_map(|line| {
        eprintln!("{}", line.chars().take(500).collect::<String>());
        let (json, _) = line.split_once("\"SEEN ")?.1.rsplit_once(" SEEN\"")?;
        Some(serde_json::from_str(json).unwrap())
    });
    // Kill the whole process group, because the browser spawns child processes.
    let group = format!("-{}", child.id());
    Command::new("kill").args(["--", &group]).status().unwrap();
    child.wait().unwrap();
    observed.expect("the driver logged its observations")
}

#[test]
fn slider_updates_the_answer_and_scenario_text() {
    let Some(browser) = find_browser() else { return };
    let folder = TempDir::new().unwrap();
    let scenario = "scenarios/office-1993.toml";
    let page = build_page(&folder, &["run", scenario]);
    let bytes = fs::metadata(&page).unwrap().len();
    assert!(bytes < 2_000_000, "{bytes} bytes is too large to email");
    let listener = TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let address = format!("http://{}/", listener.local_addr().unwrap());
    let observed = drive_page(browser, &page, "useIt", &json!(address));
    let field = |key: &str| observed[key].as_str().unwrap_or_else(|| panic!("{key}: {observed}"));
    assert!(field("first").contains("2 lines per server"), "{observed}");
    assert!(field("slid").contains("8 lines per server"), "{observed}");
    let text = fs::read_to_string(repository().join(scenario)).unwrap();
    assert_eq!(field("text"), text.replace("\nlines = 2\n", "\nlines = 8\n"));
    assert_eq!(field("address"), "#lines=8");
    assert!(field("down").starts_with("With server server14 down from "), "{observed}");
    assert!(field("problem").starts_with("office-1993.toml:18:10: "), "{observed}");
    assert!(field("back").contains("2 lines per server"), "{observed}");
    // Any request from the page would have arrived by now.
    listener.set_nonblocking(true).unwrap();
    assert!(listener.accept().is_err(), "the page made a network request");
    assert_eq!(observed["rejected"], json!(true), "{observed}");
}

#[test]
fn each_trunk_has_its_own_slider() {
    let Some(browser) = find_browser() else { return };
    let folder = TempDir::new().unwrap();
    let page = build_page(&folder, &["run", "tests/fixtures/failover/two-sites.toml"]);
    let observed = drive_page(browser, &page, "sizeTrunk", &Json::Null);
    let field = |key: &str| observed[key].as_str().unwrap_or_else(|| panic!("{key}: {observed}"));
    assert_eq!(observed["labels"], json!(["Channels of sip-east", "Channels of sip-west"]));
    // Erlang B: 10 erlangs need 18 channels for 1 % blocking.
    assert!(field("down").contains("12 channels on sip-west are too few: "), "{observed}");
    assert!(field("down").ends_with("18 are needed."), "{observed}");
    assert!(field("unused").contains("not in use"), "{observed}");
    assert!(field("slid").contains("18 channels on sip-west "), "{observed}");
    assert!(field("text").contains("[trunks.sip-west]\nchannels = 18"), "{observed}");
    assert_eq!(field("address"), "#sip-west.channels=18&down=east");
}

/// Appends all scenario files under `folder` to `found`, recursively, and sorts the result.
fn find_scenarios(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            find_scenarios(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "toml") {
            found.push(path);
        }
    }
    found.sort();
}

#[test]
fn browser_results_match_the_command_line() {
    let Some(browser) = find_browser() else { return };
    let folder = TempDir::new().unwrap();
    let mut paths = Vec::new();
    find_scenarios(&repository().join("scenarios"), &mut paths);
    assert!(paths.len() > 20);
    let mut printed = BTreeMap::new();
    let mut requests = Vec::new();
    for path in &paths {
        let name = path.strip_prefix(repository()).unwrap().to_str().unwrap();
        // The page makes no reruns to test causes.
        let output = programs::faxsim().args(["run", name, "--causes=none"]).output().unwrap();
        printed.insert(name.to_owned(), String::from_utf8(output.stdout).unwrap());
        let text = fs::read_to_string(path).unwrap();
        requests.push(json!({ "do": "open", "name": name, "text": text }));
    }
    // The page embeds the logs that its scenario reads.
    let replay = "scenarios/replay/hylafax.toml";
    let page = build_page(&folder, &["run", replay]);
    let html = fs::read_to_string(&page).unwrap();
    let site = html.split("<script id=\"site\" type=\"application/json\">").nth(1).unwrap();
    let site: Json = serde_json::from_str(site.split("</script>").next().unwrap()).unwrap();
    assert!(html.contains("This page contains 9 faxes from a log") && !html.contains("5550304"));
    for request in requests.iter_mut().filter(|request| request["name"] == replay) {
        request["text"] = site["text"].clone();
    }
    let observed = drive_page(browser, &page, "printAll", &json!(requests));
    for (name, expected) in printed {
        assert!(expected.contains("digest "), "{name}: {expected}");
        assert_eq!(observed[&name].as_str(), Some(&*expected), "{name}");
    }
}
