//! Checks the invariants against waste on generated sites, under every policy, and the time that a
//! batch takes against a formula.

use std::fmt::Write as _;
use std::ops::Range;

use super::sites::Site;
use crate::engine::RandomStreams;
use crate::scenario::{self, Overrides, Scenario};
use crate::simulation::{self, Simulation};
use crate::units::Time;
use crate::verify::fuzz::InvariantObserver;
use crate::verify::fuzz::invariants::waste::{self, SharedQueueMonitor};
use crate::verify::fuzz::random::Sampler;

fn find_waste(scenario: &Scenario) -> Option<String> {
    let mut run = Simulation::new(scenario, InvariantObserver::new(scenario));
    let mut queue_monitor = SharedQueueMonitor::default();
    while run.advance(Time::ZERO + scenario.length) {
        let found = waste::find_idle_line(&run)
            .or_else(|| waste::find_stranded_client(&run))
            .or_else(|| queue_monitor.find_idle_line(&run));
        if let Some(description) = found {
            return Some(format!("{description}, at {:?}", run.now()));
        }
    }
    None
}

/// A failure saves the sites.
fn assert_nothing_is_wasted(seeds: Range<u64>) {
    let (mut report, mut folder) = (Vec::new(), None);
    for seed in seeds {
        let site = Site::generate(seed);
        if let Some(description) = find_waste(&site.load().unwrap().scenario) {
            let folder = folder.get_or_insert_with(|| tempfile::tempdir().unwrap().keep());
            let path = folder.join(format!("{seed}.toml"));
            std::fs::write(&path, site.0.to_string()).unwrap();
            report.push(format!("{}: {}: {description}", path.display(), site.0["rules"]));
        }
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
}

#[test]
fn nothing_waits_beside_an_idle_resource() {
    assert_nothing_is_wasted(0..300);
}

#[test]
#[ignore = "slow"]
fn nothing_waits_beside_an_idle_resource_on_many_sites() {
    assert_nothing_is_wasted(10_000..16_000);
}

/// A batch of one-minute faxes takes a minute for each round of calls, and a round has as many calls
/// as there are lines, or channels on all trunks together.
#[test]
fn batch_is_sent_on_all_lines_and_channels() {
    let mut rng = Sampler(RandomStreams::new(1, 0).stream("batches"));
    for _ in 0..60 {
        let policy = rng.choose(&["conventional", "patent", "shared-queue", "ideal-pool"]);
        let (lines, faxes) = (2 + rng.below(10), 50 + rng.below(50));
        let mut text = format!(
            "rules = '{policy}'\nlength = '2 h'\nlans.lan.ideal = true\n\
             servers.fax = {{ count = 2, lines = {lines}, storage = '1 GiB', imaging-rate = '1 Gbit/s' }}\n\
             terminals.pc.server = 'fax1'\n\
             documents.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
             traffic = [{{ at = '1 min', batch = {faxes} }}]\n"
        );
        let mut channels = 0;
        for trunk in 0..=rng.below(3) {
            let trunk_channels = 1 + rng.below(8);
            writeln!(text, "trunks.trunk{trunk}.channels = {trunk_channels}").unwrap();
            channels += trunk_channels;
        }
        let scenario =
            scenario::parse("batch.toml", &text, &Overrides::default()).unwrap().scenario;
        let run = simulation::run(&scenario, &mut (), &mut |_| true).unwrap();
        let values = run.results(&scenario).values_of(&["outgoing.delivery_time.max"]);
        let seconds = values[0].value.unwrap();
        // `patent` asks its peer for help only once for each fax, and so may use either's lines.
        let usable_lines = match policy {
            "conventional" => [lines, lines],
            "patent" => [2 * lines, lines],
            _ => [2 * lines, 2 * lines],
        };
        let [least, most] =
            usable_lines.map(|it| 60.0 * f64::from(faxes.div_ceil(it.min(channels))));
        assert!((least - 10.0..=most + 10.0).contains(&seconds), "{seconds} s for\n{text}");
    }
}
