//! The answer to any request of `faxsim plan`. Its text, page, JSON and exit code all derive from it.

use super::batch_advice::BatchAdvice;
use super::capacity::{
    Assessment, BlindSpot, CostAnalysis, FormulaEstimate, Headroom, SizedTrunk, TargetResult,
};
use super::design::{Design, EquipmentPrices};
use crate::base::units::{Span, Time};
use crate::record::causes::Cause;
use crate::record::findings::Component;
use crate::record::sizing::TargetVerdict;
use crate::scenario::equipment::{Equipment, PartSize};

/// The result of [`Analysis::plan`](crate::analysis::Analysis::plan).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Plan {
    pub(crate) site: SiteFacts,
    /// The keys of `--choose`.
    pub(crate) chosen: Vec<String>,
    /// Set if one number of lines or channels is sized.
    pub(crate) resource: Option<ResourceFacts>,
    pub(crate) listing: Listing,
    pub(crate) rows: Vec<Row>,
    /// The sizes that were tried without any other change.
    pub(crate) sizes: Sizes,
    /// A design that meets the targets with settings or wiring, and with fewer purchases than `sizes`.
    pub(crate) with_free_changes: Option<Design>,
    /// The design of each row's `after`. It is the advice, or else the largest of the chosen values.
    pub(crate) design: Option<ShownDesign>,
    /// If no design meets all targets, the least sizes that meet those which some size does.
    pub(crate) for_other_targets: Option<Choice>,
    pub(crate) prices: Option<EquipmentPrices>,
    pub(crate) formula: Option<FormulaEstimate>,
    pub(crate) costs: Option<CostAnalysis>,
    pub(crate) batch_advice: Option<BatchAdvice>,
    /// Whether the search for ways to need less reached its budget.
    pub(crate) is_cut_short: bool,
    /// Reasons to doubt the scenario, as sentences.
    pub(crate) caveats: Vec<String>,
    /// The targets that the file must state for `faxsim test` to guard the answer. Empty if it states them.
    pub(crate) unstated_targets: Vec<String>,
    /// Set if the analysis was cancelled when only details were left. The text says how far it got.
    pub(crate) cancellation: Option<String>,
}

impl Plan {
    /// Returns the rows in which the targets must hold, and that have traffic for them.
    pub(crate) fn required_rows(&self) -> impl Iterator<Item = &Row> {
        self.rows.iter().filter(|row| row.is_required())
    }

    /// Returns the verdict on the site as it is, unless it lacks a part that a situation names.
    pub(crate) fn present_verdict(&self) -> Option<TargetVerdict> {
        let verdicts = self.required_rows().map(|row| Some(row.now.as_ref()?.verdict));
        TargetVerdict::worst(verdicts.collect::<Option<Vec<_>>>()?)
    }

    /// Returns whether the plan has found a way to meet all targets.
    pub(crate) fn verdict(&self) -> TargetVerdict {
        let after = self.required_rows().filter_map(|row| row.after.as_ref());
        match TargetVerdict::worst(after.map(|assessment| assessment.verdict)) {
            Some(verdict) => verdict,
            None if self.present_verdict() == Some(TargetVerdict::Yes) => TargetVerdict::Yes,
            None => self.sizes.largest.as_ref().map_or(TargetVerdict::No, |choice| choice.verdict),
        }
    }

    /// Returns the design to build, if the site should change.
    pub(crate) fn advice(&self) -> Option<&ShownDesign> {
        if self.verdict() == TargetVerdict::Yes { self.design.as_ref() } else { None }
    }

    pub(crate) fn row(&self, condition: Condition) -> Option<&Row> {
        self.rows.iter().find(|row| row.condition == condition)
    }
}

