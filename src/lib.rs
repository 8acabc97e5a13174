//! A deterministic discrete-event simulator of a network of fax servers, with load sharing and
//! failover after the Mitsubishi patent application JP H07-131571 A ("the patent").
//!
//! A TOML scenario describes servers, clients, LANs, telephone lines, traffic and faults. The
//! simulator runs it against the servers' protocol, a pure state machine, and reports the outcome
//! of every fax, load and delay metrics, and message sequences. The same scenario and random seed
//! give the same results on every platform.
//!
//! This is the library behind the `faxsim` command. Each task below has a complete program in
//! `examples/`. To work on faxsim itself, start with `docs/architecture.md` in the repository.
//!
//! # Load a scenario
//!
//! [`scenario::load`] reads a file, and [`scenario::parse`] a string. Both apply
//! [`Overrides`](scenario::Overrides), which correspond to `--seed` and `--set`, and validate the
//! result. Errors give the location of the problem.
//!
//! ```
//! use faxsim::scenario::{self, Overrides};
//!
//! let overrides = Overrides { seed: Some(7), set: vec!["server1.lines=4".to_owned()] };
//! let scenario = scenario::parse("office.toml", scenario::template(), &overrides)?.scenario;
//! assert_eq!((scenario.seed, scenario.servers[0].lines), (7, 4));
//!
//! let error = scenario::parse("typo.toml", "lenght = '1 h'", &Overrides::default()).unwrap_err();
//! assert!(error.to_string().contains("typo.toml:1:1"));
//! # Ok::<(), scenario::ScenarioError>(())
//! ```
//!
//! Example: `cargo run --example load-scenario`.
//!
//! # Run and observe it
//!
//! [`analysis::run`] gives the results of a scenario in one call. [`simulation::run`] also passes every
//! event to an [`Observer`](simulation::Observer). Its last argument is a progress callback, which returns `false` to
//! cancel the run. The [`Results`](record::Results) hold the metrics as fields, and
//! [`values`](record::Results::values) lists them by name. A run that exceeds a limit has no
//! result either, and [`simulation::try_run`] says which of the two happened.
//!
//! ```
//! use faxsim::scenario::{self, Overrides};
//! use faxsim::simulation::{self, Observer, TraceEvent};
//! use faxsim::units::Time;
//!
//! struct DeliveryCounter(u64);
//!
//! impl Observer for DeliveryCounter {
//!     fn see(&mut self, _now: Time, event: &TraceEvent) {
//!         if let TraceEvent::Delivered(..) = event {
//!             self.0 += 1;
//!         }
//!     }
//! }
//!
//! let loaded = scenario::parse("office.toml", scenario::template(), &Overrides::default())?;
//! let mut counter = DeliveryCounter(0);
//! let run = simulation::run(&loaded.scenario, &mut counter, &mut |_| true);
//! let jobs = run.expect("not cancelled").results(&loaded.scenario).record.jobs();
//! assert!(counter.0 > 0);
//! assert_eq!(faxsim::analysis::run(&loaded.scenario).unwrap().record.jobs().delivered, counter.0);
//! assert_eq!((jobs.delivered, jobs.lost), (counter.0, 0));
//! # Ok::<(), scenario::ScenarioError>(())
//! ```
//!
//! Example: `cargo run --example observe-run`.
//!
//! # Compare, size and test a site
//!
//! An [`Analysis`](analysis::Analysis) answers the requests of `faxsim compare`, `plan` and
//! `failover`. Each result has the main answer as a value, and all else as the command's JSON.
//!
//! ```
//! use faxsim::analysis::{Analysis, CompareRequest, FailoverRequest, PlanRequest};
//! use faxsim::record::sizing::TargetVerdict;
//!
//! let text = "length = '2 h'\nservers.fax.lines = 2\ntraffic = [{ from = 'remote', rate = '60 /h' }]";
//! let site = Analysis::parse("site.toml", text, &["policy=conventional"])?;
//!
//! let plan = site.plan(&PlanRequest::default().choose("fax.lines=1..8").replications(20))?;
//! println!("{:?} lines are enough", plan.minimum());
//!
//! let failover = site.failover(&FailoverRequest::default().part("fax").replications(5))?;
//! assert_eq!(failover.verdict(), Some(TargetVerdict::No), "there is only one server");
//!
//! let request = CompareRequest::default().policy("patent").vary("load=1,2").metric("calls.busy");
//! let comparison = Analysis::parse("site.toml", text, &[])?.compare(&request)?;
//! for (variation, finding) in comparison.findings("patent", "calls.busy").unwrap_or_default() {
//!     println!("{variation}: {:?}", finding.mean);
//! }
//! # Ok::<(), faxsim::analysis::AnalysisError>(())
//! ```
//!
//! Examples: `cargo run --example run-study` and `cargo run --example size-site`.
//!
//! # Write and check a protocol
//!
//! A protocol implements [`Protocol`](protocol::Protocol), and can delegate ordinary fax handling
//! to a [`FaxSpooler`](protocol::FaxSpooler). [`verify::check::check`] explores every behaviour of
//! a small system, and returns the shortest counterexample to each violated invariant.
//!
//! ```
//! use faxsim::protocol::{ClusterLayout, FaxSpooler, Input, NodeView, Outbox, Protocol};
//! use faxsim::systems::Entry;
//! use faxsim::verify::check::{Limits, Reductions, System, check};
//!
//! /// A server that handles its own faxes and ignores its peers.
//! #[derive(Clone, Debug, PartialEq, Eq, Hash)]
//! struct Standalone(FaxSpooler);
//!
//! #[derive(Clone, Default, serde::Serialize, serde::Deserialize)]
//! struct NoSettings {}
//!
//! impl Protocol for Standalone {
//!     type Settings = NoSettings;
//!
//!     fn nodes(_: &NoSettings, layout: &ClusterLayout<'_>) -> Vec<Self> {
//!         layout.servers.iter().map(|server| Self(FaxSpooler::new(server.retries))).collect()
//!     }
//!
//!     fn step(&mut self, _: &NoSettings, input: Input, out: &mut impl Outbox) {
//!         self.0.step(input, out);
//!     }
//!
//!     fn view(&self) -> NodeView {
//!         self.0.view()
//!     }
//! }
//!
//! let system = System {
//!     policy: Entry::new::<Standalone>("standalone", "no load sharing").default_policy().timeless(),
//!     servers: 1,
//!     faxes: 1,
//!     services: false, // no deferred or internal faxes
//!     room: 2,         // disk capacity in pages
//!     faults: 1,
//!     losses: 0,
//!     reductions: Reductions::ALL,
//! };
//! let report = check(&system, &Limits { states: 100_000, threads: 1.try_into()? }, |_| true);
//! assert!(report.is_exhausted && report.broken.is_empty());
//! # Ok::<(), std::num::TryFromIntError>(())
//! ```
//!
//! To use the protocol in scenarios, pass its entry to [`systems::register`] before loading any, or
//! to `cli::main_with`, which adds it to every `faxsim` command.
//!
//! Example: `cargo run --example check-protocol`, which finds a bug. `examples/own-protocol.rs`
//! uses `cli::main_with`, and `docs/writing-protocols.md` is the full guide.
//!
//! # Modules
//!
//! | Entry point | Purpose |
//! |---|---|
//! | [`scenario`] | Load and validate scenarios |
//! | [`simulation`] | Run one scenario and observe it |
//! | [`analysis`] | Compare policies, size lines and test failover |
//! | [`protocol`], [`systems`] | Implement a protocol, and register it under a policy name |
//! | [`verify::check`] | Explore every behaviour of a small system |
//! | `cli` | The `faxsim` command line, to embed in your own program |
//!
//! These work with the results and metrics in [`record`], the quantities in [`units`] and the
//! identifiers in [`ids`].
//!
//! # Cargo features
//!
//! | Feature | Default | Adds |
//! |---|---|---|
//! | `cli` | yes | The `cli` module and the `faxsim` binary; implies `figures` |
//! | `figures` | yes | Report pages of studies and searches, with their plots |
//! | `pictures` | no | Figures as PDF and PNG; implies `cli` |
//! | `what-if` | no | The interactive `what-if.html`; implies `cli`, and needs the repository and the `wasm32-unknown-unknown` target |
//!
//! Without `cli`, the library also runs where there are no threads or clocks, such as in a browser.
//! Only an [`Analysis`](analysis::Analysis) needs a clock and a folder for temporary files.

#![cfg_attr(
    not(feature = "cli"),
    allow(
        dead_code,
        unreachable_pub,
        unused_imports,
        reason = "the command line uses what is left"
    )
)]

// The layers, from the lowest up. Each uses only those before it; see docs/architecture.md.
mod base;

pub mod protocol;

mod models;

pub mod record;

mod ranking;

mod migrate;

mod node;

pub mod scenario;

pub mod simulation;

pub mod verify;

mod report;

#[cfg(feature = "cli")]
mod trace;

pub mod analysis;

#[cfg(feature = "cli")]
mod test_runner;

mod sizing;

mod fitting;

#[cfg(feature = "cli")]
pub mod cli;

// These two are outside the layers.
#[doc(hidden)]
pub mod internals;
#[cfg(test)]
mod tests;

pub use base::{ids, units};
pub use node::systems;

/// The allocator of the `faxsim` executable, with which the unit tests run faster.
#[cfg(all(test, feature = "cli"))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
