//! Situations as people name them: "40 % more faxes", "server down at 10:00 for 4 h", "provider down", or values of the file
//! that are different.

use crate::experiment::busy_hour::busy_hour;
use crate::record::capacity::{OutageSpec, OutageTarget, SituationKind};
use crate::scenario::{Arrivals, Fault, FaultSchedule, Part, Scenario, Traffic};
use crate::units::{Span, Time};

/// What a situation may be.
const EXAMPLES: &str = "use a form such as \"40 % more\", \"server down\", \"server down at 10:00 for 4 h\", \"provider down for \
                        30 min\" or \"remote.busy=0.2\"";

/// What a text says: what is different, and what has to hold then, where that is something else.
pub(crate) fn read<'t>(
    text: &'t str,
    usual: &Scenario,
) -> Result<(SituationKind, Vec<&'t str>), String> {
    let (what, targets) = text.split_once(": ").unwrap_or((text, ""));
    let targets = targets.split(", ").map(str::trim).filter(|target| !target.is_empty());
    Ok((kind(what.trim(), usual)?, targets.collect()))
}

fn kind(what: &str, usual: &Scenario) -> Result<SituationKind, String> {
    if what.contains('=') {
        return Ok(SituationKind::Overrides(
            what.split(" and ").map(|set| set.trim().to_owned()).collect(),
        ));
    }
    let wrong = || format!("unknown situation; {EXAMPLES}");
    if let Some((share, rest)) = what.split_once('%') {
        let share: f64 = share.trim().parse().map_err(|_| wrong())?;
        let times = match rest.split_whitespace().next() {
            Some("more") if share.is_finite() && share > 0.0 => 1.0 + share / 100.0,
            Some("fewer" | "less") if share > 0.0 && share < 100.0 => 1.0 - share / 100.0,
            _ => return Err(wrong()),
        };
        return Ok(SituationKind::HigherLoad(times));
    }
    let mut words =
        what.split_whitespace().filter(|word| !["a", "one", "the", "is"].contains(word));
    let part = match words.next() {
        Some("server") => OutageTarget::EachServer,
        Some("provider" | "trunk") => OutageTarget::EachTrunk,
        _ => return Err(wrong()),
    };
    if words.next() != Some("down") {
        return Err(wrong());
    }
    let (mut at, mut lasts) = (None, None);
    let mut words = words.peekable();
    while let Some(word) = words.next() {
        match word {
            "at" => at = Some(time_of_day(words.next().unwrap_or_default()).ok_or_else(wrong)?),
            "for" => {
                let mut text = words.next().unwrap_or_default().to_owned();
                while let Some(more) = words.next_if(|word| *word != "at") {
                    text = format!("{text} {more}");
                }
                lasts = Some(text.parse::<Span>().map_err(|error| error.explain::<Span>())?);
            }
            _ => return Err(wrong()),
        }
    }
    down(part, at, lasts, usual).map(SituationKind::Outage)
}

/// Such as "10:00", since midnight.
fn time_of_day(text: &str) -> Option<Span> {
    let (hours, minutes) = text.split_once(':')?;
    let [hours, minutes] = [hours.parse::<u64>().ok()?, minutes.parse::<u64>().ok()?];
    (hours < 24 && minutes < 60).then(|| Span::from_secs(hours * 3_600 + minutes * 60))
}

/// A quarter into the busy hour, when a server has work in hand.
pub(crate) fn default_failure_time(scenario: &Scenario) -> Time {
    let hour = busy_hour(scenario);
    hour.begin + Span::from_nanos(hour.end.since(hour.begin).as_nanos() / 4)
}

/// Something is down from this time of the busiest day on, or from the default time.
pub(crate) fn down(
    part: OutageTarget,
    at: Option<Span>,
    lasts: Option<Span>,
    usual: &Scenario,
) -> Result<OutageSpec, String> {
    let hour = busy_hour(usual);
    let from = match at {
        None => default_failure_time(usual),
        Some(at) => {
            const DAY: u64 = 86_400_000_000_000;
            let midnight = (hour.begin.as_nanos() + DAY)
                .checked_sub(usual.start.after(hour.begin).since_monday().as_nanos() % DAY);
            let at = midnight
                .map(|midnight| midnight + at.as_nanos())
                .and_then(|at| at.checked_sub(DAY));
            at.map(Time::from_nanos).ok_or("the outage starts before the run begins")?
        }
    };
    if from >= usual.measured_window().until {
        return Err("the outage starts after the run ends".to_owned());
    }
    let window =
        usual.outage_window(from, lasts).ok_or("the outage lies outside the measured period")?;
    Ok(OutageSpec { part, at: from, duration: lasts, window })
}

/// One scenario of a situation.
#[derive(Clone, Debug)]
pub(super) struct Case {
    pub(super) scenario: Scenario,
    /// The part whose outage is asked about.
    pub(super) failed: Option<Part>,
}

/// Whether a source has a rate, which can be higher.
pub(super) const fn has_rate(traffic: &Traffic) -> bool {
    matches!(traffic.arrivals, Arrivals::Poisson { .. })
}

/// The cases of a situation, of which the worst counts.
pub(super) fn cases(kind: &SituationKind, mut scenario: Scenario) -> Result<Vec<Case>, String> {
    let OutageSpec { part, at, duration: lasts, .. } = match kind {
        SituationKind::Outage(outage) => outage,
        SituationKind::Baseline | SituationKind::Overrides(_) => {
            return Ok(vec![Case { scenario, failed: None }]);
        }
        SituationKind::HigherLoad(times) => {
            if let Some(other) = scenario.traffic.iter().find(|it| it.active && !has_rate(it)) {
                return Err(format!(
                    "the traffic {} has no `rate` that could be scaled; `faxsim new --from-log` turns a log into a \
                     model with rates",
                    other.name
                ));
            }
            scenario.load *= times;
            return Ok(vec![Case { scenario, failed: None }]);
        }
    };
    let parts: Vec<_> = match part {
        OutageTarget::Scripted(component) => {
            return Ok(vec![Case { scenario, failed: Some(component.part) }]);
        }
        OutageTarget::EachServer => {
            (0..scenario.servers.len()).map(|it| Part::Server(it.into())).collect()
        }
        OutageTarget::EachTrunk => {
            (0..scenario.trunks.len()).map(|it| Part::Trunk(it.into())).collect()
        }
    };
    if parts.is_empty() {
        return Err("the scenario has no trunk that could fail; add [trunks.NAME]".to_owned());
    }
    let case = |part: Part| {
        let mut scenario = scenario.clone();
        scenario.faults.push(Fault {
            name: format!("{} stops", part.owner(&scenario)),
            part,
            active: true,
            when: FaultSchedule::At { instants: vec![*at], repair_after: *lasts },
            lines: 1,
            hangs: false,
            slows_to: None,
        });
        Case { scenario, failed: Some(part) }
    };
    Ok(parts.into_iter().map(case).collect())
}
