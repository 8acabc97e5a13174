//! `faxsim plan` as a user calls it.

use std::fs;

use super::{Place, Ran, endless_office};

/// Nine erlang for the lines of one server, of a day.
fn office() -> String {
    endless_office().replace("\"36500 d\"", "\"12 h\"").replace("20 /h", "300 /h")
}

fn plan(place: &Place, target: &str, more: &[&str]) -> Ran {
    let mut arguments = vec!["plan", "office.toml", "--target", target];
    arguments.extend(["--choose", "server14.lines=1..16", "--set", "rules=conventional"]);
    arguments.extend(["--set", "fax57.lines=50", "--set", "server14.storage=1 GiB"]);
    arguments.extend(more);
    place.run(arguments)
}

#[test]
fn the_least_number_of_lines_is_found_and_stands_beside_what_theory_says() {
    let place = Place::new(&office());
    let text = plan(&place, "outgoing.delivery_time.mean < 3 min", &[]).fine();
    insta::assert_snapshot!(text);
}

#[test]
fn a_target_that_nothing_meets_fails() {
    let place = Place::new(&office());
    let ran = plan(&place, "outgoing.delivery_time.mean < 3 s", &["--replications", "20"]);
    assert_eq!(
        (ran.code, ran.stderr.as_str()),
        (1, "error: the largest value does not meet the target\n")
    );
    assert!(
        ran.stdout.starts_with("No value of server14.lines was shown to meet "),
        "{}",
        ran.stdout
    );
}

#[test]
fn what_runs_do_not_tell_is_not_decided() {
    let place = Place::new(&office());
    let jobs = plan(&place, "offered < 3600", &["--replications", "3"]);
    let message = "error: it is inconclusive whether the largest value meets the target; increase --replications\n";
    assert_eq!((jobs.code, jobs.stderr.as_str()), (5, message));
}

#[test]
fn finished_runs_are_kept() {
    let place = Place::new(&office());
    let options = ["--out", "out", "--replications", "20", "--jobs", "1"];
    let text = plan(&place, "outgoing.delivery_time.mean < 3 min", &options).fine();
    let journal = place.path("out/journal-0-of-1.csv");
    let before = fs::read_to_string(&journal).unwrap();
    assert_eq!(plan(&place, "outgoing.delivery_time.mean < 3 min", &options).fine(), text);
    assert_eq!(fs::read_to_string(&journal).unwrap(), before);
}

#[test]
fn what_is_no_target_is_refused() {
    let place = Place::new(&office());
    let said = plan(&place, "late == 0", &[]).fails(2);
    assert_eq!(
        said,
        "error: --target late == 0: a target must be an upper or lower limit; use <, <=, > or >=\n"
    );
    let said = plan(&place, "lat < 3", &[]).fails(2);
    assert_eq!(said, "error: --target lat < 3: unknown metric `lat`; did you mean `late`?\n");
}

/// Case O05 of the reference: where nothing but the lines matters, the answer is Erlang's.
#[test]
fn where_theory_is_exact_it_is_found_again() {
    let office = include_str!("../scenarios/reference/O02-erlang-b-5-lines.toml");
    let place = Place::new(office);
    let target = ["plan", "office.toml", "--target", "blocked < 1 %", "--choose", "s.lines=8..24"];
    let less = ["--set", "calls.rate=7 /min", "--set", "length=20 h"];
    let text = place.run(target.into_iter().chain(less)).fine();
    assert!(text.starts_with("s.lines = 14 is the minimum that meets blocked < 1 % "), "{text}");
    assert!(text.contains("\nErlang B, s alone "), "{text}");
    let theirs = text.lines().find(|line| line.starts_with("Erlang B, s alone")).unwrap();
    assert!(theirs.ends_with(" 14"), "{text}");
}

