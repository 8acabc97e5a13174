//! Collects the rows of tables of call detail records (CDRs) in any format. The `sides` module
//! determines afterwards which party is the site (the organisation that keeps the log) and which
//! calls are faxes.

use std::collections::BTreeSet;

use super::ReadOptions;
use super::call::LogCapabilities;
use super::columns::CallField;
use super::dates::{add_seconds, to_utc};
use super::error::CallLogError;
use super::interner::StringInterner;
use super::layout::TableLayout;
use super::row::{CdrRow, RowParser, csv_reader};
use crate::ordering::CollectByInsertion as _;
use crate::units::Span;

/// The combined rows of a log's CDR files.
#[derive(Debug, Default)]
pub(super) struct CdrTable {
    pub(super) rows: Vec<CdrRow>,
    pub(super) layouts: Vec<TableLayout>,
}

impl CdrTable {
    /// Adds a file's rows, except those for which `is_new` returns false. `file` is the file's
    /// index in the log. Returns the number of duplicate rows and the number of rows that are not
    /// calls.
    pub(super) fn add_file(
        &mut self,
        (file, file_name): (u32, &str),
        text: &str,
        options: &ReadOptions,
        interner: &mut StringInterner,
        mut is_new: impl FnMut(&str) -> bool,
    ) -> Result<(u32, u32), CallLogError> {
        let layout = TableLayout::detect(text, options)
            .map_err(|reason| CallLogError::in_file(file_name, reason))?;
        let row_parser = RowParser::new(&layout, text, options)
            .map_err(|error| error.into_error(file_name, text, &layout))?;
        let initial_len = self.rows.len();
        let (mut duplicates, mut non_calls, mut first_error) = (0, 0, None);
        let mut reader = csv_reader(&layout, text);
        let mut record = csv::StringRecord::new();
        while reader.read_record(&mut record).expect("reading UTF-8 from memory cannot fail") {
            let position = record.position().expect("a parsed record has a position");
            let offset = layout.data_offset + position.byte() as usize;
            let line = layout.lines_before_data + position.line() as usize;
            let content = || text[offset..].lines().next().unwrap_or_default();
            match row_parser.parse_row(&record, interner) {
                // Spreadsheets write empty rows as commas alone.
                _ if record.iter().all(|cell| cell.trim().is_empty()) => {}
                Ok(_) if !is_new(content()) => duplicates += 1,
                Ok(row) => {
                    if let Some(error) = first_error.take() {
                        return Err(error);
                    }
                    self.rows.push(CdrRow { file, line: line as u32, ..row });
                }
                Err(error) if !error.is_start_cell => {
                    return Err(error.into_error_at(file_name, line, content(), &layout));
                }
                // Skip rows between the header and the first call, such as Cisco's row of column
                // types or a row of units. The next arm skips a repeated header.
                Err(_) if self.rows.len() == initial_len => {}
                Err(_)
                    if layout
                        .header
                        .iter()
                        .zip(&record)
                        .all(|(heading, cell)| *heading == cell.trim()) => {}
                // A table may have totals below the last call. The error is reported only if
                // another call follows or there are more than three such rows.
                Err(error) => {
                    non_calls += 1;
                    first_error.get_or_insert_with(|| {
                        error.into_error_at(file_name, line, content(), &layout)
                    });
                }
            }
        }
        if self.rows.len() == initial_len {
            let reason = "this table contains no calls; use one that does";
            return Err(CallLogError::in_file(file_name, reason.to_owned()));
        }
        if non_calls > 3 {
            return Err(first_error.expect("an error was recorded"));
        }
        self.layouts.push(layout);
        Ok((duplicates, non_calls))
    }

    /// Returns the information that all the tables provide.
    pub(super) fn capabilities(&self) -> LogCapabilities {
        let has = |fields: &[CallField]| {
            self.layouts
                .iter()
                .all(|layout| fields.iter().any(|field| layout.column_for(*field).is_some()))
        };
        // Whether any answered call (for `true`) or any unanswered call (for `false`) has a
        // duration.
        let has_durations = |is_answered: bool| {
            let rows = self.rows.iter().filter(move |row| row.is_answered == is_answered);
            rows.filter_map(|row| row.duration).any(|duration| duration > Span::ZERO)
        };
        // Decide whether durations include the call setup (dialling and ringing). They do if the
        // table has an answer or talk time in addition to the start time. Without those columns, it
        // may time its calls from the answer, unless unanswered calls have a duration too.
        let includes_setup = has(&[CallField::Start])
            && (has(&[CallField::Answer, CallField::TalkTime]) || has_durations(false));
        let nanos_per_minute = Span::from_secs(60).as_nanos();
        LogCapabilities {
            has_seconds: self
                .rows
                .iter()
                .any(|row| row.start.since_monday().as_nanos() % nanos_per_minute > 0),
            has_durations: has_durations(true) || has_durations(false),
            has_pages: has(&[CallField::Pages, CallField::TotalPages]),
            has_failures: has(&[CallField::Answer, CallField::TalkTime, CallField::Result])
                || self.rows.iter().any(|row| !row.is_answered),
            includes_dialling: includes_setup,
            includes_ringing: includes_setup,
            has_submissions: has(&[CallField::Submitted]),
            is_utc: self.rows.iter().all(|row| row.utc_offset == Some(0)),
        }
    }

    /// Converts all start times to the most common UTC offset. Leaves them unchanged if the offset
    /// changes only a few times over the log: such changes are due to daylight saving time, so the
    /// times are already local.
    pub(super) fn unify_utc_offsets(&mut self) {
        let offsets: BTreeSet<_> =
            self.rows.iter().filter_map(|row| row.utc_offset).collect_by_insertion();
        if offsets.len() < 2 {
            return;
        }
        let count =
            |offset: i32| self.rows.iter().filter(|row| row.utc_offset == Some(offset)).count();
        let most_common = *offsets
            .iter()
            .max_by_key(|offset| count(**offset))
            .expect("there are at least two offsets");
        let with_offset = self.rows.iter().filter(|row| row.utc_offset.is_some());
        let mut by_time: Vec<_> =
            with_offset.map(|row| (to_utc(row.start, row.utc_offset), row.utc_offset)).collect();
        by_time.sort_unstable();
        let changes = by_time.windows(2).filter(|pair| pair[0].1 != pair[1].1).count() as u64;
        let days = by_time[by_time.len() - 1].0.since(by_time[0].0).as_nanos()
            / Span::from_secs(86_400).as_nanos();
        // Daylight saving time changes the offset about twice a year, so less than once in 150
        // days.
        if changes <= 1 + days / 150 {
            return;
        }
        for row in self.rows.iter_mut().filter(|row| row.utc_offset != Some(most_common)) {
            if let Some(offset) = row.utc_offset {
                row.start = add_seconds(row.start, most_common - offset);
            }
        }
    }
}
