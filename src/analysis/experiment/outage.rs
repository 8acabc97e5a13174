//! An outage that an analysis adds to a scenario, in the forms that its users need.

use std::fmt::Write as _;

use crate::base::ids::Part;
use crate::base::units::{Span, Time};
use crate::record::window::Window;
use crate::scenario::calendar::DAY;
use crate::scenario::calendar::Moment;
use crate::scenario::run_length::length_covering;
use crate::scenario::{Fault, FaultSchedule, Scenario};

/// Parts that fail together, and are repaired together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Outage {
    /// The names of parts and groups of parts, as in `[[faults]]`.
    pub(crate) names: Vec<String>,
    /// The parts that `names` stand for.
    pub(crate) parts: Vec<Part>,
    pub(crate) at: Time,
    /// `None` if the parts are never repaired.
    pub(crate) duration: Option<Span>,
}

impl Outage {
    pub(crate) fn new(
        scenario: &Scenario,
        parts: Vec<Part>,
        at: Time,
        duration: Option<Span>,
    ) -> Self {
        let names = parts.iter().map(|part| scenario.component(*part).path()).collect();
        Self { names, parts, at, duration }
    }

    /// Returns an outage in which nothing fails, for the runs that others are compared with.
    pub(crate) fn of_nothing(window: Window) -> Self {
        let (names, parts) = Default::default();
        Self { names, parts, at: window.from, duration: Some(window.length()) }
    }

    /// Adds the outage to the faults of `scenario`.
    pub(crate) fn add_to(&self, scenario: &mut Scenario) {
        let Some(first) = self.parts.first() else { return };
        // Consecutive faults of the same name are one failure, which one crew repairs. Lines fail
        // one by one, so they come last, and get crews of their own.
        let (lines, others): (Vec<Part>, Vec<Part>) =
            self.parts.iter().partition(|it| matches!(it, Part::Line(_) | Part::Hook(_)));
        let more_crews = lines.len() - usize::from(others.is_empty());
        scenario.repair_crews = scenario.repair_crews.map(|crews| crews + more_crews as u32);
        let name = format!("{} stops", first.owner(scenario));
        let mut faults = scenario.faults.clone();
        faults.extend(others.into_iter().chain(lines).map(|part| Fault {
            name: name.clone(),
            part,
            active: true,
            when: FaultSchedule::At { instants: vec![self.at], repair_after: self.duration },
            lines: 1,
            hangs: scenario.fails_silently(part),
            slows_to: None,
        }));
        scenario.set_faults(faults);
    }

    /// Returns the text that adds the outage to the end of the file of `scenario`.
    pub(crate) fn fault_tables(&self, scenario: &Scenario) -> String {
        let mut text = String::new();
        for name in &self.names {
            let at = format_time(scenario, self.at);
            let _ = write!(text, "\n[[faults]]\npart = \"{name}\"\nat = \"{at}\"\n");
            if is_silent_trunk(scenario, name) {
                text += "hangs = true\n";
            }
            if let Some(duration) = self.duration {
                let _ = writeln!(text, "repair-after = \"{duration}\"");
            }
        }
        text
    }

    /// Returns the `--set` options that replace the faults, drains and disturbances of `scenario`
    /// with the outage.
    pub(crate) fn replacing_options(&self, scenario: &Scenario) -> Vec<String> {
        let at = format_time(scenario, self.at);
        let repair = self.duration.map_or_default(|it| format!(",repair-after='{it}'"));
        let fault = |name: &String| {
            let hangs = if is_silent_trunk(scenario, name) { ",hangs=true" } else { "" };
            format!("{{part='{name}',at='{at}'{repair}{hangs}}}")
        };
        let faults: Vec<_> = self.names.iter().map(fault).collect();
        let options = [
            (scenario.drains.iter().any(|it| it.active), "drains=[]"),
            (scenario.disturbances.iter().any(|it| it.active), "disturbances=[]"),
            // With too few crews, one part of a pair would be down for longer.
            (scenario.repair_crews.is_some() && !faults.is_empty(), "repair-crews=10000"),
        ];
        let needed = options.into_iter().filter(|(is_needed, _)| *is_needed);
        let needed = needed.map(|(_, option)| option.to_owned());
        // Other faults would mean another default length.
        let own_length =
            if faults.is_empty() { DAY } else { length_covering(self.at, self.duration) };
        let length = (scenario.has_default_length() && own_length != scenario.length)
            .then(|| format!("length={}", scenario.length));
        needed.chain(length).chain([format!("faults=[{}]", faults.join(","))]).collect()
    }
}

