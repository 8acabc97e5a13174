//! The key `equipment`, which selects the defaults of all equipment: those of a site today, or those of
//! the office that the patent describes.

use std::fmt;

use super::defaults::{apply_preset, entities_mut};
use super::root::Scenario;
use crate::base::units::Span;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::error::SourceLocation;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::tree::{Table, Value};

pub(in crate::scenario) const EQUIPMENT_KEY: &str = "equipment";

/// The mean time from dialling until the called end rings (ITU-T E.721, for a trunk call).
pub(crate) const POST_SELECTION_DELAY: Span = Span::from_secs(5);
/// The time for which a fax modem rings before it answers: one cycle of the ringing tone (ITU-T E.180).
pub(crate) const RING_CYCLE: Span = Span::from_secs(5);

/// The keys and TOML values of the parts of 1993. Its servers lose no time between calls.
const PARTS_OF_1993: [(EntityKind, &[(&str, &str)]); 5] = [
    (
        EntityKind::Server,
        &[
            ("disk", r#""20 MiB""#),
            ("imaging-rate", r#""2 Mbit/s""#),
            ("turnaround-before-dial", r#""0 s""#),
            ("turnaround-after-receiving", r#""0 s""#),
            ("turnaround-after-sending", r#""0 s""#),
            ("call-timing", r#""minimal""#),
        ],
    ),
    (EntityKind::Lan, &[("rate", r#""10 Mbit/s""#)]),
    (EntityKind::Bridge, &[("rate", r#""10 Mbit/s""#)]),
    (EntityKind::Trunk, &[("v34", "true")]),
    (
        EntityKind::Facsimile,
        &[("modem", r#""9600 V.29""#), ("ecm", "false"), ("coding", r#""MH""#)],
    ),
];
const SITE_OF_1993: [(&str, &str); 1] = [("setup-time", r#""4 s""#)];

/// The time from which a scenario's equipment dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Era {
    Current,
    Of1993,
}

has_content!(variants of Era {
    "Current" => Current,
    "1993" => Of1993,
});

impl Era {
    pub(super) const ALL: [Self; 2] = [Self::Current, Self::Of1993];

    /// Returns the era that `root` states. An invalid value is left for the parser to report.
    pub(super) fn of(root: &Table) -> Self {
        match root.get(EQUIPMENT_KEY).map(|node| &node.value) {
            Some(Value::Text(name)) if *name == Self::Of1993.to_string() => Self::Of1993,
            _ => Self::Current,
        }
    }
}

impl fmt::Display for Era {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(match self {
            Self::Current => "current",
            Self::Of1993 => "1993",
        })
    }
}

/// Adds the values of 1993 that the scenario does not set, if it asks for them.
pub(in crate::scenario) fn apply_era(root: &mut Table) {
    // `--set equipment=1993` gives a number.
    if let Some(entry) = root.entries.iter_mut().find(|entry| entry.key == EQUIPMENT_KEY)
        && let Value::Integer(year) = entry.node.value
    {
        entry.node.value = Value::Text(year.to_string());
    }
    if Era::of(root) == Era::Current {
        return;
    }
    apply_preset(root, &SITE_OF_1993, &SourceLocation::Equipment);
    for (kind, preset) in PARTS_OF_1993 {
        for part in entities_mut(root, kind) {
            apply_preset(part, preset, &SourceLocation::Equipment);
        }
    }
}

impl Scenario {
    /// Returns the last part of the `setup-time`, in which an incoming call rings and so holds a line of
    /// the server. An exchange of 1993 takes the line as soon as the caller dials.
    pub(crate) fn ringing_time(&self) -> Span {
        match self.equipment {
            Era::Current => self.setup_time.saturating_sub(POST_SELECTION_DELAY).min(RING_CYCLE),
            Era::Of1993 => self.setup_time,
        }
    }

    /// Returns the time from a caller's dial until its call rings at a server.
    pub(crate) fn time_until_ringing(&self) -> Span {
        self.setup_time.saturating_sub(self.ringing_time())
    }
}
