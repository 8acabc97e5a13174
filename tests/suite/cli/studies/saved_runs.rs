//! A folder never answers for code or files that have changed, keeps its runs after any other edit, and
//! shows one answer.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use regex_lite::Regex;

use super::{assert_mentions, mentions};
use crate::cli::{CommandOutput, TestDir, file_names};
use crate::support::size::{first_if_quick, quick_or_full};
use crate::support::{programs, tools};

const RING: &str = include_str!("../../../../examples/node.py");
const NODE: &str = "ring=python3 node.py";

/// A busy server beside an idle one, so that a policy has faxes to hand over.
const SITE: &str = "policy = 'patent'\nlength = '40 min'\nservers.fax = { count = 2, lines = 1 }\n\
    clients.desk.server = 'fax1'\ntraffic = [{ name = 'sent', from = 'desk', rate = '50 /h' }]\n\
    targets = ['outgoing.delivery_time.mean <= 10 min']\n";

/// A command of each kind that saves runs.
const COMMANDS: [&str; 4] = [
    "compare office.toml --replications 2 --metric outgoing.delivery_time.mean,offered",
    "failover office.toml --replications 2 --at 5min --for 20min --part fax1.modem",
    "plan office.toml --replications 3 --choose fax.lines=1..3",
    "plan office.toml --replications 3",
];

fn write(dir: &TestDir, name: &str, contents: impl AsRef<[u8]>) {
    let path = dir.path(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, contents).unwrap();
}

fn read(dir: &TestDir, name: &str) -> String {
    fs::read_to_string(dir.path(name)).unwrap()
}

fn has_runs(name: &str) -> bool {
    name.starts_with(".faxsim/runs-")
}

/// Returns the contents of those files in `folder` whose names are `selected`.
fn files_in(dir: &TestDir, folder: &str, selected: fn(&str) -> bool) -> BTreeMap<String, String> {
    let mut files = BTreeMap::new();
    for name in file_names(&dir.path(folder)).into_iter().filter(|name| selected(name)) {
        files.insert(name.clone(), read(dir, &format!("{folder}/{name}")));
    }
    files
}

/// The runs depend on the build.
fn results_in(dir: &TestDir, folder: &str) -> BTreeMap<String, String> {
    files_in(dir, folder, |name| !has_runs(name))
}

/// Returns a copy of `program` that behaves alike, but is another file.
fn other_build(dir: &TestDir, program: &Path) -> PathBuf {
    let copy = dir.path("other-build").join(program.file_name().unwrap());
    fs::create_dir_all(copy.parent().unwrap()).unwrap();
    fs::copy(program, &copy).unwrap();
    OpenOptions::new().append(true).open(&copy).unwrap().write_all(b"\0").unwrap();
    copy
}

fn run(dir: &TestDir, command_line: &str) -> CommandOutput {
    run_with(dir, programs::faxsim_path().as_ref(), command_line)
}

fn run_with(dir: &TestDir, program: &Path, command_line: &str) -> CommandOutput {
    loop {
        match dir.command_for(program, command_line.split_whitespace()).output() {
            // A process that another test is starting may still hold the new copy open.
            Err(error) if error.kind() == std::io::ErrorKind::ExecutableFileBusy => {}
            output => return output.unwrap().into(),
        }
    }
}

/// Returns the site with a node whose limit is in a module that no fingerprint finds.
fn site_with_node() -> Option<TestDir> {
    let dir = TestDir::new(&SITE.replace("patent", "ring"));
    install_node(&dir);
    set_node_limit(&dir, 0);
    tools::is_installed("python3").then_some(dir)
}

fn install_node(dir: &TestDir) {
    let source = RING.replace("request[\"settings\"][\"queue\"]", "QUEUE");
    // Python's cache would miss an edit within the same second.
    let imports = "import sys\nsys.dont_write_bytecode = True\nfrom pkg.sub.limits import QUEUE\n";
    write(dir, "node.py", source.replace("import sys\n", imports));
}

/// With a negative `limit`, no server takes over a fax.
fn set_node_limit(dir: &TestDir, limit: i32) {
    write(dir, "pkg/sub/limits.py", format!("QUEUE = {limit}\n"));
}

