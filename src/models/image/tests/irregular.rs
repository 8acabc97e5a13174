//! Tests TIFF files that are damaged, unusual or too large.

use rand::RngExt as _;
use weezl::BitOrder;

use super::super::codec::encode_lines;
use super::builder::compress;
use super::*;

const FAX_SCHEMES: [EncodingScheme; 3] =
    [EncodingScheme::Mh, EncodingScheme::Mr(4), EncodingScheme::Mmr];

/// Packs a string of binary digits, ignoring spaces.
fn pack(digits: &str) -> Vec<u8> {
    let bits: Vec<_> = digits.bytes().filter(|&it| it != b' ').map(|it| it - b'0').collect();
    let byte = |bits: &[u8]| (0..).zip(bits).map(|(index, bit)| bit << (7 - index)).sum::<u8>();
    bits.chunks(8).map(byte).collect()
}

#[test]
fn byte_counts_may_be_missing_zero_or_too_large() {
    let image = strokes(&mut rng(1), WIDTH, 20);
    let twice = bitmap_from_fn(WIDTH, 40, |x, y| is_black(&image, x, y % 20));
    let pages = SCHEMES.map(|scheme| TestPage::fax(&image, scheme));
    for page in pages.into_iter().chain([TestPage::uncompressed(&image)]) {
        for counts in [&[][..], &[0], &[1 << 30]] {
            let mut page = page.clone().with(279, counts);
            assert!(read_one(&page.to_file()) == (image.clone(), vec![]), "{counts:?}");
            page.blocks.push(page.blocks[0].clone());
            let file = page.with(257, &[40]).with(278, &[20]).to_file();
            assert!(read_one(&file) == (twice.clone(), vec![]), "two strips, {counts:?}");
        }
    }
}

#[test]
fn page_that_ends_early_is_completed_in_white_up_to_half_its_length() {
    let image = strokes(&mut rng(2), WIDTH, 20);
    let pages = SCHEMES.map(|scheme| TestPage::fax(&image, scheme));
    let black_is_zero = TestPage::uncompressed(&image.inverted()).with(262, &[1]);
    // With 20 rows per strip, a whole strip is missing.
    let in_strips = TestPage::uncompressed(&image).with(278, &[20]);
    for page in pages.into_iter().chain([black_is_zero, in_strips]) {
        let file = |height: u32| page.clone().with(257, &[height.into()]).to_file();
        for height in [22, 40] {
            let expected = bitmap_from_fn(WIDTH, height, |x, y| y < 20 && is_black(&image, x, y));
            let note = format!(
                "lines 21-{height} of page 1 are unreadable and left white, so the sizes may be \
                 too small"
            );
            assert!(read_one(&file(height)) == (expected, vec![note]), "{:?}", page.tags);
        }
        let refusal = ImageError::MostlyDamaged { page: 1, bad_lines: 21, lines: 41 };
        assert_eq!(read_each(&file(41), &mut drop), Err(refusal));
        assert_eq!(read(&file(22)), Err(ImageError::Corrupt(1, None)), "`read` is strict");
    }
}

#[test]
fn vertical_code_may_make_an_empty_run() {
    // The first line has a black run from 4 to 6 (horizontal mode), and is white from there (V0).
    // The second turns black at 4 (V0), and white again at 4 (VL2).
    let strip = pack("001 1011 11 1   1 000010 1   1   000000000001 000000000001");
    let file = TestPage::new(WIDTH, 3, strip).with(259, &[4]).to_file();
    let expected = image_from_runs(WIDTH, &[vec![4, 2], vec![], vec![]]);
    assert_eq!(read_one(&file), (expected, vec![]));
}

#[test]
fn group_4_continues_after_an_overlong_line_only_if_the_data_stays_in_step() {
    // Three white lines (V0), one that ends a pixel too late (VR1), and further white ones.
    let notes = |later_lines: &str| {
        let strip = pack(&format!("111 011 {later_lines} 000000000001 000000000001"));
        read_one(&TestPage::new(WIDTH, 6, strip).with(259, &[4]).to_file()).1
    };
    assert!(notes("11")[0].starts_with("line 4 of page 1 is damaged"));
    for later_lines in ["1", "111"] {
        assert!(notes(later_lines)[0].starts_with("lines 4-6 of page 1 are unreadable"));
    }
}

