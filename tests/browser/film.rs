//! Films in a real browser: what they show of servers is so in the run, and they do what a user asks for.

use std::collections::hash_map::RandomState;
use std::fs;
use std::hash::{BuildHasher, Hasher};
use std::path::{Path, PathBuf};
use std::process::Command;

use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{Observer, Simulation};
use faxsim::units::Time;
use serde_json::Value as Json;
use tempfile::TempDir;

use super::{browser, shown};

/// Does things in the page and says in the end what it has seen, as JSON.
const DRIVER: &str = include_str!("drive.js");

/// A browser that runs by a page's own time may draw nothing for long: frames go by that time, too.
const FRAMES: &str = "<script>requestAnimationFrame = draw => setTimeout(() => draw(performance.now()), 16);</script></head>";

/// The film of a run, which this verb makes.
fn film(folder: &TempDir, verb: &str, scenario: &str) -> PathBuf {
    let report = folder.path().join("report");
    let mut command = Command::new(env!("CARGO_BIN_EXE_faxsim"));
    let done = command.args([verb, scenario, "--report"]).arg(&report).output().unwrap();
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    report.join("film.html")
}

/// What is seen in a film at these instants, in milliseconds, and when a user plays with it.
fn seen(browser: &str, film: &Path, instants: &[u64]) -> Json {
    let script = format!("<script>const INSTANTS = {instants:?};\n{DRIVER}</script></body>");
    let text = fs::read_to_string(film).unwrap().replace("</head>", FRAMES);
    let driven = film.with_file_name("driven.html");
    fs::write(&driven, text.replace("</body>", &script)).unwrap();
    let (page, errors) = shown(browser, &driven, false, 20);
    assert_eq!(errors, [""; 0], "{}", film.display());
    let said = page.split("<pre id=\"seen\">").nth(1).and_then(|rest| rest.split("</pre>").next());
    serde_json::from_str(said.unwrap_or_else(|| panic!("nothing was seen: {page}"))).unwrap()
}

/// Ten whole milliseconds of a run, from a seed that is printed; `FAXSIM_FILM_SEED` draws the same again.
fn instants(length: u64) -> Vec<u64> {
    let given = std::env::var("FAXSIM_FILM_SEED").ok().and_then(|seed| seed.parse().ok());
    let seed: u64 = given.unwrap_or_else(|| RandomState::new().build_hasher().finish());
    eprintln!("FAXSIM_FILM_SEED={seed}");
    // SplitMix64.
    let draw = |number: u64| {
        let mut z = seed.wrapping_add(number.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (z ^ (z >> 31)) % length
    };
    let mut instants: Vec<_> = (1..=10).map(draw).collect();
    instants.sort_unstable();
    instants
}

/// Of each instant and server: busy lines, documents that wait, octets stored.
fn levels(scenario: &Scenario, instants: &[u64]) -> Vec<Vec<[u64; 3]>> {
    let mut nobody = ();
    let observer: &mut dyn Observer = &mut nobody;
    let mut run = Simulation::new(scenario, observer);
    let at = |instant: &u64| {
        while run.advance(Time::from_nanos(instant * 1_000_000)) {}
        let of = |server: usize| {
            let levels = run.levels(server.into());
            [levels.lines_busy.into(), levels.waiting, levels.stored.get()]
        };
        (0..scenario.servers.len()).map(of).collect()
    };
    instants.iter().map(at).collect()
}

#[track_caller]
fn check(verb: &str, path: &str) {
    let Some(browser) = browser() else { return };
    let folder = TempDir::new().unwrap();
    let film = film(&folder, verb, path);
    assert!(fs::metadata(&film).unwrap().len() < 2 << 20, "more than 2 MiB");
    let scenario = scenario::load(Path::new(path), &Overrides::default()).unwrap().scenario;
    let instants = instants(scenario.length.as_nanos() / 1_000_000);
    let seen = seen(browser, &film, &instants);
    let expected = serde_json::to_value(levels(&scenario, &instants)).unwrap();
    assert_eq!(seen["levels"], expected, "{path} at {instants:?}");
    assert_eq!(seen["plays"], true, "it plays by itself, and stops: {seen}");
    assert!(seen["takeover"].as_str().unwrap().contains(" over to "), "{seen}");
    let story = seen["story"].as_array().unwrap();
    let name = format!("ob {}", seen["followed"]);
    let is_about_it = |line: &Json| line.as_str().unwrap().contains(&name);
    assert!(story.len() > 4 && story.iter().all(is_about_it), "{seen}");
    assert!(seen["most"].as_u64().unwrap() <= 40, "too much is drawn at once: {seen}");
    let first = format!("{}: ", scenario.servers[0].name);
    assert!(seen["server"].as_str().unwrap().starts_with(&first), "{seen}");
}

#[test]
#[ignore = "needs Chromium"]
fn the_film_of_a_takeover_is_what_happens() {
    check("trace", "scenarios/seed/embodiment-4.toml");
}

#[test]
#[ignore = "needs Chromium"]
fn the_film_of_an_office_day_is_what_happens() {
    check("run", "scenarios/office-1993.toml");
}

#[test]
#[ignore = "a day of 80,000 events, and a hundred servers"]
fn films_of_large_networks_are_what_happens() {
    check("run", "scenarios/hospital-2026.toml");
    check("run", "tests/fixtures/hundred-servers.toml");
}
