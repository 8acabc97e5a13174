//! Checks the invariants against waste on generated sites, under every policy, and the time that a
//! batch takes against a formula.

use std::fmt::Write as _;
use std::ops::Range;

use super::sites::Site;
use crate::simulation::redundancy::metric;
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;
use faxsim::internals::engine::RandomStreams;
use faxsim::internals::simulation::Simulation;
use faxsim::internals::verify::fuzz::InvariantObserver;
use faxsim::internals::verify::fuzz::Sampler;
use faxsim::internals::verify::fuzz::waste::{self, SharedQueueMonitor};
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation;
use faxsim::units::Time;

fn find_waste(scenario: &Scenario) -> Option<String> {
    let mut run = Simulation::new(scenario, InvariantObserver::new(scenario));
    let servers = waste::servers(&run).collect();
    let mut queue_monitor = SharedQueueMonitor::default();
    while run.advance(Time::ZERO + scenario.length) {
        let found = waste::find_idle_line(&run, &servers)
            .or_else(|| waste::find_stranded_client(&run))
            .or_else(|| queue_monitor.find_idle_line(&run));
        if let Some(description) = found {
            return Some(format!("{description}, at {:?}", run.now()));
        }
    }
    None
}

/// A failure saves the sites.
fn assert_nothing_is_wasted(generate: fn(u64) -> Site, seeds: Range<u64>) {
    let mut report = Vec::new();
    let mut folder = None;
    for seed in seeds {
        let site = generate(seed);
        if let Some(description) = find_waste(&site.load().unwrap().scenario) {
            let folder = folder.get_or_insert_with(|| tempfile::tempdir().unwrap().keep());
            let path = folder.join(format!("{seed}.toml"));
            std::fs::write(&path, site.0.to_string()).unwrap();
            report.push(format!("{}: {}: {description}", path.display(), site.0["policy"]));
        }
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
}

#[test]
fn nothing_waits_beside_an_idle_resource() {
    assert_nothing_is_wasted(Site::generate, 0..quick_or_full(20, 300));
}

/// A batch of one-minute faxes takes a minute for each round of calls, and a round has as many calls
/// as there are lines, or channels on all trunks together.
#[test]
fn batch_is_sent_on_all_lines_and_channels() {
    let mut rng = Sampler(RandomStreams::new(1, 0).stream("batches"));
    for _ in 0..60 {
        let policy = rng.choose(&["conventional", "patent", "shared-queue", "ideal-pool"]);
        let lines = 2 + rng.below(10);
        let faxes = 50 + rng.below(50);
        let mut text = format!(
            "policy = '{policy}'\nlength = '2 h'\nlans.lan.ideal = true\n\
             servers.fax = {{ count = 2, lines = {lines}, disk = '1 GiB', imaging-rate = '1 Gbit/s' }}\n\
             clients.pc.server = 'fax1'\n\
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
        let seconds = metric(&run.results(&scenario), "outgoing.delivery_time.max");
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

#[test]
fn shared_queue_assigns_nothing_to_a_server_whose_empty_disk_has_failed() {
    let text = "policy = 'shared-queue'\nlength = '1 h'\nservers.a.lines = 1\nservers.b.lines = 4\n\
        clients.pc.server = 'a'\ntraffic = [{ at = ['10 min', '20 min'] }]\n\
        faults = [{ part = 'b.disk', at = '1 min' }]";
    let scenario = scenario::parse("site.toml", text, &Overrides::default()).unwrap().scenario;
    let run = simulation::run(&scenario, &mut (), &mut |_| true).unwrap();
    assert_eq!(run.results(&scenario).record.jobs().delivered, 2);
}

/// Situations that few generated sites have.
#[test]
fn nothing_waits_after_a_badly_timed_fault() {
    let fault = |part: &str, at: u32, secs: u32| {
        format!("[[faults]]\npart = '{part}'\nat = '{at} s'\nrepair-after = '{secs} s'\n")
    };
    let documents =
        "length = '1 h'\ndocuments.long = { pages = ['itu1', 'itu4'], holding-time = '20 min' }\n";
    let line_fails_in_turnaround = "servers.fax = { lines = 3, turnaround-before-dial = '60 s' }\n\
         traffic = [{ at = '10 s' }]\n"
        .to_owned()
        + &fault("fax.line", 20, 1_800);
    let lan_fails_in_call = "servers.fax.lines = 2\ntraffic = [{ at = ['10 s', '3 min'] }]\n"
        .to_owned()
        + &fault("lan", 60, 30);
    let waiting_trunk_fails = "servers.fax.lines = 4\ntraffic = [{ at = '10 s', batch = 4 }]\n\
         trunks.first = { channels = 1, incoming-only = 1 }\n\
         trunks.second = { channels = 2, when-full = 'busy' }\n"
        .to_owned()
        + &fault("first", 60, 1_800);
    let standby_fails_in_upload = "lans.lan.rate = '64 kbit/s'\nservers.primary = {}\n\
         servers.spare = { standby-for = 'primary', switchover-time = '10 s' }\n\
         clients.pc.server = 'primary'\ntraffic = [{ at = '100 s' }]\n"
        .to_owned()
        + &fault("primary", 60, 60)
        + &fault("spare.disk", 130, 10);
    let mut report = Vec::new();
    for site in
        [line_fails_in_turnaround, lan_fails_in_call, waiting_trunk_fails, standby_fails_in_upload]
    {
        for policy in ["conventional", "patent", "hardened", "shared-queue", "ideal-pool"] {
            let text = format!("policy = '{policy}'\n{documents}{site}");
            let loaded = scenario::parse("site.toml", &text, &Overrides::default()).unwrap();
            report.extend(find_waste(&loaded.scenario).map(|found| format!("{found}\n{text}")));
        }
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
}

mod experiments {
    use super::*;

    #[test]
    fn nothing_waits_beside_an_idle_resource_in_offices() {
        assert_nothing_is_wasted(Site::with_offices, experiment_seeds(0..quick_or_full(10, 1_500)));
    }

    #[test]
    #[ignore = "slow"]
    fn nothing_waits_beside_an_idle_resource_on_many_sites() {
        assert_nothing_is_wasted(Site::generate, experiment_seeds(10_000..16_000));
    }
}
