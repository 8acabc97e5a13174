//! `faxsim plot`: draws one figure from the saved runs of a comparison.

mod axes;
mod selection;

use std::path::{Path, PathBuf};

use clap::Args;

use self::axes::{AxisArguments, Labelled, split_list};
use self::selection::SavedRuns;
use crate::analysis::compare::results::StudyResults;
use crate::base::user_files::{Signature, hashes};
use crate::base::words::pluralise;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::help_footer;
use crate::cli::output::output_file::OutputFile;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::study::figure_format::FigureFormat;
use crate::cli::study::figure_options::{DEFAULT_FONT_SIZE, parse_length, parse_size};
use crate::ranking::RankedStudy;
use crate::record::run_details::RunDetails;
use crate::report::figure::Size;
use crate::report::figure::study::custom::{CustomFigure, DrawnFigure};
use crate::report::figure::study::{Placement, StudyCharts};
use crate::report::model::PlottedValue;

const EXAMPLES: &str = "  faxsim plot study --y load_balance
  faxsim plot study --y late,undelivered --size 170x55 -o harm.svg
  faxsim plot study --y \"recovery_time:Recovery\" --x \"load:Offered load\"
  faxsim plot study --y late --policy patent,hardened --range late=0..50";

/// The usual sizes of a figure in one column of a paper and across both, in millimetres.
const ONE_COLUMN: [f64; 2] = [85.0, 60.0];
const TWO_COLUMNS: [f64; 2] = [170.0, 55.0];

/// Draw a figure from the saved runs of a study
///
/// Writes one figure with a panel for each metric, and beside it the plotted values as CSV. A sweep gives curves, and
/// any other study dots, with 95 % confidence intervals. Nothing is simulated or judged.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Plot {
    /// The folder of `faxsim compare --out` or `--report`
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    #[command(flatten)]
    axes: AxisArguments,
    /// The policies to draw, in this order and separated by commas. Each may have a label after a colon. Default: all
    #[arg(long, value_name = "NAME[:LABEL]")]
    policy: Vec<String>,
    /// Draw only the variations that satisfy a condition, such as "load == 2"; repeatable
    #[arg(long, value_name = "CONDITION")]
    only: Vec<String>,
    /// The size in millimetres. Default: 85x60 for one panel, and 170x55 or higher for several
    #[arg(long, value_name = "WIDTHxHEIGHT", value_parser = parse_size)]
    size: Option<[f64; 2]>,
    /// Font size in points
    #[arg(long, value_name = "POINTS", default_value_t = DEFAULT_FONT_SIZE, value_parser = parse_length)]
    font_size: f64,
    /// The file of the figure: SVG, or in a build with the feature `pictures` also PDF or PNG
    #[arg(short, long, value_name = "FILE", default_value = "figure.svg")]
    output: PathBuf,
}

impl Plot {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let format = self.format()?;
        let policies: Vec<_> = split_list(&self.policy).map(Labelled::parse).collect();
        let saved = SavedRuns::open(&self.folder)?;
        let selection = saved.select(&self.axes, &policies, &self.only)?;
        let results =
            StudyResults::new(&selection.manifest, selection.findings, selection.replications);
        let mut study = results.arrange(&selection.runs)?;
        if let Some(metric) = metric_without_value(&study) {
            let message = format_args!("`{metric}` has no value in any of these runs");
            return Err(Failure::new(Exit::Vacuous, message));
        }
        for (name, policy) in study.table.plan.policies.iter().zip(policies) {
            study.context.policy_labels.extend(policy.label.map(|label| (name.clone(), label)));
        }
        let figure = self.draw(&study)?;
        let mut notes = results.warnings.clone();
        if figure.hidden > 0 {
            let means = pluralise(figure.hidden as u64, "mean", "means");
            notes.push(format!("the axes leave out {means}, which the CSV file has"));
        }
        self.write(&figure, format)?;
        scenario_notes::print_new(&notes);
        screen::print(&format!(
            "Wrote {} and {}.\n",
            self.output.display(),
            self.data_path().display()
        ))
    }

    /// Returns the format that the name of the output asks for, unless that is SVG.
    fn format(&self) -> Result<Option<FigureFormat>, Failure> {
        let extension = self.output.extension().unwrap_or_default().to_ascii_lowercase();
        let format = match extension.to_str() {
            Some("svg") => return Ok(None),
            Some("pdf") => FigureFormat::Pdf,
            Some("png") => FigureFormat::Png,
            _ => {
                let path = self.output.display();
                return Err(usage(format_args!(
                    "--output {path}: end the name with .svg, .pdf or .png"
                )));
            }
        };
        format.check_supported()?;
        Ok(Some(format))
    }

    fn draw(&self, study: &RankedStudy<'_>) -> Result<DrawnFigure, Failure> {
        let (x, y) = self.axes.resolve(study)?;
        let has_one_panel = y.len() == 1 && !study.has_several_panels();
        let usual = if has_one_panel { ONE_COLUMN } else { TWO_COLUMNS };
        let millimetres = self
            .size
            .unwrap_or_else(|| usual.map(|length| length * self.font_size / DEFAULT_FONT_SIZE));
        let size = Size::on_paper(millimetres, self.font_size)
            .map_err(|message| usage(format_args!("--size: {message}")))?;
        let charts = StudyCharts {
            study,
            details: &RunDetails::default(),
            size,
            placement: Placement::File,
        };
        let figure = CustomFigure { charts, x: &x, y: &y }.draw().ok_or_else(|| {
            usage("the x axis leaves fewer than two of the varied values; widen its --range")
        })?;
        if self.size.is_some() && !size.allows(figure.height) {
            let height = (f64::from(figure.height) * size.mm_per_unit.unwrap_or_default()).ceil();
            return Err(usage(format_args!(
                "--size: this figure needs {}x{height} mm; or lower --font-size, or draw less with --y, --policy or --only",
                millimetres[0]
            )));
        }
        Ok(figure)
    }

    fn data_path(&self) -> PathBuf {
        self.output.with_extension("csv")
    }

    /// Replaces neither file unless both may be replaced.
    fn write(&self, figure: &DrawnFigure, format: Option<FigureFormat>) -> Result<(), Failure> {
        let picture = match format {
            None => stage(
                &self.output,
                "figure",
                Signature::Checksum,
                hashes::xml_with_checksum(&figure.svg).as_bytes(),
            ),
            Some(format) => {
                stage(&self.output, "figure", Signature::HashBeside, &format.convert(&figure.svg)?)
            }
        }?;
        let values = PlottedValue::to_csv(&figure.values);
        let data = stage(
            &self.data_path(),
            "table of plotted values",
            Signature::HashBeside,
            values.as_bytes(),
        )?;
        picture.publish()?;
        data.publish()
    }
}

fn stage(
    path: &Path,
    kind: &'static str,
    signature: Signature,
    contents: &[u8],
) -> Result<OutputFile, Failure> {
    let mut file = OutputFile::create(path, kind, signature)?;
    file.append(contents)?;
    Ok(file)
}

fn metric_without_value<'s>(study: &RankedStudy<'s>) -> Option<&'s str> {
    let table = study.table;
    let is_empty = |&metric: &usize| table.for_metric(metric).all(|finding| finding.mean.is_none());
    Some(&table.plan.metrics[(0..table.plan.metrics.len()).find(is_empty)?].name)
}
