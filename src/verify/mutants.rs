//! Mutation testing for the `hardened` protocol. A mutant is the protocol with one deliberate bug.
//! For each mutant, this module defines a small system in which the model checker detects it, and
//! the scenario overrides with which fuzzing detects it.

use std::fmt;
use std::num::NonZeroUsize;
use std::ops::RangeInclusive;

use super::check::{self, Limits, Reductions, Report, System};
use super::fuzz::campaign::{self, CampaignConfig, CampaignResult};
use super::fuzz::plan::BaseNetwork;
use crate::protocol::{Delivery, HardenedSettings, Mutant, Policy};
use crate::scenario::{self, Overrides};

/// A system in which a mutant violates an invariant, kept as small as possible so that model
/// checking is quick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MutantSetup {
    /// The number of servers.
    pub servers: u32,
    /// The number of one-page faxes.
    pub faxes: u32,
    /// The maximum number of failures of a server or one of its components.
    pub faults: u8,
    /// The maximum number of transient failures: lost or duplicated messages, broken transfers and
    /// failed calls.
    pub losses: u8,
    /// The number of disks that must hold a job before it is accepted.
    pub copies: u32,
    /// The delivery guarantee. It determines how servers treat a job when they cannot tell whether
    /// it was delivered.
    pub delivery: Delivery,
}

impl MutantSetup {
    /// The default system for the unmutated protocol.
    pub const DEFAULT: Self = Self::new(2, 1, 1);

    /// Disk capacity in pages per fax. It is small so that servers need help from their peers.
    pub(crate) const PAGES_PER_FAX: u32 = 1;

    const fn new(servers: u32, faults: u8, losses: u8) -> Self {
        let faxes = 1;
        let copies = 1;
        let delivery = Delivery::AtLeastOnce;
        Self { servers, faxes, faults, losses, copies, delivery }
    }

    const fn with_two_faxes(self) -> Self {
        Self { faxes: 2, ..self }
    }

    /// Returns the capacity of each disk, in pages.
    pub const fn disk_pages(self) -> u32 {
        Self::PAGES_PER_FAX * self.faxes
    }

    const fn with_two_copies(self) -> Self {
        Self { copies: 2, ..self }
    }

    const fn with_at_most_once(self) -> Self {
        Self { delivery: Delivery::AtMostOnce, ..self }
    }

    /// Returns the setup in which `mutant` is detected.
    pub const fn for_mutant(mutant: Mutant) -> Self {
        // The arguments of `new` are servers, faults and losses.
        match mutant {
            Mutant::ShownIgnored => Self::new(1, 0, 0),
            Mutant::BrokenCallCounts
            | Mutant::RedialForgotten
            | Mutant::ResultToldOnce
            | Mutant::RetryIgnored => Self::new(1, 0, 1),
            Mutant::CallForgotten
            | Mutant::JournalNotRead
            | Mutant::TimerLostAtRestart
            | Mutant::PageConfirmedUnstored
            | Mutant::DiskLossIgnored => Self::new(1, 1, 0),
            Mutant::SentAgain => Self::new(1, 1, 0).with_at_most_once(),
            Mutant::AcknowledgementIgnored | Mutant::WishIgnored => Self::new(2, 0, 0),
            Mutant::AnswerTimeIgnored
            | Mutant::CopyDroppedEarly
            | Mutant::RefusalIgnored
            | Mutant::HelperDoesNotAnswer
            | Mutant::LeaseIgnored => Self::new(2, 0, 1),
            Mutant::BusyIsDead
            | Mutant::DrainDrops
            | Mutant::PromiseOutlivesStop
            | Mutant::SilenceIgnored
            | Mutant::SilenceIsDeath => Self::new(2, 1, 0),
            Mutant::LastPageConfirmedEarly | Mutant::LineUseTimeIgnored | Mutant::ResultNotKept => {
                Self::new(2, 1, 1)
            }
            Mutant::LinePromisedTwice => Self::new(2, 1, 0).with_two_faxes(),
            Mutant::VoidIgnored => Self::new(2, 0, 0).with_two_copies(),
            Mutant::CopySentOnce | Mutant::AskerDoesNotAnswer => {
                Self::new(2, 0, 1).with_two_copies()
            }
            Mutant::AcceptedBeforeMirrored
            | Mutant::ClaimNotMade
            | Mutant::DeathIgnored
            | Mutant::DroppedWithTheDead
            | Mutant::OlderTermAccepted
            | Mutant::TombstoneDroppedEarly => Self::new(2, 1, 0).with_two_copies(),
            Mutant::MirrorSendsAgain => Self::new(2, 1, 0).with_two_copies().with_at_most_once(),
            Mutant::VoidOfAnyRound | Mutant::DialBeforeCommit => {
                Self::new(2, 1, 1).with_two_copies()
            }
            Mutant::CopiesDroppedAtRestart => Self::new(2, 2, 0).with_two_copies(),
            Mutant::DomainsIgnored => Self::new(3, 0, 0).with_two_copies(),
        }
    }

