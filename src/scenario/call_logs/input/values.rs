//! Parses the cell values of a table of call detail records: durations, directions and phone
//! numbers.

use std::borrow::Cow;

pub(crate) use super::results::{CallStatus, parse_status};
use super::words;
use crate::base::units::Span;
use crate::scenario::call_logs::call::Direction;

/// A number of at most this many digits is an extension, not a subscriber's number.
const MAX_EXTENSION_DIGITS: usize = 4;
/// A number of at least this many digits is a subscriber's number.
const MIN_SUBSCRIBER_DIGITS: usize = 7;
/// The most characters of a feature code such as `*97`, or of an extension's device name.
pub(crate) const MAX_CODE_LENGTH: usize = 6;

/// Parses a duration such as `248`, `248,5`, `4:08`, `0:04:08` or `4 min 8 s`. A bare number is
/// multiplied by `unit_secs`. Returns `None` for empty or invalid text.
pub(crate) fn parse_duration(text: &str, unit_secs: f64) -> Option<Span> {
    let text = text.trim();
    if let Ok(count) = text.parse::<u32>() {
        return Some(Span::from_secs_f64(f64::from(count) * unit_secs));
    }
    // Panasonic writes an apostrophe before the seconds, and printers add a double one after them.
    if text.contains([':', '\'', '′', '’', '"', '″']) {
        let mut seconds = 0.0;
        let digits = text.strip_suffix("''").or_else(|| text.strip_suffix(['"', '″', '”']));
        let parts = digits.unwrap_or(text).split([':', '\'', '′', '’']);
        let parts = parts.map(|part| parse_number(part).filter(|it| *it >= 0.0));
        let parts = parts.collect::<Option<Vec<_>>>().filter(|parts| parts.len() <= 3)?;
        for part in &parts {
            seconds = seconds * 60.0 + part;
        }
        return Some(Span::from_secs_f64(seconds));
    }
    if let Some(number) = parse_number(text) {
        return (number >= 0.0).then(|| Span::from_secs_f64(number * unit_secs));
    }
    // Durations with units: ISO 8601's `PT4M8S`, or `4 min 8 s`.
    let lower = text.to_lowercase();
    let lower = lower.trim_prefix("pt");
    let mut seconds = 0.0;
    let mut rest = lower.trim();
    while !rest.is_empty() {
        let number_len = rest.find(|c: char| !c.is_ascii_digit() && c != '.' && c != ',')?;
        let value = parse_number(&rest[..number_len])?;
        let after = rest[number_len..].trim_start();
        let unit_len = after.find(|c: char| !c.is_alphabetic()).unwrap_or(after.len());
        seconds += value
            * match &after[..unit_len] {
                "h" | "hr" | "hrs" | "std" | "hour" | "hours" => 3_600.0,
                "m" | "min" | "mins" | "minute" | "minutes" | "minuten" => 60.0,
                "s" | "sec" | "secs" | "sek" | "second" | "seconds" | "sekunden" => 1.0,
                "ms" => 1e-3,
                _ => return None,
            };
        rest = after[unit_len..].trim_start_matches(['.', ',', ' ']);
    }
    (!lower.is_empty()).then(|| Span::from_secs_f64(seconds))
}

/// Parses a page count such as `3`, `3 pages`, or `2/3` for two pages of three. Returns the count
/// and the total, if there is one.
pub(crate) fn parse_pages(text: &str) -> Option<(u32, Option<u32>)> {
    /// Larger page counts are clamped to this value.
    const MAX_PAGES: f64 = 10_000.0;
    let count = |text: &str| {
        let number = text.trim_matches(|c: char| c.is_alphabetic() || " ().".contains(c));
        parse_number(number).map(|it| it.clamp(0.0, MAX_PAGES) as u32)
    };
    match text.split_once('/').or_else(|| text.split_once(" of ")) {
        Some((sent, total)) => Some((count(sent)?, Some(count(total)?))),
        None => Some((count(text)?, None)),
    }
}

