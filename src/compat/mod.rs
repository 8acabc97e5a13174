//! Former names of public items, kept so that existing programs compile. Nothing else in the crate
//! uses them.
//!
//! Each module here is re-exported, hidden, by the public module whose path its name spells. A
//! renamed type, function or module is an alias; a renamed method is a deprecated wrapper in
//! `methods`. The re-export is also `#[deprecated]`, so that `cargo-semver-checks` still checks the
//! old names. A field, variant or trait method keeps its name, and gets a `#[doc(alias)]`.

mod methods;

pub(crate) mod engine {
    pub use crate::engine::{
        DigestLevel as Grain, EventKey as Key, EventQueue as Queue, RandomStream as Stream,
        RandomStreams as Streams, choose_weighted as by_weight,
    };
}

pub(crate) mod experiment {
    pub use crate::experiment::StudyError as Trouble;
}

pub(crate) mod experiment_design {
    pub use crate::experiment::design::WorkUnit as Unit;
}

pub(crate) mod experiment_offered {
    pub use crate::experiment::offered::{OfferedLoad as Offered, UNLIMITED_LINES as LINES};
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
    pub use crate::network::lan::{LanEventSink as Sink, LanPath as Path};
}

pub(crate) mod network_lan_fluid {
    pub use crate::network::lan::fluid::{FluidNetwork as Fluid, MAX_SEGMENT_SIZE as ONE_SEGMENT};
}

pub(crate) mod network_pstn {
    pub use crate::network::pstn::LineState as Line;
}

pub(crate) mod network_storage {
    pub use crate::network::storage::{
        IncomingKey as Incoming, MeteredStorage as Storage, SpaceLevel as Room,
    };
}

pub(crate) mod protocol {
    pub use crate::protocol::{
        ClusterLayout as Layout, CustomPolicy as Policy, DiagnosisReason as Subject,
        DiagnosisResult as Findings, DispatcherAction as Act, FaxSpooler as Faxes,
        FreeCapacity as Free, HandoverPurpose as Purpose, HandoverSide as Side,
        JobOptions as Handling, Medium as Way, NodeView as View, OfferRanking as Order,
        PatentSettings as SeedSettings, RequestTopic as About, RetryPolicy as Retries,
        SelectionStrategy as Choose, ServerSetup as Setup, StateReport as State,
    };
}

pub(crate) mod record {
    pub use crate::record::{
        BridgeRecord as Bridge, CallStats as Calls, ExtendedMetrics as More, JobCounts as Jobs,
        LanRecord as Lan, OnTimeCounts as InTime, ServerRecord as Server, ServiceLevel as Within,
        TakeoverCount as Takeovers, TimeStats as Times, TimesByDirection as ByDirection,
        TrafficRecord as Traffic, TrunkRecord as Trunk, time_series as course,
    };
}

pub(crate) mod record_causes {
    pub use crate::record::causes::{
        CauseTotals as Causes, FailureReason as End, LatencyBreakdown as Reckoning,
        TimeByCause as Spent,
    };
}

pub(crate) mod record_metrics {
    pub use crate::record::metrics::{
        DEFAULT_LIMITS as USUAL_LIMITS, MetricValue as Value, canonical_name as spelled,
    };
}

pub(crate) mod record_sizing {
    pub use crate::record::sizing::{
        AnalyticEstimates as Others, ServerOutage as Outage, SizingTrial as Tried,
        TargetVerdict as Met,
    };
}

pub(crate) mod record_study {
    pub use crate::record::study::{
        ExactValues as Exact, ReplicationValues as Outcome, StudyMetric as Measured,
        StudyPlan as Plan, SweepAxis as Scale,
    };
}

pub(crate) mod record_time_series {
    pub use crate::record::time_series::{
        DeliveryTimeCdf as Distribution, LanSeries as LanCourse, NetworkLayout as Network,
        NotableJob as Remarkable, OutagePeriod as Outage, RunData as Run,
        ServerSeries as ServerCourse, TimeSeries as Course, TrunkSeries as TrunkCourse,
    };
}

pub(crate) mod record_verdict {
    pub use crate::record::verdict::{
        CheckRecord as Check, CheckVerdict as Verdict, ExactComparison as Exact,
        belongs_to_file as is_of,
    };
}

pub(crate) mod report {
    pub use crate::report::format as words;
}

pub(crate) mod report_comparison {
    pub use crate::report::comparison::{
        RunsWriter as Runs, VERDICT_NAMES as ALL_WORDS, constant_value as same_everywhere,
        format_estimate as estimate, verdict_name as words,
    };
}

pub(crate) mod report_csv {
    pub use crate::report::csv::{
        JobRow as Job, JobWriter as Jobs, MessageRow as Message, time_series as over_time,
    };
}

pub(crate) mod report_figure {
    pub use crate::report::figure::deviations as agreements;
}

#[cfg(feature = "figures")]
pub(crate) mod report_figure_curves {
    pub use crate::report::figure::curves::{ExactValues as Exact, draw_sized as draw_as};
}

