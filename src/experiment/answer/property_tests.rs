//! Verdicts on generated sites, against Erlang's formulas and against outages that leave callers nothing. The formulas here share
//! no code with the program's.

use std::fmt::Write as _;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::Question;
use super::tests::{ask, question};
use crate::record::capacity::SituationResult;
use crate::record::sizing::TargetVerdict;

/// Runs of each number, at most, as `faxsim plan` makes them.
const MAX_RUNS: u32 = 200;
/// The minimum distance of a clear case from the limit, in standard errors of all runs.
const CLEAR: f64 = 8.0;
/// The minimum ratio between a clear case and the limit.
const CLEAR_FACTOR: f64 = 1.6;
/// Callers meet idle lines at the start of an outage, and a busy hour begins with the calls of the hour before. The formulas are of
/// the steady state, and off by up to this factor there.
const TRANSIENT: f64 = 1.15;

fn erlang_b(lines: u32, erlangs: f64) -> f64 {
    let terms = (0..=lines)
        .scan(1.0, |term, k| Some(std::mem::replace(term, *term * erlangs / f64::from(k + 1))));
    let terms: Vec<f64> = terms.collect();
    terms[lines as usize] / terms.iter().sum::<f64>()
}

/// The probability of a wait.
fn erlang_c(lines: u32, erlangs: f64) -> f64 {
    let (blocking, lines) = (erlang_b(lines, erlangs), f64::from(lines));
    if erlangs >= lines { 1.0 } else { lines * blocking / (lines - erlangs * (1.0 - blocking)) }
}

/// A site of whose last situation a formula knows.
struct Site {
    text: String,
    target: Option<String>,
    also: Option<String>,
    have: u32,
    /// The share of calls that may fail.
    allowed: f64,
    /// The share that does, by the number of lines or channels.
    exact: Box<dyn Fn(u32) -> f64>,
    /// How far that may be off.
    tolerance: f64,
    /// How many independent calls a run is worth in the shortest window that is judged. Calls fail and wait in bursts.
    samples: f64,
}

/// Callers who do not redial, on lines that are pooled or separate, on a trunk, or on the servers that survive an outage.
fn loss_system(random: &mut ChaCha8Rng) -> Site {
    let servers: u32 = random.random_range(1..=3);
    let per_hour: u32 = random.random_range(30..=150);
    let allowed = *[0.01, 0.01, 0.05, 0.1].choose(random).unwrap();
    let holding = *["\"2 min\"", "{ exponential = \"2 min\" }"].choose(random).unwrap();
    let layout = *["pooled", "separate", "trunk", "outage", "outage"]
        [..if servers > 1 { 5 } else { 3 }]
        .choose(random)
        .unwrap();
    // The outage misses the busiest hour of the day, and has a busy hour of its own.
    let has_peak = layout == "outage" && random.random_bool(0.5);
    let erlangs = f64::from(per_hour) / 30.0;
    let exact = move |number: u32| match layout {
        "pooled" => erlang_b(number * servers, erlangs),
        "separate" => erlang_b(number, erlangs / f64::from(servers)),
        "trunk" => erlang_b(number, erlangs),
        _ => erlang_b(number * (servers - 1), erlangs),
    };
    let needed = (1..100).find(|number| exact(*number) <= allowed).unwrap();
    let have = (needed + random.random_range(0..=4)).saturating_sub(2).max(1);
    let lines = if layout == "trunk" { 60 } else { have };
    let mut text = format!(
        "start = \"Mon 08:00\"\nrules = \"conventional\"\nfailover = true\nlength = \"6 h\"\nwarm-up = \"20 min\"\n\
         setup-time = \"0 s\"\n[servers.fax]\ncount = {servers}\nlines = {lines}\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = {holding}\n[[traffic]]\nfrom = \"remote\"\nredials = 0\n"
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
        text += "[hunt-groups.main]\nservers = [\"fax\"]\n[terminals.office]\nserver = \"fax1\"\nnumber = \"main\"\n";
    }
    if layout == "trunk" {
        writeln!(text, "[trunks.sip]\nchannels = {have}").unwrap();
    }
    let target = (allowed > 0.01)
        .then(|| format!("calls.incoming.answered >= {:.0} %", 100.0 * (1.0 - allowed)));
    let also = (layout == "outage").then(|| "server down at 10:30 for 3 h".to_owned());
    let tolerance = if also.is_some() { TRANSIENT } else { 1.0 };
    Site {
        text,
        target,
        also,
        have,
        allowed,
        exact: Box::new(exact),
        tolerance,
        samples: f64::from(per_hour) / 2.5,
    }
}

