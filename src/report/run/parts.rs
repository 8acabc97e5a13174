//! The load of the servers and trunks in a run.

use super::RunMetrics;
use crate::base::ordering::StableSort as _;
use crate::record::Record;
use crate::report::model::{Cell, Table};

/// Returns at most `limit` rows. Of more parts, it keeps the busiest trunk, and the busiest and the least busy servers.
pub(super) fn table(record: &Record, metrics: &RunMetrics, limit: usize) -> Table {
    let mut servers = Vec::new();
    let has_callers = metrics.is_positive("incoming.offered");
    let server_count = record.servers.iter().filter(|server| server.lines > 0).count();
    for server in record.servers.iter().filter(|server| server.lines > 0) {
        let utilisation = server.lines_busy_mean / f64::from(server.lines);
        let count_if =
            |applies: bool, count: u64| if applies { count.into() } else { Cell::default() };
        let cells = vec![
            server.name.as_str().into(),
            u64::from(server.lines).into(),
            Cell::gauge(utilisation),
            server.sent.into(),
            count_if(server_count > 1, server.sent_for_peers),
            count_if(has_callers, server.received),
            count_if(has_callers, server.not_answered),
        ];
        servers.push(PartRow { utilisation, cells });
    }
    let mut trunks = Vec::new();
    for trunk in &record.trunks {
        let utilisation = trunk.busy_mean / f64::from(trunk.channels.max(1));
        let mut cells = vec![
            trunk.name.as_str().into(),
            u64::from(trunk.channels).into(),
            Cell::gauge(utilisation),
        ];
        cells.resize(6, Cell::default());
        cells.push(if has_callers { trunk.blocked_callers.into() } else { Cell::default() });
        trunks.push(PartRow { utilisation, cells });
    }
    let part_count = servers.len() + trunks.len();
    keep_extremes(&mut trunks, limit.saturating_sub(servers.len()).max(1));
    keep_extremes(&mut servers, limit - trunks.len());

    let part = if trunks.is_empty() { "server" } else { "part" };
    let mut table =
        Table::new([part, "lines", "utilisation", "sent", "for peers", "received", "missed calls"]);
    for row in servers.into_iter().chain(trunks) {
        table.push(row.cells);
    }
    if server_count > 1 {
        table.notes.push(format!("load balance {} (1 is even)", metrics.cell("load_balance").text));
    }
    table.note_hidden_rows(part_count - table.row_count());
    table
}

struct PartRow {
    utilisation: f64,
    cells: Vec<Cell>,
}

/// Keeps `count` of the `rows`: the busiest, and the least busy if there is room for two.
fn keep_extremes(rows: &mut Vec<PartRow>, count: usize) {
    if rows.len() > count {
        rows.stable_sort_by(|first, second| second.utilisation.total_cmp(&first.utilisation));
        let least_busy = usize::from(count > 1);
        rows.drain(count - least_busy..rows.len() - least_busy);
    }
}
