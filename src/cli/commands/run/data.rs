//! Writes the files that a run's folder has with or without a report: the tables, the summary and the scenario.

use std::io::Write as _;

use crate::analysis::study_store::staged_files::StagedFiles;
use crate::base::user_files::layout::SCENARIO_FILE;
use crate::cli::exit::Failure;
use crate::cli::output::fax_table::{self, FaxTable};
use crate::cli::output::folder::copy_scenario;
use crate::cli::output::takeover_table::TakeoverTable;
use crate::record::Results;
use crate::record::time_series::TimeSeries;
use crate::report::file_names::{
    CALLS_FILE, FAXES_FILE, METRICS_FILE, OUTAGES_FILE, RERUNS_FILE, SERVERS_FILE,
    SUMMARY_JSON_FILE, TAKEOVERS_FILE, TIMELINE_FILE,
};
use crate::report::origin::Command;
use crate::report::run::reruns;
use crate::report::{csv, json};
use crate::scenario::LoadedScenario;

/// The results that every folder of a run has.
pub(super) const RESULT_FILES: [&str; 8] = [
    SUMMARY_JSON_FILE,
    FAXES_FILE,
    SERVERS_FILE,
    OUTAGES_FILE,
    TAKEOVERS_FILE,
    TIMELINE_FILE,
    METRICS_FILE,
    CALLS_FILE,
];

/// What the observers of a run have collected for its tables.
pub(super) struct RunTables<'r> {
    pub(super) faxes: FaxTable<'r>,
    pub(super) takeovers: TakeoverTable,
    pub(super) backlog: Vec<f64>,
    pub(super) series: &'r TimeSeries,
}

impl RunTables<'_> {
    /// Returns the names of the files, including the call log, which was written during the run.
    pub(super) fn write(
        self,
        folder: &mut StagedFiles,
        loaded: &LoadedScenario,
        results: &Results,
        command: &Command,
    ) -> Result<Vec<String>, Failure> {
        let Self { faxes, takeovers, backlog, series } = self;
        let scenario = &loaded.scenario;
        let values = results.values();
        let summary = json::with_command(&json::run::render(results), &command.line());
        folder.write_bytes(SUMMARY_JSON_FILE, summary.as_bytes())?;
        folder.write(METRICS_FILE, &mut |out| csv::metrics(&values, out))?;
        folder.write(SERVERS_FILE, &mut |out| csv::servers(&results.record, &values, out))?;
        folder
            .write(OUTAGES_FILE, &mut |out| csv::outages(&results.record.outage_accounts, out))?;
        folder.write(TAKEOVERS_FILE, &mut |out| takeovers.write(scenario, out))?;
        let measured = scenario.measured_window();
        folder.write(TIMELINE_FILE, &mut |out| csv::timeline(series, &backlog, measured, out))?;

        let mut file = folder.create(FAXES_FILE)?;
        let header = writeln!(file, "{}", fax_table::COLUMNS.join(",")).map_err(Into::into);
        header
            .and_then(|()| faxes.write_rows(&[], file))
            .map_err(|error| Failure::writing(&folder.final_path(FAXES_FILE), error))?;

        let mut files = Vec::from(RESULT_FILES.map(str::to_owned));
        let findings = &results.record.findings;
        if !findings.causes.reruns.is_empty() {
            folder.write(RERUNS_FILE, &mut |out| reruns::write_csv(findings, out))?;
            files.push(RERUNS_FILE.to_owned());
        }
        if copy_scenario(folder, loaded)? {
            files.push(SCENARIO_FILE.to_owned());
        }
        Ok(files)
    }
}
