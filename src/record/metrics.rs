//! The measures by name: the only names there are, in tables, CSV and wherever a measure is named.
//! Each measure has a row in `table` with all that is known of it, and nothing is derived from its
//! name.

mod table;

use std::ops::Deref;

use super::events::Direction;
use super::{Bridge, Lan, More, Record, Results, Server, Traffic, Trunk, Within};
use crate::units::Span;
use table::MEASURES;

/// A measure: its name, its unit and what it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Metric {
    /// The name; `SERVER`, `LAN`, `BRIDGE`, `TRUNK` and `TRAFFIC` in it stand for a part's name, `SPAN` for a span
    /// of time.
    pub name: &'static str,
    /// The unit: `1` for a count or a ratio, `s`, `B`, `erlang` ...
    pub unit: &'static str,
    /// What it measures.
    pub definition: &'static str,
}

/// Which values of a measure users want.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Better {
    /// Small ones.
    Less,
    /// Large ones.
    More,
}

/// A row of the table of measures.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Measure {
    pub(crate) metric: Metric,
    pub(crate) kind: Kind,
    /// Which values users want, where that can be said.
    pub(crate) better: Option<Better>,
    /// Whether it says nothing of a run in which no job was offered.
    needs_jobs: bool,
    get: Get,
}

/// What kind of value a measure has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A number of things, perhaps a mean one.
    Number,
    /// A part of a whole, at most 1.
    Share,
    /// A ratio that is no share, such as an index of fairness.
    Index,
    /// A span of time. The words follow its name, and say which documents it is about, if not all.
    Time(&'static str),
    Octets,
    Erlang,
}

impl Kind {
    const fn unit(self) -> &'static str {
        match self {
            Self::Number | Self::Share | Self::Index => "1",
            Self::Time(_) => "s",
            Self::Octets => "B",
            Self::Erlang => "erlang",
        }
    }
}

/// What a measure belongs to, and how its value is read there.
#[derive(Clone, Copy, Debug)]
enum Get {
    Run(fn(Of<'_, Record>) -> Option<f64>),
    Within(fn(&Within) -> Option<f64>),
    Server(fn(Of<'_, Server>) -> Option<f64>),
    Lan(fn(&Lan) -> Option<f64>),
    Bridge(fn(&Bridge) -> Option<f64>),
    Trunk(fn(&Trunk) -> Option<f64>),
    Traffic(fn(Of<'_, Traffic>) -> Option<f64>),
}

/// The results of a run or of one of its parts: the fields of its record, and `more`.
#[derive(Clone, Copy, Debug)]
struct Of<'a, T> {
    of: &'a T,
    more: &'a More,
}

impl<T> Deref for Of<'_, T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.of
    }
}

impl Measure {
    /// The placeholder for a part's name at the beginning of this measure's name, if it belongs to
    /// a part.
    pub(crate) const fn part(&self) -> Option<&'static str> {
        match self.get {
            Get::Run(_) | Get::Within(_) => None,
            Get::Server(_) => Some("SERVER"),
            Get::Lan(_) => Some("LAN"),
            Get::Bridge(_) => Some("BRIDGE"),
            Get::Trunk(_) => Some("TRUNK"),
            Get::Traffic(_) => Some("TRAFFIC"),
        }
    }

    /// The measure with this name, in which a part's own name may replace the placeholder.
    pub(crate) fn find(name: &str) -> Option<&'static Self> {
        let general = argument(name).map(|(before, _)| format!("{before}(SPAN)"));
        let general = general.as_deref().unwrap_or(name);
        let rest = name.split_once('.').map(|(_, rest)| rest);
        let is_of_part = |it: &&Self| {
            let own =
                it.part().and_then(|part| it.metric.name.strip_prefix(part)?.strip_prefix('.'));
            own.is_some() && own == rest
        };
        let of_run = MEASURES.iter().find(|it| it.metric.name == general);
        of_run.or_else(|| MEASURES.iter().find(is_of_part))
    }
}

/// Every measure there is, in the order of tables and files.
pub(crate) fn measures() -> impl Iterator<Item = &'static Measure> {
    MEASURES.iter()
}

/// Every metric there is, in the order of tables and files.
pub fn all() -> impl Iterator<Item = Metric> {
    measures().map(|measure| measure.metric)
}

/// Which values of the measure of this name users want; `None` where that can't be said, as of
/// takeovers.
pub fn better(name: &str) -> Option<Better> {
    Measure::find(name)?.better
}

