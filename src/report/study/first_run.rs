//! The first run of a study, as an animation of two alternatives.

use maud::{Html, html};

use crate::ranking::RankedStudy;
use crate::record::run_details::FirstRun;
use crate::record::window::Window;
use crate::report::film::{self, FilmRun};

/// Renders the baseline and its best rival, the better one first. It opens during any `outage`. Returns `None` unless
/// both runs have their whole history.
pub(super) fn animate(
    study: &RankedStudy<'_>,
    first_runs: &[FirstRun],
    outage: Option<Window>,
) -> Option<Html> {
    let ranking = study.detailed(study.subject);
    let mut runs = Vec::new();
    let mut from_ms = u64::MAX;
    let animated = ranking.baseline_and_best_rival(study.table);
    for member in ranking.order(study.table).into_iter().filter(|member| animated.contains(member))
    {
        let run = first_runs.iter().find(|run| run.alternative == member)?;
        let history = run.history.as_ref().filter(|history| !history.is_truncated)?;
        let name = study.name(&ranking.group, member);
        let summary = study.policy_summary(&ranking.group, member);
        runs.push(FilmRun { name, summary, history, messages: None, followed_job: None });
        from_ms = from_ms.min(run.measured.from.ceil_millis());
    }
    let heading = match &runs[..] {
        [first, second] => format!("The first run: {} and {}", first.name, second.name),
        _ => "The first run".to_owned(),
    };
    let caption = if outage.is_some() {
        "One example. It opens during the outage."
    } else if runs.len() > 1 {
        "One example, with the same random numbers for both. It opens where the backlogs differ most."
    } else {
        "One example. It opens at the largest backlog."
    };
    Some(html! {
        figure.film-figure.full-width hidden {
            h2 { (heading) (study.condition(&ranking.group)) }
            p { (caption) " Drag the chart of waiting faxes, or press Play." }
            (film::render(&runs, from_ms, outage))
        }
    })
}
