//! Generates a site's scenario from a few parameters, with defaults for those that the user omits.

use std::fmt::Write as _;
use std::path::Path;

use clap::Args;
use toml::{Table, Value};

use crate::base::units::EventRate;
use crate::base::units::spellings::{explain_comma, find_unit};
use crate::base::words::by_count;
use crate::cli::exit::{Exit, Failure};
use crate::report::format;
use crate::scenario::ScenarioWriter;
use crate::scenario::sections::working_day::BUSY_HOUR_FRACTION;

/// The pages per day that one line handles, by the rule of thumb of one line for each page per
/// minute in the busy hour (R. Wildes, Rightsizing your fax server, Dialogic, 2018). That is 60
/// pages in the busy hour.
const DAILY_PAGES_PER_LINE: f64 = 60.0 / BUSY_HOUR_FRACTION;
const MAX_LINES_PER_SERVER: u32 = 10_000;
/// The default mean number of pages per fax.
const DEFAULT_PAGES: f64 = 2.0;
/// A typical service target for outgoing faxes.
const OUTGOING_TARGET: &str = "outgoing.within(5 min) >= 95 %";
/// A typical service target for incoming calls.
const INCOMING_TARGET: &str = "calls.incoming.answered.busiest_hour >= 99 %";
/// The name of the inactive fault that the user can enable.
const FAULT_NAME: &str = "outage";
const TRUNK_NAME: &str = "trunk";
/// The name of the server, or of the server group.
const SERVER_NAME: &str = "fax";

/// Site parameters
#[derive(Clone, Debug, Args)]
pub(super) struct SiteArguments {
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
    #[arg(long, value_name = "N/day", value_parser = parse_daily_faxes)]
    faxes: Option<u64>,
    /// Incoming faxes per business day
    #[arg(long, value_name = "N/day", value_parser = parse_daily_faxes)]
    received: Option<u64>,
    /// Mean pages per fax, such as 2.5
    #[arg(long, value_name = "N", value_parser = parse_pages)]
    pages: Option<f64>,
}

/// Parses a daily fax volume, such as `3000/day`.
fn parse_daily_faxes(text: &str) -> Result<u64, String> {
    const MAX_FAXES: u64 = 10_000_000;
    if let Some(message) = explain_comma(text) {
        return Err(message);
    }
    let (number, unit) =
        text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    let is_daily =
        unit.is_empty() || matches!(find_unit::<EventRate>(unit.trim()), Some(("/d", _)));
    match number.parse() {
        Ok(number @ 1..=MAX_FAXES) if is_daily => Ok(number),
        Ok(1..=MAX_FAXES) if !unit.starts_with('.') => Err(
            "convert the volume to faxes per business day, and write it as in 3000/day; the scenario \
             spreads it over business hours"
                .to_owned(),
        ),
        _ => Err(format!("expected a whole number from 1 to {MAX_FAXES}, such as 3000/day")),
    }
}

/// Parses a mean number of pages.
fn parse_pages(text: &str) -> Result<f64, String> {
    let number = text.parse().ok().filter(|number| (1.0..=1_000.0).contains(number));
    let expected = || "expected a number from 1 to 1000, such as 2.5".to_owned();
    number.ok_or_else(|| explain_comma(text).unwrap_or_else(expected))
}

/// Returns the number of lines that the rule of thumb gives for `faxes` per day, of `pages` pages
/// each.
fn rule_of_thumb_lines(faxes: u64, pages: f64) -> u32 {
    (faxes as f64 * pages / DAILY_PAGES_PER_LINE).ceil() as u32
}

/// A site's parameters, with all defaults filled in.
pub(super) struct SiteParameters {
    servers: u32,
    /// The total over all servers.
    lines: u32,
    /// The channels of the servers' shared trunk, if there is one.
    channels: Option<u32>,
    /// Outgoing faxes per day.
    sent: u64,
    /// Incoming faxes per day.
    received: u64,
    /// Mean pages per fax.
    pages: f64,
    /// The names of the parameters that the user did not specify.
    assumed: Vec<&'static str>,
}

