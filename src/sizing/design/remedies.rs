//! Picks the [actions] that may reduce the harm of one failure. Runs decide whether they do.

use std::cell::{OnceCell, RefCell};

use super::actions::{self, Action, Edit, FAST_SWITCHOVER};
use super::candidate::{next_size, size_path, sized_parts};
use super::{new_parts, reservations};
use crate::base::ids::Part;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::scenario::{LoadedScenario, Scenario};
use crate::sizing::impacts::selection::Failure;
use crate::sizing::results::proposal::{Delay, Item};

pub(super) const HARDENED: Action = Action::Policy("hardened");

/// A change to the design.
#[derive(Clone, Debug)]
pub(crate) struct Remedy {
    pub(crate) description: String,
    pub(crate) set: Vec<String>,
}

type Edits = Vec<(Action, Edit)>;

/// The remedies of one site. Many failures share theirs, and each takes several readings of the scenario.
#[derive(Default)]
pub(crate) struct RemedyList {
    edits: RefCell<CompactMap<Vec<Action>, Edits>>,
    reservations: OnceCell<Vec<Vec<Action>>>,
}

impl RemedyList {
    /// Returns the remedies that can affect `failure`, and that `[design]` permits.
    pub(crate) fn of(&self, site: &LoadedScenario, failure: &Failure) -> Vec<Remedy> {
        let scenario = &site.scenario;
        let mut remedies = Vec::new();
        let stops_server =
            failure.parts.iter().any(|part| matches!(part, Part::Server(_) | Part::Modem(_)));
        let failover = Vec::from_iter(stops_server.then_some(Action::Failover));
        for setting in actions::free_actions(scenario) {
            let setting = match setting {
                Action::Delay(delay, _) => Action::Delay(delay, FAST_SWITCHOVER),
                other => other,
            };
            if can_help(&setting, scenario, failure) {
                let support = (setting == Action::ServiceCheck).then_some(Action::Failover);
                remedies.extend(self.remedy(site, &[setting], support.as_slice()));
            }
        }
        let policy = Vec::from_iter(
            (site.permits("policy=hardened") && !scenario.is_hardened()).then_some(HARDENED),
        );
        if scenario.servers.len() > 1 {
            remedies.extend(self.remedy(site, &policy, &failover));
        }
        if failure.parts.iter().any(|part| matches!(part, Part::Server(_) | Part::Disk(_))) {
            remedies.extend(self.remedy(
                site,
                &[Action::SecondCopy],
                &[&policy[..], &failover].concat(),
            ));
        }
        remedies.extend(self.reservations(site));
        for mut remedy in [Item::Line, Item::Channel]
            .into_iter()
            .filter_map(|item| more_capacity(site, failure, item))
        {
            if let Some(support) = self.remedy(site, &failover, &[]) {
                remedy.description += ", with failover";
                remedy.set.extend(support.set);
            }
            remedies.push(remedy);
        }
        // A server without its disk keeps its callers and clients, unless something tests its service.
        let with_server = match (stops_server, policy.is_empty()) {
            (true, _) => failover,
            (false, true) => vec![Action::ServiceCheck, Action::Failover],
            (false, false) => policy,
        };
        let mut bought = Vec::new();
        for order in purchases(site, failure) {
            let items: Vec<_> = order.iter().map(|action| Some(action.new_part()?.item)).collect();
            let support = if items.contains(&Some(Item::Server)) { &with_server[..] } else { &[] };
            if !bought.contains(&items)
                && let Some(remedy) = self.remedy(site, &order, support)
            {
                remedies.push(remedy);
                bought.push(items);
            }
        }
        remedies
    }

    /// Returns the ways of keeping lines and channels for callers, if batches compete with them.
    fn reservations(&self, site: &LoadedScenario) -> Vec<Remedy> {
        let alternatives =
            self.reservations.get_or_init(|| reservations::alternatives(&site.scenario));
        alternatives.iter().filter_map(|actions| self.remedy(site, actions, &[])).collect()
    }

