//! Colours the diagram of the site by the harm that the failure of each part does.

use crate::base::ordering::CompactMap;
use crate::report::chart::svg::LegendEntry;
use crate::report::diagram::{Diagram, Kind, Mark, Wiring};
use crate::report::model::{Number, PlottedValue, Unit};
use crate::scenario::Scenario;
use crate::sizing::results::failover::{FailureFinding, PolicyFindings, is_above_zero};

const TITLE: &str = "Additional faxes undelivered / late if a part fails";

/// The rank and finding of each part that was tried or has an identical one that was.
struct HarmByPart<'a> {
    findings: CompactMap<String, (usize, &'a FailureFinding)>,
    most_harmed: f64,
}

/// The map of a changed site has the scale of the `original` one.
pub(super) fn draw(
    findings: &PolicyFindings,
    original: &PolicyFindings,
    scenario: &Scenario,
) -> Diagram {
    let earlier = original.failures.iter().filter(|failure| !failure.is_pair());
    let most_harmed = earlier.map(|failure| failure.impact.harmed_faxes()).fold(1.0, f64::max);
    let mut harm = HarmByPart { findings: CompactMap::new(), most_harmed };
    let singles = findings.failures.iter().enumerate().filter(|(_, it)| !it.is_pair());
    for (rank, failure) in singles {
        harm.most_harmed = harm.most_harmed.max(failure.impact.harmed_faxes());
        harm.findings.extend(failure.all_names().map(|name| (name, (rank, failure))));
    }
    let mut legend = vec![
        LegendEntry::swatch("bad", "undelivered faxes"),
        LegendEntry::swatch("help", "late faxes or other harm"),
    ];
    if findings.single_points().next().is_some() {
        legend.push(LegendEntry::cross("single point of failure"));
    }
    Diagram::new(
        &Wiring::of_scenario(scenario),
        TITLE,
        &|kind, names| harm.marks(kind, names),
        legend,
    )
}

/// Returns the figures of every part on the map.
pub(super) fn values(findings: &PolicyFindings) -> Vec<PlottedValue> {
    let mut values = Vec::new();
    for failure in findings.failures.iter().filter(|failure| !failure.is_pair()) {
        let faxes = &failure.impact.faxes;
        for name in failure.all_names() {
            values.push(PlottedValue::new(&name, "undelivered", faxes.missed.value, Unit::Count));
            values.push(PlottedValue::new(&name, "late", faxes.late.value, Unit::Count));
        }
    }
    values
}

impl HarmByPart<'_> {
    fn marks(&self, kind: Kind, names: &[&str]) -> Vec<Mark> {
        // Each is a label, and the suffix of the part's name.
        let parts: &[_] = match kind {
            Kind::Server => &[("server", ""), ("disk", ".disk"), ("modem", ".modem")],
            Kind::Queue => &[("queue", ""), ("disk", ".disk")],
            Kind::Lan
            | Kind::Bridge
            | Kind::Trunk
            | Kind::Balancer
            | Kind::Client
            | Kind::Domain => &[("", "")],
            Kind::Pstn => &[],
        };
        parts.iter().filter_map(|&(label, suffix)| self.worst_mark(label, names, suffix)).collect()
    }

    /// Returns the mark of the group's worst member, or `None` if no member was tried.
    fn worst_mark(&self, label: &'static str, names: &[&str], suffix: &str) -> Option<Mark> {
        let tried =
            names.iter().filter_map(|name| self.findings.get_key_value(&format!("{name}{suffix}")));
        let (name, &(_, FailureFinding { impact, .. })) =
            tried.min_by_key(|(_, (rank, failure))| (!failure.impact.stops_service(), *rank))?;
        // The square root keeps small harms visible beside a large one.
        let opacity = 0.12 + 0.5 * (impact.harmed_faxes() / self.most_harmed).sqrt();
        let colour = if is_above_zero(&impact.faxes.missed) { "bad" } else { "help" };
        let [undelivered, late] =
            [impact.faxes.missed, impact.faxes.late].map(|it| Number::count(it.value));
        let sign = if impact.stops_service() { "✕ " } else { "" };
        let mut tooltip = format!("{name}: {undelivered} more undelivered, {late} more late");
        let has_unreadable = impact.unreadable >= 1.0;
        if has_unreadable {
            tooltip = format!(
                "{tooltip}; {} received faxes unreadable",
                Number::count(impact.unreadable)
            );
        }
        Some(Mark {
            label,
            figure: format!("{sign}{undelivered} / {late}"),
            shade: (impact.is_harmful() || has_unreadable).then_some((colour, opacity)),
            is_outlined: impact.stops_service(),
            tooltip: Some(tooltip),
        })
    }
}
