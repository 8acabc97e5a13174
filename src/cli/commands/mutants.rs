//! `faxsim mutants`: tests whether the model checker and the fuzzer detect bugs that are
//! deliberately injected into the protocol.

use std::num::NonZeroUsize;
use std::time::{Duration, Instant};

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};

use crate::cli::exit::{Exit, Failure};
use crate::cli::output::reporting::ReportArguments;
use crate::cli::output::screen;
use crate::cli::{help_footer, option_args, runner};
use crate::protocol::hardened::Mutant;
use crate::report::lists;
use crate::report::origin::Command;
use crate::report::page::mutants::{self as page, MutantResult};
use crate::simulation::RunStopped;
use crate::verify::mutants;

const EXAMPLES: &str = "  faxsim mutants
  faxsim mutants --filter round
  faxsim mutants --report mutants --open
  faxsim check --mutant void-of-any-round";

/// Test the checkers: inject known bugs into `hardened`, and report which are detected
///
/// Injects one bug (a mutant) at a time, and looks for it with the methods of `faxsim check` and `faxsim fuzz`.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Mutants {
    /// Test only the mutants whose names contain this text
    #[arg(long, value_name = "TEXT")]
    filter: Option<String>,
    #[command(flatten)]
    report: ReportArguments,
}

/// Returns the parser for a mutant's name on the command line.
pub(super) fn name_parser() -> impl TypedValueParser<Value = Mutant> {
    let by_name = |name: String| Mutant::ALL.iter().copied().find(|mutant| mutant.name() == name);
    PossibleValuesParser::new(Mutant::ALL.iter().copied().map(Mutant::name))
        .map(move |name| by_name(name).expect("the parser accepts only mutant names"))
}

impl Mutants {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let filter = self.filter.as_deref().unwrap_or_default();
        let selected = Mutant::ALL.iter().copied().filter(|mutant| mutant.name().contains(filter));
        let selected: Vec<Mutant> = selected.collect();
        if selected.is_empty() {
            let message = format_args!("no mutant has `{filter}` in its name");
            return Err(Failure::new(Exit::Vacuous, message));
        }
        let words =
            std::iter::once("mutants".to_owned()).chain(option_args("--filter", &self.filter));
        let command = Command::new(words, None);
        let report_writer = self.report.start(&command)?;
        // Test one mutant at a time. Running several in parallel would gain little: a few
        // mutants take most of the time, and the test of one mutant already uses all
        // processors.
        let threads = Some(NonZeroUsize::MIN);
        let results =
            runner::run_parallel(&selected, threads, "mutants", |&mutant, should_continue| {
                test_mutant(mutant, || should_continue(()))
            })?;
        let rows = results.iter().map(|(result, elapsed)| table_row(result, *elapsed));
        screen::print(&lists::mutants(rows, screen::width()))?;
        let results: Vec<_> = results.into_iter().map(|(result, _)| result).collect();
        if let Some(mut report_writer) = report_writer {
            report_writer.add(page::MUTANTS_FILE, &|out| page::csv(&results, out))?;
            let figures = page::figures(&results);
            report_writer
                .finish(&figures, |provenance| page::html(&results, &figures, provenance))?;
            self.report.open_if_requested()?;
        }
        match results.iter().filter(|result| !result.is_found()).count() {
            0 => Ok(()),
            1 => Err(Failure::new(Exit::CheckFailed, "1 mutant was not detected")),
            missed => Err(Failure::new(
                Exit::CheckFailed,
                format_args!("{missed} mutants were not detected"),
            )),
        }
    }
}

/// Tries to detect a mutant (an injected bug) with the model checker and with the fuzzer. Returns
/// the result and the elapsed time, or `None` if interrupted.
fn test_mutant(
    mutant: Mutant,
    mut should_continue: impl FnMut() -> bool,
) -> Result<(MutantResult, Duration), RunStopped> {
    let started = Instant::now();
    let check_report = mutants::find(mutant, &mut should_continue);
    let fuzz_outcome = mutants::find_in_runs(
        mutant,
        1..=mutants::MAX_RUNS,
        runner::thread_count(None),
        should_continue,
    );
    if runner::is_interrupted() {
        return Err(RunStopped::Cancelled);
    }
    // `broken` lists the violations found: counterexamples for the model checker, failed runs for
    // the fuzzer.
    let counterexample = check_report.broken.first();
    let result = MutantResult {
        mutant: mutant.name(),
        fault: mutant.fault(),
        invariant: counterexample.map(|counterexample| counterexample.violation.invariant),
        steps: counterexample.map(|counterexample| counterexample.steps.len()),
        states: counterexample.map_or(check_report.states, |counterexample| counterexample.states),
        runs: (!fuzz_outcome.broken.is_empty()).then_some(fuzz_outcome.runs),
    };
    Ok((result, started.elapsed()))
}

/// Returns a mutant's table row.
fn table_row(result: &MutantResult, elapsed: Duration) -> Vec<String> {
    let invariant = result.invariant.unwrap_or("none: not detected");
    let format_count = |count: Option<u64>| count.map_or("-".to_owned(), |count| count.to_string());
    vec![
        result.mutant.to_owned(),
        result.fault.to_owned(),
        invariant.to_owned(),
        format_count(result.steps.map(|steps| steps as u64)),
        result.states.to_string(),
        format_count(result.runs),
        crate::report::format::span(elapsed.as_secs_f64()),
    ]
}
