//! Tests that a study prefers the alternative whose faxes arrive, and that names do not affect it.

use std::fmt::Write as _;
use std::fs;

use rand::seq::SliceRandom as _;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::json;

use super::alternatives::{site, two_files};
use super::{best, is_undecided, json_of, texts};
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
    for _ in 0..quick_or_full(1, 20) {
        let mut dials = [random.random_range(2..5), random.random_range(12..20)];
        dials.shuffle(&mut random);
        let rate = random.random_range(80..140);
        let dir = two_files(&trunk_outage(dials[0], rate), &trunk_outage(dials[1], rate));
        let runs = quick_or_full(5, 20);
        let command = format!("compare old.toml new.toml --replications {runs}");
        let study = json_of(&dir, &format!("{command} --fax-records faxes.csv"));
        let mut undelivered = [0; 2];
        for fax in fs::read_to_string(dir.path("faxes.csv")).unwrap().lines().skip(1) {
            undelivered[usize::from(fax.contains("new.toml"))] += u32::from(
                !fax.contains(",delivered,")
                    && !fax.contains(",unread,")
                    && !fax.contains(",in_progress,"),
            );
        }
        let winner =
            if undelivered[0] < undelivered[1] { "file=old.toml" } else { "file=new.toml" };
        assert_eq!(best(&study, "variation"), [winner], "{undelivered:?}");
    }
}

#[test]
fn leader_in_a_named_metric_is_marked_if_it_delivers_fewer_faxes() {
    let dir = two_files(&trunk_outage(12, 120), &trunk_outage(3, 120));
    for (metrics, delivers_fewer) in [
        ("rejected,failed", true),
        ("late", true),
        ("lost", true),
        ("failed", false),
        ("delivered", false),
    ] {
        let command = format!("compare old.toml new.toml --metric {metrics} --replications 5");
        let study = json_of(&dir, &command);
        let shortfall = &study["rankings"][0]["delivers_fewer"];
        if delivers_fewer {
            assert_eq!(shortfall["leader"]["variation"], "file=new.toml", "{metrics}");
            assert_eq!(shortfall["against"]["variation"], "file=old.toml", "{metrics}");
        } else {
            assert!(shortfall.is_null(), "{metrics}: {shortfall}");
            assert_eq!(best(&study, "variation"), ["file=old.toml"], "{metrics}");
        }
    }
}

/// One of two modems dies, and the run ends before any fax is late or has failed.
const DEAD_MODEM: &str = "length = '30 min'\nservers.s = { count = 2, lines = 6 }\n\
    traffic = [{ stages = [{ at = '0 s', rate = '120 /h' }, { at = '20 min', rate = '0 /h' }], expires-after = '9 min' }]\n\
    faults = [{ part = 's1.modem', at = '5 min' }]\n";

#[test]
fn expired_faxes_put_a_policy_last_and_its_times_are_marked() {
    let dir = TestDir::new(DEAD_MODEM);
    let study = dir
        .faxsim("compare office.toml --policy conventional,hardened --replications 20 --json")
        .json();
    let ranking = &study["rankings"][0];
    assert_eq!(texts(&ranking["best"], "policy"), ["hardened"]);
    assert_eq!(texts(&ranking["behind"], "metric"), ["delivered.share"]);
    for superseded in ["delivery_time.p95", "jain.carried"] {
        assert!(!texts(&ranking["trade_offs"], "metric").contains(&superseded));
        assert!(!texts(&study["findings"]["comparison"]["worse"], "metric").contains(&superseded));
    }
    let mean = |metric: &str, field: &str| {
        let mut rows = study["found"].as_array().unwrap().iter();
        rows.find(|row| row["metric"] == metric).unwrap()[field].as_f64().unwrap()
    };
    let left_out = mean("outgoing.delivery_time.p95", "left_out");
    assert!((left_out + mean("delivered.share", "mean") - 1.0).abs() < 1e-6);
    assert_eq!(study["warnings"].to_string().matches("within(").count(), 1);
}

#[test]
fn batch_within_its_deadline_does_not_outrank_the_callers() {
    let office = |reserved: u32| {
        format!(
            "policy = 'conventional'\nlength = '3 h'\nservers.fax = {{ lines = 4, incoming-only = {reserved} }}\n\
             traffic = [{{ from = 'remote', rate = '20 /h' }}, {{ at = '2 h', batch = 400, deadline = '8 h' }}]\n"
        )
    };
    let dir = two_files(&office(0), &office(2));
    let study = dir.faxsim("compare old.toml new.toml --replications 5 --json").json();
    assert_eq!(texts(&study["rankings"][0]["best"], "variation"), ["file=new.toml"]);
}

