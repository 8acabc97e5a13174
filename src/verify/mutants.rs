//! Mutants of the rules `hardened`: for each a small system in which a search finds it, and the
//! network in which random runs find it.

use std::fmt;
use std::num::NonZeroUsize;
use std::ops::RangeInclusive;

use super::check::{self, Limits, Reductions, Report, System};
use super::fuzz::campaign::{self, Effort, Outcome};
use super::fuzz::plan::Network;
use crate::protocol::{Delivery, HardenedSettings, Mutant, Rules};
use crate::scenario::{self, Overrides};

/// A system in which a mutant breaks a law. It is as small as that allows, so that the mutant is found
/// soon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    /// Servers.
    pub servers: u32,
    /// Faxes of one page.
    pub faxes: u32,
    /// How many times a server or a part of one may fail.
    pub faults: u8,
    /// How many messages, documents and calls may be lost, and how many messages may come twice.
    pub losses: u8,
    /// How many storages must hold a job before it is accepted.
    pub copies: u32,
    /// What servers do with a job if nobody can tell whether the facsimile has it.
    pub delivery: Delivery,
}

impl Place {
    /// The default system for rules without a mutant.
    pub const DEFAULT: Self = Self::of(2, 1, 1);

    /// Pages that each storage holds for each fax. There are so few that servers need helpers.
    pub const ROOM: u32 = 1;

    const fn of(servers: u32, faults: u8, losses: u8) -> Self {
        let (faxes, copies, delivery) = (1, 1, Delivery::AtLeastOnce);
        Self { servers, faxes, faults, losses, copies, delivery }
    }

    const fn two_faxes(self) -> Self {
        Self { faxes: 2, ..self }
    }

    /// Pages that each storage holds.
    pub const fn room(self) -> u32 {
        Self::ROOM * self.faxes
    }

    const fn two_copies(self) -> Self {
        Self { copies: 2, ..self }
    }

    const fn at_most_once(self) -> Self {
        Self { delivery: Delivery::AtMostOnce, ..self }
    }

    /// The system in which this mutant is found.
    pub const fn of_mutant(mutant: Mutant) -> Self {
        // Servers, faults, losses.
        match mutant {
            Mutant::ShownIgnored => Self::of(1, 0, 0),
            Mutant::BrokenCallCounts
            | Mutant::RedialForgotten
            | Mutant::ResultToldOnce
            | Mutant::RetryIgnored => Self::of(1, 0, 1),
            Mutant::CallForgotten
            | Mutant::JournalNotRead
            | Mutant::TimerLostAtRestart
            | Mutant::PageConfirmedUnstored
            | Mutant::StorageLossIgnored => Self::of(1, 1, 0),
            Mutant::SentAgain => Self::of(1, 1, 0).at_most_once(),
            Mutant::AcknowledgementIgnored | Mutant::WishIgnored => Self::of(2, 0, 0),
            Mutant::AnswerTimeIgnored
            | Mutant::CopyDroppedEarly
            | Mutant::RefusalIgnored
            | Mutant::HelperDoesNotAnswer
            | Mutant::LeaseIgnored => Self::of(2, 0, 1),
            Mutant::BusyIsDead
            | Mutant::DrainDrops
            | Mutant::PromiseOutlivesStop
            | Mutant::SilenceIgnored
            | Mutant::SilenceIsDeath => Self::of(2, 1, 0),
            Mutant::LastPageConfirmedEarly | Mutant::LineUseTimeIgnored | Mutant::ResultNotKept => {
                Self::of(2, 1, 1)
            }
            Mutant::LinePromisedTwice => Self::of(2, 1, 0).two_faxes(),
            Mutant::VoidIgnored => Self::of(2, 0, 0).two_copies(),
            Mutant::CopySentOnce | Mutant::AskerDoesNotAnswer => Self::of(2, 0, 1).two_copies(),
            Mutant::AcceptedBeforeMirrored
            | Mutant::ClaimNotMade
            | Mutant::DeathIgnored
            | Mutant::DroppedWithTheDead => Self::of(2, 1, 0).two_copies(),
            Mutant::MirrorSendsAgain => Self::of(2, 1, 0).two_copies().at_most_once(),
            Mutant::VoidOfAnyRound => Self::of(2, 1, 1).two_copies(),
            Mutant::CopiesDroppedAtRestart => Self::of(2, 2, 0).two_copies(),
        }
    }

