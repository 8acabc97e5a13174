//! Generates the tables of `docs/keys.md` and `docs/metrics.md`. `reports/regenerate reference` writes
//! them.

mod keys;
mod metrics;

/// Marks an entry of which the page has only the main part. The listing command prints all of it.
const SHORTENED: &str = "†";

/// Escapes `text` for a cell of a Markdown table.
fn escape(text: &str) -> String {
    let mut parts = Vec::new();
    for (index, part) in text.split('`').enumerate() {
        // A backslash in a code span would be shown.
        let is_code = index % 2 == 1;
        parts.push(if is_code { part.to_owned() } else { part.replace('<', "\\<") });
    }
    parts.join("`").replace("\\< ", "< ").replace("\\<=", "<=").replace('|', "\\|")
}

/// Joins `names` into a list in which each is a code span.
fn code_list(names: &[&str]) -> String {
    format!("`{}`", names.join("`, `"))
}
