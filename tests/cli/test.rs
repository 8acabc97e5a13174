//! `faxsim test` as a user calls it: expectations, and what is said of them.

use std::fs;
use std::process::Stdio;

use super::{OFFICE, Place, Ran, endless_office, interrupt};

/// Documents at random, so that seeds differ.
pub(super) fn busy_office() -> String {
    OFFICE.replace("\"20 min\"", "\"4 h\"").replace("at = [\"0 s\", \"1 s\"]", "rate = \"20 /h\"")
}

pub(super) fn expecting(office: &str, expectations: &[&str]) -> String {
    let tables = expectations.iter().map(|expect| format!("\n[[expect]]\n{expect}\n"));
    format!("{office}{}", tables.collect::<String>())
}

/// The line on which a piece of text stands, from 1.
fn line_of(text: &str, piece: &str) -> usize {
    text.lines().position(|line| line.contains(piece)).unwrap() + 1
}

impl Ran {
    /// It has checked and ended with `code`; what it wrote.
    #[track_caller]
    pub(super) fn checked(self, code: i32) -> String {
        assert_eq!((self.code, self.stderr.as_str()), (code, ""), "{}", self.stdout);
        self.stdout
    }
}

/// Calls the program with these variables.
pub(super) fn with(place: &Place, variables: &[(&str, &str)], line: &str) -> Ran {
    let mut command = place.command(line.split_whitespace());
    Ran::from(command.envs(variables.iter().copied()).output().unwrap())
}

#[test]
fn what_is_met_is_said_with_what_was_seen() {
    let office = expecting(
        OFFICE,
        &[
            "that = \"lost == 0\"",
            "that = \"delivery_time.p95 < 10 min\"",
            "that = \"server14.storage.max <= 20 MiB\"",
            "that = \"server14.lines_busy.mean < 1 erlang\"",
        ],
    );
    let place = Place::new(&office);
    let text = place.faxsim("test office.toml").checked(0);
    let lines: Vec<_> = text.lines().collect();
    assert_eq!(lines[0], "ok    office.toml: lost == 0: 0");
    assert!(lines[1].starts_with("ok    office.toml: delivery_time.p95 < 10 min: "), "{text}");
    assert!(lines[1].ends_with(" s") && lines[2].ends_with(" B"), "{text}");
    assert!(lines[3].ends_with(" erlang"), "{text}");
    assert_eq!(lines[4..], ["", "4 passed"]);
    assert_eq!(place.names(), ["office.toml"]);
}

#[test]
fn what_is_not_met_is_said_with_its_line_and_the_command_that_shows_it() {
    let office = expecting(OFFICE, &["that = \"offered == 3\"", "that = \"takeovers < 1\""]);
    let place = Place::new(&office);
    let text = place.faxsim("test office.toml").checked(1);
    let line = line_of(&office, "takeovers < 1");
    // The fax that was taken over, and its story.
    let command = "trace office.toml --job 2 --format story";
    let story = place.faxsim(command).fine();
    let story = story.lines().map(|line| format!("    {line}\n")).collect::<Vec<_>>().concat();
    let report = format!(
        "\nFAIL office.toml:{line}: takeovers < 1\n  expected  takeovers < 1\n  seen      1\n  \
         replay    faxsim run office.toml\n  fax       job 2, from faxsim {command}\n{story}\n\
         1 passed, 1 failed\n"
    );
    assert!(text.ends_with(&report), "{text}");
}

