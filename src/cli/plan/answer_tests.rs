//! Each rule that chooses a sentence of an answer: runs after which it has to be said, and others after which it must not.

use crate::experiment::capacity::CapacityRequest;
use crate::experiment::capacity::tests::{answer_for, build_request, inbound_scenario, solve};
use crate::record::capacity::{CapacityPlan, Headroom, PlanningInput, Prices};
use crate::report::capacity::costs;
use crate::report::capacity::details::{
    self, describe_formula, describe_headroom, describe_main_wait, describe_peak_hours,
};
use crate::report::capacity::verdict::{describe_needed, headline};
use crate::report::origin::Command;
use crate::report::page::capacity::{ScenarioSource, html};
use crate::units::Span;

const BUSY: [&str; 1] = ["calls.busy <= 2 %"];

fn said(text: &str, targets: &[&str], also: &[&str]) -> String {
    headline(&answer_for(text, targets, also)).join(" ")
}

/// The notes of all situations.
fn harms(answer: &CapacityPlan) -> Vec<String> {
    answer.situations.iter().flat_map(|found| details::notes(answer, found)).collect()
}

/// So many lines for three callers who come at once.
fn three_callers(lines: u32) -> String {
    let random = "rate = \"1 /h\"";
    let at_once = "at = [\"60 s\", \"61 s\", \"62 s\"]";
    inbound_scenario(lines, "1 /h", "redials = 0").replace(random, at_once)
}

#[test]
fn what_is_enough_is_said_first() {
    let said = |lines| said(&three_callers(lines), &BUSY, &[]);
    assert_eq!(said(4), "4 lines are enough.");
    assert_eq!(said(3), "3 lines are just enough.");
    assert_eq!(said(2), "2 lines are too few: 3 are needed.");
    assert_eq!(said(1), "1 line is too few: 3 are needed.");
}

#[test]
fn what_no_number_is_enough_for_is_said() {
    let never = ["incoming.within(1 min) >= 95 %"];
    assert_eq!(
        said(&three_callers(4), &never, &[]),
        "The target is missed, and more lines alone are not enough: the main delay comes from calls."
    );
}

#[test]
fn a_borderline_result_is_inconclusive_with_its_margin() {
    // Erlang B: 15 lines turn away 2.0 % of 9 erlangs, and fewer in a run that begins idle.
    let near =
        answer_for(&inbound_scenario(15, "180 /h", "redials = 0"), &["calls.busy <= 1.6 %"], &[]);
    let said = headline(&near).join(" ");
    assert!(said.starts_with("It is inconclusive whether 15 lines are enough ("), "{said}");
    assert!(said.contains(" % against a target of 98.4 %)"), "{said}");
    assert!(harms(&near)[0].contains(": the sampling error is ± "), "{:?}", harms(&near));
}

#[test]
fn missed_situations_come_first() {
    let ample = inbound_scenario(40, "180 /h", "redials = 0");
    assert_eq!(
        said(&ample, &BUSY, &["40 % more"]),
        "40 lines are enough, even with 40 % more faxes."
    );
    let more = said(&inbound_scenario(20, "180 /h", "redials = 0"), &BUSY, &["300 % more"]);
    assert!(more.starts_with("With 300 % more faxes, 20 lines are too few: "), "{more}");
    assert!(more.ends_with(" are needed. In the baseline, 20 lines are enough."), "{more}");
    let fewer = said(&inbound_scenario(8, "180 /h", "redials = 0"), &BUSY, &["90 % fewer"]);
    assert!(fewer.ends_with(" are needed. With 90 % fewer faxes, 8 lines are enough."), "{fewer}");
}

#[test]
fn an_outage_without_traffic_is_not_met() {
    let said = said(&three_callers(4), &[], &["server down at 00:30"]);
    assert!(said.contains("there is no traffic, so the targets cannot be evaluated."), "{said}");
}

#[test]
fn default_targets_hold_in_the_outages_of_the_file() {
    let fault =
        "redials = 0\n[[faults]]\npart = \"fax\"\nat = \"30 min\"\nrepair-after = \"10 min\"";
    let said = said(&inbound_scenario(20, "60 /h", fault), &[], &[]);
    assert!(
        said.starts_with(
            "During the scenario\u{2019}s outage, from 00:30 to 00:40, the target is missed"
        ),
        "{said}"
    );
}

#[test]
fn what_is_needed_stands_beside_what_there_is() {
    let needed = |lines, targets: &[&str]| {
        let answer = answer_for(&three_callers(lines), targets, &[]);
        describe_needed(&answer, &answer.situations[0])
    };
    assert_eq!(needed(4, &BUSY), ["3 needed", "1 to spare"]);
    assert_eq!(needed(3, &BUSY), ["3 needed", "none to spare"]);
    assert_eq!(needed(2, &BUSY), ["3 needed", "add 1"]);
    let never = ["incoming.within(1 min) >= 95 %"];
    assert_eq!(needed(4, &never), ["needs another change first", ""]);
}

