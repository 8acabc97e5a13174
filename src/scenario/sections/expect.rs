//! The `[[expect]]` section: conditions that the runs of a scenario should meet. A claim is a
//! condition that compares a metric with a limit, such as `lost == 0`. This module parses claims
//! and validates their metric names and units; it does not run the scenario to test them.

use std::fmt::{self, Write as _};

use serde_json::{Value as Json, json};

use super::policy_names::PolicyNameParser;
use super::protocol_checks::ProtocolChecks;
use super::sequence::MessageParser;
use crate::base::units::text::{Quantity, QuantityError};
use crate::base::units::{Bytes, Span};
use crate::migrate::words::upgrade_metric;
use crate::record::metrics;
use crate::scenario::syntax::error::{ScenarioError, SourceLocation};
use crate::scenario::syntax::hints::{hint, quoted_list};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{
    NamesFiles, ValueParser, boolean, integer, list, one_or_many, positive_fraction, text,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{FileUse, keys_of, section};
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// An expectation that `faxsim test` checks against the scenario's runs.
    pub(crate) struct Expectation => Self, check_expectation {
        /// One or more conditions: a metric from `faxsim metrics`, an operator (`<`, `<=`, `>`,
        /// `>=`, `==` or `!=`) and a limit in the metric's unit, as in `outgoing.delivery_time.p95 < 120 s`.
        /// `~` requires an exact value to lie in the 99 % confidence interval of the mean.
        that: Vec<MetricClaim> = one_or_many(ClaimParser).at_least(0), default "[]";
        /// Messages that some fax must have in this order, with any others in between. Write each
        /// as `faxsim trace --format letters` prints it, or as its letter, as in `["a", "d"]`.
        messages: Vec<String> = one_or_many(MessageParser).at_least(0), default "[]";
        /// The number of runs, with random seeds 1, 2, 3 and so on; 1 runs the scenario's own seed. A limit
        /// on a maximum must hold in each run. Any other passes if the whole 95 % confidence interval of the
        /// mean meets it. Default: 20 to 200 runs for a limit or `== 0` on a random scenario, or else one.
        replications: Option<u32> = integer(1, 100_000), optional;
        /// The policies to test. Default: the scenario's own.
        policy: Option<Vec<&'static str>> = one_or_many(PolicyNameParser), optional;
        /// Overrides for its runs, each `path=value` as for `--set`.
        set: Vec<String> = NamesFiles(FileUse::Override, list(text())), default "[]";
        /// With `~` and `faxsim test --full`: maximum half-width of the interval, as a fraction of
        /// the exact value. Default: 0.01, or 0.05 for a probability below 0.01.
        within: Option<f64> = positive_fraction(), optional;
        /// With `~`: how far the exact value may lie outside the interval, as a fraction of that
        /// value. For theory about systems too large to simulate.
        allowance: Option<f64> = positive_fraction(), optional;
        /// With `~`: check it only in `faxsim test --full`, because a short run is too imprecise.
        only_full: bool = boolean(), default "false";
        /// The checks of the protocol that it asks for.
        checks: ProtocolChecks = keys_of::<ProtocolChecks>(), included;
    }
}

section! {
    /// Overrides that `faxsim test --full` applies to expectations with `~`.
    pub(crate) struct FullTestOverrides {
        /// Duration of each run. Default: unchanged.
        length: Option<Span> = crate::scenario::syntax::parsers::quantity("1 ms", "36525 d"), optional;
        /// Number of runs. Default: that of the expectation.
        replications: Option<u32> = integer(2, 1_000_000), optional;
    }
}

