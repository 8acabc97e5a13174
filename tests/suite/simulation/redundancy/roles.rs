//! Servers without a role, and clusters with a shared spool, under every policy.

use super::{POLICIES, fault, metric, run_with};

/// Two primaries and their standby, with more faxes for `b` than its line can send from 1 h on.
fn group(keys: &str, faults: &[String]) -> String {
    format!(
        "length = '4 h'\nwarm-up = '55 min'\nservers.a.lines = 1\nservers.b.lines = 1\n\
         servers.spare = {{ lines = 1, standby-for = ['a', 'b'], switchover-time = '2 min', {keys} }}\n\
         traffic = [{{ from = 'b', at = '1 h', batch = 40 }}, {{ from = 'a', at = '1 h', batch = 3 }}]\n{}",
        faults.concat()
    )
}

#[test]
fn repaired_primary_sends_nothing_until_it_has_a_role() {
    for policy in POLICIES.map(|policy| format!("policy={policy}")) {
        for keys in ["failback = false", "failback-delay = '5 h'"] {
            let results = run_with(&group(keys, &[fault("a", 5, 20)]), &[&policy], &mut ());
            assert_eq!(metric(&results, "delivered"), 43.0, "{policy}, {keys}");
            assert_eq!(metric(&results, "a.sent"), 0.0, "{policy}, {keys}");

            let faults = [fault("a", 5, 20), fault("b", 30, 600)];
            let results = run_with(&group(keys, &faults), &[&policy], &mut ());
            assert_eq!(metric(&results, "delivered"), 43.0, "{policy}, {keys}");
            assert!(metric(&results, "a.sent") >= 10.0, "{policy}, {keys}");
        }
    }
}

/// Returns a mailing on a server with 4 lines, and its `redundancy`.
fn mailing(redundancy: &str, faults: &[String]) -> String {
    format!(
        "length = '8 h'\nservers.a.lines = 4\n{redundancy}\n\
         traffic = [{{ from = 'a', at = '50 min', batch = 200, deadline = '2 h' }}]\n{}",
        faults.concat()
    )
}

#[test]
fn cluster_with_a_shared_spool_is_one_server_that_restarts_after_each_switchover() {
    const CLUSTER: &str = "servers.b = { lines = 4, standby-for = 'a', switchover-time = '1 min', shared-spool = true, failback = false }";
    let drain = "[[drains]]\nserver = 'a'\nat = '60 min'\nfor = '5 min'\n".to_owned();
    let hang = fault("a", 60, 65) + "hangs = true\n";
    // The second failure of `a` is that of a passive machine.
    let later = [fault("a", 70, 75), fault("b", 80, 400)].concat();
    for first in [fault("a", 60, 65), drain, hang] {
        for policy in ["conventional", "patent", "hardened", "static-proxy"] {
            let set = format!("policy={policy}");
            let cluster =
                run_with(&mailing(CLUSTER, &[first.clone(), later.clone()]), &[&set], &mut ());
            let alone =
                run_with(&mailing("", &[fault("a", 60, 61), fault("a", 80, 81)]), &[&set], &mut ());
            assert_eq!(metric(&cluster, "downtime"), 120.0, "{policy}: {first}");
            for name in ["delivered", "duplicates", "late", "delivery_time.mean"] {
                let [own, expected] = [&cluster, &alone].map(|results| metric(results, name));
                assert!(
                    (own - expected).abs() <= 0.01 * expected,
                    "{policy}, {name}: {own}, {expected}: {first}"
                );
            }
        }
    }
}

#[test]
fn shared_spool_saves_the_mailing_under_every_policy() {
    const CLUSTER: &str = "servers.b = { lines = 4, standby-for = 'a', switchover-time = '1 min', shared-spool = true }";
    for policy in POLICIES.map(|policy| format!("policy={policy}")) {
        let results = run_with(&mailing(CLUSTER, &[fault("a", 60, 300)]), &[&policy], &mut ());
        assert_eq!(
            [metric(&results, "delivered"), metric(&results, "late")],
            [200.0, 0.0],
            "{policy}"
        );
    }
}
