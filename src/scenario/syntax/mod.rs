//! Reads and writes the text of scenario files, whatever their keys mean.
//!
//! - `file` reads text in the common encodings, and `tree` holds it as TOML values with their
//!   source locations. `overrides` applies the command line to the tree, and `groups` expands each
//!   table with a `count` into its members. `spelling` applies the older words of `migrate` to the tree.
//! - `section` declares a table's keys. `parsers` reads single values, with the context in `reader`
//!   and `names`. `error`, `hints` and `shorten` describe mistakes, and `mistakes` finds all of a file.
//! - `writer` writes a commented file, and `source_edits` changes values in an existing one, and `relocation` its paths.
//!   `explain` prints a scenario with every key, and `keys` lists all valid keys.
//! - `entity_tables` looks up how a part is declared.

pub(super) mod entity_tables;
pub(crate) mod error;
pub(super) mod explain;
pub(super) mod file;
pub(super) mod groups;
pub(super) mod hints;
pub(crate) mod keys;
pub(super) mod kind;
pub(super) mod mistakes;
pub(super) mod names;
pub(super) mod overrides;
pub(super) mod parsers;
pub(super) mod reader;
pub(super) mod relocation;
pub(super) mod section;
pub(super) mod shorten;
pub(super) mod source_edits;
pub(super) mod spelling;
pub(crate) mod tree;
pub(super) mod writer;
