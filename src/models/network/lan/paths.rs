//! Precomputed paths between all pairs of LANs.

use std::collections::VecDeque;

use super::{BridgeConfig, LanConfig};
use crate::base::ids::{BridgeId, LanId, Part};
use crate::base::units::Span;

/// The path from one LAN to another: alternating LANs and bridges, including both ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LanPath {
    /// The LANs and bridges on the path, in order. Both share one numbering: a LAN is given by its
    /// index, and a bridge by its index plus the number of LANs.
    pub(super) hops: Box<[u32]>,
    delay: Span,
}

impl LanPath {
    /// Returns the one-way delay: the sum of the delays of all LANs and bridges on the path.
    pub(crate) const fn delay(&self) -> Span {
        self.delay
    }
}

/// The paths between all LANs.
#[derive(Clone, Debug)]
pub(crate) struct PathTable {
    lan_count: usize,
    /// Indexed by `from * lan_count + to`. `None` if the two LANs are not connected.
    by_pair: Vec<Option<LanPath>>,
}

impl PathTable {
    /// Finds the path with the fewest bridges between each pair of LANs. Ties go to the path whose
    /// first bridge, then LAN, then bridge (and so on) has the lowest ID.
    pub(crate) fn new(lans: &[LanConfig], bridges: &[BridgeConfig]) -> Self {
        Self::search(lans, bridges, &[])
    }

    /// Like [`Self::new`], but leads around the `avoided` parts. LANs without such a path keep their
    /// usual one, on which their traffic waits.
    pub(crate) fn avoiding(lans: &[LanConfig], bridges: &[BridgeConfig], avoided: &[Part]) -> Self {
        let mut table = Self::new(lans, bridges);
        if !avoided.is_empty() {
            for (path, detour) in
                table.by_pair.iter_mut().zip(Self::search(lans, bridges, avoided).by_pair)
            {
                *path = detour.or(path.take());
            }
        }
        table
    }

    fn search(lans: &[LanConfig], bridges: &[BridgeConfig], avoided: &[Part]) -> Self {
        let mut by_pair = Vec::with_capacity(lans.len() * lans.len());
        let mut lans_by_bridge = Vec::with_capacity(bridges.len());
        for (index, bridge) in bridges.iter().enumerate() {
            let is_used = !avoided.contains(&Part::Bridge(index.into()));
            let mut joined_lans = bridge.joins.clone();
            joined_lans.retain(|&lan| is_used && !avoided.contains(&Part::Lan(lan)));
            joined_lans.sort_unstable();
            lans_by_bridge.push(joined_lans);
        }
        for from in 0..lans.len() {
            let predecessors = breadth_first_search(LanId::from(from), lans.len(), &lans_by_bridge);
            by_pair.extend(
                (0..lans.len()).map(|to| reconstruct_path(from, to, &predecessors, lans, bridges)),
            );
        }
        Self { lan_count: lans.len(), by_pair }
    }

    /// Returns the number of path indices, one for each ordered pair of LANs.
    pub(super) fn len(&self) -> usize {
        self.by_pair.len()
    }

    /// Returns the index of the path from `from` to `to`, for use with [`get`](Self::get).
    pub(super) fn index_of(&self, from: LanId, to: LanId) -> u32 {
        assert!(from.index() < self.lan_count && to.index() < self.lan_count, "no such LAN");
        (from.index() * self.lan_count + to.index()) as u32
    }

    /// Returns the path at `index`, or `None` if the two LANs are not connected.
    pub(super) fn find(&self, index: u32) -> Option<&LanPath> {
        self.by_pair[index as usize].as_ref()
    }

    /// Returns the LANs and bridges from `from` to `to`, or `None` if the two are not connected.
    pub(crate) fn parts_between(
        &self,
        from: LanId,
        to: LanId,
    ) -> Option<impl Iterator<Item = Part>> {
        let part = |&hop: &u32| match (hop as usize).checked_sub(self.lan_count) {
            Some(bridge) => Part::Bridge(bridge.into()),
            None => Part::Lan(LanId(hop)),
        };
        Some(self.find(self.index_of(from, to))?.hops.iter().map(part))
    }

    /// Returns whether there is a path from `from` to `to`, and none of its parts is `down`.
    pub(crate) fn connects(&self, from: LanId, to: LanId, down: &[Part]) -> bool {
        self.parts_between(from, to)
            .is_some_and(|mut parts| parts.all(|part| !down.contains(&part)))
    }

    /// Returns the one-way delay from `from` to `to`, or `None` if the two are not connected.
    pub(crate) fn delay_between(&self, from: LanId, to: LanId) -> Option<Span> {
        self.find(self.index_of(from, to)).map(LanPath::delay)
    }

    /// Returns the path at `index`. Panics if the two LANs are not connected.
    pub(super) fn get(&self, index: u32) -> &LanPath {
        self.find(index).expect("a path between these LANs")
    }
}

/// For each LAN, the bridge and the previous LAN through which the search first reached it.
type Predecessors = Vec<Option<(BridgeId, LanId)>>;

