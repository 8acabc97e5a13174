//! Tests the logic that selects the sentences of a capacity report. Most tests use both a scenario
//! that must produce a sentence and one that must not.

use crate::base::units::Span;
use crate::report::origin::Command;
use crate::sizing::capacity::CapacityRequest;
use crate::sizing::capacity::tests::{answer_for, build_request, inbound_scenario, solve};
use crate::sizing::report::capacity::costs;
use crate::sizing::report::capacity::details::{
    self, describe_formula, describe_headroom, describe_main_wait, describe_peak_hours,
};
use crate::sizing::report::capacity::verdict::{self, describe_needed};
use crate::sizing::report::page::capacity::{ScenarioSource, html};
use crate::sizing::results::capacity::{CapacityPlan, Headroom, PlanningInput, Prices};
use crate::sizing::results::plan_advice::PlanAdvice;
use crate::tests::size::quick_or_full;

const BUSY_SIGNAL_TARGET: [&str; 1] = ["calls.busy <= 2 %"];

/// Like [`answer_for`], but the quick size tries only the site's present capacity.
fn present_answer_for(text: &str, targets: &[&str], also: &[&str]) -> CapacityPlan {
    let request = build_request(text, targets, also);
    let loaded =
        crate::scenario::parse("office.toml", text, &crate::scenario::Overrides::default());
    let present = request.resource.capacity(&loaded.unwrap().scenario);
    solve(&CapacityRequest { candidates: quick_or_full(vec![present], Vec::new()), ..request })
}

fn headline(answer: &CapacityPlan) -> Vec<String> {
    verdict::headline(answer, &PlanAdvice::default())
}

/// Returns the headline for the scenario `text`, given values of `--target` and `--also`.
fn headline_for(text: &str, targets: &[&str], also: &[&str]) -> String {
    headline(&answer_for(text, targets, also)).join(" ")
}

/// Returns the notes of all situations: the baseline and each `--also` condition.
fn all_notes(answer: &CapacityPlan) -> Vec<String> {
    answer.situations.iter().flat_map(|situation| details::notes(answer, situation)).collect()
}

/// Returns a scenario with `lines` lines and exactly three incoming calls. The calls overlap and
/// last three minutes each.
fn three_callers(lines: u32) -> String {
    let poisson_arrivals = "rate = \"1 /h\"";
    let fixed_arrivals = "at = [\"60 s\", \"61 s\", \"62 s\"]";
    inbound_scenario(lines, "1 /h", "redials = 0").replace(poisson_arrivals, fixed_arrivals)
}

#[test]
fn headline_states_whether_lines_suffice() {
    let headline_with = |lines| headline_for(&three_callers(lines), &BUSY_SIGNAL_TARGET, &[]);
    assert_eq!(headline_with(4), "4 lines are enough.");
    assert_eq!(headline_with(3), "3 lines are just enough.");
    assert_eq!(headline_with(2), "2 lines are too few: 3 are needed.");
    assert_eq!(headline_with(1), "1 line is too few: 3 are needed.");
}

#[test]
fn headline_reports_target_that_more_lines_cannot_meet() {
    // A call alone takes three minutes, so no fax can arrive within one.
    let unreachable_target = ["incoming.within(1 min) >= 95 %"];
    assert_eq!(
        headline_for(&three_callers(4), &unreachable_target, &[]),
        "The target is missed, and more lines alone are not enough: the main delay comes from calls."
    );
}

#[test]
fn a_borderline_result_is_inconclusive_with_its_margin() {
    // By Erlang B, 15 lines block 2.0 % of 9 erlangs. A run starts idle and so blocks slightly
    // less, which puts it close to the target of 1.6 %.
    let borderline =
        answer_for(&inbound_scenario(15, "180 /h", "redials = 0"), &["calls.busy <= 1.6 %"], &[]);
    let message = headline(&borderline).join(" ");
    assert!(message.starts_with("It is inconclusive whether 15 lines are enough ("), "{message}");
    assert!(message.contains(" % against a target of 98.4 %)"), "{message}");
    assert!(
        all_notes(&borderline)[0].contains(": the sampling error is ± "),
        "{:?}",
        all_notes(&borderline)
    );
}

