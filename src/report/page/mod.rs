//! Self-contained HTML report pages, and the components that they share.
//!
//! Each page is a single file that loads no external resources, supports light and dark themes, and
//! adapts to narrow screens. Only animations and the what-if page (where readers try other input
//! values) need JavaScript.
//!
//! The abbreviated CSS classes of charts are explained in `chart::svg`. Outside charts, `n` marks a
//! numeric table cell, and `get` marks a `<div>` of download links.

pub(crate) mod animation;
pub(crate) mod campaign;
#[cfg(feature = "figures")]
pub(crate) mod charts;
pub(crate) mod checks;
pub(super) mod delivery_times;
pub(crate) mod load_balance;
pub(crate) mod mutants;
pub(crate) mod render;
#[cfg(feature = "figures")]
pub(crate) mod search;
pub(crate) mod sequence;
pub(super) mod timeline;
pub(crate) mod violation;

use maud::{DOCTYPE, Html, html};

use super::chart::svg;
use super::diagram::Diagram;
use super::format::warning;
use super::model::Block;
use super::origin::Command;
use super::{format, sequence_svg};
use crate::base::user_files::layout::{SCENARIO_FILE, chart_file};
use crate::base::words::pluralise;
use crate::record::revision::REVISION;
use crate::report::file_names::SITE_CHART;

/// The file name of a report's main page.
pub(crate) const FILE: &str = "index.html";

/// The file name of the what-if page.
pub(crate) const WHAT_IF_FILE: &str = "what-if.html";

const STYLE: &str = include_str!("page.css");

/// Lets readers save charts as PNG.
pub(crate) const PNG_EXPORT_SCRIPT: &str = include_str!("png.js");

/// Wraps `body` in an HTML document, adding the PNG export script if `body` has a PNG link.
fn render_page(title: &str, body: &Html) -> String {
    render_page_with_head(title, &html! {}, &with_png_export(body))
}

/// Appends the script for the links that save a chart as PNG, if `body` has any.
fn with_png_export(body: &Html) -> Html {
    html! {
        (body)
        @if has_class(body, "png") { script { (Html::from_already_escaped_const(PNG_EXPORT_SCRIPT)) } }
    }
}

fn has_class(body: &Html, class: &str) -> bool {
    body.clone().into_string().contains(&format!("class=\"{class}\""))
}

/// Wraps `body` in an HTML document, appending `head` to its `<head>` element.
pub(crate) fn render_page_with_head(title: &str, head: &Html, body: &Html) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width,initial-scale=1";
                meta name="generator" content="faxsim";
                link rel="icon" href="data:,";
                title { (title) }
                style { (Html::from_already_escaped_const(svg::STYLE.as_str())) }
                style { (Html::from_already_escaped_const(STYLE)) }
                (head)
            }
            body {
                // Include the hatching pattern only if a chart shows an outage (CSS class `out`).
                @if has_class(body, "out") {
                    svg width="0" height="0" style="position:absolute" aria-hidden="true" { (Html::from_already_escaped_const(svg::HATCHING)) }
                }
                (body)
            }
        }
    };
    format::sanitise_xml(&page.into_string()) + "\n"
}

/// Renders a page's header. From top to bottom, it shows `context_line` (what the page is about,
/// such as the scenario's title and the policy), the `headline`, the `lead` paragraph, and up to
/// four key figures. Each key figure is a value and a label.
pub(crate) fn page_header(
    context_line: &Html,
    headline: &str,
    lead: &str,
    key_figures: &[(Html, String)],
) -> Html {
    html! {
        header {
            div.top { (context_line) }
            h1 { (prose(&bind_numbers_to_units(headline))) }
            @if !lead.is_empty() { p.lead { (prose(lead)) } }
            @if !key_figures.is_empty() { dl.key {
                @for (value, label) in key_figures { div { dt { (label) } dd { (value) } } }
            } }
        }
    }
}

/// Replaces each space after a digit with a no-break space, so that a number stays on the same line
/// as its unit.
fn bind_numbers_to_units(text: &str) -> String {
    let mut previous = ' ';
    let substitute = |c: char| {
        let replacement = if c == ' ' && previous.is_ascii_digit() { '\u{a0}' } else { c };
        previous = c;
        replacement
    };
    text.chars().map(substitute).collect()
}

