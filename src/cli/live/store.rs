//! The page store of a server that runs as a real process: one TIFF file per page, each written
//! atomically.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::durable;
use crate::base::ids::JobId;
use crate::models::image::{PageImage, write_tiff};

/// A set of pages, each identified by its job and zero-based page number.
pub(super) type PageSet = BTreeSet<(JobId, u32)>;

/// A folder of page files.
pub(super) struct PageStore(PathBuf);

/// Returns a page's file name, such as "job-7-page-1.tif". File names count pages from 1.
fn file_name(job: JobId, page: u32) -> String {
    format!("job-{}-page-{}.tif", job.0, page + 1)
}

fn parse_file_name(name: &str) -> Option<(JobId, u32)> {
    let (job, page) = name.strip_prefix("job-")?.strip_suffix(".tif")?.split_once("-page-")?;
    Some((JobId(job.parse().ok()?), page.parse::<u32>().ok()?.checked_sub(1)?))
}

impl PageStore {
    /// Opens the store in `folder`, creating the folder if necessary.
    pub(super) fn open(folder: &Path) -> io::Result<Self> {
        durable::create_folder(folder)?;
        Ok(Self(folder.to_owned()))
    }

    /// Writes a page and syncs it to disk.
    pub(super) fn write(&self, job: JobId, page: u32, contents: &[u8]) -> io::Result<()> {
        durable::replace(&self.0.join(file_name(job, page)), contents)
    }

    pub(super) fn read(&self, job: JobId, page: u32) -> io::Result<Vec<u8>> {
        fs::read(self.0.join(file_name(job, page)))
    }

    /// Deletes a page if it exists. The deletion need not be synced: if a crash undoes it, the
    /// restart deletes every page that the server should not hold according to its journal.
    pub(super) fn delete(&self, job: JobId, page: u32) -> io::Result<()> {
        match fs::remove_file(self.0.join(file_name(job, page))) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            deleted => deleted,
        }
    }

    /// Deletes all pages except `wanted`. Returns the first wanted page that is missing, if any.
    pub(super) fn retain_only(&self, wanted: &PageSet) -> io::Result<Option<(JobId, u32)>> {
        let on_disk = self.list()?;
        for &(job, page) in on_disk.difference(wanted) {
            self.delete(job, page)?;
        }
        Ok(wanted.difference(&on_disk).next().copied())
    }

    pub(super) fn list(&self) -> io::Result<PageSet> {
        let mut pages = PageSet::new();
        for entry in fs::read_dir(&self.0)? {
            pages.extend(entry?.file_name().to_str().and_then(parse_file_name));
        }
        Ok(pages)
    }
}

/// Encodes a page as a TIFF file, the format for disk space and for LAN transfers.
pub(super) fn encode_page(page: &PageImage) -> Vec<u8> {
    write_tiff(std::slice::from_ref(page))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retain_only_deletes_other_pages_and_reports_missing_ones() {
        let folder = tempfile::tempdir().unwrap();
        let store = PageStore::open(folder.path()).unwrap();
        for (job, page) in [(7, 0), (7, 1), (8, 0)] {
            store.write(JobId(job), page, &[job as u8, page as u8]).unwrap();
        }
        assert_eq!(store.read(JobId(7), 1).unwrap(), [7, 1]);
        let first_page = PageSet::from([(JobId(7), 0)]);
        assert_eq!(store.retain_only(&first_page).unwrap(), None);
        assert_eq!(store.list().unwrap(), first_page);
        let with_missing_page = PageSet::from([(JobId(7), 0), (JobId(7), 2)]);
        assert_eq!(store.retain_only(&with_missing_page).unwrap(), Some((JobId(7), 2)));
    }
}
