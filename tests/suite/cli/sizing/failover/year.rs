//! Checks the average year of `faxsim failover` against closed forms and plain long runs.

use std::fmt::Write as _;

use faxsim::internals::engine::RandomStreams;
use faxsim::internals::statistics::interval;
use faxsim::record::study::Interval;
use serde_json::Value;

use crate::cli::TestDir;
use crate::support::size::quick_or_full;

const YEAR: f64 = 365.0 * 86_400.0;

/// Returns an inbound site with `count` servers behind one trunk. Callers do not redial.
fn site(header: &str, count: u32, arrivals: &str) -> String {
    format!(
        "policy = \"conventional\"\nstart = \"Mon 08:00\"\n{header}\n[servers.fax]\ncount = {count}\n\
         lines = 8\n[trunks.sip]\nchannels = 16\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = \"2 min\"\n[[traffic]]\nfrom = \"remote\"\nredials = 0\n{arrivals}\n"
    )
}

/// Traffic that does not repeat, so that only the downtime is computed and nothing is simulated.
const FEW_CALLS: &str = "rate = \"2 /h\"\nat-most = 100";

fn random_fault(part: &str, up_hours: f64, down_hours: f64) -> String {
    format!(
        "[[faults]]\npart = \"{part}\"\nmean-time-to-failure = \"{up_hours} h\"\n\
         mean-time-to-repair = \"{down_hours} h\"\n"
    )
}

/// Returns the year of a scenario, after the cheapest analysis of single failures.
fn year_of(scenario: &str) -> Value {
    let output =
        TestDir::new(scenario).faxsim("failover office.toml --part sip --replications 2 --json");
    let document: Value =
        serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    document["year"].clone()
}

fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("{value} is not a number"))
}

#[track_caller]
fn assert_close(value: &Value, expected: f64, tolerance: f64) {
    let error = (number(value) - expected).abs();
    assert!(error <= tolerance * expected, "{value} instead of {expected}");
}

#[test]
fn two_servers_and_a_trunk_are_down_for_17_hours() {
    let dir = TestDir::new(include_str!("../../../../../scenarios/failover/year.toml"));
    let text = dir.faxsim("failover office.toml --part sip --replications 2 --report out").stdout;
    let downtime = "17 h 15 min (99.80 % available)";
    assert!(text.contains(downtime), "{text}");
    let read = |name: &str| std::fs::read_to_string(dir.path(name)).expect("the file exists");
    assert!(read("out/index.html").contains(downtime));
    let year =
        &serde_json::from_str::<Value>(&read("out/summary.json")).expect("valid JSON")["year"];
    assert_eq!(year["parts"][0]["part"], "sip");
    assert_close(&year["parts"][0]["downtime_s"], 4.0 / 2_164.0 * YEAR, 1e-3);
    assert_close(&year["parts"][0]["failures"], 8_760.0 / 2_164.0, 1e-6);
    // Two callers an hour while the service is down, and about one dropped call.
    assert_close(&year["undelivered"], 35.5, 0.12);
    assert!(number(&year["simulated_days"]) < 300.0);
}

#[test]
fn downtime_of_independent_parts_is_the_product_form() {
    for seed in 0..6 {
        let random = &mut RandomStreams::new(seed, 0).stream("parts");
        let count = 2 + random.below(3);
        let mut text = site("failover = true", count, FEW_CALLS);
        let mut add = |part: &str| {
            let up = f64::from(100 + random.below(90_000));
            let down = f64::from(1 + random.below(20));
            text += &random_fault(part, up, down);
            up / (up + down)
        };
        let servers =
            (1..=count).map(|it| 1.0 - add(&format!("fax{it}")) * add(&format!("fax{it}.modem")));
        let all_servers_down: f64 = servers.product();
        let unavailability = 1.0 - add("sip") * (1.0 - all_servers_down);
        let year = year_of(&text);
        assert_close(&year["downtime_s"], unavailability * YEAR, 1e-6);
        let parts = year["parts"].as_array().expect("a list of parts");
        assert_close(
            &year["downtime_s"],
            parts.iter().map(|it| number(&it["downtime_s"])).sum(),
            1e-6,
        );
        assert!(year["undelivered"].is_null() && year["not_estimated"].is_string(), "{year}");
    }
}