fn check_expectation(
    expectation: Expectation,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Expectation, ScenarioError> {
    let Expectation {
        that,
        messages,
        replications,
        policy,
        set,
        within,
        allowance,
        only_full,
        checks,
    } = &expectation;
    let uses_approx_operator = that.iter().any(|claim| claim.comparison == Comparison::Agrees);
    let error_at = |key: &str, message| Err(reader.error_at_keys(table, &[key], message));
    let has_runs = !that.is_empty() || !messages.is_empty() || checks.invariants == Some(true);
    let uses_policy = has_runs || checks.use_policy();
    if !uses_policy && checks.counterexamples.is_none() {
        return error_at(
            "that",
            "this expectation is empty; add `that = ...` with a condition such as \
             \"outgoing.delivery_time.p95 < 120 s\", or `messages = ...`, `invariants = true`, `check = {}`, \
             `fuzz = {}` or `counterexamples = ...`",
        );
    }
    if !has_runs && replications.is_some() {
        return error_at(
            "replications",
            "this key applies only to `that`, `messages` and `invariants`; `fuzz` has `runs`",
        );
    }
    if !uses_policy && (policy.is_some() || !set.is_empty()) {
        let key = if policy.is_some() { "policy" } else { "set" };
        return error_at(
            key,
            "a counterexample names its own policy and settings; remove this key",
        );
    }
    if uses_approx_operator && *replications < Some(2) {
        return error_at(
            "that",
            "comparing a mean with an exact value needs several runs; add `replications = 20`",
        );
    }
    if policy.is_some() && set.iter().any(|option| option.trim_start().starts_with("policy=")) {
        return error_at(
            "set",
            "`policy` already sets the policy of this expectation; remove it from `set`",
        );
    }
    let keys_requiring_approx = [
        ("within", within.is_some()),
        ("allowance", allowance.is_some()),
        ("only-full", *only_full),
    ];
    for (key, is_set) in keys_requiring_approx {
        if is_set && !uses_approx_operator {
            return error_at(key, "this key applies only to comparisons with `~`; remove it");
        }
    }
    Ok(expectation)
}

/// A comparison of a metric with a limit, such as `lost == 0`.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct MetricClaim {
    /// The name of the metric, including any prefix such as a server name.
    pub measure: String,
    /// The unit of the metric: `1` (dimensionless), `s`, `B` or `erlang`.
    pub unit: &'static str,
    /// The comparison operator.
    pub comparison: Comparison,
    /// The limit, in `unit`.
    pub limit: f64,
    /// The limit as written in the file.
    pub(crate) limit_text: String,
}

impl fmt::Display for MetricClaim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.measure, self.comparison, self.limit_text)
    }
}

impl MetricClaim {
    pub(crate) const fn is_upper_bound(&self) -> bool {
        matches!(self.comparison, Comparison::Less | Comparison::AtMost)
    }

    /// Returns an error message if the claim is a trivial bound: every possible value of the metric
    /// meets it, or none does, or the metric is a fraction and only 0 % or only 100 % fails it. The
    /// usual cause is a percentage written without `%`, so the message points that out where it
    /// applies.
    pub(crate) fn triviality_error(&self) -> Option<String> {
        let Self { measure: metric, comparison, limit, limit_text, .. } = self;
        let max_value = if metrics::is_fraction(metric) { 1.0 } else { f64::INFINITY };
        let limit_is = |other: f64| limit.total_cmp(&other).is_eq();
        let verdict = match comparison {
            Comparison::AtLeast if limit_is(0.0) => "every result meets",
            Comparison::More if limit_is(0.0) && max_value.is_finite() => {
                "every result except 0 % meets"
            }
            Comparison::Less if limit_is(max_value) => "every result except 100 % meets",
            Comparison::AtMost if limit_is(max_value) => "every result meets",
            Comparison::Less | Comparison::AtMost if *limit > max_value => "every result meets",
            Comparison::More if limit_is(max_value) => "no result meets",
            Comparison::More | Comparison::AtLeast if *limit > max_value => "no result meets",
            _ => return None,
        };
        let mut message = format!("{verdict} {self}");
        if *limit >= 1.0 && !limit_text.ends_with('%') {
            let percent = limit * 100.0;
            let limit_in_prose = if limit_text == "1" { "one" } else { limit_text };
            let _ = write!(
                message,
                ": {limit_text} means {percent} %; for {limit_in_prose} per cent, write `{limit_text} %`"
            );
        }
        Some(message)
    }
}

/// The operator that compares a metric with a limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Comparison {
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
    /// `~`: equal within sampling error.
    Agrees,
}