/// Faxes sent to numbers that are busy so often.
fn sent(lines: u32, busy: f64, more: &str) -> String {
    format!(
        "length = \"3 h\"\n[servers.fax]\ncount = 2\nlines = {lines}\n[facsimiles.far]\nlines = 500\nbusy = {busy}\n\
         [documents.letter]\npages = [\"itu1\"]\nholding-time = \"3 min\"\n[[traffic]]\nname = \"sent\"\n\
         to = \"far\"\n{more}"
    )
}

const EVEN: &str = "rate = \"100 /h\"";

/// The same with image processing that keeps nobody waiting.
fn quick(text: &str) -> String {
    text.replace("count = 2", "count = 2\nimaging-rate = \"1 Gbit/s\"")
}

#[test]
fn the_main_wait_is_named() {
    let why = |text: &str| {
        let answer = answer_for(text, &[], &[]);
        describe_main_wait(&answer.situations[0])
    };
    let stops = "[[faults]]\npart = \"fax1\"\nat = \"1 h\"\nrepair-after = \"1 h\"";
    let slow = sent(20, 0.0, EVEN).replace("count = 2", "count = 2\nimaging-rate = \"20 kbit/s\"");
    for (text, says) in [
        (sent(20, 0.2, EVEN), "a busy number or a retry"),
        (sent(3, 0.0, EVEN), "a free line"),
        (sent(20, 0.0, EVEN), "Outgoing faxes rarely have to wait"),
        (quick(&sent(20, 0.0, &format!("{EVEN}\n{stops}"))), "because of an outage"),
        (slow, "rendering"),
    ] {
        let said = why(&text).unwrap();
        assert!(said.contains(says), "{said}");
    }
    assert_eq!(why(&inbound_scenario(20, "60 /h", "")), None, "none is sent");
}

#[test]
fn the_busiest_time_is_told_where_there_is_one() {
    let busiest =
        |arrivals: &str| describe_peak_hours(&answer_for(&sent(20, 0.0, arrivals), &[], &[]));
    let day = "stages = [{ at = \"00:00\", rate = \"10 /h\" }, { at = \"01:00\", rate = \"60 /h\" }, \
               { at = \"02:00\", rate = \"5 /h\" }]";
    assert_eq!(busiest(day).as_deref(), Some("Traffic peaks from 01:00 to 02:00"));
    assert_eq!(busiest(EVEN), None, "they come evenly");
}

#[test]
fn faxes_that_wait_for_a_server_are_told_of() {
    let target = ["outgoing.within(10 min) >= 20 %"];
    let busier = "40 % more: outgoing.within(10 min) >= 20 %";
    let text = sent(20, 0.0, EVEN);
    let stops = harms(&answer_for(&text, &target, &[busier, "server down at 01:00"]));
    assert!(
        stops.iter().any(|it| it.contains("faxes are lost") && it.contains("faxes are delayed")),
        "{stops:?}"
    );
    assert_eq!(harms(&answer_for(&text, &target, &[busier])), [""; 0]);
}

#[test]
fn a_formula_is_told_with_what_it_leaves_out() {
    let formula = |text: &str| describe_formula(&answer_for(text, &BUSY, &[])).unwrap();
    let says = "180 calls of 3 min 00 s in one hour are 9.0 erlangs. For this traffic, Erlang B gives 15 lines.";
    let [heading, text] = formula(&inbound_scenario(20, "180 /h", "redials = 0"));
    assert!(heading.ends_with(" agrees") && text == says, "{heading}: {text}");
    let [_, text] = formula(&inbound_scenario(20, "180 /h", "redials = 9"));
    assert!(text.starts_with(says), "{text}");
    // No formula is about three who come at once.
    assert_eq!(details::describe_formula(&answer_for(&three_callers(4), &BUSY, &[])), None);
    let mailing = answer_for(
        &sent(4, 0.0, "at = \"1 min\"\nbatch = 60"),
        &["outgoing.within(1 h) >= 100 %"],
        &[],
    );
    let [heading, text] = details::describe_formula(&mailing).unwrap();
    let says = "60 calls of 3 min 00 s take 3 hours in total. Finishing within 1 hour requires 2 lines per server.";
    assert_eq!((&*heading, &*text), ("A simple calculation agrees", says));
}