#[test]
fn downtime_with_few_crews_is_that_of_the_machine_repair_model() {
    for (count, crews, odds) in [(2, 1, 0.01), (3, 1, 0.2), (4, 2, 0.05)] {
        let header = format!("failover = true\nrepair-crews = {crews}");
        let year =
            year_of(&(site(&header, count, FEW_CALLS) + &random_fault("fax", 8.0 / odds, 8.0)));
        let mut weight = 1.0;
        let mut total = 1.0;
        for down in 1..=count {
            weight *= odds * f64::from(count - down + 1) / f64::from(down.min(crews));
            total += weight;
        }
        assert_close(&year["downtime_s"], weight / total * YEAR, 1e-5);
    }
}

#[test]
fn standby_health_check_and_failure_domain_have_their_closed_forms() {
    let down = 8.0 / 728.0;
    let before_half_an_hour = 1.0 - libm::exp(-0.5 / 8.0);
    let fault = random_fault("fax1", 720.0, 8.0);
    let standby = "[servers.spare]\nstandby-for = \"fax1\"\nswitchover-time = \"30 min\"\n";
    let year = year_of(&(site("", 1, FEW_CALLS) + standby + &fault));
    assert_close(&year["downtime_s"], down * before_half_an_hour * YEAR, 1e-6);

    let group = "[load-balancers.main]\nservers = [\"fax1\", \"fax2\"]\nrouting = \"round-robin\"\n\
                 health-check-delay = \"30 min\"\n[clients.pc]\nserver = \"fax2\"\nnumber = \"main\"\n";
    let year = year_of(&(site("", 2, FEW_CALLS) + group + &fault));
    assert_eq!(year["downtime_s"], 0.0);
    assert_close(&year["weighted_availability"], 1.0 - down * before_half_an_hour / 2.0, 1e-9);

    let domain = "[failure-domains.room]\nparts = [\"fax1\", \"fax2\"]\n";
    let year = year_of(
        &(site("failover = true", 2, FEW_CALLS) + domain + &random_fault("room", 720.0, 8.0)),
    );
    assert_close(&year["downtime_s"], down * YEAR, 1e-6);
    assert_eq!(year["parts"][0]["part"], "room");
}

#[test]
fn year_agrees_with_a_plain_long_run_if_failures_are_frequent() {
    let office_hours = "every = \"day\"\nstages = [{ at = \"08:00\", rate = \"2 /h\" }, \
                        { at = \"16:00\", rate = \"0 /h\" }]";
    let mut text = site("failover = true\nrepair-crews = 1", 2, office_hours);
    let _ = write!(text, "{}{}", random_fault("fax", 8.0, 1.0), random_fault("sip", 12.0, 0.5));
    let year = year_of(&text);
    let per_year = |metric: &str, years: u32, load: f64| {
        let options =
            format!("--set length={}d --set load={load} --causes none --json", years * 365);
        let run = TestDir::new(&text).faxsim(&format!("run office.toml {options}")).json();
        number(&run["metrics"][metric]) / f64::from(years)
    };
    // The tolerances are about three standard errors of these runs and of the sampled outages.
    assert_close(&year["downtime_s"], per_year("downtime", 30, 0.001), 0.05);
    assert_close(&year["undelivered"], per_year("rejected", 4, 1.0), 0.25);
}

