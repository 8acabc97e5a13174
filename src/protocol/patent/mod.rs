//! A literal implementation of the patent, including its gaps. It provides the policies
//! `conventional` (the patent's figures 6 and 7) and `patent` (its embodiments 1 to 5 and claims 1
//! to 5; [`Policy::Patent`] in code). The `forwarding` module adds policies that model commercial
//! products, which forward a fax to a peer without asking that peer first.
//!
//! The [`spooler`] does the work that needs no peers. The submodules implement cooperation between
//! servers. Most are named after the patent's components, listed here with their reference
//! numerals: `diagnosis` (17), `notice` (18), `reception` (19), `diagnosis_start` (20),
//! `main_control` (59) and `lan_interface` (61).
//!
//! Where the patent leaves a step open, it is read as follows. `docs/patent.md` has the readings
//! that decide a study's results.
//!
//! - The whole fax moves: first the pages so far, then the others as they arrive.
//! - A server deletes its copy after **d** for a stored fax, and after **m** for a sent one.
//! - **b** and **i** are both requests and replies. A reply goes only to the server that asked, and
//!   starts no diagnosis.
//! - The request to process a fax travels in the header of **a** or **k**.
//! - A peer without a line for a transfer over the PSTN answers **i**. The server then asks the
//!   next peer, or uses the LAN. A server that cannot call stays on the LAN.
//! - An outgoing fax waits for space at the peer until it expires. A received fax waits without
//!   limit.
//! - Slow rendering is handled like a failed modem, except that the peer also renders. If no peer
//!   helps, the fax joins the server's own renderer and stays there.

mod diagnosis;
mod diagnosis_start;
mod expiry;
mod forwarded_copies;
mod forwarding;
mod lan_interface;
mod main_control;
mod notice;
mod reception;
mod sharing;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::contract::{Assumptions, ClusterLayout, Protocol};
use super::interface::{DiagnosisReason, Input, Outbox, Timer};
use super::message::HandoverId;
use super::parts::Part;
use super::policy::Policy;
use super::selection::HelperSelector;
use super::spooler::{
    self, ExpiryPolicy, FaxPhase, NotifyPolicy, PrecheckPolicy, Spooler, SpoolerConfig,
};
use super::{NodeView, ServerSetup};
use crate::base::ids::{JobId, ServerId};
use forwarded_copies::ForwardedCopies;
use sharing::{Fax, FaxSharing, Inquiry};

/// The state machine of one fax server under any policy of this module.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct PatentServer {
    #[serde(with = "super::setup::shared_setup")]
    setup: Arc<ServerSetup>,
    #[serde(rename = "desk")]
    spooler: Spooler<FaxSharing>,
    /// The latest congestion state reported by the LAN interface.
    congested: bool,
    /// The number of the latest round (a request for help, or a fax forwarded without asking).
    /// Numbers are never reused.
    #[serde(rename = "round")]
    last_round: HandoverId,
    /// The state of the strategy that selects a helper, the peer that takes a fax over.
    #[serde(rename = "memory")]
    selector: HelperSelector,
    #[serde(default, skip_serializing_if = "ForwardedCopies::is_empty")]
    forwarded_copies: ForwardedCopies,
}

impl PatentServer {
    pub(super) fn new(setup: ServerSetup) -> Self {
        Self {
            setup: Arc::new(setup),
            spooler: Spooler::default(),
            congested: false,
            last_round: 0,
            selector: HelperSelector::default(),
            forwarded_copies: ForwardedCopies::default(),
        }
    }

    /// Brings the record of forwarded copies up to date after a step with `input`.
    #[inline(never)]
    fn review_forwarded_copies(&mut self, input: &Input) {
        if let Some(job) = input.job() {
            self.forwarded_copies.review(job, &self.spooler.faxes);
        } else if matches!(input, Input::Restarted | Input::DiskFailed) {
            self.forwarded_copies.review_all(&self.spooler.faxes);
        }
    }

    #[cfg(test)]
    pub(super) fn has_job(&self, id: JobId) -> bool {
        self.spooler.faxes.get(id).is_some()
    }
}

impl Protocol for PatentServer {
    type Settings = Policy;

    fn nodes(_: &Policy, layout: &ClusterLayout<'_>) -> Vec<Self> {
        layout.servers.iter().cloned().map(Self::new).collect()
    }

