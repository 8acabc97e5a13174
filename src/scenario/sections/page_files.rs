//! Image files that a scenario's page types refer to. When the scenario is loaded, the path of each
//! file is replaced by a size table: CSV text with the encoded sizes of its pages. Exported
//! scenarios therefore do not need the image files and do not reveal the contents of the pages.
//!
//! This module also estimates how long a call takes to send an image file.

use std::fmt::Write as _;
use std::path::Path;

use serde_json::{Value as Json, json};

use crate::base::ordering::StableSort as _;
use crate::base::units::{Bytes, Span};
use crate::models::image::{self, MAX_FILE_MEGABYTES, PageImage};
use crate::models::network::facsimile::t30::CallTimes;
use crate::models::network::facsimile::{Capabilities, Coding, Modem, V34Rate};
use crate::models::network::page::{PageSizes, Resolution};
use crate::scenario::syntax::error::{ScenarioError, ScenarioSource, SourceLocation};
use crate::scenario::syntax::file;
use crate::scenario::syntax::parsers::ValueParser;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Table, Value};

/// The resolutions, by their names in scenario files.
pub(super) const RESOLUTIONS: [(&str, Resolution); 2] =
    [("standard", Resolution::Standard), ("fine", Resolution::Fine)];

/// What error messages call a file of pages.
const IMAGE: &str = "an image";

/// The header row of a size table. One row per page and resolution follows.
const SIZE_TABLE_HEADER: &str = "resolution,raw,mh,mr,mmr";

/// The encoded sizes of a page at standard and at fine resolution.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::scenario) struct MeasuredPage([PageSizes; 2]);

impl MeasuredPage {
    fn new(page: &PageImage) -> Self {
        Self(RESOLUTIONS.map(|(_, resolution)| page.clone().with_resolution(resolution).sizes()))
    }

    pub(super) fn sizes_at(&self, resolution: Resolution) -> PageSizes {
        let index = RESOLUTIONS.iter().position(|(_, candidate)| *candidate == resolution);
        self.0[index.expect("there are sizes for each resolution")]
    }
}

/// Passes each page of an image file to `on_page`, and returns notes for the user.
fn load_pages(path: &Path, on_page: &mut dyn FnMut(PageImage)) -> Result<Vec<String>, String> {
    let hint = "name a TIFF, PDF or PBM file, relative to the scenario file";
    let bytes = file::read_bytes(path, IMAGE, hint, MAX_FILE_MEGABYTES)?;
    image::read_each(&bytes, on_page).map_err(|error| error.to_string())
}

