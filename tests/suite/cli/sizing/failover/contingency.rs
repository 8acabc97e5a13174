//! Tests `faxsim failover`. Its single points of failure are tested in `single_points`.

use std::fs;

use serde_json::Value as Json;

use crate::cli::{CommandOutput, TestDir};
#[cfg(unix)]
use crate::support::programs;
use crate::support::size::quick_or_full;

/// Two unequal servers behind one number and one trunk. Callers do not retry.
const INBOUND: &str = r#"
start = "Mon 08:00"
policy = "conventional"
failover = true
length = "3 h"
[servers.big]
lines = 8
[servers.small]
lines = 4
[trunks.sip]
channels = 12
[load-balancers.main]
servers = ["big", "small"]
[clients.office]
server = "big"
number = "main"
[documents.letter]
pages = ["itu1"]
holding-time = "2 min"
[[traffic]]
name = "in"
from = "remote"
rate = "90 /h"
redials = 0
[[faults]]
part = "small"
at = "08:10"
[[drains]]
server = "big"
at = "10:15"
for = "10 min"
"#;

/// 90 outbound faxes an hour on four lines, which can send 120.
const OUTBOUND: &str = r#"
start = "Mon 08:00"
policy = "conventional"
length = "7 h"
[servers.fax]
lines = 4
[trunks.sip]
channels = 30
[documents.letter]
pages = ["itu1"]
holding-time = "2 min"
[[traffic]]
interval = "40 s"
"#;

/// Three identical servers, each with its own clients and number.
const THREE_SERVERS: &str = r#"
policy = "conventional"
length = "30 min"
[servers.fax]
count = 3
lines = 2
[documents.letter]
pages = ["itu1"]
holding-time = "30 s"
[[traffic]]
name = "in"
from = "remote"
rate = "30 /h"
"#;

/// Runs `faxsim failover office.toml` with `options`, which are separated by `|`.
fn failover(dir: &TestDir, options: &str) -> CommandOutput {
    dir.run(["failover", "office.toml"].into_iter().chain(options.split('|')))
}

fn failures(findings: &Json) -> &Vec<Json> {
    findings["failures"].as_array().unwrap()
}

#[track_caller]
fn failure<'j>(findings: &'j Json, part: &str) -> &'j Json {
    let found = failures(findings).iter().find(|it| it["part"] == part);
    found.unwrap_or_else(|| panic!("no failure of {part}"))
}

fn number(value: &Json) -> f64 {
    value.as_f64().unwrap()
}

fn texts(list: &Json) -> impl Iterator<Item = &str> {
    list.as_array().unwrap().iter().map(|it| it.as_str().unwrap())
}

/// Returns the sets of identical failures of `scenario`, each as "a = b". Leaves out the
/// parts of servers.
fn identical_sets(scenario: &str, options: &str) -> Vec<String> {
    let options = format!("--json|--replications|2|--for|5 min{options}");
    let findings = failover(&TestDir::new(scenario), &options).json();
    let with_others = failures(&findings).iter().filter(|it| texts(&it["identical"]).count() > 0);
    let sets = with_others.map(|it| {
        let names = it["part"].as_str().into_iter().chain(texts(&it["identical"]));
        names.collect::<Vec<_>>().join(" = ")
    });
    let mut sets: Vec<_> = sets.filter(|it| !it.contains('.')).collect();
    sets.sort();
    sets
}

