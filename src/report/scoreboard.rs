//! The scoreboard of one ranking: a row for each alternative, from the best down. The page and the terminal
//! only lay it out.

use super::format::{self};
use super::metric_labels::{DisplayUnit, metric_title};
use super::screen::numbers::{self, Rounding};
use crate::base::ordering::StableSort as _;
use crate::base::statistics::interval::{Interval, MeanEstimate};
use crate::base::words::{join_with_and, pluralise};
use crate::record::alternatives::{Alternative, Dimension, Group};
use crate::record::conclusion::{DEFAULT_BALANCE, DEFAULT_HARMS};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::{self, Better, DELIVERED_SHARE};
use crate::record::ranking::{Aspect, Place, RankedStudy, Ranking, StudyCriterion, Win};

/// More columns would not fit a phone.
pub(super) const MAX_COLUMNS: usize = 4;

/// Precedes a value that misses its target.
pub(super) const MISS_MARK: &str = "✗";

/// How an alternative stands to the one above it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Sure,
    /// It is behind in its means, but more runs could change that.
    Unsure,
    /// No difference matters.
    Level,
}

impl Step {
    fn of(place: &Place) -> Self {
        match place.step {
            Some(win) if win.doubt.is_none() => Self::Sure,
            Some(_) => Self::Unsure,
            None => Self::Level,
        }
    }

    const fn mark(self) -> &'static str {
        match self {
            Self::Sure => "",
            Self::Unsure => "?",
            Self::Level => "=",
        }
    }
}

/// A metric, with the criterion that judges it if that differs from its plain mean.
#[derive(Clone, Copy)]
struct Quantity {
    metric: usize,
    judged_by: Option<StudyCriterion>,
}

impl Quantity {
    fn is_coverage(self) -> bool {
        self.judged_by.is_some_and(|criterion| criterion.aspect == Aspect::Coverage)
    }

    /// Returns whether this is the column for `criterion`. A target and the plain mean of its metric share one.
    fn shows(self, criterion: StudyCriterion) -> bool {
        self.metric == criterion.metric
            && self.is_coverage() == (criterion.aspect == Aspect::Coverage)
    }
}

pub(super) struct Column {
    pub(super) metric: usize,
    pub(super) heading: String,
    /// The limit of a target, such as "99 %".
    pub(super) target: Option<String>,
    /// Says how to read the values, such as "lower is better". May be empty.
    pub(super) hint: &'static str,
    /// Whether any value is that of a peak hour.
    pub(super) has_peak_hour: bool,
    /// Whether the values are amounts, which bars can show.
    pub(super) is_amount: bool,
}

#[derive(Default)]
pub(super) struct Score {
    pub(super) text: String,
    /// Such as "±3". Empty if it would be zero.
    pub(super) margin: String,
    pub(super) mean: Option<MeanEstimate>,
    pub(super) misses_target: bool,
    /// Whether this value puts the alternative behind the one above it.
    pub(super) is_reason: bool,
}

pub(super) struct Row {
    /// Such as "3", "3?" or "=". Empty if the alternative is not ranked.
    pub(super) place: String,
    pub(super) name: String,
    /// A few words on what the alternative does. May be empty.
    pub(super) summary: String,
    pub(super) is_baseline: bool,
    pub(super) is_reference: bool,
    pub(super) is_winner: bool,
    pub(super) scores: Vec<Score>,
}

pub(super) struct Scoreboard {
    /// Such as "with load=2". Empty if the study has one ranking.
    pub(super) condition: String,
    pub(super) columns: Vec<Column>,
    pub(super) rows: Vec<Row>,
    /// Sentences on what the rows leave out.
    pub(super) notes: Vec<String>,
    /// The meanings of the marks that occur.
    pub(super) legend: Vec<String>,
}

/// The size of a scoreboard.
#[derive(Clone, Copy)]
pub(super) struct BoardSize {
    pub(super) rows: usize,
    /// The most metrics to show, if the user has named them.
    pub(super) named_columns: usize,
}

pub(super) struct BoardBuilder<'a> {
    pub(super) study: &'a RankedStudy<'a>,
    pub(super) ranking: &'a Ranking,
    pub(super) changes: &'a [FileChanges],
}