/// The estimated durations, from answer to disconnect, of a call that sends the pages of an image
/// file.
pub(crate) struct CallEstimates {
    /// The number of pages.
    pub(crate) pages: usize,
    /// Notes on pages that were not read exactly as they are.
    pub(crate) notes: Vec<String>,
    /// The names of the modem modes that are compared.
    pub(crate) modems: [String; 3],
    /// One row per resolution and encoding: `([resolution name, encoding name], total size of the
    /// pages, call duration for each of the modem modes)`.
    pub(crate) rows: Vec<([&'static str; 2], Bytes, [Span; 3])>,
}

/// Estimates call durations for the image file at `path`. Returns `None` if the file is unreadable
/// or not an image, and an error if it is an image that is too large or cannot be decoded.
pub(crate) fn estimate_calls(path: &Path) -> Result<Option<CallEstimates>, ScenarioError> {
    let bytes = match file::read_bytes(path, IMAGE, "", MAX_FILE_MEGABYTES) {
        Ok(bytes) => bytes,
        Err(message) if file::starts_like_image(path) => {
            return Err(ScenarioError::new(path.display().to_string(), message));
        }
        // The file may be a scenario instead, so leave the error to the scenario loader.
        Err(_) => return Ok(None),
    };
    let mut pages = Vec::new();
    let notes = match image::read_each(&bytes, &mut |page| pages.push(MeasuredPage::new(&page))) {
        Err(image::ImageError::UnsupportedFormat(None)) => return Ok(None),
        result => result
            .map_err(|error| ScenarioError::new(path.display().to_string(), error.to_string()))?,
    };
    let modems = [
        (Modem::V17At14400, None),
        (Modem::V29At9600, None),
        (Modem::V17At14400, Some(V34Rate::FASTEST)),
    ];
    let row = |(resolution_name, resolution), coding: Coding| {
        let sizes: Vec<_> =
            pages.iter().map(|page| page.sizes_at(resolution).encoded(coding)).collect();
        let durations = modems.map(|(modem, v34)| {
            // Assume that error correction mode (ECM) is used exactly when the encoding is MMR. MMR
            // requires ECM, and a fax machine that has ECM would use MMR rather than another
            // encoding. V.34 always uses ECM.
            let ecm = coding == Coding::Mmr || v34.is_some();
            CallTimes::new(Capabilities { modem, ecm, coding }).with_v34(v34).whole_call(&sizes)
        });
        ([resolution_name, coding.name()], sizes.into_iter().sum(), durations)
    };
    let rows = RESOLUTIONS
        .iter()
        .flat_map(|&resolution| Coding::ALL.map(|coding| row(resolution, coding)));
    Ok(Some(CallEstimates {
        pages: pages.len(),
        notes,
        modems: modems.map(|(modem, v34)| v34.map_or(modem.to_string(), |rate| rate.to_string())),
        rows: rows.collect(),
    }))
}

/// The name and size table of each page type that refers to an image file.
pub(in crate::scenario) struct PageSizeTables(Vec<(String, Node)>);

impl PageSizeTables {
    /// Reads all image files that page types refer to. Returns `None` if there are none. Adds
    /// notes on those files to `notes`.
    pub(in crate::scenario) fn read(
        root: &Table,
        source: &ScenarioSource,
        notes: &mut Vec<String>,
    ) -> Result<Option<Self>, ScenarioError> {
        let mut tables = Vec::new();
        for entry in root.table(PAGES_KEY).map_or(&[][..], |pages| &pages.entries) {
            let Value::Table(page_type) = &entry.node.value else { continue };
            let Some(Node { value: Value::Text(path), location }) = page_type.get(FILE_KEY) else {
                continue;
            };
            // A value with line breaks is already a size table.
            if !path.contains('\n') {
                let path = source.resolve_path(path);
                let mut pages = Vec::new();
                let file_notes =
                    load_pages(&path, &mut |page| pages.push(MeasuredPage::new(&page)))
                        .map_err(|message| source.error_at(location, message))?;
                notes.extend(file_notes.iter().map(|note| format!("{}: {note}", path.display())));
                let table = Node {
                    value: Value::Text(format_size_table(&pages)),
                    location: location.clone(),
                };
                tables.push((entry.key.clone(), table));
            }
        }
        Ok((!tables.is_empty()).then_some(Self(tables)))
    }

    /// Returns the scenario's text and tree with each path replaced by its size table.
    pub(in crate::scenario) fn embed(
        self,
        source: &ScenarioSource,
        root: &Table,
    ) -> (String, Table) {
        let mut text = source.text.clone();
        let mut root = root.clone();
        let mut replacements = Vec::new();
        for (name, table) in self.0 {
            if let SourceLocation::File(range) = &table.location {
                replacements.push((range.clone(), table.to_toml()));
            }
            let pages = root.existing_table_mut(PAGES_KEY);
            if let Some(page_type) = pages.and_then(|pages| pages.existing_table_mut(&name)) {
                page_type.set(FILE_KEY, table);
            }
        }
        replacements.stable_sort_by_key(|(range, _)| range.start);
        // Replace from the end of the text, so that the earlier byte ranges stay valid.
        for (range, table) in replacements.into_iter().rev() {
            text.replace_range(range, &table);
        }
        (text, root)
    }
}

/// Loads the page images of a document type, in the order of its `pages` key. A multi-page file
/// contributes all its pages. Pages without an image file, including those given by a size table,
/// are `None`.
pub(in crate::scenario) fn load_page_images(
    root: &Table,
    source: &ScenarioSource,
    document: &str,
    resolution: Resolution,
) -> Result<Vec<Option<PageImage>>, String> {
    let mut images = Vec::new();
    let page_types =
        root.table("documents").and_then(|documents| documents.table(document)?.get(PAGES_KEY));
    let Some(Node { value: Value::List(page_types), .. }) = page_types else { return Ok(images) };
    for page_type in page_types {
        let Value::Text(page_type) = &page_type.value else { continue };
        let file = root.table(PAGES_KEY).and_then(|pages| pages.table(page_type)?.get(FILE_KEY));
        match file.map(|file| &file.value) {
            Some(Value::Text(table)) if table.contains('\n') => {
                images.extend(parse_size_table(table).into_iter().flatten().map(|_| None));
            }
            Some(Value::Text(path)) => {
                load_pages(&source.resolve_path(path), &mut |page| {
                    images.push(Some(page.with_resolution(resolution)));
                })?;
            }
            _ => images.push(None),
        }
    }
    Ok(images)
}

const PAGES_KEY: &str = "pages";
const FILE_KEY: &str = "file";

/// Formats the encoded sizes of `pages` as a CSV table.
fn format_size_table(pages: &[MeasuredPage]) -> String {
    let mut text = format!("{SIZE_TABLE_HEADER}\n");
    for &MeasuredPage(sizes) in pages {
        for ((name, _), PageSizes { raw, mh, mr, mmr }) in RESOLUTIONS.iter().zip(sizes) {
            let [raw, mh, mr, mmr] = [raw, mh, mr, mmr].map(Bytes::get);
            let _ = writeln!(text, "{name},{raw},{mh},{mr},{mmr}");
        }
    }
    text
}

/// Parses the output of [`format_size_table`].
fn parse_size_table(table: &str) -> Option<Vec<MeasuredPage>> {
    let rows = table.trim_end().strip_prefix(SIZE_TABLE_HEADER)?.lines().skip(1);
    let parse_row = |(row, (name, _)): (&str, &(&str, Resolution))| {
        let sizes = row.strip_prefix(name)?.strip_prefix(',')?.split(',');
        let sizes = sizes.map(|size| Some(Bytes::new(size.parse().ok()?)));
        let [raw, mh, mr, mmr] = sizes.collect::<Option<Vec<_>>>()?.try_into().ok()?;
        Some(PageSizes { raw, mh, mr, mmr })
    };
    let sizes = rows.zip(RESOLUTIONS.iter().cycle()).map(parse_row).collect::<Option<Vec<_>>>()?;
    // Each page has two consecutive rows, one per resolution.
    let (pages, unpaired_rows) = sizes.as_chunks();
    (!pages.is_empty() && unpaired_rows.is_empty())
        .then(|| pages.iter().copied().map(MeasuredPage).collect())
}

/// Returns the parser for the `file` key of a page type. By the time it runs, the path in that key
/// has been replaced by a size table.
pub(super) fn page_file() -> PageFileParser {
    PageFileParser
}

/// See [`page_file`].
pub(in crate::scenario) struct PageFileParser;

impl ValueParser for PageFileParser {
    type Output = Vec<MeasuredPage>;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn expected(&self) -> String {
        "the path of a TIFF, PDF or PBM file".to_owned()
    }

    fn read(
        &self,
        node: &Node,
        reader: &ScenarioReader,
    ) -> Result<Vec<MeasuredPage>, ScenarioError> {
        let Value::Text(table) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        parse_size_table(table).ok_or_else(|| {
            let message = format!("invalid table of page sizes; expected {}", self.expected());
            reader.error_at(&node.location, message)
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::{LoadedScenario, Overrides, parse};
    use crate::tests::repository;

    const SCENARIO: &str = "[servers.fax]\n[pages]\nown = { file = 'invoice.tif' } # ours\n[documents.order]\n\
                          pages = [\"own\"]\n[[traffic]]\nat = \"0 s\"\n";

    #[test]
    fn exported_scenario_does_not_need_page_files() {
        let overrides = |set: &[&str]| Overrides {
            seed: None,
            set: set.iter().map(|&it| it.to_owned()).collect(),
        };
        let parse_at = |name: &str, text: &str| parse(name, text, &Overrides::default());
        let beside_invoice = repository().join("scenarios/a.toml").display().to_string();
        // `invoice.tif` exists only in `scenarios/`, so a scenario in `elsewhere/` cannot read it.
        assert!(parse_at("elsewhere/a.toml", SCENARIO).is_err());
        for set in [&[][..], &["own.file=./invoice.tif"]] {
            let loaded = parse(&beside_invoice, SCENARIO, &overrides(set)).unwrap();
            let exporters = [
                LoadedScenario::to_toml,
                LoadedScenario::text_with_overrides,
                LoadedScenario::text_with_inline_logs,
            ];
            for exported in exporters.map(|export| export(&loaded)) {
                assert!(!exported.contains("invoice.tif"), "{exported}");
                let reloaded = parse_at("elsewhere/a.toml", &exported).unwrap();
                assert!(reloaded.scenario == loaded.scenario, "{exported}");
            }
        }
        let loaded = parse_at(&beside_invoice, SCENARIO).unwrap();
        assert!(
            loaded.explain().contains("file = \"invoice.tif\""),
            "explain shows the original path"
        );
        assert!(loaded.text().contains(" } # ours\n"), "{}", loaded.text());
        assert_eq!(parse_at("elsewhere/a.toml", loaded.text()).unwrap().scenario, loaded.scenario);
    }
}
