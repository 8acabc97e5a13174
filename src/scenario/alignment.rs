//! Pairs the clients and traffic sources of two files, whatever their names and order, so that both
//! files get the same faxes.
//!
//! The name of a source selects its random numbers, and these select a client by its position in the
//! source's list.

use toml::{Table, Value};

use super::LoadedScenario;
use super::changes::{plain_text, section};
use crate::base::ordering::{CompactMap, StableSort as _};

/// The keys of a traffic source that can name clients.
const CLIENT_KEYS: [&str; 3] = ["from", "to", "clients"];

struct TrafficSource {
    name: String,
    /// All keys but the [`CLIENT_KEYS`].
    settings: Table,
    /// The names in each of the [`CLIENT_KEYS`], with the members of a group in its place.
    parties: [Vec<String>; CLIENT_KEYS.len()],
    /// The earliest source of the first file that has the same `settings`.
    kind: Option<usize>,
}

impl TrafficSource {
    /// Returns whether the parties in the key with this index take turns, instead of being drawn.
    fn is_ordered(&self, key: usize) -> bool {
        let service = self.settings.get("service").and_then(Value::as_str);
        matches!((CLIENT_KEYS[key], service), ("clients", _) | ("to", Some("circulation")))
    }
}

/// The clients and traffic sources of one file.
struct FileTraffic<'a> {
    loaded: &'a LoadedScenario,
    /// Each with its name and settings.
    clients: Vec<(String, Table)>,
    sources: Vec<TrafficSource>,
}

impl<'a> FileTraffic<'a> {
    fn new(loaded: &'a LoadedScenario) -> Self {
        let values = loaded.effective_values();
        let groups = section(&values, "clients");
        let traffic = section(&values, "traffic");
        let mut file = Self { loaded, clients: Vec::new(), sources: Vec::new() };
        for group in groups.keys() {
            let mut settings = section(&groups, group);
            settings.remove("count");
            file.clients
                .extend(members(&groups, group).into_iter().map(|name| (name, settings.clone())));
        }
        for name in traffic.keys() {
            let mut settings = section(&traffic, name);
            let parties = CLIENT_KEYS.map(|key| listed_parties(&groups, settings.remove(key)));
            file.sources.push(TrafficSource { name: name.clone(), settings, parties, kind: None });
        }
        file
    }

    /// Returns the earliest source whose settings differ from `settings` at most in their spelling.
    fn kind_of(&self, settings: &Table) -> Option<usize> {
        (0..self.sources.len()).find(|&index| self.has_settings(index, settings))
    }

    fn has_settings(&self, source: usize, settings: &Table) -> bool {
        let own = &self.sources[source].settings;
        own.len() == settings.len()
            && own.keys().all(|key| settings.contains_key(key))
            && settings.iter().all(|(key, value)| {
                own[key] == *value
                    || self.loaded.has_value(&format!("traffic.{}.{key}", source + 1), value)
            })
    }

    /// Returns the role of each party: the kinds of source that name it, each with the key.
    fn roles(&self) -> CompactMap<&String, Vec<(Option<usize>, usize)>> {
        let mut sources: Vec<_> = self.sources.iter().collect();
        sources.stable_sort_by_key(|source| source.kind);
        let mut roles = CompactMap::<_, Vec<_>>::new();
        for key in 0..CLIENT_KEYS.len() {
            for source in &sources {
                for name in &source.parties[key] {
                    roles.entry(name).or_default().push((source.kind, key));
                }
            }
        }
        roles
    }

    fn has_client(&self, name: &str) -> bool {
        self.clients.iter().any(|(client, _)| client == name)
    }
}

/// Returns the members of the group of clients `name`, or else that name alone.
fn members(groups: &Table, name: &str) -> Vec<String> {
    match groups.get(name).and_then(|group| group.get("count")?.as_integer()) {
        Some(count) => (1..=count).map(|number| format!("{name}{number}")).collect(),
        None => vec![name.to_owned()],
    }
}

fn listed_parties(groups: &Table, list: Option<Value>) -> Vec<String> {
    let names = match list {
        Some(Value::Array(names)) => names,
        name => Vec::from_iter(name),
    };
    names.iter().flat_map(|name| members(groups, &plain_text(name))).collect()
}

/// The rules that pair two clients with the same role, in the order in which they are tried.
#[derive(Clone, Copy)]
enum MatchRule {
    NameAndSettings,
    Settings,
    Name,
    /// Neither name occurs in the other file, and no other new client has the settings of the first.
    UniqueName,
}

