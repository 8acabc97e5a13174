//! Tests that a LAN session keeps several transfers in flight, and delivers them in order.

use faxsim::ids::JobId;
use faxsim::protocol::Node;
use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::Time;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use super::lan_faults::measure;
use crate::support::size::quick_or_full;

/// The rate of both LANs in bits per second. The link between them is always slower.
const LAN_RATE: f64 = 1e9;

/// A batch that a client submits at 1 s to a server across a link.
#[derive(Debug)]
struct Upload {
    faxes: u32,
    bytes: u32,
    link_rate: u32,
    delay_ms: u32,
}

impl Upload {
    fn scenario(&self, policy: &str, server_keys: &str) -> String {
        let Self { faxes, bytes, link_rate, delay_ms } = self;
        let lan = "{ rate = '1 Gbit/s', efficiency = 1, delay = '0 s' }";
        format!(
            "policy = '{policy}'\nlength = '2 h'\nlans = {{ east = {lan}, west = {lan} }}\n\
             bridges.link = {{ joins = ['east', 'west'], rate = '{link_rate} bit/s', delay = '{delay_ms} ms' }}\n\
             servers.fax = {{ lan = 'west', lines = 20, disk = '1 GiB'{server_keys} }}\n\
             clients.pc = {{ lan = 'east', server = 'fax' }}\n\
             pages.sheet = {{ raw = '{bytes} B', mh = '1 B', mr = '1 B', mmr = '1 B' }}\n\
             documents.letter = {{ pages = ['sheet'], holding-time = '10 s' }}\n\
             traffic = [{{ at = '1 s', batch = {faxes} }}]\n"
        )
    }

    /// Returns the seconds for which one fax occupies the link.
    fn transmission_time(&self) -> f64 {
        f64::from(self.bytes) * 8.0 / f64::from(self.link_rate)
    }

    fn delay(&self) -> f64 {
        f64::from(self.delay_ms) / 1000.0
    }
}

/// Records when documents leave a client or server, and when faxes are accepted, in seconds.
#[derive(Default)]
struct Transfers {
    submissions: Vec<f64>,
    handovers: Vec<f64>,
    accepted: Vec<(JobId, f64)>,
}

impl Observer for Transfers {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        let seconds = now.since(Time::ZERO).as_secs_f64();
        match event {
            TraceEvent::Departure(departure) if departure.message.is_document() => {
                match (departure.from, departure.to) {
                    (Node::Client(_), _) => self.submissions.push(seconds),
                    (Node::Server(_), Node::Server(_)) => self.handovers.push(seconds),
                    _ => {}
                }
            }
            TraceEvent::Accepted { job, .. } => self.accepted.push((*job, seconds)),
            _ => {}
        }
    }
}

/// Returns how many of the `departures` are less than `delay` before `time`, and so still in flight.
fn count_in_flight(departures: &[f64], time: f64, delay: f64) -> usize {
    departures.iter().filter(|&&at| at <= time && time < at + delay).count()
}

#[test]
fn batch_takes_its_transmission_time_and_one_delay() {
    for seed in 0..quick_or_full(30, 300) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let is_short = seed % 2 == 0;
        let upload = Upload {
            faxes: random.random_range(2..60),
            bytes: random.random_range(if is_short { 200..1_400 } else { 2_000..200_000 }),
            link_rate: random.random_range(1_000_000..100_000_000),
            delay_ms: random.random_range(0..300),
        };
        let mut transfers = Transfers::default();
        measure(&upload.scenario("conventional", ""), &mut transfers, []);
        // A short message is stored and forwarded on both LANs as well.
        let forwarding =
            if is_short { 2.0 * f64::from(upload.bytes) * 8.0 / LAN_RATE } else { 0.0 };
        assert_eq!(transfers.accepted.len(), upload.faxes as usize);
        for (count, &(job, at)) in (1..).zip(&transfers.accepted) {
            let expected =
                1.0 + f64::from(count) * upload.transmission_time() + upload.delay() + forwarding;
            assert_eq!(job, JobId(count));
            assert!(
                (at - expected).abs() < 1e-6,
                "{at}, not {expected}, for {job:?} of {upload:?}"
            );
        }
    }
}

#[test]
fn slow_disk_sets_the_pace_and_holds_the_sender_back() {
    let upload = Upload { faxes: 50, bytes: 100_000, link_rate: 8_000_000, delay_ms: 10 };
    let mut transfers = Transfers::default();
    let scenario = upload.scenario("conventional", ", disk-rate = '800 kbit/s'");
    measure(&scenario, &mut transfers, []);
    for (index, &(_, at)) in transfers.accepted.iter().enumerate() {
        // Writing a fax takes a second.
        let expected = 1.0 + upload.transmission_time() + upload.delay() + (index + 1) as f64;
        assert!((at - expected).abs() < 1e-6, "{at}, not {expected}");
        assert!(at - transfers.submissions[index] < 4.0, "fax {index} left too early");
    }
    assert_eq!(transfers.accepted.len(), 50);
}

