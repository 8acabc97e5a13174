//! What peers have sent a server: it comes by connections that they make, each read by a thread of its own.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;
use std::time::Duration;

use super::wire::{Letter, Pages, receive};
use crate::ids::{JobId, ServerId};
use crate::ordering::CollectByInsertion as _;
use crate::protocol::Message;

/// How long a message may take from one process to another on the same machine, however busy that is.
const PATIENCE: Duration = Duration::from_secs(30);

/// Messages and documents that have come.
pub(super) struct Mail {
    inbox: Receiver<(ServerId, Letter, Pages)>,
    messages: BTreeSet<(ServerId, Message)>,
    documents: BTreeMap<(ServerId, JobId), BTreeMap<u32, Vec<u8>>>,
}

impl Mail {
    /// Listens, on a port that the system chooses, to those who know the key.
    pub(super) fn open(key: u64) -> io::Result<(Self, u16)> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let port = listener.local_addr()?.port();
        let (out, inbox) = mpsc::channel();
        thread::spawn(move || {
            for connection in listener.incoming().flatten() {
                let out = out.clone();
                thread::spawn(move || read(connection, key, &out));
            }
        });
        Ok((Self { inbox, messages: BTreeSet::new(), documents: BTreeMap::new() }, port))
    }

    /// Waits until this message is there, a document with all of its pages.
    pub(super) fn wait_for(
        &mut self,
        from: ServerId,
        message: Message,
        pages: u32,
    ) -> Result<Pages, String> {
        let document = message.job().filter(|_| message.is_document());
        loop {
            let there = document.map_or(0, |job| {
                self.documents.get(&(from, job)).map_or(0, |pages| pages.len() as u32)
            });
            if self.messages.contains(&(from, message)) && (document.is_none() || there >= pages) {
                break;
            }
            let Ok((from, letter, pages)) = self.inbox.recv_timeout(PATIENCE) else {
                return Err(match document {
                    Some(_) => format!("{there} of {pages} pages arrived with `{message}`"),
                    None => format!("`{message}` did not arrive"),
                });
            };
            self.take(from, &letter, pages);
        }
        let pages = document.and_then(|job| self.documents.remove(&(from, job)));
        Ok(pages.unwrap_or_default().into_values().collect())
    }

    fn take(&mut self, from: ServerId, letter: &Letter, pages: Pages) {
        match *letter {
            Letter::Message(message) => {
                if let Some(job) = message.job().filter(|_| message.is_document()) {
                    self.documents.insert((from, job), (0..).zip(pages).collect_by_insertion());
                }
                self.messages.insert((from, message));
            }
            Letter::Page(job, page) => {
                let document = self.documents.entry((from, job)).or_default();
                document.extend(pages.into_iter().map(|file| (page, file)));
            }
            Letter::Greeting { .. } | Letter::Number(_) => {}
        }
    }
}

/// Reads what comes by a connection until it ends. Nobody minds a connection that breaks: the simulator knows what has arrived.
fn read(mut connection: TcpStream, key: u64, out: &Sender<(ServerId, Letter, Pages)>) {
    let Ok(Some((Letter::Greeting { key: said, from }, _))) = receive(&mut connection) else {
        return;
    };
    if said != key {
        return;
    }
    while let Ok(Some((letter, pages))) = receive(&mut connection) {
        if out.send((from, letter, pages)).is_err() {
            return;
        }
    }
}
