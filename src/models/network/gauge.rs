//! The integral is an exact integer, so metrics are identical on every machine.

use crate::base::units::Time;

/// A level with its integral over time and its maximum, both since the last
/// [`reset`](Self::reset).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TimeWeighted {
    level: u64,
    peak: u64,
    changed_at: Time,
    /// The integral up to `changed_at`, in level times nanoseconds.
    integral: u128,
}

impl TimeWeighted {
    /// Sets the level from `now` on.
    #[inline]
    pub(crate) fn set(&mut self, now: Time, level: u64) {
        if level == self.level {
            return;
        }
        self.integral = self.integral(now);
        self.changed_at = now;
        self.level = level;
        self.peak = self.peak.max(level);
    }

    /// Returns the current level.
    pub(crate) const fn level(&self) -> u64 {
        self.level
    }

    /// Returns the highest level since the last reset.
    pub(crate) const fn peak(&self) -> u64 {
        self.peak
    }

    /// Returns the integral from the last reset to `now`, in level times nanoseconds.
    pub(crate) fn integral(&self, now: Time) -> u128 {
        let elapsed = now.since(self.changed_at).as_nanos();
        self.integral + u128::from(self.level) * u128::from(elapsed)
    }

    /// Restarts the integral and the peak at `now`, keeping the current level.
    pub(crate) fn reset(&mut self, now: Time) {
        self.integral = 0;
        self.changed_at = now;
        self.peak = self.level;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integral_is_the_area_under_the_steps() {
        let mut lines = TimeWeighted::default();
        lines.set(Time::from_nanos(10), 3);
        lines.set(Time::from_nanos(14), 1);
        assert_eq!(lines.integral(Time::from_nanos(20)), 3 * 4 + 6);
        assert_eq!((lines.level(), lines.peak()), (1, 3));
    }

    #[test]
    fn reset_keeps_level_and_clears_history() {
        let mut lines = TimeWeighted::default();
        lines.set(Time::ZERO, 5);
        lines.set(Time::from_nanos(7), 2);
        lines.reset(Time::from_nanos(9));
        assert_eq!(lines.integral(Time::from_nanos(12)), 6);
        assert_eq!((lines.level(), lines.peak()), (2, 2));
    }
}
