//! Parses the structure of a TIFF file: one image file directory (IFD) per page, each a list of
//! tagged entries (TIFF 6.0, section 2). BigTIFF differs only in the size of offsets and counts.

use super::super::error::ImageError;

/// The content of a TIFF file and the form of its numbers.
#[derive(Clone, Copy)]
pub(super) struct TiffFile<'a> {
    pub(super) bytes: &'a [u8],
    pub(super) is_little_endian: bool,
    /// The size of an offset in bytes: 4, or 8 in BigTIFF.
    offset_size: usize,
}

/// The image file directory of one page.
pub(super) struct Directory<'a> {
    pub(super) file: TiffFile<'a>,
    entries: &'a [u8],
    next_offset: u64,
}

/// The integer values of a tag. They are read on demand, because a file may claim any number.
#[derive(Clone, Copy)]
pub(super) struct Values<'a> {
    file: TiffFile<'a>,
    bytes: &'a [u8],
    /// The size of one value in bytes.
    size: usize,
}

/// The most entries in a directory. libtiff has the same limit (`TIFFFetchDirectory`).
const MAX_ENTRIES: u64 = 4_096;

/// The field type of a fraction of two 32-bit numbers.
const RATIONAL: u64 = 5;

impl<'a> TiffFile<'a> {
    pub(super) fn open(bytes: &'a [u8]) -> Result<Self, ImageError> {
        let file = Self { bytes, is_little_endian: bytes.starts_with(b"II"), offset_size: 4 };
        // The version number after the byte order mark is 42 for TIFF and 43 for BigTIFF.
        match file.slice(2, 2).map(|version| file.number(version)) {
            Some(42) => Ok(file),
            Some(43) => Ok(Self { offset_size: 8, ..file }),
            Some(_) => Err(ImageError::UnsupportedFormat(None)),
            None => Err(ImageError::Truncated(1, None)),
        }
    }

    /// Returns the part of the file from offset `at` on.
    pub(super) fn tail(self, at: u64) -> Option<&'a [u8]> {
        self.bytes.get(usize::try_from(at).ok()?..)
    }

    fn slice(self, at: u64, length: usize) -> Option<&'a [u8]> {
        self.tail(at)?.get(..length)
    }

    /// Interprets up to 8 bytes as an unsigned number.
    fn number(self, bytes: &[u8]) -> u64 {
        let append = |number: u64, &byte: &u8| number << 8 | u64::from(byte);
        if self.is_little_endian {
            bytes.iter().rev().fold(0, append)
        } else {
            bytes.iter().fold(0, append)
        }
    }

    /// Returns the offset of the first directory, which is the second half of the file header.
    pub(super) fn first_offset(self) -> Option<u64> {
        Some(self.number(self.slice(self.offset_size as u64, self.offset_size)?))
    }

    /// Returns the size of an entry: the tag (2 bytes), the type (2), the count, and then either
    /// the values themselves, if they fit, or their offset.
    const fn entry_size(self) -> usize {
        4 + 2 * self.offset_size
    }

    /// Returns the directory at offset `at`, or `None` if there is no complete one.
    pub(super) fn directory_at(self, at: u64) -> Option<Directory<'a>> {
        let count_size = if self.offset_size == 8 { 8 } else { 2 };
        let (count, rest) = self.tail(at)?.split_at_checked(count_size)?;
        let count = Some(self.number(count)).filter(|count| (1..=MAX_ENTRIES).contains(count))?;
        let (entries, rest) = rest.split_at_checked(count as usize * self.entry_size())?;
        // Like libtiff, accept a file that ends before the offset of the next directory.
        let next_offset = rest.get(..self.offset_size).map_or(0, |bytes| self.number(bytes));
        Some(Directory { file: self, entries, next_offset })
    }
}

impl<'a> Directory<'a> {
    /// Returns the offset of the next directory, which is 0 after the last one.
    pub(super) const fn next_offset(&self) -> u64 {
        self.next_offset
    }

    /// Returns the integer values of `tag`, or `None` if the tag is missing, has another type, or
    /// extends past the end of the file.
    pub(super) fn values(&self, tag: u16) -> Option<Values<'a>> {
        let (value_type, entry) = self.find_entry(tag)?;
        // BYTE, SHORT, LONG and LONG8, each followed by its signed form.
        let size = match value_type {
            1 | 6 => 1,
            3 | 8 => 2,
            4 | 9 => 4,
            16 | 17 => 8,
            _ => return None,
        };
        Some(Values { file: self.file, bytes: self.content(entry, size)?, size })
    }

    /// Returns the first integer value of `tag`, limited to the range of `u32`.
    pub(super) fn value(&self, tag: u16) -> Option<u32> {
        Some(self.values(tag)?.get(0)?.try_into().unwrap_or(u32::MAX))
    }

    /// Returns the numerator and denominator of a tag of type RATIONAL.
    pub(super) fn rational(&self, tag: u16) -> Option<(u32, u32)> {
        let (_, entry) = self.find_entry(tag).filter(|(value_type, _)| *value_type == RATIONAL)?;
        let parts = Values { file: self.file, bytes: self.content(entry, 8)?, size: 4 };
        Some((parts.get(0)? as u32, parts.get(1)? as u32))
    }

    /// Returns the type of `tag`, and the part of its entry that follows the type.
    fn find_entry(&self, tag: u16) -> Option<(u64, &'a [u8])> {
        let mut entries = self.entries.chunks_exact(self.file.entry_size());
        let entry = entries.find(|entry| self.file.number(&entry[..2]) == u64::from(tag))?;
        Some((self.file.number(&entry[2..4]), &entry[4..]))
    }

    /// Returns the bytes of an entry's values, each of which has `size` bytes.
    fn content(&self, entry: &'a [u8], size: usize) -> Option<&'a [u8]> {
        let (count, field) = entry.split_at(self.file.offset_size);
        let length = usize::try_from(self.file.number(count)).ok()?.checked_mul(size)?;
        field.get(..length).or_else(|| self.file.slice(self.file.number(field), length))
    }
}

impl Values<'_> {
    pub(super) const fn len(self) -> usize {
        self.bytes.len() / self.size
    }

    pub(super) fn get(self, index: usize) -> Option<u64> {
        self.bytes.chunks_exact(self.size).nth(index).map(|bytes| self.file.number(bytes))
    }

    pub(super) fn iter(self) -> impl Iterator<Item = u64> {
        self.bytes.chunks_exact(self.size).map(move |bytes| self.file.number(bytes))
    }
}