#[cfg(feature = "figures")]
pub(crate) mod report_figure_intervals {
    pub use crate::report::figure::intervals::draw_sized as draw_as;
}

pub(crate) mod report_figure_over_time {
    pub use crate::report::figure::over_time::TimeAxis as Times;
}

pub(crate) mod report_format {
    pub use crate::report::format::{
        Timestamp as At, escape_xml as escaped, percentage as share, shell_quote as quoted,
        time_of_week as clock, value_with_unit as amount,
    };
}

pub(crate) mod report_page {
    pub use crate::report::page::violation as breach;
}

pub(crate) mod report_page_campaign {
    pub use crate::report::page::campaign::{COVERAGE_FILE as MARKS, write_coverage_csv as marks};
}

pub(crate) mod report_page_checks {
    pub use crate::report::page::checks::{
        CHECKS_FILE as CHECKS, EXACT_VALUES_FILE as EXACT, FailureChart as Chart,
        write_exact_values_csv as exact,
    };
}

pub(crate) mod report_page_mutants {
    pub use crate::report::page::mutants::{MUTANTS_FILE as MUTANTS, MutantResult as Looked};
}

pub(crate) mod report_page_run {
    pub use crate::report::page::run::{
        DISTRIBUTIONS_FILE as DISTRIBUTIONS, ExpectationResult as Expected,
        OUTAGES_FILE as OUTAGES, TIME_SERIES_FILE as OVER_TIME,
    };
}

#[cfg(feature = "figures")]
pub(crate) mod report_page_search {
    pub use crate::report::page::search::{
        DEPTHS_FILE as DEPTHS, SearchSummary as Search, write_depths_csv as depths,
    };
}

pub(crate) mod report_page_sequence {
    pub use crate::report::page::sequence::{
        CHART_FILE as CHART, ExpectedChart as Described, MESSAGES_FILE as MESSAGES,
        STORY_FILE as STORY, SequenceReport as Sequence,
    };
}

#[cfg(feature = "figures")]
pub(crate) mod report_page_study {
    pub use crate::report::page::study::{StudyProvenance as Source, figures_sized as figures_as};
}

pub(crate) mod report_page_violation {
    pub use crate::report::page::violation::ViolationReport as Breach;
}

pub(crate) mod report_sequence {
    pub use crate::report::sequence::{MarkKind as Sign, TextChart as Chart, arrow_line as line};
}

pub(crate) mod report_sequence_svg {
    pub use crate::report::sequence_svg::{
        ArrowEnd as End, BarState as State, SequenceChart as Drawing, StateBar as Bar,
    };
}

pub(crate) mod report_story {
    pub use crate::protocol::CallResult as Outcome;
    pub use crate::record::events::MessageFault as Mishap;
    pub use crate::report::story::{
        BlockedCallOutcome as Turned, CallFailure as CallTrouble, CancelReason as Void,
        ContinueReason as Wanted, HandoverPurpose as Purpose, JobEnd as End, JobEvent as JobNews,
        MessageKind as What, NetworkComponent as Thing, NetworkEvent as NetworkNews,
        Reachability as Reach, StoryMessage as Message,
    };
}

pub(crate) mod report_tables {
    pub use crate::report::tables::MUTANT_COLUMNS as MUTANTS;
}

pub(crate) mod report_xferfaxlog {
    pub use crate::report::xferfaxlog::{CallRecord as Call, LogWriter as Calls};
}

pub(crate) mod scenario {
    pub use crate::scenario::{
        BuiltinSettings as ShippedSettings, FaultSchedule as When, FullTestOverrides as Full,
        LoadedScenario as Loaded, LogHeader as LogHead, MessageFault as Effect,
        MetricClaim as Claim, NetworkHeader as NetworkHead, PhoneNumber as Number,
        RateStage as Stage, RetryIntervals as Pauses, ScenarioError as Problem,
        SelectionSettings as ChooseSection, TrafficMix as Mix, unquote as bare,
    };
}

pub(crate) mod scenario_hours {
    pub use crate::scenario::hours::WeeklyHours as Hours;
}

pub(crate) mod simulation {
    pub use crate::simulation::{
        CallParties as Caller, DialAttempt as Dial, DialOutcome as Finds, FinishedCall as CallOver,
        FinishedRun as Finished, MetricsCollector as Measures, ServerLoad as Levels,
        TraceEvent as Happening, run_with_time_series as run_with_course,
    };
}

pub(crate) mod station {
    pub use crate::station::{
        DestinationQueues as Numbers, IncomingKey as Incoming, PageState as Page,
        PendingEncodings as Coding, Reservation as Promise, Reservations as Promises,
        ResourceStatus as Look, SpaceLevel as Room, TransferKey as Tie, VolatileState as Memory,
        restart_inputs as told_after_start,
    };
}

