//! Responsive SVG charts, which fill the available width while their text keeps its size. Each
//! chart can be embedded in a page or saved as a standalone file.
//!
//! Horizontal positions are fractions of the chart's width. Colours are CSS classes, explained to
//! the reader by [`LegendEntry`] items. The other classes are abbreviated:
//!
//! - `p`: the root element of a chart.
//! - `f`, `l`: a shape that is filled, or drawn as a line, in its colour class.
//! - `paper`, `seam`: a fill or an outline in the colour of the background.
//! - `g`, `lane`, `out`: a grid line, the background of a row, a hatched outage.
//! - `s`, `b`: small or bold text.
//! - `m`, `e`: text anchored at its middle or its end.
//! - `w`: shown only in wide charts.

use std::sync::LazyLock;

use maud::{Html, ToHtml, html};

use super::palette;
use super::size::Size;
use crate::report::format;
use crate::report::model::PlottedValue;

const CSS: &str = include_str!("svg.css");

/// The style sheet for the charts of a page.
pub(crate) static STYLE: LazyLock<String> = LazyLock::new(|| palette::css_variables() + CSS);
/// The style sheet that a standalone file embeds.
static FILE_STYLE: LazyLock<String> = LazyLock::new(|| palette::with_literal_colours(CSS));

/// The hatching pattern that marks outages. Like [`STYLE`], it appears once in each page or
/// standalone file.
pub(crate) const HATCHING: &str = "<pattern id=\"out\" width=\"4\" height=\"4\" patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">\
     <rect width=\"4\" height=\"4\"/><path d=\"M0 0v4\"/></pattern>";

/// Two chart widths in pixels, `[narrow, wide]`: the smallest supported width, and the width from
/// which a chart counts as wide.
const BREAKPOINTS: [f64; 2] = [300.0, 600.0];

/// The width of a chart in a standalone file for the screen, in pixels.
const FILE_WIDTH: i32 = 960;

/// The margin of a standalone file, in pixels.
const FILE_MARGIN: i32 = 10;

/// A chart with its title, legend and values.
#[derive(Clone, Debug)]
pub(crate) struct SvgChart {
    /// The title shown in the standalone file.
    pub(crate) title: String,
    /// The text alternative, for screen readers.
    pub(crate) alt_text: String,
    pub(crate) legend: Vec<LegendEntry>,
    /// Present if the chart has absolute coordinates, and scales as a whole. Otherwise its horizontal
    /// positions are fractions of any width.
    pub(crate) width: Option<i32>,
    /// The height in pixels.
    pub(crate) height: i32,
    /// The SVG elements of the chart itself.
    pub(crate) body: Html,
    pub(crate) values: Vec<PlottedValue>,
}

/// A colour or symbol in a legend, with its label.
#[derive(Clone, Debug)]
pub(crate) struct LegendEntry {
    symbol: Html,
    label: String,
}

impl LegendEntry {
    /// A filled rectangle with the CSS class `colour`.
    pub(crate) fn swatch(colour: &str, label: &str) -> Self {
        Self::new(html! { rect.f.(colour) width="14" height="9" {} }, label)
    }

    /// A hatched rectangle, which marks an outage.
    pub(crate) fn hatched(label: &str) -> Self {
        Self::new(html! { rect.out x=".5" y=".5" width="13" height="8" {} }, label)
    }

    /// A cross, which marks a failed fax or a caller who gave up.
    pub(crate) fn cross(label: &str) -> Self {
        Self::centred(&Html::from_already_escaped_const(CROSS), label)
    }

    /// Short vertical marks, which stand for instantaneous events.
    pub(crate) fn ticks(label: &str) -> Self {
        Self::new(html! { path.l.bad d="M3 1v8M7 3v6M11 0v9" {} }, label)
    }

    /// Creates an entry whose `symbol` is drawn in a box of 14 by 9 pixels.
    pub(crate) fn new(symbol: Html, label: &str) -> Self {
        Self { symbol, label: label.to_owned() }
    }

    /// Creates an entry from a `symbol` drawn around the origin, moving it to the centre of the
    /// box.
    pub(crate) fn centred(symbol: &impl ToHtml, label: &str) -> Self {
        Self::new(html! { g transform="translate(7 4.5)" { (symbol) } }, label)
    }
}

