//! The results of `faxsim plan` as JSON.

use serde::Serialize;

use super::batch_advice::{BatchAdviceJson, batch_advice_json};
use super::situation::{
    SituationJson, channels_by_trunk, situation_json, sized_situation_json, verdict_name,
};
use crate::record::revision::REVISION;
use crate::record::sizing::{Sizing, SizingTrial, TargetVerdict};
use crate::report::json::{Keyed, bounds, round_portably};
use crate::sizing::report::capacity::advice::describe_changes;
use crate::sizing::report::capacity::{designs, verdict};
use crate::sizing::results::capacity::{
    Assessment, Bottleneck, BusyDaySizing, CapacityPlan, CostAnalysis, SituationKind,
};
use crate::sizing::results::designs::{Design, DesignPlan, SizesByPart};
use crate::sizing::results::plan_advice::PlanAdvice;

/// The output of `faxsim plan --json`.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct PlanJson<'a> {
    /// The revision of the model.
    revision: u32,
    #[serde(flatten)]
    sized: Option<SizedResourceJson>,
    /// The baseline, each `--also` in order, and then their outages at further times, unless those need no more.
    situations: Vec<SituationJson<'a>>,
    /// With one `--choose`.
    #[serde(skip_serializing_if = "Option::is_none")]
    search: Option<SearchJson<'a>>,
    /// With several `--choose`, with equipment prices, or for parts of different or listed sizes.
    #[serde(skip_serializing_if = "Option::is_none")]
    designs: Option<DesignsJson<'a>>,
    /// With `day-variation`.
    #[serde(skip_serializing_if = "Option::is_none")]
    busy_day: Option<BusyDayJson<'a>>,
    #[serde(flatten)]
    advice: Option<AdviceJson<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct SizedResourceJson {
    /// `lines` or `channels`.
    resource: &'static str,
    /// The present size: of each of equal servers, of unequal servers together, or of the smallest trunk.
    capacity: u32,
    /// 1 if the servers are unequal.
    servers: u32,
    formula: Option<FormulaJson>,
    costs: Option<CostsJson>,
    /// The channels of each trunk, if several are sized together.
    #[serde(skip_serializing_if = "Option::is_none")]
    trunks: Option<Keyed<u32>>,
}

