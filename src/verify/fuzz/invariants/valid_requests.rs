//! Invariant: no server calls a remote fax machine to send a document that the server does not
//! have.

use super::ObservedRun;
use crate::simulation::JobFacts;

pub(super) fn find_violation(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let server = run.calls_without_document(job.id)?;
    Some(format!("{} sends job {}, which it doesn't have", run.name_of(server), job.id.0))
}
