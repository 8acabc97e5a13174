//! The colours of all charts. Figures drawn with `plotters` use the values directly. The others
//! use CSS classes named after each colour's role, such as `work` or `bad`. On a page, these refer to
//! variables. A file has literal colours, because few programs other than browsers resolve variables.
//!
//! The hues are those of Okabe and Ito (2008, Color Universal Design).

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
pub(super) const BACKGROUND: Colour =
    Colour::new("bg", 0xff_ff_ff, Some(0x12_16_1b), Some(0xff_ff_ff));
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

// Further hues for series, from Paul Tol's "muted" scheme (Colour Schemes, SRON/EPS/TN/09-002).
const INDIGO: Colour = Colour::new("indigo", 0x33_22_88, Some(0xa9_9c_f2), None);
const WINE: Colour = Colour::new("wine", 0x88_22_55, Some(0xd9_5f_8e), None);
const TEAL: Colour = Colour::new("teal", 0x44_aa_99, None, None);
const OLIVE: Colour = Colour::new("olive", 0x99_99_33, Some(0xbb_bb_55), None);
const ROSE: Colour = Colour::new("rose", 0xcc_66_77, None, None);

/// The colours of the [styles of series](super::series).
pub(in crate::report) const SERIES: [Colour; 12] = [
    DARK_GREY, ORANGE, BLUE, PURPLE, VERMILION, LIGHT_GREY, GREEN, INDIGO, WINE, TEAL, OLIVE, ROSE,
];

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

/// Returns the rules of `css` with light colours in place of its variables, and then for dark screens.
pub(super) fn with_literal_colours(css: &str) -> String {
    let mut light_rules = css.to_owned();
    let mut dark_rules = css.to_owned();
    for Colour { name, light, dark, .. } in ALL {
        let variable = format!("var(--{name})");
        light_rules = light_rules.replace(&variable, &css_hex(light));
        dark_rules = dark_rules.replace(&variable, &css_hex(dark.unwrap_or(light)));
    }
    format!("{light_rules}{DARK_SCREEN}{{{}}}", dark_rules.trim_end())
}

/// Starts the rules with which a file overrides its colours.
pub(super) const DARK_SCREEN: &str = "@media screen and (prefers-color-scheme:dark)";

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
