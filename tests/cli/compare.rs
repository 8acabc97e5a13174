//! `faxsim compare` and `faxsim merge` as a user calls them.

use std::fs;
use std::io::Write as _;
use std::process::Stdio;

use super::{Place, Ran, endless_office, interrupt, names, without_title};

/// Two servers of which only one has work, of a day.
fn busy_office() -> String {
    endless_office().replace("\"36500 d\"", "\"6 h\"")
}

const FILES: [&str; 4] = ["runs.csv", "study.json", "summary.csv", "summary.json"];

/// What a folder says of its study.
fn outcome(place: &Place, folder: &str) -> [String; 4] {
    FILES.map(|file| fs::read_to_string(place.path(&format!("{folder}/{file}"))).unwrap())
}

#[test]
fn tables_say_who_is_better_at_what() {
    let place = Place::new(&busy_office());
    let text = place
        .faxsim(
            "compare office.toml --rules conventional,seed --vary load=1,2 --replications 8 \
             --metric outgoing.delivery_time.mean,lost,takeovers",
        )
        .fine();
    insta::assert_snapshot!(text);
}

#[test]
fn the_first_sentence_says_who_is_better_where_that_is_sure() {
    let place = Place::new(&busy_office());
    let time = "--metric outgoing.delivery_time.mean";
    for (options, sentence) in [
        (
            format!("--rules conventional,seed --replications 8 {time}"),
            "seed has a mean outgoing delivery time of 32.4 s, compared with 36.0 s for conventional.\nThe difference is ",
        ),
        (
            format!("--rules seed,conventional --replications 8 {time}"),
            "No policy is significantly better than seed.\nSignificantly worse: conventional has a mean ",
        ),
        (
            "--rules conventional,hardened --replications 2 --metric refused".to_owned(),
            "All policies had the same results for these metrics in every run.\n",
        ),
        (
            format!("--rules conventional,seed --replications 2 {time} --set length=15min"),
            "No policy differs significantly from conventional.\nAbout ",
        ),
        (
            format!("--rules conventional,seed --replications 8 {time} --vary load=0.02,0.05,4"),
            "In the worst variation (load=4), seed has a mean outgoing delivery time of ",
        ),
        (
            format!("--rules conventional,ideal-pool --replications 8 {time}"),
            "ideal-pool has a mean outgoing delivery time of ",
        ),
        (
            format!("--rules conventional,seed,hardened --replications 8 {time}"),
            "No metric is significantly worse under seed. Mean outgoing delivery time under the other policies: 32.",
        ),
        (
            format!("--rules conventional,seed --replications 8 {time},outgoing.delivery_time.p50"),
            "seed is significantly worse on outgoing.delivery_time.p50.\n",
        ),
        (
            format!("--rules seed --replications 3 --vary load=1,3 {time}"),
            "delivery time: 36 s with load=3 (the worst mean).\nOther variations: 32.4 s with load=1.",
        ),
        (
            format!("--rules seed --replications 3 {time}"),
            "Mean outgoing delivery time: 32.4 s under seed.\n",
        ),
    ] {
        let text = place.faxsim(&format!("compare office.toml {options}")).fine();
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
fn rules_after_the_patent_have_two_names() {
    let place = Place::new(&busy_office());
    let compared = |rules: &str| {
        place.faxsim(&format!("compare office.toml --rules {rules} --replications 2")).fine()
    };
    // Text has the name that was written, which changes the width of columns.
    let differ_in_name = |patent: String, seed: String| {
        assert!(patent.contains("patent") && !seed.contains("patent"), "{patent}\n{seed}");
        let patent = patent.replace("patent", "seed");
        assert!(patent.split_whitespace().eq(seed.split_whitespace()), "{patent}\n{seed}");
    };
    differ_in_name(compared("conventional,patent/nearest"), compared("conventional,seed/nearest"));
    assert_eq!(
        compared("conventional,patent/nearest --format csv"),
        compared("conventional,seed/nearest --format csv")
    );
    let run = |rules: &str| place.run(["run", "office.toml", "--set", rules]).fine();
    differ_in_name(run("rules=patent"), run("rules=seed"));
}

#[test]
fn a_study_in_the_scenario_is_what_its_options_would_be() {
    let study = "\n[study]\nrules = [\"seed\", \"conventional\"]\nbaseline = \"conventional\"\n\
                 metrics = [\"takeovers\", \"late\"]\nreplications = 3\n\
                 vary = [{ path = \"load\", values = \"1..2\" }, { path = \"server15.lines\", values = [1, 2] }]\n\
                 only = [\"load <= server15.lines\"]\n";
    let place = Place::new(&(busy_office() + study));
    fs::write(place.path("plain.toml"), busy_office()).unwrap();
    let said = "--rules seed,conventional --baseline conventional --metric takeovers,late \
                --replications 3 --vary load=1..2 --vary server15.lines=1,2 --only";
    let mut options: Vec<_> =
        ["compare", "plain.toml"].into_iter().chain(said.split_whitespace()).collect();
    options.push("load <= server15.lines");
    let by_options = place.run(options);
    assert_eq!(place.faxsim("compare office.toml").fine(), by_options.fine());
    let listed = place.faxsim("compare office.toml --list").fine();
    assert!(listed.starts_with("     1  load=1, server15.lines=1\n"), "{listed}");
    assert!(
        listed.contains("\nvariations  3\n") && listed.ends_with("\nruns        18\n"),
        "{listed}"
    );
    let lockstep = place.faxsim("compare office.toml --list --lockstep").fine();
    assert!(lockstep.contains("\nvariations  2\n"), "{lockstep}");
}

#[test]
fn a_list_reads_no_more_scenarios_than_it_takes() {
    let place = Place::new(&busy_office());
    let list = |load| {
        let vary =
            ["--vary", load, "--vary", "server14.lines=1..100", "--vary", "server15.lines=1..100"];
        place.run(["compare", "office.toml", "--list"].into_iter().chain(vary))
    };
    let listed = list("load=1..10").fine();
    assert!(
        listed.contains("\n100000  load=10, server14.lines=100, server15.lines=100\n"),
        "{listed}"
    );
    assert!(listed.ends_with("\nruns        8000000\n"), "{listed}");
    let said = list("load=1,2,x").fails(2);
    assert!(said.contains("--set load=x: expected a number "), "{said}");
}

#[test]
fn threads_and_interruptions_change_nothing() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules conventional,seed --vary load=1,2,4 --replications 12";
    let text = place.faxsim(&format!("{study} --jobs 1 --out one")).fine();
    assert_eq!(place.faxsim(&format!("{study} --jobs 5 --out five")).fine(), text);
    assert_eq!(outcome(&place, "five"), outcome(&place, "one"));
    // As a killed process leaves it: some lines, and the beginning of one more.
    let journal = place.path("five/journal-0-of-1.csv");
    let whole = fs::read_to_string(&journal).unwrap();
    for kept in [whole.len() / 2, whole.len() / 3, 0] {
        fs::write(&journal, &whole[..kept]).unwrap();
        assert_eq!(place.faxsim(&format!("{study} --out five")).fine(), text);
        assert_eq!(outcome(&place, "five"), outcome(&place, "one"));
    }
    // More of the same goes on from there, and fewer are a part of it.
    let more = study.replace("12", "15");
    place.faxsim(&format!("{more} --out five")).fine();
    let lines = |text: String| text.lines().map(str::to_owned).collect::<Vec<_>>();
    let [old, new] = [whole, fs::read_to_string(&journal).unwrap()].map(lines);
    // The first line names the metrics.
    assert_eq!((old.len(), new.len()), (1 + 36, 1 + 45));
    assert!(old.iter().all(|line| new.contains(line)));
    place.faxsim(&format!("{study} --out five")).fine();
    assert_eq!(outcome(&place, "five"), outcome(&place, "one"));
}

#[test]
fn ctrl_c_keeps_what_is_finished() {
    // Of many short runs none takes long enough to be stopped itself.
    for (length, replications) in [("200 d", "200"), ("1 h", "100000")] {
        interrupt_study(length, replications);
    }
}

fn interrupt_study(length: &str, replications: &str) {
    let place = Place::new(&endless_office());
    let length = format!("length={length}");
    let study = ["compare", "office.toml", "--set", &length, "--rules", "seed"];
    let mut command =
        place.command(study.into_iter().chain(["--replications", replications, "--out", "out"]));
    let child = command.stderr(Stdio::piped()).spawn().unwrap();
    let journal = place.path("out/journal-0-of-1.csv");
    while fs::read_to_string(&journal).map_or(true, |text| text.lines().count() < 2) {
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    let Ran { code, stderr: said, .. } = interrupt(child);
    assert_eq!(code, 130);
    let kept = fs::read_to_string(&journal).unwrap().lines().count() - 1;
    let message = format!(
        "interrupted; {kept} of {replications} replications are saved in out; run the same command to resume\n"
    );
    assert!(kept > 0 && said.ends_with(&message), "{kept} lines: {said}");
}

/// Slurm says of `--array=2` that it has one task, whatever the array was that this is a lost one of.
#[test]
fn a_lost_task_that_is_run_alone_is_told_which_shard_it_is() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules seed --replications 4 --out parts --shard";
    place.faxsim(&format!("{study} 0/3")).fine();
    let slurm = |tasks: [(&str, &str); 3]| {
        let mut command = place.command(format!("{study} slurm").split_whitespace());
        command.env("SLURM_ARRAY_TASK_ID", "2").env_remove("SLURM_ARRAY_TASK_STEP");
        Ran::from(command.envs(tasks).output().unwrap())
    };
    let [first, last] = ["SLURM_ARRAY_TASK_MIN", "SLURM_ARRAY_TASK_MAX"];
    let count = "SLURM_ARRAY_TASK_COUNT";
    let alone = slurm([(first, "2"), (last, "2"), (count, "1")]).fails(2);
    assert_eq!(
        alone,
        "error: parts is split into 3 shards, not 1; write --shard K/3 with K from 0, or run \
         all tasks of the array once more, with --array=0-2: what is done stays done\n"
    );
    assert_eq!(names(&place.path("parts")), ["journal-0-of-3.csv", "office.toml", "study.json"]);
    let with_all = slurm([(first, "0"), (last, "2"), (count, "3")]).fine();
    assert!(with_all.starts_with("shard 2 of 3 is done ("), "{with_all}");
    // Who runs all of it on one machine does what is left.
    place.faxsim(study.trim_end_matches(" --shard")).fine();
    place.faxsim("merge parts").fine();
}

#[test]
fn shards_are_put_together_as_if_one_machine_had_run_all() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules conventional,seed --vary load=1,2 --replications 5";
    let text = place.faxsim(&format!("{study} --out one")).fine();
    // What a killed process has left unfinished is in nobody's way.
    fs::create_dir(place.path("parts")).unwrap();
    fs::write(place.path("parts/.faxsim-1"), "{").unwrap();
    let shards = [2, 0].map(|number| {
        let shard = format!("{study} --out parts --shard {number}/3");
        let output = place.command(shard.split_whitespace()).stdout(Stdio::piped()).spawn();
        (number, output.unwrap())
    });
    for (number, shard) in shards {
        let said = Ran::from(shard.wait_with_output().unwrap()).fine();
        assert!(said.starts_with(&format!("shard {number} of 3 is done (")), "{said}");
    }
    let missing = place.faxsim("merge parts").fails(5);
    assert_eq!(
        missing,
        "error: 3 of 10 replications are missing: replication 1 of variation 2, replication 3 of \
         variation 1, replication 4 of variation 2; rerun their shards\n"
    );
    place.faxsim(&format!("{study} --out parts --shard 1/3")).fine();
    let merged = place.faxsim("merge parts").fine();
    assert_eq!(merged, without_title(&text));
    assert_eq!(outcome(&place, "parts"), outcome(&place, "one"));
    // What contradicts is refused.
    let lines = fs::read_to_string(place.path("parts/journal-2-of-3.csv")).unwrap();
    let (head, lines) = lines.split_once('\n').unwrap();
    let other = lines.lines().next().unwrap().replace(",0", ",7");
    fs::write(place.path("parts/journal-9-of-10.csv"), format!("{head}\n{other}\n")).unwrap();
    let said = place.faxsim("merge parts").fails(2);
    assert!(said.starts_with("error: parts/journal-9-of-10.csv:2 and parts/journal-"), "{said}");
    assert!(said.contains(" have different results for replication "), "{said}");
    fs::write(place.path("parts/journal-9-of-10.csv"), "1,2,three\n").unwrap();
    let said = place.faxsim("merge parts").fails(2);
    assert!(
        said.starts_with("error: parts/journal-9-of-10.csv:1 is not a valid journal line; "),
        "{said}"
    );
}

