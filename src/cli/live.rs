//! `faxsim live`: the servers of a scenario as processes, which can be killed.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use clap::{Args, ValueEnum};
use rand::TryRng as _;
use rand::rngs::SysRng;

use super::exit::{Exit, Failure};
use super::running::{self, Bar, Steps};
use super::{ScenarioArguments, examples, screen};
use crate::ids::{JobId, ServerId};
use crate::live::{
    self, InjectedBug, LiveStats, PageImages, ServerError, Supervisor, SupervisorOptions,
};
use crate::ordering::CollectByInsertion as _;
use crate::report::headline::{format_thousands, pluralise};
use crate::report::{format, invariants};
use crate::scenario::{self, LoadedScenario, Overrides, Scenario, quoted_list};
use crate::simulation::{Observer, Simulation, Step, TraceEvent};
use crate::units::{Span, Time};
use crate::verify::fuzz::trial::{self, TrialResult};

const EXAMPLES: &str = "  faxsim live scenarios/seed/embodiment-1.toml
  faxsim live office.toml --set rules=hardened --stop server1:25
  faxsim live office.toml --set rules=hardened --stop server1:1-200 --keep live-run
  faxsim live office.toml --set rules=hardened --sweep
  faxsim replay live-run --format story";

/// The scenario of a live run, in its folder.
pub(super) const SCENARIO: &str = "scenario.toml";

/// Where a live run keeps what has arrived.
const ARRIVED: &str = "arrived";

/// How long a server that was stopped takes to start again. Its peers may take it for dead meanwhile, or not.
const STARTS_AFTER: &str = "30 s";

/// Run the servers as real processes that exchange real pages, and crash-test them
///
/// Each server writes a journal, stores pages and talks to its peers over local connections. The simulator
/// provides the clients, remote fax machines, telephone lines and clock. It compares every action of a server
/// with that of the simulated server and every page with the original, and checks the invariants of `faxsim
/// fuzz`.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Live {
    #[command(flatten)]
    scenario: ScenarioArguments,
    /// Kill a server before its Nth output (`server1:25`), or before each output in a range (`server1:10-40`).
    /// Messages, calls and timers count as outputs; heartbeats do not. The server restarts after 30 s; can be
    /// repeated
    #[arg(long, value_name = "SERVER:N", value_parser = stop)]
    stop: Vec<Stop>,
    /// Run once for every output of every server, killing the server just before that output
    #[arg(long, conflicts_with_all = ["stop", "keep"])]
    sweep: bool,
    /// Run at this multiple of real time [default: as fast as possible]
    #[arg(long, value_name = "X", value_parser = speed)]
    speed: Option<f64>,
    /// Keep the servers' files in this new folder: journals for `faxsim replay`, and delivered faxes as TIFF
    /// files
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    /// Inject this bug into the servers, to confirm that it is detected
    #[arg(long, value_enum)]
    mistake: Option<InjectedBug>,
    /// Run as the server with this number, in this folder
    #[arg(long, num_args = 2, hide = true)]
    serve: Option<Vec<String>>,
}

impl ValueEnum for InjectedBug {
    fn value_variants<'a>() -> &'a [Self] {
        &[Self::SendFirst, Self::KeepTorn]
    }

    fn to_possible_value(&self) -> Option<clap::builder::PossibleValue> {
        let (name, help) = match self {
            Self::SendFirst => ("send-first", "A server sends before writing to its journal"),
            Self::KeepTorn => {
                ("keep-torn", "A server appends to a journal line that a crash left incomplete")
            }
        };
        Some(clap::builder::PossibleValue::new(name).help(help))
    }
}

/// Before which of its outputs a server stops.
#[derive(Clone, Debug)]
struct Stop {
    server: String,
    first: u32,
    last: u32,
}

fn stop(text: &str) -> Result<Stop, String> {
    let wanted = "expected a server name and a number from 1, such as server1:25, or a range, such as server1:10-40";
    let (server, numbers) = text.rsplit_once(':').ok_or(wanted)?;
    let (first, last) = numbers.split_once('-').unwrap_or((numbers, numbers));
    let number = |text: &str| text.parse().ok().filter(|&number: &u32| number > 0).ok_or(wanted);
    let (first, last) = (number(first)?, number(last)?);
    if last < first || last - first >= 100_000 || server.is_empty() {
        return Err(wanted.to_owned());
    }
    Ok(Stop { server: server.to_owned(), first, last })
}

