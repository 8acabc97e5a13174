//! Chooses the quantities that a study's answer shows, and formats their values.

use crate::base::statistics::interval::MeanEstimate;
use crate::base::statistics::significance::{Difference, PairedVerdict};
use crate::ranking::{Aspect, Contrast, RankedStudy, Ranking, Standing, StudyCriterion, Win};
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::DEFAULT_BALANCE;
use crate::record::metrics::{self, Better, DELIVERED_SHARE};
use crate::report::metric_labels::{metric_title, short_title};
use crate::report::model::{Cell, MISS_MARK, Number, Table, Tone, Unit};
use crate::report::outage::qualify;

/// The mean of a metric, or the value by which a target or a coverage judges it.
#[derive(Clone, Copy, Debug)]
pub(in crate::report) struct Measure {
    pub(in crate::report) metric: usize,
    judged_by: Option<StudyCriterion>,
}

impl Measure {
    pub(in crate::report) const fn mean(metric: usize) -> Self {
        Self { metric, judged_by: None }
    }

    pub(in crate::report) fn of(criterion: StudyCriterion) -> Self {
        let is_mean = matches!(criterion.aspect, Aspect::Mean | Aspect::TieBreaker);
        Self { metric: criterion.metric, judged_by: (!is_mean).then_some(criterion) }
    }

    pub(super) fn is_coverage(self) -> bool {
        self.judged_by.is_some_and(|criterion| criterion.aspect == Aspect::Coverage)
    }

    pub(super) fn is_target(self) -> bool {
        self.judged_by.and_then(StudyCriterion::limit).is_some()
    }
}

impl PartialEq for Measure {
    fn eq(&self, other: &Self) -> bool {
        let aspect = |measure: &Self| measure.judged_by.map(|criterion| criterion.aspect);
        self.metric == other.metric && aspect(self) == aspect(other)
    }
}

/// Returns `measures` without those that came before.
pub(super) fn distinct(measures: impl IntoIterator<Item = Measure>) -> Vec<Measure> {
    let mut distinct = Vec::new();
    for measure in measures {
        if !distinct.contains(&measure) {
            distinct.push(measure);
        }
    }
    distinct
}

/// The choice of measures.
impl RankedStudy<'_> {
    /// Returns the metrics that the user has named, or else the harms, the targets, the time and the load balance.
    pub(super) fn main_measures(&self) -> Vec<Measure> {
        let table = self.table;
        if !table.has_default_metrics() {
            return (0..table.plan.metrics.len()).map(Measure::mean).collect();
        }
        let occurs = |measure: &Measure| {
            table
                .for_metric(measure.metric)
                .any(|own| own.mean.is_some_and(|mean| mean.value > 0.0))
        };
        let mut measures = Vec::from_iter(self.measure_named("undelivered"));
        measures.extend(self.measure_named("lost").filter(occurs));
        measures.extend(self.measure_named("late").or_else(|| self.measure_named("late_results")));
        measures.extend(
            self.measure_named("duplicates").filter(|own| self.context.has_faults || occurs(own)),
        );
        measures.extend(self.targets());
        if table.limits.is_empty() {
            // An older folder may have the metrics of its targets without their limits.
            measures.extend(table.targets.iter().filter_map(|name| self.measure_named(name)));
        }
        measures.extend(table.delivery_time().map(Measure::mean));
        measures.extend(table.added.iter().filter_map(|name| self.measure_named(name)));
        measures.extend(self.messages());
        measures.extend(self.load_balance());
        distinct(measures)
    }

    pub(super) fn measure_named(&self, name: &str) -> Option<Measure> {
        self.table.position(name).map(Measure::mean)
    }

    pub(super) fn targets(&self) -> impl Iterator<Item = Measure> {
        self.criteria_of(Dimension::Policy)
            .iter()
            .copied()
            .map(Measure::of)
            .filter(|measure| measure.is_target())
    }

    /// Returns the messages of a study of settings.
    pub(super) fn messages(&self) -> Option<Measure> {
        if self.tuning.is_empty() { None } else { self.measure_named(metrics::LAN_MESSAGES) }
    }

    pub(super) fn load_balance(&self) -> Option<Measure> {
        if self.context.has_one_server { None } else { self.measure_named(DEFAULT_BALANCE) }
    }

    /// Returns the measure that explains `win`. For the share delivered, that is the undelivered faxes if they show the same.
    pub(in crate::report) fn reason_for(&self, win: &Win) -> Measure {
        let table = self.table;
        let reason = win.reason.criterion;
        if table.has_default_metrics() && table.position(DELIVERED_SHARE) == Some(reason.metric) {
            for &criterion in self.criteria_of(Dimension::Policy) {
                let means = [win.winner(), win.loser()]
                    .map(|member| table.get(member.at(criterion.metric)).mean);
                if table.position("undelivered") == Some(criterion.metric)
                    && let [Some(winners), Some(losers)] = means
                    && winners.value < losers.value
                    && criterion.separates([winners.value, losers.value])
                {
                    return Measure::of(criterion);
                }
            }
        }
        Measure::of(reason)
    }
}

