//! The components of a server that can fail or be exhausted, and sets of them.

use serde::{Deserialize, Serialize};

/// A server component that a diagnosis (a self-check) can find unusable. "Ref." numbers are the
/// patent's reference numerals.
// Live journals store a set of parts as bits, which these numbers fix.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Part {
    /// The disk (ref. 64).
    #[serde(rename = "Storage")]
    Disk = 0,
    /// The PSTN lines.
    #[serde(rename = "Line")]
    Line = 1,
    /// The fax modem ("FAX communication control", ref. 63).
    #[serde(rename = "Unit")]
    Modem = 2,
    /// The image processor, which encodes and decodes pages (ref. 62).
    #[serde(rename = "Imaging")]
    Imaging = 3,
}

impl Part {
    pub(crate) const ALL: [Self; 4] = [Self::Disk, Self::Line, Self::Modem, Self::Imaging];
}

/// A set of [`Part`]s.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Parts(u8);

impl Parts {
    /// The empty set.
    pub const NONE: Self = Self(0);

    /// Returns the set that contains `parts`.
    pub fn of(parts: &[Part]) -> Self {
        parts.iter().fold(Self::NONE, |set, &part| set.with(part))
    }

    /// Returns this set with `part` added.
    #[must_use]
    pub const fn with(self, part: Part) -> Self {
        Self(self.0 | 1 << part as u8)
    }

    /// Returns the intersection of the two sets.
    #[must_use]
    pub const fn and(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Returns the parts needed to send a document, depending on whether it is already encoded.
    pub(super) fn needed_to_send(is_encoded: bool) -> Self {
        let parts = Self::of(&[Part::Line, Part::Modem]);
        if is_encoded { parts } else { parts.with(Part::Imaging) }
    }

    /// Treats this set as the unusable parts of a server that has a fax to send, and returns the
    /// one part to name when asking the peers for help. The disk is ignored, because sending needs
    /// no space.
    ///
    /// The image processor comes first, because the peer that helps must then encode the document
    /// too. The modem comes before the line, because a failed modem makes the line
    /// useless.
    pub(super) fn primary_shortage(self) -> Option<Part> {
        [Part::Imaging, Part::Modem, Part::Line].into_iter().find(|&part| self.has(part))
    }

    /// Whether `part` is in the set.
    pub const fn has(self, part: Part) -> bool {
        self.0 & 1 << part as u8 != 0
    }

    /// Whether the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }
}

impl std::fmt::Debug for Parts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_set().entries(Part::ALL.into_iter().filter(|&part| self.has(part))).finish()
    }
}
