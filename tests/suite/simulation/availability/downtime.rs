//! Checks downtime against the faxes that really get through, and against a recount of the trace.

use std::collections::BTreeMap;
use std::ops::Range;

use faxsim::ids::{JobId, Part};
use faxsim::simulation::{Direction, Observer, TraceEvent};
use faxsim::units::Time;

use super::broken_sites::{BrokenSite, FIRST_SEEDS};
use super::{fault, observe, run, stream};
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;

/// Counts, by direction, the outbound faxes that were delivered and the others that were accepted.
#[derive(Default)]
struct Successes {
    directions: BTreeMap<JobId, Direction>,
    counts: [u32; 3],
    /// The seconds that each outgoing fax took.
    times: Vec<f64>,
}

impl Observer for Successes {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::Offered { job, direction, .. } => {
                self.directions.insert(job, direction);
            }
            TraceEvent::Delivered(Direction::Outgoing, time) => {
                self.counts[0] += 1;
                self.times.push(time.as_secs_f64());
            }
            TraceEvent::Accepted { job, .. } if self.directions[&job] != Direction::Outgoing => {
                self.counts[self.directions[&job] as usize] += 1;
            }
            _ => {}
        }
    }
}

/// The model's verdict on a site, and what the simulation delivered there.
struct Trial {
    /// The fraction of the faxes that can get through, according to `availability.weighted`.
    predicted: f64,
    is_down: bool,
    offered: u32,
    delivered: u32,
    /// Whether an outgoing fax took over a minute longer than another, although all have the same pages.
    has_long_wait: bool,
}

impl Trial {
    fn run(site: &BrokenSite, faxes: u32) -> Self {
        let mut successes = Successes::default();
        let metrics = observe(&site.with_faxes(faxes), &mut successes);
        let fastest = successes.times.iter().copied().fold(f64::INFINITY, f64::min);
        Self {
            has_long_wait: successes.times.iter().any(|time| time - fastest > 60.0),
            predicted: metrics.get("availability.weighted"),
            is_down: metrics.get("downtime") > 0.0,
            offered: faxes,
            delivered: successes.counts[site.direction as usize],
        }
    }

    /// Returns by how many faxes the simulation differs from the model.
    fn error(&self) -> f64 {
        (f64::from(self.delivered) - self.predicted * f64::from(self.offered)).abs()
    }

    fn is_partial(&self) -> bool {
        !self.is_down && self.predicted < 1.0
    }

    /// Returns 4.5 binomial standard deviations, plus a fax for each end of a rotation of peers.
    fn sampling_error(&self) -> f64 {
        let variance = self.predicted * (1.0 - self.predicted) * f64::from(self.offered);
        4.5 * variance.max(0.0).sqrt() + 2.0
    }
}

fn assert_availability_matches_deliveries(seeds: Range<u64>) {
    let mut sites = 0;
    let mut down = 0;
    let mut partial = 0;
    let mut disagreements = Vec::new();
    let mut stranded = 0;
    for seed in seeds {
        for direction in [Direction::Outgoing, Direction::Incoming, Direction::Internal] {
            let site = BrokenSite::generate(seed, direction);
            let mut trial = Trial::run(&site, 12);
            if trial.is_partial() || trial.error() > 0.0 {
                trial = Trial::run(&site, 240);
            }
            sites += 1;
            down += u32::from(trial.is_down);
            partial += u32::from(trial.is_partial());
            let tolerance =
                trial.sampling_error() + f64::from(site.faxes_left_in_queue(trial.offered));
            let is_fraction_right = site.depends_on_load || trial.error() <= tolerance;
            // By definition, service is not back before such a wait ends, although the fax then gets through.
            let is_stranded = trial.has_long_wait
                && trial.predicted * f64::from(trial.offered) < f64::from(trial.delivered);
            let disagrees = trial.is_down != (trial.delivered == 0) || !is_fraction_right;
            stranded += u32::from(disagrees && is_stranded);
            if disagrees && !is_stranded {
                let Trial { predicted, delivered, offered, .. } = trial;
                let text = site.with_faxes(12);
                disagreements.push(format!(
                    "# Seed {seed}: {delivered} of {offered} got through, not {predicted:.3}\n{text}"
                ));
            }
        }
    }
    println!("{} of {sites} sites disagree", disagreements.len());
    // A few sites run into what the model leaves out; see docs/failures.md.
    assert!(disagreements.len() as u32 <= sites / 600, "{}", disagreements.join("\n"));
    assert!(stranded <= sites / 100, "{stranded} of {sites} sites have stranded faxes");
    assert!((sites / 6..sites * 2 / 3).contains(&down), "{down} of {sites} sites are down");
    assert!(partial > sites / 100, "{partial} of {sites} sites give partial service");
}

#[test]
fn availability_is_the_fraction_of_faxes_that_get_through() {
    assert_availability_matches_deliveries(quick_or_full(0..30, FIRST_SEEDS));
}

