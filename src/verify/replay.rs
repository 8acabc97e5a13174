//! Replays an action log in the untimed model: applies each action that is enabled and checks the
//! invariants after it. An optional random walk follows, and finally the model is run to
//! quiescence.

use strsim::damerau_levenshtein;

use super::check::Reductions;
use super::invariants::{self, Violation};
use super::log::{ActionLine, ChosenAction, LogStart};
use super::walk::{self, ActionWeights};
use super::world::{Action, Setting, StartingWorld, TimerOrder, World};
use crate::base::engine::RandomStreams;
use crate::base::ids::ServerId;
use crate::base::units::{Span, Time};
use crate::node::systems::step_log;
use crate::protocol::{Input, Output};
use crate::verify::exemptions::{ExemptionCounts, ExemptionUses};

/// Observes a replay.
pub trait ReplayObserver {
    /// Called before `action` is applied to `world`.
    fn begins(&mut self, _world: &World, _action: &Action) {}

    /// Called for each server step within the action, with its input and outputs.
    fn steps(&mut self, _server: ServerId, _input: &Input, _outputs: &[Output]) {}

    /// Called after the action has been applied.
    fn ends(&mut self, _world: &World) {}
}

/// An observer that does nothing.
impl ReplayObserver for () {}

/// A random walk that continues from the end of a log, forming the tail of the replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RandomTail {
    /// The random seed.
    pub seed: u64,
    /// The maximum number of actions.
    pub steps: u32,
}

/// A log line that was skipped because its action was not enabled at that point.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SkippedLine {
    /// The index of the line, starting at 0.
    pub line: usize,
    /// The number of actions applied before this line.
    pub after: usize,
    /// The text of the most similar enabled action, if one is close. It may equal the line's own
    /// action text, if only the line's parenthesized suffix, such as `(2 of 2)`, is wrong.
    pub near: Option<String>,
}

/// The point in a replay at which an invariant was violated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ViolationPoint {
    /// At the log line with this 0-based index.
    Line(usize),
    /// At the last action of the random walk.
    Tail,
    /// During the final run to quiescence.
    WayToRest,
    /// At quiescence, when no further action is possible.
    Rest,
}

/// The result of a replay.
#[derive(Clone, Debug)]
pub struct ReplayResult {
    /// The actions applied, from the log and then from the random walk.
    pub taken: Vec<ActionLine>,
    /// The number of entries in `taken` that came from the log rather than from the random walk.
    pub of_log: usize,
    /// The lines of the log that were skipped.
    pub skipped: Vec<SkippedLine>,
    /// The actions of the final run to quiescence, up to any violation.
    pub calm: Vec<Action>,
    /// The violation, if any, and where it occurred.
    pub broken: Option<(ViolationPoint, Violation)>,
}

/// A state of the untimed model to which a log's actions are applied one by one.
#[derive(Clone, Debug)]
pub(crate) struct Replayer {
    world: World,
    /// Kept during the opening actions, which may start the world in another way.
    setting: Option<Setting>,
    /// The random choices of the servers' first start.
    start_choices: Vec<u32>,
    use_reductions: bool,
    exemptions: ExemptionUses,
    /// The number of actions so far, as seconds. Traces use this in place of a clock.
    step_time: Time,
}

/// A suggested action may differ from the line by at most one edit per this many characters.
const CHARS_PER_EDIT: usize = 4;

impl Replayer {
    /// Creates a replayer in the initial state described by `start`.
    pub(crate) fn new(start: &LogStart) -> Self {
        let mut replayer = Self {
            world: World::new(&start.setting),
            setting: Some(start.setting.clone()),
            start_choices: Vec::new(),
            use_reductions: start.tidied,
            exemptions: ExemptionUses::default(),
            step_time: Time::ZERO,
        };
        step_log::set_time(None);
        replayer.reduce();
        // The log dictates which faults occur. Resetting the budget here and after each action
        // keeps every kind of fault enabled.
        replayer.world.normalize_budget();
        replayer
    }