    #[inline]
    fn step(&mut self, policy: &Policy, input: Input, out: &mut impl Outbox) {
        let config = spooler_config(policy, !self.setup.peers.is_empty());
        let mut step = PatentStep {
            server: self,
            policy,
            config,
            out,
            has_no_working_line: false,
            is_crowded_by_copies: false,
        };
        match input {
            Input::Received { from, message } => step.on_message(from, message),
            Input::Diagnosed { subject: DiagnosisReason::Job(job), findings: diagnosis } => {
                step.on_job_diagnosed(job, diagnosis);
            }
            Input::Diagnosed { subject, findings: diagnosis } => {
                step.on_diagnosed(subject, diagnosis);
            }
            Input::Coded(job) => step.on_converted(job),
            // Before its first round, a server has no helper.
            Input::CallEnded { job, end } if step.server.last_round > 0 => {
                step.on_call_ended(job, end);
            }
            Input::Congestion(congested) => step.server.congested = congested,
            Input::Elapsed(Timer::Answers(job)) => step.on_answer_timeout(job),
            Input::Elapsed(Timer::LineUse(job)) => step.on_line_request_timeout(job),
            Input::Elapsed(Timer::Expiry(job)) => step.on_expired(job),
            Input::Elapsed(Timer::State) => step.start_state_report(),
            Input::Usable(Part::Imaging) => step.on_imaging_repaired(),
            Input::Restarted => step.on_restarted(),
            Input::TransferEnded { peer, job, whole: false, .. } => {
                step.on_forward_failed(job, peer);
            }
            Input::TransferEnded { job, round, .. } => step.on_handover_arrived(job, round),
            // The patent defines no acknowledgement for client notifications.
            Input::Told(_) => {}
            _ => step.run_spooler(input),
        }
        if !self.forwarded_copies.is_empty() {
            self.review_forwarded_copies(&input);
        }
        let affected_fax = || self.spooler.faxes.get(input.job()?);
        debug_assert_eq!(
            affected_fax().and_then(Fax::invariant_violation),
            None,
            "{:?}",
            affected_fax()
        );
    }

    fn view(&self) -> NodeView {
        let waiting_for_line = self.spooler.waiting_for_line.len();
        let mut view = NodeView { waiting_for_line, ..NodeView::default() };
        for fax in self.spooler.faxes.iter() {
            view.jobs += 1;
            view.helping += usize::from(fax.requester.is_some());
            view.asking += usize::from(fax.sharing.inquiry.is_some());
        }
        view
    }

    fn assumptions(policy: &Policy) -> Assumptions {
        policy.assumptions()
    }

    fn waiting_for_line(&self) -> Option<usize> {
        Some(self.spooler.waiting_for_line.len())
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.spooler.waiting_for_line.first_with_priority()
    }

    fn waits_for_line(&self, job: JobId) -> bool {
        self.spooler.faxes.get(job).is_some_and(|fax| fax.phase == FaxPhase::WaitingForLine)
    }

    fn begin_anew(&mut self) {
        *self = Self::new(ServerSetup::clone(&self.setup));
    }

    /// Returns `true`, because these policies never probe a peer with a telephone call.
    fn ignores_call_to(&self, _: ServerId) -> bool {
        true
    }

    fn renumbers(&self) -> bool {
        true
    }

    fn rounds_mut(&mut self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &mut HandoverId)) {
        self.spooler.faxes.iter_mut().for_each(|fax| visit(own_id, &mut fax.sharing.round));
    }

    fn rounds(&self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &HandoverId)) {
        self.spooler.faxes.iter().for_each(|fax| visit(own_id, &fax.sharing.round));
    }

    fn last_round(&self) -> Option<HandoverId> {
        Some(self.last_round)
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        Some(&mut self.last_round)
    }
}

/// Returns the spooler configuration for a policy. A `patent` server without peers skips the
/// precheck (checking its line, disk and other components before it uses them), because it has
/// nobody to ask for help.
const fn spooler_config(policy: &Policy, has_peers: bool) -> &'static SpoolerConfig {
    const CONVENTIONAL: SpoolerConfig = SpoolerConfig {
        sends_accept: false,
        precheck: PrecheckPolicy::Never,
        notify: NotifyPolicy::ResultsOnly,
        expiry: ExpiryPolicy::ArmOnce,
        tolerates_lost_replies: false,
    };
    const PATENT_WITHOUT_PEERS: SpoolerConfig =
        SpoolerConfig { notify: NotifyPolicy::Once, ..CONVENTIONAL };
    const PATENT: SpoolerConfig =
        SpoolerConfig { precheck: PrecheckPolicy::Always, ..PATENT_WITHOUT_PEERS };
    const COMMERCIAL: SpoolerConfig = SpoolerConfig {
        sends_accept: true,
        precheck: PrecheckPolicy::BeforeSending,
        ..PATENT_WITHOUT_PEERS
    };
    match policy {
        Policy::Conventional => &CONVENTIONAL,
        Policy::Patent(_) if has_peers => &PATENT,
        Policy::Patent(_) => &PATENT_WITHOUT_PEERS,
        _ => &COMMERCIAL,
    }
}

/// The context for handling one input.
struct PatentStep<'a, O> {
    server: &'a mut PatentServer,
    policy: &'a Policy,
    config: &'static SpoolerConfig,
    out: &'a mut O,
    /// The input is a diagnosis that found no line in service, so the local queue cannot move.
    has_no_working_line: bool,
    /// The input is a diagnosis that found half of the disk taken by [`ForwardedCopies`].
    is_crowded_by_copies: bool,
}

impl<O> PatentStep<'_, O> {
    fn spooler(&mut self) -> spooler::SpoolerStep<'_, FaxSharing, O> {
        let PatentServer { setup, spooler, .. } = &mut *self.server;
        spooler::SpoolerStep {
            spooler,
            retries: &setup.retries,
            config: self.config,
            out: self.out,
        }
    }

    fn fax(&mut self, id: JobId) -> Option<&mut Fax> {
        self.server.spooler.faxes.get_mut(id)
    }

    /// Returns the open request for help with a fax, if any.
    fn inquiry(&mut self, id: JobId) -> Option<&mut Inquiry> {
        self.fax(id)?.sharing.inquiry.as_deref_mut()
    }
}

#[cfg(test)]
mod tests;
