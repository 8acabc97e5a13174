//! The keys for V.34 (Super G3) of servers, remote fax machines and trunks.
//!
//! A `modem` key that names V.34 yields two values: the [`Modem`] V.17, to which such a modem falls
//! back, and the V.34 rate, which is stored here.

use super::defaults::{apply_preset, default_entities_mut, entities_mut};
use super::era::Era;
use super::root::Scenario;
use crate::base::ids::{FacsimileId, ServerId, TrunkId};
use crate::models::network::facsimile::{Modem, V34Rate};
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::{ScenarioError, SourceLocation};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{ChoiceParser, choice, probability};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Node, Table, Value};

const MODEM_KEY: &str = "modem";
const SHARE_KEY: &str = "v34-share";
/// The fraction of remote fax machines with V.34. It is an assumption: no published count was found.
const ASSUMED_SHARE: &str = "0.5";

section! {
    /// A server's support for V.34.
    pub(crate) struct ServerV34 => Self, resolve_server {} with {
        /// The rate of `modem`, if that is V.34.
        rate: Option<V34Rate>,
    }
}

section! {
    /// A remote fax machine's support for V.34.
    pub(crate) struct FacsimileV34 => Self, resolve_facsimile {
        /// Fraction of these machines that have V.34 (Super G3), drawn once per fax. They use the
        /// rate of `modem` if that is V.34, otherwise 33,600 bit/s; the others use `modem`, at most
        /// V.17. Needs `ecm = true`. Default: 1 if `modem` is V.34, otherwise 0, but an assumed 0.5 for
        /// `remote` if a server has V.34.
        v34_share: Option<f64> = probability(), optional;
    } with {
        /// The rate of `modem`, if that is V.34.
        rate: Option<V34Rate>,
    }
}

/// Returns the parser for the `modem` key. For V.34, it yields the fallback mode.
pub(in crate::scenario) fn modem() -> ChoiceParser<Modem> {
    let v34_names: Vec<_> = V34Rate::all().map(|rate| rate.to_string()).collect();
    let v34_modes = v34_names.iter().map(|name| (name.as_str(), Modem::V17At14400));
    let older_modes = Modem::ALL.map(|modem| (modem.name(), modem));
    choice(&older_modes.into_iter().chain(v34_modes).collect::<Vec<_>>())
}

/// Returns the rate of the `modem` key of `table`, if that names V.34.
fn modem_rate(table: &Table) -> Option<V34Rate> {
    let Value::Text(name) = &table.get(MODEM_KEY)?.value else { return None };
    V34Rate::all().find(|rate| rate.to_string() == *name)
}

/// Returns the value that gives a server or facsimile V.34, if it has V.34.
fn enabling_value(table: &Table) -> Option<&Node> {
    match table.get(SHARE_KEY) {
        Some(share) => Some(share).filter(|share| share.as_f64().is_some_and(|share| share > 0.0)),
        None => modem_rate(table).and(table.get(MODEM_KEY)),
    }
}

#[expect(clippy::unnecessary_wraps, reason = "`section!` prescribes the signature")]
fn resolve_server(
    mut server: ServerV34,
    table: &Table,
    _: &ScenarioReader,
) -> Result<ServerV34, ScenarioError> {
    server.rate = modem_rate(table);
    Ok(server)
}

#[expect(clippy::unnecessary_wraps, reason = "`section!` prescribes the signature")]
fn resolve_facsimile(
    mut facsimile: FacsimileV34,
    table: &Table,
    _: &ScenarioReader,
) -> Result<FacsimileV34, ScenarioError> {
    facsimile.rate = modem_rate(table);
    Ok(facsimile)
}

/// Rejects a server or facsimile that has V.34 without error correction.
pub(super) fn check_ecm(
    has_ecm: bool,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let message = "V.34 needs error correction mode (T.30 Annex F); set `ecm = true`";
    match enabling_value(table) {
        Some(node) if !has_ecm => Err(reader.error_at(&node.location, message)),
        _ => Ok(()),
    }
}

/// Decides whether trunks carry V.34, and gives it to some of the default facsimile's machines if a server
/// has it. A server's V.34 would have no effect in a minimal scenario without this.
pub(in crate::scenario) fn add_defaults(root: &mut Table) {
    for trunk in entities_mut(root, EntityKind::Trunk) {
        let carries_v34 = !has_text(trunk, "transport", "t38");
        apply_preset(trunk, &[("v34", &carries_v34.to_string())], &SourceLocation::Default);
    }
    if named_tables(root, EntityKind::Server).all(|(_, server)| modem_rate(server).is_none()) {
        return;
    }
    let (share, origin) = match Era::of(root) {
        Era::Current => (ASSUMED_SHARE, SourceLocation::Default),
        Era::Of1993 => ("1", SourceLocation::Equipment),
    };
    for remote in default_entities_mut(root, EntityKind::Facsimile) {
        let has_ecm = matches!(remote.get("ecm").map(|it| &it.value), Some(Value::Boolean(true)));
        if has_ecm && has_text(remote, MODEM_KEY, Modem::V17At14400.name()) {
            apply_preset(remote, &[(SHARE_KEY, share)], &origin);
        }
    }
}

