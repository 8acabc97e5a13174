//! Black-box tests of scenario loading. This file checks the values that valid scenarios are parsed
//! into.
//!
//! The `policy` key selects the policy.

mod errors;
mod groups;
mod minimal;
mod mistakes;
mod options;
mod schema;
mod xferfaxlog;

use std::io;
use std::path::{MAIN_SEPARATOR, Path};

use super::*;
use crate::base::engine::Distribution;
use crate::base::ids::{BridgeId, ClientId, FacsimileId, LanId, Part, ServerId};
use crate::base::units::{BitRate, Bytes, EventRate, Span, Time};
use crate::models::network::facsimile::{Coding, Modem};
use crate::models::network::page::{Resolution, charts};
use crate::node::systems;
use crate::protocol::{
    Delivery, HardenedSettings, Node, Policy, SelectionStrategy, WaitsAt, WhenCongested,
};

/// A scenario that uses as many keys as can be combined. It starts on Monday at 08:00. IDs count
/// from 0 in file order:
///
/// - LANs: `lan12`, `lan11`, `lan9`.
/// - Servers: `server14`, `server15`. The shared queue `store` follows with the server ID 2.
/// - Clients: `pc52`, `pc53`.
/// - Facsimiles (remote fax machines): `fax57`.
/// - Document types: `letter`, `paper`.
const FULL_SCENARIO: &str = include_str!("full.toml");

fn parse_text(text: &str) -> Result<LoadedScenario, ScenarioError> {
    parse("office.toml", text, &Overrides::default())
}

/// Shortens the paths in `message` that lie in the temporary `directory` to `DIRECTORY/NAME`, on
/// every platform.
fn with_placeholder(message: &str, directory: &Path) -> String {
    message.replace(&format!("{}{MAIN_SEPARATOR}", directory.display()), "DIRECTORY/")
}

/// Replaces the system's wording for a missing file with that of Unix, which the snapshots have.
fn with_unix_wording(message: &str) -> String {
    // The number is both `ENOENT` and Windows's `ERROR_FILE_NOT_FOUND`.
    let not_found = io::Error::from_raw_os_error(2).to_string();
    message.replace(&not_found, "No such file or directory (os error 2)")
}

/// Returns the simulation time `hours` after the start of the run.
fn hours_after_start(hours: u64) -> Time {
    Time::ZERO + Span::from_secs(hours * 3_600)
}

