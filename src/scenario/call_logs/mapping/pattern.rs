//! The values, prefixes and ranges that a rule matches.

use crate::base::ordering::StableSort as _;
use crate::scenario::call_logs::input::values::{self, is_digits};
use crate::scenario::call_logs::input::words;

/// Two phone numbers match if one ends with the other, provided that both have at least this many
/// digits. Shorter numbers must match exactly.
const MIN_SUFFIX_DIGITS: usize = 5;
/// The limits of ITU-T E.164.
const MAX_COUNTRY_CODE_DIGITS: usize = 3;
const MAX_NUMBER_DIGITS: usize = 15;
/// The length of a number without its area code in the North American Numbering Plan.
const LOCAL_DIGITS: usize = 7;
/// Up to this length, text such as `2345-6789` is a number as well as a range.
const MAX_HYPHENATED_DIGITS: usize = 10;
const MAX_RANGE_BYTES: usize = 64;
/// The dashes with which word processors replace a hyphen.
const DASHES: [char; 6] = ['\u{2010}', '\u{2011}', '\u{2012}', '\u{2013}', '\u{2014}', '\u{2212}'];

pub(crate) const FAX_WORD: &str = "<fax>";
pub(crate) const EXTENSION: &str = "<extension>";
pub(crate) const SUBSCRIBER: &str = "<subscriber>";

/// The way in which a cell is compared with a value. Case never matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Comparison {
    Text,
    /// Without spaces and punctuation.
    Word,
    /// By the digits, with or without a country code.
    PhoneNumber,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum PatternError {
    #[error(
        "`{0}` is not a range; write both ends in full and the lower first, as in 5550100-5550119"
    )]
    Range(String),
    #[error("`{0}` is not a known class; use {FAX_WORD}, {EXTENSION} or {SUBSCRIBER}")]
    Class(String),
    #[error(
        "`{0}` has several numbers; write a list, as in 5550100,5550101, or in a file [\"5550100\", \"5550101\"]"
    )]
    List(String),
}

/// A list of patterns, of which any may match.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Patterns {
    comparison: Comparison,
    /// The patterns as a mapping file has them.
    pub(crate) texts: Vec<String>,
    /// The plain values, in the order of their endings.
    values: Vec<String>,
    others: Vec<Pattern>,
}

#[derive(Clone, Debug, PartialEq)]
enum Pattern {
    /// The parts between the asterisks.
    Wildcard(Vec<String>),
    NumberPrefix(String),
    Range(String, String),
    FaxWord,
    Extension,
    Subscriber,
}

impl Patterns {
    pub(crate) fn new(comparison: Comparison) -> Self {
        Self { comparison, texts: Vec::new(), values: Vec::new(), others: Vec::new() }
    }

    /// Returns patterns for exactly these `cells`. Consecutive phone numbers become ranges.
    pub(crate) fn of_values(comparison: Comparison, mut cells: Vec<&str>) -> Self {
        cells.stable_sort_by_key(|cell| (cell.len(), *cell));
        cells.dedup();
        let mut patterns = Self::new(comparison);
        for run in cells.chunk_by(|a, b| comparison == Comparison::PhoneNumber && is_next(a, b)) {
            if let [first, _, .., last] = run {
                patterns.add(&format!("{first}..{last}")).expect("the range ascends");
                continue;
            }
            for cell in run {
                let is_special = cell.contains(['*', '=', '<', ',', ';']) || is_like_range(cell);
                let escape = if is_special { "=" } else { "" };
                patterns.add(&format!("{escape}{cell}")).expect("a plain value is valid");
            }
        }
        patterns
    }

    pub(crate) fn add(&mut self, text: &str) -> Result<(), PatternError> {
        self.texts.push(text.to_owned());
        let is_number = self.comparison == Comparison::PhoneNumber;
        match text.trim() {
            FAX_WORD => self.others.push(Pattern::FaxWord),
            EXTENSION => self.others.push(Pattern::Extension),
            SUBSCRIBER => self.others.push(Pattern::Subscriber),
            text if text.starts_with('=') => self.add_value(&text[1..]),
            text if text.starts_with('<') && !text.contains(char::is_numeric) => {
                return Err(PatternError::Class(words::shorten(text)));
            }
            text if is_number
                && text.contains([',', ';'])
                && !text.contains(char::is_alphabetic) =>
            {
                return Err(PatternError::List(words::shorten(text)));
            }
            text if is_number && text.ends_with('*') => {
                self.others.push(Pattern::NumberPrefix(self.key(text.trim_end_matches('*'))));
            }
            text if !is_number && text.contains('*') => {
                let parts = text.split('*').map(str::to_lowercase).collect();
                self.others.push(Pattern::Wildcard(parts));
            }
            text if is_like_range(text) => self.add_range(text)?,
            text => self.add_value(text),
        }
        Ok(())
    }

    /// Adds a pattern as a person has typed it. Several numbers would pass for one with a long prefix.
    pub(crate) fn add_typed(&mut self, text: &str) -> Result<(), PatternError> {
        if self.comparison != Comparison::PhoneNumber
            || text.starts_with('=')
            || text.contains(char::is_alphabetic)
        {
            return self.add(text);
        }
        let text = text.replace(DASHES, "-").replace("(0)", "");
        let known = self.others.len();
        self.add(&text)?;
        let digits = |part: &str| part.bytes().filter(u8::is_ascii_digit).count();
        let numbers = text.split_whitespace().filter(|part| digits(part) >= LOCAL_DIGITS).count();
        if self.others.len() == known
            && (numbers > 1 || digits(&self.key(&text)) > MAX_NUMBER_DIGITS)
        {
            return Err(PatternError::List(words::shorten(&text)));
        }
        Ok(())
    }

