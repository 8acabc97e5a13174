//! Lets a protocol declare its settings in one place. The [`settings`] macro generates a struct
//! from a table of fields. The defaults, the validation of scenario files, the JSON schema, the
//! output of the `explain` command and the reference documentation all derive from that table.

use serde::Serialize;
use serde::de::DeserializeOwned;

/// A settings struct that can describe its own fields.
pub(crate) trait DescribedSettings: Default + Serialize + DeserializeOwned {
    /// A one-sentence description of the struct as a whole.
    const DESCRIPTION: &'static str;

    /// Returns a description of each setting.
    fn settings() -> Vec<SettingInfo>;
}

/// Describes one setting.
pub(crate) struct SettingInfo {
    /// The name of the Rust field.
    pub(crate) field: &'static str,
    /// The setting's documentation, as shown to users.
    pub(crate) description: &'static str,
    pub(crate) kind: SettingKind,
}

/// The type and the allowed values of a setting.
#[derive(Clone)]
pub(crate) enum SettingKind {
    /// A duration between a minimum and a maximum, inclusive. Both are written as in a scenario
    /// file, such as `"1 ms"`.
    Time(&'static str, &'static str),
    /// An integer between a minimum and a maximum, inclusive.
    Integer(u32, u32),
    Bool,
    /// One of the listed names.
    OneOf(Vec<&'static str>),
}

/// Generates a struct that implements [`DescribedSettings`] from rows of the form
/// `field: Type = default, kind;`, where `kind` is a [`SettingKind`]. Each row's doc comment is
/// also shown to scenario authors. Fields in the optional trailing `with` block cannot be set from
/// a file.
macro_rules! settings {
    ($(#[doc = $struct_doc:literal])* $vis:vis struct $name:ident {
        $($(#[doc = $doc:literal])* $field:ident: $type:ty = $default:expr, $kind:expr;)*
    } $(with {
        $($(#[doc = $extra_doc:literal])* $extra:ident: $extra_type:ty = $extra_default:expr;)*
    })?) => {
        $(#[doc = $struct_doc])*
        #[derive(
            Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash,
            serde::Serialize, serde::Deserialize,
        )]
        #[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
        $vis struct $name {
            $($(#[doc = $doc])* $vis $field: $type,)*
            $($($(#[doc = $extra_doc])* #[serde(skip)] $vis $extra: $extra_type,)*)?
        }

        impl Default for $name {
            fn default() -> Self {
                Self { $($field: $default,)* $($($extra: $extra_default,)*)? }
            }
        }

        impl $crate::protocol::settings::DescribedSettings for $name {
            const DESCRIPTION: &'static str = concat!($($struct_doc),*).trim_ascii();

            fn settings() -> Vec<$crate::protocol::settings::SettingInfo> {
                use $crate::protocol::settings::{SettingKind::*, SettingInfo};
                vec![$(SettingInfo {
                    field: stringify!($field),
                    description: concat!($($doc),*).trim_ascii(),
                    kind: $kind,
                },)*]
            }
        }
    };
}
pub(crate) use settings;
