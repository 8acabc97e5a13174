//! The results of `faxsim run` as JSON.

use serde::Serialize;

use super::{Keyed, pretty_print, round_portably};
use crate::base::units::{Span, Time};
use crate::record::Record;
use crate::record::Results;
use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::record::findings::{Component, Harm, OutageFinding, PartState, TimeBreakdown};
use crate::record::outage_account::{GroupTally, OutageAccount, worst_first};
use crate::record::reruns::{Effect, Relief, Rerun};
use crate::record::revision::REVISION;

const MAX_ACCOUNTS: usize = 100;

/// The output of `faxsim run --json`.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct RunJson {
    /// The revision of the model.
    revision: u32,
    policy: String,
    /// The random seed.
    seed: u64,
    faxes: FaxCountsJson,
    /// The time after which a fax without a deadline is late.
    late_after_s: f64,
    /// The problems, worst first.
    harms: Vec<HarmJson>,
    causes: CausesJson,
    outages: Vec<OutageJson>,
    /// The accounts of the 100 worst outages, worst first. `outages.csv` has all.
    outage_accounts: Vec<AccountJson>,
    /// Where the time went, for each direction.
    times: Vec<TimeBreakdownJson>,
    /// The main cause of waiting, named as in the `spent` metrics.
    main_delay: Option<&'static str>,
    /// What kept the faxes on disks that became full.
    disks_filled_by: Option<&'static str>,
    /// Every metric by its name.
    metrics: Keyed<Option<f64>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FaxCountsJson {
    /// The sum of `delivered`, `unread`, `in_progress`, `lost`, `rejected` and `failed`.
    offered: u64,
    delivered: u64,
    /// Received, but not yet fetched.
    unread: u64,
    /// Not yet due when the run ended.
    in_progress: u64,
    lost: u64,
    duplicates: u64,
    /// Results that a sender got more than once.
    duplicate_results: u64,
    rejected: u64,
    failed: u64,
    late: u64,
}

/// Faxes that were undelivered, duplicated or late for the same reason.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct HarmJson {
    kind: &'static str,
    direction: &'static str,
    count: u64,
    /// The immediate reason.
    reason: &'static str,
    /// The part whose outage is the cause.
    failed_part: Option<String>,
    /// The part whose capacity is the cause.
    full_part: Option<String>,
    /// Whether reruns found the two parts.
    tested: bool,
    /// The count for each traffic source.
    sources: Keyed<u64>,
    /// The start and end of the period in which these faxes were offered.
    window_s: Option<[f64; 2]>,
}

/// The search for causes, which repeats the run without a fault or with more capacity.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct CausesJson {
    /// `complete`, `over_budget`, `external_nodes` or `not_requested`.
    status: &'static str,
    runs: u64,
    reruns: Vec<RerunJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct RerunJson {
    changes: Vec<ReliefJson>,
    effects: Vec<EffectJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ReliefJson {
    kind: &'static str,
    names: Vec<String>,
    parts: Vec<String>,
}

/// The count of one harm before and after the changes of a rerun.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct EffectJson {
    harm: &'static str,
    direction: &'static str,
    before: u64,
    after: u64,
    gain_with_other_seeds: Option<f64>,
    /// `helps`, `inconclusive`, `no_help` or `harms`.
    verdict: &'static str,
}

/// All outages of one part.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct OutageJson {
    part: String,
    /// `down`, `drained` or `slow`.
    state: &'static str,
    count: u64,
    first_s: f64,
    downtime_s: f64,
    /// The faxes that were delayed by at least 10 s, by direction.
    delayed: Keyed<u64>,
    total_delay_s: f64,
    /// The faxes that had no second copy because of the outage.
    lacked_second_copy: u64,
}

