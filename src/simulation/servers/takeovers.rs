//! Reports who takes over a fax, and why. A protocol knows only which part it lacks, so the reason comes
//! from the true state of the server.

use crate::base::ids::{JobId, Part as FailingPart, ServerId};
use crate::base::units::Time;
use crate::protocol::{Medium, Part};
use crate::record::events::Annotation;
use crate::record::takeovers::{TakeoverKind, TakeoverReason};
use crate::simulation::Core;

/// Reports that `to` has got `job` from `from`, which has lacked `shortage` since it was `requested_at`.
pub(crate) fn report_handover(
    run: &mut Core<'_, '_>,
    job: JobId,
    [from, to]: [ServerId; 2],
    (requested_at, shortage): (Time, Option<Part>),
    medium: Medium,
) {
    let has_failed = |part| run.outages.was_impaired_since(part, requested_at);
    let mut trunks = run.context.scenario.trunks_of(from).map(FailingPart::Trunk).peekable();
    let reason = match shortage {
        Some(Part::Disk) if has_failed(FailingPart::Disk(from)) => TakeoverReason::DiskDown,
        Some(Part::Modem | Part::Line) if has_failed(FailingPart::Modem(from)) => {
            TakeoverReason::ModemDown
        }
        // A server that passes its work on for a drain asks as if it lacked one of these.
        Some(Part::Disk | Part::Modem) if run.servers[from].lifecycle.is_draining() => {
            TakeoverReason::Drained
        }
        Some(Part::Disk) => TakeoverReason::DiskFull,
        Some(Part::Imaging) => TakeoverReason::Rendering,
        Some(_)
            if trunks.peek().is_some() && trunks.all(has_failed)
                || run.telephony.trunks().cut_off_by(from).is_some() =>
        {
            TakeoverReason::TrunkDown
        }
        Some(_) if run.outages.failed_lines(from).is_some() => TakeoverReason::LinesDown,
        Some(Part::Modem) => TakeoverReason::ModemDown,
        Some(Part::Line) => TakeoverReason::LinesBusy,
        None => TakeoverReason::HigherCost,
    };
    let kind = TakeoverKind { from, to, reason, is_over_pstn: medium == Medium::Pstn };
    run.faxes.get_mut(job).taken_by = Some(to);
    run.annotate(job, Annotation::TookOver(job, kind));
}

/// Reports that `to` has made `job` its own, unless it was working on that fax already.
pub(crate) fn report_adoption(run: &mut Core<'_, '_>, job: JobId, to: ServerId) {
    let fax = run.faxes.get(job);
    let from = fax.attribution.server;
    if from == to {
        return;
    }
    let reason = if run.servers[from].lifecycle.is_draining() {
        TakeoverReason::Drained
    } else if !run.servers[from].is_responsive() {
        TakeoverReason::ServerDown
    } else if run.outages.was_impaired_since(FailingPart::Disk(from), fax.arrived) {
        TakeoverReason::DiskDown
    } else {
        TakeoverReason::Unreachable
    };
    run.faxes.get_mut(job).taken_by = Some(to);
    run.annotate(
        job,
        Annotation::TookOver(job, TakeoverKind { from, to, reason, is_over_pstn: false }),
    );
}
