use std::collections::BTreeSet;

use proptest::prelude::*;
use serde::Deserialize;

use super::*;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Vote {
    Ask { round: HandoverId, candidate: ServerId, note: String },
    Yes,
}

impl CustomValue for Vote {
    fn servers_mut(&mut self, visit: &mut dyn FnMut(&mut ServerId)) {
        if let Self::Ask { candidate, .. } = self {
            visit(candidate);
        }
    }

    fn rounds_mut(
        &mut self,
        sender: ServerId,
        _: ServerId,
        visit: &mut dyn FnMut(ServerId, &mut HandoverId),
    ) {
        if let Self::Ask { round, .. } = self {
            visit(sender, round);
        }
    }
}

/// Has the same JSON as [`Vote::Yes`].
#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Reply {
    Yes,
}

impl CustomValue for Reply {}

fn ask(round: HandoverId, candidate: u32) -> Vote {
    Vote::Ask { round, candidate: ServerId(candidate), note: String::new() }
}

fn through_json<T: Serialize + DeserializeOwned>(value: &T) -> T {
    serde_json::from_str(&serde_json::to_string(value).unwrap()).unwrap()
}

proptest! {
    #[test]
    fn values_and_jobs_come_back(round: u32, note: String, job in prop::option::of(1..u32::MAX)) {
        let value = Vote::Ask { round, candidate: ServerId(1), note };
        let job = job.map(JobId);
        let from = ServerId(2);
        let message = Message::custom(job, &value);
        let received = Input::Received { from: Node::Server(from), message };
        let elapsed = Input::Elapsed(Timer::custom(job, &value));
        prop_assert_eq!(
            through_json(&received).decode::<Vote, ()>(),
            Decoded::Message { from, job, value: value.clone() }
        );
        prop_assert_eq!(message.custom_size().get() as usize, serde_json::to_vec(&value).unwrap().len());
        prop_assert_eq!(through_json(&elapsed).decode::<(), Vote>(), Decoded::Timer { job, value });
        prop_assert_eq!(message.letter(), 'A');
        prop_assert!(!message.to_string().contains('\n'));
    }
}

#[test]
fn other_types_and_plain_variants_are_not_decoded() {
    let from = Node::Server(ServerId(0));
    let inputs = [
        Input::Received { from, message: Message::custom(None, &Reply::Yes) },
        Input::Received { from, message: Message::Own { letter: 'Y', job: JobId(1), value: 7 } },
        Input::Elapsed(Timer::custom(None, &Reply::Yes)),
        Input::Elapsed(Timer::Lease { asker: ServerId(1), job: JobId(1) }),
    ];
    for input in inputs {
        assert_eq!(through_json(&input).decode::<Vote, Vote>(), Decoded::Other(input));
    }
}

/// Among this many values, about five pairs have the same 31-bit hash.
#[test]
fn timers_stay_distinct_when_their_hashes_collide() {
    let rounds = 0..150_000;
    let timers: Vec<_> = rounds.clone().map(|round| Timer::custom(None, &ask(round, 9))).collect();
    assert_eq!(timers.iter().collect::<BTreeSet<_>>().len(), rounds.len());
    for (round, timer) in rounds.zip(timers) {
        assert_eq!(timer.as_custom(), Some(ask(round, 9)));
    }
}

/// A journal is read by a process that has never created the value.
#[test]
fn serialised_value_is_self_contained() {
    let text = serde_json::to_string(&Message::custom(None, &ask(123_456, 3))).unwrap();
    let message: Message = serde_json::from_str(&text.replace("123456", "654321")).unwrap();
    assert_eq!(message.as_custom(), Some(ask(654_321, 3)));
    assert_eq!(message, Message::custom(None, &ask(654_321, 3)));
}

#[test]
fn reductions_reach_servers_and_rounds() {
    let job = Some(JobId(4));
    let sender = ServerId(7);
    let mut add_issuer = |issuer: ServerId, round: &mut HandoverId| *round += issuer.0;
    let mut message = Message::custom(job, &ask(1, 2));
    message.visit_custom_servers(&mut |id| id.0 += 1);
    message.visit_custom_rounds(sender, ServerId(0), &mut add_issuer);
    assert_eq!(message, Message::custom(job, &ask(8, 3)));
    let timer = Timer::custom(job, &ask(1, 2)).with_servers_mapped(&|id| ServerId(id.0 + 1));
    assert_eq!(timer.with_rounds_visited(sender, &mut add_issuer), Timer::custom(job, &ask(8, 3)));
}
