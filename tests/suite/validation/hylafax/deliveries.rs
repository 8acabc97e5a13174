//! The deliveries of a run with several servers, as recorded and as simulated.
//!
//! Each fax of such a run has a number of its own, which identifies it on any server.

use std::ffi::OsStr;
use std::path::Path;

use serde_json::Value as Json;

use super::experiment::{read, rows};
use crate::support::programs;

/// A longer delay in the rig's timer shows that it lacked CPU time. This was set before the runs.
pub(super) const MAX_RIG_DELAY_SECONDS: f64 = 0.5;

/// A call that delivered a fax. Times are in seconds from the start.
pub(super) struct Delivery {
    pub(super) number: String,
    pub(super) server: &'static str,
    pub(super) dial: f64,
    pub(super) hang_up: f64,
}

/// Returns the time of the last `event` whose row ends with `subject`.
pub(super) fn time_of_last(events: &str, event: &str, subject: &str) -> f64 {
    let matches = rows(events).filter(|row| row[1] == event && row.ends_with(&[subject]));
    matches.last().unwrap()[0].parse().unwrap()
}

/// Returns the longest delay of the rig's timer, in seconds.
pub(super) fn longest_rig_delay(events: &str) -> f64 {
    let stop = rows(events).find(|row| row[1] == "stop").unwrap();
    stop[3].parse().unwrap()
}

/// Reads the deliveries from the servers' logs, and their times from the exchange's.
pub(super) fn read_recording(folder: &Path, servers: &[&'static str]) -> Vec<Delivery> {
    let events = read(&folder.join("events.tsv"));
    let mut deliveries = Vec::new();
    for &server in servers {
        let log = read(&folder.join(server).join("xferfaxlog"));
        for row in rows(&log).filter(|row| row[1] == "SEND" && row[13] == "\"\"") {
            let number = row[7].trim_matches('"');
            deliveries.push(Delivery {
                number: number.to_owned(),
                server,
                dial: time_of_last(&events, "dial", number),
                hang_up: time_of_last(&events, "end", number),
            });
        }
    }
    deliveries
}

/// Simulates `scenario` with the further `options`, and returns its Chrome trace.
pub(super) fn simulate(scenario: &Path, options: &[impl AsRef<OsStr>]) -> String {
    let mut faxsim = programs::faxsim();
    faxsim.arg("trace").arg(scenario).args(["--format", "chrome"]);
    let output = faxsim.args(options).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// Reads the deliveries in a Chrome trace, which has one event per line. `servers` are in the order
/// of the scenario, which is that of the trace's process IDs.
pub(super) fn read_trace(trace: &str, servers: &[&'static str]) -> Vec<Delivery> {
    let mut deliveries = Vec::new();
    for event in trace.lines().filter(|event| event.contains(r#""ph":"X""#)) {
        let span: Json = serde_json::from_str(event.trim_end_matches(',')).unwrap();
        if span["args"]["end"] == "complete" {
            let [dial, duration] = ["ts", "dur"].map(|key| span[key].as_f64().unwrap() / 1e6);
            let machine = span["args"]["facsimile"].as_str().unwrap();
            let process = usize::try_from(span["pid"].as_u64().unwrap()).unwrap();
            deliveries.push(Delivery {
                number: machine.trim_start_matches('n').to_owned(),
                server: servers[process - 1],
                dial,
                hang_up: dial + duration,
            });
        }
    }
    deliveries
}

/// Removes the delivery to `number`, if there is one. A duplicate fails the test.
pub(super) fn take_delivery(deliveries: &mut Vec<Delivery>, number: &str) -> Option<Delivery> {
    let index = deliveries.iter().position(|delivery| delivery.number == number)?;
    let delivery = deliveries.remove(index);
    assert!(deliveries.iter().all(|other| other.number != number), "{number} got a duplicate");
    Some(delivery)
}
