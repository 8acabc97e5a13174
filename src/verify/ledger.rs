//! The ledger of calls, by which the model checker and the fuzzer judge doubt, duplicates and
//! results. It records what happened on the lines, so a protocol cannot excuse a duplicate by
//! declaring doubt.
//!
//! The ledger holds the evidence for most [exemptions](super::exemptions): which servers have had each
//! fax, and what has happened to them since.

use std::collections::{BTreeMap, BTreeSet};

use smallvec::SmallVec;

use super::exposure::Exposure;
use super::invariants::{DELIVERED_ONCE, Violation};
use super::plurals::format_job_ids;
use super::plurals::format_times;
use crate::base::ids::{JobId, ServerId};
use crate::node::systems::Policy;
use crate::protocol::{CallResult, Guarantees, Medium};
use crate::verify::exemptions::{Exemption, ExemptionUses};

pub(crate) const DOUBT_HAS_CAUSE: &str = "no fax is in doubt without a call";
pub(crate) const RESULTS_ARE_TRUE: &str = "no result is false";

/// The history of the faxes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct CallLedger {
    reports_doubt: bool,
    bounds_doubt: bool,
    at_most_once: bool,
    /// Whether a fault excuses only the duplicates that it can have caused. Bounded doubt is stricter still.
    tracks_exposure: bool,
    servers: usize,
    /// Whether all servers are each other's peers. Otherwise there is no common majority.
    is_full_mesh: bool,
    /// Whether a server may commit without a live peer that it cannot reach.
    commits_alone: bool,
    exemptions: ExemptionUses,
    faxes: BTreeMap<JobId, FaxHistory>,
    // The remaining state is kept only if doubt is bounded.
    /// Pairs of a server and a peer that it regards as dead.
    verdicts: BTreeSet<(ServerId, ServerId)>,
    /// The servers that are down or paused.
    absent: SmallVec<ServerId, 2>,
    /// The servers that have ever crashed, sorted.
    crashed: SmallVec<ServerId, 2>,
    /// Pairs of a server and a peer that it reaches only by calls. Under `at-most-once` they stay,
    /// because the ledger cannot see when the peer learns that it has caught up.
    cuts: BTreeSet<(ServerId, ServerId)>,
    /// For each server, how many more faxes its outages can excuse: one per line and outage.
    allowances: BTreeMap<ServerId, u32>,
    violation: Option<(JobId, Breach)>,
}

#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct FaxHistory {
    /// The servers to which the document has been sent, sorted.
    holders: SmallVec<ServerId, 4>,
    /// A fault has hit one of its holders, messages or calls.
    is_disrupted: bool,
    exposure: Exposure,
    is_submitted: bool,
    is_resubmitted: bool,
    /// A holder has been cut off from a peer.
    was_cut_off: bool,
    /// A holder has been regarded as dead while it was running.
    has_false_suspicion: bool,
    was_dialled: bool,
    deliveries: u32,
    /// A server has learnt that the recipient confirmed every page.
    is_confirmed: bool,
    /// A holder has crashed, paused or been regarded as dead.
    has_holder_outage: bool,
    /// The exemption that explains any doubt.
    excuse: Option<Exemption>,
    /// The servers that have had a line for the fax, until the client has the result. Each has
    /// whether it has had an outage since.
    callers: SmallVec<(ServerId, bool), 2>,
    outages: Outages,
    /// A server has regarded all its peers, or more than one, as dead.
    has_lacked_votes: bool,
}

impl FaxHistory {
    fn disrupt(&mut self) {
        self.is_disrupted = true;
        self.exposure.on_fault();
    }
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
    DuplicateAfterFault(u32),
    FailureAfterConfirmation(CallResult),
    FailureAfterDelivery(CallResult),
    FailureWithoutDial(CallResult),
}

