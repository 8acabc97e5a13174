//! Sites with parts that take calls but carry no fax, and the metrics that show them.

use super::{fault, run};

fn two_carriers(lines: u32, first_trunk: &str) -> String {
    format!(
        "policy = 'conventional'\nlength = '3 h'\nservers.fax.lines = {lines}\n\
         trunks.first = {{ {first_trunk} }}\ntrunks.second.channels = 8\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
         [[traffic]]\nrate = '120 /h'\n"
    )
}

#[test]
fn calls_overflow_from_a_server_without_a_disk() {
    for lines in [1, 2, 3, 40] {
        let metrics = run(&format!(
            "policy = 'conventional'\nlength = '4 h'\nservers.fax = {{ count = 2, lines = {lines} }}\n\
             load-balancers.main.servers = ['fax']\nclients.pc = {{ server = 'fax2', number = 'main' }}\n\
             [[traffic]]\nfrom = 'remote'\nrate = '60 /h'\n{}",
            fault("fax1.disk", 0, 1_000)
        ));
        assert_eq!(metrics.get("availability"), f64::from(metrics.get("fax2.received") > 0.0));
        assert!(metrics.get("availability.weighted") < 1.0);
    }
}

#[test]
fn a_trunk_that_drops_every_call_stops_the_service_unless_it_overflows() {
    for key in ["fails-before-page", "fails-in-page"] {
        for channels in [1, 2, 8] {
            let metrics = run(&two_carriers(8, &format!("channels = {channels}, {key} = 1")));
            for name in ["availability", "delivered", "second.calls.carried"] {
                assert_eq!(metrics.get(name) > 0.0, channels < 8, "{name}, {key}, {channels}");
            }
            let carried = metrics.get("first.calls.carried") + metrics.get("second.calls.carried");
            let in_progress = metrics.get("calls.made") - carried;
            assert!((0.0..=8.0).contains(&in_progress), "{in_progress}");
            assert_eq!(
                metrics.get("undelivered"),
                metrics.get("offered") - metrics.get("delivered")
            );
            assert_eq!(metrics.get("undelivered"), metrics.get("outgoing.undelivered"));
        }
    }
}

#[test]
fn a_backup_trunk_that_drops_every_call_is_no_backup() {
    let backup = "second = { channels = 8, fails-before-page = 1 }";
    let site = two_carriers(8, "channels = 8").replace("second.channels = 8", backup);
    assert_eq!(run(&(site + &fault("first", 60, 30))).get("downtime"), 1_800.0);
}

#[test]
fn failed_lines_congest_like_missing_lines() {
    for failed in 3..7 {
        let outage = fault("fax.line", 0, 1_000);
        let broken = format!("{}{outage}lines = {failed}\n", two_carriers(8, "channels = 8"));
        let smaller = two_carriers(8 - failed, "channels = 8");
        assert_eq!(run(&broken).get("fax.lines_busy.all"), run(&smaller).get("fax.lines_busy.all"));
    }
}
