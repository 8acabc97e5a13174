//! Measures how many faxes are lost, duplicated, stuck, refused or late in the failure cases that
//! the patent does not address. Each case in the study scenario is enabled on its own. It runs
//! under the patent's protocol (the policy named `patent`), under `hardened` with one copy of each
//! fax, and under `hardened` with two. `reports/regenerate` writes the results into the tables of
//! `reports/policies.md`.

use std::fmt::Write as _;
use std::num::{NonZeroU32, NonZeroUsize};
use std::{fs, thread};

use faxsim::internals::experiment::{Source, Variation};
use faxsim::internals::statistics::interval::DEFAULT_CONFIDENCE;
use faxsim::scenario::{self, Overrides, Scenario};

const SCENARIO_PATH: &str = "scenarios/study/holes.toml";

/// The expected effect of a failure case.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Impact {
    /// The patent's protocol loses or duplicates jobs, or leaves them stuck.
    HarmsPatent,
    /// As for `HarmsPatent`, but a disk or server is lost permanently, so `hardened` with one copy
    /// may lose jobs too.
    DestroysOnlyCopy,
    /// The patent's protocol loses and duplicates no job, and leaves none stuck.
    Harmless,
}

use crate::support::study::{Effort, Row, Sample, study};
use crate::support::{doc_figures, repository};
use Impact::{DestroysOnlyCopy, Harmless, HarmsPatent};

/// The failure cases. The scenario's faults, traffic and drains belong to a case if their names
/// start with the case's name. In these names, `asker` is the server that asks for help, and
/// `helper` is the peer that takes over its fax. A server that is `gone` has failed permanently,
/// `room` is disk space, and `unit` is the fax modem.
const FAILURE_CASES: [(&str, Impact); 17] = [
    ("helper-stops", HarmsPatent),
    ("helper-gone", DestroysOnlyCopy),
    ("asker-restarts", HarmsPatent),
    ("asker-gone", DestroysOnlyCopy),
    ("two-askers", HarmsPatent),
    ("no-line", HarmsPatent),
    ("no-room", HarmsPatent),
    ("helper-full", HarmsPatent),
    ("calls-break", HarmsPatent),
    ("helper-unit", HarmsPatent),
    ("half-lines", HarmsPatent),
    ("asker-storage", DestroysOnlyCopy),
    ("helper-storage", DestroysOnlyCopy),
    ("lan-breaks", Harmless),
    ("bridge-breaks", Harmless),
    ("slow-imaging", Harmless),
    ("drain", HarmsPatent),
];

/// Runs of each failure case under each policy. The rarest harm, that of `no-room`, needs about 17 on average.
const REPLICATIONS: u32 = 60;

// Indices into `METRICS`.
const OFFERED: usize = 0;
const LOST: usize = 1;
const DUPLICATED: usize = 2;
const STUCK: usize = 3;
const REFUSED: usize = 4;
const LATE: usize = 5;
const IN_DOUBT: usize = 6;
/// The metrics' names. `doubled` counts duplicates, and a job that is still `in_flight` when the
/// run ends counts as stuck.
const METRICS: [&str; 7] =
    ["offered", "lost", "duplicates", "in_flight", "rejected", "late", "in_doubt"];

/// The results for one failure case.
struct CaseResults {
    case: &'static str,
    impact: Impact,
    /// The study's rows, indexed by policy: 0 is the patent's protocol, 1 is `hardened`, and 2 is
    /// `hardened` with two copies. The `policy` parameters of the methods are these indices.
    rows: [Row; 3],
}