#[test]
fn failures_are_ranked_and_agree_with_erlang_b() {
    let output =
        failover(&TestDir::new(INBOUND), quick_or_full("--json|--replications|20", "--json"));
    assert_eq!(output.code, 1, "{output:?}");
    let findings = output.json();
    let missed: Vec<_> = failures(&findings).iter().map(|it| number(&it["undelivered"])).collect();
    assert!(missed.is_sorted_by(|a, b| a >= b), "{missed:?}");
    // The load is 3 erlangs, so a failure also drops about three calls. B(4, 3) is 20.6 %.
    for (part, expected) in [("sip", 90.0 + 3.0), ("big", 90.0 * 0.206 + 3.0)] {
        let [low, high] =
            [0, 1].map(|end| number(&failure(&findings, part)["intervals"]["undelivered"][end]));
        assert!((low - 1.0..high + 1.0).contains(&expected), "{part}: {low} to {high}");
    }
    assert_eq!(failure(&findings, "sip")["single_point"], true);
    assert_eq!(failure(&findings, "sip")["downtime_s"], 3_600.0);
    assert_eq!(failure(&findings, "big")["single_point"], false);
    // The file's fault and drain would stop all service at 10:15.
    assert!(number(&findings["baseline"]["undelivered"]) < 0.5);
    assert_eq!(findings["baseline"]["downtime_s"], 0.0);
}

#[test]
fn answer_names_every_single_point() {
    let output = failover(&TestDir::new(&format!("{OUTBOUND}\n[lans.office]")), "--replications|2");
    let line = super::row(&output.stdout, "single points of failure")[0];
    for part in ["fax", "fax.disk", "fax.modem", "sip", "office"] {
        assert!(line.split([' ', ',']).any(|word| word == part), "{line}");
    }
}

#[test]
#[cfg(unix)]
fn replay_commands_reproduce_the_counts() {
    let dir = TestDir::new(INBOUND);
    let findings = failover(&dir, "--json|--replications|2|--at|09:10|--for|20 min").json();
    for failure in failures(&findings) {
        let command = failure["replay"].as_str().unwrap();
        let missed = ["--seed 1", "--seed 2"].map(|seed| {
            let script =
                command.replace("--seed 1", seed).replacen("faxsim", "\"$0\"", 1) + " --json";
            let mut shell = dir.command_for("sh", ["-c", &script, programs::faxsim_path()]);
            let faxes = &CommandOutput::from(shell.output().unwrap()).json()["faxes"];
            number(&faxes["rejected"]) + number(&faxes["failed"]) + number(&faxes["lost"])
        });
        let expected =
            number(&failure["undelivered"]) + number(&findings["baseline"]["undelivered"]);
        assert!((f64::midpoint(missed[0], missed[1]) - expected).abs() < 1e-6, "{command}");
    }
}

#[test]
fn printed_options_reproduce_each_remedy() {
    let single_server = OUTBOUND.replace("7 h", "1 h") + "[clients.office]\n";
    let bridged = THREE_SERVERS.replace("count = 3", "count = 2\nlan = 'net'")
        + "[[traffic]]\nrate = '30 /h'\n[lans.net]\ncount = 2\n[bridges.link]\njoins = ['net']\n\
           [clients.pc]\nserver = 'fax1'\nlan = 'net2'\n[trunks.a]\nchannels = 2\n[trunks.b]\nchannels = 1\n";
    let weighted = INBOUND
        .replace("3 h", "1 h")
        .replace("[clients.office]", "routing = 'weighted'\nweights = [2, 1]\n[clients.office]");
    let mut tried = Vec::new();
    for (scenario, parts) in [
        (&*weighted, "big,sip"),
        (THREE_SERVERS, "fax2"),
        (&single_server, "fax,fax.disk"),
        (&bridged, "link,a"),
    ] {
        let dir = TestDir::new(scenario);
        let options =
            "--set|design.policies=['hardened']|--json|--replications|2|--for|20 min|--part";
        let findings = failover(&dir, &format!("{options}|{parts}|--set|load=2")).json();
        for failure in failures(&findings) {
            for remedy in failure["remedies"].as_array().unwrap() {
                let set: Vec<_> = texts(&remedy["set"]).collect();
                let part = failure["part"].as_str().unwrap();
                let set = set.join("|--set|");
                let applied =
                    failover(&dir, &format!("{options}|{part}|--set|load=2|--set|{set}")).json();
                for field in ["undelivered", "late", "lost", "peak_backlog", "single_point"] {
                    assert_eq!(applied["failures"][0][field], remedy[field], "{field}: {set}");
                }
                assert_eq!(
                    applied["baseline"]["undelivered"],
                    remedy["undelivered_without_failure"]
                );
                tried.push(format!("{part}: {}", remedy["remedy"].as_str().unwrap()));
            }
        }
    }
    for expected in [
        "big: one more server",
        "big: 8 more lines on each survivor",
        "fax2: a second copy, with failover",
        "fax.disk: one more server, with the policy hardened",
        "sip: a second trunk",
        "fax2: failover",
        "fax2: one more server, with failover",
        "fax: one more server, with failover",
        "a: one more trunk",
    ] {
        assert!(tried.iter().any(|it| it == expected), "{expected}: {tried:?}");
    }
}

