//! Policies of a scenario's own, as a user calls for them.

use std::fs;

use super::{OFFICE, Place, endless_office, names};

const POLICY: &str = "\n[policies.by-idle-share]\nhighest = \"idle_lines * 1000 / lines\"\n";

#[test]
fn a_policy_is_compared_in_one_command() {
    let place = Place::new(&endless_office().replace("36500 d", "3 h"));
    let policy = "policies.by-idle-share.highest=idle_lines * 1000 / lines";
    let command = "compare office.toml --replications 2 --metric takeovers --report found --rules \
                   hardened/by-idle-share,hardened/most-free --set";
    let text = place.run(command.split_whitespace().chain([policy])).fine();
    assert!(text.contains("\nCompared with hardened/by-idle-share, "), "{text}");
    let plots = fs::read_to_string(place.path("found/01-takeovers-means.svg")).unwrap();
    assert!(plots.contains("hardened/by-idle-share"), "{plots}");
    let unknown = place.faxsim("compare office.toml --rules hardened/by-idle-share").fails(2);
    assert!(
        unknown.contains("there is no such policy; define a selection strategy with --set"),
        "{unknown}"
    );
}

#[test]
fn a_mistake_in_an_expression_is_shown_where_it_stands() {
    let said = |policy: &str| {
        let place = Place::new(&format!("{OFFICE}\n[policies.mine]\n{policy}\n"));
        place.faxsim("run office.toml").fails(2)
    };
    let line = OFFICE.lines().count() + 3;
    let at = |column: usize, what: &str| format!("office.toml:{line}:{column}: {what}\n");
    for (policy, column, what) in [
        (
            "highest = \"10 * idle_line\"",
            17,
            "unknown fact `idle_line`; did you mean `idle_lines`?",
        ),
        ("lowest = '-same-lan'", 12, "unknown fact `same-lan`; did you mean `same_lan`?"),
        ("lowest = \"free &&load\"", 16, "`&&` is not supported; use `and`"),
        ("lowest = \"\\u0066ree +\"", 10, "a name or a number is missing at the end"),
        (
            "highest = 5",
            11,
            "expected an expression such as \"idle_lines * 1000 / lines\", found a whole number",
        ),
        ("highest = '1'\nlowest = '1'", 0, "`highest` and `lowest` are both set; keep only one"),
        ("ties = \"first\"", 0, "`highest` or `lowest` is missing; "),
    ] {
        let said = said(policy);
        let expected = if column > 0 { at(column, what) } else { what.to_owned() };
        assert!(said.contains(&expected), "{said}");
    }
    let place = Place::new(&format!("{OFFICE}{POLICY}"));
    let set = |option: &str| place.run(["run", "office.toml", "--set", option]).fails(2);
    assert!(set("rules=hardened/by-idle").contains("unknown policy `hardened/by-idle`; "));
    let said = set("rules=seed/by-idle-shares");
    assert!(said.contains("did you mean `seed/by-idle-share`?"), "{said}");
    let said = set("policies.by-idle-shre.highest=1");
    assert!(said.contains("did you mean `by-idle-share`?"), "{said}");
    let said = set("policies.random.highest=1");
    assert!(said.contains("`random` is a built-in selection strategy"), "{said}");
}

#[test]
fn logs_of_searches_and_of_runs_by_chance_know_the_policy() {
    let place = Place::new(&format!("{OFFICE}{POLICY}"));
    let check = "check --rules seed/by-idle-share --faults 0 --out found";
    let unknown = place.faxsim(check).fails(2);
    assert!(
        unknown.contains("name the scenario file that defines its selection strategy"),
        "{unknown}"
    );
    assert_eq!(place.faxsim(&format!("{check} --policies office.toml")).code, 1);
    let log = "found/seed-by-idle-share-every-job-comes-to-an-end.log";
    let text = fs::read_to_string(place.path(log)).unwrap();
    let begin = "rules = \"seed/by-idle-share\"\n\
                 policies.by-idle-share.highest = \"idle_lines * 1000 / lines\"\n";
    assert!(text.starts_with(begin), "{text}");
    fs::remove_file(place.path("office.toml")).unwrap();
    let replayed = place.faxsim(&format!("replay {log}"));
    assert!(replayed.stderr.contains("every job completes"), "{replayed:?}");
    fs::write(place.path("office.toml"), OFFICE).unwrap();
    let rules = ["--set", "rules=seed/mine", "--set", "policies.mine.lowest=load"];
    let fuzz = ["fuzz", "office.toml", "--runs", "10", "--out", "by-chance"];
    assert_eq!(place.run(fuzz.into_iter().chain(rules)).code, 1);
    let written = names(&place.path("by-chance"));
    let log = written.iter().find(|name| name.contains(".log")).expect("a law is broken");
    assert_eq!(place.faxsim(&format!("replay by-chance/{log}")).code, 1);
}

/// Only servers with an idle line are compared, and there nobody waits.
#[test]
fn rules_that_are_alike_are_called_the_same_and_the_key_that_tells_them_apart_is_named() {
    let place = Place::new(
        "length = \"2 h\"\n[servers.s]\ncount = 3\nlines = 1\n[[traffic]]\nrate = \"150 /h\"\n\
         [policies.shortest]\nlowest = \"waiting\"\n[policies.longest]\nhighest = \"waiting\"\n",
    );
    let command = "compare office.toml --rules hardened/shortest,hardened/longest --replications 2 --metric wait.mean";
    let text = place.faxsim(command).fine();
    assert!(text.contains("identical in every run"), "{text}");
    let key = "settings.hardened.waits-at=\"shortest-queue\"";
    assert!(text.contains(key), "{text}");
    let text = place.run(command.split_whitespace().chain(["--set", key])).fine();
    assert!(!text.contains("identical in every run") && !text.contains("waits-at"), "{text}");
}
