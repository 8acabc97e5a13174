//! Builds the results of a study from made-up runs. Nothing here simulates or renders.

use crate::analysis::compare::added_runs::Question;
use crate::analysis::compare::results::StudyResults;
use crate::analysis::experiment::run_source::Measured;
use crate::analysis::files::ComparedFile;
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::analysis::{Analysis, CompareRequest};
use crate::ranking::RankedStudy;
use crate::record::metrics::without_weight;
use crate::record::run_row::RunRow;
use crate::scenario::{Overrides, parse};

/// Its default target is 95 % of the faxes within 10 minutes.
pub(super) const SITE: &str = "title = 'Head office'\npolicy = 'conventional'\nlength = '8 h'\n\
    servers.fax = { count = 2, lines = 4 }\ntraffic = [{ name = 'sent', rate = '125 /h' }]\n";

const FAXES_PER_RUN: f64 = 1_000.0;
const CALL_SECONDS: f64 = 40.0;

/// The errors of consecutive runs, as fractions of the spread. Their mean is zero.
const ERRORS: [f64; 10] = [-1.0, -0.6, -0.2, 0.2, 0.6, 1.0, 0.6, 0.2, -0.2, -0.6];

/// The true means of one alternative, and how its runs vary.
#[derive(Clone, Copy)]
pub(super) struct Means {
    pub(super) failed: f64,
    pub(super) late: f64,
    /// The faxes that take over 10 minutes.
    pub(super) slow: f64,
    /// The mean delivery time. The 95th percentile is twice as long.
    pub(super) seconds: f64,
    pub(super) balance: f64,
    /// The time without service, if each run has an outage.
    pub(super) outage_seconds: Option<f64>,
    /// The faxes that fail in the third run, besides the usual ones.
    pub(super) failed_in_collapse: f64,
    /// The largest error of a run, as a fraction of the mean.
    pub(super) spread: f64,
    /// The position in [`ERRORS`] of the first run. Alternatives with the same one vary together.
    pub(super) phase: usize,
}

pub(super) const HEALTHY: Means = Means {
    failed: 0.0,
    late: 0.0,
    slow: 10.0,
    seconds: 60.0,
    balance: 0.9,
    outage_seconds: None,
    failed_in_collapse: 0.0,
    spread: 0.1,
    phase: 0,
};

impl Means {
    /// Returns the value of `column` in the `run`, which counts from 0.
    fn value(self, column: &str, run: usize) -> Option<f64> {
        let factor = 1.0 + self.spread * ERRORS[(run + self.phase) % ERRORS.len()];
        let count = |mean: f64| (mean * factor).round();
        let failed = count(self.failed) + if run == 2 { self.failed_in_collapse } else { 0.0 };
        let delivered = FAXES_PER_RUN - failed;
        let metric = without_weight(column).trim_start_matches("outgoing.");
        if column.starts_with("weight:") {
            let is_share = ["delivered.share", "within(10 min)"].contains(&metric);
            return Some(if is_share { FAXES_PER_RUN } else { delivered });
        }
        Some(match metric {
            "offered" => FAXES_PER_RUN,
            "delivered" => delivered,
            "delivered.share" => delivered / FAXES_PER_RUN,
            "failed" | "undelivered" => failed,
            "late" => count(self.late),
            "within(10 min)" => (delivered - count(self.slow)) / FAXES_PER_RUN,
            "delivery_time.mean" => self.seconds * factor,
            "delivery_time.p95" => 2.0 * self.seconds * factor,
            "spent.calls" => CALL_SECONDS,
            "spent.line" => self.seconds * factor - CALL_SECONDS,
            "load_balance" | "jain.carried" | "jain.pages" => 1.0 - (1.0 - self.balance) * factor,
            "rejected" | "incoming.rejected" | "internal.rejected" | "lost" | "duplicates"
            | "takeovers" => 0.0,
            "outage.count" => self.outage_seconds.and(Some(1.0))?,
            "outage.service_back_after" => self.outage_seconds? * factor,
            "outage.sent_by_peers" => count(40_000.0 / self.outage_seconds?),
            "outage.delayed" => count(self.outage_seconds? / 30.0),
            "outage.late" => count(self.outage_seconds? / 300.0),
            "outage.held" => self.outage_seconds.and(Some(count(6.0)))?,
            "outage.in_call" => self.outage_seconds.and(Some(2.0))?,
            "outage.waited_for_repair" => count(self.outage_seconds? / 900.0),
            "outage.held_undelivered" => self.outage_seconds.and(Some(0.0))?,
            "outage.during" => self.outage_seconds.and(Some(count(120.0)))?,
            "outage.undelivered" | "outage.during_undelivered" => {
                self.outage_seconds.and(Some(failed))?
            }
            "recovery_time" => self.outage_seconds? * factor / 4.0,
            _ => return None,
        })
    }
}

