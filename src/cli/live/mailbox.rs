//! Receives the messages that peers send to a server. Each inbound connection is read by its own
//! thread.

use std::io;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;
use std::time::Duration;

use super::wire::{Pages, PeerFrame, receive};
use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::{CompactMap, CompactSet};
use crate::protocol::Message;

/// The longest wait for a message from another process on the same machine, with a margin for heavy
/// load.
const RECEIVE_TIMEOUT: Duration = Duration::from_secs(30);

/// The messages and document pages received from peers.
pub(super) struct Mailbox {
    /// The frames from all connections, each with its sender and its pages.
    inbox: Receiver<(ServerId, PeerFrame, Pages)>,
    /// Every message received so far, with its sender.
    messages: CompactSet<(ServerId, Message)>,
    /// The page files of each document, keyed by sender and job, then by zero-based page number.
    documents: CompactMap<(ServerId, JobId), CompactMap<u32, Vec<u8>>>,
}

impl Mailbox {
    /// Listens on an ephemeral port for peers that present `shared_secret`. Returns the mailbox and
    /// the port.
    pub(super) fn open(shared_secret: u64) -> io::Result<(Self, u16)> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let port = listener.local_addr()?.port();
        let (inbox_sender, inbox) = mpsc::channel();
        thread::spawn(move || {
            for connection in listener.incoming().flatten() {
                let inbox_sender = inbox_sender.clone();
                thread::spawn(move || read_connection(connection, shared_secret, &inbox_sender));
            }
        });
        Ok((Self { inbox, messages: CompactSet::new(), documents: CompactMap::new() }, port))
    }

    /// Blocks until `message` has arrived, or fails after a timeout. If the message carries a
    /// document, also waits until `page_count` pages have arrived, and returns their files.
    pub(super) fn wait_for(
        &mut self,
        from: ServerId,
        message: Message,
        page_count: u32,
    ) -> Result<Pages, String> {
        let document_job = message.job().filter(|_| message.is_document());
        loop {
            let received_pages = document_job.map_or(0, |job| {
                self.documents.get(&(from, job)).map_or(0, |pages| pages.len() as u32)
            });
            if self.messages.contains(&(from, message))
                && (document_job.is_none() || received_pages >= page_count)
            {
                break;
            }
            let Ok((frame_sender, frame, pages)) = self.inbox.recv_timeout(RECEIVE_TIMEOUT) else {
                return Err(match document_job {
                    Some(_) => {
                        format!("{received_pages} of {page_count} pages arrived with `{message}`")
                    }
                    None => format!("`{message}` did not arrive"),
                });
            };
            self.insert(frame_sender, &frame, pages);
        }
        let pages = document_job.and_then(|job| self.documents.remove(&(from, job)));
        Ok(pages.unwrap_or_default().into_values().collect())
    }

    fn insert(&mut self, from: ServerId, frame: &PeerFrame, pages: Pages) {
        match *frame {
            PeerFrame::Message(message) => {
                if let Some(job) = message.job().filter(|_| message.is_document()) {
                    self.documents.insert((from, job), (0..).zip(pages).collect());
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

/// Checks the shared secret in the peer's greeting, and then forwards the connection's frames to
/// `inbox_sender` until it closes. A broken connection is not an error: the simulator decides which
/// messages count as delivered.
fn read_connection(
    mut connection: TcpStream,
    shared_secret: u64,
    inbox_sender: &Sender<(ServerId, PeerFrame, Pages)>,
) {
    let Ok(Some((PeerFrame::Greeting { key: peer_secret, from }, _))) = receive(&mut connection)
    else {
        return;
    };
    if peer_secret != shared_secret {
        return;
    }
    while let Ok(Some((frame, pages))) = receive(&mut connection) {
        if inbox_sender.send((from, frame, pages)).is_err() {
            return;
        }
    }
}
