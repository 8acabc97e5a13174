//! Compares the checks of the touched jobs and servers with those of all, in generated runs.

use super::sites::Site;
use crate::support::size::quick_or_full;
use faxsim::internals::simulation::{Simulation, WaitFacts};
use faxsim::internals::systems::crash::{self, Crash};
use faxsim::internals::verify::ExemptionUses;
use faxsim::internals::verify::fuzz::InvariantObserver;
use faxsim::internals::verify::fuzz::SafetyChecker;
use faxsim::internals::verify::fuzz::generator;
use faxsim::internals::verify::fuzz::plan::BaseNetwork;
use faxsim::internals::verify::fuzz::waste;
use faxsim::protocol::Mutant;
use faxsim::scenario::{self, Overrides};
use faxsim::units::Time;

const NETWORK: &str = include_str!("../../../../scenarios/study/holes.toml");
const MAX_EVENTS: u64 = 4_000;

#[test]
fn touched_jobs_show_each_violation_at_the_same_event() {
    let mut violation_count = 0;
    for (index, mutant) in (0..).zip(Mutant::ALL.iter().copied()) {
        let set = vec![
            "policy=hardened".to_owned(),
            format!("settings.hardened.mutant={}", mutant.name()),
        ];
        let loaded =
            scenario::parse("holes.toml", NETWORK, &Overrides { seed: None, set }).unwrap();
        let network = BaseNetwork::new("holes.toml", &loaded);
        for seed in (0..quick_or_full(1, 20)).map(|run| 100 * index + run) {
            let scenario = generator::scenario(&network, seed).unwrap();
            let mut run = Simulation::new(&scenario, InvariantObserver::new(&scenario));
            let mut checker = SafetyChecker::default();
            while run.events() < MAX_EVENTS {
                match crash::catch(|| run.advance(Time::ZERO + scenario.length)) {
                    Ok(true) => {}
                    Ok(false) => break,
                    // The simulation itself finds this mutant, before either check can run.
                    Err(Crash(message)) => {
                        assert_eq!(mutant.name(), "line-promised-twice", "seed {seed}: {message}");
                        break;
                    }
                }
                let of_touched = checker.check_event(&mut run, &mut ExemptionUses::default()).err();
                let of_all = SafetyChecker::check_all(&run, &mut ExemptionUses::default()).err();
                assert_eq!(of_touched, of_all, "{}, seed {seed}", mutant.name());
                if of_all.is_some() {
                    violation_count += 1;
                    break;
                }
            }
        }
    }
    assert!(violation_count >= quick_or_full(1, 20), "{violation_count}");
}

#[test]
fn scan_for_waste_includes_every_server_at_which_a_fax_waits() {
    let mut queue_count = 0;
    for seed in 0..quick_or_full(30, 300) {
        let scenario = Site::generate(seed).load().unwrap().scenario;
        let mut run = Simulation::new(&scenario, InvariantObserver::new(&scenario));
        let mut checker = SafetyChecker::default();
        while run.events() < MAX_EVENTS && run.advance(Time::ZERO + scenario.length) {
            // A violation is no concern of this test.
            _ = checker.check_event(&mut run, &mut ExemptionUses::default());
            for server in waste::servers(&run) {
                if !WaitFacts::of(&run).faxes_awaiting_line(server).is_empty() {
                    assert!(checker.queueing_servers().contains(&server), "seed {seed}");
                    queue_count += 1;
                }
            }
        }
    }
    assert!(queue_count > 1_000, "{queue_count}");
}
