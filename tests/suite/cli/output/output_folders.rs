//! Tests output folders that are missing, empty, mount points, the working directory, or read-only.
//! Also tests the cleanup after a signal, and that `faxsim test` skips output folders.
//!
//! A study is the output of `faxsim compare`. Exit code 2 means invalid input, 4 that there was
//! nothing to evaluate, and 6 that output could not be written.

use std::fs;
#[cfg(unix)]
use std::process::{Command, Stdio};

use crate::cli::{CommandOutput, endless_office};
use crate::cli::{OFFICE, TestDir, file_names};
#[cfg(unix)]
use crate::support::folders::write_file;
use crate::support::folders::{entry_names, read_table};
#[cfg(unix)]
use crate::support::programs;

#[test]
fn missing_folders_are_created() {
    let dir = TestDir::new(&format!("{OFFICE}\n[[expect]]\nthat = \"lost == 0\"\n"));
    dir.faxsim("run office.toml --out a/b/run").expect_success();
    dir.faxsim("trace office.toml --report c/d/trace").expect_success();
    dir.faxsim("compare office.toml --policy patent --replications 2 --report e/f/study")
        .expect_success();
    dir.faxsim("test office.toml --junit g/h/results.xml --report g/i/checks").expect_success();
    for file in ["a/b/run/data/faxes.csv", "c/d/trace/index.html", "e/f/study/index.html"] {
        assert!(dir.path(file).exists(), "{file}");
    }
    assert!(fs::read_to_string(dir.path("g/h/results.xml")).unwrap().starts_with("<?xml"));
    assert_eq!(entry_names(&dir.path("g/i")), ["checks"]);
    // A run that fails because no fax is offered after the warm-up creates no folder.
    dir.faxsim("run office.toml --set warm-up=15min --out j/k").expect_error(4);
    assert_eq!(dir.file_names(), ["a", "c", "e", "g", "office.toml"]);
}

/// The folder may be a container volume or a shell's working directory, so only its contents may be
/// replaced, never the folder itself.
#[test]
#[cfg(unix)]
fn existing_folder_keeps_its_inode() {
    use std::os::unix::fs::MetadataExt as _;
    let dir = TestDir::new(OFFICE);
    let inode = || fs::metadata(dir.path("out")).unwrap().ino();
    // A mount point has a `lost+found` folder, which must be left alone.
    fs::create_dir_all(dir.path("out/lost+found")).unwrap();
    let before = inode();
    let run = |options: &[&str]| {
        let mut command = dir.command([&["run", "../office.toml", "--out", "."], options].concat());
        CommandOutput::from(command.current_dir(dir.path("out")).output().unwrap())
    };
    run(&[]).expect_success();
    let expected = [".faxsim", "data", "lost+found", "scenario.toml", "summary.json"];
    assert_eq!(entry_names(&dir.path("out")), expected);
    fs::remove_file(dir.path("out/data/faxes.csv")).unwrap();
    run(&[]).expect_success();
    dir.faxsim("trace office.toml --report out").expect_success();
    let files = file_names(&dir.path("out"));
    assert!(!files.contains(&"data/faxes.csv".to_owned()), "{files:?}");
    assert!(files.contains(&"charts/sequence.svg".to_owned()), "{files:?}");
    assert_eq!(inode(), before);
}

#[test]
#[cfg(unix)]
fn a_killed_run_cleans_up() {
    let dir = TestDir::new(&endless_office());
    fs::create_dir(dir.path("there")).unwrap();
    // The output folder `new` does not exist yet, and the output folder `there` does.
    for (out, signal) in [("new", "-TERM"), ("there", "-TERM"), ("there", "-HUP")] {
        let mut command = dir.command(["run", "office.toml", "--out", out]);
        let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        // Wait until the run has started to write its output: a new entry appears either next to
        // `office.toml` and `there`, or inside `there`.
        while dir.file_names().len() == 2 && entry_names(&dir.path("there")).is_empty() {
            std::thread::yield_now();
        }
        let kill = Command::new("kill").args([signal, &child.id().to_string()]).status();
        assert!(kill.unwrap().success());
        CommandOutput::from(child.wait_with_output().unwrap()).expect_error(130);
        assert_eq!(dir.file_names(), ["office.toml", "there"]);
        assert_eq!(entry_names(&dir.path("there")), [""; 0]);
    }
}