#[test]
fn uploads_in_flight_survive_a_crash_a_pause_or_a_failed_link_in_order() {
    for seed in 0..quick_or_full(30, 300) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let upload = Upload {
            faxes: 60,
            bytes: [1_000, 10_000][random.random_range(0..2)],
            link_rate: 800_000,
            delay_ms: random.random_range(500..900),
        };
        let fault =
            ["part = 'fax'", "part = 'fax', hangs = true", "part = 'link'"][seed as usize % 3];
        let disk = ["", ", disk-rate = '2 Mbit/s'"][random.random_range(0..2)];
        let start = 1.0 + f64::from(random.random_range(400..900)) / 1000.0;
        let scenario = upload.scenario("conventional", disk)
            + &format!("faults = [{{ {fault}, at = '{start:.3} s', repair-after = '5 s' }}]\n");
        let mut transfers = Transfers::default();
        let [delivered, duplicates] =
            measure(&scenario, &mut transfers, ["delivered", "duplicates"]);
        assert!(count_in_flight(&transfers.submissions, start, upload.delay()) >= 3, "{scenario}");
        assert_eq!([delivered as u32, duplicates as u32], [upload.faxes, 0], "{scenario}");
        let jobs: Vec<_> = transfers.accepted.iter().map(|(job, _)| job.0).collect();
        assert_eq!(jobs, (1..=upload.faxes).collect::<Vec<_>>(), "{scenario}");
        // What has been transmitted still crosses a link that fails.
        let silent_from = if fault.contains("link") { start + upload.delay() + 0.1 } else { start };
        let silence = silent_from + 1e-6..start + 5.0 - 1e-6;
        assert!(!transfers.accepted.iter().any(|(_, at)| silence.contains(at)), "{scenario}");
    }
}

#[test]
fn no_fax_is_lost_if_handovers_in_flight_are_aborted() {
    for seed in 0..quick_or_full(24, 240) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let policy = ["hardened", "patent", "ordered-list"][seed as usize % 3];
        let delay = f64::from(random.random_range(100..200)) / 1000.0;
        let site = format!(
            "policy = '{policy}'\nlength = '3 h'\nlans = {{ east.rate = '1 Gbit/s', west.rate = '1 Gbit/s' }}\n\
             bridges.link = {{ joins = ['east', 'west'], rate = '1 Gbit/s', delay = '{delay} s' }}\n\
             servers.head = {{ lan = 'east', lines = 1, disk = '1 GiB', imaging-rate = '4 Gbit/s' }}\n\
             servers.branch = {{ lan = 'west', lines = 30, disk = '1 GiB' }}\n\
             clients.pc.server = 'head'\ndocuments.letter = {{ pages = ['itu1'], holding-time = '20 s' }}\n\
             traffic = [{{ at = '50 s', batch = 1 }}, {{ at = '60 s', batch = 25 }}]\n"
        );
        let mut undisturbed = Transfers::default();
        measure(&site, &mut undisturbed, []);
        let start = undisturbed.handovers[random.random_range(3..20)] + 0.001;
        assert!(count_in_flight(&undisturbed.handovers, start, delay) >= 3, "{site}");
        let part =
            ["'head'", "'branch'", "'branch', hangs = true", "'link'"][random.random_range(0..4)];
        let scenario = format!(
            "{site}faults = [{{ part = {part}, at = '{start:.6} s', repair-after = '3 s' }}]"
        );
        let names = ["delivered", "in_flight", "duplicates"];
        let [delivered, stuck, duplicates] = measure(&scenario, &mut (), names);
        assert_eq!((delivered + stuck) as u32, 26, "{scenario}");
        // Under the patent, a server never learns that its helper has crashed, and keeps those faxes.
        assert_eq!(stuck > 0.0, policy == "patent" && part == "'branch'", "{scenario}");
        assert!(policy != "hardened" || duplicates < 1.0, "{scenario}");
    }
}

#[test]
fn delay_of_a_fast_link_does_not_limit_a_mailing_with_two_copies() {
    let finish = |delay: &str| {
        let scenario = format!(
            "policy = 'hardened'\nsettings.hardened.copies = 2\nlength = '1 h'\n\
             lans = {{ east.rate = '1 Gbit/s', west.rate = '1 Gbit/s' }}\n\
             bridges.link = {{ joins = ['east', 'west'], rate = '1 Gbit/s', delay = '{delay}' }}\n\
             servers.head = {{ lan = 'east', lines = 16, disk = '20 GiB', imaging-rate = '400 Mbit/s' }}\n\
             servers.branch = {{ lan = 'west', lines = 16, disk = '20 GiB', imaging-rate = '400 Mbit/s' }}\n\
             clients.pc.server = 'head'\ndocuments.letter = {{ pages = ['itu1'], holding-time = '50 s' }}\n\
             traffic = [{{ at = '1 min', batch = 600 }}]\n"
        );
        measure(&scenario, &mut (), ["delivered", "delivery_time.max"])
    };
    let [_, near] = finish("1 ms");
    let [delivered, far] = finish("100 ms");
    assert_eq!(delivered as u32, 600);
    assert!(far < 1.1 * near, "{far} s, against {near} s");
}
