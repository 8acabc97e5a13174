//! A failure that has the results of a lookalike has the verdict that its own runs give.

use std::fmt::Write as _;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::cli::TestDir;
use crate::support::size::quick_or_full;

/// Returns equal locations behind one load balancer, some of them short of lines or channels.
fn locations(random: &mut ChaCha8Rng) -> String {
    let names = &["east", "west", "north"][..random.random_range(2..=3)];
    let [servers, lines, channels] = [1..=2, 3..=8, 4..=12].map(|range| random.random_range(range));
    let mut text = format!(
        "policy = '{}'\nfailover = true\nlength = '2 h'\n\
         targets = ['calls.incoming.answered >= 95 %', 'outgoing.within(10 min) >= 90 %']\n\
         design.keep = ['servers', 'trunks', 'load-balancers', 'health-check', 'settings']\n\
         load-balancers.main = {{ servers = {names:?}, routing = 'round-robin', overflow = {} }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
         traffic = [{{ rate = '40 /h' }}, {{ from = 'remote', rate = '100 /h' }}]\n",
        ["conventional", "conventional", "patent", "hardened"].choose(random).unwrap(),
        random.random_bool(0.7),
    );
    for name in names {
        let _ = writeln!(
            text,
            "servers.{name} = {{ count = {servers}, lines = {lines}, disk = '1 GiB' }}\n\
             trunks.{name}-sip = {{ channels = {channels}, servers = ['{name}'] }}\n\
             clients.{name}-pc = {{ count = {servers}, server = '{name}', number = 'main' }}"
        );
    }
    text
}

#[test]
fn copied_verdicts_agree_with_runs_of_each_part_with_new_seeds() {
    let (sites, mut copies) = (quick_or_full(1, 20), 0);
    for seed in 0..sites {
        let text = locations(&mut ChaCha8Rng::seed_from_u64(seed));
        let dir = TestDir::new(&text);
        let findings = dir.faxsim("failover office.toml --json").json();
        let rows = findings["failures"].as_array().unwrap();
        for row in rows.iter().filter(|row| row["copied_from"].is_string()) {
            let (part, source) = (
                row["part"].as_str().unwrap(),
                rows.iter().find(|other| other["part"] == row["copied_from"]),
            );
            assert_eq!(source.unwrap()["targets"], row["targets"]);
            assert!(row["replay"].as_str().unwrap().contains(&format!("part='{part}'")));
            // A part that is named is always simulated, and the name of a source selects its random numbers.
            let options = format!(
                "--part {part} --set traffic.1.name=other-out --set traffic.2.name=other-in"
            );
            let own = dir.faxsim(&format!("failover office.toml --json {options}")).json();
            assert_eq!(own["failures"][0]["verdict"], row["verdict"], "{part}\n{text}");
            copies += 1;
        }
    }
    assert!(copies >= 2 * sites, "{copies}");
}
