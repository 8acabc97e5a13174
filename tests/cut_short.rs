//! Servers that stop in the middle of what they do, before one of their outputs.

use faxsim::record::Record;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Observer, TraceEvent};
use faxsim::units::Time;

/// Two servers; a client of one of them has a fax to send, and gets one.
const OFFICE: &str = r#"
length = "4 h"
rules = "hardened"

[lans.lan]
[servers.a]
lan = "lan"
lines = 2
[servers.b]
lan = "lan"
lines = 2
[terminals.pc]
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

/// What came of a run, and how often a server ran again.
fn run(faults: &str) -> (Record, usize) {
    struct Starts(usize);
    impl Observer for Starts {
        fn see(&mut self, _: Time, happening: &TraceEvent) {
            self.0 += usize::from(matches!(happening, TraceEvent::RunsAgain { .. }));
        }
    }
    let text = format!("{OFFICE}\n{faults}");
    let loaded = scenario::parse("office.toml", &text, &Overrides::default());
    let scenario = loaded.unwrap_or_else(|problem| panic!("{problem}")).scenario;
    let mut starts = Starts(0);
    let run = simulation::run(&scenario, &mut starts, &mut |_| true).expect("nobody stops it");
    (run.record(&scenario), starts.0)
}

fn stops(before: &str) -> String {
    format!("[[faults]]\npart = \"a\"\nbefore-output = {before}\nrepair-after = \"30 s\"")
}

#[test]
fn hardened_servers_lose_nothing_whatever_output_they_stop_before() {
    let mut doubled = Vec::new();
    for number in 1.. {
        let (record, starts) = run(&stops(&number.to_string()));
        assert_eq!(record.jobs().delivered, 2, "before output {number}");
        if record.doubled > 0 {
            doubled.push(number);
        }
        if starts == 0 {
            assert!(number > 20, "the server does more than {number} things");
            break;
        }
        assert_eq!(starts, 1);
    }
    // A caller whose last page is stored, and who does not hear that any more, sends its document again.
    assert!(matches!(doubled[..], [one, other] if one + 1 == other), "{doubled:?}");
}

#[test]
fn a_server_can_stop_before_each_of_its_outputs_in_turn() {
    let (record, starts) = run(&stops("[3, 2, 1, 4, 5, 6, 7, 8]"));
    assert_eq!((record.jobs().delivered, record.doubled, starts), (2, 0, 8));
}

#[test]
fn only_a_whole_server_stops_so() {
    let text = format!("{OFFICE}\n[[faults]]\npart = \"a.unit\"\nbefore-output = 3");
    let problem = scenario::parse("office.toml", &text, &Overrides::default()).unwrap_err();
    assert!(problem.to_string().contains("applies only to a whole server"), "{problem}");
}
