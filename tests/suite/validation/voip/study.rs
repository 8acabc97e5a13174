//! The plot and the table of the packet loss study in `reports/packet-loss.md`.

use std::fmt::Write as _;

use assert_cmd::Command;
use plotters::prelude::*;

use super::Row;
use crate::support::{doc_figures, programs};

const STUDY: &str = "scenarios/study/packet-loss.toml";

/// The label, transport, redundancy and colour of each kind of trunk. The curve of T.38 with
/// redundancy lies on that of the PRI.
const TRUNKS: [(&str, &str, &str, RGBColor); 4] = [
    ("PRI", "circuit", "0", RGBColor(0xb0, 0xb6, 0xbd)),
    ("T.38, redundancy 2", "t38", "2", RGBColor(0x00, 0x72, 0xb2)),
    ("T.38, no redundancy", "t38", "0", RGBColor(0xe6, 0x9f, 0x00)),
    ("G.711", "g711", "0", RGBColor(0xd5, 0x5e, 0x00)),
];

/// The metric, title and axis limit of each panel.
const PANELS: [(&str, &str, f64); 2] = [
    ("sip.channels_busy.mean", "Busy channels, mean over the day", 8.0),
    ("outgoing.failed", "Failed outgoing faxes, of 1,600", 1_200.0),
];

fn run_study() -> Vec<Row> {
    let folder = tempfile::tempdir().unwrap();
    let mut faxsim = Command::from_std(programs::faxsim());
    faxsim.args(["compare", STUDY, "--out"]).arg(folder.path()).assert().success();
    let mut reader = csv::Reader::from_path(folder.path().join("data/summary.csv")).unwrap();
    reader.deserialize().map(Result::unwrap).collect()
}

/// Returns the mean of `metric` against the loss in percent.
fn curve(rows: &[Row], metric: &str, transport: &str, redundancy: &str) -> Vec<(f64, f64)> {
    let is_selected = |row: &&Row| {
        [&row["metric"], &row["sip.transport"], &row["sip.redundancy"]]
            == [metric, transport, redundancy]
    };
    let number = |row: &Row, column: &str| row[column].parse::<f64>().unwrap();
    let rows = rows.iter().filter(is_selected);
    rows.map(|row| (100.0 * number(row, "sip.packet-loss"), number(row, "mean"))).collect()
}

fn draw(rows: &[Row]) -> String {
    let mut svg = String::new();
    let root = SVGBackend::with_string(&mut svg, (840, 360)).into_drawing_area();
    root.fill(&WHITE).unwrap();
    for (area, (metric, title, limit)) in root.split_evenly((1, 2)).iter().zip(PANELS) {
        let mut builder = ChartBuilder::on(area);
        builder
            .caption(title, ("sans-serif", 18))
            .margin(14)
            .x_label_area_size(42)
            .y_label_area_size(42);
        let mut chart = builder.build_cartesian_2d(0.0..2.0, 0.0..limit).unwrap();
        let mut mesh = chart.configure_mesh();
        mesh.x_labels(5).y_labels(7).max_light_lines(0).label_style(("sans-serif", 15));
        mesh.y_label_formatter(&|value| format!("{value:.0}"))
            .x_desc("Packet loss (%)")
            .draw()
            .unwrap();
        for (label, transport, redundancy, colour) in TRUNKS {
            let style = colour.stroke_width(if transport == "circuit" { 7 } else { 2 });
            let series = LineSeries::new(curve(rows, metric, transport, redundancy), style);
            let sample = move |(x, y)| PathElement::new([(x, y), (x + 20, y)], style);
            chart.draw_series(series).unwrap().label(label).legend(sample);
        }
        if metric == PANELS[1].0 {
            let mut legend = chart.configure_series_labels();
            legend.position(SeriesLabelPosition::UpperLeft).background_style(WHITE);
            legend.label_font(("sans-serif", 15)).draw().unwrap();
        }
    }
    root.present().unwrap();
    drop(root);
    svg
}

/// Returns the lines that block under 1 % of the callers, with the options `set`.
fn lines_needed(set: &[String; 2]) -> String {
    let mut faxsim = Command::from_std(programs::faxsim());
    faxsim.args(["plan", STUDY, "--choose", "fax.lines=10..40"]);
    faxsim.args(["--target", "calls.incoming.busy.busiest_hour < 1 %"]);
    let output = faxsim.args(["--set", &set[0], "--set", &set[1]]).output().unwrap();
    let answer = String::from_utf8(output.stdout).unwrap();
    let design = answer.lines().find_map(|line| line.strip_prefix("fax.lines = "));
    let lines = design.and_then(|rest| rest.split(' ').next());
    lines.unwrap_or_else(|| panic!("{answer}")).to_owned()
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "checks the docs"]
    fn published_study_of_packet_loss() {
        let rows = run_study();
        doc_figures::check_image("docs/images/packet-loss.svg", draw(&rows).as_bytes());
        let mut table = String::from(
            "| Trunk, at 1 % loss | Lines for 1 % blocking | Failed outgoing faxes a day |\n|---|--:|--:|\n",
        );
        for (label, transport, redundancy, _) in TRUNKS {
            let answer = lines_needed(&[
                format!("sip.transport={transport}"),
                format!("sip.redundancy={redundancy}"),
            ]);
            let failed = curve(&rows, PANELS[1].0, transport, redundancy);
            let (_, failed) = failed.iter().find(|(loss, _)| (loss - 1.0).abs() < 1e-9).unwrap();
            writeln!(table, "| {label} | {answer} | {failed:.0} |").unwrap();
        }
        doc_figures::check_section("reports/packet-loss.md", "packet-loss", &table);
    }
}