/// Returns whether the type of a row is a text message or mobile data rather than a call.
pub(crate) fn is_message_type(text: &str) -> bool {
    text.eq_ignore_ascii_case("data")
        || words::split(text).iter().any(|it| words::is_in("sms mms gprs ussd", it))
}

pub(crate) fn is_letter(text: &str) -> bool {
    text.len() == 1 && text.starts_with(char::is_alphabetic)
}

/// Returns whether `text` stands for a missing value.
pub(crate) fn is_blank(text: &str) -> bool {
    !text.contains(char::is_alphanumeric)
        || is_unknown_party(text)
        || text == "\\N"
        || text.eq_ignore_ascii_case("n/a")
}

/// Parses a number with a decimal point or comma.
pub(crate) fn parse_number(text: &str) -> Option<f64> {
    let text = text.trim();
    if !text.starts_with(|c: char| c.is_ascii_digit() || matches!(c, '-' | '.' | ',')) {
        return None;
    }
    text.parse()
        .ok()
        .or_else(|| text.replace(',', ".").parse().ok())
        .filter(|it: &f64| it.is_finite())
}

/// The direction of a call, as seen from the site (the organisation that keeps the log). Unlike
/// `Direction`, it also covers internal calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallDirection {
    External(Direction),
    /// Between two of the site's own numbers.
    Internal,
}

/// The meaning of a word in a direction column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DirectionWord {
    Direction(CallDirection),
    /// A tariff zone, such as `International`. Only outgoing calls are charged.
    Tariff,
    /// `Local`, which is a tariff zone for a carrier, and an internal call for a PBX.
    Local,
}

/// Parses a call direction from the first word of `text` that gives one. If `is_incoming_flag` is
/// set, `text` is a yes/no value that tells whether the call was incoming.
pub(crate) fn parse_direction(text: &str, is_incoming_flag: bool) -> Option<DirectionWord> {
    const WORDS: [(DirectionWord, &str); 5] = [
        (
            DirectionWord::Direction(INCOMING),
            "in i rx mt inbound incoming inc rec recv receive received receiving reception eingehend \
             eingehender eingang ankommend empfang empfangen entrant entrante entrada entrata reçu \
             arrivée recibido recibida inkomend missed voicemail inbox rcv rcvd réception reçus",
        ),
        (
            DirectionWord::Direction(OUTGOING),
            "out o tx mo outbound outgoing send sent sending ausgehend ausgehender ausgang abgehend \
             senden gesendet sortant sortante envoi envoyé saliente salida enviado enviada uscita \
             uscente uitgaand dialed dialled placed outbox émission émis",
        ),
        (
            DirectionWord::Direction(CallDirection::Internal),
            "internal intern interne interno interna inside intercom",
        ),
        (
            DirectionWord::Tariff,
            "national international domestic distance mobile toll tollfree ausland inland mobilfunk",
        ),
        (DirectionWord::Local, "local lokal"),
    ];
    if is_incoming_flag {
        let direction = if parse_bool(text)? { INCOMING } else { OUTGOING };
        return Some(DirectionWord::Direction(direction));
    }
    let words = words::split(text);
    // These are too short to mean a direction within a phrase such as `in progress`.
    let is_usable = |word: &str| words.len() == 1 || !words::is_in("in i o out mt mo", word);
    let usable = words.iter().enumerate().filter(|(index, word)| {
        is_usable(word) || *index == 0 && words::is_in("bound coming going call", &words[1])
    });
    let meanings = usable.filter_map(|(_, word)| {
        WORDS.iter().find(|(_, list)| words::is_in(list, word)).map(|(meaning, _)| *meaning)
    });
    // In `International inbound`, the direction outranks the tariff.
    meanings.min_by_key(|meaning| !matches!(meaning, DirectionWord::Direction(_)))
}

pub(crate) const INCOMING: CallDirection = CallDirection::External(Direction::Incoming);
pub(crate) const OUTGOING: CallDirection = CallDirection::External(Direction::Outgoing);

