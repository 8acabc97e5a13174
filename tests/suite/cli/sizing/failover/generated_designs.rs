//! Proposals for generated sites: they pass, also with other traffic, and no much cheaper design does.

use std::fmt::Write as _;
use std::fs;
use std::time::Instant;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::proposal::propose;
use super::worst_moment::check_site;
use crate::cli::TestDir;
use crate::support::generated_sites::GeneratedSite;
use crate::support::repository;
use crate::support::seeds::experiment_seeds;

/// Calls take at most 90 s, so the faxes that a crash holds up stay within the default targets.
fn traffic(random: &mut ChaCha8Rng) -> String {
    let [seconds, outgoing, incoming] =
        [45..=90, 20..=100, 30..=160].map(|range| random.random_range(range));
    format!(
        "length = '2 h'\ndocuments.letter = {{ pages = ['itu1'], holding-time = '{seconds} s' }}\n\
         traffic = [{{ rate = '{outgoing} /h' }}, {{ from = 'remote', rate = '{incoming} /h' }}]\n"
    )
}

/// The site is feasible, because it has no failure domain or two, and its clients are in neither.
fn feasible_site(random: &mut ChaCha8Rng) -> String {
    let policy = ["conventional", "conventional", "conventional", "patent", "hardened"]
        .choose(random)
        .unwrap();
    let mut text = format!(
        "policy = '{policy}'\nfailover = {}\nlans.campus = {{}}\n{}",
        random.random_bool(0.5),
        traffic(random)
    );
    let rooms: &[_] = if random.random_bool(0.5) { &["east", "west"] } else { &["campus"] };
    let names: Vec<_> =
        (0..random.random_range(1..=4)).map(|number| format!("s{number}")).collect();
    let active = &names[..names.len() - usize::from(names.len() > 1 && random.random_bool(0.3))];
    let has_trunks = random.random_bool(0.7);
    let has_number = random.random_bool(0.6);
    for (index, room) in rooms.iter().enumerate() {
        let mut parts: Vec<_> = names.iter().skip(index).step_by(rooms.len()).cloned().collect();
        for name in &parts {
            let role = if active.contains(name) {
                ""
            } else {
                ", standby-for = 's0', switchover-time = '10 min'"
            };
            let lines = random.random_range(2..=8);
            let _ = writeln!(
                text,
                "servers.{name} = {{ lan = '{room}', lines = {lines}, disk = '20 GiB'{role} }}"
            );
        }
        if has_trunks && !parts.is_empty() {
            let _ = writeln!(
                text,
                "trunks.{room}-sip = {{ channels = {}, servers = {parts:?} }}",
                random.random_range(3..=14)
            );
            parts.push(format!("{room}-sip"));
        }
        if rooms.len() > 1 {
            parts.push((*room).to_owned());
            let _ = writeln!(
                text,
                "lans.{room} = {{}}\nbridges.{room}-link.joins = ['{room}', 'campus']\nfailure-domains.{room}-room.parts = {parts:?}"
            );
        }
    }
    if has_number {
        let routing = ["ordered", "round-robin", "weighted"].choose(random).unwrap();
        let delay = [0, 10, 120].choose(random).unwrap();
        let overflow = random.random_bool(0.7);
        let _ = writeln!(
            text,
            "load-balancers.main = {{ servers = {active:?}, routing = '{routing}', health-check-delay = '{delay} s', overflow = {overflow} }}"
        );
    }
    for name in active {
        let number = if has_number { "main" } else { name };
        let _ = writeln!(
            text,
            "clients.pc-{name} = {{ lan = 'campus', server = '{name}', number = '{number}' }}"
        );
    }
    text
}

const LINES: [i64; 4] = [4, 8, 16, 32];
const CHANNELS: [i64; 3] = [23, 46, 92];

/// Asserts that each part of the `proposed` file has its size in the `original` one, or a listed size.
fn assert_can_be_ordered(original: &str, proposed: &str) {
    let [old, new] =
        [original, proposed].map(|text| toml::from_str::<serde_json::Value>(text).unwrap());
    for (section, key, listed) in
        [("servers", "lines", &LINES[..]), ("trunks", "channels", &CHANNELS)]
    {
        for (name, part) in new[section].as_object().into_iter().flatten() {
            let is_listed = listed.contains(&part[key].as_i64().unwrap());
            assert!(is_listed || part[key] == old[section][name][key], "{name}\n{proposed}");
        }
    }
    for part in new["assume-redundant"].as_array().into_iter().flatten() {
        let name = part.as_str().unwrap();
        let is_disk = matches!(name.split_once('.'), Some((_, "disk")));
        assert!(is_disk || new["lans"][name].is_object(), "{name}\n{proposed}");
    }
}

