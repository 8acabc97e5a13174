//! End-to-end tests of `faxsim plan`, which finds the number of lines or channels that meets a
//! target. Exit code 1 means that no value meets it, 2 invalid input, and 5 an inconclusive result.

use std::fs;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::read_page;
use crate::cli::sizing::few_runs;
use crate::cli::{CommandOutput, TestDir, endless_office};
use crate::support::size::quick_or_full;

/// Returns a twelve-hour scenario that offers 300 faxes an hour to one server.
fn busy_office() -> String {
    endless_office().replace("\"36500 d\"", "\"12 h\"").replace("20 /h", "300 /h")
}

/// Returns the first hour of [`busy_office`].
fn busy_hour_dir() -> TestDir {
    TestDir::new(&busy_office().replace("\"12 h\"", "\"1 h\""))
}

/// Runs `faxsim plan` to size the lines of `server14` in [`busy_office`] for `target`. The
/// recipient gets enough lines, and the server enough disk space, that neither is the limit.
fn plan_lines(dir: &TestDir, target: &str, options: &[&str]) -> CommandOutput {
    let mut arguments = vec!["plan", "office.toml", "--target", target];
    arguments.extend(["--choose", "server14.lines=1..16", "--set", "policy=conventional"]);
    arguments.extend(["--set", "fax57.lines=50", "--set", "server14.disk=1 GiB"]);
    arguments.extend(options);
    dir.run(arguments)
}

#[test]
fn minimum_line_count_is_shown_next_to_erlang_results() {
    let dir = TestDir::new(&busy_office());
    let text = plan_lines(&dir, "outgoing.delivery_time.mean < 3 min", &[]).expect_success();
    insta::assert_snapshot!(text);
}

#[test]
fn unreachable_target_fails() {
    let dir = busy_hour_dir();
    let output = plan_lines(&dir, "outgoing.delivery_time.mean < 3 s", &["--replications", "20"]);
    assert_eq!(
        (output.code, output.stderr.as_str()),
        (1, "result: no design that was tried meets the targets\n")
    );
    assert!(output.stdout.starts_with("Even with server14.lines = "), "{}", output.stdout);
}

#[test]
fn too_few_replications_are_inconclusive() {
    let dir = busy_hour_dir();
    // The limit equals the expected number of faxes: 300 in the hour.
    let output = plan_lines(&dir, "offered < 300", &["--replications", "3"]);
    let message = "result: it is inconclusive whether any design meets the targets; increase --replications\n";
    assert_eq!((output.code, output.stderr.as_str()), (5, message));
}

#[test]
fn finished_runs_are_kept() {
    let dir = busy_hour_dir();
    let options = ["--out", "out", "--replications", "20", "--jobs", "1"];
    let text = plan_lines(&dir, "outgoing.delivery_time.mean < 3 min", &options).expect_success();
    let journal = dir.path("out/.faxsim/runs-0-of-1.jsonl");
    let before = fs::read_to_string(&journal).unwrap();
    assert_eq!(
        plan_lines(&dir, "outgoing.delivery_time.mean < 3 min", &options).expect_success(),
        text
    );
    assert_eq!(fs::read_to_string(&journal).unwrap(), before);
}

#[test]
fn invalid_target_is_rejected() {
    let dir = TestDir::new(&busy_office());
    let stderr = plan_lines(&dir, "late == 0", &[]).expect_error(2);
    assert_eq!(
        stderr,
        "error: --target late == 0: a target must be an upper or lower limit; use <, <=, > or >=\n"
    );
    let stderr = plan_lines(&dir, "lat < 3", &[]).expect_error(2);
    assert_eq!(stderr, "error: --target lat < 3: unknown metric `lat`; did you mean `late`?\n");
}

