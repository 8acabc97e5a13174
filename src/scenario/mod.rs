//! Scenario files: a fax network, its traffic and its faults as TOML. This room parses them,
//! checks them, explains what is wrong with them, prints them back, and gives their JSON schema.
//!
//! - Sections stand in `root`, `settings`, `parts`, `queues`, `policies`, `numbers`, `documents`, `traffic`,
//!   `faults`, `drains`, `disturbances`, `study` and `expect`: one description of every key, from which all of the above come.
//! - `tree` is the file as values that remember their places; `set` changes it by options, and `groups`
//!   makes of tables that stand for several parts the parts themselves.
//! - `defaults` adds what a short scenario leaves out.
//! - `file` reads text files as people save them.
//! - `shape` reads values; `reader` and `names` hold what they need for that.
//! - `draft` writes a scenario file with comments, `edited` changes values in one, and `with_rows` puts logs into it.
//! - `logs` keeps the logs that traffic names: records of calls, of which `replay` makes traffic, or tables of documents,
//!   which `log` reads. `stand_ins` are for those in them who are no part of the scenario.
//! - `page_files` reads the files with pages that page kinds name.
//! - `from_log` makes a scenario of a site's log, with rates and distributions in the place of rows.
//! - `others` are settings of protocols that a program adds.
//! - `reach` checks the whole, `explain` prints it, `keys` lists every key there is.
//! - `equivalence` decides whether two files differ only in wording and layout.
//! - `action_log` is another file: what happened, one action a line, and where that began.
//!
//! It never knows how a run works.

use std::path::Path;
use std::sync::LazyLock;

use serde_json::{Value as Json, json};

#[cfg(test)]
mod tests;

mod action_log;
mod arrivals;
pub(crate) mod busy_hour;
pub mod calendar;
mod callers;
mod choices;
mod defaults;
mod disturbances;
mod documents;
mod draft;
mod drains;
mod edited;
pub(crate) mod equivalence;
mod expect;
mod explain;
mod faults;
mod file;
mod from_log;
mod groups;
pub mod hours;
mod keys;
mod kind;
mod log;
mod logs;
mod names;
mod numbers;
mod offered_load;
mod page_files;
mod parts;
mod peers;
mod policies;
mod problem;
mod protocols;
mod queues;
mod reach;
mod reader;
mod replay;
mod root;
mod rules;
mod section;
mod sequence;
mod set;
mod settings;
mod shape;
mod stand_ins;
mod study;
mod traffic;
mod tree;
mod trunks;
mod with_rows;
mod words;

pub use action_log::{ActionLog, LogBudget, LogHead, LogLine, NetworkHead};
pub use disturbances::{Disturbance, MessageFault};
pub use documents::{DocumentSpec, PageSpec};
pub(crate) use draft::Draft;
pub use drains::Drain;
pub use expect::{Claim, Comparison, Expectation, Full};
pub use faults::{Fault, Part, When};
pub(crate) use file::is_device;
pub(crate) use from_log::{Measures, SiteLog};
pub use keys::{ScenarioKey, keys};
pub use names::{Name, Named};
pub(crate) use numbers::which_number;
pub use numbers::{HuntGroupSpec, Number};
pub(crate) use page_files::{PageCalls, page_calls};
pub use parts::{
    BridgeSpec, FacsimileSpec, LanSpec, OtherTraffic, Pauses, ServerSpec, TerminalSpec,
};
pub(crate) use peers::Peers;
pub use problem::Problem;
pub use queues::QueueSpec;
pub use root::Scenario;
pub use rules::{ChooseSection, rule_names};
pub(crate) use rules::{as_offered, as_written};
pub use set::Overrides;
pub use settings::{
    ConventionalSettings, HardenedSection, IdealPoolSettings, SeedSection, Settings,
    SharedQueueSection, ShippedSettings,
};
pub use shape::Endpoint;
pub use study::{Axis, Combine, Constraint, Study, bare};
pub use traffic::{Arrivals, Direction, LogRow, Mix, Replay, Route, Service, Stage, Traffic};
pub use trunks::{OtherCalls, TrunkSpec, WhenFull};
pub(crate) use words::{hint, quoted_list};

use crate::image::PageImage;
use calendar::Clock;
use logs::Logs;
use page_files::PageFiles;
use problem::Source;
use reader::Reader;
use section::{Description, Section};
use shape::Shape;
use tree::Table;

#[doc(hidden)]
pub use crate::compat::scenario::*;

/// A scenario, and the file that it came from.
#[derive(Clone, Debug)]
pub struct Loaded {
    /// What the file and the options say.
    pub scenario: Scenario,
    source: Source,
    root: Table,
    /// Text and tree with the sizes of pages in the places of their files, if it names any.
    alone: Option<(String, Table)>,
}

impl Loaded {
    /// The whole scenario as TOML with every key, each with where its value came from (file and
    /// line, default, option). Reads back as the same scenario.
    pub fn explain(&self) -> String {
        explain::explain(&self.root, &DESCRIPTION, &self.source)
    }

    /// The text of the file. Where it names files with pages, their sizes stand in the places of the paths, so that it can be
    /// read anywhere.
    pub fn text(&self) -> &str {
        self.alone.as_ref().map_or(&self.source.text, |(text, _)| text)
    }

    /// The tree that belongs to [`Self::text`].
    fn root(&self) -> &Table {
        self.alone.as_ref().map_or(&self.root, |(_, root)| root)
    }

    /// The file as TOML with the options in their places, without comments and defaults.
    pub fn to_toml(&self) -> String {
        let line = |entry: &tree::Entry| format!("{} = {}\n", entry.key, entry.node.to_toml());
        self.root().entries.iter().map(line).collect()
    }

