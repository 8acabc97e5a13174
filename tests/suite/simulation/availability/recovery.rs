//! Checks the backlog and the recovery time against fluid formulas and a recount of the trace.

use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::Time;

use super::{Metrics, fault, observe, pick, run, stream};

/// Returns an outbound site whose calls take two minutes, so that a line sends 30 faxes an hour.
fn site(header: &str, lines: u32, arrivals: &str) -> String {
    format!(
        "policy = \"conventional\"\n{header}\n[servers.fax]\nlines = {lines}\ndisk = \"9 GiB\"\n\
         imaging-rate = \"1 Gbit/s\"\ndials = 1000\n[trunks.sip]\nchannels = 99\n\
         [documents.letter]\npages = [\"itu1\"]\nholding-time = \"2 min\"\n\
         [[traffic]]\n{arrivals}\nexpires-after = \"9 d\"\n"
    )
}

/// Follows the number of faxes that have been offered and not yet dialled.
#[derive(Default)]
struct Undialled(Vec<(f64, u32)>);

impl Observer for Undialled {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        let level = self.0.last().map_or(0, |&(_, level)| level);
        match event {
            TraceEvent::Offered { .. } => self.0.push((now.as_secs_f64(), level + 1)),
            TraceEvent::FirstDialled { .. } => self.0.push((now.as_secs_f64(), level - 1)),
            _ => {}
        }
    }
}

#[test]
fn backlog_and_recovery_follow_the_fluid_model() {
    for seed in 0..20 {
        let random = &mut stream(seed);
        let lines = 2 + random.below(5);
        let minutes = 120 + random.below(120);
        let capacity = f64::from(lines) * 30.0;
        let rate = capacity * (0.5 + 0.3 * random.unit_open());
        let arrivals = format!("interval = \"{:.3} s\"", 3_600.0 / rate);
        let part = pick(&["sip", "fax", "fax.modem", "fax.imaging"], random);
        let text = site("length = \"26 h\"", lines, &arrivals) + &fault(part, 60, minutes);
        let metrics = run(&text);
        let backlog = rate * f64::from(minutes) / 60.0;
        let recovery = backlog / (capacity - rate) * 3_600.0;
        // The fluid model ignores the calls in progress: those dropped by the failure, and those
        // that have left the backlog when it is cleared.
        let slack = f64::from(lines) + 2.0;
        let [peak, measured] = ["backlog.max", "recovery_time"].map(|name| metrics.get(name));
        assert!((peak - backlog).abs() <= slack, "{peak} for {backlog}\n{text}");
        assert!((measured / recovery - 1.0).abs() <= 0.05, "{measured} for {recovery}\n{text}");
    }
}

#[test]
fn backlog_and_recovery_match_the_trace() {
    for seed in 1..=20 {
        // The site is idle until its renderer fails, so no call is dropped and none is retried.
        let stages =
            "stages = [{ at = \"0 s\", rate = \"0 /h\" }, { at = \"1 h\", rate = \"70 /h\" }]";
        let header = format!("seed = {seed}\nlength = \"9 h\"");
        let mut undialled = Undialled::default();
        let metrics =
            observe(&(site(&header, 4, stages) + &fault("fax.imaging", 60, 60)), &mut undialled);
        let peak = undialled.0.iter().map(|&(_, level)| level).max().expect("faxes were offered");
        assert_eq!(metrics.get("backlog.max"), f64::from(peak));
        let mut levels = undialled.0.iter();
        let (emptied_at, _) = levels.find(|&&(at, level)| at > 7_200.0 && level == 0).unwrap();
        // The last delayed faxes are then in their calls.
        let rest = metrics.get("recovery_time") - (emptied_at - 7_200.0);
        assert!((0.0..=120.001).contains(&rest), "seed {seed}: {rest}");
    }
}

#[test]
fn busy_site_recovers_without_an_empty_queue() {
    // A burst leaves a queue that shrinks by 30 faxes an hour, from 296 to 286 at the failure. With the 45 of the
    // outage, it takes 4,800 s to get back to its mean of 291. The last of those faxes ends 8,850 s later, and the
    // queue is empty only after 12 hours.
    let burst = "[[traffic]]\nat = \"0 s\"\nbatch = 300\nexpires-after = \"9 d\"\n";
    let text =
        site("length = \"6 h\"", 4, "interval = \"40 s\"") + burst + &fault("fax.modem", 20, 30);
    let recovery = run(&text).get("recovery_time");
    assert!((recovery - 13_650.0).abs() < 700.0, "{recovery}");
}

