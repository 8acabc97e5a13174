//! Does what a server's logic has decided: each [`Output`] moves one of the models.

use crate::ids::{JobId, ServerId};
use crate::network::facsimile::{Coding, negotiate};
use crate::protocol::{CallEnd, Input, Message, Node, Output, Part, Request, Timer, Way};
use crate::record::causes::Cause;
use crate::simulation::faxes::jobs::Submission;
use crate::simulation::lans::audiences::by_clock;
use crate::simulation::lans::sessions::Load;
use crate::simulation::observer::{Observer, TraceEvent};
use crate::simulation::{Event, Simulation};
use crate::systems::Act;
use crate::units::{Octets, Span};

impl<O: Observer> Simulation<'_, O> {
    /// Does what the system has decided, in order.
    pub(crate) fn perform_all(&mut self, acts: &mut Vec<Act>) {
        for act in acts.drain(..) {
            match act {
                Act::At(server, output) => self.perform(server, output),
                Act::Move { job, from } => self.move_document(job, from),
            }
        }
    }

    pub(crate) fn perform(&mut self, server: ServerId, output: Output) {
        // After a stop a server may speak of a job that was over long ago for everybody else.
        if output.job().is_some_and(|job| !self.faxes.is_alive(job)) {
            return;
        }
        match output {
            Output::Send { to, message, way } => self.send(server, to, message, way),
            Output::Diagnose { parts, subject } => self.diagnose(server, parts, subject, None),
            Output::Reserve { parts, subject, room } => {
                self.diagnose(server, parts, subject, Some(room));
            }
            Output::Free { asker, job } => self.free(server, asker, job),
            Output::Arm { timer, span } => self.arm(server, timer, span),
            Output::Await(timer) => self.await_time(server, timer),
            Output::Disarm(timer) => self.disarm(server, timer),
            Output::Code(job) => self.code(server, job),
            Output::Dial { job, to } => self.server_dials(server, job, to),
            Output::Answer(job) => self.server_answers(job),
            Output::HangUp(job) => self.hang_up(server, job),
            Output::Store { job, .. } if self.assumes.one_dispatcher => {
                self.store_in_pool(server, job);
            }
            Output::Store { job, confirm } => self.store_page(server, job, confirm),
            Output::Relay { job, confirm } => self.relay_page(server, job, confirm),
            Output::Confirm(job) => self.confirm_page(server, job),
            Output::Accept(job) => self.accept(server, job),
            Output::Refuse(job) => self.goes_back(server, job, Submission::Refused),
            Output::Abort { job, to } => self.abort(server, to, job),
            Output::Discard(job) => self.discard(server, job),
            Output::Expired(job) => self.expired(server, job),
            Output::Gives { job, trouble } => {
                self.faxes.get_mut(job).asked = Some((self.now, trouble));
            }
            Output::Unhelped(job) => self.tell_of(job, TraceEvent::Unhelped { asker: server, job }),
            Output::InDoubt(job) => self.tell_of(job, TraceEvent::InDoubt { server, job }),
            Output::TakenOver(job) => self.tell_of(job, TraceEvent::Adopted { server, job }),
            Output::Reach { peer, way } => {
                let answers = self.would_answer(server, peer);
                self.observer.see(self.now, &TraceEvent::Reach { server, peer, way, answers });
            }
        }
    }

    /// Arms a timer, by the server's own clock.
    pub(crate) fn arm(&mut self, server: ServerId, timer: Timer, span: Span) {
        if self.sites[server.index()].memory.loses(timer) {
            return;
        }
        // A server knows one pause for each cause. If the scenario lists several, the job has the next of them.
        let pause = match timer {
            Timer::Redial(job) => self.faxes.get_mut(job).pause.take(),
            _ => None,
        };
        let span = pause.unwrap_or(span);
        if let Timer::Redial(job) = timer {
            let is_due = self.faxes.get(job).due <= self.now;
            self.goes_to(job, if is_due { Cause::Pause } else { Cause::Later });
        }
        let at = self.now + by_clock(span, self.sites[server.index()].clock);
        match timer {
            Timer::Silence(peer) if self.waits_with_others(server, peer, at) => {
                return self.disarm(server, timer);
            }
            // A heartbeat may say that nobody asks any more.
            Timer::Silence(peer) | Timer::Lease { asker: peer, .. } => self.listens(server, peer),
            Timer::Heartbeat => {
                if let Some(message) = self.lans.heartbeats().to_leave.take() {
                    return self.beats(server, message);
                }
            }
            _ => {}
        }
        let key = self.queue.push_cancellable(at, Event::Timer { server, timer });
        let armed = (key, timer.job().map(|job| self.faxes.refer(job)));
        let timers = &mut self.sites[server.index()].memory.timers;
        if let Some((former, _)) = timers.insert(timer, armed) {
            self.queue.cancel(former);
        }
    }

    /// Arms a timer for the time that its document says, if it says one.
    fn await_time(&mut self, server: ServerId, timer: Timer) {
        let Some(job) = timer.job().map(|job| self.faxes.get(job)) else { return };
        let at = match timer {
            Timer::Expiry(_) => job.expires,
            _ => Some(job.due),
        };
        if let Some(at) = at {
            self.arm(server, timer, at.max(self.now).since(self.now));
        }
    }

    pub(crate) fn disarm(&mut self, server: ServerId, timer: Timer) {
        if timer == Timer::Heartbeat {
            self.lans.heartbeats().end(server);
        }
        if let Some((key, _)) = self.sites[server.index()].memory.timers.remove(&timer) {
            self.queue.cancel(key);
        }
    }

    pub(crate) fn timer_elapsed(&mut self, server: ServerId, timer: Timer) {
        self.sites[server.index()].memory.timers.remove(&timer);
        if let Timer::Silence(peer) = timer {
            self.misses(server, peer);
        }
        if let Some(job) = timer.job() {
            self.tell_of(job, TraceEvent::Elapsed { server, timer });
        }
        self.give(server, Input::Elapsed(timer));
        if let (Timer::Redial(job), true) = (timer, self.is_queue(server)) {
            self.is_ready(job);
        }
        if let Timer::Expiry(job) = timer {
            self.stops_waiting_for_number(server, job, CallEnd::Broken);
        }
    }

    /// A server has missed the heartbeats of a peer: the first time since that stopped, if it has.
    fn misses(&mut self, server: ServerId, peer: ServerId) {
        let site = &mut self.sites[peer.index()];
        if let Some(at) = site.stopped_at
            && !site.missed_by.contains(&server)
        {
            site.missed_by.push(server);
            let after = self.now.since(at);
            self.observer.see(self.now, &TraceEvent::Missed { peer, after });
        }
    }

    /// Sends a message. An image goes with its document, everything else as a short message.
    fn send(&mut self, from: ServerId, to: Node, message: Message, way: Way) {
        match (to, message) {
            // A document that could not be coded can't go over the public line.
            (Node::Server(helper), Message::Image { job, request: Request::Send(_), .. }) => {
                self.hand_over(from, helper, job, message, Way::Lan);
            }
            (Node::Server(helper), Message::Image { job, .. } | Message::CodedData { job, .. }) => {
                self.hand_over(from, helper, job, message, way);
            }
            (Node::Terminal(_), Message::Image { job, .. }) => {
                let octets = self.faxes.get(job).image_size(self.scenario);
                let from = Node::Server(from);
                if !(self.clients_know_jobs()
                    && self.lans.sessions().is_under_way(from, to, message))
                {
                    self.submit(from, to, octets, Load::Document(message));
                }
            }
            (_, Message::Heartbeat { .. })
                if way == Way::Lan && self.goes_with_others(from, message) => {}
            (Node::Server(peer), Message::Heartbeat { .. }) => {
                self.send_heartbeat(from, peer, message, way);
            }
            (Node::Server(peer), Message::State(_))
                if way == Way::Lan && self.announces(from, peer, message) => {}
            (_, Message::Notice { trouble, job, .. }) => {
                self.notice(from, job, trouble);
                self.send_control(from, to, message, way);
            }
            _ => self.send_control(from, to, message, way),
        }
    }

    fn send_control(&mut self, from: ServerId, to: Node, message: Message, way: Way) {
        let over_pstn = match (way, to) {
            (Way::Pstn, Node::Server(to)) => self.control_call(from, to, message),
            _ => false,
        };
        // A retry is dropped if the same message still waits in a session in which nothing gets through.
        let repeated = self.sessions_tell()
            && self.lans.sessions().is_under_way(Node::Server(from), to, message);
        if !over_pstn && !repeated {
            self.submit(
                Node::Server(from),
                to,
                crate::simulation::lans::messages::CONTROL,
                Load::Control(message),
            );
        }
    }

    /// The first notice of a round tells the ledger who asks and why.
    fn notice(&mut self, asker: ServerId, id: JobId, trouble: Part) {
        let now = self.now;
        let job = self.faxes.get_mut(id);
        if job.asked.is_none_or(|(at, _)| at != now) {
            let is_first = job.asked.is_none();
            job.asked = Some((now, Some(trouble)));
            self.tell_of(id, TraceEvent::Asked { asker, trouble, is_first });
            self.waits_for_part(asker, id, trouble);
        }
    }

    /// The coding for a facsimile: as the directory says or the last call showed, else MH.
    pub(crate) fn coding_for(&self, server: ServerId, job: JobId) -> Coding {
        let facsimile = self.faxes.get(job).facsimile;
        let spec = &self.scenario.facsimiles[facsimile.index()];
        let site = &self.sites[server.index()];
        let known = spec.in_directory || site.called_before.contains(&facsimile);
        if known {
            negotiate(site.capabilities, super::site::capabilities(spec)).coding
        } else {
            Coding::Mh
        }
    }

    /// Its first call begins, or a server fetches it from the queue, or it is over without any.
    pub(crate) fn waits_no_longer(&mut self, id: JobId) {
        let job = self.faxes.get(id);
        let is_ready = job.coded_at.is_some() && job.fetched_at.is_none();
        if is_ready && job.dials == 0 && job.outcome.is_none() {
            self.faxes.waits(self.now, false);
        }
    }

    /// The bitmap gives way to its coded form.
    pub(crate) fn replace_by_coded(&mut self, server: ServerId, id: JobId) {
        let by = server;
        let server = if self.assumes.one_dispatcher { self.holder(id).unwrap_or(by) } else { by };
        let keeper = self.keeper(server, id);
        if self.sites[server.index()].storage.held(keeper) == Octets::ZERO {
            return;
        }
        let coding = self.coding_for_all(by, id);
        self.image_is_coded(server, id, coding);
        let size = self.faxes.get(id).coded_size(&self.scenario.documents);
        let storage = &mut self.sites[server.index()].storage;
        if storage.fits_in_place(keeper, size) {
            storage.replace(self.now, keeper, size);
            self.frees_room(server);
        }
    }

    /// Deletes the document, whole or in part, where this server holds any of it.
    pub(crate) fn discard(&mut self, server: ServerId, id: JobId) {
        if self.sites[server.index()].storage.held(id) == Octets::ZERO
            || self.keeps_pages_for_next_call(server, id)
        {
            return;
        }
        self.leaves_image(server, id);
        self.change_books(server, id, |_, storage| storage.remove(id));
        self.frees_room(server);
        self.copy_leaves(server, id);
    }

    /// What the ledger has to know when a copy is gone from a storage.
    pub(crate) fn copy_leaves(&mut self, server: ServerId, id: JobId) {
        self.free_in_store(server, id);
        let job = self.faxes.get_mut(id);
        job.whole_at.retain(|&mut holder| holder != server);
        if job.whole_at.is_empty() && !job.accepted {
            job.stored = None;
        }
        if job.receiver == Some(server) {
            job.pages_stored = 0;
        }
    }
}
