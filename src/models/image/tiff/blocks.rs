//! Assembles a page from its *blocks*: strips or tiles, each compressed on its own (TIFF 6.0,
//! sections 3 and 15). A strip is treated as a tile that is as wide as the page.

use std::borrow::Cow;
use std::io::{self, ErrorKind, Read};

use super::super::bitmap::Bitmap;
use super::super::codec::{DecodedLines, decode_with_recovery};
use super::super::error::{ImageError, Remedy};
use super::super::notes::LineState;
use super::colour::PixelFormat;
use super::compression::{Compression, StreamCompression};
use super::directory::{Directory, TiffFile, Values};
use super::tag;

/// The bytes beyond a block's size that are decompressed in search of its checksum.
const MAX_SURPLUS: u64 = 4_096;

/// Reads the pixels of a page whose tags have been checked.
pub(super) struct BlockReader<'a> {
    file: TiffFile<'a>,
    width: u32,
    height: u32,
    block_width: u32,
    block_height: u32,
    /// The blocks from left to right, then from top to bottom, then plane by plane.
    offsets: Values<'a>,
    byte_counts: Option<Values<'a>>,
    /// The number of planes: 1, unless each sample of a pixel has blocks of its own.
    planes: usize,
    format: PixelFormat,
    compression: Compression,
    has_predictor: bool,
    has_reversed_bits: bool,
}

impl<'a> BlockReader<'a> {
    /// Checks the tags of a page. `page` is the page number for error messages.
    pub(super) fn new(directory: &Directory<'a>, page: usize) -> Result<Self, ImageError> {
        let corrupt = || ImageError::Corrupt(page, None);
        let unsupported = |storage, remedy| ImageError::UnsupportedStorage(page, storage, remedy);
        let positive = |tag_id| directory.value(tag_id).filter(|&value| value > 0);
        let (width, height) =
            positive(tag::IMAGE_WIDTH).zip(positive(tag::IMAGE_LENGTH)).ok_or_else(corrupt)?;
        let (block_width, block_height) = match positive(tag::TILE_WIDTH) {
            Some(tile_width) => (tile_width, positive(tag::TILE_LENGTH).ok_or_else(corrupt)?),
            None => (width, positive(tag::ROWS_PER_STRIP).unwrap_or(height)),
        };
        let block_height = block_height.min(height);
        if !Bitmap::is_valid_size(width, height) || !Bitmap::is_valid_size(block_width, height) {
            return Err(ImageError::TooLarge(page));
        }
        let compression =
            Compression::read(directory).map_err(|it| unsupported(it, Remedy::Tiffcp))?;
        let format =
            PixelFormat::read(directory).map_err(|it| unsupported(it, Remedy::ImageMagick))?;
        let mut planes = 1;
        let mut has_predictor = false;
        if let PixelFormat::Shaded(shades) = &format {
            let Compression::Stream(method) = compression else { return Err(corrupt()) };
            if directory.value(tag::PLANAR_CONFIGURATION) == Some(2) {
                planes = shades.samples;
            }
            // Other compression methods ignore the predictor.
            if matches!(method, StreamCompression::Lzw | StreamCompression::Deflate) {
                has_predictor = match positive(tag::PREDICTOR).unwrap_or(1) {
                    1 => false,
                    2 => true,
                    other => {
                        let storage = format!("with predictor {other}");
                        return Err(unsupported(storage, Remedy::ImageMagick));
                    }
                };
            }
        }
        // Some programs list tiles under the tags for strips.
        let either = |tiles, strips| directory.values(tiles).or_else(|| directory.values(strips));
        Ok(Self {
            file: directory.file,
            width,
            height,
            block_width,
            block_height,
            offsets: either(tag::TILE_OFFSETS, tag::STRIP_OFFSETS).ok_or_else(corrupt)?,
            byte_counts: either(tag::TILE_BYTE_COUNTS, tag::STRIP_BYTE_COUNTS),
            planes,
            format,
            compression,
            has_predictor,
            // Fill order 2 stores the leftmost pixel in the least significant bit.
            has_reversed_bits: directory.value(tag::FILL_ORDER) == Some(2),
        })
    }

    pub(super) const fn is_bilevel(&self) -> bool {
        matches!(self.format, PixelFormat::Bilevel { .. })
    }

    /// Returns the page as it is stored, and the condition of each of its lines.
    pub(super) fn read(&self) -> (Bitmap, Vec<LineState>) {
        let mut page = Bitmap::white(self.width, self.height);
        let mut lines = vec![LineState::Intact; self.height as usize];
        let across = self.width.div_ceil(self.block_width) as usize;
        let per_plane = across * self.height.div_ceil(self.block_height) as usize;
        for (band, lines) in lines.chunks_mut(self.block_height as usize).enumerate() {
            for column in 0..across {
                let index = band * across + column;
                if index >= self.offsets.len() {
                    lines.fill(LineState::Missing);
                    break;
                }
                let planes: Vec<_> = (0..self.planes)
                    .map(|plane| self.block_bytes(plane * per_plane + index))
                    .collect();
                let DecodedLines { bitmap, damaged } =
                    self.decode_block(&planes, lines.len() as u32);
                for row in damaged {
                    lines[row as usize] = lines[row as usize].max(LineState::Damaged);
                }
                lines[bitmap.height() as usize..].fill(LineState::Missing);
                let left = column as u32 * self.block_width;
                let top = band as u32 * self.block_height;
                page.draw(&bitmap, left, top);
            }
        }
        (page, lines)
    }

