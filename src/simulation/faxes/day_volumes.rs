//! Samples the arrivals of a traffic source whose volume varies from day to day.

use super::traffic::next_poisson_arrival;
use crate::base::engine::{KeyedStreams, RandomStream, RandomStreams};
use crate::base::units::{Span, Time};
use crate::scenario::calendar::DAY;
use crate::scenario::{RateStage, Scenario, Traffic, day_factor};

/// The daily factors on the arrival rates of one traffic source.
pub(crate) struct DayVolumes {
    /// Keyed by day alone, so that all sources and all policies see the same busy days.
    streams: KeyedStreams,
    /// The coefficient of variation of the factor.
    variation: f64,
    /// The number of the last day that was sampled, and its factor.
    latest: Option<(u64, f64)>,
}

impl DayVolumes {
    /// Returns `None` if all days of `traffic` are alike.
    pub(crate) fn new(traffic: &Traffic, streams: &RandomStreams) -> Option<Self> {
        let variation = traffic.day_variation();
        (variation > 0.0).then(|| Self {
            streams: streams.keyed("day volume"),
            variation,
            latest: None,
        })
    }

    /// Like [`next_poisson_arrival`], with the rates of each calendar day multiplied by its factor.
    /// Days that begin after the end of the run have no arrivals.
    pub(crate) fn next_arrival(
        &mut self,
        scenario: &Scenario,
        mut from: Time,
        (stages, period): (&[RateStage], Option<Span>),
        stream: &mut RandomStream,
    ) -> Option<Time> {
        while from <= Time::ZERO + scenario.length {
            let since_monday = (from + scenario.start.since_monday()).as_nanos();
            let midnight = from + Span::from_nanos(DAY.as_nanos() - since_monday % DAY.as_nanos());
            let load = scenario.load * self.factor(since_monday / DAY.as_nanos());
            let arrival = next_poisson_arrival(from, load, stages, period, stream)?;
            if arrival < midnight {
                return Some(arrival);
            }
            // A Poisson process has no memory, so it can start again at the next day's rate.
            from = midnight;
        }
        None
    }

    fn factor(&mut self, day: u64) -> f64 {
        match self.latest {
            Some((latest_day, factor)) if latest_day == day => factor,
            _ => {
                let factor = day_factor(self.variation, self.streams.at(day, 0).unit_open());
                self.latest = Some((day, factor));
                factor
            }
        }
    }
}
