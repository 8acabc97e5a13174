//! What a site must achieve: the targets, and the situations in which they must hold.

use super::error::CaseError;
use super::{schedule, situations};
use crate::experiment::capacity::default_targets;
use crate::experiment::criteria::{Criteria, Period, Targets};
use crate::record::capacity::{OutageSpec, OutageSubject, SituationKind};
use crate::scenario::Scenario;
use crate::scenario::{Comparison, LoadedScenario, MetricClaim};
use crate::units::Span;

/// The user's requirements as text. Names of parts and metrics are resolved for each candidate
/// design, because designs may differ in their servers.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Requirements<'r> {
    /// If empty, the scenario's targets apply, or else the default ones.
    pub(crate) targets: &'r [String],
    /// The situations besides the baseline.
    pub(crate) situations: &'r [String],
    /// Whether the targets must hold in runs in which any one server fails.
    pub(crate) survives_server: bool,
    /// How long that server is down. `None` is until the end of the run.
    pub(crate) server_downtime: Option<Span>,
}

impl Requirements<'_> {
    /// Returns the targets of the command, or else those of the scenario.
    pub(crate) fn given_targets<'t>(&'t self, scenario: &'t Scenario) -> &'t [String] {
        if self.targets.is_empty() { scenario.targets() } else { self.targets }
    }

    /// Returns the targets of all situations that have none of their own.
    pub(crate) fn targets(&self, loaded: &LoadedScenario) -> Result<Targets, CaseError> {
        let given = self.given_targets(&loaded.scenario);
        let are_default = given.is_empty();
        let texts: Vec<_> = if are_default {
            default_targets(&loaded.scenario)
        } else {
            given.iter().map(String::as_str).collect()
        };
        if texts.is_empty() {
            return Err(CaseError::NoDefaultTarget);
        }
        Ok(Targets {
            claims: parse_targets(&texts, loaded)?,
            are_default,

            compared_windows: None,
            added_defaults: 0,
        })
    }

    /// Returns the baseline and the other situations, each with its targets. Outages at other peaks
    /// come last, so that the rest keep their positions, and are left out if no target covers their
    /// traffic.
    pub(crate) fn situations(
        &self,
        loaded: &LoadedScenario,
    ) -> Result<Vec<(SituationKind, Targets)>, CaseError> {
        let targets = self.targets(loaded)?;
        let mut listed = vec![(SituationKind::Baseline, targets.clone())];
        let mut at_other_peaks = Vec::new();
        let mut add = |kinds: Vec<SituationKind>, targets: &Targets| {
            let mut situations = kinds.into_iter().map(|kind| (kind, targets.clone()));
            listed.extend(situations.next());
            at_other_peaks.extend(situations);
        };
        for text in self.situations {
            let (kinds, own_targets) = parse_situation(text, loaded).map_err(|cause| {
                CaseError::InSituation { text: text.clone(), cause: Box::new(cause) }
            })?;
            add(kinds, own_targets.as_ref().unwrap_or(&targets));
        }
        if self.survives_server {
            let (subject, scenario) = (OutageSubject::EachServer, &loaded.scenario);
            let outages = schedule(&subject, None, self.server_downtime, scenario)?;
            let kind = |it| SituationKind::Outage(OutageSpec { includes_whole_run: true, ..it });
            add(outages.into_iter().map(kind).collect(), &targets);
        }
        at_other_peaks.retain(|(kind, targets)| {
            let period = kind.outage().map_or(Period::WholeRun, |it| Period::Outage(it.window));
            !Criteria::new(&loaded.scenario, targets, period).checks.is_empty()
        });
        listed.extend(at_other_peaks);
        Ok(listed)
    }
}

/// Returns a situation with its copies for other peaks, and its own targets if it has any.
fn parse_situation(
    text: &str,
    loaded: &LoadedScenario,
) -> Result<(Vec<SituationKind>, Option<Targets>), CaseError> {
    let (kinds, target_texts) = situations::parse(text, loaded)?;
    let claims = parse_targets(&target_texts, loaded)?;
    let targets = Targets { claims, are_default: false, compared_windows: None, added_defaults: 0 };
    Ok((kinds, Some(targets).filter(|it| !it.claims.is_empty())))
}

fn parse_targets(texts: &[&str], loaded: &LoadedScenario) -> Result<Vec<MetricClaim>, CaseError> {
    let parse = |&text: &&str| {
        parse_target(text, loaded)
            .map_err(|cause| CaseError::InTarget { text: text.to_owned(), cause: Box::new(cause) })
    };
    texts.iter().map(parse).collect()
}

fn parse_target(text: &str, loaded: &LoadedScenario) -> Result<MetricClaim, CaseError> {
    let claim = loaded.claim(text).map_err(CaseError::Syntax)?;
    let is_one_sided = matches!(
        claim.comparison,
        Comparison::Less | Comparison::AtMost | Comparison::More | Comparison::AtLeast
    );
    if is_one_sided { Ok(claim) } else { Err(CaseError::TwoSidedTarget) }
}
