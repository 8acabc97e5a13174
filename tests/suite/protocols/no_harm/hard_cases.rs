//! Small sites that each show one way in which a policy could fail on a hard day.

use super::hard_days::Day;

const FORWARDING_POLICIES: [&str; 3] = ["static-proxy", "ordered-list", "ranked"];
const DIAGNOSING_POLICIES: [&str; 5] =
    ["patent", "hardened", "static-proxy", "ordered-list", "ranked"];

fn run(text: &str, policy: &str, settings: &[&str]) -> Day {
    Day::run(text, &[&[format!("policy={policy}").as_str()], settings].concat())
}

#[test]
fn two_servers_with_full_disks_do_not_wait_for_each_other() {
    let text = "length = '1 h'\n\
        servers.fax = { count = 2, disk = '400 KiB', low-water = '16 KiB' }\n\
        documents.letter.pages = ['itu1']\n\
        traffic = [{ from = 'clients1', at = '1 min' }, { from = 'clients2', at = '1 min' }]\n\
        faults = [{ part = 'fax.modem', at = '0 s', repair-after = '2 min' }]";
    for policy in FORWARDING_POLICIES {
        assert_eq!(run(text, policy, &[]).count("delivered"), 2, "{policy}");
    }
}

/// Four lines need a little under three hours for the faxes, which then expire.
#[test]
fn copies_of_forwarded_faxes_leave_no_line_idle() {
    let text = "length = '4 h'\nservers.fax = { count = 2, lines = 2 }\n\
        traffic = [{ from = 'clients1', at = '1 min', batch = 400 }, \
                   { from = 'clients2', at = '1 min', batch = 400 }]";
    let alone = run(text, "conventional", &[]).metric("delivered");
    for policy in FORWARDING_POLICIES {
        let day = run(text, policy, &[]);
        assert_eq!(day.unfinished(), 0, "{policy}");
        assert!(day.metric("delivered") >= 0.98 * alone, "{policy}");
    }
}

/// The second fax finds the only line busy, and the peer's disk is dead.
const PEER_WITH_DEAD_DISK: &str = "length = '4 h'\nservers.fax.count = 2\n\
    traffic = [{ from = 'clients1', at = ['10 min', '610 s'] }]\n\
    faults = [{ part = 'fax2.disk', at = '1 min', repair-after = '200 min' }]";

#[test]
fn peer_with_a_dead_disk_refuses_a_forwarded_fax() {
    for policy in FORWARDING_POLICIES {
        let day = run(PEER_WITH_DEAD_DISK, policy, &[]);
        assert_eq!((day.count("delivered"), day.harmed()), (2, 0), "{policy}");
    }
}

#[test]
fn expiry_aborts_a_handover_of_the_patent_that_has_not_arrived() {
    let day = run(PEER_WITH_DEAD_DISK, "patent", &[]);
    assert_eq!((day.count("delivered"), day.count("failed"), day.expired_dials), (1, 1, 0));
    let result_time = day.metric("outgoing.result_time.max");
    assert!((result_time - 3.0 * 3_600.0).abs() < 1.0, "{result_time}");
}

#[test]
fn fax_that_has_reached_its_peer_is_not_failed_during_the_call() {
    let text = "length = '1 h'\nservers.fax.count = 2\n\
        documents.letter = { pages = ['itu1'], holding-time = '25 min' }\n\
        traffic = [{ from = 'clients1', at = '2 min', expires-after = '1 min' }]\n\
        faults = [{ part = 'fax1.modem', at = '0 s' }]";
    for policy in DIAGNOSING_POLICIES {
        let day = run(text, policy, &[]);
        assert_eq!((day.count("delivered"), day.count("fax2.sent")), (1, 1), "{policy}");
        assert!(day.metric("outgoing.result_time.max") > 25.0 * 60.0, "{policy}");
    }
}

#[test]
fn slightly_slow_renderers_harm_no_fax() {
    let text = "length = '5 h'\nservers.fax = { count = 2, lines = 3 }\n\
        traffic = [{ stages = [{ at = '0 h', rate = '120 /h' }, { at = '4 h', rate = '0 /h' }] }]\n\
        faults = [{ part = 'fax.imaging', at = '0 h', slows-to = 0.9 }]";
    for policy in DIAGNOSING_POLICIES.into_iter().chain(["shared-queue", "ideal-pool"]) {
        let day = run(text, policy, &[]);
        assert_eq!((day.harmed(), day.count("takeovers.imaging")), (0, 0), "{policy}");
    }
}

/// Each page takes 51 s to render, and no peer is any faster.
#[test]
fn site_whose_renderers_are_all_slow_goes_on() {
    let text = "length = '1 h'\nservers.fax = { count = 2, lines = 3 }\n\
        documents.letter.pages = ['itu1']\n\
        traffic = [{ from = 'clients1', at = '2 min', batch = 10 }]\n\
        faults = [{ part = 'fax.imaging', at = '0 h', slows-to = 0.02 }]";
    for policy in DIAGNOSING_POLICIES.into_iter().chain(["shared-queue", "ideal-pool"]) {
        assert_eq!(run(text, policy, &[]).count("delivered"), 10, "{policy}");
    }
}

