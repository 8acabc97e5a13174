//! Compares a run with its golden record, its story and its messages beside the scenario, or writes them,
//! and shows the first lines that differ.

use std::fs;
use std::path::Path;

use super::cases::Subject;
use super::find::{GOLDEN, LETTERS, STORY};
use super::judge::Found;
use super::lines::difference;
use super::plan::{self, Ran};
use super::{Host, TestError};
use crate::record::revision::REVISION;
use crate::record::verdict::CheckVerdict;
use crate::report::format;
use crate::trace::{self, ScenarioRun};
use crate::units::Time;
use crate::verify::golden::{Divergence, RecordedRun, StoredRecord, Transcript};
use crate::verify::letters::{self, ExpectedMessage};

/// Lines of a story that are shown before a difference.
const SHOWN: usize = 3;

/// At most so many sentences are shown of the lines in which it begins, and at least the next one.
const MOST_SHOWN: usize = 8;

/// At most so many measures that differ are shown.
const MEASURES: usize = 10;

/// The same of messages that are missing.
const MISSING: usize = 10;

/// Compares a run with its golden record, or writes that.
pub(super) fn record(
    host: &dyn Host,
    subject: &Subject,
    ran: &Ran,
    bless: bool,
) -> Result<Found, TestError> {
    let path = subject.path.with_extension(GOLDEN);
    let now = ran.golden.as_ref().expect("it was asked for");
    let before = read(&path).and_then(|text| StoredRecord::parse(&text));
    if bless {
        let name = subject.path.file_name().unwrap_or_default().to_string_lossy();
        return match before {
            // Another release may pack the same lines in another way.
            Ok(StoredRecord::Version2(before)) if before.has_same_text(&now.transcript, &name) => {
                Ok(as_it_was())
            }
            _ => write(&path, &now.transcript.to_text(&name)),
        };
    }
    let before = match before {
        Ok(before) => before,
        Err(message) => {
            let shown = path.display();
            let command = bless_command(subject);
            return Ok(Found::wrong(format!("{shown}: {message}; `{command}` rewrites it")));
        }
    };
    let differing = before.differing_aspects(now);
    if differing.is_empty() {
        return Ok(Found::passed(format!("{} messages and outcomes", now.transcript.len())));
    }
    let seen = format!("differs in {}", differing.join(", "));
    let how = match &before {
        StoredRecord::Version1(_) => {
            "first     unknown: a version 1 record holds only digests\n".to_owned()
        }
        StoredRecord::Version2(before) => {
            lines(host, subject, before, now)? + &measures(before, &now.transcript)
        }
    };
    let model = match before.revision() {
        REVISION => String::new(),
        other => format!(
            "model     revision {other} in the record, {REVISION} in this faxsim; see the changelog for what changed\n"
        ),
    };
    let report = format!(
        "expected  a match with {}\nseen      {seen}\n{how}{model}{}",
        path.display(),
        commands(subject)
    );
    Ok(Found::new(CheckVerdict::Failed, seen, report))
}

/// The first messages and outcomes that differ, old beside new. Where the record does not keep them: what is told
/// of the run when it begins to differ.
fn lines(
    host: &dyn Host,
    subject: &Subject,
    before: &Transcript,
    now: &RecordedRun,
) -> Result<String, TestError> {
    if let Some((same, shown)) = difference(before.lines(), now.transcript.lines()) {
        return Ok(format!("first     in line {}\n{}", same + 1, text(&shown)));
    }
    if before.is_complete() {
        // Only the measures differ, unless somebody has changed the file by hand.
        return Ok(String::new());
    }
    let story = plan::story(host, subject.scenario(None))?;
    Ok(where_it_begins(before.first_difference(&now.checkpoints), &story))
}

/// The first measures that differ, old beside new.
fn measures(before: &Transcript, now: &Transcript) -> String {
    let differing = before.differing_metrics(now);
    let shown = differing.iter().take(MEASURES);
    let mut lines: Vec<_> =
        shown.map(|(name, before, now)| format!("    {name}: {before}, now {now}")).collect();
    match differing.len() {
        0 => return String::new(),
        all if all > MEASURES => lines.push(format!("    and {} more", all - MEASURES)),
        _ => {}
    }
    format!("metrics   that differ\n{}", text(&lines))
}

/// Compares a run's story with the file beside its scenario, or writes that.
pub(super) fn story(
    host: &dyn Host,
    subject: &Subject,
    ran: &Ran,
    bless: bool,
) -> Result<Found, TestError> {
    let path = subject.path.with_extension(STORY);
    let mut now: Vec<_> = ran.story.iter().flatten().map(|(_, line)| line.clone()).collect();
    if bless {
        return write(&path, &text(&now));
    }
    let before = match read(&path) {
        Ok(before) => before,
        Err(message) => return Ok(Found::wrong(format!("{}: {message}", path.display()))),
    };
    let before: Vec<_> = before.lines().map(str::to_owned).collect();
    if before != now {
        // The file may be as `trace` prints it: with times of day, and with timed calls told when they begin.
        let scenario = subject.scenario(None);
        let printed =
            trace::story::lines(&ScenarioRun::new(scenario, host), None, scenario.known_start())?;
        let common = |lines: &[String]| {
            lines.iter().zip(&before).take_while(|(one, other)| one == other).count()
        };
        if common(&printed) > common(&now) {
            now = printed;
        }
    }
    Ok(match compared(&path, &before, &now, |same| same + 1) {
        None => Found::passed(format!("{} sentences", now.len())),
        Some(found) => Found { report: found.report + &commands(subject), ..found },
    })
}