/// All that an answer is rendered from.
pub(super) struct MadeUpResults<'a> {
    pub(super) results: &'a StudyResults<'a>,
    pub(super) ranked: &'a RankedStudy<'a>,
    pub(super) runs: &'a StudyRuns,
}

pub(super) struct MadeUpStudy {
    analysis: Analysis,
    request: CompareRequest,
    /// By variation, and then by policy.
    means: Vec<Means>,
}

impl MadeUpStudy {
    /// Compares the `policies`, separated by commas, on the [`SITE`].
    pub(super) fn of_policies(policies: &str, means: &[Means]) -> Self {
        Self {
            analysis: Analysis::parse("office.toml", SITE, &[]).unwrap(),
            request: policies.split(',').fold(ten_runs(), CompareRequest::policy),
            means: means.to_vec(),
        }
    }

    /// Compares the [`SITE`] with a file that has the text `new`.
    pub(super) fn of_files(new: &str, means: [Means; 2]) -> Self {
        let mut analysis = Analysis::parse("old.toml", SITE, &[]).unwrap();
        let loaded = parse("new.toml", new, &Overrides::default()).unwrap();
        analysis.files.push(ComparedFile { name: "new.toml".to_owned(), loaded });
        Self { analysis, request: ten_runs(), means: means.to_vec() }
    }

    pub(super) fn vary(self, values: &str) -> Self {
        Self { request: self.request.vary(values), ..self }
    }

    pub(super) fn metric(self, name: &str) -> Self {
        Self { request: self.request.metric(name), ..self }
    }

    pub(super) fn gate(mut self) -> Self {
        self.request.question = Question::Gate;
        self
    }

    pub(super) fn after_warm_up(self) -> Self {
        Self { analysis: Analysis::parse("office.toml", SITE, &["warm-up=1h"]).unwrap(), ..self }
    }

    /// Makes it one run, in this many `batches`.
    pub(super) fn in_batches(mut self, batches: u32) -> Self {
        self.request.replications = Some(1);
        self.request.batches = Some(batches);
        self
    }

    /// Pools and ranks the runs as `faxsim compare` does, and passes the results to `render`.
    pub(super) fn render(&self, render: fn(&mut MadeUpResults<'_>) -> String) -> String {
        let mut study = self.analysis.define_study(&self.request).unwrap();
        self.analysis.open_study(&mut study).unwrap();
        // Alternatives that simulate the same would share their runs.
        let mut comparison = study.comparison().clone();
        assert_eq!(self.means.len(), comparison.cases.len());
        comparison.cases = (0..self.means.len()).map(|case| case.to_string()).collect();
        let runs = StudyRuns::new(self.analysis.store.log.clone(), &comparison, &study.design.plan);
        let cases = &comparison.cases;
        let batches = study.design.plan.batches;
        for (case, means) in cases.iter().zip(&self.means) {
            for replication in 1..=study.stopping.most {
                let mut rows = Vec::<RunRow>::new();
                for run in (replication - 1) * batches..replication * batches {
                    rows.push(
                        runs.columns().iter().map(|name| means.value(name, run as usize)).collect(),
                    );
                }
                let run = Measured { value: rows, is_exact: false };
                runs.log.lock().append(case, replication.into(), &run, false).unwrap();
            }
        }
        // The log has every run, so none is made.
        let results = study.run(&self.analysis.store, &runs).unwrap();
        let mut ranked = results.rank_for_reports(&runs, Some(&study.design)).unwrap();
        ranked.context.is_gate = self.request.question == Question::Gate;
        render(&mut MadeUpResults { results: &results, ranked: &ranked, runs: &runs })
    }
}

fn ten_runs() -> CompareRequest {
    CompareRequest::default().replications(ERRORS.len() as u32)
}
