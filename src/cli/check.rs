//! `faxsim check`: everything that can happen in a small system of the real servers, and of their queue.

use std::fmt::Write as _;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, value_parser};
use indicatif::ProgressBar;
use serde_json::json;

use super::exit::{Exit, Failure};
use super::reporting::{Report, ReportArguments};
use super::rules::{Checkable, known};
use super::{examples, file_name, log_file, mutants, options, replay, running, screen};
use crate::protocol::{Delivery, Mutant};
use crate::report::headline::pluralise;
use crate::report::origin::Command;
use crate::report::page::search as page;
use crate::report::page::violation::ViolationReport;
use crate::report::{format, invariants};
use crate::scenario::{self, Overrides};
use crate::systems::{self, Entry, Rules};
use crate::verify::check::{self, ExtraFaults, Limits, Reductions, System, timeless};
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

/// Model-check a small system for lost, duplicated or stuck faxes
///
/// Explores every ordering of messages, timers, faults, losses and random choices, breadth first. If an
/// invariant is violated, prints the shortest counterexample.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Check {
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
    #[arg(long, visible_alias = "policy", value_name = "POLICY", default_value = "hardened", value_parser = Checkable)]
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
    #[arg(long, value_parser = deliveries())]
    delivery: Option<Delivery>,
    /// Inject this bug into `hardened`, and stop at the first violation. Other options default to a system that
    /// exposes the bug. `faxsim mutants` lists the names
    #[arg(long, value_name = "NAME", value_parser = mutants::name(), hide_possible_values = true)]
    mutant: Option<Mutant>,
    /// Stop after this many states
    #[arg(long, value_name = "N", default_value_t = 20_000_000, value_parser = value_parser!(u32).range(1..=4_000_000_000))]
    max_states: u32,
    /// Write a log of each counterexample to this folder, for `faxsim replay`; existing logs are kept
    #[arg(long, value_name = "DIR", conflicts_with = "report")]
    out: Option<PathBuf>,
    #[command(flatten)]
    report: ReportArguments,
    /// Number of threads; does not affect the result
    #[arg(long, value_name = "J")]
    jobs: Option<NonZeroUsize>,
}

fn deliveries() -> impl TypedValueParser<Value = Delivery> {
    PossibleValuesParser::new(["at-least-once", "at-most-once"]).map(|name| match name.as_str() {
        "at-most-once" => Delivery::AtMostOnce,
        _ => Delivery::AtLeastOnce,
    })
}

impl Check {
    /// The rules with the settings that scenarios have by default.
    fn rules(&self) -> Result<Rules, Failure> {
        const DEFINE: &str =
            "name the scenario file that defines its selection strategy with --policies";
        let standard = Overrides::default();
        let changed = Overrides { set: self.set.clone(), ..Overrides::default() };
        let mut scenario = scenario::parse("template", scenario::template(), &changed)?.scenario;
        if let Some(file) = &self.policies {
            scenario.policies = scenario::load(file, &standard)?.scenario.policies;
        }
        let name = known("--policy", &self.rules, &scenario, DEFINE)?;
        let rules = scenario.rules_of(name).filter(|rules| !rules.are_ideal()).map(timeless);
        let message =
            format!("{name} can't be checked: it is an idealised reference, not a protocol");
        rules.ok_or_else(|| Failure::new(Exit::Usage, message))
    }

    /// The system that is searched where no option says otherwise.
    fn place(&self) -> MutantSetup {
        self.mutant.map_or(MutantSetup::DEFAULT, MutantSetup::for_mutant)
    }

    fn faxes(&self) -> u32 {
        self.faxes.unwrap_or(self.place().faxes)
    }

