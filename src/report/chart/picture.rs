//! Pictures of pages: SVG that is as wide as its place while its text keeps its size, in a page and as a file of its own.
//! Places along a picture are shares of its width. Colours are classes, whose meaning [`Sign`]s explain.

use std::sync::LazyLock;

use maud::{Markup, PreEscaped, Render, html};

use super::palette;
use crate::report::words;

/// The looks of pictures: a page has them once, a file has them in itself.
pub(crate) static STYLE: LazyLock<String> =
    LazyLock::new(|| palette::css_variables() + include_str!("picture.css"));

/// What is out of order is hatched like this: a page has it once, a file in itself.
pub(crate) const HATCHING: &str = "<pattern id=\"out\" width=\"4\" height=\"4\" patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">\
     <rect width=\"4\" height=\"4\"/><path d=\"M0 0v4\"/></pattern>";

/// The least width of a picture, and from when on it counts as wide, in pixels.
const WIDTHS: [f64; 2] = [300.0, 600.0];

/// How wide a picture is as a file.
pub(crate) const FILE: i32 = 960;

/// A picture, and what belongs to it.
#[derive(Clone, Debug)]
pub(crate) struct Picture {
    /// The name of its file, without the ending.
    pub(crate) name: String,
    /// Its title, as a file.
    pub(crate) title: String,
    /// What stands for it where it can't be seen.
    pub(crate) text: String,
    /// What its colours and marks mean.
    pub(crate) legend: Vec<Sign>,
    /// How high it is, in pixels.
    pub(crate) height: i32,
    /// What is drawn.
    pub(crate) body: Markup,
    /// The file that has its values.
    pub(crate) values: &'static str,
}

/// A colour or mark, and what it means.
#[derive(Clone, Debug)]
pub(crate) struct Sign {
    mark: Markup,
    words: String,
}

impl Sign {
    /// A face in a colour.
    pub(crate) fn face(colour: &str, words: &str) -> Self {
        Self::new(html! { rect.f.(colour) width="14" height="9" {} }, words)
    }

    /// Something that is out of order.
    pub(crate) fn broken(words: &str) -> Self {
        Self::new(html! { rect.out x=".5" y=".5" width="13" height="8" {} }, words)
    }

    /// Somebody gave up.
    pub(crate) fn cross(words: &str) -> Self {
        Self::centred(&PreEscaped(CROSS), words)
    }

    /// Something that happened at an instant.
    pub(crate) fn ticks(words: &str) -> Self {
        Self::new(html! { path.l.bad d="M3 1v8M7 3v6M11 0v9" {} }, words)
    }

    /// A mark that is drawn like this in a field of 14 by 9 pixels.
    pub(crate) fn new(mark: Markup, words: &str) -> Self {
        Self { mark, words: words.to_owned() }
    }

    /// A mark around a point, in the middle of that field.
    pub(crate) fn centred(mark: &impl Render, words: &str) -> Self {
        Self::new(html! { g transform="translate(7 4.5)" { (mark) } }, words)
    }
}

const CROSS: &str = "<path class=\"l bad\" stroke-width=\"2\" d=\"M-3-3l6 6M3-3l-6 6\"/>";

/// What stands above a page's pictures.
pub(crate) fn legend(signs: &[Sign]) -> Markup {
    html! {
        @if !signs.is_empty() { ul.legend { @for Sign { mark, words } in signs {
            li { svg viewBox="0 0 14 9" aria-hidden="true" { (mark) } (words) }
        } } }
    }
}

impl Picture {
    /// As a file.
    pub(crate) fn file(&self) -> String {
        let size = [FILE, self.height];
        alone(&self.text, &self.title, &self.legend, size, false, &self.body)
    }

    /// In a page, with links to its values and files.
    pub(crate) fn html(&self) -> Markup {
        html! { (within(&self.file())) (links(&self.name, self.values)) }
    }
}

