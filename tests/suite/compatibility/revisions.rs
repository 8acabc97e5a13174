//! Checks that the model revision, the version number of the simulator's behaviour, is raised
//! whenever results change. The current golden records (the stored results of each scenario) are
//! compared with those of the last release, which are summarized in `tests/stored/results.gz`.
//! After a release, remove that file and run this test with `FAXSIM_BLESS=1` to recreate it.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{Read as _, Write as _};
use std::iter;
use std::path::{MAIN_SEPARATOR, Path, PathBuf};

use faxsim::internals::record::revision::REVISION;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use toml::Table;

use crate::support::repository;

const RELEASED_RESULTS: &str = "tests/stored/results.gz";

/// Pairs of a scenario folder and the folder of its golden records.
const FOLDERS: [[&str; 2]; 2] =
    [["tests/scenarios", "tests/scenarios"], ["scenarios", "tests/golden/scenarios"]];

/// Golden results, keyed by scenario path.
type ResultsByScenario = BTreeMap<String, GoldenResult>;

#[derive(Clone, Debug, PartialEq)]
struct GoldenResult {
    /// The BLAKE3 hash of the scenario file. Results are comparable only if it is unchanged.
    scenario_hash: String,
    /// The digests (hashes) of the run's outcomes and messages, and its metrics, by name.
    values: BTreeMap<String, String>,
}

impl GoldenResult {
    fn new(scenario: &Path, golden: &str) -> Self {
        let golden: Table = golden.parse().expect("the golden record is valid TOML");
        let string_field =
            |name: &str| golden[name].as_str().expect("the value is a string").to_owned();
        let digests = ["outcome", "messages"].map(|name| (name.to_owned(), string_field(name)));
        // The key `measures` holds the metrics.
        let metrics = string_field("measures");
        let metrics =
            metrics.lines().map(|line| line.split_once(" = ").expect("the line is `name = value`"));
        let metrics = metrics.map(|(name, value)| (name.to_owned(), value.to_owned()));
        Self {
            scenario_hash: blake3::hash(
                &fs::read(repository().join(scenario)).expect("the scenario is readable"),
            )
            .to_hex()
            .to_string(),
            values: digests.into_iter().chain(metrics).collect(),
        }
    }

    /// Returns the name of the first value that both results have and that differs between them.
    /// Returns `None` if there is no such value, or if the results are not comparable because the
    /// scenario file has changed.
    fn first_difference(&self, other: &Self) -> Option<&str> {
        let is_different = |(name, value): &(&String, &String)| {
            other.values.get(*name).is_some_and(|other_value| other_value != *value)
        };
        let mut values = self.values.iter().filter(|_| self.scenario_hash == other.scenario_hash);
        values.find(is_different).map(|(name, _)| name.as_str())
    }
}

/// Returns the paths of all golden records in `folder` and its subfolders.
fn golden_records(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder)
        .expect("the folder is readable")
        .map(|entry| entry.expect("the directory entry is readable").path());
    let records = entries.flat_map(|path| match path.extension() {
        _ if path.is_dir() => golden_records(&path),
        Some(extension) if extension == "golden" => vec![path],
        _ => Vec::new(),
    });
    records.collect()
}

fn current_results() -> ResultsByScenario {
    let results = FOLDERS.into_iter().flat_map(|[scenario_dir, golden_dir]| {
        golden_records(&repository().join(golden_dir)).into_iter().map(move |path| {
            let relative = path
                .strip_prefix(repository().join(golden_dir))
                .expect("the path is inside the folder")
                .with_extension("toml");
            let scenario = Path::new(scenario_dir).join(relative);
            let golden = fs::read_to_string(path).expect("the golden record is readable");
            // The stored keys have forward slashes.
            let key = scenario.display().to_string().replace(MAIN_SEPARATOR, "/");
            (key, GoldenResult::new(&scenario, &golden))
        })
    });
    results.collect()
}

/// Writes the revision on the first line. Each scenario follows as a line with its path, a tab and
/// its hash, and then one `name = value` line per value.
fn write_released_results(results: &ResultsByScenario) {
    let mut text = format!("{REVISION}\n");
    for (path, GoldenResult { scenario_hash, values }) in results {
        text.extend([path, "\t", scenario_hash, "\n"]);
        text.extend(values.iter().map(|(name, value)| format!("{name} = {value}\n")));
    }
    let mut encoder = GzEncoder::new(
        File::create(repository().join(RELEASED_RESULTS)).expect("the file can be created"),
        Compression::best(),
    );
    encoder
        .write_all(text.as_bytes())
        .and_then(|()| encoder.finish())
        .expect("the file can be written");
}

fn read_released_results() -> (u32, ResultsByScenario) {
    let mut text = String::new();
    let file = File::open(repository().join(RELEASED_RESULTS))
        .expect("the results of the last release are stored");
    GzDecoder::new(file).read_to_string(&mut text).expect("the archive is intact");
    let (revision, text) = text.split_once('\n').expect("the revision is followed by results");
    let mut results = ResultsByScenario::new();
    let mut lines = text.lines().peekable();
    while let Some((path, scenario_hash)) = lines.next().and_then(|line| line.split_once('\t')) {
        let values = iter::from_fn(|| lines.next_if(|line| !line.contains('\t')));
        let values = values.map(|line| line.split_once(" = ").expect("the line is `name = value`"));
        let values = values.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        results.insert(
            path.to_owned(),
            GoldenResult { scenario_hash: scenario_hash.to_owned(), values },
        );
    }
    (revision.parse().expect("the revision is a number"), results)
}

#[test]
fn revision_is_raised_when_results_change() {
    let current = current_results();
    let is_missing = !repository().join(RELEASED_RESULTS).exists();
    if is_missing && crate::support::doc_figures::is_blessing() {
        write_released_results(&current);
    }
    let (released_revision, released) = read_released_results();
    let in_both = released.iter().filter_map(|(path, old)| Some((path, old, current.get(path)?)));
    let changed = in_both.filter_map(|(path, old, new)| Some((path, old.first_difference(new)?)));
    let changed: Vec<_> = changed.map(|(path, name)| format!("{path}: {name}")).collect();
    assert!(released.len() > 100, "the last release had its golden records");
    assert!(
        changed.is_empty() || REVISION > released_revision,
        "results differ from those of the last release: raise REVISION in src/record/revision.rs to {}\n{}",
        released_revision + 1,
        changed.join("\n")
    );
}

#[test]
fn changed_value_is_detected_unless_the_scenario_changed_too() {
    let scenario = Path::new("scenarios/office-1993.toml");
    let golden =
        fs::read_to_string(repository().join("tests/golden/scenarios/office-1993.golden")).unwrap();
    let original = GoldenResult::new(scenario, &golden);
    // A metric that only one of the records has is not a difference.
    let with_new_metric = GoldenResult::new(
        scenario,
        &golden.replace("measures = \"\"\"\n", "measures = \"\"\"\nx = 1\n"),
    );
    assert_eq!(
        (original.first_difference(&with_new_metric), with_new_metric.first_difference(&original)),
        (None, None)
    );
    let changed = GoldenResult::new(scenario, &golden.replace("\nlost = ", "\nlost = 1"));
    assert_eq!(original.first_difference(&changed), Some("lost"));
    let changed = GoldenResult { scenario_hash: String::new(), ..changed };
    assert_eq!(original.first_difference(&changed), None);
}
