//! The probable outcome of asking the peers for offers, in a network that is otherwise idle.

use crate::base::ids::ServerId;
use crate::base::ordering::StableSort as _;
use crate::protocol::{FreeCapacity, Part, Polling, SelectionStrategy, ServerSetup};

/// A probability of bad luck in every round that does not count as an outage.
const NEGLIGIBLE: f64 = 1e-5;

/// What a peer does when it is asked for help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reply {
    Silence,
    Refusal,
    Offer,
    /// An offer from a peer that lacks a part which it does not check.
    FalseOffer,
}

/// A peer that may be asked.
#[derive(Clone, Copy, Debug)]
pub(super) struct Respondent {
    pub(super) id: ServerId,
    pub(super) reply: Reply,
    /// The capacity by which the peer is ranked.
    pub(super) free: FreeCapacity,
}

impl Respondent {
    pub(super) const fn makes_offer(&self) -> bool {
        matches!(self.reply, Reply::Offer | Reply::FalseOffer)
    }
}

/// The probabilities of the ways in which a round can end.
#[derive(Clone, Copy, Debug)]
pub(super) struct RoundOutcome {
    helped: f64,
    /// The fax goes to a peer that cannot finish it.
    stranded: f64,
    /// The fax stays, and may be offered again.
    unhelped: f64,
}

impl RoundOutcome {
    const UNHELPED: Self = Self { helped: 0.0, stranded: 0.0, unhelped: 1.0 };

    /// Adds the `probability` that one of `offers` is accepted, each being as likely.
    fn accept_one_of(&mut self, offers: &[Respondent], probability: f64) {
        let helpful = count(offers, Reply::Offer) as f64 / offers.len() as f64;
        self.helped += probability * helpful;
        self.stranded += probability * (1.0 - helpful);
    }

    /// Lets `fallback` decide the cases in which this round found no help.
    pub(super) fn or_else(self, fallback: Self) -> Self {
        Self {
            helped: self.helped + self.unhelped * fallback.helped,
            stranded: self.stranded + self.unhelped * fallback.stranded,
            unhelped: self.unhelped * fallback.unhelped,
        }
    }

    /// Returns the probability that one of `rounds` rounds helps. Certainty is exactly 0 or 1.
    pub(super) fn helped_within(self, rounds: u64) -> f64 {
        if self.helped == 0.0 {
            return 0.0;
        }
        let never_accepted = libm::pow(self.unhelped, rounds as f64);
        let accepted = if never_accepted < NEGLIGIBLE { 1.0 } else { 1.0 - never_accepted };
        accepted * self.helped / (self.helped + self.stranded)
    }
}

/// One request for help.
pub(super) struct Round<'a> {
    pub(super) strategy: SelectionStrategy,
    pub(super) requester: &'a ServerSetup,
    pub(super) shortage: Part,
    /// The peers, in the order in which their answers would arrive.
    pub(super) peers: Vec<Respondent>,
    /// How many timeouts in a row the fax can wait for.
    pub(super) tolerated_timeouts: usize,
}

