//! Scenario files, which describe a fax network, its traffic and its faults in TOML. This module
//! parses and validates them, reports errors with their locations, prints them back and provides
//! their JSON schema.
//!
//! - `root`, `settings`, `topology`, `queues`, `custom_strategies`, `phone_numbers`, `documents`,
//!   `traffic`, `faults`, `drains`, `disturbances`, `study` and `expect` declare the sections of a
//!   file. Each key is declared once; parsing, printing and the schema all derive from that
//!   declaration.
//! - `extensions` adds the keys of `server_behaviour`, `v34`, `day_variation`, `batch_spacing`, `load_balancers`,
//!   `standby` and `failure_domains` to tables whose public types cannot gain fields.
//! - `tree` holds the file as TOML values with their source locations. `overrides` applies
//!   command-line overrides to the tree, and `groups` expands each table with a `count` into its
//!   members.
//! - `defaults` adds the entities and keys that a minimal scenario omits.
//! - `file` reads text files in the common encodings.
//! - `parsers` parses and validates single values, with the context in `reader` and `names`.
//! - `writer` writes a commented scenario file, `source_edits` changes values in an existing one,
//!   and `inline_logs` inlines its logs.
//! - `logs` caches the logs that traffic sources refer to. A log is either call detail records,
//!   which `replay` turns into traffic, or a CSV table of faxes, which `fax_table` parses.
//!   `stand_ins` maps the parties in a log to the scenario's clients and remote fax machines.
//!   `logged_calls` describes the failed and shared calls of replayed faxes.
//! - `page_files` reads the image files that page types (the kinds of page that documents consist
//!   of) refer to.
//! - `from_log` fits a scenario to a site's call log, replacing its records with rates and
//!   distributions.
//!   `caveats` holds the warnings that go with a fitted model or a replayed log.
//! - `protocol_settings` reads protocol settings, including those of user-defined protocols.
//! - `validation` validates the scenario as a whole, `explain` prints it with every key, and `keys`
//!   lists all valid keys.
//! - `notes` points out valid values that may not have the expected effect, such as the parts
//!   that `unusable` finds.
//! - `symmetry` recognises identical parts, and `entity_tables` looks up how one is declared.
//! - `equivalence` decides whether two files differ only in wording and layout.
//! - `action_log` parses a separate file format: an initial state followed by one action per line.
//!
//! Does not depend on the simulation.

use std::path::Path;
use std::sync::LazyLock;

use serde_json::{Value as Json, json};

#[cfg(test)]
mod tests;

mod action_log;
mod arrivals;
mod availability_warning;
mod batch_spacing;
pub(crate) mod busy_hour;
mod busy_metric;
pub mod calendar;
mod caveats;
mod custom_strategies;
mod day_variation;
mod defaults;
mod disturbances;
mod documents;
mod drains;
mod entity_tables;
pub(crate) mod equivalence;
mod error;
mod excerpt;
mod expect;
mod explain;
mod extensions;
mod failure_domains;
mod faults;
mod fax_table;
mod file;
mod from_log;
mod groups;
mod hints;
pub mod hours;
mod inline_logs;
mod keys;
mod kind;
pub mod limits;
mod load_balancers;
mod logged_calls;
mod logs;
mod names;
mod notes;
mod offered_load;
mod overrides;
mod page_files;
mod parsers;
pub(crate) mod peaks;
mod peers;
mod phone_numbers;
mod policy_names;
mod protocol_settings;
mod queues;
mod reader;
mod replay;
mod root;
mod section;
mod sequence;
mod server_behaviour;
mod settings;
mod shorten;
mod source_edits;
mod stand_ins;
mod standby;
mod strategy_names;
mod study;
mod symmetry;
mod topology;
mod traffic;
mod tree;
mod trunk_quality;
mod trunks;
mod unusable;
mod v34;
mod validation;
mod variants;
mod writer;

