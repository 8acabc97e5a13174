//! Generates sites with known calls, writes their logs as every system does, and reads them back.

use std::collections::BTreeSet;
use std::ops::Range;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::systems::{Facts, System};
use super::*;
use crate::tests::seeds::experiment_seeds;
use crate::tests::size::quick_or_full;

const RINGING: u64 = 5;

/// A call as it took place. Times are in seconds.
#[derive(Clone, Copy)]
pub(super) struct KnownCall {
    pub(super) id: u64,
    pub(super) start: Date,
    /// Zero if the number was busy.
    pub(super) talk: u64,
    pub(super) length: u64,
    pub(super) pages: u64,
    pub(super) own: u64,
    pub(super) extension: u64,
    pub(super) remote: u64,
    pub(super) is_incoming: bool,
    pub(super) is_fax: bool,
}

impl KnownCall {
    pub(super) fn way<T>(&self, incoming: T, outgoing: T) -> T {
        if self.is_incoming { incoming } else { outgoing }
    }

    pub(super) fn kind<T>(&self, fax: T, voice: T) -> T {
        if self.is_fax { fax } else { voice }
    }

    pub(super) fn result<T>(&self, answered: T, busy: T) -> T {
        if self.talk > 0 { answered } else { busy }
    }

    /// Returns the caller and the callee.
    pub(super) fn ends<T>(&self, own: T, remote: T) -> [T; 2] {
        if self.is_incoming { [remote, own] } else { [own, remote] }
    }

    pub(super) fn answer(&self) -> Option<Date> {
        self.result(Some(self.start + Span::from_secs(RINGING)), None)
    }

    pub(super) fn end(&self) -> Date {
        self.start + Span::from_secs(self.length)
    }
}

fn pick<T: Copy>(random: &mut ChaCha8Rng, choices: &[T]) -> T {
    *choices.choose(random).unwrap()
}

fn scattered_numbers(random: &mut ChaCha8Rng, count: u64) -> Vec<u64> {
    (0..count).map(|_| random.random_range(2_000_000_000..9_000_000_000)).collect()
}

/// Returns the calls of a site with 1 to 500 fax numbers in up to 12 blocks, and 30 telephones.
pub(super) fn random_calls(
    random: &mut ChaCha8Rng,
    facts: Facts,
    max_calls: u64,
) -> Vec<KnownCall> {
    let fax_numbers = pick(random, &[1, 2, 5, 20, 100, 500]);
    let [blocks, frequent, others] =
        [[1, 1, 3, 12], [1, 2, 3, 8], [10, 100, 300, 2_000]].map(|counts| {
            let count = pick(random, &counts);
            scattered_numbers(random, count)
        });
    let frequent_share = pick(random, &[0.0, 0.2, 0.5, 0.8]);
    let incoming_share = pick(random, &[0.0, 0.1, 0.4, 0.6, 0.9, 1.0]);
    let voice_share =
        if facts == Facts::OnlyFaxes { 0.0 } else { pick(random, &[0.0, 0.0, 0.2, 0.7]) };
    let mut calls = Vec::new();
    let mut start = Date::from_ymd(2026, 3, 16).unwrap();
    for id in 1..=random.random_range(max_calls / 3..=max_calls) {
        start = start + Span::from_secs(random.random_range(0..1_500));
        let is_fax = !random.random_bool(voice_share);
        let is_incoming = random.random_bool(incoming_share);
        let index = if is_fax {
            random.random_range(0..fax_numbers)
        } else {
            500 + random.random_range(0..30)
        };
        let pages =
            if is_incoming || random.random_bool(0.9) { random.random_range(1..8) } else { 0 };
        let talk = match (pages, is_fax) {
            (0, _) => 0,
            (_, true) => 25 * pages + random.random_range(10..30),
            // Conversations have exponential lengths with a mean of two minutes.
            (_, false) => 1 + (-120.0 * libm::log(1.0 - random.random::<f64>())) as u64,
        };
        let partners = if random.random_bool(frequent_share) { &frequent } else { &others };
        let own = blocks[index as usize % blocks.len()] + index / blocks.len() as u64;
        calls.push(KnownCall {
            id,
            start,
            talk,
            length: RINGING + talk,
            pages,
            own,
            extension: 2_000 + index,
            remote: pick(random, partners),
            is_incoming,
            is_fax,
        });
    }
    calls
}

/// Divides `calls` into files: by period, by direction, by both or not at all.
pub(super) fn split<'c>(
    calls: &'c [KnownCall],
    system: &System,
    random: &mut ChaCha8Rng,
) -> Vec<Vec<&'c KnownCall>> {
    let mut lists = vec![Vec::from_iter(calls)];
    if system.names.len() > 1 || random.random_bool(0.25) {
        let (received, sent) = calls.iter().partition(|call| call.is_incoming);
        lists = vec![received, sent];
    }
    let size = calls.len() / pick(random, &[1, 1, 2, 5]);
    lists.iter().flat_map(|list| list.chunks(size)).map(<[_]>::to_vec).collect()
}

pub(super) fn read_files(
    system: &System,
    files: &[Vec<&KnownCall>],
    options: &ReadOptions,
) -> Result<CallLog, String> {
    let texts: Vec<_> = files.iter().map(|calls| system.file(calls)).collect();
    read_with(&texts.iter().map(String::as_bytes).collect::<Vec<_>>(), options)
}

