//! The ledger of calls, by which the model checker and the fuzzer judge doubt, duplicates and
//! results. It records what happened on the lines, so a protocol cannot excuse a duplicate by
//! declaring doubt.
//!
//! Under every protocol, doubt or a duplicate needs an unconfirmed call or some disruption. Under
//! one that [bounds doubt](Guarantees::bounds_doubt), it needs an unconfirmed call or an outage of
//! a server that had a line for the fax, before the client had the result. The exception is a fax
//! that has lacked a majority: two servers have been out, and one has acted without the others.

use std::collections::{BTreeMap, BTreeSet};

use smallvec::SmallVec;

use super::invariants::{DELIVERED_ONCE, Violation};
use super::plurals::format_times;
use crate::ids::{JobId, ServerId};
use crate::protocol::{Assumptions, CallResult, Guarantees, Medium};

pub(crate) const DOUBT_HAS_CAUSE: &str = "no fax is in doubt without a call";
pub(crate) const RESULTS_ARE_TRUE: &str = "no result is false";

/// The history of the outgoing faxes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct CallLedger {
    reports_doubt: bool,
    bounds_doubt: bool,
    at_most_once: bool,
    servers: usize,
    /// Whether all servers are each other's peers. Otherwise there is no common majority.
    is_full_mesh: bool,
    /// Whether any fault, loss or delay has occurred.
    is_disrupted: bool,
    faxes: BTreeMap<JobId, FaxHistory>,
    // The remaining state is kept only if doubt is bounded.
    /// Pairs of a server and a peer that it regards as dead.
    verdicts: BTreeSet<(ServerId, ServerId)>,
    /// The servers that are down or paused.
    absent: SmallVec<[ServerId; 2]>,
    /// The servers that have ever crashed, sorted.
    crashed: SmallVec<[ServerId; 2]>,
    /// Whether a server that had not crashed has been declared dead or unreachable on the LAN.
    has_false_suspicion: bool,
    /// For each server, how many more faxes its outages can excuse: one per line and outage.
    allowances: BTreeMap<ServerId, u32>,
    violation: Option<(JobId, Breach)>,
}

#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct FaxHistory {
    was_dialled: bool,
    deliveries: u32,
    /// A server has learnt that the recipient confirmed every page.
    is_confirmed: bool,
    /// A server has had an outage, after which the client may have given the fax to a second one.
    may_be_resubmitted: bool,
    /// An unconfirmed call or an outage explains any doubt.
    is_excused: bool,
    /// The servers that have had a line for the fax, until the client has the result. Each has
    /// whether it has had an outage since.
    callers: SmallVec<[(ServerId, bool); 2]>,
    outages: Outages,
    /// A server has regarded all its peers, or more than one, as dead.
    has_lacked_votes: bool,
}

/// The servers that have been out during the life of a fax.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Outages {
    #[default]
    None,
    One(ServerId),
    Several,
}

