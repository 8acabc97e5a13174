//! The tables of all alternatives and metrics of a study.

use super::measures::{Measure, distinct};
use crate::base::ordering::CompactMap;
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::base::statistics::significance::{Difference, PairedVerdict};
use crate::ranking::{Place, RankedStudy, Ranking, Win};
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::{IDEAL_POLICY, constant_value};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::population_suffix;
use crate::record::study::FILE_PREFIX;
use crate::record::study_context::{Breakdown, LOSS_SEGMENTS, TIME_SEGMENTS};
use crate::report::comparison::{partial_values_warning, verdict_label};
use crate::report::format::per_run_note;
use crate::report::metric_labels::{direction_hint, metric_heading};
use crate::report::model::{Cell, Number, Report, Table, Unit};
use crate::report::shown::{MAX_SHOWN, shown_in_order};

pub(super) const ALL_METRICS: &str = "All metrics";
pub(super) const FILES: &str = "How the files differ";
pub(super) const METHOD: &str = "Method";

pub(super) fn add(report: &mut Report, study: &RankedStudy<'_>, changes: &[FileChanges]) {
    report.add_details(
        "Ranking",
        study.asked_rankings().take(MAX_SHOWN).filter_map(|ranking| ranking_table(study, ranking)),
    );
    report.add_details(
        "Outages",
        study
            .outage_comparison(study.detailed(study.series()))
            .map(|outages| outages.to_full_table()),
    );
    report.add_details("Causes", cause_tables(study));
    report.add_details(FILES, changes.iter().map(FileChanges::to_table));

    let means = (0..study.table.plan.metrics.len()).map(Measure::mean);
    let mut constant = Table::of_facts("The same in every run");
    for measure in distinct(study.main_measures().into_iter().chain(means)) {
        let findings: Vec<_> = study.table.for_metric(measure.metric).collect();
        if constant_value(&findings).is_none() {
            report.add_details(ALL_METRICS, [measure_table(study, measure)]);
        } else if !measure.is_target() {
            let [variation, policy, metric] = findings[0].at;
            constant.push_fact(
                &study.table.plan.metrics[metric].name,
                study.format_value(Alternative { variation, policy }, measure),
            );
        }
    }
    report.add_details(ALL_METRICS, (constant.row_count() > 0).then_some(constant));
    report.add_details(METHOD, method(study));
}

/// Returns the places with their reasons, unless nothing is ranked.
fn ranking_table(study: &RankedStudy<'_>, ranking: &Ranking) -> Option<Table> {
    let group = &ranking.group;
    if group.members.len() == 1 || study.criteria_of(group.dimension).is_empty() {
        return None;
    }
    let mut table = Table {
        text_columns: vec![2, 3],
        ..Table::new(["", "place", "against the row above", "what it does"])
    };
    study.condition(group).trim_start().clone_into(&mut table.caption);
    for (index, member) in ranking.order(study.table).into_iter().enumerate() {
        let place = ranking.places.get(index);
        let step = match place {
            None => "not ranked".to_owned(),
            Some(_) if index == 0 => String::new(),
            Some(Place { step: None, .. }) => "level".to_owned(),
            Some(Place { step: Some(win), .. }) => describe_step(study, win),
        };
        let summary =
            if study.sole_ranking().is_some() { study.policy_summary(group, member) } else { "" };
        table.push([
            study.name(group, member),
            place.map_or_default(|place| place.number.to_string()),
            step,
            summary.to_owned(),
        ]);
    }
    table.truncate(MAX_SHOWN);
    Some(table)
}

fn describe_step(study: &RankedStudy<'_>, win: &Win) -> String {
    let measure = study.reason_for(win);
    let relation = if win.doubt.is_some() { "may be behind" } else { "behind" };
    format!(
        "{relation}: {}, against {}",
        study.describe_value(win.loser(), measure),
        study.format_value(win.winner(), measure)
    )
}

/// Returns why faxes were undelivered, and where their time went.
fn cause_tables(study: &RankedStudy<'_>) -> Vec<Table> {
    let mut tables = Vec::new();
    let Some(ranking) = study.sole_ranking() else { return tables };
    let mut add = |corner: String, labels: &[&str], breakdown: &Breakdown, unit: Unit| {
        let mut table = Table::new([corner.as_str()].iter().chain(labels).copied());
        for member in shown_in_order(study, ranking) {
            let Some(values) = breakdown.get(&member) else { continue };
            let cells = values.iter().map(|&value| Cell::from(Number::new(value, unit)));
            table.push([study.name(&ranking.group, member).into()].into_iter().chain(cells));
        }
        if breakdown.values().flatten().any(|&value| value > 0.0) {
            tables.push(table);
        }
    };
    add(
        "undelivered faxes".to_owned(),
        &LOSS_SEGMENTS.map(|segment| segment.label),
        &study.context.losses,
        Unit::Count,
    );
    if let Some((direction, times)) = &study.context.times {
        add(
            format!("time of an {} fax", direction.name()),
            &TIME_SEGMENTS.map(|segment| segment.label),
            times,
            Unit::Seconds,
        );
    }
    tables
}

