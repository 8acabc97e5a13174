//! `hardened` on generated sites whose LAN loses the messages between servers for two hours.

use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Observer, TraceEvent};
use faxsim::units::Time;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use crate::support::size::quick_or_full;

const OUTWARD: (&str, &str) = ("s1", "s");
const INWARD: (&str, &str) = ("s", "s1");

/// A batch arrives at `s1`, which has work for at most a quarter of an hour when the loss begins.
fn generate_site(random: &mut ChaCha8Rng, copies: u32, losses: &[(&str, &str)]) -> String {
    let start = random.random_range(40..100);
    let losses = losses.iter().map(|(from, to)| {
        format!("{{ from = '{from}', to = '{to}', at = '{start} s', for = '2 h' }}")
    });
    format!(
        "policy = 'hardened'\n\
         settings.hardened = {{ copies = {copies}, accept-one-copy = {}, delivery = '{}' }}\n\
         servers.s = {{ count = {}, lines = {}, disk = '1 GiB' }}\n\
         clients.pc.server = 's1'\nfacsimiles.remote.lines = 100\n\
         traffic = [{{ at = '1 s', batch = {} }}]\ndisturbances = [{}]\n",
        copies == 2,
        ["at-least-once", "at-most-once"][random.random_range(0..2)],
        random.random_range(2..=4),
        random.random_range(1..=3),
        random.random_range(5..=12),
        losses.collect::<Vec<_>>().join(", ")
    )
}

pub(super) fn measure<const COUNT: usize>(
    text: &str,
    observer: &mut impl Observer,
    names: [&str; COUNT],
) -> [f64; COUNT] {
    let loaded = scenario::parse("site.toml", text, &Overrides::default());
    let scenario = loaded.unwrap_or_else(|error| panic!("{error}\n{text}")).scenario;
    let run = simulation::run(&scenario, observer, &mut |_| true).expect("the run ends");
    let metrics = run.results(&scenario).values();
    names.map(|name| {
        let metric = metrics.iter().find(|metric| metric.name == name);
        metric.expect("the metric exists").value.unwrap_or_default()
    })
}

#[test]
fn no_fax_waits_for_the_repair_of_a_path_that_fails_in_one_direction() {
    for seed in 0..quick_or_full(25, 150) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        for (copies, loss) in [(1, OUTWARD), (1, INWARD), (2, OUTWARD), (2, INWARD)] {
            let mut text = generate_site(&mut random, copies, &[loss]) + "length = '90 min'\n";
            if random.random_bool(0.5) {
                let at = random.random_range(100..200);
                text = format!(
                    "{text}faults = [{{ part = 's2', at = '{at} s', repair-after = '5 s' }}]"
                );
            }
            let [unfinished, lost] = measure(&text, &mut (), ["in_flight", "lost"]);
            assert!(unfinished + lost < 1.0, "{text}");
        }
    }
}

#[test]
fn drained_owner_tells_a_cut_off_mirror_which_faxes_it_has_sent() {
    for seed in 0..quick_or_full(25, 150) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        for losses in [&[OUTWARD][..], &[INWARD], &[OUTWARD, INWARD]] {
            let site = generate_site(&mut random, 2, losses);
            let at = random.random_range(100..900);
            let text = format!(
                "{site}length = '5 h'\ndrains = [{{ server = 's1', at = '{at} s', for = '3 h' }}]"
            );
            let [offered, delivered, duplicates, in_doubt] =
                measure(&text, &mut (), ["offered", "delivered", "duplicates", "faxes_in_doubt"]);
            assert!(delivered >= offered && duplicates + in_doubt < 1.0, "{text}");
        }
    }
}

struct DrainWatcher {
    has_ended: bool,
}

impl Observer for DrainWatcher {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        self.has_ended |= matches!(event, TraceEvent::Drained(_));
    }
}

/// The mirror gets an answer for at least one of its twelve copies in each `check-after`.
#[test]
fn drain_of_a_cut_off_mirror_ends_before_the_repair() {
    for seed in 0..quick_or_full(25, 150) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let site = generate_site(&mut random, 2, &[OUTWARD, INWARD])
            .replace("{ copies", "{ check-after = '3 min', copies");
        let at = random.random_range(100..900);
        let text = format!(
            "{site}length = '2 h'\ndrains = [{{ server = 's2', at = '{at} s', for = '3 h' }}]"
        );
        let mut drain = DrainWatcher { has_ended: false };
        let [duplicates] = measure(&text, &mut drain, ["duplicates"]);
        assert!(drain.has_ended && duplicates < 1.0, "{text}");
    }
}