/// When lines are the only constraint, the result equals the Erlang B line count. This is case O05
/// of the reference cases in `tests/scenarios/reference`, and it reuses the scenario of case O02.
#[test]
#[ignore = "needs long runs near a limit"]
fn result_matches_erlang_b_where_it_is_exact() {
    let office = include_str!("../../../../scenarios/reference/O02-erlang-b-5-lines.toml");
    let dir = TestDir::new(office).with_details();
    let arguments = [
        "plan",
        "office.toml",
        "--target",
        "blocked < 1 %",
        "--choose",
        quick_or_full("s.lines=13..15", "s.lines=8..24"),
    ];
    let overrides = ["--set", "calls.rate=7 /min", "--set", "length=20 h"];
    let text = dir.run(arguments.into_iter().chain(overrides)).expect_success();
    assert!(text.starts_with("s.lines = 14 is the minimum"), "{text}");
    assert!(text.replace('\n', " ").contains("Erlang B gives 14 lines"), "{text}");
}

/// Creates a test directory with one server `s` whose only constraint is its lines. Call durations
/// are exponential with a mean of one minute, and the remote fax machine always answers. `traffic`
/// holds the TOML keys that say when faxes are submitted.
fn line_limited_dir(length: &str, traffic: &str) -> TestDir {
    TestDir::new(&format!(
        r#"
length = "{length}"
policy = "conventional"
setup-time = "0 s"
[lans.lan]
ideal = true
[servers.s]
lan = "lan"
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"
[clients.pc]
lan = "lan"
server = "s"
[facsimiles.fax]
lines = 5000
[documents.call]
pages = ["itu1"]
holding-time = {{ exponential = "1 min" }}
[[traffic]]
name = "calls"
from = "pc"
to = "fax"
documents = "call"
{traffic}
"#
    ))
}

/// Runs `faxsim plan` on the scenario in `dir`, with the candidate values `choose` and one
/// `--target` for each of `targets`.
fn run_plan(dir: &TestDir, choose: &str, targets: &[&str], options: &str) -> CommandOutput {
    let mut arguments = vec!["plan", "office.toml", "--choose", choose];
    arguments.extend(targets.iter().flat_map(|target| ["--target", target]));
    arguments.extend(options.split_whitespace());
    dir.run(arguments)
}

const DELIVERY_TARGET: &str = "outgoing.within(5 min) >= 95 %";
/// 5,000 calls a day, all between 08:00 and 16:00.
const OFFICE_HOURS_TRAFFIC: &str = "every = \"day\"\nstages = [{ at = \"08:00\", rate = \"625 /h\" }, \
                          { at = \"16:00\", rate = \"0 /h\" }]";

#[test]
fn calls_that_spread_over_the_day_need_5_lines() {
    let dir =
        line_limited_dir("6 h", "stages = [{ at = \"0 s\", rate = \"5000 /d\" }]").with_details();
    let text = run_plan(&dir, "s.lines=4..5", &[DELIVERY_TARGET], "").expect_success();
    assert!(text.starts_with("s.lines = 5 is the minimum"), "{text}");
    assert!(text.replace('\n', " ").contains("Erlang C gives 5 lines"), "{text}");
}

#[test]
#[ignore = "takes minutes"]
fn calls_concentrated_in_8_hours_need_12_lines() {
    let dir = line_limited_dir("1 d", OFFICE_HOURS_TRAFFIC).with_details();
    let text = run_plan(&dir, "s.lines=1..20", &[DELIVERY_TARGET], "").expect_success();
    assert!(text.starts_with("s.lines = 12 is the minimum"), "{text}");
    assert!(text.replace('\n', " ").contains("Erlang C gives 12 lines"), "{text}");
}

#[test]
fn inclusive_limit_met_exactly_by_every_run_passes() {
    let dir = line_limited_dir("3 h", "interval = \"1 h\"").with_details();
    let text = run_plan(&dir, "s.lines=1..3", &["s.not_answered <= 0"], "").expect_success();
    assert!(text.starts_with("s.lines = 1 is the minimum"), "{text}");
    // A strict limit is not met by equality, and any positive value misses a limit of zero.
    for target in ["s.not_answered < 0", "offered <= 0"] {
        assert_eq!(run_plan(&dir, "s.lines=1..3", &[target], "").code, 1, "{target}");
    }
}

