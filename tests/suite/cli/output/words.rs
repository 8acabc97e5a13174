//! No command prints or writes an older word, even for a scenario that has them.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use regex_lite::Regex;

use crate::cli::TestDir;
use crate::support::size::quick_or_full;

const SITE: &str = "length = '2 h'\nrules = 'seed'\nservers.fax = { count = 2, lines = 2, storage = '20 MiB' }\n\
    traffic = [{ rate = '40 /h' }, { from = 'remote', rate = '60 /h', redials = 0 }]\n\
    hunt-groups.main.servers = ['fax']\nterminals.pc = { server = 'fax1', number = 'main' }\n\
    faults = [{ part = 'fax1.unit', at = '10 min', repair-after = '40 min' }, \
    { part = 'fax2.storage', at = '30 min', repair-after = '1 min' }]\n\
    expect = [{ that = ['doubled == 0', 'refused == 0', 'abandoned == 0', 'fax1.storage.max < 1 KiB'] }]\n";

/// `unit`, `seed` and `rules` are also ordinary words, and so count only where they stand for the older ones.
const OLDER_WORD: &str = concat!(
    r"(?i)\b(storages?|refused|abandoned|doubled|hunt-groups?|terminals?|octets?|laws?)\b",
    r"|jain\.line_utilisation|\.unit\b|\bfax unit|\bunit_",
    r#"|\brules[=,"]|\brules =|policy[ =:"]{1,4}seed|under seed|\bseed/|(^|[\n,])seed,\d|"seed"[,\]]"#,
);

const COMMANDS: [&str; 24] = [
    "run office.toml --all --report run",
    "run office.toml --json",
    "explain office.toml",
    "explain office.toml --diagram site.svg",
    "trace office.toml --format story",
    "trace office.toml --format json",
    "trace office.toml --format chrome",
    "test office.toml --junit junit.xml --report test",
    "test office.toml --list",
    "test office.toml --bless",
    "compare office.toml --replications 2 --all --report compare",
    "compare office.toml --replications 2 --format csv",
    "plan office.toml --choose fax.lines=1..2 --target failed<9 --replications 2 --all --report plan",
    "plan office.toml --replications 2 --json",
    "failover office.toml --all --replications 2 --report failover",
    "failover office.toml --policy conventional,patent --part fax1.unit --replications 2 --json",
    "check --policy patent --servers 2 --report check",
    "fuzz office.toml --runs 10 --report fuzz",
    "new",
    "new --list-examples",
    "keys",
    "metrics",
    "facts",
    "schema",
];

/// Adds the name and the text of each file below `folder`, apart from the copies of the scenario.
fn collect_files(folder: &Path, texts: &mut Vec<(String, String)>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        if path.is_dir() {
            collect_files(&path, texts);
        } else if let Ok(text) = fs::read_to_string(&path)
            && !text.contains("terminals.pc = {")
        {
            texts.push((path.display().to_string(), format!("{name}\n{text}")));
        }
    }
}

/// Removes the links whose address holds the scenario.
fn without_embedded_scenarios(line: &str) -> String {
    let mut parts = line.split("href=\"data:");
    let mut text = parts.next().unwrap_or_default().to_owned();
    text.extend(parts.map(|part| part.split_once('"').map_or(part, |(_, rest)| rest)));
    text
}

#[test]
fn no_output_has_an_older_word() {
    let dir = TestDir::new(SITE);
    let mut texts = Vec::new();
    for command in COMMANDS {
        // Trying every part takes half of this test's time.
        let is_slow = command.ends_with("--report failover");
        let options = if is_slow { quick_or_full("--part fax1.unit,fax2.storage", "") } else { "" };
        let output = dir.faxsim(&format!("{command} {options}"));
        assert!(output.code != 2, "{command}: {output:?}");
        texts.push((command.to_owned(), output.stdout + &output.stderr));
    }
    collect_files(&dir.path(""), &mut texts);
    assert!(texts.len() > 2 * COMMANDS.len(), "the commands wrote too few files");

    let pattern = Regex::new(OLDER_WORD).unwrap();
    let mut findings = Vec::new();
    // The pages share their styles and scripts, which are searched only once.
    let mut searched = BTreeSet::new();
    for (origin, text) in &texts {
        for line in text.lines().filter(|line| searched.insert(*line)) {
            let line = without_embedded_scenarios(line);
            if let Some(found) = pattern.find(&line) {
                let context: String = line[found.start()..].chars().take(60).collect();
                findings.push(format!("{origin}: {context}"));
            }
        }
    }
    assert!(findings.is_empty(), "{}", findings.join("\n"));
}
