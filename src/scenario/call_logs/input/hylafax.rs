//! Parses a row of HylaFAX's activity log, as described in the manual page xferfaxlog(5F):
//! tab-separated fields, with optionally quoted text.
//!
//! A row had 14 fields in 1996, and later versions have only appended to them: caller identities,
//! the job's owner and the T.30 DCS string (HylaFAX 4.2 and later, up to 19 fields) and `jobinfo`
//! (HylaFAX+, 20 fields). Other programs write this format too, but fill some fields differently.
//! For that reason, only the fields needed to replay the log in a simulation are parsed.

use super::dates;
use super::values::{self, CallStatus};
use super::words::trim_padding;
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::call::{CallOutcome, Direction};

const MIN_FIELDS: usize = 14;
/// The known record types other than `SEND`, `RECV` and `SUBMIT`.
const OTHER_KINDS: [&str; 6] = ["CALL", "POLL", "PAGE", "UNSENT", "PROXY", "KILLED"];
/// The label under which rows of an unknown record type are counted as skipped.
const UNKNOWN_KIND: &str = "others";
/// The reason in the `UNSENT` row of an expired job (`timeoutJob` in HylaFAX+'s `faxQueueApp.c++`).
/// Jobs that were removed, rejected or given up get such a row too, with other reasons.
const EXPIRY_REASON: &str = "kill time expired";
/// The largest page count that is accepted.
const MAX_PAGES: u32 = 10_000;

/// Zero-based indices of the fields that are parsed.
mod field {
    pub(crate) const DATE: usize = 0;
    pub(crate) const KIND: usize = 1;
    pub(crate) const COMMUNICATION_ID: usize = 2;
    pub(crate) const MODEM: usize = 3;
    pub(crate) const JOB: usize = 4;
    pub(crate) const SENDER: usize = 6;
    pub(crate) const NUMBER: usize = 7;
    pub(crate) const REMOTE_STATION_ID: usize = 8;
    pub(crate) const PAGES: usize = 10;
    /// `jobtime`: the duration of the attempt, including dialling.
    pub(crate) const JOB_TIME: usize = 11;
    pub(crate) const CONNECTION_TIME: usize = 12;
    pub(crate) const REASON: usize = 13;
    pub(crate) const JOB_INFO: usize = 19;
}

