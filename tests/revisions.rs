//! When results change, so does the revision of the model: golden records tell. `tests/stored/results.gz` has what those of
//! the last release said. After a release, remove that file and run this test with `FAXSIM_BLESS=1`.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{Read as _, Write as _};
use std::iter;
use std::path::{Path, PathBuf};

use faxsim::record::revision::REVISION;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use toml::Table;

const RELEASED: &str = "tests/stored/results.gz";

/// Where scenarios are, and their golden records.
const FOLDERS: [[&str; 2]; 2] =
    [["tests/scenarios", "tests/scenarios"], ["scenarios", "tests/golden/scenarios"]];

/// What golden records say of their runs, by the paths of their scenarios.
type Results = BTreeMap<String, Result>;

#[derive(Clone, Debug, PartialEq)]
struct Result {
    /// BLAKE3 of the scenario file: another scenario may have other results.
    scenario: String,
    /// By name: digests and measures.
    values: BTreeMap<String, String>,
}

impl Result {
    fn new(scenario: &Path, golden: &str) -> Self {
        let golden: Table = golden.parse().expect("a golden record");
        let text = |name: &str| golden[name].as_str().expect("text").to_owned();
        let digests = ["outcome", "messages"].map(|name| (name.to_owned(), text(name)));
        let measures = text("measures");
        let measures = measures.lines().map(|line| line.split_once(" = ").expect("a measure"));
        let measures = measures.map(|(name, value)| (name.to_owned(), value.to_owned()));
        Self {
            scenario: blake3::hash(&fs::read(scenario).expect("a scenario")).to_hex().to_string(),
            values: digests.into_iter().chain(measures).collect(),
        }
    }

    /// A value that both have, and that is not the same.
    fn difference(&self, other: &Self) -> Option<&str> {
        let is_other = |(name, value): &(&String, &String)| {
            other.values.get(*name).is_some_and(|other| other != *value)
        };
        let mut values = self.values.iter().filter(|_| self.scenario == other.scenario);
        values.find(is_other).map(|(name, _)| name.as_str())
    }
}

fn golden_records(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("it").path());
    let found = entries.flat_map(|path| match path.extension() {
        _ if path.is_dir() => golden_records(&path),
        Some(ending) if ending == "golden" => vec![path],
        _ => Vec::new(),
    });
    found.collect()
}

fn today() -> Results {
    let results = FOLDERS.into_iter().flat_map(|[scenarios, records]| {
        golden_records(Path::new(records)).into_iter().map(move |path| {
            let inner = path.strip_prefix(records).expect("it is below").with_extension("toml");
            let scenario = Path::new(scenarios).join(inner);
            let golden = fs::read_to_string(path).expect("a golden record");
            (scenario.display().to_string(), Result::new(&scenario, &golden))
        })
    });
    results.collect()
}

/// The revision, then a line for each scenario and for each of its values.
fn write(results: &Results) {
    let mut text = format!("{REVISION}\n");
    for (path, Result { scenario, values }) in results {
        text.extend([path, "\t", scenario, "\n"]);
        text.extend(values.iter().map(|(name, value)| format!("{name} = {value}\n")));
    }
    let mut file = GzEncoder::new(File::create(RELEASED).expect("a file"), Compression::best());
    file.write_all(text.as_bytes()).and_then(|()| file.finish()).expect("it can be written");
}

fn read() -> (u32, Results) {
    let mut text = String::new();
    let file = File::open(RELEASED).expect("the results of the last release");
    GzDecoder::new(file).read_to_string(&mut text).expect("it is whole");
    let (revision, text) = text.split_once('\n').expect("several lines");
    let (mut results, mut lines) = (Results::new(), text.lines().peekable());
    while let Some((path, scenario)) = lines.next().and_then(|line| line.split_once('\t')) {
        let values = iter::from_fn(|| lines.next_if(|line| !line.contains('\t')));
        let values = values.map(|line| line.split_once(" = ").expect("a value"));
        let values = values.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        results.insert(path.to_owned(), Result { scenario: scenario.to_owned(), values });
    }
    (revision.parse().expect("a number"), results)
}

#[test]
fn the_revision_rises_when_results_change() {
    let today = today();
    let is_missing = !Path::new(RELEASED).exists();
    if is_missing && super::pages::is_blessing() {
        write(&today);
    }
    let (revision, released) = read();
    let both = released.iter().filter_map(|(path, then)| Some((path, then, today.get(path)?)));
    let changed = both.filter_map(|(path, then, now)| Some((path, then.difference(now)?)));
    let changed: Vec<_> = changed.map(|(path, what)| format!("{path}: {what}")).collect();
    assert!(released.len() > 100, "the last release had its golden records");
    assert!(
        changed.is_empty() || REVISION > revision,
        "results differ from those of the last release: raise REVISION in src/record/revision.rs to {}\n{}",
        revision + 1,
        changed.join("\n")
    );
}

#[test]
fn a_changed_value_is_found_unless_the_scenario_changed_too() {
    let scenario = Path::new("scenarios/office-1993.toml");
    let golden = fs::read_to_string("tests/golden/scenarios/office-1993.golden").unwrap();
    let now = Result::new(scenario, &golden);
    let more =
        Result::new(scenario, &golden.replace("measures = \"\"\"\n", "measures = \"\"\"\nx = 1\n"));
    assert_eq!((now.difference(&more), more.difference(&now)), (None, None));
    let other = Result::new(scenario, &golden.replace("\nlost = ", "\nlost = 1"));
    assert_eq!(now.difference(&other), Some("lost"));
    let other = Result { scenario: String::new(), ..other };
    assert_eq!(now.difference(&other), None);
}
