//! The studies in `scenarios/mechanisms`, which show what each of the patent's mechanisms is worth.

mod figure;

use std::collections::BTreeMap;
use std::fs;

use self::figure::{Chart, Curve, Point};
use crate::support::{doc_figures, programs, repository};

/// A mechanism clearly helps if its confidence interval lies this far above that of the site without it.
const CLEAR_GAIN: f64 = 0.1;
/// A mechanism does not help if the mean gains less than this.
const NEGLIGIBLE_GAIN: f64 = 0.02;

struct Study {
    example: &'static str,
    title: &'static str,
    measure: &'static str,
    swept_key: &'static str,
    axis_title: &'static str,
    /// The column of `compare` that tells the curves apart.
    curve_column: &'static str,
    /// The values of that column without the mechanism and with it, and then those of further curves.
    curves: &'static [&'static str],
}

const DISK_SPACE: Study = Study {
    example: "disk-space",
    title: "Disk space",
    measure: "Incoming faxes not blocked",
    swept_key: "load",
    axis_title: "Load (1 is 30 faxes an hour)",
    curve_column: "policy",
    curves: &["conventional", "patent"],
};

const BUSY_LINES: Study = Study {
    example: "busy-lines",
    title: "Busy lines",
    measure: "Delivered within 5 min",
    axis_title: "Load on the lines",
    ..DISK_SPACE
};

const DEAD_MODEM: Study = Study {
    example: "dead-modem",
    title: "A dead modem",
    measure: "Delivered within 15 min",
    curves: &["conventional", "patent", "hardened"],
    ..BUSY_LINES
};

const OVERLOADED_RENDERING: Study = Study {
    example: "overloaded-rendering",
    title: "Overloaded rendering",
    axis_title: "Load on the renderers",
    ..BUSY_LINES
};

const MUTUAL_HELP: Study = Study {
    example: "mutual-help",
    title: "Mutual help",
    measure: "Delivered within 5 min",
    swept_key: "south-faxes.rate",
    axis_title: "Faxes an hour at the second server",
    curve_column: "north.own-lines",
    curves: &["2", "0"],
};

const PSTN_BYPASS: Study = Study {
    example: "pstn-bypass",
    title: "The PSTN as a bypass",
    measure: "Stored within 5 min",
    swept_key: "slow.other-traffic",
    axis_title: "Other traffic on a LAN of 64 kbit/s",
    curve_column: "slow.congested-below",
    curves: &["0", "14.4 kbit/s"],
};

type Row = BTreeMap<String, String>;

impl Study {
    fn path(&self) -> String {
        format!("scenarios/mechanisms/{}.toml", self.example)
    }

    /// Runs `compare` with `options`, and returns one curve for each of `self.curves`.
    fn run(&self, options: &[String]) -> Vec<Curve> {
        let mut command = programs::faxsim();
        command.args(["compare", &self.path(), "--format", "csv"]).args(options);
        let output = command.current_dir(repository()).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        let mut reader = csv::Reader::from_reader(output.stdout.as_slice());
        let mut rows: Vec<Row> = reader.deserialize().map(Result::unwrap).collect();
        // The account of an outage follows the study's own metric.
        let metric = rows[0]["metric"].clone();
        rows.retain(|row| row["metric"] == metric);
        let mut curves = Vec::new();
        for value in self.curves {
            let own_rows = rows.iter().filter(|row| row[self.curve_column] == *value);
            curves.push(own_rows.map(|row| self.point(row)).collect());
        }
        curves
    }

    /// Returns the share of faxes that were served well, so that higher is better in every study.
    fn point(&self, row: &Row) -> Point {
        let number = |column: &str| row[column].trim_end_matches(" /h").parse::<f64>().unwrap();
        let x = number(self.swept_key);
        let [low, mean, high] = ["mean_low", "mean", "mean_high"].map(number);
        if row["metric"] == "blocked" {
            return Point { x, low: 1.0 - high, mean: 1.0 - mean, high: 1.0 - low };
        }
        Point { x, low, mean, high }
    }

    /// Runs two points of the sweep.
    fn assert_pays(&self, helps_at: &str, does_not_help_at: &str) {
        let mut options = vec!["--replications=20".to_owned()];
        if self.curve_column != "policy" {
            options.push(format!("--vary={}={}", self.curve_column, self.curves.join(",")));
        }
        options.push(format!("--vary={}={helps_at},{does_not_help_at}", self.swept_key));
        let curves = self.run(&options);
        let without = &curves[0];
        let with = &curves[1];
        assert!(with[0].low - without[0].high > CLEAR_GAIN, "{helps_at}: {curves:?}");
        assert!(with[1].mean - without[1].mean < NEGLIGIBLE_GAIN, "{does_not_help_at}: {curves:?}");
    }
}

#[test]
fn takeover_for_disk_space_pays_until_all_disks_are_full() {
    DISK_SPACE.assert_pays("2", "6");
}

#[test]
fn takeover_for_busy_lines_pays_until_all_lines_are_overloaded() {
    BUSY_LINES.assert_pays("0.6", "2");
}

#[test]
fn takeover_for_a_dead_modem_pays_until_the_peers_are_overloaded() {
    DEAD_MODEM.assert_pays("0.2", "1.1");
}

#[test]
fn takeover_for_rendering_pays_once_a_renderer_is_overloaded() {
    OVERLOADED_RENDERING.assert_pays("0.7", "0.3");
}

#[test]
fn mutual_help_pays_once_the_second_server_is_busy() {
    MUTUAL_HELP.assert_pays("140 /h", "20 /h");
}

#[test]
fn pstn_pays_once_the_lan_is_slower_than_a_modem() {
    PSTN_BYPASS.assert_pays("0.92", "0.8");
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "makes thousands of runs"]
    fn published_worth_of_each_mechanism() {
        let studies =
            [DISK_SPACE, BUSY_LINES, DEAD_MODEM, OVERLOADED_RENDERING, MUTUAL_HELP, PSTN_BYPASS];
        let examples = fs::read_dir(repository().join("scenarios/mechanisms")).unwrap();
        assert_eq!(examples.count(), studies.len());
        let charts = studies.map(|study| Chart {
            title: study.title,
            measure: study.measure,
            axis_title: study.axis_title,
            curves: study.run(&[]),
        });
        doc_figures::check_image("docs/images/mechanisms.svg", figure::draw(&charts).as_bytes());
    }
}
