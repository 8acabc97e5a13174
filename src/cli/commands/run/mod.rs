//! `faxsim run`: simulates a scenario once, prints the result tables and optionally writes files to
//! a folder.

mod data;
mod notes;
mod report;
mod stories;

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};

use self::data::{RESULT_FILES, RunTables};
use self::report::RunCourse;
use crate::analysis::AnalysisError;
use crate::analysis::experiment::backlog::BacklogSeries;
use crate::analysis::experiment::causes;
use crate::analysis::store::RunStore;
use crate::base::units::Span;
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::call_file::CallLogWriter;
use crate::cli::output::fax_table::FaxTable;
use crate::cli::output::folder;
use crate::cli::output::takeover_table::TakeoverTable;
use crate::cli::output::what_if::SliderArguments;
use crate::cli::output::{screen, what_if};
use crate::cli::runner::ErrorSlot;
use crate::cli::study::console::Console;
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::{ScenarioArguments, help_footer, option_args, runner};
use crate::record::reruns::TestStatus;
use crate::record::{Record, Results};
use crate::report::origin::Origin;
use crate::report::{json, page, run};
use crate::scenario::{LoadedScenario, Scenario};
use crate::simulation::{self, TimelineRecorder};
use crate::sizing::what_if::PageInput;

const EXAMPLES: &str = "  faxsim run office.toml
  faxsim run office.toml --seed 7 --set server1.lines=6
  faxsim run office.toml --report monday --open
  faxsim run office.toml --out monday";

/// The budget for reruns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum CauseBudget {
    /// No reruns, only observations
    None,
    /// Reruns for about a second, and none with --node
    Auto,
    /// All reruns, however long they take
    All,
}

/// Simulate a scenario once and show the results
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Run {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArguments,
    /// Show every table, cause, server and LAN, instead of one screen
    #[arg(long)]
    all: bool,
    /// If faxes were harmed, test why: repeat the run without each fault, batch or shortage
    #[arg(long, value_name = "BUDGET", default_value = "auto")]
    causes: CauseBudget,
    /// Print the findings and all metrics as JSON instead of text
    #[arg(long)]
    json: bool,
    // The clap group "place" holds the two alternative output folders, `--out` and `--report`.
    /// Write the results to this folder: summary.json, the scenario, and in data/ the faxes, servers, outages,
    /// takeovers, timeline and metrics as CSV, and a call log in HylaFAX format. Other files in the folder are kept
    #[arg(long, value_name = "DIR", group = "place")]
    out: Option<PathBuf>,
    /// Write the files of --out plus a report: index.html (summary and charts), film.html (an animation of the run),
    /// what-if.html (in a build with the feature `what-if`), and the main charts in charts/
    #[arg(long, value_name = "DIR", group = "place")]
    report: Option<PathBuf>,
    #[command(flatten)]
    sliders: SliderArguments,
    #[command(flatten)]
    figures: FigureArguments,
    /// Open the report in your browser. Without --report, it goes to the folder of --out or a temporary one
    #[arg(long, requires = "report")]
    open: bool,
}

