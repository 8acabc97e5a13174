//! Expectations as a scenario file describes them: which measure is to be on which side of which
//! limit. Knows the names and units of measures, never their values.

use std::fmt::{self, Write as _};

use serde_json::{Value as Json, json};

use super::kind::Kind;
use super::problem::{Place, Problem};
use super::reader::Reader;
use super::rules::RulesName;
use super::section::section;
use super::sequence::MessageText;
use super::shape::{Shape, boolean, list, one_or_many, share, text, whole};
use super::tree::{Node, Table, Value};
use super::words::{hint, quoted_list};
use crate::record::metrics;
use crate::units::text::{Quantity, QuantityError};
use crate::units::{Octets, Span};

section! {
    /// An expectation that `faxsim test` checks against the scenario's runs.
    pub struct Expectation => Self, check_expectation {
        /// One or more conditions: a metric from `faxsim metrics`, an operator (`<`, `<=`, `>`,
        /// `>=`, `==` or `!=`) and a limit in the metric's unit, as in `delivery_time.p95 < 120 s`.
        /// `~` requires an exact value to lie in the 99 % confidence interval of the mean.
        that: Vec<Claim> = one_or_many(ClaimText).at_least(0), default "[]";
        /// Messages that some fax must have in this order, with any others in between. Write each
        /// as `faxsim trace --format letters` prints it, or as its letter, as in `["a", "d"]`.
        messages: Vec<String> = one_or_many(MessageText).at_least(0), default "[]";
        /// Tests the mean of this many runs, with random seeds 1, 2, 3 and so on. It passes if the
        /// whole 95 % confidence interval meets the limit, and fails if none of it does. Default:
        /// one run with the scenario's random seed.
        replications: Option<u32> = whole(2, 100_000), optional;
        /// The policies to test. Default: the scenario's own.
        rules: Option<Vec<&'static str>> = one_or_many(RulesName), optional;
        /// Overrides for its runs, each `path=value` as for `--set`.
        set: Vec<String> = list(text()), default "[]";
        /// With `~` and `faxsim test --full`: maximum half-width of the interval, as a fraction of
        /// the exact value. Default: 0.01, or 0.05 for a probability below 0.01.
        within: Option<f64> = share(), optional;
        /// With `~`: how far the exact value may lie outside the interval, as a fraction of that
        /// value. For theory about systems too large to simulate.
        allowance: Option<f64> = share(), optional;
        /// With `~`: check it only in `faxsim test --full`, because a short run is too imprecise.
        only_full: bool = boolean(), default "false";
    }
}

section! {
    /// Overrides that `faxsim test --full` applies to expectations with `~`.
    pub struct Full {
        /// Duration of each run. Default: unchanged.
        length: Option<Span> = super::shape::quantity("1 ms", "36525 d"), optional;
        /// Number of runs. Default: that of the expectation.
        replications: Option<u32> = whole(2, 1_000_000), optional;
    }
}

fn check_expectation(
    expectation: Expectation,
    table: &Table,
    reader: &Reader,
) -> Result<Expectation, Problem> {
    let Expectation { that, messages, replications, rules, set, within, allowance, only_full } =
        &expectation;
    let agrees = that.iter().any(|claim| claim.comparison == Comparison::Agrees);
    let problem = |key: &str, message| Err(reader.problem_of_keys(table, &[key], message));
    if that.is_empty() && messages.is_empty() {
        return problem(
            "that",
            "this expectation is empty; add `that = ...` with a condition such as \
             \"delivery_time.p95 < 120 s\", or `messages = ...`",
        );
    }
    if agrees && replications.is_none() {
        return problem(
            "that",
            "comparing a mean with an exact value needs several runs; add `replications = 20`",
        );
    }
    if rules.is_some() && set.iter().any(|option| option.trim_start().starts_with("rules=")) {
        return problem(
            "set",
            "`rules` already sets the policy of this expectation; remove it from `set`",
        );
    }
    let given = [
        ("within", within.is_some()),
        ("allowance", allowance.is_some()),
        ("only-full", *only_full),
    ];
    for (key, given) in given {
        if given && !agrees {
            return problem(key, "this key applies only to comparisons with `~`; remove it");
        }
    }
    Ok(expectation)
}

