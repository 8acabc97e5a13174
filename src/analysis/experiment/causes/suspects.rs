//! Lists what a run makes plausible as a cause of its harm. A needless suspect costs only a rerun.

use crate::analysis::experiment::batches::{has_batches, lower_priorities};
use crate::base::ids::Part;
use crate::base::units::Time;
use crate::record::Results;
use crate::record::causes::{Cause, FailureReason, MIN_NOTICEABLE_DELAY};
use crate::record::findings::{Harm, HarmReason, RunFindings};
use crate::record::reruns::{Relief, ReliefKind};
use crate::scenario::TWO_COPIES;
use crate::scenario::{ACCEPT_ONE_COPY, LoadedScenario, Scenario};

/// Rendering or a network that is busy for this fraction of a run may be full at its peak.
const HIGH_UTILISATION: f64 = 0.2;

/// A full disk is most often a symptom of another shortage, so it comes last.
pub(crate) const CAPACITIES: [ReliefKind; 6] = [
    ReliefKind::CallRate,
    ReliefKind::Rendering,
    ReliefKind::Network,
    ReliefKind::Lines,
    ReliefKind::Channels,
    ReliefKind::Disk,
];

/// Returns whether less work or more capacity might have prevented `harm`.
pub(super) const fn depends_on_load(harm: &Harm) -> bool {
    !matches!(
        harm.reason,
        HarmReason::Protocol
            | HarmReason::Delay(Cause::Call | Cause::Pause | Cause::Later)
            | HarmReason::Failure(
                FailureReason::Busy
                    | FailureReason::NoAnswer
                    | FailureReason::WrongNumber
                    | FailureReason::Broken
                    | FailureReason::CallerBroken
                    | FailureReason::CallerDown
                    | FailureReason::TrunkErrors
                    | FailureReason::CallTooLong
                    | FailureReason::Shortened
                    | FailureReason::Unknown
            )
    )
}

/// Returns whether `relief` changes no more than when and where calls are made.
pub(super) fn only_moves_calls(relief: &Relief) -> bool {
    relief.kind.is_capacity()
        || matches!(relief.kind, ReliefKind::Voice | ReliefKind::SendWindow)
        || relief.kind == ReliefKind::Setting && !relief.names[0].starts_with("settings.")
}

/// Returns the single changes to try, in the order of their kinds.
pub(super) fn list(site: &LoadedScenario, results: &Results) -> Vec<Relief> {
    let scenario = &site.scenario;
    let findings = &results.record.findings;
    let mut suspects = incidents(scenario, findings);
    let is_loaded = findings.harms.iter().any(depends_on_load);
    for source in
        scenario.active_traffic().filter(|source| is_loaded && has_batches(scenario, source))
    {
        if source.batch.mean() < 2.0 && (source.hours.is_some() || source.send_at.is_some()) {
            suspects
                .push(Relief::of_parts(ReliefKind::SendWindow, &[], scenario).named(&source.name));
        // Without its only source, a run has no faxes to harm.
        } else if scenario.active_traffic().nth(1).is_some() {
            suspects.push(Relief::of_parts(ReliefKind::Batch, &[], scenario).named(&source.name));
        }
    }
    for (index, trunk) in scenario.trunks.iter().enumerate() {
        let part = [Part::Trunk(index.into())];
        if is_loaded
            && was_short(ReliefKind::Channels, results)
            && trunk.background_stages(scenario.start).is_some()
        {
            suspects.push(Relief::of_parts(ReliefKind::Voice, &part, scenario));
        }
        if results.record.trunks[index].dropped > 0
            || is_loaded && scenario.trunk_errors(index.into()).is_some()
        {
            suspects.push(Relief::of_parts(ReliefKind::TrunkErrors, &part, scenario));
        }
    }
    for kind in CAPACITIES.into_iter().filter(|&kind| is_loaded && was_short(kind, results)) {
        suspects.extend(Relief::ample(kind, scenario));
    }
    suspects.extend(far_ends(scenario, findings));
    for names in advice(site, results) {
        suspects.push(Relief { kind: ReliefKind::Setting, names, parts: Vec::new() });
    }
    suspects
}