    /// Returns the log line for an enabled action.
    pub(crate) fn line(&self, chosen: &ChosenAction) -> ActionLine {
        let line = ActionLine::from_action(chosen);
        let candidates = self.actions_with_text(&line.action);
        let position = candidates.iter().position(|action| *action == chosen.action);
        let which =
            position.filter(|_| candidates.len() > 1).map(|index| (index + 1, candidates.len()));
        ActionLine { which, ..line }
    }

    /// Returns the distinct enabled actions that display as `text`.
    fn actions_with_text(&self, text: &str) -> Vec<Action> {
        if self.setting.is_some() && text == Action::FirstStart.to_string() {
            return vec![Action::FirstStart];
        }
        if self.setting.is_some()
            && !self.world.is_timed()
            && text == Action::StartClock.to_string()
        {
            return vec![Action::StartClock];
        }
        let mut world = self.world.clone();
        world.normalize_budget();
        // `World::enabled` lists neither mid-step crashes nor, in a replay, the start of a pause,
        // so parse those from the text.
        let unlisted_action =
            Action::parse_stop_within(text).or_else(|| Action::parse_pause_or_resume(text));
        if let Some(action) = unlisted_action.filter(|action| world.is_enabled(action)) {
            return vec![action];
        }
        let mut actions = Vec::new();
        for action in world.enabled() {
            if !actions.contains(&action) && action.to_string() == text {
                actions.push(action);
            }
        }
        actions
    }

    /// Returns the action that `line` denotes, or `None` if it is not enabled or its random choices
    /// are invalid.
    pub(crate) fn find(&self, line: &ActionLine) -> Option<ChosenAction> {
        let index = line.which.map_or(0, |(ordinal, _)| ordinal - 1);
        let action = self.actions_with_text(&line.action).into_iter().nth(index)?;
        let chosen = ChosenAction { action, choices: line.choices.clone() };
        let mut cursor =
            ChoiceCursor { recorded: &chosen.choices, position: 0, all_in_range: true };
        if let (Action::FirstStart, Some(setting)) = (action, &self.setting) {
            StartingWorld::new(setting, TimerOrder::Any).finish(&mut |n| cursor.next_choice(n));
        } else {
            let mut world = self.world.clone();
            world.normalize_budget();
            world.apply_choosing(&action, |n| cursor.next_choice(n));
        }
        (cursor.all_in_range && cursor.position >= chosen.choices.len()).then_some(chosen)
    }

    /// Returns the text of the enabled action most similar to `line`, if one is close enough.
    fn suggest_action(&self, line: &ActionLine) -> Option<String> {
        let verb = |text: &str| text.split(' ').next().map(str::to_owned);
        let texts = self.world.enabled().into_iter().map(|action| action.to_string());
        let texts = texts.filter(|text| verb(text) == verb(&line.action));
        let texts = texts.map(|text| (damerau_levenshtein(&text, &line.action), text));
        let similar = texts.filter(|&(distance, _)| distance <= line.action.len() / CHARS_PER_EDIT);
        similar.min_by_key(|&(distance, _)| distance).map(|(_, text)| text)
    }

    /// Applies an enabled action.
    pub(crate) fn take(&mut self, chosen: &ChosenAction, observer: &mut impl ReplayObserver) {
        // Skip reduction after duplicating a message, or after sending a heartbeat that must arrive
        // immediately or not at all. The next action is to deliver that message, and reduction
        // would remove it first.
        let skip_reduction = matches!(chosen.action, Action::Double(_))
            || self.world.is_instant_heartbeat(&chosen.action);
        self.apply_observed(chosen, observer);
        if !skip_reduction {
            self.reduce();
        }
        self.world.normalize_budget();
    }

    fn apply_observed(&mut self, chosen: &ChosenAction, observer: &mut impl ReplayObserver) {
        let ChosenAction { action, choices } = chosen;
        let mut cursor = ChoiceCursor { recorded: choices, position: 0, all_in_range: true };
        match *action {
            Action::FirstStart => self.start_choices.clone_from(choices),
            Action::StartClock => self.start_again(TimerOrder::ByDeadline),
            _ => self.setting = None,
        }
        observer.begins(&self.world, action);
        let on_step = |server, input: &Input, outputs: &[Output]| {
            observer.steps(server, input, outputs);
        };
        self.step_time = self.step_time + Span::from_secs(1);
        step_log::set_time(Some(self.step_time));
        if *action == Action::FirstStart {
            step_log::clear();
            self.start_again(TimerOrder::timed_if(self.world.is_timed()));
        } else {
            self.world.apply_with(action, on_step, |n| cursor.next_choice(n));
        }
        step_log::set_time(None);
        observer.ends(&self.world);
    }

