//! `faxsim compare`: many runs of a scenario and its variations under several rules, and who is better at
//! what, as far as anybody can tell.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::{Args, ValueEnum, value_parser};

use super::callers::Beside;
use super::exit::{Exit, Failure};
use super::rules::known;
use super::study::paper::Paper;
use super::study::{Keeping, Place, Work, output, shard, units, wrong};
use super::{examples, file_name, load, options, queues, running, screen};
use crate::experiment::Source;
use crate::experiment::design::{Design, path_of, variations};
use crate::experiment::stopping::{Precision, StoppingRule};
use crate::experiment::warm_up::WarmUp;
use crate::record::metrics::canonical_name;
use crate::record::study::{Finding, StudyPlan, Variation};
use crate::report::format;
use crate::report::origin::Command;
use crate::report::page::FILE;
use crate::report::{comparison, json};
use crate::scenario::{Axis, Combine, Constraint, LoadedScenario, Overrides, Scenario, Study};
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::study_store::manifest::{self, StudyManifest};
use crate::study_store::shard::Shard;
use crate::units::Span;

const EXAMPLES: &str = "  faxsim compare office.toml
  faxsim compare office.toml --policy conventional,hardened --vary load=0.5..2:0.25
  faxsim compare office.toml --vary server1.lines=1..4 --vary server2.lines=1..4 \\
      --only \"server1.lines <= server2.lines\" --list
  faxsim compare office.toml --metric lost,delivery_time.p95 --precision delivery_time.p95=5%
  faxsim compare office.toml --set length=\"1000 h\" --warm-up \"10 h\" --batches 30
  faxsim compare office.toml --replications 1000 --out study    # can be interrupted and resumed
  faxsim compare office.toml --vary load=0.5..2:0.5 --report study --open
  faxsim compare office.toml --vary load=0.5..2:0.5 --report study --figure-size 85x60
  faxsim compare office.toml --out study --shard 0/4            # then faxsim merge study";

/// The rules that are compared where nobody says which.
const RULES: [&str; 4] = ["conventional", "seed", "hardened", "ideal-pool"];

/// What is measured where nobody says what.
const METRICS: [&str; 8] = [
    "refused",
    "abandoned",
    "lost",
    "doubled",
    "late",
    "takeovers",
    "delivery_time.p95",
    "jain.carried",
];

/// What `--warm-up` says where pilot runs are to tell.
const MSER_5: &str = "mser-5";

/// Replications where nobody says how many.
const REPLICATIONS: u32 = 20;

/// The most replications that a precision may take where nobody says how many.
const MOST_REPLICATIONS: u32 = 10_000;

