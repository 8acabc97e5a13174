//! Records how a log was read: which column held what, and what became of each row.

use super::error::CallLogError;
use super::input::words;
use super::input::year::YearlessDays;
use super::mapping::Mapping;
use super::mapping::rule::{Origin, Rule};
use super::{Ambiguity, Call, CallLog};
use crate::base::ordering::StableSort as _;

// Skip reasons: the labels under which rows that did not become a fax call are counted.
/// A row that also occurs in an earlier file.
pub(super) const DUPLICATE_ROWS: &str = "doubles";
/// An incomplete last row.
pub(super) const TRUNCATED_ROW: &str = "cut off";
/// A row below the last call, such as a total.
pub(super) const TRAILING_ROWS: &str = "other rows";
/// A further row of a call.
pub(super) const EXTRA_LEGS: &str = "legs";
/// A row for a text message or a data session, as mobile carriers list them.
pub(super) const MESSAGES: &str = "messages";
pub(super) const INTERNAL_CALLS: &str = "inside";
/// A row that a rule leaves out, such as that of an unfinished fax.
pub(super) const IGNORED_ROWS: &str = "ignored";
/// A call that is not a fax.
pub(super) const OTHER_CALLS: &str = "other calls";
/// A row that cannot be parsed. This reason and the following ones make a row bad.
pub(super) const INVALID_ROWS: &str = "invalid";
/// A call that is dated far from all others.
pub(super) const STRAY_DATES: &str = "stray";
/// A call that lasts too long to be real.
pub(super) const STUCK_CALLS: &str = "stuck";
/// A call of which neither party is known to be the site.
pub(super) const UNCLEAR_CALLS: &str = "unclear";
const BAD_ROW_REASONS: [&str; 4] = [INVALID_ROWS, STRAY_DATES, STUCK_CALLS, UNCLEAR_CALLS];

/// How many bad rows are named.
const MAX_NAMED_ROWS: usize = 20;

/// Returns how many of `total` rows or calls may be doubtful: 5 %, but one from ten on.
pub(super) fn tolerated_count(total: usize) -> usize {
    (total / 20).max(usize::from(total >= 10))
}

/// The account of reading a log. [`CallLog::skipped_rows`] counts the rows that were left out.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Reading {
    /// The number of rows, without empty lines, titles and headers.
    pub(crate) rows: u32,
    /// The number of HylaFAX rows that add a time to another row, such as that of its submission.
    pub(crate) supplements: u32,
    /// The columns that were used, once for each distinct layout.
    pub(crate) layouts: Vec<Vec<ColumnUse>>,
    /// The mapping that the log was read by, with the number of calls that each rule took.
    pub(crate) mapping: Mapping,
    pub(crate) ambiguity: Option<Ambiguity>,
    pub(crate) failure_gap: Option<FailureGap>,
    /// The days without a year, if they were read in a placeholder year.
    pub(crate) placeholder_days: Option<YearlessDays>,
    pub(super) inferred_kinds: Option<String>,
    /// Doubts about rows that were kept.
    pub(super) warnings: Vec<String>,
    /// The first bad rows.
    bad_rows: Vec<BadRow>,
    /// The calls that are not faxes, in the order of the log.
    pub(super) voice_calls: Vec<Call>,
}

impl Reading {
    /// Returns the warnings that results repeat. They have no numbers or names from the log.
    pub(crate) fn caveats(&self) -> Vec<String> {
        self.ambiguity
            .iter()
            .map(Ambiguity::anonymous_text)
            .chain(self.inferred_kinds.clone())
            .collect()
    }

    pub(crate) fn has_voice_calls(&self) -> bool {
        !self.voice_calls.is_empty()
    }
}

/// The information about failed outgoing calls that is missing from a log.
///
/// A log can have a column for answers or results, and still not record every failure or its cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum FailureGap {
    /// The log does not say why a call failed, so busy and unanswered calls look the same.
    Causes,
    /// The system did not log the unanswered calls of some or all faxes.
    Calls {
        /// Explains why they are missing. Messages insert this text into a sentence.
        reason: String,
    },
}

/// The meaning given to a column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ColumnUse {
    /// The column's position from 1, and its heading if it has one.
    pub(crate) column: String,
    pub(crate) meaning: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct BadRow {
    reason: &'static str,
    /// The index of the file, the line and the column.
    place: (u32, u32, u32),
    message: String,
}

impl CallLog {
    /// Counts a bad row under `reason`. `place` is its file's index, its line and its column.
    pub(super) fn skip_bad_row(
        &mut self,
        reason: &'static str,
        place: (u32, u32, u32),
        message: &str,
    ) {
        self.count_skipped(reason, 1);
        let bad_rows = &mut self.reading_mut().bad_rows;
        // Each reason has its own allowance, so that an error can name the most common one.
        if bad_rows.iter().filter(|row| row.reason == reason).count() < MAX_NAMED_ROWS {
            let message = words::shorten_quoted(message, " is not").replace(char::is_control, " ");
            bad_rows.push(BadRow { reason, place, message });
        }
    }