#[test]
fn situations_that_miss_targets_come_first() {
    let ample = inbound_scenario(40, "180 /h", "redials = 0");
    assert_eq!(
        headline(&present_answer_for(&ample, &BUSY_SIGNAL_TARGET, &["40 % more"])).join(" "),
        "40 lines are enough, even with 40 % more faxes."
    );
    let growth = quick_or_full("100 % more", "300 % more");
    let more = headline_for(
        &inbound_scenario(20, "180 /h", "redials = 0"),
        &BUSY_SIGNAL_TARGET,
        &[growth],
    );
    assert!(more.starts_with(&format!("With {growth} faxes, 20 lines are too few: ")), "{more}");
    assert!(more.ends_with(" are needed. In the baseline, 20 lines are enough."), "{more}");
    let fewer = headline_for(
        &inbound_scenario(8, "180 /h", "redials = 0"),
        &BUSY_SIGNAL_TARGET,
        &["90 % fewer"],
    );
    assert!(fewer.ends_with(" are needed. With 90 % fewer faxes, 8 lines are enough."), "{fewer}");
}

#[test]
fn an_outage_without_traffic_cannot_be_evaluated() {
    // All three calls are over long before the outage starts.
    let message = headline_for(&three_callers(4), &[], &["server down at 00:30"]);
    assert!(
        message.contains("there is no traffic, so the targets cannot be evaluated."),
        "{message}"
    );
}

#[test]
fn default_targets_also_apply_during_scheduled_outages() {
    let fault =
        "redials = 0\n[[faults]]\npart = \"fax\"\nat = \"30 min\"\nrepair-after = \"10 min\"";
    let message = headline_for(&inbound_scenario(20, "60 /h", fault), &[], &[]);
    assert!(
        message.starts_with(
            "During the scenario\u{2019}s outage, from 00:30 to 00:40, the target is missed"
        ),
        "{message}"
    );
}

#[test]
fn required_lines_are_compared_with_existing_lines() {
    let needed_text = |lines, targets: &[&str]| {
        let answer = answer_for(&three_callers(lines), targets, &[]);
        describe_needed(&answer, &answer.situations[0])
    };
    assert_eq!(needed_text(4, &BUSY_SIGNAL_TARGET), ["3 needed", "1 to spare"]);
    assert_eq!(needed_text(3, &BUSY_SIGNAL_TARGET), ["3 needed", "none to spare"]);
    assert_eq!(needed_text(2, &BUSY_SIGNAL_TARGET), ["3 needed", "add 1"]);
    let unreachable_target = ["incoming.within(1 min) >= 95 %"];
    assert_eq!(needed_text(4, &unreachable_target), ["needs another change first", ""]);
}

/// Returns a scenario in which two servers with `lines` lines each send faxes in calls of three
/// minutes. The dialled number is busy with probability `busy`. `traffic_keys` is TOML that defines
/// the arrivals.
fn outgoing_scenario(lines: u32, busy: f64, traffic_keys: &str) -> String {
    format!(
        "length = \"3 h\"\n[servers.fax]\ncount = 2\nlines = {lines}\n[facsimiles.far]\nlines = 500\nbusy = {busy}\n\
         [documents.letter]\npages = [\"itu1\"]\nholding-time = \"3 min\"\n[[traffic]]\nname = \"sent\"\n\
         to = \"far\"\n{traffic_keys}"
    )
}

const CONSTANT_RATE: &str = "rate = \"100 /h\"";

/// Makes the scenario's image processing too fast to cause delays.
fn with_fast_imaging(text: &str) -> String {
    text.replace("count = 2", "count = 2\nimaging-rate = \"1 Gbit/s\"")
}

#[test]
fn the_main_cause_of_waiting_is_named() {
    let main_wait_for = |text: &str| {
        let answer = present_answer_for(text, &[], &[]);
        describe_main_wait(&answer.situations[0])
    };
    let outage = "[[faults]]\npart = \"fax1\"\nat = \"1 h\"\nrepair-after = \"1 h\"";
    let slow = outgoing_scenario(20, 0.0, CONSTANT_RATE)
        .replace("count = 2", "count = 2\nimaging-rate = \"20 kbit/s\"");
    for (text, expected) in [
        (outgoing_scenario(20, 0.2, CONSTANT_RATE), "a busy number or a retry"),
        (outgoing_scenario(3, 0.0, CONSTANT_RATE), "a free line"),
        (outgoing_scenario(20, 0.0, CONSTANT_RATE), "Outgoing faxes rarely have to wait"),
        (
            with_fast_imaging(&outgoing_scenario(20, 0.0, &format!("{CONSTANT_RATE}\n{outage}"))),
            "because of an outage",
        ),
        (slow, "rendering"),
    ] {
        let message = main_wait_for(&text).unwrap();
        assert!(message.contains(expected), "{message}");
    }
    assert_eq!(
        main_wait_for(&inbound_scenario(20, "60 /h", "")),
        None,
        "there are no outgoing faxes"
    );
}