#[test]
fn asking_one_of_two_peers_once_halves_the_service() {
    let site = |policy: &str| {
        format!(
            "policy = \"{policy}\"\nlength = \"4 h\"\nsettings.choose.d = 1\nservers.fax.count = 3\n\
             clients.pc.server = \"fax1\"\n[[traffic]]\nrate = \"5 /h\"\n{}{}",
            fault("fax1.modem", 60, 120),
            fault("fax2.modem", 60, 120),
        )
    };
    assert_eq!(run(&site("patent/d-peers")).get("availability.weighted"), 0.75);
    // `hardened` asks again, so the model lets every fax through. But some wait minutes for the right peer.
    let hardened = site("hardened/d-peers");
    assert_eq!(run(&format!("load = 0.000001\n{hardened}")).get("availability.weighted"), 1.0);
    assert!((0.5..1.0).contains(&run(&hardened).get("availability.weighted")));
}

/// Two servers, each with its own number and a half of the inbound faxes.
const TWO_NUMBERS: &str = r#"
policy = "conventional"
length = "10 h"
[servers.fax]
count = 2
lines = 4
[trunks.sip]
channels = 8
[documents.letter]
pages = ["itu1"]
[[traffic]]
from = "remote"
rate = "2 /h"
"#;

#[test]
fn partial_outage_counts_only_in_weighted_availability() {
    let metrics = run(&format!("{TWO_NUMBERS}{}{}", fault("fax1", 60, 120), fault("sip", 150, 60)));
    assert_eq!(metrics.get("incoming.downtime"), 3_600.0);
    assert!((metrics.get("availability") - 0.9).abs() < 1e-12);
    // Half of the numbers are dead for 90 minutes, and then all of them for an hour.
    assert!((metrics.get("availability.weighted") - (1.0 - 105.0 / 600.0)).abs() < 1e-12);
    assert_eq!(metrics.find("outgoing.availability"), None);
}

#[test]
fn warm_up_is_not_measured_and_hangs_and_drains_count() {
    let hang = format!("{}hangs = true\n", fault("fax2", 30, 60));
    let drain = "[[drains]]\nserver = \"fax1\"\nat = \"10 min\"\nfor = \"3 h\"\n";
    let metrics = run(&format!("failover = true\nwarm-up = \"1 h\"\n{TWO_NUMBERS}{hang}{drain}"));
    assert_eq!([metrics.get("downtime"), metrics.get("downtime.max")], [1_800.0; 2]);
    assert!((metrics.get("availability") - 17.0 / 18.0).abs() < 1e-12);
}

/// Adds up the time in which the trunk or both servers are down.
#[derive(Default)]
struct OutageRecount {
    down: Vec<Part>,
    since: Option<f64>,
    outages: Vec<f64>,
}

impl Observer for OutageRecount {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::FaultBegins { part, .. } => self.down.push(part),
            TraceEvent::Repaired { part, .. } => self.down.retain(|&it| it != part),
            _ => return,
        }
        if self.down.len() >= 2 || matches!(self.down[..], [Part::Trunk(_)]) {
            self.since.get_or_insert(now.as_secs_f64());
        } else if let Some(since) = self.since.take() {
            self.outages.push(now.as_secs_f64() - since);
        }
    }
}

#[test]
fn downtime_under_random_failures_matches_the_trace() {
    let failures = ["fax", "sip"].map(|part| {
        format!(
            "[[faults]]\npart = \"{part}\"\nmean-time-to-failure = \"1 h\"\n\
             mean-time-to-repair = \"20 min\"\n"
        )
    });
    for seed in 1..=20 {
        let text = format!("seed = {seed}\nfailover = true\n{TWO_NUMBERS}{}", failures.concat());
        let mut recount = OutageRecount::default();
        let metrics = observe(&text, &mut recount);
        recount.outages.extend(recount.since.map(|since| 36_000.0 - since));
        let longest = recount.outages.iter().copied().fold(0.0, f64::max);
        assert!(longest > 0.0);
        assert!((metrics.get("downtime") - recount.outages.iter().sum::<f64>()).abs() < 1e-6);
        assert!((metrics.get("downtime.max") - longest).abs() < 1e-6);
    }
}

#[test]
fn switchovers_and_health_checks_take_their_time() {
    let site = "length = \"10 h\"\n[servers.a]\n[servers.b]\n[documents.letter]\npages = [\"itu1\"]\n\
                [[traffic]]\nfrom = \"remote\"\nto = \"pc\"\nrate = \"2 /h\"\n\
                [clients.pc]\nserver = \"a\"\nnumber = \"main\"\n[load-balancers.main]\n";
    let run_with = |keys: &str| run(&format!("{site}{keys}\n{}", fault("a", 60, 120)));
    let standby = "[servers.spare]\nstandby-for = \"a\"\nswitchover-time = \"30 min\"";
    assert_eq!(run_with(&format!("servers = [\"a\"]\n{standby}")).get("downtime"), 1_800.0);
    assert_eq!(run_with("servers = [\"a\"]\nreturn-delay = \"10 min\"").get("downtime"), 7_800.0);
    let pair = "servers = [\"a\", \"b\"]\nhealth-check-delay = \"6 min\"";
    assert_eq!(run_with(pair).get("downtime.max"), 360.0);
    let weighted = run_with(&format!("{pair}\nrouting = \"weighted\"\nweights = [3, 1]"));
    assert_eq!(weighted.get("downtime"), 0.0);
    assert!((weighted.get("availability.weighted") - (1.0 - 0.75 * 6.0 / 600.0)).abs() < 1e-12);
}

