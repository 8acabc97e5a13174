//! Compares a run with the golden records stored next to its scenario, and reports the first
//! differences. With `--bless`, writes those files instead. There are three kinds:
//!
//! - A `.golden` file holds the messages, job outcomes and metrics.
//! - A `.story` file holds the story, which is the event log in sentences.
//! - A `.letters` file holds the messages, each written as a one-letter code as in the patent.

use std::fs;
use std::path::Path;

use super::cases::TestSuite;
use super::diff::first_diff;
use super::evaluate::CaseResult;
use super::find::{GOLDEN_EXTENSION, LETTERS_EXTENSION, STORY_EXTENSION};
use super::runs::{self, RunOutput};
use super::{Host, TestError};
use crate::base::units::Time;
use crate::base::user_files::{staging, text};
use crate::migrate::story::adopt_stored_wording;
use crate::record::revision::REVISION;
use crate::record::verdict::CheckVerdict;
use crate::report::format;
use crate::trace::story::in_words_of;
use crate::trace::{self, ScenarioRun};
use crate::verify::golden::{Divergence, MessageNaming, RecordedRun, StoredRecord, Transcript};
use crate::verify::letters::{self, ExpectedMessage};

/// The number of story lines shown before a difference.
const CONTEXT_LINES: usize = 3;

/// Maximum number of story lines shown for the interval in which a run diverges.
const MAX_DIVERGENCE_LINES: usize = 8;

/// Maximum number of differing metrics to show.
const MAX_METRICS_SHOWN: usize = 10;

/// Maximum number of missing messages to show.
const MAX_MISSING_SHOWN: usize = 10;

/// Compares a run with the `.golden` file, or writes the file if `bless` is set.
pub(super) fn check_golden_file(
    host: &dyn Host,
    suite: &TestSuite,
    output: &RunOutput,
    bless: bool,
) -> Result<CaseResult, TestError> {
    let path = suite.path.with_extension(GOLDEN_EXTENSION);
    let expected = read(&path).and_then(|text| StoredRecord::parse(&text));
    let has_names = matches!(&expected, Ok(StoredRecord::Transcript(stored)) if stored.naming == MessageNaming::Names);
    let actual =
        output.named_golden.as_ref().filter(|_| bless || has_names).or(output.golden.as_ref());
    let actual = actual.expect("the golden record was requested for this run");
    if bless {
        let name = suite.path.file_name().unwrap_or_default().to_string_lossy();
        return match expected {
            // Another release of faxsim may have encoded the same content differently. Leave such a
            // file as it is.
            Ok(StoredRecord::Transcript(expected))
                if expected.has_same_text(&actual.transcript, &name) =>
            {
                Ok(unchanged())
            }
            _ => write_if_changed(&path, &actual.transcript.to_text(&name), is_golden_line),
        };
    }
    let expected = match expected {
        Ok(expected) => expected,
        Err(_) if is_unrelated(&path, is_golden_line) => return Ok(unrelated_file(&path)),
        Err(message) => {
            let display_path = path.display();
            let command = bless_command(suite);
            return Ok(CaseResult::invalid_file(format!(
                "{display_path}: {message}; `{command}` rewrites it"
            )));
        }
    };
    let differing = expected.differing_aspects(actual);
    if differing.is_empty() {
        return Ok(CaseResult::passed(format!(
            "{} messages and outcomes",
            actual.transcript.len()
        )));
    }
    let summary = format!("differs in {}", differing.join(", "));
    let details = match &expected {
        StoredRecord::Digests(_) => "first     unknown: the record holds only digests\n".to_owned(),
        StoredRecord::Transcript(expected) => {
            format_line_diff(host, suite, expected, actual)? + &format_metric_diff(expected, actual)
        }
    };
    let revision_note = match expected.revision() {
        REVISION => String::new(),
        other => format!(
            "model     revision {other} in the record, {REVISION} in this faxsim; see the changelog for what changed\n"
        ),
    };
    let report = format!(
        "expected  a match with {}\nseen      {summary}\n{details}{revision_note}{}",
        path.display(),
        format_commands(suite)
    );
    Ok(CaseResult::new(CheckVerdict::Failed, summary, report))
}

