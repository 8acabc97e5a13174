//! Models of sites by their records of calls: what matters at a site is in them. The logs are made here, with what is to be
//! found in them.

use std::fmt::Write;
use std::fs;

use super::Place;

/// A row of HylaFAX's log: minutes since Monday, 08:00, the kind, the modem, the job or file, both ends, pages and seconds,
/// the reason.
fn row(
    minute: u32,
    kind: &str,
    modem: &str,
    job: &str,
    ends: [&str; 2],
    (pages, seconds): (u32, u32),
    reason: &str,
) -> String {
    let (day, minute) = (minute / 1_440, minute % 1_440 + 480);
    let [near, far] = ends;
    let ends = match kind {
        "RECV" => format!("fax\t\"{near}\"\t\"{far}\""),
        _ => format!("{near}\t\"{far}\"\t\"\""),
    };
    let time = format!("0:{:02}:{:02}", seconds / 60, seconds % 60);
    format!(
        "04/{:02}/26 {:02}:{:02}\t{kind}\t1\t{modem}\t{job}\t\"\"\t{ends}\t0\t{pages}\t{time}\t{time}\t\"{reason}\"\n",
        13 + day,
        minute / 60,
        minute % 60,
    )
}

/// What `faxsim new` says of a log, and its model.
fn model(log: &str) -> (String, String) {
    let place = Place::new("");
    fs::write(place.path("xferfaxlog"), log).unwrap();
    let said = place.faxsim("new site.toml --from-log xferfaxlog").fine();
    (said, fs::read_to_string(place.path("site.toml")).unwrap())
}

/// The row of a measure in what was said: the values of the log as a whole, of its last days and of the model, and whether
/// they agree.
fn measure<'t>(said: &'t str, name: &str) -> Vec<&'t str> {
    let row = said
        .lines()
        .find(|line| line.starts_with(name))
        .unwrap_or_else(|| panic!("{name}: {said}"));
    row[name.len()..].split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect()
}

/// One fax after the other on five days, from 08:00 to 18:00, so many minutes apart.
fn minutes(between: u32) -> impl Iterator<Item = u32> {
    (0..5).flat_map(move |day| {
        (0..600).step_by(between as usize).map(move |minute| day * 1_440 + minute)
    })
}

#[test]
fn dead_numbers_stay_dead_and_others_answer() {
    let mut log = String::new();
    for (number, minute) in (0..).zip(minutes(5)) {
        let job = format!("{number}");
        if number % 20 == 3 && minute % 1_440 < 500 {
            for dial in 0..12 {
                let ends = ["anna", "5559999"];
                log += &row(
                    minute + 6 * dial,
                    "SEND",
                    "ttyS1",
                    &job,
                    ends,
                    (0, 60),
                    "No answer from remote",
                );
            }
        } else {
            log += &row(
                minute,
                "SEND",
                "ttyS0",
                &job,
                ["anna", &format!("555{number:04}")],
                (1, 70),
                "",
            );
        }
    }
    let (said, model) = model(&log);
    assert_eq!(
        measure(&said, "delivered within 5 min").last(),
        Some(&"no significant difference"),
        "{said}"
    );
    assert!(
        model.contains("[facsimiles.dead]\n")
            && model.contains("# numbers that never answer (1 in the log)"),
        "{model}"
    );
    assert!(
        model.contains("[facsimiles.others]\nlines = 1000")
            && model.contains("\nno-answer = 0.0\n"),
        "{model}"
    );
}

