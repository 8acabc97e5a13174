//! Plants mistakes at known lines of a valid file, and checks which lines are reported.

use rand::SeedableRng as _;
use rand::seq::{IndexedRandom as _, SliceRandom as _};
use rand_chacha::ChaCha8Rng;

use super::{FULL_SCENARIO, parse_text};
use crate::tests::size::quick_or_full;

/// Returns the numbers of the lines for which `text` gets an error.
fn reported_lines(text: &str) -> Vec<usize> {
    let Err(first) = parse_text(text) else { return Vec::new() };
    let errors = [&first].into_iter().chain(first.further());
    errors.map(|error| error.line().unwrap_or_default()).collect()
}

/// Returns wrong forms of a `line` that sets one key: with an unknown key, a wrong value, and invalid TOML.
fn wrong_forms(line: &str) -> Vec<String> {
    let Some((key, value)) = line.split_once(" = ") else { return Vec::new() };
    if !line.starts_with(char::is_alphabetic) || line.parse::<toml::Table>().is_err() {
        return Vec::new();
    }
    vec![format!("{key}zz = {value}"), format!("{key} = 1999-12-31"), format!("{key} = 10 min")]
}

#[test]
fn one_mistake_gets_one_error() {
    let lines: Vec<_> = FULL_SCENARIO.lines().collect();
    let mut planted_count = 0;
    let step = quick_or_full(7, 1);
    for (index, line) in lines.iter().enumerate().step_by(step) {
        for wrong in wrong_forms(line) {
            let mut edited = lines.clone();
            edited[index] = &wrong;
            assert_eq!(reported_lines(&edited.join("\n")), [index + 1], "{wrong}");
            planted_count += 1;
        }
    }
    assert!(planted_count > 300 / step, "{planted_count}");
}

/// A mistake can hide another, such as one in a reference to a name that was misspelt.
#[test]
fn several_mistakes_are_reported_together_in_the_order_of_the_file() {
    const MISTAKES: usize = 6;
    let rounds = quick_or_full(20, 100);
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let lines: Vec<_> = FULL_SCENARIO.lines().map(str::to_owned).collect();
    let mut candidates: Vec<_> =
        (0..lines.len()).filter(|&index| !wrong_forms(&lines[index]).is_empty()).collect();
    let mut reported_count = 0;
    for _ in 0..rounds {
        candidates.shuffle(&mut random);
        let planted = &candidates[..MISTAKES];
        let mut edited = lines.clone();
        for &index in planted {
            edited[index].clone_from(wrong_forms(&lines[index]).choose(&mut random).unwrap());
        }
        let reported = reported_lines(&edited.join("\n"));
        assert!(reported.is_sorted_by(|earlier, later| earlier < later), "{reported:?}");
        assert!(
            reported.iter().all(|line| planted.contains(&(line - 1))),
            "{reported:?} for {planted:?}"
        );
        reported_count += reported.len();
    }
    assert!(100 * reported_count >= 95 * rounds * MISTAKES, "{reported_count}");
}

#[test]
fn at_most_ten_mistakes_are_listed() {
    let servers: Vec<_> =
        (1..=15).map(|number| format!("servers.fax{number}.lines = -1")).collect();
    let text = servers.join("\n");
    assert_eq!(reported_lines(&text), (1..=10).collect::<Vec<_>>());
    assert!(parse_text(&text).unwrap_err().to_full_text().ends_with("more mistakes than these."));
}
