//! End-to-end tests of `faxsim trace`. A letter is the patent's one-character code for a message
//! type, and a story is the event log in sentences.
//!
//! Most tests use `OFFICE`, which has three jobs (faxes). Jobs 1 and 2 are outgoing, submitted to
//! server 14 at 0 s and 1 s. Server 14 sends job 1 itself and hands job 2 over to server 15. Job 3
//! is incoming, at 600 s. A run has 14 messages.
//!
//! Exit code 2 means that the command was rejected, and 4 that its result is vacuous: there is
//! nothing to show.

use std::fs;
use std::io::{BufRead, BufReader};
use std::process::Stdio;

use crate::cli::{CommandOutput, OFFICE, TestDir, endless_office, file_names, native, svg_body};

#[test]
fn letters_format_lists_sender_receiver_letter_and_medium() {
    let dir = TestDir::new(OFFICE);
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
    assert_eq!(dir.faxsim("trace office.toml --format letters").expect_success(), expected);
}

#[test]
fn json_format_has_one_object_per_line() {
    let dir = TestDir::new(OFFICE);
    let text = dir.faxsim("trace office.toml --format json --job 1").expect_success();
    let events: Vec<serde_json::Value> =
        text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    for event in &events {
        assert_eq!(event["fax"], 1);
        for field in ["time_s", "event", "server", "peer", "reason"] {
            assert!(event.get(field).is_some(), "{event}");
        }
    }
    assert_eq!(events[0]["event"], "offered");
    assert_eq!(
        [&events[1]["from"], &events[1]["to"], &events[1]["letter"]],
        ["pc52", "server14", "a"]
    );
    assert_eq!(events.iter().filter(|event| event["way"] == "pstn").count(), 1);
    assert_eq!(events.iter().filter(|event| event["event"] == "delivered").count(), 1);
}

#[test]
fn text_is_a_sequence_chart() {
    let dir = TestDir::new(OFFICE);
    insta::assert_snapshot!(dir.faxsim("trace office.toml").expect_success());
}

#[test]
fn story_format_prints_sentences() {
    let dir = TestDir::new(OFFICE);
    let busy_line_scenario =
        concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/patent/embodiment-2.toml");
    let story = dir.run(["trace", busy_line_scenario, "--format", "story"]).expect_success();
    insta::assert_snapshot!(story);
}

#[test]
fn single_job_story_omits_other_jobs() {
    let dir = TestDir::new(OFFICE);
    let story = dir.faxsim("trace office.toml --format story --job 2").expect_success();
    assert!(story.lines().all(|line| line.to_lowercase().contains(" job 2")), "{story}");
    assert!(story.contains("  Page 1 of job 2 is confirmed at server15.\n"), "{story}");
    assert!(story.contains("  server15 starts sending job 2 to fax57 (k).\n"), "{story}");
}

/// A fault is omitted if it ends before the job starts, or starts after the job ends. Job 3 starts
/// at 600 s, so only the second and third faults overlap it.
#[test]
fn single_job_story_covers_only_the_job_lifetime() {
    let fault = |part: &str, at: u32, duration: u32| {
        format!("[[faults]]\npart = \"{part}\"\nat = \"{at} s\"\nrepair-after = \"{duration} s\"\n")
    };
    let faults = fault("server14.imaging", 100, 60)
        + &fault("server14.line", 300, 600)
        + &fault("server14.imaging", 610, 5)
        + &fault("server14", 1_150, 20);
    let dir = TestDir::new(&format!("{OFFICE}{faults}"));
    // The result is the same if the job falls within the warm-up.
    let formats = ["text", "story", "text --set warm-up=15min", "story --set warm-up=15min"];
    for format in formats {
        let text =
            dir.faxsim(&format!("trace office.toml --job 3 --format {format}")).expect_success();
        assert_eq!(text.matches("Rendering on server14 fails.").count(), 1, "{text}");
        assert!(text.contains(" is unavailable."), "{text}");
        assert!(!text.contains("server14 goes down."), "{text}");
    }
}

