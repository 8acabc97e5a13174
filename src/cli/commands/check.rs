//! `faxsim check`: exhaustively model-checks a small system. The model runs the real protocol code
//! of the servers, and that of the shared queue if the policy has one.

use std::fmt::Write as _;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, value_parser};
use indicatif::ProgressBar;
use serde_json::json;

use super::{mutants, replay};
use crate::cli::exit::{Exit, Failure};
use crate::cli::options::policy_names::{PolicyNameParser, resolve};
use crate::cli::output::reporting::{ReportArguments, ReportWriter};
use crate::cli::output::{counterexample_files, screen};
use crate::cli::{file_name, help_footer, option_args, runner};
use crate::protocol::Delivery;
use crate::protocol::hardened::AnyMutant;
use crate::report::headline::pluralise;
use crate::report::origin::Command;
use crate::report::page::search as page;
use crate::report::page::violation::ViolationReport;
use crate::report::{format, invariants};
use crate::scenario::{self, Overrides};
use crate::systems::{self, Entry, Rules};
use crate::verify::check::{self, ExtraFaults, Limits, Reductions, System, timeless};
use crate::verify::invariants::{EVERY_JOB_COMPLETES, NO_RESOURCE_LEAKED, Violation};
use crate::verify::mutants::MutantSetup;

const EXAMPLES: &str = "  faxsim check
  faxsim check --policy patent --out found
  faxsim check --copies 2 --delivery at-most-once
  faxsim check --copies 2 --pauses
  faxsim check --mutant copy-dropped-early
  faxsim check --servers 3 --faults 2 --losses 2
  faxsim check --policy hardened/threshold --services --room 1
  faxsim check --policy hardened/mine --policies office.toml --servers 3
  faxsim check --policy shared-queue --servers 3 --losses 0
  faxsim check --policy patent --report patent --open";

/// The most characters of an invariant's name in the name of a file.
const MAX_NAME_CHARS: usize = 60;

/// Model-check a small system for lost, duplicated or stuck faxes
///
/// Explores every ordering of messages, timers, faults, losses and random choices, breadth first. If an
/// invariant is violated, prints the shortest counterexample.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
#[expect(clippy::struct_excessive_bools, reason = "each bool is a command-line flag")]
pub(in crate::cli) struct Check {
    /// Number of servers, each with one line, one client and a disk. With several faxes, two lines are also
    /// tried [default: 2]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=8))]
    servers: Option<u32>,
    /// Number of one-page faxes, in every mix of outgoing and incoming [default: 1]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=4))]
    faxes: Option<u32>,
    /// Include internal faxes, and deferred, urgent and expiring faxes
    #[arg(long)]
    services: bool,
    /// Disk capacity of each server, in pages [default: the number of faxes plus one]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=9))]
    room: Option<u32>,
    /// Maximum number of faults in total, of servers, their components and the queue [default: 1]
    #[arg(long, value_name = "N")]
    faults: Option<u8>,
    /// Let servers also crash within a step: after the journal write, but before some or all of the step's
    /// outputs
    #[arg(long)]
    stop_within_steps: bool,
    /// Let servers also pause: they freeze, then resume with their memory, timers and leases. A pause counts as
    /// a fault
    #[arg(long)]
    pauses: bool,
    /// Maximum number of messages, transfers and calls that are lost, delayed or duplicated [default: 1]
    #[arg(long, value_name = "N")]
    losses: Option<u8>,
    /// Policy of all servers
    #[arg(long = "policy", alias = "rules", value_name = "POLICY", default_value = "hardened", value_parser = PolicyNameParser)]
    rules: String,
    /// Scenario file that defines the selection strategy named in `--policy`
    #[arg(long, value_name = "FILE")]
    policies: Option<PathBuf>,
    /// Override a policy setting, such as `settings.hardened.misses=2`; can be repeated. Durations have no
    /// effect, because the search does not model time
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<String>,
    /// With `hardened`: number of servers that store a fax before it is accepted [default: 1]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=2))]
    copies: Option<u32>,
    /// With `hardened`: the delivery guarantee for a fax that is in doubt
    /// [default: at-least-once]
    #[arg(long, value_parser = delivery_parser())]
    delivery: Option<Delivery>,
    /// Inject this bug into `hardened`, and stop at the first violation. Other options default to a system that
    /// exposes the bug. `faxsim mutants` lists the names
    #[arg(long, value_name = "NAME", value_parser = mutants::name_parser(), hide_possible_values = true)]
    mutant: Option<AnyMutant>,
    /// Stop after this many states
    #[arg(long, value_name = "N", default_value_t = 20_000_000, value_parser = value_parser!(u32).range(1..=4_000_000_000))]
    max_states: u32,
    /// Write a log of each counterexample to this folder, for `faxsim replay`; existing logs are kept
    #[arg(long, value_name = "DIR", conflicts_with = "report")]
    out: Option<PathBuf>,
    #[command(flatten)]
    report: ReportArguments,
    /// On a terminal, print every counterexample and what the search did not cover, as piped output does
    #[arg(long)]
    all: bool,
    /// Number of threads; does not affect the result
    #[arg(long, value_name = "J")]
    jobs: Option<NonZeroUsize>,
}

