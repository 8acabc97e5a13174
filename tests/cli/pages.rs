//! Files with real pages: what `faxsim explain` says of them, and scenarios that name them.

use std::fs;

use super::Place;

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

/// Two pages: a white one of 10 lines, and one whose 2,000 lines are black.
fn bill() -> Vec<u8> {
    let (white, black) = (vec![0; 10 * 216], vec![0xFF; 2_000 * 216]);
    [b"P4 1728 10\n".as_slice(), &white, b"P4 1728 2000\n", &black].concat()
}

fn office(scenario: &str) -> Place {
    let place = Place::new(scenario);
    fs::write(place.path("bill.pbm"), bill()).unwrap();
    place
}

/// By hand, from the code words of T.4: a white line has 12 bits for its end, and 9 for 1,728 pels with 8 for none.
#[test]
fn pages_are_explained() {
    let place = office(OFFICE);
    let said = place.faxsim("explain bill.pbm").fine();
    assert!(said.starts_with("bill.pbm has 2 pages. "), "{said}");
    let rows: Vec<Vec<_>> = said.lines().map(|line| line.split_whitespace().collect()).collect();
    let octets = |resolution: &str, coding: &str| -> u64 {
        let row = rows.iter().find(|row| row.starts_with(&[resolution, coding])).unwrap();
        row[2].parse().unwrap()
    };
    let page = |lines: u64, line: u64| (lines * (12 + line) + 6 * 12_u64).div_ceil(8);
    // Black lines begin with a white run of none.
    let (white, black) = (9 + 8, 8 + 13 + 10);
    assert_eq!(octets("standard", "MH"), page(10, white) + page(1_000, black));
    assert_eq!(octets("fine", "MH"), page(20, white) + page(2_000, black));
    assert!(octets("fine", "MMR") < octets("fine", "MR"));

    let refused = place.faxsim("explain bill.pbm --seed 2").fails(2);
    assert_eq!(refused, "error: --seed and --set do not apply to an image file; remove them\n");
    let refused = place.faxsim("run bill.pbm").fails(2);
    assert!(
        refused.starts_with("bill.pbm: this is a PBM file, but a scenario must be text; "),
        "{refused}"
    );
    fs::write(place.path("bill.pdf"), "%PDF-1.7\n").unwrap();
    let refused = place.faxsim("explain bill.pdf").fails(2);
    assert_eq!(refused, "bill.pdf: this is a PDF file; save it as a black-and-white TIFF\n");
}

#[test]
fn a_file_stands_for_its_pages() {
    let place = office(OFFICE);
    let run = place.faxsim("run office.toml --out own").fine();
    // The octets of each page of the file at standard resolution.
    let sizes = |name: &str, image: &[u8]| {
        fs::write(place.path("one.pbm"), image).unwrap();
        let said = place.faxsim("explain one.pbm").fine();
        let rows = said.lines().filter(|line| line.starts_with("standard"));
        let [mh, mr, mmr] =
            rows.map(|row| row.split_whitespace().nth(2).unwrap()).collect::<Vec<_>>()[..]
        else {
            panic!("{said}")
        };
        format!(
            "[pages.{name}]\nraw = \"216000 B\"\nmh = \"{mh} B\"\nmr = \"{mr} B\"\nmmr = \"{mmr} B\"\n"
        )
    };
    let bill = bill();
    let (one, other) = bill.split_at("P4 1728 10\n".len() + 10 * 216);
    let one = sizes("one", one).replace("216000", "2160");
    let by_hand = OFFICE
        .replace("[pages.bill]\nfile = \"bill.pbm\"\n", &(one + &sizes("other", other)))
        .replace("\"bill\"", "\"one\", \"other\"");
    fs::write(place.path("office.toml"), by_hand).unwrap();
    assert_eq!(place.faxsim("run office.toml --out hand").fine(), run);
    let jobs = |out: &str| fs::read_to_string(place.path(out).join("jobs.csv")).unwrap();
    assert_eq!(jobs("own"), jobs("hand"));
}

#[test]
fn a_study_keeps_the_sizes_of_pages() {
    let place = office(OFFICE);
    place
        .faxsim(
            "compare office.toml --vary load=1 --rules conventional --replications 2 --out study",
        )
        .fine();
    fs::remove_file(place.path("bill.pbm")).unwrap();
    place.faxsim("run study/office.toml").fine();
    let refused = place.faxsim("run office.toml").fails(2);
    let line = "6 | file = \"bill.pbm\"\n  |        ^^^^^^^^^^\n";
    let why = "file not found; name a TIFF or PBM file, relative to the scenario file";
    assert_eq!(refused, format!("office.toml:6:8: {why}\n{line}"));
    // Other pages are another study.
    fs::write(place.path("bill.pbm"), b"P1 1 1 1").unwrap();
    let again =
        "compare office.toml --vary load=1 --rules conventional --replications 2 --out study";
    assert!(place.faxsim(again).fails(2).contains("a study with a different scenario"));
}

#[test]
fn page_kinds_have_a_file_or_sizes() {
    let refused = |file: &str| {
        office(&OFFICE.replace("file = \"bill.pbm\"", file)).faxsim("run office.toml").fails(2)
    };
    for (file, said) in [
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
        let refused = refused(file);
        assert_eq!(refused.lines().next(), Some(format!("office.toml:{said}").as_str()));
    }
}
