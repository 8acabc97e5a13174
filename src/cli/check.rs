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
use crate::report::origin::Command;
use crate::report::page::breach::Breach;
use crate::report::page::search as page;
use crate::report::words;
use crate::scenario::{self, Overrides};
use crate::systems::{self, Entry, Rules};
use crate::verify::check::{self, ExtraFaults, Limits, Reductions, System, timeless};
use crate::verify::mutants::Place;

const EXAMPLES: &str = "  faxsim check
  faxsim check --rules seed --out found
  faxsim check --copies 2 --delivery at-most-once
  faxsim check --copies 2 --pauses
  faxsim check --mutant copy-dropped-early
  faxsim check --servers 3 --faults 2 --losses 2
  faxsim check --rules hardened/threshold --services --room 1
  faxsim check --rules hardened/mine --policies office.toml --servers 3
  faxsim check --rules shared-queue --servers 3 --losses 0
  faxsim check --rules seed --report seed --open";

/// Search everything that can happen between a few servers for a fax that is lost or doubled
///
/// Tries every order of messages, timers, faults, losses and random choices, shortest ways first
/// (breadth-first search). If a law is broken, it prints the shortest way there.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Check {
    /// How many servers; each has one line, one terminal and a storage. Several faxes are also tried with two lines
    /// [default: 2]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=8))]
    servers: Option<u32>,
    /// How many faxes of one page, in every mix of sent and received ones [default: 1]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=4))]
    faxes: Option<u32>,
    /// Also documents between terminals, and faxes that are deferred, urgent or of use for some time only
    #[arg(long)]
    services: bool,
    /// How many pages each storage holds; one more than there are faxes, unless you say otherwise
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=9))]
    room: Option<u32>,
    /// How many failures there may be, of servers, their parts and the queue together [default: 1]
    #[arg(long, value_name = "N")]
    faults: Option<u8>,
    /// Servers also stop within a step: their journal has it, and any of what follows from it is not done any more
    #[arg(long)]
    stop_within_steps: bool,
    /// Servers also pause: they freeze, and later continue with their memory, timers and leases. A pause counts as a fault
    #[arg(long)]
    pauses: bool,
    /// How many messages, documents and calls may be lost, late or doubled [default: 1]
    #[arg(long, value_name = "N")]
    losses: Option<u8>,
    /// The rules of all servers
    #[arg(long, default_value = "hardened", value_parser = Checkable)]
    rules: String,
    /// The scenario file that defines a policy of your own, named by `--rules`
    #[arg(long, value_name = "FILE")]
    policies: Option<PathBuf>,
    /// Changes a setting of the rules, such as `settings.hardened.misses=2`; can be repeated. Spans don't matter: there
    /// is no time
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<String>,
    /// With `hardened`: how many servers store a fax before it is accepted [default: 1]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=2))]
    copies: Option<u32>,
    /// With `hardened`: what to do with a fax when nobody knows whether it has arrived
    /// [default: at-least-once]
    #[arg(long, value_parser = deliveries())]
    delivery: Option<Delivery>,
    /// Builds this mistake into the rules `hardened`, and stops when a law is broken. Unless other options say
    /// otherwise, the system is one in which it can show. `faxsim mutants` lists all
    #[arg(long, value_name = "NAME", value_parser = mutants::name(), hide_possible_values = true)]
    mutant: Option<Mutant>,
    /// Gives up after so many states
    #[arg(long, value_name = "N", default_value_t = 20_000_000, value_parser = value_parser!(u32).range(1..=4_000_000_000))]
    max_states: u32,
    /// Writes a log for each broken law into this folder, for `faxsim replay`; existing logs stay
    #[arg(long, value_name = "DIR", conflicts_with = "report")]
    out: Option<PathBuf>,
    #[command(flatten)]
    report: ReportArguments,
    /// How many threads to use; the answer doesn't depend on it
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
        const DEFINE: &str = "name the scenario file that defines this policy with --policies";
        let standard = Overrides::default();
        let changed = Overrides { set: self.set.clone(), ..Overrides::default() };
        let mut scenario = scenario::parse("template", scenario::template(), &changed)?.scenario;
        if let Some(file) = &self.policies {
            scenario.policies = scenario::load(file, &standard)?.scenario.policies;
        }
        let name = known("--rules", &self.rules, &scenario, DEFINE)?;
        let rules = scenario.rules_of(name).filter(|rules| !rules.are_ideal()).map(timeless);
        rules.ok_or_else(|| Failure::new(Exit::Usage, format_args!("{name} can't be checked")))
    }

    /// The system that is searched where no option says otherwise.
    fn place(&self) -> Place {
        self.mutant.map_or(Place::DEFAULT, Place::of_mutant)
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
            let have = |entry: &&Entry| entry.usual().has_setting(key);
            let these: Vec<_> = systems::entries().filter(have).map(Entry::name).collect();
            let these = scenario::quoted_list(&these);
            let message = format!("--{key} is for the rules {these}, not for `{}`", self.rules);
            return Err(Failure::new(Exit::Usage, message));
        }
        let rules = rules.with(&settings).map_err(|error| Failure::new(Exit::Usage, error))?;
        let servers = self.servers.unwrap_or(place.servers);
        if servers == 1 && rules.assumptions().copies > 1 {
            let message = "a second copy is kept at another server, and there is one; add --servers 2 \
                           or leave out --copies 2";
            return Err(Failure::new(Exit::Usage, message));
        }
        let faxes = self.faxes();
        let room = if self.mutant.is_some() { place.room() } else { faxes + 1 };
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
            let laws = if broken > 0 { ", a law is broken" } else { "" };
            bar.set_message(format!("{states} states, {depth} steps deep{laws}"));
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
                let message = format_args!("not decided: {far}; --max-states allows more");
                Err(Failure::new(Exit::Undecided, message))
            }
            1 => Err(Failure::new(Exit::CheckFailed, "a law is broken")),
            laws => Err(Failure::new(Exit::CheckFailed, format_args!("{laws} laws are broken"))),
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

    fn log_name(&self, broken: &check::Broken) -> String {
        let law = broken.violation.law.replace(' ', "-");
        format!("{}-{law}.log", self.rules.replace('/', "-"))
    }

    fn write_report(
        &self,
        mut page: Report<'_>,
        system: &System,
        report: &check::Report,
    ) -> Result<(), Failure> {
        page.add(page::DEPTHS, &|out| page::depths(&report.by_depth, out))?;
        let breaches = report.broken.iter().map(|broken| {
            let name = self.log_name(broken);
            let log = broken.log();
            let (chart, story) = replay::shown(&name, &log)?;
            let steps = broken.steps.len();
            let picture = chart.iter().map(|chart| (name.replace(".log", ".svg"), chart.clone()));
            let files = std::iter::once((name.clone(), log)).chain(picture).collect();
            Ok(Breach {
                law: broken.violation.law,
                what: broken.violation.what.clone(),
                told: vec![format!("{steps} steps; there is no shorter way")],
                actions: broken.to_string().lines().map(str::to_owned).collect(),
                chart,
                story,
                files,
            })
        });
        let breaches = breaches.collect::<Result<Vec<_>, Failure>>()?;
        for (name, text) in breaches.iter().flat_map(|breach| &breach.files) {
            page.add_text(name, text)?;
        }
        let told = format!("{}, {}", self.rules, told(system));
        let &check::Report { states, transitions, depth, octets, is_exhausted, .. } = report;
        let never = report.reached.missing(&system.rules).collect();
        let search =
            page::Search { system: &told, states, transitions, depth, octets, is_exhausted, never };
        let figures = page::figures(&report.by_depth);
        page.finish(&figures, |made| page::html(&search, &breaches, &figures, made))
    }
}

