//! `faxsim fuzz`: simulates a network many times with random faults. For each violated invariant,
//! shrinks one failing run to a minimal counterexample.

use std::fmt::Write as _;
use std::num::NonZeroUsize;
use std::path::{self, PathBuf};
use std::time::{Duration, Instant};

use clap::{Args, value_parser};
use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::cli::exit::{Exit, Failure};
use crate::cli::output::reporting::{ReportArguments, ReportWriter};
use crate::cli::output::{counterexample_files, screen};
use crate::cli::{file_name, help_footer, load, option_args, runner};
use crate::ids::JobId;
use crate::protocol::hardened::AnyMutant;
use crate::report::format::{self, shell_quote};
use crate::report::headline::pluralise;
use crate::report::invariants;
use crate::report::origin::Command;
use crate::report::page::campaign as page;
use crate::report::page::violation::ViolationReport;
use crate::scenario::{LoadedScenario, Overrides, Scenario};
use crate::simulation;
use crate::study_store::fingerprint::fingerprint;
use crate::trace::chart_image::draw_svg;
use crate::trace::checked_run::CheckedRun;
use crate::trace::story;
use crate::units::Span;
use crate::verify::fuzz::campaign::{self, CampaignConfig, CampaignResult, DETERMINISM};
use crate::verify::fuzz::plan::BaseNetwork;
use crate::verify::fuzz::shrink::shrink;
use crate::verify::invariants::{
    DELIVERED_ONCE, EVERY_JOB_COMPLETES, NO_JOB_LOST, REPORTED_ONCE, Violation,
};
use crate::verify::log::format_comment;
use crate::verify::mutants;

const EXAMPLES: &str = "  faxsim fuzz office.toml
  faxsim fuzz office.toml --policy hardened --runs 100000
  faxsim fuzz office.toml --for \"10 min\" --policy hardened --require-marks
  faxsim fuzz office.toml --seed 100001 --runs 100000
  faxsim fuzz office.toml --report random --open";

/// Maximum number of additional failing seeds to print for each invariant.
const MAX_SEEDS_LISTED: usize = 8;
/// The number of lines shown from the start and from the end of a long story.
const HEAD_AND_TAIL_LINES: (usize, usize) = (15, 30);
/// With up to this many servers, the runs in progress at Ctrl-C end soon enough by themselves.
const MAX_SERVERS_FOR_SHORT_RUNS: usize = 10;

/// Simulate a network many times with random faults, to find lost or duplicated faxes
///
/// Each run has random faxes, settings and faults. The invariants are checked after every event, among them: no
/// fax is lost, at most one result per fax, and no undetected duplicates. Once all faults have ended, every job
/// must complete. The first run that violates each invariant is shrunk to a minimal counterexample and saved as
/// a log for `faxsim replay`, a scenario for `faxsim run` and a sequence chart.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Fuzz {
    /// Scenario file that defines the network; its traffic and faults are ignored
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Number of runs
    #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = value_parser!(u64).range(1..))]
    runs: u64,
    /// Run for this duration instead, such as "10 min"
    #[arg(long = "for", value_name = "TIME", conflicts_with = "runs")]
    time: Option<Span>,
    /// Random seed of the first run; later runs use consecutive seeds
    #[arg(long, value_name = "S", default_value_t = 1, value_parser = value_parser!(u64).range(..1 << 62))]
    seed: u64,
    /// Number of parallel runs; does not affect the results
    #[arg(long, value_name = "J")]
    jobs: Option<NonZeroUsize>,
    /// Fail unless every coverage mark (a kind of event worth testing) is reached; `hardened` only
    #[arg(long)]
    require_marks: bool,
    /// Inject this bug into `hardened`, and stop when it is found; `faxsim mutants` lists the names
    #[arg(long, value_name = "NAME", value_parser = super::mutants::name_parser(), hide_possible_values = true)]
    mutant: Option<AnyMutant>,
    /// Override a scenario value, such as `server1.lines=6`; can be repeated
    #[arg(long, value_name = "PATH=VALUE")]
    pub(in crate::cli) set: Vec<String>,
    /// Folder for counterexamples; with --report they go to the report's folder
    #[arg(long, value_name = "DIR", default_value = "found", conflicts_with = "report")]
    out: PathBuf,
    #[command(flatten)]
    report: ReportArguments,
}

