//! Scenarios. Up to model revision 9, they had other defaults, the key `xferfaxlog` had its own call times, a log
//! without years got a year up to 2026, and `hardened` had the setting `ask-in-turn`.
//!
//! The earlier defaults apply only where stored runs belong to a scenario: in a study, a live run or a log
//! of the fuzzer.

use std::ops::RangeInclusive;

use crate::migrate::words::{KEYS, LOG_KEY};
use crate::scenario::Scenario;
use crate::scenario::logs::cache::{LogCache, SharedLogs, TrafficLog};
use crate::scenario::sections::deadline::DEFAULT_EXPIRY;
use crate::scenario::sections::defaults::apply_preset;
use crate::scenario::sections::working_day::has_daily_rate;
use crate::scenario::syntax::error::{ScenarioSource, SourceLocation};
use crate::scenario::syntax::spelling::has_older_word;
use crate::scenario::syntax::tree::{Node, Table, Value};

/// From this revision on, the defaults are those of a real site.
const REAL_SITE_REVISION: u32 = 10;

const EARLIER_SITE: [(&str, &str); 4] = [
    ("equipment", r#""1993""#),
    ("policy", r#""patent""#),
    ("length", r#""1 d""#),
    ("protect-callers", "false"),
];
/// A declared `remote` had the defaults of any other remote fax machine.
const EARLIER_REMOTE: [(&str, &str); 4] =
    [("modem", r#""9600 V.29""#), ("ecm", "false"), ("coding", r#""MH""#), ("lines", "1")];

/// A log whose dates had no year got one of these.
const EARLIER_LOG_YEARS: RangeInclusive<i32> = 1998..=2026;

const REMOVED_KEY: &str = "ask-in-turn";
const REMOVED_PATH: &str = "settings.hardened.ask-in-turn";

pub(crate) const REMOVED_SETTING_NOTE: &str = "`ask-in-turn` is ignored, because queued faxes now \
    always take turns to ask the peers; remove it";

/// States the defaults of a model `revision` in `root`, which has its overrides and its default parts.
pub(crate) fn state_defaults(root: &mut Table, revision: Option<u32>) {
    if revision >= Some(REAL_SITE_REVISION) {
        return;
    }
    apply_preset(root, &EARLIER_SITE, &SourceLocation::Default);
    if let Some(remote) = unmerge(root, "facsimiles", "remote") {
        apply_preset(remote, &EARLIER_REMOTE, &SourceLocation::Default);
        if remote.get("modem").is_some_and(|modem| modem.to_toml().contains("V.17")) {
            apply_preset(remote, &[("v34-share", "0")], &SourceLocation::Default);
        }
    }
    unmerge(root, "documents", "letter");
    for source in root.tables_mut("traffic") {
        spread_daily_rate_evenly(source);
    }
}

/// States in `root` the year that a model `revision` assumed for each log whose dates have none.
pub(in crate::scenario) fn state_log_years(
    root: &mut Table,
    shared_logs: &SharedLogs,
    source: &ScenarioSource,
    revision: Option<u32>,
) {
    if revision >= Some(REAL_SITE_REVISION) {
        return;
    }
    // A separate cache keeps the note about the placeholder year out of the scenario's notes.
    let logs = LogCache::new(shared_logs);
    for traffic in root.tables_mut("traffic") {
        if let Ok(Some((TrafficLog::Calls(log), _))) = logs.load_for(traffic, source)
            && let Some(days) = &log.reading.placeholder_days
            && let Some(year) = days.quietest_year(EARLIER_LOG_YEARS)
        {
            apply_preset(traffic, &[("year", &year.to_string())], &SourceLocation::Default);
        }
    }
}

/// States the call times of a model `revision` in `root`. Under the key `xferfaxlog`, they were computed from the
/// pages, unless the log had submission times.
pub(in crate::scenario) fn state_call_times(
    root: &mut Table,
    logs: &LogCache,
    source: &ScenarioSource,
    revision: Option<u32>,
) {
    if revision >= Some(REAL_SITE_REVISION) {
        return;
    }
    for traffic in root.tables_mut("traffic") {
        if has_older_log_key(traffic, source)
            && let Ok(Some((TrafficLog::Calls(log), _))) = logs.load_for(traffic, source)
            && log.capabilities.has_pages
            && !log.capabilities.has_submissions
        {
            apply_preset(traffic, &[("logged-call-times", "false")], &SourceLocation::Default);
        }
    }
}

fn has_older_log_key(traffic: &Table, source: &ScenarioSource) -> bool {
    let Some(entry) = traffic.entry(LOG_KEY) else { return false };
    let SourceLocation::SetOption(index) = entry.location else {
        return has_older_word(entry, &source.text);
    };
    // The key ends the option's path, or is in a table that is its value.
    let option = source.set_options[index].replace(' ', "");
    option.contains(&format!("{}=", KEYS.older(LOG_KEY)))
}

/// Gives `scenario` the expiry of a model `revision`. No key states it for outgoing faxes alone.
pub(crate) fn restore_expiry(scenario: &mut Scenario, revision: Option<u32>) {
    if revision < Some(REAL_SITE_REVISION) {
        for source in &mut scenario.traffic {
            source.default_expiry = DEFAULT_EXPIRY;
        }
    }
}

/// Returns the part `name` if it is declared, without the keys that it got from the default part of that name.
fn unmerge<'r>(root: &'r mut Table, section: &str, name: &str) -> Option<&'r mut Table> {
    let part = root.existing_table_mut(section)?.existing_table_mut(name)?;
    if part.location == SourceLocation::Default {
        return None;
    }
    // A declared document has always had default `pages`.
    part.entries.retain(|entry| entry.location != SourceLocation::Default || entry.key == "pages");
    Some(part)
}

fn spread_daily_rate_evenly(source: &mut Table) {
    if !has_daily_rate(source) {
        return;
    }
    let Some(rate) = source.get("rate") else { return };
    let stages = format!(r#"[{{ at = "0 s", rate = {} }}]"#, rate.to_toml());
    source.entries.retain(|entry| entry.key != "rate");
    apply_preset(source, &[("stages", &stages)], &SourceLocation::Default);
}

/// Returns whether a value of `--set`, or the path of a varied parameter, names the removed setting.
pub(crate) fn names_removed_setting(option: &str) -> bool {
    option.split('=').next().is_some_and(|path| path.trim() == REMOVED_PATH)
}

/// Drops the removed setting from `root`, a scenario or the header of an action log. Returns the first place that
/// names it, which may also be a study, an expectation, or one of the `--set` `options`.
pub(crate) fn drop_removed_setting(root: &mut Table, options: &[String]) -> Option<SourceLocation> {
    let option = options.iter().position(|option| names_removed_setting(option));
    drop_key(root).or_else(|| find_in_overrides(root)).or(option.map(SourceLocation::SetOption))
}

fn drop_key(root: &mut Table) -> Option<SourceLocation> {
    let settings = root.existing_table_mut("settings")?.existing_table_mut("hardened")?;
    let index = settings.entries.iter().position(|entry| entry.key == REMOVED_KEY)?;
    Some(settings.entries.remove(index).location)
}

/// Finds the removed setting among the varied parameters and the overrides of expectations.
fn find_in_overrides(root: &Table) -> Option<SourceLocation> {
    let axes = root.table("study").into_iter().flat_map(|study| study.tables("vary"));
    let paths = axes.filter_map(|axis| axis.get("path"));
    let options = root.tables("expect").filter_map(|expectation| expectation.get("set"));
    paths.chain(options).find_map(find_in_value)
}

fn find_in_value(node: &Node) -> Option<SourceLocation> {
    match &node.value {
        Value::Text(text) if names_removed_setting(text) => Some(node.location.clone()),
        Value::List(items) => items.iter().find_map(find_in_value),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use crate::record::events::Direction;
    use crate::scenario::{LoadedScenario, Overrides, parse};
    use crate::tests::repository;

    const SITE: &str = "servers.fax = { count = 2, modem = '33600 V.34' }\n";

    fn load(text: &str) -> LoadedScenario {
        parse("site.toml", &format!("{SITE}{text}"), &Overrides::default()).unwrap()
    }

    #[test]
    fn earlier_scenario_equals_one_that_states_the_earlier_defaults() {
        let stored = load("facsimiles.remote.busy = 0.1\ntraffic = [{ rate = '100/day' }]");
        let stated = load(
            "equipment = '1993'\npolicy = 'patent'\nprotect-callers = false\n\
             facsimiles.remote = { busy = 0.1, modem = '9600 V.29', ecm = false, coding = 'MH', lines = 1 }\n\
             traffic = [{ stages = [{ at = '0 s', rate = '100/day' }] }]",
        );
        for revision in [None, Some(9)] {
            assert_eq!(stored.as_of(revision).unwrap().scenario, stated.scenario);
        }
        assert_eq!(stored.as_of(Some(10)).unwrap().scenario, stored.scenario);
    }

    #[test]
    fn variation_of_an_earlier_scenario_has_an_even_rate() {
        let stored = load("traffic = [{ name = 'sent', rate = '1/h' }]").as_of(Some(9)).unwrap();
        let varied = stored.with_overrides(&["sent.rate=24/day".to_owned()]).unwrap();
        assert_eq!(varied.scenario, stored.scenario);
    }

    #[test]
    fn older_log_key_has_its_own_call_times_only_in_an_earlier_scenario() {
        let log = repository().join("scenarios/replay/north.xferfaxlog");
        let replay = |key: &str, further_keys: &str| {
            load(&format!("[[traffic]]\nname = 'a'\n{key} = '{}'\n{further_keys}", log.display()))
        };
        let earlier = |loaded: &LoadedScenario| loaded.as_of(Some(9)).unwrap().scenario;
        let logged = replay("log", "");
        let computed = replay("log", "logged-call-times = false");
        assert_ne!(earlier(&logged), earlier(&computed));

        let option = format!("traffic=[{{ name = 'a', xferfaxlog = '{}' }}]", log.display());
        let from_option = logged.with_overrides(&[option]).unwrap();
        let option = format!("a.xferfaxlog='{}'", log.display());
        let varied = replay("xferfaxlog", "").with_overrides(&[option]).unwrap();
        for older in [replay("xferfaxlog", ""), from_option, varied] {
            assert_eq!(older.scenario, logged.scenario);
            assert_eq!(earlier(&older), earlier(&computed));
        }
        assert_eq!(earlier(&replay("xferfaxlog", "logged-call-times = true")), earlier(&logged));
    }

    #[test]
    fn log_without_years_has_its_earlier_year_only_in_an_earlier_scenario() {
        let directory = tempfile::tempdir().unwrap();
        let log = directory.path().join("journal.csv");
        let replay = |further_keys: &str| {
            load(&format!(
                "start = 'Mon 00:00'\n[[traffic]]\nlog = '{}'\n{further_keys}",
                log.display()
            ))
        };
        let earlier = |loaded: &LoadedScenario| loaded.as_of(Some(9)).unwrap().scenario.log_hash();
        // 16 May is a Saturday in 2026.
        for (days, year) in [([13, 14], 2026), ([15, 16], 2025)] {
            let rows = days.map(|day| format!("{day} May 09:00;60;55501{day}\n"));
            fs::write(&log, format!("Start;Duration;Callee\n{}", rows.concat())).unwrap();
            let yearless = replay("");
            assert_eq!(earlier(&yearless), earlier(&replay(&format!("year = {year}"))));
            assert_ne!(earlier(&yearless), yearless.scenario.log_hash());
            assert_ne!(earlier(&yearless), earlier(&replay("year = 2022")));
        }
    }

    #[test]
    fn earlier_letter_has_its_listed_pages_and_expires_before_its_deadline() {
        let text = "documents.letter.pages = ['itu1', 'itu4', 'itu5']\n\
                    traffic = [{ at = '0 s', deadline = '8 h' }]";
        let scenario = load(text).as_of(Some(9)).unwrap().scenario;
        assert_eq!(scenario.documents[0].count, None);
        assert_eq!(scenario.traffic[0].lifetime(Direction::Outgoing), Some("3 h".parse().unwrap()));
    }
}
