//! Runs a scenario, prints each takeover (one server taking over a fax from another) as it happens,
//! and then prints a few metrics. Without a path, it uses the template that `faxsim new` writes.
//!
//! ```text
//! cargo run --example observe-run
//! cargo run --example observe-run -- scenarios/office-1993.toml
//! ```

use std::env;
use std::path::Path;
use std::process::ExitCode;

use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, Observer, TraceEvent};
use faxsim::units::Time;

/// The metrics to print. `faxsim metrics` lists all of them.
const METRICS: [&str; 5] = ["offered", "delivered", "lost", "takeovers", "delivery_time.p95"];

struct TakeoverPrinter<'a> {
    scenario: &'a Scenario,
}

impl Observer for TakeoverPrinter<'_> {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        // The `helper` is the server that takes the fax over from the `asker`.
        if let TraceEvent::Takeover(takeover) = event {
            println!(
                "{:8.1} s  {} takes over fax {} from {}",
                now.as_secs_f64(),
                self.scenario.server_name(takeover.helper),
                takeover.job.0,
                self.scenario.server_name(takeover.asker),
            );
        }
    }

    /// This observer ignores heartbeats, so the simulator can batch them, which is much faster.
    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}

fn main() -> ExitCode {
    let loaded = match env::args().nth(1) {
        Some(path) => scenario::load(Path::new(&path), &Overrides::default()),
        None => scenario::parse("template", scenario::template(), &Overrides::default()),
    };
    match loaded {
        Ok(loaded) => {
            run_and_print(&loaded.scenario);
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run_and_print(scenario: &Scenario) {
    let mut printer = TakeoverPrinter { scenario };
    let run = simulation::run(scenario, &mut printer, &mut |_| true).expect("not cancelled");
    for metric in run.results(scenario).values() {
        if let Some(value) = metric.value
            && METRICS.contains(&metric.name.as_str())
        {
            // Counts are dimensionless and have the unit `1`, which is not printed.
            let unit = if metric.unit == "1" { "" } else { metric.unit };
            println!("{:<18} {value:8.0} {unit}", metric.name);
        }
    }
}
