//! Tests that `faxsim plot` draws the values of the saved runs, as its options ask.

use std::collections::BTreeMap;
use std::fs;

use regex_lite::Regex;

use super::alternatives::site;
use super::assert_mentions;
use super::page::{number, rows};
use crate::cli::TestDir;
use crate::support::folders::Row;

const SWEEP: &str = "compare office.toml --policy conventional,patent,hardened --vary load=0.5,1,2 \
                     --replications 4 --set length=1h --out study";

fn after(command: &str) -> TestDir {
    let dir = TestDir::new(&site("conventional", 2));
    let output = dir.faxsim(command);
    assert_eq!(output.code, 0, "{}", output.stderr);
    dir
}

/// Returns the texts of the figure `name`.
fn labels(dir: &TestDir, name: &str) -> Vec<String> {
    let svg = fs::read_to_string(dir.path(name)).unwrap();
    let text = Regex::new(r"<text[^>]*>\n(.*)\n</text>").unwrap();
    text.captures_iter(&svg).map(|found| found[1].to_owned()).collect()
}

fn contents_of_study(dir: &TestDir) -> BTreeMap<String, Vec<u8>> {
    let names = crate::cli::file_names(&dir.path("study")).into_iter();
    names.map(|name| (name.clone(), fs::read(dir.path("study").join(name)).unwrap())).collect()
}

fn assert_same_value(drawn: &Row, summary: &Row) {
    let expected = number(summary, "mean");
    let difference = (number(drawn, "value") - expected).abs();
    assert!(difference <= 1e-5 * expected.abs().max(1.0), "{drawn:?} {summary:?}");
    assert!(number(drawn, "low") <= expected && expected <= number(drawn, "high"), "{drawn:?}");
}

#[test]
fn curves_have_the_means_of_a_study_that_judges_those_metrics() {
    let dir = after(SWEEP);
    let before = contents_of_study(&dir);
    dir.faxsim("plot study --y calls.made,wait.mean").expect_success();
    assert_eq!(contents_of_study(&dir), before);

    let judged = after(&format!("{SWEEP} --metric calls.made,wait.mean"));
    let summary = rows(&judged, "study/data/summary.csv");
    let drawn = rows(&dir, "figure.csv");
    assert_eq!(drawn.len(), 2 * 3 * 3);
    for value in &drawn {
        let is_same = |row: &&Row| {
            (&row["metric"], &row["policy"]) == (&value["group"], &value["series"])
                && (number(row, "load") - number(value, "x")).abs() < 1e-9
        };
        assert_same_value(value, summary.iter().find(is_same).unwrap());
    }
    let labels = labels(&dir, "figure.svg");
    for policy in ["conventional", "patent", "hardened"] {
        assert_eq!(labels.iter().filter(|label| *label == policy).count(), 1, "one legend");
    }
}

#[test]
fn study_without_a_sweep_gives_a_dot_for_each_policy() {
    let dir = after(
        "compare office.toml --policy conventional,hardened --metric wait.mean --replications 4 --out study",
    );
    dir.faxsim("plot study --y wait.mean -o dots.svg").expect_success();
    let mut summary = rows(&dir, "study/data/summary.csv");
    summary.retain(|row| row["metric"] == "wait.mean");
    let drawn = rows(&dir, "dots.csv");
    assert_eq!(drawn.len(), 2);
    for (value, row) in drawn.iter().zip(&summary) {
        assert_eq!((&value["series"], value["x"].as_str()), (&row["policy"], ""));
        assert_same_value(value, row);
    }
}