#[test]
fn a_mean_is_judged_by_its_interval_and_the_worst_seed_is_named() {
    let place = Place::new(&expecting(
        &busy_office(),
        &[
            "that = \"offered > 10\"\nreplications = 10",
            "that = \"offered > 500\"\nreplications = 10",
        ],
    ));
    let text = place.faxsim("test office.toml").checked(1);
    assert!(text.starts_with("ok    office.toml: offered > 10, mean of 10 runs: "), "{text}");
    let failed = text.split("\n\nFAIL ").nth(1).unwrap();
    assert!(failed.contains("\n  expected  offered > 500, the mean of 10 runs\n"), "{text}");
    assert!(failed.contains(", 95 % interval "), "{text}");
    // The replay leads to the worst run.
    let worst = failed.lines().find_map(|line| line.strip_prefix("  worst     ")).unwrap();
    let (value, seed) = worst.split_once(", with seed ").unwrap();
    assert!(failed.contains(&format!("  replay    faxsim run office.toml --seed {seed}\n")));
    place.faxsim(&format!("run office.toml --seed {seed} --out out")).fine();
    let metrics = fs::read_to_string(place.path("out/metrics.csv")).unwrap();
    assert!(metrics.contains(&format!("\noffered,{value},1\n")), "{worst}\n{metrics}");
    // With the mean itself as the limit nothing is decided.
    let mean = failed.split("seen      ").nth(1).unwrap().split(',').next().unwrap();
    let undecided = format!("that = \"offered < {mean}\"\nreplications = 10");
    let place = Place::new(&expecting(&busy_office(), &[&undecided]));
    let text = place.faxsim("test office.toml").checked(5);
    assert!(text.starts_with("NOT DECIDED  office.toml: "), "{text}");
    assert!(text.contains("\n  fix       raise `replications`"), "{text}");
    assert!(text.ends_with("\n1 not decided\n"), "{text}");
}

#[test]
fn an_exact_value_lies_in_the_interval_of_the_mean() {
    // 20 an hour for 4 hours.
    let claims = "that = [\"offered ~ 80\", \"offered ~ 120\"]\nreplications = 20";
    let office = expecting(&busy_office(), &[claims]);
    let place = Place::new(&office);
    let text = place.faxsim("test office.toml").checked(1);
    assert!(text.starts_with("ok    office.toml: offered ~ 80, mean of 20 runs: "), "{text}");
    assert!(text.contains(", 99 % interval "), "{text}");
    let line = line_of(&office, "offered ~ 120");
    let failed = format!("\nFAIL office.toml:{line}: offered ~ 120, mean of 20 runs\n");
    assert!(text.contains(&failed), "{text}");
    assert!(text.ends_with("\n1 passed, 1 failed\n"), "{text}");
    assert!(!text.contains("sampling error"), "it is far off: {text}");
    let allowed = claims.replace("replications", "allowance = 0.4\nreplications");
    let place = Place::new(&expecting(&busy_office(), &[&allowed]));
    place.faxsim("test office.toml").checked(0);
}

#[test]
fn runs_by_which_exact_values_are_met_are_longer_with_full() {
    let claims = "that = \"offered ~ 160\"\nreplications = 5\nwithin = 0.2\n\n[full]\nlength = \"8 h\"\nreplications = 20";
    let place = Place::new(&expecting(&busy_office(), &[claims]));
    place.faxsim("test office.toml").checked(1);
    let text = place.faxsim("test office.toml --full").checked(0);
    assert!(text.starts_with("ok    office.toml: offered ~ 160, mean of 20 runs: "), "{text}");
    let narrow = claims.replace("within = 0.2", "within = 0.0001");
    let place = Place::new(&expecting(&busy_office(), &[&narrow]));
    let text = place.faxsim("test office.toml --full").checked(5);
    assert!(text.contains(
        "  fix       use more or longer runs: the confidence interval must be within 0.016"
    ));
    assert!(text.contains("  replay    faxsim run office.toml --set \"length=8 h\"\n"), "{text}");
}

#[test]
fn an_expectation_may_be_about_other_values() {
    let set = "that = \"offered > 100\"\nset = [\"length=40 h\"]\nrules = [\"seed\"]";
    let place = Place::new(&expecting(&busy_office(), &["that = \"offered < 120\"", set]));
    let text = place.faxsim("test office.toml").checked(0);
    assert!(
        text.contains("\nok    office.toml: offered > 100, length=40 h, under seed: "),
        "{text}"
    );
}

#[test]
fn an_expectation_may_be_about_other_rules() {
    let rules = "that = \"takeovers > 0\"\nrules = [\"seed\", \"hardened\", \"conventional\"]";
    let place = Place::new(&expecting(OFFICE, &[rules]));
    let text = place.faxsim("test office.toml").checked(1);
    let verdicts: Vec<_> = text.lines().take(3).collect();
    assert_eq!(
        verdicts,
        [
            "ok    office.toml: takeovers > 0, under seed: 1",
            "ok    office.toml: takeovers > 0, under hardened: 1",
            "FAIL  office.toml: takeovers > 0, under conventional: 0",
        ]
    );
    assert!(text.contains("replay    faxsim run office.toml --set rules=conventional\n"), "{text}");
}

