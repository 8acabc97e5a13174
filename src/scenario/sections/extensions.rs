//! Keys that are added to a table whose public type is exhaustive, and so cannot gain a field.
//!
//! Such keys are declared in a second section, the extension, which shares the table with the
//! first. Users see one table. The parsed extensions are stored in a private field of the
//! scenario's [`Settings`](crate::scenario::Settings), by the name of their entity.

use std::fmt;
use std::marker::PhantomData;

use super::batch_spacing::BatchSpacing;
use super::call_paths::CallPaths;
use super::day_variation::DayVariation;
use super::deadline;
use super::failure_domains::{FailureDomain, FailureDomains};
use super::load_balancers::LoadBalancers;
use super::redundancy::{AssumedParts, FailoverKeys};
use super::root::Scenario;
use super::server_behaviour::{RemoteBehaviour, ServerBehaviour};
use super::site_faults::SiteFault;
use super::slow_imaging::SlowImagingLimits;
use super::standby::{Standby, StandbyKeys};
use super::targets::TargetKeys;
use super::trunk_quality::{CallLimits, TrunkQuality};
use super::v34::{FacsimileV34, ServerV34, TrunkV34};
use crate::ids::parts::Part;
use crate::ordering::CompactMap;
use crate::record::window::Window;
use crate::scenario::checks::caveats::FitWarnings;
use crate::scenario::checks::notes::Notes;
use crate::scenario::content_hash::has_content;
use crate::scenario::logs::logged_calls::ReplayDetails;
use crate::scenario::logs::replay;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::Named;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{Extensible, Section, SectionDescription};
use crate::scenario::syntax::tree::{Table, Value};
use crate::units::Span;

/// The section `S` with the further keys of `E`. Reading it yields the output of `S`;
/// [`Extensions::read`] reads `E`.
pub(in crate::scenario) struct Extended<S, E>(PhantomData<(S, E)>);

impl<S: Extensible, E: Extensible> Section for Extended<S, E> {
    type Output = S::Output;

    fn description() -> SectionDescription {
        let mut description = S::description();
        description.keys.extend(E::description().keys);
        description
    }

    fn read(table: &Table, reader: &ScenarioReader) -> Result<S::Output, ScenarioError> {
        reader.reject_unknown_fields(table, &Self::fields())?;
        Self::read_fields(table, reader)
    }
}

impl<S: Extensible, E: Extensible> Extensible for Extended<S, E> {
    fn fields() -> Vec<&'static str> {
        [S::fields(), E::fields()].concat()
    }

    fn read_fields(table: &Table, reader: &ScenarioReader) -> Result<S::Output, ScenarioError> {
        S::read_fields(table, reader)
    }
}

/// The extensions of all entities, by name. An entity that a program added to a parsed scenario
/// has none, and behaves as if none of the keys were set.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Extensions {
    pub(in crate::scenario) fit_warnings: Vec<String>,
    pub(in crate::scenario) replays: CompactMap<String, ReplayDetails>,
    pub(in crate::scenario) server_behaviour: CompactMap<String, ServerBehaviour>,
    pub(super) server_v34: CompactMap<String, ServerV34>,
    pub(super) facsimile_v34: CompactMap<String, FacsimileV34>,
    pub(super) remote_behaviour: CompactMap<String, RemoteBehaviour>,
    pub(super) trunk_v34: CompactMap<String, TrunkV34>,
    pub(in crate::scenario) trunk_quality: CompactMap<String, TrunkQuality>,
    pub(super) call_limits: CompactMap<String, CallLimits>,
    pub(in crate::scenario) day_variation: CompactMap<String, DayVariation>,
    pub(in crate::scenario) batch_spacing: CompactMap<String, BatchSpacing>,
    pub(in crate::scenario) load_balancers: LoadBalancers,
    /// Has entries only for the servers that are standbys.
    pub(super) standbys: CompactMap<String, Standby>,
    pub(in crate::scenario) failure_domains: Vec<Named<FailureDomain>>,
    /// Not a key: the windows with traffic, if capacity planning has made this an excerpt.
    pub(in crate::scenario) excerpt: Vec<Window>,
    /// Not a key: the index of a traffic source whose faxes only use up their numbers.
    pub(in crate::scenario) withheld_source: Option<usize>,
    /// Filled in once the extensions above have been read.
    pub(in crate::scenario) notes: Notes,
    pub(super) targets: Vec<String>,
    pub(super) failover: FailoverKeys,
    pub(super) call_paths: CallPaths,
    /// The faults of load balancers and clients.
    pub(super) private_faults: Vec<SiteFault>,
    /// Has entries only for the traffic sources that have a deadline.
    pub(super) deadlines: CompactMap<String, Span>,
    pub(super) slow_imaging: SlowImagingLimits,
    pub(super) assumed_redundant: Vec<Part>,
    /// Not a key: the warnings about replayed logs that can be read in two ways.
    pub(in crate::scenario) log_warnings: Vec<String>,
}

has_content!(struct Extensions {
    replays, server_behaviour, server_v34, facsimile_v34, remote_behaviour, trunk_v34, trunk_quality,
    call_limits, day_variation, batch_spacing, load_balancers, standbys, failure_domains, excerpt, failover,
    call_paths, private_faults, deadlines, withheld_source, slow_imaging
} ignoring fit_warnings, notes, targets, assumed_redundant, log_warnings);