#[test]
fn peak_time_is_reported_only_for_varying_traffic() {
    let peak_hours_for = |arrivals: &str| {
        describe_peak_hours(&present_answer_for(&outgoing_scenario(20, 0.0, arrivals), &[], &[]))
    };
    let varying_rate = "stages = [{ at = \"00:00\", rate = \"10 /h\" }, { at = \"01:00\", rate = \"60 /h\" }, \
               { at = \"02:00\", rate = \"5 /h\" }]";
    assert_eq!(peak_hours_for(varying_rate).as_deref(), Some("Traffic peaks from 01:00 to 02:00"));
    assert_eq!(peak_hours_for(CONSTANT_RATE), None, "the arrival rate is constant");
}

#[test]
fn outage_notes_report_lost_and_stuck_faxes() {
    let target = ["outgoing.within(10 min) >= 20 %"];
    let busier = "40 % more: outgoing.within(10 min) >= 20 %";
    let text = outgoing_scenario(20, 0.0, CONSTANT_RATE);
    let outage_notes =
        all_notes(&present_answer_for(&text, &target, &[busier, "server down at 01:00"]));
    assert!(
        outage_notes
            .iter()
            .any(|note| note.contains("faxes are lost") && note.contains("faxes are undelivered")),
        "{outage_notes:?}"
    );
    // Without the outage, there are no notes.
    assert_eq!(all_notes(&present_answer_for(&text, &target, &[busier])), [""; 0]);
}

#[test]
fn formula_is_shown_only_where_it_applies() {
    let formula_for =
        |text: &str| describe_formula(&answer_for(text, &BUSY_SIGNAL_TARGET, &[])).unwrap();
    let expected = "180 calls of 3 min 00 s in one hour are 9.0 erlangs. For this traffic, Erlang B gives 15 lines.";
    let [heading, text] = formula_for(&inbound_scenario(20, "180 /h", "redials = 0"));
    assert!(heading.ends_with(" agrees") && text == expected, "{heading}: {text}");
    let [_, text] = formula_for(&inbound_scenario(20, "180 /h", "redials = 9"));
    assert!(text.starts_with(expected), "{text}");
    // No formula applies to three simultaneous callers.
    assert_eq!(
        details::describe_formula(&answer_for(&three_callers(4), &BUSY_SIGNAL_TARGET, &[])),
        None
    );
    let broadcast = answer_for(
        &outgoing_scenario(4, 0.0, "at = \"1 min\"\nbatch = 60"),
        &["outgoing.within(1 h) >= 100 %"],
        &[],
    );
    let [heading, text] = details::describe_formula(&broadcast).unwrap();
    let expected = "60 calls of 3 min 00 s take 3 hours in total. Finishing within 1 hour requires 2 lines per server.";
    assert_eq!((&*heading, &*text), ("A simple calculation agrees", expected));
}

#[test]
fn notes_report_failures_that_more_lines_cannot_prevent() {
    let notes_for = |text: &str, target| all_notes(&present_answer_for(text, &[target], &[]));
    let in_time = "outgoing.within(10 min) >= 95 %";
    let expiring =
        outgoing_scenario(1, 0.0, &format!("{CONSTANT_RATE}\nexpires-after = \"20 min\""));
    let [expiry_note] = &notes_for(&expiring, in_time)[..] else {
        panic!("expected exactly one note")
    };
    assert!(
        expiry_note.starts_with("About ")
            && expiry_note.ends_with("the time limit expired (`expires-after`)."),
        "{expiry_note}"
    );
    let small_disk = outgoing_scenario(9, 0.0, CONSTANT_RATE)
        .replace("count = 2", "count = 2\nlow-water = \"10 KiB\"\ndisk = \"30 KiB\"");
    let [too_large_note] = &notes_for(&small_disk, in_time)[..] else {
        panic!("expected exactly one note")
    };
    assert!(too_large_note.ends_with("too large for the disk (`disk`)."), "{too_large_note}");
    let long_call_notes =
        notes_for(&outgoing_scenario(20, 0.0, CONSTANT_RATE), "outgoing.within(2 min) >= 95 %");
    let expected =
        "A call takes 3 min 00 s on average: no number of lines delivers a fax within 2 minutes.";
    assert_eq!(long_call_notes, [expected]);
    assert_eq!(notes_for(&outgoing_scenario(20, 0.0, CONSTANT_RATE), in_time), [""; 0]);
}