#[test]
fn what_nothing_can_be_said_of_is_vacuous() {
    let measure = "that = \"internal.delivery_time.max < 1 h\"";
    let text = Place::new(&expecting(OFFICE, &[measure])).faxsim("test office.toml").checked(4);
    assert!(text.contains("seen      internal.delivery_time.max has no value"), "{text}");
    // There is no internal traffic, and nothing of it can be lost.
    let none = ["that = \"internal.lost == 0\"", "that = \"internal.offered == 0\""];
    let text = Place::new(&expecting(OFFICE, &none)).faxsim("test office.toml").checked(4);
    assert!(text.contains("seen      internal.lost has no value"), "{text}");
    assert!(text.contains("ok    office.toml: internal.offered == 0: 0\n"), "{text}");
    let quiet = OFFICE.replace("length = \"20 min\"", "length = \"20 min\"\nwarm-up = \"15 min\"");
    let text = Place::new(&expecting(&quiet, &["that = \"lost == 0\""])).faxsim("test").checked(4);
    assert!(text.contains("\n  seen      no faxes were submitted\n"), "{text}");
}

#[test]
fn who_names_a_scenario_without_checks_is_told_so() {
    let place = Place::new(OFFICE);
    let text = place.faxsim("test office.toml").checked(4);
    let said = "\nVACUOUS office.toml: scenario\n  the scenario has no expectations and no golden record; \
                add an [[expect]] table, or run\n  faxsim test office.toml --bless\n";
    assert!(text.contains(said), "{text}");
    // In a folder it is passed over.
    let complaint = place.faxsim("test").fails(4);
    assert!(complaint.contains("add [[expect]] to a scenario"), "{complaint}");
    fs::write(place.path("other.toml"), expecting(OFFICE, &["that = \"lost == 0\""])).unwrap();
    let text = place.faxsim("test").checked(0);
    assert!(text.ends_with("\n1 passed\n"), "{text}");
}

#[test]
fn a_wrong_scenario_is_said_to_be_wrong_and_the_others_are_checked() {
    let place = Place::new(&expecting(OFFICE, &["that = \"lost == 0\""]));
    let wrong = expecting(OFFICE, &["that = \"delivery_time.p59 < 2 min\""]);
    fs::write(place.path("wrong.toml"), &wrong).unwrap();
    let text = place.faxsim("test").checked(2);
    let line = line_of(&wrong, "p59");
    let said = format!(
        "\nWRONG wrong.toml:{line}: scenario\n  wrong.toml:{line}:9: unknown metric \
         `delivery_time.p59`; did you mean `delivery_time.p50`?\n"
    );
    assert!(text.contains(&said), "{text}");
    assert!(text.ends_with("\n1 passed, 1 invalid\n"), "{text}");
    // Nobody knows what else it would expect.
    let text = place.faxsim("test --filter lost").checked(2);
    assert!(text.ends_with("\n1 passed, 1 invalid\n"), "{text}");
    let complaint = place.faxsim("test nowhere").fails(2);
    assert_eq!(complaint, "error: nowhere: no such file or folder\n");
}

#[test]
fn in_a_folder_what_has_checks_is_found_in_order() {
    let place = Place::new(OFFICE);
    fs::write(place.path("Cargo.toml"), "[package]\nname = \"expectation\"\n").unwrap();
    for folder in ["b", "a", ".hidden"] {
        fs::create_dir(place.path(folder)).unwrap();
        let office = expecting(OFFICE, &["that = \"lost == 0\"", "that = \"late == 0\""]);
        fs::write(place.path(folder).join("of.toml"), office).unwrap();
    }
    let all = "a/of.toml: lost == 0\na/of.toml: late == 0\n\
               b/of.toml: lost == 0\nb/of.toml: late == 0\n";
    assert_eq!(place.faxsim("test --list").fine(), all);
    assert_eq!(place.faxsim("test ./ b a/of.toml --list").fine(), all);
    let some = place.faxsim("test --list --filter b/of.toml").fine();
    assert_eq!(some, "b/of.toml: lost == 0\nb/of.toml: late == 0\n");
    let text = place.faxsim("test a b --filter late").checked(0);
    assert!(text.ends_with("\n2 passed\n"), "{text}");
    let complaint = place.faxsim("test --filter happiness").fails(4);
    assert!(complaint.contains("no check has `happiness` in its name"), "{complaint}");
    // Threads end in any order.
    let outputs: Vec<_> = (0..5).map(|_| place.faxsim("test").checked(0)).collect();
    assert!(outputs.iter().all(|output| *output == outputs[0]));
}

