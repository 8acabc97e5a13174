//! The result of `faxsim check` as text, as JSON, as a page and as an exit code.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::base::words::pluralise;
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::reporting::ReportWriter;
use crate::cli::output::{checker_findings, counterexample_files};
use crate::cli::runner;
use crate::report::json;
use crate::report::json::checks::{BoundsJson, CheckJson};
use crate::report::page::search as page;
use crate::report::page::violation::ViolationReport;
use crate::report::{format, invariants};
use crate::scenario::canonical_policy_name;
use crate::trace::counterexample;
use crate::verify::check::{Report, SearchSpace, SizeLimit, System};
use crate::verify::own_marks::{MarkKind, OwnMarks};

pub(super) struct Findings<'s> {
    policy_name: &'s str,
    space: &'s SearchSpace,
    limit: SizeLimit,
    report: Report,
    marks: OwnMarks,
    /// These and their logs are in the order of `report.broken`.
    violations: Vec<ViolationReport>,
    log_paths: Vec<PathBuf>,
}

impl<'s> Findings<'s> {
    pub(super) fn new(
        policy_name: &'s str,
        space: &'s SearchSpace,
        limit: SizeLimit,
        (report, marks): (Report, OwnMarks),
    ) -> Result<Self, Failure> {
        let violations =
            report.broken.iter().map(|trace| counterexample::of_search(trace, policy_name));
        let violations = violations.collect::<Result<_, _>>()?;
        Ok(Self { policy_name, space, limit, report, marks, violations, log_paths: Vec::new() })
    }

    pub(super) const fn has_violation(&self) -> bool {
        !self.violations.is_empty()
    }

    pub(super) fn save_logs(&mut self, folder: &Path) -> Result<(), Failure> {
        for violation in &self.violations {
            self.log_paths.extend(counterexample_files::write(folder, &violation.files[..1])?);
        }
        Ok(())
    }

    pub(super) fn verdict(&self) -> Result<(), Failure> {
        let Report { states, depth, is_exhausted, .. } = self.report;
        let extent = format!("the search is complete only below depth {depth}");
        if runner::is_interrupted() {
            Err(Failure::interrupted_with(format!("stopped after {states} states; {extent}")))
        } else if self.has_violation() {
            Err(Failure::new(
                Exit::CheckFailed,
                invariants::format_violation_count(self.violations.len()),
            ))
        } else if is_exhausted {
            let advice = "raise --faxes, --servers or --faults";
            checker_findings::require_situations(&self.space.system.policy, &self.marks, advice)
        } else {
            let memory = self.limit.memory_note(states);
            let counters = if self.space.system.policy.is_custom() {
                ", and let no counter grow for ever"
            } else {
                ""
            };
            let message = format_args!(
                "inconclusive: stopped after {states} states{memory}; {extent}; raise --max-states to \
                 continue{counters}"
            );
            Err(Failure::new(Exit::Undecided, message))
        }
    }

    fn describe_system(&self) -> String {
        let system = &self.space.system;
        let pages = pluralise(system.room.into(), "page", "pages");
        let timed = if self.space.is_timed() { ", timed" } else { "" };
        format!(
            "{}, {}, {pages} of disk space per server{timed}",
            self.policy_name,
            system.describe()
        )
    }

    /// If `is_brief`, only the first counterexample is told step by step.
    pub(super) fn to_text(&self, elapsed: Duration, is_brief: bool) -> String {
        let mut text = String::new();
        for index in 0..self.violations.len() {
            self.write_violation(&mut text, index, index == 0 || !is_brief);
        }
        let Report { states, transitions, depth, is_exhausted, .. } = self.report;
        text += match (self.has_violation(), is_exhausted) {
            (true, _) => "In the steps, s0 is a server, t0 a client and f0 a remote fax machine.\n",
            (false, true) => "No invariant is violated.\n",
            (false, false) => "No invariant is violated so far.\n",
        };
        let _ = writeln!(text, "Policy {}.", self.describe_system());
        text += &checker_findings::describe_protocol(&self.space.system.policy, &self.marks);
        text += &self.report.reached.exemptions.describe("faxes, over all states");
        let status = if is_exhausted { "search complete" } else { "search incomplete" };
        let elapsed = crate::report::format::span(elapsed.as_secs_f64());
        let _ = writeln!(
            text,
            "{states} states ({status}), {transitions} transitions, depth {depth}\n\
             {elapsed} elapsed"
        );
        text
    }

