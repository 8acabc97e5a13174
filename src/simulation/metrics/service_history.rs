//! Measures the downtime of the fax service. That is done after a run, because a fax shows only at the end of
//! its wait that the service was down.

use super::service::periods;
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::service::ServiceRecord;
use crate::record::window::Window;
use crate::simulation::accounts::service_return::SERVICE_TOLERANCE;
use crate::simulation::reachability::{Served, ServiceModel, is_service_down};

/// The traffic that could get through at each moment of a run.
pub(super) struct ServiceHistory<'r, 's> {
    /// `None` if nothing has failed.
    model: Option<&'r ServiceModel<'s>>,
    /// Each with its start. Before the first, all traffic gets through.
    states: Vec<(Time, Served)>,
    /// Whether each direction has traffic.
    is_used: [bool; 3],
}

impl<'r, 's> ServiceHistory<'r, 's> {
    pub(super) const fn new(
        model: Option<&'r ServiceModel<'s>>,
        states: Vec<(Time, Served)>,
        is_used: [bool; 3],
    ) -> Self {
        Self { model, states, is_used }
    }

    /// Makes a state start `at` this time, which must not precede the first. Returns its index.
    fn split(&mut self, at: Time) -> usize {
        let index = self.states.partition_point(|&(from, _)| from <= at);
        self.states.insert(index, (at, self.states[index - 1].1));
        index
    }

    /// Lets the state `at` this time hold from the first failure on.
    pub(super) fn start_with_state_at(&mut self, at: Time) {
        let count = self.states.partition_point(|&(from, _)| from <= at);
        if let Some((&mut (_, served), earlier)) = self.states[..count].split_last_mut() {
            for state in earlier {
                state.1 = served;
            }
        }
    }

    /// Takes this `share` of the outgoing traffic out of what gets through in `period`.
    pub(super) fn cut_off_outgoing(&mut self, period: Window, share: f64) {
        let first = self.split(period.from);
        let end = self.split(period.until);
        for (_, served) in &mut self.states[first..end] {
            if let Some(outgoing) = &mut served[Direction::Outgoing as usize] {
                let remaining = *outgoing - share;
                *outgoing = if remaining > SERVICE_TOLERANCE { remaining } else { 0.0 };
            }
        }
    }

    /// Sets the downtimes of `record` to those in `window`.
    pub(super) fn measure(&self, record: &mut ServiceRecord, window: Window) {
        if window.from >= window.until {
            return;
        }
        let mut downtime = [Span::ZERO; 3];
        let mut any_downtime = Span::ZERO;
        let mut current_outage = Span::ZERO;
        let mut longest_outage = Span::ZERO;
        for (period, served) in periods(&self.states, window.until) {
            let Some(length) = period.intersection(window).map(Window::length) else { continue };
            for (downtime, served) in downtime.iter_mut().zip(served) {
                if served == Some(0.0) {
                    *downtime += length;
                }
            }
            let cut_off = self.model.map_or(0.0, |model| model.cut_off(served));
            record.weighted_downtime += cut_off * length.as_secs_f64();
            if is_service_down(served) {
                any_downtime += length;
                current_outage += length;
                longest_outage = longest_outage.max(current_outage);
            } else {
                current_outage = Span::ZERO;
            }
        }
        for (direction, downtime) in downtime.into_iter().enumerate() {
            record.downtime[direction] = self.is_used[direction].then(|| downtime.as_secs_f64());
        }
        record.any_downtime = any_downtime.as_secs_f64();
        record.longest_outage = longest_outage.as_secs_f64();
    }
}
