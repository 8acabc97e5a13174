//! The meaning of cells in a table of calls: durations, directions, results and numbers. Knows
//! words, never tables.

use std::borrow::Cow;

use super::call::{Direction, End};
use crate::units::Span;

/// A duration: `248`, `248,5`, `4:08`, `0:04:08`, `4 min 8 s`; `None` if it is empty or no
/// duration. A bare number counts `unit` seconds.
pub(crate) fn duration(text: &str, unit: f64) -> Option<Span> {
    let text = text.trim();
    if let Ok(seconds) = text.parse::<u32>() {
        return Some(Span::from_secs_f64(f64::from(seconds) * unit));
    }
    if text.contains(':') {
        let mut seconds = 0.0;
        let parts = text.split(':').map(|part| number(part).filter(|it| *it >= 0.0));
        let parts = parts.collect::<Option<Vec<_>>>().filter(|parts| parts.len() <= 3)?;
        for part in &parts {
            seconds = seconds * 60.0 + part;
        }
        return Some(Span::from_secs_f64(seconds));
    }
    if let Some(number) = number(text) {
        return (number >= 0.0).then(|| Span::from_secs_f64(number * unit));
    }
    // ISO 8601 has PT4M8S; others write 4 min 8 s.
    let lower = text.to_lowercase();
    let lower = lower.strip_prefix("pt").unwrap_or(&lower);
    let (mut seconds, mut rest) = (0.0, lower.trim());
    while !rest.is_empty() {
        let digits = rest.find(|c: char| !c.is_ascii_digit() && c != '.' && c != ',')?;
        let (value, after) = (number(&rest[..digits])?, rest[digits..].trim_start());
        let letters = after.find(|c: char| !c.is_alphabetic()).unwrap_or(after.len());
        seconds += value
            * match &after[..letters] {
                "h" | "hr" | "hrs" | "std" | "hour" | "hours" => 3_600.0,
                "m" | "min" | "mins" | "minute" | "minutes" | "minuten" => 60.0,
                "s" | "sec" | "secs" | "sek" | "second" | "seconds" | "sekunden" => 1.0,
                "ms" => 1e-3,
                _ => return None,
            };
        rest = after[letters..].trim_start_matches(['.', ',', ' ']);
    }
    (!lower.is_empty()).then(|| Span::from_secs_f64(seconds))
}

/// A number, perhaps with a decimal comma.
pub(super) fn number(text: &str) -> Option<f64> {
    let text = text.trim();
    if !text.starts_with(|c: char| c.is_ascii_digit() || matches!(c, '-' | '.' | ',')) {
        return None;
    }
    text.parse()
        .ok()
        .or_else(|| text.replace(',', ".").parse().ok())
        .filter(|it: &f64| it.is_finite())
}

/// Which way a call went.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Way {
    Towards(Direction),
    /// From one of the site's own ends to another.
    Inside,
}

/// The direction of a call that a word gives, seen from the site. `is_incoming` says that the cell
/// answers the question whether the call came in.
pub(super) fn way(text: &str, is_incoming: bool) -> Option<Way> {
    let text = text.trim().to_lowercase();
    if is_incoming {
        return truth(&text).map(|it| if it { INCOMING } else { OUTGOING });
    }
    let begins = |words: &[&str]| words.iter().any(|word| text.starts_with(word));
    let is = |words: &[&str]| words.contains(&&*text);
    if begins(&["intern", "local", "inside", "lokal"]) {
        Some(Way::Inside)
    } else if is(&["in", "i", "rx", "entrada", "mt"])
        || begins(&["inb", "inc", "eing", "ankomm", "rec", "entr", "empf", "reçu", "arriv"])
    {
        Some(INCOMING)
    } else if is(&["out", "o", "tx", "mo"])
        || begins(&[
            "outb", "outg", "ausg", "abg", "sen", "sort", "sal", "usc", "env", "gesendet", "uitg",
        ])
    {
        Some(OUTGOING)
    } else {
        None
    }
}

const INCOMING: Way = Way::Towards(Direction::Incoming);
const OUTGOING: Way = Way::Towards(Direction::Outgoing);

fn truth(text: &str) -> Option<bool> {
    match text {
        "1" | "true" | "yes" | "ja" | "t" | "y" => Some(true),
        "0" | "false" | "no" | "nein" | "f" | "n" => Some(false),
        _ => None,
    }
}