    fn write_violation(&self, text: &mut String, index: usize, shows_steps: bool) {
        let ViolationReport { invariant, what, told, story, .. } = &self.violations[index];
        if shows_steps {
            for (number, job) in (1..).zip(&self.report.broken[index].setting.jobs) {
                let _ = writeln!(text, "job {number}: {job}");
            }
            for line in counterexample::events(story) {
                let _ = writeln!(text, "{line}");
            }
        }
        let hint = if shows_steps { "" } else { " (`--all` shows them)" };
        let _ =
            writeln!(text, "{}\n{}{hint}.", invariants::format_verdict(invariant, what), told[0]);
        for note in &told[1..] {
            let _ = writeln!(text, "{note}.");
        }
        if let Some(log) = self.log_paths.get(index) {
            let _ = writeln!(text, "{} {}", format::command("replay"), format::path_argument(log));
        }
        text.push('\n');
    }

    fn uncovered(&self) -> Vec<&'static str> {
        self.report.reached.missing(&self.space.system.policy).collect()
    }

    /// Says what the search has left out.
    pub(super) fn describe_coverage(&self, is_brief: bool) -> String {
        let limit = if self.space.is_timed() {
            "A message that outlasts every running timer needs further --losses.\n"
        } else {
            ""
        };
        let System { policy, servers, faxes, faults, .. } = self.space.system;
        // A single fax always finds an idle line.
        let takeover = if policy.is_custom() && servers > 1 && faxes == 1 && faults < 2 {
            "If it takes a fault to start a takeover, a crash during one needs --faults 2.\n"
        } else {
            ""
        };
        self.describe_kinds(is_brief) + takeover + limit
    }

    /// Lists the built-in kinds of messages, timers and faults that the search never encountered.
    fn describe_kinds(&self, is_brief: bool) -> String {
        let missing = self.uncovered();
        if missing.is_empty() {
            String::new()
        } else if is_brief {
            let kinds = pluralise(missing.len() as u64, "kind", "kinds");
            format!("Not covered by this search: {kinds} of event (`--all` lists them).\n")
        } else {
            format!("Not covered by this search:\n  {}\n", missing.join("\n  "))
        }
    }

    pub(super) fn to_json(&self) -> String {
        let System { policy, servers, faxes, services, room, faults, losses, .. } =
            self.space.system;
        let named_policy = (&*canonical_policy_name(self.policy_name), &policy);
        let mut log_paths = self.log_paths.iter().map(PathBuf::as_path);
        let violations = self.violations.iter();
        json::pretty_print(&CheckJson {
            protocol: checker_findings::protocol_json(named_policy, &self.marks, &self.verdict()),
            bounds: BoundsJson {
                servers,
                faxes,
                faults: faults.into(),
                losses: losses.into(),
                room,
                services,
                stop_within_steps: self.space.extra_faults.stops_within_steps,
                pauses: self.space.extra_faults.pauses,
                timed: self.space.is_timed(),
            },
            complete: self.report.is_exhausted,
            states: self.report.states,
            transitions: self.report.transitions,
            depth: self.report.depth,
            not_covered: self.uncovered(),
            exemptions: self.report.reached.exemptions.used().collect(),
            violations: violations
                .map(|report| checker_findings::violation_json(report, log_paths.next()))
                .collect(),
        })
    }

    /// Writes the HTML report and its files.
    pub(super) fn write_report(&self, mut writer: ReportWriter<'_>) -> Result<(), Failure> {
        let Report { states, transitions, depth, bytes, is_exhausted, ref by_depth, .. } =
            self.report;
        writer.add(page::DEPTHS_FILE, &|out| page::write_depths_csv(by_depth, out))?;
        for (name, text) in self.violations.iter().flat_map(|violation| &violation.files) {
            writer.add_text(name, text)?;
        }
        let system = &self.describe_system();
        let mut never = Vec::new();
        for kind in MarkKind::ALL {
            never.extend(self.marks.missing(kind, &self.space.system.policy));
        }
        never.extend(self.uncovered());
        let search =
            page::SearchSummary { system, states, transitions, depth, bytes, is_exhausted, never };
        let figures = page::figures(by_depth);
        writer.finish(&figures, |provenance| {
            page::html(&search, &self.violations, by_depth, provenance)
        })
    }
}