/// Returns the faults, drains and disturbances that began before the last harm ended.
fn incidents(scenario: &Scenario, findings: &RunFindings) -> Vec<Relief> {
    let end = scenario.measured_window().until;
    let ends = findings.harms.iter().map(|harm| harm.window.map_or(end, |window| window.until));
    let last = ends.max().unwrap_or(Time::ZERO);
    let mut incidents = Vec::<Relief>::new();
    for fault in scenario.active_faults() {
        let has_struck = match fault.when.earliest() {
            Some(start) => start <= last,
            None => findings.outages.iter().any(|outage| outage.component.part == fault.part),
        };
        match incidents.iter_mut().find(|known| known.names[0] == fault.name) {
            Some(known) => known.parts.push(scenario.component(fault.part)),
            None if has_struck => incidents.push(
                Relief::of_parts(ReliefKind::Fault, &[fault.part], scenario).named(&fault.name),
            ),
            None => {}
        }
    }
    for drain in scenario.drains.iter().filter(|drain| drain.active && drain.at <= last) {
        let server = [Part::Server(drain.server.id())];
        incidents.push(Relief::of_parts(ReliefKind::Drain, &server, scenario).named(&drain.name));
    }
    for disturbance in &scenario.disturbances {
        if disturbance.active && disturbance.at <= last {
            incidents.push(
                Relief::of_parts(ReliefKind::Disturbance, &[], scenario).named(&disturbance.name),
            );
        }
    }
    incidents
}

/// Returns the remote machines that may not take or make a call at once, if harmed faxes met any.
fn far_ends(scenario: &Scenario, findings: &RunFindings) -> Option<Relief> {
    let own_lines: u32 = scenario.servers.iter().map(|server| server.lines).sum();
    let mut parts = Vec::new();
    for (index, remote) in scenario.facsimiles.iter().enumerate() {
        if remote.lines < own_lines
            || remote.hours.is_some()
            || remote.busy + remote.no_answer > 0.0
        {
            parts.push(Part::Facsimile(index.into()));
        }
    }
    let has_met = [Cause::Number, Cause::Pause, Cause::Caller]
        .into_iter()
        .any(|cause| has_waited(findings, cause))
        || [FailureReason::Busy, FailureReason::NoAnswer]
            .into_iter()
            .any(|reason| findings.has_failure(reason));
    (has_met && !parts.is_empty()).then(|| Relief::of_parts(ReliefKind::FarEnd, &parts, scenario))
}

/// Returns whether a `kind` of capacity was ever used up, or harmed faxes waited for it.
fn was_short(kind: ReliefKind, Results { record }: &Results) -> bool {
    let findings = &record.findings;
    let mut servers = record.servers.iter();
    match kind {
        ReliefKind::Lines => {
            has_waited(findings, Cause::Line)
                || findings.has_failure(FailureReason::NoLine)
                || servers.any(|server| server.lines > 0 && server.lines_all_busy > 0.0)
        }
        ReliefKind::Channels | ReliefKind::CallRate => {
            has_waited(findings, Cause::Channel)
                || record.trunks.iter().any(|trunk| trunk.blocked > 0 || trunk.all_busy > 0.0)
        }
        ReliefKind::Disk => {
            has_waited(findings, Cause::Disk)
                || findings.has_failure(FailureReason::TooLarge)
                || servers.any(|server| server.disk_max.get() > server.disk.get() / 2)
        }
        ReliefKind::Rendering => {
            has_waited(findings, Cause::Coding)
                || servers.any(|server| server.imaging_busy > HIGH_UTILISATION)
        }
        _ => {
            has_waited(findings, Cause::Transfer)
                || record.lans.iter().any(|lan| lan.load > HIGH_UTILISATION)
                || record.bridges.iter().any(|bridge| bridge.utilisation > HIGH_UTILISATION)
        }
    }
}

fn has_waited(findings: &RunFindings, cause: Cause) -> bool {
    findings.harms.iter().any(|harm| {
        harm.seconds[cause as usize] >= MIN_NOTICEABLE_DELAY.as_secs_f64() * harm.count as f64
    })
}

