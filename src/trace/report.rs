//! The parts of a trace's report: its headline, its messages, and the chart of an expected sequence.

use super::cast::names_from_left;
use super::rows::Row;
use super::{Play as _, Run, TraceError, ends};
use crate::ids::JobId;
use crate::report::csv;
use crate::report::headline::{self, Headline};
use crate::report::sequence_svg::{self, Arrow, ArrowEnd, SequenceChart};
use crate::scenario::Scenario;
use crate::simulation::{self, Departure, Outcome};
use crate::units::Time;
use crate::verify::letters::ExpectedMessage;

/// What came of the run, or of the job that alone is shown.
pub(crate) fn headline(play: &Run<'_>, job: Option<JobId>) -> Result<Headline, TraceError> {
    let scenario = play.scenario;
    let Some(JobId(job)) = job else {
        let run = simulation::run(scenario, &mut (), &mut |_| true);
        return Ok(headline::for_run(&run.expect("nobody stops it").results(scenario)));
    };
    let became = match play.settlement(JobId(job))?.and_then(|settlement| settlement.outcome) {
        Some(Outcome::Delivered) => "was delivered",
        Some(Outcome::Refused) => "was rejected",
        Some(Outcome::Abandoned) => "could not be delivered",
        Some(Outcome::Lost) => "was lost",
        None => "was still in progress when the run ended",
    };
    Ok(Headline { result: format!("Fax {job} {became}."), cause: String::new() })
}

/// Where the run leaves what is described, which may have gaps.
pub(crate) fn differs(file: &str, pieces: &[Vec<ExpectedMessage>], said: &[String]) -> Headline {
    let result = format!("The run's messages differ from {file}.");
    let [all] = pieces else { return Headline { result, cause: String::new() } };
    let described: Vec<_> = all.iter().map(ToString::to_string).collect();
    let same = described.iter().zip(said).take_while(|(one, other)| one == other).count();
    let [there, here] =
        [&described, said].map(|all| all.get(same).map_or("no further message", String::as_str));
    let cause = format!(
        "Message {} should be \u{201c}{there}\u{201d}, but the run has \u{201c}{here}\u{201d}.",
        same + 1
    );
    Headline { result, cause }
}

/// Plays the run and collects its messages, or those of one job.
pub(crate) fn messages(
    play: &Run<'_>,
    job: Option<JobId>,
) -> Result<Vec<(Time, Departure)>, TraceError> {
    let mut messages = Vec::new();
    let mut see = |at, row: &Row| {
        if let Row::Message(departure, _) = row {
            messages.push((at, *departure));
        }
    };
    play.rows(job, &mut see, &|| true)?;
    Ok(messages)
}

/// A message as a row of CSV.
pub(crate) fn row<'s>(
    scenario: &'s Scenario,
    at: Time,
    departure: &Departure,
) -> csv::MessageRow<'s> {
    let (from, to, way) = ends(scenario, departure);
    let message = departure.message;
    csv::MessageRow {
        at_s: at.as_secs_f64(),
        job: message.job().map(|job| job.0),
        from,
        to,
        letter: message.letter(),
        message: message.to_string(),
        way,
    }
}

/// The chart of what is described: no times, and comments as words.
pub(crate) fn described(scenario: &Scenario, letters: &[ExpectedMessage]) -> String {
    let ends = |letter: &'_ ExpectedMessage| [letter.from.clone(), letter.to.clone()];
    let said: Vec<String> = letters.iter().flat_map(ends).collect();
    let mut names: Vec<_> = names_from_left(scenario).filter(|name| said.contains(name)).collect();
    for name in said {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    let column = |name: &String| names.iter().position(|it| it == name).unwrap_or_default();
    let arrow = |letter: &ExpectedMessage| {
        sequence_svg::Row::Arrow(Arrow {
            at: None,
            from: column(&letter.from),
            to: column(&letter.to),
            letter: letter.letter,
            words: letter.comment.clone(),
            pstn: letter.pstn,
            end: ArrowEnd::Level,
        })
    };
    let rows: Vec<_> = letters.iter().map(arrow).collect();
    let title = format!("{}, expected sequence", scenario.title);
    sequence_svg::draw(&SequenceChart { title: &title, names: &names, rows: &rows, bars: &[] })
}