/// A parsed row of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Row<'l> {
    /// An attempt to send or receive a fax.
    Attempt(Attempt<'l>),
    /// The summary of an incoming call, whether or not it carried faxes. It is timed from the answer.
    Call(Attempt<'l>),
    /// The end of a job whose kill time has passed, with or without calls (HylaFAX+ only).
    Expired(Attempt<'l>),
    /// A job submission (HylaFAX+ only), with the job number and the time.
    Submitted(&'l str, Option<Date>),
    /// Any other row, with its record type and time.
    Other(&'static str, Option<Date>),
}

/// An attempt to send or receive a fax.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Attempt<'l> {
    /// The start time, if the row has one. HylaFAX logs it to the minute; other programs may add
    /// seconds.
    pub(crate) start: Option<Date>,
    pub(crate) direction: Direction,
    /// The number of the call. May be empty.
    pub(crate) communication_id: &'l str,
    pub(crate) modem: &'l str,
    /// The job number of a sent fax, or the file name of a received fax. May be empty.
    pub(crate) job: &'l str,
    /// The local end: the sender's address for a sent fax, or the called number for a received one.
    pub(crate) near: FieldText<'l>,
    /// The remote end: the number dialled for a sent fax, or the caller's station ID (TSI) for a
    /// received one.
    pub(crate) far: FieldText<'l>,
    /// Pages transferred in this attempt.
    pub(crate) pages: u32,
    /// The page count of the whole fax, if the row has one (`jobinfo` in HylaFAX+).
    pub(crate) total_pages: Option<u32>,
    /// The duration including dialling, if the row has one.
    pub(crate) duration: Option<Span>,
    /// The part of the duration in which the call was connected, if the row has one.
    pub(crate) connection_time: Option<Span>,
    pub(crate) outcome: CallOutcome,
}

/// The text of a field and its position in the line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FieldText<'l> {
    pub(crate) text: &'l str,
    /// The 1-based column, in characters.
    pub(crate) column: usize,
}

/// A parse error in a row, with the 1-based column at which it occurs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RowError {
    pub(crate) column: usize,
    pub(crate) message: String,
}

impl<'l> Row<'l> {
    pub(crate) fn parse(line: &'l str) -> Result<Self, RowError> {
        let fields = RowFields::new(line);
        if fields.0.len() == 1 {
            let message = "this row has no tabs; expected at least 14 tab-separated fields";
            return Err(RowError { column: 1, message: message.to_owned() });
        }
        match fields.text(field::KIND) {
            "SEND" => Attempt::parse(&fields, Direction::Outgoing).map(Self::Attempt),
            "RECV" => Attempt::parse(&fields, Direction::Incoming).map(Self::Attempt),
            "SUBMIT" => {
                let date = parse_date(fields.text(field::DATE)).unwrap_or(None);
                Ok(Self::Submitted(fields.text(field::JOB), date))
            }
            other => {
                let kind = parse_other_kind(other)
                    .map_err(|message| fields.error(field::KIND, &message))?;
                Ok(Self::parse_other(&fields, kind))
            }
        }
    }

    /// Parses a row of one of the `OTHER_KINDS`. Its fields may be missing or invalid.
    fn parse_other(fields: &RowFields<'l>, kind: &'static str) -> Self {
        let row = match kind {
            "CALL" => Attempt::parse(fields, Direction::Incoming).ok().map(Self::Call),
            "UNSENT" if fields.text(field::REASON).to_lowercase().contains(EXPIRY_REASON) => {
                Attempt::parse(fields, Direction::Outgoing).ok().map(Self::Expired)
            }
            _ => None,
        };
        row.unwrap_or_else(|| {
            Self::Other(kind, parse_date(fields.text(field::DATE)).unwrap_or(None))
        })
    }
}

impl<'l> Attempt<'l> {
    fn parse(fields: &RowFields<'l>, direction: Direction) -> Result<Self, RowError> {
        let field_count = fields.0.len();
        if field_count < MIN_FIELDS {
            let message = format!(
                "this row has {field_count} fields; expected at least 14, separated by tabs"
            );
            return Err(RowError { column: 1, message });
        }
        let date = fields.parse_field(field::DATE, parse_date)?;
        let duration = fields.parse_field(field::JOB_TIME, parse_duration)?;
        let connection_time = fields.parse_field(field::CONNECTION_TIME, parse_duration)?;
        // `jobinfo` begins with `totpages/ntries/ndials`, where `totpages` is the fax's page count.
        let total_pages =
            fields.parse_field(field::JOB_INFO, |text| match text.split_once('/') {
                Some((total, _)) => {
                    parse_pages(total).map(|total| Some(total).filter(|&total| total > 0))
                }
                None => Ok(None),
            })?;
        let transferred_pages = fields.parse_field(field::PAGES, parse_pages)?;
        let is_connected =
            transferred_pages > 0 || connection_time.is_some_and(|it| it > Span::ZERO);
        let (near_field, far_field) = match direction {
            Direction::Outgoing => (field::SENDER, field::NUMBER),
            Direction::Incoming => (field::NUMBER, field::REMOTE_STATION_ID),
        };
        Ok(Self {
            start: date,
            direction,
            communication_id: fields.text(field::COMMUNICATION_ID),
            modem: fields.text(field::MODEM),
            job: fields.text(field::JOB),
            near: fields.text_with_column(near_field),
            far: fields.text_with_column(far_field),
            pages: transferred_pages,
            total_pages,
            duration,
            connection_time,
            outcome: classify_outcome(fields.text(field::REASON), transferred_pages, is_connected),
        })
    }
}

/// Returns whether `line` looks like a row of this log, judging only by its record type.
pub(crate) fn is_row(line: &str) -> bool {
    let kind = line.split('\t').nth(1).unwrap_or_default().trim().trim_matches('"');
    ["SEND", "RECV", "SUBMIT"].contains(&kind) || OTHER_KINDS.contains(&kind)
}

/// Returns the 1-based column of the first field that identifies a call, a modem, a job or a party
/// and has undecodable bytes.
pub(crate) fn undecodable_column(line: &str) -> Option<usize> {
    use field::{COMMUNICATION_ID, JOB, MODEM, NUMBER, REMOTE_STATION_ID, SENDER};
    let fields = RowFields::new(line);
    let identifiers: &[usize] = match fields.text(field::KIND) {
        "SEND" => &[COMMUNICATION_ID, MODEM, JOB, SENDER, NUMBER],
        "RECV" => &[COMMUNICATION_ID, MODEM, JOB, NUMBER, REMOTE_STATION_ID],
        "CALL" => &[COMMUNICATION_ID, MODEM],
        "SUBMIT" => &[JOB],
        _ => &[],
    };
    let index = identifiers
        .iter()
        .find(|&&index| fields.text(index).contains(char::REPLACEMENT_CHARACTER))?;
    Some(fields.text_with_column(*index).column)
}

/// The fields of a line, each with its 1-based column.
struct RowFields<'l>(Vec<(&'l str, usize)>);