    /// Returns `None` unless all `main` actions apply. Those of `support` are added where they do.
    pub(super) fn remedy(
        &self,
        site: &LoadedScenario,
        main: &[Action],
        support: &[Action],
    ) -> Option<Remedy> {
        let mut all = [main, support].concat();
        let mut known = self.edits.borrow_mut();
        all.stable_sort();
        let edits = known.entry(all.clone()).or_insert_with(|| actions::apply(site, &all).1);
        let mut own = Vec::new();
        let mut further = Vec::new();
        for (action, edit) in &*edits {
            if let Action::Reserve(item, _) = action
                && edit.set.iter().any(|option| !option.contains(".incoming-only="))
            {
                further.push(format!("more {}s", item.noun()));
            }
            if main.contains(action) {
                own.push(label(action, &site.scenario)?);
            } else if *action != HARDENED || main != [Action::SecondCopy] {
                further.push(label(action, &site.scenario)?);
            }
        }
        if let ([Action::Reserve(item, _), Action::Reserve(..)], [first, _]) = (main, &mut own[..])
        {
            *first = format!("{}s", item.noun());
        }
        let with = if further.is_empty() { "" } else { ", with " };
        (!main.is_empty() && own.len() == main.len()).then(|| Remedy {
            description: [&own.join(" and "), with, &further.join(" and ")].concat(),
            set: edits.iter().flat_map(|(_, edit)| edit.set.clone()).collect(),
        })
    }
}

/// Returns `None` for an action that is no remedy by itself.
fn label(action: &Action, scenario: &Scenario) -> Option<String> {
    Some(match action {
        Action::Failover => "failover".to_owned(),
        Action::ServiceCheck => "a health check of the service".to_owned(),
        Action::Policy(name) => format!("the policy {name}"),
        Action::SecondCopy => "a second copy".to_owned(),
        Action::AcceptOneCopy => "accepting faxes with one copy".to_owned(),
        Action::Overflow(name) => format!("overflow in {name}"),
        Action::T38Redundancy(name) => format!("T.38 redundancy on {name}"),
        Action::RetryOnNextTrunk => "retries over the next trunk".to_owned(),
        Action::Reserve(item, _) => format!("{}s kept for callers", item.noun()),
        Action::LowerPriority(source, _) => format!("a lower priority for {source}"),
        Action::PairBalancer(name, _) => format!("a partner for {name}"),
        Action::Delay(Delay::ClientFailover, _) => "a faster failover".to_owned(),
        Action::Delay(Delay::Rerouting, _) => "faster rerouting".to_owned(),
        Action::Delay(Delay::Switchover { standby }, _) => {
            format!("a faster switchover to {standby}")
        }
        Action::Delay(
            Delay::HealthCheck { load_balancer: name } | Delay::TrunkCheck { trunk: name },
            _,
        ) => {
            format!("a faster health check in {name}")
        }
        Action::NewPart(part) => {
            let is_second =
                part.item == Item::Bridge || part.item == Item::Trunk && scenario.trunks.len() == 1;
            format!("{} {}", if is_second { "a second" } else { "one more" }, part.item.noun())
        }
        _ => return None,
    })
}

/// Returns whether a free `setting` is worth its runs in `failure`.
fn can_help(setting: &Action, scenario: &Scenario, failure: &Failure) -> bool {
    let parts = || failure.parts.iter().copied();
    let is_down = |name: &String| parts().any(|part| part.owner(scenario) == name);
    let hits_server = parts().any(|part| part.server().is_some());
    let hits_network = parts().any(Part::is_network);
    match setting {
        Action::Failover | Action::Delay(Delay::ClientFailover, _) => {
            hits_server || hits_network || scenario.has_service_check()
        }
        Action::ServiceCheck => failure.impairs_some_servers(scenario),
        Action::Overflow(_)
        | Action::Delay(Delay::HealthCheck { .. }, _)
        | Action::LowerPriority(..)
        | Action::RetryOnNextTrunk => true,
        Action::Delay(Delay::Switchover { standby }, _) => hits_server && !is_down(standby),
        Action::Delay(Delay::Rerouting, _) => hits_network,
        Action::Delay(Delay::TrunkCheck { trunk }, _) => is_down(trunk),
        Action::T38Redundancy(trunk) => !is_down(trunk),
        _ => false,
    }
}

