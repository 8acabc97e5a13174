//! The map as SVG. What changes on it is left to who draws: a script, or the picture itself.

use std::fmt::Write as _;

use maud::html;

use super::Network;
use super::map::{CHIP, Chip, Map, Point, WIRE};
use crate::report::chart::picture::Sign;
use crate::report::words::{abridged, escaped};

/// What the signs on a map mean.
pub(in crate::report) fn legend() -> Vec<Sign> {
    let way = |class: &str| html! { path.(class) d="M0 4.5h14" {} };
    vec![
        Sign::new(html! { path.l.ink d="M3 0h6l3 3v6H3z" {} }, "fax"),
        Sign::new(html! { rect.l.ink y="1" width="14" height="7" rx="3.5" {} }, "message"),
        Sign::new(way("lan"), "over the LAN"),
        Sign::new(way("pstn"), "over the PSTN"),
        Sign::face("work", "lines busy"),
        Sign::face("rest", "disk used (low on space past the mark)"),
        Sign::broken("down"),
    ]
}

/// What changes on a map.
pub(in crate::report) trait Changes {
    /// How long the bar of a server's busy lines is, or that of its storage, and what makes it longer; so long it is when full.
    fn level(&self, server: usize, is_storage: bool, full: i32) -> (i32, String);

    /// What is said of a server, beginning here.
    fn server(&self, server: usize, at: Point) -> String;

    /// What is said of a LAN, or after them of a bridge, after its name.
    fn link(&self, number: usize) -> String;

    /// What shows on a LAN's line that not much gets through.
    fn jam(&self, lan: usize) -> String;
}

/// Nothing changes but by a script.
struct Still;

impl Changes for Still {
    fn level(&self, _: usize, _: bool, _: i32) -> (i32, String) {
        (0, String::new())
    }

    fn server(&self, _: usize, [x, y]: Point) -> String {
        format!("<text class=\"state b\" x=\"{x}\" y=\"{y}\"/>")
    }

    fn link(&self, number: usize) -> String {
        format!("<tspan class=\"state b\" data-link=\"{number}\"/>")
    }

    fn jam(&self, _: usize) -> String {
        String::new()
    }
}

/// The map for a script.
pub(super) fn still(network: &Network<'_>, map: &Map) -> String {
    let [width, height] = map.size;
    format!(
        "<svg viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" class=\"p\" \
         role=\"group\"><title>Map of the network</title>{}<g class=\"tokens\"/></svg>",
        drawn(network, map, &Still)
    )
}

/// Everything on the map.
pub(in crate::report) fn drawn(network: &Network<'_>, map: &Map, changes: &dyn Changes) -> String {
    let mut svg = String::new();
    let wires = map
        .wires
        .iter()
        .map(|(by_phone, from, to)| (if *by_phone { "pstn" } else { "lan" }, from, to));
    let trunk = ("pstn trunk", &map.phone.0, &map.phone.1);
    for (class, [x, y], [to_x, to_y]) in wires.chain([trunk]) {
        let _ = write!(svg, "<path class=\"{class}\" d=\"M{x} {y}L{to_x} {to_y}\"/>");
    }
    for (lan, [x, y], [end, _]) in &map.lans {
        let _ = write!(
            svg,
            "<path class=\"lan trunk\" data-lan=\"{lan}\" d=\"M{x} {y}H{end}\">{}</path>",
            changes.jam(*lan)
        );
    }
    names(&mut svg, network, map, changes);
    for Chip { at: [x, y], who } in &map.chips {
        let name = match who {
            Ok(number) => network.names().nth(*number).unwrap_or_default(),
            Err(many) => many,
        };
        let [width, height] = CHIP;
        let _ = write!(
            svg,
            "<g><title>{}</title><rect class=\"card\" x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" \
             rx=\"12\"/><text x=\"{}\" y=\"{}\" text-anchor=\"middle\">{}</text></g>",
            escaped(name),
            x + width / 2,
            y + 16,
            escaped(&fitting(name, width - 4)),
        );
    }
    for number in 0..network.servers.len() {
        card(&mut svg, network, map, number, changes);
    }
    svg
}

