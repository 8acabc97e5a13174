//! Proposals can be ordered: their sizes are for sale, their parts have a place, and settings come first.

use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use faxsim::analysis::{Analysis, AnalysisError, PlanRequest};
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

use super::proposal::propose;
use crate::cli::TestDir;
use crate::cli::sizing::few_runs;
use crate::support::repository;
use crate::support::size::{first_if_quick, quick_or_full};

/// Lenient targets, which a few runs decide.
const COMMON: &str = "policy = 'conventional'\nlength = '2 h'\nfailover = true\n\
    targets = ['calls.incoming.answered >= 90 %', 'outgoing.within(10 min) >= 85 %']\n\
    documents.letter = { pages = ['itu1'], holding-time = '90 s' }\n\
    traffic = [{ rate = '40 /h' }, { from = 'remote', rate = '80 /h' }]\n";

/// The mailing takes every line for some minutes, however many there are.
const MAILING: &str = "policy = 'conventional'\nstart = 'Mon 09:00'\nlength = '2 h'\n\
    targets = ['calls.incoming.answered >= 97 %', 'outgoing.within(90 min) >= 90 %']\n\
    servers.fax = { lines = 24, disk = '20 GiB', imaging-rate = '400 Mbit/s' }\n\
    documents.letter = { pages = ['itu1'], holding-time = '90 s' }\n\
    traffic = [{ from = 'remote', rate = '60 /h' }, { at = '09:30', batch = 100 }]\n";

fn site(parts: &str) -> TestDir {
    TestDir::new(&format!("{COMMON}{parts}"))
}

fn sizes(tables: &Value, key: &str) -> Vec<u64> {
    tables.as_object().unwrap().values().map(|table| table[key].as_u64().unwrap()).collect()
}

#[test]
fn sizes_are_listed_or_present_and_parts_are_added_beyond_the_largest() {
    for seed in 0..quick_or_full(1, 8) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let [boards, circuits] =
            [(); 2].map(|()| *[[2, 4], [4, 8], [3, 12]].choose(random).unwrap());
        let [lines, channels] = [(); 2].map(|()| random.random_range(1..=3));
        let dir = site(&format!(
            "servers.fax = {{ lines = {lines}, disk = '20 GiB' }}\ntrunks.pri.channels = {channels}\n\
             design.sizes = {{ channels = [99], 'pri.channels' = {circuits:?}, fax.lines = {boards:?} }}\n"
        ));
        let (proposal, file) = propose(&dir, "--replications 10");
        for (table, key, present, listed) in
            [("servers", "lines", lines, boards), ("trunks", "channels", channels, circuits)]
        {
            let sizes = sizes(&file[table], key);
            assert!(sizes[0] == present || listed.contains(&sizes[0]), "{file}");
            assert!(sizes[1..].iter().all(|size| listed.contains(size)), "{file}");
            // Erlang B: five lines block 11 % of 3 erlangs.
            assert!(sizes.iter().sum::<u64>() - sizes.iter().max().unwrap() > 5, "{file}");
        }
        assert_ne!(proposal["verdict"], "missed", "{file}");
    }
}

#[test]
fn plan_and_remedies_name_listed_sizes() {
    let dir = site("servers.fax = { count = 2, lines = 2 }\ndesign.sizes.lines = [16, 2]\n");
    let plan =
        |options: &str| dir.faxsim(&format!("plan office.toml --replications 10 {options}")).stdout;
    assert!(plan("").contains("--set servers.fax.lines=16"));
    assert!(plan("--set design.sizes={lines=[2]}").contains("no size that can be bought"));
    assert!(!plan("--choose fax.lines=1..8").contains("bought"));
    assert!(
        dir.faxsim("failover office.toml --part fax1 --replications 5 --all")
            .stdout
            .contains("--set fax2.lines=16")
    );
}