/// A short failure occurs during a long slowdown of the same component. Repairing the failure does
/// not end the slowdown.
#[test]
fn ongoing_imaging_slowdown_is_reported() {
    let fault = |at: u32, extra_keys: &str| {
        format!("[[faults]]\npart = \"server14.imaging\"\nat = \"{at} s\"\n{extra_keys}\n")
    };
    let faults = fault(100, "slows-to = 0.5\nrepair-after = \"1000 s\"")
        + &fault(200, "repair-after = \"10 s\"");
    let dir = TestDir::new(&format!("{OFFICE}{faults}"));
    let story = dir.faxsim("trace office.toml --job 3 --format story").expect_success();
    assert!(story.contains("Rendering on server14 slows down."), "{story}");
    assert!(!story.contains("fails"), "{story}");
    let chrome = dir.faxsim("trace office.toml --format chrome").expect_success();
    // In the Chrome trace format, phase `b` begins a span and `e` ends it.
    for (name, phase) in [("slow", "b"), ("failed", "b"), ("failed", "e"), ("slow", "e")] {
        let event = format!("\"name\":\"imaging {name}\"");
        let has_event = chrome
            .lines()
            .any(|line| line.contains(&event) && line.contains(&format!("\"ph\":\"{phase}\"")));
        assert!(has_event, "{name} {phase}: {chrome}");
    }
}

#[test]
fn single_job_svg_omits_bars_of_earlier_outages() {
    let faults = "[lans.lan2]\n[bridges.b]\njoins = [\"lan1\", \"lan2\"]\n\
                  [[faults]]\npart = \"b\"\nat = \"100 s\"\n\
                  [[faults]]\npart = \"server14.imaging\"\nat = \"200 s\"\nrepair-after = \"100 s\"\n";
    let dir = TestDir::new(&format!("{OFFICE}{faults}"));
    let svg = dir.faxsim("trace office.toml --job 3 --format svg").expect_success();
    // The CSS class `out` marks the bar of an outage.
    assert!(svg.contains("b fails.") && !svg.contains("class=\"out\""), "{svg}");
}

#[test]
fn drain_is_reported_only_while_it_lasts() {
    let drain = "[[drains]]\nserver = \"server14\"\nat = \"2 s\"\nfor = \"2 s\"\n";
    let dir = TestDir::new(&format!("{OFFICE}{drain}"));
    let story_of = |job: u32| {
        dir.faxsim(&format!("trace office.toml --job {job} --format story")).expect_success()
    };
    let first = story_of(1);
    let start_line = "     2.000 s  server14 starts draining and gets no new jobs.\n";
    let end_line = "     4.000 s  server14 stops draining and returns to service.\n";
    assert!(first.contains(&format!("{start_line}{end_line}")), "{first}");
    // Job 3 starts long after the drain.
    assert!(!story_of(3).contains("drain"), "{}", story_of(3));
    // In this scenario, server 14 has drained, stopped and restarted before job 5 arrives.
    let drained = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/hardened/drain.toml");
    let later = dir.run(["trace", drained, "--job", "5", "--format", "story"]).expect_success();
    assert!(!later.contains("server14 goes down") && !later.contains("drain"), "{later}");
}

#[test]
fn single_job_story_includes_faults_elsewhere_in_the_network() {
    let fault = "[[faults]]\npart = \"server15.imaging\"\nat = \"5 s\"\nrepair-after = \"1 s\"\n";
    let dir = TestDir::new(&format!("{OFFICE}{fault}"));
    let story = dir.faxsim("trace office.toml --format story --job 1").expect_success();
    let lines: Vec<_> = story.lines().collect();
    assert!(lines.contains(&"     5.000 s  Rendering on server15 fails."), "{story}");
    assert!(lines.contains(&"     6.000 s  Rendering on server15 works again."), "{story}");
    dir.faxsim("trace office.toml --format story --job 4").expect_error(4);
}

