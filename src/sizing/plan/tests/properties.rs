//! Checks the planner's verdicts on generated sites: they must agree with the Erlang formulas, and
//! no capacity may be enough during a total outage. The formulas here share no code with the
//! simulator's.

use std::fmt::Write as _;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::record::sizing::TargetVerdict;
use crate::sizing::capacity::tests::{SizedSite, bounds, simulate};
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::design::find_bottlenecks;
use crate::sizing::results::plan::{Limit, Row};
use crate::tests::seeds::experiment_seeds;
use crate::tests::size::quick_or_full;

/// Maximum runs for each capacity, as in `faxsim plan`.
const MAX_RUNS: u32 = 200;
/// A capacity is a clear case, as opposed to a borderline one, only if its exact failure fraction
/// is more than this many standard errors from the target's limit.
const CLEAR_STD_ERRORS: f64 = 8.0;
/// A clear case must also differ from the limit by at least this factor.
const CLEAR_FACTOR: f64 = 1.6;
/// The factor by which the steady-state formulas may be off during an outage: callers find idle
/// lines when the outage starts, and a busy hour starts with the calls of the previous hour.
const TRANSIENT_TOLERANCE: f64 = 1.15;

fn erlang_b(lines: u32, erlangs: f64) -> f64 {
    let terms = (0..=lines)
        .scan(1.0, |term, k| Some(std::mem::replace(term, *term * erlangs / f64::from(k + 1))));
    let terms: Vec<f64> = terms.collect();
    terms[lines as usize] / terms.iter().sum::<f64>()
}

/// Returns the probability that a call has to wait.
fn erlang_c(lines: u32, erlangs: f64) -> f64 {
    let blocking = erlang_b(lines, erlangs);
    let lines = f64::from(lines);
    if erlangs >= lines { 1.0 } else { lines * blocking / (lines - erlangs * (1.0 - blocking)) }
}

/// A generated site with an exact solution for its last situation (operating condition):
/// `extra_situation` if there is one, otherwise the baseline.
struct TestSite {
    /// The scenario, as TOML.
    text: String,
    /// The service target, or `None` to use the default targets.
    target: Option<String>,
    /// A situation in the syntax of `--also`, such as an outage.
    extra_situation: Option<String>,
    capacity: u32,
    /// The fraction of calls that may fail, which means being blocked or, in a delay system, having
    /// to wait.
    allowed_fraction: f64,
    /// The exact fraction that fails, as a function of the number of lines or channels.
    exact_fraction: Box<dyn Fn(u32) -> f64>,
    /// The factor by which `exact_fraction` may be off.
    tolerance: f64,
    /// The effective number of independent calls per run in the shortest evaluated window. It is
    /// below the actual number, because calls fail and wait in bursts.
    effective_calls: f64,
}

