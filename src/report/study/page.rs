//! Adds to the report of a study what only its page has: the charts, the diagrams and the animation.

use maud::html;

use super::details::{ALL_METRICS, FILES, METHOD};
use super::topics::{self, Topic};
use super::{StudyAnswer, first_run};
use crate::record::run_details::RunDetails;
use crate::report::diagram::Diagram;
use crate::report::figure::Size;
use crate::report::figure::study::{Placement, StudyCharts};
use crate::report::file_names::{
    RUNS_FILE, SERVERS_FILE, SITE_CHART, SUMMARY_FILE, SUMMARY_JSON_FILE,
};
use crate::report::model::{Block, Chart, Report, Width};
use crate::report::outage::picture::OutagePicture;
use crate::report::page::charts::responsive;
use crate::report::page::render;

/// A larger animation is left out.
const MAX_ANIMATION_BYTES: usize = 750_000;

/// The origin of a study, as stated on its page.
#[derive(Clone, Debug)]
pub(crate) struct StudyProvenance {
    /// The scenario file's name.
    pub scenario: String,
    /// The faxsim version.
    pub version: String,
    /// The BLAKE3 hash of the scenario file.
    pub blake3: String,
    /// The command that repeats the study in its folder.
    pub command: String,
}

pub(crate) struct StudyPage<'a> {
    pub(crate) answer: &'a StudyAnswer<'a>,
    pub(crate) details: &'a RunDetails,
    /// The size of the charts' files.
    pub(crate) size: Size,
    /// The diagram of each file, or that of the worst variation.
    pub(crate) sites: &'a [(String, Diagram)],
    /// The warnings that a terminal gets on standard error.
    pub(crate) warnings: &'a [String],
    pub(crate) provenance: &'a StudyProvenance,
}

impl StudyPage<'_> {
    pub(crate) fn report(&self) -> Report {
        let study = self.answer.study;
        let mut report = self.answer.report();
        report.warnings.extend_from_slice(self.warnings);
        let charts = self.charts(Size::PHONE, Placement::Page);
        let picture = charts.outage_picture();
        let outage = picture.as_ref().map(OutagePicture::outage);
        let animation = first_run::animate(study, &self.details.first_runs, outage);
        let animation =
            animation.filter(|html| html.clone().into_string().len() <= MAX_ANIMATION_BYTES);

        let open = topics::open(&charts);
        let mut blocks = Vec::new();
        if let Some(picture) = picture {
            let caption = match animation {
                Some(_) => {
                    "The worst outage in the first run. Select a mark to see its moment in the animation."
                }
                None => "The worst outage in the first run.",
            };
            blocks.push(
                picture
                    .chart(animation.as_ref().map(|_| ""), self.size)
                    .with_caption(caption)
                    .into(),
            );
        }
        let has_first_picture = !blocks.is_empty() || study.x_axis.is_some();
        blocks.extend(
            open.iter().filter_map(|&(topic, width)| self.chart(topic, width)).map(Block::Chart),
        );
        let mut blocks = blocks.into_iter();
        if has_first_picture {
            report.answer.splice(0..0, blocks.next());
        }
        report.answer.extend(blocks.next());
        report.answer.extend(animation.map(Block::Animation));
        report.answer.extend(blocks);

        let mut folded = topics::all(&charts);
        folded.retain(|topic| open.iter().all(|(other, _)| other != topic));
        let folded = folded.into_iter().filter_map(|topic| self.chart(topic, topic.folded_width()));
        report.add_details(&format!("{ALL_METRICS} as charts"), folded);
        report.add_details(
            if self.answer.changes.is_empty() { "The site" } else { FILES },
            self.diagrams(),
        );
        report.add_details(METHOD, self.origin());
        report
    }

    pub(crate) fn render(&self, report: &Report) -> String {
        let title = if self.answer.title.is_empty() { "Study" } else { self.answer.title };
        render::page(report, title, &html! {})
    }

    const fn charts(&self, size: Size, placement: Placement) -> StudyCharts<'_> {
        StudyCharts { study: self.answer.study, details: self.details, size, placement }
    }

    fn chart(&self, topic: Topic, width: Width) -> Option<Chart> {
        let file = topic.draw(&self.charts(self.size, Placement::File))?;
        responsive(file, &|size| topic.draw(&self.charts(size, Placement::Page)), width)
    }

    fn diagrams(&self) -> Vec<Chart> {
        let [(name, diagram)] = self.sites else { return Chart::of_sites(self.sites, self.size) };
        let title = match self.answer.study.table.plan.variations.len() {
            1 => "The site".to_owned(),
            _ => format!("The site with {name}"),
        };
        vec![Chart::of_diagram(SITE_CHART, &title, diagram, Width::Full, self.size)]
    }

    fn origin(&self) -> [Block; 3] {
        let StudyProvenance { scenario, version, blake3, command } = self.provenance;
        let hash = blake3.get(..16).unwrap_or_default();
        let files = [SUMMARY_FILE, RUNS_FILE, SERVERS_FILE, SUMMARY_JSON_FILE, scenario];
        [
            Block::Paragraph(format!(
                "Made by faxsim {version}, from {scenario} (BLAKE3 {hash}…). In the folder of this page:"
            )),
            Block::Command(format!("{command} --report DIR")),
            Block::Files(files.map(str::to_owned).to_vec()),
        ]
    }
}