fn has_text(table: &Table, key: &str, text: &str) -> bool {
    matches!(table.get(key).map(|node| &node.value), Some(Value::Text(value)) if value == text)
}

/// The effect of V.34 on a scenario's calls with remote fax machines.
#[derive(Clone, Debug, Default)]
pub(in crate::scenario) enum V34Effect {
    /// Neither a server nor a facsimile has V.34.
    #[default]
    Absent,
    /// A server or facsimile has V.34, but no call gains from it. Holds a note that says why.
    Ineffective(ScenarioError),
    /// Calls can use V.34. Holds a note if that rests on an assumption that the user did not make.
    Effective(Option<ScenarioError>),
}

impl V34Effect {
    /// Determines the effect in `scenario`.
    pub(in crate::scenario) fn of(scenario: &Scenario, reader: &ScenarioReader) -> Self {
        let first_with_v34 = |kind| {
            named_tables(reader.root, kind)
                .find_map(|(name, table)| Some((name, enabling_value(table)?)))
        };
        let ineffective = |node: &Node, reason: &str| {
            let message = format!("V.34 has no effect on calls with remote fax machines: {reason}");
            Self::Ineffective(reader.error_at(&node.location, message))
        };
        let fastest = V34Rate::FASTEST;
        let ends = (first_with_v34(EntityKind::Server), first_with_v34(EntityKind::Facsimile));
        let (at_server, (facsimile, at_facsimile)) = match ends {
            (None, None) => return Self::Absent,
            (None, Some((_, node))) => {
                let reason = format!("no server has it; give a server `modem = \"{fastest}\"`");
                return ineffective(node, &reason);
            }
            (Some((_, node)), None) => {
                let Some(facsimile) = scenario.facsimiles.first() else { return Self::Absent };
                let name = &facsimile.name;
                let reason = format!(
                    "none has it; set the fraction that do, as in `{name}.{SHARE_KEY}=0.7`"
                );
                return ineffective(node, &reason);
            }
            (Some((_, node)), Some(facsimile)) => (node, facsimile),
        };
        let can_use_v34 = |server: ServerId| {
            scenario.server_v34(server).is_some()
                && (scenario.trunk_of(server).is_none()
                    || scenario.trunks_of(server).any(|trunk| scenario.trunk_carries_v34(trunk)))
        };
        if !(0..scenario.servers.len()).map(ServerId::from).any(can_use_v34) {
            let reason = "the trunks of the servers with it have `v34 = false`, which is the default for T.38";
            return ineffective(at_server, reason);
        }
        let mut traffic = scenario.traffic.iter().filter(|traffic| traffic.active).peekable();
        if traffic.peek().is_some() && traffic.all(|it| it.mean_call_secs(scenario).is_some()) {
            let reason = "`holding-time` or the log fixes the duration of every call";
            return ineffective(at_server, reason);
        }
        Self::Effective((at_facsimile.location == SourceLocation::Default).then(|| {
            let message = format!(
                "half of the remote fax machines are assumed to have V.34; if you know the \
                 fraction, set it as in `{facsimile}.{SHARE_KEY}=0.7`"
            );
            reader.error_at(&at_server.location, message)
        }))
    }
}

impl Scenario {
    /// Returns the fastest V.34 rate of `server`, if it has V.34.
    pub(crate) fn server_v34(&self, server: ServerId) -> Option<V34Rate> {
        self.servers[server.index()].v34.rate
    }

    /// Returns the fastest V.34 rate of `facsimile` and the fraction of its machines that have
    /// V.34, if any do.
    pub(crate) fn facsimile_v34(&self, facsimile: FacsimileId) -> Option<(V34Rate, f64)> {
        let keys = &self.facsimiles[facsimile.index()].v34;
        let share = keys.v34_share.or(keys.rate.map(|_| 1.0)).filter(|&share| share > 0.0)?;
        Some((keys.rate.unwrap_or(V34Rate::FASTEST), share))
    }

    pub(crate) fn trunk_carries_v34(&self, trunk: TrunkId) -> bool {
        self.trunks[trunk.index()].v34
    }
}