impl CallLedger {
    pub(super) fn new(policy: &Policy, servers: usize, is_full_mesh: bool) -> Self {
        let assumptions = policy.assumptions();
        let Guarantees { reports_doubt, bounds_doubt, .. } = assumptions.guarantees;
        Self {
            reports_doubt,
            bounds_doubt,
            at_most_once: assumptions.at_most_once,
            tracks_exposure: policy.is_custom()
                && !policy.assumptions().faults_have_lasting_effects,
            servers,
            is_full_mesh,
            commits_alone: assumptions.accepts_one_copy || !is_full_mesh,
            exemptions: ExemptionUses::default(),
            faxes: BTreeMap::new(),
            verdicts: BTreeSet::new(),
            absent: SmallVec::new(),
            crashed: SmallVec::new(),
            cuts: BTreeSet::new(),
            allowances: BTreeMap::new(),
            violation: None,
        }
    }

    pub(super) const fn exemptions(&self) -> &ExemptionUses {
        &self.exemptions
    }

    /// Returns whether a fault has hit a server, message or call of the fax.
    pub(super) fn is_disrupted(&self, job: JobId) -> bool {
        self.faxes.get(&job).is_some_and(|fax| fax.is_disrupted)
    }

    /// Returns whether a server may have had to take the fax over, or to verify its record.
    pub(super) fn may_need_takeover(&self, job: JobId) -> bool {
        self.faxes.get(&job).is_some_and(|fax| fax.has_holder_outage || fax.is_resubmitted)
    }

    pub(super) fn holders(&self, job: JobId) -> &[ServerId] {
        self.faxes.get(&job).map_or(&[], |fax| &fax.holders)
    }

    /// Names the faxes that `server` may still have a record of, since a node tells only their number.
    pub(super) fn describe_faxes_of(&self, server: ServerId) -> String {
        let mut jobs: Vec<_> = self.faxes.keys().copied().collect();
        if jobs.iter().any(|&job| self.holders(job).contains(&server)) {
            jobs.retain(|&job| self.holders(job).contains(&server));
            format!("it was given {}", format_job_ids(jobs, "and"))
        } else {
            format!("it can only have heard of {}", format_job_ids(jobs, "or"))
        }
    }

    /// Records that the document is being sent to `server`.
    pub(super) fn on_transfer(&mut self, job: JobId, server: ServerId) {
        let is_suspected = self.verdicts.iter().any(|&(_, suspect)| suspect == server);
        let is_absent = self.absent.contains(&server);
        let Some(fax) = self.faxes.get_mut(&job) else { return };
        if let Err(index) = fax.holders.binary_search(&server) {
            fax.holders.insert(index, server);
        }
        fax.has_holder_outage |= is_suspected || is_absent;
        fax.has_false_suspicion |= is_suspected && !is_absent;
        fax.was_cut_off |=
            self.cuts.iter().any(|&(first, second)| server == first || server == second);
    }

    pub(super) fn on_submission(&mut self, job: JobId) {
        let Some(fax) = self.faxes.get_mut(&job) else { return };
        let is_repeated =
            std::mem::replace(&mut fax.is_submitted, self.bounds_doubt || self.tracks_exposure);
        fax.is_resubmitted = self.bounds_doubt && is_repeated;
        if self.tracks_exposure && is_repeated {
            // Two servers may now have the fax without knowing of each other.
            fax.exposure.on_lasting_fault();
        }
    }

    fn faxes_of(&mut self, server: ServerId) -> impl Iterator<Item = &mut FaxHistory> {
        self.faxes.values_mut().filter(move |fax| fax.holders.contains(&server))
    }

    /// Drops evidence that can excuse nothing more, so that it does not distinguish states.
    pub(super) fn forget_spent_evidence(&mut self) {
        for fax in self.faxes.values_mut().filter(|_| !self.bounds_doubt) {
            fax.has_holder_outage &= !self.reports_doubt;
            if !self.tracks_exposure
                && fax.is_disrupted
                && (self.reports_doubt || fax.has_holder_outage)
            {
                fax.holders.clear();
            }
        }
    }

