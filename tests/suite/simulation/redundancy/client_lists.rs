//! Clients with a list of servers, and no `failover`.

use super::{POLICIES, fault, metric, run_with};

const SITE: &str = "length = '4 h'\nservers.a.lines = 2\nservers.b.lines = 2\n\
    clients.c.server = ['a', 'b']\nclients.d.server = 'b'\n";

#[test]
fn a_client_uses_its_second_server_under_every_policy() {
    let site = format!(
        "{SITE}[[traffic]]\nfrom = 'c'\npages = 1\nat = ['70 min', '80 min', '90 min']\n{}",
        fault("a", 60, 180)
    );
    for policy in POLICIES {
        let results = run_with(&site, &[&format!("policy={policy}")], &mut ());
        assert!((metric(&results, "outgoing.delivered") - 3.0).abs() < 1e-9, "{policy}");
        assert!(metric(&results, "late").abs() < 1e-9, "{policy}");
        assert!((metric(&results, "outgoing.availability") - 1.0).abs() < 1e-9, "{policy}");
    }
}

#[test]
fn a_polling_client_finds_the_fax_that_its_second_server_took() {
    let site = format!(
        "{SITE}clients.c.search-every = '1 h'\n\
         [[traffic]]\nfrom = 'd'\nto = 'c'\npages = 1\nat = '70 min'\n{}",
        fault("a", 65, 80)
    );
    let results = run_with(&site, &["policy=conventional"], &mut ());
    assert!((metric(&results, "internal.delivered") - 1.0).abs() < 1e-9);
}
