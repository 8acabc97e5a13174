//! Text and diagrams use the terms of scenario files. Machine-readable output keeps the older names.

use std::fs;

use crate::cli::TestDir;

const SITE: &str = "length = '2 h'\nservers.fax = { count = 2, lines = 2 }\ntraffic = [{ rate = '40 /h' }]\n\
    load-balancers.main.servers = ['fax']\nclients.pc = { server = 'fax1', number = 'main' }\n\
    faults = [{ part = 'fax1.modem', at = '10 min', repair-after = '40 min' }, { part = 'fax2.disk', at = '30 min', repair-after = '1 min' }]\n\
    expect = [{ that = ['duplicates == 0', 'rejected == 0', 'failed == 0', 'fax1.disk.max < 1 KiB'] }]\n";
const OLDER_WORDS: [&str; 6] = ["storage", "unit", "refused", "abandoned", "doubled", "hunt"];

#[test]
fn text_and_diagrams_have_no_older_word() {
    let dir = TestDir::new(SITE);
    let mut texts = Vec::from(
        [
            "run office.toml --all",
            "test office.toml",
            "compare office.toml --replications 2",
            "plan office.toml --choose fax.lines=1..2 --target failed<9 --replications 2",
            "failover office.toml --all --pairs --replications 2",
            "failover office.toml --policy conventional,patent --replications 2",
        ]
        .map(|command| dir.faxsim(command).stdout),
    );
    dir.faxsim("explain office.toml --diagram site.svg");
    texts.push(fs::read_to_string(dir.path("site.svg")).unwrap());
    for text in texts {
        assert!(!text.is_empty());
        // Printed options are the same as in JSON.
        for line in text.lines().filter(|line| !line.contains("--set")) {
            let mut words = line.split(|letter: char| !letter.is_alphabetic());
            assert!(!words.any(|word| OLDER_WORDS.contains(&word)), "{line}");
        }
    }
}

#[test]
fn checks_and_failures_keep_their_names_for_programs() {
    let dir = TestDir::new(SITE);
    assert!(dir.faxsim("test office.toml --list").stdout.contains("doubled == 0"));
    dir.faxsim("test office.toml --filter doubled --junit out.xml");
    assert!(fs::read_to_string(dir.path("out.xml")).unwrap().contains("doubled == 0"));
    let findings =
        dir.faxsim("failover office.toml --part fax1.disk --replications 2 --json").json();
    assert_eq!(findings["failures"][0]["part"], "fax1.storage");
}
