//! Tests the geometry, size and file formats of publication figures, with and without the `pictures`
//! feature.

use std::collections::BTreeMap;
use std::fs;

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use regex_lite::Regex;

use super::alternatives::site;
use super::assert_mentions;
use super::page::rows;
use crate::cli::{TestDir, endless_office, file_names};
use crate::support::size::quick_or_full;

/// Compares two policies by Jain's fairness index, and writes the figures to the folder `study`.
const STUDY_COMMAND: &str = "compare office.toml --policy patent,conventional --replications 2 --vary load=1,2 --metric jain.carried --report study";

#[test]
fn figures_have_the_requested_size() {
    let dir = TestDir::new(&endless_office().replace("\"36500 d\"", "\"1 h\""));
    dir.faxsim(&format!("{STUDY_COMMAND} --figure-size 85x60")).expect_success();
    let figure = fs::read_to_string(dir.path("study/charts/jain.carried.svg")).unwrap();
    assert!(figure.contains("width=\"84.9mm\" height=\"60.0mm\""), "{figure}");
}

#[test]
fn every_chart_of_a_run_and_of_a_failure_analysis_has_the_requested_width() {
    let fault = "[[faults]]\npart = 's1'\nat = '1 h'\nrepair-after = '10 min'\n";
    let dir = TestDir::new(&format!("{}{fault}", site("hardened", 6)));
    for (command, least) in [("run", 8), ("failover --replications 2", 2)] {
        dir.faxsim(&format!("{command} office.toml --report {least} --figure-size 120x80"));
        let folder = dir.path(&format!("{least}/charts"));
        let mut charts = file_names(&folder);
        charts.retain(|name| name.contains(".svg"));
        assert!(charts.len() >= least, "{command}: {charts:?}");
        for name in charts {
            let svg = fs::read_to_string(folder.join(&name)).unwrap();
            let widths = numbers(&svg, r#"width="([\d.]+)mm""#);
            assert!(widths.len() == 1 && (widths[0][0] - 120.0).abs() < 0.3, "{name}: {widths:?}");
        }
    }
}

#[test]
fn numbers_in_lockstep_give_a_curve_over_the_first_key() {
    let dir = TestDir::new(&site("hardened", 2));
    let options = "--lockstep --vary s.count=2,3,5 --vary load=1,1.5,2.5 --metric calls.made";
    dir.faxsim(&format!(
        "compare office.toml {options} --replications 2 --set length=1h --report f"
    ))
    .expect_success();
    let mut drawn = rows(&dir, "f/charts/calls.made.csv");
    drawn.retain(|row| row["series"] == "hardened");
    assert_eq!(drawn.iter().map(|row| &row["x"]).collect::<Vec<_>>(), ["2", "3", "5"]);
}

/// Returns the groups of each match of `pattern`, as numbers.
fn numbers(svg: &str, pattern: &str) -> Vec<Vec<f64>> {
    let mut matches = Vec::new();
    for found in Regex::new(pattern).unwrap().captures_iter(svg) {
        matches.push(
            found.iter().skip(1).map(|group| group.unwrap().as_str().parse().unwrap()).collect(),
        );
    }
    matches
}

/// Returns the position of `value` on a linear axis with these `[position, label]` ticks.
fn position_on_axis(ticks: &[Vec<f64>], value: f64) -> f64 {
    let first = &ticks[0];
    let last = &ticks[ticks.len() - 1];
    first[0] + (value - first[1]) / (last[1] - first[1]) * (last[0] - first[0])
}

/// Returns the centres of the markers in a chart of curves, in the order in which they are drawn.
fn marker_centres(svg: &str) -> Vec<[f64; 2]> {
    let marker =
        Regex::new(r#"<circle cx="(\d+)" cy="(\d+)"|stroke-width="14" points="([^"]*)""#).unwrap();
    let mut centres = Vec::new();
    for found in marker.captures_iter(svg) {
        let text = found.get(3).map_or_else(
            || format!("{},{}", &found[1], &found[2]),
            |points| points.as_str().to_owned(),
        );
        let mut corners = numbers(&text, r"(\d+),(\d+)");
        corners.sort_by(|first, second| first.partial_cmp(second).unwrap());
        corners.dedup();
        centres.push([0, 1].map(|axis| {
            corners.iter().map(|corner| corner[axis]).sum::<f64>() / corners.len() as f64
        }));
    }
    centres
}

#[test]
fn markers_lie_at_their_values_and_inside_the_axes() {
    /// In canvas units, of which a marker is about 100 wide.
    const TOLERANCE: f64 = 5.0;
    const ROUTINGS: [&str; 4] = ["round-robin", "weighted", "least-busy", "random"];
    let mut random = ChaCha8Rng::seed_from_u64(1);
    for _ in 0..quick_or_full(1, 4) {
        let text = site("conventional", random.random_range(2..=4)).replace(
            "server = 's' }",
            "server = 's', number = 'main' }\nload-balancers.main.servers = ['s']",
        );
        let dir = TestDir::new(&text);
        let loads = [0.5, 1.0, 1.5].map(|load| load + f64::from(random.random_range(0..4)) / 8.0);
        let options = format!(
            "--vary main.routing={} --vary load={} --metric calls.made --figure-size 85x60",
            ROUTINGS.join(","),
            loads.map(|load| load.to_string()).join(",")
        );
        dir.faxsim(&format!(
            "compare office.toml --policy conventional {options} --replications 3 --report f"
        ))
        .expect_success();
        let svg = fs::read_to_string(dir.path("f/charts/calls.made.svg")).unwrap();
        let x_ticks = numbers(&svg, r#"<text x="(\d+)"[^>]*"middle"[^>]*>\n([\d.]+)\n"#);
        // The numbers further to the right are the curves' last values.
        let y_ticks = numbers(&svg, r#"<text x="\d{3}" y="(\d+)"[^>]*"end"[^>]*>\n([\d.]+)\n"#);
        let x_axis = &numbers(&svg, r#"#5C656F" stroke-width="10" points="(\d+),(\d+) (\d+),"#)[0];
        let summary = csv::Reader::from_path(dir.path("f/data/summary.csv")).unwrap();
        let rows: Vec<BTreeMap<String, String>> =
            summary.into_deserialize().map(Result::unwrap).collect();
        let markers = marker_centres(&svg);
        assert_eq!(markers.len(), rows.len() + ROUTINGS.len(), "the labels have the rest");
        for (row, [x, y]) in rows.iter().zip(markers) {
            assert!(
                (x - position_on_axis(&x_ticks, row["load"].parse().unwrap())).abs() < TOLERANCE,
                "{row:?}"
            );
            assert!(
                (y - position_on_axis(&y_ticks, row["mean"].parse().unwrap())).abs() < TOLERANCE,
                "{row:?}"
            );
            assert!(
                x_axis[0] + 60.0 <= x && x + 60.0 <= x_axis[2] && y + 60.0 <= x_axis[1],
                "{row:?}"
            );
        }
        for routing in ROUTINGS {
            assert!(svg.contains(&format!("\n{routing}\n")), "{routing}");
        }
    }
}

#[test]
fn chart_that_does_not_fit_is_split_into_parts_of_the_requested_size() {
    let dir = TestDir::new(&site("conventional", 2).replace("count = 2", "count = 8"));
    let policies = [
        "random",
        "round-robin",
        "least-loaded",
        "d-peers",
        "threshold",
        "gossip",
        "nearest",
        "most-free",
    ]
    .map(|strategy| format!("patent/{strategy}"));
    let study = format!(
        "compare office.toml --policy {} --vary load=1,2,3 --metric wait.mean,delivery_time.p95 \
         --replications 2 --set length=30min --report f",
        policies.join(",")
    );
    dir.faxsim(&format!("{study} --figure-size 85x60")).expect_success();
    let mut charts = file_names(&dir.path("f"));
    charts.retain(|name| name.contains(".svg") && name != "charts/site.svg");
    for name in &charts {
        let svg = fs::read_to_string(dir.path(&format!("f/{name}"))).unwrap();
        let size = &numbers(&svg, r#"width="([\d.]+)mm" height="([\d.]+)mm""#)[0];
        assert!((size[0] - 85.0).abs() < 0.2 && size[1] <= 60.1, "{name}: {size:?}");
    }
    let means = fs::read_to_string(dir.path("f/charts/wait.mean.svg")).unwrap();
    assert!(policies.iter().all(|policy| means.contains(policy)), "all curves fit one figure");
    assert!(charts.contains(&"charts/server-load-part2.svg".to_owned()), "{charts:?}");
    dir.faxsim(&format!("{study} --figure-size 60x45")).expect_success();
    assert!(dir.path("f/charts/wait.mean-part2.svg").exists());
    dir.faxsim(&format!("{study} --figure-size 170x400")).expect_success();
    assert!(
        !dir.path("f/charts/server-load-part2.svg").exists(),
        "parts of another size are removed"
    );
}

#[test]
fn pdf_and_png_figures_require_the_pictures_feature() {
    for (format, magic_bytes) in [("pdf", "%PDF-".as_bytes()), ("png", b"\x89PNG")] {
        let dir = TestDir::new(&endless_office().replace("\"36500 d\"", "\"1 h\""));
        let output =
            dir.faxsim(&format!("{STUDY_COMMAND} --figure-size 85x60 --figure-format {format}"));
        let figure = dir.path(&format!("study/charts/jain.carried.{format}"));
        if cfg!(feature = "pictures") {
            output.expect_success();
            assert!(fs::read(figure).unwrap().starts_with(magic_bytes));
        } else {
            let stderr = output.expect_error(2);
            assert_mentions(&stderr, &["--features pictures"]);
            assert!(!dir.path("study").exists());
        }
    }
}

#[test]
fn first_chart_of_varied_designs_has_them_all_under_the_policy_of_the_file() {
    let dir = TestDir::new(&site("hardened", 2));
    let options =
        "--vary s.lines=1,2 --vary load=0.5,1 --metric calls.made --replications 2 --set length=1h";
    dir.faxsim(&format!("compare office.toml {options} --x load --report f")).expect_success();
    let svg = fs::read_to_string(dir.path("f/charts/calls.made.svg")).unwrap();
    assert!(["s: 1\n", "s: 2\n", "hardened\n"].iter().all(|text| svg.contains(text)), "{svg}");
    assert!(svg.find("\nhardened\n") < svg.find("\nconventional\n"), "its panel is the first");
}
