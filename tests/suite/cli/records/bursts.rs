//! Tests of bursts: how they are simulated, and how well a model that is fitted to a log sizes the
//! lines. The logs are generated here, and the lines that they need are counted here too.

use std::fmt::Write as _;
use std::fs;

use faxsim::internals::engine::{RandomStream, RandomStreams};

use crate::cli::TestDir;
use crate::support::doc_figures;
use crate::support::seeds::experiment_seeds;
use crate::support::size::{first_if_quick, quick_or_full};

const HOUR: f64 = 3_600.0;
const DAY: f64 = 86_400.0;
const KINDS: [&str; 4] = ["no bursts", "batches", "clusters", "busy days"];

/// The start of a call in seconds since Monday 2 March 2026, and its duration.
type Call = (f64, f64);

/// The traffic of a site on Monday to Friday.
#[derive(Clone, Copy, Debug)]
struct Traffic {
    /// Faxes per hour at the peak.
    rate: f64,
    /// The index of the daily profile.
    profile: u32,
    mean_duration: f64,
    day_variation: f64,
    /// The fraction of the faxes that belong to bursts.
    in_bursts: f64,
    size: f64,
    spacing: f64,
    /// Whether sizes are geometric and spacings exponential, rather than both constant.
    is_random: bool,
}

const POISSON: Traffic = Traffic {
    rate: 40.0,
    profile: 0,
    mean_duration: 90.0,
    day_variation: 0.0,
    in_bursts: 0.0,
    size: 1.0,
    spacing: 0.0,
    is_random: false,
};

fn uniform(low: f64, high: f64, stream: &mut RandomStream) -> f64 {
    low + (high - low) * stream.unit_open()
}

fn log_uniform(low: f64, high: f64, stream: &mut RandomStream) -> f64 {
    low * libm::pow(high / low, stream.unit_open())
}

/// Returns a lognormal factor with a mean of 1.
fn lognormal(variation: f64, stream: &mut RandomStream) -> f64 {
    let radius = (-2.0 * libm::log(stream.unit_open())).sqrt();
    let normal = radius * libm::cos(std::f64::consts::TAU * stream.unit_open());
    let variance = libm::log1p(variation * variation);
    libm::exp(variance.sqrt() * normal - variance / 2.0)
}

impl Traffic {
    fn draw(kind: &str, stream: &mut RandomStream) -> Self {
        let mut traffic = Self {
            rate: log_uniform(15.0, 200.0, stream),
            profile: stream.below(3),
            mean_duration: uniform(60.0, 150.0, stream),
            ..POISSON
        };
        if kind == "batches" {
            traffic.in_bursts = uniform(0.1, 0.6, stream);
            traffic.size = f64::from(3 + stream.below(18));
            traffic.spacing = [0.0, 2.0, 10.0][stream.below(3) as usize];
        }
        if kind == "clusters" || kind == "busy days" && stream.unit_open() < 0.4 {
            (traffic.in_bursts, traffic.is_random) = (uniform(0.2, 0.7, stream), true);
            (traffic.size, traffic.spacing) =
                (uniform(3.0, 10.0, stream), log_uniform(3.0, 60.0, stream));
        }
        if kind == "busy days" {
            traffic.day_variation = uniform(0.15, 0.4, stream);
        }
        traffic
    }

    /// Returns the rate at `hour` of the day as a fraction of the peak.
    fn profile_at(&self, hour: f64) -> f64 {
        const TWO_PEAKS: [f64; 12] = [0.2, 0.6, 1.0, 1.0, 0.9, 0.5, 0.7, 0.9, 0.9, 0.7, 0.4, 0.1];
        match (self.profile, (7.0..19.0).contains(&hour)) {
            (0, _) => f64::from((8.0..17.0).contains(&hour)),
            (1, true) => TWO_PEAKS[hour as usize - 7],
            (1, false) => 0.0,
            (_, true) => 0.03 + 0.97 * libm::sin((hour - 7.0) / 12.0 * std::f64::consts::PI),
            (_, false) => 0.03,
        }
    }

