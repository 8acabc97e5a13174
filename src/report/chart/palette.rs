//! The colours of all charts. Figures drawn with `plotters` use the values directly. Pages,
//! sequence charts and animations use CSS variables and classes named after each colour's role,
//! such as `work` or `bad`.
//!
//! The hues are those of Okabe and Ito (2008, Color Universal Design).

use std::fmt::Write as _;

/// A colour with its value in each theme, as `0xRR_GG_BB`.
#[derive(Clone, Copy, Debug)]
pub(in crate::report) struct Colour {
    /// The name of its CSS variable, and of its class if it has one.
    pub(in crate::report) name: &'static str,
    /// The default value, for a light background.
    pub(super) light: u32,
    /// The value on a dark background, if the theme overrides it.
    pub(super) dark: Option<u32>,
    /// The value on paper, if the theme overrides it.
    print: Option<u32>,
}

impl Colour {
    const fn new(name: &'static str, light: u32, dark: Option<u32>, print: Option<u32>) -> Self {
        Self { name, light, dark, print }
    }
}

/// The background.
const BACKGROUND: Colour = Colour::new("bg", 0xff_ff_ff, Some(0x12_16_1b), Some(0xff_ff_ff));
/// Text and lines that carry data.
pub(super) const INK: Colour = Colour::new("ink", 0x1a_1d_21, Some(0xe8_ec_f0), Some(0x00_00_00));
/// Secondary text.
pub(super) const PALE: Colour = Colour::new("pale", 0x5c_65_6f, Some(0x9d_a8_b3), Some(0x44_44_44));
/// Grid lines and borders.
pub(super) const GRID: Colour = Colour::new("line", 0xd9_dd_e1, Some(0x33_3c_46), Some(0xcc_cc_cc));
/// The background of panels and of the rows in a chart.
const PANEL: Colour = Colour::new("face", 0xec_ef_f2, Some(0x22_2a_33), Some(0xe8_eb_ee));
/// Hyperlinks.
const LINK: Colour = Colour::new("link", 0x00_5a_9c, Some(0x8a_c6_f2), Some(0x00_00_00));
/// A server's own work.
const BLUE: Colour = Colour::new("work", 0x00_72_b2, Some(0x56_b4_e9), Some(0x00_72_b2));
/// Work that a server does for a peer.
const ORANGE: Colour = Colour::new("help", 0xe6_9f_00, None, None);
/// Failures and missed targets.
const VERMILION: Colour = Colour::new("bad", 0xd5_5e_00, Some(0xff_7a_2e), Some(0xd5_5e_00));
/// Success.
const GREEN: Colour = Colour::new("good", 0x00_9e_73, Some(0x2f_c4_9a), Some(0x00_9e_73));
/// Any further category.
const PURPLE: Colour = Colour::new("other", 0xcc_79_a7, Some(0xe0_a0_c3), Some(0xcc_79_a7));
/// Delays and retries.
const DARK_GREY: Colour = Colour::new("slow", 0x4a_53_5c, Some(0xc3_cc_d5), Some(0x44_4c_54));
/// Neutral values.
const LIGHT_GREY: Colour = Colour::new("rest", 0xaa_b3_bc, Some(0x5b_67_72), Some(0xa3_ac_b5));

/// All colours, in the order of the style sheet.
const ALL: [Colour; 13] = [
    BACKGROUND, INK, PALE, GRID, PANEL, LINK, BLUE, ORANGE, VERMILION, GREEN, PURPLE, DARK_GREY,
    LIGHT_GREY,
];

/// The colours of a study's policies, in this order: the baseline policy, five others, and the
/// idealised reference policy `ideal-pool`.
pub(in crate::report) const SERIES: [Colour; 7] =
    [DARK_GREY, ORANGE, BLUE, PURPLE, VERMILION, LIGHT_GREY, GREEN];

/// Returns the CSS rules that define a variable for each colour, for light screens, dark screens
/// and print.
pub(super) fn css_variables() -> String {
    let declarations = |value_in_theme: fn(&Colour) -> Option<u32>| {
        let declare = |colour: &Colour| {
            Some(format!("--{}:{}", colour.name, css_hex(value_in_theme(colour)?)))
        };
        ALL.iter().filter_map(declare).collect::<Vec<_>>().join(";")
    };
    let light = declarations(|colour| Some(colour.light));
    let dark = declarations(|colour| colour.dark);
    let print = declarations(|colour| colour.print);
    format!(
        ":root{{color-scheme:light dark;{light}}}\n\
         @media (prefers-color-scheme:dark){{:root{{{dark}}}}}\n\
         @media print{{:root{{color-scheme:light;{print}}}}}\n"
    )
}

/// Returns `svg` with the light colours in place of the variables, for converters that do not resolve those.
pub(crate) fn with_light_colours(svg: &str) -> String {
    let mut svg = svg.to_owned();
    let mut rules = String::new();
    for Colour { name, light, .. } in ALL {
        let value = css_hex(light);
        svg = svg.replace(&format!("var(--{name})"), &value);
        let _ = write!(rules, ".f.{name}{{fill:{value}}}.l.{name}{{stroke:{value}}}");
    }
    svg.replacen("</style>", &(rules + "</style>"), 1)
}

/// Formats `value` in the shortest CSS hexadecimal notation: `#fff` or `#1a1d21`.
fn css_hex(value: u32) -> String {
    let [_, channels @ ..] = value.to_be_bytes();
    if channels.iter().all(|channel| channel.is_multiple_of(0x11)) {
        let [red, green, blue] = channels.map(|channel| channel / 0x11);
        format!("#{red:x}{green:x}{blue:x}")
    } else {
        format!("#{value:06x}")
    }
}
