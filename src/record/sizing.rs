//! The verdict on a target, which is a bound on a metric.

/// Whether a value meets the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TargetVerdict {
    /// The target is met.
    Yes,
    /// The target is missed.
    No,
    /// The runs are inconclusive.
    Undecided,
}

impl TargetVerdict {
    /// Orders verdicts from worst to best.
    pub(crate) const fn rank(self) -> u8 {
        match self {
            Self::No => 0,
            Self::Undecided => 1,
            Self::Yes => 2,
        }
    }

    /// Returns the worst of `verdicts`, or `None` if there are none.
    pub(crate) fn worst(verdicts: impl IntoIterator<Item = Self>) -> Option<Self> {
        verdicts.into_iter().min_by_key(|verdict| verdict.rank())
    }
}
