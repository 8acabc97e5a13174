//! `faxsim new --from-log`: a scenario that behaves like the site of a log, what the log says, and how good the model is.

use std::io::{self, Write};
use std::path::PathBuf;

use clap::Args;

use super::super::exit::Failure;
use super::super::left_out;
use super::trial;
use crate::call_logs::{OTHER_CALLS, ReadOptions};
use crate::scenario::SiteLog;

#[derive(Debug, Args)]
pub(super) struct FromLog {
    /// Fit the scenario to call detail records (CDRs) and report how well it fits. Reads HylaFAX xferfaxlog, Asterisk
    /// or FreeSWITCH Master.csv, Cisco CDR files, and any table of call times and numbers
    #[arg(
        long = "from-log",
        value_name = "LOG",
        num_args = 1..,
        conflicts_with_all = ["servers", "lines", "faxes", "pages"]
    )]
    logs: Vec<PathBuf>,
    /// Keep the server names from the logs instead of numbering the servers
    #[arg(long, requires = "logs")]
    keep_names: bool,
    /// Map fields to columns by name or number if they are not detected, such as
    /// start=1,duration=3,caller=From,callee=To
    #[arg(long, requires = "logs", value_name = "FIELD=COLUMN", value_delimiter = ',')]
    columns: Vec<String>,
    /// Your fax numbers, if the log does not distinguish fax calls from voice calls
    #[arg(long, requires = "logs", value_name = "NUMBER", value_delimiter = ',')]
    fax_numbers: Vec<String>,
    /// Order of ambiguous dates such as 03/04/2026: day-first or month-first
    #[arg(long, requires = "logs", value_name = "ORDER")]
    date_order: Option<String>,
    /// Local time zone, such as Europe/Berlin, for logs with UTC timestamps
    #[arg(long, requires = "logs", value_name = "ZONE")]
    time_zone: Option<String>,
}

/// A scenario made from a log.
pub(super) struct Model {
    log: SiteLog,
    pub(super) text: String,
}

impl FromLog {
    /// The model, if there are logs to make one of. What is left out of them is said.
    pub(super) fn model(&self) -> Result<Option<Model>, Failure> {
        if self.logs.is_empty() {
            return Ok(None);
        }
        let log = SiteLog::open(&self.logs, &self.reading()?)?;
        let mut left_out = log.log.skipped_rows();
        // The model has these as other traffic.
        left_out.retain(|(kind, _)| *kind != OTHER_CALLS);
        if !left_out.is_empty() {
            let rows = left_out::words(&left_out);
            let _ = writeln!(io::stderr(), "note: skipped in the log: {rows}");
        }
        let text = log.fit_scenario(self.keep_names);
        Ok(Some(Model { log, text }))
    }

    /// How the logs are to be read.
    fn reading(&self) -> Result<ReadOptions, Failure> {
        let mut reading = ReadOptions::default();
        reading.fax_numbers.clone_from(&self.fax_numbers);
        let usage = |why: String| Failure::new(super::Exit::Usage, why);
        self.columns
            .iter()
            .try_for_each(|column| reading.add_column_mapping(column))
            .map_err(usage)?;
        self.date_order
            .iter()
            .try_for_each(|order| reading.set_date_order(order))
            .map_err(usage)?;
        self.time_zone.iter().try_for_each(|zone| reading.set_time_zone(zone)).map_err(usage)?;
        Ok(reading)
    }
}

impl Model {
    /// What was understood of the log, and how well the model does.
    pub(super) fn account(&self) -> Result<String, Failure> {
        Ok(trial::understood(&self.log) + &trial::compare(&self.log)?)
    }
}
