//! Runs a study (a batch of simulation runs) on a real two-node Slurm cluster on this machine, and
//! kills one node while its task is running. Needs root and Debian's slurm-wlm and munge packages.
//! If Slurm is not installed, the test is skipped, except under CI, where it fails.

#![cfg(target_os = "linux")]

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::support::{programs, repository, tools};

/// Arguments for a study long enough to be interrupted: each of its four Slurm array tasks takes
/// about a second.
const STUDY_ARGS: [&str; 6] =
    ["--policy", "patent", "--replications", "20", "--set", "length=30 d"];

/// Arguments for a failure analysis whose tasks each take about as long.
const FAILOVER_ARGS: [&str; 4] = ["--policy", "patent", "--replications", "100"];

/// The longest that [`wait_until`] waits.
const TIMEOUT: Duration = Duration::from_mins(2);

/// A running Slurm cluster, which is shut down on drop.
struct SlurmCluster {
    folder: TempDir,
    /// The script that runs the cluster's daemons.
    process: Child,
}

impl SlurmCluster {
    /// `base_port` is the controller's. The two nodes use the ports that follow it.
    fn start(base_port: &str) -> Self {
        let folder = TempDir::new().unwrap();
        let mut process = Command::new(repository().join("tests/suite/cli/studies/slurm.sh"))
            .arg(folder.path().join("slurm"))
            .arg(base_port)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut first_line = String::new();
        BufReader::new(process.stdout.as_mut().unwrap()).read_line(&mut first_line).unwrap();
        assert_eq!(first_line, "ready\n");
        Self { folder, process }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Runs a Slurm or faxsim command in the cluster's folder.
    fn run(&self, program: &str, arguments: &[&str]) -> Output {
        Command::new(program)
            .args(arguments)
            .current_dir(self.folder.path())
            .env("SLURM_CONF", self.path("slurm/slurm.conf"))
            .env("FAXSIM", programs::faxsim_path())
            .output()
            .unwrap()
    }

    /// Runs a command, asserts that it succeeds, and returns its standard output.
    fn run_ok(&self, program: &str, arguments: &[&str]) -> String {
        let output = self.run(program, arguments);
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{program} {arguments:?}: {stderr}");
        String::from_utf8(output.stdout).unwrap()
    }

    /// Kills a node's daemon and all its tasks at once, as a power failure would.
    fn kill_node(&self, node: &str) {
        let daemon_pid = fs::read_to_string(self.path("slurm").join(node).join("pid")).unwrap();
        let mut pids = vec![daemon_pid.trim().to_owned()];
        let node_marker = format!("\0SLURMD_NODENAME={node}\0");
        // Another cluster on this machine may have a node of the same name.
        let cluster_marker = format!("SLURM_CONF={}\0", self.path("slurm/slurm.conf").display());
        for entry in fs::read_dir("/proc").unwrap() {
            let path = entry.unwrap().path();
            let environment = fs::read(path.join("environ")).unwrap_or_default();
            let environment = String::from_utf8_lossy(&environment);
            if environment.contains(&node_marker) && environment.contains(&cluster_marker) {
                pids.push(path.file_name().unwrap().to_string_lossy().into_owned());
                // Kill the task's parent too, or it would report the task's exit to the controller.
                let stat = fs::read_to_string(path.join("stat")).unwrap_or_default();
                // After the command name in parentheses, `stat` lists the state and then the
                // parent's PID.
                let parent_pid = stat.rsplit(')').next().and_then(|rest| rest.split(' ').nth(2));
                pids.extend(parent_pid.map(str::to_owned));
            }
        }
        assert!(pids.len() > 2, "a task was running on the node");
        Command::new("kill").arg("-9").args(&pids).status().unwrap();
    }
}

impl Drop for SlurmCluster {
    fn drop(&mut self) {
        // The script exits when its standard input is closed.
        drop(self.process.stdin.take());
        let _ = self.process.wait();
    }
}

#[track_caller]
fn wait_until(description: &str, mut condition: impl FnMut() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < TIMEOUT, "{description} takes too long");
        std::thread::sleep(Duration::from_millis(100));
    }
}

