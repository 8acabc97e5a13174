//! The pages that a server has, each a TIFF file of its own. A file appears whole or not at all.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::durable;
use crate::ids::JobId;
use crate::image::{PageImage, write_tiff};

/// Pages, each by its job and its number from 0.
pub(super) type Numbers = BTreeSet<(JobId, u32)>;

/// A folder with pages.
pub(super) struct Store(PathBuf);

/// What a page's file is called: "job-7-page-1.tif", from 1.
fn name(job: JobId, page: u32) -> String {
    format!("job-{}-page-{}.tif", job.0, page + 1)
}

fn parse(name: &str) -> Option<(JobId, u32)> {
    let (job, page) = name.strip_prefix("job-")?.strip_suffix(".tif")?.split_once("-page-")?;
    Some((JobId(job.parse().ok()?), page.parse::<u32>().ok()?.checked_sub(1)?))
}

impl Store {
    /// Opens a folder.
    pub(super) fn open(folder: &Path) -> io::Result<Self> {
        durable::create_folder(folder)?;
        Ok(Self(folder.to_owned()))
    }

    /// Writes a page and syncs it to disk.
    pub(super) fn keep(&self, job: JobId, page: u32, file: &[u8]) -> io::Result<()> {
        durable::replace(&self.0.join(name(job, page)), file)
    }

    /// A page's file.
    pub(super) fn page(&self, job: JobId, page: u32) -> io::Result<Vec<u8>> {
        fs::read(self.0.join(name(job, page)))
    }

    /// Deletes a page, if it is there. This needs no sync: a restart deletes every page that the journal does not name.
    pub(super) fn delete(&self, job: JobId, page: u32) -> io::Result<()> {
        match fs::remove_file(self.0.join(name(job, page))) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            deleted => deleted,
        }
    }

    /// Deletes all pages but these. Says which of these is missing, if any is.
    pub(super) fn keep_only(&self, wanted: &Numbers) -> io::Result<Option<(JobId, u32)>> {
        let there = self.pages()?;
        for &(job, page) in there.difference(wanted) {
            self.delete(job, page)?;
        }
        Ok(wanted.difference(&there).next().copied())
    }

    /// The pages that are there.
    pub(super) fn pages(&self) -> io::Result<Numbers> {
        let mut pages = Numbers::new();
        for file in fs::read_dir(&self.0)? {
            pages.extend(file?.file_name().to_str().and_then(parse));
        }
        Ok(pages)
    }
}

/// A page as it is kept, and as it goes over the LANs.
pub(super) fn file(page: &PageImage) -> Vec<u8> {
    write_tiff(std::slice::from_ref(page))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_that_nobody_knows_are_deleted() {
        let folder = tempfile::tempdir().unwrap();
        let store = Store::open(folder.path()).unwrap();
        for (job, page) in [(7, 0), (7, 1), (8, 0)] {
            store.keep(JobId(job), page, &[job as u8, page as u8]).unwrap();
        }
        assert_eq!(store.page(JobId(7), 1).unwrap(), [7, 1]);
        let first = Numbers::from([(JobId(7), 0)]);
        assert_eq!(store.keep_only(&first).unwrap(), None);
        assert_eq!(store.pages().unwrap(), first);
        let others = Numbers::from([(JobId(7), 0), (JobId(7), 2)]);
        assert_eq!(store.keep_only(&others).unwrap(), Some((JobId(7), 2)));
    }
}
