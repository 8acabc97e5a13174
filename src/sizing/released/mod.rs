//! Reads the folders of `plan` and `failover` up to model revision 6, which hold runs but no
//! [answer](crate::study_store::answers). To find those runs, it asks for the cases, values and keys
//! of their time. It never simulates, and gains no further revision.
//!
//! Where today's code still does what a release did, this module calls it. Before you change such a
//! rule, copy it here; the folders in `tests/stored` show a change that was missed.
//! Their keys hash the scenario's `Debug` output, so a new scenario key must not appear there unless
//! it is set.

mod criteria;
mod failover;
mod peaks;
mod plan;
mod proposal;
mod remedies;
mod saved_runs;
mod times;

pub(crate) use self::failover::failover_design;
pub(crate) use self::plan::ReleasedRequirements;
pub(crate) use self::proposal::SavedProposal;
pub(crate) use self::saved_runs::{SavedRuns, Unanswered};

/// Returns whether this module reads the runs of a model `revision`. Later ones only have their saved
/// answers.
pub(crate) fn reads(revision: Option<u32>) -> bool {
    revision <= Some(6)
}

/// The rules by which a release chose its cases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CaseRules {
    Revision4,
    Revision5,
    Revision6,
}

impl CaseRules {
    const fn of(revision: Option<u32>) -> Self {
        match revision {
            Some(..=4) => Self::Revision4,
            // A study that states no revision may have been extended by revision 5.
            None | Some(5) => Self::Revision5,
            Some(_) => Self::Revision6,
        }
    }

    /// Returns the sentence on the questions that saved runs with these rules cannot answer.
    fn caveat(self) -> Option<String> {
        let sentence = "The saved runs are from an earlier model. They do not test the default target \
            `incoming.within(1 h) >= 95 %` or every peak hour, do not follow faxes beyond the end of a \
            run, and give each run the same weight in mean times. Their routes and clients never leave a \
            failed LAN or bridge. To simulate again, repeat their command with --force.";
        (self != Self::Revision6).then(|| sentence.to_owned())
    }
}
