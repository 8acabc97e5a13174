//! End-to-end tests of `faxsim compare` and `faxsim merge`.
//!
//! A study is the set of runs of one `compare` command. It saves each finished run as a
//! line of a log, so that it can resume. A variation is one combination of the `--vary`
//! values.
//!
//! Exit code 2 means invalid input, 4 that there was nothing to evaluate, and 5 an inconclusive or
//! incomplete result.

use std::fs;
use std::io::Write as _;
use std::process::Stdio;

use super::{assert_mentions, best, is_undecided, json_of, numbers_in, texts};
#[cfg(unix)]
use crate::cli::interrupt;
use crate::cli::{CommandOutput, TestDir, endless_office, file_names, native};
use crate::support::size::{first_if_quick, quick_or_full};

/// Returns a two-hour scenario with two servers, only one of which has traffic.
fn busy_office() -> String {
    endless_office().replace("\"36500 d\"", "\"2 h\"")
}

const STUDY_FILES: [&str; 4] =
    ["data/runs.csv", ".faxsim/study.json", "data/summary.csv", "summary.json"];

/// Returns the contents of the [`STUDY_FILES`] in `folder`: index 0 is `runs.csv`, and index 1 is
/// `study.json`.
fn read_study(dir: &TestDir, folder: &str) -> [String; 4] {
    STUDY_FILES.map(|file| fs::read_to_string(dir.path(&format!("{folder}/{file}"))).unwrap())
}

#[test]
fn policy_wins_only_if_it_is_significantly_better() {
    let dir = TestDir::new(&busy_office());
    let study = |options: &str| json_of(&dir, &format!("compare office.toml --policy {options}"));
    let time = "--metric outgoing.delivery_time.mean";
    for (policies, further_metric, winners) in [
        ("conventional,patent", "", &["patent"][..]),
        ("patent,conventional", "", &["patent"]),
        ("conventional,ideal-pool", "", &["ideal-pool"]),
        ("conventional,patent,hardened", "", &["hardened", "patent"]),
        ("conventional,patent", ",outgoing.delivery_time.p50", &["patent"]),
    ] {
        let study = study(&format!("{policies} --replications 8 {time}{further_metric}"));
        assert_eq!(best(&study, "policy"), winners, "{policies}");
        assert!(!is_undecided(&study), "{policies}");
    }
    let identical = study("conventional,hardened --replications 2 --metric rejected");
    assert_eq!(identical["findings"]["comparison"]["result"], "identical");
    let short = study(&format!("conventional,patent --replications 2 {time} --set length=15min"));
    assert!(is_undecided(&short));
    // At the low load, no fax finds the line busy.
    let sweep = study(&format!("conventional,patent --replications 8 {time} --vary load=0.02,4"));
    assert_eq!(best(&sweep, "policy").len(), 2);
    assert_eq!(texts(&sweep["rankings"][1]["best"], "policy"), ["patent"]);
}

/// Returns the names of the variations in the output of `--list`, and the number in its last line.
fn read_list(list: &str) -> (Vec<&str>, usize) {
    let mut variations = Vec::new();
    for line in list.lines() {
        if let Some((number, name)) = line.trim_start().split_once("  ")
            && number.parse() == Ok(variations.len() + 1)
        {
            variations.push(name);
        }
    }
    (variations, numbers_in(list.lines().last().unwrap())[0])
}

#[test]
fn study_table_is_equivalent_to_command_line_options() {
    let study = "\n[study]\npolicy = [\"patent\", \"conventional\"]\nbaseline = \"conventional\"\n\
                 metrics = [\"takeovers\", \"late\"]\nreplications = 3\n\
                 vary = [{ path = \"load\", values = \"1..2\" }, { path = \"server15.lines\", values = [1, 2] }]\n\
                 only = [\"load <= server15.lines\"]\n";
    let dir = TestDir::new(&(busy_office() + study));
    fs::write(dir.path("plain.toml"), busy_office()).unwrap();
    let flags = "--policy patent,conventional --baseline conventional --metric takeovers,late \
                --replications 3 --vary load=1..2 --vary server15.lines=1,2 --only";
    let mut arguments: Vec<_> =
        ["compare", "plain.toml"].into_iter().chain(flags.split_whitespace()).collect();
    arguments.push("load <= server15.lines");
    let from_options = dir.run(arguments);
    assert_eq!(dir.faxsim("compare office.toml").expect_success(), from_options.expect_success());
    let listed = dir.faxsim("compare office.toml --list").expect_success();
    let variations =
        ["load=1, server15.lines=1", "load=1, server15.lines=2", "load=2, server15.lines=2"];
    // Each variation has three runs of two policies.
    assert_eq!(read_list(&listed), (variations.to_vec(), 3 * 3 * 2));
    let lockstep = dir.faxsim("compare office.toml --list --lockstep").expect_success();
    assert_eq!(read_list(&lockstep).0, [variations[0], variations[2]]);
}