/// Generates two primaries with one standby, and a third server behind a load balancer. Failures
/// are frequent enough for a plain run to measure.
fn redundant_site(seed: u64) -> String {
    let random = &mut RandomStreams::new(seed, 0).stream("takeovers");
    let [first, second] = if seed.is_multiple_of(2) { ["a", "b"] } else { ["b", "a"] };
    let mut minutes = || 1 + random.below(40);
    let mut text = format!(
        "policy = 'conventional'\nlength = '1 d'\n{}servers.a = {{}}\nservers.b = {{}}\nservers.c = {{}}\n\
         servers.spare = {{ standby-for = ['{first}', '{second}'], switchover-time = '{} min' }}\n\
         trunks.sip.channels = 4\ntrunks.backup.channels = 4\nfailure-domains.rack.parts = ['b', 'a']\n\
         clients.out.server = 'a'\nclients.in = {{ server = 'c', number = 'main' }}\n\
         [load-balancers.main]\nservers = ['b', 'c']\nhealth-check-delay = '{} min'\n\
         return-delay = '{} min'\n[documents.letter]\npages = ['itu1']\n\
         [[traffic]]\nfrom = 'out'\nrate = '1 /d'\nat-most = 1\n\
         [[traffic]]\nfrom = 'remote'\nto = 'in'\nrate = '1 /d'\nat-most = 1\n",
        if seed.is_multiple_of(3) { "repair-crews = 1\n" } else { "" },
        minutes(),
        minutes(),
        minutes(),
    );
    for part in ["a", "b", "c", "spare", "backup", "rack"] {
        let up = f64::from(100 + random.below(200));
        let down = f64::from(1 + random.below(8));
        text += &random_fault(part, up, down);
    }
    text
}

#[test]
#[ignore = "simulates whole searches"]
fn takeovers_agree_with_plain_long_runs() {
    for seed in 0..quick_or_full(1, 4) {
        let text = redundant_site(seed);
        let year = year_of(&text);
        let dir = TestDir::new(&text);
        let runs = (1..=20).map(|run| {
            let command =
                format!("run office.toml --seed {run} --set length=3650d --causes none --json");
            dir.faxsim(&command).json()["metrics"].take()
        });
        let runs: Vec<_> = runs.collect();
        for direction in ["outgoing", "incoming"] {
            let yearly = runs.iter().map(|it| number(&it[format!("{direction}.downtime")]) / 10.0);
            let mean = interval::mean(&yearly.collect::<Vec<_>>(), 0.999).expect("there are runs");
            let Interval { low, high } = mean.interval.expect("there are several runs");
            // The year has a sampling error of its own, of about 3 %.
            let downtime = number(&year[direction]["downtime_s"]);
            assert!((0.97 * low..1.03 * high).contains(&downtime), "{downtime}: {mean:?}\n{text}");
        }
        let parts = year["parts"].as_array().expect("a list of parts");
        assert_close(
            &year["downtime_s"],
            parts.iter().map(|it| number(&it["downtime_s"])).sum(),
            0.01,
        );
    }
}

#[test]
fn return_delay_and_hung_lines_have_their_closed_forms() {
    let group = "[load-balancers.main]\nservers = [\"fax\"]\nreturn-delay = \"1 h\"\n\
                 [clients.pc]\nserver = \"fax1\"\nnumber = \"main\"\n";
    let fault = random_fault("fax1", 720.0, 8.0);
    let year = year_of(&(site("", 1, FEW_CALLS) + group + &fault));
    assert_close(&year["downtime_s"], 9.0 / 728.0 * YEAR, 2e-3);
    let hung = random_fault("fax1.line", 720.0, 8.0) + "lines = 8\nhangs = true\n";
    let year = year_of(&(site("", 2, FEW_CALLS) + group + &hung));
    assert_close(&year["downtime_s"], 8.0 / 728.0 * YEAR, 1e-6);
}

#[test]
fn year_names_what_it_leaves_out_or_cannot_estimate() {
    let scheduled = "[[faults]]\nname = \"upgrade\"\npart = \"fax1\"\nat = \"10:00\"\n";
    assert!(year_of(&(site("", 2, FEW_CALLS) + scheduled)).is_null());
    let year =
        year_of(&(site("", 2, "rate = \"2 /h\"") + scheduled + &random_fault("sip", 9e4, 2e3)));
    assert!(year["notes"].to_string().contains("`upgrade`"), "{year}");
    assert!(
        year["undelivered"].is_null() && year["not_estimated"].to_string().contains("too long"),
        "{year}"
    );
    let year = year_of(&(site("", 40, FEW_CALLS) + &random_fault("fax", 10.0, 5.0)));
    assert!(year["downtime_s"].is_null() && year["availability"].is_null(), "{year}");
}
