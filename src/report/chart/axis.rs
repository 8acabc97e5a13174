//! Axes: their ranges, ticks and labels.

/// A unit of time in which so many seconds are read well, and its length in seconds.
pub(in crate::report) fn unit_of_time(seconds: f64) -> (&'static str, f64) {
    match seconds {
        ..300.0 => ("s", 1.0),
        ..18_000.0 => ("min", 60.0),
        ..432_000.0 => ("h", 3_600.0),
        _ => ("d", 86_400.0),
    }
}

/// Round values between two, about so many: a 1, 2 or 5 followed by noughts apart.
fn ticks(low: f64, high: f64, about: u32) -> Vec<f64> {
    let rough = (high - low) / f64::from(about.max(1));
    if !(rough > 0.0 && rough.is_finite()) {
        return vec![low];
    }
    let power = libm::pow(10.0, libm::floor(libm::log10(rough)));
    let step = [1.0, 2.0, 5.0, 10.0].into_iter().map(|factor| factor * power);
    let step = step.into_iter().find(|step| *step >= rough * 0.999).unwrap_or(power * 10.0);
    let first = (low / step - 1e-9).ceil() as i64;
    let last = (high / step + 1e-9).floor() as i64;
    (first..=last).map(|number| number as f64 * step).collect()
}

/// As [`ticks`], but three at least.
pub(in crate::report) fn enough_ticks(low: f64, high: f64, about: u32) -> Vec<f64> {
    let mut finer = (about..about + 8).map(|about| ticks(low, high, about));
    finer.find(|ticks| ticks.len() >= 3).unwrap_or_else(|| ticks(low, high, about))
}

/// The axis of what is measured.
#[derive(Clone, Copy, Debug)]
pub(in crate::report) struct ValueAxis {
    low: f64,
    high: f64,
    is_logarithmic: bool,
}

impl ValueAxis {
    /// An axis for means, each with the ends of its interval. It is logarithmic if most of them would lie in the lowest fifth of a
    /// linear one. A linear one begins at 0, or with `may_zoom` near the values if these are all far from 0.
    pub(in crate::report) fn new(points: &[[f64; 3]], may_zoom: bool) -> Self {
        let means = || points.iter().map(|[mean, ..]| *mean);
        let least = means().fold(f64::INFINITY, f64::min);
        let low = points.iter().map(|it| it[1]).fold(least, f64::min);
        let high = points.iter().map(|it| it[2]).fold(f64::NEG_INFINITY, f64::max);
        let crowded = means().filter(|mean| *mean < high / 5.0).count();
        if least > 0.0 && high >= least * 10.0 && crowded > 1 && crowded * 2 >= points.len() {
            return Self {
                low: low.max(least / 2.0) / 1.1,
                high: high * 1.1,
                is_logarithmic: true,
            };
        }
        let zooms = may_zoom && low > 0.0 && low >= high * 0.6 && high > low;
        let low = if zooms {
            low - (high - low) * 0.1
        } else if least < 0.0 {
            low
        } else {
            0.0
        };
        let high = if high > low { high + (high - low) * 0.04 } else { low + 1.0 };
        Self { low, high, is_logarithmic: false }
    }

    /// Where a value lies, from 0 to 1.
    pub(in crate::report) fn place(self, value: f64) -> f64 {
        let value = value.clamp(self.low, self.high);
        if self.is_logarithmic {
            return libm::log(value / self.low) / libm::log(self.high / self.low);
        }
        (value - self.low) / (self.high - self.low)
    }

    /// About so many ticks and three at least, each with its label.
    pub(in crate::report) fn ticks(self, about: u32) -> Vec<(f64, String)> {
        let ticks = if self.is_logarithmic {
            let coarse = logarithmic_ticks(self.low, self.high, about + 2);
            if coarse.len() >= 3 {
                coarse
            } else {
                logarithmic_ticks(self.low, self.high, u32::MAX)
            }
        } else {
            enough_ticks(self.low, self.high, about)
        };
        ticks.iter().copied().zip(labels(&ticks)).collect()
    }

    /// The title of the axis.
    pub(in crate::report) fn title(self, what: &str) -> String {
        if self.is_logarithmic { format!("{what} (log scale)") } else { what.to_owned() }
    }
}

/// A number without noughts that say nothing.
fn number(value: f64) -> String {
    if value == 0.0 {
        return "0".to_owned();
    }
    let decimals = (1.0 - libm::floor(libm::log10(value.abs()))).clamp(0.0, 6.0) as usize;
    let text = format!("{value:.decimals$}");
    let text =
        if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { &text };
    text.to_owned()
}

