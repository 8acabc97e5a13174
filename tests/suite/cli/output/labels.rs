//! Tests that labels and messages describe what really happened.

use std::fs;

use super::{assert_refused, observe};
use crate::cli::TestDir;

const SITE: &str = "policy = \"conventional\"\nlength = \"30 min\"\n[servers.fax]\ncount = 2\n\
                    [trunks.sip]\nchannels = 4\n[[traffic]]\nat = [\"1 min\", \"12 min\"]\n";

/// Returns a directory with a site in which `part` is out from the 10th to the 15th minute.
fn site_with_fault(part: &str, more: &str) -> TestDir {
    let fault = format!("[[faults]]\npart = \"{part}\"\nat = \"10 min\"\nrepair-after = \"5 min\"");
    TestDir::new(&format!("{SITE}{fault}\n{more}"))
}

#[test]
fn failed_lan_is_not_called_congested() {
    let dir = site_with_fault("lan", "");
    let animation = dir.faxsim("trace office.toml --format animation").expect_success();
    assert!(animation.contains("▨ failed") && !animation.contains("congested"));
    assert_eq!(observe(&dir, "office.toml --report out")["outages"][0]["part"], "lan");
    assert!(!fs::read_to_string(dir.path("out/film.html")).unwrap().contains("congested"));
    // Congestion that outlasts the repair is real.
    let load =
        "[lans.lan]\nrate = \"10 Mbit/s\"\nother-traffic = [{ at = \"11 min\", load = 0.99 }]";
    let output = site_with_fault("lan", load).faxsim("trace office.toml --format animation");
    assert!(output.expect_success().contains("▲ congested"));
}

#[test]
fn chrome_trace_names_each_kind_of_outage() {
    for (part, more, name, process) in [
        ("fax2", "hangs = true", "server paused", "fax2"),
        ("fax2", "", "server failed", "fax2"),
        ("fax2.line", "", "line 1 failed", "fax2"),
        ("lan", "", "lan failed", "LANs and bridges"),
        ("sip", "", "sip failed", "LANs, bridges and PSTN"),
    ] {
        let trace = site_with_fault(part, more).faxsim("trace office.toml --format chrome").json();
        let events = trace.as_array().unwrap();
        let spans: Vec<_> = events.iter().filter(|event| event["cat"] == "failure").collect();
        assert_eq!(spans.iter().map(|span| &span["name"]).collect::<Vec<_>>(), [name, name]);
        let owner =
            events.iter().find(|it| it["name"] == "process_name" && it["pid"] == spans[0]["pid"]);
        assert_eq!(owner.unwrap()["args"]["name"], process);
    }
}

#[test]
fn study_page_has_the_means_of_every_value() {
    let dir = TestDir::new(&SITE.replace("at = [\"1 min\", \"12 min\"]", "rate = \"20 /h\""));
    let command = "compare office.toml --replications 2 --metric offered --force --report page";
    for (policies, loads) in [("conventional,hardened", 14), ("conventional", 2)] {
        dir.faxsim(&format!("{command} --policy {policies} --vary load=1..{loads}"))
            .expect_success();
        let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
        for load in 1..=loads {
            assert!(
                page.contains(&format!("<th scope=\"row\">load={load}</th>")),
                "{policies}: {load}"
            );
        }
    }
}

#[test]
fn oversized_file_is_refused_with_the_limit_of_its_kind() {
    let dir = TestDir::new("[servers.fax]\n[pages.scan]\nfile = \"big\"\n");
    for (start, limit) in [
        ("title = \"\"\n", "64 MB for a scenario"),
        ("P4\n8 1\n", "256 MB for an image"),
        ("II*\0", "256 MB for an image"),
        ("%PDF-1.4\n", "256 MB for an image"),
    ] {
        fs::write(dir.path("big"), start).unwrap();
        let file = fs::File::options().write(true).open(dir.path("big")).unwrap();
        file.set_len(257_000_000).unwrap();
        let stderr = dir.faxsim("explain big").expect_error(2);
        assert!(stderr.contains(limit), "{stderr}");
    }
    assert_refused(dir.faxsim("run office.toml"), "office.toml:3:8: ", &["256 MB"]);
}
