//! The process-wide table of the values in custom messages and timers.
//!
//! A value's handle is a hash of its content. Equal values are therefore equal messages, and their
//! order is the same on every thread and in every process. If two hashes collide, the later value
//! takes the next free handle. Serialised messages and timers contain the value, not the handle.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{OnceLock, PoisonError, RwLock};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::CustomValue;
use crate::base::ids::ServerId;
use crate::base::units::Bytes;
use crate::protocol::HandoverId;

/// The memory that the values may take. Nothing can be freed, because a handle may be anywhere.
const MAX_BYTES: usize = 1 << 30;
/// The memory of an entry without its texts.
const ENTRY_BYTES: usize = 200;
/// The most characters of a value that charts and logs show.
const MAX_LABEL_CHARS: usize = 80;

static TABLE: RwLock<Table> = RwLock::new(Table { values: BTreeMap::new(), bytes: 0 });

struct Table {
    values: BTreeMap<u64, &'static StoredValue>,
    bytes: usize,
}

/// The use of a value, which determines the range of its handle.
#[derive(Clone, Copy)]
pub(super) enum Usage {
    Message,
    Timer,
}

impl Usage {
    /// Handles range from this to just below twice this.
    pub(super) const fn first_handle(self) -> u64 {
        match self {
            Self::Message => 1 << 63,
            Self::Timer => 1 << 31,
        }
    }

    /// Returns the handle that a value gets unless it is taken.
    fn preferred_handle(self, type_name: &str, json: &str) -> u64 {
        // The path before a type's name may differ between compilers.
        let short_name = type_name.rsplit("::").next().unwrap_or_default();
        let hash =
            blake3::Hasher::new().update(short_name.as_bytes()).update(json.as_bytes()).finalize();
        let bytes = *hash.as_bytes().first_chunk().expect("a hash has 32 bytes");
        self.wrap(u64::from_le_bytes(bytes))
    }

    const fn wrap(self, number: u64) -> u64 {
        self.first_handle() | (number % self.first_handle())
    }
}

/// The parts of a value that the model checker's state reductions read or change.
pub(super) enum Visitor<'a> {
    Servers(&'a mut dyn FnMut(&mut ServerId)),
    Rounds {
        sender: ServerId,
        receiver: ServerId,
        visit: &'a mut dyn FnMut(ServerId, &mut HandoverId),
    },
}

type Rewrite = fn(&'static StoredValue, Usage, Visitor<'_>) -> &'static StoredValue;

/// An entry of the table.
pub(super) struct StoredValue {
    handle: u64,
    content: Content,
    /// Unset if the value has only been deserialised, so that its type is known by name alone.
    rewrite: OnceLock<Rewrite>,
    /// Set once a visit has found no server ID, which spares later ones the way through JSON.
    has_no_servers: AtomicBool,
    /// The same for round numbers.
    has_no_rounds: AtomicBool,
}

/// A value as journals store it.
#[derive(Serialize, Deserialize)]
struct Content {
    #[serde(rename = "type")]
    type_name: Box<str>,
    #[serde(rename = "json")]
    json: Box<str>,
    #[serde(rename = "label")]
    label: Box<str>,
    #[serde(rename = "bytes")]
    bytes: u64,
    #[serde(rename = "is_idempotent", default, skip_serializing_if = "std::ops::Not::not")]
    is_idempotent: bool,
}

