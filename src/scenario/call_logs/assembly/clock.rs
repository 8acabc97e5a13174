//! Finds out whether times without a zone are local or in UTC, from the Unix times in identifiers.

use super::leg::Leg;
use super::table::CdrTable;
use crate::scenario::call_logs::reading::tolerated_count;
use crate::scenario::call_logs::{CallLog, ReadOptions};

impl CallLog {
    /// Marks the log as UTC if the calls of `table` are, or warns if `options` shift times that are
    /// already local.
    pub(crate) fn check_clock(&mut self, table: &CdrTable, options: &ReadOptions) {
        let has_unix_time =
            |call: &&Leg| table.layout_of(call).columns.iter().any(|column| column.has_unix_time);
        let calls: Vec<_> = table.legs.iter().filter(has_unix_time).collect();
        let (utc_calls, local): (Vec<&Leg>, Vec<&Leg>) = calls
            .iter()
            .filter(|call| call.implied_utc_offset.is_some())
            .partition(|call| call.implied_utc_offset == Some(0));
        // An unrelated number sometimes implies an offset by chance.
        if (utc_calls.len() + local.len()) * 2 <= calls.len() {
            return;
        }
        let is_utc = local.len() <= tolerated_count(calls.len());
        let Some(zone) = options.site_time_zone() else {
            self.capabilities.is_utc |= is_utc;
            return;
        };
        let shifted = local.iter().find(|call| zone.local_time(call.start) != call.start);
        if !is_utc && let Some(first) = shifted {
            let warning = format!(
                "`time-zone` shifts the times a second time, because they are already local, as the \
                 identifiers of {} of {} calls show, first in {}:{}; leave it out",
                local.len(),
                calls.len(),
                self.files[first.file as usize],
                first.line
            );
            self.reading_mut().warnings.push(warning);
        }
    }
}
