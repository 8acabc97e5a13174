//! The private items that faxsim's own tests, benchmarks and WebAssembly module need. They are no part
//! of the API, and may change in any release.

pub mod outline;

pub mod engine {
    pub use crate::base::engine::{
        Digest, DigestLevel, Distribution, EventKey, EventQueue, RandomStream, RandomStreams,
    };
}

pub mod experiment {
    pub use crate::analysis::experiment::{Source, Variation};
    pub use crate::analysis::store::saved_runs::describe_used_runs;

    pub mod design {
        pub use crate::analysis::experiment::design::{Design, WorkUnit};
    }

    pub mod in_order {
        pub use crate::base::in_order::map;
    }

    pub mod offered {
        pub use crate::analysis::experiment::offered::offered;
    }
}

pub mod record {
    pub use crate::record::events::Annotation;
    pub use crate::record::time_series::TimeSeries;

    pub mod state_history {
        pub use crate::record::state_history::{LineUse, StateHistory, Track};
    }

    pub mod causes {
        pub use crate::record::causes::{Cause, FailureReason, LatencyBreakdown};
    }

    pub mod metrics {
        pub use crate::record::metrics::{Metric, all};
    }

    pub mod revision {
        pub use crate::record::revision::REVISION;
    }
}

pub mod report {
    pub mod format {
        pub use crate::report::format::{index, mean, span};
    }

    pub mod origin {
        pub use crate::report::origin::Command;
    }

    pub mod page {
        #[cfg(feature = "figures")]
        pub mod search {
            pub use crate::report::page::search::{SearchSummary, html};
        }

        pub mod violation {
            pub use crate::report::page::violation::ViolationReport;
        }
    }
}

pub mod scenario {
    pub use crate::scenario::action_log::ActionLog;
    pub use crate::scenario::sections::faults::FaultSchedule;
    pub use crate::scenario::sections::policy_names::policy_names;
    pub use crate::scenario::sections::traffic::{Arrivals, Direction, LogRow};
    pub use crate::scenario::syntax::keys::{ScenarioKey, keys};

    pub mod limits {
        pub use crate::scenario::limits::{Limit, all};
    }
}

pub mod simulation {
    pub use crate::simulation::accounts::ledger::Ledger;
    pub use crate::simulation::handle::Simulation;
    pub use crate::simulation::metrics::time_series::{
        results_with_state_history, results_with_time_series,
    };
    pub use crate::simulation::metrics::waits::WaitFacts;
}

pub mod statistics {
    pub mod autocorrelation {
        pub use crate::base::statistics::autocorrelation::SuccessiveDifferences;
    }

    pub mod erlang {
        pub use crate::base::statistics::erlang::loss;
    }

    pub mod interval {
        pub use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, mean};
    }

    pub mod moments {
        pub use crate::base::statistics::moments::Moments;
    }

    pub mod significance {
        pub use crate::base::statistics::significance::difference;
    }
}

pub mod systems {
    pub use crate::node::systems::built_in::BUILT_IN_POLICIES;
    pub use crate::node::systems::registry::entries;

    pub mod crash {
        pub use crate::node::systems::crash::{Crash, catch};
    }
}

pub mod verify {
    pub use crate::verify::exemptions::ExemptionUses;

    pub mod check {
        pub use crate::verify::check::system::{State, Step, timeless};

        pub mod within_steps {
            pub use crate::verify::check::within_steps::check_within_steps;
        }
    }

    pub mod fuzz {
        pub use crate::verify::fuzz::invariants::incremental::SafetyChecker;
        pub use crate::verify::fuzz::observer::InvariantObserver;
        pub use crate::verify::fuzz::random::Sampler;

        pub mod waste {
            pub use crate::verify::fuzz::invariants::waste::{
                SharedQueueMonitor, find_idle_line, find_stranded_client, servers,
            };
        }

        pub mod campaign {
            pub use crate::verify::fuzz::campaign::{
                CampaignConfig, CampaignResult, DETERMINISM, run, run_seed,
            };
        }

        pub mod generator {
            pub use crate::verify::fuzz::generator::{append_random_actions, plan, scenario};
        }

        pub mod plan {
            pub use crate::verify::fuzz::plan::{
                BaseNetwork, FuzzPlan, PlanAction, PlanActionKind,
            };
        }

        pub mod shrink {
            pub use crate::verify::fuzz::shrink::shrink;
        }

        pub mod trial {
            pub use crate::verify::fuzz::trial::{TrialResult, run, run_full_length, run_scenario};
        }
    }

    pub mod invariants {
        pub use crate::verify::invariants::{
            DELIVERED_ONCE, EVERY_JOB_COMPLETES, NO_JOB_LOST, NO_RESOURCE_LEAKED, REPORTED_ONCE,
            REQUESTS_ARE_VALID, Violation, check_safety,
        };
    }

    pub mod log {
        pub use crate::verify::log::{ActionLine, ChosenAction, LogStart, format_comment};
    }

    pub mod mutants {
        pub use crate::verify::mutants::{MutantSetup, find};
    }

    pub mod replay {
        pub use crate::verify::replay::{RandomTail, ReplayResult, ViolationPoint, replay};
    }

    pub mod walk {
        pub use crate::verify::walk::{
            ActionWeights, Failure, follow_log, random_walk, run_to_quiescence, shorten,
        };
    }

    pub mod world {
        pub use crate::verify::world::{
            Action, Budget, CrashPoint, Envelope, JobSpec, Payload, Setting, World,
        };
    }
}

pub mod what_if {
    pub use crate::sizing::what_if::WhatIfSession;
}
