//! Damages sample logs at random. Reading one must give calls that account for every row, or a
//! short error, but never a panic.
//!
//! `FAXSIM_RECORD_FUZZ_SECONDS=600` keeps the test running for ten minutes.

use std::panic::{self, AssertUnwindSafe};
use std::time::{Duration, Instant};

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::*;
use crate::tests::repository;
use crate::tests::size::quick_or_full;

/// Samples are cut to this many lines, so that a run takes little time.
const SAMPLE_LINES: usize = 14;

/// Texts at the limits of the parsers, separated by `~`.
const TOKENS: &str = "\"~,~;~\t~|~\n~\r~\0~ ~   ~:~'~-~.~/~+~é~İ~\u{feff}~0~-1~1e308~9.9E+99~4294967295~\
    18446744073709551615~9999999999~9999999999999999~79999.9~000101~99991231~4294967295:00:00~\
    99:99~PT9999999999999H~0000-01-01 00:00~9999-12-31 23:59:59~1970-01-03T00:00:01+14:00~\
    2199-12-31 23:59:59-14:00~31/12/69 12:00 AM~01/02/03 04:05~Z~sam~<I>~<D>~EXT~Ext.~Local/1;2~\
    Fax~busy~SUBMIT~CALL~start~end~date~time~pages~submitted~ringing~direction~call id";

fn samples() -> Vec<Vec<u8>> {
    let fixtures = repository().join("tests/fixtures");
    let mut paths: Vec<_> =
        fs::read_dir(fixtures.join("records")).unwrap().map(|it| it.unwrap().path()).collect();
    paths.sort();
    let files = paths.iter().map(|path| fs::read(path).unwrap());
    let row = |kind: &str, duration: &str| {
        format!(
            "03/30/08 03:50\t{kind}\t7\tttyS1\t5\t\tfax\t100\t555\t0\t1\t{duration}\t{duration}\t\n"
        )
    };
    let shared_call = row("SUBMIT", "") + &row("RECV", "0:20").repeat(2) + &row("CALL", "0:45");
    let hylafax =
        [fs::read(fixtures.join("xferfaxlog")).unwrap().repeat(2), shared_call.into()].concat();
    let generated: Vec<_> = generated::layouts().iter().map(|layout| layout.sample(12)).collect();
    let call_list = written_calls(&read(&generated[0]));
    let first_lines = |content: Vec<u8>| match String::from_utf8(content) {
        Ok(text) => text.split_inclusive('\n').take(SAMPLE_LINES).collect::<String>().into_bytes(),
        Err(binary) => binary.into_bytes(),
    };
    let texts = generated.into_iter().chain([call_list]).map(String::into_bytes);
    files.chain(texts).chain(vec![hylafax; 6]).map(first_lines).collect()
}

pub(super) fn mutate(content: &mut Vec<u8>, samples: &[Vec<u8>], random: &mut ChaCha8Rng) {
    let tokens: Vec<_> = TOKENS.split('~').collect();
    let token = tokens.choose(random).unwrap().bytes();
    let at = random.random_range(0..=content.len());
    // The range around `at` that none of `separators` interrupts.
    let around = |separators: &[u8]| {
        let is_separator = |byte: &u8| separators.contains(byte);
        let start = content[..at].iter().rposition(is_separator).map_or(0, |it| it + 1);
        start..content[at..].iter().position(is_separator).map_or(content.len(), |it| at + it)
    };
    let cell = around(b",;\t\n\"");
    let word = around(b",;\t\n\" :/-.");
    let line = around(b"\n");
    let (range, replacement): (_, Vec<u8>) = match random.random_range(0..12) {
        0..=3 => (cell, token.collect()),
        4 => (word, token.collect()),
        5 => (word, random.random_range(0..3_000).to_string().into_bytes()),
        6 => (at..at, token.collect()),
        7 => (at..content.len().min(at + 1), vec![random.random()]),
        8 => (at..content.len().min(at + random.random_range(1..400)), Vec::new()),
        9 => (line.start..line.start, [&content[line], b"\n"].concat()),
        10 => (line, Vec::new()),
        _ => {
            let lines: Vec<_> = samples.choose(random).unwrap().split(|it| *it == b'\n').collect();
            (line, lines.choose(random).unwrap().to_vec())
        }
    };
    content.splice(range, replacement);
}

