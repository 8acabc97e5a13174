//! Scenario errors and source locations. An error tells the user what is wrong, where, and how to
//! fix it.

use std::fmt;
use std::ops::Range;
use std::path::{Path, PathBuf};

use super::shorten::{shorten_message, shorten_quote};
use crate::scenario::call_logs::CallLogError;

/// Some editors put this invisible character at the start of a file.
const BYTE_ORDER_MARK: char = '\u{feff}';

/// An error in a scenario. An error in the file is displayed as `FILE:LINE:COLUMN: description;
/// suggested fix`, followed by the offending line. An error in a command-line option starts with
/// that option instead.
///
/// If a file has several independent mistakes, this is the first, and [`Self::further`] has the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScenarioError {
    /// The text before the message, such as `a.toml:2:9` or `--set x=y`.
    location: String,
    line: Option<usize>,
    message: String,
    /// The offending line, with carets under the error.
    excerpt: Option<String>,
    /// Set if the error points into the scenario file.
    pub(super) context: Option<Box<FileContext>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct FileContext {
    /// The bytes that the error points at.
    pub(super) span: Range<usize>,
    pub(super) scope: ErrorScope,
    pub(super) further: Vec<ScenarioError>,
    /// Whether the file has more mistakes than those that are listed.
    pub(super) has_unlisted: bool,
}

/// The part of a file from which an error follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ErrorScope {
    /// One key or its value, and the names that the value refers to.
    OneKey,
    SeveralKeys,
}

impl ScenarioError {
    /// Returns up to nine further mistakes of the file that do not follow from this one, in the file's order.
    pub fn further(&self) -> &[Self] {
        self.context.as_ref().map_or(&[], |context| &context.further)
    }

    /// Formats this error and the further ones, one below the other.
    pub(crate) fn to_full_text(&self) -> String {
        let mut texts: Vec<_> =
            [self].into_iter().chain(self.further()).map(Self::to_string).collect();
        if self.context.as_ref().is_some_and(|context| context.has_unlisted) {
            texts.push("The file has more mistakes than these.".to_owned());
        }
        texts.join("\n")
    }

    /// Marks the error as one that follows from a single key or value.
    pub(super) fn about_one_key(mut self) -> Self {
        if let Some(context) = &mut self.context {
            context.scope = ErrorScope::OneKey;
        }
        self
    }

    /// Returns the message without its location.
    pub fn message(&self) -> &str {
        &self.message
    }

    /// Creates an error without a source excerpt. `location` names a file, a row of a file, or an
    /// option.
    pub(crate) fn new(location: impl Into<String>, message: impl Into<String>) -> Self {
        let location = shorten_message(location.into());
        let message = shorten_message(message.into());
        Self { location, line: None, message, excerpt: None, context: None }
    }

    /// Returns the 1-based line number, if the error points into the scenario file.
    pub fn line(&self) -> Option<usize> {
        self.line
    }
}

