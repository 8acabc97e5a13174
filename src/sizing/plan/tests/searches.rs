//! Checks the sizes and verdicts of each kind of request against the formula that answers its runs.
//! B(n, a) is the Erlang B blocking probability for n lines and a erlangs.

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

use super::{plan, plan_from, request_for, servers};
use crate::base::units::Span;
use crate::sizing::capacity::tests::erlang::{
    ErlangRuns, erlang_b, limit_that_needs, lines_for, loss_site,
};
use crate::sizing::plan::{Plan, PlanRequest};
use crate::sizing::results::capacity::Prices;
use crate::sizing::results::design::EquipmentPrices;
use crate::tests::size::quick_or_full;

fn json_of(plan: &Plan) -> Value {
    serde_json::from_str(&plan.to_json()).unwrap()
}

/// Returns the values of the smallest or cheapest design that is enough.
fn minimum(plan: &Plan) -> Option<Vec<u32>> {
    Some(plan.minimum()?.iter().map(|value| value.parse().unwrap()).collect())
}

fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("{value} is not a number"))
}

/// A load with a limit that lies halfway between two numbers of lines.
#[derive(Clone, Copy, Debug)]
struct ClearCase {
    erlangs: f64,
    limit: f64,
    needed: u32,
}

impl ClearCase {
    fn generate(random: &mut ChaCha8Rng) -> Self {
        let erlangs = f64::from(random.random_range(2..=10));
        let needed = lines_for(erlangs, random.random_range(0.02..0.1));
        Self { erlangs, limit: limit_that_needs(needed, erlangs), needed }
    }
}

#[test]
fn every_kind_of_request_finds_the_lines_of_the_formula() {
    for seed in 0..quick_or_full(2, 40) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let case @ ClearCase { erlangs, limit, needed } = ClearCase::generate(random);
        let present = needed + random.random_range(0..=4) - 2;
        let site = loss_site(erlangs, &servers(1, present));
        let range = format!("fax.lines={}..{}", random.random_range(1..needed), needed + 6);
        let chosen = request_for(limit).choose(&range);
        let prices = EquipmentPrices { line: Some(10.0), ..EquipmentPrices::default() };
        for request in [
            request_for(limit),
            chosen.clone(),
            PlanRequest { wants_page: true, ..chosen.clone() },
            chosen.clone().also("late-after=1 h"),
            chosen.clone().choose("fax.count=1"),
            PlanRequest { equipment_prices: Some(prices), ..chosen.clone() },
        ] {
            let found = minimum(&plan_from(&ErlangRuns::new(seed), &site, &request));
            assert_eq!(found.map(|values| values[0]), Some(needed), "{case:?}\n{request:?}");
        }
    }
}

#[test]
fn present_size_is_judged_by_the_formula() {
    // B(9, 5) = 3.7 %, and B(10, 5) = 1.8 %.
    for (lines, verdict) in [(9, "missed"), (10, "met")] {
        let site = loss_site(5.0, &servers(1, lines));
        for request in [request_for(0.026), request_for(0.026).choose("fax.lines=4..14")] {
            let baseline = &json_of(&plan(&site, &request))["situations"][0];
            assert_eq!(baseline["verdict"], verdict, "{baseline}");
            let blocking = 1.0 - number(&baseline["targets"][0]["mean"]);
            assert!((blocking / erlang_b(lines, 5.0) - 1.0).abs() < 0.2, "{baseline}");
        }
    }
}

/// Returns the largest number of lines that `plan` calls too few, and the smallest that it calls enough.
fn bounds(plan: &Value) -> [Option<u32>; 2] {
    let needed = plan.get("search").unwrap_or(&plan["situations"][0]["needed"]);
    ["too_few", "enough"].map(|key| needed[key].to_string().trim_matches('"').parse().ok())
}

