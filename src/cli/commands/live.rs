//! `faxsim live`: runs the servers of a scenario as real processes that can be killed. A simulation
//! of the same scenario drives them, and checks that each process behaves like its simulated
//! counterpart.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use std::{env, fs, io, thread};

use clap::{Args, ValueEnum};
use rand::TryRng as _;
use rand::rngs::SysRng;

use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::CompactSet;
use crate::base::units::{Span, Time};
use crate::base::user_files::staging;
use crate::base::words::{format_thousands, pluralise};
use crate::cli::exit::{Exit, Failure};
use crate::cli::live::{
    self, InjectedBug, LiveStats, PageImages, ServerError, Supervisor, SupervisorOptions,
};
use crate::cli::output::screen;
use crate::cli::runner::{self, CountProgress, TimeProgress};
use crate::cli::{ScenarioArguments, help_footer};
use crate::record::revision::REVISION;
use crate::report::{format, invariants};
use crate::scenario::{self, LoadedScenario, Overrides, Scenario, quoted_list};
use crate::simulation::{Observer, Simulation, Step, TraceEvent};
use crate::verify::fuzz::trial::{self, TrialResult};

const EXAMPLES: &str = "  faxsim live office.toml
  faxsim live office.toml --stop server1:25
  faxsim live office.toml --stop server1:1-200 --keep live-run
  faxsim live office.toml --sweep
  faxsim replay live-run --format story";

/// The name of the scenario file in a live run's folder.
pub(super) const SCENARIO_FILE: &str = "scenario.toml";

/// The file in a live run's folder that holds the number of the model revision.
pub(super) const REVISION_FILE: &str = "revision";

/// The subfolder in which a live run keeps delivered faxes.
const DELIVERED_DIR: &str = "arrived";

/// The time until a killed server restarts. Its peers may or may not declare it dead in the
/// meantime.
const RESTART_DELAY: &str = "30 s";

/// Run the servers as real processes that exchange real pages, and crash-test them
///
/// Each server writes a journal, stores pages and talks to its peers over local connections. The simulator
/// provides the clients, remote fax machines, telephone lines and clock. It compares every action of a server
/// with that of the simulated server and every page with the original, and checks the invariants of `faxsim
/// fuzz`.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Live {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArguments,
    /// Kill a server before its Nth output (`server1:25`), or before each output in a range (`server1:10-40`).
    /// Messages, calls and timers count as outputs; heartbeats do not. The server restarts after 30 s; can be
    /// repeated
    #[arg(long, value_name = "SERVER:N", value_parser = parse_kill_range)]
    stop: Vec<KillRange>,
    /// Run once for every output of every server, killing the server just before that output
    #[arg(long, conflicts_with_all = ["stop", "keep"])]
    sweep: bool,
    /// Run at this multiple of real time [default: as fast as possible]
    #[arg(long, value_name = "X", value_parser = parse_speed)]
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

/// A value of `--stop`: kill `server` before each of its outputs (messages, calls and timers)
/// numbered `first..=last`.
#[derive(Clone, Debug)]
struct KillRange {
    server: String,
    first: u32,
    last: u32,
}

fn parse_kill_range(text: &str) -> Result<KillRange, String> {
    let usage_hint = "expected a server name and a number from 1, such as server1:25, or a range, such as server1:10-40";
    let (server, numbers) = text.rsplit_once(':').ok_or(usage_hint)?;
    let (first, last) = numbers.split_once('-').unwrap_or((numbers, numbers));
    let parse_output_number = |text: &str| {
        text.parse()
            .ok()
            .filter(|&parse_output_number: &u32| parse_output_number > 0)
            .ok_or(usage_hint)
    };
    let first = parse_output_number(first)?;
    let last = parse_output_number(last)?;
    if last < first || last - first >= 100_000 || server.is_empty() {
        return Err(usage_hint.to_owned());
    }
    Ok(KillRange { server: server.to_owned(), first, last })
}

