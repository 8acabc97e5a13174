//! Serialises runs for the script. `history.js` has the same types.
//!
//! To keep a page small, a table of integers is one string. Each cell is the difference from the cell
//! above it, with the sign in its lowest bit. It is written in groups of five bits, lowest first, as
//! one of [`DIGITS`] each. The digits from 32 up say that another group follows.

use serde::Serialize;

use super::FilmRun;
use crate::base::ids::Part;
use crate::record::state_history::{
    ImpairedPeriod, Impairment, ImpairmentKind, LineUse, ServerHistory, Track, TrunkHistory,
};
use crate::record::window::Window;
use crate::report::animation::{CaptionKind, Recording};
use crate::report::format;

const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

#[derive(Serialize)]
struct FilmData<'a> {
    from: u64,
    /// The period in which the player looks for its first frame, unless that is the whole run.
    opening: Option<[u64; 2]>,
    runs: Vec<RunData<'a>>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct RunData<'a> {
    name: &'a str,
    /// In milliseconds since Monday 00:00.
    start: Option<u64>,
    end: u64,
    lans: &'a [String],
    bridges: &'a [(String, Vec<usize>)],
    servers: Vec<ServerData<'a>>,
    trunks: Vec<TrunkData<'a>>,
    /// The fax that the page follows.
    followed: Option<u32>,
    impairments: Vec<ImpairmentData<'a>>,
    messages: Vec<MessageData<'a>>,
    captions: Vec<(u64, &'a str)>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ServerData<'a> {
    name: &'a str,
    lan: usize,
    capacity: String,
    /// The used fraction of the disk from which it is low on space.
    low_from: f64,
    /// The three piles have the columns time and faxes.
    waiting: String,
    at_clients: String,
    at_callers: String,
    /// Columns: time, twice the used percentage plus 1 if space is low.
    disk: String,
    /// Columns: time, index in the script's `LINE_KINDS`, fax, the server for which the line works.
    lines: Vec<String>,
}

#[derive(Serialize)]
struct TrunkData<'a> {
    name: &'a str,
    channels: u32,
    /// Columns: time, channels.
    busy: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ImpairmentData<'a> {
    from: u64,
    until: u64,
    owner: &'a str,
    label: &'static str,
    /// One of "server", "lan" and "other".
    scope: &'static str,
    /// Whether a part has failed, or is slow or drained. Congestion, for example, is no outage.
    is_outage: bool,
    /// Whether the server can make no calls.
    stops_calls: bool,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct MessageData<'a> {
    start: u64,
    end: u64,
    from: Endpoint<'a>,
    to: Endpoint<'a>,
    via_pstn: bool,
    is_document: bool,
    label: String,
}

#[derive(Serialize)]
struct Endpoint<'a> {
    /// One of "server", "client" and "remote".
    kind: &'static str,
    name: &'a str,
}

/// Returns JSON that is safe to embed in a `<script>` element.
pub(super) fn to_json(runs: &[FilmRun<'_>], from_ms: u64, opening: Option<Window>) -> String {
    let opening = opening.map(|window| [window.from.ceil_millis(), window.until.ceil_millis()]);
    let data = FilmData { from: from_ms, opening, runs: runs.iter().map(run_data).collect() };
    let json = serde_json::to_string(&data).expect("numbers and strings always serialise");
    json.replace('<', "\\u003c")
}

fn run_data<'a>(run: &'a FilmRun<'_>) -> RunData<'a> {
    let history = run.history;
    RunData {
        name: &run.name,
        start: history.start.map(|start| start.as_nanos() / 1_000_000),
        end: history.end,
        lans: &history.lans,
        bridges: &history.bridges,
        servers: history.servers.iter().map(server_data).collect(),
        trunks: history.trunks.iter().map(trunk_data).collect(),
        followed: run.followed_job,
        impairments: history.impairments.iter().map(impairment_data).collect(),
        messages: run.messages.map_or_default(message_data),
        captions: run.messages.map_or_default(caption_data),
    }
}

fn server_data(server: &ServerHistory) -> ServerData<'_> {
    let capacity = server.capacity.get() as f64;
    let disk_rows = server
        .disk
        .changes()
        .iter()
        .map(|(at, level)| [*at, 2 * u64::from(level.percent_used) + u64::from(level.is_low)]);
    ServerData {
        name: &server.name,
        lan: server.lan,
        capacity: format::bytes(capacity),
        low_from: (1.0 - server.low_water.get() as f64 / capacity.max(1.0)).max(0.0),
        waiting: encode_counts(&server.waiting),
        at_clients: encode_counts(&server.at_clients),
        at_callers: encode_counts(&server.at_callers),
        disk: encode_table(disk_rows),
        lines: server.lines.iter().map(encode_line).collect(),
    }
}