/// A plan promises 95 % confidence. Its verdicts are hardest where a size is within a tenth of the limit.
#[test]
fn at_most_one_answer_in_twenty_is_wrong_near_the_limit() {
    let sites = quick_or_full(20, 400);
    let mut wrong = Vec::new();
    for seed in 0..sites {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let ClearCase { erlangs, needed, .. } = ClearCase::generate(random);
        let limit = erlang_b(needed, erlangs) * random.random_range(0.9..1.1);
        // With one chosen key, a plan has no headroom, which would take most of the runs.
        let mut request = request_for(limit).replications(40);
        if seed % 4 != 0 {
            request = request.choose(&format!("fax.lines={}..{}", needed - 2, needed + 3));
        }
        let site = loss_site(erlangs, &servers(1, needed + 1));
        let found = json_of(&plan_from(&ErlangRuns::new(seed), &site, &request));
        let [Some(too_few), Some(enough)] = bounds(&found) else { panic!("{found:#}") };
        assert!(enough - too_few <= 2, "only one size is near the limit: {found:#}");
        if !(too_few + 1..=enough).contains(&lines_for(erlangs, limit)) {
            wrong.push(seed);
        }
    }
    assert!(wrong.len() as u64 * 20 <= sites, "{wrong:?}");
}

#[test]
fn size_at_its_limit_is_inconclusive() {
    let site = loss_site(5.0, &servers(1, 9));
    let request = request_for(erlang_b(9, 5.0)).replications(30);
    let found = json_of(&plan(&site, &request));
    assert_eq!(found["situations"][0]["verdict"], "inconclusive");
    assert_eq!(
        found["situations"][0]["needed"],
        json!({ "too_few": 8, "inconclusive": [9], "enough": 10 })
    );
    let found = json_of(&plan(&site, &request.choose("fax.lines=4..14")));
    assert_eq!(bounds(&found), [Some(8), Some(10)]);
    assert_eq!(found["search"]["inconclusive"], json!(["9"]));
}

#[test]
fn answer_is_the_smallest_chosen_value_that_is_enough() {
    for seed in 0..quick_or_full(6, 100) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let ClearCase { erlangs, limit, needed } = ClearCase::generate(random);
        let first = random.random_range(1..needed + 3);
        let step = random.random_range(1..=3);
        let last = first + step * random.random_range(0..=4);
        let site = loss_site(erlangs, &servers(1, needed));
        let request = request_for(limit).choose(&format!("fax.lines={first}..{last}:{step}"));
        let expected = (first..=last).step_by(step as usize).find(|&lines| lines >= needed);
        let found = minimum(&plan_from(&ErlangRuns::new(seed), &site, &request));
        assert_eq!(found, expected.map(|lines| vec![lines]), "{needed} needed: {request:?}");
    }
}

#[test]
fn range_below_the_need_has_no_answer() {
    let site = loss_site(5.0, &servers(1, 4));
    let request = request_for(0.026).choose("fax.lines=2..9");
    assert_eq!(bounds(&json_of(&plan(&site, &request))), [Some(9), None]);
    assert_eq!(minimum(&plan(&site, &request.choose("fax.count=1"))), None);
}

#[test]
fn growth_and_outages_need_the_lines_of_their_own_load_and_survivors() {
    // In no situation does a number of lines block between 3.1 % and 5.1 %.
    let limit = 0.04;
    let situations = [
        ("50 % more", 6.0, 3),
        ("server down", 4.0, 2),
        ("2 servers down", 4.0, 1),
        ("server down and 100 % more", 8.0, 2),
    ];
    let mut request = request_for(limit);
    let mut expected = vec![lines_for(4.0, limit).div_ceil(3)];
    for (situation, erlangs, survivors) in situations {
        request = request.also(situation);
        expected.push(lines_for(erlangs, limit).div_ceil(survivors));
    }
    let found = plan(&loss_site(4.0, &servers(3, 5)), &request);
    assert_eq!(minimum(&found), expected.iter().max().map(|&lines| vec![lines]));
    let found = json_of(&found);
    assert_eq!(found["situations"].as_array().unwrap().len(), expected.len());
    for (index, needed) in expected.into_iter().enumerate() {
        let situation = &found["situations"][index];
        assert_eq!(situation["needed"]["enough"], needed, "{situation}");
        assert_eq!(situation["verdict"], if needed <= 5 { "met" } else { "missed" });
    }
}

#[test]
fn worst_server_decides_an_outage() {
    let parts =
        "servers.fax = { count = 3, lines = 4 }\nservers.fax2.lines = 7\ntrunks.sip.channels = 20";
    let found = json_of(&plan(&loss_site(5.0, parts), &request_for(0.1).also("server down")));
    let outage = &found["situations"][1];
    assert_eq!(outage["failed_part"], "fax2");
    let blocking = 1.0 - number(&outage["targets"][0]["mean"]);
    assert!((blocking / erlang_b(8, 5.0) - 1.0).abs() < 0.2, "{outage}");
    let [from, until] = [0, 1].map(|end| number(&outage["window_s"][end]));
    let turned_away = 150.0 * (until - from) / 3_600.0 * erlang_b(8, 5.0);
    assert!(
        (number(&outage["counts"]["callers_gave_up"]) / turned_away - 1.0).abs() < 0.2,
        "{outage}"
    );
}