impl Table {
    /// Returns the entry of a value, or else the free handle that it would get.
    fn look_up(
        &self,
        usage: Usage,
        type_name: &str,
        json: &str,
    ) -> Result<&'static StoredValue, u64> {
        let mut handle = usage.preferred_handle(type_name, json);
        while let Some(&stored) = self.values.get(&handle) {
            if *stored.content.json == *json && *stored.content.type_name == *type_name {
                return Ok(stored);
            }
            handle = usage.wrap(handle.wrapping_add(1));
        }
        Err(handle)
    }

    fn insert(usage: Usage, content: Content) -> &'static StoredValue {
        let mut table = TABLE.write().unwrap_or_else(PoisonError::into_inner);
        let handle = match table.look_up(usage, &content.type_name, &content.json) {
            Ok(stored) => return stored,
            Err(handle) => handle,
        };
        table.bytes += ENTRY_BYTES + content.json.len() + content.label.len();
        assert!(
            table.bytes <= MAX_BYTES,
            "the distinct values of custom messages and timers exceed 1 GiB; leave out counters and \
             other parts that never repeat, or shorten the run"
        );
        let stored = Box::leak(Box::new(StoredValue {
            handle,
            content,
            rewrite: OnceLock::new(),
            has_no_servers: AtomicBool::new(false),
            has_no_rounds: AtomicBool::new(false),
        }));
        table.values.insert(handle, stored);
        stored
    }
}

impl StoredValue {
    /// Returns the entry of `value`, which is added if need be.
    pub(super) fn intern<T: CustomValue>(usage: Usage, value: &T) -> &'static Self {
        let json = serde_json::to_string(value)
            .unwrap_or_else(|error| panic!("{value:?} cannot be written as JSON: {error}"));
        let table = TABLE.read().unwrap_or_else(PoisonError::into_inner);
        let existing = table.look_up(usage, T::stored_type_name(), &json);
        drop(table);
        let stored = existing.unwrap_or_else(|_| {
            let content = Content {
                type_name: T::stored_type_name().into(),
                json: json.into(),
                label: label_for(&format!("{value:?}")).into(),
                bytes: value.size().get(),
                is_idempotent: value.is_idempotent(),
            };
            Table::insert(usage, content)
        });
        stored.rewrite.get_or_init(|| Self::rewrite_as::<T>);
        stored
    }

    pub(super) fn find(handle: u64) -> Option<&'static Self> {
        const SLOTS: usize = 256;
        thread_local! {
            /// The same few values recur for every fax, and taking the lock for each is slow.
            static RECENT: [Cell<Option<&'static StoredValue>>; SLOTS] = const { [const { Cell::new(None) }; SLOTS] };
        }
        RECENT.with(|recent| {
            let slot = &recent[handle as usize % SLOTS];
            if slot.get().map(Self::handle) != Some(handle) {
                slot.set(
                    TABLE
                        .read()
                        .unwrap_or_else(PoisonError::into_inner)
                        .values
                        .get(&handle)
                        .copied(),
                );
            }
            slot.get()
        })
    }

    pub(super) const fn handle(&self) -> u64 {
        self.handle
    }

    pub(super) fn is_built_in(&self) -> bool {
        self.content.type_name.starts_with("faxsim::protocol::hardened::")
    }

    pub(super) fn label(&self) -> &str {
        &self.content.label
    }

    pub(super) const fn size(&self) -> Bytes {
        Bytes::new(self.content.bytes)
    }

    pub(super) const fn is_idempotent(&self) -> bool {
        self.content.is_idempotent
    }

    /// Returns the first word of the label, or `X` if it has none.
    pub(super) fn name(&self) -> &str {
        let mut words =
            self.label().split(|char: char| !char.is_alphanumeric() && !"-_".contains(char));
        words.find(|word| !word.is_empty()).unwrap_or("X")
    }

    /// Returns the first letter of the label as an ASCII capital, or `X` if it has none.
    pub(super) fn initial(&self) -> u8 {
        self.label().bytes().find(u8::is_ascii_alphabetic).unwrap_or(b'X').to_ascii_uppercase()
    }

    /// Returns the value if it has the type `T`.
    pub(super) fn decode<T: CustomValue>(&self) -> Option<T> {
        (*self.content.type_name == *T::stored_type_name()).then(|| {
            serde_json::from_str(&self.content.json).unwrap_or_else(|error| {
                panic!("{} cannot be read back from JSON: {error}", self.label())
            })
        })
    }

    /// Returns the entry of the value as `visitor` leaves it.
    pub(super) fn rewritten(&'static self, usage: Usage, visitor: Visitor<'_>) -> &'static Self {
        self.rewrite.get().map_or(self, |rewrite| rewrite(self, usage, visitor))
    }

    fn rewrite_as<T: CustomValue>(
        &'static self,
        usage: Usage,
        visitor: Visitor<'_>,
    ) -> &'static Self {
        let has_nothing_to_visit = match visitor {
            Visitor::Servers(_) => &self.has_no_servers,
            Visitor::Rounds { .. } => &self.has_no_rounds,
        };
        if has_nothing_to_visit.load(Ordering::Relaxed) {
            return self;
        }
        let Some(mut value) = self.decode::<T>() else { return self };
        let mut visits = 0;
        match visitor {
            Visitor::Servers(visit) => value.servers_mut(&mut |server| {
                visits += 1;
                visit(server);
            }),
            Visitor::Rounds { sender, receiver, visit } => {
                value.rounds_mut(sender, receiver, &mut |issuer, round| {
                    visits += 1;
                    visit(issuer, round);
                });
            }
        }
        let rewritten = Self::intern(usage, &value);
        if visits == 0 && rewritten.handle == self.handle {
            has_nothing_to_visit.store(true, Ordering::Relaxed);
        }
        rewritten
    }
}

