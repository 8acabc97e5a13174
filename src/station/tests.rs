//! A station alone: events in, deeds out.

use super::*;
use crate::ids::{FacsimileId, TerminalId};
use crate::protocol::{
    self, About, CallResult, DiagnosisReason, Header, Layout, Message, Node, Part, Parts, Request,
    Retries, Setup, Way,
};
use crate::systems::Rules;
use crate::units::{Octets, Span};

const OWN: ServerId = ServerId(0);
const PEER: ServerId = ServerId(1);
const FAX: FacsimileId = FacsimileId(0);
const PC: TerminalId = TerminalId(0);
const JOB: JobId = JobId(1);
const OTHER: JobId = JobId(2);
const PAGE: Octets = Octets::new(40);
const READINGS: Readings =
    Readings { imaging_is_sound: true, lines_in_service: 1, own_lines: 0, withheld: Octets::ZERO };

#[derive(Default)]
struct World {
    deeds: Vec<Deed<u32>>,
    outputs: Vec<Output>,
    busy_lines: u32,
    hands_over: bool,
    /// All documents have the image of the first.
    is_broadcast: bool,
}

impl Surroundings for World {
    type Key = u32;
    type Hold = ();
    const HEADER: Octets = Octets::new(1);
    const ROUNDING: Octets = Octets::ZERO;

    fn put(&mut self, deed: Deed<u32>) {
        if !matches!(deed, Deed::Booked(_)) {
            self.deeds.push(deed);
        }
    }

    fn decides(&mut self, act: Act) {
        self.outputs.act(act);
    }

    fn choose(&mut self, _: u32) -> u32 {
        0
    }

    fn server(&self) -> ServerId {
        OWN
    }

    fn hold(&self, _: JobId) {}

    fn document(&self, job: JobId) -> Document {
        let (image, is_shared) = if self.is_broadcast { (JOB, true) } else { (job, false) };
        Document { image, is_shared, is_outgoing: true, to: FAX, priority: 127, is_overdue: false }
    }

    fn has_page(&self, _: JobId) -> bool {
        false
    }

    fn hands_over(&self, _: JobId) -> bool {
        self.hands_over
    }

    fn room_in_store(&self) -> Option<Octets> {
        None
    }

    fn imaging_works(&self) -> bool {
        true
    }

    fn idle_lines(&self) -> u32 {
        1 - self.busy_lines
    }
}

/// A conventional server with one line, and room for two pages and a half.
struct Bench {
    station: Station<u32>,
    world: World,
}

impl Bench {
    fn new() -> Self {
        let setup = Setup {
            id: OWN,
            peers: Vec::new(),
            near: Vec::new(),
            proxy: None,
            call_cost: Span::ZERO,
            waiting_room: None,
            retries: Retries::default(),
        };
        let rules = Rules::from(protocol::Rules::Conventional);
        let node = rules.nodes(&Layout::new(&[setup], &[OWN])).pop();
        let station = Station::new(node, Storage::new(Octets::new(100), Octets::ZERO), None);
        Self { station, world: World::default() }
    }

    fn take(&mut self, event: Event<'_, u32>) -> Vec<Deed<u32>> {
        self.station.take(event, &mut self.world);
        for output in std::mem::take(&mut self.world.outputs) {
            self.station.take(Event::Output(&output), &mut self.world);
        }
        std::mem::take(&mut self.world.deeds)
    }

    fn output(&mut self, output: Output) -> Vec<Deed<u32>> {
        self.take(Event::Output(&output))
    }

    fn submit(&mut self, job: JobId) {
        self.take(Event::Comes((job, None), PAGE));
        self.take(Event::Whole { document: (job, None), is_coded: false });
    }

    /// The peer asks for a line and room for a page. Returns whether they are promised.
    fn promises(&mut self, job: JobId) -> bool {
        let (parts, about) = (Parts::of(&[Part::Line, Part::Storage]), About::Trouble(Part::Line));
        let subject = DiagnosisReason::Peer { asker: PEER, about, job, round: 1 };
        let diagnosis = Diagnosis { parts, subject, reserve: Some(PAGE) };
        let deeds = self.take(Event::Diagnosed(diagnosis, READINGS));
        deeds.contains(&Deed::Promised { asker: PEER, job, parts })
    }
}

fn tell(input: Input) -> Deed<u32> {
    Deed::Tell(OWN, input)
}

