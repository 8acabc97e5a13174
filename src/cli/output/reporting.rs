//! `--report DIR`: writes a command's results to a folder as an HTML page with its charts and data.

use std::io::Write;
use std::path::{Path, PathBuf};

use clap::Args;

use super::{folder, screen};
use crate::analysis::study_store::staged_files::StagedFiles;
use crate::base::user_files::layout::SCENARIO_FILE;
use crate::cli::exit::Failure;
use crate::cli::study::output::report_location;
use crate::report::diagram::Diagram;
use crate::report::model::Chart;
use crate::report::origin::{Command, Origin};
use crate::report::page;
use crate::scenario::LoadedScenario;
use crate::scenario::Scenario;

/// The options of commands that can write a report.
#[derive(Debug, Args)]
pub(in crate::cli) struct ReportArguments {
    /// Write a report to this folder: index.html, its charts, and their data as CSV
    #[arg(long, value_name = "DIR")]
    report: Option<PathBuf>,
    /// Open the report in your browser. Without --report, it goes to a temporary folder
    #[arg(long, requires = "report")]
    open: bool,
}

impl ReportArguments {
    /// Returns the report's folder, if a report was requested.
    pub(in crate::cli) fn folder(&self) -> Option<&Path> {
        self.report.as_deref()
    }

    /// Starts the report of `command`, if one was requested. Fails if the folder may not be
    /// overwritten.
    pub(in crate::cli) fn start<'c>(
        &self,
        command: &'c Command,
    ) -> Result<Option<ReportWriter<'c>>, Failure> {
        self.folder().map(|path| ReportWriter::start(path, command)).transpose()
    }

    /// Prints the path of the report's page, if a report was requested.
    pub(in crate::cli) fn print_location(&self) -> Result<(), Failure> {
        self.folder().map_or(Ok(()), |folder| screen::print(&report_location(folder)))
    }

    /// Opens the report in the browser if `--open` was given.
    pub(in crate::cli) fn open_if_requested(&self) -> Result<(), Failure> {
        match self.folder() {
            Some(path) if self.open => screen::open(&path.join(page::FILE)),
            _ => Ok(()),
        }
    }
}

/// Collects the files of a report in a staging folder, so that they appear at their final path
/// together.
pub(in crate::cli) struct ReportWriter<'c> {
    folder: StagedFiles,
    command: &'c Command,
    files: Vec<String>,
}

impl<'c> ReportWriter<'c> {
    /// Starts the report of `command` in the folder `path`. Fails if the folder may not be
    /// overwritten.
    pub(in crate::cli) fn start(path: &Path, command: &'c Command) -> Result<Self, Failure> {
        Ok(Self::new(folder::start(path, &[page::FILE])?, command))
    }

    pub(in crate::cli) const fn new(folder: StagedFiles, command: &'c Command) -> Self {
        Self { folder, command, files: Vec::new() }
    }
}

impl ReportWriter<'_> {
    /// Adds the file `name` by calling `write_contents` on it.
    pub(in crate::cli) fn add(
        &mut self,
        name: &str,
        write_contents: &dyn Fn(&mut dyn Write) -> csv::Result<()>,
    ) -> Result<(), Failure> {
        self.folder.write(name, &mut |out| write_contents(out))?;
        self.files.push(name.to_owned());
        Ok(())
    }

    /// Adds the file `name`, containing `text`.
    pub(in crate::cli) fn add_text(&mut self, name: &str, text: &str) -> Result<(), Failure> {
        self.add(name, &|out| Ok(out.write_all(text.as_bytes())?))
    }

    /// Adds a copy of the scenario.
    pub(in crate::cli) fn add_scenario(&mut self, loaded: &LoadedScenario) -> Result<(), Failure> {
        if folder::copy_scenario(&mut self.folder, loaded)? {
            self.files.push(SCENARIO_FILE.to_owned());
        }
        Ok(())
    }

    pub(in crate::cli) const fn command(&self) -> &Command {
        self.command
    }

    /// Adds the diagram of the site of `scenario`, and returns it for the page.
    pub(in crate::cli) fn add_diagram(&mut self, scenario: &Scenario) -> Result<Diagram, Failure> {
        let diagram = Diagram::of_site(scenario);
        let (name, svg) = diagram.file();
        self.add_text(&name, &svg)?;
        Ok(diagram)
    }

    /// Adds the charts, the HTML page and `origin.json` (which records the command), then publishes
    /// the folder by moving it from its staging location to its final path. `render_html` renders
    /// the page from the command and the names of the other files.
    pub(in crate::cli) fn finish(
        mut self,
        charts: &[Chart],
        render_html: impl FnOnce((&Command, &[&str])) -> String,
    ) -> Result<(), Failure> {
        for (name, text) in charts.iter().flat_map(Chart::files) {
            self.folder.write_bytes(&name, text.as_bytes())?;
        }
        let file_names: Vec<_> = self.files.iter().map(String::as_str).collect();
        let html = render_html((self.command, &file_names));
        self.add_text(page::FILE, &html)?;
        self.publish()
    }

    /// Publishes the files so far, without a page.
    pub(in crate::cli) fn publish(self) -> Result<(), Failure> {
        folder::publish(self.folder, Origin::new(self.command.clone(), None))
    }
}