    fn add_value(&mut self, text: &str) {
        let key = self.key(text);
        let index = self.values.partition_point(|value| ending(value) <= ending(&key));
        self.values.insert(index, key);
    }

    /// Adds a range, or a number that merely has hyphens.
    fn add_range(&mut self, text: &str) -> Result<(), PatternError> {
        let has_dots = text.contains("..");
        let mut separators = text.match_indices(if has_dots { ".." } else { "-" });
        let range =
            separators.find_map(|(at, mark)| self.range(&text[..at], &text[at + mark.len()..]));
        let digits = values::normalize_phone(text).len();
        if range.is_none() && (has_dots || digits > MAX_NUMBER_DIGITS) {
            return Err(PatternError::Range(words::shorten(text)));
        }
        if range.is_none() || !has_dots && digits <= MAX_HYPHENATED_DIGITS {
            self.add_value(text);
        }
        self.others.extend(range);
        Ok(())
    }

    fn range(&self, first: &str, last: &str) -> Option<Pattern> {
        let first = self.key(first);
        let last = self.key(last);
        let is_valid = is_digits(&first)
            && is_digits(&last)
            && (first.len(), &first) <= (last.len(), &last)
            && (first.len() == last.len() || self.comparison != Comparison::PhoneNumber);
        is_valid.then_some(Pattern::Range(first, last))
    }

    fn key(&self, text: &str) -> String {
        match self.comparison {
            Comparison::Text => text.trim().to_lowercase(),
            Comparison::Word => words::lookup_key(text),
            Comparison::PhoneNumber => values::normalize_phone(text).to_lowercase(),
        }
    }

    pub(crate) fn matches(&self, cell: &str) -> bool {
        let key = self.key(cell);
        let is_number = self.comparison == Comparison::PhoneNumber;
        let first = self.values.partition_point(|value| ending(value) < ending(&key));
        for value in self.values[first..].iter().take_while(|value| ending(value) == ending(&key)) {
            if *value == key || is_number && (value.ends_with(&key) || key.ends_with(value)) {
                return true;
            }
        }
        self.others.iter().any(|pattern| match pattern {
            Pattern::Wildcard(parts) => matches_wildcard(&cell.to_lowercase(), parts),
            Pattern::NumberPrefix(prefix) => has_number_prefix(&key, prefix),
            Pattern::Range(..) if !is_digits(&key) => false,
            Pattern::Range(first, last) if is_number => is_number_in_range(&key, first, last),
            Pattern::Range(first, last) => {
                ((first.len(), first)..=(last.len(), last)).contains(&(key.len(), &key))
            }
            Pattern::FaxWord => words::mentions_fax(cell),
            Pattern::Extension => {
                values::is_extension_number(&key) || values::is_extension_device(cell)
            }
            Pattern::Subscriber => values::is_subscriber_number(&key),
        })
    }
}

fn ending(text: &str) -> &[u8] {
    &text.as_bytes()[text.len().saturating_sub(MIN_SUFFIX_DIGITS)..]
}

fn is_like_range(text: &str) -> bool {
    text.trim().len() <= MAX_RANGE_BYTES
        && (text.contains('-') || text.contains(".."))
        && !text.contains(char::is_alphabetic)
}

fn is_next(number: &str, next: &str) -> bool {
    let (Ok(a), Ok(b)) = (number.parse::<u64>(), next.parse::<u64>()) else { return false };
    number.len() == next.len() && !number.starts_with(['0', '+']) && b.checked_sub(a) == Some(1)
}

fn matches_wildcard(text: &str, parts: &[String]) -> bool {
    let [first, middle @ .., last] = parts else { return false };
    let Some(mut rest) = text.strip_prefix(first) else { return false };
    for part in middle {
        let Some((_, after)) = rest.split_once(part) else { return false };
        rest = after;
    }
    rest.ends_with(last)
}

/// Either `number` or `prefix` may have a country code that the other lacks. Three digits may also be an
/// area code, so the number must match with both codes if it does with that alone.
fn has_number_prefix(number: &str, prefix: &str) -> bool {
    for code_digits in 1..=MAX_COUNTRY_CODE_DIGITS {
        for (in_number, in_prefix) in [(code_digits, 0), (0, code_digits)] {
            if let (Some(number), Some(prefix)) = (number.get(in_number..), prefix.get(in_prefix..))
                && prefix.len() >= MIN_SUFFIX_DIGITS
                && number.starts_with(prefix)
            {
                return true;
            }
        }
    }
    let local = number.len().checked_sub(LOCAL_DIGITS).and_then(|start| number.get(start..));
    number.starts_with(prefix)
        || prefix.len() >= MIN_SUFFIX_DIGITS && local.is_some_and(|local| local.starts_with(prefix))
}

/// All arguments are digits, and `first` and `last` are equally long.
fn is_number_in_range(number: &str, first: &str, last: &str) -> bool {
    let length = number.len().min(first.len());
    let extra = first.len() - length;
    (number.len() == first.len() || length >= MIN_SUFFIX_DIGITS)
        && first[..extra] == last[..extra]
        && (&first[extra..]..=&last[extra..]).contains(&&number[number.len() - length..])
}
