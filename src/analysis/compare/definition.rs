//! Turns a request into the alternatives, metrics and stopping rule of a study.

use std::collections::BTreeMap;

use super::default_metrics::{self, with_further_metrics};
use super::{CompareRequest, MSER_5, targets};
use crate::analysis::Analysis;
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::experiment::design::{Design, path_of, variations};
use crate::analysis::experiment::stopping::{MIN_REPLICATIONS, Precision, StoppingRule};
use crate::analysis::files::ComparedFile;
use crate::analysis::monitor::Monitor;
use crate::analysis::policies::{expand_all, resolve};
use crate::base::ordering::CompactSet;
use crate::base::units::Span;
use crate::node::systems::{self, Entry};
use crate::record::alternatives::{Focus, LOAD_KEY, Sweep};
use crate::record::conclusion::DEFAULT_METRICS;
use crate::record::metrics::{LAN_MESSAGES, never_flag};
use crate::record::study::FILE_PREFIX;
use crate::record::study::{StudyPlan, Variation};
use crate::record::tuning::{TunedKey, Tuning};
use crate::scenario::alignment::TrafficAlignment;
use crate::scenario::canonical_metric_name;
use crate::scenario::canonical_policy_name;
use crate::scenario::position_of_path;
use crate::scenario::{Axis, Combine, Constraint, LoadedScenario, Scenario, Study};

const DEFAULT_POLICIES: [&str; 4] = ["conventional", "patent", "hardened", "ideal-pool"];

/// Starts the path of a policy's setting.
const SETTINGS: &str = "settings.";
/// The table of `[settings]` that the selection strategies of several policies read.
const STRATEGY_SETTINGS: &str = "choose";

/// Starts the name of a metric that is added to the default ones.
const ADD_MARK: char = '+';

pub(super) const DEFAULT_REPLICATIONS: u32 = 20;

/// The limit on replications with `--precision`, unless `--replications` is given.
const DEFAULT_MAX_REPLICATIONS: u32 = 10_000;

/// The names of the metrics that a study records.
struct MetricLists {
    /// The metrics that the user lists, or else those of every study.
    names: Vec<String>,
    /// The metrics of `--metric +NAME`.
    added: Vec<String>,
    /// The default metrics of this site.
    further: Vec<String>,
}

