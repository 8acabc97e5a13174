//! A site from a few numbers: what the numbers that nobody gave become, and the scenario that they make.

use std::fmt::Write as _;
use std::iter::once;
use std::path::Path;

use clap::Args;
use toml::{Table, Value};

use crate::cli::exit::{Exit, Failure};
use crate::report::format;
use crate::scenario::ScenarioWriter;

/// From the beginning of a call to its answer by a machine that lets it ring once: the mean delay until a trunk call rings
/// (5 s, ITU-T E.721), and a ring with its pause (5 s, E.180). Analogue modems wait 2 s for the dial tone, and dial ten digits in
/// another 2 s (registers S6 and S11).
const SETUP_TIME: &str = "10 s";

/// The share of a business day's faxes in the hour that begins then, in per cent.
const PROFILE: [(u8, u64); 13] = [
    (7, 2),
    (8, 7),
    (9, 12),
    (10, 13),
    (11, 12),
    (12, 7),
    (13, 8),
    (14, 11),
    (15, 11),
    (16, 9),
    (17, 5),
    (18, 2),
    (19, 1),
];
/// A line for each page a minute in the busiest hour (R. Wildes, Rightsizing your fax server, Dialogic, 2018): so many
/// pages a day of this profile.
const PAGES_A_LINE: f64 = 60.0 / 0.13;
/// The most lines that a server has.
const MOST_LINES: u32 = 10_000;
/// Pages of a fax on average where nobody says.
const PAGES: f64 = 2.0;
/// What most sites want of their lines.
const TARGET: &str = "outgoing.within(5 min) >= 95 %";
/// What callers want of them.
const GET_THROUGH: &str = "calls.incoming.answered.busiest_hour >= 99 %";
/// The name of the fault that can be switched on.
const FAULT: &str = "outage";
/// The name of the trunk.
const TRUNK: &str = "trunk";
/// The name of the server, or of the group of them.
const SERVER: &str = "fax";

/// Site parameters
#[derive(Clone, Debug, Args)]
pub(super) struct Numbers {
    /// Number of fax servers
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
    servers: Option<u32>,
    /// Total number of lines across all servers
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000_000))]
    lines: Option<u32>,
    /// Number of channels on the SIP trunk, PRI or BRI that all servers share
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
    channels: Option<u32>,
    /// Outgoing faxes per business day, such as 3000/day
    #[arg(long, value_name = "N/day", value_parser = faxes)]
    faxes: Option<u64>,
    /// Incoming faxes per business day
    #[arg(long, value_name = "N/day", value_parser = faxes)]
    received: Option<u64>,
    /// Mean pages per fax, such as 2.5
    #[arg(long, value_name = "N", value_parser = pages)]
    pages: Option<f64>,
}

/// A number of faxes a day.
fn faxes(text: &str) -> Result<u64, String> {
    const MOST: u64 = 10_000_000;
    let (number, unit) = text.split_once('/').unwrap_or((text, "day"));
    let number = number.trim().parse().ok().filter(|number| (1..=MOST).contains(number));
    match (number, unit.trim()) {
        (Some(number), "day" | "d") => Ok(number),
        (Some(number), _) => Err(format!(
            "give the volume per day, such as {number}/day; the scenario spreads it over business hours"
        )),
        (None, _) => Err(format!("expected a whole number from 1 to {MOST}, such as 3000/day")),
    }
}

/// A mean number of pages.
fn pages(text: &str) -> Result<f64, String> {
    let number = text.parse().ok().filter(|number| (1.0..=1_000.0).contains(number));
    number.ok_or_else(|| "expected a number from 1 to 1000, such as 2.5".to_owned())
}

/// How many lines take so many faxes a day by the rule of thumb.
fn by_rule(faxes: u64, pages: f64) -> u32 {
    (faxes as f64 * pages / PAGES_A_LINE).ceil() as u32
}

/// A site with every number that its scenario needs.
pub(super) struct Site {
    servers: u32,
    lines: u32,
    /// Of the trunk that they share, if they do.
    channels: Option<u32>,
    /// Faxes a day that are sent, and that are received.
    faxes: u64,
    received: u64,
    pages: f64,
    /// What nobody gave.
    assumed: Vec<&'static str>,
}