#[test]
fn only_named_parts_get_remedies() {
    let dir = TestDir::new(THREE_SERVERS);
    for (option, has_remedies) in
        [("--jobs=1", false), ("--out=saved", false), ("--all", false), ("--part=fax1|--all", true)]
    {
        let text = failover(&dir, &format!("--replications|2|{option}")).stdout;
        assert_eq!(text.contains("Remedies for"), has_remedies, "{text}");
    }
    assert!(!fs::read_to_string(dir.path("saved/summary.json")).unwrap().contains("\"remedy\""));
}

#[test]
fn second_trunk_removes_the_single_point() {
    let findings = failover(&TestDir::new(INBOUND), "--json|--replications|5|--part|sip").json();
    let remedy = &failure(&findings, "sip")["remedies"][0];
    assert_eq!(remedy["single_point"], false);
    // Only the calls in progress are lost.
    assert!(number(&remedy["undelivered"]) < 6.0, "{remedy}");
}

#[test]
fn backlog_clears_at_the_spare_capacity_or_is_said_not_to() {
    let dir = TestDir::new(OUTBOUND).with_details();
    let options = "--replications|2|--part|sip|--at|09:00";
    let findings = failover(&dir, &format!("{options}|--json")).json();
    let trunk = failure(&findings, "sip");
    // The lines send 120 faxes an hour, and 90 arrive.
    let peak = number(&trunk["peak_backlog"]);
    let hours = number(&trunk["recovery_s"]) / 3_600.0;
    assert!((75.0..100.0).contains(&peak) && (hours - peak / 30.0).abs() < 0.5, "{trunk}");
    let options = format!("{options}|--set|length=150 min");
    let findings = failover(&dir, &format!("{options}|--json")).json();
    let trunk = failure(&findings, "sip");
    // The lower bound is the time in which the lines send the faxes that the run has offered.
    let hours = number(&trunk["recovery_s"]) / 3_600.0;
    assert!((hours - (peak + 45.0) / 120.0).abs() < 0.2 && trunk["uncleared_runs"] == 2, "{trunk}");
    assert!((number(&trunk["unfinished"]) - (peak - 15.0)).abs() < 10.0, "{trunk}");
    let text = failover(&dir, &options).stdout;
    assert!(text.contains("at least") && text.contains("unfinished"), "{text}");
}

#[test]
fn faxes_lost_with_a_disk_are_no_backlog() {
    let options = "--json|--replications|2|--part|big.disk|--for|10 min|--at|09:00";
    let findings = failover(&TestDir::new(INBOUND), options).json();
    let disk = failure(&findings, "big.disk");
    assert!(number(&disk["lost"]) > 2.0 && number(&disk["undelivered"]) > number(&disk["lost"]));
    assert!(number(&disk["recovery_s"]) < 900.0, "{disk}");
}

#[test]
fn surviving_site_gets_the_channels_of_the_failed_one() {
    let own_trunks = "[trunks.a]\nchannels = 8\nservers = ['big']\n\
                      [trunks.b]\nchannels = 1\nservers = ['small']";
    let dir = TestDir::new(&INBOUND.replace("[trunks.sip]\nchannels = 12", own_trunks));
    let findings = failover(&dir, "--json|--replications|2|--part|big|--for|10 min").json();
    let mut remedies = failure(&findings, "big")["remedies"].as_array().unwrap().iter();
    let channels = remedies.find(|it| it["set"][0] == "b.channels=9").unwrap();
    assert!(number(&channels["undelivered"]) < number(&failure(&findings, "big")["undelivered"]));
}