#[test]
fn calls_that_fail_before_the_first_page_take_lines_and_are_no_faxes() {
    let mut log = String::new();
    for (number, minute) in (0..).zip(minutes(6)) {
        let file = format!("fax{number}.tif");
        log += &match number % 2 {
            0 => row(minute, "RECV", "ttyS0", &file, ["5550100", ""], (2, 70), ""),
            _ => row(
                minute,
                "RECV",
                "ttyS0",
                &file,
                ["5550100", ""],
                (0, 20),
                "RSPREC error/got DCN",
            ),
        };
    }
    let (said, model) = model(&log);
    assert!(
        said.contains("250 faxes") && said.contains("250 incoming calls that failed"),
        "{said}"
    );
    assert_eq!(measure(&said, "received")[0], "250");
    for what in ["received", "pages", "line minutes"] {
        assert_eq!(
            measure(&said, what).last(),
            Some(&"no significant difference"),
            "{what}: {said}"
        );
    }
    // Their calls take as long as they did: 20 s, and not half of the 70 s of a fax.
    let minutes: Vec<f64> =
        measure(&said, "line minutes")[1..3].iter().map(|cell| cell.parse().unwrap()).collect();
    assert!((minutes[1] / minutes[0] - 1.0).abs() < 0.08, "{said}");
    assert!(model.contains("fails-before-page = 0.3"), "{model}");
}

/// Charts of 20 pages. A call that breaks off has sent its pages, and the next one sends the others.
#[test]
fn calls_that_break_off_go_on_with_the_next_page() {
    let mut log = String::new();
    for (job, minute) in (0..).zip(minutes(20)) {
        let job: u32 = job;
        let through = [20, 5, 20, 17, 12][job as usize % 5];
        let row = |minute, pages: u32, reason| {
            let ends = ["ward", &*format!("555{job:04}")];
            row(minute, "SEND", "ttyS0", &job.to_string(), ends, (pages, 30 + pages * 20), reason)
        };
        if through < 20 {
            log += &row(minute, through, "No response to MPS or error sending page");
            log += &row(minute + 8, 20 - through, "");
        } else {
            log += &row(minute, 20, "");
        }
    }
    let (said, model) = model(&log);
    assert!(said.contains("): 150 faxes, "), "{said}");
    for what in ["pages", "line minutes"] {
        let row = measure(&said, what);
        let [log, model] = [1, 2].map(|at| row[at].parse::<f64>().unwrap());
        assert!((model / log - 1.0).abs() < 0.05, "{what}: {said}");
    }
    assert!(model.contains("fails-in-page = 0.0291"), "90 of 3,090: {model}");
}

/// The calls of the fixture, by FreeSWITCH's names of their columns.
fn calls() -> Vec<Vec<String>> {
    let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/Master.csv");
    let text = fs::read_to_string(path).unwrap();
    let cells = |line: &str| line[1..line.len() - 1].split("\",\"").map(str::to_owned).collect();
    text.lines().map(cells).collect()
}

