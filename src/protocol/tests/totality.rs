//! Property tests of a server's step function. It is total (it accepts every input in every state),
//! leaves the server consistent, and depends only on the state and the input.

use std::collections::BTreeSet;

use proptest::prelude::*;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::arbitrary::input;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::protocol::*;
use crate::tests::size::quick_or_full;

/// Returns a custom selection strategy whose expression uses every variable, with factors large
/// enough to overflow.
fn overflowing_custom_strategy() -> CustomPolicy {
    let text = POLICY_VARIABLES
        .iter()
        .map(|variable| variable.name)
        .collect::<Vec<_>>()
        .join(" * 10_000_000_000 / ");
    let resolve = |name: &str| POLICY_VARIABLES.iter().position(|variable| variable.name == name);
    let expression = Expression::parse(&text, &resolve).expect("the expression is valid");
    CustomPolicy::new("all", &OfferRanking::new(expression, true, true), Vec::new())
}

fn selection_strategy() -> impl Strategy<Value = SelectionStrategy> {
    prop::sample::select(vec![
        SelectionStrategy::FirstOffer,
        SelectionStrategy::MostFree,
        SelectionStrategy::RoundRobin,
        SelectionStrategy::DPeers(1),
        SelectionStrategy::Threshold(2),
        SelectionStrategy::Gossip(Span::from_secs(30)),
        SelectionStrategy::Policy(overflowing_custom_strategy()),
    ])
}

/// Generates a decentralised policy, one in which each server decides for itself. `Policy::Patent` is
/// the patent's policy.
fn policy() -> impl Strategy<Value = Policy> {
    prop_oneof![
        1 => Just(Policy::Conventional),
        1 => Just(Policy::StaticProxy),
        1 => Just(Policy::OrderedList),
        1 => Just(Policy::Ranked(RankedSettings {
            tell_every: Span::from_secs(30),
            call_time: Span::from_secs(60),
            hand_over_time: Span::ZERO,
        })),
        6 => (1..3_u32, prop::sample::select(vec![Delivery::AtLeastOnce, Delivery::AtMostOnce]), selection_strategy())
            .prop_map(|(copies, delivery, choose)| {
                Policy::Hardened(HardenedSettings {
                    copies, delivery, choose, ..HardenedSettings::default()
                })
            }),
        4 => (prop::sample::select(vec![WhenCongested::Image, WhenCongested::Everything]), selection_strategy())
            .prop_map(|(when_congested, choose)| {
                Policy::Patent(PatentSettings { when_congested, choose, ..PatentSettings::default() })
            }),
    ]
}

/// Returns server 0 of three.
fn new_server(policy: &Policy) -> Server {
    let setup = ServerSetup {
        id: ServerId(0),
        peers: vec![ServerId(1), ServerId(2)],
        near: vec![ServerId(2)],
        waiting_room: Some(2),
        proxy: Some(ServerId(2)),
        call_cost: Span::ZERO,
        retries: RetryPolicy { dials: 2, tries: 2, ..RetryPolicy::default() },
    };
    Server::new(setup, policy)
}

