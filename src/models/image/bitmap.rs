//! A black-and-white image in memory, stored as rows of packed pixels.

use std::iter;
use std::ops::Range;

/// The maximum image size in pixels: almost twice an A3 page at 1,200 dpi.
pub(super) const MAX_PIXELS: u64 = 1 << 29;

/// The maximum width and height in pixels: 8.5 m of paper at fine resolution.
pub(super) const MAX_SIDE: u32 = 65_535;

/// A black-and-white image. Each row starts on a byte boundary, the most significant bit is the
/// leftmost pixel, and 1 is black.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Bitmap {
    width: u32,
    /// Unused bits at the end of a row are 0.
    pixels: Vec<u8>,
}

impl Bitmap {
    /// Creates an image with no rows. `width` must be at least 1.
    pub(super) fn new(width: u32) -> Self {
        assert!(width > 0, "the width must be positive");
        Self { width, pixels: Vec::new() }
    }

    /// Creates a white image.
    pub(super) fn white(width: u32, height: u32) -> Self {
        let mut bitmap = Self::new(width);
        bitmap.pixels = vec![0; bitmap.row_len() * height as usize];
        bitmap
    }

    pub(super) const fn is_valid_size(width: u32, height: u32) -> bool {
        let pixels = width as u64 * height as u64;
        0 < pixels && pixels <= MAX_PIXELS && width <= MAX_SIDE && height <= MAX_SIDE
    }

    /// Returns the width in pixels.
    pub(crate) const fn width(&self) -> u32 {
        self.width
    }

    /// Returns the number of rows.
    pub(crate) const fn height(&self) -> u32 {
        (self.pixels.len() / self.row_len()) as u32
    }

    /// Returns the rows from top to bottom.
    pub(crate) fn rows(&self) -> impl ExactSizeIterator<Item = &[u8]> {
        self.pixels.chunks_exact(self.row_len())
    }

    /// Returns the packed pixel data.
    pub(crate) fn bytes(&self) -> &[u8] {
        &self.pixels
    }

    /// Returns the length of a row in bytes.
    pub(super) const fn row_len(&self) -> usize {
        self.width.div_ceil(8) as usize
    }

    /// Returns the row with the given 0-based index.
    pub(super) fn row(&self, row: u32) -> &[u8] {
        let len = self.row_len();
        &self.pixels[row as usize * len..][..len]
    }

    fn row_mut(&mut self, row: u32) -> &mut [u8] {
        let len = self.row_len();
        &mut self.pixels[row as usize * len..][..len]
    }

    /// Keeps only the first `height` rows.
    pub(super) fn truncate(&mut self, height: u32) {
        self.pixels.truncate(height as usize * self.row_len());
    }

    /// Appends a row, clearing any bits past the last pixel.
    pub(super) fn push_row(&mut self, row: &[u8]) {
        self.pixels.extend_from_slice(&row[..self.row_len()]);
        let unused = self.row_len() as u32 * 8 - self.width;
        *self.pixels.last_mut().expect("a row is not empty") &= 0xFF << unused;
    }

    /// Appends a row given by the positions at which its colour changes (see [`colour_changes`]).
    pub(super) fn push_changes(&mut self, changes: &[u32]) {
        let start = self.pixels.len();
        self.pixels.resize(start + self.row_len(), 0);
        for black_run in changes.chunks(2) {
            let end = black_run.get(1).copied().unwrap_or(self.width);
            fill_black(&mut self.pixels[start..], black_run[0], end);
        }
    }

    /// Returns a copy with black and white swapped.
    pub(super) fn inverted(&self) -> Self {
        let mut inverted = Self::new(self.width);
        for row in self.rows() {
            inverted.push_row(&row.iter().map(|pixels| !pixels).collect::<Vec<_>>());
        }
        inverted
    }

