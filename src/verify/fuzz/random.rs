//! Random sampling for the plan generators.

use crate::base::engine::RandomStream;

/// Samples values from a random stream.
pub struct Sampler(pub RandomStream);

impl Sampler {
    /// Returns `true` with this `probability`.
    pub fn bernoulli(&mut self, probability: f64) -> bool {
        self.0.unit_open() < probability
    }

    /// Samples uniformly from `0..n`.
    pub fn below(&mut self, n: u32) -> u32 {
        self.0.below(n)
    }

    /// Samples log-uniformly between `low` and `high`.
    pub fn log_uniform(&mut self, low: f64, high: f64) -> f64 {
        low * libm::pow(high / low, self.0.unit_open())
    }

    /// Chooses one of `items` uniformly.
    pub fn choose<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len() as u32) as usize].clone()
    }

    /// Returns a random non-empty subset of `items`, in their original order.
    pub fn choose_subset<T: Clone>(&mut self, items: &[T]) -> Vec<T> {
        let required = self.below(items.len() as u32) as usize;
        let mut subset = Vec::new();
        for (index, item) in items.iter().enumerate() {
            if index == required || self.bernoulli(0.4) {
                subset.push(item.clone());
            }
        }
        subset
    }
}