/// Generates a loss system without redials: pooled lines, separate lines, a trunk, or the servers
/// that survive an outage.
fn loss_system(rng: &mut ChaCha8Rng) -> TestSite {
    let servers: u32 = rng.random_range(1..=3);
    let per_hour: u32 = rng.random_range(30..=150);
    let allowed = *[0.01, 0.01, 0.05, 0.1].choose(rng).unwrap();
    let holding_time = *["\"2 min\"", "{ exponential = \"2 min\" }"].choose(rng).unwrap();
    // An outage needs a surviving server, so a single server gets only the first three layouts.
    // "outage" is listed twice to make it more likely.
    let layout = *["pooled", "separate", "trunk", "outage", "outage"]
        [..if servers > 1 { 5 } else { 3 }]
        .choose(rng)
        .unwrap();
    // If the traffic has peaks, the day's busy hour starts at 08:00. The outage starts later, at
    // 10:30, and has its own busy hour at 12:00.
    let has_peak = layout == "outage" && rng.random_bool(0.5);
    // A call takes 2 minutes on average, so one erlang is 30 calls an hour.
    let erlangs = f64::from(per_hour) / 30.0;
    let exact = move |lines_or_channels: u32| match layout {
        "pooled" => erlang_b(lines_or_channels * servers, erlangs),
        "separate" => erlang_b(lines_or_channels, erlangs / f64::from(servers)),
        "trunk" => erlang_b(lines_or_channels, erlangs),
        _ => erlang_b(lines_or_channels * (servers - 1), erlangs),
    };
    let exact_required =
        (1..100).find(|lines_or_channels| exact(*lines_or_channels) <= allowed).unwrap();
    let capacity = (exact_required + rng.random_range(0..=4)).saturating_sub(2).max(1);
    let lines = if layout == "trunk" { 60 } else { capacity };
    let mut text = format!(
        "start = \"Mon 08:00\"\npolicy = \"conventional\"\nfailover = true\nlength = \"6 h\"\nwarm-up = \"20 min\"\n\
         setup-time = \"0 s\"\n[servers.fax]\ncount = {servers}\nlines = {lines}\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = {holding_time}\n[[traffic]]\nfrom = \"remote\"\nredials = 0\n"
    );
    if has_peak {
        let stages = [
            ("08:00", per_hour + 10),
            ("10:00", per_hour / 2),
            ("12:00", per_hour),
            ("13:00", per_hour / 2),
        ];
        let stages = stages.map(|(at, rate)| format!("{{ at = \"{at}\", rate = \"{rate} /h\" }}"));
        writeln!(text, "stages = [{}]", stages.join(", ")).unwrap();
    } else {
        writeln!(text, "rate = \"{per_hour} /h\"").unwrap();
    }
    if layout != "separate" && servers > 1 {
        text += "[load-balancers.main]\nservers = [\"fax\"]\n[clients.office]\nserver = \"fax1\"\nnumber = \"main\"\n";
    }
    if layout == "trunk" {
        writeln!(text, "[trunks.sip]\nchannels = {capacity}").unwrap();
    }
    // The default target already allows 1 % to fail, so that value needs no explicit target.
    let target = (allowed > 0.01)
        .then(|| format!("calls.incoming.answered >= {:.0} %", 100.0 * (1.0 - allowed)));
    let extra_situation = (layout == "outage").then(|| "server down at 10:30 for 3 h".to_owned());
    let tolerance = if extra_situation.is_some() { TRANSIENT_TOLERANCE } else { 1.0 };
    TestSite {
        text,
        target,
        extra_situation,
        capacity,
        allowed_fraction: allowed,
        exact_fraction: Box::new(exact),
        tolerance,
        effective_calls: f64::from(per_hour) / 2.5,
    }
}

/// Generates a delay system in which faxes wait only for a line.
fn delay_system(rng: &mut ChaCha8Rng) -> TestSite {
    let per_hour: u32 = rng.random_range(30..=240);
    let allowed = *[0.05, 0.1, 0.2].choose(rng).unwrap();
    let exact = move |lines: u32| erlang_c(lines, f64::from(per_hour) / 60.0);
    let capacity =
        (1..100).find(|lines| exact(*lines) <= allowed).unwrap() + rng.random_range(0..=2) - 1;
    let text = format!(
        "policy = \"conventional\"\nlength = \"6 h\"\nwarm-up = \"1 h\"\nsetup-time = \"0 s\"\nacceptable-wait = \"10 ms\"\n\
         [lans.lan]\nideal = true\n[servers.fax]\nlines = {capacity}\nimaging-rate = \"1000 Gbit/s\"\ndiagnosis-time = \"0 s\"\n\
         [facsimiles.far]\nlines = 500\n[pages.dot]\nraw = \"1 B\"\nmh = \"1 B\"\nmr = \"1 B\"\nmmr = \"1 B\"\n[documents.call]\n\
         pages = [\"dot\"]\nholding-time = {{ exponential = \"1 min\" }}\n[[traffic]]\nto = \"far\"\nrate = \"{per_hour} /h\"\n"
    );
    let target = Some(format!("wait.too_long <= {:.0} %", 100.0 * allowed));
    TestSite {
        text,
        target,
        extra_situation: None,
        capacity,
        allowed_fraction: allowed,
        exact_fraction: Box::new(exact),
        tolerance: 1.0,
        effective_calls: f64::from(per_hour) / 2.0,
    }
}