/// One occurrence of a fault or drain. A time is null if its moment never came.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct AccountJson {
    /// The outages of a run are numbered from 1, in the order in which they begin.
    outage: u32,
    /// The name of the fault or drain.
    fault: String,
    /// A part or a failure domain.
    part: String,
    kind: &'static str,
    down_s: f64,
    up_s: Option<f64>,
    noticed_after_s: Option<f64>,
    noticed_by: Option<String>,
    service_back_after_s: Option<f64>,
    /// The time from the repair.
    backlog_gone_after_s: Option<f64>,
    /// `exact` or `lower_bound`; without that time, `never`, `no_repair` if the site copes without one, or
    /// `began_before_run` for a random fault that was under way at the start.
    backlog_gone: &'static str,
    /// This and the next four counts are those of the `outage` metrics.
    sent_by_peers: u64,
    delayed: u64,
    late: u64,
    undelivered: u64,
    duplicated: u64,
    waited_for_repair: u64,
    /// The groups that have faxes, by the names of their columns in `outages.csv`.
    groups: Keyed<GroupJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct GroupJson {
    faxes: u64,
    delivered: u64,
    undelivered: u64,
    lost: u64,
    duplicated: u64,
    /// The time of the last delivery.
    last_s: Option<f64>,
    /// The delivered faxes, by the server of their last call.
    by_server: Keyed<u64>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct TimeBreakdownJson {
    direction: &'static str,
    faxes: u64,
    mean_s: f64,
    /// The mean time by the categories of the `spent` metrics.
    causes_s: Keyed<f64>,
}

pub(crate) fn render(results: &Results) -> String {
    let record = &results.record;
    let findings = &results.record.findings;
    let faxes = findings.faxes;
    let causes = &findings.causes;
    let harms = if causes.harms.is_empty() { &findings.harms } else { &causes.harms };
    let metrics = results.values().into_iter().map(|it| (it.name, it.value.map(round_portably)));
    let accounts = worst_first(&record.outage_accounts);
    pretty_print(&RunJson {
        revision: REVISION,
        policy: record.policy.clone(),
        seed: record.seed,
        faxes: FaxCountsJson {
            offered: faxes.offered,
            delivered: faxes.delivered,
            unread: faxes.unread,
            in_progress: faxes.not_due,
            lost: faxes.lost,
            duplicates: faxes.duplicates,
            duplicate_results: faxes.duplicate_results,
            rejected: faxes.rejected,
            failed: faxes.failed,
            late: faxes.late,
        },
        late_after_s: findings.late_limits.late_after.as_secs_f64(),
        harms: harms.iter().map(harm_json).collect(),
        causes: CausesJson {
            status: causes.status.name(),
            runs: causes.runs,
            reruns: causes.reruns.iter().map(rerun_json).collect(),
        },
        outages: findings.outages.iter().map(outage_json).collect(),
        outage_accounts: accounts
            .iter()
            .take(MAX_ACCOUNTS)
            .map(|account| account_json(account, record))
            .collect(),
        times: findings.times.iter().map(time_breakdown_json).collect(),
        main_delay: findings.main_delay().map(Cause::name),
        disks_filled_by: findings.disks_filled_by.map(Cause::name),
        metrics: metrics.collect(),
        warnings: findings.caveats.clone(),
    })
}

fn harm_json(harm: &Harm) -> HarmJson {
    HarmJson {
        kind: harm.kind.name(),
        direction: harm.direction.name(),
        count: harm.count,
        reason: harm.reason.name(),
        failed_part: harm.failed_component.as_ref().map(Component::path),
        full_part: harm.saturated_component.as_ref().map(Component::path),
        tested: harm.is_tested,
        sources: harm.sources.iter().map(|(source, count)| (source, *count)).collect(),
        window_s: harm.window.map(|window| [window.from.as_secs_f64(), window.until.as_secs_f64()]),
    }
}

fn rerun_json(rerun: &Rerun) -> RerunJson {
    RerunJson {
        changes: rerun.reliefs.iter().map(relief_json).collect(),
        effects: rerun.effects.iter().map(effect_json).collect(),
    }
}

fn relief_json(relief: &Relief) -> ReliefJson {
    ReliefJson {
        kind: relief.kind.name(),
        names: relief.names.clone(),
        parts: relief.parts.iter().map(Component::path).collect(),
    }
}

fn effect_json(effect: &Effect) -> EffectJson {
    EffectJson {
        harm: effect.class.outcome.name(),
        direction: effect.class.direction.name(),
        before: effect.before,
        after: effect.after,
        gain_with_other_seeds: effect.usual_gain.map(round_portably),
        verdict: effect.verdict.name(),
    }
}

fn outage_json(outage: &OutageFinding) -> OutageJson {
    OutageJson {
        part: outage.component.path(),
        state: match outage.downtime.state {
            PartState::Down | PartState::Paused => "down",
            PartState::Drained => "drained",
            PartState::Slow => "slow",
        },
        count: outage.downtime.count,
        first_s: outage.downtime.first_start,
        downtime_s: outage.downtime.seconds,
        delayed: Direction::ALL.map(Direction::name).into_iter().zip(outage.delayed).collect(),
        total_delay_s: round_portably(outage.delay),
        lacked_second_copy: outage.lacked_second_copy,
    }
}

fn account_json(account: &OutageAccount, record: &Record) -> AccountJson {
    AccountJson {
        outage: account.number,
        fault: account.fault.clone(),
        part: account.failed.path(),
        kind: account.failed.kind(),
        down_s: account.down_at.as_secs_f64(),
        up_s: account.up_at.map(Time::as_secs_f64),
        noticed_after_s: account.noticed_after().map(Span::as_secs_f64),
        noticed_by: account.notice.as_ref().map(|notice| notice.by.clone()),
        service_back_after_s: account.service_back_after().map(Span::as_secs_f64),
        backlog_gone_after_s: account.backlog_gone_after.seconds(),
        backlog_gone: account.backlog_kind(),
        sent_by_peers: account.sent_by_peers.total(),
        delayed: account.delayed,
        late: account.late,
        undelivered: account.undelivered,
        duplicated: account.duplicated(),
        waited_for_repair: account.waited_for_repair,
        groups: account
            .groups
            .iter()
            .map(|(group, tally)| (group.name(), group_json(tally, record)))
            .collect(),
    }
}

fn group_json(tally: &GroupTally, record: &Record) -> GroupJson {
    GroupJson {
        faxes: tally.faxes,
        delivered: tally.delivered,
        undelivered: tally.undelivered,
        lost: tally.lost,
        duplicated: tally.duplicates,
        last_s: tally.last_at.map(Time::as_secs_f64),
        by_server: tally
            .by_server
            .0
            .iter()
            .map(|&(server, count)| (record.server_name(server), count))
            .collect(),
    }
}

fn time_breakdown_json(breakdown: &TimeBreakdown) -> TimeBreakdownJson {
    let causes = breakdown.causes.iter();
    TimeBreakdownJson {
        direction: breakdown.direction.name(),
        faxes: breakdown.faxes,
        mean_s: round_portably(breakdown.mean),
        causes_s: causes.map(|(cause, seconds)| (cause.name(), round_portably(*seconds))).collect(),
    }
}