#[test]
fn single_job_chart_shows_only_its_participants() {
    let dir = TestDir::new(OFFICE);
    let text = dir.faxsim("trace office.toml --job 1").expect_success();
    let header = text.lines().next().unwrap();
    assert_eq!(header.split_whitespace().collect::<Vec<_>>(), ["pc52", "server14", "fax57"]);
    assert!(text.lines().skip(1).all(|line| line.contains("  job 1  ")), "{text}");
}

#[test]
fn chart_fits_the_screen_or_falls_back_to_a_list() {
    let dir = TestDir::new(OFFICE);
    let trace_at_width = |columns: &str| {
        let mut trace = dir.command(["trace", "office.toml"]);
        CommandOutput::from(trace.env("COLUMNS", columns).output().unwrap()).expect_success()
    };
    let max_width =
        |columns| trace_at_width(columns).lines().map(|line| line.chars().count()).max().unwrap();
    // The chart widens with the screen, up to a maximum of 93 columns.
    assert_eq!(["80", "84", "100", "200"].map(max_width), [80, 84, 93, 93]);
    let list = trace_at_width("79");
    let first = list.lines().next().unwrap();
    assert_eq!(first, "00:00:00.000      pc52 --a--> server14  job 1  image data");
    assert!(list.contains(" server15 ==k==> fax57     job 2  coded data\n"), "{list}");
}

#[test]
fn long_chart_repeats_its_header() {
    let times: Vec<_> = (0..40).map(|job| format!("\"{} s\"", 90 * job)).collect();
    let office = OFFICE.replace("\"0 s\", \"1 s\"", &times.join(", "));
    let dir = TestDir::new(&office.replace("\"20 min\"", "\"1 h\""));
    let text = dir.faxsim("trace office.toml").expect_success();
    let header_rows: Vec<_> = text
        .lines()
        .enumerate()
        .filter_map(|(number, line)| line.contains("server14").then_some(number))
        .collect();
    assert_eq!(header_rows, [0, 42, 84, 126], "{text}");
}

#[test]
fn a_trace_without_a_message_is_vacuous() {
    let dir = TestDir::new(OFFICE);
    for format in ["text", "letters", "json", "story"] {
        let stderr =
            dir.faxsim(&format!("trace office.toml --format {format} --job 4")).expect_error(4);
        assert!(stderr.starts_with("error: job 4 was not offered after the warm-up"), "{stderr}");
    }
    let dead_modem = format!("{OFFICE}[[faults]]\npart = \"server14.modem\"\nat = \"0 s\"\n");
    let stderr = TestDir::new(&dead_modem)
        .faxsim("trace office.toml --job 3 --set in.redials=0")
        .expect_error(4);
    assert_eq!(
        stderr,
        "error: job 3 exchanged no messages: it was rejected after 1 call attempt\n"
    );
    let story = TestDir::new(&dead_modem)
        .faxsim("trace office.toml --format story --job 3 --set in.redials=0");
    let expected = "     0.000 s  The fax modem of server14 fails.
   600.000 s  server14 does not answer the call for job 3.
   600.000 s  Job 3 is rejected: no server has accepted it.\n";
    assert_eq!(story.expect_success(), expected);
    let no_traffic = OFFICE.replace("at = [", "rate = \"0 /d\" # [");
    let stderr = TestDir::new(&no_traffic).faxsim("trace office.toml").expect_error(4);
    assert_eq!(stderr, "error: no messages were sent in this run\n");
}

#[test]
fn trace_stops_on_a_broken_pipe() {
    let dir = TestDir::new(&endless_office());
    let mut command = dir.command(["trace", "office.toml", "--format", "letters"]);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut first = String::new();
    BufReader::new(child.stdout.take().unwrap()).read_line(&mut first).unwrap();
    assert_eq!(first, "pc52 server14 a lan\n");
    assert_eq!(CommandOutput::from(child.wait_with_output().unwrap()).expect_success(), "");
}

