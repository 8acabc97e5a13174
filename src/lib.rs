//! faxsim: a deterministic discrete-event simulator of a multi-server fax network, after the
//! Mitsubishi patent application JP H07-131571 A ("the patent").
//!
//! A scenario file and a seed go in. A deterministic event queue drives models of LANs, a bridge,
//! public lines, facsimiles and disks, and FAX servers whose diagnosis, notice and takeover are the
//! real thing, written as a pure state machine. Out come load balance, failover outcomes and
//! message sequences.
//!
//! # The house
//!
//! From the ground up; a room may use only rooms above it in this list, and a test says so.
//!
//! | room | holds | must never know |
//! |---|---|---|
//! | `ordering` | sorting with little generated code; every other module may use it | |
//! | [`units`], [`ids`] | time, spans, octets, bit rates; identities of parts and jobs | |
//! | [`engine`] | event queue, named random streams, distributions, digest of a run | any fax word |
//! | `settings` | how settings of protocols are described, each once | any protocol |
//! | [`protocol`] | what a protocol is: one trait, with one total step function; the servers' logic | the engine, clocks, dice, floats, hash order, I/O |
//! | `storage` | what one storage (64) holds: documents, room that is set aside, images that several documents share | clocks, servers' logic |
//! | [`network`] | the physical world as models: LANs, sessions, lines, facsimiles, pages, image processing, storages over time | the protocol |
//! | `image` | real pages: files of scanners and fax servers, MH, MR and MMR | files' names, calls |
//! | [`systems`] | whole systems by name: the registry of protocols, to which a program may add its own | the network |
//! | [`station`] | a server as one value, which takes events and answers with deeds: its node, documents, promises to peers, pages that wait, timers, and queues for numbers | clocks, rates, measures |
//! | [`statistics`] | estimators | where numbers come from |
//! | [`record`] | the events of a run, what it leaves behind, its measures (each one row of a table), and what came of checks | who makes or reads it |
//! | `call_logs` | records that others keep of their calls, in any form | scenarios |
//! | [`scenario`] | the file format: parse, check, explain, schema | how a run works |
//! | [`simulation`] | one run: joins servers, models and engine; the ledger that sees all | files, screens |
//! | [`experiment`] | many runs: variations, rules, replications, and what they say together | files, screens |
//! | [`verify`] | the servers in a world without time, its laws, walks through it, all that can happen in it, logs and replays of it, mutants; random runs that are judged; what is expected of runs, and golden records of them | how the models of the network work |
//! | `live` | servers as processes, which follow a simulated run; their journals, files and connections | what a message means |
//! | [`report`] | tables, CSV, pages, figures, sequence charts, films, stories, JUnit | running anything |
//! | `study_store` | the files of a study's folder: its description, journals of finished runs, results | the command line |
//! | `trace` | charts, stories, films and Perfetto events, built from runs and replays | files, screens |
//! | `test_runner` | finds scenarios and checks them against their expectations and golden records | the command line |
//! | [`what_if`] | the simulator behind a page that answers to changes: texts in, texts out | files, clocks, browsers |
//! | [`cli`] | one file a verb | |
//!
//! The data's way is one way: file → [`scenario::Scenario`] → [`simulation::Simulation`] →
//! [`record::Results`] → report. Nothing flows back.
//!
//! # Words
//!
//! One word for one thing, and the field's word where there is one. Some public names are older;
//! the table says what they are.
//!
//! | word | stands for |
//! |---|---|
//! | fax, job | what a person sends, from the moment at which it is submitted or its caller dials until its outcome ([`ids::JobId`]); texts for people say *fax* |
//! | document | the pages of a job: octets that are stored, coded and carried; in a scenario, a kind of fax |
//! | terminal | a PC or workstation on a LAN (52, 55), which submits faxes and reads received ones |
//! | facsimile | a Group 3 machine on the telephone network (57); as the sender of a fax it is the *caller* |
//! | client | whom a server tells a job's result: a terminal, or the server that asked for help |
//! | server | a FAX server (14 to 16) with its parts |
//! | part | what can fail by itself: storage (64), a line, the FAX unit (63), image processing (62) |
//! | trouble | the part for want of which a server can't go on with a job |
//! | station, books | a server as a value, the same in runs and searches ([`station`]); what it keeps beside its node |
//! | event, deed | what happens to a station, and what it does |
//! | site | a station with what a run or a search puts around it: lines, image processing, diagnoses under way |
//! | node | the logic of a server, of the shared queue or of a dispatcher: a value that takes inputs |
//! | input, output | what a node is told, and what it has its driver do ([`protocol::Input`], [`protocol::Output`]) |
//! | step | one input, with all outputs that follow from it |
//! | system, rules, protocol | the same: what all nodes follow. A scenario names it by `rules`, a program writes it as a [`protocol::Protocol`] |
//! | policy, [`protocol::Choose`] | how a server picks one of several helpers |
//! | peer | another server that a server may ask |
//! | asker, helper | the server in trouble, and the one that works for it; of a document on its way between them, *giver* and *taker* |
//! | round | one question of an asker to its peers about one job; its number also names the hand-over that follows |
//! | offer, promise | the answer of a peer that can help, and what it sets aside until the *lease* ends |
//! | hand-over | the transfer of a document to a helper; [`station::TransferKey`] names one |
//! | takeover | a hand-over that was accepted; *for good* where the asker was dead or drained |
//! | owner, term | the server that the client deals with, and the number of its ownership: the highest counts |
//! | copy, mirror | a job's second copy, and the peer that stores it |
//! | line, channel, trunk | what a server calls by; what a call takes on a trunk; the channels that a provider sells together |
//! | fault, disturbance | a part that fails; messages that are lost, doubled or late |
//! | outcome, settlement | what became of a job, and the record of it; a job is *settled* when its outcome can't change |
//! | measure, metric | a number of a run, by its name ([`record::metrics`]); texts for people say *metric* |
//! | run, replication | one simulation of a scenario with one seed; one of several with different seeds |
//! | variation, study | one of the scenarios that are compared, and all their runs |
//! | law, breach | what must hold in every run or state, and a case in which it does not |
//! | mutant, mark | a fault that is built into a protocol to test the laws; an event that random runs must have reached |
//! | search, walk | all that can happen in a small world without time; one random way through it |
//!
//! # What is absent on purpose
//!
//! - No clock and no chance in [`protocol`]: the driver owns both.
//! - No parallelism inside a run: a run is one thread, and the same everywhere. Threads are for
//!   many runs at a time, and their number changes nothing.
//! - No transcendental function of the standard library: they differ between platforms.
//! - No steps of single protocols outside [`protocol`]: all are trait objects, and say what they
//!   assume.
//!
//! # In a program
//!
//! ```
//! use faxsim::scenario::{self, Overrides};
//! use faxsim::simulation;
//!
//! let loaded = scenario::parse("my.toml", scenario::template(), &Overrides::default())?;
//! let scenario = &loaded.scenario;
//! let run = simulation::run(scenario, &mut (), &mut |_| true);
//! let record = run.expect("nobody stopped it").record(scenario);
//! assert_eq!(record.doubled, 0);
//! # Ok::<(), scenario::Problem>(())
//! ```
//!
//! The feature `cli`, on by default, is the command line with the crates that only it needs.
//! Without it the library also runs where there are no threads and clocks, such as in a browser;
//! `figures` adds the pages of studies.

#![cfg_attr(
    not(feature = "cli"),
    allow(dead_code, unused_imports, reason = "the command line uses what is left")
)]

mod call_logs;
#[cfg(feature = "cli")]
pub mod cli;
mod compat;
pub mod engine;
pub mod experiment;
pub mod ids;
mod image;
#[cfg(feature = "cli")]
mod live;
pub mod network;
mod ordering;
pub mod protocol;
pub mod record;
pub mod report;
pub mod scenario;
mod settings;
pub mod simulation;
pub mod station;
pub mod statistics;
mod storage;
#[cfg(feature = "cli")]
mod study_store;
pub mod systems;
#[cfg(feature = "cli")]
mod test_runner;
#[cfg(feature = "cli")]
mod trace;
pub mod units;
pub mod verify;
pub mod what_if;
