//! The keys for line turnaround: the time around a call in which a line is not available.
//!
//! The defaults are those of HylaFAX 6.0.7 with iaxmodem 1.2.0, from the calibration runs of
//! `docs/accuracy.md`. A `holding-time` is the whole time on the line, so only a stated turnaround adds
//! to it.

#![expect(clippy::struct_field_names, reason = "fields are named after their keys")]

use super::defaults::{apply_preset, entities_mut};
use super::root::Scenario;
use super::traffic::{Arrivals, Traffic};
use crate::base::units::Span;
use crate::record::events::Direction;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::error::{ScenarioError, SourceLocation};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::quantity;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::Table;

/// From hang-up to the next dial. `ModemResetDelay` (2.6 s) and `ModemSoftResetCmdDelay` (3 s) are part
/// of it; with both at zero, it is 4.9 s.
const BEFORE_DIAL: Span = Span::from_millis(10_500);
/// `faxgetty` resets the modem in 9.7 s, and iaxmodem rejects calls for 5 s more.
const AFTER_RECEIVING: Span = Span::from_millis(14_600);
/// `faxgetty` polls for the modem's lock (`PollLockWait`), and is ready after 15 to 29 s.
const AFTER_SENDING: Span = Span::from_secs(22);

section! {
    /// The turnaround of a server's lines.
    pub(in crate::scenario) struct TurnaroundKeys => Turnarounds, resolve_turnarounds {
        /// Line turnaround before each outgoing call, in which the modem is reset. The line is
        /// busy, but takes no trunk channel. Default: 10.5 s, or none for a fax with a `holding-time`.
        turnaround_before_dial: Option<Span> = quantity("0 s", "10 min"), optional;
        /// Line turnaround after each incoming call. The line is busy, but takes no trunk channel.
        /// Default: 14.6 s, or none for a fax with a `holding-time`.
        turnaround_after_receiving: Option<Span> = quantity("0 s", "10 min"), optional;
        /// Line turnaround after each outgoing call. The line answers no caller, but is idle for
        /// the next outgoing fax. Default: 22 s, or none for a fax with a `holding-time`.
        turnaround_after_sending: Option<Span> = quantity("0 s", "10 min"), optional;
    }
}

/// One kind of turnaround.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Turnaround {
    pub(crate) duration: Span,
    adds_to_holding_time: bool,
}

/// All turnarounds of a server's lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Turnarounds {
    pub(crate) before_dial: Turnaround,
    pub(crate) after_receiving: Turnaround,
    pub(crate) after_sending: Turnaround,
}

has_content!(struct Turnaround { duration, adds_to_holding_time });
has_content!(struct Turnarounds { before_dial, after_receiving, after_sending });

impl Turnaround {
    const NONE: Self = Self { duration: Span::ZERO, adds_to_holding_time: true };

    fn new(stated: Option<Span>, default: Span) -> Self {
        Self { duration: stated.unwrap_or(default), adds_to_holding_time: stated.is_some() }
    }

    /// Returns the duration for a fax whose document has this `holding_time`.
    pub(crate) const fn for_fax(self, holding_time: HoldingTime) -> Span {
        match holding_time {
            HoldingTime::Stated if !self.adds_to_holding_time => Span::ZERO,
            _ => self.duration,
        }
    }
}

/// The origin of the time for which a fax holds its line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HoldingTime {
    /// Its document has a `holding-time`.
    Stated,
    /// The duration is computed from the pages, or taken from a log.
    Computed,
}

impl Turnarounds {
    pub(super) const NONE: Self = Self {
        before_dial: Turnaround::NONE,
        after_receiving: Turnaround::NONE,
        after_sending: Turnaround::NONE,
    };

    /// The measured values, as the defaults are.
    pub(crate) const HYLAFAX: Self = Self {
        before_dial: Turnaround { duration: BEFORE_DIAL, ..Turnaround::NONE },
        after_receiving: Turnaround { duration: AFTER_RECEIVING, ..Turnaround::NONE },
        after_sending: Turnaround { duration: AFTER_SENDING, ..Turnaround::NONE },
    };