fn json_round_trip<T: Serialize + DeserializeOwned>(value: &T) -> T {
    serde_json::from_str(&serde_json::to_string(value).unwrap()).unwrap()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: quick_or_full(400, 2_000), ..ProptestConfig::default() })]

    #[test]
    fn every_input_is_legal_in_every_state(
        policy in policy(),
        inputs in prop::collection::vec(input(), 1..60),
    ) {
        let mut server = new_server(&policy);
        let mut armed = BTreeSet::new();
        let mut outputs = Vec::new();
        for input in inputs {
            match input {
                // The driver never fires a timer that is not armed.
                Input::Elapsed(timer) if !armed.remove(&timer) => continue,
                // A crash cancels every timer.
                Input::Restarted => armed.clear(),
                _ => {}
            }
            server.step(&policy, input, &mut outputs);
            for output in outputs.drain(..) {
                match output {
                    Output::Arm { timer, .. } | Output::Await(timer) => { armed.insert(timer); }
                    Output::Disarm(timer) => { armed.remove(&timer); }
                    Output::Send { to, .. } => prop_assert_ne!(to, Node::Server(ServerId(0))),
                    _ => {}
                }
            }
            let view = server.view();
            // A lease timer needs a reservation (`promised` counts these). A job's timer needs its
            // job.
            for &timer in &armed {
                let is_needed = match timer {
                    // The timer of a fax's record.
                    _ if timer.is_custom() => view.jobs > 0,
                    Timer::Lease { .. } => view.promised > 0,
                    _ => timer.job().is_none_or(|id| server.has_job(id)),
                };
                prop_assert!(is_needed, "{timer:?} is armed without a job or reservation");
            }
            prop_assert!(view.waiting_for_line <= view.jobs, "every queued job exists");
            prop_assert!(server.open_rounds_are_consistent(), "heartbeats carry the earliest open round");
            let is_standalone = policy == Policy::Conventional;
            // `asking` counts the jobs with an open request for help.
            prop_assert!(view.asking == 0 || !is_standalone, "a conventional server must not ask peers");
        }
    }

    /// Feeds the same inputs to a second server, which is periodically restored from its serialized
    /// state.
    #[test]
    fn a_step_is_a_function_of_state_and_input(
        policy in policy(),
        inputs in prop::collection::vec(input(), 1..40),
    ) {
        let mut original = new_server(&policy);
        let mut restored = new_server(&policy);
        let mut original_outputs = Vec::new();
        let mut restored_outputs = Vec::new();
        for (index, input) in inputs.iter().enumerate() {
            original.step(&policy, *input, &mut original_outputs);
            if index % 16 == 15 {
                restored = json_round_trip(&restored);
            }
            restored.step(&policy, *input, &mut restored_outputs);
            prop_assert_eq!(&original, &restored);
        }
        prop_assert_eq!(&inputs, &json_round_trip(&inputs));
        prop_assert_eq!(&original_outputs, &json_round_trip(&restored_outputs));
    }

    #[test]
    fn fax_spooler_accepts_any_input(inputs in prop::collection::vec(input(), 1..60)) {
        let mut spooler =
            FaxSpooler::new(RetryPolicy { dials: 2, tries: 2, ..RetryPolicy::default() });
        for input in inputs {
            let mut outputs = Vec::new();
            let job_without_line = spooler.step(input, &mut outputs);
            prop_assert!(job_without_line.is_none_or(|job| spooler.waits_for_line(job)));
            // The arbitrary inputs use only jobs 1 to 4, so this hands over every job.
            for job in (1..5).map(JobId) {
                spooler.hand_over(job, ServerId(1), &mut outputs);
                prop_assert!(!spooler.waits_for_line(job));
            }
            prop_assert_eq!(spooler.view().waiting_for_line, 0);
        }
        prop_assert_eq!(&spooler, &json_round_trip(&spooler));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: quick_or_full(60, 300), ..ProptestConfig::default() })]

    /// Mostly feeds the server responses to its own outputs. The test has no assertions of its own:
    /// it relies on the debug assertions that check each job's invariants after every step.
    #[test]
    fn every_response_to_an_output_is_legal(
        policy in policy(),
        inputs in prop::collection::vec((input(), any::<u16>()), 30..120),
    ) {
        let mut server = new_server(&policy);
        let mut responses = Vec::new();
        let mut outputs = Vec::new();
        for (input, choice) in inputs {
            // Four times in five, pick one of the 40 latest responses. Otherwise, or if that
            // response does not exist yet, use the arbitrary input.
            let recent_response = responses.iter().rev().take(40).nth(usize::from(choice % 50));
            server.step(&policy, recent_response.copied().unwrap_or(input), &mut outputs);
            outputs
                .drain(..)
                .for_each(|output| super::responses::push_responses(&output, &mut responses));
        }
    }
}