/// Whatever system has recorded them, the same calls make the same model.
#[test]
fn every_system_has_the_same_model() {
    let calls = calls();
    let write = |header: &str, row: &dyn Fn(&[&str]) -> String| {
        let rows = calls.iter().map(|it| {
            let it: Vec<&str> = it.iter().map(String::as_str).collect();
            row(&it) + "\n"
        });
        header.to_owned() + &rows.collect::<String>()
    };
    let freeswitch = write("", &|it| format!("\"{}\"", it.join("\",\"")));
    let asterisk = write("", &|it| {
        let [_, from, to, _, start, answer, end, all, talk, cause] = it[..10] else { panic!() };
        let ended = if cause == "USER_BUSY" { "BUSY" } else { "ANSWERED" };
        format!(
            "\"\",\"{from}\",\"{to}\",\"trunk\",\"\"\"Fax\"\" <{from}>\",\"SIP/a\",\"SIP/b\",\"Dial\",\"SIP/b\",\"{start}\",\
             \"{answer}\",\"{end}\",{all},{talk},\"{ended}\",\"DOCUMENTATION\",\"177.1\",\"\",\"\",\"177.1\",5"
        )
    });
    let epoch = |text: &str| {
        let date = text.parse::<toml::value::Datetime>().ok()?;
        let (date, time) = (date.date?, date.time?);
        // The first of May 2026 is day 20,574 since 1970.
        let days = 20_573 + i64::from(date.day);
        Some(
            days * 86_400
                + i64::from(time.hour) * 3_600
                + i64::from(time.minute) * 60
                + i64::from(time.second.unwrap_or(0)),
        )
    };
    let cisco = write(
        "cdrRecordType,dateTimeOrigination,callingPartyNumber,origCause_value,finalCalledPartyNumber,destCause_value,\
         dateTimeConnect,dateTimeDisconnect,duration,destCallTerminationOnBehalfOf\n\
         INTEGER,INTEGER,VARCHAR(50),INTEGER,VARCHAR(50),INTEGER,INTEGER,INTEGER,INTEGER,INTEGER\n",
        &|it| {
            let [_, from, to, _, start, answer, end, _, talk, cause] = it[..10] else { panic!() };
            let [start, answer, end] = [start, answer, end].map(|date| epoch(date).unwrap_or(0));
            let cause = if cause == "USER_BUSY" { 17 } else { 16 };
            format!("1,{start},{from},0,{to},{cause},{answer},{end},{talk},12")
        },
    );
    let list = write("Status;Von;Nach;Dauer;Datum;Uhrzeit;Kosten\r\n", &|it| {
        let [_, from, to, _, start, _, _, all, _, cause] = it[..10] else { panic!() };
        let ended = if cause == "USER_BUSY" { "besetzt" } else { "verbunden" };
        let (day, time) = start.split_once(' ').unwrap();
        let day: Vec<_> = day.rsplit('-').collect();
        format!("{ended};+4930{from};+4930{to};{all};{};{time};0,01\r", day.join("."))
    });
    let place = Place::new("");
    let mut models = Vec::new();
    for (name, text) in
        [("freeswitch", freeswitch), ("asterisk", asterisk), ("cisco", cisco), ("list", list)]
    {
        fs::write(place.path(name), text).unwrap();
        let said = place.faxsim(&format!("new {name}.toml --from-log {name}")).fine();
        assert!(said.contains("): 78 faxes, 10 calls to a busy number\n"), "{name}: {said}");
        models.push(fs::read_to_string(place.path(&format!("{name}.toml"))).unwrap());
    }
    assert!(models.iter().all(|model| *model == models[0]), "{models:#?}");
}

/// Telephones on the same trunk: their calls are no faxes, and take channels.
#[test]
fn voice_calls_stay_as_other_traffic() {
    let mut text = String::new();
    for cells in calls() {
        let _ = writeln!(text, "\"{}\"", cells.join("\",\""));
        // Four minutes each, from another number of the site.
        let start = &cells[4];
        let voice = [
            "Anna",
            "5550199",
            "5557000",
            "public",
            start,
            start,
            "",
            "240",
            "240",
            "NORMAL_CLEARING",
        ];
        let _ = writeln!(text, "\"{}\",\"\"", voice.join("\",\""));
    }
    let count = calls().len() as f64;
    let place = Place::new("");
    fs::write(place.path("Master.csv"), text).unwrap();
    let said = place.faxsim("new site.toml --from-log Master.csv --fax-numbers 5550100").fine();
    assert!(
        said.contains("): 78 faxes, 10 calls to a busy number, 88 other calls on the same trunk\n"),
        "{said}"
    );
    let model: toml::Table = place.faxsim("explain site.toml").fine().parse().unwrap();
    let trunk = &model["trunks"]["trunk"];
    assert_eq!(trunk["other-call-time"].as_str(), Some("240 s"));
    let stages = trunk["other-traffic"].as_array().unwrap();
    let load =
        |stage: &toml::Value| stage["load"].as_str()?.strip_suffix(" erlang")?.parse::<f64>().ok();
    let most = stages.iter().map(|stage| load(stage).unwrap()).fold(0.0, f64::max);
    // They come evenly in ten hours of three days.
    let usual = count * 4.0 / 60.0 / 30.0;
    assert!((most / usual - 1.0).abs() < 0.1, "{most} and {usual}: {trunk}");
    place.faxsim("run site.toml").fine();
}

#[test]
fn lines_are_as_many_as_calls_overlapped_whatever_modems_are_called() {
    let calls = |modem: fn(u32) -> String| {
        let call = |number: u32| {
            let file = format!("fax{number}.tif");
            row(
                60 + number / 3,
                "RECV",
                &modem(number),
                &file,
                ["5550100", "5550300"],
                (1, 59),
                "OK",
            )
        };
        model(&(0..60).map(call).collect::<String>()).1
    };
    assert!(calls(|_| "freeswitch".to_owned()).contains("\nlines = 3 "), "one name for all");
    assert!(calls(|number| format!("call-{number}")).contains("\nlines = 3 "), "one for each call");
    assert!(calls(|number| format!("ttyS{}", number % 4)).contains("\nlines = 4 "), "four modems");
}

