//! `faxsim live`: servers as processes, killed wherever one likes, and what they leave.

use std::fs;

use super::{OFFICE, Place, Ran, names};

/// What a live run says in which nothing is wrong.
const FINE: &str =
    "All servers matched the simulation, and every page is intact. No invariant is violated.\n";

fn hardened() -> Place {
    Place::new(&format!("rules = \"hardened\"\n{OFFICE}"))
}

#[test]
fn the_patents_embodiments_happen_between_processes() {
    for number in 1..=5 {
        let place = Place::new("");
        let file =
            format!("{}/scenarios/seed/embodiment-{number}.toml", env!("CARGO_MANIFEST_DIR"));
        let said = place.run(["live", &file]).fine();
        assert!(said.ends_with(FINE), "{number}: {said}");
    }
}

#[test]
fn servers_are_killed_fifty_times_and_lose_nothing() {
    // The caller calls when both servers run again.
    let office = OFFICE
        .replace("10 min", "1 h")
        .replace("[\"0 s\", \"1 s\"]", "[\"0 s\", \"1 s\", \"1 h\", \"2 h\", \"3 h\"]");
    let place = Place::new(&format!("rules = \"hardened\"\n{office}"));
    let said = place.faxsim("live office.toml --stop server14:1-48 --stop server15:1-2").fine();
    assert!(said.contains("Servers went down 50 times (50 in the middle of a step).\n"), "{said}");
    assert!(said.contains("6 of 6 faxes delivered") && said.ends_with(FINE), "{said}");
}

#[test]
#[ignore = "starts servers a thousand times"]
fn servers_are_killed_a_thousand_times_and_lose_nothing() {
    let office = OFFICE
        .replace("\"20 min\"", "\"10 d\"")
        .replace("at = [\"0 s\", \"1 s\"]", "rate = \"2 /h\"");
    let place = Place::new(&format!("rules = \"hardened\"\n{office}"));
    let said = place.faxsim("live office.toml --stop server14:1-1000").fine();
    assert!(said.contains("Servers went down 1,000 times (1,000 in the middle"), "{said}");
    assert!(said.ends_with(FINE), "{said}");
}

#[test]
fn a_server_is_killed_before_each_thing_that_it_does() {
    let office =
        OFFICE.replace("at = [\"0 s\", \"1 s\"]", "at = \"0 s\"").replace("\"10 min\"", "\"1 d\"");
    let said = Place::new(&office).faxsim("live office.toml --set rules=hardened --sweep").fine();
    assert!(
        said.ends_with("All servers matched the simulation. No invariant is violated.\n"),
        "{said}"
    );
}

#[test]
#[ignore = "makes a hundred runs or more"]
fn hardened_outlives_every_stop_in_the_patents_last_embodiment() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/seed/embodiment-5.toml");
    let said = Place::new("").run(["live", file, "--set", "rules=hardened", "--sweep"]).fine();
    assert!(
        said.ends_with("All servers matched the simulation. No invariant is violated.\n"),
        "{said}"
    );
}

#[test]
fn mistakes_of_servers_are_found() {
    for (mistake, found) in
        [("send-first", "steps, but it has acted on"), ("keep-torn", "is damaged")]
    {
        let Ran { code, stderr, .. } = hardened()
            .faxsim(&format!("live office.toml --stop server14:9-12 --mistake {mistake}"));
        assert!(
            code == 1 && stderr.contains("server14 diverges from the simulated server"),
            "{stderr}"
        );
        assert!(stderr.contains(found), "{mistake}: {stderr}");
    }
}

#[test]
fn what_the_servers_leave_is_kept_and_can_be_replayed() {
    let place = hardened();
    place.faxsim("live office.toml --stop server14:9 --keep lived").fine();
    assert_eq!(names(&place.path("lived")), ["arrived", "scenario.toml", "servers"]);
    assert_eq!(names(&place.path("lived/arrived")), ["job-1.tif", "job-2.tif", "job-3.tif"]);
    let said = place.faxsim("replay lived").fine();
    assert!(said.ends_with("and match the simulation. No invariant is violated.\n"), "{said}");
    let story = place.faxsim("replay lived --format story").fine();
    assert!(story.contains("server14 stops.") && story.contains("server14 runs again."), "{story}");
    let film = place.faxsim("replay lived --format animation").fine();
    assert!(film.starts_with("<svg"), "{film}");
    let again = place.faxsim("live office.toml --keep lived").fails(2);
    assert!(again.contains("choose a new folder"), "{again}");
    // A journal that somebody has shortened.
    let path = place.path("lived/servers/server15/journal");
    let text = fs::read_to_string(&path).unwrap();
    let shorter: String = text.split_inclusive('\n').take(2).collect();
    fs::write(&path, shorter).unwrap();
    let parted = place.faxsim("replay lived").fails(1);
    assert!(parted.contains("the journal of server15 ends before"), "{parted}");
}

#[test]
fn what_cannot_be_lived_is_said() {
    let place = hardened();
    for (options, why) in [
        ("--stop server9:3", "unknown server `server9`; the scenario has `server14`, `server15`"),
        ("--stop server14", "such as server1:25"),
        ("--stop server14:0", "such as server1:25"),
        ("--set rules=ideal-pool", "central dispatcher"),
        ("--speed 0", "such as 60"),
    ] {
        let said = place.faxsim(&format!("live office.toml {options}")).fails(2);
        assert!(said.contains(why), "{options}: {said}");
    }
    let said = place.faxsim("replay .").fails(2);
    assert!(said.contains("not a folder from `faxsim live --keep`"), "{said}");
}

#[test]
fn pages_of_files_arrive_as_they_are() {
    let place = Place::new(
        "[servers.a]\n[pages.bill]\nfile = \"bill.pbm\"\n[documents.bills]\npages = [\"bill\"]\nresolution = \"fine\"\n\
         [[traffic]]\nat = \"0 s\"\n",
    );
    // A black square on white.
    let row =
        |black: bool| if black { "1".repeat(864) + &"0".repeat(864) } else { "0".repeat(1728) };
    let rows: Vec<_> = (0..2_200).map(|line| row(line % 200 < 100)).collect();
    fs::write(place.path("bill.pbm"), format!("P1 1728 2200\n{}\n", rows.join("\n"))).unwrap();
    let said = place.faxsim("live office.toml --keep lived").fine();
    assert!(said.ends_with(FINE), "{said}");
    let [sent, arrived] = ["bill.pbm", "lived/arrived/job-1.tif"].map(|name| {
        let said = place.faxsim(&format!("explain {name}")).fine();
        said.lines().filter(|line| line.contains("fine")).map(str::to_owned).collect::<Vec<_>>()
    });
    assert!(!sent.is_empty() && sent == arrived, "{sent:?} {arrived:?}");
}
