//! Random sampling for the generators of plans.

use crate::engine::RandomStream;

/// The random draws for one run.
pub(super) struct Dice(pub(super) RandomStream);

impl Dice {
    pub(super) fn chance(&mut self, share: f64) -> bool {
        self.0.unit_open() < share
    }

    pub(super) fn below(&mut self, n: u32) -> u32 {
        self.0.below(n)
    }

    /// A number between two bounds. Each order of magnitude is equally likely.
    pub(super) fn between(&mut self, low: f64, high: f64) -> f64 {
        low * libm::pow(high / low, self.0.unit_open())
    }

    pub(super) fn one_of<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len() as u32) as usize].clone()
    }

    /// At least one of them, in their order.
    pub(super) fn some_of<T: Clone>(&mut self, all: &[T]) -> Vec<T> {
        let sure = self.below(all.len() as u32) as usize;
        let mut some = Vec::new();
        for (number, one) in all.iter().enumerate() {
            if number == sure || self.chance(0.4) {
                some.push(one.clone());
            }
        }
        some
    }
}
