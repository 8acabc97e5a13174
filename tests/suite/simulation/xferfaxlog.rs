//! The HylaFAX activity log (xferfaxlog) that a run writes has the expected format. Using that log
//! as a scenario's traffic generates the same faxes again.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use faxsim::internals::scenario::{Arrivals, Direction, LogRow};
use faxsim::protocol::Node;
use faxsim::scenario;
use faxsim::scenario::Overrides;

use crate::support::programs;

/// Two servers with few lines, and remote numbers that are sometimes busy or do not answer.
/// [`TRAFFIC`] adds faxes in both directions and a server crash.
const NETWORK: &str = r#"
equipment = "1993"
policy = "hardened"
length = "3 h"
[lans.lan11]
[servers.server14]
lan = "lan11"
dials = 1
[servers.server15]
lan = "lan11"
lines = 2
[clients.pc52]
lan = "lan11"
server = ["server14", "server15"]
[clients.pc53]
lan = "lan11"
server = ["server15", "server14"]
[facsimiles.fax57]
lines = 4
busy = 0.2
no-answer = 0.1
[facsimiles.fax58]
lines = 4
modem = "14400 V.17"
ecm = true
coding = "MMR"
[documents.letter]
pages = ["itu1", "itu4", "itu8"]
count = { uniform = [1, 6] }
resolution = "fine"
"#;

const TRAFFIC: &str = r#"
[[traffic]]
name = "out"
from = ["pc52", "pc53"]
to = ["fax57", "fax58"]
documents = "letter"
rate = "20 /h"
[[traffic]]
name = "in"
from = ["fax57", "fax58"]
to = ["pc52", "pc53"]
documents = "letter"
rate = "10 /h"
[[faults]]
part = "server15"
at = "1 h"
repair-after = "5 min"
"#;

/// Traffic that replays the log written by an earlier run.
const REPLAY: &str = "[[traffic]]\nlog = \"out/data/xferfaxlog\"\ndocuments = \"letter\"\n";

/// A fax: whether it is outgoing, its client, its facsimile (the remote fax
/// machine), and its page count.
type Fax = (bool, String, String, u32);

