//! Formats numbers and text for display: "1 min 32 s", "3.40 MiB", "12.3 %". Values are rounded for
//! readability; data files get the exact values.

use std::fmt;
use std::path::Path;
use std::sync::OnceLock;

use crate::base::units::{Date, Span, Time};
use crate::base::words::format_count;
use crate::record::metrics;
use crate::record::metrics::Statistic;

/// The position of an event in a trace: a simulated time or a step number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Timestamp {
    /// A simulated time.
    Instant(Time),
    /// A step number, for traces that have no clock.
    Step(u32),
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Instant(at) => f.pad(&instant(*at)),
            Self::Step(number) => f.pad(&format!("step {number}")),
        }
    }
}

/// The name of a downstream program that uses faxsim as a library and adds its own protocols. Unset
/// in faxsim itself.
static PROGRAM_NAME: OnceLock<String> = OnceLock::new();

/// Returns the program name to show in command lines.
pub(crate) fn program_name() -> &'static str {
    PROGRAM_NAME.get().map_or("faxsim", String::as_str)
}

/// Sets the program name. Only the first call has an effect.
pub(crate) fn set_program_name(name: String) {
    let _ = PROGRAM_NAME.set(name);
}

/// The `--node` options of the running command, as separate arguments.
static NODE_OPTIONS: OnceLock<Vec<String>> = OnceLock::new();

pub(crate) fn node_options() -> &'static [String] {
    NODE_OPTIONS.get().map_or(&[], Vec::as_slice)
}

/// Sets the `--node` options that other commands need too. Only the first call has an effect.
pub(crate) fn set_node_options(words: Vec<String>) {
    let _ = NODE_OPTIONS.set(words);
}

/// Returns the start of a command line that runs `subcommand` with the current policies.
pub(crate) fn command(subcommand: &str) -> String {
    let options = node_options().iter().flat_map(|word| [" ".to_owned(), shell_quote(word)]);
    format!("{} {subcommand}{}", program_name(), options.collect::<String>())
}

/// Formats `path` as a command-line argument, with `./` prepended if it would otherwise look like
/// an option.
pub(crate) fn path_argument(path: impl AsRef<Path>) -> String {
    let path = path.as_ref().display().to_string();
    shell_quote(&if path.starts_with('-') { format!("./{path}") } else { path })
}

/// Quotes a command-line argument for the platform's shells, if it needs quoting.
pub(crate) fn shell_quote(text: &str) -> String {
    shell_quote_for(text, cfg!(windows))
}

/// Quotes `text` for Windows or Unix shells. A report may be read on another platform, so where
/// possible the quoting is the same on both.
fn shell_quote_for(text: &str, is_windows: bool) -> String {
    let is_safe = |c: char| {
        c.is_alphanumeric() || "/._-+=:@%,".contains(c) || is_windows && "\\~".contains(c)
    };
    if !text.is_empty() && text.chars().all(is_safe) {
        text.to_owned()
    } else if is_windows {
        // Windows programs read `\"` as an escaped quote, so a trailing backslash would escape the
        // closing quote. Double the backslash to prevent that.
        let extra_backslash = if text.ends_with('\\') { "\\" } else { "" };
        format!("\"{}{extra_backslash}\"", text.replace('"', "\\\""))
    } else if text.contains(['"', '$', '`', '\\', '!']) {
        format!("'{}'", text.replace('\'', r"'\''"))
    } else {
        format!("\"{text}\"")
    }
}

/// Formats a duration in `seconds`, as in "45 s", "3 min 07 s" or "2 h 08 min".
pub fn span(seconds: f64) -> String {
    if (9.95..59.5).contains(&seconds) {
        format!("{seconds:.0} s")
    } else {
        precise_span(if (59.5..60.0).contains(&seconds) { 60.0 } else { seconds })
            .replace(".0 s", " s")
    }
}

/// Like [`span`], with tenths of a second up to a minute. Event logs and close comparisons need them.
pub(crate) fn precise_span(seconds: f64) -> String {
    let tenths = (seconds * 10.0).round() as u64;
    let whole_seconds = seconds.round() as u64;
    let minutes = (seconds / 60.0).round() as u64;
    let hours = (seconds / 3_600.0).round() as u64;
    if seconds < 0.9995 {
        format!("{:.0} ms", seconds * 1_000.0)
    } else if tenths < 600 {
        format!("{}.{} s", tenths / 10, tenths % 10)
    } else if whole_seconds < 3_600 {
        format!("{} min {:02} s", whole_seconds / 60, whole_seconds % 60)
    } else if minutes < 24 * 60 {
        format!("{} h {:02} min", minutes / 60, minutes % 60)
    } else if hours < 100 * 24 {
        format!("{} d {:02} h", hours / 24, hours % 24)
    } else {
        format!("{:.0} d", seconds / 86_400.0)
    }
}

