//! Tests that splitting a run into batches preserves its totals, and tests the bridge utilisation
//! metric.

use super::super::{run, run_in_batches};
use super::scenario_options::{OUTGOING, office_scenario};
use crate::record::Record;

const BATCHES: u32 = 7;

fn assert_near(actual: f64, expected: f64) {
    assert!((actual - expected).abs() < 1e-9 * expected.abs(), "{actual} is not {expected}");
}

#[test]
fn batches_add_up_to_the_run() {
    let traffic = format!("{OUTGOING}rate = \"200 /h\"\n");
    let scenario = office_scenario(&traffic, &["length=10 h", "warm-up=50 min"]);
    let full_run = run(&scenario, &mut (), &mut |_| true).unwrap().record(&scenario);
    let batches = run_in_batches(&scenario, BATCHES, &mut |_| true).unwrap();
    assert_eq!(batches.len(), BATCHES as usize);
    let sum = |metric: &dyn Fn(&Record) -> f64| batches.iter().map(metric).sum::<f64>();
    let totals: [&dyn Fn(&Record) -> f64; 6] = [
        &|run| run.outgoing.offered as f64,
        &|run| run.outgoing.delivered as f64,
        &|run| run.delivery_time.all.count as f64,
        &|run| run.delivery_time.all.count as f64 * run.delivery_time.all.mean,
        &|run| run.messages_lan as f64,
        &|run| run.events as f64,
    ];
    for total in totals {
        assert_near(sum(total), total(&full_run));
    }
    // All batches have the same length, so a time average is the mean of the batch averages.
    let means: [&dyn Fn(&Record) -> f64; 3] =
        [&|run| run.servers[0].lines_busy_mean, &|run| run.in_system_mean, &|run| {
            run.servers[1].storage_mean
        }];
    for mean in means {
        assert_near(sum(mean) / f64::from(BATCHES), mean(&full_run));
    }
    assert!(
        full_run.outgoing.in_flight > 0 && batches.iter().all(|run| run.outgoing.in_flight == 0)
    );
    assert!(batches.windows(2).all(|pair| pair[0] != pair[1]));
}

/// The terminal is moved to the second LAN, away from its server, so all traffic on that LAN
/// crosses the bridge.
#[test]
fn bridge_utilisation_is_relative_to_the_bridge_rate() {
    let utilisations = |overrides: &[&str]| {
        let scenario = super::network(&[&["pc52.lan=lan12", "length=1 h"], overrides].concat());
        let record = run(&scenario, &mut (), &mut |_| true).unwrap().record(&scenario);
        (record.lans[1].utilisation, record.bridges[0].utilisation)
    };
    let (lan, bridge) = utilisations(&[]);
    assert!(bridge > 0.0);
    assert_near(bridge, lan);
    assert_near(utilisations(&["bridge13.rate=5 Mbit/s"]).1, 2.0 * bridge);
}
