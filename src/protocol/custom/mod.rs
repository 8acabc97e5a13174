//! Messages and timers that carry values of a protocol's own types.
//!
//! [`Message`] and [`Timer`] are `Copy` and cannot gain variants. A custom value is therefore kept
//! in a `table`, and an existing variant carries its handle: [`Message::Own`] with a letter from a
//! private-use plane of Unicode, or [`Timer::Lease`] with a requester that no network has. Both are
//! ordinary values, which any wrapper can buffer, compare or forward.

mod table;
#[cfg(test)]
mod tests;

use std::fmt::Debug;

use serde::Serialize;
use serde::de::DeserializeOwned;

use self::table::{StoredValue, Usage, Visitor};
pub(super) use self::table::{message_handle, timer_handle};
use super::{HandoverId, Input, Medium, Message, Node, Output, Timer};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span};

/// The start of the Unicode plane whose characters mark custom messages. The offset of a character
/// is the letter that traces show.
const LETTER_PLANE: u32 = 0xF_0000;
/// Stands for "no job", because jobs are numbered from 1.
const NO_JOB: JobId = JobId(0);

/// A type of which a protocol sends values to its peers, or with which it names its timers.
///
/// Charts and logs show a value as `Debug` prints it, and its capital initial is its
/// [letter](Message::letter). It must survive a round trip through JSON. Every distinct value is
/// kept until the process ends, so pass the job beside the value, not in it.
///
/// ```
/// use faxsim::ids::{JobId, ServerId};
/// use faxsim::protocol::{CustomValue, Message};
/// use serde::{Deserialize, Serialize};
///
/// #[derive(Debug, PartialEq, Serialize, Deserialize)]
/// enum Gossip {
///     Load { waiting: u32 },
/// }
/// impl CustomValue for Gossip {}
///
/// let message = Message::custom(None, &Gossip::Load { waiting: 3 });
/// assert_eq!(message.to_string(), "Load { waiting: 3 }");
/// assert_eq!(message.as_custom(), Some(Gossip::Load { waiting: 3 }));
/// ```
pub trait CustomValue: Debug + Serialize + DeserializeOwned + 'static {
    /// Returns the name under which the journals of `faxsim live` store this type, and which no
    /// other type may have. By default, this is its Rust path. If you move or rename the type,
    /// return the former path, so that earlier journals can still be replayed.
    fn stored_type_name() -> &'static str {
        std::any::type_name::<Self>()
    }

    /// Returns the size that the value adds to a message on the LAN. By default, this is the length
    /// of its JSON text.
    fn size(&self) -> Bytes {
        Bytes::new(serde_json::to_string(self).map_or(0, |text| text.len() as u64))
    }

    /// Whether two equal messages have the same effect as one, as a retry has. The network may then
    /// merge them, which also gives the exhaustive search fewer states.
    fn is_idempotent(&self) -> bool {
        false
    }

    /// Visits every server ID in the value. Needed only for symmetry reduction, that is, if
    /// [`Assumptions::names_matter`](super::Assumptions::names_matter) is `false`.
    fn servers_mut(&mut self, _visit: &mut dyn FnMut(&mut ServerId)) {}

    /// Visits every round number in the value, together with the server that issued it. Needed only
    /// if the protocol [renumbers](super::Protocol::renumbers) rounds. For a timer, `_sender` and
    /// `_receiver` are both the server that armed it.
    fn rounds_mut(
        &mut self,
        _sender: ServerId,
        _receiver: ServerId,
        _visit: &mut dyn FnMut(ServerId, &mut HandoverId),
    ) {
    }
}

/// For [`Input::decode`] in a protocol that has only messages, or only timers, of its own.
impl CustomValue for () {}

