//! Formats a mapping as the TOML that `parse` reads. Detected rules fit only their own log, so they
//! become comments, unless the mapping is complete.

use std::fmt::{self, Display, Formatter, Write as _};

use super::field::CallField;
use super::rule::{Aspect, Origin, Rule};
use super::{LegRule, Mapping, TableMapping, name_of};
use crate::base::words::format_count;

const INTRODUCTION: &str = "\
# How faxsim reads a call log. Edit this file, and pass it with --mapping.
# In each group, the first rule that matches decides. Yours need no `origin`, and always come first:
#     { own = [\"5550100-5550119\", \"55502*\"], is = \"fax\" },
#     { result = \"Upptaget\", is = \"busy\" },";

const DETECTION: &str = "\
# What this file does not say is detected in each log. To change a detected rule, remove its `#` and edit it.
# To leave out a detected column, give its field the value \"\".";

impl Mapping {
    /// Returns whether `text` is a mapping, or an invalid edit of one that faxsim wrote.
    pub(crate) fn is_in(text: &str) -> bool {
        text.lines().next() == INTRODUCTION.lines().next() || Self::parse("", text).is_ok()
    }

    fn write_rule(&self, f: &mut Formatter<'_>, rule: &Rule) -> fmt::Result {
        let calls = format_count(rule.calls, "call");
        if self.is_complete || matches!(rule.origin, Origin::User | Origin::Confirmed) {
            return writeln!(f, "    {rule}, # {calls}");
        }
        let origin = if rule.origin.is_inferred() { Origin::Confirmed } else { Origin::User };
        writeln!(
            f,
            "    # {}, # {}: {calls}",
            Rule { origin, ..rule.clone() },
            name_of(&Origin::NAMES, &rule.origin)
        )
    }
}

/// Formats any `text` as one line of comment.
pub(crate) fn comment(text: &str) -> String {
    format!("# {}\n", text.replace(char::is_control, " "))
}

impl Display for Mapping {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.is_complete {
            writeln!(f, "{INTRODUCTION}\n\ndetect = false")?;
        } else {
            writeln!(f, "{INTRODUCTION}\n{DETECTION}\n")?;
            if !self.fax_numbers.is_empty() {
                writeln!(f, "fax-numbers = {}", list(&self.fax_numbers))?;
            }
        }
        if let Some(year) = self.year {
            writeln!(f, "year = {year} # of the first call; change or remove it for a later log")?;
        }
        writeln!(f, "rules = [")?;
        let titles = ["Rows that are left out", "Direction", "Fax or voice", "Result"];
        for (aspect, title) in Aspect::ALL.into_iter().zip(titles) {
            if !self.rules[aspect].is_empty() {
                writeln!(f, "    # {title}")?;
            }
            for rule in &self.rules[aspect] {
                self.write_rule(f, rule)?;
            }
        }
        writeln!(f, "]")?;
        if let [table] = &self.tables[..] {
            table.write(f, "columns")?;
        } else {
            for (number, table) in (1..).zip(&self.tables) {
                writeln!(f, "\n[[tables]] # table {number}")?;
                table.write(f, "tables.columns")?;
            }
        }
        let (servers, mark) = if self.servers.is_empty() {
            (&self.detected_servers, "# ")
        } else {
            (&self.servers, "")
        };
        if !servers.is_empty() {
            writeln!(f, "\n[servers]")?;
        }
        for (name, files) in servers {
            writeln!(f, "{mark}{} = {}", quote(name), list(&files.texts))?;
        }
        Ok(())
    }
}

impl TableMapping {
    fn write(&self, f: &mut Formatter<'_>, columns_key: &str) -> fmt::Result {
        let keys = [
            ("system", self.system.map(quote)),
            ("legs", self.legs.map(|legs| quote(name_of(&LegRule::NAMES, &legs)))),
            ("date-order", self.date_order.map(|order| quote(order.name()))),
            ("has-seconds", self.has_seconds.map(|flag| flag.to_string())),
        ];
        for (key, value) in keys {
            if let Some(value) = value {
                writeln!(f, "{key} = {value}")?;
            }
        }
        writeln!(f, "\n[{columns_key}]")?;
        for (name, field) in CallField::NAMES {
            let columns = self.columns.iter().filter(|column| column.field == field);
            let mut texts = Vec::from_iter(self.dropped.contains(&field).then(String::new));
            texts.extend(columns.map(|column| column.text.clone()));
            if !texts.is_empty() {
                writeln!(f, "{name} = {}", list(&texts))?;
            }
        }
        self.remarks.iter().try_for_each(|remark| f.write_str(&comment(remark)))
    }
}

impl Display for Rule {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{{ ")?;
        for condition in &self.conditions {
            let negation = if condition.is_negated { "not-" } else { "" };
            write!(
                f,
                "{negation}{} = {}, ",
                condition.subject.name(),
                list(&condition.patterns.texts)
            )?;
        }
        write!(f, "is = \"{}\"", self.meaning.name())?;
        if self.origin != Origin::User {
            write!(f, ", origin = \"{}\"", name_of(&Origin::NAMES, &self.origin))?;
        }
        write!(f, " }}")
    }
}

fn list(texts: &[String]) -> String {
    let items = texts.iter().map(|text| quote(text)).collect::<Vec<_>>().join(", ");
    if texts.len() == 1 { items } else { format!("[{items}]") }
}

/// Unlike the `toml` crate, this keeps any text on one line, so that a warning can show it.
fn quote(text: &str) -> String {
    let mut quoted = String::from('"');
    for character in text.chars() {
        match character {
            '"' | '\\' => quoted.extend(['\\', character]),
            _ if character.is_control() => {
                let _ = write!(quoted, "\\u{:04X}", u32::from(character));
            }
            _ => quoted.push(character),
        }
    }
    quoted + "\""
}
