//! Tests that a study prefers the alternative whose faxes arrive, and that names do not affect it.

use std::fmt::Write as _;
use std::fs;

use rand::seq::SliceRandom as _;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::json;

use super::alternatives::{site, two_files};
use crate::cli::TestDir;
use crate::support::size::quick_or_full;

/// With few `dials`, outgoing faxes fail during the outage, which leaves the lines free for callers.
fn trunk_outage(dials: u32, rate: u32) -> String {
    format!(
        "policy = 'conventional'\nlength = '4 h'\nservers.fax = {{ lines = 8, dials = {dials} }}\ntrunks.sip.channels = 10\n\
         documents.letter = {{ pages = ['itu1'], holding-time = {{ exponential = '90 s' }} }}\n\
         traffic = [{{ rate = '{rate} /h' }}, {{ from = 'remote', rate = '40 /h' }}]\n\
         faults = [{{ part = 'sip', at = '1 h', repair-after = '50 min' }}]\n"
    )
}

#[test]
fn default_ranking_prefers_the_file_with_fewer_undelivered_faxes() {
    let mut random = ChaCha8Rng::seed_from_u64(3);
    for _ in 0..quick_or_full(2, 20) {
        let mut dials = [random.random_range(2..5), random.random_range(12..20)];
        dials.shuffle(&mut random);
        let rate = random.random_range(80..140);
        let dir = two_files(&trunk_outage(dials[0], rate), &trunk_outage(dials[1], rate));
        let text = dir.faxsim("compare old.toml new.toml --fax-records faxes.csv").stdout;
        let mut undelivered = [0; 2];
        for fax in fs::read_to_string(dir.path("faxes.csv")).unwrap().lines().skip(1) {
            undelivered[usize::from(fax.contains("new.toml"))] +=
                u32::from(!fax.contains(",delivered,") && !fax.contains(",in_flight,"));
        }
        let best = if undelivered[0] < undelivered[1] { "old" } else { "new" };
        assert!(text.starts_with(&format!("{best}.toml is best")), "{undelivered:?}: {text}");
    }
}

#[test]
fn headline_says_if_the_leader_in_a_named_metric_delivers_fewer_faxes() {
    let dir = two_files(&trunk_outage(12, 120), &trunk_outage(3, 120));
    for (metrics, headline) in [
        ("rejected,failed", "new.toml delivers fewer faxes than old.toml"),
        ("late", "new.toml delivers fewer faxes than old.toml"),
        ("lost", "new.toml delivers fewer faxes than old.toml"),
        ("failed", "old.toml is best"),
        ("delivered", "old.toml is best"),
    ] {
        let text =
            dir.faxsim(&format!("compare old.toml new.toml --metric {metrics} --out runs")).stdout;
        assert!(text.starts_with(headline), "{text}");
    }
}

/// Returns a site with four clients, which have these `names` and are written in this `order`.
fn departments(names: [&str; 4], order: [usize; 4]) -> String {
    let mut text =
        "policy = 'conventional'\nlength = '2 h'\nservers.s = { count = 3, lines = 1 }\n"
            .to_owned();
    for client in order {
        writeln!(text, "clients.{}.server = 's{}'", names[client], client % 3 + 1).unwrap();
    }
    let readers: Vec<_> =
        order.iter().filter(|&&client| client > 0).map(|&client| names[client]).collect();
    format!(
        "{text}traffic = [{{ rate = '40 /h' }}, {{ from = '{}', rate = '30 /h' }}, {{ to = {readers:?}, rate = '50 /h' }}]\n",
        names[0]
    )
}

#[test]
fn renamed_and_reordered_clients_get_the_same_faxes() {
    let (mut random, mut order) = (ChaCha8Rng::seed_from_u64(4), [0, 1, 2, 3]);
    let mut names = ["a", "b", "c", "d", "e", "f", "g"];
    let old = departments(["a", "b", "c", "d"], order);
    let command = "compare old.toml new.toml --replications 3 --metric s1.sent,s2.sent,s3.received,calls.busy --json";
    for _ in 0..quick_or_full(10, 100) {
        names.shuffle(&mut random);
        order.shuffle(&mut random);
        let new = departments(*names.first_chunk().unwrap(), order);
        let study = two_files(&old, &new).faxsim(command).json();
        assert_eq!(study["file_changes"][0]["same_traffic"], true, "{new}");
        for gap in study["variation_differences"].as_array().unwrap() {
            assert_eq!(gap["difference"]["interval"], json!([0.0, 0.0]), "{new}");
        }
    }
    for names in [["a", "b", "c", "d"], ["w", "x", "y", "z"]] {
        // The two clients keep their servers, but exchange their traffic.
        let new = departments([names[1], names[0], names[2], names[3]], order);
        let traffic = new.lines().last().unwrap();
        let site = departments(names, order);
        let study = two_files(&old, &site.replace(site.lines().last().unwrap(), traffic))
            .faxsim(command)
            .json();
        assert_eq!(study["file_changes"][0]["same_traffic"], false);
    }
}

#[test]
fn page_has_two_charts_of_fairness_only_if_they_differ() {
    for (lines, is_shown) in [(2, false), (5, true)] {
        let dir = TestDir::new(&site("conventional", 2));
        dir.faxsim(&format!(
            "compare office.toml --replications 2 --set s1.lines={lines} --report study"
        ))
        .expect_success();
        let page = fs::read_to_string(dir.path("study/index.html")).unwrap();
        assert_eq!(page.contains("jain.carried-means"), is_shown);
        assert!(page.contains("jain.line_utilisation-means"));
    }
}

#[test]
fn no_alternative_is_the_worst_in_a_tie() {
    let dir = two_files(&trunk_outage(3, 120), &trunk_outage(3, 120));
    let text =
        dir.faxsim("compare old.toml new.toml --metric failed --replications 3").expect_success();
    assert!(text.contains("Failed faxes: ") && !text.contains("worst"), "{text}");
}
