//! Measures that count every document, whether it was delivered or not, as users ask for them.

use std::fs;

use super::{OFFICE, Place};

/// Ten documents come at once, each for a call of an hour, on one line.
const TEN: &str = r#"
rules = "conventional"
length = "150 min"
setup-time = "0 s"

[lans.lan]
ideal = true

[servers.s]
lan = "lan"
lines = 1
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"

[terminals.pc]
lan = "lan"
server = "s"

[facsimiles.fax]
lines = 100

[pages.dot]
raw = "1 B"
mh = "1 B"
mr = "1 B"
mmr = "1 B"

[documents.call]
pages = ["dot"]
holding-time = "1 h"

[[traffic]]
name = "calls"
from = "pc"
to = "fax"
documents = "call"
at = "0 s"
batch = 10
"#;

/// What a run with these options `--set` says of these measures.
#[track_caller]
fn measured<const N: usize>(scenario: &str, set: &[&str], names: [&str; N]) -> [String; N] {
    let place = Place::new(scenario);
    let options = set.iter().flat_map(|option| ["--set", option]);
    place.run(["run", "office.toml", "--out", "out"].into_iter().chain(options)).fine();
    let text = fs::read_to_string(place.path("out/metrics.csv")).unwrap();
    names.map(|name| {
        let mut rows = text.lines().filter_map(|row| row.strip_prefix(name)?.strip_prefix(','));
        let row = rows.next().unwrap_or_else(|| panic!("{name} is not in {text}"));
        row.split(',').next().unwrap_or_default().to_owned()
    })
}

fn number(text: &str) -> f64 {
    text.parse().unwrap_or_else(|_| panic!("`{text}` is no number"))
}

#[test]
fn who_is_never_called_has_waited() {
    let names = ["wait.share", "wait.too_long", "calls.wait.share"];
    assert_eq!(measured(TEN, &[], names), ["0.9", "0.9", "0.9"]);
    // Without a place to wait they are given up at once.
    assert_eq!(measured(TEN, &["s.waiting-room=0"], names), ["0", "0.9", "0"]);
}

#[test]
fn a_document_that_is_not_delivered_is_not_in_time() {
    let study = "study.metrics=['outgoing.within(61 min)', 'within(7260 s)', 'within(3 h)']";
    let names = ["outgoing.within(61 min)", "within(121 min)", "within(3 h)", "within(1 min)"];
    // Nothing arrives three hours before the end.
    assert_eq!(measured(TEN, &[study], names), ["0.1", "0.2", "", "0"]);
    assert_eq!(measured(TEN, &[study, "s.waiting-room=0"], names), ["0.1", "0.1", "", "0"]);
}

#[test]
fn what_is_received_is_delivered_when_a_server_has_it_for_good() {
    let names = ["incoming.delivered", "incoming.within(1 min)", "outgoing.within(1 min)"];
    assert_eq!(measured(OFFICE, &["pc52.read-after=1 h"], names), ["0", "1", "1"]);
    let stops = format!("{OFFICE}[[faults]]\npart = \"server14\"\nat = \"15 min\"\n");
    assert_eq!(measured(&stops, &["pc52.read-after=1 h"], names), ["0", "0", "1"]);
}

#[test]
fn whoever_compares_runs_can_ask_for_any_span() {
    let place = Place::new(&format!("{TEN}[[expect]]\nthat = \"within(61 min) == 10 %\"\n"));
    let tested = place.faxsim("test office.toml").fine();
    assert!(tested.starts_with("ok    office.toml: within(61 min) == 10 %: 10 %\n"), "{tested}");
    let study = ["compare", "office.toml", "--rules", "seed", "--replications", "2"];
    let metric = ["--metric", "outgoing.within(3660 s)", "--out", "out"];
    let text = place.run(study.into_iter().chain(metric)).fine();
    assert!(text.contains("outgoing.within(61 min): 0.100 in every run\n"), "{text}");
    let summary = fs::read_to_string(place.path("out/summary.csv")).unwrap();
    assert!(summary.contains("outgoing.within(61 min)"), "{summary}");
    let target = ["--target", "within(61 min) >= 95 %", "--choose", "s.lines=8..12"];
    let text = place.run(["plan", "office.toml"].into_iter().chain(target)).fine();
    assert!(text.starts_with("s.lines = 10 is the minimum"), "{text}");
}

