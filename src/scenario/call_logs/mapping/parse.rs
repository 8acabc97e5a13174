//! Reads a mapping file.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::column::ColumnSpec;
use super::field::CallField;
use super::pattern::{Comparison, Patterns};
use super::rule::{Condition, Meaning, Origin, Rule, Rules, Subject};
use super::systems::FORMATS;
use super::{LegRule, Mapping, OmittedFailures, TableMapping, by_name, list_names};
use crate::base::user_files::inputs;
use crate::base::user_files::text::{self, EncodingError};
use crate::scenario::call_logs::CallLogError;
use crate::scenario::call_logs::input::date_order::DateOrder;
use crate::scenario::call_logs::input::words::shorten;
use crate::scenario::call_logs::input::year::FIRST_YEARS;

const MAX_BYTES: u64 = 4 << 20;
const ROOT_KEYS: [&str; 6] = ["detect", "rules", "fax-numbers", "year", "servers", "tables"];
const TABLE_KEYS: [&str; 5] = ["system", "legs", "date-order", "has-seconds", "columns"];

type Node<'t> = Spanned<DeValue<'t>>;

impl Mapping {
    pub(crate) fn open(path: &Path) -> Result<Self, CallLogError> {
        inputs::record(path);
        let mut content = Vec::new();
        File::open(path)
            .and_then(|file| file.take(MAX_BYTES + 1).read_to_end(&mut content))
            .map_err(|error| CallLogError::Unreadable(path.to_owned(), error.to_string()))?;
        let name = path.to_string_lossy();
        if content.len() as u64 > MAX_BYTES {
            let message = "this file has more than 4 MiB, which is too large for a mapping";
            return Err(CallLogError::in_file(&name, message.to_owned()));
        }
        Self::decode(&name, &content)
    }

    /// Parses `content`, the bytes of the file `name`.
    pub(crate) fn decode(name: &str, content: &[u8]) -> Result<Self, CallLogError> {
        let text = text::decode(content).map_err(|EncodingError { line, column, problem }| {
            CallLogError::Content {
                location: format!("{name}:{line}:{column}"),
                message: problem.to_string(),
            }
        })?;
        Self::parse(name, &text)
    }

    /// Parses `text`, the content of the file `name`.
    pub(crate) fn parse(name: &str, text: &str) -> Result<Self, CallLogError> {
        let parser = Parser { name, text };
        let root = DeTable::parse(text).map_err(|error| {
            let message = format!("the mapping is not valid TOML: {}", error.message());
            parser.error(&Spanned::new(error.span().unwrap_or_default(), ()), &message)
        })?;
        parser.mapping(root.get_ref())
    }

    /// Parses the `text` of a shipped mapping, which may also say what its system does not log.
    pub(super) fn parse_shipped(text: &str) -> Result<Self, CallLogError> {
        let parser = Parser { name: "", text };
        let mut root = DeTable::parse(text).expect("a shipped mapping is valid TOML").into_inner();
        let node = root.remove("omitted-failures");
        let omitted_failures = node.map(|node| parser.omitted_failures(&node)).transpose()?;
        Ok(Self { omitted_failures, ..parser.mapping(&root)? })
    }
}

struct Parser<'t> {
    name: &'t str,
    text: &'t str,
}