#[test]
fn only_symmetric_parts_are_tried_once() {
    let with = |extra: &str| identical_sets(&format!("{THREE_SERVERS}{extra}"), "");
    assert_eq!(with(""), ["fax1 = fax2 = fax3"]);
    assert_eq!(with("[servers.fax1]\nlines = 3"), ["fax2 = fax3"]);
    assert_eq!(with("[servers.fax2]\nturnaround-before-dial = '5 s'"), ["fax1 = fax3"]);
    assert_eq!(with("[[traffic]]\nfrom = 'clients3'\nrate = '5 /h'"), ["fax1 = fax2"]);
    assert_eq!(with("[trunks.t]\nchannels = 4\nservers = ['fax1', 'fax3']"), ["fax1 = fax3"]);
    assert_eq!(with("[load-balancers.main]\nservers = ['fax']"), [""; 0]);
    // Calls take the first trunk that has a channel.
    assert_eq!(with("[trunks.a]\nchannels = 4\n[trunks.b]\nchannels = 4"), ["fax1 = fax2 = fax3"]);
    let own_trunks = "[trunks.a]\nchannels = 4\nservers = ['fax1']\n[trunks.b]\nchannels = 4\nservers = ['fax2']";
    assert_eq!(with(own_trunks), ["a = b", "fax1 = fax2"]);
    assert_eq!(with(&own_trunks.replacen('4', "5", 1)), [""; 0]);
    assert_eq!(identical_sets(THREE_SERVERS, "|--set|policy=ordered-list"), [""; 0]);
    let chain = THREE_SERVERS.replace("count = 3", "count = 3\nlan = 'net'")
        + "[lans.net]\ncount = 3\n[bridges.x]\njoins = ['net1', 'net2']\n[bridges.y]\njoins = ['net2', 'net3']";
    assert_eq!(identical_sets(&chain, ""), ["fax1 = fax3", "net1 = net3", "x = y"]);
    // Only the first of two parallel bridges is used.
    let parallel = chain + "\n[bridges.z]\njoins = ['net1', 'net2']";
    assert_eq!(identical_sets(&parallel, ""), [""; 0]);
    // Standbys are used in the order of the file.
    let standbys = |order: [(&str, u32); 4]| {
        let table = |(index, (primary, minutes))| {
            format!(
                "[servers.s{index}]\nstandby-for = '{primary}'\nswitchover-time = '{minutes} min'\n"
            )
        };
        with(&order.into_iter().enumerate().map(table).collect::<String>())
    };
    assert_eq!(standbys([("fax1", 1), ("fax1", 9), ("fax2", 9), ("fax2", 1)]), [""; 0]);
    let alike = standbys([("fax1", 1), ("fax1", 9), ("fax2", 1), ("fax2", 9)]);
    assert_eq!(alike, ["fax1 = fax2", "s0 = s2", "s1 = s3"]);
}

#[test]
fn standby_that_replaces_one_of_two_servers_leaves_the_other_cut_off() {
    let scenario = THREE_SERVERS.replace("count = 3", "count = 2")
        + "[servers.spare]\nstandby-for = 'fax'\nswitchover-time = '2 min'\n\
           [failure-domains.rack]\nparts = ['fax']";
    let text = failover(
        &TestDir::new(&scenario).with_details(),
        "--replications|2|--for|10 min|--part|rack",
    )
    .stdout;
    assert!(text.contains("down for 2 min, then 50 % cut off"), "{text}");
}

