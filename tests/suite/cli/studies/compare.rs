//! End-to-end tests of `faxsim compare` and `faxsim merge`.
//!
//! A study is the set of runs of one `compare` command. It saves each finished replication as a
//! line of a journal file, so that it can resume. A variation is one combination of the `--vary`
//! values.
//!
//! Exit code 2 means invalid input, 4 that there was nothing to evaluate, and 5 an inconclusive or
//! incomplete result.

use std::fs;
use std::io::Write as _;
use std::process::Stdio;

#[cfg(unix)]
use crate::cli::interrupt;
use crate::cli::{CommandOutput, TestDir, endless_office, file_names, native};

/// Returns a six-hour scenario with two servers, only one of which has traffic.
fn busy_office() -> String {
    endless_office().replace("\"36500 d\"", "\"6 h\"")
}

const STUDY_FILES: [&str; 4] =
    ["data/runs.csv", ".faxsim/study.json", "data/summary.csv", "summary.json"];

/// Returns the contents of the [`STUDY_FILES`] in `folder`: index 0 is `runs.csv`, and index 1 is
/// `study.json`.
fn read_study(dir: &TestDir, folder: &str) -> [String; 4] {
    STUDY_FILES.map(|file| fs::read_to_string(dir.path(&format!("{folder}/{file}"))).unwrap())
}

#[test]
fn tables_compare_policies_per_metric() {
    let dir = TestDir::new(&busy_office());
    let text = dir
        .faxsim(
            "compare office.toml --policy conventional,patent --vary load=1,2 --replications 8 \
             --metric outgoing.delivery_time.mean,lost,takeovers",
        )
        .expect_success();
    insta::assert_snapshot!(text);
}

#[test]
fn headline_names_better_policy_only_if_significant() {
    let dir = TestDir::new(&busy_office());
    let metric = "--metric outgoing.delivery_time.mean";
    for (options, sentence) in [
        (
            format!("--policy conventional,patent --replications 8 {metric}"),
            "patent is best.\npatent beats conventional in mean outgoing delivery time: 32 s against 36 s.",
        ),
        (format!("--policy patent,conventional --replications 8 {metric}"), "patent is best.\n"),
        (
            "--policy conventional,hardened --replications 2 --metric rejected".to_owned(),
            "All policies had the same results for these metrics in every run.\n",
        ),
        (
            format!("--policy conventional,patent --replications 2 {metric} --set length=15min"),
            "The result is undecided between ",
        ),
        (
            format!(
                "--policy conventional,patent --replications 8 {metric} --vary load=0.02,0.05,4"
            ),
            "patent is best at load 4.\n",
        ),
        (
            format!("--policy conventional,ideal-pool --replications 8 {metric}"),
            "ideal-pool is best.\n",
        ),
        (
            format!("--policy conventional,patent,hardened --replications 8 {metric}"),
            "hardened and patent share the lead.\n",
        ),
        (
            format!(
                "--policy conventional,patent --replications 8 {metric},outgoing.delivery_time.p50"
            ),
            "patent is best.\n",
        ),
        (
            format!("--policy patent --replications 3 --vary load=1,3 {metric}"),
            "delivery time: 36 s for load=3, against 32 s for load=1.",
        ),
        (
            format!("--policy patent --replications 3 {metric}"),
            "Mean outgoing delivery time: 32 s under patent.\n",
        ),
    ] {
        let text = dir.faxsim(&format!("compare office.toml {options}")).expect_success();
        assert!(
            text.lines()
                .take(2)
                .map(|line| line.to_owned() + "\n")
                .collect::<String>()
                .contains(sentence),
            "{options}: {text}"
        );
    }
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
    assert!(listed.starts_with("     1  load=1, server15.lines=1\n"), "{listed}");
    assert!(
        listed.contains("\nvariations  3\n") && listed.ends_with("\nruns        18\n"),
        "{listed}"
    );
    let lockstep = dir.faxsim("compare office.toml --list --lockstep").expect_success();
    assert!(lockstep.contains("\nvariations  2\n"), "{lockstep}");
}

#[test]
fn listing_a_huge_study_loads_only_necessary_scenarios() {
    let dir = TestDir::new(&busy_office());
    let list_study = |load_axis| {
        let vary = [
            "--vary",
            load_axis,
            "--vary",
            "server14.lines=1..100",
            "--vary",
            "server15.lines=1..100",
        ];
        dir.run(["compare", "office.toml", "--list"].into_iter().chain(vary))
    };
    let listed = list_study("load=1..10").expect_success();
    assert!(
        listed.contains("\n100000  load=10, server14.lines=100, server15.lines=100\n"),
        "{listed}"
    );
    assert!(listed.ends_with("\nruns        8000000\n"), "{listed}");
    let stderr = list_study("load=1,2,x").expect_error(2);
    assert!(stderr.contains("--set load=x: expected a number "), "{stderr}");
}

