//! Tests the keys with which a site grows by its `count`, against the same site written out.

use serde_json::Value as Json;

use crate::cli::TestDir;
use crate::cli::studies::assert_mentions;

const NETWORK: &str = "length = '2 h'\npolicy = 'hardened'\nlans.a = {}\nlans.b = {}\nlans.c = {}\n\
                       bridges.ab.joins = ['a', 'b']\nbridges.bc.joins = ['b', 'c']\n";

fn metrics_of(site: &str) -> Json {
    let output = TestDir::new(site).faxsim("run office.toml --json");
    assert_eq!(output.code, 0, "{site}\n{}", output.stderr);
    let metrics = output.json()["metrics"].take();
    assert!(metrics.is_object());
    metrics
}

#[test]
fn rate_for_each_sender_equals_their_total() {
    for (count, each, total) in
        [(1, "45 /h", "45 /h"), (5, "12 /h", "60 /h"), (3, "400/day", "1200/day")]
    {
        let site = |rate: &str| {
            format!(
                "length = '12 h'\nservers.s = {{ count = {count}, lines = 4 }}\n\
                 clients.pc = {{ count = {count}, server = 's' }}\n[[traffic]]\nrate = '{rate}'\n"
            )
        };
        assert_eq!(metrics_of(&site(&format!("{each} each"))), metrics_of(&site(total)), "{each}");
    }
}

#[test]
fn list_of_lans_is_assigned_in_turn() {
    const TRAFFIC: &str =
        "[[traffic]]\nfrom = 'pc1'\nrate = '200 /h'\n[[traffic]]\nrate = '50 /h'\n";
    for (count, lans) in [(2, &["a", "c"][..]), (5, &["c", "a"]), (4, &["a", "b", "c"])] {
        let group = format!(
            "{NETWORK}servers.s = {{ count = {count}, lines = 1, lan = {lans:?} }}\n\
             clients.pc = {{ count = {count}, server = 's' }}\n{TRAFFIC}"
        );
        let mut lines = Vec::new();
        for (number, lan) in (1..=count).zip(lans.iter().cycle()) {
            lines.push(format!("servers.s{number} = {{ lines = 1, lan = '{lan}' }}"));
            lines.push(format!("clients.pc{number} = {{ server = 's{number}', lan = '{lan}' }}"));
        }
        let written_out = format!("{NETWORK}{}\n{TRAFFIC}", lines.join("\n"));
        assert_eq!(metrics_of(&group), metrics_of(&written_out), "{group}");
    }
}

#[test]
fn list_of_lans_requires_a_group() {
    let site = format!("{NETWORK}servers.s.lan = ['a', 'b']\n[[traffic]]\nrate = '5 /h'\n");
    let message = TestDir::new(&site).faxsim("run office.toml").expect_error(2);
    assert_mentions(&message, &["office.toml:8", "count"]);
}