/// Returns an office with a few small servers, its callers and one mailing during the day.
fn site_with_batch(random: &mut ChaCha8Rng) -> String {
    let [servers, lines, outgoing, incoming, hour, faxes] =
        [1..=3, 2..=4, 10..=60, 5..=40, 10..=14, 20..=120].map(|range| random.random_range(range));
    let mut text = format!(
        "policy = 'conventional'\nstart = 'Mon 09:00'\nlength = '8 h'\nfailover = {}\n\
         servers.fax = {{ count = {servers}, lines = {lines}, disk = '20 GiB', imaging-rate = '400 Mbit/s' }}\n\
         lans.lan.rate = '1 Gbit/s'\nclients.desk = {{ count = {servers}, server = 'fax' }}\n\
         traffic = [{{ rate = '{outgoing} /h' }}, {{ from = 'remote', rate = '{incoming} /h' }}, \
         {{ from = 'desk1', at = '{hour}:30', batch = {faxes}, deadline = '2 h', priority = 200 }}]\n",
        random.random_bool(0.5)
    );
    if random.random_bool(0.4) {
        let _ = writeln!(text, "trunks.sip.channels = {}", servers * lines);
    }
    text
}

#[test]
#[ignore = "takes a minute"]
fn search_that_spends_its_budget_still_confirms_its_design() {
    let site = fs::read_to_string(repository().join("benches/speed/small-mailing.toml")).unwrap();
    let (proposal, _) = propose(&TestDir::new(&format!("equipment = '1993'\n{site}")), "");
    assert!(proposal["verdict"] == "met" && proposal["cut_short"] == true, "{proposal}");
    assert!(proposal["cost"].as_f64().unwrap() <= 11.0, "{proposal}");
}

