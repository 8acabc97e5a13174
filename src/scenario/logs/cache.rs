//! Loads and caches the logs that a scenario's traffic refers to. The logs supply defaults for the
//! start and length of a run. A party (sender or recipient) in a log that the scenario does not
//! define is represented by a stand-in: one of the scenario's clients or facsimiles
//! (remote fax machines).

use std::cell::RefCell;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use serde_json::{Value as Json, json};

use super::fax_table::FaxTable;
use crate::base::ordering::CompactMap;
use crate::base::units::{Date, Span, Time};
use crate::scenario::calendar::{Clock, Moment};
use crate::scenario::call_logs::{
    CallLog, CallLogError, FIRST_YEARS, LogText, Mapping, ReadOptions,
};
use crate::scenario::sections::defaults;
use crate::scenario::syntax::error::{ScenarioError, ScenarioSource, SourceLocation};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::ValueParser;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Table, Value};

/// The file paths of a log, and the `Debug` text of its parsing options. An inline log uses its own
/// text in place of a path.
type LogKey = (Vec<PathBuf>, String);

/// The logs that any variant of one scenario file has read. Clones share them.
#[derive(Clone, Default)]
pub(in crate::scenario) struct SharedLogs {
    logs: Arc<Mutex<CompactMap<LogKey, TrafficLog>>>,
}

impl fmt::Debug for SharedLogs {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("SharedLogs").finish_non_exhaustive()
    }
}

impl SharedLogs {
    /// An error is not kept, because it names a place in one variant.
    fn get_or_read(&self, key: LogKey, read: ReadLog<'_>) -> Result<TrafficLog, ScenarioError> {
        let mut logs = self.logs.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(log) = logs.get(&key) {
            return Ok(log.clone());
        }
        Ok(logs.entry(key).or_insert(read()?).clone())
    }
}

type ReadLog<'f> = &'f mut dyn FnMut() -> Result<TrafficLog, ScenarioError>;

/// The logs of one variant of a scenario, or their errors.
#[derive(Default)]
pub(in crate::scenario) struct LogCache {
    used: RefCell<CompactMap<LogKey, Result<TrafficLog, ScenarioError>>>,
    pub(super) shared: SharedLogs,
}

/// A log that a traffic source replays.
#[derive(Clone)]
pub(in crate::scenario) enum TrafficLog {
    /// Call detail records from a fax server or telephone system.
    Calls(Arc<CallLog>),
    /// A table of faxes that refers to the scenario's entities by name.
    Table(Arc<FaxTable>),
}

/// Describes the value of a log key for the schema and the reference: a path relative to the
/// scenario file, a list of such paths, or the rows of an inline table. The parser itself accepts
/// any value, because [`LogCache::load_for`] validates and reads the value.
pub(in crate::scenario) struct LogPathParser;

impl ValueParser for LogPathParser {
    type Output = ();

    fn schema(&self) -> Json {
        let path = json!({ "type": "string" });
        json!({ "anyOf": [path, { "type": "array", "items": path, "minItems": 1 }] })
    }

    fn expected(&self) -> String {
        EXPECTED_VALUE.to_owned()
    }

    fn read(&self, _: &Node, _: &ScenarioReader) -> Result<(), ScenarioError> {
        Ok(())
    }
}

const EXPECTED_VALUE: &str = "the path of a log, such as HylaFAX's xferfaxlog or a CDR file";

impl LogCache {
    pub(in crate::scenario) fn new(shared: &SharedLogs) -> Self {
        Self { used: RefCell::default(), shared: shared.clone() }
    }

    fn get_or_read(&self, key: &LogKey, read: ReadLog<'_>) -> Result<TrafficLog, ScenarioError> {
        let mut used = self.used.borrow_mut();
        used.entry(key.clone())
            .or_insert_with(|| self.shared.get_or_read(key.clone(), read))
            .clone()
    }

