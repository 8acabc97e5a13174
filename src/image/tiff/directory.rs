//! Parses the structure of a TIFF file: one image file directory (IFD) per page, each a list of
//! tagged entries (TIFF 6.0, section 2).

use super::super::error::ImageError;

/// The content of a TIFF file and its byte order.
#[derive(Clone, Copy)]
pub(super) struct TiffFile<'a> {
    pub(super) octets: &'a [u8],
    is_little_endian: bool,
}

/// The image file directory of one page.
pub(super) struct Directory<'a> {
    pub(super) file: TiffFile<'a>,
    offset: usize,
    entry_count: usize,
}

/// The size of a directory entry in octets.
const ENTRY_SIZE: usize = 12;

impl<'a> TiffFile<'a> {
    pub(super) fn open(octets: &'a [u8]) -> Result<Self, ImageError> {
        let file = Self { octets, is_little_endian: octets.starts_with(b"II") };
        // The version number after the byte order mark is 42 for TIFF and 43 for BigTIFF.
        match file.read_u16(2) {
            Some(42) => Ok(file),
            Some(43) => Err(ImageError::UnsupportedStorage(1, "as BigTIFF".to_owned())),
            Some(_) => Err(ImageError::UnsupportedFormat(None)),
            None => Err(ImageError::Truncated(1, None)),
        }
    }

    fn read_array<const COUNT: usize>(self, at: usize) -> Option<[u8; COUNT]> {
        self.octets.get(at..)?.first_chunk().copied()
    }

    fn read_u16(self, at: usize) -> Option<u16> {
        let octets = self.read_array(at)?;
        Some(if self.is_little_endian {
            u16::from_le_bytes(octets)
        } else {
            u16::from_be_bytes(octets)
        })
    }

    pub(super) fn read_u32(self, at: usize) -> Option<u32> {
        let octets = self.read_array(at)?;
        Some(if self.is_little_endian {
            u32::from_le_bytes(octets)
        } else {
            u32::from_be_bytes(octets)
        })
    }

    /// Returns the directory at offset `at`, or `None` if it extends past the end of the file.
    pub(super) fn directory_at(self, at: u32) -> Option<Directory<'a>> {
        let at = at as usize;
        let directory =
            Directory { file: self, offset: at, entry_count: self.read_u16(at)?.into() };
        directory.next_offset().map(|_| directory)
    }
}

impl Directory<'_> {
    /// Returns the offset of the next directory, which is 0 after the last one.
    pub(super) fn next_offset(&self) -> Option<u32> {
        self.file.read_u32(self.offset + 2 + self.entry_count * ENTRY_SIZE)
    }

    /// Returns the integer values of `tag`, or `None` if the tag is missing, is not of type BYTE
    /// (1), SHORT (3) or LONG (4), or extends past the end of the file.
    pub(super) fn values(&self, tag: u16) -> Option<Vec<u32>> {
        let file = self.file;
        let (value_type, count, at) = self.find_entry(tag)?;
        let read_value = |index: usize| match value_type {
            1 => file.octets.get(at + index).map(|&octet| octet.into()),
            3 => file.read_u16(at + index * 2).map(u32::from),
            4 => file.read_u32(at + index * 4),
            _ => None,
        };
        (0..count).map(read_value).collect()
    }

    /// Returns the first integer value of `tag`.
    pub(super) fn value(&self, tag: u16) -> Option<u32> {
        self.values(tag)?.first().copied()
    }

    /// Returns the numerator and denominator of a tag of type RATIONAL (5).
    pub(super) fn rational(&self, tag: u16) -> Option<(u32, u32)> {
        let (value_type, _, at) = self.find_entry(tag)?;
        (value_type == 5).then_some((self.file.read_u32(at)?, self.file.read_u32(at + 4)?))
    }

    /// Returns the type, count and file offset of the values of `tag`. An entry holds the tag (2
    /// octets), the type (2), the count (4), and then either the values themselves, if they fit in
    /// 4 octets, or their offset.
    fn find_entry(&self, tag: u16) -> Option<(u16, usize, usize)> {
        let mut entries = (0..self.entry_count).map(|index| self.offset + 2 + index * ENTRY_SIZE);
        let at = entries.find(|&at| self.file.read_u16(at) == Some(tag))?;
        let (value_type, count) =
            (self.file.read_u16(at + 2)?, self.file.read_u32(at + 4)? as usize);
        // The size of one value in octets. The types 1, 3 and 4 are BYTE, SHORT and LONG.
        let size = match value_type {
            1 => 1,
            3 => 2,
            4 => 4,
            _ => 8,
        };
        let is_inline = count.checked_mul(size)? <= 4;
        Some((
            value_type,
            count,
            if is_inline { at + 8 } else { self.file.read_u32(at + 8)? as usize },
        ))
    }
}