/// What a queueing formula gives.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FormulaJson {
    name: &'static str,
    erlangs: f64,
    needed: u32,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct CostsJson {
    cheapest: Option<u32>,
    inconclusive: Vec<u32>,
    tried: Vec<CostJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct CostJson {
    capacity: u32,
    capacity_cost: f64,
    lost_faxes: f64,
    lost_cost: f64,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct NeededValueJson<'a> {
    /// The first value that meets the targets.
    enough: Option<&'a str>,
    inconclusive: &'a [String],
    /// The last value that misses them.
    too_few: Option<&'a str>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct SearchJson<'a> {
    path: &'a str,
    #[serde(flatten)]
    needed: NeededValueJson<'a>,
    tried: Vec<TrialJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct TrialJson<'a> {
    value: &'a str,
    /// The target that decides.
    target: &'a str,
    /// `met`, `missed` or `inconclusive`.
    verdict: &'static str,
    mean: Option<f64>,
    interval: Option<[f64; 2]>,
    runs: usize,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(untagged)]
enum BusyDayJson<'a> {
    Situation(Box<SituationJson<'a>>),
    /// With one `--choose`.
    Search {
        load_factor: f64,
        needed: NeededValueJson<'a>,
    },
}

/// With `--choose`, `situations` describes the first design that is enough, or else the largest. Without it, there
/// is one design, and `situations` describes the present site.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct DesignsJson<'a> {
    enough: Vec<DesignJson<'a>>,
    inconclusive: Vec<DesignJson<'a>>,
    tried: Vec<DesignJson<'a>>,
    candidates: usize,
    current_cost: Option<f64>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct DesignJson<'a> {
    /// The value of each key.
    values: Keyed<&'a str>,
    servers: u32,
    lines: u32,
    channels: u32,
    cost: Option<f64>,
    /// `met`, `missed` or `inconclusive`.
    verdict: &'static str,
    /// Without `--choose`, the values of `--set` that make the design.
    #[serde(skip_serializing_if = "Option::is_none")]
    set: Option<&'a [String]>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct AdviceJson<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    batch_advice: Option<BatchAdviceJson<'a>>,
    /// A change with which the present size is enough. All other fields describe the site without it.
    #[serde(skip_serializing_if = "Option::is_none")]
    free_change: Option<SettingsJson<'a>>,
    /// A change that needs more lines or channels, but fewer than the site needs without it.
    #[serde(skip_serializing_if = "Option::is_none")]
    change_with_purchase: Option<SettingsJson<'a>>,
    /// Present if the file's own faults make every size miss.
    #[serde(skip_serializing_if = "Option::is_none")]
    without_faults: Option<WithoutFaultsJson<'a>>,
    /// Whether its budget ended the search for these changes.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    advice_cut_short: bool,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct SettingsJson<'a> {
    description: String,
    /// The values of `--set` that make the change.
    set: &'a [String],
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct WithoutFaultsJson<'a> {
    /// The values of `--set` that remove the faults.
    set: &'a [String],
    /// The sizes that are then enough.
    enough: &'a [String],
}

impl<'a> PlanJson<'a> {
    const fn new(situations: Vec<SituationJson<'a>>, warnings: Vec<String>) -> Self {
        Self {
            revision: REVISION,
            sized: None,
            situations,
            search: None,
            designs: None,
            busy_day: None,
            advice: None,
            warnings,
        }
    }

    pub(crate) fn of_capacity(plan: &'a CapacityPlan) -> Self {
        // The busy day has a key of its own, so that `situations` stays in the order of the options.
        let (busy_day, situations): (Vec<_>, Vec<_>) =
            plan.situations.iter().partition(|it| matches!(it.kind, SituationKind::BusyDay(_)));
        let situations = situations.into_iter().map(|it| sized_situation_json(plan, it));
        let busy_day = busy_day.first().map(|it| Box::new(sized_situation_json(plan, it)));
        let formula = plan.formula.as_ref().map(|formula| FormulaJson {
            name: formula.name,
            erlangs: round_portably(formula.erlangs()),
            needed: formula.required,
        });
        Self {
            sized: Some(SizedResourceJson {
                resource: plan.resource,
                capacity: plan.current,
                servers: plan.servers,
                formula,
                costs: plan.costs.as_ref().map(costs_json),
                trunks: channels_by_trunk(plan, plan.current),
            }),
            designs: plan.by_part.as_ref().map(sizes_by_part_json),
            busy_day: busy_day.map(BusyDayJson::Situation),
            ..Self::new(situations.collect(), verdict::warnings(plan))
        }
    }

    /// Each of `situations` was assessed with the scenario's own value of the key of `sizing`.
    pub(crate) fn of_search(
        sizing: &'a Sizing,
        situations: &'a [(SituationKind, Assessment, Option<Bottleneck>)],
        busy_day: Option<&'a BusyDaySizing>,
        warnings: &[String],
    ) -> Self {
        Self {
            search: Some(SearchJson {
                path: &sizing.path,
                needed: NeededValueJson {
                    enough: sizing.answer.as_deref(),
                    inconclusive: &sizing.undecided,
                    too_few: sizing.misses.as_deref(),
                },
                tried: sizing.tried.iter().map(trial_json).collect(),
            }),
            busy_day: busy_day.map(|day| BusyDayJson::Search {
                load_factor: round_portably(day.factor),
                needed: NeededValueJson {
                    enough: day.min_sufficient.as_deref(),
                    inconclusive: &day.undecided,
                    too_few: day.max_insufficient.as_deref(),
                },
            }),
            ..Self::new(situations_json(situations), warnings.to_vec())
        }
    }

    pub(crate) fn of_designs(plan: &'a DesignPlan) -> Self {
        let paths: Vec<_> = plan.ranges.iter().map(|range| range.path.clone()).collect();
        let [enough, inconclusive, tried] = [&plan.sufficient, &plan.undecided, &plan.tried]
            .map(|designs| designs.iter().map(|design| design_json(&paths, design)).collect());
        let (candidates, current_cost) = (plan.candidates, plan.current_cost);
        Self {
            designs: Some(DesignsJson { enough, inconclusive, tried, candidates, current_cost }),
            ..Self::new(situations_json(&plan.situations), designs::warnings(plan))
        }
    }

    /// Adds the fields of the `page` of a search, if it has one.
    pub(crate) fn with_page(self, page: Option<Self>) -> Self {
        let Some(page) = page else { return self };
        Self {
            search: self.search,
            busy_day: page.busy_day.or(self.busy_day),
            warnings: self.warnings,
            ..page
        }
    }

    pub(crate) fn with_advice(self, advice: &'a PlanAdvice) -> Self {
        let settings = |is_free: bool| {
            let settings =
                advice.settings.as_ref().filter(|it| it.purchases.is_empty() == is_free)?;
            Some(SettingsJson { description: describe_changes(settings), set: &settings.set })
        };
        let without_faults = advice.without_faults.as_ref();
        let advice = AdviceJson {
            batch_advice: advice.batches.as_ref().map(batch_advice_json),
            free_change: settings(true),
            change_with_purchase: settings(false),
            without_faults: without_faults
                .map(|it| WithoutFaultsJson { set: &it.set, enough: &it.values }),
            advice_cut_short: advice.is_cut_short,
        };
        Self { advice: Some(advice), ..self }
    }
}

fn situations_json(
    situations: &[(SituationKind, Assessment, Option<Bottleneck>)],
) -> Vec<SituationJson<'_>> {
    let situations = situations.iter();
    situations
        .map(|(kind, assessment, cause)| situation_json(kind, assessment, cause.as_ref()))
        .collect()
}

