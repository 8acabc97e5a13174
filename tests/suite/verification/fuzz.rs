//! Tests of the fuzzer, which runs the full simulation with random traffic and faults. A run
//! depends only on its random seed. The fuzzer finds jobs that the patent's protocol loses, and
//! finds no violation in `hardened`. Counterexamples are shrunk and can be replayed.
//!
//! A plan is the list of actions (settings, traffic and faults) of one run. A trial is one run of a
//! plan, and a campaign is a series of trials with consecutive seeds.
//!
//! In the fuzzer's results, `broken` holds the violations, `invariant` names the violated invariant,
//! `marks` holds the coverage counts, and `twice` counts the runs repeated to check determinism.
//! The regression tests replay logs in `tests/fixtures`.

use std::fmt::Write as _;
use std::fs;
use std::num::NonZeroUsize;

use crate::support::{doc_figures, programs, repository};
use faxsim::internals::scenario::FaultSchedule;
use faxsim::internals::verify::fuzz::campaign::{CampaignConfig, CampaignResult, DETERMINISM};
use faxsim::internals::verify::fuzz::plan::{BaseNetwork, FuzzPlan, PlanAction, PlanActionKind};
use faxsim::internals::verify::fuzz::shrink::shrink;
use faxsim::internals::verify::fuzz::{campaign, generator, trial};
use faxsim::internals::verify::invariants::Violation;
use faxsim::scenario;
use faxsim::scenario::Overrides;
use faxsim::simulation::{self, Outcome};
use faxsim::units::{Span, Time};

use super::known_violations::{Trigger, assert_known};
use crate::support::size::quick_or_full;

const OFFICE: &str = include_str!("../../../scenarios/office-1993.toml");

pub(super) fn office(policy: &str) -> BaseNetwork {
    office_with(vec![format!("policy={policy}")])
}

fn office_with(overrides: Vec<String>) -> BaseNetwork {
    let loaded = scenario::parse("office.toml", OFFICE, &Overrides { seed: None, set: overrides });
    BaseNetwork::new("office.toml", &loaded.expect("the office scenario is valid"))
}

pub(super) fn run_campaign(
    network: &BaseNetwork,
    first_seed: u64,
    runs: u64,
    threads: usize,
) -> CampaignResult {
    let threads = NonZeroUsize::new(threads).expect("the thread count is not zero");
    let config = CampaignConfig { seed: first_seed, runs, threads, only_first: false };
    campaign::run(network, config, &mut |_| true).expect("the plans are valid for the network")
}

#[test]
fn campaign_is_independent_of_thread_count() {
    let network = office("patent");
    let [serial, parallel] = [1, 3].map(|threads| run_campaign(&network, 1, 100, threads));
    assert_eq!(serial.broken, parallel.broken);
    assert_eq!(
        (serial.marks, serial.twice, serial.runs),
        (parallel.marks, parallel.twice, parallel.runs)
    );
}

#[test]
fn consecutive_campaigns_equal_one_long_campaign() {
    let network = office("patent");
    let combined = run_campaign(&network, 1, 60, 2);
    let [first, second] =
        [(1, 25), (26, 35)].map(|(seed, count)| run_campaign(&network, seed, count, 2));
    assert_eq!(combined.broken, [first.broken, second.broken].concat());
    assert_eq!(combined.twice, first.twice + second.twice);
}

#[test]
#[ignore = "needs thousands of random runs"]
fn hardened_has_no_violations_and_reaches_every_coverage_point() {
    let result = run_campaign(&office("hardened"), 1, 1_000, 2);
    assert_eq!(result.broken, []);
    let missing: Vec<_> =
        result.marks.counts().filter(|(_, runs)| *runs == 0).map(|(name, _)| name).collect();
    assert_eq!(missing, [""; 0]);
}