/// Formats the time since the start of the run as `hh:mm:ss.mmm`.
pub(crate) fn instant(at: Time) -> String {
    let millis = at.as_nanos() / 1_000_000;
    let seconds = millis / 1_000;
    let millis = millis % 1_000;
    let minutes = seconds / 60;
    let seconds = seconds % 60;
    let hours = minutes / 60;
    let minutes = minutes % 60;
    format!("{hours:02}:{minutes:02}:{seconds:02}.{millis:03}")
}

/// Formats the weekday and time of day at `seconds` into a run. `start` is the run's offset from
/// Monday 00:00.
pub(crate) fn time_of_week(start: Span, seconds: f64) -> String {
    (Date::MONDAY + start + Span::from_secs(seconds as u64)).time_of_week()
}

/// Like [`time_of_week`], but adds the day of the run once the weekday alone has become ambiguous,
/// as in "Tue 08:00 (day 366)".
pub(crate) fn time_in_run(start: Span, seconds: f64) -> String {
    const DAY: u64 = 86_400;
    let time = time_of_week(start, seconds);
    match (start.as_secs_f64() as u64 % DAY + seconds as u64) / DAY {
        ..7 => time,
        days => format!("{time} (day {})", days + 1),
    }
}

/// Formats an availability with enough decimals to show two digits of the unavailability, as in
/// "99.80 %" or "99.9952 %".
pub(crate) fn availability(fraction: f64) -> String {
    let missing_percent = (1.0 - fraction) * 100.0;
    if missing_percent <= 0.0 {
        return "100 %".to_owned();
    }
    let decimals = (1.0 - libm::floor(libm::log10(missing_percent))).clamp(1.0, 12.0) as usize;
    format!("{:.decimals$} %", fraction * 100.0)
}

/// Formats a size in bytes to three significant digits, with a binary unit.
pub(crate) fn bytes(bytes: f64) -> String {
    const UNITS: [&str; 5] = ["B", "KiB", "MiB", "GiB", "TiB"];
    let mut size = bytes;
    let mut unit_index = 0;
    while size >= 999.5 && unit_index + 1 < UNITS.len() {
        size /= 1_024.0;
        unit_index += 1;
    }
    let decimals = if unit_index == 0 { 0 } else { decimals_for_three_digits(size) };
    format!("{size:.decimals$} {}", UNITS[unit_index])
}

/// Formats `fraction` as a percentage with one decimal.
pub(crate) fn percentage(fraction: f64) -> String {
    format!("{:.1} %", fraction * 100.0)
}

/// Formats `fraction` as a percentage for prose, usually without decimals. A value strictly between
/// 0 and 1 is never rounded to 0 % or 100 %.
pub(crate) fn short_percentage(fraction: f64) -> String {
    let percent = fraction * 100.0;
    match percent {
        ..=0.0 | 100.0.. => format!("{percent:.0} %"),
        ..0.1 => "< 0.1 %".to_owned(),
        99.9.. => "> 99.9 %".to_owned(),
        0.95..99.0 => format!("{percent:.0} %"),
        _ => format!("{percent:.1} %"),
    }
}

/// Like [`span`], but omits a smaller unit that is zero: "5 min", not "5 min 00 s".
pub(crate) fn short_span(seconds: f64) -> String {
    let text = span(seconds);
    text.trim_end_matches(" 00 s").trim_end_matches(" 00 min").trim_end_matches(" 00 h").to_owned()
}

/// Returns the suffix that marks a mean of maxima, or nothing for another `metric`.
pub(crate) fn per_run_note(metric: &str) -> &'static str {
    match metrics::statistic(metric) {
        Some(Statistic::Max) => " (mean of per-run maxima)",
        _ => "",
    }
}

/// Formats a count without decimals.
pub(crate) fn count(count: f64) -> String {
    format!("{count:.0}")
}

/// Formats a mean of counts to three significant digits.
pub fn mean(mean: f64) -> String {
    let decimals = decimals_for_three_digits(mean);
    format!("{mean:.decimals$}")
}

/// Formats a score between 0 and 1, such as Jain's fairness index, with three decimals.
pub fn index(index: f64) -> String {
    format!("{index:.3}")
}

