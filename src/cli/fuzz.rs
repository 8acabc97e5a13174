//! `faxsim fuzz`: runs of a network in which everything goes wrong that can, and the smallest way to
//! break each law that does not hold.

use std::fmt::Write as _;
use std::num::NonZeroUsize;
use std::path::{self, PathBuf};
use std::time::{Duration, Instant};

use clap::{Args, value_parser};
use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::exit::{Exit, Failure};
use super::reporting::{Report, ReportArguments};
use super::{examples, file_name, log_file, options, running, screen};
use crate::cli::load;
use crate::ids::JobId;
use crate::protocol::Mutant;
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
  faxsim fuzz office.toml --set rules=hardened --runs 100000
  faxsim fuzz office.toml --for \"10 min\" --set rules=hardened --require-marks
  faxsim fuzz office.toml --seed 100001 --runs 100000
  faxsim fuzz office.toml --report random --open";

/// Seeds of broken runs that are printed for each law.
const MOST_SEEDS: usize = 8;

/// Simulate a network many times with random faults, to find lost or duplicated faxes
///
/// Each run has random faxes, settings and faults. The invariants are checked after every event, among them: no
/// fax is lost, at most one result per fax, and no undetected duplicates. Once all faults have ended, every job
/// must complete. The first run that violates each invariant is shrunk to a minimal counterexample and saved as
/// a log for `faxsim replay`, a scenario for `faxsim run` and a sequence chart.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Fuzz {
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
    #[arg(long, value_name = "NAME", value_parser = super::mutants::name(), hide_possible_values = true)]
    mutant: Option<Mutant>,
    /// Override a scenario value, such as `rules=hardened`; can be repeated
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<String>,
    /// Folder for counterexamples; with --report they go to the report's folder
    #[arg(long, value_name = "DIR", default_value = "found", conflicts_with = "report")]
    out: PathBuf,
    #[command(flatten)]
    report: ReportArguments,
}

impl Fuzz {
    pub(super) fn run(&self) -> Result<(), Failure> {
        running::listen_for_interrupts()?;
        let overrides = Overrides { seed: None, set: self.all_set() };
        let loaded = load(&self.file, &overrides)?;
        // Logs name the file, and are read on other systems, too.
        let name = self.file.display().to_string().replace(path::MAIN_SEPARATOR, "/");
        let network = BaseNetwork::new(&name, &loaded);
        network.check_fuzzable().map_err(|problem| Failure::new(Exit::Usage, problem))?;
        let rules = loaded.scenario.rules_of(loaded.scenario.rules);
        let has_mutants = rules.is_some_and(|rules| rules.has_setting("mutant"));
        if !has_mutants && (self.require_marks || self.mutant.is_some()) {
            let message = format_args!(
                "--require-marks and --mutant apply only to `hardened`, not to `{}`",
                format::policy_name(loaded.scenario.rules)
            );
            return Err(Failure::new(Exit::Usage, message));
        }
        let effort = CampaignConfig {
            seed: self.seed,
            runs: if self.time.is_some() { u64::MAX >> 2 } else { self.runs },
            threads: running::threads(self.jobs),
            only_first: self.mutant.is_some(),
        };
        let command = self.command(&loaded);
        let report = self.report.begin(&command)?;
        let (outcome, breaches) = running::without_panics_told(|| {
            let outcome = self.campaign(&network, effort)?;
            let laws = outcome.by_invariant().into_iter();
            let breaches = laws.map(|(violation, seeds)| self.breach(&network, violation, &seeds));
            let breaches = breaches.collect::<Result<Vec<_>, _>>()?;
            Ok::<_, Failure>((outcome, breaches))
        })?;
        let written: Result<Vec<_>, _> = match (report, self.report.place()) {
            (Some(report), Some(place)) => {
                let title = &loaded.scenario.title;
                let written = self.write_report(report, title, &outcome, &breaches);
                let files = |breach: &ViolationReport| {
                    breach.files.iter().map(|(name, _)| place.join(name)).collect::<Vec<_>>()
                };
                written.map(|()| breaches.iter().map(files).collect())
            }
            _ => breaches.iter().map(|it| log_file::write(&self.out, &it.files)).collect(),
        };
        let mut files = written.iter().flatten();
        let texts = breaches.iter().map(|breach| text(breach, files.next()) + "\n");
        screen::print(&(texts.collect::<String>() + &self.sum(&outcome)))?;
        written?;
        self.report.show()?;
        self.verdict(&outcome)
    }