/// Whether a metric without a unit is a number of things, perhaps a mean one, and no share or index.
pub(crate) fn is_number(name: &str) -> bool {
    Measure::find(name).is_some_and(|measure| measure.kind == Kind::Number)
}

/// Whether a metric is a part of a whole, at most 1.
pub(crate) fn is_share(name: &str) -> bool {
    Measure::find(name).is_some_and(|measure| measure.kind == Kind::Share)
}

/// The words after the name of a time that say which documents it is about; empty if it is about
/// all.
pub(crate) fn of_whom(name: &str) -> &'static str {
    match Measure::find(name).map(|measure| measure.kind) {
        Some(Kind::Time(of_whom)) => of_whom,
        _ => "",
    }
}

/// Whether this metric needs offered jobs to say anything. All do, except those of running servers
/// and of repairs.
pub fn is_about_jobs(name: &str) -> bool {
    Measure::find(name).is_none_or(|measure| measure.needs_jobs)
}

/// The measure that counts the documents which this one is about: those of a source of traffic, of a direction, or all.
pub(crate) fn offered(name: &str) -> String {
    const ALL: &str = "offered";
    let Some((part, rest)) = name.split_once('.') else { return ALL.to_owned() };
    let of_part = format!("{part}.{ALL}");
    let is_of_source = Measure::find(name).is_some_and(|it| it.part() == Some("TRAFFIC"));
    let is_of_direction = MEASURES.iter().any(|it| it.metric.name == of_part);
    if rest != ALL && (is_of_source || is_of_direction) { of_part } else { ALL.to_owned() }
}

/// The count of which a share is a part, if that is a metric. Runs with more calls or faxes weigh more.
pub(crate) fn denominator(name: &str) -> Option<String> {
    if !is_share(name) {
        return None;
    }
    let whole_run = without_busy_hour(name);
    if let Some((calls, _)) = whole_run.rsplit_once('.').filter(|_| name.contains("calls.")) {
        // Of servers, trunks and sources only the calls of the whole run are a metric.
        let hour = if name.starts_with("calls.") { &name[whole_run.len()..] } else { "" };
        return Some(format!("{calls}.made{hour}"));
    }
    let of_jobs = ["blocked", "accessibility", "wait.share", "wait.too_long"];
    (span(name).is_some() || of_jobs.iter().any(|it| name.ends_with(it))).then(|| offered(name))
}

/// The same metric of all hours.
pub(crate) fn without_busy_hour(name: &str) -> &str {
    name.strip_suffix(".busiest_hour").unwrap_or(name)
}

/// The direction of the calls or faxes that a metric is about, if it is only one.
pub(crate) fn direction(name: &str) -> Option<Direction> {
    let has = |word: &str| name.split('.').any(|part| part == word);
    let is_sent = has("wait") && !is_number(name);
    let named = Direction::ALL.into_iter().find(|direction| has(direction.name()));
    named.or(is_sent.then_some(Direction::Outgoing))
}

/// A metric's name before its brackets, and what is in them, if it has any.
pub(crate) fn argument(name: &str) -> Option<(&str, &str)> {
    name.strip_suffix(')')?.split_once('(')
}

/// The span of time in a metric's name, such as `within(5 min)`, if it has one.
pub fn span(name: &str) -> Option<Span> {
    argument(name)?.1.trim().parse().ok()
}

/// A metric's name as [`Results::values`] has it, where spans have their shortest form: `within(60 min)` is
/// `within(1 h)`.
pub fn spelled(name: &str) -> String {
    match (argument(name), span(name)) {
        (Some((before, _)), Some(span)) => format!("{before}({span})"),
        _ => name.to_owned(),
    }
}

/// The limits for delivery times that every run reports. It reports others if its scenario names
/// them.
pub const USUAL_LIMITS: [Span; 4] =
    [Span::from_secs(60), Span::from_secs(300), Span::from_secs(900), Span::from_secs(3_600)];

/// A metric's value in a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Value {
    /// The name, with the part's own where there is one.
    pub name: String,
    /// The unit.
    pub unit: &'static str,
    /// The value; `None` where nothing was observed that it could be taken from.
    pub value: Option<f64>,
}

impl Record {
    /// Every metric's value in this run, in the order of [`all`], part by part. Metrics that these
    /// fields don't hold have no value; [`Results::values`] has all.
    pub fn values(&self) -> Vec<Value> {
        values(self, &More::default(), &[], &[])
    }
}

