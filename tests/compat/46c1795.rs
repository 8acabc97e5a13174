//! The example protocol of commit `46c1795`, as `faxsim new --protocol` copied it for users. Never adapt it to a later API.
#![allow(deprecated, clippy::pedantic)]

use std::process::ExitCode;

use faxsim::ids::{JobId, ServerId};
use faxsim::protocol::{
    Faxes, Input, Layout, Message, Node, Outbox, Output, Protocol, Setup, Timer, View, Way,
};
use faxsim::systems::Entry;
use faxsim::units::Span;
use serde::{Deserialize, Serialize};

fn main() -> ExitCode {
    let about = "a fax that finds no line goes to the next server in a ring";
    faxsim::cli::main_with(&[Entry::new::<Server>("ring", about).with_keys(&[
        ("ask-again", "How long a fax waits for a line before the next server is asked again."),
        ("queue", "Faxes that may wait for a line at a server that takes one more."),
    ])])
}

/// What a scenario may say in `[settings.ring]`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
struct Settings {
    ask_again: Span,
    queue: u32,
}

impl Default for Settings {
    fn default() -> Self {
        Self { ask_again: Span::from_secs(60), queue: 0 }
    }
}

/// All that a server knows. It is what a restart finds.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server {
    next: Option<ServerId>,
    faxes: Faxes,
}

/// Messages of the ring's own: "Can you take this fax?" and "Yes."
const QUESTION: char = '?';
const YES: char = '!';

impl Protocol for Server {
    type Settings = Settings;

    fn nodes(_: &Settings, layout: &Layout<'_>) -> Vec<Self> {
        let server = |Setup { id, peers, retries, .. }: &Setup| Self {
            next: peers.iter().find(|&peer| peer > id).or(peers.first()).copied(),
            faxes: Faxes::new(*retries),
        };
        layout.servers.iter().map(server).collect()
    }

    fn view(&self) -> View {
        self.faxes.view()
    }

    fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
        match input {
            Input::Received { from, message: Message::Own { letter: QUESTION, job, .. } } => {
                if self.view().waiting_for_line <= settings.queue as usize {
                    out.put(say(from, YES, job));
                }
            }
            Input::Received {
                from: Node::Server(next),
                message: Message::Own { letter: YES, job, .. },
            } => self.faxes.hand_over(job, next, out),
            Input::TransferEnded { job, .. } => self.faxes.let_go(job, out),
            Input::Elapsed(Timer::Answers(job)) => self.ask_next(job, settings, out),
            _ => {
                if let Some(job) = self.faxes.step(input, out) {
                    self.ask_next(job, settings, out);
                }
            }
        }
    }
}

impl Server {
    /// Asks the next server to take a fax that waits for a line. One that has come from a server goes no further.
    fn ask_next(&self, job: JobId, settings: &Settings, out: &mut impl Outbox) {
        if let Some(next) = self.next
            && self.faxes.waits_for_line(job)
            && self.faxes.delegator(job).is_none()
        {
            out.put(say(Node::Server(next), QUESTION, job));
            out.put(Output::Arm { timer: Timer::Answers(job), span: settings.ask_again });
        }
    }
}

fn say(to: Node, letter: char, job: JobId) -> Output {
    Output::Send { to, message: Message::Own { letter, job, value: 0 }, way: Way::Lan }
}