fn run_node(dir: &TestDir, command_line: &str) -> CommandOutput {
    dir.run(command_line.split_whitespace().chain(["--node", NODE]))
}

fn call_log(random: &mut ChaCha8Rng, calls: u32) -> String {
    let mut log = "start,duration,direction,caller,callee,result\n".to_owned();
    for call in 0..calls {
        let second = random.random_range(0..60);
        let duration = random.random_range(50..200);
        let own = 4_155_550_100_u64 + u64::from(call % 2);
        writeln!(
            log,
            "2026-03-02 09:{call:02}:{second:02},{duration},outgoing,{own},2025550100,completed"
        )
        .unwrap();
    }
    log
}

/// Returns a PBM image whose top `noisy_rows` are random.
fn page_image(random: &mut ChaCha8Rng, noisy_rows: usize) -> Vec<u8> {
    let mut pixels = vec![0_u8; 216 * 400];
    pixels[..216 * noisy_rows].fill_with(|| random.random());
    [b"P4\n1728 400\n", &pixels[..]].concat()
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Input {
    Traffic,
    Log,
    LogInOption,
    LogInStudyTable,
    MappingInOption,
    Image,
    ImageInOption,
    NodeModule,
    Prices,
    PriceInOption,
    Sizes,
    Title,
    Comment,
}

const INPUTS: [Input; 13] = [
    Input::Traffic,
    Input::Log,
    Input::LogInOption,
    Input::LogInStudyTable,
    Input::MappingInOption,
    Input::Image,
    Input::ImageInOption,
    Input::NodeModule,
    Input::Prices,
    Input::PriceInOption,
    Input::Sizes,
    Input::Title,
    Input::Comment,
];

impl Input {
    const fn is_simulated(self) -> bool {
        !matches!(
            self,
            Self::Prices | Self::PriceInOption | Self::Sizes | Self::Title | Self::Comment
        )
    }

    /// Returns the one of the [`COMMANDS`] that the quick size tries.
    const fn quick_command(self) -> &'static str {
        match self {
            Self::Log | Self::PriceInOption => COMMANDS[1],
            Self::ImageInOption | Self::Prices => COMMANDS[2],
            Self::Sizes => COMMANDS[3],
            _ => COMMANDS[0],
        }
    }

    /// Writes a project, with this input in its first form or `edited`. Returns the options that
    /// `command` needs.
    fn write_project(self, dir: &TestDir, command: &str, seed: u64, edited: bool) -> String {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let policy = ["conventional", "patent", "hardened"][random.random_range(0..3)];
        let rate =
            random.random_range(45..70) + if edited && self == Self::Traffic { 20 } else { 0 };
        let mut site = SITE.replace("50 /h", &format!("{rate} /h"));
        write(dir, "first.csv", call_log(&mut random, 12));
        write(dir, "first.pbm", page_image(&mut random, 5));
        write(dir, "next.csv", call_log(&mut random, if edited { 35 } else { 15 }));
        write(dir, "next.pbm", page_image(&mut random, if edited { 300 } else { 20 }));
        let voice = if edited { "{ caller = '4155550101', is = 'voice' }, " } else { "" };
        write(dir, "first.map", "rules = [{ is = 'fax' }]\n");
        write(dir, "next.map", format!("rules = [{voice}{{ is = 'fax' }}]\n"));

        let replay = |log: &str| {
            let traffic = format!("traffic = [{{ name = 'week', log = '{log}' }}]");
            format!(
                "policy = 'patent'\nservers.fax = {{ count = 2, lines = 1 }}\n{traffic}\ntargets = ['outgoing.delivery_time.mean <= 10 min']\n"
            )
        };
        let with_image = |image: &str| {
            let site = site.replace(" }]\n", ", documents = 'bill' }]\n");
            format!("{site}pages.scan.file = '{image}'\ndocuments.bill.pages = ['scan']\n")
        };
        let option = |key: &str, extension: &str| {
            if command.starts_with("compare") {
                format!("--vary {key}=first.{extension},next.{extension}")
            } else {
                format!("--set {key}=next.{extension}")
            }
        };
        let mut options = String::new();
        match self {
            Self::Log => site = replay("next.csv"),
            Self::LogInStudyTable if command.starts_with("compare") => {
                site = replay("first.csv")
                    + "study.vary = [{ path = 'week.log', values = ['first.csv', 'next.csv'] }]\n";
            }
            Self::LogInOption | Self::LogInStudyTable => {
                site = replay("first.csv");
                options = option("week.log", "csv");
            }
            Self::MappingInOption => {
                site = replay("first.csv");
                options = option("week.mapping", "map");
            }
            Self::Image => site = with_image("next.pbm"),
            Self::ImageInOption => {
                site = with_image("first.pbm");
                options = option("pages.scan.file", "pbm");
            }
            Self::NodeModule => {
                install_node(dir);
                set_node_limit(dir, if edited { -1 } else { 0 });
                site = site.replace("patent", "ring");
            }
            Self::Prices if edited => site += "design = { line-cost = 20, server-cost = 7 }\n",
            Self::PriceInOption if edited => options.push_str("--set design.line-cost=20"),
            Self::Sizes if edited => site += "design.sizes = { lines = [1, 4, 8] }\n",
            Self::Title if edited => site = format!("title = 'Head office'\n{site}"),
            Self::Comment if edited => site = format!("# Checked.\n\n{site}"),
            _ => {}
        }
        write(dir, "office.toml", site.replace("patent", policy));
        options
    }
}

