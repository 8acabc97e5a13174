//! The reasons to doubt a scenario's results that come from the records and measurements behind it.

use crate::scenario::sections::root::Scenario;
use crate::scenario::syntax::parsers::{one_or_many, text};
use crate::scenario::syntax::section::section;

const NO_SUBMISSIONS: &str = "The replayed log has no submission times, so outgoing faxes are \
    offered at their first call. Delivery times leave out how long they had really been queued, \
    and can be far too short.";

section! {
    /// The known weaknesses of a model that was fitted to call records.
    pub(crate) struct FitWarnings {
        /// Weaknesses that `faxsim new --from-log` found in this model, such as a failed holdout
        /// test. `faxsim plan`, `run` and `compare` repeat them.
        fit_warnings: Option<Vec<String>> = one_or_many(text()), optional;
    }
}

impl Scenario {
    /// Returns the sentences that should accompany the scenario's results.
    pub(crate) fn caveats(&self) -> Vec<String> {
        [self.record_caveats(), self.trunk_caveats()].concat()
    }

    /// Returns the caveats that come from the call records behind the scenario.
    pub(in crate::scenario) fn record_caveats(&self) -> Vec<String> {
        let extensions = &self.settings.extensions;
        let lacks_submissions = self.traffic.iter().filter(|it| it.active).any(|traffic| {
            extensions.replays.get(&traffic.name).is_some_and(|it| it.lacks_submissions)
        });
        let warnings = extensions.fit_warnings.iter().map(|it| it.replace(char::is_control, " "));
        warnings.chain(lacks_submissions.then(|| NO_SUBMISSIONS.to_owned())).collect()
    }
}
