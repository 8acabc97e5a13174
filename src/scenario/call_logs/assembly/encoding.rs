//! Finds the undecodable bytes in a table that a result depends on. Those in other cells, such as
//! names and prices, do no harm.

use std::char::REPLACEMENT_CHARACTER;

use super::leg::split_dial_string;
use super::table::TableFile;
use crate::base::user_files::text::EncodingProblem;
use crate::scenario::call_logs::detection::columns::{field_for_name, may_hide_keyword};
use crate::scenario::call_logs::detection::layout::{TableLayout, find_candidates};
use crate::scenario::call_logs::input::rows::{Row, Splitter};
use crate::scenario::call_logs::input::values::normalize_phone;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::rule::Rules;
use crate::scenario::call_logs::{CallLog, CallLogError};

/// Checks the header and the rows of a file that has undecodable bytes.
pub(super) struct EncodingCheck<'f> {
    file: &'f TableFile,
    file_name: &'f str,
    layout: &'f TableLayout,
    problem: EncodingProblem,
    /// The index and the field of each cell that is read.
    cells: Vec<(usize, CallField)>,
    /// Whether a rule compares names with text that is not ASCII.
    needs_names: bool,
}

impl<'f> EncodingCheck<'f> {
    /// Returns `None` if all of `file` was decoded.
    pub(super) fn new(
        file: &'f TableFile,
        file_name: &'f str,
        layout: &'f TableLayout,
        rules: &Rules,
    ) -> Option<Self> {
        let problem = file.text.encoding_error()?.problem;
        let mut cells = Vec::new();
        for column in &layout.columns {
            let indices = [Some(column.index), column.time_index, column.meridiem_index];
            cells.extend(indices.into_iter().flatten().map(|index| (index, column.field)));
        }
        if layout.format.is_unknown() {
            // Detection passes over such a column if it knows none of its words.
            for (index, heading) in layout.header.iter().enumerate() {
                if let Some((field @ (CallField::Direction | CallField::Result), _)) =
                    field_for_name(heading)
                    && !layout.has(field)
                {
                    cells.push((index, field));
                }
            }
        }
        let conditions = rules.iter().flat_map(|rule| &rule.conditions);
        let needs_names = conditions
            .filter(|condition| condition.subject.is_name())
            .flat_map(|condition| &condition.patterns.texts)
            .any(|pattern| !pattern.is_ascii());
        Some(Self { file, file_name, layout, problem, cells, needs_names })
    }

    /// Fails if the meaning of a column may depend on undecodable bytes in its heading.
    pub(super) fn check_header(&self) -> Result<(), CallLogError> {
        for (index, heading) in self.layout.header.iter().enumerate() {
            let is_read = self.cells.iter().any(|(read, _)| *read == index);
            if is_read && heading.contains(REPLACEMENT_CHARACTER) || may_hide_keyword(heading) {
                let line = self.layout.data_start.line - 1;
                return Err(heading_error(self.file, self.file_name, line, self.problem));
            }
        }
        Ok(())
    }

    /// Fails if the call in `row` depends on undecodable bytes.
    pub(super) fn check_row(&self, row: &Row<'_>) -> Result<(), CallLogError> {
        for &(index, field) in &self.cells {
            if self.is_harmed(field, row.cell(index)) {
                let (_, line, column) = self.file.place(self.layout, row, index);
                let location = format!("{}:{line}:{column}", self.file_name);
                return Err(CallLogError::Content { location, message: self.problem.to_string() });
            }
        }
        Ok(())
    }

    /// Returns whether the part of `cell` that is used as `field` has undecodable bytes.
    fn is_harmed(&self, field: CallField, cell: &str) -> bool {
        if !cell.contains(REPLACEMENT_CHARACTER) {
            return false;
        }
        match field {
            // Only the word "busy" is looked for.
            CallField::Reason => false,
            CallField::Label | CallField::CallerName | CallField::CalleeName => self.needs_names,
            CallField::Caller | CallField::Callee if self.needs_names => true,
            // A number may come with a name.
            CallField::Caller
            | CallField::Callee
            | CallField::LocalNumber
            | CallField::RemoteNumber
            | CallField::Did
            | CallField::FinalCallee => normalize_phone(cell).contains(REPLACEMENT_CHARACTER),
            CallField::DialString => {
                let (_, remote, dialled) = split_dial_string(cell);
                remote.contains(REPLACEMENT_CHARACTER) || dialled.contains(REPLACEMENT_CHARACTER)
            }
            _ => true,
        }
    }
}

impl CallLog {
    /// Adds undecodable bytes, if `file` has any, as a cause to the `error` that its columns were not
    /// found.
    pub(crate) fn blame_encoding(&self, file: &TableFile, mut error: CallLogError) -> CallLogError {
        let Some(encoding_error) = file.text.encoding_error() else { return error };
        let file_name = &self.files[file.index as usize];
        for candidate in find_candidates(file.text.contents()) {
            let is_row =
                matches!(candidate.splitter, Splitter::Delimiter(_)) && candidate.cells.len() >= 3;
            if is_row && candidate.cells.iter().any(|cell| may_hide_keyword(cell)) {
                return heading_error(
                    file,
                    file_name,
                    candidate.next.line - 1,
                    encoding_error.problem,
                );
            }
        }
        if let CallLogError::Content { message, .. } = &mut error {
            *message = format!("{message}. The cause may be in {encoding_error}");
        }
        error
    }
}

fn heading_error(
    file: &TableFile,
    file_name: &str,
    line: u32,
    problem: EncodingProblem,
) -> CallLogError {
    let (line, _) = file.text.place_of(line, 0);
    CallLogError::Content {
        location: format!("{file_name}:{line}:1"),
        message: problem.to_string(),
    }
}