    /// Replaces the initial world with the one that the opening actions so far describe.
    fn start_again(&mut self, timer_order: TimerOrder) {
        let Some(setting) = &self.setting else { return };
        let mut cursor =
            ChoiceCursor { recorded: &self.start_choices, position: 0, all_in_range: true };
        self.world =
            StartingWorld::new(setting, timer_order).finish(&mut |n| cursor.next_choice(n));
    }

    /// Returns whether the `actions` of an untimed log are possible with a clock, by waiting for each timer.
    pub(super) fn can_follow_with_clock(
        mut self,
        actions: impl Iterator<Item = ChosenAction>,
    ) -> bool {
        self.take(&ChosenAction::plain(Action::StartClock), &mut ());
        for chosen in actions {
            while matches!(chosen.action, Action::Elapse(id, timer) if self.world.is_early(id, timer))
            {
                if !self.world.apply(&Action::Wait) {
                    return false;
                }
            }
            self.take(&chosen, &mut ());
        }
        true
    }

    /// Returns the time that passes in `action`, if any.
    pub(super) fn duration_of(&self, action: &Action) -> Option<Span> {
        self.world.time_to_next_deadline().filter(|_| *action == Action::Wait)
    }

    fn reduce(&mut self) {
        if self.use_reductions {
            // Unlike the model checker's reductions, these do not renumber the servers' rounds of
            // requests for help, because logs refer to the real numbers.
            Reductions::FOR_REPLAY.canonicalize(&mut self.world);
        }
    }

    fn check_invariants(&mut self) -> Result<(), Violation> {
        invariants::check_safety_with(&self.world, &mut self.exemptions)
    }

    /// Performs a random walk and appends its actions to `lines`.
    fn walk_randomly(
        &mut self,
        tail: RandomTail,
        start: &LogStart,
        lines: &mut Vec<ActionLine>,
        observer: &mut impl ReplayObserver,
    ) -> Result<(), Violation> {
        let mut rng = RandomStreams::new(tail.seed, 0).stream("tail");
        let mut budget = start.setting.budget;
        for _ in 0..tail.steps {
            self.world.set_budget(budget);
            let random_number = rng.next_u64() as u32;
            let Some(action) =
                ActionWeights::OCCASIONAL_FAULTS.choose(&self.world.enabled(), random_number)
            else {
                break;
            };
            // Apply the action to a copy first, to sample its random choices and find the remaining
            // budget.
            let mut world = self.world.clone();
            let mut choices = Vec::new();
            world.apply_choosing(&action, |n| {
                choices.push(rng.below(n));
                choices[choices.len() - 1]
            });
            budget = world.budget();
            let chosen = ChosenAction { action, choices };
            lines.push(self.line(&chosen));
            self.take(&chosen, observer);
            self.check_invariants()?;
        }
        Ok(())
    }

    /// Runs the world to quiescence and appends the actions to `actions`. `observer` sees them only
    /// if they end in a violation, and sees only one round of those that repeat.
    pub(super) fn run_to_quiescence(
        &mut self,
        actions: &mut Vec<Action>,
        observer: &mut impl ReplayObserver,
    ) -> Result<(), (ViolationPoint, Violation)> {
        let mut world = self.world.clone();
        // As the model checker does, let work in progress, such as message deliveries, finish
        // before any repair.
        let idle_result =
            if self.use_reductions { walk::run_until_idle(&mut world, actions) } else { Ok(()) };
        let result = idle_result.and_then(|()| walk::run_to_quiescence(&mut world, actions));
        let result =
            result.and_then(|()| invariants::check_quiescent_with(&world, &mut self.exemptions));
        let is_safety_violation =
            invariants::check_safety_with(&world, &mut self.exemptions).is_err();
        if result.is_err() {
            self.world.set_budget(walk::SETTLE_BUDGET);
            let count = if is_safety_violation {
                actions.len()
            } else {
                count_until_repetition(&self.world, actions)
            };
            for &action in &actions[..count] {
                self.apply_observed(&ChosenAction::plain(action), observer);
            }
        }
        let point =
            if is_safety_violation { ViolationPoint::WayToRest } else { ViolationPoint::Rest };
        result.map_err(|violation| (point, violation))
    }
}