#[test]
fn group_3_survives_stray_and_missing_end_of_line_codes() {
    let eol = "000000000001";
    let white = "010011011 00110101";
    let striped = "1011 11 011000 01011011";
    let stripe = vec![4, 2];
    let read_lines = |digits: String| {
        read_one(&TestPage::new(WIDTH, 4, pack(&digits)).with(259, &[3]).to_file())
    };
    let rest = format!("{eol} {white} {eol} {striped}");
    let expected =
        |second| image_from_runs(WIDTH, &[stripe.clone(), second, vec![], stripe.clone()]);
    // The first EOL is missing, or follows noise.
    for start in [String::new(), format!("1101 {eol}")] {
        let digits = format!("{start} {striped} {eol} {white} {rest}");
        assert_eq!(read_lines(digits), (expected(vec![]), vec![]));
    }
    let note = || vec!["line 2 of page 1 is damaged, so the sizes are approximate".to_owned()];
    // An empty or a short line is replaced by the line above, and one with a surplus is kept.
    for (second, kept) in
        [("", stripe.clone()), ("1011", stripe.clone()), (&format!("{white} 11"), vec![])]
    {
        let digits = format!("{eol} {striped} {eol} {second} {rest}");
        assert_eq!(read_lines(digits), (expected(kept), note()), "{second}");
    }
}

#[test]
fn strip_that_is_cut_short_keeps_its_complete_lines() {
    let image = strokes(&mut rng(3), WIDTH, 30);
    let mut upper = image.clone();
    upper.truncate(21);
    for scheme in FAX_SCHEMES {
        let mut page = TestPage::fax(&image, scheme);
        page.blocks[0].truncate(encode_lines(&upper, scheme).bytes.len() + 4);
        let (mut bitmap, notes) = read_one(&page.to_file());
        assert!(notes[0].contains(" 22") && notes.last().unwrap().contains("-30 "), "{notes:?}");
        bitmap.truncate(21);
        assert!(bitmap == upper, "{scheme:?}");
    }
}

#[test]
fn notes_stay_short_however_much_is_damaged() {
    // Every third strip of one line is empty.
    let mut page = TestPage::new(8, 30, vec![]).with(278, &[1]).with(259, &[4]);
    page.blocks = (1..=30).map(|line| pack(if line % 3 == 0 { "0" } else { "1" })).collect();
    let notes = read_each(&build(&vec![page; 9], false, false), &mut drop).unwrap();
    assert!(notes[4].starts_with("lines 3, 6, 9, 12, 15 and 5 more of page 5 are"), "{notes:?}");
    assert_eq!(notes[5..], ["pages 6-9 are damaged too"]);
}

#[test]
fn all_eight_orientations_are_turned_upright() {
    let height = 21;
    let upright = strokes(&mut rng(4), WIDTH, height);
    // The sides of the page at which the first stored row and column lie (TIFF 6.0, section 8).
    let sides = [
        ("top", "left"),
        ("top", "right"),
        ("bottom", "right"),
        ("bottom", "left"),
        ("left", "top"),
        ("right", "top"),
        ("right", "bottom"),
        ("left", "bottom"),
    ];
    for (orientation, (row_side, column_side)) in (1..).zip(sides) {
        let is_sideways = matches!(row_side, "left" | "right");
        let size = if is_sideways { (height, WIDTH) } else { (WIDTH, height) };
        let stored = bitmap_from_fn(size.0, size.1, |column, row| {
            let mut x = 0;
            let mut y = 0;
            for (side, distance) in [(row_side, row), (column_side, column)] {
                match side {
                    "left" => x = distance,
                    "right" => x = WIDTH - 1 - distance,
                    "top" => y = distance,
                    _ => y = height - 1 - distance,
                }
            }
            is_black(&upright, x, y)
        });
        let (along_rows, along_columns) = if is_sideways { (98, 204) } else { (204, 98) };
        let page = TestPage::fax(&stored, EncodingScheme::Mmr).with(274, &[orientation]);
        let file = page.with(282, &[along_rows, 1]).with(283, &[along_columns, 1]).to_file();
        let expected = PageImage::new(upright.clone(), Resolution::Standard);
        assert!(read(&file) == Ok(vec![expected]), "orientation {orientation}");
    }
}