fn parse_speed(text: &str) -> Result<f64, String> {
    let number = text.parse().ok().filter(|speed| (0.001..=1e6).contains(speed));
    number.ok_or_else(|| {
        "expected a multiple of real time from 0.001 to 1000000, such as 60".to_owned()
    })
}

impl Live {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        if let Some(serve) = &self.serve {
            // The supervisor has printed the notes about the scenario.
            let loaded = scenario::load(&self.scenario.file, &Overrides::default())?;
            return run_server(&loaded.scenario, serve);
        }
        let loaded = self.scenario.load()?;
        check_supported(&loaded.scenario)?;
        runner::listen_for_interrupts()?;
        // The server processes must be ended and their folder removed.
        crate::cli::interrupts::allow_finishing();
        if self.sweep {
            return self.sweep(&loaded);
        }
        for KillRange { server, .. } in &self.stop {
            check_server_name(&loaded.scenario, server)?;
        }
        let text = scenario_with_kills(&loaded, &self.stop);
        let dir = RunDir::new(self.keep.as_deref())?;
        let outcome = self.run_once(&text, &loaded.page_images()?, dir.path())?;
        screen::print(&outcome.to_string())?;
        let requested_kills: u32 = self.stop.iter().map(|range| range.last - range.first + 1).sum();
        let actual_kills = outcome.stats.mid_step_kills;
        match outcome.failure {
            Some((exit, reason)) => Err(Failure::new(exit, reason)),
            None if actual_kills < requested_kills as usize => {
                let message = format_args!(
                    "only {actual_kills} of {} requested kills happened: the servers produced too few outputs",
                    format_thousands(requested_kills.into())
                );
                Err(Failure::new(Exit::Vacuous, message))
            }
            None => Ok(()),
        }
    }

    /// Runs the scenario given as `text` once with real processes, whose files go into `folder`.
    fn run_once(
        &self,
        text: &str,
        page_images: &PageImages,
        folder: &Path,
    ) -> Result<LiveOutcome, Failure> {
        let path = folder.join(REVISION_FILE);
        staging::write(&path, &format!("{REVISION}\n"))
            .map_err(|error| Failure::writing(&path, error))?;
        let path = folder.join(SCENARIO_FILE);
        staging::write(&path, text).map_err(|error| Failure::writing(&path, error))?;
        let scenario = scenario::parse(SCENARIO_FILE, text, &Overrides::default())?.scenario;
        let program = env::current_exe().map_err(|error| server_start_failure(&error))?;
        let server_command = |server: ServerId, folder: &Path| {
            let mut command = Command::new(&program);
            command.arg("live").arg(&path).arg("--serve").arg(server.0.to_string()).arg(folder);
            command
        };
        let shared_secret =
            SysRng.try_next_u64().map_err(|error| Failure::new(Exit::Unwritable, error))?;
        let delivered_dir = self.keep.is_some().then_some(DELIVERED_DIR);
        let options = SupervisorOptions {
            key: shared_secret,
            output_folder: delivered_dir,
            bug: self.mistake,
        };
        // Simulate the scenario without processes first, to check the invariants and find the end
        // time.
        let simulated_run = trial::run_full_length(&scenario);
        let supervisor = Supervisor::new(&scenario, folder, &server_command, options, page_images);
        let mut supervisor = supervisor.map_err(|error| server_start_failure(&error))?;
        let max_lag =
            self.simulate(&scenario, end_time(&scenario, &simulated_run), &mut supervisor)?;
        let divergence = supervisor.divergence().map(|it| {
            let name = scenario.server_name(it.server);
            let at = format::instant(it.at);
            match &it.error {
                ServerError::Io(reason) => {
                    (Exit::Unwritable, format!("{name} cannot continue after {at}: {reason}"))
                }
                ServerError::Misbehaviour(message) => {
                    let message =
                        format!("{name} diverges from the simulated server after {at}: {message}");
                    (Exit::CheckFailed, message)
                }
            }
        });
        let stats = supervisor.stats();
        drop(supervisor);
        let invariant_failure = simulated_run.broken.map(|it| {
            let violation = invariants::format_violation(it.invariant, &it.what);
            (Exit::CheckFailed, format!("an invariant is violated: {violation}"))
        });
        Ok(LiveOutcome {
            servers: scenario.hosts().len(),
            stats,
            failure: divergence.or(invariant_failure),
            max_lag,
        })
    }

    /// Runs the simulation, which drives the server processes, until `end` or the first divergence.
    /// Then checks that the processes store the same jobs as the simulated servers. Returns the
    /// servers' maximum lag behind the wall clock, which is zero without `--speed`.
    fn simulate(
        &self,
        scenario: &Scenario,
        end: Time,
        supervisor: &mut Supervisor<'_>,
    ) -> Result<Duration, Failure> {
        let started_at = Instant::now();
        let mut max_lag = Duration::ZERO;
        // A sweep shows its own progress bar.
        let mut bar = (!self.sweep).then(|| TimeProgress::new(scenario));
        let has_diverged = supervisor.divergence_flag();
        let mut run = Simulation::new(scenario, &mut *supervisor);
        while !has_diverged.get() && !runner::is_interrupted() {
            let until = match self.speed {
                None => end,
                Some(speed) => {
                    let elapsed = Span::from_secs_f64(started_at.elapsed().as_secs_f64() * speed);
                    end.min(Time::ZERO + elapsed)
                }
            };
            if run.advance(until) {
                if let Some(bar) = &mut bar {
                    bar.update(run.now());
                }
                let lag = until.since(run.now()).as_secs_f64();
                if let Some(speed) = self.speed {
                    max_lag = max_lag.max(Duration::from_secs_f64(lag / speed));
                }
            } else if until == end || run.check_limits().is_err() {
                break;
            } else {
                thread::sleep(Duration::from_millis(1));
            }
        }
        bar.iter().for_each(TimeProgress::clear);
        if has_diverged.get() {
            // Ctrl-C also reaches the server processes, possibly before this one. Give the signal
            // time to arrive here, so that their exit is not reported as a divergence.
            thread::sleep(Duration::from_millis(50));
        }
        if runner::is_interrupted() {
            return Err(Failure::interrupted());
        }
        run.check_limits()?;
        // The `sites` of a scenario are its servers, plus the shared queue if there is one.
        let servers = (0..scenario.hosts().len()).map(ServerId::from);
        let jobs: Vec<JobId> = run.jobs().map(|job| job.id).collect();
        let pairs = servers.flat_map(|server| jobs.iter().map(move |&job| (server, job)));
        let stored_jobs: CompactSet<_> =
            pairs.filter(|&(server, job)| run.stores_any_of(server, job)).collect();
        // As at the end of any run, faxes on servers that stay down are lost.
        run.settle_lost_jobs();
        drop(run);
        supervisor.check_stored_jobs(end, &stored_jobs);
        Ok(max_lag)
    }

    /// Runs once for each output of each server, killing that server just before that output.
    fn sweep(&self, loaded: &LoadedScenario) -> Result<(), Failure> {
        let scenario = &loaded.scenario;
        let mut output_counts = OutputCounter(vec![0; scenario.hosts().len()]);
        runner::observe(scenario, &mut output_counts, &|| true)?;
        let kill_ranges: Vec<_> = (0..scenario.hosts().len())
            .flat_map(|server| {
                let name = scenario.server_name(server.into()).to_owned();
                let kill_at = move |output_number| KillRange {
                    server: name.clone(),
                    first: output_number,
                    last: output_number,
                };
                (1..=output_counts.0[server]).map(kill_at)
            })
            .collect();
        let bar = CountProgress::new(kill_ranges.len(), "runs");
        let page_images = loaded.page_images()?;
        let mut failures = Vec::new();
        for (finished, range) in kill_ranges.iter().enumerate() {
            let dir = RunDir::new(None)?;
            let text = scenario_with_kills(loaded, std::slice::from_ref(range));
            let outcome = self.run_once(&text, &page_images, dir.path());
            bar.increment();
            if runner::is_interrupted() {
                bar.clear();
                let message = format_args!("{finished} of {} runs finished", kill_ranges.len());
                return Err(Failure::interrupted_with(message));
            }
            match outcome?.failure {
                Some((Exit::CheckFailed, reason)) => {
                    failures.push(format!("--stop {}:{}  {reason}\n", range.server, range.first));
                }
                Some((exit, reason)) => return Err(Failure::new(exit, reason)),
                None => {}
            }
        }
        bar.clear();
        let runs = pluralise(kill_ranges.len() as u64, "run", "runs");
        screen::print(&format!("{runs}, each killing a server before a different output.\n"))?;
        if failures.is_empty() {
            return screen::print(
                "All servers matched the simulation. No invariant is violated.\n",
            );
        }
        screen::print(&failures.concat())?;
        let message = format_args!(
            "{} of the runs failed; to inspect one, repeat it with its --stop and with --keep",
            format_thousands(failures.len() as u64)
        );
        Err(Failure::new(Exit::CheckFailed, message))
    }
}