/// Formats a diff of the first messages and outcomes that differ. The record of a long run does not
/// store every line. If the stored lines all match, the record's checkpoints (periodic hashes of
/// the run) locate the divergence, and the run's story from that point is shown instead.
fn format_line_diff(
    host: &dyn Host,
    suite: &TestSuite,
    expected: &Transcript,
    actual: &RecordedRun,
) -> Result<String, TestError> {
    if let Some((matching_lines, diff)) = first_diff(expected.lines(), actual.transcript.lines()) {
        return Ok(format!("first     in line {}\n{}", matching_lines + 1, join_lines(&diff)));
    }
    if expected.is_complete() {
        // Only the metrics differ, unless the file was edited by hand.
        return Ok(String::new());
    }
    let story = runs::record_story(host, suite.scenario(None))?;
    Ok(format_divergence(expected.first_difference(&actual.checkpoints), &story))
}

/// Formats the first metrics that differ, with their old and new values.
fn format_metric_diff(expected: &Transcript, actual: &RecordedRun) -> String {
    let differing = expected.differing_metrics(actual);
    let shown = differing.iter().take(MAX_METRICS_SHOWN);
    let mut lines: Vec<_> = shown
        .map(|(name, expected, actual)| format!("    {name}: {expected}, now {actual}"))
        .collect();
    match differing.len() {
        0 => return String::new(),
        count if count > MAX_METRICS_SHOWN => {
            lines.push(format!("    and {} more", count - MAX_METRICS_SHOWN));
        }
        _ => {}
    }
    format!("metrics   that differ\n{}", join_lines(&lines))
}

/// Compares a run's story with the `.story` file, or writes the file if `bless` is set.
pub(super) fn check_story(
    host: &dyn Host,
    suite: &TestSuite,
    output: &RunOutput,
    bless: bool,
) -> Result<CaseResult, TestError> {
    let path = suite.path.with_extension(STORY_EXTENSION);
    let scenario = suite.scenario(None);
    let mut actual: Vec<_> = output.story.iter().flatten().map(|(_, line)| line.clone()).collect();
    if bless {
        return write_if_changed(&path, &join_lines(&in_words_of(scenario, actual)), is_story_line);
    }
    let expected = match read(&path) {
        Ok(expected) => expected,
        Err(message) => {
            return Ok(CaseResult::invalid_file(format!("{}: {message}", path.display())));
        }
    };
    let stored: Vec<_> = expected.lines().map(str::to_owned).collect();
    adopt_stored_wording(&mut actual, &stored);
    let mut actual = in_words_of(scenario, actual);
    let expected = in_words_of(scenario, stored.clone());
    if expected != actual {
        // The file may have been saved from `faxsim trace`, whose format differs: it shows times of
        // day, and reports a call of fixed duration when it begins instead of when it ends. Use
        // whichever format matches more leading lines of the file.
        let run = ScenarioRun::new(scenario, host);
        let mut trace_lines = trace::story::lines_with_letters(&run, None, scenario.known_start())?;
        adopt_stored_wording(&mut trace_lines, &stored);
        let trace_lines = in_words_of(scenario, trace_lines);
        let common_prefix_len = |lines: &[String]| {
            lines
                .iter()
                .zip(&expected)
                .take_while(|(line, expected_line)| line == expected_line)
                .count()
        };
        if common_prefix_len(&trace_lines) > common_prefix_len(&actual) {
            actual = trace_lines;
        }
    }
    Ok(match compare_lines(&path, &expected, &actual, |matching| matching + 1) {
        None => CaseResult::passed(format!("{} sentences", actual.len())),
        Some(result) => CaseResult { report: result.report + &format_commands(suite), ..result },
    })
}