#[test]
fn grey_turns_black_below_the_middle() {
    let ramp: Vec<_> = (0..WIDTH).map(|x| x.min(255) as u8).collect();
    let page = TestPage::new(WIDTH, 1, ramp).with(258, &[8]);
    // Without a photometric interpretation, 0 is black.
    for (photometric, runs) in [(&[1][..], [0, 128]), (&[], [0, 128]), (&[0], [128, WIDTH])] {
        let (bitmap, notes) = read_one(&page.clone().with(262, photometric).to_file());
        assert_eq!(bitmap, image_from_runs(WIDTH, &[runs.to_vec()]));
        assert!(notes[0].starts_with("page 1 is greyscale or colour"), "{notes:?}");
    }
}

#[test]
fn palette_values_may_have_any_size() {
    let image = strokes(&mut rng(5), WIDTH, 3);
    let byte_per_pixel =
        (0..3 * WIDTH).map(|at| u8::from(is_black(&image, at % WIDTH, at / WIDTH))).collect();
    let shaded = TestPage::new(WIDTH, 3, byte_per_pixel).with(258, &[8]);
    for light in [0xFF, 0xFFFF, u32::MAX.into(), u64::MAX] {
        for (page, colours) in [(TestPage::uncompressed(&image), 2), (shaded.clone(), 256)] {
            let palette = [light, 0].repeat(3 * colours / 2);
            let file = page.with(262, &[3]).with(320, &palette).to_file();
            assert!(read_one(&file).0 == image, "{colours} colours up to {light}");
        }
    }
}

#[test]
fn tile_may_hold_much_more_than_the_page() {
    let image = strokes(&mut rng(11), WIDTH, 1);
    let rng = &mut rng(11);
    let padding = (0..255 * image.row_len()).map(|_| rng.random());
    let tile: Vec<u8> = image.bytes().iter().copied().chain(padding).collect();
    for compression in [1, 5, 8, 32_773] {
        let page = TestPage::new(WIDTH, 1, compress(&tile, compression)).with(259, &[compression]);
        let file = page.with(322, &[WIDTH.into()]).with(323, &[256]).to_file();
        assert_eq!(read_one(&file), (image.clone(), vec![]), "compression {compression}");
    }
}

#[test]
fn reads_lzw_from_before_tiff_6() {
    let image = strokes(&mut rng(6), WIDTH, 50);
    let strip = weezl::encode::Encoder::new(BitOrder::Lsb, 8).encode(image.bytes()).unwrap();
    let file = TestPage::new(WIDTH, 50, strip).with(259, &[5]).to_file();
    assert_eq!(read_one(&file), (image, vec![]));
}

#[test]
fn limits_apply_before_any_page_is_decoded() {
    let error_for = |file: &[u8]| read_each(file, &mut |_| panic!("decoded a page")).unwrap_err();
    let page = TestPage::new(8, 1, vec![0]);
    let too_many = build(&vec![page.clone(); MAX_PAGES + 1], false, false);
    assert_eq!(error_for(&too_many), ImageError::TooManyPages);
    assert_eq!(error_for(&b"P1 1 1 1 ".repeat(MAX_PAGES + 1)), ImageError::TooManyPages);
    for (width, height) in [(1, 65_536), (65_536, 1), (30_000, 30_000), (1 << 32, 1 << 32)] {
        let huge = page.clone().with(256, &[width]).with(257, &[height]);
        assert_eq!(error_for(&build(&[page.clone(), huge], false, true)), ImageError::TooLarge(2));
    }
    let huge_tiles = page.with(322, &[1 << 31]).with(323, &[1 << 31]);
    assert_eq!(error_for(&huge_tiles.to_file()), ImageError::TooLarge(1));
}

#[test]
fn broken_list_of_pages_is_refused() {
    let page = TestPage::new(8, 1, vec![0]);
    let file = build(&[page.clone(), page], false, false);
    let (entries, _) = file.split_at(file.len() - 4);
    assert_eq!(read(entries).map(|pages| pages.len()), Ok(2), "only the final 0 is missing");
    assert_eq!(read(&file[..file.len() - 20]), Err(ImageError::LaterPagesLost(1)));
    // The second directory points back to the first.
    assert_eq!(read(&[entries, &file[4..8]].concat()), Err(ImageError::LaterPagesLost(2)));
}
