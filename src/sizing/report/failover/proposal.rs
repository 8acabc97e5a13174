//! Phrases a proposal as a whole: what it achieves, what it leaves open, and what it costs.

use super::added_harm::{self, Harm};
use super::changes::{self, names};
use super::{MIN_NAMED_FAXES, clock, steps, worst_by};
use crate::base::ordering::StableSort as _;
use crate::base::words::{join_with_and, pluralise};
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::report::format::{self, shell_quote};
use crate::report::model::{Block, Number, Report, Table};
use crate::scenario::{LoadedScenario, Scenario};
use crate::sizing::report::targets::TargetLabels;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::decision::Decision;
use crate::sizing::results::design::EquipmentPrices;
use crate::sizing::results::failover::{
    DOMAIN_KIND, FailoverFindings, FailureFinding, PolicyFindings,
};
use crate::sizing::results::proposal::{
    CarrierAlternative, Change, ChangeKind, Item, Miss, Proposal,
};

/// Adds the changes of `decision` to the answer, and their reasons to the details.
pub(super) fn add_to(report: &mut Report, findings: &FailoverFindings, decision: &Decision) {
    const DETAILS: &str = "The changes and their reasons";
    let Decision { proposal, file, .. } = decision;
    report.answer.push(
        Table { caption: heading(findings, proposal) + ".", ..steps::table(findings, proposal) }
            .into(),
    );
    let mut conditions: Vec<_> =
        proposal.design.changes.iter().filter_map(changes::describe_condition).collect();
    conditions.dedup();
    let mut sentences = [added_harms(findings, proposal), open_risks(findings, proposal)].concat();

    sentences.extend(policy_note(proposal));
    sentences.extend(conditions.into_iter().map(str::to_owned));
    sentences.extend(describe_existing_carriers(proposal));
    sentences.retain(|sentence| !report.warnings.contains(sentence));
    if !sentences.is_empty() {
        report.answer.push(sentences.join(" ").into());
    }
    if proposal.design.changes.is_empty() {
        report.next_step = Some(format!("{file} has the site as it is."));
        return;
    }
    let check = check_command(decision);
    let check = check.map_or_default(|command| format!(" `{command}` repeats its test."));
    report.next_step = Some(format!("The design is in {file}.{check}"));
    for (number, step) in (1..).zip(steps::changes_by_step(proposal)) {
        let sentences: Vec<_> = step
            .into_iter()
            .flat_map(|change| [changes::describe(change), changes::describe_reason(change)])
            .collect();
        report.add_details(DETAILS, [format!("{number}. {}", sentences.join(" "))]);
    }
    report.add_details(DETAILS, describe_cost(proposal).map(Block::from));
}

/// Says what the proposal achieves, and in exactly which failures.
pub(crate) fn heading(findings: &FailoverFindings, proposal: &Proposal) -> String {
    let other = if proposal.assumed_redundant().is_empty() { "" } else { "other " };
    let scope = match (findings.has_chosen_parts, has_pairs(findings)) {
        (true, false) => format!("in the {other}failures tried"),
        (true, true) => format!("in the {other}single failures tried"),
        (false, _) if !findings.assumed_redundant.is_empty() => {
            "whenever one part fails that is not assumed redundant".to_owned()
        }
        (false, _) if other.is_empty() => "whenever one part fails".to_owned(),
        (false, _) => "whenever one part fails that is not made redundant".to_owned(),
    };
    heading_with_scope(findings, proposal, &scope)
}

fn heading_with_scope(findings: &FailoverFindings, proposal: &Proposal, scope: &str) -> String {
    let changes = pluralise(proposal.design.changes.len() as u64, "change", "changes");
    let Some(outcome) = &proposal.outcome else {
        return if proposal.design.changes.is_empty() {
            "Unconfirmed: the search has no design yet".to_owned()
        } else {
            format!("Unconfirmed: the best design so far has {changes}")
        };
    };
    let [missed, undecided] =
        [TargetVerdict::No, TargetVerdict::Undecided].map(|verdict| outcome.count(verdict));
    let total = outcome.failure_count();
    let verdict = outcome.verdict();
    let mut scope = if total == 0 { "while nothing fails" } else { scope }.to_owned();
    if proposal.has_chosen_time && total > 0 {
        let start = clock(findings).format_instant(findings.outages[0].from);
        scope = format!("{scope}, if the outage starts at {start}");
    }
    let under = match findings.policies.len() {
        1 => String::new(),
        _ => format!(" under {}", outcome.policy),
    };
    let failures = pluralise(total as u64, "failure", "failures");
    let result = match verdict {
        Some(TargetVerdict::Yes) if proposal.design.changes.is_empty() => {
            return format!("No change is needed{under}: the targets hold {scope}");
        }
        Some(TargetVerdict::No) if proposal.design.changes.is_empty() => {
            return format!("None of the permitted changes makes the targets hold{under}");
        }
        _ if proposal.design.changes.is_empty() => {
            return "The runs do not show whether a change is needed".to_owned();
        }
        Some(TargetVerdict::Yes) => format!("the targets hold {scope}"),
        _ if outcome.baseline.verdict() == Some(TargetVerdict::No) => {
            "a target is still missed even without a failure".to_owned()
        }
        Some(TargetVerdict::No) => {
            format!("a target is still missed in {missed} of {failures}")
        }
        _ if undecided == 0 => "the result is inconclusive".to_owned(),
        _ => format!("the result is inconclusive in {undecided} of {failures}"),
    };
    let harm = match Harm::Undelivered.rises(findings.main(), outcome).len() {
        0 => "",
        1 => ", but one failure does more harm",
        _ => ", but some failures do more harm",
    };
    format!("With {changes}{under}, {result}{harm}")
}

