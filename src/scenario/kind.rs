//! The kinds of named parts in a scenario.

/// Kinds of things that have names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Lan,
    Bridge,
    Server,
    Queue,
    Policy,
    HuntGroup,
    Trunk,
    Terminal,
    Facsimile,
    Page,
    Document,
    Traffic,
    Fault,
    Drain,
    Disturbance,
}

impl Kind {
    /// All, in the order in which scenarios list them.
    pub(super) const ALL: [Self; 15] = [
        Self::Lan,
        Self::Bridge,
        Self::Server,
        Self::Queue,
        Self::Policy,
        Self::HuntGroup,
        Self::Trunk,
        Self::Terminal,
        Self::Facsimile,
        Self::Page,
        Self::Document,
        Self::Traffic,
        Self::Fault,
        Self::Drain,
        Self::Disturbance,
    ];

    /// The top-level key that holds them.
    pub(super) fn key(self) -> &'static str {
        match self {
            Self::Lan => "lans",
            Self::Bridge => "bridges",
            Self::Server => "servers",
            Self::Queue => "queues",
            Self::Policy => "policies",
            Self::HuntGroup => "hunt-groups",
            Self::Trunk => "trunks",
            Self::Terminal => "terminals",
            Self::Facsimile => "facsimiles",
            Self::Page => "pages",
            Self::Document => "documents",
            Self::Traffic => "traffic",
            Self::Fault => "faults",
            Self::Drain => "drains",
            Self::Disturbance => "disturbances",
        }
    }

    /// One of them, in words.
    pub(super) fn noun(self) -> &'static str {
        match self {
            Self::Lan => "LAN",
            Self::Bridge => "bridge",
            Self::Server => "server",
            Self::Queue => "queue",
            Self::Policy => "selection strategy",
            Self::HuntGroup => "hunt group",
            Self::Trunk => "trunk",
            Self::Terminal => "client",
            Self::Facsimile => "remote fax machine",
            Self::Page => "page type",
            Self::Document => "document",
            Self::Traffic => "traffic",
            Self::Fault => "fault",
            Self::Drain => "drain",
            Self::Disturbance => "disturbance",
        }
    }

    /// Whether they stand in a list and name themselves by a key `name`.
    pub(super) fn is_listed(self) -> bool {
        matches!(self, Self::Traffic | Self::Fault | Self::Drain | Self::Disturbance)
    }
}
