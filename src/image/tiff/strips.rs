//! Reads and decompresses the strips of a black-and-white TIFF page (TIFF 6.0, sections 3 and 9 to
//! 13).

use std::borrow::Cow;
use std::io::Read;

use weezl::{BitOrder, LzwStatus};

use super::super::bitmap::Bitmap;
use super::super::codec::{self, EncodingScheme};
use super::super::error::ImageError;
use super::directory::Directory;
use super::tag;

/// The compression method of a page's strips.
#[derive(Clone, Copy)]
enum Compression {
    None,
    Fax(EncodingScheme),
    Lzw,
    Deflate,
    PackBits,
}

/// Reads the strips of a page into a bitmap. `page` is the page number for error messages.
pub(super) fn read(
    directory: &Directory,
    page: usize,
    width: u32,
    height: u32,
) -> Result<Bitmap, ImageError> {
    let compression = read_compression(directory)
        .map_err(|description| ImageError::UnsupportedStorage(page, description))?;
    let Some(offsets) = directory.values(tag::STRIP_OFFSETS) else {
        return Err(ImageError::UnsupportedStorage(page, "in tiles".to_owned()));
    };
    let strip_rows = directory.value(tag::ROWS_PER_STRIP).unwrap_or(height).clamp(1, height);
    let file = directory.file.octets;
    // Some programs omit the byte count if there is only one strip.
    let lengths = directory.values(tag::STRIP_BYTE_COUNTS).unwrap_or_else(|| {
        offsets.iter().map(|&at| (file.len() as u32).saturating_sub(at)).collect()
    });
    let mut bitmap = Bitmap::new(width);
    for (&at, &length) in offsets.iter().zip(&lengths) {
        let (rows_done, rows) = (bitmap.height(), strip_rows.min(height - bitmap.height()));
        let truncation_error = ImageError::Truncated(page, Some(rows_done + 1));
        let octets = file.get(at as usize..).and_then(|rest| rest.get(..length as usize));
        let octets = octets.ok_or(truncation_error.clone())?;
        // Fill order 2 stores the leftmost pixel in the least significant bit.
        let octets = if directory.value(tag::FILL_ORDER) == Some(2) {
            Cow::Owned(octets.iter().map(|octet| octet.reverse_bits()).collect())
        } else {
            Cow::Borrowed(octets)
        };
        if let Compression::Fax(scheme) = compression {
            let strip = codec::decode(&octets, scheme, width, Some(rows))
                .map_err(|error| error.offset_by(rows_done).in_page(page))?;
            strip.rows().for_each(|row| bitmap.push_row(row));
        } else {
            let size = rows as usize * bitmap.row_len();
            let pixels = decompress(&octets, compression, size).ok_or(truncation_error)?;
            pixels
                .chunks_exact(bitmap.row_len())
                .take(rows as usize)
                .for_each(|row| bitmap.push_row(row));
        }
    }
    if bitmap.height() < height {
        Err(ImageError::Truncated(page, Some(bitmap.height() + 1)))
    } else {
        Ok(bitmap)
    }
}

/// Returns a page's compression method. The error describes an unsupported method.
fn read_compression(directory: &Directory) -> Result<Compression, String> {
    Ok(match directory.value(tag::COMPRESSION).unwrap_or(1) {
        1 => Compression::None,
        2 => Compression::Fax(EncodingScheme::CcittRle),
        // Bit 0 of the T.4 options selects two-dimensional encoding (MR). The 4 is arbitrary,
        // because the decoder does not use MR's parameter K.
        3 if directory.value(tag::T4_OPTIONS).unwrap_or(0) & 1 == 1 => {
            Compression::Fax(EncodingScheme::Mr(4))
        }
        3 => Compression::Fax(EncodingScheme::Mh),
        4 => Compression::Fax(EncodingScheme::Mmr),
        5 => Compression::Lzw,
        8 | 32_946 => Compression::Deflate,
        32_773 => Compression::PackBits,
        6 | 7 => return Err("as JPEG".to_owned()),
        34_661 | 34_663 => return Err("as JBIG".to_owned()),
        other => return Err(format!("with compression {other}")),
    })
}

/// Decompresses `octets` to at least `size` octets. Returns `None` if the data is corrupt or too
/// short. Fax encodings are not decoded here, but by `codec`.
fn decompress(octets: &[u8], compression: Compression, size: usize) -> Option<Vec<u8>> {
    let mut output = Vec::new();
    match compression {
        Compression::None | Compression::Fax(_) => return octets.get(..size).map(<[u8]>::to_vec),
        Compression::Deflate => {
            let mut reader = flate2::read::ZlibDecoder::new(octets).take(size as u64);
            reader.read_to_end(&mut output).ok()?;
        }
        Compression::Lzw => output = decompress_lzw(octets, size)?,
        Compression::PackBits => {
            let mut rest = octets;
            while output.len() < size {
                let (&count, after) = rest.split_first()?;
                let count = count as i8;
                // A non-negative count precedes literal octets, a negative count precedes an octet
                // to repeat, and -128 is a no-op.
                rest = match count {
                    0.. => {
                        let (literal, after) = after.split_at_checked(count as usize + 1)?;
                        output.extend_from_slice(literal);
                        after
                    }
                    -127..0 => {
                        let (&octet, after) = after.split_first()?;
                        output.resize(output.len() + usize::from(count.unsigned_abs()) + 1, octet);
                        after
                    }
                    i8::MIN => after,
                };
            }
        }
    }
    (output.len() >= size).then_some(output)
}

/// Decompresses the first `size` octets of LZW data.
fn decompress_lzw(octets: &[u8], size: usize) -> Option<Vec<u8>> {
    let mut decoder = weezl::decode::Decoder::with_tiff_size_switch(BitOrder::Msb, 8);
    let (mut output, mut consumed, mut written) = (vec![0; size], 0, 0);
    while written < size {
        let progress = decoder.decode_bytes(&octets[consumed..], &mut output[written..]);
        (consumed, written) = (consumed + progress.consumed_in, written + progress.consumed_out);
        if !matches!(progress.status, Ok(LzwStatus::Ok)) {
            break;
        }
    }
    (written == size).then_some(output)
}
