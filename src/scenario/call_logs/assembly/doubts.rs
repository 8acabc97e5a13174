//! Checks that the calls read from tables are plausible as a whole. A wrong unit or a misread column
//! leaves every single row valid.

use std::collections::HashSet;
use std::ops::RangeInclusive;

use super::leg::Leg;
use super::matcher::Matcher;
use super::table::CdrTable;
use crate::base::units::Span;
use crate::scenario::call_logs::detection::fax_numbers;
use crate::scenario::call_logs::detection::layout::TableLayout;
use crate::scenario::call_logs::input::duration_unit::{self, DurationUnit};
use crate::scenario::call_logs::input::values::{self, INCOMING, OUTGOING};
use crate::scenario::call_logs::input::words::shorten;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::rule::{Aspect, Meaning, Origin, Rule, Rules, Subject};
use crate::scenario::call_logs::reading::tolerated_count;
use crate::scenario::call_logs::{CallLog, CallLogError, CallOutcome};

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
        let median = median.as_secs_f64();
        let position = column.index + 1;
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

    /// Returns an error if the direction column divides many calls by a few unknown words, whereas
    /// their numbers have given them all one direction.
    pub(crate) fn check_directions(
        &self,
        table: &CdrTable,
        rules: &Rules,
    ) -> Result<(), CallLogError> {
        let calls = &table.legs;
        let mut guessed = Vec::new();
        for call in calls.iter().filter(|call| !call.is_internal()) {
            if let (Some(index), Some(direction)) =
                (call.rule_for(Aspect::Direction), call.direction)
                && (call.is_direction_inferred
                    || rules[Aspect::Direction][index].origin == Origin::FaxNumbers)
                && let Some(word) = table.texts.first(call.labels, Subject::Direction)
                && !matches!(&*self.resolve(word).to_lowercase(), "" | "local" | "lokal")
            {
                guessed.push((call, word, direction));
            }
        }
        let mut words: Vec<_> = guessed.iter().map(|it| shorten(self.resolve(it.1))).collect();
        words.sort_unstable();
        words.dedup();
        let outgoing = guessed.iter().filter(|entry| entry.2 == OUTGOING).count();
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

    /// Returns an error if the rows are the events of calls, as a SIP proxy logs them.
    pub(crate) fn check_events(&self, table: &CdrTable) -> Result<(), CallLogError> {
        use CallField::{CallId, Duration, End, Pages, TalkTime, TotalPages};
        let mut seen = HashSet::new();
        let mut repeats = Vec::new();
        for call in
            table.legs.iter().filter(|call| call.duration.is_none() && call.routing.ids[0] != 0)
        {
            let layout = table.layout_of(call);
            let has_length =
                [Duration, TalkTime, End, Pages, TotalPages].iter().any(|field| layout.has(*field));
            if layout.has(CallId) && !has_length && !seen.insert(call.routing.ids[0]) {
                repeats.push(call);
            }
        }
        if repeats.len() <= tolerated_count(table.legs.len()) {
            return Ok(());
        }
        let message = "this row repeats an earlier `call-id` and no row has a duration, so the rows seem to be the starts and ends \
                       of calls; export one row for each call. If each row is a call, set `columns` to call-id=";
        Err(self.error_at(repeats[0].file, repeats[0].line, 1, message))
    }

    /// Returns an error if no call has one of the user's fax `numbers`, although the log has numbers of the site.
    pub(crate) fn check_fax_numbers(
        &mut self,
        table: &CdrTable,
        numbers: &[String],
    ) -> Result<(), CallLogError> {
        // Short numbers with spaces between them look like the groups of a long one.
        for entry in numbers {
            let parts: Vec<_> = entry
                .split([' ', '\t', '/'])
                .filter(|part| !part.is_empty())
                .map(str::to_owned)
                .collect();
            if let [first @ .., last] = &parts[..]
                && !first.is_empty()
                && parts.iter().all(|part| values::is_digits(part) && part.len() == last.len())
                && fax_numbers::unmatched(table, first).len() < first.len()
            {
                let message = format!(
                    "`{}` in `fax-numbers` seems to be several numbers; separate them with commas, or write one without spaces",
                    shorten(entry)
                );
                return Err(CallLogError::in_file(&self.files.join(", "), message));
            }
        }
        let unmatched = fax_numbers::unmatched(table, numbers);
        if unmatched.len() < numbers.len() {
            let swapped = [Rule::new(
                [Subject::Remote.like(numbers), Subject::Own.like(numbers).negated()],
                Meaning::Fax,
                Origin::User,
            )];
            let calls = table.legs.iter().zip(table.match_all(&swapped));
            let count = calls.filter(|(call, rule)| rule.is_some() && !call.is_internal()).count();
            if count > tolerated_count(table.legs.len()) {
                self.reading_mut().warnings.push(format!(
                    "calls with one of `fax-numbers` as the remote party: {count}; if one column has your number in both directions, \
                     map it as `own`, and the other party's as `remote`"
                ));
            }
            if let [entry, others @ ..] = &unmatched[..] {
                let more = if others.is_empty() {
                    String::new()
                } else {
                    format!(" and {} more", others.len())
                };
                let verb = if entry.ends_with('*') { "starts with" } else { "matches" };
                let note = format!(
                    "no number {verb} `{}`{more} of `fax-numbers`; if it had faxes, add it as the log has it, such as its extension or its public number",
                    shorten(entry)
                );
                self.reading_mut().warnings.push(note);
            }
            return Ok(());
        }
        if !table.legs.iter().any(|call| values::is_digits(table.texts.resolve(call.near()))) {
            let note =
                "`fax-numbers` has no effect, because the log does not have the site's own numbers";
            self.reading_mut().warnings.push(note.to_owned());
            return Ok(());
        }
        let numbers: Vec<_> = numbers.iter().map(|number| shorten(number)).collect();
        let message = format!(
            "no call is from or to {}; give the site's fax numbers as they appear in the call records, and both ends of a range in full. If a column that is not read has them, map it as `own`, or as `did` if it has them only for incoming calls",
            numbers.join(" or ")
        );
        Err(CallLogError::in_file(&self.files.join(", "), message))
    }

    /// Notes the calls for which the user's fax numbers contradict the record. `rules` are those for the kind.
    pub(crate) fn note_overruled_types(&mut self, table: &CdrTable, rules: &[Rule]) {
        let stated: Vec<_> = rules.iter().filter(|rule| rule.origin.is_stated()).cloned().collect();
        let mut matcher = Matcher::new(&stated, &table.texts);
        let mut overruled = [Vec::new(), Vec::new()];
        for call in &table.legs {
            if let Some(rule) = call.rule_for(Aspect::Kind).map(|index| &rules[index])
                && rule.origin == Origin::FaxNumbers
                && matcher.find(call).is_some_and(|index| stated[index].meaning != rule.meaning)
            {
                overruled[usize::from(call.is_fax)].push(call);
            }
        }
        let notes = [
            "calls marked as faxes count as voice, because `fax-numbers` lacks their number",
            "calls marked as voice count as faxes, because `fax-numbers` has their number",
        ];
        for (note, calls) in notes.into_iter().zip(overruled).filter(|entry| !entry.1.is_empty()) {
            let count = calls.len();
            let examples = fax_numbers::name_examples(table, &calls);
            self.reading_mut().warnings.push(format!(
                "{note}: {count}{examples}; if the marks are right, leave out `fax-numbers`"
            ));
        }
    }

    /// Warns if a direction column was of no use, or if the call types mark hardly any faxes.
    pub(crate) fn warn_of_doubtful_classes(
        &mut self,
        fax_calls: usize,
        layouts: &[TableLayout],
        rules: &Rules,
    ) {
        let reading = self.reading_mut();
        let has_column = layouts.iter().any(|it| it.has(CallField::Direction));
        if has_column
            && rules.calls(Aspect::Direction, &[Origin::User, Origin::Vendor, Origin::Record]) == 0
        {
            reading.warnings.push(
                "no word in the direction column is known; give their meaning with `results`, as \
                 WORD=incoming or WORD=outgoing"
                    .to_owned(),
            );
        }
        let mut words = rules[Aspect::Result]
            .iter()
            .filter(|rule| rule.origin == Origin::User && rule.tests(Subject::Result));
        if !layouts.iter().any(|layout| layout.has(CallField::Result))
            && words.any(|rule| rule.calls == 0)
        {
            reading.warnings.push("no column is read as the `result`, so its words have no effect; map it with `columns`".to_owned());
        }
        let calls = fax_calls + reading.voice_calls.len();
        let is_users_list = layouts.iter().all(|it| it.format.is_interpreted);
        if fax_calls < calls
            && rules.calls(Aspect::Kind, &[Origin::User, Origin::Confirmed, Origin::FaxNumbers])
                == 0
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
