//! Trunks that take calls and complete none, and the ways around them.

use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::{Span, Time};
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::{Dials, POLICIES, metric, run_with};
use crate::support::size::quick_or_full;

/// One call at each of the first seven minutes. The first trunk is silent for the second to the fifth.
const SITE: &str = "policy = 'conventional'\nlength = '450 s'\nlans.lan.ideal = true\n\
    servers.fax = { lines = 4, dials = 1, redial-after-no-answer = '5 s', imaging-rate = '1 Gbit/s' }\n\
    trunks = { first.channels = 4, second.channels = 4 }\ndocuments.letter = { pages = ['itu1'], holding-time = '10 s' }\n\
    traffic = [{ name = 'out', interval = '1 min' }, { name = 'in', from = 'remote', interval = '1 min', redials = 0, active = false }]\n\
    faults = [{ name = 'cut', part = 'first', at = '90 s', repair-after = '4 min', hangs = true }]";
const CHECK: &str = "first.health-check-delay=2 min";

#[test]
fn calls_fail_until_the_health_check_or_the_repair() {
    for policy in POLICIES.map(|policy| format!("policy={policy}")) {
        for direction in [&[][..], &["out.active=false", "in.active=true"]] {
            let pattern =
                |set: &[&str]| Dials::of(SITE, &[&[&*policy], direction, set].concat()).pattern();
            assert_eq!(
                [pattern(&[]), pattern(&[CHECK]), pattern(&[CHECK, "cut.hangs=false"])],
                ["0????00", "0??0000", "0000000"],
                "{policy}"
            );
        }
        let retries = Dials::of(SITE, &[&policy, "fax.dials=2", "fax.retry-on-next-trunk=true"]);
        assert_eq!(retries.pattern(), "0?0?0?0?000", "{policy}");
    }
    assert_eq!(
        Dials::of(SITE, &["out.active=false", "in.active=true", CHECK, "second.numbers=[]"])
            .pattern(),
        "0??--00"
    );
}

struct UnansweredTimes(Vec<Span>);

impl Observer for UnansweredTimes {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::CallOver(call) = event
            && call.answered.is_none()
        {
            self.0.push(now.since(call.dialled));
        }
    }
}

#[test]
fn a_call_holds_its_line_until_timer_b_and_the_service_is_down_until_the_check() {
    let mut times = UnansweredTimes(Vec::new());
    let results = run_with(SITE, &[CHECK], &mut times);
    assert_eq!(times.0, [Span::from_secs(32); 2]);
    assert!((metric(&results, "outgoing.downtime") - 120.0).abs() < 1e-6);
}

#[test]
fn availability_counts_only_the_overflow_that_a_run_has() {
    let mut random = ChaCha8Rng::seed_from_u64(2);
    let mut errors = Vec::new();
    for _ in 0..quick_or_full(12, 400) {
        let defect = [
            "trunks.first.fails-before-page = 1",
            "trunks.first.fails-in-page = 1",
            "faults = [{ part = 'first', at = '1 s', hangs = true }]",
        ]
        .choose(&mut random)
        .unwrap();
        let duration = ["", ", holding-time = '90 s'"].choose(&mut random).unwrap();
        let text = format!(
            "policy = 'conventional'\nlength = '12 h'\nwarm-up = '2 h'\n\
             servers.fax = {{ lines = 60, disk = '20 GiB', imaging-rate = '1 Gbit/s', retry-on-next-trunk = {} }}\n\
             trunks.first.channels = {}\ntrunks.second.channels = 40\n{defect}\n\
             documents.letter = {{ pages = ['itu1']{duration} }}\ntraffic = [{{ rate = '{} /h' }}]",
            random.random_bool(0.2),
            [1, 2, 4, 8, 24].choose(&mut random).unwrap(),
            random.random_range(30..240)
        );
        let results = run_with(&text, &[], &mut ());
        let [delivered, undelivered, estimate] =
            ["delivered", "undelivered", "availability.weighted"]
                .map(|name| metric(&results, name));
        let share = delivered / (delivered + undelivered);
        if (share - estimate).abs() > if delivered > 0.0 { 0.2 } else { 0.02 } {
            errors.push(format!("{estimate} against {share} for\n{text}"));
        }
    }
    assert!(errors.is_empty(), "{}", errors.join("\n\n"));
}