#[test]
fn mermaid_format_is_a_sequence_diagram() {
    let dir = TestDir::new(OFFICE);
    let text = dir.faxsim("trace office.toml --job 1 --format mermaid").expect_success();
    let expected = "sequenceDiagram\n  participant p0 as pc52\n  participant p1 as server14\n  participant \
                    p2 as fax57\n  p0->>p1: 00:00:00.000 a image data\n  p1-->>p2: 00:00:";
    assert!(text.starts_with(expected), "{text}");
}

#[test]
fn chrome_format_has_calls_per_line_and_messages() {
    let dir = TestDir::new(OFFICE);
    let text = dir.faxsim("trace office.toml --format chrome").expect_success();
    let events: serde_json::Value = serde_json::from_str(&text).unwrap();
    let events = events.as_array().unwrap();
    assert!(events.iter().all(|event| event["ph"].is_string()), "Perfetto needs a phase: {text}");
    // In the Chrome trace format, phase `X` is a span and `i` an instant. Times are in
    // microseconds. Here a process (`pid`) is a server or other machine, and a call's thread
    // (`tid`) stands for its line.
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
    assert_eq!(events.iter().filter(is_message).count(), 14, "one event per message");
    let has_name = |name: &str| events.iter().any(|event| event["args"]["name"] == name);
    assert!(has_name("server15") && has_name("line 1") && has_name("pc52"), "{text}");
    assert!(events.iter().all(|event| event["tid"] != 0), "0 is the process itself: {text}");
    let single_job = dir.faxsim("trace office.toml --format chrome --job 2").expect_success();
    assert!(single_job.contains("\"job 2\"") && !single_job.contains("\"job 1\""), "{single_job}");
}

#[test]
fn an_animation_plays_the_run_on_a_map() {
    let dir = TestDir::new(&OFFICE.replace("An office", "<b> & co"));
    let svg = dir.faxsim("trace office.toml --format animation").expect_success();
    assert_eq!(svg.matches("<animateMotion").count(), 14, "one animation per message: {svg}");
    assert!(svg.contains("<title>&lt;b&gt; &amp; co</title>") && !svg.contains("<script"), "{svg}");
    let single_job = dir.faxsim("trace office.toml --format animation --job 2").expect_success();
    assert!(
        single_job.matches("<animateMotion").count() < 14 && !single_job.contains("job 1"),
        "{single_job}"
    );
}

/// Returns a directory with the patent's fourth embodiment, in which a fax is handed over by a call.
fn handover_by_call() -> TestDir {
    let example = crate::support::repository().join("scenarios/patent/embodiment-4.toml");
    let dir = TestDir::new(&fs::read_to_string(&example).unwrap());
    fs::copy(example.with_extension("letters"), dir.path("office.letters")).unwrap();
    dir
}

#[test]
fn chrome_trace_has_a_call_between_servers_on_both_lines() {
    let trace = handover_by_call().faxsim("trace office.toml --format chrome").json();
    let events = trace.as_array().unwrap();
    let end =
        |call: &serde_json::Value| call["ts"].as_f64().unwrap() + call["dur"].as_f64().unwrap();
    let calls: Vec<_> = events.iter().filter(|event| event["ph"] == "X").collect();
    let [incoming, calling, called] = calls[..] else { panic!("{calls:?}") };
    assert_eq!((&calling["pid"], &called["pid"]), (&incoming["pid"], &2.into()));
    assert_ne!(calling["tid"], incoming["tid"]);
    assert_eq!((&calling["ts"], &calling["dur"]), (&called["ts"], &called["dur"]));
    // The last page is passed on only after it has arrived.
    assert!(end(calling) > end(incoming) + 5e6, "{calls:?}");
}

