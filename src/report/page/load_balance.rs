//! The chart of load balance: the line utilisation and the faxes of each server in a run. The
//! abbreviated CSS classes are explained in `chart::svg`.

use maud::{Html, html};

use crate::base::ordering::StableSort as _;
use crate::record::load_balance::ServerLoad;
use crate::report::chart::svg::{SvgChart, css_percent};
use crate::report::format::abbreviate;
use crate::report::model::{Number, PlottedValue, Unit};

/// Of more servers, only the busiest and the least busy are shown.
const MAX_SERVERS: usize = 10;
/// The left edge of the second panel, and the length of the longest bar, as fractions of the width.
const SECOND_PANEL: f64 = 0.52;
const LONGEST_BAR: f64 = 0.34;
const BAR_PITCH: i32 = 14;

pub(in crate::report) const ALT_TEXT: &str = "Line utilisation and faxes of each server";

pub(in crate::report) fn title(servers: &[ServerLoad]) -> String {
    match servers.len() {
        ..=MAX_SERVERS => "Load of each server".to_owned(),
        count => format!("The busiest and least busy of {count} servers"),
    }
}

pub(in crate::report) fn shown(servers: &[ServerLoad]) -> Vec<&ServerLoad> {
    let mut shown: Vec<_> = servers.iter().collect();
    if shown.len() > MAX_SERVERS {
        shown.stable_sort_by(|first, second| {
            second.line_utilisation.total_cmp(&first.line_utilisation)
        });
        shown.drain(MAX_SERVERS / 2..servers.len() - MAX_SERVERS / 2);
    }
    shown
}

pub(in crate::report) fn chart(servers: &[ServerLoad]) -> SvgChart {
    let shown = shown(servers);
    let most_busy =
        shown.iter().map(|server| server.line_utilisation).fold(f64::MIN_POSITIVE, f64::max);
    let most_faxes = shown.iter().map(|server| server.faxes).fold(f64::MIN_POSITIVE, f64::max);
    let mut rows = Vec::new();
    let mut y = 18;
    for server in shown {
        rows.push(html! { line.g x2="100%" y1=(y) y2=(y) {} text y=(y + 15) { (abbreviate(&server.name, 40)) } });
        y += 21;
        rows.push(bar(
            [0.0, server.line_utilisation / most_busy],
            y,
            &Number::fraction(server.line_utilisation).to_string(),
        ));
        rows.push(bar(
            [SECOND_PANEL, server.faxes / most_faxes],
            y,
            &Number::count(server.faxes).to_string(),
        ));
        y += BAR_PITCH + 4;
    }
    let body = html! {
        text.s y="11" { "Line utilisation" } text.s x=(css_percent(SECOND_PANEL)) y="11" { "Faxes handled" }
        @for row in rows { (row) }
    };
    SvgChart {
        width: None,
        alt_text: ALT_TEXT.to_owned(),
        title: title(servers),
        legend: Vec::new(),
        height: y,
        body,
        values: values("", servers),
    }
}

/// Returns the values of the `servers` that are shown. `group` names their alternative, or is empty.
pub(in crate::report) fn values(group: &str, servers: &[ServerLoad]) -> Vec<PlottedValue> {
    let mut values = Vec::new();
    for server in shown(servers) {
        let quantities = [
            ("line utilisation", Some(server.line_utilisation), Unit::Fraction),
            ("faxes", Some(server.faxes), Unit::Count),
            ("faxes for peers", server.for_peers, Unit::Count),
        ];
        for (quantity, value, unit) in quantities {
            let series = format!("{}: {quantity}", server.name);
            values.extend(value.map(|value| PlottedValue::new(group, &series, value, unit)));
        }
    }
    values
}

/// Renders a bar that starts at `left`, and has this `fraction` of the longest bar's length.
fn bar([left, fraction]: [f64; 2], y: i32, label: &str) -> Html {
    let length = LONGEST_BAR * fraction;
    html! {
        rect.f.work x=(css_percent(left)) y=(y) width=(css_percent(length)) height="10" {}
        text.s x=(css_percent(left + length)) dx="4" y=(y + 9) { (label) }
    }
}