#[test]
fn parts_of_a_planned_outage_need_no_further_crews() {
    let scenario = OUTBOUND.replace("length = \"7 h\"", "length = \"4 h\"\nrepair-crews = 1");
    for (parts, domain) in [
        ("fax.modem and sip", ""),
        ("fax.modem and fax.line and sip", "[failure-domains.x]\nparts = ['lan']"),
    ] {
        let also = format!("{parts} down at 09:00 for 30 min");
        let target = "outgoing.within(40 min) >= 95 %";
        let arguments = ["--also", &also, "--target", target, "--replications", "10", "--json"];
        let dir = TestDir::new(&format!("{scenario}{domain}"));
        let plan = dir.run(["plan", "office.toml"].into_iter().chain(arguments)).json();
        // If one repair waited for another, the first faxes would wait for an hour.
        assert_eq!(plan["situations"][1]["verdict"], "met", "{parts}");
    }
}

#[test]
fn pair_of_identical_servers_is_tried() {
    let dir = TestDir::new(&THREE_SERVERS.replace("count = 3", "count = 2"));
    let options = "--replications|2|--for|5 min|--pairs|--set|failover=true";
    let findings = failover(&dir, &format!("{options}|--json")).json();
    assert_eq!(failure(&findings, "fax1")["single_point"], false);
    assert_eq!(failure(&findings, "fax1 + fax2")["single_point"], true);
    // A server with its own disk differs from a server with the other one's.
    assert_eq!(failure(&findings, "fax1 + fax1.disk")["single_point"], false);
    assert_eq!(failure(&findings, "fax1 + fax2.disk")["identical"][0], "fax1.disk + fax2");
    let text = failover(&dir, options).stdout;
    assert_eq!(super::row(&text, "single points of failure"), ["none"]);
    assert!(super::row(&text, "pairs that stop the service")[0].contains("fax1 + fax2"), "{text}");
}

#[test]
fn failure_domains_are_tried() {
    let scenario = THREE_SERVERS.replace("count = 3", "count = 4")
        + "[failure-domains.east]\nparts = ['fax1', 'fax2']\n[failure-domains.west]\n\
           parts = ['fax3', 'fax4']\n[failure-domains.town]\nparts = ['fax']";
    let options = "--json|--replications|2|--for|5 min|--set|failover=true";
    let findings = failover(&TestDir::new(&scenario), options).json();
    assert_eq!(failure(&findings, "east")["identical"][0], "west");
    assert_eq!(texts(&findings["single_points"]).collect::<Vec<_>>(), ["town"]);
}

#[test]
fn service_resumes_when_the_standby_has_taken_over() {
    let standby = "[servers.spare]\nlines = 4\nstandby-for = 'fax'\nswitchover-time = '10 min'";
    let dir = TestDir::new(&(OUTBOUND.replace("7 h", "1 h") + standby));
    let findings = failover(&dir, "--json|--replications|2|--for|30 min|--part|fax").json();
    assert_eq!(failure(&findings, "fax")["single_point"], false);
    assert_eq!(failure(&findings, "fax")["downtime_s"], 600.0);
}

/// Two servers behind a load balancer that is slow to notice a crash, and that never overflows.
fn balanced() -> String {
    let keys = "routing = 'round-robin'\noverflow = false\nhealth-check-delay = '20 min'\n";
    INBOUND.replace("[clients.office]", &format!("{keys}[clients.office]"))
}

#[test]
fn remedies_reroute_calls_sooner() {
    let standby = OUTBOUND.replace("7 h", "3 h")
        + "[servers.spare]\nlines = 4\nstandby-for = 'fax'\nswitchover-time = '50 min'";
    for (scenario, part, remedy, figure) in [
        (balanced(), "small.modem", "overflow in main", "undelivered"),
        (balanced(), "small", "a faster health check in main", "undelivered"),
        (standby, "fax", "a faster switchover to spare", "downtime_s"),
    ] {
        let options = format!("--json|--replications|4|--part|{part}");
        let findings = failover(&TestDir::new(&scenario), &options).json();
        let failure = failure(&findings, part);
        let mut remedies = failure["remedies"].as_array().unwrap().iter();
        let after = remedies.find(|it| it["remedy"] == remedy).unwrap();
        assert!(number(&after[figure]) < number(&failure[figure]) / 2.0, "{findings}");
    }
}

