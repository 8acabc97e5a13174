//! Faults that never happen, and trunks that do not act as expected.

use crate::cli::TestDir;
use crate::cli::output::{assert_message, observe, warnings};

const SITE: &str = "policy = 'conventional'\nlength = '1 h'\nservers.fax = { count = 2, lines = 24 }\n\
    documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
    traffic = [{ at = '10 min', batch = 60 }]\n";

#[test]
fn late_faults_and_bypassed_trunks_get_a_warning() {
    for (keys, names) in [
        ("faults = [{ part = 'fax1', at = '1 h' }]", ["fault1", "1 h"]),
        ("faults = [{ part = 'fax1', at = ['50 min', '2 h'] }]", ["fault1", "2 h"]),
        ("trunks.sip = { channels = 2, servers = ['fax1'] }", ["fax2", "`servers`"]),
    ] {
        let dir = TestDir::new(&format!("{SITE}{keys}"));
        let output = dir.faxsim("run office.toml --json --causes none");
        assert_message(&output.stderr, "note: ", &names);
        assert_message(warnings(&output.json())[0], "", &names);
    }
}

#[test]
fn faults_whose_trigger_is_not_reached_are_counted() {
    for (fault, count) in [
        ("part = 'fax1', before-output = 1", 0.0),
        ("part = 'fax1', before-output = 1000000", 1.0),
        ("part = 'fax1.hook', at = '1 min'", 0.0),
        ("part = 'fax1.hook', at = '59 min'", 1.0),
    ] {
        let dir = TestDir::new(&format!("{SITE}faults = [{{ {fault} }}]"));
        let results = observe(&dir, "office.toml");
        assert_eq!(results["metrics"]["untriggered_faults"], count, "{fault}");
    }
}

#[test]
fn a_limit_on_new_calls_is_named_as_the_bottleneck() {
    for (limit, is_bottleneck) in [(2, true), (1_000, false)] {
        let trunk = format!("trunks.sip = {{ channels = 24, max-calls-per-minute = {limit} }}");
        let output = TestDir::new(&format!("{SITE}{trunk}"))
            .faxsim("plan office.toml --replications 10 --json");
        assert_eq!(output.stdout.contains("call_rate_limit"), is_bottleneck, "{}", output.stdout);
    }
}
