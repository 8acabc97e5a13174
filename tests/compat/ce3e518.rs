//! A protocol written against commit `ce3e518`. It overrides every method that the trait had then, and forwards it to the shipped
//! server. Never adapt it to a later API.
#![allow(deprecated, clippy::pedantic)]

use std::process::ExitCode;

use faxsim::ids::{JobId, ServerId};
use faxsim::protocol::{
    Assumptions, HandoverId, HardenedSettings, Input, Layout, Message, Outbox, Part, Protocol,
    Rules, Server, Term, View,
};
use faxsim::systems::Entry;

fn main() -> ExitCode {
    faxsim::cli::main_with(&[Entry::new::<Mine>("mine", "the shipped rules, handed on")])
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Mine(Server);

fn rules() -> Rules {
    Rules::Hardened(HardenedSettings::default())
}

#[derive(Clone, Default, serde::Serialize, serde::Deserialize)]
struct None_ {}

impl Protocol for Mine {
    type Settings = None_;
    fn nodes(_: &None_, layout: &Layout<'_>) -> Vec<Self> {
        Server::nodes(&rules(), layout).into_iter().map(Mine).collect()
    }
    fn step(&mut self, _: &None_, input: Input, out: &mut impl Outbox) {
        self.0.step(&rules(), input, out);
    }
    fn view(&self) -> View {
        self.0.view()
    }
    fn assumptions(_: &None_) -> Assumptions {
        Server::assumptions(&rules())
    }
    fn waiting_for_line(&self) -> Option<usize> {
        Protocol::waiting_for_line(&self.0)
    }
    fn counts_on(&self, job: JobId) -> Option<ServerId> {
        Protocol::counts_on(&self.0, job)
    }
    fn step_for(&mut self, _: &None_, server: ServerId, input: Input, out: &mut impl Outbox) {
        self.0.step_for(&rules(), server, input, out);
    }
    fn view_of(&self, server: ServerId) -> View {
        self.0.view_of(server)
    }
    fn foresee(&mut self, server: ServerId, part: Option<Part>, out: &mut impl Outbox) {
        self.0.foresee(server, part, out);
    }
    fn timeless(settings: None_) -> None_ {
        settings
    }
    fn heartbeat(&self) -> Option<Message> {
        self.0.heartbeat()
    }
    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool {
        self.0.heeds(peer, heartbeat)
    }
    fn owns(&self, job: JobId) -> bool {
        self.0.owns(job)
    }
    fn stays_idle(&self, _: &None_, from: ServerId, it: &Message, is_named: bool) -> bool {
        self.0.stays_idle(&rules(), from, it, is_named)
    }
    fn begin_anew(&mut self) {
        self.0.begin_anew();
    }
    fn forget(&mut self) {
        self.0.forget();
    }
    fn heard(&self, peer: ServerId) -> HandoverId {
        self.0.heard(peer)
    }
    fn forget_heard(&mut self, peer: ServerId) {
        self.0.forget_heard(peer);
    }
    fn ignores_call_to(&self, peer: ServerId) -> bool {
        self.0.ignores_call_to(peer)
    }
    fn renumbers(&self) -> bool {
        self.0.renumbers()
    }
    fn rounds_mut(&mut self, own: ServerId, each: &mut impl FnMut(ServerId, &mut HandoverId)) {
        self.0.rounds_mut(own, each);
    }
    fn rounds(&self, own: ServerId, each: &mut impl FnMut(ServerId, &HandoverId)) {
        self.0.rounds(own, each);
    }
    fn last_round(&self) -> Option<HandoverId> {
        self.0.last_round()
    }
    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        self.0.last_round_mut()
    }
    fn take_place_of(&mut self, other: &Self, name: &impl Fn(ServerId) -> ServerId) {
        self.0.take_place_of(&other.0, name);
    }
    fn terms(&self, each: &mut impl FnMut(Term)) {
        self.0.terms(each);
    }
}