impl Results {
    /// Every metric's value in this run, in the order of [`all`], part by part.
    pub fn values(&self) -> Vec<Value> {
        values(&self.record, &self.run, &self.servers, &self.traffic)
    }
}

fn values(record: &Record, run: &More, servers: &[More], traffic: &[More]) -> Vec<Value> {
    let nothing = More::default();
    let mut values = Vec::new();
    let mut add = |placeholder: &str, name: &str, get: &dyn Fn(Get) -> Option<Option<f64>>| {
        values.extend(MEASURES.iter().filter_map(|measure| {
            let value = get(measure.get)?;
            let Metric { name: general, unit, .. } = measure.metric;
            Some(Value { name: general.replace(placeholder, name), unit, value })
        }));
    };
    add("", "", &|get| match get {
        Get::Run(get) => Some(get(Of { of: record, more: run })),
        _ => None,
    });
    for within in &record.within {
        add("SPAN", &within.limit.to_string(), &|get| match get {
            Get::Within(get) => Some(get(within)),
            _ => None,
        });
    }
    for (number, server) in record.servers.iter().enumerate() {
        let more = servers.get(number).unwrap_or(&nothing);
        add("SERVER", &server.name, &|get| match get {
            Get::Server(get) => Some(get(Of { of: server, more })),
            _ => None,
        });
    }
    for lan in &record.lans {
        add("LAN", &lan.name, &|get| match get {
            Get::Lan(get) => Some(get(lan)),
            _ => None,
        });
    }
    for bridge in &record.bridges {
        add("BRIDGE", &bridge.name, &|get| match get {
            Get::Bridge(get) => Some(get(bridge)),
            _ => None,
        });
    }
    for trunk in &record.trunks {
        add("TRUNK", &trunk.name, &|get| match get {
            Get::Trunk(get) => Some(get(trunk)),
            _ => None,
        });
    }
    for (number, source) in record.traffic.iter().enumerate() {
        let more = traffic.get(number).unwrap_or(&nothing);
        add("TRAFFIC", &source.name, &|get| match get {
            Get::Traffic(get) => Some(get(Of { of: source, more })),
            _ => None,
        });
    }
    values
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_means_one_measure_whatever_it_belongs_to() {
        let mut names: Vec<_> = all().map(|metric| metric.name).collect();
        names.sort_unstable();
        assert!(names.windows(2).all(|pair| pair[0] != pair[1]), "{names:?}");
        for measure in measures() {
            let Some(part) = measure.part() else { continue };
            let (first, rest) = measure.metric.name.split_once('.').expect("a part's name");
            assert_eq!(first, part);
            // Who asks for `x.pages` need not say what `x` is.
            let found = Measure::find(&format!("x.{rest}")).expect("a measure");
            let what = |it: &Measure| (it.kind, it.better, it.needs_jobs);
            assert_eq!(what(found), what(measure), "{rest}");
            assert!(!names.contains(&rest) || found.part().is_some(), "{rest}");
        }
    }

    #[test]
    fn what_a_measure_is_stands_in_its_row() {
        assert_eq!(better("within(7 min)"), Some(Better::More));
        assert_eq!(better("outgoing.delivery_time.p95"), Some(Better::Less));
        assert_eq!((better("takeovers"), better("nonsense")), (None, None));
        assert!(is_number("server14.lines_busy.max") && !is_number("server14.lines_busy.share"));
        assert!(is_share("server14.lines_busy.share") && !is_share("fairness.traffic.jain"));
        assert_eq!(of_whom("letters.wait.mean"), ", dialled faxes only");
        assert!(is_about_jobs("late") && !is_about_jobs("server14.running"));
        let counts = ["letters.blocked", "incoming.lost", "server14.pages", "letters.offered"];
        let offered = ["letters.offered", "incoming.offered", "offered", "offered"];
        assert_eq!(counts.map(super::offered), offered);
    }

    #[test]
    fn every_denominator_is_a_count() {
        let names =
            all().map(|metric| metric.name.replace("SPAN", "5 min").replace("TRAFFIC", "letters"));
        for denominator in names.filter_map(|name| denominator(&name)) {
            assert!(is_number(&denominator), "{denominator}");
        }
        let of_hour = denominator("calls.incoming.answered.busiest_hour");
        assert_eq!(of_hour.as_deref(), Some("calls.incoming.made.busiest_hour"));
    }
}