/// Compares a run's messages with the `.letters` file, or writes the file if `bless` is set. A file
/// with comments or gaps (`...` lines, which match any messages) is always compared, because
/// overwriting it would lose them.
pub(super) fn check_letters(
    suite: &TestSuite,
    output: &RunOutput,
    bless: bool,
) -> Result<CaseResult, TestError> {
    let path = suite.path.with_extension(LETTERS_EXTENSION);
    let actual = output.letters.as_ref().expect("the messages were requested for this run");
    let contents = read(&path);
    let has_comments_or_gaps = contents.as_ref().is_ok_and(|text| letters::has_comments(text));
    let segments = match contents.and_then(|text| letters::parse_segments(&text)) {
        _ if bless && !has_comments_or_gaps => {
            return write_if_changed(&path, &join_lines(actual), is_letters_line);
        }
        Ok(segments) => segments,
        Err(message) => {
            return Ok(CaseResult::invalid_file(format!("{}: {message}", path.display())));
        }
    };
    let result = match &segments[..] {
        // A file without gaps has a single segment, which must match the whole run.
        [sequence] => {
            let line_number = |matching: usize| match (sequence.get(matching), sequence.last()) {
                (Some(message), _) => message.line,
                (None, last) => last.map_or(1, |last| last.line + 1),
            };
            let expected: Vec<_> = sequence.iter().map(ToString::to_string).collect();
            compare_lines(&path, &expected, actual, line_number)
        }
        _ => letters::find_missing_segment(&segments, actual)
            .map(|(index, after)| missing_messages_failure(&path, &segments[index], after)),
    };
    let Some(result) = result else {
        return Ok(CaseResult::passed(format!("{} messages", segments.concat().len())));
    };
    let file = format::path_argument(&suite.file);
    let how_to_accept = if has_comments_or_gaps {
        "edit the file by hand: --bless would lose its comments and gaps".to_owned()
    } else {
        bless_command(suite)
    };
    let report = format!(
        "{}replay    {} {file} --format letters\nto accept {how_to_accept}\n",
        result.report,
        format::command("trace")
    );
    Ok(CaseResult { report, ..result })
}

/// Returns the failure for a `segment` of the file (the messages between two gaps) that does not
/// occur after the run's first `after` messages.
fn missing_messages_failure(path: &Path, segment: &[ExpectedMessage], after: usize) -> CaseResult {
    let line = segment.first().map_or(1, |message| message.line);
    let summary = format!("the messages from line {line} on do not occur after message {after}");
    let lines: Vec<_> =
        segment.iter().take(MAX_MISSING_SHOWN).map(|message| format!("  - {message}")).collect();
    let report = format!(
        "expected  a match with {}\nseen      {summary}\n{}",
        path.display(),
        join_lines(&lines)
    );
    CaseResult::new(CheckVerdict::Failed, summary, report)
}

/// Joins `lines`, ending each with a newline.
fn join_lines(lines: &[String]) -> String {
    lines.iter().flat_map(|line| [line, "\n"]).collect()
}

/// Returns a failure with a diff if `actual` differs from `expected`. `line_number` maps the count
/// of matching lines to a line number in the file.
fn compare_lines(
    path: &Path,
    expected: &[String],
    actual: &[String],
    line_number: impl Fn(usize) -> usize,
) -> Option<CaseResult> {
    let (matching, diff) = first_diff(expected, actual)?;
    let summary = format!("differs from line {} on", line_number(matching));
    let report = format!(
        "expected  a match with {}\nseen      {summary}\n{}",
        path.display(),
        join_lines(&diff)
    );
    Some(CaseResult::new(CheckVerdict::Failed, summary, report))
}

