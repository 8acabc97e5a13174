//! `faxsim mutants`: do the checks find the faults that are built into the rules for them?

use std::io::{IsTerminal, stdout};
use std::num::NonZeroUsize;
use std::time::{Duration, Instant};

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};

use super::exit::{Exit, Failure};
use super::reporting::ReportArguments;
use super::{examples, options, running, screen};
use crate::protocol::Mutant;
use crate::report::origin::Command;
use crate::report::page::mutants::{self as page, MutantResult};
use crate::report::{invariants, tables};
use crate::verify::mutants;

const EXAMPLES: &str = "  faxsim mutants
  faxsim mutants --filter round
  faxsim mutants --report mutants --open
  faxsim check --mutant void-of-any-round";

/// Test the checkers: inject known bugs into `hardened`, and report which are detected
///
/// Injects one bug (a mutant) at a time, and looks for it with the methods of `faxsim check` and `faxsim fuzz`.
/// The output is tab-separated unless it goes to a terminal.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Mutants {
    /// Test only the mutants whose names contain this text
    #[arg(long, value_name = "TEXT")]
    filter: Option<String>,
    #[command(flatten)]
    report: ReportArguments,
}

/// The name of a mutant.
pub(super) fn name() -> impl TypedValueParser<Value = Mutant> {
    let named = |name: String| Mutant::ALL.iter().copied().find(|mutant| mutant.name() == name);
    PossibleValuesParser::new(Mutant::ALL.iter().map(|mutant| mutant.name()))
        .map(move |name| named(name).expect("one of these names"))
}

impl Mutants {
    pub(super) fn run(&self) -> Result<(), Failure> {
        let filter = self.filter.as_deref().unwrap_or_default();
        let all = Mutant::ALL.iter().filter(|mutant| mutant.name().contains(filter));
        let all: Vec<Mutant> = all.copied().collect();
        if all.is_empty() {
            let message = format_args!("no mutant has `{filter}` in its name");
            return Err(Failure::new(Exit::Vacuous, message));
        }
        let words = std::iter::once("mutants".to_owned()).chain(options("--filter", &self.filter));
        let command = Command::new(words, None);
        let report = self.report.begin(&command)?;
        let looked = running::without_panics_told(|| {
            // One after the other: a few take most of the time, and have all processors to themselves.
            let jobs = Some(NonZeroUsize::MIN);
            running::all(&all, jobs, "mutants", |&mutant, go_on| look(mutant, || go_on(())))
        })?;
        let is_terminal = stdout().is_terminal();
        let rows = looked.iter().map(|(looked, took)| row(looked, *took, is_terminal));
        if is_terminal {
            screen::print(&tables::mutants(rows, screen::width()))?;
        } else {
            let heading = tables::MUTANT_COLUMNS.map(str::to_owned).to_vec();
            let lines = std::iter::once(heading).chain(rows).map(|row| row.join("\t") + "\n");
            screen::print(&lines.collect::<String>())?;
        }
        let looked: Vec<_> = looked.into_iter().map(|(looked, _)| looked).collect();
        if let Some(mut report) = report {
            report.add(page::MUTANTS_FILE, &|out| page::csv(&looked, out))?;
            let figures = page::figures(&looked);
            report.finish(&figures, |made| page::html(&looked, &figures, made))?;
            self.report.show()?;
        }
        match looked.iter().filter(|looked| !looked.is_found()).count() {
            0 => Ok(()),
            1 => Err(Failure::new(Exit::CheckFailed, "1 mutant was not detected")),
            missed => Err(Failure::new(
                Exit::CheckFailed,
                format_args!("{missed} mutants were not detected"),
            )),
        }
    }
}

/// Looks for a mutant, and says how long that took; nothing when it is interrupted.
fn look(mutant: Mutant, mut go_on: impl FnMut() -> bool) -> Option<(MutantResult, Duration)> {
    let begun = Instant::now();
    let report = mutants::find(mutant, &mut go_on);
    let by_chance = mutants::find_by_fuzzing(mutant, running::threads(None), go_on);
    if running::interrupted() {
        return None;
    }
    let broken = report.broken.first();
    let looked = MutantResult {
        mutant: mutant.name(),
        fault: mutant.fault(),
        law: broken.map(|broken| broken.violation.law),
        steps: broken.map(|broken| broken.steps.len()),
        states: broken.map_or(report.states, |broken| broken.states),
        runs: (!by_chance.broken.is_empty()).then_some(by_chance.runs),
    };
    Some((looked, begun.elapsed()))
}

/// Its row of the table. Tab-separated output has the invariant's identifier, a terminal its display name.
fn row(looked: &MutantResult, took: Duration, is_terminal: bool) -> Vec<String> {
    let invariant = if is_terminal {
        looked.law.map_or("none: not detected", invariants::display_name)
    } else {
        looked.law.unwrap_or("none: it is not found")
    };
    let count = |count: Option<u64>| count.map_or("-".to_owned(), |count| count.to_string());
    vec![
        looked.mutant.to_owned(),
        looked.fault.to_owned(),
        invariant.to_owned(),
        count(looked.steps.map(|steps| steps as u64)),
        looked.states.to_string(),
        count(looked.runs),
        format!("{:.1} s", took.as_secs_f64()),
    ]
}