#[test]
fn headroom_encloses_the_load_at_which_the_formula_reaches_the_limit() {
    // The first site can grow, and the second must shrink.
    for (lines, erlangs) in [(12, 5.0), (6, 5.0)] {
        let found = json_of(&plan(&loss_site(erlangs, &servers(1, lines)), &request_for(0.05)));
        let headroom = found["situations"][0]["headroom"].as_array().unwrap();
        let inputs: Vec<_> = headroom.iter().map(|input| &input["input"]).collect();
        assert_eq!(inputs, ["faxes", "call_time"]);
        for input in headroom {
            let [met, missed] =
                ["met_at_factor", "missed_at_factor"].map(|key| number(&input[key]));
            assert!(erlang_b(lines, met * erlangs) <= 0.05, "{input}");
            assert!(erlang_b(lines, missed * erlangs) > 0.05, "{input}");
            // The factors are tenths, and one of them may be too near the limit to tell.
            assert!(missed - met < 0.21, "{input}");
        }
    }
}

#[test]
fn cheapest_number_of_lines_weighs_them_against_lost_faxes() {
    const DAILY_CALLS: f64 = 8.0 * 150.0;
    let site = loss_site(5.0, &servers(1, 8));
    for cheapest in [6, 9] {
        // The last line saves more faxes than it costs, and the next one fewer.
        let saved = |line: u32| DAILY_CALLS * (erlang_b(line - 1, 5.0) - erlang_b(line, 5.0));
        let per_line = 2.0 * saved(cheapest).midpoint(saved(cheapest + 1));
        let prices = Prices { per_line, period: Span::from_secs(8 * 3_600), per_lost_fax: 2.0 };
        let request = PlanRequest { loss_prices: Some(prices), ..request_for(0.1) };
        assert_eq!(json_of(&plan(&site, &request))["costs"]["cheapest"], cheapest);
    }
}

/// Returns the servers and the lines of each that the designs in `list` have.
fn group_sizes(list: &Value) -> Vec<[u32; 2]> {
    let mut sizes = Vec::new();
    for design in list.as_array().unwrap() {
        let values = ["fax.count", "fax.lines"].map(|path| &design["values"][path]);
        sizes.push(values.map(|value| value.as_str().unwrap().parse().unwrap()));
    }
    sizes
}

#[test]
fn cheapest_design_is_that_of_an_exhaustive_search() {
    for seed in 0..quick_or_full(3, 30) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let ClearCase { erlangs, limit, needed } = ClearCase::generate(random);
        let failures = seed as u32 % 3;
        let server_cost = random.random_range(0..100);
        let line_cost = random.random_range(1..40);
        let mut request = request_for(limit).choose("fax.count=3..5").choose("fax.lines=1..16");
        if failures > 0 {
            request = request.also(&format!("{failures} servers down"));
        }
        request.equipment_prices = Some(EquipmentPrices {
            server: Some(f64::from(server_cost)),
            line: Some(f64::from(line_cost)),
            channel: None,
        });
        let site = loss_site(erlangs, &servers(3, 16));
        let designs = &json_of(&plan_from(&ErlangRuns::new(seed), &site, &request))["designs"];

        let cost =
            |count: u32| count * (server_cost + needed.div_ceil(count - failures) * line_cost);
        let least = (3..=5).map(cost).min().unwrap();
        assert_eq!(designs["enough"][0]["cost"], f64::from(least), "{request:?}\n{designs}");
        for [count, lines] in group_sizes(&designs["enough"]) {
            assert_eq!(lines, needed.div_ceil(count - failures), "{request:?}\n{designs}");
        }
        assert_eq!(designs["inconclusive"], json!([]), "{request:?}");
    }
}

#[test]
fn without_prices_every_minimal_design_is_listed() {
    // The survivors need 12 lines in all.
    let request = request_for(limit_that_needs(12, 8.0)).also("server down");
    let request = request.choose("fax.count=2..5").choose("fax.lines=1..8");
    let found = json_of(&plan(&loss_site(8.0, &servers(3, 6)), &request));
    assert_eq!(group_sizes(&found["designs"]["enough"]), [[3, 6], [4, 4], [5, 3]]);
}

