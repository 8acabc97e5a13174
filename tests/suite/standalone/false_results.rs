//! The checkers judge a protocol by the calls that it made, whatever it reports about them. These
//! tests are a separate binary because they add a protocol to the process-wide registry.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;

use faxsim::ids::JobId;
use faxsim::internals::verify::fuzz::plan::BaseNetwork;
use faxsim::internals::verify::fuzz::{generator, trial};
use faxsim::protocol::{
    CallEnd, CallResult, ClusterLayout, FaxSpooler, Input, Message, NodeView, Outbox, Output,
    Protocol,
};
use faxsim::scenario::{self, Overrides};
use faxsim::systems::{self, Entry};
use faxsim::verify::check::{Limits, Reductions, System, check};
use serde::{Deserialize, Serialize};
use serde_json::json;

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Defect {
    #[default]
    None,
    /// Reports every delivered fax as busy.
    FalseFailure,
    /// Never dials, and treats every attempt as busy.
    NeverDials,
    /// Declares every confirmed call in doubt, and sends the fax a second time.
    AlwaysTwice,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Settings {
    defect: Defect,
}

/// A standalone server with one defect.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server {
    spooler: FaxSpooler,
    sent_once: BTreeSet<JobId>,
}

impl Protocol for Server {
    type Settings = Settings;

    fn nodes(_: &Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        let spoolers = layout.servers.iter().map(|setup| FaxSpooler::new(setup.retries));
        spoolers.map(|spooler| Self { spooler, sent_once: BTreeSet::new() }).collect()
    }

    fn view(&self) -> NodeView {
        self.spooler.view()
    }

    fn step(&mut self, settings: &Settings, mut input: Input, out: &mut impl Outbox) {
        if let Input::CallEnded { job, end: end @ CallEnd::Complete } = &mut input
            && settings.defect == Defect::AlwaysTwice
            && self.sent_once.insert(*job)
        {
            *end = CallEnd::Unconfirmed;
        }
        let mut outputs = Vec::new();
        self.spooler.step(input, &mut outputs);
        for mut output in outputs {
            match (settings.defect, &mut output) {
                (Defect::NeverDials, &mut Output::Dial { job, .. }) => {
                    self.step(settings, Input::CallEnded { job, end: CallEnd::Busy }, out);
                    continue;
                }
                (
                    Defect::FalseFailure,
                    Output::Send { message: Message::Result { result, .. }, .. },
                ) if *result == CallResult::Sent => *result = CallResult::Busy,
                _ => {}
            }
            out.put(output);
        }
    }
}

const ENTRY: Entry = Entry::new::<Server>("defective", "a standalone server with one defect");
const FALSE_RESULT: &str = "no result is false";
const GROUNDLESS_DOUBT: &str = "no fax is in doubt without a call";

/// Each defect, with the invariant that it violates.
const CASES: [(&str, Option<&str>); 4] = [
    ("none", None),
    ("false-failure", Some(FALSE_RESULT)),
    ("never-dials", Some(FALSE_RESULT)),
    ("always-twice", Some(GROUNDLESS_DOUBT)),
];

#[test]
fn search_finds_each_defect() {
    for (defect, invariant) in CASES {
        let policy = ENTRY.policy(&json!({ "defect": defect })).expect(defect).timeless();
        let system = System {
            policy,
            servers: 1,
            faxes: 1,
            services: false,
            room: 2,
            faults: 0,
            losses: 0,
            reductions: Reductions::ALL,
        };
        let report =
            check(&system, &Limits { states: 10_000, threads: NonZeroUsize::MIN }, |_| true);
        assert_eq!(report.broken.first().map(|it| it.violation.invariant), invariant, "{defect}");
    }
}

#[test]
fn fuzzing_finds_each_defect() {
    systems::register(&[ENTRY]);
    for (defect, invariant) in CASES {
        let set =
            vec!["policy=defective".to_owned(), format!("settings.defective.defect={defect}")];
        let text = include_str!("../../../scenarios/office-1993.toml");
        let loaded = scenario::parse("office.toml", text, &Overrides { seed: None, set });
        let network = BaseNetwork::new("office.toml", &loaded.expect(defect));
        // A standalone server violates other invariants under some faults.
        let found = (1..=8).find_map(|seed| {
            let result = trial::run(&network, &generator::plan(&network, seed)).expect(defect);
            result
                .broken
                .map(|it| it.invariant)
                .filter(|it| [FALSE_RESULT, GROUNDLESS_DOUBT].contains(it))
        });
        // A second call that fails may expose a false result before the groundless doubt.
        assert_eq!(found.is_some(), invariant.is_some(), "{defect}: {found:?}");
    }
}
