//! The result of a search for the smallest value of a scenario parameter, such as the number of
//! lines, that meets a target (a bound on a metric). Holds the values tried, and what formulas and
//! rules of thumb recommend. Does not depend on how runs are executed. `TargetVerdict` also serves `test`.

use crate::base::statistics::interval::MeanEstimate;

/// The result of a sizing search.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Sizing {
    /// The target for the mean over many runs; several targets are joined by "and".
    pub target: String,
    /// The unit of the target's metric; `1` if there are several targets.
    pub unit: &'static str,
    /// The key path of the varied parameter in the scenario file, as in the option `--set`.
    pub path: String,
    /// The results for the values tried, with one entry for each value and target.
    pub tried: Vec<SizingTrial>,
    /// The result: the smallest value known to meet the target, if any.
    pub answer: Option<String>,
    /// Smaller values for which the runs are inconclusive.
    pub undecided: Vec<String>,
    /// The largest value that is known to miss the target.
    pub misses: Option<String>,
    /// The estimates of formulas and rules of thumb, if lines are being sized.
    pub others: Option<AnalyticEstimates>,
}

/// The result of trying one value against one target.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SizingTrial {
    /// The value.
    pub value: String,
    /// The target.
    pub target: String,
    /// The unit of the target's metric.
    pub unit: &'static str,
    /// The metric's mean over the runs in which it has a value.
    pub mean: Option<MeanEstimate>,
    /// Whether the value meets the target.
    pub met: TargetVerdict,
}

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

/// The suffix in the name of an estimation method that treats the lines of all servers as one
/// group.
pub(crate) const POOLED_SUFFIX: &str = "all servers pooled";

/// The numbers of lines that formulas and rules of thumb recommend for the traffic offered after
/// the warm-up.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct AnalyticEstimates {
    /// The name of the server whose lines are sized, called "this server" below. For a group of
    /// servers, the name is preceded by "each server of", and all figures are per server.
    pub server: String,
    /// The number of lines per server in the runs that measured the traffic. The number is so high
    /// that no server ever uses all its lines.
    pub with: String,
    /// The mean traffic offered to this server's lines, in erlangs.
    pub own: f64,
    /// The mean traffic offered to all servers, in erlangs.
    pub all: f64,
    /// The total lines of the other servers.
    pub other_lines: u32,
    /// The mean holding time of a call, in seconds.
    pub holding: f64,
    /// The mean number of pages per minute on this server's lines.
    pub(crate) pages_a_minute: f64,
    /// Each method's name, and the number of lines that it recommends for this server.
    pub answers: Vec<(String, Option<u32>)>,
    /// Effects that the simulation models and these methods ignore.
    pub differences: Vec<String>,
}