#[test]
fn channels_are_sized_if_the_site_has_a_trunk() {
    let site = loss_site(5.0, &format!("{}\ntrunks.sip.channels = 6", servers(2, 20)));
    let found = plan(&site, &request_for(limit_that_needs(10, 5.0)));
    assert_eq!(json_of(&found)["resource"], "channels");
    assert_eq!(minimum(&found), Some(vec![10]));
}

#[test]
fn each_of_two_trunks_needs_the_channels_for_all_calls() {
    let trunks = "trunks = { east.channels = 6, west.channels = 6 }";
    let site = loss_site(5.0, &format!("{}\n{trunks}", servers(2, 20)));
    let request = request_for(limit_that_needs(9, 5.0)).also("provider down");
    let found = json_of(&plan(&site, &request));
    assert_eq!(
        [0, 1].map(|index| &found["situations"][index]["needed"]["trunks"]),
        [&json!({ "east": 5, "west": 5 }), &json!({ "east": 9, "west": 9 })]
    );
}

#[test]
fn lines_are_the_remedy_if_more_channels_do_not_help() {
    let request = request_for(limit_that_needs(9, 5.0)).also("server down");
    for (channels, together) in [(12, Value::Null), (7, json!({ "lines": 9, "channels": 9 }))] {
        let site = loss_site(5.0, &format!("{}\ntrunks.sip.channels = {channels}", servers(2, 6)));
        let outage = &json_of(&plan(&site, &request))["situations"][1];
        let remedy = &outage["remedy"];
        assert!(outage["needed"]["enough"].is_null(), "{outage}");
        assert_eq!((&remedy["limit"], &remedy["capacity"]), (&json!("lines"), &json!(6)));
        // With too few channels, no number of lines is enough by itself.
        assert_eq!(remedy["needed"]["enough"], json!(together.is_null().then_some(9)));
        assert_eq!(remedy["together"], together);
    }
}

#[test]
fn joint_remedy_replaces_unequal_parts() {
    let parts = "servers.fax = { count = 2, lines = 4 }\nservers.fax2.lines = 2\n\
                 trunks = { north.channels = 2, south.channels = 2 }";
    let found = json_of(&plan(&loss_site(4.0, parts), &request_for(limit_that_needs(8, 4.0))));
    let remedy = &found["situations"][0]["remedy"];
    assert_eq!(remedy["together"], json!({ "lines": 4, "channels": 4 }), "{remedy}");
}

/// Returns a site whose two servers each have their own number, and 2 erlangs of calls.
fn separate_numbers(lines: u32, keys: &str) -> String {
    format!(
        "policy = 'conventional'\nlength = '8 h'\n{}\n{keys}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '2 min' }}\n\
         traffic = [{{ from = 'remote', rate = '120 /h', redials = 0 }}]",
        servers(2, lines)
    )
}

#[test]
fn each_number_is_sized_for_its_own_callers() {
    let found = plan(&separate_numbers(8, ""), &request_for(limit_that_needs(5, 2.0)));
    assert_eq!(minimum(&found), Some(vec![5]));
    assert_eq!(json_of(&found)["formula"]["needed"], 5);
}

#[test]
fn both_bottlenecks_are_named_if_removing_one_is_not_enough() {
    let request = request_for(limit_that_needs(7, 4.0)).also("server down for 2 h");
    for (lines, next) in [(5, Some("lines")), (9, None)] {
        let site = separate_numbers(lines, "trunks.sip.channels = 30");
        let remedy = &json_of(&plan(&site, &request))["situations"][1]["remedy"];
        assert_eq!(
            [&remedy["limit"], &remedy["next"]["limit"]],
            [&json!("failover"), &json!(next)]
        );
    }
}

#[test]
fn no_size_makes_up_for_the_only_server() {
    let site = loss_site(5.0, &servers(1, 12));
    let request = request_for(0.05).also("server down for 1 h");
    for request in [request.clone(), request.choose("fax.lines=4..20")] {
        let found = plan(&site, &request);
        assert_eq!(minimum(&found), None);
        let situations = &json_of(&found)["situations"];
        assert_eq!([0, 1].map(|index| &situations[index]["verdict"]), ["met", "missed"]);
        assert_eq!(situations[1]["remedy"]["limit"], "single_point");
    }
}

