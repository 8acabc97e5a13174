//! The content of a whole scenario.
//!
//! The order of the values belongs to the stored format of the current model revision: with another
//! order, its saved runs would not be found. A new revision may choose any order, and can then hash
//! the fields marked `hashed_by_name` with their sections.

use std::hash::Hash as _;

use super::{Content, HasContent};
use crate::ordering::CompactMap;
use crate::protocol::HardenedSettings;
use crate::scenario::sections::call_paths::{FaxNumber, LineUse};
use crate::scenario::{Named, PhoneNumber, Scenario, Traffic};
use crate::systems::Rules;
use crate::units::Span;

/// A server's `slow-imaging-after` is hashed only if it has another value than this.
const OMITTED_SLOW_IMAGING: Span = Span::from_secs(30);

/// A scenario without its seed, and without what only describes or tests it.
pub(crate) struct SimulatedSite<'s>(pub(crate) &'s Scenario);

/// A [`SimulatedSite`] with the name of its policy, but without that policy's settings and program.
pub(crate) struct SiteWithoutProtocol<'s>(pub(crate) &'s Scenario);

/// The keys that their sections leave out, by the names of their parts, and the later keys of the root.
struct KeysByName<'s>(&'s Scenario);

impl HasContent for SimulatedSite<'_> {
    fn write_to(&self, out: &mut Content) {
        SiteWithoutProtocol(self.0).write_to(out);
        let policy = self.0.policy();
        write_policy(policy, out);
        policy.program().map(|program| &program.fingerprint).hash(out);
    }
}

impl HasContent for SiteWithoutProtocol<'_> {
    fn write_to(&self, out: &mut Content) {
        #[rustfmt::skip]
        let Scenario {
            rules, equipment, length, warm_up, load, start, late_after, acceptable_wait, repair_crews, neighbours,
            failover, setup_time, lans, bridges, servers, queues, hunt_groups, trunks, terminals,
            facsimiles, documents, traffic, faults, drains, disturbances,
            // `KeysByName` has these, or the keys from which they follow.
            reactions: _, failure_domains: _, excerpt: _, withheld_source: _, standbys: _,
            balancing_groups: _,
            // The seed is a part of the run. The policy and the documents hold what they use.
            seed: _, settings: _, policies: _, pages: _,
            // No run depends on these.
            title: _, study: _, expect: _, full: _, fit_warnings: _, targets: _, assumed_redundant: _,
            design: _, notes: _,
        } = self.0;
        let faults: Vec<_> = faults.iter().filter(|fault| !fault.part.is_entry_point()).collect();
        #[rustfmt::skip]
        let values: &[&dyn HasContent] = &[
            rules, equipment, length, warm_up, load, start, late_after, acceptable_wait, repair_crews, neighbours,
            failover, setup_time, &KeysByName(self.0), lans, bridges, servers, queues, hunt_groups, trunks,
            terminals, facsimiles, documents, traffic, &faults, drains, disturbances,
        ];
        values.write_to(out);
    }
}

impl HasContent for KeysByName<'_> {
    fn write_to(&self, out: &mut Content) {
        let scenario = self.0;
        let Scenario { servers, facsimiles, trunks, traffic, faults, .. } = scenario;
        by_source(traffic, Traffic::replay_details).write_to(out);
        by_name(servers, |server| Some(&server.behaviour)).write_to(out);
        by_name(servers, |server| Some(&server.v34)).write_to(out);
        by_name(facsimiles, |facsimile| Some(&facsimile.v34)).write_to(out);
        by_name(facsimiles, |facsimile| Some(&facsimile.behaviour)).write_to(out);
        by_name(trunks, |trunk| Some(&trunk.v34)).write_to(out);
        by_name(trunks, |trunk| Some(&trunk.quality)).write_to(out);
        by_name(trunks, |trunk| Some(&trunk.call_limits)).write_to(out);
        by_source(traffic, |source| Some(&source.day_variation)).write_to(out);
        by_source(traffic, |source| Some(&source.batch_spacing)).write_to(out);
        scenario.load_balancers().collect::<Vec<_>>().write_to(out);
        by_number(scenario, &|number| scenario.balancer_of(number)).write_to(out);
        by_name(servers, |server| server.standby.as_ref()).write_to(out);
        scenario.failure_domains.write_to(out);
        scenario.excerpt.write_to(out);
        scenario.reactions.write_to(out);
        let places = scenario.places().filter(|(_, lans)| !lans.is_empty());
        places.collect::<CompactMap<_, _>>().write_to(out);
        by_name(trunks, |trunk| trunk.routing.has_keys().then_some(&trunk.routing)).write_to(out);
        by_name(servers, |server| (server.line_use != LineUse::PLAIN).then_some(&server.line_use))
            .write_to(out);
        by_number(scenario, &hunt_group_of).write_to(out);
        let of_entry_points = faults.iter().filter(|fault| fault.part.is_entry_point());
        of_entry_points.collect::<Vec<_>>().write_to(out);
        by_source(traffic, |source| source.deadline.as_ref()).write_to(out);
        scenario.withheld_source.write_to(out);
        by_name(servers, |server| {
            (server.slow_imaging_after != OMITTED_SLOW_IMAGING)
                .then_some(&server.slow_imaging_after)
        })
        .write_to(out);
    }
}

