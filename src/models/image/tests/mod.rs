//! Tests for page images: round trips, files from other programs, corrupt data and scaling.

mod builder;
mod fuzz;
mod irregular;
mod libtiff;

use proptest::prelude::*;
use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;

use super::bitmap::{Bitmap, fill_black};
use super::codec::{EncodingScheme, decode, encode};
use super::page::WIDTH;
use super::scaling::{PixelDensity, fit_to_page};
use super::*;
use crate::models::network::facsimile::Coding;
use crate::models::network::page::{Resolution, charts};
use crate::tests::{repository, tools};
use builder::{TestPage, build, strokes};

const SCHEMES: [EncodingScheme; 5] = [
    EncodingScheme::Mh,
    EncodingScheme::CcittRle,
    EncodingScheme::Mr(2),
    EncodingScheme::Mr(4),
    EncodingScheme::Mmr,
];

/// Builds an image from the run lengths of each row, which alternate between white and black,
/// starting with white.
fn image_from_runs(width: u32, rows: &[Vec<u32>]) -> Bitmap {
    let mut image = Bitmap::new(width);
    for runs in rows {
        let mut row = vec![0; image.row_len()];
        let mut at = 0;
        for (run, is_black) in runs.iter().zip([false, true].into_iter().cycle()) {
            let end = (at + run).min(width);
            if is_black && end > at {
                fill_black(&mut row, at, end);
            }
            at = end;
        }
        image.push_row(&row);
    }
    image
}

fn bitmap_from_fn(width: u32, height: u32, is_black: impl Fn(u32, u32) -> bool) -> Bitmap {
    let mut image = Bitmap::new(width);
    for y in 0..height {
        let mut row = vec![0; image.row_len()];
        for x in (0..width).filter(|&x| is_black(x, y)) {
            row[x as usize / 8] |= 0x80 >> (x % 8);
        }
        image.push_row(&row);
    }
    image
}

fn is_black(image: &Bitmap, x: u32, y: u32) -> bool {
    image.row(y)[x as usize / 8] & 0x80 >> (x % 8) != 0
}

fn rng(seed: u64) -> ChaCha8Rng {
    ChaCha8Rng::seed_from_u64(seed)
}

/// Returns the only page of a file, and the notes on it.
#[track_caller]
fn read_one(file: &[u8]) -> (Bitmap, Vec<String>) {
    let mut pages = Vec::new();
    let notes = read_each(file, &mut |page| pages.push(page.bitmap)).unwrap();
    let [page] = pages.try_into().expect("the file has one page");
    (page, notes)
}

/// Generates images of various widths, some wider than the longest run with its own code word. Each
/// row is either new or a slight variation of the row above.
fn arbitrary_image() -> impl Strategy<Value = Bitmap> {
    let width = prop_oneof![1..70_u32, 1_720..1_740_u32, 2_500..9_000_u32];
    let runs = |max_run| prop::collection::vec(0..max_run, 0..40);
    let row = prop_oneof![runs(4_u32), runs(70), runs(3_000)];
    (width, prop::collection::vec((row, 0..4_u32, any::<bool>()), 1..12)).prop_map(
        |(width, rows)| {
            let mut above = Vec::new();
            let rows = rows.into_iter().map(|(row, jitter, is_new)| {
                above =
                    if is_new { row } else { above.iter().map(|run: &u32| run ^ jitter).collect() };
                above.clone()
            });
            image_from_runs(width, &rows.collect::<Vec<_>>())
        },
    )
}

