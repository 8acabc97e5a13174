//! Parses what-if situations, such as "40 % more faxes", "fax1 and sip down at 10:00 for 4 h" or
//! `key=value` overrides, and expands them into scenarios.

use super::failure_sets::{failure_sets, select_parts};
use crate::experiment::busy_hour::busy_hour;
use crate::record::capacity::{OutageSpec, OutageSubject, SituationKind};
use crate::record::window::Window;
use crate::scenario::limits::MAX_LOAD;
use crate::scenario::{Arrivals, Fault, FaultSchedule, LoadedScenario, Part, Scenario, Traffic};
use crate::units::{Span, Time};

/// The error for a situation that cannot be parsed.
pub(super) const UNKNOWN: &str = "unknown situation; use a form such as \"40 % more\", \"server down\", \
    \"fax1 and sip down at 10:00 for 4 h\", \"2 servers down\", \"provider down for 30 min\" or \
    \"remote.busy=0.2\", or join several with \"and\"";

/// Parses `SITUATION` or `SITUATION: TARGET, TARGET`, where a target is a service target such as
/// `calls.busy <= 2 %`. Returns the situation, followed by its copies for [other
/// peaks](at_other_peaks), and the texts of its own targets, if it has any.
pub(crate) fn parse<'t>(
    text: &'t str,
    baseline: &LoadedScenario,
) -> Result<(Vec<SituationKind>, Vec<&'t str>), String> {
    let (description, targets) = text.split_once(": ").unwrap_or((text, ""));
    let targets = targets.split(", ").map(str::trim).filter(|target| !target.is_empty());
    Ok((parse_kinds(description.trim(), baseline)?, targets.collect()))
}

