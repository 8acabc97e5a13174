//! The sentences about violated invariants.

/// First words of a violation's description that are safe to capitalise. Any other first word may
/// be a server name, which must keep its case.
const CAPITALISABLE_WORDS: [&str; 8] = ["from", "a", "an", "job", "messages", "more", "the", "two"];

/// Capitalises the description of a violation, unless it may start with a server name.
pub(crate) fn capitalise_description(description: &str) -> String {
    match description.split_once(' ') {
        Some((first, _)) if CAPITALISABLE_WORDS.contains(&first) => {
            description[..1].to_uppercase() + &description[1..]
        }
        _ => description.to_owned(),
    }
}

/// Returns a text such as "no undetected duplicates. Job 1 was delivered twice", without a final
/// full stop.
pub(crate) fn format_violation(invariant: &str, description: &str) -> String {
    format!("{invariant}. {}", capitalise_description(description))
}

/// Returns a text such as "Violated: no undetected duplicates. Job 1 was delivered twice."
pub(crate) fn format_verdict(invariant: &str, description: &str) -> String {
    format!("Violated: {}.", format_violation(invariant, description))
}

/// Returns the title of a counterexample's chart. The violation's description is too long for it.
pub(crate) fn chart_title(invariant: &str) -> String {
    format!("Violated: {invariant}")
}

/// Returns a line that names a protocol's own invariants, or nothing if it has none.
pub(crate) fn format_own_invariants(names: &[&str]) -> String {
    match names {
        [] => String::new(),
        _ => format!("The protocol's own invariants were checked too: {}.\n", names.join("; ")),
    }
}

/// Returns "an invariant is violated" or, for example, "2 invariants are violated".
pub(crate) fn format_violation_count(count: usize) -> String {
    match count {
        1 => "an invariant is violated".to_owned(),
        _ => format!("{count} invariants are violated"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn verdicts_keep_the_case_of_server_names() {
        assert_eq!(
            format_verdict("no undetected duplicates", "job 1 was delivered twice"),
            "Violated: no undetected duplicates. Job 1 was delivered twice."
        );
        assert_eq!(
            format_verdict("mine", "s0 still has a job"),
            "Violated: mine. s0 still has a job."
        );
    }
}