    /// Returns the length in bytes of a block's row in one plane, before compression.
    const fn row_len(&self) -> usize {
        let bits_per_pixel = match &self.format {
            PixelFormat::Bilevel { .. } => 1,
            PixelFormat::Shaded(shades) => shades.bits * shades.samples / self.planes,
        };
        (self.block_width as usize * bits_per_pixel).div_ceil(8)
    }

    /// Returns as much of a block's compressed data as the file has.
    fn block_bytes(&self, index: usize) -> Cow<'a, [u8]> {
        let Some(offset) = self.offsets.get(index).filter(|&offset| offset > 0) else {
            return Cow::Borrowed(&[]);
        };
        // Some programs omit the byte count or leave it 0. The block then reaches to the next one,
        // or to the end of the file.
        let count = self.byte_counts.and_then(|counts| counts.get(index)).filter(|&it| it > 0);
        let to_next = || self.offsets.get(index + 1)?.checked_sub(offset).filter(|&it| it > 0);
        // No method expands a row tenfold, apart from fill bits and headers. Without this limit,
        // each of many blocks could make the decoder search the whole file.
        let limit =
            u64::from(self.block_height) * (10 * self.row_len() as u64 + 1_024) + 2 * MAX_SURPLUS;
        let length = count.or_else(to_next).unwrap_or(limit).min(limit);
        let rest = self.file.tail(offset).unwrap_or_default();
        let bytes = &rest[..length.min(rest.len() as u64) as usize];
        if self.has_reversed_bits {
            bytes.iter().map(|byte| byte.reverse_bits()).collect()
        } else {
            Cow::Borrowed(bytes)
        }
    }

    /// Decodes up to `rows` rows of a block, given its data in each plane.
    fn decode_block(&self, planes: &[Cow<[u8]>], rows: u32) -> DecodedLines {
        let mut block = match self.compression {
            Compression::Fax(scheme) => {
                decode_with_recovery(&planes[0], scheme, self.block_width, rows)
            }
            Compression::Stream(method) => {
                let mut bitmap = Bitmap::new(self.block_width);
                let result = self.decompress_rows(method, planes, rows, &mut bitmap);
                let mut damaged = Vec::new();
                match result.map_err(|error| error.kind()) {
                    // All rows are there, but the end of the stream and its checksum are not.
                    Err(ErrorKind::UnexpectedEof) if bitmap.height() == rows => {
                        damaged.push(rows - 1);
                    }
                    Ok(()) | Err(ErrorKind::UnexpectedEof) => {}
                    // Corruption is detected only some way after its start, so trust no row.
                    Err(_) => bitmap.truncate(0),
                }
                DecodedLines { bitmap, damaged }
            }
        };
        if let PixelFormat::Bilevel { is_inverted: true } = self.format {
            block.bitmap = block.bitmap.inverted();
        }
        block
    }

    /// Appends `rows` rows to `bitmap`, or as many as precede an error.
    fn decompress_rows(
        &self,
        method: StreamCompression,
        planes: &[Cow<[u8]>],
        rows: u32,
        bitmap: &mut Bitmap,
    ) -> io::Result<()> {
        let mut readers: Vec<_> = planes.iter().map(|bytes| method.decompress(bytes)).collect();
        let mut stored = vec![0; self.row_len()];
        let mut samples = Vec::new();
        for _ in 0..rows {
            let PixelFormat::Shaded(shades) = &self.format else {
                readers[0].read_exact(&mut stored)?;
                bitmap.push_row(&stored);
                continue;
            };
            samples.resize(self.block_width as usize * shades.samples, 0);
            for (plane, reader) in readers.iter_mut().enumerate() {
                reader.read_exact(&mut stored)?;
                for (index, sample) in samples[plane..].iter_mut().step_by(self.planes).enumerate()
                {
                    *sample = shades.sample(&stored, index);
                }
            }
            if self.has_predictor {
                shades.accumulate(&mut samples);
            }
            bitmap.push_row(&shades.threshold(&samples));
        }
        if method == StreamCompression::Deflate {
            // The checksum is verified at the end of the stream. A tile at the bottom edge has
            // more rows before that, and corruption may add some bytes.
            let limit = 2 * u64::from(self.block_height) * stored.len() as u64 + MAX_SURPLUS;
            for reader in readers {
                io::copy(&mut reader.take(limit), &mut io::sink())?;
            }
        }
        Ok(())
    }
}
