//! On generated sites, an answer fits one screen, its page has the same figures, and each chart has its values.

use std::collections::BTreeMap;
use std::fs;

use regex_lite::Regex;

use super::unwrapped;
use crate::cli::TestDir;
use crate::support::ordinary_sites;
use crate::support::size::quick_or_full;

const COMMANDS: [&str; 4] = [
    "run office.toml",
    "compare office.toml --replications 4",
    "compare office.toml --replications 4 --policy conventional,hardened",
    "compare office.toml --replications 3 --policy conventional,patent,hardened --vary load=0.5..2:0.5",
];

const FAILOVER: [&str; 2] = [
    "failover office.toml --replications 2 --at 10:00",
    "failover office.toml --replications 2 --at 10:00 --policy conventional,hardened",
];

/// Returns standard output and standard error of `command`, on a screen of 80 columns.
fn screen(dir: &TestDir, command: &str) -> [String; 2] {
    let output = dir.command(command.split(' ')).env("COLUMNS", "80").output().unwrap();
    let [stdout, stderr] =
        [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    let lasting: Vec<_> = stderr.lines().filter(|line| !line.starts_with("progress: ")).collect();
    [stdout, lasting.join("\n")]
}

#[test]
fn answers_fit_80_columns_and_24_rows() {
    let gate = "compare office.toml --replications 4 --policy patent,conventional --fail-if-worse";
    for seed in 0..quick_or_full(2, 30) {
        let dir = TestDir::new(&ordinary_sites::generate(seed));
        for command in COMMANDS.into_iter().chain([gate]).chain(FAILOVER) {
            let [answer, notes] = screen(&dir, command);
            let rows = answer.lines().count()
                + notes.lines().map(|note| note.len().div_ceil(80)).sum::<usize>();
            assert!((6..=24).contains(&rows), "site {seed}, {command}:\n{notes}\n{answer}");
            assert!(
                answer.lines().all(|line| line.chars().count() <= 80),
                "site {seed}, {command}:\n{answer}"
            );
        }
    }
}

/// Returns the text of `html`, with a bar in place of each tag.
fn text_of(html: &str) -> String {
    let text = Regex::new(r"(?s)<(script|style).*?</(script|style)>|<[^>]*>")
        .unwrap()
        .replace_all(html, " | ");
    unwrapped(&text.replace('\u{a0}', " "))
}

/// Returns each quantity in `text`, such as "2,156", "99.5 %" or "3 min 07 s".
fn quantities(text: &str) -> Vec<String> {
    let quantity =
        Regex::new(r"\b\d[\d,]*(\.\d+)?( %| (d|h|min|s|ms)\b( \d\d (h|min|s)\b)?)?").unwrap();
    quantity.find_iter(text).map(|found| found.as_str().trim_end_matches(',').to_owned()).collect()
}

/// Returns the value of a `quantity`, and the size of its last digit.
fn read(quantity: &str) -> [f64; 2] {
    let words: Vec<_> = quantity.split(' ').collect();
    let mut result = [0.0; 2];
    for part in words.chunks(2) {
        let units = [("%", 0.01), ("d", 86_400.0), ("h", 3_600.0), ("min", 60.0), ("ms", 0.001)];
        let size =
            units.iter().find(|(unit, _)| part.get(1) == Some(unit)).map_or(1.0, |(_, size)| *size);
        let decimals = part[0].split_once('.').map_or(0, |(_, decimals)| decimals.len());
        let value: f64 = part[0].replace(',', "").parse().unwrap();
        result = [result[0] + value * size, size / f64::from(10_u32.pow(decimals as u32))];
    }
    result
}

fn records(dir: &TestDir, path: &str) -> Vec<BTreeMap<String, String>> {
    csv::Reader::from_path(dir.path(path)).expect(path).deserialize().map(Result::unwrap).collect()
}

/// Checks the charts that print their values, and have no axis with other numbers.
fn assert_labels_are_in_data(dir: &TestDir, folder: &str) {
    let label = Regex::new(r"(?s)<text[^>]*>\s*(?:up to )?(\d[^<]*)</text>").unwrap();
    let mut checked = 0;
    for name in ["server-load", "time-spent", "undelivered-causes"] {
        let Ok(svg) = fs::read_to_string(dir.path(&format!("{folder}/charts/{name}.svg"))) else {
            continue;
        };
        let rows = records(dir, &format!("{folder}/charts/{name}.csv"));
        let values: Vec<f64> = rows.iter().map(|row| row["value"].parse().unwrap()).collect();
        for quantity in label.captures_iter(&svg).flat_map(|found| quantities(&found[1])) {
            let [shown, digit] = read(&quantity);
            assert!(
                values.iter().any(|value| (value - shown).abs() <= digit / 2.0 + 1e-9),
                "{name}: {quantity} in {values:?}"
            );
            checked += 1;
        }
    }
    assert!(checked >= 4, "{folder}: {checked}");
}

/// Checks the chart of each metric against the study's own table.
fn assert_means_are_in_data(dir: &TestDir, folder: &str) {
    let mut checked = 0;
    for row in records(dir, &format!("{folder}/data/summary.csv")) {
        let path = format!(
            "{folder}/charts/{}.csv",
            row["metric"].replace("load_balance", "load-balance")
        );
        let Ok(mean) = row["mean"].parse::<f64>() else { continue };
        if dir.path(&path).exists() {
            let is_own = |point: &&BTreeMap<String, String>| {
                point["series"] == row["policy"]
                    && row.get("load").is_none_or(|load| load.parse::<f64>() == point["x"].parse())
            };
            let plotted: f64 =
                records(dir, &path).iter().find(is_own).expect(&path)["value"].parse().unwrap();
            assert!((plotted - mean).abs() <= 1e-6 * mean.abs(), "{path}: {plotted}, not {mean}");
            checked += 1;
        }
    }
    assert!(checked >= 4, "{folder}: {checked}");
}

#[test]
fn a_page_has_the_figures_of_the_screen_and_the_values_of_its_charts() {
    let link = Regex::new(r#"href="(charts/[^"]*)""#).unwrap();
    for seed in quick_or_full(1..2, 0..30) {
        let dir = TestDir::new(&ordinary_sites::generate(seed));
        for (command, folder) in COMMANDS.into_iter().zip(["run", "policies", "pair", "sweep"]) {
            let [answer, _] = screen(&dir, &format!("{command} --report {folder}"));
            let page = fs::read_to_string(dir.path(&format!("{folder}/index.html"))).unwrap();
            let (open_part, _) = page.split_once("<details").unwrap();
            let on_page = quantities(&text_of(open_part));
            // Two spaces separate the cells of a table, and a line break may split any of them.
            for quantity in answer.split("  ").flat_map(|cell| quantities(&unwrapped(cell))) {
                assert!(on_page.contains(&quantity), "site {seed}: {quantity} of\n{answer}");
            }
            let files: Vec<_> =
                link.captures_iter(&page).map(|found| format!("{folder}/{}", &found[1])).collect();
            assert!(files.iter().all(|file| dir.path(file).is_file()), "{files:?}");
            for file in
                files.iter().filter(|file| !file.contains("-part") && !file.contains("/site."))
            {
                assert!(files.contains(&file.replace(".svg", ".csv")), "{file}");
            }
            assert_labels_are_in_data(&dir, folder);
            if folder != "run" {
                assert_means_are_in_data(&dir, folder);
            }
        }
    }
}
