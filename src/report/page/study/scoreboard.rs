//! Lays out a scoreboard as a table. On a phone, each alternative takes two lines, and has no bars.

use maud::{Html, html};

use crate::base::words::capitalise;
use crate::report::chart::svg::css_percent;
use crate::report::figure::stacked_bars::scale_end;
use crate::report::scoreboard::{Column, MISS_MARK, Row, Score, Scoreboard};

/// The first columns of amounts have bars. More would leave each too short to compare.
const MAX_BARS: usize = 2;

/// `has_title` is set if the page has several scoreboards.
pub(super) fn render(board: &Scoreboard, has_title: bool) -> Html {
    let mut scales = Vec::new();
    for (index, column) in board.columns.iter().enumerate() {
        let means: Vec<_> =
            board.rows.iter().filter_map(|row| Some(row.scores[index].mean?.value)).collect();
        let has_bars = column.is_amount && scales.iter().flatten().count() < MAX_BARS;
        scales.push(Some(scale_end(&means)).filter(|end| has_bars && *end > 0.0));
    }
    let scores = || board.rows.iter().flat_map(|row| &row.scores);
    html! { figure.board.full-width {
        @if has_title { h2 { (capitalise(&board.condition)) } }
        table style={ "--n:" (board.columns.len()) } {
            thead { tr {
                th.who {}
                @for (column, scale) in board.columns.iter().zip(&scales) { (render_heading(column, scale.is_some())) }
            } }
            tbody { @for row in &board.rows { (render_row(row, &scales)) } }
        }
        p.pale.marks {
            @for entry in &board.legend { span { (entry) } " " }
            @if scores().any(|score| score.is_reason) { span { u { "dotted" } ": why it is behind the row above" } " " }
            @if scores().any(|score| !score.margin.is_empty()) { span.spread { "± and thin lines: 95\u{a0}% confidence" } " " }
            @for note in &board.notes { span { (note) } " " }
        }
    } }
}

fn render_heading(column: &Column, has_bars: bool) -> Html {
    let target = column.target.iter().map(|limit| format!("target {limit}"));
    let hints: Vec<_> =
        target.chain((!column.hint.is_empty()).then(|| column.hint.to_owned())).collect();
    html! { th.barred[has_bars] scope="col" {
        b { (capitalise(&column.heading)) } " " span { (hints.join(", ").replace(" %", "\u{a0}%")) }
    } }
}

fn render_row(row: &Row, scales: &[Option<f64>]) -> Html {
    html! { tr.winner[row.is_winner].reference[row.is_reference] {
        th.who scope="row" {
            span.place { (row.place) } " "
            b { (row.name) } " "
            @if row.is_reference { span.tag { "not ranked" } " " } @else if row.is_baseline { span.tag { "baseline" } " " }
            span.summary { (row.summary) }
        }
        @for (score, scale) in row.scores.iter().zip(scales) { (render_score(score, *scale)) }
    } }
}

/// `scale` is the value at the end of the column's bars, if it has any.
fn render_score(score: &Score, scale: Option<f64>) -> Html {
    let text = score.text.replace(' ', "\u{a0}");
    html! { td.miss[score.misses_target] { div {
        span.value {
            @if score.misses_target { (MISS_MARK) "\u{a0}" }
            @if score.is_reason { u { (text) } } @else { (text) }
        }
        " "
        @match score.mean.zip(scale) {
            Some((mean, end)) => {
                // The interval of the longest bar needs some room beyond it.
                @let position = |value: f64| css_percent((value / (1.25 * end)).clamp(0.0, 1.0));
                span.track.spread title=(score.margin) {
                    i.cut[mean.value > end] style={ "width:" (position(mean.value.min(end))) } {}
                    @if let Some(interval) = mean.interval && mean.value <= end {
                        s style={ "left:" (position(interval.low)) ";right:calc(100% - " (position(interval.high)) ")" } {}
                    }
                }
            }
            None => span.margin.spread { (score.margin) }
        }
    } } }
}
