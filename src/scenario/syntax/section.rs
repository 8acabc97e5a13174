//! Sections of a scenario file: tables with a fixed set of keys. The [`section`] macro generates a
//! type from a single description of its keys. That description drives reading, defaults,
//! validation, `--set`, the JSON schema, and `faxsim explain`, which prints a scenario with its
//! defaults.

use std::marker::PhantomData;

use serde_json::{Value as Json, json};

use super::error::ScenarioError;
use super::hints::key_for_field;
use super::names::NAME_PATTERN;
use super::parsers::ValueParser;
use super::reader::ScenarioReader;
use super::tree::{Node, Table};
use crate::migrate::words;

/// A TOML table with a fixed set of keys.
pub(in crate::scenario) trait Section: Sized {
    /// The type that reading the section produces.
    type Output;

    /// Describes the section's keys.
    fn description() -> SectionDescription;

    /// Reads and validates the section from `table`.
    fn read(table: &Table, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError>;
}

/// A section that another one can [include](keys_of).
pub(in crate::scenario) trait KeyGroup: Section {
    /// Returns the Rust field names of the section's keys.
    fn fields() -> Vec<&'static str>;

    /// Reads and validates the section's own keys from `table`, and ignores any others.
    fn read_fields(table: &Table, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError>;
}

/// The keys of `G`, as a part of another section's table.
pub(in crate::scenario) struct IncludedKeys<G>(PhantomData<G>);

/// Stands in place of the parser of an `included` field.
pub(in crate::scenario) const fn keys_of<G: KeyGroup>() -> IncludedKeys<G> {
    IncludedKeys(PhantomData)
}

#[expect(clippy::unused_self, reason = "`section!` has the value, but not the type")]
impl<G: KeyGroup> IncludedKeys<G> {
    pub(in crate::scenario) fn descriptions(self) -> Vec<KeyDescription> {
        G::description().keys
    }

    pub(in crate::scenario) fn fields(self) -> Vec<&'static str> {
        G::fields()
    }

    pub(in crate::scenario) fn read(
        self,
        table: &Table,
        reader: &ScenarioReader,
    ) -> Result<G::Output, ScenarioError> {
        G::read_fields(table, reader)
    }
}

/// The documentation and keys of a section.
pub(crate) struct SectionDescription {
    /// User-facing documentation.
    pub(in crate::scenario) doc: String,
    /// The keys, in the order in which `explain` prints them.
    pub(in crate::scenario) keys: Vec<KeyDescription>,
}

/// Builds a JSON schema, which loading a scenario does not need.
pub(in crate::scenario) type LazySchema = Box<dyn Fn() -> Json + Send + Sync>;

/// The description of one key of a section.
pub(crate) struct KeyDescription {
    /// The name as spelled in scenario files.
    pub(in crate::scenario) name: String,
    /// User-facing documentation.
    pub(in crate::scenario) doc: String,
    pub(in crate::scenario) presence: Presence,
    /// The JSON schema of a plain value. That of nested sections follows from `content`.
    pub(in crate::scenario) schema: LazySchema,
    /// Describes the valid values, such as "a whole number from 1 to 10".
    pub(in crate::scenario) expected: String,
    pub(in crate::scenario) content: KeyContent,
    pub(in crate::scenario) file_use: Option<FileUse>,
}

/// The way in which a value, or each item of a list, can name a file.
#[derive(Clone, Copy)]
pub(in crate::scenario) enum FileUse {
    /// A path relative to the scenario's folder.
    Path,
    /// An override of any key, as in `--set`.
    Override,
    /// An axis of a study, with the `path` of a key and its `values`.
    Axis,
}

/// Whether a file must set a key, and what applies if it does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::scenario) enum Presence {
    /// Omitting the key is an error.
    Required,
    /// An omitted key has no value.
    Optional,
    /// If the file omits the key, the loader tries to infer it from the rest of the file and
    /// inserts it into the table. By the time the section is read, the key is required.
    Filled,
    /// An omitted key has this TOML value.
    Default(&'static str),
}

/// Whether a key holds a plain value or nested sections.
pub(in crate::scenario) enum KeyContent {
    /// A plain value.
    Value,
    /// One section: `[key]`.
    Table(SectionDescription),
    /// Sections with user-chosen names: `[key.NAME]`.
    NamedTables(SectionDescription),
    /// An array of sections: `[[key]]`.
    TableArray(SectionDescription),
}

impl KeyContent {
    /// Returns the JSON schema of nested sections, or `None` for a plain value.
    pub(in crate::scenario) fn schema(&self) -> Option<Json> {
        Some(match self {
            Self::Value => return None,
            Self::Table(section) => section.schema(),
            Self::NamedTables(section) => json!({
                "type": "object",
                "propertyNames": { "pattern": NAME_PATTERN },
                "additionalProperties": section.schema(),
            }),
            Self::TableArray(section) => json!({ "type": "array", "items": section.schema() }),
        })
    }
}

impl SectionDescription {
    /// Looks up the key called `name`.
    pub(crate) fn key(&self, name: &str) -> Option<&KeyDescription> {
        self.keys.iter().find(|key| key.name == name)
    }

