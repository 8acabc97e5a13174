//! Estimates how many inbound faxes can get their second copy by a call between two servers.
//!
//! The caller waits for the confirmation of its last page during that call, and during three short
//! ones: the question about the disk, its answer, and the report of the copy. Only short documents make it before the caller hangs up.

use super::active_traffic;
use crate::base::engine::{RandomStream, RandomStreams};
use crate::base::ids::{FacsimileId, ServerId};
use crate::models::network::facsimile::t30::{CallTimes, longest_hold};
use crate::models::network::facsimile::{Capabilities, V34Rate, negotiate};
use crate::scenario::{Arrivals, Direction, DocumentSpec, Route, Scenario};
use crate::simulation::faxes::traffic::sample_page_types;
use crate::simulation::servers::host::{facsimile_capabilities, server_capabilities};

/// The number of documents drawn from a type whose pages are random.
const SAMPLES: u32 = 400;

/// Returns the fraction of the scenario's inbound faxes that `server` can copy to `peer` in time.
pub(super) fn fraction_in_time(scenario: &Scenario, server: ServerId, peer: ServerId) -> f64 {
    let stream = RandomStreams::new(0, 0).stream("documents for copy calls");
    let mut call = CopyCall { scenario, server, peer, stream };
    let mut in_time = 0.0;
    let mut total = 0.0;
    for (traffic, faxes) in active_traffic(scenario) {
        let mut add = |weight: f64, fraction: f64| {
            in_time += weight * fraction;
            total += weight;
        };
        if let Arrivals::Log(replay) = &traffic.arrivals {
            for row in replay.rows.iter().filter(|row| row.direction == Direction::Incoming) {
                let document = &scenario.documents[row.document];
                let is_in_time = call.is_in_time(row.facsimile, document, row.pages);
                add(faxes / replay.rows.len() as f64, is_in_time.into());
            }
        } else if let Some(mix) = traffic.mix()
            && let Route::ToClient(callers, _) = &mix.route
        {
            let total_weight: f64 = mix.documents.iter().map(|(_, weight)| weight).sum();
            for &(document, weight) in &mix.documents {
                let fraction = call.fraction_of_type(callers, &scenario.documents[document]);
                add(faxes * weight / total_weight, fraction);
            }
        }
    }
    if total > 0.0 { in_time / total } else { 0.0 }
}

struct CopyCall<'s> {
    scenario: &'s Scenario,
    server: ServerId,
    peer: ServerId,
    stream: RandomStream,
}

impl CopyCall<'_> {
    fn fraction_of_type(&mut self, callers: &[FacsimileId], document: &DocumentSpec) -> f64 {
        let samples = callers.len() * (SAMPLES as usize).div_ceil(callers.len());
        let callers = callers.iter().cycle().take(samples);
        let in_time = callers.filter(|&&caller| self.is_in_time(caller, document, None)).count();
        in_time as f64 / samples as f64
    }

    /// Draws a document, with `page_count` pages if that is known, and times its copy.
    fn is_in_time(
        &mut self,
        caller: FacsimileId,
        document: &DocumentSpec,
        page_count: Option<u32>,
    ) -> bool {
        let scenario = self.scenario;
        let [own, peers] =
            [self.server, self.peer].map(|it| server_capabilities(&scenario.servers[it.index()]));
        let inbound = negotiate(own, facsimile_capabilities(&scenario.facsimiles[caller.index()]));
        let between = negotiate(own, peers);
        let coding = inbound.coding.min(between.coding);
        let times = CallTimes::new(Capabilities { coding, ..between }).with_v34(self.v34_rate());
        let mut page_types = Vec::new();
        sample_page_types(document, page_count, &mut self.stream, &mut page_types);
        let pages: Vec<_> =
            page_types.iter().map(|&it| document.pages[usize::from(it)].encoded(coding)).collect();
        let wait = scenario.setup_time * 4 + times.whole_call(&pages) + CallTimes::setup_only() * 3;
        wait < longest_hold(inbound.ecm)
    }

    /// Returns the V.34 rate of a call on the first trunks of the two servers, if it has one.
    fn v34_rate(&self) -> Option<V34Rate> {
        let scenario = self.scenario;
        let rate_of = |server| {
            let trunk = scenario.trunk_of(server);
            let is_carried = trunk.is_none_or(|it| scenario.trunk_carries_v34(it.into()));
            if is_carried { scenario.server_v34(server) } else { None }
        };
        Some(rate_of(self.server)?.min(rate_of(self.peer)?))
    }
}
