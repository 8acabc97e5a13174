//! Checks the verdicts and the proposals of a failure analysis against the formula that answers its runs.
//! B(n, a) is the Erlang B blocking probability for n lines and a erlangs.

use std::convert::Infallible;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::FailoverRequest;
use crate::base::units::{Span, Time};
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;
use crate::scenario::{Overrides, Scenario, parse};
use crate::sizing::capacity::tests::erlang::{
    ErlangRuns, blocking_target, erlang_b, limit_that_needs, lines_for, loss_site,
};
use crate::sizing::cases::criteria::{Criteria, Period, Targets};
use crate::sizing::design::propose;
use crate::sizing::impacts::{FailoverDesign, analyse};
use crate::sizing::results::failover::{FailoverFindings, FailureFinding, Impact};
use crate::sizing::results::proposal::Proposal;
use crate::tests::size::quick_or_full;

struct Outcome {
    findings: FailoverFindings,
    /// If one was requested, with the site that it gives.
    proposal: Option<(Proposal, Scenario)>,
}

impl Outcome {
    fn impact(&self, part: &str) -> &Impact {
        self.findings.main().impact_of(part).unwrap_or_else(|| panic!("{part} was not tried"))
    }
}

/// Analyses `site` with the runs of `source`.
fn failover(source: &ErlangRuns, site: &str, request: &FailoverRequest) -> Outcome {
    let loaded = parse("office.toml", site, &Overrides::default()).unwrap();
    let mut query = request.options.query(loaded.file(), &loaded).unwrap();
    query.tries_remedies = false;
    let design = FailoverDesign::new(&query, &loaded.scenario).unwrap();
    let columns = design.column_metrics();
    let mut case_runs = |_: &str, runs: &[(usize, u32)]| {
        let mut results = Vec::new();
        for &(number, replication) in runs {
            let scenario = design.scenario_of_runs(number);
            results.push(source.measure(&scenario, replication.into(), &columns));
        }
        Ok::<_, Infallible>(results)
    };
    let Ok(findings) = analyse(&design, request.replications, &mut case_runs);
    if request.proposed_file.is_none() {
        return Outcome { findings, proposal: None };
    }
    let mut search_runs = source;
    let proposal = propose(
        (&query, &design),
        request.replications,
        findings.main(),
        &mut search_runs,
        &|_| {},
    );
    let proposal = proposal.unwrap();
    let proposed = loaded.with_overrides(&proposal.design.set).unwrap().scenario;
    Outcome { findings, proposal: Some((proposal, proposed)) }
}

/// Returns the request that at most the fraction `limit` of calls is blocked while any of `parts` is down.
fn request_for(limit: f64, parts: &[&str]) -> FailoverRequest {
    let mut request = FailoverRequest::default().target(&blocking_target(limit));
    for part in parts {
        request = request.part(part);
    }
    request
}

/// Returns the proposal for `site`, and the site with its changes.
fn proposal_for(seed: u64, site: &str, request: FailoverRequest) -> (Proposal, Scenario) {
    failover(&ErlangRuns::new(seed), site, &request.propose("better.toml")).proposal.unwrap()
}

fn verdict_of(proposal: &Proposal) -> Option<TargetVerdict> {
    proposal.outcome.as_ref()?.verdict()
}

fn lines_of(site: &Scenario) -> Vec<u32> {
    site.servers.iter().map(|server| server.lines).collect()
}

/// The servers have 2, 4 and 7 lines, and the trunks 9 and 7 channels.
const UNEQUAL_PARTS: &str = "servers.fax = { count = 3, lines = 2 }\nservers.fax2.lines = 4\nservers.fax3.lines = 7\n\
    trunks = { main-sip.channels = 9, backup.channels = 7 }";

