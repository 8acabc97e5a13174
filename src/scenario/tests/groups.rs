//! Tests of groups (tables with a `count`): their expansion into members, and their errors.

use super::options::assert_explain_round_trips;
use crate::base::ids::{ClientId, LanId, Part, ServerId};
use crate::protocol::Node;
use crate::scenario::{
    Arrivals, LoadedScenario, Name, Named, Overrides, Route, Scenario, ScenarioError, parse,
};

/// A central server and three branch servers, which are identical except that the second has more
/// lines. `centre` has the server ID 0, and `s1` to `s3` have the IDs 1 to 3. The clients `pc1` to
/// `pc7` have the IDs 0 to 6.
const BRANCHES: &str = r#"
length = "1 h"

[lans.main]

[lans.branch]
count = 3

[bridges.bridge]
joins = ["main", "branch"]

[servers.centre]
lan = "main"
lines = 8

[servers.s]
count = 3
lan = "branch"
lines = 2

[servers.s2]
lines = 5

[load-balancers.all]
servers = ["s", "centre"]

[clients.pc]
count = 7
lan = "branch"
server = ["s", "centre"]
number = "s"

[facsimiles.fax]

[documents.letter]
pages = ["itu1"]

[[traffic]]
from = "pc"
to = "fax"
documents = "letter"
rate = "60 /h"

[[faults]]
part = "s.modem"
mean-time-to-failure = "10 h"
mean-time-to-repair = "1 h"

[[drains]]
server = "s"
at = "30 min"
for = "10 min"

[[disturbances]]
from = "s"
to = "centre"
at = "1 min"
for = "1 min"

[[expect]]
that = "s3.lines_busy.mean < 2 erlang"
"#;

/// Loads [`BRANCHES`] with each of `options` as a `--set` option.
fn load_with(options: &[&str]) -> Result<LoadedScenario, ScenarioError> {
    let set = options.iter().map(|option| (*option).to_owned()).collect();
    parse("office.toml", BRANCHES, &Overrides { seed: None, set })
}

/// Like [`load_with`], for options that must be valid.
fn scenario_with(options: &[&str]) -> Scenario {
    load_with(options).unwrap_or_else(|error| panic!("{error}")).scenario
}

fn names<T>(entities: &[Named<T>]) -> Vec<&str> {
    entities.iter().map(|entity| entity.name.as_str()).collect()
}

#[test]
fn table_with_count_expands_to_numbered_members() {
    let scenario = scenario_with(&[]);
    assert_eq!(names(&scenario.lans), ["main", "branch1", "branch2", "branch3"]);
    assert_eq!(names(&scenario.servers), ["centre", "s1", "s2", "s3"]);
    let lines: Vec<_> = scenario.servers.iter().map(|server| server.lines).collect();
    assert_eq!(lines, [8, 2, 5, 2], "a member's table overrides the group's");
    let lans: Vec<_> = scenario.servers.iter().map(|server| server.lan.id()).collect();
    assert_eq!(lans, [0, 1, 2, 3].map(LanId), "each member is on the LAN with the same number");
    assert!(scenario.servers.iter().all(|server| server.count.is_none()));
}

