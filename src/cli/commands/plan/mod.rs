//! `faxsim plan`: checks whether a site has enough capacity, finds the minimum that meets the
//! targets, and compares it with queueing theory and rules of thumb.

mod prices;
mod status;

use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args, value_parser};

use self::prices::PriceOptions;
use crate::analysis::store::folder::Storage;
use crate::analysis::study_store::fingerprint::fingerprint;
use crate::analysis::{self, AnalysisError, PlanRequest};
use crate::cli::exit::Failure;
use crate::cli::help_footer;
use crate::cli::output::reporting::ReportWriter;
use crate::cli::output::what_if::{self, SliderArguments};
use crate::cli::output::{folder, scenario_notes, screen};
use crate::cli::study::StudyArguments;
use crate::cli::study::answers::{self, AnswerFile};
use crate::cli::study::output::report_location;
use crate::report::file_names::{SUMMARY_JSON_FILE, TARGETS_FILE};
use crate::report::json;
use crate::report::page;
use crate::scenario::LoadedScenario;
use crate::sizing::plan::Answer;
use crate::sizing::report::page::capacity::ScenarioSource;
use crate::sizing::report::page::{capacity, designs};
use crate::sizing::what_if::PageInput;

const EXAMPLES: &str = "  faxsim plan site.toml --report answer --open
  faxsim plan site.toml --also \"40 % more\" --also \"server down at 10:00\"
  faxsim plan office.toml --target \"late < 1\" --choose server1.lines=1..8
  faxsim plan office.toml --target \"rejected < 1\" --choose server1.disk=\"2..32:2 MiB\"
  faxsim plan site.toml --choose fax.count=2..6 --choose fax.lines=1..20 --also \"server down\" \\
      --server-cost 100 --line-cost 20";

/// Check whether there are enough lines, or find the minimum that meets a target
///
/// Judges the site as it is, tries the settings that cost nothing if it misses a target, and then sizes it. Without
/// --choose, reports how many lines or channels are needed, for each part if they differ. With --choose,
/// tries the largest value first and then bisects the range. Each value is run until its result is clear with 95 %
/// confidence, and any smaller value that could not be ruled out is listed. The search assumes that more is never worse,
/// except where lines compete for a trunk's channels.
/// With several --choose, lists the minimal designs that meet the targets or, given prices, the cheapest.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES), group(ArgGroup::new("folder").multiple(true)))]
pub(in crate::cli) struct Plan {
    /// The scenario file
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// A target for the mean over many runs: a metric, `<`, `<=`, `>` or `>=`, and a limit. Can be repeated; all targets
    /// must be met. Replaces the scenario's `targets`. Default: 99 % of incoming calls are answered, 95 % of outgoing
    /// faxes are delivered within 10 minutes, and 95 % of incoming faxes within 1 hour, even in the busy hour. While
    /// nothing fails, at most 1 % of a trunk's voice calls are blocked
    #[arg(long = "target", value_name = "COMPARISON")]
    targets: Vec<String>,
    /// The value to size and its range, such as server1.lines=1..8. Can be repeated to search all combinations.
    /// Default: check the lines or channels that the scenario has
    #[arg(long, value_name = "PATH=VALUES")]
    choose: Vec<String>,
    /// Another situation to check: "40 % more", "server down at 10:00 for 4 h", "provider down for 30 min" (a carrier
    /// outage), "2 servers down", named parts as in "fax1 and sip down", or changed scenario values such as
    /// remote.busy=0.2. Join several with "and". Its own targets can follow a colon: "server down:
    /// outgoing.within(1 h) >= 95 %". An outage is evaluated over its duration, and in its first and its busy hour.
    /// Without a time, it is tried at its worst time. Can be repeated
    #[arg(long, value_name = "SITUATION")]
    also: Vec<String>,
    #[command(flatten)]
    prices: PriceOptions,
    /// Override a scenario value in all runs, such as `server1.lines=6`; can be repeated
    #[arg(long, value_name = "PATH=VALUE")]
    pub(in crate::cli) set: Vec<String>,
    /// Maximum number of runs for each value. Default: as many as the verdict needs, within a budget of simulated faxes
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(2..))]
    replications: Option<u32>,
    #[command(flatten)]
    study: StudyArguments,
    /// Write a one-page report to this folder: index.html. A build with the feature `what-if` adds
    /// what-if.html, where readers can change the inputs
    #[arg(long, value_name = "DIR", group = "folder")]
    report: Option<PathBuf>,
    #[command(flatten)]
    sliders: SliderArguments,
    /// Open the report in your browser. Without --report, it goes to a temporary folder
    #[arg(long, requires = "report")]
    open: bool,
    /// Show every situation, the method and the formulas, instead of one screen
    #[arg(long)]
    all: bool,
    /// Print the findings as JSON instead of text
    #[arg(long)]
    json: bool,
}

