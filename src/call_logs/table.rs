//! Tables of calls, whatever program wrote them. Holds what each row says, but not which end is the
//! site's, nor which calls are faxes: `sides` finds that from all rows together.

use std::collections::BTreeSet;

use super::Reading;
use super::call::Known;
use super::columns::Field;
use super::dates::{shifted, utc};
use super::error::Wrong;
use super::interner::Texts;
use super::layout::Layout;
use super::row::{Reader, Row, parser};
use crate::ordering::CollectByInsertion as _;
use crate::units::Span;

/// The rows of some tables.
#[derive(Debug, Default)]
pub(super) struct Table {
    pub(super) rows: Vec<Row>,
    pub(super) layouts: Vec<Layout>,
}

impl Table {
    /// Adds the rows of a file for which `is_new` is true. Returns how many were not new, and how
    /// many were no calls.
    pub(super) fn add(
        &mut self,
        (file, name): (u32, &str),
        text: &str,
        reading: &Reading,
        texts: &mut Texts,
        mut is_new: impl FnMut(&str) -> bool,
    ) -> Result<(u32, u32), Wrong> {
        let layout = Layout::find(text, reading).map_err(|why| Wrong::of_file(name, why))?;
        let reader =
            Reader::new(&layout, text, reading).map_err(|wrong| wrong.at(name, text, &layout))?;
        let first = self.rows.len();
        let (mut doubles, mut others, mut failed) = (0, 0, None);
        let mut parser = parser(&layout, text);
        let mut record = csv::StringRecord::new();
        while parser.read_record(&mut record).expect("text in memory can be read") {
            let position = record.position().expect("a record stands somewhere");
            let begin = layout.begin + position.byte() as usize;
            let line = layout.line + position.line() as usize;
            let content = || text[begin..].lines().next().unwrap_or_default();
            match reader.row(&record, texts) {
                // Spreadsheets write empty rows as commas alone.
                _ if record.iter().all(|cell| cell.trim().is_empty()) => {}
                Ok(_) if !is_new(content()) => doubles += 1,
                Ok(row) => {
                    if let Some(wrong) = failed.take() {
                        return Err(wrong);
                    }
                    self.rows.push(Row { file, line: line as u32, ..row });
                }
                Err(wrong) if !wrong.is_start => {
                    return Err(wrong.at_line(name, line, content(), &layout));
                }
                // Between the header and the first call there may be other rows: Cisco's row of
                // types, units, or the header once more.
                Err(_) if self.rows.len() == first => {}
                Err(_)
                    if layout
                        .header
                        .iter()
                        .zip(&record)
                        .all(|(one, other)| *one == other.trim()) => {}
                // Below the last call a table may have sums.
                Err(wrong) => {
                    others += 1;
                    failed.get_or_insert_with(|| wrong.at_line(name, line, content(), &layout));
                }
            }
        }
        if self.rows.len() == first {
            let why = "this table contains no calls; use one that does";
            return Err(Wrong::of_file(name, why.to_owned()));
        }
        if others > 3 {
            return Err(failed.expect("there was one"));
        }
        self.layouts.push(layout);
        Ok((doubles, others))
    }

    /// What these records know of calls.
    pub(super) fn known(&self) -> Known {
        let has = |fields: &[Field]| {
            self.layouts
                .iter()
                .all(|layout| fields.iter().any(|field| layout.first(*field).is_some()))
        };
        let times = |is_answered: bool| {
            let rows = self.rows.iter().filter(move |row| row.is_answered == is_answered);
            rows.filter_map(|row| row.time).any(|time| time > Span::ZERO)
        };
        // If there is only a duration, it may begin with the answer. Calls that were not answered
        // tell.
        let counts_all =
            has(&[Field::Start]) && (has(&[Field::Answer, Field::Talk]) || times(false));
        let minute = Span::from_secs(60).as_nanos();
        Known {
            seconds: self.rows.iter().any(|row| row.start.since_monday().as_nanos() % minute > 0),
            durations: times(true) || times(false),
            pages: has(&[Field::Pages, Field::AllPages]),
            failures: has(&[Field::Answer, Field::Talk, Field::Result])
                || self.rows.iter().any(|row| !row.is_answered),
            dialling: counts_all,
            ringing: counts_all,
            submissions: has(&[Field::Submitted]),
            utc: self.rows.iter().all(|row| row.zone == Some(0)),
        }
    }

    /// Converts all dates to one clock, if rows have different offsets from UTC. A few changes of
    /// the offset in the order of time are those for summer time, and stay. Otherwise the most
    /// frequent offset counts.
    pub(super) fn one_clock(&mut self) {
        let zones: BTreeSet<_> = self.rows.iter().filter_map(|row| row.zone).collect_by_insertion();
        if zones.len() < 2 {
            return;
        }
        let count = |zone: i32| self.rows.iter().filter(|row| row.zone == Some(zone)).count();
        let most = *zones.iter().max_by_key(|zone| count(**zone)).expect("there are two");
        let with_zone = self.rows.iter().filter(|row| row.zone.is_some());
        let mut by_time: Vec<_> =
            with_zone.map(|row| (utc(row.start, row.zone), row.zone)).collect();
        by_time.sort_unstable();
        let changes = by_time.windows(2).filter(|pair| pair[0].1 != pair[1].1).count() as u64;
        let days = by_time[by_time.len() - 1].0.since(by_time[0].0).as_nanos()
            / Span::from_secs(86_400).as_nanos();
        if changes <= 1 + days / 150 {
            return;
        }
        for row in self.rows.iter_mut().filter(|row| row.zone != Some(most)) {
            if let Some(zone) = row.zone {
                row.start = shifted(row.start, most - zone);
            }
        }
    }
}