/// Workstation 54 submits a document while its first server has failed permanently and its second
/// server is draining. The document must go to the second server once the drain ends.
#[test]
fn document_moves_to_a_server_after_its_drain_ends() {
    let lines = [
        "set settings.hardened.copies = 2",
        r#"set clients.ws54.server = ["server15", "server14"]"#,
        r#"traffic at = "1 s", documents = "letter", from = "pc52", to = "fax57", send-at = "300 s""#,
        r#"fault part = "server15", at = "20 s""#,
        r#"drain server = "server14", at = "30 s", for = "60 s""#,
        r#"traffic at = "40 s", documents = "letter", from = "ws54", to = "fax57""#,
    ];
    assert_eq!(find_violation(1, 2, &lines), None);
}

/// Returns the lines of a fuzz log that follow its header.
fn action_lines(log: &str) -> Vec<&str> {
    log.lines().skip_while(|&line| line != "---").skip(1).collect()
}

/// Runs the office under `hardened` for `hours` with the actions in `lines`, and returns the
/// violation, if any.
fn find_violation(seed: u64, hours: u64, lines: &[&str]) -> Option<Violation> {
    trial::run(&office("hardened"), &parse_plan(seed, hours, lines))
        .expect("the plan yields a valid scenario")
        .broken
}

fn parse_plan(seed: u64, hours: u64, lines: &[&str]) -> FuzzPlan {
    let actions = lines.iter().map(|line| PlanAction::parse(line).expect(line)).collect();
    FuzzPlan { seed, length: Span::from_secs(hours * 3_600), actions }
}

