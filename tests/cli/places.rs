//! Where results go: folders that are missing, empty, mounted, or somebody's working place; and disks that can't be written
//! to.

use std::fs;
use std::process::{Command, Stdio};

use super::{OFFICE, Place, Ran, endless_office, names, without_title};

#[test]
fn missing_folders_are_made() {
    let place = Place::new(&format!("{OFFICE}\n[[expect]]\nthat = \"lost == 0\"\n"));
    place.faxsim("run office.toml --out a/b/run").fine();
    place.faxsim("trace office.toml --report c/d/trace").fine();
    place.faxsim("compare office.toml --rules seed --replications 2 --report e/f/study").fine();
    place.faxsim("test office.toml --junit g/h/results.xml --report g/i/checks").fine();
    for file in ["a/b/run/jobs.csv", "c/d/trace/index.html", "e/f/study/index.html"] {
        assert!(place.path(file).exists(), "{file}");
    }
    assert!(fs::read_to_string(place.path("g/h/results.xml")).unwrap().starts_with("<?xml"));
    assert_eq!(names(&place.path("g/i")), ["checks"]);
    // Nothing is made of a command that has nothing to tell.
    place.faxsim("run office.toml --set warm-up=15min --out j/k").fails(4);
    assert_eq!(place.names(), ["a", "c", "e", "g", "office.toml"]);
}

/// As containers do it with a volume, and shells that stand in a folder.
#[test]
#[cfg(unix)]
fn a_folder_that_is_there_stays_the_same_folder() {
    use std::os::unix::fs::MetadataExt as _;
    let place = Place::new(OFFICE);
    let number = || fs::metadata(place.path("out")).unwrap().ino();
    fs::create_dir_all(place.path("out/lost+found")).unwrap();
    let before = number();
    let run = |options: &[&str]| {
        let mut run = place.command([&["run", "../office.toml", "--out", "."], options].concat());
        Ran::from(run.current_dir(place.path("out")).output().unwrap())
    };
    run(&[]).fine();
    let files = names(&place.path("out"));
    assert_eq!((files.len(), files[1].as_str()), (7, "lost+found"), "{files:?}");
    fs::remove_file(place.path("out/jobs.csv")).unwrap();
    run(&[]).fine();
    place.faxsim("trace office.toml --report out").fails(2);
    place.faxsim("trace office.toml --report out --force").fine();
    let files = names(&place.path("out"));
    assert!(!files.contains(&"jobs.csv".to_owned()), "{files:?}");
    assert!(files.contains(&"chart.svg".to_owned()), "{files:?}");
    assert_eq!(number(), before);
}

#[test]
#[cfg(unix)]
fn a_killed_run_cleans_up() {
    let place = Place::new(&endless_office());
    fs::create_dir(place.path("there")).unwrap();
    for (out, signal) in [("new", "-TERM"), ("there", "-TERM"), ("there", "-HUP")] {
        let mut run = place.command(["run", "office.toml", "--out", out]);
        let run = run.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        while place.names().len() == 2 && names(&place.path("there")).is_empty() {
            std::thread::yield_now();
        }
        let kill = Command::new("kill").args([signal, &run.id().to_string()]).status();
        assert!(kill.unwrap().success());
        assert_eq!(Ran::from(run.wait_with_output().unwrap()).fails(130), "interrupted\n");
        assert_eq!(place.names(), ["office.toml", "there"]);
        assert_eq!(names(&place.path("there")), [""; 0]);
    }
}

/// As from an archive: by somebody who may read it only. Who runs the tests as root is somebody else for that.
#[test]
#[cfg(unix)]
fn a_finished_study_is_shown_where_it_cannot_be_written() {
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
    use std::os::unix::process::CommandExt as _;
    let place = Place::new(OFFICE);
    let study = "compare office.toml --rules seed,conventional --replications 2 --report study";
    let text = place.faxsim(study).fine();
    let program = place.path("faxsim");
    fs::copy(env!("CARGO_BIN_EXE_faxsim"), &program).unwrap();
    let set = |path, mode| fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
    set(place.path(""), 0o755);
    set(place.path("study"), 0o555);
    let run = |line: &str| {
        let mut command = place.command_of(&program, line.split_whitespace());
        if fs::metadata(place.path("study")).unwrap().uid() == 0 {
            command.uid(65_534);
        }
        Ran::from(command.output().unwrap())
    };
    let note = "note: study is read-only; its files are unchanged\n";
    let shown = run(study);
    assert_eq!((shown.code, shown.stdout, &*shown.stderr), (0, text.clone(), note));
    let merged = run("merge study");
    let (tables, _) = text.split_once("\nPlots and report: ").unwrap();
    assert_eq!((merged.code, merged.stdout), (0, without_title(tables)));
    let other = run(&format!("{study} --metric offered"));
    assert!(other.code == 0 && other.stdout.contains("offered"), "{other:?}");
    let more = run(&study.replace("replications 2", "replications 3")).fails(6);
    assert!(more.contains("cannot write study/journal-0-of-1.csv"), "{more}");
    set(place.path("study"), 0o755);
}

#[test]
fn outcomes_of_other_commands_are_not_tested() {
    let place = Place::new("");
    fs::remove_file(place.path("office.toml")).unwrap();
    fs::create_dir(place.path("site")).unwrap();
    let office = format!(
        "{OFFICE}\n[[expect]]\nthat = \"lost == 0\"\n[[traffic]]\nlog = \"../calls.csv\"\n"
    );
    fs::write(place.path("site/office.toml"), office).unwrap();
    fs::write(place.path("calls.csv"), "at,from,to,document\n5 min,pc52,fax57,letter\n").unwrap();
    let compare = "compare site/office.toml --rules seed --replications 2 --out";
    place.faxsim(&format!("{compare} studies/one/study")).fine();
    assert!(place.path("studies/one/study/office.toml").exists());
    assert_eq!(place.faxsim("test").fine().lines().last(), Some("1 passed"));
    // Who names it means it.
    place.faxsim("test studies/one/study").checked(2);
}
