//! Simulates generated sites with outages and bad numbers, fits a model to the log of each, and
//! compares the model's parameters with those of the site.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::ops::Range;

use faxsim::internals::engine::RandomStreams;

use crate::cli::TestDir;
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;

/// The site is open from 08:00 for this many hours a day.
const OPEN_HOURS: u32 = 6;
/// The most minutes by which the start or the length of an outage may differ, besides the time
/// between faxes. A log shows an outage only when a fax is sent.
const OUTAGE_TOLERANCE_MINUTES: f64 = 10.0;

#[derive(Debug)]
struct Site {
    modems: u32,
    faxes_per_hour: f64,
    has_incoming: bool,
    turnaround_secs: f64,
    dials: u32,
    tries: u32,
    busy: f64,
    no_answer: f64,
    fails_in_page: f64,
    person_answers: f64,
    /// The keys that say what fails in the outage.
    failure: &'static str,
    /// The minutes from midnight on Wednesday to the outage.
    outage_start: u32,
    outage_minutes: u32,
}

impl Site {
    fn generate(seed: u64) -> Self {
        let mut stream = RandomStreams::new(seed, 0).stream("site");
        let mut pick = |values: &[f64]| values[stream.below(values.len() as u32) as usize];
        let modems = pick(&[1.0, 2.0, 3.0, 4.0, 6.0, 8.0, 12.0, 16.0]);
        let failures = ["part = 'sip'\nhangs = true", "part = 'everybody'", "part = 'fax'"];
        Self {
            modems: modems as u32,
            faxes_per_hour: modems * pick(&[12.0, 18.0, 24.0, 30.0]),
            has_incoming: pick(&[0.0, 1.0]) > 0.0,
            turnaround_secs: pick(&[2.0, 5.0, 10.5, 16.0]),
            dials: pick(&[4.0, 6.0, 12.0]) as u32,
            tries: pick(&[1.0, 2.0, 3.0]) as u32,
            busy: pick(&[0.02, 0.06, 0.15]),
            no_answer: pick(&[0.0, 0.02, 0.06]),
            fails_in_page: pick(&[0.0, 0.02, 0.05]),
            person_answers: pick(&[0.0, 0.03]),
            failure: failures[pick(&[0.0, 1.0, 2.0]) as usize],
            outage_start: 8 * 60 + pick(&[45.0, 80.0, 130.0]) as u32,
            outage_minutes: pick(&[60.0, 100.0, 180.0]) as u32,
        }
    }

    fn scenario(&self) -> String {
        let Self { modems, turnaround_secs, dials, tries, failure, outage_minutes, .. } = self;
        let Self { busy, no_answer, fails_in_page, person_answers, .. } = self;
        let customers: Vec<_> = (1..=200).map(|number| format!("'customer{number}'")).collect();
        let customers = customers.join(", ");
        let mut text = format!(
            "policy = 'conventional'\nstart = 'Mon 00:00'\nlength = '5 d'\n\
             [servers.fax]\nlines = {modems}\nprofile = 'hylafax'\ndials = {dials}\ntries = {tries}\n\
             turnaround-before-dial = '{turnaround_secs} s'\n\
             [trunks.sip]\nchannels = {modems}\n\
             [facsimiles.customer]\ncount = 200\nlines = 20\nbusy = {busy}\nno-answer = {no_answer}\n\
             fails-in-page = {fails_in_page}\nperson-answers = {person_answers}\n\
             [facsimiles.disconnected]\ncount = 3\nlines = 20\nno-answer = 1.0\n\
             [facsimiles.caller]\nlines = 20\n\
             [failure-domains.everybody]\nparts = [{customers}]\n\
             [documents.letter]\npages = ['itu1']\n\
             holding-time = {{ lognormal = {{ mean = '60 s', cv = 0.5 }} }}\n\
             [[faults]]\n{failure}\nat = '{} min'\nrepair-after = '{outage_minutes} min'\n",
            2 * 24 * 60 + self.outage_start
        );
        let incoming_share = if self.has_incoming { 0.2 } else { 0.0 };
        let sources = [
            ("to = 'customer'", 1.0),
            ("to = 'disconnected'", 0.02),
            ("from = 'caller'\nto = 'fax'", incoming_share),
        ];
        for (parties, share) in sources.into_iter().filter(|(_, share)| *share > 0.0) {
            let _ = write!(
                text,
                "[[traffic]]\n{parties}\nevery = 'day'\n\
                 stages = [{{ at = '08:00', rate = '{:.2} /h' }}, {{ at = '{}:00', rate = '0 /h' }}]\n",
                share * self.faxes_per_hour,
                8 + OPEN_HOURS
            );
        }
        text
    }

    /// Returns the parameters that `model`, which was fitted to `log`, gets wrong.
    fn misses(&self, log: &str, model: &Model) -> Vec<&'static str> {
        let modems: BTreeSet<_> = log.lines().filter_map(|row| row.split('\t').nth(3)).collect();
        let mut checks = vec![("lines", model.number("lines") == Some(modems.len() as f64))];
        for (key, truth) in [
            ("busy", self.busy),
            ("no-answer", self.no_answer),
            ("fails-in-page", self.fails_in_page),
            ("person-answers", self.person_answers),
        ] {
            checks.push((
                key,
                model.range(key).map_or(truth == 0.0, |it| it.0 <= truth && truth <= it.1),
            ));
        }

