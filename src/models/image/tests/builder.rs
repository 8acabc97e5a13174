//! Builds TIFF files with arbitrary tags, and seeded images to put in them.

use std::collections::BTreeMap;
use std::io::Write as _;

use flate2::write::ZlibEncoder;
use rand::RngExt as _;
use rand_chacha::ChaCha8Rng;
use weezl::BitOrder;
use weezl::encode::Encoder;

use super::super::bitmap::Bitmap;
use super::super::codec::{EncodingScheme, encode};

/// The tags and the strips or tiles of a page. Tags are given by their numbers (see `tiff::tag`).
#[derive(Clone)]
pub(super) struct TestPage {
    /// A tag without values is left out. Offsets and byte counts are added unless they are listed.
    pub(super) tags: BTreeMap<u16, Vec<u64>>,
    pub(super) blocks: Vec<Vec<u8>>,
}

impl TestPage {
    /// Creates a fine-resolution page with one uncompressed strip, in which 0 is white.
    pub(super) fn new(width: u32, height: u32, strip: Vec<u8>) -> Self {
        let tags =
            [(256, width.into()), (257, height.into()), (258, 1), (259, 1), (262, 0), (277, 1)];
        let tags = tags.map(|(tag, value)| (tag, vec![value])).into();
        Self { tags, blocks: vec![strip] }.with(282, &[204, 1]).with(283, &[196, 1])
    }

    pub(super) fn uncompressed(image: &Bitmap) -> Self {
        Self::new(image.width(), image.height(), image.bytes().to_vec())
    }

    pub(super) fn fax(image: &Bitmap, scheme: EncodingScheme) -> Self {
        let page = Self::new(image.width(), image.height(), encode(image, scheme));
        match scheme {
            EncodingScheme::CcittRle => page.with(259, &[2]),
            EncodingScheme::Mh => page.with(259, &[3]),
            EncodingScheme::Mr(_) => page.with(259, &[3]).with(292, &[1]),
            EncodingScheme::Mmr => page.with(259, &[4]),
        }
    }

    pub(super) fn with(mut self, tag: u16, values: &[u64]) -> Self {
        self.tags.insert(tag, values.to_vec());
        self
    }

    /// Returns a classic little-endian file with only this page.
    pub(super) fn to_file(&self) -> Vec<u8> {
        build(std::slice::from_ref(self), false, false)
    }
}

/// Returns a TIFF file in which each page's data precedes its directory.
pub(super) fn build(pages: &[TestPage], is_big_endian: bool, is_bigtiff: bool) -> Vec<u8> {
    let number = |value: u64, size: usize| {
        if is_big_endian {
            value.to_be_bytes()[8 - size..].to_vec()
        } else {
            value.to_le_bytes()[..size].to_vec()
        }
    };
    let (offset_size, count_size) = if is_bigtiff { (8, 8) } else { (4, 2) };
    let mut file = if is_big_endian { b"MM" } else { b"II" }.to_vec();
    let header: &[u64] = if is_bigtiff { &[43, 8, 0] } else { &[42] };
    file.extend(header.iter().flat_map(|&word| number(word, 2)));
    let mut pointer = file.len();
    file.extend(number(0, offset_size));
    for TestPage { tags, blocks } in pages {
        let mut tags = tags.clone();
        let mut offsets = Vec::new();
        for block in blocks {
            offsets.push(file.len() as u64);
            file.extend(block);
        }
        let (offsets_tag, counts_tag) =
            if tags.contains_key(&322) { (324, 325) } else { (273, 279) };
        tags.entry(offsets_tag).or_insert(offsets);
        tags.entry(counts_tag).or_insert(blocks.iter().map(|it| it.len() as u64).collect());
        tags.retain(|_, values| !values.is_empty());
        let mut directory = number(tags.len() as u64, count_size);
        for (tag, values) in tags {
            // The types are RATIONAL, SHORT, LONG and LONG8.
            let (value_type, size, count) = match values.iter().max().unwrap() {
                _ if matches!(tag, 282 | 283) => (5, 4, values.len() / 2),
                0..=0xFFFF => (3, 2, values.len()),
                0x1_0000..=0xFFFF_FFFF => (4, 4, values.len()),
                _ => (16, 8, values.len()),
            };
            let mut field: Vec<_> = values.iter().flat_map(|&it| number(it, size)).collect();
            if field.len() > offset_size {
                let at = file.len() as u64;
                file.append(&mut field);
                field = number(at, offset_size);
            }
            field.resize(offset_size, 0);
            let count = number(count as u64, offset_size);
            directory.extend([number(tag.into(), 2), number(value_type, 2), count, field].concat());
        }
        file.resize(file.len().next_multiple_of(2), 0);
        let at = number(file.len() as u64, offset_size);
        file[pointer..][..offset_size].copy_from_slice(&at);
        file.extend(directory);
        pointer = file.len();
        file.extend(number(0, offset_size));
    }
    file
}

