//! Tests that the older words for keys, parts and metrics mean the same as today's.

use std::fs;

use faxsim::internals::verify::fuzz::generator;
use faxsim::internals::verify::fuzz::plan::BaseNetwork;
use faxsim::scenario::{self, Overrides};

use crate::cli::TestDir;
use crate::cli::output::{assert_message, assert_refused, numbers};
use crate::support::size::quick_or_full;

const SITE: &str = r#"
policy = "conventional"
length = "2 h"
assume-redundant = ["fax2.disk"]
targets = ["rejected < 1", "outgoing.failed < 1"]
[servers.fax]  # both
count = 2
disk = "1 MiB"
[load-balancers.main]
servers = ["fax"]
[clients.pc]
server = "fax1"
number = "main"
[failure-domains.cards]
parts = ["fax.modem"]
[[traffic]]
rate = "20 /h"
[[traffic]]
from = "remote"
rate = "10 /h"
[[faults]]
part = "fax.disk"
at = "1 h"
repair-after = "1 min"
[design]
keep = ["fax.disk", "clients", "policy"]
[study]
policy = ["conventional", "hardened"]
metrics = ["duplicates", "fax1.disk.max"]
[[expect]]
that = "duplicates == 0"
set = ["policy=hardened", "fax.disk=2 MiB"]
"#;

const WORDS: [(&str, &str); 8] = [
    ("policy", "rules"),
    ("clients", "terminals"),
    ("load-balancers", "hunt-groups"),
    ("disk", "storage"),
    (".modem", ".unit"),
    ("rejected", "refused"),
    ("failed", "abandoned"),
    ("duplicates", "doubled"),
];

fn in_older_words(text: &str) -> String {
    WORDS.iter().fold(text.to_owned(), |text, (word, older)| text.replace(word, older))
}

fn load(text: &str, set: &[&str]) -> Result<scenario::Scenario, String> {
    let overrides = Overrides { seed: None, set: set.iter().map(ToString::to_string).collect() };
    let loaded = scenario::parse("a.toml", text, &overrides);
    loaded.map(|loaded| loaded.scenario).map_err(|error| error.to_string())
}

#[test]
fn generated_scenarios_are_equal_in_both_spellings() {
    let example = include_str!("../../../../scenarios/two-data-centres.toml");
    let network =
        BaseNetwork::new("a", &scenario::parse("a", example, &Overrides::default()).unwrap());
    for seed in 0..quick_or_full(10, 50) {
        let text = network.text(&generator::plan(&network, seed), "generated");
        let older = in_older_words(&text).replace("\"duplicated\"", "\"doubled\"");
        assert!(text != older && load(&text, &[]).unwrap() == load(&older, &[]).unwrap(), "{text}");
    }
}

#[test]
fn commands_print_the_same_data_in_both_spellings() {
    let dir = TestDir::new(SITE);
    let older_dir = TestDir::new(&in_older_words(SITE));
    for command in [
        "run office.toml --json --set policy=hardened --set clients.pc.server=fax2 --set fax1.disk=3MiB",
        "run office.toml --json --set servers.more={disk='2MiB'} --set load-balancers.main.overflow=false",
        "compare office.toml --replications 2 --format csv",
        "compare office.toml --replications 2 --format csv --metric incoming.rejected,takeovers.modem",
        "plan office.toml --json --choose fax.lines=1..2 --target duplicates<1 --replications 3",
        "failover office.toml --json --part fax1.modem,fax1.disk --for 10min --replications 2",
    ] {
        let output = dir.faxsim(command);
        let older = older_dir.faxsim(&in_older_words(command));
        assert!(output.code != 2 && !output.stdout.is_empty(), "{command}: {output:?}");
        assert_eq!(
            (output.code, output.stdout, output.stderr),
            (older.code, older.stdout, older.stderr)
        );
    }
    let output = dir.faxsim("test office.toml --policy patent --filter duplicates");
    assert_eq!(output.code, 0, "{output:?}");
    assert_eq!(numbers(output.stdout.lines().last().unwrap()), [1.0], "one check passes");
}