#[test]
fn listing_a_huge_study_loads_only_necessary_scenarios() {
    let dir = TestDir::new(&busy_office());
    let most = quick_or_full(20, 100);
    let lines = format!("--vary server14.lines=1..{most} --vary server15.lines=1..{most}");
    let list =
        |loads| dir.faxsim(&format!("compare office.toml --list --vary load={loads} {lines}"));
    let listed = list("1..10").expect_success();
    let (variations, runs) = read_list(&listed);
    assert_eq!(variations.len(), 10 * most * most);
    let last_variation = format!("load=10, server14.lines={most}, server15.lines={most}");
    assert_eq!(variations.last(), Some(&&*last_variation));
    // By default, each has 20 runs of four policies.
    assert_eq!(runs, variations.len() * 20 * 4);
    assert_mentions(&list("1,2,x").expect_error(2), &["load=x"]);
}

#[test]
fn results_do_not_depend_on_threads_or_interruptions() {
    let dir = TestDir::new(&busy_office());
    let study =
        "compare office.toml --policy conventional,patent --vary load=1,2,4 --replications 3";
    let text = dir.faxsim(&format!("{study} --jobs 1 --out one")).expect_success();
    assert_eq!(dir.faxsim(&format!("{study} --jobs 5 --out five")).expect_success(), text);
    assert_eq!(read_study(&dir, "five"), read_study(&dir, "one"));
    // Truncate the journal as a killed process would: complete lines, then a partial one.
    let journal = dir.path("five/.faxsim/runs-0-of-1.jsonl");
    let full_journal = fs::read_to_string(&journal).unwrap();
    for length in first_if_quick(1, [full_journal.len() / 2, full_journal.len() / 3, 0]) {
        fs::write(&journal, &full_journal[..length]).unwrap();
        assert_eq!(dir.faxsim(&format!("{study} --out five")).expect_success(), text);
        assert_eq!(read_study(&dir, "five"), read_study(&dir, "one"));
    }
    // A study with more replications resumes from the journal, and one with fewer uses a subset of
    // it.
    let larger_study = study.replace('3', "4");
    dir.faxsim(&format!("{larger_study} --out five")).expect_success();
    let lines = |text: String| text.lines().map(str::to_owned).collect::<Vec<_>>();
    let [old, new] = [full_journal, fs::read_to_string(&journal).unwrap()].map(lines);
    // After the header, there is a line for each replication of two policies at three loads.
    assert_eq!((old.len(), new.len()), (1 + 3 * 2 * 3, 1 + 4 * 2 * 3));
    assert!(old.iter().all(|line| new.contains(line)));
    dir.faxsim(&format!("{study} --out five")).expect_success();
    assert_eq!(read_study(&dir, "five"), read_study(&dir, "one"));
}

#[test]
#[cfg(unix)]
fn ctrl_c_keeps_finished_replications() {
    // In the second case, each run is so short that it never checks for an interrupt, so the study
    // must stop between runs.
    for (length, replications) in [(quick_or_full("20 d", "200 d"), "2000"), ("1 h", "100000")] {
        interrupt_study(length, replications);
    }
}

