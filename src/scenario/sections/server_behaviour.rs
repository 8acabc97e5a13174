//! The keys that describe how a server's software uses its lines, orders its queue and retries, and
//! the profiles that set them to the values measured on a real server.

use std::fmt;

use super::defaults::{apply_preset, entities_mut};
use super::root::Scenario;
use super::turnaround::{TurnaroundKeys, Turnarounds, add_measured_turnarounds};
use crate::base::ids::{FacsimileId, ServerId};
use crate::base::units::{BitRate, Span};
use crate::models::network::call_timing::CallTiming;
use crate::models::network::facsimile::Modem;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::error::SourceLocation;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{boolean, choice_of, integer, probability, quantity};
use crate::scenario::syntax::section::{keys_of, section};
use crate::scenario::syntax::tree::{Table, Value};

section! {
    /// How a server uses its lines and orders its queue.
    pub(crate) struct ServerBehaviour {
        /// Takes the keys below, and the expiry of faxes, from one product. "hylafax" is HylaFAX 6.0.7
        /// with iaxmodem and default settings, as measured. Keys in the server's table override the
        /// profile.
        profile: Profile = choice_of(&Profile::ALL), default r#""none""#;
        /// The turnaround of its lines around calls.
        turnaround: Turnarounds = keys_of::<TurnaroundKeys>(), included;
        /// Batching: the maximum number of waiting faxes for one number that share a call. Applies
        /// to remote machines with one line; one with several stands for many numbers. Under
        /// `shared-queue`, only faxes that a server has already fetched are batched.
        faxes_per_call: u32 = integer(1, 10_000), default "1";
        /// Whether other faxes for a number are held back while one waits for its retry. Applies
        /// to remote machines with one line. Ignored by `shared-queue`.
        hold_number_during_retry: bool = boolean(), default "false";
        /// Whether each failed call moves a fax one `priority` step ahead, at most to a multiple
        /// of 16. A bulk fax, with a priority above 190, moves one step back instead.
        retry_changes_priority: bool = boolean(), default "false";
        /// Retry limit when a person answers (`person-answers`). Default: `dials`.
        dials_to_person: Option<u32> = integer(1, 1_000), optional;
        /// The overhead of calls beyond their page data: "minimal" is the least that T.30 allows,
        /// and "hylafax" adds the measured delays per call and per page. A `holding-time` or a
        /// logged duration is not changed.
        call_timing: CallTiming = choice_of(&CallTiming::ALL), default r#""hylafax""#;
        /// The most calls of a fax that may find the number busy. Default: only `dials` applies.
        dials_if_busy: Option<u32> = integer(1, 1_000), optional;
        /// The most calls of a fax that may go unanswered. Default: only `dials` applies.
        dials_if_no_answer: Option<u32> = integer(1, 1_000), optional;
        /// Whether a retry after a dropped call sends only the remaining pages. Otherwise it starts
        /// again at page 1.
        resumes: bool = boolean(), default "true";
        /// The fastest modem mode for a fax once one of its calls has dropped. Default: `modem`.
        retry_modem: Option<Modem> = choice_of(&Modem::ALL), optional;
        /// How a fax continues if the server crashed in its call: "resume" as after a dropped call,
        /// "restart" at page 1, or "hylafax", which starts again but stops early and fails the fax
        /// if two or more pages had been confirmed.
        after_crash: CrashRecovery = choice_of(&CrashRecovery::ALL), default r#""resume""#;
        /// Line turnaround after a restart, in which all lines are busy. The most urgent faxes are
        /// then dialled first.
        turnaround_after_restart: Span = quantity("0 s", "1 h"), default r#""0 s""#;
        /// Whether a retry keeps its time across a restart. Otherwise it is due at once.
        keeps_retry_times: bool = boolean(), default "false";
    }
}

