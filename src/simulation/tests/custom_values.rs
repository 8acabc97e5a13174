//! Tests how the simulator carries the custom messages and timers of a protocol.

use serde::{Deserialize, Serialize};

use super::{S14, S15, network};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span, Time};
use crate::node::systems::{Entry, Policy};
use crate::protocol::{
    ClusterLayout, CustomValue, Decoded, FaxSpooler, Input, Medium, Message, Node, NodeView,
    Outbox, Output, Protocol,
};
use crate::scenario::Scenario;
use crate::simulation::{Observer, RunStopped, Simulation, Step, TraceEvent};

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Parcel {
    bytes: u64,
}

impl CustomValue for Parcel {
    fn size(&self) -> Bytes {
        Bytes::new(self.bytes)
    }
}

/// When the first server sends its parcels: long after both faxes have ended.
const SEND_TIME: Span = Span::from_secs(40_000);

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Settings {
    bytes: u64,
    copies: u32,
    job: Option<JobId>,
    by_call: bool,
    /// Whether a server answers each parcel with two.
    multiplies: bool,
    /// Whether the other servers send parcels too.
    from_all: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Courier(ServerId, FaxSpooler);

impl Protocol for Courier {
    type Settings = Settings;

    fn nodes(_: &Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        layout.servers.iter().map(|it| Self(it.id, FaxSpooler::new(it.retries))).collect()
    }

    fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
        let &Settings { bytes, copies, job, by_call, multiplies, from_all } = settings;
        let message = Message::custom(job, &Parcel { bytes });
        let way = if by_call { Medium::Pstn } else { Medium::Lan };
        let mut send = |to, count| {
            (0..count).for_each(|_| out.put(Output::Send { to: Node::Server(to), message, way }));
        };
        match input.decode::<Parcel, ()>() {
            Decoded::Other(Input::Restarted) if self.0 == S14 || from_all => {
                out.put(Output::arm_custom(job, &(), SEND_TIME));
            }
            Decoded::Timer { .. } => send(if self.0 == S14 { S15 } else { S14 }, copies),
            Decoded::Message { from, .. } if multiplies => send(from, 1_000),
            _ => _ = self.1.step(input, out),
        }
    }

    fn view(&self) -> NodeView {
        self.1.view()
    }
}

/// A wrapper that buffers the outputs, and forwards only the required methods.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Buffering(Courier);

impl Protocol for Buffering {
    type Settings = Settings;

    fn nodes(settings: &Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        Courier::nodes(settings, layout).into_iter().map(Self).collect()
    }

    fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
        let mut buffer: Vec<Output> = Vec::new();
        self.0.step(settings, input, &mut buffer);
        for output in buffer {
            out.put(output);
        }
    }

    fn view(&self) -> NodeView {
        self.0.view()
    }
}

/// Records the delay, job and size of each parcel that arrives.
#[derive(Default)]
struct Arrivals(Vec<(f64, Option<JobId>, u64)>);

impl Observer for Arrivals {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn follows_steps(&self) -> bool {
        true
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        if let Decoded::Message { job, value: Parcel { bytes }, .. } = step.input.decode::<_, ()>()
        {
            self.0.push((now.since(Time::ZERO + SEND_TIME).as_secs_f64(), job, bytes));
        }
    }
}

fn policy<P: Protocol<Settings = Settings>>(settings: &Settings) -> Policy {
    Entry::new::<P>("courier", "").policy(&serde_json::json!(settings)).unwrap()
}

fn arrivals(scenario: &Scenario, policy: Policy) -> Vec<(f64, Option<JobId>, u64)> {
    let mut arrivals = Arrivals::default();
    Simulation::start(scenario, &policy, None, &mut arrivals).run(&mut |_| true).unwrap();
    arrivals.0
}

#[test]
fn size_counts_on_the_lan() {
    let scenario = network(&["lan11.rate=\"1 Mbit/s\""]);
    let delay = |bytes| {
        arrivals(
            &scenario,
            policy::<Courier>(&Settings { bytes, copies: 1, ..Settings::default() }),
        )[0]
        .0
    };
    for bytes in [10_000, 250_000, 4_000_000] {
        // Frames and their headers add a few percent to the bits of the value.
        let ratio = (delay(bytes) - delay(0)) / (bytes as f64 * 8.0 / 1e6);
        assert!((1.0..1.15).contains(&ratio), "{bytes} bytes: {ratio}");
    }
}

#[test]
fn short_messages_share_the_bandwidth() {
    let scenario = network(&["lan11.rate=\"10 kbit/s\""]);
    let last_arrival = |from_all| {
        let settings = Settings { bytes: 500, copies: 20, from_all, ..Settings::default() };
        arrivals(&scenario, policy::<Courier>(&settings)).last().unwrap().0
    };
    let ratio = last_arrival(true) / last_arrival(false) / scenario.servers.len() as f64;
    assert!((0.95..1.05).contains(&ratio), "{ratio}");
}

/// Job 2 does not exist yet when the timer is armed, and no longer when it fires. Job 99 never does.
#[test]
fn equal_messages_all_arrive_whatever_their_job_even_through_a_wrapper() {
    let scenario = network(&[]);
    for job in [None, Some(JobId(2)), Some(JobId(99))] {
        for by_call in [false, true] {
            let settings = Settings { bytes: 7, copies: 3, job, by_call, ..Settings::default() };
            let arrived = arrivals(&scenario, policy::<Courier>(&settings));
            let contents: Vec<_> = arrived.iter().map(|&(_, job, bytes)| (job, bytes)).collect();
            assert_eq!(contents, [(job, 7); 3]);
            assert_eq!(arrivals(&scenario, policy::<Buffering>(&settings)), arrived);
        }
    }
}

#[test]
#[ignore = "sends a million messages"]
fn flood_of_messages_stops_at_a_limit() {
    let scenario = network(&[]);
    let settings = Settings { copies: 1, multiplies: true, ..Settings::default() };
    let mut simulation = Simulation::start(&scenario, &policy::<Courier>(&settings), None, ());
    while simulation.advance(Time::ZERO + scenario.length) {}
    let Err(RunStopped::LimitExceeded(error)) = simulation.check_limits() else {
        panic!("no limit")
    };
    assert!(error.to_string().contains("in transit at once"), "{error}");
}