/// A circulating document is passed from each recipient to the next. The second recipient's only
/// server fails permanently, so the document never reaches the third recipient. The fuzzer must not
/// report that as a violation.
#[test]
fn circulating_document_may_wait_for_an_earlier_recipient() {
    let circulation = r#"traffic at = "5 s", documents = "order", from = "ws54", to = ["pc53", "ws55", "fax57"], service = "circulation""#;
    let lines = [circulation, r#"fault part = "server16", at = "51 s""#];
    assert_eq!(find_violation(1, 11, &lines), None);
}

/// In a ring of four servers, each server's peers are its two neighbours. Server `fax2` has one
/// dead neighbour, and one whose disk is too small for a replica. The fourth server has enough
/// space, but is not a neighbour. The document therefore waits, which is not a violation.
#[test]
fn document_may_wait_for_a_peer_that_can_hold_its_replica() {
    let text = r#"
        policy = "hardened"
        length = "1 h"
        neighbours = 2
        [lans.lan]
        [servers.fax]
        count = 4
        lan = "lan"
        [clients.pc]
        count = 2
        lan = "lan"
        server = "fax2"
        [facsimiles.machine]
        [documents.letter]
        pages = ["itu5"]
        count = 9
    "#;
    let loaded = scenario::parse("circle.toml", text, &Overrides::default())
        .expect("the ring scenario is valid");
    let lines = [
        "set settings.hardened.copies = 2",
        r#"set servers.fax3.disk = "256 KiB""#,
        r#"traffic at = "2 min", documents = "letter", from = "pc1", to = "pc2""#,
        r#"fault part = "fax1", at = "1 min""#,
    ];
    let plan = parse_plan(1, 1, &lines);
    let violation = trial::run(&BaseNetwork::new("circle.toml", &loaded), &plan)
        .expect("the plan yields a valid scenario")
        .broken;
    assert_eq!(violation, None);
}

/// Only two servers are still up, and each holds the other's replicas. One has too little space for
/// a replica of a large document (a drawing), so drawings are rejected and their clients keep
/// resubmitting them. On the other server, these drawings must not keep occupying the space that a
/// smaller document is waiting for.
#[test]
fn oversized_documents_do_not_block_others() {
    let lines = action_lines(include_str!("../../fixtures/kept-out.log"));
    assert_eq!(find_violation(134_144, 3, &lines), None);
}

/// Like the previous test, but the smaller document has a lower priority than the others.
#[test]
fn oversized_documents_do_not_starve_lower_priorities() {
    let lines = action_lines(include_str!("../../fixtures/starved.log"));
    assert_eq!(find_violation(97_078, 11, &lines), None);
}

/// A server takes over a job from a peer that it believes dead. During the call, it learns that the
/// peer has already sent the fax. It must hang up before deleting the fax.
#[test]
fn server_hangs_up_on_learning_the_fax_was_already_sent() {
    let lines = action_lines(include_str!("../../fixtures/result-during-call.log"));
    assert_eq!(find_violation(115_775, 11, &lines), None);
}

/// A server has taken over a fax and is dialling its recipient. The client resubmits the fax,
/// which then expires before the server has accepted it. The server must hang up before deleting
/// the fax.
#[test]
fn server_hangs_up_when_dropping_an_unaccepted_fax() {
    let lines = action_lines(include_str!("../../fixtures/expired-during-call.log"));
    assert_eq!(find_violation(234_265, 11, &lines), None);
}

/// A client never learns that its fax was accepted, and fails over to another server. Both
/// servers have the same mirror, the peer that holds their replicas. The first server must not
/// displace the second server's replica there.
#[test]
fn server_abandoned_by_its_client_displaces_no_replica() {
    let lines = action_lines(include_str!("../../fixtures/copy-displaced.log"));
    assert_eq!(find_violation(326_328, 11, &lines), None);
}

/// The owner of a received fax (the server that deals with its client) holds no copy of it, and
/// the server with the replica fails permanently. Meanwhile the client gets the fax from a third
/// server. In the first log that server is a helper, which stored the fax for the owner. In the
/// second log the fax has changed owners twice. The owner must keep notifying the client, which then
/// confirms that it has the fax.
#[test]
fn owner_learns_from_client_that_the_fax_was_delivered() {
    let helper_case = action_lines(include_str!("../../fixtures/helper-not-heeded.log"));
    assert_eq!(find_violation(420_726, 11, &helper_case), None);
    let new_owner_case = action_lines(include_str!("../../fixtures/taken-over-twice.log"));
    assert_eq!(find_violation(937_049, 11, &new_owner_case), None);
}

/// A helper (a peer that has taken over a fax) sends the fax of a server that has died. The helper
/// then dies too, before the client is notified. When the mirror asks over the PSTN who has the job,
/// the helper must therefore reply with the result.
#[test]
fn result_survives_the_death_of_its_helper() {
    let lines = action_lines(include_str!("../../fixtures/result-with-one.log"));
    assert_eq!(find_violation(715_073, 11, &lines), None);
}

/// While a server is receiving one document's replica, it is asked about a later replica of another
/// document. It must still accept the first.
#[test]
fn replica_in_transit_is_accepted_after_query_about_later_one() {
    let lines = action_lines(include_str!("../../fixtures/earlier-copy-refused.log"));
    assert_eq!(find_violation(985_549, 11, &lines), None);
}

#[test]
fn networks_with_a_standby_are_fuzzed_with_two_copies() {
    let text = "policy = \"hardened\"\nlans.lan = {}\nservers.s.count = 3\n\
        servers.spare = { standby-for = \"s1\", switchover-time = \"10 s\" }\n\
        clients.pc.server = \"s1\"\nfacsimiles.far = {}\n\
        documents.letter.pages = [\"itu1\"]\n";
    let loaded = scenario::parse("standby.toml", text, &Overrides::default()).expect(text);
    let network = BaseNetwork::new("standby.toml", &loaded);
    let has_two_copies =
        |seed| generator::plan(&network, seed).log(&network, &[]).contains("hardened.copies = 2");
    assert!((1..=40).any(has_two_copies));
}

/// `ideal-pool`, in which an omniscient dispatcher assigns all faxes, survives failures of servers,
/// disks and LANs.
#[test]
fn ideal_pool_has_no_violations() {
    assert_eq!(run_campaign(&office("ideal-pool"), 1, 300, 2).broken, []);
}

#[test]
fn every_policy_fuzzes_deterministically_without_panics() {
    for policy in faxsim::internals::scenario::policy_names() {
        let result = run_campaign(&office(policy), 1, quick_or_full(3, 10), 2);
        let policy_independent_invariants = ["no panic, exception or endless loop", DETERMINISM];
        let failure = result
            .broken
            .iter()
            .find(|(_, violation)| policy_independent_invariants.contains(&violation.invariant));
        assert_eq!(failure, None, "{policy}");
    }
}

#[test]
fn job_lost_by_patent_protocol_is_found_shrunk_and_reproduced() {
    let network = office("patent");
    let no_job_lost = "no fax is lost";
    // About one run in a thousand loses a job. Any starting seed would do; this one finds a loss
    // quickly.
    let mut violations =
        (700..10_000).step_by(30).flat_map(|from| run_campaign(&network, from, 30, 2).broken);
    let first_loss = violations.find(|(_, violation)| violation.invariant == no_job_lost);
    let (seed, _) = first_loss.expect("the patent's protocol loses jobs");
    let counterexample =
        campaign::run_seed(&network, seed).expect("the plan is valid for the network");
    let actions_before = counterexample.plan.actions.len();
    let events_before = counterexample.trial.events;
    let shrunk = shrink(&network, counterexample, &|| true);
    assert_eq!(shrunk.trial.broken.expect("the shrunk plan still fails").invariant, no_job_lost);
    assert!(
        shrunk.plan.actions.len() * 5 < actions_before,
        "{actions_before}: {:?}",
        shrunk.plan.actions
    );
    assert!(shrunk.trial.events < events_before);

    let text = network.text(&shrunk.plan, "found");
    let loaded = scenario::parse("found.toml", &text, &Overrides::default()).expect(&text);
    let finished = simulation::run(&loaded.scenario, &mut (), &mut |_| true)
        .expect("the run is not cancelled");
    assert_eq!(finished.ledger.settled[Outcome::Lost as usize], 1);
}

#[test]
fn shrunk_plan_has_no_redundant_action() {
    let network = office("patent");
    let (seed, _) = run_campaign(&network, 1, 30, 2).broken[0];
    let counterexample =
        campaign::run_seed(&network, seed).expect("the plan is valid for the network");
    let shrunk = shrink(&network, counterexample, &|| true);
    let violated_invariant =
        |trial: trial::TrialResult| trial.broken.map(|violation| violation.invariant);
    for removed in 0..shrunk.plan.actions.len() {
        let mut plan = shrunk.plan.clone();
        plan.actions.remove(removed);
        // An action is also needed if it defines a part that another one names.
        assert_ne!(
            trial::run(&network, &plan).ok().and_then(violated_invariant),
            violated_invariant(shrunk.trial.clone()),
            "{}",
            shrunk.plan.actions[removed]
        );
    }
}

#[test]
fn plans_round_trip_through_logs() {
    let network = office("hardened");
    for seed in 1..50 {
        let plan = generator::plan(&network, seed);
        let text = plan.log(&network, &[]);
        let (_, lines) = text.split_once("---\n").expect("the log has a header");
        let actions: Result<Vec<_>, _> = lines.lines().map(PlanAction::parse).collect();
        assert_eq!(actions, Ok(plan.actions), "{text}");
    }
}

/// A partition isolates one server in both directions, or separates two groups of servers in one or
/// both directions.
#[test]
fn every_kind_of_partition_is_generated() {
    let network = office("hardened");
    let mut isolated = 0;
    let mut two_way = 0;
    let mut one_way = 0;
    for seed in 1..=200 {
        let actions = generator::plan(&network, seed).actions;
        // A disturbance is a period of message faults. One that is not limited to certain
        // `messages` is a partition.
        let is_partition = |it: &&PlanAction| {
            it.kind == PlanActionKind::Disturbance && !it.keys.contains_key("messages")
        };
        let partitions: Vec<_> = actions.iter().filter(is_partition).collect();
        let is_reverse = |partition: &PlanAction, other: &PlanAction| {
            let matching_keys = [("from", "to"), ("to", "from"), ("at", "at"), ("for", "for")];
            matching_keys
                .iter()
                .all(|&(key, other_key)| partition.keys.get(key) == other.keys.get(other_key))
        };
        for partition in &partitions {
            let has_reverse = partitions.iter().any(|other| is_reverse(partition, other));
            let specified_ends =
                ["from", "to"].iter().filter(|end| partition.keys.contains_key(**end));
            match (specified_ends.count(), has_reverse) {
                (1, true) => isolated += 1,
                (2, true) => two_way += 1,
                (2, false) => one_way += 1,
                _ => panic!("{partition} is not a partition"),
            }
        }
    }
    assert!(isolated > 20 && two_way > 20 && one_way > 20, "{isolated} {two_way} {one_way}");
}

#[test]
fn appended_random_actions_come_after_existing_ones() {
    let network = office("hardened");
    let late_traffic =
        "traffic at = \"2 d\", documents = \"letter\", from = \"ws55\", to = \"pc52\"";
    let actions = vec![PlanAction::parse(late_traffic).expect("the action is valid")];
    let mut plan = FuzzPlan { seed: 1, length: Span::from_secs(3 * 86_400), actions };
    generator::append_random_actions(&network, &mut plan, 7, 20)
        .expect("the plan is valid for the network");
    let scenario = network.apply_plan(&plan).expect("the plan yields a valid scenario");
    assert_eq!(plan.actions.len(), 21);
    assert_eq!(trial::run_scenario(&scenario).broken, None);
    let time_of = |action: &PlanAction| action.keys["at"].as_str().map(str::to_owned);
    let added_times =
        plan.actions[1..].iter().filter(|it| it.keys.contains_key("at")).filter_map(time_of);
    let seconds =
        added_times.map(|time| time.trim_end_matches(" s").parse::<f64>().expect("seconds"));
    assert!(seconds.fold(f64::MAX, f64::min) >= 2.0 * 86_400.0);
}

/// The first action is invalid on its own, because it makes the disk smaller than its low-water
/// mark (the free space at which the disk counts as full). The second action lowers that mark.
#[test]
fn interdependent_settings_are_replayed_together() {
    let dir = tempfile::tempdir().expect("a temporary folder can be created");
    fs::write(dir.path().join("office.toml"), OFFICE).expect("the scenario can be written");
    let set_disk = "set servers.server14.disk = \"900 KiB\"\n";
    let replay_with = |lines: &str| {
        let header = "scenario = \"office.toml\"\nset = []\nseed = 1\nlength = \"1 h\"\n---\n";
        fs::write(dir.path().join("a.log"), format!("{header}{set_disk}{lines}"))
            .expect("the log can be written");
        let mut faxsim = programs::faxsim();
        let output = faxsim.args(["replay", "a.log"]).current_dir(dir.path()).output();
        String::from_utf8(output.expect("faxsim runs").stdout).expect("the output is UTF-8")
    };
    let with_both_lines = replay_with("set servers.server14.low-water = \"100 KiB\"\n");
    assert!(with_both_lines.starts_with("2 actions replayed, none skipped\n"), "{with_both_lines}");
    let with_first_line = replay_with("");
    assert!(with_first_line.starts_with("0 actions replayed, 1 skipped:\n"), "{with_first_line}");
}

/// The invariants that form the columns of the published table, which are those with known violations.
const TABLE_INVARIANTS: [&str; 5] = [
    "no fax is lost",
    "every client gets a result",
    "no undetected duplicates",
    "every job completes",
    "no leaked state",
];

#[test]
fn permanent_failures_stay_within_the_fault_model() {
    let network = office("hardened");
    let mut plans_with_death = 0;
    let runs = 500;
    for seed in 1..=runs {
        let plan = generator::plan(&network, seed);
        let faults: Vec<_> =
            plan.actions.iter().filter(|it| it.kind == PlanActionKind::Fault).collect();
        // A death is a server failure that is never repaired. A plan with a death must stay within
        // what `hardened` tolerates: no disk fails, every fax has two copies, and every client
        // can fail over to every server.
        let deaths = faults.iter().filter(|it| !it.keys.contains_key("repair-after")).count();
        if deaths == 0 {
            continue;
        }
        plans_with_death += 1;
        let scenario = network.apply_plan(&plan).expect("the plan yields a valid scenario");
        let is_disk_fault = |fault: &&&PlanAction| fault.keys["part"].to_string().contains("disk");
        assert_eq!(faults.iter().filter(is_disk_fault).count(), 0, "{seed}");
        let is_death = |fault: &&scenario::Fault| {
            matches!(fault.when, FaultSchedule::At { repair_after: None, .. })
        };
        let death_times: Vec<_> =
            scenario.faults.iter().filter(is_death).filter_map(|it| it.when.earliest()).collect();
        // A second server dies only when there has been time to restore all copies.
        let are_far_apart = |first, second: Time| second.since(first) >= Span::from_secs(2 * 3_600);
        assert!(
            deaths == 1 || deaths == 2 && are_far_apart(death_times[0], death_times[1]),
            "{seed}"
        );
        let policy = scenario.policy_named(scenario.policy).expect("the policy exists");
        assert_eq!(policy.hardened().expect("the policy is `hardened`").copies, 2);
        assert!(scenario.clients.iter().all(|it| it.servers.len() == scenario.servers.len()));
    }
    assert!(plans_with_death > runs / 10, "{plans_with_death}");
    // The patent's protocol is not designed for permanent failures, so its plans contain none.
    let patent = office("patent");
    let actions = (1..=runs).flat_map(|seed| generator::plan(&patent, seed).actions);
    assert!(
        actions
            .filter(|it| it.kind == PlanActionKind::Fault)
            .all(|it| it.keys.contains_key("repair-after"))
    );
}

#[test]
fn pool_dials_a_free_number_from_any_server_with_a_line() {
    let mut replay = programs::faxsim();
    let output =
        replay.args(["replay", "tests/fixtures/pool-shares-destination-queue.log"]).output();
    assert!(output.as_ref().is_ok_and(|it| it.status.success()), "{output:?}");
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "needs thousands of random runs"]
    fn published_violations_of_each_policy() {
        let mut table = String::from("| policy |");
        for invariant in TABLE_INVARIANTS {
            write!(table, " {invariant} |").expect("writing to a string cannot fail");
        }
        table.push_str("\n|---|---:|---:|---:|---:|---:|\n");
        for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
            let result = run_campaign(&office(built_in.name), 1, 500, 2);
            let policy = built_in.name;
            write!(table, "| `{policy}` |").expect("writing to a string cannot fail");
            for invariant in TABLE_INVARIANTS {
                let count = result
                    .broken
                    .iter()
                    .filter(|(_, violation)| violation.invariant == invariant)
                    .count();
                write!(table, " {count} |").expect("writing to a string cannot fail");
            }
            table.push('\n');
            for (seed, violation) in &result.broken {
                assert_known(
                    built_in.name,
                    violation.invariant,
                    &[Trigger::Fault],
                    &format!("run {seed}"),
                );
            }
        }
        doc_figures::check_section("reports/policies.md", "invariants", &table);
    }

    /// The output and the chart in the docs match what the documented command produces.
    #[test]
    #[ignore = "compares figures in the docs"]
    fn published_example_of_a_random_run() {
        let dir = tempfile::tempdir().expect("a temporary folder can be created");
        fs::create_dir(dir.path().join("scenarios")).expect("the folder can be created");
        fs::write(dir.path().join("scenarios/office-1993.toml"), OFFICE)
            .expect("the scenario can be written");
        let page = fs::read_to_string(repository().join("docs/protocol-testing.md"))
            .expect("the page is readable");
        let is_command = |line: &&str| line.starts_with("    faxsim ") && line.contains("--seed");
        let command =
            page.lines().find(is_command).expect("the page shows the command").trim_start();
        let mut faxsim = programs::faxsim();
        let arguments = command.split_whitespace().skip(1);
        let output = faxsim.args(arguments).current_dir(dir.path()).output().expect("faxsim runs");
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        let text = String::from_utf8(output.stdout).expect("the output is UTF-8");
        let (violation_report, _) =
            text.split_once("\n1 run with ").expect("the output ends with a summary");
        // The chart shows the events.
        let (actions, rest) = violation_report.split_once("  events\n").expect("there are events");
        let files = &rest[rest.find("  written").expect("files are written")..];
        doc_figures::check_section(
            "docs/protocol-testing.md",
            "found",
            &format!("```text\n{actions}...\n{files}```\n"),
        );
        let seed = command.split_whitespace().skip_while(|&word| word != "--seed").nth(1);
        let chart = dir.path().join(format!("found/{}.svg", seed.expect("the command has a seed")));
        doc_figures::check_image(
            "docs/images/fuzzing.svg",
            &fs::read(chart).expect("the command wrote a chart"),
        );
    }
}
