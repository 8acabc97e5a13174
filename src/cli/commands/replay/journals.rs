//! Replays the journals of `faxsim live`, comparing them step by step with the simulated servers. A
//! journal lists the inputs that one live server handled, with their times and random draws.

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::Path;

use super::super::live::{REVISION_FILE, SCENARIO_FILE, end_time};
use super::super::trace::{self, TraceFormat};
use super::{Replay, ReplayFormat};
use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::Time;
use crate::base::words::pluralise;
use crate::cli::exit::{Exit, Failure};
use crate::cli::live::{JOURNAL_FILE, JournalEntry, SERVERS_FOLDER, read_journal};
use crate::cli::load;
use crate::cli::output::screen;
use crate::cli::runner::{self, ConsoleDriver};
use crate::migrate;
use crate::record::revision::REVISION;
use crate::report::format;
use crate::scenario::{Overrides, Scenario};
use crate::simulation::{Observer, Simulation, Step, TraceEvent};
use crate::trace::ScenarioRun;
use crate::trace::checked_run::CheckedRun;
use crate::verify::fuzz::trial::{self, TrialResult};

/// Replays the journals in `folder`.
pub(super) fn replay(replay: &Replay, folder: &Path) -> Result<(), Failure> {
    let path = folder.join(SCENARIO_FILE);
    if !path.exists() {
        let message = format_args!(
            "{} is not a folder from `faxsim live --keep`: it has no {SCENARIO_FILE}",
            folder.display()
        );
        return Err(Failure::new(Exit::Usage, message));
    }
    if replay.tail.is_some() {
        let message =
            "--tail applies only to logs of `check` and `fuzz`, not to journals of `live`";
        return Err(Failure::new(Exit::Usage, message));
    }
    let revision = read_revision(folder)?;
    let scenario = load(&path, &Overrides::default())?.as_of(revision)?.scenario;
    let mut journals = JournalChecker::read(&scenario, folder, revision)?;
    // Simulate twice: first to check the invariants and find the end time, then to compare each
    // step with the journals.
    let checked_run = trial::run_full_length(&scenario);
    if runner::is_interrupted() {
        return Err(Failure::interrupted());
    }
    let end = end_time(&scenario, &checked_run);
    let mut simulation = Simulation::new(&scenario, &mut journals);
    while simulation.advance(end) {}
    simulation.check_limits()?;
    drop(simulation);
    let steps_compared = journals.steps_compared;
    // A journal that matches as far as it goes was cut short, whichever revision wrote it.
    let is_outdated = revision != Some(REVISION) && !journals.has_ended_early();
    let divergence = journals.into_divergence(&scenario);
    if let Some((at, _)) = divergence.as_ref().filter(|_| is_outdated) {
        let elapsed = format::instant(*at);
        let origin = super::describe_other_revision(revision);
        let description = format!("the run cannot be reproduced beyond {elapsed}. {origin}");
        if let None | Some(ReplayFormat::Trace(TraceFormat::Text | TraceFormat::Story)) =
            replay.format
        {
            let _ = writeln!(io::stderr(), "{description}. No invariant was checked.");
            return screen::print(&list_entries(&scenario, folder)?);
        }
        let _ = writeln!(io::stderr(), "{description}. Without --format, every step is listed.");
    }
    // Nothing is known about the live run after a divergence, so end the result there and discard
    // any invariant violation (`broken`) that the simulation found.
    let checked_run = match &divergence {
        Some((at, _)) => TrialResult { end: *at, broken: None, ..checked_run },
        None => checked_run,
    };
    match replay.format {
        None if divergence.is_some() => {}
        None => {
            let step_count = pluralise(steps_compared as u64, "step", "steps");
            let verdict =
                if checked_run.broken.is_none() { " No invariant is violated." } else { "" };
            screen::print(&format!(
                "The journals have {step_count} and match the simulation.{verdict}\n"
            ))?;
        }
        Some(ReplayFormat::Log) => {
            let message = "--format log does not apply to journals; choose another format";
            return Err(Failure::new(Exit::Usage, message));
        }
        Some(ReplayFormat::Animation) => {
            trace::animate(&ScenarioRun::new(&scenario, &ConsoleDriver), replay.job.map(JobId))?;
        }
        Some(ReplayFormat::Trace(format)) => {
            let steps = replay.start_step_log(&scenario.configured_policy())?;
            replay.print_trace(&CheckedRun::new(&scenario, &checked_run), format, steps)?;
        }
    }
    if let Some((_, description)) = divergence.filter(|_| !is_outdated) {
        return Err(Failure::new(Exit::CheckFailed, description));
    }
    match checked_run.broken {
        None => Ok(()),
        Some(violation) => {
            let elapsed = format::instant(checked_run.end);
            let description = super::describe_violation(&violation);
            let message = format_args!("an invariant is violated after {elapsed}: {description}");
            Err(Failure::new(Exit::CheckFailed, message))
        }
    }
}