    fn calls(&self, weeks: u32, stream: &mut RandomStream) -> Vec<Call> {
        let exponential = |stream: &mut RandomStream| -libm::log(stream.unit_open());
        let burst_rate = self.in_bursts / self.size;
        let mut calls = Vec::new();
        for day in (0..7 * weeks).filter(|day| day % 7 < 5) {
            let rate = self.rate
                * lognormal(self.day_variation, stream)
                * (1.0 - self.in_bursts + burst_rate);
            let mut hour = exponential(stream) / rate;
            while hour < 24.0 {
                let is_burst =
                    stream.unit_open() * (1.0 - self.in_bursts + burst_rate) < burst_rate;
                let size = match (is_burst, self.is_random) {
                    _ if stream.unit_open() > self.profile_at(hour) => 0.0,
                    (false, _) => 1.0,
                    (true, false) => self.size,
                    (true, true) => (exponential(stream) / -libm::log1p(-1.0 / self.size)).ceil(),
                };
                let mut at = f64::from(day) * DAY + hour * HOUR;
                for _ in 0..size as u32 {
                    calls.push((at, (self.mean_duration * lognormal(0.53, stream)).max(15.0)));
                    at += self.spacing * if self.is_random { exponential(stream) } else { 1.0 };
                }
                hour += exponential(stream) / rate;
            }
        }
        calls.sort_unstable_by(|a, b| a.0.total_cmp(&b.0));
        calls
    }

    /// Returns the lines for 1 % blocking in the long run.
    fn true_lines(&self, stream: &mut RandomStream) -> usize {
        self.lines_for((12_000.0 / self.rate).max(150.0) as u32, stream)
    }

    /// Returns the lines for 1 % blocking in this many `weeks`.
    fn lines_for(&self, weeks: u32, stream: &mut RandomStream) -> usize {
        lines_needed(&self.calls(weeks, stream))
    }
}

/// Returns the fewest lines on which less than 1 % of `calls` are lost.
///
/// Each call takes the first free one of unlimited lines. With only `n` lines, exactly those calls
/// would be lost that go beyond the first `n`, so one pass answers for every `n`.
fn lines_needed(calls: &[Call]) -> usize {
    const MAX_LINES: usize = 1_000;
    let mut free_from = [0.0; MAX_LINES];
    let mut carried = [0; MAX_LINES];
    for &(start, duration) in calls {
        let mut line = 0;
        while free_from[line] > start {
            line += 1;
        }
        free_from[line] = start + duration;
        carried[line] += 1;
    }
    let mut lines = 0;
    let mut lost = calls.len();
    while lost * 100 >= calls.len() {
        lost -= carried[lines];
        lines += 1;
    }
    lines
}

/// Returns `calls` as they are dialled if they queue for `lines` lines.
fn queued(calls: &[Call], lines: usize) -> Vec<Call> {
    let mut free_from = vec![0.0_f64; lines];
    let dial = |&(arrival, duration): &Call| {
        let line = free_from.iter_mut().min_by(|a, b| a.total_cmp(b)).unwrap();
        let start = line.max(arrival);
        *line = start + duration + 3.0;
        (start, duration)
    };
    calls.iter().map(dial).collect()
}

/// Fits `model.toml` to a log of `calls` in `direction`. Returns the directory and the model.
fn fit(calls: &[Call], direction: &str) -> (TestDir, String) {
    let mut log = "start,duration,number,direction\n".to_owned();
    for (index, (start, duration)) in calls.iter().enumerate() {
        // 2 March 2026 in Unix time.
        let _ =
            writeln!(log, "{:.0},{duration:.0},415{index:07},{direction}", start + 1_772_409_600.0);
    }
    let dir = TestDir::new("");
    fs::write(dir.path("calls.csv"), log).unwrap();
    dir.faxsim("new model.toml --from-log calls.csv").expect_success();
    let model = fs::read_to_string(dir.path("model.toml")).unwrap();
    (dir, model)
}