/// Searches from `from`, visiting bridges and LANs in ID order. `lans_by_bridge` holds the sorted
/// LANs of each bridge.
fn breadth_first_search(
    from: LanId,
    lan_count: usize,
    lans_by_bridge: &[Vec<LanId>],
) -> Predecessors {
    let mut predecessors: Predecessors = vec![None; lan_count];
    let mut frontier = VecDeque::from([from]);
    let mut is_crossed = vec![false; lans_by_bridge.len()];
    while let Some(lan) = frontier.pop_front() {
        for (bridge, bridged_lans) in lans_by_bridge.iter().enumerate() {
            // A bridge that was crossed has already led to all its LANs.
            if is_crossed[bridge] || bridged_lans.binary_search(&lan).is_err() {
                continue;
            }
            is_crossed[bridge] = true;
            for &next in bridged_lans {
                if next != from && predecessors[next.index()].is_none() {
                    predecessors[next.index()] = Some((BridgeId::from(bridge), lan));
                    frontier.push_back(next);
                }
            }
        }
    }
    predecessors
}

/// Builds the path between the LANs with indices `from` and `to`, by following `predecessors` back
/// from `to`. Returns `None` if the two are not connected.
fn reconstruct_path(
    from: usize,
    to: usize,
    predecessors: &Predecessors,
    lans: &[LanConfig],
    bridges: &[BridgeConfig],
) -> Option<LanPath> {
    let mut lan = LanId::from(to);
    let mut hops = vec![lan.0];
    let mut delay = lans[to].delay;
    while lan.index() != from {
        let (bridge, previous) = predecessors[lan.index()]?;
        hops.extend([lans.len() as u32 + bridge.0, previous.0]);
        delay += bridges[bridge.index()].delay;
        delay += lans[previous.index()].delay;
        lan = previous;
    }
    hops.reverse();
    Some(LanPath { hops: hops.into_boxed_slice(), delay })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::units::BitRate;

    fn lan(delay_ms: u64) -> LanConfig {
        LanConfig {
            ideal: false,
            rate: BitRate::new(10_000_000),
            efficiency: 1.0,
            delay: Span::from_millis(delay_ms),
            congested_below: 0.0,
            clear_above: 0.0,
            congested_after: Span::ZERO,
            clear_after: Span::ZERO,
        }
    }

    /// Returns a bridge with a delay of 100 ms that joins the LANs with these indices.
    fn bridge(joins: &[u32]) -> BridgeConfig {
        BridgeConfig {
            joins: joins.iter().map(|&lan| LanId(lan)).collect(),
            rate: BitRate::new(10_000_000),
            delay: Span::from_millis(100),
        }
    }

    fn hops(paths: &PathTable, from: u32, to: u32) -> Option<&[u32]> {
        paths.find(paths.index_of(LanId(from), LanId(to))).map(|path| &*path.hops)
    }

    #[test]
    fn path_within_one_lan_has_one_hop() {
        let paths = PathTable::new(&[lan(1), lan(2)], &[bridge(&[0, 1])]);
        let path = paths.get(paths.index_of(LanId(1), LanId(1)));
        assert_eq!(&*path.hops, [1]);
        assert_eq!(path.delay(), Span::from_millis(2));
    }

    #[test]
    fn delays_of_lans_and_bridges_add_up() {
        let lans = [lan(1), lan(2), lan(4)];
        let paths = PathTable::new(&lans, &[bridge(&[0, 1]), bridge(&[1, 2])]);
        let path = paths.get(paths.index_of(LanId(0), LanId(2)));
        // The bridges are numbered after the three LANs, so they are hops 3 and 4.
        assert_eq!(&*path.hops, [0, 3, 1, 4, 2]);
        assert_eq!(path.delay(), Span::from_millis(207));
    }

    #[test]
    fn path_prefers_fewest_bridges_then_lowest_ids() {
        let lans = [lan(1), lan(1), lan(1), lan(1)];
        // A square of LANs 0-1-3-2-0, with a second bridge parallel to 0-1. In `hops`, the LANs are
        // numbered 0 to 3, and the bridges 4 to 8 in the order given.
        let square = [bridge(&[2, 0]), bridge(&[3, 2]), bridge(&[0, 1]), bridge(&[1, 3])];
        let paths = PathTable::new(&lans, &[&square[..], &[bridge(&[1, 0])]].concat());
        assert_eq!(hops(&paths, 0, 3), Some(&[0, 4, 2, 5, 3][..]));
        assert_eq!(hops(&paths, 0, 1), Some(&[0, 6, 1][..]));
    }

    #[test]
    fn bridge_can_join_more_than_two_lans() {
        let paths = PathTable::new(&[lan(1), lan(1), lan(1)], &[bridge(&[2, 1, 0])]);
        // In `hops`, the LANs are numbered 0 to 2, and the bridge 3.
        assert_eq!(hops(&paths, 2, 0), Some(&[2, 3, 0][..]));
        assert_eq!(hops(&paths, 0, 1), Some(&[0, 3, 1][..]));
    }

    #[test]
    fn unconnected_lans_have_no_path() {
        let paths = PathTable::new(&[lan(1), lan(1), lan(1)], &[bridge(&[0, 1])]);
        assert_eq!(hops(&paths, 0, 2), None);
        assert_eq!(hops(&paths, 2, 1), None);
    }
}
