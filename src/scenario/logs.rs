//! The logs that the traffic of a scenario names. Each is read once, and together they say when a run starts and how
//! long it is, where the scenario does not. Whoever is in them and no part of the scenario gets parts that stand in.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::{Value as Json, json};

use super::calendar::{Clock, Moment};
use super::defaults;
use super::kind::Kind;
use super::log::CallTable;
use super::problem::{Place, Problem, Source};
use super::reader::Reader;
use super::shape::Shape;
use super::tree::{Node, Table, Value};
use crate::call_logs::{CallLog, CallLogError, LogText, ReadOptions};
use crate::units::{Date, Span, Time};

/// The keys that name a log.
const KEYS: [&str; 2] = ["log", "xferfaxlog"];

/// What came of reading logs, by the paths of their files and how to read them.
type Read = BTreeMap<(Vec<PathBuf>, String), Result<Log, Problem>>;

/// The logs that have been read.
#[derive(Default)]
pub(super) struct Logs(RefCell<Read>);

/// A log that traffic names.
#[derive(Clone)]
pub(super) enum Log {
    /// Records of a fax server or telephone system.
    Calls(Rc<CallLog>),
    /// Documents with names of the scenario's parts.
    Table(Rc<CallTable>),
}

/// The path of a log, relative to the scenario file, or those of its files; or the lines of a table themselves.
pub(super) struct LogFiles;

impl Shape for LogFiles {
    type Output = ();

    fn schema(&self) -> Json {
        let path = json!({ "type": "string" });
        json!({ "anyOf": [path, { "type": "array", "items": path, "minItems": 1 }] })
    }

    fn wanted(&self) -> String {
        WANTED.to_owned()
    }

    fn read(&self, _: &Node, _: &Reader) -> Result<(), Problem> {
        Ok(())
    }
}

const WANTED: &str = "the path of a log, such as HylaFAX's xferfaxlog or a CDR file";

impl Logs {
    /// The log that a source of traffic names, if it names one, and where.
    pub(super) fn of<'t>(
        &self,
        traffic: &'t Table,
        source: &Source,
    ) -> Result<Option<(Log, &'t Node)>, Problem> {
        let Some(node) = KEYS.iter().find_map(|key| traffic.get(key)) else { return Ok(None) };
        if let Value::Text(rows) = &node.value
            && rows.contains('\n')
        {
            let name = format!("{}, inline log", source.name);
            let known = (vec![PathBuf::from(rows)], String::new());
            let read = || CallTable::read(&name, rows).map(|table| Log::Table(Rc::new(table)));
            return Ok(Some((
                self.0.borrow_mut().entry(known).or_insert_with(read).clone()?,
                node,
            )));
        }
        let paths = paths(node, source).ok_or_else(|| {
            source.problem(&node.place, format!("expected {WANTED}, found {}", node.kind()))
        })?;
        let reading = reading(traffic, source)?;
        let unreadable = |path: &Path, why: &str| {
            let which =
                if paths.len() > 1 { format!("{}", path.display()) } else { "the log".to_owned() };
            source.problem(&node.place, format!("cannot read {which} ({why}); expected {WANTED}"))
        };
        let mut known = self.0.borrow_mut();
        let log = known
            .entry((paths.clone(), format!("{reading:?}")))
            .or_insert_with(|| Log::open(&paths, &reading, &unreadable));
        Ok(Some((log.clone()?, node)))
    }

    /// Gives a scenario what its logs say of it, where it doesn't say that itself: when a run starts, how long it is,
    /// who stands in for others. Sources that replay records of calls have some keys more.
    pub(super) fn fill_in(&self, root: &mut Table, source: &Source) -> Result<(), Problem> {
        if root.get("length").is_none() {
            // That a log can't be read is why.
            for traffic in root.tables("traffic") {
                self.of(traffic, source)?;
            }
        }
        if let (None, Some((date, place))) = (root.get("start"), self.first_date(root, source)) {
            root.set("start", Node { value: Value::Text(clock(date).to_string()), place });
        }
        let start = match root.get("start").map(|node| &node.value) {
            Some(Value::Text(text)) => text.parse().unwrap_or_default(),
            _ => Clock::default(),
        };
        if let (None, Some((length, place))) =
            (root.get("length"), self.length(root, source, start))
        {
            root.set("length", Node { value: Value::Text(length.to_string()), place });
        }
        self.add_stand_ins(root, source);
        let is_of_calls =
            |traffic: &Table| matches!(self.of(traffic, source), Ok(Some((Log::Calls(_), _))));
        let needs_document = root.tables("traffic").any(is_of_calls);
        let document = if needs_document { defaults::only_document(root) } else { None };
        for traffic in root.tables_mut("traffic") {
            let Ok(Some((Log::Calls(log), _))) = self.of(traffic, source) else { continue };
            let is_by_time = traffic.get("xferfaxlog").is_none()
                || log.capabilities.has_submissions
                || !log.capabilities.has_pages;
            let defaults = [
                ("logged-call-times", Some(Value::Boolean(is_by_time))),
                ("redials", Some(Value::Integer(0))),
                ("documents", document.clone()),
            ];
            for (key, value) in defaults.into_iter().filter_map(|(key, value)| Some((key, value?)))
            {
                if traffic.get(key).is_none() {
                    traffic.set(key, Node { value, place: Place::Default });
                }
            }
        }
        Ok(())
    }

    /// Names parts that stand in for whoever is in a log and no part of the scenario, where the scenario doesn't.
    fn add_stand_ins(&self, root: &mut Table, source: &Source) {
        for kind in [Kind::Terminal, Kind::Facsimile] {
            let lacks = |traffic: &Table| {
                traffic.get(kind.key()).is_none()
                    && self
                        .of(traffic, source)
                        .is_ok_and(|log| log.is_some_and(|(log, _)| log.has_strangers(kind, root)))
            };
            let lacking: Vec<_> = root.tables("traffic").map(lacks).collect();
            if !lacking.contains(&true) {
                continue;
            }
            let names = defaults::stand_ins(root, kind);
            for (traffic, _) in root.tables_mut("traffic").zip(lacking).filter(|(_, lacks)| *lacks)
            {
                traffic.set(kind.key(), Node { value: names.clone(), place: Place::Default });
            }
        }
    }

    /// Those of a scenario that can be read, each with the place that names it; others are met later.
    fn all(&self, root: &Table, source: &Source) -> Vec<(Log, Place)> {
        let log = |traffic| self.of(traffic, source).ok().flatten();
        root.tables("traffic")
            .filter_map(log)
            .map(|(log, node)| (log, node.place.clone()))
            .collect()
    }

    /// The earliest date in any of them, and where the scenario names that log.
    pub(super) fn first_date(&self, root: &Table, source: &Source) -> Option<(Date, Place)> {
        let dates = self.all(root, source).into_iter().filter_map(|(log, place)| {
            let date = match log {
                Log::Calls(log) => Some(log.first_date()),
                Log::Table(log) => log.first_date(),
            };
            Some((date?, place))
        });
        dates.min_by_key(|(date, _)| *date)
    }

    /// From the start of a run, when the clock shows `start`, to the end of the hour in which the last of them ends,
    /// and where the scenario names that.
    pub(super) fn length(
        &self,
        root: &Table,
        source: &Source,
        start: Clock,
    ) -> Option<(Span, Place)> {
        let first = self.first_date(root, source).map(|(date, _)| start_of_run(date, start));
        let since = |date: Date| date.since(first.unwrap_or(date));
        let spans = self.all(root, source).into_iter().map(|(log, place)| {
            let span = match log {
                Log::Calls(log) => since(log.last_date()),
                Log::Table(log) => log.last(since, start),
            };
            (span, place)
        });
        let (span, place) = spans.max_by_key(|(span, _)| *span)?;
        let hour = Span::from_secs(3_600);
        Some((hour * (span.as_nanos() / hour.as_nanos() + 1), place))
    }
}