/// Returns the purchases that replace failed parts without sharing their failure, the nearest first.
pub(super) fn purchases(site: &LoadedScenario, failure: &Failure) -> Vec<Vec<Action>> {
    let scenario = &site.scenario;
    let Some(&first) = failure.parts.first() else { return Vec::new() };
    let mut down = failure.names.clone();
    down.extend(failure.parts.iter().map(|part| part.owner(scenario).to_owned()));
    let is_replaced = |part: &Part, item| match part {
        Part::Server(server) | Part::Modem(server) => {
            item == Item::Server && *server != scenario.queue_id()
        }
        Part::Disk(_) => {
            item == Item::Server && (scenario.has_service_check() || scenario.servers.len() == 1)
        }
        Part::Trunk(_) => item == Item::Trunk,
        _ => item == Item::Bridge && part.is_network(),
    };
    let home = new_parts::place_of(scenario, first.server().map_or(first, Part::Server));
    let mut ranked = Vec::new();
    for order in new_parts::orders(site, site, &failure.parts) {
        let mut is_suitable = true;
        let mut distance = 0;
        for new in order.iter().filter_map(Action::new_part) {
            is_suitable &= failure.parts.iter().any(|part| is_replaced(part, new.item))
                && !new.domains.iter().chain(&new.lans).any(|name| down.contains(name));
            // A trunk that is reached over the network can also outlast the failure of its model's place.
            let is_better_elsewhere =
                new.item == Item::Trunk && !new.lans.is_empty() && !home.is_empty();
            distance += 2 * u32::from((new.domains == home) == is_better_elsewhere)
                + u32::from(!down.contains(&new.model));
        }
        ranked.extend(is_suitable.then_some((distance, order)));
    }
    ranked.stable_sort_by_key(|(distance, _)| *distance);
    ranked.into_iter().map(|(_, order)| order).collect()
}

/// Returns whether `failure` leaves no use for the lines or channels of `part`.
fn is_lost(scenario: &Scenario, failure: &Failure, part: Part) -> bool {
    let is_down = |part| failure.parts.contains(&part);
    match part {
        Part::Server(server) => {
            is_down(part)
                || is_down(Part::Modem(server))
                || is_down(Part::Disk(server)) && scenario.has_service_check()
        }
        Part::Trunk(trunk) if !is_down(part) => {
            let Some(users) = &scenario.trunks[trunk.index()].servers else { return false };
            users.iter().all(|user| is_lost(scenario, failure, Part::Server(user.id())))
        }
        _ => is_down(part),
    }
}

/// Divides the lost lines or channels among the other parts, in sizes that can be bought. The failed
/// servers grow too if they stand for identical ones, since any of these may be a survivor.
fn more_capacity(site: &LoadedScenario, failure: &Failure, item: Item) -> Option<Remedy> {
    let scenario = &site.scenario;
    let parts = sized_parts(scenario).filter(|&(_, own, _)| own == item);
    let (lost, mut growing): (Vec<_>, Vec<_>) =
        parts.partition(|&(part, ..)| is_lost(scenario, failure, part));
    if lost.is_empty() || growing.is_empty() {
        return None;
    }
    let extra = lost.iter().map(|(.., size)| size).sum::<u32>().div_ceil(growing.len() as u32);
    growing.extend(lost.iter().filter(|_| item == Item::Line && !failure.identical.is_empty()));
    let mut by_size = CompactMap::<u32, Vec<String>>::new();
    let mut is_even = true;
    for (part, _, size) in growing {
        let name = part.owner(scenario);
        let listed = site.listed_sizes(part.owner(scenario)).unwrap_or_default();
        let larger = next_size(listed, size + extra);
        if larger <= size || !site.permits(&size_path(item, name)) {
            return None;
        }
        is_even &= larger == size + extra;
        by_size.entry(larger).or_default().push(name.to_owned());
    }
    let mut set = Vec::new();
    for (size, names) in &by_size {
        set.extend(
            site.tables_for("servers", names)
                .iter()
                .map(|table| format!("{table}.{}s={size}", item.noun())),
        );
    }
    let amount = match (is_even, extra) {
        (true, 1) => format!("1 more {}", item.noun()),
        (true, _) => format!("{extra} more {}s", item.noun()),
        (false, _) => format!("more {}s", item.noun()),
    };
    let others = if item == Item::Line { "survivor" } else { "other trunk" };
    Some(Remedy { description: format!("{amount} on each {others}"), set })
}