#[test]
fn failures_are_ranked_and_judged_by_the_capacity_that_they_leave() {
    // Worst first, each with the calls that the site can still carry.
    let failures = [("fax3", 6), ("main-sip", 7), ("fax2", 9), ("fax1", 11)];
    let request = request_for(limit_that_needs(8, 5.0), &["fax1", "fax2", "fax3", "main-sip"]);
    let outcome = failover(&ErlangRuns::new(0), &loss_site(5.0, UNEQUAL_PARTS), &request);
    let ranked: Vec<_> =
        outcome.findings.main().failures.iter().map(FailureFinding::name).collect();
    assert_eq!(ranked, failures.map(|(part, _)| part));
    for (part, capacity) in failures {
        let impact = outcome.impact(part);
        let expected = if capacity >= 8 { TargetVerdict::Yes } else { TargetVerdict::No };
        assert_eq!(impact.verdict(), Some(expected), "{part}");
        // The outage has 150 calls. The mean of 20 runs has a standard error of up to 1.5 of them.
        let added = 150.0 * (erlang_b(capacity, 5.0) - erlang_b(13, 5.0));
        assert!((impact.faxes.missed.value - added).abs() < 4.5, "{part}: {:?}", impact.faxes);
    }
    assert_eq!(outcome.findings.main().baseline.verdict(), Some(TargetVerdict::Yes));
    assert_eq!(outcome.findings.verdict(), Some(TargetVerdict::No));
}

#[test]
fn failure_gets_more_runs_until_it_is_settled_unless_their_number_is_given() {
    let site = loss_site(5.0, "servers.fax = { count = 2, lines = 10 }");
    // A value within a fifth of its limit may stay inconclusive.
    for (factor, settled) in [(1.4, TargetVerdict::Yes), (0.7, TargetVerdict::No)] {
        let request = request_for(factor * erlang_b(10, 5.0), &["fax1"]);
        let verdict = |request| failover(&ErlangRuns::new(0), &site, request).findings.verdict();
        assert_eq!(verdict(&request), Some(settled));
        assert_eq!(verdict(&request.clone().replications(10)), Some(TargetVerdict::Undecided));
    }
}

/// A verdict has 95 % confidence. It is hardest within a fifth of the limit.
#[test]
fn at_most_one_verdict_in_twenty_is_wrong_near_the_limit() {
    let sites = quick_or_full(20, 400);
    let mut wrong = Vec::new();
    let mut conclusive = 0;
    for seed in 0..sites {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let erlangs = f64::from(random.random_range(4..=12));
        let lines = lines_for(erlangs, 0.1);
        let factor = random.random_range(0.8..1.2);
        let site = loss_site(erlangs, &format!("servers.fax = {{ count = 2, lines = {lines} }}"));
        let request = request_for(factor * erlang_b(lines, erlangs), &["fax1"]).replications(100);
        let verdict = failover(&ErlangRuns::new(seed), &site, &request).impact("fax1").verdict();
        if verdict != Some(TargetVerdict::Undecided) {
            conclusive += 1;
            if (verdict == Some(TargetVerdict::Yes)) != (factor >= 1.0) {
                wrong.push(seed);
            }
        }
    }
    assert!(wrong.len() as u64 * 20 <= sites, "{wrong:?}");
    assert!(conclusive * 4 >= sites, "{conclusive}");
}

#[test]
fn site_that_survives_every_failure_needs_no_change() {
    let site = loss_site(5.0, "servers.fax = { count = 2, lines = 12 }");
    let (proposal, _) = proposal_for(0, &site, request_for(0.05, &["fax1", "fax2"]));
    assert_eq!(
        (verdict_of(&proposal), proposal.design.changes.len()),
        (Some(TargetVerdict::Yes), 0)
    );
}

/// Short runs size the design, and count a size that they cannot decide as too small.
#[test]
fn proposed_lines_are_enough_with_at_most_one_to_spare() {
    for seed in 0..quick_or_full(2, 30) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let erlangs = f64::from(random.random_range(3..=8));
        let needed = lines_for(erlangs, random.random_range(0.04..0.1));
        let parts = "servers.fax = { count = 2, lines = 2 }\ndesign.keep = ['count']";
        let request = request_for(limit_that_needs(needed, erlangs), &["fax1", "fax2"]);
        let (proposal, site) = proposal_for(seed, &loss_site(erlangs, parts), request);
        assert_eq!(verdict_of(&proposal), Some(TargetVerdict::Yes), "{:?}", proposal.design.set);
        for lines in lines_of(&site) {
            assert!((needed..=needed + 1).contains(&lines), "{needed}: {:?}", proposal.design.set);
        }
    }
}

