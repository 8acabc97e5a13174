//! The spellings of units that input may have besides their symbols. Output always uses the symbols.
//!
//! Only unambiguous spellings are listed. `M` could be minutes or months, `Mb` a size in bits or in bytes,
//! `10G` a decimal or a binary size, and a week of traffic could have five days or seven.

use super::text::Quantity;

/// Spellings that stand for a multiple of a unit.
struct Synonyms {
    symbol: &'static str,
    factor: u64,
    /// Separated by spaces. Those in lower case match in any case, unless [`is_case_significant`].
    spellings: &'static str,
}

const fn same(symbol: &'static str, spellings: &'static str) -> Synonyms {
    Synonyms { symbol, factor: 1, spellings }
}

const fn times(factor: u64, symbol: &'static str, spellings: &'static str) -> Synonyms {
    Synonyms { symbol, factor, spellings }
}

const SYNONYMS: [Synonyms; 32] = [
    same("ns", "nanosecond nanoseconds"),
    same("us", "\u{b5}s \u{3bc}s usec microsecond microseconds"),
    same("ms", "msec msecs millisecond milliseconds"),
    same("s", "s sec secs second seconds"),
    same("min", "m min mins minute minutes"),
    same("h", "h hr hrs hour hours"),
    same("d", "d day days"),
    times(7, "d", "w wk wks week weeks"),
    same("B", "byte bytes"),
    same("kB", "KB kb kilobyte kilobytes"),
    same("MB", "mb megabyte megabytes"),
    same("GB", "gb gigabyte gigabytes"),
    times(1_000, "GB", "TB tb terabyte terabytes"),
    same("KiB", "kiB kib"),
    same("MiB", "mib"),
    same("GiB", "gib"),
    times(1_024, "GiB", "TiB tib"),
    same("bit/s", "bps b/s bit/s bits/s"),
    same("kbit/s", "kbps Kbps kb/s Kb/s kbit kbit/s kbits/s"),
    same("Mbit/s", "Mbps mbps Mb/s mbit mbit/s mbits/s"),
    same("Gbit/s", "Gbps gbps Gb/s gbit gbit/s gbits/s"),
    times(8, "bit/s", "B/s"),
    times(8, "kbit/s", "kB/s KB/s"),
    times(8, "Mbit/s", "MB/s"),
    times(8, "Gbit/s", "GB/s"),
    times(8 << 10, "bit/s", "KiB/s"),
    times(8 << 20, "bit/s", "MiB/s"),
    same("/s", "/s /sec /second"),
    same("/min", "/min /minute"),
    same("/h", "/h /hr /hour"),
    same("/d", "/d /day"),
    same("erlang", "erlang erlangs erl"),
];

/// The words that may stand between the number of a rate and its period, in this order.
const COUNTED_NOUNS: [&str; 4] = ["faxes", "fax", "calls", "call"];
const PERIOD_MARKS: [&str; 4] = ["/", "per ", "an ", "a "];

/// Returns whether `lower_case` has another meaning in another case, as `b` and `B` have.
fn is_case_significant(lower_case: &str) -> bool {
    let has_b_alone =
        lower_case.contains('b') && !lower_case.contains("bit") && !lower_case.contains("byte");
    lower_case == "m" || has_b_alone
}

/// Returns the symbol of the unit of `Q` on which `unit` is based, and the size of `unit` in base units.
pub(crate) fn find_unit<Q: Quantity>(unit: &str) -> Option<(&'static str, u64)> {
    let symbol_and_size =
        |symbol: &str| Q::UNITS.iter().find(|(known, _)| *known == symbol).copied();
    if let Some(found) = symbol_and_size(unit) {
        return Some(found);
    }
    let mut lower_case = unit.to_lowercase();
    if let Some(period) = period_of_rate(&lower_case) {
        lower_case = format!("/{period}");
    }
    let written = if is_case_significant(&lower_case) { unit } else { &lower_case };
    let synonyms = SYNONYMS.iter().find(|row| row.spellings.split(' ').any(|it| it == written))?;
    let (symbol, size) = symbol_and_size(synonyms.symbol)?;
    Some((symbol, size * synonyms.factor))
}

