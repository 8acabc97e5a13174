//! Tests the note on an omitted policy, and the warnings on parts that can never be used and on
//! divisions that truncate.

use std::fmt::Write as _;
use std::fs;
use std::path::PathBuf;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::cli::TestDir;
use crate::cli::output::lines_naming;
use crate::support::repository;
use crate::support::size::quick_or_full;

/// The server `a` has the client and a standby. The server `b` has no work of its own.
const SITE: &str = r#"
length = "30 min"
[servers.a]
lines = 4
[servers.b]
lines = 4
[servers.spare]
standby-for = "a"
switchover-time = "1 min"
[load-balancers.main]
servers = ["a"]
[trunks.sip]
channels = 2
servers = ["a"]
[clients.office]
server = "a"
number = "main"
[[traffic]]
name = "out"
rate = "60 /h"
[[traffic]]
name = "in"
from = "remote"
rate = "60 /h"
"#;

const EXPECTATION: &str = "[[expect]]\nthat = \"offered > 0\"\n";

const COMMANDS: [&str; 7] = [
    "explain office.toml",
    "run office.toml --json",
    "trace office.toml --format letters",
    "test office.toml",
    "plan office.toml --target lost<=0 --choose a.lines=3..4 --replications 2",
    "failover office.toml --part b --replications 2 --at 5min --for 5min",
    "compare office.toml --policy conventional --replications 2",
];

/// Returns the warnings about the scenario under `conventional` with the overrides `set`, which
/// semicolons separate.
fn warnings(dir: &TestDir, set: &str) -> Vec<String> {
    let overrides = set.split(';').filter(|it| !it.is_empty()).flat_map(|it| ["--set", it]);
    let arguments = ["explain", "office.toml", "--set", "policy=conventional"];
    let output = dir.run(arguments.into_iter().chain(overrides));
    assert_eq!(output.code, 0, "{set}: {}", output.stderr);
    output.stderr.lines().filter(|it| it.starts_with("warning: ")).map(str::to_owned).collect()
}

#[test]
fn every_command_warns_once_on_standard_error() {
    let dir = TestDir::new(&format!("{SITE}{EXPECTATION}"));
    for command in COMMANDS {
        let output = dir.faxsim(&format!("{command} --set office.number=a"));
        let found = lines_naming(&output.stderr, &["warning: office.toml:10:17: ", "`main`"]);
        assert_eq!(found.len(), 1, "{command}: {output:?}");
        // The load balancer has only the server `a`, so the verdict is the same.
        let usable = dir.faxsim(command);
        assert!(!usable.stderr.contains("warning"), "{command}: {usable:?}");
        assert_eq!(output.code, usable.code);
        assert_eq!(output.stdout.contains("`main`"), command.contains("--json"), "{command}");
    }
    // A study may leave the part out of some variations.
    let output = dir.faxsim(&format!("{} --vary office.number=a,main", COMMANDS[6]));
    assert!(output.code == 0 && !output.stderr.contains("warning"), "{output:?}");
}

#[test]
fn each_way_to_be_unusable_has_its_warning() {
    let dir = TestDir::new(SITE);
    let group = "load balancer `main`";
    let trunk = "trunk `sip`";
    let standby = "standby `spare`";
    let as_alternative = "office.number=a;in.other-numbers=[\"b\", \"main\"]";
    for (set, part, reason) in [
        ("office.number=a", group, "no client's number"),
        ("in.active=false", group, "no caller dials it"),
        ("in.rate=0 /h", group, "no caller dials it"),
        (&format!("{as_alternative};in.redials=1"), group, "no caller dials it"),
        (&format!("{as_alternative};in.redial-chance=0"), group, "no caller dials it"),
        ("sip.outgoing-only=2;spare.standby-for=[]", group, "no channel for incoming calls"),
        ("sip.servers=[\"b\"]", trunk, "no calls with remote fax machines"),
        (
            "sip.servers=[\"b\"];policy=patent;a.peers=[\"spare\"];spare.peers=[\"a\"];b.peers=[]",
            trunk,
            "no calls",
        ),
        ("in.channels=3;out.channels=4", trunk, "at least 3 channels"),
        ("sip.outgoing-only=2;out.active=false", trunk, "reserved for the other direction"),
        ("spare.switchover-time=30 min", standby, "not shorter than the run"),
        ("spare.standby-for=b", standby, "no fax reaches"),
        ("spare.standby-for=b;policy=patent", standby, "no fax reaches"),
    ] {
        let found = warnings(&dir, set);
        let is_expected = |it: &String| it.contains(part) && it.contains(reason);
        assert!(found.len() == 1 && is_expected(&found[0]), "{set}: {found:?}");
    }
    for set in [
        "",
        &format!("{as_alternative};in.redials=2"),
        "sip.servers=[\"spare\"]",
        "sip.servers=[\"b\"];policy=hardened",
        "sip.servers=[\"b\"];policy=shared-queue",
        "sip.servers=[\"b\"];failover=true",
        "sip.incoming-only=2",
        "in.channels=3",
        "spare.standby-for=b;policy=hardened",
        "in.active=false;out.active=false",
    ] {
        assert_eq!(warnings(&dir, set), [""; 0], "{set}");
    }
}

