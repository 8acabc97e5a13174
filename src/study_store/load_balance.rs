//! Reads the load of each server from a study's journal, which holds every metric of every run.

use std::io::Write;
use std::path::Path;

use super::journal::Journal;
use crate::experiment::design::WorkUnit;
use crate::record::load_balance::{Load, ServerLoad, StudyLoad};
use crate::record::study::{StudyMetric, StudyPlan};
use crate::report::csv::text_cell;

pub(super) const HEADER: &str = "variation,rules,server,line_utilisation,faxes";

const METRICS: [&str; 4] = [".lines_busy.share", ".sent", ".received", ".carried_share"];

/// Returns the means in `variation`, or else in the first one. A journal has only the servers of the
/// first variation. Returns `None` for a single server, and for a journal without their metrics.
pub(super) fn read(
    folder: &Path,
    plan: &StudyPlan,
    journal: &Journal,
    replications: &[u32],
    variation: usize,
) -> Option<StudyLoad> {
    let recorded = &journal.files().first()?.2.metrics;
    let names: Vec<_> = recorded.iter().filter_map(|it| it.strip_suffix(METRICS[3])).collect();
    let mut metrics = Vec::new();
    for name in names.iter().flat_map(|server| METRICS.map(|metric| format!("{server}{metric}"))) {
        metrics.push(StudyMetric { name, unit: "1", better: None, exact: None });
    }
    let mut journal = Journal::read(folder, &StudyPlan { metrics, ..plan.clone() }, &[]).ok()?;
    let mut means = |variation: usize| {
        let servers = mean_loads(&mut journal, plan, &names, variation, replications[variation])?;
        Some(StudyLoad { variation, servers })
    };
    means(variation).or_else(|| means(0)).filter(|load| load.servers.len() > 1)
}

/// Returns `None` if the variation has servers besides `names`.
fn mean_loads(
    journal: &mut Journal,
    plan: &StudyPlan,
    names: &[&str],
    variation: usize,
    replications: u32,
) -> Option<Vec<ServerLoad>> {
    let by_policy = vec![Load::default(); plan.rules.len()];
    let mut servers: Vec<_> = names
        .iter()
        .map(|&name| (ServerLoad { name: name.to_owned(), by_policy: by_policy.clone() }, false))
        .collect();
    let runs = f64::from(replications) * f64::from(plan.batches);
    for replication in 1..=replications {
        let rows = journal.outcome(WorkUnit { variation: variation as u32, replication }).ok()?;
        for (policy, row) in (0..plan.rules.len()).cycle().zip(rows) {
            let shares = row.chunks(METRICS.len()).filter_map(|values| values[3]);
            if shares.reduce(|sum, share| sum + share).is_some_and(|sum| sum < 1.0 - 1e-6) {
                return None;
            }
            for ((server, exists), values) in servers.iter_mut().zip(row.chunks(METRICS.len())) {
                let [Some(utilisation), Some(sent), Some(received), _] = *values else { continue };
                server.by_policy[policy].line_utilisation += utilisation / runs;
                server.by_policy[policy].faxes += (sent + received) / runs;
                *exists = true;
            }
        }
    }
    Some(servers.into_iter().filter_map(|(server, exists)| exists.then_some(server)).collect())
}

pub(super) fn write_csv(plan: &StudyPlan, load: &StudyLoad, out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(HEADER.split(','))?;
    let variation = text_cell(&plan.variations[load.variation].name);
    for (policy, rules) in plan.rules.iter().enumerate() {
        for ServerLoad { name, by_policy } in &load.servers {
            let Load { line_utilisation, faxes } = by_policy[policy];
            let values = [format!("{line_utilisation:.6}"), format!("{faxes:.3}")];
            out.write_record([&variation, rules, name].into_iter().chain(&values))?;
        }
    }
    Ok(out.flush()?)
}
