//! Defines the metrics and looks them up by name. Tables, CSV files and all other outputs use these
//! names only. The module `table` has one row per metric, which states its main properties, such as
//! its unit and whether lower is better.
//!
//! In this module, a "part" is a server, LAN, bridge, trunk or traffic source that has metrics of
//! its own. A job is one fax.

mod properties;
mod table;

pub(crate) use properties::{Statistic, Subject};

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::events::Direction;
use super::run_row::{Cell, RunRow};
use super::service::ServiceRecord;
use super::{
    BridgeRecord, FaxStats, LanRecord, Record, Results, ServerRecord, ServiceLevel, TrafficRecord,
    TrunkRecord, VoiceCalls,
};
use crate::base::ordering::CompactMap;
use crate::base::units::Span;
use table::METRICS;

/// A metric's name, unit and definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Metric {
    /// The name. `SERVER`, `LAN`, `BRIDGE`, `TRUNK` and `TRAFFIC` are placeholders for a part's
    /// name, and `SPAN` for a duration.
    pub name: &'static str,
    /// The unit, such as `s`, `B` or `erlang`; `1` for a count or a ratio.
    pub unit: &'static str,
    /// A description of what the metric measures.
    pub definition: &'static str,
}

/// Whether lower or higher values of a metric are better: its preferred direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Better {
    /// Lower is better.
    Less,
    /// Higher is better.
    More,
}

/// A row of the metrics table.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MetricSpec {
    pub(crate) metric: Metric,
    /// The words for the metric in headings and sentences, with the placeholder of its name.
    pub(crate) title: &'static str,
    pub(crate) kind: ValueKind,
    /// The preferred direction, if there is one.
    pub(crate) better: Option<Better>,
    subject: Subject,
    /// The direction of the calls or faxes, if the metric covers only one.
    direction: Option<Direction>,
    is_of_busy_hour: bool,
    statistic: Option<Statistic>,
    /// What the metric counts, if it is a count.
    counted: &'static str,
    /// Whether the metric is meaningless in a run without jobs.
    needs_jobs: bool,
    /// Whether the metric is the largest or the smallest of many values.
    is_extremum: bool,
    accessor: Accessor,
    /// Reads the denominator, if the metric is pooled over runs.
    weight: Option<Accessor>,
}

/// The kind of value that a metric has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ValueKind {
    /// A count, or the mean of a count.
    Count,
    /// A fraction between 0 and 1.
    Fraction,
    /// A ratio that is not a fraction, such as a fairness index.
    Index,
    /// A duration. The text is appended to the metric's label to say which faxes it covers, such as
    /// ", without faxes that fail within the run". It may be empty.
    Time(&'static str),
    Bytes,
    Erlang,
}

impl ValueKind {
    const fn unit(self) -> &'static str {
        match self {
            Self::Count | Self::Fraction | Self::Index => "1",
            Self::Time(_) => "s",
            Self::Bytes => "B",
            Self::Erlang => "erlang",
        }
    }
}

/// The scope of a metric, with the function that reads its value from that scope.
#[derive(Clone, Copy, Debug)]
enum Accessor {
    Run(fn(&Record) -> Option<f64>),
    /// The service level for one delivery time limit, as in `within(5 min)`.
    Within(fn(&ServiceLevel) -> Option<f64>),
    Server(fn(&ServerRecord) -> Option<f64>),
    Lan(fn(&LanRecord) -> Option<f64>),
    Bridge(fn(&BridgeRecord) -> Option<f64>),
    Trunk(fn(&TrunkRecord) -> Option<f64>),
    Traffic(fn(&TrafficRecord) -> Option<f64>),
    /// The fax service as a whole.
    Service(fn(&ServiceRecord) -> Option<f64>),
    /// The outcomes and times of a traffic source.
    Faxes(fn(&FaxStats) -> Option<f64>),
    /// Like `Within`, for a traffic source.
    SourceWithin(fn(&ServiceLevel) -> Option<f64>),
    /// The `other-traffic` of a trunk.
    Voice(fn(VoiceCalls) -> Option<f64>),
}

