//! Tests of `faxsim failover`, and of what other commands say about outages.

mod assumptions;
mod availability;
mod comparison;
mod contingency;
mod decision;
mod generated_designs;
mod lookalikes;
mod offices;
mod orders;
mod outages;
mod peaks;
mod proposal;
mod roles;
mod single_points;
mod worst_moment;
mod year;

/// Returns the cells after `label` in the first row of a terminal's `text` that starts with it.
#[track_caller]
fn row<'t>(text: &'t str, label: &str) -> Vec<&'t str> {
    let mut rests = text.lines().filter_map(|line| line.trim_start().strip_prefix(label));
    let rest =
        rests.find(|rest| rest.starts_with("  ")).unwrap_or_else(|| panic!("no {label} in {text}"));
    rest.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect()
}
