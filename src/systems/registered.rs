//! Protocols registered by downstream code, interned together with their settings.

use std::any::TypeId;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Mutex;

use serde::Serialize;
use serde_json::Value as Json;

use super::node::DynNode;
use crate::protocol::{Assumptions, ClusterLayout, Protocol};

/// A [registered](super::Entry) protocol with its settings. Values are interned for the lifetime of
/// the process.
#[derive(Clone, Copy)]
pub struct RegisteredProtocol(&'static InternedProtocol);

struct InternedProtocol {
    key: InternKey,
    settings: Json,
    assumptions: Assumptions,
    protocol: Box<dyn AnyProtocol>,
}

/// The protocol's name, its settings as JSON text, and the type of its nodes.
type InternKey = (&'static str, String, TypeId);

/// All interned protocols.
static INTERNED: Mutex<BTreeMap<InternKey, RegisteredProtocol>> = Mutex::new(BTreeMap::new());

impl RegisteredProtocol {
    /// Interns protocol `P` with `name` and `settings`.
    pub(super) fn new<P: Protocol>(name: &'static str, settings: P::Settings) -> Self
    where
        P::Settings: Default + Serialize,
    {
        let json = serde_json::to_value(&settings).expect("settings serialize to JSON");
        let key = (name, json.to_string(), TypeId::of::<P>());
        let mut interned = INTERNED.lock().expect("the mutex is not poisoned");
        *interned.entry(key).or_insert_with_key(|key| {
            let assumptions = P::assumptions(&settings);
            let protocol = Box::new(ConfiguredProtocol::<P> { name, settings });
            Self(Box::leak(Box::new(InternedProtocol {
                key: key.clone(),
                settings: json,
                assumptions,
                protocol,
            })))
        })
    }

    /// Returns the name used in scenarios.
    pub const fn name(&self) -> &'static str {
        self.0.key.0
    }

    /// Returns the settings as a JSON object.
    pub const fn settings(&self) -> &'static Json {
        &self.0.settings
    }

    pub(super) const fn assumptions(self) -> Assumptions {
        self.0.assumptions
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
        write!(f, "{} {}", self.name(), self.settings())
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
}

struct ConfiguredProtocol<P: Protocol> {
    name: &'static str,
    settings: P::Settings,
}

impl<P: Protocol> AnyProtocol for ConfiguredProtocol<P>
where
    P::Settings: Default + Serialize,
{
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
        RegisteredProtocol::new::<P>(self.name, P::timeless(self.settings.clone()))
    }

    fn with_default_settings(&self) -> RegisteredProtocol {
        RegisteredProtocol::new::<P>(self.name, P::Settings::default())
    }
}
