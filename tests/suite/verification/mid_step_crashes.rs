//! Tests of servers that crash in the middle of a step. In a step, a server handles one input and
//! produces any number of outputs, such as messages to send. The fault key `before-output = N`
//! crashes a server just before its Nth output of the run.

use faxsim::record::Record;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Observer, TraceEvent};
use faxsim::units::Time;

/// Two servers. A client of one of them sends one fax and receives another.
const OFFICE: &str = r#"
length = "4 h"
policy = "hardened"

[lans.lan]
[servers.a]
lan = "lan"
lines = 2
[servers.b]
lan = "lan"
lines = 2
[clients.pc]
lan = "lan"
server = "a"
read-after = "1 min"
[facsimiles.fax]
lines = 4
[documents.letter]
pages = ["itu1", "itu1"]

[[traffic]]
name = "out"
from = "pc"
to = "fax"
documents = "letter"
at = "1 min"

[[traffic]]
name = "in"
from = "fax"
to = "pc"
documents = "letter"
at = "2 min"
"#;

/// Runs [`OFFICE`] with `faults` appended. Returns the record and the number of server restarts.
fn run(faults: &str) -> (Record, usize) {
    struct RestartCounter(usize);
    impl Observer for RestartCounter {
        fn see(&mut self, _: Time, event: &TraceEvent) {
            self.0 += usize::from(matches!(event, TraceEvent::RunsAgain { .. }));
        }
    }
    let text = format!("{OFFICE}\n{faults}");
    let loaded = scenario::parse("office.toml", &text, &Overrides::default());
    let scenario = loaded.unwrap_or_else(|error| panic!("{error}")).scenario;
    let mut restarts = RestartCounter(0);
    let run =
        simulation::run(&scenario, &mut restarts, &mut |_| true).expect("the run is not cancelled");
    (run.results(&scenario).record, restarts.0)
}

/// Returns the TOML of a fault that crashes server `a` for 30 s before each of the given outputs.
/// `outputs` is one output number or a TOML array of them.
fn crash_before(outputs: &str) -> String {
    format!("[[faults]]\npart = \"a\"\nbefore-output = {outputs}\nrepair-after = \"30 s\"")
}

#[test]
fn hardened_loses_nothing_at_any_crash_point() {
    let mut crash_points_with_duplicates = Vec::new();
    for output_number in 1.. {
        let (record, restarts) = run(&crash_before(&output_number.to_string()));
        assert_eq!(record.jobs().delivered, 2, "before output {output_number}");
        if record.duplicates > 0 {
            crash_points_with_duplicates.push(output_number);
        }
        // If the server did not crash, then `output_number` is beyond its last output, and every
        // crash point has been tried.
        if restarts == 0 {
            assert!(output_number > 20, "the server has only {output_number} outputs");
            break;
        }
        assert_eq!(restarts, 1);
    }
    // If the last page is stored but the caller never gets the confirmation, the caller sends the
    // document again. Exactly two consecutive crash points have this effect.
    assert!(
        matches!(crash_points_with_duplicates[..], [first, second] if first + 1 == second),
        "{crash_points_with_duplicates:?}"
    );
}

#[test]
fn server_can_crash_before_each_listed_output() {
    let (record, restarts) = run(&crash_before("[3, 2, 1, 4, 5, 6, 7, 8]"));
    // Both faxes are delivered, none twice, and the server restarts once per listed output.
    assert_eq!((record.jobs().delivered, record.duplicates, restarts), (2, 0, 8));
}

#[test]
fn before_output_is_rejected_for_server_components() {
    let text = format!("{OFFICE}\n[[faults]]\npart = \"a.modem\"\nbefore-output = 3");
    let error = scenario::parse("office.toml", &text, &Overrides::default()).unwrap_err();
    assert!(error.to_string().contains("applies only to a whole server"), "{error}");
}
