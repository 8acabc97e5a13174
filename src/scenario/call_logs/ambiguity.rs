//! The warnings that guesses or inferences decide too many calls of a log.

use std::fmt::{self, Display, Formatter};

use super::CallLog;
use super::assembly::leg::Leg;
use super::input::words::shorten;
use super::mapping::rule::{Aspect, Meaning, Origin, Rule, Rules};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::Span;

/// There is a warning if guesses concern more than one in this many fax calls.
const CALLS_PER_GUESS: usize = 20;
/// A longer rule is not printed, since it is easier to edit in the mapping.
const MAX_RULE_BYTES: usize = 1_000;

/// The calls of a log that can be read in two ways.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Ambiguity {
    guessed_calls: usize,
    total_calls: usize,
    /// The busiest comes first.
    routes: Vec<Route>,
}

/// The calls that one guessed rule has taken.
#[derive(Clone, Debug, PartialEq)]
struct Route {
    rule: Rule,
    /// The place and the numbers of the first call.
    example: String,
}

impl Ambiguity {
    /// Examines `calls`, which `rules` have classified.
    pub(super) fn find(log: &CallLog, calls: &[Leg], rules: &Rules) -> Option<Self> {
        let mut routes = CompactMap::new();
        let mut guessed_calls = 0;
        let mut doubtful_faxes = 0;
        for call in calls {
            let mut is_guessed = false;
            for aspect in [Aspect::Kind, Aspect::Direction] {
                let Some(index) = call.rule_for(aspect) else { continue };
                let rule = &rules[aspect][index];
                // The direction of a voice call does not matter for its load.
                if rule.origin == Origin::Guessed
                    && (aspect == Aspect::Kind || is_guessed || call.is_fax || call.is_internal())
                {
                    is_guessed = true;
                    routes
                        .entry((aspect as usize, index))
                        .or_insert_with(|| Route::new(log, rule, call));
                }
            }
            guessed_calls += usize::from(is_guessed);
            doubtful_faxes += usize::from(is_guessed || call.is_fax && call.direction.is_none());
        }
        let mut routes: Vec<_> = routes.into_values().collect();
        routes.stable_sort_by_key(|route| u32::MAX - route.rule.calls);
        let is_significant =
            guessed_calls > 0 && doubtful_faxes * CALLS_PER_GUESS > log.calls.len();
        is_significant.then_some(Self { guessed_calls, total_calls: calls.len(), routes })
    }

    fn headline(&self) -> String {
        format!(
            "The records allow two readings of {} of {} calls",
            self.guessed_calls, self.total_calls
        )
    }

    /// Returns the warning on one line, without numbers or names from the log, as a scenario has it.
    pub(crate) fn anonymous_text(&self) -> String {
        let routes: Vec<_> = self.routes.iter().map(Route::summary).collect();
        format!(
            "{} ({}), so the traffic may be wrong. `faxsim new --from-log` shows examples, and the rules that settle it.",
            self.headline(),
            routes.join("; ")
        )
    }
}

impl Route {
    fn new(log: &CallLog, rule: &Rule, call: &Leg) -> Self {
        let mut parts = vec![format!("{}:{}", log.files[call.file as usize], call.line)];
        for (preposition, number) in ["from", "to"].into_iter().zip(call.parties()) {
            let number = shorten(log.resolve(number));
            parts.extend((!number.is_empty()).then(|| format!("{preposition} {number}")));
        }
        Self { rule: rule.clone(), example: parts.join(" ") }
    }

    fn summary(&self) -> String {
        let subjects: Vec<_> = self
            .rule
            .conditions
            .iter()
            .map(|condition| format!("`{}`", condition.subject.name()))
            .collect();
        let basis = if subjects.is_empty() { "default".to_owned() } else { subjects.join(" and ") };
        format!("{} read as {} by {basis}", self.rule.calls, self.rule.meaning.name())
    }

    /// Returns the rule for the other reading, unless that would leave no faxes.
    fn answer(&self) -> Rule {
        let is_remainder = self.rule.meaning == Meaning::Fax && self.rule.conditions.is_empty();
        let meaning = if is_remainder { Meaning::Fax } else { self.rule.meaning.opposite() };
        Rule { meaning, origin: Origin::Confirmed, ..self.rule.clone() }
    }
}

impl Display for Ambiguity {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}:", self.headline())?;
        for route in &self.routes {
            let answer = route.answer();
            write!(f, "  {}, such as {}. ", route.summary(), route.example)?;
            if answer.meaning == route.rule.meaning {
                write!(
                    f,
                    "Some look like voice calls; if so, list all your fax numbers with --fax-numbers. If there are only faxes, "
                )?;
            } else {
                write!(f, "If they are {}, ", answer.meaning.name())?;
            }
            if answer.to_string().len() <= MAX_RULE_BYTES {
                writeln!(f, "add:\n    {answer},")?;
            } else {
                writeln!(
                    f,
                    "say so in their rule in the mapping, as `confirmed` and without its `#`."
                )?;
            }
        }
        write!(
            f,
            "  Save the mapping with `faxsim new --from-log LOG --write-mapping FILE`, add to its `rules`, and pass --mapping FILE.\n  \
                   If a reading is right, add its rule with that reading as `is`. If the log has your own numbers, --fax-numbers works too."
        )
    }
}

/// Returns a warning if fax or voice was inferred for enough of the line time to change a size.
pub(super) fn inferred_kinds(calls: &[Leg], rules: &Rules) -> Option<String> {
    let mut counts = [0; 2];
    let mut inferred_time = 0.0;
    let mut fax_time = 0.0;
    for call in calls {
        let Some(index) = call.rule_for(Aspect::Kind) else { continue };
        // Calls without a duration count equally.
        let time = call.duration.map_or(1.0, Span::as_secs_f64);
        fax_time += if call.is_fax { time } else { 0.0 };
        if rules[Aspect::Kind][index].origin == Origin::Inferred {
            counts[usize::from(call.is_fax)] += 1;
            inferred_time += time;
        }
    }
    let reading = match counts {
        [0, faxes] => format!("{faxes} count as faxes"),
        [voice, 0] => format!("{voice} count as voice"),
        [voice, faxes] => format!("{faxes} count as faxes and {voice} as voice"),
    };
    (inferred_time * CALLS_PER_GUESS as f64 > fax_time).then(|| format!(
        "Fax or voice was inferred for calls whose records do not state it: {reading}. If that is wrong, so is the load. \
         To settle it, list the public numbers and the extensions in `fax-numbers`, or add a rule to the log's mapping."
    ))
}