impl<'l> RowFields<'l> {
    fn new(line: &'l str) -> Self {
        let mut column = 1;
        let with_column = |text: &'l str| {
            let start_column = column;
            column += text.chars().count() + 1;
            (text, start_column)
        };
        let mut fields = Vec::with_capacity(20);
        fields.extend(line.split('\t').map(with_column));
        Self(fields)
    }

    /// Returns the text of a field without surrounding quotes, or an empty string if the field is
    /// missing or a dash.
    fn text(&self, index: usize) -> &'l str {
        let text = self.0.get(index).map_or("", |(text, _)| trim_padding(text));
        let text = text.strip_prefix('"').and_then(|text| text.strip_suffix('"')).unwrap_or(text);
        match text.trim() {
            "-" => "",
            text => text,
        }
    }

    fn text_with_column(&self, index: usize) -> FieldText<'l> {
        FieldText { text: self.text(index), column: self.0[index].1 }
    }

    fn parse_field<T>(
        &self,
        index: usize,
        parse: impl Fn(&str) -> Result<T, String>,
    ) -> Result<T, RowError> {
        parse(self.text(index)).map_err(|message| self.error(index, &message))
    }

    fn error(&self, index: usize, message: &str) -> RowError {
        let column = self.0.get(index).map_or(1, |&(_, column)| column);
        RowError { column, message: format!("field {}: {message}", index + 1) }
    }
}

/// Parses a record type other than `SEND`, `RECV` or `SUBMIT`. Other programs add their own types,
/// so an unknown upper-case word is accepted and gives `UNKNOWN_KIND`.
fn parse_other_kind(text: &str) -> Result<&'static str, String> {
    if let Some(kind) = OTHER_KINDS.iter().find(|kind| **kind == text) {
        return Ok(kind);
    }
    if text.len() > 1 && text.bytes().all(|c| c.is_ascii_uppercase() || c == b'_') {
        return Ok(UNKNOWN_KIND);
    }
    let kinds =
        ["SEND", "RECV", "SUBMIT"].into_iter().chain(OTHER_KINDS).map(|kind| format!("`{kind}`"));
    let kinds = kinds.collect::<Vec<_>>().join(", ");
    Err(format!("`{text}` is not a record type; expected one of {kinds}"))
}

