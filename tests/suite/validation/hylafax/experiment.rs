//! An experiment's faxes, and their timelines on the real server and in faxsim.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value as Json;

use super::deliveries;

/// One row of a scenario's `traffic`.
pub(super) struct Fax {
    /// The time of submission, or of the call for an inbound fax.
    pub(super) at: f64,
    /// The number of the remote machine.
    pub(super) number: String,
    pub(super) is_inbound: bool,
}

/// A scenario that the rig can stage. Its faxes are in the order of their times.
pub(super) struct Experiment {
    pub(super) scenario: PathBuf,
    pub(super) title: String,
    pub(super) faxes: Vec<Fax>,
}

/// The course of an experiment, measured or predicted. Times are in seconds from the start.
#[derive(Debug, PartialEq)]
pub(super) struct Timeline {
    /// The time and number of each outbound call, in order.
    pub(super) dials: Vec<(f64, String)>,
    /// For each fax, the end of the call that delivered it, if one did.
    pub(super) hang_ups: Vec<Option<f64>>,
}

/// The source of the values that a scenario does not state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Preset {
    /// `profile = "hylafax"`.
    Profile,
    Defaults,
    /// `equipment = "1993"`, without a profile.
    Of1993,
}

impl Preset {
    /// Returns the options that select the preset for a scenario with these `servers`.
    pub(super) fn options(self, servers: &[&str]) -> Vec<String> {
        let profile = if self == Self::Profile { "hylafax" } else { "none" };
        let mut options = Vec::new();
        for server in servers {
            options.push(format!("--set={server}.profile={profile}"));
        }
        if self == Self::Of1993 {
            options.push("--set=equipment=1993".to_owned());
        }
        options
    }
}

/// The name of the server in an experiment that has only one.
pub(super) const SERVER: &str = "fax";

/// A call in faxsim's trace or in the exchange's log.
struct Call {
    number: String,
    hang_up: Option<f64>,
    /// The indices of the faxes that the call delivered.
    delivered: Vec<usize>,
}

/// The first of the numbers that the rig's callers dial: each inbound fax has its own.
const FIRST_INBOUND_NUMBER: usize = 5_559_000;

pub(super) fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

pub(super) fn rows(text: &str) -> impl Iterator<Item = Vec<&str>> {
    text.lines().map(|row| row.split('\t').collect())
}

impl Experiment {
    pub(super) fn load(scenario: &Path) -> Self {
        let root: toml::Table = read(scenario).parse().unwrap();
        let faxes = root["traffic"].as_array().unwrap().iter().map(|row| {
            let text = |key| row.get(key).and_then(toml::Value::as_str);
            Fax {
                at: text("at").unwrap().trim_end_matches(" s").parse().unwrap(),
                number: text("to").or(text("from")).unwrap().trim_start_matches('n').to_owned(),
                is_inbound: text("to").is_none(),
            }
        });
        Self {
            scenario: scenario.to_owned(),
            title: root["title"].as_str().unwrap().to_owned(),
            faxes: faxes.collect(),
        }
    }

    /// Returns the indices of the faxes in one direction.
    pub(super) fn indices(&self, is_inbound: bool) -> Vec<usize> {
        (0..self.faxes.len()).filter(|&index| self.faxes[index].is_inbound == is_inbound).collect()
    }

