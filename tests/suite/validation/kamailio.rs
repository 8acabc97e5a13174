//! Compares the routing of load balancers with calls recorded through a real Kamailio by the script
//! `tests/references/kamailio/measure`. Three servers `a`, `b` and `c` get the same calls in both.
//! Silent trunks are compared likewise with the recording of `tests/references/kamailio/measure-trunks`.

use faxsim::simulation::{DialOutcome, Observer, TraceEvent};
use faxsim::units::Time;
use toml::{Table, Value};

use crate::simulation::redundancy::run_with;

/// The recording is replayed so much more slowly that calls arrive once a minute.
const CALL_INTERVAL_SECS: f64 = 60.0;
/// The time of the first call.
const START_SECS: f64 = 600.0;

struct Experiment {
    recording: Table,
    keys: Table,
}

fn experiments() -> Vec<Experiment> {
    let recording: Table = include_str!("../../references/kamailio/recorded.toml").parse().unwrap();
    let tables = recording["experiments"].as_array().unwrap().iter();
    tables
        .map(|it| Experiment { recording: recording.clone(), keys: it.as_table().unwrap().clone() })
        .collect()
}

/// Collects a letter for each call, as in the recording.
struct CallLetters(String);

impl Observer for CallLetters {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        if let TraceEvent::Dialled(dial) = event {
            self.0.push(match dial.finds {
                DialOutcome::Line => ['a', 'b', 'c'][dial.server.index()],
                DialOutcome::Nobody => '?',
                _ => '-',
            });
        }
    }
}

impl Experiment {
    fn text(&self, key: &str) -> &str {
        self.keys[key].as_str().unwrap()
    }

    fn number(&self, key: &str) -> f64 {
        self.recording[key].as_float().unwrap()
    }

    fn integers(&self, key: &str) -> Vec<i64> {
        self.recording[key].as_array().unwrap().iter().filter_map(Value::as_integer).collect()
    }

    fn is_random(&self) -> bool {
        self.text("routing").contains("random")
    }

    /// Returns `health-check-delay` and `return-delay` in call intervals, by the formulas of
    /// `docs/redundancy.md`.
    fn predicted_delays(&self) -> [f64; 2] {
        let pings = |threshold| (self.number(threshold) - 0.5) * self.number("ping-interval");
        [pings("probing-threshold") + self.number("ping-timeout"), pings("inactive-threshold")]
            .map(|seconds| seconds / self.number("call-interval"))
    }

    /// Returns the same delays as the recording shows them: until the last call that went to the
    /// dead server, and until the first that went to the repaired one.
    fn observed_delays(&self) -> [f64; 2] {
        let calls = self.text("calls");
        let outage = self.integers("outage");
        let start = outage[0] as usize;
        let end = outage[1] as usize;
        [calls.rfind('?').unwrap() + 1 - start, calls[end..].find('a').unwrap()].map(|it| it as f64)
    }

    fn simulate(&self, seed: u32, delays: [f64; 2]) -> String {
        let duration = |intervals: f64| format!("'{:.3} s'", intervals * CALL_INTERVAL_SECS);
        let instant = |call: f64| duration(START_SECS / CALL_INTERVAL_SECS + call);
        let mut tables = vec![format!(
            "seed = {seed}\npolicy = 'conventional'\nlength = '5 h'\nsetup-time = '0 s'\n\
             [clients.office]\nserver = 'a'\nnumber = 'main'\nread-after = '1 s'\n\
             [load-balancers.main]\nservers = ['a', 'b', 'c']\nrouting = {}\noverflow = {}\n\
             health-check-delay = {}\nreturn-delay = {}",
            self.keys["routing"],
            self.keys["overflow"],
            duration(delays[0]),
            duration(delays[1]),
        )];
        for (name, lines) in ["a", "b", "c"].into_iter().zip(self.integers("lines")) {
            tables.push(format!("[servers.{name}]\nlines = {lines}"));
        }
        for (call, digit) in (0..).zip(self.recording["durations"].as_str().unwrap().chars()) {
            tables.push(format!(
                "[documents.d{call}]\npages = ['itu1']\nholding-time = {}\n\
                 [[traffic]]\nfrom = 'remote'\ndocuments = 'd{call}'\nredials = 0\nat = {}",
                duration(f64::from(digit.to_digit(10).unwrap()) + 0.5),
                instant(call.into()),
            ));
        }
        if !self.text("fault").is_empty() {
            let outage = self.integers("outage");
            tables.push(format!(
                "[[faults]]\npart = '{}'\nat = {}\nrepair-after = {}",
                if self.text("fault") == "unit" { "a.modem" } else { "a" },
                instant(outage[0] as f64 - 0.25),
                duration((outage[1] - outage[0]) as f64),
            ));
        }
        let mut letters = CallLetters(String::new());
        run_with(&tables.join("\n"), &[], &mut letters);
        letters.0
    }
}

