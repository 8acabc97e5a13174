//! The defaults of a scenario: stating one changes nothing, a table merges into the default part that it
//! names, and the equipment takes the time that the manual gives.

use faxsim::internals::verify::fuzz::generator;
use faxsim::internals::verify::fuzz::plan::BaseNetwork;
use faxsim::scenario::{self, LoadedScenario, Overrides};
use faxsim::units::{Span, Time};
use rand::SeedableRng as _;
use rand::seq::IndexedRandom as _;
use rand_chacha::ChaCha8Rng;
use toml::{Table, Value};

use super::server_behaviour::{metric, simulate};

/// A generated site has one item of each list. They use the spellings that `explain` prints.
const FEATURES: [&[&str]; 8] = [
    &["", "equipment = '1993'", "policy = 'hardened'"],
    &[
        "servers.a = {}",
        "servers = { a = { modem = '33600 V.34' }, b = {} }",
        "servers.a = { count = 2, profile = 'hylafax' }",
    ],
    &["", "lans.office.rate = '2 Mbit/s'", "lans.office = {}"],
    &["", "trunks.sip = { channels = 4, transport = 't38' }", "trunks.pri.channels = 23"],
    &["", "facsimiles.far.ecm = false", "facsimiles.far = {}"],
    &["", "documents.order = { count = 3, holding-time = '1 min' }"],
    &[
        "traffic = [{ rate = '20 /h' }]",
        "traffic = [{ rate = '300/day' }]",
        "traffic = [{ at = '1 h', batch = 10, deadline = '8 h' }]",
    ],
    &["", "load-balancers.main.servers = ['a']"],
];

fn load(text: &str, set: &[String]) -> LoadedScenario {
    let overrides = Overrides { seed: None, set: set.to_vec() };
    scenario::parse("site.toml", text, &overrides).unwrap_or_else(|error| panic!("{text}\n{error}"))
}

/// Appends the path and value of each key in `table`. An array of tables stands for its first table.
fn collect_keys(table: &Table, path: &[String], keys: &mut Vec<(Vec<String>, Value)>) {
    for (key, value) in table {
        let path = [path, std::slice::from_ref(key)].concat();
        match value.as_array().and_then(|items| items.first()).unwrap_or(value) {
            Value::Table(inner) if key != "count" => collect_keys(inner, &path, keys),
            _ => keys.push((path, value.clone())),
        }
    }
}

fn state_key(table: &mut Table, path: &[String], value: &Value) {
    let [key, rest @ ..] = path else { unreachable!("a path has a key") };
    if rest.is_empty() {
        table.insert(key.clone(), value.clone());
        return;
    }
    let inner = match table.entry(key).or_insert_with(|| Table::new().into()) {
        Value::Array(items) => &mut items[0],
        inner => inner,
    };
    state_key(inner.as_table_mut().unwrap(), rest, value);
}

#[test]
fn stating_any_default_changes_nothing() {
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    for _ in 0..12 {
        let text = FEATURES.map(|items| *items.choose(&mut rng).unwrap()).join("\n");
        let plain = load(&text, &[]);
        let mut keys = Vec::new();
        collect_keys(&plain.explain().parse().unwrap(), &[], &mut keys);
        assert!(keys.len() > 100, "{keys:?}");
        for (path, value) in keys {
            let mut file: Table = text.parse().unwrap();
            state_key(&mut file, &path, &value);
            let stated = load(&file.to_string(), &[]);
            assert!(stated.scenario == plain.scenario, "{} = {value} in\n{text}", path.join("."));
        }
    }
}

#[test]
fn table_merges_into_the_default_part_as_an_override_does() {
    let two_servers = "servers = { a = {}, b = {} }\ntraffic = [{ rate = '20 /h' }]\n";
    let group = "servers.fax.count = 3\ntraffic = [{ rate = '20 /h' }]\n";
    for (site, change) in [
        (two_servers, "facsimiles.remote.busy=0.1"),
        (two_servers, "facsimiles.remote.ecm=false"),
        (two_servers, "facsimiles.remote.lines=3"),
        (two_servers, "documents.letter.resolution='fine'"),
        (two_servers, "documents.letter.count=4"),
        (two_servers, "documents.letter.pages=['itu2']"),
        (two_servers, "lans.lan.rate='5 Mbit/s'"),
        (two_servers, "queues.queue.disk='1 GiB'"),
        (two_servers, "clients.b-clients.read-after='1 h'"),
        (group, "clients.clients.read-after='1 h'"),
    ] {
        let in_file = load(&format!("{site}{change}"), &[]).scenario;
        assert!(in_file == load(site, &[change.to_owned()]).scenario, "{change}");
        assert!(in_file != load(site, &[]).scenario, "{change}");
    }
}

/// Returns the seconds for which the only line is busy in a run of 1,000 s.
fn busy_seconds(text: &str, set: &[&str]) -> f64 {
    let text = format!("length = '1000 s'\nservers.fax.diagnosis-time = '0 s'\n{text}");
    1_000.0 * simulate(&text, set).0.record.servers[0].lines_busy_mean
}