/// The facts about a scenario that a report needs.
#[derive(Clone, Debug)]
pub(crate) struct SiteFacts {
    pub(crate) title: String,
    pub(crate) policy: &'static str,
    pub(crate) equipment: Equipment,
    pub(crate) parts: Vec<PartSize>,
    /// The start of a run, as an offset from Monday 00:00.
    pub(crate) start: Span,
    /// The end of a run.
    pub(crate) end: Time,
    /// The length of the measured part of a run, in days. It may be less than 1.
    pub(crate) days: f64,
    pub(crate) expected_faxes: f64,
    pub(crate) has_constant_rate: bool,
    /// Whether the file has faults, drains or disturbances.
    pub(crate) has_incidents: bool,
    /// The start of the day for which hourly figures are shown.
    pub(crate) shown_day_start: Time,
    /// The `--set` options that remove the faults of the file.
    pub(crate) without_faults: Vec<String>,
}

/// The lines or channels that are sized.
#[derive(Clone, Debug)]
pub(crate) struct ResourceFacts {
    /// "lines" or "channels".
    pub(crate) noun: &'static str,
    /// If sizes are stated per server, the number of servers. 1 if they are stated in total.
    pub(crate) servers: u32,
    /// If one of several servers or trunks is sized, its name.
    pub(crate) part: Option<String>,
    /// If there are several trunks, those being sized. A size is then that of the smallest.
    pub(crate) trunks: Vec<SizedTrunk>,
    /// The size in the scenario file.
    pub(crate) current: u32,
    /// The lines or channels of all sized parts in the file.
    pub(crate) total: u32,
    /// Whether `current` is the sum of servers that differ, so that no row has a needed size.
    pub(crate) has_unequal_servers: bool,
}

/// The field of the JSON that has the sizes. The options of the command decide it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Listing {
    Situations,
    Search,
    Designs,
}

/// The subject of a row. An outage without a time is one condition, although it is tried at several.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Condition {
    /// The scenario without its faults, drains and disturbances, if it has any.
    WithoutFaults,
    AsWritten,
    /// Only for information: nobody has asked for the targets to hold on a busy day.
    BusyDay,
    /// The `--also` with this index.
    Also(usize),
}

#[derive(Clone, Debug)]
pub(crate) struct Row {
    pub(crate) condition: Condition,
    /// The results of the site as it is, at its worst time. `None` if it lacks a part that the situation names.
    pub(crate) now: Option<Assessment>,
    /// The results of [`Plan::design`].
    pub(crate) after: Option<Assessment>,
    /// The least value of the only sized key, without any other change.
    pub(crate) needed: Option<Needed>,
    /// The causes of a miss that the sized keys cannot prevent, the main one first.
    pub(crate) bottlenecks: Vec<Bottleneck>,
    /// For each target, pairs of a size and the value of its metric in the design that the plan shows.
    pub(crate) curves: Vec<Vec<(u32, f64)>>,
    /// How far the inputs of the present site can change before its verdict does.
    pub(crate) headroom: Vec<Headroom>,
}

impl Row {
    pub(crate) const fn new(condition: Condition) -> Self {
        Self {
            condition,
            now: None,
            after: None,
            needed: None,
            bottlenecks: Vec::new(),
            curves: Vec::new(),
            headroom: Vec::new(),
        }
    }

    /// Returns the results of the design that the plan shows, or else of the site as it is.
    pub(crate) fn latest(&self) -> Option<&Assessment> {
        self.after.as_ref().or(self.now.as_ref())
    }

    /// Returns the results of the site as it is, and then those of the design.
    pub(crate) fn assessments(&self) -> impl Iterator<Item = &Assessment> {
        self.now.iter().chain(&self.after)
    }

    pub(crate) fn has_traffic(&self) -> bool {
        !self.latest().is_some_and(Assessment::is_vacuous)
    }

    pub(crate) fn is_required(&self) -> bool {
        self.condition != Condition::BusyDay && self.has_traffic()
    }
}

/// The outcome of a search along one key. Values are given as the user wrote them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Needed {
    /// The first value that is known to be enough.
    pub(crate) enough: Option<String>,
    /// The values before it that may be enough too.
    pub(crate) undecided: Vec<String>,
    /// The last value that is known to miss a target.
    pub(crate) too_small: Option<String>,
    /// The index of the target that it misses.
    pub(crate) limiting_target: Option<usize>,
}

