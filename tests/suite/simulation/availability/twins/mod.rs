//! Holds the account of an outage against the *twin* of its run: the same scenario and seed without the fault.
//! The twin shares none of the account's definitions. It knows only when each fax was offered and ended.

mod sites;

use std::collections::BTreeMap;
use std::fs;

use serde::Deserialize;
use tempfile::TempDir;

use self::sites::{Schedule, Site};
use crate::support::folders::{Row, read_table};
use crate::support::programs::faxsim;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

const POLICIES: [&str; 5] = ["conventional", "patent", "hardened", "shared-queue", "static-proxy"];

/// The columns of `faxes.csv` that are needed here.
#[derive(Deserialize)]
struct Fax {
    offered_s: f64,
    finished_s: Option<f64>,
    outcome: String,
    late: bool,
    failed_part: Option<String>,
    outage: Option<u32>,
}

/// The tables of one run.
struct Run {
    faxes: Vec<Fax>,
    outages: Vec<Row>,
}

impl Run {
    fn of(text: &str, policy: &str) -> Self {
        let folder = TempDir::new().unwrap();
        fs::write(folder.path().join("site.toml"), text).unwrap();
        let arguments =
            ["run", "site.toml", "--policy", policy, "--causes", "none", "--out", "out"];
        let output = faxsim().current_dir(folder.path()).args(arguments).output().unwrap();
        assert!(output.status.success(), "{}\n{text}", String::from_utf8_lossy(&output.stderr));
        let data = folder.path().join("out/data");
        let faxes = csv::Reader::from_path(data.join("faxes.csv")).unwrap().into_deserialize();
        Self {
            faxes: faxes.map(Result::unwrap).collect(),
            outages: read_table(&data.join("outages.csv")),
        }
    }

    fn late(&self) -> f64 {
        self.faxes.iter().filter(|fax| fax.late).count() as f64
    }

    fn undelivered(&self) -> f64 {
        let is_undelivered = |fax: &&Fax| ["rejected", "failed", "lost"].contains(&&*fax.outcome);
        self.faxes.iter().filter(is_undelivered).count() as f64
    }

    /// Adds up a `column` of the accounts.
    fn accounted(&self, column: &str) -> f64 {
        self.outages.iter().filter_map(|outage| number(outage, column)).sum()
    }
}

fn number(row: &Row, column: &str) -> Option<f64> {
    row[column].parse().ok()
}

/// The number of unfinished faxes that a run has beyond those of its twin, from each change on.
struct Excess(Vec<(f64, i32)>);

impl Excess {
    fn of(run: &Run, twin: &Run) -> Self {
        let mut changes = Vec::new();
        for (faxes, sign) in [(&run.faxes, 1), (&twin.faxes, -1)] {
            // A lost fax waits for nothing, however late its loss is noticed.
            for fax in faxes.iter().filter(|fax| fax.outcome != "lost") {
                changes.push((fax.offered_s, sign));
                changes.push((fax.finished_s.unwrap_or(f64::INFINITY), -sign));
            }
        }
        changes.sort_by(|first, second| first.0.total_cmp(&second.0));
        let mut levels = vec![(0.0, 0)];
        let mut level = 0;
        for instant in changes.chunk_by(|first, second| first.0.total_cmp(&second.0).is_eq()) {
            level += instant.iter().map(|(_, change)| change).sum::<i32>();
            levels.push((instant[0].0, level));
        }
        Self(levels)
    }

    fn index_at(&self, time: f64) -> usize {
        self.0.partition_point(|(from, _)| *from <= time) - 1
    }

    fn at(&self, time: f64) -> i32 {
        self.0[self.index_at(time)].1
    }

    /// Returns the time from a repair until the run first has no more unfinished faxes than its twin.
    fn recovery_after(&self, repair: f64) -> f64 {
        let mut later = self.0[self.index_at(repair)..].iter();
        later
            .find(|(_, excess)| *excess <= 0)
            .map_or(f64::INFINITY, |(at, _)| (at - repair).max(0.0))
    }
}

/// The cases in which a law was tried, and those that broke it.
#[derive(Default)]
struct Law {
    cases: usize,
    exceptions: Vec<String>,
}

impl Law {
    fn check(&mut self, holds: bool, description: String) {
        self.cases += 1;
        self.exceptions.extend((!holds).then_some(description));
    }

    #[track_caller]
    fn assert_holds_in(&self, share: f64, name: &str) {
        let held = self.cases - self.exceptions.len();
        println!("{name}: {held} of {}", self.cases);
        assert!(
            self.cases > 0 && held as f64 >= share * self.cases as f64,
            "{name} holds in only {held} of {} cases:\n{}",
            self.cases,
            self.exceptions.join("\n")
        );
    }
}

#[derive(Default)]
struct Evidence {
    recovery: Law,
    /// The sums of the reported and the true recovery times, by policy.
    recovery_sums: BTreeMap<&'static str, [f64; 2]>,
    harm: Law,
    membership: Law,
    service: Law,
    never: Law,
}

impl Evidence {
    /// Runs `count` sites under each policy.
    fn collect(schedule: Schedule, count: u64) -> Self {
        let mut evidence = Self::default();
        for seed in (first_seed(1)..).take(count as usize) {
            let site = sites::generate(seed, schedule);
            for policy in POLICIES {
                let case = format!("seed {seed}, {policy}, {}", site.fault.replace('\n', " "));
                let text = format!("{}{}", site.twin, site.fault);
                let run = Run::of(&text, policy);
                let twin = Run::of(&site.twin, policy);
                let excess = Excess::of(&run, &twin);
                evidence.check_recovery(&run, &excess, policy, &case);
                evidence.check_faxes(&run, &twin, &case);
                match schedule {
                    Schedule::Once => evidence.check_service(&run, &text, policy, &case),
                    Schedule::ForGood => evidence.check_never(&site, &run, &excess, &case),
                    Schedule::SecondDay | Schedule::Random => {}
                }
            }
        }
        evidence
    }

