//! The services for recipients in patent paragraph \[0007\], under every policy: an image is scaled
//! for the display or printer that requests it, and a client can poll for incoming faxes.

use faxsim::ids::ServerId;
use faxsim::protocol::Node;
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation::{self, Departure, Observer, TraceEvent};
use faxsim::systems;
use faxsim::units::{Span, Time};

const IMAGE_AT_HELPER: &str = include_str!("scenarios/services/display-at-helper.toml");

fn load_scenario(text: &str, set: &[&str]) -> Scenario {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("services.toml", text, &Overrides { seed: None, set });
    loaded.unwrap_or_else(|error| panic!("{error}")).scenario
}

/// Records what a terminal observes about its only document.
#[derive(Default)]
struct ReaderLog {
    /// When the terminal learned that the document had arrived.
    notified_at: Option<Time>,
    /// The time from the terminal's request until the image was displayed.
    display_time: Option<Span>,
    duplicates: u64,
    accepted_at: Option<Time>,
    searches: Vec<Time>,
    /// The time and sender of each arrival notification (**e**).
    notifications: Vec<(Time, Node)>,
}

impl Observer for ReaderLog {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match event {
            TraceEvent::Result(..) => self.notified_at = Some(now),
            TraceEvent::Shown(span) => self.display_time = Some(*span),
            TraceEvent::Doubled(_) => self.duplicates += 1,
            TraceEvent::Accepted { .. } => self.accepted_at = Some(now),
            TraceEvent::Departure(Departure { from, message, .. }) => match message.letter() {
                'S' => self.searches.push(now),
                'e' => self.notifications.push((now, *from)),
                _ => {}
            },
            _ => {}
        }
    }
}

fn simulate(policy: &str, set: &[&str]) -> ReaderLog {
    simulate_text(IMAGE_AT_HELPER, policy, set)
}

fn simulate_text(text: &str, policy: &str, set: &[&str]) -> ReaderLog {
    let policy = format!("rules={policy}");
    let set: Vec<_> = [&policy[..]].iter().chain(set).copied().collect();
    let scenario = load_scenario(text, &set);
    let mut reader = ReaderLog::default();
    simulation::run(&scenario, &mut reader, &mut |_| true).expect("the run is not cancelled");
    assert_eq!(reader.duplicates, 0, "{set:?}");
    reader
}

/// Enough disk space for the whole document, so that a conventional server can receive it too.
const ENOUGH_SPACE: &str = "server14.storage=256 KiB";

#[test]
fn display_is_served_faster_than_printer_under_every_policy() {
    for system in systems::BUILT_IN_POLICIES {
        for storage in ["server14.storage=64 KiB", ENOUGH_SPACE] {
            // The other policies cannot move an incoming document to another server's disk.
            if storage != ENOUGH_SPACE && !["seed", "hardened", "ideal-pool"].contains(&system.name)
            {
                continue;
            }
            let display_time = |resolution: &str| {
                let set = [storage, &format!("pc52.resolution={resolution}")];
                simulate(system.name, &set)
                    .display_time
                    .unwrap_or_else(|| panic!("{} {set:?}", system.name))
            };
            let [display, unscaled, printer] =
                ["72 dpi", "203x98 dpi", "300 dpi"].map(display_time);
            // Image processing at 2 Mbit/s takes 5.1 s for five pages of 256,608 octets, and just
            // as long for the display's smaller bitmap. The printer's bitmap is 4.5 times as large.
            let name = system.name;
            assert!(display < unscaled, "{name}: {display} and {unscaled}");
            assert!(
                display >= Span::from_millis(5_132) || name == "shared-queue",
                "{name}: {display}"
            );
            assert!(
                printer > unscaled * 4 && printer < unscaled * 5,
                "{name}: {printer}, {unscaled}"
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
        simulate_text(&custom, "seed", &set).display_time.expect("the document is displayed")
    };
    let chart = simulate("seed", &["pc52.resolution=300 dpi"])
        .display_time
        .expect("the document is displayed");
    assert_eq!(display_time(&[]), chart);
    // At twice the scan resolution, each pixel is scaled up half as much.
    let fine = display_time(&["letter.resolution=fine"]);
    let twice = fine * 2;
    assert!(twice > chart && twice < chart + Span::from_millis(20), "{fine} and {chart}");
}

#[test]
fn polling_client_gets_its_document_once_under_every_policy() {
    for system in systems::BUILT_IN_POLICIES {
        let name = system.name;
        let set = [ENOUGH_SPACE, "pc52.search-every=50 s", "length=19 min"];
        let reader = simulate(name, &set);
        assert!(reader.display_time.is_some(), "{name}");
        let servers = if name == "shared-queue" { 2 } else { 1 };
        assert_eq!(reader.searches.len(), 22 * servers, "{name}: a shared queue is polled too");
        // Servers that notify their clients do so without waiting to be polled.
        let without_polling =
            simulate(name, &set[..1]).notified_at.unwrap_or_else(|| panic!("{name}"));
        let notified_at = reader.notified_at.unwrap_or_else(|| panic!("{name}"));
        if name == "conventional" {
            let next = reader.searches.iter().find(|&&at| at > without_polling);
            let delay = notified_at.since(*next.expect("the terminal polls after the arrival"));
            assert!(delay < Span::from_millis(100), "{name}: notified {delay} after the poll");
        } else {
            assert_eq!(notified_at, without_polling, "{name}");
        }
    }
}

#[test]
fn terminal_also_polls_the_server_that_has_its_number() {
    let set = [ENOUGH_SPACE, "pc52.number=server15", "pc52.search-every=1 min", "length=20 min"];
    let reader = simulate("conventional", &set);
    assert!(reader.display_time.is_some());
    assert_eq!(reader.searches.len(), 2 * 20);
}

#[test]
fn polling_ignores_replicas_helper_copies_and_incomplete_documents() {
    // Calls arrive at server 14. The terminal's own server, 15, acts as helper or holds the
    // replicas.
    let set = [
        "pc52.server=server15",
        "pc52.number=server14",
        "pc52.search-every=20 s",
        "pc52.read-after=2 min",
    ];
    let copies = "settings.hardened.copies=2";
    let cases = [("seed", None), ("hardened", None), ("hardened", Some((ENOUGH_SPACE, copies)))];
    for (policy, mirrored) in cases {
        let extra_options = mirrored.into_iter().flat_map(|(storage, copies)| [storage, copies]);
        let reader =
            simulate(policy, &set.iter().copied().chain(extra_options).collect::<Vec<_>>());
        let accepted_at = reader.accepted_at.expect("the document is accepted");
        assert!(
            reader.notifications.len() > 4,
            "{policy}: notified immediately, and after each poll until displayed"
        );
        for (at, sender) in reader.notifications {
            assert!(
                at > accepted_at && sender == Node::Server(ServerId(0)),
                "{policy}: at {at:?} by {sender:?}"
            );
        }
    }
}
