//! Tests of the services for recipients in patent paragraph \[0007\]: an image is scaled for the
//! display or printer that requests it, and a client can poll for incoming faxes. The key
//! `search-every` sets the polling interval.

use faxsim::ids::ServerId;
use faxsim::protocol::Node;
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, Departure, Observer, TraceEvent};
use faxsim::units::{Span, Time};

/// A scenario with one incoming fax of five pages for client `pc52`. Server 14 answers the call
/// but runs out of disk space, so the fax is stored by a helper: its peer, server 15.
const IMAGE_AT_HELPER: &str = include_str!("../../scenarios/services/display-at-helper.toml");

fn load_scenario(text: &str, set: &[&str]) -> Scenario {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("services.toml", text, &Overrides { seed: None, set });
    loaded.unwrap_or_else(|error| panic!("{error}")).scenario
}

/// Records the events that concern the scenario's only fax and its client.
#[derive(Default)]
struct ClientLog {
    /// When the client learned that the document had arrived.
    notified_at: Option<Time>,
    /// The time from the client's request until the image was displayed.
    display_time: Option<Span>,
    duplicates: u64,
    /// When the servers accepted responsibility for the document.
    accepted_at: Option<Time>,
    /// When the client polled a server for incoming faxes (message **S**).
    polls: Vec<Time>,
    /// The time and sender of each arrival notification (**e**).
    notifications: Vec<(Time, Node)>,
}

impl Observer for ClientLog {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match event {
            TraceEvent::Result(..) => self.notified_at = Some(now),
            TraceEvent::Shown(span) => self.display_time = Some(*span),
            TraceEvent::Duplicated(_) => self.duplicates += 1,
            TraceEvent::Accepted { .. } => self.accepted_at = Some(now),
            TraceEvent::Departure(Departure { from, message, .. }) => match message.letter() {
                'S' => self.polls.push(now),
                'e' => self.notifications.push((now, *from)),
                _ => {}
            },
            _ => {}
        }
    }
}

/// Runs [`IMAGE_AT_HELPER`] under `policy` with the `--set` options in `set`.
fn simulate(policy: &str, set: &[&str]) -> ClientLog {
    simulate_text(IMAGE_AT_HELPER, policy, set)
}

/// Like [`simulate`], but runs the scenario `text`. Asserts that the client gets no duplicate.
fn simulate_text(text: &str, policy: &str, set: &[&str]) -> ClientLog {
    let policy = format!("policy={policy}");
    let set: Vec<_> = [&policy[..]].iter().chain(set).copied().collect();
    let scenario = load_scenario(text, &set);
    let mut log = ClientLog::default();
    simulation::run(&scenario, &mut log, &mut |_| true).expect("the run is not cancelled");
    assert_eq!(log.duplicates, 0, "{set:?}");
    log
}

/// Gives server 14 enough disk space for the whole document, so that it needs no helper.
const ENOUGH_SPACE: &str = "server14.disk=256 KiB";

#[test]
fn display_is_served_faster_than_printer_under_every_policy() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        for disk in ["server14.disk=64 KiB", ENOUGH_SPACE] {
            // Only the policies listed here can move an incoming document to another server's disk,
            // so the others need enough space.
            if disk != ENOUGH_SPACE
                && !["patent", "hardened", "ideal-pool"].contains(&built_in.name)
            {
                continue;
            }
            let display_time = |resolution: &str| {
                let set = [disk, &format!("pc52.resolution={resolution}")];
                simulate(built_in.name, &set)
                    .display_time
                    .unwrap_or_else(|| panic!("{} {set:?}", built_in.name))
            };
            let [for_display, unscaled, for_printer] =
                ["72 dpi", "203x98 dpi", "300 dpi"].map(display_time);
            // Image processing runs at 2 Mbit/s, so the five unscaled pages of 256,608 bytes take
            // 5.132 s. Scaling them down for the display takes no less processing, but the smaller
            // bitmap reaches the client sooner. The printer's bitmap is 4.5 times as large as the
            // unscaled one.
            let name = built_in.name;
            assert!(for_display < unscaled, "{name}: {for_display} and {unscaled}");
            assert!(
                for_display >= Span::from_millis(5_132) || name == "shared-queue",
                "{name}: {for_display}"
            );
            assert!(
                for_printer > unscaled * 4 && for_printer < unscaled * 5,
                "{name}: {for_printer}, {unscaled}"
            );
        }
    }
}

