//! Proptest strategies for arbitrary protocol inputs. Job IDs, server IDs and round (handover)
//! numbers come from small ranges, so that the inputs often refer to the same job or handover.

use proptest::prelude::*;

use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::Bytes;
use crate::protocol::*;

pub(super) fn job() -> impl Strategy<Value = JobId> {
    (1..5_u32).prop_map(JobId)
}

/// Generates a peer's ID. Excludes 0, the server under test, because a server never sends to
/// itself.
fn peer_id() -> impl Strategy<Value = ServerId> {
    (1..3_u32).prop_map(ServerId)
}

fn part() -> impl Strategy<Value = Part> {
    prop::sample::select(vec![Part::Disk, Part::Line, Part::Modem, Part::Imaging])
}

fn node() -> impl Strategy<Value = Node> {
    prop_oneof![
        3 => peer_id().prop_map(Node::Server),
        2 => Just(Node::Client(ClientId(0))),
        1 => Just(Node::Facsimile(FacsimileId(0))),
    ]
}

fn side() -> impl Strategy<Value = HandoverSide> {
    prop::sample::select(vec![HandoverSide::Giver, HandoverSide::Taker])
}

fn request() -> impl Strategy<Value = Request> {
    prop_oneof![Just(Request::Send(FacsimileId(0))), Just(Request::Keep(ClientId(0))),]
}

fn term() -> impl Strategy<Value = Term> {
    (0..3_u32, 0..3_u32).prop_map(|(number, server)| Term { number, server: ServerId(server) })
}

fn free_capacity() -> FreeCapacity {
    let free_space = Bytes::new(7);
    let disk_size = Bytes::new(9);
    FreeCapacity {
        memory: free_space,
        memory_in_all: disk_size,
        lines: 0,
        lines_in_all: 1,
        places: 0,
        waiting: 0,
    }
}

fn message() -> impl Strategy<Value = Message> {
    let free = free_capacity();
    let space = Bytes::ZERO;
    let to = FacsimileId(0);
    let client = ClientId(0);
    let purpose = prop::sample::select(vec![
        HandoverPurpose::Help,
        HandoverPurpose::Mirror,
        HandoverPurpose::Adopt,
    ]);
    let options = (0..3_u8, any::<bool>(), any::<bool>())
        .prop_map(|(priority, deferred, expires)| JobOptions { priority, deferred, expires });
    let header = (0..3_u32, purpose.clone(), options).prop_map(move |(round, purpose, options)| {
        let term = Term { number: round, server: ServerId(1) };
        Header { client, round, purpose, handling: options, term }
    });
    let result = prop::sample::select(vec![CallResult::Sent, CallResult::Busy]);
    prop_oneof![
        6 => (job(), request(), header.clone())
            .prop_map(|(job, request, header)| Message::Image { job, request, header }),
        3 => (job(), header).prop_map(move |(job, header)| Message::CodedData { job, to, header }),
        3 => (part(), job(), 0..3_u32)
            .prop_map(move |(shortage, job, round)| Message::Notice { trouble: shortage, job, round, room: space }),
        3 => (part(), any::<bool>(), job(), 0..3_u32).prop_map(
            move |(shortage, usable, job, round)| Message::Answer {
                trouble: shortage, usable, job, round, free
            }
        ),
        1 => (job(), 0..3_u32).prop_map(|(job, round)| Message::LineUse { job, round }),
        2 => (any::<bool>(), job(), 0..3_u32)
            .prop_map(|(usable, job, round)| Message::LineUseAnswer { usable, job, round }),
        3 => (job(), 0..3_u32)
            .prop_map(|(job, round)| Message::ReceptionComplete { job, round }),
        1 => job().prop_map(Message::ImageRequest),
        1 => job().prop_map(move |job| Message::ForwardedRequest { job, client }),
        1 => (job(), 0..3_u32).prop_map(|(job, round)| Message::TransferComplete { job, round }),
        2 => (job(), 0..3_u32, result)
            .prop_map(|(job, round, result)| Message::Result { job, round, result }),
        1 => (job(), 0..3_u32).prop_map(|(job, round)| Message::Acknowledged { job, round }),
        1 => (job(), 0..3_u32, side())
            .prop_map(|(job, round, side)| Message::StatusRequest { job, round, side }),
        1 => (job(), 0..3_u32, side())
            .prop_map(|(job, round, side)| Message::Wanted { job, round, side }),
        2 => (job(), 0..3_u32, side())
            .prop_map(|(job, round, side)| Message::Void { job, round, side }),
        1 => (job(), 0..3_u32, 0..3_u32, purpose).prop_map(|(job, copy, round, purpose)| {
            Message::Assigned { job, copy, round, purpose }
        }),
        1 => (job(), 0..3_u32, 0..3_u32, term())
            .prop_map(|(job, round, previous_owner, term)| Message::Claim { job, of: ServerId(previous_owner), round, term }),
        1 => (job(), term()).prop_map(|(job, term)| Message::Adopted { job, term }),
        1 => (0..3_u32).prop_map(|open_from| Message::Heartbeat { open_from }),
        1 => parts().prop_map(move |unusable| {
            let waiting = 1;
            let call_cost = crate::base::units::Span::ZERO;
            Message::State(StateReport { unusable, free, waiting, call_cost })
        }),
        1 => (0..3_u32).prop_map(|taken| Message::WorkWanted { lines: 1, taken }),
        1 => Just(Message::QueueRuns),
        1 => Just(Message::Search(client)),
    ]
}

