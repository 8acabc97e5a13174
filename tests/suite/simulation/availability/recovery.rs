//! Checks the backlog and the recovery time against fluid formulas and a recount of the trace.

use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::Time;

use super::{fault, observe, pick, run, stream};

/// Longer than any run.
const CENTURY: f64 = 36_525.0 * 86_400.0;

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

/// Collects the times at which each fax is offered and ends.
#[derive(Default)]
struct Lifetimes(Vec<[f64; 2]>);

impl Observer for Lifetimes {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::Settled(fax) = event {
            self.0.push([fax.arrived, now].map(Time::as_secs_f64));
        }
    }
}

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
        let (lines, minutes) = (2 + random.below(5), 40 + random.below(80));
        let capacity = f64::from(lines) * 30.0;
        let rate = capacity * (0.3 + 0.5 * random.unit_open());
        let arrivals = format!("interval = \"{:.3} s\"", 3_600.0 / rate);
        let part = pick(&["sip", "fax", "fax.modem", "fax.imaging"], random);
        let text = site("length = \"14 h\"", lines, &arrivals) + &fault(part, 60, minutes);
        let metrics = run(&text);
        let backlog = rate * f64::from(minutes) / 60.0;
        // The queue is served in order, so later faxes do not delay the backlog.
        let recovery = backlog / capacity * 3_600.0;
        // The fluid model ignores the calls in progress: those dropped by the failure, and those
        // that have left the backlog when it is cleared.
        let slack = f64::from(lines) + 2.0;
        let [peak, measured] = ["backlog.max", "recovery_time"].map(|name| metrics.get(name));
        assert!((peak - backlog).abs() <= slack, "{peak} for {backlog}\n{text}");
        let time_slack = slack / capacity * 3_600.0 + 60.0;
        assert!((measured - recovery).abs() <= time_slack, "{measured} for {recovery}\n{text}");
    }
}

#[test]
fn backlog_and_recovery_match_the_trace() {
    for seed in 1..=20 {
        // The site is idle until its renderer fails, so no call is dropped and none is retried.
        let stages =
            "stages = [{ at = \"0 s\", rate = \"0 /h\" }, { at = \"1 h\", rate = \"70 /h\" }]";
        let header = format!("seed = {seed}\nlength = \"9 h\"");
        let mut observers = (Undialled::default(), Lifetimes::default());
        let metrics =
            observe(&(site(&header, 4, stages) + &fault("fax.imaging", 60, 60)), &mut observers);
        let (undialled, lifetimes) = observers;
        let peak = undialled.0.iter().map(|&(_, level)| level).max().expect("faxes were offered");
        let of_outage = lifetimes.0.iter().filter(|[offered, _]| *offered < 7_200.0);
        assert_eq!(metrics.get("backlog.max"), f64::from(peak));
        let recovery = of_outage.map(|[_, ended]| *ended).fold(0.0, f64::max) - 7_200.0;
        assert!((metrics.get("recovery_time") - recovery).abs() < 1e-6);
    }
}

#[test]
fn busy_site_recovers_without_an_empty_queue() {
    // A burst leaves a standing queue of 300 faxes, of which 290 are left at the failure. The outage adds
    // 45, and four lines send these 335 in 10,050 s. The queue is empty only after 12 hours.
    let burst = "[[traffic]]\nat = \"0 s\"\nbatch = 300\nexpires-after = \"9 d\"\n";
    let text =
        site("length = \"6 h\"", 4, "interval = \"40 s\"") + burst + &fault("fax.modem", 20, 30);
    let recovery = run(&text).get("recovery_time");
    assert!((recovery - 10_050.0).abs() < 700.0, "{recovery}");
}

#[test]
fn mean_recovery_under_random_arrivals_is_near_the_fluid_value() {
    // At 90 % utilisation, about 7 faxes are held. With the 54 of the outage, they take half an hour.
    let recoveries = (1..=30).map(|seed| {
        let header = format!("seed = {seed}\nlength = \"30 h\"");
        run(&(site(&header, 4, "rate = \"108 /h\"") + &fault("fax.modem", 240, 30)))
            .get("recovery_time")
    });
    let hours = recoveries.sum::<f64>() / 30.0 / 3_600.0;
    assert!((0.4..0.65).contains(&hours), "{hours} h");
}

#[test]
fn only_a_run_that_ends_impaired_never_recovers() {
    let recovery = |lines, faults: &str| {
        run(&(site("length = \"5 h\"", lines, "interval = \"40 s\"") + faults)).get("recovery_time")
    };
    assert!(recovery(4, &fault("sip", 220, 60)) > CENTURY, "the run ends too early");
    assert!(recovery(9, &fault("sip", 290, 60)) > CENTURY, "the service is still down");
    let dead_lines = fault("fax.line", 60, 999) + "lines = 2\n";
    assert!(recovery(4, &dead_lines) > CENTURY, "the remaining lines cannot cope");
    assert_eq!(recovery(9, &dead_lines), 0.0, "the remaining lines cope");
    assert_eq!(recovery(2, ""), 0.0, "nothing fails");
    // Seven lines send the 93 faxes of the second outage in 1,600 s.
    let despite_dead_lines = recovery(9, &(dead_lines + &fault("fax.modem", 120, 60)));
    assert!((despite_dead_lines - 1_600.0).abs() < 300.0, "{despite_dead_lines}");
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
    // The hour adds 90 faxes, and four lines send 120 an hour.
    let hours = run(&(text + &fault("spare", 65, 9_999))).get("recovery_time") / 3_600.0;
    assert!((0.65..0.9).contains(&hours), "{hours}");
}
