//! Tests of the distributions: moments, goodness of fit and golden values.

use proptest::prelude::*;

use super::*;
use crate::base::engine::streams::RandomStreams;

const SAMPLES: u32 = 200_000;

/// Returns test cases as (name, distribution, mean, variance). A name also seeds its case's random
/// stream. In the names, "of many" means many stages, "of one" a coefficient of variation or a mean
/// of 1, and "of age" a failure rate that falls with age.
fn known_distributions() -> Vec<(&'static str, Distribution, f64, f64)> {
    let weibull_variance = |shape: f64, mean: f64| {
        let unit_scale_mean = libm::tgamma(1.0 + 1.0 / shape);
        mean * mean * (libm::tgamma(1.0 + 2.0 / shape) / (unit_scale_mean * unit_scale_mean) - 1.0)
    };
    vec![
        ("constant", Distribution::Constant(2.5), 2.5, 0.0),
        ("uniform", Distribution::Uniform { low: 1.0, high: 4.0 }, 2.5, 0.75),
        ("exponential", Distribution::Exponential { mean: 300.0 }, 300.0, 90_000.0),
        ("erlang", Distribution::Erlang { stages: 3, mean: 6.0 }, 6.0, 12.0),
        ("erlang of many", Distribution::Erlang { stages: 40, mean: 2.0 }, 2.0, 0.1),
        ("hyperexponential", Distribution::Hyperexponential { mean: 5.0, cv: 2.0 }, 5.0, 100.0),
        (
            "hyperexponential of one",
            Distribution::Hyperexponential { mean: 5.0, cv: 1.0 },
            5.0,
            25.0,
        ),
        ("lognormal", Distribution::Lognormal { mean: 5.0, cv: 0.5 }, 5.0, 6.25),
        (
            "weibull",
            Distribution::Weibull { shape: 1.5, mean: 3.0 },
            3.0,
            weibull_variance(1.5, 3.0),
        ),
        (
            "weibull of age",
            Distribution::Weibull { shape: 0.7, mean: 3.0 },
            3.0,
            weibull_variance(0.7, 3.0),
        ),
        ("geometric", Distribution::Geometric { mean: 2.5 }, 2.5, 3.75),
        ("geometric of one", Distribution::Geometric { mean: 1.0 }, 1.0, 0.0),
        (
            "empirical",
            Distribution::Empirical { values: vec![(1.0, 7.0), (2.0, 2.0), (10.0, 1.0)] },
            2.1,
            7.09,
        ),
    ]
}

#[test]
fn sample_means_and_variances_match_theory() {
    let sample_count = f64::from(SAMPLES);
    for (name, distribution, mean, variance) in known_distributions() {
        assert!((distribution.mean() - mean).abs() < 1e-12, "{name}");
        let mut stream = RandomStreams::new(1993, 0).stream(name);
        // The moments are taken about the theoretical mean.
        let mut first_moment = 0.0;
        let mut second_moment = 0.0;
        let mut fourth_moment = 0.0;
        for _ in 0..SAMPLES {
            let deviation = distribution.sample(&mut stream) - mean;
            let square = deviation * deviation;
            first_moment += deviation / sample_count;
            second_moment += square / sample_count;
            fourth_moment += square * square / sample_count;
        }
        let std_error = (variance / sample_count).sqrt();
        assert!(
            first_moment.abs() <= 4.0 * std_error,
            "{name}: mean off by {first_moment}, error {std_error}"
        );
        let std_error =
            ((fourth_moment - second_moment * second_moment).max(0.0) / sample_count).sqrt();
        let variance_error = second_moment - variance;
        assert!(
            variance_error.abs() <= 4.0 * std_error,
            "{name}: variance off by {variance_error}, error {std_error}"
        );
    }
}