/// Compare policies and variations of a scenario over many runs
///
/// In each replication, all policies get the same faxes, pages and faults. For each metric, a table shows the mean, the
/// difference from the baseline, and whether that is significant. --out saves all values as CSV and JSON. Options that
/// you leave out are taken from the scenario's `[study]` table.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of the command line")]
pub(super) struct Compare {
    /// The scenario file
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Override a scenario value in all runs, such as `server1.lines=6`; repeatable
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<String>,
    /// The policies to compare, separated by commas
    #[arg(long, visible_alias = "policy", value_name = "POLICY", value_delimiter = ',')]
    rules: Vec<String>,
    /// The policy that the others are compared with [default: the first]
    #[arg(long, value_name = "POLICY")]
    baseline: Option<String>,
    /// Vary a scenario value over a list such as load=0.5,1,2, or a range such as server1.lines=1..8
    /// or answers.rate=10..60:10 /h. If repeated, all combinations are run
    #[arg(long, value_name = "PATH=VALUES")]
    vary: Vec<String>,
    /// Pair the values of the --vary options by position instead of running all combinations
    #[arg(long)]
    lockstep: bool,
    /// Run only the combinations that satisfy this, such as "server1.lines <= server2.lines"; repeatable
    #[arg(long, value_name = "COMPARISON")]
    only: Vec<String>,
    /// The metrics to show, separated by commas; `faxsim metrics` lists them
    #[arg(long = "metric", value_name = "NAME", value_delimiter = ',')]
    metrics: Vec<String>,
    /// Exclude a warm-up period from every run: a duration, or `mser-5` to estimate it from pilot runs
    #[arg(long, value_name = "TIME")]
    warm_up: Option<String>,
    /// Number of runs per combination; with --precision, the maximum
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..))]
    replications: Option<u32>,
    /// Use batch means: split one long run into N batches, each of which counts as a replication
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(2..=10_000))]
    batches: Option<u32>,
    /// Add replications until this metric's confidence interval is this narrow, such as `delivery_time.p95=5%`
    #[arg(long, value_name = "METRIC=PERCENT")]
    precision: Option<String>,
    #[command(flatten)]
    keeping: Keeping,
    /// Like --out, and also write plots and a report, index.html
    #[arg(long, value_name = "DIR", group = "folder")]
    report: Option<PathBuf>,
    #[command(flatten)]
    paper: Paper,
    /// Open the report in your browser
    #[arg(long, requires = "report")]
    open: bool,
    /// Run one shard of the study: K/N with K from 0, or `slurm` or `kubernetes/N` in an array job. `faxsim merge`
    /// combines the shards
    #[arg(long, value_name = "K/N", requires = "folder", conflicts_with = "precision", value_parser = shard::parse)]
    shard: Option<Shard>,
    /// List the planned runs without running them
    #[arg(long)]
    list: bool,
    /// Output format
    #[arg(long, value_name = "FORMAT", default_value = "table")]
    format: Format,
    /// Print the findings as JSON: the worst cases and the best policy, plus everything in `--format json`
    #[arg(long, conflicts_with_all = ["format", "list", "shard"])]
    json: bool,
}

/// How what was found is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// Human-readable tables
    Table,
    /// One row per variation, policy and metric
    Csv,
    /// The same rows as JSON
    Json,
}

impl Format {
    /// What was found with this revision of the model.
    pub(super) fn text(
        self,
        revision: u32,
        plan: &StudyPlan,
        found: &[Finding],
    ) -> Result<String, Failure> {
        Ok(match self {
            Self::Table => comparison::tables(plan, found),
            Self::Json => json::study::render(revision, plan, found),
            Self::Csv => {
                let mut out = Vec::new();
                comparison::csv(plan, found, &mut out)
                    .map_err(|error| Failure::new(Exit::Unwritable, error))?;
                String::from_utf8_lossy(&out).into_owned()
            }
        })
    }
}

