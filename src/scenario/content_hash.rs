//! Hashes what a run depends on: the values of a scenario and the rows of its logs, but no title,
//! note, path or layout. Fields are listed exhaustively, so a new one does not compile until it is
//! hashed or left out on purpose.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use super::calendar::{Clock, Moment};
use super::{
    Arrivals, Direction, DocumentSpec, Endpoint, FailedCall, Fault, FaultSchedule, LogRow,
    LoggedCalls, MessageFault, Named, PhoneNumber, RateStage, Replay, RetryIntervals, Route,
    Scenario, Service, TerminalSpec, Traffic, TrafficMix, WhenFull,
};
use crate::engine::Distribution;
use crate::ordering::CompactMap;
use crate::record::window::{Window, WindowedMetric};
use crate::{ids, network, protocol, units};

/// The hash of some values, which is the same for every word size.
pub(crate) struct Content(blake3::Hasher);

impl Hasher for Content {
    fn write(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }

    fn finish(&self) -> u64 {
        unreachable!("`hash_of` hashes the bytes")
    }
}

/// Like [`Hash`], but also for floating-point numbers.
pub(crate) trait HasContent {
    fn write_to(&self, out: &mut Content);
}

/// Returns 32 hexadecimal digits that identify `values`.
pub(crate) fn hash_of(values: &[&dyn HasContent]) -> String {
    let mut content = Content(blake3::Hasher::new());
    values.write_to(&mut content);

    content.0.finalize().to_hex()[..32].to_owned()
}

/// Implements [`HasContent`] for a struct, for an enum, or through [`Hash`].
macro_rules! has_content {
    (struct $type:ty { $($field:ident),* } $(ignoring $($ignored:ident),*)?) => {
        $crate::scenario::content_hash::has_content!(@impl $type, |value, out| {
            let Self { $($field,)* $($($ignored: _),*)? } = value;
            $($field.write_to(out);)*
        });
    };
    (variants of $type:ty { $($variant:ident $(($($item:ident),*))? $({ $($field:ident),* })?),* }) => {
        $crate::scenario::content_hash::has_content!(@impl $type, |value, out| match value {
            $(Self::$variant $(($($item),*))? $({ $($field),* })? => {
                stringify!($variant).write_to(out);
                $($($item.write_to(out);)*)?
                $($($field.write_to(out);)*)?
            })*
        });
    };
    (hashed $($type:ty),*) => {
        $($crate::scenario::content_hash::has_content!(@impl $type, |value, out| std::hash::Hash::hash(value, out));)*
    };
    (@impl $type:ty, |$value:ident, $out:ident| $body:expr) => {
        impl $crate::scenario::content_hash::HasContent for $type {
            fn write_to(&self, $out: &mut $crate::scenario::content_hash::Content) {
                let $value = self;
                $body;
            }
        }
    };
}
pub(crate) use has_content;

/// A scenario without its seed, and without what only describes or tests it.
pub(crate) struct SimulatedSite<'s>(pub(crate) &'s Scenario);

/// A [`SimulatedSite`] with the name of its policy, but without that policy's settings and program.
pub(crate) struct SiteWithoutProtocol<'s>(pub(crate) &'s Scenario);

impl HasContent for SimulatedSite<'_> {
    fn write_to(&self, out: &mut Content) {
        SiteWithoutProtocol(self.0).write_to(out);
        let policy = self.0.policy();
        (policy, policy.program().map(|program| &program.fingerprint)).hash(out);
    }
}

impl HasContent for SiteWithoutProtocol<'_> {
    fn write_to(&self, out: &mut Content) {
        #[rustfmt::skip]
        let Scenario {
            rules, length, warm_up, load, start, late_after, acceptable_wait, repair_crews, neighbours,
            failover, setup_time, settings, lans, bridges, servers, queues, hunt_groups, trunks,
            terminals, facsimiles, documents, traffic, faults, drains, disturbances,
            // The seed is a part of the run. The policy and the documents hold what they use.
            seed: _, policies: _, pages: _, title: _, study: _, expect: _, full: _,
        } = self.0;
        #[rustfmt::skip]
        let values: &[&dyn HasContent] = &[
            rules, length, warm_up, load, start, late_after, acceptable_wait, repair_crews, neighbours,
            failover, setup_time, &settings.extensions, lans, bridges, servers, queues, hunt_groups, trunks,
            terminals, facsimiles, documents, traffic, faults, drains, disturbances,
        ];
        values.write_to(out);
    }
}