impl CompareRequest {
    /// Builds the study's design: its variations, policies and metrics. `warm_up` is an
    /// estimate that replaces that of the files.
    pub(super) fn design(
        &self,
        analysis: &Analysis,
        warm_up: Option<Span>,
    ) -> Result<Design, AnalysisError> {
        let files = &analysis.files;
        let loaded = analysis.site();
        let monitor = &*analysis.store.monitor;
        let mut study = loaded.scenario.study.clone();
        if let Some(baseline) = &self.baseline
            && (files.len() > 1 && self.policies.is_empty() || baseline.contains(".toml"))
        {
            return Err(invalid(
                "--baseline names one of the policies of --policy; in `compare old.toml new.toml`, \
                 the first file is the baseline",
            ));
        }
        if files.len() > 1 {
            (study.policy, study.baseline) = (Some(vec![loaded.scenario.policy]), None);
            study.vary.clear();
            study.only.clear();
        }

        let resolve_policy = |option: &str, name: &str| {
            let define_hint =
                "define a selection strategy with --set \"policies.NAME.highest=EXPRESSION\"";
            resolve(option, name, &loaded.scenario, define_hint).inspect_err(|_| {
                if files.len() > 1 {
                    let first = &files[0].name;
                    monitor.note(&format!(
                        "--policy applies to every file, so {first} must define it"
                    ));
                }
            })
        };
        let policies: Vec<&str> = if self.policies.is_empty() {
            default_policies(analysis, &study)
        } else {
            expand_all(&self.policies, &loaded.scenario)
                .iter()
                .map(|name| resolve_policy("--policy", name))
                .collect::<Result<_, _>>()?
        };
        if let Some(duplicate_index) =
            (1..policies.len()).find(|&index| policies[..index].contains(&policies[index]))
        {
            return Err(invalid(format!(
                "the policy `{}` is listed twice",
                policies[duplicate_index]
            )));
        }
        let baseline = match &self.baseline {
            Some(name) => resolve_policy("--baseline", name)?,
            None => study.baseline.filter(|_| self.policies.is_empty()).unwrap_or(policies[0]),
        };
        let baseline_index =
            policies.iter().position(|policy| *policy == baseline).ok_or_else(|| {
                invalid(format!(
                    "the baseline `{baseline}` is not among the policies; add it to --policy"
                ))
            })?;
        let MetricLists { names, added, further } = self.metric_lists(analysis, &study)?;
        let metrics: Vec<_> = names.iter().map(String::as_str).collect();
        let mut variations =
            self.variations(&study, loaded.overrides(), monitor).map_err(invalid)?;
        if files.len() > 1 {
            variations = self.for_each_file(analysis, &variations);
        }
        if loaded.overrides().iter().any(|option| path_of(option) == "policy") {
            return Err(invalid(
                "choose the policies to compare with --policy, not with --set".to_owned(),
            ));
        }
        for variation in &mut variations {
            variation.set.extend(warm_up.map(|warm_up| format!("warm-up={warm_up}")));
        }
        if variations.is_empty() {
            return Err(invalid(
                "no variation satisfies the conditions of --only or `only`".to_owned(),
            ));
        }
        let sources: Vec<_> =
            files.iter().map(|file| (file.name.as_str(), file.loaded.file())).collect();
        let to_load =
            if self.is_listing { validation_sample(&variations) } else { variations.clone() };
        let build = |metrics: &[&str]| {
            Design::of_files(&sources, to_load.clone(), &policies, baseline_index, metrics)
        };
        // Runs record the metrics of the site even if others are named, for a later command on their folder.
        let mut design = with_further_metrics(&metrics, further, &added, &build)?;
        if self.names_metrics(&study) {
            design.plan.metrics.truncate(metrics.len());
            design.requested.truncate(metrics.len());
        }
        design.plan.variations = variations;
        design.plan.batches = self.batches.or(study.batches).unwrap_or(1);
        Ok(design)
    }

    fn metric_lists(
        &self,
        analysis: &Analysis,
        study: &Study,
    ) -> Result<MetricLists, AnalysisError> {
        let loaded = analysis.site();
        let mut names = self.listed_metrics(study, &loaded.scenario)?;
        let added = self.added_metrics(&loaded.scenario);
        let mut further = default_metrics::of_site(loaded, &added);
        let mut keys = self.vary.iter().chain(study.vary.iter().map(|axis| &axis.path));
        if keys.any(|key| key.trim_start().starts_with(SETTINGS)) {
            // They are the usual price of a faster setting.
            add_new(&mut further, vec![LAN_MESSAGES.to_owned()]);
        }
        let files = &analysis.files;
        if files.iter().any(|file| file.loaded.scenario.has_faults()) {
            add_new(&mut further, default_metrics::of_failover(&loaded.scenario));
        }
        if files.iter().any(|file| file.loaded.scenario.has_permanent_fault()) {
            add_never_flags(&mut names);
            add_never_flags(&mut further);
        }
        Ok(MetricLists { names, added, further })
    }

    /// Returns the metrics that the request or the `study` names, or else those of every default study.
    fn listed_metrics(&self, study: &Study, site: &Scenario) -> Result<Vec<String>, AnalysisError> {
        let mut metrics = if self.names_metrics_itself() {
            for_each_server(&self.metrics, site)
        } else {
            let defaults = || DEFAULT_METRICS.iter().map(|&name| name.to_owned()).collect();
            study.metrics.clone().unwrap_or_else(defaults)
        };
        if study.metrics.is_some() {
            add_new(&mut metrics, self.added_metrics(site));
        }
        match (1..metrics.len()).find(|&index| metrics[..index].contains(&metrics[index])) {
            Some(index) => Err(invalid(format!("the metric `{}` is listed twice", metrics[index]))),
            None => Ok(metrics),
        }
    }

