//! What a server knows of a fax's helpers: whom it asks, and who has offered what. Values only.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::ids::{JobId, ServerId};
use crate::protocol::choice::Peers;
use crate::protocol::desk::{self, Phase, Place};
use crate::protocol::interface::Timer;
use crate::protocol::message::{Free, HandoverId};
use crate::protocol::parts::Part;
use crate::protocol::table::first_broken;
use crate::units::Octets;

/// A fax, with its helpers.
pub(super) type Fax = desk::Fax<Help>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Help {
    /// The last round of asking; 0 before the first.
    pub(super) round: HandoverId,
    /// The round that is under way.
    pub(super) inquiry: Option<Box<Inquiry>>,
    /// What had dropped out when it was last given away without asking.
    pub(super) given_for: Option<Part>,
    /// The document's size when it was last diagnosed, where helpers are picked by a policy that may ask for it.
    pub(super) size: Octets,
}

/// A round of asking the peers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Inquiry {
    pub(super) trouble: Part,
    pub(super) stage: Stage,
    /// Who is asked next, one by one, as long as nobody can take over.
    pub(super) unasked: Peers,
    /// Who has no idle line, but a place to wait for one, and how the lines and documents stand there.
    pub(super) places: SmallVec<[(ServerId, Free); 4]>,
    /// Who is waited for.
    pub(super) waiting: Peers,
    /// Who has answered; an answer that comes twice counts once.
    pub(super) answered: SmallVec<[ServerId; 4]>,
    /// Who can take over, and what it has free: in order of arrival of the answers, and from when they
    /// are all in, in the order in which they are to be taken.
    pub(super) offers: SmallVec<[(ServerId, Free); 4]>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Stage {
    /// Answers are collected.
    Collecting,
    /// A helper is found; the document is coded before it is handed over (embodiment 2).
    Coding,
    /// The LAN is congested: the server's own line and unit are being diagnosed.
    DiagnosingWay,
    /// The offer with this index has been asked for the line (**n** of embodiment 4).
    AskingLine { offer: usize },
}

impl desk::Help for Help {
    fn is_asked_for(&self) -> bool {
        self.inquiry.is_some()
    }

    fn timer(&self, id: JobId) -> Option<Timer> {
        match self.inquiry.as_ref()?.stage {
            Stage::Collecting => Some(Timer::Answers(id)),
            Stage::AskingLine { .. } => Some(Timer::LineUse(id)),
            Stage::Coding | Stage::DiagnosingWay => None,
        }
    }
}

impl Fax {
    /// What does not go together, if anything. After each step:
    ///
    /// - What a peer has handed over stays here, and nobody is asked about it.
    /// - A fax that is to be sent is here, unless a helper has it; then nobody is asked any more.
    /// - It is coded before it is called for, or waits for a line.
    /// - It is in other hands only while somebody is asked, or has it.
    /// - Pages are passed on to where the fax goes, and wait here only as long as it stays.
    pub(super) fn contradiction(&self) -> Option<&'static str> {
        let is_asked_about = self.help.inquiry.is_some();
        let is_given = self.place != Place::Here;
        let moves = is_given || is_asked_about;
        let needs_code = matches!(self.phase, Phase::Calling | Phase::WaitingForLine);
        let page_waits = matches!(self.phase, Phase::Coming { page_waits: true, .. });
        first_broken(&[
            (self.asker.is_none() || !moves, "a peer's fax moves on"),
            (self.stored || is_given, "it is nowhere"),
            (
                self.to.is_none() || !(is_given && is_asked_about),
                "others are asked than its helper",
            ),
            (self.coded || !needs_code, "it is called for uncoded"),
            (moves || self.phase != Phase::InOtherHands, "nobody is asked"),
            (!(is_given && page_waits), "a page waits that could go on"),
        ])
    }
}