impl CaseResults {
    /// Returns the metric's value in each run.
    fn values(&self, policy: usize, metric: usize) -> impl Iterator<Item = f64> + '_ {
        self.rows[policy].samples[metric]
            .0
            .iter()
            .map(|value| value.expect("a count has a value in every run"))
    }

    /// Returns the metric's sum over all runs.
    fn total(&self, policy: usize, metric: usize) -> f64 {
        self.values(policy, metric).sum()
    }

    /// Formats the mean per 1,000 offered jobs, with its confidence interval.
    fn format_cell(&self, policy: usize, metric: usize) -> String {
        if self.total(policy, metric) == 0.0 {
            return "0".to_owned();
        }
        let runs = self.values(policy, metric).zip(self.values(policy, OFFERED));
        let per_thousand = runs.map(|(count, offered)| Some(1_000.0 * count / offered)).collect();
        let mean = Sample(per_thousand).mean(DEFAULT_CONFIDENCE).expect("there are runs");
        let half_width = mean.interval.expect("there are several runs").high - mean.value;
        format!("{:.1} ± {half_width:.1}", mean.value)
    }

    /// Returns the total number of lost, duplicated and stuck jobs.
    fn lost_duplicated_or_stuck(&self, policy: usize) -> f64 {
        [LOST, DUPLICATED, STUCK].iter().map(|&metric| self.total(policy, metric)).sum()
    }
}

/// Returns the names of all inactive faults, traffic and drains.
fn inactive_names(scenario: &Scenario) -> Vec<&str> {
    let faults = scenario.faults.iter().map(|fault| (&fault.name, fault.active));
    let traffic = scenario.traffic.iter().map(|traffic| (&traffic.name, traffic.active));
    let drains = scenario.drains.iter().map(|drain| (&drain.name, drain.active));
    let entries = faults.chain(traffic).chain(drains);
    entries.filter(|(_, active)| !active).map(|(name, _)| name.as_str()).collect()
}

/// Returns whether `entry` equals `case`, or starts with `case` followed by a hyphen.
fn belongs_to_case(case: &str, entry: &str) -> bool {
    entry.strip_prefix(case).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
}

/// Runs every failure case under each policy, after a baseline case named `nothing`, which has no
/// faults.
fn run_all_cases() -> Vec<CaseResults> {
    let text = fs::read_to_string(repository().join(SCENARIO_PATH))
        .unwrap_or_else(|error| panic!("{SCENARIO_PATH}: {error}"));
    let loaded = scenario::parse(SCENARIO_PATH, &text, &Overrides::default())
        .unwrap_or_else(|error| panic!("{error}"));
    let cases: Vec<_> = [("nothing", Harmless)].into_iter().chain(FAILURE_CASES).collect();
    let inactive = inactive_names(&loaded.scenario);
    let entries_of =
        |case: &'static str| inactive.iter().filter(move |entry| belongs_to_case(case, entry));
    let assigned_entries: usize = cases.iter().map(|(case, _)| entries_of(case).count()).sum();
    assert_eq!(
        assigned_entries,
        inactive.len(),
        "every inactive entry belongs to exactly one case"
    );
    let variations = |extra_options: &[&str]| {
        let variation = |&(case, _): &(&'static str, Impact)| {
            let activations = entries_of(case).map(|entry| format!("{entry}.active=true"));
            let set =
                activations.chain(extra_options.iter().map(|&option| option.to_owned())).collect();
            Variation { name: case.to_owned(), set }
        };
        cases.iter().map(variation).collect::<Vec<_>>()
    };
    let effort = Effort {
        replications: NonZeroU32::new(REPLICATIONS).expect("the replication count is not zero"),
        threads: thread::available_parallelism().unwrap_or(NonZeroUsize::MIN),
    };
    let run_study = |policies: &[&str], extra_options: &[&str]| {
        let source = Source { name: SCENARIO_PATH, text: &text };
        study(source, &variations(extra_options), policies, &METRICS, effort)
            .unwrap_or_else(|error| panic!("{error}"))
            .into_iter()
    };
    let mut one_copy = run_study(&["patent", "hardened"], &[]);
    let mut two_copies = run_study(&["hardened"], &["settings.hardened.copies=2"]);
    // Rows come case by case, and within a case in the order of the policies.
    let mut next_one_copy_row = || one_copy.next().expect("there is a row per case and policy");
    let results = cases.into_iter().map(|(case, impact)| CaseResults {
        case,
        impact,
        rows: [
            next_one_copy_row(),
            next_one_copy_row(),
            two_copies.next().expect("there is a row per case and policy"),
        ],
    });
    results.collect()
}

