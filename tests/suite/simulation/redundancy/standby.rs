//! Standby servers, in cases counted by hand and under every policy.

use faxsim::internals::engine::RandomStreams;

use super::{Dials, POLICIES, fault, metric, parse, run_with, twelve_calls};

/// Half an hour of calls at 60 an hour goes unanswered, and 2 calls are cut off on average.
#[test]
fn faxes_are_missed_during_the_switchover() {
    const RUNS: u32 = 40;
    let text = include_str!("../../../fixtures/failover/standby.toml");
    let missed = (0..RUNS).map(|seed| {
        let seed = format!("seed={seed}");
        let set = [&seed, "spare.standby-for=primary", "spare.switchover-time=30 min"];
        metric(&run_with(text, &set, &mut ()), "rejected")
    });
    let mean = missed.sum::<f64>() / f64::from(RUNS);
    assert!((mean - 32.0).abs() < 3.0 * (32.0 / f64::from(RUNS)).sqrt(), "{mean}");
}

/// Returns a site in which server 2 is the standby for servers 0 and 1, and calls go to server 0.
fn site(extra: &[String]) -> String {
    format!(
        "policy = 'conventional'\nlength = '1 h'\n[servers.a]\n[servers.b]\n\
         [servers.spare]\nstandby-for = ['a', 'b']\nswitchover-time = '2 min'\n\
         [clients.office]\nserver = 'a'\n{}{}",
        twelve_calls(),
        extra.concat()
    )
}

fn pattern(extra: &[String]) -> String {
    Dials::of(&site(extra), &[]).pattern()
}

#[test]
fn standby_has_the_calls_from_the_switchover_to_the_repair() {
    let drain = "[[drains]]\nserver = 'a'\nat = '2 min'\nfor = '6 min'\n".to_owned();
    let pause = fault("a", 2, 8) + "hangs = true\n";
    for outage in [fault("a", 2, 8), fault("a.modem", 2, 8), pause, drain] {
        assert_eq!(pattern(&[outage]), "00??22220000");
    }
    assert_eq!(&pattern(&[fault("a.disk", 2, 8)])[4..], "22220000");
}

#[test]
fn early_repair_cancels_the_switchover() {
    assert_eq!(pattern(&[fault("a", 2, 3), fault("a", 4, 9)]), "00?0??222000");
}

#[test]
fn standby_replaces_one_primary_at_a_time() {
    assert_eq!(pattern(&[fault("b", 1, 5), fault("a", 2, 10)]), "00?????22200");
    let second = "[servers.other]\nstandby-for = 'a'\nswitchover-time = '1 min'\n".to_owned();
    assert_eq!(pattern(&[second, fault("b", 1, 5), fault("a", 2, 10)]), "00?333333300");
}

#[test]
fn standby_keeps_a_role_that_nobody_takes_during_its_own_outage() {
    assert_eq!(pattern(&[fault("a", 1, 11), fault("spare", 5, 6)]), "0??22?222220");
}

#[test]
fn peers_bridge_the_switchover_if_calls_fail_over() {
    let dials = Dials::of(&site(&[fault("a", 2, 8)]), &["failover=true"]);
    assert_eq!(dials.pattern(), "001122220000");
}

#[test]
fn standby_takes_its_primarys_place_behind_a_load_balancer() {
    let group = "[load-balancers.main]\nservers = ['a', 'b']\nrouting = 'round-robin'\n\
                 health-check-delay = '1 min'\nreturn-delay = '1 min'\n";
    let dials = Dials::of(&site(&[group.to_owned(), fault("a", 2, 8)]), &["office.number=main"]);
    assert_eq!(dials.pattern(), "01?112121010");
}