#[test]
fn faxes_that_no_line_saves_are_told_of() {
    let harms = |text: &str, target| harms(&answer_for(text, &[target], &[]));
    let in_time = "outgoing.within(10 min) >= 95 %";
    let hurried = sent(1, 0.0, &format!("{EVEN}\nexpires-after = \"20 min\""));
    let [expired] = &harms(&hurried, in_time)[..] else { panic!("one") };
    assert!(
        expired.starts_with("About ")
            && expired.ends_with("the time limit expired (`expires-after`)."),
        "{expired}"
    );
    let large = sent(9, 0.0, EVEN)
        .replace("count = 2", "count = 2\nlow-water = \"10 KiB\"\nstorage = \"30 KiB\"");
    let [large] = &harms(&large, in_time)[..] else { panic!("one") };
    assert!(large.ends_with("too large for the disk (`storage`)."), "{large}");
    let long = harms(&sent(20, 0.0, EVEN), "outgoing.within(2 min) >= 95 %");
    let says =
        "A call takes 3 min 00 s on average: no number of lines delivers a fax within 2 minutes.";
    assert_eq!(long, [says]);
    assert_eq!(harms(&sent(20, 0.0, EVEN), in_time), [""; 0]);
}

#[test]
fn callers_who_dial_again_or_give_up_are_told_of() {
    let harms = |redials, also: &[&str]| {
        harms(&answer_for(&inbound_scenario(6, "120 /h", redials), &["blocked <= 90 %"], also))
            .join(" ")
    };
    let again = harms("redials = 3", &[]);
    assert!(
        again.starts_with("Callers redial: ") && again.ends_with(" (`calls.busy`)."),
        "{again}"
    );
    assert_eq!(harms("redials = 0", &[]), "");
    let down = harms("redials = 0", &["server down at 00:30"]);
    assert!(down.contains(" callers give up"), "{down}");
}

/// The page's own sentences.
#[test]
fn a_page_says_how_sure_it_is() {
    let page = |text: &str, target| {
        let asked = build_request(text, &[target], &[]);
        let answer = solve(&CapacityRequest { wants_curves: true, ..asked });
        let source = ScenarioSource { title: "", name: "office.toml", text };
        html(&answer, &source, &Command::new(["plan".to_owned()], None), &[])
    };
    let clear = page(&three_callers(4), "calls.busy <= 2 %");
    assert!(
        clear.contains("<h2>Calls that get a busy signal</h2>") && !clear.contains("inconclusive"),
        "{clear}"
    );
    let near = page(&inbound_scenario(15, "180 /h", "redials = 0"), "calls.busy <= 1.6 %");
    assert!(near.contains(": the sampling error is ± "), "{near}");
}

#[test]
fn headroom_is_a_range_between_what_is_met_and_missed() {
    let answer = answer_for(&three_callers(4), &BUSY, &[]);
    let say = |met_at, missed_at| {
        describe_headroom(
            &answer,
            &Headroom { input: PlanningInput::Pages, current: 2.0, met_at, missed_at },
        )
    };
    assert_eq!(
        say(1.5, Some(1.6)),
        ["fax length (2.0 pages)", "can grow by 50 to 60 % (targets met at 3.0)"]
    );
    assert_eq!(say(1.0, Some(1.1))[1], "can grow by less than 10 % (a target is missed at 2.2)");
    assert_eq!(say(3.0, None)[1], "can grow by 200 % or more (targets met at 6.0)");
    assert_eq!(
        say(0.5, Some(0.6))[1],
        "is too high; the targets are met at 1.0, which is 50 % less"
    );
}

/// Ten callers come at once every hour, and each line saves one of them.
#[test]
fn the_number_that_costs_least_is_said() {
    let text = |redials: &str| {
        let seconds = (1..=10).map(|it| format!("\"{it} s\"")).collect::<Vec<_>>().join(", ");
        let at_once = format!("at = [{seconds}]");
        inbound_scenario(4, "1 /h", redials).replace("rate = \"1 /h\"", &at_once)
    };
    let cost = |line: f64, redials: &str| {
        let prices =
            Some(Prices { per_line: line, period: Span::from_secs(36_000), per_lost_fax: 1.0 });
        solve(&CapacityRequest {
            prices,
            ..build_request(&text(redials), &["calls.busy <= 90 %"], &[])
        })
    };
    // In ten hours a line saves ten faxes.
    let worth_it = cost(9.0, "redials = 0");
    assert_eq!(headline(&worth_it)[0], "10 lines cost least.");
    let of = &worth_it.costs.as_ref().unwrap().by_capacity;
    let [four, ten] = [8, 10].map(|number| of.iter().find(|cost| cost.capacity == number).unwrap());
    assert_eq!((four.capacity_price, four.lost_faxes, four.loss_price), (72.0, 20.0, 20.0));
    assert_eq!((ten.capacity_price, ten.lost_faxes, ten.loss_price), (90.0, 0.0, 0.0));
    assert_eq!(headline(&cost(11.0, "redials = 0"))[0], "1 line costs least.");
    assert_eq!(costs::redial_note(worth_it.costs.as_ref().unwrap()), None);
    assert!(costs::redial_note(cost(9.0, "redials = 1").costs.as_ref().unwrap()).is_some());
}
