//! Converts figures from SVG to other formats. Requires the Cargo feature `pictures`.

use clap::ValueEnum;

use crate::cli::exit::{Exit, Failure};

/// A figure format for papers and slides.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum FigureFormat {
    /// Vector graphics, for LaTeX
    Pdf,
    /// Raster image at 300 dpi
    Png,
}

impl FigureFormat {
    /// Returns the file name extension.
    pub(in crate::cli) const fn extension(self) -> &'static str {
        match self {
            Self::Pdf => "pdf",
            Self::Png => "png",
        }
    }

    /// Fails with installation instructions if this build cannot write the format.
    pub(in crate::cli) fn check_supported(self) -> Result<(), Failure> {
        if cfg!(feature = "pictures") {
            return Ok(());
        }
        Err(Failure::new(
            Exit::Usage,
            format_args!(
                "this faxsim writes figures as SVG only, not as {}; install it with the \
                 feature `pictures`, in a clone: cargo install --locked --features pictures --path .",
                self.extension()
            ),
        ))
    }

    /// Always fails, because this build lacks the feature `pictures`.
    #[cfg(not(feature = "pictures"))]
    pub(in crate::cli) fn convert(self, _: &str) -> Result<Vec<u8>, Failure> {
        self.check_supported().map(|()| Vec::new())
    }

    /// Converts `svg` to this format.
    #[cfg(feature = "pictures")]
    pub(in crate::cli) fn convert(self, svg: &str) -> Result<Vec<u8>, Failure> {
        backend::convert_svg(svg, self).map_err(|error| {
            Failure::new(Exit::Unwritable, format_args!("cannot write a figure: {error}"))
        })
    }
}

#[cfg(feature = "pictures")]
mod backend {
    use resvg::{tiny_skia, usvg};
    use svg2pdf::{ConversionOptions, PageOptions};

    use super::FigureFormat;
    use crate::base::user_files::{PNG_DPI, SVG_UNITS_PER_INCH};

    pub(super) fn convert_svg(svg: &str, format: FigureFormat) -> Result<Vec<u8>, String> {
        let mut options = usvg::Options::default();
        let fonts = options.fontdb_mut();
        fonts.load_system_fonts();
        // `sans-serif` may name a font that is not installed; fall back to any installed font.
        let family = usvg::fontdb::Family::SansSerif;
        if fonts.query(&usvg::fontdb::Query { families: &[family], ..Default::default() }).is_none()
        {
            let fallback = fonts.faces().next().and_then(|face| face.families.first());
            let (fallback, _) = fallback.cloned().ok_or("there are no fonts on this machine")?;
            fonts.set_sans_serif_family(fallback);
        }
        let tree = usvg::Tree::from_str(svg, &options).map_err(|error| error.to_string())?;
        match format {
            FigureFormat::Pdf => {
                let page = PageOptions { dpi: SVG_UNITS_PER_INCH };
                svg2pdf::to_pdf(&tree, ConversionOptions::default(), page)
                    .map_err(|error| error.to_string())
            }
            FigureFormat::Png => {
                let scale = PNG_DPI / SVG_UNITS_PER_INCH;
                let size = tree.size().to_int_size().scale_by(scale).ok_or("it is too large")?;
                let mut pixmap =
                    tiny_skia::Pixmap::new(size.width(), size.height()).ok_or("it is too large")?;
                pixmap.fill(tiny_skia::Color::WHITE);
                let transform = tiny_skia::Transform::from_scale(scale, scale);
                resvg::render(&tree, transform, &mut pixmap.as_mut());
                pixmap.encode_png().map_err(|error| error.to_string())
            }
        }
    }
}