#[test]
fn those_that_failed_are_made_again() {
    let expectations = ["that = \"lost == 0\"", "that = \"takeovers == 0\""];
    let place = Place::new(&expecting(OFFICE, &expectations));
    let complaint = place.faxsim("test --rerun-failed").fails(4);
    assert!(complaint.contains("omit --rerun-failed"), "{complaint}");
    with(&place, &[("CI", "true")], "test").checked(1);
    assert_eq!(place.names(), ["office.toml"]);
    place.faxsim("test").checked(1);
    assert_eq!(place.names(), [".faxsim-failed", "office.toml"]);
    // What is not made now stays noted.
    place.faxsim("test --filter lost").checked(0);
    let failed = place.faxsim("test --rerun-failed --list").fine();
    assert_eq!(failed, "office.toml: takeovers == 0\n");
    let mended = expecting(OFFICE, &expectations).replace("lan = \"lan1\"\n[servers.server15]", {
        "lan = \"lan1\"\nlines = 2\n[servers.server15]"
    });
    fs::write(place.path("office.toml"), mended).unwrap();
    let text = place.faxsim("test --rerun-failed").checked(0);
    assert!(text.ends_with("\n1 passed\n"), "{text}");
    assert_eq!(place.names(), ["office.toml"]);
}

#[test]
fn build_servers_get_junit_and_annotations() {
    let office = expecting(OFFICE, &["that = \"lost == 0\"", "that = \"takeovers < 1\""]);
    let place = Place::new(&office);
    let text = place.faxsim("test --junit results.xml").checked(1);
    assert!(!text.contains("::error"), "{text}");
    let xml = fs::read_to_string(place.path("results.xml")).unwrap();
    let case = "<testcase name=\"lost == 0\" classname=\"office\" time=\"0.";
    assert!(xml.contains(case), "{xml}");
    assert!(
        xml.contains("<failure message=\"1\" type=\"FAIL\">expected  takeovers &lt; 1"),
        "{xml}"
    );
    let text = with(&place, &[("GITHUB_ACTIONS", "true")], "test").checked(1);
    let line = line_of(&office, "takeovers < 1");
    let annotation = format!(
        "::error file=office.toml,line={line},title=FAIL%3A takeovers < 1::\
         expected  takeovers < 1%0Aseen      1%0A"
    );
    assert!(text.lines().any(|line| line.starts_with(&annotation)), "{text}");
    // Files are named from the folder of the repository.
    fs::create_dir(place.path("sub")).unwrap();
    fs::rename(place.path("office.toml"), place.path("sub/office.toml")).unwrap();
    let root = place.path("").into_os_string().into_string().unwrap();
    let mut command = place.command(["test", "office.toml"]);
    let github = [
        ("GITHUB_ACTIONS", "true"),
        ("GITHUB_WORKSPACE", &root),
        ("GITHUB_STEP_SUMMARY", "../summary.md"),
    ];
    let ran = Ran::from(command.current_dir(place.path("sub")).envs(github).output().unwrap());
    let text = ran.checked(1);
    assert!(text.contains("\n::error file=sub/office.toml,line="), "{text}");
    let summary = fs::read_to_string(place.path("summary.md")).unwrap();
    assert!(summary.starts_with("### faxsim test: 1 passed, 1 failed\n"), "{summary}");
    assert!(summary.contains("<code>sub/office.toml:") && summary.contains("takeovers &lt; 1"));
    fs::rename(place.path("sub/office.toml"), place.path("office.toml")).unwrap();
    let ran = place.faxsim("test --junit office.toml/results.xml");
    assert_eq!(ran.code, 6, "{}", ran.stderr);
    let complaint = place.faxsim("test --junit office.toml").fails(2);
    assert!(complaint.contains("office.toml exists and is not XML"), "{complaint}");
    assert_eq!(fs::read_to_string(place.path("office.toml")).unwrap(), office);
}

