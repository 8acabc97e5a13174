//! Carries out what a station does: each [`StationEffect`] moves one of the models.

use crate::ids::{self, JobId, ServerId};
use crate::protocol::{Input, Medium, Message, Node, Output, Part, Request};
use crate::record::causes::Cause;
use crate::simulation::faxes::jobs::Submission;
use crate::simulation::lans::sessions::Load;
use crate::simulation::observer::{Observer, TraceEvent};
use crate::simulation::{Event, Simulation, Site, Todo};
use crate::station::{self, DiagnosisRequest, ResourceReadings, StationEffect};
use crate::units::Octets;

impl<O: Observer> Simulation<'_, O> {
    /// Does the deeds that are on the stack from `first` on.
    #[inline(never)]
    pub(super) fn do_deeds(&mut self, server: ServerId, first: usize) {
        for next in first..self.steps.deeds.len() {
            self.does(server, next);
        }
        self.steps.deeds.truncate(first);
    }

    /// The deed is matched in its place: a copy would load the fields of all variants.
    fn does(&mut self, server: ServerId, place: usize) {
        match self.steps.deeds[place] {
            StationEffect::QueueInput(server, input) => {
                self.give(server, input);
                match input {
                    Input::Coded(job) => self.is_ready(server, job),
                    Input::Restarted => self.todo.push_back(Todo::JournalIsRead(server)),
                    _ => {}
                }
            }
            StationEffect::QueueInputFirst(Input::StorageFailed) => {
                self.tell_of_lost_documents(server)
            }
            StationEffect::QueueInputFirst(input) => self.step(server, input),
            StationEffect::Record(output) => self.note(server, output),
            StationEffect::Send { to, message, medium: way } => self.send(server, to, message, way),
            StationEffect::Abort { job, to } => self.abort(server, to, job),
            StationEffect::Accept(job) => self.accept(server, job),
            StationEffect::Refuse(job) => self.goes_back(server, job, Submission::Refused),
            StationEffect::ArmTimer(timer, Some(span)) => self.arm(server, timer, span),
            StationEffect::ArmTimer(timer, None) => self.await_time(server, timer),
            StationEffect::CancelTimer(key) => _ = self.queue.cancel(key),
            StationEffect::Diagnose(diagnosis) => self.diagnose(server, diagnosis),
            StationEffect::Encode(job) => self.code(server, job),

            StationEffect::UsageChanged(job) => self.follow_books(server, job),
            StationEffect::Reserved { requester: asker, job, parts } => {
                let lines = &self.sites[server.index()].lines;
                let is_idle = lines.all_set_aside() <= lines.idle();
                assert!(is_idle || !parts.has(Part::Line), "a line is promised that is idle");
                self.tell_of(job, TraceEvent::Reserved { server, asker, job, parts });
            }
            StationEffect::Released { requester: asker, job } => {
                self.tell_of(job, TraceEvent::Released { server, asker, job });
            }
            StationEffect::Deleted(job) => self.copy_leaves(server, job),
            StationEffect::PartialDeleted((job, Some(from))) => {
                self.set_aside_again(server, job, from)
            }
            StationEffect::PartialDeleted((job, None)) => self.free_in_store(server, job),
            StationEffect::Lost(job) => self.disk_loses(server, job),
            StationEffect::SpaceFreed => self.frees_room(server),
            StationEffect::SharedStoreFull => self.waits_for_store(server),

            StationEffect::Answer(job) => self.server_answers(job),
            StationEffect::PageStored(job, octets) => self.page_is_stored(server, job, octets),
            StationEffect::RelayPage(job, octets) => self.relay_page(server, job, octets),
            StationEffect::HoldCaller(job) => self.held_if_waiting(server, job),
            StationEffect::Confirm { job, .. } => self.confirm_page(server, job),

            StationEffect::PlaceCall(job, to) => self.call_facsimile(server, job, to),
            StationEffect::NotDialled { job, is_overdue } => {
                self.not_dialled(server, job, is_overdue)
            }
            StationEffect::QueuedForDestination(job) => self.goes_to_at(server, job, Cause::Number),
            StationEffect::Postpone(job) => _ = self.waits_for_hours(server, job),
            StationEffect::LineFreed => self.line_is_idle(server),
            StationEffect::DestinationFreed(to) => {
                self.todo.push_back(Todo::NumberIsFree(server, to))
            }
            StationEffect::DialNext(server, to) => {
                self.todo.push_front(Todo::NumberIsFree(server, to))
            }
            StationEffect::HangUp(job) => self.hang_up(server, job),
            StationEffect::DropAllCalls(end) => self.break_calls(server, end),
        }
    }

    fn disk_loses(&mut self, server: ServerId, id: JobId) {
        self.sites[server.index()].lost_documents.push(self.faxes.refer(id));
        let job = self.faxes.get_mut(id);
        let disk = Some(ids::Part::Storage(server));
        job.attribution.met = disk;
        if job.whole_at.iter().all(|&holder| holder == server) {
            job.attribution.failed = disk;
        }
    }

    fn note(&mut self, server: ServerId, output: Output) {
        match output {
            Output::Expired(job) => self.expired(server, job),
            Output::Gives { job, trouble } => {
                self.faxes.get_mut(job).asked = Some((self.now, trouble));
            }
            Output::Unhelped(job) => self.tell_of(job, TraceEvent::Unhelped { asker: server, job }),
            Output::InDoubt(job) => self.tell_of(job, TraceEvent::InDoubt { server, job }),
            Output::TakenOver(job) => self.tell_of(job, TraceEvent::Adopted { server, job }),
            Output::Reach { peer, way } => {
                let unheard = &mut self.sites[server.index()].unheard_peers;
                unheard.retain(|&other| other != peer);
                unheard.extend((way != Some(Medium::Lan)).then_some(peer));
                let answers = self.would_answer(server, peer);
                self.observer.see(self.now, &TraceEvent::Reach { server, peer, way, answers });
            }
            _ => {}
        }
    }

    /// The models follow a station's books. A job stays as long as the books say anything of it.
    fn follow_books(&mut self, server: ServerId, id: JobId) {
        let Site { station, occupancy, lines, keeps, .. } = &mut self.sites[server.index()];
        occupancy.follow(self.now, &station.storage);
        lines.keep(station.volatile.promises.lines());
        if station.storage.is_about(id) || station.volatile.promises.contains_job(id) {
            keeps.entry(id).or_insert_with(|| self.faxes.refer(id));
        } else {
            keeps.remove(&id);
        }
    }

    fn diagnose(&mut self, server: ServerId, diagnosis: DiagnosisRequest) {
        let site = &self.sites[server.index()];
        let (incarnation, at) = (site.incarnation, self.now + site.diagnosis_time);
        let job = diagnosis.subject.job().map(|job| self.faxes.refer(job));
        let diagnosis = self.diagnoses.insert((diagnosis, incarnation, job)) as u32;
        let event = Event::Diagnosis { server, diagnosis };
        if at == self.now {
            // A call whose page waits for this goes on before anything else happens.
            self.queue.push_first(at, event);
        } else {
            self.queue.push(at, event);
        }
    }

    pub(crate) fn diagnosis_done(&mut self, server: ServerId, diagnosis: u32) {
        let (diagnosis, incarnation, _) = self.diagnoses.remove(diagnosis as usize);
        let site = &self.sites[server.index()];
        // What was begun before a stop is void.
        if site.incarnation == incarnation {
            let readings = ResourceReadings {
                imaging_is_healthy: site.imaging.is_sound(),
                lines_in_service: site.lines.in_service(),
                client_only_lines: site.own_lines,
                withheld_space: Octets::ZERO,
            };
            self.befalls(server, station::Event::Diagnosed(diagnosis, readings));
        }
    }

    /// Sends a message. An image goes with its document, everything else as a short message.
    fn send(&mut self, from: ServerId, to: Node, message: Message, way: Medium) {
        match (to, message) {
            // A document that could not be coded can't go over the public line.
            (Node::Server(helper), Message::Image { job, request: Request::Send(_), .. }) => {
                self.hand_over(from, helper, job, message, Medium::Lan);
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
                if way == Medium::Lan && self.goes_with_others(from, message) => {}
            (Node::Server(peer), Message::Heartbeat { .. }) => {
                self.send_heartbeat(from, peer, message, way);
            }
            (Node::Server(peer), Message::State(_))
                if way == Medium::Lan && self.announces(from, peer, message) => {}
            (_, Message::Notice { trouble, job, .. }) => {
                self.notice(from, job, trouble);
                self.send_control(from, to, message, way);
            }
            _ => self.send_control(from, to, message, way),
        }
    }

    fn send_control(&mut self, from: ServerId, to: Node, message: Message, way: Medium) {
        let over_pstn = match (way, to) {
            (Medium::Pstn, Node::Server(to)) => self.control_call(from, to, message),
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
