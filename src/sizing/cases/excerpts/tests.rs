use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::*;
use crate::base::statistics::interval::mean_from_moments;
use crate::scenario::{Overrides, parse};
use crate::simulation::measure_probes;
use crate::sizing::cases::criteria::{Period, Targets};
use crate::tests::size::quick_or_full;

const BUSY_HOUR_TARGET: &str = "calls.incoming.answered.busiest_hour >= 99 %";

/// Returns a site of two days whose inbound calls peak at `peak_hour`, and its outbound faxes at
/// 09:00. `extra_toml` is appended to the table of the outbound traffic.
fn site(lines: u32, peak_hour: u32, extra_toml: &str) -> (Scenario, Criteria) {
    let stages = |peak_hour: u32| {
        let rate = |hour| if hour == peak_hour { 60 } else { 20 };
        let stage = |hour| format!("{{ at = \"{hour:02}:00\", rate = \"{} /h\" }}", rate(hour));
        format!("every = \"day\"\nstages = [{}]", (0..24).map(stage).collect::<Vec<_>>().join(", "))
    };
    let text = format!(
        "equipment = \"1993\"\nstart = \"Mon 00:00\"\nlength = \"2 d\"\n[servers.fax]\nlines = {lines}\n[facsimiles.remote]\n\
         lines = 1000\nbusy = 0.1\n[documents.letter]\npages = [\"itu1\", \"itu4\"]\n\
         count = {{ geometric = 2 }}\n[[traffic]]\nfrom = \"remote\"\n{}\n[[traffic]]\n{}\n{extra_toml}",
        stages(peak_hour),
        stages(9),
    );
    let loaded = parse("site.toml", &text, &Overrides::default()).unwrap();
    let claims = vec![loaded.claim(BUSY_HOUR_TARGET).unwrap()];
    let targets = Targets::new(claims);
    let criteria = Criteria::new(&loaded.scenario, &targets, Period::WholeRun);
    (loaded.scenario, criteria)
}

#[test]
fn excerpt_has_the_calls_of_the_full_run_in_its_windows() {
    let mut runs_with_blocking = 0;
    let mut equal_runs = 0;
    let sites = quick_or_full(4, 20);
    for seed in 0..sites {
        let (scenario, criteria) = site(4, 3 + seed, "");
        let plan = ExcerptPlan::new(&scenario, &criteria).unwrap();
        // The busy hour of the calls on each day, and at most one hour with the most faxes.
        assert!((2..=3).contains(&plan.windows.len()));
        let mut checks = plan.criteria.checks.iter();
        let check =
            checks.find(|check| criteria.probes[check.value_probe].window.is_none()).unwrap();
        let full = Scenario { seed: seed.into(), ..scenario };
        let mut excerpt = full.clone();
        excerpt.restrict_traffic_to(&plan.windows);
        assert!(excerpt.simulated_faxes() < full.simulated_faxes() / 5.0);
        let [full, excerpt] = [full, excerpt].map(|scenario| {
            let values = measure_probes(&scenario, &criteria.probes, None, &mut (), &mut |_| true);
            check.observe(&values.unwrap()).unwrap()
        });
        runs_with_blocking += u32::from(full.value < 1.0);
        equal_runs += u32::from(full == excerpt);
    }
    // The runs differ only if the lead-in has not absorbed the idle start.
    let most = sites * 3 / 4;
    assert!(runs_with_blocking >= most && equal_runs >= most, "{runs_with_blocking}, {equal_runs}");
}

#[test]
fn deferred_faxes_and_random_faults_rule_out_excerpts() {
    let random_fault = "[[faults]]\npart = \"fax\"\nmean-time-to-failure = \"9 d\"\n\
                        mean-time-to-repair = \"1 h\"";
    for extra_toml in ["send-at = \"18:00\"", "hours = \"Mon-Fri 08:00-18:00\"", random_fault] {
        let (scenario, criteria) = site(4, 10, extra_toml);
        assert!(ExcerptPlan::new(&scenario, &criteria).is_none(), "{extra_toml}");
    }
}

#[test]
fn interval_covers_the_mean_of_full_runs_however_wrong_the_excerpts_are() {
    let check =
        TargetCheck { target: 0, value_probe: 0, weight_probe: Some(1), ..TargetCheck::default() };
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    let mut covered = 0;
    for _ in 0..1_000 {
        let bias = rng.random_range(0.0..0.2);
        let noise = rng.random_range(0.001..0.1);
        let mut full_runs = Vec::new();
        let mut excerpts = Vec::new();
        for run in 0..100 {
            let value = rng.random_range(0.3..0.5);
            let calls = rng.random_range(50.0..150.0);
            let excerpt_value = value - bias + rng.random_range(-noise..noise);
            excerpts.push(RunRow::from_iter([Some(excerpt_value), Some(calls)]));
            full_runs.extend((run < 10).then(|| RunRow::from_iter([Some(value), Some(calls)])));
        }
        let estimate = CorrectedEstimate::new(&check, &full_runs, &excerpts).unwrap();
        let excess = mean_from_moments(&estimate.moments().excess_over(0.4), 0.95)
            .unwrap()
            .interval
            .unwrap();
        covered += u32::from((excess.low..=excess.high).contains(&0.0));
    }
    // 950 are expected, with a standard deviation of 7.
    assert!((930..=990).contains(&covered), "{covered}");
}
