//! The cases of the failure analyses that earlier releases saved.

use super::criteria::{HOUR, as_released, criteria};
use super::peaks::ReleasedLoad;
use super::{CaseRules, remedies, times};
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::sizing::cases::CaseError;
use crate::sizing::cases::criteria::Period;
use crate::sizing::failures::{
    CaseChoice, FailoverDesign, FailureQuery, Measurement, RemedyChoice,
};

/// Lists the cases as the model `revision` did.
pub(crate) fn failover_design<'a>(
    query: &FailureQuery<'a>,
    revision: Option<u32>,
) -> Result<FailoverDesign<'a>, CaseError> {
    let (mut query, rules) = (query.clone(), CaseRules::of(revision));
    query.source = query.source.read_as_released();
    query.compares_times = true;
    as_released(&mut query.targets, rules);
    let (query, scenario) = (&query, &query.source.load(query.set.clone())?.scenario);
    if rules == CaseRules::Revision6 {
        let peaks = times::for_ranking(scenario, None, None)?;
        let remedies = RemedyChoice {
            list: &remedies::propose,
            complete: &|remedy, loaded, failure| {
                let remedy = remedy.in_domains_of_its_lan(&loaded.scenario);
                if failure.names.len() == 1 { remedy.in_a_domain(loaded, failure) } else { remedy }
            },
        };
        let mut design = FailoverDesign::at_times(
            query,
            scenario,
            outages(query, scenario, rules)?,
            &peaks,
            remedies,
        )?;
        for measurement in &mut design.measurements {
            measurement.further_counts =
                &["unreadable", "outgoing-through", "incoming-through", "internal-through"];
        }
        return Ok(design);
    }
    let measurements = |scenario: &Scenario, outages: &[Window]| {
        let mut measurements = Vec::new();
        for &outage in outages {
            let criteria = criteria(scenario, &query.targets, Period::Outage(outage), rules);
            let mut measurement = Measurement::with_criteria(scenario, criteria, outage);
            measurement.further_counts = &[];
            measurements.push(measurement);
        }
        measurements
    };
    let choice = CaseChoice {
        outages: outages(query, scenario, rules)?,
        peaks: Vec::new(),
        is_tried: &|_, _| true,
        remedies: RemedyChoice {
            list: &|loaded, failure| remedies::revision5::propose(loaded, failure, rules),
            complete: &|remedy, loaded, _| remedy.in_domains_of_its_lan(&loaded.scenario),
        },
        measurements: &|scenario, outages, _| measurements(scenario, outages),
    };
    let mut design = FailoverDesign::of_choice(query, scenario, &choice)?;
    design.remedies_each_kind_once = rules != CaseRules::Revision4;
    design.caveats.extend(rules.caveat());
    Ok(design)
}

fn outages(
    query: &FailureQuery<'_>,
    scenario: &Scenario,
    rules: CaseRules,
) -> Result<Vec<Window>, CaseError> {
    let long = query.duration.filter(|&duration| duration > HOUR);
    let (CaseRules::Revision4, None, Some(duration)) = (rules, query.at, long) else {
        return times::for_ranking(scenario, query.at, query.duration);
    };
    // A long outage began when a short one does.
    let outage_from = |from| Window { from, until: from + duration };
    let first = outage_from(times::for_ranking(scenario, None, None)?[0].from);
    let others = ReleasedLoad::of(scenario)
        .outages_at_other_peaks(first, None, &|peak| Some(outage_from(peak.from)));
    Ok([first].into_iter().chain(others).collect())
}