#[test]
fn bad_sizes_get_an_error_at_their_place() {
    for (sizes, place, cause) in [
        ("{ 'fax.line' = [2] }", "8:18", "`fax.lines`"),
        ("{ disk = [2] }", "8:18", "has no sizes"),
        ("{ lines = [] }", "8:26", "at least 1"),
        ("{ lines = [0] }", "8:27", "from 1"),
        ("[2, 4]", "8:16", "a table such as"),
    ] {
        let error = site(&format!("servers.fax.lines = 2\ndesign.sizes = {sizes}\n"))
            .faxsim("run office.toml")
            .expect_error(2);
        assert!(
            error.contains(&format!("office.toml:{place}")) && error.contains(cause),
            "{error}"
        );
    }
}

#[test]
#[ignore = "simulates whole searches"]
fn channels_are_kept_for_callers_before_any_is_bought() {
    let dir =
        TestDir::new(&format!("{MAILING}trunks = {{ east.channels = 12, west.channels = 12 }}"));
    let (proposal, file) = propose(&dir, "--part east,west --replications 20");
    assert_eq!((&proposal["verdict"], &proposal["cost"]), (&json!("met"), &json!(0.0)), "{file}");
    assert!(file["trunks"]["west"]["incoming-only"].is_u64(), "{file}");
}

#[test]
#[ignore = "takes half a minute"]
fn a_smaller_reservation_saves_larger_boards_and_the_answer_names_its_time() {
    let dir = TestDir::new(
        &fs::read_to_string(repository().join("tests/fixtures/verdicts/small-boards.toml"))
            .unwrap(),
    );
    let text = dir.faxsim("failover office.toml --at 06:00 --propose better.toml").stdout;
    let file: Value =
        toml::from_str(&fs::read_to_string(dir.path("better.toml")).unwrap()).unwrap();
    assert_eq!(sizes(&file["servers"], "lines"), [4, 4], "{text}");
    assert!(text.replace('\n', " ").contains("if the outage starts at 06:00"), "{text}");
    assert_eq!(dir.faxsim("failover better.toml --at 06:00").code, 0);
}

#[test]
#[ignore = "searches for two designs"]
fn urgent_faxes_overtake_a_batch_before_any_line_is_bought() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '4 h'\nservers.fax = { lines = 4, disk = '20 GiB', imaging-rate = '400 Mbit/s' }\n\
         trunks = { east.channels = 12, west.channels = 12 }\ndocuments.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
         [[traffic]]\nrate = '40 /h'\n[[traffic]]\nname = 'mailing'\nat = '1 h'\nbatch = 120\ndeadline = '2 h'\n",
    );
    let (proposal, file) = propose(&dir, "--part east --replications 20");
    assert_eq!((&proposal["verdict"], &proposal["cost"]), (&json!("met"), &json!(0.0)), "{file}");
    assert!(file["traffic"][1]["priority"].as_u64() > Some(127), "{file}");
    let (proposal, file) =
        propose(&dir, "--part east --replications 20 --set design.keep=['traffic']");
    assert!(
        proposal["cost"].as_f64() > Some(0.0) && file["traffic"][1]["priority"].is_null(),
        "{file}"
    );
}

#[test]
#[ignore = "simulates whole searches"]
fn advice_of_plan_to_keep_lines_for_callers_works() {
    let dir = TestDir::new(MAILING);
    let command = "plan office.toml --replications 20";
    let text = dir.faxsim(command).stdout;
    let plan = dir.faxsim(&format!("{command} --json {}", advised_options(&text))).json();
    assert_eq!(plan["situations"][0]["verdict"], "met");
    assert!(
        !dir.faxsim(&format!("{command} --set design.keep=['incoming-only']"))
            .stdout
            .contains("for incoming calls")
    );
}