#[test]
#[cfg(unix)]
fn later_command_removes_the_files_of_one_that_could_not_clean_up() {
    let dir = TestDir::new(&endless_office());
    fs::write(dir.path("short.toml"), OFFICE).unwrap();
    let is_temporary = |name: &String| name.contains(".faxsim-");
    for later in ["run short.toml", "compare short.toml --policy patent --replications 2"] {
        // The folder does not exist the first time.
        let mut child = dir.command(["run", "office.toml", "--out", "out"]).spawn().unwrap();
        while !file_names(&dir.path(""))
            .iter()
            .any(|name| is_temporary(name) && name.ends_with("xferfaxlog"))
        {
            std::thread::yield_now();
        }
        dir.faxsim("run short.toml --out other").expect_success();
        let in_use = file_names(&dir.path(""));
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(in_use.iter().any(is_temporary), "the files of a running command stay");
        dir.faxsim(&format!("{later} --out out")).expect_success();
        let names = file_names(&dir.path(""));
        assert!(!names.iter().any(is_temporary), "{names:?}");
    }
}

#[test]
fn other_files_in_a_report_folder_are_kept() {
    let dir = TestDir::new(&format!("{OFFICE}\n[[expect]]\nthat = \"lost == 0\"\n"));
    fs::create_dir_all(dir.path("artifacts/notes")).unwrap();
    fs::write(dir.path("artifacts/.DS_Store"), "icons").unwrap();
    for command in [
        "test office.toml --junit artifacts/junit.xml",
        "run office.toml",
        "run office.toml --set length=15min",
        "trace office.toml",
    ] {
        let output = dir.faxsim(&format!("{command} --report artifacts"));
        assert_eq!(output.code, 0, "{command}: {output:?}");
        assert_eq!(fs::read_to_string(dir.path("artifacts/.DS_Store")).unwrap(), "icons");
        for name in ["index.html", "junit.xml", "notes"] {
            assert!(dir.path("artifacts").join(name).exists(), "{command}: {name}");
        }
    }
    write_file(&dir.path("artifacts/data/faxes.csv"), "my,own\n");
    let error = dir.faxsim("run office.toml --report artifacts").expect_error(2);
    assert!(error.contains("data/faxes.csv"), "{error}");
    assert_eq!(fs::read_to_string(dir.path("artifacts/data/faxes.csv")).unwrap(), "my,own\n");
}

/// The browser is a script that does nothing.
#[test]
#[cfg(target_os = "linux")]
fn open_without_a_report_uses_a_temporary_folder() {
    let dir = TestDir::new(OFFICE);
    fs::create_dir(dir.path("temporary")).unwrap();
    fs::create_dir(dir.path("programs")).unwrap();
    std::os::unix::fs::symlink("/bin/true", dir.path("programs/xdg-open")).unwrap();
    let run = |arguments: &str| {
        let mut command = dir.command(arguments.split(' '));
        command.env("TMPDIR", dir.path("temporary")).env("PATH", dir.path("programs"));
        CommandOutput::from(command.output().unwrap())
    };
    run("run missing.toml --open").expect_error(2);
    assert_eq!(entry_names(&dir.path("temporary")), [""; 0]);
    for command in ["run", "trace", "compare --replications 2"] {
        let stdout = run(&format!("{command} office.toml --open")).expect_success();
        let [folder] = &entry_names(&dir.path("temporary"))[..] else { panic!("{stdout}") };
        let folder = dir.path("temporary").join(folder);
        assert!(stdout.contains(folder.to_str().unwrap()), "{stdout}");
        assert!(folder.join("index.html").exists());
        fs::remove_dir_all(folder).unwrap();
    }
    assert_eq!(dir.file_names(), ["office.toml", "programs", "temporary"]);
}

