//! Shrinks a fuzzing plan that violates an invariant. Removes actions in chunks of decreasing size,
//! then simplifies the remaining ones, keeping each change only if the same invariant is still
//! violated.

use toml::{Table, Value};

use super::plan::{BaseNetwork, FuzzPlan};
use super::trial::{self, TrialResult};

/// A plan with the result of its run. Normally the run violates an invariant.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The plan.
    pub plan: FuzzPlan,
    /// The result of running the plan.
    pub trial: TrialResult,
}

/// Returns the smallest plan found that violates the same invariant. Calls `should_continue` before
/// every run, and stops early if it returns false.
pub fn shrink(
    network: &BaseNetwork,
    counterexample: Counterexample,
    should_continue: &dyn Fn() -> bool,
) -> Counterexample {
    let mut shrinker = Shrinker { network, best: counterexample, should_continue };
    loop {
        let before = shrinker.best.plan.clone();
        shrinker.remove_actions();
        shrinker.simplify_keys();
        if shrinker.best.plan == before || !(shrinker.should_continue)() {
            return shrinker.best;
        }
    }
}

struct Shrinker<'a> {
    network: &'a BaseNetwork,
    best: Counterexample,
    should_continue: &'a dyn Fn() -> bool,
}

impl Shrinker<'_> {
    /// Runs `plan` and keeps it as the best if it violates the same invariant. Returns whether it
    /// was kept.
    fn try_candidate(&mut self, plan: FuzzPlan) -> bool {
        if plan == self.best.plan || !(self.should_continue)() {
            return false;
        }
        let Ok(trial) = trial::run(self.network, &plan) else { return false };
        let violated_invariant =
            |trial: &TrialResult| trial.broken.as_ref().map(|violation| violation.invariant);
        let violates_same_invariant =
            violated_invariant(&trial) == violated_invariant(&self.best.trial);
        if violates_same_invariant {
            self.best = Counterexample { plan, trial };
        }
        violates_same_invariant
    }

    fn remove_actions(&mut self) {
        let mut chunk_len = self.best.plan.actions.len().div_ceil(2);
        while chunk_len > 0 {
            let mut index = 0;
            while index < self.best.plan.actions.len() {
                let mut plan = self.best.plan.clone();
                plan.actions.drain(index..(index + chunk_len).min(plan.actions.len()));
                if !self.try_candidate(plan) {
                    index += chunk_len;
                }
            }
            chunk_len /= 2;
        }
    }

    /// Removes keys, shortens lists, and rounds or reduces times.
    fn simplify_keys(&mut self) {
        for index in 0..self.best.plan.actions.len() {
            let key_names: Vec<_> = self.best.plan.actions[index].keys.keys().cloned().collect();
            for key in key_names {
                let table = &self.best.plan.actions[index].keys;
                for candidate in simplifications(table, &key) {
                    let mut plan = self.best.plan.clone();
                    plan.actions[index].keys = candidate;
                    if self.try_candidate(plan) {
                        break;
                    }
                }
            }
        }
    }
}

/// Returns copies of `table` in which `key` is simplified, simplest first.
fn simplifications(table: &Table, key: &str) -> Vec<Table> {
    let with_value = |value: Value| {
        let mut table = table.clone();
        table.insert(key.to_owned(), value);
        table
    };
    let mut candidates = Vec::new();
    // Keep `repair-after`, because a run with an unrepaired fault never becomes quiescent. Also
    // keep the sender, recipient and document of a traffic entry (one with `documents`), even
    // though scenarios have defaults for them.
    let is_needed = match key {
        "repair-after" => true,
        "from" | "to" | "documents" => table.contains_key("documents"),
        _ => false,
    };
    if table.len() > 1 && !is_needed {
        let mut table = table.clone();
        table.remove(key);
        candidates.push(table);
    }
    match &table[key] {
        Value::Array(list) if list.len() > 1 => {
            candidates.extend(list.iter().map(|item| with_value(Value::Array(vec![item.clone()]))));
        }
        Value::String(text) => {
            let is_instant = matches!(key, "at" | "send-at");
            let times = simpler_times(text, is_instant);
            candidates
                .extend(times.map(|seconds| with_value(Value::String(format!("{seconds} s")))));
        }
        _ => {}
    }
    candidates
}

/// Returns simpler values, in seconds, for the time in `text`. If the time is a duration rather
/// than an instant, shorter values come first. The last is the time rounded up, unless it is
/// already a whole number. Returns nothing if `text` is not a time in seconds.
fn simpler_times(text: &str, is_instant: bool) -> impl Iterator<Item = f64> {
    let seconds = text.strip_suffix(" s").and_then(|number| number.parse::<f64>().ok());
    seconds.into_iter().flat_map(move |seconds| {
        let shorter = [1.0, (seconds / 2.0).ceil()].into_iter().filter(move |&it| it < seconds);
        let shorter = shorter.filter(move |_| !is_instant);
        shorter.chain((seconds.fract() != 0.0).then_some(seconds.ceil()))
    })
}
