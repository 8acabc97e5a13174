//! Pages from outside: files of other programs, coded pages that are damaged, images of any size.

mod libtiff;

use std::path::Path;

use proptest::prelude::*;

use super::bitmap::{Bitmap, blacken};
use super::coding::{Scheme, decode, encode};
use super::fitting::{Density, fitted};
use super::page::WIDTH;
use super::*;
use crate::network::facsimile::Coding;
use crate::network::page::{Resolution, charts};

const SCHEMES: [Scheme; 5] = [Scheme::Mh, Scheme::Plain, Scheme::Mr(2), Scheme::Mr(4), Scheme::Mmr];

/// An image whose rows are black in these runs of white and black.
fn image(width: u32, rows: &[Vec<u32>]) -> Bitmap {
    let mut image = Bitmap::new(width);
    for runs in rows {
        let (mut row, mut at) = (vec![0; image.row_octets()], 0);
        for (run, is_black) in runs.iter().zip([false, true].into_iter().cycle()) {
            let end = (at + run).min(width);
            if is_black && end > at {
                blacken(&mut row, at, end);
            }
            at = end;
        }
        image.push(&row);
    }
    image
}

/// Images of all widths, some larger than any run that has a word, whose rows resemble those above them or don't.
fn images() -> impl Strategy<Value = Bitmap> {
    let width = prop_oneof![1..70_u32, 1_720..1_740_u32, 2_500..9_000_u32];
    let runs = |longest| prop::collection::vec(0..longest, 0..40);
    let row = prop_oneof![runs(4_u32), runs(70), runs(3_000)];
    (width, prop::collection::vec((row, 0..4_u32, any::<bool>()), 1..12)).prop_map(
        |(width, rows)| {
            let mut above = Vec::new();
            let rows = rows.into_iter().map(|(row, moved, is_new)| {
                above =
                    if is_new { row } else { above.iter().map(|run: &u32| run ^ moved).collect() };
                above.clone()
            });
            image(width, &rows.collect::<Vec<_>>())
        },
    )
}

proptest! {
    #[test]
    fn what_was_coded_is_decoded(image in images()) {
        for scheme in SCHEMES {
            let coded = encode(&image, scheme);
            prop_assert_eq!(&decode(&coded, scheme, image.width(), Some(image.height())), &Ok(image.clone()));
            if scheme != Scheme::Plain {
                prop_assert_eq!(&decode(&coded, scheme, image.width(), None), &Ok(image.clone()));
            }
        }
    }

    #[test]
    fn a_coded_page_that_is_cut_short_is_refused(image in images(), cut in 0.0..1.0) {
        for scheme in [Scheme::Mh, Scheme::Mr(4), Scheme::Mmr] {
            let coded = encode(&image, scheme);
            // The last words of an end may miss without harm.
            let rest = &coded[..(coded.len().saturating_sub(9) as f64 * cut) as usize];
            prop_assert!(decode(rest, scheme, image.width(), None).is_err());
        }
    }

    #[test]
    fn damaged_data_is_refused_or_another_image(
        image in images(),
        flips in prop::collection::vec((0.0..1.0, 0..8), 1..9),
        height in prop::option::of(1..2_000_u32),
    ) {
        for scheme in SCHEMES {
            let mut coded = encode(&image, scheme);
            for (at, bit) in &flips {
                let at = (coded.len() as f64 * at) as usize;
                coded[at] ^= 1_u8 << bit;
            }
            if let Ok(other) = decode(&coded, scheme, image.width(), height) {
                prop_assert_eq!(other.width(), image.width());
                prop_assert!(height.is_none_or(|height| other.height() == height));
            }
        }
    }

    #[test]
    fn any_octets_are_pages_or_an_error(octets in prop::collection::vec(any::<u8>(), 0..300), begin in 0..5_usize) {
        let begin: &[u8] = [&b""[..], b"II\x2A\0\x08\0\0\0\x05\0", b"MM\0\x2A\0\0\0\x08\0\x05", b"P4 9 9 ", b"P1 3 "][begin];
        let _ = read(&[begin, &octets].concat());
    }

    #[test]
    fn any_damage_to_a_file_gives_pages_or_an_error(
        flips in prop::collection::vec((any::<u16>(), any::<u8>()), 1..5),
        end in any::<u16>(),
    ) {
        let mut file = write_tiff(&[page(&[vec![3, 4], vec![9, 700]]), page(&[vec![1_728]])]);
        let length = file.len();
        for (at, octet) in flips {
            file[usize::from(at) % length] = octet;
        }
        let _ = read(&file);
        let _ = read(&file[..usize::from(end) % length]);
    }
}

