//! The routing of load balancers, against queueing theory and cases counted by hand. `tests/references/kamailio`
//! compares it with a real load balancer.

use faxsim::internals::engine::RandomStreams;
use faxsim::internals::statistics::erlang;
use faxsim::simulation::DialOutcome;

use super::{Dials, fault, metric, run_with, twelve_calls};
use crate::support::programs;

const UNEQUAL_PATH: &str = "scenarios/failover/unequal-servers.toml";
const UNEQUAL: &str = include_str!("../../../../scenarios/failover/unequal-servers.toml");

/// The first two values are from a separate simulation of 200,000 calls.
#[test]
fn blocking_of_unequal_servers_depends_on_routing() {
    for (routing, overflow, expected) in [
        ("round-robin", false, 0.175),
        ("weighted", false, 0.025),
        ("round-robin", true, erlang::loss(16, 10.0)),
    ] {
        let set = [format!("main.routing={routing}"), format!("main.overflow={overflow}")];
        let results = run_with(UNEQUAL, &[&set[0], &set[1], "length=80 h"], &mut ());
        let busy = metric(&results, "calls.busy");
        assert!((busy - expected).abs() < 0.005 + 0.02 * expected, "{set:?}: {busy}");
    }
}

/// Splitting Poisson arrivals at random gives each server Poisson arrivals.
#[test]
fn random_routing_gives_each_server_its_erlang_b() {
    for seed in 0..6 {
        let mut stream = RandomStreams::new(seed, 0).stream("site");
        let routing = ["random", "weighted-random"][seed as usize % 2];
        let servers: Vec<_> =
            (0..2 + stream.below(3)).map(|_| (1 + stream.below(5), 1 + stream.below(3))).collect();
        let weights: Vec<_> = servers.iter().map(|&(_, weight)| weight).collect();
        let erlangs = f64::from(3 + stream.below(6));
        let set: Vec<_> =
            (1..).zip(&servers).map(|(number, it)| format!("s{number}.lines={}", it.0)).collect();
        let text = format!(
            "seed = {seed}\npolicy = 'conventional'\nsetup-time = '0 s'\nlength = '{} min'\n\
             [servers.s]\ncount = {}\ndisk = '10 GiB'\n\
             [load-balancers.main]\nservers = ['s']\nrouting = '{routing}'\nweights = {weights:?}\n\
             overflow = false\n[clients.office]\nserver = 's1'\nnumber = 'main'\n\
             [documents.letter]\npages = ['itu1']\nholding-time = '2 min'\n\
             [[traffic]]\nfrom = 'remote'\nrate = '{} /h'\nredials = 0\n",
            (24_000.0 / erlangs).round(),
            servers.len(),
            erlangs * 30.0,
        );
        let dials = Dials::of(&text, &set.iter().map(String::as_str).collect::<Vec<_>>()).0;
        for (index, &(lines, weight)) in servers.iter().enumerate() {
            let share = match routing {
                "random" => 1.0 / servers.len() as f64,
                _ => f64::from(weight) / f64::from(weights.iter().sum::<u32>()),
            };
            let offered = || dials.iter().filter(|(_, dial)| dial.server.index() == index);
            let calls = offered().count() as f64;
            let busy = offered().filter(|(_, dial)| dial.finds == DialOutcome::NoLine).count();
            let expected = erlang::loss(lines, erlangs * share);
            // Blocked calls come in bursts, which roughly doubles the binomial variance.
            let error = (2.0 * expected * (1.0 - expected) / calls).sqrt();
            assert!((calls / dials.len() as f64 - share).abs() < 0.02, "{text}");
            assert!(
                (busy as f64 / calls - expected).abs() < 4.0 * error + 0.002,
                "{index}\n{text}"
            );
        }
    }
}

