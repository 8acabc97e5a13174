//! Files with real pages, which page kinds name. Each is read once: from then on a table of sizes stands in the place of its
//! path, so that copies of a scenario need no other file and show nobody what is on the pages.

use std::fmt::Write as _;
use std::ops::Add;
use std::path::Path;

use serde_json::{Value as Json, json};

use super::file;
use super::problem::{Place, Problem, Source};
use super::reader::Reader;
use super::shape::Shape;
use super::tree::{Node, Table, Value};
use crate::image::{self, PageImage};
use crate::network::facsimile::t30::CallTimes;
use crate::network::facsimile::{Capabilities, Coding, Modem};
use crate::network::page::{PageSizes, Resolution};
use crate::ordering::StableSort as _;
use crate::units::{Octets, Span};

/// Resolutions by their names.
pub(super) const RESOLUTIONS: [(&str, Resolution); 2] =
    [("standard", Resolution::Standard), ("fine", Resolution::Fine)];

/// The most megabytes that a file with pages can have.
const MOST: u64 = 256;

/// The first line of a table of sizes. A line for each page and resolution follows.
const HEADER: &str = "resolution,raw,mh,mr,mmr";

/// The sizes of a page at standard and at fine resolution.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct FilePage([PageSizes; 2]);

impl FilePage {
    fn new(page: &PageImage) -> Self {
        Self(RESOLUTIONS.map(|(_, resolution)| page.clone().with_resolution(resolution).sizes()))
    }

    /// Its sizes at a resolution.
    pub(super) fn at(&self, resolution: Resolution) -> PageSizes {
        let index = RESOLUTIONS.iter().position(|(_, own)| *own == resolution);
        self.0[index.expect("there are sizes for each resolution")]
    }
}

/// Reads the pages of a file, or says what is wrong with it.
pub(super) fn open(path: &Path) -> Result<Vec<PageImage>, String> {
    let whence = "name a TIFF or PBM file, relative to the scenario file";
    let octets = file::octets(path, "a page", whence, MOST)?;
    image::read(&octets).map_err(|error| error.to_string())
}