/// How a call ended, by one cell. If several cells say so, the last one in this list counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verdict {
    Fine,
    /// Something went wrong, before the answer or after.
    Failed,
    /// Nobody answered, or there was no way to the number.
    NotReached,
    Busy,
}

/// How a call ended, by a word or code. Codes are those of ITU-T Q.850, as in Cisco's
/// `destCause_value`, or of SIP responses. `is_success` says that the cell answers the question
/// whether all went well.
pub(super) fn verdict(text: &str, is_success: bool) -> Option<Verdict> {
    let text = text.trim();
    if text.is_empty() {
        return None;
    }
    // The most frequent ones.
    if matches!(text, "ANSWERED" | "NORMAL_CLEARING" | "16") && !is_success {
        return Some(Verdict::Fine);
    }
    if matches!(text, "USER_BUSY" | "BUSY" | "17") {
        return Some(Verdict::Busy);
    }
    let lower = text.to_lowercase();
    if is_success && let Some(is_fine) = truth(&lower) {
        return Some(if is_fine { Verdict::Fine } else { Verdict::Failed });
    }
    if let Ok(code) = lower.parse::<u32>() {
        return match code {
            // No cause; normal clearing. Cisco has others of its own, for calls that were split or redirected.
            0 => None,
            200 | 31 | 126..=130 | 1_000.. => Some(Verdict::Fine),
            486 | 600 => Some(Verdict::Busy),
            1..=3 | 18..=22 | 27 | 28 | 34 | 404 | 408 | 480 | 484 | 487 | 503 | 603 => {
                Some(Verdict::NotReached)
            }
            _ => Some(Verdict::Failed),
        };
    }
    let has = |words: &[&str]| words.iter().any(|word| lower.contains(word));
    Some(if has(&["busy", "besetzt", "occup", "ocupad", "engaged", "bezet"]) {
        Verdict::Busy
    } else if has(&[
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
        Verdict::NotReached
    } else if has(&[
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
        Verdict::Failed
    } else {
        Verdict::Fine
    })
}

/// How a call ended, by its record.
pub(super) fn end(is_answered: bool, said: Option<Verdict>) -> End {
    match (is_answered, said) {
        (true, None | Some(Verdict::Fine)) => End::Through,
        (true, _) => End::Broken,
        (false, Some(Verdict::Busy)) => End::Busy,
        (false, _) => End::NoAnswer,
    }
}

/// A number without what people and programs write around it: `sip:+49 30/555@host` is `4930555`.
/// Empty for an unknown caller.
pub(super) fn phone(text: &str) -> Cow<'_, str> {
    let text = text.trim();
    if text.bytes().all(|octet| octet.is_ascii_digit()) && !text.starts_with('0') {
        return text.into();
    }
    if let Some((digits, 0)) = by_powers_of_ten(text) {
        return digits.into();
    }
    // `"Anna" <555>` and `Anna (555)`, but not `(030) 555`.
    let is_named = text.contains(char::is_alphabetic) && text.ends_with(')');
    let text = match (text.rsplit_once('<'), text.rsplit_once('(')) {
        (Some((_, number)), _) => number.trim_end_matches('>'),
        (_, Some((_, number))) if is_named => number.trim_end_matches(')'),
        _ => text,
    };
    // Spreadsheets keep a number as text by `'0555` or `="0555"`.
    let text = text.trim_start_matches(['\'', '=', '"']).trim_end_matches('"');
    let text = text.rsplit('/').next().filter(|_| text.contains("gateway")).unwrap_or(text);
    let text =
        ["sip:", "sips:", "tel:"].iter().find_map(|it| text.strip_prefix(it)).unwrap_or(text);
    let text = text.split(['@', ';']).next().unwrap_or(text);
    // Spreadsheets may also take a number for an amount.
    let text = text.strip_suffix(".0").unwrap_or(text);
    let is_between =
        |c: char| c.is_whitespace() || matches!(c, '-' | '/' | '(' | ')' | '.' | ',' | '+');
    if text.chars().all(|c| c.is_ascii_digit() || matches!(c, '*' | '#') || is_between(c)) {
        let digits: String = text.chars().filter(|c| !is_between(*c)).collect();
        return digits.trim_start_matches('0').to_owned().into();
    }
    if is_nobody(text) { "".into() } else { text.into() }
}

/// Whether this is a number that can be dialled, and no name.
pub(crate) fn is_phone(text: &str) -> bool {
    let number = phone(text);
    number.len() >= 3 && number.bytes().all(|octet| octet.is_ascii_digit())
}

/// Words for an unknown number.
const NOBODY: [&str; 13] = [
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

/// Whether this stands for an unknown number or identification: HylaFAX writes `<UNSPECIFIED>`.
pub(super) fn is_nobody(text: &str) -> bool {
    let text = text.trim_matches(|c: char| !c.is_alphanumeric());
    NOBODY.iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Whether a word names a fax: `Fax`, `RxFAX`, `SendFAX`, T.38.
pub(super) fn names_fax(text: &str) -> bool {
    let octets = text.as_bytes();
    octets.windows(3).any(|it| it.eq_ignore_ascii_case(b"fax") || it.eq_ignore_ascii_case(b"t38"))
}

/// Whether a spreadsheet has cut a number short: `4.93055E+11`.
pub(super) fn is_cut_short(text: &str) -> bool {
    by_powers_of_ten(text).is_some_and(|(_, lacking)| lacking > 0)
}

/// The digits of a number that a spreadsheet shows as `5.550266E+06`, and how many of them are lacking.
fn by_powers_of_ten(text: &str) -> Option<(String, usize)> {
    let (digits, power) = text.trim().split_once(['E', 'e'])?;
    let power = power.strip_prefix('+')?.parse::<usize>().ok()?;
    number(digits)?;
    let (whole, rest) = digits.split_once(['.', ',']).unwrap_or((digits, ""));
    Some((format!("{whole}{rest}"), power.checked_sub(rest.len())?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_read_as_people_write_them() {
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
            assert_eq!(duration(text, 1.0), Some(Span::from_secs_f64(seconds)), "{text}");
        }
        assert_eq!(duration("4", 60.0), Some(Span::from_secs(240)));
        for text in ["", "soon", "1:2:3:4", "-5", "4 pages", "2026-05-11"] {
            assert_eq!(duration(text, 1.0), None, "{text}");
        }
    }

    #[test]
    fn numbers_are_the_same_however_they_are_written() {
        for text in [
            "+49 30 5550",
            "004930/5550",
            "sip:+49305550@provider.example;user=phone",
            "\"Anna\" <49305550>",
            "Anna (49305550)",
            "+49 (30) 5550",
        ] {
            assert_eq!(phone(text), "49305550", "{text}");
        }
        for text in ["", "anonymous", "<UNSPECIFIED>", "Unknown"] {
            assert_eq!(phone(text), "", "{text}");
        }
        assert!(is_cut_short("4,93055E+11") && !is_cut_short("5550100"));
        assert!(!is_cut_short("5.550266E+06") && phone("5.550266E+06") == "5550266");
    }

    #[test]
    fn words_and_codes_say_how_a_call_ended() {
        let ended = |answered, text| end(answered, verdict(text, false));
        for busy in ["USER_BUSY", "BUSY", "17", "486", "besetzt", "Busy signal detected"] {
            assert_eq!(ended(false, busy), End::Busy, "{busy}");
        }
        for unanswered in ["NO ANSWER", "NO_USER_RESPONSE", "FAILED", "CONGESTION", "18", ""] {
            assert_eq!(ended(false, unanswered), End::NoAnswer, "{unanswered}");
        }
        for through in ["ANSWERED", "NORMAL_CLEARING", "16", "completed", "OK", "458752", ""] {
            assert_eq!(ended(true, through), End::Through, "{through}");
        }
        assert_eq!(ended(true, "MEDIA_TIMEOUT"), End::Broken);
        assert_eq!(end(true, verdict("0", true)), End::Broken, "`fax_success` of FreeSWITCH");
    }

    #[test]
    fn words_say_which_way_a_call_went() {
        for text in ["inbound", "Incoming", "eingehend", "IN", "Received", "rx"] {
            assert_eq!(way(text, false), Some(INCOMING), "{text}");
        }
        for text in ["outbound", "Outgoing", "ausgehend", "abgehend", "Sent", "tx"] {
            assert_eq!(way(text, false), Some(OUTGOING), "{text}");
        }
        assert_eq!(way("internal", false), Some(Way::Inside));
        assert_eq!((way("true", true), way("fax", false)), (Some(INCOMING), None));
    }
}