impl SiteArguments {
    /// Fills in the defaults and validates the result. Returns `None` if no site option was given.
    pub(super) fn resolve(&self) -> Result<Option<SiteParameters>, Failure> {
        let Self { servers, lines, channels, faxes, received, pages } = *self;
        let lacks_counts = servers.or(lines).or(channels).is_none() && faxes.or(received).is_none();
        if lacks_counts && pages.is_none() {
            return Ok(None);
        }
        let parameters_given = [
            ("servers", servers.is_some()),
            ("lines", lines.or(channels).is_some()),
            ("faxes", faxes.or(received).is_some()),
            ("pages", pages.is_some()),
        ];
        let assumed = parameters_given.into_iter().filter(|(_, is_given)| !is_given);
        let servers = servers.unwrap_or(1);
        let pages = pages.unwrap_or(DEFAULT_PAGES);
        let total_faxes = faxes.or(received).map(|_| faxes.unwrap_or(0) + received.unwrap_or(0));
        let lines = lines.unwrap_or_else(|| match (channels, total_faxes) {
            // Each server can use all channels, with a quarter more lines for turnaround.
            (Some(channels), _) => {
                (channels + channels.div_ceil(4)).min(MAX_LINES_PER_SERVER.max(channels)) * servers
            }
            (None, Some(faxes)) => rule_of_thumb_lines(faxes, pages).max(servers),
            (None, None) => servers * 4,
        });
        let invalid = |message: String| Err(Failure::new(Exit::Usage, message));
        if lines < servers {
            return invalid(format!(
                "each of the {servers} servers needs a line, but --lines is {lines}; use --lines {servers} or more"
            ));
        }
        if lines.div_ceil(servers) > MAX_LINES_PER_SERVER {
            return invalid(format!(
                "{lines} lines exceed the limit of {MAX_LINES_PER_SERVER} per server with --servers {servers}; raise --servers"
            ));
        }
        let concurrent_calls = channels.map_or(lines, |channels| channels.min(lines));
        let sent = match total_faxes {
            Some(_) => faxes.unwrap_or(0),
            // No volume was given, so assume as many faxes as the lines handle by the rule of
            // thumb.
            None => (f64::from(concurrent_calls) * DAILY_PAGES_PER_LINE / pages) as u64,
        };
        let received = received.unwrap_or(0);
        let assumed = assumed.map(|(name, _)| name).collect();
        Ok(Some(SiteParameters { servers, lines, channels, sent, received, pages, assumed }))
    }
}

impl SiteParameters {
    /// Describes the site in one line.
    fn title(&self) -> String {
        let Self { servers, lines, channels, sent, received, .. } = self;
        let pluralize = |number: u64, singular: &str, plural: &str| {
            format!("{number} {}", by_count(number, singular, plural))
        };
        let servers_text = pluralize((*servers).into(), "fax server", "fax servers");
        let capacity_text = match channels {
            Some(channels) => {
                format!("on {}", pluralize((*channels).into(), "channel", "channels"))
            }
            None => format!("with {}", pluralize((*lines).into(), "line", "lines")),
        };
        let volume_text = match (sent, received) {
            (faxes, 0) => pluralize(*faxes, "fax", "faxes"),
            (0, received) => format!("{} received", pluralize(*received, "fax", "faxes")),
            (faxes, received) => {
                format!("{} sent and {received} received", pluralize(*faxes, "fax", "faxes"))
            }
        };
        format!("{servers_text} {capacity_text}, {volume_text} a day")
    }

    /// Generates the text of the scenario file.
    pub(super) fn to_toml(&self) -> String {
        let mut writer = ScenarioWriter::default();
        let mut comment = format!("{}.", self.title());
        if !self.assumed.is_empty() {
            let _ = write!(comment, " Assumed because not specified: {}.", self.assumed.join(", "));
        }
        comment += "\n`faxsim explain` prints every key with its value and source.";
        comment += "\nFor your own targets, add a line such as `targets = [\"calls.incoming.answered >= 99.5 %\"]`.";
        writer.comment(&comment);
        writer.key("title", self.title());
        if self.servers > 1 {
            writer.key_with_note(
                "failover",
                true,
                "clients and incoming calls fail over to another server (assumed)",
            );
        }
        self.write_servers(&mut writer);
        if let Some(channels) = self.channels {
            writer
                .comment("All servers share one trunk to the PSTN.")
                .table(&["trunks", TRUNK_NAME])
                .key_with_note("channels", channels, "SIP trunk channels or ISDN B channels");
        }
        writer
            .comment("All remote fax machines, as one group.")
            .table(&["facsimiles", "remote"])
            .key_with_note("busy", 0.05, "probability that the far end is busy (assumed)");
        self.write_document(&mut writer);
        let mut comment = "A rate per day follows an assumed working day, with 13 % of the faxes in the busy hour. For your own day, use `stages`."
            .to_owned();
        if self.received == 0 {
            comment += " Incoming faxes also occupy lines. To add them, copy this table and set from = \"remote\".";
        }
        // Each entry is (name, calling fax machines if the traffic is incoming, faxes per day).
        let traffic = [("sent", None, self.sent), ("received", Some("remote"), self.received)];
        for (name, from, faxes) in traffic.into_iter().filter(|(.., faxes)| *faxes > 0) {
            if !comment.is_empty() {
                writer.comment(&std::mem::take(&mut comment));
            }
            writer.array_table("traffic").key("name", name);
            if let Some(from) = from {
                writer.key_with_note(
                    "from",
                    from,
                    "callers retry up to 3 times after a busy signal",
                );
            }
            writer.key("rate", format!("{faxes}/day"));
        }
        let first_server =
            if self.servers > 1 { format!("{SERVER_NAME}1") } else { SERVER_NAME.to_owned() };
        writer
            .comment(&format!(
                "To simulate a server failure in the busy hour, run with --set {FAULT_NAME}.active=true."
            ))
            .array_table("faults")
            .key("name", FAULT_NAME)
            .key("active", false)
            .key("part", first_server)
            .key("at", "10:30")
            .key("repair-after", "4 h");
        writer.finish()
    }