#[test]
fn full_scenario_is_parsed() {
    let scenario = parse_text(FULL_SCENARIO).unwrap_or_else(|error| panic!("{error}")).scenario;
    assert_eq!(scenario.title, "Everything at once");
    assert_eq!((scenario.policy, scenario.seed), ("patent", 42));
    assert_eq!(scenario.start.to_string(), "Mon 08:00");
    assert_eq!(scenario.length, Span::from_secs(2 * 86_400));
    let settings = &scenario.settings.builtin.patent;
    assert_eq!(settings.answer_time, Span::from_secs(5));
    assert_eq!(settings.when_congested, WhenCongested::Image);
    assert_eq!((settings.waits_at, settings.waiting_threshold), (WaitsAt::ShortestQueue, 2));
    assert_eq!(
        scenario.policy_named("patent"),
        Some(systems::Policy::Servers(Policy::Patent(*settings)))
    );
    assert_eq!(
        scenario.policy_named("conventional"),
        Some(systems::Policy::Servers(Policy::Conventional))
    );
    let hardened = HardenedSettings {
        answer_time: Span::from_secs(10),
        when_congested: WhenCongested::Image,
        choose: SelectionStrategy::MostFree,
        lease: Span::from_secs(180),
        ask_again_after: Span::from_secs(120),
        confirm_after: Span::from_secs(20),
        check_after: Span::from_secs(300),
        heartbeat: Span::from_secs(2),
        misses: 5,
        copies: 2,
        delivery: Delivery::AtMostOnce,
        give_up_after: Span::from_secs(7_200),
        keep_pages: Span::from_secs(3_600),
        ..HardenedSettings::default()
    };
    let hardened_policy = scenario.policy_named("hardened").unwrap();
    assert_eq!(hardened_policy.hardened(), Some(&hardened));
    let gossip =
        HardenedSettings { choose: SelectionStrategy::Gossip(Span::from_secs(60)), ..hardened };
    assert_eq!(scenario.policy_named("hardened/gossip").unwrap().hardened(), Some(&gossip));
    for unknown in ["none", "patent/none", "conventional/random", "patent/"] {
        assert_eq!(scenario.policy_named(unknown), None, "{unknown}");
    }

    let names: Vec<_> = scenario.lans.iter().map(|lan| lan.name.as_str()).collect();
    assert_eq!(names, ["lan12", "lan11", "lan9"], "in the order of the file");
    assert_eq!(scenario.lans[1].rate, BitRate::new(100_000_000));
    assert_eq!(
        scenario.lans[1].other_traffic[1],
        sections::topology::OtherTraffic { at: hours_after_start(24), load: 0.0 }
    );
    let joined_lans: Vec<_> = scenario.bridges[0].joins.iter().map(Name::id).collect();
    assert_eq!(joined_lans, [LanId(1), LanId(0)]);

    let server = &scenario.servers[0];
    let peers: Vec<_> = server.peers.iter().flatten().map(Name::id).collect();
    assert_eq!((peers, server.waiting_room), (vec![ServerId(1)], Some(7)));
    assert_eq!(server.proxy.as_ref().map(Name::id), Some(ServerId(1)));
    assert_eq!(server.call_cost, Span::from_secs(20));
    assert_eq!((server.name.as_str(), server.lan.id(), server.lines), ("server14", LanId(1), 4));
    assert_eq!(server.low_water, Bytes::new(512 << 10));
    assert_eq!(server.modem, Modem::V17At12000);
    assert_eq!(scenario.servers[1].disk, Bytes::new(20 << 30));
    let client = &scenario.clients[0];
    assert_eq!((client.lan.id(), &client.servers[..]), (LanId(1), &[ServerId(0)][..]));
    assert_eq!(
        client.number.servers,
        [ServerId(0)],
        "the number defaults to that of the primary server"
    );
    assert_eq!(scenario.clients[1].servers, [ServerId(1), ServerId(0)]);
    assert_eq!(scenario.clients[1].number.servers, [ServerId(0), ServerId(1)]);
    let queue = &scenario.queues[0];
    assert_eq!((queue.name.as_str(), queue.disk), ("store", Some(Bytes::new(40 << 20))));
    let queue_node = scenario.queue_id();
    assert_eq!(scenario.server_name(queue_node), "store");
    assert_eq!(scenario.hosts().len(), 2, "the policy has no queue");
    assert_eq!(scenario.load_balancers[0].name, "ward");
    assert_eq!(client.read_after, Distribution::Lognormal { mean: 300.0, cv: 0.5 });
    assert_eq!(scenario.facsimiles[0].coding, Coding::Mmr);
    assert!(!scenario.facsimiles[0].in_directory);
}

/// The default queue is on the first server's LAN and has the combined disk of all servers. It
/// is called `queue`, so there is no default if another entity has that name.
#[test]
fn shared_queue_policy_gets_a_default_queue() {
    let text = template();
    let overrides = Overrides { seed: None, set: vec!["policy=shared-queue".to_owned()] };
    let scenario = parse("office.toml", text, &overrides).unwrap().scenario;
    let hosts = scenario.hosts();
    let (queue, servers) = hosts.split_last().unwrap();
    assert_eq!(servers, scenario.servers);
    assert_eq!((queue.name.as_str(), queue.lines), ("queue", 0));
    assert_eq!(queue.lan, servers[0].lan);
    assert_eq!(queue.disk, servers.iter().map(|server| server.disk).sum());
    // `sales` is a client in the template.
    let with_default_name_taken = text.replace("sales", "queue");
    let message =
        parse("office.toml", &with_default_name_taken, &overrides).unwrap_err().to_string();
    assert!(message.contains("this policy needs a queue; add a table [queues.NAME]"), "{message}");
}

#[test]
fn keeping_two_copies_requires_a_second_server() {
    let single_server =
        "length = \"1 h\"\npolicy = \"hardened\"\n[lans.lan]\n[servers.server]\nlan = \"lan\"\n";
    assert!(parse_text(single_server).is_ok());
    let with_two_copies = format!("{single_server}[settings.hardened]\ncopies = 2\n");
    assert_eq!(
        parse_text(&with_two_copies).unwrap_err().to_string(),
        "office.toml:7:10: `copies` is 2, but there is no other server to hold the second copy; \
         add a server or set `copies = 1`\n7 | copies = 2\n  |          ^"
    );
    let peerless_servers =
        "[servers.server]\nlan = \"lan\"\npeers = []\n[servers.other]\nlan = \"lan\"\npeers = []\n";
    let without_peers =
        with_two_copies.replace("[servers.server]\nlan = \"lan\"\n", peerless_servers);
    let error = parse_text(&without_peers).unwrap_err().to_string();
    assert!(error.contains("no peer to hold the second copy"), "{error}");
    // `patent` ignores the settings of `hardened`.
    assert!(parse_text(&with_two_copies.replace("hardened\"", "patent\"")).is_ok());
}

