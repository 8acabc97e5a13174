//! Tests image files as fax pages: their description by `faxsim explain`, and scenarios that refer
//! to them.

use std::fmt::Write as _;
use std::fs;

use crate::cli::output::{assert_message, assert_refused};
use crate::cli::{CommandOutput, TestDir};
use crate::support::size::first_if_quick;
use crate::support::tiff::tiff;
use crate::support::tools;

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
    let white = vec![0; 10 * 216];
    let black = vec![0xFF; 2_000 * 216];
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
    let reported_bytes = |resolution: &str, encoding: &str| -> u64 {
        let row = rows.iter().find(|row| row.starts_with(&[resolution, encoding])).unwrap();
        row[2].parse().unwrap()
    };
    // Each scan line has a 12-bit EOL, and six more EOLs end the page.
    let page_bytes =
        |scan_lines: u64, run_bits: u64| (scan_lines * (12 + run_bits) + 6 * 12_u64).div_ceil(8);
    // A black scan line takes 8 bits for a leading white run of length zero, 13 for the make-up
    // code and 10 for the terminating code.
    let white_line_bits = 9 + 8;
    let black_line_bits = 8 + 13 + 10;
    // The white page is read as standard resolution and the black one as fine. Converting to the
    // other resolution doubles or halves the scan lines.
    assert_eq!(
        reported_bytes("standard", "MH"),
        page_bytes(10, white_line_bits) + page_bytes(1_000, black_line_bits)
    );
    assert_eq!(
        reported_bytes("fine", "MH"),
        page_bytes(20, white_line_bits) + page_bytes(2_000, black_line_bits)
    );
    assert!(reported_bytes("fine", "MMR") < reported_bytes("fine", "MR"));

    let stderr = dir.faxsim("explain bill.pbm --seed 2").expect_error(2);
    assert_eq!(stderr, "error: --seed and --set do not apply to an image file; remove them\n");
    assert_refused(dir.faxsim("run bill.pbm"), "bill.pbm: ", &["PBM"]);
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
        |out_folder: &str| fs::read_to_string(dir.path(out_folder).join("data/faxes.csv")).unwrap();
    assert_eq!(jobs("own"), jobs("hand"));
}

#[test]
fn study_folder_keeps_the_page_sizes() {
    let dir = dir_with_bill(OFFICE);
    dir.faxsim(
        "compare office.toml --vary load=1 --policy conventional --replications 2 --out study",
    )
    .expect_success();
    fs::remove_file(dir.path("bill.pbm")).unwrap();
    dir.faxsim("run study/scenario.toml").expect_success();
    let stderr = dir.faxsim("run office.toml").expect_error(2);
    let snippet = "6 | file = \"bill.pbm\"\n  |        ^^^^^^^^^^\n";
    assert_message(&stderr, "office.toml:6:8: ", &[]);
    assert!(stderr.ends_with(snippet), "{stderr}");
    // With different page images, the same command counts as a different study, so it cannot reuse
    // the folder.
    fs::write(dir.path("bill.pbm"), b"P1 1 1 1").unwrap();
    let study =
        "compare office.toml --vary load=1 --policy conventional --replications 2 --out study";
    assert_refused(dir.faxsim(study), "error: ", &["--force"]);
}

#[test]
fn page_type_needs_either_a_file_or_sizes() {
    for (page_keys, place, name) in [
        ("", "5:8", "`file = ...`"),
        ("file = 5", "6:8", "TIFF"),
        ("file = \"a\\nb\"", "6:8", "TIFF"),
        ("file = \"office.toml\"", "6:8", "TIFF"),
        ("file = \"bill.pbm\"\nmh = \"2 kB\"", "7:6", "`mh`"),
    ] {
        let dir = dir_with_bill(&OFFICE.replace("file = \"bill.pbm\"", page_keys));
        assert_refused(dir.faxsim("run office.toml"), &format!("office.toml:{place}: "), &[name]);
    }
}

#[test]
fn notes_on_a_file_are_printed_once_by_every_command_that_reads_it() {
    // An EOL with fill bits, and the code words of a white line.
    let white_line = [0x00, 0x01, 0x4D, 0x9A, 0x80];
    let mut noisy = white_line.repeat(10);
    noisy[3 * white_line.len() + 2] = 0xFF;
    let dir = dir_with_bill(&OFFICE.replace("bill.pbm", "bill.tif"));
    fs::write(dir.path("bill.tif"), tiff(1, 10, 1, 3, &white_line.repeat(10))).unwrap();
    let clean = dir.faxsim("explain bill.tif").expect_success();
    for (file, note) in [
        (tiff(1, 10, 1, 3, &noisy), "line 4 of page 1 is damaged"),
        (tiff(1, 10, 1, 3, &white_line.repeat(8)), "lines 9-10 of page 1 are unreadable"),
        (tiff(1, 10, 8, 1, &vec![30; 17_280]), "page 1 is greyscale or colour"),
    ] {
        fs::write(dir.path("bill.tif"), file).unwrap();
        let explained = dir.faxsim("explain bill.tif");
        assert_eq!(explained.stdout, clean);
        assert_message(&explained.stderr, "note: bill.tif: ", &[note]);
        for command in [
            "explain office.toml",
            "run office.toml",
            "compare office.toml --vary load=1,2 --policy conventional --replications 2",
        ] {
            let CommandOutput { code, stderr, .. } = dir.faxsim(command);
            let count = stderr.matches(&explained.stderr).count();
            assert_eq!((code, count), (0, 1), "{command}: {stderr}");
        }
    }
}

