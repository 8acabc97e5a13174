//! Numbers in a person's words: "1 min 32 s", "3.40 MiB", "12.3 %". Rounded for reading; files get
//! the exact values.

use std::borrow::Cow;
use std::fmt;
use std::path::Path;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::scenario::display_policy_name;
use crate::units::{Date, Span, Time};

/// Where something stands in what is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum At {
    /// At this instant of a run.
    Instant(Time),
    /// In the step of this number, where there is no time.
    Step(u32),
}

impl fmt::Display for At {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Instant(at) => f.pad(&instant(*at)),
            Self::Step(number) => f.pad(&format!("step {number}")),
        }
    }
}

/// What the program is called, where it is one with protocols of its own.
static PROGRAM: OnceLock<String> = OnceLock::new();

/// What the program is called on a command line.
pub(crate) fn program() -> &'static str {
    PROGRAM.get().map_or("faxsim", String::as_str)
}

/// From now on it is called so.
pub(crate) fn set_program(name: String) {
    let _ = PROGRAM.set(name);
}

/// Whether prose calls the patent's policy `patent`. Results and stored files always call it `seed`.
static SAYS_PATENT: AtomicBool = AtomicBool::new(false);

/// Chooses the name of the patent's policy in prose. The command line passes `false` if the user wrote `seed`.
pub(crate) fn set_says_patent(says_patent: bool) {
    SAYS_PATENT.store(says_patent, Ordering::Relaxed);
}

/// The display name of a policy, with its selection strategy if it has one. Not for CSV, JSON or file names.
pub(crate) fn policy(name: &str) -> Cow<'_, str> {
    if SAYS_PATENT.load(Ordering::Relaxed) { display_policy_name(name) } else { name.into() }
}

/// A file on a command line, where no name is taken for an option.
pub(crate) fn file(path: impl AsRef<Path>) -> String {
    let path = path.as_ref().display().to_string();
    quoted(&if path.starts_with('-') { format!("./{path}") } else { path })
}

/// A word of a command line, in quotes where it needs them.
pub fn quoted(text: &str) -> String {
    quoted_for(text, cfg!(windows))
}

/// The same on Windows, or elsewhere. Pages travel, so both write what all shells read alike, as far as that exists.
fn quoted_for(text: &str, is_windows: bool) -> String {
    let is_plain = |c: char| {
        c.is_alphanumeric() || "/._-+=:@%,".contains(c) || is_windows && "\\~".contains(c)
    };
    if !text.is_empty() && text.chars().all(is_plain) {
        text.to_owned()
    } else if is_windows {
        // A program reads \" as a quote within quotes, and so the end of a folder's name must not look like one.
        let end = if text.ends_with('\\') { "\\" } else { "" };
        format!("\"{}{end}\"", text.replace('"', "\\\""))
    } else if text.contains(['"', '$', '`', '\\', '!']) {
        format!("'{}'", text.replace('\'', r"'\''"))
    } else {
        format!("\"{text}\"")
    }
}

/// A span of `seconds`, to about three digits.
pub fn span(seconds: f64) -> String {
    let tenths = (seconds * 10.0).round() as u64;
    let whole = seconds.round() as u64;
    let minutes = (seconds / 60.0).round() as u64;
    let hours = (seconds / 3_600.0).round() as u64;
    if seconds < 0.9995 {
        format!("{:.0} ms", seconds * 1_000.0)
    } else if tenths < 600 {
        format!("{}.{} s", tenths / 10, tenths % 10)
    } else if whole < 3_600 {
        format!("{} min {:02} s", whole / 60, whole % 60)
    } else if minutes < 24 * 60 {
        format!("{} h {:02} min", minutes / 60, minutes % 60)
    } else if hours < 100 * 24 {
        format!("{} d {:02} h", hours / 24, hours % 24)
    } else {
        format!("{:.0} d", seconds / 86_400.0)
    }
}