section! {
    /// The wrong numbers among the faxes for a remote fax machine, and the rates at which it fails.
    pub(crate) struct RemoteBehaviour {
        /// Probability that a fax to it has a wrong number, at which a person answers every call
        /// and hangs up after 10 s. The server retries as after an unanswered call.
        person_answers: f64 = probability(), default "0";
        /// The fastest rate at which its calls never drop: `fails-before-page` and `fails-in-page`
        /// then apply only to faster calls. Default: they apply to all.
        reliable_up_to: Option<BitRate> = quantity("2400 bit/s", "33600 bit/s"), optional;
    }
}

/// The way in which a server continues a fax whose call its crash has interrupted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CrashRecovery {
    Resume,
    Restart,
    Hylafax,
}

has_content!(variants of CrashRecovery {
    "Resume" => Resume,
    "Restart" => Restart,
    "Hylafax" => Hylafax,
});

impl CrashRecovery {
    const ALL: [Self; 3] = [Self::Resume, Self::Restart, Self::Hylafax];
}

impl fmt::Display for CrashRecovery {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(match self {
            Self::Resume => "resume",
            Self::Restart => "restart",
            Self::Hylafax => "hylafax",
        })
    }
}

/// A set of defaults for a server's keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Profile {
    None,
    Hylafax,
}

has_content!(variants of Profile {
    "None" => None,
    "Hylafax" => Hylafax,
});

/// The value of `dials-to-person` in [`HYLAFAX`].
pub(crate) const HYLAFAX_DIALS_TO_PERSON: usize = 2;