fn delivery_parser() -> impl TypedValueParser<Value = Delivery> {
    PossibleValuesParser::new(["at-least-once", "at-most-once"]).map(|name| match name.as_str() {
        "at-most-once" => Delivery::AtMostOnce,
        _ => Delivery::AtLeastOnce,
    })
}

impl Check {
    /// Returns the selected policy, with the template scenario's settings and the `--set`
    /// overrides. All its durations are made equal, because the model checker has no clock.
    fn policy(&self) -> Result<Rules, Failure> {
        const DEFINE_HINT: &str =
            "name the scenario file that defines its selection strategy with --policies";
        let no_overrides = Overrides::default();
        let overrides = Overrides { set: self.set.clone(), ..Overrides::default() };
        let mut scenario = scenario::parse("template", scenario::template(), &overrides)?.scenario;
        if let Some(file) = &self.policies {
            scenario.policies = scenario::load(file, &no_overrides)?.scenario.policies;
        }
        let name = resolve("--policy", &self.rules, &scenario, DEFINE_HINT)?;
        let policy = scenario.rules_of(name).filter(|policy| !policy.are_ideal()).map(timeless);
        let message =
            format!("{name} can't be checked: it is an idealised reference, not a protocol");
        policy.ok_or_else(|| Failure::new(Exit::Usage, message))
    }

    /// Returns the system parameters that apply unless an option overrides them. With a mutant (an
    /// injected bug), they describe a system that exposes it.
    fn default_setup(&self) -> MutantSetup {
        self.mutant.map_or(MutantSetup::DEFAULT, MutantSetup::for_any)
    }

    /// Returns the number of faxes: the value of `--faxes`, or else the default.
    fn faxes(&self) -> u32 {
        self.faxes.unwrap_or(self.default_setup().faxes)
    }

