//! Each recipe is found by a user's words, and does what it says.

use std::fs;

use crate::support::size::quick_or_full;
use crate::support::{programs, recipes};

const NOON_BATCH: &str = "traffic = [{ from = 'desks', at = '12:00', batch = 200 }]";

/// The words that find a recipe, a part that is down all day or further lines, and a claim that then holds.
const CASES: [(&str, &str, &str); 9] = [
    ("analogue pots", "fax", "outgoing.within(1 h) > 99 %"),
    ("office branches location", "wan", "branch-faxes.within(1 h) < 1 %"),
    ("sbc gateway", "sbc-appliance", "delivered == 0"),
    ("carrier provider", "main", "outgoing.within(1 h) > 99 %"),
    ("pri E1", "pri", "delivered == 0"),
    ("nightly deadline batch", "", "invoices.within(2 h) > 99 %"),
    ("voice pbx", "load = 2", "calls.busy > 0.5 %"),
    ("receive-only", NOON_BATCH, "incoming.within(10 min) > 99 %"),
    ("standby spare", "fax", "outgoing.within(10 min) > 99 %"),
];

fn recipes() -> Vec<String> {
    let recipes = recipes::all();
    assert_eq!(recipes.len(), CASES.len() + 5);
    recipes
}

/// Runs `command` on the example, with the one recipe that each of the `words` finds and with `more` lines.
fn run_with_recipe(words: &str, more: &str, command: &str) -> String {
    let mut recipes = recipes();
    for word in words.split(' ') {
        for search in ["keys", "help"] {
            let output = programs::faxsim().args([search, word]).output().unwrap();
            let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
            recipes.retain(|recipe| output.status.success() && text.contains(recipe));
        }
    }
    assert_eq!(recipes.len(), 1, "{words}");
    run_on_example(&recipes[0], more, command)
}

fn run_on_example(recipe: &str, more: &str, command: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("site.toml"), recipes::site_with(&[recipe, more])).unwrap();
    let output = programs::faxsim().args(command.split(' ')).current_dir(&folder).output().unwrap();
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[test]
fn recipes_have_their_effect() {
    for (words, situation, claim) in CASES {
        let fault = format!("faults = [{{ part = '{situation}', at = '08:00' }}]");
        let situation =
            if situation.is_empty() || situation.contains('=') { situation } else { &fault };
        let text = run_with_recipe(
            words,
            &format!("{situation}\nexpect = [{{ that = '{claim}' }}]"),
            "test site.toml",
        );
        assert!(text.ends_with("\n3 passed\n"), "{words}: {text}");
    }
    let plan = run_with_recipe("sla", "", "plan site.toml --replications 5");
    assert!(plan.contains("sent in 15 min") && plan.contains(" 90 %"), "{plan}");
    let table = run_with_recipe(
        "raid mirror risk ups power",
        "",
        "failover site.toml --at 10:00 --replications 2",
    );
    assert!(
        table.contains("of 2 failures") && table.contains("Assumed to be redundant"),
        "{table}"
    );
}

#[test]
fn every_recipe_can_be_fuzzed() {
    let command = format!("fuzz site.toml --policy hardened --runs {}", quick_or_full(2, 40));
    for recipe in recipes() {
        let text = run_on_example(&recipe, "", &command);
        assert!(text.contains("; 0 failed\n"), "{recipe}{text}");
    }
}

#[test]
fn growth_multiplies_the_rates() {
    let source = "traffic = [{ name = 'extra', from = 'desks', stages = [{ at = '09:00', rate = '1600 /h' }, { at = '10:00', rate = '0 /h' }] }]";
    let text = run_with_recipe("growth", source, "run site.toml --json --causes none");
    let mut documents = serde_json::Deserializer::from_str(&text).into_iter::<serde_json::Value>();
    let offered = documents.next().unwrap().unwrap()["metrics"]["extra.offered"].as_f64().unwrap();
    // Four standard deviations of a Poisson count.
    assert!((offered - 2000.0).abs() < 180.0, "{offered}");
}

/// Returns the metrics of one run of the example, with the recipe that `words` find.
fn metrics_with_recipe(words: &str, options: &str) -> serde_json::Value {
    let text = run_with_recipe(words, "", &format!("run site.toml --json --causes none {options}"));
    let mut documents = serde_json::Deserializer::from_str(&text).into_iter::<serde_json::Value>();
    documents.next().unwrap().unwrap()["metrics"].take()
}

#[test]
fn daily_volume_is_offered_on_each_day() {
    let metrics = metrics_with_recipe("daily volume", "--set length=2d --set fax.lines=12");
    let offered = metrics["daily.offered"].as_f64().unwrap();
    // Four standard deviations of a Poisson count.
    assert!((offered - 2_800.0).abs() < 212.0, "{offered}");
}

#[test]
fn faxes_have_three_pages_on_average() {
    let metrics = metrics_with_recipe("pages average", "--set load=10 --set fax.lines=30");
    let [pages, sent, received] =
        ["fax.pages", "fax.sent", "fax.received"].map(|name| metrics[name].as_f64().unwrap());
    let mean = pages / (sent + received);
    // Four standard errors of 2,000 geometric counts, whose variance is 6.
    assert!((mean - 3.0).abs() < 0.22, "{mean}");
}

#[test]
fn help_finds_a_key_by_its_path() {
    let output = programs::faxsim().args(["help", "servers.lines"]).output().unwrap();
    assert!(String::from_utf8(output.stdout).unwrap().contains("[servers.NAME]\n  lines  "));
}
