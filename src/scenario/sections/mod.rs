//! The sections of a scenario file, starting from `root`. Each key is declared once; parsing,
//! printing and the schema all derive from that declaration.
//!
//! `defaults` adds the parts and keys that a minimal scenario omits.

pub(super) mod arrivals;
pub(super) mod call_paths;
pub(super) mod custom_strategies;
pub(crate) mod day_variation;
pub(crate) mod deadline;
pub(crate) mod defaults;
pub(super) mod design;
mod design_sizes;
pub(super) mod disturbances;
pub(super) mod documents;
pub(super) mod drains;
pub(crate) mod era;
pub(super) mod expect;
pub(super) mod failure_domains;
pub(super) mod fault_classes;
pub(crate) mod faults;
pub(super) mod lan_load;
pub(super) mod load_balancers;
pub(super) mod page_files;
pub(super) mod phone_numbers;
pub(crate) mod policy_names;
pub(super) mod protocol_checks;
pub(super) mod protocol_settings;
pub(super) mod queues;
pub(super) mod redundancy;
pub(super) mod root;
mod sequence;
pub(crate) mod server_behaviour;
pub(super) mod settings;
pub(super) mod shorthands;
pub(super) mod site_faults;
pub(super) mod standby;
pub(super) mod strategy_names;
pub(super) mod study;
pub(super) mod targets;
pub(super) mod topology;
pub(crate) mod traffic;
mod traffic_rate;
pub(super) mod trunk_quality;
pub(super) mod trunks;
pub(crate) mod turnaround;
pub(super) mod v34;
pub(crate) mod working_day;