/// Formats a Markdown table with one row per case. Each element of `metrics` defines a column, as
/// an index into [`METRICS`] and a heading. The columns are repeated for each policy.
fn format_table(results: &[CaseResults], metrics: &[(usize, &str)]) -> String {
    let mut header = String::from("| failure case |");
    for policy in ["patent", "hardened", "two copies"] {
        for (index, (_, heading)) in metrics.iter().enumerate() {
            let prefix = if index == 0 { format!("{policy}: ") } else { String::new() };
            let _ = write!(header, " {prefix}{heading} |");
        }
    }
    let mut text = format!("{header}\n|---|{}\n", "---:|".repeat(3 * metrics.len()));
    for result in results {
        let cells_for =
            |policy| metrics.iter().map(move |&(metric, _)| result.format_cell(policy, metric));
        let cells: Vec<_> = (0..3).flat_map(cells_for).collect();
        let _ = writeln!(text, "| {} | {} |", result.case, cells.join(" | "));
    }
    text
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "takes half a minute"]
    fn published_cost_of_failure_cases_that_the_patent_leaves_open() {
        let results = run_all_cases();
        let safety_table =
            format_table(&results, &[(LOST, "lost"), (DUPLICATED, "duplicates"), (STUCK, "stuck")]);
        let service_table = format_table(&results, &[(REFUSED, "rejected"), (LATE, "late")]);
        doc_figures::check_section("reports/policies.md", "holes", &safety_table);
        doc_figures::check_section("reports/policies.md", "price", &service_table);
        let mut failures = Vec::new();
        let mut require = |holds: bool, case: &str, expectation: &str| {
            if !holds {
                failures.push(format!("{case}: {expectation}"));
            }
        };
        // Policy 0 is the patent's protocol, 1 is `hardened`, and 2 is `hardened` with two copies. A
        // fax is harmed if it is lost, duplicated or stuck.
        for result in &results {
            let case = result.case;
            match result.impact {
                Harmless => {
                    require(
                        result.lost_duplicated_or_stuck(0) == 0.0,
                        case,
                        "`patent` harms no fax",
                    );
                }
                HarmsPatent | DestroysOnlyCopy => {
                    require(
                        result.lost_duplicated_or_stuck(0) > 0.0,
                        case,
                        "`patent` harms at least one fax",
                    );
                }
            }
            if result.impact != DestroysOnlyCopy {
                require(
                    result.total(1, LOST) == 0.0,
                    case,
                    "`hardened` loses no fax that still has a copy",
                );
            }
            require(result.total(2, LOST) == 0.0, case, "with two copies nothing is lost");
            for (policy, copies) in [(1, "one copy"), (2, "two copies")] {
                // A fax is in doubt if no server can tell whether its recipient got it. With two
                // copies, an incoming fax also arrives twice if its caller hangs up while it is being
                // copied. These totals cannot tell the two apart; the fuzzer's ledger of calls can.
                let counts = result.values(policy, DUPLICATED).zip(result.values(policy, IN_DOUBT));
                let duplicates_were_in_doubt =
                    counts.into_iter().all(|(duplicated, in_doubt)| duplicated <= in_doubt);
                require(
                    duplicates_were_in_doubt || copies == "two copies",
                    case,
                    &format!("{copies}: only faxes in doubt are duplicated"),
                );
                let none_stuck = result.total(policy, STUCK) == 0.0;
                require(none_stuck, case, &format!("{copies}: no fax is stuck"));
            }
        }
        assert!(failures.is_empty(), "\n{}", failures.join("\n"));
    }
}
