//! Guesses where a search should start, by square-root staffing: equally good service needs the
//! load plus a margin that grows with its square root (Halfin and Whitt 1981, Operations Research
//! 29, 567-588). A bad guess only costs runs.

/// A load, and the number of lines or channels that it needs.
#[derive(Clone, Copy, Debug)]
pub(super) struct Staffing {
    erlangs: f64,
    /// The capacity beyond the load.
    margin: f64,
}

impl Staffing {
    /// Returns `None` unless there is a load, and `needed` covers it.
    pub(super) fn new(erlangs: f64, needed: f64) -> Option<Self> {
        (erlangs > 0.0 && needed >= erlangs).then_some(Self { erlangs, margin: needed - erlangs })
    }

    /// Returns the factor by which the load can grow with `capacity`.
    pub(super) fn growth_for(self, capacity: f64) -> f64 {
        let Self { erlangs, margin } = self;
        let root = ((margin * margin + 4.0 * erlangs * capacity).sqrt() - margin) / (2.0 * erlangs);
        root * root
    }

    /// Returns the factor by which the capacity must grow with `growth` times the load.
    pub(super) fn capacity_factor(self, growth: f64) -> f64 {
        (self.erlangs * growth + self.margin * growth.sqrt()) / (self.erlangs + self.margin)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// At 1 % blocking, Erlang B gives 20 lines for 12.0 erlangs, and 30 for 20.3.
    #[test]
    fn guesses_are_close_to_erlang_b() {
        let staffing = Staffing::new(12.0, 20.0).unwrap();
        assert!((staffing.growth_for(30.0) * 12.0 - 20.3).abs() < 0.7);
        assert!((staffing.capacity_factor(20.3 / 12.0) * 20.0 - 30.0).abs() < 1.0);
    }
}