impl Plan {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let storage = Storage {
            folder: self.study.out.clone(),
            force: self.study.force,
            ..Storage::default()
        };
        let analysis = self.study.analysis(std::slice::from_ref(&self.file), &self.set, storage)?;
        let request = self.request()?;
        let mut command = request.command_line(&analysis.files[0]);
        let saved = AnswerFile::of(&analysis, &command);
        command.blake3 = self.report.as_ref().map(|_| fingerprint(analysis.site(), ""));
        let report =
            self.report.as_ref().map(|path| ReportWriter::start(path, &command)).transpose()?;
        let needs_new_page =
            self.report.as_ref().is_some_and(|path| !folder::is_output_of(path, &command));
        if !needs_new_page && let Some(answer) = saved.final_answer(self.report.as_deref()) {
            return answers::print(answer, self.json);
        }
        let mut plan = analysis.plan_until_cancelled(&request)?;
        if let Some(progress) = &plan.cancellation {
            screen::print(&self.render(&plan, None))?;
            return Err(AnalysisError::Cancelled(progress.clone()).into());
        }
        let status = status::of(&plan, &self.choose);
        if !plan.has_outdated_folder {
            saved.save(&|| [plan.to_text(), plan.render_json()], &status)?;
        }
        if let Some(report) = report {
            self.write_report(report, analysis.site(), &plan)?;
        }
        if !self.json {
            scenario_notes::remove_printed(plan.answer.warnings_mut());
        }
        screen::print(&self.render(&plan, self.report.as_deref()))?;
        if let Some(folder) = self.report.as_ref().filter(|_| self.open) {
            screen::open(&folder.join(page::FILE))?;
        }
        status
    }

    /// Formats `plan` for standard output. `report` is the folder of a page that has been written.
    fn render(&self, plan: &analysis::Plan, report: Option<&Path>) -> String {
        if self.json {
            return plan.render_json();
        }
        if !self.all {
            return screen::render_summary(plan.summary(), report);
        }
        let location = report.map(|folder| format!("\n{}", report_location(folder)));
        plan.to_text() + &location.unwrap_or_default()
    }

    fn request(&self) -> Result<PlanRequest, Failure> {
        Ok(PlanRequest {
            targets: self.targets.clone(),
            choose: self.choose.clone(),
            also: self.also.clone(),
            replications: self.replications,
            equipment_prices: self.prices.for_equipment()?,
            loss_prices: self.prices.for_losses(self.choose.len())?,
            price_options: self.prices.to_args().collect(),
            sliders: self.sliders.vary.clone(),
            wants_page: self.report.is_some(),
            skips_json: !self.json && self.study.out.is_none() && self.report.is_none(),
        })
    }

    fn write_report(
        &self,
        mut report: ReportWriter<'_>,
        loaded: &LoadedScenario,
        plan: &analysis::Plan,
    ) -> Result<(), Failure> {
        let advice = &plan.advice;
        let answer = match &plan.answer {
            Answer::KeySearch(search) => search.page.as_ref(),
            answer => Some(answer),
        };
        let name = self.file.file_name().unwrap_or(self.file.as_os_str()).to_string_lossy();
        report.add_scenario(loaded)?;
        let summary = json::with_command(&plan.render_json(), &report.command().line());
        report.add_text(SUMMARY_JSON_FILE, &summary)?;
        report.add(TARGETS_FILE, &|out| plan.write_targets(out))?;
        let diagram = report.add_diagram(&loaded.scenario)?;
        let source = ScenarioSource {
            title: &loaded.scenario.title,
            name: &name,
            text: loaded.text(),
            diagram,
        };
        let input = PageInput {
            targets: self.targets.clone(),
            choose: self
                .choose
                .first()
                .filter(|_| matches!(answer, Some(Answer::Capacity(_))))
                .cloned(),
            vary: self.sliders.vary.clone(),
            ..PageInput::default()
        };
        if let Some(page) = what_if::page(&self.file, loaded, input) {
            report.add_text(page::WHAT_IF_FILE, &page)?;
        }
        report.finish(&[], |(command, files)| match answer {
            Some(Answer::Capacity(plan)) => capacity::html(plan, advice, &source, command, files),
            Some(Answer::Designs(plan)) => designs::html(plan, advice, &source, command, files),
            _ => unreachable!("the request asks for a page"),
        })
    }
}
