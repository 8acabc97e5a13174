//! Prepares the counterexamples of the model checker and the fuzzer for people: the event log, the
//! sequence chart, and the files that reproduce them.

use super::chart_image::draw_svg;
use super::checked_run::CheckedRun;
use super::replay::recorder::ReplayRecorder;
use super::replay::source::{self, RecordedReplay};
use super::{TraceError, TraceSource as _, story};
use crate::base::ids::JobId;
use crate::base::words::pluralise;
use crate::node::systems::step_log::{Detail, StepLog};
use crate::node::systems::{Policy, crash};
use crate::report::format::{self, shell_quote};
use crate::report::invariants;
use crate::report::page::violation::ViolationReport;
use crate::scenario::{ActionLog, Scenario};
use crate::simulation;
use crate::verify::check::{CounterexampleTrace, Step};
use crate::verify::fuzz::campaign::DETERMINISM;
use crate::verify::fuzz::plan::BaseNetwork;
use crate::verify::fuzz::scenario_trial::{self, Scope};
use crate::verify::fuzz::shrink::{Counterexample, shrink};
use crate::verify::invariants::{
    DELIVERED_ONCE, EVERY_JOB_COMPLETES, NO_JOB_LOST, NO_RESOURCE_LEAKED, REPORTED_ONCE, Violation,
};
use crate::verify::log::{self, ActionLine, LogStart, format_comment};
use crate::verify::replay::replay;

/// The number of lines shown from the start and from the end of a long story.
const HEAD_AND_TAIL_LINES: (usize, usize) = (15, 30);
/// The most characters of an invariant's name in the name of a file.
const MAX_NAME_CHARS: usize = 60;

const TIMER_ORDER_HINT: &str = "Here a timer fires before one that is due earlier. If the protocol relies on their order, use \
    `--timed`, or `timed = true` in `check`";

/// Returns the lines of a counterexample's story that a console shows.
pub(crate) fn shortened_events(story: &[String]) -> Vec<String> {
    let (head, tail) = HEAD_AND_TAIL_LINES;
    let events = events(story);
    let last_lines = &events[events.len().saturating_sub(tail)..];
    let round = if events.len() > head + tail { length_of_round(last_lines) } else { None };
    story::without_middle(events.to_vec(), (head, round.unwrap_or(tail)))
}

/// Returns the number of sentences that `lines` keep repeating, if they do.
fn length_of_round(lines: &[String]) -> Option<usize> {
    // Two spaces separate a sentence from its time.
    let sentences: Vec<_> =
        lines.iter().map(|line| line.trim_start().split_once("  ").map(|(_, text)| text)).collect();
    (1..=lines.len() / 2).find(|&length| sentences[length..] == sentences[..lines.len() - length])
}

/// Returns a counterexample's story without the closing sentence, which repeats the verdict.
pub(crate) fn events(story: &[String]) -> &[String] {
    &story[..story.len().saturating_sub(1)]
}

/// A program's own invariant is about its state. That of a Rust node is too long to show unasked.
fn start_step_log(policy: &Policy, violation: &Violation) -> StepLog {
    let shows_states =
        policy.program().is_some() && policy.own_invariants().contains(&violation.invariant);
    StepLog::start(match violation.invariant {
        _ if shows_states => Detail::States,
        NO_JOB_LOST => Detail::Deletions,
        _ => Detail::Outputs,
    })
}

/// Returns the comment that opens a counterexample's file if a program implements `policy`.
fn node_comment(policy: &Policy) -> String {
    let Some(program) = policy.program() else { return String::new() };
    let node = shell_quote(&format!("{}={}", policy.name(), program.command));
    format_comment(format_args!("This needs --node {node}"))
}

/// Describes a counterexample of the search. Its first file is the log.
pub(crate) fn of_search(
    trace: &CounterexampleTrace,
    policy_name: &str,
) -> Result<ViolationReport, TraceError> {
    let Violation { invariant, what } = trace.violation.clone();
    // A protocol's own invariant may have any name.
    let words =
        invariant.split(|char: char| !char.is_alphanumeric()).filter(|word| !word.is_empty());
    let words = words.collect::<Vec<_>>().join("-");
    let stem = format!("{}-{words:.MAX_NAME_CHARS$}", policy_name.replace('/', "-"));
    let text = node_comment(&trace.setting.policy) + &trace.log();
    let (start, lines) = log::parse(&ActionLog::parse(&stem, &text)?)?;
    let ToldLog { chart, story, last_step } = tell_log(&start, &lines, &trace.violation)?;
    let mut files = vec![(format!("{stem}.log"), text)];
    files.extend(chart.clone().map(|chart| (format!("{stem}.svg"), chart)));
    // The event log and a replay number every action, and one transition may have several.
    let steps = trace.steps.iter().flat_map(Step::actions).count() as u64;
    let recovery = if u64::from(last_step) > steps { ", and then the recovery" } else { "" };
    let mut told =
        vec![format!("Shortest counterexample: {}{recovery}", pluralise(steps, "step", "steps"))];
    told.extend(trace.breaks_order_of_timers().then(|| TIMER_ORDER_HINT.to_owned()));
    let mut actions: Vec<_> = trace.to_string().lines().map(str::to_owned).collect();
    actions.pop();
    Ok(ViolationReport { invariant, what, told, actions, chart, story, files })
}

/// The replay of a search's log, with any recovery that ends in the violation.
pub(crate) struct ToldLog {
    /// `None` if it is too large.
    chart: Option<String>,
    pub(crate) story: Vec<String>,
    /// The number of the last step that has an event.
    last_step: u32,
}

