//! Failure domains, whose parts fail and are repaired at the same instants.

use std::collections::BTreeMap;

use faxsim::ids::Part;
use faxsim::internals::verify::fuzz::plan::{BaseNetwork, FuzzPlan, PlanAction};
use faxsim::internals::verify::fuzz::trial;
use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::{Span, Time};

use super::{POLICIES, metric, parse, run_with};

const SITE: &str = "length = '2 d'\n[servers.east]\ncount = 2\n[servers.west]\n\
    [trunks.sip]\nchannels = 4\n[[traffic]]\nrate = '5 /h'\n\
    [failure-domains.dc]\nparts = ['queue', 'east', 'sip', 'east.disk']\n";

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
    for (policy, schedule) in POLICIES.into_iter().flat_map(|it| [(it, RANDOM), (it, between)]) {
        let text = format!(
            "policy = '{policy}'\nrepair-crews = 1\n{SITE}[[faults]]\npart = 'dc'\n{schedule}"
        );
        let mut changes = Changes::default();
        run_with(&text, &[], &mut changes);
        let instants: Vec<_> = changes.0.into_values().collect();
        assert_eq!(instants.len(), 5 + usize::from(policy == "shared-queue"), "{policy}");
        assert!(instants[0].len() >= 2 && instants.iter().all(|it| *it == instants[0]), "{policy}");
    }
}

#[test]
fn domain_has_the_availability_of_one_part() {
    let text = format!("policy = 'conventional'\n{SITE}[[faults]]\npart = 'dc'\n{RANDOM}");
    let results = run_with(&text, &["length=300 d", "load=0"], &mut ());
    assert!((metric(&results, "east2.running") - 6.0 / 7.0).abs() < 0.015);
}

/// The first parts to fail drop a call, and the dispatcher must not move its fax before it knows.
#[test]
fn ideal_pool_leaks_nothing_when_a_site_fails() {
    let two_sites = include_str!("../../../fixtures/networks/two-sites.toml");
    let network = BaseNetwork::new("site.toml", &parse(two_sites, &["policy=ideal-pool"]).unwrap());
    let actions = [
        "traffic at = '942 s', documents = 'drawing', from = 'far', to = 'pc-west', redial-after = '11 s'",
        "traffic at = '998 s', documents = 'drawing', from = 'pc-east', to = 'far'",
        "traffic at = '1013 s', documents = 'drawing', from = 'pc-east', to = 'far'",
        "traffic at = '1018 s', documents = 'letter', from = 'far', to = 'pc-east'",
        "set failure-domains.site.parts = ['link', 'sip-west', 'w1']",
        "fault part = 'site', at = '1011 s', repair-after = '37 s'",
    ];
    let actions = actions.map(|line| PlanAction::parse(line).unwrap()).to_vec();
    let plan = FuzzPlan { seed: 36, length: Span::from_secs(11 * 3_600), actions };
    let violation = trial::run_full_length(&network.apply_plan(&plan).unwrap()).broken;
    assert!(violation.is_none(), "{violation:?}");
}

/// Faxes wait for a channel when the trunk and their server are repaired at the same instant.
#[test]
fn server_that_returns_with_its_trunk_restarts_before_it_dials() {
    let shared_trunk = include_str!("../../../fixtures/networks/shared-trunk.toml");
    let network = BaseNetwork::new("site.toml", &parse(shared_trunk, &[]).unwrap());
    let actions = [
        "traffic at = '47 s', documents = 'drawing', from = 'pc2', to = 'far'",
        "traffic at = '48 s', documents = 'letter', from = 'pc1', to = ['far']",
        "traffic at = '65 s', documents = 'drawing', from = 'pc2', to = 'far'",
        "traffic at = '66 s', documents = 'drawing', from = 'far', to = 'pc2'",
        "traffic at = '69 s', documents = 'drawing', from = 'pc2', to = 'far'",
        "traffic at = '70 s', documents = 'letter', from = 'pc1', to = 'far'",
        "traffic at = '75.652 s', documents = 'drawing', from = 'pc2', to = 'far'",
        "set failure-domains.site.parts = ['sip', 's1', 's3']",
        "fault part = 'site', at = '81 s', repair-after = '1 s'",
    ];
    let actions = actions.map(|line| PlanAction::parse(line).unwrap()).to_vec();
    let plan = FuzzPlan { seed: 388, length: Span::from_secs(11 * 3_600), actions };
    let violation = trial::run_full_length(&network.apply_plan(&plan).unwrap()).broken;
    assert!(violation.is_none(), "{violation:?}");
}

#[test]
fn all_keys_round_trip_through_explain() {
    let text = format!(
        "{SITE}[[faults]]\npart = 'dc'\n{RANDOM}\
         [servers.spare]\nstandby-for = 'east'\nswitchover-time = '5 min'\n\
         [load-balancers.main]\nservers = ['east', 'west']\nrouting = 'weighted'\n\
         weights = [1, 2, 3]\noverflow = false\nhealth-check-delay = '1 min'\n\
         return-delay = '9 s'\n[clients.office]\nserver = 'west'\nnumber = 'main'\n"
    );
    let loaded = parse(&text, &[]).unwrap();
    let explained = parse(&loaded.explain(), &[]).unwrap().scenario;
    assert_eq!(explained, loaded.scenario);
}

#[test]
fn shared_standby_follows_its_own_preference_when_a_domain_fails() {
    for parts in ["['a', 'b']", "['b', 'a']"] {
        let text = format!(
            "policy = 'conventional'\nlength = '3 h'\nservers.a = {{}}\nservers.b = {{}}\n\
             servers.spare = {{ standby-for = ['b', 'a'], switchover-time = '5 min' }}\n\
             clients.pc.server = 'b'\nfailure-domains.rack.parts = {parts}\n\
             [[traffic]]\nrate = '5 /h'\n{}",
            super::fault("rack", 60, 120)
        );
        assert!((metric(&run_with(&text, &[], &mut ()), "downtime") - 300.0).abs() < 1e-6);
    }
}
