//! `faxsim new --from-log`: fits a scenario to a site's call log, summarizes the log and reports
//! the quality of the fit.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use clap::Args;
use toml::{Table, Value};

use super::file::{check_new, write_all_new, write_new};
use super::{reading, validation};
use crate::base::units::{Date, Span};
use crate::cli::exit::Failure;
use crate::cli::output::scenario_notes;
use crate::fitting::from_log::SiteLog;
use crate::report::format;
use crate::scenario::call_logs::{CallLogError, Mapping, ReadOptions};
use crate::scenario::{Relocation, ScenarioError};

#[derive(Debug, Args)]
pub(super) struct FromLogArguments {
    /// Fit the scenario to call detail records (CDRs) and report how well it fits. Reads the logs of HylaFAX,
    /// Asterisk, FreeSWITCH, Cisco, 3CX, Avaya, Panasonic and FRITZ!Box, and any table or JSON list of call times and numbers
    #[arg(
        long = "from-log",
        value_name = "LOG",
        num_args = 1..,
        conflicts_with_all = ["servers", "lines", "faxes", "pages"]
    )]
    logs: Vec<PathBuf>,
    /// Replay exactly the logged faxes, instead of fitting rates and distributions to them
    #[arg(long, requires = "logs")]
    replay: bool,
    /// Keep the server names from the logs instead of numbering the servers
    #[arg(long, requires = "logs")]
    keep_names: bool,
    /// Read the logs by this mapping, a TOML file that says what their columns and values mean
    #[arg(long, requires = "logs", value_name = "FILE")]
    mapping: Option<PathBuf>,
    /// Map fields to columns by name or number if they are not detected, such as
    /// start=1,duration=3,caller=From,callee=To. A duration may have a unit, such as duration=3:ms. The other detected columns stay; FIELD= drops one
    #[arg(long, requires = "logs", value_name = "FIELD=COLUMN", value_delimiter = ',')]
    columns: Vec<String>,
    /// Give the meaning of result words that are not known: WORD=completed, WORD=busy, WORD=no-answer or WORD=failed.
    /// For a word in a direction column: WORD=incoming, WORD=outgoing or WORD=internal
    #[arg(long, requires = "logs", value_name = "WORD=RESULT", value_delimiter = ',')]
    results: Vec<String>,
    /// Your fax numbers, if the log does not distinguish fax calls from voice calls. Prefixes and ranges
    /// work too, such as 55501* and 5550100-5550119
    #[arg(long, requires = "logs", value_name = "NUMBER", value_delimiter = ',')]
    fax_numbers: Vec<String>,
    /// Order of ambiguous dates such as 03/04/26: day-first, month-first or year-first
    #[arg(long, requires = "logs", value_name = "ORDER")]
    date_order: Option<String>,
    /// Year of the first call, for logs whose dates have none. By default, the latest year that fits
    #[arg(long, requires = "logs", value_parser = clap::value_parser!(i32).range(1970..2199))]
    year: Option<i32>,
    /// Local time zone, such as Europe/Berlin, for logs with UTC timestamps
    #[arg(long, requires = "logs", value_name = "ZONE")]
    time_zone: Option<String>,
    /// Also write the calls, as faxsim understood them, to this new CSV file
    #[arg(long, requires = "logs", value_name = "CSV")]
    write_calls: Option<PathBuf>,
    /// Also write the mapping, with the number of calls that each rule took, to this new TOML file. A refused log gets a draft
    #[arg(long, requires = "logs", value_name = "FILE")]
    write_mapping: Option<PathBuf>,
}

/// A scenario fitted to a call log.
pub(super) struct FittedScenario {
    site_log: SiteLog,
    /// The comparison of the scenario with the log, as text.
    comparison: String,
    /// The file for the interpreted calls, if they are wanted.
    calls_path: Option<PathBuf>,
    mapping_path: Option<PathBuf>,
    /// The scenario as TOML.
    pub(super) text: String,
    /// Whether it has the logged faxes instead of fitted ones.
    pub(super) is_replay: bool,
}