/// Shortens `text` to one short line.
fn label_for(text: &str) -> String {
    let mut chars = text.chars().map(|char| if char.is_control() { ' ' } else { char });
    let label: String = chars.by_ref().take(MAX_LABEL_CHARS).collect();
    if chars.next().is_some() { label + "..." } else { label }
}

/// A field that holds either a handle or an ordinary number.
#[derive(Deserialize)]
#[serde(untagged)]
enum Field {
    Number(u64),
    Value(Content),
}

/// Writes the value if `number` is its handle. Binary formats cannot tell the two apart on reading,
/// so they get the number.
fn serialize_field<S: Serializer>(
    number: u64,
    plain: &impl Serialize,
    usage: Usage,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let is_handle = number >= usage.first_handle() && serializer.is_human_readable();
    match is_handle.then(|| StoredValue::find(number)).flatten() {
        Some(stored) => stored.content.serialize(serializer),
        None => plain.serialize(serializer),
    }
}

fn deserialize_field<'de, D: Deserializer<'de>>(
    usage: Usage,
    deserializer: D,
) -> Result<u64, D::Error> {
    Ok(match Field::deserialize(deserializer)? {
        Field::Number(number) => number,
        Field::Value(content) => Table::insert(usage, content).handle,
    })
}

/// Serde adapter for the field of a message that may hold a handle.
pub(in crate::protocol) mod message_handle {
    use serde::{Deserialize, Deserializer, Serializer};

    use super::Usage;

    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes the field by reference")]
    pub(in crate::protocol) fn serialize<S: Serializer>(
        value: &u64,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        super::serialize_field(*value, value, Usage::Message, serializer)
    }

    pub(in crate::protocol) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<u64, D::Error> {
        if !deserializer.is_human_readable() {
            return u64::deserialize(deserializer);
        }
        super::deserialize_field(Usage::Message, deserializer)
    }
}

/// Serde adapter for the field of a timer that may hold a handle.
pub(in crate::protocol) mod timer_handle {
    use serde::de::Error as _;
    use serde::{Deserialize, Deserializer, Serializer};

    use super::Usage;
    use crate::base::ids::ServerId;

    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes the field by reference")]
    pub(in crate::protocol) fn serialize<S: Serializer>(
        id: &ServerId,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        super::serialize_field(id.0.into(), id, Usage::Timer, serializer)
    }

    pub(in crate::protocol) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<ServerId, D::Error> {
        if !deserializer.is_human_readable() {
            return ServerId::deserialize(deserializer);
        }
        let number = super::deserialize_field(Usage::Timer, deserializer)?;
        number.try_into().map(ServerId).map_err(D::Error::custom)
    }
}
