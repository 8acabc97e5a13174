//! Tests of `FaxSpooler`, the building block for custom protocols.

use crate::base::ids::{ClientId, FacsimileId, JobId};
use crate::protocol::*;

const JOB: JobId = JobId(1);

/// Handles `input` and returns the outputs. Asserts that the input does not leave a fax waiting for
/// a line, which `FaxSpooler::step` would report by returning its job.
fn step(spooler: &mut FaxSpooler, input: Input) -> Vec<Output> {
    let mut outputs = Vec::new();
    assert_eq!(spooler.step(input, &mut outputs), None);
    outputs
}

/// `Usable(Imaging)` is reported at the end of a slowdown as well as after a repair. It must
/// restart encoding only if the encoding had failed.
#[test]
fn fax_is_encoded_again_only_after_a_failure() {
    let mut spooler = FaxSpooler::new(RetryPolicy::default());
    let request = Request::Send(FacsimileId(0));
    let header = Header::of_client(ClientId(0));
    let message = Message::Image { job: JOB, request, header };
    let submitted = Input::Received { from: Node::Client(ClientId(0)), message };
    // `Output::Code` requests that the fax be encoded.
    assert_eq!(step(&mut spooler, submitted), [Output::Accept(JOB), Output::Code(JOB)]);
    assert_eq!(step(&mut spooler, Input::Usable(Part::Imaging)), []);
    assert_eq!(step(&mut spooler, Input::CodingFailed(JOB)), []);
    assert_eq!(step(&mut spooler, Input::Usable(Part::Imaging)), [Output::Code(JOB)]);
}
