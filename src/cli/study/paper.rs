//! Figures for a paper: as large as its columns, with text as large as its own.

use clap::Args;

use super::picture::Format;
use crate::cli::exit::{Exit, Failure};
use crate::report::figure::Size;

/// Text in points where nobody says how large it is to be.
const TEXT: f64 = 8.0;

/// How large the figures of a report are.
#[derive(Debug, Args)]
pub(in crate::cli) struct Paper {
    /// Figure size for print, in millimetres, such as 85x60. Figures with one row per value grow as high as needed
    #[arg(long, value_name = "WIDTHxHEIGHT", requires = "report", value_parser = lengths)]
    figure_size: Option<[f64; 2]>,
    /// Font size of the figures in points [default: 8]
    #[arg(long, value_name = "POINTS", requires = "figure_size", value_parser = length)]
    font_size: Option<f64>,
    /// Also write the figures in this format, next to the SVG
    #[arg(long, value_name = "FORMAT", requires = "report")]
    figure_format: Option<Format>,
}

/// How figures are drawn and written.
#[derive(Clone, Copy, Debug)]
pub(in crate::cli) struct Drawing {
    pub(super) size: Size,
    /// Beside SVG.
    pub(super) format: Option<Format>,
}

impl Paper {
    pub(in crate::cli) fn drawing(&self) -> Result<Drawing, Failure> {
        let format = self.figure_format;
        format.map_or(Ok(()), Format::check)?;
        let Some(lengths) = self.figure_size else {
            return Ok(Drawing { size: Size::SCREEN, format });
        };
        let size = Size::on_paper(lengths, self.font_size.unwrap_or(TEXT)).map_err(|message| {
            Failure::new(Exit::Usage, format_args!("--figure-size: {message}"))
        })?;
        Ok(Drawing { size, format })
    }
}

fn length(text: &str) -> Result<f64, String> {
    let length = text.trim().parse().ok().filter(|length| (1.0..=10_000.0).contains(length));
    length.ok_or_else(|| "write a number from 1 to 10000".to_owned())
}

fn lengths(text: &str) -> Result<[f64; 2], String> {
    let text = text.trim().trim_end_matches("mm");
    let both = text.split_once('x').map(|(width, height)| [width, height].map(length));
    match both {
        Some([Ok(width), Ok(height)]) => Ok([width, height]),
        _ => Err("write width and height in millimetres, such as 85x60".to_owned()),
    }
}