#[test]
fn results_do_not_depend_on_threads_or_interruptions() {
    let dir = TestDir::new(&busy_office());
    let study =
        "compare office.toml --policy conventional,patent --vary load=1,2,4 --replications 12";
    let text = dir.faxsim(&format!("{study} --jobs 1 --out one")).expect_success();
    assert_eq!(dir.faxsim(&format!("{study} --jobs 5 --out five")).expect_success(), text);
    assert_eq!(read_study(&dir, "five"), read_study(&dir, "one"));
    // Truncate the journal as a killed process would: complete lines, then a partial one.
    let journal = dir.path("five/.faxsim/journal-0-of-1.csv");
    let full_journal = fs::read_to_string(&journal).unwrap();
    for length in [full_journal.len() / 2, full_journal.len() / 3, 0] {
        fs::write(&journal, &full_journal[..length]).unwrap();
        assert_eq!(dir.faxsim(&format!("{study} --out five")).expect_success(), text);
        assert_eq!(read_study(&dir, "five"), read_study(&dir, "one"));
    }
    // A study with more replications resumes from the journal, and one with fewer uses a subset of
    // it.
    let larger_study = study.replace("12", "15");
    dir.faxsim(&format!("{larger_study} --out five")).expect_success();
    let lines = |text: String| text.lines().map(str::to_owned).collect::<Vec<_>>();
    let [old, new] = [full_journal, fs::read_to_string(&journal).unwrap()].map(lines);
    // The first line names the metrics. Then there is one line per replication for each of the
    // three loads.
    assert_eq!((old.len(), new.len()), (1 + 36, 1 + 45));
    assert!(old.iter().all(|line| new.contains(line)));
    dir.faxsim(&format!("{study} --out five")).expect_success();
    assert_eq!(read_study(&dir, "five"), read_study(&dir, "one"));
}

