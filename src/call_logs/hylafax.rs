//! A row of HylaFAX's activity log, as its manual page xferfaxlog(5F) describes it: fields between tabs,
//! text perhaps in quotes. Knows what a row says, never what becomes of it.
//!
//! A row had 14 fields in 1996, and later versions have changed none of them. They added callers'
//! identities, the owner and the DCS string (HylaFAX 4.2 and later, up to 19 fields) and `jobinfo`
//! (HylaFAX+, 20 fields). Other programs write the same rows, with words of their own in some
//! fields. So fields that no replay needs are not read.

use super::call::{Direction, End};
use super::dates;
use super::values::{self, Verdict};
use crate::units::{Date, Span};

/// How many fields a row has at least.
const FIELDS: usize = 14;
/// Kinds of rows that are not about a document that this server sent or received in a call.
const OTHER_KINDS: [&str; 6] = ["CALL", "POLL", "PAGE", "UNSENT", "PROXY", "KILLED"];
/// The name for rows of any other kind.
const UNKNOWN_KIND: &str = "others";
/// Pages of the longest document.
const MOST_PAGES: u32 = 10_000;

/// Fields, counted from 0, by the manual page's names.
mod field {
    pub(super) const DATE: usize = 0;
    pub(super) const KIND: usize = 1;
    pub(super) const MODEM: usize = 3;
    pub(super) const JOB: usize = 4;
    pub(super) const SENDER: usize = 6;
    pub(super) const NUMBER: usize = 7;
    pub(super) const STATION: usize = 8;
    pub(super) const PAGES: usize = 10;
    pub(super) const JOB_TIME: usize = 11;
    pub(super) const CONNECTION_TIME: usize = 12;
    pub(super) const REASON: usize = 13;
    pub(super) const JOB_INFO: usize = 19;
}

/// What a row is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Row<'l> {
    /// An attempt to send or to receive a document.
    Attempt(Attempt<'l>),
    /// HylaFAX+: the job of this number was submitted then.
    Submitted(&'l str, Option<Date>),
    /// Something else: the name of its kind, and when it was.
    Other(&'static str, Option<Date>),
}

/// An attempt to send or to receive a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Attempt<'l> {
    /// When it began, to the minute, if the row says so.
    pub(super) date: Option<Date>,
    /// Which way the document goes.
    pub(super) direction: Direction,
    pub(super) modem: &'l str,
    /// The job's number, or the file of what was received; perhaps nothing.
    pub(super) job: &'l str,
    /// The end on this side: the sender's address, or the number that was called.
    pub(super) near: Text<'l>,
    /// The end on the other side: the number dialled, or the identification (TSI) of the caller.
    pub(super) far: Text<'l>,
    /// Pages that got through in this attempt.
    pub(super) pages: u32,
    /// The document's pages, where the row says so (`jobinfo` of HylaFAX+).
    pub(super) all_pages: Option<u32>,
    /// How long it took, dialling included, if the row says so.
    pub(super) time: Option<Span>,
    pub(super) end: End,
}

/// What a field says, and its column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Text<'l> {
    pub(super) text: &'l str,
    /// From 1, in characters.
    pub(super) column: usize,
}

/// What is wrong with a row: the column, from 1, and what would be right.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Wrong {
    pub(super) column: usize,
    pub(super) message: String,
}

