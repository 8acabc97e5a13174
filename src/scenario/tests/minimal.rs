//! Tests of minimal scenarios and the defaults that complete them.

use super::options::assert_explain_round_trips;
use super::parse_text;
use crate::base::ids::{ClientId, FacsimileId, ServerId};
use crate::scenario::{Arrivals, LoadedScenario, Overrides, Route, Scenario, parse, schema};

/// The smallest scenario with any traffic.
const MINIMAL: &str = "[servers.fax]\nlines = 4\n[[traffic]]\nrate = \"100 /h\"\n";

/// Parses `text`, and asserts that its `explain` output (the scenario with all defaults written
/// out) parses back to the same scenario.
fn load_checked(text: &str) -> LoadedScenario {
    let loaded = parse_text(text).unwrap_or_else(|error| panic!("{error}"));
    assert_explain_round_trips(&loaded);
    loaded
}

/// Returns the route (the possible senders and recipients) of the Poisson traffic source with index
/// `source`.
fn route(scenario: &Scenario, source: usize) -> &Route {
    match &scenario.traffic[source].arrivals {
        Arrivals::Poisson { mix, .. } => &mix.route,
        other => panic!("{other:?}"),
    }
}

#[test]
fn one_server_and_a_rate_suffice() {
    let loaded = load_checked(MINIMAL);
    let scenario = &loaded.scenario;
    assert_eq!(scenario.length.to_string(), "1 d");
    assert_eq!(*route(scenario, 0), Route::ToFacsimile(vec![ClientId(0)], vec![FacsimileId(0)]));
    let explained = loaded.explain();
    for key_and_value in
        ["length = \"1 d\"", "lan = \"lan\"", "from = \"clients\"", "documents = \"letter\""]
    {
        let is_default_line =
            |line: &str| line.starts_with(key_and_value) && line.ends_with("# default");
        assert!(explained.lines().any(is_default_line), "{key_and_value}\n{explained}");
    }
}

#[test]
fn default_entities_can_be_referenced_and_overridden() {
    // `clients`, `remote` and `letter` are the default client, remote fax machine and document
    // type.
    let text = format!("{MINIMAL}[[traffic]]\nfrom = \"remote\"\nrate = \"1 /h\"\n");
    let set = ["fax.count=3", "clients.read-after=1 min", "remote.busy=0.5", "letter.count=3"];
    let overrides = Overrides { seed: None, set: set.map(str::to_owned).to_vec() };
    let scenario = parse("office.toml", &text, &overrides).unwrap().scenario;
    let clients = vec![ClientId(0), ClientId(1), ClientId(2)];
    assert_eq!(*route(&scenario, 1), Route::ToClient(vec![FacsimileId(0)], clients));
    let servers: Vec<_> = scenario.clients.iter().map(|client| client.servers[0]).collect();
    assert_eq!(servers, [ServerId(0), ServerId(1), ServerId(2)], "each server has clients");
    assert!(scenario.facsimiles[0].busy > 0.4);
}

#[test]
fn each_server_has_clients_on_its_own_lan() {
    let lans = "[lans.a]\n[lans.b]\n[bridges.x]\njoins = [\"a\", \"b\"]\n";
    let servers = "[servers.north]\nlan = \"a\"\n[servers.south]\nlan = \"b\"\n";
    let scenario = load_checked(&format!("{lans}{servers}[[traffic]]\nrate = \"1 /h\"\n")).scenario;
    let clients = scenario.clients.iter().map(|it| (it.name.as_str(), it.lan.to_string()));
    let expected = [("north-clients", "a".to_owned()), ("south-clients", "b".to_owned())];
    assert_eq!(clients.collect::<Vec<_>>(), expected);
}

/// Default entities avoid the names used in the file, and are only created if needed.
#[test]
fn declared_entities_take_precedence_over_defaults() {
    let name_clash = MINIMAL.replace("servers.fax", "servers.lan");
    assert_eq!(load_checked(&name_clash).scenario.lans[0].name, "lan-2");
    let declared = "[facsimiles.shop]\n[documents.order]\npages = [\"itu1\"]\n";
    let scenario = load_checked(&format!("{MINIMAL}{declared}")).scenario;
    assert_eq!((scenario.facsimiles.len(), scenario.documents.len()), (1, 1));
    let without_traffic = load_checked("[lans.a]\n[servers.fax]\nlan = \"a\"\n").scenario;
    assert!(
        without_traffic.clients.is_empty()
            && without_traffic.facsimiles.is_empty()
            && without_traffic.documents.is_empty()
    );
}

#[test]
fn ambiguous_keys_are_reported_as_missing() {
    let error_for = |text: String| parse_text(&text).unwrap_err().to_string();
    // With two LANs, a server has no default LAN.
    let lan_error = error_for(format!("{MINIMAL}[lans.a]\n[lans.b]\n"));
    assert!(
        lan_error.starts_with("office.toml:1:10: `lan` is missing; add `lan = ...`"),
        "{lan_error}"
    );
    // A bulletin board has no default readers.
    let recipient_error = error_for(format!("{MINIMAL}service = \"board\"\n"));
    assert!(recipient_error.starts_with("office.toml:3:1: `to` is missing; "), "{recipient_error}");
    // With two document types, traffic has no default type.
    let documents = "[documents.a]\npages = [\"itu1\"]\n[documents.b]\npages = [\"itu1\"]\n";
    let documents_error = error_for(format!("{MINIMAL}{documents}"));
    assert!(
        documents_error.starts_with("office.toml:3:1: `documents` is missing; "),
        "{documents_error}"
    );
}

#[test]
fn schema_allows_minimal_scenarios() {
    let schema = schema();
    assert_eq!(schema.get("required"), None);
    for key in ["servers", "clients", "traffic"] {
        let section = &schema["properties"][key];
        // The keys of named tables are under `additionalProperties`, and those of an array of
        // tables are under `items`.
        let section = section.get("additionalProperties").unwrap_or(&section["items"]);
        assert!(section["properties"].is_object() && section.get("required").is_none(), "{key}");
    }
}