/// Returns the time at which a live run ends: when `simulated_run` (the same scenario without
/// processes) ran out of work that could still complete, or at the end of the scenario if that is
/// later.
pub(super) fn end_time(scenario: &Scenario, simulated_run: &TrialResult) -> Time {
    simulated_run.end.max(Time::ZERO + scenario.length)
}

/// Counts the outputs of each server, indexed by server. Heartbeats are not counted.
struct OutputCounter(Vec<u32>);

impl Observer for OutputCounter {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn follows_steps(&self) -> bool {
        true
    }

    fn step(&mut self, _: Time, step: &Step<'_>) {
        // `numbered` is the number of the step's outputs before which the server can be killed.
        self.0[step.server.index()] += step.numbered() as u32;
    }
}

/// The result of a live run.
struct LiveOutcome {
    servers: usize,
    stats: LiveStats,
    /// The exit status and message of the first divergence (a process behaving unlike its simulated
    /// counterpart) or, if there is none, of an invariant violation.
    failure: Option<(Exit, String)>,
    max_lag: Duration,
}

impl std::fmt::Display for LiveOutcome {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { servers, stats, max_lag, .. } = self;
        let mut text = format!(
            "{} took {} and exchanged {}.\n",
            pluralise(*servers as u64, "server", "servers"),
            pluralise(stats.steps as u64, "step", "steps"),
            pluralise(stats.messages as u64, "message", "messages"),
        );
        if stats.kills > 0 {
            let kill_count_text = pluralise(stats.kills as u64, "time", "times");
            let _ = writeln!(
                text,
                "Servers went down {kill_count_text} ({} in the middle of a step).",
                format_thousands(stats.mid_step_kills as u64)
            );
        }
        let [delivered, rejected, failed, lost] = stats.settled;
        let in_progress = stats.offered.saturating_sub(stats.settled.iter().sum());
        let _ = write!(
            text,
            "{} of {} delivered, with {}",
            format_thousands(delivered),
            pluralise(stats.offered, "fax", "faxes"),
            pluralise(stats.pages as u64, "page", "pages"),
        );
        let others = [
            (rejected, "rejected"),
            (failed, "failed"),
            (lost, "lost"),
            (in_progress, "in progress"),
        ];
        for (count, label) in others.into_iter().filter(|(count, _)| *count > 0) {
            let _ = write!(text, "; {} {label}", format_thousands(count));
        }
        text.push_str(".\n");
        if *max_lag > Duration::from_millis(100) {
            let _ = writeln!(
                text,
                "The servers were up to {:.1} s behind the clock.",
                max_lag.as_secs_f64()
            );
        }
        if self.failure.is_none() {
            text.push_str("All servers matched the simulation, and every page is intact. No invariant is violated.\n");
        }
        f.write_str(&text)
    }
}