/// Compares a run's messages with the file beside its scenario, or writes that, unless comments or gaps would be
/// lost with it.
pub(super) fn letters(subject: &Subject, ran: &Ran, bless: bool) -> Result<Found, TestError> {
    let path = subject.path.with_extension(LETTERS);
    let now = ran.letters.as_ref().expect("they were asked for");
    let read = read(&path);
    let has_comments = read.as_ref().is_ok_and(|text| letters::has_comments(text));
    let pieces = match read.and_then(|text| letters::parse_segments(&text)) {
        _ if bless && !has_comments => return write(&path, &text(now)),
        Ok(pieces) => pieces,
        Err(message) => return Ok(Found::wrong(format!("{}: {message}", path.display()))),
    };
    let found = match &pieces[..] {
        [all] => {
            let line = |same: usize| match (all.get(same), all.last()) {
                (Some(letter), _) => letter.line,
                (None, last) => last.map_or(1, |last| last.line + 1),
            };
            let said: Vec<_> = all.iter().map(ToString::to_string).collect();
            compared(&path, &said, now, line)
        }
        _ => letters::find_missing_segment(&pieces, now)
            .map(|(piece, after)| not_there(&path, &pieces[piece], after)),
    };
    let Some(found) = found else {
        return Ok(Found::passed(format!("{} messages", pieces.concat().len())));
    };
    let file = format::path_argument(&subject.file);
    let bless = if has_comments {
        "edit the file by hand: --bless would lose its comments and gaps".to_owned()
    } else {
        bless_command(subject)
    };
    let report = format!(
        "{}replay    faxsim trace {file} --format letters\nto accept {bless}\n",
        found.report
    );
    Ok(Found { report, ..found })
}

/// These messages of a file do not come behind so many of the run's.
fn not_there(path: &Path, piece: &[ExpectedMessage], after: usize) -> Found {
    let line = piece.first().map_or(1, |letter| letter.line);
    let seen = format!("the messages from line {line} on do not occur after message {after}");
    let lines: Vec<_> = piece.iter().take(MISSING).map(|letter| format!("  - {letter}")).collect();
    let report =
        format!("expected  a match with {}\nseen      {seen}\n{}", path.display(), text(&lines));
    Found::new(CheckVerdict::Failed, seen, report)
}

/// Lines of a file.
fn text(lines: &[String]) -> String {
    lines.iter().flat_map(|line| [line, "\n"]).collect()
}

/// Where lines begin to differ from those of a file, if they do: in the line of this number, after so many
/// that are the same.
fn compared(
    path: &Path,
    before: &[String],
    now: &[String],
    number: impl Fn(usize) -> usize,
) -> Option<Found> {
    let (same, shown) = difference(before, now)?;
    let seen = format!("differs from line {} on", number(same));
    let report =
        format!("expected  a match with {}\nseen      {seen}\n{}", path.display(), text(&shown));
    Some(Found::new(CheckVerdict::Failed, seen, report))
}

/// In which lines the difference begins, what stood before it, and what is told from it on.
fn where_it_begins(difference: Divergence, story: &[(Time, String)]) -> String {
    let Divergence { same, same_at, differs } = difference;
    let Some((differs, differs_at)) = differs else {
        return format!("first     after line {same}, the last checkpoint\n");
    };
    let instant = format::instant(differs_at);
    let mut lines = vec![match differs - same {
        1 => format!("first     in line {differs}, at {instant} (> marks the current run)"),
        _ => format!(
            "first     in lines {} to {differs}, until {instant} (> marks the current run)",
            same + 1
        ),
    }];
    // What is told of the instant of the last event that was the same may belong to the next one.
    let is_before = |at: Time| same_at.is_some_and(|same_at| at <= same_at && at < differs_at);
    let before = story.iter().take_while(|(at, _)| is_before(*at)).count();
    let (before, from) = story.split_at(before);
    let shown = before[before.len().saturating_sub(SHOWN)..].iter();
    lines.extend(shown.map(|(_, line)| format!("    {line}")));
    let here = from.iter().take_while(|(at, _)| *at <= differs_at).count().clamp(1, MOST_SHOWN);
    lines.extend(from.iter().take(here).map(|(_, line)| format!("  > {line}")));
    if from.is_empty() {
        lines.push("  > no more events".to_owned());
    }
    lines.join("\n") + "\n"
}

fn bless_command(subject: &Subject) -> String {
    format!("faxsim test {} --bless", format::path_argument(&subject.file))
}

/// How to see it again, and what to do if it is right.
fn commands(subject: &Subject) -> String {
    format!(
        "replay    faxsim trace {} --format story\nto accept {}\n",
        format::path_argument(&subject.file),
        bless_command(subject)
    )
}

fn read(path: &Path) -> Result<String, String> {
    fs::read_to_string(path).map_err(|error| format!("cannot be read: {error}"))
}

/// Writes a file, if it is not as it should be already.
fn write(path: &Path, text: &str) -> Result<Found, TestError> {
    if fs::read(path).is_ok_and(|before| before == text.as_bytes()) {
        return Ok(as_it_was());
    }
    fs::write(path, text).map_err(|error| TestError::Write { path: path.to_owned(), error })?;
    Ok(Found::passed("written"))
}

fn as_it_was() -> Found {
    Found::passed("unchanged")
}
