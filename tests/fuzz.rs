//! Random runs with the models: they depend on their seeds alone, find what the seed's text loses, and
//! nothing in `hardened`; what they find is made small and can be run again.

use std::fmt::Write as _;
use std::fs;
use std::num::NonZeroUsize;
use std::process::Command;

use super::pages;
use faxsim::scenario::{self, FaultSchedule, Overrides};
use faxsim::simulation::{self, Outcome as End};
use faxsim::units::{Span, Time};
use faxsim::verify::fuzz::campaign::{self, CampaignConfig, CampaignResult, DETERMINISM};
use faxsim::verify::fuzz::generator;
use faxsim::verify::fuzz::plan::{BaseNetwork, FuzzPlan, PlanAction, PlanActionKind};
use faxsim::verify::fuzz::shrink::shrink;
use faxsim::verify::fuzz::trial;
use faxsim::verify::invariants::Violation;

const OFFICE: &str = include_str!("../scenarios/office-1993.toml");

fn office(rules: &str) -> BaseNetwork {
    office_with(vec![format!("rules={rules}")])
}

fn office_with(set: Vec<String>) -> BaseNetwork {
    let loaded = scenario::parse("office.toml", OFFICE, &Overrides { seed: None, set });
    BaseNetwork::new("office.toml", &loaded.expect("the office"))
}

fn runs(network: &BaseNetwork, seed: u64, runs: u64, threads: usize) -> CampaignResult {
    let threads = NonZeroUsize::new(threads).expect("threads");
    let effort = CampaignConfig { seed, runs, threads, only_first: false };
    campaign::run(network, effort, &mut |_| true).expect("plans that fit")
}

#[test]
fn nothing_depends_on_the_number_of_threads() {
    let network = office("seed");
    let [one, three] = [1, 3].map(|threads| runs(&network, 1, 100, threads));
    assert_eq!(one.broken, three.broken);
    assert_eq!((one.marks, one.twice, one.runs), (three.marks, three.twice, three.runs));
}

#[test]
fn a_campaign_goes_on_where_another_has_ended() {
    let network = office("seed");
    let whole = runs(&network, 1, 60, 2);
    let [first, second] = [(1, 25), (26, 35)].map(|(seed, count)| runs(&network, seed, count, 2));
    assert_eq!(whole.broken, [first.broken, second.broken].concat());
    assert_eq!(whole.twice, first.twice + second.twice);
}

#[test]
#[ignore = "makes thousands of random runs"]
fn nothing_is_found_in_hardened_and_every_mark_is_reached() {
    let outcome = runs(&office("hardened"), 1, 1_000, 2);
    assert_eq!(outcome.broken, []);
    let missing: Vec<_> =
        outcome.marks.counts().filter(|(_, runs)| *runs == 0).map(|(name, _)| name).collect();
    assert_eq!(missing, [""; 0]);
}

/// Its terminal has turned to its own server, which never comes back, when no other took new jobs.
#[test]
fn a_document_goes_on_to_a_server_whose_drain_is_over() {
    let lines = [
        "set settings.hardened.copies = 2",
        r#"set terminals.ws54.server = ["server15", "server14"]"#,
        r#"traffic at = "1 s", documents = "letter", from = "pc52", to = "fax57", send-at = "300 s""#,
        r#"fault part = "server15", at = "20 s""#,
        r#"drain server = "server14", at = "30 s", for = "60 s""#,
        r#"traffic at = "40 s", documents = "letter", from = "ws54", to = "fax57""#,
    ];
    assert_eq!(broken_by(1, 2, &lines), None);
}

fn actions_of(log: &str) -> Vec<&str> {
    log.lines().skip_while(|&line| line != "---").skip(1).collect()
}

/// What a run with these actions, for so many hours, breaks in the office.
fn broken_by(seed: u64, hours: u64, lines: &[&str]) -> Option<Violation> {
    trial::run(&office("hardened"), &plan(seed, hours, lines)).expect("a scenario").broken
}