/// Parses a situation without its targets: one change, or several that are joined by "and".
fn parse_kinds(description: &str, baseline: &LoadedScenario) -> Result<Vec<SituationKind>, String> {
    let (mut overrides, mut factor, mut outage_clauses) = (Vec::new(), None, Vec::new());
    for clause in description.split(" and ").map(str::trim) {
        if clause.contains('=') {
            overrides.push(clause.to_owned());
        } else if !clause.contains('%') {
            outage_clauses.push(clause);
        } else if factor.replace(parse_load_factor(clause).ok_or(UNKNOWN)?).is_some() {
            return Err("the volume changes twice; give one percentage".to_owned());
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
        (clauses, []) => parse_outage(clauses, baseline)?,
        (clauses, overrides) => {
            let changed = baseline.with_overrides(overrides).map_err(|it| it.to_string())?;
            parse_outage(clauses, &changed)?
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
fn parse_outage(clauses: &[&str], loaded: &LoadedScenario) -> Result<Vec<OutageSpec>, String> {
    let (mut subjects, mut timing, mut is_complete) = (Vec::new(), None, false);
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
                return Err("the parts of a situation fail together, so give the time once; for \
                            outages at different times, add [[faults]] to the scenario"
                    .to_owned());
            }
        }
    }
    if !is_complete || subjects.is_empty() {
        return Err(UNKNOWN.to_owned());
    }
    let (at, duration) = timing.unwrap_or_default();
    let outage = schedule_outage(select_parts(&subjects, loaded)?, at, duration, &loaded.scenario)?;
    let others = if at.is_none() { at_other_peaks(&outage, &loaded.scenario) } else { Vec::new() };
    Ok([vec![outage], others].concat())
}

/// Parses the words of "at 10:00 for 4 h" into the time of day and the duration. Either may be
/// absent.
fn parse_timing(words: &[&str]) -> Result<(Option<Span>, Option<Span>), String> {
    let (mut at, mut duration) = (None, None);
    let mut words = words.iter().copied().peekable();
    while let Some(word) = words.next() {
        match word {
            "at" => at = Some(words.next().and_then(parse_time_of_day).ok_or(UNKNOWN)?),
            "for" => {
                let mut text = words.next().unwrap_or_default().to_owned();
                while let Some(continuation) = words.next_if(|word| *word != "at") {
                    text = format!("{text} {continuation}");
                }
                duration = Some(text.parse::<Span>().map_err(|error| error.explain::<Span>())?);
            }
            _ => return Err(UNKNOWN.to_owned()),
        }
    }
    Ok((at, duration))
}

/// Parses a time such as "10:00" into the time since midnight.
fn parse_time_of_day(text: &str) -> Option<Span> {
    let (hours, minutes) = text.split_once(':')?;
    let [hours, minutes] = [hours.parse::<u64>().ok()?, minutes.parse::<u64>().ok()?];
    (hours < 24 && minutes < 60).then(|| Span::from_secs(hours * 3_600 + minutes * 60))
}

/// Returns the time a quarter of the way into the busy hour, when the servers have work in
/// progress.
pub(crate) fn default_failure_time(scenario: &Scenario) -> Time {
    let busiest_hour = busy_hour(scenario);
    busiest_hour.begin + Span::from_nanos(busiest_hour.end.since(busiest_hour.begin).as_nanos() / 4)
}

/// Creates an outage that starts at the time of day `at` on the day of the busy hour, or at
/// [`default_failure_time`] if `at` is `None`.
pub(crate) fn schedule_outage(
    outage_target: OutageSubject,
    at: Option<Span>,
    duration: Option<Span>,
    baseline: &Scenario,
) -> Result<OutageSpec, String> {
    let busiest_hour = busy_hour(baseline);
    let from = match at {
        None => default_failure_time(baseline),
        Some(at) => {
            /// One day in nanoseconds.
            const DAY: u64 = 86_400_000_000_000;
            // Find the midnight before the busy hour. That midnight may precede the start of the
            // run, so add a day to keep the value positive. The day is subtracted again below.
            let shifted_midnight = (busiest_hour.begin.as_nanos() + DAY).checked_sub(
                baseline.start.after(busiest_hour.begin).since_monday().as_nanos() % DAY,
            );
            let start_nanos = shifted_midnight
                .map(|midnight| midnight + at.as_nanos())
                .and_then(|at| at.checked_sub(DAY));
            start_nanos.map(Time::from_nanos).ok_or("the outage starts before the run begins")?
        }
    };
    if from >= baseline.measured_window().until {
        return Err("the outage starts after the run ends".to_owned());
    }
    let window = baseline
        .outage_window(from, duration)
        .ok_or("the outage lies outside the measured period")?;
    Ok(OutageSpec { part: outage_target, at: from, duration, window })
}

/// Returns copies of `outage` for the peaks of traffic that it does not test.
pub(crate) fn at_other_peaks(outage: &OutageSpec, scenario: &Scenario) -> Vec<OutageSpec> {
    const QUARTER_HOUR: Span = Span::from_secs(900);
    let windows = scenario.outages_at_other_peaks(outage.window, &|peak| {
        // Targets cover the faxes that are offered during the outage, so it must not miss a burst.
        let delay = if peak.is_burst { Span::ZERO } else { QUARTER_HOUR };
        scenario.outage_window(peak.from + delay, outage.duration)
    });
    let copy = |window: Window| OutageSpec { at: window.from, window, ..outage.clone() };
    windows.into_iter().map(copy).collect()
}

/// Returns a warning for an answer that covers only `outage`, if that leaves a peak untested.
pub(crate) fn untested_peak_warning(outage: &OutageSpec, scenario: &Scenario) -> Option<String> {
    let peak = scenario.start.after(at_other_peaks(outage, scenario).first()?.at);
    Some(format!(
        "This outage misses the traffic around {peak}, so a failure then may need more. \
         `faxsim plan --also \"server down\"` tries each peak."
    ))
}

/// One scenario of a situation. For example, "server down" has one case for each server.
#[derive(Clone, Debug)]
pub(super) struct Case {
    pub(super) scenario: Scenario,
    /// The parts that fail in this case. Empty unless the situation has an outage.
    pub(super) failed: Vec<Part>,
}

/// Returns whether `traffic` has an arrival rate that can be scaled.
pub(super) const fn has_rate(traffic: &Traffic) -> bool {
    matches!(traffic.arrivals, Arrivals::Poisson { .. })
}

/// Returns the cases of a situation: one for each set of parts that can fail in it, or else a
/// single case. `scenario` must already have the situation's overrides.
pub(super) fn expand_cases(
    kind: &SituationKind,
    mut scenario: Scenario,
) -> Result<Vec<Case>, String> {
    for change in kind.changes() {
        let SituationKind::HigherLoad(factor) = change else { continue };
        if let Some(unscalable) = scenario.traffic.iter().find(|it| it.active && !has_rate(it)) {
            return Err(format!(
                "the traffic {} has no `rate` that could be scaled; `faxsim new --from-log` turns a log into a \
                 model with rates",
                unscalable.name
            ));
        }
        scenario.load *= factor;
        if scenario.load > MAX_LOAD {
            return Err(format!("the limit of {MAX_LOAD} for `load` is exceeded; ask for less"));
        }
    }
    let Some(OutageSpec { part: subject, at, duration, .. }) = kind.outage() else {
        return Ok(vec![Case { scenario, failed: Vec::new() }]);
    };
    if let OutageSubject::Scripted(component) = subject {
        return Ok(vec![Case { scenario, failed: vec![component.part] }]);
    }
    let case_with_failed = |failed: Vec<Part>| {
        let mut scenario = scenario.clone();
        // Consecutive faults of the same name are one failure, which one crew repairs. Lines fail
        // one by one, so they come last, and get crews of their own.
        let (lines, others): (Vec<Part>, Vec<Part>) =
            failed.iter().partition(|it| matches!(it, Part::Line(_) | Part::Hook(_)));
        let more_crews = lines.len() - usize::from(others.is_empty());
        scenario.repair_crews = scenario.repair_crews.map(|crews| crews + more_crews as u32);
        let name = format!("{} stops", failed[0].owner(&scenario));
        scenario.faults.extend(others.into_iter().chain(lines).map(|part| Fault {
            name: name.clone(),
            part,
            active: true,
            when: FaultSchedule::At { instants: vec![*at], repair_after: *duration },
            lines: 1,
            hangs: false,
            slows_to: None,
        }));
        Case { scenario, failed }
    };
    Ok(failure_sets(subject, &scenario)?.into_iter().map(case_with_failed).collect())
}