        let key = "turnaround-before-dial";
        let truth = self.turnaround_secs;
        let holds_turnaround = match (model.range(key), model.number(key)) {
            (Some((low, high)), _) => low <= truth && truth <= high,
            // The model gives only an upper bound.
            (None, Some(bound)) => truth <= bound,
            (None, None) => model.0.contains("stands: too few back-to-back calls"),
        };
        checks.push((key, holds_turnaround));

        // The dead numbers show the limit for unanswered calls.
        let dials = model.number("dials").unwrap();
        let unanswered = model.number("dials-if-no-answer").unwrap_or(dials);
        checks.push(("dials-if-no-answer", unanswered as u32 == self.dials));
        for (key, truth) in
            [("dials", self.dials), ("tries", self.tries), ("dials-if-busy", self.dials)]
        {
            let is_right = model.number(key).is_none_or(|value| value as u32 == truth);
            checks.push((key, is_right || model.note(key).contains("the default")));
        }
        checks.push(("faults", self.has_outage(model)));
        checks.into_iter().filter(|(_, holds)| !holds).map(|(key, _)| key).collect()
    }

    /// Returns whether `model` has one fault, which is switched off and at the time of the outage.
    fn has_outage(&self, model: &Model) -> bool {
        let scenario: toml::Table = model.0.parse().unwrap();
        let Some([fault]) = scenario.get("faults").and_then(|it| it.as_array()).map(Vec::as_slice)
        else {
            return false;
        };
        let Some(time) = fault["at"].as_str().unwrap().strip_prefix("Wed ") else { return false };
        let start =
            time.split(':').fold(0.0, |sum, part| sum * 60.0 + part.parse::<f64>().unwrap());
        let end = start + model.number("repair-after").unwrap();
        let tolerance = OUTAGE_TOLERANCE_MINUTES + 3.0 * 60.0 / self.faxes_per_hour;
        fault["active"].as_bool() == Some(false)
            && (start - f64::from(self.outage_start)).abs() <= tolerance
            && (end - f64::from(self.outage_start + self.outage_minutes)).abs() <= tolerance
    }
}

/// The text of a fitted scenario.
pub(super) struct Model(pub(super) String);

impl Model {
    /// Returns the rest of the first line that sets `key`.
    fn line(&self, key: &str) -> Option<&str> {
        self.0.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(" = "))
    }

    /// Returns the first value of `key`, without its unit.
    pub(super) fn number(&self, key: &str) -> Option<f64> {
        self.line(key)?.trim_start_matches('"').split(' ').next()?.parse().ok()
    }

    pub(super) fn note(&self, key: &str) -> &str {
        self.line(key).and_then(|line| line.split_once('#')).map_or("", |(_, note)| note)
    }

    /// Returns the range that the note on `key` states.
    pub(super) fn range(&self, key: &str) -> Option<(f64, f64)> {
        let (before, after) = self.note(key).rsplit_once(" to ")?;
        Some((before.rsplit(' ').next()?.parse().ok()?, after.split(' ').next()?.parse().ok()?))
    }
}

/// Asserts that at most one in ten of the sites with these `seeds` gets any parameter wrong, and
/// that at least half of them get an estimate of their turnaround.
fn assert_round_trips(seeds: Range<u64>) {
    let sites = seeds.end - seeds.start;
    let mut wrong_sites = 0;
    let mut turnaround_estimates = 0;
    for seed in seeds {
        let site = Site::generate(seed);
        let dir = TestDir::new(&site.scenario());
        let run = dir.faxsim(&format!("run office.toml --seed {seed} --causes none --out site"));
        assert_eq!(run.code, 0, "{}", run.stderr);
        let fit = dir.faxsim("new model.toml --from-log site/data/xferfaxlog");
        assert_eq!(fit.code, 0, "{}", fit.stderr);
        let log = fs::read_to_string(dir.path("site/data/xferfaxlog")).unwrap();
        let model = Model(fs::read_to_string(dir.path("model.toml")).unwrap());
        turnaround_estimates += u64::from(model.range("turnaround-before-dial").is_some());
        let misses = site.misses(&log, &model);
        if !misses.is_empty() {
            wrong_sites += 1;
            println!("seed {seed}: {misses:?} of {site:?}");
            for key in misses {
                println!("  {key} = {}", model.line(key).unwrap_or(&fit.stdout));
            }
        }
    }
    println!(
        "{wrong_sites} of {sites} sites are wrong; {turnaround_estimates} have an estimated turnaround"
    );
    assert!(wrong_sites * 10 <= sites);
    // A model that keeps the default turnaround for lack of data does not count as wrong.
    assert!(turnaround_estimates * 2 >= sites);
}

#[test]
fn fitted_models_have_the_parameters_of_their_sites() {
    assert_round_trips(0..quick_or_full(1, 30));
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "an experiment"]
    fn nine_in_ten_fitted_models_have_the_parameters_of_their_sites() {
        assert_round_trips(experiment_seeds(1_000..1_100));
    }
}