/// An instant as hours, minutes, seconds and milliseconds since the start.
pub fn instant(at: Time) -> String {
    let millis = at.as_nanos() / 1_000_000;
    let (seconds, millis) = (millis / 1_000, millis % 1_000);
    let (minutes, seconds) = (seconds / 60, seconds % 60);
    let (hours, minutes) = (minutes / 60, minutes % 60);
    format!("{hours:02}:{minutes:02}:{seconds:02}.{millis:03}")
}

/// Weekday and time of day so many seconds into a run that starts so long after a Monday's midnight.
pub fn clock(start: Span, seconds: f64) -> String {
    (Date::MONDAY + start + Span::from_secs(seconds as u64)).time_of_week()
}

/// Octets, to three digits.
pub fn octets(octets: f64) -> String {
    const UNITS: [&str; 5] = ["B", "KiB", "MiB", "GiB", "TiB"];
    let (mut size, mut unit) = (octets, 0);
    while size >= 999.5 && unit + 1 < UNITS.len() {
        size /= 1_024.0;
        unit += 1;
    }
    let decimals = if unit == 0 { 0 } else { decimals_for_three_digits(size) };
    format!("{size:.decimals$} {}", UNITS[unit])
}

/// A share of one as a percentage with one decimal.
pub fn share(share: f64) -> String {
    format!("{:.1} %", share * 100.0)
}

/// A share of one as a percentage in a word: never 0 % for some, nor 100 % for nearly all.
pub(crate) fn percent(share: f64) -> String {
    let percent = share * 100.0;
    match percent {
        ..=0.0 | 100.0.. => format!("{percent:.0} %"),
        ..0.1 => "< 0.1 %".to_owned(),
        99.9.. => "> 99.9 %".to_owned(),
        0.95..99.0 => format!("{percent:.0} %"),
        _ => format!("{percent:.1} %"),
    }
}

/// A span without the smaller unit where there is none of it: "5 min", not "5 min 00 s".
pub(crate) fn round_span(seconds: f64) -> String {
    let text = span(seconds);
    let text = [" 00 s", " 00 min", " 00 h"]
        .iter()
        .fold(text.as_str(), |text, end| text.trim_end_matches(end));
    text.replace(".0 s", " s")
}

/// The text with its first letter in upper case.
pub(crate) fn capital(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| first.to_uppercase().chain(chars).collect())
}

/// "a, b and c".
pub(crate) fn list(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [only] => only.clone(),
        [items @ .., last] => format!("{} and {last}", items.join(", ")),
    }
}

/// A whole number.
pub fn count(count: f64) -> String {
    format!("{count:.0}")
}

/// A mean of whole numbers, to three digits.
pub fn mean(mean: f64) -> String {
    let decimals = decimals_for_three_digits(mean);
    format!("{mean:.decimals$}")
}

/// An index between 0 and 1.
pub fn index(index: f64) -> String {
    format!("{index:.3}")
}

/// A value with its unit (`1`, `s`, `B`, `erlang`), so exactly that it can be compared with a limit.
pub fn amount(value: f64, unit: &str) -> String {
    let decimals = match unit {
        "s" => 3,
        "B" => 0,
        _ => 4,
    };
    let number = decimal(value, decimals);
    if unit == "1" { number } else { format!("{number} {unit}") }
}

/// A value beside the limit that it is compared with: in per cent where that is written so, and with as many digits as it
/// takes to see on which side it is.
pub(crate) fn beside_limit(value: f64, unit: &str, limit: f64, limit_text: &str) -> String {
    /// More say nothing of a 64-bit number.
    const MOST: usize = 15;
    let (scale, unit, least) = match unit {
        "1" if limit_text.ends_with('%') => (100.0, " %".to_owned(), 2),
        "1" => (1.0, String::new(), 4),
        "s" => (1.0, " s".to_owned(), 3),
        "B" => (1.0, " B".to_owned(), 0),
        unit => (1.0, format!(" {unit}"), 4),
    };
    let [value, limit] = [value, limit].map(|number| number * scale);
    let tells = |&decimals: &usize| decimal(value, decimals) != decimal(limit, decimals);
    let is_limit = (value - limit).abs() <= limit.abs() * f64::EPSILON;
    let decimals = (least..MOST).find(tells).filter(|_| !is_limit).unwrap_or(least);
    decimal(value, decimals) + &unit
}

