//! Estimates the load on lines and channels, for the failures whose reach depends on it: a hung
//! modem, a server that takes no calls behind a least-busy balancer, and a server or trunk that
//! takes calls but drops them.

use super::telephony::calls::INVITE_TIMEOUT;
use crate::base::ids::ServerId;
use crate::base::ordering::CompactMap;
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::scenario::ServerSpec;
use crate::scenario::{Arrivals, Scenario, Traffic};

/// The call time in seconds if the scenario gives none: about that of two pages at 14,400 bit/s.
const TYPICAL_CALL_SECS: f64 = 60.0;

/// Erlang B is never 0, so a smaller share of the faxes counts as none.
const MIN_OVERFLOW_SHARE: f64 = 0.001;

/// A source with more fixed arrival times than this is treated as random.
const MAX_EXAMINED_INSTANTS: usize = 1_000;

/// The way in which all calls on a trunk fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CallFailure {
    Drop,
    Timeout,
}

impl CallFailure {
    /// Returns the number of such calls after which `server` gives a fax up.
    pub(super) fn attempts(self, server: &ServerSpec) -> u32 {
        match self {
            Self::Drop => server.tries.min(server.dials),
            Self::Timeout => server.dials,
        }
    }

    /// Returns the mean seconds for which a failed call of `traffic` holds its channel.
    fn call_secs(self, scenario: &Scenario, traffic: &Traffic) -> f64 {
        let setup = scenario.setup_time.as_secs_f64();
        match (self, traffic.mean_call_secs(scenario)) {
            (Self::Timeout, _) => INVITE_TIMEOUT.as_secs_f64(),
            // A call with a given duration drops at a uniformly random point after the answer.
            (Self::Drop, Some(whole)) => whole.midpoint(setup.min(whole)),
            (Self::Drop, None) => setup + scenario.time_to_certain_drop().as_secs_f64(),
        }
    }
}

/// The load of first attempts in the busy hour.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CallLoad {
    pub(super) calls_per_sec: f64,
    pub(super) erlangs: f64,
    /// The rate of retries if every call fails.
    retries_per_sec: f64,
    /// The most simultaneous calls of the sources with fixed arrival times.
    scheduled_peak: f64,
    has_random_arrivals: bool,
    /// Whether all calls last equally long, so that retries keep meeting the same other faxes.
    stays_in_step: bool,
}

impl CallLoad {
    fn of_source(scenario: &Scenario, traffic: &Traffic, hour: Window, call_secs: f64) -> Self {
        let faxes = traffic.due_in(scenario, hour, None);
        let calls_per_sec = faxes / hour.length().as_secs_f64();

        let mut load = Self {
            calls_per_sec,
            erlangs: calls_per_sec * call_secs,
            retries_per_sec: calls_per_sec * f64::from(traffic.redials) * traffic.redial_chance,
            ..Self::default()
        };
        match &traffic.arrivals {
            Arrivals::At { instants, .. } if instants.len() <= MAX_EXAMINED_INSTANTS => {
                for instant in instants {
                    let from = Time::from_nanos(instant.as_nanos().saturating_sub(1));
                    let call = Window { from, until: from + Span::from_secs_f64(call_secs) };
                    load.scheduled_peak =
                        load.scheduled_peak.max(traffic.due_in(scenario, call, None));
                }
            }
            _ => load.has_random_arrivals = faxes > 0.0,
        }
        load
    }

    /// Returns the load of all calls, in both directions, if each ends in `failure`.
    pub(super) fn of_site(scenario: &Scenario, failure: CallFailure) -> Self {
        let run = scenario.measured_window();
        let hour = scenario.busy_hour_within(run, None).unwrap_or(run);
        let mut load = Self { stays_in_step: failure == CallFailure::Timeout, ..Self::default() };
        for traffic in &scenario.traffic {
            if traffic.active
                && traffic.due_in(scenario, run, Some(Direction::Internal))
                    < traffic.due_in(scenario, run, None)
            {
                let mut source =
                    Self::of_source(scenario, traffic, hour, failure.call_secs(scenario, traffic));
                if traffic.due_in(scenario, run, Some(Direction::Outgoing)) > 0.0 {
                    let attempts =
                        scenario.servers.iter().map(|server| failure.attempts(server)).min();
                    source.retries_per_sec =
                        source.calls_per_sec * f64::from(attempts.unwrap_or(1) - 1);
                } else if failure == CallFailure::Timeout {
                    // A caller takes no channel of a silent trunk.
                    continue;
                }
                load.add(source, 1.0);
            }
        }
        load
    }

