//! Compares simulated calls over a lossy trunk with recorded ones, which were measured after the
//! model's constants were fixed. `tests/references/voip/README.md` describes the measurements.

mod study;

use std::collections::BTreeMap;

use faxsim::protocol::CallEnd;

use crate::simulation::server_behaviour::{metric, simulate};
use crate::support::size::first_if_quick;
use crate::support::{doc_figures, repository};

const CALLS_PER_CELL: u32 = 10_000;

type Row = BTreeMap<String, String>;

/// The results of the calls of one cell.
struct CellResult {
    failed_share: f64,
    /// From the answer to the hang-up.
    mean_seconds: f64,
    /// Among the faxes that were confirmed.
    damaged_share: f64,
}

fn validation_cells() -> Vec<Row> {
    let mut reader =
        csv::Reader::from_path(repository().join("tests/references/voip/validation.csv")).unwrap();
    reader.deserialize().map(Result::unwrap).collect()
}

fn measured(cell: &Row) -> CellResult {
    let number = |column: &str| cell[column].parse::<f64>().unwrap();
    CellResult {
        failed_share: number("failed") / number("calls"),
        mean_seconds: number("mean_s"),
        damaged_share: number("sent_but_damaged") / (number("calls") - number("failed")),
    }
}

/// Simulates one call for each of many faxes, inbound ones if `traffic` says so.
fn simulated(cell: &Row, traffic: &str) -> CellResult {
    let field = |column: &str| cell[column].as_str();
    let path = field("path");
    let loss = field("loss");
    let pages = field("pages");
    let bytes = field("page_bytes");
    let path_key = match path {
        "t38" => format!("redundancy = {}", field("redundancy")),
        _ => format!("concealment = '{}'", field("concealment")),
    };
    let burst_key = match field("burst_ms") {
        "0" => String::new(),
        burst => format!("loss-burst = '{burst} ms'"),
    };
    let modem = if field("rate") == "14400" { "14400 V.17" } else { "9600 V.29" };
    let coding = match field("ecm") {
        "1" => "ecm = true, coding = 'MMR'",
        _ => "ecm = false, coding = 'MR'",
    };
    // spandsp adds no delays to those of T.30.
    let text = format!(
        "policy = 'conventional'\nlength = '30 d'\n\
         servers.fax = {{ lines = 10, tries = 1, call-timing = 'minimal' }}\n\
         facsimiles.far = {{ lines = 10, modem = '{modem}', {coding} }}\n\
         pages.page = {{ raw = '500000 B', mh = '{bytes} B', mr = '{bytes} B', mmr = '{bytes} B' }}\n\
         documents.letter = {{ pages = ['page'], count = {pages}, resolution = 'fine' }}\n\
         [trunks.sip]\nchannels = 10\ntransport = '{path}'\npacket-loss = {loss}\n{path_key}\n{burst_key}\n\
         [[traffic]]\ninterval = '4 min'\nat-most = {CALLS_PER_CELL}\n{traffic}"
    );
    let (results, log) = simulate(&text, &[]);
    assert_eq!(log.calls.len(), CALLS_PER_CELL as usize);
    let calls = f64::from(CALLS_PER_CELL);
    let failed = log.calls.iter().filter(|(call, _)| call.end != CallEnd::Complete).count() as f64;
    let lengths =
        log.calls.iter().map(|(call, end)| end.since(call.answered.unwrap()).as_secs_f64());
    CellResult {
        failed_share: failed / calls,
        mean_seconds: lengths.sum::<f64>() / calls,
        damaged_share: metric(&results, "damaged") / (calls - failed),
    }
}

/// The absolute errors of a quantity in the cells.
#[derive(Default)]
struct Errors(Vec<f64>);

impl Errors {
    fn mean(&self) -> f64 {
        self.0.iter().sum::<f64>() / self.0.len() as f64
    }

    fn worst(&self) -> f64 {
        self.0.iter().copied().fold(0.0, f64::max)
    }
}

/// Returns the errors of the failed share in points, of the mean duration in percent, and of the
/// damaged share in points.
fn errors(traffic: &str) -> [Errors; 3] {
    let [mut failed, mut duration, mut damaged] = <[Errors; 3]>::default();
    for cell in validation_cells() {
        let measured = measured(&cell);
        let simulated = simulated(&cell, traffic);
        assert!((0.1..=0.9).contains(&measured.failed_share), "{cell:?}");
        failed.0.push(100.0 * (simulated.failed_share - measured.failed_share).abs());
        duration.0.push(100.0 * (simulated.mean_seconds / measured.mean_seconds - 1.0).abs());
        if cell["ecm"] == "0" {
            damaged.0.push(100.0 * (simulated.damaged_share - measured.damaged_share).abs());
        } else {
            assert!(
                simulated.damaged_share <= 0.0,
                "error correction lets no damaged page through"
            );
        }
    }
    [failed, duration, damaged]
}

#[test]
fn simulated_calls_match_the_validation_cells_in_both_directions() {
    for traffic in first_if_quick(1, ["", "from = 'far'\nredials = 0"]) {
        let [failed, duration, damaged] = errors(traffic);
        assert!(failed.0.len() >= 20);
        assert!(failed.mean() <= 6.0, "failed calls are off by {} points", failed.mean());
        assert!(duration.mean() <= 10.0, "call times are off by {} %", duration.mean());
        assert!(damaged.mean() <= 4.0, "damaged faxes are off by {} points", damaged.mean());
    }
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "checks the docs"]
    fn published_errors_of_the_loss_model() {
        let [failed, duration, damaged] = errors("");
        let row = |name: &str, errors: &Errors, unit: &str| {
            let cells = errors.0.len();
            let mean = errors.mean();
            let worst = errors.worst();
            format!("| {name} | {cells} | {mean:.1} {unit} | {worst:.0} {unit} |\n")
        };
        let table = [
            "| Quantity | Cells | Mean error | Worst |\n|---|--:|--:|--:|\n".to_owned(),
            row("Share of failed calls", &failed, "points"),
            row("Mean call time", &duration, "%"),
            row("Share of damaged faxes, without error correction", &damaged, "points"),
        ];
        doc_figures::check_section("docs/accuracy.md", "loss-validation", &table.concat());
    }
}