/// That a measure is on one side of a limit.
#[derive(Clone, Debug, PartialEq)]
pub struct Claim {
    /// The measure's name, with that of its part.
    pub measure: String,
    /// Its unit: `1`, `s`, `B` or `erlang`.
    pub unit: &'static str,
    /// How it compares with the limit.
    pub comparison: Comparison,
    /// The limit, in that unit.
    pub limit: f64,
    /// The limit as the file spells it.
    pub limit_text: String,
}

impl fmt::Display for Claim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.measure, self.comparison, self.limit_text)
    }
}

impl Claim {
    /// Whether the limit is an upper one.
    pub(crate) const fn wants_less(&self) -> bool {
        matches!(self.comparison, Comparison::Less | Comparison::AtMost)
    }

    /// Why the limit tells nothing: every value of the measure meets it, or all but one do, or none does.
    pub(crate) fn tells_nothing(&self) -> Option<String> {
        let Self { measure, comparison, limit, limit_text, .. } = self;
        let most = if metrics::is_fraction(measure) { 1.0 } else { f64::INFINITY };
        let is = |other: f64| limit.total_cmp(&other).is_eq();
        let who = match comparison {
            Comparison::AtLeast if is(0.0) => "every result meets",
            Comparison::More if is(0.0) && most.is_finite() => "every result except 0 % meets",
            Comparison::Less if is(most) => "every result except 100 % meets",
            Comparison::AtMost if is(most) => "every result meets",
            Comparison::Less | Comparison::AtMost if *limit > most => "every result meets",
            Comparison::More if is(most) => "no result meets",
            Comparison::More | Comparison::AtLeast if *limit > most => "no result meets",
            _ => return None,
        };
        let mut said = format!("{who} {self}");
        if *limit >= 1.0 && !limit_text.ends_with('%') {
            let percent = limit * 100.0;
            let number = if limit_text == "1" { "one" } else { limit_text };
            let _ = write!(
                said,
                ": {limit_text} means {percent} %; for {number} per cent, write `{limit_text} %`"
            );
        }
        Some(said)
    }
}

/// How a measure compares with a limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// `<`
    Less,
    /// `<=`
    AtMost,
    /// `>`
    More,
    /// `>=`
    AtLeast,
    /// `==`
    Equal,
    /// `!=`
    Unequal,
    /// `~`: equal but for chance.
    Agrees,
}

impl Comparison {
    /// All; those that begin like others come first.
    const ALL: [(&'static str, Self); 7] = [
        ("<=", Self::AtMost),
        (">=", Self::AtLeast),
        ("==", Self::Equal),
        ("!=", Self::Unequal),
        ("<", Self::Less),
        (">", Self::More),
        ("~", Self::Agrees),
    ];

    /// What a text compares, and how.
    pub(super) fn split(text: &str) -> Option<(&str, Self, &str)> {
        let (left, rest) = text.split_at(text.find(['<', '>', '=', '!', '~'])?);
        let (spelling, comparison) =
            Self::ALL.iter().find(|(spelling, _)| rest.starts_with(spelling))?;
        Some((left.trim(), *comparison, rest[spelling.len()..].trim()))
    }

    /// Whether it holds between a value and a limit.
    pub fn holds(self, value: f64, limit: f64) -> bool {
        match self {
            Self::Less => value < limit,
            Self::AtMost => value <= limit,
            Self::More => value > limit,
            Self::AtLeast => value >= limit,
            #[allow(clippy::float_cmp, reason = "who writes == of a mean means exactly that")]
            Self::Equal | Self::Agrees => value == limit,
            #[allow(clippy::float_cmp, reason = "the same")]
            Self::Unequal => value != limit,
        }
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let spelling = Self::ALL.iter().find(|(_, comparison)| comparison == self);
        f.pad(spelling.map_or("", |(spelling, _)| spelling))
    }
}

/// The shape of a claim.
struct ClaimText;

/// What is wrong with a piece of a claim, and what would be right.
struct Wrong<'t> {
    piece: &'t str,
    message: String,
}