impl Needed {
    /// Returns the first value that may be enough, and the first that is.
    pub(crate) fn range(&self) -> Option<[&str; 2]> {
        let enough = self.enough.as_ref()?;
        Some([self.undecided.first().unwrap_or(enough), enough])
    }

    /// Returns whether no value that was left out of the search could be enough before those of [`Self::range`].
    pub(crate) fn is_minimum(&self) -> bool {
        let Some([first, _]) = self.range() else { return false };
        let before = self.too_small.as_deref().unwrap_or("0");
        match (before.parse::<i64>(), first.parse::<i64>()) {
            (Ok(before), Ok(first)) => first == before + 1,
            // Quantities and fractions have values in between. Names do not.
            _ => !first.contains(|letter: char| letter.is_ascii_digit()),
        }
    }
}

/// The result of a search for sizes in all rows together.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sizes {
    /// The minimal choices that meet the targets. With prices, only the cheapest few, by cost.
    pub(crate) enough: Vec<Choice>,
    /// The choices that could be neither confirmed nor ruled out. With prices, only the cheaper ones.
    pub(crate) undecided: Vec<Choice>,
    /// The simulated choices, in order.
    pub(crate) tried: Vec<Choice>,
    /// Set if none is enough.
    pub(crate) largest: Option<Choice>,
    /// The bounds of the search, if it has one key.
    pub(crate) needed: Option<Needed>,
    /// The number of choices in the ranges.
    pub(crate) candidates: usize,
    /// Whether each part got its own size. These are enough, but need not be the cheapest.
    pub(crate) is_by_part: bool,
}

/// One value for each sized key.
#[derive(Clone, Debug)]
pub(crate) struct Choice {
    /// Each key with its value.
    pub(crate) values: Vec<(String, String)>,
    /// The `--set` options that make the choice.
    pub(crate) set: Vec<String>,
    pub(crate) equipment: Equipment,
    /// The parts whose size differs from the present one.
    pub(crate) changed: Vec<PartSize>,
    pub(crate) verdict: TargetVerdict,
    /// The worst result of each target, in the rows in which the choice was simulated.
    pub(crate) targets: Vec<TargetResult>,
    pub(crate) blind_spots: Vec<BlindSpot>,
}

/// A design, with its size.
#[derive(Clone, Debug)]
pub(crate) struct ShownDesign {
    pub(crate) design: Design,
    pub(crate) equipment: Equipment,
    /// Its size of the [`Plan::resource`], and the lines or channels of all those parts.
    pub(crate) size: Option<[u32; 2]>,
}

/// A cause of a miss. Reruns without it do better, or it follows from the structure of the site.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Bottleneck {
    pub(crate) limit: Limit,
    /// The part that is short, or that is down.
    pub(crate) part: Option<Component>,
    pub(crate) change: Option<BottleneckChange>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Limit {
    /// Only this part fails, and no other can stand in for it.
    SinglePoint,
    /// Nothing that was tried makes up for the outage.
    Outage,
    /// The shared queue fails with this LAN.
    QueueCutOff,
    SlowTakeover,
    /// A load balancer does not pass a rejected call on.
    NoOverflow,
    NoFailover,
    /// Clients or callers stay with a server that runs without its modem, disk or trunks.
    NoServiceCheck,
    /// No trunk delivers a number that callers dial.
    NumberWithoutTrunk,
    Lines,
    Channels,
    Disk,
    /// No peer is available to store the second copy of a fax.
    SecondCopy,
    /// Faxes have no second copy, and wait or are lost when their server fails.
    SingleCopy,
    TrunkErrors,
    CallDuration,
    CallRate,
    /// Remote fax machines are busy or do not answer.
    Destinations,
    /// A delay that is unrelated to lines and channels.
    Delay(Cause),
}

/// The change that addresses a bottleneck, from the list that proposals use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BottleneckChange {
    pub(crate) description: String,
    pub(crate) set: Vec<String>,
    /// Whether `[design]` permits it.
    pub(crate) is_permitted: bool,
}