/// Formats `value` with its `unit`, to at most four decimals. The unit is `s`, `B`, `erlang`, or
/// `1` for a dimensionless value.
pub(crate) fn value_with_unit(value: f64, unit: &str) -> String {
    let decimals = match unit {
        "s" => return short_span(value),
        "B" => 0,
        _ => 4,
    };
    let number = trimmed_decimal(value, decimals);
    if unit == "1" { number } else { format!("{number} {unit}") }
}

/// Formats `value` with enough decimals to show which side of `limit` it is on. `limit_text` is the
/// limit as the user wrote it. A dimensionless value (unit `1`) is shown as a percentage if the
/// limit was written as one.
pub(crate) fn value_against_limit(value: f64, unit: &str, limit: f64, limit_text: &str) -> String {
    /// The precision limit of an `f64`.
    const MAX_DECIMALS: usize = 15;
    // Only a time that is too near its limit to tell needs more digits.
    if unit == "s" && (span(value) != span(limit) || value.total_cmp(&limit).is_eq()) {
        return short_span(value);
    }
    let (scale, unit, min_decimals) = match unit {
        "1" if limit_text.ends_with('%') => (100.0, " %".to_owned(), 2),
        "1" => (1.0, String::new(), 4),
        "s" => (1.0, " s".to_owned(), 3),
        "B" => (1.0, " B".to_owned(), 0),
        unit => (1.0, format!(" {unit}"), 4),
    };
    let [value, limit] = [value, limit].map(|number| number * scale);
    let is_distinguishable =
        |&decimals: &usize| trimmed_decimal(value, decimals) != trimmed_decimal(limit, decimals);
    let equals_limit = (value - limit).abs() <= limit.abs() * f64::EPSILON;
    let decimals = (min_decimals..MAX_DECIMALS)
        .find(is_distinguishable)
        .filter(|_| !equals_limit)
        .unwrap_or(min_decimals);
    trimmed_decimal(value, decimals) + &unit
}

/// Formats `number` with at most `decimals` decimals, dropping trailing zeros.
fn trimmed_decimal(number: f64, decimals: usize) -> String {
    let number = format!("{number:.decimals$}");
    match number.split_once('.') {
        Some(_) => number.trim_end_matches('0').trim_end_matches('.').to_owned(),
        None => number,
    }
}

/// Replaces the characters that XML forbids with U+FFFD.
pub(crate) fn sanitise_xml(text: &str) -> String {
    // Fast path: pages are long and rarely contain such characters, which a byte scan can rule out.
    // 0xef is the first UTF-8 byte of U+FFFE and U+FFFF.
    let is_suspect = |byte: &u8| *byte < b' ' && !b"\t\n\r".contains(byte) || *byte == 0xef;
    if !text.as_bytes().iter().any(is_suspect) {
        return text.to_owned();
    }
    let is_forbidden = |c: char| c < ' ' && !"\t\n\r".contains(c) || "\u{fffe}\u{ffff}".contains(c);
    text.replace(is_forbidden, "\u{fffd}")
}

/// Escapes `text` for XML and HTML, and replaces the characters that XML forbids.
pub(crate) fn escape_xml(text: &str) -> String {
    maud::html! { (sanitise_xml(text)) }.into_string()
}

/// Returns the number of decimals that shows `number` with three digits: 1.23, 12.3 or 123.
pub(super) fn decimals_for_three_digits(number: f64) -> usize {
    match number {
        ..9.995 => 2,
        ..99.95 => 1,
        _ => 0,
    }
}

/// Returns the number of columns that `character` takes: two for an East Asian one.
fn columns_of(character: char) -> usize {
    // A control character is shown as a replacement.
    unicode_width::UnicodeWidthChar::width(character).unwrap_or(1)
}

/// Returns the number of columns that `text` takes.
pub(crate) fn display_width(text: &str) -> usize {
    text.chars().map(columns_of).sum()
}

/// Returns the length in bytes of as many of `characters` as fit into `width` columns.
fn fitting_length(characters: impl Iterator<Item = char>, width: usize) -> usize {
    let mut columns = 0;
    let mut length = 0;
    for character in characters {
        columns += columns_of(character);
        if columns > width {
            break;
        }
        length += character.len_utf8();
    }
    length
}

