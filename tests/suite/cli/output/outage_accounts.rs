//! The account of an outage in the answers, tables, pages and traces of the commands.

use std::fs;
use std::path::Path;

use serde_json::Value as Json;
use tempfile::TempDir;

use super::{lines_naming, numbers};
use crate::support::folders::{Row, read_table};
use crate::support::programs::faxsim;

/// The main server fails five minutes after a batch.
const SITE: &str = "policy = 'hardened'\nstart = 'Mon 09:00'\nlength = '4 h'\nfailover = true\nfailover-time = '30 s'\n\
    [servers.main]\nlines = 4\n[servers.lab]\nlines = 4\n\
    [[traffic]]\nfrom = 'main'\nrate = '60 /h'\n[[traffic]]\nfrom = 'main'\nat = '09:55'\nbatch = 80\n\
    [[traffic]]\nfrom = 'remote'\nto = 'main'\nrate = '20 /h'\n\
    [[faults]]\npart = 'main'\nat = '10:00'\nrepair-after = '1 h'\n";

fn folder_with_site() -> TempDir {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("site.toml"), SITE).unwrap();
    folder
}

fn output(folder: &Path, command: &str) -> String {
    let output = faxsim().current_dir(folder).args(command.split(' ')).output().unwrap();
    assert!(
        matches!(output.status.code(), Some(0 | 1 | 5)),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the numbers in each line of `text`.
fn rows(text: &str) -> Vec<Vec<f64>> {
    text.lines().map(numbers).collect()
}

fn is_sent_by_peer(fax: &Row) -> bool {
    let is_member = !["", "others"].contains(&&*fax["outage_group"]);
    is_member && fax["direction"] == "outgoing" && fax["handled_by"] == "lab"
}

#[test]
fn screen_tables_and_page_of_a_run_tell_the_same_account() {
    let folder = folder_with_site();
    let text = output(folder.path(), "run site.toml --report out");
    for names in
        [&["main", "1 h", "Mon 10:00"][..], &["30 s"], &["`--set settings.hardened.copies=2`"]]
    {
        assert_eq!(lines_naming(&text, names).len(), 1, "{names:?}: {text}");
    }

    let [outage] = &read_table(&folder.path().join("out/data/outages.csv"))[..] else {
        panic!("one outage")
    };
    let faxes = read_table(&folder.path().join("out/data/faxes.csv"));
    let columns = ["part", "down_s", "up_s", "service_back_after_s"];
    assert_eq!(columns.map(|column| &outage[column]), ["main", "3600", "7200", "30"]);
    for (column, count) in [
        ("late", faxes.iter().filter(|fax| fax["late"] == "true").count()),
        ("sent_by_peers", faxes.iter().filter(|fax| is_sent_by_peer(fax)).count()),
    ] {
        assert_eq!(outage[column], count.to_string());
        assert!(rows(&text).contains(&vec![count as f64]), "{column}: {text}");
    }
    let text = output(folder.path(), "run site.toml --all --causes none");
    for group in ["waiting", "in_call", "during_outgoing"] {
        let count = faxes.iter().filter(|fax| fax["outage_group"] == group).count();
        assert_eq!(outage[group], count.to_string());
        // The row of a group starts with its faxes, the delivered ones and the others.
        let counts = [count as f64, count as f64, 0.0];
        assert!(rows(&text).iter().any(|row| row.starts_with(&counts)), "{group}: {text}");
    }
    let page = fs::read_to_string(folder.path().join("out/index.html")).unwrap();
    assert!(page.contains("href=\"film.html#3630\""), "the return of service links to its moment");
    let picture = fs::read_to_string(folder.path().join("out/charts/outage.svg")).unwrap();
    assert!(picture.contains(" 30 s<") && !picture.contains("href"));
}

#[test]
fn comparison_shows_the_means_of_the_accounts() {
    let folder = folder_with_site();
    let command = "compare site.toml --policy conventional,hardened --replications 3";
    let text = output(folder.path(), &format!("{command} --report out --all"));
    // Under both policies, service is back after the `failover-time`.
    assert!(rows(&text).contains(&vec![30.0, 30.0]), "{text}");

    let mut delayed = 0.0;
    for seed in 1..=3 {
        let json = output(
            folder.path(),
            &format!("run site.toml --policy conventional --seed {seed} --json --causes none"),
        );
        delayed += serde_json::from_str::<Json>(&json).unwrap()["metrics"]["outage.delayed"]
            .as_f64()
            .unwrap();
    }
    let mean_delayed = format!(" {:.0} ±", delayed / 3.0);
    assert!(text.contains(&mean_delayed), "{mean_delayed}: {text}");
    let accounts = read_table(&folder.path().join("out/data/outages.csv"));
    let noticers: Vec<_> =
        accounts.iter().map(|row| [&row["policy"], &row["noticed_by"]]).collect();
    assert_eq!(noticers, [["conventional", ""], ["hardened", "lab"]]);
    let picture = fs::read_to_string(folder.path().join("out/charts/outage.svg")).unwrap();
    assert!(picture.contains(">conventional<") && picture.contains(">hardened<"));

    let text = output(
        folder.path(),
        "failover site.toml --part main --at 10:00 --policy conventional,hardened --replications 3",
    );
    assert!(rows(&text).contains(&vec![30.0, 30.0]), "{text}");
}

#[test]
fn json_trace_has_every_line_of_the_event_log() {
    let folder = folder_with_site();
    for job in ["", " --job 100"] {
        let trace = output(folder.path(), &format!("trace site.toml --format json{job}"));
        let events: Vec<Json> =
            trace.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        let texts: Vec<_> = events.iter().filter_map(|event| event["text"].as_str()).collect();
        let story = output(folder.path(), &format!("trace site.toml --format story{job}"));
        assert!(story.lines().count() > 5);
        for line in story.lines() {
            let (_, sentence) = line.split_once(" s  ").unwrap();
            let is_summary =
                sentence.starts_with("Time spent") || sentence.starts_with("Peers call");
            // The log of all faxes ends with the run, while the trace follows them.
            assert!(
                is_summary || sentence.contains("still in flight") || texts.contains(&sentence),
                "{sentence}"
            );
        }
    }
}
