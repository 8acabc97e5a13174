//! `faxsim trace --report`: writes a page with a run's sequence chart and its story (the events in
//! sentences). The chart and the story are also written as separate files, and the messages as CSV.
//! If `NAME.letters` exists next to `NAME.toml`, the page says whether the run matches it, and
//! charts its sequence if not.

use std::fs;
use std::io::ErrorKind;

use super::{Trace, warn_if_truncated};
use crate::base::ids::JobId;
use crate::cli::exit::{Exit, Failure};
use crate::cli::runner::ConsoleDriver;
use crate::cli::{file_name, option_args};
use crate::report::page::sequence::{self, ExpectedChart, SequenceReport};
use crate::report::{csv, page};
use crate::scenario::LoadedScenario;
use crate::test_runner::LETTERS_EXTENSION;
use crate::trace::chart_image::{ChartImage, draw_svg_with_paragraphs};
use crate::trace::report::{
    collect_messages, csv_row, expected_sequence_svg, headline, match_paragraphs, mismatch_headline,
};
use crate::trace::{ScenarioRun, animation, story};
use crate::verify::letters::{self, ExpectedMessage, parse};

/// The expected message sequence from a scenario's `.letters` file, which identifies each message
/// type by its one-letter code from the patent.
struct LettersFile {
    /// The name of the file, without its folder.
    name: String,
    text: String,
    messages: Vec<ExpectedMessage>,
}

impl Trace {
    /// Writes the report folder, unless there is nothing to show. Returns the number of rows in the
    /// chart.
    pub(super) fn write_report(&self, loaded: &LoadedScenario) -> Result<u64, Failure> {
        let scenario = &loaded.scenario;
        let expected = self.read_expected_sequence()?;
        let mut command = self.scenario.command_line("trace", loaded);
        command.words.extend(option_args("--job", self.job));
        if let Some(LettersFile { text, .. }) = &expected {
            command.blake3 = Some(loaded.input_hash(text));
        }
        let Some(mut report) = self.report.start(&command)? else { return Ok(0) };
        let run = ScenarioRun::new(scenario, &ConsoleDriver);
        let job = self.job.map(JobId);
        let messages = collect_messages(&run, job)?;
        let actual: Vec<_> = messages
            .iter()
            .map(|(_, departure)| letters::format_line(scenario, departure))
            .collect();
        // The file may have gaps, which match any messages. The segments are the parts between
        // the gaps.
        let segments = expected.as_ref().and_then(|file| letters::parse_segments(&file.text).ok());
        let paragraphs = segments.as_ref().and_then(|segments| match_paragraphs(segments, &actual));
        let ChartImage { total_rows, text: chart } =
            draw_svg_with_paragraphs(&run, job, paragraphs.as_deref().unwrap_or_default())?;
        if total_rows == 0 {
            return Ok(0);
        }
        warn_if_truncated::<ScenarioRun<'_>>(total_rows);
        let story = story::lines(&run, job, None)?;
        let headline = match expected.as_ref().zip(segments) {
            Some((file, segments)) if paragraphs.is_none() => {
                mismatch_headline(&file.name, &segments, &actual)
            }
            _ => headline(&run, job)?,
        };
        let expected_chart = expected.map(|expected| ExpectedChart {
            chart: expected_sequence_svg(scenario, &expected.messages),
            same: paragraphs.is_some(),
            file: expected.name,
        });
        report.add_text(sequence::CHART_FILE, &chart)?;
        let rows: Vec<_> = messages.iter().map(|(at, it)| csv_row(scenario, *at, it)).collect();
        report.add(sequence::MESSAGES_FILE, &|out| csv::messages(&rows, out))?;
        report.add_text(sequence::STORY_FILE, &(story.join("\n") + "\n"))?;
        if let Some(animation) = animation::html_page(&run, job)? {
            report.add_text(page::animation::FILE, &animation)?;
        }
        let sequence = SequenceReport {
            title: &scenario.title,
            policy: scenario.policy,
            job: self.job,
            chart: &chart,
            described: expected_chart.as_ref(),
            story: &story,
        };
        let diagram = report.add_diagram(scenario)?;
        report.finish(&[], |command_and_files| {
            sequence::html_with_headline(&sequence, &headline, Some(&diagram), command_and_files)
        })?;
        Ok(total_rows)
    }

    /// Reads the scenario's `.letters` file, if there is one. Returns `None` with `--job`, because
    /// the file covers all jobs.
    fn read_expected_sequence(&self) -> Result<Option<LettersFile>, Failure> {
        let path = self.scenario.file.with_extension(LETTERS_EXTENSION);
        let invalid = |reason: &dyn std::fmt::Display| {
            Failure::new(Exit::Usage, format!("{}: {reason}", path.display()))
        };
        let text = match fs::read(&path) {
            _ if self.job.is_some() => return Ok(None),
            Ok(bytes) => {
                crate::base::user_files::text::decode(&bytes).map_err(|error| invalid(&error))?
            }
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(invalid(&error)),
        };
        let messages = parse(&text).map_err(|message| invalid(&message))?;
        Ok(Some(LettersFile { name: file_name(&path), text, messages }))
    }
}
