//! `faxsim new --example`, and studies that were begun from an earlier wording of a scenario.

use std::fs;
use std::path::{Path, PathBuf};

use super::{OFFICE, Place};

const SHIPPED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios");

fn scenarios_in(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let all = paths.flat_map(|path| if path.is_dir() { scenarios_in(&path) } else { vec![path] });
    all.filter(|path| path.extension().is_some_and(|it| it == "toml")).collect()
}

#[test]
fn every_shipped_scenario_is_listed_and_loads_away_from_the_repository() {
    let list = Place::new("").faxsim("new --list-examples").fine();
    let shipped = scenarios_in(Path::new(SHIPPED));
    assert_eq!(list.lines().count(), shipped.len(), "{list}");
    for line in list.lines() {
        let (name, title) = line.split_once("  ").expect("a name and a title");
        assert!(!title.trim().is_empty(), "{line}");
        let place = Place::new("");
        place.faxsim(&format!("new site.toml --example {name}")).fine();
        for extension in ["toml", "letters"] {
            let original = fs::read(format!("{SHIPPED}/{name}.{extension}")).ok();
            let copy = fs::read(place.path(&format!("site.{extension}"))).ok();
            assert_eq!(copy, original, "{name}.{extension}");
        }
        place.faxsim("explain site.toml").fine();
    }
}

#[test]
fn an_example_is_written_whole_or_not_at_all() {
    let place = Place::new("");
    fs::write(place.path("south.xferfaxlog"), "mine").unwrap();
    let error = place.faxsim("new site.toml --example replay/hylafax").fails(2);
    assert!(error.contains("south.xferfaxlog, which already exists"), "{error}");
    assert_eq!(fs::read_to_string(place.path("south.xferfaxlog")).unwrap(), "mine");
    assert!(!place.path("site.toml").exists() && !place.path("north.xferfaxlog").exists());
}

#[test]
fn an_unknown_example_gets_a_suggestion() {
    let place = Place::new("");
    let error = place.faxsim("new site.toml --example hospital").fails(2);
    assert!(error.contains("`hospital-2026`"), "{error}");
    place.faxsim("new site.toml --example office-1993 --lines 3").fails(2);
    assert!(!place.path("site.toml").exists());
}

#[test]
fn a_study_continues_after_its_scenario_is_reworded_but_not_after_a_change() {
    let study = |policy| format!("{OFFICE}\n[study]\nrules = [\"conventional\", \"{policy}\"]\n");
    let compare = |runs, out| format!("compare office.toml --replications {runs} --out {out}");
    let place = Place::new(&study("seed"));
    place.faxsim(&compare(2, "resumed")).fine();
    let journal = || fs::read_to_string(place.path("resumed/journal-0-of-1.csv")).unwrap();
    let first_runs = journal();

    fs::write(place.path("office.toml"), format!("# Reworded.\n{}", study("patent"))).unwrap();
    place.faxsim(&compare(4, "resumed")).fine();
    assert!(journal().starts_with(&first_runs) && journal().len() > first_runs.len());
    place.faxsim(&compare(4, "fresh")).fine();
    for file in ["runs.csv", "study.json", "office.toml"] {
        let [resumed, fresh] =
            ["resumed", "fresh"].map(|it| fs::read(place.path(&format!("{it}/{file}"))).unwrap());
        assert!(resumed == fresh, "{file}");
    }

    // Not even if the study's own copy is edited to match.
    let changed = format!("load = 2\n{}", study("patent"));
    for file in ["office.toml", "resumed/office.toml"] {
        fs::write(place.path(file), &changed).unwrap();
        let error = place.faxsim(&compare(6, "resumed")).fails(2);
        assert!(error.contains("a different scenario"), "{error}");
    }
}