/// Returns the result for a site's last situation, with at most `max_runs` runs for each capacity.
fn plan_last_situation(
    text: &str,
    target: Option<&str>,
    extra_situation: Option<&str>,
    max_runs: u32,
) -> Row {
    let site = SizedSite::new(text, target.as_slice(), extra_situation);
    let mut source = simulate;
    let mut judge = site.judge(RunLimit::fixed(max_runs), &mut source);
    let mut row = site.size(&mut judge);
    if let (Some(now), Some(needed)) = (&row.now, &row.needed)
        && needed.enough.is_none()
    {
        row.bottlenecks = find_bottlenecks(&mut judge, &[], row.condition, now).unwrap();
    }
    row
}

/// Checks the site generated from `seed`, and panics if a clear case is decided wrongly or left
/// undecided. Returns `[is_borderline, has_wrong_verdict]`. A site is borderline if the exact
/// required capacity, or the one below it, is not a clear case.
fn check_against_erlang(seed: u64) -> [bool; 2] {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let site = if seed % 4 == 3 { delay_system(&mut rng) } else { loss_system(&mut rng) };
    let TestSite {
        text,
        target,
        extra_situation,
        capacity,
        allowed_fraction: allowed,
        exact_fraction: exact,
        tolerance,
        effective_calls: samples,
    } = &site;
    let planned =
        plan_last_situation(text, target.as_deref(), extra_situation.as_deref(), MAX_RUNS);
    let (now, needed) = planned.now.as_ref().zip(planned.needed.as_ref()).unwrap();
    let [too_few, enough] = bounds(needed);
    let target_result = &now.targets[0];
    let context =
        format!("seed {seed}: {} fail where {allowed} may\n{text}\n{planned:#?}", exact(*capacity));
    let is_clear = |lines_or_channels: u32| {
        let std_error = (exact(lines_or_channels) / (samples * f64::from(MAX_RUNS))).sqrt();
        let is_far =
            !(allowed / CLEAR_FACTOR..allowed * CLEAR_FACTOR).contains(&exact(lines_or_channels));
        is_far && (exact(lines_or_channels) - allowed).abs() > CLEAR_STD_ERRORS * std_error
    };
    if now.verdict == TargetVerdict::Undecided {
        let distance = (target_result.mean.unwrap().value - target_result.target.limit).abs();
        assert!(
            distance <= target_result.margin.unwrap() && !is_clear(*capacity),
            "inconclusive outside the margin, {context}"
        );
    }
    let exact_required =
        (1..100).find(|lines_or_channels| exact(*lines_or_channels) <= *allowed).unwrap();
    let required = enough.unwrap_or_else(|| panic!("no capacity is enough, {context}"));
    assert!(
        !needed.undecided.iter().any(|size| is_clear(size.parse().unwrap())),
        "a clear case is inconclusive, {context}"
    );
    // Each verdict is a capacity and whether the planner found it to be enough.
    let current_verdict = [(now.verdict != TargetVerdict::Undecided)
        .then_some((*capacity, now.verdict == TargetVerdict::Yes))];
    let verdicts =
        current_verdict.into_iter().chain([Some((required, true)), too_few.map(|it| (it, false))]);
    let mut is_wrong = false;
    for (lines_or_channels, is_enough) in verdicts.flatten() {
        let is_contradicted = if is_enough {
            exact(lines_or_channels) > allowed * tolerance
        } else {
            exact(lines_or_channels) < allowed / tolerance
        };
        assert!(
            !(is_contradicted && is_clear(lines_or_channels)),
            "wrong about {lines_or_channels}, {context}"
        );
        is_wrong |= is_contradicted;
    }
    [!is_clear(exact_required) || !is_clear(exact_required - 1), is_wrong]
}

/// Runs `check` for each seed, on two threads.
fn for_seeds<T: Send>(seeds: std::ops::Range<u64>, check: fn(u64) -> T) -> Vec<T> {
    std::thread::scope(|scope| {
        let half = |first| seeds.clone().skip(first).step_by(2);
        let halves = [half(0), half(1)]
            .map(|seeds| scope.spawn(move || seeds.map(check).collect::<Vec<_>>()));
        halves.into_iter().flat_map(|half| half.join().unwrap()).collect()
    })
}