#[test]
fn holding_time_is_the_whole_time_on_the_line_unless_a_turnaround_is_stated() {
    let site = "documents = { fixed = { count = 1, holding-time = '60 s' }, other.count = 1 }\n\
        traffic = [{ at = '0 s', documents = 'fixed' }, \
        { at = '300 s', from = 'remote', documents = 'fixed' }, \
        { name = 'third', at = '600 s', documents = 'other' }]";
    let without_other = "third.active=false";
    assert!((busy_seconds(site, &[without_other]) - 120.0).abs() < 1e-6);
    let stated = ["fax.turnaround-before-dial=10.5 s", "fax.turnaround-after-receiving=14.6 s"];
    let added = busy_seconds(site, &[without_other, stated[0], stated[1]]) - 120.0;
    assert!((added - 25.1).abs() < 1e-6, "{added}");
    // Beside them, a fax without a holding time has its turnaround.
    let added = busy_seconds(site, &[]) - busy_seconds(site, &["fax.turnaround-before-dial=0 s"]);
    assert!((added - 10.5).abs() < 1e-6, "{added}");
}

#[test]
fn incoming_call_takes_its_line_when_it_rings() {
    let site = "servers.fax = {}\ntraffic = [{ at = '100 s', from = 'remote' }]";
    let seconds = |seconds| Some(Time::ZERO + Span::from_secs(seconds));
    for (set, rings, answered) in [
        ("setup-time=10 s", 105, 110),
        ("setup-time=14 s", 109, 114),
        ("setup-time=4 s", 104, 104),
        ("equipment=1993", 100, 104),
    ] {
        let (call, _) = simulate(site, &[set, "fax.diagnosis-time=0 s"]).1.calls[0];
        assert_eq!(
            (Some(call.dialled), call.answered),
            (seconds(rings), seconds(answered)),
            "{set}"
        );
    }
}

#[test]
fn daily_rate_follows_a_working_day_and_a_stage_stays_even() {
    let offered = |traffic: &str, set: &[&str]| {
        let text = format!("servers.fax.lines = 30\ntraffic = [{{ {traffic} }}]");
        metric(&simulate(&text, set).0, "offered")
    };
    let daily = "rate = '3000 faxes a day'";
    for (faxes, expected) in [
        (offered(daily, &[]), 3_000.0_f64),
        (offered(daily, &["length=2 h"]), 270.0),
        (offered(daily, &["length=1 h", "start=Tue 10:00"]), 390.0),
        (offered(daily, &["length=11 h", "start=Mon 20:00"]), 0.0),
        (offered("stages = [{ at = '0 s', rate = '3000/day' }]", &["length=6 h"]), 750.0),
    ] {
        assert!((faxes - expected).abs() <= 4.0 * expected.sqrt(), "{faxes}, expected {expected}");
    }
}

#[test]
fn fax_lives_until_its_deadline_unless_the_expiry_is_stated() {
    // One line sends 60 of these faxes an hour.
    let site = "length = '12 h'\nservers.fax = {}\ndocuments.letter.holding-time = '1 min'\n\
        traffic = [{ name = 'mail', at = '0 s', batch = 300, deadline = '8 h' }]";
    let delivered = |set: &[&str]| simulate(site, set).0.record.outgoing.delivered;
    assert_eq!(delivered(&[]), 300);
    assert_eq!(delivered(&["mail.deadline=4 h"]), 240);
    assert_eq!(delivered(&["mail.deadline=1 h"]), 180);
    assert_eq!(delivered(&["mail.expires-after=2 h"]), 120);
    assert_eq!(delivered(&["fax.profile=hylafax", "fax.turnaround-before-dial=0 s"]), 180);
}

#[test]
fn load_scales_batches_but_not_single_faxes() {
    let site = "servers.fax.lines = 9\ntraffic = [{ at = '0 s', batch = 50 }, { at = '1 h' }]";
    for (load, faxes) in [("load=1", 51), ("load=1.4", 71), ("load=0.01", 2), ("load=0", 1)] {
        assert_eq!(simulate(site, &[load]).0.record.outgoing.delivered, faxes, "{load}");
    }
}

/// The fuzzer and saved studies write a scenario as text, and change that text later.
#[test]
fn profile_still_overrides_the_equipment_in_a_plan_of_the_fuzzer() {
    let text = "equipment = '1993'\nservers.fax = {}\ntraffic = [{ rate = '20 /h' }]";
    let network = BaseNetwork::new("site.toml", &load(text, &[]));
    let mut plan = generator::plan(&network, 1);
    plan.actions.clear();
    let profile = ["fax.profile=hylafax".to_owned()];
    let written = load(&network.text(&plan, "plan"), &profile).scenario;
    assert_eq!(written.servers, load(text, &profile).scenario.servers);
}
