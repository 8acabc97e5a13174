//! Decides whether a call uses V.34 (Super G3). That takes V.34 at both ends and on every trunk of
//! the call; otherwise the call uses the best older mode, with no time lost.

use super::Telephony;
use super::calls::{CallKind, RemoteEnd};
use super::trunks::ChannelGrant;
use crate::base::engine::{Digest, KeyedStreams, RandomStreams};
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::models::network::facsimile::V34Rate;
use crate::scenario::Scenario;
use crate::simulation::Core;

/// The V.34 support of a scenario's parts, indexed by their IDs.
pub(super) struct V34Support {
    servers: Vec<Option<V34Rate>>,
    /// The fastest rate, and the fraction of the machines that have V.34.
    facsimiles: Vec<Option<(V34Rate, f64)>>,
    trunks: Vec<bool>,
    /// Samples whether a job's remote machine has V.34.
    machine: KeyedStreams,
}

impl V34Support {
    pub(super) fn new(scenario: &Scenario, streams: &RandomStreams) -> Self {
        let Scenario { servers, facsimiles, trunks, .. } = scenario;
        Self {
            servers: (0..servers.len()).map(|it| scenario.server_v34(it.into())).collect(),
            facsimiles: (0..facsimiles.len()).map(|it| scenario.facsimile_v34(it.into())).collect(),
            trunks: (0..trunks.len()).map(|it| scenario.trunk_carries_v34(it.into())).collect(),
            machine: streams.keyed("V.34 machine"),
        }
    }

    fn of_server(&self, server: ServerId) -> Option<V34Rate> {
        *self.servers.get(server.index())?
    }
}

impl Core<'_, '_> {
    /// Returns the V.34 rate of a new call between `server` and `remote` on `channels`, or `None`
    /// if the call does not use V.34.
    pub(super) fn negotiate_v34(
        &mut self,
        (kind, job): (CallKind, Option<JobId>),
        (server, remote): (ServerId, RemoteEnd),
        channels: [Option<ChannelGrant>; 2],
    ) -> Option<V34Rate> {
        let support = &self.telephony.v34;
        let own_rate = support.of_server(server)?;
        if !channels.iter().flatten().all(|grant| support.trunks[grant.trunk().index()]) {
            return None;
        }
        let remote_rate = match (kind, remote) {
            (CallKind::Outgoing, _) if self.retry_modem(server, job?).is_some() => None,
            (CallKind::Handover(_), RemoteEnd::Server(peer, _)) => support.of_server(peer),
            (_, RemoteEnd::Facsimile(facsimile, true)) => {
                self.telephony.sample_machine(&mut self.context.digest, facsimile, job?)
            }
            // A call without pages is over sooner if it skips V.34's line probing and training.
            _ => None,
        };
        Some(own_rate.min(remote_rate?))
    }
}

impl Telephony {
    /// Returns the V.34 rate of the machine at the far end of `job`, if it has V.34. The sample
    /// depends on the job alone, so every attempt meets the same machine, under every policy.
    #[inline]
    fn sample_machine(
        &self,
        digest: &mut Digest,
        facsimile: FacsimileId,
        job: JobId,
    ) -> Option<V34Rate> {
        let (rate, share) = self.v34.facsimiles[facsimile.index()]?;
        if share >= 1.0 {
            return Some(rate);
        }
        let mut stream = self.v34.machine.at(u64::from(job.0), 1);
        let sample = stream.unit_open();
        stream.fold_into(digest);
        (sample < share).then_some(rate)
    }
}
