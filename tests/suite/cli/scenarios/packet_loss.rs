//! Tests of the commands' output for a trunk with packet loss.

use crate::cli::TestDir;
use crate::cli::output::{assert_message, numbers, observe, page_text, unwrapped, warnings};
use crate::support::size::{first_if_quick, quick_or_full};

const SITE: &str = "policy = 'conventional'\nlength = '8 h'\n\
    servers.fax = { lines = 40, disk = '1 GiB', imaging-rate = '1 Gbit/s' }\n\
    facsimiles.far = { lines = 1000, modem = '14400 V.17', ecm = true, coding = 'MMR' }\n\
    documents.letter = { pages = ['itu1'], count = 3 }\n\
    [[traffic]]\nrate = '100 /h'\n\
    [trunks.sip]\nchannels = 30\ntransport = 'g711'\npacket-loss = 0.01\n";

/// The caveat on the loss model names the implementation that was measured.
const CAVEAT: &str = "spandsp";
/// A run that is long enough for notes and warnings.
const SHORT: &str = "--set length=20min";

fn all_output(dir: &TestDir, arguments: &[&str]) -> String {
    let output = dir.run(arguments);
    output.stdout + &output.stderr
}

#[test]
fn every_answer_that_depends_on_the_loss_model_says_so() {
    let dir = TestDir::new(SITE);
    for command in
        ["run", "compare --replications 2", "plan --replications 5", "failover --replications 2"]
    {
        let arguments: Vec<_> =
            command.split(' ').chain(["office.toml"]).chain(SHORT.split(' ')).collect();
        assert!(all_output(&dir, &arguments).contains(CAVEAT), "{command}");
        let without_loss = [&arguments[..], &["--set", "sip.packet-loss=0"]].concat();
        assert!(!all_output(&dir, &without_loss).contains(CAVEAT), "{command}");
    }
    let study = "compare office.toml --replications 2 --set sip.packet-loss=0 --vary sip.packet-loss=0,0.01";
    assert!(dir.faxsim(&format!("{study} {SHORT}")).stderr.contains(CAVEAT));
}

#[test]
fn reports_carry_the_caveat_too() {
    let dir = TestDir::new(SITE);
    let study =
        "compare office.toml --replications 2 --set sip.packet-loss=0 --vary sip.packet-loss=0,0.1";
    for (command, folder) in
        [("run office.toml --set sip.packet-loss=0.1", "day"), (study, "study")]
    {
        let answer = dir.faxsim(&format!("{command} {SHORT} --json --report {folder}")).json();
        let page =
            page_text(&std::fs::read_to_string(dir.path(folder).join("index.html")).unwrap());
        assert!(page.contains(CAVEAT), "{command}");
        // Such a high loss is beyond the measured range, which takes further warnings.
        let measured =
            dir.faxsim(&format!("{} {SHORT} --json", command.replace("0.1", "0.01"))).json();
        assert!(warnings(&answer).len() > warnings(&measured).len(), "{command}");
        for warning in warnings(&answer) {
            assert!(page.contains(warning), "{command}: {warning}");
        }
    }
}

#[test]
fn damaged_faxes_are_in_the_headline_and_plan_warns_of_them() {
    let dir = TestDir::new(&SITE.replace("ecm = true, coding = 'MMR'", "ecm = false"));
    let damaged =
        observe(&dir, &format!("office.toml {SHORT}"))["metrics"]["damaged"].as_f64().unwrap();
    let text = dir.faxsim(&format!("run office.toml {SHORT} --causes none")).stdout;
    assert!(damaged > 0.0 && numbers(text.lines().next().unwrap()).contains(&damaged), "{text}");
    assert!(
        dir.faxsim(&format!("plan office.toml --replications 5 {SHORT}"))
            .stdout
            .contains("packet loss damages pages")
    );
}