#[test]
#[cfg(target_os = "linux")]
fn signal_that_is_ignored_at_the_start_stays_ignored() {
    /// The bit of SIGHUP in the masks of `proc_pid_status(5)`.
    const SIGHUP_BIT: u64 = 1;
    let dir = TestDir::new(&endless_office());
    let arguments = [programs::faxsim_path(), "run", "office.toml", "--out", "results"];
    let mut command = dir.command_for("nohup", arguments);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let child = command.spawn().unwrap();
    // The handlers are installed before the output is started.
    while dir.file_names().len() == 1 {
        std::thread::yield_now();
    }
    let status = fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap();
    let output = crate::cli::interrupt(child);
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:")).unwrap();
    assert_eq!(u64::from_str_radix(ignored.trim(), 16).unwrap() & SIGHUP_BIT, SIGHUP_BIT);
    output.expect_error(130);
    assert_eq!(dir.file_names(), ["office.toml"]);
}

/// An archived study is read-only. If the tests run as root, the command runs as `nobody` so that
/// the permissions apply.
#[test]
#[cfg(unix)]
fn finished_study_is_shown_from_a_read_only_folder() {
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
    use std::os::unix::process::CommandExt as _;
    let dir = TestDir::new(OFFICE);
    let study =
        "compare office.toml --policy patent,conventional --replications 2 --all --report study";
    let text = dir.faxsim(study).expect_success();
    let program = dir.path("faxsim");
    fs::copy(programs::faxsim_path(), &program).unwrap();
    let chmod = |path, mode| fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
    chmod(dir.path(""), 0o755);
    for folder in ["study/.faxsim", "study"] {
        chmod(dir.path(folder), 0o555);
    }
    let run = |command_line: &str| {
        let mut command = dir.command_for(&program, command_line.split_whitespace());
        if fs::metadata(dir.path("study")).unwrap().uid() == 0 {
            command.uid(65_534);
        }
        CommandOutput::from(command.output().unwrap())
    };
    let rerun = run(study);
    assert_eq!((rerun.code, &rerun.stdout), (0, &text));
    assert_eq!(super::lines_naming(&rerun.stderr, &["note: study "]).len(), 1, "{rerun:?}");
    let merged = run("merge study --all");
    // The last paragraph names the page.
    let (tables, _) = text.rsplit_once("\n\n").unwrap();
    assert_eq!((merged.code, merged.stdout.trim_end()), (0, tables));
    let other_metric = run(&format!("{study} --metric offered"));
    assert!(other_metric.code == 0 && other_metric.stdout.contains("offered"), "{other_metric:?}");
    // The saved runs lack this metric.
    let stderr = run(&format!("{study} --metric within(7min)")).expect_error(6);
    assert!(stderr.contains("study"), "{stderr}");
    chmod(dir.path("study"), 0o755);
}

#[test]
fn scenarios_in_output_folders_are_not_tested() {
    let dir = TestDir::new("");
    fs::remove_file(dir.path("office.toml")).unwrap();
    fs::create_dir(dir.path("site")).unwrap();
    let office = format!(
        "{OFFICE}\n[[expect]]\nthat = \"lost == 0\"\n[[traffic]]\nlog = \"../calls.csv\"\n"
    );
    fs::write(dir.path("site/office.toml"), office).unwrap();
    fs::write(dir.path("calls.csv"), "at,from,to,document\n5 min,pc52,fax57,letter\n").unwrap();
    let compare = "compare site/office.toml --policy patent --replications 2 --out";
    dir.faxsim(&format!("{compare} studies/one/study")).expect_success();
    assert!(dir.path("studies/one/study/scenario.toml").exists());
    assert_eq!(dir.faxsim("test --report checks").code, 0);
    let checks = read_table(&dir.path("checks/data/checks.csv"));
    assert!(checks.len() == 1 && checks[0]["file"].ends_with("office.toml"), "{checks:?}");
    // An output folder is still tested if it is named explicitly.
    dir.faxsim("test studies/one/study").expect_verdict(0);
}