impl Run {
    /// Lets `--open` write its page into the folder of `--out`.
    pub(in crate::cli) fn add_report_to_open(&mut self) {
        if self.open && self.report.is_none() {
            self.report = self.out.take();
        }
    }

    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let loaded = self.scenario.load()?;
        let scenario = &loaded.scenario;
        notes::print(scenario);
        let mut results = if let Some(path) = self.report.as_ref().or(self.out.as_ref()) {
            self.run_into_folder(path, &loaded)?
        } else {
            self.with_causes(&loaded, runner::run(scenario)?)?
        };
        check_not_vacuous(&results.record)?;
        if self.reports_availability(&results) {
            crate::cli::output::scenario_notes::print_new(
                scenario.availability_warning().as_slice(),
            );
        }
        let text = if self.json {
            crate::cli::output::scenario_notes::print_new(&results.record.findings.caveats);
            results.record.findings.caveats.extend(Scenario::input_warnings(&[scenario]));
            json::run::render(&results)
        } else {
            screen::render(&run::report(&results), self.all, self.report.as_deref())
        };
        screen::print(&text)?;
        match &self.report {
            Some(path) if self.open => screen::open(&path.join(page::FILE)),
            _ => Ok(()),
        }
    }

    fn with_causes(
        &self,
        loaded: &LoadedScenario,
        mut results: Results,
    ) -> Result<Results, Failure> {
        let budget = match self.causes {
            CauseBudget::None => return Ok(results),
            CauseBudget::Auto if loaded.scenario.configured_policy().program().is_some() => {
                results.record.findings.causes.status = TestStatus::ExternalNodes;
                return Ok(results);
            }
            CauseBudget::Auto => causes::DEFAULT_BUDGET,
            CauseBudget::All => u64::MAX,
        };
        let store = RunStore::new(None, Box::<Console>::default());
        let tested = causes::test(loaded, &results, budget, &mut &store);
        results.record.findings.causes = tested.map_err(|error| match error {
            AnalysisError::Cancelled(_) => Failure::interrupted(),
            error => error.into(),
        })?;
        Ok(results)
    }

    /// Files and JSON have every metric. The tables show the availability if an outage has lowered it.
    fn reports_availability(&self, results: &Results) -> bool {
        let has_all_metrics = self.json || self.out.is_some() || self.report.is_some();
        let availability = results.row(&["availability.weighted"])[0];
        has_all_metrics || self.all && availability.is_some_and(|value| value < 1.0)
    }

    /// Runs the scenario and writes its output files to the folder `path`.
    fn run_into_folder(&self, path: &Path, loaded: &LoadedScenario) -> Result<Results, Failure> {
        let scenario = &loaded.scenario;
        let figures = self.figures.resolve()?;
        let mut command = self.scenario.command_line("run", loaded);
        command.words.extend(option_args("--vary", &self.sliders.vary));
        let page_file = self.report.as_ref().map(|_| page::FILE);
        let certain_files: Vec<_> = RESULT_FILES.into_iter().chain(page_file).collect();
        let mut staged = folder::start(path, &certain_files)?;
        folder::check_scenario_copy(path, loaded)?;
        let error_slot = ErrorSlot::default();
        let tables = (FaxTable::new(scenario), TakeoverTable::default());
        let measured = scenario.measured_window();
        let page_recorders = self
            .report
            .as_ref()
            .map(|_| (TimelineRecorder::new(scenario), BacklogSeries::fine(measured)));
        let recorders = (BacklogSeries::new(measured), page_recorders);
        let mut observers =
            (CallLogWriter::new(&mut staged, scenario, &error_slot)?, (tables, recorders));
        let (results, series, history) = runner::run_writing(scenario, &error_slot, |progress| {
            if self.report.is_some() {
                return simulation::results_with_state_history(scenario, &mut observers, progress);
            }
            let (results, series) =
                simulation::results_with_time_series(scenario, &mut observers, progress)?;
            Ok((results, series, None))
        })?;
        let (call_writer, ((faxes, takeovers), (backlog, page_recorders))) = observers;
        call_writer.finish()?;
        let results = self.with_causes(loaded, results)?;
        check_not_vacuous(&results.record)?;

        let mut with_warnings = results.clone();
        with_warnings.record.findings.caveats.extend(Scenario::input_warnings(&[scenario]));
        let tables = RunTables { faxes, takeovers, backlog: backlog.finish(), series: &series };
        let mut files = tables.write(&mut staged, loaded, &with_warnings, &command)?;
        if let Some((timeline_recorder, fine_backlog)) = page_recorders {
            let course = RunCourse {
                series,
                timeline: timeline_recorder.finish(),
                outages: fine_backlog.into_outage_course(&results.record),
                history,
            };
            let page_options =
                PageInput { vary: self.sliders.vary.clone(), ..PageInput::default() };
            if let Some(html) = what_if::page(&self.scenario.file, loaded, page_options) {
                staged.write_bytes(page::WHAT_IF_FILE, html.as_bytes())?;
                files.push(page::WHAT_IF_FILE.to_owned());
            }
            report::write(&mut staged, scenario, &with_warnings, course, figures, &command, files)?;
        }
        folder::publish(staged, Origin::new(command, Some(&results.record)))?;
        Ok(results)
    }
}

/// Fails if no fax was offered, because the results would be meaningless.
fn check_not_vacuous(record: &Record) -> Result<(), Failure> {
    if record.jobs().offered > 0 {
        return Ok(());
    }
    let Record { length, warm_up, .. } = record;
    let warm_up_text = match *warm_up {
        Span::ZERO => String::new(),
        warm_up => format!(" after the warm-up of {warm_up}"),
    };
    let message = format!("no faxes were offered in this run of {length}{warm_up_text}");
    Err(Failure::new(Exit::Vacuous, message))
}
