//! The finding that a site needs its size only because a batch is as urgent as other faxes.

use crate::base::units::Span;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BatchAdvice {
    pub(crate) batches: Vec<RelaxedBatch>,
    pub(crate) change: AdvisedChange,
    /// A design that is enough if the batches may take that long, such as "fax.lines = 2". `None`
    /// is the site as it is.
    pub(crate) design: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RelaxedBatch {
    pub(crate) source: String,
    /// The time that its faxes may take.
    pub(crate) deadline: Span,
    /// The `priority` with which other faxes go first, unless they do already.
    pub(crate) priority: Option<u8>,
}

/// The way to give batches their time, which depends on where the targets come from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum AdvisedChange {
    /// A `deadline` for each batch.
    Deadlines,
    /// These `targets` in the file.
    FileTargets(Vec<String>),
    /// These values of `--target`.
    CommandTargets(Vec<String>),
}