impl Outages {
    fn add(&mut self, server: ServerId) {
        let is_first = *self == Self::None || *self == Self::One(server);
        *self = if is_first { Self::One(server) } else { Self::Several };
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Breach {
    Doubt,
    Duplicate(u32),
    FailureAfterConfirmation(CallResult),
    FailureAfterDelivery(CallResult),
    FailureWithoutDial(CallResult),
}

impl CallLedger {
    pub(super) fn new(assumptions: &Assumptions, servers: usize, is_full_mesh: bool) -> Self {
        let Guarantees { reports_doubt, bounds_doubt, .. } = assumptions.guarantees;
        Self {
            reports_doubt,
            bounds_doubt,
            at_most_once: assumptions.at_most_once,
            servers,
            is_full_mesh,
            is_disrupted: false,
            faxes: BTreeMap::new(),
            verdicts: BTreeSet::new(),
            absent: SmallVec::new(),
            crashed: SmallVec::new(),
            has_false_suspicion: false,
            allowances: BTreeMap::new(),
            violation: None,
        }
    }

    /// Returns whether any fault, loss or delay has occurred.
    pub(super) const fn is_disrupted(&self) -> bool {
        self.is_disrupted
    }

    /// Starts the history of an outgoing fax.
    pub(super) fn on_arrival(&mut self, job: JobId) {
        let mut fax = FaxHistory::default();
        let suspects = self.verdicts.iter().map(|&(_, peer)| peer);
        suspects.chain(self.absent.iter().copied()).for_each(|it| fax.outages.add(it));
        fax.has_lacked_votes = self.verdicts.iter().any(|&(server, _)| self.lacks_votes(server));
        self.faxes.insert(job, fax);
    }

    pub(super) fn on_dial(&mut self, job: JobId) {
        self.faxes.entry(job).and_modify(|fax| fax.was_dialled = true);
    }

    pub(super) fn on_line_seized(&mut self, job: JobId, server: ServerId) {
        let Some(fax) = self.faxes.get_mut(&job).filter(|_| self.bounds_doubt) else { return };
        if let Err(index) = fax.callers.binary_search_by_key(&server, |it| it.0) {
            fax.callers.insert(index, (server, false));
        }
        // A peer that takes this server for dead may complete its takeover during the call.
        if self.verdicts.iter().any(|&(_, suspect)| suspect == server) {
            fax.outages.add(server);
            fax.callers.iter_mut().for_each(|it| it.1 |= it.0 == server);
            *self.allowances.entry(server).or_default() += 1;
        }
    }

    /// Records a call that dropped after the last page was sent.
    pub(super) fn on_unconfirmed_call(&mut self, job: JobId) {
        self.faxes.entry(job).and_modify(|fax| fax.is_excused = true);
    }

    pub(super) fn on_confirmation(&mut self, job: JobId) {
        self.faxes.entry(job).and_modify(|fax| fax.is_confirmed = true);
    }

    pub(super) const fn on_disruption(&mut self) {
        self.is_disrupted = true;
    }

    /// Records that a server with `lines` lines has crashed.
    pub(super) fn on_crash(&mut self, server: ServerId, lines: u32) {
        self.verdicts.retain(|&(holder, _)| holder != server);
        if self.bounds_doubt
            && let Err(index) = self.crashed.binary_search(&server)
        {
            self.crashed.insert(index, server);
        }
        self.on_outage(server, lines);
    }

    /// Records that a server with `lines` lines has paused or crashed.
    pub(super) fn on_outage(&mut self, server: ServerId, lines: u32) {
        self.is_disrupted = true;
        if !self.reports_doubt {
            self.faxes.values_mut().for_each(|fax| fax.may_be_resubmitted = true);
        }
        if self.bounds_doubt && !self.absent.contains(&server) {
            self.absent.push(server);
            self.absent.sort_unstable();
        }
        self.interrupt_calls(server, lines);
    }

    /// Records that a server has restarted or resumed.
    pub(super) fn on_return(&mut self, server: ServerId) {
        self.absent.retain(|it| *it != server);
    }

    fn interrupt_calls(&mut self, server: ServerId, lines: u32) {
        if !self.bounds_doubt {
            return;
        }
        let mut interrupted = 0;
        for fax in self.faxes.values_mut() {
            fax.outages.add(server);
            if let Some(caller) = fax.callers.iter_mut().find(|it| it.0 == server) {
                caller.1 = true;
                interrupted += 1;
            }
        }
        if interrupted > 0 {
            let allowance = self.allowances.entry(server).or_default();
            *allowance = (*allowance + lines).min(interrupted);
        }
    }

    fn lacks_votes(&self, server: ServerId) -> bool {
        let range = (server, ServerId(0))..=(server, ServerId(u32::MAX));
        let dead_peers = self.verdicts.range(range).count();
        dead_peers > 1 || dead_peers + 1 == self.servers
    }

    /// Records that `server` now reaches `peer` over `medium`, or regards it as dead. Another
    /// invariant checks such verdicts. `running_lines` are the lines of the peer, unless it is down.
    pub(super) fn on_verdict(
        &mut self,
        (server, peer): (ServerId, ServerId),
        medium: Option<Medium>,
        running_lines: Option<u32>,
    ) {
        self.is_disrupted = true;
        if !self.bounds_doubt {
            return;
        }
        self.has_false_suspicion |= running_lines.is_some() && medium != Some(Medium::Lan);
        if medium.is_some() {
            self.verdicts.remove(&(server, peer));
            return;
        }
        self.verdicts.insert((server, peer));
        if let Some(lines) = running_lines {
            self.interrupt_calls(peer, lines);
        }
        let lacks_votes = self.lacks_votes(server);
        self.faxes.values_mut().for_each(|fax| fax.has_lacked_votes |= lacks_votes);
    }

    /// Returns whether the servers could not always agree on the fax.
    fn has_lacked_majority(&self, fax: &FaxHistory) -> bool {
        if self.is_full_mesh {
            fax.outages == Outages::Several && fax.has_lacked_votes
        } else {
            fax.outages != Outages::None
        }
    }

    /// Returns whether the fax may be delivered twice or reported wrongly although the protocol
    /// promises otherwise. Two servers that suspect only real crashes always know when to doubt.
    pub(super) fn is_exempt(&self, job: JobId) -> bool {
        self.faxes.get(&job).is_some_and(|fax| self.has_lacked_majority(fax))
            && (self.servers > 2 || self.has_false_suspicion)
    }

    /// Returns whether a call may have delivered the fax without its result being known.
    fn try_excuse(&mut self, job: JobId) -> bool {
        let Some(fax) = self.faxes.get_mut(&job) else { return true };
        if fax.is_excused || !self.bounds_doubt {
            return fax.is_excused || self.is_disrupted;
        }
        for (server, _) in fax.callers.iter().filter(|it| it.1) {
            if let Some(allowance) = self.allowances.get_mut(server).filter(|it| **it > 0) {
                *allowance -= 1;
                fax.is_excused = true;
                break;
            }
        }
        fax.is_excused
    }

    /// Records that a server has declared the fax in doubt. After two outages, a server may be
    /// unable to find out whether another has dialled it. The same holds after one outage if no
    /// server has stayed up to witness that the absent one never worked alone.
    pub(super) fn on_doubt(&mut self, job: JobId) {
        let Some(fax) = self.faxes.get(&job) else { return };
        let only_paused = self.absent.iter().filter(|it| !self.crashed.contains(it)).count();
        let lacks_witness = self.crashed.len() + only_paused == self.servers
            && !self.absent.is_empty()
            && !fax.was_dialled;
        let is_unknowable =
            fax.outages == Outages::Several || self.has_lacked_majority(fax) || lacks_witness;
        if !is_unknowable && !self.try_excuse(job) {
            self.violation.get_or_insert((job, Breach::Doubt));
        }
    }

    pub(super) fn on_delivery(&mut self, job: JobId) {
        let is_exempt = self.is_exempt(job);
        let Some(fax) = self.faxes.get_mut(&job) else { return };
        fax.deliveries += 1;
        let deliveries = fax.deliveries;
        if deliveries == 1 || is_exempt {
            return;
        }
        let has_lacked_majority = self.has_lacked_majority(&self.faxes[&job]);
        if self.at_most_once || !(has_lacked_majority || self.try_excuse(job)) {
            self.violation.get_or_insert((job, Breach::Duplicate(deliveries)));
        }
    }

    /// Checks a result that has reached the client.
    pub(super) fn on_result(&mut self, job: JobId, result: CallResult) {
        let is_exempt = self.is_exempt(job);
        let Some(fax) = self.faxes.get_mut(&job) else { return };
        // A server that is up has recorded the result by now.
        fax.callers.retain(|it| it.1);
        let is_call_failure =
            matches!(result, CallResult::Busy | CallResult::NoAnswer | CallResult::Broken);
        let breach = match result {
            CallResult::Sent | CallResult::Unknown => return,
            _ if is_call_failure && !fax.was_dialled => Breach::FailureWithoutDial(result),
            _ if is_exempt || fax.may_be_resubmitted => return,
            _ if fax.is_confirmed => Breach::FailureAfterConfirmation(result),
            _ if fax.deliveries > 0 && self.reports_doubt => Breach::FailureAfterDelivery(result),
            _ => return,
        };
        self.violation.get_or_insert((job, breach));
    }

    /// Returns the first violation.
    pub(super) fn check(&self) -> Result<(), Violation> {
        let Some((JobId(job), breach)) = self.violation else { return Ok(()) };
        let cause =
            if self.bounds_doubt { "no outage struck its call" } else { "nothing went wrong" };
        let (law, what) = match breach {
            Breach::Doubt => (DOUBT_HAS_CAUSE, format!("job {job} is in doubt, although {cause}")),
            Breach::Duplicate(count) => {
                (DELIVERED_ONCE, format!("job {job} was delivered {}", format_times(count)))
            }
            Breach::FailureAfterConfirmation(result) => (
                RESULTS_ARE_TRUE,
                format!(
                    "job {job} was reported as {result:?}, although a server had its confirmation"
                ),
            ),
            Breach::FailureAfterDelivery(result) => (
                RESULTS_ARE_TRUE,
                format!("job {job} was reported as {result:?}, but was delivered"),
            ),
            Breach::FailureWithoutDial(result) => (
                RESULTS_ARE_TRUE,
                format!("job {job} was reported as {result:?}, but never dialled"),
            ),
        };
        Err(Violation { law, what })
    }
}