pub(crate) mod statistics {
    pub use crate::statistics::{autocorrelation as succession, significance as verdict};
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
    pub use crate::statistics::interval::{
        DEFAULT_CONFIDENCE as LEVEL, MeanEstimate as Mean, mean_from_moments as of_moments,
    };
}

pub(crate) mod statistics_quantiles {
    pub use crate::statistics::quantiles::{
        MAX_EXACT_VALUES as EXACT, MAX_RELATIVE_ERROR as WIDTH, QuantileSketch as Sample,
    };
}

pub(crate) mod statistics_significance {
    pub use crate::statistics::significance::PairedVerdict as Verdict;
}

pub(crate) mod systems {
    pub use crate::systems::{
        BUILT_IN_POLICIES as ALL, DispatcherAction as Act, DynNode as Logic, PolicyInfo as System,
        RegisteredProtocol as Registered,
    };
}

pub(crate) mod units_text {
    pub use crate::units::text::format_range as range_in_words;
}

pub(crate) mod verify_check {
    pub use crate::verify::check::{ActionCoverage as Reached, CounterexampleTrace as Broken};
}

pub(crate) mod verify_expect {
    pub use crate::verify::expect::{
        Evaluation as Judgement, evaluate as judge, evaluate_agreement as agree,
        max_half_width as width_allowed, metric_value as value,
    };
}

pub(crate) mod verify_fuzz {
    pub use crate::verify::fuzz::{
        InvariantObserver as Watch, coverage_points as marks, generator as chance,
        invariants as laws,
    };
}

pub(crate) mod verify_fuzz_campaign {
    pub use crate::verify::fuzz::campaign::{
        CampaignConfig as Effort, CampaignResult as Outcome, DETERMINISM as SAME_TWICE,
        run_seed as breach,
    };
}

pub(crate) mod verify_fuzz_coverage_points {
    pub use crate::verify::fuzz::coverage_points::{
        CoverageCounts as Marks, CoveragePoint as Mark,
    };
}

pub(crate) mod verify_fuzz_generator {
    pub use crate::verify::fuzz::generator::append_random_actions as tail;
}

pub(crate) mod verify_fuzz_invariants {
    pub use crate::verify::fuzz::invariants::{
        ObservedRun as Run, check_quiescent as at_rest, check_safety as always,
        is_quiescent as is_at_rest, unsettled_jobs as open,
    };
}

pub(crate) mod verify_fuzz_plan {
    pub use crate::verify::fuzz::plan::{
        BaseNetwork as Network, FuzzPlan as Plan, PlanAction as Action, PlanActionKind as Kind,
    };
}

pub(crate) mod verify_fuzz_shrink {
    pub use crate::verify::fuzz::shrink::Counterexample as Breach;
}

pub(crate) mod verify_fuzz_trial {
    pub use crate::verify::fuzz::trial::{TrialResult as Trial, run_full_length as run_whole};
}

pub(crate) mod verify_golden {
    pub use crate::verify::golden::{Divergence as Difference, GoldenRecord as Golden};
}

pub(crate) mod verify_invariants {
    pub use crate::verify::invariants::{
        EVERY_JOB_COMPLETES as COMES_TO_AN_END, NO_JOB_LOST as NONE_IS_LOST,
        NO_RESOURCE_LEAKED as NOTHING_IS_LEFT, REPORTED_ONCE as TOLD_ONCE,
        REQUESTS_ARE_VALID as ASKS_FOR_WHAT_IS, check_drained as after_drain,
        check_quiescent as at_rest, check_safety as always,
    };
}

pub(crate) mod verify_letters {
    pub use crate::verify::letters::{ExpectedMessage as Letter, format_line as line};
}

pub(crate) mod verify_log {
    pub use crate::verify::log::{
        ActionLine as Line, ChosenAction as Taken, LogStart as Start, format_comment as remark,
        format_log as text, format_quiescence_comment as rest_as_remarks,
        format_violation_comment as law,
    };
}

pub(crate) mod verify_mutants {
    pub use crate::verify::mutants::{
        MutantSetup as Place, find_by_fuzzing as find_by_chance, scenario_overrides as network_set,
    };
}

pub(crate) mod verify_replay {
    pub use crate::verify::replay::{
        RandomTail as Tail, ReplayObserver as Watch, ReplayResult as Outcome, Replayer as Replay,
        SkippedLine as Skipped, ViolationPoint as Place,
    };
}

pub(crate) mod verify_walk {
    pub use crate::verify::walk::{
        ActionWeights as Weather, follow_log as by_log, random_walk as by_chance,
        run_to_quiescence as rest,
    };
}

pub(crate) mod verify_world {
    pub use crate::verify::world::{
        ActionKind as Kind, CallStage as Stage, ClientState as Client, CrashPoint as Before,
        Envelope as Mail, IncomingCall as Call, JobProgress as Journey, JobSpec as Offered,
        PageState as Page, Payload as Parcel, RunState as State, TransferKey as Tie,
    };
}

pub(crate) mod what_if {
    pub use crate::sizing::what_if::WhatIfSession as Page;
}
