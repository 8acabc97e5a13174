//! The results of `faxsim plan` as JSON.

use serde::Serialize;

use super::batch_advice::{BatchAdviceJson, batch_advice_json};
use super::situation::{SituationJson, channels_by_trunk, row_json, situation_json, verdict_name};
use crate::record::revision::REVISION;
use crate::report::json::{self, Keyed, bounds, round_portably};
use crate::sizing::report::failover::changes;
use crate::sizing::report::plan::{describe_changes, warnings};
use crate::sizing::results::capacity::{CostAnalysis, TargetResult};
use crate::sizing::results::plan::{
    Choice, Condition, Listing, Needed, Plan, ResourceFacts, ShownDesign,
};

/// The output of `faxsim plan --json`.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct PlanJson<'a> {
    /// The revision of the model.
    revision: u32,
    /// `met`, `missed` or `inconclusive`: whether a design meets the targets in all situations. It decides the exit code.
    verdict: &'static str,
    /// The advised design, if the site should change.
    design: Option<AdvisedDesignJson<'a>>,
    #[serde(flatten)]
    sized: Option<SizedResourceJson>,
    /// The scenario as written, and then each `--also` at its worst time.
    situations: Vec<SituationJson<'a>>,
    /// The scenario without its own faults, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    ordinary_day: Option<SituationJson<'a>>,
    /// With one `--choose`.
    #[serde(skip_serializing_if = "Option::is_none")]
    search: Option<SearchJson<'a>>,
    /// With several `--choose`, with equipment prices, or for parts of different or listed sizes.
    #[serde(skip_serializing_if = "Option::is_none")]
    designs: Option<DesignsJson<'a>>,
    /// If no size meets some target, the least design that meets the others.
    #[serde(skip_serializing_if = "Option::is_none")]
    for_other_targets: Option<DesignJson<'a>>,
    /// With `day-variation`.
    #[serde(skip_serializing_if = "Option::is_none")]
    busy_day: Option<BusyDayJson<'a>>,
    #[serde(flatten)]
    advice: AdviceJson<'a>,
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
    target: String,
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
    /// Present if the file's own faults make every size miss, but the site has a size without them.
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
    enough: Vec<&'a str>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct AdvisedDesignJson<'a> {
    /// Each change in words.
    changes: Vec<String>,
    /// The values of `--set` that make the design.
    set: &'a [String],
    servers: u32,
    lines: u32,
    channels: u32,
    cost: Option<f64>,
    /// Its results, in the order of `situations`.
    situations: Vec<SituationJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ordinary_day: Option<SituationJson<'a>>,
}

pub(crate) fn render(plan: &Plan) -> String {
    let is_listed = |condition| matches!(condition, Condition::AsWritten | Condition::Also(_));
    let rows = || plan.rows.iter().filter(|row| is_listed(row.condition));
    let ordinary_day = plan.row(Condition::WithoutFaults);
    let design = plan.advice().map(|ShownDesign { design, equipment, .. }| AdvisedDesignJson {
        changes: design.changes.iter().map(changes::describe).collect(),
        set: &design.set,
        servers: equipment.servers,
        lines: equipment.lines,
        channels: equipment.channels,
        cost: plan.prices.map(|prices| prices.cost(*equipment)),
        situations: rows().filter_map(|row| row.after.as_ref()).map(situation_json).collect(),
        ordinary_day: ordinary_day.and_then(|row| row.after.as_ref()).map(situation_json),
    });
    let resource = if plan.listing == Listing::Designs { None } else { plan.resource.as_ref() };
    json::pretty_print(&PlanJson {
        revision: REVISION,
        verdict: verdict_name(plan.verdict()),
        design,
        sized: resource.map(|resource| resource_json(plan, resource)),
        situations: rows().filter_map(|row| row_json(plan, row)).collect(),
        ordinary_day: ordinary_day.and_then(|row| row_json(plan, row)),
        search: search_json(plan),
        designs: (plan.listing == Listing::Designs || plan.sizes.is_by_part)
            .then(|| designs_json(plan)),
        for_other_targets: plan.for_other_targets.as_ref().map(|choice| design_json(plan, choice)),
        busy_day: busy_day_json(plan),
        advice: advice_json(plan),
        warnings: warnings(plan),
    })
}