#[test]
fn documents_that_wait_at_the_end_of_a_batch_are_not_in_time() {
    // One comes every half hour; the line falls behind, and only the first two are in time.
    let text = TEN.replace("at = \"0 s\"\nbatch = 10", "interval = \"30 min\"");
    let place = Place::new(&text);
    let study =
        "compare office.toml --rules seed --set length=40h --batches 4 --format csv --metric";
    let text = place.run(study.split(' ').chain(["within(2 h)"])).fine();
    let mut rows = text.lines().map(|row| row.split(','));
    let column = rows.next().unwrap().position(|name| name == "mean").expect("a column");
    // Of each batch's 20 those of the last two hours are left out.
    let mean = number(rows.next().unwrap().nth(column).unwrap());
    assert!((0.02..0.04).contains(&mean), "{text}");
}

#[test]
fn a_number_of_documents_is_no_share() {
    let expect = "[[expect]]\nthat = \"late < 5 %\"\n";
    let place = Place::new(&format!("late-after = \"10 min\"{OFFICE}{expect}"));
    let line = OFFICE.lines().count() + 2;
    let said = place.faxsim("run office.toml").fails(2);
    let here = format!("office.toml:{line}:16: `late` is a number, but 5 % is a percentage; ");
    assert!(said.starts_with(&here) && said.contains("`within(10 min) >= 95 %`"), "{said}");
    let place = Place::new(OFFICE);
    for (target, share) in [
        ("outgoing.refused < 1 %", "outgoing.within(1 h)"),
        ("server14.lines_busy.max < 80 %", "server14.lines_busy.share"),
        ("takeovers.line < 80 %", "takeovers.share"),
    ] {
        let target = ["--target", target, "--choose", "server14.lines=1..2"];
        let said = place.run(["plan", "office.toml"].into_iter().chain(target)).fails(2);
        assert!(said.contains(&format!("as in `{share} ")), "{said}");
    }
}

#[test]
fn a_share_is_at_most_all() {
    let target = ["--target", "outgoing.within(5 min) >= 95", "--choose", "server14.lines=1..2"];
    let said = Place::new(OFFICE).run(["plan", "office.toml"].into_iter().chain(target)).fails(2);
    assert!(
        said.contains("`outgoing.within(5 min)` is a percentage and cannot exceed 100 %"),
        "{said}"
    );
}

#[test]
fn percentiles_are_those_of_the_jobs() {
    let place = Place::new(OFFICE);
    place.faxsim("run office.toml --out out").fine();
    let jobs = fs::read_to_string(place.path("out/jobs.csv")).unwrap();
    let sent = jobs.lines().filter(|row| row.contains(",outgoing,"));
    let times = sent.map(|row| {
        let cells: Vec<_> = row.split(',').collect();
        number(cells[6]) - number(cells[5])
    });
    let shortest = times.fold(f64::INFINITY, f64::min);
    let [median] = measured(OFFICE, &[], ["outgoing.delivery_time.p50"]);
    assert!((number(&median) - shortest).abs() < 1e-9, "{median} is not {shortest}");
}

#[test]
fn a_lan_is_loaded_by_others_too() {
    let others =
        "other-traffic = [{ at = \"5 min\", load = 0.4 }, { at = \"15 min\", load = 0.0 }]";
    let office = OFFICE.replace("[lans.lan1]", &format!("[lans.lan1]\n{others}"));
    let [own, all] =
        measured(&office, &[], ["lan1.utilisation", "lan1.load"]).map(|it| number(&it));
    assert!(own > 0.0 && (all - own - 0.2).abs() < 1e-9, "{own} and {all}");
    let tables = Place::new(&office).faxsim("run office.toml").fine();
    assert!(tables.contains("with other traffic\n"), "{tables}");
}

