//! The reasons to doubt a scenario's results: the records and measurements behind it, servers
//! that bypass its trunks, and events that never happen.

use crate::base::units::{Span, Time};
use crate::scenario::calendar::WEEK;
use crate::scenario::sections::root::Scenario;
use crate::scenario::{Arrivals, Fault, FaultSchedule, Traffic};

const NO_SUBMISSIONS: &str = "The replayed log has no submission times, so outgoing faxes are \
    offered at their first call. Delivery times leave out how long they had really been queued, \
    and can be far too short.";

fn add_new(sentences: &mut Vec<String>, more: impl IntoIterator<Item = String>) {
    for sentence in more {
        if !sentences.contains(&sentence) {
            sentences.push(sentence);
        }
    }
}

impl Scenario {
    /// Returns the sentences that should accompany the scenario's results.
    pub(crate) fn caveats(&self) -> Vec<String> {
        let mut caveats = [self.record_caveats(), self.trunk_caveats()].concat();
        caveats.extend(self.bypass_caveat());
        caveats.extend(self.shared_spool_caveat());
        caveats.extend(self.late_events_caveat());
        caveats.extend(self.early_events_caveat());
        caveats
    }

    /// Returns the distinct caveats of `variations`. A large study may have one for each, so only the
    /// first few are kept.
    pub(crate) fn caveats_of(variations: &[&Self]) -> Vec<String> {
        const MAX_CAVEATS: usize = 12;
        let mut caveats = Vec::new();
        for scenario in variations {
            add_new(&mut caveats, scenario.caveats());
            if caveats.len() >= MAX_CAVEATS {
                break;
            }
        }
        add_new(&mut caveats, Self::loss_caveats(variations));
        caveats
    }

    /// Returns the warnings about values of `variations` that are almost certainly mistakes, without
    /// their places in the file.
    pub(crate) fn input_warnings(variations: &[&Self]) -> Vec<String> {
        let mut warnings = Vec::new();
        let located = super::notes::warnings(variations);
        add_new(&mut warnings, located.iter().map(|warning| warning.message().to_owned()));
        add_new(&mut warnings, variations.iter().copied().filter_map(Self::availability_warning));
        add_new(&mut warnings, variations.iter().copied().filter_map(Self::heartbeat_warning));
        warnings.extend(Self::ignored_keys_note(variations));
        warnings
    }

    /// Returns all warnings about `variations` that need no run.
    pub(crate) fn warnings_of(variations: &[&Self]) -> Vec<String> {
        [Self::caveats_of(variations), Self::input_warnings(variations)].concat()
    }

    /// Returns whether the metric `untriggered_faults` can be above 0.
    pub(crate) fn has_triggered_faults(&self) -> bool {
        self.active_faults().any(Fault::needs_trigger)
    }

    /// Returns a warning if `untriggered_faults` was above 0 in `runs_without_it` of the `runs`.
    pub(crate) fn untriggered_fault_warning(
        &self,
        runs_without_it: usize,
        runs: usize,
    ) -> Option<String> {
        if runs_without_it == 0 || !self.has_triggered_faults() {
            return None;
        }
        let faults = self.active_faults().filter(|fault| fault.needs_trigger());
        let names: Vec<_> = faults.map(|fault| fault.name.clone()).collect();
        let subject = if names.len() == 1 { "Fault" } else { "At least one of the faults" };
        let extent =
            if runs > 1 { format!(" in {runs_without_it} of {runs} runs") } else { String::new() };
        Some(format!(
            "{subject} {} did not happen as scheduled{extent}, because its trigger was never \
             reached: an output in `before-output`, or the end of a call for a `.hook`.",
            short_list(names)
        ))
    }

    /// Names the servers that are on no trunk, if others are on one.
    fn bypass_caveat(&self) -> Option<String> {
        if self.trunks.is_empty() {
            return None;
        }
        let servers =
            (0..self.servers.len()).filter(|&index| self.trunk_of(index.into()).is_none());
        let names: Vec<_> = servers.map(|index| self.servers[index].name.clone()).collect();
        if names.is_empty() {
            return None;
        }
        Some(format!(
            "The calls of {} bypass the trunks. That is right for a server with analogue lines; for any \
             other, extend the `servers` of a trunk.",
            short_list(names)
        ))
    }

