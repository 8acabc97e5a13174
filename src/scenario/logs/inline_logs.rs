//! Exports a scenario as a self-contained text, without references to log files. Each log that the
//! scenario replays is inlined as CSV rows, one per fax. The rows identify senders and recipients
//! by the names of the scenario's clients and facsimiles (remote fax machines).
//! Names and phone numbers that occur only in the logs are therefore not exported.

use std::fmt::Write as _;

use super::fax_table::CALLS_COLUMN;
use super::logged_calls::CallsByRow;
use crate::scenario::sections::arrivals::LOG_ONLY_KEYS;
use crate::scenario::sections::root::Scenario;
use crate::scenario::sections::traffic::{Arrivals, Direction, LogRow};
use crate::scenario::syntax::error::SourceLocation;
use crate::scenario::syntax::tree::{Node, Table, Value};

/// Returns the scenario as TOML with its logs inlined. `root` is the scenario's tree, including the
/// values inferred from its logs.
pub(in crate::scenario) fn to_standalone_text(scenario: &Scenario, mut root: Table) -> String {
    for (table, traffic) in root.tables_mut("traffic").zip(&scenario.traffic) {
        let Arrivals::Log(replay) = &traffic.arrivals else { continue };
        let is_replaced = |key: &str| LOG_ONLY_KEYS.contains(&key) || key == "documents";
        table.entries.retain(|entry| !is_replaced(&entry.key));
        let rows = Value::Text(format_rows(scenario, &replay.rows, &traffic.logged_calls()));
        table.set("log", Node { value: rows, location: SourceLocation::Default });
    }
    // The rows do not show that a log had no submission times, so state its caveats outright.
    let node = |value| Node { value, location: SourceLocation::Default };
    let caveats: Vec<_> =
        scenario.record_caveats().into_iter().map(|it| node(Value::Text(it))).collect();
    if !caveats.is_empty() {
        root.set("fit-warnings", node(Value::List(caveats)));
    }
    root.to_toml_file()
}

fn format_rows(scenario: &Scenario, rows: &[LogRow], calls: &CallsByRow) -> String {
    let mut text = "at,from,to,document,pages,duration".to_owned();
    if !calls.is_empty() {
        let _ = write!(text, ",{CALLS_COLUMN}");
    }
    text.push('\n');
    for (index, row) in rows.iter().enumerate() {
        let calls = calls.get(&index);
        let client = &scenario.clients[row.client.index()].name;
        let facsimile = &scenario.facsimiles[row.facsimile.index()].name;
        let [from, to] = match row.direction {
            Direction::Outgoing => [client, facsimile],
            Direction::Incoming => [facsimile, client],
        };
        let document = &scenario.documents[row.document].name;
        let pages = row.pages.map_or_else(String::new, |pages| pages.to_string());
        let duration = calls
            .and_then(|it| it.call_time)
            .or(row.call_time)
            .map_or_else(String::new, |duration| duration.as_secs_f64().to_string());
        let at = row.at.since(crate::base::units::Time::ZERO);
        let calls = calls.map_or_default(|calls| format!(",{calls}"));
        let _ = writeln!(text, "{at},{from},{to},{document},{pages},{duration}{calls}");
    }
    text
}

#[cfg(test)]
mod tests {
    use crate::scenario::sections::traffic::{LogRow, Replay};
    use crate::scenario::{Arrivals, Overrides, load, parse};
    use crate::tests::repository;

    #[test]
    fn inlined_rows_keep_failed_and_shared_calls() {
        for log in [
            "references/hylafax/calibration/b-same/xferfaxlog",
            "references/hylafax/calibration/c-cut/xferfaxlog",
            "fixtures/xferfaxlogs/b-same.remote.xferfaxlog",
            "fixtures/xferfaxlogs/c-fates-x5.xferfaxlog",
        ] {
            let text = format!("[servers.fax]\n[[traffic]]\nlog = '{log}'");
            let path = repository().join("tests/a.toml").display().to_string();
            let load = |text: &str| parse(&path, text, &Overrides::default());
            let original = load(&text).unwrap();
            let reloaded = load(&original.text_with_inline_logs()).unwrap();
            let [original, reloaded] = [original, reloaded].map(|loaded| {
                let scenario = loaded.scenario;
                let Arrivals::Log(replay) = &scenario.traffic[0].arrivals else { panic!("a log") };
                let mut calls = (*scenario.traffic[0].logged_calls()).clone();
                for (row, calls) in calls.iter_mut() {
                    calls.call_time = calls.call_time.or(replay.rows[*row].call_time);
                }
                (calls, scenario.caveats())
            });
            assert!(!original.0.is_empty() && original == reloaded, "{original:?} {reloaded:?}");
        }
    }

    #[test]
    fn rows_that_cannot_share_a_call_are_rejected() {
        for (first, second) in [("with:2", ""), ("with:1", ""), ("", "after:3"), ("", "busy:x:0")] {
            let rows = format!(
                "at,from,to,document,faxsim-calls\n0 s,fax,pc,letter,{first}\n9 s,fax,pc,letter,{second}\n"
            );
            let text = format!(
                "[servers.s]\n[clients.pc]\n[facsimiles.fax]\n[documents.letter]\npages = ['itu1']\n\
                 [[traffic]]\nlog = '''\n{rows}'''"
            );
            let error = parse("a.toml", &text, &Overrides::default()).unwrap_err().to_string();
            assert!(error.contains("inline log:") && error.contains("call"), "{error}");
        }
    }

    /// Returns the rows of `replay`, each with the call time that a run uses. A dropped incoming call has
    /// that time in the details of a log, but in the row of a table.
    fn rows_with_call_times(replay: &Replay) -> Vec<LogRow> {
        let mut rows = replay.rows.clone();
        for (index, calls) in replay.details.calls.iter() {
            rows[*index].call_time = calls.call_time.or(rows[*index].call_time);
        }
        rows
    }

    #[test]
    fn inlined_rows_replay_the_same_faxes_anonymously() {
        let path = repository().join("scenarios/replay/hylafax.toml");
        let loaded = load(&path, &Overrides::default()).unwrap();
        let text = loaded.text_with_inline_logs();
        // Fragments of the log's phone numbers, user names, modem names and file name.
        for secret in ["555", "anna", "bert", "dora", "tty", ".xferfaxlog"] {
            assert!(!text.contains(secret), "{secret}: {text}");
        }
        let reloaded = parse("a.toml", &text, &Overrides::default()).unwrap().scenario;
        for (original, reloaded) in loaded.scenario.traffic.iter().zip(&reloaded.traffic) {
            let (Arrivals::Log(original), Arrivals::Log(reloaded)) =
                (&original.arrivals, &reloaded.arrivals)
            else {
                panic!("expected replayed traffic in both scenarios")
            };
            assert_eq!(rows_with_call_times(original), rows_with_call_times(reloaded));
        }
        assert_eq!(
            (reloaded.length, reloaded.start),
            (loaded.scenario.length, loaded.scenario.start)
        );
    }
}
