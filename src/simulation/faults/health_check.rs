//! A load balancer's health check of one server, whose verdict follows the server's state after a
//! delay.

use crate::base::units::Time;
use crate::scenario::LoadBalancer;

#[derive(Clone, Copy, Debug)]
pub(crate) struct HealthCheck {
    responds: bool,
    /// The time at which the verdict becomes `responds`.
    pub(crate) verdict_due: Time,
    /// The verdict until then.
    earlier_verdict: bool,
}

impl HealthCheck {
    pub(crate) const PASSING: Self =
        Self { responds: true, verdict_due: Time::ZERO, earlier_verdict: true };

    pub(crate) fn passes(&self, now: Time) -> bool {
        if now >= self.verdict_due { self.responds } else { self.earlier_verdict }
    }

    pub(crate) fn observe(&mut self, now: Time, responds: bool, spec: &LoadBalancer) {
        if responds != self.responds {
            self.earlier_verdict = self.passes(now);
            self.responds = responds;
            self.verdict_due =
                now + if responds { spec.return_delay } else { spec.health_check_delay };
        }
    }
}