impl RankedStudy<'_> {
    /// Returns a few words on what the policy of `member` does, or nothing unless `group` compares policies.
    pub(super) fn policy_summary(&self, group: &Group, member: Alternative) -> &'static str {
        if group.dimension != Dimension::Policy {
            return "";
        }
        let policy = self.table.plan.policy(member.variation, member.policy);
        self.context.policy_summaries.get(policy).copied().unwrap_or_default()
    }
}

impl BoardBuilder<'_> {
    pub(super) fn build(&self, size: BoardSize) -> Scoreboard {
        let Self { study, ranking, .. } = *self;
        let quantities = self.choose_quantities(size.named_columns);
        let order = ranking.order(study.table);
        let mut rows = Vec::new();
        for (position, &member) in order.iter().enumerate() {
            let needs_last_row =
                order[size.rows.min(order.len())..].contains(&ranking.group.baseline);
            let is_shown = position + usize::from(needs_last_row) < size.rows
                || member == ranking.group.baseline;
            if is_shown {
                rows.push(self.row(position, member, &quantities));
            }
        }
        let mut notes = self.describe_other_misses(&quantities);
        if rows.len() < order.len() {
            let hidden = (order.len() - rows.len()) as u64;
            notes.push(format!("Not shown: {}.", pluralise(hidden, "alternative", "alternatives")));
        }
        Scoreboard {
            condition: study.condition(&ranking.group).trim_start().to_owned(),
            columns: quantities.iter().map(|&quantity| self.column(quantity)).collect(),
            legend: Self::legend(&rows),
            rows,
            notes,
        }
    }

    /// Returns the column for the mean of `metric`, or for its target if it has one.
    fn quantity(&self, metric: usize) -> Quantity {
        let mut values =
            self.ranking.group.members.iter().flat_map(|&member| self.study.target_values(member));
        let target = values.find(|value| value.criterion.metric == metric);
        Quantity { metric, judged_by: target.map(|value| value.criterion) }
    }

    /// Returns the criteria of the targets that any ranked alternative misses, those of the best first.
    fn missed_targets(&self) -> Vec<StudyCriterion> {
        let mut missed: Vec<StudyCriterion> = Vec::new();
        for place in &self.ranking.places {
            for value in self.study.target_values(place.member).filter(|value| !value.is_met()) {
                if !missed.iter().any(|known| known.is_same(value.criterion)) {
                    missed.push(value.criterion);
                }
            }
        }
        missed
    }

    /// Returns the criterion whose column explains `win`. The share delivered needs no column of its own if
    /// the undelivered faxes show the same.
    fn shown_reason(&self, win: &Win) -> StudyCriterion {
        let table = self.study.table;
        let reason = win.reason.criterion;
        if !table.has_default_metrics() || table.position(DELIVERED_SHARE) != Some(reason.metric) {
            return reason;
        }
        for criterion in self.study.criteria_of(Dimension::Policy) {
            let means = [win.winner(), win.loser()]
                .map(|member| table.get(member.at(criterion.metric)).mean);
            if table.position("undelivered") == Some(criterion.metric)
                && let [Some(winners), Some(losers)] = means
                && winners.value < losers.value
                && criterion.separates([winners.value, losers.value])
            {
                return *criterion;
            }
        }
        reason
    }

    /// Chooses the metrics that the user has named. Of the default ones, it chooses whatever decided the
    /// top of the order, harm that occurred, missed targets and the reasons for the other places, and fills
    /// up with the time, the load balance and the takeovers.
    fn choose_quantities(&self, named_columns: usize) -> Vec<Quantity> {
        let table = self.study.table;
        let mut reasons = Vec::new();
        for win in self
            .ranking
            .behind
            .first()
            .into_iter()
            .chain(self.ranking.places.iter().flat_map(|place| &place.step))
        {
            let criterion = self.shown_reason(win);
            reasons.push(match criterion.aspect {
                Aspect::Coverage => {
                    Quantity { metric: criterion.metric, judged_by: Some(criterion) }
                }
                _ => self.quantity(criterion.metric),
            });
        }
        let mut candidates = Vec::from_iter(reasons.first().copied());
        let mut limit = MAX_COLUMNS;
        if table.has_default_metrics() {
            let occurs = |&metric: &usize| {
                let mut members = self.ranking.group.members.iter();
                members.any(|member| {
                    table.get(member.at(metric)).mean.is_some_and(|mean| mean.value > 0.0)
                })
            };
            let metrics_of = |names: &[&str]| -> Vec<_> {
                names
                    .iter()
                    .filter_map(|name| table.position(name))
                    .filter(occurs)
                    .map(|metric| self.quantity(metric))
                    .collect()
            };
            let missed: Vec<_> =
                self.missed_targets().iter().map(|target| self.quantity(target.metric)).collect();
            candidates.extend(missed.first());
            candidates.extend(reasons);
            let added = table.added.iter().filter_map(|name| table.position(name));
            candidates.extend(added.map(|metric| self.quantity(metric)));
            candidates.extend(metrics_of(&DEFAULT_HARMS));
            candidates.extend(missed);
            candidates.extend(table.delivery_time().map(|metric| self.quantity(metric)));
            if self.ranking.group.dimension == Dimension::Policy {
                candidates.extend(metrics_of(&[DEFAULT_BALANCE, "takeovers"]));
            }
        } else {
            candidates.extend((0..table.plan.metrics.len()).map(|metric| self.quantity(metric)));
            candidates.extend(reasons);
            limit = named_columns;
        }
        let mut chosen: Vec<Quantity> = Vec::new();
        for quantity in candidates {
            let is_same = |known: &Quantity| {
                known.metric == quantity.metric && known.is_coverage() == quantity.is_coverage()
            };
            if chosen.len() < limit && !chosen.iter().any(is_same) {
                chosen.push(quantity);
            }
        }
        self.in_order_of_criteria(chosen)
    }

    fn in_order_of_criteria(&self, mut quantities: Vec<Quantity>) -> Vec<Quantity> {
        let criteria = self.study.criteria_of(Dimension::Policy);
        quantities.stable_sort_by_key(|quantity| {
            let severity = criteria.iter().position(|&criterion| quantity.shows(criterion));
            if self.study.table.has_default_metrics() {
                (severity.unwrap_or(criteria.len()), true)
            } else {
                (quantity.metric, !quantity.is_coverage())
            }
        });
        quantities
    }

    fn column(&self, quantity: Quantity) -> Column {
        let metric = &self.study.table.plan.metrics[quantity.metric];
        let target = quantity.judged_by.and_then(|criterion| self.study.format_limit(criterion));
        let members = self.ranking.group.members.iter();
        let mut values = members.flat_map(|&member| self.study.target_values(member));
        let has_peak_hour =
            values.any(|value| value.criterion.metric == quantity.metric && value.is_of_peak_hour);
        let is_amount = metrics::is_count(&metric.name) || metric.unit == "s";
        let hint = match metric.better {
            _ if quantity.is_coverage() => "by that time",
            _ if has_peak_hour => "worst hour",
            _ if target.is_some() => "",
            _ if metrics::is_fairness_index(&metric.name) => "1 is even",
            _ if metrics::is_count(&metric.name) => "per run",
            Some(Better::Less) => "lower is better",
            Some(Better::More) => "higher is better",
            None => "",
        };
        let heading = if quantity.is_coverage() {
            "faxes covered".to_owned()
        } else {
            short_title(&metric.name)
        };
        Column {
            metric: quantity.metric,
            heading,
            target,
            hint,
            has_peak_hour: has_peak_hour && !quantity.is_coverage(),
            is_amount: is_amount && !quantity.is_coverage(),
        }
    }

    fn row(&self, position: usize, member: Alternative, quantities: &[Quantity]) -> Row {
        let Self { study, ranking, .. } = *self;
        let is_ranked = !study.criteria_of(ranking.group.dimension).is_empty();
        let place = if is_ranked { ranking.places.get(position) } else { None };
        let reason = place.and_then(|place| place.step).map(|win| self.shown_reason(&win));
        let mut scores = Vec::new();
        for &quantity in quantities {
            let is_reason = reason.is_some_and(|criterion| quantity.shows(criterion));
            scores.push(Score { is_reason, ..self.score(member, quantity) });
        }
        Row {
            place: match place {
                Some(place) if position > 0 && Step::of(place) == Step::Level => {
                    Step::Level.mark().to_owned()
                }
                Some(place) if position > 0 => {
                    format!("{}{}", place.number, Step::of(place).mark())
                }
                Some(place) => place.number.to_string(),
                None => String::new(),
            },
            name: study.name(&ranking.group, member),
            summary: self.summary(member),
            is_baseline: member == ranking.group.baseline,
            is_reference: ranking.group.is_reference(member, study.table.plan),
            is_winner: ranking.winners().contains(&member),
            scores,
        }
    }

    /// Says what a policy does, or how a file differs from the first.
    fn summary(&self, member: Alternative) -> String {
        let plan = self.study.table.plan;
        if self.ranking.group.dimension == Dimension::Policy {
            return self.study.policy_summary(&self.ranking.group, member).to_owned();
        }
        let file = plan.variations[member.variation].file();
        let changes = self.changes.iter().find(|changes| Some(changes.file.as_str()) == file);
        changes.map_or_default(FileChanges::to_phrase)
    }

    fn score(&self, member: Alternative, quantity: Quantity) -> Score {
        let study = self.study;
        let mean = match quantity.judged_by {
            Some(criterion) => study.judged_value(member, criterion).map(|value| value.mean),
            None => study.table.get(member.at(quantity.metric)).mean,
        };
        let at = member.at(quantity.metric);
        let Some(mean) = mean else {
            let text = study.marked(at, None).unwrap_or_else(|| "-".to_owned());
            return Score { text, ..Score::default() };
        };
        let mut text = study.format_score(quantity.metric, quantity.judged_by, mean);
        if !quantity.is_coverage() {
            text = study.marked(at, Some(text)).unwrap_or_default();
        }
        let unit = if quantity.is_coverage() {
            DisplayUnit::PERCENT
        } else {
            study.display_unit(quantity.metric)
        };
        let margin =
            mean.interval.map_or(0.0, |interval| interval.margin_around(mean.value)) / unit.size;
        Score {
            text,
            margin: if margin >= 0.005 && unit.is_time() {
                format!("±{}", crate::report::format::short_span(margin * unit.size))
            } else if margin >= 0.005 {
                format!("±{}", numbers::amount(margin))
            } else {
                String::new()
            },
            mean: Some(mean),
            misses_target: quantity
                .judged_by
                .is_some_and(|target| target.limit().is_some() && !target.is_met(mean.value)),
            is_reason: false,
        }
    }

    /// Names those that miss a target without a column.
    fn describe_other_misses(&self, quantities: &[Quantity]) -> Vec<String> {
        const MAX_NAMED: usize = 2;
        let mut missed = self.missed_targets();
        missed.retain(|&target| !quantities.iter().any(|quantity| quantity.shows(target)));
        if missed.len() > MAX_NAMED {
            return vec![format!("{} further targets are missed by some.", missed.len())];
        }
        let mut clauses = Vec::new();
        for target in missed {
            let mut members: Vec<_> =
                self.ranking.places.iter().map(|place| place.member).collect();
            members.retain(|&member| {
                self.study.judged_value(member, target).is_some_and(|value| !value.is_met())
            });
            let names = if members.len() == self.ranking.places.len() {
                "all".to_owned()
            } else {
                self.study.names(&self.ranking.group, &members)
            };
            clauses.push(format!(
                "{} by {names}",
                short_title(&self.study.table.plan.metrics[target.metric].name)
            ));
        }
        Vec::from_iter(
            (!clauses.is_empty()).then(|| format!("Also missed: {}.", join_with_and(&clauses))),
        )
    }

    fn legend(rows: &[Row]) -> Vec<String> {
        let has_step = |step: Step| rows.iter().any(|row| row.place.ends_with(step.mark()));
        let mut legend = Vec::new();
        if rows.iter().flat_map(|row| &row.scores).any(|score| score.misses_target) {
            legend.push(format!("{MISS_MARK} misses the target"));
        }
        if has_step(Step::Level) {
            legend.push("= level with the row above".to_owned());
        }
        if has_step(Step::Unsure) {
            legend.push("? not significantly behind".to_owned());
        }
        legend
    }
}