#[test]
#[ignore = "sets up a cluster, and waits for it"]
fn node_failure_does_not_change_study_results() {
    let Some(cluster) = run_despite_node_failure("17340", "compare", &STUDY_ARGS) else { return };
    let merged = cluster.run_ok(programs::faxsim_path(), &["merge", "study", "--all"]);
    let mut local_args = vec!["compare", "office.toml", "--all", "--out", "alone"];
    local_args.extend(STUDY_ARGS);
    let local_output = cluster.run_ok(programs::faxsim_path(), &local_args);
    assert_eq!(merged, local_output);
    assert_same_files(
        &cluster,
        &["data/runs.csv", "data/summary.csv", "summary.json", ".faxsim/study.json"],
    );
}

#[test]
#[ignore = "sets up a cluster, and waits for it"]
fn node_failure_does_not_change_a_failure_analysis() {
    let Some(cluster) = run_despite_node_failure("17350", "failover", &FAILOVER_ARGS) else {
        return;
    };
    let merged = cluster.run(programs::faxsim_path(), &["merge", "study"]);
    let mut local_args = vec!["failover", "office.toml", "--all", "--out", "alone"];
    local_args.extend(FAILOVER_ARGS);
    let local = cluster.run(programs::faxsim_path(), &local_args);
    assert_eq!(merged.status.code(), local.status.code());
    assert_same_files(
        &cluster,
        &["data/failures.csv", "data/timeline.csv", "summary.json", ".faxsim/study.json"],
    );
}

/// The cluster's results must equal those of the same study run in a single process.
fn assert_same_files(cluster: &SlurmCluster, files: &[&str]) {
    for file in files {
        let [local_bytes, cluster_bytes] =
            ["alone", "study"].map(|folder| fs::read(cluster.path(folder).join(file)).unwrap());
        assert_eq!(local_bytes, cluster_bytes, "{file}");
    }
}

/// Runs the shards of `command` in the folder `study`, and kills a node meanwhile. Returns `None` without Slurm.
fn run_despite_node_failure(port: &str, command: &str, options: &[&str]) -> Option<SlurmCluster> {
    if !["sbatch", "slurmctld", "slurmd", "munged"].into_iter().all(tools::is_installed) {
        return None;
    }
    let cluster = SlurmCluster::start(port);
    fs::copy(repository().join("scenarios/office-1993.toml"), cluster.path("office.toml")).unwrap();
    let script = repository().join("docs/compare.slurm").canonicalize().unwrap();
    let export = format!("--export=ALL,FAXSIM_COMMAND={command}");
    let mut sbatch_args = vec!["--parsable", "--array=0-3", "--cpus-per-task=1", &export];
    sbatch_args.extend([script.to_str().unwrap(), "office.toml", "study"]);
    sbatch_args.extend(options);
    let slurm_job_id = cluster.run_ok("sbatch", &sbatch_args).trim().to_owned();

    // Wait until the task on the second node has written a run to its log.
    let task_on_second_node = || {
        let tasks = cluster.run_ok("squeue", &["--noheader", "--array", "--format=%K %N"]);
        let index = tasks.lines().find_map(|line| line.trim().strip_suffix(" n2"));
        index.map(str::to_owned)
    };
    let mut task_index = String::new();
    wait_until("the first task", || {
        task_index = task_on_second_node().unwrap_or_default();
        let journal = cluster.path(&format!("study/.faxsim/runs-{task_index}-of-4.jsonl"));
        !task_index.is_empty()
            && fs::read_to_string(journal).is_ok_and(|text| text.lines().count() > 1)
    });
    cluster.kill_node("n2");
    // Exit code 5 means that the study is incomplete.
    let incomplete_merge = cluster.run(programs::faxsim_path(), &["merge", "study"]);
    assert_eq!(
        incomplete_merge.status.code(),
        Some(5),
        "{}",
        String::from_utf8_lossy(&incomplete_merge.stderr)
    );

    // Slurm detects the failure and requeues the task with a two-minute delay. The test cancels
    // that delay with `scontrol`.
    let array_task_id = format!("{slurm_job_id}_{task_index}");
    wait_until("the loss of the node", || {
        let query = ["--noheader", "--array", "--format=%T", "--jobs", &array_task_id];
        cluster.run_ok("squeue", &query).trim() == "PENDING"
    });
    cluster.run_ok("scontrol", &["update", &format!("jobid={array_task_id}"), "starttime=now"]);
    wait_until("the study", || cluster.run_ok("squeue", &["--noheader"]).trim().is_empty());
    Some(cluster)
}
