//! The findings of `faxsim failover` as JSON.

use serde::Serialize;

use super::batch_advice::{BatchAdviceJson, batch_advice_json};
use super::situation::{TargetJson, target_json, verdict_name, window_json};
use super::year::{YearJson, year_json};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::Better;
use crate::record::revision::REVISION;
use crate::report::json::study::{DifferenceJson, difference_json};
use crate::report::json::{Keyed, bounds, pretty_print, round_portably};
use crate::sizing::report::failover::{changes, proposal, replay_command, set_options};
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::{
    FailoverFindings, FailureFinding, Impact, PolicyFindings, RemedyFinding, failure_name,
};
use crate::sizing::results::failover_comparison::FailoverComparison;
use crate::sizing::results::failure_changes::{FailureChange, PairComparison};
use crate::sizing::results::proposal::{Change, ChangedKey, Item, Step};

/// The output of `faxsim failover --json`. The top level describes the first policy and the last file.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct FailoverJson<'a> {
    /// The revision of the model.
    revision: u32,
    /// `met`, `missed` or `inconclusive`, or null if the targets cover no traffic. It decides the exit code.
    verdict: Option<&'static str>,
    /// The start and end of the first outage.
    outage_s: [f64; 2],
    /// The same for all outages.
    outages_s: Vec<[f64; 2]>,
    /// The end of a run.
    end_s: f64,
    /// The runs behind the counts of each failure.
    replications: u32,
    runs: usize,
    #[serde(flatten)]
    first_policy: PolicyJson<'a>,
    assumed_redundant: Vec<&'a String>,
    /// Present if there are several.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    policies: Vec<PolicyJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    year: Option<YearJson<'a>>,
    /// With `--propose` or `--report`.
    #[serde(skip_serializing_if = "Option::is_none")]
    proposal: Option<ProposalJson<'a>>,
    /// With several files, each against the first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    comparisons: Vec<FileComparisonJson<'a>>,
    /// With several policies or files, the alternatives from the best down.
    #[serde(skip_serializing_if = "Option::is_none")]
    places: Option<Vec<PlacingJson<'a>>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    batch_advice: Option<BatchAdviceJson<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct PolicyJson<'a> {
    policy: &'a str,
    /// The names of all single points of failure.
    single_points: Vec<String>,
    /// Worst first.
    failures: Vec<ReplayableFailureJson<'a>>,
    /// The figures without a failure, whose counts are totals.
    baseline: ImpactJson<'a>,
}

/// A value for each count of faxes.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ByCount<T> {
    undelivered: T,
    late: T,
    lost: T,
    duplicates: T,
    unfinished: T,
}

impl<T> From<[T; 5]> for ByCount<T> {
    fn from([undelivered, late, lost, duplicates, unfinished]: [T; 5]) -> Self {
        Self { undelivered, late, lost, duplicates, unfinished }
    }
}

/// Means over the runs. The counts of faxes are in addition to those without the failure.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ImpactJson<'a> {
    #[serde(flatten)]
    faxes: ByCount<f64>,
    peak_backlog: f64,
    /// Null if the backlog is never gone in some run. It is a lower bound if there are `uncleared_runs`.
    recovery_s: Option<f64>,
    intervals: IntervalsJson,
    /// The outage that these figures describe: the worst, if several times are tried.
    outage_s: [f64; 2],
    /// The received faxes that the outage keeps from their readers for a minute or more.
    unreadable: f64,
    /// The faxes that are not offered because their clients are down, at the outage time with the most.
    not_submitted: f64,
    moved_numbers: Vec<MovedNumberJson<'a>>,
    /// The runs that reached their length before the backlog was gone.
    uncleared_runs: usize,
    /// Whether a whole direction stops throughout the outage.
    single_point: bool,
    /// The directions that stop.
    stopped: Vec<&'static str>,
    /// The time until service resumes.
    downtime_s: f64,
    /// The fraction of the traffic that cannot get through.
    cut_off: f64,
    /// `met`, `missed` or `inconclusive`, at the worst of the times.
    verdict: Option<&'static str>,
    targets: Vec<TargetJson<'a>>,
    /// In a comparison of files, the counts including those without the failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    totals: Option<ByCount<f64>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct IntervalsJson {
    #[serde(flatten)]
    faxes: ByCount<Option<[f64; 2]>>,
    peak_backlog: Option<[f64; 2]>,
    recovery_s: Option<[f64; 2]>,
}

