//! The variations of a scenario that a study compares.

use super::study::FILE_PREFIX;

/// A set of overrides that some runs apply to the scenario file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variation {
    /// The variation's name.
    pub name: String,
    /// The overrides, each `path=value` as for the option `--set`.
    pub set: Vec<String>,
}

impl Variation {
    /// Returns the variation's scenario file, if the study compares several.
    pub(crate) fn file(&self) -> Option<&str> {
        // A table replaces a part that is called `file`.
        self.set.first()?.strip_prefix(FILE_PREFIX).filter(|name| !name.ends_with('}'))
    }

    /// Returns the overrides that the study varies, as `(path, value)`. These are the ones that
    /// also appear in the variation's name, which has the form `path=value, path=value`.
    pub fn varied(&self) -> impl Iterator<Item = (&str, &str)> {
        let overrides = self.set.iter().filter_map(|assignment| assignment.split_once('='));
        overrides.map(|(path, value)| (path.trim(), value.trim().trim_matches('"'))).filter(
            |(path, value)| {
                let pair = format!("{path}={value}");
                let mut matches = self.name.match_indices(&pair);
                matches.any(|(at, _)| at == 0 || self.name[..at].ends_with(", "))
            },
        )
    }
}
