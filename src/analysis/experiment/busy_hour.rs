//! Finds the busy hour of a scenario from its expected arrivals, without simulating or drawing
//! random numbers.

use crate::base::units::Time;
use crate::scenario::Scenario;
use crate::scenario::traffic_load::profile::LoadProfile;

/// The hour with the most expected arrivals after the warm-up.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub(crate) struct BusyHour {
    /// The start of the hour. If several hours are equally busy, this is the earliest.
    pub begin: Time,
    /// The end of the hour, or the end of the run if that is earlier.
    pub end: Time,
    /// The arrival rate in this hour, divided by the mean rate after the warm-up.
    pub ratio: f64,
}

/// Returns the busy hour of `scenario`.
pub(crate) fn busy_hour(scenario: &Scenario) -> BusyHour {
    let profile = LoadProfile::of_arrivals(scenario);
    let (hour, _) = profile.hour_with_most_faxes();
    BusyHour { begin: hour.from, end: hour.until, ratio: profile.fax_peak_ratio() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    /// Returns the start and end of the busy hour in minutes since the start of the run, and its
    /// ratio rounded to two decimals. The run starts at 06:00 and lasts three days, including a
    /// warm-up of 30 minutes. `traffic` is TOML that defines the arrivals.
    fn busy_hour_of(traffic: &str) -> (u64, u64, f64) {
        let text = format!(
            "length = \"3 d\"\nwarm-up = \"30 min\"\nstart = \"Mon 06:00\"\n[lans.lan]\n[servers.s]\nlan = \"lan\"\n\
             [clients.pc]\nlan = \"lan\"\nserver = \"s\"\n[facsimiles.fax]\n[documents.letter]\n\
             pages = [\"itu1\"]\n[[traffic]]\nfrom = \"pc\"\nto = \"fax\"\ndocuments = \"letter\"\n{traffic}\n"
        );
        let loaded = parse("office.toml", &text, &Overrides::default()).unwrap();
        let hour = busy_hour(&loaded.scenario);
        let minutes = |at: Time| at.as_nanos() / 60_000_000_000;
        (minutes(hour.begin), minutes(hour.end), (hour.ratio * 100.0).round() / 100.0)
    }

    #[test]
    fn busy_hour_is_earliest_hour_with_most_arrivals() {
        assert_eq!(busy_hour_of("rate = \"20 /h\""), (30, 90, 1.0));
        let daily_profile = "every = \"day\"\nstages = [{ at = \"09:00\", rate = \"10 /h\" }, { at = \"10:15\", rate = \
                   \"30 /h\" }, { at = \"12:00\", rate = \"0 /h\" }]";
        // There are 65 arrivals a day and none in the warm-up, so 195 in the 71.5 measured hours.
        // The busy hour has 30.
        assert_eq!(
            busy_hour_of(daily_profile),
            (255, 315, (30.0 * 71.5 / 195.0 * 100.0_f64).round() / 100.0)
        );
        assert_eq!(
            busy_hour_of("at = [\"10 min\", \"11 min\", \"5 h\", \"310 min\"]"),
            (255, 315, 71.5)
        );
        assert_eq!(busy_hour_of("rate = \"20 /h\"\nat-most = 5"), (30, 90, 1.0));
    }
}
