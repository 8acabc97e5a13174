//! Tests that warm-ups, batches and seeds hide nothing without a word.

use super::{json_of, mentions};
use crate::cli::TestDir;

const SITE: &str = "length = '8 h'\nservers.fax = { count = 2, lines = 3 }\n\
    clients.desk = { count = 2, server = 'fax' }\n\
    documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
    [[traffic]]\nrate = '80 /h'\n";

const OUTAGE: &str =
    "[[faults]]\nname = 'breakdown'\npart = 'fax1.modem'\nat = '1 h'\nrepair-after = '1 h'\n";

const STUDY: &str = "compare office.toml --policy conventional,patent --replications 2";

#[test]
fn estimated_warm_up_ends_by_the_first_scheduled_change() {
    for change in [
        OUTAGE,
        "[[drains]]\nserver = 'fax1'\nat = '1 h'\nfor = '1 h'\n",
        "[[traffic]]\nat = '1 h'\nbatch = 200\n",
        "[[traffic]]\nstages = [{ at = '1 h', rate = '300 /h' }, { at = '2 h', rate = '0 /h' }]\n",
    ] {
        let dir = TestDir::new(&format!("{SITE}{change}"));
        let command = format!("{STUDY} --metric offered --vary load=0.8,1 --warm-up mser-5");
        let seconds = json_of(&dir, &command)["warm_up_s"].as_f64().unwrap();
        assert!(seconds <= 3_600.0, "{change}: {seconds}");
    }
}

#[test]
fn warm_up_that_covers_a_fault_gets_a_warning() {
    let dir = TestDir::new(&format!("{SITE}{OUTAGE}"));
    for (warm_up, is_covered) in [("90min", false), ("2h", true)] {
        let study = dir.faxsim(&format!("{STUDY} --warm-up {warm_up} --json")).json();
        assert_eq!(mentions(&study["warnings"].to_string(), "breakdown"), is_covered);
    }
}

#[test]
fn unused_seed_gets_a_note() {
    let site = SITE.replace("'8 h'", "'2 h'");
    let expectation = "[[expect]]\nthat = 'late < 900'\nreplications = 2\n";
    for (seed, has_note) in [("", false), ("seed = 7\n", true)] {
        let dir = TestDir::new(&format!("policy = 'conventional'\n{seed}{site}{expectation}"));
        let failover = "failover office.toml --part fax1 --at 30min --for 10min --replications 2";
        for command in [STUDY, "test office.toml", failover] {
            assert_eq!(dir.faxsim(command).stderr.contains("`seed = 7`"), has_note, "{command}");
        }
        assert_eq!(dir.faxsim("run office.toml --causes none").stderr, "");
    }
}

#[test]
fn interval_of_a_rare_count_starts_at_zero() {
    let rare_outage = OUTAGE
        .replace("at = '1 h'\nrepair-after", "mean-time-to-failure = '1 d'\nmean-time-to-repair");
    let expectation = "[[expect]]\nthat = 'late < 900'\nreplications = 10\n";
    let dir = TestDir::new(&format!("policy = 'conventional'\n{SITE}{rare_outage}{expectation}"));
    let text = dir.faxsim("test office.toml").expect_success();
    // The result of the claim ends with the bounds of its interval.
    let words = text.split(';').next().unwrap().split(' ');
    let numbers: Vec<f64> = words.filter_map(|word| word.parse().ok()).collect();
    assert!(matches!(numbers[..], [.., 0.0, high] if high > 0.0), "{text}");
}
