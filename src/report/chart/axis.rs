//! Axes: their ranges, ticks and labels.

/// Returns the most readable unit for a duration of `seconds`: its symbol and its length in
/// seconds.
pub(in crate::report) fn time_unit_for(seconds: f64) -> (&'static str, f64) {
    match seconds {
        ..300.0 => ("s", 1.0),
        ..18_000.0 => ("min", 60.0),
        ..432_000.0 => ("h", 3_600.0),
        _ => ("d", 86_400.0),
    }
}

/// Returns about `target_count` ticks between `low` and `high`, spaced by 1, 2 or 5 times a power
/// of ten.
fn round_ticks(low: f64, high: f64, target_count: u32) -> Vec<f64> {
    let rough_step = (high - low) / f64::from(target_count.max(1));
    if !(rough_step > 0.0 && rough_step.is_finite()) {
        return vec![low];
    }
    let power = libm::pow(10.0, libm::floor(libm::log10(rough_step)));
    let steps = [1.0, 2.0, 5.0, 10.0].into_iter().map(|factor| factor * power);
    let step = steps.into_iter().find(|step| *step >= rough_step * 0.999).unwrap_or(power * 10.0);
    let first = (low / step - 1e-9).ceil() as i64;
    let last = (high / step + 1e-9).floor() as i64;
    (first..=last).map(|multiple| multiple as f64 * step).collect()
}

/// Like [`round_ticks`], but tries finer steps if that gives fewer than three ticks.
pub(crate) fn linear_ticks(low: f64, high: f64, target_count: u32) -> Vec<f64> {
    let mut candidates =
        (target_count..target_count + 8).map(|target_count| round_ticks(low, high, target_count));
    candidates
        .find(|ticks| ticks.len() >= 3)
        .unwrap_or_else(|| round_ticks(low, high, target_count))
}

/// The properties of an axis that a user has set. The rest follows from its values.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct AxisLimits {
    pub(crate) low: Option<f64>,
    pub(crate) high: Option<f64>,
    pub(crate) is_logarithmic: bool,
}

impl AxisLimits {
    pub(in crate::report) fn in_unit(self, size: f64) -> Self {
        Self {
            low: self.low.map(|low| low / size),
            high: self.high.map(|high| high / size),
            ..self
        }
    }

    /// Returns whether such an axis can show `value`.
    pub(in crate::report) fn admits(self, value: f64) -> bool {
        self.low.is_none_or(|low| low <= value)
            && self.high.is_none_or(|high| value <= high)
            && (value > 0.0 || !self.is_logarithmic)
    }
}

/// A linear or logarithmic axis for the values of a metric.
#[derive(Clone, Copy, Debug)]
pub(in crate::report) struct ValueAxis {
    low: f64,
    high: f64,
    is_logarithmic: bool,
}

impl ValueAxis {
    /// Creates an axis for `points`, each a mean with its confidence interval as
    /// `[mean, low, high]`.
    ///
    /// The axis is logarithmic if all means are positive, the values span at least a factor of ten,
    /// and a linear axis would be crowded: at least two thirds of the means, and at least two, would
    /// lie in its lowest tenth. A linear axis starts at 0, unless a mean is negative, or `may_zoom` is
    /// set and all values are far from 0.
    pub(in crate::report) fn new(points: &[[f64; 3]], may_zoom: bool) -> Self {
        let means = || points.iter().map(|[mean, ..]| *mean);
        let min_mean = means().fold(f64::INFINITY, f64::min);
        let low = points.iter().map(|it| it[1]).fold(min_mean, f64::min);
        let high = points.iter().map(|it| it[2]).fold(f64::NEG_INFINITY, f64::max);
        let crowded_count = means().filter(|mean| *mean < high / 10.0).count();
        if min_mean > 0.0
            && high >= min_mean * 10.0
            && crowded_count > 1
            && crowded_count * 3 >= points.len() * 2
        {
            return Self::logarithmic(points);
        }
        Self::linear([min_mean, low, high], may_zoom)
    }

    /// Covers the `points` whose means are positive.
    fn logarithmic(points: &[[f64; 3]]) -> Self {
        let positive = points.iter().filter(|[mean, ..]| *mean > 0.0);
        let min_mean = positive.clone().map(|[mean, ..]| *mean).reduce(f64::min).unwrap_or(1.0);
        let low = positive.clone().map(|[_, low, _]| *low).fold(min_mean, f64::min);
        let high = positive.map(|[.., high]| *high).fold(min_mean, f64::max);
        Self { low: low.max(min_mean / 2.0) / 1.1, high: high * 1.1, is_logarithmic: true }
    }