/// Returns the value of every alternative, and its differences from the baselines.
fn measure_table(study: &RankedStudy<'_>, measure: Measure) -> Table {
    let mut headings = ["variation", "policy", "mean", ""].map(str::to_owned).to_vec();
    let mut rows = CompactMap::new();
    for finding in study.table.for_metric(measure.metric) {
        let member = Alternative { variation: finding.at[0], policy: finding.at[1] };
        if study.tuning.original(member) != member {
            continue;
        }
        let group = &study.ranking_of_policies(member.variation).group;
        let condition = study.tuning.condition(member.variation).trim_start_matches(FILE_PREFIX);
        let variation =
            if member == group.members[0] || !study.tuning.is_empty() { condition } else { "" };
        let margin = study.estimate(member, measure).and_then(|mean| {
            Some(
                study
                    .number(measure, mean.value)
                    .format_margin(mean.interval?.margin_around(mean.value)),
            )
        });
        let cells = vec![
            variation.into(),
            study.name(group, member).into(),
            study.cell(member, measure),
            margin.unwrap_or_default().into(),
        ];
        rows.insert(member, cells);
    }
    let mut text_columns = vec![1];
    let dimensions = [
        study.compares_policies().then_some(Dimension::Policy),
        (study.subject == Dimension::Variation).then_some(Dimension::Variation),
    ];
    for rankings in dimensions.into_iter().flatten().map(|dimension| study.rankings(dimension)) {
        let usual_baseline = study.name(&rankings[0].group, rankings[0].group.baseline);
        for ranking @ Ranking { group, .. } in rankings {
            // `--only` can remove the usual baseline from a group.
            let baseline = study.name(group, group.baseline);
            let note = if baseline == usual_baseline {
                String::new()
            } else {
                format!(" (vs {baseline})")
            };
            for &member in &group.members {
                let Some(difference) = ranking.difference(member, measure) else { continue };
                let row: &mut Vec<Cell> = rows.entry(member).or_default();
                row.resize(headings.len(), Cell::default());
                row.push(
                    study.format_difference([member, group.baseline], measure, difference).into(),
                );
                row.push(
                    format!(
                        "{}{note}",
                        study.judge_difference(ranking, member, measure, difference)
                    )
                    .into(),
                );
            }
        }
        headings.extend(["difference".to_owned(), format!("vs {usual_baseline}")]);
        text_columns.push(headings.len() - 1);
    }
    let mut table =
        Table { caption: caption(study, measure), text_columns, ..Table::new(headings) };
    for row in rows.into_values() {
        table.push(row);
    }
    if study.rankings(Dimension::Policy).len() == 1 {
        table.remove_column(0);
        table.text_columns.retain(|&column| column > 0);
    }
    table
}

fn caption(study: &RankedStudy<'_>, measure: Measure) -> String {
    let metric = &study.table.plan.metrics[measure.metric];
    let name = &metric.name;
    let title = format!("{} (`{name}`)", metric_heading(name));
    if let Some(limit) = study.format_limit(measure) {
        return format!("{title}, at worst: the target is {limit}");
    }
    let population = if metric.unit == "s" { population_suffix(name) } else { "" };
    format!("{title}{population}{}{}", per_run_note(name), direction_hint(metric.better))
}

impl RankedStudy<'_> {
    /// Returns a word or two on the `difference` of `member` from the baseline of `ranking`.
    pub(in crate::report) fn judge_difference(
        &self,
        ranking: &Ranking,
        member: Alternative,
        measure: Measure,
        difference: Difference,
    ) -> String {
        let gap = ranking.from_baseline.get(&(member, measure.metric));
        let label = verdict_label(
            difference.verdict,
            gap.map_or(self.better_value(measure), |gap| gap.better),
        );
        match difference.verdict {
            PairedVerdict::Same => "identical in every run".to_owned(),
            PairedVerdict::More | PairedVerdict::Less
                if !measure.is_target() && gap.is_some_and(|gap| gap.is_negligible) =>
            {
                format!("{label}, but negligible")
            }
            _ => label.to_owned(),
        }
    }
}

fn method(study: &RankedStudy<'_>) -> Vec<String> {
    let mut paragraphs = vec![if study.table.has_sampling_error() {
        format!(
            "± covers a {} % confidence interval. Differences are paired: in each replication, all alternatives get the \
             same random numbers. Those that rank have the bounds of the ranking. The others, and all in CSV and JSON, \
             have joint intervals (Bonferroni).",
            DEFAULT_CONFIDENCE * 100.0
        )
    } else {
        "The values are the same in every run.".to_owned()
    }];
    if study.targets().next().is_some() {
        paragraphs.push(
            "A target is judged at its worst: over the whole run, or in a peak hour.".to_owned(),
        );
    }
    paragraphs.extend(partial_values_warning(study.table));
    if study.table.plan.policies.iter().any(|name| name == IDEAL_POLICY) {
        paragraphs.push(format!(
            "{IDEAL_POLICY} is an idealised benchmark that pools all lines and disks at no cost. It is not a bound on every metric."
        ));
    }
    paragraphs
}
