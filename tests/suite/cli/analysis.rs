//! The library answers as the commands do, and makes no run twice.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use faxsim::analysis::{Analysis, AnalysisError, CompareRequest, FailoverRequest, PlanRequest};

use faxsim::internals::statistics::erlang;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use crate::cli::TestDir;
use crate::support::folders::file_names;
use crate::support::size::{first_if_quick, quick_or_full};

/// A site without a policy, for which commands print a note.
const SITE: &str = "length = '1 h'\nservers.fax = { count = 2, lines = 2 }\n\
    traffic = [{ name = 'sent', rate = '20 /h' }, { name = 'calls', from = 'remote', rate = '40 /h' }]\n\
    targets = ['calls.incoming.answered >= 80 %']\n";

/// A command of each kind that has a folder.
const COMMANDS: [(&str, &str); 5] = [
    ("compare", "--replications 2 --policy conventional,patent"),
    ("plan", "--replications 4 --choose fax.lines=1..3"),
    ("failover", "--replications 2 --part fax1 --propose better.toml"),
    ("plan", "--replications 4"),
    ("plan", "--replications 4 --choose fax.lines=1..3 --choose fax.count=1..2"),
];

fn generated_site(random: &mut ChaCha8Rng) -> String {
    let policy = ["conventional", "patent", "hardened"][random.random_range(0..3)];
    let [count, lines, sent, received] =
        [1..4, 1..4, 5..40, 5..40].map(|range| random.random_range(range));
    let trunk = if random.random() { "trunks.sip.channels = 4" } else { "" };
    format!(
        "policy = '{policy}'\nlength = '2 h'\nservers.fax = {{ count = {count}, lines = {lines} }}\n{trunk}\n\
         traffic = [{{ rate = '{sent} /h' }}, {{ from = 'remote', rate = '{received} /h' }}]"
    )
}

#[test]
fn library_and_command_give_the_same_json() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let runs = quick_or_full(2, 10);
    for _ in 0..quick_or_full(1, 8) {
        let text = generated_site(&mut random);
        let dir = TestDir::new(&text);
        let target = "calls.incoming.answered>=80%";
        let site = Analysis::parse("office.toml", &text, &["fax.disk=1GiB"]).unwrap();
        let printed = |command: &str| {
            dir.faxsim(&format!(
                "{command} office.toml --set fax.disk=1GiB --replications {runs} --json"
            ))
            .stdout
        };
        let plan = PlanRequest::default().target(target).replications(runs);
        let lines = plan.clone().choose("fax.lines=1..5");
        for (request, options) in [
            (plan.also("load=1.5"), "--also load=1.5"),
            (lines.clone(), "--choose fax.lines=1..5"),
            (lines.choose("fax.count=1..2"), "--choose fax.lines=1..5 --choose fax.count=1..2"),
        ] {
            assert_eq!(
                site.plan(&request).unwrap().to_json(),
                printed(&format!("plan --target {target} {options}")),
                "{text}"
            );
        }
        let request = CompareRequest::default().vary("load=1,2").replications(runs);
        assert_eq!(
            site.compare(&request).unwrap().to_json(),
            printed("compare --vary load=1,2"),
            "{text}"
        );
        let request = FailoverRequest::default()
            .target(target)
            .duration("30min")
            .propose("new.toml")
            .replications(runs);
        assert_eq!(
            site.failover(&request).unwrap().to_json(),
            printed(&format!("failover --target {target} --for 30min --propose new.toml")),
            "{text}"
        );
    }
}

/// A run has two calls, so the mean of the runs' fractions would be a third too low.
#[test]
fn blocking_of_a_comparison_agrees_with_erlang_b() {
    let text = "length = '22 min'\nwarm-up = '10 min'\nservers.fax.lines = 1\n\
        documents.note = { pages = ['itu1'], holding-time = '2 min' }\n\
        traffic = [{ from = 'remote', rate = '10 /h', redials = 0 }]";
    let runs = quick_or_full(1_500, 10_000);
    let request =
        CompareRequest::default().policy("conventional").metric("calls.busy").replications(runs);
    let comparison = Analysis::parse("erlang.toml", text, &[]).unwrap().compare(&request).unwrap();
    let mean = comparison.findings("conventional", "calls.busy").unwrap()[0].1.mean.unwrap();
    assert!((mean.value / erlang::loss(1, 10.0 / 30.0) - 1.0).abs() < 0.08, "{mean:?}");
    assert!(comparison.findings("patent", "calls.busy").is_none());
}

