//! Compares the checks of the touched jobs with those of all jobs, in generated runs of every mutant.

use crate::base::units::Time;
use crate::node::systems::crash::{self, Crash};
use crate::protocol::hardened::Mutant;
use crate::scenario::{self, Overrides};
use crate::simulation::Simulation;
use crate::tests::size::quick_or_full;
use crate::verify::exemptions::ExemptionUses;
use crate::verify::fuzz::generator;
use crate::verify::fuzz::invariants::incremental::SafetyChecker;
use crate::verify::fuzz::observer::InvariantObserver;
use crate::verify::fuzz::plan::BaseNetwork;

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
