//! Finds out why the servers of a run send their requests and answers, and when LANs are congested.

use crate::base::ids::{JobId, LanId, ServerId};
use crate::base::ordering::CompactMap;
use crate::base::units::{Span, Time};
use crate::base::words::pluralise;
use crate::protocol::{DiagnosisReason, DiagnosisResult, FreeCapacity, Input, Message, Node, Part};
use crate::record::events::Annotation;
use crate::report::format;
use crate::report::sequence_svg::{Note, NoteTone};
use crate::scenario::Scenario;
use crate::simulation::{Departure, Observer, Step, TraceEvent};

/// An older diagnosis may no longer describe the server.
const MAX_DIAGNOSIS_AGE: Span = Span::from_secs(1);

/// The server that has checked its parts, the fax, and the peer that has asked, if any.
type DiagnosisKey = (ServerId, JobId, Option<ServerId>);

#[derive(Clone, Copy, Debug)]
pub(super) struct CongestedPeriod {
    pub(super) lan: LanId,
    pub(super) from: Time,
    pub(super) until: Option<Time>,
}

/// An observer that collects the triggers of a run.
pub(crate) struct TriggerFinder {
    /// The selected job, or `None` for all jobs.
    job: Option<JobId>,
    has_trunks: bool,
    diagnoses: CompactMap<DiagnosisKey, (Time, DiagnosisResult)>,
    draining: Vec<ServerId>,
    /// The notes in the order of their messages.
    notes: Vec<(Time, Departure, Note)>,
    pub(super) congestion: Vec<CongestedPeriod>,
}

impl TriggerFinder {
    pub(super) fn new(scenario: &Scenario, job: Option<JobId>) -> Self {
        Self {
            job,
            has_trunks: !scenario.trunks.is_empty(),
            diagnoses: CompactMap::new(),
            draining: Vec::new(),
            notes: Vec::new(),
            congestion: Vec::new(),
        }
    }

    /// Returns the note that precedes the message `departure`, which was sent `at` that time.
    pub(super) fn note_before(&self, at: Time, departure: &Departure) -> Option<Note> {
        let first = self.notes.partition_point(|(time, ..)| *time < at);
        let mut simultaneous = self.notes[first..].iter().take_while(|(time, ..)| *time == at);
        simultaneous.find(|(_, other, _)| other == departure).map(|(.., note)| note.clone())
    }

    fn on_departure(&mut self, now: Time, departure: &Departure) {
        let (Node::Server(from), Node::Server(to)) = (departure.from, departure.to) else { return };
        if self.job.is_some() && departure.message.job() != self.job {
            return;
        }
        let note = match departure.message {
            Message::Notice { .. } if self.draining.contains(&from) => {
                Note { tone: NoteTone::Shortage, text: "Being drained".to_owned() }
            }
            Message::Notice { trouble, job, .. } => {
                self.shortage_note(trouble, self.recent_diagnosis((from, job, None), now))
            }
            Message::LineUse { job, .. } => match self.recent_diagnosis((from, job, None), now) {
                Some(found) if found.free.lines > 0 => offer_note(Part::Line, &found.free),
                _ => return,
            },
            Message::Answer { usable: true, trouble, free, .. } => offer_note(trouble, &free),
            Message::LineUseAnswer { usable: true, .. } => {
                Note { tone: NoteTone::Available, text: diagnosed("a line is free") }
            }
            Message::Answer { job, .. } | Message::LineUseAnswer { job, .. } => {
                self.refusal_note(from, self.recent_diagnosis((from, job, Some(to)), now))
            }
            _ => return,
        };
        // A request to several peers has one note.
        let is_same_request = self.notes.last().is_some_and(|(time, previous, _)| {
            *time == now && previous.from == departure.from && previous.message == departure.message
        });
        if !(is_same_request && matches!(departure.message, Message::Notice { .. })) {
            self.notes.push((now, *departure, note));
        }
    }

