//! Who asks for faxes that are blocked is told how many calls hear busy, where callers dial again.

use super::Place;

/// A call of ten minutes, and one that comes a minute later, again after four minutes and after eight.
const TWO_CALLERS: &str = r#"
rules = "conventional"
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
fn a_plan_names_the_measure_of_calls() {
    let place = Place::new(TWO_CALLERS);
    let plan = ["plan", "office.toml", "--choose", "fax.lines=1..2", "--target"];
    let with = |target| place.run(plan.into_iter().chain([target])).fine();
    let said = "\nCallers redial: with fax.lines = 1, 75.0 % of calls get a busy signal, 3 of 4 per run. \
                To limit busy signals, use --target \"calls.busy < 60 %\".\n";
    let text = with("blocked < 60 %");
    assert!(text.contains(said), "{text}");
    let text = with("calls.busy < 60 %");
    assert!(text.starts_with("fax.lines = 2 ") && !text.contains("Callers"), "{text}");
    let text = with("in.blocked < 60 %");
    assert!(text.contains(" --target \"in.calls.busy < 60 %\"."), "{text}");
    let never_again = [plan.as_slice(), &["blocked < 60 %", "--set", "in.redials=0"]].concat();
    let text = place.run(never_again).fine();
    assert!(!text.contains("Callers"), "{text}");
}

#[test]
fn a_comparison_and_a_check_tell_of_calls() {
    let place = Place::new(&format!("{TWO_CALLERS}[[expect]]\nthat = \"blocked < 60 %\"\n"));
    let compare = ["compare", "office.toml", "--rules", "conventional", "--replications", "2"];
    let compare = compare.into_iter().chain(["--vary", "fax.lines=1,2", "--metric", "blocked"]);
    let said = "Callers retry, so blocked counts only those who give up; 0.0 % to 75.0 % of \
                calls get a busy signal (see --metric calls.busy)\n";
    let text = place.run(compare).fine();
    assert!(text.ends_with(said), "{text}");
    let text = place.run(["test", "office.toml"]).fine();
    let said = ": 50 %; 75.0 % of calls get a busy signal, 3 of 4 per run (calls.busy)\n";
    assert!(text.contains(said), "{text}");
}

#[test]
fn formulas_know_the_channels_of_a_trunk() {
    let site = TWO_CALLERS.replace("at = [\"2 h\", \"121 min\"]", "rate = \"60 /h\"");
    let place = Place::new(&format!("{site}[trunks.sip]\nchannels = 30\n"));
    let plan = ["plan", "office.toml", "--choose", "sip.channels=16..20", "--target"];
    let less = ["calls.busy < 90 %", "--set", "fax.lines=99", "--replications", "10"];
    let text = place.run(plan.into_iter().chain(less)).fine();
    assert!(text.contains("\nErlang B, all traffic of sip "), "{text}");
    assert!(text.contains(" channels\n") && !text.contains(" lines\n"), "{text}");
}