/// Reads the model revision that wrote `folder`. Early folders name none.
fn read_revision(folder: &Path) -> Result<Option<u32>, Failure> {
    let path = folder.join(REVISION_FILE);
    let failure = |reason: &dyn std::fmt::Display| {
        Failure::new(Exit::Usage, format_args!("{}: {reason}", path.display()))
    };
    match std::fs::read_to_string(&path) {
        Ok(text) => text.trim().parse().map(Some).map_err(|_| failure(&"expected a whole number")),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(failure(&error)),
    }
}

/// Reads the journal of `server`.
fn read_entries(
    scenario: &Scenario,
    folder: &Path,
    server: ServerId,
) -> Result<Vec<JournalEntry>, Failure> {
    let path = folder.join(SERVERS_FOLDER).join(scenario.server_name(server)).join(JOURNAL_FILE);
    read_journal(&path)
        .map_err(|reason| Failure::new(Exit::Usage, format_args!("{}: {reason}", path.display())))
}

/// Lists the entries of all journals in time order, one per line, as they are recorded.
fn list_entries(scenario: &Scenario, folder: &Path) -> Result<String, Failure> {
    let mut entries = Vec::new();
    for server in (0..scenario.hosts().len()).map(ServerId::from) {
        entries.extend(read_entries(scenario, folder, server)?.into_iter().map(|it| (server, it)));
    }
    entries.stable_sort_by_key(|(_, entry)| entry.at);
    let mut text =
        format!("The journals have {}:\n", pluralise(entries.len() as u64, "step", "steps"));
    for (server, entry) in entries {
        let elapsed = format::instant(Time::from_nanos(entry.at));
        let name = scenario.server_name(server);
        let recorded = serde_json::to_string(&entry).unwrap_or_default();
        let _ = writeln!(text, "{elapsed}  {name}  {recorded}");
    }
    Ok(text)
}

/// An observer that compares each simulated step with the next entry in that server's journal.
struct JournalChecker {
    /// The entries of each server that have not been compared yet.
    remaining: CompactMap<ServerId, std::vec::IntoIter<JournalEntry>>,
    steps_compared: usize,
    /// The model revision that wrote the journals, if they name it.
    revision: Option<u32>,
    /// The server and time of the first mismatch, and the mismatching journal entry. The entry is
    /// `None` if the journal ended early.
    first_mismatch: Option<(ServerId, Time, Option<JournalEntry>)>,
}

impl JournalChecker {
    fn read(scenario: &Scenario, folder: &Path, revision: Option<u32>) -> Result<Self, Failure> {
        let mut remaining = CompactMap::new();
        for server in (0..scenario.hosts().len()).map(ServerId::from) {
            remaining.insert(server, read_entries(scenario, folder, server)?.into_iter());
        }
        Ok(Self { remaining, steps_compared: 0, revision, first_mismatch: None })
    }

    const fn has_ended_early(&self) -> bool {
        matches!(self.first_mismatch, Some((.., None)))
    }

    /// Returns the time and description of the first divergence between a journal and the
    /// simulation, if any. Leftover entries count as a divergence.
    fn into_divergence(self, scenario: &Scenario) -> Option<(Time, String)> {
        let leftover = self.remaining.into_iter().find_map(|(server, mut entries)| {
            entries.next().map(|entry| (server, Time::from_nanos(entry.at), Some(entry)))
        });
        let (server, at, entry) = self.first_mismatch.or(leftover)?;
        let name = scenario.server_name(server);
        let elapsed = format::instant(at);
        let message = match entry {
            None => {
                format!(
                    "the journal of {name} ends before {elapsed}: the live run was interrupted there"
                )
            }
            Some(entry) => format!(
                "the journal of {name} diverges from the simulation after {elapsed}, at {:?}: a step is missing, \
                 or another version of faxsim wrote the journal",
                entry.input
            ),
        };
        Some((at, message))
    }
}

impl Observer for JournalChecker {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn follows_steps(&self) -> bool {
        true
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        self.steps_compared += 1;
        let entry = self.remaining.get_mut(&step.server).and_then(Iterator::next);
        let is_same = entry.as_ref().is_some_and(|entry| {
            let has_same_input =
                migrate::live::is_same_input(entry.input, self.revision, *step.input);
            has_same_input && entry.at == now.as_nanos() && entry.random_draws == step.drawn
        });
        if !is_same {
            self.first_mismatch.get_or_insert((step.server, now, entry));
        }
    }
}