#[test]
fn limiting_target_is_named() {
    let dir = line_limited_dir("2 h", "rate = \"120 /h\"");
    let targets = ["offered > 100", "outgoing.within(5 min) >= 90 %", "s.not_answered <= 0"];
    let text = run_plan(&dir, "s.lines=1..8", &targets, "--out out").expect_success();
    insta::assert_snapshot!(text);
    // The folder keeps these runs when it gets those of another target.
    let journal = || fs::read_to_string(dir.path("out/.faxsim/runs-0-of-1.jsonl")).unwrap();
    let before = journal();
    let options = "--out out --replications 10";
    run_plan(&dir, "s.lines=1..8", &targets[..1], options).expect_success();
    assert!(journal().starts_with(&before));
}

/// The formula uses the traffic that is offered after the warm-up. It must not use the carried
/// traffic, which is lower when there are too few lines.
#[test]
fn erlang_formula_uses_offered_traffic() {
    let dir = line_limited_dir("1 h", "rate = \"3 /min\"").with_details();
    let options = "--set call.holding-time=10min --set warm-up=30min --set s.waiting-room=0 --replications 10";
    let output = run_plan(&dir, "s.lines=10..20:10", &["blocked < 1 %"], options);
    assert_eq!(output.code, 1, "{}", output.stderr);
    let text = output.stdout.replace('\n', " ");
    assert!(
        text.contains("are 30.0 erlangs") && text.contains("Erlang B gives 42 lines"),
        "{text}"
    );
}

/// Two servers, each the backup of the other.
const PAIR: &str = r#"
length = "6 h"
policy = "hardened"
start = "Mon 06:00"
[lans.lan]
[servers.fax]
count = 2
lan = "lan"
[clients.north]
lan = "lan"
server = ["fax1", "fax2"]
[clients.south]
lan = "lan"
server = ["fax2", "fax1"]
[facsimiles.far]
lines = 50
[documents.letter]
pages = ["itu1"]
holding-time = "3 min"
[[traffic]]
from = ["north", "south"]
to = "far"
documents = "letter"
stages = [{ at = "06:00", rate = "5 /h" }, { at = "08:00", rate = "60 /h" }, { at = "10:00", rate = "5 /h" }]
"#;

#[test]
fn plan_survives_a_server_failure_in_the_busy_hour() {
    let dir = TestDir::new(PAIR).with_details();
    let target = ["outgoing.within(10 min) >= 90 %"];
    let no_failure = run_plan(&dir, "fax.lines=2", &target, "").expect_success();
    assert!(
        no_failure.starts_with("fax.lines = 2 is the smallest of the values given"),
        "{no_failure}"
    );
    assert!(no_failure.replace('\n', " ").contains("Erlang C gives"), "{no_failure}");
    let arguments = ["plan", "office.toml", "--choose", "fax.lines=2,6", "--target", target[0]];
    let text = dir.run(arguments.into_iter().chain(["--also", "server down"])).expect_success();
    insta::assert_snapshot!(text);
}