#[test]
fn a_fax_is_stored_coded_dialled_reported_and_deleted() {
    let mut it = Bench::new();
    it.submit(JOB);
    let (request, header) = (Request::Send(FAX), Header::of_client(PC));
    let (from, message) = (Node::Terminal(PC), Message::Image { job: JOB, request, header });
    assert_eq!(it.take(Event::Input(&Input::Received { from, message })), [Deed::Code(JOB)]);
    assert_eq!(it.take(Event::Coded(JOB)), [tell(Input::Coded(JOB))]);
    assert_eq!(it.take(Event::Input(&Input::Coded(JOB))), [Deed::Call(JOB, FAX)]);
    assert_eq!(it.take(Event::DialEnded(FAX)), []);
    let deeds = it.take(Event::Input(&Input::CallEnded { job: JOB, end: CallEnd::Complete }));
    let message = Message::Result { job: JOB, round: 0, result: CallResult::Sent };
    assert!(deeds.contains(&Deed::Send { to: from, message, way: Way::Lan }), "{deeds:?}");
    it.take(Event::Input(&Input::Told(JOB)));
    assert_eq!(it.station.books, Bench::new().station.books);
}

#[test]
fn a_promised_line_is_for_its_document_alone() {
    let mut it = Bench::new();
    assert!(it.promises(JOB) && !it.promises(OTHER));
    assert!(it.promises(JOB), "the same question gets the same line");
    let deeds = it.output(Output::Dial { job: OTHER, to: FAX });
    assert_eq!(deeds[1], tell(Input::CallEnded { job: OTHER, end: CallEnd::NotDialled }));
    assert_eq!(it.output(Output::Dial { job: JOB, to: FAX }), [Deed::Call(JOB, FAX)]);
    assert_eq!(it.station.memory.promises.lines(), 0);
}

#[test]
fn the_node_hears_of_a_line_that_is_promised_no_more() {
    let mut it = Bench::new();
    it.promises(JOB);
    let (asker, job) = (PEER, JOB);
    let freed = [Deed::Released { asker, job }, tell(Input::Usable(Part::Line)), Deed::FreesRoom];
    assert_eq!(it.output(Output::Free { asker, job }), freed);
    assert_eq!(it.output(Output::Free { asker, job }), []);
}

#[test]
fn a_document_waits_for_its_number_until_that_is_free_or_it_expires() {
    let mut it = Bench::new();
    it.output(Output::Dial { job: JOB, to: FAX });
    for job in [OTHER, JobId(3)] {
        let deeds = it.output(Output::Dial { job, to: FAX });
        assert_eq!(deeds, [Deed::WaitsForNumber(job), Deed::FreesLine]);
    }
    assert_eq!(it.take(Event::NumberIsFree(FAX)), []);
    let deeds = it.take(Event::Elapsed(Timer::Expiry(OTHER)));
    assert_eq!(deeds[1], tell(Input::CallEnded { job: OTHER, end: CallEnd::Broken }));
    assert_eq!(it.take(Event::DialEnded(FAX)), [Deed::FreesNumber(FAX)]);
    assert_eq!(it.take(Event::NumberIsFree(FAX))[0], Deed::Call(JobId(3), FAX));
}

#[test]
fn a_page_without_room_holds_its_caller() {
    let mut it = Bench::new();
    it.take(Event::Grows(OTHER, Octets::new(70)));
    assert_eq!(it.take(Event::RoomIsFree), [], "nobody has missed any");
    let told = it.take(Event::Page { job: JOB, octets: PAGE, last: true });
    let store = Output::Store { job: JOB, confirm: true };
    assert_eq!(it.output(store), told);
    assert_eq!(it.output(Output::Discard(OTHER)), [Deed::FreesRoom, Deed::Deleted(OTHER)]);
    assert_eq!(it.take(Event::RoomIsFree), [tell(Input::Usable(Part::Storage))]);
    let confirm = Deed::Confirm { job: JOB, is_safe: true };
    assert_eq!(it.output(store), [Deed::Stored(JOB, PAGE), confirm]);
    assert_eq!(it.output(store), []);
}

#[test]
fn a_page_is_stored_once_unless_it_was_deleted() {
    let mut it = Bench::new();
    it.take(Event::Page { job: JOB, octets: PAGE, last: true });
    let store = Output::Store { job: JOB, confirm: false };
    for _ in 0..2 {
        it.output(Output::Discard(JOB));
        assert_eq!(it.output(store), [Deed::Stored(JOB, PAGE), Deed::Holds(JOB)]);
        assert_eq!(it.output(store), [Deed::Holds(JOB)]);
    }
    it.world.hands_over = true;
    let deeds = it.output(Output::Relay { job: JOB, confirm: true });
    assert_eq!(deeds, [Deed::Relay(JOB, PAGE), Deed::Confirm { job: JOB, is_safe: true }]);
}

#[test]
fn no_document_waits_for_a_number_when_all_calls_have_broken_off() {
    let mut it = Bench::new();
    it.output(Output::Dial { job: JOB, to: FAX });
    it.output(Output::Dial { job: OTHER, to: FAX });
    let end = CallEnd::UnitFailed;
    assert_eq!(it.take(Event::CallsAreOver(end)), [tell(Input::CallEnded { job: OTHER, end })]);
    assert!(!it.station.numbers.has(OTHER));
}

