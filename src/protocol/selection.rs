//! Helper selection. A server that lacks a part for a fax, such as a line or disk space, hands the
//! fax over to a peer, its helper. This module decides which peers the server asks, and whose offer
//! it accepts.
//!
//! The patent leaves this choice open, so the `patent` and `hardened` policies both take a
//! selection strategy. In a scenario, the strategy's name follows the policy's name, as in
//! `hardened/most-free`.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::custom_policy::{Candidate, CustomPolicy, HelpRequest};
use super::interface::{DiagnosisReason, DiagnosisResult, Medium, Node, Outbox, Output, Timer};
use super::message::{FreeCapacity, Message, StateReport};
use super::parts::{Part, Parts};
use super::setup::ServerSetup;
use crate::base::ids::ServerId;
use crate::base::ordering::StableSort as _;
use crate::base::units::{Bytes, Span};

/// A strategy for selecting a helper. Strategies that compare free capacity break ties at random;
/// the other built-in strategies break them in favour of the offer that arrived first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SelectionStrategy {
    /// Ask all peers and take the first offer.
    FirstOffer,
    /// Like [`SelectionStrategy::FirstOffer`], but prefer peers on the server's own LAN.
    Nearest,
    /// Ask all peers and take the one with the most free disk space or idle lines.
    MostFree,
    /// Ask all peers and take the one with the lowest disk or line utilisation.
    LeastLoaded,
    /// Ask all peers and take the next one in the peer list after the previous helper.
    RoundRobin,
    /// Ask all peers and take a random offer.
    Random,
    /// Ask all peers and take the offer that comes first in the server's peer list.
    ListedOrder,
    /// Ask this number of random peers and take the one with the most free capacity ("power of d
    /// choices": Mitzenmacher, IEEE TPDS 12(10), 2001).
    DPeers(u32),
    /// Ask up to this number of random peers, one at a time, until one can help (Eager, Lazowska
    /// and Zahorjan, IEEE TSE 12(5), 1986).
    Threshold(u32),
    /// Every server broadcasts its state at this interval. Peers whose last report suggests that
    /// they can help are asked one at a time, in order of decreasing free capacity.
    Gossip(Span),
    /// A custom strategy: ask all peers and rank their offers by an expression defined in the
    /// scenario.
    Policy(CustomPolicy),
}

/// The peers that a strategy asks in one round, as in [`HelperSelector::peers_to_ask`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Polling {
    /// All at once.
    All,
    /// This number of random peers at once.
    Sample(u32),
    /// Up to this number of random peers, one at a time.
    InTurn(u32),
    /// One at a time, in order of their reported capacity.
    ByReport,
}

impl SelectionStrategy {
    pub(crate) const fn polling(self) -> Polling {
        match self {
            Self::DPeers(d) => Polling::Sample(d),
            Self::Threshold(max_peers) => Polling::InTurn(max_peers),
            Self::Gossip(_) => Polling::ByReport,
            _ => Polling::All,
        }
    }

    /// Whether the rank of an offer can depend on the previous helper.
    pub(crate) const fn depends_on_last_helper(self) -> bool {
        matches!(self, Self::RoundRobin | Self::Policy(_))
    }

    /// Returns the sort key of an offer. The lowest is the best.
    #[inline]
    fn rank(self, candidate: &Candidate) -> i64 {
        match self {
            Self::FirstOffer | Self::Random | Self::Threshold(_) | Self::Gossip(_) => 0,
            Self::Nearest => i64::from(!candidate.is_on_same_lan()),
            Self::MostFree | Self::DPeers(_) => -candidate.available(),
            Self::LeastLoaded => candidate.load(),
            Self::RoundRobin => candidate.round_robin_position(),
            Self::ListedOrder => candidate.position(),
            Self::Policy(policy) => policy.rank(candidate),
        }
    }

    /// Returns the sort key of an offer of peer `id` for a fax of negligible size.
    pub(crate) fn rank_peer(
        self,
        setup: &ServerSetup,
        shortage: Part,
        last_helper: Option<ServerId>,
        id: ServerId,
        free: FreeCapacity,
    ) -> i64 {
        let request = HelpRequest { shortage, size: Bytes::ZERO };
        self.rank(&Candidate { setup, request, last_helper, id, free })
    }