impl Comparison {
    /// All operators with their symbols. Longer symbols come first, so that `<=` is not read as
    /// `<`.
    const ALL: [(&'static str, Self); 7] = [
        ("<=", Self::AtMost),
        (">=", Self::AtLeast),
        ("==", Self::Equal),
        ("!=", Self::Unequal),
        ("<", Self::Less),
        (">", Self::More),
        ("~", Self::Agrees),
    ];

    /// Splits `text` into its left operand, operator and right operand.
    pub(in crate::scenario) fn split(text: &str) -> Option<(&str, Self, &str)> {
        let (left, rest) = text.split_at(text.find(['<', '>', '=', '!', '~'])?);
        let (symbol, comparison) = Self::ALL.iter().find(|(symbol, _)| rest.starts_with(symbol))?;
        Some((left.trim(), *comparison, rest[symbol.len()..].trim()))
    }

    /// Returns whether the comparison is true for `value` and `limit`. A single value has no
    /// sampling error to allow for, so `~` acts like `==` here.
    pub(crate) fn holds(self, value: f64, limit: f64) -> bool {
        match self {
            Self::Less => value < limit,
            Self::AtMost => value <= limit,
            Self::More => value > limit,
            Self::AtLeast => value >= limit,
            #[allow(clippy::float_cmp, reason = "the user asked for exact equality")]
            Self::Equal | Self::Agrees => value == limit,
            #[allow(clippy::float_cmp, reason = "the user asked for exact inequality")]
            Self::Unequal => value != limit,
        }
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let symbol = Self::ALL.iter().find(|(_, comparison)| comparison == self);
        f.pad(symbol.map_or("", |(symbol, _)| symbol))
    }
}

/// Parses a string into a [`MetricClaim`].
pub(super) struct ClaimParser;

/// A parse error in a claim, with the substring that caused it.
struct ClaimError<'t> {
    /// A slice of the claim's own text, so that its offset can be computed from its address.
    fragment: &'t str,
    message: String,
}

impl ValueParser for ClaimParser {
    type Output = MetricClaim;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": r"^\s*[^\s<>=!~][^<>=!~]*(<=|>=|==|!=|<|>|~)\s*\.?[0-9]" })
    }

    fn expected(&self) -> String {
        "a metric, an operator and a limit, such as \"outgoing.delivery_time.p95 < 120 s\""
            .to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<MetricClaim, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        parse_claim(text, reader).map_err(|ClaimError { fragment, message }| {
            let offset = fragment.as_ptr() as usize - text.as_ptr() as usize;
            reader.error_at(
                &fragment_location(&node.location, offset, fragment.len(), text, reader),
                message,
            )
        })
    }
}

/// Narrows `location`, the location of the string `text`, to the `length` bytes that start at
/// `offset` within `text`. Returns `location` unchanged if `length` is zero or the file does not
/// contain `text` verbatim, for example because the string has escape sequences.
fn fragment_location(
    location: &SourceLocation,
    offset: usize,
    length: usize,
    text: &str,
    reader: &ScenarioReader,
) -> SourceLocation {
    let SourceLocation::File(span) = location else { return location.clone() };
    let start = span.start + '"'.len_utf8();
    if length > 0 && reader.source.text.get(start..start + text.len()) == Some(text) {
        return SourceLocation::File(start + offset..start + offset + length);
    }
    location.clone()
}

/// Returns the names of all metrics of the scenario, for suggestions. Placeholders such as `SERVER`
/// are replaced by each matching name in the scenario, and `SPAN` by an example duration.
fn metric_names(reader: &ScenarioReader) -> Vec<String> {
    let mut names = Vec::new();
    for spec in metrics::specs() {
        let name = spec.metric.name.replace("SPAN", "5 min");
        let placeholder_entry =
            PLACEHOLDERS.iter().find(|(placeholder, _)| spec.placeholder() == Some(placeholder));
        match placeholder_entry {
            Some((placeholder, kinds)) => {
                let with_entity = |entity| name.replacen(placeholder, entity, 1);
                names.extend(reader.names.of_kinds(kinds).into_iter().map(with_entity));
            }
            None => names.push(name),
        }
    }
    names
}

/// Like [`parse_claim`], but an error is only a message, without the fragment that caused it.
pub(in crate::scenario) fn read_claim(
    text: &str,
    reader: &ScenarioReader,
) -> Result<MetricClaim, String> {
    parse_claim(text, reader).map_err(|error| error.message)
}

fn parse_claim<'t>(text: &'t str, reader: &ScenarioReader) -> Result<MetricClaim, ClaimError<'t>> {
    let error = |fragment, message: String| ClaimError { fragment, message };
    let Some((metric, comparison, limit)) = Comparison::split(text) else {
        let message = "the comparison operator is missing; expected a metric, one of <, <=, >, >=, ==, != \
             and ~, and a limit, such as \"lost < 1\"";
        return Err(error(text, message.to_owned()));
    };
    let unit = metric_unit(metric, reader).map_err(|message| error(metric, message))?;
    if unit == "1" && limit.ends_with('%') && metrics::is_count(&canonical_metric_name(metric)) {
        return Err(error(limit, percentage_limit_message(metric, limit, reader)));
    }
    let value = parse_limit(unit, limit).map_err(|message| error(limit, message))?;
    // The metrics that take an argument, such as `within(5 min)`, are fractions.
    if value > 1.0 && metrics::split_argument(metric).is_some() {
        let message =
            format!("`{metric}` is a percentage and cannot exceed 100 %; use a limit such as 95 %");
        return Err(error(limit, message));
    }
    Ok(MetricClaim {
        measure: canonical_metric_name(metric),
        unit,
        comparison,
        limit: value,
        limit_text: limit.to_owned(),
    })
}

