//! Executes the runs of `faxsim failover` and keeps them in a study's journal. Each case is a
//! variation of that study.

use std::num::NonZeroUsize;

use crate::cli::exit::{Exit, Failure};
use crate::cli::interrupts;
use crate::cli::study::{RepeatUnit, RunBatch, StudyDir, check_revisions};
use crate::experiment::design::WorkUnit;
use crate::experiment::evaluation::RunSource;
use crate::experiment::failover::{FailoverDesign, RunValues};
use crate::ordering::StableSort as _;
use crate::record::study::{ReplicationValues, StudyPlan};
use crate::study_store::journal::Journal;
use crate::study_store::shard::Shard;

/// The finished runs, and the means to add more.
pub(super) struct RunStore<'a> {
    design: &'a FailoverDesign<'a>,
    plan: &'a StudyPlan,
    /// The names of a run's values.
    names: Vec<String>,
    dir: &'a StudyDir,
    journal: Journal,
    shard: Option<Shard>,
    jobs: Option<NonZeroUsize>,
    /// Whether the runs are from the current model, so that new ones can be combined with them.
    is_current: bool,
}

fn unit_of(&(case, replication): &(usize, u32)) -> WorkUnit {
    WorkUnit { variation: case as u32, replication }
}

/// Returns the outcome of `unit`, or `None` if it is interrupted.
fn simulate(
    design: &FailoverDesign<'_>,
    WorkUnit { variation, replication }: WorkUnit,
    should_continue: &mut dyn FnMut() -> bool,
) -> Option<ReplicationValues> {
    let values = design.run((variation as usize, replication), should_continue);
    Some(vec![interrupts::finished(values)?])
}

impl<'a> RunStore<'a> {
    /// Reads the runs that `dir` holds already.
    pub(super) fn new(
        design: &'a FailoverDesign<'a>,
        plan: &'a StudyPlan,
        dir: &'a StudyDir,
        shard: Option<Shard>,
        jobs: Option<NonZeroUsize>,
    ) -> Result<Self, Failure> {
        let names: Vec<_> = plan.metrics.iter().map(|metric| metric.name.clone()).collect();
        let journal = Journal::read(dir.path(), plan, &names)?;
        let mut store = Self { design, plan, names, dir, journal, shard, jobs, is_current: true };
        store.is_current = store.check_model(false)?;
        Ok(store)
    }

    /// Returns whether the runs are from the current model, which they must be if `is_adding`.
    fn check_model(&mut self, is_adding: bool) -> Result<bool, Failure> {
        let design = self.design;
        let repeat: RepeatUnit<'_> =
            &|unit, _, should_continue| simulate(design, unit, should_continue);
        check_revisions(&mut self.journal, self.dir.path(), is_adding, Some(repeat), self.jobs)
    }

    fn missing(&self, runs: &[(usize, u32)]) -> Vec<WorkUnit> {
        runs.iter().map(unit_of).filter(|unit| !self.journal.contains(*unit)).collect()
    }

    pub(super) fn revision(&self) -> u32 {
        self.journal.revision()
    }

    /// Fails if any of `runs` is missing.
    pub(super) fn require(&self, runs: &[(usize, u32)]) -> Result<(), Failure> {
        match self.missing(runs).len() {
            0 => Ok(()),
            count => {
                let message =
                    format!("{count} of {} runs are missing; rerun the shards", runs.len());
                Err(Failure::new(Exit::Undecided, message))
            }
        }
    }

    /// Executes those of `runs` that are missing. `purpose` is shown on the progress bar.
    pub(super) fn run_missing(
        &mut self,
        purpose: &str,
        runs: &[(usize, u32)],
    ) -> Result<(), Failure> {
        if self.missing(runs).is_empty() {
            return Ok(());
        }
        if !self.journal.is_writable() {
            let (folder, names) = (self.dir.path(), &self.names);
            self.journal = Journal::open(folder, self.plan, names, names, self.shard)?;
            self.check_model(true)?;
            self.dir.write_pending_manifest()?;
        }
        let mut runs = runs.to_vec();
        runs.stable_sort_by_key(|&run| self.design.execution_rank(run));
        let units: Vec<_> = runs.iter().map(unit_of).collect();
        let batch = RunBatch {
            units: &units,
            noun: "runs",
            status: purpose,
            dir: self.dir,
            jobs: self.jobs,
        };
        let design = self.design;
        batch.run(&mut self.journal, &|unit, should_continue| {
            simulate(design, unit, should_continue)
        })
    }
}

impl RunSource<(usize, u32), RunValues, Failure> for RunStore<'_> {
    fn prepare(&mut self, purpose: &str, runs: &[(usize, u32)]) -> Result<(), Failure> {
        self.run_missing(purpose, runs)
    }

    fn fetch(&mut self, purpose: &str, runs: &[(usize, u32)]) -> Result<Vec<RunValues>, Failure> {
        self.run_missing(purpose, runs)?;
        runs.iter().map(|run| Ok(self.journal.outcome(unit_of(run))?.concat())).collect()
    }

    fn offers(&self, run: &(usize, u32)) -> bool {
        self.is_current || self.journal.contains(unit_of(run))
    }
}