    pub(crate) fn breaks_ties_randomly(self) -> bool {
        match self {
            Self::MostFree | Self::LeastLoaded | Self::Random | Self::DPeers(_) => true,
            Self::Policy(policy) => policy.order().by_chance,
            _ => false,
        }
    }

    /// Returns the capacity to advertise in an offer. The queue length `waiting` is included only
    /// under a custom strategy, which may rank offers by it.
    pub(super) const fn advertised_capacity(
        self,
        free: FreeCapacity,
        waiting: usize,
    ) -> FreeCapacity {
        match self {
            Self::Policy(_) => FreeCapacity { waiting: waiting as u32, ..free },
            _ => free,
        }
    }
}

impl FreeCapacity {
    /// Returns the free capacity that matters for a shortage of `part`: bytes of disk space for the
    /// disk, and idle lines for any other part.
    pub(crate) fn available(&self, part: Part) -> u64 {
        match part {
            Part::Disk => self.memory.get(),
            Part::Line | Part::Modem | Part::Imaging => u64::from(self.lines),
        }
    }

    /// Returns the utilisation in thousandths: of the disk if `part` is the disk, and otherwise of
    /// the lines. Returns 1000 if the total capacity is zero.
    pub(super) fn utilisation_permille(&self, part: Part) -> u64 {
        let total = match part {
            Part::Disk => self.memory_in_all.get(),
            Part::Line | Part::Modem | Part::Imaging => u64::from(self.lines_in_all),
        };
        let in_use = total.saturating_sub(self.available(part));
        (u128::from(in_use) * 1_000).checked_div(u128::from(total)).unwrap_or(1_000) as u64
    }
}

/// An ordered list of peers.
pub(super) type Peers = SmallVec<ServerId, 4>;

/// Selects helpers. Its state is volatile, so it is lost in a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct HelperSelector {
    /// The previous helper, for round-robin selection.
    #[serde(rename = "last")]
    last_helper: Option<ServerId>,
    /// The latest state report from each peer, sorted by peer ID.
    states: Vec<(ServerId, StateReport)>,
}

impl HelperSelector {
    /// Records that a document is being handed over to `helper`, if `strategy` can depend on the
    /// previous helper.
    pub(super) fn record_helper(&mut self, strategy: SelectionStrategy, helper: ServerId) {
        if strategy.depends_on_last_helper() {
            self.last_helper = Some(helper);
        }
    }

    pub(super) fn record_state(&mut self, peer: ServerId, state: StateReport) {
        match self.position(peer) {
            Ok(index) => self.states[index].1 = state,
            Err(index) => self.states.insert(index, (peer, state)),
        }
    }

    /// Counts one more fax in the state report of `peer`: on an idle line, or else in the queue.
    pub(super) fn add_fax_to_state(&mut self, peer: ServerId) {
        let Ok(index) = self.position(peer) else { return };
        let state = &mut self.states[index].1;
        if state.free.lines > 0 {
            state.free.lines -= 1;
        } else {
            state.waiting += 1;
        }
    }

    /// Discards the state report of `peer`.
    pub(super) fn clear_state(&mut self, peer: ServerId) {
        self.states.retain(|(other, _)| *other != peer);
    }

    /// Returns the latest state report of `peer`.
    pub(super) fn state(&self, peer: ServerId) -> Option<&StateReport> {
        self.position(peer).ok().map(|index| &self.states[index].1)
    }

    /// Returns the index of `peer` in `states`, or its insertion point.
    fn position(&self, peer: ServerId) -> Result<usize, usize> {
        match self.states.last() {
            // Fast path: after startup, peers report their states in ID order.
            Some(&(last, _)) if last < peer => Err(self.states.len()),
            _ => self.states.binary_search_by_key(&peer, |&(peer, _)| peer),
        }
    }

    /// Returns the free capacity of `peer`, if all `required_parts` were usable in its latest
    /// report.
    fn usable_capacity(&self, peer: ServerId, required_parts: Parts) -> Option<FreeCapacity> {
        let state = self.state(peer)?;
        state.unusable.and(required_parts).is_empty().then_some(state.free)
    }

