//! No job is over and forgotten before its client knows how it ended, unless its document was lost with a
//! storage.

use super::Run;
use super::kept::may_lose;

pub(super) fn broken(run: &Run<'_>) -> Option<String> {
    (run.observer().never_told && !may_lose(run))
        .then(|| "a job ended and was discarded, but its client never got a result".to_owned())
}
