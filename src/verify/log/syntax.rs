//! Checks the syntax of an action word by word, without constructing it. This distinguishes a typo
//! from an action that is not currently enabled.

use std::ops::Range;

use crate::scenario::{hint, quoted_list};
use crate::verify::world::Setting;

/// A syntax error: its byte range in the line, and a message.
pub(super) type SyntaxError = (Range<usize>, String);

/// Each verb with the pattern of words that follows it. Some verbs have several patterns.
/// Upper-case words are placeholders; see [`Token`].
const PATTERNS: [(&str, &str); 40] = [
    ("submit", "job JOB to SERVER"),
    ("arrive", "job JOB"),
    ("call", "job JOB"),
    ("page", "job JOB"),
    ("end", "job JOB"),
    ("hang", "job JOB"),
    ("give-up", "job JOB"),
    ("read", "job JOB from SERVER"),
    ("deliver", "NODE > NODE MESSAGE"),
    ("lose", "NODE > NODE MESSAGE"),
    ("double", "NODE > NODE MESSAGE"),
    ("begin", "SERVER > SERVER job JOB round ROUND to PURPOSE"),
    ("pass", "SERVER > SERVER job JOB round ROUND to PURPOSE"),
    ("carry", "SERVER > SERVER job JOB round ROUND to PURPOSE"),
    ("break", "SERVER > SERVER job JOB round ROUND to PURPOSE"),
    ("learn-broken", "SERVER > SERVER job JOB round ROUND to PURPOSE"),
    ("diagnose", "SERVER DIAGNOSIS"),
    ("keep-lines", "SERVER DIAGNOSIS"),
    ("code", "SERVER job JOB"),
    ("dial", "SERVER job JOB"),
    ("confirm", "SERVER job JOB"),
    ("call-ends", "SERVER job JOB END"),
    ("probe", "SERVER of SERVER"),
    ("elapse", "SERVER TIMER"),
    ("start", ""),
    ("start-clock", ""),
    ("wait", ""),
    ("stop", "SERVER before input"),
    ("stop", "SERVER before output NUMBER"),
    ("stop", "SERVER"),
    ("restart", "SERVER"),
    ("pause", "SERVER"),
    ("resume", "SERVER"),
    ("die", "SERVER"),
    ("fail", "SERVER PART"),
    ("repair", "SERVER PART"),
    ("congest", "SERVER"),
    ("clear", "SERVER"),
    ("drain", "SERVER"),
    ("use", "SERVER"),
];

/// One element of a pattern.
enum Token {
    /// Exactly this word.
    Literal(&'static str),
    /// A server name: `s` followed by its number.
    Server,
    /// The name of a server (`s0`), a client (`t0`) or the remote fax machine (`f0`).
    Node,
    /// A job number.
    Job,
    /// The number of a round of requests for help: any non-negative integer.
    Round,
    /// A positive integer.
    Number,
    /// One of the listed words.
    Choice(&'static [&'static str]),
    /// The rest of the line. The first field lists the words that it may start with, and is empty
    /// if any word is allowed. The second field describes the expected text in error messages.
    Rest(&'static [&'static str], &'static str),
}

impl Token {
    const fn from_pattern_word(word: &'static str) -> Self {
        match word.as_bytes() {
            b"SERVER" => Self::Server,
            b"NODE" => Self::Node,
            b"JOB" => Self::Job,
            b"ROUND" => Self::Round,
            b"NUMBER" => Self::Number,
            b"PURPOSE" => Self::Choice(&["Help", "Mirror", "Adopt"]),
            b"END" => Self::Choice(&["Complete", "Busy", "Broken"]),
            b"PART" => Self::Choice(&["Disk", "Modem", "Imaging"]),
            b"MESSAGE" => Self::Rest(&[], "a message, such as `b (memory none) of job 1 round 1`"),
            b"DIAGNOSIS" => {
                Self::Rest(&["look", "reserve"], "a diagnosis, such as `look at {Disk} for job 1`")
            }
            b"TIMER" => Self::Rest(
                &[
                    "answers",
                    "line",
                    "redial",
                    "retry",
                    "expiry",
                    "lease",
                    "heartbeat",
                    "state",
                    "silence",
                    "timer",
                ],
                "a timer, such as `redial of job 1`",
            ),
            _ => Self::Literal(word),
        }
    }

    fn accepts(&self, word: &str, setting: &Setting) -> bool {
        let is_node_name = |letter: char, count: u32| {
            word.strip_prefix(letter).and_then(parse_decimal).is_some_and(|index| index < count)
        };
        match self {
            Self::Literal(literal) => word == *literal,
            Self::Server => is_node_name('s', setting.hosts()),
            Self::Node => {
                is_node_name('s', setting.hosts())
                    || is_node_name('t', setting.servers)
                    || is_node_name('f', 1)
            }
            Self::Job => parse_decimal(word)
                .is_some_and(|job| (1..=setting.jobs.len()).contains(&(job as usize))),
            Self::Round => parse_decimal(word).is_some(),
            Self::Number => parse_decimal(word).is_some_and(|number| number > 0),
            Self::Choice(words) => words.contains(&word),
            Self::Rest(words, _) => words.is_empty() || words.contains(&word),
        }
    }