#[test]
fn a_relayed_page_is_safe_no_more_when_its_hand_over_breaks() {
    for hands_over in [true, false] {
        let mut it = Bench::new();
        it.world.hands_over = true;
        it.take(Event::Page { job: JOB, octets: PAGE, last: false });
        assert_eq!(it.output(Output::Relay { job: JOB, confirm: false }), [Deed::Relay(JOB, PAGE)]);
        assert_eq!(it.take(Event::PageIsAcross(JOB)), [tell(Input::Relayed(JOB))]);
        it.world.hands_over = hands_over;
        it.take(Event::HandOverBroke(JOB));
        let confirm = Deed::Confirm { job: JOB, is_safe: hands_over };
        assert_eq!(it.output(Output::Confirm(JOB)), [confirm]);
    }
}

#[test]
fn a_shared_image_is_stored_and_coded_once() {
    let mut it = Bench::new();
    it.world.is_broadcast = true;
    it.submit(JOB);
    it.submit(OTHER);
    assert_eq!(it.station.storage.used(), PAGE + World::HEADER);
    assert_eq!(it.output(Output::Code(JOB)), [Deed::Code(JOB)]);
    assert_eq!(it.output(Output::Code(OTHER)), []);
    it.take(Event::Recoded(JOB, Octets::new(5)));
    assert_eq!(it.take(Event::Coded(JOB)), [JOB, OTHER].map(Input::Coded).map(tell));
    it.output(Output::Discard(JOB));
    assert_eq!(it.station.storage.held(OTHER), Octets::new(5));
    assert_eq!(it.output(Output::Code(OTHER)), [tell(Input::Coded(OTHER))]);
}

#[test]
fn a_stop_ends_all_but_the_documents() {
    let mut it = Bench::new();
    it.submit(JOB);
    let before = it.station.clone();
    it.promises(OTHER);
    it.take(Event::Page { job: JobId(3), octets: PAGE, last: true });
    it.take(Event::Armed(Timer::Heartbeat, 7));
    assert_eq!(it.take(Event::Armed(Timer::Heartbeat, 8)), [Deed::Cancel(7)]);
    assert_eq!(it.take(Event::Stops), [Deed::Cancel(8), Deed::BreakCalls(CallEnd::Broken)]);
    it.take(Event::Starts { congested: false, draining: false });
    assert_eq!(it.station, before);
}

#[test]
fn a_node_that_starts_hears_first_what_it_has_missed() {
    let mut it = Bench::new();
    it.submit(JOB);
    it.take(Event::Unheard(JOB));
    it.take(Event::Stops);
    assert_eq!(it.take(Event::StorageFails), [Deed::Lost(JOB)]);
    let deeds = it.take(Event::Starts { congested: true, draining: false });
    assert_eq!(deeds[..2], [Input::Unheard(JOB), Input::StorageFailed].map(Deed::TellFirst));
    assert_eq!(
        deeds[2..],
        [Input::Restarted, Input::Congestion(true), Input::Drain(false)].map(tell)
    );
}

#[test]
fn the_node_hears_of_an_empty_storage_that_fails_only_if_a_page_waits() {
    let mut it = Bench::new();
    assert_eq!(it.take(Event::StorageFails), []);
    it.take(Event::StorageWorks);
    it.take(Event::Page { job: JOB, octets: PAGE, last: true });
    assert_eq!(it.take(Event::StorageFails), [Deed::TellFirst(Input::StorageFailed)]);
}

#[test]
fn a_repaired_unit_tells_of_idle_lines() {
    let mut it = Bench::new();
    assert_eq!(it.take(Event::UnitFails), [Deed::BreakCalls(CallEnd::UnitFailed)]);
    let deeds = it.output(Output::Dial { job: JOB, to: FAX });
    assert_eq!(deeds[0], Deed::NotDialled { job: JOB, is_overdue: false });
    assert_eq!(it.take(Event::UnitWorks), [tell(Input::Usable(Part::Line))]);
    it.world.busy_lines = 1;
    assert_eq!(it.take(Event::UnitWorks), []);
}

#[test]
fn servers_are_renamed_in_all_books() {
    let mut it = Bench::new();
    it.output(Output::Dial { job: JOB, to: FAX });
    it.output(Output::Dial { job: OTHER, to: FAX });
    it.promises(JobId(3));
    it.take(Event::Armed(Timer::Silence(PEER), 1));
    it.station.rename(&|id| ServerId(1 - id.0));
    assert_eq!(it.station.numbers.of_such(|(by, ())| *by == PEER), [OTHER]);
    assert_eq!(it.station.memory.promises.line_to_dial(JobId(3)), Some(OWN));
    assert!(it.station.memory.timers.contains_key(&Timer::Silence(OWN)));
}
