//! The rules of the text: `conventional` (figures 6 and 7) and `seed` (embodiments 1 to 5, claims 1
//! to 5), taken literally, holes and all; and in `forwarding` those of systems that don't ask.
//!
//! A server's own faxes are the [desk's](super::desk). The modules carry the patent's parts by which servers help each other:
//! `diagnosis` (17), `notice` (18), `reception` (19), `diagnosis_start` (20), `main_control` (59) and `lan_interface` (61).

mod diagnosis;
mod diagnosis_start;
mod forwarding;
mod help;
mod lan_interface;
mod main_control;
mod notice;
mod reception;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::choice::Memory;
use super::contract::{Assumptions, Layout, Protocol};
use super::desk::{self, Clock, Desk, Habits, Looks, Tells};
use super::interface::{DiagnosisReason, Input, Outbox, Timer};
use super::message::HandoverId;
use super::parts::Part;
use super::rules::Rules;
use super::{Setup, View};
use crate::ids::{JobId, ServerId};
use help::{Fax, Help, Inquiry};

/// A FAX server: diagnosis, notice, reception, main control and their faxes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Server {
    #[serde(with = "super::setup::shared_setup")]
    setup: Arc<Setup>,
    desk: Desk<Help>,
    /// What the LAN interface (61) has measured last.
    congested: bool,
    /// The last round of asking peers: a number is never used twice.
    round: HandoverId,
    memory: Memory,
}

impl Server {
    /// A server without jobs.
    pub(super) fn new(setup: Setup) -> Self {
        Self {
            setup: Arc::new(setup),
            desk: Desk::default(),
            congested: false,
            round: 0,
            memory: Memory::default(),
        }
    }

    #[cfg(test)]
    pub(super) fn knows(&self, id: JobId) -> bool {
        self.desk.faxes.get(id).is_some()
    }
}

impl Protocol for Server {
    type Settings = Rules;

    fn nodes(_: &Rules, layout: &Layout<'_>) -> Vec<Self> {
        layout.servers.iter().cloned().map(Self::new).collect()
    }

    fn step(&mut self, rules: &Rules, input: Input, out: &mut impl Outbox) {
        let habits = habits(rules, !self.setup.peers.is_empty());
        let mut step = Step { server: self, rules, habits, out };
        match input {
            Input::Received { from, message } => step.receive(from, message),
            Input::Diagnosed { subject: DiagnosisReason::Job(job), findings } => {
                step.job_diagnosed(job, findings);
            }
            Input::Diagnosed { subject, findings } => step.diagnosed(subject, findings),
            Input::Coded(job) => step.coded(job),
            Input::Congestion(congested) => step.server.congested = congested,
            Input::Elapsed(Timer::Answers(job)) => step.answer_time_is_over(job),
            Input::Elapsed(Timer::LineUse(job)) => step.line_use_time_is_over(job),
            Input::Elapsed(Timer::State) => step.look_at_state(),
            Input::Usable(Part::Imaging) => step.imaging_is_repaired(),
            Input::Restarted => step.restarted(),
            Input::TransferEnded { peer, job, whole: false, .. } => step.not_taken(job, peer),
            // Nobody has answers to **e** and **m**.
            Input::Told(_) => {}
            _ => step.at_desk(input),
        }
        let fax = || self.desk.faxes.get(input.job()?);
        debug_assert_eq!(fax().and_then(Fax::contradiction), None, "{:?}", fax());
    }

    fn view(&self) -> View {
        let waiting_for_line = self.desk.waiting_for_line.len();
        let mut view = View { waiting_for_line, ..View::default() };
        for fax in self.desk.faxes.iter() {
            view.jobs += 1;
            view.helping += usize::from(fax.asker.is_some());
            view.asking += usize::from(fax.help.inquiry.is_some());
        }
        view
    }

    fn assumptions(rules: &Rules) -> Assumptions {
        rules.assumptions()
    }

    fn waiting_for_line(&self) -> Option<usize> {
        Some(self.desk.waiting_for_line.len())
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.desk.waiting_for_line.next()
    }

    fn begin_anew(&mut self) {
        *self = Self::new(Setup::clone(&self.setup));
    }

    fn ignores_call_to(&self, _: ServerId) -> bool {
        true
    }

    fn renumbers(&self) -> bool {
        true
    }

    fn rounds_mut(&mut self, own: ServerId, each: &mut impl FnMut(ServerId, &mut HandoverId)) {
        self.desk.faxes.iter_mut().for_each(|fax| each(own, &mut fax.help.round));
    }

    fn rounds(&self, own: ServerId, each: &mut impl FnMut(ServerId, &HandoverId)) {
        self.desk.faxes.iter().for_each(|fax| each(own, &fax.help.round));
    }

    fn last_round(&self) -> Option<HandoverId> {
        Some(self.round)
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        Some(&mut self.round)
    }
}

/// What servers do at their desks under these rules. Without peers there is nobody to ask.
const fn habits(rules: &Rules, has_peers: bool) -> &'static Habits {
    const CONVENTIONAL: Habits = Habits {
        accepts: false,
        looks: Looks::Never,
        tells: Tells::Results,
        clock: Clock::RunsOnce,
        answers_get_lost: false,
    };
    const ALONE: Habits = Habits { tells: Tells::Once, ..CONVENTIONAL };
    const SEED: Habits = Habits { looks: Looks::Always, ..ALONE };
    const SOLD: Habits = Habits { accepts: true, looks: Looks::BeforeSending, ..ALONE };
    match rules {
        Rules::Conventional => &CONVENTIONAL,
        Rules::Seed(_) if has_peers => &SEED,
        Rules::Seed(_) => &ALONE,
        _ => &SOLD,
    }
}

/// One step under way: the server, its rules and where the outputs go.
struct Step<'a, O> {
    server: &'a mut Server,
    rules: &'a Rules,
    habits: &'static Habits,
    out: &'a mut O,
}

impl<O> Step<'_, O> {
    /// What the server does with its own faxes.
    fn desk(&mut self) -> desk::Step<'_, Help, O> {
        let Server { setup, desk, .. } = &mut *self.server;
        desk::Step { desk, retries: &setup.retries, habits: self.habits, out: self.out }
    }

    fn fax(&mut self, id: JobId) -> Option<&mut Fax> {
        self.server.desk.faxes.get_mut(id)
    }

    /// The round of asking that is under way for a fax.
    fn inquiry(&mut self, id: JobId) -> Option<&mut Inquiry> {
        self.fax(id)?.help.inquiry.as_deref_mut()
    }
}

#[cfg(test)]
mod tests;