/// An [`Input`] in which the custom messages of type `M` and timers of type `T` can be matched.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Decoded<M, T> {
    /// A peer has sent a value.
    Message {
        /// The sender.
        from: ServerId,
        /// The job that the message concerns, if any.
        job: Option<JobId>,
        /// The content of the message.
        value: M,
    },
    /// A timer has fired.
    Timer {
        /// The job that the timer belongs to, if any.
        job: Option<JobId>,
        /// The value with which the timer was armed.
        value: T,
    },
    /// Any other input. This includes values of other types, such as those of a wrapped protocol.
    Other(Input),
}

impl Input {
    /// Extracts a custom message of type `M` or a custom timer of type `T`.
    pub fn decode<M: CustomValue, T: CustomValue>(self) -> Decoded<M, T> {
        let job = self.job();
        let decoded = match self {
            Self::Received { from: Node::Server(from), message } => {
                message.as_custom().map(|value| Decoded::Message { from, job, value })
            }
            Self::Elapsed(timer) => timer.as_custom().map(|value| Decoded::Timer { job, value }),
            _ => None,
        };
        decoded.unwrap_or(Decoded::Other(self))
    }
}

impl Output {
    /// Returns an output that sends `value` to a peer over the LAN.
    pub fn send_custom(to: ServerId, job: Option<JobId>, value: &impl CustomValue) -> Self {
        Self::Send { to: Node::Server(to), message: Message::custom(job, value), way: Medium::Lan }
    }

    /// Returns an output that starts or restarts the timer that `job` and `value` identify.
    pub fn arm_custom(job: Option<JobId>, value: &impl CustomValue, delay: Span) -> Self {
        Self::Arm { timer: Timer::custom(job, value), span: delay }
    }

    /// Whether this output is about a custom message or timer.
    pub(crate) const fn is_custom(&self) -> bool {
        match self {
            Self::Send { message, .. } => message.is_custom(),
            Self::Arm { timer, .. } | Self::Await(timer) | Self::Disarm(timer) => timer.is_custom(),
            _ => false,
        }
    }
}

impl Message {
    /// Creates a message between servers that carries `value`, and concerns `job` if one is given.
    ///
    /// # Panics
    ///
    /// If the value cannot be written as JSON, or if all distinct values together exceed 1 GiB.
    pub fn custom(job: Option<JobId>, value: &impl CustomValue) -> Self {
        Self::from_stored(job, StoredValue::intern(Usage::Message, value))
    }

    /// Returns the value of a [custom](Self::custom) message, if it has the type `T`.
    pub fn as_custom<T: CustomValue>(&self) -> Option<T> {
        self.stored()?.decode()
    }

    fn from_stored(job: Option<JobId>, stored: &StoredValue) -> Self {
        let letter = char::from_u32(LETTER_PLANE + u32::from(stored.initial()));
        let letter = letter.expect("the plane has a character for every byte");
        Self::Own { letter, job: job.unwrap_or(NO_JOB), value: stored.handle() }
    }