/// Returns a site whose first two servers take turns. The third is only a peer.
fn pair(extra: &str) -> String {
    format!(
        "policy = 'conventional'\nlength = '1 h'\n[servers.a]\n[servers.b]\n[servers.c]\n\
         [load-balancers.main]\nservers = ['a', 'b']\nrouting = 'round-robin'\n\
         [clients.office]\nserver = 'a'\nnumber = 'main'\n{}{extra}",
        twelve_calls()
    )
}

const DELAYS: [&str; 2] = ["main.health-check-delay=3 min", "main.return-delay=2 min"];

#[test]
fn health_check_notices_crashes_and_pauses_late() {
    let crash = fault("a", 2, 7);
    for outage in [crash.clone(), crash + "hangs = true\n"] {
        assert_eq!(Dials::of(&pair(&outage), &[]).pattern(), "011111101010");
        assert_eq!(Dials::of(&pair(&outage), &DELAYS).pattern(), "01?1?1111010");
    }
    // An outage that ends before it is noticed needs no return.
    assert_eq!(Dials::of(&pair(&fault("a", 2, 4)), &DELAYS).pattern(), "01?101010101");
}

#[test]
fn drained_server_leaves_the_rotation_at_once() {
    let drain = "[[drains]]\nserver = 'a'\nat = '2 min'\nfor = '5 min'\n";
    assert_eq!(Dials::of(&pair(drain), &DELAYS[..1]).pattern(), "011111101010");
}

#[test]
fn failed_modem_or_trunk_passes_the_health_check() {
    let trunk = "[trunks.sip]\nchannels = 2\nservers = ['a']\n".to_owned() + &fault("sip", 2, 7);
    for (outage, without_overflow) in
        [(fault("a.modem", 2, 7), "01?1?1?10101"), (trunk, "01-1-1-10101")]
    {
        assert_eq!(Dials::of(&pair(&outage), &DELAYS).pattern(), "011111110101");
        assert_eq!(Dials::of(&pair(&outage), &["main.overflow=false"]).pattern(), without_overflow);
    }
}

#[test]
fn calls_fail_over_only_while_the_whole_group_is_known_to_be_down() {
    let text = pair(&(fault("a", 2, 7) + &fault("b", 2, 7)));
    assert_eq!(Dials::of(&text, &DELAYS).pattern(), "01???????101");
    assert_eq!(
        Dials::of(&text, &[DELAYS[0], DELAYS[1], "failover=true"]).pattern(),
        "01???2222101"
    );
}

#[test]
fn redial_is_routed_afresh_and_alternative_numbers_are_balanced() {
    let set = [DELAYS[0], "in.redials=1", "in.redial-after=5 s", "in.at=['10 s', '130 s']"];
    assert_eq!(Dials::of(&pair(&fault("b", 1, 30)), &set).pattern(), "0?0");
    let set = [set[1], set[2], set[3], "office.number=c", "in.other-numbers=['main']"];
    assert_eq!(Dials::of(&pair(&fault("c", 0, 30)), &set).pattern(), "?0?1");
}

#[test]
fn ideal_pool_ignores_the_balancer() {
    let set = [DELAYS[0], "main.overflow=false", "policy=ideal-pool"];
    assert_eq!(Dials::of(&pair(&fault("a", 2, 7)), &set).pattern(), "001111100000");
}

fn faxsim(arguments: &str) -> String {
    let mut command = programs::faxsim();
    let output = command.args(arguments.split(' ')).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn comparison_of_policies_points_to_routing() {
    let compare = format!("compare {UNEQUAL_PATH} --metric calls.busy --replications 2");
    let policies =
        faxsim(&format!("{compare} --policy hardened/round-robin,hardened/least-loaded"));
    assert!(policies.contains("`routing`"), "{policies}");
    let routing = faxsim(&format!(
        "{compare} --policy conventional --set main.overflow=false --vary main.routing=round-robin,weighted"
    ));
    assert!(routing.contains("main.routing=weighted"), "{routing}");
}