/// Returns the lines that `faxsim plan` gives for 1 % blocking over the whole run, and whether it warns.
/// `options` start with the file.
///
/// The target is a count, because a percentage would also have to hold in each peak hour.
fn plan(dir: &TestDir, options: &str) -> (usize, bool) {
    let file = options.split_whitespace().next().unwrap();

    let study =
        format!("compare {file} --policy conventional --metric offered --replications 40 --json");
    let offered = dir.faxsim(&study).json()["found"][0]["mean"].as_f64().unwrap();
    let target = format!("undelivered < {}", offered / 100.0);
    let output =
        dir.run(["plan", "--target", &target].into_iter().chain(options.split_whitespace()));
    let answer = output.stdout.split_once("lines = ").unwrap_or_else(|| panic!("{output:?}")).1;
    let digits = answer.split(|c: char| !c.is_ascii_digit()).next().unwrap();
    (digits.parse().unwrap(), super::without_inference(&output.stdout).contains("Warning: "))
}

const SIZE_INCOMING: &str = "model.toml --set traffic.1.redials=0 --choose server1.lines=1..60";

fn tolerance(lines: usize) -> usize {
    (lines / 10).max(1)
}

#[test]
fn poisson_log_gets_a_poisson_model() {
    for (seed, profile) in first_if_quick(1, [(1, 0), (2, 1), (3, 2)]) {
        let mut stream = RandomStreams::new(seed, 0).stream("calls");
        let calls = Traffic { profile, ..POISSON }.calls(2, &mut stream);
        for (calls, direction) in [(&calls, "in"), (&queued(&calls, 2), "out")] {
            let (_, model) = fit(calls, direction);
            assert!(!model.contains("\nbatch"), "{model}");
        }
    }
}

#[test]
fn bursty_log_gets_the_lines_that_its_traffic_needs() {
    let batches = Traffic { rate: 25.0, in_bursts: 0.4, size: 6.0, spacing: 5.0, ..POISSON };
    for traffic in
        first_if_quick(1, [batches, Traffic { is_random: true, spacing: 20.0, ..batches }])
    {
        let mut stream = RandomStreams::new(1, 0).stream("calls");
        let (dir, _) = fit(&traffic.calls(4, &mut stream), "in");
        let (lines, _) =
            plan(&dir, &format!("{SIZE_INCOMING} --replications {}", quick_or_full(10, 40)));
        let weeks = quick_or_full(40, 480);
        let truth = traffic.lines_for(weeks, &mut stream);
        assert!(truth >= Traffic { in_bursts: 0.0, ..traffic }.lines_for(weeks, &mut stream) + 3);
        assert!(lines.abs_diff(truth) <= 1, "{traffic:?}: {lines} instead of {truth}");
    }
}

#[test]
#[ignore = "plans a site for four weeks"]
fn outgoing_batches_are_fitted_as_they_were_before_they_queued() {
    let traffic = Traffic { rate: 20.0, in_bursts: 0.4, size: 12.0, ..POISSON };
    let mut stream = RandomStreams::new(1, 0).stream("calls");
    let (dir, model) = fit(&queued(&traffic.calls(4, &mut stream), 3), "out");
    let options = format!(
        "model.toml --set server1.waiting-room=0 --choose server1.lines=1..40 --replications {}",
        quick_or_full(10, 40)
    );
    let (lines, _) = plan(&dir, &options);
    let truth = traffic.true_lines(&mut stream);
    assert!(model.contains("queued for the site's own lines"), "{model}");
    assert!(lines.abs_diff(truth) <= truth / 4, "{lines} instead of {truth}\n{model}");
}