/// A number whose calls must arrive over another trunk than usual.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct MovedNumberJson<'a> {
    number: &'a str,
    /// `SERVER.lines` stands for direct lines.
    trunk: &'a str,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FailureJson<'a> {
    /// What fails. A pair is `a + b`.
    part: String,
    parts: &'a [String],
    kind: &'static str,
    /// The other parts that it stands for.
    identical: Vec<String>,
    #[serde(flatten)]
    impact: ImpactJson<'a>,
    /// If it has no sample of its own, the first of the similar failures with which it shares one.
    #[serde(skip_serializing_if = "Option::is_none")]
    copied_from: Option<&'a str>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ReplayableFailureJson<'a> {
    #[serde(flatten)]
    failure: FailureJson<'a>,
    /// The command that replays the failure.
    replay: String,
    /// Its values of `--set`.
    set: &'a [String],
    remedies: Vec<FailureRemedyJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FailureRemedyJson<'a> {
    remedy: &'a str,
    /// The values of `--set` that apply it.
    set: &'a [String],
    #[serde(flatten)]
    impact: ImpactJson<'a>,
    undelivered_without_failure: f64,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ProposalJson<'a> {
    /// The changed scenario.
    file: &'a str,
    /// False if the search was interrupted. The proposal then has no results.
    confirmed: bool,
    verdict: Option<&'static str>,
    summary: String,
    changes: Vec<ChangeJson<'a>>,
    /// The changes in the order of their benefit for their cost.
    steps: Vec<StepJson<'a>>,
    /// The same changes as values of `--set` that follow yours.
    set: &'a [String],
    /// The parts that must be made redundant.
    assumed_redundant: Vec<String>,
    /// The additional cost.
    cost: f64,
    /// Whether the search spent its budget while it looked for a cheaper design.
    cut_short: bool,
    /// Whether the result stayed inconclusive with more capacity, until the budget ended.
    unsettled: bool,
    prices: Keyed<f64>,
    /// The items whose price is yours.
    given_prices: Vec<&'static str>,
    remarks: Vec<String>,
    policy_note: Option<String>,
    /// The command that checks the file.
    command: Option<String>,
    #[serde(flatten)]
    results: Option<ProposedSiteJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct StepJson<'a> {
    /// Indices of `changes`.
    changes: &'a [usize],
    /// The cost of this step and of all before it.
    total_cost: f64,
    /// Whether the figures are from a few short runs.
    estimate: bool,
    /// The worst result while nothing fails.
    ordinary_day: Option<TargetJson<'a>>,
    /// The failure that adds the most undelivered faxes.
    worst_failure: Option<&'a str>,
    undelivered: Option<f64>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ProposedSiteJson<'a> {
    policy: &'a str,
    baseline: ImpactJson<'a>,
    failures: Vec<FailureJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ChangeJson<'a> {
    /// `policy`, `setting`, `wiring`, `capacity`, `new_part` or `assumption`.
    kind: &'static str,
    description: String,
    keys: &'a [ChangedKey],
    cost: f64,
    reason: String,
    /// The failure in which a target is not met without this change.
    needed_for: Option<&'a str>,
    /// The result of that target.
    without: Option<TargetJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FileComparisonJson<'a> {
    #[serde(flatten)]
    files: &'a FileChanges,
    /// The policies of the two files.
    policy: [&'a str; 2],
    failures: Vec<FailureChangeJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FailureChangeJson<'a> {
    /// Empty without a failure, and for the `worst` failures.
    parts: &'a [String],
    /// Whether this compares the worst failure of each file.
    worst: bool,
    /// `worse`, `mixed`, `added`, `better`, `removed` or `no clear change`.
    change: &'static str,
    before: Option<ImpactJson<'a>>,
    after: Option<ImpactJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    differences: Option<ByCount<DifferenceJson>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct PlacingJson<'a> {
    alternative: &'a str,
    policy: &'a str,
    place: usize,
}

/// `file` is the path of the scenario, for commands.
pub(crate) fn render(
    findings: &FailoverFindings,
    decision: Option<&Decision>,
    comparison: Option<&FailoverComparison<'_>>,
    file: &str,
) -> String {
    let policies = if findings.policies.len() > 1 { &findings.policies[..] } else { &[] };
    let pairs = comparison.map_or(&[][..], |comparison| &comparison.pairs);
    pretty_print(&FailoverJson {
        revision: REVISION,
        verdict: findings.verdict().map(verdict_name),
        outage_s: window_json(findings.outages[0]),
        outages_s: findings.outages.iter().copied().map(window_json).collect(),
        end_s: findings.measured.until.as_secs_f64(),
        replications: findings.replications,
        runs: findings.runs,
        first_policy: policy_json(findings.main(), file),
        assumed_redundant: findings
            .assumed_redundant
            .iter()
            .chain(&findings.load_balancers)
            .collect(),
        policies: policies.iter().map(|policy| policy_json(policy, file)).collect(),
        year: findings.year.as_ref().map(year_json),
        proposal: decision.map(|decision| proposal_json(findings, decision)),
        comparisons: pairs.iter().filter_map(file_comparison_json).collect(),
        places: comparison.and_then(places_json),
        batch_advice: findings.batch_advice.as_ref().map(batch_advice_json),
        warnings: findings.caveats.clone(),
    })
}

fn places_json<'a>(comparison: &'a FailoverComparison<'_>) -> Option<Vec<PlacingJson<'a>>> {
    let mut places = Vec::new();
    for placing in &comparison.ranking.as_ref()?.order {
        let alternative = &comparison.alternatives[placing.alternative];
        places.push(PlacingJson {
            alternative: &alternative.name,
            policy: alternative.design.policy,
            place: placing.place,
        });
    }
    Some(places)
}

fn step_json(step: &Step) -> StepJson<'_> {
    StepJson {
        changes: &step.changes,
        total_cost: round_portably(step.total_cost),
        estimate: step.is_estimate,
        ordinary_day: step.ordinary_day.as_ref().map(target_json),
        worst_failure: step.worst_failure.as_ref().map(|(name, _)| name.as_str()),
        undelivered: step.worst_failure.as_ref().map(|(_, count)| round_portably(*count)),
    }
}

fn proposal_json<'a>(findings: &FailoverFindings, decision: &'a Decision) -> ProposalJson<'a> {
    let Decision { proposal, file, .. } = decision;
    let prices = Item::WEIGHTS.map(|(item, _)| (item.noun(), proposal.prices.of(item)));
    ProposalJson {
        file,
        confirmed: proposal.outcome.is_some(),
        verdict: proposal.outcome.as_ref().and_then(PolicyFindings::verdict).map(verdict_name),
        summary: proposal::heading(findings, proposal),
        changes: proposal.design.changes.iter().map(change_json).collect(),
        steps: proposal.steps.iter().map(step_json).collect(),
        set: &proposal.design.set,
        assumed_redundant: proposal.assumed_redundant(),
        cost: round_portably(proposal.cost()),
        cut_short: proposal.is_cut_short,
        unsettled: proposal.is_unsettled,
        prices: prices.into_iter().collect(),
        given_prices: proposal.prices.given.iter().map(|item| item.noun()).collect(),
        remarks: proposal::remarks(findings, proposal),
        policy_note: proposal::policy_note(proposal),
        command: proposal::check_command(decision),
        results: proposal.outcome.as_ref().map(|outcome| ProposedSiteJson {
            policy: outcome.policy,
            baseline: impact_json(&outcome.baseline),
            failures: outcome.failures.iter().map(failure_json).collect(),
        }),
    }
}

