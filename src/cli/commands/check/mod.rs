//! `faxsim check`: exhaustively model-checks a small system. The model runs the real protocol code
//! of the servers, and that of the shared queue if the policy has one.

mod findings;

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Instant;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, value_parser};
use indicatif::ProgressBar;
use serde_json::json;

use self::findings::Findings;
use super::mutants;
use crate::analysis::experiment::design::path_of;
use crate::analysis::policies::resolve;
use crate::cli::exit::{Exit, Failure};
use crate::cli::options::policy_names::PolicyNameParser;
use crate::cli::output::reporting::ReportArguments;
use crate::cli::output::{checker_findings, progress_lines, screen};
use crate::cli::{file_name, help_footer, option_args, runner};
use crate::node::external;
use crate::node::systems::{self, Entry, Policy};
use crate::protocol::Delivery;
use crate::protocol::hardened::Mutant;
use crate::report::origin::Command;
use crate::scenario::{self, Overrides};
use crate::verify::check::{
    self, ExtraFaults, Reductions, SearchSpace, SizeLimit, System, TimerOrder,
};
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
/// Explores the orderings of messages, timers, faults, losses and random choices, breadth first. A slow event, such
/// as a timer, overtakes a message only at the price of a loss. If an invariant is violated, prints the shortest
/// counterexample.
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
    /// Fire timers in the order of their deadlines, as a lease or a takeover by timeout needs. Messages arrive
    /// first, unless a loss delays them past a deadline
    #[arg(long)]
    timed: bool,
    /// Maximum number of messages, transfers and calls that are lost, delayed or duplicated [default: 1]
    #[arg(long, value_name = "N")]
    losses: Option<u8>,
    /// Policy of all servers [default: that of the only --node, or else hardened]
    #[arg(long = "policy", value_name = "POLICY", value_parser = PolicyNameParser)]
    policy: Option<String>,
    /// Scenario file that defines the selection strategy named in `--policy`
    #[arg(long, value_name = "FILE")]
    policies: Option<PathBuf>,
    /// Override a policy setting, such as `settings.hardened.misses=2`; can be repeated. Durations have no
    /// effect without --timed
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
    mutant: Option<Mutant>,
    /// Stop after this many states, whatever memory they take [default: 20 million, or fewer at about 2 GB]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=4_000_000_000))]
    max_states: Option<u32>,
    /// Write a log of each counterexample to this folder, for `faxsim replay`; existing logs are kept
    #[arg(long, value_name = "DIR", conflicts_with = "report")]
    out: Option<PathBuf>,
    #[command(flatten)]
    report: ReportArguments,
    /// Print every counterexample, and what the search did not cover
    #[arg(long)]
    all: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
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
    /// Returns the name of the policy as the user wrote it.
    fn policy_name(&self) -> &str {
        let set = self.set.iter().rfind(|option| path_of(option) == "policy");
        let set =
            set.and_then(|option| Some(option.split_once('=')?.1.trim().trim_matches(['"', '\''])));
        let implies_hardened =
            self.mutant.is_some() || self.copies.is_some() || self.delivery.is_some();
        let node = external::only_policy().filter(|_| !implies_hardened);
        self.policy.as_deref().or(set).or(node).unwrap_or("hardened")
    }

    /// Returns the selected policy, with the template scenario's settings and the `--set`
    /// overrides. Its durations are made equal, unless the search is timed.
    fn policy(&self) -> Result<Policy, Failure> {
        const DEFINE_HINT: &str =
            "name the scenario file that defines its selection strategy with --policies";
        let no_overrides = Overrides::default();
        let overrides = Overrides { set: self.set.clone(), ..Overrides::default() };
        let mut scenario = scenario::parse("template", scenario::template(), &overrides)?.scenario;
        if let Some(file) = &self.policies {
            scenario.policies = scenario::load(file, &no_overrides)?.scenario.policies;
        }
        let name = resolve("--policy", self.policy_name(), &scenario, DEFINE_HINT)?;
        let policy = scenario
            .policy_named(name)
            .filter(|policy| !policy.are_ideal())
            .map(|policy| TimerOrder::timed_if(self.timed).prepare(policy));
        let message =
            format!("{name} can't be checked: it is an idealised reference, not a protocol");
        policy.ok_or_else(|| Failure::new(Exit::Usage, message))
    }

    /// Returns the system parameters that apply unless an option overrides them. With a mutant (an
    /// injected bug), they describe a system that exposes it.
    fn default_setup(&self) -> MutantSetup {
        self.mutant.map_or(MutantSetup::DEFAULT, MutantSetup::for_mutant)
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
            let has_key = |entry: &&Entry| entry.default_policy().has_setting(key);
            let supporting_policies: Vec<_> =
                systems::entries().filter(has_key).map(Entry::name).collect();
            let policy_list = scenario::quoted_list(&supporting_policies);
            let message =
                format!("--{key} applies only to {policy_list}, not to `{}`", self.policy_name());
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
            policy,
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
        let limit = self.max_states.map_or(SizeLimit::DEFAULT, SizeLimit::of_states);
        let mut should_continue = |progress: check::Progress| {
            let check::Progress { states, depth, broken: violation_count, .. } = progress;
            let violation_note = if violation_count > 0 { ", violation found" } else { "" };
            bar.set_message(format!("{states} states, depth {depth}{violation_note}"));
            bar.tick();
            progress_lines::print_if_due(&|| bar.message());
            // With a mutant, one violation is enough.
            !runner::is_interrupted() && (self.mutant.is_none() || violation_count == 0)
        };
        let extra_faults =
            ExtraFaults { stops_within_steps: self.stop_within_steps, pauses: self.pauses };
        let space = SearchSpace::new(system, extra_faults, TimerOrder::timed_if(self.timed));
        if space.has_hidden_state() {
            return Err(checker_findings::hidden_state(self.policy_name()));
        }
        let outcome =
            check::explore(&space, limit, runner::thread_count(self.jobs), &mut should_continue);
        bar.finish_and_clear();
        let elapsed = started.elapsed();
        external::audit()?;
        let mut findings = Findings::new(self.policy_name(), &space, limit, outcome)?;
        if runner::is_interrupted() && !findings.has_violation() {
            return findings.verdict();
        }
        let saved = self.out.as_ref().map_or(Ok(()), |folder| findings.save_logs(folder));
        let is_brief = !self.all;
        let mut text =
            if self.json { findings.to_json() } else { findings.to_text(elapsed, is_brief) };
        if !self.json && self.mutant.is_none() && !runner::is_interrupted() {
            text += &findings.describe_coverage(is_brief);
        }
        screen::print(&text)?;
        // A failure to write the logs is reported only now, so that the result is still printed.
        saved?;
        if let Some(report_writer) = report_writer {
            findings.write_report(report_writer)?;
            if !self.json {
                self.report.print_location()?;
            }
            self.report.open_if_requested()?;
        }
        findings.verdict()
    }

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
            .chain(option_args("--policy", Some(self.policy_name())))
            .chain(option_args("--policies", self.policies.as_deref().map(file_name)))
            .chain(option_args("--set", &self.set))
            .chain(option_args("--servers", self.servers))
            .chain(option_args("--faxes", Some(self.faxes())))
            .chain(services)
            .chain(option_args("--room", self.room))
            .chain(option_args("--faults", self.faults))
            .chain(stop_within_steps_flag)
            .chain(self.pauses.then(|| "--pauses".to_owned()))
            .chain(self.timed.then(|| "--timed".to_owned()))
            .chain(option_args("--losses", self.losses))
            .chain(option_args("--copies", self.copies))
            .chain(option_args("--delivery", delivery))
            .chain(option_args("--mutant", self.mutant.map(Mutant::name)))
            .chain(option_args("--max-states", self.max_states));
        Command::new(words, None)
    }
}