#[test]
#[ignore = "simulates whole searches"]
fn plan_advises_the_change_that_failover_proposes_and_knows_what_is_kept() {
    let dir = site(
        "servers.fax = { count = 2, lines = 12 }\nclients.pc = { server = 'fax2', number = 'main' }\n\
         load-balancers.main = { servers = ['fax'], health-check-delay = '30 min' }\n",
    ).with_details();
    let plan = |set: &str| {
        dir.run([
            "plan",
            "office.toml",
            "--replications",
            "20",
            "--also",
            "fax1 down for 1 h",
            "--set",
            set,
        ])
        .stdout
    };
    let text = plan("design.keep=[]");
    let advice = text.split_once("`--set \"").expect(&text).1.split('"').next().unwrap();
    assert!(text.contains("is missed") && !text.contains("[design]"), "{text}");
    assert!(!plan(advice).contains("is missed"), "{advice}");
    let (proposal, _) = propose(&dir, "--part fax1 --replications 20");
    let proposed = proposal["set"][0].as_str().unwrap().to_owned();
    assert_eq!(proposed.split('=').next(), advice.split('=').next());
    assert!(plan("design.keep=['main']").contains("only if `[design]` permits it"));
}

#[test]
fn new_trunk_has_another_carrier_in_proposal_and_remedy() {
    let dir = site(
        "servers.fax.lines = 10\ntrunks.sip.channels = 10\nfailure-domains.carrier.parts = ['sip']\n",
    );
    let findings =
        dir.faxsim("failover office.toml --part carrier --json --propose new.toml").json();
    assert_eq!(findings["failures"][0]["remedies"][0]["verdict"], "met");
    assert_eq!(findings["proposal"]["verdict"], "met");
    let change = findings["proposal"]["changes"][0]["description"].as_str().unwrap();
    assert!(
        change.contains("not share a failure of carrier")
            && change.contains("deliver the calls for fax"),
        "{change}"
    );
}

#[test]
#[ignore = "simulates whole searches"]
fn circuit_ends_in_one_building() {
    let dir = site(
        "lans = { hq = {}, shop = {} }\nbridges.wan.joins = ['hq', 'shop']\n\
         servers = { big = { lines = 8, lan = 'hq' }, small = { lines = 8, lan = 'shop' } }\n\
         trunks = { t1 = { channels = 23, servers = ['big'] }, bri = { channels = 2, servers = ['small'] } }\n\
         design.keep = ['t1', 'bri']\n",
    );
    let (proposal, file) = propose(&dir, "--part t1,big");
    assert_eq!(proposal["verdict"], "met", "{file}");
    for trunk in file["trunks"].as_object().unwrap().values() {
        let users = trunk["servers"].as_array().unwrap().iter();
        let mut lans: Vec<_> =
            users.map(|user| &file["servers"][user.as_str().unwrap()]["lan"]).collect();
        lans.dedup();
        assert_eq!(lans.len(), 1, "{file}");
    }
}

#[test]
fn load_balancer_is_paired_and_leaves_its_domain() {
    let dir = site(
        "lans = { a = {}, b = {} }\nbridges.wan.joins = ['a', 'b']\n\
         servers = { east = { lines = 9, lan = 'a' }, west = { lines = 9, lan = 'b' } }\n\
         load-balancers.main = { servers = ['east', 'west'], lan = 'a' }\nclients.pc = { server = 'west', number = 'main' }\n\
         failure-domains.room.parts = ['east', 'a', 'main']\ndesign.load-balancer-cost = 7\n",
    );
    let (proposal, file) = propose(&dir, "--part room --replications 10");
    assert_eq!((&proposal["verdict"], &proposal["cost"]), (&json!("met"), &json!(7.0)), "{file}");
    assert_eq!(file["load-balancers"]["main"]["lan"], json!(["a", "b"]));
    assert_eq!(file["failure-domains"]["room"]["parts"], json!(["east", "a"]));
}

#[test]
fn silent_trunk_gets_a_faster_check_or_retries_over_the_next() {
    let dir = site(
        "servers.fax.lines = 12\ntrunks = { a = { channels = 12, health-check-delay = '40 min' }, b.channels = 12 }\n",
    );
    let (proposal, file) = propose(&dir, "--part a --replications 10");
    assert_eq!(
        (&proposal["verdict"], &file["trunks"]["a"]["health-check-delay"]),
        (&json!("met"), &json!("30 s"))
    );
    let (proposal, file) = propose(
        &dir,
        "--part a --replications 10 --target outgoing.within(10min)>85% --set design.keep=['a']",
    );
    assert_eq!(
        (&proposal["verdict"], &file["servers"]["fax"]["retry-on-next-trunk"]),
        (&json!("met"), &json!(true))
    );
}