    /// Builds the system to check from the options.
    fn system(&self) -> Result<System, Failure> {
        let setup = self.default_setup();
        let policy = self.policy()?;
        let mut settings = Vec::new();
        if let Some(mutant) = self.mutant {
            settings.push(("mutant", mutant.name().into()));
        }
        if let Some(copies) = self.copies.or(Some(setup.copies).filter(|&copies| copies > 1)) {
            settings.push(("copies", copies.into()));
        }
        let setup_delivery = Some(setup.delivery).filter(|&it| it == Delivery::AtMostOnce);
        if let Some(delivery) = self.delivery.or(setup_delivery) {
            settings.push(("delivery", json!(delivery)));
        }
        if let Some((key, _)) = settings.iter().find(|(key, _)| !policy.has_setting(key)) {
            let has_key = |entry: &&Entry| entry.default_rules().has_setting(key);
            let supporting_policies: Vec<_> =
                systems::entries().filter(has_key).map(Entry::name).collect();
            let policy_list = scenario::quoted_list(&supporting_policies);
            let message = format!(
                "--{key} applies only to {policy_list}, not to `{}`",
                format::policy_name(&self.rules)
            );
            return Err(Failure::new(Exit::Usage, message));
        }
        let policy =
            policy.with_settings(&settings).map_err(|error| Failure::new(Exit::Usage, error))?;
        let servers = self.servers.unwrap_or(setup.servers);
        if servers == 1 && policy.assumptions().copies > 1 {
            let message = "a second copy needs a second server; use --servers 2 or omit --copies 2";
            return Err(Failure::new(Exit::Usage, message));
        }
        let faxes = self.faxes();
        let default_disk_pages = if self.mutant.is_some() { setup.disk_pages() } else { faxes + 1 };
        Ok(System {
            rules: policy,
            servers,
            faxes,
            services: self.services,
            room: self.room.unwrap_or(default_disk_pages),
            faults: self.faults.unwrap_or(setup.faults),
            losses: self.losses.unwrap_or(setup.losses),
            reductions: Reductions::ALL,
        })
    }

    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let system = self.system()?;
        runner::listen_for_interrupts()?;
        // The search polls often, and an interrupted one has a result to report.
        crate::cli::interrupts::allow_finishing();
        let command = self.command_line();
        let report_writer = self.report.start(&command)?;
        let started = Instant::now();
        let bar = ProgressBar::new_spinner();
        let limits = Limits { states: self.max_states, threads: runner::thread_count(self.jobs) };
        let mut should_continue = |progress: check::Progress| {
            let check::Progress { states, depth, broken: violation_count, .. } = progress;
            let violation_note = if violation_count > 0 { ", violation found" } else { "" };
            bar.set_message(format!("{states} states, depth {depth}{violation_note}"));
            bar.tick();
            // With a mutant, one violation is enough.
            !runner::is_interrupted() && (self.mutant.is_none() || violation_count == 0)
        };
        let extra_faults =
            ExtraFaults { stops_within_steps: self.stop_within_steps, pauses: self.pauses };
        let report = check::check_with(&system, extra_faults, &limits, &mut should_continue);
        bar.finish_and_clear();
        let elapsed = started.elapsed();
        // `broken` holds the shortest counterexample for each violated invariant.
        if runner::is_interrupted() && report.broken.is_empty() {
            return Err(Failure::interrupted_with(describe_progress(&report)));
        }
        let log_paths =
            self.out.as_ref().map_or(Ok(Vec::new()), |folder| self.write_logs(&report, folder));
        let is_brief = screen::is_brief(self.all);
        let told = if is_brief { 1 } else { usize::MAX };
        let mut text =
            format_counterexamples(&report, log_paths.as_deref().unwrap_or_default(), told)?;
        text += &format_summary(&report, &system.rules, elapsed);
        if self.mutant.is_none() && !runner::is_interrupted() {
            text += &format_coverage(&report, &system.rules, is_brief);
        }
        screen::print(&text)?;
        // A failure to write the logs is reported only now, so that the result is still printed.
        log_paths?;
        if let Some(report_writer) = report_writer {
            self.write_report(report_writer, &system, &report)?;
            self.report.open_if_requested()?;
        }
        if runner::is_interrupted() {
            return Err(Failure::interrupted_with(describe_progress(&report)));
        }
        match report.broken.len() {
            0 if report.is_exhausted => Ok(()),
            0 => {
                let progress_note = describe_progress(&report);
                let message =
                    format_args!("inconclusive: {progress_note}; raise --max-states to continue");
                Err(Failure::new(Exit::Undecided, message))
            }
            count => {
                Err(Failure::new(Exit::CheckFailed, invariants::format_violation_count(count)))
            }
        }
    }
}

