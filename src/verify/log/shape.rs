//! How each kind of action is written, word by word. That is enough to tell a typing error from an
//! action that can't happen now. It never makes an action.

use std::ops::Range;

use crate::scenario::{hint, quoted_list};
use crate::verify::world::Setting;

/// What is wrong with a line: the range of octets, and what would be right.
pub(super) type Wrong = (Range<usize>, String);

/// The words that follow the verb of an action; some verbs have several shapes. A word in capitals stands for what
/// [`Word`] says.
const SHAPES: [(&str, &str); 37] = [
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

/// What a word of a shape stands for.
enum Word {
    /// Itself.
    Literal(&'static str),
    /// A server, `s` and its number.
    Server,
    /// A server, a terminal (`t`) or the facsimile.
    Node,
    /// The number of a job.
    Job,
    /// Any number.
    Round,
    /// Any number from 1.
    Number,
    /// One of these.
    Choice(&'static [&'static str]),
    /// The rest of the line, which begins with one of these.
    Rest(&'static [&'static str], &'static str),
}

impl Word {
    const fn of(word: &'static str) -> Self {
        match word.as_bytes() {
            b"SERVER" => Self::Server,
            b"NODE" => Self::Node,
            b"JOB" => Self::Job,
            b"ROUND" => Self::Round,
            b"NUMBER" => Self::Number,
            b"PURPOSE" => Self::Choice(&["Help", "Mirror", "Adopt"]),
            b"END" => Self::Choice(&["Complete", "Busy", "Broken"]),
            b"PART" => Self::Choice(&["Storage", "Unit", "Imaging"]),
            b"MESSAGE" => Self::Rest(&[], "a message, such as `b (memory none) of job 1 round 1`"),
            b"DIAGNOSIS" => Self::Rest(
                &["look", "reserve"],
                "a diagnosis, such as `look at {Storage} for job 1`",
            ),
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
                ],
                "a timer, such as `redial of job 1`",
            ),
            _ => Self::Literal(word),
        }
    }

    fn fits(&self, word: &str, setting: &Setting) -> bool {
        let number = |letter: char, count: u32| {
            word.strip_prefix(letter).and_then(decimal).is_some_and(|number| number < count)
        };
        match self {
            Self::Literal(literal) => word == *literal,
            Self::Server => number('s', setting.sites()),
            Self::Node => {
                number('s', setting.sites()) || number('t', setting.servers) || number('f', 1)
            }
            Self::Job => {
                decimal(word).is_some_and(|job| (1..=setting.jobs.len()).contains(&(job as usize)))
            }
            Self::Round => decimal(word).is_some(),
            Self::Number => decimal(word).is_some_and(|number| number > 0),
            Self::Choice(words) => words.contains(&word),
            Self::Rest(words, _) => words.is_empty() || words.contains(&word),
        }
    }

    fn wanted(&self, setting: &Setting) -> String {
        match self {
            Self::Literal(literal) => format!("`{literal}`"),
            Self::Server => format!("a server; {}", numbers("server", 's', setting.sites())),
            Self::Node => {
                "a server, a client or the remote fax machine, such as `s0`, `t0` or `f0`".into()
            }
            Self::Job => match setting.jobs.len() {
                1 => "a job number; the only job is 1".to_owned(),
                jobs => format!("a job number from 1 to {jobs}"),
            },
            Self::Round => "a round number".to_owned(),
            Self::Number => "a number, starting at 1".to_owned(),
            Self::Choice(words) => format!("one of {}", quoted_list(words)),
            Self::Rest(_, wanted) => (*wanted).to_owned(),
        }
    }
}

/// "the servers are s0 to s2".
pub(super) fn numbers(noun: &str, letter: char, count: u32) -> String {
    match count {
        1 => format!("the only {noun} is {letter}0"),
        _ => format!("the {noun}s are {letter}0 to {letter}{}", count - 1),
    }
}

/// A number, written as numbers are displayed.
fn decimal(word: &str) -> Option<u32> {
    word.parse().ok().filter(|number: &u32| number.to_string() == word)
}

/// Checks that an action is written like its kind. The error says where it is not.
pub(super) fn check(text: &str, setting: &Setting) -> Result<(), Wrong> {
    let verb = text.split(' ').next().unwrap_or_default();
    let shapes = SHAPES.iter().filter(|(known, _)| *known == verb);
    let mut wrong: Option<Wrong> = None;
    for (_, shape) in shapes {
        let Err(other) = check_shape(text, shape, setting) else { return Ok(()) };
        // The shape that fits for longest is what was meant.
        if wrong.as_ref().is_none_or(|(place, _)| place.start <= other.0.start) {
            wrong = Some(other);
        }
    }
    Err(wrong.unwrap_or_else(|| {
        let mut verbs = SHAPES.map(|(verb, _)| verb).to_vec();
        verbs.dedup();
        let hint = hint(verb, &verbs, || "examples are `deliver`, `elapse` and `stop`".to_owned());
        (0..verb.len(), format!("`{verb}` is not an action; {hint}"))
    }))
}

/// Checks the words after the verb.
fn check_shape(text: &str, shape: &'static str, setting: &Setting) -> Result<(), Wrong> {
    let mut end = 0;
    let mut words = text.split(' ').map(|word| {
        let begin = end;
        end += word.len() + 1;
        (begin..begin + word.len(), word)
    });
    words.next();
    for part in shape.split(' ') {
        let part = Word::of(part);
        let (place, word) = words.next().unwrap_or((text.len()..text.len(), ""));
        if !part.fits(word, setting) {
            let here = if word.is_empty() {
                "incomplete action".to_owned()
            } else {
                format!("`{word}` is not valid here")
            };
            let message = format!("{here}: expected {}", part.wanted(setting));
            return Err((place, message));
        }
        if matches!(part, Word::Rest(..)) {
            return Ok(());
        }
    }
    match words.next() {
        None => Ok(()),
        Some((place, word)) => {
            let message = format!("`{word}` is not valid here: the action ends before it");
            Err((place.start..text.len(), message))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::Rules;
    use crate::verify::world::{Budget, Offered};

    fn setting() -> Setting {
        Setting {
            rules: Rules::Conventional.into(),
            servers: 2,
            lines: 1,
            room: 1,
            attempts: 1,
            jobs: vec![Offered::Nothing],
            budget: Budget::default(),
        }
    }

    #[test]
    fn typing_errors_are_found() {
        let found = |text: &str| check(text, &setting()).unwrap_err();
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
                "`Line` is not valid here: expected one of `Storage`, `Unit`, `Imaging`",
            ),
            (
                "lose s0 > f1 t",
                10..12,
                "`f1` is not valid here: expected a server, a client or the remote fax machine, such as `s0`, \
                 `t0` or `f0`",
            ),
        ];
        for (text, place, message) in cases {
            assert_eq!(found(text), (place, message.to_owned()), "{text}");
        }
    }
}
