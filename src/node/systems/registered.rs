//! Protocols registered by downstream code, interned together with their settings.

use std::any::TypeId;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Mutex;

use serde::Serialize;
use serde_json::Value as Json;

use super::node::DynNode;
use crate::base::ordering::CompactMap;
use crate::protocol::{Assumptions, ClusterLayout, Invariant, NodeState, PropertyKind, Protocol};

/// A [registered](super::Entry) protocol with its settings. Values are interned for the lifetime of
/// the process.
#[derive(Clone, Copy)]
pub struct RegisteredProtocol(&'static InternedProtocol);

struct InternedProtocol {
    key: InternKey,
    settings: Json,
    assumptions: Assumptions,
    properties: Vec<(PropertyKind, &'static str)>,
    message_names: Vec<&'static str>,
    timer_names: Vec<&'static str>,
    /// The program that implements the protocol, unless it is written in Rust.
    program: Option<&'static ProgramIdentity>,
    protocol: Box<dyn AnyProtocol>,
}

/// Identifies a program that implements a protocol.
#[derive(Debug)]
pub(crate) struct ProgramIdentity {
    /// The command that starts the program.
    pub(crate) command: String,
    /// A hash of the program's arguments, files and declarations.
    pub(crate) fingerprint: String,
}

/// The programs on which a result of the command depends.
static USED_PROGRAMS: Mutex<Vec<&ProgramIdentity>> = Mutex::new(Vec::new());

impl ProgramIdentity {
    pub(crate) const fn new(command: String, fingerprint: String) -> Self {
        Self { command, fingerprint }
    }

    /// Notes that a result of the command depends on the program, if only through saved runs.
    pub(crate) fn mark_as_used(&'static self) {
        if !self.is_used() {
            USED_PROGRAMS.lock().expect("no holder of the lock panics").push(self);
        }
    }

    pub(crate) fn is_used(&self) -> bool {
        let used = USED_PROGRAMS.lock().expect("no holder of the lock panics");
        used.iter().any(|&program| std::ptr::eq(program, self))
    }
}

/// A violation of one of a protocol's own invariants.
pub(crate) struct BrokenInvariant {
    pub(crate) name: &'static str,
    pub(crate) description: String,
}

/// Selects properties by name.
type Selection<'s> = &'s dyn Fn(&'static str) -> bool;
/// The names of properties, each with the reason if it does not hold.
type PropertyResults = Vec<(&'static str, Result<(), String>)>;

/// The protocol's name, its settings as JSON text, and the type of its nodes.
type InternKey = (&'static str, String, TypeId);

/// All interned protocols.
static INTERNED: Mutex<CompactMap<InternKey, RegisteredProtocol>> = Mutex::new(CompactMap::new());

impl RegisteredProtocol {
    /// Interns protocol `P` with `name` and `settings`.
    pub(super) fn new<P: Protocol>(name: &'static str, settings: P::Settings) -> Self
    where
        P::Settings: Default + Serialize,
    {
        Self::with_defaults::<P>(name, settings, &P::Settings::default(), None)
    }

    /// Like [`Self::new`], for a protocol whose default settings are known only at run time.
    pub(crate) fn with_defaults<P: Protocol<Settings: Serialize>>(
        name: &'static str,
        settings: P::Settings,
        defaults: &P::Settings,
        program: Option<&'static ProgramIdentity>,
    ) -> Self {
        let json = serde_json::to_value(&settings).expect("settings serialize to JSON");
        let key = (name, json.to_string(), TypeId::of::<P>());
        let mut interned = INTERNED.lock().expect("the mutex is not poisoned");
        *interned.entry(key).or_insert_with_key(|key| {
            let assumptions = P::assumptions(&settings);
            let invariants = P::invariants(&settings);
            let properties =
                invariants.iter().map(|invariant| (invariant.kind(), invariant.name())).collect();
            let message_names = P::message_names(&settings);
            let timer_names = P::timer_names(&settings);
            let defaults = defaults.clone();
            let protocol =
                Box::new(ConfiguredProtocol::<P> { name, settings, defaults, invariants, program });
            Self(Box::leak(Box::new(InternedProtocol {
                key: key.clone(),
                settings: json,
                assumptions,
                properties,
                message_names,
                timer_names,
                program,
                protocol,
            })))
        })
    }

    /// Returns the name used in scenarios.
    pub(crate) const fn name(self) -> &'static str {
        self.0.key.0
    }

    /// Returns the settings as a JSON object.
    pub(crate) const fn settings(self) -> &'static Json {
        &self.0.settings
    }

    pub(super) const fn assumptions(self) -> Assumptions {
        self.0.assumptions
    }

    pub(crate) fn property_names(self, kind: PropertyKind) -> impl Iterator<Item = &'static str> {
        self.0.properties.iter().filter(move |property| property.0 == kind).map(|&(_, name)| name)
    }

    pub(crate) fn message_names(self) -> &'static [&'static str] {
        &self.0.message_names
    }

    pub(crate) fn timer_names(self) -> &'static [&'static str] {
        &self.0.timer_names
    }

    pub(super) const fn program(self) -> Option<&'static ProgramIdentity> {
        self.0.program
    }

    /// Checks the protocol's own invariants of one `kind` on all its `nodes`.
    pub(crate) fn check_invariants<'n>(
        self,
        kind: PropertyKind,
        nodes: impl Iterator<Item = NodeState<'n, DynNode>>,
    ) -> Result<(), BrokenInvariant> {
        for (name, result) in self.evaluate(kind, nodes, &|_| true) {
            result.map_err(|description| BrokenInvariant { name, description })?;
        }
        Ok(())
    }

    /// Returns the selected situations that the `nodes` are in.
    pub(crate) fn situations_of<'n>(
        self,
        nodes: impl Iterator<Item = NodeState<'n, DynNode>>,
        is_selected: Selection<'_>,
    ) -> Vec<&'static str> {
        let results = self.evaluate(PropertyKind::Sometimes, nodes, is_selected).into_iter();
        results.filter(|(_, result)| result.is_ok()).map(|(name, _)| name).collect()
    }

    fn evaluate<'n>(
        self,
        kind: PropertyKind,
        mut nodes: impl Iterator<Item = NodeState<'n, DynNode>>,
        is_selected: Selection<'_>,
    ) -> PropertyResults {
        if !self.property_names(kind).any(is_selected) {
            return Vec::new();
        }
        self.0.protocol.evaluate(kind, &mut nodes, is_selected)
    }

    /// Returns the protocol with all durations in its settings made equal, for the model checker,
    /// which has no clock.
    pub(super) fn without_timing(self) -> Self {
        self.0.protocol.without_timing()
    }

    pub(super) fn with_default_settings(self) -> Self {
        self.0.protocol.with_default_settings()
    }

    /// Creates the protocol's nodes in their initial state.
    pub(super) fn nodes(self, layout: &ClusterLayout<'_>) -> Vec<DynNode> {
        self.0.protocol.nodes(layout)
    }
}