/// HylaFAX+ says when faxes were submitted: they wait for the line, in a replay and in the model.
#[test]
fn waits_for_a_line_are_in_what_is_made_of_submissions() {
    let mut log = String::new();
    for job in 0..30 {
        let _ = writeln!(log, "04/13/26 08:00\tSUBMIT\t\t\t{job}\t\"\"\tanna\t\"5550100\"");
    }
    for job in 0..30 {
        log += &row(
            job * 11 / 6,
            "SEND",
            "ttyS0",
            &job.to_string(),
            ["anna", "5550100"],
            (2, 110),
            "",
        );
    }
    let place = Place::new("[servers.fax]\n[[traffic]]\nxferfaxlog = \"xferfaxlog\"\n");
    fs::write(place.path("xferfaxlog"), &log).unwrap();
    let run = place.faxsim("run office.toml").fine();
    let share = run.lines().filter(|line| line.starts_with("outgoing ")).nth(1).unwrap();
    assert_eq!(
        share.split_whitespace().collect::<Vec<_>>()[3..5],
        ["6.7", "%"],
        "two of thirty in 5 min: {run}"
    );
    let (said, model) = model(&log);
    assert_eq!(measure(&said, "delivered within 5 min")[0], "6.7 %");
    assert!(model.contains("batch = { empirical = [[30, 1]] }"), "{model}");
}

#[test]
fn callers_without_identification_are_many() {
    let call = |number: u32| {
        let file = format!("fax{number}.tif");
        row(6 * number, "RECV", "ttyS0", &file, ["5551000", "<UNSPECIFIED>"], (2, 60), "")
    };
    let scenario = "[servers.fax]\n[facsimiles.m]\ncount = 20\n[[traffic]]\nxferfaxlog = \"xferfaxlog\"\nfacsimiles = \"m\"\n";
    let place = Place::new(scenario);
    fs::write(place.path("xferfaxlog"), (0..40).map(call).collect::<String>()).unwrap();
    place.faxsim("run office.toml --out out").fine();
    let log = fs::read_to_string(place.path("out/xferfaxlog")).unwrap();
    let callers: std::collections::BTreeSet<_> =
        log.lines().map(|line| line.split('\t').nth(8).unwrap()).collect();
    assert_eq!(callers.len(), 20);
}

/// Any records are replayed; numbers need no tables of their own, and calls last as long as they did.
#[test]
fn records_of_a_telephone_system_are_replayed() {
    let records =
        std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/Master.csv");
    let place = Place::new("[servers.fax]\nlines = 4\n[[traffic]]\nlog = \"Master.csv\"\n");
    fs::copy(records, place.path("Master.csv")).unwrap();
    place.faxsim("run office.toml --out out").fine();
    let jobs = fs::read_to_string(place.path("out/jobs.csv")).unwrap();
    assert_eq!(jobs.lines().count(), 1 + 78);
    let explained = place.faxsim("explain office.toml").fine();
    for key in
        ["start = \"Mon 08:", "logged-call-times = true", "redials = 0", "[facsimiles.remote]"]
    {
        assert!(explained.contains(key), "{key}: {explained}");
    }
    let own = "at,from,to,document,duration\n2026-05-11 09:00,pc,+49 30 5550123,letter,0:07:00\n";
    let table = "[servers.fax]\n[terminals.pc]\n[documents.letter]\npages = [\"itu1\"]\n[[traffic]]\nlog = \"calls.csv\"\n";
    let place = Place::new(table);
    fs::write(place.path("calls.csv"), own).unwrap();
    place.faxsim("run office.toml --out out").fine();
    let log = fs::read_to_string(place.path("out/xferfaxlog")).unwrap();
    assert_eq!(log.split('\t').nth(11), Some("0:07:00"), "{log}");
}
