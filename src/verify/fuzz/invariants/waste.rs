//! Invariants against waste: nothing waits beside an idle resource that it could use.
//!
//! A fax may wait beside an idle line in these cases only:
//!
//! - The line is reserved for callers or for a peer's fax. A line in turnaround is not idle.
//! - No trunk of the server has the channels for its call, apart from those that are reserved for
//!   inbound calls, and those that the dials in turnaround are about to take.
//! - Another fax in the same queue waits for several channels, and keeps its place.
//! - Its number is being called, or is held for a retry.
//! - It is not in the queue for a line, because it is not due, not rendered, waiting for a retry or
//!   being offered to peers. A custom protocol shows its queue through `waits_for_line`.
//! - The fax is in a pool or a shared queue, and the line's server is drained or an idle standby.
//! - The shared queue holds a fax that does not fit on the server's disk. Each refusal takes time.
//!
//! A shared queue learns of idle lines through messages, so `SharedQueueMonitor` gives it time.

use std::collections::{BTreeMap, BTreeSet};

use super::ObservedRun;
use crate::base::ids::{JobId, LanId, Part, ServerId};
use crate::base::units::{Bytes, Span, Time};
use crate::protocol::Timer;
use crate::scenario::Name;
use crate::simulation::WaitFacts;

pub(in crate::verify::fuzz) const NO_IDLE_LINE: &str = "no fax waits beside an idle line";
pub(in crate::verify::fuzz) const NO_STRANDED_CLIENT: &str = "no client waits at the wrong server";

/// The time allowed for the messages in which a server reports an idle line and gets a fax.
const MESSAGE_ALLOWANCE: Span = Span::from_secs(10);

/// Returns all servers of `run`.
pub fn servers(run: &ObservedRun<'_>) -> impl Iterator<Item = ServerId> + use<> {
    (0..run.scenario().servers.len()).map(ServerId::from)
}

/// Returns how many more calls of `channels_per_call` channels `server` could start now.
fn possible_calls(run: &ObservedRun<'_>, server: ServerId, channels_per_call: u32) -> u32 {
    let facts = WaitFacts::of(run);
    let scenario = run.scenario();
    let lines = if run.can_call(server) { facts.unreserved_idle_lines(server) } else { 0 };
    if scenario.trunk_of(server).is_none() {
        return lines;
    }
    let mut calls = 0;
    for trunk in scenario.trunks_of(server) {
        let Some(used) = facts.channels_in_use(server, trunk).filter(|it| !it.is_throttled) else {
            continue;
        };
        let spec = &scenario.trunks[trunk.index()];
        let taken = used.outgoing
            + used.background
            + used.incoming.max(spec.incoming_only)
            + used.kept_for_callers;
        calls += spec.channels.saturating_sub(taken) / channels_per_call;
    }
    lines.min(calls.saturating_sub(facts.dials_in_turnaround(server)))
}

/// Describes a fax that waits for a line at one of `servers` although that could dial it, if there is one.
pub fn find_idle_line(run: &ObservedRun<'_>, servers: &BTreeSet<ServerId>) -> Option<String> {
    let facts = WaitFacts::of(run);
    for &server in servers {
        let is_withdrawn = run.observer().is_pool && !facts.accepts_jobs(server);
        if is_withdrawn || facts.unreserved_idle_lines(server) == 0 {
            continue;
        }
        let waiting = facts.faxes_awaiting_line(server);
        let Some(widest) = waiting.iter().map(|&job| facts.channels_per_call(job)).max() else {
            continue;
        };
        if possible_calls(run, server, widest) > 0 {
            let job = waiting[0].0;
            let server = run.name_of(server);
            return Some(format!("job {job} waits for a line, although {server} could dial it"));
        }
    }
    None
}

