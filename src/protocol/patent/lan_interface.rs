//! LAN interface (patent ref. 61): diverts traffic to the PSTN while the LAN is congested.

use super::PatentStep;
use crate::protocol::interface::{Medium, Outbox};
use crate::protocol::options::WhenCongested;

impl<O: Outbox> PatentStep<'_, O> {
    /// Returns the medium for control messages: diagnosis results and processing requests.
    pub(super) fn control_medium(&self) -> Medium {
        match self.rules.patent_settings() {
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
