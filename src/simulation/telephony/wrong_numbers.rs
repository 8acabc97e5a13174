//! Wrong numbers, at which a person answers instead of a fax machine.
//!
//! To a protocol, such a call is an unanswered one.

use crate::base::ids::JobId;
use crate::base::units::Span;
use crate::simulation::Core;

/// How long a person listens to the calling tone before hanging up. This is an assumption.
pub(super) const LISTENING_TIME: Span = Span::from_secs(10);

impl Core<'_, '_> {
    /// Samples whether `job` has a wrong number. The result is the same for all of its calls.
    pub(crate) fn has_wrong_number(&self, job: JobId) -> bool {
        let facsimile = self.faxes.get(job).facsimile;
        let probability = self.telephony.facsimiles[facsimile.index()].person_answers;
        probability > 0.0
            && self.faxes.job_streams().wrong_number.at(u64::from(job.0), 0).unit_open()
                < probability
    }
}