proptest! {
    #[test]
    fn encoding_round_trips(image in arbitrary_image()) {
        for scheme in SCHEMES {
            let encoded = encode(&image, scheme);
            prop_assert_eq!(
                &decode(&encoded, scheme, image.width(), Some(image.height())),
                &Ok(image.clone())
            );
            // Without a height, the decoder needs an end-of-page marker, which `CcittRle` lacks.
            if scheme != EncodingScheme::CcittRle {
                prop_assert_eq!(&decode(&encoded, scheme, image.width(), None), &Ok(image.clone()));
            }
        }
    }

    #[test]
    fn truncated_page_is_rejected(image in arbitrary_image(), kept_fraction in 0.0..1.0) {
        for scheme in [EncodingScheme::Mh, EncodingScheme::Mr(4), EncodingScheme::Mmr] {
            let encoded = encode(&image, scheme);
            // Cut at least 9 bytes, because the tail of the end-of-page marker is not needed for
            // decoding.
            let truncated = &encoded[..(encoded.len().saturating_sub(9) as f64 * kept_fraction) as usize];
            prop_assert!(decode(truncated, scheme, image.width(), None).is_err());
        }
    }

    #[test]
    fn corrupt_data_is_rejected_or_keeps_the_image_size(
        image in arbitrary_image(),
        // Each flip is a byte's position, as a fraction of the data's length, and a bit number.
        overwrites in prop::collection::vec((0.0..1.0, 0..8), 1..9),
        height in prop::option::of(1..2_000_u32),
    ) {
        for scheme in SCHEMES {
            let mut encoded = encode(&image, scheme);
            for (at, bit) in &overwrites {
                let at = (encoded.len() as f64 * at) as usize;
                encoded[at] ^= 1_u8 << bit;
            }
            if let Ok(decoded) = decode(&encoded, scheme, image.width(), height) {
                prop_assert_eq!(decoded.width(), image.width());
                prop_assert!(height.is_none_or(|height| decoded.height() == height));
            }
        }
    }

    #[test]
    fn reading_arbitrary_input_never_panics(
        bytes in prop::collection::vec(any::<u8>(), 0..300),
        prefix_index in 0..5_usize,
    ) {
        let prefix: &[u8] = [&b""[..], b"II\x2A\0\x08\0\0\0\x05\0", b"MM\0\x2A\0\0\0\x08\0\x05", b"P4 9 9 ", b"P1 3 "][prefix_index];
        let _ = read(&[prefix, &bytes].concat());
    }

    #[test]
    fn reading_corrupt_tiff_never_panics(
        overwrites in prop::collection::vec((any::<u16>(), any::<u8>()), 1..5),
        end in any::<u16>(),
    ) {
        let mut file = write_tiff(&[
            page_from_runs(&[vec![3, 4], vec![9, 700]]),
            page_from_runs(&[vec![1_728]]),
        ]);
        let length = file.len();
        for (at, byte) in overwrites {
            file[usize::from(at) % length] = byte;
        }
        let _ = read(&file);
        let _ = read(&file[..usize::from(end) % length]);
    }
}

fn page_from_runs(rows: &[Vec<u32>]) -> PageImage {
    PageImage::new(image_from_runs(WIDTH, rows), Resolution::Fine)
}

#[test]
fn pages_round_trip_through_tiff() {
    let pages = [sample_page(7, 1), sample_page(7, 2).with_resolution(Resolution::Standard)];
    assert_eq!(read(&write_tiff(&pages)), Ok(pages.to_vec()));
}

/// Returns a copy of the TIFF `file` in which the directory entry of type SHORT for `tag` is
/// replaced by `entry`. The six words of `entry` are the tag, the type (3 is SHORT), the count (two
/// words) and the value or offset (two words).
fn replace_entry(file: &[u8], tag: u16, entry: [u16; 6]) -> Vec<u8> {
    let at = file.windows(4).rposition(|it| it[..2] == tag.to_le_bytes() && it[2..] == [3, 0]);
    let mut file = file.to_vec();
    file[at.unwrap()..][..12].copy_from_slice(&entry.map(u16::to_le_bytes).concat());
    file
}

#[test]
fn resolution_unit_may_be_inches_or_centimetres() {
    let page = sample_page(7, 1);
    let file = write_tiff(std::slice::from_ref(&page));
    // Set ResolutionUnit (296) to centimetres (3).
    let mut in_centimetres = replace_entry(&file, 296, [296, 3, 1, 0, 3, 0]);
    assert!(
        read(&in_centimetres) != Ok(vec![page.clone()]),
        "204 pixels per centimetre shrink the page"
    );
    // The horizontal and vertical resolutions are two fractions at the end of the file. Replace
    // them with 80.31 and 77.17 pixels per centimetre, which are 204 and 196 per inch.
    let at = in_centimetres.len() - 16;
    in_centimetres[at..].copy_from_slice(&[8_031, 100, 7_717, 100].map(u32::to_le_bytes).concat());
    assert_eq!(read(&in_centimetres), Ok(vec![page]));
}

