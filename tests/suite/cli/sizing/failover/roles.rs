//! Holds the downtime of pairs and N+1 groups against a simulation of their roles alone.

use std::fmt::Write as _;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::cli::TestDir;
use crate::support::size::first_if_quick;

const DAY: f64 = 86_400.0;
const YEAR: f64 = 365.0 * DAY;
const SWITCHOVER: f64 = 600.0;
const REPAIR: f64 = 7_200.0;

#[derive(Clone, Copy, Debug)]
struct Group {
    /// The mean days to the failure of each primary, and last of the standby.
    lifetimes: &'static [f64],
    has_failback: bool,
    shares_spool: bool,
}

impl Group {
    fn scenario(self) -> String {
        let Self { lifetimes, has_failback, shares_spool } = self;
        let count = lifetimes.len() - 1;
        let primaries: Vec<_> = (0..count).map(|index| format!("s{index}")).collect();
        let mut text = "length = '365 d'\ntraffic = [{ rate = '0.2 /h' }]\n".to_owned();
        for name in &primaries {
            writeln!(text, "servers.{name}.lines = 4").unwrap();
        }
        writeln!(
            text,
            "servers.s{count} = {{ lines = 4, standby-for = {primaries:?}, switchover-time = '{SWITCHOVER} s', \
             failback = {has_failback}, shared-spool = {shares_spool} }}"
        )
        .unwrap();
        for (index, days) in lifetimes.iter().enumerate() {
            writeln!(
                text,
                "[[faults]]\npart = 's{index}'\nmean-time-to-failure = '{days} d'\nmean-time-to-repair = '{REPAIR} s'"
            )
            .unwrap();
        }
        text
    }

    /// Returns the seconds of a year in which a role has no working server, as the mean over the roles.
    fn yearly_downtime(self) -> f64 {
        const YEARS: f64 = 3_000.0;
        let mut random = ChaCha8Rng::seed_from_u64(1);
        let mut exponential = |mean: f64| -mean * libm::log(1.0 - random.random::<f64>());
        let spare = self.lifetimes.len() - 1;
        // The server in each role, and last the passive one.
        let mut servers: Vec<_> = (0..=spare).collect();
        let mut is_up = vec![true; spare + 1];
        let mut changes: Vec<_> =
            self.lifetimes.iter().map(|days| exponential(days * DAY)).collect();
        let mut switchover: Option<(usize, f64)> = None;
        let mut now = 0.0;
        let mut downtime = 0.0;
        while now < YEARS * YEAR {
            let next = changes
                .iter()
                .copied()
                .chain(switchover.map(|(_, at)| at))
                .fold(f64::MAX, f64::min);
            let vacant = servers[..spare].iter().filter(|&&server| !is_up[server]).count();
            downtime += (next - now) * vacant as f64 / spare as f64;
            now = next;
            if let Some((role, _)) = switchover.take_if(|(_, at)| *at <= now) {
                servers.swap(role, spare);
            }
            if let Some(server) = changes.iter().position(|&at| at <= now) {
                is_up[server] = !is_up[server];
                let mean = if is_up[server] { self.lifetimes[server] * DAY } else { REPAIR };
                changes[server] = now + exponential(mean);
            }
            while self.has_failback && servers[spare] != spare && is_up[servers[spare]] {
                let own_role = servers[spare];
                servers.swap(own_role, spare);
                switchover = None;
            }
            switchover.take_if(|(role, _)| is_up[servers[*role]] || !is_up[servers[spare]]);
            if switchover.is_none() && is_up[servers[spare]] {
                let vacant = (0..spare).find(|&role| !is_up[servers[role]]);
                switchover = vacant.map(|role| (role, now + SWITCHOVER));
            }
        }
        downtime / YEARS
    }
}

/// Returns groups whose standby fails far less often, so that it matters which server is active.
fn groups() -> Vec<Group> {
    let mut groups = Vec::new();
    for (has_failback, shares_spool) in [(false, false), (true, false), (false, true), (true, true)]
    {
        for lifetimes in [&[6.0, 9.0, 40.0][..], &[5.0, 30.0]] {
            groups.push(Group { lifetimes, has_failback, shares_spool });
        }
    }
    groups
}

#[test]
fn runs_of_many_years_have_the_downtime_of_the_roles() {
    for group in first_if_quick(1, groups()) {
        let command = "compare office.toml --policy conventional --metric availability.weighted --replications 60 --json";
        let answer = TestDir::new(&group.scenario()).faxsim(command).json();
        let simulated = YEAR * (1.0 - answer["found"][0]["mean"].as_f64().unwrap());
        let expected = group.yearly_downtime();
        assert!((simulated / expected - 1.0).abs() < 0.1, "{group:?}: {simulated}, {expected}");
    }
}

#[test]
fn average_year_has_the_downtime_of_the_roles() {
    for group in first_if_quick(1, groups()) {
        let command = "failover office.toml --part s0 --replications 2 --json";
        let answer = TestDir::new(&group.scenario()).faxsim(command).json();
        let computed = YEAR * (1.0 - answer["year"]["weighted_availability"].as_f64().unwrap());
        let expected = group.yearly_downtime();
        assert!((computed / expected - 1.0).abs() < 0.04, "{group:?}: {computed}, {expected}");
    }
}