/// Faxes that wait for a line, with nothing else that takes time.
fn delay_system(random: &mut ChaCha8Rng) -> Site {
    let per_hour: u32 = random.random_range(30..=240);
    let allowed = *[0.05, 0.1, 0.2].choose(random).unwrap();
    let exact = move |lines: u32| erlang_c(lines, f64::from(per_hour) / 60.0);
    let have =
        (1..100).find(|lines| exact(*lines) <= allowed).unwrap() + random.random_range(0..=2) - 1;
    let text = format!(
        "rules = \"conventional\"\nlength = \"6 h\"\nwarm-up = \"1 h\"\nsetup-time = \"0 s\"\nacceptable-wait = \"10 ms\"\n\
         [lans.lan]\nideal = true\n[servers.fax]\nlines = {have}\nimaging-rate = \"1000 Gbit/s\"\ndiagnosis-time = \"0 s\"\n\
         [facsimiles.far]\nlines = 500\n[pages.dot]\nraw = \"1 B\"\nmh = \"1 B\"\nmr = \"1 B\"\nmmr = \"1 B\"\n[documents.call]\n\
         pages = [\"dot\"]\nholding-time = {{ exponential = \"1 min\" }}\n[[traffic]]\nto = \"far\"\nrate = \"{per_hour} /h\"\n"
    );
    let target = Some(format!("wait.too_long <= {:.0} %", 100.0 * allowed));
    Site {
        text,
        target,
        also: None,
        have,
        allowed,
        exact: Box::new(exact),
        tolerance: 1.0,
        samples: f64::from(per_hour) / 2.0,
    }
}

/// The findings of a site's last situation, from so many runs of each number at most.
fn found(text: &str, target: Option<&str>, also: Option<&str>, most: u32) -> SituationResult {
    let mut question = Question { most, ..question(text, target.as_slice(), also.as_slice()) };
    question.situations.drain(..usize::from(also.is_some()));
    ask(&question).situations.remove(0)
}

/// Judges a site. Clear cases have to be right. Returns whether it is a borderline case, and whether any statement was wrong.
fn judge_against_erlang(seed: u64) -> [bool; 2] {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let site = if seed % 4 == 3 { delay_system(&mut random) } else { loss_system(&mut random) };
    let Site { text, target, also, have, allowed, exact, tolerance, samples } = &site;
    let found = found(text, target.as_deref(), also.as_deref(), MAX_RUNS);
    let held = &found.present.targets[0];
    let context =
        format!("seed {seed}: {} fail where {allowed} may\n{text}\n{found:#?}", exact(*have));
    let is_clear = |number: u32| {
        let error = (exact(number) / (samples * f64::from(MAX_RUNS))).sqrt();
        let is_far = !(allowed / CLEAR_FACTOR..allowed * CLEAR_FACTOR).contains(&exact(number));
        is_far && (exact(number) - allowed).abs() > CLEAR * error
    };
    if found.present.met == TargetVerdict::Undecided {
        let distance = (held.mean.unwrap().value - held.target.limit).abs();
        assert!(
            distance <= held.margin.unwrap() && !is_clear(*have),
            "inconclusive outside the margin, {context}"
        );
    }
    let needed = (1..100).find(|number| exact(*number) <= *allowed).unwrap();
    let least =
        found.needed.min_sufficient.unwrap_or_else(|| panic!("no number is enough, {context}"));
    assert!(
        !found.needed.undecided.iter().copied().any(is_clear),
        "a clear case is left open, {context}"
    );
    let present = [(found.present.met != TargetVerdict::Undecided)
        .then_some((*have, found.present.met == TargetVerdict::Yes))];
    let statements = present
        .into_iter()
        .chain([Some((least, true)), found.needed.max_insufficient.map(|it| (it, false))]);
    let mut is_wrong = false;
    for (number, is_enough) in statements.flatten() {
        let is_contradicted = if is_enough {
            exact(number) > allowed * tolerance
        } else {
            exact(number) < allowed / tolerance
        };
        assert!(!(is_contradicted && is_clear(number)), "wrong about {number}, {context}");
        is_wrong |= is_contradicted;
    }
    [!is_clear(needed) || !is_clear(needed - 1), is_wrong]
}