impl FromLogArguments {
    /// Fits a scenario to the logs, if any were given. It will be written to `file`. Prints notes
    /// about bad rows.
    pub(super) fn fit(&self, file: Option<&Path>) -> Result<Option<FittedScenario>, Failure> {
        if self.logs.is_empty() {
            return Ok(None);
        }
        self.check_outputs(file)?;
        let options = self.log_options()?;
        let site_log =
            SiteLog::open(&self.logs, &options).map_err(|error| self.refuse(error, &options))?;
        scenario_notes::print_new(&site_log.log.notes());
        if !site_log.has_faxes() {
            let message = "the log has no fax, only calls that ended before the first page; if that is wrong, \
                           say what its columns and results mean with --write-mapping and --mapping";
            return Err(self.refuse(
                ScenarioError::new(self.logs[0].display().to_string(), message),
                &options,
            ));
        }
        let (text, comparison) = if self.replay {
            let relocation = Relocation::between(Path::new(""), file.unwrap_or(Path::new("")));
            (
                relocation
                    .apply(&site_log.replay_scenario(self.traffic_keys(&site_log, &relocation))),
                String::new(),
            )
        } else {
            let validation = validation::compare(&site_log, &self.replay_command(&site_log))?;
            let warnings = [validation.warnings, site_log.log.reading.caveats()].concat();
            (
                site_log.fit_scenario(self.keep_names, &warnings),
                validation.report + &self.server_legend(&site_log),
            )
        };
        Ok(Some(FittedScenario {
            site_log,
            comparison,
            calls_path: self.write_calls.clone(),
            mapping_path: self.write_mapping.clone(),
            text,
            is_replay: self.replay,
        }))
    }

    /// Writes a draft of the mapping, if one is wanted, and returns the failure for `error`.
    fn refuse(&self, error: ScenarioError, options: &ReadOptions) -> Failure {
        if let Some(path) = &self.write_mapping
            && let Some(draft) = options.draft_mapping(&self.logs, &error.to_string())
        {
            if let Err(failure) = write_new(path, &draft) {
                return failure;
            }
            let path = format::path_argument(path);
            scenario_notes::print_new(&[format!(
                "wrote a draft to {path}; complete it, and pass it with --mapping {path}"
            )]);
        }
        error.into()
    }

    /// Checks, before anything is written, that the files beside the scenario `file` can be created.
    fn check_outputs(&self, file: Option<&Path>) -> Result<(), Failure> {
        let mut taken = Vec::from_iter(file.and_then(|path| std::path::absolute(path).ok()));
        for path in self.write_calls.iter().chain(&self.write_mapping) {
            check_new(path)?;
            let absolute =
                std::path::absolute(path).map_err(|error| Failure::writing(path, error))?;
            if taken.contains(&absolute) {
                let message =
                    format!("{} is named for two outputs; choose another name", path.display());
                return Err(Failure::new(super::Exit::Usage, message));
            }
            if let Some(folder) = absolute.parent() {
                folder.metadata().map_err(|error| Failure::writing(path, error))?;
            }
            taken.push(absolute);
        }
        Ok(())
    }

    /// Says which server of the log has which number in the model, if there are several.
    fn server_legend(&self, site_log: &SiteLog) -> String {
        let names = site_log.logged_server_names();
        if self.keep_names || names.len() < 2 {
            return String::new();
        }
        let entries = (1..)
            .zip(names)
            .map(|(number, name)| format!("server{number} is `{}`", name.escape_debug()));
        format!("In the model, {}.\n", entries.collect::<Vec<_>>().join(", "))
    }

    /// Returns the options for reading the log that were given, by the names that they share with the
    /// keys of a traffic source.
    fn reading_options(&self) -> Vec<(&'static str, Value)> {
        let lists = [
            ("columns", &self.columns),
            ("results", &self.results),
            ("fax-numbers", &self.fax_numbers),
        ];
        let lists =
            lists.map(|(name, list)| (name, (!list.is_empty()).then(|| list.clone().into())));
        let values = [
            ("date-order", self.date_order.clone().map(Value::from)),
            ("year", self.year.map(Value::from)),
            ("time-zone", self.time_zone.clone().map(Value::from)),
        ];
        lists.into_iter().chain(values).filter_map(|(name, value)| Some((name, value?))).collect()
    }

    /// Returns the keys of a traffic source that replays the logs, as they are before the `relocation`.
    fn traffic_keys(&self, site_log: &SiteLog, relocation: &Relocation) -> Table {
        let path =
            |log: &PathBuf| relocation.relative_if_nearby(log).to_string_lossy().into_owned();
        let logs = ("log", Value::from(self.logs.iter().map(path).collect::<Vec<_>>()));
        let mapping = self.mapping.as_ref().map(|file| ("mapping", Value::from(path(file))));
        let keys = [logs].into_iter().chain(mapping).chain(self.reading_options());
        let mut keys: Table = keys.map(|(name, value)| (name.to_owned(), value)).collect();
        // A scenario is read without a clock, and so could not infer the year again.
        if let Some(year) = site_log.log.reading.mapping.year {
            keys.insert("year".to_owned(), year.into());
        }
        keys
    }