/// Two overloaded primaries would use any peer that they could.
#[test]
fn standby_works_only_while_it_has_taken_over_under_every_policy() {
    for (seed, policy) in (0..).zip(POLICIES) {
        let mut stream = RandomStreams::new(seed, 0).stream("outage");
        let start = 20 + stream.below(20);
        let switchover = 1 + stream.below(10);
        let end = start + switchover + 20 + stream.below(20);
        let text = format!(
            "policy = '{policy}'\nlength = '12 h'\n[servers.a]\ndisk = '1 GiB'\n\
             [servers.spare]\nlines = 8\nstandby-for = 'a'\nswitchover-time = '{switchover} min'\n\
             [servers.b]\ndisk = '1 GiB'\n\
             [documents.letter]\npages = ['itu1']\nholding-time = '2 min'\n\
             [[traffic]]\nname = 'out'\nrate = '70 /h'\nat-most = 200\n\
             [[traffic]]\nname = 'in'\nfrom = 'remote'\nrate = '10 /h'\nat-most = 30\n{}",
            fault("a", start, end)
        );
        let mut dials = Dials::default();
        let results = run_with(&text, &[], &mut dials);
        let at_standby = || dials.0.iter().filter(|(_, dial)| dial.server.0 == 1);
        assert!(at_standby().any(|(_, dial)| dial.source == 0), "{policy}: the standby sends");
        // After the failback, it may finish the faxes that it has.
        let active = f64::from(start + switchover)..f64::from(end + 15);
        assert!(at_standby().all(|(minute, _)| active.contains(minute)), "{policy}");
        assert!(metric(&results, "in_flight") < 1.0, "{policy}: every fax is settled");
    }
}

#[test]
fn standby_gets_no_default_client() {
    let text = "[servers.a]\n[servers.b]\n[[traffic]]\nrate = '1 /h'\n";
    let loaded = parse(text, &["b.standby-for=a", "b.switchover-time=0 s"]).unwrap();
    assert_eq!(loaded.scenario.clients.len(), 1);
    assert_eq!(parse(text, &["b.standby-for=[]"]).unwrap().scenario.clients.len(), 2);
}

#[test]
fn client_returns_to_its_primary_if_its_upload_to_the_standby_fails() {
    let text = include_str!("../../../fixtures/failover/standby-strands-upload.toml");
    for policy in POLICIES {
        let results = run_with(text, &[&format!("policy={policy}")], &mut ());
        assert!(metric(&results, "outgoing.delivery_time.max") < 600.0, "{policy}");
    }
}

#[test]
fn failback_can_be_delayed_or_turned_off() {
    let text = site(&[fault("a", 2, 6)]);
    assert_eq!(Dials::of(&text, &["spare.failback-delay=3 min"]).pattern(), "00??22222000");
    assert_eq!(Dials::of(&text, &["spare.failback=false"]).pattern(), "00??22222222");
}

#[test]
fn delayed_failback_rides_out_a_flapping_primary() {
    let text = site(&[fault("a", 2, 5), fault("a", 6, 9), fault("a", 10, 13)]);
    for (set, switchovers) in [
        ("spare.failback=true", 3.0),
        ("spare.failback-delay=2 min", 1.0),
        ("spare.failback=false", 1.0),
    ] {
        assert_eq!(
            metric(&run_with(&text, &[set], &mut ()), "downtime"),
            switchovers * 120.0,
            "{set}"
        );
    }
}

#[test]
fn failure_of_a_standby_that_stays_active_needs_a_switchover() {
    let text = site(&[fault("a", 2, 6), fault("spare", 9, 20)]);
    assert_eq!(Dials::of(&text, &["spare.failback=false"]).pattern(), "00??22222??0");
}

#[test]
fn ideal_pool_moves_waiting_faxes_to_a_standby() {
    let text = format!(
        "policy = 'ideal-pool'\nlength = '3 h'\n[servers.a]\n[servers.spare]\nstandby-for = 'a'\nswitchover-time = '30 s'\n\
         [[traffic]]\nfrom = 'a'\nat = '1 s'\nbatch = 30\n{}",
        fault("a", 5, 170)
    );
    let results = run_with(&text, &[], &mut ());
    assert_eq!(metric(&results, "delivered"), 30.0);
    assert!(metric(&results, "outage.held") > 10.0);
    assert_eq!(metric(&results, "outage.waited_for_repair"), 0.0);
}
