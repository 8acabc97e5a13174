//! The per-fax records and the load balance of a study, recounted from single runs.

use std::collections::BTreeMap;
use std::fs;

use crate::cli::TestDir;

const OFFICE: &str = include_str!("../../../../scenarios/office-1993.toml");
const STUDY: &str = "compare office.toml --policy conventional,hardened --vary load=1,2 --replications 3 --metric rejected,offered";

type Row = BTreeMap<String, String>;

fn read_rows(dir: &TestDir, name: &str) -> Vec<Row> {
    csv::Reader::from_path(dir.path(name)).unwrap().deserialize().map(Result::unwrap).collect()
}

#[test]
fn fax_records_add_up_to_the_metrics() {
    let dir = TestDir::new(OFFICE);
    dir.faxsim(&format!("{STUDY} --out study --fax-records faxes.csv")).expect_success();
    let (faxes, runs) = (read_rows(&dir, "faxes.csv"), read_rows(&dir, "study/runs.csv"));
    assert_eq!(runs.len(), 2 * 2 * 3 * 2);
    for run in runs {
        let is_of_run = |fax: &&Row| {
            ["variation", "policy", "replication", "load"].iter().all(|it| fax[*it] == run[*it])
        };
        let counted = faxes
            .iter()
            .filter(is_of_run)
            .filter(|it| run["metric"] == "offered" || it["outcome"] == "rejected");
        assert_eq!(counted.count().to_string(), run["value"], "{run:?}");
    }
    let first = fs::read(dir.path("faxes.csv")).unwrap();
    dir.faxsim(&format!("{STUDY} --jobs 1 --fax-records faxes.csv")).expect_success();
    assert!(first == fs::read(dir.path("faxes.csv")).unwrap());
    for refused in ["study/runs.csv", "office.toml", "other.csv --batches 2"] {
        dir.faxsim(&format!("{STUDY} --fax-records {refused}")).expect_error(2);
    }
    assert_eq!(dir.file_names(), [".faxes.csv.faxsim-hash", "faxes.csv", "office.toml", "study"]);
}

#[test]
fn load_balance_is_the_mean_of_single_runs() {
    let dir = TestDir::new(OFFICE);
    dir.faxsim(&format!("{STUDY} --report study")).expect_success();
    let (rows, page) = (
        read_rows(&dir, "study/load-balance.csv"),
        fs::read_to_string(dir.path("study/index.html")).unwrap(),
    );
    assert_eq!(rows.len(), 2 * 3);
    for row in rows {
        let [mut utilisation, mut faxes] = [0.0; 2];
        for seed in 1..=3 {
            let command = format!(
                "run office.toml --json --seed {seed} --policy {} --set {}",
                row["policy"], row["variation"]
            );
            let run = dir.faxsim(&command).json();
            let metric =
                |name: &str| run["metrics"][format!("{}.{name}", row["server"])].as_f64().unwrap();
            utilisation += metric("lines_busy.share") / 3.0;
            faxes += (metric("sent") + metric("received")) / 3.0;
        }
        assert!(
            (row["line_utilisation"].parse::<f64>().unwrap() - utilisation).abs() < 1e-5,
            "{row:?}"
        );
        assert!((row["faxes"].parse::<f64>().unwrap() - faxes).abs() < 1e-2, "{row:?}");
        assert!(page.contains(&format!("\n{faxes:.0} faxes")), "{row:?}");
    }
}

#[test]
fn server_stands_for_every_server() {
    let listed = TestDir::new(OFFICE)
        .faxsim("compare office.toml --list --metric SERVER.sent")
        .expect_success();
    assert!(listed.contains("server14.sent, server15.sent, server16.sent"), "{listed}");
}