    /// Returns this command with `--replay`. It goes into the model, so it has placeholders for
    /// telephone numbers, and for paths that name servers.
    fn replay_command(&self, site_log: &SiteLog) -> String {
        let paths: Vec<_> = self.logs.iter().map(format::path_argument).collect();
        let hides_paths = !self.keep_names && site_log.replay_server_names().len() > 1;
        let logs = if hides_paths { "LOGS".to_owned() } else { paths.join(" ") };
        let mut command =
            format!("faxsim new {} --replay --from-log {logs}", validation::REPLAY_FILE);
        if let Some(path) = &self.mapping {
            let _ = write!(command, " --mapping {}", format::path_argument(path));
        }
        for (name, value) in self.reading_options() {
            let text = match value {
                _ if name == "fax-numbers" => "NUMBERS".to_owned(),
                Value::Array(items) => {
                    items.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(",")
                }
                Value::String(text) => text,
                value => value.to_string(),
            };
            let _ = write!(command, " --{name} {}", format::shell_quote(&text));
        }
        command
    }

    fn log_options(&self) -> Result<ReadOptions, Failure> {
        let mut options = ReadOptions::default();

        options.year = self.year;
        options.written = time_of_writing(&self.logs);
        let usage_error = |reason: String| Failure::new(super::Exit::Usage, reason);
        if let Some(path) = &self.mapping {
            options.mapping = Mapping::open(path).map_err(|error| match error {
                CallLogError::Unreadable(_, reason) => {
                    usage_error(format!("{}: cannot read the mapping: {reason}", path.display()))
                }
                error @ CallLogError::Content { .. } => ScenarioError::from(error).into(),
            })?;
        }
        self.fax_numbers
            .iter()
            .try_for_each(|number| options.add_fax_number(number))
            .map_err(usage_error)?;
        self.columns
            .iter()
            .try_for_each(|column| options.add_column_mapping(column))
            .map_err(usage_error)?;
        self.results
            .iter()
            .try_for_each(|result| options.add_result(result))
            .map_err(usage_error)?;
        self.date_order
            .iter()
            .try_for_each(|order| options.set_date_order(order))
            .map_err(usage_error)?;
        self.time_zone
            .iter()
            .try_for_each(|zone| options.set_time_zone(zone))
            .map_err(usage_error)?;
        Ok(options)
    }
}

/// Returns the time in UTC at which the last of `logs` was written, and at most the present.
fn time_of_writing(logs: &[PathBuf]) -> Option<Date> {
    let now = to_date(SystemTime::now())?;
    let latest = logs.iter().map(|log| modification_time(log).unwrap_or(now)).max()?;
    Some(latest.min(now))
}

fn modification_time(file: &Path) -> Option<Date> {
    let modified = to_date(file.metadata().ok()?.modified().ok()?)?;
    // Archives and devices without a clock give their files a date such as 1970, 1980 or 2000.
    (modified > Date::MONDAY).then_some(modified)
}

fn to_date(time: SystemTime) -> Option<Date> {
    let nanos = time.duration_since(UNIX_EPOCH).ok()?.as_nanos().try_into().ok()?;
    Some(Date::from_ymd(1970, 1, 1)? + Span::from_nanos(nanos))
}

impl FittedScenario {
    /// Writes the `scenario`, the mapping and the interpreted calls, as far as they are wanted.
    pub(super) fn write_files(&self, scenario: Option<&Path>) -> Result<(), Failure> {
        let log = &self.site_log.log;
        let mut files = Vec::from_iter(scenario.map(|path| (path, self.text.clone().into_bytes())));
        files.extend(
            self.mapping_path
                .as_deref()
                .map(|path| (path, log.reading.mapping.to_string().into_bytes())),
        );
        if let Some(path) = &self.calls_path {
            let mut calls = Vec::new();
            log.write_calls(&mut calls).map_err(|error| Failure::writing(path, error))?;
            files.push((path, calls));
        }
        write_all_new(&files)
    }

    /// Formats a summary of the log and a comparison of the scenario with it.
    pub(super) fn format_report(&self) -> String {
        reading::describe_inference(&self.site_log.log.reading)
            + &validation::summarize_log(&self.site_log)
            + &reading::summarize(&self.site_log.log)
            + &self.comparison
    }
}
