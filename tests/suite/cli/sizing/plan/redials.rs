//! Tests that output about `blocked` also reports `calls.busy` when callers redial. `blocked` is
//! the fraction of faxes that never get through, and `calls.busy` is the fraction of call attempts
//! that get a busy signal. Redials make the two differ. Also tests the Erlang B sizing of a trunk.

use crate::cli::TestDir;

/// One call holds the only line for ten minutes. A second caller dials one minute into that call,
/// and redials twice, at intervals of four minutes.
const TWO_CALLERS: &str = r#"
policy = "conventional"
length = "4 h"
[servers.fax]
[documents.letter]
pages = ["itu1"]
holding-time = "10 min"
[[traffic]]
name = "in"
from = "remote"
at = ["2 h", "121 min"]
redials = 2
redial-after = "4 min"
"#;

#[test]
fn plan_suggests_calls_busy_when_callers_redial() {
    let dir = TestDir::new(TWO_CALLERS).with_details();
    let plan = ["plan", "office.toml", "--choose", "fax.lines=1..2", "--target"];
    let plan_for = |target| dir.run(plan.into_iter().chain([target])).expect_success();
    let expected = "75 % of calls get a busy signal (`calls.busy`).";
    let text = plan_for("blocked < 60 %");
    assert!(text.contains(expected), "{text}");
    let text = plan_for("calls.busy < 60 %");
    assert!(text.starts_with("fax.lines = 2 ") && !text.contains("callers redial"), "{text}");
    // The prefix `in` restricts a metric to the traffic source of that name.
    let text = plan_for("in.blocked < 60 %");
    assert!(text.contains("(`in.calls.busy`)"), "{text}");
    let no_redials = [plan.as_slice(), &["blocked < 60 %", "--set", "in.redials=0"]].concat();
    let text = dir.run(no_redials).expect_success();
    assert!(!text.contains("callers redial"), "{text}");
}

#[test]
fn compare_and_test_report_busy_calls() {
    let dir = TestDir::new(&format!("{TWO_CALLERS}[[expect]]\nthat = \"blocked < 60 %\"\n"))
        .with_details();
    let compare = ["compare", "office.toml", "--policy", "conventional", "--replications", "2"];
    let compare = compare.into_iter().chain(["--vary", "fax.lines=1,2", "--metric", "blocked"]);
    // With one line, three of four calls get a busy signal.
    let compared = dir.run(compare).expect_success();
    let tested = dir.run(["test", "office.toml"]).expect_success();
    for text in [compared, tested] {
        assert!(text.contains("75.0 %") && text.contains("calls.busy"), "{text}");
    }
}

#[test]
fn erlang_formula_sizes_trunk_channels() {
    let site = TWO_CALLERS.replace("at = [\"2 h\", \"121 min\"]", "rate = \"60 /h\"");
    let dir = TestDir::new(&format!("{site}[trunks.sip]\nchannels = 30\n")).with_details();
    let plan = ["plan", "office.toml", "--choose", "sip.channels=16..20", "--target"];
    let options = ["calls.busy < 90 %", "--set", "fax.lines=99", "--replications", "10"];
    let text = dir.run(plan.into_iter().chain(options)).expect_success();
    // 10 erlangs on 2 channels block 82 % of the calls, and on 1 channel 91 %.
    assert!(text.replace('\n', " ").contains("Erlang B gives 2 channels"), "{text}");
}
