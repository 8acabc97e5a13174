//! A FAX server's logic as a pure state machine: one total step function for every driver. What that takes
//! is one trait, [`Protocol`].
//!
//! A [`Server`] is a value. [`Server::step`] takes one [`Input`] and puts [`Output`]s into an
//! [`Outbox`]; any input in any state is legal, an input that no longer fits changes nothing. The
//! server knows no clock (it arms [`Timer`]s with a span), no dice, no sizes of documents and no
//! way to look at its own parts other than a diagnosis.
//!
//! Two sets of rules stand behind the one surface: `literal`, which takes the patent's text as it
//! stands, and what is sold beside it, and `hardened`, which fills the holes that the text leaves.
//! `desk` is what servers do with their own faxes, under `literal` and in protocols that stand on [`Faxes`].
//!
//! Two more protocols have a central node:
//!
//! - `shared_queue`: servers that all work from one queue and store, a node of its own;
//! - `ideal_pool`: a dispatcher that sees all of them without delay, the bound of all others.

mod choice;
mod contract;
mod desk;
mod expression;
mod faxes;
pub(crate) mod hardened;
pub(crate) mod ideal_pool;
mod interface;
mod line_queue;
pub(crate) mod literal;
mod message;
mod options;
mod parts;
mod policy;
mod retries;
mod rules;
mod setup;
pub(crate) mod shared_queue;
mod table;

pub use choice::Choose;
pub use contract::{Assumptions, Guarantees, Layout, Protocol, View};
pub use expression::Expression;
pub(crate) use expression::Mistake;
pub use faxes::Faxes;
pub use hardened::{HardenedSettings, Mutant};
/// The former name of [`DiagnosisReason`].
pub use interface::DiagnosisReason as Subject;
pub(crate) use interface::DynOutbox;
pub use interface::{
    About, Act, CallEnd, DiagnosisReason, Findings, Input, Node, Outbox, Output, Timer, Way,
};
pub use message::{
    CallResult, Free, Handling, HandoverId, Header, Message, Purpose, Request, Round, Side, State,
    Term,
};
pub use options::{Delivery, WaitsAt, WhenCongested};
pub use parts::{Part, Parts};
pub(crate) use policy::{FACTS, Fact, for_good};
pub use policy::{Order, Policy};
pub(crate) use retries::Failures;
pub use retries::Retries;
pub use rules::{RankedSettings, Rules, SeedSettings};
pub use setup::Setup;

use serde::{Deserialize, Serialize};

use crate::ids::{JobId, ServerId};

/// A FAX server: diagnosis, notice, reception, main control and their jobs. Every step is written
/// to its journal before its outputs leave, so that the value is what a restart finds.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Server(Logic);

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Logic {
    Literal(literal::Server),
    Hardened(hardened::Server),
}

/// The same of whichever server it is.
macro_rules! of {
    ($logic:expr, $server:ident => $what:expr) => {
        match $logic {
            Logic::Literal($server) => $what,
            Logic::Hardened($server) => $what,
        }
    };
}

impl Server {
    /// A server without jobs, which will follow `rules`. Its driver first gives it
    /// [`Input::Restarted`], as after any stop.
    pub fn new(setup: Setup, rules: &Rules) -> Self {
        let mut servers = Self::nodes(rules, &Layout::new(&[setup], &[]));
        servers.pop().expect("one for each that is set up")
    }

    /// Takes one input and puts what the server does about it into `out`, in order.
    pub fn step(&mut self, rules: &Rules, input: Input, out: &mut impl Outbox) {
        self.step_dyn(rules, input, &mut DynOutbox(out));
    }

    /// Not generic, so that a program that wraps a server does not compile the protocols again.
    fn step_dyn(&mut self, rules: &Rules, input: Input, out: &mut DynOutbox<'_>) {
        match (&mut self.0, rules.all_hardened()) {
            (Logic::Literal(server), _) => server.step(rules, input, out),
            (Logic::Hardened(server), Some(settings)) => server.step(&settings, input, out),
            // A server keeps to the kind of rules that it was made for.
            (Logic::Hardened(_), None) => {}
        }
    }

    /// Facts about the server as it stands.
    pub fn view(&self) -> View {
        of!(&self.0, server => server.view())
    }

    /// How many jobs wait for a line.
    pub fn waiting_for_line(&self) -> usize {
        of!(&self.0, server => server.waiting_for_line()).unwrap_or_default()
    }

    /// The peer that this server takes to have the second copy of a job.
    pub fn counts_on(&self, job: JobId) -> Option<ServerId> {
        of!(&self.0, server => server.counts_on(job))
    }