impl Check {
    /// Returns the command line with the options that affect the result.
    fn command_line(&self) -> Command {
        let services = self.services.then(|| "--services".to_owned());
        let stop_within_steps_flag =
            self.stop_within_steps.then(|| "--stop-within-steps".to_owned());
        let delivery = self.delivery.map(|delivery| match delivery {
            Delivery::AtLeastOnce => "at-least-once",
            Delivery::AtMostOnce => "at-most-once",
        });
        let words = std::iter::once("check".to_owned())
            .chain(option_args("--rules", Some(&self.rules)))
            .chain(option_args("--policies", self.policies.as_deref().map(file_name)))
            .chain(option_args("--set", &self.set))
            .chain(option_args("--servers", self.servers))
            .chain(option_args("--faxes", Some(self.faxes())))
            .chain(services)
            .chain(option_args("--room", self.room))
            .chain(option_args("--faults", self.faults))
            .chain(stop_within_steps_flag)
            .chain(self.pauses.then(|| "--pauses".to_owned()))
            .chain(option_args("--losses", self.losses))
            .chain(option_args("--copies", self.copies))
            .chain(option_args("--delivery", delivery))
            .chain(option_args("--mutant", self.mutant.map(AnyMutant::name)))
            .chain(option_args("--max-states", Some(self.max_states)));
        Command::new(words, None)
    }

    /// Writes one log for each counterexample, and returns the paths in the order of
    /// `report.broken`.
    fn write_logs(&self, report: &check::Report, folder: &Path) -> Result<Vec<PathBuf>, Failure> {
        let logs = report.broken.iter().map(|counterexample| {
            let log = (self.log_name(counterexample), format_log(counterexample));
            Ok(counterexample_files::write(folder, &[log])?.remove(0))
        });
        logs.collect()
    }

    fn log_name(&self, counterexample: &check::CounterexampleTrace) -> String {
        // A protocol's own invariant may have any name.
        let words = counterexample.violation.law.split(|char: char| !char.is_alphanumeric());
        let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
        let invariant: String = words.join("-").chars().take(MAX_NAME_CHARS).collect();
        format!("{}-{invariant}.log", self.rules.replace('/', "-"))
    }

    /// Writes the HTML report and its files. Each counterexample gets a section with its sequence
    /// chart and its story (its events told in sentences).
    fn write_report(
        &self,
        mut report_writer: ReportWriter<'_>,
        system: &System,
        report: &check::Report,
    ) -> Result<(), Failure> {
        report_writer
            .add(page::DEPTHS_FILE, &|out| page::write_depths_csv(&report.by_depth, out))?;
        let sections = report.broken.iter().map(|counterexample| {
            let name = self.log_name(counterexample);
            let log = format_log(counterexample);
            let (chart, story) = replay::chart_and_story(&name, &log)?;
            let chart_file =
                chart.iter().map(|chart| (name.replace(".log", ".svg"), chart.clone()));
            let files = std::iter::once((name.clone(), log)).chain(chart_file).collect();
            Ok(ViolationReport {
                law: counterexample.violation.law,
                what: counterexample.violation.what.clone(),
                told: vec![format_length(counterexample)],
                actions: format_steps(counterexample).lines().map(str::to_owned).collect(),
                chart,
                story,
                files,
            })
        });
        let sections = sections.collect::<Result<Vec<_>, Failure>>()?;
        for (name, text) in sections.iter().flat_map(|section| &section.files) {
            report_writer.add_text(name, text)?;
        }
        let description =
            format!("{}, {}", format::policy_name(&self.rules), describe_system(system));
        let &check::Report { states, transitions, depth, octets, is_exhausted, .. } = report;
        let uncovered = report.reached.missing(&system.rules).collect();
        let search = page::SearchSummary {
            system: &description,
            states,
            transitions,
            depth,
            octets,
            is_exhausted,
            never: uncovered,
        };
        let figures = page::figures(&report.by_depth);
        report_writer
            .finish(&figures, |provenance| page::html(&search, &sections, &figures, provenance))
    }
}

/// Describes how far an incomplete search got.
fn describe_progress(&check::Report { states, depth, .. }: &check::Report) -> String {
    format!("stopped after {states} states; the search is complete only below depth {depth}")
}

fn describe_system(system: &System) -> String {
    let &System { servers, faxes, room, faults, losses, .. } = system;
    let quantities = [
        (servers, "server", "servers"),
        (faxes, "fax", "faxes"),
        (room, "page of disk space per server", "pages of disk space per server"),
        (faults.into(), "fault", "faults"),
        (losses.into(), "loss", "losses"),
    ];
    let phrases = quantities.map(|(count, singular, plural)| {
        format!("{count} {}", if count == 1 { singular } else { plural })
    });
    phrases.join(", ")
}