fn trial_json(trial: &SizingTrial) -> TrialJson<'_> {
    TrialJson {
        value: &trial.value,
        target: &trial.target,
        verdict: verdict_name(trial.met),
        mean: trial.mean.map(|it| round_portably(it.value)),
        interval: bounds(trial.mean.and_then(|it| it.interval)),
        runs: trial.mean.map_or(0, |it| it.count),
    }
}

/// `paths` has the key of each value of `design`.
fn design_json<'a>(paths: &[String], design: &'a Design) -> DesignJson<'a> {
    DesignJson {
        values: paths.iter().zip(design.values.iter().map(String::as_str)).collect(),
        servers: design.equipment.servers,
        lines: design.equipment.lines,
        channels: design.equipment.channels,
        cost: design.cost,
        verdict: verdict_name(design.verdict),
        set: None,
    }
}

/// Only the last design has had full runs, so only that is listed.
fn sizes_by_part_json(sizes: &SizesByPart) -> DesignsJson<'_> {
    let paths: Vec<_> =
        sizes.parts.iter().map(|part| format!("{}.{}", part.name, part.key)).collect();
    let design = || DesignJson { set: Some(&sizes.set), ..design_json(&paths, &sizes.design) };
    let if_verdict = |verdict| Vec::from_iter((sizes.design.verdict == verdict).then(design));
    DesignsJson {
        enough: if_verdict(TargetVerdict::Yes),
        inconclusive: if_verdict(TargetVerdict::Undecided),
        tried: vec![design()],
        candidates: 1,
        current_cost: sizes.current_cost,
    }
}

fn costs_json(costs: &CostAnalysis) -> CostsJson {
    let tried = costs.by_capacity.iter().map(|cost| CostJson {
        capacity: cost.capacity,
        capacity_cost: round_portably(cost.capacity_cost),
        lost_faxes: round_portably(cost.lost_faxes),
        lost_cost: round_portably(cost.loss_cost),
    });
    CostsJson {
        cheapest: costs.cheapest,
        inconclusive: costs.undecided.clone(),
        tried: tried.collect(),
    }
}
