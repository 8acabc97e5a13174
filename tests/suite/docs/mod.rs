//! Tests that the README, the guides and the published reports describe the program as it is.

mod development;
mod examples;
mod findings;
#[cfg(unix)]
mod help;
mod invariants;
mod keys;
mod layers;
mod links;
#[cfg(unix)]
mod readme;
mod recipes;
mod reference;
mod reports;
#[cfg(unix)]
mod snippets;
mod studies;