    fn write_document(&self, writer: &mut ScenarioWriter) {
        writer.table(&["documents", "letter"]).key_with_note("resolution", "fine", "(assumed)");
        if self.pages <= 1.0 {
            writer.key_with_note("count", 1, "pages per fax");
        } else if self.pages.to_bits() != DEFAULT_PAGES.to_bits() {
            let geometric = Table::from_iter([("geometric".to_owned(), toml_number(self.pages))]);
            writer.key_with_note("count", geometric, "mean number of pages per fax");
        }
    }

    /// Formats the commands to try next on the scenario file at `path`.
    pub(super) fn next_steps(&self, path: &Path) -> String {
        let file = format::path_argument(path);
        let intro = format!("{file}: {}\n\nSimulate a day:\n  faxsim run {file}\n", self.title());
        // `faxsim plan` needs no `--choose` if it sizes a trunk, or servers with equal numbers of
        // lines.
        if self.channels.is_some() || self.lines.is_multiple_of(self.servers) {
            let resource = if self.channels.is_some() { "channels" } else { "lines" };
            return format!(
                "{intro}Find out how many {resource} are needed:\n  faxsim plan {file} --report answer\n"
            );
        }
        let estimate = rule_of_thumb_lines(self.sent + self.received, self.pages);
        // Search up to twice the estimate per server, and at least up to the current number of
        // lines.
        let max_lines = (2 * estimate / self.servers).max(self.lines / self.servers);
        let targets = [(self.received, INCOMING_TARGET), (self.sent, OUTGOING_TARGET)];
        let targets = targets.iter().filter(|(faxes, _)| *faxes > 0);
        let target_args =
            targets.fold(String::new(), |args, (_, target)| args + "--target \"" + target + "\" ");
        format!(
            "{intro}Find out how many lines each server needs:\n  faxsim plan {file} {target_args}--choose \
             {SERVER_NAME}.lines=1..{}\n",
            max_lines.clamp(8, MAX_LINES_PER_SERVER),
        )
    }

    /// Writes the servers as one group of identical servers, with an override for each one that has
    /// an extra line.
    fn write_servers(&self, writer: &mut ScenarioWriter) {
        let Self { servers, lines, .. } = *self;
        let lines_per_server = lines / servers;
        let remainder = lines % servers;
        if servers > 1 {
            let mut comment = format!(
                "{servers} servers, {SERVER_NAME}1 to {SERVER_NAME}{servers}, each with its own clients."
            );
            if remainder > 0 {
                let subject = if remainder == 1 {
                    "the first has".to_owned()
                } else {
                    format!("the first {remainder} have")
                };
                let _ = write!(
                    comment,
                    " {lines} lines do not divide evenly, so {subject} one extra line, set separately below. \
                     Remove each override to make all servers equal."
                );
            }
            writer.comment(&comment);
        }
        writer.table(&["servers", SERVER_NAME]);
        if servers > 1 {
            writer.key("count", servers);
        }
        let lines_note = match (self.channels, servers) {
            (Some(_), _) => "ports; one in turnaround is busy, but takes no channel",
            (None, 1) => "PSTN lines",
            (None, _) => "PSTN lines per server",
        };
        writer.key_with_note("lines", lines_per_server, lines_note);
        for server in 1..=remainder {
            writer
                .table(&["servers", &format!("{SERVER_NAME}{server}")])
                .key("lines", lines_per_server + 1);
        }
    }
}

/// Converts `number` to a TOML value, as an integer if it has no fractional part.
fn toml_number(number: f64) -> Value {
    if number.fract() == 0.0 { Value::from(number as i64) } else { Value::from(number) }
}
