//! A case of a failure analysis whose runs are found by what they simulate, and not by its number. The
//! remedies are kept so, because prices and sizes change their list.

use std::borrow::Cow;

use super::{FailoverDesign, RunValues};
use crate::analysis::experiment::run_source::{KeyedRun, ShouldContinue};
use crate::scenario::Scenario;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::simulation::RunStopped;

pub(crate) struct KeyedCase<'d> {
    pub(crate) key: String,
    pub(crate) scenario: Cow<'d, Scenario>,
}

impl<'d> KeyedCase<'d> {
    /// `number` is that of the case, or of its auxiliary runs.
    pub(crate) fn new(design: &'d FailoverDesign<'d>, number: usize) -> Self {
        let (case, is_auxiliary) = design.case_of(number);
        let scenario = design.scenario(case).expect("only valid cases are run");
        let key = hash_of(&[
            &SimulatedSite(&scenario),
            &design.lookalike_faults(case),
            design.measurement(case),
            &design.criteria(case).probes,
            &design.columns(case).start,
            &is_auxiliary,
        ]);
        Self { key, scenario }
    }
}

/// One replication of the case with this `number`, whose [`KeyedCase`] has this `key`.
pub(crate) struct KeyedCaseRun<'c> {
    pub(crate) design: &'c FailoverDesign<'c>,
    pub(crate) number: usize,
    pub(crate) key: &'c str,
    pub(crate) replication: u32,
}

impl KeyedRun for KeyedCaseRun<'_> {
    type Output = RunValues;

    fn case_key(&self) -> String {
        self.key.to_owned()
    }

    fn seed(&self) -> u64 {
        self.replication.into()
    }

    fn scenario(&self) -> Cow<'_, Scenario> {
        self.design.scenario(self.design.case_of(self.number).0).expect("only valid cases are run")
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<RunValues, RunStopped> {
        let Self { design, number, .. } = self;
        let mut values = design.run((*number, self.replication), should_continue)?;
        // The key does not cover the columns of later outage times.
        values.truncate(design.columns(design.case_of(*number).0).end);
        Ok(values)
    }
}