fn page(rows: &[Vec<u32>]) -> Page {
    Page::new(image(WIDTH, rows), Resolution::Fine)
}

#[test]
fn pages_are_what_they_were_in_a_file() {
    let pages = [sample(7, 1), sample(7, 2).at(Resolution::Standard)];
    assert_eq!(read(&write_tiff(&pages)), Ok(pages.to_vec()));
}

/// A TIFF file with another field in the place of the short one that has this number.
fn with(file: &[u8], field: u16, other: [u16; 6]) -> Vec<u8> {
    let at = file.windows(4).rposition(|it| it[..2] == field.to_le_bytes() && it[2..] == [3, 0]);
    let mut file = file.to_vec();
    file[at.unwrap()..][..12].copy_from_slice(&other.map(u16::to_le_bytes).concat());
    file
}

#[test]
fn resolutions_are_in_inches_or_centimetres() {
    let page = sample(7, 1);
    let file = write_tiff(std::slice::from_ref(&page));
    let mut metric = with(&file, 296, [296, 3, 1, 0, 3, 0]);
    assert!(read(&metric) != Ok(vec![page.clone()]), "204 pels a centimetre make it small");
    // The two fractions stand at the end.
    let at = metric.len() - 16;
    metric[at..].copy_from_slice(&[8_031, 100, 7_717, 100].map(u32::to_le_bytes).concat());
    assert!(read(&metric) == Ok(vec![page]));
}

#[test]
fn what_is_black_is_as_the_file_says() {
    let page = sample(7, 1);
    let file = write_tiff(std::slice::from_ref(&page));
    let inverted = Page::new(page.bitmap().inverted(), Resolution::Fine);
    assert!(read(&with(&file, 262, [262, 3, 1, 0, 1, 0])) == Ok(vec![inverted.clone()]));
    for (colours, page) in [([0xFFFF, 0].repeat(3), page), ([0, 0xFFFF].repeat(3), inverted)] {
        // Red, green and blue of both colours stand at the end.
        let at = file.len() as u32;
        let palette = with(&file, 297, [320, 3, 6, 0, at as u16, (at >> 16) as u16]);
        let palette = with(&palette, 262, [262, 3, 1, 0, 3, 0]);
        let colours = colours.into_iter().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
        assert!(read(&[palette, colours].concat()) == Ok(vec![page]));
    }
}

#[test]
fn pages_are_what_they_were_on_a_line() {
    for page in [sample(1, 1), sample(1, 1).at(Resolution::Standard)] {
        for coding in Coding::ALL {
            let again = Page::decoded(&page.coded(coding), coding, page.resolution());
            assert_eq!(again.as_ref(), Ok(&page), "{coding}");
        }
    }
}

#[test]
fn a_sample_says_whose_it_is() {
    assert_ne!(sample(1, 1), sample(2, 1));
    assert_ne!(sample(1, 1), sample(1, 2));
    let _ = sample(u64::MAX, u32::MAX);
    // As much as a letter: between the charts with the least and the most on them.
    let (sizes, charts) = (sample(1, 1).sizes(), ["itu2", "itu4"]);
    let [least, most] = charts.map(|name| charts::lookup(name, Resolution::Fine).unwrap());
    for coding in Coding::ALL {
        let size = sizes.encoded(coding);
        assert!(least.encoded(coding) < size && size < most.encoded(coding), "{coding}: {size}");
    }
}

/// The ITU-T charts with their names. They are not here; `FAXSIM_CHARTS` names a folder with itu1.pbm to itu8.pbm, where there
/// is one.
fn itu_charts() -> Vec<(&'static str, Page)> {
    let Some(folder) = std::env::var_os("FAXSIM_CHARTS") else { return Vec::new() };
    let chart = |name| {
        let octets = std::fs::read(Path::new(&folder).join(format!("{name}.pbm"))).unwrap();
        (name, read(&octets).unwrap().remove(0))
    };
    charts::NAMES.map(chart).into()
}