#[test]
#[cfg(unix)]
fn ctrl_c_keeps_finished_replications() {
    // In the second case, each run is so short that it never checks for an interrupt, so the study
    // must stop between runs.
    for (length, replications) in [("200 d", "200"), ("1 h", "100000")] {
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
    let journal = dir.path("out/.faxsim/journal-0-of-1.csv");
    while fs::read_to_string(&journal).map_or(true, |text| text.lines().count() < 2) {
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    let CommandOutput { code, stderr, .. } = interrupt(child);
    assert_eq!(code, 130);
    let saved = fs::read_to_string(&journal).unwrap().lines().count() - 1;
    let message = format!(
        "interrupted; {saved} of {replications} replications are saved in out; run the same command to resume\n"
    );
    assert!(saved > 0 && stderr.ends_with(&message), "{saved} lines: {stderr}");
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
    let [min_variable, max_variable] = ["SLURM_ARRAY_TASK_MIN", "SLURM_ARRAY_TASK_MAX"];
    let count_variable = "SLURM_ARRAY_TASK_COUNT";
    let single_task =
        slurm([(min_variable, "2"), (max_variable, "2"), (count_variable, "1")]).expect_error(2);
    assert_eq!(
        single_task,
        "error: parts is split into 3 shards, not 1; write --shard K/3 with K from 0, or run \
         all tasks of the array once more, with --array=0-2: what is done stays done\n"
    );
    assert_eq!(
        file_names(&dir.path("parts")),
        [".faxsim/journal-0-of-3.csv", ".faxsim/study.json", "scenario.toml"]
    );
    let full_array =
        slurm([(min_variable, "0"), (max_variable, "2"), (count_variable, "3")]).expect_success();
    assert!(full_array.starts_with("shard 2 of 3 is done ("), "{full_array}");
    // An unsharded run completes the remaining replications.
    dir.faxsim(study.trim_end_matches(" --shard")).expect_success();
    dir.faxsim("merge parts").expect_success();
}

#[test]
fn merged_shards_match_an_unsharded_run() {
    let dir = TestDir::new(&busy_office()).with_details();
    let study = "compare office.toml --policy conventional,patent --vary load=1,2 --replications 5";
    let text = dir.faxsim(&format!("{study} --out one")).expect_success();
    // A temporary file left by a killed process is ignored.
    fs::create_dir(dir.path("parts")).unwrap();
    fs::write(dir.path("parts/.faxsim-1"), "{").unwrap();
    let shards = [2, 0].map(|number| {
        let shard = format!("{study} --out parts --shard {number}/3");
        let child = dir.command(shard.split_whitespace()).stdout(Stdio::piped()).spawn();
        (number, child.unwrap())
    });
    for (number, child) in shards {
        let message = CommandOutput::from(child.wait_with_output().unwrap()).expect_success();
        assert!(message.starts_with(&format!("shard {number} of 3 is done (")), "{message}");
    }
    let stderr = dir.faxsim("merge parts").expect_error(5);
    assert_eq!(
        stderr,
        "error: 3 of 10 replications are missing: replication 1 of variation 2, replication 3 of \
         variation 1, replication 4 of variation 2; rerun their shards\n"
    );
    dir.faxsim(&format!("{study} --out parts --shard 1/3")).expect_success();
    let merged = dir.faxsim("merge parts").expect_success();
    assert_eq!(merged, text);
    assert_eq!(read_study(&dir, "parts"), read_study(&dir, "one"));
    // Conflicting results are rejected.
    let journal = fs::read_to_string(dir.path("parts/.faxsim/journal-2-of-3.csv")).unwrap();
    let (header, lines) = journal.split_once('\n').unwrap();
    let conflicting = lines.lines().next().unwrap().replace(",0", ",7");
    fs::write(dir.path("parts/.faxsim/journal-9-of-10.csv"), format!("{header}\n{conflicting}\n"))
        .unwrap();
    let message = dir.faxsim("merge parts").expect_error(2);
    assert!(
        message.starts_with(&native(
            "error: parts/.faxsim/journal-9-of-10.csv:2 and parts/.faxsim/journal-"
        )),
        "{message}"
    );
    assert!(message.contains(" have different results for replication "), "{message}");
    fs::write(dir.path("parts/.faxsim/journal-9-of-10.csv"), "1,2,three\n").unwrap();
    let message = dir.faxsim("merge parts").expect_error(2);
    assert!(
        message.starts_with(&native(
            "error: parts/.faxsim/journal-9-of-10.csv:1 is not a valid journal line; "
        )),
        "{message}"
    );
}

#[test]
fn unrelated_output_folder_is_not_overwritten() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy patent --replications 2 --metric late";
    fs::create_dir(dir.path("mine")).unwrap();
    fs::File::create(dir.path("mine/notes")).unwrap().write_all(b"mine").unwrap();
    dir.faxsim(&format!("{study} --out mine")).expect_success();
    assert_eq!(fs::read_to_string(dir.path("mine/notes")).unwrap(), "mine");
    dir.faxsim(&format!("{study} --out out")).expect_success();
    for (options, difference) in [
        ("--policy patent --metric late --set server14.lines=2", "different variations"),
        ("--policy patent,hardened --metric late", "different policies"),
    ] {
        let other_study = format!("compare office.toml --replications 2 {options} --out out");
        let message = format!(
            "error: out holds a study with {difference}; choose another folder, or replace it with --force\n"
        );
        assert_eq!(dir.faxsim(&other_study).expect_error(2), message);
    }
    dir.faxsim(&format!("{study} --set load=2 --out out --force")).expect_success();
    fs::write(dir.path("office.toml"), busy_office() + "# changed\n").unwrap();
    dir.faxsim(&format!("{study} --set load=2 --out out")).expect_success();
    fs::write(dir.path("office.toml"), busy_office().replace("\"6 h\"", "\"5 h\"")).unwrap();
    let stderr = dir.faxsim(&format!("{study} --set load=2 --out out")).expect_error(2);
    assert!(stderr.contains("a study with a different scenario;"), "{stderr}");
    let stderr = dir.faxsim("merge nowhere").expect_error(2);
    assert_eq!(
        stderr,
        "error: nowhere holds no study; give the folder of `faxsim compare --out`\n"
    );
}

#[test]
fn finished_runs_are_reused_for_other_metrics_and_baselines() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy conventional,patent --vary load=1,2 --vary server14.lines=1,2 \
                 --replications 3 --out study";
    dir.faxsim(&format!("{study} --metric late")).expect_success();
    let read = |name: &str| fs::read_to_string(dir.path(&format!("study/{name}"))).unwrap();
    let journal = read(".faxsim/journal-0-of-1.csv");
    dir.faxsim(&format!("{study} --metric server14.sent,offered --baseline patent"))
        .expect_success();
    assert_eq!(read(".faxsim/journal-0-of-1.csv"), journal, "no replication should be rerun");
    let summary = read("data/summary.csv");
    assert!(summary.starts_with("load,server14.lines,policy,metric,"), "{summary}");
    assert!(summary.contains("\n2,1,conventional,server14.sent,"), "{summary}");
    // The folder contains everything needed to reproduce the study.
    let manifest: serde_json::Value = serde_json::from_str(&read(".faxsim/study.json")).unwrap();
    let command = manifest["command"].as_str().unwrap();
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
    let fine = replication_counts(&dir.faxsim(&format!("{study}0.5%")).expect_success());
    assert_eq!(coarse, [10, 10]);
    assert!(fine.iter().zip(&coarse).any(|(fine, coarse)| fine > coarse), "{fine:?}");
    let output = dir.faxsim(&format!("{study}0.01% --replications 12"));
    assert_eq!(output.code, 5);
    assert_eq!(
        output.stderr,
        "error: 12 replications did not reach this precision; raise --replications, or relax --precision\n"
    );
    assert_eq!(replication_counts(&output.stdout), [12, 12]);
}