#[test]
#[ignore = "plans a replay of three weeks"]
fn bursts_that_the_model_misses_are_reported_with_a_replay_that_sizes_them() {
    let mut stream = RandomStreams::new(1, 0).stream("calls");
    let mut calls = POISSON.calls(2, &mut stream);
    let bursty = Traffic { in_bursts: 0.5, size: 10.0, ..POISSON }.calls(1, &mut stream);
    calls.extend(bursty.iter().map(|(start, duration)| (start + 14.0 * DAY, *duration)));
    let (dir, model) = fit(&calls, "in");
    let needed = lines_needed(&calls);
    assert!(model.contains("failed its holdout test") && model.contains("blocked on "), "{model}");
    let advice = format!("The logged calls need {needed} lines for 1 % blocking.");
    let output =
        dir.faxsim("plan model.toml --replications 2 --choose server1.lines=30..30").stdout;
    assert!(model.contains(&advice) && output.contains(&advice), "{output}");
    let commands: Vec<_> = output.split_once(&advice).unwrap().1.split('`').collect();
    dir.faxsim(commands[1].strip_prefix("faxsim ").unwrap()).expect_success();
    let options = commands[3].replace("faxsim plan", "").replace("--target \"blocked < 1 %\"", "");
    assert!(
        plan(&dir, &(options + quick_or_full(" --replications 10", ""))).0.abs_diff(needed) <= 1
    );
}

#[test]
fn faxes_of_a_batch_follow_each_other_at_their_spacing() {
    let blocked = |spacing: &str| {
        let dir = TestDir::new(&format!(
            "length = '200 d'\nsetup-time = '0 s'\n[servers.fax]\nlines = 2\n[documents.letter]\npages = ['itu1']\n\
             holding-time = '100 s'\n[facsimiles.lab]\nlines = 20\n[[traffic]]\nfrom = 'lab'\nrate = '0.5 /d'\nredials = 0\n\
             batch = 6\n{spacing}"
        ));
        dir.faxsim("run office.toml --json").json()["metrics"]["blocked"].as_f64().unwrap()
    };
    // Two lines carry two faxes that arrive together, four that are 40 s apart, and all at 60 s.
    for (spacing, expected) in
        [("", 4.0), ("batch-spacing = '40 s'", 2.0), ("batch-spacing = '60 s'", 0.0)]
    {
        let blocked = blocked(spacing);
        assert!((blocked - expected / 6.0).abs() < 0.02, "{spacing}: {blocked}");
    }
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "fits and plans 100 sites"]
    fn published_lines_for_generated_logs() {
        let mut table = "| Traffic | Logs | Right | Right, with a warning | Too many lines | Too few, with a warning | \
                     Too few, without |\n|---|---:|---:|---:|---:|---:|---:|\n"
        .to_owned();
        let seeds = experiment_seeds(1..26);
        let mut totals = [0; 5];
        for kind in KINDS {
            let mut counts = [0; 5];
            for seed in seeds.clone() {
                let mut stream = RandomStreams::new(seed, 0).stream(kind);
                let traffic = Traffic::draw(kind, &mut stream);
                let (dir, _) = fit(&traffic.calls(2 + stream.below(4), &mut stream), "in");
                let (lines, warns) = plan(&dir, SIZE_INCOMING);
                let truth = traffic.true_lines(&mut stream);
                println!("{kind} {seed}: {lines} lines for {truth}, warning: {warns}, {traffic:?}");
                let column = if lines.abs_diff(truth) <= tolerance(truth) {
                    usize::from(warns)
                } else if lines > truth {
                    2
                } else {
                    4 - usize::from(warns)
                };
                counts[column] += 1;
                totals[column] += 1;
            }
            let _ = writeln!(
                table,
                "| {kind} | 25 | {} |",
                counts.map(|it: u32| it.to_string()).join(" | ")
            );
        }
        doc_figures::check_experiment(
            "reports/error-rates.md",
            "fitted-lines",
            &table,
            Some(seeds),
        );
        let right = totals[0] + totals[1];
        // A log can lack the rare large bursts of its site, and nothing in it then shows that.
        assert!(right >= 90 && totals[1] * 7 <= right && totals[4] <= 1, "{table}");
    }
}
