//! Exports a scenario as a self-contained text, without references to log files. Each log that the
//! scenario replays is inlined as CSV rows, one per fax. The rows identify senders and recipients
//! by the names of the scenario's terminals (client PCs) and facsimiles (remote fax machines).
//! Names and phone numbers that occur only in the logs are therefore not exported.

use std::fmt::Write as _;

use super::arrivals::LOG_ONLY_KEYS;
use super::error::SourceLocation;
use super::root::Scenario;
use super::traffic::{Arrivals, Direction, LogRow};
use super::tree::{Node, Table, Value};

/// Returns the scenario as TOML with its logs inlined. `root` is the scenario's tree, including the
/// values inferred from its logs.
pub(super) fn to_standalone_text(scenario: &Scenario, mut root: Table) -> String {
    for (table, traffic) in root.tables_mut("traffic").zip(&scenario.traffic) {
        let Arrivals::Log(replay) = &traffic.arrivals else { continue };
        let is_replaced =
            |key: &str| LOG_ONLY_KEYS.contains(&key) || ["documents", "xferfaxlog"].contains(&key);
        table.entries.retain(|entry| !is_replaced(&entry.key));
        let rows = Value::Text(format_rows(scenario, &replay.rows));
        table.set("log", Node { value: rows, location: SourceLocation::Default });
    }
    root.to_toml_file()
}

fn format_rows(scenario: &Scenario, rows: &[LogRow]) -> String {
    let mut text = "at,from,to,document,pages,duration\n".to_owned();
    for row in rows {
        let terminal = &scenario.terminals[row.terminal.index()].name;
        let facsimile = &scenario.facsimiles[row.facsimile.index()].name;
        let [from, to] = match row.direction {
            Direction::Outgoing => [terminal, facsimile],
            Direction::Incoming => [facsimile, terminal],
        };
        let document = &scenario.documents[row.document].name;
        let pages = row.pages.map_or_else(String::new, |pages| pages.to_string());
        let duration =
            row.call_time.map_or_else(String::new, |duration| duration.as_secs_f64().to_string());
        let at = row.at.since(crate::units::Time::ZERO);
        let _ = writeln!(text, "{at},{from},{to},{document},{pages},{duration}");
    }
    text
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use crate::scenario::{Arrivals, Overrides, load, parse};

    #[test]
    fn inlined_rows_replay_the_same_faxes_anonymously() {
        let loaded =
            load(Path::new("scenarios/replay/hylafax.toml"), &Overrides::default()).unwrap();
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
            assert_eq!(original.rows, reloaded.rows);
        }
        assert_eq!(
            (reloaded.length, reloaded.start),
            (loaded.scenario.length, loaded.scenario.start)
        );
    }
}
