//! Reads the load of each server from a study's journal, which holds every metric of every run.

use std::io::Write;

use super::chart_data::key_cells;
use super::journal::Journal;
use crate::experiment::design::WorkUnit;
use crate::record::alternatives::Alternative;
use crate::record::load_balance::{AlternativeLoad, ServerLoad};
use crate::record::study::StudyPlan;

const HEADER: &str = "variation,policy,server,line_utilisation,faxes,for_peers";

const CARRIED_SHARE: &str = ".carried_share";
const SERVER_METRICS: [&str; 6] =
    [".lines_busy.share", ".sent", ".received", ".helped", ".waiting.mean", CARRIED_SHARE];

/// All takeovers, and then those after which the helper sends the fax.
const TAKEOVER_METRICS: [&str; 4] =
    ["takeovers", "takeovers.line", "takeovers.modem", "takeovers.cost"];

/// The load is not split if less than this fraction of the takeovers can have led to a call: the others
/// were for disk space, or their helper refused them or could not send.
const MIN_SENT_FRACTION: f64 = 0.9;

/// Returns the means in `variations`, or else in the first one. A journal has only the servers of each file's
/// first variation. Returns `None` for a single server, and for a journal without their metrics.
pub(super) fn read(
    plan: &StudyPlan,
    journal: &mut Journal,
    replications: &[u32],
    variations: &[usize],
) -> Option<Vec<AlternativeLoad>> {
    let recorded = journal.files().first()?.1.metrics.clone();
    let names: Vec<_> =
        recorded.iter().filter_map(|name| name.strip_suffix(CARRIED_SHARE)).collect();
    let mut means =
        |variation: usize| mean_loads(journal, plan, &names, variation, replications[variation]);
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
    let mut columns = TAKEOVER_METRICS.map(|metric| Some(metric.to_owned())).to_vec();
    for server in names {
        columns.extend(SERVER_METRICS.map(|metric| Some(format!("{server}{metric}"))));
    }
    let mut means = vec![vec![None; columns.len()]; plan.policies.len()];
    let runs = f64::from(replications) * f64::from(plan.batches);
    for replication in 1..=replications {
        let unit = WorkUnit { variation: variation as u32, replication };
        let rows = journal.named_values(unit, &columns).ok()?;
        for (policy, row) in (0..plan.policies.len()).cycle().zip(rows) {
            let shares = by_server(&row).iter().filter_map(|[.., share]| *share);
            if shares.reduce(|sum, share| sum + share).is_some_and(|sum| sum < 1.0 - 1e-6) {
                return None;
            }
            for (mean, value) in means[policy].iter_mut().zip(row) {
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
    row[TAKEOVER_METRICS.len()..].as_chunks().0
}

/// Returns whether the takeovers in these `means` stand for the faxes that servers sent for their peers.
fn are_takeovers_sent(means: &[Option<f64>]) -> bool {
    let for_sending: f64 = means[1..TAKEOVER_METRICS.len()].iter().flatten().sum();
    let is_most_of =
        |part: f64, all: Option<f64>| all.is_some_and(|all| part >= MIN_SENT_FRACTION * all);
    let mut servers = by_server(means).iter();
    is_most_of(for_sending, means[0])
        && servers.all(|&[_, sent, _, helped, ..]| sent.is_none_or(|sent| is_most_of(sent, helped)))
}

fn server_loads(names: &[&str], means: &[Option<f64>]) -> Vec<ServerLoad> {
    let is_split = are_takeovers_sent(means);
    let mut loads = Vec::new();
    for (&name, values) in names.iter().zip(by_server(means)) {
        let [Some(line_utilisation), Some(sent), Some(received), helped, own_queue, _] = *values
        else {
            continue;
        };
        // Servers that share a queue have no faxes of their own.
        let for_peers = match helped {
            Some(helped) if is_split && own_queue.is_some() => Some(helped.min(sent)),
            _ => None,
        };
        loads.push(ServerLoad {
            name: name.to_owned(),
            line_utilisation,
            faxes: sent + received,
            for_peers,
        });
    }
    loads
}

pub(super) fn write_csv(
    plan: &StudyPlan,
    loads: &[AlternativeLoad],
    out: impl Write,
) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(HEADER.split(','))?;
    for AlternativeLoad { alternative, servers } in loads {
        let keys = key_cells(plan, *alternative);
        for ServerLoad { name, line_utilisation, faxes, for_peers } in servers {
            let for_peers = for_peers.map(|faxes| format!("{faxes:.3}")).unwrap_or_default();
            let values = [format!("{line_utilisation:.6}"), format!("{faxes:.3}"), for_peers];
            out.write_record(keys.iter().chain([name]).chain(&values))?;
        }
    }
    Ok(out.flush()?)
}
