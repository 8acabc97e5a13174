//! Reads what a row says about the path of its call: the identifiers that tie it to other legs, and
//! the context, devices and types of its ends.

use std::hash::{DefaultHasher, Hash, Hasher};

use super::labels::RowLabels;
use crate::base::ordering::CompactSet;
use crate::scenario::call_logs::input::rows::Row;
use crate::scenario::call_logs::input::values::MAX_CODE_LENGTH;
use crate::scenario::call_logs::input::words;
use crate::scenario::call_logs::mapping::column::Column;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::rule::Subject;

/// Indices of the two ends of a call.
pub(crate) const CALLER: usize = 0;
pub(crate) const CALLEE: usize = 1;

/// The subjects for the devices at those ends, and for their types.
pub(crate) const DEVICES: [Subject; 2] = [Subject::CallerDevice, Subject::CalleeDevice];
const TYPES: [Subject; 2] = [Subject::CallerType, Subject::CalleeType];
/// The device of all of Asterisk's `Local` channels.
pub(crate) const LOCAL_DEVICE: &str = "Local";
const EXTENSION: &str = "extension";
const TRUNK: &str = "trunk";

/// The path of a call. Names are stored as hashes, because nearly every row has new ones. A hash of
/// 0 means that the row has no such name.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Routing {
    /// Identifiers that other legs of the call may share.
    pub(crate) ids: [u64; 3],
    /// Whether the row names another leg, so that its identifiers alone decide what it joins.
    pub(crate) is_linked: bool,
    /// Whether the leg continues another: it starts at one of Asterisk's `Local` channels, which
    /// pass a call on within the PBX, or the switch dialled it for a leg that came in.
    pub(crate) is_passed_on: bool,
    /// The row's own identifier, which joins it to no other.
    pub(crate) record_id: u64,
}

impl Routing {
    /// Reads the routing columns of `row`. `numbers` are those of the caller and the callee, and
    /// `did` is the site's number that was dialled.
    pub(crate) fn read(
        columns: &[Column],
        row: &Row<'_>,
        numbers: [&str; 2],
        did: Option<&str>,
        labels: &mut RowLabels,
    ) -> Self {
        let mut call_id = 0;
        let mut linked_id = 0;
        let mut record_id = 0;
        let mut channels = [""; 2];
        let mut types = [None; 2];
        let mut context = "";
        for column in columns {
            let text = row.cell(column.index);
            let end = usize::from(matches!(
                column.field,
                CallField::Callee
                    | CallField::CalleeType
                    | CallField::CalleeDevice
                    | CallField::CalleeChannel
            ));
            match column.field {
                // The first part of an identifier hashes like a whole one, so that `LinkedId`
                // matches it.
                CallField::CallId if is_id(text) => call_id = hash((call_id, text)),
                CallField::LinkedId if is_id(text) => linked_id = hash((0_u64, text)),
                CallField::RecordId if is_id(text) => record_id = hash(text),
                CallField::CallerChannel | CallField::CalleeChannel => channels[end] = text,
                CallField::Context => context = text,
                CallField::CallerType | CallField::CalleeType => {
                    types[end] = types[end].or_else(|| type_of_device(text));
                    labels.add(TYPES[end], text);
                }
                CallField::CallerDevice | CallField::CalleeDevice => {
                    types[end] = types[end].or_else(|| type_of_device(text));
                    labels.add(DEVICES[end], text);
                }
                // 3CX marks its own numbers.
                CallField::Caller | CallField::Callee if text.starts_with("Ext.") => {
                    types[end] = Some(EXTENSION);
                }
                CallField::Callee if is_service_code(text) => types[end] = Some(EXTENSION),
                _ => {}
            }
        }
        let is_passed_on = channels[CALLER].starts_with("Local/");
        // The context of such a leg does not say where the call came from.
        if !is_passed_on {
            labels.add(Subject::Context, context);
        }
        if did.is_some_and(|did| did != numbers[CALLER]) {
            // The same column may have the dialled number of an extension's call.
            types[CALLER].get_or_insert(TRUNK);
        }
        for end in [CALLER, CALLEE] {
            let (device, peer) = parse_channel(channels[end]);
            // An extension's device is named after its number, and a trunk often after the site's.
            if peer == Some(numbers[end]) {
                types[end].get_or_insert(EXTENSION);
            } else if end == CALLER && peer == Some(numbers[CALLEE]) && context != "from-internal" {
                types[end].get_or_insert(TRUNK);
            }
            labels.add(DEVICES[end], device);
            labels.add(TYPES[end], types[end].unwrap_or_default());
        }
        if call_id == 0 && !channels[CALLER].is_empty() {
            call_id = hash(channels[CALLER]);
        }
        let is_linked = linked_id != 0;
        // The halves of a `Local` channel have the same name, followed by `;1` and `;2`.
        let [from_half, to_half] = channels.map(|channel| {
            let name = channel.strip_prefix("Local/").and_then(|rest| rest.rsplit_once([';', ',']));
            name.map_or(0, |(name, _)| hash(name))
        });
        let mut ids =
            if is_linked { [call_id, linked_id, 0] } else { [call_id, from_half, to_half] };
        if ids[1] == ids[0] {
            ids[1] = 0;
        }
        Self { ids, is_linked, is_passed_on, record_id }
    }

