//! Writes pages as TIFF-F (RFC 2306) with Group 4 compression, which image viewers and fax servers
//! can open.

use super::super::page::PageImage;
use super::tag;
use crate::models::network::facsimile::Coding;
use crate::models::network::page::Resolution;

/// TIFF field types.
const SHORT: u16 = 3;
const LONG: u16 = 4;
const RATIONAL: u16 = 5;

/// Encodes `pages` as a TIFF file.
pub(crate) fn write(pages: &[PageImage]) -> Vec<u8> {
    let mut file = b"II\x2A\0".to_vec();
    // The position of the pointer to the next directory, which is filled in once that directory's
    // offset is known.
    let mut next_pointer = file.len();
    file.extend([0; 4]);
    for (index, page) in (0..).zip(pages) {
        let strip_offset = file.len() as u32;
        let encoded = page.encode(Coding::Mmr);
        file.extend(&encoded);
        // A directory must start at an even offset.
        file.resize(file.len().next_multiple_of(2), 0);
        let directory_offset = file.len() as u32;
        file[next_pointer..next_pointer + 4].copy_from_slice(&directory_offset.to_le_bytes());

        // TIFF-F rounds the T.4 resolutions to whole lines per inch.
        let lines_per_inch = if page.resolution() == Resolution::Fine { 196 } else { 98 };
        let bitmap = page.bitmap();
        // Each entry is a tag, a type and a value. The numeric codes mean: one page of a multi-page
        // file (subfile type 2), Group 4 (compression 4), white is zero (photometric 0), most
        // significant bit first (fill order 1) and inches (resolution unit 2).
        let entries = [
            (tag::NEW_SUBFILE_TYPE, LONG, 2),
            (tag::IMAGE_WIDTH, LONG, bitmap.width()),
            (tag::IMAGE_LENGTH, LONG, bitmap.height()),
            (tag::BITS_PER_SAMPLE, SHORT, 1),
            (tag::COMPRESSION, SHORT, 4),
            (tag::PHOTOMETRIC, SHORT, 0),
            (tag::FILL_ORDER, SHORT, 1),
            (tag::STRIP_OFFSETS, LONG, strip_offset),
            (tag::SAMPLES_PER_PIXEL, SHORT, 1),
            (tag::ROWS_PER_STRIP, LONG, bitmap.height()),
            (tag::STRIP_BYTE_COUNTS, LONG, encoded.len() as u32),
            (tag::X_RESOLUTION, RATIONAL, 204),
            (tag::Y_RESOLUTION, RATIONAL, lines_per_inch),
            (tag::RESOLUTION_UNIT, SHORT, 2),
            // Two SHORT values: the page's index and the page count.
            (tag::PAGE_NUMBER, SHORT, index | (pages.len() as u32) << 16),
        ];
        // RATIONAL values follow the directory: its entry count, its entries and its next pointer.
        let mut rational_offset = directory_offset + 2 + entries.len() as u32 * 12 + 4;
        let mut rationals = Vec::new();
        file.extend((entries.len() as u16).to_le_bytes());
        for (tag_id, value_type, mut value) in entries {
            if value_type == RATIONAL {
                rationals.extend([value, 1].map(u32::to_le_bytes).concat());
                value = rational_offset;
                rational_offset += 8;
            }
            file.extend(tag_id.to_le_bytes());
            file.extend(value_type.to_le_bytes());
            file.extend(if tag_id == tag::PAGE_NUMBER { 2_u32 } else { 1 }.to_le_bytes());
            file.extend(value.to_le_bytes());
        }
        next_pointer = file.len();
        file.extend([0; 4]);
        file.extend(rationals);
    }
    file
}
