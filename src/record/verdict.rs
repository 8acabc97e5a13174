//! The results of a scenario's checks, as plain data. A check compares an expectation, which the
//! scenario file states, with the simulated behaviour. This module does not depend on what is
//! checked.

/// The verdict of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CheckVerdict {
    /// The expectation holds.
    Passed,
    /// There were no observations by which to evaluate the expectation.
    Vacuous,
    /// The observations are inconclusive.
    Undecided,
    /// The expectation does not hold.
    Failed,
    /// The check could not be run, because a file is invalid.
    Wrong,
}

impl CheckVerdict {
    /// Returns the label shown in reports.
    pub(crate) const fn word(self) -> &'static str {
        match self {
            Self::Passed => "ok",
            Self::Vacuous => "VACUOUS",
            Self::Undecided => "NOT DECIDED",
            Self::Failed => "FAIL",
            Self::Wrong => "WRONG",
        }
    }
}

/// The result of one of a file's `targets`.
#[derive(Clone, Debug)]
pub(crate) struct JudgedTarget {
    pub(crate) verdict: CheckVerdict,
    /// The value in the worst window, in a few words.
    pub(crate) seen: String,
}

/// The result of one check.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct CheckRecord {
    /// The scenario's file.
    pub file: String,
    /// The one-based number of the line in `file` that requests the check, if there is one.
    pub line: Option<usize>,
    /// The check's name, which is unique within the file.
    pub name: String,
    /// The verdict.
    pub verdict: CheckVerdict,
    /// A short summary of the observations.
    pub seen: String,
    /// A detailed multi-line report, if the check did not pass.
    pub report: String,
    /// The theoretical value and the simulated mean, if the check compares these.
    pub exact: Option<ExactComparison>,
}

/// An exact value from theory, and the simulated mean that should agree with it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ExactComparison {
    /// The exact value.
    pub value: f64,
    /// The simulated mean.
    pub mean: f64,
    /// The lower bound of the mean's confidence interval.
    pub low: f64,
    /// The upper bound of the mean's confidence interval.
    pub high: f64,
    /// The deviation from the exact value that theory allows.
    pub allowance: f64,
}

impl ExactComparison {
    /// Returns the signed deviation of the mean from the exact value, after reducing its magnitude
    /// by the allowance (to no less than zero). The unit is the half-width of the confidence
    /// interval. Returns `None` if the interval has zero width.
    pub(crate) fn distance(self) -> Option<f64> {
        let half_width = (self.high - self.low) / 2.0;
        let deviation = self.mean - self.value;
        let deviation = (deviation.abs() - self.allowance).max(0.0).copysign(deviation);
        (half_width > 0.0).then_some(deviation / half_width)
    }
}

impl CheckRecord {
    /// Returns a name that is unique across all files.
    pub(crate) fn full_name(&self) -> String {
        full_name(&self.file, &self.name)
    }
}

/// Returns the name of check `name` in `file`, made unique across all files.
pub(crate) fn full_name(file: &str, name: &str) -> String {
    format!("{file}: {name}")
}

/// Returns whether `full_name` names a check in `file`.
pub(crate) fn belongs_to_file(file: &str, full_name: &str) -> bool {
    full_name.strip_prefix(file).is_some_and(|rest| rest.starts_with(": "))
}