    /// Returns the metrics that the request adds to the usual ones. One [`ADD_MARK`] applies to its whole list.
    fn added_metrics(&self, site: &Scenario) -> Vec<String> {
        if self.names_metrics_itself() {
            return Vec::new();
        }
        let names = self.metrics.iter().map(|name| name.trim_start_matches(ADD_MARK).to_owned());
        let names = for_each_server(&names.collect::<Vec<_>>(), site);
        names.iter().map(|name| canonical_metric_name(name)).collect()
    }

    fn names_metrics_itself(&self) -> bool {
        !self.metrics.is_empty() && !self.metrics.iter().any(|name| name.starts_with(ADD_MARK))
    }

    fn names_metrics(&self, study: &Study) -> bool {
        self.names_metrics_itself() || study.metrics.is_some()
    }

    /// Returns the overrides for all runs: `--set`, plus `--warm-up` if it is a duration.
    pub(crate) fn overrides_with_warm_up(&self, set: &[String]) -> Vec<String> {
        let duration = self.warm_up.as_ref().filter(|duration| *duration != MSER_5);
        let warm_up = duration.map(|warm_up| format!("warm-up={warm_up}"));
        set.iter().cloned().chain(warm_up).collect()
    }

    /// Returns the variations given by `--vary` or, without that option, by the scenario's
    /// `[study]` table.
    fn variations(
        &self,
        study: &Study,
        set: &[String],
        monitor: &dyn Monitor,
    ) -> Result<Vec<Variation>, String> {
        let parse_axis = |text: &String| {
            Axis::parse(text).map_err(|message| format!("--vary {text}: {message}"))
        };
        let parse_constraint = |text: &String| {
            Constraint::parse(text).map_err(|message| format!("--only {text}: {message}"))
        };
        let axes: Vec<_> = self.vary.iter().map(parse_axis).collect::<Result<_, _>>()?;
        for (axis, text) in axes.iter().zip(&self.vary) {
            if let Some(last) = axis.truncated_range_end(text) {
                monitor.note(&format!("--vary {text} has a step of 1, so it ends at {last}; give another step after a colon, as in load=0.5..2:0.5"));
            }
        }
        let mut constraints: Vec<_> =
            self.only.iter().map(parse_constraint).collect::<Result<_, _>>()?;
        if !axes.is_empty() {
            let combine = if self.lockstep { Combine::Lockstep } else { Combine::Cartesian };
            return variations(&axes, combine, &constraints, set);
        }
        constraints.extend(study.only.iter().cloned());
        let combine = if self.lockstep { Combine::Lockstep } else { study.combine };
        variations(&study.vary, combine, &constraints, set)
    }

    /// Returns whether the request or the `study` says how many runs to make.
    pub(super) const fn states_runs(&self, study: &Study) -> bool {
        self.replications.is_some() || study.replications.is_some() || self.precision.is_some()
    }

    pub(super) fn stopping_rule(
        &self,
        study: &Study,
        plan: &StudyPlan,
    ) -> Result<StoppingRule, AnalysisError> {
        let requested = self.replications;
        let Some(text) = &self.precision else {
            let default = if plan.batches > 1 { 1 } else { DEFAULT_REPLICATIONS };
            let max_replications = requested.or(study.replications).unwrap_or(default);
            if max_replications == 0 || max_replications == 1 && plan.batches == 1 {
                let message = "a single run gives no confidence interval; raise --replications, or use --batches";
                return Err(invalid(message));
            }
            return Ok(StoppingRule { most: max_replications, precision: None });
        };
        let invalid = |reason: String| invalid(format_args!("--precision {text}: {reason}"));
        let Some((metric, percent_text)) = text.split_once('=') else {
            return Err(invalid("write METRIC=PERCENT, such as delivery_time.p95=5%".to_owned()));
        };
        let metric_index = plan
            .metrics
            .iter()
            .position(|known| known.name == canonical_metric_name(metric.trim()))
            .ok_or_else(|| {
                invalid(format!("`{metric}` is not among the metrics; add it with --metric"))
            })?;
        let percent = percent_text
            .trim()
            .strip_suffix('%')
            .and_then(|number| number.trim().parse::<f64>().ok());
        let fraction = percent.map(|percent| percent / 100.0).filter(|fraction| *fraction > 0.0);
        let fraction = fraction
            .ok_or_else(|| invalid("the precision must be a percentage, such as 5%".to_owned()))?;
        let max_replications = requested.unwrap_or(DEFAULT_MAX_REPLICATIONS);
        Ok(StoppingRule {
            most: max_replications,
            precision: Some(Precision {
                metric: metric_index,
                share: fraction,
                least_replications: MIN_REPLICATIONS,
            }),
        })
    }