impl Shape for ClaimText {
    type Output = Claim;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": r"^\s*[^\s<>=!~][^<>=!~]*(<=|>=|==|!=|<|>|~)\s*\.?[0-9]" })
    }

    fn wanted(&self) -> String {
        "a metric, an operator and a limit, such as \"delivery_time.p95 < 120 s\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Claim, Problem> {
        let Value::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        claim(text, reader).map_err(|Wrong { piece, message }| {
            let begin = piece.as_ptr() as usize - text.as_ptr() as usize;
            reader.problem(&within(&node.place, begin, piece.len(), text, reader), message)
        })
    }
}

/// The place of a piece of a text that stands at `place`, where the file spells it as it is.
fn within(place: &Place, begin: usize, length: usize, text: &str, reader: &Reader) -> Place {
    let Place::File(span) = place else { return place.clone() };
    let start = span.start + '"'.len_utf8();
    if length > 0 && reader.source.text.get(start..start + text.len()) == Some(text) {
        return Place::File(start + begin..start + begin + length);
    }
    place.clone()
}

/// Every measure of the scenario's runs.
fn measures(reader: &Reader) -> Vec<String> {
    let mut all = Vec::new();
    for measure in metrics::specs() {
        let name = measure.metric.name;
        let kinds =
            PLACEHOLDERS.iter().find(|(placeholder, _)| measure.placeholder() == Some(placeholder));
        match kinds {
            Some((placeholder, kinds)) => {
                let of_part = |part| name.replacen(placeholder, part, 1);
                all.extend(reader.names.of(kinds).into_iter().map(of_part));
            }
            None => all.push(name.replace("SPAN", "5 min")),
        }
    }
    all
}

/// Reads a claim, or says what is wrong with it.
pub(super) fn read_claim(text: &str, reader: &Reader) -> Result<Claim, String> {
    claim(text, reader).map_err(|wrong| wrong.message)
}

fn claim<'t>(text: &'t str, reader: &Reader) -> Result<Claim, Wrong<'t>> {
    let wrong = |piece, message: String| Wrong { piece, message };
    let Some((measure, comparison, limit)) = Comparison::split(text) else {
        let message = "the comparison operator is missing; expected a metric, one of <, <=, >, >=, ==, != \
             and ~, and a limit, such as \"lost == 0\"";
        return Err(wrong(text, message.to_owned()));
    };
    let unit = unit_of(measure, reader).map_err(|message| wrong(measure, message))?;
    if unit == "1" && limit.ends_with('%') && metrics::is_count(measure) {
        return Err(wrong(limit, no_share(measure, limit, reader)));
    }
    let value = limit_in(unit, limit).map_err(|message| wrong(limit, message))?;
    if value > 1.0 && metrics::split_argument(measure).is_some() {
        let message = format!(
            "`{measure}` is a percentage and cannot exceed 100 %; use a limit such as 95 %"
        );
        return Err(wrong(limit, message));
    }
    Ok(Claim {
        measure: metrics::canonical_name(measure),
        unit,
        comparison,
        limit: value,
        limit_text: limit.to_owned(),
    })
}