#[test]
fn fault_that_no_size_makes_up_for_leaves_a_size_for_the_ordinary_day() {
    let fault = "faults = [{ part = 'fax1', at = '1 h', repair-after = '30 min' }]";
    let request = request_for(limit_that_needs(9, 5.0));
    let found = plan(&loss_site(5.0, &format!("{}\n{fault}", servers(1, 12))), &request);
    assert_eq!(minimum(&found), None);
    assert_eq!(json_of(&found)["without_faults"]["enough"], json!(["9"]));
    let without_fault = plan(&loss_site(5.0, &servers(1, 12)), &request);
    assert!(json_of(&without_fault)["without_faults"].is_null());
}

#[test]
fn only_sizes_that_can_be_bought_are_proposed() {
    // The load needs 9 lines.
    for (present, listed, expected) in [
        (4, "[4, 8, 16, 32]", Some("16")),
        (32, "[4, 8, 16, 32]", Some("16")),
        (32, "[32]", Some("32")),
        (4, "[4, 6]", None),
    ] {
        let parts = format!("{}\ndesign.sizes.lines = {listed}", servers(1, present));
        let found = json_of(&plan(&loss_site(5.0, &parts), &request_for(limit_that_needs(9, 5.0))));
        assert_eq!(
            found["designs"]["enough"][0]["values"]["fax1.lines"],
            json!(expected),
            "{parts}"
        );
    }
}

/// Each server has its own callers. The search for such sizes is not exhaustive, and keeps a margin.
#[test]
fn unequal_servers_get_sizes_that_are_enough_and_not_wasteful() {
    const LIMIT: f64 = 0.05;
    for seed in 0..quick_or_full(2, 20) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let loads = [(); 2].map(|()| f64::from(random.random_range(2..=6)));
        let site = format!(
            "policy = 'conventional'\nlength = '8 h'\ndesign.keep = ['number']\n\
             servers = {{ east.lines = 1, west.lines = 2 }}\nclients = {{ a.server = 'east', b.server = 'west' }}\n\
             documents.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
             traffic = [{{ from = 'remote', to = 'a', rate = '{} /min', redials = 0 }}, \
             {{ from = 'remote', to = 'b', rate = '{} /min', redials = 0 }}]",
            loads[0], loads[1]
        );
        let blocking = |east: u32, west: u32| {
            let lost = loads[0] * erlang_b(east, loads[0]) + loads[1] * erlang_b(west, loads[1]);
            lost / (loads[0] + loads[1])
        };
        let plan = plan_from(&ErlangRuns::new(seed), &site, &request_for(LIMIT));
        let found = minimum(&plan);
        let Some(&[east, west]) = found.as_deref() else { panic!("{}\n{site}", plan.to_json()) };
        assert!(blocking(east, west) <= LIMIT, "{found:?}\n{site}");
        assert!(
            blocking(east - 2, west).min(blocking(east, west - 2)) > LIMIT,
            "{found:?}\n{site}"
        );
    }
}

#[test]
fn only_a_size_near_its_limit_gets_many_runs() {
    let runs_at = |limit: f64, replications: Option<u32>| {
        let request = PlanRequest { replications, ..request_for(limit).choose("fax.lines=9") };
        let found = json_of(&plan(&loss_site(5.0, &servers(1, 9)), &request));
        number(&found["search"]["tried"][0]["runs"])
    };
    let blocking = erlang_b(9, 5.0);
    assert!(runs_at(3.0 * blocking, None) <= 20.0);
    assert!(runs_at(blocking / 3.0, None) <= 20.0);
    assert!(runs_at(1.05 * blocking, None) > 40.0);
    assert!(runs_at(1.05 * blocking, Some(40)) <= 40.0);
}

#[test]
fn runs_grow_with_the_logarithm_of_the_range() {
    let runs_up_to = |last: u32| {
        let source = ErlangRuns::new(0);
        let request = request_for(limit_that_needs(9, 5.0)).choose(&format!("fax.lines=1..{last}"));
        let found = plan_from(&source, &loss_site(5.0, &servers(1, 9)), &request);
        assert_eq!(minimum(&found), Some(vec![9]));
        source.run_count()
    };
    // Three more steps of a bisection, of at most 15 runs each.
    assert!(runs_up_to(128) <= runs_up_to(16) + 3 * 15);
}
