//! Handles the keys for which more can be worse. Outbound calls and inbound calls share a trunk's
//! channels, and a server's lines limit how many of them its backlog takes. If the carrier rejects
//! the surplus calls, these also wait for a retry.

use super::evaluator::{Evaluation, Point};
use crate::record::events::Direction;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Named, Scenario, TrunkSpec, WhenFull};

/// A longer range is first tried in this many steps.
const MAX_STEPS: usize = 32;

/// Returns whether outbound calls can take more channels from inbound ones in `larger` than in
/// `smaller`.
pub(super) fn grows(smaller: &Scenario, larger: &Scenario) -> bool {
    let lines_on = |scenario: &Scenario, trunk: usize| -> u32 {
        let uses_trunk = |&it: &usize| scenario.trunks_of(it.into()).any(|id| id.index() == trunk);
        (0..scenario.servers.len()).filter(uses_trunk).map(|it| scenario.servers[it].lines).sum()
    };
    let is_contended = |(index, trunk): (usize, &Named<TrunkSpec>)| {
        let lines = lines_on(larger, index);
        lines > lines_on(smaller, index)
            && (lines > trunk.channels || !trunk.other_traffic.is_empty())
    };
    let has_traffic = |direction| larger.has_traffic(larger.measured_window(), Some(direction));
    has_traffic(Direction::Outgoing)
        && (has_traffic(Direction::Incoming) || rejects_calls(larger))
        && larger.trunks.iter().enumerate().any(is_contended)
}

fn rejects_calls(scenario: &Scenario) -> bool {
    scenario.trunks.iter().any(|trunk| trunk.when_full != WhenFull::Wait)
}

/// Returns the warning for an answer that lies below a candidate which is too large.
pub(crate) fn warning(largest: &str, ceiling: &str) -> String {
    format!(
        "More is not always better here, because the calls of more lines compete for the same channels. \
         The targets do not hold with {largest}, so only values up to {ceiling} were searched."
    )
}

/// Looks below `largest` for a candidate that meets the targets. Lowers each of `competing_axes`
/// alone, and then all together, until outbound faxes lack lines.
pub(super) fn find_ceiling<E>(
    scenario: &Scenario,
    largest: &[usize],
    competing_axes: &[usize],
    evaluate: &mut dyn FnMut(&[usize]) -> Result<Evaluation, E>,
) -> Result<Option<Point>, E> {
    let lacks_lines = |it: &Evaluation| it.misses_outbound_target() && !rejects_calls(scenario);
    if competing_axes.is_empty() || lacks_lines(&evaluate(largest)?) {
        return Ok(None);
    }
    let together = (competing_axes.len() > 1).then_some(competing_axes);
    for axes in competing_axes.chunks(1).chain(together) {
        let length = axes.iter().map(|&axis| largest[axis]).max().unwrap_or(0);
        let point_at = |position: usize| {
            let mut point = largest.to_vec();
            for &axis in axes {
                point[axis] = largest[axis] * position / length;
            }
            point
        };
        // Positions below `floor` have too few lines, and `tried` is the lowest that has enough.
        let (mut floor, mut tried, mut step) = (0, length, length.div_ceil(MAX_STEPS));
        while tried > floor {
            let position = tried.saturating_sub(step).max(floor);
            let evaluation = evaluate(&point_at(position))?;
            if evaluation.verdict == TargetVerdict::Yes {
                return Ok(Some(point_at(position)));
            }
            if lacks_lines(&evaluation) {
                (floor, step) = (position + 1, 1);
            } else {
                tried = position;
            }
        }
    }
    Ok(None)
}
