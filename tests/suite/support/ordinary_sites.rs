//! Generates ordinary sites: two to four servers on one or two LANs, which send and receive from 08:00 to 17:00.
//! The busy hour offers 0.3 to 0.9 erlang per line, unevenly spread. A quarter have a mailing, and odd seeds an outage.
//! Every second pair of seeds has a trunk with fewer channels than the servers have lines.

use std::fmt::Write as _;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

/// The faxes that one line carries in an hour, at about 105 s each.
const FAXES_PER_ERLANG: f64 = 3_600.0 / 105.0;
/// The traffic of each hour from 08:00, as a fraction of the busy hour's.
const OFFICE_DAY: [f64; 10] = [0.55, 0.9, 1.0, 0.9, 0.55, 0.6, 0.85, 0.85, 0.7, 0.0];
const STEADY_DAY: [f64; 10] = [1.0, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0, 0.0];

struct SiteWriter {
    random: ChaCha8Rng,
    /// The lines of each server.
    lines: Vec<u32>,
    has_branch: bool,
    text: String,
}

/// Returns the scenario file of the site with this `seed`.
pub(crate) fn generate(seed: u64) -> String {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let has_branch = random.random_bool(0.4);
    let mut writer = SiteWriter { random, lines: Vec::new(), has_branch, text: String::new() };
    writer.choose_lines();
    writer.write_equipment();
    let erlang_per_line = 0.3 + 0.1 * (seed % 7) as f64;
    writer.write_traffic(erlang_per_line);
    if seed % 2 == 1 {
        writer.write_outage();
    }
    if has_trunk(seed) {
        writer.write_trunk(erlang_per_line);
    }
    writer.text
}

pub(crate) const fn has_trunk(seed: u64) -> bool {
    seed % 4 >= 2
}

impl SiteWriter {
    fn choose<T: Copy>(&mut self, values: &[T]) -> T {
        *values.choose(&mut self.random).unwrap()
    }

    fn choose_lines(&mut self) {
        let servers = self.choose(&[2, 2, 3, 3, 4]);
        self.lines = if self.random.random_bool(0.4) {
            vec![self.choose(&[4, 4, 6, 8]); servers]
        } else {
            (0..servers).map(|_| self.choose(&[2, 4, 4, 6, 8])).collect()
        };
        self.lines.sort_by(|first, second| second.cmp(first));
    }

    fn write_equipment(&mut self) {
        let failover = self.random.random_bool(0.6);
        let busy = self.choose(&[0.0, 0.05, 0.1]);
        self.text = format!(
            "start = 'Mon 08:00'\nlength = '13 h'\nfailover = {failover}\nfacsimiles.remote.busy = {busy:?}\n\
             documents.letter = {{ pages = ['itu1', 'itu4', 'itu5'], resolution = 'fine', count = {{ geometric = 2.5 }} }}\n\
             lans.main.rate = '1 Gbit/s'\n"
        );
        if self.has_branch {
            let rate = self.choose(&[10, 100]);
            writeln!(
                self.text,
                "lans.branch.rate = '1 Gbit/s'\n\
                 bridges.wan = {{ joins = ['main', 'branch'], rate = '{rate} Mbit/s', delay = '15 ms' }}"
            )
            .unwrap();
        }
        let shares_number = self.random.random_bool(0.25);
        let number = if shares_number { ", number = 'shared'" } else { "" };
        let mut names = Vec::new();
        for (server, lines) in self.lines.iter().enumerate() {
            let lan =
                if self.has_branch && server + 1 == self.lines.len() { "branch" } else { "main" };
            writeln!(
                self.text,
                "servers.fax{server} = {{ lan = '{lan}', lines = {lines}, profile = 'hylafax', disk = '20 GiB' }}\n\
                 clients.desk{server} = {{ server = 'fax{server}'{number} }}"
            )
            .unwrap();
            names.push(format!("fax{server}"));
        }
        if shares_number {
            let routing = self.choose(&["ordered", "round-robin"]);
            writeln!(
                self.text,
                "load-balancers.shared = {{ servers = {names:?}, routing = '{routing}' }}"
            )
            .unwrap();
        }
    }