/// A server `s` of which only the lines matter, with calls of a minute (exponential) to facsimiles that always
/// answer.
fn lines_alone(length: &str, traffic: &str) -> Place {
    Place::new(&format!(
        r#"
length = "{length}"
rules = "conventional"
setup-time = "0 s"
[lans.lan]
ideal = true
[servers.s]
lan = "lan"
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"
[terminals.pc]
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

/// What `--choose` finds for these targets.
fn chosen(place: &Place, choose: &str, targets: &[&str], more: &str) -> Ran {
    let mut arguments = vec!["plan", "office.toml", "--choose", choose];
    arguments.extend(targets.iter().flat_map(|target| ["--target", target]));
    arguments.extend(more.split_whitespace());
    place.run(arguments)
}

const IN_TIME: &str = "outgoing.within(5 min) >= 95 %";
/// 5,000 calls a day, all between 08:00 and 16:00.
const IN_8_HOURS: &str = "every = \"day\"\nstages = [{ at = \"08:00\", rate = \"625 /h\" }, \
                          { at = \"16:00\", rate = \"0 /h\" }]";

#[test]
fn calls_that_spread_over_the_day_need_5_lines() {
    let place = lines_alone("6 h", "rate = \"5000 /d\"");
    let text = chosen(&place, "s.lines=4..5", &[IN_TIME], "").fine();
    assert!(
        text.starts_with("s.lines = 5 is the minimum that meets outgoing.within(5 min) "),
        "{text}"
    );
    assert!(text.contains("\nErlang C, s alone                 5\n"), "{text}");
}

#[test]
#[ignore = "takes minutes"]
fn the_same_calls_within_8_hours_need_12_lines() {
    let place = lines_alone("1 d", IN_8_HOURS);
    let text = chosen(&place, "s.lines=1..20", &[IN_TIME], "").fine();
    assert!(
        text.starts_with("s.lines = 12 is the minimum that meets outgoing.within(5 min) "),
        "{text}"
    );
    assert!(text.contains("\nErlang C in the busy hour, s alone     12\n"), "{text}");
}

/// Erlang B of 10.417 erlang is 1.6 % with 17 lines, and 0.985 % with 18.
#[test]
fn what_is_near_the_limit_is_not_said_to_be_decided() {
    let place = lines_alone("2 h", "rate = \"625 /h\"");
    let more = "--set s.waiting-room=0 --replications 10";
    let text = chosen(&place, "s.lines=8..25", &["blocked < 1 %"], more).fine();
    let answer = text.lines().next().unwrap();
    assert!(
        answer.contains(" meets blocked < 1 % (95 % confidence). The minimum may be lower: "),
        "{text}"
    );
    assert!(answer.ends_with(" inconclusive."), "{text}");
    assert!(text.contains("\nErlang B, s alone                18\n"), "{text}");
}

#[test]
#[ignore = "takes minutes"]
fn lines_for_a_blocking_of_1_percent_are_those_of_the_tables() {
    let place = lines_alone("200 h", "rate = \"625 /h\"");
    let more = "--set s.waiting-room=0 --set warm-up=1h";
    let text = chosen(&place, "s.lines=8..25", &["blocked < 1 %"], more).fine();
    assert!(text.starts_with("s.lines = 18 is the minimum that meets blocked < 1 % "), "{text}");
}

#[test]
fn a_limit_that_every_run_meets_exactly_is_met_at_once() {
    let place = lines_alone("3 h", "interval = \"1 h\"");
    let text = chosen(&place, "s.lines=1..3", &["s.not_answered <= 0"], "").fine();
    assert!(text.starts_with("s.lines = 1, the smallest value in the range, meets "), "{text}");
    assert!(text.contains("\n1           0  ± 0    15  met\n"), "{text}");
    // But not where it is to be less, and one run above nothing at all is too much.
    for target in ["s.not_answered < 0", "offered <= 0"] {
        assert_eq!(chosen(&place, "s.lines=1..3", &[target], "").code, 1, "{target}");
    }
}

#[test]
fn of_several_targets_the_one_that_binds_is_named() {
    let place = lines_alone("2 h", "rate = \"120 /h\"");
    let targets = ["offered > 100", "outgoing.within(5 min) >= 90 %", "s.not_answered <= 0"];
    let text = chosen(&place, "s.lines=1..8", &targets, "--out out").fine();
    insta::assert_snapshot!(text);
    // What was measured for all of them serves for the first alone.
    let journal = || fs::read_to_string(place.path("out/journal-0-of-1.csv")).unwrap();
    let before = journal();
    let more = "--out out --replications 10";
    chosen(&place, "s.lines=1..8", &targets[..1], more).fine();
    assert!(journal().starts_with(&before));
}

/// The traffic that is offered counts, after the warm-up alone, and not what too few lines carry.
#[test]
fn theory_is_asked_about_the_traffic_that_is_offered() {
    let place = lines_alone("1 h", "rate = \"3 /min\"");
    let calls = "--set call.holding-time=10min --set warm-up=30min --set s.waiting-room=0 --replications 10";
    let ran = chosen(&place, "s.lines=10..20:10", &["blocked < 1 %"], calls);
    assert_eq!(ran.code, 1, "{}", ran.stderr);
    let offered = "Offered traffic: 30.00 erlangs and 3.00 pages per minute to s, 30.00 erlangs to all servers. Mean \
                   call duration: 10 min 00 s.\n";
    assert!(ran.stdout.contains(offered), "{}", ran.stdout);
    assert!(ran.stdout.contains("\nErlang B, s alone                42\n"), "{}", ran.stdout);
}

/// Two servers, each of which stands in for the other.
const PAIR: &str = r#"
length = "6 h"
rules = "hardened"
start = "Mon 06:00"
[lans.lan]
[servers.fax]
count = 2
lan = "lan"
[terminals.north]
lan = "lan"
server = ["fax1", "fax2"]
[terminals.south]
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
fn the_target_holds_although_a_server_stops_in_the_busiest_hour() {
    let place = Place::new(PAIR);
    let target = ["outgoing.within(10 min) >= 90 %"];
    let alone = chosen(&place, "fax.lines=2", &target, "").fine();
    assert!(alone.starts_with("fax.lines = 2, the smallest value in the range, meets "), "{alone}");
    assert!(alone.contains("\nErlang C, each server of fax alone  "), "{alone}");
    let text = chosen(&place, "fax.lines=2,6", &target, "--survive-server").fine();
    insta::assert_snapshot!(text);
}

/// Without a range the question is whether what there is is enough.
#[test]
fn a_page_says_whether_the_lines_are_enough() {
    let place = Place::new(
        "title = \"Orders & more\"\nlength = \"3 h\"\n[servers.fax]\nlines = 30\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = \"3 min\"\n[[traffic]]\nname = \"orders\"\nfrom = \"remote\"\nrate = \"60 /h\"\n",
    );
    let ask = ["plan", "office.toml", "--replications", "12", "--report", "answer"];
    let text = place.run(ask).fine();
    assert!(text.starts_with("30 lines are enough.\n"), "{text}");
    let page = fs::read_to_string(place.path("answer/index.html")).unwrap();
    assert!(page.contains("><span>30 lines are enough.</span>"), "{page}");
    assert!(page.contains("Orders &amp; more: 60 faxes an hour."), "{page}");
    assert!(!page.contains("<script"), "a page that only answers needs none");
    // The same command writes the same page.
    place.run(ask).fine();
    assert_eq!(fs::read_to_string(place.path("answer/index.html")).unwrap(), page);
    let few =
        place.run(["plan", "office.toml", "--replications", "12", "--set", "fax.lines=2"]).fine();
    assert!(few.starts_with("2 lines are too few: "), "{few}");
    let said = place.run(["plan", "office.toml", "--also", "rain"]).fails(2);
    assert!(
        said.starts_with("error: --also \"rain\": unknown situation; use a form such as "),
        "{said}"
    );
}

/// Three callers come at once, ten times a day: a line more saves ten of them.
#[test]
fn the_cheapest_number_is_found() {
    let place = Place::new(
        "length = \"1 h\"\n[servers.fax]\nlines = 2\n[documents.letter]\npages = [\"itu1\"]\nholding-time = \"3 min\"\n\
         [[traffic]]\nfrom = \"remote\"\nat = [\"60 s\", \"61 s\", \"62 s\"]\nredials = 0\n",
    );
    let costs = |line: &str, more: &str| {
        let ask = ["plan", "office.toml", "--replications", "15", "--target", "calls.busy <= 50 %"];
        let costs = ["--line-cost", line, "--lost-fax-cost", "2"];
        place.run(ask.into_iter().chain(costs).chain(more.split_whitespace()))
    };
    let text = costs("19 per 10 h", "--report answer").fine();
    assert!(text.starts_with("3 lines cost least.\n2 lines are just enough.\n"), "{text}");
    assert!(text.contains("\nCosts over 10 hours\n"), "{text}");
    assert!(
        text.contains("\n    2             38          10                  20     58\n"),
        "{text}"
    );
    let page = fs::read_to_string(place.path("answer/index.html")).unwrap();
    let asked = "A line costs 19 for 10 hours and a lost fax costs 2. How many lines cost least?";
    assert!(page.contains(asked) && page.contains("<h2>Costs over 10 hours</h2>"), "{page}");
    let dear = costs("21 per 10 h", "").fine();
    assert!(dear.starts_with("1 line costs least.\n"), "{dear}");
    let said = costs("25 a month", "").fails(2);
    assert!(
        said.contains("--line-cost \"25 a month\": give a price and the simulated time"),
        "{said}"
    );
    let said = costs("25 per 22 h", "--choose fax.lines=4").fails(2);
    assert!(said.contains("costs need several values to compare"), "{said}");
}

/// On the page, too, the number is one of those that can be had.
#[test]
fn numbers_that_can_not_be_had_are_no_answer() {
    let place = Place::new(
        "length = \"1 h\"\n[servers.fax]\nlines = 30\n[trunks.isdn]\nchannels = 2\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = \"3 min\"\n[[traffic]]\nfrom = \"remote\"\nat = [\"60 s\", \"61 s\", \"62 s\"]\nredials = 0\n",
    );
    let ask = ["plan", "office.toml", "--replications", "15", "--report", "answer", "--choose"];
    let text = place.run(ask.into_iter().chain(["isdn.channels=2..8:2"])).fine();
    assert!(text.starts_with("2 channels are too few: 4 are needed.\n"), "{text}");
    let said = place.run(["plan", "office.toml", "--also", "isdn.channels=4"]).fails(2);
    assert!(
        said.contains("cannot change the number of channels, which is the value being sized"),
        "{said}"
    );
}