#[test]
fn a_folder_of_something_else_is_left_alone() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules seed --replications 2 --metric late";
    fs::create_dir(place.path("mine")).unwrap();
    fs::File::create(place.path("mine/notes")).unwrap().write_all(b"mine").unwrap();
    let said = place.faxsim(&format!("{study} --out mine")).fails(2);
    assert_eq!(said, "error: mine is not empty and holds no study; choose another folder\n");
    place.faxsim(&format!("{study} --out out")).fine();
    for (other, what) in [
        ("--rules seed --metric late --set server14.lines=2", "different variations"),
        ("--rules seed,hardened --metric late", "different policies"),
    ] {
        let other = format!("compare office.toml --replications 2 {other} --out out");
        let message = format!(
            "error: out holds a study with {what}; choose another folder, or replace it with --force\n"
        );
        assert_eq!(place.faxsim(&other).fails(2), message);
    }
    place.faxsim(&format!("{study} --set load=2 --out out --force")).fine();
    fs::write(place.path("office.toml"), busy_office() + "# changed\n").unwrap();
    place.faxsim(&format!("{study} --set load=2 --out out")).fine();
    fs::write(place.path("office.toml"), busy_office().replace("\"6 h\"", "\"5 h\"")).unwrap();
    let said = place.faxsim(&format!("{study} --set load=2 --out out")).fails(2);
    assert!(said.contains("a study with a different scenario;"), "{said}");
    let said = place.faxsim("merge nowhere").fails(2);
    assert_eq!(said, "error: nowhere holds no study; give the folder of `faxsim compare --out`\n");
}

