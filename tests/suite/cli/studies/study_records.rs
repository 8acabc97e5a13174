//! The per-fax records and the load balance of a study, recounted from single runs.

use std::collections::BTreeMap;
use std::fs;

use crate::cli::TestDir;
use crate::support::size::quick_or_full;

const OFFICE: &str = include_str!("../../../../scenarios/office-1993.toml");
const LENGTH_S: f64 = 36_000.0;
const STUDY: &str = "compare office.toml --policy conventional,hardened --vary load=1,2 --replications 2 --metric rejected,offered";

type Row = BTreeMap<String, String>;

fn read_rows(dir: &TestDir, name: &str) -> Vec<Row> {
    csv::Reader::from_path(dir.path(name)).unwrap().deserialize().map(Result::unwrap).collect()
}

#[test]
fn fax_records_add_up_to_the_metrics() {
    let dir = TestDir::new(OFFICE);
    assert_eq!(dir.faxsim(&format!("{STUDY} --out study --fax-records faxes.csv")).code, 0);
    let faxes = read_rows(&dir, "faxes.csv");
    let runs = read_rows(&dir, "study/data/runs.csv");
    assert_eq!(runs.len(), 2 * 2 * 2 * 2);
    assert!(runs.iter().any(|run| run["metric"] == "rejected" && run["value"] != "0"));
    for run in runs {
        let is_of_run =
            |fax: &&Row| ["load", "policy", "seed"].iter().all(|it| fax[*it] == run[*it]);
        let counted = faxes
            .iter()
            .filter(is_of_run)
            .filter(|it| run["metric"] == "offered" || it["outcome"] == "rejected");
        assert_eq!(counted.count().to_string(), run["value"], "{run:?}");
    }
    let first = fs::read(dir.path("faxes.csv")).unwrap();
    assert_eq!(dir.faxsim(&format!("{STUDY} --jobs 1 --fax-records faxes.csv")).code, 0);
    assert!(first == fs::read(dir.path("faxes.csv")).unwrap());
    for refused in ["study/data/runs.csv", "office.toml", "other.csv --batches 2"] {
        dir.faxsim(&format!("{STUDY} --fax-records {refused}")).expect_error(2);
    }
    assert_eq!(dir.file_names(), [".faxes.csv.faxsim-hash", "faxes.csv", "office.toml", "study"]);
}

#[test]
fn load_of_each_server_is_that_of_a_single_run() {
    let dir = TestDir::new(OFFICE);
    assert_eq!(dir.faxsim(&format!("{STUDY} --out study")).code, 0);
    let rows = read_rows(&dir, "study/data/servers.csv");
    assert_eq!(rows.len(), 2 * 2 * 2 * 3);
    for servers in rows.chunks(3).step_by(quick_or_full(7, 1)) {
        let [load, policy, seed] = ["load", "policy", "seed"].map(|column| &servers[0][column]);
        let options = format!("--seed {seed} --policy {policy} --set load={load} --causes none");
        dir.faxsim(&format!("run office.toml {options} --out run")).expect_success();
        let faxes = read_rows(&dir, "run/data/faxes.csv");
        for (in_study, in_run) in servers.iter().zip(read_rows(&dir, "run/data/servers.csv")) {
            assert!(
                in_run.iter().all(|(column, value)| in_study[column] == *value),
                "{in_study:?}
{in_run:?}"
            );
            let sent = faxes.iter().filter(|fax| {
                fax["direction"] == "outgoing"
                    && fax["outcome"] == "delivered"
                    && fax["handled_by"] == in_run["server"]
                    && fax["finished_s"].parse::<f64>().unwrap() <= LENGTH_S
            });
            let for_peers = sent.clone().filter(|fax| fax["handled_by"] != fax["home_server"]);
            assert_eq!(sent.count().to_string(), in_run["sent"], "{options}");
            assert_eq!(for_peers.count().to_string(), in_run["sent_for_peers"], "{options}");
        }
    }
    assert!(rows.iter().any(|row| row["sent_for_peers"] != "0"));
}

#[test]
fn server_stands_for_every_server() {
    let listed = TestDir::new(OFFICE)
        .faxsim("compare office.toml --list --metric SERVER.sent")
        .expect_success();
    assert!(listed.contains("server14.sent, server15.sent, server16.sent"), "{listed}");
}