impl Numbers {
    /// The site that has them; `None` where there are none.
    pub(super) fn site(&self) -> Result<Option<Site>, Failure> {
        let Self { servers, lines, channels, faxes, received, pages } = *self;
        let is_none = servers.or(lines).or(channels).is_none() && faxes.or(received).is_none();
        if is_none && pages.is_none() {
            return Ok(None);
        }
        let given = [
            ("servers", servers.is_some()),
            ("lines", lines.or(channels).is_some()),
            ("faxes", faxes.or(received).is_some()),
            ("pages", pages.is_some()),
        ];
        let assumed = given.into_iter().filter(|(_, is_given)| !is_given);
        let servers = servers.unwrap_or(1);
        let pages = pages.unwrap_or(PAGES);
        let given = faxes.or(received).map(|_| faxes.unwrap_or(0) + received.unwrap_or(0));
        let lines = lines.unwrap_or_else(|| match (channels, given) {
            // Each server can use all channels.
            (Some(channels), _) => channels * servers,
            (None, Some(faxes)) => by_rule(faxes, pages).max(servers),
            (None, None) => servers * 4,
        });
        let wrong = |message: String| Err(Failure::new(Exit::Usage, message));
        if lines < servers {
            return wrong(format!(
                "each of the {servers} servers needs a line, but --lines is {lines}; use --lines {servers} or more"
            ));
        }
        if lines.div_ceil(servers) > MOST_LINES {
            return wrong(format!(
                "{lines} lines exceed the limit of {MOST_LINES} per server with --servers {servers}; raise --servers"
            ));
        }
        let at_once = channels.map_or(lines, |channels| channels.min(lines));
        let faxes = match given {
            Some(_) => faxes.unwrap_or(0),
            None => (f64::from(at_once) * PAGES_A_LINE / pages) as u64,
        };
        let received = received.unwrap_or(0);
        let assumed = assumed.map(|(name, _)| name).collect();
        Ok(Some(Site { servers, lines, channels, faxes, received, pages, assumed }))
    }
}

impl Site {
    /// The site in a few words.
    fn title(&self) -> String {
        let Self { servers, lines, channels, faxes, received, .. } = self;
        let several = |number: u64, one: &str, many: &str| match number {
            1 => format!("1 {one}"),
            _ => format!("{number} {many}"),
        };
        let servers = several((*servers).into(), "fax server", "fax servers");
        let lines = match channels {
            Some(channels) => format!("on {}", several((*channels).into(), "channel", "channels")),
            None => format!("with {}", several((*lines).into(), "line", "lines")),
        };
        let faxes = match (faxes, received) {
            (faxes, 0) => several(*faxes, "fax", "faxes"),
            (0, received) => format!("{} received", several(*received, "fax", "faxes")),
            (faxes, received) => {
                format!("{} sent and {received} received", several(*faxes, "fax", "faxes"))
            }
        };
        format!("{servers} {lines}, {faxes} a day")
    }

    /// Its scenario.
    pub(super) fn scenario(&self) -> String {
        let mut draft = ScenarioWriter::default();
        let mut about = format!("{}.", self.title());
        if !self.assumed.is_empty() {
            let _ = write!(about, " Assumed because not specified: {}.", self.assumed.join(", "));
        }
        about += "\n`faxsim explain` prints every key with its value and source.";
        draft.comment(&about);
        draft
            .key("title", self.title())
            .key_with_note(
                "rules",
                "conventional",
                "standalone servers; \"hardened\" adds load sharing",
            )
            .key_with_note("start", "Mon 00:00", "day and time at which the run starts")
            .key_with_note("length", "1 d", "simulated duration")
            .key_with_note(
                "setup-time",
                SETUP_TIME,
                "call setup: 5 s until ringing, plus one ring; about 14 s with analogue modems",
            );
        if self.servers > 1 {
            draft.key_with_note(
                "failover",
                true,
                "clients and incoming calls fail over to another server",
            );
            draft.table(&["settings", "hardened"]).key_with_note(
                "ask-in-turn",
                true,
                "queued faxes take turns asking peers for a line, instead of each polling",
            );
        }
        self.write_servers(&mut draft);
        if let Some(channels) = self.channels {
            draft
                .comment("All servers share one trunk to the PSTN.")
                .table(&["trunks", TRUNK])
                .key_with_note("channels", channels, "SIP trunk channels or ISDN B channels");
        }
        draft
            .comment("All remote fax machines, as one group.")
            .table(&["facsimiles", "remote"])
            .key_with_note("lines", 10_000, "enough that calls never compete for a remote line")
            .key_with_note("modem", "14400 V.17", "")
            .key("ecm", true)
            .key("coding", "MMR")
            .key_with_note("busy", 0.05, "probability that the far end is busy (assumed)");
        draft
            .table(&["documents", "letter"])
            .key_with_note(
                "pages",
                vec!["itu1", "itu4", "itu5"],
                "ITU-T test charts: a letter, dense text, a technical paper",
            )
            .key("resolution", "fine");
        if self.pages > 1.0 {
            let geometric = Table::from_iter([("geometric".to_owned(), number(self.pages))]);
            draft.key_with_note(
                "count",
                geometric,
                "mean page count; each page is drawn from the list",
            );
        } else {
            draft.key_with_note("count", 1, "one page, drawn from the list");
        }
        let mut about = "The daily traffic profile is an assumption: two peaks, with 13 % of the day's faxes in the busy hour."
            .to_owned();
        if self.received == 0 {
            about += " Incoming faxes also occupy lines. To add them, copy this table and set from = \"remote\".";
        }
        let traffic = [("sent", None, self.faxes), ("received", Some("remote"), self.received)];
        for (name, from, faxes) in traffic.into_iter().filter(|(.., faxes)| *faxes > 0) {
            if !about.is_empty() {
                draft.comment(&std::mem::take(&mut about));
            }
            draft.array_table("traffic").key("name", name);
            if let Some(from) = from {
                draft.key_with_note(
                    "from",
                    from,
                    "callers retry up to 3 times after a busy signal",
                );
            }
            draft.key("stages", stages(faxes)).key("every", "day");
        }
        let first = if self.servers > 1 { format!("{SERVER}1") } else { SERVER.to_owned() };
        draft
            .comment(&format!(
                "To simulate a server failure in the busy hour, run with --set {FAULT}.active=true."
            ))
            .array_table("faults")
            .key("name", FAULT)
            .key("active", false)
            .key("part", first)
            .key("at", "10:30")
            .key("repair-after", "4 h");
        draft.finish()
    }