/// Round values between two on a logarithmic scale, about so many at most.
pub(in crate::report) fn logarithmic_ticks(low: f64, high: f64, about: u32) -> Vec<f64> {
    let between = |factors: &[f64]| {
        let [first, last] = [low, high].map(|end| libm::floor(libm::log10(end)) as i32);
        let powers = (first..=last).map(|power| libm::pow(10.0, f64::from(power)));
        let all = powers.flat_map(|power| factors.iter().map(move |factor| factor * power));
        all.filter(|tick| (low * 0.999..=high * 1.001).contains(tick)).collect::<Vec<_>>()
    };
    let fine = between(&[1.0, 2.0, 5.0]);
    if fine.len() <= about as usize { fine } else { between(&[1.0]) }
}

/// What stands at ticks: as many decimals as it takes to tell them apart, and thousands of thousands in short.
pub(in crate::report) fn labels(ticks: &[f64]) -> Vec<String> {
    let most = ticks.iter().fold(0.0, |most: f64, tick| most.max(tick.abs()));
    let step = ticks.windows(2).map(|pair| pair[1] - pair[0]).fold(f64::INFINITY, f64::min);
    if !step.is_finite() {
        return ticks.iter().map(|&tick| number(tick)).collect();
    }
    let units = [(1e12, " T"), (1e9, " G"), (1e6, " M")];
    let (scale, unit) = units.into_iter().find(|(scale, _)| most >= *scale).unwrap_or((1.0, ""));
    let decimals = libm::ceil(-libm::log10(step / scale) - 1e-9).clamp(0.0, 9.0) as usize;
    let label = |tick: &f64| {
        let text = format!("{:.decimals$}", tick / scale);
        let text = match text.split_once('.') {
            Some(_) => text.trim_end_matches('0').trim_end_matches('.'),
            None => &text,
        };
        if ["0", "-0"].contains(&text) { "0".to_owned() } else { format!("{text}{unit}") }
    };
    ticks.iter().map(label).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_of_ticks_differ() {
        assert_eq!(
            labels(&ticks(0.94, 0.97, 6)),
            ["0.94", "0.945", "0.95", "0.955", "0.96", "0.965", "0.97"]
        );
        assert_eq!(labels(&ticks(10.0, 12.0, 4)), ["10", "10.5", "11", "11.5", "12"]);
        assert_eq!(labels(&ticks(0.0, 2e9, 4)), ["0", "0.5 G", "1 G", "1.5 G", "2 G"]);
        assert_eq!(labels(&ticks(0.0, 8.0, 4)), ["0", "2", "4", "6", "8"]);
        assert_eq!(labels(&logarithmic_ticks(1.0, 1000.0, 5)), ["1", "10", "100", "1000"]);
        assert_eq!(logarithmic_ticks(1.0, 50.0, 9), [1.0, 2.0, 5.0, 10.0, 20.0, 50.0]);
    }

    proptest::proptest! {
        #[test]
        fn an_axis_has_three_ticks_and_holds_its_means(
            exponents in proptest::collection::vec(-3.0..5.0_f64, 1..12), spread in 0.0..1.5_f64, about in 3_u32..7,
        ) {
            let point = |exponent: &f64| [1.0, 1.0 - spread, 1.0 + spread].map(|it| it * libm::pow(10.0, *exponent));
            let points: Vec<_> = exponents.iter().map(point).collect();
            let axis = ValueAxis::new(&points, true);
            let mut labels: Vec<_> = axis.ticks(about).into_iter().map(|(_, label)| label).collect();
            labels.dedup();
            proptest::prop_assert!(labels.len() >= 3, "{axis:?}: {labels:?}");
            proptest::prop_assert!(points.iter().all(|[mean, ..]| (axis.low..=axis.high).contains(mean)));
        }
    }

    #[test]
    fn curves_that_would_coincide_get_a_log_scale() {
        let axis = |means: [f64; 4]| ValueAxis::new(&means.map(|mean| [mean; 3]), true);
        assert!(axis([300.0, 320.0, 400.0, 9_000.0]).is_logarithmic);
        assert!(!axis([300.0, 3_000.0, 6_000.0, 9_000.0]).is_logarithmic);
        assert!(!axis([0.0, 320.0, 400.0, 9_000.0]).is_logarithmic, "it has no place for 0");
    }

    #[test]
    fn ticks_are_round_and_inside() {
        assert_eq!(ticks(0.0, 10.0, 5), [0.0, 2.0, 4.0, 6.0, 8.0, 10.0]);
        assert_eq!(ticks(0.0, 0.3, 3).len(), 4);
        assert_eq!(ticks(3.0, 47.0, 4), [20.0, 40.0]);
        assert_eq!(ticks(1.0, 1.0, 4), [1.0]);
    }

    #[test]
    fn numbers_have_no_noughts_that_say_nothing() {
        let cases = [(0.0, "0"), (40.0, "40"), (0.5, "0.5"), (0.25, "0.25"), (1200.0, "1200")];
        for (value, words) in cases {
            assert_eq!(number(value), words);
        }
    }
}