#[test]
fn invalid_options_produce_a_single_error() {
    let dir = TestDir::new(&busy_office());
    let cases = [
        (
            "--vary load",
            "error: --vary load: `=` is missing; expected path=values, such as load=0.5,1,2\n",
        ),
        (
            "--vary load=1,x",
            "--set load=x: expected a number at least 0 and at most 1000, found text\n",
        ),
        (
            "--vary policy=patent,hardened",
            "error: the policy cannot be varied; compare policies with `faxsim compare --policy`\n",
        ),
        (
            "--set policy=patent",
            "error: choose the policies to compare with --policy, not with --set\n",
        ),
        (
            "--set seed=7",
            "error: `seed` cannot be set or varied: each replication has its own random seed (1, 2, 3 and so on)\n",
        ),
        (
            "--policy patnt",
            "error: --policy patnt: there is no such policy; did you mean `patent`? If your own \
             program implements `patnt`, add --node \"patnt=COMMAND\"\n",
        ),
        ("--policy seed,patent", "error: the policy `patent` is listed twice\n"),
        (
            "--policy patent --baseline ranked",
            "error: the baseline `ranked` is not among the policies; add it to --policy\n",
        ),
        ("--metric lst", "error: this scenario has no metric `lst`; did you mean `lost`?\n"),
        (
            "--precision late=few",
            "error: --precision late=few: the precision must be a percentage, such as 5%\n",
        ),
        (
            "--precision offered=5%",
            "error: --precision offered=5%: `offered` is not among the metrics; add it with --metric\n",
        ),
    ];
    for (options, message) in cases {
        assert_eq!(dir.faxsim(&format!("compare office.toml {options}")).expect_error(2), message);
    }
    let stderr = dir.faxsim("compare office.toml --out out --shard 4/4").expect_error(2);
    assert!(stderr.contains("there is no shard 4 of 4: the first is 0; "), "{stderr}");
    let only = ["compare", "office.toml", "--vary", "load=1,2", "--only", "load > 2"];
    let stderr = dir.run(only).expect_error(2);
    assert_eq!(stderr, "error: no variation satisfies the conditions of --only or `only`\n");
    let no_values = dir
        .faxsim(
            "compare office.toml --set out.active=false \
                                --metric outgoing.delivery_time.p95 --replications 2",
        )
        .expect_error(4);
    assert_eq!(no_values, "error: these metrics have no value in any run\n");
}

#[test]
fn batches_of_one_long_run_replace_replications() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy conventional,patent --vary load=1,2 --metric \
                 outgoing.delivery_time.mean,takeovers --set length=4d --set warm-up=2h";
    let text = dir.faxsim(&format!("{study} --batches 20 --out out")).expect_success();
    insta::assert_snapshot!(text);
    let files = read_study(&dir, "out");
    // `runs.csv` has a header, and a row for each of 2 policies, 2 loads, 20 batches and 2 metrics.
    assert_eq!(files[0].lines().count(), 1 + 2 * 2 * 20 * 2);
    // Raise the replications to two. The first replication is already in the journal of `out`.
    let study = format!("{study} --batches 20 --replications 2");
    dir.faxsim(&format!("{study} --out out")).expect_success();
    dir.faxsim(&format!("{study} --out new --jobs 1")).expect_success();
    assert_eq!(read_study(&dir, "out"), read_study(&dir, "new"));
    for shard in ["0/2", "1/2"] {
        dir.faxsim(&format!("{study} --out parts --shard {shard}")).expect_success();
    }
    dir.faxsim("merge parts").expect_success();
    assert_eq!(read_study(&dir, "parts"), read_study(&dir, "new"));
    let output = dir.faxsim(&study.replace("20", "10").replace("compare", "compare --out out"));
    let message = "error: out holds a study with a different number of batches; choose another folder, or \
                   replace it with --force\n";
    assert_eq!(output.expect_error(2), message);
}

