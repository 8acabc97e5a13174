//! The strips of a page, in all ways in which black and white pages are compressed (TIFF 6.0, sections 3 and 9 to 13).

use std::borrow::Cow;
use std::io::Read;

use weezl::{BitOrder, LzwStatus};

use super::super::bitmap::Bitmap;
use super::super::coding::{self, Scheme};
use super::super::error::Error;
use super::directory::Directory;
use super::field;

/// How strips are compressed.
#[derive(Clone, Copy)]
enum Compression {
    None,
    Fax(Scheme),
    Lzw,
    Deflate,
    PackBits,
}

/// Reads a page of this size.
pub(super) fn read(
    directory: &Directory,
    page: usize,
    width: u32,
    height: u32,
) -> Result<Bitmap, Error> {
    let compression = compression(directory).map_err(|way| Error::Way(page, way))?;
    let Some(offsets) = directory.numbers(field::OFFSETS) else {
        return Err(Error::Way(page, "in tiles".to_owned()));
    };
    let strip_rows = directory.number(field::STRIP_ROWS).unwrap_or(height).clamp(1, height);
    let file = directory.file.octets;
    // Some programs leave out the length of the only strip.
    let lengths = directory.numbers(field::LENGTHS).unwrap_or_else(|| {
        offsets.iter().map(|&at| (file.len() as u32).saturating_sub(at)).collect()
    });
    let mut bitmap = Bitmap::new(width);
    for (&at, &length) in offsets.iter().zip(&lengths) {
        let (done, rows) = (bitmap.height(), strip_rows.min(height - bitmap.height()));
        let short = Error::Short(page, Some(done + 1));
        let octets = file.get(at as usize..).and_then(|rest| rest.get(..length as usize));
        let octets = octets.ok_or(short.clone())?;
        let octets = if directory.number(field::FILL_ORDER) == Some(2) {
            Cow::Owned(octets.iter().map(|octet| octet.reverse_bits()).collect())
        } else {
            Cow::Borrowed(octets)
        };
        if let Compression::Fax(scheme) = compression {
            let strip = coding::decode(&octets, scheme, width, Some(rows))
                .map_err(|damage| damage.after(done).in_page(page))?;
            strip.rows().for_each(|row| bitmap.push(row));
        } else {
            let size = rows as usize * bitmap.row_octets();
            let pels = unpacked(&octets, compression, size).ok_or(short)?;
            pels.chunks_exact(bitmap.row_octets())
                .take(rows as usize)
                .for_each(|row| bitmap.push(row));
        }
    }
    if bitmap.height() < height {
        Err(Error::Short(page, Some(bitmap.height() + 1)))
    } else {
        Ok(bitmap)
    }
}

/// How a page is compressed, or a way that isn't read here.
fn compression(directory: &Directory) -> Result<Compression, String> {
    Ok(match directory.number(field::COMPRESSION).unwrap_or(1) {
        1 => Compression::None,
        2 => Compression::Fax(Scheme::Plain),
        3 if directory.number(field::T4_OPTIONS).unwrap_or(0) & 1 == 1 => {
            Compression::Fax(Scheme::Mr(4))
        }
        3 => Compression::Fax(Scheme::Mh),
        4 => Compression::Fax(Scheme::Mmr),
        5 => Compression::Lzw,
        8 | 32_946 => Compression::Deflate,
        32_773 => Compression::PackBits,
        6 | 7 => return Err("as JPEG".to_owned()),
        34_661 | 34_663 => return Err("as JBIG".to_owned()),
        other => return Err(format!("with compression {other}")),
    })
}

/// The first `size` octets that were compressed to these.
fn unpacked(octets: &[u8], compression: Compression, size: usize) -> Option<Vec<u8>> {
    let mut unpacked = Vec::new();
    match compression {
        Compression::None | Compression::Fax(_) => return octets.get(..size).map(<[u8]>::to_vec),
        Compression::Deflate => {
            let mut reader = flate2::read::ZlibDecoder::new(octets).take(size as u64);
            reader.read_to_end(&mut unpacked).ok()?;
        }
        Compression::Lzw => unpacked = lzw(octets, size)?,
        Compression::PackBits => {
            let mut rest = octets;
            while unpacked.len() < size {
                let (&count, after) = rest.split_first()?;
                let count = count as i8;
                // 128 does nothing.
                rest = match count {
                    0.. => {
                        let (own, after) = after.split_at_checked(count as usize + 1)?;
                        unpacked.extend_from_slice(own);
                        after
                    }
                    -127..0 => {
                        let (&octet, after) = after.split_first()?;
                        unpacked
                            .resize(unpacked.len() + usize::from(count.unsigned_abs()) + 1, octet);
                        after
                    }
                    i8::MIN => after,
                };
            }
        }
    }
    (unpacked.len() >= size).then_some(unpacked)
}

/// The first `size` octets that LZW has packed into these.
fn lzw(octets: &[u8], size: usize) -> Option<Vec<u8>> {
    let mut decoder = weezl::decode::Decoder::with_tiff_size_switch(BitOrder::Msb, 8);
    let (mut unpacked, mut read, mut written) = (vec![0; size], 0, 0);
    while written < size {
        let done = decoder.decode_bytes(&octets[read..], &mut unpacked[written..]);
        (read, written) = (read + done.consumed_in, written + done.consumed_out);
        if !matches!(done.status, Ok(LzwStatus::Ok)) {
            break;
        }
    }
    (written == size).then_some(unpacked)
}