impl MetricSpec {
    /// Returns the placeholder that starts the metric's name, if the metric belongs to a part.
    pub(crate) const fn placeholder(&self) -> Option<&'static str> {
        match self.accessor {
            Accessor::Run(_) | Accessor::Within(_) | Accessor::Service(_) => None,
            Accessor::Server(_) => Some("SERVER"),
            Accessor::Lan(_) => Some("LAN"),
            Accessor::Bridge(_) => Some("BRIDGE"),
            Accessor::Trunk(_) | Accessor::Voice(_) => Some("TRUNK"),
            Accessor::Traffic(_) | Accessor::Faxes(_) | Accessor::SourceWithin(_) => {
                Some("TRAFFIC")
            }
        }
    }

    pub(crate) const fn is_about_server(&self) -> bool {
        matches!(self.accessor, Accessor::Server(_))
    }

    /// Looks up a metric by `name`, in which an actual part name or duration may replace the
    /// placeholder.
    pub(crate) fn find(name: &str) -> Option<&'static Self> {
        let template = split_argument(name).map(|(prefix, _)| format!("{prefix}(SPAN)"));
        let template = template.as_deref().unwrap_or(name);
        // Names with the same stem differ in their prefixes, which are few.
        let candidates = || specs_with_stem(stem(template)).iter().map(|&index| &METRICS[index]);
        let suffix = template.split_once('.').map(|(_, suffix)| suffix);
        let matches_part_metric = |it: &&Self| {
            let template_suffix = it
                .placeholder()
                .and_then(|part| it.metric.name.strip_prefix(part)?.strip_prefix('.'));
            template_suffix.is_some() && template_suffix == suffix
        };
        let exact_match = candidates().find(|it| it.metric.name == template);
        exact_match.or_else(|| candidates().find(matches_part_metric))
    }
}

/// Returns the last word of a metric's name, without any argument. It is never a placeholder.
fn stem(name: &str) -> &str {
    let name = split_argument(name).map_or(name, |(prefix, _)| prefix);
    name.rsplit_once('.').map_or(name, |(_, last)| last)
}

/// Returns the indices in [`METRICS`] of the metrics that have this [`stem`], in order.
fn specs_with_stem(wanted: &str) -> &'static [usize] {
    static BY_STEM: LazyLock<BTreeMap<&str, Vec<usize>>> = LazyLock::new(|| {
        let mut by_stem = BTreeMap::<_, Vec<_>>::new();
        for (index, spec) in METRICS.iter().enumerate() {
            by_stem.entry(stem(spec.metric.name)).or_default().push(index);
        }
        by_stem
    });
    BY_STEM.get(wanted).map_or(&[], Vec::as_slice)
}

/// Returns the metrics that may have any of the `wanted` names or weights, in output order.
fn candidate_specs(wanted: Option<&[&str]>) -> Vec<&'static MetricSpec> {
    let Some(names) = wanted else { return specs().collect() };
    let mut indices = Vec::new();
    for name in names {
        indices.extend_from_slice(specs_with_stem(stem(without_weight(name))));
    }
    indices.sort_unstable();
    indices.dedup();
    indices.into_iter().map(|index| &METRICS[index]).collect()
}

/// Returns the specifications of all metrics, in output order.
pub(crate) fn specs() -> impl Iterator<Item = &'static MetricSpec> {
    METRICS.iter()
}

/// Returns all metrics, in output order.
pub fn all() -> impl Iterator<Item = Metric> {
    specs().map(|spec| spec.metric)
}

/// Returns the unit of the metric `name` as tables and JSON name it, such as `faxes`, `fraction` or `s`. The
/// name may have the suffix of a window.
pub(crate) fn unit_name(name: &str) -> &'static str {
    row_of(name).map_or("", |spec| spec.unit_name())
}

impl MetricSpec {
    const fn unit_name(&self) -> &'static str {
        match self.kind {
            ValueKind::Count => self.counted,
            ValueKind::Fraction => "fraction",
            ValueKind::Index => "index",
            ValueKind::Time(_) => "s",
            ValueKind::Bytes => "bytes",
            ValueKind::Erlang => "erlang",
        }
    }
}

impl Metric {
    /// Returns the unit as tables and JSON name it.
    pub fn unit_name(&self) -> &'static str {
        specs().find(|spec| spec.metric.name == self.name).map_or("", |spec| spec.unit_name())
    }
}

/// Returns the preferred direction of the metric `name`, or `None` if it has none, like
/// `takeovers`.
pub(crate) fn better(name: &str) -> Option<Better> {
    MetricSpec::find(name)?.better
}

