//! The chart of the harm that remains after each change that a rerun made.

use std::io::Write;

use maud::{Html, html};

use crate::base::words::format_thousands;
use crate::record::findings::RunFindings;
use crate::record::reruns::HarmOutcome;
use crate::report::chart::svg::{LegendEntry, SvgChart, css_percent};
use crate::report::file_names::RERUNS_FILE;
use crate::report::format::wrap;
use crate::report::reruns;

pub(super) const CAPTION: &str = "The same run with one thing removed, or with plenty of it. Bold changes help by more than chance explains.";

/// In the order of [`HarmOutcome::ALL`].
const COLOURS: [&str; 3] = ["bad", "slow", "other"];
const MAX_BARS: usize = 9;
/// The characters of a label that fit into the narrowest chart, beside its number.
const LABEL_WIDTH: usize = 36;

struct Bar {
    label: String,
    faxes: [u64; 3],
    helps: bool,
}

fn bars(findings: &RunFindings) -> Vec<Bar> {
    let own = findings.faxes;
    let mut bars = vec![Bar {
        label: "This run".to_owned(),
        faxes: [own.undelivered(), own.late, own.duplicates],
        helps: false,
    }];
    for rerun in &findings.causes.reruns {
        bars.push(Bar {
            label: reruns::label(rerun, findings).replace('`', ""),
            faxes: HarmOutcome::ALL.map(|outcome| rerun.remaining(outcome)),
            helps: rerun.gain() > 0,
        });
    }
    bars
}

pub(crate) fn write_csv(findings: &RunFindings, out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["change", "undelivered", "late", "duplicated", "helps"])?;
    for Bar { label, faxes, helps } in bars(findings) {
        out.write_record(
            [label]
                .into_iter()
                .chain(faxes.map(|count| count.to_string()))
                .chain([helps.to_string()]),
        )?;
    }
    Ok(out.flush()?)
}

/// Returns `None` if there were no reruns.
pub(super) fn chart(findings: &RunFindings) -> Option<SvgChart> {
    findings.causes.reruns.first()?;
    let (mut bars, mut body, mut y) = (bars(findings), String::new(), 0);
    bars.truncate(MAX_BARS);
    let longest = bars.iter().map(|bar| bar.faxes.iter().sum::<u64>()).max()? as f64;
    for bar in &bars {
        for line in wrap(&bar.label, LABEL_WIDTH) {
            y += 14;
            body += &html! { text class=[bar.helps.then_some("b")] y=(y) { (line) } }.into_string();
        }
        body += &html! {
            text.e x="100%" y=(y) { (format_thousands(bar.faxes.iter().sum())) }
            rect.lane y=(y + 5) width="100%" height="10" {}
        }
        .into_string();
        let mut x = 0.0;
        for (count, colour) in bar.faxes.into_iter().zip(COLOURS).filter(|(count, _)| *count > 0) {
            let width = count as f64 / longest;
            body += &html! { rect.f.(colour) x=(css_percent(x)) y=(y + 5) width=(css_percent(width)) height="10" {} }.into_string();
            x += width;
        }
        y += 20;
    }
    let mut legend = Vec::new();
    for (index, outcome) in HarmOutcome::ALL.into_iter().enumerate() {
        if bars.iter().any(|bar| bar.faxes[index] > 0) {
            legend.push(LegendEntry::swatch(COLOURS[index], outcome.name()));
        }
    }
    Some(SvgChart {
        name: None,
        title: "Harmed faxes after each change".to_owned(),
        alt_text: "The undelivered, late and duplicated faxes of this run and of each rerun"
            .to_owned(),
        legend,
        height: y,
        body: Html::from_already_escaped(body),
        data_file: RERUNS_FILE,
    })
}