#[test]
fn photometric_interpretation_and_palette_are_honoured() {
    let page = sample_page(7, 1);
    let file = write_tiff(std::slice::from_ref(&page));
    let inverted = PageImage::new(page.bitmap().inverted(), Resolution::Fine);
    // PhotometricInterpretation (262) is 1 for black-is-zero and 3 for a palette.
    assert_eq!(read(&replace_entry(&file, 262, [262, 3, 1, 0, 1, 0])), Ok(vec![inverted.clone()]));
    for (colours, page) in [([0xFFFF, 0].repeat(3), page), ([0, 0xFFFF].repeat(3), inverted)] {
        // Append the colour map, which holds the red, green and blue values of both colours. The
        // entry for ColorMap (320) takes the place of the one for PageNumber (297).
        let at = file.len() as u32;
        let palette = replace_entry(&file, 297, [320, 3, 6, 0, at as u16, (at >> 16) as u16]);
        let palette = replace_entry(&palette, 262, [262, 3, 1, 0, 3, 0]);
        let colours = colours.into_iter().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
        assert_eq!(read(&[palette, colours].concat()), Ok(vec![page]));
    }
}

#[test]
fn pages_round_trip_through_every_encoding() {
    for page in [sample_page(1, 1), sample_page(1, 1).with_resolution(Resolution::Standard)] {
        for coding in Coding::ALL {
            let decoded = PageImage::decode(&page.encode(coding), coding, page.resolution());
            assert_eq!(decoded.as_ref(), Ok(&page), "{coding}");
        }
    }
}

#[test]
fn sample_pages_are_distinct_and_of_realistic_size() {
    assert_ne!(sample_page(1, 1), sample_page(2, 1));
    assert_ne!(sample_page(1, 1), sample_page(1, 2));
    // The longest labels must not cause a panic.
    let _ = sample_page(u64::MAX, u32::MAX);
    // The encoded size lies between those of the sparsest and the densest ITU chart.
    let sizes = sample_page(1, 1).sizes();
    let charts = ["itu2", "itu4"];
    let [sparsest, densest] = charts.map(|name| charts::lookup(name, Resolution::Fine).unwrap());
    for coding in Coding::ALL {
        let size = sizes.encoded(coding);
        assert!(
            sparsest.encoded(coding) < size && size < densest.encoded(coding),
            "{coding}: {size}"
        );
    }
}

