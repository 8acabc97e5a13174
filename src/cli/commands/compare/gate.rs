//! Turns the standing of a study into the result of `--fail-if-worse`. If a random fault is too rare for its runs, a
//! second study makes that fault happen, and the more alarming of the two decides.

use std::path::Path;

use super::revision::Subject;
use super::{Compare, name_old_protocols};
use crate::analysis::compare::Study;
use crate::analysis::study_store::output_folder::OutputFolder;
use crate::analysis::study_store::outputs::Outputs;
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::scenario_notes;
use crate::cli::study::output;
use crate::ranking::{RankedStudy, Standing};
use crate::report::format;
use crate::report::model::Report;
use crate::report::study::gate;
use crate::scenario::fault_odds::FORCE_FAULTS;

/// The folder within that of a study, which has its runs with forced faults.
const FORCED_FOLDER: &str = "forced-faults";

/// The verdict of the gate on one study.
pub(super) struct GateVerdict {
    /// `None` if there is nothing to judge.
    pub(super) standing: Option<Standing>,
    text: String,
    /// If the study has forced faults, the report that takes the place of the usual one.
    pub(super) report: Option<Report>,
}

impl GateVerdict {
    fn of(study: &RankedStudy<'_>) -> Self {
        let standing = study.gate_standing();
        let text = match standing {
            Some(Standing::NotWorse) => gate::describe_pass(study),
            Some(standing) => gate::list(study, standing),
            None => {
                "--fail-if-worse has nothing to judge; compare two policies, files or designs in a \
                     metric that can be worse, such as outgoing.delivery_time.p95"
                    .to_owned()
            }
        };
        Self { standing, text, report: None }
    }

    /// Returns the result of the command. A regression takes precedence over the study's own `status`. A pass
    /// gets a note, unless it `is_told` by the table.
    pub(super) fn into_result(
        self,
        status: Result<(), Failure>,
        is_told: bool,
    ) -> Result<(), Failure> {
        let exit = match self.standing {
            Some(Standing::Worse) => {
                return Err(Failure::unshortened(Exit::CheckFailed, self.text));
            }
            Some(Standing::Undecided) => Exit::Undecided,
            Some(Standing::Incomparable) | None => Exit::Vacuous,
            Some(Standing::NotWorse) if is_told => return status,
            Some(Standing::NotWorse) => {
                return status.inspect(|()| scenario_notes::print_new(&[self.text]));
            }
        };
        status.and(Err(Failure::unshortened(exit, self.text)))
    }
}

impl Compare {
    /// Judges `study`, which has been `ranked`, and makes its further runs if it needs any.
    pub(super) fn judge(
        &self,
        study: &Study,
        ranked: &RankedStudy<'_>,
        subject: Option<&Subject<'_>>,
    ) -> Result<GateVerdict, Failure> {
        let mut own = GateVerdict::of(ranked);
        if !study.needs_forced_faults || own.standing == Some(Standing::Worse) {
            return Ok(own);
        }
        if let Some(saved) = self.request(subject).against
            && !saved.join(FORCED_FOLDER).exists()
        {
            let Some(Subject::Protocols(baseline)) = subject else {
                return Ok(lacking_baseline(&saved));
            };
            baseline.save_runs(self, &self.set_with_forced_faults(), &saved.join(FORCED_FOLDER))?;
        }
        let forced = self.run_with_forced_faults(subject)?;
        if forced.standing > own.standing {
            return Ok(forced);
        }
        if forced.standing == Some(Standing::NotWorse) && own.standing == forced.standing {
            own.text = format!("{}; nor with `--set {FORCE_FAULTS}`", own.text);
        }
        Ok(own)
    }

    /// Returns whether `study` can only be meant as a baseline for `--against`, and needs runs with forced faults.
    fn is_incomplete_baseline(&self, study: &Study) -> bool {
        let plan = &study.design.plan;
        let is_alone = plan.variations.len() * plan.policies.len() == 1;
        study.needs_forced_faults && is_alone && self.study.out.is_some()
    }

    /// Saves the runs with forced faults too, if `study` needs them as a baseline.
    pub(super) fn complete_baseline(&self, study: &Study) -> Result<(), Failure> {
        if self.is_incomplete_baseline(study) {
            self.run_with_forced_faults(None)?;
        }
        Ok(())
    }

    /// Fails if a user's file is in the way of the tables with forced faults that may follow `study` in its `folder`.
    pub(super) fn check_forced_folder(&self, study: &Study, folder: &Path) -> Result<(), Failure> {
        if study.needs_forced_faults && self.fail_if_worse || self.is_incomplete_baseline(study) {
            let path = folder.join(FORCED_FOLDER);
            Outputs::Tables.check(&OutputFolder::open(&path)?, &path, &study.manifest)?;
        }
        Ok(())
    }

    fn set_with_forced_faults(&self) -> Vec<String> {
        [&self.set[..], &[FORCE_FAULTS.to_owned()]].concat()
    }

    fn run_with_forced_faults(
        &self,
        subject: Option<&Subject<'_>>,
    ) -> Result<GateVerdict, Failure> {
        let mut request = self.request(subject);
        request.against = request.against.map(|saved| saved.join(FORCED_FOLDER));
        let mut storage = self.study.storage(self.report.as_ref(), Outputs::Tables, None);
        storage.folder = storage.folder.map(|folder| folder.join(FORCED_FOLDER));
        let set = request.overrides_with_warm_up(&self.set_with_forced_faults());
        let analysis = self.analysis(subject, &set, storage)?;
        let mut study = analysis.define_study(&request)?;
        let runs = analysis.open_study(&mut study)?;
        let results = study.run(&analysis.store, &runs)?;
        let mut ranked = results.rank_for_reports(&runs, Some(&study.design))?;
        if let Some((folder, _)) = analysis.store.finish_folder()? {
            output::write_results(&folder, &runs, &results, &ranked, None)?;
        }
        ranked.context.is_gate = true;
        name_old_protocols(&mut ranked, subject);
        let GateVerdict { standing, text, .. } = GateVerdict::of(&ranked);
        let mut report = results.answer(&ranked).report();
        report.context = format!(
            "{}, in which `--set {FORCE_FAULTS}` makes the rare faults happen",
            report.context
        );
        let text = format!("with `--set {FORCE_FAULTS}`, {text}");
        Ok(GateVerdict { standing, text, report: Some(report) })
    }
}

fn lacking_baseline(saved: &Path) -> GateVerdict {
    let text = format!(
        "a random fault is too rare for these runs, and the baseline has none in which it is made to happen; save \
         them with the old version, by adding `--set {FORCE_FAULTS} --out {}` to its command",
        format::path_argument(saved.join(FORCED_FOLDER))
    );
    GateVerdict { standing: Some(Standing::Undecided), text, report: None }
}
