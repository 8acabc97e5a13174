//! One value of `--choose`, sampled from the study's journal.

use crate::cli::exit::Failure;
use crate::cli::study::Work;
use crate::experiment::design::Unit;
use crate::experiment::sampling::{self, Check};
use crate::experiment::sizing::Search;
use crate::record::metrics;
use crate::record::sizing::{Met, Tried};
use crate::scenario::Claim;
use crate::statistics::interval::{self, LEVEL};

/// What says which share of the documents is taken over.
pub(super) const TAKEOVERS: [&str; 2] = ["offered", "takeovers"];

/// One of the variations in which a value is to do.
#[derive(Clone, Debug)]
pub(super) struct Case {
    pub(super) variation: u32,
    /// The server that stops in it.
    pub(super) without: Option<String>,
}

/// The runs of a value.
pub(super) struct Trial<'a> {
    cases: &'a [Case],
    sampled: sampling::Trial<Vec<Option<f64>>>,
    /// The positions of [`TAKEOVERS`].
    takeovers: [Option<usize>; 2],
}

impl<'a> Trial<'a> {
    /// Runs all cases until the value is decided, or has had all its replications.
    pub(super) fn make(
        work: &mut Work<'_>,
        search: &Search,
        cases: &'a [Case],
        claims: &[Claim],
    ) -> Result<Self, Failure> {
        let place = |name: &str| work.design.plan.metrics.iter().position(|it| it.name == name);
        let check = |claim: &Claim| {
            let offered = place(&metrics::offered(&claim.measure));
            let offered = offered.filter(|_| metrics::is_about_jobs(&claim.measure));
            Some(Check { claim: claim.clone(), value: place(&claim.measure)?, offered })
        };
        let takeovers = TAKEOVERS.map(place);
        let checks = claims.iter().filter_map(check).collect();
        let mut sampled = sampling::Trial::new(checks, cases.len());
        sampled.decide(search, &mut |runs| {
            let unit = |&(case, replication): &(usize, u32)| Unit {
                variation: cases[case].variation,
                replication,
            };
            let units: Vec<_> = runs.iter().map(unit).collect();
            work.work_off(&units)?;
            let values = |unit| Ok::<_, Failure>(work.journal.outcome(unit)?.swap_remove(0));
            units.into_iter().map(values).collect()
        })?;
        Ok(Self { cases, sampled, takeovers })
    }

    /// Whether the value meets all targets in all cases.
    pub(super) fn met(&self) -> Met {
        self.sampled.verdict()
    }

    /// How many documents were taken over, as a share of those that were offered.
    pub(super) fn takeovers(&self) -> f64 {
        let runs = || (0..self.cases.len()).flat_map(|case| self.sampled.runs(case));
        let sum = |at: Option<usize>| runs().filter_map(|run| run[at?]).sum::<f64>();
        let [offered, taken_over] = self.takeovers.map(sum);
        taken_over / offered.max(1.0)
    }

    /// Each target in its worst case.
    pub(super) fn tried(&self, value: &str, claims: &[Claim]) -> Vec<Tried> {
        let of_target = |(target, claim): (usize, &Claim)| {
            let case = self.sampled.worst_case(target);
            Tried {
                value: value.to_owned(),
                target: claim.to_string(),
                unit: claim.unit,
                without: self.cases[case].without.clone(),
                mean: interval::of_moments(&self.sampled.moments(case, target), LEVEL),
                met: self.sampled.verdict_of(case, target),
            }
        };
        claims.iter().enumerate().map(of_target).collect()
    }
}