/// Splits `text` into lines of at most `width` columns, at spaces where possible.
pub(crate) fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut rest = text;
    loop {
        let end = fitting_length(rest.chars(), width).max(rest.ceil_char_boundary(1));
        if end == rest.len() {
            break;
        }
        let space_at = if rest[end..].starts_with(' ') {
            Some(end)
        } else {
            rest[..end].rfind(' ').filter(|at| *at > 0)
        };
        let break_at = space_at
            .or_else(|| rest[..end].rfind(['/', '=', '.', '-']).map(|at| at + 1))
            .unwrap_or(end);
        lines.push(rest[..break_at].to_owned());
        rest = rest[break_at..].trim_start();
    }
    lines.push(rest.to_owned());
    lines
}

/// Shortens `name` to `width` columns with an ellipsis in the middle. The end is kept because similar
/// names often differ there.
pub(crate) fn abbreviate(name: &str, width: usize) -> String {
    if display_width(name) <= width {
        return name.to_owned();
    }
    let tail_width = width / 3;
    let head = &name[..fitting_length(name.chars(), width - 1 - tail_width)];
    let tail = &name[name.len() - fitting_length(name.chars().rev(), tail_width)..];
    format!("{head}…{tail}")
}

/// Replaces the control characters that a terminal would act on, except for line breaks, tabs and styles.
pub(crate) fn sanitise_for_terminal(text: &str) -> String {
    let mut clean = String::with_capacity(text.len());
    for (index, character) in text.char_indices() {
        let rest = &text[index + character.len_utf8()..];
        let is_harmless = match character {
            '\n' | '\t' => true,
            '\r' => rest.starts_with('\n'),
            '\u{1b}' => rest.strip_prefix('[').is_some_and(|parameters| {
                parameters
                    .trim_start_matches(|c: char| c.is_ascii_digit() || c == ';')
                    .starts_with('m')
            }),
            _ => !character.is_control(),
        };
        clean.push(if is_harmless { character } else { '\u{fffd}' });
    }
    clean
}

/// Formats `span` in the largest unit that divides it, such as "2 hours" or "90 minutes".
pub(crate) fn spell_out_span(span: Span) -> String {
    let seconds = span.as_nanos() / 1_000_000_000;
    let (count, unit) = match seconds {
        0 => return self::span(span.as_secs_f64()),
        _ if seconds.is_multiple_of(86_400) => (seconds / 86_400, "day"),
        _ if seconds.is_multiple_of(3_600) => (seconds / 3_600, "hour"),
        _ if seconds.is_multiple_of(60) => (seconds / 60, "minute"),
        _ => (seconds, "second"),
    };
    format_count(count, unit)
}