/// How long a call with the pages of a file takes, from its answer to its end.
pub(crate) struct PageCalls {
    /// How many pages there are.
    pub(crate) pages: usize,
    /// Names of the modems of the calls.
    pub(crate) modems: [&'static str; 2],
    /// By resolution and coding: their names, the octets of all pages, and the times by modem.
    pub(crate) rows: Vec<([&'static str; 2], Octets, [Span; 2])>,
}

/// The calls with the pages of a file; none if it is no file that could have any.
pub(crate) fn page_calls(path: &Path) -> Result<Option<PageCalls>, Problem> {
    // What is no page may be a scenario; its reader says what is wrong with it otherwise.
    let Ok(octets) = file::octets(path, "", "", MOST) else { return Ok(None) };
    let pages = match image::read(&octets) {
        Err(image::ImageError::UnsupportedFormat(None)) => return Ok(None),
        read => read.map_err(|error| Problem::of(path.display().to_string(), error.to_string()))?,
    };
    let pages: Vec<_> = pages.iter().map(FilePage::new).collect();
    let modems = [Modem::V17At14400, Modem::V29At9600];
    let row = |(name, resolution), coding: Coding| {
        let sizes: Vec<_> = pages.iter().map(|page| page.at(resolution).encoded(coding)).collect();
        let times = modems.map(|modem| {
            // MMR can't do without error correction, and facsimiles that have it have MMR, too.
            let times = CallTimes::new(Capabilities { modem, ecm: coding == Coding::Mmr, coding });
            let pages = sizes.iter().map(|&octets| times.page(octets) + times.confirmation());
            times.before_first_page() + pages.fold(times.disconnect(), Add::add)
        });
        ([name, coding.name()], sizes.into_iter().sum(), times)
    };
    let rows = RESOLUTIONS.iter().flat_map(|&at| Coding::ALL.map(|coding| row(at, coding)));
    Ok(Some(PageCalls {
        pages: pages.len(),
        modems: modems.map(Modem::name),
        rows: rows.collect(),
    }))
}

/// The tables of sizes of those page kinds that name a file.
pub(super) struct PageFiles(Vec<(String, Node)>);

impl PageFiles {
    /// Reads all files that page kinds name, if there are any.
    pub(super) fn read(root: &Table, source: &Source) -> Result<Option<Self>, Problem> {
        let mut tables = Vec::new();
        for entry in root.table(PAGES).map_or(&[][..], |pages| &pages.entries) {
            let Value::Table(kind) = &entry.node.value else { continue };
            let Some(Node { value: Value::Text(path), place }) = kind.get(FILE) else { continue };
            if !path.contains('\n') {
                let pages =
                    open(&source.beside(path)).map_err(|message| source.problem(place, message))?;
                let table = Node { value: Value::Text(table(&pages)), place: place.clone() };
                tables.push((entry.key.clone(), table));
            }
        }
        Ok((!tables.is_empty()).then_some(Self(tables)))
    }

    /// Text and tree of a scenario with the tables in the places of the paths.
    pub(super) fn put_into(self, source: &Source, root: &Table) -> (String, Table) {
        let (mut text, mut root) = (source.text.clone(), root.clone());
        let mut in_text = Vec::new();
        for (name, table) in self.0 {
            if let Place::File(span) = &table.place {
                in_text.push((span.clone(), table.to_toml()));
            }
            let pages = root.existing_table_mut(PAGES);
            if let Some(kind) = pages.and_then(|pages| pages.existing_table_mut(&name)) {
                kind.set(FILE, table);
            }
        }
        in_text.stable_sort_by_key(|(span, _)| span.start);
        for (span, table) in in_text.into_iter().rev() {
            text.replace_range(span, &table);
        }
        (text, root)
    }
}

/// What is on the pages of this kind of document, in the order of its `pages`; none where no file says it.
pub(super) fn pictures(
    root: &Table,
    source: &Source,
    document: &str,
    resolution: Resolution,
) -> Result<Vec<Option<PageImage>>, String> {
    let mut pictures = Vec::new();
    let kinds = root.table("documents").and_then(|all| all.table(document)?.get(PAGES));
    let Some(Node { value: Value::List(kinds), .. }) = kinds else { return Ok(pictures) };
    for kind in kinds {
        let Value::Text(kind) = &kind.value else { continue };
        let file = root.table(PAGES).and_then(|pages| pages.table(kind)?.get(FILE));
        match file.map(|file| &file.value) {
            Some(Value::Text(table)) if table.contains('\n') => {
                pictures.extend(pages(table).into_iter().flatten().map(|_| None));
            }
            Some(Value::Text(path)) => {
                let pages = open(&source.beside(path))?.into_iter();
                pictures.extend(pages.map(|page| Some(page.with_resolution(resolution))));
            }
            _ => pictures.push(None),
        }
    }
    Ok(pictures)
}

/// The keys that lead to a file.
const PAGES: &str = "pages";
const FILE: &str = "file";

/// The sizes of pages as a table.
fn table(pages: &[PageImage]) -> String {
    let mut text = format!("{HEADER}\n");
    for FilePage(sizes) in pages.iter().map(FilePage::new) {
        for ((name, _), PageSizes { raw, mh, mr, mmr }) in RESOLUTIONS.iter().zip(sizes) {
            let [raw, mh, mr, mmr] = [raw, mh, mr, mmr].map(Octets::get);
            let _ = writeln!(text, "{name},{raw},{mh},{mr},{mmr}");
        }
    }
    text
}

/// The pages that a table of sizes has.
fn pages(table: &str) -> Option<Vec<FilePage>> {
    let rows = table.trim_end().strip_prefix(HEADER)?.lines().skip(1);
    let row = |(row, (name, _)): (&str, &(&str, Resolution))| {
        let sizes = row.strip_prefix(name)?.strip_prefix(',')?.split(',');
        let sizes = sizes.map(|size| Some(Octets::new(size.parse().ok()?)));
        let [raw, mh, mr, mmr] = sizes.collect::<Option<Vec<_>>>()?.try_into().ok()?;
        Some(PageSizes { raw, mh, mr, mmr })
    };
    let sizes = rows.zip(RESOLUTIONS.iter().cycle()).map(row).collect::<Option<Vec<_>>>()?;
    let (pages, rest) = sizes.as_chunks();
    (!pages.is_empty() && rest.is_empty()).then(|| pages.iter().copied().map(FilePage).collect())
}

/// The path of a file with pages, or a table of their sizes.
pub(super) fn page_file() -> PageFile {
    PageFile
}

/// The path of a file with pages, or a table of their sizes.
pub(super) struct PageFile;

impl Shape for PageFile {
    type Output = Vec<FilePage>;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn wanted(&self) -> String {
        "the path of a TIFF or PBM file".to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Vec<FilePage>, Problem> {
        let Value::Text(table) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        pages(table).ok_or_else(|| {
            let message = format!("invalid table of page sizes; expected {}", self.wanted());
            reader.problem(&node.place, message)
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::{Loaded, Overrides, parse};

    const OFFICE: &str = "[servers.fax]\n[pages]\nown = { file = 'invoice.tif' } # ours\n[documents.order]\n\
                          pages = [\"own\"]\n[[traffic]]\nat = \"0 s\"\n";

    #[test]
    fn copies_of_a_scenario_need_no_file() {
        let overrides = |set: &[&str]| Overrides {
            seed: None,
            set: set.iter().map(|&it| it.to_owned()).collect(),
        };
        let named = |name: &str, text: &str| parse(name, text, &Overrides::default());
        assert!(named("elsewhere/a.toml", OFFICE).is_err());
        for set in [&[][..], &["own.file=./invoice.tif"]] {
            let loaded = parse("scenarios/a.toml", OFFICE, &overrides(set)).unwrap();
            let copies = [Loaded::to_toml, Loaded::with_options, Loaded::with_rows];
            for copy in copies.map(|copy| copy(&loaded)) {
                assert!(!copy.contains("invoice.tif"), "{copy}");
                let again = named("elsewhere/a.toml", &copy).unwrap();
                assert!(again.scenario == loaded.scenario, "{copy}");
            }
        }
        let loaded = named("scenarios/a.toml", OFFICE).unwrap();
        assert!(
            loaded.explain().contains("file = \"invoice.tif\""),
            "who explains it has the file"
        );
        assert!(loaded.text().contains(" } # ours\n"), "{}", loaded.text());
        assert!(named("elsewhere/a.toml", loaded.text()).unwrap().scenario == loaded.scenario);
    }
}
