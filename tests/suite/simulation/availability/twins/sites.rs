//! Generates sites with one fault, from light load up to 90 % of their lines.

use std::fmt::Write as _;

use faxsim::internals::engine::RandomStream;

use super::super::{pick, stream};

/// The mean holding time of a line for one fax.
const CALL_SECONDS: f64 = 90.0;

/// How the fault of a site happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Schedule {
    /// Once, in eight hours of steady traffic.
    Once,
    /// Once, on the second of three days with office hours.
    SecondDay,
    /// Again and again at random, for two days.
    Random,
    /// Once, without a repair.
    ForGood,
}

pub(super) struct Site {
    /// The scenario without the fault.
    pub(super) twin: String,
    pub(super) fault: String,
    pub(super) length_s: f64,
}

pub(super) fn generate(seed: u64, schedule: Schedule) -> Site {
    let random = &mut stream(seed);
    let hours = match schedule {
        Schedule::Once | Schedule::ForGood => 8,
        Schedule::SecondDay => 72,
        Schedule::Random => 48,
    };
    let server_count = 1 + random.below(4);
    let mut twin = format!(
        "seed = {seed}\nlength = '{hours} h'\nfailover = {}\nfailover-time = '{} s'\n\
         documents.letter = {{ pages = ['itu1'], holding-time = {{ uniform = ['30 s', '150 s'] }} }}\n\
         facsimiles.remote = {{ lines = 200, busy = {} }}\n\
         lans = {{ north = {{}}, south = {{}} }}\nbridges.wan.joins = ['north', 'south']\n\
         trunks.sip.channels = 30\nfailure-domains.room.parts = ['s0', 'north']\n",
        pick(&[true, false], random),
        pick(&[0, 20, 90], random),
        pick(&[0.0, 0.05], random),
    );
    if schedule == Schedule::SecondDay {
        twin.insert_str(0, "start = 'Mon 00:00'\n");
    }
    for server in 0..server_count {
        add_server(&mut twin, server, schedule, random);
    }
    let fault = fault(server_count, schedule, random);
    Site { twin, fault, length_s: f64::from(hours * 3_600) }
}

/// Adds a server with its own outgoing traffic, and perhaps with callers.
fn add_server(text: &mut String, server: u32, schedule: Schedule, random: &mut RandomStream) {
    let lines = 1 + random.below(4);
    let lan = ["north", "south"][server as usize % 2];
    let _ = writeln!(text, "[servers.s{server}]\nlines = {lines}\nlan = '{lan}'");
    let load = 0.2 + 0.7 * random.unit_open();
    let faxes_per_hour = load * f64::from(lines) * 3_600.0 / CALL_SECONDS;
    let incoming_share = pick(&[0.0, 0.3], random);
    let sources = [
        (format!("from = 's{server}'"), 1.0 - incoming_share),
        (format!("from = 'remote'\nto = 's{server}'"), incoming_share),
    ];
    for (ends, share) in sources.into_iter().filter(|(_, share)| *share > 0.0) {
        let rate = faxes_per_hour * share;
        let arrivals = if schedule == Schedule::SecondDay {
            office_hours(rate)
        } else {
            format!("rate = '{rate:.2} /h'")
        };
        let _ = writeln!(text, "[[traffic]]\n{ends}\n{arrivals}");
    }
}

/// Returns the stages of three days with this `rate` from 08:00 to 17:00, and a tenth of it at night.
fn office_hours(rate: f64) -> String {
    let mut stages = vec![format!("{{ at = '0 h', rate = '{:.2} /h' }}", rate / 10.0)];
    for day in 0..3 {
        for (hour, rate) in [(8, rate), (17, rate / 10.0)] {
            stages.push(format!("{{ at = '{} h', rate = '{rate:.2} /h' }}", 24 * day + hour));
        }
    }
    format!("stages = [{}]", stages.join(", "))
}

fn fault(server_count: u32, schedule: Schedule, random: &mut RandomStream) -> String {
    let server = format!("s{}", random.below(server_count));
    let mut kinds = vec![
        format!("'{server}'"),
        format!("'{server}.modem'"),
        format!("'{server}.disk'"),
        format!("'{server}.imaging'"),
        format!("'{server}.imaging'\nslows-to = 0.002"),
        format!("'{server}.line'"),
        format!("'{server}.line'\nhangs = true"),
        format!("'{server}.hook'"),
        "'sip'".to_owned(),
        "'sip'\nhangs = true".to_owned(),
        "'north'".to_owned(),
        "'wan'".to_owned(),
        "'room'".to_owned(),
    ];
    if schedule != Schedule::ForGood {
        kinds.push(format!("'{server}'\nhangs = true"));
    }
    let part = pick(&kinds, random);
    let start = 90 + random.below(90);
    let minutes = 10 + random.below(70);
    let when = match schedule {
        Schedule::Once => format!("at = '{start} min'\nrepair-after = '{minutes} min'"),
        Schedule::SecondDay => {
            format!("at = '{} min'\nrepair-after = '{minutes} min'", 31 * 60 + start)
        }
        Schedule::Random => {
            format!("mean-time-to-failure = '8 h'\nmean-time-to-repair = '{} min'", minutes / 2)
        }
        Schedule::ForGood => format!("at = '{start} min'"),
    };
    format!("[[faults]]\npart = {part}\n{when}\n")
}