    /// Splits `peers` into those to ask immediately and those to ask afterwards, one at a time,
    /// until one offers to help.
    pub(super) fn peers_to_ask(
        &self,
        strategy: SelectionStrategy,
        shortage: Part,
        mut peers: Peers,
        out: &mut impl Outbox,
    ) -> (Peers, Peers) {
        match strategy.polling() {
            Polling::Sample(d) => {
                sample(d, &mut peers, out);
            }
            Polling::InTurn(max_peers) => {
                sample(max_peers, &mut peers, out);
                return split_off_first(peers);
            }
            Polling::ByReport => {
                let required_parts = super::RequestTopic::Trouble(shortage).required_parts();
                peers.retain(|peer| self.usable_capacity(*peer, required_parts).is_some());
                shuffle(&mut peers, out);
                let available = |peer| {
                    self.usable_capacity(peer, required_parts).map(|free| free.available(shortage))
                };
                peers.stable_sort_by_key(|&peer| std::cmp::Reverse(available(peer)));
                return split_off_first(peers);
            }
            Polling::All => {}
        }
        (peers, Peers::new())
    }

    /// Sorts `offers` from arrival order into order of preference. `helper_and_capacity` returns
    /// the peer that made an offer, and that peer's free capacity.
    pub(super) fn rank_offers<T>(
        &self,
        strategy: SelectionStrategy,
        setup: &ServerSetup,
        request: HelpRequest,
        offers: &mut SmallVec<T, 4>,
        helper_and_capacity: impl Fn(&T) -> (ServerId, FreeCapacity),
        out: &mut impl Outbox,
    ) {
        if strategy.breaks_ties_randomly() {
            shuffle(offers, out);
        }
        // The lowest key is the best. A constant key keeps the arrival order, or the shuffled
        // order.
        offers.stable_sort_by_key(|offer| {
            let (id, free) = helper_and_capacity(offer);
            strategy.rank(&Candidate { setup, request, last_helper: self.last_helper, id, free })
        });
    }

    /// Like [`HelperSelector::rank_offers`], for offers of a slot in a peer's queue for a line.
    /// Ranks them by queue length, or by the custom strategy if that uses queue lengths. Drops the
    /// offers that rank no better than this server itself, which has `local_capacity`.
    #[expect(
        clippy::too_many_arguments,
        reason = "the arguments of `rank_offers`, plus the local capacity"
    )]
    pub(super) fn rank_queue_offers<T>(
        &self,
        strategy: SelectionStrategy,
        setup: &ServerSetup,
        request: HelpRequest,
        offers: &mut SmallVec<T, 4>,
        helper_and_capacity: impl Fn(&T) -> (ServerId, FreeCapacity),
        local_capacity: FreeCapacity,
        out: &mut impl Outbox,
    ) {
        self.rank_offers(strategy, setup, request, offers, &helper_and_capacity, out);
        let rank = |(id, free): (ServerId, FreeCapacity)| match strategy {
            SelectionStrategy::Policy(policy) if policy.compares_queues() => {
                policy.rank(&Candidate { setup, request, last_helper: self.last_helper, id, free })
            }
            _ => free.waiting.into(),
        };
        let local_rank = rank((setup.id, local_capacity));
        offers.retain(|offer| rank(helper_and_capacity(offer)) < local_rank);
        offers.stable_sort_by_key(|offer| rank(helper_and_capacity(offer)));
    }
}

/// Splits `peers` into the first, which is asked immediately, and the rest.
fn split_off_first(mut peers: Peers) -> (Peers, Peers) {
    let others = peers.drain(1.min(peers.len())..).collect();
    (peers, others)
}

/// Keeps a random sample of at most `max_peers` peers.
fn sample(max_peers: u32, peers: &mut Peers, out: &mut impl Outbox) {
    partial_shuffle(max_peers as usize, peers, out);
    peers.truncate(max_peers as usize);
}

/// Shuffles `items`. The order is unchanged if [`Outbox::choose`] always returns 0.
fn shuffle<T>(items: &mut SmallVec<T, 4>, out: &mut impl Outbox) {
    partial_shuffle(items.len(), items, out);
}

/// Partial shuffle that randomises only the first `count` positions.
fn partial_shuffle<T>(count: usize, items: &mut SmallVec<T, 4>, out: &mut impl Outbox) {
    for index in 0..count.min(items.len().saturating_sub(1)) {
        let chosen = index + out.choose((items.len() - index) as u32) as usize;
        items[index..=chosen].rotate_right(1);
    }
}