#[test]
fn group_reference_expands_according_to_its_key() {
    let scenario = scenario_with(&[]);
    let servers_by_client: Vec<_> =
        scenario.clients.iter().map(|client| &client.servers[..]).collect();
    let expected = [1, 2, 3, 1, 2, 3, 1].map(|number| [ServerId(number), ServerId(0)]);
    assert_eq!(servers_by_client, expected, "references to a smaller group wrap around");
    // The phone number of `pc5` is that of its branch server, `s2`.
    assert_eq!(scenario.clients[4].number.servers, [ServerId(2)]);
    let load_balancer: Vec<_> = scenario.load_balancers[0].servers.iter().map(Name::id).collect();
    assert_eq!(load_balancer, [1, 2, 3, 0].map(ServerId));
    assert_eq!(scenario.bridges[0].joins.len(), 4);
    let Arrivals::Poisson { mix, .. } = &scenario.traffic[0].arrivals else {
        panic!("expected Poisson arrivals")
    };
    let Route::ToFacsimile(from, _) = &mix.route else { panic!("expected a route to facsimiles") };
    assert_eq!(
        *from,
        (0..7).map(ClientId).collect::<Vec<_>>(),
        "every member is a possible sender"
    );
    let faults: Vec<_> = scenario.faults.iter().map(|it| (it.name.as_str(), it.part)).collect();
    let fax_modem = |number| Part::Modem(ServerId(number));
    assert_eq!(
        faults,
        [("fault1-s1", fax_modem(1)), ("fault1-s2", fax_modem(2)), ("fault1-s3", fax_modem(3))]
    );
    let drains: Vec<_> = scenario.drains.iter().map(|drain| drain.server.id()).collect();
    assert_eq!(drains, [1, 2, 3].map(ServerId));
    let disturbed_senders = [1, 2, 3].map(|number| Node::Server(ServerId(number)));
    assert_eq!(scenario.disturbances[0].from, Some(disturbed_senders.to_vec()));
    let peers = scenario_with(&["s.peers=[\"s\", \"centre\"]"]).servers[2].peers.clone();
    let peers: Vec<_> = peers.iter().flatten().map(Name::id).collect();
    assert_eq!(peers, [1, 3, 0].map(ServerId), "all but the server itself");
    let with_recipients = scenario_with(&["traffic1.to=[\"pc2\", \"pc5\"]"]);
    let Arrivals::Poisson { mix, .. } = &with_recipients.traffic[0].arrivals else {
        panic!("expected Poisson arrivals")
    };
    let Route::BetweenClients(_, to) = &mix.route else {
        panic!("expected a route between clients")
    };
    assert_eq!(*to, [1, 4].map(ClientId));
}

#[test]
fn options_change_groups_and_their_members() {
    let lines_per_server = |options: &[&str]| {
        let scenario = scenario_with(options);
        scenario.servers.iter().map(|server| server.lines).collect::<Vec<_>>()
    };
    assert_eq!(lines_per_server(&["s.lines=4"]), [8, 4, 5, 4]);
    assert_eq!(lines_per_server(&["s3.lines=4"]), [8, 2, 5, 4]);
    assert_eq!(lines_per_server(&["servers.s3.lines=4", "s.lines=3"]), [8, 3, 5, 4]);
    assert_eq!(lines_per_server(&["s.count=4"]), [8, 2, 5, 2, 2]);
    let error_for = |option: &str| load_with(&[option]).unwrap_err().to_string();
    assert!(
        error_for("s4.lines=2").contains("`s4` is neither a key nor a name"),
        "{}",
        error_for("s4.lines=2")
    );
    assert!(error_for("s03.lines=2").contains("`s03` is neither a key nor a name"));
    assert!(error_for("s.count=0").starts_with("--set s.count=0: out of range"));
    assert!(error_for("s3.line=2").contains("did you mean `lines`?"));
}

#[test]
fn explain_keeps_groups_unexpanded() {
    let loaded = load_with(&["s3.lines=4"]).unwrap();
    assert_explain_round_trips(&loaded);
    let explained = loaded.explain();
    assert!(explained.contains("\n[servers.s]\ncount = 3 "), "{explained}");
    let from_member_table = explained
        .split("\n[servers.s3]\n")
        .nth(1)
        .expect("the overridden member has its own table");
    assert!(from_member_table.starts_with("lan = \"branch\" "), "{from_member_table}");
    assert!(from_member_table.contains("\nlines = 4 "), "{from_member_table}");
    assert!(!explained.contains("[servers.s1]"), "{explained}");
}