impl fmt::Debug for RegisteredProtocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.name(), self.settings())?;
        self.program().map_or(Ok(()), |program| write!(f, " {}", program.fingerprint))
    }
}

impl PartialEq for RegisteredProtocol {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl Eq for RegisteredProtocol {}

impl PartialOrd for RegisteredProtocol {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for RegisteredProtocol {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.key.cmp(&other.0.key)
    }
}

impl Hash for RegisteredProtocol {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let (name, settings, _) = &self.0.key;
        (name, settings).hash(state);
    }
}

/// A type-erased protocol with its settings.
trait AnyProtocol: Send + Sync {
    fn nodes(&'static self, layout: &ClusterLayout<'_>) -> Vec<DynNode>;
    /// Returns the protocol with all durations in its settings made equal.
    fn without_timing(&self) -> RegisteredProtocol;
    fn with_default_settings(&self) -> RegisteredProtocol;
    fn evaluate(
        &self,
        kind: PropertyKind,
        nodes: &mut dyn Iterator<Item = NodeState<'_, DynNode>>,
        is_selected: Selection<'_>,
    ) -> PropertyResults;
}

struct ConfiguredProtocol<P: Protocol> {
    name: &'static str,
    settings: P::Settings,
    defaults: P::Settings,
    invariants: Vec<Invariant<P>>,
    program: Option<&'static ProgramIdentity>,
}

impl<P: Protocol<Settings: Serialize>> ConfiguredProtocol<P> {
    fn with_settings(&self, settings: P::Settings) -> RegisteredProtocol {
        RegisteredProtocol::with_defaults::<P>(self.name, settings, &self.defaults, self.program)
    }
}

impl<P: Protocol<Settings: Serialize>> AnyProtocol for ConfiguredProtocol<P> {
    fn nodes(&'static self, layout: &ClusterLayout<'_>) -> Vec<DynNode> {
        let nodes = DynNode::create_all::<P>(&self.settings, layout);
        let Assumptions { has_queue, one_dispatcher, .. } = P::assumptions(&self.settings);
        // An ideal pool has only its dispatcher. Otherwise there is one node per server, plus the
        // shared queue if there is one.
        let expected_count =
            if one_dispatcher { 1 } else { layout.servers.len() + usize::from(has_queue) };
        assert_eq!(nodes.len(), expected_count, "`{}` must create one node per server", self.name);
        nodes
    }

    fn without_timing(&self) -> RegisteredProtocol {
        self.with_settings(P::timeless(self.settings.clone()))
    }

    fn with_default_settings(&self) -> RegisteredProtocol {
        self.with_settings(self.defaults.clone())
    }

    fn evaluate(
        &self,
        kind: PropertyKind,
        nodes: &mut dyn Iterator<Item = NodeState<'_, DynNode>>,
        is_selected: Selection<'_>,
    ) -> PropertyResults {
        let mut states = Vec::new();
        for state @ NodeState { node, .. } in nodes {
            let node = node.downcast().expect("the nodes belong to this protocol");
            states.push(state.with_node(node));
        }
        let mut results = Vec::new();
        for invariant in &self.invariants {
            if invariant.kind() == kind && is_selected(invariant.name()) {
                let result = invariant.check(&states);
                // A later invariant may rely on this one.
                let is_violated = result.is_err() && kind != PropertyKind::Sometimes;
                results.push((invariant.name(), result));
                if is_violated {
                    break;
                }
            }
        }
        results
    }
}
