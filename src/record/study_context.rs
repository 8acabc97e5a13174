//! What a study's reports say besides its ranking: the size of a run, and why the alternatives differ.

use super::alternatives::Alternative;
use super::causes::Cause;
use super::events::Direction;
use super::outage_account::FailedParts;
use super::outage_means::OutageMeans;
use crate::base::ordering::CompactMap;
use crate::base::units::Span;

/// One part of a sum.
pub(crate) struct Segment<P: 'static> {
    pub(crate) label: &'static str,
    pub(crate) parts: &'static [P],
}

/// The reasons why a fax is undelivered, with the metrics that count them.
pub(crate) const LOSS_SEGMENTS: [Segment<&str>; 4] = [
    Segment { label: "caller gave up", parts: &["incoming.rejected"] },
    Segment { label: "client turned away", parts: &["outgoing.rejected", "internal.rejected"] },
    Segment { label: "accepted, then failed", parts: &["failed"] },
    Segment { label: "lost", parts: &["lost"] },
];

/// The uses of a fax's time until it is sent or stored.
pub(crate) const TIME_SEGMENTS: [Segment<Cause>; 6] = [
    Segment { label: "in calls", parts: &[Cause::Call] },
    Segment {
        label: "other",
        parts: &[Cause::Transfer, Cause::Coding, Cause::Later, Cause::Peers, Cause::SecondCopy],
    },
    Segment { label: "waiting for a line", parts: &[Cause::Line, Cause::Channel] },
    Segment { label: "retries", parts: &[Cause::Number, Cause::Pause, Cause::Caller] },
    Segment { label: "outages", parts: &[Cause::Down] },
    Segment { label: "waiting for disk space", parts: &[Cause::Disk] },
];

/// A value for each segment, by alternative.
pub(crate) type Breakdown = CompactMap<Alternative, Vec<f64>>;

/// A run that is far worse than the other runs of its alternative.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Collapse {
    pub(crate) member: Alternative,
    pub(crate) replication: u32,
    /// The faxes that this run does not deliver, and the median of all runs.
    pub(crate) missing: f64,
    pub(crate) usually_missing: f64,
}

/// Whatever is unknown is empty, as for an older folder.
#[derive(Clone, Debug, Default)]
pub(crate) struct StudyContext {
    /// The mean number of faxes in a run, by variation.
    pub(crate) offered: Vec<f64>,
    /// The measured time of a run, by variation.
    pub(crate) lengths: Vec<Span>,
    /// A few words on what each policy does, by its name.
    pub(crate) policy_summaries: CompactMap<String, &'static str>,
    /// The labels that a figure shows in place of the names of policies.
    pub(crate) policy_labels: CompactMap<String, String>,
    /// The name of each scenario file in the study, with the path by which a command finds it.
    pub(crate) files: Vec<(String, String)>,
    /// The faxes per run in each of the [`LOSS_SEGMENTS`]. Only a study with one ranking has breakdowns.
    pub(crate) losses: Breakdown,
    /// The seconds per fax in each of the [`TIME_SEGMENTS`], for the faxes of this direction.
    pub(crate) times: Option<(Direction, Breakdown)>,
    /// The alternatives that have outages.
    pub(crate) outages: CompactMap<Alternative, OutageMeans>,
    /// The failed parts and their downtime, if all runs have the same single outage.
    pub(crate) sole_outage: Option<(FailedParts, Span)>,
    pub(crate) collapse: Option<Collapse>,
    /// Whether the question is that of `--fail-if-worse`, and not which alternative is best.
    pub(crate) is_gate: bool,
    pub(crate) has_faults: bool,
    pub(crate) has_one_server: bool,
}
