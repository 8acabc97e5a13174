//! Decides which runs of earlier commands may be used, and counts them.
//!
//! A run is certain to be right only if this build made it without a node. A protocol that a user has
//! compiled in is the likeliest code to have changed, so its runs of other builds are refused. Of any
//! other runs, a sample is repeated.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::study_store::builds::Build;
use crate::base::ordering::CompactMap;
use crate::base::words::by_count;
use crate::node::systems;
use crate::scenario::Scenario;

/// The code that a run exercises. A sample has some runs of every subject.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RunSubject {
    policy: &'static str,
    /// The kinds of parts that fail.
    failures: BTreeSet<&'static str>,
    /// The policy, if a node implements it.
    node: Option<&'static str>,
    /// The policy, if a user has compiled it in.
    custom_protocol: Option<&'static str>,
}

impl RunSubject {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let policy = scenario.configured_policy();
        let is_custom = systems::added().iter().any(|entry| entry.name() == policy.name());
        Self {
            policy: scenario.policy,
            failures: scenario.active_faults().map(|fault| fault.part.noun()).collect(),
            node: policy.program().map(|_| policy.name()),
            custom_protocol: is_custom.then(|| policy.name()),
        }
    }
}

/// The saved runs that one sample stands for.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct SampleGroup {
    subject: RunSubject,
    build: Build,
    /// The file, if the runs have a node. Its code may differ between the machines of a study.
    node_file: Option<PathBuf>,
}

/// A saved run that is to be used.
pub(super) struct SavedRun<'r> {
    pub(super) subject: &'r RunSubject,
    pub(super) build: Build,
    pub(super) file: &'r Path,
}

impl SavedRun<'_> {
    /// Returns the error for a repetition with other results.
    pub(super) fn difference_error(&self) -> AnalysisError {
        let cause = match (self.subject.node, self.build.is_current()) {
            (Some(node), true) => format!("the node `{node}` or a file that it uses has changed"),
            (Some(node), false) => format!("faxsim or the node `{node}` has changed"),
            (None, _) => "another build of faxsim made them".to_owned(),
        };
        self.refusal(&format!("that now give other results: {cause}"))
    }

    fn refusal(&self, description: &str) -> AnalysisError {
        invalid(format_args!(
            "{} has runs {description}; repeat the command that made them with --force, delete that \
             file, or choose another folder",
            self.file.display()
        ))
    }
}

/// What a command has done with saved runs.
#[derive(Default)]
pub(super) struct SavedRuns {
    /// Whether this process runs a shard. Samples of every other shard's file would outweigh its own work.
    pub(super) is_shard: bool,
    /// The number of runs of each group so far.
    group_sizes: CompactMap<SampleGroup, usize>,
    pub(super) used: usize,
    pub(super) repeated: usize,
    pub(super) has_discarded: bool,
}

/// Returns whether a run of `build` may need a check, whatever its subject.
pub(super) fn may_be_outdated(build: Build) -> bool {
    !build.is_current() || systems::has_programs()
}

impl SavedRuns {
    /// Returns the indices of those of `runs` that must be repeated. Each run is passed here once, and
    /// those of one case are neighbours. Fails if no sample could justify their use.
    pub(super) fn choose_sample(
        &mut self,
        runs: &[SavedRun<'_>],
    ) -> Result<Vec<usize>, AnalysisError> {
        let mut groups = CompactMap::<SampleGroup, Vec<usize>>::new();
        for (index, run @ SavedRun { subject, build, file }) in runs.iter().enumerate() {
            if build.is_current() && subject.node.is_none() {
                continue;
            }
            if let Some(name) = subject.custom_protocol
                && !build.is_current()
            {
                return Err(run.refusal(&format!("of `{name}` from another build of this program")));
            }
            let node_file = (subject.node.is_some() && !self.is_shard).then(|| file.to_path_buf());
            let group = SampleGroup { subject: (*subject).clone(), build: *build, node_file };
            groups.entry(group).or_default().push(index);
        }
        let mut sample = Vec::new();
        for (group, members) in groups {
            let size = self.group_sizes.entry(group).or_default();
            let count = sample_size(*size + members.len()) - sample_size(*size);
            *size += members.len();
            sample.extend(evenly_spaced(&members, count));
        }
        Ok(sample)
    }

    /// Returns the line on standard error, unless the folder had no runs for the command.
    pub(super) fn summary(&self) -> Option<String> {
        let mut line = describe_used_runs(self.used);
        if self.repeated > 0 {
            line = format!("{line}; a sample of {} gave the same results again", self.repeated);
        }
        if self.has_discarded {
            line.push_str("; --force has discarded those that may be outdated");
        }
        (self.used > 0 || self.has_discarded).then_some(line)
    }
}

/// Returns the start of the note on the saved runs that a command has used.
pub fn describe_used_runs(count: usize) -> String {
    format!("used {count} saved {}", by_count(count, "run", "runs"))
}

/// Returns the number of repetitions for a group of `runs`: one more each time that they double. Changed
/// code shifts the times in nearly every run that reaches it, so more would add little.
const fn sample_size(runs: usize) -> usize {
    runs.bit_width() as usize
}

/// Returns up to `count` of `items`. If these are two or more, they include the first and the last.
fn evenly_spaced<T: Copy>(items: &[T], count: usize) -> Vec<T> {
    if items.len() <= count {
        return items.to_vec();
    }
    let gaps = count.saturating_sub(1).max(1);
    (0..count).map(|step| items[(step * (items.len() - 1)).div_ceil(gaps)]).collect()
}
