//! The `[pages]` and `[documents]` sections, which define page types and the document types made of
//! them. The simulation needs only the sizes of pages, not their content.

use super::page_files::{MeasuredPage, RESOLUTIONS, page_file};
use crate::base::engine::Distribution;
use crate::base::units::Bytes;
use crate::models::network::page::{PageSizes, Resolution, charts};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::parsers::{
    NamesFiles, QuantityParser, ValueParser as _, choice, count_distribution, list, page_name,
    quantity, time_distribution,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{FileUse, Section, section};
use crate::scenario::syntax::tree::Table;

section! {
    /// A custom page type, in addition to the ITU-T test charts itu1 to itu8: the pages of a file,
    /// or the sizes of one page.
    pub(in crate::scenario) struct PageKeys => PageSpec, resolve_page {
        /// A TIFF, PDF or PBM file, relative to the scenario file. Page sizes are computed at the
        /// document's `resolution`. A multi-page file adds all its pages to a document, in order.
        file: Option<Vec<MeasuredPage>> = NamesFiles(FileUse::Path, page_file()), optional;
        /// Size of the bitmap. Without `file`, this and the next three keys are required.
        raw: Option<Bytes> = page_size(), optional;
        /// Size with Modified Huffman encoding (T.4 one-dimensional).
        mh: Option<Bytes> = page_size(), optional;
        /// Size with Modified READ encoding (T.4 two-dimensional).
        mr: Option<Bytes> = page_size(), optional;
        /// Size with Modified Modified READ encoding (T.6).
        mmr: Option<Bytes> = page_size(), optional;
    }
}

/// The sizes of a custom page type, which a scenario defines in addition to the built-in ITU-T test
/// charts itu1 to itu8. If the type is defined by an image file, these are the sizes of the file's
/// first page at standard resolution.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PageSpec {
    /// Size of the bitmap.
    pub raw: Bytes,
    /// Size with Modified Huffman encoding (T.4 one-dimensional).
    pub mh: Bytes,
    /// Size with Modified READ encoding (T.4 two-dimensional).
    pub mr: Bytes,
    /// Size with Modified Modified READ encoding (T.6).
    pub mmr: Bytes,
}

section! {
    /// A type of document that clients and remote fax machines send.
    pub(in crate::scenario) struct DocumentKeys => DocumentSpec, resolve_document {
        /// Page types: itu1 to itu8, or a name under `pages`. Default if there is a `count`: itu1, itu4 and itu5.
        pages: Vec<String> = list(page_name()).at_least(1)
            .with_number_advice("the number of pages is `count`"), filled;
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

/// A document type, with its page types resolved to sizes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DocumentSpec {
    /// Sizes of the pages, at least one.
    pub pages: Vec<PageSizes>,
    /// The distribution of the page count; each page is sampled from `pages`. If `None`, the
    /// document consists of exactly `pages`, in order.
    pub count: Option<Distribution>,
    /// The scan resolution of the pages.
    pub resolution: Resolution,
    /// The distribution of the total line holding time of a call with this document, in seconds. If
    /// `None`, the time follows from dialling, the T.30 protocol and the pages.
    pub holding_time: Option<Distribution>,
}

/// Returns the parser for the size of a page in one encoding.
fn page_size() -> QuantityParser<Bytes> {
    quantity("1 B", "1 GiB")
}

fn resolve_page(
    keys: PageKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<PageSpec, ScenarioError> {
    const SIZE_KEYS: [&str; 4] = ["raw", "mh", "mr", "mmr"];
    let size_key = SIZE_KEYS.iter().find(|key| table.get(key).is_some());
    if let Some(pages) = keys.file {
        if let Some(key) = size_key {
            let message = format!("the page sizes come from `file`; remove `{key}`");
            return Err(reader.error_at_keys(table, &[key], &message));
        }
        let PageSizes { raw, mh, mr, mmr } = pages[0].sizes_at(Resolution::Standard);
        return Ok(PageSpec { raw, mh, mr, mmr });
    }
    if size_key.is_none() {
        let message = "this page type has no content; add `file = ...` with the path of a TIFF, PDF or PBM file";
        return Err(reader.error_at(&table.location, message));
    }
    let size = |key| reader.required(table, key, &page_size());
    let page = PageSpec { raw: size("raw")?, mh: size("mh")?, mr: size("mr")?, mmr: size("mmr")? };
    for (key, encoded) in [("mh", page.mh), ("mr", page.mr), ("mmr", page.mmr)] {
        if encoded > page.raw {
            let message = format!(
                "`{key}` ({encoded}) exceeds `raw` ({}); an encoded page cannot be larger than its \
                 bitmap",
                page.raw
            );
            return Err(reader.error_at_keys(table, &[key], &message));
        }
    }
    Ok(page)
}

impl PageSpec {
    /// Returns the size of the page in each encoding.
    pub(crate) fn sizes(&self) -> PageSizes {
        PageSizes { raw: self.raw, mh: self.mh, mr: self.mr, mmr: self.mmr }
    }
}

fn resolve_document(
    keys: DocumentKeys,
    _: &Table,
    reader: &ScenarioReader,
) -> Result<DocumentSpec, ScenarioError> {
    let custom_type = |name: &str| reader.root.table("pages").and_then(|pages| pages.table(name));
    let mut pages = Vec::new();
    for name in &keys.pages {
        let Some(page_type) = custom_type(name) else {
            let chart = charts::lookup(name, keys.resolution);
            pages.push(chart.expect("a page name is either a custom type or a test chart"));
            continue;
        };
        match page_type.get("file") {
            Some(file) => {
                let measured_pages = page_file().read(file, reader)?;
                pages.extend(measured_pages.iter().map(|page| page.sizes_at(keys.resolution)));
            }
            None => pages.push(PageKeys::read(page_type, reader)?.sizes()),
        }
    }
    let DocumentKeys { count, resolution, holding_time, .. } = keys;
    Ok(DocumentSpec { pages, count, resolution, holding_time })
}