#[test]
fn analysis_can_be_cancelled() {
    let site = Analysis::parse("office.toml", SITE, &[]).unwrap().on_progress(|runs| runs < 3);
    assert!(matches!(site.plan(&PlanRequest::default()), Err(AnalysisError::Cancelled(_))));
    assert!(matches!(site.compare(&CompareRequest::default()), Err(AnalysisError::Cancelled(_))));
    assert!(matches!(site.failover(&FailoverRequest::default()), Err(AnalysisError::Cancelled(_))));
}

/// Returns the text of each file in `folder`.
fn contents(dir: &TestDir, folder: &str) -> BTreeMap<String, String> {
    let read =
        |name: String| (name.clone(), fs::read_to_string(dir.path(folder).join(name)).unwrap());
    file_names(&dir.path(folder)).into_iter().map(read).collect()
}

fn saved_runs(dir: &TestDir, folder: &str) -> String {
    let files = contents(dir, folder).into_iter();
    files.filter(|(name, _)| name.starts_with(".faxsim/runs-")).map(|(_, text)| text).collect()
}

#[test]
fn no_run_is_repeated_for_another_path_title_or_layout() {
    for (command, options) in first_if_quick(3, COMMANDS) {
        let dir = TestDir::new(SITE);
        let first = dir.faxsim(&format!("{command} office.toml {options} --out out"));
        let runs = saved_runs(&dir, "out");
        assert_eq!(runs.lines().collect::<BTreeSet<_>>().len(), runs.lines().count(), "{options}");
        assert!(runs.lines().count() > 2);
        fs::write(dir.path("office.toml"), format!("# Moved down.\ntitle = 'Renamed'\n{SITE}"))
            .unwrap();
        assert_eq!(
            dir.faxsim(&format!("{command} ./office.toml {options} --out out")).code,
            first.code
        );
        assert!(saved_runs(&dir, "out") == runs, "{command} {options}");
    }
}

#[test]
fn saved_runs_never_answer_for_another_site() {
    let dir = TestDir::new(SITE);
    let plan = "plan office.toml --replications 2 --json --target delivery_time.mean<5min";
    let mut seen = BTreeSet::from([dir.faxsim(&format!("{plan} --out out")).stdout]);
    let changes = [
        "calls.redial-after=1min",
        "policy=patent",
        "fax.turnaround-before-dial=1s",
        "remote.busy=0.3",
        "letter.count=4",
        "lan.rate=100kbit/s",
        "setup-time=20s",
        "sent.day-variation=0.5",
    ];
    for change in first_if_quick(2, changes) {
        let expected = dir.faxsim(&format!("{plan} --set {change}")).stdout;
        assert_eq!(
            dir.faxsim(&format!("{plan} --set {change} --out out")).stdout,
            expected,
            "{change}"
        );
        assert!(!expected.is_empty() && seen.insert(expected), "{change} has no effect");
    }
}

#[test]
fn report_of_a_search_adds_to_its_runs_and_then_needs_none() {
    let dir = TestDir::new(SITE);
    let plan = "plan office.toml --choose fax.lines=1..4 --replications 10 --json --out out";
    let search = dir.faxsim(plan).json();
    let report = dir.faxsim(&format!("{plan} --report page")).json();
    assert_eq!(report["situations"][0]["needed"]["enough"].to_string(), search["search"]["enough"]);
    let before = (saved_runs(&dir, "out"), contents(&dir, "page"));
    dir.faxsim(&format!("{plan} --report page")).expect_success();
    assert_eq!((saved_runs(&dir, "out"), contents(&dir, "page")), before);
    assert_eq!(dir.faxsim(&format!("{plan} --report ./out")).json(), report);
    assert_eq!(saved_runs(&dir, "out"), before.0);
}

/// Returns a site that replays incoming calls, and the most of them that overlap.
fn replayed_site(random: &mut ChaCha8Rng) -> (TestDir, usize) {
    let dir = TestDir::new(
        "policy = 'conventional'\nsetup-time = '0 s'\nservers.fax = { lines = 2, disk = '1 GiB' }\n\
         documents.letter.pages = ['itu5']\nfacsimiles.far.lines = 99\n\
         traffic = [{ name = 'calls', log = 'calls.csv' }]\ntargets = ['calls.incoming.answered >= 100 %']",
    );
    let mut log = "start,direction,duration,pages\n".to_owned();
    let mut calls = Vec::new();
    let mut start = 1;
    for _ in 0..40 {
        // No call ends at the second at which another starts.
        start += 2 * random.random_range(1..40);
        let duration = 2 * random.random_range(15..90) + 1;
        writeln!(log, "2026-03-02 09:{:02}:{:02},inbound,{duration},2", start / 60, start % 60)
            .unwrap();
        calls.push(start..start + duration);
    }
    fs::write(dir.path("calls.csv"), log).unwrap();
    let peak = (0..3_600)
        .map(|second| calls.iter().filter(|call| call.contains(&second)).count())
        .max()
        .unwrap();
    (dir, peak)
}