    fn check_recovery(&mut self, run: &Run, excess: &Excess, policy: &'static str, case: &str) {
        for (index, outage) in run.outages.iter().enumerate() {
            let Some(repair) = number(outage, "up_s") else { continue };
            let truth = excess.recovery_after(repair);
            let next_failure = run.outages.get(index + 1).and_then(|next| number(next, "down_s"));
            // The twin cannot tell which of two outages has left a backlog.
            if next_failure.is_some_and(|next| next < repair + truth) {
                continue;
            }
            let reported = number(outage, "backlog_gone_after_s").expect("the part is repaired");
            let is_close = (reported - truth).abs() <= f64::max(600.0, 0.25 * truth);
            self.recovery.check(is_close, format!("{case}: {reported:.0} s for {truth:.0} s"));
            let sums = self.recovery_sums.entry(policy).or_default();
            sums[0] += reported;
            sums[1] += truth;
        }
    }

    fn check_faxes(&mut self, run: &Run, twin: &Run, case: &str) {
        let counts = [
            ("late", run.late(), twin.late()),
            ("undelivered", run.undelivered(), twin.undelivered()),
        ];
        let mut misses = Vec::new();
        for (column, with_fault, without_fault) in counts {
            let difference = with_fault - without_fault;
            let slack = f64::max(3.0, difference / 10.0);
            let reported = run.accounted(column);
            // The account may also have faxes that the site would have harmed anyway.
            if !(difference - slack..=difference + without_fault + slack).contains(&reported) {
                misses.push(format!("{reported} {column} for {with_fault} - {without_fault}"));
            }
        }
        self.harm.check(misses.is_empty(), format!("{case}: {misses:?}"));
        let lacks_outage = |fax: &&Fax| fax.failed_part.is_some() && fax.outage.is_none();
        let left_out = run.faxes.iter().filter(lacks_outage).count();
        self.membership.check(left_out == 0, format!("{case}: {left_out} faxes"));
    }

    /// Without any fax, only the model says when service is back.
    fn check_service(&mut self, run: &Run, text: &str, policy: &str, case: &str) {
        let idle = super::run(&format!("load = 0.000001\npolicy = '{policy}'\n{text}"));
        // A line gets stuck only after a call.
        if let Some(modelled) = idle.find("outage.service_back_after") {
            let measured = run.accounted("service_back_after_s");
            let description = format!("{case}: {measured:.0} s for {modelled:.0} s");
            self.service.check((measured - modelled).abs() <= 60.0, description);
        }
    }

    /// A backlog that has piled up by the end is never gone. None is left of a fault that does no harm.
    fn check_never(&mut self, site: &Site, run: &Run, excess: &Excess, case: &str) {
        for outage in &run.outages {
            let is_never = outage["backlog_gone"] == "never";
            let left = excess.at(site.length_s);
            let is_served = !outage["service_back_after_s"].is_empty();
            let description = format!("{case}: {left} faxes left, never is {is_never}");
            if left > 20 {
                self.never.check(is_never, description);
            } else if left <= 0 && is_served && run.accounted("undelivered") == 0.0 {
                self.never.check(!is_never, description);
            }
        }
    }

    fn assert_recovery_is_true(&self) {
        self.recovery.assert_holds_in(0.9, "recovery within 10 min or 25 %");
        let mut totals = [0.0; 2];
        for (policy, [reported, truth]) in &self.recovery_sums {
            println!("recovery under {policy}: {:.2} of the twins'", reported / truth);
            totals[0] += reported;
            totals[1] += truth;
        }
        let ratio = totals[0] / totals[1];
        println!("recovery: {ratio:.2} of the twins'");
        assert!((0.85..=1.2).contains(&ratio), "{ratio}");
        for (policy, [reported, truth]) in &self.recovery_sums {
            assert!((0.75..=1.3).contains(&(reported / truth)), "{policy}: {reported} for {truth}");
        }
    }

    fn assert_faxes_are_counted(&self) {
        self.harm.assert_holds_in(0.97, "late and undelivered faxes");
        self.membership.assert_holds_in(1.0, "a fax with a failed part has an outage");
    }
}

#[test]
fn account_of_one_outage_agrees_with_the_twin() {
    let evidence = Evidence::collect(Schedule::Once, quick_or_full(30, 200));
    evidence.assert_recovery_is_true();
    evidence.assert_faxes_are_counted();
    evidence.service.assert_holds_in(0.97, "service back within 1 min of the model");
}

#[test]
#[ignore = "simulates 600 days"]
fn account_in_a_run_of_several_days_agrees_with_the_twin() {
    let evidence = Evidence::collect(Schedule::SecondDay, 40);
    evidence.assert_recovery_is_true();
    evidence.assert_faxes_are_counted();
}

#[test]
#[ignore = "simulates 400 days"]
fn accounts_of_repeated_faults_agree_with_the_twin() {
    let evidence = Evidence::collect(Schedule::Random, 40);
    evidence.assert_recovery_is_true();
    evidence.assert_faxes_are_counted();
}

#[test]
fn account_of_a_part_without_a_repair_agrees_with_the_twin() {
    let evidence = Evidence::collect(Schedule::ForGood, quick_or_full(8, 80));
    evidence.assert_faxes_are_counted();
    evidence.never.assert_holds_in(0.97, "the backlog is never gone if faxes pile up");
}
