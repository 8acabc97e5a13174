//! Tests that `faxsim check` explores the random choices of a node's first start, and logs them.

use std::fs;

use serde_json::Value as Json;

use super::protocol_gate::{assert_result, assert_searched_again};
use crate::cli::{CommandOutput, OFFICE, TestDir};
use crate::support::size::first_if_quick;
use crate::support::tools;

const DRAW: &str = include_str!("../../../fixtures/nodes/draw.py");
const SEARCH: &str = "check --faults 0 --losses 0 --json";

fn with_draw(source: &str) -> Option<TestDir> {
    let dir = TestDir::new(OFFICE);
    fs::write(dir.path("draw.py"), source).unwrap();
    tools::is_installed("python3").then_some(dir)
}

fn run(dir: &TestDir, arguments: &str, command_line: &str) -> CommandOutput {
    let node = format!("draw=python3 draw.py {arguments}");
    dir.run(command_line.split_whitespace().chain(["--node", &node]))
}

fn search(dir: &TestDir, arguments: &str, options: &str) -> Json {
    serde_json::from_str(&run(dir, arguments, &format!("{SEARCH} {options}")).stdout).unwrap()
}

#[test]
fn every_draw_is_found_and_replayed() {
    let Some(dir) = with_draw(DRAW) else { return };
    for draw in first_if_quick(2, (0..27).rev()) {
        let tickets = [draw / 9, draw / 3 % 3, draw % 3];
        let arguments = format!("3 {} {} {}", tickets[0], tickets[1], tickets[2]);
        let options = ["--servers 3", "--servers 3 --timed"][draw % 2];
        let result = search(&dir, &arguments, options);
        fs::write(dir.path("draw.log"), result["violations"][0]["log"].as_str().unwrap()).unwrap();
        assert_result(&run(&dir, &arguments, "replay draw.log"), 1, &format!("drew {tickets:?}"));
        // The log is not judged by a start that it does not have.
        assert_eq!(run(&dir, "3 0 0 0", "replay draw.log").code, i32::from(draw == 0));
    }
}

#[test]
fn only_draws_that_are_kept_multiply_the_states() {
    let Some(dir) = with_draw(DRAW) else { return };
    let plain = search(&dir, "1", "")["states"].as_u64().unwrap();
    assert_eq!(search(&dir, "3", "")["states"], 9 * plain);
    // Trying these 300^4 combinations one by one would never end.
    fs::write(dir.path("draw.py"), DRAW.replace("request[\"choices\"][0]", "0")).unwrap();
    assert_eq!(search(&dir, "300", "--servers 4")["verdict"], "passed");
}

#[test]
fn too_many_starts_leave_the_search_undecided() {
    let Some(dir) = with_draw(DRAW) else { return };
    assert_eq!(search(&dir, "10000", "--max-states 200")["verdict"], "undecided");
}

#[test]
fn log_whose_draw_is_no_longer_possible_is_searched_again() {
    let Some(dir) = with_draw(DRAW) else { return };
    let result = search(&dir, "3 2 2", "");
    fs::write(dir.path("draw.log"), result["violations"][0]["log"].as_str().unwrap()).unwrap();
    assert_result(&run(&dir, "2 1 1", "test draw.log"), 1, "drew [1, 1]");
    assert_searched_again(&run(&dir, "2", "test draw.log"));
}
