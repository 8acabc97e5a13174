//! Renders the network map as SVG. An [`Animator`] supplies the elements that depend on the state
//! of the run. A card is the box for a server, and a chip is the smaller box for client PCs or
//! remote fax machines.
//!
//! The short CSS classes are defined in `chart/svg.css`. `p` marks a plot's root element, `b` is
//! bold text and `s` is small text. `l` strokes a shape and `f` fills it, in the colour that
//! another class names: `ink` (the text colour), `work` (blue) or `rest` (grey). `lane` is the
//! background of a bar. The class `trunk` marks the main line of a network, not a telephone trunk.

use std::fmt::Write as _;

use maud::html;

use super::Topology;
use super::animated_svg::Animator;
use super::map::{CHIP_SIZE, Chip, MapLayout, WIRE_OFFSET};
use crate::report::chart::svg::LegendEntry;
use crate::report::format::{abbreviate, escape_xml};

/// Returns the legend for the symbols on a map.
pub(super) fn map_legend() -> Vec<LegendEntry> {
    let wire = |class: &str| html! { path.(class) d="M0 4.5h14" {} };
    vec![
        LegendEntry::new(html! { path.l.ink d="M3 0h6l3 3v6H3z" {} }, "fax"),
        LegendEntry::new(html! { rect.l.ink y="1" width="14" height="7" rx="3.5" {} }, "message"),
        LegendEntry::new(wire("lan"), "over the LAN"),
        LegendEntry::new(wire("pstn"), "over the PSTN"),
        LegendEntry::swatch("work", "lines busy"),
        LegendEntry::swatch("rest", "disk used (low on space past the mark)"),
        LegendEntry::hatched("down"),
    ]
}

/// Renders all elements of the map, without an enclosing `<svg>` element.
pub(super) fn render_map(
    network: &Topology<'_>,
    map: &MapLayout,
    overlay: &Animator<'_>,
) -> String {
    let mut svg = String::new();
    let wires = map
        .wires
        .iter()
        .map(|(is_pstn, from, to)| (if *is_pstn { "pstn" } else { "lan" }, from, to));
    let pstn_line = ("pstn trunk", &map.pstn_line.0, &map.pstn_line.1);
    for (class, [x, y], [to_x, to_y]) in wires.chain([pstn_line]) {
        let _ = write!(svg, "<path class=\"{class}\" d=\"M{x} {y}L{to_x} {to_y}\"/>");
    }
    for (lan, [x, y], [end_x, _]) in &map.lan_segments {
        let _ = write!(
            svg,
            "<path class=\"lan trunk\" data-lan=\"{lan}\" d=\"M{x} {y}H{end_x}\">{}</path>",
            overlay.congestion_elements(*lan)
        );
    }
    write_link_labels(&mut svg, network, map, overlay);
    for Chip { at: [x, y], content } in &map.chips {
        // A chip shows either one node (`Ok`) or a group of nodes (`Err`).
        let name = match content {
            Ok(index) => network.node_names().nth(*index).unwrap_or_default(),
            Err(group_label) => group_label,
        };
        let [width, height] = CHIP_SIZE;
        let _ = write!(
            svg,
            "<g><title>{}</title><rect class=\"card\" x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" \
             rx=\"12\"/><text x=\"{}\" y=\"{}\" text-anchor=\"middle\">{}</text></g>",
            escape_xml(name),
            x + width / 2,
            y + 16,
            escape_xml(&truncate_to_width(name, width - 4)),
        );
    }
    for index in 0..network.servers.len() {
        write_server_card(&mut svg, network, map, index, overlay);
    }
    svg
}