/// Marks a sentence as a warning.
pub(crate) fn warning(sentence: &str) -> String {
    format!("Warning: {sentence}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_characters_take_two_columns() {
        let name = "東京本社のファクスサーバー.toml";
        let columns = |text: &str| {
            text.chars().map(|c| if c.is_ascii() || c == '…' { 1 } else { 2 }).sum::<usize>()
        };
        for width in 2..40 {
            let lines = wrap(name, width);
            assert!(lines.iter().all(|line| columns(line) <= width), "{lines:?}");
            assert_eq!(lines.concat(), name);
            assert!(columns(&abbreviate(name, width)) <= width);
        }
    }

    #[test]
    fn terminal_gets_styles_but_no_other_controls() {
        let text = "\u{1b}[1;31ma\u{1b}[2Jb\u{7}\r\u{9b}\tc\r\n";
        assert_eq!(
            sanitise_for_terminal(text),
            "\u{1b}[1;31ma\u{fffd}[2Jb\u{fffd}\u{fffd}\u{fffd}\tc\r\n"
        );
    }

    #[test]
    fn values_get_enough_digits_to_differ_from_the_limit() {
        assert_eq!(value_against_limit(0.2141, "1", 0.01, "1 %"), "21.41 %");
        assert_eq!(value_against_limit(0.01, "1", 0.01, "1 %"), "1 %");
        assert_eq!(value_against_limit(0.2141, "1", 0.01, "0.01"), "0.2141");
        assert_eq!(value_against_limit(0.949_986, "1", 0.95, "95 %"), "94.999 %");
        assert_eq!(value_against_limit(0.949_999_999, "1", 0.95, "0.95"), "0.949999999");
        assert_eq!(value_against_limit(120.000_04, "s", 120.0, "2 min"), "120.00004 s");
        assert_eq!(value_against_limit(1.5, "erlang", 2.0, "2 erlang"), "1.5 erlang");
    }

    #[test]
    fn arguments_are_quoted_for_unix_and_windows_shells() {
        let cases = [
            ("office.toml", "office.toml", "office.toml"),
            ("", "\"\"", "\"\""),
            ("my office.toml", "\"my office.toml\"", "\"my office.toml\""),
            ("rejected < 40", "\"rejected < 40\"", "\"rejected < 40\""),
            ("it's mine", "\"it's mine\"", "\"it's mine\""),
            (r"C:\sites\a.toml", r"'C:\sites\a.toml'", r"C:\sites\a.toml"),
            (r"my sites\", r"'my sites\'", r#""my sites\\""#),
            (r#"a="2 h""#, r#"'a="2 h"'"#, r#""a=\"2 h\"""#),
            ("it's $5", r"'it'\''s $5'", "\"it's $5\""),
        ];
        for (text, on_unix, on_windows) in cases {
            assert_eq!(shell_quote_for(text, false), on_unix);
            assert_eq!(shell_quote_for(text, true), on_windows);
        }
    }

    #[test]
    fn wrapping_preserves_the_text() {
        assert_eq!(wrap("load=1.5, part=große", 12), ["load=1.5,", "part=große"]);
        assert_eq!(wrap("hardened/round-robin", 12), ["hardened/", "round-robin"]);
        assert_eq!(wrap("äöüäöüäö", 3), ["äöü", "äöü", "äö"]);
    }

    #[test]
    fn abbreviated_names_stay_distinct() {
        assert_eq!(abbreviate("hardened/nearest", 16), "hardened/nearest");
        assert_eq!(abbreviate("hardened/near-first", 16), "hardened/n…first");
        assert_eq!(abbreviate("hardened/near-last", 16), "hardened/n…-last");
        assert_eq!(abbreviate("hardened", 1), "…");
    }

    #[test]
    fn span_unit_changes_at_rounding_boundaries() {
        let cases = [
            (0.0, "0 ms"),
            (0.0126, "13 ms"),
            (0.9994, "999 ms"),
            (0.9996, "1 s"),
            (4.27, "4.3 s"),
            (9.96, "10 s"),
            (41.27, "41 s"),
            (59.4, "59 s"),
            (59.5, "1 min 00 s"),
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
        for (seconds, expected) in cases {
            assert_eq!(span(seconds), expected, "{seconds} s");
        }
    }

    #[test]
    fn instants_count_hours_beyond_a_day() {
        assert_eq!(instant(Time::from_nanos(43_210_999_999)), "00:00:43.210");
        assert_eq!(instant(Time::from_nanos(360_061_001_000_000)), "100:01:01.001");
    }

    #[test]
    fn time_of_week_wraps_into_the_next_week() {
        let sunday_at_23h = Span::from_secs(6 * 86_400 + 23 * 3_600);
        assert_eq!(time_of_week(sunday_at_23h, 59.9), "Sun 23:00:59");
        assert_eq!(time_of_week(sunday_at_23h, 5_400.0), "Mon 00:30");
    }

    #[test]
    fn sizes_are_rounded_to_three_digits() {
        let cases = [
            (0.0, "0 B"),
            (999.4, "999 B"),
            (1_000.0, "0.98 KiB"),
            (262_144.0, "256 KiB"),
            (3_565_158.4, "3.40 MiB"),
            (20_971_520.0, "20.0 MiB"),
            (1e18, "909495 TiB"),
        ];
        for (size, expected) in cases {
            assert_eq!(bytes(size), expected, "{size}");
        }
    }

    #[test]
    fn short_percentages_never_round_to_0_or_100() {
        let cases = [
            (0.0, "0 %"),
            (0.000_1, "< 0.1 %"),
            (0.004, "0.4 %"),
            (0.86, "86 %"),
            (0.994, "99.4 %"),
        ];
        for (fraction, expected) in cases.into_iter().chain([(0.999_6, "> 99.9 %"), (1.0, "100 %")])
        {
            assert_eq!(short_percentage(fraction), expected, "{fraction}");
        }
        assert_eq!(
            [300.0, 330.0, 86_400.0, 20.0].map(short_span),
            ["5 min", "5 min 30 s", "1 d", "20 s"]
        );
    }

    #[test]
    fn formats_percentages_means_indices_and_counts() {
        assert_eq!(percentage(0.123_49), "12.3 %");
        assert_eq!(mean(0.0), "0.00");
        assert_eq!(mean(9.996), "10.0");
        assert_eq!(mean(123.4), "123");
        assert_eq!(index(0.999_6), "1.000");
        assert_eq!(count(12_345.0), "12345");
    }
}