/// Formats the jobs and steps of a counterexample, without the closing description of the
/// violation.
fn format_steps(counterexample: &check::CounterexampleTrace) -> String {
    let text = counterexample.to_string();
    text.strip_suffix(&counterexample.violation.to_string()).unwrap_or(&text).to_owned()
}

fn format_length(counterexample: &check::CounterexampleTrace) -> String {
    // The event log and a replay number every action, and one transition may have several.
    let actions = counterexample.steps.iter().flat_map(check::Step::actions).count();
    format!("Shortest counterexample: {}", pluralise(actions as u64, "step", "steps"))
}

fn format_log(counterexample: &check::CounterexampleTrace) -> String {
    counterexample_files::node_comment(&counterexample.setting.rules) + &counterexample.log()
}

/// Formats the violation of each counterexample, and the jobs and event log of the first `told`.
fn format_counterexamples(
    report: &check::Report,
    log_paths: &[PathBuf],
    told: usize,
) -> Result<String, Failure> {
    let mut text = String::new();
    for (index, counterexample) in report.broken.iter().enumerate() {
        let Violation { law, what } = &counterexample.violation;
        if index < told {
            for (number, job) in (1..).zip(&counterexample.setting.jobs) {
                let _ = writeln!(text, "job {number}: {job}");
            }
            for line in replay::events(&counterexample.log())? {
                let _ = writeln!(text, "{line}");
            }
            if [EVERY_JOB_COMPLETES, NO_RESOURCE_LEAKED].contains(law) {
                text += "        then  All faults are repaired, and the system runs until it is idle.\n";
            }
        }
        let verdict = invariants::format_verdict(law, what);
        let hint = if index < told { "" } else { " (`--all` shows them)" };
        let _ = writeln!(text, "{verdict}\n{}{hint}.", format_length(counterexample));
        if let Some(log) = log_paths.get(index) {
            let _ = writeln!(text, "{} {}", format::command("replay"), format::path_argument(log));
        }
        text.push('\n');
    }
    Ok(text)
}

fn format_summary(report: &check::Report, policy: &Rules, elapsed: Duration) -> String {
    let mut text = String::new();
    if report.broken.is_empty() {
        let qualifier = if report.is_exhausted { "" } else { " so far" };
        let _ = writeln!(text, "No invariant is violated{qualifier}.");
    } else {
        text += "In the steps, s0 is a server, t0 a client and f0 a remote fax machine.\n";
    }
    text += &invariants::format_own_invariants(policy.own_invariants());
    text += &report.reached.exemptions.describe("faxes, over all states");
    let check::Report { states, transitions, depth, octets, .. } = *report;
    let status = if report.is_exhausted { "search complete" } else { "search incomplete" };
    let seconds = elapsed.as_secs_f64();
    let bytes_per_state = octets as f64 / f64::from(states.max(1));
    let _ = writeln!(
        text,
        "{states} states ({status}), {transitions} transitions, depth {depth}\n\
         {seconds:.1} s, {bytes_per_state:.0} bytes per state"
    );
    text
}

/// Lists the kinds of messages, timers and faults that the search never encountered.
fn format_coverage(report: &check::Report, policy: &Rules, is_brief: bool) -> String {
    let missing: Vec<_> = report.reached.missing(policy).collect();
    let (tracked, note) = match policy {
        Rules::Registered(_) => {
            ("fault", "Which messages and timers occurred is not tracked for a custom protocol.\n")
        }
        _ => ("message, timer and fault", ""),
    };
    if missing.is_empty() {
        return format!("The search covered every kind of {tracked}.\n{note}");
    }
    if is_brief {
        let kinds = pluralise(missing.len() as u64, "kind", "kinds");
        return format!(
            "Not covered by this search: {kinds} of event (`--all` lists them).\n{note}"
        );
    }
    let lines = missing.iter().map(|kind| format!("  {kind}\n"));
    format!("Not covered by this search:\n{}{note}", lines.collect::<String>())
}