pub(crate) fn tell_log(
    start: &LogStart,
    lines: &[ActionLine],
    violation: &Violation,
) -> Result<ToldLog, TraceError> {
    let scenario =
        source::naming_scenario(&invariants::chart_title(violation.invariant), &start.setting);
    let mut recorder = ReplayRecorder::new(&scenario);
    let steps = start_step_log(&start.setting.policy, violation);
    replay(start, lines, None, &mut recorder);
    let verdict = invariants::format_violation(violation.invariant, &violation.what);
    let recording = RecordedReplay::new(&scenario, recorder.into_entries(), Some(verdict));
    let story = story::lines_with_steps(&recording, None, steps)?;
    let chart = draw_svg(&recording, None)?.into_complete_text();
    Ok(ToldLog { chart, story, last_step: recording.last_step() })
}

/// Returns the story of a run that ends in `violation`.
pub(crate) fn story_of_run(
    run: &CheckedRun<'_>,
    violation: &Violation,
) -> Result<Vec<String>, TraceError> {
    let policy = run.scenario().configured_policy();
    // Other faxes are often part of the cause, so show them too if there is space.
    let whole = story::lines_with_steps(run, None, start_step_log(&policy, violation))?;
    let job = mentioned_job(violation);
    if job.is_none() || whole.len() <= HEAD_AND_TAIL_LINES.0 + HEAD_AND_TAIL_LINES.1 {
        return Ok(whole);
    }
    let of_job = story::lines_with_steps(run, job, start_step_log(&policy, violation))?;
    Ok(if of_job.is_empty() { whole } else { of_job })
}

/// Shrinks and describes a fuzzed run on `network`, which has the `--set` options `overrides`. The
/// first note is the seed, and the files are the log, the scenario and the chart.
pub(crate) fn of_fuzzed_run(
    (network, overrides): (&BaseNetwork, &[String]),
    original: Counterexample,
    violation: &Violation,
    should_continue: &dyn Fn() -> bool,
) -> Result<ViolationReport, TraceError> {
    let original_size = pluralise(original.plan.actions.len() as u64, "action", "actions");
    // Nondeterminism cannot be reproduced reliably, so such a run is not shrunk.
    let Counterexample { plan, trial } = match violation.invariant {
        DETERMINISM => original,
        _ => shrink(network, original, should_continue),
    };
    let violation = trial.broken.as_ref().unwrap_or(violation);
    let size = plan.actions.len();
    let end = format::span(trial.end.as_secs_f64());
    let title = invariants::chart_title(violation.invariant);
    let scenario = Scenario { title, ..network.apply_plan(&plan)? };
    let run = CheckedRun::new(&scenario, &trial);
    let full_chart = draw_svg(&run, None)?.into_complete_text();
    let job_chart = match mentioned_job(violation) {
        None => None,
        job => draw_svg(&run, job)?.into_complete_text(),
    };
    let seed = plan.seed;
    let comment = node_comment(&scenario.configured_policy());
    let log = format_comment(violation) + &comment + &plan.log(network, overrides);
    let toml = comment
        + &network.text(&plan, &scenario.title)
        + &regression_expectation(violation.invariant, &scenario);
    let mut files = vec![(format!("{seed}.log"), log), (format!("{seed}.toml"), toml)];
    let chart = full_chart.as_ref().or(job_chart.as_ref());
    files.extend(chart.map(|chart| (format!("{seed}.svg"), chart.clone())));
    Ok(ViolationReport {
        invariant: violation.invariant,
        what: violation.what.clone(),
        told: vec![
            format!("seed     {seed}"),
            format!("shrunk   from {original_size} to {size}; last event at {end}"),
        ],
        actions: plan.actions.iter().map(ToString::to_string).collect(),
        chart: job_chart.or(full_chart),
        story: story_of_run(&run, violation)?,
        files,
    })
}

/// Returns an `[[expect]]` table that fails for as long as `scenario` violates the invariant, or an
/// empty string if there is none.
fn regression_expectation(invariant: &str, scenario: &Scenario) -> String {
    let metric = match invariant {
        NO_JOB_LOST => Some("lost"),
        DELIVERED_ONCE | REPORTED_ONCE => Some("duplicates"),
        EVERY_JOB_COMPLETES => Some("in_flight"),
        _ => None,
    };
    if let Some(metric) = metric.filter(|metric| is_above_zero(metric, scenario)) {
        return format!("\n[[expect]]\nthat = \"{metric} == 0\"\nreplications = 1\n");
    }
    let checked = scenario_trial::run(scenario, Scope::All, &mut |_| true);
    let is_violated = checked.is_ok_and(|checked| checked.trial.result.broken.is_some());
    if is_violated { "\n[[expect]]\ninvariants = true\n".to_owned() } else { String::new() }
}

fn is_above_zero(metric: &str, scenario: &Scenario) -> bool {
    let Ok(Some(run)) = crash::catch(|| simulation::run(scenario, &mut (), &mut |_| true)) else {
        return false;
    };
    run.results(scenario)
        .values()
        .iter()
        .any(|value| value.name == metric && value.value > Some(0.0))
}

/// Returns the job that the violation's message names, unless it names several. One of several leaks explains
/// the others.
fn mentioned_job(violation: &Violation) -> Option<JobId> {
    let mut jobs = Vec::new();
    for rest in violation.what.split("job ").skip(1) {
        let number = rest.split(|char: char| !char.is_ascii_digit()).next()?;
        jobs.extend(number.parse().ok().map(JobId));
    }
    jobs.dedup();
    if violation.invariant == NO_RESOURCE_LEAKED {
        jobs.truncate(1);
    }
    if let [job] = jobs[..] { Some(job) } else { None }
}