/// Formats the range of golden record lines in which a run diverges, followed by the story lines
/// just before that range and within it.
fn format_divergence(difference: Divergence, story: &[(Time, String)]) -> String {
    // The run still matches at the checkpoint after `matching` lines, at time `same_at`. `differs`
    // is the line count and time of the next checkpoint, where it no longer does.
    let Divergence { same: matching, same_at, differs } = difference;
    let Some((checkpoint_line, differs_at)) = differs else {
        return format!("first     after line {matching}, the last checkpoint\n");
    };
    let instant = format::instant(differs_at);
    let mut lines = vec![match checkpoint_line - matching {
        1 => format!("first     in line {checkpoint_line}, at {instant} (> marks the current run)"),
        _ => format!(
            "first     in lines {} to {checkpoint_line}, until {instant} (> marks the current run)",
            matching + 1
        ),
    }];
    // The context is the story up to the last matching checkpoint. If both checkpoints have the
    // same time, story lines at that time may already differ, so they are not context.
    let is_before = |at: Time| same_at.is_some_and(|same_at| at <= same_at && at < differs_at);
    let context_len = story.iter().take_while(|(at, _)| is_before(*at)).count();
    let (context, rest) = story.split_at(context_len);
    let shown = context[context.len().saturating_sub(CONTEXT_LINES)..].iter();
    lines.extend(shown.map(|(_, line)| format!("    {line}")));
    let diverging_line_count =
        rest.iter().take_while(|(at, _)| *at <= differs_at).count().clamp(1, MAX_DIVERGENCE_LINES);
    lines.extend(rest.iter().take(diverging_line_count).map(|(_, line)| format!("  > {line}")));
    if rest.is_empty() {
        lines.push("  > no more events".to_owned());
    }
    lines.join("\n") + "\n"
}

fn bless_command(suite: &TestSuite) -> String {
    format!("{} {} --bless", format::command("test"), format::path_argument(&suite.file))
}

/// Formats the commands that replay the run and accept its result.
fn format_commands(suite: &TestSuite) -> String {
    format!(
        "replay    {} {} --format story\nto accept {}\n",
        format::command("trace"),
        format::path_argument(&suite.file),
        bless_command(suite)
    )
}

fn read(path: &Path) -> Result<String, String> {
    let bytes = fs::read(path).map_err(|error| format!("cannot be read: {error}"))?;
    text::decode(&bytes).map_err(|error| error.to_string())
}

fn is_golden_line(line: &str) -> bool {
    line.starts_with("outcome = ") || line.contains("`faxsim test --bless` writes this")
}

/// Returns whether `line` starts with a time, as in `10.224 s` or `Mon 08:00:10.224`.
fn is_story_line(line: &str) -> bool {
    let is_time = |word: &str| {
        word.rsplit_once('.').is_some_and(|(seconds, millis)| {
            let is_clock_digit = |byte: u8| byte.is_ascii_digit() || byte == b':';
            millis.len() == 3 && seconds.bytes().chain(millis.bytes()).all(is_clock_digit)
        })
    };
    line.split_whitespace().take(4).any(is_time)
}

fn is_letters_line(line: &str) -> bool {
    letters::parse_segments(line).is_ok_and(|segments| !segments.concat().is_empty())
}

/// Returns whether the file at `path` only shares its name with a record: it has contents, but no
/// line of a record. A damaged record, such as one with a merge conflict, still has some.
fn is_unrelated(path: &Path, is_record_line: fn(&str) -> bool) -> bool {
    let (text, _) = text::decode_lossy(&fs::read(path).unwrap_or_default());
    !text.trim().is_empty() && !text.lines().any(is_record_line)
}

fn unrelated_file(path: &Path) -> CaseResult {
    CaseResult::invalid_file(format!(
        "{} is not a record of a run, so --bless will not overwrite it; rename or remove it",
        path.display()
    ))
}

/// Writes the record `text`, unless that would overwrite a file with no line of such a record.
fn write_if_changed(
    path: &Path,
    text: &str,
    is_record_line: fn(&str) -> bool,
) -> Result<CaseResult, TestError> {
    if fs::read(path).is_ok_and(|existing| existing == text.as_bytes()) {
        return Ok(unchanged());
    }
    if is_unrelated(path, is_record_line) {
        return Ok(unrelated_file(path));
    }
    staging::write(path, text)
        .map_err(|error| TestError::Write { path: path.to_owned(), error })?;
    Ok(CaseResult::passed("written"))
}

fn unchanged() -> CaseResult {
    CaseResult::passed("unchanged")
}