/// Runs as one server process. `serve` holds the server's index and its folder.
fn run_server(scenario: &Scenario, serve: &[String]) -> Result<(), Failure> {
    let server = serve[0].parse().ok().filter(|&id: &u32| (id as usize) < scenario.hosts().len());
    let Some(server) = server.map(ServerId) else {
        return Err(Failure::new(Exit::Usage, "there is no such server"));
    };
    let mut commands = io::stdin().lock();
    let mut replies = io::stdout().lock();
    live::serve(scenario, server, Path::new(&serve[1]), &mut commands, &mut replies)
        .map_err(|error| Failure::printing(&error))
}

fn server_start_failure(error: &io::Error) -> Failure {
    Failure::new(Exit::Unwritable, format_args!("the servers can't be started: {error}"))
}

/// Rejects policies that real processes cannot run.
fn check_supported(scenario: &Scenario) -> Result<(), Failure> {
    let policy = scenario.policy_named(scenario.policy);
    if policy.is_some_and(|policy| policy.assumptions().one_dispatcher) {
        let message = format_args!(
            "`{}` cannot run live, because its central dispatcher moves faxes instantly; choose another policy \
             with --set policy=...",
            scenario.policy
        );
        return Err(Failure::new(Exit::Usage, message));
    }
    Ok(())
}

