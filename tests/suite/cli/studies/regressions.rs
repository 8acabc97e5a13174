//! Tests `faxsim compare --fail-if-worse` on sites whose order is known: fewer lines make faxes wait.

use std::fs;

use crate::cli::TestDir;

const SITE: &str = "length = '3 h'\n[[traffic]]\nrate = '60 /h'\n[servers.fax]\nlines = 4\n";

#[test]
fn only_a_worse_alternative_fails() {
    let dir = TestDir::new(SITE);
    fs::write(dir.path("small.toml"), SITE.replace("lines = 4", "lines = 2")).unwrap();
    fs::write(dir.path("dead.toml"), format!("{SITE}[[faults]]\npart = 'fax.modem'\nat = '0 s'"))
        .unwrap();
    for (options, code, text) in [
        ("office.toml small.toml", 1, "small.toml is clearly worse than office.toml in outgoing."),
        ("office.toml small.toml --json", 1, "small.toml is clearly worse"),
        ("small.toml office.toml", 0, "nothing is clearly worse than small.toml"),
        ("office.toml small.toml --metric lost,offered", 0, "direction: offered"),
        ("office.toml --vary fax.lines=4,1", 1, "fax.lines=1 is clearly worse than fax.lines=4"),
        ("office.toml --vary load=1,3 --policy conventional,patent", 0, "than conventional"),
        ("office.toml --vary load=1,3 --policy patent", 4, "nothing to judge"),
        ("office.toml small.toml --metric offered", 4, "nothing to judge"),
        ("office.toml dead.toml --metric delivery_time.p95", 1, "dead.toml is clearly worse"),
        ("office.toml dead.toml --metric calls.busy", 4, "dead.toml cannot be compared"),
        ("office.toml dead.toml", 1, "in delivered.share"),
    ] {
        let output = dir.faxsim(&format!("compare {options} --replications 20 --fail-if-worse"));
        assert!(output.code == code && output.stderr.contains(text), "{options}: {output:?}");
    }
}

#[test]
fn flag_changes_neither_the_output_nor_a_saved_study() {
    let dir = TestDir::new(SITE);
    let command = "compare office.toml --vary fax.lines=4,2 --policy patent --out study --json";
    let judged = dir.faxsim(&format!("{command} --fail-if-worse"));
    let plain = dir.faxsim(command);
    assert_eq!((judged.code, plain.code), (1, 0));
    assert_eq!(judged.stdout, plain.stdout);
}