/// Without `--choose`, `plan` checks whether the current capacity is enough.
#[test]
fn report_states_whether_the_lines_are_enough() {
    let dir = TestDir::new(
        "title = \"Orders & more\"\nlength = \"3 h\"\n[servers.fax]\nlines = 30\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = \"3 min\"\n[[traffic]]\nname = \"orders\"\nfrom = \"remote\"\nrate = \"60 /h\"\n",
    );
    let arguments = ["plan", "office.toml", "--replications", "12", "--report", "answer"];
    let text = dir.run(arguments).expect_success();
    assert!(text.starts_with("30 lines are enough on an ordinary day"), "{text}");
    let page = read_page(&dir, "answer");
    assert!(page.contains(">30 lines are enough on an ordinary day"), "{page}");
    assert!(page.contains("Orders &amp; more") && page.contains("60 faxes an hour"), "{page}");
    let scripts: Vec<_> = page.split("<script").skip(1).collect();
    assert!(
        scripts.len() == 1 && scripts[0].contains("png"),
        "only the export of charts needs a script"
    );

    // The same command writes the same page.
    dir.run(arguments).expect_success();
    assert_eq!(read_page(&dir, "answer"), page);
    let too_few = dir
        .run(["plan", "office.toml", "--replications", "12", "--set", "fax.lines=2"])
        .expect_success();
    assert!(too_few.starts_with("2 lines are too few: "), "{too_few}");
    let stderr = dir.run(["plan", "office.toml", "--also", "rain"]).expect_error(2);
    assert!(
        stderr.starts_with("error: --also \"rain\": unknown situation; use a form such as "),
        "{stderr}"
    );
}

/// Three callers arrive together in each one-hour run, so each line up to the third saves ten faxes
/// in ten hours. At 2 per fax, those faxes are worth 20. So a line pays off if it costs 19 for ten
/// hours, but not if it costs 21.
#[test]
fn cheapest_line_count_is_found() {
    let dir = TestDir::new(
        "length = \"1 h\"\n[servers.fax]\nlines = 2\n[documents.letter]\npages = [\"itu1\"]\nholding-time = \"3 min\"\n\
         [[traffic]]\nfrom = \"remote\"\nat = [\"60 s\", \"61 s\", \"62 s\"]\nredials = 0\n",
    ).with_details();
    let plan_with_costs = |line_cost: &str, options: &str| {
        let arguments =
            ["plan", "office.toml", "--replications", "15", "--target", "calls.busy <= 50 %"];
        let cost_options = ["--line-cost", line_cost, "--lost-fax-cost", "2"];
        dir.run(arguments.into_iter().chain(cost_options).chain(options.split_whitespace()))
    };
    let text = plan_with_costs("19 per 10 h", "--report answer").expect_success();
    assert!(text.starts_with("3 lines cost least.\n"), "{text}");
    assert!(text.contains("\nCosts over 10 hours\n"), "{text}");
    assert!(
        text.lines().any(|line| line.split_whitespace().eq(["2", "38", "10", "20", "58"])),
        "{text}"
    );
    let page = read_page(&dir, "answer");

    assert!(
        page.contains("3 lines cost least") && page.contains("<h2>Costs over 10 hours</h2>"),
        "{page}"
    );
    let expensive = plan_with_costs("21 per 10 h", "").expect_success();
    assert!(expensive.starts_with("1 line costs least.\n"), "{expensive}");
    let stderr = plan_with_costs("25 a month", "").expect_error(2);
    assert!(
        stderr.contains("--line-cost \"25 a month\": give a price and the simulated time"),
        "{stderr}"
    );
    let stderr = plan_with_costs("25 per 22 h", "--choose fax.lines=4").expect_error(2);
    assert!(stderr.contains("costs need several values to compare"), "{stderr}");
}

/// The answer is one of the values that `--choose` allows, even with `--report`. Three channels
/// would be enough here, but only even counts are allowed.
#[test]
fn answer_is_limited_to_the_allowed_values() {
    let dir = TestDir::new(
        "length = \"1 h\"\n[servers.fax]\nlines = 30\n[trunks.isdn]\nchannels = 2\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = \"3 min\"\n[[traffic]]\nfrom = \"remote\"\nat = [\"60 s\", \"61 s\", \"62 s\"]\nredials = 0\n",
    );
    let arguments =
        ["plan", "office.toml", "--replications", "15", "--report", "answer", "--choose"];
    dir.run(arguments.into_iter().chain(["isdn.channels=2..8:2"])).expect_success();
    let page = read_page(&dir, "answer");
    assert!(page.contains("isdn.channels = 4 is the smallest of the values given"), "{page}");
    let stderr = dir.run(["plan", "office.toml", "--also", "isdn.channels=4"]).expect_error(2);
    assert!(
        stderr.contains("cannot change the number of channels, which is the value being sized"),
        "{stderr}"
    );
}

