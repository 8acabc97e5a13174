//! Detects a division in a custom selection strategy whose quotient is a fraction, as in
//! `idle_lines / lines`. Expressions use integers, so such a quotient is only ever 0 or 1.

use super::custom_policy::{Candidate, CustomPolicy, HelpRequest};
use super::message::FreeCapacity;
use super::parts::Part;
use super::retries::RetryPolicy;
use super::setup::ServerSetup;
use crate::base::ids::ServerId;
use crate::base::units::{Bytes, Span};

/// The extremes of the servers that can make an offer.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OfferLimits {
    pub(crate) servers: u32,
    pub(crate) most_lines: u32,
    /// The smallest and the largest disk.
    pub(crate) disk: [Bytes; 2],
    /// The server with the highest `call-cost`.
    pub(crate) dearest: ServerId,
}

/// What one division has yielded so far.
#[derive(Clone, Copy, Debug, Default)]
struct Quotients {
    had_remainder: bool,
    exceeded_one: bool,
}

impl CustomPolicy {
    /// Returns whether some division discards a remainder, and has no quotient beyond 1 for any of
    /// a set of offers that spans `limits`.
    pub(crate) fn truncates_a_fraction(self, limits: OfferLimits) -> bool {
        let mut divisions = vec![Quotients::default(); self.order().expression.division_count()];
        let setup = ServerSetup {
            id: ServerId(limits.servers),
            peers: (0..limits.servers).map(ServerId).collect(),
            near: vec![ServerId(0)],
            proxy: None,
            call_cost: Span::ZERO,
            waiting_room: None,
            retries: RetryPolicy::default(),
        };
        for free in capacities(limits) {
            if divisions.iter().all(|division| division.exceeded_one) {
                return false;
            }
            for candidate in candidates(&setup, free, limits) {
                self.record_quotients(&candidate, &mut divisions);
            }
        }
        divisions.iter().any(|division| division.had_remainder && !division.exceeded_one)
    }

    fn record_quotients(self, candidate: &Candidate<'_>, divisions: &mut [Quotients]) {
        let mut divisions = divisions.iter_mut();
        self.evaluate(candidate, |dividend, divisor| {
            let division = divisions.next().expect("every evaluation performs each division once");
            if let Some(quotient) = dividend.checked_div(divisor) {
                division.exceeded_one |= quotient.unsigned_abs() > 1;
                division.had_remainder |= dividend % divisor != 0;
            }
        });
    }
}

/// Returns reports of free capacity, from an idle server to a full one.
fn capacities(limits: OfferLimits) -> Vec<FreeCapacity> {
    // Fractions of a single line have no remainder, but show the same mistake.
    let most = limits.most_lines.max(2);
    let lines = [(most, most), (most - 1, most), (most / 2, most), (1, most), (0, most), (1, 1)];
    let mut capacities = Vec::new();
    for (lines, lines_in_all) in lines {
        for memory_in_all in limits.disk {
            for memory in [memory_in_all.get(), memory_in_all.get() / 2, 1].map(Bytes::new) {
                let free = FreeCapacity {
                    memory,
                    memory_in_all,
                    lines,
                    lines_in_all,
                    places: 0,
                    waiting: 0,
                };
                capacities.extend([u32::MAX, 1, 0].map(|waiting| FreeCapacity { waiting, ..free }));
            }
        }
    }
    capacities
}

/// Returns offers of the capacity `free` by different peers, for different requests.
fn candidates(setup: &ServerSetup, free: FreeCapacity, limits: OfferLimits) -> Vec<Candidate<'_>> {
    let mut candidates = Vec::new();
    for shortage in [Part::Line, Part::Disk, Part::Modem, Part::Imaging] {
        // A peer makes no offer for a fax that it cannot store.
        for size in [free.memory, Bytes::new(1)] {
            for id in [ServerId(0), ServerId(limits.servers - 1), limits.dearest] {
                let request = HelpRequest { shortage, size };
                let last_helpers = [None, Some(id)];
                candidates.extend(last_helpers.map(|last_helper| Candidate {
                    setup,
                    request,
                    last_helper,
                    id,
                    free,
                }));
            }
        }
    }
    candidates
}
