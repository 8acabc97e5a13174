//! Tests that the README, the guides and the published reports describe the program as it is.

mod examples;
mod findings;
#[cfg(unix)]
mod help;
mod keys;
mod layers;
mod links;
#[cfg(unix)]
mod readme;
mod recipes;
mod reports;
mod studies;
