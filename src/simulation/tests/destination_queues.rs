//! Tests of faxes queued for a number that the server is already calling.

use super::{FAX, OUTGOING_JOB, S14, ScriptedRun, network_with};
use crate::base::ids::JobId;
use crate::protocol::{CallEnd, Input, Output, Part};

/// A second fax to the same number, which expires after 20 s.
const EXPIRING_JOB: JobId = JobId(3);
const TRAFFIC: &str = r#"
[[traffic]]
from = "pc52"
to = "fax57"
documents = "letter"
at = "10 s"
expires-after = "31 s"
"#;

#[test]
fn node_is_notified_of_the_idle_line_after_an_expired_fax_is_skipped() {
    // The destination has one line, so the second fax queues behind the call of the first. It has
    // expired when its turn comes.
    let scenario = network_with(&["facsimiles.fax57.lines=1"], TRAFFIC);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(40);
    script.execute(S14, Output::Dial { job: OUTGOING_JOB, to: FAX });
    script.execute(S14, Output::Dial { job: EXPIRING_JOB, to: FAX });
    script.inputs.clear();
    script.run_until(300);
    let expired_dial_ended =
        (S14, Input::CallEnded { job: EXPIRING_JOB, end: CallEnd::NotDialled });
    let next_input = script.inputs.iter().skip_while(|input| **input != expired_dial_ended).nth(1);
    assert_eq!(next_input, Some(&(S14, Input::Usable(Part::Line))), "{:?}", script.inputs);
}
