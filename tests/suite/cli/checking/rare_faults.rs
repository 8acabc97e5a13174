//! A check passes only if the random faults on which it depends have happened.

use std::fmt::Write as _;
use std::fs;
use std::ops::Range;

use faxsim::internals::engine::{RandomStream, RandomStreams};

use super::results::Verdict::{self, Failed, Passed, Undecided};
use crate::cli::TestDir;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

/// The server `a` is down for 8 h in every 2,168 h.
const RARE_CRASH: &str = "servers = { a.lines = 4, b.lines = 4 }\nclients.desk.server = 'a'\n\
    traffic = [{ rate = '2 /h' }]\n\
    faults = [{ part = 'a', mean-time-to-failure = '90 d', mean-time-to-repair = '8 h' }]\n";

/// The most runs of a check, each of a day.
const MOST_HOURS: f64 = 200.0 * 24.0;

fn with_claims(site: &str, claims: &[&str]) -> TestDir {
    TestDir::new(&format!("{site}[[expect]]\nthat = {claims:?}\n"))
}

/// A site whose availability follows from the independence of its faults.
struct Site {
    text: String,
    unavailability: f64,
    /// Whether every cause of downtime is expected ten times in [`MOST_HOURS`].
    has_frequent_faults: bool,
}

/// Adds a fault of `part`, and returns the hours from one failure to the next, and those of a repair.
fn add_fault(text: &mut String, part: &str, seed: u64, random: &mut RandomStream) -> [f64; 2] {
    let uptime = (24.0 * libm::pow(365.0, random.unit_open())).round();
    let minutes = (10.0 * libm::pow(6.0, random.unit_open())).round();
    let key = ["mean-time-to-repair", "repair-after"][random.below(2) as usize];
    // The name gives each site its own random numbers.
    let name = format!("{}-{seed}", part.replace('.', "-"));
    writeln!(text,
        "[[faults]]\nname = '{name}'\npart = '{part}'\nmean-time-to-failure = '{uptime} h'\n{key} = '{minutes} min'"
    ).unwrap();
    [uptime + minutes / 60.0, minutes / 60.0]
}

fn generate_site(seed: u64) -> Site {
    let random = &mut RandomStreams::new(seed, 0).stream("site");
    let kind = random.below(3);
    let is_pair = kind == 2;
    let mut text = format!(
        "failover = {is_pair}\nfailover-time = '0 s'\nservers = {{ a.lines = 2, b.lines = 2 }}\n\
         clients.desk.server = 'a'\ntraffic = [{{ rate = '0.2 /h' }}]\n"
    );
    let [interval, repair] = add_fault(&mut text, "a", seed, random);
    let share = repair / interval;
    if kind == 0 {
        return Site {
            text,
            unavailability: share,
            has_frequent_faults: 10.0 * interval < MOST_HOURS,
        };
    }
    let [other_interval, other_repair] =
        add_fault(&mut text, if is_pair { "b" } else { "a.modem" }, seed, random);
    let other_share = other_repair / other_interval;
    let (unavailability, longest_interval) = if is_pair {
        (share * other_share, 1.0 / (share / other_interval + other_share / interval))
    } else {
        (1.0 - (1.0 - share) * (1.0 - other_share), interval.max(other_interval))
    };
    Site { text, unavailability, has_frequent_faults: 10.0 * longest_interval < MOST_HOURS }
}

/// Returns each site with the verdicts on a limit that is ten times too strict, and on one ten times too lax.
fn judge_sites(seeds: Range<u64>) -> Vec<(Site, [Verdict; 2])> {
    let mut judged = Vec::new();
    for site in seeds.map(generate_site) {
        let [strict, lax] = [0.1, 10.0].map(|factor| {
            format!("availability >= {:.12} %", 100.0 * (1.0 - factor * site.unavailability))
        });
        let verdicts = with_claims(&site.text, &[&strict, &lax]).test("office.toml").verdicts();
        judged.push((site, [verdicts[0], verdicts[1]]));
    }
    judged
}

#[test]
fn limits_on_availability_agree_with_the_formula_on_generated_sites() {
    let first = first_seed(1);
    let judged = judge_sites(first..first + quick_or_full(50, 1_000));
    let strict_passes = judged.iter().filter(|(_, [strict, _])| *strict == Passed).count();
    println!("too strict: {strict_passes} of {} pass", judged.len());
    assert!(50 * strict_passes <= judged.len(), "{strict_passes} of {}", judged.len());

    let frequent: Vec<_> = judged.iter().filter(|(site, _)| site.has_frequent_faults).collect();
    println!("too lax: {} sites with frequent faults", frequent.len());
    assert!(10 * frequent.len() >= judged.len());
    for (site, [_, lax]) in frequent {
        assert_eq!(*lax, Passed, "{}", site.text);
    }
}