/// Returns `hour` for `per hour`, `faxes / hour` and the like.
fn period_of_rate(unit: &str) -> Option<&str> {
    let rest = COUNTED_NOUNS.iter().find_map(|noun| unit.strip_prefix(noun)).unwrap_or(unit);
    PERIOD_MARKS.iter().find_map(|mark| rest.trim_start().strip_prefix(mark)).map(str::trim_start)
}

/// Returns a regular expression for the units of `Q`, each in its usual case.
pub(super) fn unit_pattern<Q: Quantity>() -> String {
    let mut spellings: Vec<_> = Q::UNITS.iter().map(|&(symbol, _)| symbol).collect();
    for row in
        SYNONYMS.iter().filter(|row| Q::UNITS.iter().any(|(symbol, _)| *symbol == row.symbol))
    {
        spellings.extend(row.spellings.split(' ').filter(|spelling| *spelling != row.symbol));
    }
    let periods: Option<Vec<_>> =
        spellings.iter().map(|spelling| spelling.strip_prefix('/')).collect();
    match periods {
        Some(periods) => {
            let nouns = COUNTED_NOUNS.join("|");
            format!("(({nouns}) ?)?({}) ?({})", PERIOD_MARKS.join("|"), periods.join("|"))
        }
        None => format!("({})", spellings.join("|")),
    }
}

