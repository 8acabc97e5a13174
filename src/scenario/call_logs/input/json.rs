//! Converts a list of calls in JSON, as cloud fax services return it, to CSV.
//!
//! The calls are the objects of an array or of an object that is keyed by their identifiers, either
//! of which may be inside an object, or else one object after another
//! (JSON Lines). Several responses may follow each other. A nested field gets a heading such
//! as `from.phoneNumber`.

use std::collections::{HashMap, HashSet};

use serde_json::value::RawValue;
use serde_json::{Deserializer, Map, Value};

use crate::base::ordering::StableSort as _;
use crate::scenario::call_logs::detection::columns::field_for_name;
use crate::scenario::call_logs::mapping::field::CallField;

/// How deep within a response the array of calls is searched.
const MAX_DEPTH: usize = 5;
/// Lists of these names hold the recipients of one fax, each of whom gets a call.
const RECIPIENT_LISTS: [&str; 2] = ["recipients", "to"];
/// An object with a field of one of these names is a call, unless it repeats the query for a list.
const CALL_FIELDS: [&str; 6] = ["direction", "duration", "from", "to", "legs", "recipients"];
/// Further fields are ignored. A list with more is no list of calls.
const MAX_FIELDS: usize = 500;

/// The usual names of the list in a response.
const LIST_NAMES: [&str; 6] = ["data", "faxes", "records", "calls", "items", "result"];
/// Longer texts are cut. No time, number or result is that long.
const MAX_CELL_BYTES: usize = 256;
/// Each recipient repeats the fields of its fax. This limits the memory for those copies.
const MAX_COPIED_BYTES: usize = 1 << 29;

/// The line and column of a call's object, both from 1.
pub(crate) type Place = (u32, u32);
type Fields = Vec<(String, String)>;

/// Returns whether `content` starts with an object, or with an array of objects.
pub(crate) fn is_json(content: &[u8]) -> bool {
    let mut marks = content.iter().filter(|byte| !byte.is_ascii_whitespace());
    matches!(
        (marks.next(), marks.next()),
        (Some(b'{'), Some(b'"')) | (Some(b'['), Some(b'{' | b']'))
    )
}

/// Returns the CSV, and the place in `text` of each of its lines. The error is a message for the
/// user.
pub(crate) fn to_csv(text: &str) -> Result<(String, Vec<Place>), String> {
    let invalid = |error: serde_json::Error| format!("the JSON is invalid: {error}");
    let mut calls = Vec::new();
    for response in Deserializer::from_str(text).into_iter::<&RawValue>() {
        let response = response.map_err(invalid)?;
        calls.extend(find_calls(response, MAX_DEPTH).unwrap_or_else(|| vec![response]));
    }
    let mut table = Table::default();
    let mut cursor = Cursor { offset: 0, place: (1, 1) };
    let mut places = vec![(1, 1)];
    for call in calls {
        let place = cursor.advance_to(text, call.get());
        let call = serde_json::from_str(call.get()).map_err(|_| {
            format!(
                "the list has something other than a call at line {} column {}",
                place.0, place.1
            )
        })?;
        table.add_call(&call);
        if table.copied_bytes > MAX_COPIED_BYTES {
            return Err(format!(
                "the faxes up to line {} have too many recipients and fields; split the list",
                place.0
            ));
        }
        places.resize(table.rows.len() + 1, place);
    }
    Ok((table.to_csv(), places))
}

/// Returns the elements of `value` if it is an array of objects, or else of the longest such array
/// within it, preferably one with numbers and durations. Returns `None` if `value` is a call.
fn find_calls<'t>(value: &'t RawValue, depth: usize) -> Option<Vec<&'t RawValue>> {
    if let Ok(elements) = serde_json::from_str::<Vec<&RawValue>>(value.get()) {
        if !elements.first().is_none_or(|it| it.get().starts_with('{')) {
            return None;
        }
        // Calls may be grouped, for example by party.
        let of_group = |group: &&'t RawValue| {
            find_calls(group, depth.checked_sub(1)?)
                .filter(|_| !has_field(group, CallField::is_timestamp))
        };
        let groups: Option<Vec<_>> = elements.iter().map(of_group).collect();
        return Some(groups.map_or(elements, |groups| groups.concat()));
    }
    let fields: HashMap<String, &RawValue> = serde_json::from_str(value.get()).ok()?;
    if depth == 0 {
        return None;
    }
    if CALL_FIELDS.iter().any(|name| fields.contains_key(*name)) {
        return calls_beside_query(value, &fields);
    }
    if let Some(calls) = keyed_calls(&fields) {
        return Some(calls);
    }
    let lists = fields.iter().filter_map(|(name, it)| Some((name, find_calls(it, depth - 1)?)));
    // An empty list is a last page only if it has one of the usual names.
    let lists = lists.filter(|(name, list)| !list.is_empty() || is_list_name(name));
    lists
        .max_by_key(|(name, list)| {
            (
                list.first().is_some_and(|it| {
                    has_field(it, CallField::is_party) && has_field(it, CallField::is_duration)
                }),
                list.len(),
                *name,
            )
        })
        .map(|(_, list)| list)
}

fn is_list_name(name: &str) -> bool {
    LIST_NAMES.iter().any(|usual| name.eq_ignore_ascii_case(usual))
}

