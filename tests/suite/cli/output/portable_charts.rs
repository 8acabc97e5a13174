//! Renders each kind of saved chart with librsvg, which resolves no CSS variable, and looks for the colours of its
//! series.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use crate::cli::{OFFICE, TestDir, file_names};
use crate::support::tools::is_installed;

// The hues of Okabe and Ito (2008), and the grey of the baseline.
const BLUE: u32 = 0x00_72_b2;
const ORANGE: u32 = 0xe6_9f_00;
const GREY: u32 = 0x4a_53_5c;
const WHITE: u32 = 0xff_ff_ff;
/// The colour of a shape whose own colour was not understood. No chart uses it.
const BLACK: u32 = 0;

const SITE: &str = "length = '2 h'\npolicy = 'patent'\nfailover = true\n\
                    servers.s = { count = 2, lines = 2 }\n\
                    traffic = [{ from = 's1', rate = '150 /h' }, { from = 's2', rate = '20 /h' }]\n\
                    faults = [{ part = 's1.modem', at = '40 min', repair-after = '20 min' }]\n";
const STUDY: &str = "compare office.toml --policy conventional,patent,hardened --replications 3";
const POLICIES: &[u32] = &[GREY, ORANGE, BLUE];

/// Returns the number of pixels of each colour. Ghostscript turns librsvg's output into plain pixels.
fn pixels_by_colour(chart: &Path) -> BTreeMap<u32, usize> {
    let pdf = chart.with_extension("rendered.pdf");
    let mut render = Command::new("rsvg-convert");
    assert!(
        render.args(["--format", "pdf", "-o"]).arg(&pdf).arg(chart).status().unwrap().success()
    );
    let options = ["-q", "-sDEVICE=bitrgb", "-dGrayValues=256", "-r96", "-o", "-"];
    let output = Command::new("gs").args(options).arg(&pdf).output().unwrap();
    assert!(output.status.success(), "{}", chart.display());
    let mut counts = BTreeMap::new();
    for run in output.stdout.as_chunks().0.chunk_by(|first, second| first == second) {
        let [red, green, blue] = run[0];
        *counts.entry(u32::from_be_bytes([0, red, green, blue])).or_default() += run.len();
    }
    counts
}

/// Runs `commands` on `site`. No chart that they write may have a black shape, and those in `series` must have these
/// colours.
fn check(site: &str, commands: &[&str], series: &[(&str, &[u32])]) {
    if !is_installed("rsvg-convert") || !is_installed("gs") {
        return;
    }
    let dir = TestDir::new(site);
    for command in commands {
        let (command, file) = command.split_once(" > ").unwrap_or((command, "answer.txt"));
        let output = dir.faxsim(command);
        assert!([0, 1, 5].contains(&output.code), "{command}: {}", output.stderr);
        fs::write(dir.path(file), output.stdout).unwrap();
    }
    let mut charts = file_names(&dir.path(""));
    charts.retain(|name| Path::new(name).extension().is_some_and(|extension| extension == "svg"));
    let mut rendered = BTreeMap::new();
    for name in charts {
        assert!(!fs::read_to_string(dir.path(&name)).unwrap().contains("var("), "{name}");
        // The differences of all metrics are of one kind.
        if name.contains("-differences") && !series.iter().any(|(listed, _)| *listed == name) {
            continue;
        }
        let pixels = pixels_by_colour(&dir.path(&name));
        assert!(pixels.contains_key(&WHITE) && !pixels.contains_key(&BLACK), "{name}");
        rendered.insert(name, pixels);
    }
    for (name, colours) in series {
        let pixels = rendered.get(*name).unwrap_or_else(|| panic!("{name}: {:?}", rendered.keys()));
        for colour in *colours {
            assert!(pixels.get(colour) >= Some(&10), "{name} lacks #{colour:06x}");
        }
    }
}

#[test]
fn charts_of_a_run() {
    check(
        SITE,
        &["run office.toml --report r", "explain office.toml --diagram site.svg"],
        &[
            ("r/charts/outage.svg", &[GREY]),
            ("r/charts/server-load.svg", &[BLUE]),
            ("r/charts/delivery-time.svg", &[BLUE]),
            ("r/charts/time-spent.svg", &[BLUE]),
            ("r/charts/timeline.svg", &[BLUE, ORANGE]),
            ("r/charts/queues.svg", &[BLUE]),
            ("r/charts/disk.svg", &[BLUE]),
            ("r/charts/site.svg", &[BLUE]),
            ("site.svg", &[BLUE]),
        ],
    );
}

#[test]
fn charts_of_a_comparison() {
    check(
        SITE,
        &[&format!("{STUDY} --metric wait.mean --report c"), "plot c --y load_balance,calls.made"],
        &[
            ("c/charts/wait.mean-differences.svg", &[ORANGE, BLUE]),
            ("c/charts/server-load.svg", &[BLUE, ORANGE]),
            ("c/charts/first-run.svg", &[GREY]),
            ("c/charts/outage.svg", &[GREY]),
            ("figure.svg", POLICIES),
        ],
    );
}

#[test]
fn charts_of_a_sweep() {
    check(
        SITE,
        &[
            &format!("{STUDY} --vary load=0.5,1 --metric wait.mean --report c"),
            "plot c --y load_balance,recovery_time",
        ],
        &[("c/charts/wait.mean.svg", POLICIES), ("figure.svg", POLICIES)],
    );
}

#[test]
fn charts_of_a_failure_analysis() {
    check(
        &SITE.replace("150 /h", "30 /h"),
        &["failover office.toml --policy patent,hardened --replications 2 --report f"],
        &[("f/charts/timeline.svg", &[GREY]), ("f/charts/site.svg", &[BLUE])],
    );
}

#[test]
fn sequence_chart_and_animation() {
    check(
        OFFICE,
        &[
            "trace office.toml --format svg > sequence.svg",
            "trace office.toml --format animation > animation.svg",
        ],
        &[("sequence.svg", &[BLUE, ORANGE]), ("animation.svg", &[BLUE])],
    );
}
