//! Replay of what the servers of `faxsim live` have left: their journals, step by step, beside the simulated servers.

use std::collections::BTreeMap;
use std::path::Path;

use super::super::exit::{Exit, Failure};
use super::super::live::{SCENARIO, end};
use super::super::running::{self, Console};
use super::super::{screen, trace};
use super::{Format, Replay};
use crate::cli::load;
use crate::ids::{JobId, ServerId};
use crate::live::{JOURNAL_FILE, JournalEntry, SERVERS_FOLDER, read_journal};
use crate::protocol::{Input, Message};
use crate::report::format;
use crate::report::headline::pluralise;
use crate::scenario::{Overrides, Scenario};
use crate::simulation::{Observer, Simulation, Step, TraceEvent};
use crate::trace::ScenarioRun;
use crate::trace::checked_run::CheckedRun;
use crate::units::Time;
use crate::verify::fuzz::trial::{self, TrialResult};

/// Replays the journals in a folder.
pub(super) fn replay(replay: &Replay, folder: &Path) -> Result<(), Failure> {
    let path = folder.join(SCENARIO);
    if !path.exists() {
        let message = format_args!(
            "{} is not a folder from `faxsim live --keep`: it has no {SCENARIO}",
            folder.display()
        );
        return Err(Failure::new(Exit::Usage, message));
    }
    if replay.tail.is_some() {
        let message =
            "--tail applies only to logs of `check` and `fuzz`, not to journals of `live`";
        return Err(Failure::new(Exit::Usage, message));
    }
    let scenario = load(&path, &Overrides::default())?.scenario;
    let mut journals = Journals::read(&scenario, folder)?;
    let trial = running::without_panics_told(|| trial::run_full_length(&scenario));
    let end = end(&scenario, &trial);
    let mut run = Simulation::new(&scenario, &mut journals as &mut dyn Observer);
    while run.advance(end) {}
    drop(run);
    let steps = journals.steps;
    let parted = journals.parted(&scenario);
    // What happened after that nobody knows.
    let trial = match &parted {
        Some((at, _)) => TrialResult { end: *at, broken: None, ..trial },
        None => trial,
    };
    match replay.format {
        None if parted.is_some() => {}
        None => {
            let said = pluralise(steps as u64, "step", "steps");
            let law = if trial.broken.is_none() { " No invariant is violated." } else { "" };
            screen::print(&format!("The journals have {said} and match the simulation.{law}\n"))?;
        }
        Some(Format::Log) => {
            let message = "--format log does not apply to journals; choose another format";
            return Err(Failure::new(Exit::Usage, message));
        }
        Some(Format::Animation) => {
            trace::animate(&ScenarioRun::new(&scenario, &Console), replay.job.map(JobId))?;
        }
        Some(Format::Chart(format)) => replay.show(&CheckedRun::new(&scenario, &trial), format)?,
    }
    if let Some((_, parted)) = parted {
        return Err(Failure::new(Exit::CheckFailed, parted));
    }
    match trial.broken {
        None => Ok(()),
        Some(law) => {
            let (after, violation) = (format::instant(trial.end), super::described(&law));
            let message = format_args!("an invariant is violated after {after}: {violation}");
            Err(Failure::new(Exit::CheckFailed, message))
        }
    }
}

/// The steps of all servers that have not been compared yet.
struct Journals {
    left: BTreeMap<ServerId, std::vec::IntoIter<JournalEntry>>,
    steps: usize,
    /// Where a journal first has something else than the simulated server is told, and what; nothing where it ends.
    parted: Option<(ServerId, Time, Option<JournalEntry>)>,
}

impl Journals {
    fn read(scenario: &Scenario, folder: &Path) -> Result<Self, Failure> {
        let mut left = BTreeMap::new();
        for server in (0..scenario.sites().len()).map(ServerId::from) {
            let path =
                folder.join(SERVERS_FOLDER).join(scenario.server_name(server)).join(JOURNAL_FILE);
            let steps = read_journal(&path).map_err(|why| {
                Failure::new(Exit::Usage, format_args!("{}: {why}", path.display()))
            })?;
            left.insert(server, steps.into_iter());
        }
        Ok(Self { left, steps: 0, parted: None })
    }

    /// Where a journal and the simulated server part, if they do.
    fn parted(self, scenario: &Scenario) -> Option<(Time, String)> {
        let more = self.left.into_iter().find_map(|(server, mut steps)| {
            steps.next().map(|taken| (server, Time::from_nanos(taken.at), Some(taken)))
        });
        let (server, at, taken) = self.parted.or(more)?;
        let (name, after) = (scenario.server_name(server), format::instant(at));
        let what = match taken {
            None => {
                format!(
                    "the journal of {name} ends before {after}: the live run was interrupted there"
                )
            }
            Some(taken) => format!(
                "the journal of {name} diverges from the simulation after {after}, at {:?}: a step is missing, \
                 or another version of faxsim wrote the journal",
                taken.input
            ),
        };
        Some((at, what))
    }
}

/// Whether a journal has the input of the simulated server. Older journals give a round in an owner's result and in its
/// acknowledgement, where there is 0 now.
fn is_same_input(mut stored: Input, simulated: Input) -> bool {
    if stored == simulated {
        return true;
    }
    if let Input::Received {
        message: Message::Result { round, .. } | Message::Acknowledged { round, .. },
        ..
    } = &mut stored
    {
        *round = 0;
    }
    stored == simulated
}

impl Observer for Journals {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn follows_steps(&self) -> bool {
        true
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        self.steps += 1;
        let taken = self.left.get_mut(&step.server).and_then(Iterator::next);
        let is_same = taken.as_ref().is_some_and(|it| {
            it.at == now.as_nanos()
                && is_same_input(it.input, *step.input)
                && it.random_draws == step.drawn
        });
        if !is_same {
            self.parted.get_or_insert((step.server, now, taken));
        }
    }
}
