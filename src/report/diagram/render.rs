//! Draws a laid-out diagram as SVG. The abbreviated CSS classes are explained in `chart::svg`.

use maud::{Html, html};

use super::Mark;
use super::cards::TextStyle;
use super::groups::Groups;
use super::layout::{Card, Dimensions, Layout, Rectangle};
use super::wiring::{Kind, Relation};
use crate::report::chart::svg::{LegendEntry, SvgChart};
use crate::report::format;

const ALT_TEXT: &str = "Diagram of the site";

/// The longest title that fits above the wide diagram.
const TITLE_CHARACTERS: usize = 76;

/// Returns the CSS class of the wires that start at an element of this `kind`.
const fn wire_class(kind: Kind) -> &'static str {
    match kind {
        Kind::Trunk | Kind::Pstn => "pstn",
        Kind::Balancer => "route",
        _ => "lan",
    }
}

/// Explains the kinds of line that the diagram has.
pub(super) fn legend(groups: &Groups<'_>) -> Vec<LegendEntry> {
    let line = |kind, label| {
        LegendEntry::new(html! { path class=(wire_class(kind)) d="M0 4.5h14" {} }, label)
    };
    let has = |kind| groups.of_kind(kind).next().is_some();
    let mut entries = vec![line(Kind::Lan, "LAN")];
    entries.extend((has(Kind::Trunk) || has(Kind::Pstn)).then(|| line(Kind::Trunk, "phone calls")));
    entries.extend(has(Kind::Balancer).then(|| line(Kind::Balancer, "routing of incoming calls")));
    let frame = html! { rect.domain x=".5" y=".5" width="13" height="8" {} };
    entries.extend(has(Kind::Domain).then(|| LegendEntry::new(frame, "parts that fail together")));
    entries
}

pub(super) fn chart(layout: &Layout<'_>, title: &str, legend: &[LegendEntry]) -> SvgChart {
    let Layout { groups, dimensions, cards, framed, size } = layout;
    let wires = groups.links.iter().filter(|(_, relation, _)| *relation == Relation::Wire);
    let body = html! { g.site font-size=(dimensions.font_size) {
        @for &domain in framed { (frame(&cards[domain], *dimensions)) }
        @for &(from, _, to) in wires { (wire(layout, from, to)) }
        @for (group, card) in cards.iter().enumerate().filter(|(group, _)| !framed.contains(group)) {
            (boxed(card, groups.all[group].kind, *dimensions))
        }
    } };
    let heading = format::abbreviate(title, TITLE_CHARACTERS);
    SvgChart {
        alt_text: format!("{ALT_TEXT}: {heading}"),
        title: heading,
        legend: legend.to_vec(),
        width: Some(size[0]),
        height: size[1],
        body,
        values: Vec::new(),
    }
}

fn rectangle(class: &str, area: Rectangle, style: Option<String>) -> Html {
    let Rectangle { left, top, right, bottom } = area;
    html! { rect class=(class) x=(left) y=(top) width=(right - left) height=(bottom - top) rx="4" style=[style] {} }
}

fn wire(layout: &Layout<'_>, from: usize, to: usize) -> Html {
    let kind = layout.groups.all[from].kind;
    let start = layout.cards[from].area;
    let end = layout.cards[to].area;
    let path = if start.left == end.left {
        let (upper, lower) = if start.top < end.top { (start, end) } else { (end, start) };
        // The titles of frames are on the left.
        format!("M{} {}V{}", start.right - 12, upper.bottom, lower.top)
    } else {
        let (x1, x2) =
            if start.left < end.left { (start.right, end.left) } else { (start.left, end.right) };
        let y1 = start.top.midpoint(start.bottom);
        // Straight if possible, and else to the nearest end of the other box.
        let y2 = y1.clamp(end.top + 8, end.bottom - 8);
        let middle = x1.midpoint(x2);
        format!("M{x1} {y1}C{middle} {y1} {middle} {y2} {x2} {y2}")
    };
    html! { path class=(wire_class(kind)) d=(path) {} }
}

fn frame(card: &Card, dimensions: Dimensions) -> Html {
    let strip = Rectangle { bottom: card.area.top + dimensions.strip_height(), ..card.area };
    html! { g {
        (rectangle("domain", card.area, None))
        @for (mark, _) in &card.marks { (mark_row(mark, strip, dimensions)) }
        @for (_, name) in &card.lines { text.b x=(strip.left + dimensions.padding) y=(strip.bottom - 6) { (name) } }
    } }
}

fn boxed(card: &Card, kind: Kind, dimensions: Dimensions) -> Html {
    let class = match kind {
        Kind::Lan | Kind::Bridge => "card network",
        Kind::Server | Kind::Queue => "card server",
        Kind::Trunk | Kind::Pstn => "card phone",
        Kind::Balancer => "card balancer",
        Kind::Domain => "domain",
        Kind::Client => "card",
    };
    let mut strips = Vec::new();
    let mut bottom = card.area.bottom;
    for (mark, height) in card.marks.iter().rev() {
        strips.insert(0, (mark, Rectangle { top: bottom - height, bottom, ..card.area }));
        bottom -= height;
    }
    let line_height = dimensions.line_height();
    let text_top = (card.area.top + bottom - card.lines.len() as i32 * line_height) / 2;
    html! { g {
        (rectangle(class, card.area, None))
        @for (number, (style, line)) in (1..).zip(&card.lines) {
            @let class = match style { TextStyle::Name => "b", TextStyle::Detail => "detail", TextStyle::Warning => "closing" };
            text class=(class) x=(card.area.left + dimensions.padding) y=(text_top + number * line_height - 4) { (line) }
        }
        @for (mark, strip) in strips {
            line.g x1=(strip.left) x2=(strip.right) y1=(strip.top) y2=(strip.top) {}
            (mark_row(mark, strip, dimensions))
        }
    } }
}

fn mark_row(mark: &Mark, area: Rectangle, dimensions: Dimensions) -> Html {
    html! { g {
        @if let Some(tooltip) = &mark.tooltip { title { (tooltip) } }
        @match mark.shade {
            Some((class, opacity)) => (rectangle(&format!("f {class}"), area, Some(format!("fill-opacity:{opacity:.2}")))),
            None => (rectangle("hit", area, None)),
        }
        @if mark.is_outlined { (rectangle("l ink", area, Some("stroke-width:2".to_owned()))) }
        @if !mark.label.is_empty() {
            text x=(area.left + dimensions.padding) y=(area.top + dimensions.strip_height() - 6) { (mark.label) }
        }
        text.e x=(area.right - dimensions.padding) y=(area.bottom - 6) { (mark.figure) }
    } }
}