#[test]
fn limits_that_a_rare_fault_could_break_are_not_decided() {
    let claims = [
        "availability >= 99.5 %",
        "downtime <= 1 h",
        "outage.service_back_after <= 100 h",
        "outgoing.within(30 min) >= 99.8 %",
        "outgoing.within(30 min) >= 90 %",
        "outgoing.delivery_time.p50 < 10 min",
        "wait.mean < 1 h",
    ];
    let site = RARE_CRASH.replace("90 d", "900 d").replace("8 h", "80 h");
    let results = with_claims(&site, &claims).test("office.toml").expect_code(5);
    assert_eq!(results.verdicts(), [[Undecided; 4].as_slice(), &[Passed; 3]].concat());
    assert!(results.checks.iter().all(|check| check.seen.contains("903 d")), "{results:#?}");
}

#[test]
fn length_that_the_message_names_decides_the_limit() {
    let dir = with_claims(RARE_CRASH, &["availability >= 90 %"]);
    let stdout = dir.test("office.toml").expect_code(5).output.stdout;
    // Five failures take 451.7 d, which are 22.6 d in each of 20 runs.
    assert!(stdout.contains("length = \"23 d\"") && stdout.contains("faxsim failover"), "{stdout}");
    dir.test("office.toml --set length=23d").expect_code(0);
}

#[test]
fn limit_on_each_run_gets_runs_in_which_rare_faults_happen() {
    let site = |part: &str| {
        format!(
            "length = '4 h'\nservers.fax.lines = 1\ntraffic = [{{ rate = '30 /h' }}]\n\
             [[faults]]\npart = 'fax.modem'\nmean-time-to-failure = '3000 d'\nrepair-after = '5 min'\n\
             [[faults]]\npart = '{part}'\nmean-time-to-failure = '3000 d'\nrepair-after = '5 min'\n"
        )
    };
    let harmless = with_claims(&site("fax.line"), &["undelivered == 0"]).test("office.toml");
    assert_eq!(harmless.expect_code(0).verdicts(), [Passed, Passed]);

    let dir = with_claims(&site("fax.disk"), &["undelivered == 0", "downtime == 0 s"]);
    let results = dir.test("office.toml").expect_code(1);
    assert_eq!(results.verdicts(), [Passed, Failed, Undecided]);
    let replayed = dir.faxsim(&format!("{} --json", results.commands("run")[0])).json();
    assert_eq!(replayed["metrics"]["undelivered"].as_f64(), Some(results.checks[1].value()));
}

#[test]
fn gate_compares_further_runs_in_which_rare_faults_happen() {
    let dir = TestDir::new(&format!("failover = true\n{}", RARE_CRASH.replace("90 d", "9000 d")));
    let gate = |values: &str| {
        let command = "compare office.toml --policy conventional --fail-if-worse --vary";
        dir.faxsim(&format!("{command} {values}")).code
    };
    assert_eq!(gate("failover=true,false"), 1);
    assert_eq!(gate("failover=false,true"), 0);
    assert_eq!(gate("b.lines=4,5"), 0);
}

#[test]
fn saved_baseline_has_the_runs_with_rare_faults_too() {
    let site = RARE_CRASH.replace("90 d", "9000 d").replace("'a', mean", "'a.modem', mean");
    let dir = TestDir::new(&format!("policy = 'hardened'\n{site}"));
    let study = "compare office.toml --policy hardened";
    assert_eq!(dir.faxsim(&format!("{study} --out saved")).code, 0);
    let gate = format!("{study} --against saved --fail-if-worse");
    assert_eq!(dir.faxsim(&gate).code, 0);

    fs::remove_dir_all(dir.path("saved/forced-faults")).unwrap();
    let output = dir.faxsim(&gate);
    assert_eq!(output.code, 5);
    let options = output.stderr.split('`').find(|text| text.starts_with("--set")).unwrap();
    assert_eq!(dir.faxsim(&format!("{study} {options}")).code, 0);
    assert_eq!(dir.faxsim(&gate).code, 0);
}

#[test]
fn plan_sizes_an_ordinary_day_but_leaves_availability_open() {
    let dir = TestDir::new(&RARE_CRASH.replace("90 d", "90000 h").replace("2 /h", "30 /h"));
    let ordinary = dir.faxsim("plan office.toml --json");
    assert_eq!(ordinary.code, 0, "{ordinary:?}");
    assert!(ordinary.json()["warnings"].to_string().contains("3750 d"), "{ordinary:?}");
    assert_eq!(dir.faxsim("plan office.toml --target availability>=99.99%").code, 5);
}