    /// Returns the log that `traffic` refers to, if any, with the node that names it. Loads the log
    /// on first use.
    pub(in crate::scenario) fn load_for<'t>(
        &self,
        traffic: &'t Table,
        source: &ScenarioSource,
    ) -> Result<Option<(TrafficLog, &'t Node)>, ScenarioError> {
        let Some(node) = traffic.get("log") else { return Ok(None) };
        // A value with line breaks is an inline table, not a path.
        if let Value::Text(rows) = &node.value
            && rows.contains('\n')
        {
            if !rows.contains([',', ';']) && !rows.starts_with("at\t") && !rows.ends_with('\n') {
                let message = "in double quotes, the `\\n` of this path is a line break; write `/` instead of each `\\`";
                return Err(source.error_at(&node.location, message));
            }
            let name = format!("{}, inline log", source.name);
            let cache_key = (vec![PathBuf::from(rows)], String::new());
            let mut read = || {
                FaxTable::from_inline(&name, rows).map(|table| TrafficLog::Table(Arc::new(table)))
            };
            return Ok(Some((self.get_or_read(&cache_key, &mut read)?, node)));
        }
        let paths = resolve_paths(node, source).ok_or_else(|| {
            source.error_at(
                &node.location,
                format!("expected {EXPECTED_VALUE}, found {}", node.type_name()),
            )
        })?;
        if cfg!(target_family = "wasm") {
            // Returning here also keeps the log readers and time zones out of `what-if.html`.
            let message = "this page cannot read log files; `faxsim run FILE --report DIR` writes \
                           a page that includes the log";
            return Err(source.error_at(&node.location, message));
        }
        let mut options = parse_options(traffic, source)?;
        let read_error = |path: &Path, reason: &str| {
            let subject =
                if paths.len() > 1 { format!("{}", path.display()) } else { "the log".to_owned() };
            source.error_at(
                &node.location,
                format!("cannot read {subject} ({reason}); expected {EXPECTED_VALUE}"),
            )
        };
        let mapping = traffic.get("mapping");
        let key = (
            paths.clone(),
            format!("{options:?} {:?}", mapping.and_then(|node| resolve_paths(node, source))),
        );
        let log = self.get_or_read(&key, &mut || {
            if let Some(node) = mapping {
                options.mapping = read_mapping(node, source)?;
            }
            TrafficLog::open(&paths, &options, &read_error)
        });
        Ok(Some((log?, node)))
    }

    /// Returns the notes from reading the call logs that have been loaded.
    pub(in crate::scenario) fn notes(&self) -> Vec<String> {
        let notes = |log: &Result<TrafficLog, _>| match log {
            Ok(TrafficLog::Calls(log)) => log.notes(),
            _ => Vec::new(),
        };
        self.used.borrow().values().flat_map(notes).collect()
    }

    /// Fills in the keys that the scenario omits and its logs can supply: the start and length of
    /// the run, and the stand-ins. Sources that replay call detail records also get defaults for
    /// `logged-call-times`, `redials` and `documents`.
    pub(in crate::scenario) fn apply_defaults(
        &self,
        root: &mut Table,
        source: &ScenarioSource,
    ) -> Result<(), ScenarioError> {
        if root.get("length").is_none() {
            // Report an unreadable log here; otherwise the user would see only that `length` is
            // missing.
            for traffic in root.tables("traffic") {
                self.load_for(traffic, source)?;
            }
        }
        if let (None, Some((date, location))) = (root.get("start"), self.first_date(root, source)) {
            root.set("start", Node { value: Value::Text(wall_clock(date).to_string()), location });
        }
        let start = match root.get("start").map(|node| &node.value) {
            Some(Value::Text(text)) => text.parse().unwrap_or_default(),
            _ => Clock::default(),
        };
        if let (None, Some((length, location))) =
            (root.get("length"), self.run_length(root, source, start))
        {
            root.set("length", Node { value: Value::Text(length.to_string()), location });
        }
        self.add_stand_ins(root, source);
        let replays_call_records = |traffic: &Table| {
            matches!(self.load_for(traffic, source), Ok(Some((TrafficLog::Calls(_), _))))
        };
        let needs_document = root.tables("traffic").any(replays_call_records);
        let document = if needs_document { defaults::ensure_sole_document(root) } else { None };
        for traffic in root.tables_mut("traffic") {
            if !replays_call_records(traffic) {
                continue;
            }
            let defaults = [
                ("logged-call-times", Some(Value::Boolean(true))),
                ("redials", Some(Value::Integer(0))),
                ("documents", document.clone()),
            ];
            for (key, value) in defaults.into_iter().filter_map(|(key, value)| Some((key, value?)))
            {
                if traffic.get(key).is_none() {
                    traffic.set(key, Node { value, location: SourceLocation::Default });
                }
            }
        }
        Ok(())
    }

    /// Gives default stand-ins to each traffic source that needs them: its log has parties that the
    /// scenario does not define, and the source lists no stand-ins itself.
    fn add_stand_ins(&self, root: &mut Table, source: &ScenarioSource) {
        for kind in [EntityKind::Client, EntityKind::Facsimile] {
            let needs_stand_ins = |traffic: &Table| {
                traffic.get(kind.key()).is_none()
                    && self.load_for(traffic, source).is_ok_and(|log| {
                        log.is_some_and(|(log, _)| log.has_unknown_parties(kind, root))
                    })
            };
            let needed: Vec<_> = root.tables("traffic").map(needs_stand_ins).collect();
            if !needed.contains(&true) {
                continue;
            }
            let names = defaults::ensure_stand_ins(root, kind);
            for (traffic, _) in root
                .tables_mut("traffic")
                .zip(needed)
                .filter(|(_, needs_stand_ins)| *needs_stand_ins)
            {
                traffic.set(
                    kind.key(),
                    Node { value: names.clone(), location: SourceLocation::Default },
                );
            }
        }
    }

    /// Returns the scenario's readable logs, each with the location in the scenario that refers to
    /// it. Unreadable logs are skipped here; their errors are reported later.
    fn readable_logs(
        &self,
        root: &Table,
        source: &ScenarioSource,
    ) -> Vec<(TrafficLog, SourceLocation)> {
        let load_log = |traffic| self.load_for(traffic, source).ok().flatten();
        root.tables("traffic")
            .filter_map(load_log)
            .map(|(log, node)| (log, node.location.clone()))
            .collect()
    }

    /// Returns the earliest date in any log, and the location in the scenario that refers to that
    /// log.
    pub(in crate::scenario) fn first_date(
        &self,
        root: &Table,
        source: &ScenarioSource,
    ) -> Option<(Date, SourceLocation)> {
        let dates = self.readable_logs(root, source).into_iter().filter_map(|(log, location)| {
            let date = match log {
                TrafficLog::Calls(log) => Some(log.first_date()),
                TrafficLog::Table(log) => log.first_date(),
            };
            Some((date?, location))
        });
        dates.min_by_key(|(date, _)| *date)
    }

    /// Returns the length of a run that starts at wall-clock time `start` and covers all logs,
    /// rounded up to the next whole number of hours. Also returns the location in the scenario that
    /// refers to the log that ends last.
    pub(super) fn run_length(
        &self,
        root: &Table,
        source: &ScenarioSource,
        start: Clock,
    ) -> Option<(Span, SourceLocation)> {
        let start_date = self.first_date(root, source).map(|(date, _)| start_of_run(date, start));
        let since_start = |date: Date| date.since(start_date.unwrap_or(date));
        let spans = self.readable_logs(root, source).into_iter().map(|(log, location)| {
            let span = match log {
                TrafficLog::Calls(log) => since_start(log.last_date()),
                TrafficLog::Table(log) => log.last_arrival(since_start, start),
            };
            (span, location)
        });
        let (span, location) = spans.max_by_key(|(span, _)| *span)?;
        let hour = Span::from_secs(3_600);
        Some((hour * (span.as_nanos() / hour.as_nanos() + 1), location))
    }
}