/// Names both readings of the number at the start of `text`, if it has a comma.
pub(crate) fn explain_comma(text: &str) -> Option<String> {
    let end = text.find(|c: char| !c.is_ascii_digit() && !",.".contains(c)).unwrap_or(text.len());
    let number = &text[..end];
    let (before, after) = number.split_once(',')?;
    if ![before, after].iter().all(|side| side.starts_with(|c: char| c.is_ascii_digit())) {
        return None;
    }
    Some(if before == "0" {
        format!("`{number}` has a comma; write decimals with a point, as in 0.{after}")
    } else if after.contains([',', '.']) || before.contains('.') {
        format!(
            "`{number}` has a comma; write thousands without a separator, and decimals after a point"
        )
    } else {
        format!(
            "`{number}` could mean {before}.{after} or {before}{after}; write it without a comma"
        )
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::sample::select;

    use super::*;
    use crate::base::units::text::{QuantityError, pattern};
    use crate::base::units::{BitRate, Bytes, EventRate, Span};

    /// Each entry has spellings, a factor and the plain unit, from the definitions of those units.
    type Spellings = &'static [(&'static [&'static str], u64, &'static str)];

    const DURATIONS: Spellings = &[
        (&["nanoseconds"], 1, "ns"),
        (&["µs", "μs", "usec", "microseconds"], 1_000, "ns"),
        (&["msec", "millisecond"], 1_000, "us"),
        (&["sec", "secs", "second", "seconds"], 1, "s"),
        (&["m", "mins", "minute", "minutes"], 60, "s"),
        (&["hr", "hrs", "hour", "hours"], 3_600, "s"),
        (&["day", "days"], 24, "h"),
        (&["w", "wk", "wks", "week", "weeks"], 168, "h"),
    ];
    const SIZES: Spellings = &[
        (&["byte", "bytes"], 1, "B"),
        (&["KB", "kb", "kilobytes"], 1_000, "B"),
        (&["mb", "megabytes"], 1_000_000, "B"),
        (&["gb", "gigabyte"], 1_000_000_000, "B"),
        (&["TB", "tb", "terabytes"], 1_000_000_000_000, "B"),
        (&["kib", "kiB"], 1_024, "B"),
        (&["mib"], 1_048_576, "B"),
        (&["gib"], 1_024, "MiB"),
        (&["TiB", "tib"], 1_048_576, "MiB"),
    ];
    const BIT_RATES: Spellings = &[
        (&["bps", "b/s", "bits/s"], 1, "bit/s"),
        (&["kbps", "Kbps", "kb/s", "Kb/s", "kbit"], 1_000, "bit/s"),
        (&["Mbps", "mbps", "Mb/s", "mbit", "mbit/s"], 1_000_000, "bit/s"),
        (&["Gbps", "gbps", "Gb/s", "gbit"], 1_000_000_000, "bit/s"),
        (&["B/s"], 8, "bit/s"),
        (&["kB/s", "KB/s"], 8_000, "bit/s"),
        (&["MB/s"], 8_000_000, "bit/s"),
        (&["GB/s"], 8_000_000_000, "bit/s"),
        (&["KiB/s"], 8_192, "bit/s"),
        (&["MiB/s"], 8_388_608, "bit/s"),
    ];
    const RATES: Spellings = &[
        (&["per day", "a day", "/ day", "faxes/day", "faxes per day"], 1, "/d"),
        (&["per hour", "an hour", "/hr", "per h", "calls / hour", "fax/h"], 24, "/d"),
        (&["per minute", "a minute", "per min"], 1_440, "/d"),
        (&["per second", "/sec"], 86_400, "/d"),
    ];

    /// Generates a quantity in any spelling, and the same in its plain form.
    fn spelled(table: Spellings) -> impl Strategy<Value = (String, String)> {
        let unit = select(table).prop_flat_map(|row| (select(row.0), Just(row.1), Just(row.2)));
        (0..10_000_u64, select(&["", " ", "\u{a0}"][..]), unit).prop_map(
            |(number, gap, (spelling, factor, plain_unit))| {
                (format!("{number}{gap}{spelling}"), format!("{} {plain_unit}", number * factor))
            },
        )
    }

    fn check<Q: Quantity + std::fmt::Debug>(text: &str, plain: &str) {
        let value = plain.parse::<Q>().unwrap();
        assert_eq!(text.parse(), Ok(value), "{text}");
        assert_eq!(format!("  {} ", text.replace(' ', "  ")).parse(), Ok(value), "{text}");
        assert!(regex_lite::Regex::new(&pattern::<Q>()).unwrap().is_match(text), "{text}");
        // Another case is refused, or means the same. Bits and bytes differ only in their case.
        let upper_case = text.to_uppercase();
        if !upper_case.ends_with("B/S") {
            assert_eq!(upper_case.parse().unwrap_or(value), value, "{upper_case}");
        }
    }

    proptest! {
        #[test]
        fn each_spelling_equals_its_plain_form(
            duration in spelled(DURATIONS),
            size in spelled(SIZES),
            bit_rate in spelled(BIT_RATES),
            rate in spelled(RATES),
        ) {
            check::<Span>(&duration.0, &duration.1);
            check::<Bytes>(&size.0, &size.1);
            check::<BitRate>(&bit_rate.0, &bit_rate.1);
            check::<EventRate>(&rate.0, &rate.1);
        }

        #[test]
        fn parts_of_a_duration_add_up(first in spelled(DURATIONS), second in spelled(DURATIONS), gap in " ?") {
            check::<Span>(&format!("{}{gap}{}", first.0, second.0), &format!("{} {}", first.1, second.1));
        }
    }

    #[test]
    fn ambiguous_spellings_are_refused() {
        for text in ["3 M", "1 month", "1 year", "1:30", "1h30"] {
            assert!(text.parse::<Span>().is_err(), "{text}");
        }
        for text in ["10 Mb", "10 Gb", "10G", "500 M", "8 b"] {
            assert!(text.parse::<Bytes>().is_err(), "{text}");
        }
        for text in ["10 MBps", "10 MBPS", "10 mb/s", "10 MB/S", "10 MB"] {
            assert!(text.parse::<BitRate>().is_err(), "{text}");
        }
        for text in ["40/m", "700 per week", "900/month"] {
            assert!(text.parse::<EventRate>().is_err(), "{text}");
        }
    }

    #[test]
    fn comma_gets_both_readings() {
        let explain = |error: QuantityError| error.explain::<Span>();
        let message = |text: &str| text.parse::<Span>().map_err(explain).unwrap_err();
        assert!(message("1,5 h").starts_with("`1,5` could mean 1.5 or 15;"));
        assert!(message("2 h 1,000 s").starts_with("`1,000` could mean 1.000 or 1000;"));
        assert!(message("1,000.5 s").starts_with("`1,000.5` has a comma;"));
    }
}