/// Says early in a search that its design will still have these `misses`. `findings` are those of the
/// unchanged `site`.
pub(crate) fn describe_unreachable(
    misses: &[Miss],
    findings: &PolicyFindings,
    site: &LoadedScenario,
) -> String {
    let mut targets: Vec<_> =
        misses.iter().map(|miss| TargetLabels::new(&miss.result.target).requirement()).collect();
    targets.stable_sort();
    targets.dedup();
    let failures: Option<Vec<_>> = misses.iter().map(|miss| miss.failure.clone()).collect();
    let case = failures.as_ref().map_or_else(
        || "while nothing fails".to_owned(),
        |failures| format!("in the failure of {}", names(failures)),
    );
    let mut text = format!(
        "none of the permitted structures that were tried reaches {} {case}, even at its largest size; sizing the one that comes closest",
        join_with_and(&targets)
    );
    let is_held_up = |miss: &Miss| {
        let mut own =
            findings.failures.iter().filter(|failure| miss.failure == Some(failure.name()));
        own.any(|failure| delays_accepted_faxes(failure, &miss.result))
    };
    let can_have_peer = match &site.scenario.servers[..] {
        [only] => site.permits_copy_of(&only.name) && site.permits("servers.new-server={}"),
        _ => true,
    };
    if can_have_peer && failures.is_some() && misses.iter().any(is_held_up) {
        text.extend(
            describe_held_faxes(findings.policy, site.scenario.design.allows_queue())
                .map(|cause| format!(". {cause}")),
        );
    }
    text
}

fn has_pairs(findings: &FailoverFindings) -> bool {
    findings.main().failures.iter().any(FailureFinding::is_pair)
}

pub(crate) fn remarks(findings: &FailoverFindings, proposal: &Proposal) -> Vec<String> {
    let alternative = Vec::from_iter(describe_existing_carriers(proposal));
    let remaining = proposal.changed_outcome().map_or_default(describe_remaining_harm);
    [alternative, added_harms(findings, proposal), open_risks(findings, proposal), remaining]
        .concat()
}

/// Words the single points of failure and the lost faxes of a changed design, for output that has no table.
fn describe_remaining_harm(outcome: &PolicyFindings) -> Vec<String> {
    let mut sentences = Vec::new();
    let single_points: Vec<_> =
        outcome.single_points().flat_map(FailureFinding::all_names).collect();
    if !single_points.is_empty() {
        sentences.push(format!(
            "With these changes, service stops in the failure of {}.",
            names(&single_points)
        ));
    }
    sentences.extend(describe_lost_faxes(outcome));
    sentences
}

fn describe_lost_faxes(outcome: &PolicyFindings) -> Option<String> {
    let failure = worst_by(outcome, |impact| impact.faxes.lost.value)?;
    let lost = failure.impact.faxes.lost.value;
    (lost >= MIN_NAMED_FAXES).then(|| {
        format!(
            "If {} fails, faxes are still lost for good ({}).",
            failure.name(),
            Number::count(lost)
        )
    })
}

/// Returns sentences on what the changes make worse.
fn added_harms(findings: &FailoverFindings, proposal: &Proposal) -> Vec<String> {
    let Some(outcome) = proposal.changed_outcome() else { return Vec::new() };
    added_harm::sentences(findings.main(), outcome)
}