    fn bad_row_count(&self) -> u32 {
        BAD_ROW_REASONS.iter().filter_map(|reason| self.skipped_rows.get(reason)).sum()
    }

    /// Returns the number of bad rows or calls, their total, and which of the two they are. An
    /// invalid row may be any leg of any call, so it counts among the rows. The other reasons apply to
    /// whole calls, and an unclear call would have been a fax.
    fn bad_share(&self) -> (u32, u32, &'static str) {
        let skipped = |reasons: &[&str]| -> u32 {
            reasons.iter().filter_map(|reason| self.skipped_rows.get(reason)).sum()
        };
        let invalid = skipped(&[INVALID_ROWS]);
        let unclear = skipped(&[UNCLEAR_CALLS]);
        let rows = self.reading.rows - skipped(&[DUPLICATE_ROWS]);
        let bad_calls = self.bad_row_count() - invalid;
        if bad_calls == 0 {
            return (invalid, rows, "rows");
        }
        let faxes = self.calls.len() as u32 + unclear;
        if unclear as usize > tolerated_count(faxes as usize) {
            return (unclear, faxes, "fax calls");
        }
        let calls = self.calls.len() as u32 + bad_calls + invalid + skipped(&[OTHER_CALLS]);
        let invalid_calls = (u64::from(invalid) * u64::from(calls)).div_ceil(rows.into()) as u32;
        (bad_calls + invalid_calls, calls, "calls")
    }

    /// Returns an error if too many rows are bad for the others to stand for the whole log.
    pub(super) fn check_bad_rows(&self) -> Result<(), CallLogError> {
        let (count, total, unit) = self.bad_share();
        let is_tolerated = count as usize <= tolerated_count(total as usize);
        let bad_rows = self.reading.bad_rows.iter().rev();
        let example = bad_rows.max_by_key(|row| self.skipped_rows[row.reason]);
        let Some(BadRow { reason, place, message }) = example.filter(|_| !is_tolerated) else {
            return Ok(());
        };
        let remedy = match *reason {
            UNCLEAR_CALLS => {
                "list your fax numbers in `fax-numbers`, as the columns of the caller and callee have them"
            }
            _ if self.reading.layouts.is_empty() => "correct or remove them",
            _ if message.contains("`results`") => "each unknown word needs one",
            STRAY_DATES => "correct or remove them, or set `date-order`",
            _ => "correct or remove them, or map the columns with `columns`",
        };
        let message = if count == 1 && *reason != UNCLEAR_CALLS {
            message.clone()
        } else {
            format!(
                "{message}. {count} of {total} {unit} are unusable, and the limit is 5 %; {remedy}"
            )
        };
        Err(self.error_at(place.0, place.1, place.2, &message))
    }

    /// Notes the parts of the user's mapping `given` that had no effect in `used`.
    pub(super) fn note_unused(&mut self, given: &Mapping, used: &Mapping) {
        let given_rules: Vec<&Rule> = given
            .rules
            .iter()
            .filter(|rule| matches!(rule.origin, Origin::User | Origin::Confirmed))
            .collect();
        let reason = if self.reading.layouts.is_empty() {
            "; rules do not apply to HylaFAX logs"
        } else {
            ""
        };
        // A given rule has no calls yet, so it equals only one that took none.
        let unused =
            used.rules.iter().filter(|rule| given_rules.contains(rule)).take(MAX_NAMED_ROWS);
        let mut notes: Vec<_> = unused
            .map(|rule| {
                format!(
                    "the mapping's rule `{}` took no call{reason}",
                    words::shorten(&rule.to_string())
                )
            })
            .collect();
        for (index, (name, _)) in given.servers.iter().enumerate() {
            if !self.file_servers.indices.contains(&index) {
                notes.push(format!(
                    "no file belongs to the mapping's server `{}`",
                    words::shorten(name)
                ));
            }
        }
        self.reading_mut().warnings.extend(notes);
    }

    /// Returns notes for the user: the bad rows with their places, and other doubts.
    pub(crate) fn notes(&self) -> Vec<String> {
        let mut bad_rows: Vec<_> =
            self.reading.bad_rows.iter().map(|it| (it.place, &it.message)).collect();
        bad_rows.stable_sort();
        let describe = |((file, line, column), message): ((u32, u32, u32), _)| {
            format!("skipped {}:{line}:{column}: {message}", self.files[file as usize])
        };
        let mut notes: Vec<_> = bad_rows.into_iter().take(MAX_NAMED_ROWS).map(describe).collect();
        let unnamed = self.bad_row_count() as usize - notes.len();
        notes.extend((unnamed > 0).then(|| format!("skipped {unnamed} more")));
        notes.extend(self.reading.warnings.iter().cloned());
        notes
    }

    /// Returns whether every row that was read is counted exactly once.
    pub(super) fn is_fully_accounted(&self) -> bool {
        self.reading.rows == self.calls_and_skipped_rows() + self.reading.supplements
    }

    pub(super) fn calls_and_skipped_rows(&self) -> u32 {
        self.calls.len() as u32 + self.skipped_rows.values().sum::<u32>()
    }
}
