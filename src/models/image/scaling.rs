//! Scales images to fax pages, as fax servers do before sending them.

use super::bitmap::{Bitmap, fill_black};
use super::page::{PageImage, WIDTH};
use crate::models::network::page::Resolution;

/// Horizontal and vertical pixel density, in hundredths of a pixel per inch. Neither is 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PixelDensity {
    pub(super) horizontal: u64,
    pub(super) vertical: u64,
}

/// The lowest vertical density that counts as fine resolution. libtiff uses the same threshold
/// (`Fax3PreEncode`).
const MIN_FINE_DENSITY: u64 = 15_000;

/// Converts an image to a fax page, or returns `None` if the page would be too long. An image that
/// already has a fax machine's width and density is used unchanged. Any other is resampled so that
/// it keeps its physical size, or shrunk if it is wider than the paper.
///
/// If the density is unknown, an image of page width is used unchanged. As in HylaFAX
/// (`tiffcheck`), it has standard resolution if it has fewer than 1,450 lines. Any other image of
/// unknown density is assumed to have square pixels and is scaled to the full width.
pub(super) fn fit_to_page(bitmap: Bitmap, density: Option<PixelDensity>) -> Option<PageImage> {
    let is_standard = match density {
        Some(density) => density.vertical < MIN_FINE_DENSITY,
        None => bitmap.width() == WIDTH && bitmap.height() < 1_450,
    };
    let resolution = if is_standard { Resolution::Standard } else { Resolution::Fine };
    let (horizontal, vertical) = resolution.pels_per_100_inches();
    // Allow 5 % tolerance, because many programs write 200 dpi for the nominal 203.2 dpi.
    let is_near = |source: u64, nominal: u64| source.abs_diff(nominal) * 20 <= nominal;
    let has_fax_density = density.is_none_or(|source| {
        is_near(source.horizontal, horizontal) && is_near(source.vertical, vertical)
    });
    if bitmap.width() == WIDTH && has_fax_density {
        return Some(PageImage::new(bitmap, resolution));
    }
    let scale = |pixels: u32, page_density: u64, source_density: u64| {
        (u128::from(pixels) * u128::from(page_density) + u128::from(source_density) / 2)
            / u128::from(source_density)
    };
    // If the density is unknown, any equal values will do, because the image is then scaled to the
    // full width below.
    let source = density.unwrap_or(PixelDensity { horizontal: 1, vertical: 1 });
    let mut width = scale(bitmap.width(), horizontal, source.horizontal).max(1);
    let mut height = scale(bitmap.height(), vertical, source.vertical);
    if width > WIDTH.into() || density.is_none() {
        height = height * u128::from(WIDTH) / width;
        width = WIDTH.into();
    }
    let height =
        u32::try_from(height.max(1)).ok().filter(|&it| Bitmap::is_valid_size(WIDTH, it))?;
    Some(PageImage::new(resample(&bitmap, width as u32, height), resolution))
}

/// Scales `bitmap` to `width` by `height` pixels and aligns it with the left edge of a page. Uses
/// nearest-neighbour sampling, as Ghostscript does for HylaFAX (`tiff2fax`).
fn resample(bitmap: &Bitmap, width: u32, height: u32) -> Bitmap {
    // Returns the source pixel that lies under the centre of output pixel `at`.
    let source_index = |at: u32, output_size: u32, source_size: u32| {
        ((2 * u64::from(at) + 1) * u64::from(source_size) / (2 * u64::from(output_size))) as u32
    };
    let source_columns: Vec<_> =
        (0..width).map(|at| source_index(at, width, bitmap.width())).collect();
    let mut output = Bitmap::new(WIDTH);
    let mut pixels = Vec::new();
    let mut previous_row = None;
    for row in 0..height {
        let source_row = source_index(row, height, bitmap.height());
        if previous_row.replace(source_row) == Some(source_row) {
            output.push_row(&pixels);
            continue;
        }
        let source_pixels = bitmap.row(source_row);
        pixels = vec![0; output.row_len()];
        for (at, &column) in (0..).zip(&source_columns) {
            if source_pixels[column as usize / 8] & 0x80 >> (column % 8) != 0 {
                fill_black(&mut pixels, at, at + 1);
            }
        }
        output.push_row(&pixels);
    }
    output
}

impl PageImage {
    /// Converts the page to `resolution`. From fine to standard, each pair of lines is merged into
    /// one that is black wherever either is. The spandsp fax library does the same for a machine
    /// that supports only standard resolution. From standard to fine, each line is repeated.
    #[must_use]
    pub(crate) fn with_resolution(self, resolution: Resolution) -> Self {
        let mut bitmap = Bitmap::new(WIDTH);
        match (self.resolution, resolution) {
            (Resolution::Fine, Resolution::Standard) => {
                for row in 0..self.bitmap.height().div_ceil(2) {
                    let below = self.bitmap.row((2 * row + 1).min(self.bitmap.height() - 1));
                    let merged = self
                        .bitmap
                        .row(2 * row)
                        .iter()
                        .zip(below)
                        .map(|(upper, lower)| upper | lower);
                    bitmap.push_row(&merged.collect::<Vec<_>>());
                }
            }
            (Resolution::Standard, Resolution::Fine) => {
                for row in self.bitmap.rows() {
                    bitmap.push_row(row);
                    bitmap.push_row(row);
                }
            }
            _ => return self,
        }
        Self::new(bitmap, resolution)
    }
}
