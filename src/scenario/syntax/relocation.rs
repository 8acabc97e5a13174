//! Rewrites the relative paths in a scenario for another folder. Each key declares whether it can name a file.

use std::path::{Component, MAIN_SEPARATOR, Path, PathBuf};

use toml_edit::visit_mut::{self, VisitMut};
use toml_edit::{DocumentMut, Item, KeyMut, TableLike, Value};

use super::kind::EntityKind;
use super::section::{FileUse, KeyContent, SectionDescription};
use super::source_edits::with_line_endings_of;
use crate::base::user_files::layout::real_path;
use crate::scenario::{Axis, DESCRIPTION};

/// Two folders, without symbolic links.
pub(crate) struct Relocation {
    from: PathBuf,
    to: PathBuf,
}

impl Relocation {
    /// Leads from the folder of the file `original` to that of its `copy`. Neither file need exist.
    pub(crate) fn between(original: &Path, copy: &Path) -> Self {
        Self { from: real_folder(original), to: real_folder(copy) }
    }

    /// Returns `text` for the new folder. It is unchanged if none of its paths changes.
    pub(crate) fn apply(&self, text: &str) -> String {
        let Ok(mut document) = text.parse::<DocumentMut>() else { return text.to_owned() };
        let mut editor = PathEditor { relocation: self, keys: Vec::new(), has_changed: false };
        if self.from != self.to {
            editor.visit_document_mut(&mut document);
        }
        if editor.has_changed { with_line_endings_of(text, &document) } else { text.to_owned() }
    }

    /// Returns the path from the new folder to the file that has the relative `path` from the old one.
    pub(crate) fn moved(&self, path: &str) -> String {
        let mut target = self.from.clone();
        for component in Path::new(path).components() {
            if component == Component::ParentDir && self.from.starts_with(&target) {
                target.pop();
            } else if component != Component::CurDir {
                target.push(component);
            }
        }
        let moved = pathdiff::diff_paths(&target, &self.to).unwrap_or(target);
        let moved = moved.to_string_lossy().replace(MAIN_SEPARATOR, "/");
        if moved.is_empty() { ".".to_owned() } else { moved }
    }

    /// Makes an absolute `path` within either folder relative to the old one, since it belongs to the project.
    pub(crate) fn relative_if_nearby(&self, path: &Path) -> PathBuf {
        let real = real_folder(path).join(path.file_name().unwrap_or_default());
        let is_nearby = [&self.from, &self.to]
            .iter()
            .any(|folder| folder.parent().is_some() && real.starts_with(folder));
        pathdiff::diff_paths(real, &self.from)
            .filter(|_| is_nearby && path.is_absolute())
            .unwrap_or_else(|| path.to_owned())
    }
}

/// If the folder is missing, writing into it will report that.
fn real_folder(file: &Path) -> PathBuf {
    real_path(&Path::new(".").join(file.parent().unwrap_or(file)))
}

/// Looks up the dotted path `keys` in a file or an override. Only the latter names the tables of an array.
fn file_use(section: &SectionDescription, keys: &[String]) -> Option<FileUse> {
    let (first, rest) = keys.split_first()?;
    let key = section.key_in_any_spelling(first)?;
    match &key.content {
        KeyContent::Value => key.file_use.filter(|_| rest.is_empty()),
        KeyContent::Table(inner) => file_use(inner, rest),
        KeyContent::NamedTables(inner) => file_use(inner, rest.get(1..)?),
        KeyContent::TableArray(inner) => {
            file_use(inner, rest).or_else(|| file_use(inner, rest.get(1..)?))
        }
    }
}

struct PathEditor<'r> {
    relocation: &'r Relocation,
    /// The keys that lead to the current value.
    keys: Vec<String>,
    has_changed: bool,
}

impl PathEditor<'_> {
    fn current_use(&self) -> Option<FileUse> {
        // An override may start with the name of a part.
        let mut of_parts =
            EntityKind::ALL.iter().map(|kind| [&[kind.key().to_owned()], &self.keys[..]].concat());
        file_use(&DESCRIPTION, &self.keys)
            .or(of_parts.find_map(|keys| file_use(&DESCRIPTION, &keys)))
    }

    /// Returns the `value` of an override of `path`, if it changes.
    fn moved_override(&self, path: &str, mut value: Value) -> Option<Value> {
        let keys = path.trim().split('.').map(str::to_owned).collect();
        let mut editor = PathEditor { relocation: self.relocation, keys, has_changed: false };
        editor.visit_value_mut(&mut value);
        editor.has_changed.then_some(value)
    }

    fn moved_text(&self, text: &str) -> Option<String> {
        match self.current_use()? {
            // Text with line breaks is the contents of a file.
            FileUse::Path if !text.contains('\n') && Path::new(text).is_relative() => {
                Some(self.relocation.moved(text))
            }
            FileUse::Override => {
                let (path, value) = text.split_once('=')?;
                Some(format!("{path}={}", self.moved_override(path, parse_value(value))?))
            }
            _ => None,
        }
    }

    fn moved_axis(&self, axis: &dyn TableLike) -> Option<Value> {
        let path = axis.get("path")?.as_str()?;
        let mut values = axis.get("values")?.as_value()?.clone();
        if let Some(text) = values.as_str() {
            values = Axis::parse(&format!("{path}={text}"))
                .ok()?
                .values
                .iter()
                .map(|value| parse_value(value))
                .collect();
        }
        self.moved_override(path, values)
    }

    fn replace(&mut self, value: &mut Value, mut new: Value) {
        new.decor_mut().clone_from(value.decor());
        (*value, self.has_changed) = (new, true);
    }
}

fn parse_value(text: &str) -> Value {
    text.trim().parse().unwrap_or_else(|_| text.trim().into())
}

impl VisitMut for PathEditor<'_> {
    fn visit_table_like_mut(&mut self, table: &mut dyn TableLike) {
        if !matches!(self.current_use(), Some(FileUse::Axis)) {
            visit_mut::visit_table_like_mut(self, table);
        } else if let Some(new) = self.moved_axis(table)
            && let Some(values) = table.get_mut("values").and_then(Item::as_value_mut)
        {
            self.replace(values, new);
        }
    }

    fn visit_table_like_kv_mut(&mut self, key: KeyMut<'_>, item: &mut Item) {
        self.keys.push(key.get().to_owned());
        self.visit_item_mut(item);
        self.keys.pop();
    }

    fn visit_value_mut(&mut self, value: &mut Value) {
        match value.as_str().and_then(|text| self.moved_text(text)) {
            Some(moved) if value.as_str() != Some(&moved) => self.replace(value, moved.into()),
            _ => visit_mut::visit_value_mut(self, value),
        }
    }
}