/// Returns the name of the metric that prose calls `term`, if the two differ. A prefix such as
/// `outgoing.` is kept.
pub(crate) fn name_for_term(term: &str) -> Option<String> {
    let (prefix, word) = term.split_at(term.rfind('.').map_or(0, |dot| dot + 1));
    let name = match word {
        "duplicate" | "duplicated" => "duplicates",
        "missed" => "undelivered",
        _ => return None,
    };
    Some(format!("{prefix}{name}"))
}

/// Returns the row of the metric `name`, which may have the prefix of a weight or the suffix of a window.
fn row_of(name: &str) -> Option<&'static MetricSpec> {
    without_weight(name).split('@').next().and_then(MetricSpec::find)
}

pub(crate) fn subject(name: &str) -> Subject {
    row_of(name).map_or(Subject::Other, |spec| spec.subject)
}

pub(crate) fn statistic(name: &str) -> Option<Statistic> {
    row_of(name)?.statistic
}

pub(crate) fn is_of_busy_hour(name: &str) -> bool {
    row_of(name).is_some_and(|spec| spec.is_of_busy_hour)
}

/// Returns the name of the server, LAN, bridge, trunk or traffic source whose metric `name` is.
pub(crate) fn part(name: &str) -> Option<&str> {
    row_of(name)?.placeholder()?;
    without_weight(name).split('.').next()
}

/// Returns whether the metric covers the faxes of one traffic source.
pub(crate) fn is_of_source(name: &str) -> bool {
    row_of(name).is_some_and(|spec| {
        matches!(
            spec.accessor,
            Accessor::Traffic(_) | Accessor::Faxes(_) | Accessor::SourceWithin(_)
        )
    })
}

/// Returns the direction of a metric that covers all calls or faxes in that direction, rather than those of a
/// part.
pub(crate) fn whole_direction(name: &str) -> Option<Direction> {
    direction(name).filter(|_| part(name).is_none())
}

/// Returns whether the metric is a fairness index of the servers' loads, for which 1 is even.
pub(crate) fn is_fairness_index(name: &str) -> bool {
    subject(name) == Subject::Fairness
}

/// Returns whether the metric counts call attempts rather than faxes.
pub(crate) fn is_about_calls(name: &str) -> bool {
    subject(name).is_about_calls()
}

/// Returns whether the metric is a count or the mean of a count, rather than a fraction or an
/// index.
pub(crate) fn is_count(name: &str) -> bool {
    MetricSpec::find(name).is_some_and(|spec| spec.kind == ValueKind::Count)
}

/// Returns whether the metric is a fraction between 0 and 1.
pub(crate) fn is_fraction(name: &str) -> bool {
    MetricSpec::find(name).is_some_and(|spec| spec.kind == ValueKind::Fraction)
}

/// Returns the label suffix that says which faxes a time metric covers, or an empty string if the
/// metric has none.
pub(crate) fn population_suffix(name: &str) -> &'static str {
    match MetricSpec::find(name).map(|spec| spec.kind) {
        Some(ValueKind::Time(suffix)) => suffix,
        _ => "",
    }
}

/// Returns whether the metric is a time until faxes reach their destination, or a server's disk.
pub(crate) fn is_delivery_time(name: &str) -> bool {
    matches!(subject(name), Subject::DeliveryTime | Subject::StoredTime)
}

/// Returns the name of a percentile without its last part, such as `delivery_time` for `delivery_time.p95`.
pub(crate) fn percentile_family(name: &str) -> Option<&str> {
    statistic(name)?.fraction_above()?;
    name.rsplit_once('.').map(|(family, _)| family)
}

/// Returns the share of the values that do not exceed the percentile `name`, such as 0.95.
pub(crate) fn percentile_level(name: &str) -> Option<f64> {
    Some(1.0 - statistic(name)?.fraction_above()?)
}

/// Returns whether the metric is a time that faxes take to reach some stage. It leaves out those that
/// have not got there.
pub(crate) fn is_time_of_faxes(name: &str) -> bool {
    is_delivery_time(name)
        || matches!(subject(name), Subject::ResultTime | Subject::Wait) && statistic(name).is_some()
}

/// Returns whether the metric is the worst of many values in a run, so that a mean of runs would hide the worst.
pub(crate) fn is_extremum(name: &str) -> bool {
    MetricSpec::find(name).is_some_and(|spec| spec.is_extremum)
}