    /// Returns the duration of each turnaround with its key.
    pub(crate) const fn by_key(self) -> [(&'static str, Span); 3] {
        [
            ("turnaround-before-dial", self.before_dial.duration),
            ("turnaround-after-receiving", self.after_receiving.duration),
            ("turnaround-after-sending", self.after_sending.duration),
        ]
    }
}

#[expect(clippy::unnecessary_wraps, reason = "`section!` prescribes the signature")]
#[expect(clippy::needless_pass_by_value, reason = "`section!` prescribes the signature")]
fn resolve_turnarounds(
    keys: TurnaroundKeys,
    _: &Table,
    _: &ScenarioReader,
) -> Result<Turnarounds, ScenarioError> {
    Ok(Turnarounds {
        before_dial: Turnaround::new(keys.turnaround_before_dial, BEFORE_DIAL),
        after_receiving: Turnaround::new(keys.turnaround_after_receiving, AFTER_RECEIVING),
        after_sending: Turnaround::new(keys.turnaround_after_sending, AFTER_SENDING),
    })
}

/// Adds the measured turnarounds that `server` does not set.
pub(super) fn add_measured_turnarounds(server: &mut Table, origin: &SourceLocation) {
    for (key, duration) in Turnarounds::HYLAFAX.by_key() {
        apply_preset(server, &[(key, &format!("\"{} s\"", duration.as_secs_f64()))], origin);
    }
}

/// Adds the default turnarounds to each server's table, so that `faxsim explain` shows them. They are
/// left out if a document has a `holding-time`, to which the keys would add.
pub(in crate::scenario) fn add_default_turnarounds(root: &mut Table) {
    if entities_mut(root, EntityKind::Document).any(|it| it.get("holding-time").is_some()) {
        return;
    }
    for server in entities_mut(root, EntityKind::Server) {
        add_measured_turnarounds(server, &SourceLocation::Default);
    }
}

impl Scenario {
    /// Returns the origin of the holding time of the document type with index `document`.
    pub(crate) fn holding_time_of(&self, document: usize) -> HoldingTime {
        match self.documents[document].holding_time {
            Some(_) => HoldingTime::Stated,
            None => HoldingTime::Computed,
        }
    }

    fn has_only_stated_holding_times(&self, traffic: &Traffic) -> bool {
        let is_stated = |document: usize| self.holding_time_of(document) == HoldingTime::Stated;
        match (&traffic.arrivals, traffic.mix()) {
            (Arrivals::Log(replay), _) => replay.rows.iter().all(|row| is_stated(row.document)),
            (_, mix) => mix.iter().flat_map(|mix| &mix.documents).all(|it| is_stated(it.0)),
        }
    }

    /// Returns whether the default turnaround applies to any fax in `direction`.
    fn has_computed_holding_times(&self, direction: Direction) -> bool {
        self.active_traffic().any(|traffic| {
            traffic.directions().contains(&direction)
                && !self.has_only_stated_holding_times(traffic)
        })
    }

    /// Sets the default turnarounds that apply to no fax to zero, so that estimates leave them out.
    pub(in crate::scenario) fn remove_unused_turnarounds(&mut self) {
        let is_used_for_sending = self.has_computed_holding_times(Direction::Outgoing);
        let is_used_for_receiving = self.has_computed_holding_times(Direction::Incoming);
        for server in &mut self.servers {
            let turnarounds = &mut server.spec.behaviour.turnaround;
            for (turnaround, is_used) in [
                (&mut turnarounds.before_dial, is_used_for_sending),
                (&mut turnarounds.after_sending, is_used_for_sending),
                (&mut turnarounds.after_receiving, is_used_for_receiving),
            ] {
                if !is_used && !turnaround.adds_to_holding_time {
                    *turnaround = Turnaround::NONE;
                }
            }
        }
    }
}
