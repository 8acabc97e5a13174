//! The telephone exchange of a live run, in which servers are real processes: a TCP proxy that
//! connects calls between them.

use std::io;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use super::wire::{PeerFrame, receive};
use crate::base::ids::ServerId;
use crate::base::ordering::CompactMap;

/// The listening port of each running server.
pub(super) type PortDirectory = Arc<Mutex<CompactMap<ServerId, u16>>>;

/// Starts the exchange on a background thread and returns its port.
pub(super) fn spawn(directory: &PortDirectory) -> io::Result<u16> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let port = listener.local_addr()?.port();
    let directory = Arc::clone(directory);
    thread::spawn(move || {
        for call in listener.incoming().flatten() {
            let directory = Arc::clone(&directory);
            thread::spawn(move || connect(call, &directory));
        }
    });
    Ok(port)
}

/// Connects a call to the dialled server, and forwards the caller's data until either side hangs
/// up. Data flows only from the caller to the callee.
fn connect(mut call: TcpStream, directory: &PortDirectory) {
    let Ok(Some((PeerFrame::Dial(to), _))) = receive(&mut call) else { return };
    let port = directory.lock().unwrap_or_else(PoisonError::into_inner).get(&to).copied();
    let Some(Ok(mut callee)) = port.map(|port| TcpStream::connect((Ipv4Addr::LOCALHOST, port)))
    else {
        return;
    };
    let _ = io::copy(&mut call, &mut callee);
}