pub(crate) fn parse_bool(text: &str) -> Option<bool> {
    let is_in = |words: [&str; 6]| words.iter().any(|word| text.eq_ignore_ascii_case(word));
    if is_in(["1", "true", "yes", "ja", "t", "y"]) {
        return Some(true);
    }
    is_in(["0", "false", "no", "nein", "f", "n"]).then_some(false)
}

/// Reduces a phone number to its digits, without leading zeros: `sip:+49 30/555@host` becomes
/// `4930555`. Returns an empty string for an unknown caller. Text that is not a number keeps its
/// letters.
pub(crate) fn normalize_phone(text: &str) -> Cow<'_, str> {
    let text = text.trim();
    if text.bytes().all(|byte| byte.is_ascii_digit()) && !text.starts_with('0') {
        return text.into();
    }
    if let Some((digits, 0)) = parse_scientific(text) {
        return digits.into();
    }
    // Strip the name from `"Anna" <555>` and `Anna (555)`, but leave `(030) 555` intact.
    let has_name = text.contains(char::is_alphabetic) && text.ends_with(')');
    let text = match (text.rsplit_once('<'), text.rsplit_once('(')) {
        (Some((_, number)), _) => number.trim_end_matches('>'),
        (_, Some((_, number))) if has_name => number.trim_end_matches(')'),
        _ => text,
    };
    // Spreadsheets mark a number as text with `'0555` or `="0555"`.
    let text = text.trim_start_matches(['\'', '=', '"']).trim_end_matches('"');
    // In a dial string such as `sofia/gateway/provider/555`, the number comes last.
    let text = text.rsplit('/').next().filter(|_| text.contains("gateway")).unwrap_or(text);
    // 3CX writes `Ext.` before an extension, and a FRITZ!Box `Internet: ` before a SIP account.
    let prefixes = ["sip:", "sips:", "tel:", "Ext.", "Internet: "];
    let text = prefixes.iter().find_map(|it| text.strip_prefix(it)).unwrap_or(text);
    let text = text.split(['@', ';']).next().unwrap_or(text);
    // Spreadsheets may also format a phone number as a decimal.
    let text = text.trim_suffix(".0");
    let is_separator =
        |c: char| c.is_whitespace() || matches!(c, '-' | '/' | '(' | ')' | '.' | ',' | '+');
    if text.chars().all(|c| c.is_ascii_digit() || matches!(c, '*' | '#') || is_separator(c)) {
        let digits: String = text.chars().filter(|c| !is_separator(*c)).collect();
        return digits.trim_start_matches('0').to_owned().into();
    }
    if is_unknown_party(text) { "".into() } else { text.into() }
}

/// Returns whether `text` is a phone number of at least three digits rather than a name.
pub(crate) fn is_phone_number(text: &str) -> bool {
    let number = normalize_phone(text);
    number.len() >= 3 && number.bytes().all(|byte| byte.is_ascii_digit())
}

pub(crate) fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns whether `text` is an extension, or a feature code such as `*97`.
pub(crate) fn is_extension_number(text: &str) -> bool {
    (1..=MAX_EXTENSION_DIGITS).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'*')
}

/// Returns whether `text` is a device that Asterisk names after an extension, such as `PJSIP/210`.
pub(crate) fn is_extension_device(text: &str) -> bool {
    text.split_once('/').is_some_and(|(technology, peer)| {
        technology != "DAHDI" && peer.len() <= MAX_CODE_LENGTH && is_digits(peer)
    })
}

pub(crate) fn is_subscriber_number(text: &str) -> bool {
    text.len() >= MIN_SUBSCRIBER_DIGITS && is_digits(text)
}

/// Words that logs write in place of an unknown number.
const UNKNOWN_PARTY_WORDS: [&str; 13] = [
    "unspecified",
    "anonymous",
    "unknown",
    "private",
    "restricted",
    "withheld",
    "unavailable",
    "none",
    "null",
    "anonym",
    "unbekannt",
    "unterdrückt",
    "nan",
];