fn change_json(change: &Change) -> ChangeJson<'_> {
    ChangeJson {
        kind: change.kind.category().1,
        description: changes::describe(change),
        keys: &change.keys,
        cost: round_portably(change.cost),
        reason: changes::describe_reason(change),
        needed_for: change.reason.as_ref().and_then(|miss| miss.failure.as_deref()),
        without: change.reason.as_ref().map(|miss| target_json(&miss.result)),
    }
}

fn file_comparison_json<'a>(pair: &'a PairComparison<'_>) -> Option<FileComparisonJson<'a>> {
    Some(FileComparisonJson {
        files: pair.files?,
        policy: pair.designs.map(|design| design.policy),
        failures: pair.failures.iter().map(failure_change_json).collect(),
    })
}

fn failure_change_json<'a>(change: &'a FailureChange<'_>) -> FailureChangeJson<'a> {
    let [before, after] = change.impacts.map(|impact| impact.map(impact_with_totals_json));
    let differences = change.differences.iter().map(|it| difference_json(*it, Some(Better::Less)));
    let differences = <[_; 5]>::try_from(differences.collect::<Vec<_>>()).ok();
    FailureChangeJson {
        parts: &change.names,
        worst: change.is_worst,
        change: change.trend().name(),
        before,
        after,
        differences: differences.map(ByCount::from),
    }
}