#[test]
fn notes_report_callers_who_redial_or_give_up() {
    let notes_for = |redials, also: &[&str]| {
        all_notes(&answer_for(&inbound_scenario(6, "120 /h", redials), &["blocked <= 90 %"], also))
            .join(" ")
    };
    let redial_notes = notes_for("redials = 3", &[]);
    assert!(
        redial_notes.starts_with("Callers redial: ") && redial_notes.ends_with(" (`calls.busy`)."),
        "{redial_notes}"
    );
    assert_eq!(notes_for("redials = 0", &[]), "");
    let outage_notes = notes_for("redials = 0", &["server down at 00:30"]);
    assert!(outage_notes.contains(" callers give up"), "{outage_notes}");
}

#[test]
fn page_reports_sampling_error_of_borderline_results() {
    let page_for = |text: &str, target| {
        let request = build_request(text, &[target], &[]);
        let answer = solve(&CapacityRequest { wants_curves: true, ..request });
        let loaded =
            crate::scenario::parse("office.toml", text, &crate::scenario::Overrides::default());
        let diagram = crate::report::diagram::Diagram::of_site(&loaded.unwrap().scenario);
        let source = ScenarioSource { title: "", name: "office.toml", text, diagram };
        html(
            &answer,
            &PlanAdvice::default(),
            &source,
            &Command::new(["plan".to_owned()], None),
            &[],
        )
    };
    let conclusive = page_for(&three_callers(4), "calls.busy <= 2 %");
    assert!(
        conclusive.contains("<h2>Calls that get a busy signal</h2>")
            && !conclusive.contains("inconclusive"),
        "{conclusive}"
    );
    let borderline =
        page_for(&inbound_scenario(15, "180 /h", "redials = 0"), "calls.busy <= 1.6 %");
    assert!(borderline.contains(": the sampling error is ± "), "{borderline}");
}

#[test]
fn headroom_spans_last_met_and_first_missed_value() {
    let answer = answer_for(&three_callers(4), &BUSY_SIGNAL_TARGET, &[]);
    // `met_at` and `missed_at` are multiples of the current value, which is 2 pages.
    let describe = |met_at, missed_at| {
        describe_headroom(
            &answer,
            &Headroom { input: PlanningInput::Pages, current: 2.0, met_at, missed_at },
        )
    };
    assert_eq!(
        describe(1.5, Some(1.6)),
        ["fax length (2.0 pages)", "can grow by 50 to 60 % (targets met at 3.0)"]
    );
    assert_eq!(
        describe(1.0, Some(1.1))[1],
        "can grow by less than 10 % (a target is missed at 2.2)"
    );
    assert_eq!(describe(3.0, None)[1], "can grow by 200 % or more (targets met at 6.0)");
    assert_eq!(
        describe(0.5, Some(0.6))[1],
        "is too high; the targets are met at 1.0, which is 50 % less"
    );
}

/// Ten callers arrive almost together in each one-hour run. Each line serves one of them, and the
/// faxes of the others are lost unless they redial.
#[test]
fn headline_names_the_cheapest_number_of_lines() {
    let scenario_text = |redials: &str| {
        let seconds = (1..=10).map(|it| format!("\"{it} s\"")).collect::<Vec<_>>().join(", ");
        let fixed_arrivals = format!("at = [{seconds}]");
        inbound_scenario(4, "1 /h", redials).replace("rate = \"1 /h\"", &fixed_arrivals)
    };
    let answer_at_price = |line_price: f64, redials: &str| {
        let prices = Some(Prices {
            per_line: line_price,
            period: Span::from_secs(36_000),
            per_lost_fax: 1.0,
        });
        solve(&CapacityRequest {
            prices,
            ..build_request(&scenario_text(redials), &["calls.busy <= 90 %"], &[])
        })
    };
    // In the price period of ten hours, each line saves ten faxes worth 1 each. It therefore pays
    // off at a price of 9, but not at 11.
    let worth_it = answer_at_price(9.0, "redials = 0");
    assert_eq!(headline(&worth_it)[0], "10 lines cost least.");
    let by_capacity = &worth_it.costs.as_ref().unwrap().by_capacity;
    let [eight, ten] =
        [8, 10].map(|number| by_capacity.iter().find(|cost| cost.capacity == number).unwrap());
    assert_eq!((eight.capacity_cost, eight.lost_faxes, eight.loss_cost), (72.0, 20.0, 20.0));
    assert_eq!((ten.capacity_cost, ten.lost_faxes, ten.loss_cost), (90.0, 0.0, 0.0));
    assert_eq!(headline(&answer_at_price(11.0, "redials = 0"))[0], "1 line costs least.");
    assert_eq!(costs::redial_note(worth_it.costs.as_ref().unwrap()), None);
    assert!(
        costs::redial_note(answer_at_price(9.0, "redials = 1").costs.as_ref().unwrap()).is_some()
    );
}
