//! Whether a site has enough lines or channels, as plain values: what was asked, what was found, and how sure that is.
//! Nothing here knows how runs are made.

use super::causes::Cause;
use super::findings::Component;
use super::sizing::Met;
use super::window::Window;
use crate::statistics::interval::MeanEstimate;
use crate::units::{Span, Time};

/// What is different in a situation.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Kind {
    /// Nothing.
    Usual,
    /// So many times as many faxes come.
    Busier(f64),
    Down(Outage),
    /// These values of the file.
    Changed(Vec<String>),
}

impl Kind {
    pub(crate) const fn outage(&self) -> Option<&Outage> {
        if let Self::Down(outage) = self { Some(outage) } else { None }
    }
}

/// An outage that is asked about.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Outage {
    pub(crate) part: Down,
    pub(crate) at: Time,
    /// `None` if the part is never repaired.
    pub(crate) lasts: Option<Span>,
    /// As much of it as the run measures.
    pub(crate) window: Window,
}

/// What is down.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Down {
    /// Each of the servers in turn.
    Server,
    /// Each of the trunks in turn.
    Provider,
    /// This part, whose fault the scenario has already.
    Given(Component),
}

/// What came of a question.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Answer {
    /// What is asked about: "lines" or "channels".
    pub(crate) noun: &'static str,
    /// How many servers have the same number each; 1 if all share them.
    pub(crate) servers: u32,
    /// How many lines or channels there are.
    pub(crate) have: u32,
    pub(crate) situations: Vec<Found>,
    /// When the most faxes are expected; several times of day if these are equally busy, none if the rate is always the same.
    pub(crate) busiest: Vec<(Time, Time)>,
    /// Whether faxes come at the same rate all the time, so that any hour is like another.
    pub(crate) evenly: bool,
    /// How long after a Monday's midnight a run begins.
    pub(crate) start: Span,
    /// How many days are measured; less than one of shorter runs.
    pub(crate) days: f64,
    /// When a run ends.
    pub(crate) end: Time,
    /// When the day begins whose hours are shown.
    pub(crate) day: Time,
    /// What a formula says of the first target that has one.
    pub(crate) formula: Option<Formula>,
    /// The share of calls that hear busy, where a target is about faxes that are blocked and callers dial again; with the
    /// measure that aims at it.
    pub(crate) hear_busy: Option<(String, f64)>,
    /// Which number is the cheapest, where prices are given.
    pub(crate) costs: Option<Costs>,
}

/// What was found of a situation.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Found {
    pub(crate) kind: Kind,
    /// With the number of lines or channels that the file has.
    pub(crate) present: Assessment,
    /// The number with which all targets are met.
    pub(crate) needed: Needed,
    /// The index of the target that allows no smaller number.
    pub(crate) binds: usize,
    /// The measure of that target, by the number of lines or channels.
    pub(crate) curve: Vec<(u32, f64)>,
    /// What else has to change, if no number is enough.
    pub(crate) remedy: Option<Remedy>,
    /// How far the inputs can change before the verdict does.
    pub(crate) headroom: Vec<Headroom>,
    /// The expected number of faxes in a run.
    pub(crate) faxes: f64,
}

/// The findings of one configuration in one situation. All figures but the targets are of the worst case.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Assessment {
    /// The worst verdict of all targets.
    pub(crate) met: Met,
    pub(crate) targets: Vec<Held>,
    /// The part that is down in the worst case.
    pub(crate) failed: Option<Component>,
    /// The busy hours within an outage in which targets were judged, too.
    pub(crate) busy_hours: Vec<Window>,
    pub(crate) blind_spots: Vec<BlindSpot>,
    /// Means over the runs.
    pub(crate) counts: Counts,
    /// The kind of wait that most sent faxes have, unless hardly any waits.
    pub(crate) main_wait: Option<Count>,
    /// Lines or channels in use in each hour: the mean, and the most at once. Both are means over the runs.
    pub(crate) in_use: Vec<[f64; 2]>,
    /// How many runs were made.
    pub(crate) runs: u32,
}

