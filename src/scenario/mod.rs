//! Scenario files, which describe a fax network, its traffic and its faults in TOML. This module
//! parses and validates them, reports errors with their locations, prints them back and provides
//! their JSON schema.
//!
//! - `syntax` reads and writes the text, and `sections` declares its keys.
//! - `checks` validates a scenario as a whole, and warns about doubtful values.
//! - `logs` replays logs of real traffic, and fits scenarios to them.
//! - `traffic_load` computes the offered load and its peaks.
//! - `peers`, `symmetry` and `variants` derive further facts and scenarios from a loaded one.
//! - `action_log` parses a separate file format: an initial state followed by one action per line.
//!
//! Does not depend on the simulation.

use std::path::Path;
use std::sync::LazyLock;

use serde_json::{Value as Json, json};

pub(crate) mod call_logs;
pub(crate) mod equipment;
mod migrate;
#[cfg(test)]
mod tests;
pub(crate) mod verdict;

pub(crate) mod action_log;
pub(crate) mod alignment;
pub(crate) mod calendar;
mod changes;
mod checks;
pub(crate) mod content_hash;
pub(crate) mod fault_odds;
pub(crate) mod hours;
pub(crate) mod limits;
pub(crate) mod logs;
mod peers;
pub(crate) mod run_length;
pub(crate) mod sections;
mod symmetry;
pub(crate) mod syntax;
pub(crate) mod traffic_load;
mod variants;

pub(crate) use action_log::{ActionLog, LogBudget, LogHeader, LogLine, NetworkHeader};
pub(crate) use checks::caveats::short_list;
pub(crate) use checks::notes::{notes, warnings};
pub(crate) use logs::logged_calls::{CallsByRow, FailedCall, LoggedCalls};
pub(crate) use peers::PeerTopology;
pub(crate) use sections::call_paths::FaxNumber;
pub(crate) use sections::day_variation::day_factor;
pub(crate) use sections::design::{DesignOptions, MAX_PRICE};
pub(crate) use sections::disturbances::{Disturbance, MessageFault};
pub(crate) use sections::documents::DocumentSpec;
pub(crate) use sections::expect::canonical_metric_name;
pub(crate) use sections::expect::{Comparison, Expectation, MetricClaim};
pub(crate) use sections::fault_classes::FaultClass;
pub use sections::faults::Fault;
pub(crate) use sections::faults::{FaultSchedule, RepairTime};
pub(crate) use sections::load_balancers::{LoadBalancer, Routing};
pub(crate) use sections::page_files::{CallEstimates, estimate_calls};
pub(crate) use sections::phone_numbers::PhoneNumber;
pub(crate) use sections::phone_numbers::dialled_number_index;
pub(crate) use sections::policy_names::policy_names;
pub(crate) use sections::policy_names::{canonical_policy_name, is_protocol_name, with_node_hint};
pub(crate) use sections::protocol_checks::{FuzzCampaign, SearchBounds};
pub use sections::root::Scenario;
pub(crate) use sections::server_behaviour::{CrashRecovery, ServerBehaviour};
pub(crate) use sections::standby::Standby;
pub(crate) use sections::study::{Axis, Combine, Constraint, Study, position_of_path, unquote};
pub use sections::topology::ServerSpec;
pub(crate) use sections::topology::{
    BridgeSpec, ClientSpec, FacsimileSpec, LanSpec, RetryIntervals,
};
pub use sections::traffic::Traffic;
pub(crate) use sections::traffic::{
    Arrivals, Direction, LogRow, RateStage, Replay, Route, Service, TrafficMix,
};
pub(crate) use sections::trunk_quality::CallLimits;
pub(crate) use sections::trunks::{TrunkSpec, WhenFull};
pub(crate) use symmetry::NetworkGraph;
pub use syntax::error::ScenarioError;
pub(crate) use syntax::file::is_device;
pub(crate) use syntax::hints::{hint, quoted_list, search_term};
pub(crate) use syntax::keys::{ScenarioKey, keys};
pub(crate) use syntax::names::Name;
pub use syntax::names::Named;
pub use syntax::overrides::Overrides;
pub(crate) use syntax::parsers::Endpoint;
pub(crate) use syntax::relocation::Relocation;
pub(crate) use syntax::shorten::shorten_message;
pub(crate) use syntax::writer::ScenarioWriter;
pub(crate) use variants::ScenarioFile;

use crate::models::image::PageImage;
use calendar::Clock;
use logs::cache::{LogCache, SharedLogs};
use logs::inline_logs;
use sections::page_files::PageSizeTables;
pub(crate) use sections::settings::{ACCEPT_ONE_COPY, TWO_COPIES};
use sections::{
    custom_strategies, defaults, era, expect, lan_load, page_files, queues, server_behaviour,
    shorthands, turnaround, v34, working_day,
};
use syntax::error::ScenarioSource;
use syntax::reader::ScenarioReader;
use syntax::section::{Section, SectionDescription};
use syntax::tree::Table;
use syntax::{explain, file, groups, mistakes, names, overrides, parsers, spelling, tree};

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
    logs: SharedLogs,
    /// The model revision whose defaults apply. See [`Self::as_of`].
    pub(crate) revision: Option<u32>,
    /// Notes for the user from reading the replayed logs, such as the places of bad rows.
    pub(crate) log_notes: Vec<String>,
}