/// Returns the error message for a percentage limit on a metric that is a count. The message
/// suggests a related metric that is a percentage.
fn percentage_limit_message(metric: &str, limit: &str, reader: &ScenarioReader) -> String {
    let name = canonical_metric_name(metric);
    let (prefix, suffix) = name.rsplit_once('.').unwrap_or(("", &name));
    let suggestion = match (prefix, suffix) {
        ("", "late") => {
            // `late-after` defaults to 30 minutes.
            let late_after = reader.root.get("late-after").and_then(|node| match &node.value {
                Value::Text(text) => text.parse::<Span>().ok(),
                _ => None,
            });
            format!("within({}) >= 95 %", late_after.unwrap_or(Span::from_secs(30 * 60)))
        }
        ("", "rejected") => "accessibility >= 99 %".to_owned(),
        ("outgoing" | "incoming" | "internal", _) => format!("{prefix}.within(1 h) >= 95 %"),
        ("takeovers", _) | ("", "takeovers") => "takeovers.share < 5 %".to_owned(),
        ("asked", _) => "asked.share < 5 %".to_owned(),
        ("waiting", _) => "wait.too_long < 5 %".to_owned(),
        ("servers_up", _) => "servers_up.all > 99 %".to_owned(),
        (_, "not_carried") => format!("{prefix}.calls.busy < 1 %"),
        (_, "max" | "variance") => format!("{prefix}.share < 80 %"),
        _ => "within(1 h) >= 95 %".to_owned(),
    };
    format!(
        "`{metric}` is a number, but {limit} is a percentage; use a number such as 3, or a \
         metric that is a percentage, as in `{suggestion}`"
    )
}

/// Returns the unit of the metric called `metric_name`, or an error message if there is no such
/// metric.
pub(super) fn metric_unit(
    metric_name: &str,
    reader: &ScenarioReader,
) -> Result<&'static str, String> {
    // Metrics are listed with placeholders, so turn `within(5 min)` into `within(SPAN)`, and
    // `server14.sent` into `SERVER.sent`.
    let pattern = match metrics::split_argument(metric_name) {
        Some((prefix, span)) => {
            parse_quantity::<Span>(span.trim())?;
            format!("{prefix}(SPAN)")
        }
        None => canonical_metric_name(metric_name),
    };
    let (prefix, rest) = pattern.split_once('.').unwrap_or((&pattern, ""));
    let entity_pattern = reader.names.find(prefix).and_then(|(kind, _)| {
        let (placeholder, _) = PLACEHOLDERS.iter().find(|(_, kinds)| kinds.contains(&kind))?;
        Some(format!("{placeholder}.{rest}"))
    });
    // The name may also match as it stands, unless the user wrote a placeholder literally.
    let global_pattern = (!is_placeholder(prefix)).then_some(pattern.as_str());
    let is_match = |name| entity_pattern.as_deref() == Some(name) || global_pattern == Some(name);
    let found = metrics::all().find(|metric| is_match(metric.name)).map(|metric| metric.unit);
    found.ok_or_else(|| {
        format!(
            "unknown metric `{metric_name}`; {}",
            suggest_metrics(metric_name, &metric_names(reader))
        )
    })
}

/// The placeholders in metric names, each with the kinds of entity whose names can replace it.
const PLACEHOLDERS: [(&str, &[EntityKind]); 5] = [
    ("SERVER", &[EntityKind::Server, EntityKind::Queue]),
    ("LAN", &[EntityKind::Lan]),
    ("BRIDGE", &[EntityKind::Bridge]),
    ("TRUNK", &[EntityKind::Trunk]),
    ("TRAFFIC", &[EntityKind::Traffic]),
];

fn is_placeholder(name: &str) -> bool {
    PLACEHOLDERS.iter().any(|(placeholder, _)| *placeholder == name)
}

