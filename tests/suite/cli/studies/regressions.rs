//! Tests `faxsim compare --fail-if-worse` on sites whose order is known: fewer lines make faxes wait.

use std::fs;

use super::assert_mentions;
use crate::cli::TestDir;

const SITE: &str = "length = '3 h'\n[[traffic]]\nrate = '60 /h'\n[servers.fax]\nlines = 4\n";

#[test]
fn only_a_worse_alternative_fails() {
    let dir = TestDir::new(SITE);
    fs::write(dir.path("small.toml"), SITE.replace("lines = 4", "lines = 2")).unwrap();
    fs::write(dir.path("dead.toml"), format!("{SITE}[[faults]]\npart = 'fax.modem'\nat = '0 s'"))
        .unwrap();
    for (options, code, names) in [
        ("office.toml small.toml", 1, &["small.toml", "office.toml", "outgoing"][..]),
        ("office.toml small.toml --json", 1, &["small.toml"]),
        ("small.toml office.toml", 0, &["small.toml"]),
        ("office.toml small.toml --metric lost,offered", 0, &["lost", "offered"]),
        ("office.toml --vary fax.lines=4,1", 1, &["fax.lines=1", "fax.lines=4"]),
        ("office.toml --vary load=1,3 --policy conventional,patent", 0, &["conventional"]),
        ("office.toml --vary load=1,3 --policy patent", 4, &["--fail-if-worse"]),
        ("office.toml small.toml --metric offered", 4, &["--fail-if-worse"]),
        (
            "office.toml dead.toml --metric delivery_time.p95",
            1,
            &["dead.toml", "delivery_time.p95"],
        ),
        ("office.toml dead.toml --metric calls.busy", 4, &["dead.toml", "calls.busy"]),
        ("office.toml dead.toml", 1, &["dead.toml", "delivered.share"]),
    ] {
        let output = dir.faxsim(&format!("compare {options} --replications 5 --fail-if-worse"));
        assert_eq!(output.code, code, "{options}: {output:?}");
        // Beside CSV, the result goes to standard error.
        let format = if options.ends_with("--json") { "" } else { "--format csv" };
        let output =
            dir.faxsim(&format!("compare {options} --replications 5 --fail-if-worse {format}"));
        assert_eq!(output.code, code, "{options}: {output:?}");
        assert_mentions(&output.stderr, names);
    }
}

#[test]
fn flag_changes_neither_the_output_nor_a_saved_study() {
    let dir = TestDir::new(SITE);
    let command = "compare office.toml --vary fax.lines=4,2 --policy patent --replications 5 --out study --json";
    let judged = dir.faxsim(&format!("{command} --fail-if-worse"));
    let plain = dir.faxsim(command);
    assert_eq!((judged.code, plain.code), (1, 0));
    assert_eq!(judged.stdout, plain.stdout);
}