/// Interrupts a study as soon as it has saved a replication, and checks the message that says how
/// many were saved.
#[cfg(unix)]
fn interrupt_study(length: &str, replications: &str) {
    let dir = TestDir::new(&endless_office());
    let length_override = format!("length={length}");
    let study = ["compare", "office.toml", "--set", &length_override, "--policy", "patent"];
    let mut command =
        dir.command(study.into_iter().chain(["--replications", replications, "--out", "out"]));
    let child = command.stderr(Stdio::piped()).spawn().unwrap();
    let journal = dir.path("out/.faxsim/runs-0-of-1.jsonl");
    while fs::read_to_string(&journal).map_or(true, |text| text.lines().count() < 2) {
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    let CommandOutput { code, stderr, .. } = interrupt(child);
    assert_eq!(code, 130);
    let saved = fs::read_to_string(&journal).unwrap().lines().count() - 1;
    assert!(saved > 0);
    assert_mentions(&stderr, &[&saved.to_string(), replications, "out"]);
}

/// When one task of a Slurm array is rerun with `--array=2`, Slurm reports an array of one task,
/// whatever the size of the original array. The shard count then differs from the study's.
#[test]
fn rerunning_one_slurm_task_explains_the_shard_mismatch() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy patent --replications 4 --out parts --shard";
    dir.faxsim(&format!("{study} 0/3")).expect_success();
    let slurm = |variables: [(&str, &str); 3]| {
        let mut command = dir.command(format!("{study} slurm").split_whitespace());
        command.env("SLURM_ARRAY_TASK_ID", "2").env_remove("SLURM_ARRAY_TASK_STEP");
        CommandOutput::from(command.envs(variables).output().unwrap())
    };
    let min_variable = "SLURM_ARRAY_TASK_MIN";
    let max_variable = "SLURM_ARRAY_TASK_MAX";
    let count_variable = "SLURM_ARRAY_TASK_COUNT";
    let single_task =
        slurm([(min_variable, "2"), (max_variable, "2"), (count_variable, "1")]).expect_error(2);
    assert_mentions(&single_task, &["parts", "--shard K/3", "--array=0-2"]);
    assert_eq!(
        file_names(&dir.path("parts")),
        [
            ".faxsim/lock",
            ".faxsim/origin.json",
            ".faxsim/runs-0-of-3.jsonl",
            ".faxsim/study.json",
            "scenario.toml"
        ]
    );
    slurm([(min_variable, "0"), (max_variable, "2"), (count_variable, "3")]).expect_success();
    assert!(dir.path("parts/.faxsim/runs-2-of-3.jsonl").exists());
    // An unsharded run completes the remaining replications.
    dir.faxsim(study.trim_end_matches(" --shard")).expect_success();
    dir.faxsim("merge parts").expect_success();
}

#[test]
fn merged_shards_match_an_unsharded_run() {
    let dir = TestDir::new(&busy_office()).with_details();
    let study = "compare office.toml --policy conventional,patent --vary load=1,2 --replications 5";
    let text = dir.faxsim(&format!("{study} --out one")).expect_success();
    let shards = [2, 0].map(|number| {
        let shard = format!("{study} --out parts --shard {number}/3");
        let child = dir.command(shard.split_whitespace()).stdout(Stdio::piped()).spawn();
        (number, child.unwrap())
    });
    for (number, child) in shards {
        let message = CommandOutput::from(child.wait_with_output().unwrap()).expect_success();
        assert_mentions(&message, &[&number.to_string(), "faxsim merge parts"]);
    }
    // Of the 10 units, shard 1 has 3. Each is named by its replication and its variation.
    let stderr = dir.faxsim("merge parts").expect_error(5);
    assert_eq!(numbers_in(&stderr), [3, 10, 1, 2, 3, 1, 4, 2]);
    dir.faxsim(&format!("{study} --out parts --shard 1/3")).expect_success();
    let merged = dir.faxsim("merge parts").expect_success();
    assert_eq!(merged, text);
    assert_eq!(read_study(&dir, "parts"), read_study(&dir, "one"));
    // Conflicting results are rejected.
    let journal = fs::read_to_string(dir.path("parts/.faxsim/runs-2-of-3.jsonl")).unwrap();
    let (header, lines) = journal.split_once('\n').unwrap();
    let conflicting = lines.lines().next().unwrap().replace(",0", ",7");
    fs::write(dir.path("parts/.faxsim/runs-9-of-10.jsonl"), format!("{header}\n{conflicting}\n"))
        .unwrap();
    let message = dir.faxsim("merge parts").expect_error(2);
    let place = |name: &str| native(&format!("parts/.faxsim/runs-{name}"));
    assert_mentions(&message, &[&place("9-of-10.jsonl:2"), &place("2-of-3.jsonl:2")]);
    fs::write(dir.path("parts/.faxsim/runs-9-of-10.jsonl"), format!("{header}\n1,2,three\n"))
        .unwrap();
    assert_mentions(&dir.faxsim("merge parts").expect_error(2), &[&place("9-of-10.jsonl:2")]);
}

