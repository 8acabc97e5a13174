//! Tests that the fuzzer's random plans exercise every fault kind and every scenario key, except
//! keys exempted for a stated reason.

use std::collections::BTreeSet;

use toml::{Table, Value};

use faxsim::internals::outline::Outline;
use faxsim::internals::verify::fuzz::generator;
use faxsim::internals::verify::fuzz::plan::BaseNetwork;
use faxsim::scenario::{self, Overrides};

// The reasons for exemptions. Each continues the sentence "The key ...".
const REPORTS: &str = "only changes what is measured or reported";
const TOPOLOGY: &str = "describes the network, which the user provides";
const TIMING: &str = "only changes how long things take, which generated keys already vary";
const ARRIVAL_PROCESS: &str =
    "is another arrival process; plans list each arrival so that they can be shrunk";
const ENDLESS: &str = "never ends, but a run must become quiescent";
const POLICY: &str = "configures the protocol under test, which the user chooses";

/// Keys that are not generated: the table (empty for the top level), its space-separated keys
/// (empty for all), and the reason.
pub(super) type Exemption = (&'static str, &'static str, &'static str);

const EXEMPT: &[Exemption] = &[
    ("", "warm-up late-after acceptable-wait fit-warnings targets assume-redundant", REPORTS),
    ("", "policy protect-callers", POLICY),
    ("", "load", ARRIVAL_PROCESS),
    ("", "force-faults", ENDLESS),
    ("", "equipment setup-time start repair-crews", TIMING),
    ("[[expect]]", "", REPORTS),
    ("[expect.check]", "", REPORTS),
    ("[expect.fuzz]", "", REPORTS),
    ("[study]", "", REPORTS),
    ("[design]", "", "affects only the changes that are proposed"),
    ("[full]", "", REPORTS),
    ("[policies.NAME]", "", POLICY),
    ("[settings.choose]", "", POLICY),
    ("[settings.ranked]", "", POLICY),
    ("[settings.patent]", "", POLICY),
    ("[settings.shared-queue]", "", POLICY),
    ("[settings.hardened]", "mutant fencing", POLICY),
    ("[[disturbances]]", "name active", REPORTS),
    ("[[drains]]", "name active", REPORTS),
    ("[[faults]]", "name active", REPORTS),
    ("[[faults]]", "between", "is `at` with a random time, which plans already generate"),
    ("[[faults]]", "mean-time-to-failure mean-time-to-repair", ENDLESS),
    ("[[traffic]]", "name active deadline", REPORTS),
    (
        "[[traffic]]",
        "rate stages every day-variation batch-spacing interval sources think-time at-most redial-chance",
        ARRIVAL_PROCESS,
    ),
    (
        "[[traffic]]",
        "log mapping columns results fax-numbers date-order year time-zone logged-call-times clients facsimiles",
        ARRIVAL_PROCESS,
    ),
    ("[[traffic]]", "channels other-numbers", TOPOLOGY),
    ("[[traffic]]", "pages", "is a short form of a document, which plans already generate"),
    ("[bridges.NAME]", "", TOPOLOGY),
    ("[queues.NAME]", "", TOPOLOGY),
    ("[documents.NAME]", "count resolution holding-time", TIMING),
    ("[pages.NAME]", "file", TIMING),
    ("[facsimiles.NAME]", "count", TOPOLOGY),
    ("[facsimiles.NAME]", "modem v34-share ecm coding in-directory", TIMING),
    ("[facsimiles.NAME]", "hours", "switches the machine off, like a generated fault"),
    ("[lans.NAME]", "count", TOPOLOGY),
    (
        "[lans.NAME]",
        "ideal rate efficiency delay congested-below clear-above congested-after clear-after",
        TIMING,
    ),
    ("[servers.NAME]", "count peers proxy call-cost shared-spool", TOPOLOGY),
    ("[servers.NAME]", "modem ecm slow-imaging-after", TIMING),
    ("[clients.NAME]", "count lan", TOPOLOGY),
    ("[clients.NAME]", "resolution", TIMING),
    ("[trunks.NAME]", "incoming-only outgoing-only", TOPOLOGY),
    ("[trunks.NAME]", "v34", TIMING),
    ("[trunks.NAME]", "other-traffic other-call-time", ENDLESS),
];

/// Two bridged LANs with five servers on one and a client on the other, plus a remote fax machine
/// and a document.
const NETWORK: &str = "[lans.a]\n[lans.b]\n[bridges.ab]\njoins = ['a', 'b']\n[servers.s]\ncount = 5\nlan = 'a'\n\
    [clients.pc]\nlan = 'b'\nserver = 's1'\n[facsimiles.far]\n[documents.letter]\npages = ['itu1']\n";

/// Adds each key in `file` to `keys`, paired with its table name in the form used by
/// `keys`.
pub(super) fn add_keys(file: &Table, keys: &mut BTreeSet<(String, String)>) {
    let mut add = |table: String, value: &Value| {
        let names = value.as_table().into_iter().flat_map(Table::keys);
        keys.extend(names.map(|name| (table.clone(), name.clone())));
    };
    add(String::new(), &file.clone().into());
    for (name, value) in file {
        for entry in value.as_array().into_iter().flatten() {
            add(format!("[[{name}]]"), entry);
        }
        for (inner, entry) in value.as_table().into_iter().flatten() {
            add(format!("[{name}.{}]", if name == "settings" { inner } else { "NAME" }), entry);
        }
    }
}

#[test]
fn every_key_and_fault_is_generated_or_exempt() {
    let mut generated_keys = BTreeSet::new();
    let mut generated_fault_kinds = BTreeSet::new();
    for policy in ["hardened", "shared-queue"] {
        let text = format!("policy = '{policy}'\n{NETWORK}");
        let network = BaseNetwork::new(
            "network",
            &scenario::parse("network", &text, &Overrides::default()).unwrap(),
        );
        for seed in 0..200 {
            let plan = generator::plan(&network, seed);
            let scenario = network.apply_plan(&plan).unwrap();
            generated_fault_kinds.extend(Outline::of(&scenario).fault_kinds);
            add_keys(&plan.apply_to_table(Table::new(), ""), &mut generated_keys);
        }
    }
    assert_eq!(generated_fault_kinds, (0..17).collect(), "every fault kind must be generated");
    assert_generated_or_exempt(&generated_keys, EXEMPT);
}

/// Asserts that each scenario key, a pair of its table and its name, is either generated or exempt.
pub(super) fn assert_generated_or_exempt(
    generated_keys: &BTreeSet<(String, String)>,
    exemptions: &[Exemption],
) {
    let keys: Vec<_> =
        faxsim::internals::scenario::keys().into_iter().map(|key| (key.table, key.name)).collect();
    let covers = |(table, names, _): &Exemption, key: &(String, String)| {
        *table == key.0 && (names.is_empty() || names.split(' ').any(|name| name == key.1))
    };
    let is_exempt = |key: &(String, String)| exemptions.iter().any(|entry| covers(entry, key));
    let both_or_neither: Vec<_> =
        keys.iter().filter(|key| generated_keys.contains(key) == is_exempt(key)).collect();
    assert!(
        both_or_neither.is_empty(),
        "each key must be either generated or exempt: {both_or_neither:?}"
    );
    for (table, names, _) in exemptions {
        let is_known = |name: &str| {
            keys.iter().any(|key| key.0 == *table && (name.is_empty() || key.1 == name))
        };
        assert!(names.split(' ').all(is_known), "{table} lacks some of the exempt keys `{names}`");
    }
}