/// Returns whether `text` is a placeholder for an unknown number or station ID, such as HylaFAX's
/// `<UNSPECIFIED>`.
pub(crate) fn is_unknown_party(text: &str) -> bool {
    let text = text.trim_matches(|c: char| !c.is_alphanumeric());
    UNKNOWN_PARTY_WORDS.iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Returns whether a spreadsheet has dropped digits from a number, as in `4.93055E+11`.
pub(crate) fn is_truncated_number(text: &str) -> bool {
    parse_scientific(text).is_some_and(|(_, missing_digits)| missing_digits > 0)
}

/// Parses scientific notation such as `5.550266E+06`. Returns the digits of the mantissa, and how
/// many more digits the full number has.
fn parse_scientific(text: &str) -> Option<(String, usize)> {
    let (mantissa, exponent) = text.trim().split_once(['E', 'e'])?;
    let exponent = exponent.strip_prefix('+')?.parse::<usize>().ok()?;
    parse_number(mantissa)?;
    let (integer, fraction) = mantissa.split_once(['.', ',']).unwrap_or((mantissa, ""));
    Some((format!("{integer}{fraction}"), exponent.checked_sub(fraction.len())?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_common_duration_formats() {
        for (text, seconds) in [
            ("248", 248.0),
            ("248,5", 248.5),
            ("248.5", 248.5),
            ("4:08", 248.0),
            ("0:04:08", 248.0),
            ("00:04:08.500", 248.5),
            ("4 min 8 s", 248.0),
            ("PT4M8S", 248.0),
            ("4m8s", 248.0),
            ("4'08\"", 248.0),
            ("04'08''", 248.0),
            ("4′08″", 248.0),
            ("48\"", 48.0),
        ] {
            assert_eq!(parse_duration(text, 1.0), Some(Span::from_secs_f64(seconds)), "{text}");
        }
        assert_eq!(parse_duration("4", 60.0), Some(Span::from_secs(240)));
        for text in ["", "soon", "1:2:3:4", "-5", "4 pages", "2026-05-11"] {
            assert_eq!(parse_duration(text, 1.0), None, "{text}");
        }
    }

    #[test]
    fn phone_number_formats_normalize_to_the_same_digits() {
        for text in [
            "+49 30 5550",
            "004930/5550",
            "sip:+49305550@provider.example;user=phone",
            "\"Anna\" <49305550>",
            "Anna (49305550)",
            "+49 (30) 5550",
        ] {
            assert_eq!(normalize_phone(text), "49305550", "{text}");
        }
        for text in ["", "anonymous", "<UNSPECIFIED>", "Unknown"] {
            assert_eq!(normalize_phone(text), "", "{text}");
        }
        assert!(is_truncated_number("4,93055E+11") && !is_truncated_number("5550100"));
        assert!(
            !is_truncated_number("5.550266E+06") && normalize_phone("5.550266E+06") == "5550266"
        );
    }

    #[test]
    fn parses_direction_words() {
        let means = |direction| Some(DirectionWord::Direction(direction));
        for text in ["inbound", "Incoming", "eingehend", "IN", "Received", "rx", "Inbound Queue"] {
            assert_eq!(parse_direction(text, false), means(INCOMING), "{text}");
        }
        for text in ["outbound", "Outgoing", "ausgehend", "abgehend", "Sent", "tx", "OutBound"] {
            assert_eq!(parse_direction(text, false), means(OUTGOING), "{text}");
        }
        assert_eq!(parse_direction("internal", false), means(CallDirection::Internal));
        assert_eq!(parse_direction("International", false), Some(DirectionWord::Tariff));
        assert_eq!(parse_direction("true", true), means(INCOMING));
        for text in ["fax", "In progress", "Recording", "Sales", "Included"] {
            assert_eq!(parse_direction(text, false), None, "{text}");
        }
    }
}