#[test]
fn name_of_a_part_wins_over_a_new_key() {
    let site = "servers.policy = {}\nservers.disk = {}\nterminals.clients.server = 'disk'\ntraffic = [{ rate = '1 /h' }]";
    let set = [
        "policy.lines=7",
        "disk.disk=1 GiB",
        "clients.server=policy",
        "policy=hardened",
        "clients.pc={server='disk'}",
    ];
    let older = [
        "servers.policy.lines=7",
        "servers.disk.storage=1 GiB",
        "terminals.clients.server=policy",
        "rules=hardened",
        "terminals.pc={server='disk'}",
    ];
    assert_eq!(load(site, &set).unwrap(), load(site, &older).unwrap());
}

#[test]
fn sections_may_mix_the_spellings_but_a_value_has_one() {
    let site = "[servers.s]\n[clients.a]\n[terminals.b]\n[clients.c]\n[[traffic]]\nrate = '1 /h'\n";
    assert_eq!(load(site, &[]).unwrap(), load(&in_older_words(site), &[]).unwrap());
    assert!(load(&site.replace(".b]", ".a]"), &[]).unwrap_err().starts_with("a.toml:3:"));
    let error = load(&format!("policy = 'patent'\nrules = 'hardened'\n{site}"), &[]).unwrap_err();
    assert_message(&error, "a.toml:2:1: ", &["`policy`", "`rules`"]);
}

#[test]
fn proposal_keeps_the_spelling_of_its_file() {
    let command = "failover office.toml --part fax2 --for 10min --propose new.toml --set fax.storage=5MiB --set fax2.disk=6MiB";
    let [text, older] = [SITE, &in_older_words(SITE)].map(|site| {
        let dir = TestDir::new(site);
        dir.faxsim(command);
        let text = fs::read_to_string(dir.path("new.toml")).unwrap();
        text.trim_end().rsplit_once('\n').expect("the last line is a checksum").0.to_owned()
    });
    assert!(text.contains("# both") && !text.contains("storage"), "{text}");
    assert!(older.contains("storage = \"5MiB\"") && older.contains("[terminals.pc]"), "{older}");
    let [text, older] = [text, older].map(|text| without_paths(&text));
    assert_eq!(load(&text, &[]).unwrap(), load(&older, &[]).unwrap());
}

/// Leaves out the keys whose values are paths, which stay as they are written.
fn without_paths(site: &str) -> String {
    let lines = site.lines().filter(|line| !line.starts_with("keep") && !line.starts_with("set"));
    lines.collect::<Vec<_>>().join("\n")
}

#[test]
fn study_continues_with_its_file_in_other_words() {
    let site = without_paths(SITE);
    let dir = TestDir::new(&in_older_words(&site));
    dir.faxsim("compare office.toml --replications 2 --out study").expect_success();
    fs::write(dir.path("office.toml"), &site).unwrap();
    dir.faxsim("compare office.toml --replications 3 --out study").expect_success();
    fs::write(dir.path("office.toml"), site.replace("\"fax.disk\"", "\"fax.modem\"")).unwrap();
    let output = dir.faxsim("compare office.toml --replications 4 --out study");
    assert_refused(output, "error: ", &["--force"]);
}

#[test]
fn varied_path_can_be_named_in_other_words() {
    let dir = TestDir::new(SITE).with_details();
    let [same, other] = ["fax.disk", "fax.storage"].map(|path| {
        let options = format!("--vary fax.disk=1MiB,2MiB,3MiB --only {path}>1MiB --x {path}");
        dir.faxsim(&format!("compare office.toml --replications 2 {options}")).stdout
    });
    assert!(same.contains("fax.disk=2MiB") && !same.contains("fax.disk=1MiB"), "{same}");
    assert_eq!(same, other);
}

#[test]
fn option_that_is_gone_names_its_successor() {
    let dir = TestDir::new("servers.fax.lines = 1\n");
    for (command, successor) in [
        ("run office.toml --rules patent", "--policy"),
        ("plan office.toml --survive-server", "--also"),
    ] {
        let error = dir.faxsim(command).expect_error(2);
        assert!(error.contains(successor) && !error.contains("-- --"), "{error}");
    }
    assert!(!dir.faxsim("run office.toml --force").expect_error(2).contains("-- --"));
}