    /// Returns the identifier of the other leg that the row names.
    pub(super) fn linked_id(&self) -> Option<u64> {
        (self.is_linked && self.ids[1] != 0).then_some(self.ids[1])
    }

    /// Returns whether the leg was passed on from one that has one of `ids`.
    pub(crate) fn continues(&self, ids: &CompactSet<u64>) -> bool {
        self.is_passed_on && self.ids.iter().any(|id| *id != 0 && ids.contains(id))
    }
}

/// Returns whether `number` is that of the operator, or a feature code of the PBX.
fn is_service_code(number: &str) -> bool {
    number == "0" || number.starts_with(['*', '#']) && number.len() <= MAX_CODE_LENGTH
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Returns whether `text` is an identifier rather than a placeholder, such as `\N` from a database.
fn is_id(text: &str) -> bool {
    !matches!(text, "" | "0" | "-" | "\\N" | "NULL" | "null")
}

/// Returns the device of a channel such as `PJSIP/carrier-0000002a`, which is `PJSIP/carrier`, and
/// the name of its peer. Neither a `Local` channel nor a port of a DAHDI card has a peer.
fn parse_channel(channel: &str) -> (&str, Option<&str>) {
    match channel.split_once('/') {
        None => (channel, None),
        Some((LOCAL_DEVICE, _)) => (LOCAL_DEVICE, None),
        Some((technology, rest)) => {
            let peer = rest
                .split_once('/')
                .or_else(|| rest.rsplit_once('-'))
                .map_or(rest, |parts| parts.0);
            (&channel[..=technology.len() + peer.len()], (technology != "DAHDI").then_some(peer))
        }
    }
}

/// Places a party by 3CX's name for its type, or by Cisco's name for its device. Cisco names a
/// phone or an analogue adapter with a prefix and its MAC address.
fn type_of_device(device: &str) -> Option<&'static str> {
    let address = ["SEP", "ATA", "AN"].iter().find_map(|prefix| device.strip_prefix(prefix));
    if address
        .is_some_and(|text| text.len() >= 12 && text.bytes().all(|byte| byte.is_ascii_hexdigit()))
    {
        return Some(EXTENSION);
    }
    let device = words::squeeze(device);
    if words::is_in("internal extension ivr queue ringgroup ringall vmail voicemail", &device) {
        return Some(EXTENSION);
    }
    words::is_in("external externalline line lineset provider", &device).then_some(TRUNK)
}