/// That a number of things is no share, and which measure is one.
fn no_share(measure: &str, limit: &str, reader: &Reader) -> String {
    let (before, last) = measure.rsplit_once('.').unwrap_or(("", measure));
    let share = match (before, last) {
        ("", "late") => {
            let given = reader.root.get("late-after").and_then(|node| match &node.value {
                Value::Text(text) => text.parse::<Span>().ok(),
                _ => None,
            });
            format!("within({}) >= 95 %", given.unwrap_or(Span::from_secs(30 * 60)))
        }
        ("", "refused") => "accessibility >= 99 %".to_owned(),
        ("outgoing" | "incoming" | "internal", _) => format!("{before}.within(1 h) >= 95 %"),
        ("takeovers", _) | ("", "takeovers") => "takeovers.share < 5 %".to_owned(),
        ("asked", _) => "asked.share < 5 %".to_owned(),
        ("waiting", _) => "wait.too_long < 5 %".to_owned(),
        ("servers_up", _) => "servers_up.all > 99 %".to_owned(),
        (_, "not_carried") => format!("{before}.calls.busy < 1 %"),
        (_, "max" | "variance") => format!("{before}.share < 80 %"),
        _ => "within(1 h) >= 95 %".to_owned(),
    };
    format!(
        "`{measure}` is a number, but {limit} is a percentage; use a number such as 3, or a \
         metric that is a percentage, as in `{share}`"
    )
}

/// The unit of the measure of this name, or what is wrong with the name.
pub(super) fn unit_of(measure: &str, reader: &Reader) -> Result<&'static str, String> {
    let general = match metrics::split_argument(measure) {
        Some((before, span)) => {
            quantity::<Span>(span.trim())?;
            format!("{before}(SPAN)")
        }
        None => measure.to_owned(),
    };
    let (part, rest) = general.split_once('.').unwrap_or((&general, ""));
    let of_part = reader.names.find(part).and_then(|(kind, _)| {
        let (placeholder, _) = PLACEHOLDERS.iter().find(|(_, kinds)| kinds.contains(&kind))?;
        Some(format!("{placeholder}.{rest}"))
    });
    let of_run = Some(general.as_str()).filter(|_| !is_placeholder(part));
    let is_it = |name| of_part.as_deref() == Some(name) || of_run == Some(name);
    let found = metrics::all().find(|metric| is_it(metric.name)).map(|metric| metric.unit);
    found.ok_or_else(|| {
        format!("unknown metric `{measure}`; {}", nearest(measure, &measures(reader)))
    })
}

/// What stands for a part's name in the names of measures, and the kinds of part that have them.
const PLACEHOLDERS: [(&str, &[Kind]); 5] = [
    ("SERVER", &[Kind::Server, Kind::Queue]),
    ("LAN", &[Kind::Lan]),
    ("BRIDGE", &[Kind::Bridge]),
    ("TRUNK", &[Kind::Trunk]),
    ("TRAFFIC", &[Kind::Traffic]),
];

fn is_placeholder(name: &str) -> bool {
    PLACEHOLDERS.iter().any(|(placeholder, _)| *placeholder == name)
}

/// Which measures may have been meant.
fn nearest(measure: &str, names: &[String]) -> String {
    let below: Vec<_> = names
        .iter()
        .filter(|name| name.strip_prefix(measure).is_some_and(|rest| rest.starts_with(['.', '('])))
        .collect();
    if let ([one], false) = (&below[..], measure.is_empty()) {
        return format!("use a full name such as `{one}`");
    }
    if !measure.is_empty() && !below.is_empty() {
        return format!("use one of {}", quoted_list(&below));
    }
    let part = measure.split_once('.').map_or("", |(part, _)| part);
    if is_placeholder(part) {
        return format!("replace {part} with a name from the scenario");
    }
    hint(measure, names, || "`faxsim metrics` lists all metrics".to_owned())
}

