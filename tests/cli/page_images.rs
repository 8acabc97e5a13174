//! Tests image files as fax pages: their description by `faxsim explain`, and scenarios that refer
//! to them.

use std::fs;

use super::TestDir;

const OFFICE: &str = r#"
length = "1 h"
[servers.fax]

[pages.bill]
file = "bill.pbm"

[documents.order]
pages = ["bill", "itu1"]

[[traffic]]
at = "0 s"
"#;

/// Returns a PBM image of a bill (an invoice) with two pages: a white one of 10 scan lines and a
/// black one of 2,000. Each scan line has 1,728 pixels, or 216 bytes.
fn bill_pbm() -> Vec<u8> {
    let (white, black) = (vec![0; 10 * 216], vec![0xFF; 2_000 * 216]);
    [b"P4 1728 10\n".as_slice(), &white, b"P4 1728 2000\n", &black].concat()
}

fn dir_with_bill(scenario: &str) -> TestDir {
    let dir = TestDir::new(scenario);
    fs::write(dir.path("bill.pbm"), bill_pbm()).unwrap();
    dir
}

/// The expected sizes are computed by hand from the T.4 code words. A white scan line takes 12 bits
/// for the EOL, 9 for the make-up code of 1,728 pixels and 8 for the terminating code of 0.
#[test]
fn explain_reports_encoded_page_sizes() {
    let dir = dir_with_bill(OFFICE);
    let stdout = dir.faxsim("explain bill.pbm").expect_success();
    assert!(stdout.starts_with("bill.pbm has 2 pages. "), "{stdout}");
    let rows: Vec<Vec<_>> = stdout.lines().map(|line| line.split_whitespace().collect()).collect();
    let reported_octets = |resolution: &str, encoding: &str| -> u64 {
        let row = rows.iter().find(|row| row.starts_with(&[resolution, encoding])).unwrap();
        row[2].parse().unwrap()
    };
    // Each scan line has a 12-bit EOL, and six more EOLs end the page.
    let page_octets =
        |scan_lines: u64, run_bits: u64| (scan_lines * (12 + run_bits) + 6 * 12_u64).div_ceil(8);
    // A black scan line takes 8 bits for a leading white run of length zero, 13 for the make-up
    // code and 10 for the terminating code.
    let (white_line_bits, black_line_bits) = (9 + 8, 8 + 13 + 10);
    // The white page is read as standard resolution and the black one as fine. Converting to the
    // other resolution doubles or halves the scan lines.
    assert_eq!(
        reported_octets("standard", "MH"),
        page_octets(10, white_line_bits) + page_octets(1_000, black_line_bits)
    );
    assert_eq!(
        reported_octets("fine", "MH"),
        page_octets(20, white_line_bits) + page_octets(2_000, black_line_bits)
    );
    assert!(reported_octets("fine", "MMR") < reported_octets("fine", "MR"));

    let stderr = dir.faxsim("explain bill.pbm --seed 2").expect_error(2);
    assert_eq!(stderr, "error: --seed and --set do not apply to an image file; remove them\n");
    let stderr = dir.faxsim("run bill.pbm").expect_error(2);
    assert!(
        stderr.starts_with("bill.pbm: this is a PBM file, but a scenario must be text; "),
        "{stderr}"
    );
    fs::write(dir.path("bill.pdf"), "%PDF-1.7\n").unwrap();
    let stderr = dir.faxsim("explain bill.pdf").expect_error(2);
    assert_eq!(stderr, "bill.pdf: this is a PDF file; save it as a black-and-white TIFF\n");
}

#[test]
fn image_file_is_equivalent_to_explicit_page_sizes() {
    let dir = dir_with_bill(OFFICE);
    let image_file_output = dir.faxsim("run office.toml --out own").expect_success();
    // Builds a `[pages]` table with the sizes of `image` at standard resolution.
    let page_table = |name: &str, image: &[u8]| {
        fs::write(dir.path("one.pbm"), image).unwrap();
        let stdout = dir.faxsim("explain one.pbm").expect_success();
        let rows = stdout.lines().filter(|line| line.starts_with("standard"));
        let [mh, mr, mmr] =
            rows.map(|row| row.split_whitespace().nth(2).unwrap()).collect::<Vec<_>>()[..]
        else {
            panic!("{stdout}")
        };
        format!(
            "[pages.{name}]\nraw = \"216000 B\"\nmh = \"{mh} B\"\nmr = \"{mr} B\"\nmmr = \"{mmr} B\"\n"
        )
    };
    let bill = bill_pbm();
    let (first_page, second_page) = bill.split_at("P4 1728 10\n".len() + 10 * 216);
    // The white page has only 10 scan lines of 216 bytes, not 1,000.
    let first_page_table = page_table("one", first_page).replace("216000", "2160");
    let explicit_scenario = OFFICE
        .replace(
            "[pages.bill]\nfile = \"bill.pbm\"\n",
            &(first_page_table + &page_table("other", second_page)),
        )
        .replace("\"bill\"", "\"one\", \"other\"");
    fs::write(dir.path("office.toml"), explicit_scenario).unwrap();
    assert_eq!(dir.faxsim("run office.toml --out hand").expect_success(), image_file_output);
    let jobs =
        |out_folder: &str| fs::read_to_string(dir.path(out_folder).join("jobs.csv")).unwrap();
    assert_eq!(jobs("own"), jobs("hand"));
}

#[test]
fn study_folder_keeps_the_page_sizes() {
    let dir = dir_with_bill(OFFICE);
    dir.faxsim(
        "compare office.toml --vary load=1 --rules conventional --replications 2 --out study",
    )
    .expect_success();
    fs::remove_file(dir.path("bill.pbm")).unwrap();
    dir.faxsim("run study/office.toml").expect_success();
    let stderr = dir.faxsim("run office.toml").expect_error(2);
    let snippet = "6 | file = \"bill.pbm\"\n  |        ^^^^^^^^^^\n";
    let message = "file not found; name a TIFF or PBM file, relative to the scenario file";
    assert_eq!(stderr, format!("office.toml:6:8: {message}\n{snippet}"));
    // With different page images, the same command counts as a different study, so it cannot reuse
    // the folder.
    fs::write(dir.path("bill.pbm"), b"P1 1 1 1").unwrap();
    let study =
        "compare office.toml --vary load=1 --rules conventional --replications 2 --out study";
    assert!(dir.faxsim(study).expect_error(2).contains("a study with a different scenario"));
}

#[test]
fn page_type_needs_either_a_file_or_sizes() {
    let error_with = |page_keys: &str| {
        dir_with_bill(&OFFICE.replace("file = \"bill.pbm\"", page_keys))
            .faxsim("run office.toml")
            .expect_error(2)
    };
    for (page_keys, expected) in [
        (
            "",
            "5:8: this page type has no content; add `file = ...` with the path of a TIFF or PBM file",
        ),
        ("file = 5", "6:8: expected the path of a TIFF or PBM file, found a whole number"),
        (
            "file = \"a\\nb\"",
            "6:8: invalid table of page sizes; expected the path of a TIFF or PBM file",
        ),
        (
            "file = \"office.toml\"",
            "6:8: this is neither a TIFF nor a PBM file; save it as a black-and-white TIFF",
        ),
        ("file = \"bill.pbm\"\nmh = \"2 kB\"", "7:6: the page sizes come from `file`; remove `mh`"),
    ] {
        let error = error_with(page_keys);
        assert_eq!(error.lines().next(), Some(format!("office.toml:{expected}").as_str()));
    }
}