impl fmt::Display for ScenarioError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.location, self.message)?;
        match &self.excerpt {
            Some(excerpt) => write!(f, "\n{excerpt}"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for ScenarioError {}

impl From<CallLogError> for ScenarioError {
    fn from(error: CallLogError) -> Self {
        match error {
            CallLogError::Unreadable(path, reason) => {
                Self::new(path.to_string_lossy(), format!("cannot read the log: {reason}"))
            }
            CallLogError::Content { location, message } => Self::new(location, message),
        }
    }
}

/// The origin of a value, key or table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SourceLocation {
    /// A byte range of the scenario file.
    File(Range<usize>),
    /// The `--set` option with this index.
    SetOption(usize),
    /// The `--seed` option.
    SeedOption,
    /// A default that the user did not specify.
    Default,
    /// A default from a server's profile.
    Profile,
    /// A default that the key `equipment` selects.
    Equipment,
}

impl SourceLocation {
    /// Returns whether the value comes from faxsim rather than from the user.
    pub(in crate::scenario) const fn is_default(&self) -> bool {
        matches!(self, Self::Default | Self::Profile | Self::Equipment)
    }
}

/// The inputs that a [`SourceLocation`] points into.
#[derive(Clone, Debug)]
pub(in crate::scenario) struct ScenarioSource {
    /// The path of the scenario file, as the user gave it.
    pub(in crate::scenario) name: String,
    /// The contents of the file.
    pub(in crate::scenario) text: String,
    /// The arguments of the `--set` options.
    pub(in crate::scenario) set_options: Vec<String>,
}

impl ScenarioSource {
    /// Creates an error that points at `location`.
    pub(in crate::scenario) fn error_at(
        &self,
        location: &SourceLocation,
        message: impl Into<String>,
    ) -> ScenarioError {
        match location {
            SourceLocation::File(span) => {
                let (line, column) = self.line_and_column(span.start);
                ScenarioError {
                    location: format!("{}:{line}:{column}", self.name),
                    line: Some(line),
                    message: shorten_message(message.into()),
                    excerpt: self.excerpt(line, column, span),
                    context: Some(Box::new(FileContext {
                        span: span.clone(),
                        scope: ErrorScope::SeveralKeys,
                        further: Vec::new(),
                        has_unlisted: false,
                    })),
                }
            }
            SourceLocation::SetOption(index) => {
                let option = shorten_quote(&self.set_options[*index]);
                ScenarioError::new(format!("--set {option}"), message)
            }
            SourceLocation::SeedOption => ScenarioError::new("--seed", message),
            SourceLocation::Default | SourceLocation::Profile | SourceLocation::Equipment => {
                ScenarioError::new(&self.name, message)
            }
        }
    }

    /// Resolves `path` relative to the scenario file's directory.
    pub(in crate::scenario) fn resolve_path(&self, path: &str) -> PathBuf {
        Path::new(&self.name).parent().unwrap_or(Path::new("")).join(path)
    }

    /// Describes `location` briefly, such as "file, line 12".
    pub(super) fn describe_origin(&self, location: &SourceLocation) -> String {
        match location {
            SourceLocation::File(span) => {
                format!("file, line {}", self.line_and_column(span.start).0)
            }
            SourceLocation::SetOption(_) => "--set".to_owned(),
            SourceLocation::SeedOption => "--seed".to_owned(),
            SourceLocation::Default => "default".to_owned(),
            SourceLocation::Profile => "profile".to_owned(),
            SourceLocation::Equipment => "equipment".to_owned(),
        }
    }

    /// Returns the 1-based line number of `location`, if it is in the file.
    pub(in crate::scenario) fn line(&self, location: &SourceLocation) -> Option<usize> {
        match location {
            SourceLocation::File(span) => Some(self.line_and_column(span.start).0),
            _ => None,
        }
    }

    /// Returns the 1-based line and column of a byte offset. Columns count characters.
    fn line_and_column(&self, offset: usize) -> (usize, usize) {
        let text_before = &self.text[..self.text.floor_char_boundary(offset)];
        let line_start = text_before.rfind('\n').map_or(0, |newline| newline + 1);
        let preceding_chars =
            text_before[line_start..].trim_start_matches(BYTE_ORDER_MARK).chars().count();
        (text_before.matches('\n').count() + 1, preceding_chars + 1)
    }

    /// Formats a source line with carets under the byte range `span`, which starts at the 1-based
    /// `line` and `column`. Returns `None` if the line is blank.
    fn excerpt(&self, line: usize, column: usize, span: &Range<usize>) -> Option<String> {
        const MAX_LEADING_CHARS: usize = 60;
        const MAX_WIDTH: usize = 100;
        let content = self.text.split('\n').nth(line - 1)?.trim_end();
        let content = content.trim_start_matches(BYTE_ORDER_MARK);
        if content.is_empty() {
            return None;
        }
        let skipped_chars = (column - 1).saturating_sub(MAX_LEADING_CHARS);
        let shown: String = content
            .chars()
            .skip(skipped_chars)
            .take(MAX_WIDTH)
            .map(|c| if c.is_control() { ' ' } else { c })
            .collect();
        let span_text = self.text.get(span.clone()).unwrap_or_default();
        let span_width =
            span_text.split('\n').next().unwrap_or_default().trim_end().chars().count();
        let indent = column - 1 - skipped_chars;
        let caret_count = span_width.min(shown.chars().count().saturating_sub(indent)).max(1);
        let margin = " ".repeat(line.to_string().len());
        Some(format!(
            "{line} | {shown}\n{margin} | {}{}",
            " ".repeat(indent),
            "^".repeat(caret_count)
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source(text: &str) -> ScenarioSource {
        ScenarioSource {
            name: "a.toml".to_owned(),
            text: text.to_owned(),
            set_options: vec!["x=y".to_owned()],
        }
    }

    #[test]
    fn columns_count_characters() {
        let source = source("# ü\ntitle = \"über\" # ß\n");
        let at = source.text.find("\"über").unwrap();
        let error = source.error_at(&SourceLocation::File(at..at + 7), "no");
        assert_eq!(
            error.to_string(),
            "a.toml:2:9: no\n2 | title = \"über\" # ß\n  |         ^^^^^^"
        );
    }

    #[test]
    fn byte_order_mark_does_not_count_as_column() {
        let error = source("\u{feff}sede = 42").error_at(&SourceLocation::File(3..7), "no");
        assert_eq!(error.to_string(), "a.toml:1:1: no\n1 | sede = 42\n  | ^^^^");
    }

    #[test]
    fn excerpt_omits_blank_lines_and_truncates_long_ones() {
        assert_eq!(
            source("").error_at(&SourceLocation::File(0..0), "no").to_string(),
            "a.toml:1:1: no"
        );
        let long_line = source(&format!("{}!{}", "a".repeat(300), "b".repeat(300)));
        let message = long_line.error_at(&SourceLocation::File(300..301), "no").to_string();
        let lines: Vec<_> = message.lines().collect();
        assert_eq!(lines[0], "a.toml:1:301: no");
        // The prefix "1 | ", and the maximum width of an excerpt.
        assert_eq!(lines[1].len(), 4 + 100);
        assert_eq!(lines[1].find('!'), lines[2].find('^'));
    }

    #[test]
    fn excerpt_replaces_control_characters() {
        let message =
            source("a\t=\u{1b}[31m").error_at(&SourceLocation::File(2..3), "no").to_string();
        assert_eq!(message, "a.toml:1:3: no\n1 | a = [31m\n  |   ^");
    }

    #[test]
    fn error_in_set_option_quotes_the_option() {
        assert_eq!(
            source("").error_at(&SourceLocation::SetOption(0), "no").to_string(),
            "--set x=y: no"
        );
    }
}