#[test]
fn reach_of_a_hung_modem_or_an_idle_dead_end_follows_the_load() {
    let hung = "[[faults]]\npart = \"a.line\"\nhangs = true\nat = \"0 s\"\nlines = ";
    let dead_end = "routing = \"least-busy\"\noverflow = false\n\
                    [[faults]]\npart = \"b.modem\"\nat = \"0 s\"";
    for seed in 0..9 {
        let rate = 10 + stream(seed).below(200);
        let keys = [format!("{hung}1"), format!("{hung}2"), dead_end.to_owned()];
        let text = format!(
            "policy = \"conventional\"\nlength = \"{} h\"\nservers.a.lines = 20\nservers.b.lines = 20\n\
             clients.pc = {{ server = \"a\", number = \"main\" }}\n[documents.letter]\n\
             pages = [\"itu1\"]\nholding-time = \"2 min\"\n[[traffic]]\nfrom = \"remote\"\n\
             rate = \"{rate} /h\"\nredials = 0\n[load-balancers.main]\nservers = [\"a\", \"b\"]\n{}\n",
            8_000 / rate,
            keys[seed as usize % 3],
        );
        let metrics = run(&text);
        let [available, answered] =
            ["availability.weighted", "calls.incoming.answered"].map(|name| metrics.get(name));
        assert!((available - answered).abs() < 0.04, "{available} for {answered}\n{text}");
    }
}

#[test]
fn ideal_pool_renders_on_an_idle_standby() {
    let site = "policy = \"ideal-pool\"\nlength = \"4 h\"\n[servers.main]\n[servers.spare]\n\
                standby-for = \"main\"\nswitchover-time = \"5 min\"\n[documents.letter]\n\
                pages = [\"itu1\"]\n[[traffic]]\ninterval = \"10 min\"\n";
    let metrics = run(&format!("{site}{}", fault("main.imaging", 60, 120)));
    assert_eq!([metrics.get("downtime"), metrics.get("late")], [0.0; 2]);
}

#[test]
fn trunk_that_can_carry_no_call_is_an_outage_without_any_fault() {
    let site = "length = '2 h'\nservers.fax = {}\ntraffic = [{ rate = '9 /h' }]\n";
    for (reserved, availability) in [(1, 1.0), (2, 0.0)] {
        let metrics =
            run(&format!("{site}trunks.sip = {{ channels = 2, incoming-only = {reserved} }}"));
        assert_eq!(metrics.get("availability.weighted"), availability);
        assert_eq!(metrics.get("delivered") > 0.0, reserved == 1);
    }
}

#[test]
fn server_whose_calls_are_all_rejected_gets_no_help() {
    for (when_full, availability) in [("wait", 1.0), ("busy", 0.0)] {
        let metrics = run(&format!(
            "policy = 'hardened'\nlength = '2 h'\nservers.fax = {{ count = 2, lines = 8 }}\nclients.pc.server = 'fax1'\n\
             trunks.a = {{ channels = 2, incoming-only = 2, servers = ['fax1'], when-full = '{when_full}' }}\n\
             trunks.b = {{ channels = 2, servers = ['fax2'] }}\ntraffic = [{{ rate = '9 /h' }}]"
        ));
        assert_eq!(metrics.get("availability.weighted"), availability);
        assert_eq!(metrics.get("delivered") > 0.0, when_full == "wait");
    }
}

#[test]
fn fax_that_expires_as_the_run_ends_is_not_lost() {
    for policy in faxsim::internals::scenario::policy_names() {
        let text = format!(
            "policy = '{policy}'\nlength = '10 min'\nservers.fax.lines = 1\n\
             documents.long = {{ pages = ['itu1'], holding-time = '20 min' }}\n\
             traffic = [{{ at = ['0 s', '5 min'], expires-after = '5 min' }}]"
        );
        assert!(policy.ends_with("custom") || run(&text).get("lost") == 0.0, "{policy}");
    }
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "needs tens of thousands of runs"]
    fn availability_is_the_fraction_of_faxes_that_get_through_on_many_sites() {
        let sites =
            std::env::var("FAXSIM_CASES").map_or(10_000, |it| it.parse().expect("a number"));
        assert_availability_matches_deliveries(experiment_seeds(
            FIRST_SEEDS.end..FIRST_SEEDS.end + sites,
        ));
    }
}