fn speed(text: &str) -> Result<f64, String> {
    let number = text.parse().ok().filter(|speed| (0.001..=1e6).contains(speed));
    number.ok_or_else(|| {
        "expected a multiple of real time from 0.001 to 1000000, such as 60".to_owned()
    })
}

impl Live {
    pub(super) fn run(&self) -> Result<(), Failure> {
        let loaded = self.scenario.load()?;
        if let Some(serve) = &self.serve {
            return serve_one(&loaded.scenario, serve);
        }
        can_be_lived(&loaded.scenario)?;
        running::listen_for_interrupts()?;
        if self.sweep {
            return self.sweep(&loaded);
        }
        for Stop { server, .. } in &self.stop {
            is_a_server(&loaded.scenario, server)?;
        }
        let text = with_stops(&loaded, &self.stop);
        let place = Place::new(self.keep.as_deref())?;
        let lived = self.live(&text, &loaded.page_images()?, place.path())?;
        screen::print(&lived.to_string())?;
        let wanted: u32 = self.stop.iter().map(|stop| stop.last - stop.first + 1).sum();
        let made = lived.tally.mid_step_kills;
        match lived.broken {
            Some((exit, why)) => Err(Failure::new(exit, why)),
            None if made < wanted as usize => {
                let message = format_args!(
                    "only {made} of {} requested kills happened: the servers produced too few outputs",
                    format_thousands(wanted.into())
                );
                Err(Failure::new(Exit::Vacuous, message))
            }
            None => Ok(()),
        }
    }

    /// Lives a scenario in this folder.
    fn live(&self, text: &str, pictures: &PageImages, folder: &Path) -> Result<Lived, Failure> {
        let path = folder.join(SCENARIO);
        fs::write(&path, text).map_err(|error| Failure::writing(&path, error))?;
        let scenario = scenario::parse(SCENARIO, text, &Overrides::default())?.scenario;
        let program = env::current_exe().map_err(|error| started(&error))?;
        let start = |server: ServerId, folder: &Path| {
            let mut command = Command::new(&program);
            command.arg("live").arg(&path).arg("--serve").arg(server.0.to_string()).arg(folder);
            command
        };
        let key = SysRng.try_next_u64().map_err(|error| Failure::new(Exit::Unwritable, error))?;
        let keeps = self.keep.is_some().then_some(ARRIVED);
        let options = SupervisorOptions { key, output_folder: keeps, bug: self.mistake };
        let trial = running::without_panics_told(|| trial::run_full_length(&scenario));
        let company = Supervisor::new(&scenario, folder, &start, options, pictures);
        let mut company = company.map_err(|error| started(&error))?;
        let behind = self.play(&scenario, end(&scenario, &trial), &mut company)?;
        let difference = company.divergence().map(|it| {
            let (name, at) = (scenario.server_name(it.server), format::instant(it.at));
            match &it.error {
                ServerError::Io(why) => {
                    (Exit::Unwritable, format!("{name} cannot continue after {at}: {why}"))
                }
                ServerError::Misbehaviour(what) => {
                    let what =
                        format!("{name} diverges from the simulated server after {at}: {what}");
                    (Exit::CheckFailed, what)
                }
            }
        });
        let tally = company.stats();
        drop(company);
        let law = trial.broken.map(|it| {
            let violation = invariants::format_violation(it.law, &it.what);
            (Exit::CheckFailed, format!("an invariant is violated: {violation}"))
        });
        Ok(Lived { servers: scenario.sites().len(), tally, broken: difference.or(law), behind })
    }

    /// Lets time pass until `end`. Says how far behind the clock the servers were at most.
    fn play(
        &self,
        scenario: &Scenario,
        end: Time,
        company: &mut Supervisor<'_>,
    ) -> Result<Duration, Failure> {
        let begun = Instant::now();
        let mut behind = Duration::ZERO;
        // A sweep has a bar of its own.
        let mut bar = (!self.sweep).then(|| Bar::new(scenario));
        let has_diverged = company.divergence_flag();
        let mut run = Simulation::new(scenario, &mut *company as &mut dyn Observer);
        while !has_diverged.get() && !running::interrupted() {
            let until = match self.speed {
                None => end,
                Some(speed) => {
                    let passed = Span::from_secs_f64(begun.elapsed().as_secs_f64() * speed);
                    end.min(Time::ZERO + passed)
                }
            };
            if run.advance(until) {
                if let Some(bar) = &mut bar {
                    bar.show(run.now());
                }
                let late = until.since(run.now()).as_secs_f64();
                if let Some(speed) = self.speed {
                    behind = behind.max(Duration::from_secs_f64(late / speed));
                }
            } else if until == end {
                break;
            } else {
                thread::sleep(Duration::from_millis(1));
            }
        }
        bar.iter().for_each(Bar::remove);
        if has_diverged.get() {
            // Ctrl-C reaches the servers, too, and perhaps earlier.
            thread::sleep(Duration::from_millis(50));
        }
        if running::interrupted() {
            return Err(Failure::interrupted());
        }
        let servers = (0..scenario.sites().len()).map(ServerId::from);
        let jobs: Vec<JobId> = run.jobs().map(|job| job.id).collect();
        let all = servers.flat_map(|server| jobs.iter().map(move |&job| (server, job)));
        let holds: BTreeSet<_> =
            all.filter(|&(server, job)| run.stores_any_of(server, job)).collect_by_insertion();
        // As at the end of any run, faxes on servers that stay down are lost.
        run.settle_lost_jobs();
        drop(run);
        company.check_stored_jobs(end, &holds);
        Ok(behind)
    }

