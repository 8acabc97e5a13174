//! What a log says of its site in a few numbers, the same of a real log and of a run of its model.

use super::{HOUR, SiteLog};
use crate::call_logs::CallOutcome;
use crate::scenario::traffic::Direction;
use crate::units::{Date, Span};

/// Delivered in time is what is delivered so long after it was submitted, or first called for.
const IN_TIME: Span = Span::from_secs(300);

/// A site in numbers. What is of faxes sent is no number where none was.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Measures {
    /// Faxes that were sent, or tried to be.
    pub(crate) sent: f64,
    /// Faxes that came in.
    pub(crate) received: f64,
    /// Pages that got through.
    pub(crate) pages: f64,
    /// Minutes of all calls.
    pub(crate) line_minutes: f64,
    /// Faxes of the hour that had most.
    pub(crate) busiest_hour: f64,
    /// Calls to facsimiles that found them busy, as a share of all.
    pub(crate) busy: f64,
    /// Faxes sent that were delivered within 5 min, as a share of all.
    pub(crate) in_time: f64,
    /// Seconds within which half of those that were delivered were, and 95 %.
    pub(crate) delivery: [f64; 2],
    /// The most calls at once.
    pub(crate) at_once: f64,
    /// Minutes in which all lines were busy.
    pub(crate) all_busy: f64,
}

impl SiteLog {
    /// Its numbers.
    pub(crate) fn measures(&self) -> Measures {
        let calls = &self.log.calls;
        let pages: u64 = calls.iter().map(|it| u64::from(it.pages)).sum();
        let time: f64 = calls.iter().filter_map(|it| it.duration).map(Span::as_secs_f64).sum();

        let mut by_hour = vec![0_u32; self.hours as usize + 1];
        for fax in &self.faxes {
            let hour = self.arrival(fax).since(self.begin).as_nanos() / HOUR.as_nanos();
            by_hour[hour.min(self.hours) as usize] += 1;
        }

        let (mut dials, mut busy) = (0, 0);
        for call in self.dials() {
            dials += 1;
            busy += u32::from(call.outcome == CallOutcome::Busy);
        }
        let sent = self.faxes(Direction::Outgoing).count();
        let begun = self.begun();
        let mut times: Vec<_> = self
            .faxes(Direction::Outgoing)
            .filter_map(|fax| {
                let over = begun[fax.last_call()] + self.success(fax)?.duration?;
                let arrival = self.first(fax).submitted.unwrap_or(begun[fax.first_call()]);
                Some(over.since(arrival).as_secs_f64())
            })
            .collect();
        times.sort_unstable_by(f64::total_cmp);
        let within = |share: f64| {
            let rank = (share * times.len() as f64).ceil() as usize;
            times.get(rank.max(1) - 1).copied().unwrap_or(f64::NAN)
        };
        let in_time = times.partition_point(|time| *time <= IN_TIME.as_secs_f64());
        let (at_once, all_busy) = self.at_once(&begun);
        Measures {
            sent: sent as f64,
            received: (self.faxes.len() - sent) as f64,
            pages: pages as f64,
            line_minutes: time / 60.0,
            busiest_hour: f64::from(by_hour.iter().max().copied().unwrap_or(0)),
            busy: f64::from(busy) / f64::from(dials),
            in_time: in_time as f64 / sent as f64,
            delivery: [within(0.5), within(0.95)],
            at_once,
            all_busy,
        }
    }

    /// When its calls began: in the middle of the time in which they can have, where records know minutes alone.
    fn begun(&self) -> Vec<Date> {
        let middle = |(earliest, latest): (Span, Span)| {
            Span::from_nanos(u64::midpoint(earliest.as_nanos(), latest.as_nanos()))
        };
        let calls = self.log.calls.iter().zip(self.log.start_windows());
        calls.map(|(call, window)| call.start + middle(window)).collect()
    }

    /// The most calls at once, and for how many minutes all lines were busy.
    fn at_once(&self, begun: &[Date]) -> (f64, f64) {
        let mut changes = Vec::with_capacity(2 * self.log.calls.len());
        for (call, &begin) in self.log.calls.iter().zip(begun) {
            let time = call.duration.or(self.usual_time(call)).unwrap_or_default();
            if time > Span::ZERO {
                changes.extend([(begin, 1), (begin + time, -1)]);
            }
        }
        // What ends goes before what begins then.
        changes.sort_unstable();
        let (mut now, mut most, mut all) = (0, 0, Span::ZERO);
        for (number, (date, change)) in changes.iter().enumerate() {
            now += change;
            most = most.max(now);
            if now >= self.all_lines as i32
                && let Some((next, _)) = changes.get(number + 1)
            {
                all += next.since(*date);
            }
        }
        (f64::from(most), all.as_secs_f64() / 60.0)
    }
}

impl Measures {
    /// All faxes.
    pub(crate) fn faxes(&self) -> f64 {
        self.sent + self.received
    }
}
