//! A program written against the library of commit `bd33768`. Never adapt it to a later API.
#![allow(deprecated, clippy::pedantic)]

use std::num::NonZeroUsize;

use faxsim::engine::Streams;
use faxsim::ids::ServerId;
use faxsim::protocol::{self, HardenedSettings, Input, Output, Retries, Server, Setup, Timer};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Happening, Observer};
use faxsim::units::{Span, Time};
use faxsim::verify::check::{Limits, Reductions, System, check, timeless};

struct Departures(u64);

impl Observer for Departures {
    fn see(&mut self, _: Time, happening: &Happening) {
        self.0 += u64::from(matches!(happening, Happening::Departure(_)));
    }
}

fn main() {
    let path = std::env::args().nth(1).expect("a scenario");
    let text = std::fs::read_to_string(&path).expect("a file");
    let overrides = Overrides { seed: Some(7), set: vec!["back.lines=2".to_owned()] };
    let scenario = scenario::parse(&path, &text, &overrides).expect("a scenario").scenario;
    let mut departures = Departures(0);
    let run = simulation::run(&scenario, &mut departures, &mut |_| true).expect("a run");
    let record = run.record(&scenario);
    println!("sent {}, received {}", record.outgoing.delivered, record.incoming.delivered);
    println!("duplicates {}, messages {}", record.doubled, departures.0);

    let rules = protocol::Rules::Hardened(HardenedSettings::default());
    let setup = Setup {
        id: ServerId(0),
        peers: vec![ServerId(1)],
        near: vec![ServerId(1)],
        proxy: None,
        call_cost: Span::ZERO,
        waiting_room: None,
        retries: Retries::default(),
    };
    let mut outputs = Vec::new();
    Server::new(setup, &rules).step(&rules, Input::Restarted, &mut outputs);
    let beats = outputs.iter().any(|it| matches!(it, Output::Arm { timer: Timer::Heartbeat, .. }));
    println!("sends heartbeats: {beats}");

    let system = System {
        rules: timeless(rules.into()),
        servers: 2,
        faxes: 1,
        services: false,
        room: 2,
        faults: 0,
        losses: 1,
        reductions: Reductions::ALL,
    };
    let report = check(&system, &Limits { states: 100_000, threads: NonZeroUsize::MIN }, |_| true);
    println!("search complete: {}, violations {}", report.is_exhausted, report.broken.len());

    println!("first draw {:x}", Streams::new(1993, 7).stream("arrivals").next_u64());
}