    /// Stops each server before each of its outputs, one in each run.
    fn sweep(&self, loaded: &LoadedScenario) -> Result<(), Failure> {
        let scenario = &loaded.scenario;
        let mut outputs = Outputs(vec![0; scenario.sites().len()]);
        running::look(scenario, &mut outputs, &|| true)?;
        let stops: Vec<_> = (0..scenario.sites().len())
            .flat_map(|server| {
                let name = scenario.server_name(server.into()).to_owned();
                let one = move |number| Stop { server: name.clone(), first: number, last: number };
                (1..=outputs.0[server]).map(one)
            })
            .collect();
        let bar = Steps::new(stops.len(), "runs");
        let (pictures, mut broken) = (loaded.page_images()?, Vec::new());
        for (number, stop) in stops.iter().enumerate() {
            let place = Place::new(None)?;
            let text = with_stops(loaded, std::slice::from_ref(stop));
            let lived = self.live(&text, &pictures, place.path());
            bar.one_more();
            if running::interrupted() {
                bar.remove();
                let message = format_args!("{number} of {} runs finished", stops.len());
                return Err(Failure::interrupted_with(message));
            }
            match lived?.broken {
                Some((Exit::CheckFailed, why)) => {
                    broken.push(format!("--stop {}:{}  {why}\n", stop.server, stop.first));
                }
                Some((exit, why)) => return Err(Failure::new(exit, why)),
                None => {}
            }
        }
        bar.remove();
        let runs = pluralise(stops.len() as u64, "run", "runs");
        screen::print(&format!("{runs}, each killing a server before a different output.\n"))?;
        if broken.is_empty() {
            return screen::print(
                "All servers matched the simulation. No invariant is violated.\n",
            );
        }
        screen::print(&broken.concat())?;
        let message = format_args!(
            "{} of the runs failed; to inspect one, repeat it with its --stop and with --keep",
            format_thousands(broken.len() as u64)
        );
        Err(Failure::new(Exit::CheckFailed, message))
    }
}

/// When a live run ends: nothing is left to do then that will ever be done, and the scenario is over.
pub(super) fn end(scenario: &Scenario, trial: &TrialResult) -> Time {
    trial.end.max(Time::ZERO + scenario.length)
}

/// How many things each server does.
struct Outputs(Vec<u32>);

impl Observer for Outputs {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn follows_steps(&self) -> bool {
        true
    }

    fn step(&mut self, _: Time, step: &Step<'_>) {
        self.0[step.server.index()] += step.numbered() as u32;
    }
}

/// What came of a live run.
struct Lived {
    servers: usize,
    tally: LiveStats,
    /// What is wrong, if anything is.
    broken: Option<(Exit, String)>,
    behind: Duration,
}