const CROSS: &str = "<path class=\"l bad\" stroke-width=\"2\" d=\"M-3-3l6 6M3-3l-6 6\"/>";

/// Renders the HTML legend that a page shows above its charts.
pub(crate) fn render_legend(entries: &[LegendEntry]) -> Html {
    html! {
        @if !entries.is_empty() { ul.legend { @for LegendEntry { symbol, label } in entries {
            li { svg viewBox="0 0 14 9" aria-hidden="true" { (symbol) } (label) }
        } } }
    }
}

impl SvgChart {
    /// Renders the chart as a standalone SVG document, with its title and legend. On paper it has the
    /// width of `size`, and leaves its title to a caption.
    pub(crate) fn to_svg(&self, size: Size) -> String {
        let is_printed = size.mm_per_unit.is_some();
        let width = self.width_in(size);
        let height = self.height;
        let positions = self.legend_positions(width);
        let header_height = self.header_height(size);
        let legend_top = if is_printed { 0 } else { 30 } - header_height;
        let mut outer_size = [width, height + header_height].map(|length| length + 2 * FILE_MARGIN);
        if is_printed {
            outer_size[0] = outer_size[0].max(size.width());
        }
        let left = (width - outer_size[0]) / 2;
        let outer_view_box =
            format!("{left} {} {} {}", -header_height - 10, outer_size[0], outer_size[1]);
        let scale = if is_printed {
            (f64::from(size.width()) / f64::from(outer_size[0])).min(1.0)
        } else {
            1.0
        };
        let lengths = outer_size.map(|length| size.format_length(f64::from(length) * scale));
        let view_box = self.width.map(|width| format!("0 0 {width} {height}"));
        let document = html! {
            svg xmlns="http://www.w3.org/2000/svg" viewBox=(outer_view_box) width=(lengths[0]) height=(lengths[1]) {
                style {
                    (Html::from_already_escaped_const(FILE_STYLE.as_str()))
                    @if f64::from(width) < BREAKPOINTS[1] { ".w{display:none}" }
                }
                rect.paper x=(left) y=(-header_height - 10) width=(outer_size[0]) height=(outer_size[1]) {}
                (Html::from_already_escaped_const(HATCHING))
                svg.p width=(width) height=(height) viewBox=[view_box] role="img" {
                    title { (self.alt_text) }
                    g.head data-above=(header_height) {
                        @if !is_printed { text.b y=(16 - header_height) font-size="15" { (self.title) } }
                        @for (LegendEntry { symbol, label }, [x, y]) in self.legend.iter().zip(positions) {
                            g transform={ "translate(" (x) " " (legend_top + y) ")" } { (symbol) text x="20" y="9" { (label) } }
                        }
                    }
                    (self.body)
                }
            }
        };
        format::sanitise_xml(&document.into_string()) + "\n"
    }

    /// Returns whether its document is no higher than `size` allows.
    pub(crate) fn fits(&self, size: Size) -> bool {
        size.allows(self.height + self.header_height(size) + 2 * FILE_MARGIN)
    }

    fn width_in(&self, size: Size) -> i32 {
        let is_printed = size.mm_per_unit.is_some();
        self.width
            .unwrap_or_else(|| if is_printed { size.width() - 2 * FILE_MARGIN } else { FILE_WIDTH })
    }

    fn header_height(&self, size: Size) -> i32 {
        let title_height = if size.mm_per_unit.is_some() { 0 } else { 40 };
        title_height + self.legend_positions(self.width_in(size)).last().map_or(0, |[_, y]| y + 18)
    }

    /// Returns the position of each entry of the legend, in rows of this `width`.
    fn legend_positions(&self, width: i32) -> Vec<[i32; 2]> {
        let mut positions = Vec::new();
        let mut x = 0;
        let mut y = 0;
        for entry in &self.legend {
            let entry_width = 34 + text_width(&entry.label, 12.0) as i32;
            if x > 0 && x + entry_width > width {
                [x, y] = [0, y + 18];
            }
            positions.push([x, y]);
            x += entry_width;
        }
        positions
    }
}