    fn system(&self) -> Result<System, Failure> {
        let place = self.place();
        let rules = self.rules()?;
        let mut settings = Vec::new();
        if let Some(mutant) = self.mutant {
            settings.push(("mutant", mutant.name().into()));
        }
        if let Some(copies) = self.copies.or(Some(place.copies).filter(|&copies| copies > 1)) {
            settings.push(("copies", copies.into()));
        }
        let needed = Some(place.delivery).filter(|&it| it == Delivery::AtMostOnce);
        if let Some(delivery) = self.delivery.or(needed) {
            settings.push(("delivery", json!(delivery)));
        }
        if let Some((key, _)) = settings.iter().find(|(key, _)| !rules.has_setting(key)) {
            let have = |entry: &&Entry| entry.default_rules().has_setting(key);
            let these: Vec<_> = systems::entries().filter(have).map(Entry::name).collect();
            let these = scenario::quoted_list(&these);
            let message = format!(
                "--{key} applies only to {these}, not to `{}`",
                format::policy_name(&self.rules)
            );
            return Err(Failure::new(Exit::Usage, message));
        }
        let rules =
            rules.with_settings(&settings).map_err(|error| Failure::new(Exit::Usage, error))?;
        let servers = self.servers.unwrap_or(place.servers);
        if servers == 1 && rules.assumptions().copies > 1 {
            let message = "a second copy needs a second server; use --servers 2 or omit --copies 2";
            return Err(Failure::new(Exit::Usage, message));
        }
        let faxes = self.faxes();
        let room = if self.mutant.is_some() { place.disk_pages() } else { faxes + 1 };
        Ok(System {
            rules,
            servers,
            faxes,
            services: self.services,
            room: self.room.unwrap_or(room),
            faults: self.faults.unwrap_or(place.faults),
            losses: self.losses.unwrap_or(place.losses),
            reductions: Reductions::ALL,
        })
    }

    pub(super) fn run(&self) -> Result<(), Failure> {
        let system = self.system()?;
        running::listen_for_interrupts()?;
        let command = self.command();
        let page = self.report.begin(&command)?;
        let begun = Instant::now();
        let bar = ProgressBar::new_spinner();
        let limits = Limits { states: self.max_states, threads: running::threads(self.jobs) };
        let mut go_on = |progress: check::Progress| {
            let check::Progress { states, depth, broken, .. } = progress;
            let laws = if broken > 0 { ", violation found" } else { "" };
            bar.set_message(format!("{states} states, depth {depth}{laws}"));
            bar.tick();
            !running::interrupted() && (self.mutant.is_none() || broken == 0)
        };
        let extra = ExtraFaults { stops_within_steps: self.stop_within_steps, pauses: self.pauses };
        let report = check::check_with(&system, extra, &limits, &mut go_on);
        bar.finish_and_clear();
        let took = begun.elapsed();
        if running::interrupted() && report.broken.is_empty() {
            return Err(Failure::interrupted_with(how_far(&report)));
        }
        let logs = self.out.as_ref().map_or(Ok(Vec::new()), |folder| self.write(&report, folder));
        let mut text = text(&report, logs.as_deref().unwrap_or_default(), took);
        if self.mutant.is_none() && !running::interrupted() {
            text += &never_met(&report, &system.rules);
        }
        screen::print(&text)?;
        logs?;
        if let Some(page) = page {
            self.write_report(page, &system, &report)?;
            self.report.show()?;
        }
        if running::interrupted() {
            return Err(Failure::interrupted_with(how_far(&report)));
        }
        match report.broken.len() {
            0 if report.is_exhausted => Ok(()),
            0 => {
                let far = how_far(&report);
                let message = format_args!("inconclusive: {far}; raise --max-states to continue");
                Err(Failure::new(Exit::Undecided, message))
            }
            count => {
                Err(Failure::new(Exit::CheckFailed, invariants::format_violation_count(count)))
            }
        }
    }
}

impl Check {
    /// What makes the outcome: all that was said, as it was.
    fn command(&self) -> Command {
        let services = self.services.then(|| "--services".to_owned());
        let stops = self.stop_within_steps.then(|| "--stop-within-steps".to_owned());
        let delivery = self.delivery.map(|delivery| match delivery {
            Delivery::AtLeastOnce => "at-least-once",
            Delivery::AtMostOnce => "at-most-once",
        });
        let words = std::iter::once("check".to_owned())
            .chain(options("--rules", Some(&self.rules)))
            .chain(options("--policies", self.policies.as_deref().map(file_name)))
            .chain(options("--set", &self.set))
            .chain(options("--servers", self.servers))
            .chain(options("--faxes", Some(self.faxes())))
            .chain(services)
            .chain(options("--room", self.room))
            .chain(options("--faults", self.faults))
            .chain(stops)
            .chain(self.pauses.then(|| "--pauses".to_owned()))
            .chain(options("--losses", self.losses))
            .chain(options("--copies", self.copies))
            .chain(options("--delivery", delivery))
            .chain(options("--mutant", self.mutant.map(Mutant::name)))
            .chain(options("--max-states", Some(self.max_states)));
        Command::new(words, None)
    }

    /// Writes the logs; where they are, in the report's order.
    fn write(&self, report: &check::Report, folder: &Path) -> Result<Vec<PathBuf>, Failure> {
        let logs = report.broken.iter().map(|broken| {
            let log = (self.log_name(broken), broken.log());
            Ok(log_file::write(folder, &[log])?.remove(0))
        });
        logs.collect()
    }

