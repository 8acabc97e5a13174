//! The time beyond which a server's rendering counts as slow.

use super::extensions::named_tables;
use super::root::Scenario;
use crate::ids::ServerId;
use crate::ordering::CompactMap;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::quantity;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{Extensible as _, section};
use crate::scenario::syntax::tree::Table;
use crate::units::Span;

const DEFAULT_LIMIT: Span = Span::from_secs(30);

section! {
    /// When a server looks for a peer to render a fax.
    pub(crate) struct SlowImagingKey {
        /// Rendering counts as slow if its queue and one more page of standard resolution need longer
        /// than this, while a line is idle. The policy then looks for a peer to render and send the fax.
        slow_imaging_after: Span = quantity("0 s", "36525 d"), default r#""30 s""#;
    }
}

/// The limits that differ from the default, by the name of their server.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct SlowImagingLimits {
    by_server: CompactMap<String, Span>,
}

has_content!(struct SlowImagingLimits { by_server });

impl SlowImagingLimits {
    pub(super) fn read(root: &Table, reader: &ScenarioReader) -> Result<Self, ScenarioError> {
        let mut limits = CompactMap::new();
        for (name, table) in named_tables(root, EntityKind::Server) {
            let limit = SlowImagingKey::read_fields(table, reader)?.slow_imaging_after;
            if limit != DEFAULT_LIMIT {
                limits.insert(name.to_owned(), limit);
            }
        }
        Ok(Self { by_server: limits })
    }

    pub(super) fn are_default(&self) -> bool {
        self.by_server.is_empty()
    }
}

impl Scenario {
    /// Returns the `slow-imaging-after` of `server`.
    pub(crate) fn slow_imaging_after(&self, server: ServerId) -> Span {
        let limits = &self.settings.extensions.slow_imaging.by_server;
        let limit = self.servers.get(server.index()).and_then(|spec| limits.get(&spec.name));
        limit.copied().unwrap_or(DEFAULT_LIMIT)
    }
}
