//! Reads what a row says about the path of its call: the identifiers that tie it to other legs, and
//! whether its ends are inside or outside the site (the organisation that keeps the log).

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};

use super::leg::Leg;
use crate::call_logs::detection::columns::CallField;
use crate::call_logs::detection::layout::Column;
use crate::call_logs::detection::sides::is_extension_number;
use crate::call_logs::input::rows::Row;
use crate::call_logs::input::words;

/// Indices of the two ends of a call.
pub(crate) const CALLER: usize = 0;
pub(crate) const CALLEE: usize = 1;

/// The starts of the names of FreePBX's dialplan contexts for calls from a trunk
/// (`extensions.conf` in its core module).
const TRUNK_CONTEXTS: [&str; 8] = [
    "from-trunk",
    "from-pstn",
    "from-did",
    "ext-did",
    "from-sip-external",
    "from-external",
    "from-dahdi",
    "from-zaptel",
];
/// The context for calls from outside in the sample configurations of FreeSWITCH and Asterisk.
const PUBLIC_CONTEXT: &str = "public";
/// The most characters of a feature code such as `*97`, or of an extension's device name.
const MAX_CODE_LENGTH: usize = 6;
/// FreePBX's context for calls from an extension.
const EXTENSION_CONTEXT: &str = "from-internal";

/// The place of one end of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    Inside,
    Outside,
}

/// The path of a call. Names are stored as hashes, because nearly every row has new ones. A hash of
/// 0 means that the row has no such name.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Routing {
    /// Identifiers that other legs of the call may share.
    pub(crate) ids: [u64; 3],
    /// Whether the row names another leg, so that its identifiers alone decide what it joins.
    pub(crate) is_linked: bool,
    /// Whether the leg starts at one of Asterisk's `Local` channels, which pass a call on within
    /// the PBX.
    pub(crate) is_passed_on: bool,
    /// Whether an extension made the call, and the PBX connected it to no other channel.
    pub(crate) stays_in_pbx: bool,
    /// The places of the caller and the callee, as far as the row shows them.
    pub(crate) ends: [Option<Side>; 2],
    /// The devices or trunks of the caller and the callee.
    peers: [u64; 2],
}

impl Routing {
    /// Reads the routing columns of `row`. `numbers` are those of the caller and the callee, and
    /// `did` is the site's number that was dialled.
    pub(crate) fn read(
        &mut self,
        columns: &[Column],
        row: &Row<'_>,
        numbers: [&str; 2],
        did: Option<&str>,
    ) {
        let (mut call_id, mut linked_id, mut channels) = (0, 0, [""; 2]);
        let mut context_side = None;
        for column in columns {
            let text = row.cell(column.index);
            let mut place =
                |end: usize, side: Option<Side>| self.ends[end] = self.ends[end].or(side);
            match column.field {
                // The first part of an identifier hashes like a whole one, so that `LinkedId`
                // matches it.
                CallField::CallId if is_id(text) => call_id = hash((call_id, text)),
                CallField::LinkedId if is_id(text) => linked_id = hash((0_u64, text)),
                CallField::CallerChannel => channels[CALLER] = text,
                CallField::CalleeChannel => channels[CALLEE] = text,
                // A fax server on the PBX's external profile calls in that context too.
                CallField::Context if text == PUBLIC_CONTEXT => {
                    context_side = (!is_extension_number(numbers[CALLER])).then_some(Side::Outside);
                }
                CallField::Context => context_side = side_of_context(text),
                CallField::CallerType => place(CALLER, side_of_device(text)),
                CallField::CalleeType => place(CALLEE, side_of_device(text)),
                // 3CX marks its own numbers.
                CallField::Caller if text.starts_with("Ext.") => place(CALLER, Some(Side::Inside)),
                CallField::Callee if text.starts_with("Ext.") || is_service_code(text) => {
                    place(CALLEE, Some(Side::Inside));
                }
                _ => {}
            }
        }
        self.is_passed_on = channels[CALLER].starts_with("Local/");
        if did.is_some_and(|did| did != numbers[CALLER]) {
            self.ends[CALLER] = Some(Side::Outside);
        } else if !self.is_passed_on {
            self.ends[CALLER] = self.ends[CALLER].or(context_side);
        }
        for end in [CALLER, CALLEE] {
            let Some((technology, peer)) = parse_channel(channels[end]) else { continue };
            self.peers[end] = hash((technology, peer));
            // An extension's device is named after its number.
            if peer == numbers[end] && technology != "DAHDI" {
                self.ends[end] = self.ends[end].or(Some(Side::Inside));
            } else if end == CALLER && peer == numbers[CALLEE] && technology != "DAHDI" {
                // A trunk is often named after the site's number on it.
                self.ends[end] = self.ends[end].or(Some(Side::Outside));
            }
        }
        let is_extension = |(technology, peer): (&str, &str)| {
            technology != "DAHDI" && peer.len() <= MAX_CODE_LENGTH && peer.parse::<u32>().is_ok()
        };
        self.stays_in_pbx = channels[CALLEE].is_empty()
            && self.ends[CALLER] == Some(Side::Inside)
            && parse_channel(channels[CALLER]).is_some_and(is_extension);
        if call_id == 0 && !channels[CALLER].is_empty() {
            call_id = hash(channels[CALLER]);
        }
        self.is_linked = linked_id != 0;
        // The halves of a `Local` channel have the same name, followed by `;1` and `;2`.
        let [from_half, to_half] = channels.map(|channel| {
            let name = channel.strip_prefix("Local/").and_then(|it| it.rsplit_once([';', ',']));
            name.map_or(0, |(name, _)| hash(name))
        });
        self.ids =
            if self.is_linked { [call_id, linked_id, 0] } else { [call_id, from_half, to_half] };
        if self.ids[1] == self.ids[0] {
            self.ids[1] = 0;
        }
    }
}