#[test]
fn sequence_chart_shows_what_triggers_each_request_and_answer() {
    let dir = handover_by_call();
    dir.faxsim("trace office.toml --report out").expect_success();
    let chart = fs::read_to_string(dir.path("out/charts/sequence.svg")).unwrap();
    let notes: Vec<_> = chart.split("Self-diagnosis: ").skip(1).collect();
    let findings =
        ["disk low, ", "20.0 MiB free", "no disk space to spare", "1 line free", "a line is free"];
    assert_eq!(notes.len(), findings.len(), "{chart}");
    assert!(notes.iter().zip(findings).all(|(note, finding)| note.starts_with(finding)), "{chart}");
    assert_eq!(chart.matches("<rect class=\"tint").count(), 1);
    assert_eq!(chart.matches("<g class=\"fax help\">").count(), 1, "only the handover is orange");
    let cited = fs::read_to_string(dir.path("office.letters")).unwrap().matches("# [00").count();
    assert_eq!(chart.matches(">[00").count(), cited);
    let page = fs::read_to_string(dir.path("out/index.html")).unwrap();
    let header = page.split_once("<h1>").unwrap().1.split_once("</header>").unwrap().0;
    assert!(header.contains("PSTN") && header.contains("lan11"), "{header}");
    assert!(!page.contains("Expected sequence"));
    for format in ["mermaid", "text", "json"] {
        let other = dir.faxsim(&format!("trace office.toml --format {format}")).expect_success();
        assert!(!other.contains("diagnosis") && !other.contains("is congested"), "{other}");
    }
}

#[test]
fn comparison_has_an_animation_unless_the_page_would_be_too_large() {
    let dir = TestDir::new(
        "length = \"8 h\"\n[servers.fax]\ncount = 2\nlines = 40\n[[traffic]]\nrate = \"100 /h\"\n",
    );
    for (load, is_animated) in [(1, true), (24, false)] {
        let options = format!("--policy conventional,patent --replications 2 --set load={load}");
        dir.faxsim(&format!("compare office.toml {options} --report out{load}")).expect_success();
        let page = fs::read_to_string(dir.path(&format!("out{load}/index.html"))).unwrap();
        assert_eq!(page.contains("id=\"film\""), is_animated, "load {load}");
        assert!(page.len() <= 1_000_000 && page.contains("id=\"first-run\""), "load {load}");
    }
}

#[test]
fn long_run_is_rejected_for_animation() {
    let dir = TestDir::new(OFFICE);
    let full_day_scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/office-1993.toml");
    let stderr = dir.run(["trace", full_day_scenario, "--format", "animation"]).expect_error(2);
    assert!(stderr.contains("too many for an animation") && stderr.contains("--job"), "{stderr}");
}

#[test]
fn scenario_text_is_escaped_in_the_animation_page() {
    let dir = TestDir::new(&OFFICE.replace("An office", "</script><script>alert(1)</script>"));
    dir.faxsim("trace office.toml --report film").expect_success();
    // `film.html` is the report's animation player.
    let read = |name: &str| fs::read_to_string(dir.path(name)).unwrap();
    let animation_page = read("film/film.html");
    assert_eq!(
        animation_page.matches("</script>").count(),
        2,
        "only the data and player scripts: {animation_page}"
    );
    assert!(read("film/index.html").contains("href=\"film.html\""));
}

/// One of the patent's own scenarios.
const EMBODIMENT_2: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/patent/embodiment-2.toml");

