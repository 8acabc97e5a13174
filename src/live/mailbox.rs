//! Receives the messages that peers send to a server. Each inbound connection is read by its own
//! thread.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;
use std::time::Duration;

use super::wire::{Pages, PeerFrame, receive};
use crate::ids::{JobId, ServerId};
use crate::ordering::CollectByInsertion as _;
use crate::protocol::Message;

/// The longest wait for a message from another process on the same machine, with a margin for heavy
/// load.
const RECEIVE_TIMEOUT: Duration = Duration::from_secs(30);

/// The messages and document pages received from peers.
pub(super) struct Mailbox {
    inbox: Receiver<(ServerId, PeerFrame, Pages)>,
    messages: BTreeSet<(ServerId, Message)>,
    documents: BTreeMap<(ServerId, JobId), BTreeMap<u32, Vec<u8>>>,
}

impl Mailbox {
    /// Listens on an ephemeral port for peers that present `key`. Returns the mailbox and the port.
    pub(super) fn open(key: u64) -> io::Result<(Self, u16)> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let port = listener.local_addr()?.port();
        let (sender, inbox) = mpsc::channel();
        thread::spawn(move || {
            for connection in listener.incoming().flatten() {
                let sender = sender.clone();
                thread::spawn(move || read_connection(connection, key, &sender));
            }
        });
        Ok((Self { inbox, messages: BTreeSet::new(), documents: BTreeMap::new() }, port))
    }

    /// Blocks until `message` has arrived. For a document, also waits for the number of `pages`
    /// given, and returns their files.
    pub(super) fn wait_for(
        &mut self,
        from: ServerId,
        message: Message,
        pages: u32,
    ) -> Result<Pages, String> {
        let document = message.job().filter(|_| message.is_document());
        loop {
            let received = document.map_or(0, |job| {
                self.documents.get(&(from, job)).map_or(0, |pages| pages.len() as u32)
            });
            if self.messages.contains(&(from, message)) && (document.is_none() || received >= pages)
            {
                break;
            }
            let Ok((from, frame, pages)) = self.inbox.recv_timeout(RECEIVE_TIMEOUT) else {
                return Err(match document {
                    Some(_) => format!("{received} of {pages} pages arrived with `{message}`"),
                    None => format!("`{message}` did not arrive"),
                });
            };
            self.insert(from, &frame, pages);
        }
        let pages = document.and_then(|job| self.documents.remove(&(from, job)));
        Ok(pages.unwrap_or_default().into_values().collect())
    }

    fn insert(&mut self, from: ServerId, frame: &PeerFrame, pages: Pages) {
        match *frame {
            PeerFrame::Message(message) => {
                if let Some(job) = message.job().filter(|_| message.is_document()) {
                    self.documents.insert((from, job), (0..).zip(pages).collect_by_insertion());
                }
                self.messages.insert((from, message));
            }
            PeerFrame::Page(job, page) => {
                let document = self.documents.entry((from, job)).or_default();
                document.extend(pages.into_iter().map(|file| (page, file)));
            }
            PeerFrame::Greeting { .. } | PeerFrame::Dial(_) => {}
        }
    }
}

/// Forwards the frames of a connection to `sender` until it closes. A broken connection is not an
/// error: the simulator decides which messages count as delivered.
fn read_connection(
    mut connection: TcpStream,
    key: u64,
    sender: &Sender<(ServerId, PeerFrame, Pages)>,
) {
    let Ok(Some((PeerFrame::Greeting { key: peer_key, from }, _))) = receive(&mut connection)
    else {
        return;
    };
    if peer_key != key {
        return;
    }
    while let Ok(Some((frame, pages))) = receive(&mut connection) {
        if sender.send((from, frame, pages)).is_err() {
            return;
        }
    }
}
