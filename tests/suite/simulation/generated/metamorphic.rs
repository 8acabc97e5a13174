//! Metamorphic tests: on generated sites, a change that cannot matter changes no outcome.
//! `relations` has the changes and their preconditions.

use std::collections::BTreeMap;
use std::ops::Range;

use super::relations::{self, Agreement, Relation, SitePair, replace_all};
use super::sites::Site;
use crate::support::seeds::first_seed;
use crate::support::size::{first_if_quick, quick_or_full};
use faxsim::internals::engine::RandomStreams;
use faxsim::internals::outline::Outline;
use faxsim::internals::verify::fuzz::Sampler;
use faxsim::scenario::Scenario;
use faxsim::simulation;

/// Each relation, with the number of sites on which to try it.
const RELATIONS: [(&str, Relation, usize); 9] = [
    ("rename parts", relations::rename_parts, 40),
    ("rename everything", relations::rename_everything, 8),
    ("split a trunk", relations::split_trunk, 80),
    ("add channels", relations::add_channels, 40),
    ("remove trunks", relations::remove_trunks, 40),
    ("add unused parts", relations::add_unused_parts, 40),
    ("split a source", relations::split_source, 8),
    ("shift weekdays", relations::shift_weekdays, 40),
    ("shift by a week", relations::shift_by_week, 15),
];

/// The metrics whose means are compared if two sites draw different random numbers, as parts of
/// their names.
const SAMPLED_METRICS: [&str; 14] = [
    ".offered",
    ".delivered",
    ".rejected",
    ".failed",
    ".lost",
    "late",
    "duplicates",
    ".delivery_time.mean",
    "wait.mean",
    "calls.incoming.answered",
    "takeovers.share",
    ".lines_busy.mean",
    ".channels_busy.mean",
    "availability.weighted",
];

/// A difference of means counts only if it appears in a small sample, and again in a large,
/// independent one. Each stage has its seeds and its limit in standard errors. Together they give
/// about one false alarm in a hundred million comparisons.
const STAGES: [(Range<u64>, f64); 2] = [(0..16, 2.5), (100..400, 5.0)];

type Metrics = BTreeMap<String, Option<f64>>;

fn load(site: &Site) -> Scenario {
    match site.load() {
        Ok(loaded) => loaded.scenario,
        Err(error) => panic!("{error}\n{}", site.0),
    }
}

fn measure(scenario: &Scenario) -> Metrics {
    let run = simulation::run(scenario, &mut (), &mut |_| true).expect("the run ends");
    let values = run.results(scenario).values();
    values.into_iter().map(|metric| (metric.name, metric.value)).collect()
}

/// Runs both sites of a pair, and matches their metrics.
struct Comparison<'p> {
    pair: &'p SitePair,
    scenarios: [Scenario; 2],
}

impl Comparison<'_> {
    /// Returns the values of each metric that must agree, before and after the change.
    fn run(&mut self, seed_offset: u64) -> Vec<(String, [Option<f64>; 2])> {
        let [before, after] = self.scenarios.each_mut().map(|scenario| {
            scenario.seed += seed_offset;
            let metrics = measure(scenario);
            scenario.seed -= seed_offset;
            metrics
        });
        let mut matched = Vec::new();
        for (name, old) in before {
            let is_ignored = self.pair.ignored.iter().any(|text| name.contains(text));
            if let Some(&new) = after.get(&replace_all(&name, &self.pair.renamed))
                && !is_ignored
            {
                matched.push((name, [old, new]));
            }
        }
        assert!(matched.len() > 150, "the sites have their metrics in common");
        matched
    }

    fn exact_differences(&mut self) -> Vec<String> {
        let mut differences = Vec::new();
        for (name, values) in self.run(0) {
            let is_equal = match values {
                // The order of a summation may change.
                [Some(old), Some(new)] => (old - new).abs() <= 1e-9 * old.abs().max(1.0),
                [old, new] => old == new,
            };
            if !is_equal {
                differences.push(format!("{name}: {values:?}"));
            }
        }
        differences
    }

    /// Returns the metrics whose means differ by more than `limit` standard errors.
    fn sampled_differences(&mut self, seeds: Range<u64>, limit: f64) -> Vec<String> {
        let mut samples: BTreeMap<String, Vec<f64>> = BTreeMap::new();
        for seed in seeds {
            for (name, values) in self.run(seed) {
                if let [Some(old), Some(new)] = values
                    && SAMPLED_METRICS.iter().any(|text| name.contains(text))
                {
                    samples.entry(name).or_default().push(new - old);
                }
            }
        }
        samples.retain(|_, differences| is_significant(differences, limit));
        samples.into_keys().collect()
    }

    fn differences(&mut self) -> Vec<String> {
        if self.pair.agreement == Agreement::Exact {
            return self.exact_differences();
        }
        let [(small_sample, first_limit), (large_sample, second_limit)] = STAGES;
        let mut suspects = self.sampled_differences(small_sample, first_limit);
        if !suspects.is_empty() {
            let confirmed = self.sampled_differences(large_sample, second_limit);
            suspects.retain(|name| confirmed.contains(name));
        }
        suspects
    }
}