#[test]
fn search_says_early_if_no_structure_passes() {
    for (keep, is_said) in [("['trunks']", true), ("[]", false)] {
        let dir = site(&format!(
            "servers.fax.lines = 9\ntrunks.sip.channels = 9\ndesign.keep = {keep}\n"
        ));
        let output =
            dir.faxsim("failover office.toml --part sip --replications 10 --propose new.toml");
        assert_eq!(
            output.stderr.contains("in the failure of sip, even at its largest size"),
            is_said,
            "{output:?}"
        );
    }
}

#[test]
fn no_lines_are_bought_to_outrun_an_outage() {
    let dir = TestDir::new(
        "policy = 'conventional'\nstart = 'Mon 09:00'\nlength = '3 h'\nfailover = true\n\
         targets = ['prices.within(30 min) >= 90 %']\n\
         servers.fax = { count = 2, lines = 4, disk = '20 GiB', imaging-rate = '400 Mbit/s' }\n\
         clients.desk.server = 'fax1'\ndocuments.letter = { pages = ['itu1'], holding-time = '25 s' }\n\
         traffic = [{ name = 'prices', at = '09:30', batch = 40 }]\n",
    );
    // A server that fails during the first calls holds the whole batch, however many lines it has.
    let command = "failover office.toml --part fax1 --replications 10 --propose";
    let output = dir.faxsim(&format!("{command} own.toml"));
    let text = output.stdout;
    let early = output.stderr;
    assert!(early.contains("(prices)") && early.contains("shared-queue"), "{early}");
    assert!(!text.contains("Raise the lines") && text.contains("shared-queue"), "{text}");
    dir.faxsim(&format!("{command} queue.toml --set design.policies=['shared-queue']"));
    assert_eq!(dir.faxsim("failover queue.toml --part fax1").code, 0);
}

#[test]
#[ignore = "simulates whole searches"]
fn advice_for_callers_whom_a_batch_blocks_holds_in_a_size_that_can_be_bought() {
    let dir = TestDir::new(&format!(
        "{}trunks.sip.channels = 6\ndesign.sizes.channels = [6, 18]\n",
        MAILING.replace("lines = 24", "lines = 9")
    ));
    let text = dir.faxsim("plan office.toml").stdout;
    let options = advised_options(&text);
    let is_met = |size: &u32| {
        let command = format!("plan office.toml --json {options} --set sip.channels={size}");
        dir.faxsim(&command).json()["situations"][0]["verdict"] == "met"
    };
    assert!([6, 18].iter().any(is_met), "{text}");
    let text = dir.faxsim("run office.toml --set sip.channels=18").stdout;
    assert!(text.contains("fax.incoming-only="), "{text}");
}

#[test]
fn sbc_on_the_only_lan_gets_a_partner() {
    let dir = site(
        "lans.lan.rate = '1 Gbit/s'\nservers.fax = { count = 2, lines = 10, disk = '20 GiB' }\n\
         clients.pc = { server = 'fax1', number = 'sbc' }\nload-balancers.sbc = { servers = ['fax'], lan = 'lan' }\n\
         trunks.sip = { channels = 10, lan = 'lan' }\nfailure-domains.appliance.parts = ['sip', 'sbc']\n",
    );
    let text = dir.faxsim("failover office.toml --propose better.toml").stdout;
    assert!(text.contains("partner for sbc"), "{text}");
    assert_eq!(dir.faxsim("failover better.toml").code, 0);
}

