//! Tests of the estimators for days and rushes, on generated arrivals with known properties.

use super::hours::HourlyCounts;
use super::rates::fit_stages;
use super::silences::ServerCalls;
use super::unusual::{UnusualPeriods, find_growth};
use super::variation::{FittedDays, fit_days};
use super::{HOUR, HOURS_PER_WEEK};
use crate::base::engine::RandomStreams;
use crate::base::units::{Date, Span};

/// The relative volume of Monday to Sunday.
const EVEN_WEEK: [f64; 7] = [1.0, 1.0, 1.0, 1.0, 1.0, 0.0, 0.0];
const UNEVEN_WEEK: [f64; 7] = [2.5, 1.0, 1.0, 1.0, 0.5, 0.1, 0.0];

/// Generates 25 arrivals an hour from 09:00 to 13:00, multiplied by `week` and by a daily factor
/// with the standard deviation `variation`. The factors are uniform, unlike those of a scenario.
/// They depend on `seed` alone, and the arrivals also on `name`.
fn arrivals(seed: u64, name: &str, weeks: u64, week: [f64; 7], variation: f64) -> Vec<Date> {
    let streams = RandomStreams::new(seed, 0);
    let mut days = streams.stream("days");
    let mut gaps = streams.stream(name);
    let mut dates = Vec::new();
    for day in 0..7 * weeks {
        let factor = 1.0 + variation * 12_f64.sqrt() * (days.unit_open() - 0.5);
        let rate = 25.0 * week[day as usize % 7] * factor;
        let mut hour = 9.0;
        loop {
            hour -= libm::log(gaps.unit_open()) / rate;
            if hour >= 13.0 {
                break;
            }
            dates.push(Date::MONDAY + HOUR * (24 * day) + Span::from_secs_f64(hour * 3_600.0));
        }
    }
    dates
}

fn counts(dates: &[Date], weeks: u64) -> HourlyCounts {
    let is_included = vec![true; (weeks * HOURS_PER_WEEK) as usize];
    HourlyCounts::new(dates.iter().copied(), Date::MONDAY, &is_included)
}

fn fit(sent: &[Date], received: &[Date], weeks: u64) -> [FittedDays; 2] {
    let total = counts(&[sent, received].concat(), weeks);
    fit_days(&total, &[counts(sent, weeks), counts(received, weeks)])
}

/// Returns the root mean square of the variations that `fit_for_seed` gives for 40 seeds.
fn typical_variations(fit_for_seed: impl Fn(u64) -> [FittedDays; 2]) -> [f64; 2] {
    let fits: Vec<_> = (0..40).map(fit_for_seed).collect();
    [0, 1].map(|direction| {
        let squares = fits.iter().map(|it| it[direction].variation * it[direction].variation);
        (squares.sum::<f64>() / 40.0).sqrt()
    })
}

#[test]
fn known_variation_is_recovered_net_of_chance_and_weekdays() {
    for (week, weeks) in [(EVEN_WEEK, 1), (EVEN_WEEK, 4), (UNEVEN_WEEK, 4)] {
        for variation in [0.25, 0.5] {
            let [found, _] = typical_variations(|seed| {
                fit(&arrivals(seed, "sent", weeks, week, variation), &[], weeks)
            });
            assert!((found / variation - 1.0).abs() < 0.15, "{week:?} {weeks} {variation} {found}");
        }
    }
}

#[test]
fn poisson_traffic_has_no_variation() {
    for (week, weeks) in [(EVEN_WEEK, 1), (UNEVEN_WEEK, 4)] {
        let is_found = |seed: &u64| {
            fit(&arrivals(*seed, "sent", weeks, week, 0.0), &[], weeks) != [FittedDays::ALIKE; 2]
        };
        // The test has a level of 1 %, so more than 6 of 200 have a probability of 0.4 %.
        let found = (0..200).filter(is_found).count();
        assert!(found <= 6, "{week:?}: {found}");
    }
}

