//! The content of a whole scenario.

use std::hash::Hash as _;

use super::{Content, HasContent};
use crate::scenario::{Scenario, Traffic};

/// A scenario without its seed, and without what only describes or tests it.
pub(crate) struct SimulatedSite<'s>(pub(crate) &'s Scenario);

/// A [`SimulatedSite`] with the name of its policy, but without that policy's settings and program.
pub(crate) struct SiteWithoutProtocol<'s>(pub(crate) &'s Scenario);

impl HasContent for SimulatedSite<'_> {
    fn write_to(&self, out: &mut Content) {
        SiteWithoutProtocol(self.0).write_to(out);
        let policy = self.0.configured_policy();
        policy.hash(out);
        policy.program().map(|program| &program.fingerprint).hash(out);
    }
}

impl HasContent for SiteWithoutProtocol<'_> {
    fn write_to(&self, out: &mut Content) {
        #[rustfmt::skip]
        let Scenario {
            policy, equipment, length, warm_up, load, start, late_after, acceptable_wait, repair_crews, neighbours,
            failover, protect_callers, setup_time, lans, bridges, servers, queues, load_balancers, trunks, clients,
            facsimiles, documents, traffic, faults, drains, disturbances,
            reactions, failure_domains, excerpt, withheld_source, force_faults,
            // These follow from the servers and the load balancers.
            standbys: _, balancing_groups: _,
            // The seed is a part of the run. The policy and the documents hold what they use.
            seed: _, settings: _, policies: _, pages: _,
            // No run depends on these.
            title: _, study: _, expect: _, full: _, fit_warnings: _, targets: _, assumed_redundant: _,
            design: _, notes: _,
        } = self.0;
        let replays: Vec<_> = traffic.iter().map(Traffic::replay_details).collect();
        #[rustfmt::skip]
        let values: &[&dyn HasContent] = &[
            policy, equipment, length, warm_up, load, start, late_after, acceptable_wait, repair_crews, neighbours,
            failover, protect_callers, setup_time, lans, bridges, servers, queues, load_balancers, trunks,
            clients, facsimiles, documents, traffic, &replays, faults, drains, disturbances, reactions,
            failure_domains, excerpt, withheld_source,
        ];
        values.write_to(out);
        if *force_faults {
            "force-faults".write_to(out);
        }
    }
}