/// Finds the trunks, which are the peers from which most calls come from outside. Then marks every
/// end on a trunk as outside.
pub(crate) fn mark_trunks(legs: &mut [Leg]) {
    let mut balances: HashMap<u64, i64> = HashMap::new();
    for Routing { ends, peers, .. } in legs.iter().map(|leg| &leg.routing) {
        if let Some(side) = ends[CALLER].filter(|_| peers[CALLER] != 0) {
            *balances.entry(peers[CALLER]).or_default() +=
                if side == Side::Outside { 1 } else { -1 };
        }
    }
    balances.retain(|_, balance| *balance > 0);
    if balances.is_empty() {
        return;
    }
    for Routing { ends, peers, .. } in legs.iter_mut().map(|leg| &mut leg.routing) {
        for (side, peer) in ends.iter_mut().zip(peers) {
            if balances.contains_key(peer) {
                *side = Some(Side::Outside);
            }
        }
    }
}

/// Returns whether any of `legs` names the channel of its callee. Only then does a missing one mean
/// something.
pub(crate) fn names_callee_channels(legs: &[Leg]) -> bool {
    legs.iter().any(|leg| leg.routing.peers[CALLEE] != 0)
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

/// Splits a channel such as `PJSIP/carrier-0000002a` into its technology and its peer. Returns
/// `None` for a `Local` channel, which has no peer.
fn parse_channel(channel: &str) -> Option<(&str, &str)> {
    let (technology, rest) = channel.split_once('/').filter(|(it, _)| *it != "Local")?;
    let peer = rest.split_once('/').or_else(|| rest.rsplit_once('-')).map_or(rest, |it| it.0);
    Some((technology, peer))
}

fn side_of_context(context: &str) -> Option<Side> {
    if TRUNK_CONTEXTS.iter().any(|start| context.starts_with(start)) {
        return Some(Side::Outside);
    }
    (context == EXTENSION_CONTEXT).then_some(Side::Inside)
}

/// Places a party by 3CX's name for its type, or by Cisco's name for its device. Cisco names a
/// phone or an analogue adapter with a prefix and its MAC address.
fn side_of_device(device: &str) -> Option<Side> {
    let address = ["SEP", "ATA", "AN"].iter().find_map(|prefix| device.strip_prefix(prefix));
    if address.is_some_and(|it| it.len() >= 12 && it.bytes().all(|byte| byte.is_ascii_hexdigit())) {
        return Some(Side::Inside);
    }
    let device = words::squeeze(device);
    if words::is_in("internal extension ivr queue ringgroup ringall vmail voicemail", &device) {
        return Some(Side::Inside);
    }
    words::is_in("external externalline line lineset provider", &device).then_some(Side::Outside)
}