fn trunk_data(trunk: &TrunkHistory) -> TrunkData<'_> {
    TrunkData { name: &trunk.name, channels: trunk.channels, busy: encode_counts(&trunk.busy) }
}

fn encode_counts(counts: &Track<u32>) -> String {
    encode_table(counts.changes().iter().map(|&(at, count)| [at, count.into()]))
}

fn encode_line(line: &Track<LineUse>) -> String {
    // A row without a fax repeats that of the row above, which takes the least space.
    let mut row = [0; 4];
    let mut rows = Vec::new();
    for &(at, line_use) in line.changes() {
        row = match line_use {
            LineUse::Idle => [at, 0, row[2], row[3]],
            LineUse::Outgoing { job, home } => [at, 1, job.0.into(), home.0.into()],
            LineUse::Incoming { job } => [at, 2, job.0.into(), row[3]],
            LineUse::Handover { job, from } => [at, 3, job.0.into(), from.0.into()],
            LineUse::Overhead => [at, 4, row[2], row[3]],
            LineUse::Down => [at, 5, row[2], row[3]],
        };
        rows.push(row);
    }
    encode_table(rows.into_iter())
}

fn encode_table<const COLUMNS: usize>(rows: impl Iterator<Item = [u64; COLUMNS]>) -> String {
    let mut text = String::new();
    let mut above = [0; COLUMNS];
    for row in rows {
        for (cell, previous) in row.into_iter().zip(above) {
            let mut bits = 2 * cell.abs_diff(previous) + u64::from(cell < previous);
            while bits >= 32 {
                text.push(DIGITS[32 + (bits % 32) as usize].into());
                bits /= 32;
            }
            text.push(DIGITS[bits as usize].into());
        }
        above = row;
    }
    text
}

fn impairment_data(period: &ImpairedPeriod) -> ImpairmentData<'_> {
    let Impairment { part, kind } = period.impairment;
    let label = match (kind, part) {
        (ImpairmentKind::Down, Part::Modem(_)) => "modem down",
        (ImpairmentKind::Down, Part::Line(_)) => "line down",
        (ImpairmentKind::Down, Part::Hook(_)) => "line stuck",
        (ImpairmentKind::Down, Part::Disk(_)) => "disk down",
        (ImpairmentKind::Down, Part::Imaging(_)) => "rendering down",
        (ImpairmentKind::Down, _) => "down",
        (ImpairmentKind::Paused, _) => "paused",
        (ImpairmentKind::Draining, _) => "draining",
        (ImpairmentKind::Slow, _) => "slow rendering",
        (ImpairmentKind::Congested, _) => "congested",
        (ImpairmentKind::WithoutTrunk, _) => "no trunk",
        (ImpairmentKind::OnStandby, _) => "standby",
    };
    ImpairmentData {
        from: period.from,
        until: period.until,
        owner: &period.owner,
        label,
        scope: match part {
            Part::Lan(_) => "lan",
            _ if part.server().is_some() => "server",
            _ => "other",
        },
        is_outage: matches!(
            kind,
            ImpairmentKind::Down
                | ImpairmentKind::Paused
                | ImpairmentKind::Draining
                | ImpairmentKind::Slow
        ),
        stops_calls: matches!(part, Part::Server(_) | Part::Modem(_))
            && kind != ImpairmentKind::Draining,
    }
}

fn message_data<'a>(recording: &'a Recording<'_>) -> Vec<MessageData<'a>> {
    let network = &recording.network;
    let names: Vec<_> = network.node_names().collect();
    let endpoint = |node: usize| {
        let kind = if node < network.client_node(0) {
            "server"
        } else if node < network.facsimile_node(0) {
            "client"
        } else {
            "remote"
        };
        Endpoint { kind, name: names[node] }
    };
    let mut messages = Vec::new();
    for transfer in &recording.transfers {
        let label = match (&transfer.label, transfer.job) {
            (Some(label), _) => label.to_string(),
            (None, Some(job)) => format!("fax {job}"),
            (None, None) => "fax".to_owned(),
        };
        messages.push(MessageData {
            start: transfer.start,
            end: transfer.end,
            from: endpoint(transfer.endpoints[0]),
            to: endpoint(transfer.endpoints[1]),
            via_pstn: transfer.via_pstn,
            is_document: transfer.label.is_none(),
            label,
        });
    }
    messages
}

fn caption_data<'a>(recording: &'a Recording<'_>) -> Vec<(u64, &'a str)> {
    let shown = recording.captions.iter().filter(|caption| caption.kind != CaptionKind::Detail);
    shown.map(|caption| (caption.at, caption.text.as_str())).collect()
}