impl Parser<'_> {
    fn mapping(&self, root: &DeTable<'_>) -> Result<Mapping, CallLogError> {
        let mut mapping = Mapping::default();
        if let Some(node) = root.get("detect") {
            mapping.is_complete = !self.boolean(node)?;
        }
        if let Some(node) = root.get("tables") {
            self.check_keys(root, &ROOT_KEYS)?;
            for item in items(node) {
                let table = self.table(item)?;
                self.check_keys(table, &TABLE_KEYS)?;
                mapping.tables.push(self.table_mapping(table)?);
            }
        } else {
            self.check_keys(root, &[&ROOT_KEYS[..], &TABLE_KEYS].concat())?;
            mapping.tables.push(self.table_mapping(root)?);
        }
        if let Some(node) = root.get("rules") {
            mapping.rules = self.rules(node)?;
        }
        if let Some(node) = root.get("fax-numbers") {
            mapping.fax_numbers = self.patterns(node, Comparison::PhoneNumber, true)?.texts;
        }
        if let Some(node) = root.get("year") {
            mapping.year = Some(self.year(node)?);
        }
        if let Some(node) = root.get("servers") {
            for (name, files) in self.table(node)? {
                mapping.servers.push((
                    name.get_ref().to_string(),
                    self.patterns(files, Comparison::Text, true)?,
                ));
            }
        }
        Ok(mapping)
    }

    fn table_mapping(&self, table: &DeTable<'_>) -> Result<TableMapping, CallLogError> {
        let mut mapping = TableMapping::default();
        for (key, node) in table {
            match key.get_ref().as_ref() {
                "system" => {
                    let mut names: Vec<_> =
                        FORMATS.iter().map(|format| (format.name, format.name)).collect();
                    names.dedup();
                    mapping.system = Some(self.choice(node, &names)?);
                }
                "legs" => mapping.legs = Some(self.choice(node, &LegRule::NAMES)?),
                "date-order" => mapping.date_order = Some(self.choice(node, &DateOrder::NAMES)?),
                "has-seconds" => mapping.has_seconds = Some(self.boolean(node)?),
                "columns" => self.columns(node)?.into_iter().for_each(|column| mapping.add(column)),
                _ => {}
            }
        }
        Ok(mapping)
    }

    fn columns(&self, node: &Node<'_>) -> Result<Vec<ColumnSpec>, CallLogError> {
        let mut columns = Vec::new();
        for (key, names) in self.table(node)? {
            if [&ROOT_KEYS[..], &TABLE_KEYS].concat().contains(&key.get_ref().as_ref()) {
                return Err(self.error(key, "this key belongs above `[columns]`"));
            }
            let field = self.look_up(key, key.get_ref(), &CallField::NAMES)?;
            for name in items(names) {
                let location = Some(self.location(name.span().start));
                columns.push(ColumnSpec { field, text: self.text(name)?, location });
            }
        }
        Ok(columns)
    }

    fn rules(&self, node: &Node<'_>) -> Result<Rules, CallLogError> {
        let mut rules = Rules::default();
        let mut answers = Vec::new();
        for item in items(node) {
            let rule = self.rule(item)?;
            if rule.origin == Origin::Confirmed {
                answers.push((
                    rules[rule.meaning.aspect()]
                        .iter()
                        .filter(|rule| rule.origin != Origin::User)
                        .count(),
                    rule.clone(),
                ));
            }
            rules.add(rule);
        }
        // An answer may have been pasted anywhere in the list.
        for (position, answer) in answers.into_iter().rev() {
            if rules.confirm(&answer) {
                let list = &mut rules[answer.meaning.aspect()];
                list.remove(list.partition_point(|rule| rule.origin == Origin::User) + position);
            }
        }
        Ok(rules)
    }

    fn rule(&self, node: &Node<'_>) -> Result<Rule, CallLogError> {
        let table = self.table(node)?;
        let Some(meaning) = table.get("is") else {
            let message =
                format!("this rule needs `is`, with one of {}", list_names(&Meaning::NAMES));
            return Err(self.error(node, &message));
        };
        self.rule_with_meaning(table, self.choice(meaning, &Meaning::NAMES)?)
    }

    fn rule_with_meaning(
        &self,
        table: &DeTable<'_>,
        meaning: Meaning,
    ) -> Result<Rule, CallLogError> {
        let mut rule = Rule::new([], meaning, Origin::User);
        for (key, value) in table {
            match key.get_ref().as_ref() {
                "is" => {}
                "origin" => rule.origin = self.choice(value, &Origin::NAMES)?,
                name => {
                    let negated = name.strip_prefix("not-");
                    let subject = self.look_up(key, negated.unwrap_or(name), &Subject::NAMES)?;
                    let patterns =
                        self.patterns(value, subject.comparison(), !table.contains_key("origin"))?;
                    rule.conditions.push(Condition {
                        subject,
                        is_negated: negated.is_some(),
                        patterns,
                    });
                }
            }
        }
        Ok(rule)
    }

    fn omitted_failures(&self, node: &Node<'_>) -> Result<OmittedFailures, CallLogError> {
        let table = self.table(node)?;
        Ok(OmittedFailures {
            of: self.fax_selectors(&table["of"])?,
            unless_failed: self.fax_selectors(&table["unless-failed"])?,
            reason: self.text(&table["reason"])?,
        })
    }

    /// Reads rules that only select faxes, and so have no `is`.
    fn fax_selectors(&self, node: &Node<'_>) -> Result<Vec<Rule>, CallLogError> {
        let rule = |item| self.rule_with_meaning(self.table(item)?, Meaning::Fax);
        items(node).iter().map(rule).collect()
    }

    fn patterns(
        &self,
        node: &Node<'_>,
        comparison: Comparison,
        is_typed: bool,
    ) -> Result<Patterns, CallLogError> {
        let mut patterns = Patterns::new(comparison);
        for item in items(node) {
            let add = if is_typed { Patterns::add_typed } else { Patterns::add };
            add(&mut patterns, &self.text(item)?)
                .map_err(|error| self.error(item, &error.to_string()))?;
        }
        if patterns.texts.is_empty() {
            return Err(self.error(node, "this list is empty; write \"\" to match an empty cell"));
        }
        Ok(patterns)
    }

    fn check_keys(&self, table: &DeTable<'_>, known: &[&str]) -> Result<(), CallLogError> {
        let names: Vec<_> = known.iter().map(|name| (*name, ())).collect();
        table.keys().try_for_each(|key| self.look_up(key, key.get_ref(), &names))
    }

    fn choice<T: Copy>(&self, node: &Node<'_>, names: &[(&str, T)]) -> Result<T, CallLogError> {
        self.look_up(node, &self.text(node)?, names)
    }

    fn look_up<S, T: Copy>(
        &self,
        at: &Spanned<S>,
        name: &str,
        names: &[(&str, T)],
    ) -> Result<T, CallLogError> {
        by_name(names, name).ok_or_else(|| {
            self.error(
                at,
                &format!("`{}` is not known here; use one of {}", shorten(name), list_names(names)),
            )
        })
    }

    fn text(&self, node: &Node<'_>) -> Result<String, CallLogError> {
        match node.get_ref() {
            DeValue::String(text) => Ok(text.to_string()),
            DeValue::Integer(number) => Ok(number.to_string()),
            _ => Err(self.error(node, "expected quoted text or a whole number")),
        }
    }

    fn year(&self, node: &Node<'_>) -> Result<i32, CallLogError> {
        let year = self.text(node)?.parse().ok().filter(|year| FIRST_YEARS.contains(year));
        year.ok_or_else(|| {
            let (first, last) = FIRST_YEARS.into_inner();
            self.error(node, &format!("expected a year from {first} to {last}"))
        })
    }

    fn boolean(&self, node: &Node<'_>) -> Result<bool, CallLogError> {
        node.get_ref().as_bool().ok_or_else(|| self.error(node, "expected true or false"))
    }

    fn table<'n, 'i>(&self, node: &'n Node<'i>) -> Result<&'n DeTable<'i>, CallLogError> {
        node.get_ref()
            .as_table()
            .ok_or_else(|| self.error(node, "expected a table, as in { key = \"value\" }"))
    }

    fn location(&self, offset: usize) -> String {
        let before = &self.text[..self.text.floor_char_boundary(offset)];
        let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
        format!("{}:{}:{column}", self.name, before.matches('\n').count() + 1)
    }

    fn error<S>(&self, at: &Spanned<S>, message: &str) -> CallLogError {
        CallLogError::Content {
            location: self.location(at.span().start),
            message: message.replace(char::is_control, " "),
        }
    }
}

/// Returns the items of a list. A single one needs no brackets.
fn items<'n, 'i>(node: &'n Node<'i>) -> &'n [Node<'i>] {
    match node.get_ref() {
        DeValue::Array(items) => items,
        _ => std::slice::from_ref(node),
    }
}