fn is_silent_trunk(scenario: &Scenario, name: &str) -> bool {
    let index = scenario.trunks.iter().position(|trunk| trunk.name == name);
    index.is_some_and(|index| scenario.fails_silently(Part::Trunk(index.into())))
}

/// Formats `time` for a scenario file: as a time of day if that is exact, or else as a duration.
fn format_time(scenario: &Scenario, time: Time) -> String {
    let clock = scenario.start.after(time).to_string();
    let is_exact = |text: &&str| {
        text.parse().is_ok_and(|moment: Moment| moment.next(scenario.start, Time::ZERO) == time)
    };
    let time_of_day = clock.rsplit(' ').next().unwrap_or_default();
    let exact = [time_of_day, &clock].into_iter().find(is_exact);
    exact.map_or_else(|| time.since(Time::ZERO).to_string(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use rand::seq::IndexedRandom as _;
    use rand::{RngExt as _, SeedableRng as _};
    use rand_chacha::ChaCha8Rng;

    use super::*;
    use crate::analysis::experiment::design::run_scenario;
    use crate::record::MetricValue;
    use crate::scenario::{Overrides, parse};
    use crate::tests::size::quick_or_full;

    #[test]
    fn all_forms_of_an_outage_give_the_same_run() {
        const PARTS: [&str; 7] = ["fax1", "fax2.modem", "fax1.disk", "sip", "lan", "fax", "rack"];
        let mut random = ChaCha8Rng::seed_from_u64(1);
        for _ in 0..quick_or_full(2, 40) {
            let policy = ["conventional", "hardened", "shared-queue"].choose(&mut random).unwrap();
            let text = format!(
                "policy = '{policy}'\nstart = 'Tue 23:00'\nlength = '3 h'\nlans.lan = {{}}\n\
                 servers.fax = {{ count = 2, lines = 2 }}\ntrunks.sip = {{ channels = 3, health-check-delay = '2 min' }}\n\
                 failure-domains.rack.parts = ['clients2', 'fax2', 'sip']\n\
                 traffic = [{{ rate = '30 /h' }}, {{ from = 'remote', rate = '30 /h' }}]\n"
            );
            let load =
                |text: &str, set| parse("site", text, &Overrides { seed: None, set }).unwrap();
            let loaded = load(&text, Vec::new());
            let name = *PARTS.choose(&mut random).unwrap();
            let outage = Outage {
                names: vec![name.to_owned()],
                parts: loaded.parts_named(name).unwrap(),
                at: Time::ZERO + Span::from_secs(30 * random.random_range(1..240)),
                duration: random.random_bool(0.7).then(|| Span::from_secs(1_800)),
            };
            let mut added = loaded.scenario.clone();
            outage.add_to(&mut added);
            let appended =
                load(&(text.clone() + &outage.fault_tables(&loaded.scenario)), Vec::new());
            let replaced = load(&text, outage.replacing_options(&loaded.scenario));
            // The members of a group fail in one event, or in one each. In a file, each has an outage of its own.
            let is_compared = |it: &MetricValue| {
                it.name != "events" && (name != "fax" || it.name != "outage.count")
            };
            let [unchanged, added, appended, replaced] =
                [loaded.scenario, added, appended.scenario, replaced.scenario]
                    .map(|it| run_scenario(&it, &mut || true).unwrap().values())
                    .map(|values| values.into_iter().filter(is_compared).collect::<Vec<_>>());
            assert!(added != unchanged, "{policy}: {outage:?}");
            for other in [appended, replaced] {
                let differences: Vec<_> =
                    added.iter().zip(&other).filter(|(a, b)| a != b).collect();
                assert!(added == other, "{policy}: {outage:?}: {differences:?}");
            }
        }
    }
}
