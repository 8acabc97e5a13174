//! Hashes what a run depends on: the values of a scenario and the rows of its logs, but no title,
//! note, path or layout. Fields are listed exhaustively, so a new one does not compile until it is
//! hashed or left out on purpose.
//!
//! Saved runs are found by these hashes. They depend on the order of fields and on the
//! literal tags of variants, but on no Rust name.

mod site;

use std::hash::{Hash, Hasher};
use std::sync::Arc;

pub(crate) use self::site::{SimulatedSite, SiteWithoutProtocol};
use super::calendar::{Clock, Moment};
use super::{
    Arrivals, ClientSpec, Direction, DocumentSpec, Endpoint, FailedCall, Fault, FaultSchedule,
    LoadedScenario, LogRow, LoggedCalls, MessageFault, Named, PhoneNumber, RateStage, RepairTime,
    Replay, RetryIntervals, Route, Scenario, Service, Traffic, TrafficMix, WhenFull,
};
use crate::base::engine::Distribution;
use crate::base::ordering::CompactMap;
use crate::base::{ids, units};
use crate::models::network;
use crate::protocol;
use crate::record::run_row::RunRow;
use crate::record::window::{Window, WindowedMetric};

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
    (variants of $type:ty {
        $($tag:literal => $variant:ident $(($($item:ident),*))? $({ $($field:ident),* })?,)*
    }) => {
        $crate::scenario::content_hash::has_content!(@impl $type, |value, out| match value {
            $(Self::$variant $(($($item),*))? $({ $($field),* })? => {
                $tag.write_to(out);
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

impl Scenario {
    /// Returns the hash of the calls that the scenario replays, if there are any.
    pub(crate) fn log_hash(&self) -> Option<String> {
        let logs =
            self.traffic.iter().filter(|traffic| matches!(traffic.arrivals, Arrivals::Log(_)));
        let logs: Vec<_> =
            logs.map(|traffic| (&traffic.arrivals, traffic.logged_calls())).collect();
        (!logs.is_empty()).then(|| hash_of(&[&logs]))
    }
}

impl LoadedScenario {
    /// Returns the BLAKE3 hash of the file, of a `further_input` such as a log of actions, and of the calls that the
    /// scenario replays. A page names its input by it.
    pub(crate) fn input_hash(&self, further_input: &str) -> String {
        let log_hash = self.scenario.log_hash().unwrap_or_default();
        let mut hasher = blake3::Hasher::new();
        for text in [self.text(), further_input, &log_hash] {
            hasher.update(text.as_bytes());
        }
        hasher.finalize().to_hex().to_string()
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
container!([] RunRow, |row| row.numbers);
container!([] f64, |number| number.to_bits());
container!([] Clock, |clock| clock.since_monday());

has_content!(hashed bool, u8, u16, u32, u64, usize, str, String, Service, protocol::Node, protocol::CallResult);
has_content!(hashed ids::Part, ids::LanId, ids::ServerId, ids::ClientId, ids::FacsimileId);
has_content!(hashed units::Time, units::Span, units::Date, units::Bytes, units::DotsPerInch);
has_content!(hashed units::BitRate, units::EventRate, units::Erlangs, network::facsimile::V34Rate);
has_content!(hashed network::page::Resolution, network::page::PageSizes, network::facsimile::Coding);
has_content!(hashed network::facsimile::Modem, network::call_timing::CallTiming);
has_content!(hashed network::trunk_errors::Transport, network::trunk_errors::Concealment);
has_content!(struct Window { from, until });
has_content!(struct WindowedMetric { metric, window });
has_content!(struct Fault { name, part, active, when, lines, hangs, slows_to });
has_content!(struct Traffic {
    name, active, arrivals, batch, at_most, priority, send_at, hours, expires_after, default_expiry, redials, redial_chance,
    redial_after, channels, other_numbers, batch_spacing, day_variation, deadline
});
has_content!(struct TrafficMix { route, documents });
has_content!(struct RateStage { at, rate });
// The hash of a log is the same in every model revision, so the module `site` hashes the details.
has_content!(struct Replay { rows, start } ignoring left_out, details);
has_content!(struct LogRow { at, direction, client, facsimile, document, pages, call_time });
has_content!(struct LoggedCalls { failed, is_given_up, call_time, preceding, arrives_with_preceding, following });
has_content!(struct FailedCall { result, duration, pages });
has_content!(struct PhoneNumber { servers, owner });
has_content!(struct DocumentSpec { pages, count, resolution, holding_time });
has_content!(struct RetryIntervals { after_busy, after_no_answer, after_broken });
has_content!(struct ClientSpec { lan, servers, number, read_after, ask_again_after, search_every, resolution });
has_content!(variants of Direction {
    "Outgoing" => Outgoing,
    "Incoming" => Incoming,
});
has_content!(variants of MessageFault {
    "Lost" => Lost,
    "Duplicated" => Duplicated,
    "Late" => Late,
});
has_content!(variants of WhenFull {
    "Wait" => Wait,
    "Busy" => Busy,
    "NoAnswer" => NoAnswer,
});
has_content!(variants of Endpoint {
    "Client" => Client(id),
    "Facsimile" => Facsimile(id),
});
has_content!(variants of Moment {
    "Since" => Since(time),
    "Daily" => Daily(time),
    "Weekly" => Weekly(time),
});
has_content!(variants of Route {
    "ToFacsimile" => ToFacsimile(from, to),
    "ToClient" => ToClient(from, to),
    "BetweenClients" => BetweenClients(from, to),
    "ToAll" => ToAll(service, from, to),
});
has_content!(variants of Arrivals {
    "At" => At { instants, mix },
    "Poisson" => Poisson { stages, period, mix },
    "Renewal" => Renewal { interval, mix },
    "Sources" => Sources { sources, think_time, mix },
    "Log" => Log(replay),
});
has_content!(variants of FaultSchedule {
    "At" => At { instants, repair_after },
    "Between" => Between { earliest, latest, repair_after },
    "Random" => Random { mean_time_to_failure, repair },
    "Outputs" => Outputs { numbers, repair_after },
});
has_content!(variants of RepairTime {
    "Exponential" => Exponential(mean),
    "Fixed" => Fixed(time),
});
has_content!(variants of Distribution {
    "Constant" => Constant(value),
    "Uniform" => Uniform { low, high },
    "Exponential" => Exponential { mean },
    "Erlang" => Erlang { stages, mean },
    "Hyperexponential" => Hyperexponential { mean, cv },
    "Lognormal" => Lognormal { mean, cv },
    "Weibull" => Weibull { shape, mean },
    "Geometric" => Geometric { mean },
    "Empirical" => Empirical { values },
});