#[test]
fn correlated_batches_are_reported() {
    let dir = TestDir::new(&busy_office()).with_details();
    let study = "compare office.toml --policy conventional --metric outgoing.delivery_time.mean \
                 --set length=8d --set load=4 --set server14.disk=1GiB --batches";
    let short_batches = dir.faxsim(&format!("{study} 400")).expect_success();
    let warning = "Consecutive batches are correlated: outgoing.delivery_time.mean under \
                conventional (as it is) has a correlation of 0.";
    assert!(short_batches.contains(warning), "{short_batches}");
    let long_batches = dir.faxsim(&format!("{study} 12")).expect_success();
    assert!(!long_batches.contains("are correlated"), "{long_batches}");
}

#[test]
fn single_replication_is_rejected() {
    let dir = TestDir::new(&busy_office());
    let stderr = dir.faxsim("compare office.toml --replications 1").expect_error(2);
    let message = "error: a single run gives no confidence interval; raise --replications, or use --batches\n";
    assert_eq!(stderr, message);
}

#[test]
fn pilot_runs_determine_the_warm_up_period() {
    let dir = TestDir::new(&busy_office());
    // The queues start empty and grow for several hours.
    let study = "compare office.toml --policy conventional,patent --vary load=1,6 --replications 2 --metric \
                 outgoing.delivery_time.mean --set length=4d --set server14.disk=1GiB";
    dir.faxsim(&format!("{study} --warm-up mser-5 --out out")).expect_success();
    let manifest: serde_json::Value =
        serde_json::from_str(&read_study(&dir, "out")[1]).expect("study.json is JSON");
    // The last `--set` override of each variation is the warm-up that the pilot runs chose. Index 1
    // is the high load.
    let warm_ups: Vec<_> = manifest["variations"]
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
    let message = "error: the pilot runs of the variation load=1 are too short to reach a steady state; raise \
                   `length`, or give --warm-up as a duration\n";
    assert_eq!(stderr, message);
}

#[test]
fn study_report_is_identical_with_and_without_shards() {
    let dir = TestDir::new(&busy_office());
    let study = "compare office.toml --policy conventional,patent,hardened --vary load=2,3 --replications 6 \
                 --metric outgoing.delivery_time.mean,lost";
    dir.faxsim(&format!("{study} --report one")).expect_success();
    for shard in ["1/2", "0/2"] {
        dir.faxsim(&format!("{study} --report parts --shard {shard}")).expect_success();
    }
    dir.faxsim("merge parts --report").expect_success();
    let files = |folder: &str| {
        let mut names = file_names(&dir.path(folder));
        names.retain(|name| !name.starts_with(".faxsim/journal-"));
        names
            .into_iter()
            .map(|name| (fs::read(dir.path(&format!("{folder}/{name}"))).unwrap(), name))
            .collect::<Vec<_>>()
    };
    assert_eq!(files("one"), files("parts"));
    let page = fs::read_to_string(dir.path("one/index.html")).unwrap();
    assert!(page.contains("Lost faxes: 0 in every run."), "a constant metric needs no chart");
    assert!(page.contains("<figure id=\"outgoing.delivery_time.mean-differences\">"));
    assert!(page.contains("<div>better: -"));
    // Replacing the study removes the old report.
    dir.faxsim(
        "compare office.toml --policy patent --metric late --replications 2 --out one --force",
    )
    .expect_success();
    let remaining = file_names(&dir.path("one"));
    assert!(
        !remaining.iter().any(|name| name.contains(".svg") || name == "index.html"),
        "{remaining:?}"
    );
}

#[test]
fn range_that_misses_its_end_value_warns() {
    let dir = TestDir::new(&busy_office());
    let stderr_for = |vary: &str| {
        dir.faxsim(&format!("compare office.toml --replications 2 --vary {vary}")).stderr
    };
    let warning = stderr_for("load=0.5..2");
    assert!(
        warning
            .contains("--vary load=0.5..2 has a step of 1, so it ends at 1.5; give another step"),
        "{warning}"
    );
    for exact_range in ["load=1..2", "load=0.5..1.5", "load=0.5..2:0.5", "load=1,2"] {
        assert_eq!(stderr_for(exact_range), "", "{exact_range}");
    }
}
