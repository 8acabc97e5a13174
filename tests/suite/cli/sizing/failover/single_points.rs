//! Checks the single points of failure of `faxsim failover` on generated networks, against a plain
//! reachability analysis and against the faxes that get through in a run.

use std::fmt::Write as _;

use faxsim::scenario::{Overrides, parse};
use faxsim::simulation::{self, Direction, Observer, Outcome, TraceEvent};
use faxsim::units::Time;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::cli::TestDir;
use crate::support::size::quick_or_full;

const POLICIES: [&str; 4] = ["conventional", "patent", "hardened", "ideal-pool"];

/// The start and end of the outage, in seconds.
const OUTAGE: [f64; 2] = [300.0, 1_500.0];

struct Client {
    lan: usize,
    server: usize,
    /// The servers that answer its number.
    number: Vec<usize>,
}

/// A network whose LANs form a tree: bridge `k` joins LAN `k + 1` to `parent_lans[k]`.
struct Network {
    policy: &'static str,
    has_failover: bool,
    parent_lans: Vec<usize>,
    server_lans: Vec<usize>,
    /// The servers of each trunk. A server without a trunk has direct lines.
    trunks: Vec<Vec<usize>>,
    clients: Vec<Client>,
    /// Whether there is outgoing and incoming traffic.
    has_traffic: [bool; 2],
}

impl Network {
    fn generate(seed: u64) -> Self {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let mut below = |count: usize| random.random_range(0..count);
        let lans = 1 + below(3);
        let servers = 1 + below(3);
        let some_servers = |below: &mut dyn FnMut(usize) -> usize| {
            let first = below(servers);
            let count = 1 + below(servers);
            (first..first + count).map(|it| it % servers).collect::<Vec<_>>()
        };
        Self {
            policy: POLICIES[seed as usize % POLICIES.len()],
            has_failover: below(2) == 0,
            parent_lans: (1..lans).map(&mut below).collect(),
            server_lans: (0..servers).map(|_| below(lans)).collect(),
            trunks: (0..below(3)).map(|_| some_servers(&mut below)).collect(),
            clients: (0..=below(2))
                .map(|_| Client {
                    lan: below(lans),
                    server: below(servers),
                    number: some_servers(&mut below),
                })
                .collect(),
            has_traffic: [[true, true], [true, true], [true, false], [false, true]][below(4)],
        }
    }

    /// Writes the scenario. Its traffic is so light that most runs have no fax at all, and it
    /// has so many lines that no call overflows even at the full load.
    fn to_toml(&self) -> String {
        let list = |servers: &[usize]| {
            format!("{:?}", servers.iter().map(|it| format!("s{it}")).collect::<Vec<_>>())
        };
        let mut text = format!(
            "policy = '{}'\nfailover = {}\nlength = '26 min'\nload = 0.001\n[lans.lan0]\n\
             [documents.letter]\npages = ['itu1']\nholding-time = '20 s'\n",
            self.policy, self.has_failover
        );
        for (bridge, parent) in self.parent_lans.iter().enumerate() {
            let lan = bridge + 1;
            let _ = writeln!(
                text,
                "[lans.lan{lan}]\n[bridges.b{bridge}]\njoins = ['lan{lan}', 'lan{parent}']"
            );
        }
        for (server, lan) in self.server_lans.iter().enumerate() {
            let _ = writeln!(text, "[servers.s{server}]\nlan = 'lan{lan}'\nlines = 30");
        }
        for (trunk, servers) in self.trunks.iter().enumerate() {
            let _ = writeln!(text, "[trunks.t{trunk}]\nchannels = 90\nservers = {}", list(servers));
        }
        for (index, Client { lan, server, number }) in self.clients.iter().enumerate() {
            let _ = writeln!(
                text,
                "[load-balancers.n{index}]\nservers = {}\n\
                 [clients.c{index}]\nlan = 'lan{lan}'\nserver = 's{server}'\nnumber = 'n{index}'",
                list(number)
            );
        }
        for (has_traffic, sender) in self.has_traffic.into_iter().zip(["", "from = 'remote'"]) {
            if has_traffic {
                let _ = writeln!(text, "[[traffic]]\nrate = '90 /h'\n{sender}");
            }
        }
        text
    }

    fn are_connected(&self, mut a: usize, mut b: usize, down: &str) -> bool {
        loop {
            if [a, b].iter().any(|lan| down == format!("lan{lan}")) {
                return false;
            }
            if a == b {
                return true;
            }
            // Parents have lower numbers, so the higher LAN is never the common ancestor.
            let bridge = a.max(b) - 1;
            if down == format!("b{bridge}") {
                return false;
            }
            (a, b) = (a.min(b), self.parent_lans[bridge]);
        }
    }