    fn describe_expected(&self, setting: &Setting) -> String {
        match self {
            Self::Literal(literal) => format!("`{literal}`"),
            Self::Server => format!("a server; {}", describe_names("server", 's', setting.hosts())),
            Self::Node => {
                "a server, a client or the remote fax machine, such as `s0`, `t0` or `f0`".into()
            }
            Self::Job => match setting.jobs.len() {
                1 => "a job number; the only job is 1".to_owned(),
                job_count => format!("a job number from 1 to {job_count}"),
            },
            Self::Round => "a round number".to_owned(),
            Self::Number => "a number, starting at 1".to_owned(),
            Self::Choice(words) => format!("one of {}", quoted_list(words)),
            Self::Rest(_, description) => (*description).to_owned(),
        }
    }
}

/// Describes the valid names of a node type, as in "the servers are s0 to s2".
pub(super) fn describe_names(noun: &str, letter: char, count: u32) -> String {
    match count {
        1 => format!("the only {noun} is {letter}0"),
        _ => format!("the {noun}s are {letter}0 to {letter}{}", count - 1),
    }
}

/// Parses a number in canonical form, without a sign or leading zeros.
fn parse_decimal(word: &str) -> Option<u32> {
    word.parse().ok().filter(|number: &u32| number.to_string() == word)
}

/// Checks that `text` matches one of the patterns for its verb.
pub(super) fn check(text: &str, setting: &Setting) -> Result<(), SyntaxError> {
    let verb = text.split(' ').next().unwrap_or_default();
    let patterns = PATTERNS.iter().filter(|(known, _)| *known == verb);
    let mut best_error: Option<SyntaxError> = None;
    for (_, pattern) in patterns {
        let Err(error) = check_pattern(text, pattern, setting) else { return Ok(()) };
        // Report the error of the pattern that matched furthest.
        if best_error.as_ref().is_none_or(|(range, _)| range.start <= error.0.start) {
            best_error = Some(error);
        }
    }
    Err(best_error.unwrap_or_else(|| {
        let mut verbs = PATTERNS.map(|(verb, _)| verb).to_vec();
        verbs.dedup();
        let advice =
            hint(verb, &verbs, || "examples are `deliver`, `elapse` and `stop`".to_owned());
        (0..verb.len(), format!("`{verb}` is not an action; {advice}"))
    }))
}

/// Checks the words after the verb.
fn check_pattern(text: &str, pattern: &'static str, setting: &Setting) -> Result<(), SyntaxError> {
    let mut next_start = 0;
    let mut words = text.split(' ').map(|word| {
        let start = next_start;
        next_start += word.len() + 1;
        (start..start + word.len(), word)
    });
    words.next();
    for token in pattern.split_whitespace() {
        let token = Token::from_pattern_word(token);
        let (range, word) = words.next().unwrap_or((text.len()..text.len(), ""));
        if !token.accepts(word, setting) {
            let problem = if word.is_empty() {
                "incomplete action".to_owned()
            } else {
                format!("`{word}` is not valid here")
            };
            let message = format!("{problem}: expected {}", token.describe_expected(setting));
            return Err((range, message));
        }
        if matches!(token, Token::Rest(..)) {
            return Ok(());
        }
    }
    match words.next() {
        None => Ok(()),
        Some((range, word)) => {
            let message = format!("`{word}` is not valid here: the action ends before it");
            Err((range.start..text.len(), message))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::Policy;
    use crate::verify::world::{Budget, JobSpec};

    /// Returns a model with two servers, `s0` and `s1`, and one job.
    fn setting() -> Setting {
        Setting {
            policy: Policy::Conventional.into(),
            servers: 2,
            lines: 1,
            room: 1,
            attempts: 1,
            jobs: vec![JobSpec::Nothing],
            budget: Budget::default(),
        }
    }

    #[test]
    fn typos_are_located_and_explained() {
        let error_for = |text: &str| check(text, &setting()).unwrap_err();
        // Each case is a line, the byte range of its error, and the error message.
        let cases = [
            ("delivr s0 > s1 t", 0..6, "`delivr` is not an action; did you mean `deliver`?"),
            (
                "stop s2",
                5..7,
                "`s2` is not valid here: expected a server; the servers are s0 to s1",
            ),
            ("stop", 4..4, "incomplete action: expected a server; the servers are s0 to s1"),
            ("stop s0 now", 8..11, "`now` is not valid here: the action ends before it"),
            (
                "stop s0 before output 0",
                22..23,
                "`0` is not valid here: expected a number, starting at 1",
            ),
            ("code s0 jb 1", 8..10, "`jb` is not valid here: expected `job`"),
            (
                "call job 2",
                9..10,
                "`2` is not valid here: expected a job number; the only job is 1",
            ),
            (
                "elapse s0 redail of job 1",
                10..16,
                "`redail` is not valid here: expected a timer, such as `redial of job 1`",
            ),
            (
                "fail s0 Line",
                8..12,
                "`Line` is not valid here: expected one of `Disk`, `Modem`, `Imaging`",
            ),
            (
                "lose s0 > f1 t",
                10..12,
                "`f1` is not valid here: expected a server, a client or the remote fax machine, such as `s0`, \
                 `t0` or `f0`",
            ),
        ];
        for (text, range, message) in cases {
            assert_eq!(error_for(text), (range, message.to_owned()), "{text}");
        }
    }
}
