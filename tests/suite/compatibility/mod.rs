//! Tests that the files of earlier releases still open.

mod other_revisions;
mod release_0_2;
mod releases;
mod revisions;
mod stored;
mod tables;

/// Returns whether the number `revision` is a word of `message`.
fn names_revision(message: &str, revision: u32) -> bool {
    let mut words =
        message.split_whitespace().map(|word| word.trim_end_matches([',', ';', ':', '.']));
    words.any(|word| word == revision.to_string())
}
