//! What a site must achieve: the targets, and the situations in which they must hold.

use super::error::CaseError;
use super::{period_of, situations, times};
use crate::analysis::experiment::default_targets::{
    VOICE_BLOCKING, default_targets, voice_metrics, with_deadline_targets,
};
use crate::base::units::{Span, Time};
use crate::scenario::calendar::Moment;
use crate::scenario::{Comparison, LoadedScenario, MetricClaim};
use crate::sizing::cases::criteria::{Criteria, Targets};
use crate::sizing::results::capacity::{OutageSpec, OutageSubject, SituationKind};

/// The user's requirements as text. Names of parts and metrics are resolved for each candidate
/// design, because designs may differ in their servers.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Requirements<'r> {
    /// If empty, the scenario's targets apply, or else the default ones.
    pub(crate) targets: &'r [String],
    /// The situations besides the baseline.
    pub(crate) situations: &'r [String],
    /// The measured [peaks of work](super::WorkPeaks).
    pub(crate) work_peaks: &'r [Time],
}

impl Requirements<'_> {
    /// Returns the targets of all situations that have none of their own.
    pub(crate) fn targets(&self, loaded: &LoadedScenario) -> Result<Targets, CaseError> {
        let scenario = &loaded.scenario;
        let texts = match (self.targets, scenario.targets()) {
            ([], []) => default_targets(scenario),
            ([], stated) => with_deadline_targets(stated, scenario),
            (given, _) => with_deadline_targets(given, scenario),
        };
        if texts.is_empty() {
            return Err(CaseError::NoDefaultTarget);
        }
        let texts: Vec<_> = texts.iter().map(String::as_str).collect();
        Ok(Targets::new(parse_targets(&texts, loaded)?))
    }

    /// Returns whether a part fails at a time that is not given.
    pub(crate) fn has_open_time(&self) -> bool {
        let has_word = |text: &str, word: &str| text.split([' ', ':']).any(|other| other == word);
        self.situations.iter().any(|text| has_word(text, "down") && !has_word(text, "at"))
    }

    /// Returns the times at which an outage of `duration` may be worst. Invalid targets are reported elsewhere.
    pub(crate) fn outage_starts(
        &self,
        loaded: &LoadedScenario,
        duration: Option<Span>,
    ) -> Vec<Time> {
        let targets = self.targets(loaded).map_or_default(|targets| targets.claims);
        let hints = times::TimeHints { targets: &targets, work_peaks: self.work_peaks };
        times::outage_starts(&loaded.scenario, duration, hints)
    }

    /// Returns the outage of `subject` that starts `at`, or else one for each time that may be the worst.
    pub(super) fn schedule(
        &self,
        subject: &OutageSubject,
        at: Option<Moment>,
        duration: Option<Span>,
        loaded: &LoadedScenario,
    ) -> Result<Vec<OutageSpec>, CaseError> {
        let scenario = &loaded.scenario;
        let starts = match at {
            Some(at) => vec![times::given_start(scenario, at, duration)?],
            None => self.outage_starts(loaded, duration),
        };
        let mut outages = Vec::new();
        for at in starts {
            let window = scenario.outage_window(at, duration).ok_or(CaseError::InWarmUp)?;
            outages.push(OutageSpec {
                part: subject.clone(),
                at,
                duration,
                window,
                is_further_time: false,
            });
        }
        Ok(outages)
    }

    /// Returns the [`Self::targets`], and those for voice calls.
    pub(crate) fn with_voice(&self, loaded: &LoadedScenario) -> Result<Targets, CaseError> {
        let mut targets = self.targets(loaded)?;
        add_voice_targets(&mut targets, loaded);
        Ok(targets)
    }

    /// Returns the situation at `index` with its targets. An outage without a time is followed by its copies
    /// for the further times at which a target covers traffic.
    pub(crate) fn situation(
        &self,
        index: usize,
        loaded: &LoadedScenario,
    ) -> Result<(Vec<SituationKind>, Targets), CaseError> {
        let text = &self.situations[index];
        let (mut kinds, own_targets) = self.parse_situation(text, loaded).map_err(|cause| {
            CaseError::InSituation { text: text.clone(), cause: Box::new(cause) }
        })?;
        let targets = own_targets.map_or_else(|| self.with_voice(loaded), Ok)?;
        let outages: Vec<_> = kinds.iter().filter_map(|kind| Some(kind.outage()?.window)).collect();
        let targets = targets.for_times(&loaded.scenario, &outages);
        let first = kinds[0].clone();
        kinds.retain(|kind| {
            !Criteria::new(&loaded.scenario, &targets, period_of(kind)).checks.is_empty()
        });
        if kinds.is_empty() {
            kinds.push(first);
        }
        kinds[1..].iter_mut().for_each(SituationKind::mark_as_further_time);
        Ok((kinds, targets))
    }

    /// Returns a situation with its copies for further times, and its own targets if it has any.
    fn parse_situation(
        &self,
        text: &str,
        loaded: &LoadedScenario,
    ) -> Result<(Vec<SituationKind>, Option<Targets>), CaseError> {
        let (kinds, target_texts) = situations::parse(text, loaded, self)?;
        let claims = parse_targets(&target_texts, loaded)?;
        Ok((kinds, (!claims.is_empty()).then(|| Targets::new(claims))))
    }
}

/// Adds the target that a plan has for the voice calls of each trunk, unless `targets` limit those already.
pub(crate) fn add_voice_targets(targets: &mut Targets, loaded: &LoadedScenario) {
    for metric in voice_metrics(&loaded.scenario) {
        if targets.claims.iter().all(|claim| claim.measure != metric) {
            let claim = loaded.claim(&format!("{metric} <= {} %", 100.0 * VOICE_BLOCKING));
            targets.without_outage.push(targets.claims.len());
            targets.claims.push(claim.expect("every trunk has this metric"));
        }
    }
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