    #[cfg(test)]
    fn knows_its_rounds(&self) -> bool {
        match &self.0 {
            Logic::Literal(_) => true,
            Logic::Hardened(server) => server.has_consistent_open_rounds(),
        }
    }

    #[cfg(test)]
    fn knows(&self, id: JobId) -> bool {
        of!(&self.0, server => server.knows(id))
    }
}

/// Forwards every method, so that a protocol that wraps a `Server` behaves like the shipped one.
#[warn(clippy::missing_trait_methods)]
impl Protocol for Server {
    type Settings = Rules;

    fn nodes(rules: &Rules, layout: &Layout<'_>) -> Vec<Self> {
        if let Some(settings) = rules.all_hardened() {
            let servers = hardened::Server::nodes(&settings, layout).into_iter();
            return servers.map(Logic::Hardened).map(Self).collect();
        }
        let servers = literal::Server::nodes(rules, layout).into_iter();
        servers.map(Logic::Literal).map(Self).collect()
    }

    fn step(&mut self, rules: &Rules, input: Input, out: &mut impl Outbox) {
        self.step(rules, input, out);
    }

    fn view(&self) -> View {
        self.view()
    }

    fn assumptions(rules: &Rules) -> Assumptions {
        rules.assumptions()
    }

    fn waiting_for_line(&self) -> Option<usize> {
        of!(&self.0, server => server.waiting_for_line())
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        of!(&self.0, server => server.next_for_line())
    }

    fn counts_on(&self, job: JobId) -> Option<ServerId> {
        self.counts_on(job)
    }

    fn step_for(&mut self, rules: &Rules, _: ServerId, input: Input, out: &mut impl Outbox) {
        self.step(rules, input, out);
    }

    fn view_of(&self, id: ServerId) -> View {
        of!(&self.0, server => server.view_of(id))
    }

    fn foresee(&mut self, id: ServerId, part: Option<Part>, out: &mut impl Outbox) {
        of!(&mut self.0, server => server.foresee(id, part, out));
    }

    fn timeless(rules: Rules) -> Rules {
        rules.all_hardened().map_or(rules, |settings| settings.with_uniform_durations().into())
    }

    fn heartbeat(&self) -> Option<Message> {
        of!(&self.0, server => server.heartbeat())
    }

    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool {
        of!(&self.0, server => server.heeds(peer, heartbeat))
    }

    fn owns(&self, job: JobId) -> bool {
        of!(&self.0, server => server.owns(job))
    }

    fn stays_idle(&self, rules: &Rules, from: ServerId, message: &Message, is_named: bool) -> bool {
        match (&self.0, rules.all_hardened()) {
            (Logic::Literal(server), _) => server.stays_idle(rules, from, message, is_named),
            (Logic::Hardened(server), Some(settings)) => {
                server.stays_idle(&settings, from, message, is_named)
            }
            (Logic::Hardened(_), None) => false,
        }
    }

    fn begin_anew(&mut self) {
        of!(&mut self.0, server => server.begin_anew());
    }

    fn forget(&mut self) {
        of!(&mut self.0, server => server.forget());
    }

    fn heard(&self, peer: ServerId) -> HandoverId {
        of!(&self.0, server => server.heard(peer))
    }

    fn forget_heard(&mut self, peer: ServerId) {
        of!(&mut self.0, server => server.forget_heard(peer));
    }

    fn ignores_call_to(&self, peer: ServerId) -> bool {
        of!(&self.0, server => server.ignores_call_to(peer))
    }

    fn renumbers(&self) -> bool {
        of!(&self.0, server => server.renumbers())
    }

    fn rounds_mut(&mut self, own: ServerId, each: &mut impl FnMut(ServerId, &mut HandoverId)) {
        of!(&mut self.0, server => server.rounds_mut(own, each));
    }

    fn rounds(&self, own: ServerId, each: &mut impl FnMut(ServerId, &HandoverId)) {
        of!(&self.0, server => server.rounds(own, each));
    }

    fn last_round(&self) -> Option<HandoverId> {
        of!(&self.0, server => server.last_round())
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        of!(&mut self.0, server => server.last_round_mut())
    }

    fn take_place_of(&mut self, other: &Self, name: &impl Fn(ServerId) -> ServerId) {
        match (&mut self.0, &other.0) {
            (Logic::Literal(server), Logic::Literal(other)) => server.take_place_of(other, name),
            (Logic::Hardened(server), Logic::Hardened(other)) => server.take_place_of(other, name),
            // All servers of a system follow the same rules.
            _ => {}
        }
    }

    fn terms(&self, each: &mut impl FnMut(Term)) {
        of!(&self.0, server => server.terms(each));
    }
}

#[cfg(test)]
mod tests;
