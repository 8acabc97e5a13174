//! The compression methods of TIFF (TIFF 6.0, sections 9 to 13). The general-purpose ones are
//! decoded as streams, because a colour page is many times larger than its bitmap.

use std::io::{self, ErrorKind, Read};

use weezl::decode::Decoder;
use weezl::{BitOrder, LzwStatus};

use super::super::codec::EncodingScheme;
use super::directory::Directory;
use super::tag;

/// The compression method of a page.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Compression {
    Fax(EncodingScheme),
    Stream(StreamCompression),
}

/// A method that compresses bytes, whatever they mean.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StreamCompression {
    None,
    Lzw,
    Deflate,
    PackBits,
}

impl Compression {
    /// Returns a page's compression method. The error describes an unsupported method.
    pub(super) fn read(directory: &Directory) -> Result<Self, String> {
        Ok(match directory.value(tag::COMPRESSION).unwrap_or(1) {
            1 => Self::Stream(StreamCompression::None),
            2 => Self::Fax(EncodingScheme::CcittRle),
            // Bit 0 of the T.4 options selects two-dimensional encoding (MR). The 4 is arbitrary,
            // because the decoder does not use MR's parameter K.
            3 if directory.value(tag::T4_OPTIONS).unwrap_or(0) & 1 == 1 => {
                Self::Fax(EncodingScheme::Mr(4))
            }
            3 => Self::Fax(EncodingScheme::Mh),
            4 => Self::Fax(EncodingScheme::Mmr),
            5 => Self::Stream(StreamCompression::Lzw),
            8 | 32_946 => Self::Stream(StreamCompression::Deflate),
            32_773 => Self::Stream(StreamCompression::PackBits),
            6 | 7 => return Err("as JPEG".to_owned()),
            9 | 34_661 => return Err("as JBIG".to_owned()),
            34_925 => return Err("with LZMA compression".to_owned()),
            50_000 => return Err("with Zstandard compression".to_owned()),
            50_001 => return Err("as WebP".to_owned()),
            other => return Err(format!("with compression {other}")),
        })
    }
}

impl StreamCompression {
    /// Returns a reader of the decompressed `bytes`. Data that is cut short just ends, or fails
    /// with [`ErrorKind::UnexpectedEof`]; any other error means that the data is corrupt.
    pub(super) fn decompress(self, bytes: &[u8]) -> Box<dyn Read + '_> {
        match self {
            Self::None => Box::new(bytes),
            Self::Deflate => Box::new(flate2::bufread::ZlibDecoder::new(bytes)),
            Self::Lzw => Box::new(LzwReader::new(bytes)),
            Self::PackBits => Box::new(PackBitsReader { input: bytes, left: 0, repeated: None }),
        }
    }
}

struct LzwReader<'a> {
    input: &'a [u8],
    decoder: Decoder,
    is_corrupt: bool,
}

impl<'a> LzwReader<'a> {
    fn new(input: &'a [u8]) -> Self {
        // The data starts with the 9-bit code 256. Programs from before TIFF 6.0 wrote it with the
        // least significant bit first, which libtiff detects in the same way (`LZWPreDecode`).
        let decoder = match input {
            [0, second, ..] if second & 1 == 1 => Decoder::new(BitOrder::Lsb, 8),
            _ => Decoder::with_tiff_size_switch(BitOrder::Msb, 8),
        };
        Self { input, decoder, is_corrupt: false }
    }
}

impl Read for LzwReader<'_> {
    fn read(&mut self, output: &mut [u8]) -> io::Result<usize> {
        while !self.is_corrupt {
            let progress = self.decoder.decode_bytes(self.input, output);
            self.input = &self.input[progress.consumed_in..];
            // An invalid code is reported only if the bytes before it do not suffice.
            self.is_corrupt = progress.status.is_err();
            let has_ended = matches!(progress.status, Ok(LzwStatus::Done | LzwStatus::NoProgress));
            if progress.consumed_out > 0 || has_ended || output.is_empty() {
                return Ok(progress.consumed_out);
            }
        }
        Err(ErrorKind::InvalidData.into())
    }
}

struct PackBitsReader<'a> {
    input: &'a [u8],
    /// The number of bytes left in the current run.
    left: usize,
    /// The byte that the current run repeats, or `None` if the run is literal.
    repeated: Option<u8>,
}

impl PackBitsReader<'_> {
    fn next_byte(&mut self) -> io::Result<u8> {
        self.input.split_off_first().copied().ok_or_else(|| ErrorKind::UnexpectedEof.into())
    }
}

impl Read for PackBitsReader<'_> {
    fn read(&mut self, output: &mut [u8]) -> io::Result<usize> {
        while self.left == 0 {
            // A non-negative count precedes literal bytes, a negative count precedes a byte to
            // repeat, and -128 is a no-op.
            let count = self.next_byte()? as i8;
            if count != i8::MIN {
                self.repeated = if count < 0 { Some(self.next_byte()?) } else { None };
                self.left = usize::from(count.unsigned_abs()) + 1;
            }
        }
        let length = self.left.min(output.len());
        let length = match self.repeated {
            Some(byte) => io::repeat(byte).read(&mut output[..length])?,
            None => self.input.read(&mut output[..length])?,
        };
        self.left -= length;
        Ok(length)
    }
}