    /// Like [`Self::key`], but also accepts the key's older word.
    pub(in crate::scenario) fn key_in_any_spelling(&self, word: &str) -> Option<&KeyDescription> {
        self.key(word).or_else(|| self.key(words::KEYS.today(word)))
    }

    /// Returns this section or a nested one, whichever has exactly these `keys`.
    pub(super) fn section_with_keys(&self, keys: &[String]) -> Option<&Self> {
        if self.keys.len() == keys.len() && keys.iter().all(|key| self.key(key).is_some()) {
            return Some(self);
        }
        self.keys.iter().find_map(|key| match &key.content {
            KeyContent::Value => None,
            KeyContent::Table(inner)
            | KeyContent::NamedTables(inner)
            | KeyContent::TableArray(inner) => inner.section_with_keys(keys),
        })
    }

    /// Returns the JSON schema of the section.
    pub(in crate::scenario) fn schema(&self) -> Json {
        let mut properties = serde_json::Map::new();
        for key in &self.keys {
            properties.insert(key.name.clone(), key.full_schema());
        }
        let required_keys: Vec<_> =
            self.keys.iter().filter(|key| key.presence == Presence::Required).collect();
        let mut schema = json!({
            "type": "object",
            "description": self.doc,
            "properties": properties,
            "additionalProperties": false,
        });
        if !required_keys.is_empty() {
            schema["required"] = required_keys.iter().map(|key| key.name.as_str()).collect();
        }
        schema
    }
}

impl KeyDescription {
    /// Describes the key for `field`. The `PhantomData` argument checks at compile time that the
    /// field's type is the parser's output type.
    pub(in crate::scenario) fn new<S: ValueParser + 'static>(
        presence: Presence,
        field: &str,
        doc: &str,
        _: PhantomData<S::Output>,
        new_parser: fn() -> S,
    ) -> Self {
        let parser = new_parser();
        let schema = Box::new(move || new_parser().schema());
        Self::from_parts(
            presence,
            field,
            doc,
            schema,
            parser.expected(),
            parser.content(),
            parser.file_use(),
        )
    }

    /// The non-generic part of [`Self::new`], split off so that it is compiled only once.
    #[inline(never)]
    fn from_parts(
        presence: Presence,
        field: &str,
        doc: &str,
        schema: LazySchema,
        expected: String,
        content: KeyContent,
        file_use: Option<FileUse>,
    ) -> Self {
        Self {
            name: key_for_field(field),
            doc: doc.trim().to_owned(),
            presence,
            schema,
            expected,
            content,
            file_use,
        }
    }

