//! How the processes of a live run talk: in frames, each with a head in JSON and pages behind it.

use std::io::{self, ErrorKind, Read, Write};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::Mistake;
use super::journal::Taken;
use crate::ids::{JobId, ServerId};
use crate::protocol::{Message, Output};

/// Pages as they travel: whole files, or the octets of a call.
pub(super) type Pages = Vec<Vec<u8>>;

/// More than any head or page has. Who sends more speaks something else.
const MOST: u32 = 1 << 28;

/// What the simulator tells a server's process.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Order {
    /// The first order. Whoever connects knows this key.
    Begin {
        key: u64,
        /// Where the telephone network listens.
        exchange: u16,
        /// The server has run before.
        again: bool,
        mistake: Option<Mistake>,
    },
    /// This server can be reached here from now on.
    Address(ServerId, u16),
    /// The server is told something, with the pages that come with it. It stops before it has done more than so much about
    /// it, if that is given.
    Take(Taken, Option<usize>),
    /// Of which jobs has it pages?
    List,
}

/// What a server's process answers.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Report {
    /// It runs, and listens here; its journal has so many steps.
    Runs { port: u16, steps: usize },
    /// What it does about it. Behind that come the pages of documents that leave for clients and facsimiles, each with the
    /// number of its output.
    Done { outputs: Vec<Output>, left: Vec<usize> },
    /// It has pages of these jobs.
    Has(Vec<JobId>),
    /// It can't go on.
    Fails(Trouble),
}

/// Why a server can't go on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Trouble {
    /// The system does not do what it is asked to do: a disk is full, say.
    System(String),
    /// The server does something wrong.
    Wrong(String),
}

impl From<io::Error> for Trouble {
    fn from(error: io::Error) -> Self {
        Self::System(error.to_string())
    }
}

impl From<String> for Trouble {
    fn from(what: String) -> Self {
        Self::Wrong(what)
    }
}

impl From<&str> for Trouble {
    fn from(what: &str) -> Self {
        Self::Wrong(what.to_owned())
    }
}

/// What one server sends another.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Letter {
    /// The first on a connection.
    Greeting { key: u64, from: ServerId },
    /// The first on a call, to the telephone network: whom it calls.
    Number(ServerId),
    /// A message; a document with the pages that are there.
    Message(Message),
    /// One page more of a document.
    Page(JobId, u32),
}

/// Sends a frame.
pub(super) fn send(to: &mut impl Write, head: &impl Serialize, pages: &Pages) -> io::Result<()> {
    let mut frame = Vec::new();
    let head = serde_json::to_vec(head)?;
    frame.extend((pages.len() as u32).to_le_bytes());
    for part in std::iter::once(&head).chain(pages) {
        frame.extend((part.len() as u32).to_le_bytes());
        frame.extend(part);
    }
    to.write_all(&frame)?;
    to.flush()
}

/// Receives a frame; none when the other side has ended.
pub(super) fn receive<T: DeserializeOwned>(from: &mut impl Read) -> io::Result<Option<(T, Pages)>> {
    let pages = match number(from) {
        Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(None),
        pages => pages?,
    };
    let head = serde_json::from_slice(&part(from)?)?;
    let pages = (0..pages).map(|_| part(from)).collect::<io::Result<_>>()?;
    Ok(Some((head, pages)))
}

fn number(from: &mut impl Read) -> io::Result<u32> {
    let mut octets = [0; 4];
    from.read_exact(&mut octets)?;
    match u32::from_le_bytes(octets) {
        number if number < MOST => Ok(number),
        _ => Err(io::Error::new(ErrorKind::InvalidData, "the peer is not a server of a live run")),
    }
}

fn part(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut part = vec![0; number(from)? as usize];
    from.read_exact(&mut part)?;
    Ok(part)
}