#[test]
#[ignore = "simulates whole searches"]
fn partner_of_an_sbc_carries_the_trunks_whose_risk_is_accepted() {
    let dir = site(
        "lans.lan.rate = '1 Gbit/s'\nservers.fax = { count = 2, lines = 10, disk = '20 GiB' }\n\
         clients.pc = { server = 'fax1', number = 'sbc' }\nload-balancers.sbc = { servers = ['fax'], lan = 'lan' }\n\
         trunks = { a = { channels = 5, lan = 'lan' }, b = { channels = 5, lan = 'lan' } }\n\
         failure-domains.appliance.parts = ['a', 'sbc', 'b']\nassume-redundant = ['a', 'b', 'lan']\n\
         faults = [{ part = 'appliance', at = '10 min', repair-after = '1 h' }]\n",
    );
    for parts in ["--part appliance", ""] {
        let text = dir
            .faxsim(&format!("failover office.toml {parts} --force --report design --all"))
            .stdout;
        let text = text.replace('\n', " ");
        assert!(text.contains("carry a and b") && !text.contains("Add a trunk"), "{text}");
        assert_eq!(dir.faxsim(&format!("failover design/proposed.toml {parts}")).code, 0);
    }
    // The trunks can still fail by themselves.
    assert_eq!(dir.faxsim("failover design/proposed.toml --part a").code, 1);
}

#[test]
fn lone_server_gets_no_advice_that_needs_a_peer() {
    let dir = site("servers.fax = { lines = 10, disk = '20 GiB' }\ndesign.keep = ['count']\n");
    let output = dir.faxsim("failover office.toml --part fax --replications 10 --propose new.toml");
    let text = output.stdout + &output.stderr;
    assert!(text.contains("No other server") && !text.contains("shared-queue"), "{text}");
}

#[test]
fn printed_options_have_the_words_of_the_guides() {
    let dir = site("servers.fax = { lines = 10, disk = '20 GiB' }\n");
    let command = "failover office.toml --part fax.disk --replications 2";
    let text = dir.faxsim(&format!("{command} --all")).stdout;
    assert!(text.contains("part='fax.disk'") && !text.contains("storage"), "{text}");
    assert!(dir.faxsim(&format!("{command} --json")).stdout.contains("part='fax.disk'"));
}

#[test]
fn size_that_a_batch_rules_out_is_not_left_open_by_a_close_result_in_another_hour() {
    // One channel answers about 85 % of the calls, but none during the 23 minutes of the batch.
    let dir = TestDir::new(
        "policy = 'conventional'\nstart = 'Mon 18:00'\nlength = '5 h'\ntrunks.bri.channels = 3\n\
         servers.fax = { lines = 4, incoming-only = 3, disk = '20 GiB' }\n\
         traffic = [{ at = '19:00', batch = 25, deadline = '150 min' }, { from = 'remote', \
         stages = [{ at = '18:00', rate = '12 /h' }, { at = '22:00', rate = '0 /h' }] }]\n",
    );
    for percent in first_if_quick(1, [85, 83, 81]) {
        let command = format!(
            "plan office.toml --json --set targets=['calls.incoming.answered>={percent}%']"
        );
        assert_eq!(dir.faxsim(&command).json()["situations"][0]["needed"]["too_few"], 1);
    }
}

#[test]
fn growth_scales_a_batch_like_an_edit_of_the_file() {
    let dir = TestDir::new(MAILING);
    let command = "plan office.toml --json --replications 5 --target outgoing.offered<=1000";
    let plan = dir.run(command.split(' ').chain(["--also=10 % more", "--also=50 % fewer"]));
    for (index, faxes) in [100.0, 110.0, 50.0].into_iter().enumerate() {
        assert_eq!(plan.json()["situations"][index]["targets"][0]["mean"], faxes);
    }
}

#[test]
fn plan_prefers_a_smaller_reservation_to_a_larger_board() {
    // Erlang B for 1.5 erlangs: five lines block 1.4 %, but a full reservation takes seven.
    let dir = TestDir::new(
        &MAILING
            .replace("lines = 24", "lines = 7")
            .replace("batch = 100", "batch = 70")
            .replace("97 %", "94 %"),
    );
    let text = dir.faxsim("plan office.toml").stdout;
    let options = advised_options(&text);
    let plan = dir.faxsim(&format!("plan office.toml --json {options}")).json();
    assert!(!options.contains(".lines=") && plan["situations"][0]["verdict"] == "met", "{text}");
}