fn random_options(random: &mut ChaCha8Rng) -> ReadOptions {
    let mut options = ReadOptions::default();
    match random.random_range(0..12) {
        0 => options.set_time_zone("Pacific/Kiritimati").unwrap(),
        1 => options.set_date_order("month-first").unwrap(),
        2 => options.fax_numbers = vec!["2025550100".to_owned(), "210".to_owned()],
        3 | 4 => {
            let mut mappings = vec!["start=1", "caller=3", "start=1+2", "end=5"];
            mappings.truncate(random.random_range(0..=4));
            let (field, _) = mapping::field::CallField::NAMES.choose(random).unwrap();
            let extra = format!("{field}={}", random.random_range(0..12));
            for mapping in mappings.into_iter().chain([&*extra]) {
                options.add_column_mapping(mapping).unwrap();
            }
        }
        _ => {}
    }
    options
}

/// Reads `files` and uses the result as the commands do. Returns whether the log was accepted.
pub(super) fn exercise(files: &[&[u8]], options: &ReadOptions) -> bool {
    let log = match read_with(files, options) {
        Ok(log) => log,
        Err(message) => {
            assert!(message.len() < 2_000 && !message.contains(char::is_control), "{message}");
            return false;
        }
    };
    assert!(log.is_fully_accounted());
    Mapping::parse("", &log.reading.mapping.to_string()).unwrap();
    assert!(log.notes().iter().all(|note| note.len() < 2_000 && !note.contains(char::is_control)));
    assert!(log.last_date().since(log.first_date()) > Span::ZERO);
    assert_eq!(log.start_windows().len(), log.calls.len());
    assert!(log.transmissions().len() <= log.calls.len());
    assert!(log.long_gap().is_none_or(|(from, to)| from < to));
    let mut written = Vec::new();
    log.write_calls(&mut written).unwrap();
    let rows = csv::Reader::from_reader(&written[..]).into_byte_records().map(Result::unwrap);
    assert_eq!(rows.count(), log.calls.len() + log.other_calls.len());
    true
}

#[test]
fn damaged_logs_never_cause_a_panic() {
    let seconds = std::env::var("FAXSIM_RECORD_FUZZ_SECONDS").map_or(0, |it| it.parse().unwrap());
    let samples = samples();
    let deadline = Instant::now() + Duration::from_secs(seconds);
    let mut seed = 0;
    let mut accepted = 0;
    while seed < quick_or_full(80, 400) || Instant::now() < deadline {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let mut content = samples.choose(&mut random).unwrap().clone();
        for _ in 0..*[1, 1, 1, 2, 3, 10].choose(&mut random).unwrap() {
            mutate(&mut content, &samples, &mut random);
        }
        let mut files = vec![&content[..]];
        if random.random_range(0..8) == 0 {
            files.push(samples.choose(&mut random).unwrap());
        }
        let options = random_options(&mut random);
        let outcome = panic::catch_unwind(AssertUnwindSafe(|| exercise(&files, &options)));
        let text = String::from_utf8_lossy(&content);
        accepted +=
            u64::from(outcome.unwrap_or_else(|_| panic!("seed {seed}, {options:?}:\n{text}")));
        seed += 1;
    }
    println!("{seed} damaged logs, of which {accepted} were read");
    // The mutations must be mild enough to reach the later stages, and still cause errors.
    assert!((seed / 10..seed * 9 / 10).contains(&accepted), "{accepted} of {seed}");
}
