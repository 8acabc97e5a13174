//! Lists the runs of a folder that has no answer.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use serde_json::{Map, Value as Json, json};

use super::{Ending, SavedAnswer, StoredStudy};
use crate::analysis::study_store::{StoreError, log_files};
use crate::base::words::format_count;
use crate::migrate::folder::search_logs;
use crate::record::study::{StudyMetric, Variation};
use crate::report::csv::text_cell;
use crate::report::model::Table;
use crate::report::{format, json};

/// The runs of one variation under one policy.
struct StoredVariation {
    /// The name of the scenario file.
    file: String,
    variation: Variation,
    /// Present if the study has several.
    policy: Option<String>,
    /// The metrics that the study asked for.
    metrics: Vec<StudyMetric>,
    runs: Vec<StoredRun>,
}

struct StoredRun {
    replication: u32,
    /// All metrics that have a value.
    values: Vec<(String, f64)>,
}

/// Lists the runs of the `study` in `folder`: their means as text, and every value as JSON and CSV.
pub(super) fn of_study(folder: &Path, study: &StoredStudy) -> Result<SavedAnswer, StoreError> {
    let mut variations = Vec::new();
    for name in study.earlier_files.iter().flatten() {
        if let Some(earlier) = StoredStudy::read(&folder.join(name))? {
            variations.extend(read(&earlier)?);
        }
    }
    variations.extend(read(study)?);
    let texts: Vec<_> = variations.iter().map(StoredVariation::to_text).collect();
    let documents: Json = variations.iter().map(StoredVariation::to_json).collect();
    Ok(SavedAnswer {
        text: texts.join("\n") + "\n`--format csv` lists every value of every run.\n",
        json: json::pretty_print(
            &json!({ "revision": study.manifest.revision, "variations": documents }),
        ),
        csv: Some(to_csv(&variations).expect("writing to memory succeeds")),
        // A search leaves out the runs that it does not need.
        ending: if study.is_search() { Ending::Found } else { Ending::Unknown },
    })
}

/// Lists the runs in the logs of `folder`. They have only hashes as their names.
pub(super) fn of_logs(folder: &Path) -> Result<SavedAnswer, StoreError> {
    let mut runs = Vec::new();
    for path in search_logs(folder).into_iter().chain(log_files::list(folder)?) {
        let bytes = fs::read(&path).map_err(|error| StoreError::reading(&path, error))?;
        for line in bytes.split(|&byte| byte == b'\n') {
            if let Ok((key, values)) = serde_json::from_slice::<(String, Json)>(line) {
                runs.push(json!({ "key": key, "values": values }));
            }
        }
    }
    Ok(SavedAnswer {
        text: format!(
            "{} of a search; `--format json` lists them.\n",
            format_count(runs.len(), "run")
        ),
        json: json::pretty_print(&json!({ "runs": runs })),
        csv: None,
        ending: Ending::Unknown,
    })
}

fn read(study: &StoredStudy) -> Result<Vec<StoredVariation>, StoreError> {
    let StoredStudy { manifest, plan, runs, units, .. } = study;
    let columns: Vec<_> = runs.columns().iter().cloned().map(Some).collect();
    let mut variations = Vec::new();
    for units in units.chunk_by(|first, second| first.variation == second.variation) {
        let mut by_policy = Vec::new();
        for policy in &plan.policies {
            by_policy.push(StoredVariation {
                file: manifest.files[0].name.clone(),
                variation: plan.variations[units[0].variation as usize].clone(),
                policy: (plan.policies.len() > 1).then(|| policy.clone()),
                metrics: plan.metrics.clone(),
                runs: Vec::new(),
            });
        }
        for &unit in units {
            for (policy, row) in
                (0..by_policy.len()).cycle().zip(runs.named_values(unit, &columns)?)
            {
                let values = runs.columns().iter().zip(row.numbers);
                let values =
                    values.filter_map(|(name, value)| Some((name.clone(), value?))).collect();
                by_policy[policy].runs.push(StoredRun { replication: unit.replication, values });
            }
        }
        variations.extend(by_policy);
    }
    Ok(variations)
}

impl StoredVariation {
    /// Returns the values of `--set` that define it.
    fn options(&self) -> Vec<String> {
        let policy = self.policy.iter().map(|policy| format!("policy={policy}"));
        self.variation.set.iter().cloned().chain(policy).collect()
    }

    fn mean(&self, metric: &str) -> Option<f64> {
        let all = self.runs.iter().flat_map(|run| &run.values);
        let values: Vec<_> =
            all.filter(|(name, _)| name == metric).map(|(_, value)| *value).collect();
        (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64)
    }

    fn to_text(&self) -> String {
        let mut text = self.file.clone();
        for option in &self.options() {
            let _ = write!(text, " --set {}", format::shell_quote(option));
        }
        let heading = format!("mean of {}", format_count(self.runs.len(), "run"));
        let mut table = Table::new(["metric", &heading]);
        // The backlog over time has hundreds of values.
        for metric in self.metrics.iter().filter(|metric| !metric.name.contains("backlog:")) {
            if let Some(mean) = self.mean(&metric.name) {
                table.push([metric.name.clone(), format::value_with_unit(mean, metric.unit)]);
            }
        }
        text + "\n" + &table.render_list(usize::MAX)
    }

    fn to_json(&self) -> Json {
        let mut runs = Vec::new();
        for StoredRun { replication, values } in &self.runs {
            let values: Map<_, _> =
                values.iter().map(|(name, value)| (name.clone(), json!(value))).collect();
            runs.push(json!({ "replication": replication, "values": values }));
        }
        json!({ "file": self.file, "variation": self.variation.name, "set": self.options(), "runs": runs })
    }
}

fn to_csv(variations: &[StoredVariation]) -> csv::Result<String> {
    let mut bytes = Vec::new();
    let mut writer = csv::Writer::from_writer(&mut bytes);
    writer.write_record(["file", "variation", "set", "replication", "metric", "value"])?;
    for stored @ StoredVariation { file, variation, runs, .. } in variations {
        let [file, name, set] =
            [file, &variation.name, &stored.options().join(" ")].map(|text| text_cell(text));
        for StoredRun { replication, values } in runs {
            for (metric, value) in values {
                let replication = replication.to_string();
                let value = value.to_string();
                writer.write_record([&file, &name, &set, &replication, metric, &value])?;
            }
        }
    }
    writer.flush()?;
    drop(writer);
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