#[test]
fn finished_runs_are_asked_for_other_metrics_and_against_another_baseline() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules conventional,seed --vary load=1,2 --vary server14.lines=1,2 \
                 --replications 3 --out study";
    place.faxsim(&format!("{study} --metric late")).fine();
    let read = |name: &str| fs::read_to_string(place.path(&format!("study/{name}"))).unwrap();
    let journal = read("journal-0-of-1.csv");
    place.faxsim(&format!("{study} --metric server14.sent,offered --baseline seed")).fine();
    assert_eq!(read("journal-0-of-1.csv"), journal, "nothing runs again");
    let summary = read("summary.csv");
    let mut rows = summary.lines().map(|row| row.rsplitn(3, ',').collect::<Vec<_>>());
    assert_eq!(rows.next().unwrap()[..2], ["server14.lines", "load"]);
    assert_eq!(rows.next().unwrap()[..2], ["1", "1"]);
    assert!(
        summary.contains("\"load=2, server14.lines=1\",conventional,server14.sent,"),
        "{summary}"
    );
    // The folder has all it takes to make it again.
    let origin: serde_json::Value = serde_json::from_str(&read("study.json")).unwrap();
    let command = origin["command"].as_str().unwrap();
    assert!(
        command.starts_with("faxsim compare office.toml --rules conventional,seed "),
        "{command}"
    );
    let mut again = place.command(command.split_whitespace().skip(1));
    let again = again.args(["--out", "again"]).current_dir(place.path("study")).output();
    Ran::from(again.unwrap()).fine();
    assert_eq!(read("again/runs.csv"), read("runs.csv"));
}