impl Assessment {
    /// Whether nothing is offered that a target is about.
    pub(crate) fn is_vacuous(&self) -> bool {
        self.targets.iter().all(|held| !held.applies)
    }

    /// The highest hourly mean of the lines or channels in use, and the most at once.
    pub(crate) fn peak_use(&self) -> [f64; 2] {
        [0, 1].map(|which| self.in_use.iter().map(|hour| hour[which]).fold(0.0, f64::max))
    }
}

/// Harm that none of the user's targets counts.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct BlindSpot {
    /// A metric that would.
    pub(crate) metric: &'static str,
    /// The share of calls that are not answered, or of sent faxes that do not arrive in time.
    pub(crate) share: f64,
    pub(crate) window: Option<Window>,
    pub(crate) failed: Option<Component>,
}

/// What keeps a target from being met.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Limit {
    /// Nothing can take the place of this part, the only one that fails.
    SinglePoint(Component),
    /// The same, where other parts fail as well.
    Outage(Component),
    /// A peer works, but `failover` is off.
    NoFailover,
    /// The lines of this server, or of several.
    Lines(Option<String>),
    /// The channels of this trunk, or of several.
    Channels(Option<String>),
    /// The disk of this server.
    Disk(String),
    /// No peer keeps the second copy.
    SecondCopy,
    /// Faxes are lost with the only server that has them.
    SingleCopy,
    /// A delay that is no matter of capacity.
    Delay(Cause),
}

/// What has to change where more lines or channels do not help.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Remedy {
    pub(crate) limit: Limit,
    /// What runs with the limit lifted say: how many there are and how many are needed, of the resource that is the limit, or
    /// with `failover` of the one that was asked about.
    pub(crate) sized: Option<(u32, Needed)>,
    /// The obstacle that remains in those runs.
    pub(crate) next: Option<Limit>,
}

/// What has to hold of a measure.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Target {
    pub(crate) measure: String,
    pub(crate) unit: &'static str,
    /// Whether it is to be less than the limit, and not more.
    pub(crate) wants_less: bool,
    pub(crate) limit: f64,
    /// The comparison and the limit as they were written.
    pub(crate) text: String,
}

/// A target, and what came of it in the case and the window in which it fares worst.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Held {
    pub(crate) target: Target,
    /// Whether any traffic that it is about is offered.
    pub(crate) applies: bool,
    pub(crate) mean: Option<MeanEstimate>,
    pub(crate) met: Met,
    /// Only a mean within this distance of the limit is undecided.
    pub(crate) margin: Option<f64>,
    /// The metric that was measured: in a window it is that of all hours.
    pub(crate) metric: String,
    pub(crate) window: Option<Window>,
    pub(crate) failed: Option<Component>,
}

/// How many are needed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Needed {
    /// The least that is known to be enough; `None` if the most that was tried is not.
    pub(crate) least: Option<u32>,
    /// Fewer that may be enough, too.
    pub(crate) perhaps: Vec<u32>,
    /// The most that is known to be too few.
    pub(crate) misses: Option<u32>,
    /// The most that was tried.
    pub(crate) most: u32,
}

impl Needed {
    /// The fewest that may be enough, and the fewest that are known to be.
    pub(crate) fn range(&self) -> Option<[u32; 2]> {
        let least = self.least?;
        Some([self.perhaps.first().copied().unwrap_or(least), least])
    }

    /// Whether even the most that was tried is known to be too few.
    pub(crate) fn is_out_of_reach(&self) -> bool {
        self.misses == Some(self.most)
    }
}

/// What lines or channels cost, and the faxes that are lost where there are too few.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Prices {
    /// Of a line or channel, for so much of the time that runs show.
    pub(crate) line: f64,
    pub(crate) time: Span,
    /// Of a fax that never arrives.
    pub(crate) fax: f64,
}

/// Which number costs least.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Costs {
    pub(crate) prices: Prices,
    /// The cheapest; none where more than the most that was tried would be cheaper.
    pub(crate) cheapest: Option<u32>,
    /// Fewer that may be as cheap.
    pub(crate) perhaps: Vec<u32>,
    /// What some numbers cost in that time, these among them.
    pub(crate) of: Vec<Cost>,
    /// Whether callers who hear busy dial again, so that few of them are lost.
    pub(crate) dial_again: bool,
}