/// Generates a site with the load balancer `main`, the trunk `sip` and the standby `spare`. One server
/// fails for a while.
fn generate_site(seed: u64) -> String {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let mut pick = |choices: &[&'static str]| choices[random.random_range(0..choices.len())];
    let servers = ["a", "b", "c"];
    let policy = pick(&["conventional", "conventional", "patent", "hardened", "ideal-pool"]);
    let mut text = format!("policy = \"{policy}\"\nlength = \"40 min\"\n");
    let _ = writeln!(text, "failover = {}", pick(&["false", "false", "false", "true"]));
    text += "[servers.a]\n[servers.b]\n[servers.c]\n";
    let primary = pick(&servers);
    let switchover = pick(&["1 min", "1 min", "1 h"]);
    let _ = writeln!(text, "[servers.spare]\nstandby-for = \"{primary}\"");
    let _ = writeln!(text, "switchover-time = \"{switchover}\"");
    let _ = writeln!(text, "[[faults]]\npart = \"{primary}\"\nat = \"10 min\"");
    let _ = writeln!(text, "[load-balancers.main]\nservers = [\"{}\"]", pick(&servers));
    let _ = writeln!(
        text,
        "[trunks.sip]\nchannels = 2\nservers = [\"{}\"]",
        pick(&["a", "b", "spare"])
    );
    let _ = writeln!(text, "{}", pick(&["", "incoming-only = 2", "outgoing-only = 2"]));
    for client in ["x", "y"] {
        let server = pick(&servers);
        let number = pick(&["main", "main", "a", "b"]);
        let _ = writeln!(text, "[clients.{client}]\nserver = \"{server}\"\nnumber = \"{number}\"");
    }
    let _ = writeln!(text, "[[traffic]]\nfrom = \"{}\"\nrate = \"60 /h\"", pick(&["x", "y"]));
    let _ = writeln!(text, "[[traffic]]\nto = \"{}\"\nrate = \"60 /h\"", pick(&["x", "y"]));
    let _ = writeln!(text, "active = {}", pick(&["true", "true", "false"]));
    let _ = writeln!(text, "redials = {}", pick(&["0", "1"]));
    let _ = writeln!(text, "other-numbers = {}", pick(&["[]", "[\"main\"]", "[\"c\", \"main\"]"]));
    text
}

#[test]
fn simulation_confirms_the_warnings_on_generated_sites() {
    let dir = TestDir::new("");
    let mut confirmed = [0; 3];
    let sites = quick_or_full(12, 60);
    for seed in 0..sites {
        let site = generate_site(seed);
        fs::write(dir.path("office.toml"), &site).unwrap();
        let output = dir.faxsim("run office.toml --json --causes none");
        let metrics = &output.json()["metrics"];
        let is_unusable = |name: &str| {
            // A warning is about the first part that it names.
            let warnings = lines_naming(&output.stderr, &["warning: "]);
            warnings.iter().any(|warning| warning.split('`').nth(1) == Some(name))
        };
        if is_unusable("main") {
            let moved =
                dir.faxsim("run office.toml --json --causes none --set main.servers=[\"c\",\"b\"]");
            for metric in ["delivered", "delivery_time.mean", "calls.incoming.made"] {
                assert_eq!(moved.json()["metrics"][metric], metrics[metric], "{metric}: {site}");
            }
            confirmed[0] += 1;
        }
        for (index, name, metric) in [
            (1, "sip", "sip.channels_busy.max"),
            (2, "spare", "spare.sent"),
            (2, "spare", "spare.received"),
        ] {
            if is_unusable(name) {
                assert_eq!(metrics[metric].as_f64(), Some(0.0), "{metric}: {site}");
                confirmed[index] += 1;
            }
        }
    }
    assert!(confirmed.iter().all(|&count| count >= sites / 12), "{confirmed:?}");
}

#[test]
fn a_division_that_yields_only_0_or_1_is_reported() {
    let dir = TestDir::new(SITE);
    let warning_count =
        |expression| warnings(&dir, &format!("policies.mine.highest={expression}")).len();
    for expression in [
        "idle_lines / lines",
        "idle_lines / lines * 1000",
        "1000 - (lines - idle_lines) / lines",
        "free_disk / disk",
        "load / 1000",
        "1 / (waiting + 1)",
        "idle_lines / 4",
        "if same_lan then -idle_lines / lines else size * 100 / free_disk",
    ] {
        assert_eq!(warning_count(expression), 1, "{expression}");
    }
    for expression in [
        "idle_lines * 1000 / lines",
        "waiting / lines",
        "lines / idle_lines",
        "idle_lines / 2",
        "load / 100",
        "free_disk / size",
        "size / 1000000",
        "lines / lines",
        "turn % 2",
    ] {
        assert_eq!(warning_count(expression), 0, "{expression}");
    }
}

#[test]
fn shipped_scenarios_have_no_warnings() {
    let dir = TestDir::new("");
    let mut paths = vec![repository().join("scenarios")];
    let mut count = 0;
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
        } else if path.extension().is_some_and(|extension| extension == "toml") {
            let output = dir.run([PathBuf::from("explain"), path]);
            assert!(!output.stderr.contains("warning"), "{output:?}");
            count += 1;
        }
    }
    assert!(count >= 30, "{count}");
}