    /// Like [`Self::new`], within a user's `limits`. An axis with a limit is linear unless these say otherwise.
    pub(in crate::report) fn within(points: &[[f64; 3]], limits: AxisLimits) -> Self {
        let mut shown = points.to_vec();
        shown.retain(|[mean, ..]| limits.admits(*mean));
        let mut axis = Self::new(&shown, true);
        if limits.is_logarithmic {
            axis = Self::logarithmic(&shown);
        } else if axis.is_logarithmic && limits != AxisLimits::default() {
            axis = Self { low: 0.0, is_logarithmic: false, ..axis };
        }
        axis.low = limits.low.unwrap_or(axis.low);
        axis.high = limits.high.unwrap_or(axis.high);
        // One end may be beyond all values.
        match (axis.low < axis.high, limits.low) {
            (true, _) => axis,
            (false, Some(low)) => Self { high: 2.0 * low.abs() + 1.0, ..axis },
            (false, None) => {
                Self { low: axis.high - (axis.high.abs() / 2.0).max(f64::EPSILON), ..axis }
            }
        }
    }

    pub(in crate::report) const fn between(low: f64, high: f64, is_logarithmic: bool) -> Self {
        Self { low, high, is_logarithmic }
    }

    pub(in crate::report) const fn is_logarithmic(self) -> bool {
        self.is_logarithmic
    }

    pub(in crate::report) fn contains(self, value: f64) -> bool {
        (-1e-9..=1.0 + 1e-9).contains(&self.unbounded_position(value))
    }

    /// The `extremes` are the lowest mean, and the lowest and the highest bound.
    fn linear(extremes: [f64; 3], may_zoom: bool) -> Self {
        let [min_mean, low, high] = extremes;
        let is_zoomed = may_zoom && low > 0.0 && low >= high * 0.6 && high > low;
        let low = if is_zoomed {
            low - (high - low) * 0.1
        } else if min_mean < 0.0 {
            low
        } else {
            0.0
        };
        let high = if high > low { high + (high - low) * 0.04 } else { low + 1.0 };
        Self { low, high, is_logarithmic: false }
    }

    /// Creates a linear axis that covers `values`, with a margin at both ends.
    pub(in crate::report) fn around(values: &[f64]) -> Self {
        let low = values.iter().copied().reduce(f64::min).unwrap_or(0.0);
        let high = values.iter().copied().fold(low, f64::max);
        let margin = if high > low { (high - low) * 0.05 } else { 0.5 };
        Self { low: low - margin, high: high + margin, is_logarithmic: false }
    }

    /// Returns the position of `value` along the axis, from 0 to 1.
    pub(in crate::report) fn position(self, value: f64) -> f64 {
        self.unbounded_position(value.clamp(self.low, self.high))
    }

    /// Like [`Self::position`], also beyond the ends. A logarithmic axis has none for 0.
    pub(in crate::report) fn unbounded_position(self, value: f64) -> f64 {
        if self.is_logarithmic {
            return libm::log(value / self.low) / libm::log(self.high / self.low);
        }
        (value - self.low) / (self.high - self.low)
    }

    /// Returns about `target_count` ticks, and at least three, each with its label.
    pub(in crate::report) fn ticks(self, target_count: u32) -> Vec<(f64, String)> {
        let ticks = if self.is_logarithmic {
            let coarse = logarithmic_ticks(self.low, self.high, target_count + 2);
            let fine = logarithmic_ticks(self.low, self.high, u32::MAX);
            let enough = [coarse, fine].into_iter().find(|ticks| ticks.len() >= 3);
            enough.unwrap_or_else(|| linear_ticks(self.low, self.high, target_count))
        } else {
            linear_ticks(self.low, self.high, target_count)
        };
        ticks.iter().copied().zip(tick_labels(&ticks)).collect()
    }

    /// Returns the axis title for `quantity`, noting a logarithmic scale.
    pub(in crate::report) fn title(self, quantity: &str) -> String {
        // A note follows the unit after a semicolon.
        let (name, note) = quantity.split_at(quantity.rfind("; *").unwrap_or(quantity.len()));
        match (self.is_logarithmic, name.strip_suffix(')')) {
            (false, _) => quantity.to_owned(),
            (true, Some(with_unit)) => format!("{with_unit}, log scale){note}"),
            (true, None) => format!("{name} (log scale){note}"),
        }
    }
}

/// Formats `value` with enough decimals for two significant digits, dropping trailing zeros after
/// the decimal point.
fn format_number(value: f64) -> String {
    if value == 0.0 {
        return "0".to_owned();
    }
    let decimals = (1.0 - libm::floor(libm::log10(value.abs()))).clamp(0.0, 6.0) as usize;
    let text = format!("{value:.decimals$}");
    let text =
        if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { &text };
    text.to_owned()
}

/// Returns the ticks of a logarithmic axis: 1, 2 and 5 times each power of ten. If there would be
/// more than `target_count` of these, returns only the powers of ten.
pub(in crate::report) fn logarithmic_ticks(low: f64, high: f64, target_count: u32) -> Vec<f64> {
    let ticks_with = |factors: &[f64]| {
        let [first, last] = [low, high].map(|bound| libm::floor(libm::log10(bound)) as i32);
        let powers = (first..=last).map(|exponent| libm::pow(10.0, f64::from(exponent)));
        let candidates = powers.flat_map(|power| factors.iter().map(move |factor| factor * power));
        candidates.filter(|tick| (low * 0.999..=high * 1.001).contains(tick)).collect::<Vec<_>>()
    };
    let fine = ticks_with(&[1.0, 2.0, 5.0]);
    if fine.len() <= target_count as usize { fine } else { ticks_with(&[1.0]) }
}

