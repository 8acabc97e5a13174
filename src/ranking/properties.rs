//! Property tests of the ranking, on generated studies whose true means are known.

use rand::seq::{IndexedRandom as _, SliceRandom as _};
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::series::{AlternativeRuns, Series};
use super::{RankedStudy, Ranking, Standing};
use crate::base::statistics::estimate::Observation;
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::record::alternatives::{Alternative, Dimension, Focus};
use crate::record::conclusion::{DEFAULT_BALANCE, DEFAULT_METRICS, FindingsTable};
use crate::record::metrics::{self, DELIVERED_SHARE};
use crate::record::study::{Finding, StudyMetric, StudyPlan, Variation};
use crate::record::study_targets::{Bound, StudyTarget};
use crate::tests::size::quick_or_full;

const RUNS: usize = 20;
const FAXES: f64 = 1_000.0;
const TARGET: &str = "outgoing.within(10 min)";
const TARGET_LIMIT: f64 = 0.95;
const TIME: &str = "outgoing.delivery_time.p95";

/// The true means of a policy.
#[derive(Clone, Copy, Debug)]
struct Means {
    undelivered: f64,
    on_time: f64,
    on_time_in_peak: f64,
    late: f64,
    seconds: f64,
    balance: f64,
}

impl Means {
    /// The values cluster around the thresholds and the target, so that ties and circles occur.
    fn generate(random: &mut ChaCha8Rng) -> Self {
        Self {
            undelivered: *[0.0, 0.0, 0.7, 1.4, 2.1, 30.0].choose(random).unwrap(),
            on_time: random.random_range(0.945..0.98),
            on_time_in_peak: random.random_range(0.93..0.98),
            late: *[0.0, 0.0, 0.8, 1.6, 20.0].choose(random).unwrap(),
            seconds: random.random_range(100.0..103.0),
            balance: random.random_range(0.9..0.95),
        }
    }

    /// Returns one run, with errors of about a threshold times `noise`.
    fn with_noise(self, noise: f64, random: &mut ChaCha8Rng) -> Self {
        let mut error = || noise * random.random_range(-1.0..=1.0);
        Self {
            undelivered: self.undelivered * (1.0 + error().clamp(-1.0, 1.0)),
            on_time: self.on_time + 0.01 * error(),
            on_time_in_peak: self.on_time_in_peak + 0.01 * error(),
            late: self.late * (1.0 + error().clamp(-1.0, 1.0)),
            seconds: self.seconds + error(),
            balance: self.balance + 0.02 * error(),
        }
    }

    fn value(self, metric: &str) -> f64 {
        match metric {
            DELIVERED_SHARE => 1.0 - self.undelivered / FAXES,
            "undelivered" => self.undelivered,
            TARGET => self.on_time,
            "late" => self.late,
            TIME => self.seconds,
            DEFAULT_BALANCE => self.balance,
            _ => 0.0,
        }
    }

    fn meets_target(self) -> bool {
        self.on_time.min(self.on_time_in_peak) >= TARGET_LIMIT
    }
}

fn metric_names() -> Vec<&'static str> {
    [&DEFAULT_METRICS[..], &[DELIVERED_SHARE, TARGET, TIME]].concat()
}

fn series(values: impl Iterator<Item = f64>) -> Series {
    let mut series = Series::default();
    values.for_each(|value| series.push(Some(Observation { value, weight: None })));
    series
}

fn simulate(means: Means, noise: f64, random: &mut ChaCha8Rng) -> AlternativeRuns {
    let runs: Vec<_> = (0..RUNS).map(|_| means.with_noise(noise, random)).collect();
    let of_metric = |metric: &str| series(runs.iter().map(|run| run.value(metric)));
    AlternativeRuns {
        metrics: metric_names().into_iter().map(of_metric).collect(),
        coverages: vec![Series::default(); metric_names().len()],
        peak_hours: vec![vec![series(runs.iter().map(|run| run.on_time_in_peak))]],
        delivered_share: of_metric(DELIVERED_SHARE),
        undelivered: of_metric("undelivered"),
        ..AlternativeRuns::default()
    }
}

/// Ranks the `policies`, of which the first is the baseline.
fn rank(policies: &[&AlternativeRuns]) -> Ranking {
    let study_metric = |name: &str| StudyMetric {
        name: name.to_owned(),
        unit: "1",
        better: metrics::better(name),
        exact: None,
    };
    let plan = StudyPlan {
        variations: vec![Variation { name: "as it is".to_owned(), set: Vec::new() }],
        policies: (0..policies.len()).map(|index| format!("policy{index}")).collect(),
        baseline: 0,
        metrics: metric_names().into_iter().map(study_metric).collect(),
        batches: 1,
    };
    let mut findings = Vec::new();
    for metric in 0..plan.metrics.len() {
        for (policy, runs) in policies.iter().enumerate() {
            let mean =
                runs.metrics[metric].sample().estimate(false).at_confidence(DEFAULT_CONFIDENCE);
            findings.push(Finding {
                at: [0, policy, metric],
                mean,
                difference: None,
                correlation: None,
            });
        }
    }
    let target = StudyTarget {
        metric: TARGET.to_owned(),
        comparison: Bound::AtLeast,
        limit: TARGET_LIMIT,
        peak_hours: 1,
    };
    let table = FindingsTable {
        added: &[],
        plan: &plan,
        findings: &findings,
        targets: &[],
        limits: &[target],
        partial: &[],
    };
    let study = RankedStudy::new(table, &Focus::default(), &mut |members| {
        Some(members.iter().map(|member| policies[member.policy].clone()).collect())
    });
    study.rankings(Dimension::Policy)[0].clone()
}

fn place_of(ranking: &Ranking, policy: usize) -> usize {
    ranking.places.iter().find(|place| place.member.policy == policy).unwrap().number
}