fn assert_agrees_with_erlang(seeds: std::ops::Range<u64>) {
    let results = for_seeds(seeds, check_against_erlang);
    let [borderline, wrong] = [0, 1].map(|index| results.iter().filter(|it| it[index]).count());
    println!("{} sites, {borderline} borderline, {wrong} with a wrong statement", results.len());
    // At least a quarter of the sites must be borderline, and wrong verdicts may number at most 5 %
    // of those.
    assert!(borderline * 4 >= results.len(), "only {borderline} borderline cases");
    assert!(wrong * 20 <= borderline, "{wrong} of {borderline} borderline cases are wrong");
}

#[test]
#[ignore = "simulates whole searches in unoptimised code"]
fn verdicts_and_capacities_agree_with_erlang() {
    assert_agrees_with_erlang(0..quick_or_full(1, 24));
}

/// Fails the only server or the only trunk, with a random policy, start time and duration. Asserts
/// that no capacity is enough, and that the bottleneck is a single point of failure.
fn assert_total_outage_misses_targets(seed: u64) {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let policy = *["conventional", "patent", "hardened", "shared-queue", "ideal-pool"]
        .choose(&mut rng)
        .unwrap();
    let fails_trunk = rng.random_bool(0.5);
    let servers = if fails_trunk { rng.random_range(1..=3) } else { 1 };
    let stages = (8..12).map(|hour| {
        format!("{{ at = \"{hour:02}:00\", rate = \"{} /h\" }}", rng.random_range(20..80))
    });
    let stages = stages.collect::<Vec<_>>().join(", ");
    let lines = rng.random_range(6..=12);
    let redials = rng.random_range(0..=3);
    let mut text = format!(
        "start = \"Mon 08:00\"\npolicy = \"{policy}\"\nfailover = {}\nlength = \"4 h\"\n[servers.fax]\ncount = {servers}\n\
         lines = {lines}\n[documents.letter]\npages = [\"itu1\"]\nholding-time = \"1 min\"\n[[traffic]]\nfrom = \"remote\"\n\
         stages = [{stages}]\nredials = {redials}\n",
        rng.random_bool(0.5),
    );
    if fails_trunk {
        writeln!(text, "[trunks.sip]\nchannels = {lines}").unwrap();
    }
    let part = if fails_trunk { "provider" } else { "server" };
    let duration = ["", " for 5 min", " for 45 min", " for 2 h"].choose(&mut rng).unwrap();
    let extra_situation = format!(
        "{part} down at {:02}:{:02}{duration}",
        rng.random_range(8..12),
        rng.random_range(0..50)
    );
    let planned = plan_last_situation(&text, None, Some(&extra_situation), 30);
    assert!(
        planned.now.as_ref().unwrap().verdict == TargetVerdict::No
            && planned.needed.as_ref().unwrap().enough.is_none(),
        "seed {seed}: {extra_situation}\n{text}\n{planned:#?}"
    );
    let bottleneck = planned.bottlenecks.first();
    let is_single_point =
        bottleneck.is_some_and(|bottleneck| bottleneck.limit == Limit::SinglePoint);
    assert!(is_single_point, "seed {seed}: {extra_situation}\n{text}\n{bottleneck:?}");
}

#[test]
#[ignore = "simulates whole searches in unoptimised code"]
fn total_outage_never_meets_targets() {
    for_seeds(0..quick_or_full(2, 30), assert_total_outage_misses_targets);
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "sizes five hundred sites"]
    fn verdicts_and_capacities_agree_with_erlang_on_many_sites() {
        assert_agrees_with_erlang(experiment_seeds(1_000..1_500));
    }

    #[test]
    #[ignore = "evaluates two thousand sites"]
    fn total_outage_never_meets_targets_on_many_sites() {
        for_seeds(experiment_seeds(1_000..3_000), assert_total_outage_misses_targets);
    }
}
