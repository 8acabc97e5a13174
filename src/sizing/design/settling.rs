//! Gives a design whose result is inconclusive more capacity, until full runs confirm it.

use super::candidate::Candidate;
use super::{Search, SearchError};
use crate::record::sizing::TargetVerdict;
use crate::sizing::results::failover::PolicyFindings;

/// The faxes that larger designs may simulate.
const SETTLING_FAXES: f64 = 3_000_000.0;

pub(super) struct SettledDesign {
    pub(super) design: Candidate,
    pub(super) outcome: PolicyFindings,
    /// Whether the result is still inconclusive, although larger designs were tried.
    pub(super) is_unsettled: bool,
}

impl Search<'_, '_> {
    /// Returns `design` with its `outcome`, or a larger one if that leaves no target near its limit.
    pub(super) fn settle(
        &mut self,
        design: Candidate,
        outcome: PolicyFindings,
    ) -> Result<SettledDesign, SearchError> {
        let mut open = Vec::new();
        if outcome.verdict() == Some(TargetVerdict::Undecided) {
            let failures =
                outcome.failures.iter().map(|failure| (Some(failure.name()), &failure.impact));
            for (name, impact) in failures.chain([(None, &outcome.baseline)]) {
                open.extend((!self.unconfirmed(impact).is_empty()).then_some(name));
            }
        }
        if open.is_empty() {
            return Ok(SettledDesign { design, outcome, is_unsettled: false });
        }
        self.runs.stage = "enlarging an inconclusive design";
        self.runs.budget.reset_to(SETTLING_FAXES);
        for margin in Candidate::MARGINS {
            let larger = design.with_margin(&self.site, margin);
            if self.runs.budget.is_spent() || larger.options() == design.options() {
                break;
            }
            if self.settles(&larger, &open)? {
                let outcome = self.confirmer.findings(&larger, &mut self.runs)?;
                if outcome.verdict() == Some(TargetVerdict::Yes) {
                    return Ok(SettledDesign { design: larger, outcome, is_unsettled: false });
                }
            }
        }
        Ok(SettledDesign { design, outcome, is_unsettled: true })
    }

    /// Returns whether full runs confirm `design` in all these `failures`.
    fn settles(
        &mut self,
        design: &Candidate,
        failures: &[Option<String>],
    ) -> Result<bool, SearchError> {
        for failure in failures {
            let impact = self.confirmer.impact(design, failure.as_deref(), &mut self.runs)?;
            if !self.unconfirmed(&impact).is_empty() {
                return Ok(false);
            }
        }
        Ok(self.harm_to_voice(design)?.is_none())
    }
}
