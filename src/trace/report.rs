//! Builds the contents of a trace report: the headline, the table of messages, and the chart of an
//! expected message sequence.

use super::participants::{names_in_column_order, roles};
use super::rows::ChartRow;
use super::{ScenarioRun, TraceError, TraceSource as _, route_names};
use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::report::csv;
use crate::report::headline::{self, Headline};
use crate::report::sequence_svg::{self, Arrow, ArrowEnd, ChartLabels, SequenceChart};
use crate::scenario::Scenario;
use crate::simulation::{self, Departure, Outcome};
use crate::verify::letters::{self, ExpectedMessage};

/// Returns a headline with the result of the run, or with the outcome of `job` if given.
pub(crate) fn headline(
    source: &ScenarioRun<'_>,
    job: Option<JobId>,
) -> Result<Headline, TraceError> {
    let scenario = source.scenario;
    let Some(JobId(job)) = job else {
        let run =
            simulation::try_run(scenario, &mut (), &mut |_| true).map_err(super::RunError::from)?;
        return Ok(headline::for_messages(&run.results(scenario), scenario));
    };
    let outcome_text =
        match source.settlement(JobId(job))?.and_then(|settlement| settlement.outcome) {
            Some(Outcome::Delivered) => "was delivered",
            Some(Outcome::Rejected) => "was rejected",
            Some(Outcome::Failed) => "could not be delivered",
            Some(Outcome::Lost) => "was lost",
            None => "is not due or not read yet",
        };
    Ok(Headline { result: format!("Fax {job} {outcome_text}."), cause: String::new() })
}

/// Returns a headline for a run whose messages, `actual`, differ from the expected sequence in
/// `file`. `segments` is that sequence, split at its `...` wildcards. The headline describes the
/// first mismatch only if there is a single segment.
pub(crate) fn mismatch_headline(
    file: &str,
    segments: &[Vec<ExpectedMessage>],
    actual: &[String],
) -> Headline {
    let result = format!("The run's messages differ from {file}.");
    let [sequence] = segments else { return Headline { result, cause: String::new() } };
    let expected: Vec<_> = sequence.iter().map(ToString::to_string).collect();
    let common_len = expected.iter().zip(actual).take_while(|(left, right)| left == right).count();
    let [expected_line, actual_line] = [&expected, actual]
        .map(|sequence| sequence.get(common_len).map_or("no further message", String::as_str));
    let cause = format!(
        "Message {} should be \u{201c}{expected_line}\u{201d}, but the run has \u{201c}{actual_line}\u{201d}.",
        common_len + 1
    );
    Headline { result, cause }
}

/// Returns the paragraph that `segments` cite for each of the `actual` messages. Returns `None` if the
/// messages do not match the segments.
pub(crate) fn match_paragraphs(
    segments: &[Vec<ExpectedMessage>],
    actual: &[String],
) -> Option<Vec<Option<String>>> {
    let starts = letters::locate_segments(segments, actual).ok()?;
    let mut paragraphs = vec![None; actual.len()];
    for (segment, start) in segments.iter().zip(starts) {
        for (message, paragraph) in segment.iter().zip(&mut paragraphs[start..]) {
            *paragraph = message.paragraph().map(str::to_owned);
        }
    }
    Some(paragraphs)
}

/// Simulates the run and returns its messages, limited to `job` if given.
pub(crate) fn collect_messages(
    source: &ScenarioRun<'_>,
    job: Option<JobId>,
) -> Result<Vec<(Time, Departure)>, TraceError> {
    let mut messages = Vec::new();
    let mut on_row = |at, row: &ChartRow| {
        if let ChartRow::Message(departure, _) = row {
            messages.push((at, *departure));
        }
    };
    source.for_each_row(job, &mut on_row, &|| true)?;
    Ok(messages)
}

/// Converts a message to a CSV row.
pub(crate) fn csv_row<'s>(
    scenario: &'s Scenario,
    at: Time,
    departure: &Departure,
) -> csv::MessageRow<'s> {
    let (from, to, medium) = route_names(scenario, departure);
    let message = departure.message;
    csv::MessageRow {
        at_s: at.as_secs_f64(),
        job: message.job().map(|job| job.0),
        from,
        to,
        letter: message.letter(),
        message: message.to_string(),
        way: medium,
    }
}

/// Renders an expected sequence as an SVG chart without times. Each arrow is labelled with the
/// message's one-letter code and with the comment that it has in the sequence file.
pub(crate) fn expected_sequence_svg(scenario: &Scenario, messages: &[ExpectedMessage]) -> String {
    let endpoints = |message: &'_ ExpectedMessage| [message.from.clone(), message.to.clone()];
    let mentioned: Vec<String> = messages.iter().flat_map(endpoints).collect();
    let mut names: Vec<_> =
        names_in_column_order(scenario).filter(|name| mentioned.contains(name)).collect();
    // Names that the scenario does not have get a lifeline too, on the right.
    for name in mentioned {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    let column = |name: &String| names.iter().position(|it| it == name).unwrap_or_default();
    let to_row = |message: &ExpectedMessage| {
        sequence_svg::Row::Arrow(Arrow {
            at: None,
            from: column(&message.from),
            to: column(&message.to),
            letter: Some(message.letter),
            words: message.comment.clone(),
            pstn: message.pstn,
            end: ArrowEnd::Level,
        })
    };
    let rows: Vec<_> = messages.iter().map(to_row).collect();
    let title = format!("{}, expected sequence", scenario.title);
    let labels = ChartLabels { roles: roles(scenario, &names), ..ChartLabels::default() };
    sequence_svg::draw_labelled(
        &SequenceChart { title: &title, names: &names, rows: &rows, bars: &[] },
        &labels,
    )
}
