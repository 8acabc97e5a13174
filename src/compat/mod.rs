//! Former names of public items, kept so that existing programs compile. Nothing else in the crate
//! uses them.
//!
//! Each module here is re-exported, hidden, by the public module whose path its name spells. A
//! renamed type, function or module is an alias; a renamed method is a deprecated wrapper in
//! `methods`. The re-export is also `#[deprecated]`, so that `cargo-semver-checks` still checks the
//! old names. A field, variant or trait method keeps its name, and gets a `#[doc(alias)]`.

mod methods;

pub(crate) mod engine {
    pub use crate::engine::DigestLevel as Grain;
    pub use crate::engine::EventKey as Key;
    pub use crate::engine::EventQueue as Queue;
    pub use crate::engine::RandomStream as Stream;
    pub use crate::engine::RandomStreams as Streams;
    pub use crate::engine::choose_weighted as by_weight;
}

pub(crate) mod experiment {
    pub use crate::experiment::StudyError as Trouble;
}

pub(crate) mod experiment_design {
    pub use crate::experiment::design::WorkUnit as Unit;
}

pub(crate) mod experiment_offered {
    pub use crate::experiment::offered::OfferedLoad as Offered;
    pub use crate::experiment::offered::UNLIMITED_LINES as LINES;
}

pub(crate) mod experiment_stopping {
    pub use crate::experiment::stopping::StoppingRule as Stopping;
}