/// Returns sentences on what the changes leave open.
fn open_risks(findings: &FailoverFindings, proposal: &Proposal) -> Vec<String> {
    let Some(outcome) = &proposal.outcome else {
        return vec!["The search was interrupted. Any changes so far may be too few, or more than the site needs.".to_owned()];
    };
    let mut sentences = describe_open_failures(outcome, proposal);
    if proposal.is_unsettled {
        sentences.push(
            "More capacity did not confirm it before the budget of the search ended.".to_owned(),
        );
    }
    if !proposal.design.changes.is_empty() {
        sentences.extend(super::describe_moved_numbers(std::slice::from_ref(outcome)));
    }
    let needs_numbers = |change: &Change| matches!(&change.kind, ChangeKind::NewPart(part) if !part.numbers.is_empty());
    let has_lone_trunk = outcome.single_points().any(|failure| {
        failure.kind == "trunk" && failure.impact.stopped.contains(&Direction::Incoming)
    });
    if has_lone_trunk || proposal.design.changes.iter().any(needs_numbers) {
        sentences.push(
            "A number that only one carrier can deliver goes unanswered while that carrier is down, whatever you buy. \
             To accept that risk, add its trunk to `assume-redundant`.".to_owned(),
        );
    }
    if findings.has_chosen_parts {
        let singles = findings.main().failures.iter().filter(|failure| !failure.is_pair());
        let tried: Vec<_> = singles.map(FailureFinding::name).collect();
        sentences.push(format!("These runs try only {}. Other failures may need further changes, or do more harm with these.", names(&tried)));
    }
    if has_pairs(findings) {
        sentences.push("No changes were sought for pairs.".to_owned());
    }
    sentences
}

/// Returns whether `result` misses a time limit, and a server is down for longer than that.
fn delays_accepted_faxes(failure: &FailureFinding, result: &TargetResult) -> bool {
    let metric = &result.target.metric;
    failure.kind == "server"
        && result.verdict == TargetVerdict::No
        && metrics::direction(metric) != Some(Direction::Incoming)
        && metrics::span(metric).is_some_and(|limit| limit <= failure.impact.outage.length())
}

/// Returns `None` for a `policy` under which accepted faxes may outlast their server.
fn describe_held_faxes(policy: &str, allows_queue: bool) -> Option<String> {
    const ADVICE: &str = " `policies = [\"shared-queue\"]` in `[design]` allows a common queue, which outlasts a server, but not its own LAN.";
    ["conventional", "patent"].contains(&policy).then(|| format!(
        "Under {}, the faxes that a server has accepted wait for its repair, however large the others are.{}",
        policy,
        if allows_queue { "" } else { ADVICE }
    ))
}

fn describe_open_failures(
    outcome: &PolicyFindings,
    Proposal { kept, allows_queue, servers_that_fail_faxes, .. }: &Proposal,
) -> Vec<String> {
    let mut sentences = Vec::new();
    for (index, normal) in outcome.baseline.targets.iter().enumerate() {
        let target = TargetLabels::new(&normal.target).requirement();
        let failures = outcome
            .failures
            .iter()
            .filter(|failure| failure.impact.targets[index].verdict == TargetVerdict::No);
        let missed: Vec<_> = failures.flat_map(FailureFinding::all_names).collect();
        if normal.verdict == TargetVerdict::No {
            sentences.push(format!("No change that was tried reaches {target}, even when nothing fails; `faxsim plan` looks for the cause."));
        } else if !missed.is_empty() {
            sentences.push(format!(
                "No change that was tried reaches {target} in the failure of {}.",
                names(&missed)
            ));
        }
    }
    let cuts_off = |failure: &FailureFinding| {
        failure.kind == DOMAIN_KIND
            && failure.impact.verdict() == Some(TargetVerdict::No)
            && failure.impact.cut_off > 0.05
    };
    if outcome.failures.iter().any(cuts_off) {
        sentences.push("New parts go only on the LANs that the file declares, and clients are cut off with theirs.".to_owned());
    }
    let holds_faxes = |failure: &FailureFinding| {
        !failure.impact.stops_service()
            && failure.impact.targets.iter().any(|result| delays_accepted_faxes(failure, result))
    };
    if outcome.baseline.verdict() != Some(TargetVerdict::No)
        && outcome.failures.iter().any(holds_faxes)
    {
        sentences.extend(describe_held_faxes(outcome.policy, *allows_queue));
    }
    let is_baseline_missed = outcome.baseline.verdict() == Some(TargetVerdict::No);
    for failure in
        outcome.failures.iter().filter(|failure| failure.kind == "server" && !is_baseline_missed)
    {
        let name = failure.name();
        let impact = &failure.impact;
        let misses_sent_faxes = |result: &TargetResult| {
            result.verdict == TargetVerdict::No
                && metrics::direction(&result.target.metric) != Some(Direction::Incoming)
        };
        if impact.stops_service() && impact.verdict() == Some(TargetVerdict::No) {
            sentences.push(format!("No other server does the work of {name} while it is down."));
        } else if servers_that_fail_faxes.contains(&name)
            && impact.faxes.missed.value > impact.faxes.lost.value
            && impact.targets.iter().any(misses_sent_faxes)
        {
            sentences.push(format!("A crash of {name} can fail the faxes that it is sending (`after-crash`). No purchase prevents that, so a target must allow for them."));
        }
    }
    if !sentences.is_empty() && !kept.is_empty() {
        sentences.push(format!("`keep` rules out changes to {}.", names(kept)));
    }
    let undecided = outcome.names_with(TargetVerdict::Undecided);
    if outcome.baseline.verdict() == Some(TargetVerdict::Undecided) {
        sentences.push("A target is inconclusive when nothing fails.".to_owned());
    }
    if !undecided.is_empty() {
        sentences
            .push(format!("The result is inconclusive for the failure of {}.", names(&undecided)));
    }
    sentences
}

