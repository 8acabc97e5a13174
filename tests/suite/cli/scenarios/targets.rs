//! The scenario key `targets`.

use faxsim::scenario::{self, LoadedScenario, Overrides, ScenarioError};

use crate::cli::output::assert_message;

fn parse(text: &str, options: &[&str]) -> Result<LoadedScenario, ScenarioError> {
    let set = options.iter().map(|&option| option.to_owned()).collect();
    scenario::parse("site.toml", text, &Overrides { seed: None, set })
}

#[test]
fn invalid_targets_are_located() {
    for (target, column, name) in
        [("lost == 0", 12, "<="), ("blocked <= 2", 12, "`2 %`"), ("lst < 1", 13, "`lst`")]
    {
        let error = parse(&format!("targets = ['{target}']\n[servers.fax]"), &[]).unwrap_err();
        assert_message(&error.to_string(), &format!("site.toml:1:{column}: "), &[name]);
    }
}

#[test]
fn a_part_can_be_called_targets() {
    let loaded =
        parse("[servers.targets]", &["targets.lines=7", "targets=['targets.sent > 1']"]).unwrap();
    assert_eq!(loaded.scenario.servers[0].lines, 7);
    assert!(loaded.explain().contains("targets.sent > 1"));
    assert_eq!(parse(&loaded.explain(), &[]).unwrap().scenario, loaded.scenario);
}

#[test]
fn a_group_can_shrink_below_the_member_that_a_target_names() {
    parse("targets = ['fax3.sent > 1']\nservers.fax.count = 3", &["fax.count=2"]).unwrap();
}
