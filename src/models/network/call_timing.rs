//! The delays that a fax server's software adds to the minimal times of
//! [`t30`](super::facsimile::t30).
//!
//! The HylaFAX values are the differences between that model and the calibration runs `t-mmr`,
//! `t-mh` and `b-same` in `tests/references/hylafax/calibration`, in which HylaFAX 6.0.7 called itself
//! through iaxmodem. They are the sums for both ends.

use std::fmt;

use super::facsimile::t30::CallTimes;
use crate::base::units::Span;

/// How long a caller waits for an answer before it gives up: timer T0 of T.30. This is not T1 (35
/// s), which limits how long two connected machines try to identify each other.
pub(crate) const ANSWER_TIMEOUT: Span = Span::from_secs(60);

/// The time between two faxes in one call, beyond what each takes as a call of its own from its
/// answer on. After the end of a message (EOM), both ends return to T.30's phase B. Measured with
/// HylaFAX.
pub(crate) const GAP_BETWEEN_FAXES: Span = Span::from_millis(2_800);

/// A set of call overheads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum CallTiming {
    Minimal,
    Hylafax,
}

impl CallTiming {
    pub(crate) const ALL: [Self; 2] = [Self::Minimal, Self::Hylafax];

    /// Returns the additional time before the first page of a call with `times`.
    pub(crate) const fn extra_per_call(self, times: CallTimes) -> Span {
        match self {
            Self::Hylafax if !times.has_fixed_duration() => Span::from_millis(1_450),
            _ => Span::ZERO,
        }
    }

    /// Returns the additional time for each page of a call with `times`.
    pub(crate) const fn extra_per_page(self, times: CallTimes) -> Span {
        match self {
            Self::Hylafax if !times.has_fixed_duration() => {
                Span::from_millis(if times.capabilities().ecm { 850 } else { 2_100 })
            }
            _ => Span::ZERO,
        }
    }

    /// Returns the time from dialling until the server gives up on an unanswered call, if the
    /// network takes `setup_time` to connect it.
    pub(crate) fn unanswered_call(self, setup_time: Span) -> Span {
        match self {
            Self::Minimal => setup_time + ANSWER_TIMEOUT,
            // iaxmodem counts from dialling.
            Self::Hylafax => setup_time.max(Span::from_secs(45)),
        }
    }
}

impl fmt::Display for CallTiming {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(match self {
            Self::Minimal => "minimal",
            Self::Hylafax => "hylafax",
        })
    }
}