/// The keys and TOML values of HylaFAX 6.0.7 with iaxmodem 1.2.0, from the calibration runs of
/// `docs/accuracy.md`, apart from its turnarounds. The names in capitals are HylaFAX's settings and functions.
const HYLAFAX: [(&str, &str); 9] = [
    // `faxq` prepares a TIFF document of up to five fine pages in 0.06 s.
    ("imaging-rate", r#""300 Mbit/s""#),
    // `MaxBatchJobs`.
    ("faxes-per-call", "64"),
    // Sleeping jobs count against `MaxConcurrentCalls` (`isOKToCall` in `faxQueueApp.c++`).
    ("hold-number-during-retry", "true"),
    // `sendJobDone` in `faxQueueApp.c++`.
    ("retry-changes-priority", "true"),
    // `JobRetryNoCarrier` allows one retry to a number that was never reached.
    ("dials-to-person", "2"),
    ("call-timing", r#""hylafax""#),
    // `sendFaxPhaseB` in `FaxSend.c++` saves its position in the document only when a call ends.
    ("after-crash", r#""hylafax""#),
    // `faxgetty` resets the modem before `faxsend` does, so the first dial comes after 20 s.
    ("turnaround-after-restart", r#""9.5 s""#),
    // The time to send (`tts`) is stored with the job.
    ("keeps-retry-times", "true"),
];

impl Profile {
    const ALL: [Self; 2] = [Self::None, Self::Hylafax];

    const fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Hylafax => "hylafax",
        }
    }
}

impl fmt::Display for Profile {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(self.name())
    }
}

pub(super) fn has_hylafax_profile(server: &Table) -> bool {
    let profile = server.get("profile").map(|node| &node.value);
    matches!(profile, Some(Value::Text(name)) if name == Profile::Hylafax.name())
}

/// Adds to each server's table the keys of its profile that the table does not set. An unknown
/// profile is left for the parser to report.
pub(in crate::scenario) fn apply_profiles(root: &mut Table) {
    for server in entities_mut(root, EntityKind::Server) {
        if has_hylafax_profile(server) {
            apply_preset(server, &HYLAFAX, &SourceLocation::Profile);
            add_measured_turnarounds(server, &SourceLocation::Profile);
        }
    }
}

impl ServerBehaviour {
    /// The behaviour of a server that adds no delay or rule of its own.
    pub(crate) const PLAIN: Self = Self {
        profile: Profile::None,
        turnaround: Turnarounds::NONE,
        faxes_per_call: 1,
        hold_number_during_retry: false,
        retry_changes_priority: false,
        dials_to_person: None,
        call_timing: CallTiming::Minimal,
        dials_if_busy: None,
        dials_if_no_answer: None,
        resumes: true,
        retry_modem: None,
        after_crash: CrashRecovery::Resume,
        turnaround_after_restart: Span::ZERO,
        keeps_retry_times: false,
    };

    /// Whether the server's own keys, rather than a profile, ask for batching or held numbers.
    pub(crate) fn groups_by_number_without_profile(&self) -> bool {
        self.profile == Profile::None && (self.faxes_per_call > 1 || self.hold_number_during_retry)
    }

    /// Returns the time for which turnaround keeps a line busy around one call.
    pub(crate) const fn busy_turnaround(&self, is_outbound: bool) -> Span {
        let turnaround =
            if is_outbound { self.turnaround.before_dial } else { self.turnaround.after_receiving };
        turnaround.duration
    }
}

impl Scenario {
    /// Returns the behaviour of `server`. That of the shared queue is plain.
    pub(crate) fn behaviour_of(&self, server: ServerId) -> &ServerBehaviour {
        self.servers.get(server.index()).map_or(&ServerBehaviour::PLAIN, |spec| &spec.behaviour)
    }

    /// Returns the probability that a fax for `facsimile` has a wrong number.
    pub(crate) fn person_answers(&self, facsimile: FacsimileId) -> f64 {
        self.facsimiles[facsimile.index()].behaviour.person_answers
    }

    /// Returns the fastest rate at which the calls of `facsimile` never drop, if there is one.
    pub(crate) fn reliable_rate(&self, facsimile: FacsimileId) -> Option<BitRate> {
        self.facsimiles[facsimile.index()].behaviour.reliable_up_to
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{LoadedScenario, Overrides, parse};

    fn load(text: &str, set: &[&str]) -> LoadedScenario {
        let set = set.iter().map(|&it| it.to_owned()).collect();
        parse("site.toml", text, &Overrides { seed: None, set }).unwrap()
    }

    #[test]
    fn server_of_1993_is_plain() {
        let scenario = load(
            "equipment = '1993'
[servers.fax]",
            &[],
        )
        .scenario;
        assert_eq!(scenario.behaviour_of(ServerId(0)), &ServerBehaviour::PLAIN);
    }

    #[test]
    fn single_keys_override_the_profile_in_a_group() {
        let text = "equipment = '1993'\n[servers.fax]\ncount = 3\nfaxes-per-call = 5\n\
                    [servers.fax2]\nturnaround-before-dial = '4.9 s'\n\
                    [servers.fax3]\nprofile = 'none'\n";
        let scenario = load(text, &["fax.profile=hylafax"]).scenario;
        let [first, second, third] = [0, 1, 2].map(|id| scenario.behaviour_of(ServerId(id)));
        assert!(first.hold_number_during_retry && first.faxes_per_call == 5);
        let mut shorter = first.clone();
        shorter.turnaround.before_dial.duration = Span::from_millis(4_900);
        assert_eq!(second, &shorter);
        assert_eq!(third, &ServerBehaviour { faxes_per_call: 5, ..ServerBehaviour::PLAIN });
    }

    #[test]
    fn explain_names_the_profile_as_the_origin_of_its_keys() {
        let loaded = load("[servers.fax]\nprofile = 'hylafax'", &[]);
        let explained = loaded.explain();
        for (key, value) in HYLAFAX {
            let line = explained.lines().find(|line| line.starts_with(key)).unwrap();
            assert!(line.contains(value) && line.ends_with("# profile"), "{line}");
        }
        assert_eq!(load(&explained, &[]).scenario.servers, loaded.scenario.servers);
        assert_eq!(load(&explained, &[]).scenario.settings, loaded.scenario.settings);
    }
}