    pub(super) fn remap_servers(&mut self, map_id: &impl Fn(ServerId) -> ServerId) {
        for fax in self.faxes.values_mut() {
            fax.holders.iter_mut().for_each(|holder| *holder = map_id(*holder));
            fax.holders.sort_unstable();
            fax.exposure.remap_servers(map_id);
        }
    }

    /// Starts the history of a fax.
    pub(super) fn on_arrival(&mut self, job: JobId) {
        let mut fax = FaxHistory::default();
        let suspects = self.verdicts.iter().map(|&(_, peer)| peer);
        suspects.chain(self.absent.iter().copied()).for_each(|it| fax.outages.add(it));
        fax.has_lacked_votes = self.verdicts.iter().any(|&(server, _)| self.lacks_votes(server));
        self.faxes.insert(job, fax);
    }

    /// Records that `server` asks for a call. `is_in_fault` says whether a fault of the fax's holders is going on.
    pub(super) fn on_dial(&mut self, job: JobId, server: ServerId, is_in_fault: bool) {
        let Some(fax) = self.faxes.get_mut(&job) else { return };
        fax.was_dialled = true;
        if is_in_fault {
            fax.exposure.on_fault();
        } else if self.tracks_exposure && fax.is_disrupted {
            fax.exposure.on_dial(server);
        }
    }

    /// Returns the number of deliveries beyond the first of each fax.
    pub(super) fn duplicates(&self) -> u32 {
        self.faxes.values().map(|fax| fax.deliveries.saturating_sub(1)).sum()
    }

    pub(super) fn on_line_seized(&mut self, job: JobId, server: ServerId) {
        let Some(fax) = self.faxes.get_mut(&job).filter(|_| self.bounds_doubt) else { return };
        if let Err(index) = fax.callers.binary_search_by_key(&server, |it| it.0) {
            fax.callers.insert(index, (server, false));
        }
        // A peer that takes this server for dead may complete its takeover during the call.
        if self.verdicts.iter().any(|&(_, suspect)| suspect == server) {
            (fax.has_false_suspicion, fax.has_holder_outage) = (true, true);
            fax.outages.add(server);
            fax.callers.iter_mut().for_each(|it| it.1 |= it.0 == server);
            *self.allowances.entry(server).or_default() += 1;
        }
    }

    /// Records a call that dropped after the last page was sent.
    pub(super) fn on_unconfirmed_call(&mut self, job: JobId) {
        self.faxes.entry(job).and_modify(|fax| fax.excuse = Some(Exemption::UnconfirmedCall));
    }

    pub(super) fn on_confirmation(&mut self, job: JobId) {
        self.faxes.entry(job).and_modify(|fax| fax.is_confirmed = true);
    }

    /// Records that the fax meets a server or network that is impaired, or was a short while ago.
    pub(super) fn on_recent_fault(&mut self, job: JobId) {
        self.faxes.entry(job).and_modify(|fax| fax.is_disrupted = true);
    }

    /// Records that a fault has hit a call of the fax, or the network between its holders.
    pub(super) fn on_disruption(&mut self, job: JobId) {
        self.faxes.entry(job).and_modify(FaxHistory::disrupt);
    }

    /// Records that a copy, transfer or message of the fax has gone astray, which no repair undoes.
    pub(super) fn on_lasting_fault(&mut self, job: JobId) {
        if let Some(fax) = self.faxes.get_mut(&job).filter(|_| self.tracks_exposure) {
            fax.exposure.on_lasting_fault();
        }
    }

    /// Like [`Self::on_lasting_fault`], if nothing else records that the fax was hit.
    pub(super) fn on_loss(&mut self, job: JobId) {
        self.on_disruption(job);
        self.on_lasting_fault(job);
    }