#[test]
fn directions_get_the_variation_that_reproduces_their_total() {
    let sent = |seed| arrivals(seed, "sent", 4, EVEN_WEEK, 0.4);
    let received = |seed, variation| arrivals(seed, "received", 4, EVEN_WEEK, variation);
    let assert_near = |found: [f64; 2], expected: [f64; 2]| {
        assert!((0..2).all(|it| (found[it] - expected[it]).abs() < 0.06), "{found:?} {expected:?}");
    };
    assert_near(typical_variations(|it| fit(&sent(it), &received(it, 0.4), 4)), [0.4, 0.4]);
    assert_near(typical_variations(|it| fit(&sent(it), &received(it, 0.0), 4)), [0.4, 0.0]);
    // The mean of two independent factors varies less than either, by the square root of 2.
    let independent = typical_variations(|it| fit(&sent(it), &received(it + 100, 0.4), 4));
    assert_near(independent, [0.4 / 2_f64.sqrt(); 2]);
}

#[test]
fn busy_days_do_not_become_busy_weekdays_but_real_ones_stay() {
    // Returns the fitted volume of each weekday, and the mean weekly volume of the log.
    let volumes = |seed, week| {
        let dates = arrivals(seed, "sent", 4, week, 0.3);
        let [days, _] = fit(&dates, &[], 4);
        let stages = fit_stages(&counts(&dates, 4), days.weekday_excess);
        let rate = |hour: u64| stages.iter().rfind(|it| it.start_hour <= hour).unwrap().rate();
        let by_day = [0, 1, 2, 3, 4, 5, 6].map(|day| (0..24).map(|it| rate(24 * day + it)).sum());
        (by_day, dates.len() as f64 / 4.0)
    };
    let mut even_weeks = 0;
    for seed in 0..20 {
        let (by_day, weekly): ([f64; 7], _) = volumes(seed, EVEN_WEEK);
        assert!((by_day.iter().sum::<f64>() / weekly - 1.0).abs() < 0.005, "{by_day:?} {weekly}");
        even_weeks +=
            u32::from(by_day[..5].iter().all(|it| (it * 5.0 / weekly - 1.0).abs() < 0.02));
        let (by_day, _) = volumes(seed, UNEVEN_WEEK);
        assert!(by_day[0] > 2.0 * by_day[4], "{by_day:?}");
    }
    assert!(even_weeks >= 16, "{even_weeks}");
}

/// Returns 200 arrivals in each of `hours`, which are counted from the start of the log.
fn rushes(hours: &[u64]) -> Vec<Date> {
    hours.iter().flat_map(|hour| [Date::MONDAY + HOUR * *hour; 200]).collect()
}

#[test]
fn ordinary_busy_and_slow_days_are_rarely_unusual() {
    for week in [EVEN_WEEK, UNEVEN_WEEK] {
        let has_unusual_period = |seed: &u64| {
            let counts = counts(&arrivals(*seed, "sent", 4, week, 0.3), 4);
            UnusualPeriods::find(&counts) != UnusualPeriods::default()
        };
        let logs = (0..50).filter(has_unusual_period).count();
        assert!(logs <= 2, "{week:?}: {logs}");
    }
}

#[test]
fn only_rushes_that_do_not_recur_are_left_out() {
    for seed in 0..20 {
        let usual = arrivals(seed, "sent", 4, EVEN_WEEK, 0.2);
        let find = |hours: &[u64]| {
            UnusualPeriods::find(&counts(&[rushes(hours), usual.clone()].concat(), 4))
        };
        // 10:00 on the second Wednesday. A neighbouring hour may be a record, too.
        let left_out: Vec<_> = find(&[226]).left_out().collect();
        assert!(left_out.contains(&226) && left_out.len() <= 4, "{left_out:?}");
        assert_eq!(find(&[58, 226, 394, 562]), UnusualPeriods::default(), "every Wednesday");
        // Four evenings, each at another time.
        let frequent = find(&[18, 211, 404, 597]);
        assert_eq!((frequent.left_out().count(), frequent.frequent_rushes.len()), (0, 4));
    }
}