#[test]
fn documents_are_resolved_to_sizes() {
    let scenario = parse_text(FULL_SCENARIO).unwrap().scenario;
    let [letter, paper] = &scenario.documents[..] else { panic!("expected two documents") };
    let chart = |name| charts::lookup(name, Resolution::Fine).unwrap();
    assert_eq!(letter.pages, [chart("itu1"), chart("itu4")]);
    assert_eq!(letter.count, Some(Distribution::Geometric { mean: 2.5 }));
    assert_eq!(paper.pages, [scenario.pages[0].sizes()]);
    assert_eq!(paper.count, None);
    let holding_time = Distribution::Hyperexponential { mean: 90.0, cv: 2.0 };
    assert_eq!((&letter.holding_time, &paper.holding_time), (&None, &Some(holding_time)));
}

#[test]
fn traffic_is_resolved_to_simulation_time() {
    let scenario = parse_text(FULL_SCENARIO).unwrap().scenario;
    let rate = |text: &str| text.parse::<EventRate>().unwrap();
    let [morning, unnamed, once, notices, finite_source, fixed_interval] = &scenario.traffic[..]
    else {
        panic!("expected six traffic sources")
    };
    assert_eq!((morning.name.as_str(), unnamed.name.as_str()), ("morning", "traffic2"));
    let Arrivals::Poisson { stages, period, mix } = &morning.arrivals else {
        panic!("expected Poisson arrivals")
    };
    // The file's daily stages start at 08:00, 18:00 and 07:00, which is 0, 10 and 23 hours into the
    // run.
    let expected = [(0, "20 /h"), (10, "2 /h"), (23, "6 /h")];
    assert_eq!(
        *stages,
        expected.map(|(hour, text)| RateStage { at: hours_after_start(hour), rate: rate(text) })
    );
    assert_eq!(*period, Some(calendar::DAY));
    let recipients = vec![ClientId(0), ClientId(1)];
    assert_eq!(mix.route, Route::ToClient(vec![FacsimileId(0)], recipients));
    assert_eq!(mix.documents, [(0, 0.7), (1, 0.3)]);
    let Arrivals::Poisson { stages, period: None, mix } = &unnamed.arrivals else {
        panic!("expected a constant Poisson rate")
    };
    assert_eq!(*stages, [RateStage { at: Time::ZERO, rate: rate("0.5 /min") }]);
    assert_eq!(mix.route, Route::ToFacsimile(vec![ClientId(0)], vec![FacsimileId(0)]));
    assert_eq!((unnamed.priority, unnamed.expires_after), (7, Some(Span::from_secs(6 * 3_600))));
    let send_at = unnamed.send_at.expect("`send-at` is set");
    // `send-at` is 22:00. At 23:00 on Monday, its next occurrence is on Tuesday.
    assert_eq!(send_at.next(scenario.start, hours_after_start(15)), hours_after_start(38));
    let Arrivals::At { mix, .. } = &notices.arrivals else {
        panic!("expected fixed arrival times")
    };
    let readers = [0, 1].map(|index| Endpoint::Client(ClientId(index)));
    let board = Route::ToAll(Service::Board, vec![ClientId(1)], readers.into());
    assert_eq!(mix.route, board);
    let Arrivals::At { instants, .. } = &once.arrivals else {
        panic!("expected fixed arrival times")
    };
    assert_eq!(*instants, [Time::ZERO + Span::from_secs(90), hours_after_start(25)]);
    let constant = |seconds| Distribution::Constant(seconds);
    let exponential = Distribution::Exponential { mean: 3_600.0 };
    let Arrivals::Sources { sources: 9, think_time, .. } = &finite_source.arrivals else {
        panic!("expected nine finite sources")
    };
    assert_eq!(*think_time, exponential);
    let Arrivals::Renewal { interval: Distribution::Constant(600.0), .. } =
        &fixed_interval.arrivals
    else {
        panic!("expected a constant interval")
    };
    assert_eq!(
        (&fixed_interval.batch, fixed_interval.at_most),
        (&Distribution::Constant(1.0), None)
    );
    assert_eq!((&once.batch, once.at_most), (&Distribution::Constant(2.0), Some(3)));
    assert_eq!((once.redial_chance, fixed_interval.redial_chance), (0.5, 1.0));
    assert_eq!((once.redials, &once.redial_after), (0, &constant(60.0)));
    let other_numbers: Vec<_> =
        once.other_numbers.iter().map(|number| &number.servers[..]).collect();
    assert_eq!(other_numbers, [&[ServerId(0)][..], &[ServerId(0), ServerId(1)]]);
    assert!(morning.active && !once.active);
}

