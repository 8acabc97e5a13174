//! Serializes a recorded run for the player script, `animation.js`.
//!
//! To keep the page small, each table is a flat list of integers with its rows one after another,
//! and strings are interned. A row's time is given as the milliseconds since the previous row.

use serde::Serialize;

use super::map::{MapLayout, Point};
use super::pacing::Pacing;
use super::render::render_for_script;
use super::{CaptionKind, Recording};
use crate::ordering::CompactMap;

/// The widths for which a map is laid out: phone, tablet and desktop.
const MAP_WIDTHS: [i32; 3] = [340, 640, 950];

/// Replaces the job number in a caption, so that different jobs share one interned string.
const JOB_PLACEHOLDER: char = '\u{1}';

/// The JSON document that the script reads. Strings in table rows are indices into `strings`.
#[derive(Serialize)]
struct ScriptData<'a> {
    /// The start of the run, in seconds since Monday 00:00.
    #[serde(rename = "clock")]
    start_secs: u64,
    /// The simulated time at which the recording ends, in milliseconds.
    until: u64,
    /// The names of all nodes, by node index.
    names: Vec<&'a str>,
    /// Each server's number of lines and disk capacity in octets.
    servers: Vec<(u32, u64)>,
    /// The string table.
    #[serde(rename = "words")]
    strings: Vec<String>,
    /// The keyframes that map simulated time to playback time. Columns: simulated time, playback
    /// time. Both are relative to the previous row.
    #[serde(rename = "beats")]
    keyframes: Vec<u64>,
    /// The transfers. Columns: time, duration, sender, receiver, label (0 for a fax rather than a
    /// message), job number (0 for none), whether via the PSTN.
    #[serde(rename = "moves")]
    transfers: Vec<u64>,
    /// A table for each server. Columns: time, busy lines, waiting documents, octets stored,
    /// status.
    #[serde(rename = "levels")]
    server_states: Vec<Vec<u64>>,
    /// A table for each LAN and bridge. Columns: time, status.
    links: Vec<Vec<u64>>,
    /// The captions. Columns: time, text, job, kind.
    #[serde(rename = "lines")]
    captions: Vec<u64>,
    /// For each of the `MAP_WIDTHS`, every node's path to the LAN backbone (`[0]`) and to the PSTN
    /// backbone (`[1]`).
    #[serde(rename = "maps")]
    backbone_paths: Vec<[Vec<Vec<Point>>; 2]>,
}

/// Interns strings, so that each is serialized once.
#[derive(Default)]
struct StringTable {
    strings: Vec<String>,
    indices: CompactMap<String, u64>,
}

impl StringTable {
    fn intern(&mut self, text: &str) -> u64 {
        if let Some(index) = self.indices.get(text) {
            return *index;
        }
        let index = self.strings.len() as u64;
        self.strings.push(text.to_owned());
        self.indices.insert(text.to_owned(), index);
        index
    }
}

/// Advances `last` to `at` and returns the difference.
fn advance_to(last: &mut u64, at: u64) -> u64 {
    let delta = at - *last;
    *last = at;
    delta
}

/// Returns an SVG map for each of the [`MAP_WIDTHS`], and `recording` as JSON that is safe to embed
/// in a `<script>` element.
pub(in crate::report) fn render_player_data(recording: &Recording<'_>) -> (Vec<String>, String) {
    let maps = MAP_WIDTHS.map(|width| MapLayout::new(&recording.network, width));
    let svgs = maps.iter().map(|map| render_for_script(&recording.network, map)).collect();
    (svgs, serialize_recording(recording, maps.into()))
}

fn serialize_recording(recording: &Recording<'_>, maps: Vec<MapLayout>) -> String {
    let mut strings = StringTable::default();
    // Index 0 is the empty string.
    strings.intern("");
    let mut last_time = 0;
    let mut transfers = Vec::with_capacity(recording.transfers.len() * 7);
    for transfer in &recording.transfers {
        let label = transfer.label.as_ref().map_or(0, |text| strings.intern(text));
        let job = transfer.job.unwrap_or(0).into();
        let [from, to] = transfer.endpoints.map(|node| node as u64);
        let delta = advance_to(&mut last_time, transfer.start);
        transfers.extend([
            delta,
            transfer.end - transfer.start,
            from,
            to,
            label,
            job,
            transfer.via_pstn.into(),
        ]);
    }
    let mut captions = Vec::with_capacity(recording.captions.len() * 4);
    last_time = 0;
    for caption in &recording.captions {
        let text = match caption.job {
            Some(job) => {
                // "ob" matches both "Job" and "job".
                caption.text.replace(&format!("ob {job}"), &format!("ob {JOB_PLACEHOLDER}"))
            }
            None => caption.text.clone(),
        };
        let kind = match caption.kind {
            CaptionKind::Detail => 0,
            CaptionKind::Plain => 1,
            CaptionKind::Fault => 2,
            CaptionKind::Takeover => 3,
            CaptionKind::Refusal => 4,
            CaptionKind::Loss => 5,
        };
        let job = caption.job.unwrap_or(0).into();
        captions.extend([advance_to(&mut last_time, caption.at), strings.intern(&text), job, kind]);
    }
    let server_states = recording.server_states.iter().map(|snapshots| {
        let mut last_time = 0;
        let row = |snapshot: &super::ServerSnapshot| {
            let delta = advance_to(&mut last_time, snapshot.at);
            [
                delta,
                snapshot.busy_lines.into(),
                snapshot.waiting_documents,
                snapshot.stored_octets,
                strings.intern(&snapshot.status),
            ]
        };
        snapshots.iter().flat_map(row).collect()
    });
    let server_states = server_states.collect();
    let link_states = recording.link_states.iter().map(|changes| {
        let mut last_time = 0;
        changes
            .iter()
            .flat_map(|(at, state)| [advance_to(&mut last_time, *at), strings.intern(state)])
            .collect()
    });
    let link_states = link_states.collect();
    let mut previous_keyframe = [0, 0];
    let keyframes = Pacing::new(recording).0.into_iter().flat_map(|keyframe| {
        let delta = [keyframe[0] - previous_keyframe[0], keyframe[1] - previous_keyframe[1]];
        previous_keyframe = keyframe;
        delta
    });
    let data = ScriptData {
        start_secs: recording.start_secs,
        until: recording.end,
        names: recording.network.node_names().collect(),
        servers: recording
            .network
            .servers
            .iter()
            .map(|server| (server.lines, server.storage))
            .collect(),
        keyframes: keyframes.collect(),
        transfers,
        server_states,
        links: link_states,
        captions,
        backbone_paths: maps.into_iter().map(|map| map.backbone_paths).collect(),
        strings: strings.strings,
    };
    serde_json::to_string(&data)
        .expect("integers and strings always serialize")
        .replace('<', "\\u003c")
}
