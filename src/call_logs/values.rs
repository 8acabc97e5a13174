//! Parses the cell values of a table of call detail records: durations, directions, call results
//! and phone numbers.

use std::borrow::Cow;

use super::call::{CallOutcome, Direction};
use crate::units::Span;

/// Parses a duration such as `248`, `248,5`, `4:08`, `0:04:08` or `4 min 8 s`. A bare number is
/// multiplied by `unit_secs`. Returns `None` for empty or invalid text.
pub(crate) fn parse_duration(text: &str, unit_secs: f64) -> Option<Span> {
    let text = text.trim();
    if let Ok(count) = text.parse::<u32>() {
        return Some(Span::from_secs_f64(f64::from(count) * unit_secs));
    }
    if text.contains(':') {
        let mut seconds = 0.0;
        let parts = text.split(':').map(|part| parse_number(part).filter(|it| *it >= 0.0));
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
    let lower = lower.strip_prefix("pt").unwrap_or(&lower);
    let (mut seconds, mut rest) = (0.0, lower.trim());
    while !rest.is_empty() {
        let number_len = rest.find(|c: char| !c.is_ascii_digit() && c != '.' && c != ',')?;
        let (value, after) = (parse_number(&rest[..number_len])?, rest[number_len..].trim_start());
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

/// Parses a number with a decimal point or comma.
pub(super) fn parse_number(text: &str) -> Option<f64> {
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
pub(super) enum CallDirection {
    External(Direction),
    /// Between two of the site's own numbers.
    Internal,
}

/// Parses a call direction. If `is_incoming_flag` is set, `text` is a yes/no value that tells
/// whether the call was incoming.
pub(super) fn parse_direction(text: &str, is_incoming_flag: bool) -> Option<CallDirection> {
    let text = text.trim().to_lowercase();
    if is_incoming_flag {
        return parse_bool(&text).map(|is_incoming| if is_incoming { INCOMING } else { OUTGOING });
    }
    let starts_with_any = |words: &[&str]| words.iter().any(|word| text.starts_with(word));
    let equals_any = |words: &[&str]| words.contains(&&*text);
    if starts_with_any(&["intern", "local", "inside", "lokal"]) {
        Some(CallDirection::Internal)
    } else if equals_any(&["in", "i", "rx", "entrada", "mt"])
        || starts_with_any(&[
            "inb", "inc", "eing", "ankomm", "rec", "entr", "empf", "reçu", "arriv",
        ])
    {
        Some(INCOMING)
    } else if equals_any(&["out", "o", "tx", "mo"])
        || starts_with_any(&[
            "outb", "outg", "ausg", "abg", "sen", "sort", "sal", "usc", "env", "gesendet", "uitg",
        ])
    {
        Some(OUTGOING)
    } else {
        None
    }
}

const INCOMING: CallDirection = CallDirection::External(Direction::Incoming);
const OUTGOING: CallDirection = CallDirection::External(Direction::Outgoing);

fn parse_bool(text: &str) -> Option<bool> {
    match text {
        "1" | "true" | "yes" | "ja" | "t" | "y" => Some(true),
        "0" | "false" | "no" | "nein" | "f" | "n" => Some(false),
        _ => None,
    }
}

/// A call's result according to one cell. If several cells disagree, the variant declared last
/// wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CallStatus {
    Success,
    /// An error occurred, before or after the answer.
    Failed,
    /// The call was not answered or could not be routed.
    NotReached,
    Busy,
}

/// Parses a call result from a word, an ITU-T Q.850 cause code (as in Cisco's `destCause_value`) or
/// a SIP response code. An unrecognised word counts as a success. If `is_success_flag` is set,
/// `text` may be a yes/no value that tells whether the call succeeded.
pub(super) fn parse_status(text: &str, is_success_flag: bool) -> Option<CallStatus> {
    let text = text.trim();
    if text.is_empty() {
        return None;
    }
    // Fast path for the most common values.
    if matches!(text, "ANSWERED" | "NORMAL_CLEARING" | "16") && !is_success_flag {
        return Some(CallStatus::Success);
    }
    if matches!(text, "USER_BUSY" | "BUSY" | "17") {
        return Some(CallStatus::Busy);
    }
    let lower = text.to_lowercase();
    if is_success_flag && let Some(succeeded) = parse_bool(&lower) {
        return Some(if succeeded { CallStatus::Success } else { CallStatus::Failed });
    }
    if let Ok(code) = lower.parse::<u32>() {
        return match code {
            // Codes below 128 are Q.850 causes, where 0 means no cause and 31 a normal release.
            // Codes from 200 to 603 are SIP responses. Cisco adds its own codes for calls that were
            // split or redirected, which count as successes.
            0 => None,
            200 | 31 | 126..=130 | 1_000.. => Some(CallStatus::Success),
            486 | 600 => Some(CallStatus::Busy),
            1..=3 | 18..=22 | 27 | 28 | 34 | 404 | 408 | 480 | 484 | 487 | 503 | 603 => {
                Some(CallStatus::NotReached)
            }
            _ => Some(CallStatus::Failed),
        };
    }
    let contains_any = |words: &[&str]| words.iter().any(|word| lower.contains(word));
    Some(if contains_any(&["busy", "besetzt", "occup", "ocupad", "engaged", "bezet"]) {
        CallStatus::Busy
    } else if contains_any(&[
        "no answer",
        "no_answer",
        "noanswer",
        "no-answer",
        "unanswered",
        "not answered",
        "not_answered",
        "missed",
        "not_connected",
        "not connected",
        "no_user",
        "cancel",
        "unallocated",
        "unavailable",
        "unreachable",
        "verpasst",
        "nicht angenommen",
        "keine antwort",
        "nicht erreich",
        "not_registered",
        "no_route",
        "congestion",
        "rejected",
        "sans réponse",
        "sin respuesta",
        "abandon",
        "invalid_number",
    ]) {
        CallStatus::NotReached
    } else if contains_any(&[
        "fail",
        "error",
        "timeout",
        "expire",
        "out_of_order",
        "abort",
        "broke",
        "fehl",
        "abbruch",
        "abgebrochen",
        "incomplete",
        "partial",
        "dropped",
        "lost",
        "échec",
        "echec",
        "errore",
        "unsuccessful",
        "not sent",
    ]) {
        CallStatus::Failed
    } else {
        CallStatus::Success
    })
}

/// Determines a call's outcome from whether it was answered and from its logged status.
pub(super) fn classify_outcome(is_answered: bool, status: Option<CallStatus>) -> CallOutcome {
    match (is_answered, status) {
        (true, None | Some(CallStatus::Success)) => CallOutcome::Completed,
        (true, _) => CallOutcome::Dropped,
        (false, Some(CallStatus::Busy)) => CallOutcome::Busy,
        (false, _) => CallOutcome::NoAnswer,
    }
}

/// Reduces a phone number to its digits, without leading zeros: `sip:+49 30/555@host` becomes
/// `4930555`. Returns an empty string for an unknown caller. Text that is not a number keeps its
/// letters.
pub(super) fn normalize_phone(text: &str) -> Cow<'_, str> {
    let text = text.trim();
    if text.bytes().all(|octet| octet.is_ascii_digit()) && !text.starts_with('0') {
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
    let text =
        ["sip:", "sips:", "tel:"].iter().find_map(|it| text.strip_prefix(it)).unwrap_or(text);
    let text = text.split(['@', ';']).next().unwrap_or(text);
    // Spreadsheets may also format a phone number as a decimal.
    let text = text.strip_suffix(".0").unwrap_or(text);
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
    number.len() >= 3 && number.bytes().all(|octet| octet.is_ascii_digit())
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
pub(super) fn is_unknown_party(text: &str) -> bool {
    let text = text.trim_matches(|c: char| !c.is_alphanumeric());
    UNKNOWN_PARTY_WORDS.iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Returns whether `text` contains `fax` or `t38` (T.38, fax over IP), ignoring case. Examples are
/// `RxFAX` and `SendFAX`.
pub(super) fn mentions_fax(text: &str) -> bool {
    let octets = text.as_bytes();
    octets.windows(3).any(|it| it.eq_ignore_ascii_case(b"fax") || it.eq_ignore_ascii_case(b"t38"))
}

/// Returns whether a spreadsheet has dropped digits from a number, as in `4.93055E+11`.
pub(super) fn is_truncated_number(text: &str) -> bool {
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
    fn result_words_and_codes_map_to_outcomes() {
        let outcome = |answered, text| classify_outcome(answered, parse_status(text, false));
        for busy in ["USER_BUSY", "BUSY", "17", "486", "besetzt", "Busy signal detected"] {
            assert_eq!(outcome(false, busy), CallOutcome::Busy, "{busy}");
        }
        for unanswered in ["NO ANSWER", "NO_USER_RESPONSE", "FAILED", "CONGESTION", "18", ""] {
            assert_eq!(outcome(false, unanswered), CallOutcome::NoAnswer, "{unanswered}");
        }
        // 458752 is one of Cisco's own cause codes.
        for completed in ["ANSWERED", "NORMAL_CLEARING", "16", "completed", "OK", "458752", ""] {
            assert_eq!(outcome(true, completed), CallOutcome::Completed, "{completed}");
        }
        assert_eq!(outcome(true, "MEDIA_TIMEOUT"), CallOutcome::Dropped);
        assert_eq!(
            classify_outcome(true, parse_status("0", true)),
            CallOutcome::Dropped,
            "`fax_success` of FreeSWITCH"
        );
    }

    #[test]
    fn parses_direction_words() {
        for text in ["inbound", "Incoming", "eingehend", "IN", "Received", "rx"] {
            assert_eq!(parse_direction(text, false), Some(INCOMING), "{text}");
        }
        for text in ["outbound", "Outgoing", "ausgehend", "abgehend", "Sent", "tx"] {
            assert_eq!(parse_direction(text, false), Some(OUTGOING), "{text}");
        }
        assert_eq!(parse_direction("internal", false), Some(CallDirection::Internal));
        assert_eq!(
            (parse_direction("true", true), parse_direction("fax", false)),
            (Some(INCOMING), None)
        );
    }
}