    fn stored(&self) -> Option<&'static StoredValue> {
        match *self {
            Self::Own { value, .. } if self.is_custom() => StoredValue::find(value),
            _ => None,
        }
    }

    /// Returns the letter that traces show, if this is a custom message.
    pub(super) const fn custom_letter(&self) -> Option<char> {
        match *self {
            Self::Own { letter, .. } if letter as u32 & !0x7f == LETTER_PLANE => {
                Some((letter as u32 - LETTER_PLANE) as u8 as char)
            }
            _ => None,
        }
    }

    pub(crate) const fn is_custom(&self) -> bool {
        self.custom_letter().is_some()
    }

    /// Returns whether one of faxsim's protocols defines this message. `hardened` has custom ones.
    pub(crate) fn is_built_in(&self) -> bool {
        !matches!(self, Self::Own { .. }) || self.stored().is_some_and(StoredValue::is_built_in)
    }

    /// Returns the text that stands for a custom message in charts and logs.
    pub(crate) fn custom_label(&self) -> Option<&'static str> {
        self.stored().map(StoredValue::label)
    }

    /// Returns the label of a custom message without its fields.
    pub(crate) fn custom_name(&self) -> Option<&'static str> {
        self.stored().map(StoredValue::name)
    }

    /// Whether an equal message in transit makes this one redundant.
    pub(crate) fn is_idempotent(&self) -> bool {
        self.stored().is_none_or(StoredValue::is_idempotent)
    }

    /// Returns the size of a custom message's value.
    pub(crate) fn custom_size(&self) -> Bytes {
        self.stored().map_or(Bytes::ZERO, StoredValue::size)
    }

    /// Visits the server IDs in a custom message's value.
    pub(crate) fn visit_custom_servers(&mut self, visit: &mut dyn FnMut(&mut ServerId)) {
        self.rewrite(Visitor::Servers(visit));
    }

    /// Visits the round numbers in a custom message's value, with their issuers.
    pub(crate) fn visit_custom_rounds(
        &mut self,
        sender: ServerId,
        receiver: ServerId,
        visit: &mut dyn FnMut(ServerId, &mut HandoverId),
    ) {
        self.rewrite(Visitor::Rounds { sender, receiver, visit });
    }

    fn rewrite(&mut self, visitor: Visitor<'_>) {
        if let Some(stored) = self.stored() {
            *self = Self::from_stored(self.job(), stored.rewritten(Usage::Message, visitor));
        }
    }
}

impl Timer {
    /// Returns the timer that `job` and `value` identify. Timers that differ in either run
    /// independently.
    ///
    /// # Panics
    ///
    /// As [`Message::custom`] does.
    pub fn custom(job: Option<JobId>, value: &impl CustomValue) -> Self {
        Self::from_stored(job, StoredValue::intern(Usage::Timer, value))
    }

    /// Returns the value of a [custom](Self::custom) timer, if it has the type `T`.
    pub fn as_custom<T: CustomValue>(self) -> Option<T> {
        self.stored()?.decode()
    }

    fn from_stored(job: Option<JobId>, stored: &StoredValue) -> Self {
        Self::Lease { asker: ServerId(stored.handle() as u32), job: job.unwrap_or(NO_JOB) }
    }

    fn stored(self) -> Option<&'static StoredValue> {
        match self {
            Self::Lease { asker, .. } if self.is_custom() => StoredValue::find(asker.0.into()),
            _ => None,
        }
    }

    pub(crate) const fn is_custom(self) -> bool {
        matches!(self, Self::Lease { asker, .. } if asker.0 as u64 >= Usage::Timer.first_handle())
    }

    /// Returns the text that stands for a custom timer in charts and logs.
    pub(crate) fn custom_label(self) -> Option<&'static str> {
        self.stored().map(StoredValue::label)
    }

    /// Returns the label of a custom timer without its fields.
    pub(crate) fn custom_name(self) -> Option<&'static str> {
        self.stored().map(StoredValue::name)
    }

    /// Returns the timer with every server ID in it mapped by `map_id`.
    pub(crate) fn with_servers_mapped(self, map_id: &impl Fn(ServerId) -> ServerId) -> Self {
        match self {
            _ if self.is_custom() => self.rewritten(Visitor::Servers(&mut |id| *id = map_id(*id))),
            Self::Lease { asker, job } => Self::Lease { asker: map_id(asker), job },
            Self::Silence(peer) => Self::Silence(map_id(peer)),
            _ => self,
        }
    }

    /// Visits the round numbers in a custom timer of `server`, and returns the resulting timer.
    pub(crate) fn with_rounds_visited(
        self,
        server: ServerId,
        visit: &mut dyn FnMut(ServerId, &mut HandoverId),
    ) -> Self {
        self.rewritten(Visitor::Rounds { sender: server, receiver: server, visit })
    }

    fn rewritten(self, visitor: Visitor<'_>) -> Self {
        match self.stored() {
            Some(stored) => Self::from_stored(self.job(), stored.rewritten(Usage::Timer, visitor)),
            None => self,
        }
    }
}
