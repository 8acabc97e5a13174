//! Tests that the page of a study, and the data of its charts, agree with its other results.

use std::collections::BTreeMap;
use std::fs;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use regex_lite::Regex;

use super::alternatives::two_files;
use super::{json_of, texts};
use crate::cli::{TestDir, file_names};
use crate::support::size::first_if_quick;

type Row = BTreeMap<String, String>;

/// Returns a site of three servers, of which only the first has faxes of its own.
pub(super) fn one_busy_server(faxes_per_hour: u32) -> String {
    format!(
        "length = '3 h'\nservers.s = {{ count = 3, lines = 2, imaging-rate = '10 Gbit/s' }}\n\
         clients.pc.server = 's1'\ndocuments.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
         traffic = [{{ rate = '{faxes_per_hour} /h' }}]\n"
    )
}

pub(super) fn rows(dir: &TestDir, file: &str) -> Vec<Row> {
    csv::Reader::from_path(dir.path(file)).unwrap().into_deserialize().map(Result::unwrap).collect()
}

pub(super) fn number(row: &Row, column: &str) -> f64 {
    row[column].parse().unwrap()
}

pub(super) fn page(dir: &TestDir) -> String {
    fs::read_to_string(dir.path("study/index.html")).unwrap().replace('\u{a0}', " ")
}

#[test]
fn headline_names_the_winner_first_in_either_order_and_one_table_is_open() {
    let heading = Regex::new("<h1>(.*?)</h1>").unwrap();
    for (policies, rate, advantage) in [
        ("conventional,patent", 75, "outgoing.delivery_time.p95"),
        ("patent,conventional", 200, "outgoing.within(10 min)"),
    ] {
        let dir = TestDir::new(&one_busy_server(rate));
        let command = format!("compare office.toml --policy {policies} --replications 5");
        let study = json_of(&dir, &format!("{command} --report study"));
        assert_eq!(texts(&study["rankings"][0]["behind"], "metric"), [advantage]);
        let page = page(&dir);
        let headline = &heading.captures(&page).unwrap()[1];
        let positions = ["patent", "conventional"].map(|name| headline.find(name).unwrap());
        assert!(positions.is_sorted(), "{headline}");
        assert_eq!(page.split("<details>").next().unwrap().matches("<table").count(), 1);
    }
}

#[test]
fn chart_data_agree_with_the_metrics_of_the_same_runs() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    for policy in first_if_quick(1, ["patent", "hardened", "ranked"]) {
        let dir = TestDir::new(&one_busy_server(random.random_range(80..200)));
        let study = format!("compare office.toml --policy conventional,{policy} --replications 2");
        dir.faxsim(&format!("{study} --report study")).expect_success();
        dir.faxsim(&format!("{study} --metric waiting.mean --out plain")).expect_success();

        for load in rows(&dir, "study/data/servers.csv") {
            let expected = if load["server"] == "s1" { "0" } else { &load["sent"] };
            assert_eq!(load["sent_for_peers"], expected, "{load:?}");
        }
        let mut first_runs = rows(&dir, "plain/data/runs.csv");
        first_runs.retain(|row| row["seed"] == "1" && row["metric"] == "waiting.mean");
        assert_eq!(first_runs.len(), 2);
        for run in first_runs {
            let mut intervals = rows(&dir, "study/data/timeline.csv");
            intervals.retain(|row| row["policy"] == run["policy"]);
            let mean = intervals.iter().map(|row| number(row, "value")).sum::<f64>()
                / intervals.len() as f64;
            assert!((mean - number(&run, "value")).abs() < 0.05, "{mean}: {run:?}");
        }
    }
}

#[test]
fn queue_is_left_out_if_the_first_run_is_too_long_or_cannot_be_repeated() {
    let study = "compare office.toml --policy conventional,patent --replications 2 --report study";
    let has_queue = |dir: &TestDir| page(dir).contains("charts/first-run.csv");
    for option in ["--batches 2", "--set length=30d --set load=0.001"] {
        let dir = TestDir::new(&one_busy_server(100));
        assert_eq!(dir.faxsim(&format!("{study} {option}")).code, 0);
        assert!(!has_queue(&dir), "{option}");
    }
    let dir = TestDir::new(&one_busy_server(100));
    dir.faxsim(study).expect_success();
    let first = page(&dir);
    dir.faxsim("merge study --report").expect_success();
    assert!(has_queue(&dir) && page(&dir) == first);
    fs::remove_file(dir.path("study/scenario.toml")).unwrap();
    dir.faxsim("merge study --report").expect_success();
    assert!(!has_queue(&dir));
}

#[test]
fn panels_of_files_or_a_second_key_stand_side_by_side_in_one_figure() {
    let site = one_busy_server(100);
    for (subject, titles) in [
        ("old.toml new.toml", &["old.toml", "new.toml"][..]),
        ("old.toml --vary s.lines=1..3", &["Lines of s: 1", "Lines of s: 2", "Lines of s: 3"]),
    ] {
        let dir = two_files(&site, &site.replace("lines = 2", "lines = 3"));
        dir.faxsim(&format!(
            "compare {subject} --policy conventional,patent --vary load=0.5,1 --metric wait.mean \
             --replications 2 --set length=1h --report study --figure-size 170x60"
        ))
        .expect_success();
        assert!(file_names(&dir.path("study")).iter().all(|name| !name.contains("wait.mean-part")));
        let svg = fs::read_to_string(dir.path("study/charts/wait.mean.svg")).unwrap();
        let bold = Regex::new(r#"<text x="\d+" y="(\d+)"[^>]*"bold">\n(.*)\n"#).unwrap();
        let panels: Vec<_> = bold.captures_iter(&svg).collect();
        assert_eq!(panels.iter().map(|panel| &panel[2]).collect::<Vec<_>>(), titles);
        assert!(panels.iter().all(|panel| panel[1] == panels[0][1]), "all are at one height");
        assert!(svg.contains("\nconventional\n") && svg.contains("\npatent\n"));
    }
}