fn generate_study(noise: f64, random: &mut ChaCha8Rng) -> (Vec<Means>, Vec<AlternativeRuns>) {
    let means: Vec<_> = (0..random.random_range(3..=7)).map(|_| Means::generate(random)).collect();
    let runs = means.iter().map(|&means| simulate(means, noise, random)).collect();
    (means, runs)
}

#[test]
fn no_third_policy_or_other_order_swaps_two_policies_or_changes_their_reason() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let mut shared_places = 0;
    for _ in 0..quick_or_full(15, 150) {
        let (_, runs) = generate_study(2.0, &mut random);
        let ranking = rank(&Vec::from_iter(&runs));
        let mut shuffled: Vec<_> = (0..runs.len()).collect();
        shuffled.shuffle(&mut random);
        let other = rank(&shuffled.iter().map(|&policy| &runs[policy]).collect::<Vec<_>>());
        for (position, &policy) in shuffled.iter().enumerate() {
            let is_leader = |ranking: &Ranking, policy| {
                ranking.leaders.contains(&Alternative { variation: 0, policy })
            };
            assert_eq!(place_of(&other, position), place_of(&ranking, policy));
            assert_eq!(is_leader(&other, position), is_leader(&ranking, policy));
        }
        for (position, above) in ranking.places.iter().enumerate() {
            for below in &ranking.places[position + 1..] {
                let pair = rank(&[&runs[below.member.policy], &runs[above.member.policy]]);
                assert!(above.number == below.number || place_of(&pair, 1) < place_of(&pair, 0));
                shared_places += usize::from(above.number == below.number);
            }
        }
        for win in &ranking.behind {
            let pair = rank(&[&runs[win.loser().policy], &runs[win.winner().policy]]);
            assert_eq!(pair.behind[0].loser().policy, 0);
            assert_eq!(pair.behind[0].metric(), win.metric());
        }
    }
    assert!(shared_places > 0, "some studies should have a circle");
}

#[test]
fn policy_that_is_nowhere_worse_and_clearly_better_never_ranks_lower() {
    let mut random = ChaCha8Rng::seed_from_u64(2);
    for _ in 0..quick_or_full(30, 300) {
        let (means, mut runs) = generate_study(2.0, &mut random);
        let mut worse = means[0];
        match random.random_range(0..4) {
            0 => worse.undelivered += 5.0,
            1 => worse.on_time_in_peak = 0.8,
            2 => worse.late += 5.0,
            _ => worse.seconds += 5.0,
        }
        // Both get the same random numbers, as in a study.
        runs[1] = simulate(worse, 2.0, &mut random.clone());
        runs[0] = simulate(means[0], 2.0, &mut random);
        let ranking = rank(&Vec::from_iter(&runs));
        assert!(place_of(&ranking, 0) <= place_of(&ranking, 1), "{means:?}");
        let pair = rank(&[&runs[0], &runs[1]]);
        assert_eq!(pair.leaders, [Alternative { variation: 0, policy: 0 }]);
        assert!(pair.judgements.iter().any(|judgement| judgement.standing == Standing::Worse));
    }
}

#[test]
fn meeting_the_target_never_ranks_below_missing_it_without_a_loss_of_faxes() {
    let mut random = ChaCha8Rng::seed_from_u64(3);
    let studies = quick_or_full(30, 300);
    let mut pairs = 0;
    for _ in 0..studies {
        let (means, runs) = generate_study(0.0, &mut random);
        let ranking = rank(&Vec::from_iter(&runs));
        for (meeting, own) in means.iter().enumerate().filter(|(_, means)| means.meets_target()) {
            for (missing, other) in means.iter().enumerate() {
                if !other.meets_target() && own.undelivered < other.undelivered + 1.0 {
                    assert!(
                        place_of(&ranking, meeting) <= place_of(&ranking, missing),
                        "{means:?}"
                    );
                    pairs += 1;
                }
            }
        }
    }
    assert!(pairs > studies, "{pairs}");
}

#[test]
#[ignore = "needs hundreds of studies to tell a rate of 5 %"]
fn true_means_seldom_overturn_a_sole_winner() {
    let mut random = ChaCha8Rng::seed_from_u64(4);
    let mut sole_winners = 0;
    let mut overturned = 0;
    for _ in 0..600 {
        let (means, runs) = generate_study(2.0, &mut random);
        let ranking = rank(&Vec::from_iter(&runs));
        let [winner] = ranking.contenders()[..] else { continue };
        let exact: Vec<_> = means.iter().map(|&means| simulate(means, 0.0, &mut random)).collect();
        sole_winners += 1;
        overturned += usize::from(!rank(&Vec::from_iter(&exact)).leaders.contains(&winner));
    }
    assert!(
        sole_winners > 100 && 20 * overturned <= sole_winners,
        "{overturned} of {sole_winners}"
    );
}

#[test]
fn equal_policies_with_independent_runs_seldom_get_a_sole_winner_or_fail_the_gate() {
    const STUDIES: usize = 400;
    let mut random = ChaCha8Rng::seed_from_u64(5);
    let mut sole_winners = 0;
    let mut failed_gates = 0;
    for _ in 0..STUDIES {
        let means = Means::generate(&mut random);
        let ranking =
            rank(&[&simulate(means, 3.0, &mut random), &simulate(means, 3.0, &mut random)]);
        sole_winners += usize::from(ranking.contenders().len() == 1);
        failed_gates += usize::from(
            ranking.judgements.iter().any(|judgement| judgement.standing == Standing::Worse),
        );
    }
    assert!(
        10 * sole_winners <= STUDIES && 20 * failed_gates <= STUDIES,
        "{sole_winners}, {failed_gates}"
    );
}