/// Returns whether `count` exceeds half of `total` by two binomial standard deviations.
pub(crate) fn is_clear_majority(count: f64, total: f64) -> bool {
    count > total / 2.0 + total.sqrt()
}

/// Returns whether a limit on `metric` is missed if most faxes never arrive. The wait of a traffic source is
/// judged without its losses.
pub(crate) fn needs_deliveries(metric: &str) -> bool {
    let is_time = MetricSpec::find(metric).is_some_and(|spec| spec.metric.unit == "s");
    let counts_late_faxes = subject(metric) == Subject::Late;
    (is_time || counts_late_faxes)
        && is_about_jobs(metric)
        && !(is_of_source(metric) && subject(metric) == Subject::Wait)
}

/// A value that leaves out more than this fraction of its faxes gets a note.
pub(crate) const MAX_LEFT_OUT: f64 = 0.05;

/// If the metric can leave out faxes, returns the names of two counts: the faxes that its value in a run
/// covers, and those that it should cover.
pub(crate) fn coverage_counts(name: &str) -> Option<[String; 2]> {
    let offered = offered_metric(name);
    if span(name).is_some() {
        return Some([offered.clone(), offered]);
    }
    if !is_time_of_faxes(name) {
        return None;
    }
    let (time, _) = name.rsplit_once('.')?;
    let covered = weight_of(&format!("{time}.mean"))?;
    Some([covered, if time == "wait" { "outgoing.offered".to_owned() } else { offered }])
}

/// If the time `name` may never come, returns the metric that marks such a run. The time has no value in it.
pub(crate) fn never_flag(name: &str) -> Option<&'static str> {
    MetricSpec::find(&format!("{name}.never")).map(|spec| spec.metric.name)
}

/// If the time `name` may be only a lower bound, returns the metric that marks such a run.
pub(crate) fn lower_bound_flag(name: &str) -> Option<&'static str> {
    MetricSpec::find(&format!("{name}.lower_bound")).map(|spec| spec.metric.name)
}

/// Returns whether the metric is meaningful only if jobs were offered. This holds for all metrics
/// except those of availability, repairs and recovery.
pub(crate) fn is_about_jobs(name: &str) -> bool {
    MetricSpec::find(name).is_none_or(|spec| spec.needs_jobs)
}

/// Returns whether the metric measures failures, downtime or recovery themselves.
pub(crate) fn is_about_outages(name: &str) -> bool {
    !is_about_jobs(name) && name != UNTRIGGERED_FAULTS
}

/// Returns whether the metric is one of the [`FAILOVER_TIMES`], or marks the runs in which one never comes.
pub(crate) fn is_of_failover(name: &str) -> bool {
    FAILOVER_TIMES.contains(&name.trim_suffix(".never"))
}

/// Returns the metric by which a target on `name` is judged. A server that is down gives no busy signal, but must
/// not meet a target on blocking.
pub(crate) fn for_target(name: &str) -> String {
    let all_hours = without_busy_hour(name);
    if subject(name) == Subject::BusySignals && all_hours.ends_with("busy") {
        format!("{all_hours}_or_unanswered{}", &name[all_hours.len()..])
    } else {
        name.to_owned()
    }
}

/// Returns whether the metric says when the service is up, which depends on the peers that a protocol tries.
pub(crate) fn is_about_availability(name: &str) -> bool {
    subject(name) == Subject::Availability
}

/// Returns the function that reads the metric `name` from a [`ServiceRecord`], if it is one of the
/// service metrics.
pub(crate) fn service_accessor(name: &str) -> Option<fn(&ServiceRecord) -> Option<f64>> {
    match MetricSpec::find(name)?.accessor {
        Accessor::Service(get) => Some(get),
        _ => None,
    }
}

/// Returns the name of the metric that counts the offered faxes to which the metric `name` refers:
/// those of its traffic source, those of its direction, or else all. A metric that itself counts
/// offered faxes refers to all of them.
pub(crate) fn offered_metric(name: &str) -> String {
    const OFFERED: &str = "offered";
    let Some((scope, rest)) = name.split_once('.') else { return OFFERED.to_owned() };
    let scoped_name = format!("{scope}.{OFFERED}");

    let is_direction_metric = METRICS.iter().any(|it| it.metric.name == scoped_name);
    if rest != OFFERED && (is_of_source(name) || is_direction_metric) {
        scoped_name
    } else {
        OFFERED.to_owned()
    }
}