impl LoadedScenario {
    /// Returns the scenario as TOML with every key, each annotated with the origin of its value
    /// (file and line, default or option). The output parses back to the same scenario.
    #[doc(hidden)]
    pub fn explain(&self) -> String {
        explain::explain(&self.root, &DESCRIPTION, &self.source)
    }

    /// Returns the text of the file, without the overrides. The path of each image file that a page
    /// type refers to is replaced by the sizes of its pages, so that the text can be parsed without
    /// those files.
    pub(crate) fn text(&self) -> &str {
        self.inlined.as_ref().map_or(&self.source.text, |(text, _)| text)
    }

    /// Returns sentences for the user about image files that were not read exactly as they are,
    /// such as a greyscale scan or a fax with damaged lines. Each starts with the file's path.
    pub(crate) fn page_notes(&self) -> &[String] {
        &self.page_notes
    }

    /// Returns the TOML tree with overrides and defaults applied, and with page files inlined as in
    /// [`Self::text`].
    fn root(&self) -> &Table {
        self.inlined.as_ref().map_or(&self.root, |(_, root)| root)
    }

    /// Returns the file as TOML with the overrides applied. Comments are dropped, and keys that
    /// simply keep their fixed default are not listed.
    pub(crate) fn to_toml(&self) -> String {
        let format_entry =
            |entry: &tree::Entry| format!("{} = {}\n", entry.key, entry.node.to_toml());
        defaults::without_derived_values(self.root()).entries.iter().map(format_entry).collect()
    }

    /// Returns the scenario as self-contained text. Replayed logs are inlined as CSV rows, which
    /// omit the phone numbers and user names of the original logs.
    pub(crate) fn text_with_inline_logs(&self) -> String {
        inline_logs::to_standalone_text(
            &self.scenario,
            defaults::without_derived_values(self.root()),
        )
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

    /// Parses a claim: an assertion about the scenario's metrics, such as `lost == 0`. Returns an
    /// error message if the claim is invalid or trivially true or false.
    pub(crate) fn claim(&self, text: &str) -> Result<MetricClaim, String> {
        let Self { source, root, .. } = self;
        let (expanded, groups) = groups::expand(root);
        let logs = LogCache::new(&self.logs);
        let reader =
            build_reader(source, &expanded, groups, &logs).map_err(|error| error.to_string())?;
        let claim = expect::read_claim(text, &reader)?;
        claim.triviality_error().map_or(Ok(claim), Err)
    }

    /// Returns the one-based line number of a claim (a condition under the `that` key).
    /// `expectation` is the zero-based index of its `[[expect]]` table, and `claim` its zero-based
    /// index in that table.
    pub(crate) fn line_of_claim(&self, expectation: usize, claim: usize) -> Option<usize> {
        let that_value = self.root.tables("expect").nth(expectation)?.get("that")?;
        let claim_node = match &that_value.value {
            tree::Value::List(claims) => claims.get(claim)?,
            _ => that_value,
        };
        self.source.line(&claim_node.location)
    }

    /// Returns the one-based line number of `key` in the `[[expect]]` table with the zero-based index
    /// `expectation`.
    pub(crate) fn line_in_expectation(&self, expectation: usize, key: &str) -> Option<usize> {
        let node = self.root.tables("expect").nth(expectation)?.get(key)?;
        self.source.line(&node.location)
    }

    /// Returns the one-based line number of the target at `index`.
    pub(crate) fn line_of_target(&self, index: usize) -> Option<usize> {
        let targets = self.root.get("targets")?;
        let node = match &targets.value {
            tree::Value::List(nodes) => nodes.get(index)?,
            _ => targets,
        };
        self.source.line(&node.location)
    }

    /// Returns whether the file or an override chooses the policy.
    pub(crate) fn names_policy(&self) -> bool {
        self.root.get("policy").is_some()
    }
}

/// The description of all scenario keys.
pub(crate) static DESCRIPTION: LazyLock<SectionDescription> = LazyLock::new(Scenario::description);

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
    let file = ScenarioFile::new(name, text);
    parse_file(&file, overrides).map_err(|error| {
        let read = |source: &ScenarioSource, root| {
            read_tree(&file, overrides, source.clone(), root).map(drop)
        };
        mistakes::find_all(file.source(overrides), error, &read)
    })
}