impl Log {
    /// Reads these files as one log.
    fn open(
        paths: &[PathBuf],
        reading: &ReadOptions,
        unreadable: &dyn Fn(&Path, &str) -> Problem,
    ) -> Result<Self, Problem> {
        let first = LogText::open(&paths[0]).map_err(|why| unreadable(&paths[0], &why))?;
        if CallTable::is_in(&first.contents()) {
            return CallTable::open(paths, unreadable).map(|table| Self::Table(Rc::new(table)));
        }
        drop(first);
        let log = CallLog::open(paths, reading).map_err(|wrong| match wrong {
            CallLogError::Unreadable(path, why) => unreadable(&path, &why),
            wrong @ CallLogError::Content { .. } => wrong.into(),
        });
        log.map(|log| Self::Calls(Rc::new(log)))
    }

    /// Whether one of its ends on the side of this kind is no part of the scenario.
    fn has_strangers(&self, kind: Kind, root: &Table) -> bool {
        let is_part = |name: &str| defaults::is_part(root, kind, name);
        match self {
            Self::Calls(log) => log.calls.iter().any(|call| {
                let end = if kind == Kind::Terminal { call.near } else { call.far };
                let name = log.resolve(end.name);
                !is_part(name) && !name.split('@').next().is_some_and(is_part)
            }),
            Self::Table(table) => table.ends().any(crate::call_logs::is_phone_number),
        }
    }
}

/// How the keys of a source of traffic say that its log is to be read.
fn reading(traffic: &Table, source: &Source) -> Result<ReadOptions, Problem> {
    let mut reading = ReadOptions::default();
    let texts = |key: &str| match traffic.get(key) {
        Some(node) => match &node.value {
            Value::List(nodes) => nodes.iter().collect(),
            _ => vec![node],
        },
        None => Vec::new(),
    };
    let mut read =
        |key: &str, add: &mut dyn FnMut(&mut ReadOptions, &str) -> Result<(), String>| {
            for node in texts(key) {
                if let Value::Text(text) = &node.value {
                    add(&mut reading, text).map_err(|why| source.problem(&node.place, why))?;
                }
            }
            Ok::<_, Problem>(())
        };
    read("columns", &mut |reading, text| reading.add_column_mapping(text))?;
    read("fax-numbers", &mut |reading, text| {
        reading.fax_numbers.push(text.to_owned());
        Ok(())
    })?;
    read("date-order", &mut |reading, text| reading.set_date_order(text))?;
    read("time-zone", &mut |reading, text| reading.set_time_zone(text))?;
    Ok(reading)
}

/// When a run starts that meets `first` in a log, by a clock that shows `start` then.
pub(super) fn start_of_run(first: Date, start: Clock) -> Date {
    first - Moment::Weekly(clock(first)).first(start).since(Time::ZERO)
}

/// What the clock shows at a date.
pub(super) fn clock(date: Date) -> Clock {
    Clock::default().after(Time::ZERO + date.since_monday())
}

/// The files that a value names, relative to the scenario file.
fn paths(node: &Node, source: &Source) -> Option<Vec<PathBuf>> {
    let beside = |node: &Node| match &node.value {
        Value::Text(path) => Some(source.beside(path)),
        _ => None,
    };
    match &node.value {
        Value::List(nodes) if !nodes.is_empty() => nodes.iter().map(beside).collect(),
        _ => beside(node).map(|path| vec![path]),
    }
}
