//! Tests the analysis of replayed logs, and that headroom is about inputs that were really scaled.

use std::fmt::Write as _;
use std::fs;

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::Value as Json;

use crate::cli::TestDir;
use crate::support::size::quick_or_full;

const SITE: &str = "equipment = '1993'\nlength = '2 h'\nservers.fax.lines = 1\nclients.pc = {}\nfacsimiles.far.lines = 9\n\
    targets = ['outgoing.spent.line < 30 s']\n";

fn headroom(dir: &TestDir) -> Vec<Json> {
    let plan = dir.faxsim("plan office.toml --replications 20 --json").json();
    plan["situations"][0]["headroom"].as_array().unwrap().clone()
}

#[test]
fn replay_has_headroom_only_for_what_its_log_leaves_open() {
    for length in ["count = 2", "holding-time = '1 min'"] {
        let document = format!("documents.letter = {{ pages = ['itu1'], {length} }}");
        let dir = TestDir::new(&format!("{SITE}{document}\ntraffic = [{{ log = 'faxes.csv' }}]"));
        let mut names = "at,from,to,document\n".to_owned();
        let mut calls = "start,direction,duration,pages\n".to_owned();
        for minute in (10..60).step_by(2) {
            writeln!(names, "{minute} min,pc,far,letter").unwrap();
            writeln!(calls, "2026-03-02 09:{minute}:00,outbound,60,2").unwrap();
        }
        for (log, expected) in [(names, 1), (calls, 0)] {
            fs::write(dir.path("faxes.csv"), log).unwrap();
            assert_eq!(headroom(&dir).len(), expected, "{length}");
        }
    }
}

#[test]
fn headroom_of_a_fixed_page_count_is_what_plain_runs_find() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    for _ in 0..quick_or_full(4, 30) {
        let pages = random.random_range(1..=3);
        let interval = 25 + 19 * pages + random.random_range(0..20 * pages);
        let dir = TestDir::new(&format!(
            "{SITE}documents.letter = {{ pages = ['itu1'], count = {pages} }}\ntraffic = [{{ interval = '{interval} s' }}]"
        ));
        let headroom = &headroom(&dir)[0];
        for (field, is_met) in [("met_at_factor", true), ("missed_at_factor", false)] {
            let scaled = headroom[field].as_f64().unwrap() * f64::from(pages);
            assert!((scaled - scaled.round()).abs() < 1e-3, "{headroom}");
            let run = dir
                .faxsim(&format!("run office.toml --set letter.count={scaled:.0} --json"))
                .json();
            assert_eq!(run["metrics"]["outgoing.spent.line"].as_f64().unwrap() < 30.0, is_met);
        }
    }
}

#[test]
fn generated_replay_uses_the_clients_and_fax_machines_that_it_declares() {
    let dir = TestDir::new("");
    let mut log = "start,direction,duration,pages\n".to_owned();
    for minute in 10..30 {
        let direction = ["inbound", "outbound"][minute % 2];
        writeln!(log, "2026-03-02 09:{minute}:05,{direction},40,1").unwrap();
    }
    fs::write(dir.path("calls.csv"), log).unwrap();
    dir.faxsim("new site.toml --replay --from-log calls.csv");
    for (set, delivered) in
        [("others.busy=0", 20), ("others.busy=1", 10), ("clients-of-server1.read-after=9d", 10)]
    {
        let run =
            dir.faxsim(&format!("run site.toml --set server1.lines=20 --set {set} --json")).json();
        assert_eq!(run["faxes"]["delivered"], delivered, "{set}");
    }
}