impl Fuzz {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        runner::listen_for_interrupts()?;
        let overrides = Overrides { seed: None, set: self.overrides_with_mutant() };
        let loaded = load(&self.file, &overrides)?;
        if loaded.scenario.servers.len() <= MAX_SERVERS_FOR_SHORT_RUNS {
            // The runs in progress may have found violations, and are worth the wait.
            crate::cli::interrupts::allow_finishing();
        }
        // Logs contain this file name and may be read on other operating systems, so always use
        // `/`.
        let name = self.file.display().to_string().replace(path::MAIN_SEPARATOR, "/");
        let network = BaseNetwork::new(&name, &loaded);
        network.check_fuzzable().map_err(|problem| Failure::new(Exit::Usage, problem))?;
        let policy = loaded.scenario.rules_of(loaded.scenario.rules);
        let supports_mutants = policy.is_some_and(|policy| policy.has_setting("mutant"));
        if !supports_mutants && (self.require_marks || self.mutant.is_some()) {
            let message = format_args!(
                "--require-marks and --mutant apply only to `hardened`, not to `{}`",
                format::policy_name(loaded.scenario.rules)
            );
            return Err(Failure::new(Exit::Usage, message));
        }
        let config = CampaignConfig {
            seed: self.seed,
            // With a time limit, the number of runs is in effect unlimited.
            runs: if self.time.is_some() { u64::MAX >> 2 } else { self.runs },
            threads: runner::thread_count(self.jobs),
            only_first: self.mutant.is_some(),
        };
        let command = self.command_line(&loaded);
        let report_writer = self.report.start(&command)?;
        let (campaign_result, counterexamples) = runner::with_silent_panics(|| {
            let campaign_result = self.run_campaign(&network, config)?;
            let violations = campaign_result.by_invariant().into_iter();
            let counterexamples = violations
                .map(|(violation, seeds)| self.shrink_failure(&network, violation, &seeds));
            let counterexamples = counterexamples.collect::<Result<Vec<_>, _>>()?;
            Ok::<_, Failure>((campaign_result, counterexamples))
        })?;
        let written_paths: Result<Vec<_>, _> = match (report_writer, self.report.folder()) {
            (Some(report_writer), Some(folder)) => {
                let write_result = self.write_report(
                    report_writer,
                    &loaded.scenario,
                    &campaign_result,
                    &counterexamples,
                );
                let paths_of = |counterexample: &ViolationReport| {
                    counterexample
                        .files
                        .iter()
                        .map(|(name, _)| folder.join(name))
                        .collect::<Vec<_>>()
                };
                write_result.map(|()| counterexamples.iter().map(paths_of).collect())
            }
            _ => counterexamples
                .iter()
                .map(|it| counterexample_files::write(&self.out, &it.files))
                .collect(),
        };
        let mut path_groups = written_paths.iter().flatten();
        let texts = counterexamples
            .iter()
            .map(|counterexample| format_counterexample(counterexample, path_groups.next()) + "\n");
        let own_invariants =
            policy.map(|it| invariants::format_own_invariants(it.own_invariants()));
        let summary = self.format_summary(&campaign_result) + &own_invariants.unwrap_or_default();
        screen::print(&(texts.collect::<String>() + &summary))?;
        written_paths?;
        self.report.open_if_requested()?;
        self.verdict(&campaign_result)
    }

    fn command_line(&self, loaded: &LoadedScenario) -> Command {
        let marks_flag = self.require_marks.then(|| "--require-marks".to_owned());
        let words = ["fuzz".to_owned(), file_name(&self.file)].into_iter();
        let words = match self.time {
            Some(time) => words.chain(option_args("--for", Some(time.to_string()))),
            None => words.chain(option_args("--runs", Some(self.runs.to_string()))),
        };
        let words = words
            .chain(option_args("--seed", Some(self.seed)))
            .chain(marks_flag)
            .chain(option_args("--mutant", self.mutant.map(AnyMutant::name)))
            .chain(option_args("--set", &self.set));
        Command::new(words, Some(fingerprint(loaded, "")))
    }

    /// Returns the scenario overrides: those that the mutant (an injected bug) needs, followed by
    /// `--set`.
    fn overrides_with_mutant(&self) -> Vec<String> {
        let mutant_overrides = self.mutant.map(mutants::overrides_for);
        mutant_overrides.into_iter().flatten().chain(self.set.clone()).collect()
    }

    /// Runs the campaign (the whole series of random runs) with a progress bar.
    fn run_campaign(
        &self,
        network: &BaseNetwork,
        config: CampaignConfig,
    ) -> Result<CampaignResult, Failure> {
        let started = Instant::now();
        let time_limit = self.time.map(|span| Duration::from_nanos(span.as_nanos()));
        let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::stderr());
        let template = match time_limit {
            Some(_) => "{pos} runs, {per_sec}, {msg}",
            None => "{wide_bar} {pos} of {len} runs, {per_sec}, {eta} left{msg}",
        };
        bar.set_style(ProgressStyle::with_template(template).expect("the template is valid"));
        if time_limit.is_none() {
            bar.set_length(config.runs);
        }
        let campaign_result = campaign::run(network, config, &mut |so_far| {
            if !so_far.broken.is_empty() || runner::is_interrupted() {
                crate::cli::interrupts::allow_finishing();
            }
            let failed = match so_far.broken.len() {
                0 => String::new(),
                count => format!(", {count} failed"),
            };
            let remaining =
                time_limit.map(|time_limit| time_limit.saturating_sub(started.elapsed()));
            let remaining = remaining
                .map_or(String::new(), |remaining| format!("{} left", HumanDuration(remaining)));
            bar.set_message(remaining + &failed);
            bar.set_position(so_far.runs);
            !runner::is_interrupted()
                && time_limit.is_none_or(|time_limit| started.elapsed() < time_limit)
        });
        bar.finish_and_clear();
        Ok(campaign_result?)
    }

    /// Shrinks the first run that violated an invariant, and builds its description and files.
    /// `seeds` are the random seeds of all runs that violated it.
    fn shrink_failure(
        &self,
        network: &BaseNetwork,
        violation: &Violation,
        seeds: &[u64],
    ) -> Result<ViolationReport, Failure> {
        let seed = seeds[0];
        let original = campaign::run_seed(network, seed)?;
        // A run's `plan` lists its random actions, such as faxes and faults, and its `trial` is the
        // result of simulating them.
        let original_action_count = original.plan.actions.len();
        // Nondeterminism cannot be reproduced reliably, so such a run is not shrunk.
        let shrunk = if violation.law == DETERMINISM {
            original
        } else {
            shrink(network, original, &|| !runner::is_interrupted())
        };
        let final_violation = shrunk.trial.broken.as_ref().unwrap_or(violation);
        let other_seeds = match seeds.len() - 1 {
            0 => String::new(),
            other_count => {
                let listed: Vec<_> =
                    seeds[1..].iter().take(MAX_SEEDS_LISTED).map(ToString::to_string).collect();
                let ellipsis = if other_count > MAX_SEEDS_LISTED { ", ..." } else { "" };
                format!(" (and {other_count} more: {}{ellipsis})", listed.join(", "))
            }
        };
        let shrunk_action_count = shrunk.plan.actions.len();
        let end_time = format::span(shrunk.trial.end.as_secs_f64());
        let mut details = vec![
            format!("seed     {seed}{other_seeds}"),
            format!(
                "shrunk   from {} to {shrunk_action_count}; last event at {end_time}",
                pluralise(original_action_count as u64, "action", "actions")
            ),
        ];
        if runner::is_interrupted() {
            details.push(format!("finish   {}", self.rerun_command(seed)));
        }
        let log = shrunk.plan.log(&network.name, &self.overrides_with_mutant());
        let title = invariants::chart_title(final_violation.law);
        let scenario = Scenario { title, ..network.apply_plan(&shrunk.plan)? };
        let run = CheckedRun::new(&scenario, &shrunk.trial);
        let job = mentioned_job(final_violation);
        let full_chart = render_chart(&run, None)?;
        let job_chart = job.map_or(Ok(None), |job| render_chart(&run, Some(job)))?;
        // Other faxes are often part of the cause, so show them too if there is space.
        let mut story = story::lines(&run, None, None)?;
        if job.is_some() && story.len() > HEAD_AND_TAIL_LINES.0 + HEAD_AND_TAIL_LINES.1 {
            story = story::lines(&run, job, None)?;
        }
        let node_comment =
            scenario.rules_of(scenario.rules).map(|it| counterexample_files::node_comment(&it));
        let node_comment = node_comment.unwrap_or_default();
        let file_name_with = |extension: &str| format!("{}.{extension}", shrunk.plan.seed);
        let toml = network.text(&shrunk.plan, &scenario.title);
        let toml = toml + &regression_expectation(final_violation.law, &scenario);
        let mut files = vec![
            (file_name_with("log"), format_comment(final_violation) + &node_comment + &log),
            (file_name_with("toml"), node_comment + &toml),
        ];
        let chart = full_chart.as_ref().or(job_chart.as_ref());
        files.extend(chart.map(|chart| (file_name_with("svg"), chart.clone())));
        Ok(ViolationReport {
            law: final_violation.law,
            what: final_violation.what.clone(),
            told: details,
            actions: shrunk.plan.actions.iter().map(ToString::to_string).collect(),
            chart: job_chart.or(full_chart),
            story,
            files,
        })
    }

    /// Returns the command that repeats only the run with this `seed`.
    fn rerun_command(&self, seed: u64) -> String {
        let file = format::path_argument(&self.file);
        let set = self.overrides_with_mutant();
        let set = set.iter().flat_map(|option| [" --set ".to_owned(), shell_quote(option)]);
        format!(
            "{} {file} --seed {seed} --runs 1{}",
            format::command("fuzz"),
            set.collect::<String>()
        )
    }

    fn write_report(
        &self,
        mut report_writer: ReportWriter<'_>,
        scenario: &Scenario,
        campaign_result: &CampaignResult,
        counterexamples: &[ViolationReport],
    ) -> Result<(), Failure> {
        let (title, diagram) = (&scenario.title, report_writer.add_diagram(scenario)?);
        let &CampaignResult { runs, twice: repeated_runs, ref marks, broken: ref failures } =
            campaign_result;
        let marks = marks.counts().collect();
        let stopped = self.time.is_some() || runner::is_interrupted();
        let (seed, failed_runs) = (self.seed, failures.len());
        let campaign = page::Campaign {
            title,
            seed,
            runs,
            stopped,
            twice: repeated_runs,
            broken: failed_runs,
            marks,
        };
        report_writer.add(page::COVERAGE_FILE, &|out| page::write_coverage_csv(&campaign, out))?;
        for (name, text) in counterexamples.iter().flat_map(|counterexample| &counterexample.files)
        {
            report_writer.add_text(name, text)?;
        }
        let figures = page::figures(&campaign);
        report_writer.finish(&figures, |provenance| {
            page::html_with_diagram(
                &campaign,
                counterexamples,
                &figures,
                Some(&diagram),
                provenance,
            )
        })
    }

    fn format_summary(&self, campaign_result: &CampaignResult) -> String {
        // `twice` counts the runs that were repeated to check determinism. `marks` counts, for each
        // coverage point, the runs that reached it. `broken` lists the runs that failed.
        let CampaignResult { runs, twice, marks, broken } = campaign_result;
        let last_seed = self.seed + runs.saturating_sub(1);
        let mut text = match *runs {
            0 => "no run finished\n".to_owned(),
            1 => format!("1 run with seed {}; {} failed\n", self.seed, broken.len()),
            _ => format!(
                "{runs} runs with seeds {} to {last_seed}; {twice} repeated to check determinism; {} failed\n",
                self.seed,
                broken.len()
            ),
        };
        let missing: Vec<_> = marks
            .counts()
            .filter(|(_, runs)| *runs == 0)
            .map(|(name, _)| invariants::coverage_point_name(name))
            .collect();
        let total = marks.counts().count();
        let _ = writeln!(text, "{} of {total} coverage marks reached", total - missing.len());
        if !missing.is_empty() {
            let _ = writeln!(text, "not reached: {}", missing.join("; "));
        }
        text += &marks.exemptions.describe("faxes");
        if *runs > 0 && runner::is_interrupted() {
            let _ = writeln!(text, "to continue: --seed {}", last_seed + 1);
        }
        text
    }

    /// Returns the failure that determines the command's exit status, if any.
    fn verdict(&self, campaign_result: &CampaignResult) -> Result<(), Failure> {
        if runner::is_interrupted() {
            return Err(Failure::interrupted());
        }
        if campaign_result.broken.iter().any(|(_, violation)| violation.law == DETERMINISM) {
            return Err(Failure::new(
                Exit::Nondeterminism,
                "a run is not deterministic: the same seed gave two different results",
            ));
        }
        match campaign_result.by_invariant().len() {
            0 => {}
            count => {
                return Err(Failure::new(
                    Exit::CheckFailed,
                    invariants::format_violation_count(count),
                ));
            }
        }
        if campaign_result.runs == 0 {
            return Err(Failure::new(Exit::Vacuous, "no run finished"));
        }
        let missing = campaign_result.marks.counts().filter(|(_, runs)| *runs == 0).count();
        if self.require_marks && missing > 0 {
            let message = format_args!(
                "{} not reached; try more --runs, or a network with more servers",
                pluralise(missing as u64, "coverage mark was", "coverage marks were")
            );
            return Err(Failure::new(Exit::Vacuous, message));
        }
        Ok(())
    }
}