#[test]
fn documented_group_example_behaves_as_described() {
    let markdown = include_str!("../../../docs/scenarios.md");
    let (_, section) = markdown.split_once("\n## Groups\n").expect("the page has a Groups section");
    let (_, rest) = section.split_once("```toml\n").expect("the section has a TOML example");
    let (example, _) = rest.split_once("```").expect("the code fence is closed");
    let load_example = |set: &[&str]| {
        let set = set.iter().map(|option| (*option).to_owned()).collect();
        let loaded = parse("example.toml", example, &Overrides { seed: None, set });
        loaded.unwrap_or_else(|error| panic!("{error}")).scenario
    };
    // The example has ten servers `s` with 4 lines each, except that `s3` has 8. Its 200 clients
    // are assigned to them in turn, so `pc12` (index 11) belongs to `s2` (ID 1).
    let scenario = load_example(&[]);
    assert_eq!((scenario.servers.len(), scenario.clients.len()), (10, 200));
    assert_eq!((scenario.servers[2].lines, scenario.servers[3].lines), (8, 4));
    assert_eq!(scenario.clients[11].servers, [ServerId(1)]);
    assert_eq!(scenario.faults[1].name, "fault1-s2");
    let lines =
        load_example(&["s.lines=6"]).servers.iter().map(|server| server.lines).collect::<Vec<_>>();
    assert_eq!(lines, [6, 6, 8, 6, 6, 6, 6, 6, 6, 6]);
    assert_eq!(load_example(&["s3.lines=6"]).servers[2].lines, 6);
    assert_eq!(load_example(&["s.count=20"]).servers.len(), 20);
}

/// Edits that make [`BRANCHES`] invalid: the original text, its replacement, and the expected
/// error.
const INVALID_EDITS: &[(&str, &str, &str)] = &[
    (
        "count = 3\nlan = \"branch\"",
        "count = 0\nlan = \"branch\"",
        "office.toml:17:9: out of range; expected a whole number from 1 to 10000",
    ),
    (
        "count = 3\nlan = \"branch\"",
        "count = \"3\"\nlan = \"branch\"",
        "office.toml:17:9: expected a whole number from 1 to 10000, found text",
    ),
    (
        "lines = 5",
        "count = 2",
        "office.toml:22:9: `s2` is a member of the group `s` and cannot be a group itself; \
             remove `count`",
    ),
    (
        "servers = [\"s\", \"centre\"]",
        "servers = [\"s\", \"s2\"]",
        "office.toml:25:11: `s2` is listed twice; list each server only once",
    ),
    (
        "[facsimiles.fax]",
        "[facsimiles.s3]",
        "office.toml:33:13: `s3` is already the name of a server; give this remote fax machine \
             another name",
    ),
    (
        "[facsimiles.fax]",
        "[facsimiles.s]",
        "office.toml:16:10: `s` is already the name of a remote fax machine; give this server another name",
    ),
    (
        "[clients.pc]\ncount = 7\n",
        "[clients.pc]\n",
        "office.toml:28:7: `branch` is a group of 3; name a single LAN, such as `branch1`",
    ),
    (
        "s3.lines_busy.mean",
        "s.lines_busy.mean",
        "office.toml:61:9: unknown metric `s.lines_busy.mean`; did you mean \
         `s1.lines_busy.mean`?",
    ),
    (
        "part = \"s.modem\"",
        "part = \"s4.modem\"",
        "office.toml:45:8: unknown server or queue `s4`; did you mean `s1`?",
    ),
    (
        "from = \"s\"",
        "from = \"pc8\"",
        "office.toml:55:8: unknown server, client or queue `pc8`; did you mean `pc1`?",
    ),
];

#[test]
fn group_errors_point_at_their_location() {
    for (original, replacement, expected) in INVALID_EDITS {
        assert!(BRANCHES.contains(original), "nothing to replace: {original}");
        let text = BRANCHES.replacen(original, replacement, 1);
        let error = parse("office.toml", &text, &Overrides::default()).map(|_| ());
        let error = error.expect_err(replacement).to_string();
        assert_eq!(error.lines().next(), Some(*expected));
    }
}