/// Renders a sentence in which keys and options stand in backticks.
pub(crate) fn prose(text: &str) -> Html {
    let parts: Vec<_> = text.split('`').collect();
    if parts.len().is_multiple_of(2) {
        return html! { (text) };
    }
    html! { @for (index, part) in parts.into_iter().enumerate() {
        @if index.is_multiple_of(2) { (part) } @else { samp { (part) } }
    } }
}

pub(crate) fn render_warning(caveat: &str) -> Html {
    html! { p.harm { (prose(&warning(caveat))) } }
}

/// Renders a link from the top of a page to its warnings, which stand below the first charts.
pub(crate) fn warnings_link(count: usize) -> Html {
    html! { @if count > 0 { span { a href="#warnings" { (pluralise(count as u64, "warning", "warnings")) } } } }
}

/// Renders the `diagram` of the site under a heading.
pub(crate) fn site_figure(diagram: &Diagram, caption: &str) -> Html {
    html! { figure #site {
        h2 { "The site" }
        @if !caption.is_empty() { p { (caption) } }
        (diagram.to_html())
        div.get { a href=(chart_file(SITE_CHART)) { "SVG" } }
    } }
}

/// Renders a check mark or a cross.
pub(crate) fn status_icon(is_good: bool) -> Html {
    let (colour, symbol, label) =
        if is_good { ("good", "✓", "OK") } else { ("bad", "✕", "problem") };
    html! { span.sign.(colour) role="img" aria-label=(label) { (symbol) } }
}

/// Renders a link to the what-if page, if that page is among `files`.
pub(crate) fn what_if_link(files: &[&str]) -> Html {
    html! { @if files.contains(&WHAT_IF_FILE) { a href=(WHAT_IF_FILE) { "Try other values" } } }
}

/// Renders `body` in a `<details>` element that is initially collapsed. `hint` is secondary text
/// after the `summary`.
pub(crate) fn collapsible(summary: &str, hint: &str, body: &Html) -> Html {
    html! { details { summary { (summary) " " span { (hint) } } div { (body) } } }
}

/// Renders a sequence chart with its `heading`, `caption` and links to `files`.
fn sequence_chart(svg: &str, heading: &str, caption: &str, files: &[&str]) -> Html {
    let link_text = |file: &str| match file.rsplit('.').next() {
        Some("svg") => "SVG",
        Some("csv") => "messages",
        Some("toml") => "scenario",
        _ => "log",
    };
    html! {
        figure {
            h2 { (heading) }
            p { (caption) }
            (sequence_svg::to_html(svg))
            div.get {
                @for file in files { a href=(file) { (link_text(file)) } }
                @for file in files.iter().filter(|it| link_text(it) == "SVG") { a.png href=(file) { "PNG" } }
            }
        }
    }
}

/// Returns the command that repeats a report in its folder, which has these `files`.
fn command_in_folder(command: &Command, files: &[&str]) -> String {
    let mut command = command.clone();
    if let [_, scenario, ..] = &mut command.words[..]
        && files.contains(&SCENARIO_FILE)
        && !scenario.starts_with('-')
        && !files.contains(&scenario.as_str())
    {
        SCENARIO_FILE.clone_into(scenario);
    }
    format!("{} --report DIR", command.line())
}

/// Returns the blocks that say how a page was produced, with links to the `files` beside it.
pub(crate) fn reproduction(command: &Command, files: &[&str]) -> [Block; 3] {
    let hash = command.blake3.as_ref().and_then(|hash| hash.get(..16));
    let input = hash.map_or_default(|hash| format!(" Input hash: BLAKE3 {hash}…."));
    [
        Block::Paragraph(format!(
            "Made by faxsim {}, model revision {REVISION}.{input} In the folder of this page:",
            command.version
        )),
        Block::Command(command_in_folder(command, files)),
        Block::Files(files.iter().map(|&file| file.to_owned()).collect()),
    ]
}

/// Renders a description of how a page was produced: the command line, the version, the input's
/// hash, any further `notes`, and links to `files`.
pub(crate) fn provenance(command: &Command, files: &[&str], notes: &Html) -> Html {
    html! {
        pre { (command_in_folder(command, files)) }
        p.pale {
            "faxsim " (command.version) ", model revision " (REVISION) "."
            @if let Some(blake3) = &command.blake3 {
                " Input hash: BLAKE3 " (blake3.get(..16).unwrap_or_default()) "…."
            }
            (notes)
        }
        p { "Files: " @for (index, file) in files.iter().enumerate() {
            @if index > 0 { ", " } a href=(file) { (file) }
        } }
    }
}