fn plan(seed: u64, hours: u64, lines: &[&str]) -> FuzzPlan {
    let actions = lines.iter().map(|line| PlanAction::parse(line).expect(line)).collect();
    FuzzPlan { seed, length: Span::from_secs(hours * 3_600), actions }
}

/// The second receiver's only server never comes back, so that the third never gets it.
#[test]
fn a_document_that_circulates_may_wait_for_one_before_it() {
    let order = r#"traffic at = "5 s", documents = "order", from = "ws54", to = ["pc53", "ws55", "fax57"], service = "circulation""#;
    let lines = [order, r#"fault part = "server16", at = "51 s""#];
    assert_eq!(broken_by(1, 11, &lines), None);
}

/// Of four servers in a circle, one has a neighbour that is dead and one that is too small for a second copy. Another
/// server that is large enough is no help.
#[test]
fn a_document_may_wait_for_a_peer_that_can_keep_its_second_copy() {
    let text = r#"
        rules = "hardened"
        length = "1 h"
        neighbours = 2
        [lans.lan]
        [servers.fax]
        count = 4
        lan = "lan"
        [terminals.pc]
        count = 2
        lan = "lan"
        server = "fax2"
        [facsimiles.machine]
        [documents.letter]
        pages = ["itu5"]
        count = 9
    "#;
    let loaded = scenario::parse("circle.toml", text, &Overrides::default()).expect("a circle");
    let lines = [
        "set settings.hardened.copies = 2",
        r#"set servers.fax3.storage = "256 KiB""#,
        r#"traffic at = "2 min", documents = "letter", from = "pc1", to = "pc2""#,
        r#"fault part = "fax1", at = "1 min""#,
    ];
    let plan = plan(1, 1, &lines);
    let broken =
        trial::run(&BaseNetwork::new("circle.toml", &loaded), &plan).expect("a scenario").broken;
    assert_eq!(broken, None);
}

/// Two servers are left, one of them too small for a second copy of the drawings, which their terminals submit again
/// and again. Meanwhile they have the room at the other that a smaller document waits for.
#[test]
fn documents_that_nobody_can_accept_do_not_keep_out_others() {
    let lines = actions_of(include_str!("fixtures/kept-out.log"));
    assert_eq!(broken_by(134_144, 3, &lines), None);
}

/// The same, where the smaller document is less urgent than the others.
#[test]
fn documents_that_nobody_can_accept_do_not_starve_less_urgent_ones() {
    let lines = actions_of(include_str!("fixtures/starved.log"));
    assert_eq!(broken_by(97_078, 11, &lines), None);
}

/// A server has taken a job over from a peer that it took for dead. During its call it learns that the peer has sent the fax.
#[test]
fn a_server_hangs_up_when_it_hears_that_its_fax_was_sent() {
    let lines = actions_of(include_str!("fixtures/result-during-call.log"));
    assert_eq!(broken_by(115_775, 11, &lines), None);
}

/// A server has taken a job over, and calls. The terminal submits the job again, and it expires before it is accepted.
#[test]
fn a_server_hangs_up_when_it_drops_a_fax_that_it_has_not_accepted() {
    let lines = actions_of(include_str!("fixtures/expired-during-call.log"));
    assert_eq!(broken_by(234_265, 11, &lines), None);
}

/// A terminal has not heard that its fax was accepted, and has turned to another server. Both servers have the same mirror.
#[test]
fn a_server_whose_client_has_turned_away_displaces_no_second_copy() {
    let lines = actions_of(include_str!("fixtures/copy-displaced.log"));
    assert_eq!(broken_by(326_328, 11, &lines), None);
}

/// The owner of an image has nothing of it, and the server that had the second copy never comes back. The terminal
/// has it from another.
#[test]
fn an_owner_hears_from_the_terminal_that_it_has_its_image() {
    let helper = actions_of(include_str!("fixtures/helper-not-heeded.log"));
    assert_eq!(broken_by(420_726, 11, &helper), None);
    let successor = actions_of(include_str!("fixtures/taken-over-twice.log"));
    assert_eq!(broken_by(937_049, 11, &successor), None);
}

/// A helper has sent the document of a dead server, and dies before the client hears of it.
#[test]
fn a_result_outlives_the_helper_that_has_it() {
    let lines = actions_of(include_str!("fixtures/result-with-one.log"));
    assert_eq!(broken_by(715_073, 11, &lines), None);
}

/// What is said of a later copy, of another document, is nothing about the one that is coming.
#[test]
fn a_second_copy_that_is_coming_is_taken_though_a_later_one_was_asked_about() {
    let lines = actions_of(include_str!("fixtures/earlier-copy-refused.log"));
    assert_eq!(broken_by(985_549, 11, &lines), None);
}

/// Nor in a dispatcher that sees all, whose servers, storages and LANs fail.
#[test]
fn nothing_is_found_in_the_ideal_pool() {
    assert_eq!(runs(&office("ideal-pool"), 1, 300, 2).broken, []);
}

#[test]
fn every_system_can_be_run_so() {
    for rules in scenario::rule_names() {
        let outcome = runs(&office(rules), 1, 10, 2);
        let faults = ["nothing panics", DETERMINISM];
        let broken = outcome.broken.iter().find(|(_, violation)| faults.contains(&violation.law));
        assert_eq!(broken, None, "{rules}");
    }
}

#[test]
fn what_the_text_loses_is_found_made_small_and_lost_again() {
    let network = office("seed");
    let lost = "no job is lost";
    // About one run in a thousand loses a job. Any start would do; this one is soon over.
    let mut broken = (700..10_000).step_by(30).flat_map(|from| runs(&network, from, 30, 2).broken);
    let first = broken.find(|(_, violation)| violation.law == lost);
    let (seed, _) = first.expect("the text loses jobs");
    let found = campaign::run_seed(&network, seed).expect("a plan that fits");
    let (before, events) = (found.plan.actions.len(), found.trial.events);
    let small = shrink(&network, found, &|| true);
    assert_eq!(small.trial.broken.expect("still broken").law, lost);
    assert!(small.plan.actions.len() * 5 < before, "{before}: {:?}", small.plan.actions);
    assert!(small.trial.events < events);

    let text = network.text(&small.plan, "found");
    let loaded = scenario::parse("found.toml", &text, &Overrides::default()).expect(&text);
    let finished = simulation::run(&loaded.scenario, &mut (), &mut |_| true).expect("a run");
    assert_eq!(finished.ledger.settled[End::Lost as usize], 1);
}

#[test]
fn a_small_plan_needs_all_that_is_left_of_it() {
    let network = office("seed");
    let (seed, _) = runs(&network, 1, 30, 2).broken[0];
    let found = campaign::run_seed(&network, seed).expect("a plan that fits");
    let small = shrink(&network, found, &|| true);
    let law = |trial: trial::TrialResult| trial.broken.map(|violation| violation.law);
    for left_out in 0..small.plan.actions.len() {
        let mut plan = small.plan.clone();
        plan.actions.remove(left_out);
        let trial = trial::run(&network, &plan).expect("a plan");
        assert_ne!(law(trial), law(small.trial.clone()), "{}", small.plan.actions[left_out]);
    }
}

#[test]
fn plans_are_written_and_read_back() {
    let network = office("hardened");
    for seed in 1..50 {
        let plan = generator::plan(&network, seed);
        let text = plan.log("office.toml", &[]);
        let (_, lines) = text.split_once("---\n").expect("a head");
        let actions: Result<Vec<_>, _> = lines.lines().map(PlanAction::parse).collect();
        assert_eq!(actions, Ok(plan.actions), "{text}");
    }
}

/// Two groups of servers are apart in both directions, or in one; a server alone neither hears nor is heard.
#[test]
fn partitions_are_drawn_of_every_kind() {
    let network = office("hardened");
    let (mut alone, mut apart, mut one_way) = (0, 0, 0);
    for seed in 1..=200 {
        let actions = generator::plan(&network, seed).actions;
        let is_partition = |it: &&PlanAction| {
            it.kind == PlanActionKind::Disturbance && !it.keys.contains_key("messages")
        };
        let partitions: Vec<_> = actions.iter().filter(is_partition).collect();
        let back = |one: &PlanAction, other: &PlanAction| {
            let ends = [("from", "to"), ("to", "from"), ("at", "at"), ("for", "for")];
            ends.iter().all(|&(end, opposite)| one.keys.get(end) == other.keys.get(opposite))
        };
        for partition in &partitions {
            let both_ways = partitions.iter().any(|other| back(partition, other));
            let ends = ["from", "to"].iter().filter(|end| partition.keys.contains_key(**end));
            match (ends.count(), both_ways) {
                (1, true) => alone += 1,
                (2, true) => apart += 1,
                (2, false) => one_way += 1,
                _ => panic!("{partition} is no partition"),
            }
        }
    }
    assert!(alone > 20 && apart > 20 && one_way > 20, "{alone} {apart} {one_way}");
}

#[test]
fn what_is_added_by_chance_comes_after_all_others_and_has_its_time() {
    let network = office("hardened");
    let late = "traffic at = \"2 d\", documents = \"letter\", from = \"ws55\", to = \"pc52\"";
    let actions = vec![PlanAction::parse(late).expect("an action")];
    let mut plan = FuzzPlan { seed: 1, length: Span::from_secs(3 * 86_400), actions };
    generator::append_random_actions(&network, &mut plan, 7, 20).expect("a plan that fits");
    let scenario = network.apply_plan(&plan).expect("a scenario");
    assert_eq!(plan.actions.len(), 21);
    assert_eq!(trial::run_scenario(&scenario).broken, None);
    let at = |action: &PlanAction| action.keys["at"].as_str().map(str::to_owned);
    let added = plan.actions[1..].iter().filter(|it| it.keys.contains_key("at")).filter_map(at);
    let seconds = added.map(|at| at.trim_end_matches(" s").parse::<f64>().expect("seconds"));
    assert!(seconds.fold(f64::MAX, f64::min) >= 2.0 * 86_400.0);
}

/// The storage is less than the low-water mark that it has without the second line.
#[test]
fn lines_that_need_one_another_are_replayed_together() {
    let place = tempfile::tempdir().expect("a folder");
    fs::write(place.path().join("office.toml"), OFFICE).expect("the office");
    let set = "set servers.server14.storage = \"900 KiB\"\n";
    let log = |lines: &str| {
        let head = "scenario = \"office.toml\"\nset = []\nseed = 1\nlength = \"1 h\"\n---\n";
        fs::write(place.path().join("a.log"), format!("{head}{set}{lines}")).expect("a log");
        let mut faxsim = Command::new(env!("CARGO_BIN_EXE_faxsim"));
        let output = faxsim.args(["replay", "a.log"]).current_dir(place.path()).output();
        String::from_utf8(output.expect("the program").stdout).expect("text")
    };
    let both = log("set servers.server14.low-water = \"100 KiB\"\n");
    assert!(both.starts_with("2 actions replayed, none skipped\n"), "{both}");
    let one = log("");
    assert!(one.starts_with("0 actions replayed, 1 skipped:\n"), "{one}");
}

/// The law that a page says is broken, each time it is.
const LAWS: [&str; 7] = [
    "no job is lost",
    "every client is told in the end",
    "nobody is told twice",
    "no document is doubled without a doubt",
    "every job comes to an end",
    "servers ask only for what can be",
    "nothing is left behind",
];

#[test]
#[ignore = "makes thousands of random runs"]
fn published_violations_of_each_policy() {
    let mut table = String::from("| policy |");
    for law in LAWS {
        write!(table, " {} |", super::searches::invariants::display_name(law)).expect("a table");
    }
    table.push_str("\n|---|---:|---:|---:|---:|---:|---:|---:|\n");
    for system in faxsim::systems::BUILT_IN_POLICIES {
        let outcome = runs(&office(system.name), 1, 500, 2);
        let policy = if system.name == "seed" { "patent" } else { system.name };
        write!(table, "| `{policy}` |").expect("a table");
        for law in LAWS {
            let count = outcome.broken.iter().filter(|(_, broken)| broken.law == law).count();
            write!(table, " {count} |").expect("a table");
        }
        table.push('\n');
        let others = outcome.broken.iter().find(|(_, broken)| !LAWS.contains(&broken.law));
        assert_eq!(others, None, "{}", system.name);
    }
    pages::check("reports/policies.md", "laws", &table);
}

#[test]
fn a_server_that_never_comes_back_is_one_of_two_that_may_fail() {
    let network = office("hardened");
    let (mut with_death, runs) = (0, 500);
    for seed in 1..=runs {
        let plan = generator::plan(&network, seed);
        let faults: Vec<_> =
            plan.actions.iter().filter(|it| it.kind == PlanActionKind::Fault).collect();
        let deaths = faults.iter().filter(|it| !it.keys.contains_key("repair-after")).count();
        if deaths == 0 {
            continue;
        }
        with_death += 1;
        let scenario = network.apply_plan(&plan).expect("a scenario");
        let storages = |fault: &&&PlanAction| fault.keys["part"].to_string().contains("storage");
        assert_eq!(faults.iter().filter(storages).count(), 0, "{seed}");
        let is_death = |fault: &&scenario::Fault| {
            matches!(fault.when, FaultSchedule::At { repair_after: None, .. })
        };
        let times: Vec<_> =
            scenario.faults.iter().filter(is_death).filter_map(|it| it.when.earliest()).collect();
        // A second server dies only when there has been time to restore all copies.
        let has_time = |first, second: Time| second.since(first) >= Span::from_secs(2 * 3_600);
        assert!(deaths == 1 || deaths == 2 && has_time(times[0], times[1]), "{seed}");
        let rules = scenario.rules_of(scenario.rules).expect("rules");
        assert_eq!(rules.hardened().expect("the rules are hardened").copies, 2);
        assert!(scenario.terminals.iter().all(|it| it.servers.len() == scenario.servers.len()));
    }
    assert!(with_death > runs / 10, "{with_death}");
    // Other rules are not made for it.
    let text = office("seed");
    let all = (1..=runs).flat_map(|seed| generator::plan(&text, seed).actions);
    assert!(
        all.filter(|it| it.kind == PlanActionKind::Fault)
            .all(|it| it.keys.contains_key("repair-after"))
    );
}

/// What stands on the page is what the command there prints, and its picture what it draws.
#[test]
#[ignore = "compares figures in the docs"]
fn published_example_of_a_random_run() {
    let place = tempfile::tempdir().expect("a folder");
    fs::create_dir(place.path().join("scenarios")).expect("a folder");
    fs::write(place.path().join("scenarios/office-1993.toml"), OFFICE).expect("the office");
    let page = fs::read_to_string("docs/protocol-testing.md").expect("the page");
    let is_command = |line: &&str| line.starts_with("    faxsim ") && line.contains("--seed");
    let command = page.lines().find(is_command).expect("a command").trim_start();
    let mut faxsim = Command::new(env!("CARGO_BIN_EXE_faxsim"));
    let arguments = command.split_whitespace().skip(1);
    let output = faxsim.args(arguments).current_dir(place.path()).output().expect("the program");
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let text = String::from_utf8(output.stdout).expect("text");
    let (found, _) = text.split_once("\n1 run with ").expect("a summary");
    pages::check("docs/protocol-testing.md", "found", &format!("```text\n{found}```\n"));
    let seed = command.split_whitespace().skip_while(|&word| word != "--seed").nth(1);
    let picture = place.path().join(format!("found/{}.svg", seed.expect("a seed")));
    pages::check_picture("docs/fuzzing.svg", &fs::read(picture).expect("a picture"));
}
