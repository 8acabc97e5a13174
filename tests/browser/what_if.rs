//! The page that answers back, opened from disk in a real browser: sliders change the answer and the text, all scenarios have
//! the results that the program has, and nothing leaves the page.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::{Value as Json, json};
use tempfile::TempDir;

use super::{browser, headless};

/// Does things in the page and says in the console what it has seen, as JSON.
const DRIVER: &str = include_str!("what-if.js");

/// The page of a scenario.
fn page(folder: &TempDir, options: &[&str]) -> PathBuf {
    let report = folder.path().join("report");
    let mut command = Command::new(env!("CARGO_BIN_EXE_faxsim"));
    let done = command.args(options).arg("--report").arg(&report).output().unwrap();
    let said = String::from_utf8_lossy(&done.stderr);
    assert!(matches!(done.status.code(), Some(0 | 1 | 5)), "{said}");
    report.join("what-if.html")
}

/// What is seen in a page by the driver's function of this name, in time as it passes.
fn seen(browser: &str, page: &Path, function: &str, given: &Json) -> Json {
    let script = format!("<script>{DRIVER}\ndrive({function}, {given})</script></body>");
    let driven = page.with_file_name("driven.html");
    fs::write(&driven, fs::read_to_string(page).unwrap().replace("</body>", &script)).unwrap();
    let profile = TempDir::new().unwrap();
    let mut command = headless(browser, &profile);
    command.args(["--remote-debugging-port=0", "--enable-logging=stderr"]);
    command.arg(format!("file://{}", driven.display()));
    let mut running = command.stderr(Stdio::piped()).process_group(0).spawn().unwrap();
    let said = BufReader::new(running.stderr.take().unwrap()).split(b'\n');
    let said = said.map(|line| String::from_utf8_lossy(&line.unwrap()).into_owned());
    let seen = said.filter(|line| line.contains(":CONSOLE")).find_map(|line| {
        eprintln!("{}", line.chars().take(500).collect::<String>());
        let (seen, _) = line.split_once("\"SEEN ")?.1.rsplit_once(" SEEN\"")?;
        Some(serde_json::from_str(seen).unwrap())
    });
    // The browser has processes of its own.
    let group = format!("-{}", running.id());
    Command::new("kill").args(["--", &group]).status().unwrap();
    running.wait().unwrap();
    seen.expect("the browser says what is seen")
}

#[test]
fn a_slider_changes_the_answer_and_the_text() {
    let Some(browser) = browser() else { return };
    let folder = TempDir::new().unwrap();
    let scenario = "scenarios/office-1993.toml";
    let page = page(&folder, &["run", scenario]);
    let octets = fs::metadata(&page).unwrap().len();
    assert!(octets < 1_500_000, "{octets} octets are much for a mail");
    let elsewhere = TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let address = format!("http://{}/", elsewhere.local_addr().unwrap());
    let seen = seen(browser, &page, "useIt", &json!(address));
    let said = |what: &str| seen[what].as_str().unwrap_or_else(|| panic!("{what}: {seen}"));
    assert!(said("first").contains("2 lines per server"), "{seen}");
    assert!(said("slid").contains("8 lines per server"), "{seen}");
    let text = fs::read_to_string(scenario).unwrap();
    assert_eq!(said("text"), text.replace("\nlines = 2\n", "\nlines = 8\n"));
    assert_eq!(said("address"), "#lines=8");
    assert!(said("down").starts_with("With server server14 down from "), "{seen}");
    assert!(said("problem").starts_with("office-1993.toml:18:10: "), "{seen}");
    assert!(said("back").contains("2 lines per server"), "{seen}");
    // Whoever asks has gone by now.
    elsewhere.set_nonblocking(true).unwrap();
    assert!(elsewhere.accept().is_err(), "something left the page");
    assert_eq!(seen["refused"], json!(true), "{seen}");
}

/// Every scenario below a folder.
fn scenarios(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            scenarios(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "toml") {
            found.push(path);
        }
    }
    found.sort();
}

#[test]
fn a_browser_has_the_results_that_the_program_has() {
    let Some(browser) = browser() else { return };
    let folder = TempDir::new().unwrap();
    let mut all = Vec::new();
    scenarios(Path::new("scenarios"), &mut all);
    assert!(all.len() > 20);
    let mut printed = BTreeMap::new();
    let mut given = Vec::new();
    for path in &all {
        let name = path.to_str().unwrap();
        let done = Command::new(env!("CARGO_BIN_EXE_faxsim")).args(["run", name]).output().unwrap();
        printed.insert(name.to_owned(), String::from_utf8(done.stdout).unwrap());
        let text = fs::read_to_string(path).unwrap();
        given.push(json!({ "do": "open", "name": name, "text": text }));
    }
    // Logs are carried into the page.
    let replay = "scenarios/replay/hylafax.toml";
    let page = page(&folder, &["run", replay]);
    let html = fs::read_to_string(&page).unwrap();
    let site = html.split("<script id=\"site\" type=\"application/json\">").nth(1).unwrap();
    let site: Json = serde_json::from_str(site.split("</script>").next().unwrap()).unwrap();
    assert!(html.contains("This page contains 9 faxes from a log") && !html.contains("5550304"));
    for request in given.iter_mut().filter(|request| request["name"] == replay) {
        request["text"] = site["text"].clone();
    }
    let seen = seen(browser, &page, "printAll", &json!(given));
    for (name, expected) in printed {
        assert!(expected.contains("digest "), "{name}: {expected}");
        assert_eq!(seen[&name].as_str(), Some(&*expected), "{name}");
    }
}
