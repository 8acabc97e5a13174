//! The reasons to doubt a plan: the caveats of its scenario, and the poor service that no target counts.

use super::names;
use crate::base::words::capitalise;
use crate::record::metrics;
use crate::report::format;
use crate::report::model::Number;
use crate::sizing::results::capacity::BlindSpot;
use crate::sizing::results::plan::Plan;

/// A smaller share of calls is not worth a warning.
const MIN_BUSY_CALLS: f64 = 0.005;
/// A smaller design is named if it serves this much more of the traffic poorly.
const MIN_WIDENING: f64 = 0.01;

pub(crate) fn warnings(plan: &Plan) -> Vec<String> {
    let mut warnings = plan.caveats.clone();
    let mut known: Vec<&BlindSpot> = Vec::new();
    let design = if plan.design.is_some() { "under this design, " } else { "" };
    for row in &plan.rows {
        let Some(assessment) = row.latest() else { continue };
        let scope = names::scope(plan, [row]);
        for spot in &assessment.blind_spots {
            let place = spot.failed_part.as_ref().map_or_else(
                || scope.clone(),
                |parts| format!("with {} down", names::parts(parts)),
            );
            warnings.push(describe_blind_spot(plan, spot, &format!("{design}{place}")));
            known.push(spot);
        }
        warnings
            .extend(assessment.fault_warning.clone().filter(|warning| !warnings.contains(warning)));
    }
    // The answer names the inconclusive sizes too.
    let smaller = plan.sizes.enough.first().into_iter().chain(plan.sizes.undecided.first());
    if plan.design.is_none() {
        for choice in smaller {
            for spot in &choice.blind_spots {
                if known.iter().all(|other| {
                    other.metric != spot.metric || spot.fraction > other.fraction + MIN_WIDENING
                }) {
                    warnings.push(describe_blind_spot(
                        plan,
                        spot,
                        &format!("with only {}", names::choice(plan, choice)),
                    ));
                    known.push(spot);
                }
            }
        }
    }
    let hidden = plan.rows.iter().find_map(|row| row.latest()?.hidden_busy_calls.as_ref());
    if let Some((metric, fraction)) = hidden.filter(|(_, fraction)| *fraction >= MIN_BUSY_CALLS) {
        warnings.push(format!(
            "callers redial: {design}{} of calls get a busy signal (`{metric}`).",
            Number::fraction(*fraction)
        ));
    }
    warnings
}

fn describe_blind_spot(
    plan: &Plan,
    BlindSpot { metric, fraction, window, .. }: &BlindSpot,
    context: &str,
) -> String {
    let (uncounted, predicate) = match metrics::span(metric) {
        Some(span) => (
            "all late and undelivered faxes",
            format!("of outgoing faxes are not delivered within {}", format::spell_out_span(span)),
        ),
        None if metrics::voice_trunk(metric).is_some() => {
            ("voice calls", "of them are blocked".to_owned())
        }
        None => ("unanswered calls", "of incoming calls are not answered".to_owned()),
    };
    let time =
        window.map_or_default(|window| format!(" {}", names::clock(plan).format_window(window)));
    format!(
        "your targets do not count {uncounted}. {}{time}, {} {predicate} (`{metric}`).",
        capitalise(context),
        Number::fraction(*fraction)
    )
}
