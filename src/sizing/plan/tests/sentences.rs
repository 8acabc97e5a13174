//! Tests the logic that selects the sentences of a capacity report. Most tests use both a scenario
//! that must produce a sentence and one that must not. Erlang's formula answers the runs, apart from
//! those of a few scripted calls.

use super::{plan, request_for, servers};
use crate::base::units::Span;
use crate::report::origin::Command;
use crate::sizing::capacity::CapacityRequest;
use crate::sizing::capacity::tests::erlang::{erlang_b, limit_that_needs, loss_site};
use crate::sizing::capacity::tests::{
    answer_for, build_request, inbound_scenario, solve, solve_by_formula,
};
use crate::sizing::report::capacity::costs;
use crate::sizing::report::capacity::details::{self, describe_formula, describe_headroom};
use crate::sizing::report::capacity::verdict::{self, describe_needed};
use crate::sizing::report::page::capacity::{ScenarioSource, html};
use crate::sizing::results::capacity::{CapacityPlan, Headroom, PlanningInput, Prices};
use crate::sizing::results::plan_advice::PlanAdvice;

const BUSY_SIGNAL_TARGET: [&str; 1] = ["calls.busy <= 2 %"];

/// Like [`answer_for`] with [`BUSY_SIGNAL_TARGET`], but Erlang's formula answers the runs.
fn formula_answer_for(text: &str, also: &[&str]) -> CapacityPlan {
    solve_by_formula(&build_request(text, &BUSY_SIGNAL_TARGET, also))
}

/// Returns a site that is offered 9 erlangs. By Erlang B, 15 lines block 2.0 % of them.
fn nine_erlangs(lines: u32) -> String {
    inbound_scenario(lines, "180 /h", "redials = 0")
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
    let borderline = formula_answer_for(&nine_erlangs(15), &[]);
    let message = headline(&borderline).join(" ");
    assert!(message.starts_with("It is inconclusive whether 15 lines are enough ("), "{message}");
    assert!(message.contains(" % against a target of 98 %)"), "{message}");
    let notes = all_notes(&borderline);
    assert!(notes[0].contains(": the sampling error is ± "), "{notes:?}");
}

#[test]
fn borderline_size_is_reported_as_a_range() {
    let site = loss_site(5.0, &servers(1, 4));
    let request = request_for(erlang_b(9, 5.0)).replications(30);
    let text = plan(&site, &request).to_text();
    assert!(text.contains("too few: 9 or 10 are needed"), "{text}");
    let text = plan(&site, &request.choose("fax.lines=4..14")).to_text();
    let answer = text.lines().nth(1).unwrap();
    assert!(answer.contains(" (95 % confidence). The minimum may be lower: "), "{text}");
    assert!(answer.ends_with(" inconclusive."), "{text}");
}

#[test]
fn bottom_of_a_range_is_not_called_the_number_needed() {
    let text_for = |range: &str| {
        let request = request_for(limit_that_needs(7, 4.0)).also("fax1 down for 1 h").choose(range);
        let text = plan(&loss_site(4.0, &servers(2, 12)), &request).to_text();
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let text = text_for("fax.lines=11..12");
    assert!(text.contains("Baseline at most 11 needed, at least 1 to spare"), "{text}");
    let text = text_for("fax.lines=12..12");
    assert!(text.contains("at most 12 needed") && !text.contains("just enough"), "{text}");
    let text = text_for("fax.lines=1..12");
    assert!(text.contains("Baseline 4 needed") && !text.contains("at most 4 needed"), "{text}");
}

#[test]
fn size_without_the_faults_of_the_file_has_a_row() {
    let fault = "faults = [{ part = 'fax1', at = '1 h', repair-after = '30 min' }]";
    let site = loss_site(5.0, &format!("{}\n{fault}", servers(1, 12)));
    let text = plan(&site, &request_for(limit_that_needs(9, 5.0))).to_text();
    assert!(text.contains("\nWithout the file\u{2019}s faults  "), "{text}");
}

#[test]
fn situations_that_miss_targets_come_first() {
    let headline_with =
        |lines, also| headline(&formula_answer_for(&nine_erlangs(lines), &[also])).join(" ");
    assert_eq!(headline_with(40, "40 % more"), "40 lines are enough, even with 40 % more faxes.");
    let more = headline_with(20, "300 % more");
    assert!(more.starts_with("With 300 % more faxes, 20 lines are too few: "), "{more}");
    assert!(more.ends_with(" are needed. In the baseline, 20 lines are enough."), "{more}");
    let fewer = headline_with(8, "90 % fewer");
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

#[test]
fn formula_is_shown_only_where_it_applies() {
    let formula_for = |text: &str| describe_formula(&formula_answer_for(text, &[])).unwrap();
    let expected = "180 calls of 3 min 00 s in one hour are 9.0 erlangs. For this traffic, Erlang B gives 15 lines.";
    let [heading, text] = formula_for(&nine_erlangs(20));
    assert!(heading.ends_with(" agrees") && text == expected, "{heading}: {text}");
    let [_, text] = formula_for(&inbound_scenario(20, "180 /h", "redials = 9"));
    assert!(text.starts_with(expected), "{text}");
    // No formula applies to three simultaneous callers.
    assert_eq!(
        details::describe_formula(&answer_for(&three_callers(4), &BUSY_SIGNAL_TARGET, &[])),
        None
    );
    let broadcast = answer_for(
        "length = '3 h'\nservers.fax = { count = 2, lines = 4 }\nfacsimiles.far.lines = 500\n\
         documents.letter = { pages = ['itu1'], holding-time = '3 min' }\n\
         traffic = [{ name = 'sent', to = 'far', at = '1 min', batch = 60 }]",
        &["outgoing.within(1 h) >= 100 %"],
        &[],
    );
    let [heading, text] = details::describe_formula(&broadcast).unwrap();
    let expected = "60 calls of 3 min 00 s take 3 hours in total. Finishing within 1 hour requires 2 lines per server.";
    assert_eq!((&*heading, &*text), ("A simple calculation agrees", expected));
}

#[test]
fn page_reports_sampling_error_of_borderline_results() {
    let page_for = |text: &str| {
        let request = build_request(text, &BUSY_SIGNAL_TARGET, &[]);
        let answer = solve_by_formula(&CapacityRequest { wants_curves: true, ..request });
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
    let conclusive = page_for(&nine_erlangs(30));
    assert!(
        conclusive.contains("<h2>Calls busy or unanswered</h2>")
            && !conclusive.contains("inconclusive"),
        "{conclusive}"
    );
    let borderline = page_for(&nine_erlangs(15));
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