/// Like [`parse`], but stops at the first mistake that it meets.
fn parse_file(
    file: &ScenarioFile<'_>,
    overrides: &Overrides,
) -> Result<LoadedScenario, ScenarioError> {
    let source = file.source(overrides);
    let root = tree::parse(&source)?;
    if root.entries.is_empty() {
        let message = "the scenario is empty; `faxsim new` creates a starter scenario";
        return Err(ScenarioError::new(format!("{}:1:1", file.name), message));
    }
    let loaded = read_tree(file, overrides, source, root)?;
    let needed = loaded.scenario.needed_length();
    if loaded.scenario.has_default_length() && needed > loaded.scenario.length {
        return parse_file(&file.with_min_length(needed), overrides);
    }
    Ok(loaded)
}

/// Reads the scenario from `root`, the tree of `file`.
fn read_tree(
    file: &ScenarioFile<'_>,
    overrides: &Overrides,
    source: ScenarioSource,
    mut root: Table,
) -> Result<LoadedScenario, ScenarioError> {
    spelling::upgrade_keys(&mut root, &DESCRIPTION, &source)?;
    names::assign_default_names(&mut root);
    queues::add_default_queue(&mut root);
    defaults::add_missing_entities(&mut root);
    custom_strategies::add_tables_for_overrides(&mut root, overrides);
    overrides::apply(&mut root, &DESCRIPTION, overrides, &source)?;
    let removed_setting = migrate::drop_removed_setting(&mut root, &overrides.set);
    defaults::remove_clients_of_standbys(&mut root);
    // An override may have replaced a whole list of tables.
    names::assign_default_names(&mut root);
    migrate::state_log_years(&mut root, &file.logs, &source, file.revision);
    let logs = LogCache::new(&file.logs);
    migrate::state_call_times(&mut root, &logs, &source, file.revision);
    logs.apply_defaults(&mut root, &source)?;
    defaults::complete_default_entities(&mut root);
    migrate::state_defaults(&mut root, file.revision);
    let has_default_length = root.get("length").is_none();
    run_length::add_default(&mut root, file.min_length);
    working_day::add_default_start(&mut root);
    groups::inherit_group_keys(&mut root, &source)?;
    server_behaviour::apply_profiles(&mut root);
    era::apply_era(&mut root);
    turnaround::add_default_turnarounds(&mut root);
    lan_load::add_default_thresholds(&mut root);
    defaults::infer_part_keys(&mut root);
    shorthands::replace_servers_with_clients(&mut root, &source)?;
    defaults::infer_traffic_keys(&mut root);
    shorthands::add_documents_for_pages(&mut root);
    defaults::assume_default_lan_redundant(&mut root);
    v34::add_defaults(&mut root);
    let mut page_notes = Vec::new();
    let inlined = PageSizeTables::read(&root, &source, &mut page_notes)?
        .map(|size_tables| size_tables.embed(&source, &root));
    limits::check_groups(&root, &source)?;
    let (expanded, groups) = groups::expand(inlined.as_ref().map_or(&root, |(_, root)| root));
    let reader = build_reader(&source, &expanded, groups, &logs)?;
    let mut scenario = Scenario::read(&expanded, &reader)?;
    migrate::restore_expiry(&mut scenario, file.revision);
    scenario.notes.has_default_length = has_default_length;
    scenario.notes.removed_setting =
        removed_setting.map(|location| source.error_at(&location, migrate::REMOVED_SETTING_NOTE));
    scenario.design.check_names(&root, &reader)?;
    Ok(LoadedScenario {
        scenario,
        source,
        root,
        inlined,
        page_notes,
        logs: file.logs.clone(),
        revision: file.revision,
        log_notes: logs.notes(),
    })
}

/// Builds the context for reading values from the tree `root`.
fn build_reader<'a>(
    source: &'a ScenarioSource,
    root: &'a Table,
    groups: groups::Groups,
    logs: &'a LogCache,
) -> Result<ScenarioReader<'a>, ScenarioError> {
    let keys = DESCRIPTION.keys.iter().map(|key| key.name.clone());
    let keys: Vec<_> =
        keys.filter(|key| !sections::root::UNRESERVED_KEYS.contains(&key.as_str())).collect();
    let names = names::NameTable::collect(root, groups, &keys, source)?;
    let mut reader =
        ScenarioReader { source, root, names, start: Clock::default(), logs, start_date: None };
    if let Some(start) = reader.optional(root, "start", &parsers::clock())? {
        reader.start = start;
    }
    let first_date = logs.first_date(root, source);
    reader.start_date = first_date.map(|(date, _)| logs::cache::start_of_run(date, reader.start));
    Ok(reader)
}

/// Returns the JSON Schema (draft 2020-12) of scenario files, for editors.
pub(crate) fn schema() -> Json {
    let mut schema = Scenario::description().schema();
    schema["$schema"] = json!("https://json-schema.org/draft/2020-12/schema");
    schema["title"] = json!("faxsim scenario");
    schema
}

/// Returns a commented starter scenario.
pub fn template() -> &'static str {
    include_str!("template.toml")
}
