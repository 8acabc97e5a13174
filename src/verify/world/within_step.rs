//! Servers that stop within a step. The journal has the input, some of the outputs are carried out,
//! and the rest never happens, but for what [is on disk](Output::durable_effect) by then.

use smallvec::SmallVec;

use super::{Action, Before, State, World};
use crate::ids::{JobId, ServerId};
use crate::protocol::{CallResult, Message, Output};
use crate::station::Event;

impl Action {
    /// The action of a server that stops within the next one, from its text.
    pub(in crate::verify) fn stop_within(text: &str) -> Option<Self> {
        let (server, before) = text.strip_prefix("stop s")?.split_once(" before ")?;
        let before = match before.strip_prefix("output ") {
            Some(number) => Before::Output(number.parse().ok().filter(|&number| number > 0)?),
            None => (before == "input").then_some(Before::Input)?,
        };
        Some(Self::StopWithin(ServerId(server.parse().ok()?), before))
    }
}

impl World {
    /// A search shall let servers stop within steps, too.
    pub(in crate::verify) const fn have_stops_within(&mut self) {
        self.has_stops_within = true;
    }

    /// Whether a search lets servers stop within steps, too.
    pub(in crate::verify) const fn has_stops_within(&self) -> bool {
        self.has_stops_within
    }

    /// Whether this server can stop within the next action. It may be one that starts it.
    pub(super) fn can_stop_within(&self, server: ServerId) -> bool {
        let may_stop = self.budget.stops > 0 && self.stops_within.is_none();
        may_stop && self.site(server).state != State::Gone
    }

    /// Whether a server is about to stop within this action, before its journal says that a document has come. It has stopped
    /// then.
    pub(super) fn stops_before_input(&mut self, server: ServerId) -> bool {
        let stops = self.stops_within == Some((server, Before::Input));
        if stops {
            self.stops_now();
        }
        stops
    }

    /// Leaves of a step's outputs what is carried out, if the server stops within it. Returns whether it does.
    pub(super) fn is_cut_short(
        &mut self,
        server: ServerId,
        outputs: &mut SmallVec<[Output; 8]>,
    ) -> bool {
        let Some((stops, Before::Output(number))) = &mut self.stops_within else { return false };
        let done = *number as usize - 1;
        if *stops != server {
            return false;
        }
        let accepted: SmallVec<[JobId; 2]> =
            outputs.iter().filter_map(Output::accepted_job).collect();
        // Whether the last step was carried out is known only when the journal has the next.
        if outputs.len() + usize::from(!accepted.is_empty()) <= done {
            *number -= outputs.len() as u32;
            return false;
        }
        for job in accepted {
            self.befalls(server, Event::AcceptInterrupted(job));
        }
        let others: SmallVec<[Output; 8]> = outputs.drain(done..).collect();
        for output in others {
            self.is_decided(&output);
            outputs.extend(output.durable_effect());
        }
        true
    }

    /// What the ledger has to know of an output as soon as the journal has it.
    pub(super) fn is_decided(&mut self, output: &Output) {
        if let Output::Send { message: Message::Result { job, result, .. }, .. } = *output
            && result != CallResult::Sent
        {
            self.job_mut(job).given_up = true;
        }
    }

    /// The server stops that was to stop within this action. Returns whether there was one.
    pub(super) fn stops_now(&mut self) -> bool {
        let Some((server, _)) = self.stops_within.take() else { return false };
        if self.site(server).is_up() {
            self.stop(server, State::Down);
        }
        true
    }

    /// No server stops within the next action.
    pub(in crate::verify) const fn stops_within_none(&mut self) {
        self.stops_within = None;
    }
}
