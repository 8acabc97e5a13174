//! Cross-checks against libtiff: our decoder must read libtiff's files, and our encoder must
//! produce the same bytes as libtiff's. Requires `tiffcp` (Debian's libtiff-tools). Without it the
//! tests are skipped, except in CI, where they fail.

use std::fs;
use std::path::Path;
use std::process::Command;

use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use rand::RngExt as _;
use tempfile::TempDir;

use super::super::codec::encode_lines;
use super::super::tiff::first_strip;
use super::builder::{SHADED_FORMATS, shaded_noise};
use super::*;
use crate::tests::size::first_if_quick;

/// Converts `file` with one of libtiff's tools, and returns the result and the tool's warnings.
fn convert(tool: &str, folder: &Path, file: &[u8], options: &str) -> (Vec<u8>, String) {
    let [from, to] = ["from.tif", "to.tif"].map(|name| folder.join(name));
    fs::write(&from, file).unwrap();
    let output = Command::new(tool).args(options.split(' ')).args([&from, &to]).output().unwrap();
    assert!(output.status.success(), "{tool} {options}: {output:?}");
    (fs::read(to).unwrap(), String::from_utf8(output.stderr).unwrap())
}

/// Converts `file` with `tiffcp`, which must not warn, and returns the result.
fn tiffcp(folder: &Path, file: &[u8], options: &str) -> Vec<u8> {
    let (converted, warnings) = convert("tiffcp", folder, file, options);
    assert_eq!(warnings, "", "tiffcp {options}");
    converted
}

/// Returns the test images: one with every encodable run length and some longer runs in both
/// colours, solid images of many widths, and random images.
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
    let random = (0..40).map(|_| arbitrary_image().new_tree(&mut runner).unwrap().current());
    [image_from_runs(5_500, &every_run)].into_iter().chain(solid).chain(random).collect()
}

#[test]
fn encoder_output_matches_libtiff() {
    assert_encoded_like_libtiff(&all_images());
}

#[test]
#[ignore = "needs the ITU-T charts in FAXSIM_CHARTS"]
fn encoded_charts_match_libtiff() {
    let Some(loaded_charts) = itu_charts() else { return };
    assert_encoded_like_libtiff(&loaded_charts.map(|(_, chart)| chart.bitmap().clone()));
}

