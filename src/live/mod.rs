//! The servers of a scenario as processes: each has a journal and pages on disk, can be killed, and sends what it has for its
//! peers over connections of its own. The simulator plays all around them: clients, facsimiles, the telephone network, and time.
//!
//! - [`company`](Company) follows a simulated run. Whatever a simulated server is told, its process is told as well, and has to
//!   do the same about it.
//! - `server` is such a process: one thread owns the logic. It writes what it is told to its `journal` before it does anything
//!   about it, keeps pages in its `store`, and gets messages by its `mail`.
//! - `exchange` carries the calls between servers.
//! - `wire` is how processes talk.
//!
//! This room must never know what a message means.

mod company;
mod durable;
mod exchange;
mod journal;
mod mail;
mod server;
mod store;
mod wire;

pub(crate) use company::{Company, Options, Tally};
pub(crate) use journal::{Taken, read as read_journal};
pub(crate) use server::serve;
pub(crate) use wire::Trouble;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::ids::JobId;
use crate::image::{PageImage, sample_page};
use crate::network::page::Resolution;

/// What is on the pages of each kind of document, where that is known.
pub(crate) type Pictures = Vec<Vec<Option<PageImage>>>;

/// The pages that clients and callers send: those of the scenario's files, and else pictures with the job's number. Some of the last
/// ones are kept, since each is looked at again when it arrives.
struct Originals<'a> {
    pictures: &'a Pictures,
    /// At which resolution each kind of document is scanned.
    resolutions: Vec<Resolution>,
    drawn: BTreeMap<(JobId, u32), PageImage>,
}

impl Originals<'_> {
    const MOST: usize = 64;

    fn resolution(&self, document: u32) -> Resolution {
        self.resolutions.get(document as usize).copied().unwrap_or(Resolution::Standard)
    }

    /// The page of this number, from 0, of a document of these kinds.
    fn page(&mut self, job: JobId, (document, kinds): (u32, &[u16]), page: u32) -> &PageImage {
        let picture = kinds.get(page as usize).and_then(|&kind| {
            self.pictures.get(document as usize)?.get(usize::from(kind))?.as_ref()
        });
        if let Some(picture) = picture {
            return picture;
        }
        if self.drawn.len() >= Self::MOST && !self.drawn.contains_key(&(job, page)) {
            self.drawn.pop_first();
        }
        let resolution = self.resolution(document);
        let draw = || sample_page(job.0.into(), page + 1).with_resolution(resolution);
        self.drawn.entry((job, page)).or_insert_with(draw)
    }
}

/// A mistake that can be built into the servers' processes, to see that it is found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Mistake {
    /// A server does what follows from a step before the step is in its journal.
    SendFirst,
    /// A server that starts leaves the unfinished end of its journal where it is.
    KeepTorn,
}

/// Where each server has a folder with its name, and the journal in that.
pub(crate) const SERVERS: &str = "servers";
pub(crate) const JOURNAL: &str = "journal";
