//! A chart, with the values that it draws and the files that a report has of both.

use maud::{Html, html};

use super::Unit;
use crate::base::user_files::layout::{chart_file, converted_chart_file};
use crate::report::chart::size::Size;
use crate::report::chart::svg::{self, SvgChart};
use crate::report::csv::{rounded_cell, text_cell};
use crate::report::diagram::Diagram;
use crate::report::file_names::{PART_SUFFIX, SITE_CHART};
use crate::report::sequence_svg;

/// The part of a wide page that a chart takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Width {
    Third,
    Half,
    Full,
}

/// One dot, bar or step of a chart.
#[derive(Clone, Debug)]
pub(crate) struct PlottedValue {
    /// The panel, lane or bar that the value belongs to. May be empty.
    pub(crate) group: String,
    pub(crate) series: String,
    /// The position on a numeric axis. A time is in seconds since the start of the run.
    pub(crate) x: Option<f64>,
    pub(crate) value: f64,
    pub(crate) interval: Option<[f64; 2]>,
    pub(crate) unit: Unit,
    /// Whether it has an asterisk, for example as a lower bound.
    pub(crate) is_marked: bool,
}

impl PlottedValue {
    pub(crate) fn new(group: &str, series: &str, value: f64, unit: Unit) -> Self {
        Self {
            group: group.to_owned(),
            series: series.to_owned(),
            x: None,
            value,
            interval: None,
            unit,
            is_marked: false,
        }
    }

    pub(crate) fn at(self, x: f64) -> Self {
        Self { x: Some(x), ..self }
    }

    /// Returns the steps of a curve, whose `values` hold for equal intervals from the time `from` until `until`.
    pub(crate) fn over_time(
        group: &str,
        series: &str,
        values: &[f64],
        unit: Unit,
        [from, until]: [f64; 2],
    ) -> Vec<Self> {
        let interval = (until - from) / values.len() as f64;
        let mut steps = Vec::new();
        for (index, &value) in values.iter().enumerate() {
            steps.push(Self::new(group, series, value, unit).at(from + interval * index as f64));
        }
        steps
    }

    pub(crate) fn to_csv(values: &[Self]) -> String {
        const CANNOT_FAIL: &str = "writing to memory succeeds";
        let mut out = csv::Writer::from_writer(Vec::new());
        out.write_record(["group", "series", "x", "value", "low", "high", "unit", "asterisk"])
            .expect(CANNOT_FAIL);
        for Self { group, series, x, value, interval, unit, is_marked } in values {
            let [low, high] = interval.map_or([None; 2], |bounds| bounds.map(Some));
            let numbers = [*x, Some(*value), low, high].map(rounded_cell);
            let names = [text_cell(group), text_cell(series)];
            let cells = names
                .into_iter()
                .chain(numbers)
                .chain([unit.symbol().to_owned(), is_marked.to_string()]);
            out.write_record(cells).expect(CANNOT_FAIL);
        }
        String::from_utf8_lossy(&out.into_inner().expect(CANNOT_FAIL)).into_owned()
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Chart {
    /// The name of its files, without an extension.
    pub(crate) name: String,
    pub(crate) title: String,
    /// Says how to read the chart. May be empty.
    pub(crate) caption: String,
    pub(crate) width: Width,
    /// The chart as a page has it.
    pub(crate) drawing: Html,
    /// The chart as standalone SVG, with a document for each part if its size requires several.
    pub(crate) documents: Vec<String>,
    /// Empty only for a diagram without results.
    pub(crate) values: Vec<PlottedValue>,
}

impl Chart {
    /// `size` is that of its file.
    pub(crate) fn of_svg(name: &str, chart: SvgChart, width: Width, size: Size) -> Self {
        let inline = svg::inline_svg(&chart.to_svg(Size::SCREEN));
        Self {
            documents: vec![chart.to_svg(size)],
            name: name.to_owned(),
            title: chart.title,
            caption: String::new(),
            width,
            drawing: html! { (svg::render_legend(&chart.legend)) (inline) },
            values: chart.values,
        }
    }

    pub(crate) fn of_diagram(
        name: &str,
        title: &str,
        diagram: &Diagram,
        width: Width,
        size: Size,
    ) -> Self {
        Self {
            name: name.to_owned(),
            title: title.to_owned(),
            caption: String::new(),
            width,
            drawing: diagram.to_html(),
            documents: vec![diagram.to_svg(size)],
            values: Vec::new(),
        }
    }

    /// Returns the diagrams of several files, each under its name. The last is the chart of the site.
    pub(crate) fn of_sites(sites: &[(String, Diagram)], size: Size) -> Vec<Self> {
        let mut charts = Vec::new();
        for (number, (title, diagram)) in (1..).zip(sites) {
            let name = if number == sites.len() {
                SITE_CHART.to_owned()
            } else {
                format!("{SITE_CHART}{PART_SUFFIX}{}", number + 1)
            };
            charts.push(Self::of_diagram(&name, title, diagram, Width::Half, size));
        }
        charts
    }

    /// Returns the chart of the sequence diagram `document`.
    pub(crate) fn of_sequence(name: &str, title: &str, document: String) -> Self {
        Self {
            name: name.to_owned(),
            title: title.to_owned(),
            caption: String::new(),
            width: Width::Full,
            drawing: sequence_svg::to_html(&document),
            documents: vec![document],
            values: Vec::new(),
        }
    }

    pub(crate) fn with_caption(self, caption: impl Into<String>) -> Self {
        Self { caption: caption.into(), ..self }
    }

    /// Returns the name and the SVG document of each part.
    pub(crate) fn parts(&self) -> impl Iterator<Item = (String, &str)> {
        (1..).zip(&self.documents).map(|(number, document)| match number {
            1 => (self.name.clone(), document.as_str()),
            _ => (format!("{}{PART_SUFFIX}{number}", self.name), document.as_str()),
        })
    }

    pub(crate) fn data_file(&self) -> Option<String> {
        (!self.values.is_empty()).then(|| converted_chart_file(&self.name, "csv"))
    }

    /// Returns the path and the contents of each of its files in a report's folder.
    pub(crate) fn files(&self) -> Vec<(String, String)> {
        let mut files: Vec<_> =
            self.parts().map(|(name, svg)| (chart_file(&name), svg.to_owned())).collect();
        files.extend(self.data_file().map(|path| (path, PlottedValue::to_csv(&self.values))));
        files
    }
}