/// Fails unless `name` is a server of the scenario.
fn check_server_name(scenario: &Scenario, name: &str) -> Result<(), Failure> {
    let names = (0..scenario.hosts().len()).map(|server| scenario.server_name(server.into()));
    let names: Vec<_> = names.collect();
    if names.contains(&name) {
        return Ok(());
    }
    let list = quoted_list(&names);
    let message = format_args!("--stop: unknown server `{name}`; the scenario has {list}");
    Err(Failure::new(Exit::Usage, message))
}

/// Returns the scenario as self-contained TOML, with a fault added for each of `kill_ranges`.
fn scenario_with_kills(loaded: &LoadedScenario, kill_ranges: &[KillRange]) -> String {
    let text = loaded.text_with_inline_logs();
    let mut root: toml::Table = toml::from_str(&text).expect("a loaded scenario is valid TOML");
    let faults = root.entry("faults").or_insert_with(|| toml::Value::Array(Vec::new()));
    for KillRange { server, first, last } in kill_ranges {
        let mut fault = toml::Table::new();
        fault.insert("part".to_owned(), server.as_str().into());
        let numbers: Vec<i64> = (*first..=*last).map(i64::from).collect();
        fault.insert("before-output".to_owned(), numbers.into());
        fault.insert("repair-after".to_owned(), RESTART_DELAY.into());
        if let toml::Value::Array(faults) = faults {
            faults.push(fault.into());
        }
    }
    toml::to_string(&root).expect("a TOML table can be serialized")
}

/// The directory that holds a live run's files.
enum RunDir {
    Persistent(PathBuf),
    Temporary(tempfile::TempDir),
}

impl RunDir {
    fn new(keep: Option<&Path>) -> Result<Self, Failure> {
        let Some(folder) = keep else {
            let folder = tempfile::tempdir().map_err(|error| server_start_failure(&error))?;
            return Ok(Self::Temporary(folder));
        };
        if fs::read_dir(folder).is_ok_and(|mut files| files.next().is_some()) {
            let message = format_args!("{} is not empty; choose a new folder", folder.display());
            return Err(Failure::new(Exit::Usage, message));
        }
        fs::create_dir_all(folder).map_err(|error| Failure::writing(folder, error))?;
        Ok(Self::Persistent(folder.to_owned()))
    }

    fn path(&self) -> &Path {
        match self {
            Self::Persistent(folder) => folder,
            Self::Temporary(folder) => folder.path(),
        }
    }
}