#[test]
fn a_precision_takes_as_many_replications_as_it_needs() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules seed --metric outgoing.delivery_time.mean --vary load=1,4 \
                 --format csv --precision outgoing.delivery_time.mean=";
    let counts = |text: &str| {
        let rows = text.lines().skip(1).map(|row| row.split(',').nth(4).unwrap().parse().unwrap());
        rows.collect::<Vec<u32>>()
    };
    let rough = counts(&place.faxsim(&format!("{study}50%")).fine());
    let fine = counts(&place.faxsim(&format!("{study}0.5%")).fine());
    assert_eq!(rough, [10, 10]);
    assert!(fine.iter().zip(&rough).any(|(fine, rough)| fine > rough), "{fine:?}");
    let ran = place.faxsim(&format!("{study}0.01% --replications 12"));
    assert_eq!(ran.code, 5);
    assert_eq!(
        ran.stderr,
        "error: 12 replications did not reach this precision; raise --replications, or relax --precision\n"
    );
    assert_eq!(counts(&ran.stdout), [12, 12]);
}

#[test]
fn what_is_wrong_is_said_once() {
    let place = Place::new(&busy_office());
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
            "--vary rules=seed,hardened",
            "error: `rules` cannot be varied; compare policies with `faxsim compare --policy`\n",
        ),
        (
            "--set rules=seed",
            "error: choose the policies to compare with --policy, not with --set\n",
        ),
        (
            "--set seed=7",
            "error: `seed` cannot be set or varied: each replication has its own random seed (1, 2, 3 and so on)\n",
        ),
        (
            "--policy patnt",
            "error: --policy patnt: there is no such policy; did you mean `patent`?\n",
        ),
        ("--rules seed,seed", "error: the policy `seed` is listed twice\n"),
        (
            "--rules seed --baseline ranked",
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
        assert_eq!(place.faxsim(&format!("compare office.toml {options}")).fails(2), message);
    }
    let said = place.faxsim("compare office.toml --out out --shard 4/4").fails(2);
    assert!(said.contains("there is no shard 4 of 4: the first is 0; "), "{said}");
    let only = ["compare", "office.toml", "--vary", "load=1,2", "--only", "load > 2"];
    let said = place.run(only).fails(2);
    assert_eq!(said, "error: no variation satisfies the conditions of --only or `only`\n");
    let nothing = place
        .faxsim(
            "compare office.toml --set out.active=false --set in.active=false \
                                --metric delivery_time.p95 --replications 2",
        )
        .fails(4);
    assert_eq!(nothing, "error: these metrics have no value in any run\n");
}

