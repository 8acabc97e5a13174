//! Converts figures from SVG to other formats. Requires the feature `pictures`.

use clap::ValueEnum;

use crate::cli::exit::{Exit, Failure};

/// A format that papers and slides take.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum Format {
    /// Vector graphics, for LaTeX
    Pdf,
    /// Raster image at 300 dpi
    Png,
}

impl Format {
    /// Returns the file name extension.
    pub(super) const fn extension(self) -> &'static str {
        match self {
            Self::Pdf => "pdf",
            Self::Png => "png",
        }
    }

    /// Fails with installation instructions if this build cannot write the format.
    #[cfg_attr(
        feature = "pictures",
        expect(clippy::unused_self, reason = "`self` is used without this feature")
    )]
    pub(super) fn check_supported(self) -> Result<(), Failure> {
        #[cfg(not(feature = "pictures"))]
        return Err(Failure::new(
            Exit::Usage,
            format_args!(
                "--figure-format {}: this faxsim writes figures as SVG only; install it with the \
                 feature `pictures`: cargo install --features pictures ...",
                self.extension()
            ),
        ));
        #[cfg(feature = "pictures")]
        Ok(())
    }

    /// Always fails, because this build lacks the feature `pictures`.
    #[cfg(not(feature = "pictures"))]
    pub(super) fn convert(self, _: &str) -> Result<Vec<u8>, Failure> {
        self.check_supported().map(|()| Vec::new())
    }

    /// Converts `svg` to this format.
    #[cfg(feature = "pictures")]
    pub(super) fn convert(self, svg: &str) -> Result<Vec<u8>, Failure> {
        let converted = converted::from(svg, self);
        converted.map_err(|trouble| {
            Failure::new(Exit::Unwritable, format_args!("cannot write a figure: {trouble}"))
        })
    }
}

#[cfg(feature = "pictures")]
mod converted {
    use resvg::{tiny_skia, usvg};
    use svg2pdf::{ConversionOptions, PageOptions};

    use super::Format;

    /// SVG user units per inch.
    const UNITS_AN_INCH: f32 = 96.0;
    const DOTS_AN_INCH: f32 = 300.0;

    pub(super) fn from(svg: &str, format: Format) -> Result<Vec<u8>, String> {
        let mut options = usvg::Options::default();
        let fonts = options.fontdb_mut();
        fonts.load_system_fonts();
        // `sans-serif` may name a font that is not installed; fall back to any installed font.
        let family = usvg::fontdb::Family::SansSerif;
        if fonts.query(&usvg::fontdb::Query { families: &[family], ..Default::default() }).is_none()
        {
            let any = fonts.faces().next().and_then(|face| face.families.first());
            let (any, _) = any.cloned().ok_or("there are no fonts on this machine")?;
            fonts.set_sans_serif_family(any);
        }
        let tree = usvg::Tree::from_str(svg, &options).map_err(|trouble| trouble.to_string())?;
        match format {
            Format::Pdf => {
                let page = PageOptions { dpi: UNITS_AN_INCH };
                svg2pdf::to_pdf(&tree, ConversionOptions::default(), page)
                    .map_err(|trouble| trouble.to_string())
            }
            Format::Png => {
                let scale = DOTS_AN_INCH / UNITS_AN_INCH;
                let size = tree.size().to_int_size().scale_by(scale).ok_or("it is too large")?;
                let mut dots =
                    tiny_skia::Pixmap::new(size.width(), size.height()).ok_or("it is too large")?;
                dots.fill(tiny_skia::Color::WHITE);
                let transform = tiny_skia::Transform::from_scale(scale, scale);
                resvg::render(&tree, transform, &mut dots.as_mut());
                dots.encode_png().map_err(|trouble| trouble.to_string())
            }
        }
    }
}
