//! Former names of public items, kept so that existing programs compile. Nothing else in the crate
//! uses them.
//!
//! Each module here is re-exported, hidden, by the public module whose path its name spells. A
//! renamed type, function or module is an alias; a renamed method is a deprecated wrapper in
//! `methods`.

mod methods;

pub(crate) mod engine {
    pub use crate::engine::DigestLevel as Grain;
    pub use crate::engine::EventKey as Key;
    pub use crate::engine::EventQueue as Queue;
    pub use crate::engine::RandomStream as Stream;
    pub use crate::engine::RandomStreams as Streams;
    pub use crate::engine::choose_weighted as by_weight;
}

pub(crate) mod network {
    pub use crate::network::gauge as measure;
}

pub(crate) mod network_imaging {
    pub use crate::network::imaging::ImageProcessor as Imaging;
}

pub(crate) mod network_lan {
    pub use crate::network::lan::LanEventSink as Sink;
    pub use crate::network::lan::LanPath as Path;
}

pub(crate) mod network_lan_fluid {
    pub use crate::network::lan::fluid::FluidNetwork as Fluid;
    pub use crate::network::lan::fluid::MAX_SEGMENT_SIZE as ONE_SEGMENT;
}

pub(crate) mod network_pstn {
    pub use crate::network::pstn::LineState as Line;
}

pub(crate) mod network_storage {
    pub use crate::network::storage::IncomingKey as Incoming;
    pub use crate::network::storage::MeteredStorage as Storage;
    pub use crate::network::storage::SpaceLevel as Room;
}

pub(crate) mod protocol {
    pub use crate::protocol::ClusterLayout as Layout;
    pub use crate::protocol::CustomPolicy as Policy;
    pub use crate::protocol::DiagnosisResult as Findings;
    pub use crate::protocol::DispatcherAction as Act;
    pub use crate::protocol::FaxSpooler as Faxes;
    pub use crate::protocol::FreeCapacity as Free;
    pub use crate::protocol::HandoverPurpose as Purpose;
    pub use crate::protocol::HandoverSide as Side;
    pub use crate::protocol::JobOptions as Handling;
    pub use crate::protocol::Medium as Way;
    pub use crate::protocol::NodeView as View;
    pub use crate::protocol::OfferRanking as Order;
    pub use crate::protocol::PatentSettings as SeedSettings;
    pub use crate::protocol::RequestTopic as About;
    pub use crate::protocol::RetryPolicy as Retries;
    pub use crate::protocol::SelectionStrategy as Choose;
    pub use crate::protocol::ServerSetup as Setup;
    pub use crate::protocol::StateReport as State;
}

pub(crate) mod report_story {
    pub use crate::report::story::HandoverPurpose as Purpose;
}

pub(crate) mod simulation {
    pub use crate::simulation::FinishedRun as Finished;
    pub use crate::simulation::MetricsCollector as Measures;
    pub use crate::simulation::ServerLoad as Levels;
    pub use crate::simulation::run_with_time_series as run_with_course;
}

pub(crate) mod station {
    pub use crate::station::DestinationQueues as Numbers;
    pub use crate::station::IncomingKey as Incoming;
    pub use crate::station::PageState as Page;
    pub use crate::station::PendingEncodings as Coding;
    pub use crate::station::Reservation as Promise;
    pub use crate::station::Reservations as Promises;
    pub use crate::station::ResourceStatus as Look;
    pub use crate::station::SpaceLevel as Room;
    pub use crate::station::TransferKey as Tie;
    pub use crate::station::VolatileState as Memory;
    pub use crate::station::restart_inputs as told_after_start;
}

pub(crate) mod statistics {
    pub use crate::statistics::autocorrelation as succession;
    pub use crate::statistics::significance as verdict;
}

pub(crate) mod statistics_autocorrelation {
    pub use crate::statistics::autocorrelation::SuccessiveDifferences as Succession;
}

pub(crate) mod statistics_binomial {
    pub use crate::statistics::binomial::max_chance_failures as most_by_chance;
}

pub(crate) mod statistics_erlang {
    pub use crate::statistics::erlang::min_lines as least;
}

pub(crate) mod statistics_interval {
    pub use crate::statistics::interval::DEFAULT_CONFIDENCE as LEVEL;
    pub use crate::statistics::interval::MeanEstimate as Mean;
    pub use crate::statistics::interval::mean_from_moments as of_moments;
}

pub(crate) mod statistics_quantiles {
    pub use crate::statistics::quantiles::MAX_EXACT_VALUES as EXACT;
    pub use crate::statistics::quantiles::MAX_RELATIVE_ERROR as WIDTH;
    pub use crate::statistics::quantiles::QuantileSketch as Sample;
}

pub(crate) mod statistics_significance {
    pub use crate::statistics::significance::PairedVerdict as Verdict;
}

pub(crate) mod systems {
    pub use crate::systems::BUILT_IN_POLICIES as ALL;
    pub use crate::systems::DispatcherAction as Act;
    pub use crate::systems::DynNode as Logic;
    pub use crate::systems::PolicyInfo as System;
    pub use crate::systems::RegisteredProtocol as Registered;
}

pub(crate) mod units_text {
    pub use crate::units::text::format_range as range_in_words;
}

pub(crate) mod verify_world {
    pub use crate::verify::world::PageState as Page;
    pub use crate::verify::world::TransferKey as Tie;
}