fn run(dir: &Path, scenario: &str, out: &str) {
    let mut command = programs::faxsim();
    let output = command.args(["run", scenario, "--out", out]).current_dir(dir).output();
    let output = output.expect("faxsim runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

/// Splits a log into rows of unquoted fields. The tests use these indices:
///
/// | index | field |
/// |---|---|
/// | 0 | date and time |
/// | 1 | `SEND` or `RECV` |
/// | 2 | call number |
/// | 3 | server and line |
/// | 4 | job ID, or the name of the received file |
/// | 6 | sending client, or `fax` for an incoming call |
/// | 7 | destination |
/// | 8 | station ID of the remote facsimile |
/// | 9 | packed session parameters |
/// | 10 | pages |
/// | 11 | total duration |
/// | 12 | connection time |
/// | 13 | failure reason, empty on success |
/// | 18 | T.30 DCS frame |
fn parse_rows(text: &str) -> Vec<Vec<&str>> {
    text.lines().map(|line| line.split('\t').map(|it| it.trim_matches('"')).collect()).collect()
}

#[test]
fn replaying_a_written_log_generates_the_same_faxes() {
    let dir = tempfile::tempdir().expect("a temporary folder can be created");
    let write = |file_name: &str, text: String| {
        fs::write(dir.path().join(file_name), text).expect("the file can be written");
    };
    write("office.toml", format!("{NETWORK}{TRAFFIC}"));
    write("replay.toml", format!("{NETWORK}{REPLAY}"));
    run(dir.path(), "office.toml", "out");
    let text =
        fs::read_to_string(dir.path().join("out/data/xferfaxlog")).expect("the run wrote a log");
    let written_rows = parse_rows(&text);

    // Reconstruct each fax that appears in the log. The page counts come from `faxes.csv`, which
    // lists all finished jobs with the ID in column 0 and the pages in column 4.
    let jobs = fs::read_to_string(dir.path().join("out/data/faxes.csv"))
        .expect("the run wrote `faxes.csv`");
    let pages_by_job: BTreeMap<_, _> = jobs
        .lines()
        .skip(1)
        .map(|line| {
            let cells: Vec<_> = line.split(',').collect();
            (cells[0].parse::<u32>().unwrap(), cells[4].parse::<u32>().unwrap())
        })
        .collect();
    let mut logged_faxes: BTreeMap<u32, Fax> = BTreeMap::new();
    let mut succeeded_by_job = BTreeMap::new();
    let mut logged_pages = BTreeMap::new();
    for row in &written_rows {
        let is_outgoing = row[1] == "SEND";
        let digits: String = row[4].chars().filter(char::is_ascii_digit).collect();
        let job: u32 = digits.parse().unwrap();
        let (client, facsimile) = if is_outgoing { (row[6], row[7]) } else { (row[7], row[8]) };
        let fax = (is_outgoing, client.to_owned(), facsimile.to_owned(), pages_by_job[&job]);
        logged_faxes.insert(job, fax);
        *succeeded_by_job.entry(job).or_insert(false) |= row[13].is_empty();
        *logged_pages.entry(job).or_insert(0) += row[10].parse::<u32>().unwrap();
    }
    assert!(written_rows.len() > logged_faxes.len(), "some jobs took several calls");
    // The log must include a job that never succeeded, and an incoming one.
    assert!(
        succeeded_by_job.values().any(|succeeded| !succeeded)
            && logged_faxes.values().any(|it| !it.0)
    );

    let path = dir.path().join("replay.toml");
    let loaded =
        scenario::load(&path, &Overrides::default()).unwrap_or_else(|error| panic!("{error}"));
    let Arrivals::Log(replay) = &loaded.scenario.traffic[0].arrivals else {
        panic!("the traffic comes from a log")
    };
    let to_fax = |row: &LogRow| {
        let client = loaded.scenario.clients[row.client.index()].name.clone();
        let facsimile = loaded.scenario.name_of(Node::Facsimile(row.facsimile)).to_owned();
        (row.direction == Direction::Outgoing, client, facsimile, row.pages.unwrap_or(0))
    };
    let mut replayed: Vec<_> = replay.rows.iter().map(to_fax).collect();
    // Of a job that never succeeded, the log has only the pages that were confirmed.
    let as_logged = |(job, fax): (&u32, &Fax)| {
        let (is_outgoing, client, facsimile, pages) = fax.clone();
        assert!(succeeded_by_job[job] || logged_pages[job] < pages, "{job}");
        let pages = if succeeded_by_job[job] { pages } else { logged_pages[job] };
        (is_outgoing, client, facsimile, pages)
    };
    let mut expected: Vec<_> = logged_faxes.iter().map(as_logged).collect();
    replayed.sort();
    expected.sort();
    assert_eq!(replayed, expected);
    assert!(replay.rows.is_sorted_by_key(|row| row.at));

    // The replayed run's log starts at the same date and time.
    run(dir.path(), "replay.toml", "again");
    let rewritten =
        fs::read_to_string(dir.path().join("again/data/xferfaxlog")).expect("the run wrote a log");
    let earliest_date = |text: &str| parse_rows(text).iter().map(|row| row[0].to_owned()).min();
    assert_eq!(earliest_date(&rewritten), earliest_date(&text));
}

/// Checks the format that `xferfaxstats` and other scripts parse: 19 fields, durations, and packed
/// session parameters.
#[test]
fn written_log_has_hylafax_format() {
    let dir = tempfile::tempdir().expect("a temporary folder can be created");
    fs::write(dir.path().join("office.toml"), format!("{NETWORK}{TRAFFIC}"))
        .expect("the file can be written");
    run(dir.path(), "office.toml", "out");
    let text =
        fs::read_to_string(dir.path().join("out/data/xferfaxlog")).expect("the run wrote a log");
    let rows = parse_rows(&text);
    assert!(rows.iter().all(|row| row.len() == 19), "{text}");
    for (number, row) in (1..).zip(&rows) {
        assert!(row[0].starts_with("01/01/01 0"), "{row:?}");
        assert_eq!(row[2], format!("{number:09}"));
        assert!(row[3].starts_with("server14.line1") || row[3].starts_with("server15.line"));
    }
    let reasons: Vec<_> = rows.iter().map(|row| row[13]).collect();
    for reason in ["", "Busy signal detected", "No answer from remote"] {
        assert!(reasons.contains(&reason), "{reasons:?}");
    }
    // For calls that connected, the session parameters and the DCS frame encode the negotiated
    // mode. With `fax57` that is V.29 at 9,600 bit/s, MH and fine resolution. With `fax58` it is
    // the fastest mode that both ends support.
    for row in rows.iter().filter(|row| row[12] != "0:00:00") {
        match row[if row[1] == "SEND" { 7 } else { 8 }] {
            "fax57" => assert_eq!((row[9], row[18]), ("2097177", "00 62 0E"), "{row:?}"),
            _ => assert_eq!((row[9], row[18]), ("2211881", "00 46 0F 22"), "{row:?}"),
        }
    }
    let busy_row = rows
        .iter()
        .find(|row| row[13] == "Busy signal detected")
        .expect("some call gets a busy signal");
    // A call that gets a busy signal has no station ID, session parameters, pages, connection time
    // or DCS frame.
    assert_eq!(
        (busy_row[8], busy_row[9], busy_row[10], busy_row[12], busy_row[18]),
        ("", "0", "0", "0:00:00", "")
    );
    assert_eq!(busy_row[11], "0:00:04", "from off-hook to the tone");
    assert!(rows.iter().filter(|row| row[1] == "RECV").all(|row| row[6] == "fax"));
}

/// As in HylaFAX, a dropped call has the pages that were confirmed, and its retry has the rest.
#[test]
fn pages_of_all_attempts_add_up_to_the_fax() {
    let dir = tempfile::tempdir().expect("a temporary folder can be created");
    let scenario = "length = '8 h'\n[servers.fax]\nlines = 4\ntries = 100\ndials = 100\n\
                    [facsimiles.far]\nlines = 9\nfails-in-page = 0.2\n[documents.letter]\n\
                    pages = ['itu1']\ncount = 6\n[[traffic]]\nrate = '30 /h'\nat-most = 40\n";
    fs::write(dir.path().join("office.toml"), scenario).expect("the file can be written");
    run(dir.path(), "office.toml", "out");
    let text =
        fs::read_to_string(dir.path().join("out/data/xferfaxlog")).expect("the run wrote a log");
    let rows = parse_rows(&text);
    assert!(rows.iter().any(|row| !row[13].is_empty() && row[10] != "0"), "{text}");
    let mut pages_by_job = BTreeMap::new();
    for row in &rows {
        *pages_by_job.entry(row[4]).or_insert(0) += row[10].parse::<u32>().unwrap();
    }
    assert_eq!(pages_by_job.into_values().collect::<Vec<_>>(), [6; 40]);
}
