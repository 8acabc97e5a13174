//! Handles the keys for which more can be worse. Outbound calls and inbound calls share a trunk's
//! channels, and a server's lines limit how many of them its backlog takes. If the carrier rejects
//! the surplus calls, these also wait for a retry. Channels reserved for one direction are taken
//! from the other.

use super::candidates::Point;
use super::trial::Evaluation;
use crate::record::events::Direction;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Named, Scenario, TrunkSpec, WhenFull};

/// A longer range is first tried in this many steps.
const MAX_STEPS: usize = 32;

/// Returns the direction whose calls can take more channels from the others in `larger` than in
/// `smaller`, if there is one.
pub(super) fn favoured_direction(smaller: &Scenario, larger: &Scenario) -> Option<Direction> {
    let reserves_more = |reserved: fn(&TrunkSpec) -> u32| {
        smaller
            .trunks
            .iter()
            .zip(&larger.trunks)
            .any(|(less, more)| reserved(more) > reserved(less))
    };
    let adds_lines = larger.servers.len() > smaller.servers.len();
    if reserves_more(|trunk| trunk.incoming_only)
        || !adds_lines && larger.incoming_only_lines() > smaller.incoming_only_lines()
    {
        Some(Direction::Incoming)
    } else {
        let favours_outbound =
            reserves_more(|trunk| trunk.outgoing_only) || has_more_lines(smaller, larger);
        favours_outbound.then_some(Direction::Outgoing)
    }
}

/// Returns whether `larger` has more lines than `smaller` on a trunk for which they compete.
fn has_more_lines(smaller: &Scenario, larger: &Scenario) -> bool {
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
pub(super) fn warning(largest: &str, ceiling: &str) -> String {
    format!(
        "More is not always better here, because calls compete for the same channels. \
         The targets do not hold with {largest}, so only values up to {ceiling} were searched."
    )
}

/// Looks below `largest` for a candidate that meets the targets. Lowers each of `competing_axes`
/// alone, and then all together, until the direction that they favour misses a target.
pub(super) fn find_ceiling<E>(
    scenario: &Scenario,
    largest: &[usize],
    competing_axes: &[(usize, Direction)],
    evaluate: &mut dyn FnMut(&[usize]) -> Result<Evaluation, E>,
) -> Result<Option<Point>, E> {
    let channels = scenario.trunks.iter().map(|trunk| trunk.channels as usize).sum();
    let together = (competing_axes.len() > 1).then_some(competing_axes);
    for axes in competing_axes.chunks(1).chain(together) {
        // Rejected calls make outbound faxes late too, so a miss does not tell which way to go.
        let is_blind = rejects_calls(scenario) && axes.iter().any(|it| it.1 == Direction::Outgoing);
        let is_too_low =
            |it: &Evaluation| !is_blind && axes.iter().all(|axis| it.misses_target_of(axis.1));
        if is_too_low(&evaluate(largest)?) {
            continue;
        }
        let length = axes.iter().map(|&(axis, _)| largest[axis]).max().unwrap_or(0);
        let point_at = |position: usize| {
            let mut point = largest.to_vec();
            for &(axis, _) in axes {
                point[axis] = largest[axis] * position / length;
            }
            point
        };
        // Positions below `floor` are too low, and `tried` is the lowest that may not be.
        let mut floor = 0;
        let mut tried = length;
        let mut step = length.div_ceil(MAX_STEPS);
        while tried > floor {
            let mut position = tried.saturating_sub(step).max(floor);
            if is_blind {
                // Any number of lines up to that of the channels may be the only one that passes.
                position = position.max((tried - 1).min(channels));
            }
            let evaluation = evaluate(&point_at(position))?;
            if evaluation.verdict == TargetVerdict::Yes {
                return Ok(Some(point_at(position)));
            }
            if is_too_low(&evaluation) {
                (floor, step) = (position + 1, 1);
            } else {
                tried = position;
            }
        }
    }
    Ok(None)
}