/// What a check says of each seed, from two threads.
fn for_seeds<T: Send>(seeds: std::ops::Range<u64>, check: fn(u64) -> T) -> Vec<T> {
    std::thread::scope(|scope| {
        let half = |first| seeds.clone().skip(first).step_by(2);
        let halves = [half(0), half(1)]
            .map(|seeds| scope.spawn(move || seeds.map(check).collect::<Vec<_>>()));
        halves.into_iter().flat_map(|half| half.join().unwrap()).collect()
    })
}

fn agrees_with_erlang(seeds: std::ops::Range<u64>) {
    let judged = for_seeds(seeds, judge_against_erlang);
    let [borderline, wrong] = [0, 1].map(|which| judged.iter().filter(|it| it[which]).count());
    println!("{} sites, {borderline} borderline, {wrong} with a wrong statement", judged.len());
    assert!(borderline * 4 >= judged.len(), "only {borderline} borderline cases");
    assert!(wrong * 20 <= borderline, "{wrong} of {borderline} borderline cases are wrong");
}

#[test]
fn verdicts_and_capacities_agree_with_erlang() {
    agrees_with_erlang(0..24);
}

#[test]
#[ignore = "sizes five hundred sites"]
fn verdicts_and_capacities_agree_with_erlang_on_many_sites() {
    agrees_with_erlang(1_000..1_500);
}

/// The only server or the only trunk fails, under any policy, at any time, for any length.
fn total_outage_is_missed(seed: u64) {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let rules = *["conventional", "seed", "hardened", "shared-queue", "ideal-pool"]
        .choose(&mut random)
        .unwrap();
    let is_trunk = random.random_bool(0.5);
    let servers = if is_trunk { random.random_range(1..=3) } else { 1 };
    let stages = (8..12).map(|hour| {
        format!("{{ at = \"{hour:02}:00\", rate = \"{} /h\" }}", random.random_range(20..80))
    });
    let stages = stages.collect::<Vec<_>>().join(", ");
    let (lines, redials) = (random.random_range(6..=12), random.random_range(0..=3));
    let mut text = format!(
        "start = \"Mon 08:00\"\nrules = \"{rules}\"\nfailover = {}\nlength = \"4 h\"\n[servers.fax]\ncount = {servers}\n\
         lines = {lines}\n[documents.letter]\npages = [\"itu1\"]\nholding-time = \"1 min\"\n[[traffic]]\nfrom = \"remote\"\n\
         stages = [{stages}]\nredials = {redials}\n",
        random.random_bool(0.5),
    );
    if is_trunk {
        writeln!(text, "[trunks.sip]\nchannels = {lines}").unwrap();
    }
    let part = if is_trunk { "provider" } else { "server" };
    let lasts = ["", " for 5 min", " for 45 min", " for 2 h"].choose(&mut random).unwrap();
    let also = format!(
        "{part} down at {:02}:{:02}{lasts}",
        random.random_range(8..12),
        random.random_range(0..50)
    );
    let found = found(&text, None, Some(&also), 30);
    assert!(
        found.present.met == TargetVerdict::No && found.needed.min_sufficient.is_none(),
        "seed {seed}: {also}\n{text}\n{found:#?}"
    );
    let limit = found.remedy.map(|remedy| remedy.bottleneck);
    let is_named = matches!(limit, Some(crate::record::capacity::Bottleneck::SinglePoint(_)));
    assert!(is_named, "seed {seed}: {also}\n{text}\n{limit:?}");
}

#[test]
fn an_outage_that_leaves_callers_nothing_is_never_met() {
    for_seeds(0..30, total_outage_is_missed);
}

#[test]
#[ignore = "judges two thousand sites"]
fn an_outage_that_leaves_callers_nothing_is_never_met_on_many_sites() {
    for_seeds(1_000..3_000, total_outage_is_missed);
}