/// Maps the clients of `first` to those of `own` that send and receive the same traffic.
fn pair_clients(own: &FileTraffic<'_>, first: &FileTraffic<'_>) -> CompactMap<String, String> {
    let own_roles = own.roles();
    let first_roles = first.roles();
    let mut unpaired = Vec::from_iter(&own.clients);
    let mut pairs = CompactMap::new();
    for rule in
        [MatchRule::NameAndSettings, MatchRule::Settings, MatchRule::Name, MatchRule::UniqueName]
    {
        for (name, settings) in &first.clients {
            if pairs.contains_key(name) {
                continue;
            }
            let has_renamed_match = unpaired.iter().any(|(own_name, own_settings)| {
                own_settings == settings && !first.has_client(own_name)
            });
            let counterpart = unpaired.iter().position(|(own_name, own_settings)| {
                own_roles.get(&own_name) == first_roles.get(&name)
                    && match rule {
                        MatchRule::NameAndSettings => own_name == name && own_settings == settings,
                        MatchRule::Name => own_name == name,
                        MatchRule::Settings => own_settings == settings,
                        MatchRule::UniqueName => {
                            !first.has_client(own_name)
                                && !own.has_client(name)
                                && !has_renamed_match
                        }
                    }
            });
            pairs.extend(counterpart.map(|index| (name.clone(), unpaired.remove(index).0.clone())));
        }
    }
    pairs
}

/// The traffic of one file, against that of the first.
pub(crate) struct TrafficAlignment<'a> {
    own: FileTraffic<'a>,
    /// Its sources call the clients by their names in `own`.
    first: FileTraffic<'a>,
    renamings: Vec<String>,
    reorderings: Vec<String>,
}

impl<'a> TrafficAlignment<'a> {
    pub(crate) fn new(own: &'a LoadedScenario, first: &'a LoadedScenario) -> Self {
        let [mut own, mut first] = [own, first].map(FileTraffic::new);
        for index in 0..first.sources.len() {
            first.sources[index].kind = first.kind_of(&first.sources[index].settings);
        }
        for source in &mut own.sources {
            let equal = first.sources.iter().find(|other| other.settings == source.settings);
            source.kind = equal.map_or_else(|| first.kind_of(&source.settings), |other| other.kind);
        }
        let own_names = pair_clients(&own, &first);
        for name in first.sources.iter_mut().flat_map(|source| &mut source.parties).flatten() {
            if let Some(own_name) = own_names.get(&*name) {
                name.clone_from(own_name);
            }
        }
        let mut alignment = Self { own, first, renamings: Vec::new(), reorderings: Vec::new() };
        alignment.pair_sources();
        alignment
    }

    fn pair_sources(&mut self) {
        let mut unpaired = Vec::from_iter(&self.first.sources);
        let mut counterparts = Vec::new();
        for source in &self.own.sources {
            let namesake = unpaired
                .iter()
                .position(|other| other.name == source.name && are_equivalent(source, other));
            counterparts.push(namesake.map(|index| unpaired.remove(index)));
        }
        for ((position, source), mut counterpart) in (1..).zip(&self.own.sources).zip(counterparts)
        {
            if counterpart.is_none()
                && let Some(index) = unpaired.iter().position(|other| are_equivalent(source, other))
            {
                let name = &counterpart.insert(unpaired.remove(index)).name;
                self.renamings.push(format!("traffic.{position}.name=\"{name}\""));
            }
            let Some(counterpart) = counterpart else { continue };
            for (key, parties) in counterpart.parties.iter().enumerate() {
                if *parties != source.parties[key] {
                    let list = Value::from(parties.clone());
                    self.reorderings
                        .push(format!("traffic.{position}.{}={list}", CLIENT_KEYS[key]));
                }
            }
        }
        // Another source may have the new name, or a target may use the old one.
        for options in [&mut self.renamings, &mut self.reorderings] {
            if self.own.loaded.with_overrides(options).is_err() {
                options.clear();
            }
        }
    }

    /// Returns the overrides that give each source the name of its counterpart in the first file, and the same
    /// order of clients.
    pub(crate) fn overrides(&self) -> Vec<String> {
        [&self.renamings[..], &self.reorderings].concat()
    }

    /// Returns the [`Self::overrides`] to follow `set`, which may change the clients of both files.
    pub(crate) fn overrides_after(&self, set: &[String]) -> Vec<String> {
        let mut options = self.renamings.clone();
        if !self.reorderings.is_empty()
            && let [Ok(own), Ok(first)] =
                [&self.own, &self.first].map(|file| file.loaded.with_overrides(set))
        {
            options.extend(TrafficAlignment::new(&own, &first).reorderings);
        }
        options
    }

    /// Returns whether `path`, such as `traffic.desk.from`, lists the same clients in both files.
    pub(super) fn has_same_clients(&self, path: &str) -> bool {
        let ["traffic", name, key] = path.split('.').collect::<Vec<_>>()[..] else { return false };
        let own = self.own.sources.iter().find(|source| source.name == name);
        let other = self.first.sources.iter().find(|source| source.name == name);
        match (own, other, CLIENT_KEYS.iter().position(|known| *known == key)) {
            (Some(own), Some(other), Some(key)) => have_same_parties(own, other, key),
            _ => false,
        }
    }
}

fn are_equivalent(own: &TrafficSource, other: &TrafficSource) -> bool {
    own.kind == other.kind && (0..CLIENT_KEYS.len()).all(|key| have_same_parties(own, other, key))
}

fn have_same_parties(own: &TrafficSource, other: &TrafficSource, key: usize) -> bool {
    let [mut own_names, mut other_names] = [own, other].map(|source| source.parties[key].clone());
    if !own.is_ordered(key) {
        own_names.stable_sort();
        other_names.stable_sort();
    }
    own_names == other_names
}
