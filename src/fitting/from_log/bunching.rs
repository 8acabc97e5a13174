//! Measures how far arrivals bunch together within clock hours.
//!
//! Each hour is divided into equal bins. The measures are the second to fourth factorial cumulants
//! of the counts in these bins, for several widths of bin. They are zero for Poisson arrivals at any
//! hourly rate, and those of independent bursts add up. Per arrival, they give the mean number of
//! other faxes of its burst in its bin, and of ordered pairs and triples of those (Daley and
//! Vere-Jones, An Introduction to the Theory of Point Processes, volume I, section 6.3).

/// The widths of the bins in seconds. Each divides an hour.
pub(super) const WIDTHS: [u32; 6] = [4, 15, 60, 120, 240, 600];
/// The number of cumulants for each width.
pub(super) const ORDERS: usize = 3;
pub(super) const MEASURES: usize = WIDTHS.len() * ORDERS;
pub(super) const HOUR_SECS: u32 = 3_600;

/// The cumulants for the first width, followed by those for each other width.
pub(super) type Measures = [f64; MEASURES];

/// Returns the cumulants, summed over the bins, of the arrivals of one hour. `seconds` are their
/// ascending times within it.
pub(super) fn measure_hour(seconds: &[u32]) -> Measures {
    let mut measures = [0.0; MEASURES];
    for (width, measures) in WIDTHS.into_iter().zip(measures.chunks_mut(ORDERS)) {
        let bins = f64::from(HOUR_SECS / width);
        let mean = seconds.len() as f64 / bins;
        let mut sums = [0.0; ORDERS];
        let mut empty_bins = bins;
        let mut add = |count: f64, bins: f64| {
            let deviation = count - mean;
            let square = (count - mean) * (count - mean);
            sums[0] += bins * square;
            sums[1] += bins * square * deviation;
            sums[2] += bins * square * square;
        };
        let mut rest = seconds;
        while let Some(first) = rest.first() {
            // One division for each bin is much faster than one for each arrival.
            let bin_end = (first / width + 1) * width;
            let count = rest.iter().take_while(|second| **second < bin_end).count();
            rest = &rest[count..];
            add(count as f64, 1.0);
            empty_bins -= 1.0;
        }
        add(0.0, empty_bins);
        // Fisher's k-statistics, which estimate the ordinary cumulants without bias.
        let k2 = sums[0] / (bins - 1.0);
        let k3 = bins * sums[1] / ((bins - 1.0) * (bins - 2.0));
        let k4 = (bins * (bins + 1.0) * sums[2] - 3.0 * (bins - 1.0) * sums[0] * sums[0])
            / ((bins - 1.0) * (bins - 2.0) * (bins - 3.0));
        measures[0] = bins * (k2 - mean);
        measures[1] = bins * (k3 - 3.0 * k2 + 2.0 * mean);
        measures[2] = bins * (k4 - 6.0 * k3 + 11.0 * k2 - 6.0 * mean);
    }
    measures
}

/// The measures of a log, per arrival.
pub(super) struct Bunching {
    pub(super) measures: Measures,
    /// The variance of each measure, from its scatter between hours.
    pub(super) variances: Measures,
    /// The variance that each measure would have if the arrivals were Poisson.
    pub(super) poisson_variances: Measures,
}

impl Bunching {
    /// Measures `hours`, each of which holds the ascending times of its arrivals.
    pub(super) fn new(hours: &[Vec<u32>]) -> Self {
        let total = hours.iter().map(Vec::len).sum::<usize>().max(1) as f64;
        let by_hour: Vec<_> = hours.iter().map(|it| (it.len() as f64, measure_hour(it))).collect();
        let measures: Measures =
            std::array::from_fn(|index| by_hour.iter().map(|it| it.1[index]).sum::<f64>() / total);
        let variances = std::array::from_fn(|index| {
            let residuals = by_hour.iter().map(|(count, it)| it[index] - count * measures[index]);
            residuals.map(|it| it * it).sum::<f64>() / (total * total)
        });
        // The factorial cumulant of order r of n Poisson counts has a variance of r! mean^r / n.
        let poisson_variances = std::array::from_fn(|index| {
            let bins = f64::from(HOUR_SECS / WIDTHS[index / ORDERS]);
            let variance = |count: f64| {
                let mean = count / bins;
                let factors = (1..=index % ORDERS + 2).map(|factor| factor as f64 * mean);
                factors.product::<f64>() * bins * bins / (bins - 1.0)
            };
            by_hour.iter().map(|it| variance(it.0)).sum::<f64>() / (total * total)
        });
        Self { measures, variances, poisson_variances }
    }
}