    fn recent_diagnosis(&self, key: DiagnosisKey, now: Time) -> Option<DiagnosisResult> {
        let &(at, found) = self.diagnoses.get(&key)?;
        (now.since(at) <= MAX_DIAGNOSIS_AGE).then_some(found)
    }

    /// Describes a part that a diagnosis has found unusable.
    fn describe_unusable(&self, part: Part, free: &FreeCapacity) -> String {
        match part {
            Part::Disk if free.memory.get() == 0 => "no disk space".to_owned(),
            Part::Disk => format!("disk low, {} free", format::bytes(free.memory.get() as f64)),
            Part::Line if free.lines_in_all == 0 => "no working line".to_owned(),
            Part::Line if self.has_trunks => "no free line or channel".to_owned(),
            Part::Line => "no free line".to_owned(),
            Part::Modem => "modem down".to_owned(),
            Part::Imaging => "rendering slow or down".to_owned(),
        }
    }

    fn shortage_note(&self, part: Part, diagnosis: Option<DiagnosisResult>) -> Note {
        let text = match (diagnosis, part) {
            (Some(found), _) if found.unusable.has(part) => {
                diagnosed(&self.describe_unusable(part, &found.free))
            }
            (_, Part::Disk) => "Needs disk space".to_owned(),
            (_, Part::Line) => "Needs a line".to_owned(),
            (_, Part::Modem) => "Needs a modem".to_owned(),
            (_, Part::Imaging) => "Needs rendering".to_owned(),
        };
        Note { tone: NoteTone::Shortage, text }
    }

    fn refusal_note(&self, server: ServerId, diagnosis: Option<DiagnosisResult>) -> Note {
        let mut text =
            if self.draining.contains(&server) { "Being drained" } else { "Declines" }.to_owned();
        if let Some(found) = diagnosis {
            let mut parts = [Part::Modem, Part::Line, Part::Imaging, Part::Disk].into_iter();
            match parts.find(|&part| found.unusable.has(part)) {
                Some(Part::Disk) => text = diagnosed("no disk space to spare"),
                Some(part) => text = diagnosed(&self.describe_unusable(part, &found.free)),
                None => {}
            }
        }
        Note { tone: NoteTone::Unavailable, text }
    }
}

fn diagnosed(finding: &str) -> String {
    format!("Self-diagnosis: {finding}")
}

/// Describes the `free` capacity of a server that can make up for the lack of `part`.
fn offer_note(part: Part, free: &FreeCapacity) -> Note {
    let finding = match (part, free.lines) {
        (Part::Disk, _) => format!("{} free", format::bytes(free.memory.get() as f64)),
        (_, 0) => "can queue the fax".to_owned(),
        (_, lines) => pluralise(lines.into(), "line free", "lines free"),
    };
    Note { tone: NoteTone::Available, text: diagnosed(&finding) }
}

impl Observer for TriggerFinder {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::Departure(ref departure) => self.on_departure(now, departure),
            TraceEvent::DrainBegins(server) => self.draining.push(server),
            TraceEvent::DrainEnds(server) | TraceEvent::Drained(server) => {
                self.draining.retain(|&other| other != server);
            }
            _ => {}
        }
    }

    fn follows_steps(&self) -> bool {
        true
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        let Input::Diagnosed { subject, findings } = *step.input else { return };
        let key = match subject {
            DiagnosisReason::Job(job) | DiagnosisReason::WayOf(job) => (step.server, job, None),
            DiagnosisReason::Peer { asker, job, .. } => (step.server, job, Some(asker)),
            DiagnosisReason::Work | DiagnosisReason::State => return,
        };
        if self.job.is_none_or(|job| job == key.1) {
            self.diagnoses.insert(key, (now, findings));
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        let Annotation::Congestion(lan, is_congested) = *annotation else { return };
        if is_congested {
            self.congestion.push(CongestedPeriod { lan, from: now, until: None });
        } else if let Some(period) = self.congestion.iter_mut().rfind(|period| period.lan == lan) {
            period.until.get_or_insert(now);
        }
    }
}