    fn log_name(&self, broken: &check::CounterexampleTrace) -> String {
        let law = broken.violation.law.replace(' ', "-");
        format!("{}-{law}.log", self.rules.replace('/', "-"))
    }

    fn write_report(
        &self,
        mut page: Report<'_>,
        system: &System,
        report: &check::Report,
    ) -> Result<(), Failure> {
        page.add(page::DEPTHS_FILE, &|out| page::write_depths_csv(&report.by_depth, out))?;
        let breaches = report.broken.iter().map(|broken| {
            let name = self.log_name(broken);
            let log = broken.log();
            let (chart, story) = replay::shown(&name, &log)?;
            let picture = chart.iter().map(|chart| (name.replace(".log", ".svg"), chart.clone()));
            let files = std::iter::once((name.clone(), log)).chain(picture).collect();
            Ok(ViolationReport {
                law: broken.violation.law,
                what: broken.violation.what.clone(),
                told: vec![shortest(broken)],
                actions: counterexample(broken).lines().map(str::to_owned).collect(),
                chart,
                story,
                files,
            })
        });
        let breaches = breaches.collect::<Result<Vec<_>, Failure>>()?;
        for (name, text) in breaches.iter().flat_map(|breach| &breach.files) {
            page.add_text(name, text)?;
        }
        let told = format!("{}, {}", format::policy_name(&self.rules), told(system));
        let &check::Report { states, transitions, depth, octets, is_exhausted, .. } = report;
        let never = report.reached.missing(&system.rules).collect();
        let search = page::SearchSummary {
            system: &told,
            states,
            transitions,
            depth,
            octets,
            is_exhausted,
            never,
        };
        let figures = page::figures(&report.by_depth);
        page.finish(&figures, |made| page::html(&search, &breaches, &figures, made))
    }
}

/// How far a search came that was stopped.
fn how_far(&check::Report { states, depth, .. }: &check::Report) -> String {
    format!("stopped after {states} states; the search is complete only below depth {depth}")
}

/// A system in words.
fn told(system: &System) -> String {
    let &System { servers, faxes, room, faults, losses, .. } = system;
    let all = [
        (servers, "server", "servers"),
        (faxes, "fax", "faxes"),
        (room, "page of disk space per server", "pages of disk space per server"),
        (faults.into(), "fault", "faults"),
        (losses.into(), "loss", "losses"),
    ];
    let all =
        all.map(|(count, one, more)| format!("{count} {}", if count == 1 { one } else { more }));
    all.join(", ")
}

/// The jobs and steps of a counterexample, without its verdict.
fn counterexample(broken: &check::CounterexampleTrace) -> String {
    let text = broken.to_string();
    text.strip_suffix(&broken.violation.to_string()).unwrap_or(&text).to_owned()
}

fn shortest(broken: &check::CounterexampleTrace) -> String {
    format!("Shortest counterexample: {}", pluralise(broken.steps.len() as u64, "step", "steps"))
}

fn text(report: &check::Report, logs: &[PathBuf], took: Duration) -> String {
    let mut text = String::new();
    for (number, broken) in report.broken.iter().enumerate() {
        let verdict = invariants::format_verdict(broken.violation.law, &broken.violation.what);
        let _ = writeln!(text, "{}{verdict}\n{}.", counterexample(broken), shortest(broken));
        if let Some(log) = logs.get(number) {
            let _ = writeln!(text, "faxsim replay {}", format::path_argument(log));
        }
        text.push('\n');
    }
    if report.broken.is_empty() {
        let so_far = if report.is_exhausted { "" } else { " so far" };
        let _ = writeln!(text, "No invariant is violated{so_far}.");
    } else {
        text += "In the steps, s0 is a server, t0 a client and f0 a remote fax machine.\n";
    }
    let check::Report { states, transitions, depth, octets, .. } = *report;
    let all = if report.is_exhausted { "search complete" } else { "search incomplete" };
    let seconds = took.as_secs_f64();
    let each = octets as f64 / f64::from(states.max(1));
    let _ = writeln!(
        text,
        "{states} states ({all}), {transitions} transitions, depth {depth}\n\
         {seconds:.1} s, {each:.0} bytes per state"
    );
    text
}

fn never_met(report: &check::Report, rules: &Rules) -> String {
    let missing: Vec<_> = report.reached.missing(rules).collect();
    if missing.is_empty() {
        return "The search covered every kind of message, timer and fault.\n".to_owned();
    }
    let lines = missing.iter().map(|kind| format!("  {kind}\n"));
    format!("Not covered by this search:\n{}", lines.collect::<String>())
}
