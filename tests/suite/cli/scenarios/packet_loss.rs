//! Tests of the commands' output for a trunk with packet loss.

use crate::cli::TestDir;
use crate::support::size::first_if_quick;

const SITE: &str = "policy = 'conventional'\nlength = '8 h'\n\
    servers.fax = { lines = 40, disk = '1 GiB', imaging-rate = '1 Gbit/s' }\n\
    facsimiles.far = { lines = 1000, modem = '14400 V.17', ecm = true, coding = 'MMR' }\n\
    documents.letter = { pages = ['itu1'], count = 3 }\n\
    [[traffic]]\nrate = '100 /h'\n\
    [trunks.sip]\nchannels = 30\ntransport = 'g711'\npacket-loss = 0.01\n";

const CAVEAT: &str = "one software fax implementation";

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
        let arguments: Vec<_> = command.split(' ').chain(["office.toml"]).collect();
        assert!(all_output(&dir, &arguments).contains(CAVEAT), "{command}");
        let without_loss = [&arguments[..], &["--set", "sip.packet-loss=0"]].concat();
        assert!(!all_output(&dir, &without_loss).contains(CAVEAT), "{command}");
    }
    let study = "compare office.toml --replications 2 --set sip.packet-loss=0 --vary sip.packet-loss=0,0.01";
    assert!(dir.faxsim(study).stderr.contains(CAVEAT));
}

#[test]
fn reports_carry_the_caveat_too() {
    let dir = TestDir::new(SITE);
    let study =
        "compare office.toml --replications 2 --set sip.packet-loss=0 --vary sip.packet-loss=0,0.1";
    for (command, folder) in
        [("run office.toml --set sip.packet-loss=0.1", "day"), (study, "study")]
    {
        dir.faxsim(&format!("{command} --report {folder}"));
        let page = std::fs::read_to_string(dir.path(folder).join("index.html")).unwrap();
        assert!(page.contains(CAVEAT) && page.contains("outside the measured range"), "{command}");
    }
}

#[test]
fn damaged_faxes_are_in_the_headline_and_plan_warns_of_them() {
    let dir = TestDir::new(&SITE.replace("ecm = true, coding = 'MMR'", "ecm = false"));
    let results = dir.faxsim("run office.toml").stdout;
    assert!(results.lines().next().unwrap().contains("faxes were damaged"), "{results}");
    assert!(
        dir.faxsim("plan office.toml --replications 5")
            .stdout
            .contains("packet loss damages pages")
    );
}

#[test]
fn values_outside_the_measured_range_or_without_effect_get_a_warning() {
    let dir = TestDir::new(SITE);
    assert!(!dir.faxsim("run office.toml").stderr.contains("warning"));
    for (option, warning) in [
        ("sip.packet-loss=0.06", "not measured above 5 %"),
        ("sip.loss-burst=200 ms", "not measured in bursts"),
        ("far.modem=4800 V.27ter", "not measured below 9600 bit/s"),
        ("sip.redundancy=2", "`redundancy` has no effect"),
        ("sip.transport=circuit", "office.toml:11:15: `packet-loss` has no effect"),
    ] {
        let output = all_output(&dir, &["run", "office.toml", "--set", option]);
        assert!(output.contains(warning), "{option}: {output}");
    }
}

#[test]
fn plan_names_the_loss_as_the_bottleneck_and_its_remedy_works() {
    for lines in first_if_quick(1, [40, 4]) {
        let dir = TestDir::new(&SITE.replace("lines = 40", &format!("lines = {lines}")));
        let plan = ["plan", "office.toml", "--target", "outgoing.within(15 min) > 95 %"];
        let output = all_output(&dir, &plan);
        let remedy = "--set trunks.sip.transport=t38 --set trunks.sip.redundancy=3";
        assert!(
            output.contains("packet loss on trunk sip drops calls") && output.contains(remedy),
            "{output}"
        );
        assert_eq!(dir.run(plan.into_iter().chain(remedy.split(' '))).code, 0);
    }
}

#[test]
fn erlang_figure_of_plan_is_the_load_that_the_trunk_carries() {
    for holding_time in first_if_quick(1, ["", ", holding-time = '1 min'"]) {
        let dir = TestDir::new(&SITE.replace("count = 3", &format!("count = 3{holding_time}")));
        let carried = dir.faxsim("run office.toml --set length=200h --json").json();
        let carried = carried["metrics"]["sip.channels_busy.mean"].as_f64().unwrap();
        let plan =
            dir.run(["plan", "office.toml", "--target", "calls.busy < 1 %", "--json"]).json();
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
