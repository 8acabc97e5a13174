//! How a TIFF file is laid out: directories, one a page, of numbered fields (TIFF 6.0, section 2). Knows no image.

use super::super::error::Error;

/// The octets of a TIFF file.
#[derive(Clone, Copy)]
pub(super) struct File<'a> {
    pub(super) octets: &'a [u8],
    /// Whether numbers begin with their lowest octet.
    is_little: bool,
}

/// A directory: all that the file says of a page.
pub(super) struct Directory<'a> {
    pub(super) file: File<'a>,
    at: usize,
    fields: usize,
}

/// Octets of a field.
const FIELD: usize = 12;

impl<'a> File<'a> {
    pub(super) fn open(octets: &'a [u8]) -> Result<Self, Error> {
        let file = Self { octets, is_little: octets.starts_with(b"II") };
        match file.short(2) {
            Some(42) => Ok(file),
            Some(43) => Err(Error::Way(1, "as BigTIFF".to_owned())),
            Some(_) => Err(Error::Format(None)),
            None => Err(Error::Short(1, None)),
        }
    }

    fn octets<const COUNT: usize>(self, at: usize) -> Option<[u8; COUNT]> {
        self.octets.get(at..)?.first_chunk().copied()
    }

    fn short(self, at: usize) -> Option<u16> {
        let octets = self.octets(at)?;
        Some(if self.is_little { u16::from_le_bytes(octets) } else { u16::from_be_bytes(octets) })
    }

    pub(super) fn long(self, at: usize) -> Option<u32> {
        let octets = self.octets(at)?;
        Some(if self.is_little { u32::from_le_bytes(octets) } else { u32::from_be_bytes(octets) })
    }

    /// The directory at this octet, if all of it is in the file.
    pub(super) fn directory(self, at: u32) -> Option<Directory<'a>> {
        let at = at as usize;
        let directory = Directory { file: self, at, fields: self.short(at)?.into() };
        directory.next().map(|_| directory)
    }
}

impl Directory<'_> {
    /// Where the next one stands; 0 after the last.
    pub(super) fn next(&self) -> Option<u32> {
        self.file.long(self.at + 2 + self.fields * FIELD)
    }

    /// The numbers of a field, if all of them are in the file.
    pub(super) fn numbers(&self, field: u16) -> Option<Vec<u32>> {
        let file = self.file;
        let (kind, count, at) = self.find(field)?;
        let number = |index: usize| match kind {
            1 => file.octets.get(at + index).map(|&octet| octet.into()),
            3 => file.short(at + index * 2).map(u32::from),
            4 => file.long(at + index * 4),
            _ => None,
        };
        (0..count).map(number).collect()
    }

    /// The only number of a field.
    pub(super) fn number(&self, field: u16) -> Option<u32> {
        self.numbers(field)?.first().copied()
    }

    /// The two numbers of a fraction.
    pub(super) fn ratio(&self, field: u16) -> Option<(u32, u32)> {
        let (kind, _, at) = self.find(field)?;
        (kind == 5).then_some((self.file.long(at)?, self.file.long(at + 4)?))
    }

    /// Kind and count of a field's values, and where they stand: in the field itself if they fit there.
    fn find(&self, field: u16) -> Option<(u16, usize, usize)> {
        let mut fields = (0..self.fields).map(|index| self.at + 2 + index * FIELD);
        let at = fields.find(|&at| self.file.short(at) == Some(field))?;
        let (kind, count) = (self.file.short(at + 2)?, self.file.long(at + 4)? as usize);
        let size = match kind {
            1 => 1,
            3 => 2,
            4 => 4,
            _ => 8,
        };
        let is_inside = count.checked_mul(size)? <= 4;
        Some((kind, count, if is_inside { at + 8 } else { self.file.long(at + 8)? as usize }))
    }
}