#[test]
fn unrelated_output_folder_is_not_overwritten() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy patent --replications 2 --metric late";
    fs::create_dir(dir.path("mine")).unwrap();
    fs::File::create(dir.path("mine/notes")).unwrap().write_all(b"mine").unwrap();
    dir.faxsim(&format!("{study} --out mine")).expect_success();
    assert_eq!(fs::read_to_string(dir.path("mine/notes")).unwrap(), "mine");
    for options in ["--policy patent --set server14.lines=2", "--policy patent,hardened"] {
        let other_study = format!("compare office.toml --replications 2 --metric late {options}");
        let stderr = dir.faxsim(&format!("{other_study} --out mine")).expect_error(2);
        assert_mentions(&stderr, &["mine", "--force"]);
    }
    let busier = format!("{study} --set load=2 --out mine");
    dir.faxsim(&format!("{busier} --force")).expect_success();
    fs::write(dir.path("office.toml"), busy_office() + "# changed\n").unwrap();
    dir.faxsim(&busier).expect_success();
    fs::write(dir.path("office.toml"), busy_office().replace("\"2 h\"", "\"1 h\"")).unwrap();
    assert_mentions(&dir.faxsim(&busier).expect_error(2), &["mine", "--force"]);
    assert_mentions(&dir.faxsim("merge nowhere").expect_error(2), &["nowhere"]);
}

#[test]
fn finished_runs_are_reused_for_other_metrics_and_baselines() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy conventional,patent --vary load=1,2 --vary server14.lines=1,2 \
                 --replications 2 --out study";
    dir.faxsim(&format!("{study} --metric late")).expect_success();
    let read = |name: &str| fs::read_to_string(dir.path(&format!("study/{name}"))).unwrap();
    let journal = read(".faxsim/runs-0-of-1.jsonl");
    dir.faxsim(&format!("{study} --metric server14.sent,offered --baseline patent"))
        .expect_success();
    assert_eq!(read(".faxsim/runs-0-of-1.jsonl"), journal, "no replication should be rerun");
    let summary = read("data/summary.csv");
    assert!(summary.starts_with("load,server14.lines,policy,metric,"), "{summary}");
    assert!(summary.contains("\n2,1,conventional,server14.sent,"), "{summary}");
    // The folder contains everything needed to reproduce the study.
    let answer: serde_json::Value = serde_json::from_str(&read("summary.json")).unwrap();
    let command = answer["command"].as_str().unwrap();
    assert!(
        command.starts_with("faxsim compare scenario.toml --policy conventional,patent "),
        "{command}"
    );
    let mut rerun = dir.command(command.split_whitespace().skip(1));
    let rerun = rerun.args(["--out", "again"]).current_dir(dir.path("study")).output();
    CommandOutput::from(rerun.unwrap()).expect_success();
    assert_eq!(read("again/data/runs.csv"), read("data/runs.csv"));
}

#[test]
fn precision_target_determines_the_number_of_replications() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy patent --metric outgoing.delivery_time.mean --vary load=1,4 \
                 --format csv --precision outgoing.delivery_time.mean=";
    let replication_counts = |text: &str| {
        // Column 5 of the CSV output, counting from 0, is the number of replications.
        let counts =
            text.lines().skip(1).map(|row| row.split(',').nth(5).unwrap().parse().unwrap());
        counts.collect::<Vec<u32>>()
    };
    let coarse = replication_counts(&dir.faxsim(&format!("{study}50%")).expect_success());
    let fine = replication_counts(&dir.faxsim(&format!("{study}3%")).expect_success());
    assert_eq!(coarse, [10, 10]);
    assert!(fine.iter().zip(&coarse).any(|(fine, coarse)| fine > coarse), "{fine:?}");
    let output = dir.faxsim(&format!("{study}0.01% --replications 12"));
    assert_eq!(output.code, 5);
    assert_mentions(&output.stderr, &["12", "--replications", "--precision"]);
    assert_eq!(replication_counts(&output.stdout), [12, 12]);
}