/// Returns a hint that suggests which of `names` was meant by the unknown `metric`.
fn suggest_metrics(metric: &str, names: &[String]) -> String {
    let completions: Vec<_> = names
        .iter()
        .filter(|name| name.strip_prefix(metric).is_some_and(|rest| rest.starts_with(['.', '('])))
        .collect();
    if let ([completion], false) = (&completions[..], metric.is_empty()) {
        return format!("use a full name such as `{completion}`");
    }
    if !metric.is_empty() && !completions.is_empty() {
        return format!("use one of {}", quoted_list(&completions));
    }
    let prefix = metric.split_once('.').map_or("", |(prefix, _)| prefix);
    if is_placeholder(prefix) {
        return format!("replace {prefix} with a name from the scenario");
    }
    hint(metric, names, || suggest_by_title(metric))
}

/// Returns a hint for `words` that the user may have read in a table, where metrics have titles.
fn suggest_by_title(words: &str) -> String {
    for (start, direction) in [("sent in ", "outgoing"), ("received in ", "incoming")] {
        if let Some(time) = words.strip_prefix(start) {
            return format!("did you mean `{direction}.within({time})`?");
        }
    }
    let mut specs = metrics::specs().filter(|spec| spec.placeholder().is_none());
    match specs.find(|spec| format!(" {} ", spec.title).contains(&format!(" {words} "))) {
        Some(spec) => {
            format!("did you mean `{}`, the {}?", spec.metric.name, spec.title)
        }
        None => "`faxsim metrics` lists all metrics".to_owned(),
    }
}

/// Parses a limit and converts it to `unit`, or returns an error message.
fn parse_limit(unit: &str, text: &str) -> Result<f64, String> {
    if text.is_empty() {
        return Err("the limit is missing; add one after the operator".to_owned());
    }
    if let Some(message) = crate::base::units::spellings::explain_comma(text) {
        return Err(message);
    }
    match unit {
        "s" => parse_quantity::<Span>(text).map(Span::as_secs_f64),
        "B" => parse_quantity::<Bytes>(text).map(|bytes| bytes.get() as f64),
        "1" => parse_number_or_percent(text).ok_or_else(|| {
            format!(
                "`{text}` is not a plain number, and this metric has no unit; use a number such \
                 as 0"
            )
        }),
        unit => text.strip_suffix(unit).and_then(|text| parse_decimal(text.trim_end())).ok_or_else(
            || {
                format!(
                    "`{text}` is not a number with the unit {unit}; use the form \"1.5 {unit}\""
                )
            },
        ),
    }
}

fn parse_quantity<Q: Quantity>(text: &str) -> Result<Q, String> {
    text.parse().map_err(|error: QuantityError| error.explain::<Q>())
}

/// Parses a plain number, or a percentage as a fraction.
fn parse_number_or_percent(text: &str) -> Option<f64> {
    match text.strip_suffix('%') {
        Some(percent) => parse_decimal(percent.trim_end()).map(|percent| percent / 100.0),
        None => parse_decimal(text),
    }
}

/// Parses a non-negative decimal number without a sign or exponent.
fn parse_decimal(text: &str) -> Option<f64> {
    let is_plain = text.chars().all(|c| c.is_ascii_digit() || c == '.');
    text.parse().ok().filter(|_| is_plain)
}