/// A file with this picture, and above it its title and what its signs mean. Places along it are shares of its width, or units of
/// its own, which is then as wide everywhere.
pub(crate) fn alone(
    text: &str,
    title: &str,
    legend: &[Sign],
    [width, height]: [i32; 2],
    has_units: bool,
    body: &Markup,
) -> String {
    let (mut x, mut row) = (0, 0);
    let place = |sign: &Sign| {
        let room = 34 + self::width(&sign.words, 12.0) as i32;
        if x > 0 && x + room > width {
            (x, row) = (0, row + 1);
        }
        x += room;
        (x - room, row * 18)
    };
    let places: Vec<_> = legend.iter().map(place).collect();
    let above = if legend.is_empty() { 40 } else { 58 + row * 18 };
    let outer = [width + 20, height + above + 20];
    let frame = format!("-10 {} {} {}", -above - 10, outer[0], outer[1]);
    let units = has_units.then(|| format!("0 0 {width} {height}"));
    let drawn = html! {
        svg xmlns="http://www.w3.org/2000/svg" viewBox=(frame) width=(outer[0]) height=(outer[1]) {
            style { (PreEscaped(STYLE.as_str())) "svg{background:var(--bg)}" }
            (PreEscaped(HATCHING))
            svg.p width=(width) height=(height) viewBox=[units] role="img" {
                title { (text) }
                g.head data-above=(above) {
                    text.b y=(16 - above) font-size="15" { (title) }
                    @for (Sign { mark, words }, (x, y)) in legend.iter().zip(places) {
                        g transform={ "translate(" (x) " " (30 - above + y) ")" } { (mark) text x="20" y="9" { (words) } }
                    }
                }
                (body)
            }
        }
    };
    words::legal(&drawn.0) + "\n"
}

/// What of a file stands in a page, which has the looks of all pictures once.
pub(crate) fn within(file: &str) -> PreEscaped<&str> {
    let of_it = file.split_once(HATCHING);
    PreEscaped(of_it.and_then(|(_, it)| it.trim_end().strip_suffix("</svg>")).unwrap_or(file))
}

/// Links to the values of a picture, and to its files.
pub(crate) fn links(name: &str, values: &str) -> Markup {
    let file = format!("{name}.svg");
    html! { div.get { a href=(values) { "data" } a href=(file) { "SVG" } a.png href=(file) { "PNG" } } }
}

/// About how wide a text of this size is, at most.
pub(crate) fn width(words: &str, size: f64) -> f64 {
    words.chars().count() as f64 * size * 0.6
}

/// Texts on one level, each with its place: centred there, or beginning there, or ending where it would leave the picture.
/// None lies on another, however narrow the picture is: what has no room is left out, or shown in wide ones only.
pub(crate) fn along<'a>(
    y: i32,
    is_centred: bool,
    texts: impl IntoIterator<Item = (f64, &'a str)>,
) -> Markup {
    let mut out = String::new();
    let mut taken = [f64::NEG_INFINITY; 2];
    for (at, words) in texts {
        let width = width(words, 11.0);
        let [narrow, wide] = WIDTHS;
        let fits = |from: f64, picture: f64| from >= 0.0 && from + width <= picture;
        let anchor = |picture: f64| match is_centred {
            true if fits(at * picture - width / 2.0, picture) => 0.5,
            _ if fits(at * picture, picture) => 0.0,
            _ => 1.0,
        };
        let from = |picture: f64, anchor: f64| at * picture - width * anchor;
        let is_free = |anchor: f64, which: usize| {
            let from = from(WIDTHS[which], anchor);
            from >= taken[which] + 6.0 && fits(from, WIDTHS[which] + 1.0)
        };
        let everywhere = anchor(narrow);
        let (anchor, class) = if is_free(everywhere, 0) && is_free(everywhere, 1) {
            taken[0] = from(narrow, everywhere) + width;
            (everywhere, "s")
        } else if is_free(anchor(wide), 1) {
            (anchor(wide), "s w")
        } else {
            continue;
        };
        taken[1] = from(wide, anchor) + width;
        let end = if anchor > 0.5 {
            " e"
        } else if anchor > 0.0 {
            " m"
        } else {
            ""
        };
        out += &html! { text.{ (class) (end) } x=(percent(at)) y=(y) { (words) } }.0;
    }
    PreEscaped(out)
}

/// A share of the width.
pub(crate) fn percent(share: f64) -> String {
    let text = format!("{:.2}", share * 100.0);
    format!("{}%", text.trim_end_matches('0').trim_end_matches('.'))
}

/// A cross at a place.
pub(crate) fn cross(at: f64, y: i32) -> Markup {
    html! { svg x=(percent(at)) y=(y) overflow="visible" { (PreEscaped(CROSS)) } }
}

/// A part of a picture of this height, with coordinates of its own: so many from left to right.
pub(crate) fn stretched(y: i32, height: i32, units: usize, drawn: &Markup) -> Markup {
    let frame = format!("0 0 {units} {height}");
    html! { svg y=(y) width="100%" height=(height) viewBox=(frame) preserveAspectRatio="none" { (drawn) } }
}