#[test]
fn invalid_options_produce_a_single_error() {
    let dir = TestDir::new(&busy_office());
    for (options, names) in [
        ("--vary load", &["--vary load"][..]),
        ("--vary load=1,x", &["load=x"]),
        ("--vary policy=patent,hardened", &["--policy"]),
        ("--set policy=patent", &["--set", "--policy"]),
        ("--set seed=7", &["`seed`"]),
        ("--policy patnt", &["--policy patnt", "`patent`", "--node"]),
        ("--policy seed,patent", &["`patent`"]),
        ("--policy patent --baseline ranked", &["`ranked`", "--policy"]),
        ("--metric lst", &["`lst`", "`lost`"]),
        ("--precision late=few", &["--precision late=few"]),
        ("--precision offered=5%", &["--precision offered=5%", "--metric"]),
        ("--vary load=1,2 --only load>2", &["--only"]),
        ("--replications 1", &["--replications", "--batches"]),
    ] {
        let stderr = dir.faxsim(&format!("compare office.toml {options}")).expect_error(2);
        assert_mentions(&stderr, names);
        assert_eq!(stderr.lines().count(), 1, "{stderr}");
    }
    let stderr = dir.faxsim("compare office.toml --out out --shard 4/4").expect_error(2);
    assert_mentions(&stderr, &["--shard", "4/4"]);
    let no_values = "--set out.active=false --metric outgoing.delivery_time.p95 --replications 2";
    dir.faxsim(&format!("compare office.toml {no_values}")).expect_error(4);
}

#[test]
fn batches_of_one_long_run_replace_replications() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy conventional,patent --vary load=1,2 --metric \
                 outgoing.delivery_time.mean,takeovers --set length=12h --set warm-up=2h";
    let answer = json_of(&dir, &format!("{study} --batches 5 --out saved"));
    assert_eq!(answer["warm_up_s"], 7_200.0);
    assert_eq!(answer["found"][0]["replications"], 5);
    for ranking in answer["rankings"].as_array().unwrap() {
        assert_eq!(texts(&ranking["best"], "policy"), ["patent"]);
    }
    // `runs.csv` has a header, and a row for each of 2 policies, 2 loads, 5 batches and 2 metrics.
    assert_eq!(read_study(&dir, "saved")[0].lines().count(), 1 + 2 * 2 * 5 * 2);
    let stderr = dir.faxsim(&format!("{study} --batches 4 --out saved")).expect_error(2);
    assert_mentions(&stderr, &["saved", "--force"]);
    // Raise the replications to two. The first replication is already in the journal of `saved`.
    let study = format!("{study} --batches 5 --replications 2");
    dir.faxsim(&format!("{study} --out saved")).expect_success();
    dir.faxsim(&format!("{study} --out new --jobs 1")).expect_success();
    assert_eq!(read_study(&dir, "saved"), read_study(&dir, "new"));
    for shard in ["0/2", "1/2"] {
        dir.faxsim(&format!("{study} --out parts --shard {shard}")).expect_success();
    }
    dir.faxsim("merge parts").expect_success();
    assert_eq!(read_study(&dir, "parts"), read_study(&dir, "new"));
}

#[test]
fn only_short_batches_are_correlated() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy conventional --metric outgoing.delivery_time.mean \
                 --set length=2d --set load=4 --set server14.disk=1GiB --batches";
    for (batches, is_correlated) in [(200, true), (12, false)] {
        let answer = json_of(&dir, &format!("{study} {batches}"));
        let correlation = answer["found"][0]["correlation"].as_f64().unwrap();
        // Between independent batches, its standard error is one over the root of their number.
        assert_eq!(correlation > 2.0 / f64::from(batches).sqrt(), is_correlated, "{correlation}");
    }
}