    /// Describes the key for an `Option` field, which is `None` if the key is omitted.
    pub(in crate::scenario) fn optional<S: ValueParser + 'static>(
        field: &str,
        doc: &str,
        _: PhantomData<Option<S::Output>>,
        new_parser: fn() -> S,
    ) -> Self {
        Self::new(Presence::Optional, field, doc, PhantomData, new_parser)
    }

    /// Returns the JSON schema of the value, including its documentation and default.
    fn full_schema(&self) -> Json {
        let mut schema = self.content.schema().unwrap_or_else(&self.schema);
        schema["description"] = self.doc.as_str().into();
        if let (Presence::Default(default), KeyContent::Value) = (self.presence, &self.content) {
            schema["default"] = Node::parse_default(default).to_json();
        }
        schema
    }
}

/// Defines a struct and implements [`Section`] for it.
///
/// Each key is declared as `field: Type = parser, PRESENCE;`, where `PRESENCE` is `required`,
/// `optional`, `filled` or `default "TOML"` (see [`Presence`]). Doc comments also go into the JSON
/// schema.
///
/// A field declared as `field: Type = keys_of::<Group>(), included;` holds a group of related keys,
/// which the file has in the same table.
///
/// With `=> Output, function` after the struct's name, `function` receives the struct, its table
/// and the reader, and returns the output or an error. Fields in a trailing `with` block are not
/// keys; `function` fills them in.
///
/// Every field is part of the section's [content](crate::scenario::content_hash). The fields are as visible as
/// the struct. After `@with_field_visibility`, each states its own.
macro_rules! section {
    ($(#[doc = $section_doc:literal])* $vis:vis struct $name:ident $(=> $output:ty, $resolve:path)? {
        $($(#[doc = $doc:literal])* $field:ident: $type:ty = $parser:expr,
            $presence:ident $($default:literal)?;)*
    } $(with {
        $($(#[doc = $extra_doc:literal])* $extra:ident: $extra_type:ty,)*
    })?) => {
        $crate::scenario::syntax::section::section! {
            @with_field_visibility $(#[doc = $section_doc])* $vis struct $name $(=> $output, $resolve)? {
                $($(#[doc = $doc])* $vis $field: $type = $parser,
                    $presence $($default)?;)*
            } with {
                $($($(#[doc = $extra_doc])* $vis $extra: $extra_type,)*)?
            }
        }
    };
    (@with_field_visibility $(#[doc = $section_doc:literal])* $vis:vis struct $name:ident
        $(=> $output:ty, $resolve:path)? {
        $($(#[doc = $doc:literal])* $(#[doc($hidden:ident)])? $field_vis:vis $field:ident: $type:ty = $parser:expr,
            $presence:ident $($default:literal)?;)*
    } with {
        $($(#[doc = $extra_doc:literal])* $extra_vis:vis $extra:ident: $extra_type:ty,)*
    }) => {
        $(#[doc = $section_doc])*
        #[derive(Clone, Debug, PartialEq)]
        $vis struct $name {
            $($(#[doc = $doc])* $(#[doc($hidden)])? $field_vis $field: $type,)*
            $($(#[doc = $extra_doc])* $extra_vis $extra: $extra_type,)*
        }

        // With `for<'any>`, a section whose fields lack the trait lacks it too, and is no error.
        impl $crate::scenario::content_hash::HasContent for $name
        where
            $(for<'any> $type: $crate::scenario::content_hash::HasContent,)*
            $(for<'any> $extra_type: $crate::scenario::content_hash::HasContent,)*
        {
            #[allow(unused_variables, reason = "a section may have no keys")]
            fn write_to(&self, out: &mut $crate::scenario::content_hash::Content) {
                $(self.$field.write_to(out);)*
                $(self.$extra.write_to(out);)*
            }
        }

        impl $crate::scenario::syntax::section::Section for $name {
            type Output = $crate::scenario::syntax::section::section!(@output $($output)?);

            #[allow(unused_mut, clippy::vec_init_then_push, reason = "a field has any number of keys")]
            fn description() -> $crate::scenario::syntax::section::SectionDescription {
                use $crate::scenario::syntax::section;
                let mut keys = Vec::new();
                $(section::section!(
                    @describe keys, $presence, stringify!($field), concat!($($doc),*),
                    std::marker::PhantomData::<$type>, $parser $(, $default)?
                );)*
                section::SectionDescription { doc: concat!($($section_doc),*).trim().to_owned(), keys }
            }

            fn read(
                table: &$crate::scenario::syntax::tree::Table,
                reader: &$crate::scenario::syntax::reader::ScenarioReader,
            ) -> Result<Self::Output, $crate::scenario::syntax::error::ScenarioError> {
                use $crate::scenario::syntax::section::KeyGroup as _;
                reader.reject_unknown_fields(table, &Self::fields())?;
                Self::read_fields(table, reader)
            }
        }

        impl $crate::scenario::syntax::section::KeyGroup for $name {
            #[allow(unused_mut, clippy::vec_init_then_push, reason = "a field has any number of keys")]
            fn fields() -> Vec<&'static str> {
                let mut fields = Vec::new();
                $($crate::scenario::syntax::section::section!(
                    @list fields, $presence, stringify!($field), $parser
                );)*
                fields
            }

            #[allow(unused_variables, reason = "a section may have no keys")]
            fn read_fields(
                table: &$crate::scenario::syntax::tree::Table,
                reader: &$crate::scenario::syntax::reader::ScenarioReader,
            ) -> Result<Self::Output, $crate::scenario::syntax::error::ScenarioError> {
                let parsed = Self {
                    $($field: $crate::scenario::syntax::section::section!(
                        @read $presence, reader, table, stringify!($field), $parser $(, $default)?
                    )?,)*
                    $($extra: Default::default(),)*
                };
                $crate::scenario::syntax::section::section!(@resolve parsed, table, reader $(, $resolve)?)
            }
        }
    };
    (@output) => { Self };
    (@output $output:ty) => { $output };
    (@resolve $parsed:ident, $table:ident, $reader:ident) => { Ok($parsed) };
    (@resolve $parsed:ident, $table:ident, $reader:ident, $resolve:path) => {
        $resolve($parsed, $table, $reader)
    };
    (@list $fields:ident, included, $field:expr, $group:expr) => { $fields.extend($group.fields()) };
    (@list $fields:ident, $presence:ident, $field:expr, $parser:expr) => { $fields.push($field) };
    (@describe $keys:ident, included, $field:expr, $doc:expr, $type:expr, $group:expr) => {
        $keys.extend($group.descriptions())
    };
    (@describe $keys:ident, $presence:ident, $field:expr, $doc:expr, $type:expr, $parser:expr
        $(, $default:literal)?) => {
        $keys.push(section::section!(@key $presence, $field, $doc, $type, || $parser $(, $default)?))
    };
    (@key required, $($args:expr),*) => {
        section::KeyDescription::new(section::Presence::Required, $($args),*)
    };
    (@key filled, $($args:expr),*) => {
        section::KeyDescription::new(section::Presence::Filled, $($args),*)
    };
    (@key optional, $($args:expr),*) => { section::KeyDescription::optional($($args),*) };
    (@key default, $field:expr, $doc:expr, $type:expr, $parser:expr, $default:literal) => {
        section::KeyDescription::new(
            section::Presence::Default($default), $field, $doc, $type, $parser
        )
    };
    (@read included, $reader:ident, $table:ident, $field:expr, $group:expr) => {
        $group.read($table, $reader)
    };
    (@read optional, $reader:ident, $table:ident, $field:expr, $parser:expr) => {
        $reader.optional($table, $field, &$parser)
    };
    (@read default, $reader:ident, $table:ident, $field:expr, $parser:expr, $default:literal) => {
        $reader.or_default($table, $field, &$parser, $default)
    };
    (@read $required_or_filled:ident, $reader:ident, $table:ident, $field:expr, $parser:expr) => {
        $reader.required($table, $field, &$parser)
    };
}
pub(in crate::scenario) use section;
