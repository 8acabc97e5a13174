//! Figures in other formats than SVG, where faxsim was built with the feature `pictures`.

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
    /// The ending of its files.
    pub(super) const fn ending(self) -> &'static str {
        match self {
            Self::Pdf => "pdf",
            Self::Png => "png",
        }
    }

    /// Says what to do where this build can't make it.
    #[cfg_attr(
        feature = "pictures",
        expect(clippy::unused_self, reason = "the other build asks it")
    )]
    pub(super) fn check(self) -> Result<(), Failure> {
        #[cfg(not(feature = "pictures"))]
        return Err(Failure::new(
            Exit::Usage,
            format_args!(
                "--figure-format {}: this faxsim writes figures as SVG only; install it with the \
                 feature `pictures`: cargo install --features pictures ...",
                self.ending()
            ),
        ));
        #[cfg(feature = "pictures")]
        Ok(())
    }

    /// A picture in this format.
    #[cfg(not(feature = "pictures"))]
    pub(super) fn convert(self, _: &str) -> Result<Vec<u8>, Failure> {
        self.check().map(|()| Vec::new())
    }

    /// A picture in this format.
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

    /// What SVG takes an inch to be.
    const UNITS_AN_INCH: f32 = 96.0;
    const DOTS_AN_INCH: f32 = 300.0;

    pub(super) fn from(svg: &str, format: Format) -> Result<Vec<u8>, String> {
        let mut options = usvg::Options::default();
        let fonts = options.fontdb_mut();
        fonts.load_system_fonts();
        // `sans-serif` may name a font that is not there: then any that is.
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