#[test]
fn replay_needs_the_lines_of_its_peak_and_one_run_for_each_size() {
    let mut random = ChaCha8Rng::seed_from_u64(2);
    for _ in 0..quick_or_full(3, 30) {
        let (dir, peak) = replayed_site(&mut random);
        let made = Arc::new(AtomicU64::new(0));
        let counter = Arc::clone(&made);
        let site = Analysis::load(
            dir.path("office.toml"),
            &["fax.lines=12", "fax.turnaround-after-receiving=0 s"],
        )
        .unwrap()
        .jobs(NonZeroUsize::MIN);
        let site = site.on_progress(move |runs| {
            counter.store(runs, Ordering::Relaxed);
            true
        });
        for request in [PlanRequest::default(), PlanRequest::default().choose("fax.lines=1..12")] {
            assert_eq!(site.plan(&request).unwrap().minimum(), Some(vec![peak.to_string()]));
        }
        assert!(made.load(Ordering::Relaxed) <= 2 * 12, "{made:?}");
    }
}

#[test]
fn only_a_run_that_no_seed_changes_is_exact() {
    let (dir, _) = replayed_site(&mut ChaCha8Rng::seed_from_u64(3));
    let cases = [
        ("calls.redials=3", true),
        ("fax.disk=400KiB --set letter.pages=['itu1','itu4']", false),
        ("calls.redials=3 --set calls.redial-chance=0.5", false),
    ];
    for (set, is_exact) in first_if_quick(2, cases) {
        let json =
            |command: &str| dir.faxsim(&format!("{command} office.toml --set {set} --json")).json();
        let [first, second] = ["run --causes none --seed 1", "run --causes none --seed 2"]
            .map(|run| json(run)["metrics"].take());
        assert_eq!(first == second, is_exact);
        let tried = json("plan --choose fax.lines=2 --replications 5")["search"]["tried"][0].take();
        assert_eq!(tried["runs"], if is_exact { 1 } else { 5 });
        let runs = [2, 3].map(|runs| {
            json(&format!("failover --part fax.modem --replications {runs}"))["runs"].take()
        });
        assert_eq!(runs[0] == runs[1], is_exact);
        let compare = format!(
            "compare office.toml --set {set} --policy conventional --vary fax.lines=2,3 --metric calls.busy --replications 10 --out out --force"
        );
        dir.faxsim(&compare);
        let table = &contents(&dir, "out")["data/summary.csv"];
        let mut rows = table.lines().skip(1).map(|row| row.split(',').collect::<Vec<_>>());
        assert_eq!(rows.all(|row| row[6] == row[7]), is_exact, "{table}");
    }
}

#[test]
fn each_server_replays_its_own_calls_whichever_numbers_they_share() {
    let mut random = ChaCha8Rng::seed_from_u64(5);
    for numbers in 1..=3 {
        let dir = TestDir::new("");
        let mut counts = Vec::new();
        for (server, area) in [("north", 5558), ("south", 5559)] {
            let mut log = "start,direction,duration,pages,caller,callee\n".to_owned();
            let count = random.random_range(5..30);
            for minute in 0..count {
                let second = random.random_range(1..9);
                let number = random.random_range(0..numbers);
                writeln!(log, "2026-03-02 09:{minute:02}:0{second},incoming,40,1,{area}{minute:03},555010{number}").unwrap();
            }
            fs::write(dir.path(&format!("{server}.csv")), log).unwrap();
            counts.push((server, f64::from(count)));
        }
        dir.faxsim("new site.toml --replay --from-log north.csv south.csv --keep-names");
        let plan = dir.faxsim("plan site.toml --choose north.lines=1..2 --json").json();
        assert_eq!(plan["search"]["tried"][0]["runs"], 1, "a replay is exact");
        let run = dir.faxsim("run site.toml --json").json();
        for (server, count) in counts {
            assert_eq!(run["metrics"][format!("{server}.received")].as_f64(), Some(count));
        }
    }
}