    /// The scenario as a text that needs no other file: what it replays of logs stands in it as rows, without the numbers and
    /// names in those logs.
    pub(crate) fn with_rows(&self) -> String {
        with_rows::text(&self.scenario, self.root().clone())
    }

    /// What is on the pages of each kind of document, in the order of [`DocumentSpec::pages`]; none where no file says it.
    pub(crate) fn pictures(&self) -> Result<Vec<Vec<Option<PageImage>>>, Problem> {
        let documents = self.scenario.documents.iter();
        let pictures = documents
            .map(|it| page_files::pictures(&self.root, &self.source, &it.name, it.resolution));
        let pictures = pictures.collect::<Result<_, _>>();
        pictures.map_err(|message| Problem::of(self.source.name.clone(), message))
    }

    /// The text of the file with the options in their places; without comments where that can't be.
    pub(crate) fn with_options(&self) -> String {
        let is_same = |text: &String| {
            let again = parse(&self.source.name, text, &Overrides::default());
            again.is_ok_and(|again| again.scenario == self.scenario)
        };
        let source = Source { text: self.text().to_owned(), ..self.source.clone() };
        edited::text(&source, self.root()).filter(is_same).unwrap_or_else(|| self.root().to_text())
    }

    /// Reads a claim about the scenario's runs, such as `lost == 0`, or says what is wrong with it; a limit that tells
    /// nothing is wrong, too.
    pub fn claim(&self, text: &str) -> Result<Claim, String> {
        let Self { source, root, .. } = self;
        let (whole, groups) = groups::expand(root);
        let logs = Logs::default();
        let reader =
            reader(source, &whole, groups, &logs).map_err(|problem| problem.to_string())?;
        let claim = expect::read_claim(text, &reader)?;
        claim.tells_nothing().map_or(Ok(claim), Err)
    }

    /// The line of the file, from 1, on which a claim stands: the number of its expectation, from 0,
    /// and its own there.
    pub fn line_of_claim(&self, expectation: usize, claim: usize) -> Option<usize> {
        let that = self.root.tables("expect").nth(expectation)?.get("that")?;
        let claim = match &that.value {
            tree::Value::List(claims) => claims.get(claim)?,
            _ => that,
        };
        self.source.line(&claim.place)
    }

    /// The line on which the messages stand that an expectation is about.
    pub(crate) fn line_of_messages(&self, expectation: usize) -> Option<usize> {
        let messages = self.root.tables("expect").nth(expectation)?.get("messages")?;
        self.source.line(&messages.place)
    }
}

/// What every key of a scenario is.
static DESCRIPTION: LazyLock<Description> = LazyLock::new(Scenario::description);

/// Reads the scenario file at `path`.
pub fn load(path: &Path, overrides: &Overrides) -> Result<Loaded, Problem> {
    let whence = "`faxsim new` creates a starter scenario";
    let (name, text) = file::read(path, "a scenario", whence, file::MOST)?;
    parse(&name, &text, overrides)
}

/// Reads a scenario from `text`. `name` is what problems call it, and the path from which logs
/// are found.
pub fn parse(name: &str, text: &str, overrides: &Overrides) -> Result<Loaded, Problem> {
    let source =
        Source { name: name.to_owned(), text: text.to_owned(), sets: overrides.set.clone() };
    let mut root = tree::parse(&source)?;
    if root.entries.is_empty() {
        let message = "the scenario is empty; `faxsim new` creates a starter scenario";
        return Err(Problem::of(format!("{name}:1:1"), message));
    }
    rules::unify_names(&mut root, &source)?;
    names::number_tables(&mut root);
    queues::add_default(&mut root);
    defaults::add_parts(&mut root);
    policies::add_those_set(&mut root, overrides);
    set::apply(&mut root, &DESCRIPTION, overrides, &source)?;
    let logs = Logs::default();
    logs.fill_in(&mut root, &source)?;
    groups::fill_in(&mut root, &source)?;
    defaults::fill_in(&mut root);
    let alone = PageFiles::read(&root, &source)?.map(|files| files.put_into(&source, &root));
    let (whole, groups) = groups::expand(alone.as_ref().map_or(&root, |(_, root)| root));
    let scenario = Scenario::read(&whole, &reader(&source, &whole, groups, &logs)?)?;
    Ok(Loaded { scenario, source, root, alone })
}

/// What reading a tree takes.
fn reader<'a>(
    source: &'a Source,
    root: &'a Table,
    groups: groups::Groups,
    logs: &'a Logs,
) -> Result<Reader<'a>, Problem> {
    let keys: Vec<_> = DESCRIPTION.keys.iter().map(|key| key.name.clone()).collect();
    let names = names::Names::collect(root, groups, &keys, source)?;
    let mut reader =
        Reader { source, root, names, start: Clock::default(), logs, start_date: None };
    if let Some(node) = root.get("start") {
        reader.start = shape::clock().read(node, &reader)?;
    }
    let first = logs.first_date(root, source);
    reader.start_date = first.map(|(date, _)| logs::start_of_run(date, reader.start));
    Ok(reader)
}

/// JSON Schema (draft 2020-12) of scenario files, for editors.
pub fn schema() -> Json {
    let mut schema = Scenario::description().schema();
    let settings = &mut schema["properties"]["settings"]["properties"];
    settings[rules::PATENT] = settings["seed"].clone();
    schema["$schema"] = json!("https://json-schema.org/draft/2020-12/schema");
    schema["title"] = json!("faxsim scenario");
    schema
}

/// A scenario with comments, to start from.
pub fn template() -> &'static str {
    include_str!("template.toml")
}
