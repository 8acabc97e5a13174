//! Filters the listings of `faxsim keys`, `faxsim metrics` and `faxsim facts` by search terms.

use clap::Args;

use crate::cli::exit::{Exit, Failure};
use crate::scenario::{hint, search_term};

/// Search terms that filter a list.
#[derive(Debug, Args)]
pub(in crate::cli) struct SearchTerms {
    /// List only the entries whose name or description contains all of these words
    #[arg(value_name = "WORD")]
    pub(in crate::cli) words: Vec<String>,
}

impl SearchTerms {
    /// Returns the `entries` whose `name` and `description` together contain every search term.
    /// Fails with a hint if none match.
    pub(in crate::cli) fn filter<T>(
        &self,
        entries: impl IntoIterator<Item = T>,
        name: impl Fn(&T) -> String,
        description: impl Fn(&T) -> String,
    ) -> Result<Vec<T>, Failure> {
        let words: Vec<_> = self.words.iter().map(|word| search_term(word)).collect();
        let mut name_segments = Vec::new();
        let mut matches = Vec::new();
        for entry in entries {
            let name = name(&entry);
            let text = format!("{name} {}", description(&entry)).to_lowercase();
            if words.iter().all(|word| text.contains(word)) {
                matches.push(entry);
            }
            name_segments.extend(name.split(['.', ' ']).map(str::to_owned));
        }
        if !matches.is_empty() {
            return Ok(matches);
        }
        let is_unknown = |word: &&String| {
            !name_segments.iter().any(|segment| segment.to_lowercase().contains(*word))
        };
        // Base the spelling hint on the first word that occurs in no name, as it is the likeliest
        // typo.
        let suspect_word = words.iter().find(is_unknown).unwrap_or(&words[0]);
        let fallback_hint = || "leave out the search words to list everything".to_owned();
        let message = format!(
            "nothing matches `{}`; {}",
            self.words.join(" "),
            hint(suspect_word, &name_segments, fallback_hint)
        );
        Err(Failure::new(Exit::Usage, message))
    }
}