fn resource_json(plan: &Plan, resource: &ResourceFacts) -> SizedResourceJson {
    let formula = plan.formula.as_ref().map(|formula| FormulaJson {
        name: formula.name,
        erlangs: round_portably(formula.erlangs()),
        needed: formula.required,
    });
    SizedResourceJson {
        resource: resource.noun,
        capacity: resource.current,
        servers: resource.servers,
        formula,
        costs: plan.costs.as_ref().map(costs_json),
        trunks: channels_by_trunk(plan, resource.current),
    }
}

fn needed_value_json(needed: &Needed) -> NeededValueJson<'_> {
    NeededValueJson {
        enough: needed.enough.as_deref(),
        inconclusive: &needed.undecided,
        too_few: needed.too_small.as_deref(),
    }
}

fn search_json(plan: &Plan) -> Option<SearchJson<'_>> {
    if plan.listing != Listing::Search {
        return None;
    }
    let needed = plan.sizes.needed.as_ref()?;
    Some(SearchJson {
        path: plan.chosen.first()?,
        needed: needed_value_json(needed),
        tried: plan.sizes.tried.iter().map(trial_json).collect(),
    })
}

fn trial_json(choice: &Choice) -> TrialJson<'_> {
    let result = TargetResult::worst(&choice.targets);
    let mean = result.and_then(|result| result.mean);
    TrialJson {
        value: &choice.values[0].1,
        target: result
            .map_or_default(|result| format!("{} {}", result.target.metric, result.target.text)),
        verdict: verdict_name(choice.verdict),
        mean: mean.map(|mean| round_portably(mean.value)),
        interval: bounds(mean.and_then(|mean| mean.interval)),
        runs: mean.map_or(0, |mean| mean.count),
    }
}

fn busy_day_json(plan: &Plan) -> Option<BusyDayJson<'_>> {
    let row = plan.row(Condition::BusyDay)?;
    Some(match &row.needed {
        Some(needed) if plan.listing == Listing::Search => BusyDayJson::Search {
            load_factor: round_portably(row.latest()?.kind.load_factor()?),
            needed: needed_value_json(needed),
        },
        _ => BusyDayJson::Situation(Box::new(row_json(plan, row)?)),
    })
}

fn designs_json(plan: &Plan) -> DesignsJson<'_> {
    let sizes = &plan.sizes;
    let [enough, inconclusive, tried] = [&sizes.enough, &sizes.undecided, &sizes.tried]
        .map(|choices| choices.iter().map(|choice| design_json(plan, choice)).collect());
    let current_cost = plan.prices.map(|prices| prices.cost(plan.site.equipment));
    DesignsJson { enough, inconclusive, tried, candidates: sizes.candidates, current_cost }
}

fn design_json<'a>(plan: &Plan, choice: &'a Choice) -> DesignJson<'a> {
    DesignJson {
        values: choice.values.iter().map(|(path, value)| (path, value.as_str())).collect(),
        servers: choice.equipment.servers,
        lines: choice.equipment.lines,
        channels: choice.equipment.channels,
        cost: plan.prices.map(|prices| prices.cost(choice.equipment)),
        verdict: verdict_name(choice.verdict),
        set: plan.sizes.is_by_part.then_some(&choice.set),
    }
}

fn advice_json(plan: &Plan) -> AdviceJson<'_> {
    let settings = |has_purchase: bool| {
        let design = plan
            .with_free_changes
            .as_ref()
            .filter(|design| design.has_purchase() == has_purchase)?;
        Some(SettingsJson { description: describe_changes(design), set: &design.set })
    };
    let ordinary_day =
        if plan.sizes.enough.is_empty() { plan.row(Condition::WithoutFaults) } else { None };
    let enough = ordinary_day.and_then(|row| row.needed.as_ref()?.enough.as_deref());
    AdviceJson {
        batch_advice: plan.batch_advice.as_ref().map(batch_advice_json),
        free_change: settings(false),
        change_with_purchase: settings(true),
        without_faults: enough
            .map(|size| WithoutFaultsJson { set: &plan.site.without_faults, enough: vec![size] }),
        advice_cut_short: plan.is_cut_short,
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