#[test]
fn one_long_run_in_batches_stands_for_many() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules conventional,seed --vary load=1,2 --metric \
                 outgoing.delivery_time.mean,takeovers --set length=4d --set warm-up=2h";
    let text = place.faxsim(&format!("{study} --batches 20 --out out")).fine();
    insta::assert_snapshot!(text);
    let whole = outcome(&place, "out");
    assert_eq!(whole[0].lines().count(), 1 + 2 * 2 * 20 * 2);
    // Two runs of each, of which the first is there.
    let study = format!("{study} --batches 20 --replications 2");
    place.faxsim(&format!("{study} --out out")).fine();
    place.faxsim(&format!("{study} --out new --jobs 1")).fine();
    assert_eq!(outcome(&place, "out"), outcome(&place, "new"));
    for shard in ["0/2", "1/2"] {
        place.faxsim(&format!("{study} --out parts --shard {shard}")).fine();
    }
    place.faxsim("merge parts").fine();
    assert_eq!(outcome(&place, "parts"), outcome(&place, "new"));
    let said = place.faxsim(&study.replace("20", "10").replace("compare", "compare --out out"));
    let message = "error: out holds a study with a different number of batches; choose another folder, or \
                   replace it with --force\n";
    assert_eq!(said.fails(2), message);
}

#[test]
fn batches_that_hang_together_are_told() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules conventional --metric outgoing.delivery_time.mean \
                 --set length=8d --set load=4 --set server14.storage=1GiB --batches";
    let short = place.faxsim(&format!("{study} 400")).fine();
    let said = "Consecutive batches are correlated: outgoing.delivery_time.mean under \
                conventional (as it is) has a correlation of 0.";
    assert!(short.contains(said), "{short}");
    let long = place.faxsim(&format!("{study} 12")).fine();
    assert!(!long.contains("are correlated"), "{long}");
}