/// Compresses a block with LZW (5), Deflate (8) or `PackBits` (32,773), or else not at all.
pub(super) fn compress(bytes: &[u8], compression: u64) -> Vec<u8> {
    match compression {
        5 => Encoder::with_tiff_size_switch(BitOrder::Msb, 8).encode(bytes).unwrap(),
        8 => {
            let mut encoder = ZlibEncoder::new(Vec::new(), flate2::Compression::fast());
            encoder.write_all(bytes).unwrap();
            encoder.finish().unwrap()
        }
        32_773 => bytes.chunks(9).flat_map(|it| [&[it.len() as u8 - 1], it].concat()).collect(),
        _ => bytes.to_vec(),
    }
}

/// Returns an image of ragged vertical strokes, so that most rows resemble the row above.
pub(super) fn strokes(rng: &mut ChaCha8Rng, width: u32, height: u32) -> Bitmap {
    let mut image = Bitmap::new(width);
    let mut changes = Vec::new();
    for row in 0..height {
        if row % 7 == 0 {
            changes = (0..40).map(|_| rng.random_range(0..width)).collect();
        }
        for at in &mut changes {
            *at = at.saturating_add_signed(rng.random_range(-2..=2)).min(width - 1);
        }
        changes.sort_unstable();
        changes.dedup();
        image.push_changes(&changes);
    }
    image
}

/// Greyscale and colour formats: the photometric interpretation, the bits per sample, the samples
/// per pixel, and the kind of the extra sample if there is one.
pub(super) const SHADED_FORMATS: [(u64, u64, u64, Option<u64>); 14] = [
    (0, 4, 1, None),
    (0, 8, 1, None),
    (1, 2, 1, None),
    (1, 8, 1, None),
    (1, 16, 1, None),
    (1, 8, 2, Some(1)),
    (2, 8, 3, None),
    (2, 16, 3, None),
    (2, 8, 4, Some(1)),
    (2, 8, 4, Some(2)),
    (2, 16, 4, Some(2)),
    (3, 4, 1, None),
    (3, 8, 1, None),
    (5, 8, 4, None),
];

/// Returns an uncompressed page of random pixels in one of the [`SHADED_FORMATS`].
pub(super) fn shaded_noise(
    rng: &mut ChaCha8Rng,
    (photometric, bits, samples, extra): (u64, u64, u64, Option<u64>),
    width: u32,
    height: u32,
) -> TestPage {
    let length = (u64::from(width) * bits * samples).div_ceil(8) * u64::from(height);
    let colours = if photometric == 3 { 3 << bits } else { 0 };
    let palette: Vec<_> = (0..colours).map(|_| rng.random_range(0..=0xFFFF)).collect();
    TestPage::new(width, height, (0..length).map(|_| rng.random::<u8>()).collect())
        .with(258, &vec![bits; samples as usize])
        .with(262, &[photometric])
        .with(277, &[samples])
        .with(320, &palette)
        .with(338, extra.as_slice())
}