/// Returns the options of the advice to keep lines or channels for callers.
fn advised_options(text: &str) -> &str {
    text.split('`').find(|part| part.contains("incoming-only=")).expect(text)
}

/// The reservation needs more lines than the server has, and the batch needs more again.
#[test]
fn advised_options_are_a_design_that_passes() {
    for seed in 0..quick_or_full(1, 8) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let lines = random.random_range(3..=5);
        let batch = random.random_range(130..=200);
        let site = MAILING.replace("lines = 24", &format!("lines = {lines}"));
        let dir = TestDir::new(&site.replace("batch = 100", &format!("batch = {batch}")));
        for choices in ["", "--choose fax.lines=1..14"] {
            let command = "plan office.toml --replications 20";
            let text = dir.faxsim(&format!("{command} {choices}")).stdout;
            let plan = dir.faxsim(&format!("{command} --json {}", advised_options(&text))).json();
            assert_eq!(plan["situations"][0]["verdict"], "met", "{text}");
        }
    }
}

#[test]
#[ignore = "simulates whole searches"]
fn plan_advises_a_reservation_where_no_chosen_values_are_enough() {
    let choices = [
        "--choose fax.lines=1..12",
        "--choose fax.count=1..2 --choose fax.lines=1..12",
        "--choose fax.lines=12,4,8 --also load=1.1",
        "--choose fax.lines=1..12 --line-cost 5",
    ];
    for choices in first_if_quick(1, choices) {
        let dir = TestDir::new(&MAILING.replace("lines = 24", "count = 1, lines = 4"));
        let plan =
            |options: &str| dir.faxsim(&format!("plan office.toml --replications 20 {options}"));
        let output = plan(choices);
        assert_eq!(output.code, 1, "{output:?}");
        let options = format!("--json {}", advised_options(&output.stdout));
        assert_eq!(plan(&options).json()["situations"][0]["verdict"], "met", "{options}");
        assert!(plan(&format!("{choices} --json")).stdout.contains("for incoming calls"));

        let kept = plan(&format!("{choices} --set design.keep=['incoming-only']"));
        assert!(!kept.stdout.contains("for incoming calls"), "{kept:?}");
    }
}

/// No number of lines is enough without a reservation, but the search for that advice finds one.
#[test]
fn an_interrupted_plan_names_no_size_of_a_changed_site() {
    let limit = Arc::new(AtomicU64::new(0));
    let shared = Arc::clone(&limit);
    let site = Analysis::parse("office.toml", MAILING, &["fax.lines=4"]).unwrap();
    let site = site.on_progress(move |runs| runs < shared.load(Ordering::Relaxed));
    let mut interruptions = 0;
    let plan = loop {
        limit.fetch_add(10, Ordering::Relaxed);
        match site.plan(&PlanRequest::default().replications(20)) {
            Err(AnalysisError::Cancelled(status)) => {
                // A size may be named together with the reservation that it needs.
                let mut parts: Vec<_> = status.split('`').collect();
                parts
                    .retain(|part| !(part.starts_with("--set ") && part.contains("incoming-only")));
                let others = parts.concat().replace("are 4 lines enough?", "");
                assert!(!others.contains(|letter: char| letter.is_ascii_digit()), "{status}");
                interruptions += 1;
            }
            result => break result.unwrap(),
        }
    };
    // Without the reservation, the batch fills up to 50 lines for 180 s or longer, which is 5 % of its hour.
    assert!(plan.minimum().is_none_or(|lines| lines[0].parse::<u32>().unwrap() > 50));
    assert!(plan.to_json().contains("for incoming calls"));
    assert!(interruptions > 5, "{interruptions}");
}

