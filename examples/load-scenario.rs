//! Loads a scenario and prints its servers, traffic sources and faults. Without a path, it uses the
//! template that `faxsim new` writes. Further arguments are overrides, as for `--set`.
//!
//!     cargo run --example load-scenario
//!     cargo run --example load-scenario -- scenarios/office-1993.toml "length=2 h"

use std::env;
use std::path::Path;
use std::process::ExitCode;

use faxsim::scenario::{self, Overrides, Scenario};

fn main() -> ExitCode {
    let mut arguments = env::args().skip(1);
    let path = arguments.next();
    let overrides = Overrides { set: arguments.collect(), ..Overrides::default() };
    let loaded = match path {
        Some(path) => scenario::load(Path::new(&path), &overrides),
        None => scenario::parse("template", scenario::template(), &overrides),
    };
    match loaded {
        Ok(loaded) => {
            print_summary(&loaded.scenario);
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn print_summary(scenario: &Scenario) {
    println!("{}", scenario.title);
    println!("policy {}, length {}", scenario.policy, scenario.length);
    for server in &scenario.servers {
        println!("server {}: lines {}, disk {}", server.name, server.lines, server.disk);
    }
    for traffic in &scenario.traffic {
        println!("traffic {}", traffic.name);
    }
    for fault in &scenario.faults {
        println!("fault {}: {} ({})", fault.name, fault.part.owner(scenario), fault.part.noun());
    }
}