/// Formats `ticks` with just enough decimals to tell them apart. Millions and above get an SI
/// prefix.
pub(crate) fn tick_labels(ticks: &[f64]) -> Vec<String> {
    let max_abs = ticks.iter().fold(0.0, |max_abs: f64, tick| max_abs.max(tick.abs()));
    let step = ticks.windows(2).map(|pair| pair[1] - pair[0]).fold(f64::INFINITY, f64::min);
    if !step.is_finite() {
        return ticks.iter().map(|&tick| format_number(tick)).collect();
    }
    let prefixes = [(1e12, " T"), (1e9, " G"), (1e6, " M")];
    let (scale, prefix) =
        prefixes.into_iter().find(|(scale, _)| max_abs >= *scale).unwrap_or((1.0, ""));
    let decimals = libm::ceil(-libm::log10(step / scale) - 1e-9).clamp(0.0, 9.0) as usize;
    let label = |tick: &f64| {
        let text = format!("{:.decimals$}", tick / scale);
        let text = match text.split_once('.') {
            Some(_) => text.trim_end_matches('0').trim_end_matches('.'),
            None => &text,
        };
        if ["0", "-0"].contains(&text) { "0".to_owned() } else { format!("{text}{prefix}") }
    };
    ticks.iter().map(label).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tick_labels_are_distinct() {
        assert_eq!(
            tick_labels(&round_ticks(0.94, 0.97, 6)),
            ["0.94", "0.945", "0.95", "0.955", "0.96", "0.965", "0.97"]
        );
        assert_eq!(tick_labels(&round_ticks(10.0, 12.0, 4)), ["10", "10.5", "11", "11.5", "12"]);
        assert_eq!(tick_labels(&round_ticks(0.0, 2e9, 4)), ["0", "0.5 G", "1 G", "1.5 G", "2 G"]);
        assert_eq!(tick_labels(&round_ticks(0.0, 8.0, 4)), ["0", "2", "4", "6", "8"]);
        assert_eq!(tick_labels(&logarithmic_ticks(1.0, 1000.0, 5)), ["1", "10", "100", "1000"]);
        assert_eq!(logarithmic_ticks(1.0, 50.0, 9), [1.0, 2.0, 5.0, 10.0, 20.0, 50.0]);
    }

    proptest::proptest! {
        #[test]
        fn axis_has_three_ticks_and_covers_all_means(
            exponents in proptest::collection::vec(-3.0..5.0_f64, 1..12), spread in 0.0..1.5_f64, target_count in 3_u32..7,
        ) {
            // A point is `[mean, low, high]`, with a mean of 10 to the power of `exponent`.
            let point = |exponent: &f64| {
                [1.0, 1.0 - spread, 1.0 + spread].map(|it| it * libm::pow(10.0, *exponent))
            };
            let points: Vec<_> = exponents.iter().map(point).collect();
            let axis = ValueAxis::new(&points, true);
            let mut labels: Vec<_> =
                axis.ticks(target_count).into_iter().map(|(_, label)| label).collect();
            labels.dedup();
            proptest::prop_assert!(labels.len() >= 3, "{axis:?}: {labels:?}");
            proptest::prop_assert!(
                points.iter().all(|[mean, ..]| (axis.low..=axis.high).contains(mean))
            );
        }
    }

    #[test]
    fn crowded_means_get_a_log_scale() {
        let axis = |means: [f64; 4]| ValueAxis::new(&means.map(|mean| [mean; 3]), true);
        assert!(axis([300.0, 320.0, 400.0, 9_000.0]).is_logarithmic);
        assert!(!axis([30.0, 300.0, 4_500.0, 9_000.0]).is_logarithmic, "a halving must show");
        assert!(!axis([300.0, 3_000.0, 6_000.0, 9_000.0]).is_logarithmic);
        assert!(!axis([0.0, 320.0, 400.0, 9_000.0]).is_logarithmic, "a log scale cannot show 0");
    }

    #[test]
    fn ticks_are_round_and_within_range() {
        assert_eq!(round_ticks(0.0, 10.0, 5), [0.0, 2.0, 4.0, 6.0, 8.0, 10.0]);
        assert_eq!(round_ticks(0.0, 0.3, 3).len(), 4);
        assert_eq!(round_ticks(3.0, 47.0, 4), [20.0, 40.0]);
        assert_eq!(round_ticks(1.0, 1.0, 4), [1.0]);
    }

    #[test]
    fn numbers_have_no_trailing_zeros() {
        let cases = [(0.0, "0"), (40.0, "40"), (0.5, "0.5"), (0.25, "0.25"), (1200.0, "1200")];
        for (value, expected) in cases {
            assert_eq!(format_number(value), expected);
        }
    }
}
