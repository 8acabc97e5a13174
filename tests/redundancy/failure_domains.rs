//! Failure domains, whose parts fail and are repaired at the same instants.

use std::collections::BTreeMap;

use faxsim::scenario::Part;
use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::Time;

use super::{POLICIES, metric, parse, run_with};

const SITE: &str = "length = '2 d'\n[servers.east]\ncount = 2\n[servers.west]\n\
    [trunks.sip]\nchannels = 4\n[[traffic]]\nrate = '5 /h'\n\
    [failure-domains.dc]\nparts = ['queue', 'east', 'sip', 'east.storage']\n";

const RANDOM: &str = "mean-time-to-failure = '3 h'\nmean-time-to-repair = '30 min'\n";

/// The instants at which each part fails or is repaired.
#[derive(Default)]
struct Changes(BTreeMap<Part, Vec<Time>>);

impl Observer for Changes {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::FaultBegins { part, .. } | TraceEvent::Repaired { part, .. } = event {
            self.0.entry(*part).or_default().push(now);
        }
    }
}

#[test]
fn all_parts_fail_and_return_together_with_one_crew() {
    let between = "between = ['1 h', '9 h']\nrepair-after = '1 h'\n";
    for (rules, schedule) in POLICIES.into_iter().flat_map(|it| [(it, RANDOM), (it, between)]) {
        let text = format!(
            "rules = '{rules}'\nrepair-crews = 1\n{SITE}[[faults]]\npart = 'dc'\n{schedule}"
        );
        let mut changes = Changes::default();
        run_with(&text, &[], &mut changes);
        let instants: Vec<_> = changes.0.into_values().collect();
        assert_eq!(instants.len(), 5 + usize::from(rules == "shared-queue"), "{rules}");
        assert!(instants[0].len() >= 2 && instants.iter().all(|it| *it == instants[0]), "{rules}");
    }
}

#[test]
fn domain_has_the_availability_of_one_part() {
    let text = format!("rules = 'conventional'\n{SITE}[[faults]]\npart = 'dc'\n{RANDOM}");
    let results = run_with(&text, &["length=300 d", "load=0"], &mut ());
    assert!((metric(&results, "east2.running") - 6.0 / 7.0).abs() < 0.015);
}

/// The trunk's failure drops a call, and the dispatcher must not move that fax before it knows.
#[test]
fn ideal_pool_leaks_nothing_when_a_trunk_fails_with_its_server() {
    let text = "rules = 'ideal-pool'\nlength = '2 h'\n[servers.a]\n[servers.b]\n\
        [trunks.sip]\nchannels = 2\nservers = ['a']\n[terminals.pc]\nserver = 'a'\n\
        [documents.long]\npages = ['itu1', 'itu1', 'itu1', 'itu1']\n\
        [[traffic]]\nfrom = 'remote'\nat = '10 s'\n\
        [failure-domains.dc]\nparts = ['sip', 'a']\n\
        [[faults]]\npart = 'dc'\nat = '1 min'\nrepair-after = '37 s'\n";
    for seconds in (15..70).step_by(5) {
        let scenario = parse(text, &[&format!("faults.1.at={seconds} s")]).unwrap().scenario;
        let result = faxsim::verify::fuzz::trial::run_full_length(&scenario);
        assert!(result.broken.is_none(), "{seconds} s: {:?}", result.broken);
    }
}

#[test]
fn all_keys_round_trip_through_explain() {
    let text = format!(
        "{SITE}[[faults]]\npart = 'dc'\n{RANDOM}\
         [servers.spare]\nstandby-for = 'east'\nswitchover-time = '5 min'\n\
         [hunt-groups.main]\nservers = ['east', 'west']\nrouting = 'weighted'\n\
         weights = [1, 2, 3]\noverflow = false\nhealth-check-delay = '1 min'\n\
         return-delay = '9 s'\n[terminals.office]\nserver = 'west'\nnumber = 'main'\n"
    );
    let loaded = parse(&text, &[]).unwrap();
    let explained = parse(&loaded.explain(), &[]).unwrap().scenario;
    assert_eq!(explained.settings, loaded.scenario.settings);
    assert_eq!(explained.faults, loaded.scenario.faults);
}