impl Compare {
    pub(super) fn run(&self) -> Result<(), Failure> {
        running::listen_for_interrupts()?;
        let drawing = self.paper.drawing()?;
        let overrides = Overrides { seed: None, set: self.all_set() };
        let loaded = load(&self.file, &overrides)?;
        let study = &loaded.scenario.study;
        let mut design = self.design(&loaded, study, &[])?;
        if self.warm_up.as_deref() == Some(MSER_5) && !self.list {
            let warm_ups = warm_ups(&design, self.keeping.jobs)?;
            design = self.design(&loaded, study, &warm_ups)?;
        }
        let metrics = design.plan.metrics.iter().map(|it| &*it.name);
        let beside = Beside::new(metrics, &loaded.scenario);
        design.request_extra_metrics(beside.metrics());
        let stopping = self.stopping(study, &design.plan)?;
        if self.list {
            return screen::print(&self.listed(&design.plan, &stopping));
        }
        let precision = self.precision.clone();
        let (plan, command) = (&design.plan, self.command());
        let study_origin =
            StudyManifest::new(&self.file, &loaded, plan, stopping.most, precision, &command);
        let place = self.keeping.place(self.report.as_deref(), study_origin.clone(), &loaded)?;
        let mut work = Work::new(&design, &place, self.shard, self.keeping.jobs)?;
        if let Some(shard) = self.shard {
            let variations = design.plan.variations.len();
            let units = units(&vec![0; variations], &vec![stopping.most; variations]);
            let units = (0_u64..).zip(units).filter(|(at, _)| shard.contains(*at));
            let units: Vec<_> = units.map(|(_, unit)| unit).collect();
            work.work_off(&units)?;
            return screen::print(&format!(
                "shard {} of {} is done ({} replications); combine the shards with `faxsim merge {}`\n",
                shard.number,
                shard.count,
                units.len(),
                format::path_argument(place.path()),
            ));
        }
        let (findings, made) = work.all(&stopping)?;
        let (plan, revision) = (&design.plan, work.journal.revision());
        let found: Vec<_> = findings.all(DEFAULT_CONFIDENCE).collect();
        if found.iter().all(|finding| finding.mean.is_none()) {
            return Err(Failure::new(Exit::Vacuous, "these metrics have no value in any run"));
        }
        if let Place::Users(folder, ..) = &place {
            place.confirm()?;
            output::write_tables(folder, plan, &mut work.journal, &made, &found)?;
        }
        if let Some(folder) = &self.report {
            output::write_report(
                folder,
                (plan, &found),
                (&mut work.journal, &made),
                &study_origin.report_source(plan, &made, revision),
                drawing,
            )?;
            if self.open {
                screen::open(&folder.join(FILE))?;
            }
        }
        let mut text = self.format.text(revision, plan, &found)?;
        let remark =
            queues::none_is_joined(&loaded.scenario, plan.rules.iter().map(String::as_str));
        if self.json {
            text = json::study::render_with_conclusion(revision, plan, &found);
        } else if self.format == Format::Table {
            text = comparison::headline(plan, &found)
                + &headline(&loaded.scenario, plan, &made)
                + &text;
            let beside = beside.in_words(&place, plan);
            if !beside.is_empty() {
                text = format!("{}\n\n{beside}", text.trim_end());
            }
            if let Some(remark) = remark {
                text = format!("{}\n\n{remark}.\n", text.trim_end());
            }
            if let Some(folder) = &self.report {
                text = format!("{}\n\n{}", text.trim_end(), output::report_location(folder));
            }
        }
        screen::print(&text)?;
        if stopping.is_met(&findings, DEFAULT_CONFIDENCE) {
            return Ok(());
        }
        let message = format_args!(
            "{} replications did not reach this precision; raise --replications, or relax --precision",
            stopping.most
        );
        Err(Failure::new(Exit::Undecided, message))
    }

    /// What was asked for, but for where it is kept and how it is printed.
    fn command(&self) -> Command {
        let list = |name: &str, of: &[String]| {
            let joined = (!of.is_empty()).then(|| of.join(","));
            options(name, joined).collect::<Vec<_>>()
        };
        let words = ["compare".to_owned(), file_name(&self.file)].into_iter();
        let words = words
            .chain(options("--set", &self.set))
            .chain(list("--rules", &self.rules))
            .chain(options("--baseline", &self.baseline))
            .chain(options("--vary", &self.vary))
            .chain(self.lockstep.then(|| "--lockstep".to_owned()))
            .chain(options("--only", &self.only))
            .chain(list("--metric", &self.metrics))
            .chain(options("--warm-up", &self.warm_up))
            .chain(options("--replications", self.replications))
            .chain(options("--batches", self.batches))
            .chain(options("--precision", &self.precision));
        Command::new(words, None)
    }