/// Parses a date. A field that is empty or all zeros gives `None`.
fn parse_date(text: &str) -> Result<Option<Date>, String> {
    if !text.bytes().any(|c| (b'1'..=b'9').contains(&c)) && !text.contains(char::is_alphabetic) {
        return Ok(None);
    }
    text.parse().or_else(|error| dates::parse_unambiguous(text).ok_or(error)).map(Some)
}

/// Parses a page count. An empty field gives 0.
fn parse_pages(text: &str) -> Result<u32, String> {
    if text.is_empty() {
        return Ok(0);
    }
    text.parse().ok().filter(|&pages| pages <= MAX_PAGES).ok_or_else(|| {
        format!("`{text}` is not a page count; expected a whole number from 0 to {MAX_PAGES}")
    })
}

/// Parses a duration. Some versions omit the hours if they are zero. If the clock was changed
/// during a call, the field is negative or `??:??:??`, which gives `None`.
fn parse_duration(text: &str) -> Result<Option<Span>, String> {
    if text.starts_with('-') || !text.contains(|c: char| c.is_alphanumeric()) {
        return Ok(None);
    }
    let parts: Vec<_> = text.split(':').collect();
    let is_number = |part: &&str| part.parse::<u32>().is_ok() && part.as_bytes()[0] != b'+';
    let is_below_60 = |part: &&str| part.len() == 2 && **part < *"60";
    let (first, rest) = parts.split_first().unwrap_or((&"", &[]));
    let is_valid = (1..=2).contains(&rest.len())
        && parts.iter().all(is_number)
        && rest.iter().all(is_below_60)
        && first.len() <= if rest.len() == 2 { 5 } else { 2 };
    if !is_valid {
        return Err(format!("`{text}` is not a duration; expected H:MM:SS or MM:SS"));
    }
    let seconds = parts.iter().fold(0, |sum, part| sum * 60 + part.parse::<u64>().unwrap_or(0));
    Ok(Some(Span::from_secs(seconds)))
}

/// Prefixes of HylaFAX's failure reasons for attempts that reached no fax machine, from
/// `ClassModem::callStatus` and `FaxServer::sendFax` in its source. The latter also says which are
/// faults of the modem. The log may give such attempts a connection time.
const NO_CONNECTION_REASONS: [(&str, CallOutcome); 8] = [
    ("no carrier", CallOutcome::NoCarrier),
    ("ringback", CallOutcome::NoAnswer),
    ("no local dialtone", CallOutcome::ModemFailure),
    ("invalid dialing", CallOutcome::ModemFailure),
    ("unknown problem", CallOutcome::ModemFailure),
    ("glare", CallOutcome::ModemFailure),
    ("unable to configure modem", CallOutcome::ModemFailure),
    ("can not lock modem", CallOutcome::Locked),
];