/// Like [`offered_metric`], for the faxes that are undelivered.
pub(crate) fn undelivered_metric(name: &str) -> String {
    format!("{}undelivered", offered_metric(name).trim_end_matches("offered"))
}

/// Starts the name of a metric's denominator. Saved runs and probes have such values, but no table does.
const WEIGHT_PREFIX: &str = "weight:";

/// Returns the name of the denominator of the metric `name`, if it is pooled over runs. All percentiles of a time
/// share that of the median, which has [their histogram](RunRow).
pub(crate) fn weight_of(name: &str) -> Option<String> {
    let spec = MetricSpec::find(name)?;
    match percentile_family(name) {
        Some(family) => Some(format!("{WEIGHT_PREFIX}{family}.p50")),
        None => spec.weight.map(|_| format!("{WEIGHT_PREFIX}{name}")),
    }
}

/// Returns the metric of which `name` is the [weight](weight_of), or else `name` itself.
pub(crate) fn without_weight(name: &str) -> &str {
    name.trim_prefix(WEIGHT_PREFIX)
}

/// Returns the metric that counts the calls or faxes of which `name` is a fraction, or the closest one.
pub(crate) fn denominator(name: &str) -> Option<String> {
    if !is_fraction(name) {
        return None;
    }
    let all_hours_name = without_busy_hour(name);
    if let Some((calls_prefix, _)) =
        all_hours_name.rsplit_once('.').filter(|_| is_about_calls(name))
    {
        // Only the run as a whole has a call count for the busy hour. For a server, trunk or
        // traffic source, use the count over all hours instead.
        let hour_suffix = if part(name).is_none() { &name[all_hours_name.len()..] } else { "" };
        return Some(format!("{calls_prefix}.made{hour_suffix}"));
    }
    let is_fraction_of_offered = matches!(
        subject(name),
        Subject::Within
            | Subject::Blocked
            | Subject::BlockedVoice
            | Subject::Accessibility
            | Subject::Wait
            | Subject::LongWait
    );
    is_fraction_of_offered.then(|| offered_metric(name))
}

/// Returns the all-hours counterpart of a busy-hour metric.
pub(crate) fn without_busy_hour(name: &str) -> &str {
    name.trim_suffix(".busiest_hour")
}

/// Returns the direction (outgoing, incoming or internal) of the calls or faxes that a metric
/// covers, if it covers only one.
pub(crate) fn direction(name: &str) -> Option<Direction> {
    row_of(name)?.direction
}

/// Splits a name such as `within(5 min)` into the text before the parentheses and the text inside
/// them.
pub(crate) fn split_argument(name: &str) -> Option<(&str, &str)> {
    name.strip_suffix(')')?.split_once('(')
}

/// Returns the duration in a metric name such as `within(5 min)`, if there is one.
pub(crate) fn span(name: &str) -> Option<Span> {
    split_argument(name)?.1.trim().parse().ok()
}

/// The delivery time limits that every run reports. A scenario can name further limits.
pub(crate) const DEFAULT_LIMITS: [Span; 4] =
    [Span::from_secs(60), Span::from_secs(300), Span::from_secs(900), Span::from_secs(3_600)];

/// Jain's fairness index of the servers' line utilisation.
pub(crate) const LOAD_BALANCE: &str = "load_balance";
pub(crate) const LAN_MESSAGES: &str = "messages.lan";

/// The fraction of the offered faxes that a run delivers.
pub(crate) const DELIVERED_SHARE: &str = "delivered.share";

/// Follows the name of a trunk in that of the metric for its blocked voice calls.
pub(crate) const BLOCKED_VOICE: &str = ".other_traffic.blocked";

/// Returns the trunk whose blocked voice calls the metric `name` measures, if it does.
pub(crate) fn voice_trunk(name: &str) -> Option<&str> {
    name.strip_suffix(BLOCKED_VOICE)
}

/// The times that say how well a site fails over.
pub(crate) const FAILOVER_TIMES: [&str; 4] =
    ["outage.service_back_after", "recovery_time", "outgoing.downtime", "incoming.downtime"];

/// The count of the faults whose trigger a run never reached.
pub(crate) const UNTRIGGERED_FAULTS: &str = "untriggered_faults";

