//! Records the occupancy of a server's [disk](disk::Disk) over time.

use super::gauge::TimeWeighted;
use crate::base::units::Time;
use crate::models::disk;

/// Disk occupancy over time, since the metrics were last reset.
#[derive(Clone, Debug, Default)]
pub(crate) struct Occupancy {
    /// Bytes used by documents, complete or incoming.
    pub(crate) used: TimeWeighted,
    /// 1 while the unused space is at or below the low-water mark (the threshold for low space),
    /// otherwise 0.
    pub(crate) low_space: TimeWeighted,
    /// The first time at which the unused space was at or below the low-water mark.
    pub(crate) first_low_at: Option<Time>,
}

impl Occupancy {
    /// Records the state of `disk` at `now`. Call this after anything that may have changed it.
    pub(crate) fn update(&mut self, now: Time, disk: &disk::Disk) {
        if self.used.level() == disk.used().get() {
            return;
        }
        self.used.set(now, disk.used().get());
        let is_low = disk.is_low_on_space();
        if self.low_space.level() != u64::from(is_low) {
            self.low_space.set(now, is_low.into());
        }
        if is_low {
            self.first_low_at.get_or_insert(now);
        }
    }

    pub(crate) fn reset(&mut self, now: Time) {
        self.used.reset(now);
        self.low_space.reset(now);
        self.first_low_at = (self.low_space.level() > 0).then_some(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::JobId;
    use crate::base::units::Bytes;

    /// Records that a disk of 100 bytes, which is low on space from 50 on, has `used` bytes from the
    /// time `nanos` on.
    fn set_used(occupancy: &mut Occupancy, nanos: u64, used: u64) {
        let mut disk = disk::Disk::new(Bytes::new(100), Bytes::new(50));
        disk.add(JobId(1), Bytes::new(used));
        occupancy.update(Time::from_nanos(nanos), &disk);
    }

    #[test]
    fn occupancy_is_measured_over_time() {
        let mut occupancy = Occupancy::default();
        set_used(&mut occupancy, 10, 50);
        set_used(&mut occupancy, 20, 5);
        // 50 bytes for 10 ns, then 5 bytes for 10 ns.
        assert_eq!(occupancy.used.integral(Time::from_nanos(30)), 550);
        assert_eq!(occupancy.used.peak(), 50);
        occupancy.reset(Time::from_nanos(30));
        set_used(&mut occupancy, 32, 0);
        assert_eq!(occupancy.used.integral(Time::from_nanos(40)), 10);
        assert_eq!(occupancy.used.peak(), 5);
    }

    #[test]
    fn time_at_low_space_is_measured() {
        let mut occupancy = Occupancy::default();
        assert_eq!(occupancy.first_low_at, None);
        for (nanos, used) in [(10, 49), (15, 50), (20, 5), (25, 60)] {
            set_used(&mut occupancy, nanos, used);
        }
        assert_eq!(occupancy.first_low_at, Some(Time::from_nanos(15)));
        assert_eq!(occupancy.low_space.integral(Time::from_nanos(30)), 10);
        occupancy.reset(Time::from_nanos(30));
        assert_eq!(occupancy.first_low_at, Some(Time::from_nanos(30)));
        set_used(&mut occupancy, 32, 0);
        assert_eq!(occupancy.low_space.integral(Time::from_nanos(40)), 2);
    }
}