    /// Records a fault of `server` or of one of its parts.
    pub(super) fn on_server_fault(&mut self, server: ServerId) {
        self.faxes_of(server).for_each(FaxHistory::disrupt);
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
        self.on_server_fault(server);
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
        self.faxes_of(server).for_each(|fax| fax.has_holder_outage = true);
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
        // A verdict is no fault, so it excuses no duplicate after the real one has ended.
        self.faxes_of(peer).for_each(|fax| fax.is_disrupted = true);
        if !self.bounds_doubt {
            return;
        }
        if self.commits_alone && medium == Some(Medium::Pstn) {
            self.cuts.insert((server, peer));
            for end in [server, peer] {
                self.faxes_of(end).for_each(|fax| fax.was_cut_off = true);
            }
        } else if medium == Some(Medium::Lan) && !self.at_most_once {
            self.cuts.remove(&(server, peer));
        }
        // A claim does not wait for a cut-off voter that is not a peer.
        if !self.is_full_mesh && medium == Some(Medium::Pstn) {
            self.faxes_of(peer).for_each(|fax| fax.has_lacked_votes = true);
        }
        if medium.is_some() {
            self.verdicts.remove(&(server, peer));
            return;
        }
        self.verdicts.insert((server, peer));
        if let Some(lines) = running_lines {
            self.interrupt_calls(peer, lines);
            self.faxes_of(peer).for_each(|fax| fax.has_false_suspicion = true);
        }
        let lacks_votes = self.lacks_votes(server);
        self.faxes.values_mut().for_each(|fax| fax.has_lacked_votes |= lacks_votes);
    }

    /// Returns whether the servers could not always agree on the fax.
    fn has_lacked_majority(&self, fax: &FaxHistory) -> bool {
        fax.has_holder_outage
            && fax.outages == Outages::Several
            && (fax.has_lacked_votes || !self.is_full_mesh)
    }

    /// Returns why the fax may be delivered twice or reported wrongly although no server doubts it.
    /// Two servers that suspect only real crashes always know when to doubt.
    pub(super) fn disagreement(&self, job: JobId) -> Option<Exemption> {
        let fax = self.faxes.get(&job)?;
        let has_lacked_majority = self.has_lacked_majority(fax);
        let has_skipped_voter = !self.is_full_mesh && fax.has_lacked_votes;
        if fax.has_false_suspicion && (has_lacked_majority || has_skipped_voter) {
            Some(Exemption::FalseSuspicion)
        } else if self.at_most_once {
            None
        } else if fax.was_cut_off && fax.has_holder_outage {
            Some(Exemption::CutOffServer)
        } else {
            (has_lacked_majority && self.servers > 2).then_some(Exemption::NoMajority)
        }
    }

    /// Returns why the fax may have a second result. One server may know a result of which another
    /// can only say that it is unknown.
    pub(super) fn second_result(&self, job: JobId, results: &[CallResult]) -> Option<Exemption> {
        let replaces_unknown =
            results.len() == 2 && results.contains(&CallResult::Unknown) && self.is_disrupted(job);
        replaces_unknown.then_some(Exemption::DisruptedFax).or_else(|| self.disagreement(job))
    }

    /// Returns why a call may have delivered the fax without its result being known.
    fn uncertain_call(&mut self, job: JobId) -> Option<Exemption> {
        let fax = self.faxes.get_mut(&job)?;
        if fax.excuse.is_some() || !self.bounds_doubt {
            return fax.excuse.or(fax.is_disrupted.then_some(Exemption::DisruptedFax));
        }
        for (server, _) in fax.callers.iter().filter(|caller| caller.1) {
            if let Some(allowance) = self.allowances.get_mut(server).filter(|left| **left > 0) {
                *allowance -= 1;
                fax.excuse = Some(Exemption::InterruptedCall);
                break;
            }
        }
        fax.excuse
    }