impl<'l> Row<'l> {
    /// Reads a line.
    pub(super) fn read(line: &'l str) -> Result<Self, Wrong> {
        let fields = Fields::new(line);
        let count = fields.0.len();
        if count == 1 {
            let message = "this row has no tabs; expected at least 14 tab-separated fields";
            return Err(Wrong { column: 1, message: message.to_owned() });
        }
        let direction = match fields.text(field::KIND) {
            "SEND" => Direction::Outgoing,
            "RECV" => Direction::Incoming,
            "SUBMIT" => {
                let date = date(fields.text(field::DATE)).unwrap_or(None);
                return Ok(Self::Submitted(fields.text(field::JOB), date));
            }
            other => {
                let kind = other_kind(other).map_err(|said| fields.wrong(field::KIND, &said))?;
                return Ok(Self::Other(kind, date(fields.text(field::DATE)).unwrap_or(None)));
            }
        };
        if count < FIELDS {
            let message =
                format!("this row has {count} fields; expected at least 14, separated by tabs");
            return Err(Wrong { column: 1, message });
        }
        let date = fields.value(field::DATE, date)?;
        let time = fields.value(field::JOB_TIME, duration)?;
        let connected = fields.value(field::CONNECTION_TIME, duration)?;
        // `totpages/ntries/ndials` and so on.
        let all_pages = fields.value(field::JOB_INFO, |text| match text.split_once('/') {
            Some((all, _)) => pages(all).map(|all| Some(all).filter(|&all| all > 0)),
            None => Ok(None),
        })?;
        let got_through = fields.value(field::PAGES, pages)?;
        let is_connected = got_through > 0 || connected.is_some_and(|it| it > Span::ZERO);
        let (near, far) = match direction {
            Direction::Outgoing => (field::SENDER, field::NUMBER),
            Direction::Incoming => (field::NUMBER, field::STATION),
        };
        Ok(Self::Attempt(Attempt {
            date,
            direction,
            modem: fields.text(field::MODEM),
            job: fields.text(field::JOB),
            near: fields.end(near),
            far: fields.end(far),
            pages: got_through,
            all_pages,
            time,
            end: end(fields.text(field::REASON), got_through, is_connected),
        }))
    }
}

/// Whether a line is a row of this log, perhaps with a mistake in it.
pub(super) fn is_row(line: &str) -> bool {
    let kind = line.split('\t').nth(1).unwrap_or_default().trim().trim_matches('"');
    ["SEND", "RECV", "SUBMIT"].contains(&kind) || OTHER_KINDS.contains(&kind)
}

/// The fields of a line and their columns.
struct Fields<'l>(Vec<(&'l str, usize)>);

impl<'l> Fields<'l> {
    fn new(line: &'l str) -> Self {
        let mut column = 1;
        let field = |text: &'l str| {
            let here = column;
            column += text.chars().count() + 1;
            (text, here)
        };
        let mut fields = Vec::with_capacity(20);
        fields.extend(line.split('\t').map(field));
        Self(fields)
    }

    /// The text of a field, without quotes around it. Empty if there is none, or a dash.
    fn text(&self, number: usize) -> &'l str {
        let text = self.0.get(number).map_or("", |(text, _)| text.trim());
        let text = text.strip_prefix('"').and_then(|text| text.strip_suffix('"')).unwrap_or(text);
        match text.trim() {
            "-" => "",
            text => text,
        }
    }

    fn end(&self, number: usize) -> Text<'l> {
        Text { text: self.text(number), column: self.0[number].1 }
    }

    fn value<T>(
        &self,
        number: usize,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> Result<T, Wrong> {
        read(self.text(number)).map_err(|message| self.wrong(number, &message))
    }

    fn wrong(&self, number: usize, message: &str) -> Wrong {
        let column = self.0.get(number).map_or(1, |&(_, column)| column);
        Wrong { column, message: format!("field {}: {message}", number + 1) }
    }
}

/// Programs write kinds as one word in capitals.
fn other_kind(text: &str) -> Result<&'static str, String> {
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

/// A date. An empty field, or one with only zeros, has none.
fn date(text: &str) -> Result<Option<Date>, String> {
    if !text.bytes().any(|c| (b'1'..=b'9').contains(&c)) && !text.contains(char::is_alphabetic) {
        return Ok(None);
    }
    text.parse().or_else(|error| dates::certain(text).ok_or(error)).map(Some)
}

/// A number of pages; 0 for an empty field.
fn pages(text: &str) -> Result<u32, String> {
    if text.is_empty() {
        return Ok(0);
    }
    text.parse().ok().filter(|&pages| pages <= MOST_PAGES).ok_or_else(|| {
        format!("`{text}` is not a page count; expected a whole number from 0 to {MOST_PAGES}")
    })
}

