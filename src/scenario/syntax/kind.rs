//! The kinds of named entities in a scenario: servers, LANs, traffic sources and so on.

/// A kind of named entity in a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::scenario) enum EntityKind {
    Lan,
    Bridge,
    Server,
    /// The central node of the `shared-queue` policy.
    Queue,
    /// A custom selection strategy, defined under `[policies]`.
    Policy,
    LoadBalancer,
    Trunk,
    /// A client PC.
    Client,
    /// A remote fax machine.
    Facsimile,
    /// A page type.
    Page,
    /// A document type.
    Document,
    /// A traffic source.
    Traffic,
    /// A set of parts that fail together.
    FailureDomain,
    Fault,
    /// Planned downtime of a server.
    Drain,
    /// Loss, duplication or delay of LAN messages.
    Disturbance,
}

impl EntityKind {
    /// All kinds, in the order in which scenarios list them.
    pub(in crate::scenario) const ALL: [Self; 16] = [
        Self::Lan,
        Self::Bridge,
        Self::Server,
        Self::Queue,
        Self::Policy,
        Self::LoadBalancer,
        Self::Trunk,
        Self::Client,
        Self::Facsimile,
        Self::Page,
        Self::Document,
        Self::Traffic,
        Self::Fault,
        Self::Drain,
        Self::Disturbance,
        Self::FailureDomain,
    ];

    /// Returns the top-level key under which entities of this kind are defined.
    pub(in crate::scenario) fn key(self) -> &'static str {
        match self {
            Self::Lan => "lans",
            Self::Bridge => "bridges",
            Self::Server => "servers",
            Self::Queue => "queues",
            Self::Policy => "policies",
            Self::LoadBalancer => "load-balancers",
            Self::Trunk => "trunks",
            Self::Client => "clients",
            Self::Facsimile => "facsimiles",
            Self::Page => "pages",
            Self::Document => "documents",
            Self::Traffic => "traffic",
            Self::FailureDomain => "failure-domains",
            Self::Fault => "faults",
            Self::Drain => "drains",
            Self::Disturbance => "disturbances",
        }
    }

    /// Returns the singular noun for this kind, for messages.
    pub(in crate::scenario) fn noun(self) -> &'static str {
        match self {
            Self::Lan => "LAN",
            Self::Bridge => "bridge",
            Self::Server => "server",
            Self::Queue => "queue",
            Self::Policy => "selection strategy",
            Self::LoadBalancer => "load balancer",
            Self::Trunk => "trunk",
            Self::Client => "client",
            Self::Facsimile => "remote fax machine",
            Self::Page => "page type",
            Self::Document => "document",
            Self::Traffic => "traffic",
            Self::FailureDomain => "failure domain",
            Self::Fault => "fault",
            Self::Drain => "drain",
            Self::Disturbance => "disturbance",
        }
    }

    /// Returns whether entities of this kind form an array of tables, each with a `name` key,
    /// instead of a table keyed by name.
    pub(super) fn is_array_of_tables(self) -> bool {
        matches!(self, Self::Traffic | Self::Fault | Self::Drain | Self::Disturbance)
    }
}