/// Loads the ITU-T test charts with their names. The charts are not in the repository:
/// `FAXSIM_CHARTS` must name a folder with `itu1.pbm` to `itu8.pbm`, or the test is skipped.
fn itu_charts() -> Option<[(&'static str, PageImage); 8]> {
    let Some(folder) = std::env::var_os("FAXSIM_CHARTS") else {
        tools::report_skipped("FAXSIM_CHARTS does not name a folder with the ITU-T charts");
        return None;
    };
    let chart = |name| {
        let path = repository().join(&folder).join(format!("{name}.pbm"));
        (name, read(&std::fs::read(path).unwrap()).unwrap().remove(0))
    };
    Some(charts::NAMES.map(chart))
}

#[test]
#[ignore = "needs the ITU-T charts in FAXSIM_CHARTS"]
fn chart_sizes_match_the_built_in_table() {
    let Some(loaded_charts) = itu_charts() else { return };
    for (name, fine) in loaded_charts {
        let mut alternate_rows = Bitmap::new(WIDTH);
        for row in fine.bitmap().rows().step_by(2) {
            alternate_rows.push_row(row);
        }
        for page in [fine, PageImage::new(alternate_rows, Resolution::Standard)] {
            assert_eq!(Some(page.sizes()), charts::lookup(name, page.resolution()), "{name}");
        }
    }
}

#[test]
fn fax_sized_images_are_kept_and_others_are_scaled() {
    use Resolution::{Fine, Standard};
    let dpi = |horizontal: u64, vertical: u64| {
        Some(PixelDensity { horizontal: horizontal * 100, vertical: vertical * 100 })
    };
    let height_and_resolution = |width, height, density| {
        let image = image_from_runs(width, &vec![vec![1, 1]; height]);
        let page = fit_to_page(image, density).unwrap();
        (page.bitmap().height(), page.resolution())
    };
    for (density, resolution) in [
        (dpi(204, 196), Fine),
        (dpi(200, 200), Fine),
        (dpi(204, 98), Standard),
        (dpi(200, 100), Standard),
    ] {
        assert_eq!(height_and_resolution(WIDTH, 1_000, density), (1_000, resolution));
    }
    // Without a density, the height determines the resolution.
    assert_eq!(height_and_resolution(WIDTH, 1_449, None), (1_449, Standard));
    assert_eq!(height_and_resolution(WIDTH, 1_450, None), (1_450, Fine));
    // Scans of A4 at 300 dpi, A4 of unknown density, US Letter at 600 dpi, and landscape A3 at 300
    // dpi, which is shrunk to the page width.
    assert_eq!(height_and_resolution(2_480, 3_508, dpi(300, 300)), (2_287, Fine));
    assert_eq!(height_and_resolution(2_480, 3_508, None), (2_352, Fine));
    assert_eq!(height_and_resolution(5_100, 6_600, dpi(600, 600)), (2_151, Fine));
    assert_eq!(height_and_resolution(4_961, 3_508, dpi(300, 300)), (1_176, Fine));
    // A fax with twice the vertical density of fine resolution loses half of its lines.
    assert_eq!(height_and_resolution(WIDTH, 4_000, dpi(204, 391)), (2_001, Fine));
    // An image one pixel wide would be too long after scaling to the page width.
    assert_eq!(fit_to_page(image_from_runs(1, &vec![vec![1]; 1_000]), None), None);
}

#[test]
fn fine_lines_are_merged_and_standard_ones_repeated() {
    let fine = page_from_runs(&[vec![0, 1], vec![5, 1], vec![9, 1]]);
    let standard = PageImage::new(
        image_from_runs(WIDTH, &[vec![0, 1, 4, 1], vec![9, 1]]),
        Resolution::Standard,
    );
    assert_eq!(fine.clone().with_resolution(Resolution::Standard), standard);
    assert_eq!(fine.clone().with_resolution(Resolution::Fine), fine);
    let fine_again = standard.clone().with_resolution(Resolution::Fine);
    assert_eq!(fine_again.bitmap().height(), 4);
    assert_eq!(fine_again.with_resolution(Resolution::Standard), standard);
}

#[test]
fn reads_packed_and_ascii_pbm() {
    let packed = b"P4\n# made by hand\n12 2\n\xF0\x00\x00\xF0";
    let ascii = b"P1 12 2 111100000000 # a row\n0 0 0 0 0 0 0 0 1 1 1 1\n";
    let pages = read(packed).unwrap();
    assert_eq!(read(ascii).as_ref(), Ok(&pages));
    // The image is scaled to the page width, so its first 4 of 12 pixels become 72 black bytes.
    assert_eq!(pages[0].bitmap().row(0)[..73], [vec![0xFF; 72], vec![0]].concat());
    assert_eq!(read(&[packed.as_slice(), ascii].concat()).unwrap().len(), 2);
    assert_eq!(read(&packed[..packed.len() - 1]), Err(ImageError::Truncated(1, Some(2))));
    for invalid in [&b"P4"[..], b"P4 0 5 ", b"P4 x 5 ", b"P1 3"] {
        assert_eq!(read(invalid), Err(ImageError::Corrupt(1, None)));
    }
    assert_eq!(read(b"P4 99999 99999 "), Err(ImageError::TooLarge(1)));
}

#[test]
fn errors_name_the_format_and_suggest_a_fix() {
    let error_for = |bytes: &[u8]| read(bytes).unwrap_err().to_string();
    let page = || TestPage::new(8, 1, vec![0]);
    insta::assert_snapshot!(
        [
            error_for(b"%PDF-1.7\n"),
            error_for(b"\xFF\xD8\xFF\xE0\0\x10JFIF"),
            error_for(b"P5 9 9 255 "),
            error_for(b"Dear Sir"),
            error_for(b"%!PS-Adobe-3.0"),
            error_for(b"PK\x03\x04"),
            error_for(&page().with(259, &[7]).to_file()),
            error_for(&page().with(258, &[32]).with(339, &[3]).to_file()),
            error_for(&page().with(258, &[8]).with(262, &[8]).to_file()),
            error_for(&page().with(257, &[9]).to_file()),
            error_for(&page().with(257, &[99_999]).to_file()),
            error_for(b"II\x2A\0\x08\0\0\0"),
            error_for(b"P4 8 3 \0"),
        ]
        .join("\n")
    );
}
