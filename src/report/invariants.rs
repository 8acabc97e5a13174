//! Display names of invariants and of the fuzzer's coverage points (the kinds of event that random
//! runs should exercise). Each invariant and coverage point also has an identifier: a fixed English
//! phrase that is used in action logs, file names, CSV and JSON. The identifiers must not change,
//! so their wording may differ from the display names.

/// The identifier of each invariant, and its display name.
const INVARIANT_NAMES: [(&str, &str); 23] = [
    ("no job is lost", "no fax is lost"),
    ("nobody is told twice", "at most one result per fax"),
    ("no document is doubled without a doubt", "no undetected duplicates"),
    ("servers ask only for what can be", "servers request only valid operations"),
    ("every job comes to an end", "every job completes"),
    ("nothing is left behind", "no leaked state"),
    ("a drained server is empty", "a drained server is empty"),
    ("every wait has a timer", "every wait has a timer"),
    ("every client is told in the end", "every client gets a result"),
    ("nobody who runs is taken for dead", "no live server is declared dead"),
    ("no call is made outside the send window", "no call is made outside the send window"),
    ("no server exceeds the dial limit", "no server exceeds the attempt limit"),
    ("no fax is in doubt without a call", "no fax is in doubt without a call"),
    ("no result is false", "no result is false"),
    ("no failure domain holds every copy", "no failure domain holds every copy"),
    ("every drain comes to an end", "every drain completes"),
    ("lost copies are restored", "lost copies are restored"),
    ("no fax starves beside an idle peer", "no fax starves while a peer is idle"),
    ("no fax waits beside an idle line", "no fax waits beside an idle line"),
    ("no client waits at the wrong server", "no client waits at the wrong server"),
    ("the same plan gives the same run", "runs are deterministic"),
    ("nothing panics", "no panic, exception or endless loop"),
    ("the run stays within the limits", "the run stays within the limits"),
];

/// The identifier and the display name of each coverage point for which the two differ.
const COVERAGE_POINT_NAMES: [(&str, &str); 27] = [
    ("document accepted", "fax accepted"),
    ("document refused", "fax rejected"),
    ("document given up", "fax failed"),
    ("document expired", "fax expired"),
    ("document between terminals delivered", "internal fax delivered"),
    ("facsimile held (RNR)", "remote fax machine held (RNR)"),
    ("call broken", "call dropped"),
    ("nobody helps", "no peer available"),
    ("takeover for want of storage", "takeover: no disk space"),
    ("takeover for want of a line", "takeover: no line"),
    ("takeover for want of a FAX unit", "takeover: no fax modem"),
    ("takeover for want of image processing", "takeover: no rendering"),
    ("transfer between servers broken", "transfer between servers interrupted"),
    ("promise not used", "reservation released unused"),
    ("lease over", "lease expired"),
    ("status asked", "status requested"),
    ("hand-over void", "handover declared void (message x)"),
    ("peer taken for dead", "peer declared dead"),
    ("job of a dead server's taken over", "dead server's job taken over"),
    ("claim made", "job claimed"),
    ("result told as unknown", "outcome reported as unknown"),
    ("server stopped", "server failed"),
    ("server stopped within a step", "server crashed within a step"),
    ("storage failed", "disk failed"),
    ("message doubled", "message duplicated"),
    ("message late", "message delayed"),
    ("header alone sent", "header sent without pages"),
];

/// First words of a violation's description that are safe to capitalise. Any other first word may
/// be a server name, which must keep its case.
const CAPITALISABLE_WORDS: [&str; 8] = ["from", "a", "an", "job", "messages", "more", "the", "two"];

/// Returns the display name that `table` gives for `identifier`, or else `identifier` itself.
fn look_up<'a>(table: &[(&str, &'a str)], identifier: &'a str) -> &'a str {
    table.iter().find(|(known, _)| *known == identifier).map_or(identifier, |(_, name)| name)
}

/// Returns the display name of an invariant, or its identifier if it has none.
pub(crate) fn display_name(identifier: &str) -> &str {
    look_up(&INVARIANT_NAMES, identifier)
}

/// Returns the display name of a coverage point, or its identifier if it has none.
pub(crate) fn coverage_point_name(identifier: &str) -> &str {
    look_up(&COVERAGE_POINT_NAMES, identifier)
}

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
pub(crate) fn format_violation(identifier: &str, description: &str) -> String {
    format!("{}. {}", display_name(identifier), capitalise_description(description))
}

/// Returns a text such as "Violated: no undetected duplicates. Job 1 was delivered twice."
pub(crate) fn format_verdict(identifier: &str, description: &str) -> String {
    format!("Violated: {}.", format_violation(identifier, description))
}

/// Returns the title of a counterexample's chart. The violation's description is too long for it.
pub(crate) fn chart_title(identifier: &str) -> String {
    format!("Violated: {}", display_name(identifier))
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

    /// The `report` module must not depend on `verify`, so the test extracts the identifiers from
    /// the source code of `verify`.
    #[test]
    fn every_invariant_has_a_display_name() {
        let sources = [
            include_str!("../verify/invariants/mod.rs"),
            include_str!("../verify/fuzz/invariants/mod.rs"),
            include_str!("../verify/fuzz/invariants/waste.rs"),
            include_str!("../verify/fuzz/monitor.rs"),
            include_str!("../verify/ledger.rs"),
            include_str!("../verify/fuzz/campaign.rs"),
            include_str!("../verify/fuzz/trial.rs"),
        ];
        let mut identifiers_in_source = Vec::new();
        for source in sources {
            // In those files, an identifier is a string literal that follows one of these prefixes.
            for prefix in [": &str = \"", "to_result(\"", "invariant: \""] {
                identifiers_in_source
                    .extend(source.split(prefix).skip(1).filter_map(|rest| rest.split('"').next()));
            }
        }
        let mut with_display_name = INVARIANT_NAMES.map(|(identifier, _)| identifier);
        identifiers_in_source.sort_unstable();
        with_display_name.sort_unstable();
        assert_eq!(identifiers_in_source, with_display_name);
    }

    #[test]
    fn only_existing_coverage_points_have_display_names() {
        let source = include_str!("../verify/fuzz/coverage_points.rs");
        for (identifier, _) in COVERAGE_POINT_NAMES {
            assert!(source.contains(&format!("\"{identifier}\"")), "{identifier}");
        }
    }

    #[test]
    fn verdicts_keep_unknown_identifiers_and_the_case_of_server_names() {
        assert_eq!(
            format_verdict("no document is doubled without a doubt", "job 1 was delivered twice"),
            "Violated: no undetected duplicates. Job 1 was delivered twice."
        );
        assert_eq!(
            format_verdict("mine", "s0 still has a job"),
            "Violated: mine. s0 still has a job."
        );
    }
}