#[test]
fn plan_answers_for_unequal_servers_and_for_one_without_a_trunk() {
    let dir = site("servers.hq.lines = 8\nservers.branch.lines = 6\n");
    let text = dir.faxsim("plan office.toml --replications 10").expect_success();
    assert!(text.starts_with("14 lines are enough"), "{text}");

    let dir = site(
        "servers.hq.lines = 8\nservers.branch.lines = 6\ntrunks.sip = { channels = 1, servers = ['hq'] }\n",
    );
    let verdict = |channels: u32| {
        let plan = dir
            .faxsim(&format!(
                "plan office.toml --json --set sip.channels={channels} {}",
                few_runs(10)
            ))
            .json();
        plan["situations"][0]["verdict"].clone()
    };
    assert_eq!([verdict(1) == "met", verdict(8) == "met"], [false, true]);
}

#[test]
fn target_without_any_margin_does_not_hide_the_others() {
    let dir = site("servers.fax = { count = 2, lines = 10, disk = '20 GiB' }\n").with_details();
    let text = dir
        .faxsim("failover office.toml --part fax1.modem --target lost<=0 --target calls.busy<50%")
        .stdout;
    assert!(super::row(&text, "no failure")[2].contains("busy"), "{text}");
}

#[test]
fn second_trunk_is_bought_although_it_lets_the_batch_take_every_line() {
    let dir = TestDir::new(&format!(
        "{}trunks.pri = {{ channels = 16, incoming-only = 7 }}\ndesign.sizes = {{ channels = [16], lines = [18] }}\n\
         design.keep = ['count']\n",
        MAILING.replace("lines = 24", "lines = 18")
    ));
    let options = "--part pri --at 09:30 --for 90min --target calls.incoming.busy<=2%";
    let output = dir.faxsim(&format!("failover office.toml {options} --propose better.toml"));
    assert!(!output.stderr.contains("none of the permitted"), "{output:?}");
    assert_eq!(dir.faxsim(&format!("failover better.toml {options}")).code, 0);
}

mod before_release {
    use super::*;

    /// Two servers with 8 lines that share trunks of 8 and 10 channels pass, and cost 3,310.
    #[test]
    #[ignore = "takes minutes"]
    fn narrow_trunks_get_a_design_although_more_lines_can_harm() {
        let dir = TestDir::new(
            &fs::read_to_string(repository().join("tests/fixtures/verdicts/narrow-trunks.toml"))
                .unwrap(),
        );
        let (proposal, file) = propose(&dir, "");
        assert_eq!(proposal["verdict"], "met", "{file}");
        assert!(proposal["cost"].as_f64().unwrap() <= 1.1 * 3_310.0, "{proposal}");
    }

    /// A design for 1,840 passes. It keeps 4 lines of one server for callers, 2 of the other, and 2 channels of one trunk.
    #[test]
    #[ignore = "takes minutes"]
    fn unequal_reservations_save_channels() {
        let path = repository().join("tests/fixtures/verdicts/unequal-reservations.toml");
        let (proposal, file) = propose(&TestDir::new(&fs::read_to_string(path).unwrap()), "");
        assert_eq!(proposal["verdict"], "met", "{file}");
        assert!(proposal["cost"].as_f64().unwrap() <= 1.1 * 1_840.0, "{proposal}");
    }

    #[test]
    #[ignore = "takes minutes"]
    fn three_offices_get_a_design_on_a_short_page() {
        let dir = TestDir::new(
            &fs::read_to_string(repository().join("scenarios/three-offices.toml")).unwrap(),
        );
        dir.faxsim("failover office.toml --propose better.toml --report page");
        assert_eq!(dir.faxsim("failover better.toml").code, 0);
        let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
        let body = page.split_once("<body").unwrap().1.split_once("<details").unwrap().0;
        let mut words = 0;
        let mut skipped_depth = 0;
        for (tag, text) in body.split('<').filter_map(|element| element.split_once('>')) {
            match tag.split(' ').next() {
                Some("svg" | "details") => skipped_depth += 1,
                Some("/svg" | "/details") => skipped_depth -= 1,
                _ => {}
            }
            if skipped_depth == 0 {
                words += text
                    .split_whitespace()
                    .filter(|word| word.contains(char::is_alphanumeric))
                    .count();
            }
        }
        assert!((100..=500).contains(&words), "{words} words");
    }
}