/// A metric's value in a run.
#[derive(Clone, Debug, PartialEq)]
pub struct MetricValue {
    /// The metric's name, with any placeholder filled in.
    pub name: String,
    /// The unit.
    pub unit: &'static str,
    /// The value, or `None` if there were no observations.
    pub value: Option<f64>,
}

impl Record {
    /// See [`Results::values`].
    pub fn values(&self) -> Vec<MetricValue> {
        collect_values(self, None)
    }
}

impl Results {
    /// Returns every metric's value in this run, in the order of [`all`], part by part.
    pub fn values(&self) -> Vec<MetricValue> {
        self.record.values()
    }

    /// Returns the values of the metrics and [weights](weight_of) called `names`, in that order.
    pub(crate) fn row(&self, names: &[&str]) -> RunRow {
        let mut values = CompactMap::new();
        for MetricValue { name, value, .. } in collect_values(&self.record, Some(names)) {
            values.entry(name).or_insert(value);
        }
        let mut cells = Vec::new();
        for &name in names {
            cells.push(match name.strip_prefix(WEIGHT_PREFIX) {
                Some(metric) if percentile_family(metric).is_some() => {
                    self.record.histogram(metric).map_or(Cell::Number(None), Cell::Durations)
                }
                _ => Cell::Number(values.get(name).copied().flatten()),
            });
        }
        cells.into_iter().collect()
    }
}

fn collect_values(record: &Record, wanted: Option<&[&str]>) -> Vec<MetricValue> {
    let mut values = Vec::new();
    let mut name = String::new();
    let mut sorted = wanted.unwrap_or_default().to_vec();
    sorted.sort_unstable();
    let wanted = wanted.map(|_| &sorted[..]);
    let first_weight = sorted.partition_point(|name| *name < WEIGHT_PREFIX);
    let weight_count =
        sorted[first_weight..].partition_point(|name| name.starts_with(WEIGHT_PREFIX));
    let weights = &sorted[first_weight..][..weight_count];
    let candidates = candidate_specs(wanted);
    // Adds the metrics of one scope, with a text in place of each placeholder. `get` returns `None`
    // for a metric of another scope, and `Some(None)` for a metric without a value.
    let mut add = |fillings: &[(&str, &str)], get: &dyn Fn(Accessor) -> Option<Option<f64>>| {
        if wanted.is_some_and(|names| !names.iter().any(|name| has_fillings(name, fillings))) {
            return;
        }
        for spec in &candidates {
            let Some(value) = get(spec.accessor) else { continue };
            let Metric { name: template, unit, .. } = spec.metric;
            fill_template(&mut name, template, fillings);
            if let Some(weight) = spec.weight
                && let Ok(index) =
                    weights.binary_search_by_key(&&*name, |name| without_weight(name))
            {
                let value = get(weight).flatten();
                values.push(MetricValue { name: weights[index].to_owned(), unit: "1", value });
            }
            if wanted.is_none_or(|names| names.binary_search(&&*name).is_ok()) {
                values.push(MetricValue { name: name.clone(), unit, value });
            }
        }
    };
    add(&[], &|accessor| match accessor {
        Accessor::Run(get) => Some(get(record)),
        _ => None,
    });
    let limits: Vec<_> = record.within.iter().map(|level| level.limit.to_string()).collect();
    for (service_level, limit) in record.within.iter().zip(&limits) {
        add(&[("SPAN", limit)], &|accessor| match accessor {
            Accessor::Within(get) => Some(get(service_level)),
            _ => None,
        });
    }
    for server in &record.servers {
        add(&[("SERVER", &server.name)], &|accessor| match accessor {
            Accessor::Server(get) => Some(get(server)),
            _ => None,
        });
    }
    for lan in &record.lans {
        add(&[("LAN", &lan.name)], &|accessor| match accessor {
            Accessor::Lan(get) => Some(get(lan)),
            _ => None,
        });
    }
    for bridge in &record.bridges {
        add(&[("BRIDGE", &bridge.name)], &|accessor| match accessor {
            Accessor::Bridge(get) => Some(get(bridge)),
            _ => None,
        });
    }
    for trunk in &record.trunks {
        add(&[("TRUNK", &trunk.name)], &|accessor| match accessor {
            Accessor::Trunk(get) => Some(get(trunk)),
            _ => None,
        });
    }
    for source in &record.traffic {
        add(&[("TRAFFIC", &source.name)], &|accessor| match accessor {
            Accessor::Traffic(get) => Some(get(source)),
            _ => None,
        });
    }
    add(&[], &|accessor| match accessor {
        Accessor::Service(get) => Some(get(&record.service)),
        _ => None,
    });
    for source in &record.traffic {
        let faxes = source.faxes.as_ref();
        add(&[("TRAFFIC", &source.name)], &|accessor| match accessor {
            Accessor::Faxes(get) => Some(faxes.and_then(get)),
            _ => None,
        });
        for (position, limit) in limits.iter().enumerate() {
            let level = faxes.and_then(|faxes| faxes.within.get(position));
            add(&[("SPAN", limit), ("TRAFFIC", &source.name)], &|accessor| match accessor {
                Accessor::SourceWithin(get) => Some(level.and_then(get)),
                _ => None,
            });
        }
    }
    for trunk in &record.trunks {
        add(&[("TRUNK", &trunk.name)], &|accessor| match accessor {
            Accessor::Voice(get) => Some(get(trunk.voice)),
            _ => None,
        });
    }
    values
}