/// Returns a line that says so if the proposed policy cannot be bought.
pub(crate) fn policy_note(proposal: &Proposal) -> Option<String> {
    match &proposal.design.changes.first()?.kind {
        ChangeKind::Policy { to, is_own_design: true, .. } => {
            let protocol = to.split('/').next()?;
            Some(format!(
                "`{protocol}` is faxsim's own protocol for load sharing, and is not for sale."
            ))
        }
        _ => None,
    }
}

/// Says that the existing carriers could stand in for the new trunks.
fn describe_existing_carriers(proposal: &Proposal) -> Option<String> {
    let CarrierAlternative { trunks, numbers, set, cost } = proposal.existing_carriers.as_ref()?;
    let options: Vec<_> =
        set.iter().map(|option| format!("--set {}", shell_quote(option))).collect();
    Some(format!(
        "The existing carriers would probably do without a new trunk, at an additional cost of {}, if {} \
         could deliver the calls for {}. To check that, repeat this command with `{}`.",
        amount(*cost),
        names(trunks),
        names(numbers),
        options.join(" ")
    ))
}

pub(in crate::sizing::report) fn amount(value: f64) -> String {
    format!("{value:.2}").trim_end_matches(".00").to_owned()
}

/// States the cost with the prices behind it, unless nothing changes.
fn describe_cost(proposal: &Proposal) -> Option<String> {
    proposal.design.changes.first()?;
    let prices = &proposal.prices;
    let mut rates = Vec::new();
    for item in proposal.bought_items() {
        let is_assumed = !prices.given.is_empty() && !prices.given.contains(&item);
        rates.push(format!(
            "{} {}{}",
            item.noun(),
            amount(prices.of(item)),
            if is_assumed { " (assumed)" } else { "" }
        ));
    }
    let cost = amount(proposal.cost());
    let rates = join_with_and(&rates);
    let mut text = if rates.is_empty() {
        format!("Additional cost: {cost}.")
    } else if prices.given.is_empty() {
        format!(
            "Additional cost: {cost} in relative units, with the weights {rates}; `[design]` takes your prices."
        )
    } else {
        format!("Additional cost: {cost}, with the prices {rates}.")
    };
    text += " Settings and wiring count as free.";
    if !proposal.assumed_redundant().is_empty() {
        text += " Making parts redundant is not included.";
    }
    if proposal.is_cut_short {
        text += " The search reached its limit of runs, so a cheaper design may exist.";
    } else if proposal.has_sizes() && !proposal.has_listed_sizes && proposal.outcome.is_some() {
        text += " Sizes have a margin, so one line or channel less may do.";
    }
    Some(text)
}

/// States what the present and the proposed site cost as `plan` counts it: by the user's prices of servers,
/// lines and channels. Returns `None` if that does not change.
pub(crate) fn describe_site_costs(proposal: &Proposal, sites: [&Scenario; 2]) -> Option<String> {
    let given = |item| proposal.prices.given.contains(&item).then_some(proposal.prices.of(item));
    let prices = EquipmentPrices {
        server: given(Item::Server),
        line: given(Item::Line),
        channel: given(Item::Channel),
    };
    let [now, after] = sites.map(|site| amount(prices.cost(site.equipment())));
    let mut nouns = Vec::new();
    for (noun, count, price) in prices.items(sites[1].equipment()) {
        if count > 0 && price.is_some() {
            nouns.push(format!("{noun}s"));
        }
    }
    (now != after).then(|| format!("All {}: {now} now → {after} after.", join_with_and(&nouns)))
}

/// Returns the command that analyses the proposed file.
pub(crate) fn check_command(decision: &Decision) -> Option<String> {
    let options = decision.options.as_ref()?.iter().map(|word| shell_quote(word));
    let words = [format::command("failover"), format::path_argument(&decision.file)];
    Some(words.into_iter().chain(options).collect::<Vec<_>>().join(" "))
}