impl Round<'_> {
    pub(super) fn outcome(&self) -> RoundOutcome {
        let offers: Vec<_> = self.peers.iter().copied().filter(Respondent::makes_offer).collect();
        if offers.is_empty() {
            return RoundOutcome::UNHELPED;
        }
        match self.strategy.polling() {
            Polling::All => self.ask_all(offers),
            Polling::Sample(size) => self.ask_sample(&offers, size as usize),
            Polling::InTurn(probes) => {
                ask_in_turn(&self.peers, probes as usize, self.tolerated_timeouts)
            }
            Polling::ByReport => self.ask_by_report(&offers),
        }
    }

    /// Returns the number of peers that make the round miss its deadline if they are asked together
    /// with others.
    fn fatal_silences(&self) -> usize {
        if self.tolerated_timeouts == 0 { count(&self.peers, Reply::Silence) } else { 0 }
    }

    fn ask_all(&self, offers: Vec<Respondent>) -> RoundOutcome {
        if self.fatal_silences() > 0 {
            return RoundOutcome::UNHELPED;
        }
        let is_mixed = offers.iter().any(|offer| offer.reply != offers[0].reply);
        let winners = if is_mixed { self.recurring_winners(&offers) } else { offers };
        let mut outcome = RoundOutcome { unhelped: 0.0, ..RoundOutcome::UNHELPED };
        outcome.accept_one_of(&winners, 1.0);
        outcome
    }

    /// Returns the offers that keep being accepted from one fax to the next.
    fn recurring_winners(&self, offers: &[Respondent]) -> Vec<Respondent> {
        let mut winners = self.best_offers(offers, None);
        if !self.strategy.depends_on_last_helper() {
            return winners;
        }
        // Find all that can follow the first winners, then drop those that follow none of the rest.
        let mut next = 0;
        let mut successors = Vec::new();
        while let Some(last_helper) = winners.get(next).map(|it| it.id) {
            for successor in self.best_offers(offers, Some(last_helper)) {
                successors.push((last_helper, successor.id));
                if winners.iter().all(|it| it.id != successor.id) {
                    winners.push(successor);
                }
            }
            next += 1;
        }
        let has_predecessor = |successors: &[(ServerId, ServerId)], id| {
            successors.iter().any(|&(_, successor)| successor == id)
        };
        while let Some(index) = winners.iter().position(|it| !has_predecessor(&successors, it.id)) {
            let transient = winners.remove(index).id;
            successors.retain(|&(last_helper, _)| last_helper != transient);
        }
        winners
    }

    /// Returns the offers among which the strategy chooses at random.
    fn best_offers(&self, offers: &[Respondent], last_helper: Option<ServerId>) -> Vec<Respondent> {
        let lowest = offers.iter().map(|offer| self.rank(offer, last_helper)).min();
        let best = offers.iter().filter(|offer| Some(self.rank(offer, last_helper)) == lowest);
        let tied = if self.strategy.breaks_ties_randomly() { usize::MAX } else { 1 };
        best.take(tied).copied().collect()
    }

    fn rank(&self, peer: &Respondent, last_helper: Option<ServerId>) -> i64 {
        self.strategy.rank_peer(self.requester, self.shortage, last_helper, peer.id, peer.free)
    }

    /// An offer is accepted if it is in the sample and no better one is.
    fn ask_sample(&self, offers: &[Respondent], size: usize) -> RoundOutcome {
        let mut offers = offers.to_vec();
        offers.stable_sort_by_key(|offer| self.rank(offer, None));
        let avoids = |excluded| sample_avoids(excluded, size, self.peers.len());
        let mut outcome = RoundOutcome::UNHELPED;
        let mut excluded = self.fatal_silences();
        let in_time = avoids(excluded);
        for tied in offers.chunk_by(|a, b| self.rank(a, None) == self.rank(b, None)) {
            outcome.accept_one_of(tied, avoids(excluded) - avoids(excluded + tied.len()));
            excluded += tied.len();
        }
        outcome.unhelped = 1.0 - in_time + avoids(excluded);
        outcome
    }

    /// The peers that reported the most capacity are asked first. A silent peer is ranked by the
    /// last report before its silence.
    fn ask_by_report(&self, offers: &[Respondent]) -> RoundOutcome {
        let available = |peer: &Respondent| peer.free.available(self.shortage);
        let most = offers.iter().map(available).max().unwrap_or_default();
        let is_waited_for = |it: &&Respondent| it.reply == Reply::Silence && available(it) > most;
        let timeouts = self.peers.iter().filter(is_waited_for).count();
        let tied: Vec<_> = self.peers.iter().copied().filter(|it| available(it) == most).collect();
        match self.tolerated_timeouts.checked_sub(timeouts) {
            Some(tolerated) => ask_in_turn(&tied, tied.len(), tolerated),
            None => RoundOutcome::UNHELPED,
        }
    }
}

fn count(peers: &[Respondent], reply: Reply) -> usize {
    peers.iter().filter(|peer| peer.reply == reply).count()
}

/// Returns the probability that a random sample of `size` out of `total` peers contains none of
/// `excluded` given ones.
fn sample_avoids(excluded: usize, size: usize, total: usize) -> f64 {
    let draw = |drawn| (total - excluded).saturating_sub(drawn) as f64 / (total - drawn) as f64;
    (0..size.min(total)).map(draw).product()
}

/// Asks up to `probes` of `peers` in random order, and accepts the first offer.
fn ask_in_turn(peers: &[Respondent], probes: usize, tolerated_timeouts: usize) -> RoundOutcome {
    let offers: Vec<_> = peers.iter().copied().filter(Respondent::makes_offer).collect();
    let silent = count(peers, Reply::Silence);
    let refusing = count(peers, Reply::Refusal);
    let mut outcome = RoundOutcome { unhelped: 0.0, ..RoundOutcome::UNHELPED };
    // The probability that the round is still open, indexed by its timeouts so far.
    let mut open = vec![1.0];
    for asked in 0..probes.min(silent + refusing + 1) {
        let left = (peers.len() - asked) as f64;
        let mut next = vec![0.0; open.len() + 1];
        for (timeouts, probability) in open.into_iter().enumerate() {
            next[timeouts] += probability * refusing.saturating_sub(asked - timeouts) as f64 / left;
            next[timeouts + 1] += probability * silent.saturating_sub(timeouts) as f64 / left;
        }
        open = next;
        if open.len() > silent.min(tolerated_timeouts) + 1 {
            outcome.unhelped += open.pop().unwrap_or_default();
        }
    }
    outcome.unhelped += open.iter().sum::<f64>();
    outcome.accept_one_of(&offers, 1.0 - outcome.unhelped);
    outcome
}