    /// Returns why a server may be unable to find out whether another has dialled the fax.
    fn uncertain_record(&self, job: JobId) -> Option<Exemption> {
        let fax = self.faxes.get(&job).filter(|_| self.bounds_doubt)?;
        let only_paused = self.absent.iter().filter(|id| !self.crashed.contains(id)).count();
        let lacks_witness =
            self.crashed.len() + only_paused == self.servers && !self.absent.is_empty();
        if fax.outages == Outages::Several && self.may_need_takeover(job) {
            Some(Exemption::TwoOutages)
        } else if lacks_witness && fax.is_resubmitted && !fax.was_dialled {
            Some(Exemption::NoWitness)
        } else if fax.was_cut_off && fax.has_holder_outage {
            Some(Exemption::CutOffServer)
        } else {
            (!self.is_full_mesh && fax.is_disrupted).then_some(Exemption::UnmonitoredServer)
        }
    }

    /// Records `breach` as a violation, unless there is an `exemption`.
    fn judge(&mut self, job: JobId, breach: Breach, exemption: Option<Exemption>) {
        if self.faxes.contains_key(&job) && !self.exemptions.excuse(job, exemption) {
            self.violation.get_or_insert((job, breach));
        }
    }

    /// Records that a server has declared the fax in doubt.
    pub(super) fn on_doubt(&mut self, job: JobId) {
        let exemption = self.uncertain_record(job).or_else(|| self.uncertain_call(job));
        self.judge(job, Breach::Doubt, exemption);
    }

    pub(super) fn on_delivery(&mut self, job: JobId, sender: Option<ServerId>) {
        let Some(fax) = self.faxes.get_mut(&job) else { return };
        fax.deliveries += 1;
        let deliveries @ 2.. = fax.deliveries else {
            return fax.exposure.on_first_delivery(sender);
        };
        if fax.excuse.is_none() && !fax.exposure.excuses_duplicate_by(sender) {
            return self.judge(job, Breach::DuplicateAfterFault(deliveries), None);
        }
        let exemption = if self.at_most_once {
            self.disagreement(job)
        } else if self.has_lacked_majority(&self.faxes[&job]) {
            Some(Exemption::TwoOutages)
        } else {
            self.disagreement(job).or_else(|| self.uncertain_call(job))
        };
        self.judge(job, Breach::Duplicate(deliveries), exemption);
    }

    /// Checks a result that has reached the client.
    pub(super) fn on_result(&mut self, job: JobId, result: CallResult) {
        let Some(fax) = self.faxes.get_mut(&job) else { return };
        // A server that is up has recorded the result by now.
        fax.callers.retain(|it| it.1);
        let is_call_failure =
            matches!(result, CallResult::Busy | CallResult::NoAnswer | CallResult::Broken);
        let breach = match result {
            CallResult::Sent | CallResult::Unknown => return,
            _ if is_call_failure && !fax.was_dialled => {
                return self.judge(job, Breach::FailureWithoutDial(result), None);
            }
            _ if fax.is_confirmed => Breach::FailureAfterConfirmation(result),
            _ if fax.deliveries > 0 && self.reports_doubt => Breach::FailureAfterDelivery(result),
            _ => return,
        };
        let may_be_forgotten = fax.has_holder_outage && !self.reports_doubt;
        let exemption =
            may_be_forgotten.then_some(Exemption::ForgottenFax).or_else(|| self.disagreement(job));
        self.judge(job, breach, exemption);
    }

    /// Returns the first violation.
    pub(super) fn check(&self) -> Result<(), Violation> {
        let Some((JobId(job), breach)) = self.violation else { return Ok(()) };
        let cause = if self.bounds_doubt {
            "no outage struck its call"
        } else {
            "nothing went wrong for it"
        };
        let (invariant, what) = match breach {
            Breach::Doubt => (DOUBT_HAS_CAUSE, format!("job {job} is in doubt, although {cause}")),
            Breach::Duplicate(count) => {
                (DELIVERED_ONCE, format!("job {job} was delivered {}", format_times(count)))
            }
            Breach::DuplicateAfterFault(count) => (
                DELIVERED_ONCE,
                format!(
                    "job {job} was delivered {}, by calls that were dialled after every fault had ended",
                    format_times(count)
                ),
            ),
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
        Err(Violation { invariant, what })
    }
}
