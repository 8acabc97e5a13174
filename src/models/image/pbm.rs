//! Reads Netpbm PBM files: a text header followed by pixels as ASCII digits (P1) or packed bits
//! (P4). A file may contain several images.

use super::MAX_PAGES;
use super::bitmap::Bitmap;
use super::error::ImageError;
use super::page::PageImage;
use super::scaling::fit_to_page;

/// Passes each page to `on_page`.
pub(super) fn read(bytes: &[u8], on_page: &mut dyn FnMut(PageImage)) -> Result<(), ImageError> {
    // Parsing is much faster than scaling and measuring, so find errors in a pass of its own.
    for_each_image(bytes, |_, _| Ok(()))?;
    for_each_image(bytes, |bitmap, page_number| {
        on_page(fit_to_page(bitmap, None).ok_or(ImageError::TooLarge(page_number))?);
        Ok(())
    })
}

/// Passes each image and its page number to `on_image`.
fn for_each_image(
    bytes: &[u8],
    mut on_image: impl FnMut(Bitmap, usize) -> Result<(), ImageError>,
) -> Result<(), ImageError> {
    let mut reader = PbmReader { bytes, position: 0 };
    for page_number in 1..=MAX_PAGES {
        on_image(reader.read_image(page_number)?, page_number)?;
        reader.skip_whitespace();
        if reader.position == bytes.len() {
            return Ok(());
        }
    }
    Err(ImageError::TooManyPages)
}

struct PbmReader<'a> {
    bytes: &'a [u8],
    position: usize,
}

impl PbmReader<'_> {
    fn read_image(&mut self, page_number: usize) -> Result<Bitmap, ImageError> {
        let is_packed = match self.bytes[self.position..] {
            [b'P', b'4', ..] => true,
            [b'P', b'1', ..] => false,
            _ => return Err(ImageError::Corrupt(page_number, None)),
        };
        self.position += 2;
        let (Some(width), Some(height)) = (self.read_number(), self.read_number()) else {
            return Err(ImageError::Corrupt(page_number, None));
        };
        if width == 0 || height == 0 {
            return Err(ImageError::Corrupt(page_number, None));
        }
        if !Bitmap::is_valid_size(width, height) {
            return Err(ImageError::TooLarge(page_number));
        }
        let mut bitmap = Bitmap::new(width);
        if is_packed {
            // A single whitespace character ends the header.
            self.position += 1;
        }
        for line in 1..=height {
            let row =
                if is_packed { self.read_packed_row(&bitmap) } else { self.read_ascii_row(width) };
            bitmap.push_row(&row.ok_or(ImageError::Truncated(page_number, Some(line)))?);
        }
        Ok(bitmap)
    }

    /// Reads a row of packed bits that is as long as the rows of `bitmap`.
    fn read_packed_row(&mut self, bitmap: &Bitmap) -> Option<Vec<u8>> {
        let row = self.bytes.get(self.position..)?.get(..bitmap.row_len())?;
        self.position += row.len();
        Some(row.to_vec())
    }

    /// Reads a row of digits, which may be separated by whitespace.
    fn read_ascii_row(&mut self, width: u32) -> Option<Vec<u8>> {
        let mut row = vec![0; width.div_ceil(8) as usize];
        for at in 0..width as usize {
            self.skip_whitespace();
            let digit = self.bytes.get(self.position).filter(|it| matches!(it, b'0' | b'1'))?;
            row[at / 8] |= (digit - b'0') << (7 - at % 8);
            self.position += 1;
        }
        Some(row)
    }

    fn read_number(&mut self) -> Option<u32> {
        self.skip_whitespace();
        let digit_count =
            self.bytes[self.position..].iter().take_while(|it| it.is_ascii_digit()).count();
        let text = str::from_utf8(&self.bytes[self.position..][..digit_count]).ok()?;
        self.position += digit_count;
        text.parse().ok()
    }

    /// Skips whitespace and `#` comments.
    fn skip_whitespace(&mut self) {
        while let Some(byte) = self.bytes.get(self.position) {
            match byte {
                b'#' => {
                    let rest = &self.bytes[self.position..];
                    self.position += rest.iter().position(|&it| it == b'\n').unwrap_or(rest.len());
                }
                _ if byte.is_ascii_whitespace() => self.position += 1,
                _ => return,
            }
        }
    }
}