#[test]
fn default_metrics_follow_the_traffic_and_the_targets() {
    let sends = "traffic = [{ rate = '9 /h' }]";
    for (keys, expected) in [
        (sends.to_owned(), "outgoing.within(10 min), outgoing.delivery_time.p95"),
        (
            "traffic = [{ from = 'remote', rate = '9 /h' }]".to_owned(),
            "calls.incoming.answered, incoming.within(1 h), incoming.stored_time.p95",
        ),
        (
            format!("{sends}\ntargets = ['late <= 1', 'wait.mean < 1 min']"),
            "wait.mean, outgoing.delivery_time.p95",
        ),
    ] {
        let dir = TestDir::new(&format!("length = '2 h'\nservers.fax.lines = 2\n{keys}\n"));
        // The runs of a named metric also answer for the default ones.
        let command = "compare office.toml --policy conventional --replications 2 --out runs";
        dir.faxsim(&format!("{command} --metric lost")).expect_success();
        let metrics = texts(&json_of(&dir, command)["found"], "metric").join(", ");
        assert!(
            metrics.ends_with(&format!("undelivered, delivered.share, {expected}")),
            "{metrics}"
        );
    }
}

#[test]
fn lines_for_callers_or_a_priority_beat_a_faster_batch() {
    let site = |server: &str, batch: &str| {
        format!(
            "policy = 'conventional'\nlength = '6 h'\nservers.fax = {{ lines = 6, disk = '9 GiB'{server} }}\n\
             documents.letter = {{ pages = ['itu1'], holding-time = '60 s' }}\n\
             traffic = [{{ from = 'remote', rate = '20 /h' }}, {{ rate = '20 /h' }},\
             {{ at = '2 h', batch = 150, deadline = '3 h'{batch} }}]\n"
        )
    };
    for fixed in [site(", incoming-only = 3", ", priority = 200"), site("", ", priority = 200")] {
        let study = two_files(&site("", ""), &fixed)
            .faxsim("compare old.toml new.toml --replications 5 --json")
            .json();
        assert_eq!(texts(&study["rankings"][0]["best"], "variation"), ["file=new.toml"], "{fixed}");
        assert_eq!(study["file_changes"][0]["same_traffic"], true);
    }
}

#[test]
fn time_is_worse_for_an_outage_that_outlasts_the_run() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '4 h'\nservers.s = { count = 2, lines = 4 }\n\
         traffic = [{ rate = '120 /h' }]\nfaults = [{ part = 's1', at = '1 h', repair-after = '1 h' }]\n",
    );
    for (repairs, verdict) in
        [("40min,3h", "worse"), ("3h,40min", "better"), ("40min,10min", "better")]
    {
        let command = format!(
            "compare office.toml --policy conventional --vary fault1.repair-after={repairs} \
             --metric delivery_time.p95 --replications 4 --out study --force --json"
        );
        let study = dir.faxsim(&command).json();
        assert_eq!(study["variation_differences"][0]["difference"]["verdict"], verdict);
        let differences = fs::read_to_string(dir.path("study/data/summary.csv")).unwrap();
        assert!(differences.contains(&format!(",{verdict},")), "{differences}");
        assert!(study["found"].as_array().unwrap().iter().all(|row| row["left_out"].is_null()));
    }
}

/// Under `patent`, two servers keep one number busy for each other, and in a few runs many faxes fail.
#[test]
fn leader_that_may_fail_more_faxes_is_no_sole_winner() {
    let dir = TestDir::new(
        "equipment = '1993'\n\
         length = '6 h'\nservers.s = { count = 2, lines = 4, disk = '20 GiB', imaging-rate = '400 Mbit/s' }\n\
         clients.desks.server = 's1'\nfacsimiles = { pharmacy.lines = 1, others.lines = 1000 }\n\
         documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
         traffic = [{ name = 'orders', to = 'pharmacy', at = '1 min', batch = 100 },\
         { name = 'daily', to = 'others', rate = '100 /h' }]\n",
    );
    let command = "compare office.toml --policy conventional,patent";
    let study = json_of(&dir, &format!("{command} --replications 20"));
    assert_eq!(best(&study, "policy").len(), 2);
    assert_eq!(texts(&study["rankings"][0]["undecided"], "metric"), ["undelivered"]);
    if quick_or_full(false, true) {
        let study = json_of(&dir, &format!("{command} --replications 200"));
        assert!(best(&study, "policy") == ["conventional"] && !is_undecided(&study));
    }
}

#[test]
fn probe_calls_do_not_win_by_load_balance() {
    let dir = TestDir::new("");
    dir.faxsim("new deferred.toml --example services/deferred");
    let study = json_of(&dir, "compare deferred.toml --replications 2");
    assert_eq!(study["rankings"][0]["behind"], json!([]));
    assert!(!is_undecided(&study));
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
    let mut random = ChaCha8Rng::seed_from_u64(4);
    let mut order = [0, 1, 2, 3];
    let mut names = ["a", "b", "c", "d", "e", "f", "g"];
    let old = departments(["a", "b", "c", "d"], order);
    let command = "compare old.toml new.toml --replications 2 --metric s1.sent,s2.sent,s3.received,calls.busy --json";
    for _ in 0..quick_or_full(3, 100) {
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
            "compare office.toml --policy conventional,patent --replications 2 --set s1.lines={lines} --report study"
        ))
        .expect_success();
        let page = fs::read_to_string(dir.path("study/index.html")).unwrap();
        assert_eq!(page.contains("id=\"jain.carried\""), is_shown);
        assert!(page.contains("id=\"load-balance\""));
    }
}
