//! The voice calls on a trunk are counted, and keep their channels.

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::generated_offices::pooled_value;
use super::{fixture, set_options};
use crate::cli::TestDir;
use crate::support::size::{first_if_quick, quick_or_full};

const BLOCKED: &str = "pri.other_traffic.blocked";

fn erlang_b(channels: u64, load: f64) -> f64 {
    (1..=channels).fold(1.0, |loss, count| load * loss / (count as f64 + load * loss))
}

/// The few faxes add a thirtieth of an erlang.
fn phones(channels: u64, voice: &str) -> String {
    format!(
        "policy = 'conventional'\nstart = 'Mon 08:00'\nlength = '6 h'\nwarm-up = '20 min'\nservers.fax.lines = 2\n\
         trunks.pri = {{ channels = {channels}, other-traffic = {voice} }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\ntraffic = [{{ rate = '2 /h' }}]\n"
    )
}

#[test]
fn blocked_voice_calls_follow_erlang_b_on_the_unreserved_channels_while_the_trunk_is_up() {
    let random = &mut ChaCha8Rng::seed_from_u64(1);
    for _ in 0..5 {
        let channels = random.random_range(4..12);
        let reserved = random.random_range(0..3);
        let load = channels as f64 * random.random_range(0.7..1.2);
        let site = phones(channels + reserved, &format!("'{load:.3} erlang'"))
            + "faults = [{ part = 'pri', at = '4 h' }]\n";
        let set = [format!("pri.incoming-only={reserved}")];
        let measured = pooled_value(&site, &set, BLOCKED, 60);
        let expected = erlang_b(channels, load);
        assert!((measured / expected - 1.0).abs() < 0.1, "{measured}, {expected}: {site}");
    }
}

#[test]
fn plan_keeps_the_channels_that_voice_needs_in_its_own_busy_hour() {
    let stages = "[{ at = '08:00', load = '2 erlang' }, { at = '11:00', load = '6 erlang' }, { at = '12:00', load = '2 erlang' }]";
    for voice in ["'6 erlang'", stages] {
        let dir = TestDir::new(&phones(23, voice));
        for targets in first_if_quick(1, ["--set targets=['undelivered<1']", ""]) {
            let plan = dir.faxsim(&format!("plan office.toml --json --replications 100 {targets}"));
            let enough = plan.json()["situations"][0]["needed"]["enough"].as_u64().unwrap();
            // Erlang B: 6 erlangs need 13 channels.
            assert!((13..=14).contains(&enough), "{voice} {targets}: {enough}");
        }
    }
}

#[test]
fn voice_decides_no_outage_but_joins_the_targets_of_a_command() {
    let dir = TestDir::new(&(phones(4, "'6 erlang'") + "trunks.spare.channels = 4\n"));
    assert_eq!(dir.faxsim("failover office.toml --part spare --target undelivered<1").code, 0);
    let failover = dir.faxsim("failover office.toml --part pri --json").stdout;
    assert!(!failover.contains(BLOCKED), "{failover}");

    let plan = dir.run(["plan", "office.toml", "--json", "--replications=20", "--also=spare down"]);
    let plan = plan.json();
    assert_eq!(plan["situations"][0]["targets"][1]["verdict"], "missed");
    assert!(plan["situations"][1]["targets"][1]["verdict"].is_null(), "{plan}");

    let text = dir.faxsim("plan office.toml --replications 20 --target undelivered<1").stdout;
    assert!(text.contains("are too few") && text.contains("voice calls not blocked"), "{text}");
}

#[test]
fn the_free_change_for_a_batch_leaves_voice_its_channels() {
    let dir = fixture("phones-batch");
    let plan = dir.faxsim("plan office.toml --json --replications 60").json();
    let site = include_str!("../../../../fixtures/plans/phones-batch.toml");
    let options = set_options(&plan["free_change"]["set"]);
    let mut set: Vec<_> = options.split("--set").skip(1).map(|set| set.trim().to_owned()).collect();
    set.extend(["warm-up=1 h", "length=2 h"].map(str::to_owned));
    assert!(pooled_value(site, &set, BLOCKED, 100) < 0.012, "{options}");
}

/// The batch takes every line, so callers need a reservation. Channels are cheap to reserve, but voice needs them.
#[test]
#[ignore = "takes many seconds"]
fn no_advice_or_proposal_takes_the_channels_of_voice() {
    for seed in 0..quick_or_full(1, 6) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let channels = random.random_range(10..=14);
        let load: f64 = random.random_range(3.0..6.0);
        let site = format!(
            "policy = 'conventional'\nstart = 'Mon 09:00'\nlength = '2 h'\n\
             servers.fax = {{ lines = 5, disk = '20 GiB', imaging-rate = '400 Mbit/s' }}\n\
             trunks.pri = {{ channels = {channels}, other-traffic = '{load:.2} erlang' }}\n\
             lans.office.rate = '1 Gbit/s'\n\
             documents.letter = {{ pages = ['itu1'], holding-time = '90 s' }}\n\
             traffic = [{{ from = 'remote', rate = '60 /h' }}, {{ at = '09:30', batch = 100 }}]\n"
        );
        let dir = TestDir::new(&site);
        let options = "--target calls.incoming.answered>=97% --target outgoing.within(90min)>=90% \
                       --replications 20 --json";
        let plan = dir.faxsim(&format!("plan office.toml {options}")).json();
        let failover = dir
            .faxsim(&format!("failover office.toml --part office --at 10:55 --for 1s --propose new.toml {options}"))
            .json();
        let mut changes = vec![&plan["change_with_purchase"]["set"], &failover["proposal"]["set"]];
        assert!(changes.iter().all(|set| set[0].is_string()), "{site}{changes:?}");
        let remedies = failover["failures"][0]["remedies"].as_array().into_iter().flatten();
        changes.extend(remedies.map(|remedy| &remedy["set"]));
        let blocked = |set: &[String]| {
            let hour = ["warm-up=30 min", "length=90 min"].map(str::to_owned);
            pooled_value(&site, &[set, &hour].concat(), BLOCKED, 200)
        };
        let permitted = blocked(&[]).max(0.01);
        for set in changes {
            let set: Vec<String> = serde_json::from_value(set.clone()).unwrap();
            assert!(blocked(&set) < 1.5 * permitted, "{site}{set:?}");
        }
    }
}
