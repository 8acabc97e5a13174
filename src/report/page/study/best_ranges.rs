//! The table of the best alternative in each range of a sweep.

use maud::{Markup, html};

use crate::ordering::StableSort as _;
use crate::record::alternatives::{Dimension, Sweep};
use crate::record::ranking::{RankedStudy, Ranking};
use crate::report::conclusion::without_file_key;
use crate::report::figure::study::curve_dimension;
use crate::report::format::join_with_and;

const NO_WINNER: &str = "no clear difference";

/// The result at one value of the swept key.
struct Winner {
    /// The other keys or the policy under which the alternatives are compared. May be empty.
    condition: String,
    x: f64,
    names: String,
}

/// Renders nothing if the sweep has no winner anywhere.
pub(super) fn render(study: &RankedStudy<'_>, sweep: &Sweep) -> Markup {
    let dimension = curve_dimension(study, sweep);
    let winners = winners(study, sweep, dimension);
    if winners.iter().all(|winner| winner.names == NO_WINNER) {
        return html! {};
    }
    let has_conditions = winners.iter().any(|winner| !winner.condition.is_empty());
    let ranges = winners.chunk_by(|first, second| {
        first.condition == second.condition && first.names == second.names
    });
    html! { figure #best {
        h2 { "The best " (if dimension == Dimension::Policy { "policy" } else { "alternative" }) " by " (sweep.axis.path) }
        p { "The most severe metric with a clear difference decides." }
        div.wide { table.full {
            thead { tr { @if has_conditions { th { "with" } } th { (sweep.axis.path) } th { "best" } } }
            tbody { @for range in ranges { tr {
                @if has_conditions { td { (range[0].condition) } }
                td { (range[0].x) @if let [_, .., last] = range { " to " (last.x) } (sweep.axis.unit) }
                td { @if range[0].names == NO_WINNER { (NO_WINNER) } @else { b { (range[0].names) } } }
            } } }
        } }
    } }
}

/// Returns the winners by condition, and then by x.
fn winners(study: &RankedStudy<'_>, sweep: &Sweep, dimension: Dimension) -> Vec<Winner> {
    let mut winners = Vec::new();
    let mut conditions = Vec::new();
    for ranking in study.rankings(dimension) {
        let group = &ranking.group;
        let variation = group.baseline.variation;
        let x = sweep.axis.values[variation];
        if group
            .members
            .iter()
            .any(|member| sweep.axis.values[member.variation].total_cmp(&x).is_ne())
        {
            continue;
        }
        let condition = match dimension {
            Dimension::Policy => without_file_key(&sweep.remainders[variation]).to_owned(),
            Dimension::Variation => {
                let swept = format!("{}=", sweep.axis.path);
                let policy = study.policy_name(group.baseline);
                let mut parts: Vec<_> = study.grouping.settings[variation].split(", ").collect();
                parts.retain(|part| !part.starts_with(&swept));
                parts.extend((study.table.plan.rules.len() > 1).then_some(policy.as_str()));
                parts.join(", ")
            }
        };
        if !conditions.contains(&condition) {
            conditions.push(condition.clone());
        }
        winners.push(Winner { condition, x, names: name_leaders(study, ranking) });
    }
    winners.stable_sort_by(|first, second| first.x.total_cmp(&second.x));
    winners.stable_sort_by_key(|winner| {
        conditions.iter().position(|known| *known == winner.condition)
    });
    winners
}

fn name_leaders(study: &RankedStudy<'_>, ranking: &Ranking) -> String {
    let mut leaders = ranking.contenders();
    leaders.stable_sort();
    let names: Vec<_> = leaders.iter().map(|&leader| study.name(&ranking.group, leader)).collect();
    let names = join_with_and(&names);
    match ranking.shortfall {
        Some(shortfall) => format!(
            "{names}, but {} delivers more faxes",
            study.name(&ranking.group, shortfall.other)
        ),
        None if !ranking.open_contests.is_empty() => format!("undecided between {names}"),
        None if ranking.behind.is_empty() => NO_WINNER.to_owned(),
        None => names,
    }
}