/// Returns whether the mean of `differences` is more than `limit` standard errors from zero.
fn is_significant(differences: &[f64], limit: f64) -> bool {
    let count = differences.len() as f64;
    let mean = differences.iter().sum::<f64>() / count;
    let squares: f64 =
        differences.iter().map(|difference| (difference - mean) * (difference - mean)).sum();
    count >= 10.0 && mean.abs() > limit * (squares / (count - 1.0) / count).sqrt() + 1e-9
}

/// Tries `relation` on the first `site_count` sites from `first_seed` that meet its precondition.
/// Returns the seed, the differences and the sites of each that violates it.
fn violations(relation: Relation, first_seed: u64, site_count: usize) -> Vec<(String, SitePair)> {
    let pair_for = |seed| {
        let site = Site::generate(seed);
        let mut rng = Sampler(RandomStreams::new(seed, 0).stream("relation"));
        Some((seed, relation(&site, &load(&site), &mut rng)?))
    };
    let seeds = first_seed..first_seed + 100 * site_count as u64;
    let pairs: Vec<_> = seeds.filter_map(pair_for).take(site_count).collect();
    assert_eq!(pairs.len(), site_count, "enough sites meet the precondition");
    let mut violations = Vec::new();
    for (seed, pair) in pairs {
        let scenarios = [load(&pair.before), load(&pair.after)];
        let differences = Comparison { pair: &pair, scenarios }.differences();
        if !differences.is_empty() {
            let examples = differences[..differences.len().min(3)].join(", ");
            let policy = &pair.before.0["policy"];
            let count = differences.len();
            violations.push((format!("site {seed}, {policy}: {count} differ: {examples}"), pair));
        }
    }
    violations
}

/// Tries every relation on its number of sites, as changed by `scale`. A failure saves the sites.
fn assert_relations_hold(first_seed: u64, scale: fn(usize) -> usize) {
    let mut report = Vec::new();
    let mut folder = None;
    for (name, relation, site_count) in RELATIONS {
        for (summary, pair) in violations(relation, first_seed, scale(site_count)) {
            let folder = folder.get_or_insert_with(|| tempfile::tempdir().unwrap().keep());
            let path = folder.join(report.len().to_string());
            for (extension, site) in [("before.toml", pair.before), ("after.toml", pair.after)] {
                std::fs::write(path.with_extension(extension), site.0.to_string()).unwrap();
            }
            report.push(format!("{}.*: {name}: {summary}", path.display()));
        }
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
}

#[test]
fn changes_that_cannot_matter_change_nothing() {
    assert_relations_hold(0, |site_count| quick_or_full(site_count.div_ceil(40), site_count));
}

#[test]
fn both_kinds_of_comparison_detect_a_change_that_matters() {
    fn add_load(site: &Site, scenario: &Scenario, rng: &mut Sampler) -> Option<SitePair> {
        let mut pair = relations::split_source(site, scenario, rng)?;
        pair.after.0.insert("load".into(), (Outline::of(scenario).load * 1.3).into());
        Some(pair)
    }
    fn add_setup_time(site: &Site, scenario: &Scenario, rng: &mut Sampler) -> Option<SitePair> {
        let mut pair = relations::rename_parts(site, scenario, rng)?;
        pair.after.0.insert("setup-time".into(), "5 s".into());
        Some(pair)
    }
    for relation in first_if_quick(1, [add_setup_time, add_load]) {
        assert!(violations(relation, 0, 3).len() >= 2);
    }
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn changes_that_cannot_matter_change_nothing_on_many_sites() {
        assert_relations_hold(first_seed(10_000), |site_count| 15 * site_count);
    }
}