impl std::fmt::Display for Lived {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { servers, tally, behind, .. } = self;
        let mut text = format!(
            "{} took {} and exchanged {}.\n",
            pluralise(*servers as u64, "server", "servers"),
            pluralise(tally.steps as u64, "step", "steps"),
            pluralise(tally.messages as u64, "message", "messages"),
        );
        if tally.kills > 0 {
            let stops = pluralise(tally.kills as u64, "time", "times");
            let _ = writeln!(
                text,
                "Servers went down {stops} ({} in the middle of a step).",
                format_thousands(tally.mid_step_kills as u64)
            );
        }
        let [delivered, refused, abandoned, lost] = tally.settled;
        let under_way = tally.offered.saturating_sub(tally.settled.iter().sum());
        let _ = write!(
            text,
            "{} of {} delivered, with {}",
            format_thousands(delivered),
            pluralise(tally.offered, "fax", "faxes"),
            pluralise(tally.pages as u64, "page", "pages"),
        );
        let others = [
            (refused, "rejected"),
            (abandoned, "failed"),
            (lost, "lost"),
            (under_way, "in progress"),
        ];
        for (count, what) in others.into_iter().filter(|(count, _)| *count > 0) {
            let _ = write!(text, "; {} {what}", format_thousands(count));
        }
        text.push_str(".\n");
        if *behind > Duration::from_millis(100) {
            let _ = writeln!(
                text,
                "The servers were up to {:.1} s behind the clock.",
                behind.as_secs_f64()
            );
        }
        if self.broken.is_none() {
            text.push_str("All servers matched the simulation, and every page is intact. No invariant is violated.\n");
        }
        f.write_str(&text)
    }
}

/// The process of one server.
fn serve_one(scenario: &Scenario, serve: &[String]) -> Result<(), Failure> {
    let server = serve[0].parse().ok().filter(|&id: &u32| (id as usize) < scenario.sites().len());
    let Some(server) = server.map(ServerId) else {
        return Err(Failure::new(Exit::Usage, "there is no such server"));
    };
    let (mut orders, mut reports) = (io::stdin().lock(), io::stdout().lock());
    live::serve(scenario, server, Path::new(&serve[1]), &mut orders, &mut reports)
        .map_err(|error| Failure::printing(&error))
}

fn started(error: &io::Error) -> Failure {
    Failure::new(Exit::Unwritable, format_args!("the servers can't be started: {error}"))
}

/// Refuses what processes can't do.
fn can_be_lived(scenario: &Scenario) -> Result<(), Failure> {
    let rules = scenario.rules_of(scenario.rules);
    if rules.is_some_and(|rules| rules.assumptions().one_dispatcher) {
        let message = format_args!(
            "`{}` cannot run live, because its central dispatcher moves faxes instantly; choose another policy \
             with --set rules=...",
            format::policy_name(scenario.rules)
        );
        return Err(Failure::new(Exit::Usage, message));
    }
    Ok(())
}

/// Refuses the name of something else.
fn is_a_server(scenario: &Scenario, name: &str) -> Result<(), Failure> {
    let all = (0..scenario.sites().len()).map(|server| scenario.server_name(server.into()));
    let all: Vec<_> = all.collect();
    if all.contains(&name) {
        return Ok(());
    }
    let list = quoted_list(&all);
    let message = format_args!("--stop: unknown server `{name}`; the scenario has {list}");
    Err(Failure::new(Exit::Usage, message))
}

/// The scenario as a text of its own, with a fault for each stop.
fn with_stops(loaded: &LoadedScenario, stops: &[Stop]) -> String {
    let text = loaded.text_with_inline_logs();
    let mut root: toml::Table = toml::from_str(&text).expect("a scenario is TOML");
    let faults = root.entry("faults").or_insert_with(|| toml::Value::Array(Vec::new()));
    for Stop { server, first, last } in stops {
        let mut fault = toml::Table::new();
        fault.insert("part".to_owned(), server.as_str().into());
        let numbers: Vec<i64> = (*first..=*last).map(i64::from).collect();
        fault.insert("before-output".to_owned(), numbers.into());
        fault.insert("repair-after".to_owned(), STARTS_AFTER.into());
        if let toml::Value::Array(faults) = faults {
            faults.push(fault.into());
        }
    }
    toml::to_string(&root).expect("a table is TOML")
}

/// Where a live run has its files.
enum Place {
    Kept(PathBuf),
    Passing(tempfile::TempDir),
}

impl Place {
    fn new(keep: Option<&Path>) -> Result<Self, Failure> {
        let Some(folder) = keep else {
            let folder = tempfile::tempdir().map_err(|error| started(&error))?;
            return Ok(Self::Passing(folder));
        };
        if fs::read_dir(folder).is_ok_and(|mut files| files.next().is_some()) {
            let message = format_args!("{} is not empty; choose a new folder", folder.display());
            return Err(Failure::new(Exit::Usage, message));
        }
        fs::create_dir_all(folder).map_err(|error| Failure::writing(folder, error))?;
        Ok(Self::Kept(folder.to_owned()))
    }

    fn path(&self) -> &Path {
        match self {
            Self::Kept(folder) => folder,
            Self::Passing(folder) => folder.path(),
        }
    }
}