impl TrafficLog {
    /// Reads the files at `paths` as one log, whose format is detected from the first file.
    fn open(
        paths: &[PathBuf],
        options: &ReadOptions,
        read_error: &dyn Fn(&Path, &str) -> ScenarioError,
    ) -> Result<Self, ScenarioError> {
        let first_file =
            LogText::open(&paths[0]).map_err(|reason| read_error(&paths[0], &reason))?;
        if first_file.first().is_some_and(|text| FaxTable::has_header(text.contents())) {
            return FaxTable::open(paths, read_error).map(|table| Self::Table(Arc::new(table)));
        }
        drop(first_file);
        let log = CallLog::open(paths, options).map_err(|error| match error {
            CallLogError::Unreadable(path, reason) => read_error(&path, &reason),
            error @ CallLogError::Content { .. } => error.into(),
        });
        log.map(|log| Self::Calls(Arc::new(log)))
    }

    /// Returns whether the log has a party that the scenario does not define. `kind` selects the
    /// end of the calls to check: clients for the local end, facsimiles for the remote end. For a
    /// table of faxes, `kind` is ignored and any phone number counts as unknown.
    fn has_unknown_parties(&self, kind: EntityKind, root: &Table) -> bool {
        let is_defined = |name: &str| defaults::has_entity(root, kind, name);
        match self {
            Self::Calls(log) => log.calls.iter().any(|call| {
                let party = if kind == EntityKind::Client { call.near } else { call.far };
                let name = log.resolve(party.name);
                // An address `user@host` also matches an entity called `user`.
                !is_defined(name) && !name.split('@').next().is_some_and(is_defined)
            }),
            Self::Table(table) => table.parties().any(crate::scenario::call_logs::is_phone_number),
        }
    }
}

