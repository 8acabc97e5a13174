//! Tests of the rules that the queueing model leaves out: busy numbers, servers that only receive, and
//! restarts.

use std::collections::BTreeSet;

use faxsim::ids::JobId;
use faxsim::protocol::Node;
use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::Time;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use super::lan_faults::measure;

const LETTER: &str = "documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n";

#[test]
fn servers_of_a_shared_queue_never_make_a_number_busy_for_each_other() {
    for seed in 0..20 {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let servers = random.random_range(2..5);
        let lines = random.random_range(2..5);
        let remote_lines = random.random_range(1..4);
        let scenario = format!(
            "policy = 'shared-queue'\nlength = '3 h'\n{LETTER}\
             servers.s = {{ count = {servers}, lines = {lines}, disk = '1 GiB', imaging-rate = '1 Gbit/s' }}\n\
             clients.pc.server = 's1'\nfacsimiles.pharmacy.lines = {remote_lines}\n\
             traffic = [{{ at = '1 min', batch = 36 }}]\n"
        );
        let names = ["delivered", "calls.made", "delivery_time.max"];
        let [delivered, calls, longest] = measure(&scenario, &mut (), names);
        assert_eq!([delivered as u32, calls as u32], [36, 36], "{scenario}");
        // The number's lines stay busy.
        assert!(longest < 1.1 * 36.0 * 60.0 / f64::from(remote_lines), "{longest}\n{scenario}");
    }
}

#[test]
fn no_fax_overflows_to_a_server_that_only_receives() {
    let by_lines = "servers.inbound = { lines = 4, incoming-only = 4 }\n";
    let by_trunk = "servers.inbound.lines = 4\n\
                    trunks.did = { channels = 4, incoming-only = 4, servers = ['inbound'] }\n";
    for policy in ["static-proxy", "ordered-list", "ranked", "patent", "hardened"] {
        for receiver in [by_lines, by_trunk] {
            let scenario = format!(
                "policy = '{policy}'\nlength = '2 h'\n{LETTER}servers.outbound.lines = 1\n{receiver}\
                 servers.spare.lines = 2\nclients.pc.server = 'outbound'\n\
                 traffic = [{{ at = '1 min', batch = 20 }}]\n"
            );
            let [delivered, by_spare] = measure(&scenario, &mut (), ["delivered", "spare.sent"]);
            assert_eq!(delivered as u32, 20, "{scenario}");
            assert!(by_spare > 0.0, "{scenario}");
        }
    }
}

/// Counts the pages that are confirmed after a client has been told the result of their fax.
#[derive(Default)]
struct PagesAfterResult {
    closed: BTreeSet<JobId>,
    count: u32,
    calls: u32,
}

impl Observer for PagesAfterResult {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        match event {
            TraceEvent::Departure(departure)
                if departure.message.letter() == 'm' && matches!(departure.to, Node::Client(_)) =>
            {
                self.closed.extend(departure.message.job());
            }
            TraceEvent::CallBegins(_) => self.calls += 1,
            TraceEvent::Confirmed { job, .. } => self.count += u32::from(self.closed.contains(job)),
            _ => {}
        }
    }
}

#[test]
fn restarted_server_closes_a_fax_only_after_its_own_call() {
    for policy in ["patent", "static-proxy", "ordered-list", "ranked"] {
        // The modem fails only until the fax has been handed over.
        let scenario = format!(
            "policy = '{policy}'\nlength = '1 h'\nservers.s = {{ count = 2, lines = 1 }}\n\
             clients.pc.server = 's1'\ndocuments.letter.pages = ['itu1', 'itu1', 'itu1', 'itu1']\n\
             traffic = [{{ at = '60 s' }}]\n\
             faults = [{{ part = 's1.modem', at = '50 s', repair-after = '30 s' }}, \
                       {{ part = 's1', at = '100 s', repair-after = '1 s' }}]\n"
        );
        let mut pages = PagesAfterResult::default();
        let [duplicates] = measure(&scenario, &mut pages, ["duplicates"]);
        assert_eq!((duplicates as u32, pages.calls), (1, 2), "{policy}");
        assert_eq!((pages.closed.len(), pages.count), (1, 0), "{policy}");
    }
}

#[test]
fn fax_that_queues_after_a_restart_waits_for_a_line_and_not_for_peers() {
    // The peer's small disk keeps most handovers waiting until the crash aborts them.
    let scenario = format!(
        "policy = 'ranked'\nlength = '3 h'\n{LETTER}servers.head = {{ lines = 2, disk = '1 GiB' }}\n\
         servers.branch = {{ lines = 2, disk = '1 MiB' }}\nclients.pc.server = 'head'\n\
         traffic = [{{ at = '1 min', batch = 100 }}]\n\
         faults = [{{ part = 'head', at = '5 min', repair-after = '1 min' }}]\n"
    );
    let [for_peers, for_line] =
        measure(&scenario, &mut (), ["outgoing.spent.peers", "outgoing.spent.line"]);
    assert!(for_peers < 1.0 && for_line > 60.0, "{for_peers} s for peers, {for_line} s for a line");
}

#[test]
fn fax_chooses_the_shortest_queue_only_once() {
    let scenario = format!(
        "policy = 'hardened'\nsettings.hardened.waits-at = 'shortest-queue'\nlength = '3 h'\n{LETTER}\
         lans = {{ east.rate = '1 Gbit/s', west.rate = '1 Gbit/s' }}\n\
         bridges.link = {{ joins = ['east', 'west'], rate = '100 Mbit/s', delay = '40 ms' }}\n\
         servers.head = {{ lan = 'east', lines = 12, disk = '20 GiB', imaging-rate = '400 Mbit/s' }}\n\
         servers.branch = {{ lan = 'west', lines = 2, disk = '20 GiB', imaging-rate = '400 Mbit/s' }}\n\
         clients.pc.server = 'head'\ntraffic = [{{ at = '10 min', batch = 120 }}]\n"
    );
    let [delivered, takeovers] = measure(&scenario, &mut (), ["delivered", "takeovers"]);
    assert!(delivered as u32 == 120 && takeovers <= delivered, "{takeovers} takeovers");
}