/// Returns the number of `actions` from `world` up to the last new state. If more follow, it includes the one that
/// closes the cycle.
fn count_until_repetition(world: &World, actions: &[Action]) -> usize {
    /// A counter in a message makes every state new.
    const MAX_ACTIONS: usize = 100;
    let mut world = world.clone();
    let mut states = vec![world.clone()];
    let mut count = 0;
    for (index, action) in actions.iter().enumerate() {
        world.apply(action);
        world.set_budget(walk::SETTLE_BUDGET);
        if !states.contains(&world) {
            if states.len() > MAX_ACTIONS {
                return index;
            }
            states.push(world.clone());
            count = index + 1;
        }
    }
    actions.len().min(count + 1)
}

/// Replays the lines of a log, skipping those whose action is not enabled. Then adds a random walk
/// if `tail` is given, and runs the world to quiescence. Stops at the first violation.
pub fn replay(
    start: &LogStart,
    lines: &[ActionLine],
    tail: Option<RandomTail>,
    observer: &mut impl ReplayObserver,
) -> ReplayResult {
    replay_and_count(start, lines, tail, observer).0
}

/// Like [`replay`], and counts the exemptions that the faxes have needed.
pub(crate) fn replay_and_count(
    start: &LogStart,
    lines: &[ActionLine],
    tail: Option<RandomTail>,
    observer: &mut impl ReplayObserver,
) -> (ReplayResult, ExemptionCounts) {
    let mut replayer = Replayer::new(start);
    let lines_taken = Vec::new();
    let skipped = Vec::new();
    let quiescence_actions = Vec::new();
    let mut result = ReplayResult {
        taken: lines_taken,
        of_log: 0,
        skipped,
        calm: quiescence_actions,
        broken: None,
    };
    let verdict = (|| {
        let in_tail = |violation| (ViolationPoint::Tail, violation);
        let first_action = lines.first().and_then(|line| replayer.find(line));
        if first_action.is_none_or(|chosen| chosen.action != Action::FirstStart) {
            // A protocol's own invariant may fail before anything has happened.
            replayer.check_invariants().map_err(|violation| (ViolationPoint::Rest, violation))?;
        }
        for (index, line) in lines.iter().enumerate() {
            let Some(found) = replayer.find(line) else {
                let applied_count = result.taken.len();
                let suggestion = replayer.suggest_action(line);
                result.skipped.push(SkippedLine {
                    line: index,
                    after: applied_count,
                    near: suggestion,
                });
                continue;
            };
            result.taken.push(replayer.line(&found));
            result.of_log += 1;
            replayer.take(&found, observer);
            replayer
                .check_invariants()
                .map_err(|violation| (ViolationPoint::Line(index), violation))?;
        }
        if let Some(tail) = tail {
            replayer.walk_randomly(tail, start, &mut result.taken, observer).map_err(in_tail)?;
        }
        replayer.run_to_quiescence(&mut result.calm, observer)
    })();
    result.broken = verdict.err();
    (result, replayer.exemptions.counts())
}

/// Supplies the random choices recorded in a line, defaulting to the first option.
struct ChoiceCursor<'a> {
    recorded: &'a [u32],
    /// The number of choices made so far.
    position: usize,
    /// Whether every choice so far was less than its number of options.
    all_in_range: bool,
}

impl ChoiceCursor<'_> {
    /// Returns the index of the option to take, out of `n` options.
    fn next_choice(&mut self, n: u32) -> u32 {
        let choice = self.recorded.get(self.position).copied().unwrap_or(0);
        self.position += 1;
        self.all_in_range &= choice < n;
        if choice < n { choice } else { 0 }
    }
}