/// Kolmogorov-Smirnov test: applying a distribution's CDF to its own samples gives uniform values.
#[test]
fn samples_pass_kolmogorov_smirnov_test() {
    const SAMPLE_COUNT: usize = 20_000;
    let lognormal_cdf = |x: f64| {
        let log_variance = libm::log1p(0.25);
        let z_score = (libm::log(x / 5.0) + log_variance / 2.0) / log_variance.sqrt();
        0.5 * libm::erfc(-z_score / std::f64::consts::SQRT_2)
    };
    let weibull_cdf = |x: f64| {
        let scale = 3.0 / libm::tgamma(1.0 + 1.0 / 1.5);
        1.0 - libm::exp(-libm::pow(x / scale, 1.5))
    };
    let erlang_cdf = |x: f64| {
        let scaled = x / 2.0;
        1.0 - libm::exp(-scaled) * (1.0 + scaled + scaled * scaled / 2.0)
    };
    let distributions: [(Distribution, &dyn Fn(f64) -> f64); 4] = [
        (Distribution::Exponential { mean: 3.0 }, &|x| 1.0 - libm::exp(-x / 3.0)),
        (Distribution::Lognormal { mean: 5.0, cv: 0.5 }, &lognormal_cdf),
        (Distribution::Weibull { shape: 1.5, mean: 3.0 }, &weibull_cdf),
        (Distribution::Erlang { stages: 3, mean: 6.0 }, &erlang_cdf),
    ];
    for (distribution, cdf) in distributions {
        let mut stream = RandomStreams::new(4, 0).stream("shape");
        let mut cdf_values: Vec<f64> =
            (0..SAMPLE_COUNT).map(|_| cdf(distribution.sample(&mut stream))).collect();
        cdf_values.sort_by(f64::total_cmp);
        let sample_count = SAMPLE_COUNT as f64;
        let distance = cdf_values
            .iter()
            .enumerate()
            .map(|(rank, value)| {
                (value - (rank as f64 + 0.5) / sample_count).abs() + 0.5 / sample_count
            })
            .fold(0.0, f64::max);
        // The 99.9th percentile of the Kolmogorov distribution is 1.95.
        assert!(distance * sample_count.sqrt() < 1.95, "{distribution:?} is off by {distance}");
    }
}

#[test]
fn samples_match_golden_values() {
    let bits: Vec<(&str, u64)> = known_distributions()
        .iter()
        .map(|(name, distribution, ..)| {
            let mut stream = RandomStreams::new(1993, 7).stream("golden");
            // The golden values are the second sample of each stream, so they also pin how many
            // random numbers the first one consumes.
            distribution.sample(&mut stream);
            (*name, distribution.sample(&mut stream).to_bits())
        })
        .collect();
    let golden = [
        ("constant", 0x4004_0000_0000_0000),
        ("uniform", 0x3FF0_F55F_CA73_A7C2),
        ("exponential", 0x4092_5850_1E19_40FB),
        ("erlang", 0x4009_D0EC_1F55_B665),
        ("erlang of many", 0x3FFA_E51B_52AD_C7E0),
        ("hyperexponential", 0x3FC7_BCA7_EF5F_A656),
        ("hyperexponential of one", 0x3FD5_0FCE_86E0_E18E),
        ("lognormal", 0x3FFB_1CD0_70B1_9582),
        ("weibull", 0x4020_817C_03B2_62BE),
        ("weibull of age", 0x4030_A521_9151_527F),
        ("geometric", 0x4020_0000_0000_0000),
        ("geometric of one", 0x3FF0_0000_0000_0000),
        ("empirical", 0x3FF0_0000_0000_0000),
    ];
    assert_eq!(bits, golden);
}

#[test]
fn erlang_with_1000_stages_does_not_underflow() {
    let distribution = Distribution::Erlang { stages: 1000, mean: 1.0 };
    let value = distribution.sample(&mut RandomStreams::new(1, 0).stream("many"));
    // The standard deviation is 0.032.
    assert!((0.8..1.2).contains(&value), "{value}");
}

#[test]
fn zero_weight_value_is_never_chosen() {
    // The remainder left by rounding must not go to the value with weight zero.
    let just_below_one = 1.0 - f64::EPSILON / 2.0;
    assert_eq!(weighted_quantile(&[(1, 0.3), (2, 0.7), (3, 0.0)], just_below_one), 2);
}

proptest! {
    #[test]
    fn samples_are_finite_and_non_negative(
        seed: u64,
        mean in 1e-6_f64..1e9,
        cv in 0.0_f64..=1000.0,
        shape in 0.01_f64..=1000.0,
        stages in 1_u32..=1000,
        weighted_values in prop::collection::vec((0.0_f64..1e9, 1e-3_f64..1e9), 1..5),
    ) {
        let distributions = [
            Distribution::Constant(mean),
            Distribution::Uniform { low: mean, high: 2.0 * mean },
            Distribution::Exponential { mean },
            Distribution::Erlang { stages, mean },
            Distribution::Lognormal { mean, cv },
            Distribution::Weibull { shape, mean },
            Distribution::Geometric { mean: 1.0 + mean },
            Distribution::Empirical { values: weighted_values },
        ];
        for distribution in distributions {
            let value = distribution.sample(&mut RandomStreams::new(seed, 0).stream("x"));
            prop_assert!(value >= 0.0 && value.is_finite(), "{:?} gave {}", distribution, value);
            let min_value =
                if matches!(distribution, Distribution::Geometric { .. }) { 1.0 } else { 0.0 };
            prop_assert!(value >= min_value);
        }
    }
}
