//! `faxsim plan`: checks whether a site has enough capacity, finds the minimum that meets the
//! targets, and compares it with queueing theory.

mod prices;

use std::borrow::Cow;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args, value_parser};

use self::prices::PriceOptions;
use super::compare::OutputFormat;
use super::merge::Merge;
use crate::analysis::store::folder::Storage;
use crate::analysis::study_store::manifest::SavedStudy;
use crate::analysis::study_store::outputs::Outputs;
use crate::analysis::study_store::proposed_file::{self, name_in_report};
use crate::analysis::{self, AnalysisError, PlanRequest};
use crate::base::user_files::layout::{chart_file, real_path};
use crate::cli::exit::{Exit, Failure};
use crate::cli::help_footer;
use crate::cli::output::reporting::ReportWriter;
use crate::cli::output::what_if::{self, SliderArguments};
use crate::cli::output::{folder, scenario_notes, screen};
use crate::cli::study::StudyArguments;
use crate::record::sizing::TargetVerdict;
use crate::report::file_names::{PLAN_CHARTS, SUMMARY_JSON_FILE, TARGETS_FILE};
use crate::report::json;
use crate::report::origin::Command;
use crate::report::page;
use crate::scenario::LoadedScenario;
use crate::sizing::report::plan::{page as plan_page, report};
use crate::sizing::report::target_table;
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
    /// Write a one-page report to this folder: index.html, and the advised design as proposed.toml. A build with the feature `what-if` adds
    /// what-if.html, where readers can change the inputs
    #[arg(long, value_name = "DIR", group = "folder")]
    report: Option<PathBuf>,
    #[command(flatten)]
    sliders: SliderArguments,
    /// Open the report in your browser. Without --report, it goes to a temporary folder
    #[arg(long, requires = "report")]
    open: bool,
    /// Also show each result with its interval, the sizes tried, the headroom, the formula and the method
    #[arg(long)]
    all: bool,
    /// Print the findings as JSON instead of text
    #[arg(long)]
    json: bool,
}