fn assert_encoded_like_libtiff(images: &[Bitmap]) {
    if !tools::is_installed("tiffcp") {
        return;
    }
    let folder = TempDir::new().unwrap();
    for (number, image) in images.iter().enumerate() {
        for (options, scheme, lines_per_inch) in [
            ("g3:1d", EncodingScheme::Mh, 196),
            ("g3:2d", EncodingScheme::Mr(2), 98),
            ("g3:2d", EncodingScheme::Mr(4), 196),
            ("g4", EncodingScheme::Mmr, 196),
        ] {
            let file = TestPage::uncompressed(image).with(283, &[lines_per_inch, 1]).to_file();
            // `-r 9999` allows so many rows per strip that the image fits in one.
            let theirs = tiffcp(folder.path(), &file, &format!("-r 9999 -c {options}"));
            let ours = match scheme {
                // libtiff writes the end-of-page marker for MMR, but omits the return to control
                // (RTC) for MH and MR.
                EncodingScheme::Mmr => encode(image, scheme),
                _ => encode_lines(image, scheme).bytes,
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
    if !tools::is_installed("tiffcp") {
        return;
    }
    let folder = TempDir::new().unwrap();
    let pages = vec![sample_page(3, 1), sample_page(3, 2).with_resolution(Resolution::Standard)];
    let file = write_tiff(&pages);
    for compression in
        ["none", "packbits", "lzw", "zip", "g3:1d", "g3:2d", "g3:1d:fill", "g3:2d:fill", "g4"]
    {
        // `-L` and `-B` select the byte order, `-f` the bit order, and `-r` the rows per strip.
        for layout_options in
            first_if_quick(2, ["-B -f lsb2msb", "-r 1", "-L", "-B", "-L -f lsb2msb -r 100"])
        {
            let options = format!("{layout_options} -c {compression}");
            assert!(
                read(&tiffcp(folder.path(), &file, &options)).as_ref() == Ok(&pages),
                "{options}"
            );
        }
    }
}

#[test]
fn reads_tiles_and_bigtiff() {
    if !tools::is_installed("tiffcp") {
        return;
    }
    let folder = TempDir::new().unwrap();
    let rng = &mut rng(7);
    for compression in ["none", "packbits", "lzw", "zip", "g3:1d", "g3:2d", "g4"] {
        for container in ["-L", "-L -8", "-B -8 -f lsb2msb"] {
            // Tiles reach past the right and bottom edges of most of these images.
            let width = rng.random_range(1..2_000);
            let height = rng.random_range(1..80);
            let file = TestPage::uncompressed(&strokes(rng, width, height)).to_file();
            let [tile_width, tile_height] = [40, 4].map(|most| 16 * rng.random_range(1..most));
            let expected = read(&file).unwrap();
            for layout in [format!("-t -w {tile_width} -l {tile_height}"), "-r 9".to_owned()] {
                let options = format!("{container} {layout} -c {compression}");
                let converted = tiffcp(folder.path(), &file, &options);
                assert!(read(&converted).as_ref() == Ok(&expected), "{width}x{height} {options}");
            }
        }
    }
}

#[test]
fn greyscale_and_colour_match_libtiff_in_every_layout() {
    if !tools::is_installed("tiffcp") {
        return;
    }
    let folder = TempDir::new().unwrap();
    let rng = &mut rng(8);
    let height = 18;
    for format @ (_, bits, samples, _) in SHADED_FORMATS {
        let file = shaded_noise(rng, format, WIDTH, height).to_file();
        let (ours, notes) = read_one(&file);
        assert_eq!(notes.len(), 1, "{notes:?}");
        let (theirs, _) = convert("tiff2rgba", folder.path(), &file, "-c none -r 9999");
        let pixels = first_strip(&theirs).as_chunks().0;
        assert_eq!(pixels.len() as u32, WIDTH * height);
        for (at, pixel) in (0..).zip(pixels) {
            // libtiff multiplies the colours by the opacity, and rounds to 8 bits.
            let [red, green, blue, opacity] = pixel.map(f64::from);
            let brightness = 0.299 * red + 0.587 * green + 0.114 * blue + 255.0 - opacity;
            if (brightness - 127.5).abs() > 2.0 {
                let is_black = is_black(&ours, at % WIDTH, at / WIDTH);
                assert_eq!(is_black, brightness < 127.5, "{format:?}, pixel {at}");
            }
        }
        let mut layouts = vec!["-c packbits -r 5", "-c lzw -B", "-c zip -8 -t -w 80 -l 16"];
        if bits >= 8 {
            layouts.extend(["-c lzw:2 -L -t -w 80 -l 16", "-c zip:2 -B -r 7"]);
        }
        // `tiffcp` separates only samples of 8 bits.
        if bits == 8 && samples > 1 {
            layouts.extend(["-c lzw:2 -p separate -r 7", "-c none -p separate -t -w 80 -l 16"]);
        }
        for options in layouts {
            let converted = read_one(&tiffcp(folder.path(), &file, options));
            assert!(converted == (ours.clone(), notes.clone()), "{format:?} {options}");
        }
    }
}

/// Returns the 0-based indices of the lines that `notes` name.
fn noted_lines(notes: &[String]) -> Vec<u32> {
    let lists = notes.iter().map(|note| note.split(" of page").next().unwrap());
    let ranges = lists.flat_map(|list| list.split([' ', ',']).skip(1)).filter(|it| !it.is_empty());
    let expand = |range: &str| {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        first.parse::<u32>().unwrap() - 1..last.parse().unwrap()
    };
    ranges.flat_map(expand).collect()
}

#[test]
fn noise_spoils_only_the_lines_that_depend_on_it_and_is_noted_whenever_libtiff_warns() {
    if !tools::is_installed("tiffcp") {
        return;
    }
    let folder = TempDir::new().unwrap();
    let height = 40;
    let mut warning_count = 0;
    for seed in 0..120 {
        let rng = &mut rng(seed);
        let image = strokes(rng, WIDTH, height);
        // Noise in the lower half never spoils most of the page.
        let hit = rng.random_range(height / 2..height);
        let (scheme, spoilt) = match seed % 3 {
            0 => (EncodingScheme::Mh, hit..hit + 1),
            1 => (EncodingScheme::Mr(4), hit..(hit + 1).next_multiple_of(4)),
            _ => (EncodingScheme::Mmr, hit..height),
        };
        let [start, end] = [hit, hit + 1].map(|rows| {
            let mut upper = image.clone();
            upper.truncate(rows);
            encode_lines(&upper, scheme).bytes.len()
        });
        let mut page = TestPage::fax(&image, scheme);
        // Setting bits between the EOL codes neither adds nor removes a line.
        page.blocks[0][rng.random_range(start + 2..end - 1)] |= rng.random::<u8>();
        let file = page.to_file();
        let (ours, notes) = read_one(&file);
        let bad_lines = noted_lines(&notes);
        assert!(bad_lines.iter().all(|line| spoilt.contains(line)), "seed {seed}: {notes:?}");
        for line in (0..height).filter(|line| !spoilt.contains(line)) {
            assert_eq!(ours.row(line), image.row(line), "seed {seed}, line {line}");
        }
        let (theirs, warnings) = convert("tiffcp", folder.path(), &file, "-i -c none -r 9999");
        if !warnings.is_empty() {
            warning_count += 1;
            assert!(!bad_lines.is_empty(), "seed {seed}: {warnings}");
        }
        // Noise can yield other valid code words. Up to the first noted line, both agree on them.
        let agreed = bad_lines.iter().min().map_or(height, |&line| line) as usize * image.row_len();
        assert!(ours.bytes()[..agreed] == first_strip(&theirs)[..agreed], "seed {seed}");
    }
    assert!(warning_count > 60, "only {warning_count} files are damaged");
}

#[test]
fn corrupt_deflate_strip_is_never_read_as_intact() {
    if !tools::is_installed("tiffcp") {
        return;
    }
    let folder = TempDir::new().unwrap();
    let rng = &mut rng(9);
    let image = strokes(rng, WIDTH, 30);
    let file = tiffcp(folder.path(), &TestPage::uncompressed(&image).to_file(), "-c zip -r 10");
    let strip = first_strip(&file);
    let start = file.windows(strip.len()).position(|window| window == strip).unwrap();
    for _ in 0..100 {
        let mut damaged = file.clone();
        damaged[start + rng.random_range(0..strip.len())] ^= 1 << rng.random_range(0..8);
        let (ours, notes) = read_one(&damaged);
        let bad_lines = noted_lines(&notes);
        assert!(bad_lines.iter().all(|&line| line < 10), "{notes:?}");
        for line in (0..30).filter(|line| !bad_lines.contains(line)) {
            assert_eq!(ours.row(line), image.row(line), "line {line}, {notes:?}");
        }
    }
}

#[test]
fn suggested_command_converts_other_compressions() {
    if !tools::is_installed("tiffcp") {
        return;
    }
    let folder = TempDir::new().unwrap();
    let image = strokes(&mut rng(10), WIDTH, 16);
    let shade = |at| [if is_black(&image, at % WIDTH, at / WIDTH) { 20 } else { 235 }; 3];
    let scan = TestPage::new(WIDTH, 16, (0..16 * WIDTH).flat_map(shade).collect());
    let scan = scan.with(258, &[8; 3]).with(262, &[2]).with(277, &[3]).to_file();
    let jpeg = tiffcp(folder.path(), &scan, "-c jpeg:95 -r 16");
    let message = read(&jpeg).unwrap_err().to_string();
    let (_, command) = message.split_once("`tiffcp ").unwrap();
    let (options, _) = command.split_once(" FILE").unwrap();
    assert_eq!(read_one(&tiffcp(folder.path(), &jpeg, options)).0, image);
}