    /// Returns whether the outgoing and the incoming traffic have no path while `down` is down.
    fn stopped(&self, down: &str) -> [bool; 2] {
        let servers = || 0..self.server_lans.len();
        let is_up = |server: usize| down != format!("s{server}");
        let has_disk = |server: usize| is_up(server) && down != format!("s{server}.disk");
        let has_unit = |server: usize| is_up(server) && down != format!("s{server}.modem");
        let can_call = |server: usize| {
            let trunks = (0..self.trunks.len()).filter(|it| self.trunks[*it].contains(&server));
            let trunks: Vec<_> = trunks.collect();
            has_unit(server)
                && (trunks.is_empty() || trunks.iter().any(|it| down != format!("t{it}")))
        };
        let is_pool = self.policy == "ideal-pool";
        let shares_load = self.policy != "conventional";
        let sends = |client: &Client| {
            let may_switch = if is_up(client.server)
                && self.are_connected(client.lan, self.server_lans[client.server], down)
            {
                !has_disk(client.server) && (is_pool || self.policy == "hardened")
            } else {
                is_pool || self.has_failover
            };
            servers().filter(|&it| it == client.server || may_switch).any(|server| {
                self.are_connected(client.lan, self.server_lans[server], down)
                    && has_disk(server)
                    && (can_call(server) || shares_load && servers().any(can_call))
            })
        };
        let receives = |client: &Client| {
            let stores = |server: usize| has_disk(server) || shares_load && servers().any(has_disk);
            let is_rerouted =
                is_pool || self.has_failover && !client.number.iter().any(|&it| has_unit(it));
            match client.number.iter().find(|&&it| can_call(it)) {
                Some(&answering) => stores(answering),
                None => is_rerouted && servers().any(|it| can_call(it) && stores(it)),
            }
        };
        let is_served = [self.clients.iter().any(sends), self.clients.iter().any(receives)];
        [0, 1].map(|direction| self.has_traffic[direction] && !is_served[direction])
    }
}

/// Notes whether an outgoing and an incoming fax were both offered and passed on during the outage.
#[derive(Default)]
struct Throughput([bool; 2]);

impl Observer for Throughput {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        let TraceEvent::Settled(job) = event else { return };
        let is_incoming = job.direction == Direction::Incoming;
        let delivered = (job.outcome == Some(Outcome::Delivered)).then_some(now);
        let passed_on = if is_incoming { job.stored } else { delivered };
        self.0[usize::from(is_incoming)] |= job.arrived.as_secs_f64() > OUTAGE[0]
            && passed_on.is_some_and(|at| at.as_secs_f64() < OUTAGE[1]);
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}

#[test]
fn single_points_agree_with_reachability_and_with_busy_runs() {
    let mut counts = [0; 2];
    let mut disagreements = Vec::new();
    let networks = quick_or_full(15, 60);
    for seed in 0..networks {
        let network = Network::generate(seed);
        let text = network.to_toml();
        let options = ["--json", "--replications", "2", "--at", "5 min", "--for", "20 min"];
        let findings =
            TestDir::new(&text).run(["failover", "office.toml"].iter().chain(&options)).json();
        let mut part_count = 0;
        for failure in findings["failures"].as_array().unwrap() {
            let stopped = failure["stopped"].as_array().unwrap();
            let stopped = ["outgoing", "incoming"].map(|name| stopped.iter().any(|it| it == name));
            assert_eq!(failure["single_point"], stopped != [false; 2]);
            counts[usize::from(stopped != [false; 2])] += 1;
            let identical = failure["identical"].as_array().unwrap();
            for part in identical.iter().chain([&failure["part"]]).map(|it| it.as_str().unwrap()) {
                part_count += 1;
                let fault = format!("faults=[{{part='{part}',at='5 min',repair-after='20 min'}}]");
                let overrides = Overrides { seed: None, set: vec![fault, "load=1".to_owned()] };
                let scenario = parse("office.toml", &text, &overrides).unwrap().scenario;
                let mut throughput = Throughput::default();
                simulation::run(&scenario, &mut throughput, &mut |_| true).unwrap();
                let in_run = [0, 1].map(|it| network.has_traffic[it] && !throughput.0[it]);
                let unreachable = network.stopped(part);
                if [unreachable, in_run] != [stopped; 2] {
                    disagreements.push(format!(
                        "network {seed} ({}), {part}: reported {stopped:?}, unreachable \
                         {unreachable:?}, in a run {in_run:?}",
                        network.policy
                    ));
                }
            }
        }
        let Network { server_lans, trunks, parent_lans, .. } = &network;
        assert_eq!(part_count, 3 * server_lans.len() + trunks.len() + 2 * parent_lans.len() + 1);
    }
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n"));
    assert!(
        counts.iter().all(|count| *count > networks * 5 / 3),
        "both answers occur often: {counts:?}"
    );
}