impl Plan {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        self.execute(if self.json { OutputFormat::Json } else { OutputFormat::Table })
    }

    /// Repeats this search, which `merge` has found in its folder.
    pub(super) fn merge(self, merge: &Merge) -> Result<(), Failure> {
        let command = Self {
            file: merge.check_copies(std::slice::from_ref(&self.file), &self.set)?.remove(0),
            study: merge.study_arguments(),
            report: merge.report_folder(),
            all: merge.all,
            open: false,
            ..self
        };
        command.execute(merge.format)
    }

    /// Runs are saved in the folder of `--out`, or else in that of `--report` if it already has some.
    fn storage(&self) -> Result<Storage, Failure> {
        let mut folder = self.study.out.clone();
        if let (None, Some(report)) = (&folder, &self.report)
            && !matches!(SavedStudy::read(report)?, SavedStudy::None)
        {
            folder = Some(report.clone());
        }
        let has_page = folder.as_deref().map(real_path) == self.report.as_deref().map(real_path);
        let outputs = if has_page { Outputs::Report(None) } else { Outputs::Tables };
        Ok(Storage { folder, force: self.study.force, outputs, shard: None })
    }

    fn execute(&self, format: OutputFormat) -> Result<(), Failure> {
        let analysis =
            self.study.analysis(std::slice::from_ref(&self.file), &self.set, self.storage()?)?;
        let site = analysis.site();
        let request = self.request(format)?;
        let command = request.command_line(&analysis.files[0]);
        let has_page_beside_runs = analysis.storage.outputs != Outputs::Tables;
        let separate_report = match &self.report {
            Some(path) if !has_page_beside_runs => {
                Some((path, self.start_report(path, &command, site)?))
            }
            _ => None,
        };
        let mut plan = analysis.plan_until_cancelled(&request)?;
        if let Some(progress) = &plan.cancellation {
            screen::print(&self.render(&plan, format, None, None))?;
            return Err(AnalysisError::Cancelled(progress.clone()).into());
        }
        let mut proposed_file = None;
        if let Some((path, manifest)) = analysis.store.finish_folder()?
            && let Some(files) = folder::start_results(&path, &manifest, has_page_beside_runs)?
        {
            let mut writer = ReportWriter::new(files, &command);
            proposed_file = self.add_data(&mut writer, &path, site, &plan)?;
            if has_page_beside_runs {
                self.write_page(writer, site, &plan)
            } else {
                writer.publish()
            }?;
        }
        if let Some((path, mut writer)) = separate_report {
            proposed_file = self.add_data(&mut writer, path, site, &plan)?;
            self.write_page(writer, site, &plan)?;
        }
        if format != OutputFormat::Json {
            scenario_notes::remove_printed(&mut plan.caveats);
        }
        screen::print(&self.render(
            &plan,
            format,
            self.report.as_deref(),
            proposed_file.as_deref(),
        ))?;
        if let Some(folder) = self.report.as_ref().filter(|_| self.open) {
            screen::open(&folder.join(page::FILE))?;
        }
        match plan.verdict() {
            TargetVerdict::Yes => Ok(()),
            TargetVerdict::No => Err(Failure::result(
                Exit::CheckFailed,
                "no design that was tried meets the targets",
            )),
            TargetVerdict::Undecided => Err(Failure::result(
                Exit::Undecided,
                "it is inconclusive whether any design meets the targets; increase --replications",
            )),
        }
    }

    /// Formats `plan` for standard output. `folder` is that of a page that has been written.
    fn render(
        &self,
        plan: &analysis::Plan,
        format: OutputFormat,
        folder: Option<&Path>,
        proposed_file: Option<&str>,
    ) -> String {
        match format {
            OutputFormat::Json => plan.to_json(),
            OutputFormat::Csv => {
                let mut bytes = Vec::new();
                target_table::write(plan, &mut bytes).expect("writing to memory succeeds");
                String::from_utf8_lossy_owned(bytes)
            }
            OutputFormat::Table => screen::render(&report(plan, proposed_file), self.all, folder),
        }
    }

    fn request(&self, format: OutputFormat) -> Result<PlanRequest, Failure> {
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
            skips_details: format == OutputFormat::Table
                && !self.all
                && self.study.out.is_none()
                && self.report.is_none(),
        })
    }

    fn file_name(&self) -> Cow<'_, str> {
        self.file.file_name().unwrap_or(self.file.as_os_str()).to_string_lossy()
    }

    /// Starts a report in a folder without runs. All its files are checked now, because the folder of the runs changes first.
    fn start_report<'c>(
        &self,
        path: &Path,
        command: &'c Command,
        site: &LoadedScenario,
    ) -> Result<ReportWriter<'c>, Failure> {
        let charts = PLAN_CHARTS.map(chart_file);
        let mut names =
            vec![page::FILE, SUMMARY_JSON_FILE, TARGETS_FILE, name_in_report(&self.file_name())];
        names.extend(charts.iter().map(String::as_str));
        let files = folder::start(path, &names)?;
        folder::check_scenario_copy(path, site)?;
        Ok(ReportWriter::new(files, command))
    }

    /// Adds the files that the `folder` of a plan has with or without a page. Returns the path of any advised design.
    fn add_data(
        &self,
        writer: &mut ReportWriter<'_>,
        folder: &Path,
        site: &LoadedScenario,
        plan: &analysis::Plan,
    ) -> Result<Option<String>, Failure> {
        writer.add_scenario(site)?;
        let summary = json::with_command(&plan.to_json(), &writer.command().line());
        writer.add_text(SUMMARY_JSON_FILE, &summary)?;
        writer.add(TARGETS_FILE, &|out| target_table::write(plan, out))?;
        let Some(changes) = plan.changes() else { return Ok(None) };
        let name = name_in_report(&self.file_name());
        let path = folder.join(name);
        writer.add_text(
            name,
            &proposed_file::marked(&site.changed_file(changes, &path)?, "plan", true),
        )?;
        Ok(Some(path.display().to_string()))
    }

    fn write_page(
        &self,
        mut writer: ReportWriter<'_>,
        site: &LoadedScenario,
        plan: &analysis::Plan,
    ) -> Result<(), Failure> {
        let input = PageInput {
            targets: self.targets.clone(),
            choose: self.choose.first().filter(|_| plan.resource.is_some()).cloned(),
            vary: self.sliders.vary.clone(),
            ..PageInput::default()
        };
        if let Some(page) = what_if::page(&self.file, site, input) {
            writer.add_text(page::WHAT_IF_FILE, &page)?;
        }
        let name = self.file_name();
        let mut report = report(plan, plan.advice().map(|_| name_in_report(&name)));
        let changes = plan.design.as_ref().map_or(&[][..], |shown| &shown.design.set);
        plan_page::add_charts(&mut report, plan, &site.with_overrides(changes)?.scenario);
        let charts: Vec<_> = report.charts().cloned().collect();
        let title = if plan.site.title.is_empty() { &*name } else { &plan.site.title };
        writer.finish(&charts, |(command, files)| plan_page::render(report, title, command, files))
    }
}