impl RankedStudy<'_> {
    /// Formats a `mean` of `metric` for a table, or for a sentence beside one. `judged_by` is its criterion, if it is a target or a coverage.
    pub(super) fn format_score(
        &self,
        metric: usize,
        judged_by: Option<StudyCriterion>,
        mean: MeanEstimate,
    ) -> String {
        let study_metric = &self.table.plan.metrics[metric];
        let limit = judged_by.and_then(StudyCriterion::limit);
        let is_coverage = judged_by.is_some_and(|criterion| criterion.aspect == Aspect::Coverage);
        if is_coverage || metrics::is_fraction(&study_metric.name) {
            let rounding = match judged_by.map(|criterion| criterion.better) {
                Some(Better::Less) => Rounding::Up,
                Some(Better::More) => Rounding::Down,
                None => Rounding::Nearest,
            };
            return numbers::percentage(
                mean.value,
                numbers::margin(mean),
                limit.unwrap_or(0.0),
                rounding,
            );
        }
        let distance = limit.map_or(f64::INFINITY, |limit| (mean.value - limit).abs());
        if metrics::is_count(&study_metric.name) && !(1e-9..0.5).contains(&distance) {
            return numbers::amount(mean.value);
        }
        let resolution = distance.min(mean.value.abs() / 20.0);
        let precision = Interval { low: -resolution, high: resolution };
        self.display_unit(metric).format_with_suffix(mean.value, Some(precision))
    }

    /// Formats the values by which `members` were judged in the target for `metric`, if any is of a peak hour.
    pub(super) fn format_worst_hours(
        &self,
        members: &[Alternative],
        metric: usize,
    ) -> Option<Vec<String>> {
        let mut texts = Vec::new();
        let mut has_peak_hour = false;
        for &member in members {
            let value =
                self.target_values(member).find(|value| value.criterion.metric == metric)?;
            has_peak_hour |= value.is_of_peak_hour;
            let text = self.format_score(metric, Some(value.criterion), value.mean);
            texts.push(if value.is_met() { text } else { format!("{MISS_MARK} {text}") });
        }
        has_peak_hour.then_some(texts)
    }

    /// Describes the size of a run, as in "39,600 faxes in 5 d".
    pub(crate) fn describe_run_size(&self) -> Option<String> {
        let context = &self.context;
        let fewest = context.offered.iter().copied().reduce(f64::min)?;
        let most = context.offered.iter().copied().reduce(f64::max)?;
        let faxes = if most <= 1.05 * fewest {
            numbers::amount_of(rounded(most), "fax", "faxes")
        } else {
            format!(
                "{} to {} faxes",
                numbers::amount(rounded(fewest)),
                numbers::amount(rounded(most))
            )
        };
        let lengths = context.lengths.iter().map(|length| length.as_secs_f64());
        let shortest = lengths.clone().reduce(f64::min).map(format::short_span);
        let longest = lengths.reduce(f64::max).map(format::short_span);
        Some(match shortest.zip(longest) {
            Some((shortest, longest)) if shortest == longest => format!("{faxes} in {longest}"),
            Some((shortest, longest)) => format!("{faxes} in {shortest} to {longest}"),
            None => format!("{faxes} in a run"),
        })
    }
}

/// Rounds a mean number of faxes to three digits.
fn rounded(faxes: f64) -> f64 {
    let step = libm::pow(10.0, (libm::floor(libm::log10(faxes.max(1.0))) - 2.0).max(0.0));
    libm::round(faxes / step) * step
}

/// Returns the heading of a narrow column for the metric `name`.
pub(super) fn short_title(name: &str) -> String {
    if let Some(span) = metrics::span(name) {
        let scope = name.split_once("within(").map_or("", |(scope, _)| scope.trim_end_matches('.'));
        return match scope {
            "" => format!("delivered in {span}"),
            "outgoing" => format!("sent in {span}"),
            "incoming" => format!("received in {span}"),
            scope => format!("{scope} in {span}"),
        };
    }
    let title = match name {
        DELIVERED_SHARE => "delivered",
        DEFAULT_BALANCE => "load balance",
        "undelivered" | "lost" | "late" | "takeovers" => name,
        "calls.incoming.answered" => "calls answered",
        "outgoing.delivery_time.p95" => "95 % sent within",
        "incoming.stored_time.p95" => "95 % stored within",
        _ => return metric_title(name),
    };
    title.to_owned()
}