#[test]
fn prices_choose_between_more_servers_and_more_lines() {
    // The site needs 8 lines besides those of either present server. A new server is not failed here.
    for (server_cost, buys_server) in [(1, true), (1_000, false)] {
        let parts = format!(
            "servers.fax = {{ count = 2, lines = 2 }}\ndesign = {{ line-cost = 20, server-cost = {server_cost} }}"
        );
        let request = request_for(limit_that_needs(8, 5.0), &["fax1", "fax2"]);
        let (proposal, site) = proposal_for(0, &loss_site(5.0, &parts), request);
        let lines = lines_of(&site);
        assert_eq!(verdict_of(&proposal), Some(TargetVerdict::Yes), "{lines:?}");
        let surviving = lines.iter().sum::<u32>() - lines[0].max(lines[1]);
        assert!(surviving >= 8 && (lines.len() > 2) == buys_server, "{lines:?}");
        let cost = 20 * (lines.iter().sum::<u32>() - 4) + server_cost * (lines.len() as u32 - 2);
        assert_eq!(proposal.cost(), f64::from(cost), "{lines:?}");
    }
}

#[test]
fn sizes_are_listed_and_servers_are_added_beyond_the_largest() {
    // The survivors need 8 lines.
    for (listed, expected) in [("[2, 6, 12]", vec![12, 12]), ("[2, 5]", vec![5, 5, 5])] {
        let parts = format!(
            "servers.fax = {{ count = 2, lines = 2 }}\n\
             design = {{ line-cost = 1, server-cost = 1000, sizes.lines = {listed} }}"
        );
        let request = request_for(limit_that_needs(8, 5.0), &["fax1", "fax2"]);
        let (proposal, site) = proposal_for(0, &loss_site(5.0, &parts), request);
        assert_eq!((verdict_of(&proposal), lines_of(&site)), (Some(TargetVerdict::Yes), expected));
    }
}

#[test]
fn only_trunk_gets_a_second_one_unless_trunks_are_kept() {
    let parts = "servers.fax = { count = 1, lines = 20 }\ntrunks.sip.channels = 9";
    let request = request_for(limit_that_needs(8, 5.0), &["sip"]);
    let (proposal, site) = proposal_for(0, &loss_site(5.0, parts), request.clone());
    let channels: Vec<_> = site.trunks.iter().map(|trunk| trunk.channels).collect();
    assert_eq!(verdict_of(&proposal), Some(TargetVerdict::Yes));
    assert!(matches!(channels[..], [9, 8 | 9]), "{channels:?}");

    let kept = loss_site(5.0, &format!("{parts}\ndesign.keep = ['trunks']"));
    let (proposal, site) = proposal_for(0, &kept, request);
    assert_eq!((verdict_of(&proposal), site.trunks.len()), (Some(TargetVerdict::No), 1));
}

/// A steady flow is no batch, however many faxes it has.
#[test]
fn callers_compete_with_a_batch_of_ten_faxes_only_when_it_is_due() {
    let mut rng = ChaCha8Rng::seed_from_u64(0);
    for batch in 2..=50 {
        let batch_hour: u64 = rng.random_range(1..10);
        let incoming_rate = rng.random_range(1..40);
        let outgoing_rate = rng.random_range(1..50_000);
        let site = format!(
            "equipment = '1993'\nstart = 'Mon 00:00'\nlength = '12 h'\n\
             servers.fax.lines = 4\nfacsimiles.remote.lines = 1000\n\
             documents.letter.pages = ['itu1']\n\
             [[traffic]]\nfrom = 'remote'\nrate = '{incoming_rate} /h'\n\
             [[traffic]]\nrate = '{outgoing_rate} /h'\n\
             [[traffic]]\nat = ['{batch_hour:02}:00']\nbatch = {batch}\n"
        );
        let loaded = parse("office.toml", &site, &Overrides::default()).unwrap();
        let claims = ["outgoing.delivery_time.p95 <= 1 h", "calls.incoming.answered >= 99 %"];
        let targets = Targets::new(claims.map(|claim| loaded.claim(claim).unwrap()).into());
        for hour in 0..11 {
            let from = Time::ZERO + Span::from_secs(3_600 * hour);
            let outage = Period::Outage(Window { from, until: from + Span::from_secs(3_600) });
            let criteria = Criteria::new(&loaded.scenario, &targets, outage);
            let expected = if hour == batch_hour && batch >= 10 { vec![1] } else { Vec::new() };
            assert_eq!(criteria.targets_beside_batch(), expected, "hour {hour} of\n{site}");
        }
    }
}
