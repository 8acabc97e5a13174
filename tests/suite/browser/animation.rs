//! Plays animations in a real browser, and checks that they show the simulated server state and
//! respond to their controls.

use std::collections::hash_map::RandomState;
use std::fs;
use std::hash::{BuildHasher, Hasher};
use std::path::{Path, PathBuf};

use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{Observer, Simulation};
use faxsim::units::Time;
use serde_json::Value as Json;
use tempfile::TempDir;

use super::{find_browser, render_page};
use crate::support::{programs, repository};

/// A script that operates the page and then writes its observations into the DOM as JSON:
///
/// - `levels`: the load of each server at each requested time, in the form of [`simulated_levels`].
/// - `plays`: whether the animation starts by itself and can be paused.
/// - `takeover`: the caption at the moment when a server hands a fax over to a peer.
/// - `followed`: the job number of a fax that the script clicks on.
/// - `story`: the lines of the event log that is shown for that fax.
/// - `server`: the text shown for a clicked server.
/// - `most`: the largest number of tokens (moving symbols) on screen at once.
const DRIVER: &str = include_str!("drive.js");

/// A script that drives animation frames from a timer, because when its clock is fast-forwarded
/// (`--virtual-time-budget`) the browser may not paint for a long while. It ends with `</head>`,
/// the tag that it replaces.
const TIMER_FRAMES_SCRIPT: &str = "<script>requestAnimationFrame = draw => setTimeout(() => draw(performance.now()), 16);</script></head>";

/// Runs `subcommand` with `--report` and returns the path of the animation page.
fn build_animation(folder: &TempDir, subcommand: &str, scenario_path: &str) -> PathBuf {
    let report = folder.path().join("report");
    let mut command = programs::faxsim();
    let output =
        command.args([subcommand, scenario_path, "--report"]).arg(&report).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    report.join("film.html")
}

/// Runs [`DRIVER`] on `animation_page` and returns the driver's observations: the state at each of
/// `times_ms`, and the responses to the controls.
fn drive_animation(browser: &str, animation_page: &Path, times_ms: &[u64]) -> Json {
    let script = format!("<script>const INSTANTS = {times_ms:?};\n{DRIVER}</script></body>");
    let text = fs::read_to_string(animation_page).unwrap().replace("</head>", TIMER_FRAMES_SCRIPT);
    let instrumented = animation_page.with_file_name("driven.html");
    fs::write(&instrumented, text.replace("</body>", &script)).unwrap();
    let (dom, console_messages) = render_page(browser, &instrumented, false, 20);
    assert_eq!(console_messages, [""; 0], "{}", animation_page.display());
    let json = dom.split("<pre id=\"seen\">").nth(1).and_then(|rest| rest.split("</pre>").next());
    serde_json::from_str(json.unwrap_or_else(|| panic!("the driver reported nothing: {dom}")))
        .unwrap()
}

/// Returns ten sorted random times below `length_ms`. Prints the seed; set `FAXSIM_FILM_SEED` to it
/// to get the same times again.
fn random_times_ms(length_ms: u64) -> Vec<u64> {
    let env_seed = std::env::var("FAXSIM_FILM_SEED").ok().and_then(|seed| seed.parse().ok());
    let seed: u64 = env_seed.unwrap_or_else(|| RandomState::new().build_hasher().finish());
    eprintln!("FAXSIM_FILM_SEED={seed}");
    // SplitMix64.
    let sample = |index: u64| {
        let mut z = seed.wrapping_add(index.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (z ^ (z >> 31)) % length_ms
    };
    let mut times_ms: Vec<_> = (1..=10).map(sample).collect();
    times_ms.sort_unstable();
    times_ms
}

/// Simulates `scenario` and returns `[busy lines, documents waiting for a line, stored octets]`,
/// indexed by the position in `times_ms` and then by server.
fn simulated_levels(scenario: &Scenario, times_ms: &[u64]) -> Vec<Vec<[u64; 3]>> {
    let mut no_observer = ();
    let observer: &mut dyn Observer = &mut no_observer;
    let mut simulation = Simulation::new(scenario, observer);
    let levels_at = |time_ms: &u64| {
        while simulation.advance(Time::from_nanos(time_ms * 1_000_000)) {}
        let server_levels = |server: usize| {
            let levels = simulation.levels(server.into());
            [levels.lines_busy.into(), levels.waiting, levels.stored.get()]
        };
        (0..scenario.servers.len()).map(server_levels).collect()
    };
    times_ms.iter().map(levels_at).collect()
}

/// Animates the scenario at `path` with `subcommand`, compares the animation with the simulation at
/// ten random times, and checks its controls.
#[track_caller]
fn check_animation(subcommand: &str, path: &str) {
    let Some(browser) = find_browser() else { return };
    let folder = TempDir::new().unwrap();
    let animation = build_animation(&folder, subcommand, path);
    assert!(fs::metadata(&animation).unwrap().len() < 2 << 20, "more than 2 MiB");
    let scenario =
        scenario::load(&repository().join(path), &Overrides::default()).unwrap().scenario;
    let times_ms = random_times_ms(scenario.length.as_nanos() / 1_000_000);
    let observed = drive_animation(browser, &animation, &times_ms);
    let expected = serde_json::to_value(simulated_levels(&scenario, &times_ms)).unwrap();
    assert_eq!(observed["levels"], expected, "{path} at {times_ms:?}");
    assert_eq!(observed["plays"], true, "the animation must autoplay and pause: {observed}");
    assert!(observed["takeover"].as_str().unwrap().contains(" over to "), "{observed}");
    let story = observed["story"].as_array().unwrap();
    // "ob" is "job" without its first letter, so that the label matches both "Job" and "job".
    let job_label = format!("ob {}", observed["followed"]);
    let mentions_job = |line: &Json| line.as_str().unwrap().contains(&job_label);
    assert!(story.len() > 4 && story.iter().all(mentions_job), "{observed}");
    assert!(
        observed["most"].as_u64().unwrap() <= 40,
        "too many tokens on screen at once: {observed}"
    );
    let server_prefix = format!("{}: ", scenario.servers[0].name);
    assert!(observed["server"].as_str().unwrap().starts_with(&server_prefix), "{observed}");
}

#[test]
#[ignore = "needs Chromium"]
fn takeover_animation_matches_simulation() {
    check_animation("trace", "scenarios/seed/embodiment-4.toml");
}

#[test]
#[ignore = "needs Chromium"]
fn office_day_animation_matches_simulation() {
    check_animation("run", "scenarios/office-1993.toml");
}

#[test]
#[ignore = "animates a day of 80,000 events, and a hundred servers"]
fn large_network_animations_match_simulation() {
    check_animation("run", "scenarios/hospital-2026.toml");
    check_animation("run", "tests/fixtures/hundred-servers.toml");
}