#[test]
fn charts_have_the_sizes_in_the_table() {
    for (name, fine) in itu_charts() {
        let mut every_second = Bitmap::new(WIDTH);
        for row in fine.bitmap().rows().step_by(2) {
            every_second.push(row);
        }
        for page in [fine, Page::new(every_second, Resolution::Standard)] {
            assert_eq!(Some(page.sizes()), charts::lookup(name, page.resolution()), "{name}");
        }
    }
}

#[test]
fn pages_of_facsimiles_stay_as_they_are_and_others_become_such() {
    use Resolution::{Fine, Standard};
    let dots = |across: u64, down: u64| Some(Density { across: across * 100, down: down * 100 });
    let size = |width, height, density| {
        let image = image(width, &vec![vec![1, 1]; height]);
        let page = fitted(image, density).unwrap();
        (page.bitmap().height(), page.resolution())
    };
    for (density, resolution) in [
        (dots(204, 196), Fine),
        (dots(200, 200), Fine),
        (dots(204, 98), Standard),
        (dots(200, 100), Standard),
    ] {
        assert_eq!(size(WIDTH, 1_000, density), (1_000, resolution));
    }
    // Without a density their length tells.
    assert_eq!(size(WIDTH, 1_449, None), (1_449, Standard));
    assert_eq!(size(WIDTH, 1_450, None), (1_450, Fine));
    // A4 and letter, as scanners and office copiers make them; a sheet of A3 becomes A4.
    assert_eq!(size(2_480, 3_508, dots(300, 300)), (2_287, Fine));
    assert_eq!(size(2_480, 3_508, None), (2_352, Fine));
    assert_eq!(size(5_100, 6_600, dots(600, 600)), (2_151, Fine));
    assert_eq!(size(4_961, 3_508, dots(300, 300)), (1_176, Fine));
    assert_eq!(size(WIDTH, 4_000, dots(204, 391)), (2_001, Fine));
    // A strip of paper that a page is long for each pel of.
    assert_eq!(fitted(image(1, &vec![vec![1]; 1_000]), None), None);
}

#[test]
fn fine_lines_are_merged_and_standard_ones_repeated() {
    let fine = page(&[vec![0, 1], vec![5, 1], vec![9, 1]]);
    let standard = Page::new(image(WIDTH, &[vec![0, 1, 4, 1], vec![9, 1]]), Resolution::Standard);
    assert_eq!(fine.clone().at(Resolution::Standard), standard);
    assert_eq!(fine.clone().at(Resolution::Fine), fine);
    let again = standard.clone().at(Resolution::Fine);
    assert_eq!(again.bitmap().height(), 4);
    assert_eq!(again.at(Resolution::Standard), standard);
}

#[test]
fn bitmaps_of_netpbm_are_read() {
    let packed = b"P4\n# made by hand\n12 2\n\xF0\x00\x00\xF0";
    let digits = b"P1 12 2 111100000000 # a row\n0 0 0 0 0 0 0 0 1 1 1 1\n";
    let pages = read(packed).unwrap();
    assert_eq!(read(digits).as_ref(), Ok(&pages));
    assert_eq!(pages[0].bitmap().row(0)[..73], [vec![0xFF; 72], vec![0]].concat());
    assert_eq!(read(&[packed.as_slice(), digits].concat()).unwrap().len(), 2);
    assert_eq!(read(&packed[..packed.len() - 1]), Err(Error::Short(1, Some(2))));
    for wrong in [&b"P4"[..], b"P4 0 5 ", b"P4 x 5 ", b"P1 3"] {
        assert_eq!(read(wrong), Err(Error::Damaged(1, None)));
    }
    assert_eq!(read(b"P4 99999 99999 "), Err(Error::Large(1)));
}

#[test]
fn what_is_no_fax_says_what_it_is_and_what_to_do() {
    let said = |octets: &[u8]| read(octets).unwrap_err().to_string();
    insta::assert_snapshot!(
        [
            said(b"%PDF-1.7\n"),
            said(b"\xFF\xD8\xFF\xE0\0\x10JFIF"),
            said(b"P5 9 9 255 "),
            said(b"Dear Sir"),
            said(b"II\x2B\0\x08\0\0\0"),
            said(b"II\x2A\0\x08\0\0\0"),
            said(b"P4 8 3 \0"),
        ]
        .join("\n")
    );
}