#[test]
fn number_of_pages_is_limited() {
    let dir = dir_with_bill(&OFFICE.replace("bill.pbm", "bill.tif"));
    // In Group 4, each white line is a single 1.
    fs::write(dir.path("bill.tif"), tiff(10_001, 400, 1, 4, &[0xFF; 50])).unwrap();
    assert_eq!(
        dir.faxsim("explain bill.tif").expect_error(2),
        "bill.tif: the file exceeds the limit of 10000 pages; use fewer pages\n"
    );
}

/// Returns a PDF whose two pages are as wide as a fax and an inch high, and are drawn by `content`.
fn pdf(content: &str) -> String {
    let page = "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 609.88 72] /Resources << >> \
                /Contents 5 0 R >>";
    let objects = [
        "<< /Type /Catalog /Pages 2 0 R >>",
        "<< /Type /Pages /Count 2 /Kids [3 0 R 4 0 R] >>",
        page,
        page,
        &format!("<< /Length {} >>\nstream\n{content}\nendstream", content.len()),
    ];
    let mut file = "%PDF-1.4\n".to_owned();
    let mut index = "0000000000 65535 f \n".to_owned();
    for (number, object) in (1..).zip(objects) {
        writeln!(index, "{:010} 00000 n ", file.len()).unwrap();
        writeln!(file, "{number} 0 obj\n{object}\nendobj").unwrap();
    }
    let trailer = "trailer\n<< /Size 6 /Root 1 0 R >>";
    let start = file.len();
    format!("{file}xref\n0 6\n{index}{trailer}\nstartxref\n{start}\n%%EOF\n")
}

/// Paints a page black.
const BLACK_PAGE: &str = "-9 -9 700 99 re f";

/// Runs `faxsim explain` on a file, and checks that it leaves no file behind.
fn explain_tidily(dir: &TestDir, name: &str) -> CommandOutput {
    let temporary = dir.path("temporary %d");
    fs::create_dir_all(&temporary).unwrap();
    let before = dir.file_names();
    let output = dir.command(["explain", "--", name]).env("TMPDIR", &temporary).output().unwrap();
    assert_eq!((dir.file_names(), fs::read_dir(temporary).unwrap().count()), (before, 0));
    output.into()
}

#[test]
fn pdf_has_the_sizes_of_the_same_pages_as_bitmaps_whatever_its_name() {
    if !tools::is_installed("gs") {
        return;
    }
    let dir = dir_with_bill(OFFICE);
    // An inch is 196 fine lines. A PBM file this short has standard resolution, so half as many.
    let black_page = [b"P4 1728 98\n".as_slice(), &vec![0xFF; 98 * 216]].concat();
    fs::write(dir.path("bill.pbm"), black_page.repeat(2)).unwrap();
    let expected = dir.faxsim("explain bill.pbm").expect_success();
    for name in first_if_quick(
        2,
        ["-dNOSAFER", "a \"b\" %d.pdf", "bill.pdf", "@bill", "%stdin", "|touch x"],
    ) {
        if cfg!(unix) || !name.contains(['|', '"']) {
            fs::write(dir.path(name), pdf(BLACK_PAGE)).unwrap();
            let stdout = explain_tidily(&dir, name).expect_success();
            assert!(stdout.ends_with(&expected.replace("bill.pbm", name)), "{stdout}");
        }
    }
    fs::write(dir.path("bill.pdf"), format!("\u{feff}\r\n{}", pdf(BLACK_PAGE))).unwrap();
    dir.faxsim("run office.toml --set bill.file=bill.pdf --out pdf").expect_success();
    dir.faxsim("run office.toml --out pbm").expect_success();
    let jobs = |folder| fs::read_to_string(dir.path(folder).join("data/faxes.csv")).unwrap();
    assert_eq!(jobs("pdf"), jobs("pbm"));
}

#[test]
fn faulty_pdf_is_refused_or_noted() {
    if !tools::is_installed("gs") {
        return;
    }
    let dir = dir_with_bill(OFFICE);
    fs::write(dir.path("bill.pdf"), "%PDF-1.7\n").unwrap();
    let stderr = explain_tidily(&dir, "bill.pdf").expect_error(2);
    assert!(stderr.starts_with("bill.pdf: Ghostscript cannot render this PDF ("), "{stderr}");
    // The second page is not in the file.
    fs::write(dir.path("bill.pdf"), pdf(BLACK_PAGE).replace("4 0 R]", "9 0 R]")).unwrap();
    let CommandOutput { stderr, .. } = explain_tidily(&dir, "bill.pdf");
    assert!(stderr.contains("Ghostscript"), "{stderr}");
}

#[test]
fn without_ghostscript_the_error_gives_a_command_that_yields_the_same_sizes() {
    let dir = dir_with_bill(&OFFICE.replace("bill.pbm", "bill.pdf"));
    fs::write(dir.path("bill.pdf"), pdf("0.5 g 30 10 m 300 70 l 500 20 l f")).unwrap();
    let command = "gs -sDEVICE=tiffg4 -r204x196 -o out.tif FILE";
    for arguments in [["explain", "bill.pdf"], ["run", "office.toml"]] {
        let output = dir.command(arguments).env("PATH", dir.path("nothing")).output().unwrap();
        let stderr = CommandOutput::from(output).expect_error(2);
        assert!(stderr.contains("PATH") && stderr.contains(command), "{stderr}");
    }
    if tools::is_installed("gs") {
        let command = command.replace("FILE", "bill.pdf");
        let output = dir.command_for("gs", command.split(' ').skip(1)).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        assert_eq!(
            dir.faxsim("explain out.tif").expect_success().replace("out.tif", "bill.pdf"),
            dir.faxsim("explain bill.pdf").expect_success()
        );
    }
}