#[test]
fn options_choose_labels_policies_ranges_and_size() {
    let dir = after(SWEEP);
    let options = [
        ["--y", "calls.made:Calls <made>"],
        ["--x", "load:Offered load"],
        ["--policy", "hardened:Ours,conventional"],
        ["--range", "calls.made=1..10000"],
        ["--log", "y"],
        ["--only", "load >= 1"],
        ["--size", "100x70"],
    ];
    dir.run(["plot", "study"].iter().chain(options.as_flattened())).expect_success();
    let labels = labels(&dir, "figure.svg");
    for label in ["Offered load", "Ours", "conventional", "10", "100"] {
        assert!(labels.iter().any(|drawn| drawn == label), "{label}: {labels:?}");
    }
    assert!(labels.iter().any(|label| label.starts_with("Calls &lt;made&gt;")), "{labels:?}");
    let drawn = rows(&dir, "figure.csv");
    let points: Vec<_> = drawn.iter().map(|row| (&*row["series"], &*row["x"])).collect();
    assert_eq!(
        points,
        [("Ours", "1"), ("Ours", "2"), ("conventional", "1"), ("conventional", "2")]
    );
    let svg = fs::read_to_string(dir.path("figure.svg")).unwrap();
    let size = Regex::new(r#"width="([\d.]+)mm" height="([\d.]+)mm""#).unwrap();
    let size = size.captures(&svg).unwrap();
    for (length, expected) in [(&size[1], 100.0), (&size[2], 70.0)] {
        assert!((length.parse::<f64>().unwrap() - expected).abs() < 0.3, "{size:?}");
    }
}

#[test]
fn mistakes_are_named_and_nothing_is_written() {
    let dir = after(SWEEP);
    let before = dir.file_names();
    for (arguments, names) in [
        ("nowhere --y late", &["nowhere"][..]),
        ("study --y load_balanse", &["load_balanse", "load_balance"]),
        ("study --y late --x s.lines", &["s.lines", "load"]),
        ("study --y late --policy ranked", &["ranked", "hardened"]),
        ("study --y late --range late=5..1", &["late=5..1"]),
        ("study --y late --range late=0..9 --log late", &["late=0..9"]),
        ("study --y wait.mean --range y=1..9", &["y=1..9"]),
        ("study --y late --only load==7", &["load==7"]),
        ("study --y late -o figure.gif", &["figure.gif"]),
        ("study --y late,undelivered,wait.mean,calls.made --size 60x40", &["--size"]),
    ] {
        assert_mentions(&dir.faxsim(&format!("plot {arguments}")).expect_error(2), names);
    }
    assert_mentions(
        &dir.faxsim("plot study --y outage.service_back_after").expect_error(4),
        &["outage.service_back_after"],
    );
    assert_eq!(dir.file_names(), before);
}

#[test]
fn only_unchanged_files_of_an_earlier_plot_are_replaced() {
    let dir = after(SWEEP);
    dir.faxsim("plot study --y wait.mean").expect_success();
    dir.faxsim("plot study --y calls.made").expect_success();
    assert_eq!(rows(&dir, "figure.csv")[0]["group"], "calls.made");
    let read = |name: &str| fs::read_to_string(dir.path(name)).unwrap();
    for edited in ["figure.csv", "figure.svg"] {
        let original = read(edited);
        fs::write(dir.path(edited), original.replace("patent", "theirs")).unwrap();
        let before = ["figure.csv", "figure.svg"].map(read);
        assert_mentions(&dir.faxsim("plot study --y wait.mean").expect_error(2), &[edited]);
        assert_eq!(["figure.csv", "figure.svg"].map(read), before);
        fs::write(dir.path(edited), original).unwrap();
    }
}

/// Returns the markup of the markers of the only curve in `figure.svg`, relative to their first corner.
fn style_of_curve(dir: &TestDir) -> Vec<String> {
    let svg = fs::read_to_string(dir.path("figure.svg")).unwrap();
    let marker = Regex::new(r#"stroke="(#\w+)" stroke-width="14"(?: points="([^"]*)")?"#).unwrap();
    let mut styles = Vec::new();
    for found in marker.captures_iter(&svg) {
        let text = found.get(2).map_or("", |points| points.as_str());
        let corners: Vec<i32> =
            text.split([' ', ',']).filter_map(|number| number.parse().ok()).collect();
        let relative: Vec<_> =
            corners.iter().enumerate().map(|(index, value)| value - corners[index % 2]).collect();
        styles.push(format!("{} {relative:?}", &found[1]));
    }
    styles.dedup();
    styles
}

#[test]
fn policy_has_the_same_style_in_any_study() {
    let policies = ["conventional", "patent", "hardened", "shared-queue", "patent/gossip"];
    let mut reversed = policies;
    reversed.reverse();
    let mut seen = BTreeMap::new();
    for order in [&policies[..], &reversed, &policies[1..3]] {
        let dir = after(&format!(
            "compare office.toml --policy {} --vary load=1,2 --replications 2 --set length=20min --out study",
            order.join(",")
        ));
        for &policy in order {
            dir.faxsim(&format!("plot study --y calls.made --policy {policy}")).expect_success();
            let style = style_of_curve(&dir);
            assert_eq!(style.len(), 1, "{policy}: {style:?}");
            assert_eq!(*seen.entry(policy).or_insert_with(|| style.clone()), style, "{policy}");
        }
    }
    let mut styles: Vec<_> = seen.values().collect();
    styles.sort();
    styles.dedup();
    assert_eq!(styles.len(), policies.len());
}