type ValuesByName<'s> = CompactMap<&'s String, &'s dyn HasContent>;

/// Returns the values of those `parts` that have one.
fn by_name<T, V: HasContent + 'static>(
    parts: &[Named<T>],
    value_of: fn(&T) -> Option<&V>,
) -> ValuesByName<'_> {
    let mut values = ValuesByName::new();
    for part in parts {
        if let Some(value) = value_of(&part.spec) {
            values.insert(&part.name, value);
        }
    }
    values
}

/// Like [`by_name`], for traffic sources.
fn by_source<V: HasContent + 'static>(
    traffic: &[Traffic],
    value_of: fn(&Traffic) -> Option<&V>,
) -> ValuesByName<'_> {
    let mut values = ValuesByName::new();
    for source in traffic {
        if let Some(value) = value_of(source) {
            values.insert(&source.name, value);
        }
    }
    values
}

/// Returns the index of each number that has one. The key is a client's name and 0, or a traffic
/// source's name and the one-based position in its `other-numbers`.
fn by_number<'s>(
    scenario: &'s Scenario,
    index_of: &dyn Fn(&PhoneNumber) -> Option<usize>,
) -> CompactMap<(&'s String, usize), usize> {
    let mut indices = CompactMap::new();
    for client in &scenario.terminals {
        indices.extend(index_of(&client.number).map(|index| ((&client.name, 0), index)));
    }
    for source in &scenario.traffic {
        for (position, number) in (1..).zip(&source.other_numbers) {
            indices.extend(index_of(number).map(|index| ((&source.name, position), index)));
        }
    }
    indices
}

const fn hunt_group_of(number: &PhoneNumber) -> Option<usize> {
    match number.owner {
        FaxNumber::Balancer(index) => Some(index as usize),
        FaxNumber::Server(_) => None,
    }
}

/// Writes a policy with its settings. `hardened` has a short form, which leaves out the settings that
/// it does not list here, as long as they have their defaults.
fn write_policy(policy: Rules, out: &mut Content) {
    const SHORT_FORM: (usize, usize) = (0, 2);
    const LONG_FORM: (usize, usize) = (0, 6);

    let Some(settings) = policy.hardened() else { return policy.hash(out) };
    #[rustfmt::skip]
    let HardenedSettings {
        answer_time, when_congested, lease, ask_again_after, confirm_after, check_after, heartbeat,
        misses, copies, delivery, give_up_after, keep_pages, mutant, choose, ..
    } = *settings;
    #[rustfmt::skip]
    let is_short = *settings == HardenedSettings {
        answer_time, when_congested, lease, ask_again_after, confirm_after, check_after, heartbeat,
        misses, copies, delivery, give_up_after, keep_pages, mutant, choose,
        ..HardenedSettings::default()
    };
    let form = if is_short { SHORT_FORM } else { LONG_FORM };
    form.hash(out);
    (answer_time, when_congested, choose, lease, ask_again_after, confirm_after).hash(out);
    (check_after, heartbeat, misses, copies, delivery, give_up_after, keep_pages, mutant).hash(out);
    if !is_short {
        settings.hash(out);
    }
}