/// A number with so many decimals at most.
fn decimal(number: f64, decimals: usize) -> String {
    let number = format!("{number:.decimals$}");
    match number.split_once('.') {
        Some(_) => number.trim_end_matches('0').trim_end_matches('.').to_owned(),
        None => number,
    }
}

/// A text in which the characters are replaced that XML can't hold.
pub(crate) fn legal(text: &str) -> String {
    // Pages are long, and nearly all of them have none: their octets tell that at once.
    let is_suspect = |octet: &u8| *octet < b' ' && !b"\t\n\r".contains(octet) || *octet == 0xef;
    if !text.as_bytes().iter().any(is_suspect) {
        return text.to_owned();
    }
    let is_forbidden = |c: char| c < ' ' && !"\t\n\r".contains(c) || "\u{fffe}\u{ffff}".contains(c);
    text.replace(is_forbidden, "\u{fffd}")
}

/// A text between the tags of XML and HTML. Characters that XML can't hold are replaced.
pub fn escaped(text: &str) -> String {
    legal(text)
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

fn decimals_for_three_digits(number: f64) -> usize {
    match number {
        ..9.995 => 2,
        ..99.95 => 1,
        _ => 0,
    }
}

/// A text in lines of at most so many characters, broken at blanks where that is possible.
pub(crate) fn wrapped(text: &str, width: usize) -> Vec<String> {
    let (mut lines, mut rest) = (Vec::new(), text);
    while let Some((end, next)) = rest.char_indices().nth(width.max(1)) {
        let blank =
            if next == ' ' { Some(end) } else { rest[..end].rfind(' ').filter(|at| *at > 0) };
        let end =
            blank.or_else(|| rest[..end].rfind(['/', '=', '.']).map(|at| at + 1)).unwrap_or(end);
        lines.push(rest[..end].to_owned());
        rest = rest[end..].trim_start();
    }
    lines.push(rest.to_owned());
    lines
}

/// A name in so many characters: of a longer one the beginning and the end, in which like names differ.
pub(crate) fn abridged(name: &str, most: usize) -> String {
    let (count, end) = (name.chars().count(), most / 3);
    if count <= most {
        return name.to_owned();
    }
    let head = name.chars().take(most - 1 - end);
    head.chain(['…']).chain(name.chars().skip(count - end)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_stand_beside_limits_so_that_one_sees_which_is_larger() {
        assert_eq!(beside_limit(0.2141, "1", 0.01, "1 %"), "21.41 %");
        assert_eq!(beside_limit(0.01, "1", 0.01, "1 %"), "1 %");
        assert_eq!(beside_limit(0.2141, "1", 0.01, "0.01"), "0.2141");
        assert_eq!(beside_limit(0.949_986, "1", 0.95, "95 %"), "94.999 %");
        assert_eq!(beside_limit(0.949_999_999, "1", 0.95, "0.95"), "0.949999999");
        assert_eq!(beside_limit(120.000_04, "s", 120.0, "2 min"), "120.00004 s");
        assert_eq!(beside_limit(1.5, "erlang", 2.0, "2 erlang"), "1.5 erlang");
    }

    #[test]
    fn words_are_quoted_so_that_the_shells_of_a_system_read_them() {
        let cases = [
            ("office.toml", "office.toml", "office.toml"),
            ("", "\"\"", "\"\""),
            ("my office.toml", "\"my office.toml\"", "\"my office.toml\""),
            ("refused < 40", "\"refused < 40\"", "\"refused < 40\""),
            ("it's mine", "\"it's mine\"", "\"it's mine\""),
            (r"C:\sites\a.toml", r"'C:\sites\a.toml'", r"C:\sites\a.toml"),
            (r"my sites\", r"'my sites\'", r#""my sites\\""#),
            (r#"a="2 h""#, r#"'a="2 h"'"#, r#""a=\"2 h\"""#),
            ("it's $5", r"'it'\''s $5'", "\"it's $5\""),
        ];
        for (text, elsewhere, on_windows) in cases {
            assert_eq!(quoted_for(text, false), elsewhere);
            assert_eq!(quoted_for(text, true), on_windows);
        }
    }

    #[test]
    fn wrapped_texts_lose_nothing() {
        assert_eq!(wrapped("load=1.5, part=große", 12), ["load=1.5,", "part=große"]);
        assert_eq!(wrapped("hardened/round-robin", 12), ["hardened/", "round-robin"]);
        assert_eq!(wrapped("äöüäöüäö", 3), ["äöü", "äöü", "äö"]);
    }

    #[test]
    fn abridged_names_still_differ() {
        assert_eq!(abridged("hardened/nearest", 16), "hardened/nearest");
        assert_eq!(abridged("hardened/near-first", 16), "hardened/n…first");
        assert_eq!(abridged("hardened/near-last", 16), "hardened/n…-last");
        assert_eq!(abridged("hardened", 1), "…");
    }

    #[test]
    fn spans_change_their_unit_where_rounding_does() {
        let cases = [
            (0.0, "0 ms"),
            (0.0126, "13 ms"),
            (0.9994, "999 ms"),
            (0.9996, "1.0 s"),
            (41.27, "41.3 s"),
            (59.94, "59.9 s"),
            (59.96, "1 min 00 s"),
            (92.0, "1 min 32 s"),
            (3_599.4, "59 min 59 s"),
            (3_599.6, "1 h 00 min"),
            (7_500.0, "2 h 05 min"),
            (86_369.0, "23 h 59 min"),
            (86_371.0, "1 d 00 h"),
            (360_000.0, "4 d 04 h"),
            (8_638_199.0, "99 d 23 h"),
            (8_638_201.0, "100 d"),
        ];
        for (seconds, words) in cases {
            assert_eq!(span(seconds), words, "{seconds} s");
        }
    }

    #[test]
    fn instants_count_hours_beyond_a_day() {
        assert_eq!(instant(Time::from_nanos(43_210_999_999)), "00:00:43.210");
        assert_eq!(instant(Time::from_nanos(360_061_001_000_000)), "100:01:01.001");
    }

    #[test]
    fn clocks_go_on_with_the_next_week() {
        let sunday = Span::from_secs(6 * 86_400 + 23 * 3_600);
        assert_eq!(clock(sunday, 59.9), "Sun 23:00:59");
        assert_eq!(clock(sunday, 5_400.0), "Mon 00:30");
    }

    #[test]
    fn octets_have_three_digits() {
        let cases = [
            (0.0, "0 B"),
            (999.4, "999 B"),
            (1_000.0, "0.98 KiB"),
            (262_144.0, "256 KiB"),
            (3_565_158.4, "3.40 MiB"),
            (20_971_520.0, "20.0 MiB"),
            (1e18, "909495 TiB"),
        ];
        for (size, words) in cases {
            assert_eq!(octets(size), words, "{size}");
        }
    }

    #[test]
    fn percentages_keep_some_apart_from_none_and_all() {
        let cases = [
            (0.0, "0 %"),
            (0.000_1, "< 0.1 %"),
            (0.004, "0.4 %"),
            (0.86, "86 %"),
            (0.994, "99.4 %"),
        ];
        for (share, words) in cases.into_iter().chain([(0.999_6, "> 99.9 %"), (1.0, "100 %")]) {
            assert_eq!(percent(share), words, "{share}");
        }
        assert_eq!(
            [300.0, 330.0, 86_400.0, 20.0].map(round_span),
            ["5 min", "5 min 30 s", "1 d", "20 s"]
        );
    }

    #[test]
    fn shares_means_and_indices() {
        assert_eq!(share(0.123_49), "12.3 %");
        assert_eq!(mean(0.0), "0.00");
        assert_eq!(mean(9.996), "10.0");
        assert_eq!(mean(123.4), "123");
        assert_eq!(index(0.999_6), "1.000");
        assert_eq!(count(12_345.0), "12345");
    }
}
