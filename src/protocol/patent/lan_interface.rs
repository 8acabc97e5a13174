//! Diverts traffic to the PSTN while the LAN is congested. The patent calls this component the LAN
//! interface (reference numeral 61).

use super::PatentStep;
use crate::protocol::interface::{Medium, Outbox};
use crate::protocol::options::WhenCongested;

impl<O: Outbox> PatentStep<'_, O> {
    /// Returns the medium for control messages: requests to peers, and their answers.
    pub(super) fn control_medium(&self) -> Medium {
        match self.policy.patent_settings() {
            Some(settings) if settings.when_congested == WhenCongested::Everything => {
                self.document_medium()
            }
            _ => Medium::Lan,
        }
    }

    /// Returns the medium for document transfers between servers.
    pub(super) fn document_medium(&self) -> Medium {
        if self.server.congested { Medium::Pstn } else { Medium::Lan }
    }
}