#[test]
#[ignore = "takes seconds"]
fn advice_of_plan_ends_at_the_same_run_when_it_is_resumed() {
    let site = fs::read_to_string(repository().join("benches/speed/evening-mailing.toml")).unwrap();
    let dir = TestDir::new(&site);
    let first = dir.faxsim("plan office.toml --json --out runs --jobs 2").json();
    assert_eq!(first["advice_cut_short"], true, "{first}");
    assert_eq!(dir.faxsim("plan office.toml --json --out runs --jobs 1").json(), first);
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "takes minutes"]
    fn feasible_sites_get_a_design_that_holds_with_new_seeds() {
        let mut passed = 0;
        for seed in experiment_seeds(0..30) {
            let text = feasible_site(&mut ChaCha8Rng::seed_from_u64(seed));
            let dir = TestDir::new(&text);
            let (proposal, _) = propose(&dir, "");
            let code = dir.faxsim("failover better.toml").code;
            println!("site {seed}: exit code {code}, {}", proposal["set"]);
            assert_eq!(code == 0, proposal["verdict"] == "met", "{text}");
            // Without a second copy, only a mirrored disk keeps its faxes from being lost.
            let mut assumed = proposal["assumed_redundant"].as_array().unwrap().clone();
            assumed.retain(|part| part.as_str().unwrap().split('.').nth(1) != Some("disk"));
            assert_eq!(assumed, ["campus"], "{text}");
            if code == 0 {
                // The name of a traffic source selects its random numbers.
                let renamed = "--set traffic.1.name=other-out --set traffic.2.name=other-in";
                let code = dir.faxsim(&format!("failover better.toml {renamed}")).code;
                assert!(matches!(code, 0 | 5), "{text}");
                passed += 1;
            }
        }
        assert!(passed >= 27, "{passed}");
    }

    /// Each site has two servers, and perhaps a trunk. Its rivals have every free setting, two to four
    /// equal servers, and two equal trunks or none. More lines never harm these, so of the rivals within a
    /// budget only those with the most lines are simulated.
    #[test]
    #[ignore = "takes minutes"]
    fn no_design_is_cheaper_by_a_tenth_and_by_a_line_per_group() {
        const OWNED: u32 = 2;
        for seed in experiment_seeds(0..10) {
            let random = &mut ChaCha8Rng::seed_from_u64(seed);
            let [line, channel, server, trunk] =
                [10..=40, 10..=40, 20..=300, 200..=400].map(|range| random.random_range(range));
            let trunks = 2 * u32::from(seed % 2 == 0);
            let dir = TestDir::new(&format!(
                "policy = 'conventional'\n{}servers.fax = {{ count = 2, lines = {OWNED}, disk = '20 GiB' }}\n\
             clients.pc.count = 2\n{}\n\
             design = {{ line-cost = {line}, channel-cost = {channel}, server-cost = {server}, trunk-cost = {trunk} }}",
                traffic(random),
                if trunks > 0 { "trunks.sip.channels = 2" } else { "" },
            ));
            let (proposal, _) = propose(&dir, "");
            assert_eq!(proposal["verdict"], "met");
            let proposed = proposal["cost"].as_f64().unwrap();
            let mut rivals = 0;
            for servers in 2..=4 {
                let budget =
                    (proposed / 1.1).min(proposed - f64::from(servers * line + trunks * channel));
                let mut most_lines = 0;
                for channels in (OWNED..=40).rev() {
                    let others = (servers - 2) * server
                        + trunks / 2 * (trunk + (2 * channels - OWNED) * channel);
                    let affordable = (OWNED..=40).rfind(|lines| {
                        f64::from(others + (servers * lines - 2 * OWNED) * line) < budget
                    });
                    let Some(lines) = affordable.filter(|lines| *lines > most_lines) else {
                        continue;
                    };
                    let mut options = format!(
                        "--set failover=true --set health-check=service --set load-balancers.main={{servers=['fax']}} \
                     --set pc.number=main --set fax.count={servers} --set fax.lines={lines}"
                    );
                    if trunks > 0 {
                        let _ = write!(
                            options,
                            " --set sip.channels={channels} --set trunks.second={{channels={channels}}}"
                        );
                    }
                    let code = dir.faxsim(&format!("failover office.toml {options}")).code;
                    assert!(
                        matches!(code, 1 | 5),
                        "site {seed}: {options} beats {}",
                        proposal["set"]
                    );
                    (most_lines, rivals) = (lines, rivals + 1);
                }
            }
            println!("site {seed}: {rivals} cheaper designs fail, {}", proposal["set"]);
            assert!(rivals > 0);
        }
    }

    #[test]
    #[ignore = "takes minutes"]
    fn whole_days_of_several_offices_get_a_design_in_listed_sizes() {
        let mut feasible = 0;
        let mut passed = 0;
        for seed in experiment_seeds(2_001..2_200) {
            let mut site = GeneratedSite::new(seed);
            let redundant = TestDir::new(&site.redundant_design(LINES[3], CHANNELS[2]));
            let code = redundant.faxsim("failover office.toml").code;
            assert!(matches!(code, 0 | 1 | 5), "site {seed}");
            if code != 0 {
                continue;
            }
            let mut text = format!("{}[design.sizes]\nlines = {LINES:?}\n", site.text);
            text.extend(text.contains("trunks.").then(|| format!("channels = {CHANNELS:?}\n")));
            let dir = TestDir::new(&text);
            dir.faxsim("failover office.toml --propose better.toml");
            site.text = fs::read_to_string(dir.path("better.toml")).unwrap();
            assert_can_be_ordered(&text, &site.text);
            if dir.faxsim("failover better.toml").code == 0 {
                let (_, refutations) = check_site(&site, seed);
                assert!(refutations.is_empty(), "{}", refutations.join("\n"));
                passed += 1;
            } else {
                println!("site {seed} gets no design:\n{text}");
            }
            feasible += 1;
            if feasible == 20 {
                break;
            }
        }
        assert!(feasible == 20 && passed >= 18, "{passed} of {feasible}");
    }

    /// No part of a sensible design has a line for each fax of the mailing.
    #[test]
    #[ignore = "takes minutes"]
    fn sites_with_a_batch_get_a_confirmed_design() {
        for seed in experiment_seeds(0..10) {
            let text = site_with_batch(&mut ChaCha8Rng::seed_from_u64(seed));
            let started = Instant::now();
            let (proposal, file) = propose(&TestDir::new(&text), "");
            let seconds = started.elapsed().as_secs();
            println!(
                "site {seed}: {seconds} s, cost {}, cut short {}, {}",
                proposal["cost"], proposal["cut_short"], proposal["set"]
            );
            assert_eq!(proposal["verdict"], "met", "{text}");
            for server in file["servers"].as_object().unwrap().values() {
                assert!(server["lines"].as_u64().unwrap() < 20, "{text}\n{}", proposal["set"]);
            }
        }
    }
}
