//! Compares transfers on a loaded LAN with the Linux TCP transfers that are recorded in `tests/references/lan`.

use std::fmt::Write as _;

use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::Time;
use serde::Deserialize;

use crate::simulation::redundancy::run_with;
use crate::support::doc_figures;

/// A prediction must be within this factor of the median of the recorded times.
const MAX_FACTOR: f64 = 2.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum QueuePlace {
    Sender,
    Router,
}

#[derive(Deserialize)]
struct RecordedTransfer {
    queue: QueuePlace,
    rate_bit_s: u64,
    load: f64,
    bytes: u64,
    seconds: f64,
}

/// The conditions of a transfer.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Case {
    bits_per_second: u64,
    load: f64,
    bytes: u64,
}

impl RecordedTransfer {
    const fn case(&self) -> Case {
        Case { bits_per_second: self.rate_bit_s, load: self.load, bytes: self.bytes }
    }
}

struct Recording(Vec<RecordedTransfer>);

impl Recording {
    fn read() -> Self {
        let text = include_str!("../../references/lan/transfers.csv");
        Self(csv::Reader::from_reader(text.as_bytes()).deserialize().map(Result::unwrap).collect())
    }

    fn cases(&self) -> Vec<Case> {
        let mut cases = Vec::new();
        for transfer in &self.0 {
            if !cases.contains(&transfer.case()) {
                cases.push(transfer.case());
            }
        }
        cases
    }

    fn median_seconds(&self, case: Case, queue: QueuePlace) -> f64 {
        let transfers = self.0.iter().filter(|it| it.case() == case && it.queue == queue);
        let mut times: Vec<_> = transfers.map(|transfer| transfer.seconds).collect();
        times.sort_by(f64::total_cmp);
        times[times.len() / 2]
    }
}

/// The time at which the server has the whole document.
#[derive(Default)]
struct UploadEnd(Option<Time>);

impl Observer for UploadEnd {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if matches!(event, TraceEvent::Accepted { .. }) {
            self.0.get_or_insert(now);
        }
    }
}

/// Returns the duration of a client's upload in a simulation with the default keys of a LAN.
fn predicted_seconds(Case { bits_per_second, load, bytes }: Case) -> f64 {
    let text = format!(
        "policy = 'conventional'\nlength = '1 h'\n[servers.fax]\n\
         [lans.office]\nrate = '{bits_per_second} bit/s'\nother-traffic = {load}\n\
         [pages.sheet]\nraw = '{bytes} B'\nmh = '1 kB'\nmr = '1 kB'\nmmr = '1 kB'\n\
         [documents.letter]\npages = ['sheet']\n[[traffic]]\nat = '10 s'"
    );
    let mut end = UploadEnd::default();
    run_with(&text, &[], &mut end);
    end.0.expect("the upload ends").as_secs_f64() - 10.0
}

/// With the queue at the sender, the other traffic keeps its share of the wire, as the model assumes.
#[test]
fn transfer_takes_as_long_as_tcp_beside_traffic_that_keeps_its_share() {
    let recording = Recording::read();
    assert!(recording.cases().iter().any(|case| case.load >= 0.95));
    for case in recording.cases() {
        let factor = predicted_seconds(case) / recording.median_seconds(case, QueuePlace::Sender);
        assert!((1.0 / MAX_FACTOR..=MAX_FACTOR).contains(&factor), "{case:?}: {factor}");
    }
}

/// In a router's queue, TCP displaces other traffic. The model has no such effect, and errs on the slow side.
#[test]
fn transfer_is_not_much_faster_than_tcp_that_displaces_other_traffic() {
    let recording = Recording::read();
    for case in recording.cases() {
        let factor = predicted_seconds(case) / recording.median_seconds(case, QueuePlace::Router);
        assert!(factor >= 1.0 / MAX_FACTOR, "{case:?}: {factor}");
    }
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "checks the docs"]
    fn published_transfers_on_a_loaded_lan() {
        let recording = Recording::read();
        let mut table =
        "| LAN | Size | Load | faxsim | Linux, queue at the sender | Linux, queue in a router |\n\
        |---|--:|--:|--:|--:|--:|\n"
            .to_owned();
        for case in recording.cases() {
            let Case { bits_per_second, load, bytes } = case;
            let _ = writeln!(
                table,
                "| {} | {} kB | {load} | {:.2} s | {:.2} s | {:.2} s |",
                faxsim::units::BitRate::new(bits_per_second),
                bytes / 1_000,
                predicted_seconds(case),
                recording.median_seconds(case, QueuePlace::Sender),
                recording.median_seconds(case, QueuePlace::Router)
            );
        }
        doc_figures::check_section("tests/references/lan/README.md", "loaded-lan", &table);
    }
}
