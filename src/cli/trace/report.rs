//! The report of a run's messages: a page with the chart and the story, and both of them beside it with the messages
//! as CSV; the chart of what is described in NAME.letters beside NAME.toml, too.

use std::fs;
use std::io::ErrorKind;

use super::super::exit::{Exit, Failure};
use super::super::running::Console;
use super::super::{file_name, options};
use super::{Trace, say_what_is_left_out};
use crate::ids::JobId;
use crate::report::csv;
use crate::report::page;
use crate::report::page::sequence::{self, ExpectedChart, SequenceReport};
use crate::scenario::LoadedScenario;
use crate::study_store::fingerprint::fingerprint;
use crate::test_runner::LETTERS_EXTENSION;
use crate::trace::chart_image::{ChartImage, draw_svg};
use crate::trace::report::{
    collect_messages, csv_row, expected_sequence_svg, headline, mismatch_headline,
};
use crate::trace::{ScenarioRun, animation, story};
use crate::verify::letters::{self, ExpectedMessage, parse};

/// A sequence of letters that somebody has written down.
struct Written {
    /// The name of its file.
    file: String,
    text: String,
    letters: Vec<ExpectedMessage>,
}

impl Trace {
    /// Writes the folder, if there is anything to show; how many rows the chart has.
    pub(super) fn write_report(&self, loaded: &LoadedScenario) -> Result<u64, Failure> {
        let scenario = &loaded.scenario;
        let written = self.written()?;
        let mut command = self.scenario.command("trace", loaded);
        command.words.extend(options("--job", self.job));
        if let Some(Written { text, .. }) = &written {
            command.blake3 = Some(fingerprint(loaded, text));
        }
        let Some(mut report) = self.report.begin(&command)? else { return Ok(0) };
        let (play, job) = (ScenarioRun::new(scenario, &Console), self.job.map(JobId));
        let ChartImage { total_rows: count, text: chart } = draw_svg(&play, job)?;
        if count == 0 {
            return Ok(0);
        }
        say_what_is_left_out::<ScenarioRun<'_>>(count);
        let messages = collect_messages(&play, job)?;
        let story = story::lines(&play, job, None)?;
        let mut headline = headline(&play, job)?;
        let described = written.map(|written| {
            let said =
                messages.iter().map(|(_, departure)| letters::format_line(scenario, departure));
            let said: Vec<_> = said.collect();
            let pieces = letters::parse_segments(&written.text).unwrap_or_default();
            let same = letters::find_missing_segment(&pieces, &said).is_none();
            if !same {
                headline = mismatch_headline(&written.file, &pieces, &said);
            }
            ExpectedChart {
                chart: expected_sequence_svg(scenario, &written.letters),
                same,
                file: written.file,
            }
        });
        report.add_text(sequence::CHART_FILE, &chart)?;
        let rows: Vec<_> = messages.iter().map(|(at, it)| csv_row(scenario, *at, it)).collect();
        report.add(sequence::MESSAGES_FILE, &|out| csv::messages(&rows, out))?;
        report.add_text(sequence::STORY_FILE, &(story.join("\n") + "\n"))?;
        if let Some(film) = animation::html_page(&play, job)? {
            report.add_text(page::animation::FILE, &film)?;
        }
        let sequence = SequenceReport {
            title: &scenario.title,
            rules: scenario.rules,
            job: self.job,
            chart: &chart,
            described: described.as_ref(),
            story: &story,
        };
        report.finish(&[], |made| sequence::html_with_headline(&sequence, &headline, made))?;
        Ok(count)
    }

    /// The sequence beside the scenario, which is one of all jobs.
    fn written(&self) -> Result<Option<Written>, Failure> {
        let path = self.scenario.file.with_extension(LETTERS_EXTENSION);
        let wrong = |what: &dyn std::fmt::Display| {
            Failure::new(Exit::Usage, format!("{}: {what}", path.display()))
        };
        let text = match fs::read_to_string(&path) {
            _ if self.job.is_some() => return Ok(None),
            Ok(text) => text,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(wrong(&error)),
        };
        let letters = parse(&text).map_err(|message| wrong(&message))?;
        Ok(Some(Written { file: file_name(&path), text, letters }))
    }
}
