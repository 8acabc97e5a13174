//! Tests of the service metrics: availability, downtime, backlog and recovery time.

mod broken_sites;
mod custom_protocols;
mod downtime;
mod key_coverage;
mod outage_accounts;
mod overflow;
mod random_faults;
mod recovery;
mod twins;

use faxsim::internals::engine::{RandomStream, RandomStreams};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Observer};

/// The metric values of one run.
struct Metrics(Vec<faxsim::record::MetricValue>);

impl Metrics {
    fn find(&self, name: &str) -> Option<f64> {
        self.0.iter().find(|it| it.name == name).expect("the metric exists").value
    }

    fn get(&self, name: &str) -> f64 {
        self.find(name).unwrap_or_else(|| panic!("{name} has no value"))
    }
}

fn observe(text: &str, observer: &mut dyn Observer) -> Metrics {
    let loaded = scenario::parse("site.toml", text, &Overrides::default());
    let scenario = loaded.unwrap_or_else(|error| panic!("{error}\n{text}")).scenario;
    let run =
        simulation::run(&scenario, observer, &mut |_| true).expect("the run is not cancelled");
    Metrics(run.results(&scenario).values())
}

fn run(text: &str) -> Metrics {
    observe(text, &mut ())
}

fn stream(seed: u64) -> RandomStream {
    RandomStreams::new(seed, 0).stream("availability tests")
}

fn pick<T: Clone>(choices: &[T], random: &mut RandomStream) -> T {
    choices[random.below(choices.len() as u32) as usize].clone()
}

/// Returns a fault that starts `at` a minute of the run and lasts for `minutes`.
fn fault(part: &str, at: u32, minutes: u32) -> String {
    format!("[[faults]]\npart = \"{part}\"\nat = \"{at} min\"\nrepair-after = \"{minutes} min\"\n")
}
