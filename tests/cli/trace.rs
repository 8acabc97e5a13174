//! `faxsim trace` as a user calls it.

use std::fs;
use std::io::{BufRead, BufReader};
use std::process::Stdio;

use super::{OFFICE, Place, Ran, endless_office, in_pages, names};

#[test]
fn letters_say_who_to_whom_what_and_which_way() {
    let place = Place::new(OFFICE);
    let expected = "\
        pc52 server14 a lan\n\
        pc52 server14 a lan\n\
        server14 server15 i lan\n\
        server15 server14 j lan\n\
        server14 server15 k lan\n\
        server14 fax57 k pstn\n\
        server15 fax57 k pstn\n\
        server14 pc52 m lan\n\
        server15 server14 m lan\n\
        server14 pc52 m lan\n\
        fax57 server14 a pstn\n\
        server14 pc52 e lan\n\
        pc52 server14 f lan\n\
        server14 pc52 a lan\n";
    assert_eq!(place.faxsim("trace office.toml --format letters").fine(), expected);
}

#[test]
fn json_has_an_object_a_line() {
    let place = Place::new(OFFICE);
    let text = place.faxsim("trace office.toml --format json --job 1").fine();
    let first = text.lines().next().unwrap();
    assert_eq!(
        first,
        r#"{"at_s":0.0,"job":1,"from":"pc52","to":"server14","letter":"a","message":"image data","way":"lan"}"#
    );
    for line in text.lines() {
        let message: serde_json::Value = serde_json::from_str(line).unwrap();
        assert_eq!(message["job"], 1);
    }
    let ways = text.lines().filter(|line| line.ends_with(r#""way":"pstn"}"#));
    assert_eq!(ways.count(), 1);
}

#[test]
fn text_is_a_sequence_chart() {
    let place = Place::new(OFFICE);
    insta::assert_snapshot!(place.faxsim("trace office.toml").fine());
}

#[test]
fn a_story_is_told_in_sentences() {
    let place = Place::new(OFFICE);
    let busy_line = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/seed/embodiment-2.toml");
    let told = place.faxsim(&format!("trace {busy_line} --format story")).fine();
    insta::assert_snapshot!(told);
}

#[test]
fn a_story_of_one_job_tells_of_no_other() {
    let place = Place::new(OFFICE);
    let story = place.faxsim("trace office.toml --format story --job 2").fine();
    assert!(story.lines().all(|line| line.to_lowercase().contains(" job 2")), "{story}");
    assert!(story.contains("  Page 1 of job 2 is confirmed in the call of server15.\n"), "{story}");
    assert!(story.contains("  server15 begins to send fax57 job 2 (k).\n"), "{story}");
}

/// What was over before it, and what comes after it, is none of its business.
#[test]
fn a_story_of_one_job_begins_and_ends_with_it() {
    let fault = |part: &str, at: u32, after: u32| {
        format!("[[faults]]\npart = \"{part}\"\nat = \"{at} s\"\nrepair-after = \"{after} s\"\n")
    };
    let faults = fault("server14.imaging", 100, 60)
        + &fault("server14.line", 300, 600)
        + &fault("server14.imaging", 610, 5)
        + &fault("server14", 1_150, 20);
    let place = Place::new(&format!("{OFFICE}{faults}"));
    // Whether a job is counted makes no difference.
    let formats = ["text", "story", "text --set warm-up=15min", "story --set warm-up=15min"];
    for format in formats {
        let text = place.faxsim(&format!("trace office.toml --job 3 --format {format}")).fine();
        assert_eq!(text.matches("he image processing of server14 fails.").count(), 1, "{text}");
        assert!(text.contains(" is out of use."), "{text}");
        assert!(!text.contains("server14 stops."), "{text}");
    }
}

/// Another failure of the same part, which is over, does not end the slow spell.
#[test]
fn slow_image_processing_is_told_while_it_lasts() {
    let fault = |at: u32, rest: &str| {
        format!("[[faults]]\npart = \"server14.imaging\"\nat = \"{at} s\"\n{rest}\n")
    };
    let faults = fault(100, "slows-to = 0.5\nrepair-after = \"1000 s\"")
        + &fault(200, "repair-after = \"10 s\"");
    let place = Place::new(&format!("{OFFICE}{faults}"));
    let story = place.faxsim("trace office.toml --job 3 --format story").fine();
    assert!(story.contains("The image processing of server14 goes slow."), "{story}");
    assert!(!story.contains("fails"), "{story}");
    let chrome = place.faxsim("trace office.toml --format chrome").fine();
    for (name, phase) in [("slow", "b"), ("failed", "b"), ("failed", "e"), ("slow", "e")] {
        let event = format!("\"name\":\"imaging {name}\"");
        let is_there = chrome
            .lines()
            .any(|line| line.contains(&event) && line.contains(&format!("\"ph\":\"{phase}\"")));
        assert!(is_there, "{name} {phase}: {chrome}");
    }
}

#[test]
fn a_picture_of_one_job_has_no_bars_of_what_was_over_before() {
    let faults = "[lans.lan2]\n[bridges.b]\njoins = [\"lan1\", \"lan2\"]\n\
                  [[faults]]\npart = \"b\"\nat = \"100 s\"\n\
                  [[faults]]\npart = \"server14.imaging\"\nat = \"200 s\"\nrepair-after = \"100 s\"\n";
    let place = Place::new(&format!("{OFFICE}{faults}"));
    let svg = place.faxsim("trace office.toml --job 3 --format svg").fine();
    assert!(svg.contains("b fails.") && !svg.contains("class=\"out\""), "{svg}");
}

#[test]
fn a_drain_is_told_while_it_lasts() {
    let drain = "[[drains]]\nserver = \"server14\"\nat = \"2 s\"\nfor = \"2 s\"\n";
    let place = Place::new(&format!("{OFFICE}{drain}"));
    let told =
        |job: u32| place.faxsim(&format!("trace office.toml --job {job} --format story")).fine();
    let first = told(1);
    let begins = "     2.000 s  server14 is to be taken out of use and gets no new jobs.\n";
    let ends = "     4.000 s  server14 is no longer to be taken out of use.\n";
    assert!(first.contains(&format!("{begins}{ends}")), "{first}");
    assert!(!told(3).contains("use"), "{}", told(3));
    // Its server was empty, stopped, and runs again before the job comes.
    let drained = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/hardened/drain.toml");
    let later = place.faxsim(&format!("trace {drained} --job 5 --format story")).fine();
    assert!(!later.contains("server14 stops"), "{later}");
}

#[test]
fn a_story_of_one_job_tells_of_the_network() {
    let fault = "[[faults]]\npart = \"server15.imaging\"\nat = \"5 s\"\nrepair-after = \"1 s\"\n";
    let place = Place::new(&format!("{OFFICE}{fault}"));
    let story = place.faxsim("trace office.toml --format story --job 1").fine();
    let lines: Vec<_> = story.lines().collect();
    assert!(lines.contains(&"     5.000 s  The image processing of server15 fails."), "{story}");
    assert!(
        lines.contains(&"     6.000 s  The image processing of server15 works again."),
        "{story}"
    );
    place.faxsim("trace office.toml --format story --job 4").fails(4);
}

#[test]
fn a_chart_of_one_job_shows_those_who_take_part() {
    let place = Place::new(OFFICE);
    let text = place.faxsim("trace office.toml --job 1").fine();
    let head = text.lines().next().unwrap();
    assert_eq!(head.split_whitespace().collect::<Vec<_>>(), ["pc52", "server14", "fax57"]);
    assert!(text.lines().skip(1).all(|line| line.contains("  job 1  ")), "{text}");
}

#[test]
fn a_chart_is_as_wide_as_the_screen_or_a_list() {
    let place = Place::new(OFFICE);
    let text = |columns: &str| {
        let mut trace = place.command(["trace", "office.toml"]);
        Ran::from(trace.env("COLUMNS", columns).output().unwrap()).fine()
    };
    let widest = |columns| text(columns).lines().map(|line| line.chars().count()).max().unwrap();
    // Wider screens have wider gaps between names, up to a comfortable width.
    assert_eq!(["80", "84", "100", "200"].map(widest), [80, 84, 93, 93]);
    let list = text("79");
    let first = list.lines().next().unwrap();
    assert_eq!(first, "00:00:00.000      pc52 --a--> server14  job 1  image data");
    assert!(list.contains(" server15 ==k==> fax57     job 2  coded data\n"), "{list}");
}

#[test]
fn the_head_comes_again_in_a_long_chart() {
    let instants: Vec<_> = (0..40).map(|job| format!("\"{} s\"", 90 * job)).collect();
    let office = OFFICE.replace("\"0 s\", \"1 s\"", &instants.join(", "));
    let place = Place::new(&office.replace("\"20 min\"", "\"1 h\""));
    let text = place.faxsim("trace office.toml").fine();
    let heads: Vec<_> = text
        .lines()
        .enumerate()
        .filter_map(|(number, line)| line.contains("server14").then_some(number))
        .collect();
    assert_eq!(heads, [0, 42, 84, 126], "{text}");
}

#[test]
fn a_trace_without_a_message_is_vacuous() {
    let place = Place::new(OFFICE);
    for format in ["text", "letters", "json", "story"] {
        let complaint =
            place.faxsim(&format!("trace office.toml --format {format} --job 4")).fails(4);
        assert!(
            complaint.starts_with("error: job 4 was not offered after the warm-up"),
            "{complaint}"
        );
    }
    let dead = format!("{OFFICE}[[faults]]\npart = \"server14.unit\"\nat = \"0 s\"\n");
    let complaint =
        Place::new(&dead).faxsim("trace office.toml --job 3 --set in.redials=0").fails(4);
    assert_eq!(
        complaint,
        "error: job 3 exchanged no messages: it was rejected after 1 call attempt\n"
    );
    let story =
        Place::new(&dead).faxsim("trace office.toml --format story --job 3 --set in.redials=0");
    let told = "     0.000 s  The FAX unit of server14 fails.
   600.000 s  server14 does not answer the call that brings job 3.
   600.000 s  Job 3 is refused: no server has taken it.\n";
    assert_eq!(story.fine(), told);
    let silent = OFFICE.replace("at = [", "rate = \"0 /d\" # [");
    let complaint = Place::new(&silent).faxsim("trace office.toml").fails(4);
    assert_eq!(complaint, "error: no messages were sent in this run\n");
}

#[test]
fn a_trace_stops_when_its_reader_goes() {
    let place = Place::new(&endless_office());
    let mut trace = place.command(["trace", "office.toml", "--format", "letters"]);
    let mut trace = trace.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut first = String::new();
    BufReader::new(trace.stdout.take().unwrap()).read_line(&mut first).unwrap();
    assert_eq!(first, "pc52 server14 a lan\n");
    assert_eq!(Ran::from(trace.wait_with_output().unwrap()).fine(), "");
}

#[test]
fn mermaid_is_a_sequence_chart_in_a_text() {
    let place = Place::new(OFFICE);
    let text = place.faxsim("trace office.toml --job 1 --format mermaid").fine();
    let expected = "sequenceDiagram\n  participant p0 as pc52\n  participant p1 as server14\n  participant \
                    p2 as fax57\n  p0->>p1: 00:00:00.000 a image data\n  p1-->>p2: 00:00:";
    assert!(text.starts_with(expected), "{text}");
}

#[test]
fn chrome_has_calls_on_their_lines_and_messages() {
    let place = Place::new(OFFICE);
    let text = place.faxsim("trace office.toml --format chrome").fine();
    let events: serde_json::Value = serde_json::from_str(&text).unwrap();
    let events = events.as_array().unwrap();
    let calls: Vec<_> = events.iter().filter(|event| event["ph"] == "X").collect();
    assert_eq!(calls.len(), 3);
    let first = calls[0];
    assert_eq!(
        (&first["name"], &first["pid"], &first["tid"]),
        (&"job 1".into(), &1.into(), &2.into())
    );
    assert_eq!(
        (&first["args"]["facsimile"], &first["args"]["end"]),
        (&"fax57".into(), &"complete".into())
    );
    assert!(first["ts"].as_f64().unwrap() + first["dur"].as_f64().unwrap() < 40e6, "{first}");
    let is_message = |event: &&serde_json::Value| event["ph"] == "i";
    assert_eq!(events.iter().filter(is_message).count(), 14, "as many as there are letters");
    let called = |what: &str| events.iter().any(|event| event["args"]["name"] == what);
    assert!(called("server15") && called("line 1") && called("pc52"), "{text}");
    assert!(events.iter().all(|event| event["tid"] != 0), "0 is the process itself: {text}");
    let one = place.faxsim("trace office.toml --format chrome --job 2").fine();
    assert!(one.contains("\"job 2\"") && !one.contains("\"job 1\""), "{one}");
}

#[test]
fn an_animation_plays_the_run_on_a_map() {
    let place = Place::new(&OFFICE.replace("An office", "<b> & co"));
    let svg = place.faxsim("trace office.toml --format animation").fine();
    assert_eq!(svg.matches("<animateMotion").count(), 14, "as many as there are letters: {svg}");
    assert!(svg.contains("<title>&lt;b&gt; &amp; co</title>") && !svg.contains("<script"), "{svg}");
    let one = place.faxsim("trace office.toml --format animation --job 2").fine();
    assert!(one.matches("<animateMotion").count() < 14 && !one.contains("job 1"), "{one}");
}

#[test]
fn a_long_run_is_no_animation() {
    let place = Place::new(OFFICE);
    let day = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/office-1993.toml");
    let said = place.faxsim(&format!("trace {day} --format animation")).fails(2);
    assert!(said.contains("too many for an animation") && said.contains("--job"), "{said}");
}

#[test]
fn text_of_a_scenario_stays_text_in_a_film() {
    let place = Place::new(&OFFICE.replace("An office", "</script><script>alert(1)</script>"));
    place.faxsim("trace office.toml --report film").fine();
    let read = |name: &str| fs::read_to_string(place.path(name)).unwrap();
    let page = read("film/film.html");
    assert_eq!(page.matches("</script>").count(), 2, "the data and the film's own: {page}");
    assert!(read("film/index.html").contains("href=\"film.html\""));
}

const SEED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/seed/");

#[test]
fn a_chart_shows_what_else_happens() {
    let place = Place::new(OFFICE);
    let text = place.faxsim(&format!("trace {SEED}embodiment-2.toml")).fine();
    let marks: Vec<_> = text.lines().filter(|line| line.contains('*')).collect();
    assert_eq!(marks.len(), 2, "{text}");
    assert!(marks[0].starts_with("00:00:00.000    |           *             |"), "{text}");
    assert!(marks[1].ends_with("  Line 1 of server16 is out of use."), "{text}");
    let letters = place.faxsim(&format!("trace {SEED}embodiment-2.toml --format letters")).fine();
    assert_eq!(letters.lines().count(), 9, "messages only: {letters}");
    let json = place.faxsim(&format!("trace {SEED}embodiment-2.toml --format json")).fine();
    assert_eq!(json.lines().count(), 9, "messages only: {json}");
}

#[test]
fn a_chart_shows_timers_of_jobs_and_a_story_does_not() {
    let place = Place::new(OFFICE);
    let busy = "--set fax57.busy=1 --job 1";
    let told =
        |format: &str| place.faxsim(&format!("trace office.toml {busy} --format {format}")).fine();
    let sign = "The timer of server14 for the next dial of job 1 runs out.";
    let chart = told("text");
    let line = chart.lines().find(|line| line.ends_with(sign)).expect("a timer");
    assert!(line.contains(" o "), "{chart}");
    let svg = told("svg");
    assert!(svg.contains("class=\"timer\"") && svg.contains(sign), "{svg}");
    assert!(!told("story").contains("The timer of"));
}

#[test]
fn a_hold_that_ends_at_once_is_no_mark() {
    let place = Place::new(OFFICE);
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/scenarios/hardened/");
    let short = place.faxsim(&format!("trace {folder}server-gone.toml --job 1")).fine();
    assert!(!short.contains("waiting"), "{short}");
    let long = place.faxsim(&format!("trace {folder}nobody-has-room.toml")).fine();
    assert!(long.contains("keeps the facsimile of job 2 waiting (RNR)"), "{long}");
}

#[test]
fn a_chart_of_one_job_shows_what_happens_to_those_who_take_part_meanwhile() {
    let faults =
        [("server14.imaging", 5), ("server15.unit", 6), ("lan1", 7), ("server14.unit", 60)].map(
            |(part, at)| {
                format!("[[faults]]\npart = \"{part}\"\nat = \"{at} s\"\nrepair-after = \"1 s\"\n")
            },
        );
    let place = Place::new(&format!("{OFFICE}{}", faults.concat()));
    let text = place.faxsim("trace office.toml --job 1").fine();
    for seen in ["The image processing of server14 fails.", "lan1 fails.", "lan1 works again."] {
        assert!(text.contains(seen), "{seen}: {text}");
    }
    assert!(!text.contains("server15"), "it takes no part: {text}");
    assert!(!text.contains("The FAX unit of server14"), "the job is over: {text}");
    let all = place.faxsim("trace office.toml").fine();
    assert!(all.contains("The FAX unit of server15 fails."), "{all}");
}

#[test]
fn a_picture_shows_calls_what_is_out_of_use_and_where_time_passes() {
    let place = Place::new(OFFICE);
    let svg = place.faxsim(&format!("trace {SEED}embodiment-2.toml --format svg")).fine();
    assert_eq!(svg.matches("class=\"out\"").count(), 3, "two servers and the legend: {svg}");
    assert_eq!(svg.matches("class=\"call\"").count(), 1, "{svg}");
    assert!(svg.contains(">1 min 33 s</text>"), "{svg}");
}

#[test]
fn a_picture_has_the_first_thousand_rows() {
    let place = Place::new(&endless_office());
    let note = "note: the chart shows the first 1000 of ";
    for (format, closing) in
        [("svg", " more rows not shown</text>"), ("mermaid", " more not shown")]
    {
        let trace = format!("trace office.toml --set length=30000min --format {format}");
        let ran = place.faxsim(&trace);
        assert!(ran.code == 0 && ran.stderr.starts_with(note), "{}", ran.stderr);
        assert!(ran.stdout.contains(closing), "{}", ran.stdout);
    }
    let ran = place.faxsim("trace office.toml --set length=30000min --report page");
    assert!(ran.code == 0 && ran.stderr.starts_with(note), "{}", ran.stderr);
}

/// XML has no control characters, and a browser shows nothing of what has one.
#[test]
fn a_title_may_have_any_character() {
    let place = Place::new(&OFFICE.replace("An office", "An\\u0007 <office>\\u001b"));
    place.faxsim("run office.toml --report page").fine();
    place.faxsim("trace office.toml --report trace").fine();
    let mut pictures = 0;
    for folder in ["page", "trace"] {
        for name in names(&place.path(folder))
            .iter()
            .filter(|name| name.contains(".svg") || name.contains(".html"))
        {
            let svg = fs::read_to_string(place.path(folder).join(name)).unwrap();
            assert!(!svg.contains(|c: char| c.is_control() && c != '\n'), "{folder}/{name}");
            pictures += 1;
        }
    }
    assert!(pictures > 5);
}

#[test]
fn a_report_is_a_page_with_the_chart_and_what_is_described() {
    let place = Place::new(OFFICE);
    assert_eq!(place.faxsim("trace office.toml --report page").fine(), "");
    let files =
        ["chart.svg", "film.html", "index.html", "messages.csv", "origin.json", "story.txt"];
    assert_eq!(names(&place.path("page")), files);
    let read = |name: &str| fs::read_to_string(place.path(name)).unwrap();
    assert_eq!(read("page/chart.svg"), place.faxsim("trace office.toml --format svg").fine());
    let story = place.faxsim("trace office.toml --format story").fine();
    assert_eq!(read("page/story.txt"), story);
    let messages = read("page/messages.csv");
    let mut rows = messages.lines();
    assert_eq!(rows.next(), Some("at_s,job,from,to,letter,message,way"));
    assert_eq!(rows.next(), Some("0.0,1,pc52,server14,a,image data,lan"));
    assert_eq!(rows.count(), 13);
    let alone = read("page/index.html");
    assert!(alone.contains(in_pages(&read("page/chart.svg"))), "{alone}");
    assert!(alone.contains("faxsim trace office.toml --report DIR"), "{alone}");
    assert!(!alone.contains("expected sequence"), "{alone}");

    let letters = place.faxsim("trace office.toml --format letters").fine();
    fs::write(place.path("office.letters"), letters.replacen('\n', " # at first\n", 1)).unwrap();
    let complaint = place.faxsim("trace office.toml --report page").fails(2);
    assert!(complaint.contains("contains the output of a different command"), "{complaint}");
    place.faxsim("trace office.toml --report page --force").fine();
    let both = read("page/index.html");
    assert!(both.contains("An office, expected sequence") && both.contains("at first"), "{both}");
    assert!(both.contains("The run matches it."), "{both}");
    let other = "trace office.toml --report other --set out.active=false";
    place.faxsim(other).fine();
    assert!(read("other/index.html").contains("The run does not match it."));
}

#[test]
fn a_report_of_one_job_is_about_it_alone() {
    let place = Place::new(OFFICE);
    fs::write(place.path("office.letters"), "pc52 server14 a lan\n").unwrap();
    place.faxsim("trace office.toml --job 3 --report page").fine();
    let page = fs::read_to_string(place.path("page/index.html")).unwrap();
    assert!(page.contains(", job 3 only") && !page.contains("server15"), "{page}");
    assert!(page.contains("faxsim trace office.toml --job 3 --report DIR"), "{page}");
    assert!(!page.contains("expected sequence"), "a sequence is one of all jobs: {page}");
    place.faxsim("trace office.toml --job 4 --report none").fails(4);
    assert!(!place.path("none").exists());
    fs::write(place.path("office.letters"), "pc52 server14 a\n").unwrap();
    let complaint = place.faxsim("trace office.toml --report wrong").fails(2);
    assert!(complaint.starts_with("error: office.letters: line 1: "), "{complaint}");
}
