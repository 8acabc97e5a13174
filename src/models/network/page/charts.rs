//! The sizes of the eight classic CCITT (now ITU-T) test charts, the standard sample pages for fax
//! compression. They are available as page kinds "itu1" to "itu8": a letter (1), a circuit diagram
//! (2), an invoice (3), dense text (4), text with figures (5), a graph (6), Japanese text (7), and
//! a handwritten memo above white-on-black lettering (8).
//!
//! The images themselves are not included.

use super::{PageSizes, Resolution};
use crate::base::units::Bytes;

/// The names of the charts.
pub(crate) const NAMES: [&str; 8] =
    ["itu1", "itu2", "itu3", "itu4", "itu5", "itu6", "itu7", "itu8"];

/// Returns the sizes of the chart called `name`, or `None` if there is no such chart.
pub(crate) fn lookup(name: &str, resolution: Resolution) -> Option<PageSizes> {
    let index = NAMES.iter().position(|&chart| chart == name)?;
    let (scan_lines, [mh, mr, mmr]) = match resolution {
        Resolution::Standard => (FINE_SCAN_LINES / 2, ENCODED_SIZES[index].0),
        Resolution::Fine => (FINE_SCAN_LINES, ENCODED_SIZES[index].1),
    };
    Some(PageSizes {
        raw: Bytes::new(scan_lines * PELS_PER_LINE / 8),
        mh: Bytes::new(mh),
        mr: Bytes::new(mr),
        mmr: Bytes::new(mmr),
    })
}

/// The bitmap of an A4 page at standard resolution.
pub(crate) const STANDARD_PAGE: Bytes = Bytes::new(FINE_SCAN_LINES / 2 * PELS_PER_LINE / 8);

/// Pels (pixels) per scan line (T.4 §2).
const PELS_PER_LINE: u64 = 1_728;

/// Scan lines per chart at fine resolution.
const FINE_SCAN_LINES: u64 = 2_376;

/// The encoded sizes of the charts in bytes, in the order of [`NAMES`]. Each entry is (standard,
/// fine), and each of those lists MH, MR and MMR.
///
/// Measured with libtiff 4.5.0 and Netpbm 11.1.0 on the charts of 1728 by 2376 pels. Standard
/// resolution uses the odd-numbered lines.
///
/// - The bitmap comes from `pamtotiff -miniswhite -none -xresolution=204 -yresolution=196` (98 for
///   standard resolution). At 98, libtiff encodes every second line one-dimensionally, and at 196
///   every fourth: K = 2 and K = 4 in T.4 §4.2.
/// - The size is the length of the single strip written by `tiffcp -c g3:1d -r 9999` for MH,
///   `-c g3:2d` for MR, and `-c g4` for MMR. EOL codes are not byte-aligned and there is no fill,
///   so the receiver's minimum scan line time is taken as zero.
/// - libtiff's MH and MR strips begin with an EOL code but lack RTC (return to control). RTC is
///   added here after the strip's last bit: six EOL codes of 12 bits for MH, or of 13 bits for MR
///   (T.4 §4.1, §4.2). MMR strips already include their end-of-block code (T.6 §2.4).
const ENCODED_SIZES: [([u64; 3], [u64; 3]); 8] = [
    ([18_739, 16_345, 12_016], [37_423, 25_967, 18_103]),
    ([17_166, 13_367, 7_472], [34_367, 19_656, 10_803]),
    ([32_540, 25_958, 17_387], [65_034, 40_797, 28_706]),
    ([54_037, 51_043, 45_877], [108_075, 81_815, 69_275]),
    ([34_155, 28_296, 20_350], [68_317, 44_157, 32_222]),
    ([25_574, 18_832, 9_994], [51_171, 28_245, 16_651]),
    ([53_266, 50_302, 45_199], [106_420, 81_465, 69_282]),
    ([31_406, 23_056, 12_666], [62_801, 33_014, 19_099]),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::models::network::facsimile::Coding;

    /// Fax calls made with spandsp, an open-source fax library, one per row.
    const MEASURED_CALLS: &str = include_str!("../../../../tests/fixtures/t30_calls.csv");

    #[test]
    fn size_falls_with_compression_and_grows_with_resolution() {
        for name in NAMES {
            let standard = lookup(name, Resolution::Standard).unwrap();
            let fine = lookup(name, Resolution::Fine).unwrap();
            assert_eq!((standard.raw.get(), fine.raw.get()), (256_608, 513_216));
            for page in [standard, fine] {
                assert!(page.mmr < page.mr && page.mr < page.mh && page.mh < page.raw, "{name}");
            }
            for encoding in Coding::ALL {
                let standard_size = standard.encoded(encoding).get();
                let fine_size = fine.encoded(encoding).get();
                assert!(
                    standard_size < fine_size && fine_size <= 2 * standard_size + 100,
                    "{name} {encoding}"
                );
            }
        }
    }

    #[test]
    fn lookup_rejects_unknown_names() {
        for name in ["itu0", "itu9", "ITU1", ""] {
            assert_eq!(lookup(name, Resolution::Fine), None);
        }
    }

    /// Compares charts 1 and 2 with the output of spandsp. Its sizes differ from ours only by
    /// padding at the end: sometimes one byte less for MH and MR, and one or two bytes more for
    /// MMR.
    #[test]
    fn sizes_match_spandsp_within_two_bytes() {
        let mut reader = csv::Reader::from_reader(MEASURED_CALLS.as_bytes());
        let mut pages_compared = 0;
        for call in reader.records() {
            let call = call.unwrap();
            // The columns used are 0 (document, whose first character is the chart number), 1
            // (resolution), 4 (encoding) and 7 (the size of each page, separated by semicolons).
            let name = format!("itu{}", &call[0][..1]);
            let resolution = match &call[1] {
                "std" => Resolution::Standard,
                "fine" => Resolution::Fine,
                other => panic!("unknown resolution {other}"),
            };
            let encoding = Coding::ALL.into_iter().find(|it| it.name() == &call[4]).unwrap();
            let our_size = lookup(&name, resolution).unwrap().encoded(encoding).get();
            for size_text in call[7].split(';') {
                let spandsp_size: u64 = size_text.parse().unwrap();
                let allowed = if encoding == Coding::Mmr {
                    our_size + 1..=our_size + 2
                } else {
                    our_size - 1..=our_size
                };
                assert!(
                    allowed.contains(&spandsp_size),
                    "{spandsp_size}, not {our_size}, in {call:?}"
                );
                pages_compared += 1;
            }
        }
        assert_eq!(pages_compared, 380);
    }
}