#[test]
#[cfg(unix)]
fn an_interrupt_ends_it_and_writes_nothing() {
    let place = Place::new(&expecting(&endless_office(), &["that = \"lost == 0\""]));
    let mut test = place.command(["test", "office.toml", "--bless"]);
    let test = test.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // Until it listens, the signal would end it.
    std::thread::sleep(std::time::Duration::from_millis(500));
    let ran = interrupt(test);
    assert_eq!((ran.code, ran.stdout.as_str(), ran.stderr.as_str()), (130, "", "interrupted\n"));
    assert_eq!(place.names(), ["office.toml"]);
}

#[test]
fn a_folder_s_scenario_that_cannot_be_read_is_not_passed_over() {
    let place = Place::new(&expecting(OFFICE, &["that = \"lost == 0\""]));
    fs::write(place.path("misspelt.toml"), format!("{OFFICE}\n[[expects]]\nthat = 1\n")).unwrap();
    fs::write(place.path("without.toml"), OFFICE).unwrap();
    let text = place.faxsim("test").checked(2);
    assert!(text.contains("misspelt.toml: scenario: ") && text.contains("`expects`"), "{text}");
    assert!(text.ends_with("\n1 passed, 1 invalid\n"), "{text}");
}

/// A check that says something else than when it failed has not passed yet.
#[test]
fn a_folder_s_scenarios_are_found_however_they_are_saved() {
    let place = Place::new(&expecting(OFFICE, &["that = \"lost == 0\""]));
    let text = fs::read_to_string(place.path("office.toml")).unwrap();
    let utf16: Vec<_> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(place.path("utf16.toml"), utf16).unwrap();
    fs::write(place.path("mac.toml"), text.replace('\n', "\r")).unwrap();
    let said = place.faxsim("test .").checked(0);
    assert!(said.ends_with("\n3 passed\n"), "{said}");
}

#[test]
fn what_failed_is_made_again_with_another_limit() {
    let place = Place::new(&expecting(OFFICE, &["that = \"takeovers == 0\""]));
    place.faxsim("test").checked(1);
    fs::write(place.path("office.toml"), expecting(OFFICE, &["that = \"takeovers <= 1\""]))
        .unwrap();
    let complaint = place.faxsim("test --rerun-failed --filter lost").fails(4);
    assert!(complaint.contains("no failed check has `lost` in its name"), "{complaint}");
    place.faxsim("test --rerun-failed").checked(0);
    assert_eq!(place.names(), ["office.toml"]);
}

#[test]
fn a_reader_who_has_gone_changes_no_verdict() {
    let place = Place::new(&expecting(OFFICE, &["that = \"takeovers == 0\""]));
    let mut command = place.command(["test", "--junit", "results.xml"]);
    let mut test = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    drop(test.stdout.take());
    let ran = Ran::from(test.wait_with_output().unwrap());
    assert_eq!((ran.code, ran.stderr.as_str()), (1, ""));
    assert!(place.path("results.xml").exists());
}

#[test]
fn a_fax_is_named_that_shows_why_a_measure_is_wrong() {
    // The facsimile has one line, which the first document takes for more than a minute.
    let office = OFFICE.replace("lines = 2", "lines = 1");
    for (claim, job) in [
        ("delivery_time.max < 1 s", Some(3)),
        ("incoming.delivery_time.max < 1 s", Some(3)),
        ("within(1 min) >= 99 %", Some(2)),
        ("out.takeovers.share > 2", None),
        ("late > 3", None),
        ("result_time.max < 1 s", Some(2)),
        ("server14.lines_busy.max < 1", None),
    ] {
        let place = Place::new(&expecting(&office, &[&format!("that = \"{claim}\"")]));
        let text = place.faxsim("test office.toml").checked(1);
        let named = text.split("\n  fax       job ").nth(1);
        let named = named.map(|rest| rest.split(',').next().unwrap().parse::<u32>().unwrap());
        assert_eq!(named, job, "{text}");
    }
    // Of several runs it is one of the worst.
    let mean = "that = \"delivery_time.max < 1 s\"\nreplications = 5";
    let text = Place::new(&expecting(&busy_office(), &[mean])).faxsim("test").checked(1);
    let seed = text.split(", with seed ").nth(1).unwrap().lines().next().unwrap();
    let told = format!(", from faxsim trace office.toml --seed {seed} --job ");
    assert!(text.contains(&told), "{text}");
}

