//! Lines that a server keeps for callers, against the exact Markov chain.

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::{POLICIES, metric, parse, run_with};
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

/// A server whose callers are lost and whose own faxes wait. Calls take one unit of time on average.
struct Chain {
    lines: usize,
    reserved: usize,
    incoming_rate: f64,
    outgoing_rate: f64,
}

impl Chain {
    const MAX_OUTGOING: usize = 120;

    fn dials(&self, incoming: usize, outgoing: usize) -> usize {
        outgoing.min(self.lines - incoming.max(self.reserved))
    }

    /// Returns the probability that all lines are busy, by power iteration. A state is the number of
    /// incoming calls, and that of outgoing faxes in a call or waiting.
    fn blocking(&self) -> f64 {
        let total_rate = self.incoming_rate + self.outgoing_rate + self.lines as f64;
        let mut states = vec![[0.0; Self::MAX_OUTGOING + 1]; self.lines + 1];
        states[0][0] = 1.0;
        let mut blocking = 0.0;
        for _ in 0..2_000 {
            blocking = 0.0;
            for (incoming, row) in states.clone().into_iter().enumerate() {
                for (outgoing, probability) in row.into_iter().enumerate() {
                    let dials = self.dials(incoming, outgoing);
                    let is_full = incoming + dials == self.lines;
                    blocking += f64::from(is_full) * probability;
                    for (rate, next_incoming, next_outgoing) in [
                        (self.incoming_rate, incoming + usize::from(!is_full), outgoing),
                        (self.outgoing_rate, incoming, Self::MAX_OUTGOING.min(outgoing + 1)),
                        (incoming as f64, incoming.saturating_sub(1), outgoing),
                        (dials as f64, incoming, outgoing.saturating_sub(1)),
                    ] {
                        states[incoming][outgoing] -= probability * rate / total_rate;
                        states[next_incoming][next_outgoing] += probability * rate / total_rate;
                    }
                }
            }
        }
        blocking
    }
}

#[test]
fn a_mailing_leaves_the_reserved_lines_to_callers() {
    let text = "length = '30 min'\nprotect-callers = false\nservers.fax = { count = 2, lines = 4, disk = '9 GiB', profile = 'hylafax' }\n\
        clients.office = { count = 2, server = 'fax' }\ndocuments.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
        traffic = [{ at = '1 s', batch = 300 }, { from = 'remote', interval = '97 s', redials = 0 }]";
    for policy in POLICIES {
        let [without, with] = ["fax.incoming-only=0", "fax.incoming-only=1"].map(|lines| {
            metric(
                &run_with(text, &[&format!("policy={policy}"), lines], &mut ()),
                "calls.incoming.answered",
            )
        });
        assert!(without < 0.5 && with >= 1.0, "{policy}: {without}, {with}");
    }
    assert!(parse(text, &["fax.incoming-only=5"]).unwrap_err().to_string().contains("has only 4"));
}

#[test]
fn blocking_agrees_with_the_markov_chain_under_every_policy() {
    let mut random = ChaCha8Rng::seed_from_u64(first_seed(1));
    let mut largest_gain = 0.0_f64;
    for policy in POLICIES.iter().cycle().take(quick_or_full(2, 48)) {
        let lines = random.random_range(2..=6);
        let reserved = random.random_range(1..=lines / 2);
        let outgoing_rate = (lines - reserved) as f64 * random.random_range(0.5..0.7);
        let chain = Chain {
            lines,
            reserved,
            incoming_rate: reserved as f64 * random.random_range(0.4..0.9),
            outgoing_rate,
        };
        let text = format!(
            "policy = '{policy}'\nlength = '500 h'\nlans.lan.ideal = true\nsetup-time = '0 s'\n\
             servers.fax = {{ lines = {lines}, incoming-only = {reserved}, disk = '9 GiB', imaging-rate = '9 Gbit/s', diagnosis-time = '0 s' }}\n\
             queues.queue.disk = '9 GiB'\ndocuments.letter = {{ pages = ['itu1'], holding-time = {{ exponential = '1 min' }} }}\n\
             traffic = [{{ rate = '{outgoing_rate:.4} /min' }}, {{ from = 'remote', rate = '{:.4} /min', redials = 0 }}]",
            chain.incoming_rate
        );
        let simulated = 1.0 - metric(&run_with(&text, &[], &mut ()), "calls.incoming.answered");
        let exact = chain.blocking();
        assert!((simulated - exact).abs() < 0.015, "{simulated} against {exact} for\n{text}");
        largest_gain = largest_gain.max(Chain { reserved: 0, ..chain }.blocking() - exact);
    }
    assert!(largest_gain > 0.03, "the test must tell reserved lines from others");
}

/// Three servers share a trunk. One sends a mailing, and another receives.
#[test]
fn mailing_that_is_spread_over_a_trunk_loses_no_caller() {
    let text = "length = '8 h'\nservers = { billing.lines = 8, orders.lines = 12, legal.lines = 8 }\ntrunks.sip.channels = 12\n\
                traffic = [{ from = 'remote', to = 'orders', rate = '600/day' }, \
                { from = 'billing', at = '10:00', batch = 500, deadline = '3 h' }]\n";
    for policy in ["policy=hardened", "policy=ideal-pool"] {
        let protected = run_with(text, &[policy], &mut ());
        assert_eq!(
            [metric(&protected, "undelivered"), metric(&protected, "late")],
            [0.0; 2],
            "{policy}"
        );
        let unprotected = run_with(text, &[policy, "protect-callers=false"], &mut ());
        assert!(metric(&unprotected, "undelivered") >= 10.0, "{policy}");
    }
}
