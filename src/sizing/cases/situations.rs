//! Parses situations, such as "40 % more faxes", "fax1 and sip down at 10:00 for 4 h" or `key=value`
//! overrides.

use super::error::CaseError;
use super::parts::select_parts;
use super::requirements::Requirements;
use crate::base::units::Span;
use crate::scenario::LoadedScenario;
use crate::scenario::calendar::Moment;
use crate::sizing::results::capacity::{OutageSpec, SituationKind};

/// Parses `SITUATION` or `SITUATION: TARGET, TARGET`, where a target is a service target such as
/// `calls.busy <= 2 %`. Returns the situation, followed by its copies for other
/// peaks, and the texts of its own targets, if it has any.
pub(super) fn parse<'t>(
    text: &'t str,
    baseline: &LoadedScenario,
    requirements: &Requirements<'_>,
) -> Result<(Vec<SituationKind>, Vec<&'t str>), CaseError> {
    let (description, targets) = text.split_once(": ").unwrap_or((text, ""));
    let targets = targets.split(", ").map(str::trim).filter(|target| !target.is_empty());
    let own: Vec<_> = targets.clone().map(str::to_owned).collect();
    let requirements = &Requirements {
        targets: if own.is_empty() { requirements.targets } else { &own },
        ..*requirements
    };
    Ok((parse_kinds(description.trim(), baseline, requirements)?, targets.collect()))
}

/// Returns the `--set` options of each of the situations `texts`.
pub(crate) fn overrides_of(texts: &[String]) -> Vec<Vec<String>> {
    let mut variants = Vec::new();
    for text in texts {
        let (description, _) = text.split_once(": ").unwrap_or((text, ""));
        let clauses = description.split(" and ").filter(|clause| clause.contains('='));
        variants.push(clauses.map(|clause| clause.trim().to_owned()).collect());
    }
    variants
}

/// Returns the highest multiple of the volume in any of the situations `texts`, which is at least 1.
pub(crate) fn highest_growth(texts: &[String]) -> f64 {
    let mut growth = 1.0_f64;
    for text in texts {
        let (description, _) = text.split_once(": ").unwrap_or((text, ""));
        growth = description.split(" and ").filter_map(parse_load_factor).fold(growth, f64::max);
    }
    growth
}

/// Parses a situation without its targets: one change, or several that are joined by "and".
fn parse_kinds(
    description: &str,
    baseline: &LoadedScenario,
    requirements: &Requirements<'_>,
) -> Result<Vec<SituationKind>, CaseError> {
    let mut overrides = Vec::new();
    let mut factor = None;
    let mut outage_clauses = Vec::new();
    for clause in description.split(" and ").map(str::trim) {
        if clause.contains('=') {
            overrides.push(clause.to_owned());
        } else if !clause.contains('%') {
            outage_clauses.push(clause);
        } else if factor
            .replace(parse_load_factor(clause).ok_or(CaseError::UnknownSituation)?)
            .is_some()
        {
            return Err(CaseError::TwoVolumes);
        }
    }
    let combine = |outage: Option<OutageSpec>| {
        let changes = [
            (!overrides.is_empty()).then(|| SituationKind::Overrides(overrides.clone())),
            factor.map(SituationKind::HigherLoad),
            outage.map(SituationKind::Outage),
        ];
        let mut changes: Vec<_> = changes.into_iter().flatten().collect();
        if changes.len() == 1 { changes.remove(0) } else { SituationKind::Combined(changes) }
    };
    // Overrides may add servers or move the busy hour, so they apply before the outage is read.
    let outages = match (&outage_clauses[..], &overrides[..]) {
        ([], _) => return Ok(vec![combine(None)]),
        (clauses, []) => parse_outage(clauses, baseline, requirements)?,
        (clauses, overrides) => {
            let changed = baseline.with_overrides(overrides)?;
            parse_outage(clauses, &changed, requirements)?
        }
    };
    Ok(outages.into_iter().map(Some).map(combine).collect())
}

/// Parses "40 % more" or "20 % fewer faxes" into a multiple of the volume.
fn parse_load_factor(clause: &str) -> Option<f64> {
    let (percent, rest) = clause.split_once('%')?;
    let percent: f64 = percent.trim().parse().ok()?;
    // Further words are ignored, but an outage among them must not be.
    if rest.split_whitespace().any(|word| word == "down") {
        return None;
    }
    match rest.split_whitespace().next()? {
        "more" if percent.is_finite() && percent > 0.0 => Some(1.0 + percent / 100.0),
        "fewer" | "less" if percent > 0.0 && percent < 100.0 => Some(1.0 - percent / 100.0),
        _ => None,
    }
}

/// Parses the clauses of an outage, such as "fax1, fax2" and "sip down at 10:00". The last one must
/// contain "down". An outage without a time is followed by its copies for other peaks.
fn parse_outage(
    clauses: &[&str],
    loaded: &LoadedScenario,
    requirements: &Requirements<'_>,
) -> Result<Vec<OutageSpec>, CaseError> {
    let mut subjects = Vec::new();
    let mut timing = None;
    let mut is_complete = false;
    for clause in clauses {
        let words: Vec<_> = clause.split_whitespace().collect();
        let down = words.iter().rposition(|word| *word == "down");
        let subject = words[..down.unwrap_or(words.len())].join(" ");
        let list = subject.split(',').map(str::trim).filter(|it| !it.is_empty());
        subjects.extend(list.map(str::to_owned));
        is_complete = down.is_some();
        let timing_words = down.map_or(&[][..], |down| &words[down + 1..]);
        if !timing_words.is_empty() {
            let parsed = parse_timing(timing_words)?;
            if *timing.get_or_insert(parsed) != parsed {
                return Err(CaseError::TwoTimes);
            }
        }
    }
    if !is_complete || subjects.is_empty() {
        return Err(CaseError::UnknownSituation);
    }
    let (at, duration) = timing.unwrap_or_default();
    requirements.schedule(&select_parts(&subjects, loaded)?, at, duration, loaded)
}

/// Parses the words of "at Mon 10:00 for 4 h" into the start and the duration. Either may be absent, and
/// so may the weekday.
fn parse_timing(words: &[&str]) -> Result<(Option<Moment>, Option<Span>), CaseError> {
    let mut at = None;
    let mut duration = None;
    for clause in words.chunk_by(|_, next| !["at", "for"].contains(next)) {
        let text = clause[1..].join(" ");
        match clause[0] {
            "at" => at = Some(text.parse().map_err(|_| CaseError::UnknownSituation)?),
            "for" => {
                let span = text.parse::<Span>();
                duration = Some(span.map_err(|error| CaseError::Syntax(error.explain::<Span>()))?);
            }
            _ => return Err(CaseError::UnknownSituation),
        }
    }
    Ok((at, duration))
}