    /// Returns each server's share of some traffic: in proportion to its lines, times one of the `factors`.
    fn uneven_shares(&mut self, factors: &[f64]) -> Vec<f64> {
        let mut weights = Vec::new();
        for server in 0..self.lines.len() {
            weights.push(f64::from(self.lines[server]) * self.choose(factors));
        }
        let total: f64 = weights.iter().sum();
        weights.iter().map(|weight| weight / total).collect()
    }

    fn write_traffic(&mut self, erlang_per_line: f64) {
        let all_lines = f64::from(self.lines.iter().sum::<u32>());
        let peak_rate = erlang_per_line * all_lines * FAXES_PER_ERLANG;
        let day = self.choose(&[OFFICE_DAY, OFFICE_DAY, STEADY_DAY]);
        let mut incoming: f64 = self.choose(&[0.1, 0.2, 0.2, 0.35, 0.5]);
        let mut receivers = self.uneven_shares(&[0.5, 1.0, 1.0, 1.5]);
        let has_one_public_number = self.random.random_bool(0.3);
        if has_one_public_number {
            receivers = vec![1.0];
            incoming = incoming.min(0.5 * f64::from(self.lines[0]) / all_lines);
        }
        for (server, share) in self.uneven_shares(&[0.5, 0.7, 1.0, 1.0, 1.5]).iter().enumerate() {
            self.write_source(
                &format!("from = 'desk{server}'"),
                peak_rate * (1.0 - incoming) * share,
                &day,
            );
        }
        for (server, share) in receivers.iter().enumerate() {
            self.write_source(
                &format!("from = 'remote'\nto = 'desk{server}'"),
                peak_rate * incoming * share,
                &day,
            );
        }
        if self.random.random_bool(0.25) {
            let server = self.random.random_range(0..self.lines.len());
            let batch = 20 * self.lines[server];
            writeln!(
                self.text,
                "[[traffic]]\nfrom = 'desk{server}'\nat = '13:00'\nbatch = {batch}\ndeadline = '2 h'\npriority = 200"
            )
            .unwrap();
        }
    }

    fn write_source(&mut self, route: &str, peak_rate: f64, day: &[f64]) {
        writeln!(self.text, "[[traffic]]\n{route}\nstages = [").unwrap();
        for (hour, fraction) in (8..).zip(day) {
            writeln!(
                self.text,
                "  {{ at = '{hour:02}:00', rate = '{:.1} /h' }},",
                peak_rate * fraction
            )
            .unwrap();
        }
        self.text += "]\n";
    }

    /// The trunk can carry the mean load of the busy hour.
    fn write_trunk(&mut self, erlang_per_line: f64) {
        let lines = self.lines.iter().sum::<u32>();
        let fraction = self.choose(&[0.5_f64, 0.65, 0.8]).max(erlang_per_line + 0.1);
        let channels = ((fraction * f64::from(lines)).ceil() as u32).min(lines - 1);
        writeln!(self.text, "[trunks.sip]\nchannels = {channels}").unwrap();
    }

    fn write_outage(&mut self) {
        // The largest server fails twice as often as another.
        let server = self.random.random_range(0..=self.lines.len()).saturating_sub(1);
        let part = match self.random.random_range(0..4 + u32::from(self.has_branch)) {
            0..3 => format!("fax{server}"),
            3 => format!("fax{server}.modem"),
            _ => "wan".to_owned(),
        };
        let hour = self.choose(&[10, 11, 14]);
        let minutes = self.choose(&[30, 60, 120]);
        writeln!(
            self.text,
            "[[faults]]\npart = '{part}'\nat = '{hour}:00'\nrepair-after = '{minutes} min'"
        )
        .unwrap();
    }
}