fn count(calls: &str, letters: &str) -> f64 {
    calls.chars().filter(|&it| letters.contains(it)).count() as f64
}

#[test]
fn every_call_reaches_the_same_server_as_under_kamailio() {
    let exact = experiments().into_iter().filter(|it| !it.is_random());
    let exact: Vec<_> = exact.filter(|it| it.text("fault") != "server").collect();
    assert!(exact.len() >= 9);
    for experiment in exact {
        // A call that a failed modem rejects counts as unanswered.
        let simulated = experiment.simulate(1, [0.0; 2]).replace('?', "-");
        assert_eq!(simulated, experiment.text("calls"), "{}", experiment.keys);
    }
}

#[test]
fn health_check_delays_follow_from_kamailio_settings() {
    let experiment = experiments()
        .into_iter()
        .find(|it| it.text("fault") == "server" && it.text("routing") == "ordered")
        .unwrap();
    // The formulas give the mean over the phase of the pings, and only whole calls are observed.
    let tolerance = experiment.number("ping-interval") / experiment.number("call-interval") / 2.0;
    let observed = experiment.observed_delays();
    for (observed, predicted) in observed.into_iter().zip(experiment.predicted_delays()) {
        assert!((observed - predicted).abs() <= tolerance + 1.0, "{observed} for {predicted}");
    }
    assert_eq!(experiment.simulate(1, observed), experiment.text("calls"));
}

/// Kamailio's random numbers and the phase of its pings are unknown, so only counts can agree.
#[test]
fn counts_match_kamailio_under_random_routing_and_outages() {
    const RUNS: u32 = 12;
    for experiment in
        experiments().iter().filter(|it| it.is_random() || it.text("fault") == "server")
    {
        let ping = experiment.number("ping-interval") / experiment.number("call-interval");
        let simulate = |run: u32| {
            let phase = (f64::from(run) + 0.5) / f64::from(RUNS) - 0.5;
            experiment.simulate(run, experiment.predicted_delays().map(|it| it + phase * ping))
        };
        let runs: Vec<_> = (0..RUNS).map(simulate).collect();
        for letters in ["a", "b", "c", "-", "?"] {
            let counts = || runs.iter().map(|run| count(run, letters));
            let mean = counts().sum::<f64>() / f64::from(RUNS);
            let variance =
                counts().map(|it| (it - mean) * (it - mean)).sum::<f64>() / f64::from(RUNS - 1);
            let recorded = count(experiment.text("calls"), letters);
            // Half a ping interval, at either end of the outage, is two calls.
            assert!(
                (recorded - mean).abs() <= 3.0 * variance.sqrt() + 4.0,
                "{letters}: {recorded} recorded, {mean} simulated\n{}",
                experiment.keys
            );
        }
    }
}

/// Returns the number of calls that time out in an experiment of `trunks-predicted.toml`.
fn simulate_silent_trunk(experiment: &Value) -> f64 {
    let options = experiment["set"].as_array().unwrap();
    let set: Vec<_> = options.iter().filter_map(Value::as_str).collect();
    if let Some(probing) = experiment.get("probing") {
        let [threshold, interval, timeout] = ["threshold", "interval", "timeout"]
            .map(|key| probing[key].as_integer().unwrap() as f64);
        let delay = (threshold - 0.5) * interval + timeout;
        let option = format!("first.health-check-delay={delay} s");
        assert!(set.contains(&option.as_str()), "{set:?} lacks {option}");
    }
    let mut letters = CallLetters(String::new());
    run_with(include_str!("../../references/kamailio/trunks-site.toml"), &set, &mut letters);
    count(&letters.0, "?")
}

fn mean_count(repetitions: &Value) -> f64 {
    let counts = repetitions.as_array().unwrap();
    counts.iter().filter_map(Value::as_integer).sum::<i64>() as f64 / counts.len() as f64
}

#[test]
fn a_silent_trunk_loses_as_many_calls_as_under_kamailio_except_just_before_its_repair() {
    const LIMIT: f64 = 0.15;
    let experiments: Table =
        include_str!("../../references/kamailio/trunks-predicted.toml").parse().unwrap();
    let recording: Table =
        include_str!("../../references/kamailio/trunks-recorded.toml").parse().unwrap();
    let mut misses = Vec::new();
    for (name, experiment) in &experiments {
        let simulated = simulate_silent_trunk(experiment);
        let recorded = &recording[name.as_str()];
        let unanswered = mean_count(&recorded["unanswered"]);
        if (simulated - unanswered).abs() > LIMIT * unanswered {
            // A retransmitted INVITE reaches the repaired gateway, which is not modelled.
            let sent = unanswered + mean_count(&recorded["answered-after-repair"]);
            assert!((simulated - sent).abs() < 1.0, "{name}: {simulated} lost, {sent} sent");
            misses.push(name.as_str());
        }
    }
    assert_eq!(
        misses,
        ["no-probing", "no-probing-few-lines"],
        "see tests/references/kamailio/README.md"
    );
}