/// Returns the win that the verdict on `ranking` cites.
pub(in crate::report) fn deciding_win(ranking: &Ranking) -> Option<&Win> {
    ranking.open_contests.first().or(ranking.behind.first())
}

/// Labels and values.
impl RankedStudy<'_> {
    fn metric_name(&self, measure: Measure) -> &str {
        &self.table.plan.metrics[measure.metric].name
    }

    pub(in crate::report) fn label(&self, measure: Measure) -> String {
        let title = short_title(self.metric_name(measure));
        if measure.is_coverage() {
            format!("faxes in the {}", metric_title(self.metric_name(measure)))
        } else if measure.is_target() && self.table.plan.batches == 1 {
            format!("{title}, at worst")
        } else {
            title
        }
    }

    pub(in crate::report) fn unit(&self, measure: Measure) -> Unit {
        let metric = &self.table.plan.metrics[measure.metric];
        if measure.is_coverage() {
            Unit::Fraction
        } else {
            Unit::of_metric(&metric.name, metric.unit)
        }
    }

    pub(super) fn better_value(&self, measure: Measure) -> Option<Better> {
        measure
            .judged_by
            .map(|criterion| criterion.better)
            .or(self.table.plan.metrics[measure.metric].better)
    }

    pub(in crate::report) fn estimate(
        &self,
        member: Alternative,
        measure: Measure,
    ) -> Option<MeanEstimate> {
        match measure.judged_by {
            Some(criterion) => Some(self.judged_value(member, criterion)?.mean),
            None => self.table.get(member.at(measure.metric)).mean,
        }
    }

    /// Returns a `value` of `measure`, with enough digits to show its side of any target, and any difference that
    /// the verdict cites.
    pub(in crate::report) fn number(&self, measure: Measure, value: f64) -> Number {
        let is_alike = |other: &Measure| {
            other.metric == measure.metric && other.is_coverage() == measure.is_coverage()
        };
        let target = [measure]
            .into_iter()
            .chain(self.targets().filter(is_alike))
            .find(|own| own.is_target());
        let mut resolution = f64::INFINITY;
        if let Some(ranking) = self.sole_ranking() {
            let setbacks = ranking
                .judgements
                .iter()
                .filter(|own| self.context.is_gate && own.standing != Standing::NotWorse);
            let cited = deciding_win(ranking)
                .map(|win| win.reason)
                .into_iter()
                .chain(setbacks.filter_map(|own| own.contrast));
            for contrast in cited.filter(|contrast| is_alike(&Measure::of(contrast.criterion))) {
                // A far larger value needs no such digits.
                if value <= 2.0 * contrast.values[0].mean.max(contrast.values[1].mean) {
                    resolution = resolution.min(contrast.difference.value.abs());
                }
            }
        }
        let limit = target.and_then(|target| target.judged_by?.limit());
        Number::new(value, self.unit(measure)).with_limit(limit).with_resolution(resolution)
    }

    /// Formats the value of `member`, with what it leaves out, or says why it has none.
    pub(in crate::report) fn format_value(&self, member: Alternative, measure: Measure) -> String {
        let at = member.at(measure.metric);
        let mut text =
            self.estimate(member, measure).map(|mean| self.number(measure, mean.value).to_string());
        if !measure.is_coverage() {
            let mark = if self.table.left_out(at).is_some() { "*" } else { "" };
            text = qualify(text.map(|text| text + mark), self.censoring(at));
        }
        text.unwrap_or_else(|| "no value".to_owned())
    }

    /// Returns a phrase such as "11 undelivered faxes" or "load balance 0.97".
    pub(super) fn describe_value(&self, member: Alternative, measure: Measure) -> String {
        let label = self.label(measure).replace(", at worst", " at worst");
        let value = self.format_value(member, measure);
        let is_amount = matches!(self.unit(measure), Unit::Count | Unit::Fraction);
        if is_amount && value != "1" {
            format!("{value} {label}")
        } else {
            format!("{label} {value}")
        }
    }

    pub(super) fn misses_target(&self, member: Alternative, measure: Measure) -> bool {
        let value = measure.judged_by.and_then(|criterion| self.judged_value(member, criterion));
        measure.is_target() && value.is_some_and(|value| !value.is_met())
    }

    pub(super) fn cell(&self, member: Alternative, measure: Measure) -> Cell {
        let cell = Cell::from(self.format_value(member, measure));
        if self.misses_target(member, measure) { cell.marked(MISS_MARK, Tone::Bad) } else { cell }
    }

    /// Formats the limit of `measure`, if it is a target.
    pub(in crate::report) fn format_limit(&self, measure: Measure) -> Option<String> {
        let limit = measure.judged_by?.limit()?;
        Some(
            Number::new(limit, self.unit(measure))
                .with_limit(Some(limit))
                .to_string()
                .replace(".0 %", " %"),
        )
    }

    /// Notes the limits of the `measures` in which any of the `members` has a mark.
    pub(super) fn explain_misses(
        &self,
        table: &mut Table,
        members: &[Alternative],
        measures: &[Measure],
    ) {
        let missed = measures
            .iter()
            .filter(|&&measure| members.iter().any(|&member| self.misses_target(member, measure)));
        let limits: Vec<_> = missed.filter_map(|&measure| self.format_limit(measure)).collect();
        if !limits.is_empty() {
            table.notes.push(format!("{MISS_MARK} misses its target ({})", limits.join(", ")));
        }
    }

    /// Formats the `difference` between the values of two `members`, with its margin towards zero.
    pub(super) fn format_difference(
        &self,
        members: [Alternative; 2],
        measure: Measure,
        difference: Difference,
    ) -> String {
        let values = members.into_iter().filter_map(|member| self.estimate(member, measure));
        let largest = values.map(|mean| mean.value).fold(0.0, f64::max);
        let margin = difference.interval.map_or(0.0, |interval| {
            if difference.value > 0.0 {
                difference.value - interval.low
            } else {
                interval.high - difference.value
            }
        });
        self.number(measure, largest).format_difference(difference.value, margin)
    }

    /// Says what an alternative does that is ahead in `criterion`, in words that "than" can follow.
    pub(in crate::report) fn describe_advantage(&self, criterion: StudyCriterion) -> String {
        let name = self.metric_name(Measure::of(criterion));
        let phrase = match name {
            _ if criterion.aspect == Aspect::Coverage => "delivers more faxes",
            DELIVERED_SHARE | "delivered" => "delivers more faxes",
            DEFAULT_BALANCE => "balances the load better",
            "calls.incoming.answered" => "answers more calls",
            _ if metrics::is_delivery_time(name) => "delivers faxes sooner",
            _ if metrics::span(name).is_some() => "delivers more faxes on time",
            _ if metrics::is_count(name) && criterion.better == Better::Less => {
                return format!("has fewer {}", metric_title(name));
            }
            _ => "is better",
        };
        phrase.to_owned()
    }
}

impl Ranking {
    /// Returns the difference of `member` from the baseline. In a measure that is judged, it has the
    /// bounds that judge it, so that no table contradicts the verdict.
    pub(in crate::report) fn difference(
        &self,
        member: Alternative,
        measure: Measure,
    ) -> Option<Difference> {
        let is_own = |contrast: &Contrast| {
            contrast.own == member && Measure::of(contrast.criterion) == measure
        };
        let judged = self.judgements.iter().filter_map(|judgement| judgement.contrast).find(is_own);
        let whole_run = self.from_baseline.get(&(member, measure.metric)).map(|gap| gap.difference);
        match whole_run.filter(|_| measure.judged_by.is_none()) {
            Some(same @ Difference { verdict: PairedVerdict::Same, .. }) => Some(same),
            whole_run => judged.map(|contrast| contrast.difference).or(whole_run),
        }
    }
}