    /// Repeats the `variations` for each of the `files`.
    fn for_each_file(&self, analysis: &Analysis, variations: &[Variation]) -> Vec<Variation> {
        let files = &analysis.files;
        let mut repeated = Vec::new();
        for ComparedFile { name, loaded, .. } in files {
            let choice = format!("{FILE_PREFIX}{name}");
            let alignment = TrafficAlignment::new(loaded, &files[0].loaded);
            for variation in variations {
                let mut own = alignment.overrides_after(&variation.set);
                own.extend(
                    self.policies.is_empty().then(|| format!("policy={}", loaded.scenario.policy)),
                );
                let name = if self.vary.is_empty() {
                    choice.clone()
                } else {
                    format!("{choice}, {}", variation.name)
                };
                repeated.push(Variation {
                    name,
                    set: [std::slice::from_ref(&choice), &variation.set, &own].concat(),
                });
            }
        }
        repeated
    }

    /// A user who varies the site and names no policy asks about the variations.
    pub(super) fn focus(
        &self,
        loaded: &LoadedScenario,
        design: &Design,
    ) -> Result<Focus, AnalysisError> {
        let plan = &design.plan;
        let varied = plan.varied();
        let mut x = self.x.as_deref();
        if let Some(index) = x.and_then(|key| position_of_path(&varied, key)) {
            x = Some(varied[index]);
        }
        if let Some(key) = x
            && Sweep::of_key(plan, key).is_none()
        {
            return Err(invalid(format_args!(
                "--x {key}: name a key to which --vary gives several numbers or quantities"
            )));
        }
        let names_policies = !self.policies.is_empty()
            || self.baseline.is_some()
            || loaded.scenario.study.policy.is_some();
        let (conditions, choices): (Vec<_>, Vec<_>) =
            varied.into_iter().partition(|key| loaded.is_condition(key));
        let varies_site = choices.iter().any(|key| !key.starts_with(SETTINGS));
        let ranks_policies = !varies_site || names_policies && plan.policies.len() > 1;
        let is_tuned =
            ranks_policies && !plan.compares_files() && self.against.is_none() && !self.is_listing;
        let has_site_metrics = !self.names_metrics(&loaded.scenario.study)
            && plan.metrics.len() > DEFAULT_METRICS.len();
        Ok(Focus {
            targets: if has_site_metrics { targets::metric_names(loaded) } else { Vec::new() },
            limits: Vec::new(),
            added: if has_site_metrics { self.added_metrics(&loaded.scenario) } else { Vec::new() },
            tuned: if is_tuned { tuned_keys(design) } else { Vec::new() },
            counted: counted_groups(loaded, plan),
            x: x.map(str::to_owned),
            policy: (varies_site && !names_policies).then(|| loaded.scenario.policy.to_owned()),
            conditions: conditions
                .into_iter()
                .filter(|key| *key != LOAD_KEY)
                .map(str::to_owned)
                .collect(),
        })
    }
}