#[test]
fn mean_recovery_under_random_arrivals_is_near_the_fluid_value() {
    // At 90 % utilisation, the 54 faxes of the outage take 54 / (120 - 108) = 4.5 hours. The standard error of
    // 30 runs is the root of 54 * 108 / 12^3 / 30, or 0.34 hours.
    let recoveries = (1..=30).map(|seed| {
        let header = format!("seed = {seed}\nlength = \"30 h\"");
        run(&(site(&header, 4, "rate = \"108 /h\"") + &fault("fax.modem", 240, 30)))
            .get("recovery_time")
    });
    let hours = recoveries.sum::<f64>() / 30.0 / 3_600.0;
    assert!((3.5..5.5).contains(&hours), "{hours} h");
}

/// Runs 90 faxes an hour for five hours.
fn run_with(lines: u32, faults: &str) -> Metrics {
    run(&(site("length = \"5 h\"", lines, "interval = \"40 s\"") + faults))
}

/// Returns the recovery time, and whether it is a lower bound and never comes.
fn recovery_of(metrics: &Metrics) -> (Option<f64>, [bool; 2]) {
    let flags = ["recovery_time.lower_bound", "recovery_time.never"];
    (metrics.find("recovery_time"), flags.map(|flag| metrics.get(flag) > 0.0))
}

#[test]
fn run_that_ends_before_the_recovery_gives_a_lower_bound() {
    // By the end of the run, 120 faxes have been offered since the failure. They take an hour.
    let (recovery, flags) = recovery_of(&run_with(4, &fault("fax.modem", 220, 60)));
    assert!((recovery.unwrap() - 3_600.0).abs() < 300.0, "{recovery:?}");
    assert_eq!(flags, [true, false]);

    // The 15 faxes of the last ten minutes and the 3 dropped calls take two rounds of nine lines.
    let metrics = run_with(9, &fault("fax.modem", 290, 60));
    let (recovery, flags) = recovery_of(&metrics);
    assert!((240.0..480.0).contains(&recovery.unwrap()), "{recovery:?}");
    assert_eq!(flags, [true, false]);
    assert_eq!(metrics.get("outage.service_back_after"), 3_600.0);
}

#[test]
fn only_a_site_that_needs_a_part_without_a_repair_never_recovers() {
    let for_good = |part: &str| format!("[[faults]]\npart = \"{part}\"\nat = \"1 h\"\n");
    let dead_lines = for_good("fax.line") + "lines = 2\n";
    let never = (None, [false, true]);
    assert_eq!(recovery_of(&run_with(9, &for_good("fax.modem"))), never, "nothing is sent");
    assert_eq!(recovery_of(&run_with(4, &dead_lines)), never, "two lines cannot cope");
    assert_eq!(recovery_of(&run_with(9, &dead_lines)), (None, [false; 2]), "seven lines cope");
    assert_eq!(recovery_of(&run_with(2, "")), (Some(0.0), [false; 2]), "nothing fails");
    // Seven lines gain 120 faxes an hour on the 90 of the second outage.
    let despite_dead_lines =
        run_with(9, &(dead_lines + &fault("fax.modem", 120, 60))).get("recovery_time");
    assert!((despite_dead_lines - 2_700.0).abs() < 300.0, "{despite_dead_lines}");
}

#[test]
fn later_repair_does_not_shorten_a_recovery() {
    let text = site("length = \"9 h\"", 4, "interval = \"40 s\"") + &fault("fax.modem", 60, 60);
    let with_harmless_fault =
        format!("{text}[trunks.spare]\nchannels = 1\n{}", fault("spare", 200, 10));
    assert_eq!(run(&with_harmless_fault).get("recovery_time"), run(&text).get("recovery_time"));
}

#[test]
fn deferred_and_unread_faxes_are_no_backlog() {
    let deferred = site("length = \"5 h\"", 4, "interval = \"2 min\"\nsend-at = \"6 h\"");
    let unread = site("length = \"5 h\"", 4, "from = \"remote\"\ninterval = \"1 min\"")
        .replace("expires-after = \"9 d\"", "");
    for text in [deferred, unread] {
        let metrics = run(&text);
        assert!(metrics.get("in_flight") > 4.0 && metrics.get("backlog.max") <= 2.0, "{text}");
    }
}

#[test]
fn earlier_failure_during_a_backlog_does_not_hide_a_recovery() {
    let burst = "[[traffic]]\nat = \"1 h\"\nbatch = 100\nexpires-after = \"9 d\"\n";
    let text = site("length = \"20 h\"", 4, "interval = \"40 s\"")
        + burst
        + "[trunks.spare]\nchannels = 1\n"
        + &fault("fax.modem", 720, 60);
    // The hour adds 90 faxes, and four lines gain 30 an hour.
    let hours = run(&(text + &fault("spare", 65, 9_999))).get("recovery_time") / 3_600.0;
    assert!((2.5..3.5).contains(&hours), "{hours}");
}
