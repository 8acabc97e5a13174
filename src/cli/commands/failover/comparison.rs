//! `faxsim failover` with several files. Each has a study of its own. That of the last file is in the
//! output folder, and those of the others are in folders within it.

use std::path::Path;

use super::{AnalysisOptions, Failover, output, plan_cases};
use crate::cli::commands::compare::OutputFormat;
use crate::cli::exit::{Failure, usage};
use crate::cli::options::compared_files::ComparedFile;
use crate::cli::output::screen;
use crate::experiment::cases::CaseRules;
use crate::record::failover::FailoverFindings;
use crate::record::failover_comparison::FailoverComparison;
use crate::report::diagram::Diagram;
use crate::report::page;
use crate::report::page::failover::ComparisonView;
use crate::scenario::alignment::TrafficAlignment;
use crate::study_store::ownership::Outputs;

impl Failover {
    /// Reports each file against the first, and returns the findings of the last. A shard has none.
    pub(super) fn compare(
        &self,
        files: &[ComparedFile],
        format: OutputFormat,
        is_merge: bool,
    ) -> Result<Option<FailoverFindings>, Failure> {
        let last = files.len() - 1;
        let mut subfolders: Vec<_> = (1..=last).map(|number| format!("file-{number}")).collect();
        let (root, mut dirs) = (self.report.as_ref().or(self.study.out.as_ref()), Vec::new());
        let mut folders: Vec<_> = subfolders.iter().map(|name| Some(root?.join(name))).collect();
        folders.push(root.cloned());
        let mut options = Vec::new();
        for (file, folder) in files.iter().zip(&folders) {
            options.push(self.options_for(file, files, folder.as_deref())?);
        }
        let mut designs = Vec::new();
        for (file, options) in files.iter().zip(&options) {
            let loaded = file.loaded.with_overrides(&options.set[self.options.set.len()..])?;
            let request = options.request(file.loaded.file(), &loaded, CaseRules::Current)?;
            let mut design = plan_cases(&request, &loaded.scenario, self.first_replications())?;
            design.clear_remedies();
            designs.push(design);
        }
        let command = self.command_line(&self.options, files);
        // The output folder comes first, while it is still empty.
        for ((file, design), folder) in files.iter().zip(&designs).zip(folders).rev() {
            let manifest =
                self.manifest(file, design, &command, std::mem::take(&mut subfolders))?;
            let outputs = if dirs.is_empty() { self.outputs() } else { Outputs::Runs };
            dirs.insert(
                0,
                self.study.open_dir(folder.as_deref(), manifest, &[&file.loaded], outputs)?,
            );
        }
        let studies: Vec<_> = designs.iter().zip(&dirs).collect();
        if let Some(shard) = self.shard {
            return self.run_shard(shard, &studies).map(|()| None);
        }
        let findings = studies.iter().map(|(design, dir)| self.findings(design, dir, is_merge));
        let mut findings = findings.collect::<Result<Vec<_>, _>>()?;
        if findings.iter().any(|other| other.revision != findings[last].revision) {
            return Err(usage(
                "the folder has runs of another model revision; simulate again with --force",
            ));
        }
        let set =
            Vec::from_iter(self.options.rules.first().map(|policy| format!("rules={policy}")));
        let changes: Vec<_> =
            files[1..].iter().map(|file| file.changes_from(&files[0], &set)).collect();
        let comparison =
            FailoverComparison::of(&findings, &changes).expect("there are several files");
        let is_written = output::write_data(
            &dirs[last],
            (&findings[last], None),
            Some(&comparison),
            &files[last].name,
        )?;
        screen::print(&output::render(
            (&findings[last], None),
            Some(&comparison),
            files[last].loaded.file().name,
            format,
            false,
        ))?;
        if let Some(folder) = self.report.as_ref().filter(|_| is_written) {
            let sites: Vec<_> = files
                .iter()
                .zip(&designs)
                .map(|(file, design)| (file.name.clone(), Diagram::of_site(&design.baseline())))
                .collect();
            let figures = self.figures.resolve()?;
            let view = ComparisonView::new(&comparison, figures.size);
            let page = (page::FILE.to_owned(), view.page_of_files(&sites, &command));
            output::write_page(folder, vec![page], Some(&view), figures)?;
        }
        Ok(findings.pop())
    }

    /// Leaves out the parts that only other `files` have. The traffic follows the last file, so that
    /// its verdict is the same as when it is analysed alone.
    fn options_for(
        &self,
        file: &ComparedFile,
        files: &[ComparedFile],
        folder: Option<&Path>,
    ) -> Result<AnalysisOptions, Failure> {
        let mut options = AnalysisOptions { parts: Vec::new(), ..self.options.clone() };
        for part in &self.options.parts {
            let has_part = |file: &ComparedFile| file.loaded.parts_named(part).is_ok();
            if has_part(file) || !files.iter().any(has_part) {
                options.parts.push(part.clone());
            }
        }
        if options.parts.is_empty() && !self.options.parts.is_empty() {
            return Err(usage(format_args!(
                "--part names no part of {}; add one that it has",
                file.name
            )));
        }
        let mut alignment =
            TrafficAlignment::new(&file.loaded, &files[files.len() - 1].loaded).overrides();
        if let Some(study) = self.study.saved_study(folder) {
            // Saved runs keep the alignment with which they were made.
            alignment.retain(|option| study.has_override(option));
        }
        options.set.extend(alignment);
        Ok(options)
    }
}