#[test]
fn faults_drains_and_disturbances_are_resolved_to_simulation_time() {
    let scenario = parse_text(FULL_SCENARIO).unwrap().scenario;
    let parts: Vec<_> = scenario.faults.iter().map(|fault| fault.part).collect();
    let server = ServerId(0);
    assert_eq!(
        parts,
        [
            // `Hook` is a line stuck off-hook.
            Part::Modem(server),
            Part::Line(server),
            Part::Disk(server),
            Part::Imaging(server),
            Part::Server(ServerId(1)),
            Part::Lan(LanId(0)),
            Part::Bridge(BridgeId(0)),
            Part::Hook(server),
            Part::Imaging(server),
            Part::Server(ServerId(2)),
            Part::Disk(ServerId(2)),
        ]
    );
    let repair_time = Some(Span::from_secs(3_600));
    let schedule_at = |instants| FaultSchedule::At { instants, repair_after: repair_time };
    assert_eq!(
        scenario.faults[0].when,
        schedule_at(vec![hours_after_start(1), hours_after_start(26)])
    );
    let random = FaultSchedule::Random {
        mean_time_to_failure: Span::from_secs(30 * 86_400),
        repair: RepairTime::Exponential(Span::from_secs(7_200)),
    };
    assert_eq!(scenario.faults[1].when, random);
    assert_eq!((scenario.faults[1].lines, scenario.faults[1].slows_to), (2, None));
    assert_eq!(scenario.faults[1].name, "fault2");
    let between = FaultSchedule::Between {
        earliest: hours_after_start(1),
        latest: hours_after_start(3),
        repair_after: Some(Span::from_secs(600)),
    };
    assert_eq!(scenario.faults[7].when, between);
    assert_eq!((scenario.faults[8].lines, scenario.faults[8].slows_to), (1, Some(0.1)));
    let active: Vec<_> = scenario.faults.iter().map(|fault| fault.active).collect();
    assert_eq!(active, [true, true, true, true, true, true, true, true, false, true, true]);

    let [drain, inactive_drain] = &scenario.drains[..] else { panic!("expected two drains") };
    assert_eq!((drain.name.as_str(), drain.server.id(), drain.active), ("drain1", server, true));
    assert_eq!((drain.at, drain.r#for), (hours_after_start(2), Span::from_secs(1_200)));
    assert!(!inactive_drain.active);

    let [delay, partition] = &scenario.disturbances[..] else {
        panic!("expected two disturbances")
    };
    let queue_node = Node::Server(ServerId(2));
    assert_eq!(delay.from, Some(vec![Node::Server(server), queue_node]));
    assert_eq!(delay.to, Some(vec![Node::Client(ClientId(0))]));
    assert_eq!(
        (delay.effect, delay.messages, delay.by),
        (MessageFault::Late, Some(3), Span::from_secs(20))
    );
    let from = queue_node;
    let to = Node::Client(ClientId(0));
    // The delay applies for ten minutes, from one hour after the start.
    assert!(
        delay.applies_to(hours_after_start(1), from, to)
            && !delay.applies_to(hours_after_start(2), from, to)
    );
    assert!(
        !delay.applies_to(hours_after_start(1), to, from),
        "the disturbance affects one direction only"
    );
    assert_eq!((partition.name.as_str(), partition.effect), ("partition", MessageFault::Lost));
    assert!(!partition.applies_to(hours_after_start(2), from, to), "the partition is inactive");
}

#[test]
fn non_repeating_stages_start_with_zero_rate() {
    let text = FULL_SCENARIO
        .replace("every = \"day\"\n", "")
        .replace("at = \"07:00\"", "at = \"08:30\"")
        .replace("at = \"08:00\", rate", "at = \"09:00\", rate");
    let scenario = parse_text(&text).unwrap_or_else(|error| panic!("{error}")).scenario;
    let Arrivals::Poisson { stages, period: None, .. } = &scenario.traffic[0].arrivals else {
        panic!("expected stages without a period")
    };
    assert_eq!(stages[0], RateStage { at: Time::ZERO, rate: EventRate::ZERO });
    // The first stage in the file starts at 08:30, half an hour into the run.
    assert_eq!(stages[1].at, Time::ZERO + Span::from_secs(1_800));
    assert_eq!(stages.len(), 4);
}

#[test]
fn template_loads() {
    let loaded = parse_text(template()).unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(loaded.scenario.servers.len(), 2);
    assert!(!loaded.scenario.facsimiles.is_empty() && !loaded.scenario.clients.is_empty());
    assert!(!loaded.scenario.traffic.is_empty() && !loaded.scenario.faults.is_empty());
}