#[test]
fn pilot_runs_determine_the_warm_up_period() {
    let dir = TestDir::new(&busy_office());
    // The queues start empty and grow for several hours.
    let study = "compare office.toml --policy conventional --vary load=1,6 --replications 2 --metric \
                 outgoing.delivery_time.mean --set length=2d --set server14.disk=1GiB";
    dir.faxsim(&format!("{study} --warm-up mser-5 --out out")).expect_success();
    let manifest: serde_json::Value =
        serde_json::from_str(&read_study(&dir, "out")[1]).expect("study.json is JSON");
    // The last `--set` override of each variation is the warm-up that the pilot runs chose. Index 1
    // is the high load.
    let warm_ups: Vec<_> = manifest["request"]["compare"]["variations"]
        .as_array()
        .unwrap()
        .iter()
        .map(|variation| {
            variation["set"].as_array().unwrap().last().unwrap().as_str().unwrap().to_owned()
        })
        .collect();
    // Giving that warm-up by hand for the high load must produce the same runs.
    let manual_study =
        study.replace("load=1,6", "load=6").replace("--set length", "--out hand --set length");
    dir.faxsim(&format!("{manual_study} --set {}", warm_ups[1].replace(' ', ""))).expect_success();
    let high_load_rows: Vec<_> = read_study(&dir, "out")[0]
        .lines()
        .filter(|line| !line.starts_with("1,"))
        .map(str::to_owned)
        .collect();
    assert_eq!(high_load_rows.join("\n") + "\n", read_study(&dir, "hand")[0]);
    assert_ne!(warm_ups[1], "warm-up=0 s");
    assert_eq!(warm_ups[0], warm_ups[1], "counts cover the same period");
    let stderr =
        dir.faxsim(&format!("{study} --warm-up mser-5 --set length=20min")).expect_error(5);
    assert_mentions(&stderr, &["load=1", "`length`", "--warm-up"]);
}

#[test]
fn study_report_is_identical_with_and_without_shards() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy conventional,patent,hardened --vary load=2,3 --replications 2 \
                 --metric outgoing.delivery_time.mean,lost";
    dir.faxsim(&format!("{study} --report one")).expect_success();
    for shard in ["1/2", "0/2"] {
        dir.faxsim(&format!("{study} --report parts --shard {shard}")).expect_success();
    }
    dir.faxsim("merge parts --report").expect_success();
    let files = |folder: &str| {
        let mut names = file_names(&dir.path(folder));
        names.retain(|name| !name.starts_with(".faxsim/runs-"));
        names
            .into_iter()
            .map(|name| (fs::read(dir.path(&format!("{folder}/{name}"))).unwrap(), name))
            .collect::<Vec<_>>()
    };
    assert_eq!(files("one"), files("parts"));
    let page = fs::read_to_string(dir.path("one/index.html")).unwrap();
    let (open_part, _) = page.split_once("<details>").unwrap();
    assert!(!open_part.contains("<figure id=\"lost"), "the chart of a constant metric is folded");
    assert!(page.contains("<figure id=\"outgoing.delivery_time.mean-differences\""));
    // Replacing the study removes the old report.
    let other_study = "compare office.toml --policy patent --metric late --replications 2";
    dir.faxsim(&format!("{other_study} --out one --force")).expect_success();
    let remaining = file_names(&dir.path("one"));
    assert!(
        !remaining.iter().any(|name| name.contains(".svg") || name == "index.html"),
        "{remaining:?}"
    );
}

#[test]
fn range_that_misses_its_end_value_warns() {
    let dir = TestDir::new(&busy_office());
    let stderr_for =
        |vary: &str| dir.faxsim(&format!("compare office.toml --list --vary {vary}")).stderr;
    assert_mentions(&stderr_for("load=0.5..2"), &["--vary load=0.5..2", "1.5"]);
    for exact_range in ["load=1..2", "load=0.5..1.5", "load=0.5..2:0.5", "load=1,2"] {
        assert_eq!(stderr_for(exact_range), "", "{exact_range}");
    }
}
