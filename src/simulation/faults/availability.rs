//! Measures availability: the number of servers that are up over time.

use crate::base::ids::ServerId;
use crate::base::units::Time;
use crate::models::network::gauge::TimeWeighted;

/// Time-weighted statistics of the number of servers that are up.
#[derive(Debug)]
pub(crate) struct Availability {
    server_count: u64,
    servers_up: TimeWeighted,
    /// Three indicators, for no server up, exactly one up and all up. Each is paired with its
    /// number of servers, and is 1 while exactly that many are up.
    indicators: [(u64, TimeWeighted); 3],
    /// The first time that all servers were down, since the last reset.
    pub(crate) first_total_outage: Option<Time>,
}

impl Availability {
    /// Starts with all servers up.
    pub(crate) fn new(server_count: usize) -> Self {
        let server_count = server_count as u64;
        let indicators = [0, 1, server_count].map(|count| (count, TimeWeighted::default()));
        let mut availability = Self {
            server_count,
            servers_up: TimeWeighted::default(),
            indicators,
            first_total_outage: None,
        };
        availability.set_servers_up(Time::ZERO, server_count);
        availability
    }

    fn set_servers_up(&mut self, now: Time, up_count: u64) {
        self.servers_up.set(now, up_count);
        for (count, indicator) in &mut self.indicators {
            indicator.set(now, (up_count == *count).into());
        }
        if up_count == 0 {
            self.first_total_outage.get_or_insert(now);
        }
    }

    /// Records that `server` went down (`delta` is -1) or up (+1). Ignores the shared queue, which
    /// has a `ServerId` (the one after the last server's) but is not a server.
    pub(crate) fn record_change(&mut self, now: Time, server: ServerId, delta: i64) {
        if u64::from(server.0) < self.server_count {
            self.set_servers_up(now, self.servers_up.level().wrapping_add_signed(delta));
        }
    }

    /// Returns the total uptime in server-nanoseconds, followed by the nanoseconds during which no
    /// server, exactly one server and all servers were up.
    pub(crate) fn integrals(&self, now: Time) -> [u128; 4] {
        let [none_up, one_up, all_up] =
            self.indicators.each_ref().map(|(_, indicator)| indicator.integral(now));
        [self.servers_up.integral(now), none_up, one_up, all_up]
    }

    /// Restarts the measurement at `now`.
    pub(crate) fn reset(&mut self, now: Time) {
        self.servers_up.reset(now);
        self.indicators.iter_mut().for_each(|(_, indicator)| indicator.reset(now));
        self.first_total_outage = (self.servers_up.level() == 0).then_some(now);
    }
}
