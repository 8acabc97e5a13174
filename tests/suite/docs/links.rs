//! Checks that every relative link in a Markdown file leads to a file, and to a heading if it has an anchor.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use crate::support::repository;

/// Folders of builds, and of the files that earlier releases wrote.
const SKIPPED_FOLDERS: [&str; 4] = [".git", "dist", "stored", "target"];

#[derive(Default)]
struct Page {
    /// The destinations of links and pictures.
    links: Vec<String>,
    anchors: BTreeSet<String>,
}

impl Page {
    fn parse(text: &str) -> Self {
        let mut page = Self::default();
        let mut heading = String::new();
        for event in Parser::new_ext(text, Options::ENABLE_TABLES) {
            match event {
                Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                    page.links.push(dest_url.into_string());
                }
                Event::Start(Tag::Heading { .. }) => heading.clear(),
                Event::Text(text) | Event::Code(text) => heading += &text,
                Event::End(TagEnd::Heading(_)) => page.add_anchor(&heading),
                _ => {}
            }
        }
        page
    }

    /// Derives the anchor as GitHub and GitLab do. A repeated heading gets a number.
    fn add_anchor(&mut self, heading: &str) {
        let mut name = heading.to_lowercase().replace(' ', "-");
        name.retain(|letter| letter.is_alphanumeric() || letter == '-' || letter == '_');
        let mut anchor = name.clone();
        let mut repeats = 0;
        while !self.anchors.insert(anchor) {
            repeats += 1;
            anchor = format!("{name}-{repeats}");
        }
    }
}

fn read_pages(folder: &Path, pages: &mut BTreeMap<PathBuf, Page>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() && !SKIPPED_FOLDERS.iter().any(|name| path.ends_with(name)) {
            read_pages(&path, pages);
        } else if path.extension() == Some("md".as_ref()) {
            let page = Page::parse(&fs::read_to_string(&path).unwrap());
            pages.insert(path.canonicalize().unwrap(), page);
        }
    }
}

/// Returns the file that a `link` of the page at `path` leads to, if both the file and the anchor exist.
fn resolve(pages: &BTreeMap<PathBuf, Page>, path: &Path, link: &str) -> Option<PathBuf> {
    let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = if file.is_empty() { path.to_owned() } else { path.with_file_name(file) };
    let target = target.canonicalize().ok()?;
    let lacks_anchor = pages.get(&target).is_some_and(|page| !page.anchors.contains(anchor));
    (anchor.is_empty() || !lacks_anchor).then_some(target)
}

#[test]
fn every_link_and_anchor_resolves() {
    let mut pages = BTreeMap::new();
    read_pages(repository(), &mut pages);
    let mut checked = 0;
    let mut broken = Vec::new();
    for (path, page) in &pages {
        for link in page.links.iter().filter(|link| !link.contains("://")) {
            checked += 1;
            if resolve(&pages, path, link).is_none() {
                broken.push(format!("{}: {link}", path.display()));
            }
        }
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
    assert!(checked > 500, "only {checked} links were found");
}

#[test]
fn missing_file_or_heading_is_a_broken_link() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().canonicalize().unwrap().join("a.md");
    fs::write(&path, "# N+1 `plan`\n## Limits\n## Limits\n```\n# code\n```\n").unwrap();
    let mut pages = BTreeMap::new();
    read_pages(folder.path(), &mut pages);
    for link in ["a.md", "#n1-plan", "a.md#limits", "#limits-1"] {
        assert!(resolve(&pages, &path, link).is_some(), "{link}");
    }
    for link in ["b.md", "#code", "a.md#limits-2"] {
        assert!(resolve(&pages, &path, link).is_none(), "{link}");
    }
}