/// The output without the name of the folder.
fn answer(output: &CommandOutput, folder: &str) -> (i32, String) {
    (output.code, output.stdout.replace(folder, "DIR"))
}

fn check_edit(input: Input, command: &str, seed: u64) {
    let dir = TestDir::new("");
    let has_page = !command.starts_with("plan") && seed % 2 == 1;
    let ask = |options: &str, folder: &str, force: &str| {
        let output = if has_page { "--report" } else { "--out" };
        let line = format!("{command} {options} --json {output} {folder} {force}");
        if input == Input::NodeModule { run_node(&dir, &line) } else { run(&dir, &line) }
    };
    let context = format!("{input:?}, seed {seed}: {command}");
    let first = ask(&input.write_project(&dir, command, seed, false), "saved-folder", "");
    assert_ne!(first.code, 2, "{context}: {first:?}");
    let before = files_in(&dir, "saved-folder", |_| true);

    let options = input.write_project(&dir, command, seed, true);
    let expected = answer(&ask(&options, "empty-folder", ""), "empty-folder");
    let mut second = ask(&options, "saved-folder", "");
    if input.is_simulated() {
        assert_ne!(answer(&first, "saved-folder"), expected, "{context}: the edit has no effect");
    } else {
        let runs = files_in(&dir, "saved-folder", has_runs);
        assert!(second.saved_runs > Some(0), "{context}: {second:?}");
        for (name, text) in before.iter().filter(|(name, _)| has_runs(name)) {
            // Other prices or sizes may lead to other remedies and designs, and `plan` also
            // simulates the size that can be bought.
            let may_grow = command.starts_with("failover")
                || command.starts_with("plan") && input == Input::Sizes;
            let added = runs[name].strip_prefix(text.as_str());
            let added = added.unwrap_or_else(|| panic!("{context}: {name} lost a run"));
            assert!(may_grow || added.is_empty(), "{context}: {name} has grown");
            for run in added.lines() {
                assert!(!text.lines().any(|saved| saved == run), "{context}: repeated {run}");
            }
        }
    }
    if input.is_simulated() && second.code == 2 {
        assert!(second.stderr.contains("--force"), "{context}: {second:?}");
        assert!(
            files_in(&dir, "saved-folder", |_| true) == before,
            "{context}: a file has changed"
        );
        second = ask(&options, "saved-folder", "--force");
    }
    assert_eq!(answer(&second, "saved-folder"), expected, "{context}: {}", second.stderr);
    assert_eq!(results_in(&dir, "saved-folder"), results_in(&dir, "empty-folder"), "{context}");
}