    fn add(&mut self, other: Self, fraction: f64) {
        self.calls_per_sec += other.calls_per_sec * fraction;
        self.erlangs += other.erlangs * fraction;
        self.retries_per_sec += other.retries_per_sec * fraction;
        self.scheduled_peak += other.scheduled_peak * fraction;
        self.stays_in_step |= other.stays_in_step;
        self.has_random_arrivals |= other.has_random_arrivals;
    }

    pub(super) fn scaled(self, fraction: f64) -> Self {
        let mut load = Self::default();
        load.add(self, fraction);
        load
    }

    /// Returns the fraction of the faxes that, on some attempt, get past `lines` that drop every
    /// call, because those are busy. The lines also carry `other_erlangs`.
    pub(super) fn overflow_share(self, lines: u32, other_erlangs: f64) -> f64 {
        const ITERATIONS: u32 = 12;
        let in_bursts = (1.0 - f64::from(lines) / self.scheduled_peak).max(0.0);
        if self.calls_per_sec <= 0.0 || !self.has_random_arrivals && other_erlangs <= 0.0 {
            return in_bursts;
        }
        // Retries raise the load, and overflow ends them. Bisect for the attempts per fax.
        let max_attempts = 1.0 + self.retries_per_sec / self.calls_per_sec;
        // In step, a fax gets a new chance only when one of the faxes on the lines is replaced.
        let chances = if self.stays_in_step {
            max_attempts.min(f64::from(lines) + 1.0)
        } else {
            max_attempts
        };
        let mut low = 1.0;
        let mut high = max_attempts;
        let mut share = 0.0;
        for _ in 0..ITERATIONS {
            let attempts = f64::midpoint(low, high);
            let busy = overflow_fraction(lines as usize, self.erlangs * attempts + other_erlangs);
            share = 1.0 - libm::pow(1.0 - busy, chances);
            if share * (max_attempts / chances) < busy * attempts {
                high = attempts;
            } else {
                low = attempts;
            }
        }
        if share < MIN_OVERFLOW_SHARE { in_bursts } else { share.max(in_bursts) }
    }
}

/// Returns the load on each number, which is given by its servers. `numbers_of` lists the numbers
/// that a source dials first, each with its fraction of the source's faxes.
pub(super) fn by_number<'s>(
    scenario: &'s Scenario,
    numbers_of: &dyn Fn(&'s Traffic) -> Vec<(&'s [ServerId], f64)>,
) -> CompactMap<&'s [ServerId], CallLoad> {
    let run = scenario.measured_window();
    let hour = scenario.busy_hour_within(run, Some(Direction::Incoming)).unwrap_or(run);
    let mut loads = CompactMap::<_, CallLoad>::new();
    for traffic in scenario.traffic.iter().filter(|it| it.active) {
        let call_secs = traffic.mean_call_secs(scenario).unwrap_or(TYPICAL_CALL_SECS);
        let load = CallLoad::of_source(scenario, traffic, hour, call_secs);
        for (number, fraction) in numbers_of(traffic) {
            loads.entry(number).or_default().add(load, fraction);
        }
    }
    loads
}

/// Returns the fraction of the calls that find the first `lines` of a hunting sequence busy, by
/// Erlang B.
pub(super) fn overflow_fraction(lines: usize, erlangs: f64) -> f64 {
    (1..=lines).fold(1.0, |busy, line| erlangs * busy / (line as f64 + erlangs * busy))
}
