//! Searches that do not come to their end. What others find is told in `tests/checking.rs`.

use std::process::Stdio;
use std::time::Duration;

use super::{OFFICE, Place, interrupt};

#[test]
fn a_search_that_gives_up_says_how_far_it_came() {
    let ran = Place::new(OFFICE).faxsim("check --max-states 500 --jobs 1");
    assert_eq!(ran.code, 5);
    let end = "; raise --max-states to continue\n";
    assert!(
        ran.stderr.starts_with("error: inconclusive: stopped after 500 states; ")
            && ran.stderr.ends_with(end),
        "{ran:?}"
    );
}

#[test]
fn a_second_copy_takes_a_second_server() {
    let complaint = Place::new(OFFICE).faxsim("check --servers 1 --copies 2").fails(2);
    assert!(complaint.contains("use --servers 2 or omit --copies 2"), "{complaint}");
}

#[test]
#[cfg(unix)]
fn so_does_one_that_is_interrupted() {
    let place = Place::new(OFFICE);
    let mut search = place.command(["check", "--servers", "8", "--faults", "9"]);
    let search = search.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // Until it listens, the signal would end it.
    std::thread::sleep(Duration::from_secs(1));
    let ran = interrupt(search);
    assert_eq!((ran.code, ran.stdout.as_str()), (130, ""));
    let is_told = ran.stderr.starts_with("interrupted; ")
        && ran.stderr.contains(" complete only below depth ");
    assert!(is_told, "{}", ran.stderr);
}

#[test]
#[cfg(unix)]
fn what_was_found_before_is_told() {
    let place = Place::new(OFFICE);
    let options = [
        "--rules",
        "seed",
        "--servers",
        "4",
        "--room",
        "1",
        "--faults",
        "2",
        "--losses",
        "2",
        "--out",
        "found",
    ];
    let mut search = place.command(["check"].iter().chain(&options));
    let search = search.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    std::thread::sleep(Duration::from_secs(4));
    let ran = interrupt(search);
    assert_eq!(ran.code, 130);
    assert!(ran.stdout.contains("\nfaxsim replay found/"), "{ran:?}");
    assert!(!super::names(&place.path("found")).is_empty());
}

#[test]
fn a_search_that_finds_nothing_says_so() {
    let small = "check --rules hardened --servers 1 --faxes 1 --faults 0 --losses 0";
    let said = Place::new(OFFICE).faxsim(small).fine();
    assert!(said.starts_with("No invariant is violated.\n"), "{said}");
}