    /// The study; each variation leaves out so much at the beginning of its runs, where that is given.
    fn design(
        &self,
        loaded: &LoadedScenario,
        study: &Study,
        warm_ups: &[Span],
    ) -> Result<Design, Failure> {
        let usage = |message: String| Failure::new(Exit::Usage, message);
        let known = |option: &str, name: &str| {
            let define =
                "define a selection strategy with --set \"policies.NAME.highest=EXPRESSION\"";
            known(option, name, &loaded.scenario, define)
        };
        let rules: Vec<&str> = if self.rules.is_empty() {
            study.rules.as_deref().unwrap_or(&RULES).to_vec()
        } else {
            self.rules.iter().map(|name| known("--policy", name)).collect::<Result<_, _>>()?
        };
        if let Some(twice) = (1..rules.len()).find(|&it| rules[..it].contains(&rules[it])) {
            return Err(usage(format!(
                "the policy `{}` is listed twice",
                format::policy_name(rules[twice])
            )));
        }
        let baseline = match &self.baseline {
            Some(name) => known("--baseline", name)?,
            None => study.baseline.filter(|_| self.rules.is_empty()).unwrap_or(rules[0]),
        };
        let baseline = rules.iter().position(|it| *it == baseline).ok_or_else(|| {
            let baseline = format::policy_name(baseline);
            usage(format!(
                "the baseline `{baseline}` is not among the policies; add it to --policy"
            ))
        })?;
        let metrics: Vec<&str> = if !self.metrics.is_empty() {
            self.metrics.iter().map(String::as_str).collect()
        } else if let Some(metrics) = &study.metrics {
            metrics.iter().map(String::as_str).collect()
        } else {
            METRICS.to_vec()
        };
        if let Some(twice) = (1..metrics.len()).find(|&it| metrics[..it].contains(&metrics[it])) {
            return Err(usage(format!("the metric `{}` is listed twice", metrics[twice])));
        }
        let mut variations = self.variations(study).map_err(usage)?;
        if self.set.iter().any(|option| path_of(option) == "rules") {
            return Err(usage(
                "choose the policies to compare with --policy, not with --set".to_owned(),
            ));
        }
        for (variation, warm_up) in variations.iter_mut().zip(warm_ups) {
            variation.set.push(format!("warm-up={warm_up}"));
        }
        if variations.is_empty() {
            return Err(usage(
                "no variation satisfies the conditions of --only or `only`".to_owned(),
            ));
        }
        let name = self.file.display().to_string();
        let source = Source { name: &name, text: loaded.text() };
        let read = if self.list { with_new_values(&variations) } else { variations.clone() };
        let mut design = Design::new(source, read, &rules, baseline, &metrics).map_err(wrong)?;
        design.plan.variations = variations;
        design.plan.batches = self.batches.or(study.batches).unwrap_or(1);
        Ok(design)
    }

    /// What is different from what the file says in all runs.
    fn all_set(&self) -> Vec<String> {
        let given = self.warm_up.as_ref().filter(|given| *given != MSER_5);
        let warm_up = given.map(|warm_up| format!("warm-up={warm_up}"));
        self.set.iter().cloned().chain(warm_up).collect()
    }

    fn variations(&self, study: &Study) -> Result<Vec<Variation>, String> {
        let axis = |text: &String| {
            Axis::parse(text).map_err(|message| format!("--vary {text}: {message}"))
        };
        let only = |text: &String| {
            Constraint::parse(text).map_err(|message| format!("--only {text}: {message}"))
        };
        let own: Vec<_> = self.vary.iter().map(axis).collect::<Result<_, _>>()?;
        for (axis, text) in own.iter().zip(&self.vary) {
            if let Some(last) = axis.truncated_range_end(text) {
                let _ = writeln!(
                    io::stderr(),
                    "note: --vary {text} has a step of 1, so it ends at {last}; give another step after a colon, as in load=0.5..2:0.5"
                );
            }
        }
        let mut all_only: Vec<_> = self.only.iter().map(only).collect::<Result<_, _>>()?;
        if !own.is_empty() {
            let combine = if self.lockstep { Combine::Lockstep } else { Combine::Cartesian };
            return variations(&own, combine, &all_only, &self.all_set());
        }
        all_only.extend(study.only.iter().cloned());
        let combine = if self.lockstep { Combine::Lockstep } else { study.combine };
        variations(&study.vary, combine, &all_only, &self.all_set())
    }

    fn stopping(&self, study: &Study, plan: &StudyPlan) -> Result<StoppingRule, Failure> {
        let said = self.replications;
        let Some(text) = &self.precision else {
            let usual = if plan.batches > 1 { 1 } else { REPLICATIONS };
            let most = said.or(study.replications).unwrap_or(usual);
            if most == 1 && plan.batches == 1 {
                let message = "a single run gives no confidence interval; raise --replications, or use --batches";
                return Err(Failure::new(Exit::Usage, message));
            }
            return Ok(StoppingRule { most, precision: None });
        };
        let wrong =
            |what: String| Failure::new(Exit::Usage, format_args!("--precision {text}: {what}"));
        let Some((metric, share)) = text.split_once('=') else {
            return Err(wrong("write METRIC=PERCENT, such as delivery_time.p95=5%".to_owned()));
        };
        let metric = plan
            .metrics
            .iter()
            .position(|it| it.name == canonical_name(metric.trim()))
            .ok_or_else(|| {
                wrong(format!("`{metric}` is not among the metrics; add it with --metric"))
            })?;
        let percent = share.trim().strip_suffix('%').and_then(|it| it.trim().parse::<f64>().ok());
        let share = percent.map(|percent| percent / 100.0).filter(|share| *share > 0.0);
        let share = share
            .ok_or_else(|| wrong("the precision must be a percentage, such as 5%".to_owned()))?;
        let most = said.unwrap_or(MOST_REPLICATIONS);
        Ok(StoppingRule { most, precision: Some(Precision { metric, share }) })
    }