/// A duration. Some versions leave out hours that are 0. If the clock was set during a call, the
/// duration is negative or `??:??:??`.
fn duration(text: &str) -> Result<Option<Span>, String> {
    if text.starts_with('-') || !text.contains(|c: char| c.is_alphanumeric()) {
        return Ok(None);
    }
    let parts: Vec<_> = text.split(':').collect();
    let is_number = |part: &&str| part.parse::<u32>().is_ok() && part.as_bytes()[0] != b'+';
    let is_sixtieth = |part: &&str| part.len() == 2 && **part < *"60";
    let (first, rest) = parts.split_first().unwrap_or((&"", &[]));
    let fits = (1..=2).contains(&rest.len())
        && parts.iter().all(is_number)
        && rest.iter().all(is_sixtieth)
        && (rest.len() == 2 || first.len() <= 2);
    if !fits {
        return Err(format!("`{text}` is not a duration; expected H:MM:SS or MM:SS"));
    }
    let seconds = parts.iter().fold(0, |sum, part| sum * 60 + part.parse::<u64>().unwrap_or(0));
    Ok(Some(Span::from_secs(seconds)))
}

/// HylaFAX's reasons for calls that found no fax machine, besides those that other programs have,
/// too (`ClassModem::callStatus`). Such a call has a connection time all the same.
const NO_FAX: [&str; 5] =
    ["no carrier", "no local dialtone", "invalid dialing", "glare", "ringback"];