pub(crate) mod experiment_workers {
    pub use crate::experiment::workers::run_parallel as work_off;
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
    pub use crate::protocol::DiagnosisReason as Subject;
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

pub(crate) mod record {
    pub use crate::record::BridgeRecord as Bridge;
    pub use crate::record::CallStats as Calls;
    pub use crate::record::ExtendedMetrics as More;
    pub use crate::record::JobCounts as Jobs;
    pub use crate::record::LanRecord as Lan;
    pub use crate::record::OnTimeCounts as InTime;
    pub use crate::record::ServerRecord as Server;
    pub use crate::record::ServiceLevel as Within;
    pub use crate::record::TakeoverCount as Takeovers;
    pub use crate::record::TimeStats as Times;
    pub use crate::record::TimesByDirection as ByDirection;
    pub use crate::record::TrafficRecord as Traffic;
    pub use crate::record::TrunkRecord as Trunk;
    pub use crate::record::time_series as course;
}

pub(crate) mod record_causes {
    pub use crate::record::causes::CauseTotals as Causes;
    pub use crate::record::causes::FailureReason as End;
    pub use crate::record::causes::LatencyBreakdown as Reckoning;
    pub use crate::record::causes::TimeByCause as Spent;
}

pub(crate) mod record_metrics {
    pub use crate::record::metrics::DEFAULT_LIMITS as USUAL_LIMITS;
    pub use crate::record::metrics::MetricValue as Value;
    pub use crate::record::metrics::canonical_name as spelled;
}

pub(crate) mod record_sizing {
    pub use crate::record::sizing::AnalyticEstimates as Others;
    pub use crate::record::sizing::ServerOutage as Outage;
    pub use crate::record::sizing::SizingTrial as Tried;
    pub use crate::record::sizing::TargetVerdict as Met;
}

pub(crate) mod record_study {
    pub use crate::record::study::ExactValues as Exact;
    pub use crate::record::study::ReplicationValues as Outcome;
    pub use crate::record::study::StudyMetric as Measured;
    pub use crate::record::study::StudyPlan as Plan;
    pub use crate::record::study::SweepAxis as Scale;
}

pub(crate) mod record_time_series {
    pub use crate::record::time_series::DeliveryTimeCdf as Distribution;
    pub use crate::record::time_series::LanSeries as LanCourse;
    pub use crate::record::time_series::NetworkLayout as Network;
    pub use crate::record::time_series::NotableJob as Remarkable;
    pub use crate::record::time_series::OutagePeriod as Outage;
    pub use crate::record::time_series::RunData as Run;
    pub use crate::record::time_series::ServerSeries as ServerCourse;
    pub use crate::record::time_series::TimeSeries as Course;
    pub use crate::record::time_series::TrunkSeries as TrunkCourse;
}

pub(crate) mod record_verdict {
    pub use crate::record::verdict::CheckRecord as Check;
    pub use crate::record::verdict::CheckVerdict as Verdict;
    pub use crate::record::verdict::ExactComparison as Exact;
    pub use crate::record::verdict::belongs_to_file as is_of;
}

pub(crate) mod report {
    pub use crate::report::format as words;
}

pub(crate) mod report_comparison {
    pub use crate::report::comparison::RunsWriter as Runs;
    pub use crate::report::comparison::VERDICT_NAMES as ALL_WORDS;
    pub use crate::report::comparison::constant_value as same_everywhere;
    pub use crate::report::comparison::format_estimate as estimate;
    pub use crate::report::comparison::verdict_name as words;
}

pub(crate) mod report_csv {
    pub use crate::report::csv::JobRow as Job;
    pub use crate::report::csv::JobWriter as Jobs;
    pub use crate::report::csv::MessageRow as Message;
    pub use crate::report::csv::time_series as over_time;
}

pub(crate) mod report_figure {
    pub use crate::report::figure::deviations as agreements;
}

#[cfg(feature = "figures")]
pub(crate) mod report_figure_curves {
    pub use crate::report::figure::curves::ExactValues as Exact;
    pub use crate::report::figure::curves::draw_sized as draw_as;
}

#[cfg(feature = "figures")]
pub(crate) mod report_figure_intervals {
    pub use crate::report::figure::intervals::draw_sized as draw_as;
}

pub(crate) mod report_figure_over_time {
    pub use crate::report::figure::over_time::TimeAxis as Times;
}

pub(crate) mod report_format {
    pub use crate::report::format::Timestamp as At;
    pub use crate::report::format::escape_xml as escaped;
    pub use crate::report::format::percentage as share;
    pub use crate::report::format::shell_quote as quoted;
    pub use crate::report::format::time_of_week as clock;
    pub use crate::report::format::value_with_unit as amount;
}

pub(crate) mod report_page {
    pub use crate::report::page::violation as breach;
}

pub(crate) mod report_page_campaign {
    pub use crate::report::page::campaign::COVERAGE_FILE as MARKS;
    pub use crate::report::page::campaign::write_coverage_csv as marks;
}

pub(crate) mod report_page_checks {
    pub use crate::report::page::checks::CHECKS_FILE as CHECKS;
    pub use crate::report::page::checks::EXACT_VALUES_FILE as EXACT;
    pub use crate::report::page::checks::FailureChart as Chart;
    pub use crate::report::page::checks::write_exact_values_csv as exact;
}

pub(crate) mod report_page_mutants {
    pub use crate::report::page::mutants::MUTANTS_FILE as MUTANTS;
    pub use crate::report::page::mutants::MutantResult as Looked;
}

pub(crate) mod report_page_run {
    pub use crate::report::page::run::DISTRIBUTIONS_FILE as DISTRIBUTIONS;
    pub use crate::report::page::run::ExpectationResult as Expected;
    pub use crate::report::page::run::OUTAGES_FILE as OUTAGES;
    pub use crate::report::page::run::TIME_SERIES_FILE as OVER_TIME;
}

#[cfg(feature = "figures")]
pub(crate) mod report_page_search {
    pub use crate::report::page::search::DEPTHS_FILE as DEPTHS;
    pub use crate::report::page::search::SearchSummary as Search;
    pub use crate::report::page::search::write_depths_csv as depths;
}

pub(crate) mod report_page_sequence {
    pub use crate::report::page::sequence::CHART_FILE as CHART;
    pub use crate::report::page::sequence::ExpectedChart as Described;
    pub use crate::report::page::sequence::MESSAGES_FILE as MESSAGES;
    pub use crate::report::page::sequence::STORY_FILE as STORY;
    pub use crate::report::page::sequence::SequenceReport as Sequence;
}

#[cfg(feature = "figures")]
pub(crate) mod report_page_study {
    pub use crate::report::page::study::StudyProvenance as Source;
    pub use crate::report::page::study::figures_sized as figures_as;
}

pub(crate) mod report_page_violation {
    pub use crate::report::page::violation::ViolationReport as Breach;
}

pub(crate) mod report_sequence {
    pub use crate::report::sequence::MarkKind as Sign;
    pub use crate::report::sequence::TextChart as Chart;
    pub use crate::report::sequence::arrow_line as line;
}

pub(crate) mod report_sequence_svg {
    pub use crate::report::sequence_svg::ArrowEnd as End;
    pub use crate::report::sequence_svg::BarState as State;
    pub use crate::report::sequence_svg::SequenceChart as Drawing;
    pub use crate::report::sequence_svg::StateBar as Bar;
}

pub(crate) mod report_story {
    pub use crate::protocol::CallResult as Outcome;
    pub use crate::record::events::MessageFault as Mishap;
    pub use crate::report::story::BlockedCallOutcome as Turned;
    pub use crate::report::story::CallFailure as CallTrouble;
    pub use crate::report::story::CancelReason as Void;
    pub use crate::report::story::ContinueReason as Wanted;
    pub use crate::report::story::HandoverPurpose as Purpose;
    pub use crate::report::story::JobEnd as End;
    pub use crate::report::story::JobEvent as JobNews;
    pub use crate::report::story::MessageKind as What;
    pub use crate::report::story::NetworkComponent as Thing;
    pub use crate::report::story::NetworkEvent as NetworkNews;
    pub use crate::report::story::Reachability as Reach;
    pub use crate::report::story::StoryMessage as Message;
}

pub(crate) mod report_tables {
    pub use crate::report::tables::MUTANT_COLUMNS as MUTANTS;
}

pub(crate) mod report_xferfaxlog {
    pub use crate::report::xferfaxlog::CallRecord as Call;
    pub use crate::report::xferfaxlog::LogWriter as Calls;
}

pub(crate) mod scenario {
    pub use crate::scenario::BuiltinSettings as ShippedSettings;
    pub use crate::scenario::FaultSchedule as When;
    pub use crate::scenario::FullTestOverrides as Full;
    pub use crate::scenario::LoadedScenario as Loaded;
    pub use crate::scenario::LogHeader as LogHead;
    pub use crate::scenario::MessageFault as Effect;
    pub use crate::scenario::MetricClaim as Claim;
    pub use crate::scenario::NetworkHeader as NetworkHead;
    pub use crate::scenario::PhoneNumber as Number;
    pub use crate::scenario::RateStage as Stage;
    pub use crate::scenario::RetryIntervals as Pauses;
    pub use crate::scenario::ScenarioError as Problem;
    pub use crate::scenario::SelectionSettings as ChooseSection;
    pub use crate::scenario::TrafficMix as Mix;
    pub use crate::scenario::unquote as bare;
}

pub(crate) mod scenario_hours {
    pub use crate::scenario::hours::WeeklyHours as Hours;
}

pub(crate) mod simulation {
    pub use crate::simulation::CallParties as Caller;
    pub use crate::simulation::DialAttempt as Dial;
    pub use crate::simulation::DialOutcome as Finds;
    pub use crate::simulation::FinishedCall as CallOver;
    pub use crate::simulation::FinishedRun as Finished;
    pub use crate::simulation::MetricsCollector as Measures;
    pub use crate::simulation::ServerLoad as Levels;
    pub use crate::simulation::TraceEvent as Happening;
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

pub(crate) mod verify_check {
    pub use crate::verify::check::ActionCoverage as Reached;
    pub use crate::verify::check::CounterexampleTrace as Broken;
}

pub(crate) mod verify_expect {
    pub use crate::verify::expect::Evaluation as Judgement;
    pub use crate::verify::expect::evaluate as judge;
    pub use crate::verify::expect::evaluate_agreement as agree;
    pub use crate::verify::expect::max_half_width as width_allowed;
    pub use crate::verify::expect::metric_value as value;
}

pub(crate) mod verify_fuzz {
    pub use crate::verify::fuzz::InvariantObserver as Watch;
    pub use crate::verify::fuzz::coverage_points as marks;
    pub use crate::verify::fuzz::generator as chance;
    pub use crate::verify::fuzz::invariants as laws;
}

pub(crate) mod verify_fuzz_campaign {
    pub use crate::verify::fuzz::campaign::CampaignConfig as Effort;
    pub use crate::verify::fuzz::campaign::CampaignResult as Outcome;
    pub use crate::verify::fuzz::campaign::DETERMINISM as SAME_TWICE;
    pub use crate::verify::fuzz::campaign::run_seed as breach;
}

pub(crate) mod verify_fuzz_coverage_points {
    pub use crate::verify::fuzz::coverage_points::CoverageCounts as Marks;
    pub use crate::verify::fuzz::coverage_points::CoveragePoint as Mark;
}

pub(crate) mod verify_fuzz_generator {
    pub use crate::verify::fuzz::generator::append_random_actions as tail;
}

pub(crate) mod verify_fuzz_invariants {
    pub use crate::verify::fuzz::invariants::ObservedRun as Run;
    pub use crate::verify::fuzz::invariants::check_quiescent as at_rest;
    pub use crate::verify::fuzz::invariants::check_safety as always;
    pub use crate::verify::fuzz::invariants::is_quiescent as is_at_rest;
    pub use crate::verify::fuzz::invariants::unsettled_jobs as open;
}

pub(crate) mod verify_fuzz_plan {
    pub use crate::verify::fuzz::plan::BaseNetwork as Network;
    pub use crate::verify::fuzz::plan::FuzzPlan as Plan;
    pub use crate::verify::fuzz::plan::PlanAction as Action;
    pub use crate::verify::fuzz::plan::PlanActionKind as Kind;
}

pub(crate) mod verify_fuzz_shrink {
    pub use crate::verify::fuzz::shrink::Counterexample as Breach;
}

pub(crate) mod verify_fuzz_trial {
    pub use crate::verify::fuzz::trial::TrialResult as Trial;
    pub use crate::verify::fuzz::trial::run_full_length as run_whole;
}

pub(crate) mod verify_golden {
    pub use crate::verify::golden::Divergence as Difference;
    pub use crate::verify::golden::GoldenRecord as Golden;
}

pub(crate) mod verify_invariants {
    pub use crate::verify::invariants::EVERY_JOB_COMPLETES as COMES_TO_AN_END;
    pub use crate::verify::invariants::NO_JOB_LOST as NONE_IS_LOST;
    pub use crate::verify::invariants::NO_RESOURCE_LEAKED as NOTHING_IS_LEFT;
    pub use crate::verify::invariants::REPORTED_ONCE as TOLD_ONCE;
    pub use crate::verify::invariants::REQUESTS_ARE_VALID as ASKS_FOR_WHAT_IS;
    pub use crate::verify::invariants::check_drained as after_drain;
    pub use crate::verify::invariants::check_quiescent as at_rest;
    pub use crate::verify::invariants::check_safety as always;
}

pub(crate) mod verify_letters {
    pub use crate::verify::letters::ExpectedMessage as Letter;
    pub use crate::verify::letters::format_line as line;
}

pub(crate) mod verify_log {
    pub use crate::verify::log::ActionLine as Line;
    pub use crate::verify::log::ChosenAction as Taken;
    pub use crate::verify::log::LogStart as Start;
    pub use crate::verify::log::format_comment as remark;
    pub use crate::verify::log::format_log as text;
    pub use crate::verify::log::format_quiescence_comment as rest_as_remarks;
    pub use crate::verify::log::format_violation_comment as law;
}

pub(crate) mod verify_mutants {
    pub use crate::verify::mutants::MutantSetup as Place;
    pub use crate::verify::mutants::find_by_fuzzing as find_by_chance;
    pub use crate::verify::mutants::scenario_overrides as network_set;
}

pub(crate) mod verify_replay {
    pub use crate::verify::replay::RandomTail as Tail;
    pub use crate::verify::replay::ReplayObserver as Watch;
    pub use crate::verify::replay::ReplayResult as Outcome;
    pub use crate::verify::replay::Replayer as Replay;
    pub use crate::verify::replay::SkippedLine as Skipped;
    pub use crate::verify::replay::ViolationPoint as Place;
}

pub(crate) mod verify_walk {
    pub use crate::verify::walk::ActionWeights as Weather;
    pub use crate::verify::walk::follow_log as by_log;
    pub use crate::verify::walk::random_walk as by_chance;
    pub use crate::verify::walk::run_to_quiescence as rest;
}

pub(crate) mod verify_world {
    pub use crate::verify::world::ActionKind as Kind;
    pub use crate::verify::world::CallStage as Stage;
    pub use crate::verify::world::ClientState as Client;
    pub use crate::verify::world::CrashPoint as Before;
    pub use crate::verify::world::Envelope as Mail;
    pub use crate::verify::world::IncomingCall as Call;
    pub use crate::verify::world::JobProgress as Journey;
    pub use crate::verify::world::JobSpec as Offered;
    pub use crate::verify::world::PageState as Page;
    pub use crate::verify::world::Payload as Parcel;
    pub use crate::verify::world::RunState as State;
    pub use crate::verify::world::TransferKey as Tie;
}

pub(crate) mod what_if {
    pub use crate::what_if::WhatIfSession as Page;
}
