//! The names of the built-in selection strategies.

/// The name of a choice, and of the rules that make it.
macro_rules! with_choices {
    ($($choose:literal),*) => {
        [$(($choose, [concat!("seed/", $choose), concat!("hardened/", $choose)])),*]
    };
}

/// How helpers may be picked, by name.
pub(super) const CHOICES: [(&str, [&str; 2]); 10] = with_choices![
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

/// Whether a way of picking a helper that needs no policy has this name.
pub(super) fn is_choice(name: &str) -> bool {
    CHOICES.iter().any(|(choice, _)| *choice == name)
}