/// Names of the telephone network, LANs and bridges.
fn names(svg: &mut String, network: &Network<'_>, map: &Map, changes: &dyn Changes) {
    let [x, y] = map.phone.1;
    let _ = write!(svg, "<text x=\"{x}\" y=\"{}\" text-anchor=\"end\">PSTN</text>", y - 8);
    for (row, (lan, [x, y], [end, _])) in map.lans.iter().enumerate() {
        let goes_on = map.lans.get(row + 1).is_some_and(|(next, ..)| next == lan);
        if !goes_on {
            let _ = write!(
                svg,
                "<text x=\"{}\" y=\"{}\">{}{}</text>",
                x + WIRE + 6,
                y + 18,
                escaped(&fitting(network.lans[*lan], end - x - 90)),
                changes.link(*lan)
            );
        }
    }
    for (number, place) in map.bridges.iter().enumerate() {
        let Some(([x, y], anchor)) = place else { continue };
        let _ = write!(
            svg,
            "<text x=\"{x}\" y=\"{y}\" text-anchor=\"{anchor}\">{}{}</text>",
            escaped(&fitting(network.bridges[number].0, 76)),
            changes.link(network.lans.len() + number)
        );
    }
}

/// A server with its lines and its storage.
fn card(svg: &mut String, network: &Network<'_>, map: &Map, number: usize, changes: &dyn Changes) {
    let server = &network.servers[number];
    let ([x, y], [width, height]) = (map.cards[number], map.card);
    let _ = write!(
        svg,
        "<g class=\"server\"><title>{0}</title><rect class=\"card\" x=\"{x}\" y=\"{y}\" width=\"{width}\" \
         height=\"{height}\" rx=\"6\"/><text class=\"b\" x=\"{1}\" y=\"{2}\">{3}</text>",
        escaped(&server.name),
        x + 8,
        y + if map.is_small { 14 } else { 18 },
        escaped(&fitting(&server.name, width - if map.is_small { 26 } else { 16 })),
    );
    let words = if map.is_small { [x + width - 16, y + 14] } else { [x + 8, y + 34] };
    svg.push_str(&changes.server(number, words));
    let (left, high) = if map.is_small { (x + 8, 7) } else { (x + 60, 11) };
    let full = x + width - 8 - left;
    let low_water = server.storage.saturating_sub(server.low_water);
    let mark = f64::from(full) * low_water as f64 / server.storage.max(1) as f64;
    for (is_storage, name, down) in [(false, "lines", 43), (true, "disk", 62)] {
        let top = y + if map.is_small { 20 + 10 * i32::from(is_storage) } else { down };
        if !map.is_small {
            let _ =
                write!(svg, "<text class=\"s\" x=\"{}\" y=\"{}\">{name}</text>", x + 8, top + 10);
        }
        let class = if is_storage { "stored f rest" } else { "busy f work" };
        let (length, change) = changes.level(number, is_storage, full);
        let _ = write!(
            svg,
            "<rect class=\"lane\" x=\"{left}\" y=\"{top}\" width=\"{full}\" height=\"{high}\"/>\
             <rect class=\"{class}\" x=\"{left}\" y=\"{top}\" width=\"{length}\" height=\"{high}\" \
             data-full=\"{full}\">{change}</rect>"
        );
        let marks: Vec<i32> = match (is_storage, server.lines) {
            (true, _) => vec![mark as i32],
            (false, lines @ 2..=12) => {
                (1..lines as i32).map(|line| full * line / lines as i32).collect()
            }
            _ => Vec::new(),
        };
        for mark in marks {
            let class = if is_storage { "l ink" } else { "l rest" };
            let at = left + mark;
            let _ = write!(svg, "<path class=\"{class}\" d=\"M{at} {top}V{}\"/>", top + high);
        }
    }
    svg.push_str("</g>");
}

/// A name as far as it fits.
fn fitting(name: &str, width: i32) -> String {
    abridged(name, (width / 7).max(1) as usize)
}