pub use action_log::{ActionLog, LogBudget, LogHeader, LogLine, NetworkHeader};
pub(crate) use day_variation::day_factor;
pub use disturbances::{Disturbance, MessageFault};
pub use documents::{DocumentSpec, PageSpec};
pub use drains::Drain;
pub use error::ScenarioError;
pub use expect::{Comparison, Expectation, FullTestOverrides, MetricClaim};
pub use faults::{Fault, FaultSchedule, Part};
pub(crate) use file::is_device;
pub(crate) use from_log::{BlockingCurve, SiteLog, SiteSummary};
pub(crate) use hints::{hint, quoted_list};
pub use keys::{ScenarioKey, keys};
pub(crate) use load_balancers::{LoadBalancer, Routing};
pub(crate) use logged_calls::{CallsByRow, FailedCall, LoggedCalls};
pub use names::{Name, Named};
pub(crate) use notes::{notes, warnings};
pub use overrides::Overrides;
pub(crate) use page_files::{CallEstimates, estimate_calls};
pub use parsers::Endpoint;
pub(crate) use peers::PeerTopology;
pub(crate) use phone_numbers::dialled_number_index;
pub use phone_numbers::{HuntGroupSpec, PhoneNumber};
pub use policy_names::{SelectionSettings, rule_names};
pub(crate) use policy_names::{
    canonical_policy_name, display_policy_name, is_protocol_name, with_node_hint,
};
pub use queues::QueueSpec;
pub use root::Scenario;
pub(crate) use server_behaviour::{CrashRecovery, ServerBehaviour};
pub use settings::{
    BuiltinSettings, ConventionalSettings, HardenedSection, IdealPoolSettings, SeedSection,
    Settings, SharedQueueSection,
};
pub(crate) use shorten::shorten_message;
pub use study::{Axis, Combine, Constraint, Study, unquote};
pub(crate) use symmetry::NetworkGraph;
pub use topology::{
    BridgeSpec, FacsimileSpec, LanSpec, OtherTraffic, RetryIntervals, ServerSpec, TerminalSpec,
};
pub use traffic::{
    Arrivals, Direction, LogRow, RateStage, Replay, Route, Service, Traffic, TrafficMix,
};
pub(crate) use trunk_quality::CallLimits;
pub use trunks::{OtherCalls, TrunkSpec, WhenFull};
pub(crate) use writer::ScenarioWriter;

use crate::image::PageImage;
use calendar::Clock;
use error::ScenarioSource;
use logs::LogCache;
use page_files::PageSizeTables;
use parsers::ValueParser;
use reader::ScenarioReader;
use root::RootTable;
use section::{Section, SectionDescription};
use tree::Table;

#[doc(hidden)]
#[deprecated]
pub use crate::compat::scenario::*;

/// A parsed scenario together with its source file.
#[derive(Clone, Debug)]
pub struct LoadedScenario {
    /// The scenario, with command-line overrides applied.
    pub scenario: Scenario,
    source: ScenarioSource,
    /// The file's TOML tree, with overrides and defaults applied but groups not yet expanded.
    root: Table,
    /// The text and the tree after inlining the page files (the image files that page types refer
    /// to): each path is replaced by the encoded sizes of that file's pages. `None` if the scenario
    /// refers to no page files.
    inlined: Option<(String, Table)>,
    page_notes: Vec<String>,
    /// Notes for the user from reading the replayed logs, such as the places of bad rows.
    pub(crate) log_notes: Vec<String>,
}

impl LoadedScenario {
    /// Returns the scenario as TOML with every key, each annotated with the origin of its value
    /// (file and line, default or option). The output parses back to the same scenario.
    pub fn explain(&self) -> String {
        explain::explain(&self.root, &DESCRIPTION, &self.source)
    }

    /// Returns the text of the file, without the overrides. The path of each image file that a page
    /// type refers to is replaced by the sizes of its pages, so that the text can be parsed without
    /// those files.
    pub fn text(&self) -> &str {
        self.inlined.as_ref().map_or(&self.source.text, |(text, _)| text)
    }