#[test]
fn chart_shows_events_besides_messages() {
    let dir = TestDir::new(OFFICE);
    let text = dir.run(["trace", EMBODIMENT_2]).expect_success();
    // A `*` marks an event that is not a message.
    let event_rows: Vec<_> = text.lines().filter(|line| line.contains('*')).collect();
    assert_eq!(event_rows.len(), 2, "{text}");
    assert!(event_rows[0].starts_with("00:00:00.000    |           *             |"), "{text}");
    assert!(event_rows[1].ends_with("  Line 1 of server16 is unavailable."), "{text}");
    let letters = dir.run(["trace", EMBODIMENT_2, "--format", "letters"]).expect_success();
    assert_eq!(letters.lines().count(), 9, "messages only: {letters}");
    let json = dir.run(["trace", EMBODIMENT_2, "--format", "json"]).expect_success();
    assert_eq!(json.matches(r#""event":"message""#).count(), 9, "{json}");
    assert_eq!(json.matches(r#""event":"down""#).count(), 2, "{json}");
}

#[test]
fn chart_shows_job_timers_and_story_does_not() {
    let dir = TestDir::new(OFFICE);
    let options = "--set fax57.busy=1 --job 1";
    let trace_as = |format: &str| {
        dir.faxsim(&format!("trace office.toml {options} --format {format}")).expect_success()
    };
    let timer_text = "The dial timer for job 1 fires at server14.";
    let chart = trace_as("text");
    let line = chart.lines().find(|line| line.ends_with(timer_text)).expect("a timer");
    // An `o` marks a timer in the text chart.
    assert!(line.contains(" o "), "{chart}");
    let svg = trace_as("svg");
    assert!(svg.contains("class=\"timer\"") && svg.contains(timer_text), "{svg}");
    assert!(!trace_as("story").contains(" timer "));
}

/// In a call hold, a server keeps a remote fax machine waiting with the T.30 signal RNR (receive
/// not ready).
#[test]
fn chart_omits_a_call_hold_that_ends_at_once() {
    let dir = TestDir::new(OFFICE);
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/hardened/");
    let instant_hold =
        dir.run(["trace", &format!("{folder}server-gone.toml"), "--job", "1"]).expect_success();
    assert!(!instant_hold.contains("waiting"), "{instant_hold}");
    let long_hold = dir.run(["trace", &format!("{folder}nobody-has-room.toml")]).expect_success();
    assert!(long_hold.contains("keeps the caller of job 2 waiting (RNR)"), "{long_hold}");
}

#[test]
fn single_job_chart_shows_concurrent_faults_of_its_participants() {
    let faults =
        [("server14.imaging", 5), ("server15.modem", 6), ("lan1", 7), ("server14.modem", 60)].map(
            |(part, at)| {
                format!("[[faults]]\npart = \"{part}\"\nat = \"{at} s\"\nrepair-after = \"1 s\"\n")
            },
        );
    let dir = TestDir::new(&format!("{OFFICE}{}", faults.concat()));
    let text = dir.faxsim("trace office.toml --job 1").expect_success();
    for expected in ["Rendering on server14 fails.", "lan1 fails.", "lan1 works again."] {
        assert!(text.contains(expected), "{expected}: {text}");
    }
    assert!(!text.contains("server15"), "server15 is not involved: {text}");
    assert!(!text.contains("The fax modem of server14"), "the job is over: {text}");
    let all_jobs = dir.faxsim("trace office.toml").expect_success();
    assert!(all_jobs.contains("The fax modem of server15 fails."), "{all_jobs}");
}

#[test]
fn svg_shows_calls_outages_and_time_gaps() {
    let dir = TestDir::new(OFFICE);
    let svg = dir.run(["trace", EMBODIMENT_2, "--format", "svg"]).expect_success();
    // The CSS class `out` marks the bar of an outage.
    assert_eq!(svg.matches("class=\"out\"").count(), 3, "two servers and the legend: {svg}");
    assert_eq!(svg.matches("class=\"call\"").count(), 1, "{svg}");
    assert!(svg.contains(">1 min 33 s</text>"), "{svg}");
}

#[test]
fn chart_is_limited_to_a_thousand_rows() {
    let dir = TestDir::new(&endless_office());
    let note = "note: the chart shows the first 1000 of ";
    for (format, footer) in [("svg", " more rows not shown</text>"), ("mermaid", " more not shown")]
    {
        let trace = format!("trace office.toml --set length=1d --format {format}");
        let output = dir.faxsim(&trace);
        assert!(output.code == 0 && output.stderr.starts_with(note), "{}", output.stderr);
        assert!(output.stdout.contains(footer), "{}", output.stdout);
    }
    let output = dir.faxsim("trace office.toml --set length=1d --report page");
    assert!(output.code == 0 && output.stderr.starts_with(note), "{}", output.stderr);
}

/// XML forbids control characters, and a browser does not render a file that contains one.
#[test]
fn control_characters_in_a_title_stay_out_of_svg_and_html() {
    let dir = TestDir::new(&OFFICE.replace("An office", "An\\u0007 <office>\\u001b"));
    dir.faxsim("run office.toml --report page").expect_success();
    dir.faxsim("trace office.toml --report trace").expect_success();
    let mut files_checked = 0;
    for folder in ["page", "trace"] {
        for name in file_names(&dir.path(folder))
            .iter()
            .filter(|name| name.contains(".svg") || name.contains(".html"))
        {
            let content = fs::read_to_string(dir.path(folder).join(name)).unwrap();
            assert!(!content.contains(|c: char| c.is_control() && c != '\n'), "{folder}/{name}");
            files_checked += 1;
        }
    }
    assert!(files_checked > 5);
}

#[test]
fn report_shows_the_chart_and_the_expected_sequence() {
    let dir = TestDir::new(OFFICE);
    let stdout = dir.faxsim("trace office.toml --report page").expect_success();
    assert!(stdout.lines().count() == 1 && stdout.contains(&native("page/index.html")), "{stdout}");
    let files = [
        ".faxsim/origin.json",
        "charts/sequence.svg",
        "charts/site.svg",
        "data/messages.csv",
        "film.html",
        "index.html",
        "story.txt",
    ];
    assert_eq!(file_names(&dir.path("page")), files);
    let read = |name: &str| fs::read_to_string(dir.path(name)).unwrap();
    assert_eq!(
        read("page/charts/sequence.svg"),
        dir.faxsim("trace office.toml --format svg").expect_success()
    );
    let story = dir.faxsim("trace office.toml --format story").expect_success();
    assert_eq!(read("page/story.txt"), story);
    let messages = read("page/data/messages.csv");
    let mut rows = messages.lines();
    assert_eq!(rows.next(), Some("at_s,job,from,to,letter,message,way"));
    assert_eq!(rows.next(), Some("0.0,1,pc52,server14,a,image data,lan"));
    assert_eq!(rows.count(), 13);
    let page = read("page/index.html");
    assert!(page.contains(svg_body(&read("page/charts/sequence.svg"))), "{page}");
    assert!(page.contains("faxsim trace office.toml --report DIR"), "{page}");
    assert!(!page.contains("expected sequence"), "{page}");

    // A `.letters` file next to the scenario holds the expected sequence. `#` starts a comment in
    // it.
    let letters = dir.faxsim("trace office.toml --format letters").expect_success();
    fs::write(dir.path("office.letters"), letters.replacen('\n', " # at first\n", 1)).unwrap();
    dir.faxsim("trace office.toml --report page").expect_success();
    let with_expected = read("page/index.html");
    assert!(!with_expected.contains("expected sequence"), "{with_expected}");
    assert!(with_expected.contains("The run matches office.letters."), "{with_expected}");
    let mismatching = "trace office.toml --report other --set out.active=false";
    dir.faxsim(mismatching).expect_success();
    let differing = read("other/index.html");
    assert!(differing.contains("The run does not match it."));
    assert!(differing.contains("An office, expected sequence") && differing.contains("at first"));
}

#[test]
fn single_job_report_omits_other_jobs() {
    let dir = TestDir::new(OFFICE);
    fs::write(dir.path("office.letters"), "pc52 server14 a lan\n").unwrap();
    dir.faxsim("trace office.toml --job 3 --report page").expect_success();
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    let chart = fs::read_to_string(dir.path("page/charts/sequence.svg")).unwrap();
    assert!(page.contains(", job 3 only") && !chart.contains("server15"), "{page}");
    assert!(page.contains("faxsim trace office.toml --job 3 --report DIR"), "{page}");
    assert!(!page.contains("expected sequence"), "the expected sequence covers all jobs: {page}");
    dir.faxsim("trace office.toml --job 4 --report none").expect_error(4);
    assert!(!dir.path("none").exists());
    // This expected sequence is malformed: its line lacks the medium.
    fs::write(dir.path("office.letters"), "pc52 server14 a\n").unwrap();
    let stderr = dir.faxsim("trace office.toml --report wrong").expect_error(2);
    assert!(stderr.starts_with("error: office.letters: line 1: "), "{stderr}");
}