    /// Names the faults, drains, disturbances and traffic that start too late to have an effect.
    fn late_events_caveat(&self) -> Option<String> {
        let end = Time::ZERO + self.length;
        let mut late = Vec::new();
        for fault in self.active_faults() {
            match fault.when {
                FaultSchedule::At { ref instants, .. } => {
                    late.extend(self.late_starts(&fault.name, instants, end));
                }
                FaultSchedule::Between { earliest, latest, .. }
                    if earliest >= end || latest > end =>
                {
                    let extent = if earliest < end { " in some runs" } else { "" };
                    let [from, until] = [earliest, latest].map(|at| self.time_label(at));
                    late.push(format!("{}{extent} (between {from} and {until})", fault.name));
                }
                _ => {}
            }
        }
        for drain in self.drains.iter().filter(|drain| drain.active) {
            late.extend(self.late_starts(&drain.name, &[drain.at], end));
        }
        for disturbance in self.disturbances.iter().filter(|disturbance| disturbance.active) {
            late.extend(self.late_starts(&disturbance.name, &[disturbance.at], end));
        }
        // A fax at the very end is still offered.
        let after_end = Time::from_nanos(end.as_nanos() + 1);
        for traffic in self.traffic.iter().filter(|traffic| traffic.active) {
            late.extend(match &traffic.arrivals {
                Arrivals::At { instants, .. } => {
                    self.late_starts(&traffic.name, instants, after_end)
                }
                arrivals => self.late_starts(&traffic.name, arrivals.first().as_slice(), after_end),
            });
        }
        if late.is_empty() {
            return None;
        }
        let end = self.time_label(end);
        let late = short_list(late);
        Some(format!("The run ends at {end}, before the start of {late}."))
    }

    /// Returns a sentence about the scheduled faults, drains and disturbances that no run can measure.
    pub(crate) fn unmeasured_faults(&self) -> Option<String> {
        let end = Time::ZERO + self.length;
        let late = self.scheduled_events().into_iter().filter(|event| event.first_start >= end);
        let late: Vec<_> = late
            .map(|event| format!("{} (at {})", event.name, self.time_label(event.first_start)))
            .collect();
        if late.is_empty() {
            return self.early_events_caveat();
        }
        Some(format!(
            "The run ends at {}, before the start of {}.",
            self.time_label(end),
            short_list(late)
        ))
    }

    /// Names the faults, drains and disturbances that are over before anything is measured.
    fn early_events_caveat(&self) -> Option<String> {
        let measured_from = Time::ZERO + self.warm_up;
        let mut covered = Vec::new();
        for event in self.scheduled_events() {
            if event.duration.is_some_and(|duration| event.last_start + duration <= measured_from) {
                covered.push(event.name.to_owned());
            }
        }
        if covered.is_empty() || self.warm_up == Span::ZERO {
            return None;
        }
        let covered = short_list(covered);
        Some(format!(
            "The warm-up of {} covers all of {covered}, which the results therefore leave out.",
            self.warm_up
        ))
    }

    /// Returns a note if the scenario sets a `seed`, for runs that each have their own.
    pub(crate) fn unused_seed_note(&self) -> Option<String> {
        const DEFAULT_SEED: u64 = 1;
        (self.seed != DEFAULT_SEED).then(|| {
            format!(
                "`seed = {}` applies only to single runs; replications use the seeds 1, 2, 3 and so on",
                self.seed
            )
        })
    }

    /// Describes those of the ascending `starts` that are not before `end`.
    fn late_starts(&self, name: &str, starts: &[Time], end: Time) -> Option<String> {
        let in_time = starts.partition_point(|&start| start < end);
        let first = self.time_label(*starts.get(in_time)?);
        let count = starts.len();
        Some(if in_time == 0 {
            format!("{name} (at {first})")
        } else {
            format!("{name} ({} of its {count} times, from {first})", count - in_time)
        })
    }

    /// Returns the weekday and time if they are unambiguous, or else the time since the start.
    fn time_label(&self, at: Time) -> String {
        let elapsed = at.since(Time::ZERO);
        let clock = self.start.after(at);
        match self.known_start() {
            Some(start) if start + elapsed < WEEK => clock.to_string(),
            Some(_) if elapsed < WEEK => format!("{clock} of the next week"),
            _ => elapsed.to_string(),
        }
    }

    /// Returns the caveats that come from the call records behind the scenario.
    pub(in crate::scenario) fn record_caveats(&self) -> Vec<String> {
        let replays: Vec<_> = self.active_traffic().filter_map(Traffic::replay_details).collect();
        let lacks_submissions = replays.iter().any(|replay| replay.lacks_submissions);
        let of_logs = replays.iter().flat_map(|replay| &replay.warnings);
        let warnings = self.fit_warnings.iter().flatten().chain(of_logs);
        let warnings = warnings.map(|text| text.replace(char::is_control, " "));
        warnings.chain(lacks_submissions.then(|| NO_SUBMISSIONS.to_owned())).collect()
    }
}

pub(crate) fn short_list(mut items: Vec<String>) -> String {
    const MAX_ITEMS: usize = 8;
    // The fault of a failure domain appears once for each part.
    items.dedup();
    if items.len() <= MAX_ITEMS {
        return items.join(", ");
    }
    format!("{} and {} more", items[..MAX_ITEMS].join(", "), items.len() - MAX_ITEMS)
}