    /// Returns sentences for the user about image files that were not read exactly as they are,
    /// such as a greyscale scan or a fax with damaged lines. Each starts with the file's path.
    pub fn page_notes(&self) -> &[String] {
        &self.page_notes
    }

    /// Returns the TOML tree with overrides and defaults applied, and with page files inlined as in
    /// [`Self::text`].
    fn root(&self) -> &Table {
        self.inlined.as_ref().map_or(&self.root, |(_, root)| root)
    }

    /// Returns the file as TOML with the overrides applied. Comments are dropped, and keys that
    /// simply keep their fixed default are not listed.
    pub fn to_toml(&self) -> String {
        let format_entry =
            |entry: &tree::Entry| format!("{} = {}\n", entry.key, entry.node.to_toml());
        self.root().entries.iter().map(format_entry).collect()
    }

    /// Returns the scenario as self-contained text. Replayed logs are inlined as CSV rows, which
    /// omit the phone numbers and user names of the original logs.
    pub(crate) fn text_with_inline_logs(&self) -> String {
        inline_logs::to_standalone_text(&self.scenario, self.root().clone())
    }

    /// Returns the page images of each document type, in the order of [`DocumentSpec::pages`]. A
    /// page that does not come from a file is `None`.
    pub(crate) fn page_images(&self) -> Result<Vec<Vec<Option<PageImage>>>, ScenarioError> {
        let documents = self.scenario.documents.iter();
        let images = documents.map(|it| {
            page_files::load_page_images(&self.root, &self.source, &it.name, it.resolution)
        });
        let images = images.collect::<Result<_, _>>();
        images.map_err(|message| ScenarioError::new(self.source.name.clone(), message))
    }

    /// Returns the text of the file with the overrides applied. Comments are preserved if the text
    /// can be edited in place, and dropped otherwise.
    pub(crate) fn text_with_overrides(&self) -> String {
        let is_same_scenario = |text: &String| {
            let reparsed = parse(&self.source.name, text, &Overrides::default());
            reparsed.is_ok_and(|reparsed| reparsed.scenario == self.scenario)
        };
        let source = ScenarioSource { text: self.text().to_owned(), ..self.source.clone() };
        source_edits::apply_overrides(&source, self.root())
            .filter(is_same_scenario)
            .unwrap_or_else(|| self.root().to_toml_file())
    }

    /// Parses a claim: an assertion about the scenario's metrics, such as `lost == 0`. Returns an
    /// error message if the claim is invalid or trivially true or false.
    pub fn claim(&self, text: &str) -> Result<MetricClaim, String> {
        let Self { source, root, .. } = self;
        let (expanded, groups) = groups::expand(root);
        let logs = LogCache::default();
        let reader =
            build_reader(source, &expanded, groups, &logs).map_err(|error| error.to_string())?;
        let claim = expect::read_claim(text, &reader)?;
        claim.triviality_error().map_or(Ok(claim), Err)
    }

    /// Returns the one-based line number of a claim (a condition under the `that` key).
    /// `expectation` is the zero-based index of its `[[expect]]` table, and `claim` its zero-based
    /// index in that table.
    pub fn line_of_claim(&self, expectation: usize, claim: usize) -> Option<usize> {
        let that_value = self.root.tables("expect").nth(expectation)?.get("that")?;
        let claim_node = match &that_value.value {
            tree::Value::List(claims) => claims.get(claim)?,
            _ => that_value,
        };
        self.source.line(&claim_node.location)
    }

    /// Returns the one-based line number of the `messages` key in the `[[expect]]` table with the
    /// zero-based index `expectation`.
    pub(crate) fn line_of_messages(&self, expectation: usize) -> Option<usize> {
        let messages = self.root.tables("expect").nth(expectation)?.get("messages")?;
        self.source.line(&messages.location)
    }
}