#[test]
fn holidays_are_left_out() {
    let without = |days: std::ops::Range<u64>| {
        let closed = Date::MONDAY + HOUR * (24 * days.start)..Date::MONDAY + HOUR * (24 * days.end);
        let mut dates = arrivals(1, "sent", 4, EVEN_WEEK, 0.1);
        dates.retain(|date| !closed.contains(date));
        UnusualPeriods::find(&counts(&dates, 4)).left_out().collect::<Vec<_>>()
    };
    assert!(without(7..8).into_iter().eq(168..192));
    assert!(without(0..0).is_empty());
}

#[test]
fn lasting_drop_stays_in_the_model_and_is_named() {
    let mut dates = arrivals(1, "sent", 2, EVEN_WEEK, 0.1);
    let slow = arrivals(2, "sent", 2, EVEN_WEEK.map(|it| it / 8.0), 0.1);
    dates.extend(slow.iter().map(|date| *date + HOUR * (2 * HOURS_PER_WEEK)));
    let periods = UnusualPeriods::find(&counts(&dates, 4));
    assert_eq!((periods.left_out().count(), periods.frequent_quiet_days.len()), (0, 10));
}

#[test]
fn gap_or_stray_date_changes_neither_volume_nor_variation() {
    for seed in 0..20 {
        let gap_weeks = 1 + seed % 6;
        let weeks_before = seed % 3;
        let later = arrivals(seed, "later", 3, EVEN_WEEK, 0.0);
        let shift = HOUR * ((weeks_before + gap_weeks) * HOURS_PER_WEEK);
        let mut dates = arrivals(seed, "earlier", weeks_before, EVEN_WEEK, 0.0);
        // Without earlier weeks, this is a stray date.
        dates.push(Date::MONDAY + HOUR * 10);
        dates.extend(later.iter().map(|date| *date + shift));
        let all = counts(&dates, weeks_before + gap_weeks + 3);
        let left_out: Vec<_> = UnusualPeriods::find(&all).left_out().collect();
        let kept = all.filter(|hour| !left_out.contains(&hour));
        let business_days =
            kept.days().filter(|day| kept.is_whole_day(day) && day.start % 168 < 120);
        assert_eq!(business_days.count() as u64, 5 * (weeks_before + 3), "seed {seed}");
        assert!(fit_days(&kept, &[kept.clone(), kept.filter(|_| false)])[0].variation < 0.1);
    }
}

#[test]
fn growth_is_found_but_days_that_merely_differ_are_none() {
    let has_growth = |seed: &u64, growth: f64| {
        let week = |index: u64| {
            let volume = EVEN_WEEK.map(|it| it * (1.0 + growth * index as f64));
            let dates = arrivals(100 * seed + index, "sent", 1, volume, 0.2);
            dates.into_iter().map(move |date| date + HOUR * (index * HOURS_PER_WEEK))
        };
        find_growth(&counts(&(0..8).flat_map(week).collect::<Vec<_>>(), 8)).is_some()
    };
    assert_eq!((0..40).filter(|seed| has_growth(seed, 0.0)).count(), 0);
    assert!((0..40).filter(|seed| has_growth(seed, 0.3)).count() >= 38);
}

#[test]
fn silence_is_found_but_nights_holidays_and_slow_days_are_none() {
    let silences = |dates: &[Date], omitted_hours: std::ops::Range<u64>| {
        let omitted =
            Date::MONDAY + HOUR * omitted_hours.start..Date::MONDAY + HOUR * omitted_hours.end;
        let dates = dates.iter().filter(|date| !omitted.contains(date));
        ServerCalls(dates.map(|date| *date..*date + Span::from_secs(60)).collect()).silences()
    };
    let mut found = 0;
    for seed in 0..40 {
        let varied = arrivals(seed, "sent", 3, UNEVEN_WEEK, 0.5);
        assert_eq!(silences(&varied, 0..0), [], "seed {seed}");
        let even = arrivals(seed, "sent", 3, EVEN_WEEK, 0.0);
        assert_eq!(silences(&even, 48..72), [], "seed {seed}");
        // From 10:00 to 12:00 on the first Wednesday.
        let middle = Date::MONDAY + HOUR * 59;
        found += u32::from(matches!(&silences(&even, 58..60)[..], [it] if it.contains(&middle)));
    }
    assert!(found >= 36, "{found}");
}