    /// What to type next, for its scenario in the file at `path`.
    pub(super) fn next(&self, path: &Path) -> String {
        let file = format::path_argument(path);
        let day = format!("{file}: {}\n\nSimulate a day:\n  faxsim run {file}\n", self.title());
        if self.channels.is_some() || self.lines.is_multiple_of(self.servers) {
            let what = if self.channels.is_some() { "channels" } else { "lines" };
            return format!(
                "{day}Find out how many {what} are needed:\n  faxsim plan {file} --report answer\n"
            );
        }
        let by_rule = by_rule(self.faxes + self.received, self.pages);
        let most = (2 * by_rule / self.servers).max(self.lines / self.servers);
        let targets = [(self.received, GET_THROUGH), (self.faxes, TARGET)];
        let targets = targets.iter().filter(|(faxes, _)| *faxes > 0);
        let targets = targets.fold(String::new(), |all, (_, it)| all + "--target \"" + it + "\" ");
        format!(
            "{day}Find out how many lines each server needs:\n  faxsim plan {file} {targets}--choose \
             {SERVER}.lines=1..{}\n",
            most.clamp(8, MOST_LINES),
        )
    }

    /// The servers: a group of like ones, and one by one those that have a line more.
    fn write_servers(&self, draft: &mut ScenarioWriter) {
        let Self { servers, lines, .. } = *self;
        let (each, more) = (lines / servers, lines % servers);
        if servers > 1 {
            let mut about = format!(
                "{servers} servers, {SERVER}1 to {SERVER}{servers}, each with its own clients."
            );
            if more > 0 {
                let first = if more == 1 {
                    "the first has".to_owned()
                } else {
                    format!("the first {more} have")
                };
                let _ = write!(
                    about,
                    " {lines} lines do not divide evenly, so {first} one extra line, set separately below. \
                     Remove each override to make all servers equal."
                );
            }
            draft.comment(&about);
        }
        draft.table(&["servers", SERVER]);
        if servers > 1 {
            draft.key("count", servers);
        }
        let whose = match (self.channels, servers) {
            (Some(_), _) => "concurrent calls, up to the trunk's channels",
            (None, 1) => "PSTN lines",
            (None, _) => "PSTN lines per server",
        };
        draft
            .key_with_note("lines", each, whose)
            .key_with_note("storage", "20 GiB", "spool for faxes in progress (assumed)")
            .key_with_note(
                "imaging-rate",
                "400 Mbit/s",
                "rendering and encoding speed, in bitmap data (assumed)",
            );
        for server in 1..=more {
            draft.table(&["servers", &format!("{SERVER}{server}")]).key("lines", each + 1);
        }
    }
}

/// The rates of a day with so many faxes.
fn stages(faxes: u64) -> Vec<Value> {
    let end = PROFILE[PROFILE.len() - 1].0 + 1;
    let stage = |(hour, share): (u8, u64)| {
        let (whole, hundredths) = (faxes * share / 100, faxes * share % 100);
        let rate = format!("{whole}.{hundredths:02}");
        let rate = rate.trim_end_matches('0').trim_end_matches('.');
        let keys = [("at", format!("{hour:02}:00")), ("rate", format!("{rate} /h"))];
        Value::Table(
            keys.map(|(key, value)| (key.to_owned(), Value::from(value))).into_iter().collect(),
        )
    };
    PROFILE.into_iter().chain(once((end, 0))).map(stage).collect()
}

/// A number as people write it.
fn number(number: f64) -> Value {
    if number.fract() == 0.0 { Value::from(number as i64) } else { Value::from(number) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_has_all_its_faxes() {
        assert_eq!(PROFILE.iter().map(|(_, share)| share).sum::<u64>(), 100);
        let busiest = PROFILE.iter().map(|(_, share)| share).max().unwrap();
        assert!((PAGES_A_LINE * *busiest as f64 / 100.0 - 60.0).abs() < 1e-9);
    }
}
