//! Animates a run in an SVG file: faxes and messages move across a map of the network, and bars show each server's
//! line and disk usage. Works on plain names, indices and times in milliseconds, and does not
//! depend on the simulator. A job is one fax, and a document is its pages.
//!
//! - `map` lays out the network and routes messages across it.
//! - `render` draws the map as SVG.
//! - `pacing` maps simulated time to playback time.
//! - `animated_svg` writes a self-playing SVG.

mod animated_svg;
mod map;
mod pacing;
mod render;

use std::borrow::Cow;

pub(crate) use animated_svg::{MAX_TRANSFERS, render_animated_svg};

/// The events of a run, recorded for playback. Times are milliseconds of simulated time.
#[derive(Debug)]
pub(crate) struct Recording<'a> {
    pub(crate) title: &'a str,
    /// The time at which the recording ends.
    pub(crate) end: u64,
    pub(crate) network: Topology<'a>,
    /// Sorted by start time.
    pub(crate) transfers: Vec<Transfer>,
    /// Sorted by time.
    pub(crate) captions: Vec<Caption>,
    /// The state changes of each server.
    pub(crate) server_states: Vec<Vec<ServerSnapshot>>,
    /// The state changes of each LAN, followed by those of each bridge: the time and the new status
    /// text, which is empty in normal operation.
    pub(crate) link_states: Vec<Vec<(u64, &'static str)>>,
}

/// The nodes and links shown on the map.
///
/// Nodes share one index space: servers first, then clients, then facsimiles (remote
/// fax machines).
#[derive(Debug)]
pub(crate) struct Topology<'a> {
    pub(crate) servers: Vec<MapServer<'a>>,
    /// The name and LAN index of each client.
    pub(crate) clients: Vec<(&'a str, usize)>,
    pub(crate) facsimiles: Vec<&'a str>,
    pub(crate) lans: Vec<&'a str>,
    /// The name of each bridge and the indices of the LANs that it joins.
    pub(crate) bridges: Vec<(&'a str, Vec<usize>)>,
}

/// A server on the map.
#[derive(Debug)]
pub(crate) struct MapServer<'a> {
    pub(crate) name: Cow<'a, str>,
    /// The index of the server's LAN.
    pub(crate) lan: usize,
    pub(crate) lines: u32,
    /// The disk capacity in bytes.
    pub(crate) disk: u64,
    /// The server is low on disk space when this many bytes or fewer are free.
    pub(crate) low_water: u64,
}

impl Topology<'_> {
    /// Returns the node index of the client at `index`.
    pub(crate) const fn client_node(&self, index: usize) -> usize {
        self.servers.len() + index
    }

    /// Returns the node index of the facsimile at `index`.
    pub(crate) const fn facsimile_node(&self, index: usize) -> usize {
        self.client_node(self.clients.len()) + index
    }

    /// Returns the names of all nodes, in index order.
    pub(super) fn node_names(&self) -> impl Iterator<Item = &str> {
        let servers = self.servers.iter().map(|server| &*server.name);
        let clients = self.clients.iter().map(|(name, _)| *name);
        servers.chain(clients).chain(self.facsimiles.iter().copied())
    }
}

/// A document or message travelling from one node to another.
#[derive(Debug)]
pub(crate) struct Transfer {
    pub(crate) start: u64,
    /// The arrival time. Equals `start` if the transfer takes negligible time.
    pub(crate) end: u64,
    /// The node indices of the sender and the receiver.
    pub(crate) endpoints: [usize; 2],
    /// Whether the transfer uses the telephone network rather than the LANs.
    pub(crate) via_pstn: bool,
    /// A short description of the message, or `None` for a document.
    pub(crate) label: Option<Cow<'static, str>>,
    pub(crate) job: Option<u32>,
}

/// A server's load and status from the time `at` until the next snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ServerSnapshot {
    pub(crate) at: u64,
    pub(crate) busy_lines: u32,
    pub(crate) waiting_documents: u64,
    pub(crate) stored_bytes: u64,
    /// The status text, which is empty in normal operation. Otherwise it starts with a symbol, such
    /// as ▨ for a failure or ▲ for a shortage or a slowdown.
    pub(crate) status: Cow<'static, str>,
}

/// A sentence that describes an event.
#[derive(Clone, Debug)]
pub(crate) struct Caption {
    pub(crate) at: u64,
    pub(crate) text: String,
    pub(crate) kind: CaptionKind,
}

/// The category of a caption, which determines how prominently it is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CaptionKind {
    /// Shown only when the viewer follows a single job.
    Detail,
    Plain,
    /// A component fails or slows down, or a planned drain of a server begins.
    Fault,
    /// A peer takes a job over.
    Takeover,
    /// A job is rejected or failed.
    Refusal,
    /// A job is lost or duplicated.
    Loss,
}

/// Returns a topology with `server_count` servers and `lan_count` LANs. One bridge joins all the
/// LANs.
#[cfg(test)]
fn test_topology(server_count: usize, lan_count: usize) -> Topology<'static> {
    let server = |index| MapServer {
        name: format!("server{index}").into(),
        lan: index % lan_count,
        lines: 2,
        disk: 1_000,
        low_water: 100,
    };
    Topology {
        servers: (0..server_count).map(server).collect(),
        clients: (0..server_count).map(|index| ("pc", index % lan_count)).collect(),
        facsimiles: vec!["fax57"],
        lans: vec!["lan11"; lan_count],
        bridges: vec![("bridge13", (0..lan_count).collect())],
    }
}

/// Returns a recording without any events.
#[cfg(test)]
fn empty_recording() -> Recording<'static> {
    Recording {
        title: "",
        end: 1_000,
        transfers: Vec::new(),
        captions: Vec::new(),
        server_states: vec![Vec::new(); 3],
        link_states: vec![Vec::new(); 3],
        network: test_topology(3, 2),
    }
}