/// A site in which `calls` overlap, so that it needs exactly as many channels.
fn overlapping_calls(calls: u32, channels: u32) -> TestDir {
    let times: Vec<_> = (0..calls).map(|call| format!("'{} s'", 60 + call)).collect();
    TestDir::new(&format!(
        "length = '20 min'\nservers.fax.lines = 30\ntrunks.isdn.channels = {channels}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '3 min' }}\n\
         traffic = [{{ from = 'remote', at = [{}], redials = 0 }}]\n",
        times.join(", ")
    ))
}

#[test]
fn need_is_exact_only_if_the_next_smaller_value_was_tried() {
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    let mut exact_answers = 0;
    let mut upper_bounds = 0;
    let cases = quick_or_full(12, 40);
    // An exact answer is the rarer kind, so there are cases until both kinds have an eighth of the usual number.
    for case in 0.. {
        if case >= cases && 8 * exact_answers.min(upper_bounds) >= cases {
            break;
        }
        let [need, current, first] = [(); 3].map(|()| rng.random_range(1..=6_u32));
        let step = rng.random_range(1..=2_u32);
        let steps = rng.random_range(0..=4_u32);
        let last = first + step * steps;
        let values: Vec<_> = (0..=steps).map(|it| first + step * it).collect();
        let command = format!(
            "plan office.toml --replications 15 --target calls.busy<5% --also late-after=1h \
             --choose isdn.channels={first}..{last}:{step}"
        );
        let dir = overlapping_calls(need, current).with_details();
        let texts = [command.replace(" --also late-after=1h", ""), command.clone()]
            .map(|command| dir.faxsim(&command).stdout);
        let context = format!("{need} needed, {current} present, {command}: {texts:?}");
        let Some(&enough) = values.iter().find(|it| **it >= need) else {
            assert!(texts.iter().all(|text| text.starts_with("Even with")), "{context}");
            continue;
        };
        let is_exact = enough == need && (need == 1 || values.contains(&(need - 1)));
        let rank = if is_exact { "minimum" } else { "smallest of the values given" };
        assert!(
            texts
                .iter()
                .all(|text| text.starts_with(&format!("isdn.channels = {enough} is the {rank}"))),
            "{context}"
        );
        *if is_exact { &mut exact_answers } else { &mut upper_bounds } += 1;
    }
}

#[test]
fn cheapest_value_at_the_edge_of_a_range_is_not_called_the_cheapest_of_all() {
    let plan = |range: &str| {
        let options = ["plan", "office.toml", "--replications", "15", "--choose", range];
        let prices = ["--line-cost", "1 per 20 min", "--lost-fax-cost", "100"];
        overlapping_calls(3, 4).run(options.into_iter().chain(prices)).stdout
    };
    let text = plan("isdn.channels=1..8");
    assert!(text.starts_with("3 channels cost least."), "{text}");
    let text = plan("isdn.channels=5..8");
    // The present 4 channels cost less than any number in the range.
    assert!(text.starts_with("Of the numbers tried, 4 channels cost least."), "{text}");
}

/// Erlang B gives 11 lines for 5 erlangs and 1 % blocking.
#[test]
fn formula_for_one_server_of_a_pool_names_the_lines_of_the_others() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '1 h'\nservers = { east.lines = 8, west.lines = 8 }\n\
         load-balancers.main.servers = ['east', 'west']\nclients.pc = { server = 'east', number = 'main' }\n\
         documents.letter = { pages = ['itu1'], holding-time = '2 min' }\n\
         traffic = [{ from = 'remote', rate = '150 /h', redials = 0 }]\n",
    ).with_details();
    let command = "plan office.toml --replications 10 --choose east.lines=1..8 --report page";
    dir.faxsim(command);
    let text = read_page(&dir, "page");

    let formula = "Erlang B gives 3 lines on east, in addition to the 8 on other servers.";
    assert!(text.contains(formula), "{text}");
    // Calls reach west only if east is full.
    let text = dir.faxsim("plan office.toml --replications 10 --choose west.lines=1..8").stdout;
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("Erlang B gives 3 lines on west"), "{text}");
}

