//! Tests that splitting a run into batches (consecutive intervals of equal length) preserves its
//! totals. Also tests the bridge utilisation metric.

use super::super::{results_in_batches, run};
use crate::record::Record;
use crate::scenario::{self, Overrides};

const BATCHES: u32 = 7;

fn assert_near(actual: f64, expected: f64) {
    assert!((actual - expected).abs() < 1e-9 * expected.abs(), "{actual} is not {expected}");
}

#[test]
fn batches_add_up_to_the_run() {
    let site = "policy = 'patent'\nlength = '10 h'\nwarm-up = '50 min'\nservers.s.count = 2\nservers.s.lines = 1\n\
        clients.pc.server = 's1'\ndocuments.call = { pages = ['itu1', 'itu4'], holding-time = '60 s' }\n\
        traffic = [{ rate = '200 /h' }]";
    let scenario = scenario::parse("office.toml", site, &Overrides::default()).unwrap().scenario;
    let full_run = crate::simulation::results_without_following(&scenario).unwrap().record;
    let batches = results_in_batches(&scenario, BATCHES, &mut |_| true).unwrap();
    let batches: Vec<_> = batches.into_iter().map(|results| results.record).collect();
    assert_eq!(batches.len(), BATCHES as usize);
    let sum = |metric: &dyn Fn(&Record) -> f64| batches.iter().map(metric).sum::<f64>();
    let totals: [&dyn Fn(&Record) -> f64; 6] = [
        &|record| record.outgoing.offered as f64,
        &|record| record.outgoing.delivered as f64,
        &|record| record.delivery_time.all.count as f64,
        &|record| record.delivery_time.all.count as f64 * record.delivery_time.all.mean,
        &|record| record.messages_lan as f64,
        &|record| record.events as f64,
    ];
    for total in totals {
        assert_near(sum(total), total(&full_run));
    }
    // All batches have the same length, so a time average is the mean of the batch averages.
    let means: [&dyn Fn(&Record) -> f64; 3] =
        [&|record| record.servers[0].lines_busy_mean, &|record| record.in_system_mean, &|record| {
            record.servers[1].disk_mean
        }];
    for mean in means {
        assert_near(sum(mean) / f64::from(BATCHES), mean(&full_run));
    }
    // Faxes that are unfinished at the end are counted in the full run, but in none of the batches.
    assert!(
        full_run.outgoing.in_flight > 0
            && batches.iter().all(|record| record.outgoing.in_flight == 0)
    );
    assert!(batches.windows(2).all(|pair| pair[0] != pair[1]));
}

/// The client is moved to the second LAN, away from its server, so all traffic on that LAN
/// crosses the bridge.
#[test]
fn bridge_utilisation_is_relative_to_the_bridge_rate() {
    // Returns the utilisation of the second LAN and of the bridge.
    let utilisations = |overrides: &[&str]| {
        let scenario = super::network(&[&["pc52.lan=lan12", "length=1 h"], overrides].concat());
        let record = run(&scenario, &mut (), &mut |_| true).unwrap().results(&scenario).record;
        (record.lans[1].utilisation, record.bridges[0].utilisation)
    };
    let (lan, bridge) = utilisations(&[]);
    assert!(bridge > 0.0);
    assert_near(bridge, lan);
    // Halving the bridge's rate doubles its utilisation.
    assert_near(utilisations(&["bridge13.rate=5 Mbit/s"]).1, 2.0 * bridge);
}
