//! Finds the recipes of the manual by the user's words.

const MANUAL: &str = include_str!("../../../docs/recipes.md");
const CONTEXT: &str = "The names are those of `faxsim new FILE --example one-office`. If your file already has a table, add or replace only its keys.\n";
const MIN_STEM_LENGTH: usize = 5;

/// Returns the recipes whose title or introduction has all words of `query`, as text. A path such as
/// `servers.lines` asks for a key, and has none.
pub(in crate::cli) fn find(query: &[String]) -> Option<String> {
    if query.iter().any(|word| word.contains('.')) {
        return None;
    }
    let wanted = words(&query.join(" "));
    let mut text = String::new();
    for recipe in MANUAL.split("\n## ").skip(1).filter(|_| !wanted.is_empty()) {
        let known = words(recipe.split("```").next()?);
        if wanted.iter().all(|word| has_word(&known, word)) {
            text.extend(
                recipe
                    .lines()
                    .filter(|line| !line.starts_with("```"))
                    .flat_map(|line| [line, "\n"]),
            );
            text.push('\n');
        }
    }
    (!text.is_empty()).then(|| text + CONTEXT)
}

fn words(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

/// A plural matches too, and so does a long start of a word: `mirror` finds "mirroring", but `late` not "later".
fn has_word(known: &[String], word: &str) -> bool {
    let singulars = [word.strip_suffix('s'), word.strip_suffix("es")];
    let is_stem = word.len() >= MIN_STEM_LENGTH;
    known.iter().any(|other| {
        other == word || is_stem && other.starts_with(word) || singulars.contains(&Some(other))
    })
}