#[test]
fn custom_page_kind_is_scaled_by_document_resolution() {
    // ITU chart 1 at standard resolution, under another name.
    let form = "[pages.form]\nraw = \"256608 B\"\nmh = \"18739 B\"\nmr = \"16345 B\"\n\
                mmr = \"12016 B\"\n";
    let custom = format!("{}\n{form}", IMAGE_AT_HELPER.replace("itu1", "form"));
    let display_time = |extra_options: &[&str]| {
        let set: Vec<_> =
            ["pc52.resolution=300 dpi"].iter().chain(extra_options).copied().collect();
        simulate_text(&custom, "patent", &set).display_time.expect("the document is displayed")
    };
    let itu_chart_time = simulate("patent", &["pc52.resolution=300 dpi"])
        .display_time
        .expect("the document is displayed");
    assert_eq!(display_time(&[]), itu_chart_time);
    // At fine resolution, the same bitmap has twice as many scan lines per inch. Scaled to 300 dpi
    // it is therefore only half as large, and is displayed in about half the time.
    let fine_time = display_time(&["letter.resolution=fine"]);
    let twice_fine_time = fine_time * 2;
    assert!(
        twice_fine_time > itu_chart_time
            && twice_fine_time < itu_chart_time + Span::from_millis(20),
        "{fine_time} and {itu_chart_time}"
    );
}

#[test]
fn polling_client_gets_its_document_once_under_every_policy() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let name = built_in.name;
        let set = [ENOUGH_SPACE, "pc52.search-every=50 s", "length=19 min"];
        let log = simulate(name, &set);
        assert!(log.display_time.is_some(), "{name}");
        // In 19 minutes, the client polls 22 times.
        let polled_nodes = if name == "shared-queue" { 2 } else { 1 };
        assert_eq!(log.polls.len(), 22 * polled_nodes, "{name}: a shared queue is polled too");
        // A conventional server reports the fax only in reply to the next poll. Under the other
        // policies, polling does not change the time at which the client is notified.
        let notified_without_polling =
            simulate(name, &set[..1]).notified_at.unwrap_or_else(|| panic!("{name}"));
        let notified_at = log.notified_at.unwrap_or_else(|| panic!("{name}"));
        if name == "conventional" {
            let next_poll = log.polls.iter().find(|&&at| at > notified_without_polling);
            let delay = notified_at.since(*next_poll.expect("the client polls after the arrival"));
            assert!(delay < Span::from_millis(100), "{name}: notified {delay} after the poll");
        } else {
            assert_eq!(notified_at, notified_without_polling, "{name}");
        }
    }
}

#[test]
fn client_also_polls_the_server_that_answers_its_fax_number() {
    let set = [ENOUGH_SPACE, "pc52.number=server15", "pc52.search-every=1 min", "length=20 min"];
    let log = simulate("conventional", &set);
    assert!(log.display_time.is_some());
    // The client polls both servers once a minute.
    assert_eq!(log.polls.len(), 2 * 20);
}

#[test]
fn polling_ignores_replicas_helper_copies_and_incomplete_documents() {
    // Calls arrive at server 14, which is `ServerId(0)`. The client's own server, 15, acts as
    // helper or holds the replicas. Both servers are polled, but only server 14 may report the fax,
    // and only after accepting all of it.
    let set = [
        "pc52.server=server15",
        "pc52.number=server14",
        "pc52.search-every=20 s",
        "pc52.read-after=2 min",
    ];
    let copies = "settings.hardened.copies=2";
    let cases = [("patent", None), ("hardened", None), ("hardened", Some((ENOUGH_SPACE, copies)))];
    for (policy, replication_options) in cases {
        let extra_options =
            replication_options.into_iter().flat_map(|(disk, copies)| [disk, copies]);
        let log = simulate(policy, &set.iter().copied().chain(extra_options).collect::<Vec<_>>());
        let accepted_at = log.accepted_at.expect("the document is accepted");
        assert!(
            log.notifications.len() > 4,
            "{policy}: notified immediately, and after each poll until displayed"
        );
        for (at, sender) in log.notifications {
            assert!(
                at > accepted_at && sender == Node::Server(ServerId(0)),
                "{policy}: at {at:?} by {sender:?}"
            );
        }
    }
}