    /// Draws the black pixels of `part` with its top left corner at `left` and `top`. Columns past
    /// the right edge are dropped; all rows must fit.
    pub(super) fn draw(&mut self, part: &Self, left: u32, top: u32) {
        let width = self.width;
        for (index, row) in (top..).zip(part.rows()) {
            let target = self.row_mut(index);
            for Range { start, end } in black_runs(row, part.width) {
                fill_black(target, (left + start).min(width), (left + end).min(width));
            }
        }
    }

    /// Returns a copy with left and right swapped.
    pub(super) fn mirrored(&self) -> Self {
        let mut mirrored = Self::white(self.width, self.height());
        for (index, row) in (0..).zip(self.rows()) {
            for Range { start, end } in black_runs(row, self.width) {
                fill_black(mirrored.row_mut(index), self.width - end, self.width - start);
            }
        }
        mirrored
    }

    /// Returns a copy with top and bottom swapped.
    pub(super) fn flipped(&self) -> Self {
        let rows: Vec<_> = self.pixels.rchunks_exact(self.row_len()).collect();
        Self { width: self.width, pixels: rows.concat() }
    }

    /// Returns a copy with rows and columns swapped. The image must have at least one row.
    pub(super) fn transposed(&self) -> Self {
        let mut transposed = Self::white(self.height(), self.width);
        for (index, row) in self.rows().enumerate() {
            for column in black_runs(row, self.width).flatten() {
                transposed.row_mut(column)[index / 8] |= 0x80 >> (index % 8);
            }
        }
        transposed
    }
}

fn black_runs(row: &[u8], width: u32) -> impl Iterator<Item = Range<u32>> {
    let mut changes = colour_changes(row, width).into_iter();
    iter::from_fn(move || Some(changes.next()?..changes.next().unwrap_or(width)))
}

/// Returns the positions at which the colour of `row` changes. The colour before the first pixel
/// counts as white, so the first change is to black, the second to white, and so on.
pub(super) fn colour_changes(row: &[u8], width: u32) -> Vec<u32> {
    let mut changes = Vec::new();
    let mut is_black = false;
    for (byte_index, &pixels) in (0..).zip(row) {
        // The bits of the remaining pixels that differ from the current colour.
        let mut differing = if is_black { !pixels } else { pixels };
        while differing != 0 {
            let bit_index = differing.leading_zeros();
            changes.push(byte_index * 8 + bit_index);
            is_black = !is_black;
            differing = !differing & (0xFF >> bit_index);
        }
    }
    // The padding after the last pixel is white, which is not a real change.
    if changes.last() == Some(&width) {
        changes.pop();
    }
    changes
}

/// Sets the pixels `start..end` of `row` to black.
pub(super) fn fill_black(row: &mut [u8], start: u32, end: u32) {
    let first = (start / 8) as usize;
    let last = (end / 8) as usize;
    let first_mask = 0xFF_u8 >> (start % 8);
    let last_mask = !(0xFF_u8 >> (end % 8));
    if first == last {
        if let Some(byte) = row.get_mut(first) {
            *byte |= first_mask & last_mask;
        }
        return;
    }
    row[first] |= first_mask;
    row[first + 1..last].fill(0xFF);
    if last_mask != 0 {
        row[last] |= last_mask;
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn row_round_trips_through_colour_changes(
            pixels in prop::collection::vec(any::<bool>(), 1..70),
        ) {
            let width = pixels.len() as u32;
            let mut row = vec![0; pixels.len().div_ceil(8)];
            for (at, _) in (0..).zip(&pixels).filter(|(_, is_black)| **is_black) {
                fill_black(&mut row, at, at + 1);
            }
            let changes = colour_changes(&row, width);
            for (at, &is_black) in (0..).zip(&pixels) {
                prop_assert_eq!(changes.iter().filter(|&&it| it <= at).count() % 2 == 1, is_black);
            }
            let mut bitmap = Bitmap::new(width);
            bitmap.push_changes(&changes);
            prop_assert_eq!(bitmap.row(0), &row[..]);
            prop_assert_eq!(bitmap.inverted().inverted(), bitmap);
        }
    }
}
