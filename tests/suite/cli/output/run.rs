//! End-to-end tests of `faxsim run`: tables, output folders, exit codes and interrupts.
//!
//! Exit code 2 means invalid input, 4 a vacuous run (no fax was offered), 6 that output could not
//! be written, and 130 an interrupt.

use std::collections::BTreeMap;
use std::fs;
use std::io::pipe;
#[cfg(unix)]
use std::process::Stdio;

use super::{assert_message, assert_refused, lines_naming, numbers, observe, unwrapped, warnings};
use crate::cli::{CommandOutput, OFFICE, TestDir, file_names, native, svg_body};
#[cfg(unix)]
use crate::cli::{endless_office, interrupt};
use crate::support::folders::read_table;

/// Returns the contents of each file in `folder`, by file name.
fn read_files(dir: &TestDir, folder: &str) -> BTreeMap<String, Vec<u8>> {
    let path = dir.path(folder);
    file_names(&path)
        .into_iter()
        .map(|name| (name.clone(), fs::read(path.join(name)).unwrap()))
        .collect()
}

#[test]
fn screen_has_the_counts_of_the_run() {
    let text = TestDir::new(OFFICE).faxsim("run office.toml").expect_success();
    let row = |label: &str| numbers(text.lines().find(|it| it.starts_with(label)).expect(&text));
    assert_eq!(numbers(text.lines().next().unwrap())[..2], [3.0, 95.0], "{text}");
    // The columns after the lines and their utilisation: sent, of those for peers, received, and missed calls.
    assert_eq!(row("server14 ")[2..], [1.0, 0.0, 1.0, 0.0], "{text}");
    assert_eq!(row("server15 ")[2..], [1.0, 1.0, 0.0, 0.0], "{text}");
}

#[test]
fn missed_calls_of_a_trunk_are_those_of_callers() {
    // The first fax takes the only channel for 10 minutes. Two more wait for it, and one caller is turned away.
    let dir = TestDir::new(
        "length = '2 h'\nservers.fax.lines = 4\ntrunks.sip.channels = 1\n\
         documents.letter = { pages = ['itu1'], holding-time = '10 min' }\n\
         traffic = [{ at = ['1 min', '3 min', '4 min'] }, \
         { from = 'remote', at = ['5 min'], redials = 0 }]\n",
    );
    assert_eq!(observe(&dir, "office.toml")["metrics"]["sip.not_carried"], 3.0);
    let text = dir.faxsim("run office.toml").expect_success();
    let row = text.lines().find(|line| line.starts_with("sip ")).expect(&text);
    assert_eq!(numbers(row).last(), Some(&1.0), "{text}");
}

#[test]
fn seed_and_set_change_the_run() {
    let dir = TestDir::new(OFFICE);
    let run = observe(&dir, "office.toml --seed 7 --set server15.lines=6 --out out");
    assert_eq!(run["seed"], 7);
    let servers = read_table(&dir.path("out/data/servers.csv"));
    assert_eq!([&servers[0]["lines"], &servers[1]["lines"]], ["1", "6"]);
}

#[test]
fn outage_without_failover_suggests_the_failover_key() {
    let dir = TestDir::new(&format!("{OFFICE}\n[[faults]]\npart = \"server14\"\nat = \"9 min\"\n"));
    for (options, stranded) in [("", 1), ("--set failover=true", 0)] {
        let metrics = &observe(&dir, &format!("office.toml {options}"))["metrics"];
        assert_eq!(metrics["stranded"], f64::from(stranded));
        assert!(stranded > 0 || metrics["incoming.delivered"] == 1.0);
        for view in ["", "--all"] {
            let text = dir.faxsim(&format!("run office.toml {options} {view}")).expect_success();
            assert_eq!(text.contains("`failover = true`"), stranded > 0, "{text}");
        }
    }
}

#[test]
fn invalid_scenario_is_reported_with_its_location() {
    let dir = TestDir::new("length = \"1 h\"\nlenght = 3\n");
    let stderr = dir.faxsim("run office.toml").expect_error(2);
    assert!(stderr.starts_with("office.toml:2:1: "), "{stderr}");
    let stderr = dir.faxsim("run nowhere.toml").expect_error(2);
    assert!(stderr.starts_with("nowhere.toml: "), "{stderr}");
}

