//! The names of the built-in selection strategies.

/// Pairs each strategy name with the full names of the two policies that can use it.
macro_rules! with_policy_names {
    ($($strategy:literal),*) => {
        [$(($strategy, [concat!("patent/", $strategy), concat!("hardened/", $strategy)])),*]
    };
}

/// The built-in strategies for selecting a helper (the peer that takes over a fax), each with its
/// `patent/` and `hardened/` policy name.
pub(super) const STRATEGIES: [(&str, [&str; 2]); 10] = with_policy_names![
    "first-offer",
    "nearest",
    "most-free",
    "least-loaded",
    "round-robin",
    "random",
    "listed-order",
    "d-peers",
    "threshold",
    "gossip"
];

pub(in crate::scenario) fn is_builtin_strategy(name: &str) -> bool {
    STRATEGIES.iter().any(|(strategy, _)| *strategy == name)
}
