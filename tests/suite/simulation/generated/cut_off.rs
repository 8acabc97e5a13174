//! A metamorphic relation between two failures: with failover on, cutting a server off harms its
//! clients' new faxes no more than crashing it.
//!
//! Those faxes are the only traffic. A server that is cut off would otherwise keep using shared
//! trunks, which a crashed one leaves to its peers.

use std::ops::Range;

use super::sites::Site;
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;
use faxsim::internals::outline::Outline;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;

/// The fraction of faxes by which chance may favour the crash.
const TOLERANCE: f64 = 0.05;

/// A violation in the first number of runs counts if the second confirms it.
const RUNS: [u32; 2] = [4, 40];

/// Moves the first server of `site` behind a link of its own. Returns the fraction of its client's
/// faxes that are on time while that link is down, while the server is, and while neither is.
fn on_time_fractions(mut site: Site, runs: u32) -> [f64; 3] {
    let original = Outline::of(&site.load().unwrap().scenario);
    let server = &original.servers[0].name;
    let lan = &original.lans[original.servers[0].lan.index()];
    site.0.retain(|key, _| !["drains", "disturbances", "load", "warm-up"].contains(&key));
    // A spool can be shared only within one LAN, which the first server leaves.
    if let Some(standby) = site.0["servers"].get_mut("spare-a").and_then(toml::Value::as_table_mut)
    {
        standby.remove("shared-spool");
    }
    [("link", true), (server, true), (server, false)].map(|(part, is_active)| {
        let set = vec![
            "failover=true".to_owned(),
            "study.metrics=['within(15 min)']".to_owned(),
            "lans.island={}".to_owned(),
            format!("{lan}.ideal=false"),
            format!("bridges.link={{ joins = ['island', '{lan}'] }}"),
            format!("{server}.lan=island"),
            format!("{}.lan={lan}", original.queues[0]),
            format!("clients.sender={{ lan = '{lan}', server = '{server}' }}"),
            "facsimiles.recipient={ lines = 50, ecm = true }".to_owned(),
            "traffic=[{ from = 'sender', to = 'recipient', documents = 'document-a', stages = [\
             { at = '0 min', rate = '0 /h' }, { at = '10 min', rate = '10 /h' }] }]"
                .to_owned(),
            format!("faults=[{{ part = '{part}', at = '10 min', repair-after = '1 d', active = {is_active} }}]"),
        ];
        let loaded =
            scenario::parse("site.toml", &site.0.to_string(), &Overrides { seed: None, set });
        let mut scenario = loaded.unwrap().scenario;
        let mut sum = 0.0;
        for _ in 0..runs {
            scenario.seed += 1;
            let run = simulation::run(&scenario, &mut (), &mut |_| true).expect("the run ends");
            let metrics = run.results(&scenario).values();
            sum += metrics
                .iter()
                .find(|metric| metric.name == "within(15 min)")
                .unwrap()
                .value
                .unwrap();
        }
        sum / f64::from(runs)
    })
}

/// The crash of a poor server can improve the service, which a cut need not match.
fn is_cut_worse([cut_off, crashed, intact]: [f64; 3]) -> bool {
    cut_off < crashed.min(intact) - TOLERANCE
}

fn assert_relation_holds(seeds: Range<u64>) {
    let mut violations = Vec::new();
    let mut survivors = 0;
    for seed in seeds.clone() {
        let site = Site::generate(seed);
        let first = on_time_fractions(site.clone(), RUNS[0]);
        survivors += u64::from(first[1] > 0.5);
        let is_violated =
            is_cut_worse(first) && is_cut_worse(on_time_fractions(site.clone(), RUNS[1]));
        if is_violated {
            violations.push(format!("site {seed}: {first:?} on time\n{}", site.0));
        }
    }
    assert!(violations.is_empty(), "{}", violations.join("\n"));
    assert!(survivors * 2 > seeds.end - seeds.start, "most sites survive the crash");
}

#[test]
fn cutting_a_server_off_is_no_worse_than_crashing_it() {
    assert_relation_holds(0..quick_or_full(8, 100));
}

/// Two ideal pools with a standby.
#[test]
fn ideal_pool_serves_its_clients_through_a_server_that_they_reach() {
    for seed in [10_941, 11_364] {
        let fractions = on_time_fractions(Site::generate(seed), RUNS[1]);
        assert!(!is_cut_worse(fractions), "site {seed}: {fractions:?}");
    }
}

/// Under `hardened` with two copies, on a trunk that admits two calls a minute.
#[test]
fn probes_of_a_cut_off_peer_leave_the_trunk_to_waiting_faxes() {
    let fractions = on_time_fractions(Site::generate(10_981), RUNS[1]);
    assert!(!is_cut_worse(fractions), "{fractions:?}");
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn cutting_a_server_off_is_no_worse_than_crashing_it_on_many_sites() {
        assert_relation_holds(experiment_seeds(10_000..11_500));
    }
}
