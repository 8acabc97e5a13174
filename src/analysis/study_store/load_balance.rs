//! Reads the load of each server from a study's saved runs.

use super::study_runs::StudyRuns;
use crate::analysis::experiment::design::WorkUnit;
use crate::record::alternatives::Alternative;
use crate::record::load_balance::{AlternativeLoad, ServerLoad};
use crate::record::study::StudyPlan;

const CARRIED_SHARE: &str = ".carried_share";
const SERVER_METRICS: [&str; 5] =
    [".lines_busy.share", ".sent", ".received", ".sent_for_peers", CARRIED_SHARE];

/// Returns the names of the servers whose metrics the `saved` runs have.
pub(super) fn server_names(saved: &StudyRuns) -> Vec<String> {
    saved
        .columns()
        .iter()
        .filter_map(|name| name.strip_suffix(CARRIED_SHARE))
        .map(str::to_owned)
        .collect()
}

/// Returns the means in `variations`, or else in the first one, which is all that older runs may have.
/// Returns `None` for a single server, and for runs without their metrics.
pub(super) fn read(
    plan: &StudyPlan,
    saved: &StudyRuns,
    replications: &[u32],
    variations: &[usize],
) -> Option<Vec<AlternativeLoad>> {
    let names = server_names(saved);
    let means =
        |variation: usize| mean_loads(saved, plan, &names, variation, replications[variation]);
    let loads: Vec<_> = variations.iter().copied().filter_map(means).flatten().collect();
    let loads = if loads.is_empty() { means(0)? } else { loads };
    loads.iter().any(|load| load.servers.len() > 1).then_some(loads)
}

/// Returns `None` if the variation has servers besides `names`.
fn mean_loads(
    saved: &StudyRuns,
    plan: &StudyPlan,
    names: &[String],
    variation: usize,
    replications: u32,
) -> Option<Vec<AlternativeLoad>> {
    let mut columns = Vec::new();
    for server in names {
        columns.extend(SERVER_METRICS.map(|metric| Some(format!("{server}{metric}"))));
    }
    let mut means = vec![vec![None; columns.len()]; plan.policies.len()];
    let runs = f64::from(replications) * f64::from(plan.batches);
    for replication in 1..=replications {
        let unit = WorkUnit { variation: variation as u32, replication };
        let rows = saved.named_values(unit, &columns).ok()?;
        for (policy, row) in (0..plan.policies.len()).cycle().zip(rows) {
            let shares = by_server(&row).iter().filter_map(|[.., share]| *share);
            if shares.reduce(|sum, share| sum + share).is_some_and(|sum| sum < 1.0 - 1e-6) {
                return None;
            }
            for (mean, value) in means[policy].iter_mut().zip(row.numbers) {
                if let Some(value) = value {
                    *mean.get_or_insert(0.0) += value / runs;
                }
            }
        }
    }
    let loads = means.iter().enumerate().map(|(policy, means)| AlternativeLoad {
        alternative: Alternative { variation, policy },
        servers: server_loads(names, means),
    });
    Some(loads.collect())
}

/// Returns the values of the [`SERVER_METRICS`] for each server.
fn by_server(row: &[Option<f64>]) -> &[[Option<f64>; SERVER_METRICS.len()]] {
    row.as_chunks().0
}

fn server_loads(names: &[String], means: &[Option<f64>]) -> Vec<ServerLoad> {
    let mut loads = Vec::new();
    for (name, values) in names.iter().zip(by_server(means)) {
        let [Some(line_utilisation), Some(sent), Some(received), for_peers, _] = *values else {
            continue;
        };
        loads.push(ServerLoad {
            name: name.clone(),
            line_utilisation,
            faxes: sent + received,
            for_peers,
        });
    }
    loads
}