#[test]
fn design_search_says_that_its_values_have_gaps() {
    let plan = |range: &str| {
        let command =
            format!("plan office.toml --replications 15 --channel-cost 1 --choose {range}");
        overlapping_calls(3, 4).faxsim(&command).stdout
    };
    let text = plan("isdn.channels=1..5:4");
    assert!(text.starts_with("isdn.channels = 5 is the smallest of the values given"), "{text}");
    let text = plan("isdn.channels=1..5");
    assert!(
        text.starts_with("isdn.channels = 3 is the minimum") && text.contains("at a cost of 3."),
        "{text}"
    );
}

#[test]
#[ignore = "simulates whole searches"]
fn warning_covers_capacity_that_only_may_be_spare() {
    let dir = TestDir::new(
        "equipment = '1993'\n\
         policy = 'conventional'\nlength = '8 h'\nservers = { rx.lines = 8, tx.lines = 8 }\n\
         trunks.inward = { channels = 8, servers = ['rx'] }\n\
         trunks.outward = { channels = 8, servers = ['tx'] }\n\
         clients = { desk.server = 'rx', billing.server = 'tx' }\n\
         facsimiles.remote = { modem = '9600 V.29', ecm = false }\n\
         traffic = [{ from = 'billing', to = 'remote', rate = '200 /h' },\n\
         { from = 'remote', to = 'desk', rate = '40 /h' }]\n",
    )
    .with_details();
    let command = "plan office.toml --replications 8 --target calls.incoming.answered>=99.5%";
    let text = dir.faxsim(command).stdout;
    // 4 channels may answer the calls, but cannot carry the outgoing faxes. 6 channels do both.
    assert!(text.contains("4 to 6") && text.contains("With only 4 channels"), "{text}");
}

#[test]
#[cfg(target_os = "linux")]
fn verdict_on_present_capacity_precedes_the_answer() {
    let site = "length = '4 h'\n[servers.fax]\nlines = 6\n[documents.letter]\npages = ['itu1']\n\
                holding-time = '1 min'\n[[traffic]]\nfrom = 'remote'\nrate = '300 /h'\nredials = 0";
    let text = TestDir::new(site).on_terminal("plan office.toml --replications 10");
    assert!(text.starts_with("With 6 lines, a target is missed"), "{text}");
    assert!(text.contains("\n6 lines are too few"), "{text}");
}

#[test]
fn formulas_size_a_group_for_its_busiest_server() {
    let dir = TestDir::new(
        "policy = 'conventional'\nlength = '1 d'\n[servers.fax]\ncount = 3\nwaiting-room = 0\n[clients.office]\n\
         server = 'fax1'\n[documents.letter]\npages = ['itu1']\nholding-time = '6 min'\n[facsimiles.far]\nlines = 100\n\
         [[traffic]]\nfrom = 'office'\nrate = '100 /h'\n",
    ).with_details();
    let stdout = run_plan(&dir, "fax.lines=30..30", &["blocked < 1 %"], &few_runs(2)).stdout;
    // 10 erlangs need 18 lines.
    assert!(stdout.replace('\n', " ").contains("Erlang B gives 18 lines per server"), "{stdout}");
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "takes minutes"]
    fn lines_for_1_percent_blocking_match_erlang_tables() {
        let dir = line_limited_dir("200 h", "rate = \"625 /h\"");
        let options = "--set s.waiting-room=0 --set warm-up=1h";
        let text = run_plan(&dir, "s.lines=8..25", &["blocked < 1 %"], options).expect_success();
        assert!(text.starts_with("s.lines = 18 is the minimum"), "{text}");
    }
}
