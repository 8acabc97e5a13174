//! Removes a possible cause from a scenario.

use crate::analysis::experiment::offered::{UNLIMITED_DISK, UNLIMITED_LINES};
use crate::base::ids::{Part, ServerId, TrunkId};
use crate::base::units::BitRate;
use crate::record::reruns::{Relief, ReliefKind};
use crate::scenario::Scenario;

/// A shortage is tested with this multiple of the resource.
const AMPLE_FACTOR: u32 = 32;

impl Relief {
    /// Gives plenty of a `kind` of capacity to every part that has it. Returns `None` if no part has.
    pub(crate) fn ample(kind: ReliefKind, scenario: &Scenario) -> Option<Self> {
        let servers = (0..scenario.servers.len()).map(ServerId::from);
        let trunks = (0..scenario.trunks.len()).map(TrunkId::from);
        // Without a value of its own, the queue has the sum of the servers'.
        let queue = scenario.queue_lan().and(scenario.queues.first());
        let parts: Vec<_> = match kind {
            ReliefKind::Lines => servers.map(Part::Line).collect(),
            ReliefKind::Disk => {
                let queue = queue.and_then(|queue| queue.disk).map(|_| scenario.queue_id());
                servers.chain(queue).map(Part::Disk).collect()
            }
            ReliefKind::Rendering => {
                let queue = queue.and_then(|queue| queue.imaging_rate).map(|_| scenario.queue_id());
                servers.chain(queue).map(Part::Imaging).collect()
            }
            ReliefKind::Channels => trunks.map(Part::Trunk).collect(),
            ReliefKind::CallRate => {
                trunks.filter(|&trunk| scenario.limits_call_rate(trunk)).map(Part::Trunk).collect()
            }
            ReliefKind::Network => {
                let bridges = (0..scenario.bridges.len()).map(|index| Part::Bridge(index.into()));
                (0..scenario.lans.len())
                    .map(|index| Part::Lan(index.into()))
                    .chain(bridges)
                    .collect()
            }
            _ => Vec::new(),
        };
        (!parts.is_empty()).then(|| Self::of_parts(kind, &parts, scenario))
    }

    pub(crate) fn of_parts(kind: ReliefKind, parts: &[Part], scenario: &Scenario) -> Self {
        Self {
            kind,
            names: Vec::new(),
            parts: parts.iter().map(|&part| scenario.component(part)).collect(),
        }
    }

    pub(super) fn named(self, name: &str) -> Self {
        Self { names: vec![name.to_owned()], ..self }
    }

    /// Leaves a setting to the caller, since only a file can take its options. Sources and faults keep their
    /// names, and so their random numbers.
    pub(crate) fn apply_to(&self, scenario: &mut Scenario) {
        match self.kind {
            ReliefKind::Fault => {
                let mut faults = scenario.faults.clone();
                faults.retain(|fault| !self.names.contains(&fault.name));
                scenario.set_faults(faults);
            }
            ReliefKind::Drain => scenario.drains.retain(|drain| !self.names.contains(&drain.name)),
            ReliefKind::Disturbance => {
                scenario.disturbances.retain(|disturbance| !self.names.contains(&disturbance.name));
            }
            ReliefKind::Batch => scenario.withhold_source(&self.names[0]),
            ReliefKind::SendWindow => {
                for source in
                    scenario.traffic.iter_mut().filter(|source| source.name == self.names[0])
                {
                    (source.hours, source.send_at) = (None, None);
                }
            }
            _ => {
                for component in &self.parts {
                    relieve_part(self.kind, component.part, scenario);
                }
            }
        }
    }
}

fn relieve_part(kind: ReliefKind, part: Part, scenario: &mut Scenario) {
    let queue = scenario.queue_id();
    match (kind, part) {
        (ReliefKind::Voice, Part::Trunk(id)) => {
            scenario.trunks[id.index()].spec.other_traffic.clear();
        }
        (ReliefKind::TrunkErrors, Part::Trunk(id)) => scenario.remove_trunk_errors(id),
        (ReliefKind::CallRate, Part::Trunk(id)) => scenario.remove_call_rate_limit(id),
        (_, Part::Trunk(id)) => enlarge(&mut scenario.trunks[id.index()].spec.channels),
        (_, Part::Line(id)) => enlarge(&mut scenario.servers[id.index()].spec.lines),
        (_, Part::Disk(id)) if id == queue => {
            scenario.queues[0].spec.disk = Some(UNLIMITED_DISK);
        }
        (_, Part::Disk(id)) => scenario.servers[id.index()].spec.disk = UNLIMITED_DISK,
        (_, Part::Imaging(id)) if id == queue => {
            scenario.queues[0].spec.imaging_rate.iter_mut().for_each(speed_up);
        }
        (_, Part::Imaging(id)) => speed_up(&mut scenario.servers[id.index()].spec.imaging_rate),
        (_, Part::Facsimile(id)) => {
            let spec = &mut scenario.facsimiles[id.index()].spec;
            (spec.lines, spec.hours, spec.busy, spec.no_answer) = (UNLIMITED_LINES, None, 0.0, 0.0);
        }
        (_, Part::Lan(id)) => speed_up(&mut scenario.lans[id.index()].spec.rate),
        (_, Part::Bridge(id)) => speed_up(&mut scenario.bridges[id.index()].spec.rate),
        _ => {}
    }
}

fn enlarge(count: &mut u32) {
    *count = (*count).max(UNLIMITED_LINES.min(*count * AMPLE_FACTOR));
}

fn speed_up(rate: &mut BitRate) {
    /// The most that a file can give, in bit/s.
    const MAX_RATE: u64 = 1_000_000_000_000;
    *rate = BitRate::new(MAX_RATE.min(rate.get() * u64::from(AMPLE_FACTOR)));
}
