//! `faxsim plan` with several `--choose` options, with equipment prices, or with further
//! situations for a key other than lines or channels: lists the minimal
//! designs that meet the targets in all situations, or the cheapest ones.

use super::executor::search_in_folder;
use super::{Plan, usage};
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::scenario_notes;
use crate::cli::output::screen;
use crate::experiment::cases::Requirements;
use crate::experiment::evaluation::RunLimit;

use crate::experiment::capacity::candidates::Candidates;
use crate::experiment::capacity::designs::DesignRequest;
use crate::ordering::StableSort as _;
use crate::record::designs::DesignPlan;
use crate::record::sizing::TargetVerdict;
use crate::report::{capacity, json, page};
use crate::scenario::{Axis, LoadedScenario, unquote};

/// The most designs in one search. Few are simulated, but the search keeps track of all.
const MAX_DESIGNS: usize = 100_000;

impl Plan {
    /// Searches the combinations of the values of `axes`, and prints the result.
    pub(super) fn search_designs(
        &self,
        loaded: &LoadedScenario,
        mut axes: Vec<Axis>,
    ) -> Result<(), Failure> {
        let prices = self.prices.parse_equipment_prices(&loaded.design)?;
        axes.iter_mut().for_each(sort_numbers);
        check_axes(&axes)?;
        let command = self.report_command(loaded);
        let report = self.start_report(&command)?;
        let (mut plan, revision) = search_in_folder(&self.study, &|rules, source| {
            let requirements = Requirements { rules, ..self.requirements() };
            let candidates = Candidates { loaded, axes: &axes, requirements, search_judge: None };
            let limit = RunLimit::new(self.replications, &loaded.scenario, rules);
            DesignRequest { candidates, prices, limit }.search(source)
        })?;
        let (_, baseline, _) = &plan.situations[0];
        if baseline
            .targets
            .iter()
            .all(|result| result.mean.is_none() && result.verdict != TargetVerdict::No)
        {
            let message = "no run produced a value for the targets, so there is nothing to size";
            return Err(Failure::new(Exit::Vacuous, message));
        }
        self.finish_report(report, loaded, None, &|source, command, files| {
            page::designs::html(&plan, source, command, files)
        })?;
        screen::print(&if self.json {
            json::pretty_print(&json::plan::designs_json(revision, &plan))
        } else {
            scenario_notes::remove_printed(&mut plan.caveats);
            capacity::designs::render_text(&plan)
        })?;
        self.open_report()?;
        check_found(&plan)
    }
}

/// Sorts the values of `axis` and removes duplicates, if all are plain numbers. Other values stay
/// in the order given.
fn sort_numbers(axis: &mut Axis) {
    let number = |value: &String| unquote(value).parse::<f64>().ok();
    if axis.values.iter().all(|value| number(value).is_some()) {
        let key = |value: &String| number(value).unwrap_or_default();
        axis.values.stable_sort_by(|a, b| key(a).total_cmp(&key(b)));
        axis.values.dedup();
    }
}

fn check_axes(axes: &[Axis]) -> Result<(), Failure> {
    if axes.is_empty() {
        return Err(usage(
            "prices need designs to compare; add --choose for each value that may change, such as \
             --choose fax.count=2..6 --choose fax.lines=1..20",
        ));
    }
    for (index, Axis { path, .. }) in axes.iter().enumerate() {
        if axes[..index].iter().any(|earlier| earlier.path == *path) {
            return Err(usage(format_args!("--choose {path} is given twice; keep one")));
        }
    }
    let designs = axes.iter().fold(1_usize, |count, axis| count.saturating_mul(axis.values.len()));
    if designs > MAX_DESIGNS {
        return Err(usage(format_args!(
            "the --choose options make more than {MAX_DESIGNS} designs; narrow a range, or give it a \
             step as in 10..100:5"
        )));
    }
    Ok(())
}

/// Succeeds if some design is known to meet the targets.
fn check_found(plan: &DesignPlan) -> Result<(), Failure> {
    match plan.assessed().verdict {
        TargetVerdict::Yes => Ok(()),
        TargetVerdict::No => Err(Failure::result(
            Exit::CheckFailed,
            "a target is missed even with the largest design",
        )),
        TargetVerdict::Undecided => Err(Failure::result(
            Exit::Undecided,
            "it is inconclusive whether the largest design meets the targets; increase --replications",
        )),
    }
}