    fn command(&self, loaded: &LoadedScenario) -> Command {
        let required = self.require_marks.then(|| "--require-marks".to_owned());
        let words = ["fuzz".to_owned(), file_name(&self.file)].into_iter();
        let words = match self.time {
            Some(time) => words.chain(options("--for", Some(time.to_string()))),
            None => words.chain(options("--runs", Some(self.runs.to_string()))),
        };
        let words = words
            .chain(options("--seed", Some(self.seed)))
            .chain(required)
            .chain(options("--mutant", self.mutant.map(Mutant::name)))
            .chain(options("--set", &self.set));
        Command::new(words, Some(fingerprint(loaded, "")))
    }

    /// What is different from what the file says.
    fn all_set(&self) -> Vec<String> {
        let of_mutant = self.mutant.map(mutants::scenario_overrides);
        of_mutant.into_iter().flatten().chain(self.set.clone()).collect()
    }

    fn campaign(
        &self,
        network: &BaseNetwork,
        effort: CampaignConfig,
    ) -> Result<CampaignResult, Failure> {
        let begun = Instant::now();
        let time = self.time.map(|span| Duration::from_nanos(span.as_nanos()));
        let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::stderr());
        let template = match time {
            Some(_) => "{pos} runs, {per_sec}, {msg}",
            None => "{wide_bar} {pos} of {len} runs, {per_sec}, {eta} left{msg}",
        };
        bar.set_style(ProgressStyle::with_template(template).expect("a template that was tried"));
        if time.is_none() {
            bar.set_length(effort.runs);
        }
        let outcome = campaign::run(network, effort, &mut |outcome| {
            let broken = match outcome.broken.len() {
                0 => String::new(),
                count => format!(", {count} failed"),
            };
            let left = time.map(|time| time.saturating_sub(begun.elapsed()));
            let left = left.map_or(String::new(), |left| format!("{} left", HumanDuration(left)));
            bar.set_message(left + &broken);
            bar.set_position(outcome.runs);
            !running::interrupted() && time.is_none_or(|time| begun.elapsed() < time)
        });
        bar.finish_and_clear();
        Ok(outcome?)
    }

    /// Makes the first run that broke a law small.
    fn breach(
        &self,
        network: &BaseNetwork,
        violation: &Violation,
        seeds: &[u64],
    ) -> Result<ViolationReport, Failure> {
        let seed = seeds[0];
        let first = campaign::run_seed(network, seed)?;
        let actions = first.plan.actions.len();
        let small = if violation.law == DETERMINISM {
            first
        } else {
            shrink(network, first, &|| !running::interrupted())
        };
        let what = small.trial.broken.as_ref().unwrap_or(violation);
        let others = match seeds.len() - 1 {
            0 => String::new(),
            more => {
                let shown: Vec<_> =
                    seeds[1..].iter().take(MOST_SEEDS).map(ToString::to_string).collect();
                let dots = if more > MOST_SEEDS { ", ..." } else { "" };
                format!(" (and {more} more: {}{dots})", shown.join(", "))
            }
        };
        let left = small.plan.actions.len();
        let end = format::span(small.trial.end.as_secs_f64());
        let mut told = vec![
            format!("seed     {seed}{others}"),
            format!(
                "shrunk   from {} to {left}; last event at {end}",
                pluralise(actions as u64, "action", "actions")
            ),
        ];
        if running::interrupted() {
            told.push(format!("finish   {}", self.only(seed)));
        }
        let log = small.plan.log(&network.name, &self.all_set());
        // The whole sentence is too long for a small chart.
        let title = format!("Violated: {}", invariants::display_name(what.law));
        let scenario = Scenario { title, ..network.apply_plan(&small.plan)? };
        let play = CheckedRun::new(&scenario, &small.trial);
        let job = job(what);
        let all = chart(&play, None)?;
        let of_job = job.map_or(Ok(None), |job| chart(&play, Some(job)))?;
        let story = story::lines(&play, job, None)?;
        let file = |extension: &str| format!("{}.{extension}", small.plan.seed);
        let toml = network.text(&small.plan, &what.to_string());
        let toml = toml + &expectation(what.law, &scenario);
        let mut files = vec![(file("log"), format_comment(what) + &log), (file("toml"), toml)];
        let chart = all.as_ref().or(of_job.as_ref());
        files.extend(chart.map(|chart| (file("svg"), chart.clone())));
        Ok(ViolationReport {
            law: what.law,
            what: what.what.clone(),
            told,
            actions: small.plan.actions.iter().map(ToString::to_string).collect(),
            chart: of_job.or(all),
            story,
            files,
        })
    }

    /// The command that has only the run of this seed.
    fn only(&self, seed: u64) -> String {
        let file = format::path_argument(&self.file);
        let set = self.all_set();
        let set = set.iter().flat_map(|option| [" --set ".to_owned(), shell_quote(option)]);
        format!("faxsim fuzz {file} --seed {seed} --runs 1{}", set.collect::<String>())
    }

    fn write_report(
        &self,
        mut report: Report<'_>,
        title: &str,
        outcome: &CampaignResult,
        breaches: &[ViolationReport],
    ) -> Result<(), Failure> {
        let &CampaignResult { runs, twice, ref marks, ref broken } = outcome;
        let marks = marks.counts().collect();
        let stopped = self.time.is_some() || running::interrupted();
        let (seed, broken) = (self.seed, broken.len());
        let campaign = page::Campaign { title, seed, runs, stopped, twice, broken, marks };
        report.add(page::COVERAGE_FILE, &|out| page::write_coverage_csv(&campaign, out))?;
        for (name, text) in breaches.iter().flat_map(|breach| &breach.files) {
            report.add_text(name, text)?;
        }
        let figures = page::figures(&campaign);
        report.finish(&figures, |made| page::html(&campaign, breaches, &figures, made))
    }

    fn sum(&self, outcome: &CampaignResult) -> String {
        let CampaignResult { runs, twice, marks, broken } = outcome;
        let last = self.seed + runs.saturating_sub(1);
        let mut text = match *runs {
            0 => "no run finished\n".to_owned(),
            1 => format!("1 run with seed {}; {} failed\n", self.seed, broken.len()),
            _ => format!(
                "{runs} runs with seeds {} to {last}; {twice} repeated to check determinism; {} failed\n",
                self.seed,
                broken.len()
            ),
        };
        let missing: Vec<_> = marks
            .counts()
            .filter(|(_, runs)| *runs == 0)
            .map(|(name, _)| invariants::coverage_point_name(name))
            .collect();
        let all = marks.counts().count();
        let _ = writeln!(text, "{} of {all} coverage marks reached", all - missing.len());
        if !missing.is_empty() {
            let _ = writeln!(text, "not reached: {}", missing.join("; "));
        }
        if *runs > 0 && running::interrupted() {
            let _ = writeln!(text, "to continue: --seed {}", last + 1);
        }
        text
    }

    fn verdict(&self, outcome: &CampaignResult) -> Result<(), Failure> {
        if running::interrupted() {
            return Err(Failure::interrupted());
        }
        if outcome.broken.iter().any(|(_, violation)| violation.law == DETERMINISM) {
            return Err(Failure::new(
                Exit::Nondeterminism,
                "a run is not deterministic: the same seed gave two different results",
            ));
        }
        match outcome.by_invariant().len() {
            0 => {}
            count => {
                return Err(Failure::new(
                    Exit::CheckFailed,
                    invariants::format_violation_count(count),
                ));
            }
        }
        if outcome.runs == 0 {
            return Err(Failure::new(Exit::Vacuous, "no run finished"));
        }
        let missing = outcome.marks.counts().filter(|(_, runs)| *runs == 0).count();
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

/// What there is to say of a breach; `files` are its log, its scenario and its chart, if they were written.
fn text(breach: &ViolationReport, files: Option<&Vec<PathBuf>>) -> String {
    let mut text = format!("FAIL  {}\n", invariants::format_verdict(breach.law, &breach.what));
    for line in &breach.told {
        let _ = writeln!(text, "  {line}");
    }
    for action in &breach.actions {
        let _ = writeln!(text, "    {action}");
    }
    if let Some(files) = files {
        let paths: Vec<_> = files.iter().map(format::path_argument).collect();
        let _ = writeln!(text, "  written  {}", paths.join(", "));
        let _ = writeln!(text, "  replay   faxsim replay {}", paths[0]);
        let _ = writeln!(text, "  run      faxsim run {}", paths[1]);
    }
    text
}

/// What the run should be like, for who keeps it as a test: where a measure says that the law is broken.
fn expectation(law: &str, scenario: &Scenario) -> String {
    let measure = match law {
        NO_JOB_LOST => "lost",
        DELIVERED_ONCE | REPORTED_ONCE => "doubled",
        EVERY_JOB_COMPLETES => "in_flight",
        _ => return String::new(),
    };
    let run = simulation::run(scenario, &mut (), &mut |_| true);
    let values = run.expect("nobody stops it").results(scenario).values();
    let says_so = values.iter().any(|it| it.name == measure && it.value > Some(0.0));
    if says_so { format!("\n[[expect]]\nthat = \"{measure} == 0\"\n") } else { String::new() }
}

/// The job that is named in what is wrong.
fn job(what: &Violation) -> Option<JobId> {
    let number = what.what.split("job ").nth(1)?;
    let number = number.split(|c: char| !c.is_ascii_digit()).next()?;
    number.parse().ok().map(JobId)
}

/// The chart of a run, or of a job in it, if it is not too large.
fn chart(play: &CheckedRun<'_>, job: Option<JobId>) -> Result<Option<String>, Failure> {
    Ok(draw_svg(play, job)?.into_complete_text())
}