#[test]
fn second_command_answers_as_in_an_empty_folder_or_refuses() {
    let has_python = tools::is_installed("python3");
    let inputs = INPUTS.into_iter().filter(|input| has_python || *input != Input::NodeModule);
    for (index, input) in inputs.enumerate() {
        for seed in 0..quick_or_full(1, 4) {
            for command in quick_or_full(vec![input.quick_command()], COMMANDS.to_vec()) {
                check_edit(input, command, index as u64 + 100 * seed + seed % 2);
            }
        }
    }
}

/// Returns the [`COMMANDS`], or at the quick size a comparison and a search.
fn commands_of_each_kind() -> Vec<&'static str> {
    quick_or_full(vec![COMMANDS[0], COMMANDS[2]], COMMANDS.to_vec())
}

/// Changes the mean delivery times, and other fractions, in all saved runs of `folder`.
fn falsify_runs(dir: &TestDir, folder: &str) {
    let decimal = Regex::new(r"(\d\.\d)\d{4,}").unwrap();
    // The log of `plan` has the bits of each number.
    let first_bits = Regex::new(r#"("values":\[46\d{4})\d{13}"#).unwrap();
    for (name, text) in files_in(dir, folder, has_runs) {
        let text = decimal.replace_all(&text, "$1");
        write(
            dir,
            &format!("{folder}/{name}"),
            &*first_bits.replace_all(&text, "${1}0000000000000"),
        );
    }
}

#[test]
fn same_build_repeats_no_saved_run_even_with_force() {
    for command in commands_of_each_kind() {
        let dir = TestDir::new(SITE);
        let first = run(&dir, &format!("{command} --json --out saved"));
        assert_eq!(first.saved_runs, None);
        // A repetition would expose or replace these values.
        falsify_runs(&dir, "saved");
        let runs = files_in(&dir, "saved", has_runs);
        for force in ["", "--force"] {
            let again = run(&dir, &format!("{command} --json --out saved {force}"));
            assert!(
                again.code == first.code && again.stdout != first.stdout,
                "{command}: {again:?}"
            );
            assert!(again.saved_runs > Some(0));
            assert!(files_in(&dir, "saved", has_runs) == runs, "{command} {force}");
        }
    }
}

#[test]
fn note_counts_the_saved_runs_that_were_used() {
    let dir = TestDir::new(SITE);
    let compare = "compare office.toml --policy conventional,patent --vary load=1,2 --out saved";
    run(&dir, &format!("{compare} --replications 3")).expect_success();
    // Each replication has two policies at two loads.
    for (replications, saved) in [(2, 2), (5, 3), (5, 5)] {
        let output = run(&dir, &format!("{compare} --replications {replications}"));
        assert_eq!(output.saved_runs, Some(4 * saved));
    }
    assert_eq!(run(&dir, "merge saved").saved_runs, Some(20));
    for command in first_if_quick(2, &COMMANDS[1..]) {
        let dir = TestDir::new(SITE);
        run(&dir, &format!("{command} --out saved"));
        let files = files_in(&dir, "saved", has_runs);
        let runs = files.values().map(|text| text.lines().count() - 1).sum();
        assert_eq!(
            run(&dir, &format!("{command} --out saved")).saved_runs,
            Some(runs),
            "{command}"
        );
    }
}

#[test]
fn another_build_uses_the_runs_that_it_reproduces() {
    let dir = TestDir::new(SITE);
    let other = other_build(&dir, programs::faxsim_path().as_ref());
    for (index, command) in commands_of_each_kind().into_iter().enumerate() {
        let folder = format!("saved{index}");
        let line = format!("{command} --json --out {folder}");
        let first = run(&dir, &line);
        let before = files_in(&dir, &folder, |_| true);
        let again = run_with(&dir, &other, &line);
        assert_eq!((again.code, &again.stdout), (first.code, &first.stdout), "{again:?}");
        assert!(again.saved_runs > Some(0) && files_in(&dir, &folder, |_| true) == before);

        // The runs now look like those of a build with other code.
        falsify_runs(&dir, &folder);
        let refusal = run_with(&dir, &other, &line).expect_error(2);
        assert_mentions(&refusal, &[&folder, "--force"]);
        let forced = run_with(&dir, &other, &format!("{line} --force"));
        assert_eq!((&forced.stdout, forced.saved_runs), (&first.stdout, Some(0)), "{command}");
        for (name, text) in files_in(&dir, &folder, |name| !has_runs(name)) {
            assert_eq!(text, before[&name], "{command}: {name} depends on the build");
        }
    }
}

#[test]
fn sample_covers_each_policy_and_each_kind_of_failure() {
    let dir = TestDir::new(SITE);
    let other = other_build(&dir, programs::faxsim_path().as_ref());
    let line = "failover office.toml --policy conventional,patent --replications 2 --at 5min \
                --for 20min --out saved";
    run(&dir, line);
    let log = read(&dir, "saved/.faxsim/runs-0-of-1.jsonl");
    for (policy, part) in
        [("patent", "fax1.modem"), ("conventional", "fax1.disk"), ("patent", "fax2")]
    {
        let keys = keys_of_failure(&dir, line, policy, part);
        let mut changed = String::new();
        for row in log.lines() {
            let is_affected = keys.iter().any(|key| row.starts_with(key));
            let row = if is_affected { row.replace(",0,0,", ",0,1,") } else { row.to_owned() };
            writeln!(changed, "{row}").unwrap();
        }
        assert_ne!(changed, log, "{policy}, {part}");
        write(&dir, "saved/.faxsim/runs-0-of-1.jsonl", changed);
        assert_mentions(&run_with(&dir, &other, line).expect_error(2), &["runs-0-of-1.jsonl"]);
    }
}

/// Returns the start of each saved run that the analysis `line` has only for the failure of `part` under `policy`.
fn keys_of_failure(dir: &TestDir, line: &str, policy: &str, part: &str) -> Vec<String> {
    let keys_with = |part: &str| -> Vec<String> {
        let line = line.replace("conventional,patent", policy).replace("saved", "one --force");
        run(dir, &format!("{line} --part {part}"));
        let log = read(dir, "one/.faxsim/runs-0-of-1.jsonl");
        log.lines().filter_map(|row| Some(row.split_once(' ')?.0.to_owned())).collect()
    };
    let of_other_part = keys_with("lan");
    keys_with(part).into_iter().filter(|key| !of_other_part.contains(key)).collect()
}

#[test]
fn each_build_answers_for_the_runs_that_it_added() {
    let dir = TestDir::new(SITE);
    let other = other_build(&dir, programs::faxsim_path().as_ref());
    let compare = "compare office.toml --policy patent --out saved";
    // The later runs must have this column too, although their command does not name it.
    run(&dir, &format!("{compare} --replications 2 --metric within(7min)")).expect_success();
    run_with(&dir, &other, &format!("{compare} --replications 4 --metric offered"))
        .expect_success();
    let last = format!("{compare} --replications 4 --metric within(7min)");
    let expected = run(&dir, &last.replace("saved", "empty")).expect_success();
    assert_eq!(run(&dir, &last).expect_success(), expected);
    assert_eq!(run(&dir, &format!("{last} --force")).saved_runs, Some(0));
}

#[test]
fn compiled_protocol_is_reused_only_by_its_build() {
    let dir = TestDir::new(&SITE.replace("patent", "ring"));
    let program = programs::example("own-protocol");
    let other = other_build(&dir, &program);
    for (index, command) in commands_of_each_kind().into_iter().enumerate() {
        let line =
            format!("{command} --json --out saved{index}").replace("conventional,patent", "ring");
        let first = run_with(&dir, &program, &line);
        assert!(run_with(&dir, &program, &line).saved_runs > Some(0));
        let refusal = run_with(&dir, &other, &line).expect_error(2);
        assert_mentions(&refusal, &[&format!("saved{index}"), "`ring`", "--force"]);
        let forced = run_with(&dir, &other, &format!("{line} --force"));
        assert_eq!((forced.stdout, forced.saved_runs), (first.stdout, Some(0)));
    }
    run_with(&dir, &program, "merge saved0").expect_error(2);
    // A program without the protocol can still show what one build has made.
    let merged = run(&dir, "merge saved0");
    assert!(merged.code == 0 && mentions(&merged.stderr, "saved0"), "{merged:?}");
    let built_in = "compare office.toml --policy patent --replications 2 --out built-in";
    run_with(&dir, &program, built_in).expect_success();
    assert_eq!(run_with(&dir, &other, built_in).saved_runs, Some(2));
}

#[test]
fn merge_accepts_shards_of_different_builds_whose_samples_agree() {
    let dir = TestDir::new(SITE);
    let other = other_build(&dir, programs::faxsim_path().as_ref());
    for (index, command) in first_if_quick(1, &COMMANDS[..2]).into_iter().enumerate() {
        let whole = format!("whole{index}");
        let parts = format!("parts{index}");
        let code = run(&dir, &format!("{command} --out {whole}")).code;
        run(&dir, &format!("{command} --out {parts} --shard 0/2")).expect_success();
        run_with(&dir, &other, &format!("{command} --out {parts} --shard 1/2")).expect_success();
        assert_eq!(run(&dir, &format!("merge {parts}")).code, code);
        assert_eq!(results_in(&dir, &parts), results_in(&dir, &whole));
        falsify_runs(&dir, &parts);
        let refusal = run(&dir, &format!("merge {parts}")).expect_error(2);
        assert_mentions(&refusal, &["runs-1-of-2.jsonl"]);
    }
}

#[test]
fn forced_shard_discards_only_its_own_runs() {
    let Some(dir) = site_with_node() else { return };
    let compare = "compare office.toml --policy ring --metric takeovers --replications 2";
    let shard = |options: &str| run_node(&dir, &format!("{compare} --out parts --shard {options}"));
    shard("0/2").expect_success();
    shard("1/2").expect_success();
    set_node_limit(&dir, -1);
    assert_mentions(&shard("0/2").expect_error(2), &["`ring`"]);
    let second_runs = read(&dir, "parts/.faxsim/runs-1-of-2.jsonl");
    shard("0/2 --force").expect_success();
    assert_eq!(read(&dir, "parts/.faxsim/runs-1-of-2.jsonl"), second_runs);
    assert!(run_node(&dir, "merge parts").expect_error(2).contains(".faxsim/runs-1-of-2.jsonl"));

    let first_runs = read(&dir, "parts/.faxsim/runs-0-of-2.jsonl");
    shard("1/2 --force").expect_success();
    assert_eq!(read(&dir, "parts/.faxsim/runs-0-of-2.jsonl"), first_runs);
    run_node(&dir, "merge parts").expect_success();
    run_node(&dir, &format!("{compare} --out whole")).expect_success();
    assert_eq!(results_in(&dir, "parts"), results_in(&dir, "whole"));
}

#[test]
fn changed_log_gets_no_answer_and_no_merge() {
    let dir = TestDir::new("");
    let options = Input::LogInOption.write_project(&dir, COMMANDS[0], 1, false);
    let line = format!("{} {options} --out saved", COMMANDS[0]);
    assert_eq!(run(&dir, &line).code, 0);
    Input::LogInOption.write_project(&dir, COMMANDS[0], 1, true);
    for command in [&line, "merge saved"] {
        assert_mentions(&run(&dir, command).expect_error(2), &["saved", "--force"]);
    }
}

#[test]
fn merge_repeats_the_answer_of_a_plan_from_its_saved_runs() {
    for command in first_if_quick(1, &COMMANDS[2..]) {
        let dir = TestDir::new(SITE);
        let first = run(&dir, &format!("{command} --json --out saved"));
        let before = files_in(&dir, "saved", |_| true);
        for name in ["scenario.toml", "summary.json", "data/targets.csv"] {
            assert!(before.contains_key(name), "{command}: {name}");
        }
        fs::remove_file(dir.path("office.toml")).unwrap();
        let merged = run(&dir, "merge saved --format json");
        assert_eq!((merged.code, merged.stdout), (first.code, first.stdout));
        assert!(files_in(&dir, "saved", |_| true) == before, "{command}");
    }
}

#[test]
fn metric_that_the_saved_runs_lack_gets_new_runs() {
    let dir = TestDir::new(SITE);
    let compare = "compare office.toml --policy patent --replications 2 --json --metric";
    run(&dir, &format!("{compare} offered --out saved")).expect_success();
    let expected = run(&dir, &format!("{compare} within(7min)")).expect_success();
    assert_eq!(
        run(&dir, &format!("{compare} within(7min) --out saved")).expect_success(),
        expected
    );
    assert_eq!(run(&dir, &format!("{compare} offered --out saved")).saved_runs, Some(2));
}

#[test]
fn folder_shows_only_the_last_answer() {
    let compare = "compare office.toml --policy conventional,patent";
    let failover = "failover office.toml --at 5min --for 20min --part fax1.modem";
    let first = "--replications 2";
    let requests = [
        (compare, "--replications 4 --metric calls.busy", "--report"),
        (failover, "--replications 3", "--out"),
        (compare, "--replications 4 --metric calls.busy", "--out"),
        (failover, "--replications 3", "--report"),
    ];
    for (command, second, output) in first_if_quick(2, requests) {
        let dir = TestDir::new(SITE);
        run(&dir, &format!("{command} {first} --report saved"));
        // The same request keeps its page.
        run(&dir, &format!("{command} {first} --out saved"));
        assert!(dir.path("saved/index.html").exists());
        write(&dir, "saved/notes.txt", "mine");
        run(&dir, &format!("{command} {second} {output} saved"));
        run(&dir, &format!("{command} {second} {output} empty"));
        write(&dir, "empty/notes.txt", "mine");
        assert_eq!(results_in(&dir, "saved"), results_in(&dir, "empty"), "{command} {output}");
    }
}

#[test]
fn edited_page_of_an_earlier_request_stays_with_a_note() {
    let dir = TestDir::new(SITE);
    run(&dir, &format!("{} --report saved", COMMANDS[0])).expect_success();
    let edited = read(&dir, "saved/index.html").replace("</h1>", "</h1>note");
    write(&dir, "saved/index.html", &edited);
    let output = run(&dir, &format!("{} --out saved", COMMANDS[0].replace(" 2 ", " 3 ")));
    assert!(output.code == 0 && mentions(&output.stderr, "index.html"), "{output:?}");
    assert_eq!(read(&dir, "saved/index.html"), edited);
}

#[test]
fn no_command_deletes_or_replaces_its_input() {
    let report = format!("{} --report saved", COMMANDS[1]);
    let proposal = "saved/proposed.toml";
    let cases = [
        (&*report, "plan saved/proposed.toml --replications 2 --out saved --force", proposal),
        (&report, "compare saved/proposed.toml --replications 2 --report saved --force", proposal),
        (
            &report,
            "failover saved/proposed.toml --replications 2 --propose saved/proposed.toml",
            proposal,
        ),
        (
            &report,
            "failover saved/scenario.toml office.toml --replications 2 --out saved --force",
            "saved/scenario.toml",
        ),
        ("run office.toml --out saved", "run replay.toml --out saved", "saved/data/xferfaxlog"),
    ];
    for (first, second, input) in cases {
        let dir = TestDir::new(SITE);
        run(&dir, first);
        write(&dir, "office.toml", SITE.replace("50 /h", "60 /h"));
        let (network, _) = SITE.split_once("traffic").unwrap();
        write(
            &dir,
            "replay.toml",
            format!("{network}traffic = [{{ log = 'saved/data/xferfaxlog' }}]"),
        );
        let original = read(&dir, input);
        let output = run(&dir, second);
        let message = output.stderr.replace('\\', "/");
        let names_input = message.contains(input.trim_start_matches("saved/"));
        assert!(output.code != 2 || names_input, "{second}: {output:?}");
        assert_eq!(read(&dir, input), original, "{second}");
    }
}

#[test]
fn study_of_a_file_with_a_byte_order_mark_is_extended_from_its_own_copy() {
    let text = "\u{feff}length = '1 h'\nservers.fax.lines = 2\ntraffic = [{ rate = '9 /h' }]\n";
    let dir = TestDir::new(text);
    let options = "--policy conventional,patent --metric offered --out study";
    run(&dir, &format!("compare office.toml {options} --replications 2")).expect_success();
    assert_eq!(fs::read_to_string(dir.path("study/scenario.toml")).unwrap(), text);
    run(&dir, &format!("compare study/scenario.toml {options} --replications 3")).expect_success();
    let runs = fs::read_to_string(dir.path("study/data/runs.csv")).unwrap();
    assert_eq!(runs.lines().skip(1).count(), 2 * 3);
}
