//! The fields of a call that the columns of a table can hold.

/// The property of a call that a column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CallField {
    /// When the call was dialled or came in. In a log that lists only answered calls, when it was
    /// answered.
    Start,
    /// When the call was answered.
    Answer,
    End,
    /// When the fax was submitted.
    Submitted,
    /// Time from start to end.
    Duration,
    /// Time from answer to end.
    TalkTime,
    /// Time from start to answer.
    RingTime,
    Caller,
    Callee,
    /// The number of the site (the organisation that keeps the log), regardless of the call's
    /// direction.
    LocalNumber,
    /// The remote party's number, regardless of the call's direction.
    RemoteNumber,
    Direction,
    /// How the call ended, as a status word or a cause code.
    Result,
    /// Pages transferred in the call.
    Pages,
    /// The page count of the whole fax.
    TotalPages,
    /// An identifier shared by all calls for the same fax.
    Job,
    /// The call type, which tells faxes from voice calls.
    Kind,
    /// The PBX application that handled the call, such as `SendFAX`. A fax modem is reached by `Dial`.
    Application,
    /// Descriptive text, such as the name of a party, a device or an account. It may contain `Fax`,
    /// which hints at a fax call.
    Label,
    CallerName,
    CalleeName,
    /// Time on hold or parked, which the talk time excludes.
    HoldTime,
    /// The site's number that an incoming call dialled (direct inward dialling).
    Did,
    /// The number to which the call was last passed on.
    FinalCallee,
    /// Free text on how the call ended, which only tells whether an unanswered call was busy.
    Reason,
    /// An identifier shared by the legs of a call. Several columns form one identifier.
    CallId,
    /// The identifier of another leg of the same call.
    LinkedId,
    /// An identifier that joins no rows, but keeps similar ones apart.
    RecordId,
    /// A yes/no value that tells whether the call stayed within the site.
    Internal,
    /// The type of the calling device, which tells an extension from a trunk.
    CallerType,
    CalleeType,
    /// The name of the calling device or trunk.
    CallerDevice,
    CalleeDevice,
    /// Asterisk's dialplan context.
    Context,
    /// An Asterisk channel, such as `PJSIP/210-0000002a`.
    CallerChannel,
    CalleeChannel,
    /// Panasonic's remote number, with marks for the direction.
    DialString,
    /// The path of a fax's file, whose folder gives the direction.
    Folder,
    /// Panasonic's condition code.
    Condition,
    Modem,
    /// The name of the fax server.
    Server,
    /// Whether the duration counts from the `start` of the call or from its `answer`.
    TimedFrom,
    /// Whether the leg reached the switch (`inbound`) or was dialled by it (`outbound`).
    LegDirection,
}

impl CallField {
    /// The names of the fields in a mapping and in the `columns` option.
    pub(crate) const NAMES: [(&str, Self); 43] = [
        ("start", Self::Start),
        ("answer", Self::Answer),
        ("end", Self::End),
        ("submitted", Self::Submitted),
        ("duration", Self::Duration),
        ("talk", Self::TalkTime),
        ("ringing", Self::RingTime),
        ("caller", Self::Caller),
        ("callee", Self::Callee),
        ("own", Self::LocalNumber),
        ("remote", Self::RemoteNumber),
        ("direction", Self::Direction),
        ("result", Self::Result),
        ("pages", Self::Pages),
        ("all-pages", Self::TotalPages),
        ("job", Self::Job),
        ("kind", Self::Kind),
        ("application", Self::Application),
        ("name", Self::Label),
        ("caller-name", Self::CallerName),
        ("callee-name", Self::CalleeName),
        ("hold", Self::HoldTime),
        ("did", Self::Did),
        ("final-callee", Self::FinalCallee),
        ("reason", Self::Reason),
        ("call-id", Self::CallId),
        ("linked-id", Self::LinkedId),
        ("record-id", Self::RecordId),
        ("internal", Self::Internal),
        ("caller-type", Self::CallerType),
        ("callee-type", Self::CalleeType),
        ("caller-device", Self::CallerDevice),
        ("callee-device", Self::CalleeDevice),
        ("context", Self::Context),
        ("caller-channel", Self::CallerChannel),
        ("callee-channel", Self::CalleeChannel),
        ("dial-string", Self::DialString),
        ("folder", Self::Folder),
        ("condition", Self::Condition),
        ("modem", Self::Modem),
        ("server", Self::Server),
        ("timed-from", Self::TimedFrom),
        ("leg-direction", Self::LegDirection),
    ];

    pub(crate) fn name(self) -> &'static str {
        super::name_of(&Self::NAMES, &self)
    }

    pub(crate) fn is_timestamp(self) -> bool {
        matches!(self, Self::Start | Self::Answer | Self::End | Self::Submitted)
    }

    pub(crate) fn is_duration(self) -> bool {
        matches!(self, Self::Duration | Self::TalkTime | Self::RingTime | Self::HoldTime)
    }

    pub(crate) fn is_party(self) -> bool {
        matches!(self, Self::Caller | Self::Callee | Self::RemoteNumber | Self::DialString)
    }

    /// Returns whether a table may have several columns for this field.
    pub(crate) fn may_repeat(self) -> bool {
        matches!(self, Self::Result | Self::Kind | Self::Label | Self::CalleeName | Self::HoldTime)
    }

    /// Returns whether a mapping may list several columns. Those of an identifier form it together,
    /// and of those of a party or the end, the first that is not empty counts.
    pub(crate) fn takes_list(self) -> bool {
        self.may_repeat() || matches!(self, Self::CallId | Self::Caller | Self::Callee | Self::End)
    }
}