/// Sets `name` to `template`, with the text of each of the `fillings` in place of its placeholder.
fn fill_template(name: &mut String, template: &str, fillings: &[(&str, &str)]) {
    template.clone_into(name);
    for (placeholder, text) in fillings {
        // A part starts a name, and a duration ends it in parentheses.
        let from =
            if template.starts_with(placeholder) { 0 } else { name.len() - placeholder.len() - 1 };
        name.replace_range(from..from + placeholder.len(), text);
    }
}

fn has_fillings(name: &str, fillings: &[(&str, &str)]) -> bool {
    fillings.iter().all(|(_, text)| name.contains(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metric_names_are_unambiguous_across_scopes() {
        let mut names: Vec<_> = all().map(|metric| metric.name).collect();
        names.sort_unstable();
        assert!(names.windows(2).all(|pair| pair[0] != pair[1]), "{names:?}");
        for spec in specs() {
            let Some(placeholder) = spec.placeholder() else { continue };
            let (first, rest) =
                spec.metric.name.split_once('.').expect("the name starts with a placeholder");
            assert_eq!(first, placeholder);
            // Looking up `x.pages` must work without knowing what kind of part `x` is.
            let found = MetricSpec::find(&format!("x.{rest}")).expect("the metric exists");
            let properties = |it: &MetricSpec| (it.kind, it.better, it.needs_jobs);
            assert_eq!(properties(found), properties(spec), "{rest}");
            assert!(!names.contains(&rest) || found.placeholder().is_some(), "{rest}");
        }
    }

    #[test]
    fn metric_properties_come_from_the_table() {
        assert_eq!(better("within(7 min)"), Some(Better::More));
        assert_eq!(better("outgoing.delivery_time.p95"), Some(Better::Less));
        assert_eq!((better("takeovers"), better("nonsense")), (None, None));
        assert!(is_count("server14.lines_busy.max") && !is_count("server14.lines_busy.share"));
        assert!(is_fraction("server14.lines_busy.share") && !is_fraction("fairness.traffic.jain"));
        // Here and below, `letters` is the name of a traffic source.
        assert_eq!(
            population_suffix("letters.wait.mean"),
            ", without faxes that fail within the run"
        );
        assert!(is_about_jobs("late") && !is_about_jobs("server14.running"));
        let metric_names =
            ["letters.blocked", "incoming.lost", "server14.pages", "letters.offered"];
        let offered = ["letters.offered", "incoming.offered", "offered", "offered"];
        assert_eq!(metric_names.map(super::offered_metric), offered);
    }

    #[test]
    fn every_denominator_is_a_count() {
        // `letters` stands for the name of any traffic source.
        let names =
            all().map(|metric| metric.name.replace("SPAN", "5 min").replace("TRAFFIC", "letters"));
        for denominator in names.filter_map(|name| denominator(&name)) {
            assert!(is_count(&denominator), "{denominator}");
        }
        let busy_hour_denominator = denominator("calls.incoming.answered.busiest_hour");
        assert_eq!(busy_hour_denominator.as_deref(), Some("calls.incoming.made.busiest_hour"));
    }
}