/// How an attempt ended, by the reason for a failure, if there is one. Some programs write OK if
/// there is none.
fn end(reason: &str, pages: u32, is_connected: bool) -> End {
    if reason.is_empty() || reason.eq_ignore_ascii_case("ok") {
        return End::Through;
    }
    let lower = reason.to_lowercase();
    match values::verdict(reason, false) {
        _ if pages > 0 => End::Broken,
        Some(Verdict::Busy) => End::Busy,
        Some(Verdict::NotReached) => End::NoAnswer,
        // For a call without a connection, GOfax.IP writes FreeSWITCH's cause, and a connection
        // time.
        _ if reason.bytes().all(|octet| octet.is_ascii_uppercase() || octet == b'_') => {
            End::NoAnswer
        }
        _ if NO_FAX.iter().any(|words| lower.starts_with(words)) => End::NoAnswer,
        _ if is_connected => End::Broken,
        _ => End::NoAnswer,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// The fixture's first row of a document that got through.
    const SENT: &str = "03/30/08 03:38\tSEND\t000000010\tttyS0\t5\t\"\"\tcba@192.168.0.118\t\
                        \"0900000000\"\t\"900000000\"\t3416105\t1\t0:57\t0:42\t\"\"\t\"\"\t\"\"\t\"\"\t\
                        \"cba\"\t\"00 00 00\"";

    fn with(number: usize, text: &str) -> String {
        let mut fields: Vec<_> = SENT.split('\t').collect();
        fields[number - 1] = text;
        fields.join("\t")
    }

    fn attempt(line: &str) -> Attempt<'_> {
        match Row::read(line) {
            Ok(Row::Attempt(attempt)) => attempt,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_sending_is_read() {
        let expected = Attempt {
            date: Some("03/30/08 03:38".parse().unwrap()),
            direction: Direction::Outgoing,
            modem: "ttyS0",
            job: "5",
            near: Text { text: "cba@192.168.0.118", column: 42 },
            far: Text { text: "0900000000", column: 60 },
            pages: 1,
            all_pages: None,
            time: Some(Span::from_secs(57)),
            end: End::Through,
        };
        assert_eq!(attempt(SENT), expected);
    }

    #[test]
    fn a_reception_is_read() {
        let line = with(2, "RECV").replace("\t5\t", "\tfax00001.tif\t");
        let received = attempt(&line);
        assert_eq!(received.direction, Direction::Incoming);
        assert_eq!(received.job, "fax00001.tif");
        assert_eq!((received.near.text, received.far.text), ("0900000000", "900000000"));
    }

    #[test]
    fn versions_with_fewer_and_more_fields_are_read() {
        let sent = attempt(SENT);
        let fields: Vec<_> = SENT.split('\t').collect();
        for count in 14..19 {
            assert_eq!(attempt(&fields[..count].join("\t")), sent, "{count}");
        }
        let plus = format!("{SENT}\t4/1/1/1/12/1/3");
        assert_eq!(attempt(&plus), Attempt { all_pages: Some(4), ..sent.clone() });
        assert_eq!(attempt(&format!("{SENT}\t\tof a later version")), sent);
        assert!(Row::read(&fields[..13].join("\t")).is_err());
    }

    #[test]
    fn rows_of_other_kinds_may_be_short() {
        for kind in OTHER_KINDS {
            let line = format!("03/30/08 03:38\t{kind}\t\"\"\t\"\"\t5");
            assert_eq!(Row::read(&line), Ok(Row::Other(kind, attempt(SENT).date)));
        }
        assert_eq!(Row::read("\tUNHEARD_OF"), Ok(Row::Other(UNKNOWN_KIND, None)));
    }

    #[test]
    fn a_reason_says_how_an_attempt_ended() {
        let end = |reason: &str, connected: &str| {
            attempt(
                &with(14, reason).replace("\t1\t0:57\t0:42", &format!("\t0\t0:57\t{connected}")),
            )
            .end
        };
        for through in ["", "\"\"", "\"OK\"", "-"] {
            assert_eq!(end(through, "0:42"), End::Through, "{through}");
        }
        for busy in ["\"Busy signal detected\"", "USER_BUSY"] {
            assert_eq!(end(busy, "0:00"), End::Busy, "{busy}");
        }
        assert_eq!(end("\"NO_ANSWER\"", "0:00"), End::NoAnswer);
        assert_eq!(end("\"No response to EOP repeated 3 tries\"", "0:42"), End::Broken);
    }

    #[test]
    fn what_is_wrong_is_said_with_its_field_and_column() {
        let said = |line: &str| {
            let wrong = Row::read(line).unwrap_err();
            format!("{}: {}", wrong.column, wrong.message)
        };
        let said: Vec<_> = [
            with(1, "yesterday"),
            with(1, "13/30/08 03:38"),
            with(2, "sent"),
            with(11, "-1"),
            with(11, "10001"),
            with(12, "57"),
            with(13, "0:60"),
            with(13, "1:0:00"),
            SENT.replace('\t', " "),
            SENT.split('\t').take(13).collect::<Vec<_>>().join("\t"),
            format!("{SENT}\tfour/1"),
        ]
        .iter()
        .map(|line| said(line))
        .collect();
        insta::assert_snapshot!(said.join("\n"));
    }

    #[test]
    fn durations_are_read_with_and_without_hours() {
        for (text, seconds) in [
            ("0:09", 9),
            ("57:00", 3_420),
            ("1:02:03", 3_723),
            ("00:01:20", 80),
            ("100:00:00", 360_000),
        ] {
            assert_eq!(duration(text), Ok(Some(Span::from_secs(seconds))), "{text}");
        }
        for text in ["", "??:??:??", "**:**:**", "-1:00:00"] {
            assert_eq!(duration(text), Ok(None), "{text}");
        }
        for text in ["9", "0:9", "123:00", "0:61", "1:60:00", "+1:00", "1:+1", "1:00:00:00"] {
            assert!(duration(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_date_can_be_missing_or_of_another_form() {
        assert_eq!(attempt(&with(1, "")).date, None);
        assert_eq!(attempt(&with(1, "00/00/00 00:00")).date, None);
        assert_eq!(
            attempt(&with(1, "2008-03-30 03:38:17")).date,
            attempt(SENT).date.map(|it| it + Span::from_secs(17))
        );
    }

    proptest! {
        /// Any line is read as a row, or gives an error that says where it is wrong.
        #[test]
        fn reading_never_panics(line in "\\PC{0,40}(\t\\PC{0,10}){0,22}") {
            let length = line.chars().count();
            if let Err(wrong) = Row::read(&line) {
                prop_assert!((1..=length + 1).contains(&wrong.column));
            }
        }

        #[test]
        fn one_bad_field_is_found_where_it_is(
            number in prop::sample::select(vec![1_usize, 2, 11, 12, 13]),
            bad in "[a-z]{1,8}",
        ) {
            let line = with(number, &bad);
            let wrong = Row::read(&line).unwrap_err();
            let before = line.split('\t').take(number - 1).map(|field| field.len() + 1);
            prop_assert_eq!(wrong.column, before.sum::<usize>() + 1);
            prop_assert!(wrong.message.contains(&bad));
        }
    }
}