/// Writes the names of the telephone network, the LANs and the bridges.
fn write_link_labels(
    svg: &mut String,
    network: &Topology<'_>,
    map: &MapLayout,
    overlay: &Animator<'_>,
) {
    let [x, y] = map.pstn_line.1;
    let _ = write!(svg, "<text x=\"{x}\" y=\"{}\" text-anchor=\"end\">PSTN</text>", y - 8);
    for (row, (lan, [x, y], [end_x, _])) in map.lan_segments.iter().enumerate() {
        let continues_below = map.lan_segments.get(row + 1).is_some_and(|(next, ..)| next == lan);
        if !continues_below {
            let _ = write!(
                svg,
                "<text x=\"{}\" y=\"{}\">{}{}</text>",
                x + WIRE_OFFSET + 6,
                y + 18,
                escape_xml(&truncate_to_width(network.lans[*lan], end_x - x - 90)),
                overlay.link_status(*lan)
            );
        }
    }
    for (index, position) in map.bridge_labels.iter().enumerate() {
        let Some(([x, y], anchor)) = position else { continue };
        let _ = write!(
            svg,
            "<text x=\"{x}\" y=\"{y}\" text-anchor=\"{anchor}\">{}{}</text>",
            escape_xml(&truncate_to_width(network.bridges[index].0, 76)),
            overlay.link_status(network.lans.len() + index)
        );
    }
}

/// Writes the card of the server at `index`, with bars for its lines and its disk.
fn write_server_card(
    svg: &mut String,
    network: &Topology<'_>,
    map: &MapLayout,
    index: usize,
    overlay: &Animator<'_>,
) {
    let server = &network.servers[index];
    let [x, y] = map.cards[index];
    let [width, height] = map.card_size;
    let _ = write!(
        svg,
        "<g class=\"server\"><title>{0}</title><rect class=\"card\" x=\"{x}\" y=\"{y}\" width=\"{width}\" \
         height=\"{height}\" rx=\"6\"/><text class=\"b\" x=\"{1}\" y=\"{2}\">{3}</text>",
        escape_xml(&server.name),
        x + 8,
        y + if map.is_compact { 14 } else { 18 },
        escape_xml(&truncate_to_width(&server.name, width - if map.is_compact { 26 } else { 16 })),
    );
    let status_at = if map.is_compact { [x + width - 16, y + 14] } else { [x + 8, y + 34] };
    svg.push_str(&overlay.server_status(index, status_at));
    let (left, bar_height) = if map.is_compact { (x + 8, 7) } else { (x + 60, 11) };
    let full_width = x + width - 8 - left;
    let usage_threshold = server.disk.saturating_sub(server.low_water);
    let threshold_offset =
        f64::from(full_width) * usage_threshold as f64 / server.disk.max(1) as f64;
    for (is_disk, name, y_offset) in [(false, "lines", 43), (true, "disk", 62)] {
        let top = y + if map.is_compact { 20 + 10 * i32::from(is_disk) } else { y_offset };
        if !map.is_compact {
            let _ =
                write!(svg, "<text class=\"s\" x=\"{}\" y=\"{}\">{name}</text>", x + 8, top + 10);
        }
        let class = if is_disk { "stored f rest" } else { "busy f work" };
        let (bar_width, animation) = overlay.usage_bar(index, is_disk, full_width);
        let _ = write!(
            svg,
            "<rect class=\"lane\" x=\"{left}\" y=\"{top}\" width=\"{full_width}\" height=\"{bar_height}\"/>\
             <rect class=\"{class}\" x=\"{left}\" y=\"{top}\" width=\"{bar_width}\" height=\"{bar_height}\" \
             data-full=\"{full_width}\">{animation}</rect>"
        );
        // On the disk bar, a tick marks the low-space threshold. On the bar for lines, ticks
        // separate the individual lines if there are at most 12.
        let ticks: Vec<i32> = match (is_disk, server.lines) {
            (true, _) => vec![threshold_offset as i32],
            (false, lines @ 2..=12) => {
                (1..lines as i32).map(|line| full_width * line / lines as i32).collect()
            }
            _ => Vec::new(),
        };
        for tick in ticks {
            let class = if is_disk { "l ink" } else { "l rest" };
            let at = left + tick;
            let _ = write!(svg, "<path class=\"{class}\" d=\"M{at} {top}V{}\"/>", top + bar_height);
        }
    }
    svg.push_str("</g>");
}

/// Shortens `name` to fit into `width` pixels, assuming 7 pixels per character.
fn truncate_to_width(name: &str, width: i32) -> String {
    abbreviate(name, (width / 7).max(1) as usize)
}