/// Returns the options of each setting that may help, the mildest first.
fn advice(site: &LoadedScenario, Results { record }: &Results) -> Vec<Vec<String>> {
    let servers = &site.scenario.servers;
    let mut settings = Vec::new();
    if site.scenario.requires_second_copy() && !record.findings.outages.is_empty() {
        settings.push(vec![ACCEPT_ONE_COPY.to_owned()]);
    }
    let assumptions = site.scenario.configured_policy().assumptions();
    let has_trapped_faxes = record.outage_accounts.iter().any(|account| {
        account.failed.parts().any(|part| matches!(part, Part::Server(_) | Part::Disk(_)))
            && account.waited_for_repair + account.total(|tally| tally.lost) > 0
    });
    let has_mirror = servers.len() - site.scenario.standbys.len() > 1;
    if site.scenario.is_hardened() && assumptions.copies == 1 && has_trapped_faxes && has_mirror {
        settings.push(vec![TWO_COPIES.to_owned()]);
    }
    let is_cut = record
        .findings
        .outages
        .iter()
        .any(|outage| matches!(outage.component.part, Part::Lan(_) | Part::Bridge(_)));
    if site.scenario.is_hardened()
        && assumptions.copies > 1
        && !assumptions.probes_need_trunk
        && (is_cut || record.findings.faxes.duplicates > 0)
    {
        settings.push(vec!["settings.hardened.fencing=strict".to_owned()]);
    }
    let protects_callers = assumptions.protects_callers
        && site.scenario.protect_callers
        && record.incoming.offered > 0;
    // `own-lines` would replace the protection, which does more for callers.
    if record.findings.has_failure(FailureReason::CallerBusy)
        && !protects_callers
        && record.servers.iter().any(|server| server.helped > 0)
    {
        let lines = servers.iter().map(|server| server.lines).max().unwrap_or(1);
        for value in [1, lines.div_ceil(2), lines] {
            let lower = servers.iter().filter(|server| server.own_lines < value);
            let names: Vec<_> = lower.map(|server| server.name.clone()).collect();
            let tables = site.tables_for("servers", &names);
            settings.push(
                tables.iter().map(|table| format!("servers.{table}.own-lines={value}")).collect(),
            );
        }
    }
    if record.findings.has_failure(FailureReason::CallerBusy) && record.outgoing.offered > 0 {
        settings.extend([4, 2].map(|divisor| with_reserved_lines(site, divisor)));
        settings.extend([4, 2].map(|divisor| with_reserved_channels(site, divisor)));
    }
    if record.findings.harms.iter().any(depends_on_load) {
        settings.extend(without_reservations(site));
        if protects_callers && record.outgoing.offered > 0 {
            settings.push(vec!["protect-callers=false".to_owned()]);
        }
        settings.extend(
            lower_priorities(&site.scenario)
                .map(|(source, priority)| vec![format!("traffic.{source}.priority={priority}")]),
        );
    }
    settings.dedup();
    settings.retain(|set| !set.is_empty() && set.iter().all(|option| site.permits(option)));
    settings
}

/// Returns the options that keep one line in `divisor` of the smallest server for callers.
fn with_reserved_lines(site: &LoadedScenario, divisor: u32) -> Vec<String> {
    let servers = &site.scenario.servers;
    let count = servers.iter().map(|server| server.lines / divisor).min().unwrap_or(0);
    let lower = servers
        .iter()
        .enumerate()
        .filter(|&(index, _)| site.scenario.line_use(index.into()).incoming_only < count);
    let names: Vec<_> = lower.map(|(_, server)| server.name.clone()).collect();
    site.tables_for("servers", &names)
        .iter()
        .map(|table| format!("servers.{table}.incoming-only={count}"))
        .collect()
}

/// Returns the options that keep one channel in `divisor` of each trunk for callers.
fn with_reserved_channels(site: &LoadedScenario, divisor: u32) -> Vec<String> {
    let mut options = Vec::new();
    for trunk in &site.scenario.trunks {
        let count = (trunk.channels - trunk.outgoing_only).div_ceil(divisor);
        if trunk.incoming_only < count && count + trunk.outgoing_only < trunk.channels {
            options.push(format!("trunks.{}.incoming-only={count}", trunk.name));
        }
    }
    options
}

/// Returns the options that free the lines and channels which only callers can use, and those which they cannot.
fn without_reservations(site: &LoadedScenario) -> [Vec<String>; 2] {
    let servers = site.scenario.servers.iter().enumerate();
    let reserving =
        servers.filter(|&(index, _)| site.scenario.line_use(index.into()).incoming_only > 0);
    let names: Vec<_> = reserving.map(|(_, server)| server.name.clone()).collect();
    let mut incoming: Vec<_> = site
        .tables_for("servers", &names)
        .iter()
        .map(|table| format!("servers.{table}.incoming-only=0"))
        .collect();
    let mut outgoing = Vec::new();
    for trunk in &site.scenario.trunks {
        incoming.extend(
            (trunk.incoming_only > 0).then(|| format!("trunks.{}.incoming-only=0", trunk.name)),
        );
        outgoing.extend(
            (trunk.outgoing_only > 0).then(|| format!("trunks.{}.outgoing-only=0", trunk.name)),
        );
    }
    [incoming, outgoing]
}