#[test]
fn invalid_command_line_is_a_usage_error() {
    let dir = TestDir::new(OFFICE);
    for command_line in ["", "walk", "run", "run office.toml --seed x", "run office.toml --force"] {
        dir.faxsim(command_line).expect_error(2);
    }
}

#[test]
fn run_without_offered_faxes_is_vacuous() {
    let dir = TestDir::new(OFFICE);
    let stderr = dir.faxsim("run office.toml --set warm-up=15min --out out").expect_error(4);
    assert_message(&stderr, "error: ", &["20 min", "15 min"]);
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
fn full_disk_is_attributed_to_the_bottleneck() {
    let dir = TestDir::new(
        "equipment = '1993'\n\
         policy = \"conventional\"\nlength = \"2 h\"\n[servers.fax]\nlines = 60\n\
         [documents.flyer]\npages = [\"itu1\"]\nholding-time = \"30 s\"\n\
         [[traffic]]\nat = \"0 s\"\nbatch = 3000\n",
    );
    let blames_rendering = |options: &[&str]| {
        let command = ["run", "office.toml", "--json", "--causes", "none"];
        dir.run(command.iter().chain(options)).json()["disks_filled_by"] == "coding"
    };
    assert!(blames_rendering(&[]));
    let best_change =
        &dir.faxsim("run office.toml --json").json()["causes"]["reruns"][0]["changes"];
    assert_eq!(best_change[0]["kind"], "rendering");
    assert_eq!(best_change[0]["parts"][0], "fax.imaging");
    assert!(!blames_rendering(&["--set", "fax.imaging-rate=1 Gbit/s"]), "the lines are the limit");
    assert!(!blames_rendering(&["--set", "fax.disk=10 GiB"]), "the disk is not full");
}

#[test]
fn internal_documents_count_as_offered() {
    let dir = TestDir::new(include_str!("../../../../scenarios/services/mail.toml"));
    let run = observe(&dir, "office.toml");
    assert!(run["metrics"]["internal.offered"].as_f64().unwrap() > 0.0);
    assert_eq!(run["metrics"]["offered"], run["metrics"]["internal.offered"]);
    let tables = dir.faxsim("run office.toml --all").expect_success();
    assert!(tables.contains("\ninternal "), "{tables}");
}

#[test]
fn output_folder_contains_the_result_files() {
    let dir = TestDir::new(OFFICE);
    dir.faxsim("run office.toml --out out").expect_success();
    assert_eq!(dir.file_names(), ["office.toml", "out"]);
    let files = read_files(&dir, "out");
    let expected_files = [
        ".faxsim/origin.json",
        "data/faxes.csv",
        "data/metrics.csv",
        "data/outages.csv",
        "data/servers.csv",
        "data/takeovers.csv",
        "data/timeline.csv",
        "data/xferfaxlog",
        "scenario.toml",
        "summary.json",
    ];
    assert!(files.keys().eq(&expected_files), "{:?}", files.keys());
    let read_lines = |name: &str| {
        let text = String::from_utf8(files[name].clone()).unwrap();
        text.lines().map(str::to_owned).collect::<Vec<_>>()
    };
    let metrics = read_lines("data/metrics.csv");
    // `server15.helped` counts the handovers to `server15`.
    for line in ["metric,value,unit", "offered,3,faxes", "server15.helped,1,faxes"] {
        assert!(metrics.iter().any(|metric| metric == line), "{line}");
    }
    let faxes = read_table(&dir.path("out/data/faxes.csv"));
    let ways: Vec<_> = faxes
        .iter()
        .map(|fax| ["direction", "accepted_by", "handled_by", "route"].map(|column| &fax[column]))
        .collect();
    assert_eq!(
        ways,
        [
            ["outgoing", "server14", "server14", "direct"],
            ["outgoing", "server14", "server15", "takeover"],
            ["incoming", "server14", "server14", "direct"]
        ]
    );
    assert_eq!(read_lines("data/servers.csv").len(), 1 + 2);
    // `server14` (the asker) had no free line, so it handed one fax over the LAN to `server15` (the
    // helper).
    let [takeover] = &read_table(&dir.path("out/data/takeovers.csv"))[..] else {
        panic!("one takeover")
    };
    let fields = ["fax", "from_server", "to_server", "reason", "via", "completed"]
        .map(|column| &takeover[column]);
    assert_eq!(fields, ["2", "server14", "server15", "line", "lan", "true"]);
    let calls = read_lines("data/xferfaxlog");
    let sent_row_start =
        "01/01/01 00:00\tSEND\t000000001\tserver14.line1\t1\t\"\"\tpc52\t\"fax57\"\t\"fax57\"\t";
    assert_eq!(calls.len(), 3);
    assert!(calls[0].starts_with(sent_row_start), "{}", calls[0]);
    let received_row_start = "01/01/01 00:10\tRECV\t000000003\tserver14.line1\tfax000000003.tif\t";
    assert!(calls[2].starts_with(received_row_start), "{}", calls[2]);
    let provenance: serde_json::Value =
        serde_json::from_slice(&files[".faxsim/origin.json"]).unwrap();
    assert_eq!(provenance["command"]["words"][1], "office.toml");
    let hash = blake3::hash(OFFICE.as_bytes()).to_hex();
    assert_eq!(provenance["command"]["blake3"], hash.as_str());
}

#[test]
fn report_is_self_contained_and_comes_with_its_data() {
    let dir = TestDir::new(OFFICE).with_details();
    let stdout = dir.faxsim("run office.toml --report page").expect_success();
    let location = stdout.strip_prefix(&dir.faxsim("run office.toml").expect_success());
    assert!(location.expect(&stdout).contains(&native("page/index.html")), "{stdout}");
    let files = read_files(&dir, "page");
    let inlined_charts = ["server-load"];
    let charts = inlined_charts.iter().chain(&[
        "timeline",
        "delivery-time",
        "time-spent",
        "site",
        "disk",
        "queues",
    ]);
    let mut expected_files: Vec<_> = charts
        .flat_map(|name| ["csv", "svg"].map(|extension| format!("charts/{name}.{extension}")))
        .collect();
    expected_files.extend(["film.html", "index.html"].map(str::to_owned));
    dir.faxsim("run office.toml --out out").expect_success();
    expected_files.extend(read_files(&dir, "out").into_keys());
    expected_files.sort();
    assert!(files.keys().eq(&expected_files), "{:?}", files.keys());
    let read_text = |name: &str| String::from_utf8(files[name].clone()).unwrap();
    let page = read_text("index.html");
    for external_reference in ["<script ", "src=", "@import", "url("] {
        // `url(#out)` refers to a fill pattern within the page.
        assert!(
            !page.replace("url(#out)", "").contains(external_reference),
            "{external_reference}"
        );
    }
    let headline = stdout.lines().next().unwrap();
    assert!(page.replace('\u{a0}', " ").contains(&format!("<h1>{headline}</h1>")), "{headline}");
    for name in inlined_charts {
        assert!(page.contains(svg_body(&read_text(&format!("charts/{name}.svg")))), "{name}");
    }
    let event_log = dir.faxsim("trace office.toml --job 2 --format story").expect_success();
    let (_, last_event) = event_log.lines().last().unwrap().split_once(" s  ").unwrap();
    // The page leaves out the letter of a message.
    let last_event = last_event.split(" (").next().unwrap();
    assert!(page.contains(last_event), "the page has the log of a slow fax: {last_event}");
    // The mean of each time series equals the corresponding metric.
    let series_mean = |series: &str| {
        let mut rows = read_table(&dir.path("page/data/timeline.csv"));
        rows.retain(|row| format!("{} {}", row["part"], row["quantity"]).trim() == series);
        let samples: Vec<f64> = rows.iter().map(|row| row["value"].parse().unwrap()).collect();
        // Each series divides the run into 360 intervals.
        assert_eq!(samples.len(), 360);
        samples.iter().sum::<f64>() / 360.0
    };
    let metric_value = |metric: &str| {
        let csv_text = read_text("data/metrics.csv");
        let row =
            csv_text.lines().find(|row| row.starts_with(&format!("{metric},"))).unwrap().to_owned();
        row.split(',').nth(1).unwrap().parse::<f64>().unwrap()
    };
    for (series, metric) in [
        ("in_system", "in_system.mean"),
        ("server14 lines_busy", "server14.lines_busy.mean"),
        ("server15 disk_used", "server15.disk.mean"),
    ] {
        assert!(
            (series_mean(series) - metric_value(metric)).abs() < 1e-9 * metric_value(metric),
            "{series}"
        );
    }
    dir.faxsim("run office.toml --report page").expect_success();
    assert_eq!(read_files(&dir, "page"), files);
    dir.faxsim("run office.toml --report page --out out").expect_error(2);
}

#[test]
fn skipped_log_records_are_noted() {
    let traffic = "[[traffic]]\nlog = \"log\"\nclients = \"pc52\"\nfacsimiles = \"fax57\"\n\
                   documents = \"letter\"\n";
    let dir = TestDir::new(&format!("{}{traffic}", &OFFICE[..OFFICE.find("[[traffic]]").unwrap()]));
    let log = include_str!("../../../fixtures/xferfaxlog");
    fs::write(dir.path("log"), log.replacen("SEND", "POLL", 1)).unwrap();
    let output = dir.faxsim("run office.toml");
    assert_eq!(output.code, 0);
    let [late, skipped] = output.stderr.lines().collect::<Vec<_>>()[..] else {
        panic!("{output:?}")
    };
    assert_message(late, "note: traffic1: ", &["`length`"]);
    assert_message(skipped, "note: traffic1: ", &["POLL"]);
    assert_eq!([numbers(late), numbers(skipped)], [vec![2.0, 3.0], vec![1.0]]);
}

#[test]
fn faults_and_drains_after_the_end_are_noted() {
    // The run lasts from 08:00 to 08:20. The first fault (07:00 the next day) and the first drain
    // start after its end, and the second drain at its very end.
    let faults_and_drains = "[[faults]]\npart = \"server15\"\nat = \"07:00\"\n\
                [[faults]]\npart = \"server15\"\nat = \"08:01\"\nrepair-after = \"1 min\"\n\
                [[drains]]\nserver = \"server14\"\nat = \"21 min\"\nfor = \"1 h\"\n\
                [[drains]]\nserver = \"server14\"\nat = \"20 min\"\nfor = \"1 h\"\n";
    let dir = TestDir::new(&format!("start = \"Tue 08:00\"\n{OFFICE}{faults_and_drains}"));
    let output = dir.faxsim("run office.toml");
    assert_eq!((output.code, &*output.stderr), (0, ""));
    let run = observe(&dir, "office.toml");
    let [warning] = warnings(&run)[..] else { panic!("{}", run["warnings"]) };
    assert_message(
        warning,
        "",
        &["fault1", "Wed 07:00", "drain1", "Tue 08:21", "drain2", "Tue 08:20"],
    );
    assert!(!warning.contains("fault2"), "{warning}");
    assert!(unwrapped(&output.stdout).contains(warning), "{output:?}");
}

#[test]
fn output_folder_is_reproducible() {
    let first = TestDir::new(OFFICE);
    let second = TestDir::new(OFFICE);
    first.faxsim("run office.toml --out a").expect_success();
    second.faxsim("run office.toml --out b/").expect_success();
    assert_eq!(read_files(&first, "a"), read_files(&second, "b"));
    fs::remove_file(first.path("a/data/faxes.csv")).unwrap();
    first.faxsim("run office.toml --out a").expect_success();
    assert_eq!(read_files(&first, "a"), read_files(&second, "b"));
    assert_eq!(first.file_names(), ["a", "office.toml"]);
}

#[test]
fn another_command_replaces_the_files_of_the_first() {
    let dir = TestDir::new(OFFICE);
    dir.faxsim("run office.toml --out out").expect_success();
    for options in ["--seed 2", "--set server14.lines=2"] {
        let before = read_files(&dir, "out");
        dir.faxsim(&format!("run office.toml {options} --out out")).expect_success();
        assert_ne!(read_files(&dir, "out"), before);
    }
    assert_eq!(dir.file_names(), ["office.toml", "out"]);
}

#[test]
fn foreign_files_are_never_replaced() {
    let dir = TestDir::new(OFFICE);
    dir.faxsim("run office.toml --out out").expect_success();
    fs::write(dir.path("out/data/outages.csv"), "mine").unwrap();
    let stderr = dir.faxsim("run office.toml --report out").expect_error(2);
    assert!(stderr.contains("outages.csv"), "{stderr}");
    assert_eq!(fs::read(dir.path("out/data/outages.csv")).unwrap(), b"mine");
    assert_refused(dir.faxsim("run office.toml --out office.toml"), "error: ", &["office.toml"]);
    assert_eq!(fs::read_to_string(dir.path("office.toml")).unwrap(), OFFICE);
}

#[test]
fn large_full_mesh_suggests_the_neighbours_key() {
    let dir = TestDir::new("length = \"1 s\"\nservers.s.count = 501\n[[traffic]]\nat = \"0 s\"\n");
    let run =
        |options: &str| dir.faxsim(&format!("run office.toml --set policy=hardened {options}"));
    assert_message(&run("").stderr, "note: ", &["501", "`neighbours = 8`"]);
    run("--set neighbours=8").expect_success();
}

#[test]
fn overloaded_lan_is_noted_before_the_run() {
    let dir = TestDir::new(
        "length = '1 min'\nlans.backbone.rate = '1 Mbit/s'\n[servers.s]\n[[traffic]]\nrate = '1 /s'\n",
    );
    let output = dir.faxsim("run office.toml --causes none");
    let [note] = lines_naming(&output.stderr, &["note: ", "backbone"])[..] else {
        panic!("{output:?}")
    };
    assert!(numbers(note)[0] > 1.0, "{note}");
    dir.faxsim("run office.toml --causes none --set backbone.rate=1Gbit/s").expect_success();
}

#[test]
#[cfg(unix)]
fn dangling_symlink_is_not_replaced() {
    let dir = TestDir::new(OFFICE);
    std::os::unix::fs::symlink("nowhere", dir.path("out")).unwrap();
    dir.faxsim("run office.toml --out out").expect_error(6);
    assert_eq!(fs::read_link(dir.path("out")).unwrap().to_str(), Some("nowhere"));
}

#[test]
fn unwritable_folder_has_its_own_exit_code() {
    let dir = TestDir::new(OFFICE);
    let stderr = dir.faxsim("run office.toml --out office.toml/out").expect_error(6);
    assert_message(&stderr, "error: ", &["office.toml: "]);
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
#[cfg(target_os = "linux")]
fn a_file_that_cannot_be_written_leaves_no_folder() {
    // Limit files to 4 KiB, and ignore SIGXFSZ (signal 25). Writing past the limit then fails with
    // an error instead of killing the process.
    let script = r#"trap "" 25; ulimit -f 8; exec "$0" run office.toml --out out"#;
    let dir = TestDir::new(&endless_office());
    // This command is never run. It only supplies the program's path and the working directory.
    let faxsim = dir.command([""]);
    let mut shell = std::process::Command::new("sh");
    shell.args(["-c", script]).arg(faxsim.get_program());
    shell.current_dir(faxsim.get_current_dir().unwrap());
    let stderr = CommandOutput::from(shell.output().unwrap()).expect_error(6);
    assert_message(&stderr, "error: ", &["xferfaxlog: "]);
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
#[cfg(target_os = "linux")]
fn stdout_write_error_is_reported() {
    let dir = TestDir::new(OFFICE);
    for command_line in ["run office.toml", "trace office.toml", "metrics", "--help"] {
        let full_device = fs::File::create("/dev/full").unwrap();
        let output = dir.command(command_line.split(' ')).stdout(full_device).output().unwrap();
        let stderr = CommandOutput::from(output).expect_error(6);
        // Error 28 is ENOSPC.
        assert_message(&stderr, "error: ", &["os error 28"]);
    }
}

#[test]
fn broken_pipe_is_not_an_error() {
    let dir = TestDir::new(OFFICE);
    for command_line in
        ["run office.toml", "explain office.toml", "metrics", "schema", "new", "--help"]
    {
        let (reader, writer) = pipe().unwrap();
        drop(reader);
        let output = dir.command(command_line.split(' ')).stdout(writer).output().unwrap();
        assert_eq!(CommandOutput::from(output).expect_success(), "", "{command_line}");
    }
}

#[test]
#[cfg(unix)]
fn an_interrupt_leaves_nothing_half_written() {
    let dir = TestDir::new(&endless_office());
    let mut command = dir.command(["run", "office.toml", "--out", "out"]);
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // Wait until the run has started to write its output.
    while dir.file_names() == ["office.toml"] {
        std::thread::yield_now();
    }
    interrupt(child).expect_error(130);
    assert_eq!(dir.file_names(), ["office.toml"]);
}
