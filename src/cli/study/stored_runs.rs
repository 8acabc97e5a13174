//! Lists the runs in the journals of a search or a failure analysis that cannot be continued. Its
//! variations may have any number of runs, each under one policy.

use std::fmt::Write as _;
use std::path::Path;

use serde_json::{Map, Value as Json, json};

use crate::analysis::store::folder::StudyDir;
use crate::analysis::study_store::journal::Journal;
use crate::analysis::study_store::manifest::StudyManifest;
use crate::base::words::format_count;
use crate::cli::commands::compare::OutputFormat;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::output::screen;
use crate::record::study::{StudyMetric, Variation};
use crate::report::text_table::render_table;
use crate::report::{format, json};

/// The runs of one variation.
struct StoredVariation {
    /// The name of the scenario file.
    file: String,
    variation: Variation,
    /// The metrics that the study asked for.
    metrics: Vec<StudyMetric>,
    runs: Vec<StoredRun>,
}

struct StoredRun {
    replication: u32,
    /// All metrics that have a value.
    values: Vec<(String, f64)>,
}

/// Prints the runs of the study in `folder`: their means as a table, or else every value.
pub(in crate::cli) fn print(
    folder: &Path,
    manifest: &StudyManifest,
    format: OutputFormat,
) -> Result<(), Failure> {
    let mut variations = Vec::new();
    for name in manifest.failover.iter().flat_map(|entry| &entry.earlier_files) {
        let subfolder = folder.join(name);
        if let Some(manifest) = StudyManifest::read(&subfolder)? {
            variations.extend(read(&subfolder, &manifest)?);
        }
    }
    variations.extend(read(folder, manifest)?);
    screen::print(&match format {
        OutputFormat::Table => {
            variations.iter().map(StoredVariation::to_text).collect::<Vec<_>>().join("\n")
                + "\n`--format csv` lists every value of every run.\n"
        }
        OutputFormat::Json => {
            let variations: Json = variations.iter().map(StoredVariation::to_json).collect();
            let revision = manifest.other_revision(folder).or(manifest.revision);
            json::pretty_print(&json!({ "revision": revision, "variations": variations }))
        }
        OutputFormat::Csv => {
            to_csv(&variations).map_err(|error| Failure::new(Exit::Unwritable, error))?
        }
    })
}

fn read(folder: &Path, manifest: &StudyManifest) -> Result<Vec<StoredVariation>, Failure> {
    let plan = manifest.plan().ok_or_else(|| {
        usage(format_args!("{} holds a study of another version of faxsim", folder.display()))
    })?;
    let mut journal = Journal::read(StudyDir::of_study(folder, manifest).journals(), &plan)?;
    let file = manifest.files().next().map_or_default(|(name, _)| name);
    let mut variations = Vec::new();
    for units in journal.units().chunk_by(|first, second| first.variation == second.variation) {
        let mut runs = Vec::new();
        for &unit in units {
            let (names, rows) = journal.full_outcome(unit)?;
            let values = names.into_iter().zip(rows[0].iter());
            let values = values.filter_map(|(name, value)| Some((name, (*value)?))).collect();
            runs.push(StoredRun { replication: unit.replication, values });
        }
        variations.push(StoredVariation {
            file: file.to_owned(),
            variation: plan.variations[units[0].variation as usize].clone(),
            metrics: plan.metrics.clone(),
            runs,
        });
    }
    Ok(variations)
}

impl StoredVariation {
    fn mean(&self, metric: &str) -> Option<f64> {
        let all = self.runs.iter().flat_map(|run| &run.values);
        let values: Vec<_> =
            all.filter(|(name, _)| name == metric).map(|(_, value)| *value).collect();
        (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64)
    }

    fn to_text(&self) -> String {
        let mut text = self.file.clone();
        for option in &self.variation.set {
            let _ = write!(text, " --set {}", format::shell_quote(option));
        }
        let mut rows = Vec::new();
        // The backlog over time has hundreds of values.
        for metric in self.metrics.iter().filter(|metric| !metric.name.contains("backlog:")) {
            if let Some(mean) = self.mean(&metric.name) {
                rows.push(vec![metric.name.clone(), format::value_with_unit(mean, metric.unit)]);
            }
        }
        let heading = format!("mean of {}", format_count(self.runs.len(), "run"));
        text + "\n" + &render_table(["metric", &heading], |column| column == 1, rows, None)
    }

    fn to_json(&self) -> Json {
        let mut runs = Vec::new();
        for StoredRun { replication, values } in &self.runs {
            let values: Map<_, _> =
                values.iter().map(|(name, value)| (name.clone(), json!(value))).collect();
            runs.push(json!({ "replication": replication, "values": values }));
        }
        let Variation { name, set } = &self.variation;
        json!({ "file": self.file, "variation": name, "set": set, "runs": runs })
    }
}

fn to_csv(variations: &[StoredVariation]) -> csv::Result<String> {
    let mut bytes = Vec::new();
    let mut writer = csv::Writer::from_writer(&mut bytes);
    writer.write_record(["file", "variation", "set", "replication", "metric", "value"])?;
    for StoredVariation { file, variation, runs, .. } in variations {
        let set = variation.set.join(" ");
        for StoredRun { replication, values } in runs {
            for (metric, value) in values {
                let replication = replication.to_string();
                let value = value.to_string();
                writer.write_record([file, &variation.name, &set, &replication, metric, &value])?;
            }
        }
    }
    writer.flush()?;
    drop(writer);
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
