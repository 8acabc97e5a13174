//! Random sequences of commands and of a user's edits in one folder. No byte that the user wrote is lost, and a command
//! that is refused changes nothing.

use std::collections::BTreeMap;
use std::fs;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::user_files::contents;
use crate::cli::TestDir;
use crate::support::folders::write_file;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

const FOLDER: &str = "out";

/// Each is followed by a scenario, and the last three save their runs.
const COMMANDS: [&str; 5] = [
    "run --causes none",
    "trace --job 1",
    "compare --policy conventional,patent --metric offered --replications 2",
    "plan --target lost<=0 --replications 2",
    "failover --part fax1.modem --for 2min --at 2min --target lost<=0 --replications 2",
];

const SCENARIOS: [&str; 4] =
    ["office.toml", "other.toml", "out/scenario.toml", "out/proposed.toml"];

/// The names that a user may give a new file.
const NAMES: [&str; 12] = [
    "scenario.toml",
    "proposed.toml",
    "office.toml",
    "summary.json",
    "index.html",
    "notes.txt",
    "faxes.csv",
    "data/runs.csv",
    "data/timeline.csv",
    "data/targets.csv",
    "charts/site.svg",
    "charts/offered.svg",
];

fn site(rate: u32) -> String {
    format!(
        "policy = 'conventional'\nlength = '10 min'\nservers.fax = {{ count = 2, lines = 2 }}\n\
         traffic = [{{ rate = '{rate} /h' }}]\n"
    )
}

fn random_command(random: &mut ChaCha8Rng) -> String {
    if random.random_bool(0.15) {
        return format!("merge {FOLDER} {}", ["", "--report"].choose(random).unwrap());
    }
    let index =
        random.random_range(0..COMMANDS.len() + 3).min(random.random_range(2..COMMANDS.len()));
    let command = COMMANDS[index];
    let scenario = SCENARIOS.choose(random).unwrap();
    let output = if command.starts_with("trace") || random.random() { "--report" } else { "--out" };
    let mut line = format!("{command} {scenario} {output} {FOLDER}");
    if index >= 2 && random.random_bool(0.6) {
        line += " --force";
    }
    if random.random_bool(0.25) {
        line += match index {
            2 => [" --fax-records out/faxes.csv", " --shard 0/1", " other.toml"]
                .choose(random)
                .unwrap(),
            4 => [" --propose out/proposed.toml", " --propose out/office.toml"]
                .choose(random)
                .unwrap(),
            _ => "",
        };
    }
    line
}

/// A folder, and the files in it that its user has written or changed.
struct SharedFolder {
    dir: TestDir,
    users_files: BTreeMap<String, Vec<u8>>,
    history: Vec<String>,
}

impl SharedFolder {
    fn contents(&self) -> BTreeMap<String, Vec<u8>> {
        contents(&self.dir.path(FOLDER))
    }

    /// Creates a file, appends to one of faxsim's, or takes one of the user's away.
    fn edit(&mut self, random: &mut ChaCha8Rng) {
        let mut visible = self.contents();
        visible.retain(|name, _| !name.starts_with('.'));
        let existing: Vec<_> = visible.keys().cloned().collect();
        let note = format!("# Note {}\n", self.history.len());
        let (name, bytes) = match (random.random_range(0..5), existing.choose(random)) {
            (0, _) => {
                ((*NAMES.choose(random).unwrap()).to_owned(), (site(50) + &note).into_bytes())
            }
            (1, Some(name)) => (name.clone(), [&visible[name], note.as_bytes()].concat()),
            _ => {
                if let Some((name, _)) = self.users_files.pop_first() {
                    fs::remove_file(self.dir.path(FOLDER).join(&name)).unwrap();
                    self.history.push(format!("remove {name}"));
                }
                return;
            }
        };
        write_file(&self.dir.path(FOLDER).join(&name), &bytes);
        self.history.push(format!("write {name}"));
        self.users_files.insert(name, bytes);
    }

    /// Returns whether `command` was refused.
    fn run(&mut self, command: String) -> bool {
        let before = self.contents();
        let output = self.dir.faxsim(&command);
        self.history.push(command);
        let context = format!("{:#?}\n{}", self.history, output.stderr);
        assert!([0, 1, 2, 4, 5].contains(&output.code), "{context}");
        let after = self.contents();
        assert!(output.code != 2 || after == before, "a refusal has changed the folder: {context}");
        for (name, bytes) in &self.users_files {
            assert!(after.get(name) == Some(bytes), "{name} is lost: {context}");
        }
        assert!(after.keys().all(|name| !name.starts_with(".faxsim-")), "{context}");
        output.code == 2
    }
}

#[test]
fn users_bytes_are_never_lost_and_refusals_change_nothing() {
    const STEPS: usize = 20;
    let first = first_seed(0);
    let mut outcomes = Vec::new();
    for seed in first..first + quick_or_full(6, 200) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let dir = TestDir::new(&site(60));
        fs::write(dir.path("other.toml"), site(90)).unwrap();
        fs::create_dir(dir.path(FOLDER)).unwrap();
        let mut folder = SharedFolder { dir, users_files: BTreeMap::new(), history: Vec::new() };
        for _ in 0..STEPS {
            outcomes.push(folder.run(random_command(&mut random)));
            folder.edit(&mut random);
        }
    }
    // Both cases must be common, or the test shows little.
    let refusals = outcomes.iter().filter(|is_refused| **is_refused).count();
    assert!(
        (outcomes.len() / 5..=outcomes.len() * 4 / 5).contains(&refusals),
        "{refusals} of {}",
        outcomes.len()
    );
}