impl Scenario {
    /// Returns the hash of the calls that the scenario replays, if there are any.
    pub(crate) fn log_hash(&self) -> Option<String> {
        let logs =
            self.traffic.iter().filter(|traffic| matches!(traffic.arrivals, Arrivals::Log(_)));
        let logs: Vec<_> =
            logs.map(|traffic| (&traffic.arrivals, self.logged_calls(traffic))).collect();
        (!logs.is_empty()).then(|| hash_of(&[&logs]))
    }
}

/// Implements [`HasContent`] for a type with parameters.
macro_rules! container {
    ([$($parameters:tt)*] $type:ty, |$value:ident| $content:expr) => {
        impl<$($parameters)*> HasContent for $type {
            fn write_to(&self, out: &mut Content) {
                let $value = self;
                $content.write_to(out);
            }
        }
    };
}

impl<T: HasContent> HasContent for [T] {
    fn write_to(&self, out: &mut Content) {
        self.len().hash(out);
        for item in self {
            item.write_to(out);
        }
    }
}

container!([T: HasContent + ?Sized] &T, |value| **value);
container!([T: HasContent] Arc<T>, |value| **value);
container!([T: HasContent] Vec<T>, |items| items[..]);
container!([T: HasContent] Option<T>, |item| item.as_slice());
container!([A: HasContent, B: HasContent] (A, B), |pair| [&pair.0 as &dyn HasContent, &pair.1]);
container!([K: HasContent + Ord, V: HasContent] CompactMap<K, V>, |map| Vec::from_iter(map));
container!([T: HasContent] Named<T>, |named| (&named.name, &named.spec));
container!([I: HasContent + Copy] super::Name<I>, |name| name.id());
container!([] f64, |number| number.to_bits());
container!([] Clock, |clock| clock.since_monday());

has_content!(hashed bool, u8, u16, u32, u64, usize, str, String, Service, protocol::Node, protocol::CallResult);
has_content!(hashed ids::Part, ids::parts::Part, ids::LanId, ids::ServerId, ids::TerminalId, ids::FacsimileId);
has_content!(hashed units::Time, units::Span, units::Date, units::Octets, units::DotsPerInch);
has_content!(hashed units::BitRate, units::EventRate, units::Erlangs, network::facsimile::V34Rate);
has_content!(hashed network::page::Resolution, network::page::PageSizes, network::facsimile::Coding);
has_content!(hashed network::facsimile::Modem, network::call_timing::CallTiming);
has_content!(hashed network::trunk_errors::Transport, network::trunk_errors::Concealment);
has_content!(struct Window { from, until });
has_content!(struct WindowedMetric { metric, window });
has_content!(struct Fault { name, part, active, when, lines, hangs, slows_to });
has_content!(struct Traffic {
    name, active, arrivals, batch, at_most, priority, send_at, hours, expires_after, redials, redial_chance,
    redial_after, channels, other_numbers
});
has_content!(struct TrafficMix { route, documents });
has_content!(struct RateStage { at, rate });
has_content!(struct Replay { rows, start } ignoring left_out);
has_content!(struct LogRow { at, direction, terminal, facsimile, document, pages, call_time });
has_content!(struct LoggedCalls { failed, is_given_up, call_time, preceding, arrives_with_preceding, following });
has_content!(struct FailedCall { result, duration, pages });
has_content!(struct PhoneNumber { servers });
has_content!(struct DocumentSpec { pages, count, resolution, holding_time });
has_content!(struct RetryIntervals { after_busy, after_no_answer, after_broken });
has_content!(struct TerminalSpec { lan, servers, number, read_after, ask_again_after, search_every, resolution });
has_content!(variants of Direction { Outgoing, Incoming });
has_content!(variants of MessageFault { Lost, Doubled, Late });
has_content!(variants of WhenFull { Wait, Busy, NoAnswer });
has_content!(variants of Endpoint { Terminal(id), Facsimile(id) });
has_content!(variants of Moment { Since(time), Daily(time), Weekly(time) });
has_content!(variants of Route {
    ToFacsimile(from, to), ToTerminal(from, to), BetweenTerminals(from, to),
    ToAll(service, from, to)
});
has_content!(variants of Arrivals {
    At { instants, mix }, Poisson { stages, period, mix }, Renewal { interval, mix },
    Sources { sources, think_time, mix }, Log(replay)
});
has_content!(variants of FaultSchedule {
    At { instants, repair_after }, Between { earliest, latest, repair_after },
    Random { mean_time_to_failure, mean_time_to_repair }, Outputs { numbers, repair_after }
});
has_content!(variants of Distribution {
    Constant(value), Uniform { low, high }, Exponential { mean }, Erlang { stages, mean },
    Hyperexponential { mean, cv }, Lognormal { mean, cv }, Weibull { shape, mean }, Geometric { mean },
    Empirical { values }
});