/// How far a search came that was stopped.
fn how_far(&check::Report { states, depth, .. }: &check::Report) -> String {
    format!(
        "{states} states were met, and all of those looked at that are less than {depth} steps deep"
    )
}

/// A system in words.
fn told(system: &System) -> String {
    let &System { servers, faxes, room, faults, losses, .. } = system;
    let all = [
        (servers, "server", "servers"),
        (faxes, "fax", "faxes"),
        (room, "page of room in each storage", "pages of room in each storage"),
        (faults.into(), "fault", "faults"),
        (losses.into(), "loss", "losses"),
    ];
    let all =
        all.map(|(count, one, more)| format!("{count} {}", if count == 1 { one } else { more }));
    all.join(", ")
}

fn text(report: &check::Report, logs: &[PathBuf], took: Duration) -> String {
    let mut text = String::new();
    for (number, broken) in report.broken.iter().enumerate() {
        let steps = broken.steps.len();
        let _ = writeln!(text, "{broken}\nThis takes {steps} steps; there is no shorter way.");
        if let Some(log) = logs.get(number) {
            let _ = writeln!(text, "faxsim replay {}", words::file(log));
        }
        text.push('\n');
    }
    if report.broken.is_empty() {
        let so_far = if report.is_exhausted { "" } else { " so far" };
        let _ = writeln!(text, "No law is broken{so_far}.");
    }
    let check::Report { states, transitions, depth, octets, .. } = *report;
    let all = if report.is_exhausted { "all" } else { "not all" };
    let seconds = took.as_secs_f64();
    let each = octets as f64 / f64::from(states.max(1));
    let _ = writeln!(
        text,
        "{states} states ({all}), {transitions} transitions, {depth} steps deep\n\
         {seconds:.1} s, {each:.0} octets a state"
    );
    text
}

fn never_met(report: &check::Report, rules: &Rules) -> String {
    let missing: Vec<_> = report.reached.missing(rules).collect();
    if missing.is_empty() {
        return "Every kind of message, timer and fault came up.\n".to_owned();
    }
    let lines = missing.iter().map(|kind| format!("  {kind}\n"));
    format!("Never came up:\n{}", lines.collect::<String>())
}