    fn listed(&self, plan: &StudyPlan, stopping: &StoppingRule) -> String {
        let mut text = String::new();
        for (number, variation) in plan.variations.iter().enumerate() {
            let _ = writeln!(text, "{:>6}  {}", number + 1, variation.name);
        }
        let metrics: Vec<_> = plan.metrics.iter().map(|metric| metric.name.as_str()).collect();
        let policies: Vec<_> = plan.rules.iter().map(|name| format::policy_name(name)).collect();
        let variations = plan.variations.len();
        let runs = variations as u64 * plan.rules.len() as u64 * u64::from(stopping.most);
        let (at_most, of_each) = match &self.precision {
            Some(precision) => ("at most ", format!(", until {precision}")),
            None => ("", String::new()),
        };
        let in_batches = match plan.batches {
            1 => String::new(),
            batches => format!(", each in {batches} batches"),
        };
        let _ = write!(
            text,
            "variations  {variations}\npolicies    {}\nbaseline    {}\nmetrics     {}\n\
             replications of each  {at_most}{}{in_batches}{of_each}\nruns        {at_most}{runs}\n",
            policies.join(", "),
            format::policy_name(plan.baseline()),
            metrics.join(", "),
            stopping.most,
        );
        text
    }
}

/// The variations that are read before all are listed: those with values that none before them has, up to so many, and the
/// last. What is wrong with a value is so in every variation.
fn with_new_values(all: &[Variation]) -> Vec<Variation> {
    const MOST: usize = 200;
    let mut seen = BTreeSet::new();
    let new = all.iter().filter(|it| it.set.iter().filter(|set| seen.insert(*set)).count() > 0);
    let mut new: Vec<_> = new.take(MOST).cloned().collect();
    new.extend(all.last().filter(|last| new.last() != Some(last)).cloned());
    new
}

/// How long the runs of each variation still show how they began.
fn warm_ups(design: &Design, jobs: Option<NonZeroUsize>) -> Result<Vec<Span>, Failure> {
    let variations: Vec<_> = (0..design.plan.variations.len()).collect();
    let found = running::all(&variations, jobs, "pilots", |&variation, go_on| {
        design.warm_up(variation, &mut || go_on(()))
    })?;
    let span = |(found, variation): (WarmUp, &Variation)| match found {
        WarmUp::Lasts(span) => Ok(span),
        WarmUp::NotOver => {
            let message = format_args!(
                "the pilot runs of the variation {} are too short to reach a steady state; raise `length`, or give \
                 --warm-up as a duration",
                variation.name
            );
            Err(Failure::new(Exit::Undecided, message))
        }
    };
    found.into_iter().zip(&design.plan.variations).map(span).collect()
}

/// What is compared, in a line.
fn headline(scenario: &Scenario, plan: &StudyPlan, made: &[u32]) -> String {
    let title = match scenario.title.as_str() {
        "" => String::new(),
        title => format!("{title}: "),
    };
    let each = manifest::format_replications(plan, made);
    let one = |count: usize, what: &str| match count {
        1 => format!("1 {what}"),
        _ => format!("{count} {what}s"),
    };
    let rules = match &plan.rules[..] {
        [policy] => format!("policy {}", format::policy_name(policy)),
        several => format!("{} policies", several.len()),
    };
    let variations = one(plan.variations.len(), "variation");
    format!("{title}{variations}, {rules}, {each} each\n\n")
}