#[test]
fn added_server_fails_with_the_domain_of_the_original() {
    let dir = TestDir::new(&format!("{INBOUND}[failure-domains.rack]\nparts = ['big', 'small']"));
    let findings = failover(&dir, "--json|--replications|2|--part|big").json();
    let mut remedies = failure(&findings, "big")["remedies"].as_array().unwrap().iter();
    let remedy = remedies.find(|it| it["remedy"] == "one more server").unwrap();
    let set = texts(&remedy["set"]).collect::<Vec<_>>().join("|--set|");
    let applied = failover(&dir, &format!("--json|--replications|2|--part|rack|--set|{set}"));
    assert_eq!(failure(&applied.json(), "rack")["single_point"], true);
}

#[test]
fn plan_calls_no_redundant_part_a_single_point() {
    let dir = TestDir::new(&balanced());
    for (part, limit) in
        [("small", "switchover"), ("small.modem", "overflow"), ("sip", "single_point")]
    {
        let also = format!("{part} down at 09:00 for 1 h");
        let options = ["--also", &also, "--set", "faults=[]", "--set", "drains=[]", "--json"];
        let plan = dir.run(["plan", "office.toml", "--replications", "15"].iter().chain(&options));
        assert_eq!(plan.json()["situations"][1]["remedy"]["limit"], limit, "{part}");
    }
}

#[test]
fn total_outage_misses_the_targets_however_few_the_runs() {
    let output = failover(&TestDir::new(INBOUND), "--replications|2|--part|sip");
    assert_eq!(output.code, 1, "{output:?}");
}

#[test]
fn summary_warns_of_harm_that_the_targets_do_not_measure() {
    let options = "--part|small|--target|calls.busy < 90 %";
    let text = failover(&TestDir::new(&balanced()).with_details(), options).expect_success();
    assert!(super::row(&text, "small")[0].parse::<f64>().unwrap() > 5.0, "{text}");
}

#[test]
fn policies_are_analysed_as_they_would_be_alone() {
    let dir = TestDir::new(THREE_SERVERS).with_details();
    let options = "--replications|2|--for|10 min";
    let both = format!("{options}|--policy|conventional,shared-queue");
    let findings = failover(&dir, &format!("{both}|--json")).json();
    let alone = failover(&dir, &format!("{options}|--json|--set|policy=shared-queue")).json();
    for expected in failures(&alone) {
        let actual = failure(&findings["policies"][1], expected["part"].as_str().unwrap());
        assert_eq!(actual["intervals"], expected["intervals"]);
    }
    assert_eq!(failure(&alone, "queue")["kind"], "shared queue");
    assert!(failures(&findings).iter().all(|it| it["part"] != "queue"));
    let text = failover(&dir, &both).stdout;
    let (_, rows) = text.split_once("\nqueue.disk\n").expect(&text);
    assert_eq!(super::row(rows, "conventional")[0], "-", "{text}");
}

#[test]
fn exit_code_follows_the_targets() {
    let dir = TestDir::new(INBOUND);
    let code = |options: &str| failover(&dir, &format!("{options}|--set|length=2 h")).code;
    assert_eq!(code("--part|small|--set|big.lines=12"), 0);
    assert_eq!(code("--part|big"), 1);
    assert_eq!(code("--part|big|--target|calls.incoming.answered >= 50 %"), 0);
    assert_eq!(code("--part|small|--set|big.lines=12|--replications|2"), 5);
    assert_eq!(code("--part|sip|--target|downtime.max <= 30 min|--for|20 min"), 0);
    assert_eq!(code("--part|sip|--target|downtime.max <= 30 min|--for|40 min"), 1);
}