fn impact_with_totals_json(impact: &Impact) -> ImpactJson<'_> {
    let totals = std::array::from_fn(|count| round_portably(impact.total(count)));
    ImpactJson { totals: Some(totals.into()), ..impact_json(impact) }
}

fn policy_json<'a>(policy: &'a PolicyFindings, file: &str) -> PolicyJson<'a> {
    let failures = policy.failures.iter().map(|failure| ReplayableFailureJson {
        failure: failure_json(failure),
        replay: replay_command(file, &set_options(&failure.replay)),
        set: &failure.replay,
        remedies: failure.remedies.iter().flatten().map(remedy_json).collect(),
    });
    PolicyJson {
        policy: policy.policy,
        single_points: policy.single_points().flat_map(FailureFinding::all_names).collect(),
        failures: failures.collect(),
        baseline: impact_json(&policy.baseline),
    }
}

fn failure_json(failure: &FailureFinding) -> FailureJson<'_> {
    FailureJson {
        part: failure.name(),
        parts: &failure.parts,
        kind: failure.kind,
        identical: failure.identical.iter().map(|parts| failure_name(parts)).collect(),
        impact: impact_json(&failure.impact),
        copied_from: failure.copied_from.as_deref(),
    }
}

fn remedy_json(remedy: &RemedyFinding) -> FailureRemedyJson<'_> {
    FailureRemedyJson {
        remedy: &remedy.description,
        set: &remedy.set,
        impact: impact_json(&remedy.impact),
        undelivered_without_failure: round_portably(remedy.missed_without_failure.value),
    }
}

fn impact_json(impact: &Impact) -> ImpactJson<'_> {
    let moved_numbers = impact.moved_numbers.iter();
    ImpactJson {
        faxes: impact.faxes.all().map(|count| round_portably(count.value)).into(),
        peak_backlog: round_portably(impact.peak_backlog.value),
        recovery_s: impact.recovery.map(|mean| round_portably(mean.value)),
        intervals: IntervalsJson {
            faxes: impact.faxes.all().map(|count| bounds(count.interval)).into(),
            peak_backlog: bounds(impact.peak_backlog.interval),
            recovery_s: bounds(impact.recovery.and_then(|mean| mean.interval)),
        },
        outage_s: window_json(impact.outage),
        unreadable: round_portably(impact.unreadable),
        not_submitted: round_portably(impact.not_submitted),
        moved_numbers: moved_numbers
            .map(|it| MovedNumberJson { number: &it.number, trunk: &it.trunk })
            .collect(),
        uncleared_runs: impact.uncleared_runs(),
        single_point: impact.stops_service(),
        stopped: impact.stopped.iter().map(|direction| direction.name()).collect(),
        downtime_s: round_portably(impact.service_stop),
        cut_off: round_portably(impact.cut_off),
        verdict: impact.verdict().map(verdict_name),
        targets: impact.targets.iter().map(target_json).collect(),
        totals: None,
    }
}
