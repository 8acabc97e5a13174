//! Reads the load of each server from a study's journal, which holds every metric of every run.

use std::io::Write;
use std::path::Path;

use super::journal::Journal;
use crate::experiment::design::WorkUnit;
use crate::record::alternatives::Alternative;
use crate::record::load_balance::{AlternativeLoad, ServerLoad};
use crate::record::study::{StudyMetric, StudyPlan};
use crate::report::csv::text_cell;

const HEADER: &str = "variation,rules,server,line_utilisation,faxes";

const METRICS: [&str; 4] = [".lines_busy.share", ".sent", ".received", ".carried_share"];

/// Returns the means in `variations`, or else in the first one. A journal has only the servers of each file's
/// first variation. Returns `None` for a single server, and for a journal without their metrics.
pub(super) fn read(
    folder: &Path,
    plan: &StudyPlan,
    journal: &Journal,
    replications: &[u32],
    variations: &[usize],
) -> Option<Vec<AlternativeLoad>> {
    let recorded = &journal.files().first()?.2.metrics;
    let names: Vec<_> = recorded.iter().filter_map(|it| it.strip_suffix(METRICS[3])).collect();
    let mut metrics = Vec::new();
    for name in names.iter().flat_map(|server| METRICS.map(|metric| format!("{server}{metric}"))) {
        metrics.push(StudyMetric { name, unit: "1", better: None, exact: None });
    }
    let mut journal = Journal::read(folder, &StudyPlan { metrics, ..plan.clone() }, &[]).ok()?;
    let mut means = |variation: usize| {
        mean_loads(&mut journal, plan, &names, variation, replications[variation])
    };
    let loads: Vec<_> = variations.iter().copied().filter_map(&mut means).flatten().collect();
    let loads = if loads.is_empty() { means(0)? } else { loads };
    loads.iter().any(|load| load.servers.len() > 1).then_some(loads)
}

/// Returns `None` if the variation has servers besides `names`.
fn mean_loads(
    journal: &mut Journal,
    plan: &StudyPlan,
    names: &[&str],
    variation: usize,
    replications: u32,
) -> Option<Vec<AlternativeLoad>> {
    let mut by_policy = vec![vec![None; names.len()]; plan.rules.len()];
    let runs = f64::from(replications) * f64::from(plan.batches);
    for replication in 1..=replications {
        let rows = journal.outcome(WorkUnit { variation: variation as u32, replication }).ok()?;
        for (policy, row) in (0..plan.rules.len()).cycle().zip(rows) {
            let shares = row.chunks(METRICS.len()).filter_map(|values| values[3]);
            if shares.reduce(|sum, share| sum + share).is_some_and(|sum| sum < 1.0 - 1e-6) {
                return None;
            }
            for ((server, &name), values) in
                by_policy[policy].iter_mut().zip(names).zip(row.chunks(METRICS.len()))
            {
                let [Some(utilisation), Some(sent), Some(received), _] = *values else { continue };
                let server = server.get_or_insert_with(|| ServerLoad {
                    name: name.to_owned(),
                    ..ServerLoad::default()
                });
                server.line_utilisation += utilisation / runs;
                server.faxes += (sent + received) / runs;
            }
        }
    }
    let loads = by_policy.into_iter().enumerate().map(|(policy, servers)| AlternativeLoad {
        alternative: Alternative { variation, policy },
        servers: servers.into_iter().flatten().collect(),
    });
    Some(loads.collect())
}

pub(super) fn write_csv(
    plan: &StudyPlan,
    loads: &[AlternativeLoad],
    out: impl Write,
) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(HEADER.split(','))?;
    for AlternativeLoad { alternative, servers } in loads {
        let variation = text_cell(&plan.variations[alternative.variation].name);
        let rules = &plan.policy(alternative.variation, alternative.policy).to_owned();
        for ServerLoad { name, line_utilisation, faxes } in servers {
            let values = [format!("{line_utilisation:.6}"), format!("{faxes:.3}")];
            out.write_record([&variation, rules, name].into_iter().chain(&values))?;
        }
    }
    Ok(out.flush()?)
}
