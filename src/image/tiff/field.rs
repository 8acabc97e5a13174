//! The fields of a page that matter here, by their numbers.

pub(super) const SUBFILE: u16 = 254;
pub(super) const WIDTH: u16 = 256;
pub(super) const HEIGHT: u16 = 257;
pub(super) const BITS: u16 = 258;
pub(super) const COMPRESSION: u16 = 259;
pub(super) const PHOTOMETRIC: u16 = 262;
pub(super) const FILL_ORDER: u16 = 266;
pub(super) const OFFSETS: u16 = 273;
pub(super) const SAMPLES: u16 = 277;
pub(super) const STRIP_ROWS: u16 = 278;
pub(super) const LENGTHS: u16 = 279;
pub(super) const ACROSS: u16 = 282;
pub(super) const DOWN: u16 = 283;
pub(super) const T4_OPTIONS: u16 = 292;
pub(super) const UNIT: u16 = 296;
pub(super) const PAGE: u16 = 297;
pub(super) const COLOURS: u16 = 320;
