//! Load balancers, standby servers, failure domains and redundant networks.

mod client_lists;
mod errors;
mod failure_domains;
mod load_balancers;
mod network;
mod offices;
mod reserved_lines;
mod roles;
mod silent_trunks;
mod standby;

use faxsim::record::Results;
use faxsim::scenario::{self, LoadedScenario, Overrides, ScenarioError};
use faxsim::simulation::{self, DialAttempt, DialOutcome, Observer, TraceEvent};
use faxsim::units::Time;

const POLICIES: [&str; 8] = [
    "conventional",
    "patent",
    "static-proxy",
    "ordered-list",
    "ranked",
    "hardened",
    "shared-queue",
    "ideal-pool",
];

fn parse(text: &str, set: &[&str]) -> Result<LoadedScenario, ScenarioError> {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    scenario::parse("site.toml", text, &Overrides { seed: None, set })
}

pub(crate) fn run_with(text: &str, set: &[&str], observer: &mut dyn Observer) -> Results {
    let scenario = parse(text, set).unwrap_or_else(|error| panic!("{error}")).scenario;
    simulation::run(&scenario, observer, &mut |_| true).unwrap().results(&scenario)
}

pub(crate) fn metric(results: &Results, name: &str) -> f64 {
    let found = results.values().into_iter().find(|value| value.name == name);
    found.and_then(|it| it.value).unwrap_or_else(|| panic!("{name} has no value"))
}

/// The calls of a run, each with its time in minutes.
#[derive(Default)]
struct Dials(Vec<(f64, DialAttempt)>);

impl Observer for Dials {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::Dialled(dial) = event {
            self.0.push((now.since(Time::ZERO).as_secs_f64() / 60.0, *dial));
        }
    }
}

impl Dials {
    fn of(text: &str, set: &[&str]) -> Self {
        let mut dials = Self::default();
        run_with(text, set, &mut dials);
        dials
    }

    /// Returns a character for each call: the index of its server, `-` for a busy signal, or `?`
    /// for no answer.
    fn pattern(&self) -> String {
        let character = |(_, dial): &(f64, DialAttempt)| match dial.finds {
            DialOutcome::Line => char::from_digit(dial.server.0, 10).unwrap(),
            DialOutcome::Nobody => '?',
            _ => '-',
        };
        self.0.iter().map(character).collect()
    }
}

/// Returns traffic with an inbound call of 30 s in each of the first twelve minutes, at 10 s past.
fn twelve_calls() -> String {
    let instants: Vec<_> = (0..12).map(|minute| format!("{} s", 60 * minute + 10)).collect();
    format!(
        "[documents.letter]\npages = ['itu1']\nholding-time = '30 s'\n\
         [[traffic]]\nname = 'in'\nfrom = 'remote'\nto = 'office'\nredials = 0\nat = {instants:?}\n"
    )
}

fn fault(part: &str, from_minute: u32, until_minute: u32) -> String {
    let minutes = until_minute - from_minute;
    format!(
        "[[faults]]\npart = '{part}'\nat = '{from_minute} min'\nrepair-after = '{minutes} min'\n"
    )
}