/// The description of all scenario keys.
static DESCRIPTION: LazyLock<SectionDescription> = LazyLock::new(RootTable::description);

/// Reads the scenario file at `path`.
pub fn load(path: &Path, overrides: &Overrides) -> Result<LoadedScenario, ScenarioError> {
    let missing_hint = "`faxsim new` creates a starter scenario";
    let (name, text) = file::read_text(path, "a scenario", missing_hint, file::MAX_SCENARIO_MB)?;
    parse(&name, &text, overrides)
}

/// Parses a scenario from `text`. `name` is the path of the file: it appears in error messages, and
/// relative paths of logs and image files are resolved against its directory.
pub fn parse(
    name: &str,
    text: &str,
    overrides: &Overrides,
) -> Result<LoadedScenario, ScenarioError> {
    let source = ScenarioSource {
        name: name.to_owned(),
        text: text.to_owned(),
        set_options: overrides.set.clone(),
    };
    let mut root = tree::parse(&source)?;
    if root.entries.is_empty() {
        let message = "the scenario is empty; `faxsim new` creates a starter scenario";
        return Err(ScenarioError::new(format!("{name}:1:1"), message));
    }
    policy_names::rename_patent_settings_to_seed(&mut root, &source)?;
    names::assign_default_names(&mut root);
    queues::add_default_queue(&mut root);
    defaults::add_missing_entities(&mut root);
    custom_strategies::add_tables_for_overrides(&mut root, overrides);
    overrides::apply(&mut root, &DESCRIPTION, overrides, &source)?;
    defaults::remove_clients_of_standbys(&mut root);
    // An override may have replaced a whole list of tables.
    names::assign_default_names(&mut root);
    let logs = LogCache::default();
    logs.apply_defaults(&mut root, &source)?;
    groups::inherit_group_keys(&mut root, &source)?;
    server_behaviour::apply_profiles(&mut root);
    defaults::infer_keys(&mut root);
    v34::upgrade_default_facsimile(&mut root);
    let mut page_notes = Vec::new();
    let inlined = PageSizeTables::read(&root, &source, &mut page_notes)?
        .map(|size_tables| size_tables.embed(&source, &root));
    limits::check_groups(&root, &source)?;
    let (expanded, groups) = groups::expand(inlined.as_ref().map_or(&root, |(_, root)| root));
    let scenario = RootTable::read(&expanded, &build_reader(&source, &expanded, groups, &logs)?)?;
    Ok(LoadedScenario { scenario, source, root, inlined, page_notes, log_notes: logs.notes() })
}

/// Builds the context for reading values from the tree `root`.
fn build_reader<'a>(
    source: &'a ScenarioSource,
    root: &'a Table,
    groups: groups::Groups,
    logs: &'a LogCache,
) -> Result<ScenarioReader<'a>, ScenarioError> {
    let keys: Vec<_> = DESCRIPTION.keys.iter().map(|key| key.name.clone()).collect();
    let names = names::NameTable::collect(root, groups, &keys, source)?;
    let mut reader =
        ScenarioReader { source, root, names, start: Clock::default(), logs, start_date: None };
    if let Some(node) = root.get("start") {
        reader.start = parsers::clock().read(node, &reader)?;
    }
    let first_date = logs.first_date(root, source);
    reader.start_date = first_date.map(|(date, _)| logs::start_of_run(date, reader.start));
    Ok(reader)
}

/// Returns the JSON Schema (draft 2020-12) of scenario files, for editors.
pub fn schema() -> Json {
    let mut schema = RootTable::description().schema();
    let settings = &mut schema["properties"]["settings"]["properties"];
    // `seed` is the older name of the policy `patent`; both are accepted.
    settings[policy_names::PATENT] = settings["seed"].clone();
    schema["$schema"] = json!("https://json-schema.org/draft/2020-12/schema");
    schema["title"] = json!("faxsim scenario");
    schema
}

/// Returns a commented starter scenario.
pub fn template() -> &'static str {
    include_str!("template.toml")
}
