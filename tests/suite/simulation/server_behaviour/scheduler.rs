//! Compares the calls of generated workloads with those of a direct model of HylaFAX's scheduler:
//! one queue, from which an idle line takes the most urgent fax whose number is free.

use std::fmt::Write as _;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::{INSTANT_SERVER, simulate};

// All times are in milliseconds.
const CALL: u64 = 60_000;
const BUSY_CALL: u64 = 4_000;
const BATCH_WINDOW: u64 = 1_000;
const MAX_DIALS: u32 = 3;
/// The numbers below this one are always busy.
const FIRST_WORKING_NUMBER: usize = 2;
const NUMBERS: usize = 6;

#[derive(Clone, Debug)]
struct Fax {
    /// The time from which the fax may be dialled, or `None` once it is in a call or has ended.
    ready_at: Option<u64>,
    submitted_at: u64,
    number: usize,
    priority: u8,
    dials: u32,
}

#[derive(Debug)]
struct Workload {
    lines: usize,
    turnaround: u64,
    retry_interval: u64,
    faxes_per_call: usize,
    holds_number: bool,
    changes_priority: bool,
    /// In the order of submission.
    faxes: Vec<Fax>,
}

impl Workload {
    fn generate(seed: u64) -> Self {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let mut now = 0;
        let faxes = (0..30).map(|_| {
            // The order of simultaneous events is unspecified, so times are not round.
            now += if rng.random_bool(0.3) {
                rng.random_range(10..300)
            } else {
                rng.random_range(1..90_000)
            };
            let priority = [63, 112, 127, 127, 127, 207, 207][rng.random_range(0..7)];
            let number = rng.random_range(0..NUMBERS);
            Fax { ready_at: Some(now), submitted_at: now, number, priority, dials: 0 }
        });
        let faxes = faxes.collect();
        Self {
            lines: rng.random_range(1..4),
            turnaround: rng.random_range(2_000..20_000),
            retry_interval: rng.random_range(30_000..200_000),
            faxes_per_call: [2, 3, 64][rng.random_range(0..3)],
            holds_number: rng.random_bool(0.7),
            changes_priority: rng.random_bool(0.7),
            faxes,
        }
    }

    fn to_toml(&self) -> String {
        let Self { lines, turnaround, retry_interval, faxes_per_call, .. } = self;
        let mut text = format!(
            "setup-time = '{BUSY_CALL} ms'\n{INSTANT_SERVER}lines = {lines}\nturnaround-before-dial = '{turnaround} ms'\n\
             redial-after-busy = '{retry_interval} ms'\ndials = {MAX_DIALS}\nfaxes-per-call = {faxes_per_call}\n\
             hold-number-during-retry = {}\nretry-changes-priority = {}\n",
            self.holds_number, self.changes_priority
        );
        for number in 0..NUMBERS {
            let busy = u8::from(number < FIRST_WORKING_NUMBER);
            let _ = writeln!(text, "[facsimiles.n{number}]\nbusy = {busy}");
        }
        for Fax { submitted_at, number, priority, .. } in &self.faxes {
            let _ = writeln!(
                text,
                "[[traffic]]\nat = '{submitted_at} ms'\nto = 'n{number}'\npriority = {priority}"
            );
        }
        text
    }

    /// Returns the index of each call's fax with the time at which the call ends, sorted.
    fn expected_calls(&self) -> Vec<(usize, u64)> {
        let mut faxes = self.faxes.clone();
        let mut line_free_at = vec![0; self.lines];
        let mut number_free_at = [0; NUMBERS];
        let mut held_until = [0; NUMBERS];
        let mut calls = Vec::new();
        let mut now = 0_u64;
        let most_urgent = |faxes: &[Fax], is_eligible: &dyn Fn(&Fax) -> bool| {
            (0..faxes.len())
                .filter(|&it| is_eligible(&faxes[it]))
                .min_by_key(|&it| faxes[it].priority)
        };
        loop {
            let next_fax = |timers_until: u64| {
                most_urgent(&faxes, &|fax| {
                    let is_due = |at: u64| at.max(held_until[fax.number]) <= timers_until;
                    fax.ready_at.is_some_and(is_due) && number_free_at[fax.number] <= now
                })
            };
            // A line that becomes idle is taken before the timers of the same instant expire.
            let first = next_fax(now.saturating_sub(1)).or_else(|| next_fax(now));
            let line = line_free_at.iter().position(|&at| at <= now);
            let (Some(line), Some(first)) = (line, first) else {
                let ready_times = faxes.iter().filter_map(|fax| fax.ready_at);
                let times = ready_times.chain(line_free_at.iter().copied());
                let Some(next) = times.filter(|&at| at > now).min() else { break };
                now = next;
                continue;
            };
            let number = faxes[first].number;
            let mut end = now + self.turnaround;
            if number < FIRST_WORKING_NUMBER {
                end += BUSY_CALL;
                calls.push((first, end));
                let retry_at = self.fail(&mut faxes[first], end);
                held_until[number] = retry_at.filter(|_| self.holds_number).unwrap_or(0);
            } else {
                let can_join = |fax: &Fax| {
                    fax.number == number && fax.ready_at.is_some_and(|at| at <= now + BATCH_WINDOW)
                };
                let mut next = Some(first);
                for _ in 0..self.faxes_per_call {
                    let Some(index) = next else { break };
                    end += CALL;
                    calls.push((index, end));
                    faxes[index].ready_at = None;
                    next = most_urgent(&faxes, &can_join);
                }
            }
            number_free_at[number] = end;
            line_free_at[line] = end;
        }
        calls.sort_unstable();
        calls
    }

    /// Records a busy signal that ends at `end`, and returns the time of the retry, if any.
    fn fail(&self, fax: &mut Fax, end: u64) -> Option<u64> {
        fax.dials += 1;
        fax.ready_at = (fax.dials < MAX_DIALS).then_some(end + self.retry_interval);
        if self.changes_priority && fax.priority > 190 {
            fax.priority += 1;
        } else if self.changes_priority && (fax.priority - 1) >> 4 == fax.priority >> 4 {
            fax.priority -= 1;
        }
        fax.ready_at
    }
}

#[test]
fn calls_match_a_direct_model_of_the_scheduler() {
    for seed in 0..150 {
        let workload = Workload::generate(seed);
        for policy in ["conventional", "patent", "hardened"] {
            let (_, log) = simulate(&workload.to_toml(), &[&format!("policy={policy}")]);
            let millis = |at: faxsim::units::Time| (at.as_secs_f64() * 1e3).round() as u64;
            let mut calls: Vec<_> = log
                .calls
                .iter()
                .map(|(call, end)| (call.job.0 as usize - 1, millis(*end)))
                .collect();
            calls.sort_unstable();
            let expected = workload.expected_calls();
            let differences =
                calls.iter().zip(&expected).filter(|(actual, wanted)| actual != wanted);
            let first = differences.min_by_key(|(actual, wanted)| actual.1.min(wanted.1));
            assert_eq!(first, None, "seed {seed} under {policy}: {workload:?}");
            assert_eq!(calls.len(), expected.len(), "seed {seed} under {policy}");
        }
    }
}
