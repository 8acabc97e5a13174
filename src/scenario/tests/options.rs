//! Tests of `--set` and `--seed` overrides, and of reloading the output of `explain`, which prints
//! a scenario with all its defaults. See `FULL_SCENARIO` for the IDs of the entities that the
//! options name.

use proptest::prelude::*;

use super::{FULL_SCENARIO, hours_after_start, parse_text};
use crate::base::ids::{LanId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::Mutant;
use crate::scenario::{
    Arrivals, LoadedScenario, Overrides, Scenario, ScenarioError, parse, template,
};
use crate::tests::size::quick_or_full;

/// Loads the full scenario with each of `options` as a `--set` option.
fn load_with(options: &[&str]) -> Result<LoadedScenario, ScenarioError> {
    let set = options.iter().map(|option| (*option).to_owned()).collect();
    parse("office.toml", FULL_SCENARIO, &Overrides { seed: None, set })
}

/// Like `load_with` for a single option, which must be valid.
fn scenario_with(option: &str) -> Scenario {
    load_with(&[option]).unwrap_or_else(|error| panic!("{error}")).scenario
}

#[test]
fn set_overrides_top_level_keys_and_named_entities() {
    assert_eq!(scenario_with("server14.lines=6").servers[0].lines, 6);
    assert_eq!(scenario_with("servers.server14.lines = 6").servers[0].lines, 6);
    assert_eq!(scenario_with("server15.disk=30 MiB").servers[1].disk, Bytes::new(30 << 20));
    assert_eq!(scenario_with("server15.disk=\"30 MiB\"").servers[1].disk, Bytes::new(30 << 20));
    assert_eq!(scenario_with("server15.lan=lan11").servers[1].lan.id(), LanId(1));
    assert_eq!(scenario_with("policy=conventional").policy, "conventional");
    let settings = scenario_with("settings.patent.answer-time=7 s").settings;
    assert_eq!(settings.builtin.patent.answer_time, Span::from_secs(7));
    assert_eq!(scenario_with("start=Mon 07:00").start.to_string(), "Mon 07:00");
    // `morning` and `once` are traffic sources, `slow` is a fault, `holiday` is a drain and `ward`
    // is a load balancer. In paths, positions count from 1.
    assert_eq!(scenario_with("morning.redials=7").traffic[0].redials, 7);
    assert_eq!(scenario_with("traffic.morning.redials=7").traffic[0].redials, 7);
    assert_eq!(scenario_with("traffic.2.redials=7").traffic[1].redials, 7);
    assert_eq!(scenario_with("traffic2.redials=7").traffic[1].redials, 7);
    assert!(scenario_with("once.active=true").traffic[2].active);
    assert!(scenario_with("slow.active=true").faults[8].active);
    assert!(scenario_with("holiday.active=true").drains[1].active);
    assert_eq!(scenario_with("drain1.for=5 min").drains[0].r#for, Span::from_secs(300));
    assert_eq!(scenario_with("ward.servers=[\"server15\"]").load_balancers[0].servers.len(), 1);
    assert_eq!(scenario_with("pc52.server=server15").clients[0].servers, [ServerId(1)]);
    let bridges = scenario_with("bridge13.joins=['lan12', \"lan11\"]").bridges;
    assert_eq!(bridges[0].joins[0].id(), LanId(0));
    // The run starts at 08:00.
    let Arrivals::At { instants, .. } = &scenario_with("once.at=09:00").traffic[2].arrivals else {
        panic!("expected fixed arrival times")
    };
    assert_eq!(*instants, [hours_after_start(1)]);
    let set_twice = load_with(&["server14.lines=6", "server14.lines=7"]).unwrap();
    assert_eq!(set_twice.scenario.servers[0].lines, 7, "the last option wins");
}

#[test]
fn seed_is_the_older_name_of_the_policy_patent() {
    assert_eq!(scenario_with("rules=seed").policy, "patent");
    assert_eq!(scenario_with("policy=patent/most-free").policy, "patent/most-free");
    let error = load_with(&["policy=patent/most-fre"]).unwrap_err().to_string();
    assert!(error.contains("did you mean `patent/most-free`?"), "{error}");
    let settings = scenario_with("settings.patent.answer-time=7 s").settings;
    assert_eq!(settings.builtin.patent.answer_time, Span::from_secs(7));

    let read = |text: &str| parse("office.toml", text, &Overrides::default());
    let with_seed_key = format!("{}[settings.seed]\nanswer-time = \"7 s\"\n", template());
    let with_patent_key = with_seed_key.replace("[settings.seed]", "[settings.patent]");
    let loaded = read(&with_patent_key).unwrap();
    assert_eq!(loaded.scenario, read(&with_seed_key).unwrap().scenario);
    assert_eq!(read(&loaded.explain()).unwrap().scenario, loaded.scenario);
    let error = read(&(with_patent_key + "[settings.seed]\n")).unwrap_err().to_string();
    assert!(error.contains("`patent` and `seed` are the same key"), "{error}");
}

#[test]
fn client_resolution_and_poll_interval_can_be_set() {
    // `seed=1` only changes the random seed, so the client is as in the file.
    let unchanged = &scenario_with("seed=1").clients[0];
    assert_eq!((unchanged.resolution, unchanged.search_every), (None, None));
    for resolution in ["72 dpi", "300x600 dpi"] {
        let option = format!("pc52.resolution={resolution}");
        let text = scenario_with(&option).clients[0].resolution.map(|dpi| dpi.to_string());
        assert_eq!(text.as_deref(), Some(resolution));
        assert!(load_with(&[&option]).unwrap().explain().contains(&format!("\"{resolution}\"")));
    }
    let poll_interval = scenario_with("pc52.search-every=30 min").clients[0].search_every;
    assert_eq!(poll_interval, Some(Span::from_secs(1_800)));
    let expected = "expected dots per inch from 1 to 10000, such as \"72 dpi\" or \"300x600 dpi\" \
                  (horizontal x vertical)";
    for invalid in ["300 dots", "0 dpi", "300x20000 dpi", "fine"] {
        let message = load_with(&[&format!("pc52.resolution={invalid}")]).unwrap_err().to_string();
        assert!(message.contains(&format!("invalid resolution; {expected}")), "{message}");
    }
    let message = load_with(&["pc52.resolution=300"]).unwrap_err().to_string();
    assert!(message.contains(expected), "{message}");
}

/// A mutant is a variant of the protocol with a deliberate bug.
#[test]
fn hardened_policy_accepts_a_mutant_setting() {
    let mutant_of =
        |scenario: &Scenario| scenario.policy_named("hardened").unwrap().hardened().unwrap().mutant;
    assert_eq!(mutant_of(&scenario_with("seed=1")), None);
    for &mutant in Mutant::ALL {
        let option = format!("settings.hardened.mutant={mutant}");
        assert_eq!(mutant_of(&scenario_with(&option)), Some(mutant));
        assert!(
            load_with(&[&option]).unwrap().explain().contains(&format!("mutant = \"{mutant}\""))
        );
    }
    let message = load_with(&["settings.hardened.mutant=send-again"]).unwrap_err().to_string();
    assert!(message.contains("did you mean `sent-again`?"), "{message}");
}

#[test]
fn seed_option_takes_precedence_over_set() {
    let overrides = Overrides { seed: Some(9), set: vec!["seed=8".to_owned()] };
    let loaded = parse("office.toml", FULL_SCENARIO, &overrides).unwrap();
    assert_eq!(loaded.scenario.seed, 9);
    assert!(
        loaded
            .explain()
            .lines()
            .any(|line| { line.starts_with("seed = 9 ") && line.ends_with("  # --seed") })
    );
    let too_large = Overrides { seed: Some(u64::MAX), set: Vec::new() };
    let message = parse("office.toml", FULL_SCENARIO, &too_large).unwrap_err().to_string();
    assert!(message.starts_with("--seed: out of range"), "{message}");
}

#[test]
fn set_creates_missing_tables() {
    // Remove all `[settings.*]` tables from the file.
    let start = FULL_SCENARIO.find("[settings.conventional]").unwrap();
    let end = FULL_SCENARIO.find("[lans.lan12]").unwrap();
    let mut text = FULL_SCENARIO.to_owned();
    text.replace_range(start..end, "");
    let overrides =
        Overrides { seed: None, set: vec!["settings.patent.answer-time=7 s".to_owned()] };
    let loaded = parse("office.toml", &text, &overrides).unwrap();
    assert_eq!(loaded.scenario.settings.builtin.patent.answer_time, Span::from_secs(7));
}

#[test]
fn errors_quote_the_invalid_option() {
    let options = [
        "server14.lines",
        "server14.lines=x",
        "server14.lines=0",
        "server14.line=4",
        "server41.lines=4",
        "servers.server41.lines=4",
        "servers=4",
        "server14=4",
        "server14.lines.x=4",
        "traffic.7.redials=1",
        "traffic.0.redials=1",
        "traffic.evening.redials=1",
        "settings.patnt.answer-time=1 s",
        "settings.patent=1",
        "lenght=1 h",
        "length=5",
        "length=",
        "=5",
        "..=5",
        "bridge13.joins=[\"lan11\", \"lan13\"]",
        "bridge13.joins=[\"lan11\"",
        "title=\"open",
        "traffic2.at=1 h",
        "traffic.2.name=server14",
        "fax57.coding=MMX",
    ];
    let mut messages = Vec::new();
    for option in options {
        match load_with(&[option]) {
            Ok(_) => panic!("this should have been refused: {option}"),
            Err(error) => messages.push(error.to_string()),
        }
    }
    insta::assert_snapshot!(messages.join("\n"));
}

#[test]
fn unconfigured_policies_use_default_settings() {
    let loaded = crate::scenario::parse("a.toml", template(), &Overrides::default());
    let scenario = loaded.unwrap().scenario;
    for entry in crate::node::systems::entries() {
        assert_eq!(
            scenario.policy_named(entry.name()),
            Some(entry.default_policy()),
            "{}",
            entry.name()
        );
    }
}

/// Asserts that the output of `explain` loads as the same scenario, with the same values.
pub(super) fn assert_explain_round_trips(loaded: &LoadedScenario) {
    let explained = loaded.explain();
    let reloaded = parse_text(&explained).unwrap_or_else(|error| panic!("{error}\n{explained}"));
    assert_eq!(reloaded.scenario, loaded.scenario, "{explained}");
    let without_comments = |text: &str| {
        let strip_comment = |line: &str| {
            line.rsplit_once("  # ").map_or(line, |(value, _)| value).trim_end().to_owned()
        };
        text.lines().map(strip_comment).collect::<Vec<_>>()
    };
    assert_eq!(without_comments(&reloaded.explain()), without_comments(&explained));
}

#[test]
fn explain_output_round_trips() {
    assert_explain_round_trips(&parse_text(FULL_SCENARIO).unwrap());
    assert_explain_round_trips(&parse_text(template()).unwrap());
    assert_explain_round_trips(&load_with(&["server14.lines=6", "title='a \" # \\ b'"]).unwrap());
    insta::assert_snapshot!(load_with(&["server14.lines=6"]).unwrap().explain());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(quick_or_full(48, 256)))]

    #[test]
    fn arbitrary_option_is_applied_or_gives_located_error(path in "[a-z0-9.=-]{0,20}", value in ".{0,10}") {
        if let Err(error) = load_with(&[&format!("{path}={value}")]) {
            let message = error.to_string();
            prop_assert!(message.starts_with("--set ") || message.starts_with("office.toml:"), "{message}");
        }
    }

    #[test]
    fn arbitrary_title_round_trips_through_explain(title: String) {
        let quoted = serde_json::Value::from(title.as_str()).to_string();
        // TOML has the same escapes as JSON, but also requires DEL to be escaped.
        let quoted = quoted.replace('\u{7f}', "\\u007f");
        let loaded = parse_text(&FULL_SCENARIO.replace("\"Everything at once\"", &quoted)).unwrap();
        prop_assert_eq!(&loaded.scenario.title, &title);
        let reloaded = parse_text(&loaded.explain()).unwrap();
        prop_assert_eq!(reloaded.scenario, loaded.scenario);
    }

    #[test]
    fn file_with_deleted_range_loads_or_gives_located_error(
        start in 0..FULL_SCENARIO.len(),
        length in 0..40_usize,
    ) {
        let mut text = FULL_SCENARIO.to_owned();
        text.replace_range(start..(start + length).min(FULL_SCENARIO.len()), "");
        match parse_text(&text) {
            Ok(loaded) => assert_explain_round_trips(&loaded),
            Err(error) => prop_assert!(error.to_string().starts_with("office.toml:")),
        }
    }
}
