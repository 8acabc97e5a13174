//! Runs the servers of a scenario as real processes, which is called a live run. Each process keeps
//! a write-ahead journal and page files on disk, can be killed, and talks to its peers over TCP.
//! The simulator supplies the environment: clients, remote fax machines (facsimiles), the telephone
//! network and time.
//!
//! - The [`Supervisor`] observes a simulated run. It gives each process the same inputs as its
//!   simulated server, and requires the same outputs.
//! - `server` is one such process, with a single thread that owns the protocol state machine. The
//!   server writes each input to its `journal` before acting on it, keeps pages in its `store`, and
//!   receives messages through its `mailbox`.
//! - `exchange` is the telephone exchange: a TCP proxy that connects PSTN calls between servers.
//! - `wire` defines the format in which the processes communicate.
//!
//! This module must not depend on the meaning of protocol messages, except to recognise documents
//! and heartbeats.

mod durable;
mod exchange;
mod journal;
mod mailbox;
mod server;
mod store;
mod supervisor;
mod wire;

pub(crate) use journal::{JournalEntry, read as read_journal};
pub(crate) use server::serve;
pub(crate) use supervisor::{LiveStats, Supervisor, SupervisorOptions};
pub(crate) use wire::ServerError;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::base::ids::JobId;
use crate::models::image::{PageImage, sample_page};
use crate::models::network::page::Resolution;

/// The page images that a scenario supplies, indexed by document kind (the document's position in
/// the scenario), then by page kind (the page's position in that document's `pages` list). An entry
/// is `None` if the scenario has no image file for that page.
pub(crate) type PageImages = Vec<Vec<Option<PageImage>>>;

/// The pages that clients and calling fax machines send: images from the scenario's files, or else
/// generated pages that show the job's number.
struct OriginalPages<'a> {
    images: &'a PageImages,
    /// The scan resolution of each document kind.
    resolutions: Vec<Resolution>,
    /// Recently generated pages, keyed by job and zero-based page number. A page is needed twice:
    /// when it is submitted, and for comparison when it is delivered.
    cache: BTreeMap<(JobId, u32), PageImage>,
}

impl OriginalPages<'_> {
    const CACHE_CAPACITY: usize = 64;

    fn resolution(&self, document_kind: u32) -> Resolution {
        self.resolutions.get(document_kind as usize).copied().unwrap_or(Resolution::Standard)
    }

    /// Returns the original of a job's `page` (zero-based), given the job's document kind and page
    /// kinds. `page_kinds` has one entry for each page of the job.
    fn page(
        &mut self,
        job: JobId,
        (document_kind, page_kinds): (u32, &[u16]),
        page: u32,
    ) -> &PageImage {
        let image = page_kinds.get(page as usize).and_then(|&kind| {
            self.images.get(document_kind as usize)?.get(usize::from(kind))?.as_ref()
        });
        if let Some(image) = image {
            return image;
        }
        if self.cache.len() >= Self::CACHE_CAPACITY && !self.cache.contains_key(&(job, page)) {
            self.cache.pop_first();
        }
        let resolution = self.resolution(document_kind);
        let generate = || sample_page(job.0.into(), page + 1).with_resolution(resolution);
        self.cache.entry((job, page)).or_insert_with(generate)
    }
}

/// A bug that can be injected into the server processes, to test that a live run detects it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum InjectedBug {
    /// The server executes a step's outputs before it writes the step to its journal.
    SendFirst,
    /// On restart, the server does not remove a torn (partly written) last line from its journal.
    KeepTorn,
}

/// The folder that holds one data folder per server, named after the server.
pub(crate) const SERVERS_FOLDER: &str = "servers";
/// The name of the journal in a server's data folder.
pub(crate) const JOURNAL_FILE: &str = "journal";