/// Formats a counterexample for the console. `files` are the paths of its log, scenario and chart,
/// in that order, if they were written.
fn format_counterexample(counterexample: &ViolationReport, files: Option<&Vec<PathBuf>>) -> String {
    let mut text =
        format!("FAIL  {}\n", invariants::format_verdict(counterexample.law, &counterexample.what));
    // `told` holds notes such as the seed.
    for line in &counterexample.told {
        let _ = writeln!(text, "  {line}");
    }
    for action in &counterexample.actions {
        let _ = writeln!(text, "    {action}");
    }
    text += "  events\n";
    let mut events = counterexample.story.clone();
    // The closing sentence repeats the verdict.
    events.pop();
    for line in story::without_middle(events, HEAD_AND_TAIL_LINES) {
        let _ = writeln!(text, "  {line}");
    }
    if let Some(files) = files {
        let paths: Vec<_> = files.iter().map(format::path_argument).collect();
        let _ = writeln!(text, "  written  {}", paths.join(", "));
        let _ = writeln!(text, "  replay   {} {}", format::command("replay"), paths[0]);
        let _ = writeln!(text, "  run      {} {}", format::command("run"), paths[1]);
    }
    text
}

/// Returns an `[[expect]]` table that turns the scenario into a regression test, or an empty string
/// if no metric reveals the violation. The table expects that metric to be zero.
fn regression_expectation(invariant: &str, scenario: &Scenario) -> String {
    let metric = match invariant {
        NO_JOB_LOST => "lost",
        DELIVERED_ONCE | REPORTED_ONCE => "doubled",
        EVERY_JOB_COMPLETES => "in_flight",
        _ => return String::new(),
    };
    let run = simulation::run(scenario, &mut (), &mut |_| true);
    let values = run.map_or_else(Vec::new, |run| run.results(scenario).values());
    let is_revealed = values.iter().any(|it| it.name == metric && it.value > Some(0.0));
    if is_revealed { format!("\n[[expect]]\nthat = \"{metric} == 0\"\n") } else { String::new() }
}

/// Returns the job that the violation's message names, if any.
fn mentioned_job(violation: &Violation) -> Option<JobId> {
    let number = violation.what.split("job ").nth(1)?;
    let number = number.split(|c: char| !c.is_ascii_digit()).next()?;
    number.parse().ok().map(JobId)
}

/// Renders the sequence chart of a run, or of one `job` in it; `None` if the chart is too large.
fn render_chart(run: &CheckedRun<'_>, job: Option<JobId>) -> Result<Option<String>, Failure> {
    Ok(draw_svg(run, job)?.into_complete_text())
}
