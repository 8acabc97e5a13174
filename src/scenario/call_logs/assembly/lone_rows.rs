//! Finds the demand that a HylaFAX log shows without a `SEND` or `RECV` row.
//!
//! - A caller who sends no fax holds the modem until it times out, and gets only a `CALL` row
//!   (`answerPhone` in `faxGettyApp.c++`).
//! - A job that expires before its first call gets only an `UNSENT` row (`deleteRequest` in
//!   HylaFAX+'s `faxQueueApp.c++`).
//!
//! Other calls and jobs get such rows too, and rows may be in any order. So it can be told only
//! after the last row which of them stand alone.

use std::collections::HashMap;

use super::sessions::DATE_RESOLUTION;
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::input::hylafax::Attempt;
use crate::scenario::call_logs::{
    Call, CallLog, CallOutcome, DAY, Direction, StringId, Submissions, latest_submission,
};

/// The labels under which these rows count as skipped, unless they stand alone.
pub(crate) const INCOMING_CALL_ROWS: &str = "CALL";
pub(crate) const UNSENT_ROWS: &str = "UNSENT";

/// The `CALL` and `UNSENT` rows that may stand alone.
#[derive(Default)]
pub(crate) struct LoneRows {
    /// The `CALL` rows that no `RECV` row precedes, each with its communication ID.
    incoming_calls: Vec<(Call, String)>,
    expiries: Vec<Call>,
    /// The dates of the `RECV` rows, by modem and communication ID.
    receptions: HashMap<(StringId, String), Vec<Date>>,
}

impl LoneRows {
    /// Adds a `SEND` or `RECV` row.
    pub(crate) fn add_attempt(&mut self, row: &Attempt<'_>, call: &Call) {
        if call.direction == Direction::Incoming {
            let key = (call.modem, row.communication_id.to_owned());
            self.receptions.entry(key).or_default().extend(row.start);
        }
    }

    /// Adds a `CALL` row.
    pub(crate) fn add_incoming_call(&mut self, row: &Attempt<'_>, call: Call) {
        if row.start.is_some() && row.duration > Some(Span::ZERO) {
            let call = Call { outcome: CallOutcome::Dropped, pages: 0, total_pages: None, ..call };
            self.incoming_calls.push((call, row.communication_id.to_owned()));
        }
    }

    /// Adds the `UNSENT` row of an expired job.
    pub(crate) fn add_expiry(&mut self, row: &Attempt<'_>, call: Call) {
        if row.start.is_some() {
            let duration = Some(Span::ZERO);
            self.expiries.push(Call { outcome: CallOutcome::Expired, pages: 0, duration, ..call });
        }
    }

    fn calls_without_fax(&self) -> Vec<Call> {
        let mut calls = Vec::new();
        for (call, id) in &self.incoming_calls {
            let period =
                call.start..call.start + call.duration.unwrap_or_default() + DATE_RESOLUTION;
            let receptions = self.receptions.get(&(call.modem, id.clone()));
            if !receptions.is_some_and(|dates| dates.iter().any(|date| period.contains(date))) {
                calls.push(*call);
            }
        }
        calls
    }

    /// Returns the expired jobs that have none of `attempts`, each dated by its submission.
    fn jobs_without_call(&self, attempts: &[Call], submitted: &Submissions) -> Vec<Call> {
        let mut attempt_dates: HashMap<_, Vec<Date>> =
            self.expiries.iter().map(|job| ((job.job, job.far.name), Vec::new())).collect();
        for attempt in attempts {
            if let Some(dates) = attempt_dates.get_mut(&(attempt.job, attempt.far.name)) {
                dates.push(attempt.start);
            }
        }
        let mut jobs = Vec::new();
        for job in &self.expiries {
            let submission = latest_submission(submitted, job);
            // A job that was submitted before the log starts may have had its calls then.
            if submission.is_none() && !submitted.is_empty() {
                continue;
            }
            let lifetime = submission.unwrap_or(job.start - DAY)..=job.start;
            if !attempt_dates[&(job.job, job.far.name)].iter().any(|date| lifetime.contains(date)) {
                jobs.push(Call { start: submission.unwrap_or(job.start), ..*job });
            }
        }
        jobs
    }
}

impl CallLog {
    /// Turns those of `rows` that stand alone from skipped rows into calls.
    pub(crate) fn add_lone_rows(&mut self, rows: &LoneRows, submitted: &Submissions) {
        let expired_jobs = rows.jobs_without_call(&self.calls, submitted);
        for (label, calls) in
            [(INCOMING_CALL_ROWS, rows.calls_without_fax()), (UNSENT_ROWS, expired_jobs)]
        {
            let skipped = self.skipped_rows.remove(label).unwrap_or(0);
            self.count_skipped(label, skipped - calls.len() as u32);
            self.calls.extend(calls);
        }
    }
}
