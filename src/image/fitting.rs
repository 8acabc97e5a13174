//! Makes pages of images, as fax servers do before they send them. Knows resolutions, never files.

use super::bitmap::{Bitmap, blacken};
use super::page::{Page, WIDTH};
use crate::network::page::Resolution;

/// How close the pels of an image are: hundredths of pels to an inch, across and down. None is 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Density {
    pub(super) across: u64,
    pub(super) down: u64,
}

/// From this density on, lines are fine; libtiff draws the line here, too (`Fax3PreEncode`).
const FINE: u64 = 15_000;

/// Makes a page of an image, or none if it would be too long: the image as it is if a facsimile could have scanned it, else
/// scaled to its true size, and down to the width of the paper.
///
/// What says no density, and has the width of a page, is of standard resolution if it has under 1,450 lines, as in HylaFAX
/// (`tiffcheck`). All else without a density fills the width, with square pels.
pub(super) fn fitted(bitmap: Bitmap, density: Option<Density>) -> Option<Page> {
    let is_standard = match density {
        Some(density) => density.down < FINE,
        None => bitmap.width() == WIDTH && bitmap.height() < 1_450,
    };
    let resolution = if is_standard { Resolution::Standard } else { Resolution::Fine };
    let (across, down) = resolution.pels_per_100_inches();
    // Many programs write 200 for 203.2.
    let is_near = |own: u64, of: u64| own.abs_diff(of) * 20 <= of;
    let is_page = density.is_none_or(|own| is_near(own.across, across) && is_near(own.down, down));
    if bitmap.width() == WIDTH && is_page {
        return Some(Page::new(bitmap, resolution));
    }
    let scaled = |pels: u32, by: u64, of: u64| {
        (u128::from(pels) * u128::from(by) + u128::from(of) / 2) / u128::from(of)
    };
    let own = density.unwrap_or(Density { across: 1, down: 1 });
    let mut width = scaled(bitmap.width(), across, own.across).max(1);
    let mut height = scaled(bitmap.height(), down, own.down);
    if width > WIDTH.into() || density.is_none() {
        height = height * u128::from(WIDTH) / width;
        width = WIDTH.into();
    }
    let height = u32::try_from(height.max(1)).ok().filter(|&it| Bitmap::may_be(WIDTH, it))?;
    Some(Page::new(sampled(&bitmap, width as u32, height), resolution))
}

/// An image of this size, at the left of a page. Each pel is the one under its centre, as Ghostscript draws images for
/// HylaFAX (`tiff2fax`).
fn sampled(bitmap: &Bitmap, width: u32, height: u32) -> Bitmap {
    let under = |at: u32, pels: u32, of: u32| {
        ((2 * u64::from(at) + 1) * u64::from(of) / (2 * u64::from(pels))) as u32
    };
    let columns: Vec<_> = (0..width).map(|at| under(at, width, bitmap.width())).collect();
    let mut sampled = Bitmap::new(WIDTH);
    let (mut pels, mut last) = (Vec::new(), None);
    for row in 0..height {
        let own = under(row, height, bitmap.height());
        if last.replace(own) == Some(own) {
            sampled.push(&pels);
            continue;
        }
        let own = bitmap.row(own);
        pels = vec![0; sampled.row_octets()];
        for (at, &column) in (0..).zip(&columns) {
            if own[column as usize / 8] & 0x80 >> (column % 8) != 0 {
                blacken(&mut pels, at, at + 1);
            }
        }
        sampled.push(&pels);
    }
    sampled
}

impl Page {
    /// The page at this resolution. Of two fine lines a standard one is made that is black wherever one of them is, as
    /// spandsp does for a facsimile that has only standard resolution; the other way round each line is there twice.
    #[must_use]
    pub(crate) fn at(self, resolution: Resolution) -> Self {
        let mut bitmap = Bitmap::new(WIDTH);
        match (self.resolution, resolution) {
            (Resolution::Fine, Resolution::Standard) => {
                for row in 0..self.bitmap.height().div_ceil(2) {
                    let below = self.bitmap.row((2 * row + 1).min(self.bitmap.height() - 1));
                    let both =
                        self.bitmap.row(2 * row).iter().zip(below).map(|(one, other)| one | other);
                    bitmap.push(&both.collect::<Vec<_>>());
                }
            }
            (Resolution::Standard, Resolution::Fine) => {
                for row in self.bitmap.rows() {
                    bitmap.push(row);
                    bitmap.push(row);
                }
            }
            _ => return self,
        }
        Self::new(bitmap, resolution)
    }
}
