//! The chart of load balance: the line utilisation and the faxes of each server, by policy. The
//! abbreviated CSS classes are explained in `chart::svg`.

use maud::{Markup, html};

use crate::ordering::StableSort as _;
use crate::record::load_balance::{Load, ServerLoad};
use crate::report::chart::svg::{LegendEntry, SvgChart, css_percent};
use crate::report::failover::tables::number;
use crate::report::format::{abbreviate, short_percentage};

/// The chart's file name, without the extension.
pub(crate) const NAME: &str = "load-balance";

/// Of more servers, only the busiest and the least busy are shown.
const MAX_SERVERS: usize = 10;
/// The left edge of the second panel, and the length of the longest bar, as fractions of the width.
const SECOND_PANEL: f64 = 0.52;
const LONGEST_BAR: f64 = 0.34;
const BAR_PITCH: i32 = 14;

/// Draws `servers`. `policies` holds the name and the colour class of each policy. The policy at
/// `baseline` decides which servers are shown if there are too many.
pub(super) fn chart(
    servers: &[ServerLoad],
    policies: &[(String, &'static str)],
    baseline: usize,
    data_file: &'static str,
) -> SvgChart {
    let mut shown: Vec<_> = servers.iter().collect();
    let mut title = "Load balance between servers".to_owned();
    if shown.len() > MAX_SERVERS {
        let utilisation = |server: &ServerLoad| server.by_policy[baseline].line_utilisation;
        shown.stable_sort_by(|a, b| utilisation(b).total_cmp(&utilisation(a)));
        shown.drain(MAX_SERVERS / 2..servers.len() - MAX_SERVERS / 2);
        title = format!("The busiest and least busy of {} servers", servers.len());
    }
    let mut most = Load { line_utilisation: f64::MIN_POSITIVE, faxes: f64::MIN_POSITIVE };
    for load in shown.iter().flat_map(|server| &server.by_policy) {
        most.line_utilisation = most.line_utilisation.max(load.line_utilisation);
        most.faxes = most.faxes.max(load.faxes);
    }
    let (mut rows, mut y) = (Vec::new(), 18);
    for server in shown {
        rows.push(html! { line.g x2="100%" y1=(y) y2=(y) {} text y=(y + 15) { (abbreviate(&server.name, 40)) } });
        y += 21;
        for (load, (_, colour)) in server.by_policy.iter().zip(policies) {
            let Load { line_utilisation, faxes } = *load;
            rows.push(bar(
                [0.0, line_utilisation / most.line_utilisation],
                y,
                colour,
                &short_percentage(line_utilisation),
            ));
            rows.push(bar([SECOND_PANEL, faxes / most.faxes], y, colour, &number(faxes)));
            y += BAR_PITCH;
        }
        y += 4;
    }
    let body = html! {
        text.s y="11" { "Line utilisation" } text.s x=(css_percent(SECOND_PANEL)) y="11" { "Faxes handled" }
        @for row in rows { (row) }
    };
    SvgChart {
        name: NAME.to_owned(),
        alt_text: "Line utilisation and faxes of each server".to_owned(),
        title,
        legend: policies.iter().map(|(name, colour)| LegendEntry::swatch(colour, name)).collect(),
        height: y,
        body,
        data_file,
    }
}

/// Renders a bar that starts at `left`, and has this `fraction` of the longest bar's length.
fn bar([left, fraction]: [f64; 2], y: i32, colour: &str, label: &str) -> Markup {
    let length = LONGEST_BAR * fraction;
    html! {
        rect.f.(colour) x=(css_percent(left)) y=(y) width=(css_percent(length)) height="10" {}
        text.s x=(css_percent(left + length)) dx="4" y=(y + 9) { (label) }
    }
}