/// A fax takes `s1` 6.2 s to render, so it can do 585 an hour, and gets 900.
const OVERLOADED_RENDERER: &str = "equipment = '1993'\n\
    length = '2 h'\n\
    servers.s = { count = 3, lines = 24, disk = '10 GiB' }\nclients.pc.server = 's1'\n\
    documents.letter = { pages = ['itu1'], count = 3, resolution = 'fine' }\n\
    traffic = [{ stages = [{ at = '0 h', rate = '900 /h' }, { at = '1 h', rate = '0 /h' }] }]";

#[test]
fn overloaded_renderer_passes_on_what_it_cannot_render() {
    let alone = run(OVERLOADED_RENDERER, "conventional", &[]);
    let excess = alone.metric("offered") - 585.0;
    for policy in DIAGNOSING_POLICIES {
        let day = run(OVERLOADED_RENDERER, policy, &[]);
        let takeovers = day.metric("takeovers.imaging");
        assert!(takeovers > 0.95 * excess && takeovers < 1.3 * excess, "{policy}: {takeovers}");
        assert!(day.metric("outgoing.delivery_time.max") < 300.0, "{policy}");
    }
    assert!(alone.metric("outgoing.delivery_time.max") > 1_500.0);
}

#[test]
fn key_sets_the_time_beyond_which_rendering_is_slow() {
    let day = run(OVERLOADED_RENDERER, "patent", &["s1.slow-imaging-after='10 min'"]);
    let longest_time = day.metric("outgoing.delivery_time.max");
    assert!((600.0..900.0).contains(&longest_time), "{longest_time}");
}

#[test]
fn renderer_with_a_queue_asks_for_no_help_while_all_lines_are_busy() {
    let text = "length = '2 h'\nservers.fax = { count = 2, disk = '1 GiB' }\n\
        documents.letter.pages = ['itu1']\n\
        traffic = [{ from = 'clients1', at = '1 min', batch = 100 }]";
    for policy in DIAGNOSING_POLICIES {
        let day = run(text, policy, &[]);
        assert_eq!((day.count("delivered"), day.count("takeovers.imaging")), (100, 0), "{policy}");
    }
}

/// `fax1` needs 103 s for a page, and has eight idle lines. `fax2` has one line, and is done with a
/// fax in less than a minute.
#[test]
fn slow_worker_of_the_shared_queue_takes_one_fax_at_a_time() {
    let text = "equipment = '1993'\n\
        length = '1 h'\nservers.fax1.lines = 8\nservers.fax2.lines = 1\n\
        clients.pc.server = 'fax2'\ndocuments.letter.pages = ['itu1']\n\
        traffic = [{ at = '2 min', batch = 8 }]\n\
        faults = [{ part = 'fax1.imaging', at = '1 min', slows-to = 0.01 }]";
    let day = run(text, "shared-queue", &[]);
    assert_eq!(day.count("delivered"), 8);
    assert!((2..=3).contains(&day.count("fax1.sent")), "{}", day.count("fax1.sent"));
}

/// Each office can carry its own faxes. After the power cut, both have full disks.
#[test]
fn offices_on_a_thin_link_recover_from_a_power_cut() {
    let text = "equipment = '1993'\n\
        length = '16 h'\nlans.east = {}\nlans.west = {}\n\
        bridges.link = { joins = ['east', 'west'], rate = '128 kbit/s' }\n\
        servers.e = { lan = 'east', lines = 4, disk = '8 MiB' }\n\
        servers.w = { lan = 'west', lines = 4, disk = '8 MiB' }\n\
        failure-domains.power.parts = ['e', 'w']\n\
        traffic = [{ stages = [{ at = '0 h', rate = '400 /h' }, { at = '15 h', rate = '0 /h' }] }]\n\
        faults = [{ part = 'power', at = '1 h', repair-after = '2 h' }]";
    for policy in ["hardened", "ideal-pool"] {
        for seed in 1..=2 {
            let day = run(text, policy, &[&format!("seed={seed}")]);
            assert_eq!((day.harmed_new_faxes(), day.unfinished()), (0, 0), "{policy}, {seed}");
        }
    }
}

#[test]
fn saturated_link_with_heartbeats_is_fully_but_not_over_utilised() {
    let text = "length = '20 min'\nlans.east = {}\nlans.west = {}\n\
        bridges.link = { joins = ['east', 'west'], rate = '64 kbit/s' }\n\
        servers.e.lan = 'east'\nservers.w.lan = 'west'\n\
        clients.pc = { lan = 'east', server = 'w' }\ntraffic = [{ at = '0 s', batch = 100 }]";
    let utilisation = run(text, "hardened", &[]).metric("link.utilisation");
    assert!((0.99..=1.0).contains(&utilisation), "{utilisation}");
}

/// The queue's first confirmation is lost, and its server has space for only one fax.
#[test]
fn worker_of_the_shared_queue_asks_again_for_a_lost_confirmation() {
    let text = "length = '1 h'\n\
        servers.fax1 = { disk = '400 KiB', low-water = '16 KiB', lines = 1 }\n\
        servers.fax2.lines = 2\nclients.pc.server = 'fax1'\ndocuments.letter.pages = ['itu1']\n\
        traffic = [{ at = ['1 min', '10 min'] }]\n\
        disturbances = [{ from = 'queue', to = 'fax1', at = '1 min', for = '10 s' }]";
    assert_eq!(run(text, "shared-queue", &[]).count("delivered"), 2);
}