/// A limit in a measure's unit, or what is wrong with it.
fn limit_in(unit: &str, text: &str) -> Result<f64, String> {
    if text.is_empty() {
        return Err("the limit is missing; add one after the operator".to_owned());
    }
    match unit {
        "s" => quantity::<Span>(text).map(Span::as_secs_f64),
        "B" => quantity::<Octets>(text).map(|octets| octets.get() as f64),
        "1" => share_or_number(text).ok_or_else(|| {
            format!(
                "`{text}` is not a plain number, and this metric has no unit; use a number such \
                 as 0"
            )
        }),
        unit => text.strip_suffix(unit).and_then(|text| number(text.trim_end())).ok_or_else(|| {
            format!("`{text}` is not a number with the unit {unit}; use the form \"1.5 {unit}\"")
        }),
    }
}

fn quantity<Q: Quantity>(text: &str) -> Result<Q, String> {
    text.parse().map_err(|error: QuantityError| error.explain::<Q>())
}

/// A number as it is, or in hundredths.
fn share_or_number(text: &str) -> Option<f64> {
    match text.strip_suffix('%') {
        Some(percent) => number(percent.trim_end()).map(|percent| percent / 100.0),
        None => number(text),
    }
}

/// A decimal number that is not negative.
fn number(text: &str) -> Option<f64> {
    let is_plain = text.chars().all(|c| c.is_ascii_digit() || c == '.');
    text.parse().ok().filter(|_| is_plain)
}

#[cfg(test)]
mod tests {
    use super::super::{Overrides, parse};
    use super::*;

    const OFFICE: &str =
        "length = \"1 h\"\n[lans.lan1]\n[servers.server14]\nlan = \"lan1\"\n[[expect]]\n";

    fn read(expect: &str) -> Result<Vec<Expectation>, String> {
        let loaded = parse("a.toml", &format!("{OFFICE}{expect}"), &Overrides::default());
        loaded.map(|loaded| loaded.scenario.expect).map_err(|problem| problem.to_string())
    }

    #[test]
    fn claims_are_read_with_their_units() {
        let cases = [
            ("lost == 0", "lost", Comparison::Equal, 0.0),
            ("delivery_time.p95<2 min", "delivery_time.p95", Comparison::Less, 120.0),
            (" server14.storage.max  <=  20 MiB ", "server14.storage.max", Comparison::AtMost, {
                f64::from(20 << 20)
            }),
            (
                "server14.lines_busy.mean >= 1.5 erlang",
                "server14.lines_busy.mean",
                { Comparison::AtLeast },
                1.5,
            ),
            ("lan1.congested > 0.5", "lan1.congested", Comparison::More, 0.5),
            ("queue.pages != 3", "queue.pages", Comparison::Unequal, 3.0),
        ];
        for (text, measure, comparison, limit) in cases {
            let read = read(&format!("that = \"{text}\"\n")).unwrap();
            let Claim { measure: name, comparison: is, limit: value, .. } = &read[0].that[0];
            assert_eq!((name.as_str(), *is), (measure, comparison), "{text}");
            assert!((value - limit).abs() < 1e-9, "{text}: {value}");
            assert_eq!((read[0].replications, &read[0].rules), (None, &None));
        }
        let read = read("that = \"late < 1\"\nreplications = 20\nrules = \"seed\"\n").unwrap();
        assert_eq!(
            (read[0].replications, read[0].rules.as_deref()),
            (Some(20), Some(&["seed"][..]))
        );
        assert_eq!(read[0].that[0].to_string(), "late < 1");
    }