/// Returns the varied keys of `[settings]` that some policy reads, unless they only change with the conditions.
fn tuned_keys(design: &Design) -> Vec<TunedKey> {
    let plan = &design.plan;
    let mut keys = Vec::new();
    for path in plan.varied() {
        let Some((table, _)) = path.strip_prefix(SETTINGS).and_then(|rest| rest.split_once('.'))
        else {
            continue;
        };
        let mut policies = Vec::new();
        for (index, name) in plan.policies.iter().enumerate() {
            let configured = |variation| design.scenario(variation, index).configured_policy();
            let is_changed =
                (1..plan.variations.len()).any(|variation| configured(variation) != configured(0));
            let (protocol, _) = name.split_once('/').unwrap_or((name, ""));
            let is_read = table == STRATEGY_SETTINGS || canonical_policy_name(table) == protocol;
            if is_changed && is_read {
                policies.push(name.clone());
            }
        }
        if !policies.is_empty() {
            keys.push(TunedKey { path: path.to_owned(), policies });
        }
    }
    let tuning = Tuning::new(plan, &keys);
    if (0..plan.variations.len()).all(|variation| tuning.first_of_condition(variation) == variation)
    {
        keys.clear();
    }
    keys
}

/// Returns the values for [`Focus::counted`].
fn counted_groups(loaded: &LoadedScenario, plan: &StudyPlan) -> BTreeMap<String, String> {
    let mut sections = BTreeMap::new();
    for key in plan.varied() {
        if let [section, _, "count"] = loaded.full_path(key).split('.').collect::<Vec<_>>()[..] {
            sections.insert(key.to_owned(), section.to_owned());
        }
    }
    sections
}

/// Returns the policies of a request that names none: those of the `study`, or else the defaults and the
/// file's own, followed by each `--node`.
fn default_policies(analysis: &Analysis, study: &Study) -> Vec<&'static str> {
    let mut policies = study.policy.as_deref().unwrap_or(&DEFAULT_POLICIES).to_vec();
    // Several files each run their own policy.
    if analysis.files.len() > 1 {
        return policies;
    }
    let own = study.policy.is_none().then_some(analysis.site().scenario.policy);
    let nodes = systems::entries().filter(|entry| entry.default_policy().program().is_some());
    for policy in own.into_iter().chain(nodes.map(Entry::name)) {
        if !policies.contains(&policy) {
            policies.push(policy);
        }
    }
    policies
}

/// Adds the metrics that count the runs which the times among `names` leave out.
fn add_never_flags(names: &mut Vec<String>) {
    let flags: Vec<_> =
        names.iter().filter_map(|name| Some(never_flag(name)?.to_owned())).collect();
    add_new(names, flags);
}

fn add_new(names: &mut Vec<String>, further: Vec<String>) {
    for name in further {
        if !names.contains(&name) {
            names.push(name);
        }
    }
}

/// Replaces each of `metrics` that starts with `SERVER.` with that metric of every server.
fn for_each_server(metrics: &[String], scenario: &Scenario) -> Vec<String> {
    let mut expanded = Vec::new();
    for metric in metrics {
        match metric.strip_prefix("SERVER.") {
            Some(rest) => {
                expanded.extend(
                    scenario.servers.iter().map(|server| format!("{}.{rest}", server.name)),
                );
            }
            None => expanded.push(metric.clone()),
        }
    }
    expanded
}

/// Selects the variations that `--list` loads to validate the study. A variation is selected if it
/// is the first to use some override, up to a limit. The last variation is always selected. Loading
/// an override once suffices, because an invalid value is invalid in every variation.
fn validation_sample(variations: &[Variation]) -> Vec<Variation> {
    const MAX_VARIATIONS: usize = 200;
    let mut seen_overrides = CompactSet::new();
    // Uses `count` rather than `any`, so that all overrides of a variation are marked as seen.
    let sample = variations.iter().filter(|variation| {
        variation.set.iter().filter(|setting| seen_overrides.insert(*setting)).count() > 0
    });
    let mut sample: Vec<_> = sample.take(MAX_VARIATIONS).cloned().collect();
    sample.extend(variations.last().filter(|last| sample.last() != Some(last)).cloned());
    sample
}
