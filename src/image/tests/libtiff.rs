//! Cross-checks against libtiff: our decoder must read libtiff's files, and our encoder must
//! produce the same octets as libtiff's. Requires `tiffcp` (Debian's libtiff-tools). Without it the
//! tests are skipped, except in CI, where they fail.

use std::fs;
use std::path::Path;
use std::process::Command;

use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use tempfile::TempDir;

use super::super::codec::encode_lines;
use super::super::tiff::first_strip;
use super::*;

/// Returns whether `tiffcp` is installed. Panics in CI if it is not.
fn has_tiffcp() -> bool {
    let is_installed = Command::new("tiffcp").arg("-h").output().is_ok();
    if !is_installed {
        assert!(std::env::var_os("CI").is_none(), "libtiff's tiffcp must be installed in CI");
        eprintln!("skipped: tiffcp is not installed (Debian's libtiff-tools)");
    }
    is_installed
}

/// Converts `file` with `tiffcp` and returns the result.
fn tiffcp(folder: &Path, file: &[u8], options: &str) -> Vec<u8> {
    let [from, to] = ["from.tif", "to.tif"].map(|name| folder.join(name));
    fs::write(&from, file).unwrap();
    let output =
        Command::new("tiffcp").args(options.split(' ')).args([&from, &to]).output().unwrap();
    assert!(output.status.success() && output.stderr.is_empty(), "tiffcp {options}: {output:?}");
    fs::read(to).unwrap()
}

/// Builds an uncompressed TIFF file from `image`.
fn uncompressed_tiff(image: &Bitmap, lines_per_inch: u32) -> Vec<u8> {
    let (pixels, entry_count) = (image.octets(), 11_u16);
    // The rational values follow the 8-octet file header and the directory, which consists of the
    // entry count, the 12-octet entries and the offset of the next directory.
    let rationals_offset = 8 + 2 + u32::from(entry_count) * 12 + 4;
    // Each entry is a tag (see `tiff::tag`), a type (3 is SHORT, 4 LONG, 5 RATIONAL) and a value.
    let entries = [
        (256, 4, image.width()),
        (257, 4, image.height()),
        (258, 3, 1),
        (259, 3, 1),
        (262, 3, 0),
        (273, 4, rationals_offset + 16),
        (277, 3, 1),
        (278, 4, image.height()),
        (279, 4, pixels.len() as u32),
        (282, 5, rationals_offset),
        (283, 5, rationals_offset + 8),
    ];
    let mut file = b"II\x2A\0\x08\0\0\0".to_vec();
    file.extend(entry_count.to_le_bytes());
    for (tag, value_type, value) in entries {
        // The entry's count of values is 1, written as two 16-bit words.
        file.extend([tag, value_type, 1, 0].map(u16::to_le_bytes).concat());
        file.extend(value.to_le_bytes());
    }
    // No further directory (0), then the horizontal and vertical resolutions as fractions.
    file.extend([0, 204, 1, lines_per_inch, 1].map(u32::to_le_bytes).concat());
    file.extend(pixels);
    file
}

/// Returns the test images: one with every encodable run length and some longer runs in both
/// colours, solid images of many widths, random images, and the ITU-T test charts if they are
/// available.
fn all_images() -> Vec<Bitmap> {
    let every_run =
        (0..2_700).map(|run| vec![run % 5, run, 3, 2_700 - run, run % 7]).collect::<Vec<_>>();
    let solid = [1, 7, 8, 9, 1_728, 2_559, 2_560, 2_623, 2_624, 5_183, 5_184, 9_001]
        .into_iter()
        .flat_map(|width| {
            [
                image_from_runs(width, &vec![vec![]; 9]),
                image_from_runs(width, &vec![vec![0, width]; 9]),
            ]
        });
    let mut runner = TestRunner::deterministic();
    let charts = itu_charts().into_iter().map(|(_, chart)| chart.bitmap().clone());
    let random = (0..40).map(|_| arbitrary_image().new_tree(&mut runner).unwrap().current());
    [image_from_runs(5_500, &every_run)]
        .into_iter()
        .chain(solid)
        .chain(random)
        .chain(charts)
        .collect()
}

#[test]
fn encoder_output_matches_libtiff() {
    if !has_tiffcp() {
        return;
    }
    let folder = TempDir::new().unwrap();
    for (number, image) in all_images().iter().enumerate() {
        for (options, scheme, lines_per_inch) in [
            ("g3:1d", EncodingScheme::Mh, 196),
            ("g3:2d", EncodingScheme::Mr(2), 98),
            ("g3:2d", EncodingScheme::Mr(4), 196),
            ("g4", EncodingScheme::Mmr, 196),
        ] {
            let file = uncompressed_tiff(image, lines_per_inch);
            // `-r 9999` allows so many rows per strip that the image fits in one.
            let theirs = tiffcp(folder.path(), &file, &format!("-r 9999 -c {options}"));
            let ours = match scheme {
                // libtiff writes the end-of-page marker for MMR, but omits the return to control
                // (RTC) for MH and MR.
                EncodingScheme::Mmr => encode(image, scheme),
                _ => encode_lines(image, scheme).octets,
            };
            assert!(
                first_strip(&theirs) == ours,
                "image {number} of {} pixels, {scheme:?}",
                image.width()
            );
        }
    }
}

#[test]
fn reads_files_written_by_libtiff() {
    if !has_tiffcp() {
        return;
    }
    let folder = TempDir::new().unwrap();
    let pages = vec![sample_page(3, 1), sample_page(3, 2).with_resolution(Resolution::Standard)];
    let file = write_tiff(&pages);
    for compression in
        ["none", "packbits", "lzw", "zip", "g3:1d", "g3:2d", "g3:1d:fill", "g3:2d:fill", "g4"]
    {
        // `-L` and `-B` select the byte order, `-f` the bit order, and `-r` the rows per strip.
        for layout_options in ["-L", "-B", "-B -f lsb2msb", "-L -f lsb2msb -r 100", "-r 1"] {
            let options = format!("{layout_options} -c {compression}");
            assert!(
                read(&tiffcp(folder.path(), &file, &options)).as_ref() == Ok(&pages),
                "{options}"
            );
        }
    }
}
