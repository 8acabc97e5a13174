//! One value of `--choose`, sampled from the study's journal.

use crate::cli::exit::Failure;
use crate::cli::study::Work;
use crate::experiment::criteria::Criteria;
use crate::experiment::design::WorkUnit;
use crate::experiment::sampling;
use crate::experiment::sizing::Search;
use crate::record::sizing::{SizingTrial, TargetVerdict};
use crate::record::window::WindowedMetric;
use crate::scenario::MetricClaim;
use crate::statistics::interval::{self, DEFAULT_CONFIDENCE};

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
    criteria: &'a Criteria,
    /// Each run has the values of the probes, and then those of [`TAKEOVERS`].
    sampled: sampling::SequentialTest<'a, Vec<Option<f64>>>,
}

impl<'a> Trial<'a> {
    /// Runs all cases until the value is decided, or has had all its replications.
    pub(super) fn make(
        work: &mut Work<'_>,
        search: &Search,
        cases: &'a [Case],
        criteria: &'a Criteria,
    ) -> Result<Self, Failure> {
        let names =
            criteria.probes.iter().map(WindowedMetric::name).chain(TAKEOVERS.map(str::to_owned));
        let metrics = &work.design.plan.metrics;
        let places: Vec<_> =
            names.map(|name| metrics.iter().position(|it| it.name == name)).collect();
        let mut sampled = sampling::SequentialTest::new(criteria, cases.len());
        sampled.decide(search, &mut |runs| {
            let unit = |&(case, replication): &(usize, u32)| WorkUnit {
                variation: cases[case].variation,
                replication,
            };
            let units: Vec<_> = runs.iter().map(unit).collect();
            work.work_off(&units)?;
            let values = |unit| {
                let all = work.journal.outcome(unit)?.swap_remove(0);
                Ok::<_, Failure>(places.iter().map(|&place| all[place?]).collect())
            };
            units.into_iter().map(values).collect()
        })?;
        Ok(Self { cases, criteria, sampled })
    }

    /// Whether the value meets all targets in all cases.
    pub(super) fn met(&self) -> TargetVerdict {
        self.sampled.verdict()
    }

    /// How many documents were taken over, as a share of those that were offered.
    pub(super) fn takeovers(&self) -> f64 {
        let runs = || (0..self.cases.len()).flat_map(|case| self.sampled.runs(case));
        let sum =
            |at: usize| runs().filter_map(|run| run[self.criteria.probes.len() + at]).sum::<f64>();
        let [offered, taken_over] = [0, 1].map(sum);
        taken_over / offered.max(1.0)
    }

    /// Each target in the case and the window in which it fares worst.
    pub(super) fn tried(&self, value: &str) -> Vec<SizingTrial> {
        let of_target = |(target, claim): (usize, &MetricClaim)| {
            let (case, check) = self.sampled.worst_for_target(target)?;
            Some(SizingTrial {
                value: value.to_owned(),
                target: claim.to_string(),
                unit: claim.unit,
                without: self.cases[case].without.clone(),
                mean: interval::mean_from_moments(
                    &self.sampled.moments(case, check),
                    DEFAULT_CONFIDENCE,
                ),
                met: self.sampled.verdict_of(case, check),
            })
        };
        self.criteria.claims.iter().enumerate().filter_map(of_target).collect()
    }
}
