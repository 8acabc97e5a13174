//! The hour of a run in which most documents are to come, by what its scenario says of them. Draws no number.

use crate::scenario::Scenario;
use crate::scenario::busy_hour::{busiest_hours, step_times};
use crate::units::Time;

/// The busiest hour after the warm-up.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct BusyHour {
    /// When it begins; the first of those that are equally busy.
    pub begin: Time,
    /// When it ends: earlier than after an hour where the run does.
    pub end: Time,
    /// How many times as many documents come in it as in the mean of all the time after the warm-up.
    pub ratio: f64,
}

/// The busiest hour of a scenario's runs.
pub fn busy_hour(scenario: &Scenario) -> BusyHour {
    let steps = step_times(scenario);
    let active = || scenario.traffic.iter().filter(|traffic| traffic.active);
    let until = |&at: &Time| {
        active().map(|traffic| traffic.expected_arrivals_until(scenario.load, at)).sum()
    };
    let come: Vec<f64> = steps.iter().map(until).collect();
    let (first, last) = busiest_hours(&come)[0];
    let (begin, end) = (steps[first], steps[last]);
    let measured = steps[steps.len() - 1].since(steps[0]);
    let share = end.since(begin).as_secs_f64() / measured.as_secs_f64();
    let all = come[come.len() - 1] - come[0];
    let ratio = if all > 0.0 { (come[last] - come[first]) / all / share } else { 1.0 };
    BusyHour { begin, end, ratio }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    fn of(traffic: &str) -> (u64, u64, f64) {
        let text = format!(
            "length = \"3 d\"\nwarm-up = \"30 min\"\nstart = \"Mon 06:00\"\n[lans.lan]\n[servers.s]\nlan = \"lan\"\n\
             [terminals.pc]\nlan = \"lan\"\nserver = \"s\"\n[facsimiles.fax]\n[documents.letter]\n\
             pages = [\"itu1\"]\n[[traffic]]\nfrom = \"pc\"\nto = \"fax\"\ndocuments = \"letter\"\n{traffic}\n"
        );
        let loaded = parse("office.toml", &text, &Overrides::default()).unwrap();
        let hour = busy_hour(&loaded.scenario);
        let minutes = |at: Time| at.as_nanos() / 60_000_000_000;
        (minutes(hour.begin), minutes(hour.end), (hour.ratio * 100.0).round() / 100.0)
    }

    #[test]
    fn it_is_the_first_of_those_with_most_documents() {
        assert_eq!(of("rate = \"20 /h\""), (30, 90, 1.0));
        let day = "every = \"day\"\nstages = [{ at = \"09:00\", rate = \"10 /h\" }, { at = \"10:15\", rate = \
                   \"30 /h\" }, { at = \"12:00\", rate = \"0 /h\" }]";
        // 65 a day; what comes in the warm-up is nothing.
        assert_eq!(of(day), (255, 315, (30.0 * 71.5 / 195.0 * 100.0_f64).round() / 100.0));
        assert_eq!(of("at = [\"10 min\", \"11 min\", \"5 h\", \"310 min\"]"), (255, 315, 71.5));
        assert_eq!(of("rate = \"20 /h\"\nat-most = 5"), (30, 90, 1.0));
    }
}
