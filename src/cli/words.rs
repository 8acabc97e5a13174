//! Words by which a list is searched.

use clap::Args;

use super::exit::{Exit, Failure};
use crate::scenario::hint;

/// What is looked for.
#[derive(Debug, Args)]
pub(super) struct Words {
    /// List only the entries whose name or description contains all of these words
    #[arg(value_name = "WORD")]
    words: Vec<String>,
}

impl Words {
    /// Those of `all` whose `name` or `meaning` has every word, or that there are none.
    pub(super) fn pick<T>(
        &self,
        all: impl IntoIterator<Item = T>,
        name: impl Fn(&T) -> String,
        meaning: impl Fn(&T) -> String,
    ) -> Result<Vec<T>, Failure> {
        let words: Vec<_> = self.words.iter().map(|word| word.to_lowercase()).collect();
        let mut names = Vec::new();
        let mut picked = Vec::new();
        for one in all {
            let name = name(&one);
            let text = format!("{name} {}", meaning(&one)).to_lowercase();
            if words.iter().all(|word| text.contains(word)) {
                picked.push(one);
            }
            names.extend(name.split(['.', ' ']).map(str::to_owned));
        }
        if !picked.is_empty() {
            return Ok(picked);
        }
        let unknown =
            |word: &&String| !names.iter().any(|name| name.to_lowercase().contains(*word));
        let word = words.iter().find(unknown).unwrap_or(&words[0]);
        let everything = || "leave out the search words to list everything".to_owned();
        let message = format!(
            "nothing matches `{}`; {}",
            self.words.join(" "),
            hint(word, &names, everything)
        );
        Err(Failure::new(Exit::Usage, message))
    }
}