/// Determines an attempt's outcome from its failure reason. On success the reason is empty, or `OK`
/// in some programs.
fn classify_outcome(reason: &str, pages: u32, is_connected: bool) -> CallOutcome {
    if reason.is_empty() || reason.eq_ignore_ascii_case("ok") {
        return CallOutcome::Completed;
    }
    if pages > 0 {
        return CallOutcome::Dropped;
    }
    let lower = reason.to_lowercase();
    let known = NO_CONNECTION_REASONS.iter().find(|(prefix, _)| lower.starts_with(prefix));
    if let Some((_, outcome)) = known {
        return *outcome;
    }
    match values::parse_status(reason, false) {
        Some(CallStatus::Busy) => CallOutcome::Busy,
        Some(CallStatus::NotReached) => CallOutcome::NoAnswer,
        // For a call that did not connect, GOfax.IP (a HylaFAX backend) writes FreeSWITCH's hangup
        // cause, which is in upper case, and still reports a connection time.
        _ if reason.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_') => {
            CallOutcome::NoAnswer
        }
        _ if is_connected => CallOutcome::Dropped,
        _ => CallOutcome::NoAnswer,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// The row of a successful transmission.
    const SEND_ROW: &str = "03/30/08 03:38\tSEND\t000000010\tttyS0\t5\t\"\"\tcba@192.168.0.118\t\
                        \"0900000000\"\t\"900000000\"\t3416105\t1\t0:57\t0:42\t\"\"\t\"\"\t\"\"\t\"\"\t\
                        \"cba\"\t\"00 00 00\"";

    #[test]
    fn row_after_the_nuls_of_a_crash_is_read() {
        let line = format!("\0\0\0{SEND_ROW}");
        let Ok(Row::Attempt(attempt)) = Row::parse(&line) else { panic!("{line} is an attempt") };
        assert_eq!(attempt.start, "03/30/08 03:38".parse().ok());
    }

    /// Returns `SEND_ROW` with the field at the 1-based `position` replaced by `text`. Position 1
    /// is the date, 2 the record type, 11 the page count, 12 the duration, 13 the connection time
    /// and 14 the failure reason.
    fn with_field(position: usize, text: &str) -> String {
        let mut fields: Vec<_> = SEND_ROW.split('\t').collect();
        fields[position - 1] = text;
        fields.join("\t")
    }

    fn parse_attempt(line: &str) -> Attempt<'_> {
        match Row::parse(line) {
            Ok(Row::Attempt(attempt)) => attempt,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn parses_send_row() {
        let expected = Attempt {
            start: Some("03/30/08 03:38".parse().unwrap()),
            direction: Direction::Outgoing,
            communication_id: "000000010",
            modem: "ttyS0",
            job: "5",
            near: FieldText { text: "cba@192.168.0.118", column: 42 },
            far: FieldText { text: "0900000000", column: 60 },
            pages: 1,
            total_pages: None,
            duration: Some(Span::from_secs(57)),
            connection_time: Some(Span::from_secs(42)),
            outcome: CallOutcome::Completed,
        };
        assert_eq!(parse_attempt(SEND_ROW), expected);
    }

    #[test]
    fn parses_receive_row() {
        let line = with_field(2, "RECV").replace("\t5\t", "\tfax00001.tif\t");
        let received = parse_attempt(&line);
        assert_eq!(received.direction, Direction::Incoming);
        assert_eq!(received.job, "fax00001.tif");
        assert_eq!((received.near.text, received.far.text), ("0900000000", "900000000"));
    }

    #[test]
    fn accepts_rows_with_fewer_or_more_fields() {
        let sent = parse_attempt(SEND_ROW);
        let fields: Vec<_> = SEND_ROW.split('\t').collect();
        for count in 14..19 {
            assert_eq!(parse_attempt(&fields[..count].join("\t")), sent, "{count}");
        }
        let hylafax_plus = format!("{SEND_ROW}\t4/1/1/1/12/1/3");
        assert_eq!(parse_attempt(&hylafax_plus), Attempt { total_pages: Some(4), ..sent.clone() });
        assert_eq!(parse_attempt(&format!("{SEND_ROW}\t\tof a later version")), sent);
        assert!(Row::parse(&fields[..13].join("\t")).is_err());
    }

    #[test]
    fn rows_of_other_kinds_may_be_short() {
        for kind in OTHER_KINDS {
            let line = format!("03/30/08 03:38\t{kind}\t\"\"\t\"\"\t5");
            assert_eq!(Row::parse(&line), Ok(Row::Other(kind, parse_attempt(SEND_ROW).start)));
        }
        assert_eq!(Row::parse("\tUNHEARD_OF"), Ok(Row::Other(UNKNOWN_KIND, None)));
    }

    #[test]
    fn reason_determines_outcome() {
        // Returns the outcome of a row with this reason and connection time, and no pages
        // transferred.
        let outcome = |reason: &str, connection_time: &str| {
            parse_attempt(
                &with_field(14, reason)
                    .replace("\t1\t0:57\t0:42", &format!("\t0\t0:57\t{connection_time}")),
            )
            .outcome
        };
        for success in ["", "\"\"", "\"OK\"", "-"] {
            assert_eq!(outcome(success, "0:42"), CallOutcome::Completed, "{success}");
        }
        for busy in ["\"Busy signal detected\"", "USER_BUSY"] {
            assert_eq!(outcome(busy, "0:00"), CallOutcome::Busy, "{busy}");
        }
        assert_eq!(outcome("\"NO_ANSWER\"", "0:00"), CallOutcome::NoAnswer);
        assert_eq!(outcome("No carrier detected {E002}", "0:08"), CallOutcome::NoCarrier);
        assert_eq!(outcome("No local dialtone", "0:00"), CallOutcome::ModemFailure);
        assert_eq!(outcome("Can not lock modem device {E346}", "0:00"), CallOutcome::Locked);
        assert_eq!(
            outcome("\"No response to EOP repeated 3 tries\"", "0:42"),
            CallOutcome::Dropped
        );
    }

    #[test]
    fn errors_report_field_and_column() {
        let error_text = |line: &str| {
            let error = Row::parse(line).unwrap_err();
            format!("{}: {}", error.column, error.message)
        };
        let errors: Vec<_> = [
            with_field(1, "yesterday"),
            with_field(1, "13/30/08 03:38"),
            with_field(2, "sent"),
            with_field(11, "-1"),
            with_field(11, "10001"),
            with_field(12, "57"),
            with_field(13, "0:60"),
            with_field(13, "1:0:00"),
            SEND_ROW.replace('\t', " "),
            SEND_ROW.split('\t').take(13).collect::<Vec<_>>().join("\t"),
            format!("{SEND_ROW}\tfour/1"),
        ]
        .iter()
        .map(|line| error_text(line))
        .collect();
        insta::assert_snapshot!(errors.join("\n"));
    }

    #[test]
    fn parses_durations_with_and_without_hours() {
        for (text, seconds) in [
            ("0:09", 9),
            ("57:00", 3_420),
            ("1:02:03", 3_723),
            ("00:01:20", 80),
            ("100:00:00", 360_000),
        ] {
            assert_eq!(parse_duration(text), Ok(Some(Span::from_secs(seconds))), "{text}");
        }
        for text in ["", "??:??:??", "**:**:**", "-1:00:00"] {
            assert_eq!(parse_duration(text), Ok(None), "{text}");
        }
        for text in ["9", "0:9", "123:00", "0:61", "1:60:00", "+1:00", "1:+1", "1:00:00:00"] {
            assert!(parse_duration(text).is_err(), "{text}");
        }
    }

    #[test]
    fn date_may_be_missing_or_in_another_format() {
        assert_eq!(parse_attempt(&with_field(1, "")).start, None);
        assert_eq!(parse_attempt(&with_field(1, "00/00/00 00:00")).start, None);
        assert_eq!(
            parse_attempt(&with_field(1, "2008-03-30 03:38:17")).start,
            parse_attempt(SEND_ROW).start.map(|it| it + Span::from_secs(17))
        );
    }

    proptest! {
        /// Any line either parses or gives an error whose column is within the line.
        #[test]
        fn parsing_never_panics(line in "\\PC{0,40}(\t\\PC{0,10}){0,22}") {
            let length = line.chars().count();
            if let Err(error) = Row::parse(&line) {
                prop_assert!((1..=length + 1).contains(&error.column));
            }
        }

        #[test]
        fn error_points_at_the_invalid_field(
            number in prop::sample::select(vec![1_usize, 2, 11, 12, 13]),
            bad in "[a-z]{1,8}",
        ) {
            let line = with_field(number, &bad);
            let error = Row::parse(&line).unwrap_err();
            let preceding_widths = line.split('\t').take(number - 1).map(|field| field.len() + 1);
            prop_assert_eq!(error.column, preceding_widths.sum::<usize>() + 1);
            prop_assert!(error.message.contains(&bad));
        }
    }
}