/// Describes a client that waits for a server that cannot take its fax although its own server
/// could, if there is one. A client may wait for space on any working disk, and for the one server
/// that is large enough for its fax. In a pool, it waits for space on any server.
pub fn find_stranded_client(run: &ObservedRun<'_>) -> Option<String> {
    let facts = WaitFacts::of(run);
    let takes_uploads = |server| facts.accepts_jobs(server) && facts.has_working_disk(server);
    let mut routes = Routes::of(run);
    for (job, server) in facts.waiting_uploads().filter(|&(_, server)| !takes_uploads(server)) {
        let own_server = facts.own_server(job);
        let size = run.bitmap_size(job);
        if takes_uploads(own_server)
            && routes.joins(job, own_server)
            && facts.access().failed_service_check(own_server).is_none()
            && size <= facts.max_document_size(own_server)
            && (!run.observer().is_pool || facts.has_space(own_server, size))
        {
            let server = run.name_of(server);
            let own_server = run.name_of(own_server);
            return Some(format!(
                "the client of job {} waits for {server}, which takes no faxes, although \
                 {own_server} is in service",
                job.0
            ));
        }
    }
    find_cut_off_upload(run, &mut routes)
}

/// Describes an upload to an unreachable server, if its client could use another.
fn find_cut_off_upload(run: &ObservedRun<'_>, routes: &mut Routes<'_, '_>) -> Option<String> {
    let facts = WaitFacts::of(run);
    if routes.state != NetworkState::Damaged {
        return None;
    }
    for (job, server) in facts.uploads() {
        // An upload to a paused server waits for it to resume.
        if !facts.accepts_jobs(server) || routes.joins(job, server) {
            continue;
        }
        if routes.lans_of_sender(job).is_empty() {
            continue;
        }
        let size = run.bitmap_size(job);
        let other = facts.permitted_servers(job).into_iter().find(|&other| {
            facts.accepts_jobs(other)
                && facts.has_space(other, size)
                && size <= facts.max_document_size(other)
                && routes.joins(job, other)
        });
        if let Some(other) = other {
            let server = run.name_of(server);
            let other = run.name_of(other);
            return Some(format!(
                "the client of job {} waits for {server}, although it reaches only {other}",
                job.0
            ));
        }
    }
    None
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NetworkState {
    /// All LANs and bridges work.
    Intact,
    /// One is down, and routes and clients may still be reacting.
    Reacting,
    Damaged,
}

/// The routes from clients to servers at one instant.
struct Routes<'r, 's> {
    run: &'r ObservedRun<'s>,
    state: NetworkState,
    /// The LANs that can be reached from each LAN, as far as they have been needed.
    reachable: BTreeMap<LanId, Vec<LanId>>,
}

impl<'r, 's> Routes<'r, 's> {
    fn of(run: &'r ObservedRun<'s>) -> Self {
        let facts = WaitFacts::of(run);
        let scenario = run.scenario();
        let state = if !facts.parts_down().iter().any(|part| part.is_network()) {
            NetworkState::Intact
        } else if facts.unchanged_for()
            <= scenario.failover_time() + scenario.reroute_time().unwrap_or_default()
        {
            NetworkState::Reacting
        } else {
            NetworkState::Damaged
        };
        Self { run, state, reachable: BTreeMap::new() }
    }

    /// Returns whether working LANs and bridges are known to join the sender of `job` to `server`.
    fn joins(&mut self, job: JobId, server: ServerId) -> bool {
        match self.state {
            NetworkState::Intact => true,
            NetworkState::Reacting => false,
            NetworkState::Damaged => {
                let lan = self.run.scenario().servers[server.index()].lan.id();
                self.lans_of_sender(job).contains(&lan)
            }
        }
    }

    /// Returns the LANs that the sender of `job` can reach.
    fn lans_of_sender(&mut self, job: JobId) -> &[LanId] {
        let lan = WaitFacts::of(self.run).sender_lan(job);
        self.reachable.entry(lan).or_insert_with(|| reachable_lans(self.run, lan))
    }
}

/// Returns the working LANs that working bridges join to `start`.
fn reachable_lans(run: &ObservedRun<'_>, start: LanId) -> Vec<LanId> {
    let facts = WaitFacts::of(run);
    let down = facts.parts_down();
    let scenario = run.scenario();
    let mut reached = Vec::new();
    let mut frontier = vec![start];
    while let Some(lan) = frontier.pop() {
        if reached.contains(&lan) || down.contains(&Part::Lan(lan)) {
            continue;
        }
        reached.push(lan);
        for (index, bridge) in scenario.bridges.iter().enumerate() {
            let joined: Vec<_> = bridge.joins.iter().map(Name::id).collect();
            if joined.contains(&lan) && !down.contains(&Part::Bridge(index.into())) {
                frontier.extend(joined);
            }
        }
    }
    reached
}

/// Checks that no fax stays in a shared queue while a server could send it.
#[derive(Debug, Default)]
pub struct SharedQueueMonitor {
    /// For each server that could take a waiting fax: since when it could, without interruption.
    idle_since: BTreeMap<ServerId, Time>,
}

impl SharedQueueMonitor {
    pub(in crate::verify::fuzz) fn has_idle_server(&self) -> bool {
        !self.idle_since.is_empty()
    }

    /// Describes a server that has been left idle for too long, if there is one. While there is an idle
    /// server, call this after every event.
    pub fn find_idle_line(&mut self, run: &ObservedRun<'_>) -> Option<String> {
        if !run.observer().has_queue {
            return None;
        }
        let overdue = self
            .idle_since
            .iter()
            .find(|&(&server, &since)| run.now().since(since) > reporting_time(run, server));
        if let Some((&server, _)) = overdue {
            let server = run.name_of(server);
            return Some(format!(
                "a fax waits in the shared queue, although {server} could send it"
            ));
        }
        if !has_assignable_fax(run) {
            self.idle_since.clear();
            return None;
        }
        for server in servers(run) {
            if could_fetch_fax(run, server) {
                self.idle_since.entry(server).or_insert(run.now());
            } else {
                self.idle_since.remove(&server);
            }
        }
        None
    }
}

/// Returns the longest time that `server` needs to make an idle line known to the queue: a
/// diagnosis in progress, one more, and a heartbeat in case the queue has declared it dead.
fn reporting_time(run: &ObservedRun<'_>, server: ServerId) -> Span {
    let spec = &run.scenario().servers[server.index()];
    let heartbeat = run.observer().heartbeat_interval.as_secs_f64() / spec.clock;
    spec.diagnosis_time * 2 + Span::from_secs_f64(heartbeat) + MESSAGE_ALLOWANCE
}

/// Returns whether the queue has a fax for any server, and can reach them all. A fax whose retry
/// timer runs is kept from the server that has just returned it, and one whose number is being called
/// from all other servers.
fn has_assignable_fax(run: &ObservedRun<'_>) -> bool {
    let queue = run.scenario().queue_id();
    let returned = run.timers(queue).filter(|(timer, _)| matches!(timer, Timer::Retry(_)));
    let facts = WaitFacts::of(run);
    let waiting = facts.faxes_in_shared_queue().saturating_sub(returned.count());
    run.is_responsive(queue)
        && waiting > 0
        && run.are_lans_healthy()
        && waiting > facts.faxes_for_busy_numbers()
}

/// Returns whether `server` has everything that one more fax from the queue needs.
fn could_fetch_fax(run: &ObservedRun<'_>, server: ServerId) -> bool {
    let facts = WaitFacts::of(run);
    let scenario = run.scenario();
    let widest = scenario.traffic.iter().map(|traffic| traffic.channels).max().unwrap_or(1);
    run.has_spare_space(server, Bytes::ZERO)
        && facts.can_render(server)
        && !facts.has_transfers(server)
        && run.are_connected(run.now(), server, scenario.queue_id())
        && possible_calls(run, server, widest) > facts.undialled_faxes(server)
        && facts.has_space(server, facts.largest_fax_in_shared_queue())
}