#[test]
fn values_can_be_changed_for_all_files() {
    let place = Place::new(&expecting(OFFICE, &["that = \"takeovers == 0\""]));
    place.faxsim("test office.toml --filter golden --bless").checked(0);
    assert!(place.faxsim("test").checked(1).ends_with("\n1 passed, 1 failed\n"));
    let text = place.faxsim("test --set rules=conventional").checked(0);
    assert_eq!(text, "ok    office.toml: takeovers == 0: 0\n\n1 passed\n");
    let text = place.faxsim("test --set rules=hardened").checked(1);
    assert!(text.contains("  replay    faxsim run office.toml --set rules=hardened\n"), "{text}");
    let text = place.faxsim("test --set server99.lines=3").checked(2);
    assert!(text.contains("`server99` is neither a key nor a name"), "{text}");
    place.faxsim("test --set rules=hardened --bless").fails(2);
}

#[test]
fn a_fax_is_to_have_messages_in_their_order() {
    let expecting = |messages: &str| Place::new(&expecting(OFFICE, &[messages]));
    for messages in ["[\"a\", \"m\"]", "\"k\"", "[\"i\", \"server15 server14 j lan\", \"m\"]"] {
        expecting(&format!("messages = {messages}")).faxsim("test").checked(0);
    }
    let place =
        expecting("messages = [\"i\", \"j\", \"server14 server15 i lan\"]\nreplications = 2");
    let text = place.faxsim("test").checked(1);
    let name = "a fax with i, then j, then server14 server15 i lan, in each of 2 runs";
    let report = format!(
        ": {name}\n  expected  a fax with i, then j, then server14 server15 i lan\n  seen      job 2 has j, and no \
         server14 server15 i lan after it\n  replay    faxsim run office.toml --seed 1\n  fax       job 2, "
    );
    assert!(text.contains(&report), "{text}");
    let text = expecting("messages = \"w\"").faxsim("test").checked(1);
    assert!(text.contains("\n  seen      no fax has w\n"), "{text}");
    for (messages, said) in [
        ("\"s\"", ":12: no message about a fax has the letter `s`; "),
        (
            "\"a b\"",
            ":12: `a b` is not a message; expected a message such as \"pc52 server14 a lan\"",
        ),
        (
            "\"pc52 server41 a lan\"",
            ":12: unknown client, server, queue or remote fax machine `server41`",
        ),
        ("[]", "this expectation is empty; add `that = ...`"),
    ] {
        let text = expecting(&format!("messages = {messages}")).faxsim("test").checked(2);
        assert!(text.contains(said), "{said}: {text}");
    }
}

/// As of a file that somebody has called `-x.toml`.
#[test]
fn commands_that_are_shown_take_no_file_for_an_option() {
    let place = Place::new("");
    fs::write(place.path("-x.toml"), expecting(OFFICE, &["that = \"lost == 7\""])).unwrap();
    let text = place.faxsim("test -- -x.toml").checked(1);
    let (_, command) = text.split_once("  replay    faxsim ").unwrap();
    let command = command.lines().next().unwrap();
    assert!(command.starts_with("run ./-x.toml"), "{text}");
    place.faxsim(command).fine();
}

#[test]
fn the_sample_workflows_work() {
    let place = Place::new(OFFICE);
    fs::create_dir(place.path("scenarios")).unwrap();
    let office = expecting(OFFICE, &["that = \"lost == 0\""]);
    fs::write(place.path("scenarios/office.toml"), office).unwrap();
    let mut commands = Vec::new();
    for (example, count) in [("docs/scenarios.yml", 4), ("docs/scenarios.gitlab-ci.yml", 4)] {
        let workflow = fs::read_to_string(example).unwrap();
        // Variables of a repository are empty where somebody else's branch is tested.
        assert!(!workflow.contains("vars."), "{example}");
        let of_workflow = workflow.lines().filter_map(|line| {
            let line = line.trim().trim_start_matches("- ").trim_start_matches("run: ");
            line.strip_prefix("bin/").unwrap_or(line).strip_prefix("faxsim ")
        });
        let before = commands.len();
        commands.extend(of_workflow.map(str::to_owned));
        assert_eq!(commands.len() - before, count, "{commands:?}");
    }
    for command in commands {
        // The same with less to do.
        let command = command.replace("\"2 min\"", "1s").replace("check", "check --losses 0");
        let ran = place.faxsim(&command);
        assert_eq!(ran.code, 0, "{command}: {}{}", ran.stdout, ran.stderr);
    }
}
