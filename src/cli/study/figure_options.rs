//! Options for print-ready figures, whose size and font size match those of a paper.

use clap::Args;

use super::figure_format::FigureFormat;
use crate::analysis::study_store::staged_files::StagedFiles;
use crate::base::user_files::layout::converted_chart_file;
use crate::cli::exit::{Exit, Failure};
use crate::report::figure::Size;
use crate::report::model::Report;

/// The default font size, in points.
pub(in crate::cli) const DEFAULT_FONT_SIZE: f64 = 8.0;

/// Options for the size and format of a report's figures.
#[derive(Clone, Debug, Args)]
pub(in crate::cli) struct FigureArguments {
    /// Figure size for print, in millimetres, such as 85x60. A chart of several alternatives is split if it does not fit
    #[arg(long, value_name = "WIDTHxHEIGHT", requires = "report", value_parser = parse_size)]
    figure_size: Option<[f64; 2]>,
    /// Font size of the figures in points [default: 8]
    #[arg(long, value_name = "POINTS", requires = "figure_size", value_parser = parse_length)]
    font_size: Option<f64>,
    /// Also write the figures in this format, next to the SVG
    #[arg(long, value_name = "FORMAT", requires = "report")]
    figure_format: Option<FigureFormat>,
}

/// The validated size and format of a report's figures.
#[derive(Clone, Copy, Debug)]
pub(in crate::cli) struct FigureOptions {
    pub(in crate::cli) size: Size,
    /// A format to write in addition to SVG.
    pub(super) format: Option<FigureFormat>,
}

impl FigureOptions {
    /// Stages the charts of `report`, each with its data and in any format of `--figure-format`.
    pub(in crate::cli) fn stage_charts(
        self,
        files: &mut StagedFiles,
        report: &Report,
    ) -> Result<(), Failure> {
        for chart in report.charts() {
            for (name, text) in chart.files() {
                files.write_bytes(&name, text.as_bytes())?;
            }
            let Some(format) = self.format else { continue };
            for (name, svg) in chart.parts() {
                files.write_bytes(
                    &converted_chart_file(&name, format.extension()),
                    &format.convert(svg)?,
                )?;
            }
        }
        Ok(())
    }
}

impl FigureArguments {
    pub(in crate::cli) fn resolve(&self) -> Result<FigureOptions, Failure> {
        let format = self.figure_format;
        format.map_or(Ok(()), FigureFormat::check_supported)?;
        let Some(size_mm) = self.figure_size else {
            return Ok(FigureOptions { size: Size::SCREEN, format });
        };
        let size = Size::on_paper(size_mm, self.font_size.unwrap_or(DEFAULT_FONT_SIZE)).map_err(
            |message| Failure::new(Exit::Usage, format_args!("--figure-size: {message}")),
        )?;
        Ok(FigureOptions { size, format })
    }
}

/// Parses a length without its unit: millimetres for a figure, or points for a font.
pub(in crate::cli) fn parse_length(text: &str) -> Result<f64, String> {
    let length = text.trim().parse().ok().filter(|length| (1.0..=10_000.0).contains(length));
    length.ok_or_else(|| "write a number from 1 to 10000".to_owned())
}

/// Parses `WIDTHxHEIGHT` into `[width, height]`, in millimetres.
pub(in crate::cli) fn parse_size(text: &str) -> Result<[f64; 2], String> {
    let text = text.trim().trim_end_matches("mm");
    let dimensions = text.split_once('x').map(|(width, height)| [width, height].map(parse_length));
    match dimensions {
        Some([Ok(width), Ok(height)]) => Ok([width, height]),
        _ => Err("write width and height in millimetres, such as 85x60".to_owned()),
    }
}
