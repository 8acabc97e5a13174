//! Documents and their pages as a scenario file describes them. Knows sizes, never what is on a
//! page.

use super::page_files::{FilePage, RESOLUTIONS, page_file};
use super::problem::Problem;
use super::reader::Reader;
use super::section::{Section, section};
use super::shape::{
    Shape as _, WithUnit, choice, count_distribution, list, page_name, quantity, time_distribution,
};
use super::tree::Table;
use crate::engine::Distribution;
use crate::network::page::{PageSizes, Resolution, charts};
use crate::units::Octets;

section! {
    /// A custom page type, in addition to the ITU-T test charts itu1 to itu8: the pages of a file,
    /// or the sizes of one page.
    pub(super) struct PageKeys => PageSpec, resolve_page {
        /// A black-and-white TIFF or PBM file, relative to the scenario file. Page sizes are
        /// computed at the document's `resolution`. A multi-page file adds all its pages to a
        /// document, in order.
        file: Option<Vec<FilePage>> = page_file(), optional;
        /// Size of the bitmap. Without `file`, this and the next three keys are required.
        raw: Option<Octets> = octets(), optional;
        /// Size with Modified Huffman encoding (T.4 one-dimensional).
        mh: Option<Octets> = octets(), optional;
        /// Size with Modified READ encoding (T.4 two-dimensional).
        mr: Option<Octets> = octets(), optional;
        /// Size with Modified Modified READ encoding (T.6).
        mmr: Option<Octets> = octets(), optional;
    }
}

/// A page kind of the scenario's own, next to the ITU-T test charts itu1 to itu8. That of a file has the sizes of its first
/// page at standard resolution.
#[derive(Clone, Debug, PartialEq)]
pub struct PageSpec {
    /// Size of the bitmap.
    pub raw: Octets,
    /// Size when coded by modified Huffman (T.4 one-dimensional).
    pub mh: Octets,
    /// Size when coded by modified READ (T.4 two-dimensional).
    pub mr: Octets,
    /// Size when coded by modified modified READ (T.6).
    pub mmr: Octets,
}

section! {
    /// A type of document that clients and remote fax machines send.
    pub(super) struct DocumentKeys => DocumentSpec, resolve_document {
        /// Page types: itu1 to itu8, or a name under `pages`.
        pages: Vec<String> = list(page_name()).at_least(1), required;
        /// Number of pages (rounded, at least 1), each drawn from `pages`. Default: the listed
        /// pages, in order.
        count: Option<Distribution> = count_distribution(), optional;
        /// The scan resolution. It sets the sizes of itu1 to itu8 and of pages from files (other
        /// page types have one size), and is the basis for scaling.
        resolution: Resolution = choice(&RESOLUTIONS), default r#""standard""#;
        /// Total line holding time of a call between a server and a remote fax machine, including
        /// dialling. Default: the time that dialling, T.30 and the pages take.
        holding_time: Option<Distribution> = time_distribution(), optional;
    }
}

/// A kind of document, with its page kinds resolved to sizes.
#[derive(Clone, Debug, PartialEq)]
pub struct DocumentSpec {
    /// Sizes of the pages, at least one.
    pub pages: Vec<PageSizes>,
    /// How many pages, each drawn from `pages`; when absent exactly `pages`, in order.
    pub count: Option<Distribution>,
    /// At which resolution its pages were scanned.
    pub resolution: Resolution,
    /// How long a call with it holds a line in all, if that is given.
    pub holding_time: Option<Distribution>,
}

fn octets() -> WithUnit<Octets> {
    quantity("1 B", "1 GiB")
}

fn resolve_page(keys: PageKeys, table: &Table, reader: &Reader) -> Result<PageSpec, Problem> {
    const SIZES: [&str; 4] = ["raw", "mh", "mr", "mmr"];
    let given = SIZES.iter().find(|key| table.get(key).is_some());
    if let Some(pages) = keys.file {
        if let Some(key) = given {
            let message = format!("the page sizes come from `file`; remove `{key}`");
            return Err(reader.problem_of_keys(table, &[key], &message));
        }
        let PageSizes { raw, mh, mr, mmr } = pages[0].at(Resolution::Standard);
        return Ok(PageSpec { raw, mh, mr, mmr });
    }
    if given.is_none() {
        let message =
            "this page type has no content; add `file = ...` with the path of a TIFF or PBM file";
        return Err(reader.problem(&table.place, message));
    }
    let size = |key| reader.required(table, key, &octets());
    let page = PageSpec { raw: size("raw")?, mh: size("mh")?, mr: size("mr")?, mmr: size("mmr")? };
    for (key, coded) in [("mh", page.mh), ("mr", page.mr), ("mmr", page.mmr)] {
        if coded > page.raw {
            let message = format!(
                "`{key}` ({coded}) exceeds `raw` ({}); an encoded page cannot be larger than its \
                 bitmap",
                page.raw
            );
            return Err(reader.problem_of_keys(table, &[key], &message));
        }
    }
    Ok(page)
}

impl PageSpec {
    /// Its sizes.
    pub fn sizes(&self) -> PageSizes {
        PageSizes { raw: self.raw, mh: self.mh, mr: self.mr, mmr: self.mmr }
    }
}

fn resolve_document(
    document: DocumentKeys,
    _: &Table,
    reader: &Reader,
) -> Result<DocumentSpec, Problem> {
    let own = |name: &str| reader.root.table("pages").and_then(|pages| pages.table(name));
    let mut pages = Vec::new();
    for name in &document.pages {
        let Some(kind) = own(name) else {
            let chart = charts::lookup(name, document.resolution);
            pages.push(chart.expect("a name that is no page kind's is a test chart's"));
            continue;
        };
        match kind.get("file") {
            Some(file) => {
                let file = page_file().read(file, reader)?;
                pages.extend(file.iter().map(|page| page.at(document.resolution)));
            }
            None => pages.push(PageKeys::read(kind, reader)?.sizes()),
        }
    }
    let DocumentKeys { count, resolution, holding_time, .. } = document;
    Ok(DocumentSpec { pages, count, resolution, holding_time })
}