#[test]
fn values_outside_the_measured_range_or_without_effect_get_a_warning() {
    let dir = TestDir::new(SITE);
    let notes =
        |option| dir.run(["run", "office.toml", "--set", "length=20min", "--set", option]).stderr;
    assert_eq!(notes("sip.packet-loss=0.01"), "");
    for (option, place, name) in [
        ("sip.packet-loss=0.06", "--set sip.packet-loss=0.06", "5 %"),
        ("sip.loss-burst=200 ms", "--set sip.loss-burst=200 ms", "120 ms"),
        ("far.modem=4800 V.27ter", "office.toml:11:15", "9600 bit/s"),
        ("sip.redundancy=2", "--set sip.redundancy=2", "`redundancy`"),
        ("sip.transport=circuit", "office.toml:11:15", "`packet-loss`"),
    ] {
        assert_message(&notes(option), &format!("warning: {place}: "), &[name]);
    }
}

#[test]
fn plan_names_the_loss_as_the_bottleneck_and_its_remedy_works() {
    for lines in first_if_quick(1, [40, 4]) {
        let dir = TestDir::new(&SITE.replace("lines = 40", &format!("lines = {lines}")));
        let plan = ["plan", "office.toml", "--target", "outgoing.within(15 min) > 95 %"];
        let runs = quick_or_full(&["--replications", "5"][..], &[]);
        let output = unwrapped(&all_output(&dir, &[&plan, runs].concat()));
        let remedy = "--set trunks.sip.transport=t38 --set trunks.sip.redundancy=3";
        // The loss is the reason for a confirmed change, or else the bottleneck.
        let reasons = ["against its packet loss", "packet loss on trunk sip drops calls"];
        assert!(
            reasons.iter().any(|reason| output.contains(reason)) && output.contains(remedy),
            "{output}"
        );
        assert_eq!(dir.run(plan.into_iter().chain(remedy.split(' '))).code, 0);
    }
}

#[test]
fn erlang_figure_of_plan_is_the_load_that_the_trunk_carries() {
    for holding_time in first_if_quick(1, ["", ", holding-time = '1 min'"]) {
        let dir = TestDir::new(&SITE.replace("count = 3", &format!("count = 3{holding_time}")));
        let carried =
            observe(&dir, &format!("office.toml --set length={}h", quick_or_full(50, 200)));
        let carried = carried["metrics"]["sip.channels_busy.mean"].as_f64().unwrap();
        let plan =
            dir.faxsim("plan office.toml --target calls.busy<1% --replications 2 --json").json();
        let erlangs = plan["formula"]["erlangs"].as_f64().unwrap_or_else(|| panic!("{plan}"));
        assert!(
            (erlangs / carried - 1.0).abs() < 0.05,
            "{erlangs} erlangs, but {carried} are carried"
        );
    }
}

#[test]
fn failover_suggests_redundancy_for_a_lossy_backup_trunk() {
    let dir =
        TestDir::new(&SITE.replace("[trunks.sip]", "[trunks.pri]\nchannels = 30\n[trunks.sip]"));
    let output =
        all_output(&dir, &["failover", "office.toml", "--part", "pri", "--replications", "5"]);
    assert!(output.contains("T.38 redundancy on sip"), "{output}");
}

#[test]
fn page_offers_redundancy_for_a_target_that_is_missed_without_a_failure() {
    let dir =
        TestDir::new(&SITE.replace("ecm = true, coding = 'MMR'", "ecm = false, coding = 'MH'"));
    let command = "failover office.toml --part fax.modem --target damaged<5 --replications 10";
    assert_eq!(dir.faxsim(&format!("{command} --report page")).code, 1);
    let page = std::fs::read_to_string(dir.path("page/index.html")).unwrap();
    assert!(page.contains("With 1 change, the targets hold"), "{page}");
    let changed = dir.faxsim(&format!("{command} --set sip.transport=t38 --set sip.redundancy=3"));
    assert_eq!(changed.code, 0, "{}", changed.stdout);
}