    /// Returns the system to model-check with this setup. Without a `mutant`, it runs the correct
    /// protocol.
    pub fn system(self, mutant: Option<Mutant>) -> System {
        let Self { servers, faxes, faults, losses, copies, delivery } = self;
        let settings = HardenedSettings { copies, delivery, mutant, ..HardenedSettings::default() };
        let policy = check::timeless(Policy::Hardened(settings).into());
        let disk_pages = self.disk_pages();
        let services = false;
        let reductions = Reductions::ALL;
        System { policy, servers, faxes, services, room: disk_pages, faults, losses, reductions }
    }
}

impl fmt::Display for MutantSetup {
    /// Formats the counts and settings, as in "2 servers, 1 fault".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { servers, faxes, faults, losses, copies, delivery } = *self;
        let counts = [
            (servers, "server", "servers"),
            (if faxes > 1 { faxes } else { 0 }, "fax", "faxes"),
            (faults.into(), "fault", "faults"),
            (losses.into(), "loss", "losses"),
        ];
        let nonzero = counts.into_iter().filter(|&(count, ..)| count > 0);
        let mut phrases: Vec<String> = nonzero
            .map(|(count, singular, plural)| {
                format!("{count} {}", if count == 1 { singular } else { plural })
            })
            .collect();
        if copies > 1 {
            phrases.push("second copies".to_owned());
        }
        if delivery == Delivery::AtMostOnce {
            phrases.push("at most once".to_owned());
        }
        f.write_str(&phrases.join(", "))
    }
}

/// Returns the `--set` options that a scenario needs for fuzzing to detect `mutant`.
pub(crate) fn scenario_overrides(mutant: Mutant) -> Vec<String> {
    let setup = MutantSetup::for_mutant(mutant);
    let mut overrides = vec!["policy=hardened".to_owned()];
    overrides.push(format!("settings.hardened.mutant={}", mutant.name()));
    if setup.copies > 1 {
        overrides.push(format!("settings.hardened.copies={}", setup.copies));
    }
    if setup.delivery == Delivery::AtMostOnce {
        overrides.push("settings.hardened.delivery=at-most-once".to_owned());
    }
    overrides
}

/// The number of states within which the model checker must detect a mutant.
const MAX_STATES: u32 = 300_000;

/// Model-checks the mutant's system until an invariant is violated, the state space or the state
/// limit is exhausted, or `should_continue` returns false.
pub fn find(mutant: Mutant, mut should_continue: impl FnMut() -> bool) -> Report {
    let system = MutantSetup::for_mutant(mutant).system(Some(mutant));
    let limits = Limits { states: MAX_STATES, threads: NonZeroUsize::MIN };
    // Stop at the first violation.
    check::check(&system, &limits, |progress| progress.broken == 0 && should_continue())
}

/// The scenario whose network is fuzzed.
const SCENARIO_TEXT: &str = include_str!("../../scenarios/office-1993.toml");

/// The number of runs within which fuzzing must detect a mutant.
pub(crate) const MAX_RUNS: u64 = 20_000;

/// Fuzzes `mutant` on `threads` threads until an invariant is violated, the `seeds` are used up, or
/// `should_continue` returns false.
pub(crate) fn find_in_runs(
    mutant: Mutant,
    seeds: RangeInclusive<u64>,
    threads: NonZeroUsize,
    mut should_continue: impl FnMut() -> bool,
) -> CampaignResult {
    let name = "scenarios/office-1993.toml";
    let overrides = scenario_overrides(mutant);
    let loaded = scenario::parse(name, SCENARIO_TEXT, &Overrides { seed: None, set: overrides });
    let network = BaseNetwork::new(name, &loaded.expect("the built-in scenario is valid"));
    let seed = *seeds.start();
    let runs = seeds.count() as u64;
    let config = CampaignConfig { seed, runs, threads, only_first: true };
    campaign::run(&network, config, &mut |_| should_continue())
        .expect("generated plans are valid for the built-in scenario")
}
