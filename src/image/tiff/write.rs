//! Writes pages as TIFF-F (RFC 2306) with Group 4 compression, which viewers and fax servers open.

use super::super::page::Page;
use super::field;
use crate::network::facsimile::Coding;
use crate::network::page::Resolution;

/// The kinds of a field's values.
const SHORT: u16 = 3;
const LONG: u16 = 4;
const RATIO: u16 = 5;

/// A TIFF file with these pages.
pub(crate) fn write(pages: &[Page]) -> Vec<u8> {
    let mut file = b"II\x2A\0".to_vec();
    // Where the number stands that says where the next directory is.
    let mut link = file.len();
    file.extend([0; 4]);
    for (number, page) in (0..).zip(pages) {
        let strip = file.len() as u32;
        let coded = page.coded(Coding::Mmr);
        file.extend(&coded);
        // Directories begin at even octets.
        file.resize(file.len().next_multiple_of(2), 0);
        let directory = file.len() as u32;
        file[link..link + 4].copy_from_slice(&directory.to_le_bytes());

        // TIFF-F writes the resolutions of T.4 in whole lines to an inch.
        let down = if page.resolution() == Resolution::Fine { 196 } else { 98 };
        let bitmap = page.bitmap();
        let fields = [
            (field::SUBFILE, LONG, 2),
            (field::WIDTH, LONG, bitmap.width()),
            (field::HEIGHT, LONG, bitmap.height()),
            (field::BITS, SHORT, 1),
            (field::COMPRESSION, SHORT, 4),
            (field::PHOTOMETRIC, SHORT, 0),
            (field::FILL_ORDER, SHORT, 1),
            (field::OFFSETS, LONG, strip),
            (field::SAMPLES, SHORT, 1),
            (field::STRIP_ROWS, LONG, bitmap.height()),
            (field::LENGTHS, LONG, coded.len() as u32),
            (field::ACROSS, RATIO, 204),
            (field::DOWN, RATIO, down),
            (field::UNIT, SHORT, 2),
            // Two short numbers: this page, and how many there are.
            (field::PAGE, SHORT, number | (pages.len() as u32) << 16),
        ];
        let mut ratios = directory + 2 + fields.len() as u32 * 12 + 4;
        let mut after = Vec::new();
        file.extend((fields.len() as u16).to_le_bytes());
        for (field, kind, mut value) in fields {
            if kind == RATIO {
                after.extend([value, 1].map(u32::to_le_bytes).concat());
                value = ratios;
                ratios += 8;
            }
            file.extend(field.to_le_bytes());
            file.extend(kind.to_le_bytes());
            file.extend(if field == field::PAGE { 2_u32 } else { 1 }.to_le_bytes());
            file.extend(value.to_le_bytes());
        }
        link = file.len();
        file.extend([0; 4]);
        file.extend(after);
    }
    file
}