#[test]
fn reports_go_by_the_clock_where_it_is_known() {
    let place = Place::new(&format!("start = \"Tue 08:00\"{OFFICE}"));
    let tables = place.faxsim("run office.toml --report page").fine();
    assert!(tables.contains("\nfrom Tue 08:00 to Tue 08:20\n"), "{tables}");
    let page = fs::read_to_string(place.path("page/index.html")).unwrap();
    for words in
        ["Tue 08:00 to Tue 08:20", "offered Tue 08:10", "Tue 08:00         0.000 s  ", ">08:15<"]
    {
        assert!(page.contains(words), "{words}");
    }
    let tables = Place::new(OFFICE).faxsim("run office.toml").fine();
    assert!(!tables.contains("\nfrom "), "{tables}");
}

#[test]
fn the_share_delivered_in_time_never_falls_as_the_time_grows() {
    let calls = "[servers.fax]\nlines = 1\n[[traffic]]\nfrom = \"remote\"\nredials = 0\n";
    let text = format!("length = \"2 h\"\n{calls}at = [\"600 s\", \"601 s\", \"80 min\"]\n");
    let names = ["within(5 min)", "within(15 min)", "incoming.within(1 h)"];
    let [first, others @ ..] = measured(&text, &[], names);
    assert!(first.starts_with("0.666"), "two of three, since one hears busy: {first}");
    assert_eq!(others, [&*first; 2]);
}

#[test]
fn deferred_documents_are_timed_from_when_they_may_be_sent() {
    let text = "length = \"12 h\"\nstart = \"Mon 08:00\"\n[servers.fax]\nlines = 2\n[documents.letter]\n\
                pages = [\"itu1\"]\nholding-time = \"2 min\"\n[[traffic]]\nat = \"10:00\"\nbatch = 4\n";
    let names = ["within(1 min)", "within(5 min)", "within(1 h)"];
    for later in ["1.send-at=18:00", "1.hours=18:00-20:00"] {
        assert_eq!(
            measured(text, &[&format!("traffic.{later}")], names),
            ["0", "1", "1"],
            "{later}"
        );
    }
    let later = ["traffic.1.send-at=17:59", "traffic.1.hours=18:10-20:00"];
    assert_eq!(measured(text, &later, names), ["0", "1", "1"]);
}

#[test]
fn a_limit_that_nearly_all_results_meet_tells_nothing() {
    let place = Place::new(&format!("{TEN}[[expect]]\nthat = \"blocked < 1\"\n"));
    let why =
        "every result except 100 % meets blocked < 1: 1 means 100 %; for one per cent, write `1 %`";
    let tested = place.faxsim("test office.toml").fine();
    assert!(tested.starts_with(&format!("ok    office.toml: blocked < 1: 0 (warning: {why})\n")));
    let plan = ["plan", "office.toml", "--target", "blocked < 1", "--choose", "s.lines=1..2"];
    assert_eq!(place.run(plan).fails(2), format!("error: --target blocked < 1: {why}\n"));
}

#[test]
fn where_nothing_was_offered_there_is_no_answer() {
    let place = Place::new(TEN);
    for (target, set) in [("refused < 1", "calls.active=false"), ("incoming.lost < 1", "load=1")] {
        let plan = ["plan", "office.toml", "--choose", "s.lines=1..2", "--target", target];
        let ran = place.run(plan.into_iter().chain(["--set", set]));
        assert_eq!(ran.code, 4, "{target}: {ran:?}");
    }
}

#[test]
fn values_stand_beside_limits_so_that_one_sees_which_is_larger() {
    let place = Place::new(&format!("{TEN}[[expect]]\nthat = \"within(61 min) > 10.00001 %\"\n"));
    let said = place.faxsim("test office.toml");
    assert!(said.stdout.contains("\n  seen      10 %\n"), "{said:?}");
}