/// Returns the list of calls in `object`, if those of its `fields` that a call could have, such as
/// `from` and `to`, only describe that list.
fn calls_beside_query<'t>(
    object: &RawValue,
    fields: &HashMap<String, &'t RawValue>,
) -> Option<Vec<&'t RawValue>> {
    let mut lists = Vec::new();
    for (name, value) in fields {
        if CALL_FIELDS.contains(&name.as_str()) || !value.get().starts_with(['[', '{']) {
            continue;
        }
        let Some(list) = find_calls(value, 1) else { continue };
        let is_list = match list.first() {
            Some(first) => {
                has_field(first, CallField::is_timestamp)
                    && (is_list_name(name) && has_field(first, CallField::is_party)
                        || !has_field(object, CallField::is_timestamp))
            }
            None => is_list_name(name) && !has_field(object, CallField::is_timestamp),
        };
        lists.extend(is_list.then_some((name, list)));
    }
    lists.into_iter().max_by_key(|(name, list)| (list.len(), *name)).map(|(_, list)| list)
}

/// Returns the calls among `fields` in the order of the text, if most fields are calls.
fn keyed_calls<'t>(fields: &HashMap<String, &'t RawValue>) -> Option<Vec<&'t RawValue>> {
    let mut objects: Vec<_> =
        fields.values().copied().filter(|value| value.get().starts_with('{')).collect();
    objects.stable_sort_by_key(|object| object.get().as_ptr());
    let is_most = |count: usize| count > 1 && count * 2 > fields.len();
    if !is_most(objects.len()) {
        return None;
    }
    let typical = objects[objects.len() / 2];
    let mut times = field_names(typical);
    times.retain(|name| matches!(field_for_name(name), Some((field, _)) if field.is_timestamp()));
    objects.retain(|object| !field_names(object).is_disjoint(&times));
    (is_most(objects.len()) && has_field(typical, CallField::is_party)).then_some(objects)
}

fn field_names(object: &RawValue) -> HashSet<String> {
    let fields: HashMap<String, &RawValue> = serde_json::from_str(object.get()).unwrap_or_default();
    fields.into_keys().collect()
}

fn has_field(object: &RawValue, is_wanted: fn(CallField) -> bool) -> bool {
    field_names(object)
        .iter()
        .filter_map(|name| field_for_name(name))
        .any(|(field, _)| is_wanted(field))
}

/// Appends the text of `value` and of its fields to `fields`. Lists are left out.
fn flatten(name: &str, value: &Value, fields: &mut Fields) {
    match value {
        Value::Object(object) => {
            for (inner_name, inner) in object {
                flatten(&format!("{name}.{inner_name}"), inner, fields);
            }
        }
        Value::Array(_) | Value::Null => {}
        Value::String(text) => fields
            .push((name.to_owned(), text[..text.floor_char_boundary(MAX_CELL_BYTES)].to_owned())),
        Value::Bool(_) | Value::Number(_) => fields.push((name.to_owned(), value.to_string())),
    }
}

/// Rows whose columns are in the order in which they first occur.
#[derive(Default)]
struct Table {
    header: Vec<String>,
    rows: Vec<Vec<String>>,
    copied_bytes: usize,
}

impl Table {
    /// Adds a row for each recipient of `call`, until the copies exceed their limit.
    fn add_call(&mut self, call: &Map<String, Value>) {
        let mut fields = Fields::new();
        for (name, value) in call {
            flatten(name, value, &mut fields);
        }
        let shared = self.fill(Vec::new(), fields);
        let recipients = RECIPIENT_LISTS.iter().find_map(|name| call.get(*name)?.as_array());
        let Some(recipients) = recipients.filter(|list| !list.is_empty()) else {
            return self.rows.push(shared);
        };
        self.copied_bytes += shared
            .iter()
            .map(|cell| cell.len() + size_of::<String>())
            .sum::<usize>()
            .saturating_mul(recipients.len() - 1);
        if self.copied_bytes > MAX_COPIED_BYTES {
            return;
        }
        for recipient in recipients {
            let mut fields = Fields::new();
            flatten("to", recipient, &mut fields);
            let row = self.fill(shared.clone(), fields);
            self.rows.push(row);
        }
    }

    fn fill(&mut self, mut row: Vec<String>, fields: Fields) -> Vec<String> {
        row.resize(self.header.len(), String::new());
        for (name, text) in fields {
            if let Some(index) = self.header.iter().position(|heading| *heading == name) {
                row[index] = text;
            } else if self.header.len() < MAX_FIELDS {
                self.header.push(name);
                row.push(text);
            }
        }
        row
    }

    fn to_csv(&self) -> String {
        let mut writer = csv::Writer::from_writer(Vec::new());
        for row in [&self.header].into_iter().chain(&self.rows).filter(|_| !self.header.is_empty())
        {
            let cell = |index: usize| row.get(index).map_or("", String::as_str);
            let cells = (0..self.header.len()).map(|index| cell(index).replace(['\r', '\n'], " "));
            writer.write_record(cells).expect("the rows have equal lengths");
        }
        let bytes = writer.into_inner().expect("writing to memory succeeds");
        String::from_utf8(bytes).expect("the cells are text")
    }
}

/// A position in a text that only moves forward.
struct Cursor {
    offset: usize,
    place: Place,
}

impl Cursor {
    /// Moves to the start of `part`, which is a slice of `text`.
    fn advance_to(&mut self, text: &str, part: &str) -> Place {
        let offset = part.as_ptr().addr() - text.as_ptr().addr();
        for character in text[self.offset..offset].chars() {
            let (line, column) = self.place;
            self.place = if character == '\n' { (line + 1, 1) } else { (line, column + 1) };
        }
        self.offset = offset;
        self.place
    }
}