    #[test]
    fn a_limit_that_all_values_meet_tells_nothing() {
        let told = |that: &str| {
            let read = read(&format!("that = \"{that}\"\n")).unwrap();
            read[0].that[0].tells_nothing().unwrap_or_default()
        };
        assert_eq!(
            told("blocked < 1"),
            "every result except 100 % meets blocked < 1: 1 means 100 %; for one per cent, write \
             `1 %`"
        );
        assert_eq!(
            told("blocked <= 2.5"),
            "every result meets blocked <= 2.5: 2.5 means 250 %; for 2.5 per cent, write `2.5 %`"
        );
        assert_eq!(
            told("accessibility >= 99"),
            "no result meets accessibility >= 99: 99 means 9900 %; for 99 per cent, write `99 %`"
        );
        assert_eq!(told("blocked <= 100 %"), "every result meets blocked <= 100 %");
        assert_eq!(told("within(1 h) > 0"), "every result except 0 % meets within(1 h) > 0");
        assert_eq!(told("delivery_time.max >= 0 s"), "every result meets delivery_time.max >= 0 s");
        for that in
            ["within(1 h) >= 1", "blocked < 1 %", "lost < 1", "takeovers > 0", "blocked <= 0"]
        {
            assert_eq!(told(that), "", "{that}");
        }
    }

    #[test]
    fn what_is_wrong_is_said_where_it_is() {
        let cases = [
            ("lst == 0", 9, "unknown metric `lst`; did you mean `lost`?"),
            (
                "delivery_time < 3 s",
                9,
                "unknown metric `delivery_time`; use one of `delivery_time.mean`, \
                 `delivery_time.p50`, `delivery_time.p95`, `delivery_time.p99`, \
                 `delivery_time.max`",
            ),
            (
                "SERVER.sent < 3",
                9,
                "unknown metric `SERVER.sent`; replace SERVER with a name from the scenario",
            ),
            (
                "server41.sent < 3",
                9,
                "unknown metric `server41.sent`; did you mean `server14.sent`?",
            ),
            ("happiness > 3", 9, "unknown metric `happiness`; `faxsim metrics` lists all metrics"),
            (
                "lost",
                9,
                "the comparison operator is missing; expected a metric, one of <, <=, >, >=, ==, \
                 != and ~, and a limit, such as \"lost == 0\"",
            ),
            (
                "lost = 0",
                9,
                "the comparison operator is missing; expected a metric, one of <, <=, >, >=, ==, \
                 != and ~, and a limit, such as \"lost == 0\"",
            ),
            (
                "delivery_time.p95 < 120",
                29,
                "the number 120 has no unit; expected a duration such as \"120 s\"",
            ),
            (
                "delivery_time.p95 < 2 KiB",
                29,
                "`KiB` is not a valid unit for a duration; use one of ns, us, ms, s, min, h, d, \
                 as in \"30 s\"",
            ),
            (
                "lost == 0 s",
                17,
                "`0 s` is not a plain number, and this metric has no unit; use a number such as 0",
            ),
            (
                "server14.lines_busy.mean < 2",
                36,
                "`2` is not a number with the unit erlang; use the form \"1.5 erlang\"",
            ),
            ("lost ==", 8, "the limit is missing; add one after the operator"),
        ];
        for (text, column, message) in cases {
            let said = read(&format!("that = \"{text}\"\n")).unwrap_err();
            let first = said.lines().next().unwrap_or_default();
            assert_eq!(first, format!("a.toml:6:{column}: {message}"));
        }
    }

    #[test]
    fn rules_are_said_once() {
        let twice = "that = \"lost == 0\"\nrules = \"seed\"\nset = [\"rules=hardened\"]\n";
        let said = read(twice).unwrap_err();
        assert!(said.starts_with("a.toml:8:7: `rules` already sets the policy"), "{said}");
    }

    #[test]
    fn comparisons_are_as_they_are_written() {
        let holds = |spelling: &str| {
            let (_, comparison) = Comparison::ALL.iter().find(|(it, _)| *it == spelling).unwrap();
            [1.0, 2.0, 3.0].map(|value| comparison.holds(value, 2.0))
        };
        assert_eq!(holds("<"), [true, false, false]);
        assert_eq!(holds("<="), [true, true, false]);
        assert_eq!(holds("=="), [false, true, false]);
        assert_eq!(holds("!="), [true, false, true]);
        assert_eq!(holds(">="), [false, true, true]);
        assert_eq!(holds(">"), [false, false, true]);
    }
}
