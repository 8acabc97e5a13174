//! Pages: HTML that stands alone, with everything in one file and nothing from elsewhere, readable without scripts but for films;
//! for light and dark surroundings, narrow and wide ones.

pub(crate) mod answer;
pub mod breach;
pub mod campaign;
pub mod checks;
mod day;
pub(crate) mod film;
#[cfg(feature = "figures")]
mod means;
pub mod mutants;
pub mod run;
#[cfg(feature = "figures")]
pub mod search;
pub mod sequence;
#[cfg(feature = "figures")]
pub mod study;
mod times;
pub(crate) mod what_if;

use maud::{DOCTYPE, Markup, PreEscaped, html};

use super::chart::picture::{self, Picture, Sign};
use super::figure::Figure;
use super::origin::Command;
use super::{sequence_svg, words};
use crate::record::revision::REVISION;

/// The name of a page's file.
pub const FILE: &str = "index.html";

/// The name of the what-if page's file.
pub(crate) const WHAT_IF_FILE: &str = "what-if.html";

const STYLE: &str = include_str!("page.css");

/// Lets readers save pictures as PNG.
const PNG: &str = include_str!("png.js");

/// A page.
fn page(title: &str, body: &Markup) -> String {
    let body = html! {
        (body)
        @if body.0.contains("class=\"png\"") { script { (PreEscaped(PNG)) } }
    };
    page_with(title, &html! {}, &body)
}

/// A page with something else in its head.
fn page_with(title: &str, head: &Markup, body: &Markup) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width,initial-scale=1";
                meta name="generator" content="faxsim";
                link rel="icon" href="data:,";
                title { (title) }
                style { (PreEscaped(picture::STYLE.as_str())) }
                style { (PreEscaped(STYLE)) }
                (head)
            }
            body {
                @if body.0.contains("class=\"out\"") {
                    svg width="0" height="0" style="position:absolute" aria-hidden="true" { (PreEscaped(picture::HATCHING)) }
                }
                (body)
            }
        }
    };
    words::legal(&page.0) + "\n"
}

/// The head of a page: what it is about, what was found, why, and at most four figures.
fn head(about: &Markup, result: &str, cause: &str, figures: &[(Markup, String)]) -> Markup {
    html! {
        header {
            div.top { (about) }
            h1 { (together(result)) }
            @if !cause.is_empty() { p.lead { (cause) } }
            @if !figures.is_empty() { dl.key {
                @for (value, what) in figures { div { dt { (what) } dd { (value) } } }
            } }
        }
    }
}

/// Numbers stay in a line with the word after them.
fn together(text: &str) -> String {
    let mut before = ' ';
    let keep = |c: char| {
        let kept = if c == ' ' && before.is_ascii_digit() { '\u{a0}' } else { c };
        before = c;
        kept
    };
    text.chars().map(keep).collect()
}

/// Whether something is as it should be.
fn sign(is_good: bool) -> Markup {
    let (colour, sign, said) =
        if is_good { ("good", "✓", "OK") } else { ("bad", "✕", "problem") };
    html! { span.sign.(colour) role="img" aria-label=(said) { (sign) } }
}

/// A picture with its heading, what it shows, and a legend, where it has one of its own.
fn shown(picture: &Picture, heading: &str, what: &str, legend: &[Sign]) -> Markup {
    html! {
        figure {
            @if !heading.is_empty() { h2 { (heading) } }
            @if !what.is_empty() { p { (what) } }
            (picture::legend(legend))
            (picture.html())
        }
    }
}

/// A link to the what-if page, if it is among these files.
fn what_if_link(files: &[&str]) -> Markup {
    html! { @if files.contains(&WHAT_IF_FILE) { a href=(WHAT_IF_FILE) { "Try other values" } } }
}

/// What only some readers want to see.
fn folded(what: &str, more: &str, body: &Markup) -> Markup {
    html! { details { summary { (what) " " span { (more) } } div { (body) } } }
}

/// A figure with its heading, how it is to be read, and where its values are.
fn figure(it: &Figure) -> Markup {
    html! {
        figure id=(it.name) {
            h2 { (it.title) }
            p { (it.reading) }
            div.wide { (picture::within(&it.svg)) }
            (picture::links(&it.name, it.values))
        }
    }
}

/// A sequence chart with its heading, what is said of it, and the files that have it.
fn chart(svg: &str, heading: &str, what: &str, files: &[&str]) -> Markup {
    let name = |file: &str| match file.rsplit('.').next() {
        Some("svg") => "SVG",
        Some("csv") => "messages",
        Some("toml") => "scenario",
        _ => "log",
    };
    html! {
        figure {
            h2 { (heading) }
            p { (what) }
            (picture::legend(&sequence_svg::legend(svg)))
            div.wide { (picture::within(svg)) }
            div.get {
                @for file in files { a href=(file) { (name(file)) } }
                @for file in files.iter().filter(|it| name(it) == "SVG") { a.png href=(file) { "PNG" } }
            }
        }
    }
}

/// A table whose first column has names and the others numbers.
fn table(headings: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> Markup {
    html! {
        div.wide {
            table {
                thead { tr { @for (number, heading) in headings.iter().enumerate() {
                    th class=[(number > 0).then_some("n")] { (heading) }
                } } }
                tbody { @for row in rows {
                    tr { @for (number, cell) in row.iter().enumerate() { td class=[(number > 0).then_some("n")] { (cell) } } }
                } }
            }
        }
    }
}

/// How a page was made, with what else there is to say of that, and the files beside it.
fn origin(command: &Command, files: &[&str], more: &Markup) -> Markup {
    html! {
        pre { (command.line()) " --report DIR" }
        p.pale {
            "faxsim " (command.version) ", model revision " (REVISION) "."
            @if let Some(blake3) = &command.blake3 {
                " Input hash: BLAKE3 " (blake3.get(..16).unwrap_or_default()) "…."
            }
            (more)
        }
        p { "Files: " @for (number, file) in files.iter().enumerate() {
            @if number > 0 { ", " } a href=(file) { (file) }
        } }
    }
}
