//! PBM files, of Netpbm: a header in words, then pels as digits (P1) or packed (P4). A file may have several images.

use super::bitmap::Bitmap;
use super::error::Error;
use super::fitting::fitted;
use super::page::Page;

pub(super) fn read(octets: &[u8]) -> Result<Vec<Page>, Error> {
    let mut reader = Reader { octets, at: 0 };
    let mut pages = Vec::new();
    loop {
        let number = pages.len() + 1;
        let bitmap = reader.image(number)?;
        pages.push(fitted(bitmap, None).ok_or(Error::Large(number))?);
        reader.skip_blanks();
        if reader.at == octets.len() {
            return Ok(pages);
        }
    }
}

struct Reader<'a> {
    octets: &'a [u8],
    at: usize,
}

impl Reader<'_> {
    fn image(&mut self, number: usize) -> Result<Bitmap, Error> {
        let is_packed = match self.octets[self.at..] {
            [b'P', b'4', ..] => true,
            [b'P', b'1', ..] => false,
            _ => return Err(Error::Damaged(number, None)),
        };
        self.at += 2;
        let (Some(width), Some(height)) = (self.number(), self.number()) else {
            return Err(Error::Damaged(number, None));
        };
        if width == 0 || height == 0 {
            return Err(Error::Damaged(number, None));
        }
        if !Bitmap::may_be(width, height) {
            return Err(Error::Large(number));
        }
        let mut bitmap = Bitmap::new(width);
        if is_packed {
            // One blank ends the header.
            self.at += 1;
        }
        for line in 1..=height {
            let row = if is_packed { self.packed(&bitmap) } else { self.digits(width) };
            bitmap.push(&row.ok_or(Error::Short(number, Some(line)))?);
        }
        Ok(bitmap)
    }

    fn packed(&mut self, bitmap: &Bitmap) -> Option<Vec<u8>> {
        let row = self.octets.get(self.at..)?.get(..bitmap.row_octets())?;
        self.at += row.len();
        Some(row.to_vec())
    }

    /// A row of digits, with blanks between them or without.
    fn digits(&mut self, width: u32) -> Option<Vec<u8>> {
        let mut row = vec![0; width.div_ceil(8) as usize];
        for at in 0..width as usize {
            self.skip_blanks();
            let digit = self.octets.get(self.at).filter(|it| matches!(it, b'0' | b'1'))?;
            row[at / 8] |= (digit - b'0') << (7 - at % 8);
            self.at += 1;
        }
        Some(row)
    }

    fn number(&mut self) -> Option<u32> {
        self.skip_blanks();
        let digits = self.octets[self.at..].iter().take_while(|it| it.is_ascii_digit()).count();
        let text = str::from_utf8(&self.octets[self.at..][..digits]).ok()?;
        self.at += digits;
        text.parse().ok()
    }

    /// Skips blanks, and comments up to the end of their line.
    fn skip_blanks(&mut self) {
        while let Some(octet) = self.octets.get(self.at) {
            match octet {
                b'#' => {
                    let rest = &self.octets[self.at..];
                    self.at += rest.iter().position(|&it| it == b'\n').unwrap_or(rest.len());
                }
                _ if octet.is_ascii_whitespace() => self.at += 1,
                _ => return,
            }
        }
    }
}