#[test]
fn one_run_is_too_few() {
    let place = Place::new(&busy_office());
    let said = place.faxsim("compare office.toml --replications 1").fails(2);
    let message = "error: a single run gives no confidence interval; raise --replications, or use --batches\n";
    assert_eq!(said, message);
}

#[test]
fn pilot_runs_tell_how_long_runs_show_how_they_began() {
    let place = Place::new(&busy_office());
    // Nothing waits at first, and then more and more for some hours.
    let study = "compare office.toml --rules conventional,seed --vary load=1,6 --replications 2 --metric \
                 outgoing.delivery_time.mean --set length=4d --set server14.storage=1GiB";
    place.faxsim(&format!("{study} --warm-up mser-5 --out out")).fine();
    let origin: serde_json::Value =
        serde_json::from_str(&outcome(&place, "out")[1]).expect("study.json is JSON");
    let warm_ups: Vec<_> = origin["variations"]
        .as_array()
        .unwrap()
        .iter()
        .map(|variation| {
            variation["set"].as_array().unwrap().last().unwrap().as_str().unwrap().to_owned()
        })
        .collect();
    let by_hand =
        study.replace("load=1,6", "load=6").replace("--set length", "--out hand --set length");
    place.faxsim(&format!("{by_hand} --set {}", warm_ups[1].replace(' ', ""))).fine();
    let of_six: Vec<_> = outcome(&place, "out")[0]
        .lines()
        .filter(|line| !line.starts_with("load=1,"))
        .map(str::to_owned)
        .collect();
    assert_eq!(of_six.join("\n") + "\n", outcome(&place, "hand")[0]);
    assert_ne!(warm_ups[1], "warm-up=0 s");
    let short = place.faxsim(&format!("{study} --warm-up mser-5 --set length=20min")).fails(5);
    let message = "error: the pilot runs of the variation load=1 are too short to reach a steady state; raise \
                   `length`, or give --warm-up as a duration\n";
    assert_eq!(short, message);
}

#[test]
fn the_report_of_a_study_is_the_same_whoever_ran_it() {
    let place = Place::new(&busy_office());
    let study = "compare office.toml --rules conventional,seed,hardened --vary load=1,2 --replications 4 \
                 --metric outgoing.delivery_time.mean,lost";
    place.faxsim(&format!("{study} --report one")).fine();
    for shard in ["1/2", "0/2"] {
        place.faxsim(&format!("{study} --report parts --shard {shard}")).fine();
    }
    place.faxsim("merge parts --report").fine();
    let files = |folder: &str| {
        let mut names = names(&place.path(folder));
        names.retain(|name| !name.starts_with("journal-"));
        names
            .into_iter()
            .map(|it| (fs::read(place.path(&format!("{folder}/{it}"))).unwrap(), it))
            .collect::<Vec<_>>()
    };
    assert!(files("one") == files("parts"));
    let page = fs::read_to_string(place.path("one/index.html")).unwrap();
    assert!(page.contains("lost: 0 in every run."), "what is the same everywhere has no picture");
    let differences = place.path("one/01-outgoing.delivery_time.mean-differences.svg");
    assert!(page.contains(fs::read_to_string(differences).unwrap().trim_end()));
    for said in ["significantly better", "no significant difference"] {
        assert!(page.contains(&format!(": {said}\"")), "who is better where: {said}");
    }
    // Another study in its place leaves nothing of this one.
    place
        .faxsim("compare office.toml --rules seed --metric late --replications 2 --out one --force")
        .fine();
    let left = names(&place.path("one"));
    assert!(!left.iter().any(|name| name.contains(".svg") || name == "index.html"), "{left:?}");
}

#[test]
fn a_range_that_does_not_reach_its_end_says_so() {
    let place = Place::new(&busy_office());
    let said = |vary: &str| {
        place.faxsim(&format!("compare office.toml --replications 2 --vary {vary}")).stderr
    };
    let short = said("load=0.5..2");
    assert!(
        short.contains("--vary load=0.5..2 has a step of 1, so it ends at 1.5; give another step"),
        "{short}"
    );
    for whole in ["load=1..2", "load=0.5..1.5", "load=0.5..2:0.5", "load=1,2"] {
        assert_eq!(said(whole), "", "{whole}");
    }
}
