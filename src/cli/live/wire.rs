//! The wire format between the processes of a live run, in which servers are real processes. Each
//! frame consists of a JSON header followed by pages.

use std::io::{self, ErrorKind, Read, Write};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::InjectedBug;
use super::journal::JournalEntry;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::{Message, Output};

/// The pages of a frame: TIFF files, or encoded page data as sent in a fax call.
pub(super) type Pages = Vec<Vec<u8>>;

/// Upper bound on every length and count in a frame. A larger value means that the other end is not
/// using this wire format.
const MAX_LENGTH: u32 = 1 << 28;

/// A request from the simulator to a server process.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum ControlRequest {
    /// The first request. `key` is the shared secret that peers present when they connect.
    Init {
        key: u64,
        /// The port of the telephone exchange.
        exchange_port: u16,
        /// Whether the server has run before.
        is_restart: bool,
        bug: Option<InjectedBug>,
    },
    /// Announces the port on which a server listens.
    SetAddress(ServerId, u16),
    /// Executes a step (the handling of one input) with the frame's pages. The second field limits
    /// the number of outputs executed, to simulate a crash in the middle of the step.
    RunStep(JournalEntry, Option<usize>),
    /// Asks for the jobs of which the server stores pages.
    ListJobs,
}

/// A reply from a server process to the simulator.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum ControlReply {
    /// The server is listening on `port`, and has replayed `steps` journal entries.
    Ready { port: u16, steps: usize },
    /// The outputs of a step. The frame's pages are those sent to clients and remote fax machines;
    /// `output_indices` holds, for each page, the index of the output that sent it.
    StepDone { outputs: Vec<Output>, output_indices: Vec<usize> },
    /// The jobs of which the server stores pages.
    StoredJobs(Vec<JobId>),
    /// The server cannot continue.
    Failed(ServerError),
}

/// A fatal error of a server process.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ServerError {
    /// An I/O operation failed, for example because the disk is full.
    Io(String),
    /// The server behaved incorrectly, or failed in another way that the text describes.
    Misbehaviour(String),
}

impl From<io::Error> for ServerError {
    fn from(error: io::Error) -> Self {
        Self::Io(error.to_string())
    }
}

impl From<String> for ServerError {
    fn from(message: String) -> Self {
        Self::Misbehaviour(message)
    }
}

impl From<&str> for ServerError {
    fn from(message: &str) -> Self {
        Self::Misbehaviour(message.to_owned())
    }
}

/// The header of a frame from one server to another.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum PeerFrame {
    /// The first frame that a server receives on a connection. `key` is the run's shared secret.
    Greeting { key: u64, from: ServerId },
    /// The first frame of a call: tells the exchange which server to connect to.
    Dial(ServerId),
    /// A protocol message. If it carries a document, the frame's pages are those available so far.
    Message(Message),
    /// A further page of a document, with its zero-based number.
    Page(JobId, u32),
}

/// Sends a frame: the page count, then the header and each page, each preceded by its length. All
/// numbers are 32-bit little-endian.
pub(super) fn send(to: &mut impl Write, header: &impl Serialize, pages: &Pages) -> io::Result<()> {
    let mut frame = Vec::new();
    let header = serde_json::to_vec(header)?;
    frame.extend((pages.len() as u32).to_le_bytes());
    for chunk in std::iter::once(&header).chain(pages) {
        frame.extend((chunk.len() as u32).to_le_bytes());
        frame.extend(chunk);
    }
    to.write_all(&frame)?;
    to.flush()
}

/// Receives a frame. Returns `None` if the other side has closed the connection.
pub(super) fn receive<T: DeserializeOwned>(from: &mut impl Read) -> io::Result<Option<(T, Pages)>> {
    let page_count = match read_length(from) {
        Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(None),
        result => result?,
    };
    let header = serde_json::from_slice(&read_chunk(from)?)?;
    let pages = (0..page_count).map(|_| read_chunk(from)).collect::<io::Result<_>>()?;
    Ok(Some((header, pages)))
}

fn read_length(from: &mut impl Read) -> io::Result<u32> {
    let mut bytes = [0; 4];
    from.read_exact(&mut bytes)?;
    match u32::from_le_bytes(bytes) {
        length if length < MAX_LENGTH => Ok(length),
        _ => Err(io::Error::new(ErrorKind::InvalidData, "the peer is not a server of a live run")),
    }
}

fn read_chunk(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut chunk = vec![0; read_length(from)? as usize];
    from.read_exact(&mut chunk)?;
    Ok(chunk)
}