    /// The system to search, with the settings of this place.
    pub fn system(self, mutant: Option<Mutant>) -> System {
        let Self { servers, faxes, faults, losses, copies, delivery } = self;
        let settings = HardenedSettings { copies, delivery, mutant, ..HardenedSettings::default() };
        let rules = check::timeless(Rules::Hardened(settings).into());
        let (room, services, reductions) = (self.room(), false, Reductions::ALL);
        System { rules, servers, faxes, services, room, faults, losses, reductions }
    }
}

impl fmt::Display for Place {
    /// Counts and settings, as in "2 servers, 1 fault".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { servers, faxes, faults, losses, copies, delivery } = *self;
        let all = [
            (servers, "server", "servers"),
            (if faxes > 1 { faxes } else { 0 }, "fax", "faxes"),
            (faults.into(), "fault", "faults"),
            (losses.into(), "loss", "losses"),
        ];
        let there_is = all.into_iter().filter(|&(count, ..)| count > 0);
        let mut words: Vec<String> = there_is
            .map(|(count, one, more)| format!("{count} {}", if count == 1 { one } else { more }))
            .collect();
        if copies > 1 {
            words.push("second copies".to_owned());
        }
        if delivery == Delivery::AtMostOnce {
            words.push("at most once".to_owned());
        }
        f.write_str(&words.join(", "))
    }
}

/// The options `--set` that a scenario needs for random runs to find a mutant.
pub fn network_set(mutant: Mutant) -> Vec<String> {
    let place = Place::of_mutant(mutant);
    let mut set = vec!["rules=hardened".to_owned()];
    set.push(format!("settings.hardened.mutant={}", mutant.name()));
    if place.copies > 1 {
        set.push(format!("settings.hardened.copies={}", place.copies));
    }
    if place.delivery == Delivery::AtMostOnce {
        set.push("settings.hardened.delivery=at-most-once".to_owned());
    }
    set
}

/// A search must find a mutant within so many states.
const MOST_STATES: u32 = 300_000;

/// Searches the mutant's system until a law is broken or `go_on` returns false.
pub fn find(mutant: Mutant, mut go_on: impl FnMut() -> bool) -> Report {
    let system = Place::of_mutant(mutant).system(Some(mutant));
    let limits = Limits { states: MOST_STATES, threads: NonZeroUsize::MIN };
    check::check(&system, &limits, |progress| progress.broken == 0 && go_on())
}

/// The network of the random runs.
const NETWORK: &str = include_str!("../../scenarios/office-1993.toml");

/// Random runs must find a mutant within so many.
const MOST_RUNS: u64 = 20_000;

/// Makes random runs with a mutant, `threads` at a time, until a law is broken or `go_on` returns
/// false.
pub fn find_by_chance(
    mutant: Mutant,
    threads: NonZeroUsize,
    go_on: impl FnMut() -> bool,
) -> Outcome {
    find_in_runs(mutant, 1..=MOST_RUNS, threads, go_on)
}

/// As [`find_by_chance`], among the runs of these seeds.
pub fn find_in_runs(
    mutant: Mutant,
    seeds: RangeInclusive<u64>,
    threads: NonZeroUsize,
    mut go_on: impl FnMut() -> bool,
) -> Outcome {
    let (name, set) = ("scenarios/office-1993.toml", network_set(mutant));
    let loaded = scenario::parse(name, NETWORK, &Overrides { seed: None, set });
    let network = Network::new(name, &loaded.expect("the office of 1993"));
    let (seed, runs) = (*seeds.start(), seeds.count() as u64);
    let effort = Effort { seed, runs, threads, only_first: true };
    campaign::run(&network, effort, &mut |_| go_on()).expect("plans that fit")
}