/// Extracts the part of a standalone SVG `document` to embed in a page. The page already has the
/// style sheet and the hatching pattern.
pub(crate) fn inline_svg(document: &str) -> Html {
    let parts = document.split_once(HATCHING);
    let chart = parts.and_then(|(_, chart)| chart.trim_end().strip_suffix("</svg>"));
    Html::from_already_escaped(chart.unwrap_or(document).to_owned())
}

/// Estimates an upper bound on the width of `label` at font size `size`.
pub(crate) fn text_width(label: &str, size: f64) -> f64 {
    format::display_width(label) as f64 * size * 0.6
}

/// Renders `labels`, each a horizontal position and a text, in a row at height `y`. Each label is
/// centred on its position if `is_centred` is set, and starts there otherwise. A label that would
/// overflow the chart starts or ends at its position instead.
///
/// Labels never overlap at any supported chart width. A label that would overlap only in a narrow
/// chart is shown only in wide ones, and one that would overlap even there is omitted.
pub(crate) fn label_row<'a>(
    y: i32,
    is_centred: bool,
    labels: impl IntoIterator<Item = (f64, &'a str)>,
) -> Html {
    let mut out = String::new();
    // The right edge of the previous label at each breakpoint, in pixels.
    let mut occupied_until = [f64::NEG_INFINITY; 2];
    for (at, label) in labels {
        let width = text_width(label, 11.0);
        let [narrow, wide] = BREAKPOINTS;
        let fits = |left: f64, chart_width: f64| left >= 0.0 && left + width <= chart_width;
        // Returns the anchor: the fraction of the label's width that lies left of its position.
        let anchor_for = |chart_width: f64| match is_centred {
            true if fits(at * chart_width - width / 2.0, chart_width) => 0.5,
            _ if fits(at * chart_width, chart_width) => 0.0,
            _ => 1.0,
        };
        let left_edge = |chart_width: f64, anchor: f64| at * chart_width - width * anchor;
        // `breakpoint` indexes `BREAKPOINTS`: 0 is narrow, 1 is wide.
        let is_free = |anchor: f64, breakpoint: usize| {
            let left = left_edge(BREAKPOINTS[breakpoint], anchor);
            left >= occupied_until[breakpoint] + 6.0 && fits(left, BREAKPOINTS[breakpoint] + 1.0)
        };
        let narrow_anchor = anchor_for(narrow);
        let (anchor, class) = if is_free(narrow_anchor, 0) && is_free(narrow_anchor, 1) {
            occupied_until[0] = left_edge(narrow, narrow_anchor) + width;
            (narrow_anchor, "s")
        } else if is_free(anchor_for(wide), 1) {
            (anchor_for(wide), "s w")
        } else {
            continue;
        };
        occupied_until[1] = left_edge(wide, anchor) + width;
        let anchor_class = if anchor > 0.5 {
            " e"
        } else if anchor > 0.0 {
            " m"
        } else {
            ""
        };
        out += &html! { text.{ (class) (anchor_class) } x=(css_percent(at)) y=(y) { (label) } }
            .into_string();
    }
    Html::from_already_escaped(out)
}

/// Formats `fraction` as a CSS percentage.
pub(crate) fn css_percent(fraction: f64) -> String {
    let text = format!("{:.2}", fraction * 100.0);
    format!("{}%", text.trim_end_matches('0').trim_end_matches('.'))
}

/// Renders a cross at the horizontal position `at` and height `y`.
pub(crate) fn cross_at(at: f64, y: i32) -> Html {
    html! { svg x=(css_percent(at)) y=(y) overflow="visible" { (Html::from_already_escaped_const(CROSS)) } }
}

/// Wraps `content`, whose x coordinates run from 0 to `content_width`, in a nested SVG element that
/// stretches to the chart's full width.
pub(crate) fn stretch_to_width(y: i32, height: i32, content_width: usize, content: &Html) -> Html {
    let view_box = format!("0 0 {content_width} {height}");
    html! { svg y=(y) width="100%" height=(height) viewBox=(view_box) preserveAspectRatio="none" { (content) } }
}