#[test]
fn invalid_requests_get_one_clear_error() {
    let dir = TestDir::new(INBOUND);
    for (options, expected) in [
        ("--part|bigg", "did you mean `big`?"),
        ("--part|big.fan", "a server has no component `fan`"),
        ("--part|a'}]", "there is no such part"),
        ("--part|queue", "only the policy `shared-queue`"),
        ("--at|07:00", "starts outside the run"),
        ("--at|11:00", "starts outside the run"),
        ("--at|10:30", "ends outside the run"),
        ("--for|3 d", "ends outside the run"),
        ("--at|08:10|--set|warm-up=30 min", "starts outside the run"),
        ("--for|0 s", "at least 1 s"),
        ("--for|60", "--for 60: "),
        ("--at|9", "09:00"),
        ("--at|teatime", "--at teatime: "),
        ("--policy|hardend", "did you mean `hardened`?"),
        ("--target|lost == 0", "upper or lower limit"),
    ] {
        let error = failover(&dir, options).expect_error(2);
        assert!(error.contains(expected) && !error.contains("faults=["), "{options}: {error}");
        assert_eq!(error.lines().count(), 1, "{error}");
    }
    assert!(failover(&dir, "--set|load=0").expect_error(4).contains("no traffic"));
}

#[test]
fn jobs_shards_and_resumption_do_not_change_the_results() {
    let dir =
        TestDir::new(&INBOUND.replace("90 /h", quick_or_full("20 /h", "90 /h"))).with_details();
    let options = "--replications|3|--for|20 min";
    failover(&dir, &format!("{options}|--jobs|1|--report|whole"));
    failover(&dir, "--replications|2|--for|20 min|--jobs|3|--report|resumed");
    failover(&dir, &format!("{options}|--jobs|3|--report|resumed"));
    failover(&dir, &format!("{options}|--out|shards|--shard|0/2")).expect_success();
    assert!(dir.faxsim("merge shards").expect_error(5).contains("runs are missing"));
    failover(&dir, &format!("{options}|--out|shards|--shard|1/2")).expect_success();
    assert!(dir.faxsim("merge shards --report --jobs 1").stdout.contains("The design is in"));
    for name in ["summary.json", "data/failures.csv", "data/timeline.csv", "index.html"] {
        let read = |folder: &str| fs::read_to_string(dir.path(folder).join(name)).unwrap();
        assert!(read("whole") == read("resumed") && read("whole") == read("shards"), "{name}");
    }
    let other = "--replications|3|--for|10 min|--out|whole";
    assert!(failover(&dir, other).expect_error(2).contains("--force"));
    failover(&dir, &format!("{other}|--force"));
    assert!(!dir.path("whole/index.html").exists());
}

#[test]
fn page_has_a_chart_and_a_command_for_each_failure_and_escapes_the_title() {
    let site = INBOUND.replace("90 /h", quick_or_full("20 /h", "90 /h"));
    let dir = TestDir::new(&format!("title = \"<b>A & B\"{site}"));
    let findings = failover(&dir, "--replications|2|--json|--report|page").json();
    let page = fs::read_to_string(dir.path("page/index.html")).unwrap();
    assert!(page.contains("&lt;b&gt;A &amp; B") && !page.contains("<b>A &"));
    let backlogs = fs::read_to_string(dir.path("page/charts/timeline.csv")).unwrap();
    for failure in failures(&findings) {
        let replay = failure["replay"].as_str().unwrap().replace('"', "&quot;");
        assert!(page.contains(&replay.replace("office.toml", "scenario.toml")));
        assert!(
            backlogs.contains(&format!("\n{},", failure["part"].as_str().unwrap())),
            "{failure}"
        );
    }
}

#[test]
fn three_server_site_costs_at_most_500_days() {
    let dir = TestDir::new("");
    let site = "new sip.toml --servers 3 --channels 30 --faxes 1600/day --received 2400/day";
    dir.faxsim(site).expect_success();
    // The same cases with a tenth of the default runs.
    let findings = dir.faxsim("failover sip.toml --json --replications 2").json();
    assert_eq!(findings["verdict"], "missed", "no runs are added for inconclusive targets");
    assert!(number(&findings["runs"]) * 10.0 <= 500.0, "{}", findings["runs"]);
}