/// What a number costs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Cost {
    pub(crate) number: u32,
    pub(crate) lines: f64,
    /// Faxes that are lost.
    pub(crate) faxes: f64,
    /// What these cost.
    pub(crate) lost: f64,
}

/// How far an input can change before the verdict does, as factors of its present value.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Headroom {
    pub(crate) what: Assumed,
    /// What the scenario says.
    pub(crate) is: f64,
    /// The highest factor with which the targets are known to be met.
    pub(crate) met_at: f64,
    /// The lowest with which they are known to be missed, if there is one.
    pub(crate) missed_at: Option<f64>,
}

/// What is assumed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Assumed {
    /// Faxes a day, or in an hour of a shorter run.
    Faxes,
    /// Pages of a fax.
    Pages,
    /// Seconds of a call.
    CallTime,
}

/// What a formula says.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Formula {
    pub(crate) name: &'static str,
    /// Calls in the busiest hour, or of a mailing.
    pub(crate) calls: f64,
    /// Seconds that each takes.
    pub(crate) seconds: f64,
    /// For a mailing, in what time all of it has to be there.
    pub(crate) within: Option<Span>,
    /// How many lines or channels that takes; for each server, if several have the same number.
    pub(crate) asks_for: u32,
    /// Among how many separate groups of lines the calls are divided.
    pub(crate) groups: usize,
    /// What the scenario has and the formula has not.
    pub(crate) leaves_out: Vec<&'static str>,
}

impl Formula {
    /// The traffic in the busiest hour.
    pub(crate) fn erlang(&self) -> f64 {
        self.calls * self.seconds / 3_600.0
    }
}

/// What is counted in a run. In an outage, faxes count if they are offered while it lasts, or if it harms them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Count {
    /// Faxes whose callers gave up.
    GaveUp,
    /// Those of them whose call the failure cut off.
    CutOff,
    /// Faxes to be sent that were rejected or given up.
    SendFailed,
    /// Those of them whose time was over.
    Expired,
    /// Those of them that are larger than a disk.
    TooLarge,
    /// Received faxes that stay unread on a server that is not repaired.
    Unread,
    /// Other faxes that are lost.
    Lost,
    /// Deliveries beyond the first.
    Duplicates,
    /// Faxes that an outage delayed, and that did not fail.
    Delayed,
    /// Faxes that were offered to be sent. The `HeldBy` counts are of these.
    Sent,
    /// They waited for a busy number, or for a retry.
    HeldByNumber,
    /// They waited for an idle line or channel.
    HeldByLines,
    /// They waited because of an outage.
    HeldByOutage,
    /// They waited for image processing or disk space.
    HeldByServer,
    /// Of the whole run: faxes that never arrived, or waited for a line or channel at its end.
    Undelivered,
    /// Of the whole run: calls from facsimiles.
    IncomingCalls,
    /// Those of them that did not get through.
    Unanswered,
    /// Of the whole run: calls in which a whole fax got through.
    Calls,
    /// The seconds that these took.
    CallSeconds,
}

impl Count {
    /// The kinds of waits.
    pub(crate) const WAITS: [Self; 4] =
        [Self::HeldByNumber, Self::HeldByLines, Self::HeldByOutage, Self::HeldByServer];
}

/// A value for each [`Count`].
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Counts([f64; Count::CallSeconds as usize + 1]);

impl Counts {
    pub(crate) const fn of(&self, what: Count) -> f64 {
        self.0[what as usize]
    }

    pub(crate) fn add(&mut self, what: Count, amount: f64) {
        self.0[what as usize] += amount;
    }

    /// The means of several runs.
    pub(crate) fn mean(all: &[Self]) -> Self {
        Self(std::array::from_fn(|what| {
            all.iter().map(|it| it.0[what]).sum::<f64>() / all.len() as f64
        }))
    }

    /// The mean length of a call, in seconds.
    pub(crate) fn call_time(&self) -> f64 {
        self.of(Count::CallSeconds) / self.of(Count::Calls)
    }
}