    /// Reads the recording in `folder`. The exchange's events give the times of the calls, and the
    /// server's log says which faxes each call delivered.
    pub(super) fn measured(&self, folder: &Path) -> Timeline {
        let outbound = self.indices(false);
        let inbound = self.indices(true);
        let events = read(&folder.join("events.tsv"));
        let log = read(&folder.join("xferfaxlog"));
        let mut timeline = Timeline { dials: Vec::new(), hang_ups: vec![None; self.faxes.len()] };
        let mut lines = BTreeMap::<&str, Vec<Call>>::new();
        for row in rows(&events) {
            let at = row[0].parse().unwrap();
            let line = row[2];
            let number = row[3];
            match row[1] {
                "dial" => {
                    timeline.dials.push((at, number.to_owned()));
                    let call = Call { number: number.to_owned(), hang_up: None, delivered: vec![] };
                    lines.entry(line).or_default().push(call);
                }
                "end" | "cut" => {
                    lines.get_mut(line).unwrap().last_mut().unwrap().hang_up = Some(at);
                }
                "in-end" if is_received(&log, number) => {
                    let index = number.parse::<usize>().unwrap() - FIRST_INBOUND_NUMBER;
                    timeline.hang_ups[inbound[index]] = Some(at);
                }
                _ => {}
            }
        }

        // The server gives each call an ID, so its nth ID on a line is the nth dial on that line.
        let mut call_ids = BTreeMap::<&str, Vec<&str>>::new();
        for row in rows(&log).filter(|row| row[1] == "SEND") {
            let call_id = row[2];
            let line = row[3];
            let job = row[4];
            let error = row[13];
            let line = line.trim_start_matches("ttyIAX");
            let ids = call_ids.entry(line).or_default();
            if ids.last() != Some(&call_id) {
                ids.push(call_id);
            }
            let call = &mut lines.get_mut(line).unwrap()[ids.len() - 1];
            let fax = outbound[job.parse::<usize>().unwrap() - 1];
            assert_eq!(call.number, self.faxes[fax].number, "the logs disagree on job {job}");
            if error == "\"\"" {
                call.delivered.push(fax);
            }
        }
        timeline.add_deliveries(lines.values().flatten());
        timeline
    }

    /// Simulates the experiment.
    pub(super) fn predicted(&self, preset: Preset) -> Timeline {
        self.read_trace(&deliveries::simulate(&self.scenario, &preset.options(&[SERVER])), preset)
    }

    /// Reads the calls in a Chrome trace, which has one event per line.
    pub(super) fn read_trace(&self, trace: &str, preset: Preset) -> Timeline {
        let mut timeline = Timeline { dials: Vec::new(), hang_ups: vec![None; self.faxes.len()] };
        let mut lines = BTreeMap::<u64, Vec<Call>>::new();
        for event in trace.lines().filter(|event| event.contains(r#""ph":"X""#)) {
            let span: Json = serde_json::from_str(event.trim_end_matches(',')).unwrap();
            let seconds = |key: &str| span[key].as_f64().unwrap() / 1e6;
            let start = seconds("ts");
            let end = seconds("ts") + seconds("dur");
            let job = span["name"].as_str().unwrap().trim_start_matches("job ");
            let index = job.parse::<usize>().unwrap() - 1;
            let fax = &self.faxes[index];
            assert_eq!(span["args"]["facsimile"], format!("n{}", fax.number), "job {job}");
            if span["args"]["end"] == "not dialled" {
                continue;
            }
            // Each fax has its own span. Only the profile puts several faxes in one call. Its lines
            // pause between calls, so a span that follows without a gap belongs to the same call.
            let calls = lines.entry(span["tid"].as_u64().unwrap()).or_default();
            let continues = |call: &Call| {
                call.number == fax.number && call.hang_up.is_some_and(|at| start < at + 1e-3)
            };
            if preset != Preset::Profile || !calls.last().is_some_and(continues) {
                calls.push(Call { number: fax.number.clone(), hang_up: None, delivered: vec![] });
                if !fax.is_inbound {
                    timeline.dials.push((start, fax.number.clone()));
                }
            }
            let call = calls.last_mut().unwrap();
            call.hang_up = Some(end);
            if span["args"]["end"] == "complete" {
                call.delivered.push(index);
            }
        }
        timeline.dials.sort_by(|a, b| a.0.total_cmp(&b.0));
        timeline.add_deliveries(lines.values().flatten());
        timeline
    }
}

/// Returns whether the server's `log` has a fax that came in for `number` without an error.
fn is_received(log: &str, number: &str) -> bool {
    rows(log).any(|row| row[1] == "RECV" && row[13] == "\"\"" && row[16].contains(number))
}

impl Timeline {
    fn add_deliveries<'c>(&mut self, calls: impl Iterator<Item = &'c Call>) {
        for call in calls {
            for &fax in &call.delivered {
                self.hang_ups[fax] = call.hang_up;
            }
        }
    }

    pub(super) fn dialled_numbers(&self) -> Vec<&str> {
        self.dials.iter().map(|(_, number)| number.as_str()).collect()
    }

    /// Returns, for each fax, whether it was delivered.
    pub(super) fn deliveries(&self) -> Vec<bool> {
        self.hang_ups.iter().map(Option::is_some).collect()
    }
}
