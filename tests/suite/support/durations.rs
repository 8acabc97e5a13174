//! Reads the durations that faxsim prints for people.

const UNITS: [(&str, f64); 5] =
    [("ms", 0.001), ("s", 1.0), ("min", 60.0), ("h", 3_600.0), ("d", 86_400.0)];

/// Returns the seconds of the duration with which `text` starts, such as `3 min 07 s`, or else its first number.
pub(crate) fn leading_value(text: &str) -> Option<f64> {
    let words: Vec<_> =
        text.split([' ', '\u{a0}']).map(|word| word.trim_end_matches([',', ';'])).collect();
    let mut seconds = None;
    for pair in words.as_chunks::<2>().0 {
        let unit = UNITS.iter().find(|(name, _)| *name == pair[1]);
        let (Ok(number), Some((_, size))) = (pair[0].parse::<f64>(), unit) else { break };
        *seconds.get_or_insert(0.0) += number * size;
    }
    seconds.or_else(|| words[0].parse().ok())
}