/// Saved searches are keyed by a hash of this output. Fields after `notes` therefore appear only if
/// they are set, so that a scenario without them keeps the key that release 0.1.1 gave it.
impl fmt::Debug for Extensions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            fit_warnings,
            replays,
            server_behaviour,
            server_v34,
            facsimile_v34,
            remote_behaviour,
            trunk_v34,
            trunk_quality,
            call_limits,
            day_variation,
            batch_spacing,
            load_balancers,
            standbys,
            failure_domains,
            excerpt,
            notes,
            targets,
            failover,
            call_paths,
            private_faults,
            deadlines,
            slow_imaging,
            // Such runs are never saved.
            withheld_source: _,
            // No run depends on these.
            assumed_redundant: _,
            log_warnings: _,
        } = self;
        let mut output = f.debug_struct("Extensions");
        output
            .field("fit_warnings", fit_warnings)
            .field("replays", replays)
            .field("server_behaviour", server_behaviour)
            .field("server_v34", server_v34)
            .field("facsimile_v34", facsimile_v34)
            .field("remote_behaviour", remote_behaviour)
            .field("trunk_v34", trunk_v34)
            .field("trunk_quality", trunk_quality)
            .field("call_limits", call_limits)
            .field("day_variation", day_variation)
            .field("batch_spacing", batch_spacing)
            .field("load_balancers", load_balancers)
            .field("standbys", standbys)
            .field("failure_domains", failure_domains)
            .field("excerpt", excerpt)
            .field("notes", notes);
        if !targets.is_empty() {
            output.field("targets", targets);
        }
        if *failover != FailoverKeys::default() {
            output.field("failover", failover);
        }
        if call_paths.has_keys() || !private_faults.is_empty() {
            output.field("call_paths", call_paths).field("private_faults", private_faults);
        }
        if !deadlines.is_empty() {
            output.field("deadlines", deadlines);
        }
        if !slow_imaging.are_default() {
            output.field("slow_imaging", slow_imaging);
        }
        output.finish()
    }
}

impl Extensions {
    /// Reads the extensions of all entities of `scenario`, which was read from `root`.
    pub(in crate::scenario) fn read(
        scenario: &Scenario,
        root: &Table,
        reader: &ScenarioReader,
    ) -> Result<Self, ScenarioError> {
        let traffic_names = scenario.traffic.iter().map(|traffic| traffic.name.as_str());
        let traffic_tables = traffic_names.zip(root.tables(EntityKind::Traffic.key()));
        let traffic_tables = traffic_tables.collect::<Vec<_>>().into_iter();
        let (mut replays, mut log_warnings) = (CompactMap::new(), Vec::new());
        for (traffic, table) in scenario.traffic.iter().zip(root.tables(EntityKind::Traffic.key()))
        {
            log_warnings.extend(
                replay::read_warnings(table, reader)?.into_iter().filter(|_| traffic.active),
            );
            replays
                .extend(replay::read_details(table, reader)?.map(|it| (traffic.name.clone(), it)));
        }
        let mut standbys = CompactMap::new();
        for (name, table) in named_tables(root, EntityKind::Server) {
            standbys
                .extend(StandbyKeys::read_fields(table, reader)?.map(|it| (name.to_owned(), it)));
        }
        let failover = FailoverKeys::read_fields(root, reader)?;
        Ok(Self {
            replays,
            log_warnings,
            standbys,
            load_balancers: LoadBalancers::read(scenario, failover.health_check, root, reader)?,
            failover,
            assumed_redundant: AssumedParts::read_fields(root, reader)?.assume_redundant,
            failure_domains: FailureDomains::read_fields(root, reader)?.failure_domains,
            fit_warnings: FitWarnings::read_fields(root, reader)?.fit_warnings.unwrap_or_default(),
            server_behaviour: read_each(named_tables(root, EntityKind::Server), reader)?,
            server_v34: read_each(named_tables(root, EntityKind::Server), reader)?,
            facsimile_v34: read_each(named_tables(root, EntityKind::Facsimile), reader)?,
            remote_behaviour: read_each(named_tables(root, EntityKind::Facsimile), reader)?,
            trunk_v34: read_each(named_tables(root, EntityKind::Trunk), reader)?,
            trunk_quality: read_each(named_tables(root, EntityKind::Trunk), reader)?,
            call_limits: read_each(named_tables(root, EntityKind::Trunk), reader)?,
            day_variation: read_each(traffic_tables.clone(), reader)?,
            deadlines: deadline::read(traffic_tables.clone(), reader)?,
            batch_spacing: read_each(traffic_tables, reader)?,
            slow_imaging: SlowImagingLimits::read(root, reader)?,
            call_paths: CallPaths::read(scenario, reader)?,
            private_faults: Vec::new(),
            excerpt: Vec::new(),
            withheld_source: None,
            notes: Notes::default(),
            targets: TargetKeys::read_fields(root, reader)?.targets.unwrap_or_default(),
        })
    }
}

/// Returns the name and table of each entity of `kind`.
pub(in crate::scenario) fn named_tables(
    root: &Table,
    kind: EntityKind,
) -> impl Iterator<Item = (&str, &Table)> {
    let entries = root.table(kind.key()).map_or(&[][..], |entities| &entities.entries);
    entries.iter().filter_map(|entry| match &entry.node.value {
        Value::Table(table) => Some((entry.key.as_str(), table)),
        _ => None,
    })
}

fn read_each<'t, E: Extensible<Output = E>>(
    tables: impl Iterator<Item = (&'t str, &'t Table)>,
    reader: &ScenarioReader,
) -> Result<CompactMap<String, E>, ScenarioError> {
    let mut extensions = CompactMap::new();
    for (name, table) in tables {
        extensions.insert(name.to_owned(), E::read_fields(table, reader)?);
    }
    Ok(extensions)
}