/// Returns the options for parsing a log, from the keys of its traffic source.
fn parse_options(traffic: &Table, source: &ScenarioSource) -> Result<ReadOptions, ScenarioError> {
    let mut options = ReadOptions::default();
    let nodes_of = |key: &str| match traffic.get(key) {
        Some(node) => match &node.value {
            Value::List(nodes) => nodes.iter().collect(),
            _ => vec![node],
        },
        None => Vec::new(),
    };
    let mut apply_key =
        |key: &str, add: &mut dyn FnMut(&mut ReadOptions, &str) -> Result<(), String>| {
            for node in nodes_of(key) {
                if let Value::Text(text) = &node.value {
                    add(&mut options, text)
                        .map_err(|reason| source.error_at(&node.location, reason))?;
                }
            }
            Ok::<_, ScenarioError>(())
        };
    apply_key("columns", &mut |options, text| options.add_column_mapping(text))?;
    apply_key("fax-numbers", &mut |options, text| options.add_fax_number(text))?;
    apply_key("results", &mut |options, text| options.add_result(text))?;
    apply_key("date-order", &mut |options, text| options.set_date_order(text))?;
    apply_key("time-zone", &mut |options, text| options.set_time_zone(text))?;
    if let Some(Value::Integer(year)) = traffic.get("year").map(|node| &node.value) {
        options.year = i32::try_from(*year).ok().filter(|year| FIRST_YEARS.contains(year));
    }
    Ok(options)
}

/// Reads the mapping file that `node` names.
fn read_mapping(node: &Node, source: &ScenarioSource) -> Result<Mapping, ScenarioError> {
    let Value::Text(path) = &node.value else {
        return Err(source.error_at(
            &node.location,
            format!("expected the path of a mapping, found {}", node.type_name()),
        ));
    };
    Mapping::open(&source.resolve_path(path)).map_err(|error| match error {
        CallLogError::Unreadable(_, reason) => {
            source.error_at(&node.location, format!("cannot read the mapping ({reason})"))
        }
        error @ CallLogError::Content { .. } => error.into(),
    })
}

/// Returns the date at which a run starts: the latest date at or before `first_date` whose weekday
/// and time of day are `start`.
pub(in crate::scenario) fn start_of_run(first_date: Date, start: Clock) -> Date {
    first_date - Moment::Weekly(wall_clock(first_date)).first_occurrence(start).since(Time::ZERO)
}

/// Returns the weekday and time of day of `date`.
pub(super) fn wall_clock(date: Date) -> Clock {
    Clock::default().after(Time::ZERO + date.since_monday())
}

/// Returns the paths in `node`, resolved relative to the scenario file. Returns `None` unless
/// `node` is a string or a non-empty list of strings.
fn resolve_paths(node: &Node, source: &ScenarioSource) -> Option<Vec<PathBuf>> {
    let resolve = |node: &Node| match &node.value {
        Value::Text(path) => Some(source.resolve_path(path)),
        _ => None,
    };
    match &node.value {
        Value::List(nodes) if !nodes.is_empty() => nodes.iter().map(resolve).collect(),
        _ => resolve(node).map(|path| vec![path]),
    }
}
