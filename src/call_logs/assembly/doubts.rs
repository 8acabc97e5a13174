//! Checks that the calls read from tables are plausible as a whole. A wrong unit or a misread column
//! leaves every single row valid.

use std::ops::RangeInclusive;

use super::leg::Leg;
use crate::call_logs::detection::columns::CallField;
use crate::call_logs::detection::layout::TableLayout;
use crate::call_logs::detection::sides::CallSides;
use crate::call_logs::input::duration_unit::{self, DurationUnit};
use crate::call_logs::input::values::{INCOMING, OUTGOING};
use crate::call_logs::input::words::shorten;
use crate::call_logs::reading::{FaxRule, tolerated_count};
use crate::call_logs::{CallLog, CallLogError, CallOutcome, Direction};
use crate::units::Span;

/// The median length of completed fax calls, in seconds, outside which there is a warning.
const USUAL_MEDIAN: RangeInclusive<f64> = 15.0..=900.0;
/// Likewise for refusing the log. The handshake of a fax call alone takes over five seconds.
const POSSIBLE_MEDIAN: RangeInclusive<f64> = 5.0..=3_600.0;
/// The median of fewer calls is no ground for refusing a log.
const MIN_CALLS_TO_REFUSE: usize = 10;

impl CallLog {
    /// Checks the durations of the fax calls `calls`, which come from tables with `layouts`.
    pub(crate) fn check_durations(
        &mut self,
        calls: &[&Leg],
        layouts: &[TableLayout],
    ) -> Result<(), CallLogError> {
        let completed = || calls.iter().filter(|it| it.outcome() == CallOutcome::Completed);
        // If no call in a direction has a duration, all of them get one from their pages.
        let is_timed = [INCOMING, OUTGOING].map(|direction| {
            completed()
                .any(|it| it.duration.is_some() && it.direction.is_none_or(|it| it == direction))
        });
        let mut untimed = completed().filter(|it| {
            it.duration.is_none() && is_timed[usize::from(it.direction != Some(INCOMING))]
        });
        if let Some(first) = untimed.next().filter(|_| self.capabilities.has_durations) {
            let warning = format!(
                "completed calls without a duration add no line time, so the load is understated: {} of {}, \
                 first in {}:{}",
                untimed.count() + 1,
                completed().count(),
                self.files[first.file as usize],
                first.line
            );
            self.reading_mut().warnings.push(warning);
        }
        let guessed = layouts.iter().filter(|it| it.format.is_unknown()).find_map(|layout| {
            let is_length = |field| matches!(field, CallField::Duration | CallField::TalkTime);
            let column =
                layout.columns.iter().find(|it| is_length(it.field) && !it.is_unit_given)?;
            Some((column, layout.header.get(column.index).map_or("", String::as_str)))
        });
        let mut durations: Vec<Span> =
            completed().filter(|it| it.is_guessed).filter_map(|it| it.duration).collect();
        durations.sort_unstable();
        let Some(((column, heading), median)) = guessed.zip(durations.get(durations.len() / 2))
        else {
            return Ok(());
        };
        let (median, position) = (median.as_secs_f64(), column.index + 1);
        let advice = format!(
            "give the unit with `columns`, as {}={position}:UNIT, where UNIT is one of {}",
            column.field.name(),
            DurationUnit::NAMES.map(|it| it.0).join(", ")
        );
        let doubt = if !USUAL_MEDIAN.contains(&median) {
            format!("the median completed call lasts {median:.1} s, which is implausible for a fax")
        } else if duration_unit::has_unknown_unit(heading) {
            let unit = column.unit.description().unwrap_or("seconds");
            format!("the unit in `{}` is not known, so numbers count as {unit}", shorten(heading))
        } else {
            return Ok(());
        };
        let message = format!("{doubt}; {advice}");
        if !POSSIBLE_MEDIAN.contains(&median) && durations.len() >= MIN_CALLS_TO_REFUSE {
            return Err(CallLogError::in_file(&self.files.join(", "), message));
        }
        self.reading_mut().warnings.push(message);
        Ok(())
    }

    /// Returns an error if the direction column divides many of `calls` by a few unknown words, whereas
    /// their numbers have given them all one direction.
    pub(crate) fn check_directions(
        &self,
        calls: &[Leg],
        sides: &[Option<CallSides>],
    ) -> Result<(), CallLogError> {
        let with_word = calls.iter().zip(sides).filter_map(|(call, sides)| {
            Some((call, call.unknown_direction?, (*sides)?.direction?))
        });
        let guessed: Vec<_> = with_word.collect();
        let mut words: Vec<_> = guessed.iter().map(|it| shorten(self.resolve(it.1))).collect();
        words.sort_unstable();
        words.dedup();
        let outgoing = guessed.iter().filter(|it| it.2 == Direction::Outgoing).count();
        let is_one_way = outgoing.min(guessed.len() - outgoing) <= tolerated_count(guessed.len());
        if !(is_one_way
            && (2..=3).contains(&words.len())
            && guessed.len() > tolerated_count(calls.len()))
        {
            return Ok(());
        }
        let message = format!(
            "the directions `{}` are not known, and the numbers do not tell them apart; give their meaning with \
             `results`, as WORD=incoming, WORD=outgoing or WORD=internal",
            words.join("`, `")
        );
        Err(self.error_at(guessed[0].0.file, guessed[0].0.line, 1, &message))
    }

    /// Warns if a direction column was of no use, or if the call types mark hardly any faxes.
    pub(crate) fn warn_of_doubtful_classes(&mut self, fax_calls: usize, layouts: &[TableLayout]) {
        let reading = self.reading_mut();
        let has_column = layouts.iter().any(|it| it.has(CallField::Direction));
        if has_column && reading.directions.stated + reading.directions.routed == 0 {
            reading.warnings.push(
                "no word in the direction column is known; give their meaning with `results`, as \
                 WORD=incoming or WORD=outgoing"
                    .to_owned(),
            );
        }
        let calls = fax_calls + reading.voice_calls.len();
        let is_users_list = layouts.iter().all(|it| it.format.is_interpreted);
        if reading.fax_rule == Some(FaxRule::Type)
            && fax_calls <= tolerated_count(calls)
            && !is_users_list
        {
            reading.warnings.push(format!(
                "the record marks only {fax_calls} of {calls} calls as faxes; if fax machines or modems handle \
                 others, list all your fax numbers in `fax-numbers`"
            ));
        }
    }
}