/// Starts a diagnosis (a check of the server's own parts) for a state report to its peers, and
/// schedules the next report after `interval`. Does nothing if there are no peers.
pub(super) fn start_state_report(interval: Span, setup: &ServerSetup, out: &mut impl Outbox) {
    if !setup.peers.is_empty() {
        let parts = Parts::of(&[Part::Disk, Part::Line, Part::Modem, Part::Imaging]);
        out.put(Output::Diagnose { parts, subject: DiagnosisReason::State });
        out.put(Output::Arm { timer: Timer::State, span: interval });
    }
}

/// Sends the diagnosed state and the queue length `waiting` to all peers.
pub(super) fn broadcast_state(
    setup: &ServerSetup,
    waiting: usize,
    diagnosis: &DiagnosisResult,
    out: &mut impl Outbox,
) {
    let message = Message::State(state_report(setup, waiting, diagnosis));
    for &peer in &setup.peers {
        out.put(Output::Send { to: Node::Server(peer), message, way: Medium::Lan });
    }
}

/// Returns the state of a server at which so many faxes are `waiting` for a line.
pub(super) const fn state_report(
    setup: &ServerSetup,
    waiting: usize,
    diagnosis: &DiagnosisResult,
) -> StateReport {
    let &DiagnosisResult { unusable, free, .. } = diagnosis;
    StateReport { unusable, free, waiting: waiting as u32, call_cost: setup.call_cost }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An outbox whose random choices follow a script.
    struct ScriptedOutbox(Vec<u32>);

    impl Outbox for ScriptedOutbox {
        fn put(&mut self, _: Output) {}

        fn choose(&mut self, n: u32) -> u32 {
            let value = self.0.remove(0);
            assert!(value < n);
            value
        }
    }

    /// Returns the capacity of a server whose disk holds 100 bytes.
    const fn capacity(free_space: u64, idle_lines: u32, total_lines: u32) -> FreeCapacity {
        let free_space = Bytes::new(free_space);
        let disk_size = Bytes::new(100);
        FreeCapacity {
            memory: free_space,
            memory_in_all: disk_size,
            lines: idle_lines,
            lines_in_all: total_lines,
            places: 0,
            waiting: 0,
        }
    }

    const fn state_report(unusable: Parts, free: FreeCapacity) -> StateReport {
        StateReport { unusable, free, waiting: 0, call_cost: Span::ZERO }
    }

    /// Ranks fixed offers from servers 1, 2 and 3, which arrive in that order, and returns the
    /// server IDs, best first. The requester lists its peers in the order 3, 1, 2, and shares a LAN
    /// with server 2. `draws` are the scripted random choices.
    fn ranked_helpers(
        strategy: SelectionStrategy,
        shortage: Part,
        last_helper: Option<u32>,
        draws: &[u32],
    ) -> Vec<u32> {
        let setup = ServerSetup {
            id: ServerId(0),
            peers: [3, 1, 2].map(ServerId).to_vec(),
            near: vec![ServerId(2)],
            waiting_room: None,
            proxy: None,
            call_cost: Span::ZERO,
            retries: crate::protocol::RetryPolicy::default(),
        };
        let selector =
            HelperSelector { last_helper: last_helper.map(ServerId), states: Vec::new() };
        // In order of arrival.
        let mut offers: SmallVec<(ServerId, FreeCapacity), 4> = SmallVec::from([
            (ServerId(1), capacity(30, 2, 8)),
            (ServerId(2), capacity(10, 1, 2)),
            (ServerId(3), capacity(20, 2, 4)),
        ]);
        let mut outbox = ScriptedOutbox(draws.to_vec());
        let request = HelpRequest { shortage, size: Bytes::ZERO };
        selector.rank_offers(strategy, &setup, request, &mut offers, |&offer| offer, &mut outbox);
        assert!(outbox.0.is_empty(), "{strategy:?} must consume all scripted draws");
        offers.iter().map(|(helper, _)| helper.0).collect()
    }

    #[test]
    fn each_strategy_ranks_offers_in_its_own_order() {
        let line = Part::Line;
        assert_eq!(ranked_helpers(SelectionStrategy::FirstOffer, line, None, &[]), [1, 2, 3]);
        assert_eq!(ranked_helpers(SelectionStrategy::Nearest, line, None, &[]), [2, 1, 3]);
        assert_eq!(ranked_helpers(SelectionStrategy::ListedOrder, line, None, &[]), [3, 1, 2]);
        assert_eq!(ranked_helpers(SelectionStrategy::RoundRobin, line, None, &[]), [3, 1, 2]);
        assert_eq!(ranked_helpers(SelectionStrategy::RoundRobin, line, Some(3), &[]), [1, 2, 3]);
        assert_eq!(ranked_helpers(SelectionStrategy::RoundRobin, line, Some(2), &[]), [3, 1, 2]);
        assert_eq!(ranked_helpers(SelectionStrategy::Random, line, None, &[2, 1]), [3, 2, 1]);
        // Servers 1 and 3 each have two idle lines, so the tie is broken at random.
        assert_eq!(ranked_helpers(SelectionStrategy::MostFree, line, None, &[0, 0]), [1, 3, 2]);
        assert_eq!(ranked_helpers(SelectionStrategy::MostFree, line, None, &[2, 0]), [3, 1, 2]);
        assert_eq!(
            ranked_helpers(SelectionStrategy::MostFree, Part::Disk, None, &[2, 1]),
            [1, 3, 2]
        );
        // Server 1 has three quarters of its lines in use, the others half.
        assert_eq!(ranked_helpers(SelectionStrategy::LeastLoaded, line, None, &[0, 0]), [2, 3, 1]);
        assert_eq!(
            ranked_helpers(SelectionStrategy::LeastLoaded, Part::Disk, None, &[0, 0]),
            [1, 3, 2]
        );
    }

    /// Returns which of servers 1 to 4 are asked for a line immediately, and which are asked later,
    /// one at a time. `draws` are the scripted random choices.
    fn asked_peers(
        strategy: SelectionStrategy,
        selector: &HelperSelector,
        draws: &[u32],
    ) -> (Vec<u32>, Vec<u32>) {
        let peers = Peers::from([1, 2, 3, 4].map(ServerId));
        let mut outbox = ScriptedOutbox(draws.to_vec());
        let (now, later) = selector.peers_to_ask(strategy, Part::Line, peers, &mut outbox);
        let ids = |peers: Peers| peers.iter().map(|peer| peer.0).collect();
        (ids(now), ids(later))
    }

    #[test]
    fn peers_are_asked_at_once_or_one_by_one() {
        let without_reports = HelperSelector::default();
        assert_eq!(
            asked_peers(SelectionStrategy::MostFree, &without_reports, &[]),
            (vec![1, 2, 3, 4], vec![])
        );
        assert_eq!(
            asked_peers(SelectionStrategy::DPeers(2), &without_reports, &[3, 0]),
            (vec![4, 1], vec![])
        );
        assert_eq!(
            asked_peers(SelectionStrategy::Threshold(3), &without_reports, &[1, 1, 0]),
            (vec![2], vec![3, 1])
        );
        let gossip = SelectionStrategy::Gossip(Span::from_secs(1));
        assert_eq!(asked_peers(gossip, &without_reports, &[]), (vec![], vec![]));
        let mut selector = HelperSelector::default();
        selector.record_state(ServerId(3), state_report(Parts::NONE, capacity(0, 1, 1)));
        selector
            .record_state(ServerId(2), state_report(Parts::of(&[Part::Line]), capacity(0, 0, 1)));
        selector
            .record_state(ServerId(1), state_report(Parts::of(&[Part::Disk]), capacity(0, 4, 9)));
        selector.record_state(ServerId(4), state_report(Parts::NONE, capacity(0, 9, 9)));
        // Server 2 has no idle line, so it is not asked. Server 1 lacks only disk space, which is
        // not needed.
        assert_eq!(asked_peers(gossip, &selector, &[0, 0]), (vec![4], vec![1, 3]));
        selector
            .record_state(ServerId(4), state_report(Parts::of(&[Part::Modem]), capacity(0, 9, 9)));
        assert_eq!(asked_peers(gossip, &selector, &[0]), (vec![1], vec![3]));
    }
}