/// Returns a metric's name as results report it, with the duration in its shortest form: `within(60 min)`
/// becomes `within(1 h)`. An older name becomes today's.
pub(crate) fn canonical_metric_name(name: &str) -> String {
    match (metrics::split_argument(name), metrics::span(name)) {
        (Some((prefix, _)), Some(span)) => format!("{prefix}({span})"),
        _ => upgrade_metric(name),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    const SCENARIO_PREFIX: &str =
        "length = \"1 h\"\n[lans.lan1]\n[servers.server14]\nlan = \"lan1\"\n[[expect]]\n";

    fn parse_expectations(expect: &str) -> Result<Vec<Expectation>, String> {
        let loaded = parse("a.toml", &format!("{SCENARIO_PREFIX}{expect}"), &Overrides::default());
        loaded.map(|loaded| loaded.scenario.expect).map_err(|error| error.to_string())
    }

    #[test]
    fn claims_are_parsed_with_their_units() {
        let cases = [
            ("lost == 0", "lost", Comparison::Equal, 0.0),
            ("delivery_time.p95<2 min", "delivery_time.p95", Comparison::Less, 120.0),
            (" server14.disk.max  <=  20 MiB ", "server14.disk.max", Comparison::AtMost, {
                f64::from(20 << 20)
            }),
            (
                "server14.lines_busy.mean >= 1.5 erlang",
                "server14.lines_busy.mean",
                { Comparison::AtLeast },
                1.5,
            ),
            ("lan1.congested > 0.5", "lan1.congested", Comparison::More, 0.5),
            // `queue` is the central queue that every scenario has by default.
            ("queue.pages != 3", "queue.pages", Comparison::Unequal, 3.0),
        ];
        for (text, metric, comparison, limit) in cases {
            let parsed = parse_expectations(&format!("that = \"{text}\"\n")).unwrap();
            let MetricClaim { measure: name, comparison: operator, limit: value, .. } =
                &parsed[0].that[0];
            assert_eq!((name.as_str(), *operator), (metric, comparison), "{text}");
            assert!((value - limit).abs() < 1e-9, "{text}: {value}");
            assert_eq!((parsed[0].replications, &parsed[0].policy), (None, &None));
        }
        let parsed =
            parse_expectations("that = \"late < 1\"\nreplications = 20\npolicy = \"patent\"\n")
                .unwrap();
        assert_eq!(
            (parsed[0].replications, parsed[0].policy.as_deref()),
            (Some(20), Some(&["patent"][..]))
        );
        assert_eq!(parsed[0].that[0].to_string(), "late < 1");
    }

    #[test]
    fn trivial_limits_are_reported() {
        let error_for = |claim: &str| {
            let parsed = parse_expectations(&format!("that = \"{claim}\"\n")).unwrap();
            parsed[0].that[0].triviality_error().unwrap_or_default()
        };
        assert_eq!(
            error_for("blocked < 1"),
            "every result except 100 % meets blocked < 1: 1 means 100 %; for one per cent, write \
             `1 %`"
        );
        assert_eq!(
            error_for("blocked <= 2.5"),
            "every result meets blocked <= 2.5: 2.5 means 250 %; for 2.5 per cent, write `2.5 %`"
        );
        assert_eq!(
            error_for("accessibility >= 99"),
            "no result meets accessibility >= 99: 99 means 9900 %; for 99 per cent, write `99 %`"
        );
        assert_eq!(error_for("blocked <= 100 %"), "every result meets blocked <= 100 %");
        assert_eq!(error_for("within(1 h) > 0"), "every result except 0 % meets within(1 h) > 0");
        assert_eq!(
            error_for("delivery_time.max >= 0 s"),
            "every result meets delivery_time.max >= 0 s"
        );
        for claim in
            ["within(1 h) >= 1", "blocked < 1 %", "lost < 1", "takeovers > 0", "blocked <= 0"]
        {
            assert_eq!(error_for(claim), "", "{claim}");
        }
    }

    #[test]
    fn errors_point_at_the_invalid_fragment() {
        // Each case is the claim, the column at which the error points, and the message.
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
            (
                "blocking < 1 %",
                9,
                "unknown metric `blocking`; did you mean `calls.busy`, the blocking probability?",
            ),
            (
                "sent in 9 min > 9 %",
                9,
                "unknown metric `sent in 9 min`; did you mean `outgoing.within(9 min)`?",
            ),
            ("happiness > 3", 9, "unknown metric `happiness`; `faxsim metrics` lists all metrics"),
            (
                "lost",
                9,
                "the comparison operator is missing; expected a metric, one of <, <=, >, >=, ==, \
                 != and ~, and a limit, such as \"lost < 1\"",
            ),
            (
                "lost = 0",
                9,
                "the comparison operator is missing; expected a metric, one of <, <=, >, >=, ==, \
                 != and ~, and a limit, such as \"lost < 1\"",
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
            let error = parse_expectations(&format!("that = \"{text}\"\n")).unwrap_err();
            let first_line = error.lines().next().unwrap_or_default();
            assert_eq!(first_line, format!("a.toml:6:{column}: {message}"));
        }
    }

    #[test]
    fn policy_in_both_rules_and_set_is_rejected() {
        let policy_set_twice =
            "that = \"lost == 0\"\npolicy = \"patent\"\nset = [\"policy=hardened\"]\n";
        let error = parse_expectations(policy_set_twice).unwrap_err();
        assert!(error.starts_with("a.toml:8:7: `policy` already sets the policy"), "{error}");
    }

    #[test]
    fn operators_compare_as_their_symbols_say() {
        // Compares the values 1, 2 and 3 with the limit 2.
        let holds = |symbol: &str| {
            let (_, comparison) = Comparison::ALL.iter().find(|(it, _)| *it == symbol).unwrap();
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