/// Describes each call in full, except for its place in the files.
pub(super) fn readings(log: &CallLog) -> Vec<String> {
    let mut readings = Vec::new();
    for (kind, calls) in [("fax", &log.calls), ("voice", &log.reading.voice_calls)] {
        for Call {
            start,
            submitted,
            duration,
            direction,
            outcome,
            pages,
            total_pages,
            near,
            far,
            ..
        } in calls
        {
            let parties = [near, far].map(|party| log.resolve(party.name));
            readings.push(format!(
                "{:?}",
                (kind, start, submitted, duration, direction, outcome, pages, total_pages, parties)
            ));
        }
    }
    readings.sort();
    readings
}

/// Under the mapping of `log` without detection, a random subset of the calls and the rest must together read
/// as the whole did.
fn check_subsets(
    log: &CallLog,
    system: &System,
    files: &[Vec<&KnownCall>],
    random: &mut ChaCha8Rng,
) -> Result<(), String> {
    let options =
        with_mapping(&Mapping { is_complete: true, ..log.reading.mapping.clone() }.to_string());
    let share = pick(random, &[0.02, 0.2, 0.5]);
    let mut subset = Vec::new();
    let mut rest = Vec::new();
    for file in files {
        // A log needs a fax, so each part gets one.
        let faxes: Vec<_> = file.iter().filter(|call| call.is_fax).map(|call| call.id).collect();
        let (chosen, others) = file.iter().partition(|call| {
            Some(&call.id) == faxes.first()
                || Some(&call.id) != faxes.last() && random.random_bool(share)
        });
        subset.push(chosen);
        rest.push(others);
    }
    let mut parts = readings(&read_files(system, &subset, &options)?);
    parts.extend(readings(&read_files(system, &rest, &options)?));
    parts.sort();
    let whole = readings(log);
    if parts == whole {
        return Ok(());
    }
    Err(format!("a subset differs: {:?}", parts.iter().zip(&whole).find(|(a, b)| a != b)))
}

/// Reads the log of one site. Returns whether there is a warning.
fn check_site(seed: u64, system: &System, max_calls: u64) -> Result<bool, String> {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let calls = random_calls(&mut random, system.facts, max_calls);
    let files = split(&calls, system, &mut random);
    let log = read_files(system, &files, &ReadOptions::default())?;
    let mut expected = [0_usize; 3];
    for call in &calls {
        expected[call.kind(call.way(1, 0), 2)] += 1;
    }
    let found = counts(&log);
    let is_warned = log.reading.ambiguity.is_some();
    let is_stated =
        system.facts != Facts::Nothing && (system.facts != Facts::Direction || expected[2] == 0);
    let error = found[0].abs_diff(expected[0]) + found[1].abs_diff(expected[1]);
    if is_stated && found != expected || !is_warned && error * 20 > expected[0] + expected[1] {
        return Err(format!("{found:?} instead of {expected:?}"));
    }
    if LogServers::new(&log).names.len() > 1
        || log.formats.iter().any(|name| !system.names.contains(&name.as_str()))
    {
        return Err(format!("{:?} from {:?}", log.formats, log.file_servers));
    }
    if is_stated {
        check_details(&log, &calls)?;
    }
    check_subsets(&log, system, &files, &mut random)?;
    Ok(is_warned)
}

/// Checks the numbers that were dialled, and the results and pages if the log has them.
fn check_details(log: &CallLog, calls: &[KnownCall]) -> Result<(), String> {
    let [mut expected, mut found] = [[0; 3]; 2];
    let has_failures = log.capabilities.has_failures;
    let has_pages = log.capabilities.has_pages;
    for call in calls.iter().filter(|call| call.is_fax) {
        expected[0] += call.way(0, call.remote);
        expected[1] += u64::from(has_failures && call.talk == 0);
        expected[2] += if has_pages { call.pages } else { 0 };
    }
    for call in &log.calls {
        if call.direction == Direction::Outgoing {
            found[0] += log.resolve(call.far.name).parse().unwrap_or(0);
        }
        found[1] += u64::from(call.outcome != CallOutcome::Completed);
        found[2] += u64::from(call.pages);
    }
    if found == expected {
        Ok(())
    } else {
        Err(format!("details {found:?} instead of {expected:?}"))
    }
}

/// Returns the number of logs with a warning.
fn check_sites(seeds: Range<u64>, max_calls: u64) -> u64 {
    let mut warnings = 0;
    let mut failures = Vec::new();
    for (seed, system) in seeds.clone().zip(systems::all().iter().cycle()) {
        match check_site(seed, system, max_calls) {
            Ok(is_warned) => warnings += u64::from(is_warned),
            Err(failure) => failures.push(format!("seed {seed}, {}: {failure}", system.names[0])),
        }
    }
    println!("{warnings} logs of {seeds:?} have a warning");
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    warnings
}

#[test]
fn logs_of_every_system_are_right_or_have_a_warning() {
    let written: BTreeSet<_> = systems::all().iter().flat_map(|system| system.names).collect();
    assert!(mapping::systems::FORMATS.iter().all(|format| written.contains(&format.name)));
    check_sites(0..quick_or_full(systems::all().len() as u64, 48), 240);
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "reads 1,000 logs"]
    fn thousand_logs_are_right_or_have_a_warning_and_few_have_one() {
        // Detection was not developed on these seeds.
        assert!(check_sites(experiment_seeds(50_000..51_000), 600) <= 100);
    }
}