fn parts() -> impl Strategy<Value = Parts> {
    prop::collection::vec(part(), 0..4).prop_map(|parts| Parts::of(&parts))
}

fn diagnosis_reason() -> impl Strategy<Value = DiagnosisReason> {
    prop_oneof![
        4 => job().prop_map(DiagnosisReason::Job),
        2 => job().prop_map(DiagnosisReason::WayOf),
        2 => (peer_id(), part(), job(), 0..3_u32).prop_map(|(requester, part, job, round)| {
            DiagnosisReason::Peer { asker: requester, about: RequestTopic::Trouble(part), job, round }
        }),
        1 => (peer_id(), job(), 0..3_u32).prop_map(|(requester, job, round)| DiagnosisReason::Peer {
            asker: requester, about: RequestTopic::LineUse, job, round
        }),
        1 => Just(DiagnosisReason::Work),
        1 => Just(DiagnosisReason::State),
    ]
}

pub(super) fn input() -> impl Strategy<Value = Input> {
    let call_end = prop::sample::select(vec![
        CallEnd::Complete,
        CallEnd::NotDialled,
        CallEnd::ModemFailed,
        CallEnd::Busy,
        CallEnd::NoAnswer,
        CallEnd::Broken,
    ]);
    let peer_and_call_end = (peer_id(), call_end.clone());
    prop_oneof![
        8 => (node(), message()).prop_map(|(from, message)| Input::Received { from, message }),
        2 => job().prop_map(|job| Input::Ringing { job, client: ClientId(0) }),
        3 => (job(), any::<bool>()).prop_map(|(job, is_last)| Input::Page { job, last: is_last }),
        3 => (job(), call_end).prop_map(|(job, call_end)| Input::CallEnded { job, end: call_end }),
        6 => (diagnosis_reason(), parts(), any::<bool>()).prop_map(move |(reason, unusable, fits)| {
            let free = free_capacity();
            let size = Bytes::new(7);
            let diagnosis = DiagnosisResult { unusable, fits, free, size };
            Input::Diagnosed { subject: reason, findings: diagnosis }
        }),
        3 => job().prop_map(Input::Coded),
        1 => job().prop_map(Input::CodingFailed),
        1 => job().prop_map(Input::Shown),
        2 => part().prop_map(Input::Usable),
        1 => Just(Input::DiskFailed),
        2 => any::<bool>().prop_map(Input::Congestion),
        1 => job().prop_map(|job| Input::Elapsed(Timer::Answers(job))),
        1 => job().prop_map(|job| Input::Elapsed(Timer::LineUse(job))),
        1 => job().prop_map(|job| Input::Elapsed(Timer::Redial(job))),
        1 => job().prop_map(|job| Input::Elapsed(Timer::Retry(job))),
        2 => job().prop_map(|job| Input::Elapsed(Timer::Expiry(job))),
        1 => (peer_id(), job())
            .prop_map(|(requester, job)| Input::Elapsed(Timer::Lease { asker: requester, job })),
        1 => peer_id().prop_map(|peer| Input::Elapsed(Timer::Silence(peer))),
        1 => Just(Input::Elapsed(Timer::State)),
        1 => job().prop_map(Input::Told),
        1 => job().prop_map(Input::Relayed),
        1 => (peer_id(), job(), 0..3_u32)
            .prop_map(|(from, job, round)| Input::Arriving { from, job, round }),
        2 => (peer_id(), job(), 0..3_u32, side(), any::<bool>()).prop_map(
            |(peer, job, round, side, is_complete)| {
                Input::TransferEnded { peer, job, round, side, whole: is_complete }
            }
        ),
        1 => peer_and_call_end.prop_map(|(peer, call_end)| Input::PeerCalled { peer, end: call_end }),
        1 => any::<bool>().prop_map(Input::Drain),
        1 => Just(Input::Restarted),
    ]
}
