//! Display names of invariants and of the fuzzer's coverage marks. Their identifiers stay in action logs, file names,
//! CSV and JSON.

/// The identifier of each invariant, and its display name.
const INVARIANTS: [(&str, &str); 18] = [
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
    ("every drain comes to an end", "every drain completes"),
    ("lost copies are restored", "lost copies are restored"),
    ("no fax starves beside an idle peer", "no fax starves while a peer is idle"),
    ("the same plan gives the same run", "runs are deterministic"),
    ("nothing panics", "no panics"),
];

/// The coverage marks whose display names differ from their identifiers.
const MARKS: [(&str, &str); 27] = [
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
    ("hand-over void", "handover cancelled"),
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

/// Words that begin the description of a violation. Any other first word may be a server's name, which keeps its case.
const FIRST_WORDS: [&str; 8] = ["from", "a", "an", "job", "messages", "more", "the", "two"];

fn look_up<'a>(table: &[(&str, &'a str)], identifier: &'a str) -> &'a str {
    table.iter().find(|(known, _)| *known == identifier).map_or(identifier, |(_, name)| name)
}

/// The display name of an invariant, or its identifier if it has none.
pub(crate) fn name(identifier: &str) -> &str {
    look_up(&INVARIANTS, identifier)
}

/// The display name of a coverage mark, or its identifier if it has none.
pub(crate) fn mark(identifier: &str) -> &str {
    look_up(&MARKS, identifier)
}

/// The description of a violation as a sentence, without its full stop.
pub(crate) fn sentence(what: &str) -> String {
    match what.split_once(' ') {
        Some((first, _)) if FIRST_WORDS.contains(&first) => what[..1].to_uppercase() + &what[1..],
        _ => what.to_owned(),
    }
}

/// "no undetected duplicates. Job 1 was delivered twice", without the last full stop.
pub(crate) fn violation(identifier: &str, what: &str) -> String {
    format!("{}. {}", name(identifier), sentence(what))
}

/// "Violated: no undetected duplicates. Job 1 was delivered twice."
pub(crate) fn verdict(identifier: &str, what: &str) -> String {
    format!("Violated: {}.", violation(identifier, what))
}

/// "an invariant is violated" or "2 invariants are violated".
pub(crate) fn violated(count: usize) -> String {
    match count {
        1 => "an invariant is violated".to_owned(),
        _ => format!("{count} invariants are violated"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This layer may not use `verify`, so the identifiers are read from its source.
    #[test]
    fn every_invariant_has_a_display_name() {
        let sources = [
            include_str!("../verify/invariants/mod.rs"),
            include_str!("../verify/fuzz/invariants/mod.rs"),
            include_str!("../verify/fuzz/monitor.rs"),
            include_str!("../verify/fuzz/campaign.rs"),
            include_str!("../verify/fuzz/trial.rs"),
        ];
        let mut found = Vec::new();
        for source in sources {
            for start in [": &str = \"", " (\"", "[(\"", "law: \""] {
                found.extend(source.split(start).skip(1).filter_map(|rest| rest.split('"').next()));
            }
        }
        let mut named = INVARIANTS.map(|(identifier, _)| identifier);
        found.sort_unstable();
        named.sort_unstable();
        assert_eq!(found, named);
    }

    #[test]
    fn only_existing_marks_have_display_names() {
        let source = include_str!("../verify/fuzz/coverage_points.rs");
        for (identifier, _) in MARKS {
            assert!(source.contains(&format!("\"{identifier}\"")), "{identifier}");
        }
    }

    #[test]
    fn verdicts_keep_unknown_identifiers_and_the_case_of_server_names() {
        assert_eq!(
            verdict("no document is doubled without a doubt", "job 1 was delivered twice"),
            "Violated: no undetected duplicates. Job 1 was delivered twice."
        );
        assert_eq!(verdict("mine", "s0 still has a job"), "Violated: mine. s0 still has a job.");
    }
}
