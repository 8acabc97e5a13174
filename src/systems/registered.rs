//! Protocols that a program registers, each with its settings.

use std::any::TypeId;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Mutex;

use serde::Serialize;
use serde_json::Value as Json;

use super::node::Logic;
use crate::protocol::{Assumptions, ClusterLayout, Protocol};

/// A protocol of the [registry](super::Entry) with its settings. Equal ones are interned for the life of the program.
#[derive(Clone, Copy)]
pub struct Registered(&'static Chosen);

struct Chosen {
    key: Key,
    settings: Json,
    assumptions: Assumptions,
    protocol: Box<dyn AnyProtocol>,
}

/// Name, settings as text, and type of the nodes.
type Key = (&'static str, String, TypeId);

/// All interned protocols.
static CHOSEN: Mutex<BTreeMap<Key, Registered>> = Mutex::new(BTreeMap::new());

impl Registered {
    /// The protocol of this name with these settings.
    pub(super) fn new<P: Protocol>(name: &'static str, settings: P::Settings) -> Self
    where
        P::Settings: Default + Serialize,
    {
        let json = serde_json::to_value(&settings).expect("settings are values with names");
        let key = (name, json.to_string(), TypeId::of::<P>());
        let mut chosen = CHOSEN.lock().expect("no thread panics here");
        *chosen.entry(key).or_insert_with_key(|key| {
            let assumptions = P::assumptions(&settings);
            let protocol = Box::new(Of::<P> { name, settings });
            Self(Box::leak(Box::new(Chosen {
                key: key.clone(),
                settings: json,
                assumptions,
                protocol,
            })))
        })
    }

    /// What scenarios call it.
    pub const fn name(&self) -> &'static str {
        self.0.key.0
    }

    /// Its settings by their keys.
    pub const fn settings(&self) -> &'static Json {
        &self.0.settings
    }

    /// What it takes for granted.
    pub(super) const fn assumptions(self) -> Assumptions {
        self.0.assumptions
    }

    /// The same for a search, which has no clock.
    pub(super) fn timeless(self) -> Self {
        self.0.protocol.timeless()
    }

    /// The same with default settings.
    pub(super) fn usual(self) -> Self {
        self.0.protocol.usual()
    }

    /// Its nodes, without jobs.
    pub(super) fn nodes(self, layout: &ClusterLayout<'_>) -> Vec<Logic> {
        self.0.protocol.nodes(layout)
    }
}

impl fmt::Debug for Registered {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.name(), self.settings())
    }
}

impl PartialEq for Registered {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

impl Eq for Registered {}

impl PartialOrd for Registered {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Registered {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.key.cmp(&other.0.key)
    }
}

impl Hash for Registered {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let (name, settings, _) = &self.0.key;
        (name, settings).hash(state);
    }
}

/// A protocol with its settings, whichever it is.
trait AnyProtocol: Send + Sync {
    fn nodes(&'static self, layout: &ClusterLayout<'_>) -> Vec<Logic>;
    fn timeless(&self) -> Registered;
    fn usual(&self) -> Registered;
}

struct Of<P: Protocol> {
    name: &'static str,
    settings: P::Settings,
}

impl<P: Protocol> AnyProtocol for Of<P>
where
    P::Settings: Default + Serialize,
{
    fn nodes(&'static self, layout: &ClusterLayout<'_>) -> Vec<Logic> {
        let nodes = Logic::all::<P>(&self.settings, layout);
        let Assumptions { has_queue, one_dispatcher, .. } = P::assumptions(&self.settings);
        let wanted = if one_dispatcher { 1 } else { layout.servers.len() + usize::from(has_queue) };
        assert_eq!(nodes.len(), wanted, "`{}` makes a node for each server", self.name);
        nodes
    }

    fn timeless(&self) -> Registered {
        Registered::new::<P>(self.name, P::timeless(self.settings.clone()))
    }

    fn usual(&self) -> Registered {
        Registered::new::<P>(self.name, P::Settings::default())
    }
}
